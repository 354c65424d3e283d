//! The words for the cause of an incident, in records and exports.

use failover::FailureReason;
use monitor::{Failing, Read};

/// The causes of a node that fails only some kind of requests.
const ONLY: [(Failing, &str); 4] = [
    (Failing::CallsFromHere, "only-from-here"),
    (Failing::Bookings, "only-bookings"),
    (Failing::SignIns, "only-sign-ins"),
    (Failing::Checks, "only-health-checks"),
];
/// The cause of a node whose checks are answered with an error begins with this.
const STATUS: &str = "status-";

pub(crate) fn failing_named(cause: Option<&str>) -> Failing {
    ONLY.into_iter().find(|(_, name)| Some(*name) == cause).map_or(Failing::CallsOfGateway, |(failing, _)| failing)
}

pub(crate) fn name_of(failing: Failing) -> Option<&'static str> {
    ONLY.into_iter().find(|(known, _)| *known == failing).map(|(_, name)| name)
}

pub(crate) fn read_named(cause: &str) -> Option<Read> {
    Read::ALL.into_iter().find(|read| read.as_str() == cause)
}

/// Returns the word by which records and exports name a reason.
pub fn cause_of(reason: FailureReason) -> String {
    match reason {
        FailureReason::Network => "network".into(),
        FailureReason::TimedOut => "timed-out".into(),
        FailureReason::Silent => "silent".into(),
        FailureReason::StreamLost => "stream-lost".into(),
        FailureReason::Status(status) => format!("{STATUS}{status}"),
        FailureReason::Malformed => "malformed".into(),
        FailureReason::Draining => "draining".into(),
        FailureReason::Marked => "marked".into(),
        FailureReason::Unsendable => "unsendable".into(),
        FailureReason::LowSuccessRate => "low-success-rate".into(),
    }
}

/// Returns the reason that [`cause_of`] names by this word; `None` for any other text.
pub fn reason_of(word: &str) -> Option<FailureReason> {
    if let Some(status) = word.strip_prefix(STATUS) {
        return status.parse().ok().map(FailureReason::Status);
    }

    let all = [
        FailureReason::Network,
        FailureReason::TimedOut,
        FailureReason::Silent,
        FailureReason::StreamLost,
        FailureReason::Malformed,
        FailureReason::Draining,
        FailureReason::Marked,
        FailureReason::Unsendable,
        FailureReason::LowSuccessRate,
    ];
    all.into_iter().find(|reason| cause_of(*reason) == word)
}
