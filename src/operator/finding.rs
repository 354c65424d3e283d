//! The statements of `/cluster`, for those who know Raft. They restate the monitor's status.

use monitor::{Consensus, Fault, Status, TwoLeaders};

/// One end of a cut connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Party {
    Browser,
    /// The node at this index of the list.
    Node(usize),
}

/// A statement about the state of the cluster. Nodes are identified by their indexes in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// These nodes belong to another cluster.
    Foreign {
        nodes: Vec<usize>,
    },
    /// No majority exists: `needed` nodes would have to be connected, but at most `together` are.
    NoQuorum {
        together: usize,
        needed: usize,
        size: usize,
    },
    /// The cluster is split into a part with the majority and other parts.
    Split {
        majority: Vec<usize>,
        others: Vec<Vec<usize>>,
    },
    /// Two nodes claim to be the leader. The one with the newer term is.
    TwoLeaders {
        leader: usize,
        term: u64,
        deposed: usize,
        old_term: u64,
    },
    /// One direction of a connection is cut. `back` says whether the opposite direction works.
    Cut {
        from: Party,
        to: usize,
        back: bool,
    },
    SameNode {
        first: usize,
        again: usize,
    },
    /// All opinions agree. The nodes in `faulty` answer no one.
    Agree {
        faulty: Vec<usize>,
    },
    /// These nodes answer no one. Reported beside other findings.
    Unreachable {
        nodes: Vec<usize>,
    },
    /// Opinions of these nodes are missing or temporarily inconsistent.
    Waiting {
        about: Vec<usize>,
    },
    /// No node reports its opinions.
    Untold,
}

impl Finding {
    /// Returns the value for `data-kind`.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Foreign { .. } => "foreign",
            Self::NoQuorum { .. } => "no-quorum",
            Self::Split { .. } => "split",
            Self::TwoLeaders { .. } => "two-leaders",
            Self::Cut { .. } => "one-way-cut",
            Self::SameNode { .. } => "same-node",
            Self::Agree { .. } => "agree",
            Self::Unreachable { .. } => "unreachable",
            Self::Waiting { .. } | Self::Untold => "waiting",
        }
    }
}

/// Returns all findings, the gravest first. There is always at least one.
pub(crate) fn findings(status: &Status) -> Vec<Finding> {
    let network = &status.network;
    let nodes_with =
        |wanted: fn(Fault) -> bool| status.nodes_where(|node| node.problems.iter().any(|one| wanted(one.fault)));
    let mut all = Vec::new();

    let foreign = nodes_with(|fault| fault == Fault::OtherCluster);
    if !foreign.is_empty() {
        all.push(Finding::Foreign { nodes: foreign });
    }

    if status.is_quorum_lost() {
        all.push(Finding::NoQuorum { together: network.together, needed: status.needed(), size: status.size });
    } else if let Some(partition) = network.partition.clone() {
        all.push(Finding::Split { majority: partition.majority, others: partition.others });
    }
    if let Some(TwoLeaders { leader, term, deposed, old_term }) = status.two_leaders {
        all.push(Finding::TwoLeaders { leader, term, deposed, old_term });
    }

    for cut in &network.cuts {
        all.push(Finding::Cut { from: Party::Node(cut.from), to: cut.to, back: cut.is_one_way });
    }
    for to in nodes_with(|fault| matches!(fault, Fault::Unreachable { .. })) {
        all.push(Finding::Cut { from: Party::Browser, to, back: false });
    }
    for problem in &status.problems {
        if let (Fault::SameAs(first), &[again]) = (problem.fault, &problem.key.nodes()[..]) {
            all.push(Finding::SameNode { first, again });
        }
    }

    if all.is_empty() {
        return vec![of_consensus(&network.consensus)];
    }

    // The other sentences say nothing about the nodes that are down.
    let is_about_majority = status.is_quorum_lost() || network.partition.is_some();
    if let Consensus::Reported { down, .. } = &network.consensus
        && !down.is_empty()
        && !is_about_majority
    {
        all.push(Finding::Unreachable { nodes: down.clone() });
    }
    all
}

fn of_consensus(consensus: &Consensus) -> Finding {
    match consensus.clone() {
        Consensus::Pending => Finding::Waiting { about: Vec::new() },
        Consensus::Untold => Finding::Untold,
        Consensus::Reported { about, down } if about.is_empty() => Finding::Agree { faulty: down },
        Consensus::Reported { about, .. } => Finding::Waiting { about },
    }
}

#[cfg(test)]
mod tests {
    use monitor::{Cut, Key, Partition, Remedy};

    use super::*;
    use crate::operator::examples::{changed, well, with_dead, with_problems};

    #[test]
    fn without_other_findings_the_nodes_agree_or_are_waited_for() {
        let with = |consensus| findings(&changed(well(3), |status| status.network.consensus = consensus));
        assert_eq!(with(Consensus::Reported { about: vec![], down: vec![2] }), [Finding::Agree { faulty: vec![2] }]);
        assert_eq!(with(Consensus::Reported { about: vec![1], down: vec![2] }), [Finding::Waiting { about: vec![1] }]);
        assert_eq!(with(Consensus::Pending), [Finding::Waiting { about: vec![] }]);
        assert_eq!(with(Consensus::Untold), [Finding::Untold]);
    }

    #[test]
    fn findings_come_the_gravest_first_and_end_with_the_nodes_that_are_down() {
        let mut status = with_problems(&[
            (Key::Absent(0), Fault::Unreachable { by_gateway: false }, Remedy::RepairLink),
            (Key::Misconfigured(1), Fault::OtherCluster, Remedy::CorrectList),
            (Key::Misconfigured(2), Fault::SameAs(0), Remedy::CorrectList),
        ]);
        status.two_leaders = Some(TwoLeaders { leader: 0, term: 8, deposed: 2, old_term: 7 });
        status.network.cuts.push(Cut { from: 2, to: 1, is_one_way: true });
        status.network.consensus = Consensus::Reported { about: vec![], down: vec![3] };

        let expected = [
            Finding::Foreign { nodes: vec![1] },
            Finding::TwoLeaders { leader: 0, term: 8, deposed: 2, old_term: 7 },
            Finding::Cut { from: Party::Node(2), to: 1, back: true },
            Finding::Cut { from: Party::Browser, to: 0, back: false },
            Finding::SameNode { first: 0, again: 2 },
            Finding::Unreachable { nodes: vec![3] },
        ];
        assert_eq!(findings(&status), expected);
    }

    #[test]
    fn a_finding_about_the_majority_stands_for_the_nodes_that_are_down() {
        assert_eq!(findings(&with_dead(3, &[1, 2])), [Finding::NoQuorum { together: 1, needed: 2, size: 3 }]);

        let mut split = with_dead(5, &[4]);
        split.network.partition = Some(Partition { majority: vec![0, 1, 2], others: vec![vec![3]] });
        assert_eq!(findings(&split), [Finding::Split { majority: vec![0, 1, 2], others: vec![vec![3]] }]);
    }
}
