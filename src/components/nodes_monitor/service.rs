//! Whether a node can be spared, and what its row says while it is out of service. Pure functions.

use crate::api_service::endpoints::maintenance::Progress;
use crate::api_service::failover::{Duration, Maintenance};
use crate::i18n::maintenance::maintenance;
use crate::store::cluster::Standing;
use crate::store::cluster::standing::{majority, merged};

/// As in the sample rules for Prometheus.
pub(super) const FORGOTTEN_AFTER: Duration = Duration::from_secs(4 * 3_600);

/// Returns how many more nodes may fail while the one at `index` is stopped; `None` if the others are no majority.
pub(super) fn spare_without(index: usize, nodes: &[Standing], out: &[usize]) -> Option<usize> {
    let size = merged(nodes).len();
    (size - missing(nodes, &[out, &[index]].concat()).len()).checked_sub(majority(size))
}

/// Returns the nodes that a majority cannot count on. Those in `out` may be stopped at any time.
pub(super) fn missing(nodes: &[Standing], out: &[usize]) -> Vec<usize> {
    let first = |index: usize| nodes.get(index).and_then(|node| node.same_as).unwrap_or(index);
    let is_out = |node: usize| out.iter().any(|out| first(*out) == node);
    let is_in_contact = |node: usize| nodes.get(node).is_some_and(|node| node.quorum != Some(false));
    let all = merged(nodes).into_iter();
    all.filter(|node| !node.state.answers() || !is_in_contact(node.index) || is_out(node.index))
        .map(|node| node.index)
        .collect()
}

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
    pub can_be_spared: bool,
    /// It could be spared, if the others had not reported at their last check that they are out of contact.
    pub others_answer: bool,
    /// The lead may still be changing hands, during which they report that.
    pub has_just_begun: bool,
    pub answers: bool,
}

/// What the row of a node in maintenance says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Status {
    pub progress: Progress,
    pub words: &'static str,
    pub why: &'static str,
    /// Without it, the others are no majority.
    pub is_needed: bool,
}

impl Evidence {
    /// Returns `None` for a node that is in service. "Safe to stop" needs the word of both the cluster and this browser.
    pub fn status(self) -> Option<Status> {
        let text = maintenance();
        // The cluster has asked the others later than this browser.
        let is_outdated =
            self.others_answer && (self.has_just_begun && !self.is_by_file || self.said == Some(Progress::Ready));
        let can_be_spared = self.can_be_spared || is_outdated;
        // A node that is cut off does not know of its return.
        let is_out = self.own == Some(Maintenance::OutOfService) && self.said != Some(Progress::Returning);
        let status = |progress, words, why| Some(Status { progress, words, why, is_needed: is_out && !can_be_spared });
        if !is_out {
            let is_returning = self.own.is_some() || self.said == Some(Progress::Returning) && self.answers;
            return status(Progress::Returning, text.returning, text.why_returning).filter(|_| is_returning);
        }
        let has_left = if self.is_by_file { self.is_known_to_all } else { self.said == Some(Progress::Ready) };
        match (can_be_spared, has_left, self.answers) {
            (false, _, true) => status(Progress::Leaving, text.needed, text.why_needed),
            (false, _, false) => status(Progress::Leaving, text.stopped, text.why_needed),
            (true, true, answers) if self.may_be_forgotten => {
                status(Progress::Ready, if answers { text.ready } else { text.stopped }, text.why_forgotten)
            }
            (true, true, true) => {
                status(Progress::Ready, text.ready, if self.is_by_file { text.why_election } else { "" })
            }
            (true, true, false) => status(Progress::Ready, text.stopped, ""),
            (true, false, true) => {
                status(Progress::Leaving, text.leaving, if self.is_by_file { text.why_waits } else { "" })
            }
            (true, false, false) => status(Progress::Leaving, text.stopped, ""),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::failover::NodeState::{self, Failed, Healthy, Recovering, Suspect};
    use crate::api_service::failover::Timestamp;

    fn cluster(states: &[NodeState]) -> Vec<Standing> {
        let (since, claim, term, quorum) = (Timestamp::ZERO, None, None, None);
        let node = |(index, state): (usize, &NodeState)| Standing {
            index,
            state: *state,
            since,
            foreign: false,
            same_as: None,
            slow: false,
            claim,
            term,
            quorum,
        };
        states.iter().enumerate().map(node).collect()
    }

    #[test]
    fn a_node_can_be_spared_while_the_others_that_are_in_service_and_in_contact_are_a_majority() {
        assert_eq!(spare_without(0, &cluster(&[Healthy, Healthy, Recovering]), &[]), Some(0));
        assert_eq!(spare_without(0, &cluster(&[Failed, Healthy, Healthy]), &[0]), Some(0));
        assert_eq!(spare_without(0, &cluster(&[Healthy; 5]), &[]), Some(1));
        assert_eq!(spare_without(0, &cluster(&[Healthy, Healthy, Suspect]), &[]), None);
        assert_eq!(spare_without(0, &cluster(&[Healthy; 3]), &[1]), None);
        let mut nodes = cluster(&[Healthy; 3]);
        nodes[2].quorum = Some(false);
        assert_eq!(spare_without(0, &nodes, &[]), None, "one of the others is cut off");
        (nodes[2].quorum, nodes[2].same_as) = (None, Some(1));
        assert_eq!(spare_without(0, &nodes, &[]), None, "two addresses are one node");
    }

    #[test]
    fn a_node_is_safe_to_stop_only_while_both_the_cluster_and_this_browser_say_so() {
        let (own, said) = (Some(Maintenance::OutOfService), Some(Progress::Ready));
        let ready = Evidence { own, said, can_be_spared: true, answers: true, ..Evidence::default() };
        let by_file = Evidence { said: None, is_by_file: true, ..ready };
        let progress = |evidence: Evidence| evidence.status().map(|status| status.progress);
        assert_eq!([ready, Evidence { is_known_to_all: true, ..by_file }].map(progress), [said; 2]);
        let doubts = [Evidence { can_be_spared: false, ..ready }, Evidence { said: None, ..ready }, by_file];
        assert_eq!(doubts.map(progress), [Some(Progress::Leaving); 3]);
        let why = |evidence: Evidence| evidence.status().map(|status| status.why.is_empty());
        assert_eq!([ready, Evidence { may_be_forgotten: true, ..ready }].map(why), [Some(true), Some(false)]);
        let dead = Evidence { own: None, said: Some(Progress::Returning), answers: false, ..ready };
        assert_eq!(progress(dead), None, "a node that was not restarted is down");
    }

    #[test]
    fn the_election_that_a_maintenance_causes_is_no_loss_of_the_majority() {
        let (own, said) = (Some(Maintenance::OutOfService), Some(Progress::Leaving));
        let out_of_contact = Evidence { own, said, others_answer: true, answers: true, ..Evidence::default() };
        let all = [
            Evidence { has_just_begun: true, ..out_of_contact },
            Evidence { said: Some(Progress::Ready), ..out_of_contact },
            Evidence { said: Some(Progress::Returning), ..out_of_contact },
            out_of_contact,
        ];
        let seen = all.map(|evidence| evidence.status().map(|status| (status.progress.as_str(), status.is_needed)));
        assert_eq!(seen, [("leaving", false), ("ready", false), ("returning", false), ("leaving", true)].map(Some));
    }
}
