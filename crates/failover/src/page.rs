//! The state of the page itself: visible or hidden, online or offline, awake or asleep.
//!
//! A page that is busy itself, for example in a background tab or on a slow device, reads responses late. If a timer of
//! the failover fires more than 50 ms late, the responses that have arrived in the meantime are read first, before a node
//! is charged with a timeout. The short timeout of a health check also leaves out that delay.

use std::time::Duration;

use super::Failover;
use super::ids::OriginId;
use super::journal::JournalEvent;
use super::probe_schedule::NextProbe;
use super::time::Timestamp;
use super::timers::Timer;

/// What the core knows about the page.
#[derive(Debug, Hash)]
pub(crate) struct Page {
    pub visible: bool,
    /// Whether the page probes nodes for an alert while it is hidden.
    pub probes_while_hidden: bool,
    /// Whether the browser reports that it is online: a hint that decides nothing.
    pub online: bool,
    /// The wake-up requested after the last event. A much later one indicates a clock jump.
    expected_wakeup: Option<Timestamp>,
    /// How many milliseconds the wall clock was ahead of the core's clock when it was last read.
    wall_clock_offset: Option<i64>,
}

impl Default for Page {
    fn default() -> Self {
        Self { visible: true, probes_while_hidden: false, online: true, expected_wakeup: None, wall_clock_offset: None }
    }
}

impl Page {
    pub fn wakeup_requested(&mut self, at: Option<Timestamp>) {
        self.expected_wakeup = at;
    }
}

impl Failover {
    /// Reports the wall clock in milliseconds since 1970. Durations and deadlines use the core's own clock, which is
    /// not affected by changes of the wall clock. When the offset between the two changes, the machine slept or
    /// somebody set the clock: requests in flight are then inconclusive, and each node is checked once.
    pub fn wall_clock_reads(&mut self, now: Timestamp, millis: i64) {
        let offset = millis.saturating_sub(i64::try_from(now.as_millis()).unwrap_or(i64::MAX));
        let previous = self.page.wall_clock_offset.replace(offset);
        let Some(previous) = previous else { return };

        let moved_by = Duration::from_millis(offset.abs_diff(previous));
        if moved_by <= self.policy.clock_jump {
            return;
        }

        self.notice_late_wakeup(now);
        if self.page.visible {
            self.record(now, JournalEvent::WallClockMoved { by: moved_by, forward: offset > previous });
            self.restart_after_sleep(now);
            self.finish_event(now);
        } else {
            let has_slept = true;
            self.begin_epochs_while_hidden(has_slept, now);
        }
    }

    /// Detects a late wake-up, which is not the fault of any node. A page that is woken a little late was busy, and
    /// responses may be waiting to be read. One that is woken long after the requested time was frozen, or the machine
    /// slept, and the deadlines of a visible page's calls are extended by that time.
    ///
    /// [`Failover::handle`] does this by itself. Call it before any other method that may be the first to run after a busy
    /// time, because those only fire the timers that are due.
    pub fn notice_late_wakeup(&mut self, now: Timestamp) {
        let Some(expected) = self.page.expected_wakeup else { return };
        let delay = now.since(expected);
        // This keeps the same delay from being noticed twice.
        self.page.expected_wakeup = Some(expected.max(now));

        if delay <= self.policy.clock_jump {
            // Browsers delay the timers of hidden pages by up to a second, but not the responses.
            if delay > self.policy.busy_page && self.page.visible {
                self.leave_busy_time_out_of_probes(delay);
                self.extend_for_busy_page(now);
            }
            return;
        }

        if self.page.visible {
            self.record(now, JournalEvent::ClockJumped { by: delay });
            self.restart_after_sleep(now);
            self.extend_after_sleep(delay);
        } else {
            // Browsers wake hidden pages rarely, but at least once a minute. What was due meanwhile says nothing about the
            // nodes, and is not worth a journal entry.
            let has_slept = delay > self.policy.hidden_check_interval.saturating_mul(2);
            self.begin_epochs_while_hidden(has_slept, now);
        }
        self.extend_for_busy_page(now);
    }

    /// Sets whether this page checks nodes for alerts while it is hidden. At most one tab of a browser should do so.
    pub fn watch_while_hidden(&mut self, watch: bool, now: Timestamp) {
        self.page.probes_while_hidden = watch;
        if watch && !self.page.visible {
            self.plan_hidden_probes(now);
        }

        self.update_all_probe_timers();
        self.finish_event(now);
    }

    pub(crate) fn visibility_changed(&mut self, visible: bool, now: Timestamp) {
        if visible == self.page.visible {
            return;
        }
        self.page.visible = visible;
        self.revision.advance();

        if visible {
            for node in self.nodes.iter_mut() {
                let jitter = self.random.up_to(self.policy.visible_jitter);
                node.probes.plan(NextProbe::At(now + jitter));
            }
        } else if self.page.probes_while_hidden {
            self.plan_hidden_probes(now);
        }
        self.update_all_probe_timers();
    }

