//! Texts about what was booked: the outcome of an order, and what has changed on a ticket.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// Returns the texts about orders and tickets.
    pub(crate) fn ticket() -> TicketText {
        /// Value: the number of departures whose free seats are known.
        partly_sorted: Template<1> =
            t("Les {0} prochains départs sont triés par places libres. Précisez la recherche pour en comparer d’autres."),
            t("The next {0} departures are sorted by free seats. Narrow the search to compare others.");
        /// Value: the labels of the seats.
        stopped: Counted<1> =
            Counted {
                one: t("Réservation arrêtée\u{a0}: la place {0} n’est pas réservée."),
                many: t("Réservation arrêtée\u{a0}: les places {0} ne sont pas réservées."),
            },
            Counted {
                one: t("Booking stopped: seat {0} is not booked."),
                many: t("Booking stopped: seats {0} are not booked."),
            };
        stopped_unknown: Counted<1> =
            Counted {
                one: t("Réservation arrêtée. La demande pour la place {0} est peut-être déjà partie\u{a0}: nous vérifions dès que possible."),
                many: t("Réservation arrêtée. Les demandes pour les places {0} sont peut-être déjà parties\u{a0}: nous vérifions dès que possible."),
            },
            Counted {
                one: t("Booking stopped. The request for seat {0} may have been sent already: we will check as soon as we can."),
                many: t("Booking stopped. The requests for seats {0} may have been sent already: we will check as soon as we can."),
            };
        in_transit: Counted<1> =
            Counted {
                one: t("Si la demande déjà envoyée arrive en retard, la place {0} figurera dans «\u{a0}Mes voyages\u{a0}»."),
                many: t("Si les demandes déjà envoyées arrivent en retard, les places {0} figureront dans «\u{a0}Mes voyages\u{a0}»."),
            },
            Counted {
                one: t("If the request that was already sent arrives late, seat {0} will appear under “My trips”."),
                many: t("If the requests that were already sent arrive late, seats {0} will appear under “My trips”."),
            };
        booked_before_stop: Counted<1> =
            Counted {
                one: t("La demande était déjà partie à l’arrêt\u{a0}: la place {0} est réservée."),
                many: t("Les demandes étaient déjà parties à l’arrêt\u{a0}: les places {0} sont réservées."),
            },
            Counted {
                one: t("The request had been sent before the stop: seat {0} is booked."),
                many: t("The requests had been sent before the stop: seats {0} are booked."),
            };
        stopped_by_sign_out =
            "La déconnexion a arrêté une réservation en cours. La place n’est pas réservée, sauf si sa demande est parvenue au service\u{a0}: elle figure alors dans «\u{a0}Mes voyages\u{a0}».",
            "Signing out stopped a booking in progress. The seat is not booked, unless its request has reached the service: then it is under “My trips”.";
        cancelled_since: Counted<1> =
            Counted {
                one: t("La place {0} a été réservée, puis annulée."),
                many: t("Les places {0} ont été réservées, puis annulées."),
            },
            Counted { one: t("Seat {0} was booked and then cancelled."), many: t("Seats {0} were booked and then cancelled.") };
        terms_changed: Counted<1> =
            Counted {
                one: t("Ce départ vient de changer\u{a0}: la place {0} n’est pas réservée."),
                many: t("Ce départ vient de changer\u{a0}: les places {0} ne sont pas réservées."),
            },
            Counted {
                one: t("This departure has just changed: seat {0} is not booked."),
                many: t("This departure has just changed: seats {0} are not booked."),
            };
        /// Value: a list of changes.
        new_terms: Template<1> =
            t("Désormais\u{a0}: {0}. Réservez à nouveau si cela vous convient."),
            t("It is now {0}. Book again if that suits you.");
        /// Values: the new and the former value.
        instead_of: Template<2> = t("{0} au lieu de {1}"), t("{0} instead of {1}");
        /// Separates changes, which may contain commas.
        and_also = "\u{a0}; ", "; ";
        not_stated = "non précisé", "not stated";

        /// Value: the labels of the seats.
        confirmed: Counted<1> =
            Counted { one: t("La place {0} est réservée"), many: t("Les places {0} sont réservées") },
            Counted { one: t("Seat {0} is booked"), many: t("Seats {0} are booked") };
        to_be_confirmed: Counted<1> =
            Counted {
                one: t("La place {0} est demandée, pas encore confirmée"),
                many: t("Les places {0} sont demandées, pas encore confirmées"),
            },
            Counted { one: t("Seat {0} is requested, not confirmed yet"), many: t("Seats {0} are requested, not confirmed yet") };
        see_ticket = "Voir mon billet", "See my ticket";

        /// Value: day and time.
        departure_of: Template<1> = t("Départ du {0}."), t("Departure of {0}.");
        cancel_late =
            "L’heure du départ est passée. Si l’autocar est en retard, vous ne pourrez plus y monter avec une place annulée.",
            "The time of departure has passed. If the bus is late, you can no longer board it with a cancelled seat.";
        /// Values: a time, and its day if that is not the day of the departure.
        time_on_day: Template<2> = t("{0} le {1}"), t("{0} on {1}");
        /// Read aloud before a value that is struck through.
        formerly = "auparavant", "formerly";
        boarding = "Départ\u{a0}:", "Leaves from:";
        arrival = "arrivée", "arrives";
        unknown_departure = "Départ qui n’est plus proposé", "Departure that is no longer offered";
        /// Values of the following: the present one, and that of the booking.
        new_route: Template<2> = t("Trajet\u{a0}: {0} au lieu de {1}."), t("Route: {0} instead of {1}.");
        new_boarding_point: Template<2> = t("Embarquement\u{a0}: {0} au lieu de {1}."), t("Boarding: {0} instead of {1}.");
        new_arrival: Template<2> = t("Arrivée\u{a0}: {0} au lieu de {1}."), t("Arrival: {0} instead of {1}.");
        /// A value that is missing, among those.
        no_value = "«\u{a0}non précisé\u{a0}»", "“not stated”";
        no_way_back = "Aucun retour n’est proposé après votre arrivée.", "No return is on offer after your arrival.";
        called_off = "Départ annulé par la compagnie.", "Departure called off by the company.";
        cancelled_by_company = "Réservation annulée par la compagnie.", "Reservation cancelled by the company.";
        cancelled_by_site = "Réservation annulée par le service de réservation.", "Reservation cancelled by the booking service.";
        by_company = "annulée par la compagnie", "cancelled by the company";
        /// Value: the provider's words.
        reason: Template<1> = t("Motif\u{a0}: {0}"), t("Reason: {0}");
        contact = "Contact\u{a0}:", "Contact:";
        /// Follows a price that may not be the one at the time of the booking.
        present_fare = "au tarif actuel", "at the present fare";
        /// Value: date and time.
        updated: Template<1> = t("Dernière mise à jour\u{a0}: {0}"), t("Last updated: {0}");
        update_calendar = "Retirer du calendrier", "Remove from calendar";

        other_direction = "Dans l’autre sens", "In the other direction";
        /// Follows a time of arrival. Value: the number of days after the departure.
        days_later: Template<1> = t("+{0}\u{a0}j"), t("+{0}\u{a0}d");
        travellers_only =
            "Seul un compte de voyageur peut réserver. Déconnectez-vous, puis connectez-vous avec un tel compte.",
            "Only a traveller’s account can book. Sign out, and sign in with one.";
        swap = "Inverser départ et arrivée", "Swap from and to";
        book_return = "Réserver le retour", "Book the return trip";
        as_booked_again =
            "Le départ est de nouveau tel que vous l’avez réservé.",
            "The departure is again as you booked it.";
    }
}
