//! Cancels seats of a trip, and removes reservations from the list that hold no seat.

use futures_util::future::join_all;
use leptos::prelude::*;

use super::{BookedSeat, MyTrips, Trip};
use crate::api_service::endpoints::removal::Removal;
use crate::api_service::{ApiError, ApiService};
use crate::components::dialog::Dialog;
use crate::config::SiteTexts;
use crate::data::Failure;
use crate::i18n::booking::booking;
use crate::i18n::config::site_text;
use crate::i18n::errors::error_text;
use crate::i18n::ticket::ticket;
use crate::i18n::times;
use crate::i18n::trips::trips;
use crate::session::Session;
use crate::store::notice::NoticeStore;

/// The seats that a traveller wants to cancel.
#[derive(Clone, PartialEq)]
pub struct Asked {
    pub seats: Vec<BookedSeat>,
    /// The route.
    pub trip: String,
    pub reference: String,
}

/// Returns a text such as "1A, 2B".
pub fn labels<'a>(seats: impl IntoIterator<Item = &'a BookedSeat>) -> String {
    seats.into_iter().map(|seat| seat.label.as_str()).collect::<Vec<_>>().join(", ")
}

impl MyTrips {
    /// Asks for a confirmation before these seats are cancelled.
    pub fn ask_to_cancel(self, trip: &Trip, seats: Vec<BookedSeat>) {
        self.asked.set(Some(Asked { seats, trip: trip.name(), reference: trip.reference() }));
    }

    /// Renders the confirmation.
    pub fn cancel_dialog(self) -> impl IntoView {
        let asked = self.asked;
        let open = Memo::new(move |_| asked.with(Option::is_some));
        let title = Memo::new(move |_| {
            let words =
                |asked: &Asked| booking().cancel_title.of(asked.seats.len()).fill([&labels(&asked.seats), &asked.trip]);
            asked.with(|asked| asked.as_ref().map_or_else(String::new, words))
        });
        let accept = move |()| {
            if let Some(wanted) = asked.get_untracked() {
                asked.set(None);
                self.cancel(wanted);
            }
        };
        let leaves_at = Memo::new(move |_| {
            let reference = asked.with(|asked| Some(asked.as_ref()?.reference.clone()))?;
            self.all.value().with(|all| all.iter().flatten().find(|trip| trip.reference() == reference)?.leaves_at())
        });
        let effect = move || match leaves_at.get() {
            Some(at) if at < self.now.get() => ticket().cancel_late,
            _ => booking().cancel_effect,
        };
        let site = use_context::<SiteTexts>().unwrap_or_default();
        view! {
            <Dialog
                open=open
                title=title
                on_cancel=Callback::new(move |()| asked.set(None))
                on_accept=Callback::new(accept)
                no=Signal::derive(|| booking().cancel_no.to_owned())
                yes=Signal::derive(|| booking().cancel_yes.to_owned())
            >
                <p data-testid="cancel-effect">
                    {move || leaves_at.get().map(|at| ticket().departure_of.fill([&times::departure(at)]))} " " {effect}
                </p>
                <p class="muted">{move || site_text(site.terms.as_ref())}</p>
            </Dialog>
        }
    }

    fn cancel(self, wanted: Asked) {
        let Asked { seats, trip, reference } = wanted;
        let is_free = |seat: &BookedSeat| !untrack(|| self.writes.is_pending(&seat.reservation.id));
        let seats: Vec<BookedSeat> = seats.into_iter().filter(is_free).collect();
        let ids = seats.iter().map(|seat| seat.reservation.id.clone()).collect();
        let cancel = async move {
            let given_up = cancel_seats(self.api, self.session, self.notices, &seats, &trip).await;
            self.update_seen(|seen| seen.give_up(&reference, &given_up));
        };
        self.writes.track_all(ids, Box::pin(cancel));
    }

    /// Removes a reservation from the list that holds no seat.
    pub fn remove(self, seat: &BookedSeat, trip: &str) {
        let (id, label, trip) = (seat.reservation.id.clone(), seat.label.clone(), trip.to_owned());
        let call = async move { self.api.delete_reservation(&id, self.session.user_id().as_deref()).await };
        self.writes.run(&seat.reservation.id, call, move |result| match result {
            Ok(Removal::StillListed) => self.notices.error(booking().still_listed.fill([&label, &trip])),
            // It is also a success if the reservation was already gone.
            Ok(Removal::Done | Removal::GoneBefore) => self.notices.success(booking().removed.fill([&label, &trip])),
            Err(Failure::Unsupported(_)) => self.notices.error(booking().cannot_remove),
            Err(failure) => self.notices.error(error_text(failure.error())),
        });
    }
}

/// Cancels these seats of a trip, and reports the result in one sentence for each outcome. Returns the labels of those that
/// are cancelled now.
pub async fn cancel_seats(
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    seats: &[BookedSeat],
    trip: &str,
) -> Vec<String> {
    let user = session.user_id();
    let asked = seats.iter().map(async |seat| {
        let result = session.checked(api.cancel_reservation(&seat.reservation.id, user.as_deref()).await);
        (seat, result)
    });
    let results = join_all(asked).await;
    let with = |is_it: &dyn Fn(&Result<Removal, ApiError>) -> bool| {
        let found = results.iter().filter(|(_, result)| is_it(result));
        found.map(|(seat, _)| *seat).collect::<Vec<_>>()
    };
    let gone_before = with(&|result| matches!(result, Ok(Removal::GoneBefore)));
    let done = with(&|result| matches!(result, Ok(Removal::Done | Removal::StillListed)));
    for (seats, words) in [(&done, booking().cancelled), (&gone_before, booking().cancelled_before)] {
        if !seats.is_empty() {
            notices.success(words.of(seats.len()).fill([&labels(seats.iter().copied()), trip]));
        }
    }
    let mut errors: Vec<&ApiError> = results.iter().filter_map(|(_, result)| result.as_ref().err()).collect();
    errors.dedup();
    for error in errors {
        let failed = with(&|result| result.as_ref().err() == Some(error));
        if let Some(words) = failure(error, &labels(failed), trip) {
            notices.error(words);
        }
    }
    done.iter().chain(&gone_before).map(|seat| seat.label.clone()).collect()
}

/// Returns why seats could not be cancelled; `None` if the session has ended, which the login page reports.
fn failure(error: &ApiError, seats: &str, trip: &str) -> Option<String> {
    Some(match Failure::of(error.clone())? {
        Failure::Unsupported(_) => booking().cannot_cancel.to_owned(),
        // A seat that is still listed says the same in both cases.
        Failure::Unknown(_) | Failure::Rejected(ApiError::Unreachable { .. }) => {
            trips().not_cancelled.fill([seats, trip])
        }
        Failure::Rejected(error) => error_text(&error),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cancellation_without_a_clear_answer_names_its_seats_and_a_refused_one_its_reason() {
        let said = |error: &ApiError| failure(error, "1A", "Alma → Amos");
        for error in [ApiError::OutcomeUnknown { node: None }, ApiError::Unreachable { tried: 3 }] {
            assert!(said(&error).unwrap().contains("sans réponse claire (place 1A, Alma → Amos)"), "{error}");
        }

        let refused = ApiError::Refused { status: 403, code: Some("forbidden".into()), message: None };
        assert_eq!(said(&refused), Some(error_text(&refused)));
        assert_eq!(said(&ApiError::Unauthorized { message: None }), None);
    }
}
