//! Constants of the success rate: when a node that answers is avoided because too many of its answers are errors.

use std::time::Duration;

/// When a node is avoided because too many of its requests fail.
#[derive(Clone, Debug, PartialEq)]
pub struct SuccessPolicy {
    /// The number of requests in the last 30 s, and of failures among them, from which a success rate is meaningful.
    /// Smaller numbers may be chance.
    pub requests: u32,
    pub failures: u32,
    /// A node is avoided when its success rate is lower than that of the other nodes by more than this many
    /// percentage points and by more than `deviations` times their standard deviation, or times the deviation
    /// expected by chance for so few requests if that is greater. The factor is gRPC's; unlike there, the node itself
    /// does not contribute to the deviation, so that it cannot hide in it.
    pub margin_points: f64,
    pub deviations: f64,
    /// A node is also avoided when its success rate is below this percentage, regardless of the other nodes.
    pub least_percent: f64,
    /// At most one in this many nodes is avoided for its success rate, but at least one: if the requests themselves
    /// were at fault, every node would be affected.
    pub one_of: usize,
    /// A node that is avoided is tried with a read after this time. The time doubles with every failed trial and
    /// every relapse, up to `trial_max` (gRPC's ejection times).
    pub trial_after: Duration,
    pub trial_max: Duration,
    /// An avoided node is used again after this many consecutive successful requests. Health checks prove nothing
    /// here, because they succeeded all along.
    pub trial_successes: u32,
}

impl Default for SuccessPolicy {
    fn default() -> Self {
        Self {
            requests: 20,
            failures: 3,
            margin_points: 5.0,
            deviations: 1.9,
            least_percent: 50.0,
            one_of: 3,
            trial_after: Duration::from_secs(30),
            trial_max: Duration::from_secs(300),
            trial_successes: 3,
        }
    }
}

impl SuccessPolicy {
    /// Returns the relations between these constants, each with a description.
    pub(super) fn relations(&self) -> [(bool, &'static str); 2] {
        [
            (self.trial_after <= self.trial_max, "trial_after ≤ trial_max"),
            (
                self.one_of > 0 && self.trial_successes > 0 && self.failures <= self.requests,
                "one_of > 0, trial_successes > 0, failures ≤ requests",
            ),
        ]
    }
}
