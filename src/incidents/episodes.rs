//! What is listed among the incidents although the journal knows nothing of it: maintenance, a node that is cut off from the
//! others, and the loss of a gateway. This module is pure.

use serde::{Deserialize, Serialize};

/// Maximum number of episodes, the newest ones.
const KEPT: usize = 200;

/// What an episode is about.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Subject {
    /// The node with this base URL is out of service.
    Maintenance(String),
    /// The gateway with this origin cannot be reached, or reaches no node.
    Gateway(String),
    /// The node with this base URL answers, but is cut off from the majority.
    CutOff(String),
}

impl Subject {
    pub fn address(&self) -> &str {
        let (Self::Maintenance(address) | Self::Gateway(address) | Self::CutOff(address)) = self;
        address
    }
}

/// Times are in milliseconds since 1970.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub(crate) struct Episode {
    pub subject: Subject,
    pub began_ms: u64,
    pub ended_ms: Option<u64>,
    /// It has ended at some time before `ended_ms`, while no page was open.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_found_ended: bool,
    /// The administrator, if the cluster names one.
    pub by: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// When the cluster says that it began, by its own clock. This tells one maintenance of a node from the next.
    said_ms: Option<u64>,
}

/// Newest first.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub(crate) struct Episodes(Vec<Episode>);

impl Episodes {
    pub fn all(&self) -> &[Episode] {
        &self.0
    }

    /// Returns the periods in which `subject` has held, newest first. The present one has no end.
    fn periods_of(&self, subject: Subject) -> impl Iterator<Item = (u64, Option<u64>)> {
        self.0.iter().filter(move |one| one.subject == subject).map(|one| (one.began_ms, one.ended_ms))
    }

    /// Returns whether the node at `url` was out of service at `at_ms`.
    pub fn was_out_of_service(&self, url: &str, at_ms: u64) -> bool {
        self.periods_of(Subject::Maintenance(url.to_owned()))
            .any(|(began, ended)| began <= at_ms && ended.is_none_or(|ended| at_ms < ended))
    }

    /// Returns the episode of `subject` that has not ended.
    pub fn open(&self, subject: &Subject) -> Option<&Episode> {
        self.0.iter().find(|episode| episode.subject == *subject && episode.ended_ms.is_none())
    }

    fn open_mut(&mut self, subject: &Subject) -> Option<&mut Episode> {
        self.0.iter_mut().find(|episode| episode.subject == *subject && episode.ended_ms.is_none())
    }

    /// Records whether `subject` holds at `now_ms`.
    pub fn see(&mut self, subject: &Subject, holds: bool, now_ms: u64) {
        match (self.open_mut(subject), holds) {
            (Some(open), false) => open.ended_ms = Some(now_ms.max(open.began_ms)),
            (None, true) => {
                let subject = subject.clone();
                self.0.insert(
                    0,
                    Episode {
                        subject,
                        began_ms: now_ms,
                        ended_ms: None,
                        is_found_ended: false,
                        by: None,
                        reason: None,
                        said_ms: None,
                    },
                );
                self.0.truncate(KEPT);
            }
            _ => {}
        }
    }

    /// Records that `subject` has ceased to hold before `now_ms`, while no page was open.
    pub fn find_ended(&mut self, subject: &Subject, now_ms: u64) {
        self.open_mut(subject).into_iter().for_each(|open| open.is_found_ended = true);
        self.see(subject, false, now_ms);
    }

    /// Ends the episodes of nodes and gateways that are no longer `listed`, whose return nobody would see.
    pub fn end_unlisted(&mut self, listed: &[String], now_ms: u64) {
        let is_left_open =
            |one: &&Episode| one.ended_ms.is_none() && !listed.iter().any(|known| known == one.subject.address());
        let gone: Vec<Subject> = self.0.iter().filter(is_left_open).map(|one| one.subject.clone()).collect();
        gone.iter().for_each(|subject| self.find_ended(subject, now_ms));
    }

    /// Removes the losses of gateways that began at `since_ms` or later, and are open.
    pub fn retract_gateways(&mut self, since_ms: u64) {
        self.0.retain(|one| {
            !matches!(one.subject, Subject::Gateway(_)) || one.ended_ms.is_some() || one.began_ms < since_ms
        });
    }

    pub fn explain(&mut self, subject: &Subject, reason: &str) {
        if let Some(open) = self.open_mut(subject) {
            open.reason = Some(reason.to_owned());
        }
    }

