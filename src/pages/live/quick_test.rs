//! A short performance test that produces data for the live demonstration, for the roles that may run one.

use std::time::Duration;

use leptos::prelude::*;
use leptos_router::components::A;

use crate::api_service::ApiService;
use crate::api_service::endpoints::performance::{TestConfiguration, TestResults, TestStatus};
use crate::components::section::data_section;
use crate::data::{Mutation, Query, Remote};
use crate::i18n::format;
use crate::i18n::live::live;
use crate::i18n::performance::performance;
use crate::pages::performance::{events_at, failure_text, remember_running, sentence};
use crate::routes::AppRoute;
use crate::session::Session;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;

/// The polling interval during a test.
const PAUSE: Duration = Duration::from_secs(3);
/// The size of the test: enough for a few hundred reservations within a minute.
const PROVIDERS: f64 = 3.0;
const SEATS: f64 = 10.0;
const USERS: f64 = 10.0;

/// The state of performance tests in the cluster.
#[derive(Clone, Debug, PartialEq)]
struct Progress {
    status: TestStatus,
    /// The results of the running test or of the last one.
    results: Option<TestResults>,
}

/// Renders the section; `None` for roles that the cluster would reject.
pub fn quick_test() -> Option<AnyView> {
    let session = expect_context::<Session>();
    if !session.role().get_untracked().is_some_and(|role| AppRoute::Performance.is_open_to(role)) {
        return None;
    }
    let progress = Query::new(|api| async move {
        let status = api.test_status().await?;
        Ok(Progress { status, results: api.test_results().await? })
    });
    let progress = progress.every(PAUSE).start();
    let status = Memo::new(move |_| progress.value().with(|known| known.as_ref().map(|known| known.status.clone())));
    let running =
        Memo::new(move |_| status.with(|status| status.as_ref().is_some_and(|status| status.running == Some(true))));
    Effect::new(move |_| {
        if running.get() {
            remember_running(status.get_untracked().and_then(|status| status.test_id).as_deref());
        }
    });
    let api = expect_context::<ApiService>();
    let said = move || {
        let of = |known: &Progress| {
            // The figures of a running test may be old. Its own page says so.
            let results = known.results.as_ref().filter(|all| all.has_outcome() && !running.get())?;
            Some(sentence(results, false, &events_at(api, results, &[])))
        };
        progress.value().with(|known| known.as_ref().and_then(of))
    };
    let state = move || {
        let text = performance();
        status.with(|status| match status {
            Some(TestStatus { running: Some(true), progress, .. }) => {
                let share = progress.map(|part| format::percent(part.clamp(0.0, 100.0) / 100.0));
                [Some(text.running.to_owned()), share].into_iter().flatten().collect::<Vec<_>>().join(" ")
            }
            _ => text.idle.to_owned(),
        })
    };
    let content = view! {
        <p class="muted">{move || live().quick_test_text}</p>
        <p>
            {start_button(progress, running)} " "
            <span data-testid="live-test-status" data-running=move || running.get().to_string()>
                {state}
            </span>
        </p>
        <p data-testid="live-test-result">{said}</p>
        <A href=AppRoute::Performance.path()>{move || live().quick_test_more}</A>
    };
    let title = move || live().quick_test.to_owned();
    Some(data_section("quick-test", title, progress, content.into_any()).into_any())
}

/// Renders the button that starts a test. It is disabled while one is running.
fn start_button(progress: Remote<Progress>, running: Memo<bool>) -> impl IntoView {
    let api = expect_context::<ApiService>();
    let (notices, cluster) = (expect_context::<NoticeStore>(), expect_context::<ClusterStore>());
    let starting = Mutation::new().refreshes(move || progress.refresh());
    let start = move |_| {
        if running.get_untracked() {
            return;
        }
        let nodes = cluster.nodes().with_untracked(Vec::len) as f64;
        let mut configuration = TestConfiguration::default();
        for (number, value) in configuration.numbers.iter_mut().zip([PROVIDERS, SEATS, nodes, USERS]) {
            *number = Some(value);
        }
        starting.run(Mutation::FORM, async move { api.quick_test(&configuration).await }, move |result| match result {
            Ok(()) => notices.success(performance().started),
            Err(failure) => notices.error(failure_text(&failure, true)),
        });
    };
    view! {
        <button
            type="button"
            class="btn"
            data-testid="live-quick-test"
            aria-busy=move || starting.is_busy().then_some("true")
            aria-disabled=move || running.get().then_some("true")
            on:click=start
        >
            {move || if starting.is_busy() { performance().starting } else { performance().quick }}
        </button>
    }
}
