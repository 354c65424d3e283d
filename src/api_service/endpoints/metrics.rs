//! Metrics of one node: Raft and reservations.

use serde::Deserialize;

use crate::api_service::calls::fetch_json;
use crate::api_service::{ApiService, Call, Target, lenient};
use crate::time::Moment;

/// Raft metrics, as counted by the node that answered.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RaftMetrics {
    pub current_term: Option<u64>,
    pub current_leader: Option<String>,
    pub node_state: Option<String>,
    pub vote_request_count: Option<u64>,
    pub append_entries_count: Option<u64>,
    pub leader_election_count: Option<u64>,
    pub timestamp: Option<Moment>,
}

/// Reservation metrics, as counted by the node that answered. Rates are in percent.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ReservationMetrics {
    pub total_reservations: Option<u64>,
    pub successful_reservations: Option<u64>,
    pub failed_reservations: Option<u64>,
    pub redirected_reservations: Option<u64>,
    pub success_rate: Option<f64>,
    pub redirection_rate: Option<f64>,
    /// From the arrival of a reservation to its answer.
    pub average_processing_time_ms: Option<f64>,
    pub timestamp: Option<Moment>,
}

/// Both kinds of metrics in one answer.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct DashboardMetrics {
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub raft: RaftMetrics,
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub reservations: ReservationMetrics,
}

impl ApiService {
    pub fn raft_metrics(self) -> Call<RaftMetrics> {
        fetch_json(self.client().get("/api/metrics/raft/current").public())
    }

    /// Returns the metrics of the leader. A follower counts the reservations that it forwards only as redirected.
    pub fn reservation_metrics(self) -> Call<ReservationMetrics> {
        fetch_json(self.client().get("/api/metrics/reservations/current").public().target(Target::Leader))
    }
}
