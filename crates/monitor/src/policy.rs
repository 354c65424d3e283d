//! Every time and threshold of the monitor.

use std::time::Duration;

use crate::Key;

const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// How long a finding has to hold.
pub struct Holds {
    /// Until it is a problem. Elections are over by then.
    pub begin: Duration,
    /// Until its absence ends the problem.
    pub end: Duration,
    /// Once it recurs, it lasts through the times in between. A node has the problem `Unstable` for those, and a link has no other.
    pub bridges_relapses: bool,
}

pub const fn holds(key: Key) -> Holds {
    let (begin, end) = match key {
        Key::Offline | Key::FailingBookings => (0, 0),
        Key::Absent(_) | Key::UnlistedDown | Key::Unstable(_) | Key::Misconfigured(_) => (0, 0),
        Key::Stopped => (3, 2),
        Key::Lagging(_) => (0, 3),
        Key::FailingCalls(_) => (2, 3),
        Key::Slow(_) => (5, 5),
        Key::CutOff(_) | Key::Link(..) => (3, 1),
    };
    Holds { begin: secs(begin), end: secs(end), bridges_relapses: matches!(key, Key::Link(..)) }
}

/// The all-clear for a node or a link waits for this time, so that a fault which comes and goes causes one alert.
pub const ALL_CLEAR_AFTER: Duration = secs(30);

/// A problem is displayed at once, but recorded and alerted only at this age. It is then known whether it was planned.
pub const CONFIRMED_AFTER: Duration = secs(1);
/// That age while it is open whose fault it is: the peers have not spoken yet, or no node answers at all.
pub const DISPUTED_FOR: Duration = secs(4);
/// After the observer was offline, its connections return one by one.
pub const RECONNECTS_WITHIN: Duration = secs(5);
/// On a slow machine, all nodes may seem to time out while a page opens.
pub const OPENS_WITHIN: Duration = secs(10);
/// An observer was asleep if it has been silent for this time, or its calendar clock has gained this much on the steady one.
pub const SHORTEST_SLEEP: Duration = secs(10);
/// An observer that has asked no node for longer than this has not seen the beginning of what it then finds. By default, a page asks
/// every 10 s, and waits for 5 s.
pub const LOOKS_EVERY: Duration = secs(15);
/// A page that is not visible runs its timers once a minute, and so may be silent for this time.
pub const THROTTLED_FOR: Duration = secs(90);

/// A node whose checks time out is down after this time, unless it turns out to answer late.
pub const SILENT_FOR: Duration = secs(2);
/// A node that answers within this time is slow, and not down. It is how long pages wait by default.
pub const ANSWERS_WITHIN: Duration = secs(5);
/// For this time after a node has answered late, or has failed nothing but a health check, it may do so again.
pub const AGAIN_WITHIN: Duration = secs(20);
/// What follows from a node's silence is dated from its beginning, if it is found within this time.
pub const SILENCE_SHOWS_WITHIN: Duration = secs(10);
/// A majority that has returned needs this time to reconnect and to elect a leader.
pub const ELECTS_WITHIN: Duration = secs(5);
/// A leader that has lost its majority together with a node says so within this time.
pub const LOSS_SHOWS_WITHIN: Duration = secs(3);
/// A page hears within this time of a booking that has succeeded after a node was lost.
pub const RECORD_ARRIVES_WITHIN: Duration = secs(5);
/// While people book, a gateway sees the next booking succeed within this time.
pub const NEXT_BOOKING_WITHIN: Duration = secs(2);
/// For this time, another gateway may still be heard to reach a node that has died.
pub const NEWS_TAKES: Duration = secs(5);
/// A gateway records the absence of a node within this time, also after its own start.
pub const GATEWAY_FINDS_WITHIN: Duration = secs(12);
/// A peer's test says something about a change only if it ended this much later.
pub const TEST_TAKES: Duration = secs(1);
/// A node that becomes the tester of a peer repeats what it has heard until its first test has ended, which takes at most this time.
pub const TESTS_ITSELF_WITHIN: Duration = secs(3);
/// A cut that is found this soon after its link has passed a test has begun in between.
pub const CUT_SHOWS_WITHIN: Duration = secs(10);
/// What a peer has heard from others lags behind until they have failed three tests.
pub const HEARSAY_TAKES: Duration = secs(6);
/// What waits for such news is confirmed at this age.
pub const HEARSAY_ARRIVES_WITHIN: Duration = secs(9);
/// A page that opens needs this time to find out whether the nodes serve calls.
pub const FIRST_LOOK: Duration = secs(2);
/// What two nodes say is compared only if they said it within this time.
pub const SAME_ROUND: Duration = Duration::from_millis(2_500);
/// For this time, a new entry in the log shows that a majority works.
pub const PROGRESS_COUNTS_FOR: Duration = secs(15);

/// A node is slow if it takes this long, and this many times longer than the fastest one.
pub const SLOW_FROM: Duration = Duration::from_millis(500);
pub const SLOW_FACTOR: u32 = 4;

