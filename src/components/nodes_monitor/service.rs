//! What the row of a node says while it is out of service. Pure functions.

use crate::api_service::endpoints::maintenance::Progress;
use crate::api_service::failover::{Duration, Maintenance};
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::operator::words::node::gone_for_maintenance;

/// As in the sample rules for Prometheus.
pub(super) const FORGOTTEN_AFTER: Duration = Duration::from_hours(4);

/// On a busy site, the record shows within this time whether the other nodes fail the travellers that they have taken over.
pub(super) const TAKEOVER_SHOWS_WITHIN: Duration = Duration::from_secs(5);

/// What is known about a node that may be in maintenance.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Evidence {
    /// What this browser's client has learned.
    pub own: Option<Maintenance>,
    /// What the cluster says; `None` if it does not list the node, or cannot be asked.
    pub said: Option<Progress>,
    /// Only `config.json` names the node.
    pub is_by_file: bool,
    /// Every page has had the time to learn of it from the file.
    pub is_known_to_all: bool,
    /// The maintenance has lasted for [`FORGOTTEN_AFTER`].
    pub may_be_forgotten: bool,
    /// People are booking, and this page has not known of it for [`TAKEOVER_SHOWS_WITHIN`].
    pub awaits_takeover: bool,
    pub can_be_spared: bool,
    /// It still serves travellers whom no other node does.
    pub is_last_resort: bool,
    /// Without it, bookings may not get to the leader.
    pub is_last_way_to_leader: bool,
    /// The nodes report their majority, and it cannot be confirmed, as during a change of leader.
    pub are_bookings_in_doubt: bool,
    /// Not all others report their majority and their links.
    pub is_majority_untold: bool,
    /// This browser lacks the record of a gateway, or that lists the nodes differently.
    pub are_needs_hidden: bool,
    /// One of several gateways keeps no record, so waiting would not tell more.
    pub are_needs_unrecorded: bool,
    pub answers: bool,
    /// It does not refuse connections either, so it may be frozen.
    pub is_silent: bool,
    /// It does not answer, but its peers reach it.
    pub runs_unreached: bool,
}

/// What the row of a node in maintenance says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Status {
    pub progress: Progress,
    pub words: &'static str,
    pub why: &'static str,
    /// Without it, the others are no majority, or fail travellers.
    pub is_needed: bool,
}

