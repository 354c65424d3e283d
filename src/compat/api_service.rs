//! The methods and modules that `api_service` had in earlier releases.

use std::sync::Arc;

use futures_util::FutureExt;
use serde::de::DeserializeOwned;

use crate::api_service::calls::fetch_json;
use crate::api_service::calls::send;
use crate::api_service::drill::{Drill, DrillError, DrillImpact, DrillKind};
use crate::api_service::endpoints::cluster::{ClockReading, ClusterView, NodeAnswer, VIEW, ask_node};
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::listed::Listed;
use crate::api_service::endpoints::metrics::DashboardMetrics;
use crate::api_service::endpoints::performance::TestConfiguration;
use crate::api_service::endpoints::reservations::{NewReservation, Reservation};
use crate::api_service::failover::{
    self, Candidate, Check, ClusterSnapshot, Duration, Entry, NodeId, NodeState, NodeUrl, Policy, SwitchError, Target,
    Timestamp,
};
use crate::api_service::transport::{Runtime, Transport};
use crate::api_service::{
    ApiError, ApiRequest, ApiService, Call, Delivered, Options, PendingWrite, Subscription, decode,
};

pub use super::{booking_stop, incident};

impl ApiService {
    /// Returns how the node at `index` assesses the others. Even a failed node is asked, and a failure does not
    /// affect its state.
    ///
    /// # Errors
    /// Returns [`ApiError::Cancelled`] when the list has no such node, and an error when the answer violates the
    /// contract.
    pub async fn cluster_view(self, index: usize) -> Result<NodeAnswer<ClusterView>, ApiError> {
        ask_node(self, index, VIEW).await
    }

    /// Sends `request` to any node that can answer it. New code uses [`ApiService::client`], which also has a timeout for each
    /// request, any method, and the headers of the response.
    ///
    /// # Errors
    /// Returns the errors described in [`ApiError`], except that a 4xx response counts as delivered.
    pub fn fetch_with_failover(self, request: ApiRequest) -> Call<Delivered> {
        self.client().fetch_with_failover(request)
    }
}

#[doc(hidden)]
impl ApiService {
    pub fn new(options: Options, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>) -> Self {
        Self::build(options, |builder, seed| builder.build_on(transport, runtime, seed))
    }

    pub fn fetch<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<T> {
        self.client().fetch(request)
    }

    pub fn fetch_list<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<Listed<T>> {
        let request = self.client().request_from(request);
        Box::pin(async move { self.decode_list(&send(request).await?, decode::from_value).await })
    }

    pub async fn node_clock(
        self,
        index: usize,
        question: usize,
        signed: bool,
    ) -> Result<NodeAnswer<ClockReading>, ApiError> {
        Ok(self.node_clock_and_zone(index, question, signed).await?.0)
    }

    pub async fn reserve(self, reservation: NewReservation, key: &Arc<str>) -> Result<Reservation, ApiError> {
        self.reserve_with_terms(reservation, None, self.repeats_writes().then_some(key)).await
    }

    pub fn take_prefetched_vehicles(self) -> Option<Vec<Vehicle>> {
        let listed: Listed<Vehicle> = self.take_prefetched().now_or_never()??.decode().ok()?;
        Some(listed.entries)
    }

    pub async fn send(self, request: ApiRequest) -> Result<(), ApiError> {
        self.client().accepted(request.any_text()).await.map(drop)
    }
}

/// Forwarders to [`ApiService::client`].
#[doc(hidden)]
impl ApiService {
    /// Starts the backend's own stress test, of the size given by `configuration`.
    pub async fn stress_test(self, configuration: &TestConfiguration) -> Result<(), ApiError> {
        self.run_preset("stress-test", configuration).await
    }

    /// Returns the metrics of the leader.
    pub fn dashboard_metrics(self) -> Call<DashboardMetrics> {
        fetch_json(self.client().get("/api/metrics/dashboard").public().target(Target::Leader))
    }

    pub fn start_checks(self) {
        self.client().start_checks();
    }

