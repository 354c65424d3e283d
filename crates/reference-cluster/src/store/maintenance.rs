//! The replicated part of the maintenance: which nodes are out of service, and when one more may be.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::NodeId;
use super::entry::Caller;
use super::state::{Refusal, Reply, State};
use crate::wire::Role;

const NO_MAJORITY: Refusal = (
    409,
    "no_majority",
    "The cluster cannot spare this node: the other nodes in service are no majority that is in contact and up to date.",
);

/// A change of the [`Roster`]. Repeating one has no further effect.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Change {
    /// Whether the node can be spared is decided when this is applied, so that each request counts the earlier ones.
    Begin {
        node: NodeId,
        support: Support,
        /// An earlier version ignores it, and goes on replicating.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    End {
        node: NodeId,
    },
    /// The leader has seen that the node is up to date after its maintenance.
    Returned {
        node: NodeId,
    },
}

/// The nodes that were fit at one moment, and how many the cluster needs.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Support {
    pub(crate) fit: BTreeSet<NodeId>,
    pub(crate) majority: usize,
}

/// The nodes that are in maintenance or return from it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Roster(BTreeMap<NodeId, Absence>);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Absence {
    pub(crate) since_ms: u64,
    /// The name of the administrator who began it.
    pub(crate) by: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) reason: Option<String>,
    /// Whether the maintenance has ended.
    pub(crate) returning: bool,
}

impl Roster {
    pub(crate) fn entries(&self) -> impl Iterator<Item = (NodeId, &Absence)> {
        self.0.iter().map(|(node, absence)| (*node, absence))
    }

    pub(crate) fn in_maintenance(&self) -> impl Iterator<Item = NodeId> {
        self.entries().filter(|(_, absence)| !absence.returning).map(|(node, _)| node)
    }

    pub(crate) fn returning(&self) -> impl Iterator<Item = NodeId> {
        self.entries().filter(|(_, absence)| absence.returning).map(|(node, _)| node)
    }

    pub(crate) fn is_out(&self, node: NodeId) -> bool {
        self.in_maintenance().any(|out| out == node)
    }

    /// Returns whether the fit nodes in service are a majority without `node`.
    pub(crate) fn can_spare(&self, node: NodeId, support: &Support) -> bool {
        support.fit.iter().filter(|other| **other != node && !self.is_out(**other)).count() >= support.majority
    }

    /// Returns why the maintenance of `node` may not begin, if so.
    pub(crate) fn refusal(&self, node: NodeId, support: &Support) -> Option<Reply> {
        let (status, error, message) = NO_MAJORITY;
        (!self.is_out(node) && !self.can_spare(node, support)).then(|| Reply::refused(status, error, message))
    }
}

impl State {
    pub(super) fn change_roster(&mut self, at_ms: u64, by: Option<&Caller>, change: Change) -> Result<Reply, Refusal> {
        match change {
            Change::Begin { node, support, reason } => {
                let by = self.administrator(by)?;
                if let Some(refusal) = self.roster.refusal(node, &support) {
                    return Ok(refusal);
                }
                if !self.roster.is_out(node) {
                    self.roster.0.insert(node, Absence { since_ms: at_ms, by, reason, returning: false });
                }
            }
            Change::End { node } => {
                self.administrator(by)?;
                self.roster.0.entry(node).and_modify(|absence| absence.returning = true);
            }
            Change::Returned { node } => self.roster.0.retain(|other, absence| *other != node || !absence.returning),
        }
        Ok(Reply::quiet(json!({})))
    }

    /// Returns the name of the caller, who has to be an administrator.
    fn administrator(&self, by: Option<&Caller>) -> Result<String, Refusal> {
        let account = self.accounts.get(&self.known(by)?.id).filter(|account| account.role == Role::Admin);
        account.map(|account| account.name.clone()).ok_or((403, "forbidden", "Your role does not allow this."))
    }
}

#[cfg(test)]
mod tests {
    use super::super::entry::{Account, Action, Command};
    use super::*;

    fn state() -> State {
        let mut state = State::default();
        for (id, role) in [("Ada", Role::Admin), ("Bob", Role::Admin), ("Eve", Role::Researcher)] {
            let account = json!({ "id": id, "email": id, "name": id, "role": role, "password_hash": "" });
            state.accounts.insert(id.to_owned(), serde_json::from_value::<Account>(account).unwrap());
        }
        state
    }

    fn apply(state: &mut State, at_ms: u64, by: &str, change: Change) -> u16 {
        let by = state.accounts.get(by).map(|account| account.token_holder().caller);
        state.apply(at_ms, Command { at_ms, by, key: None, action: Action::Maintenance(change) }).status
    }

    fn begin(node: NodeId, fit: impl IntoIterator<Item = NodeId>, majority: usize) -> Change {
        Change::Begin { node, support: Support { fit: fit.into_iter().collect(), majority }, reason: None }
    }

    fn entries(state: &State) -> Vec<(NodeId, u64, &str, bool)> {
        state.roster.entries().map(|(node, one)| (node, one.since_ms, one.by.as_str(), one.returning)).collect()
    }

    #[test]
    fn requests_that_all_saw_a_whole_cluster_pass_only_while_a_majority_stays_in_service() {
        let mut three = state();
        assert_eq!([0, 1].map(|node| apply(&mut three, 1, "Ada", begin(node, 0..3, 2))), [200, 409]);
        let mut five = state();
        assert_eq!([0, 1, 2].map(|node| apply(&mut five, 1, "Ada", begin(node, 0..5, 3))), [200, 200, 409]);
    }

    #[test]
    fn the_node_that_has_failed_can_be_spared_and_no_other() {
        let mut state = state();
        assert_eq!([0, 2].map(|node| apply(&mut state, 1, "Ada", begin(node, [0, 1], 2))), [409, 200]);
    }

    #[test]
    fn a_repeated_request_changes_nothing_and_is_not_refused() {
        let mut state = state();
        apply(&mut state, 1, "Ada", begin(0, 0..3, 2));
        assert_eq!(apply(&mut state, 2, "Bob", begin(0, [], 2)), 200);
        assert_eq!(apply(&mut state, 3, "Bob", Change::End { node: 1 }), 200);
        assert_eq!(entries(&state), [(0, 1, "Ada", false)]);
    }

    #[test]
    fn a_late_report_of_a_return_does_not_end_the_next_maintenance() {
        let mut state = state();
        apply(&mut state, 1, "Ada", begin(0, 0..3, 2));
        apply(&mut state, 2, "Ada", Change::End { node: 0 });
        assert_eq!(entries(&state), [(0, 1, "Ada", true)]);
        apply(&mut state, 3, "Bob", begin(0, 0..3, 2));
        apply(&mut state, 4, "", Change::Returned { node: 0 });
        assert_eq!(entries(&state), [(0, 3, "Bob", false)]);
    }

    #[test]
    fn only_administrators_begin_and_end_a_maintenance() {
        let mut state = state();
        for change in [begin(0, 0..3, 2), Change::End { node: 0 }] {
            assert_eq!(["Eve", ""].map(|by| apply(&mut state, 1, by, change.clone())), [403, 401]);
        }
    }
}
