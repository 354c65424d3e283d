//! Repeats an asynchronous task without overlapping runs.

use std::future::Future;
use std::pin::pin;

use futures_util::future::select;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local_scoped_with_cancellation;

use super::{PageRefresh, use_visibility};
use crate::wake::Notify;

/// A handle to a repeated task. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Polling {
    notify: StoredValue<Notify, LocalStorage>,
    running: RwSignal<bool>,
}

impl Polling {
    /// Runs the task now. If it is running already, it runs again right afterwards, because the present run may have
    /// begun too early.
    pub fn poll_now(self) {
        self.notify.try_with_value(Notify::notify);
    }

    /// Returns whether the task is running.
    pub fn running(self) -> Signal<bool> {
        self.running.into()
    }
}

/// Runs `poll` immediately, and again `pause_ms` milliseconds after each run has *ended*, until the owner is cleaned
/// up.
///
/// - Runs never overlap. Cleaning up drops the present run, which aborts its request.
/// - While the page is hidden nothing runs. When it becomes visible again, a run follows immediately.
/// - A refresh of the whole page ([`PageRefresh`] in context) includes this task.
/// - With a pause of 0 the task runs only on [`Polling::poll_now`], or when the pause changes.
pub fn use_polling<Fut>(pause_ms: impl Into<Signal<u32>>, poll: impl Fn() -> Fut + 'static) -> Polling
where
    Fut: Future<Output = ()> + 'static,
{
    let pause_ms = pause_ms.into();
    use_polling_paced(pause_ms, move || pause_ms.get_untracked(), poll)
}

/// Like [`use_polling`], with the pause that `next_pause_ms` returns after each run. A change of `setting` ends a pause.
pub(crate) fn use_polling_paced<Fut>(
    setting: Signal<u32>,
    next_pause_ms: impl Fn() -> u32 + 'static,
    poll: impl Fn() -> Fut + 'static,
) -> Polling
where
    Fut: Future<Output = ()> + 'static,
{
    let visible = use_visibility();
    let notify = Notify::default();
    let polling = Polling { notify: StoredValue::new_local(notify.clone()), running: RwSignal::new(false) };

    let page = use_context::<PageRefresh>();
    let changed = notify.clone();
    // The pause ends early when its length changes, when the page becomes visible again, and when a refresh of the
    // page is requested. The first run of the effect is not a change.
    Effect::new(move |before: Option<(u32, bool, Option<u32>)>| {
        let now = (setting.get(), visible.get(), page.map(PageRefresh::asked));
        if before.is_some_and(|before| before != now) {
            changed.notify();
        }
        now
    });

    spawn_local_scoped_with_cancellation(async move {
        loop {
            while !visible.get_untracked() {
                notify.notified().await;
            }
            notify.clear();
            polling.running.set(true);
            let run = page.map(PageRefresh::run);
            poll().await;
            drop(run);
            // The owner may have been cleaned up when the run ended.
            if polling.running.try_set(false).is_some() {
                return;
            }
            match next_pause_ms() {
                0 => notify.notified().await,
                pause => {
                    select(TimeoutFuture::new(pause), pin!(notify.notified())).await;
                }
            }
        }
    });
    polling
}
