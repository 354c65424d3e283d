//! What an answer to a booking means, and the combined outcome for several seats. Pure.

use super::order::Request;
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::{Reservation, ReservationStatus};
use crate::booking::trips::BookedSeat;

/// The error codes with which a node refuses a booking.
const SEAT_TAKEN: &str = "seat_taken";
const NOT_PUBLISHED: &str = "not_published";
const DEPARTED: &str = "departed";
const TERMS_CHANGED: &str = "terms_changed";

/// Why a seat is not booked.
#[derive(Clone, Debug, PartialEq)]
pub enum NotBooked {
    /// Another traveller has the seat.
    Taken,
    /// The provider has withdrawn the departure.
    Withdrawn,
    /// The vehicle has left.
    Departed,
    /// The request got no clear answer, and the seat is free.
    NoResponse,
    /// The price, the time or a place is no longer the one that the traveller saw.
    TermsChanged,
    /// The order was stopped: by the traveller, by the end of the session, or by its age.
    Stopped,
    /// The seat was booked, and has been cancelled since.
    CancelledSince,
    Other(ApiError),
}

impl From<ApiError> for NotBooked {
    fn from(error: ApiError) -> Self {
        match &error {
            ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } | ApiError::Cancelled => Self::NoResponse,
            ApiError::Refused { code: Some(code), .. } => match code.as_str() {
                SEAT_TAKEN => Self::Taken,
                NOT_PUBLISHED => Self::Withdrawn,
                DEPARTED => Self::Departed,
                TERMS_CHANGED => Self::TermsChanged,
                _ => Self::Other(error),
            },
            _ => Self::Other(error),
        }
    }
}

impl NotBooked {
    /// Returns whether it explains less than the fact that another traveller has the seat.
    pub const fn is_vague(&self) -> bool {
        matches!(self, Self::NoResponse | Self::Other(_))
    }

    /// Returns whether a request that arrives late would be refused too.
    const fn is_final(&self) -> bool {
        matches!(self, Self::Taken | Self::Withdrawn | Self::Departed)
    }
}

/// What to do after a request for a seat has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The outcome is known.
    Report,
    /// The list of reservations and that of the seats decide.
    LookUp,
    /// Nothing was applied, or the nodes recognise a repeated request.
    Repeat,
}

/// How often a request is repeated that the nodes fail to process.
const MAX_SERVER_ERRORS: u32 = 3;

impl Step {
    /// Returns the step after `error`. `is_keyed` says whether the nodes recognise a repeated request, and `failures` how
    /// often this one was repeated.
    pub fn after(error: &ApiError, is_keyed: bool, failures: u32) -> Self {
        match error {
            ApiError::Refused { code: Some(code), .. }
                if [NOT_PUBLISHED, DEPARTED, TERMS_CHANGED].contains(&code.as_str()) =>
            {
                Self::Report
            }
            // The seat may be the traveller's own, or the refusal in the backend's own words.
            ApiError::Refused { .. } | ApiError::Withheld | ApiError::Decode { .. } => Self::LookUp,
            ApiError::Unreachable { .. } | ApiError::NoLeader | ApiError::Throttled { .. } => Self::Repeat,
            ApiError::Server { .. } if is_keyed && failures < MAX_SERVER_ERRORS => Self::Repeat,
            ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } if is_keyed => Self::Repeat,
            ApiError::Server { .. } | ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } => Self::LookUp,
            ApiError::Unauthorized { .. }
            | ApiError::Cancelled
            | ApiError::Unsendable { .. }
            | ApiError::RequiredNode { .. }
            | ApiError::NoNodes => Self::Report,
        }
    }
}

/// The combined outcome for the seats of one departure.
#[derive(Debug, Default, PartialEq)]
pub struct Outcome {
    /// The route.
    pub departure: String,
    pub vehicle_id: String,
    /// The departure as the traveller saw it.
    pub seen: Option<Vehicle>,
    pub is_keyed: bool,
    pub is_stopped: bool,
    pub booked: Vec<BookedSeat>,
    /// Seats that were requested, but are not booked until the provider has confirmed them.
    pub requested: Vec<BookedSeat>,
    /// Labels of the seats whose reservation was recorded as rejected.
    pub rejected: Vec<String>,
    /// Labels of the seats that are not booked, by reason.
    pub failed: Vec<(NotBooked, Vec<String>)>,
    /// Labels of those failed seats for which a request has left that may still arrive.
    pub in_transit: Vec<String>,
    /// The ids of the seats that are known to be taken, by the traveller or by others.
    pub taken: Vec<String>,
}

