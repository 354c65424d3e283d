//! A wake-up signal for a single waiting task. A signal that is sent while no task waits is kept for the next one.

use std::cell::RefCell;
use std::rc::Rc;

use futures_channel::oneshot;

#[derive(Default)]
struct State {
    notified: bool,
    sleeper: Option<oneshot::Sender<()>>,
}

#[derive(Clone, Default)]
pub(crate) struct Notify(Rc<RefCell<State>>);

impl Notify {
    pub fn notify(&self) {
        let mut state = self.0.borrow_mut();
        let notice = state.sleeper.take().is_some_and(|sleeper| sleeper.send(()).is_ok());
        // Without a waiting task, or with one that was dropped meanwhile, the signal is kept.
        state.notified |= !notice;
    }

    /// Resolves at the next signal, or immediately if one was kept.
    pub async fn notified(&self) {
        let sleep = {
            let mut state = self.0.borrow_mut();
            if std::mem::take(&mut state.notified) {
                return;
            }
            let (sender, sleep) = oneshot::channel();
            state.sleeper = Some(sender);
            sleep
        };
        // An error means that another task has taken this one's place. It wakes up, which is harmless.
        let _ = sleep.await;
    }

    /// Discards a signal that was kept.
    pub fn clear(&self) {
        self.0.borrow_mut().notified = false;
    }
}

#[cfg(test)]
mod tests {
    use std::future::Future;
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use super::*;

    fn is_ready(future: impl Future<Output = ()>) -> bool {
        matches!(pin!(future).poll(&mut Context::from_waker(Waker::noop())), Poll::Ready(()))
    }

    #[test]
    fn a_signal_wakes_the_waiting_task_once() {
        let notify = Notify::default();
        let mut sleep = pin!(notify.notified());
        let mut context = Context::from_waker(Waker::noop());
        assert!(sleep.as_mut().poll(&mut context).is_pending());
        notify.notify();
        assert!(sleep.as_mut().poll(&mut context).is_ready());
        assert!(!is_ready(notify.notified()), "one notification ends one sleep");
    }

    #[test]
    fn a_ring_that_nobody_heard_is_kept_for_the_next_sleep() {
        let notify = Notify::default();
        notify.notify();
        notify.notify();
        assert!(is_ready(notify.notified()));
        assert!(!is_ready(notify.notified()), "notifications are merged");
        drop(notify.notified());
        notify.notify();
        notify.clear();
        assert!(!is_ready(notify.notified()));
    }

    #[test]
    fn a_ring_after_the_sleeper_was_dropped_is_not_lost() {
        let notify = Notify::default();
        {
            let mut sleep = pin!(notify.notified());
            assert!(sleep.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        }
        notify.notify();
        assert!(is_ready(notify.notified()));
    }
}
