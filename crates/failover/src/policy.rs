//! The timeouts, intervals and thresholds of the failover, each with its unit and the reason for its value.
//!
//! [`Policy::check`] verifies the relations between them: a policy that contradicts itself is rejected with
//! the relation that it violates.

use std::time::Duration;

use crate::random::Random;

pub use identity::IdentityPolicy;
pub use slowness::SlownessPolicy;
pub use success::SuccessPolicy;

pub(crate) mod election;
mod identity;
pub(crate) mod link;
mod slowness;
mod success;

#[doc(hidden)]
#[allow(deprecated)]
pub use crate::deprecated::SPARE_BUFFERS;

/// Number of events kept in the journal. At about ten events per failover this covers fifty failovers in less
/// than 64 KB.
pub const JOURNAL_CAPACITY: usize = 512;

/// The most journal entries ("lines") about failed and retried requests that one node gets while it stays in one state
/// (an "episode").
pub const LINES_AN_EPISODE: u32 = 32;

/// Health checks kept per node for the check bar: over 20 minutes at the default interval.
pub const CHECKS_KEPT: usize = 50;

/// Read latencies remembered individually per node: enough for a median that one late answer does not shift.
pub const ANSWERS_REMEMBERED: usize = 16;

/// Length of each of the two windows behind "the last 30 to 60 s": the one being filled and the previous one.
pub const STATS_WINDOW: Duration = Duration::from_secs(30);

/// Number of answers from which a window alone is representative of a node's present latency. Below it the
/// 95th percentile is recomputed with every answer; from then on with every eighth, because it hardly changes
/// and computing it reads the whole histogram.
pub const WINDOW_SAMPLES: u32 = 64;

/// A log index that exceeds what a majority of the nodes reports by more than this is rejected as
/// implausible. The margin is an hour at three thousand writes per second, because those reports may be old.
pub const READ_INDEX_SLACK: u64 = 10_000_000;

/// A node that is being read is probed this many times as often as the others, because only a probe shows that it has
/// lost its quorum. By default, what it reads is then taken for the present state for 10 s at most.
pub(crate) const QUORUM_PROBE_FACTOR: u32 = 3;

/// A repeatable call that is answered with errors is sent to at most this many nodes. Its first retry is normally free,
/// so a full retry budget pays for the others.
pub(crate) const MAX_NODES_PER_ERROR: usize = 5;

/// A write that has found no leader for this long is risked at a node that fails reads. Most elections are over by then, and two
/// thirds of its deadline are left.
pub(crate) const AVOIDED_NODE_GETS_WRITE_AFTER: Duration = Duration::from_secs(5);

/// A login that is answered with an error is retried once in a cluster of up to four nodes, and this often in a larger one:
/// servers may count every attempt against the user.
pub(crate) const MAX_SPARING_RETRIES: usize = 2;

/// After this many attempts that all ended with a network error, a call examines whether the browser withholds its
/// responses. A login does so one attempt earlier, because servers may count every attempt against the user.
pub(crate) const NETWORK_ERRORS_UNTIL_WITHHELD: u32 = 3;
pub(crate) const SPARING_NETWORK_ERRORS_UNTIL_WITHHELD: u32 = 2;

/// Stale timers tolerated in the heap: a fixed number, plus a number for each call, attempt and node.
/// Removing them costs as much as re-sorting the others, so it is done only when most timers are stale.
pub const SPARE_TIMERS: usize = 256;
pub const TIMERS_PER_ITEM: usize = 8;

/// The order of preference among the nodes while the operator has not chosen one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// The first node is the primary, the others are backups.
    #[default]
    Listed,
    /// Every client starts at its own randomly drawn node, which spreads the load of many clients.
    Spread,
}

/// The constants that steer the failover. [`Policy::default`] returns the values that the product ships with.
#[derive(Clone, Debug, PartialEq)]
pub struct Policy {
    /// The order of preference among the nodes.
    pub order: Order,

