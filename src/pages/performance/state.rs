//! The state of the performance page: the test in the cluster, and the stored history with its comparison.
//!
//! [`Performance`] is the container. The test itself runs in the cluster, so it is the same after a reload, in
//! another tab and through another node.

use std::future::Future;
use std::time::Duration;

use leptos::prelude::*;
use monitor::Focus;

use super::events::{Event, Outage, events_at, outages};
use super::history::{History, Run};
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::performance::{TestConfiguration, TestResults, TestStatus};
use crate::api_service::{ApiError, ApiService, needs_upgrade};
use crate::browser::storage::{Key, keys};
use crate::data::{Failure, Mutation, Query, Remote};
use crate::i18n::errors::error_text;
use crate::i18n::performance::{PerformanceText, performance};
use crate::operator::{Operator, use_operator};
use crate::store::notice::NoticeStore;

const LOAD_TEST_HISTORY: Key<History> = keys::LOAD_TEST_HISTORY.typed();

/// The pause between two requests, and that during a test with a timeline.
const PAUSE: Duration = Duration::from_secs(3);
const PAUSE_IN_TEST: Duration = Duration::from_secs(1);
/// A second is reported when it is over, and requested within another one.
const SILENT_AFTER_SECS: f64 = 3.0;

/// The state of performance tests in the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    pub status: TestStatus,
    /// The results of the running test or of the last one.
    pub results: Option<TestResults>,
    /// Whether subscriptions are being created; `None` for a backend without this feature.
    pub subscriptions: Option<bool>,
    /// When the load began by the clock of this browser, in milliseconds since 1970; `None` if the backend does not say.
    began_ms: Option<f64>,
}

impl Progress {
    /// Returns whether a test is running. If its status does not say, this is derived from its results or its
    /// progress.
    pub fn is_running(&self) -> bool {
        let completed = || self.results.as_ref().filter(|results| !results.is_empty())?.completed;
        let in_progress = || self.status.progress.is_some_and(|percent| percent > 0.0 && percent < 100.0);
        self.status.running.unwrap_or_else(|| completed().map_or_else(in_progress, |completed| !completed))
    }

    /// Returns for how many seconds the running test has reported nothing, if that is unusually long.
    pub(super) fn silent_for(&self, now_ms: f64) -> Option<u64> {
        let reported = self.results.as_ref()?.bookings()?.seconds.len() as f64;
        let silent = (now_ms - self.began_ms?) / 1_000.0 - reported - 1.0;
        (self.is_running() && silent >= SILENT_AFTER_SECS).then_some(silent as u64)
    }

    fn test_id(&self) -> Option<&str> {
        self.status.test_id.as_deref().or_else(|| self.results.as_ref()?.test_id.as_deref())
    }

    /// Returns whether the results need not be requested again, because the test had ended and nothing has started
    /// since.
    fn is_settled(&self, status: &TestStatus) -> bool {
        let ended = self.results.as_ref().is_none_or(|results| results.completed != Some(false));
        status.running == Some(false) && self.status == *status && ended
    }

    /// Combines this state with the previous one, `before`: single numbers of the same test are accumulated into
    /// series.
    fn after(mut self, before: Option<Self>) -> Self {
        let is_running = self.is_running();
        if let Some(before) = before
            && let Some(results) = self.results.take()
        {
            let was_running = before.is_running();
            let own = self.status.test_id.as_deref().or(results.test_id.as_deref());
            let same = match (own, before.test_id()) {
                (Some(own), Some(other)) => own == other,
                // Without an id it counts as the same test, unless another one may have started since.
                _ => was_running || !is_running,
            };
            // A response that was slow makes it seem later.
            self.began_ms = self.began_ms.into_iter().chain(before.began_ms.filter(|_| same)).reduce(f64::min);
            self.results = Some(match before.results.filter(|_| same) {
                Some(known) => results.after(known, is_running || was_running),
                None => results,
            });
        }
        self
    }
}

/// A test that was observed while it was running. Results of any other test may be old, or may not belong to a test
/// at all.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct SeenTest {
    /// `None` if the backend did not report an id.
    test_id: Option<String>,
    ended: bool,
}

