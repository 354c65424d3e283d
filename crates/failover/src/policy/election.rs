//! Constants of the wait for an election, in clusters that read through their leader. No configuration changes them.

use std::time::Duration;

/// For how long after the loss of a node an election may be the reason why no node serves. With their default settings,
/// etcd elects within 2 s and Consul within 20.
pub const ELECTION_WINDOW: Duration = Duration::from_secs(20);

/// The pause between two canary reads is this at least, and otherwise the time since the loss divided by
/// [`CANARY_PAUSE_DIVISOR`]. A read is therefore answered at most 200 ms, or a fifth, later than the election ends, and a
/// whole window costs 22 canaries. Only while a read is about to time out is the pause always the shortest.
pub const MIN_CANARY_PAUSE: Duration = Duration::from_millis(200);
pub const CANARY_PAUSE_DIVISOR: u32 = 5;

/// After errors, the other nodes are probed at most this often, so that a path which always fails costs few probes.
pub const PROBE_PAUSE: Duration = Duration::from_millis(500);

/// A probe that is older than this no longer shows how its node and the link are doing now.
pub const RECENT_PROBE: Duration = Duration::from_secs(2);

/// A node whose probe times out still counts as alive if one of this many last probes was answered with an error.
/// Without a leader, etcd takes about as long to answer a probe as its timeout allows.
pub const PROBES_PROVING_LIFE: usize = 6;
