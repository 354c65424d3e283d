//! Passes events to the core, and performs the actions with which it responds.
//!
//! The driver has one timer for all attempts. The core knows every hedge delay, timeout and deadline, and names the earliest
//! of them. The driver sleeps until then and sends `Event::Tick`. That is how a node that hangs is noticed.

use failover::{Action, AttemptId, Event, Failover, Timestamp};
use futures_util::future::{AbortHandle, abortable};

use super::Driver;

/// The timer that wakes the core.
pub(super) struct Timer {
    fires_at: Timestamp,
    abort_handle: AbortHandle,
}

impl Driver {
    /// Passes an event to the core and performs the resulting actions.
    pub fn event(&self, event: Event) {
        self.command(|core, now| core.handle(now, event));
    }

    /// Lets `command` change the core, and performs the resulting actions.
    pub fn command<T>(&self, command: impl FnOnce(&mut Failover, Timestamp) -> T) -> T {
        let now = self.0.runtime.now();
        self.report_clocks(now);

        let result = command(&mut self.0.core.borrow_mut(), now);
        self.perform_actions();
        result
    }

    /// Lets the core notice that the page was busy, that the machine slept, or that somebody set the clock.
    fn report_clocks(&self, now: Timestamp) {
        let wall_clock_ms = self.0.runtime.wall_clock_ms();
        self.0.wall_clock.borrow_mut().record(now, wall_clock_ms);

        let mut core = self.0.core.borrow_mut();
        core.wall_clock_reads(now, wall_clock_ms as i64);
        core.notice_late_wakeup(now);
    }

    fn perform_actions(&self) {
        loop {
            // The core is borrowed anew for each action, because an action may drop a caller whose guard calls the driver
            // again.
            let action = self.0.core.borrow_mut().poll_action();
            if let Some(action) = action {
                self.perform(action);
                continue;
            }

            let has_submitted = self.submit_trial_read();
            if !has_submitted {
                break;
            }
        }

        self.arm_timer();

        let revision = self.0.core.borrow().revision();
        self.0.listeners.notify_if_changed(revision);
    }

    fn perform(&self, action: Action) {
        match action {
            // A first attempt, a hedge and a retry are all the same to the driver.
            Action::StartAttempt { call, attempt, node, url, ignore_read_index } => {
                self.start_attempt(call, attempt, node, url, ignore_read_index);
            }
            Action::AbortAttempt { attempt } => self.abort_request(attempt),
            Action::Complete { call, completion } => self.complete(call, completion),

            Action::StartProbe { probe, node, url } => self.start_probe(probe, node, &url),
            Action::AbortProbe { probe } => self.abort_request(probe),
            Action::CheckEnded { node, check } => self.0.probe_waiters.borrow_mut().probe_ended(node, Some(check)),
            Action::CheckDropped { node } => self.0.probe_waiters.borrow_mut().probe_ended(node, None),

            Action::StartControl { control } => self.start_origin_check(control),
            Action::AbortControl { control } => self.abort_request(control),

            Action::ForgetReadIndex => self.forget_log_index(),
            Action::GiveUpReadIndex { freshest } => self.0.read_index.borrow_mut().give_up(freshest),
        }
    }

    /// Has the future of a request dropped, which makes the transport cancel it.
    fn abort_request(&self, id: AttemptId) {
        let abort_handle = self.0.abort_handles.borrow_mut().remove(&id);
        if let Some(abort_handle) = abort_handle {
            abort_handle.abort();
        }
    }

    /// Sets the single timer to the core's next wake-up. A timer that is too early is kept: with a hundred health
    /// checks that end in time, the next wake-up changes each time, and one superfluous tick is cheaper than a
    /// hundred timers.
    fn arm_timer(&self) {
        let Some(wakeup) = self.0.core.borrow().next_wakeup() else { return };
        let mut timer = self.0.timer.borrow_mut();
        if timer.as_ref().is_some_and(|timer| timer.fires_at <= wakeup) {
            return;
        }

        if let Some(later_timer) = timer.take() {
            later_timer.abort_handle.abort();
        }

        let delay = wakeup.since(self.0.runtime.now());
        let (sleep, abort_handle) = abortable(self.0.runtime.sleep(delay));
        *timer = Some(Timer { fires_at: wakeup, abort_handle });

        let driver = self.clone();
        self.0.runtime.spawn(Box::pin(async move {
            // An error means that an earlier timer has replaced this one.
            let Ok(()) = sleep.await else { return };
            *driver.0.timer.borrow_mut() = None;
            driver.event(Event::Tick);
        }));
    }
}
