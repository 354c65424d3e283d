//! The body of a response on its way. Arriving bytes are a sign of life, and extend the deadline of the call. A slow
//! body counts against its node when a *copy*, the same response from another node, has overtaken it, or when it times
//! out.
//!
//! On a slow link a copy would only take bandwidth from the original. It is therefore requested only after a probe of the
//! other node has shown that the link has bandwidth to spare. The original then counts as *stalled*. The copy is cancelled
//! as soon as it turns out to be no faster.
//!
//! A body that is arriving also ends the silent attempts of its read: see `abort_redundant_attempts`.

use std::time::Duration;

use super::{Attempt, Call, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId};
use crate::link::bytes_per_second;
use crate::policy::link::{
    COPY_AFFORDABLE_BYTES, COPY_SPEEDUP, DOWNLOAD_AFTER, IDLE_RATE, MAX_DOWNLOAD_PAUSE, PACKET_BYTES, TRICKLE_GRACE,
    TRICKLE_MAX, TRICKLE_RATE, UNQUEUED_MARGIN,
};
use crate::probe_schedule::Probe;
use crate::stats::Class;
use crate::time::Timestamp;
use crate::timers::Timer;

/// A response whose headers have arrived.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Transfer {
    pub began: Timestamp,
    /// When its latest part arrived.
    pub last_progress: Timestamp,
    bytes: u64,
    longest_pause: Duration,
    /// How many bytes the link had received when it began.
    link_bytes_at_start: u64,
    /// Its size when the response to another attempt of its call began.
    bytes_before_race: u64,
    /// When a probe last tested whether the link has bandwidth to spare.
    link_tested_at: Option<Timestamp>,
    /// It is slow although the link has bandwidth to spare, so a copy is wanted.
    pub is_stalled: bool,
    /// A copy has turned out to be no faster.
    has_outrun_copy: bool,
    /// A download was arriving while its headers were waited for, so it may have queued behind that.
    pub was_queued: bool,
    /// The deadline of its call when it began.
    original_deadline: Option<Timestamp>,
}

impl Transfer {
    fn new(now: Timestamp, link_bytes_at_start: u64, was_queued: bool, original_deadline: Option<Timestamp>) -> Self {
        Self {
            began: now,
            last_progress: now,
            bytes: 0,
            longest_pause: Duration::ZERO,
            link_bytes_at_start,
            bytes_before_race: 0,
            link_tested_at: None,
            is_stalled: false,
            has_outrun_copy: false,
            was_queued,
            original_deadline,
        }
    }

    /// Returns whether so much has arrived that another response would have to catch up.
    pub fn has_full_packet(&self) -> bool {
        self.bytes >= PACKET_BYTES
    }

    fn record_progress(&mut self, bytes: u64, now: Timestamp) {
        self.longest_pause = self.longest_pause.max(now.since(self.last_progress));
        self.last_progress = now;
        self.bytes = self.bytes.saturating_add(bytes);
    }

    /// Records that it is slow although the link has bandwidth to spare. If no copy can be requested yet, the link is
    /// tested again.
    fn mark_stalled(&mut self) {
        self.is_stalled = true;
        self.link_tested_at = None;
    }

    /// Returns whether it has lasted long enough for other responses to queue behind it.
    fn is_download(&self, now: Timestamp) -> bool {
        now.since(self.began) >= DOWNLOAD_AFTER
    }

    /// Returns whether the link may be tested for a slowness that began at `slow_since`. Each test waits for longer than
    /// all before it, so that they cost a long download next to nothing.
    fn is_link_test_due(&self, slow_since: Timestamp, now: Timestamp) -> bool {
        let Some(tested_at) = self.link_tested_at else { return true };
        tested_at <= slow_since || now.since(tested_at) >= tested_at.since(slow_since).saturating_mul(2)
    }

    /// Returns whether this transfer, which has just made progress, makes another attempt of the same call redundant. Either
    /// of the two may be the call's first attempt.
    fn makes_redundant(&self, other: &Attempt) -> bool {
        match &other.transfer {
            Some(other_transfer) => self.outruns(other_transfer),
            // An attempt that was sent after this response began is a copy, and gets time to respond.
            None => self.has_full_packet() && other.started <= self.began,
        }
    }

