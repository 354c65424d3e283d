//! What has become of one attempt to book.

use failover::Timestamp;

/// An attempt to book that has ended at a node. One that is refused for another reason than a taken seat is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// Identifies the booking that it is an attempt of; `None` without an idempotency key.
    pub booking: Option<u64>,
    /// Identifies who asks; `None` if travellers cannot be told apart.
    pub caller: Option<u64>,
    /// Identifies who wants which seat, or only who if it was blocked or impatient. It stays the same when a traveller tries again.
    pub order: u64,
    pub began: Timestamp,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Succeeded,
    /// Its seat was taken. That shows no more than that the request was sound, and has had its answer.
    Taken,
    /// It was answered with a server error.
    Failed,
    /// Its client has left before its time was up. Another node may merely have been asked first, so it is held against none.
    Abandoned,
    /// It was turned away by a limiter or a firewall. A client can bring that about at one node, so it is held against none.
    Blocked,
    /// It was answered with 421, 503 or a redirect, which is also how a follower says that it does not forward bookings to the leader.
    Unavailable,
    /// It has had no answer for as long as pages wait.
    Unanswered,
}

impl Outcome {
    pub const fn is_failure(self) -> bool {
        !matches!(self, Self::Succeeded | Self::Taken)
    }
}
