//! The states of a node, and what each of them means.

/// The core's assessment of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum NodeState {
    /// Nothing is known about it yet. Usable.
    Unknown,
    /// It answers. Usable.
    Healthy,
    /// A request or check failed, a request was silent for too long, or a stream was lost. A confirming check is due.
    /// Used only when no node is usable.
    Suspect,
    /// The confirming check failed too. Used only when nothing else is left.
    Failed,
    /// A failed node that is being checked, or that has passed one check and is *half-open*. Not usable: it gets only
    /// the calls that no usable node can serve.
    Probing,
    /// It answers again and is on probation for a while. Usable, but clients that left it do not return yet.
    Recovering,
}

impl std::fmt::Display for NodeState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.as_str())
    }
}

impl NodeState {
    /// Every state, from the best to the worst, followed by that of a node about which nothing is known.
    pub const ALL: [Self; 6] =
        [Self::Healthy, Self::Recovering, Self::Probing, Self::Suspect, Self::Failed, Self::Unknown];

    /// Returns the stable name of the state for tests and exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Healthy => "healthy",
            Self::Suspect => "suspect",
            Self::Failed => "failed",
            Self::Probing => "probing",
            Self::Recovering => "recovering",
        }
    }

    /// Returns whether the node may receive new requests.
    pub const fn usable(self) -> bool {
        matches!(self, Self::Unknown | Self::Healthy | Self::Recovering)
    }

    /// Returns whether the node has failed and has not recovered, whether or not it is being checked at the moment.
    pub const fn is_down(self) -> bool {
        matches!(self, Self::Failed | Self::Probing)
    }

    /// Returns whether the node is known to answer.
    pub const fn answers(self) -> bool {
        matches!(self, Self::Healthy | Self::Recovering)
    }

    /// Returns whether something is or recently was wrong with the node.
    pub const fn is_in_trouble(self) -> bool {
        !matches!(self, Self::Unknown | Self::Healthy)
    }

    /// Returns the rank of the state in a list that begins with what an operator should see first. The most urgent state
    /// has the lowest rank.
    pub const fn urgency(self) -> u8 {
        match self {
            Self::Failed => 0,
            Self::Suspect => 1,
            Self::Probing => 2,
            Self::Recovering => 3,
            Self::Unknown => 4,
            Self::Healthy => 5,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_state_is_listed_once_and_has_a_name_and_an_urgency_of_its_own() {
        let names: BTreeSet<&str> = NodeState::ALL.iter().map(|state| state.as_str()).collect();
        let ranks: BTreeSet<u8> = NodeState::ALL.iter().map(|state| state.urgency()).collect();
        assert_eq!((names.len(), ranks.len()), (6, 6));
    }
}
