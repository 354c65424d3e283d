//! Calling a departure off: its sale ends, and its seats are cancelled.

use serde_json::json;

use super::super::calls::submit;
use super::super::{ApiError, ApiService};
use super::fleet::vehicle_path;
use super::listed::Listed;
use super::removal::PAUSES;
use super::tickets::Ticket;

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
    /// Calls a departure off. A backend that ignores the reason only ends the sale: then the seats are cancelled one by one,
    /// and `progress` receives how many of how many. Calling this again finishes what an earlier call has left.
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
        submit(self.client().post(&path).json(&body).idempotent()).await?;
        let tickets = self.present_reservations(id).await?;
        let held: Vec<&Ticket> = tickets.iter().filter(|ticket| ticket.reservation.holds()).collect();
        for (done, ticket) in held.iter().enumerate() {
            progress(done, held.len());
            self.cancel_reservation(&ticket.reservation.id, None).await?;
        }
        let has_reason =
            |ticket: &Ticket| ticket.called_off.as_ref().is_some_and(|it| it.reason.as_deref() == Some(reason));
        Ok(match (held.is_empty(), tickets.iter().any(has_reason)) {
            (false, _) => CalledOff::WithoutReason,
            (true, true) => CalledOff::WithReason,
            (true, false) => CalledOff::WithoutPassengers,
        })
    }

    /// Returns all reservations of a vehicle, from a node that is not known to be behind.
    async fn present_reservations(self, vehicle_id: &str) -> Result<Vec<Ticket>, ApiError> {
        for pause in PAUSES {
            self.client().sleep(pause).await;
            match self.reservations_of_vehicle(vehicle_id).await? {
                // An entry that cannot be read may hold a seat.
                Listed { unreadable: Some(left_out), .. } => {
                    return Err(ApiError::unreadable("/reservations/", &left_out.first));
                }
                Listed { outdated: true, .. } => {}
                Listed { entries, .. } => return Ok(entries),
            }
        }
        Err(ApiError::OutcomeUnknown { node: None })
    }
}
