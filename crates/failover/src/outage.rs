//! Total outage: every node has failed. The nodes are probed one at a time, and the first answer ends the outage.

use super::Failover;
use super::journal::JournalEvent;
use super::node::NodeState;
use super::snapshot::ClusterMode;
use super::time::{Timestamp, exponential_backoff};
use super::timers::Timer;

/// A period in which every node is failed.
#[derive(Clone, Copy, Debug, Hash)]
struct Period {
    since: Timestamp,
    next_probe_at: Timestamp,
    /// The number of pauses between probes so far, each of which doubles the next.
    backoffs: u32,
    next_node: usize,
}

#[derive(Debug, Default, Hash)]
pub(crate) struct Outage {
    period: Option<Period>,
    /// Counts the calls while they are sent to the nodes in turn.
    round_robin: usize,
}

impl Outage {
    pub fn is_active(&self) -> bool {
        self.period.is_some()
    }

    pub fn since(&self) -> Option<Timestamp> {
        self.period.map(|period| period.since)
    }

    pub fn next_probe_at(&self) -> Option<Timestamp> {
        self.period.map(|period| period.next_probe_at)
    }

    /// Advances to the next node, because a call begins.
    pub fn advance_round_robin(&mut self) {
        self.round_robin = self.round_robin.wrapping_add(1);
    }

    /// Returns how many calls come before it is the turn of the node at `index` of `count` nodes.
    pub fn turns_until(&self, index: usize, count: usize) -> usize {
        let count = count.max(1);
        (index + count - self.round_robin % count) % count
    }
}

impl Failover {
    /// Detects the beginning and the end of an outage.
    pub(crate) fn update_outage(&mut self, now: Timestamp) {
        let have_all_failed = matches!(self.mode(), ClusterMode::Outage { .. }) && !self.nodes.is_empty();

        match self.outage.period {
            None if have_all_failed => self.begin_outage(now),
            Some(period) if !have_all_failed => self.end_outage(period.since, now),
            _ => {}
        }
    }

    /// Probes the next node in turn.
    pub(crate) fn on_outage_timer(&mut self, now: Timestamp) {
        let Some(mut period) = self.outage.period else { return };
        if self.nodes.is_empty() {
            return;
        }

        let backoff =
            exponential_backoff(self.policy.outage_probe_first, period.backoffs, self.policy.outage_probe_max);
        period.backoffs += 1;
        period.next_probe_at = now + self.random.jittered(backoff);
        self.timers.set(period.next_probe_at, Timer::Outage);

        if self.page.visible
            && let Some(index) = self.next_failed_node(period.next_node)
        {
            period.next_node = (index + 1) % self.nodes.len();
            self.probe_now(index, now);
        }

        self.outage.period = Some(period);
    }

    fn begin_outage(&mut self, now: Timestamp) {
        let next_probe_at = now + self.random.jittered(self.policy.outage_probe_first);
        self.outage.period = Some(Period { since: now, next_probe_at, backoffs: 1, next_node: 0 });
        self.timers.set(next_probe_at, Timer::Outage);

        self.update_all_probe_timers();
        self.record(now, JournalEvent::OutageBegan);
    }

    fn end_outage(&mut self, since: Timestamp, now: Timestamp) {
        self.outage.period = None;

        // The regular probes that were suspended are due again, each at its own random time.
        for node in self.nodes.iter_mut() {
            let jitter = self.random.up_to(self.policy.reprobe_first);
            node.probes.postpone(now + jitter);
        }

        self.update_all_probe_timers();
        self.record(now, JournalEvent::OutageEnded { lasted: now.since(since) });
    }

    /// Returns the first failed node from index `start` on, wrapping around, that is not being probed.
    fn next_failed_node(&self, start: usize) -> Option<usize> {
        let count = self.nodes.len();

        (0..count).map(|step| (start + step) % count).find(|index| {
            let node = &self.nodes[*index];
            node.state() == NodeState::Failed && node.probes.in_flight.is_none()
        })
    }
}
