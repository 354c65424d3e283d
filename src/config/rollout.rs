//! When an open page reads `config.json` again, and whether it takes the list that it finds. This module is pure.
//!
//! While a new list is rolled out, the gateways of a site have two, and any of them may answer. The page takes a list that it
//! has never had at once. It returns to an earlier one only when nobody has served the present one for a while.

use std::collections::BTreeMap;

use failover::{Duration, NodeUrl, Timestamp};
use site_config::Topology;

/// The pause between two reads while there is no reason to expect a change. With it, a page follows within a minute.
pub(crate) const READ_EVERY: Duration = Duration::from_secs(55);
/// The pause after a sign of a change. It grows with the age of that sign.
const FIRST_PAUSE: Duration = Duration::from_secs(2);
/// The longest pause while no node answers.
const PAUSE_WITHOUT_NODES: Duration = Duration::from_secs(5);
/// A list that no response has named for this long is no longer served. Health checks name one at least every 30 s.
const GONE_AFTER: Duration = Duration::from_secs(40);
/// How many earlier lists and other editions are remembered.
const REMEMBERED: usize = 16;

/// All of a file that says which machine is where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct List {
    nodes: Vec<NodeUrl>,
    topology: Topology,
}

impl List {
    pub fn new(nodes: &[NodeUrl], topology: &Topology) -> Self {
        Self { nodes: nodes.to_vec(), topology: topology.without_maintenance() }
    }

    fn edition(&self) -> Option<&str> {
        Some(&self.topology.listing()?.edition)
    }
}

/// What to do with a file that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision {
    /// It has the present list.
    Same,
    Adopt,
    /// It has an earlier list, while the present one is served too.
    Ignore,
}

#[derive(Debug)]
pub(crate) struct Rollout {
    present: List,
    /// When the present list was last served.
    served_at: Timestamp,
    earlier: Vec<List>,
    /// Whether the last file was ignored.
    is_holding: bool,
    /// When each other edition was last named.
    other_editions: BTreeMap<String, Timestamp>,
    /// When the last sign of a change was seen.
    sign_at: Option<Timestamp>,
}

impl Rollout {
    pub fn new(present: List, now: Timestamp) -> Self {
        Self {
            present,
            served_at: now,
            earlier: Vec::new(),
            is_holding: false,
            other_editions: BTreeMap::new(),
            sign_at: None,
        }
    }

    pub fn present(&self) -> &List {
        &self.present
    }

    pub fn read(&mut self, list: List, now: Timestamp) -> Decision {
        let is_known = self.earlier.contains(&list);
        self.is_holding = is_known && now.since(self.served_at) < GONE_AFTER;
        if self.is_holding {
            return Decision::Ignore;
        }

        self.served_at = now;
        if list == self.present {
            return Decision::Same;
        }

        self.earlier.retain(|earlier| *earlier != list);
        self.earlier.insert(0, std::mem::replace(&mut self.present, list));
        self.earlier.truncate(REMEMBERED);
        Decision::Adopt
    }

    pub fn has_edition(&self, edition: &str) -> bool {
        self.present.edition() == Some(edition)
    }

    /// Records the edition that a response has named. Returns whether that is a reason to read the file now.
    pub fn see_edition(&mut self, edition: &str, now: Timestamp) -> bool {
        if self.has_edition(edition) {
            self.served_at = now;
            return false;
        }

        self.other_editions.retain(|_, named_at| now.since(*named_at) < GONE_AFTER);
        if self.other_editions.len() >= REMEMBERED && !self.other_editions.contains_key(edition) {
            return false;
        }

        let is_new = self.other_editions.insert(edition.to_owned(), now).is_none();
        if is_new {
            self.expect_change(now);
        }
        is_new
    }

    /// Records a sign that the list may be about to change, such as the loss of a node.
    pub fn expect_change(&mut self, now: Timestamp) {
        self.sign_at = Some(now);
    }

