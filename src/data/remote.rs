//! Data from the cluster: the last known value, how fresh it is, and the last error.

use std::future::Future;
use std::pin::pin;

use futures_util::future::{Either, select};
use leptos::prelude::*;

use crate::api_service::endpoints::listed::{Partial, Unreadable};
use crate::api_service::{ApiError, ApiService};
use crate::hooks::{Notify, Polling, use_polling_paced};
use crate::session::Session;
use crate::store::cluster::ClusterStore;

/// How fresh the data of a section is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// No data has been received yet.
    Loading,
    Ready,
    /// There is data, but the last refresh failed.
    Stale,
    /// There is no data, and the last request failed.
    Error,
}

impl Freshness {
    /// Returns the freshness, depending on whether there is data and whether the last request failed.
    pub const fn of(has_value: bool, has_failed: bool) -> Self {
        match (has_value, has_failed) {
            (false, false) => Self::Loading,
            (true, false) => Self::Ready,
            (true, true) => Self::Stale,
            (false, true) => Self::Error,
        }
    }

    /// Returns the value for `data-state`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Loading => "loading",
            Self::Ready => "ready",
            Self::Stale => "stale",
            Self::Error => "error",
        }
    }
}

/// A handle to remote data. It is `Copy`.
pub struct Remote<T: Send + Sync + 'static> {
    value: RwSignal<Option<T>>,
    request: RequestState,
}

/// The state of the requests for some data, independent of the type of the data.
#[derive(Clone, Copy)]
pub struct RequestState {
    freshness: Memo<Freshness>,
    error: RwSignal<Option<ApiError>>,
    since: RwSignal<Option<f64>>,
    unreadable: RwSignal<Vec<Unreadable>>,
    outdated: RwSignal<bool>,
    polling: Polling,
    restarted: StoredValue<Notify, LocalStorage>,
}

impl<T: Send + Sync> Clone for Remote<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: Send + Sync> Copy for Remote<T> {}

impl RequestState {
    /// Returns the error of the last request; `None` when it succeeded.
    pub fn error(self) -> RwSignal<Option<ApiError>> {
        self.error
    }

    /// Returns when the data was received, in milliseconds since 1970.
    pub fn since(self) -> Signal<Option<f64>> {
        self.since.into()
    }

    pub const fn freshness(self) -> Memo<Freshness> {
        self.freshness
    }

    /// Returns which parts of the underlying lists could not be parsed. This refers to the displayed data, so it is
    /// kept while a refresh fails and cleared when the lists can be parsed completely again.
    pub fn unreadable(self) -> Signal<Vec<Unreadable>> {
        self.unreadable.into()
    }

    /// Returns whether this page has already shown newer data, because every node that answers is behind.
    pub fn outdated(self) -> Signal<bool> {
        self.outdated.into()
    }

    /// Returns whether a request is in progress.
    pub fn running(self) -> Signal<bool> {
        self.polling.running()
    }

    /// Repeats the request now.
    pub fn refresh(self) {
        self.polling.poll_now();
    }
}

impl<T: Send + Sync> Remote<T> {
    /// Returns the last known data.
    pub fn value(self) -> RwSignal<Option<T>> {
        self.value
    }

    /// Returns the state of the requests for the data.
    pub const fn request(self) -> RequestState {
        self.request
    }

    /// Repeats the request now.
    pub fn refresh(self) {
        self.request.refresh();
    }

    /// Displays a stored `value`, which was received at `since_ms`, as stale until a request succeeds. The first one has
    /// failed, or has not been answered for the time `waited`.
    pub(crate) fn fall_back_on(self, value: T, since_ms: f64, waited: std::time::Duration) {
        if self.request.error.with_untracked(Option::is_none) {
            self.request.error.set(Some(ApiError::TimedOut { waited }));
        }
        self.request.since.set(Some(since_ms));
        self.value.set(Some(value));
    }

    /// Discards the data and the request in progress, because other data is wanted now, and repeats the request.
    pub fn restart(self) {
        self.value.set(None);
        self.request.error.set(None);
        self.request.unreadable.set(Vec::new());
        self.request.outdated.set(false);
        self.request.restarted.with_value(Notify::notify);
        self.refresh();
    }
}