    /// The longest silence of one attempt: until its response begins, and between two parts of the body. A call's own
    /// timeout or a download on the same link can extend it. A booking over a slow mobile connection fits into it.
    pub attempt_timeout: Duration,
    /// Deadline of a whole read with all its attempts: two full timeouts. After that, users have given up. Like
    /// that of a write, it moves on while bytes arrive.
    pub read_deadline: Duration,
    /// Deadline of a whole write with all its attempts: a follower may hold a write for 5 s during an
    /// election, twice.
    pub write_deadline: Duration,

    /// Interval between the regular health checks of a node, however busy it is. A node that answers reads and reports
    /// on its quorum is checked three times as often.
    pub health_check_interval: Duration,
    /// The actual interval is drawn from `interval · U[this, 100] / 100`, so that clients do not check in
    /// lockstep.
    pub health_check_jitter_low_percent: u32,
    /// Timeout of one health check. A node on the same continent answers in a tenth of it; a slower one is of
    /// no use, unless the user's link makes all nodes that slow.
    pub probe_timeout: Duration,
    /// Interval of health checks while the page is hidden but watches the nodes for an alert. Browsers
    /// throttle timers of hidden pages to one wake-up per minute anyway.
    pub hidden_check_interval: Duration,
    /// With more nodes than [`Policy::eager_nodes`], the first round of health checks is spread over this
    /// time.
    pub first_round_spread: Duration,
    /// The most nodes that are probed at once in a round: fewer than the connections that a page opens anyway. A larger
    /// cluster spreads its first round of checks, and probes only this many nodes to test the link or in a recheck.
    pub eager_nodes: usize,
    /// When the page becomes visible, a round of health checks starts within this time. The jitter keeps many
    /// restored windows from checking at the same moment.
    pub visible_jitter: Duration,
    /// Maximum number of health checks in flight: half of Chromium's 256 sockets.
    pub probes_in_flight: usize,
    /// Maximum number of health checks started in one turn of the event loop. Starting one from the page
    /// itself costs a browser a third of a millisecond, on a slow machine a whole one, and users notice when
    /// a page is blocked for 50 ms.
    pub probes_at_once: usize,
    /// Pause before the next batch of checks: browsers do not run nested timers any sooner.
    pub probe_pause: Duration,
    /// Maximum number of health checks in flight to one origin. Together with `origin_requests` they use the
    /// six connections that a browser opens per origin.
    pub origin_probes: u32,

    /// Maximum number of requests in flight to one origin, of which open streams take at most half. A request counts if
    /// nodes share the origin, or if it has custom headers: it may then need a CORS preflight, and a hanging one
    /// occupies its connection for minutes. A browser opens six per origin.
    pub origin_requests: u32,
    /// The wait for response headers after which an origin is avoided: requests that count towards `origin_requests` go
    /// to another node if there is a better one.
    pub origin_stall: Duration,

    /// The longest jitter before a check starts that confirms or clears a suspicion, or is otherwise needed soon. It is
    /// short enough for the waiting calls, and keeps a thousand clients from checking the node at the same moment.
    pub confirm_within: Duration,
    /// A failed node is checked again after `min(reprobe_max, reprobe_first · 2^k) · U[0.5, 1]`, where k counts its
    /// failures since the first. A node that stays down costs three to six checks a minute.
    pub reprobe_first: Duration,
    pub reprobe_max: Duration,
    /// The second of the two checks that a failed node has to pass follows `U[low, high]` after the first: late enough
    /// to distinguish a node that is back from a single lucky packet. It does not apply to a node that needs a trial
    /// read.
    pub second_probe_low: Duration,
    pub second_probe_high: Duration,
    /// A recovering node is checked every `U[low, high]`, so that a relapse is noticed before many clients
    /// have returned.
    pub recovering_probe_low: Duration,
    pub recovering_probe_high: Duration,
    /// The shortest first probation of a recovering node. Its length is `U[low, high]`, which spreads the return of the
    /// clients. The node becomes healthy with its first success after it.
    pub stable_low: Duration,
    /// The longest first probation.
    pub stable_high: Duration,
    /// The longest probation. The probation doubles with every relapse.
    pub stable_max: Duration,
    /// A node is flapping if clients have to leave it again within this time after they last left it. For a node that
    /// is flapping already, the time counts from the end of its cooldown, and is at least as long as that cooldown.
    pub flap_memory: Duration,
    /// The first cooldown of a flapping node: how long clients stay away, counted from when they leave it. It doubles
    /// with every flap up to `flap_hold_max`. With one return a minute the node moves its clients at most four times in
    /// any minute: away, back, away, and the next return.
    pub flap_hold_first: Duration,
    pub flap_hold_max: Duration,
    /// The number of errors (a 500, or a body that does not parse) without a successful request in between that make a
    /// node suspect: one may be a bug in a single handler, three indicate a faulty node.
    pub errors_until_suspect: u32,
    /// A node fails when this many suspicions were each followed by a successful health check, with no successful
    /// request in between. A single case may be a lost packet. It does not apply to a node that needs a trial read.
    pub contradictions_until_failed: u32,