impl Outcome {
    /// Combines the `results`, one for each seat of `request`.
    pub fn of(request: &Request, results: Vec<Result<Reservation, NotBooked>>) -> Self {
        let Request { departure, seen, is_keyed, is_stopped, seats, .. } = request.clone();
        let vehicle_id = seats.first().map(|seat| seat.wanted.vehicle_id.clone()).unwrap_or_default();
        let mut outcome = Self { departure, vehicle_id, seen, is_keyed, is_stopped, ..Self::default() };
        for (seat, result) in seats.into_iter().zip(results) {
            let label = seat.label;
            match &result {
                Ok(_) | Err(NotBooked::Taken) => outcome.taken.push(seat.wanted.seat_id),
                Err(why) if seat.was_sent && !why.is_final() => outcome.in_transit.push(label.clone()),
                Err(_) => {}
            }
            match result {
                Ok(made) if !made.holds() => outcome.rejected.push(label),
                Ok(reservation) if reservation.status == ReservationStatus::Pending => {
                    outcome.requested.push(BookedSeat { reservation, label });
                }
                Ok(reservation) => outcome.booked.push(BookedSeat { reservation, label }),
                Err(why) => match outcome.failed.iter_mut().find(|(known, _)| *known == why) {
                    Some((_, labels)) => labels.push(label),
                    None => outcome.failed.push((why, vec![label])),
                },
            }
        }
        outcome
    }

    /// Returns the seats that are booked or requested.
    pub fn held(&self) -> Vec<BookedSeat> {
        self.booked.iter().chain(&self.requested).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::order::RequestedSeat;
    use super::*;
    use crate::api_service::endpoints::reservations::NewReservation;
    use crate::api_service::failover::Duration;

    fn refused(status: u16, code: Option<&str>) -> ApiError {
        ApiError::Refused { status, code: code.map(str::to_owned), message: Some("Place déjà prise".to_owned()) }
    }

    #[test]
    fn a_booking_is_repeated_only_where_it_cannot_be_applied_twice() {
        let unknown = ApiError::OutcomeUnknown { node: None };
        let late = ApiError::TimedOut { waited: Duration::ZERO };
        for error in [&unknown, &late, &ApiError::Server { status: 500 }] {
            assert_eq!(Step::after(error, true, 0), Step::Repeat, "{error}");
            assert_eq!(Step::after(error, false, 0), Step::LookUp, "{error}");
        }
        for is_keyed in [true, false] {
            for error in [ApiError::Unreachable { tried: 1 }, ApiError::NoLeader, ApiError::Throttled { wait: None }] {
                assert_eq!(Step::after(&error, is_keyed, 100), Step::Repeat, "{error}");
            }
        }
        assert_eq!(Step::after(&ApiError::Server { status: 500 }, true, MAX_SERVER_ERRORS), Step::LookUp);
    }

    #[test]
    fn a_refusal_in_unknown_words_is_looked_up_and_a_clear_one_is_reported() {
        for error in [refused(409, Some(SEAT_TAKEN)), refused(409, None), refused(400, None), ApiError::Withheld] {
            assert_eq!(Step::after(&error, true, 0), Step::LookUp, "{error}");
        }
        for code in [NOT_PUBLISHED, DEPARTED, TERMS_CHANGED] {
            assert_eq!(Step::after(&refused(409, Some(code)), true, 0), Step::Report);
        }
        assert_eq!(Step::after(&ApiError::Unauthorized { message: None }, true, 0), Step::Report);
    }

    #[test]
    fn each_seat_has_its_own_outcome_and_a_reason_that_several_share_is_said_once() {
        let wanted = |label: &str| {
            let id = |text: &str| text.to_owned();
            let reservation =
                NewReservation { user_id: id("u"), provider_id: id("p"), vehicle_id: id("v"), seat_id: id(label) };
            RequestedSeat { wanted: reservation, label: id(label), key: id(label), was_sent: label == "1D" }
        };
        let made = |status: &str| {
            let body = serde_json::json!({
                "id": "r", "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": "s", "status": status
            });
            Ok(serde_json::from_value(body).unwrap())
        };
        let results = [
            ("1A", made("COMMITTED")),
            ("1B", Err(NotBooked::Taken)),
            ("1C", Err(NotBooked::Other(ApiError::NoNodes))),
            ("1D", Err(NotBooked::Stopped)),
            ("2A", made("PENDING")),
            ("2B", Err(NotBooked::Taken)),
            ("2C", made("REJECTED")),
            ("2D", Err(refused(409, Some(NOT_PUBLISHED)).into())),
        ];
        let (seats, results) = results.into_iter().map(|(label, result)| (wanted(label), result)).unzip();
        let request =
            Request { departure: String::new(), seen: None, is_keyed: true, placed_ms: 0.0, is_stopped: true, seats };
        let outcome = Outcome::of(&request, results);
        let labels = |seats: &[BookedSeat]| seats.iter().map(|seat| seat.label.clone()).collect::<Vec<_>>();
        assert_eq!((labels(&outcome.booked), labels(&outcome.requested)), (vec!["1A".into()], vec!["2A".into()]));
        assert_eq!(outcome.rejected, ["2C"]);
        let failed: Vec<String> = outcome.failed.iter().map(|(_, labels)| labels.join(" ")).collect();
        assert_eq!(failed, ["1B 2B", "1C", "1D", "2D"]);
        assert_eq!(outcome.failed[3].0, NotBooked::Withdrawn);
        assert_eq!(outcome.in_transit, ["1D"]);
    }
}
