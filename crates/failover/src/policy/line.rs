//! Constants of the line between the page and the nodes: how much of a wait it explains, and when a slow response is the
//! fault of its node. They follow from TCP, TLS and HTTP rather than from a deployment, so no configuration changes them.

use std::time::Duration;

/// The round trips that a request may need before its response begins: a new connection, a CORS preflight, and the
/// request itself.
pub const ROUND_TRIPS_A_REQUEST: u32 = 3;

/// While no node answers at all, the line is assumed to have become slow, up to this round trip. The resulting three
/// seconds are enough for a health check over a mobile connection with a round trip of two.
pub const ASSUMED_ROUND_TRIP: Duration = Duration::from_secs(1);

/// On a line with a longer round trip than this, the usual latency of a node says little: it is mostly that of the line.
pub const SLOW_ROUND_TRIP: Duration = Duration::from_millis(250);

/// A response that takes longer than this from its headers on is a download, behind which others may have to queue.
/// Anything that fits into the first packets has arrived by then on a fast line.
pub const DOWNLOAD_AFTER: Duration = Duration::from_millis(25);

/// The longest pause between two parts of a download on the slowest line: a TLS record of 16 KB at 10 KB/s, or one round
/// trip.
pub const LONGEST_PAUSE: Duration = Duration::from_secs(2);

/// The payload of a packet, rounded down. Fewer bytes take nothing from other responses that would be noticed.
pub const PACKET_BYTES: u64 = 1_000;

/// What a server sends before it learns that a request was cancelled: TCP's initial window of ten packets (RFC 6928). It
/// is the price of a copy that loses.
pub const WINDOW_BYTES: u64 = 14_600;

/// A line that carries fewer bytes a second than this is idle. The slowest one that is provided for carries 10,000.
pub const IDLE_RATE: u64 = 4_000;

/// A response that arrives this many times more slowly than the line is known to allow is worth a copy, and a copy has to
/// be this many times faster to be kept. Two responses that share a line are equally fast.
pub const MUCH_FASTER: u64 = 4;

/// On a line of unknown speed, a copy is tried once a response has grown to this size: its price is then a ninth at most.
pub const COPY_AFFORDABLE_BYTES: u64 = 9 * WINDOW_BYTES;

/// A health check has not queued behind anything if it takes at most this much longer than the fastest recent one.
pub const UNQUEUED_MARGIN: Duration = Duration::from_millis(10);

/// The measured speed of the line is forgotten after this time, because a traveller moves.
pub const RATE_MEMORY: Duration = Duration::from_secs(120);

/// A call whose response keeps arriving may take this long, plus one second for each [`TRICKLE_RATE`] bytes that have
/// arrived, and at most [`TRICKLE_MOST`]. That ends a trickle, and lets ten responses share the slowest line.
pub const TRICKLE_GRACE: Duration = Duration::from_secs(30);
pub const TRICKLE_RATE: u64 = 1_000;
pub const TRICKLE_MOST: Duration = Duration::from_secs(1_200);
