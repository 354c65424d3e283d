//! Constants of relative slowness: when a working current node is left for a faster one, and when clients return to it.

use std::time::Duration;

/// When a working current node is left because another one is much faster, and when clients return to it.
#[derive(Clone, Debug, PartialEq)]
pub struct SlownessPolicy {
    /// The current node is left when its latency is more than this multiple of that of the fastest usable node. Smaller
    /// ratios are normal between two machines or two data centres.
    pub factor: u32,
    /// The latency also has to exceed that of the fastest node by at least this much: users do not notice whether an answer
    /// takes one millisecond or three.
    pub margin: Duration,
    /// The difference has to last this long: a garbage collection is over by then.
    pub lasts: Duration,
    /// The number of answers that the other node must have given within `fresh_within` for the comparison to count.
    pub fresh_answers: usize,
    pub fresh_within: Duration,
    /// Clients return to a node that they left when its latency is at most this percentage of the other node's, or at
    /// most `return_margin` longer. This is half of what makes them leave, to prevent oscillation, and has to last
    /// for as long as clients stay away from a flapping node.
    pub return_percent: u32,
    pub return_margin: Duration,
    /// Minimum interval between comparisons: sorting sixteen answers for every event would be noticeable under load.
    pub judged_every: Duration,
    /// When the current node's latency exceeds this and there is no fresh measurement of the other nodes, they are probed,
    /// so that health checks and not users' reads measure them.
    pub look_from: Duration,
    /// Those probes are sent at this interval, for `measurement_duration`, and then not again for `measurement_pause`.
    pub look_every: Duration,
    pub measurement_duration: Duration,
    pub measurement_pause: Duration,
    /// The number of other nodes that such a measurement probes: the first ones in this client's own random order.
    pub look_at: usize,
    /// While the latency of an automatically chosen current node is at least `margin`, one read in this many goes to another
    /// node. Only this reveals a node whose health endpoint is fast while its requests are slow. Three reads in a
    /// hundred are affected.
    pub sample_every: u64,
}

impl Default for SlownessPolicy {
    fn default() -> Self {
        let ms = Duration::from_millis;
        Self {
            factor: 3,
            margin: ms(50),
            lasts: ms(2_000),
            fresh_answers: 3,
            fresh_within: ms(10_000),
            return_percent: 150,
            return_margin: ms(25),
            judged_every: ms(250),
            look_from: ms(100),
            look_every: ms(1_000),
            measurement_duration: ms(5_000),
            measurement_pause: ms(60_000),
            look_at: 8,
            sample_every: 32,
        }
    }
}

impl SlownessPolicy {
    /// Returns the relations between these constants, each with a description.
    pub(super) fn relations(&self) -> [(bool, &'static str); 3] {
        [
            (
                self.return_percent >= 100 && self.return_percent < self.factor.saturating_mul(100),
                "the current node returns before it would be left again: 100 ≤ return_percent < 100 · factor",
            ),
            (
                self.return_margin < self.margin,
                "the current node returns before it would be left again: return_margin < margin",
            ),
            (
                self.sample_every > 1 && self.fresh_answers > 0 && !self.look_every.is_zero(),
                "sample_every > 1, fresh_answers > 0, look_every > 0",
            ),
        ]
    }
}