    /// The shortest silence limit. The limit is `max(this, silence_p95_factor · p95)`, and for a read at most
    /// `silence_unmeasured`. An attempt that is silent for that long makes its node suspect, unless the node has had a
    /// success meanwhile or the link explains the wait. Shorter silences are normal on a busy network.
    pub silence_floor: Duration,
    /// The multiple of p95 that counts as silence: four times p95 is well outside a healthy node's behaviour.
    pub silence_p95_factor: u32,
    /// Answers needed before p95 steers silence detection and hedging: fewer do not have a meaningful 95th
    /// percentile.
    pub silence_samples: u32,
    /// The longest silence limit of any read, measured or not; also the limit of a write until `silence_samples` were
    /// measured, and the silence after which a read may be waiting for an election. It lets a read without a hedge be
    /// rescued and answered within about a second.
    pub silence_unmeasured: Duration,

    /// The shortest hedge delay: below 50 ms a hedge gains nothing that users notice. Once `silence_samples` reads were
    /// measured, the delay is `clamp(p95, low, high)`, or longer if the link needs that.
    pub hedge_low: Duration,
    /// The longest hedge delay that a node's own latency can cause.
    pub hedge_high: Duration,
    /// The longest hedge delay that is estimated from probes, and the estimate while none has succeeded: longer than a
    /// healthy node on another continent needs. It is also the wait after which new reads avoid an unmeasured node.
    pub hedge_unmeasured: Duration,
    /// The multiple of a probe's latency that serves as the hedge delay until `silence_samples` reads were measured.
    /// Requests take longer than probes.
    ///
    /// A read waits at least three round trips of the link nevertheless. On a page that has had no response at all,
    /// that estimate grows with the wait, so the read is not hedged.
    pub hedge_check_factor: u32,
    /// The shortest hedge delay that is estimated from probes: the first read of a page often has to wait for a
    /// connection to a database.
    pub hedge_checked: Duration,
    /// Capacity of the hedge budget, and the refill per call that gets a final answer, in thousandths of a token. In
    /// the long run, hedging adds at most 3 % to the requests.
    pub hedge_tokens: u32,
    pub hedge_refill_milli: u32,
    /// The longest time that a superseded attempt (the "loser") stays in flight after another one has answered its
    /// call. Its silence can still make its node suspect, which is worth more than its connection.
    pub loser_grace: Duration,
    /// Capacity of the retry budget, which pays for the retries that are not free, and the refill per call that gets a
    /// final answer at its first attempt, in thousandths of a token. In the long run, paid retries add at most a tenth
    /// to the requests.
    pub retry_tokens: u32,
    pub retry_refill_milli: u32,
    /// Time constant with which the moving average of the latency decays. A higher latency takes effect at
    /// once (peak EWMA, as in Finagle).
    pub ewma_decay: Duration,