/// Lets this page store the results of the running test later. Called by other pages that display it.
pub fn remember_running(test_id: Option<&str>) {
    SeenTest { test_id: test_id.map(str::to_owned), ended: false }.store();
}

impl SeenTest {
    fn stored() -> Option<Self> {
        let test_id = keys::LOAD_TEST_SEEN.read()?;
        Some(Self { test_id: Some(test_id).filter(|id| !id.is_empty()), ended: false })
    }

    fn store(&self) {
        keys::LOAD_TEST_SEEN.write(self.test_id.as_deref().unwrap_or_default());
    }

    fn is_of(&self, results: &TestResults) -> bool {
        self.test_id.is_none() || results.test_id.is_none() || self.test_id == results.test_id
    }
}

/// A handle to the state of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Performance {
    pub(super) api: ApiService,
    pub(super) notices: NoticeStore,
    operator: Operator,
    pub progress: Remote<Progress>,
    pub history: RwSignal<History>,
    /// The action in progress: starting or stopping a test, or switching subscriptions on or off.
    writes: Mutation,
    /// The keys of the two runs to compare.
    pub chosen: [RwSignal<Option<String>>; 2],
}

/// An action in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Busy {
    Starting,
    Stopping,
    Subscriptions,
}

impl Busy {
    const fn id(self) -> &'static str {
        match self {
            Self::Starting => "start",
            Self::Stopping => "stop",
            Self::Subscriptions => "subscriptions",
        }
    }
}

/// Says why an action on the load test has failed. `is_start` says whether it was to start one.
pub(crate) fn failure_text(failure: &Failure, is_start: bool) -> String {
    match failure {
        Failure::Rejected(error) if needs_upgrade(error) => error_text(error),
        Failure::Rejected(ApiError::Refused { status: 409, .. }) if is_start => performance().runs_already.to_owned(),
        Failure::Unknown(_) => performance().outcome_unknown.to_owned(),
        _ => error_text(failure.error()),
    }
}

impl Performance {
    pub fn new() -> Self {
        let known = StoredValue::new_local(None::<Progress>);
        let progress = Query::of_lists(move |api| async move {
            let (status, elapsed) = api.timed_test_status().await?;
            let began_ms = elapsed.map(|elapsed| api.wall_clock_ms(api.now()) - elapsed * 1_000.0);
            let before = known.try_get_value().flatten();
            let fresh = match before.clone().filter(|known| known.is_settled(&status)) {
                Some(settled) => Progress { subscriptions: api.subscriptions_active().await, ..settled },
                None => {
                    let results = api.test_results().await?;
                    let fresh = Progress { status, results, subscriptions: api.subscriptions_active().await, began_ms };
                    fresh.after(before)
                }
            };
            known.try_set_value(Some(fresh.clone()));
            let unreadable = fresh.results.as_ref().map(|results| results.unreadable().to_vec()).unwrap_or_default();
            Ok(Partial { unreadable, ..Partial::whole(fresh) })
        });
        let has_timeline = |known: &Progress| known.is_running() && known.began_ms.is_some();
        let progress =
            progress.paced(move |known| if known.is_some_and(has_timeline) { PAUSE_IN_TEST } else { PAUSE }).start();
        let api = expect_context::<ApiService>();
        let is_watched =
            Memo::new(move |_| progress.value().with(|known| known.as_ref().is_some_and(Progress::is_running)));
        let operator = use_operator();
        // What is created in an effect ends when it runs again.
        Effect::new(move |_| {
            if is_watched.get() {
                operator.focus_on(Focus::LoadTest);
            }
        });
        let state = Self {
            api,
            operator,
            notices: expect_context(),
            progress,
            history: RwSignal::new(LOAD_TEST_HISTORY.read().unwrap_or_default()),
            writes: Mutation::one_at_a_time().refreshes(move || progress.refresh()),
            chosen: [RwSignal::new(None), RwSignal::new(None)],
        };
        Effect::new(move |seen: Option<Option<SeenTest>>| state.record(seen.unwrap_or_else(SeenTest::stored)));
        state
    }