    /// Adds to the open episode of `subject` when the cluster says that it began, and who began it.
    pub fn complete(&mut self, subject: &Subject, said_ms: u64, by: Option<&str>) {
        if self.open(subject).and_then(|open| open.said_ms).is_some_and(|known| known != said_ms) {
            self.find_ended(subject, said_ms);
            self.see(subject, true, said_ms);
        }
        if self.open(subject).is_some() {
            // A page that was behind may have taken this very one for ended.
            self.0.retain(|one| one.subject != *subject || one.ended_ms.is_none() || one.said_ms != Some(said_ms));
        }
        if let Some(open) = self.open_mut(subject) {
            (open.began_ms, open.said_ms, open.by) = (open.began_ms.min(said_ms), Some(said_ms), by.map(str::to_owned));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(episodes: &Episodes) -> Vec<(u64, Option<u64>, Option<&str>)> {
        episodes.all().iter().map(|one| (one.began_ms, one.ended_ms, one.by.as_deref())).collect()
    }

    #[test]
    fn a_maintenance_is_one_entry_from_when_the_cluster_says_that_it_began() {
        let (mut episodes, a) = (Episodes::default(), Subject::Maintenance("a".into()));
        for now in [50, 60] {
            episodes.see(&a, true, now);
            episodes.see(&Subject::Gateway("a".into()), false, now);
            episodes.complete(&a, 10, Some("Ana"));
        }
        [70, 80].into_iter().for_each(|now| episodes.see(&a, false, now));
        episodes.complete(&a, 10, None);
        assert_eq!(times(&episodes), [(10, Some(70), Some("Ana"))]);
        assert_eq!([9, 10, 69, 70].map(|at| episodes.was_out_of_service("a", at)), [false, true, true, false]);
        assert!(!episodes.was_out_of_service("b", 20));
    }

    #[test]
    fn one_that_began_while_no_page_was_open_does_not_continue_the_one_before() {
        let (mut episodes, a) = (Episodes::default(), Subject::Maintenance("a".into()));
        episodes.see(&a, true, 10);
        episodes.complete(&a, 10, Some("Ana"));
        episodes.complete(&a, 500, Some("Bob"));
        assert_eq!(times(&episodes), [(500, None, Some("Bob")), (10, Some(500), Some("Ana"))]);
        assert!(episodes.all()[1].is_found_ended);
    }

    #[test]
    fn what_an_earlier_build_has_stored_opens_and_is_written_back_unchanged() {
        let stored = r#"[{"subject":{"maintenance":"http://127.0.0.1:15103"},"began_ms":1798331325884,"ended_ms":1798331326369,"by":"Alice Tremblay","said_ms":1798331325884}]"#;
        let episodes: Episodes = serde_json::from_str(stored).unwrap();
        assert_eq!(serde_json::to_string(&episodes).unwrap(), stored);
    }

    #[test]
    fn one_that_was_taken_for_ended_and_goes_on_is_listed_once() {
        let (mut episodes, a) = (Episodes::default(), Subject::Maintenance("a".into()));
        for (is_out, now) in [(true, 10), (false, 20), (true, 30)] {
            episodes.see(&a, is_out, now);
            episodes.complete(&a, 10, None);
        }
        assert_eq!(times(&episodes), [(10, None, None)]);
    }

    #[test]
    fn only_a_gateway_that_was_lost_together_with_the_network_is_taken_back() {
        let mut episodes = Episodes::default();
        let (early, late) = (Subject::Gateway("a".to_owned()), Subject::Gateway("b".to_owned()));
        let all = [(early, 1_000), (late, 9_000), (Subject::Maintenance("c".to_owned()), 9_000)];
        all.iter().for_each(|(subject, at_ms)| episodes.see(subject, true, *at_ms));
        episodes.retract_gateways(5_000);
        assert_eq!(all.map(|(subject, _)| episodes.open(&subject).is_some()), [true, false, true]);
    }

    #[test]
    fn the_entry_of_a_machine_that_was_taken_off_the_list_ends() {
        let mut episodes = Episodes::default();
        for subject in [Subject::Gateway("a".into()), Subject::Maintenance("b".into()), Subject::CutOff("c".into())] {
            episodes.see(&subject, true, 10);
        }
        [20, 30].into_iter().for_each(|now| episodes.end_unlisted(&["c".to_owned()], now));
        assert_eq!(times(&episodes), [(10, None, None), (10, Some(20), None), (10, Some(20), None)]);
    }
}