    /// A write that must not be sent twice is preceded by a health check of a usable node, unless that node has had a
    /// success within this time. The check costs one round trip, and deaths in a shorter time are rare.
    pub fresh_answer: Duration,
    /// How often a repeated write that is answered 409 without a reason is asked for again, before its outcome counts as
    /// unknown. With the back-off between them, the first attempt has 1.5 to 3 s to finish.
    pub conflicts: usize,
    /// How many hints to a leader a call follows before its first pause. The second hop covers an election between the
    /// hint and the request; more would be a loop.
    pub leader_hops: u32,
    /// A failed node that other nodes name as the leader is checked at most this often. Without this extra
    /// check nobody could book until the node's regular check, which may be twenty seconds away.
    pub hinted_check_pause: Duration,
    /// Pause before another round over nodes that all failed. It doubles up to `backoff_max` and is
    /// multiplied by `U[0.5, 1]`.
    pub backoff_first: Duration,
    pub backoff_max: Duration,
    /// Once every node has denied being the leader, each further node is asked after `min(max, first · 2^k) ·
    /// U[0.75, 1]`, where k grows by one with every `hops_a_pause` requests of the call beyond its second. An
    /// election takes a few hundred milliseconds, so its result is found within two pauses. Up to five nodes
    /// that name each other in a circle cost at most 20 requests within a write's 15 s.
    pub election_pause_first: Duration,
    pub election_pause_max: Duration,
    pub hops_a_pause: u32,
    /// Number of rounds over all nodes that one call may make while they fail. The second round catches a
    /// restart. Waiting for an election or for a draining node is limited only by the call's deadline.
    pub rounds: u32,
    /// Longest time that a `Retry-After` may make a user wait.
    pub retry_after_person: Duration,
    /// Longest time for which a `Retry-After` excludes a node.
    pub retry_after_node: Duration,
    /// A `Retry-After` is extended by `U[0, this]` percent, so that clients that were given the same time do
    /// not all return at once.
    pub retry_after_jitter_percent: u32,
    /// How long a 429 or 503 without a readable `Retry-After` excludes the node: `this · U[1 - jitter, 1 + jitter]`.
    /// That is twice the pause before a failed node is checked again.
    pub hold_unsaid: Duration,
    pub hold_unsaid_jitter_percent: u32,
    /// A node that was behind the read index is avoided for at most this long: replication takes milliseconds,
    /// installing a snapshot takes seconds.
    pub stale_hold: Duration,

    /// While every node has failed, a visible page checks one node at a time. The pause between these checks starts
    /// with the first value, doubles up to the second and is multiplied by `U[0.5, 1]`.
    pub outage_probe_first: Duration,
    pub outage_probe_max: Duration,

    /// The shortest pause between two *rechecks*, and the longest between two checks of a node that waits for a trial
    /// read or has no quorum. A recheck is the round of checks that a call starts when it finds no node to try. In an
    /// outage at ten requests per second, three checks every five seconds add 6 %.
    pub recheck_pause: Duration,

    /// After an outage parked background work restarts within `U[0, this]`, so that the first recovered node
    /// does not receive all of it at once.
    pub release_within: Duration,

    /// Two nodes that fail within this time, with no success in between, may indicate a fault of the user's
    /// own network. Independent failures of two nodes rarely happen within a second.
    pub local_fault_window: Duration,
    /// Timeout of the *control fetch*, a request to the page's own origin that tests the user's network. It equals that
    /// of a health check.
    pub control_timeout: Duration,
    /// After a successful control fetch no other is sent for this long: failures are attributed to the nodes
    /// meanwhile.
    pub control_pause: Duration,

    /// How long the operator's pin of one node lasts. It ends automatically, because it is a diagnostic tool that is
    /// easily forgotten.
    pub requirement_lasts: Duration,
    /// A wake-up that comes later than requested by more than this counts as a clock jump (the machine
    /// slept).
    pub clock_jump: Duration,
    /// A wake-up that comes later than requested by more than this shows that the page's thread was busy. Browsers
    /// call a task *long* from 50 ms on.
    pub busy_page: Duration,
    /// After a busy time, nothing in flight times out within this time: answers that arrived meanwhile are delivered
    /// first.
    pub busy_page_grace: Duration,
    /// How often one request of a visible page is given that time. On a page that is always busy, every wake-up is
    /// late, and a hanging node has to be found all the same.
    pub busy_page_extensions: u32,
    /// A second reset of failures within this time is refused: it would only erase the evidence gathered
    /// since the first.
    pub reset_pause: Duration,

    /// When a working current node is left for a faster one.
    pub slowness: SlownessPolicy,
    /// When a node that answers is avoided because too many of its requests fail.
    pub success: SuccessPolicy,
    /// How the page determines its cluster, and which addresses lead to the same node.
    pub identity: IdentityPolicy,

