//! What happens while an attempt gets no response. It has up to four timers. These are their times for a read on a link
//! with a short round trip; a *fast node* has served at least 16 reads, 95 % of them within 50 ms. At a slower node, the
//! hedge can come after the diagnosis, or even after the suspicion.
//!
//! | timer | fast node | fewer than 16 reads | effect |
//! |---|---|---|---|
//! | `hedge_at` | 50 ms | 100 to 300 ms | The read is also sent to a second node. |
//! | `diagnose_at` | 200 ms | 400 ms | The other nodes are probed, unless one has already shown that the user's link works. |
//! | `suspect_at` | 400 ms | 800 ms | Unless it has had a success meanwhile, the node becomes suspect. Its calls are rescued. |
//! | `timeout_at` | 5 s | 5 s | The attempt times out. That is a failure of its node, unless the attempt is superseded or the node has failed already. |
//!
//! The link can postpone the hedge, the suspicion and the timeout: see [`crate::link`]. A hedge that wins may
//! abort the attempt before its node is suspected: see `abort_redundant_attempts` and `supersede_attempt`.

use super::Attempt;
use crate::Failover;
use crate::event::Action;
use crate::ids::AttemptId;
use crate::outcome::{FailureReason, Outcome};
use crate::time::Timestamp;
use crate::timers::Timer;

impl Failover {
    /// Fires those timers of an attempt that are due.
    pub(crate) fn on_attempt_timer(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id) else { return };
        self.watch_read_for_election(attempt.call, now);

        self.postpone_suspicion_for_link(id, now);
        self.postpone_timeout_for_link(id, now);

        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let should_diagnose = take_if_due(&mut attempt.diagnose_at, now);
        let should_hedge = take_if_due(&mut attempt.hedge_at, now);
        let should_suspect = take_if_due(&mut attempt.suspect_at, now);
        let has_timed_out = attempt.timeout_at <= now;

        // After a timeout the call is sent elsewhere anyway, so neither a diagnosis nor a hedge would help.
        if should_diagnose && !has_timed_out {
            self.diagnose_delay(id, now);
        }
        if should_hedge && !has_timed_out {
            self.hedge(id, now);
        }
        if should_suspect {
            self.suspect_silent_node(id, now);
        }

