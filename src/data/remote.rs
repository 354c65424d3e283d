//! Data from the cluster: the last known value, how fresh it is, and the last error.

use std::pin::pin;
use std::time::Duration;

use futures_util::TryFutureExt;
use futures_util::future::{Either, select};
use leptos::prelude::*;

use super::Query;
use crate::api_service::endpoints::listed::{Partial, Unreadable};
use crate::api_service::lag::DisplayedIndex;
use crate::api_service::{ApiError, ApiService, Call};
use crate::hooks::{Polling, use_polling_paced};
use crate::session::Session;
use crate::store::cluster::ClusterStore;
use crate::wake::Notify;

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
    displayed: StoredValue<DisplayedIndex>,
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

    /// Returns whether recent changes may be missing, because every node that answers is behind or has no quorum.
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
    pub(crate) fn fall_back_on(self, value: T, since_ms: f64, waited: Duration) {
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
        self.request.displayed.set_value(DisplayedIndex::default());
        self.request.restarted.with_value(Notify::notify);
        self.refresh();
    }
}

/// Replaces the data of a [`Remote`] by an answer.
type Apply = Box<dyn FnOnce()>;

impl RequestState {
    /// Starts the requests of a [`Query`]. Not generic, because a copy for each type of data would enlarge every
    /// page. `pause` receives whether the last request has succeeded.
    fn start(
        has_value: Box<dyn Fn() -> bool + Send + Sync>,
        fetch: Box<dyn Fn(ApiService) -> Call<Partial<Apply>>>,
        pause: Box<dyn Fn(bool) -> Duration>,
    ) -> Self {
        let (api, session) = (expect_context::<ApiService>(), expect_context::<Session>());
        let (error, since) = (RwSignal::new(None), RwSignal::new(None));
        let (unreadable, outdated) = (RwSignal::new(Vec::new()), RwSignal::new(false));
        let freshness = Memo::new(move |_| Freshness::of(has_value(), error.with(Option::is_some)));
        let (restarted, displayed) = (Notify::default(), StoredValue::new(DisplayedIndex::default()));
        let restarts = StoredValue::new_local(restarted.clone());
        let next_pause_ms = move || pause(error.with_untracked(Option::is_none)).as_millis() as u32;
        let polling = use_polling_paced(Signal::stored(0), next_pause_ms, move || {
            restarted.clear();
            let (asked, restarted) = (fetch(api), restarted.clone());
            async move {
                let Either::Left((result, _)) = select(asked, pin!(restarted.notified())).await else { return };
                match session.checked(result) {
                    Ok(answer) => {
                        if displayed.write_value().accept_response(api, answer.outdated) {
                            (answer.value)();
                            set_if_changed(unreadable, answer.unreadable);
                            since.set(Some(js_sys::Date::now()));
                        }
                        set_if_changed(outdated, answer.outdated);
                        error.set(None);
                    }
                    // A cancelled call has no result to report.
                    Err(ApiError::Cancelled) => {}
                    Err(problem) => error.set(Some(problem)),
                }
            }
        });
        let request = Self { freshness, error, since, unreadable, outdated, polling, restarted: restarts, displayed };
        use_context().into_iter().for_each(|cluster| request.retry_after_outage(cluster));
        request
    }

    /// Requests data that could not be loaded as soon as a node is usable again.
    fn retry_after_outage(self, cluster: ClusterStore) {
        // While neither the nodes nor the site can be reached, no node is blamed, so all of them count as usable.
        let usable = cluster.part(|overview| overview.usable > 0 && overview.local_fault.is_none());
        // A response that the browser withholds would be withheld again.
        let may_help = |error: &Option<ApiError>| error.as_ref().is_some_and(|error| *error != ApiError::Withheld);
        Effect::watch(
            move || usable.get(),
            move |usable, _, _| {
                if *usable && self.error.with_untracked(may_help) {
                    self.refresh();
                }
            },
            false,
        );
    }
}

impl<T: PartialEq + Send + Sync> Remote<T> {
    pub(super) fn of(Query { fetch, pause, .. }: Query<T>) -> Self {
        let value = RwSignal::new(None);
        let apply = move |fresh: T| -> Apply { Box::new(move || set_if_changed(value, Some(fresh))) };
        let request = RequestState::start(
            Box::new(move || value.with(Option::is_some)),
            Box::new(move |api| Box::pin(fetch(api).map_ok(move |answer| answer.map(apply)))),
            // After a failure, the pause is that of missing data: a long one would leave the error standing.
            Box::new(move |is_current| value.with_untracked(|value| pause(value.as_ref().filter(|_| is_current)))),
        );
        Self { value, request }
    }
}

fn set_if_changed<T: PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: T) {
    if signal.with_untracked(|known| *known != value) {
        signal.set(value);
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

    #[test]
    fn only_a_different_value_wakes_its_readers() {
        Owner::new().with(|| {
            let value = RwSignal::new(1);
            let runs = Memo::new(move |before: Option<&u32>| value.with(|_| before.map_or(1, |runs| runs + 1)));
            assert_eq!(runs.get_untracked(), 1);

            set_if_changed(value, 1);
            assert_eq!(runs.get_untracked(), 1);

            set_if_changed(value, 5);
            assert_eq!((runs.get_untracked(), value.get_untracked()), (2, 5));
        });
    }
}