    /// Reads the results of the running test or of the last one, if there are any.
    pub(super) fn with_results<T>(self, read: impl FnOnce(&TestResults) -> Option<T>) -> Option<T> {
        self.progress.value().with(|progress| read(progress.as_ref()?.results.as_ref()?))
    }

    /// Stores the results of an observed test that has ended. Returns the test to observe from now on.
    fn record(self, seen: Option<SeenTest>) -> Option<SeenTest> {
        let Some(progress) = self.progress.value().get() else { return seen };
        if progress.is_running() {
            let running = SeenTest { test_id: progress.test_id().map(str::to_owned), ended: false };
            if seen.as_ref() != Some(&running) {
                running.store();
            }
            return Some(running);
        }
        let mut seen = seen?;
        let results = progress.results.filter(|results| !results.is_empty() && seen.is_of(results));
        let Some(results) = results else { return Some(seen) };
        // A run that was removed from the history stays so.
        if !seen.ended || self.history.with_untracked(|history| history.contains(&results)) {
            self.keep(results.clone(), progress.began_ms);
        }
        if !seen.ended && results.completed != Some(false) {
            self.notices.success(untrack(performance).finished);
        }
        keys::LOAD_TEST_SEEN.remove();
        seen.ended = true;
        Some(seen)
    }

    /// Adds a completed run to the history, or what is new about it.
    fn keep(self, results: TestResults, began_ms: Option<f64>) {
        let now = js_sys::Date::now();
        let guessed_ms = now - results.duration.unwrap_or_default() * 1_000.0;
        let outages = self.outages_in(&results, began_ms.unwrap_or(guessed_ms));
        let is_new = !self.history.with_untracked(|history| history.contains(&results));
        // A guess holds only when the test has just ended.
        let disturbed = !outages.is_empty() && (is_new || began_ms.is_some());
        let outages = if began_ms.is_some() { outages } else { Vec::new() };
        self.change_history(|history| history.record(Run { disturbed, outages, ..Run::new(now, results) }));
    }

    /// Stores the history if `change` returns `true`.
    fn change_history(self, change: impl FnOnce(&mut History) -> bool) {
        // Another tab may have stored a run meanwhile.
        let mut history = LOAD_TEST_HISTORY.read().unwrap_or_else(|| self.history.get_untracked());
        if change(&mut history) {
            LOAD_TEST_HISTORY.write(&history);
        }
        if self.history.with_untracked(|shown| *shown != history) {
            self.history.set(history);
        }
    }

    pub(super) fn rename(self, key: &str, name: &str) {
        self.change_history(|history| {
            history.rename(key, name);
            true
        });
    }

    fn outages_in(self, results: &TestResults, began_ms: f64) -> Vec<Outage> {
        let seconds = results.bookings().map_or(0.0, |bookings| bookings.seconds.len() as f64);
        let lasted = results.duration.unwrap_or_default().max(seconds);
        let position = |url: &str| self.api.client().find(url).map(|(index, ..)| index);
        outages(&self.operator.own_incidents(), began_ms, lasted, &position)
    }

    /// Returns the outages during the running test or the last one.
    pub(super) fn outages(self) -> Vec<Outage> {
        let of = |known: &Progress| Some(self.outages_in(known.results.as_ref()?, known.began_ms?));
        self.progress.value().with(|known| known.as_ref().and_then(of)).unwrap_or_default()
    }

    /// Returns what happened to the cluster during a run, and for how long; `None` if nothing did.
    pub(super) fn happened(self, run: &Run) -> Option<String> {
        let all: Vec<String> = events_at(self.api, &run.results, &run.outages).iter().map(Event::with_length).collect();
        if all.is_empty() { run.disturbed.then(|| performance().disturbed.to_owned()) } else { Some(all.join(" · ")) }
    }

    /// Saves the results of the observed test if it has ended since the last request. The next test will replace them in
    /// the cluster.
    async fn keep_last(self, before: Option<Progress>) {
        let Some(before) = before.filter(Progress::is_running) else { return };
        let Ok(Some(results)) = self.api.test_results().await else { return };
        let same = before.test_id().zip(results.test_id.as_deref()).is_some_and(|(one, other)| one == other);
        // The page may have been closed meanwhile.
        if same && results.completed == Some(true) && !results.is_empty() && !self.history.is_disposed() {
            untrack(|| self.keep(results, before.began_ms));
        }
    }

