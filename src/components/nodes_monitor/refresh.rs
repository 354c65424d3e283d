//! The refresh of the monitor, automatic or on request, one at a time. A refresh on request includes the whole page.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::interval::{Interval, use_interval};
use crate::api_service::ApiService;
use crate::api_service::failover::Timestamp;
use crate::hooks::{PageRefresh, use_polling, use_visibility};
use crate::i18n::monitor::monitor;
use crate::words::age;

/// A handle to the refresh. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Refresh {
    /// The chosen interval, which is stored in the browser.
    pub interval: RwSignal<Interval>,
    /// Whether a round of checks is in progress.
    in_progress: RwSignal<bool>,
    page: Option<PageRefresh>,
    ended: RwSignal<Option<Timestamp>>,
    visible: Signal<bool>,
}

impl Refresh {
    /// Starts a round of checks, and repeats it after each interval while automatic refresh is on and the page is
    /// visible.
    pub fn start(api: ApiService, default_ms: u32) -> Self {
        let interval = use_interval(default_ms);
        let refresh = Self {
            interval,
            in_progress: RwSignal::new(false),
            page: use_context(),
            ended: RwSignal::new(None),
            visible: use_visibility(),
        };
        let pause_ms = Memo::new(move |_| interval.get().pause_ms());
        use_polling(pause_ms, move || refresh.round(api));
        refresh
    }

    /// Requests a round of checks together with everything else on the page, unless that is in progress.
    pub fn now(self, api: ApiService) {
        match self.page {
            Some(page) => page.now(),
            None if !self.in_progress.get_untracked() => spawn_local(self.round(api)),
            None => {}
        }
    }

    pub fn in_progress(self) -> Signal<bool> {
        Signal::derive(move || self.in_progress.get() || self.page.is_some_and(|page| page.in_progress().get()))
    }

    async fn round(self, api: ApiService) {
        self.in_progress.set(true);
        api.perform_health_check().await;
        // The page may have been closed meanwhile.
        if self.in_progress.try_set(false).is_none() {
            self.ended.set(Some(api.now()));
        }
    }

    /// Returns why there is no automatic refresh at present, or the age of the last refresh.
    pub fn note(self, now: Signal<Timestamp>) -> Signal<String> {
        Memo::new(move |_| {
            let text = monitor();
            if !self.visible.get() {
                text.paused_hidden.to_owned()
            } else if !self.interval.get().on {
                text.paused_off.to_owned()
            } else {
                self.ended.get().map_or_else(String::new, |at| text.checked_ago.fill([&age(now.get().since(at))]))
            }
        })
        .into()
    }
}
