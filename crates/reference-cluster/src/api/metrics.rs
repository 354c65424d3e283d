//! The measurements of this node.

use axum::Json;
use axum::extract::State;
use axum::routing::get;

use super::admin::cluster_timings;
use super::{App, Node, Routes};
use crate::clock;
use crate::meters::mean_points;
use crate::wire::{Dashboard, Point, RaftMetrics, ReservationMetrics};

pub fn routes() -> Routes {
    vec![
        ("/api/metrics/raft/current", get(raft)),
        ("/api/metrics/reservations/current", get(reservations)),
        ("/api/metrics/dashboard", get(dashboard)),
        ("/api/metrics/raft/chart-data", get(raft_chart)),
        ("/api/metrics/reservations/chart-data", get(reservations_chart)),
        ("/api/metrics/throughput/history", get(throughput)),
        ("/api/metrics/latency/history", get(latency)),
        ("/api/metrics/vcube/overhead/history", get(overhead)),
        ("/api/metrics/vcube/compaction/history", get(compaction)),
    ]
}

impl Node {
    pub fn raft_metrics(&self) -> RaftMetrics {
        let raft_position = self.raft_position();
        RaftMetrics {
            current_term: raft_position.term,
            current_leader: raft_position.leader,
            node_state: raft_position.role.to_uppercase(),
            vote_request_count: self.meters.vote_request_count(),
            append_entries_count: self.meters.append_entries_count(),
            leader_election_count: self.meters.election_count(),
            timestamp: clock::now_ms(),
        }
    }
}

async fn raft(State(app): State<App>) -> Json<RaftMetrics> {
    Json(app.raft_metrics())
}

async fn reservations(State(app): State<App>) -> Json<ReservationMetrics> {
    Json(app.meters.reservation_metrics())
}

async fn dashboard(State(app): State<App>) -> Json<Dashboard> {
    Json(Dashboard { raft: app.raft_metrics(), reservations: app.meters.reservation_metrics() })
}

/// Returns the consensus times measured by every node that was the leader, because a new leader has none yet.
async fn raft_chart(State(app): State<App>) -> Json<Vec<Point>> {
    Json(mean_points(&cluster_timings(&app).await.consensus))
}

async fn reservations_chart(State(app): State<App>) -> Json<Vec<Point>> {
    Json(app.meters.charts().reservations.into())
}

async fn throughput(State(app): State<App>) -> Json<Vec<f64>> {
    Json(app.meters.charts().throughput.iter().map(|point| point.value).collect())
}

/// Returns the milliseconds from broadcast to delivery of the last messages delivered at this node.
async fn latency(State(app): State<App>) -> Json<Vec<f64>> {
    Json(app.vcube.latency_history())
}

/// Returns, for each second in which a message was sent, the percentage of causal metadata in the bytes sent to the
/// other nodes.
async fn overhead(State(app): State<App>) -> Json<Vec<f64>> {
    Json(app.vcube.overhead_history())
}

/// Returns the number of entries removed by each compaction of this node's log.
async fn compaction(State(app): State<App>) -> Json<Vec<u64>> {
    Json(app.meters.compactions())
}
