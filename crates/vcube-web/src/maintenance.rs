//! Which nodes are in maintenance. Such a node is passed its calls like any other: pages leave it by themselves.
//!
//! `config.json` may say so, or the cluster: a node marks its own responses, and each lists the ids of all in its health. The
//! list is what counts for a node that is stopped.

mod credence;

use std::collections::BTreeSet;

use axum::http::{HeaderMap, HeaderName, HeaderValue};
use monitor::Status;

use crate::node::{Health, Node};
use credence::is_member;

const HEADER: HeaderName = HeaderName::from_static("x-node-maintenance");

/// Marks a response as that of a node in maintenance.
pub fn mark(headers: &mut HeaderMap) {
    headers.insert(HEADER, HeaderValue::from_static("true"));
}

pub fn is_marked(headers: &HeaderMap) -> bool {
    headers.get(HEADER).is_some_and(|value| value.as_bytes().eq_ignore_ascii_case(b"true"))
}

/// Returns for each node whether it is in maintenance, according to either source. `status` is that of the last review, and
/// the `recorded` ids include those that only an earlier process has heard. A foreign node speaks of another cluster, whose ids may
/// be the same.
pub fn of(nodes: &[Node], healths: &[Health], recorded: &[Option<String>], status: &Status) -> Vec<bool> {
    let unlisted = status.is_checked().then(|| status.unlisted_ids.as_deref().unwrap_or_default());
    let in_cluster = in_cluster(healths, recorded, unlisted);
    nodes.iter().zip(in_cluster).map(|(node, in_cluster)| node.is_taken_out || in_cluster).collect()
}

