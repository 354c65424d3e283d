//! Statistics and lists for administrators.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::routing::get;
use serde::Serialize;
use tokio::task::JoinSet;

use super::extract::Admin;
use super::{App, Node, Routes};
use crate::clock;
use crate::meters::{Timings, mean_points};
use crate::store::entry::Account;
use crate::store::temporary::Password;
use crate::wire::{AdminStats, Point, Role, TopProvider, UserRow};

/// A node that does not answer within this time is left out.
const PEER_LIMIT: Duration = Duration::from_millis(300);

pub fn routes() -> Routes {
    vec![
        ("/api/admin/stats", get(stats)),
        ("/api/admin/users", get(users)),
        ("/api/admin/charts/reservations-per-second", get(reservations_per_second)),
        ("/api/admin/charts/processing-time", get(processing_time)),
        ("/api/admin/charts/raft-consensus", get(raft_consensus)),
        ("/api/admin/charts/reservations-by-hour", get(reservations_by_hour)),
        ("/api/admin/charts/top-providers", get(top_providers)),
    ]
}

/// Collects the measurements of all reachable nodes, because writes are timed by the node that is the leader at that
/// time.
pub(super) async fn cluster_timings(app: &Node) -> Timings {
    let mut asked = JoinSet::new();
    for peer in app.peers.others() {
        let peers = app.peers.clone();
        asked.spawn(async move { peers.get::<Timings>(peer, "/raft/timings", PEER_LIMIT).await });
    }
    let mut timings = app.meters.timings();
    while let Some(answer) = asked.join_next().await {
        match answer {
            Ok(Ok(others)) => timings.merge(others),
            Ok(Err(error)) => tracing::debug!(%error, "a peer did not return its timings"),
            Err(error) => tracing::warn!(%error, "asking a peer failed"),
        }
    }
    timings
}

async fn stats(State(app): State<App>, _: Admin) -> Json<AdminStats> {
    let average_processing_time = cluster_timings(&app).await.handled.mean();
    Json(app.state.read(|state| {
        let of_role = |role| state.accounts.values().filter(|account| account.role == role).count() as u64;
        let seats = || state.vehicles.values().flat_map(|record| &record.seats);
        AdminStats {
            total_users: of_role(Role::User),
            total_providers: of_role(Role::Provider),
            total_reservations: state.reservations.len() as u64,
            total_seats: seats().count() as u64,
            available_seats: seats().filter(|seat| seat.reservation.is_none()).count() as u64,
            average_processing_time,
        }
    }))
}

/// An account in the list. The field that it adds tells a page that this backend has temporary passwords.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Holder {
    #[serde(flatten)]
    user: UserRow,
    has_temporary_password: bool,
}

async fn users(State(app): State<App>, _: Admin) -> Json<Vec<Holder>> {
    Json(app.state.read(|state| {
        let row = |account: &Account| {
            let Account { id, email, name, role, .. } = account.clone();
            let has_temporary_password = state.password_of(&id, clock::now_ms()) != Password::Own;
            Holder { user: UserRow { id, email, name, role }, has_temporary_password }
        };
        state.accounts.values().map(row).collect()
    }))
}

async fn reservations_per_second(State(app): State<App>, _: Admin) -> Json<Vec<Point>> {
    Json(app.meters.charts().reservations.into())
}

async fn processing_time(State(app): State<App>, _: Admin) -> Json<Vec<Point>> {
    Json(mean_points(&cluster_timings(&app).await.processing))
}

async fn raft_consensus(State(app): State<App>, _: Admin) -> Json<Vec<Point>> {
    Json(mean_points(&cluster_timings(&app).await.consensus))
}

/// Returns the number of reservations made in each hour of the day (UTC).
async fn reservations_by_hour(State(app): State<App>, _: Admin) -> Json<BTreeMap<u64, u64>> {
    Json(app.state.read(|state| {
        let mut hours: BTreeMap<u64, u64> = (0..24).map(|hour| (hour, 0)).collect();
        for record in state.reservations.values() {
            *hours.entry(clock::hour_of_day(record.created_ms)).or_default() += 1;
        }
        hours
    }))
}

/// Returns the ten providers with the most reservations, in descending order.
async fn top_providers(State(app): State<App>, _: Admin) -> Json<Vec<TopProvider>> {
    Json(app.state.read(|state| {
        let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
        for record in state.reservations.values() {
            *counts.entry(&record.provider_id).or_default() += 1;
        }
        let mut top: Vec<_> = counts
            .into_iter()
            .map(|(provider, count)| TopProvider { provider_id: provider.to_owned(), reservation_count: count })
            .collect();
        top.sort_by(|a, b| b.reservation_count.cmp(&a.reservation_count).then(a.provider_id.cmp(&b.provider_id)));
        top.truncate(10);
        top
    }))
}