    /// Returns the time until the next read.
    pub fn pause(&self, has_usable_node: bool, now: Timestamp) -> Duration {
        let mut pause = self.sign_at.map_or(READ_EVERY, |at| now.since(at).saturating_mul(2));
        if !has_usable_node {
            pause = pause.min(PAUSE_WITHOUT_NODES);
        }
        if self.is_holding {
            pause = pause.min((self.served_at + GONE_AFTER).since(now));
        }

        pause.clamp(FIRST_PAUSE, READ_EVERY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(edition: &str) -> List {
        let listing = format!(r#"{{"edition": "{edition}", "keys": ["{edition}"], "addresses": ""}}"#);
        let (topology, _) = Topology::read(&format!(r#"{{"nodes": ["/node/0"], "listing": {listing}}}"#));
        List::new(&[NodeUrl::from_normalized("/node/0")], &topology)
    }

    fn second(second: u64) -> Timestamp {
        Timestamp::from_millis(second * 1_000)
    }

    #[test]
    fn a_page_does_not_swing_between_two_lists_that_are_both_served() {
        let mut rollout = Rollout::new(list("old"), second(0));
        assert_eq!(rollout.read(list("new"), second(1)), Decision::Adopt);

        for at in (30..600).step_by(30) {
            rollout.see_edition("new", second(at));
            assert_eq!(rollout.read(list("old"), second(at + 20)), Decision::Ignore);
        }
    }

    #[test]
    fn a_change_that_is_undone_is_followed_within_a_minute() {
        let mut rollout = Rollout::new(list("old"), second(0));
        rollout.read(list("new"), second(0));

        let mut now = second(39);
        while rollout.read(list("old"), now) == Decision::Ignore {
            now = now + rollout.pause(true, now);
        }
        assert!(now < second(60), "{now:?}");
        assert_eq!(rollout.read(list("old"), now), Decision::Same);
    }

    #[test]
    fn maintenance_is_no_other_list() {
        let of = |file: &str| List::new(&[], &Topology::read(file).0);
        assert_eq!(of(r#"{"nodes": ["/a"], "maintenance": ["/a"]}"#), of(r#"{"nodes": ["/a"]}"#));
    }

    #[test]
    fn another_edition_is_a_reason_to_read_once_and_costs_nothing_when_it_stays() {
        let mut rollout = Rollout::new(list("a"), second(0));
        assert!(!rollout.see_edition("a", second(1)));
        assert!(rollout.see_edition("b", second(1)));
        assert_eq!(rollout.pause(true, second(1)), FIRST_PAUSE);

        for at in (10..100).step_by(10) {
            assert!(!rollout.see_edition("b", second(at)));
        }
        assert_eq!(rollout.pause(true, second(100)), READ_EVERY);
    }

    #[test]
    fn the_file_is_read_often_for_as_long_as_no_node_answers() {
        let rollout = Rollout::new(list("a"), second(0));
        assert_eq!([true, false].map(|has| rollout.pause(has, second(900))), [READ_EVERY, PAUSE_WITHOUT_NODES]);
    }

    #[test]
    fn the_earlier_list_is_ignored_for_forty_seconds_after_the_present_one_was_last_read() {
        let mut rollout = Rollout::new(list("old"), second(0));
        rollout.read(list("new"), second(100));
        assert_eq!(rollout.read(list("new"), second(130)), Decision::Same);

        assert_eq!(rollout.read(list("old"), second(160)), Decision::Ignore);
        assert_eq!(rollout.pause(true, second(160)), Duration::from_secs(10));
        assert_eq!(rollout.read(list("old"), second(170)), Decision::Adopt);
        assert_eq!(rollout.present(), &list("old"));
    }

    #[test]
    fn after_a_sign_of_change_the_pause_is_twice_the_time_since() {
        let mut rollout = Rollout::new(list("a"), second(0));
        rollout.expect_change(second(100));

        assert_eq!([100, 104, 120, 130].map(|at| rollout.pause(true, second(at)).as_secs()), [2, 8, 40, 55]);
    }

    #[test]
    fn an_edition_that_was_not_named_for_forty_seconds_is_news_again() {
        let mut rollout = Rollout::new(list("a"), second(0));
        assert_eq!([0, 39, 79].map(|at| rollout.see_edition("b", second(at))), [true, false, true]);
    }
}
