//! The body of a response on its way. Arriving bytes are a sign of life: a response that makes progress is not given up,
//! and its node is blamed only when a copy from another node has won.
//!
//! On a slow line a copy would only take from the original. It is therefore requested only after a health check of the
//! other node has shown that the line has room, and cancelled as soon as it turns out to be no faster.

use std::time::Duration;

use super::{Attempt, Call, WaitingFor};
use crate::Failover;
use crate::ids::{AttemptId, CallId};
use crate::line::rate_of;
use crate::policy::line::{
    COPY_AFFORDABLE_BYTES, DOWNLOAD_AFTER, IDLE_RATE, LONGEST_PAUSE, MUCH_FASTER, PACKET_BYTES, TRICKLE_GRACE,
    TRICKLE_MOST, TRICKLE_RATE, UNQUEUED_MARGIN,
};
use crate::probe_schedule::Probe;
use crate::time::Timestamp;
use crate::timers::Timer;

/// A response whose headers have arrived.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Transfer {
    pub began: Timestamp,
    /// When its latest part arrived.
    pub last: Timestamp,
    bytes: u64,
    longest_pause: Duration,
    /// What the line had carried when it began.
    carried_before: u64,
    /// Its size when the response to another attempt of its call began.
    bytes_before_rival: u64,
    /// When the line was last tested for room.
    tested: Option<Timestamp>,
    /// A copy was requested because it is slow on a line that has room.
    pub is_raced: bool,
    /// Such a copy was no faster.
    has_won: bool,
    /// A download was arriving while its headers were waited for.
    pub has_queued: bool,
    /// The deadline of its call when it began.
    deadline_before: Option<Timestamp>,
}

impl Transfer {
    fn new(now: Timestamp, carried_before: u64, has_queued: bool, deadline_before: Option<Timestamp>) -> Self {
        Self {
            began: now,
            last: now,
            bytes: 0,
            longest_pause: Duration::ZERO,
            carried_before,
            bytes_before_rival: 0,
            tested: None,
            is_raced: false,
            has_won: false,
            has_queued,
            deadline_before,
        }
    }

    fn arrived(&mut self, bytes: u64, now: Timestamp) {
        self.longest_pause = self.longest_pause.max(now.since(self.last));
        self.last = now;
        self.bytes = self.bytes.saturating_add(bytes);
    }

    /// Records that it is slow although the line has room. If no copy can be had yet, the line is tested again.
    pub fn found_slow(&mut self) {
        (self.is_raced, self.tested) = (true, None);
    }

    /// Returns whether so much has arrived that a copy would have to catch up.
    pub fn is_arriving(&self) -> bool {
        self.bytes >= PACKET_BYTES
    }

    /// Returns whether it has lasted long enough for other responses to queue behind it.
    fn is_download(&self, now: Timestamp) -> bool {
        now.since(self.began) >= DOWNLOAD_AFTER
    }

    /// Returns whether `rival` only takes from this transfer, which has just made progress.
    fn outruns(&self, rival: &Attempt) -> bool {
        match rival.transfer {
            // A copy that was requested before this response began was meant against a silence that is over.
            None => self.is_arriving() && rival.started <= self.began,
            Some(other) => {
                let (own, others) = (self.bytes - self.bytes_before_rival, other.bytes - other.bytes_before_rival);
                // A slow original costs little, and is kept for what it reveals about its node.
                let is_idle = other.is_raced && others * 2 < own;
                // One packet of a trickle may come just ahead of a fast copy.
                let enough = if self.is_raced { MUCH_FASTER * PACKET_BYTES } else { PACKET_BYTES };
                self.bytes >= other.bytes && own >= enough && others < own * MUCH_FASTER && !is_idle
            }
        }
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
        self.headers_came(attempt, now);
        if let Some(own) = self.attempts.get_mut(&attempt)
            && let Some(transfer) = &mut own.transfer
        {
            transfer.arrived(bytes as u64, now);
            let (transfer, call, lost) = (*transfer, own.call, own.lost);
            self.line.carry(bytes as u64, transfer.is_download(now), now);
            if !lost {
                self.extend_deadlines(call, transfer.is_download(now), now);
                self.cancel_rivals(attempt, call, &transfer, now);
            } else if !transfer.is_raced && transfer.is_arriving() {
                self.abandon(&[attempt], now);
            }
        }
        self.finish(now);
    }