        if has_timed_out {
            self.time_out_attempt(id, now);
        } else if let Some(attempt) = self.attempts.get(&id) {
            self.timers.set(attempt.due(), Timer::Attempt(id));
        }
    }

    /// Postpones a suspicion that is due, as far as the link explains the silence.
    fn postpone_suspicion_for_link(&mut self, id: AttemptId, now: Timestamp) {
        let Some(mut attempt) = self.attempts.get(&id).copied() else { return };
        let is_due = attempt.suspect_at.is_some_and(|at| at <= now);
        if !is_due || attempt.transfer.is_some() {
            return;
        }

        let node = self.nodes.get_by_id(attempt.node);
        let node_limit = node.map(|node| node.stats.silence_limit(attempt.class, &self.policy)).unwrap_or_default();
        // The node's own limit is spent, even if new measurements have raised it since the timer was set: hence the
        // cap. It still matters after a download, from whose last part the limit is counted again.
        let spent_node_limit = node_limit.min(now.since(attempt.started));
        // While all nodes are silent, the round trip grows with the wait, so the suspicion is postponed repeatedly.
        let link_limit = self.max_link_delay(self.round_trip(now));
        let limit = spent_node_limit.max(link_limit);

        let extended = self.investigate_silence_and_extend_wait(attempt.node, attempt.started, limit, now);
        if extended.is_some() {
            attempt.suspect_at = extended;
            self.attempts.insert(id, attempt);
        }
    }

    /// Postpones a timeout that is due, as far as arriving bytes or the link explain the wait, and at most to the deadline
    /// of the call.
    fn postpone_timeout_for_link(&mut self, id: AttemptId, now: Timestamp) {
        let Some(mut attempt) = self.attempts.get(&id).copied() else { return };
        if attempt.timeout_at > now || attempt.is_superseded {
            return;
        }

        let Some(call) = self.calls.get(&attempt.call) else { return };
        let deadline = call.deadline;
        let timeout = call.attempt_timeout(&self.policy);
        let silent_since = match attempt.transfer {
            Some(transfer) => transfer.last_progress,
            None => attempt.started,
        };

        let extended = self.investigate_silence_and_extend_wait(attempt.node, silent_since, timeout, now);
        attempt.timeout_at = match extended {
            Some(until) => until.min(deadline),
            None => now,
        };
        self.attempts.insert(id, attempt);
    }

    /// Sends the probes that show whether the node or the link delays an attempt.
    fn diagnose_delay(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };

        if attempt.transfer.is_some() {
            self.diagnose_transfer(id, now);
        } else if attempt.is_long_poll {
            self.probe_during_long_poll(id, &attempt, now);
        } else {
            self.test_link_if_silent(attempt.node, attempt.started, now);
        }
    }

    /// Probes the node of a long poll at intervals, because nothing else distinguishes its wait from a node that hangs.
    fn probe_during_long_poll(&mut self, id: AttemptId, attempt: &Attempt, now: Timestamp) {
        let interval = self.policy.attempt_timeout;
        let silent_since = attempt.started.max(now.saturating_sub(interval / 2));

        if let Some(index) = self.nodes.index_of(attempt.node)
            && !self.nodes[index].traffic.has_succeeded_since(silent_since)
        {
            self.probe_now(index, now);
        }

        self.change_attempt(id, |attempt| attempt.diagnose_at = Some(now + interval));
    }

    /// Makes the node of a silent attempt suspect, unless the silence has another explanation.
    pub(super) fn suspect_silent_node(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let Some(index) = self.nodes.index_of(attempt.node) else { return };

        let node = &self.nodes[index];
        if !attempt.is_of_epoch(node.health.epoch) {
            return;
        }

        // An attempt whose body has begun gets here only if the body stalled and another node was faster. That counts
        // against the node even if it has had other successes.
        let has_no_response = attempt.transfer.is_none();
        if has_no_response && node.is_silence_harmless(attempt.started, attempt.class) {
            return;
        }

        self.watch_for_local_fault(attempt.node, now);
        if self.local_fault.is_confirmed() {
            return;
        }

        if let Some(call) = self.calls.get(&attempt.call) {
            self.current_node.note_caller_wait(now.since(call.submitted));
        }
        self.change_node(index, now, |node, cx| node.fell_silent(cx));
    }

    /// Ends an attempt whose timeout has passed. Unless it is superseded, that is handled like any other failure.
    fn time_out_attempt(&mut self, id: AttemptId, now: Timestamp) {
        let Some(mut attempt) = self.attempts.remove(&id) else { return };
        self.actions.push_back(Action::AbortAttempt { attempt: id });

        if attempt.is_superseded {
            // Only its grace period has ended, which does not count against the node.
            self.release_attempt(id, &attempt, now);
            return;
        }

        // The deadline of its call may have left the attempt too little time to prove anything.
        let had_less_time_than_a_probe = now.since(attempt.started) < self.policy.probe_timeout;
        if had_less_time_than_a_probe || attempt.is_long_poll {
            attempt.detach_from_node_state();
        }
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.nodes[index].time_to_first_byte.reset();
        }

        let outcome = Outcome::Failure { reason: FailureReason::TimedOut };
        let has_answer = false;
        self.apply_outcome(id, attempt, &outcome, has_answer, now);
    }
}

/// Clears a timer that is due, and returns whether it was.
fn take_if_due(timer: &mut Option<Timestamp>, now: Timestamp) -> bool {
    timer.take_if(|at| *at <= now).is_some()
}
