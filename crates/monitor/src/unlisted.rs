//! The members of the cluster that the observer does not list. It cannot ask them, so it goes by the reports of their peers.

use std::collections::BTreeMap;

use crate::track::Finding;
use crate::{Fault, PeerReport};

/// A member that a report names, and that is not known to be one of the listed nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// What its peers call it.
    pub id: String,
    /// `None` while it is only suspected, or has not been tested.
    pub is_up: Option<bool>,
}

/// What the reports together say about these members.
#[derive(Debug, Default)]
pub(crate) struct Unlisted {
    members: Vec<Member>,
    /// How many of them are listed after all, as nodes that have never told their id. `None` without any report.
    unidentified: Option<usize>,
    /// How many listed addresses lead to the node of another one. None of the dead is behind these.
    borrowed: usize,
}

impl Unlisted {
    /// Combines the reports of a cluster of which `listed` members are in the list. Each comes with the position that gave it.
    pub fn new<'a>(reports: impl Iterator<Item = (usize, &'a PeerReport)>, listed: usize) -> Self {
        let mut unidentified = None;
        let mut borrowed = 0;
        let mut states: BTreeMap<&str, Option<bool>> = BTreeMap::new();
        for (position, report) in reports {
            borrowed += usize::from(report.author.is_some_and(|author| author != position));

            let identified = report.size.saturating_sub(report.strangers.len());
            unidentified = unidentified.max(Some(listed.saturating_sub(identified).min(report.strangers.len())));

            // One peer that reaches a member outweighs those that miss it.
            for member in &report.strangers {
                let state = states.entry(&member.id).or_default();
                *state = member.is_up.max(*state);
            }
        }

        let members = states.into_iter().map(|(id, is_up)| Member { id: id.to_owned(), is_up }).collect();
        Self { members, unidentified, borrowed }
    }

    /// Returns the members; none while it is unknown which of them are listed.
    pub fn members(&self) -> Vec<Member> {
        if self.unidentified == Some(0) { self.members.clone() } else { Vec::new() }
    }

    /// Returns the ids that may be those of unlisted members; `None` without any report. While the reports do not tell which
    /// members are listed, the ids that were `known` before still hold.
    pub fn possible_ids(&self, known: Option<&[String]>) -> Option<Vec<String>> {
        let all = || self.members.iter().map(|member| member.id.clone()).collect();
        match (self.unidentified, known) {
            (Some(0), _) => Some(all()),
            (_, Some(known)) => Some(known.to_vec()),
            (Some(unidentified), None) if self.members.len() > unidentified => Some(all()),
            (Some(_), None) => Some(Vec::new()),
            (None, None) => None,
        }
    }

    /// Returns whether any is down, even if the unidentified nodes are among the dead.
    pub fn finding(&self) -> Finding {
        let Some(unidentified) = self.unidentified else { return Finding::Unknown };
        let down = self.members.iter().filter(|member| member.is_up == Some(false)).count();

        let count = down.saturating_sub(unidentified.saturating_sub(self.borrowed));
        if count > 0 {
            return Finding::Present(Fault::UnlistedDown { count });
        }
        if self.members.len() > unidentified && self.members.iter().any(|member| member.is_up.is_none()) {
            return Finding::Unknown;
        }
        Finding::Absent
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a report in a cluster of five. Each letter is a stranger that is `u`p, `d`own or `s`uspected.
    fn report(strangers: &str) -> PeerReport {
        let member =
            |(id, state): (usize, char)| Member { id: id.to_string(), is_up: (state != 's').then_some(state == 'u') };
        PeerReport { size: 5, strangers: strangers.chars().enumerate().map(member).collect(), ..PeerReport::default() }
    }

    fn of(reports: &[&str], listed: usize) -> (Finding, usize) {
        let reports: Vec<PeerReport> = reports.iter().map(|strangers| report(strangers)).collect();
        let unlisted = Unlisted::new(reports.iter().enumerate(), listed);
        (unlisted.finding(), unlisted.members().len())
    }

    const fn down(count: usize) -> Finding {
        Finding::Present(Fault::UnlistedDown { count })
    }

    #[test]
    fn an_unlisted_member_is_down_if_no_peer_reaches_it() {
        assert_eq!(of(&["dd", "dd"], 3), (down(2), 2));
        assert_eq!(of(&["dd", "us"], 3), (down(1), 2));
        assert_eq!(of(&["uu"], 3), (Finding::Absent, 2));
        assert_eq!(of(&["us"], 3), (Finding::Unknown, 2));
        assert_eq!(of(&[], 3), (Finding::Unknown, 0));
    }

    #[test]
    fn a_member_is_down_although_its_address_answers_with_the_report_of_another_node() {
        let reports = [0, 1, 2, 3, 0].map(|author| PeerReport { author: Some(author), ..report("d") });
        assert_eq!(Unlisted::new(reports.iter().enumerate(), 5).finding(), down(1));
    }

    /// Regression test: a crashed node was "in maintenance", because an unlisted member was stopped for that.
    #[test]
    fn any_stranger_may_be_unlisted_unless_the_nodes_without_an_id_account_for_all() {
        let two_dead = |listed| Unlisted::new([(0, &report("dd"))].into_iter(), listed);

        assert_eq!(two_dead(4).possible_ids(None), Some(vec!["0".into(), "1".into()]));
        assert_eq!(two_dead(4).possible_ids(Some(&["1".into()])), Some(vec!["1".into()]));
        assert_eq!(two_dead(5).possible_ids(None), Some(vec![]));
        assert_eq!(Unlisted::default().possible_ids(None), None);
    }

    #[test]
    fn a_listed_node_that_has_never_told_its_id_is_not_counted_as_an_unlisted_one() {
        assert_eq!(of(&["ddd"], 3), (down(2), 0));
        assert_eq!(of(&["duu"], 3), (Finding::Absent, 0));
        assert_eq!(of(&["ds"], 5), (Finding::Absent, 0));
    }
}