    /// Records that response headers have arrived: the request does not hang, and its transfer begins.
    pub(crate) fn headers_came(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied().filter(|attempt| attempt.transfer.is_none()) else {
            return;
        };
        self.response_began(&attempt, now);
        self.network_works(now);
        let rivals = self.calls.get(&attempt.call).map(|call| call.live.as_slice()).unwrap_or_default();
        for rival in rivals {
            if let Some(transfer) = self.attempts.get_mut(rival).and_then(|rival| rival.transfer.as_mut()) {
                transfer.bytes_before_rival = transfer.bytes;
            }
        }
        let deadline = self.calls.get(&attempt.call).map(|call| call.deadline);
        let transfer = Transfer::new(now, self.line.carried(), self.has_flowed_since(attempt.started), deadline);
        let review_at = (!attempt.slow && !attempt.lost).then(|| now + self.usual_pause(&transfer));
        self.change_attempt(id, |attempt| attempt.transfer_began(transfer, review_at));
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.refresh_waiting(index, attempt.started);
        }
        if let Some(origin) = attempt.origin {
            self.watch_origin(origin, now);
        }
    }

    /// Learns the round trip from an attempt whose response has begun. The latency of a write or of a slow endpoint is not
    /// that of the line.
    pub(super) fn response_began(&mut self, attempt: &Attempt, now: Timestamp) {
        let Some(index) = self.nodes.index_of(attempt.node) else { return };
        let took = now.since(attempt.started);
        let is_plain = attempt.class == crate::Class::Read && !attempt.slow;
        let known = self.nodes[index].echo.measured().filter(|_| !is_plain);
        self.echo_came(index, attempt.started, known.map_or(took, |known| known.min(took)));
    }

    /// Learns the speed of the line from a response that has arrived whole, or as fast as its copy.
    pub(super) fn measure_line(&mut self, transfer: &Transfer, now: Timestamp) {
        self.line.measured(self.line.carried() - transfer.carried_before, now.since(transfer.began), now);
    }

    /// Returns whether a download is arriving behind which something may queue that has been quiet since `quiet_since`.
    pub(crate) fn is_downloading(&self, quiet_since: Timestamp, now: Timestamp) -> bool {
        let mut transfers =
            self.attempts.values().filter(|attempt| !attempt.lost).filter_map(|attempt| attempt.transfer);
        transfers.any(|transfer| {
            transfer.is_download(now) && now.since(transfer.last) < LONGEST_PAUSE && transfer.last != quiet_since
        })
    }

    /// Moves on the deadline of the call that has made progress and, behind a download, of those that queue.
    fn extend_deadlines(&mut self, own: CallId, is_download: bool, now: Timestamp) {
        let range = if is_download { CallId(0)..=CallId(u64::MAX) } else { own..=own };
        for (id, call) in self.calls.range_mut(range) {
            let due = call.due();
            call.line_made_progress(self.line.carried(), now);
            if let Some(at) = call.due().filter(|at| Some(*at) != due) {
                self.timers.set(at, Timer::Call(*id));
            }
        }
    }

    /// Takes back the time that a short response has earned its call. Otherwise a call that is refused again and again would
    /// never reach its deadline.
    pub(super) fn restore_deadline(&mut self, attempt: &Attempt, now: Timestamp) {
        let before = attempt.transfer.filter(|transfer| !transfer.is_download(now) && !attempt.lost);
        if let Some(before) = before.and_then(|transfer| transfer.deadline_before)
            && let Some(call) = self.calls.get_mut(&attempt.call).filter(|call| call.live.len() == 1)
        {
            call.deadline = before;
        }
    }

    /// Cancels the other attempts of a call that only take bandwidth from this one.
    fn cancel_rivals(&mut self, id: AttemptId, call: CallId, transfer: &Transfer, now: Timestamp) {
        let Some(call) = self.calls.get_mut(&call).filter(|call| call.spec.read && call.live.len() > 1) else { return };
        let is_outrun =
            |rival: &AttemptId| *rival != id && self.attempts.get(rival).is_some_and(|rival| transfer.outruns(rival));
        let outrun: Vec<AttemptId> = call.live.iter().copied().filter(is_outrun).collect();
        for rival in &outrun {
            call.copy_cancelled(*rival, self.attempts[rival].node);
        }
        if !outrun.is_empty() && transfer.is_raced {
            // The original is as fast as the line allows, whatever was suspected.
            self.change_attempt(id, |attempt| {
                attempt.transfer = Some(Transfer { is_raced: false, has_won: true, ..*transfer })
            });
            self.measure_line(transfer, now);
        }
        self.abandon(&outrun, now);
    }

    /// Returns the longest pause between two parts of a transfer that needs no explanation.
    fn usual_pause(&self, transfer: &Transfer) -> Duration {
        let round_trip = self.measured_round_trip();
        DOWNLOAD_AFTER.max(round_trip + round_trip / 4).max(transfer.longest_pause.saturating_mul(2))
    }

    /// Looks at a transfer that has not ended. If it has paused, or is slower than the line may be, the node that would
    /// serve a copy is checked. [`Failover::line_was_tested`] continues with the result.
    pub(super) fn review_transfer(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let Some(transfer) = attempt.transfer else { return };
        let pause = self.usual_pause(&transfer);
        let has_paused = now.since(transfer.last) >= pause.max(self.line.price_of_copy(now));
        let is_as_known = self.line.rate(now).is_some_and(|rate| self.rate_during(&transfer, now) * MUCH_FASTER > rate);
        // Each test waits for longer than all before it, so that they cost a long download next to nothing.
        let is_due = |since: Timestamp| {
            transfer.tested.is_none_or(|at| at <= since || now.since(at) >= at.since(since).saturating_mul(2))
        };
        let is_doubtful = if has_paused { is_due(transfer.last) } else { !is_as_known && is_due(transfer.began) };
        let rival =
            self.calls.get(&attempt.call).filter(|_| is_doubtful).and_then(|call| self.rival_for(id, call, now));
        if let Some(index) = rival {
            self.ask_for_probe(index, now);
        }
        self.change_attempt(id, |attempt| {
            attempt.review_at(now + pause);
            attempt.transfer = Some(Transfer { tested: rival.map(|_| now).or(transfer.tested), ..transfer });
        });
    }

    /// Requests a copy of every slow transfer for which a health check has shown room on the line. The check `took` this
    /// long, and the fastest of those before it took `usual`.
    pub(crate) fn line_was_tested(&mut self, probe: &Probe, took: Duration, usual: Duration, now: Timestamp) {
        let beside = rate_of(self.line.carried() - probe.carried_before, took);
        let is_unqueued = took <= usual + usual / 8 + UNQUEUED_MARGIN;
        let has_room = |transfer: &Transfer| {
            let is_worth_it = match self.line.rate(now) {
                _ if transfer.has_won => false,
                Some(rate) => self.rate_during(transfer, now) * MUCH_FASTER <= rate,
                None => transfer.bytes >= COPY_AFFORDABLE_BYTES,
            };
            beside < IDLE_RATE || (is_unqueued && is_worth_it)
        };
        let has_asked = |transfer: &Transfer| transfer.tested.is_some() && transfer.began <= probe.started;
        let slow = self.attempts.iter().filter(|(_, attempt)| {
            !attempt.lost && attempt.transfer.is_some_and(|transfer| has_asked(&transfer) && has_room(&transfer))
        });
        for id in slow.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.race(id, now);
        }
    }

    /// Returns the bytes per second that the line has carried since the transfer began.
    fn rate_during(&self, transfer: &Transfer, now: Timestamp) -> u64 {
        rate_of(self.line.carried() - transfer.carried_before, now.since(transfer.began))
    }
}

impl Call {
    /// Restarts the time of a call that receives its response or queues behind another one, within the limit for a trickle.
    fn line_made_progress(&mut self, carried: u64, now: Timestamp) {
        let is_on_the_line = match self.waiting_for {
            None | Some(WaitingFor::Connection(_) | WaitingFor::Check(_)) => true,
            Some(_) => !self.live.is_empty(),
        };
        if is_on_the_line && self.spec.deadline.is_none() {
            let earned = Duration::from_secs((carried - self.carried_before) / TRICKLE_RATE);
            let limit = self.submitted + TRICKLE_GRACE.saturating_add(earned).min(TRICKLE_MOST);
            self.deadline = self.deadline.max((now + self.length).min(limit));
        }
    }
}
