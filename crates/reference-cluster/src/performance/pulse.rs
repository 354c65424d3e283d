//! When this process last stood still. The node of a test that stood still at the same time cannot have seen it.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::routing::get;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};

use crate::api::App;

pub(super) const PATH: &str = "/raft/pulse";
const BEAT_EVERY: Duration = Duration::from_millis(200);
/// Two beats that are further apart show a standstill.
const STANDSTILL: Duration = Duration::from_secs(1);

/// In seconds before the response, because the clocks of two nodes may differ.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Standstill {
    pub began_ago: f64,
    pub ended_ago: f64,
}

struct Pulse {
    beat: Option<Instant>,
    standstill: Option<[Instant; 2]>,
}

static PULSE: Mutex<Pulse> = Mutex::new(Pulse { beat: None, standstill: None });

/// Records that the process runs, and returns its last standstill.
fn beat() -> Option<Standstill> {
    let (mut pulse, now) = (PULSE.lock().unwrap_or_else(PoisonError::into_inner), Instant::now());
    if let Some(before) = pulse.beat.replace(now).filter(|before| now - *before > STANDSTILL) {
        pulse.standstill = Some([before, now]);
    }
    let [began_ago, ended_ago] = pulse.standstill?.map(|at| (now - at).as_secs_f64());
    Some(Standstill { began_ago, ended_ago })
}

pub(crate) async fn beat_forever() {
    loop {
        beat();
        tokio::time::sleep(BEAT_EVERY).await;
    }
}

/// The routes called by other nodes.
pub(crate) fn routes() -> Router<App> {
    Router::new().route(PATH, get(|| async { Json(beat()) }))
}
