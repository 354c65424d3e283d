//! Statistics of the whole cluster, for administrators.

use futures_util::future::{join4, try_join_all};
use serde::Deserialize;

use super::auth::UserRole;
use super::fleet::{Provider, Vehicle};
use super::listed::Listed;
use super::reservations::Reservation;
use crate::api_service::calls::fetch_json;
use crate::api_service::{ApiError, ApiService, Call, lenient};

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct AdminStats {
    pub total_users: Option<u64>,
    pub total_providers: Option<u64>,
    pub total_reservations: Option<u64>,
    pub total_seats: Option<u64>,
    /// `None` also for a backend whose subtraction has arrived below zero.
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub available_seats: Option<u64>,
    /// In milliseconds.
    pub average_processing_time: Option<f64>,
    /// Whether the page has counted these figures from lists, because the server does not provide them.
    #[serde(skip)]
    pub counted: bool,
}

impl AdminStats {
    /// Derives the statistics from these lists; `None` stands for a list that the server does not provide. Returns
    /// `None` without any list.
    fn counted(
        users: Option<&[User]>,
        providers: Option<&[Provider]>,
        reservations: Option<&[Reservation]>,
        vehicles: Option<&[Vehicle]>,
    ) -> Option<Self> {
        let total_providers = match providers {
            Some(providers) => Some(providers.len() as u64),
            None => users.map(|users| count_with_role(users, UserRole::Provider)),
        };

        let held = reservations.map(|all| all.iter().filter(|reservation| reservation.holds()).count() as u64);
        let seats = vehicles.map(|all| all.iter().map(|vehicle| u64::from(vehicle.capacity)).sum::<u64>());

        let stats = Self {
            total_users: users.map(|users| count_with_role(users, UserRole::User)),
            total_providers,
            total_reservations: reservations.map(|all| all.len() as u64),
            total_seats: seats,
            available_seats: seats.zip(held).map(|(seats, held)| seats.saturating_sub(held)),
            average_processing_time: None,
            counted: true,
        };

        let is_empty = stats == Self { counted: true, ..Self::default() };
        if is_empty { None } else { Some(stats) }
    }
}

fn count_with_role(users: &[User], role: UserRole) -> u64 {
    users.iter().filter(|user| user.role.as_deref().and_then(UserRole::parse) == Some(role)).count() as u64
}

#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct TopProvider {
    pub provider_id: String,
    pub reservation_count: u64,
}

/// An account.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct User {
    pub id: Option<String>,
    pub email: Option<String>,
    pub name: Option<String>,
    pub role: Option<String>,
}

pub(super) const USERS: &str = "/api/admin/users";

/// Maximum number of providers whose vehicles are requested merely to count the seats.
const MAX_PROVIDERS_ASKED: usize = 50;

impl ApiService {
    pub fn users(self) -> Call<Listed<User>> {
        self.fetch_json_list(self.client().get(USERS))
    }

    /// Returns the server's statistics or, if it provides none, those derived from its lists.
    pub fn admin_stats(self) -> Call<AdminStats> {
        Box::pin(async move {
            match fetch_json(self.client().get("/api/admin/stats")).await {
                Err(error @ ApiError::Refused { status: 404 | 405, .. }) => self.counted_stats().await.ok_or(error),
                answer => answer,
            }
        })
    }

    async fn counted_stats(self) -> Option<AdminStats> {
        let requests = join4(self.users(), self.providers(), self.reservations(), self.reservation_metrics());
        let (users, providers, reservations, metrics) = requests.await;
        let users = users.ok().map(|list| list.entries);
        let providers = providers.ok().map(|list| list.entries);
        let reservations = reservations.ok().map(|list| list.entries);

        let vehicles = match &providers {
            Some(providers) if providers.len() <= MAX_PROVIDERS_ASKED => self.vehicles_of_all(providers).await,
            _ => None,
        };

        let counted =
            AdminStats::counted(users.as_deref(), providers.as_deref(), reservations.as_deref(), vehicles.as_deref())?;
        let average_processing_time = metrics.ok().and_then(|metrics| metrics.average_processing_time_ms);
        Some(AdminStats { average_processing_time, ..counted })
    }

    /// Returns the vehicles of all these providers; `None` if the list of one of them cannot be had.
    async fn vehicles_of_all(self, providers: &[Provider]) -> Option<Vec<Vehicle>> {
        let requests = providers.iter().map(|provider| self.vehicles_of(&provider.id));
        let lists = try_join_all(requests).await.ok()?;
        Some(lists.into_iter().flat_map(|list| list.entries).collect())
    }

    pub fn top_providers(self) -> Call<Listed<TopProvider>> {
        self.fetch_json_list(self.client().get("/api/admin/charts/top-providers"))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::decode::from_value;

    #[test]
    fn a_negative_number_of_free_seats_is_unknown_and_does_not_hide_the_other_figures() {
        let stats: AdminStats = serde_json::from_str(r#"{"totalSeats": 40, "availableSeats": -12}"#).unwrap();
        assert_eq!((stats.total_seats, stats.available_seats), (Some(40), None));
    }

    /// Regression test: a server without `/api/admin/stats` caused an error.
    #[test]
    fn figures_that_a_server_does_not_have_are_counted_from_the_lists_that_it_has() {
        let users: Vec<User> =
            from_value(&json!([{ "role": "USER" }, { "role": "user" }, { "role": "ADMIN" }, {}])).unwrap_or_default();
        let reservation = |id: &str, status: &str| json!({ "id": id, "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": id, "status": status });
        let reservations: Vec<Reservation> =
            from_value(&json!([reservation("1", "CONFIRMED"), reservation("2", "CANCELLED")])).unwrap_or_default();
        let vehicles: Vec<Vehicle> =
            from_value(&json!([{ "id": "v", "providerId": "p", "capacity": 12 }])).unwrap_or_default();
        let all = AdminStats::counted(Some(&users), None, Some(&reservations), Some(&vehicles));
        let expected = AdminStats {
            total_users: Some(2),
            total_providers: Some(0),
            total_reservations: Some(2),
            total_seats: Some(12),
            available_seats: Some(11),
            average_processing_time: None,
            counted: true,
        };
        assert_eq!(all, Some(expected));
        let some = AdminStats::counted(None, None, None, Some(&vehicles));
        assert_eq!(some.map(|stats| (stats.total_seats, stats.available_seats)), Some((Some(12), None)));
        assert_eq!(AdminStats::counted(None, None, None, None), None, "without any list there are no statistics");
    }
}
