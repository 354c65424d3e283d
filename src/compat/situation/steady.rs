//! Delays what may pass: good news, and claims that the network is split.
//!
//! Bad news is passed on at once, together with the state of the node that it comes from. Nothing that a node's present
//! state contradicts is ever repeated; the time until good news has held is bridged by a weaker statement.

use std::time::Duration;

use super::{Kind, News, Situation};
use crate::api_service::failover::Timestamp;

/// How long good news and claims of a split have to hold. Elections and restarts are over by then.
pub const HOLD: Duration = Duration::from_secs(3);

/// Remembers what was displayed, and since when.
#[derive(Debug, Default)]
pub struct Steady {
    /// The kind that is displayed, and since when.
    shown: Option<(Kind, Timestamp)>,
    /// Since when the nodes have claimed a split without interruption.
    claimed: Option<Timestamp>,
    /// Whether bookings were stopped, and since when there has been a majority again.
    stopped: bool,
    resumed: Option<Timestamp>,
    /// Since when nobody has been able to book, whichever nodes were down meanwhile.
    stop_began: Option<Timestamp>,
    /// The nodes in trouble since all was well, and since when none is; `None` while all is well.
    trouble: Option<Vec<usize>>,
    recovered: Option<Timestamp>,
    next: Option<Timestamp>,
}

impl Steady {
    /// Returns what to display for the situation `found` at `now`.
    pub fn see(&mut self, found: Situation, now: Timestamp) -> Situation {
        self.next = None;
        let found = self.proven(found, now);
        let found = self.with_majority(found, now);
        let mut shown = self.without_trouble(found, now);
        let before = self.shown.filter(|(kind, _)| *kind == shown.kind()).map(|(_, since)| since);
        let since = shown.since.or(before).unwrap_or(now);
        self.shown = Some((shown.kind(), since));
        self.stop_began = shown.kind().stops_bookings().then(|| self.stop_began.unwrap_or(since));
        shown.since = if shown.kind() == Kind::Stopped { self.stop_began } else { Some(since) };
        shown
    }

    /// Forgets the trouble of these nodes. One that is taken out of service while it is down is not back.
    pub(crate) fn excuse(&mut self, planned: &[usize]) {
        let Some(nodes) = self.trouble.as_mut().filter(|nodes| !nodes.is_empty()) else { return };
        nodes.retain(|node| !planned.contains(node));
        self.trouble.take_if(|nodes| nodes.is_empty());
    }

    /// Returns when to look again even if nothing changes; `None` while nothing is pending.
    pub fn next_look(&self, now: Timestamp) -> Option<Duration> {
        self.next.map(|next| next.since(now))
    }

    /// Returns whether something has held since `since`, and looks again when it will have.
    fn has_held(&mut self, since: Timestamp, now: Timestamp) -> bool {
        let held = now.since(since) >= HOLD;
        if !held {
            let at = since + HOLD;
            self.next = Some(self.next.map_or(at, |next| next.min(at)));
        }
        held
    }

    /// Replaces a claim that has not held yet.
    fn proven(&mut self, found: Situation, now: Timestamp) -> Situation {
        // A passing state of the network could look like this.
        if !matches!(found.news, News::Apart(_)) {
            self.claimed = None;
            return found;
        }
        let since = *self.claimed.get_or_insert(now);
        if self.has_held(since, now) {
            return found;
        }
        Situation { news: if found.down.is_empty() { News::Checking } else { News::Down(found.down.clone()) }, ..found }
    }

    /// Bookings count as stopped until the majority has been back for a moment, because it has to elect a leader first.
    fn with_majority(&mut self, found: Situation, now: Timestamp) -> Situation {
        match found.kind() {
            Kind::Stopped => (self.stopped, self.resumed) = (true, None),
            Kind::Offline | Kind::Unreachable => (self.stopped, self.resumed) = (false, None),
            _ if self.stopped => {
                let since = *self.resumed.get_or_insert(now);
                if !self.has_held(since, now) {
                    return Situation { news: News::Stopped, since: None, may_fail: Some(0), ..found };
                }
                self.stopped = false;
            }
            _ => {}
        }
        found
    }

