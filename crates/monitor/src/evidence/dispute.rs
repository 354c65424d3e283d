//! A node that is lost here, while another gateway says that it reaches it.

use failover::Timestamp;

use crate::policy::NEWS_TAKES;

/// What is heard from other gateways about a node that the observer has lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Elsewhere {
    /// None says that it reaches the node, or the node is not lost.
    #[default]
    Unheard,
    /// One says so, which may be old news. One of two gateways is the first to notice a death or a return.
    Claimed,
    /// One has gone on reaching it.
    Reached,
    /// One has reached it from the moment at which it was lost here.
    ReachedAllAlong,
}

impl Elsewhere {
    pub const fn is_reached(self) -> bool {
        matches!(self, Self::Reached | Self::ReachedAllAlong)
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Dispute {
    /// Since when a gateway has heard that another one reaches the node. A page is told only the verdict.
    pub since: Option<Timestamp>,
    pub verdict: Elsewhere,
    /// When the gateways that had gone on reaching it have ceased to, or to be heard.
    pub ended: Timestamp,
}

impl Dispute {
    /// Returns the state `now` for a node that has been `lost_since` that time, and that another gateway claims to reach.
    pub fn continued(self, lost_since: Timestamp, now: Timestamp) -> Self {
        let since = self.since.unwrap_or(now);
        let verdict = if now.since(since) < NEWS_TAKES {
            Elsewhere::Claimed
        } else if since < lost_since + NEWS_TAKES {
            Elsewhere::ReachedAllAlong
        } else {
            Elsewhere::Reached
        };
        Self { since: Some(since), verdict, ..self }
    }

    /// Returns the state for a node that another gateway reaches according to the record.
    pub fn recorded(self) -> Self {
        Self { since: None, verdict: Elsewhere::Reached, ..self }
    }

    /// Returns the state `now` for a lost node that no gateway claims to reach.
    pub fn unclaimed(self, now: Timestamp) -> Self {
        Self { ended: if self.verdict.is_reached() { now } else { self.ended }, ..Self::default() }
    }
}
