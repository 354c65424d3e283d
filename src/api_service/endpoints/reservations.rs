//! Reservations: book, list, cancel.

use std::cmp::Ordering;
use std::sync::Arc;

use failover_client::RequestBuilder;
use failover_client::vcube::Body;
use serde::{Deserialize, Serialize, Serializer};

use super::listed::Listed;
use super::removal::{Removal, VERIFY_DELAYS};
use super::tickets::Terms;
use super::wire;
use crate::api_service::calls::{expect_no_html, send, send_ignoring_body};
use crate::api_service::{ApiError, ApiService, Call, Target, decode, lenient};
use crate::time::Moment;

/// The status of a reservation.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(from = "String")]
pub enum ReservationStatus {
    Committed,
    Pending,
    Rejected,
    Cancelled,
    /// A status that the contract does not define, as received.
    Other(String),
}

impl ReservationStatus {
    /// Maximum length of an unknown status in characters.
    const MAX_WORD_CHARS: usize = 40;

    /// Returns the name in the contract, or the unknown status as received.
    pub fn as_str(&self) -> &str {
        match self {
            Self::Committed => "COMMITTED",
            Self::Pending => "PENDING",
            Self::Rejected => "REJECTED",
            Self::Cancelled => "CANCELLED",
            Self::Other(word) => word,
        }
    }

    /// Returns whether the seat is booked. Older backends call this `CONFIRMED`.
    pub fn is_confirmed(&self) -> bool {
        match self {
            Self::Committed => true,
            Self::Other(word) => word.eq_ignore_ascii_case("CONFIRMED"),
            Self::Pending | Self::Rejected | Self::Cancelled => false,
        }
    }
}

impl From<String> for ReservationStatus {
    fn from(word: String) -> Self {
        let known = [Self::Committed, Self::Pending, Self::Rejected, Self::Cancelled];
        let word = word.trim();
        match known.into_iter().find(|status| status.as_str().eq_ignore_ascii_case(word)) {
            Some(status) => status,
            None => Self::Other(word.chars().take(Self::MAX_WORD_CHARS).collect()),
        }
    }
}

impl Serialize for ReservationStatus {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Reservation {
    pub id: String,
    pub user_id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
    pub status: ReservationStatus,
    /// `None` also for a time in an unknown format.
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub created_at: Option<Moment>,
    /// The name in the account of the user. Only the user, the provider of the vehicle and administrators receive it.
    pub passenger_name: Option<String>,
    /// The phone number in the account of the user.
    pub passenger_phone: Option<String>,
}

impl Reservation {
    /// Returns the name of the passenger, or the id of the account where the backend has no names.
    pub fn passenger(&self) -> &str {
        match self.passenger_name.as_deref().map(str::trim) {
            None | Some("") => &self.user_id,
            Some(name) => name,
        }
    }

    /// Orders reservations by their age. Those without a time come last.
    pub(crate) fn newer_first(&self, other: &Self) -> Ordering {
        other.created_at_ms().total_cmp(&self.created_at_ms()).then_with(|| other.id.cmp(&self.id))
    }

    fn created_at_ms(&self) -> f64 {
        self.created_at.map_or(0.0, |at| at.0)
    }

    /// Returns whether it is a reservation of this seat. Some backends number the seats of every vehicle from 1.
    pub fn is_of(&self, vehicle_id: &str, seat_id: &str) -> bool {
        self.vehicle_id == vehicle_id && self.seat_id == seat_id
    }

    /// Returns whether the reservation occupies its seat or may come to do so. This includes an unknown status,
    /// because a seat that may be taken must not be offered to another user.
    pub fn holds(&self) -> bool {
        !matches!(self.status, ReservationStatus::Rejected | ReservationStatus::Cancelled)
    }
}

/// Returns whether one of the `reservations` of a vehicle occupies the seat.
pub fn is_seat_held(reservations: &[Reservation], seat_id: &str) -> bool {
    reservations.iter().any(|reservation| reservation.seat_id == seat_id && reservation.holds())
}

/// The request to reserve a seat.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NewReservation {
    pub user_id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
}

