//! Texts about searching, booking and cancelling seats.

use super::template::{Counted, Template, t};
use super::texts;
use crate::api_service::endpoints::reservations::ReservationStatus;

texts! {
    /// Returns the texts about searching, booking and cancelling seats.
    pub fn booking() -> BookingText {
        title = "Réserver une place", "Book a seat";
        vehicles = "Départs", "Departures";
        no_vehicles =
            "Aucun départ disponible pour l’instant. La liste se met à jour automatiquement.",
            "No departures available right now. The list updates automatically.";
        /// Value: the name of the time zone.
        times_in: Template<1> = t("Horaires\u{a0}: {0}"), t("Times: {0}");
        per_seat = "par place", "per seat";
        /// Value: the number of departures of a day.
        departures: Counted<1> =
            Counted { one: t("{0} départ"), many: t("{0} départs") },
            Counted { one: t("{0} departure"), many: t("{0} departures") };
        /// Values: a day and its number of departures.
        departures_on: Counted<2> =
            Counted { one: t("{0}\u{a0}: {1} départ"), many: t("{0}\u{a0}: {1} départs") },
            Counted { one: t("{0}: {1} departure"), many: t("{0}: {1} departures") };
        free_seats: fn(usize) -> String =
            |free| match free {
                0 => "complet".to_owned(),
                1 => "1 place restante".to_owned(),
                2..=10 => format!("{free} places restantes"),
                _ => format!("{free} places"),
            },
            |free| match free {
                0 => "full".to_owned(),
                1 => "1 seat left".to_owned(),
                2..=10 => format!("{free} seats left"),
                _ => format!("{free} seats"),
            };

        search = "Rechercher un départ", "Search departures";
        search_from = "De", "From";
        search_to = "À", "To";
        search_day = "Jour", "Day";
        search_button = "Rechercher", "Search";
        anywhere = "partout", "anywhere";
        none_found = "Aucun départ ne correspond. Élargissez la recherche.", "No departures match. Try a broader search.";
        none_on_day: Template<1> = t("Aucun départ le {0}."), t("No departures on {0}.");
        sort = "Trier par", "Sort by";
        sort_time = "heure", "time";
        sort_price = "prix", "price";
        sort_free = "places libres", "free seats";

        seats = "Places", "Seats";
        to_departures = "Retour aux départs", "Back to the departures";
        has_left: Template<1> = t("Parti le {0}."), t("Left on {0}.");
        no_seats = "Ce véhicule n’a pas de place.", "This vehicle has no seats.";
        withdrawn =
            "Ce départ n’est plus proposé. Choisissez-en un autre.",
            "This departure is no longer offered. Choose another one.";
        free_of: fn(free: usize, total: usize) -> String =
            |free, total| match free {
                0 => format!("complet ({total} places)"),
                1 => format!("1 place libre sur {total}"),
                _ => format!("{free} places libres sur {total}"),
            },
            |free, total| match free {
                0 => format!("full ({total} seats)"),
                1 => format!("1 of {total} seats free"),
                _ => format!("{free} of {total} seats free"),
            };
        /// The end of the vehicle where the driver sits.
        front = "avant", "front";
        seat: Template<1> = t("place {0}"), t("seat {0}");
        taken = "prise", "taken";
        mine = "la vôtre", "yours";
        free = "libre", "free";
        chosen = "choisie", "chosen";

        /// Values: the day and the time of departure.
        day_and_time: Template<2> = t("{0}, {1}"), t("{0}, {1}");
        seats_in_all: fn(usize) -> String =
            |count| if count == 1 { "1 place".to_owned() } else { format!("{count} places") },
            |count| if count == 1 { "1 seat".to_owned() } else { format!("{count} seats") };
        reserve = "Réserver", "Book";
        /// Value: the labels of the seats.
        reserve_seats: Counted<1> =
            Counted { one: t("Réserver la place {0}"), many: t("Réserver les places {0}") },
            Counted { one: t("Book seat {0}"), many: t("Book seats {0}") };
        reserving = "Réservation en cours…", "Booking…";
        choose_seat_first =
            "Choisissez d’abord une ou plusieurs places libres.",
            "Choose one or more free seats first.";
        waits_offline =
            "Vous êtes hors ligne. Nous terminons votre réservation dès votre retour.",
            "You are offline. We finish your booking as soon as you are back.";
        waits =
            "Le service ne répond pas pour l’instant. Nous terminons votre réservation dès qu’il répond.",
            "The service does not respond right now. We finish your booking as soon as it does.";
        stop_waiting = "Ne plus réserver", "Stop booking";

        /// Values: the seats and the departure.
        booked: Counted<2> =
            Counted {
                one: t("La place {0} est réservée\u{a0}: {1}."),
                many: t("Les places {0} sont réservées\u{a0}: {1}."),
            },
            Counted { one: t("Seat {0} is booked: {1}."), many: t("Seats {0} are booked: {1}.") };
        /// For reservations that still have to be confirmed. Values: the seats and the departure.
        requested: Counted<2> =
            Counted {
                one: t("La place {0} est demandée\u{a0}: {1}. La réservation n’est pas encore confirmée."),
                many: t("Les places {0} sont demandées\u{a0}: {1}. Les réservations ne sont pas encore confirmées."),
            },
            Counted {
                one: t("Seat {0} has been requested: {1}. The reservation is not confirmed yet."),
                many: t("Seats {0} have been requested: {1}. The reservations are not confirmed yet."),
            };
        /// For reservations that were recorded as rejected. Values: the seats and the departure.
        rejected: Counted<2> =
            Counted {
                one: t("La réservation de la place {0} a été refusée\u{a0}: {1}."),
                many: t("La réservation des places {0} a été refusée\u{a0}: {1}."),
            },
            Counted {
                one: t("The reservation of seat {0} was rejected: {1}."),
                many: t("The reservation of seats {0} was rejected: {1}."),
            };
        seat_taken: Counted<1> =
            Counted {
                one: t("La place {0} vient d’être prise. Choisissez-en une autre."),
                many: t("Les places {0} viennent d’être prises. Choisissez-en d’autres."),
            },
            Counted {
                one: t("Seat {0} has just been taken. Choose another one."),
                many: t("Seats {0} have just been taken. Choose others."),
            };
        /// For seats that the same traveller has booked, for example in another tab.
        already_yours: Counted<1> =
            Counted {
                one: t("Vous avez déjà réservé la place {0}."),
                many: t("Vous avez déjà réservé les places {0}."),
            },
            Counted {
                one: t("You have already booked seat {0}."),
                many: t("You have already booked seats {0}."),
            };
        /// For a vehicle that its provider has withdrawn.
        not_offered =
            "Ce départ n’est plus proposé. Choisissez-en un autre.",
            "This departure is no longer available. Choose another one.";
        departed = "Ce départ a déjà eu lieu. Choisissez-en un autre.", "This departure has left. Choose another one.";
        /// Values: the seats and the reason.
        not_booked: Counted<2> =
            Counted {
                one: t("La place {0} n’est pas réservée. {1}"),
                many: t("Les places {0} ne sont pas réservées. {1}"),
            },
            Counted { one: t("Seat {0} is not booked. {1}"), many: t("Seats {0} are not booked. {1}") };
        /// For requests that were lost, or that a node has failed. Value: the seats.
        no_response: Counted<1> =
            Counted {
                one: t("La place {0} n’est pas réservée, car la demande n’a pas abouti. Réservez-la à nouveau."),
                many: t("Les places {0} ne sont pas réservées, car la demande n’a pas abouti. Réservez-les à nouveau."),
            },
            Counted {
                one: t("Seat {0} is not booked, because the request did not go through. Book it again."),
                many: t("Seats {0} are not booked, because the request did not go through. Book them again."),
            };
        /// For the seats that are booked while others of the same order are not. Value: the seats.
        keep_booked: Counted<1> =
            Counted { one: t("Garder la place {0}"), many: t("Garder les places {0}") },
            Counted { one: t("Keep seat {0}"), many: t("Keep seats {0}") };
        cancel_booked: Counted<1> =
            Counted { one: t("Annuler aussi la place {0}"), many: t("Annuler aussi les places {0}") },
            Counted { one: t("Cancel seat {0} too"), many: t("Cancel seats {0} too") };

        number: Template<1> = t("n° {0}"), t("no. {0}");
        seat_column = "Place", "Seat";
        status_column = "État", "Status";
        date_column = "Réservée le", "Booked on";
        cancel = "Annuler", "Cancel";
        /// Values: the seats and the vehicle.
        cancel_title: Counted<2> =
            Counted {
                one: t("Annuler la réservation de la place {0} ({1})\u{a0}?"),
                many: t("Annuler la réservation des places {0} ({1})\u{a0}?"),
            },
            Counted {
                one: t("Cancel the reservation for seat {0} ({1})?"),
                many: t("Cancel the reservations for seats {0} ({1})?"),
            };
        cancel_effect = "La place redevient disponible pour tout le monde.", "The seat becomes available to everyone.";
        cancel_yes = "Annuler la réservation", "Cancel reservation";
        cancel_no = "Conserver", "Keep reservation";
        cancelling = "Annulation…", "Cancelling…";
        cancelled: Counted<2> =
            Counted {
                one: t("La réservation de la place {0} ({1}) a été annulée."),
                many: t("La réservation des places {0} ({1}) a été annulée."),
            },
            Counted {
                one: t("The reservation for seat {0} ({1}) has been cancelled."),
                many: t("The reservations for seats {0} ({1}) have been cancelled."),
            };
        cannot_cancel =
            "Ce serveur ne permet pas d’annuler une réservation. Contactez votre administrateur.",
            "This server does not let you cancel reservations. Contact your administrator.";
        /// For reservations that had already been cancelled.
        cancelled_before: Counted<2> =
            Counted {
                one: t("La réservation de la place {0} ({1}) était déjà annulée."),
                many: t("La réservation des places {0} ({1}) était déjà annulée."),
            },
            Counted {
                one: t("The reservation for seat {0} ({1}) had already been cancelled."),
                many: t("The reservations for seats {0} ({1}) had already been cancelled."),
            };
        cannot_remove =
            "Ce serveur ne permet pas de retirer une réservation de la liste.",
            "This server does not support removing reservations from the list.";
        still_listed: Template<2> =
            t("Le serveur a confirmé le retrait de la réservation de la place {0} ({1}), mais elle est toujours dans la liste. Réessayez plus tard."),
            t("The server confirmed the removal of the reservation for seat {0} ({1}), but it is still in the list. Try again later.");
        remove = "Retirer", "Remove";
        removed: Template<2> =
            t("La réservation de la place {0} ({1}) n’est plus dans la liste."),
            t("The reservation for seat {0} ({1}) is no longer in the list.");
        status: fn(&ReservationStatus) -> &str =
            |status| match status {
                ReservationStatus::Committed => "confirmée",
                ReservationStatus::Pending => "en attente",
                ReservationStatus::Rejected => "refusée",
                ReservationStatus::Cancelled => "annulée",
                ReservationStatus::Other(word) => word,
            },
            |status| match status {
                ReservationStatus::Committed => "confirmed",
                ReservationStatus::Pending => "pending",
                ReservationStatus::Rejected => "rejected",
                ReservationStatus::Cancelled => "cancelled",
                ReservationStatus::Other(word) => word,
            };
    }
}