/// `unlisted` are the ids of the members that the gateway may not list; `None` while the nodes have yet to name them.
fn in_cluster(nodes: &[Health], recorded: &[Option<String>], unlisted: Option<&[String]>) -> Vec<bool> {
    let members = || nodes.iter().filter(|node| is_member(node));

    let is_believed = credence::believed(nodes);
    let believed = nodes.iter().zip(&is_believed).filter(|(_, is_believed)| **is_believed);
    let listed: BTreeSet<&String> = believed.flat_map(|(node, _)| &node.last_report.maintenance).collect();

    // A gateway that has started while a node was stopped does not know its id. It can tell if each node without an id can
    // have one of the listed ids that no other has. Otherwise it goes by its record: by the id, or by the last state.
    let ids: Vec<&String> = members().filter_map(|node| node.last_report.id.as_ref()).collect();
    let is_unlisted = |id: &String| unlisted.is_some_and(|ids| ids.contains(id));
    let unclaimed = listed.iter().filter(|id| !ids.contains(id) && !is_unlisted(id)).count();
    let can_tell = unlisted.is_some() && unclaimed >= members().count() - ids.len();
    let is_any_heard = members().any(|node| node.heard_at.is_some());
    // The record may have an id twice, if a machine has moved to the address of another.
    let is_unique =
        |id: &String| !ids.contains(&id) && recorded.iter().flatten().filter(|other| *other == id).count() == 1;
    let is_listed = |index: usize, node: &Health| match (&node.last_report.id, recorded.get(index)) {
        (Some(id), _) => listed.contains(id),
        _ if node.report().is_some() => false,
        _ if can_tell => true,
        (None, Some(Some(id))) if is_any_heard => listed.contains(id) && is_unique(id),
        _ => node.is_in_maintenance && (unclaimed > 0 || !is_any_heard),
    };
    let is_marked = |index: usize, node: &Health| is_believed[index] && node.last_report.is_marked;
    nodes
        .iter()
        .enumerate()
        .map(|(index, node)| is_member(node) && (is_listed(index, node) || is_marked(index, node)))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn in_cluster(nodes: &[Health]) -> Vec<bool> {
        super::in_cluster(nodes, &[], Some(&[]))
    }

    fn up(id: impl Into<Value>, listed: Value) -> Health {
        Health::after(&[Some(json!({ "nodeId": id.into(), "quorum": true, "maintenance": listed }))])
    }

    fn stopped(id: u8, listed: Value) -> Health {
        Health::after(&[Some(json!({ "nodeId": id, "maintenance": listed })), None, None])
    }

    fn never_seen() -> Health {
        Health::after(&[None])
    }

    /// Regression test: a node that had been returned to service crashed, and was recorded as being in maintenance.
    #[test]
    fn without_any_quorum_the_list_of_the_longest_log_counts() {
        let alone = |id: u8, applied: u64, listed: Value| {
            Health::after(&[Some(
                json!({ "nodeId": id, "quorum": false, "lastApplied": applied, "maintenance": listed }),
            )])
        };
        for (applied, is_out) in [(8, false), (10, true)] {
            let nodes = [alone(0, 9, json!([])), stopped(1, json!([])), alone(2, applied, json!([1]))];
            assert_eq!(in_cluster(&nodes), [false, is_out, false]);
        }
    }

    /// Regression test: a crash was recorded as a maintenance that had ended while the only running node was down.
    #[test]
    fn a_node_that_returns_alone_is_not_believed_against_the_longer_log_of_a_dead_one() {
        let dead = |id: u8| Health::after(&[Some(json!({ "nodeId": id, "lastApplied": 9 })), None, None]);
        for (applied, is_out) in [(8, false), (9, true)] {
            let report = json!({ "nodeId": 2, "quorum": false, "lastApplied": applied, "maintenance": [1] });
            assert_eq!(in_cluster(&[dead(0), dead(1), Health::after(&[Some(report)])]), [false, is_out, false]);
        }
    }

    #[test]
    fn the_longer_log_of_a_node_that_the_others_have_gone_on_without_does_not_count() {
        let mut left_out =
            Health::after(&[Some(json!({ "nodeId": 0, "lastApplied": 900, "maintenance": [1] })), None, None]);
        let restored = |quorum: bool| Some(json!({ "nodeId": 2, "quorum": quorum, "lastApplied": 9 }));
        let restored = Health::after(&[restored(true), restored(false)]);
        left_out.heard_at = restored.quorum_at.map(|time| time - std::time::Duration::from_millis(1));

        assert_eq!(in_cluster(&[left_out, stopped(1, json!([])), restored]), [false; 3]);
    }

    #[test]
    fn a_stopped_node_is_in_maintenance_for_as_long_as_the_others_list_its_id() {
        assert_eq!(in_cluster(&[up(7, json!(["8"])), stopped(8, json!([]))]), [false, true]);
        assert_eq!(in_cluster(&[up("a", json!([])), stopped(8, json!([8]))]), [false, false]);
        assert_eq!(in_cluster(&[up("a", json!("8")), stopped(8, json!([8]))]), [false, false]);
    }

    /// Regression test: a crash raised no alert, because a staging cluster had taken its node with the same id out of service.
    #[test]
    fn a_maintenance_holds_only_within_its_cluster() {
        for (ours, theirs, expected) in
            [(json!([]), json!([1]), [false; 3]), (json!([1]), json!([]), [false, true, false])]
        {
            let mut nodes = [up(0, ours), stopped(1, json!([])), up(1, theirs)];
            nodes[2].facts = nodes[2].facts.foreign(true);
            assert_eq!(in_cluster(&nodes), expected);
        }
    }

    #[test]
    fn a_node_without_a_quorum_is_believed_only_if_none_has_one() {
        let behind = || Health::after(&[Some(json!({ "nodeId": 1, "quorum": false, "maintenance": [0] }))]);
        assert_eq!(in_cluster(&[up(0, json!([])), behind()]), [false, false]);
        assert_eq!(in_cluster(&[stopped(0, json!([])), behind()]), [true, false]);
    }

    /// Regression test: a maintenance that had long ended was recorded once more when a partition healed.
    #[test]
    fn a_node_that_has_just_rejoined_is_not_believed_against_a_longer_log() {
        let node = |id: u8, role: &str, applied: u64, listed: Value| {
            let report = json!({
                "nodeId": id, "quorum": true, "term": 2, "role": role, "lastApplied": applied, "maintenance": listed
            });
            Health::after(&[Some(report)])
        };
        for role in ["LEADER", "FOLLOWER"] {
            for (applied, is_out) in [(8, false), (10, true)] {
                let nodes =
                    [node(0, role, 9, json!([])), stopped(1, json!([])), node(2, "FOLLOWER", applied, json!([1]))];
                assert_eq!(in_cluster(&nodes), [false, is_out, false], "{role}, {applied}");
            }
        }

        let left_out_of_restore = node(2, "FOLLOWER", 900, json!([]));
        assert!(in_cluster(&[node(0, "LEADER", 9, json!([1])), stopped(1, json!([])), left_out_of_restore])[1]);
    }

    /// Regression test: a maintenance that had ended was recorded once more, for the second after an election.
    #[test]
    fn a_follower_that_is_the_first_to_report_a_quorum_is_not_believed_against_a_longer_log() {
        let node = |id: u8, role: &str, quorum: bool, applied: u64, listed: Value| {
            let report =
                json!({ "nodeId": id, "role": role, "quorum": quorum, "lastApplied": applied, "maintenance": listed });
            Health::after(&[Some(report)])
        };
        for (role, applied, is_out) in [("FOLLOWER", 8, false), ("FOLLOWER", 9, true), ("LEADER", 8, true)] {
            let nodes = [node(0, "FOLLOWER", false, 9, json!([])), node(1, role, true, applied, json!([1]))];
            assert_eq!(in_cluster(&nodes), [false, is_out], "{role}, {applied}");
        }
    }

    #[test]
    fn with_all_nodes_down_the_last_word_counts() {
        let (mut earlier, later) = (stopped(0, json!([1])), stopped(1, json!([0])));
        earlier.heard_at = later.heard_at.map(|time| time - std::time::Duration::from_millis(1));
        assert_eq!(in_cluster(&[earlier, later]), [true, false]);
    }

    #[test]
    fn a_node_that_was_never_seen_is_in_maintenance_only_if_no_other_can_be_meant() {
        assert_eq!(in_cluster(&[up(0, json!([1])), never_seen(), up(2, json!([1]))]), [false, true, false]);
        assert_eq!(in_cluster(&[up(0, json!([2])), never_seen(), up(2, json!([2]))]), [false, false, true]);
        assert_eq!(in_cluster(&[up(0, json!([1])), never_seen(), never_seen()]), [false; 3]);
    }

    /// Regression test: a crashed node was "in maintenance", because a member that the list lacked was.
    #[test]
    fn a_node_that_was_never_seen_is_not_taken_for_an_unlisted_member() {
        let nodes = [up(0, json!([4])), never_seen()];

        assert_eq!(super::in_cluster(&nodes, &[], None), [false, false]);
        assert_eq!(super::in_cluster(&nodes, &[], Some(&["4".into()])), [false, false]);
        assert_eq!(super::in_cluster(&nodes, &[], Some(&["3".into()])), [false, true]);
    }

    /// Regression test: after a restart of the gateway, a node in maintenance was recorded as down beside a dead one.
    #[test]
    fn a_node_that_was_in_maintenance_before_stays_so_while_an_unknown_id_may_be_its_own() {
        let planned = || {
            let mut health = never_seen();
            health.is_in_maintenance = true;
            health
        };

        assert_eq!(in_cluster(&[up(0, json!([2])), never_seen(), planned()]), [false, false, true]);
        assert_eq!(in_cluster(&[never_seen(), never_seen(), planned()]), [false, false, true]);
        assert_eq!(in_cluster(&[up(0, json!([])), never_seen(), planned()]), [false; 3]);
    }

    #[test]
    fn an_id_that_the_record_has_for_two_silent_nodes_puts_neither_into_maintenance() {
        let nodes = [up(0, json!([1])), Health::after(&[None]), Health::after(&[None])];
        let by_record = |ids: [&str; 3]| super::in_cluster(&nodes, &ids.map(|id| Some(id.to_owned())), Some(&[]));
        assert_eq!([by_record(["0", "1", "2"]), by_record(["0", "1", "1"])], [[false, true, false], [false; 3]]);
    }
}