impl Evidence {
    /// Returns `None` for a node that is in service. "Safe to stop" needs the word of both the cluster and this browser.
    pub fn status(self) -> Option<Status> {
        let text = maintenance();
        let why_needed = match (self.is_last_resort, self.is_last_way_to_leader) {
            (_, true) => text.why_leader,
            (true, false) => text.why_last_resort,
            (false, false) => text.why_needed,
        };
        // A node that is cut off does not know of its return.
        let is_out = self.own == Some(Maintenance::OutOfService) && self.said != Some(Progress::Returning);
        let status =
            |progress, words, why| Some(Status { progress, words, why, is_needed: is_out && !self.can_be_spared });
        if !is_out {
            let is_returning = self.own.is_some() || self.said == Some(Progress::Returning) && self.answers;
            let why = if self.answers { text.why_returning } else { text.why_awaited };
            return status(Progress::Returning, text.returning, why).filter(|_| is_returning);
        }
        if self.runs_unreached {
            return status(Progress::Leaving, text.unreached, text.why_unreached);
        }

        let absent = gone_for_maintenance(self.is_silent);
        let has_left = if self.is_by_file { self.is_known_to_all } else { self.said == Some(Progress::Ready) };
        match (self.can_be_spared, has_left, self.answers) {
            (false, _, true) => status(Progress::Leaving, text.needed, why_needed),
            (false, _, false) => status(Progress::Leaving, absent, why_needed),
            (true, true, true) if self.are_bookings_in_doubt => {
                status(Progress::Leaving, text.leaving, problems().why_unconfirmed)
            }
            (true, true, true) if self.awaits_takeover => {
                status(Progress::Leaving, text.leaving, problems().why_leaving)
            }
            (true, true, true) if self.are_needs_hidden => status(Progress::Leaving, text.leaving, text.why_hidden),
            (true, true, true) if self.is_majority_untold || self.are_needs_unrecorded => {
                let why = if self.is_majority_untold { text.why_untold } else { text.why_hidden };
                status(Progress::Ready, text.unused, if self.may_be_forgotten { text.why_forgotten } else { why })
            }
            (true, true, answers) if self.may_be_forgotten => {
                status(Progress::Ready, if answers { text.ready } else { absent }, text.why_forgotten)
            }
            (true, true, true) => {
                status(Progress::Ready, text.ready, if self.is_by_file { text.why_election } else { "" })
            }
            (true, true, false) => status(Progress::Ready, absent, ""),
            (true, false, true) => status(
                Progress::Leaving,
                text.leaving,
                if self.is_by_file { text.why_waits } else { problems().why_leaving },
            ),
            (true, false, false) => status(Progress::Leaving, absent, ""),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_safe_to_stop_only_while_both_the_cluster_and_this_browser_say_so() {
        let (own, said) = (Some(Maintenance::OutOfService), Some(Progress::Ready));
        let ready = Evidence { own, said, can_be_spared: true, answers: true, ..Evidence::default() };
        let by_file = Evidence { said: None, is_by_file: true, ..ready };
        let progress = |evidence: Evidence| evidence.status().map(|status| status.progress);
        assert_eq!([ready, Evidence { is_known_to_all: true, ..by_file }].map(progress), [said; 2]);
        let doubts = [
            Evidence { can_be_spared: false, ..ready },
            Evidence { are_bookings_in_doubt: true, ..ready },
            Evidence { awaits_takeover: true, ..ready },
            Evidence { said: None, ..ready },
            by_file,
        ];
        assert_eq!(doubts.map(progress), [Some(Progress::Leaving); 5]);
        let why = |evidence: Evidence| evidence.status().map(|status| status.why.is_empty());
        assert_eq!([ready, Evidence { may_be_forgotten: true, ..ready }].map(why), [Some(true), Some(false)]);
        let dead = Evidence { own: None, said: Some(Progress::Returning), answers: false, ..ready };
        assert_eq!(progress(dead), None, "a node that was not restarted is down");
    }

    #[test]
    fn a_node_that_only_its_peers_reach_or_that_hangs_is_not_called_stopped() {
        let (own, said) = (Some(Maintenance::OutOfService), Some(Progress::Ready));
        let stopped = Evidence { own, said, can_be_spared: true, ..Evidence::default() };
        let words = [stopped, Evidence { runs_unreached: true, ..stopped }].map(|one| one.status().unwrap().words);
        assert_eq!(words, [maintenance().stopped, maintenance().unreached]);
        assert_eq!(Evidence { is_silent: true, ..stopped }.status().unwrap().words, maintenance().silent);
    }

    #[test]
    fn a_node_that_is_out_of_service_says_what_it_waits_for() {
        let text = maintenance();
        let (own, said) = (Some(Maintenance::OutOfService), Some(Progress::Ready));
        let ready = Evidence { own, said, can_be_spared: true, answers: true, ..Evidence::default() };
        let leaving = Evidence { said: Some(Progress::Leaving), ..ready };
        let by_file = Evidence { said: None, is_by_file: true, ..ready };
        let needed = Evidence { can_be_spared: false, ..ready };
        let cases = [
            (ready, text.ready, ""),
            (leaving, text.leaving, problems().why_leaving),
            (Evidence { answers: false, ..leaving }, text.stopped, ""),
            (Evidence { are_bookings_in_doubt: true, ..ready }, text.leaving, problems().why_unconfirmed),
            (Evidence { are_needs_hidden: true, ..ready }, text.leaving, text.why_hidden),
            (Evidence { is_majority_untold: true, ..ready }, text.unused, text.why_untold),
            (Evidence { are_needs_unrecorded: true, ..ready }, text.unused, text.why_hidden),
            (by_file, text.leaving, text.why_waits),
            (Evidence { is_known_to_all: true, ..by_file }, text.ready, text.why_election),
            (Evidence { may_be_forgotten: true, ..ready }, text.ready, text.why_forgotten),
            (Evidence { may_be_forgotten: true, answers: false, ..ready }, text.stopped, text.why_forgotten),
            (Evidence { said: Some(Progress::Returning), answers: false, ..ready }, text.returning, text.why_awaited),
            (needed, text.needed, text.why_needed),
            (Evidence { is_last_resort: true, ..needed }, text.needed, text.why_last_resort),
            (Evidence { is_last_way_to_leader: true, ..needed }, text.needed, text.why_leader),
            (Evidence { answers: false, ..needed }, text.stopped, text.why_needed),
        ];
        for (evidence, words, why) in cases {
            let status = evidence.status().unwrap();
            assert_eq!((status.words, status.why, status.is_needed), (words, why, !evidence.can_be_spared));
        }
    }

    #[test]
    fn a_node_is_returning_as_soon_as_the_cluster_says_so_and_is_then_not_marked_as_needed() {
        let told = Evidence { said: Some(Progress::Returning), answers: true, ..Evidence::default() };
        for evidence in [told, Evidence { own: Some(Maintenance::OutOfService), answers: false, ..told }] {
            assert_eq!(
                evidence.status().map(|status| (status.progress, status.is_needed)),
                Some((Progress::Returning, false))
            );
        }
    }
}
