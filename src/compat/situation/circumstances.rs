//! What the wording of a situation depends on besides the situation itself.

use crate::api_service::failover::Timestamp;

/// The evidence for statements that are not made without it. The default is none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Circumstances {
    /// The browser reports that it has no network.
    pub offline: bool,
    /// The nodes that are coming back have ended a stop of bookings.
    pub resumed: bool,
    /// When the last of the nodes that are coming back will count as healthy.
    pub watched_until: Option<Timestamp>,
    /// The nodes that pass their checks, but fail calls.
    pub failing_calls: Vec<usize>,
    /// The nodes in maintenance.
    pub planned: Vec<usize>,
}
