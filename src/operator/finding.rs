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