    /// Performs one action at a time. Further clicks are ignored while it is in progress.
    pub(super) fn act(
        self,
        busy: Busy,
        action: impl Future<Output = Result<(), ApiError>> + 'static,
        done: fn(&PerformanceText) -> &'static str,
    ) {
        self.writes.run(busy.id(), action, move |result| match result {
            Ok(()) => self.notices.success(done(performance())),
            Err(failure) => self.notices.error(failure_text(&failure, busy == Busy::Starting)),
        });
    }

    /// Returns whether this action is in progress.
    pub(super) fn is_busy(self, action: Busy) -> bool {
        self.writes.is_pending(action.id())
    }

    pub(super) fn start(self, configuration: TestConfiguration) {
        let api = self.api;
        let before = self.progress.value().get_untracked();
        let begun = async move {
            self.keep_last(before).await;
            api.run_test(&configuration).await
        };
        self.act(Busy::Starting, begun, |text| text.started);
    }

    pub(super) fn stop(self) {
        let api = self.api;
        self.act(Busy::Stopping, async move { api.stop_test().await }, |text| text.stopped);
    }

    pub(super) fn switch_subscriptions(self, on: bool, configuration: TestConfiguration) {
        let api = self.api;
        let switched = async move {
            if on { api.start_subscriptions(&configuration).await } else { api.stop_subscriptions().await }
        };
        let done: fn(&PerformanceText) -> &'static str =
            if on { |text| text.subscriptions_on } else { |text| text.subscriptions_off };
        self.act(Busy::Subscriptions, switched, done);
    }

    pub(super) fn clear_history(self) {
        LOAD_TEST_HISTORY.remove();
        self.history.set(History::default());
        for chosen in self.chosen {
            chosen.set(None);
        }
    }

