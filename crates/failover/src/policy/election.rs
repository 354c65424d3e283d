//! Constants of the wait for an election, in clusters that read through their leader. No configuration changes them.

use std::time::Duration;

/// For how long after the loss of a node an election may be the reason why no node serves. With their default settings,
/// etcd elects within 2 s and Consul within 20.
pub const WINDOW: Duration = Duration::from_secs(20);

/// The pause between two polls is this at least, and otherwise the time since the loss divided by [`PAUSE_DIVISOR`]. A read
/// is therefore answered at most 200 ms, or a fifth, later than the election ends, and a whole window costs 22 polls. Only
/// while a read is about to time out is the pause always the shortest.
pub const SHORTEST_PAUSE: Duration = Duration::from_millis(200);
pub const PAUSE_DIVISOR: u32 = 5;

/// After errors, the other nodes are checked at most this often, so that a path which always fails costs few checks.
pub const CHECK_PAUSE: Duration = Duration::from_millis(500);

/// A health check that is older than this no longer shows how its node and the line are doing now.
pub const RECENT: Duration = Duration::from_secs(2);

/// A node whose health check times out still counts as alive if one of this many last checks was answered with an error.
/// Without a leader, that of etcd takes as long as a check may.
pub const LATE_CHECKS: usize = 6;