/// A node lags if it has not applied an entry this long after another one had committed it.
pub const APPLIES_WITHIN: Duration = secs(5);
/// A lagging node has caught up when it lacks no more than the cluster writes in this time.
pub const CAUGHT_UP_WITHIN: Duration = secs(2);
/// The logs of two nodes are compared only if they were checked within this time.
pub const CHECKED_TOGETHER: Duration = secs(1);
/// A node that lacks more entries than this is behind, and cannot be asked to lead. The reference nodes use this
/// limit too, and Consul's autopilot a similar one.
pub const TRAILING_ENTRIES: u64 = 200;
/// An old leader is reported when it has insisted for this time. It learns of a new one by the next message.
pub const CLAIM_HOLDS: Duration = secs(3);

/// A node fails calls after this many failed requests for its report, or if it is not used despite this many good checks.
pub const FAILED_REQUESTS: u32 = 2;
pub const CHECKS_IN_A_ROW: usize = 3;
/// A node fails its health checks after this many that have failed while it served other requests.
pub const FAILED_CHECKS: u32 = 3;
/// A report is a copy when it has come again this often without any change.
pub const REPEATED_REPORTS: u32 = 2;

/// A problem recurs when it has begun this often, with less than this time from each change to the next. Its node is then
/// unstable, and its link counts as cut in between.
pub const RECURS_FROM: u32 = 3;
pub const STABLE_AFTER: Duration = secs(60);

/// A booking that ends this soon after a failure may have been made before it.
pub const BOOKING_TAKES: Duration = Duration::from_millis(500);
/// A traveller who looks at the seats of a departure is served them again within this time.
pub const SERVED_AGAIN_WITHIN: Duration = secs(15);
/// For this time, a booking shows that a backend works which reports nothing.
pub const BOOKING_COUNTS_FOR: Duration = secs(30);
/// A node that fails most requests serves one now and then. So a failure counts for this time, even if it has served since.
pub const FAILURE_COUNTS_FOR: Duration = secs(30);
/// Bookings are failing after this many failed attempts in a row. Some backends answer a taken seat with 500, so it takes
/// more than a traveller's mistakes.
pub const FAILING_ATTEMPTS: u32 = 20;
/// No more than this many of them count for one traveller and one seat or list, which is two tries at three nodes.
pub const ATTEMPTS_OF_ONE_ORDER: u32 = 6;
/// This many failed attempts suffice if they went unanswered, or another node has then served the same bookings, because no mistake causes that.
pub const TELLING_ATTEMPTS: u32 = 3;
/// Failed attempts have to be spread over this time, which outlasts an election.
pub const FAILING_FOR: Duration = secs(5);
/// Failed reads have to be spread over this time, because those who have loaded their seats before may still book.
pub const READS_FAIL_FOR: Duration = secs(12);
/// A node that has failed bookings or reads has recovered when it has served this many in a row.
pub const SERVED_IN_A_ROW: u32 = 10;
/// Gateways find out within this time that a booking which has failed at one has succeeded at another.
pub const COMPARED_WITHIN: Duration = secs(4);
/// After a stop in which attempts were lost, bookings are in doubt until one succeeds, or further failures would have shown.
pub const FAILURES_SHOW_WITHIN: Duration = secs(20);
/// For this time, a page may repeat a booking at other nodes.
pub const REPEATED_WITHIN: Duration = secs(20);
/// Without a further attempt, they say nothing about the present after this time.
pub const FAILING_IS_FORGOTTEN_AFTER: Duration = secs(600);

/// More cut links than this are named together. They have one cause, and five nodes have ten of them.
pub const MOST_NAMED_LINKS: usize = 2;

/// How often a page asks while something is wrong: if its operator is looking, and otherwise.
pub const ASK_CLOSELY: Duration = secs(1);
pub const ASK_IN_BACKGROUND: Duration = secs(30);
/// A page asks no more nodes than this for their reports. A larger matrix is unreadable, and each is asked once a second.
pub const MOST_ASKED: usize = 16;
/// A request for a report is overdue after this time, and others are expected to be for so long after the last one that was.
pub const OVERDUE_AFTER: Duration = secs(1);
pub const OVERDUE_AGAIN_WITHIN: Duration = secs(3);
/// How often a node that gives no report is asked for one while all is calm, and a server that keeps no record for that.
pub const ASK_AGAIN_AFTER: Duration = secs(30);
/// The least time between the health checks that the monitor itself needs of a node.
pub const CHECK_AGAIN_AFTER: Duration = Duration::from_millis(1_500);
/// How often the gateways are asked for their records at most, which is while something is wrong.
pub const READ_RECORDS_CLOSELY: Duration = secs(2);
/// How often they are asked at least, while the page is visible and refreshes itself.
pub const READ_RECORDS_CALMLY: Duration = secs(10);

/// The assumed time between two tests of a node that does not report it.
pub const USUAL_TEST_INTERVAL: Duration = secs(1);

/// Returns the age above which a peer's test is disregarded, if the `nodes` test each other at this `interval`. That is three
/// intervals with a margin for slow machines, and more in a large hypercube, where news takes longer to spread.
pub fn outdated_after(nodes: usize, interval: Duration) -> Duration {
    let hops = nodes.max(2).next_power_of_two().ilog2();
    secs(5).max(interval.min(secs(60)) * (hops + 2))
}