    /// Returns a text of the page in the current language.
    pub fn words(self, text: fn(&PerformanceText) -> &'static str) -> Signal<String> {
        Signal::derive(move || text(performance()).to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::performance::Measure;

    fn status(running: Option<bool>) -> TestStatus {
        TestStatus { running, test_id: Some("a".into()), progress: None }
    }

    fn progress(status: TestStatus, results: serde_json::Value) -> Progress {
        Progress { status, results: TestResults::read(results).ok(), subscriptions: None, began_ms: None }
    }

    #[test]
    fn results_are_asked_for_until_the_test_has_ended_and_was_read() {
        let known = |running, completed| {
            progress(status(Some(running)), serde_json::json!({ "testId": "a", "completed": completed }))
        };
        assert!(known(false, true).is_settled(&status(Some(false))));
        assert!(!known(true, false).is_settled(&status(Some(false))), "the test has only just ended");
        assert!(!known(false, true).is_settled(&status(Some(true))), "another test has started");
        assert!(!known(false, false).is_settled(&status(Some(false))), "the results are not final yet");
        assert!(!known(false, true).is_settled(&status(None)), "a new test may have started");
    }

    #[test]
    fn a_status_that_does_not_say_whether_a_test_runs_leaves_it_to_the_results_and_the_progress() {
        let running = |status: TestStatus, completed: Option<bool>| {
            progress(status, serde_json::json!({ "throughput": 3, "completed": completed })).is_running()
        };
        let at = |percent: f64| TestStatus { progress: Some(percent), ..TestStatus::default() };
        assert!(running(TestStatus::default(), Some(false)) && !running(TestStatus::default(), Some(true)));
        assert!(!running(status(Some(false)), Some(false)) && running(status(Some(true)), Some(true)));
        assert!(running(at(40.0), None) && !running(at(100.0), None) && !running(TestStatus::default(), None));
        let idle = progress(TestStatus::default(), serde_json::json!({ "completed": false }));
        assert!(!idle.is_running(), "there is no measurement yet");
    }

    #[test]
    fn single_numbers_grow_while_their_test_runs_and_begin_anew_with_another() {
        let at = |test: &str, running: bool, throughput: u32| {
            let status = TestStatus { running: Some(running), test_id: Some(test.into()), progress: None };
            progress(status, serde_json::json!({ "testId": test, "throughput": throughput, "completed": !running }))
        };
        let series = |progress: &Progress| {
            progress.results.as_ref().map(|results| results.series(Measure::Throughput).to_vec()).unwrap_or_default()
        };
        let mut known = at("a", true, 1);
        for (running, throughput) in [(true, 2), (true, 3), (false, 4), (false, 4)] {
            known = at("a", running, throughput).after(Some(known));
        }
        assert_eq!(series(&known), [1.0, 2.0, 3.0, 4.0], "the final values are added once");
        let another = at("b", true, 9).after(Some(known));
        assert_eq!(series(&another), [9.0]);
    }

    #[test]
    fn what_a_test_without_a_name_measured_is_its_own() {
        let at = |running, throughput: u32| {
            let status = TestStatus { running: Some(running), ..TestStatus::default() };
            progress(status, serde_json::json!({ "throughput": throughput }))
        };
        let ended = at(false, 3).after(Some(at(true, 2).after(Some(at(true, 1)))));
        let series =
            |progress: &Progress| progress.results.as_ref().map(|all| all.series(Measure::Throughput).to_vec());
        assert_eq!(series(&ended), Some(vec![1.0, 2.0, 3.0]));
        assert_eq!(series(&at(true, 7).after(Some(ended))), Some(vec![7.0]), "a new test starts a new series");
    }

    #[test]
    fn a_run_is_kept_when_it_was_seen_running() {
        let results = |id: Option<&str>| {
            TestResults::read(serde_json::json!({ "testId": id, "throughput": 1 })).expect("results")
        };
        let seen = |id: Option<&str>| SeenTest { test_id: id.map(str::to_owned), ended: false };
        assert!(seen(Some("a")).is_of(&results(Some("a"))) && !seen(Some("a")).is_of(&results(Some("b"))));
        assert!(seen(None).is_of(&results(Some("a"))) && seen(Some("a")).is_of(&results(None)));
    }

    #[test]
    fn a_running_test_is_silent_from_three_seconds_after_its_next_second_was_due() {
        let bookings = serde_json::json!({ "requested": 2, "booked": 2, "refused": 0, "failed": 0, "unknown": 0,
                                       "seconds": [{ "booked": 1 }, { "booked": 1 }] });
        let silent = |running, now_ms| {
            let known = progress(status(Some(running)), serde_json::json!({ "bookings": bookings }));
            Progress { began_ms: Some(10_000.0), ..known }.silent_for(now_ms)
        };

        assert_eq!([15_999.0, 16_000.0, 20_500.0].map(|now_ms| silent(true, now_ms)), [None, Some(3), Some(7)]);
        assert_eq!(silent(false, 20_500.0), None);
    }

    #[test]
    fn a_test_began_at_the_earliest_time_that_any_of_its_own_answers_suggests() {
        let at = |test: &str, began_ms| {
            let status = TestStatus { test_id: Some(test.into()), ..status(Some(true)) };
            Progress { began_ms: Some(began_ms), ..progress(status, serde_json::json!({})) }
        };
        let began = |(test, began_ms)| at(test, began_ms).after(Some(at("a", 500.0))).began_ms;
        assert_eq!([("a", 400.0), ("a", 900.0), ("b", 900.0)].map(began), [400.0, 500.0, 900.0].map(Some));
    }

    #[test]
    fn a_conflict_means_that_a_test_runs_only_when_one_was_to_be_started() {
        let conflict = ApiError::Refused { status: 409, code: None, message: None };
        let rejected = Failure::Rejected(conflict.clone());
        assert_eq!(failure_text(&rejected, true), performance().runs_already);
        assert_eq!(failure_text(&rejected, false), error_text(&conflict));
        assert_eq!(
            failure_text(&Failure::Unknown(ApiError::Server { status: 500 }), true),
            performance().outcome_unknown
        );
    }
}
