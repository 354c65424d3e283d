//! How often a page asks the nodes for their reports.

use failover::Duration;

use crate::policy::{ASK_CLOSELY, ASK_IN_BACKGROUND};
use crate::{Sight, Status};

/// How urgently the monitor needs new observations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    #[default]
    Calm,
    /// Something is wrong.
    Troubled,
    /// A problem is about to begin or to end, which must not be decided on old evidence.
    Deciding,
}

/// How closely the operator is looking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attention {
    /// The reports themselves are displayed.
    Close,
    Every(Duration),
    /// The automatic refresh is off.
    Off,
    /// The page is hidden, and watches for alerts.
    Hidden,
}

impl Status {
    /// Returns the time between two rounds; `None` if there are to be none.
    pub fn interval(&self, attention: Attention) -> Option<Duration> {
        if self.sight != Sight::Clear {
            return None;
        }

        let pace = if self.is_checked() { self.pace } else { Pace::Deciding };
        match (pace, attention) {
            (Pace::Deciding, _) | (_, Attention::Close) | (Pace::Troubled, Attention::Every(_)) => Some(ASK_CLOSELY),
            (Pace::Troubled, _) => Some(ASK_IN_BACKGROUND),
            (Pace::Calm, Attention::Every(interval)) => Some(interval),
            (Pace::Calm, Attention::Hidden) => Some(ASK_IN_BACKGROUND * 2),
            (Pace::Calm, Attention::Off) => None,
        }
    }
}