/// Calls `fetch` periodically, as [`use_polling`](crate::hooks::use_polling) does, and stores its result. A failed call keeps the previous data.
/// A 401 ends the session. After a failure, the call is repeated as soon as a node is usable again.
///
/// # Panics
/// Panics if there is no [`ApiService`] or [`Session`] in context.
pub fn use_remote<T, Fut>(pause_ms: u32, fetch: impl Fn(ApiService) -> Fut + 'static) -> Remote<T>
where
    T: PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    use_partial(pause_ms, move |api| {
        let asked = fetch(api);
        async move { asked.await.map(Partial::whole) }
    })
}

/// Like [`use_remote`], for data derived from lists. Parts of the lists that could not be parsed are stored with the
/// data and reported by its section.
///
/// # Panics
/// Panics like [`use_remote`].
pub fn use_partial<T, Fut>(pause_ms: u32, fetch: impl Fn(ApiService) -> Fut + 'static) -> Remote<T>
where
    T: PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<Partial<T>, ApiError>> + 'static,
{
    use_paced(move |_| pause_ms, fetch)
}

/// Like [`use_partial`], with a pause in milliseconds that depends on the last known data.
pub(crate) fn use_paced<T, Fut>(
    pause_ms: impl Fn(Option<&T>) -> u32 + 'static,
    fetch: impl Fn(ApiService) -> Fut + 'static,
) -> Remote<T>
where
    T: PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<Partial<T>, ApiError>> + 'static,
{
    let (api, session) = (expect_context::<ApiService>(), expect_context::<Session>());
    let value = RwSignal::new(None::<T>);
    let (error, since) = (RwSignal::new(None), RwSignal::new(None));
    let (unreadable, outdated) = (RwSignal::new(Vec::new()), RwSignal::new(false));
    let freshness = Memo::new(move |_| Freshness::of(value.with(Option::is_some), error.with(Option::is_some)));
    let restarted = Notify::default();
    let restarts = StoredValue::new_local(restarted.clone());
    // After a failure, the pause is that of missing data: a long one would leave the error standing.
    let next_pause_ms = move || {
        value.with_untracked(|value| pause_ms(value.as_ref().filter(|_| error.with_untracked(Option::is_none))))
    };
    let polling = use_polling_paced(Signal::stored(0), next_pause_ms, move || {
        restarted.clear();
        let (asked, restarted) = (fetch(api), restarted.clone());
        async move {
            let Either::Left((result, _)) = select(pin!(asked), pin!(restarted.notified())).await else { return };
            match session.checked(result) {
                Ok(Partial { value: fresh, unreadable: left_out, outdated: is_outdated }) => {
                    if value.with_untracked(|known| known.as_ref() != Some(&fresh)) {
                        value.set(Some(fresh));
                    }
                    if unreadable.with_untracked(|known| *known != left_out) {
                        unreadable.set(left_out);
                    }
                    if outdated.get_untracked() != is_outdated {
                        outdated.set(is_outdated);
                    }
                    error.set(None);
                    since.set(Some(js_sys::Date::now()));
                }
                // A cancelled call has no result to report.
                Err(ApiError::Cancelled) => {}
                Err(problem) => error.set(Some(problem)),
            }
        }
    });
    if let Some(cluster) = use_context::<ClusterStore>() {
        // Data that could not be loaded during an outage is requested as soon as a node is usable again. While neither the
        // nodes nor the site can be reached, no node is blamed, so all of them count as usable.
        let usable = cluster.part(|overview| overview.usable > 0 && overview.local_fault.is_none());
        Effect::watch(
            move || usable.get(),
            move |usable, _, _| {
                // A response that the browser withholds would be withheld again.
                let may_help =
                    |error: &Option<ApiError>| error.as_ref().is_some_and(|error| *error != ApiError::Withheld);
                if *usable && error.with_untracked(may_help) {
                    polling.poll_now();
                }
            },
            false,
        );
    }
    Remote {
        value,
        request: RequestState { freshness, error, since, unreadable, outdated, polling, restarted: restarts },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_refresh_makes_data_stale_and_a_first_failure_is_an_error() {
        let words = [(false, false), (true, false), (true, true), (false, true)]
            .map(|(value, error)| Freshness::of(value, error).as_str());
        assert_eq!(words, ["loading", "ready", "stale", "error"]);
    }
}