    /// Returns whether this transfer is ahead of another one of the same call, which is not fast enough to be worth keeping.
    fn outruns(&self, other: &Self) -> bool {
        let own_gain = self.bytes - self.bytes_before_race;
        let other_gain = other.bytes - other.bytes_before_race;

        // A stalled original costs little, and is kept for what it reveals about its node.
        if other.is_stalled && other_gain * 2 < own_gain {
            return false;
        }

        // One packet of a trickle may come just ahead of a fast copy.
        let min_gain = if self.is_stalled { COPY_SPEEDUP * PACKET_BYTES } else { PACKET_BYTES };
        self.bytes >= other.bytes && own_gain >= min_gain && other_gain < own_gain * COPY_SPEEDUP
    }
}

impl Failover {
    /// Reports that `bytes` more of the body of an attempt's response have arrived.
    ///
    /// From then on [`Policy::attempt_timeout`](crate::Policy::attempt_timeout) limits the silence between two parts, and
    /// the call's deadline moves on: a call may take 30 s plus a second for each kilobyte that has arrived, and at most 20
    /// minutes. A deadline in its [`CallSpec`](crate::CallSpec) does not move.
    pub fn body_arrived(&mut self, attempt: AttemptId, bytes: usize, now: Timestamp) {
        self.notice_late_wakeup(now);
        self.headers_arrived(attempt, now);
        self.record_body_progress(attempt, bytes as u64, now);
        self.finish_event(now);
    }

