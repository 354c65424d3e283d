//! Constants of the network link between the page and the nodes: how much of a wait it explains, and when a slow response is the
//! fault of its node. They follow from TCP, TLS and HTTP rather than from a deployment, so no configuration changes them.

use std::time::Duration;

/// The round trips that a request may need before its response begins: a new connection, a CORS preflight, and the
/// request itself.
pub const ROUND_TRIPS_PER_REQUEST: u32 = 3;

/// While no node answers at all, the link is assumed to have become slow, up to this round trip. The resulting three
/// seconds are enough for a probe over a mobile connection with a round trip of two.
pub const ASSUMED_ROUND_TRIP: Duration = Duration::from_secs(1);

/// On a link with a longer round trip than this, the usual latency of a node says little: it is mostly that of the link.
pub const SLOW_ROUND_TRIP: Duration = Duration::from_millis(250);

/// A response that takes longer than this from its headers on is a download, behind which others may have to queue.
/// Anything that fits into the first packets has arrived by then on a fast link.
pub const DOWNLOAD_AFTER: Duration = Duration::from_millis(25);

/// The longest pause between two parts of a download on the slowest link: a TLS record of 16 KB at 10 KB/s, or one round
/// trip.
pub const MAX_DOWNLOAD_PAUSE: Duration = Duration::from_secs(2);

/// The payload of a packet, rounded down. Fewer bytes take nothing from other responses that would be noticed.
pub const PACKET_BYTES: u64 = 1_000;

/// What a server sends before it learns that a request was cancelled: TCP's initial window of ten packets (RFC 6928). It
/// is the cost of a second response that is cancelled at once.
pub const INITIAL_WINDOW_BYTES: u64 = 14_600;

/// A link that carries fewer bytes a second than this is idle. The slowest one that is provided for carries 10,000.
pub const IDLE_RATE: u64 = 4_000;

/// A response that arrives this many times more slowly than the link is known to allow is worth a copy, and a copy has to
/// be this many times faster to be kept. Two responses that share a link are equally fast.
pub const COPY_SPEEDUP: u64 = 4;

/// On a link of unknown speed, a copy is tried once a response has grown to this size: its cost is then a ninth at most.
pub const COPY_AFFORDABLE_BYTES: u64 = 9 * INITIAL_WINDOW_BYTES;

/// A probe has not queued behind anything if it takes at most this much longer than the fastest recent one.
pub const UNQUEUED_MARGIN: Duration = Duration::from_millis(10);

/// The measured bandwidth of the link is forgotten after this time, because a traveller moves.
pub const BANDWIDTH_MEMORY: Duration = Duration::from_secs(120);

/// A call whose response keeps arriving may take this long, plus one second for each [`TRICKLE_RATE`] bytes that have
/// arrived, and at most [`TRICKLE_MAX`]. That ends a trickle, and lets ten responses share the slowest link.
pub const TRICKLE_GRACE: Duration = Duration::from_secs(30);
pub const TRICKLE_RATE: u64 = 1_000;
pub const TRICKLE_MAX: Duration = Duration::from_secs(1_200);
