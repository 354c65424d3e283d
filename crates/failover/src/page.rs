//! The state of the page itself: visible or hidden, online or offline, awake or asleep.
//!
//! A page that is busy itself, for example in a background tab or on a slow device, reads responses late. If a timer of
//! the failover fires more than 50 ms late, the responses that have arrived in the meantime are read first, before a node
//! is blamed for a timeout.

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
    /// Whether the page checks nodes for an alert while it is hidden.
    pub watch_hidden: bool,
    /// Whether the browser reports that it is online: a hint that decides nothing.
    pub online: bool,
    /// The wake-up requested after the last event. A much later one indicates a clock jump.
    wakeup: Option<Timestamp>,
    /// The offset in milliseconds of the wall clock from the core's clock when it was last read.
    wall_ahead: Option<i64>,
}

impl Default for Page {
    fn default() -> Self {
        Self { visible: true, watch_hidden: false, online: true, wakeup: None, wall_ahead: None }
    }
}

impl Page {
    pub fn wakeup_requested(&mut self, at: Option<Timestamp>) {
        self.wakeup = at;
    }
}

impl Failover {
    /// Reports the wall clock in milliseconds since 1970. Durations and deadlines use the core's own clock, which is
    /// not affected by changes of the wall clock. When the offset between the two changes, the machine slept or
    /// somebody set the clock: requests in flight are then inconclusive, and each node is checked once.
    pub fn wall_clock_reads(&mut self, now: Timestamp, millis: i64) {
        let ahead = millis.saturating_sub(i64::try_from(now.as_millis()).unwrap_or(i64::MAX));
        let Some(before) = self.page.wall_ahead.replace(ahead) else { return };
        let by = Duration::from_millis(ahead.abs_diff(before));
        if by <= self.policy.clock_jump {
            return;
        }
        self.notice_late_wakeup(now);
        if self.page.visible {
            self.record(now, JournalEvent::WallClockMoved { by, forward: ahead > before });
            self.restart_epochs(now);
            self.finish(now);
        } else {
            self.begin_hidden_epochs(true, now);
        }
    }

    /// Begins a new epoch at every node of a hidden page. After a sleep, checks in flight are repeated.
    fn begin_hidden_epochs(&mut self, slept: bool, now: Timestamp) {
        for index in 0..self.nodes.len() {
            if slept && self.nodes[index].probes.in_flight.is_some() {
                self.abort_probe(index);
                self.nodes[index].probes.follow(NextProbe::By(now));
                self.arm_probe(index);
            }
            self.nodes[index].begin_epoch();
        }
    }

    /// Detects a late wake-up, which is not the fault of any node. Answers may wait to be delivered: a page that is woken a
    /// little late was busy. One that is woken long after the requested time was frozen, or the machine slept, and the
    /// deadlines of a visible page's calls are extended by that time.
    ///
    /// [`Failover::handle`] does this by itself. Call it before any other method that may be the first to run after a busy
    /// time, because those only fire the timers that are due.
    pub fn notice_late_wakeup(&mut self, now: Timestamp) {
        let Some(wakeup) = self.page.wakeup else { return };
        // The same delay is not noticed twice.
        self.page.wakeup = Some(wakeup.max(now));
        let late = now.since(wakeup);
        if late <= self.policy.clock_jump {
            // Browsers delay the timers of hidden pages by up to a second, but not the answers.
            if late > self.policy.busy_page && self.page.visible {
                self.wait_for_delivery(now);
            }
            return;
        }
        if self.page.visible {
            self.record(now, JournalEvent::ClockJumped { by: late });
            self.restart_epochs(now);
            self.give_time_back(late);
        } else {
            // Hidden pages are woken rarely. What was due meanwhile says nothing about the nodes and is not worth a
            // journal line.
            // Browsers wake hidden pages at least once a minute.
            self.begin_hidden_epochs(late > self.policy.hidden_check_interval.saturating_mul(2), now);
        }
        self.wait_for_delivery(now);
    }

    /// Begins a new epoch at every node, and schedules a check of each.
    fn restart_epochs(&mut self, now: Timestamp) {
        self.forget_local_fault(now);
        for index in 0..self.nodes.len() {
            let jitter = self.random.between(Duration::ZERO, self.policy.confirm_within);
            self.abort_probe(index);
            let node = &mut self.nodes[index];
            node.restart_epoch(now + jitter);
            node.changed(self.revision.upcoming());
        }
        self.arm_all_probes();
        self.revision.advance();
    }