    /// Handles the browser's report that the page went online or offline.
    pub(crate) fn online_changed(&mut self, online: bool, now: Timestamp) {
        if online == self.page.online {
            return;
        }
        self.page.online = online;
        self.revision.advance();

        if !online {
            self.local_fault.forget_successful_control();
            return;
        }

        let is_network_suspected = self.local_fault.is_suspected();
        if is_network_suspected {
            self.start_control(now, now);
        }
        if !self.page.visible {
            return;
        }

        for node in self.nodes.iter_mut() {
            let jitter = self.random.up_to(self.policy.visible_jitter);
            node.probes.plan(NextProbe::By(now + jitter));
            if is_network_suspected || !node.is_usable() {
                node.probes.mark_requested();
            }
        }
        self.update_all_probe_timers();
    }

    /// Starts the missed probes of unusable nodes before a call of a hidden page, which sends no probes by itself.
    /// Without this it would lose one node after another and never find any of them again.
    pub(crate) fn start_missed_probes(&mut self, now: Timestamp) {
        if self.page.visible || self.outage.is_active() {
            return;
        }

        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            if !node.is_usable() && node.probes.next.is_some_and(|due| due <= now) {
                self.probe_now(index, now);
            }
        }
    }

    fn plan_hidden_probes(&mut self, now: Timestamp) {
        for node in self.nodes.iter_mut() {
            let jitter = self.random.up_to(self.policy.hidden_check_interval);
            node.probes.plan_not_before(now + jitter);
        }
    }

    /// Begins a new epoch at every node of a visible page, and schedules a probe of each.
    fn restart_after_sleep(&mut self, now: Timestamp) {
        // The machine may have woken in another network.
        self.clear_local_fault(now);

        for index in 0..self.nodes.len() {
            let jitter = self.random.up_to(self.policy.confirm_within);
            self.abort_probe(index);

            let node = &mut self.nodes[index];
            node.restart_after_sleep(now + jitter);
            node.mark_changed(self.revision.upcoming());
        }

        self.update_all_probe_timers();
        self.revision.advance();
    }

    /// Begins a new epoch at every node of a hidden page. After a sleep, probes in flight are repeated.
    fn begin_epochs_while_hidden(&mut self, has_slept: bool, now: Timestamp) {
        for index in 0..self.nodes.len() {
            if has_slept && self.nodes[index].probes.in_flight.is_some() {
                self.abort_probe(index);
                self.nodes[index].probes.plan(NextProbe::By(now));
                self.update_probe_timer(index);
            }

            self.nodes[index].begin_epoch();
        }
    }

    /// Gives the probes in flight the time back that the page has lost, because it may not even have sent them yet. Their
    /// timeout doubles at most, so that a page which is always busy still finds a hanging node.
    fn leave_busy_time_out_of_probes(&mut self, busy_for: Duration) {
        for node in self.nodes.iter_mut() {
            let Some(probe) = &mut node.probes.in_flight else { continue };
            probe.deadline.leave_out(busy_for, self.policy.probe_timeout);
            self.timers.set(probe.due(), Timer::ProbeInFlight(node.id));
        }
    }

    /// Lets nothing in flight time out until the page has had time to read the responses that have arrived.
    fn extend_for_busy_page(&mut self, now: Timestamp) {
        let until = now + self.policy.busy_page_grace;
        // A hidden page is woken so rarely that every extension may last a minute.
        let max_extensions = if self.page.visible { self.policy.busy_page_extensions } else { 1 };

        for (id, attempt) in &mut self.attempts {
            let due_before = attempt.due();
            attempt.extend_for_busy_page(until, max_extensions);
            if attempt.due() != due_before {
                self.timers.set(attempt.due(), Timer::Attempt(*id));
            }
        }

        let origins: Vec<OriginId> = self.connections.origin_ids().collect();
        for origin in origins {
            self.update_origin_timer(origin, now);
        }

        for (id, call) in &mut self.calls {
            call.extend_for_busy_page(until, max_extensions);
            if let Some(at) = call.due() {
                self.timers.set(at, Timer::Call(*id));
            }
        }

        for node in self.nodes.iter_mut() {
            let Some(probe) = &mut node.probes.in_flight else { continue };
            let is_extended = probe.deadline.extend_for_busy_page(until, max_extensions);
            if is_extended {
                self.timers.set(probe.due(), Timer::ProbeInFlight(node.id));
            }
        }

        let is_control_extended = self.local_fault.extend_for_busy_page(until, max_extensions);
        if is_control_extended {
            self.timers.set(until, Timer::Control);
        }
    }

    /// Extends the timeouts and deadlines of everything in flight by the time that the page slept.
    fn extend_after_sleep(&mut self, slept: Duration) {
        for (id, attempt) in &mut self.attempts {
            attempt.extend_after_sleep(slept.min(self.policy.attempt_timeout));
            self.timers.set(attempt.due(), Timer::Attempt(*id));
        }

        for (id, call) in &mut self.calls {
            call.extend_after_sleep(slept);
            if let Some(at) = call.due() {
                self.timers.set(at, Timer::Call(*id));
            }
        }
    }
}
