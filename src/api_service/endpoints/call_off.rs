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
