//! Calling a departure off: its sale ends, and its seats are cancelled.

use serde_json::json;

use super::fleet::vehicle_path;
use super::listed::Listed;
use super::removal::VERIFY_DELAYS;
use super::tickets::Ticket;
use crate::api_service::calls::send_ignoring_body;
use crate::api_service::{ApiError, ApiService};

/// The maximum length of a reason in the contract.
pub(crate) const MAX_REASON_CHARS: usize = 200;

/// What the passengers of a departure that was called off can know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CalledOff {
    /// Their reservations have the reason.
    WithReason,
    /// The backend has ignored the reason.
    WithoutReason,
    /// No seat had to be cancelled.
    WithoutPassengers,
}

impl ApiService {
    /// Calls a departure off. A backend that ignores the reason only ends the sale: then the seats are cancelled one by
    /// one, and `progress` receives how many of how many. Calling this again finishes what an earlier call has left.
    ///
    /// # Errors
    /// Returns the error of the first step that fails. The sale may have ended, and seats may remain booked.
    pub(crate) async fn call_off(
        self,
        id: &str,
        reason: &str,
        progress: impl Fn(usize, usize),
    ) -> Result<CalledOff, ApiError> {
        let body = json!({ "callOff": { "reason": reason } });
        let path = vehicle_path(id, "/unpublish");
        send_ignoring_body(self.client().post(&path).json(&body).idempotent()).await?;

        let tickets = self.up_to_date_reservations(id).await?;
        let held: Vec<&Ticket> = tickets.iter().filter(|ticket| ticket.reservation.holds()).collect();
        for (done, ticket) in held.iter().enumerate() {
            progress(done, held.len());
            self.cancel_reservation(&ticket.reservation.id, None).await?;
        }

        if !held.is_empty() {
            return Ok(CalledOff::WithoutReason);
        }

        let mut call_offs = tickets.iter().filter_map(|ticket| ticket.called_off.as_ref());
        let has_reason = call_offs.any(|call_off| call_off.reason.as_deref() == Some(reason));
        Ok(if has_reason { CalledOff::WithReason } else { CalledOff::WithoutPassengers })
    }

    /// Returns all reservations of a vehicle, from a node that is not known to be behind.
    async fn up_to_date_reservations(self, vehicle_id: &str) -> Result<Vec<Ticket>, ApiError> {
        for delay in VERIFY_DELAYS {
            self.client().sleep(delay).await;
            match self.reservations_of_vehicle(vehicle_id).await? {
                // An entry that cannot be read may hold a seat.
                Listed { unreadable: Some(unreadable), .. } => {
                    return Err(ApiError::unreadable("/reservations/", &unreadable.first));
                }
                Listed { outdated: true, .. } => {}
                Listed { entries, .. } => return Ok(entries),
            }
        }
        Err(ApiError::OutcomeUnknown { node: None })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Reaction, Stage, in_turn, json, json_with};

    fn tickets(tickets: &[(&str, &str, Option<&str>)]) -> String {
        let ticket = |(id, status, reason): &(&str, &str, Option<&str>)| {
            json!({ "id": id, "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": id, "status": status,
                "calledOff": reason.map(|reason| json!({ "reason": reason })) })
        };
        tickets.iter().map(ticket).collect::<serde_json::Value>().to_string()
    }

    fn call_off(answers: impl Into<Vec<Reaction>>) -> (Result<CalledOff, ApiError>, Stage) {
        let mut stage = Stage::of([in_turn(answers)]);
        (stage.run(stage.api.call_off("v", "Snow", |_, _| {})), stage)
    }

    #[test]
    fn passengers_are_told_the_reason_only_if_the_node_has_stored_this_one() {
        for (listed, expected) in [
            (tickets(&[("1", "CANCELLED", None), ("2", "CANCELLED", Some("Snow"))]), CalledOff::WithReason),
            (tickets(&[("1", "CANCELLED", Some("Strike"))]), CalledOff::WithoutPassengers),
            (tickets(&[]), CalledOff::WithoutPassengers),
        ] {
            let (outcome, stage) = call_off([json(200, "{}"), json(200, &listed)]);

            assert_eq!(outcome, Ok(expected), "{listed}");
            assert_eq!(stage.requests()[0].body(), Some(&br#"{"callOff":{"reason":"Snow"}}"#[..]));
            assert_eq!(
                stage.take_calls(),
                ["POST /api/integrated/vehicles/v/unpublish", "GET /reservations/?vehicleId=v"]
            );
        }
    }

    #[test]
    fn the_seats_that_an_older_node_leaves_booked_are_cancelled_one_by_one() {
        let listed = tickets(&[("1", "COMMITTED", None), ("2", "CANCELLED", None), ("3", "PENDING", None)]);
        let mut stage = Stage::of([in_turn([json(200, "{}"), json(200, &listed), json(200, "{}")])]);
        let (report, progress) = std::sync::mpsc::channel();

        let outcome = stage.run(stage.api.call_off("v", "Snow", move |done, all| report.send((done, all)).unwrap()));
        assert_eq!(outcome, Ok(CalledOff::WithoutReason));
        assert_eq!(progress.try_iter().collect::<Vec<_>>(), [(0, 2), (1, 2)]);
        assert_eq!(stage.take_calls()[2..], ["PUT /reservations/1/cancel", "PUT /reservations/3/cancel"]);
    }

    #[test]
    fn a_list_that_lags_is_read_again_and_proves_nothing() {
        let at = |index, body: &str| json_with(200, body, "X-Raft-Index", index);
        let told = tickets(&[("1", "CANCELLED", Some("Snow"))]);

        assert_eq!(call_off([at(9, "{}"), at(8, "[]"), at(9, &told)]).0, Ok(CalledOff::WithReason));
        assert_eq!(call_off([at(9, "{}"), at(8, "[]")]).0, Err(ApiError::OutcomeUnknown { node: None }));
    }

    #[test]
    fn a_passenger_who_may_be_left_with_a_seat_makes_the_call_off_fail() {
        let (done, held) = (json(200, "{}"), json(200, &tickets(&[("1", "COMMITTED", None)])));

        assert!(matches!(call_off([done.clone(), json(200, "[{}]")]).0, Err(ApiError::Decode { .. })));
        assert!(matches!(call_off([done, held, json(409, "{}")]).0, Err(ApiError::Refused { status: 409, .. })));
    }
}