    /// A switch for tests, which no configuration can turn off: whether to ignore the failure of a request that was
    /// sent before the one that last proved the node healthy.
    pub generations: bool,
}

impl Default for Policy {
    #[allow(clippy::too_many_lines, reason = "a table")]
    fn default() -> Self {
        let ms = Duration::from_millis;
        Self {
            order: Order::Listed,
            attempt_timeout: ms(5_000),
            read_deadline: ms(10_000),
            write_deadline: ms(15_000),
            health_check_interval: ms(30_000),
            health_check_jitter_low_percent: 80,
            probe_timeout: ms(1_000),
            hidden_check_interval: ms(60_000),
            first_round_spread: ms(2_000),
            eager_nodes: 8,
            visible_jitter: ms(500),
            probes_in_flight: 128,
            probes_at_once: 32,
            probe_pause: ms(4),
            origin_probes: 2,
            origin_requests: 4,
            origin_stall: ms(400),
            confirm_within: ms(250),
            reprobe_first: ms(1_000),
            reprobe_max: ms(20_000),
            second_probe_low: ms(500),
            second_probe_high: ms(1_000),
            recovering_probe_low: ms(1_000),
            recovering_probe_high: ms(2_000),
            stable_low: ms(5_000),
            stable_high: ms(30_000),
            stable_max: ms(600_000),
            flap_memory: ms(60_000),
            flap_hold_first: ms(60_000),
            flap_hold_max: ms(600_000),
            errors_until_suspect: 3,
            contradictions_until_failed: 2,
            silence_floor: ms(400),
            silence_p95_factor: 4,
            silence_samples: 16,
            silence_unmeasured: ms(800),
            hedge_low: ms(50),
            hedge_high: ms(1_000),
            hedge_unmeasured: ms(300),
            hedge_check_factor: 4,
            hedge_checked: ms(100),
            hedge_tokens: 3,
            hedge_refill_milli: 30,
            loser_grace: ms(2_000),
            retry_tokens: 5,
            retry_refill_milli: 100,
            ewma_decay: ms(10_000),
            fresh_answer: ms(1_000),
            conflicts: 5,
            leader_hops: 2,
            hinted_check_pause: ms(2_000),
            backoff_first: ms(100),
            backoff_max: ms(1_600),
            election_pause_first: ms(200),
            election_pause_max: ms(2_000),
            hops_a_pause: 3,
            rounds: 2,
            retry_after_person: ms(5_000),
            retry_after_node: ms(60_000),
            retry_after_jitter_percent: 10,
            hold_unsaid: ms(2_000),
            hold_unsaid_jitter_percent: 20,
            stale_hold: ms(1_000),
            outage_probe_first: ms(1_000),
            outage_probe_max: ms(15_000),
            recheck_pause: ms(5_000),
            release_within: ms(2_000),
            local_fault_window: ms(1_000),
            control_timeout: ms(1_000),
            control_pause: ms(5_000),
            requirement_lasts: ms(600_000),
            clock_jump: ms(2_000),
            busy_page: ms(50),
            busy_page_grace: ms(100),
            busy_page_extensions: 5,
            reset_pause: ms(5_000),
            slowness: SlownessPolicy::default(),
            success: SuccessPolicy::default(),
            identity: IdentityPolicy::default(),
            generations: true,
        }
    }
}

impl Policy {
    /// Returns this policy with another timeout for an attempt, and with the limits that depend on it: a read has time for at
    /// least two attempts, a write for three.
    #[must_use]
    pub fn with_attempt_timeout(self, attempt_timeout: Duration) -> Self {
        Self {
            attempt_timeout,
            read_deadline: self.read_deadline.max(attempt_timeout.saturating_mul(2)),
            write_deadline: self.write_deadline.max(attempt_timeout.saturating_mul(3)),
            probe_timeout: self.probe_timeout.min(attempt_timeout),
            ..self
        }
    }

    /// Returns the pause until the next regular probe: `interval`, shortened by a random jitter.
    pub(crate) fn jittered_probe_interval(&self, interval: Duration, random: &mut Random) -> Duration {
        let shortest = interval.saturating_mul(self.health_check_jitter_low_percent) / 100;
        random.between(shortest, interval)
    }