    /// Lets nothing in flight time out until the answers that have arrived are delivered.
    fn wait_for_delivery(&mut self, now: Timestamp) {
        let until = now + self.policy.busy_page_grace;
        // A hidden page is woken so rarely that every extension may last a minute.
        let most = if self.page.visible { self.policy.busy_page_extensions } else { 1 };
        for (id, attempt) in &mut self.attempts {
            let due = attempt.due();
            attempt.wait_until(until, most);
            if attempt.due() != due {
                self.timers.set(attempt.due(), Timer::Attempt(*id));
            }
        }
        let origins: Vec<OriginId> = self.origins.ids().collect();
        origins.into_iter().for_each(|origin| self.watch_origin(origin, now));
        for (id, call) in &mut self.calls {
            call.wait_until(until, most);
            if let Some(at) = call.due() {
                self.timers.set(at, Timer::Call(*id));
            }
        }
        for node in self.nodes.iter_mut() {
            let check = node.probes.in_flight.as_mut();
            if let Some(due) = check.and_then(|check| check.lease.extend(until, most).map(|_| check.due())) {
                self.timers.set(due, Timer::Lease(node.id));
            }
        }
        if let Some(lease) = self.local_fault.extend_lease(until, most) {
            self.timers.set(lease, Timer::Control);
        }
    }

    /// Extends the timeouts and deadlines of everything in flight by the delay.
    fn give_time_back(&mut self, late: Duration) {
        for (id, attempt) in &mut self.attempts {
            attempt.postpone(late.min(self.policy.attempt_timeout));
            self.timers.set(attempt.due(), Timer::Attempt(*id));
        }
        for (id, call) in &mut self.calls {
            call.postpone(late);
            if let Some(at) = call.due() {
                self.timers.set(at, Timer::Call(*id));
            }
        }
    }

    pub(crate) fn visibility_changed(&mut self, visible: bool, now: Timestamp) {
        if visible == self.page.visible {
            return;
        }
        self.page.visible = visible;
        self.revision.advance();
        if visible {
            for index in 0..self.nodes.len() {
                let jitter = self.random.between(Duration::ZERO, self.policy.visible_jitter);
                self.nodes[index].probes.follow(NextProbe::At(now + jitter));
            }
        } else if self.page.watch_hidden {
            self.plan_hidden_checks(now);
        }
        self.arm_all_probes();
    }

    /// Handles the browser's report that the page went online or offline.
    pub(crate) fn online_changed(&mut self, online: bool, now: Timestamp) {
        if std::mem::replace(&mut self.page.online, online) == online {
            return;
        }
        self.revision.advance();
        if !online {
            self.local_fault.distrust();
        }
        let suspected = self.local_fault.is_suspected();
        if online && suspected {
            self.start_control(now, now);
        }
        if online && self.page.visible {
            for index in 0..self.nodes.len() {
                let jitter = self.random.between(Duration::ZERO, self.policy.visible_jitter);
                let node = &mut self.nodes[index];
                node.probes.follow(NextProbe::By(now + jitter));
                if suspected || !node.usable() {
                    node.probes.mark_asked();
                }
            }
            self.arm_all_probes();
        }
    }

    /// Starts overdue checks of unhealthy nodes before a request of a hidden page, which makes no checks by itself.
    /// Without this it would lose one node after another and never find any of them again.
    pub(crate) fn make_overdue_checks(&mut self, now: Timestamp) {
        if self.page.visible || self.outage.is_on() {
            return;
        }
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            if !node.usable() && node.probes.next.is_some_and(|due| due <= now) {
                self.ask_for_probe(index, now);
            }
        }
    }

    /// Sets whether this page checks nodes for alerts while it is hidden. At most one tab of a browser should do so.
    pub fn watch_while_hidden(&mut self, watch: bool, now: Timestamp) {
        self.page.watch_hidden = watch;
        if watch && !self.page.visible {
            self.plan_hidden_checks(now);
        }
        self.arm_all_probes();
        self.finish(now);
    }

    fn plan_hidden_checks(&mut self, now: Timestamp) {
        for index in 0..self.nodes.len() {
            let at = now + self.random.between(Duration::ZERO, self.policy.hidden_check_interval);
            self.nodes[index].probes.plan_not_before(at);
        }
    }
}