    pub fn snapshot(self) -> ClusterSnapshot {
        self.client().snapshot()
    }

    pub fn changes_since(self, revision: u64) -> failover::Changes {
        self.client().changes_since(revision)
    }

    pub fn journal_length(self) -> u64 {
        self.client().recorded()
    }

    pub fn on_change(self, listener: impl Fn() + 'static) -> Subscription {
        self.client().on_change(listener)
    }

    pub fn journal_since(self, sequence: u64) -> Vec<Entry> {
        self.client().journal_since(sequence)
    }

    pub fn identity_was_accepted(self) -> bool {
        self.client().identity_was_accepted()
    }

    pub fn visibility_changed(self, visible: bool) {
        self.client().set_visible(visible);
    }

    pub fn online_changed(self, online: bool) {
        self.client().set_online(online);
    }

    pub fn stream_lost(self, url: &str, heard: Timestamp) {
        self.client().stream_lost(url, heard);
    }

    pub fn in_flight(self) -> (usize, usize) {
        self.client().in_flight()
    }

    pub fn restore_preference(self, index: usize) -> Result<(), SwitchError> {
        self.client().restore_preference(index)
    }

    pub fn clear_preference(self) {
        self.client().clear_preference();
    }

    pub fn require_node(self, index: usize) -> Result<(), SwitchError> {
        self.client().pin_node(index)
    }

    pub fn clear_requirement(self) {
        self.client().unpin();
    }

    pub fn follow_cluster(self, index: usize) -> Result<(), SwitchError> {
        self.client().follow_cluster(index)
    }

    pub fn resume_cluster(self, cluster: &str) {
        self.client().resume_cluster(cluster);
    }

    pub fn cluster(self) -> Option<Arc<str>> {
        self.client().cluster()
    }

    pub fn use_gateways(self, origins: &[String], nodes: &[NodeUrl]) {
        self.client().use_gateways(origins, nodes);
    }

    pub fn unreachable_gateways(self) -> Vec<String> {
        self.client().unreachable_gateways()
    }

    pub fn set_policy(self, policy: Policy) {
        self.client().set_policy(policy);
    }

    pub fn explain(self, target: Target) -> Vec<Candidate> {
        self.client().explain(target)
    }

    pub fn reset_node(self, index: usize) -> Result<(), SwitchError> {
        self.client().reset_node(index)
    }

    pub async fn probe_node(self, index: usize) -> Result<Option<Check>, SwitchError> {
        self.client().probe_node(index).await
    }

    pub fn preferred_url(self) -> Option<Arc<str>> {
        self.client().preferred_url()
    }

    pub fn find(self, url: &str) -> Option<(usize, NodeState, Timestamp)> {
        self.client().find(url)
    }

    pub fn index_of(self, node: NodeId) -> Option<usize> {
        self.client().index_of(node)
    }

    pub fn watch_while_hidden(self, watch: bool) {
        self.client().watch_while_hidden(watch);
    }

    pub fn begin_drill(self, index: usize, kind: DrillKind, length: Duration) -> Result<Drill, DrillError> {
        self.client().begin_drill(index, kind, length)
    }

    pub fn end_drill(self, url: &str) {
        self.client().end_drill(url);
    }

    pub fn last_drill(self, url: &str) -> Option<(Drill, DrillImpact)> {
        self.client().last_drill(url)
    }

    pub fn drills(self) -> Vec<Drill> {
        self.client().drills()
    }

    pub fn new_idempotency_key(self) -> Arc<str> {
        self.client().new_idempotency_key()
    }

    pub fn pending_writes(self) -> Vec<PendingWrite> {
        self.client().pending_writes()
    }

    pub fn unfinished_writes(self) -> Vec<PendingWrite> {
        self.client().unfinished_writes()
    }

    pub async fn resume_write(self, write: &PendingWrite) -> Result<(), ApiError> {
        self.client().resume_write(write).await
    }

    pub fn forget_write(self, key: &str) {
        self.client().discard_write(key);
    }
}
