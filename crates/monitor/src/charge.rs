//! What a gateway holds against a node, in the form in which it hands that to its next run. Its checks cannot find it again, and its
//! incidents do not have all of it: they name one kind of request, and nothing while the node is absent, out of service or well again.

use failover::Timestamp;

use crate::Errand;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Charge {
    pub node: usize,
    pub ground: Ground,
    /// When the node has last failed, or was cleared.
    pub at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ground {
    Blame(Errand),
    /// See [`crate::Experience::suspected`].
    Suspicion,
    /// Another gateway has blamed it for bookings, and may be gone.
    Hearsay,
    /// Its blame for bookings has ended. A gateway that has missed that may bring it back.
    Cleared,
    /// It has failed bookings again and again, whether or not it takes them at present.
    RecurringBlame,
    /// One of the times that it has lately had this trouble, up to the number that makes it unstable.
    Relapse(Trouble),
    /// Likewise for the times that its link to this peer was cut.
    CutFrom(usize),
    /// Some problem of it is not over. The next run finds that again, and must not take it for a new one.
    Ongoing,
}

/// What is counted towards calling a node unstable, each kind by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    Absent,
    CutOff,
    FailingCalls,
    Lagging,
    Slow,
    /// A single request has failed or stalled.
    Error,
}

impl Trouble {
    pub const ALL: [Self; 6] = [Self::Absent, Self::CutOff, Self::FailingCalls, Self::Lagging, Self::Slow, Self::Error];

    /// Returns whether it shows in what the nodes say, and not in what becomes of the observer's requests.
    pub(crate) const fn is_reported(self) -> bool {
        matches!(self, Self::CutOff | Self::Lagging)
    }
}

impl Ground {
    /// Returns the name in records.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Blame(errand) => errand.as_str(),
            Self::Suspicion => "suspicion",
            Self::Hearsay => "hearsay",
            Self::Cleared => "cleared",
            Self::RecurringBlame => "kept-failing-bookings",
            Self::Relapse(Trouble::Absent) => "was-absent",
            Self::Relapse(Trouble::CutOff) => "was-cut-off",
            Self::Relapse(Trouble::FailingCalls) => "was-failing-calls",
            Self::Relapse(Trouble::Lagging) => "was-lagging",
            Self::Relapse(Trouble::Slow) => "was-slow",
            Self::Relapse(Trouble::Error) => "had-error",
            Self::CutFrom(_) => "link-was-cut",
            Self::Ongoing => "ongoing",
        }
    }

    /// Returns all that concern a single node.
    pub fn all() -> impl Iterator<Item = Self> {
        let of_travellers = Errand::ALL.map(Self::Blame).into_iter().chain([
            Self::Suspicion,
            Self::Hearsay,
            Self::Cleared,
            Self::RecurringBlame,
        ]);
        of_travellers.chain(Trouble::ALL.map(Self::Relapse)).chain([Self::Ongoing])
    }

    pub fn named(name: &str, peer: Option<usize>) -> Option<Self> {
        Self::all().chain(peer.map(Self::CutFrom)).find(|ground| ground.as_str() == name)
    }

    pub const fn peer(self) -> Option<usize> {
        if let Self::CutFrom(peer) = self { Some(peer) } else { None }
    }
}