#[derive(Serialize)]
struct BookingBody<'a> {
    #[serde(flatten)]
    reservation: &'a NewReservation,
    #[serde(skip_serializing_if = "Option::is_none")]
    expected: Option<Terms<'a>>,
}

pub(super) const RESERVATIONS: &str = "/reservations/";

pub(super) fn path_of_user(user_id: &str) -> String {
    format!("/reservations/byUser/{}", wire::path_part(user_id))
}

/// Decodes the reservation in the successful response to a booking.
fn reservation_in(body: &Body) -> Result<Reservation, ApiError> {
    let Some(json) = body.json() else { return Err(ApiError::OutcomeUnknown { node: None }) };

    match decode::from_value(json) {
        Ok(reservation) => Ok(reservation),
        // A body without an id is not a reservation, so its format does not matter.
        Err(_) if json.get("id").is_none() => Err(ApiError::OutcomeUnknown { node: None }),
        Err(error) => Err(ApiError::unreadable(RESERVATIONS, &error)),
    }
}

impl ApiService {
    /// Books a seat once, on the `expected` terms if there are any. Without a `key` there is a single attempt. If a
    /// successful response does not contain the reservation, it is looked up in the user's list. The request carries
    /// `key` whatever the nodes have reported since the page was loaded.
    pub(crate) async fn reserve_with_terms(
        self,
        reservation: NewReservation,
        expected: Option<Terms<'_>>,
        key: Option<&Arc<str>>,
    ) -> Result<Reservation, ApiError> {
        let mut request = self.client().post(RESERVATIONS).json(&BookingBody { reservation: &reservation, expected });
        if let Some(key) = key {
            request = request.idempotency_key(key);
        }

        let error_if_not_found = match send(expect_no_html(request)).await {
            Ok(response) => match reservation_in(&response.body) {
                Ok(booked) => return Ok(booked),
                Err(error) => error,
            },
            // The response was an HTML page, but the node may have applied the request nevertheless.
            Err(error @ ApiError::Decode { .. }) => error,
            Err(error) => return Err(error),
        };

        // Another node may be cut off, and a backend without log indexes would not say that it is behind.
        match self.find_booked_at(Target::Leader, &reservation).await {
            Ok(Some(booked)) => Ok(booked),
            Err(ApiError::Cancelled) => Err(ApiError::Cancelled),
            Ok(None) | Err(_) => Err(error_if_not_found),
        }
    }

    /// Finds the reservation that matches `wanted` in the user's list. It is requested several times, because the node that
    /// answers may be behind the one that has booked the seat.
    ///
    /// # Errors
    /// Returns an error if the last request for the list has failed, because the earlier ones may have come too soon. Returns
    /// [`ApiError::Cancelled`] when the user has signed out, because the result concerns nobody else.
    pub async fn find_booked(self, wanted: &NewReservation) -> Result<Option<Reservation>, ApiError> {
        self.find_booked_at(Target::AnyNode, wanted).await
    }

    async fn find_booked_at(self, target: Target, wanted: &NewReservation) -> Result<Option<Reservation>, ApiError> {
        let mut result = Ok(None);
        for delay in VERIFY_DELAYS {
            self.client().sleep(delay).await;

            let request = self.client().get(&path_of_user(&wanted.user_id)).target(target);
            match self.fetch_json_list::<Reservation>(request).await {
                Ok(listed) => {
                    let mut reservations = listed.entries.into_iter();
                    let booked =
                        reservations.find(|listed| listed.is_of(&wanted.vehicle_id, &wanted.seat_id) && listed.holds());
                    if booked.is_some() {
                        return Ok(booked);
                    }
                    result = Ok(None);
                }
                Err(ApiError::Cancelled) => return Err(ApiError::Cancelled),
                Err(error) if result.is_ok() => result = Err(error),
                Err(_) => {}
            }
        }
        result
    }

    pub fn reservations_of(self, user_id: &str) -> Call<Listed<Reservation>> {
        self.fetch_json_list(self.client().get(&path_of_user(user_id)))
    }

    /// Returns all reservations for the role ADMIN, and those for the caller's own vehicles for PROVIDER.
    pub fn reservations(self) -> Call<Listed<Reservation>> {
        self.fetch_json_list(self.client().get(RESERVATIONS))
    }

