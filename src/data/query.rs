//! A read that a page repeats while it is open.

use std::time::Duration;

use leptos::prelude::*;

use super::Remote;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::{ApiError, ApiService, Call};
use crate::operator::Operator;

type Fetch<T> = Box<dyn Fn(ApiService) -> Call<Partial<T>>>;
type Pause<T> = Box<dyn Fn(Option<&T>) -> Duration>;

/// Describes what a page reads, and how often. Once [started](Self::start):
///
/// - Requests never overlap, pause while the page is hidden, and are cancelled when it is closed.
/// - A failure keeps the previous data, and is tried again as soon as a node is usable. A 401 ends the session.
/// - An answer from nodes that lag behind the displayed data does not replace it.
#[must_use = "nothing is requested until `start`"]
pub(crate) struct Query<T> {
    pub(super) fetch: Fetch<T>,
    pub(super) pause: Pause<T>,
    /// Tracks the key.
    key: Option<Box<dyn Fn()>>,
}

impl<T: PartialEq + Send + Sync + 'static> Query<T> {
    /// Reads one value.
    pub fn new<Fut>(fetch: impl Fn(ApiService) -> Fut + 'static) -> Self
    where
        Fut: Future<Output = Result<T, ApiError>> + 'static,
    {
        Self::of_lists(move |api| {
            let asked = fetch(api);
            async move { asked.await.map(Partial::whole) }
        })
    }

    /// Reads data that is derived from lists. Its section reports the entries that could not be parsed.
    pub fn of_lists<Fut>(fetch: impl Fn(ApiService) -> Fut + 'static) -> Self
    where
        Fut: Future<Output = Result<Partial<T>, ApiError>> + 'static,
    {
        Self { fetch: Box::new(move |api| Box::pin(fetch(api))), pause: Box::new(|_| Duration::ZERO), key: None }
    }

    /// Reads lists for the present `key`. When that changes, the data and the request for the previous one are discarded.
    pub fn keyed<K, Fut>(key: Memo<K>, fetch: impl Fn(ApiService, K) -> Fut + 'static) -> Self
    where
        K: Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<Partial<T>, ApiError>> + 'static,
    {
        Self { key: Some(Box::new(move || key.track())), ..Self::of_lists(move |api| fetch(api, key.get_untracked())) }
    }

    /// Repeats the request this long after each has ended. It is also repeated when the page becomes visible again.
    pub fn every(self, pause: Duration) -> Self {
        self.paced(move |_| pause)
    }

    /// Repeats the request after a pause that depends on the data, which is `None` after a failure.
    pub fn paced(self, pause: impl Fn(Option<&T>) -> Duration + 'static) -> Self {
        Self { pause: Box::new(pause), ..self }
    }

    /// Starts like [`start`](Self::start), and repeats the request at the operator's refresh interval, but no sooner than after
    /// `least`. While that refresh is off, it is repeated only on request.
    pub fn start_for_operator(self, least: Duration) -> Remote<T> {
        let interval = expect_context::<Operator>().interval;
        let pause = Memo::new(move |_| interval.get().every().map_or(Duration::ZERO, |every| every.max(least)));
        let remote = self.paced(move |_| pause.get_untracked()).start();
        on_change(Box::new(move || pause.with(|_| ())), Box::new(move || remote.refresh()));
        remote
    }

    /// Makes the first request, and returns the handle to the data.
    pub fn start(mut self) -> Remote<T> {
        let key = self.key.take();
        let remote = Remote::of(self);
        if let Some(track) = key {
            on_change(track, Box::new(move || remote.restart()));
        }
        remote
    }
}

/// Not generic, because an effect for each type of data would enlarge every page.
fn on_change(track: Box<dyn Fn()>, restart: Box<dyn Fn()>) {
    Effect::watch(track, move |(), _, _| restart(), false);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::Stage;

    #[test]
    fn a_query_is_repeated_only_with_a_pause_which_may_depend_on_its_value() {
        let query = || Query::new(|_| async { Ok(7_u64) });
        let seconds = |query: Query<u64>| [None, Some(&7)].map(|value| (query.pause)(value).as_secs());

        assert_eq!(seconds(query()), [0, 0]);
        assert_eq!(seconds(query().every(Duration::from_secs(5))), [5, 5]);
        assert_eq!(seconds(query().paced(|value| Duration::from_secs(*value.unwrap_or(&1)))), [1, 7]);
    }

    #[test]
    fn a_keyed_query_asks_for_the_present_key_and_follows_it() {
        Owner::new().with(|| {
            let (api, chosen) = (Stage::reporting(&[]).api, RwSignal::new(1));
            let query = Query::keyed(Memo::new(move |_| chosen.get()), |_, key| async move { Ok(Partial::whole(key)) });
            assert!(query.key.is_some());

            chosen.set(2);
            assert_eq!(futures_executor::block_on((query.fetch)(api)), Ok(Partial::whole(2)));
        });
    }
}
