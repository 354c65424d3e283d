//! Performance tests, which can be started, stopped and read through any node.

use axum::Json;
use axum::extract::State;
use axum::response::Response;
use axum::routing::{get, post};
use serde_json::{Value, json};

use super::error::ApiError;
use super::extract::{Body, Params, Researcher};
use super::write::Write;
use super::{App, Routes};
use crate::performance::config::{OutOfBounds, WantedPreset, WantedSubscriptions, WantedTest};
use crate::performance::runner;
use crate::store::entry::Action;
use crate::store::trial::{Figures, Phase, Trial, TrialAction};
use crate::{auth, clock};

pub fn routes() -> Routes {
    vec![
        ("/api/performance-test/run", post(run)),
        ("/api/performance-test/quick-test", post(quick)),
        ("/api/performance-test/stress-test", post(stress)),
        ("/api/performance-test/stop", post(stop)),
        ("/api/performance-test/status", get(status)),
        ("/api/performance-test/current-results", get(results)),
        ("/api/performance-test/subscriptions/start", post(subscribe)),
        ("/api/performance-test/subscriptions/stop", post(unsubscribe)),
        ("/api/performance-test/subscriptions/metrics", get(subscriptions)),
    ]
}

impl From<OutOfBounds> for ApiError {
    fn from(error: OutOfBounds) -> Self {
        Self::OutOfBounds(error.to_string())
    }
}

/// Starts a test. This node is the leader, because the write was routed here.
async fn start(app: &App, write: Write, by: Researcher, wanted: WantedTest) -> Result<Response, ApiError> {
    let config = wanted.checked(app.peers.len())?;
    let start = TrialAction::Start { id: auth::random_id("pt-"), runner: runner::choose(app).await, config };
    app.propose(write, Some(by.0), Action::Trial(Box::new(start))).await
}

async fn run(
    State(app): State<App>,
    write: Write,
    by: Researcher,
    Body(wanted): Body<WantedTest>,
) -> Result<Response, ApiError> {
    start(&app, write, by, wanted).await
}

async fn quick(
    State(app): State<App>,
    write: Write,
    by: Researcher,
    Params(preset): Params<WantedPreset>,
) -> Result<Response, ApiError> {
    let wanted = WantedTest::quick(preset, app.peers.len());
    start(&app, write, by, wanted).await
}

async fn stress(
    State(app): State<App>,
    write: Write,
    by: Researcher,
    Params(preset): Params<WantedPreset>,
) -> Result<Response, ApiError> {
    let wanted = WantedTest::stress(preset, app.peers.len());
    start(&app, write, by, wanted).await
}

async fn stop(State(app): State<App>, write: Write, by: Researcher) -> Result<Response, ApiError> {
    app.propose(write, Some(by.0), Action::Trial(Box::new(TrialAction::Stop))).await
}

async fn status(State(app): State<App>, _: Researcher) -> Json<Value> {
    Json(app.state.read(|state| match &state.trial {
        None => json!({ "running": false }),
        Some(trial) => json!({
            "running": trial.running(),
            "testId": trial.id,
            "progress": trial.progress,
            "phase": trial.phase,
            "stopping": trial.stopping && trial.running(),
            "startedAt": clock::iso(trial.started_ms),
            "node": trial.runner.node,
            "elapsed": trial.load_began_ms.map(|began| clock::now_ms().saturating_sub(began) as f64 / 1_000.0),
        }),
    }))
}

/// Returns the results of the running test or the last one. They are empty if there was none.
async fn results(State(app): State<App>, _: Researcher) -> Json<Value> {
    Json(app.state.read(|state| match state.trial.as_deref() {
        Some(trial) => shown(trial),
        None => json!({
            "testId": null,
            "configuration": null,
            "completed": false,
            "duration": null,
            "metrics": metrics(&Figures::default(), false),
        }),
    }))
}

fn shown(trial: &Trial) -> Value {
    json!({
        "testId": trial.id,
        "configuration": trial.config,
        // This is false for stopped and aborted tests; `phase` has the details.
        "completed": trial.phase == Phase::Completed,
        "duration": trial.figures.duration,
        "phase": trial.phase,
        "startedAt": clock::iso(trial.started_ms),
        "node": trial.runner.node,
        "counts": trial.figures.counts,
        "metrics": metrics(&trial.figures, trial.is_cut_short()),
        "bookings": trial.bookings,
    })
}

/// A percentage without a base is null, and so is that of a test that was cut short.
fn metrics(figures: &Figures, is_cut_short: bool) -> Value {
    let counts = &figures.counts;
    let percent =
        |part: u64, of: u64| (of > 0 && !is_cut_short).then(|| (part as f64 * 10_000.0 / of as f64).round() / 100.0);
    json!({
        "vcubeLatency": figures.vcube_latency,
        "raftConsensusTime": figures.raft_consensus_time,
        "throughput": figures.throughput,
        "successRate": percent(counts.committed, counts.attempted),
        "conflictRate": percent(counts.conflicts, counts.attempted),
        "hotProducerEfficiency": percent(counts.hot_committed, counts.hot_attempted),
        "securityValidations": counts.security_validations,
    })
}

async fn subscribe(
    State(app): State<App>,
    write: Write,
    by: Researcher,
    Body(wanted): Body<WantedSubscriptions>,
) -> Result<Response, ApiError> {
    let config = wanted.checked()?;
    app.propose(write, Some(by.0), Action::Subscribe(Some((auth::random_id("s-"), config)))).await
}

async fn unsubscribe(State(app): State<App>, write: Write, by: Researcher) -> Result<Response, ApiError> {
    app.propose(write, Some(by.0), Action::Subscribe(None)).await
}

async fn subscriptions(State(app): State<App>, _: Researcher) -> Json<Value> {
    let Some(wanted) = app.state.read(|state| state.subscriptions.clone()) else {
        return Json(json!({ "active": false, "subscriptionCount": 0, "deliveredCount": 0 }));
    };
    let delivered = app.delivery_counts().await;
    Json(json!({
        "active": true,
        "subscriptionCount": delivered.subscribers,
        "deliveredCount": delivered.delivered,
        "startedAt": clock::iso(wanted.started_ms),
        "configuration": wanted.config,
    }))
}