    fn delete_request(self, id: &str) -> RequestBuilder {
        self.client().delete(&format!("/reservations/{}", wire::path_part(id))).idempotent()
    }

    /// Returns the reservations of `user`, or all that the caller may see.
    fn visible_reservations(self, user: Option<&str>) -> Call<Listed<Reservation>> {
        match user {
            Some(user) => self.reservations_of(user),
            None => self.reservations(),
        }
    }

    /// Cancels a reservation and frees its seat. `user` selects the list that is used for verification; `None`
    /// selects all reservations that the caller may see. Returns [`Removal::GoneBefore`] when the reservation no
    /// longer occupied a seat. On a backend that cannot cancel, the reservation is deleted instead.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 404 or 405 and no code when the backend supports neither.
    pub async fn cancel_reservation(self, id: &str, user: Option<&str>) -> Result<Removal, ApiError> {
        let path = format!("/reservations/{}/cancel", wire::path_part(id));
        let result = send_ignoring_body(self.client().put(&path).idempotent()).await;
        let Err(error) = result else { return Ok(Removal::Done) };

        let is_held = async || {
            let reservations = self.visible_reservations(user).await.ok()?;
            reservations.has(|listed| listed.id == id && listed.holds())
        };

        let cancel_unsupported = match self.verify_failed_removal(error, &is_held).await {
            Err(error @ ApiError::Refused { status: 404 | 405, code: None, .. }) => error,
            result => return result,
        };

        // Some backends keep a deleted reservation in the list as cancelled, so only the seat counts.
        let result = send_ignoring_body(self.delete_request(id)).await;
        match self.verify_removal(result, &is_held).await {
            Ok(Removal::StillListed) => Err(cancel_unsupported),
            result => result,
        }
    }

    /// Deletes a reservation, which also frees its seat. `user` has the same meaning as for
    /// [`ApiService::cancel_reservation`].
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 404 or 405 and no code when the backend does not support deletion.
    pub async fn delete_reservation(self, id: &str, user: Option<&str>) -> Result<Removal, ApiError> {
        let result = send_ignoring_body(self.delete_request(id)).await;

        let is_listed = async || {
            let reservations = self.visible_reservations(user).await.ok()?;
            reservations.has(|listed| listed.id == id)
        };
        self.verify_removal(result, is_listed).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_status_is_known_in_any_case_and_an_unknown_word_is_kept_and_holds_the_seat() {
        let status = |word: &str| ReservationStatus::from(word.to_owned());
        assert_eq!(
            (status("COMMITTED"), status("cancelled")),
            (ReservationStatus::Committed, ReservationStatus::Cancelled)
        );
        assert_eq!(status("CONFIRMED").as_str(), "CONFIRMED");
        let confirmed = ["COMMITTED", "CONFIRMED", "PENDING", "COMPLETED"].map(|word| status(word).is_confirmed());
        assert_eq!(confirmed, [true, true, false, false]);
        assert_eq!(status(&"x".repeat(1_000)).as_str().len(), ReservationStatus::MAX_WORD_CHARS);
        assert!(reservation("COMPLETED").holds() && !reservation("Rejected").holds());
    }

    #[test]
    fn a_cancelled_or_rejected_reservation_holds_no_seat() {
        let held =
            ["CANCELLED", "REJECTED", "PENDING", "COMMITTED"].map(|word| is_seat_held(&[reservation(word)], "s"));
        assert_eq!(held, [false, false, true, true]);
        assert!(!is_seat_held(&[reservation("COMMITTED")], "another"));
    }

    fn reservation(status: &str) -> Reservation {
        Reservation {
            id: "r".into(),
            user_id: "u".into(),
            provider_id: "p".into(),
            vehicle_id: "v".into(),
            seat_id: "s".into(),
            status: status.to_owned().into(),
            created_at: None,
            passenger_name: None,
            passenger_phone: None,
        }
    }

    #[test]
    fn a_passenger_without_a_name_is_named_by_the_account() {
        for (name, expected) in [(Some(" Ana "), "Ana"), (Some(" "), "u"), (None, "u")] {
            let named = Reservation { passenger_name: name.map(str::to_owned), ..reservation("COMMITTED") };
            assert_eq!(named.passenger(), expected);
        }
    }
}