    /// Says which nodes are back before it says that all is well.
    fn without_trouble(&mut self, found: Situation, now: Timestamp) -> Situation {
        if found.kind() < Kind::Checking {
            let nodes = self.trouble.get_or_insert_default();
            nodes.extend(found.news.nodes());
            nodes.extend(found.down.iter().chain(&found.returning));
            nodes.sort();
            nodes.dedup();
            self.recovered = None;
            return found;
        }
        let Some(nodes) = self.trouble.clone() else { return found };
        let since = *self.recovered.get_or_insert(now);
        if self.has_held(since, now) {
            self.trouble = None;
            return found;
        }
        match found.kind() {
            Kind::Ok if nodes.is_empty() => Situation { news: News::Checking, ..found },
            Kind::Ok => Situation { news: News::Back(nodes), ..found },
            _ => found,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(news: News) -> Situation {
        Situation { news, total: 3, ..Situation::unknown() }
    }

    /// Returns what is displayed for a sequence of situations, which are given with their times in milliseconds.
    fn shown(steps: &[(u64, News)]) -> Vec<News> {
        let mut steady = Steady::default();
        steps.iter().map(|(ms, news)| steady.see(of(news.clone()), Timestamp::from_millis(*ms)).news).collect()
    }

    #[test]
    fn a_dead_node_that_is_taken_out_of_service_is_not_back() {
        let mut steady = Steady::default();
        steady.see(of(News::Down(vec![0])), Timestamp::ZERO);
        steady.excuse(&[0]);
        assert_eq!(steady.see(of(News::Well), Timestamp::ZERO).news, News::Well);
    }

    #[test]
    fn bad_news_is_displayed_at_once_and_good_news_when_it_has_held() {
        let down = || News::Down(vec![0]);
        let steps = [(0, News::Well), (10, down()), (9_000, News::Well), (11_900, News::Well), (12_000, News::Well)];
        assert_eq!(shown(&steps), [News::Well, down(), News::Back(vec![0]), News::Back(vec![0]), News::Well]);
        let again = [(0, down()), (1_000, News::Well), (2_000, down()), (4_500, News::Well)];
        assert_eq!(shown(&again)[3], News::Back(vec![0]), "it was in trouble a moment ago");
    }

    #[test]
    fn a_split_is_displayed_when_it_has_held_and_nothing_is_called_well_until_then() {
        let apart = || News::Apart(vec![2]);
        let steps = [(0, News::Well), (1_000, apart()), (3_900, apart()), (4_000, apart())];
        assert_eq!(shown(&steps), [News::Well, News::Checking, News::Checking, apart()]);
        let passing = [(1_000, apart()), (2_000, News::Well), (4_500, apart())];
        assert!(!shown(&passing).contains(&apart()));
    }

    #[test]
    fn bookings_count_as_stopped_until_a_majority_has_been_back_for_a_moment() {
        let back = || News::ComingBack(vec![1]);
        let steps = [(0, News::Stopped), (5_000, News::Stopped), (5_100, back()), (8_000, back()), (8_100, back())];
        assert_eq!(shown(&steps)[2..], [News::Stopped, News::Stopped, back()]);
    }

    #[test]
    fn a_situation_lasts_from_when_it_was_first_seen() {
        let mut steady = Steady::default();
        let mut since = |ms, news| steady.see(of(news), Timestamp::from_millis(ms)).since;
        assert_eq!(since(0, News::Well), Some(Timestamp::ZERO));
        let began = Some(Timestamp::from_millis(700));
        assert_eq!([since(700, News::Stopped), since(9_000, News::Stopped)], [began; 2]);
        since(10_000, News::Unreachable);
        assert_eq!(since(20_000, News::Stopped), began, "nobody could book in between");
    }

    #[test]
    fn it_looks_again_when_the_news_will_have_held() {
        let mut steady = Steady::default();
        steady.see(of(News::Down(vec![0])), Timestamp::ZERO);
        assert_eq!(steady.next_look(Timestamp::ZERO), None);
        let now = Timestamp::from_millis(1_000);
        steady.see(of(News::Well), now);
        assert_eq!(steady.next_look(now), Some(HOLD));
    }
}
