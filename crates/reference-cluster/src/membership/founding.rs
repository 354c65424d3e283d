//! Decides whether a node without data belongs to a new cluster or to one that exists.
//!
//! A node that does not answer may have data, so a cluster is created only when all nodes are empty. Whoever sees that
//! stores the ids of their disks. A node that asks later finds its disk among them, and so knows that it has lost nothing.

use std::collections::{BTreeMap, BTreeSet};

use axum::http::StatusCode;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};

use super::{ASK_LIMIT, DISK_PATH, Listing, Waiting};
use crate::api::Node;
use crate::peers::PeerError;
use crate::store::NodeId;
use crate::store::identity::DiskIdentity;

/// Which nodes have to be running, all of them without data, for a new cluster to be created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Founders {
    All,
    /// The operator vouches that the other nodes have no data either.
    Majority,
}

/// What a node tells the others about its disk.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct DiskReport {
    pub identity: DiskIdentity,
    /// Whether the node belongs to no cluster yet.
    pub is_empty: bool,
    /// The members as far as the node has applied its log.
    pub members: Listing,
}

/// A peer's answer to the question about its disk.
pub(super) enum Answer {
    Report(DiskReport),
    /// The peer's build does not know the question.
    EarlierBuild,
    Silence,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Decision {
    /// The cluster is new, and these are the disks of its founders.
    Found(BTreeSet<String>),
    Join,
    Wait(Waiting),
}

/// Asks all other nodes about their disks, and learns the addresses that they know.
pub(super) async fn survey(app: &Node) -> BTreeMap<NodeId, Answer> {
    let ask = |peer| async move { (peer, ask_about_disk(app, peer).await) };
    join_all(app.peers.others().map(ask)).await.into_iter().collect()
}

pub(super) async fn ask_about_disk(app: &Node, peer: NodeId) -> Answer {
    match app.peers.get::<DiskReport>(peer, DISK_PATH, ASK_LIMIT).await {
        Ok(report) => {
            app.peers.learn(&report.members);
            Answer::Report(report)
        }
        Err(PeerError::Refused(StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED)) => Answer::EarlierBuild,
        Err(_) => Answer::Silence,
    }
}

/// Decides for the empty disk with the id `own`. A new cluster needs `needed` empty disks.
pub(super) fn decide(own: &str, answers: &BTreeMap<NodeId, Answer>, needed: usize) -> Decision {
    let mut empty = BTreeSet::from([own.to_owned()]);
    let mut silent = Vec::new();
    let mut has_data = false;
    for (peer, answer) in answers {
        match answer {
            Answer::Report(report) if report.is_empty => drop(empty.insert(report.identity.id.clone())),
            Answer::Report(report) => match &report.identity.founders {
                Some(founders) if founders.contains(own) => return Decision::Found(founders.clone()),
                _ => has_data = true,
            },
            Answer::EarlierBuild => has_data = true,
            Answer::Silence => silent.push(*peer),
        }
    }

    if has_data {
        return Decision::Join;
    }
    if empty.len() < needed {
        return Decision::Wait(Waiting::Answers(silent));
    }

    Decision::Found(empty)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn disks(ids: &[&str]) -> BTreeSet<String> {
        ids.iter().map(|id| (*id).to_owned()).collect()
    }

    fn report(id: &str, founders: Option<BTreeSet<String>>) -> Answer {
        let is_empty = founders.is_none();
        let identity = DiskIdentity { id: id.to_owned(), founders };
        Answer::Report(DiskReport { identity, is_empty, members: Listing::default() })
    }

    #[test]
    fn a_cluster_is_founded_only_by_enough_empty_disks() {
        let all = [(1, report("b", None)), (2, report("c", None))].into();
        assert_eq!(decide("a", &all, 3), Decision::Found(disks(&["a", "b", "c"])));

        let two = [(1, report("b", None)), (2, Answer::Silence)].into();
        assert_eq!(decide("a", &two, 3), Decision::Wait(Waiting::Answers(vec![2])));
        assert_eq!(decide("a", &two, 2), Decision::Found(disks(&["a", "b"])));
    }

    #[test]
    fn an_empty_disk_joins_a_node_with_data_unless_it_is_one_of_its_founders() {
        let founders = disks(&["a", "b", "c"]);
        let answers = [(1, report("b", None)), (2, report("c", Some(founders.clone())))].into();
        assert_eq!(decide("a", &answers, 3), Decision::Found(founders));
        assert_eq!(decide("d", &answers, 2), Decision::Join);

        let earlier = [(1, report("b", None)), (2, Answer::EarlierBuild)].into();
        assert_eq!(decide("a", &earlier, 2), Decision::Join);
    }
}