    /// Records that response headers have arrived: the attempt does not hang, and its transfer begins.
    pub(crate) fn headers_arrived(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        if attempt.transfer.is_some() {
            return;
        }

        self.measure_first_byte(&attempt, now);
        self.clear_local_fault(now);
        self.begin_race(attempt.call);

        let deadline = self.calls.get(&attempt.call).map(|call| call.deadline);
        let was_queued = self.link.has_downloaded_since(attempt.started);
        let transfer = Transfer::new(now, self.link.bytes_received(), was_queued, deadline);

        let may_be_copied = !attempt.is_slow_endpoint && !attempt.is_superseded;
        let diagnose_at = if may_be_copied { Some(now + self.max_usual_pause(&transfer)) } else { None };
        self.change_attempt(id, |attempt| attempt.transfer_began(transfer, diagnose_at));

        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.replace_oldest_unanswered(index, attempt.started);
        }
        if let Some(origin) = attempt.limited_origin {
            self.update_origin_timer(origin, now);
        }
    }

    /// Notes the present size of the call's transfers, so that their speed can be compared with that of a new one.
    fn begin_race(&mut self, id: CallId) {
        let Some(call) = self.calls.get(&id) else { return };

        for attempt_id in &call.in_flight {
            if let Some(attempt) = self.attempts.get_mut(attempt_id)
                && let Some(transfer) = &mut attempt.transfer
            {
                transfer.bytes_before_race = transfer.bytes;
            }
        }
    }

    fn record_body_progress(&mut self, id: AttemptId, bytes: u64, now: Timestamp) {
        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let Some(transfer) = &mut attempt.transfer else { return };
        transfer.record_progress(bytes, now);

        let transfer = *transfer;
        let call = attempt.call;
        let is_download = transfer.is_download(now);
        self.link.record_bytes(bytes, is_download, now);

        if !attempt.is_superseded {
            self.extend_deadlines(call, is_download, now);
            self.abort_redundant_attempts(id, call, &transfer, now);
        } else if !transfer.is_stalled && transfer.has_full_packet() {
            // Nobody needs the rest of the body. The node gets neither a success nor a failure for it.
            self.abort_attempts(&[id], now);
        }
    }

    /// Records the time to first byte of an attempt whose response has begun.
    pub(super) fn measure_first_byte(&mut self, attempt: &Attempt, now: Timestamp) {
        let Some(index) = self.nodes.index_of(attempt.node) else { return };
        let mut took = now.since(attempt.started);

        // A write or a slow endpoint takes longer than the link, so it can only lower the estimate.
        let includes_processing = attempt.class == Class::Write || attempt.is_slow_endpoint;
        if includes_processing && let Some(known) = self.nodes[index].time_to_first_byte.measured() {
            took = took.min(known);
        }

        self.record_first_byte(index, attempt.started, took);
    }

    /// Learns the bandwidth of the link from a response that has arrived whole, or as fast as its copy.
    pub(super) fn measure_bandwidth(&mut self, transfer: &Transfer, now: Timestamp) {
        let bytes = self.link.bytes_received() - transfer.link_bytes_at_start;
        self.link.record_bandwidth(bytes, now.since(transfer.began), now);
    }

    /// Returns whether a download is arriving behind which something may queue that has been silent since `silent_since`.
    pub(crate) fn is_downloading(&self, silent_since: Timestamp, now: Timestamp) -> bool {
        let wanted = self.attempts.values().filter(|attempt| !attempt.is_superseded);

        wanted.filter_map(|attempt| attempt.transfer).any(|transfer| {
            let is_the_silent_one = transfer.last_progress == silent_since;
            let is_active = now.since(transfer.last_progress) < MAX_DOWNLOAD_PAUSE;
            transfer.is_download(now) && is_active && !is_the_silent_one
        })
    }

    /// Extends the deadline of the call that has made progress and, if it is a download, of those that queue behind it.
    fn extend_deadlines(&mut self, progressed: CallId, is_download: bool, now: Timestamp) {
        let affected = if is_download { CallId(0)..=CallId(u64::MAX) } else { progressed..=progressed };

        for (id, call) in self.calls.range_mut(affected) {
            let due_before = call.due();
            call.extend_for_progress(self.link.bytes_received(), now);

            if let Some(at) = call.due()
                && Some(at) != due_before
            {
                self.timers.set(at, Timer::Call(*id));
            }
        }
    }

    /// Undoes the extension of the deadline that a short response has caused. Otherwise a call that is refused again and
    /// again would never reach its deadline.
    pub(super) fn restore_deadline(&mut self, attempt: &Attempt, now: Timestamp) {
        let Some(transfer) = attempt.transfer else { return };
        if transfer.is_download(now) || attempt.is_superseded {
            return;
        }

        if let Some(deadline) = transfer.original_deadline
            && let Some(call) = self.calls.get_mut(&attempt.call)
            && call.in_flight.len() == 1
        {
            call.deadline = deadline;
        }
    }

    /// Aborts the other attempts of a read that could only take bandwidth from attempt `id`, whose body is `transfer`.
    ///
    /// That includes a silent first attempt, once the hedge has received [`PACKET_BYTES`]. Its node is not suspected,
    /// so a hang goes unnoticed until a probe fails, or until a read finds the hedge budget empty and waits for the
    /// silence limit.
    fn abort_redundant_attempts(&mut self, id: AttemptId, call: CallId, transfer: &Transfer, now: Timestamp) {
        let Some(call) = self.calls.get_mut(&call) else { return };
        if !call.spec.read || call.in_flight.len() <= 1 {
            return;
        }

        let mut redundant = call.in_flight.clone();
        redundant.retain(|other| *other != id);
        redundant.retain(|other| self.attempts.get(other).is_some_and(|other| transfer.makes_redundant(other)));
        for other in &redundant {
            call.redundant_attempt_aborted(*other, self.attempts[other].node);
        }

        if !redundant.is_empty() && transfer.is_stalled {
            // The original is as fast as the link allows after all.
            let cleared = Transfer { is_stalled: false, has_outrun_copy: true, ..*transfer };
            self.change_attempt(id, |attempt| attempt.transfer = Some(cleared));
            self.measure_bandwidth(transfer, now);
        }

        self.abort_attempts(&redundant, now);
    }

    /// Returns the longest pause between two parts of a transfer that needs no explanation.
    fn max_usual_pause(&self, transfer: &Transfer) -> Duration {
        let round_trip = self.measured_round_trip();
        DOWNLOAD_AFTER.max(round_trip + round_trip / 4).max(transfer.longest_pause.saturating_mul(2))
    }

    /// Examines a transfer that has not ended. If it has paused, or is slower than the link may be, the node that would
    /// serve a copy is probed. [`Failover::copy_stalled_transfers`] continues with the result.
    pub(super) fn diagnose_transfer(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let Some(mut transfer) = attempt.transfer else { return };
        let usual_pause = self.max_usual_pause(&transfer);

        if self.needs_link_test(&transfer, usual_pause, now)
            && let Some(call) = self.calls.get(&attempt.call)
            && let Some(index) = self.node_for_copy(id, call, now)
        {
            self.probe_now(index, now);
            transfer.link_tested_at = Some(now);
        }

        self.change_attempt(id, |attempt| {
            attempt.diagnose_at = Some(now + usual_pause);
            attempt.transfer = Some(transfer);
        });
    }

    fn needs_link_test(&self, transfer: &Transfer, usual_pause: Duration, now: Timestamp) -> bool {
        let has_paused = now.since(transfer.last_progress) >= usual_pause.max(self.link.cost_of_second_response(now));
        if has_paused {
            return transfer.is_link_test_due(transfer.last_progress, now);
        }

        if let Some(bandwidth) = self.link.bandwidth(now)
            && self.throughput_during(transfer, now) * COPY_SPEEDUP > bandwidth
        {
            return false;
        }

        transfer.is_link_test_due(transfer.began, now)
    }

    /// Requests a copy of every slow transfer for which a probe has shown that the link has bandwidth to spare. The probe
    /// `took` this long, and the fastest of those before it took `usual`.
    pub(crate) fn copy_stalled_transfers(&mut self, probe: &Probe, took: Duration, usual: Duration, now: Timestamp) {
        let bytes_during_probe = self.link.bytes_received() - probe.link_bytes_at_start;
        let was_link_idle = bytes_per_second(bytes_during_probe, took) < IDLE_RATE;
        let was_unqueued = took <= usual + usual / 8 + UNQUEUED_MARGIN;

        let mut stalled = Vec::new();
        for (id, attempt) in &self.attempts {
            let Some(transfer) = &attempt.transfer else { continue };
            let waits_for_this_probe = transfer.link_tested_at.is_some() && transfer.began <= probe.started;
            if attempt.is_superseded || !waits_for_this_probe {
                continue;
            }

            if was_link_idle || (was_unqueued && self.is_worth_a_copy(transfer, now)) {
                stalled.push(*id);
            }
        }

        for id in stalled {
            self.request_copy(id, now);
        }
    }

    fn is_worth_a_copy(&self, transfer: &Transfer, now: Timestamp) -> bool {
        if transfer.has_outrun_copy {
            return false;
        }

        match self.link.bandwidth(now) {
            Some(bandwidth) => self.throughput_during(transfer, now) * COPY_SPEEDUP <= bandwidth,
            None => transfer.bytes >= COPY_AFFORDABLE_BYTES,
        }
    }

    /// Requests a copy of a stalled response. That is a hedge at first, and a rescue from half of the node's silence limit
    /// on, which also covers a call for which no hedge was available.
    fn request_copy(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let Some(stalled_index) = self.nodes.index_of(attempt.node) else { return };
        let Some(call) = self.calls.get(&attempt.call) else { return };
        let Some(index) = self.node_for_copy(id, call, now) else { return };
        let may_be_hedged = call.may_be_hedged();

        let silence_limit = self.nodes[stalled_index].stats.silence_limit(attempt.class, &self.policy);
        let rescue_at = attempt.started + silence_limit / 2;
        let diagnose_at = rescue_at.max(now + self.policy.hedge_low);
        self.change_attempt(id, |attempt| {
            attempt.diagnose_at = Some(diagnose_at);
            if let Some(transfer) = &mut attempt.transfer {
                transfer.mark_stalled();
            }
        });
        self.update_oldest_unanswered(stalled_index);

        if now >= rescue_at {
            let Some(mut call) = self.calls.remove(&attempt.call) else { return };
            self.mark_rescued(&mut call, now);
            self.retry_on(call, index, AttemptReason::Rescued, now);
        } else if may_be_hedged {
            self.send_hedge(attempt.call, index, now);
        }
    }

    /// Returns the node that would serve a copy of the response to attempt `id` of `call`, if the call may have one.
    fn node_for_copy(&self, id: AttemptId, call: &Call, now: Timestamp) -> Option<usize> {
        let mut others = call.in_flight.iter().filter(|other| **other != id);
        let are_others_stalled = others.all(|other| self.attempts.get(other).is_some_and(Attempt::is_stalled));
        if !are_others_stalled || !call.may_be_rescued() {
            return None;
        }

        self.choose_second_node(call, now)
    }

    /// Returns the bytes per second that the link has received since the transfer began.
    fn throughput_during(&self, transfer: &Transfer, now: Timestamp) -> u64 {
        let bytes = self.link.bytes_received() - transfer.link_bytes_at_start;
        bytes_per_second(bytes, now.since(transfer.began))
    }
}

impl Call {
    /// Restarts the time of a call that receives its response or queues behind another one, within the limit for a trickle.
    fn extend_for_progress(&mut self, link_bytes: u64, now: Timestamp) {
        let depends_on_link = match self.waiting_for {
            None | Some(WaitingFor::Connection(_) | WaitingFor::Probe(_)) => true,
            Some(_) => !self.in_flight.is_empty(),
        };
        if !depends_on_link || self.spec.deadline.is_some() {
            return;
        }

        let earned = Duration::from_secs((link_bytes - self.link_bytes_at_start) / TRICKLE_RATE);
        let latest = self.submitted + TRICKLE_GRACE.saturating_add(earned).min(TRICKLE_MAX);
        let restarted = (now + self.time_limit).min(latest);
        self.deadline = self.deadline.max(restarted);
    }
}
