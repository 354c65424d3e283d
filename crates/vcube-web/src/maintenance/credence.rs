//! Whose list of maintenances is believed. The list is part of the replicated state, so a node that lacks entries has an old one.
//!
//! The highest log index alone does not decide, because a restore from a backup makes the log shorter.

use failover::Role;
use tokio::time::Instant;

use crate::node::Health;

/// How likely a node is to have the newest list. The likeliest sorts last.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Standing {
    /// It may have missed a change. The longest log knows best, and of equal logs the one that was heard last.
    Apart {
        log_index: Option<u64>,
        heard: Heard,
    },
    InQuorum,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Heard {
    Earlier(Option<Instant>),
    Now,
}

/// Returns for each node whether its last word about maintenances counts.
pub fn believed(nodes: &[Health]) -> Vec<bool> {
    let members: Vec<&Health> = nodes.iter().filter(|node| is_member(node)).collect();
    let standing = standing_among(&members);
    let best = members.iter().map(|node| standing(node)).max();
    let is_best = |node: &Health| is_member(node) && Some(standing(node)) == best;

    let newest = nodes.iter().filter(|node| is_best(node)).max_by_key(|node| authority(node));
    let is_outdated = |node: &Health| {
        let own = &node.last_report;
        let newest = newest.map_or(own, |newest| &newest.last_report);
        newest.raft.last_applied > own.raft.last_applied && newest.maintenance != own.maintenance
    };
    nodes.iter().map(|node| is_best(node) && !is_outdated(node)).collect()
}

pub fn is_member(node: &Health) -> bool {
    !node.facts.answers_as_foreign()
}

fn standing_among(members: &[&Health]) -> impl Fn(&Health) -> Standing + use<> {
    let quorum_at = members.iter().filter_map(|node| node.quorum_at).max();

    // A node that rejoins has a quorum before it has applied what it has missed, and may be the first to report one.
    let has_leader = members.iter().any(|node| has_quorum(node) && node.last_report.raft.role == Some(Role::Leader));
    let without_quorum = members.iter().filter(|node| !has_leader && node.report().is_some() && !has_quorum(node));
    let least_index = without_quorum.filter_map(|node| log_index(node)).max();

    move |node| {
        let log_index = log_index(node);
        if node.report().is_none() {
            // The log of a node that was silent before the last quorum may be from before a restore.
            let log_index = log_index.filter(|_| node.heard_at >= quorum_at);
            Standing::Apart { log_index, heard: Heard::Earlier(node.heard_at) }
        } else if has_quorum(node) && (log_index.is_none() || log_index >= least_index) {
            Standing::InQuorum
        } else {
            Standing::Apart { log_index, heard: Heard::Now }
        }
    }
}

fn has_quorum(node: &Health) -> bool {
    node.report().is_some() && node.last_report.raft.quorum != Some(false)
}

fn log_index(node: &Health) -> Option<u64> {
    node.last_report.raft.last_applied.or(node.last_report.raft.commit_index)
}

/// The leader comes before a longer log, which may be from before a restore.
fn authority(node: &Health) -> impl Ord + use<> {
    let raft = &node.last_report.raft;
    (raft.term, raft.role == Some(Role::Leader), raft.last_applied)
}