    /// Checks every relation between the constants.
    ///
    /// # Errors
    /// Returns a description of the first relation that is violated.
    #[allow(clippy::too_many_lines, reason = "a table")]
    pub fn check(&self) -> Result<(), &'static str> {
        let relations = [
            (
                self.attempt_timeout <= self.read_deadline,
                "one attempt fits into a read: attempt_timeout ≤ read_deadline",
            ),
            (
                self.read_deadline <= self.write_deadline,
                "a write may take as long as a read: read_deadline ≤ write_deadline",
            ),
            (
                self.probe_timeout <= self.attempt_timeout,
                "a probe is quicker than a request: probe_timeout ≤ attempt_timeout",
            ),
            (
                self.probe_timeout <= self.health_check_interval,
                "probes of a node never overlap: probe_timeout ≤ health_check_interval",
            ),
            (self.reprobe_first <= self.reprobe_max, "reprobe_first ≤ reprobe_max"),
            (self.second_probe_low <= self.second_probe_high, "second_probe_low ≤ second_probe_high"),
            (self.recovering_probe_low <= self.recovering_probe_high, "recovering_probe_low ≤ recovering_probe_high"),
            (
                self.stable_low <= self.stable_high && self.stable_high <= self.stable_max,
                "stable_low ≤ stable_high ≤ stable_max",
            ),
            (self.backoff_first <= self.backoff_max, "backoff_first ≤ backoff_max"),
            (
                self.election_pause_first <= self.election_pause_max && self.hops_a_pause > 0,
                "election_pause_first ≤ election_pause_max, hops_a_pause > 0",
            ),
            (
                self.hedge_low <= self.hedge_checked
                    && self.hedge_checked <= self.hedge_unmeasured
                    && self.hedge_unmeasured <= self.hedge_high,
                "hedge_low ≤ hedge_checked ≤ hedge_unmeasured ≤ hedge_high",
            ),
            (
                // This covers unmeasured and fast nodes. A slow one may be suspected before its read is hedged.
                self.hedge_unmeasured <= self.silence_unmeasured && self.hedge_low <= self.silence_floor,
                "a hedge comes before a suspicion: hedge_unmeasured ≤ silence_unmeasured, hedge_low ≤ silence_floor",
            ),
            (self.flap_hold_first <= self.flap_hold_max, "flap_hold_first ≤ flap_hold_max"),
            (
                self.flap_memory.as_secs() >= 60 && self.flap_hold_first.as_secs() >= 60,
                "four moves a minute at most: flap_memory ≥ 60 s and flap_hold_first ≥ 60 s",
            ),
            (
                self.origin_requests > 0 && self.origin_probes > 0 && self.origin_requests + self.origin_probes <= 6,
                "a browser opens six sockets to an origin: origin_requests + origin_probes ≤ 6, both > 0",
            ),
            (
                self.confirm_within.saturating_add(self.probe_timeout) <= self.recheck_pause,
                "a recheck ends before the next: confirm_within + probe_timeout ≤ recheck_pause",
            ),
            (self.outage_probe_first <= self.outage_probe_max, "outage_probe_first ≤ outage_probe_max"),
            (
                self.retry_after_person <= self.read_deadline,
                "a wait fits into a read: retry_after_person ≤ read_deadline",
            ),
            (self.health_check_jitter_low_percent <= 100, "health_check_jitter_low_percent ≤ 100"),
            (!self.attempt_timeout.is_zero(), "an attempt has time: attempt_timeout > 0"),
            (!self.probe_timeout.is_zero(), "a probe has time: probe_timeout > 0"),
            (self.probes_in_flight > 0, "probes_in_flight > 0"),
            (
                self.probes_at_once > 0 && !self.probe_pause.is_zero(),
                "the rest of a round comes later: probes_at_once > 0, probe_pause > 0",
            ),
        ];

        let all = relations
            .into_iter()
            .chain(self.slowness.relations())
            .chain(self.success.relations())
            .chain(self.identity.relations());
        for (holds, relation) in all {
            if !holds {
                return Err(relation);
            }
        }

        Ok(())
    }
}
