//! Texts about the trips of a traveller.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// Returns the texts about booked trips.
    pub fn trips() -> TripText {
        title = "Mes voyages", "My trips";
        next = "Prochains voyages", "Next trips";
        earlier = "Voyages passés", "Earlier trips";
        all = "Tous mes voyages", "All my trips";
        none =
            "Vous n’avez aucun voyage à venir.",
            "You have no upcoming trips.";
        search = "Rechercher un départ", "Search departures";

        /// Value: the time of arrival.
        arrival: Template<1> = t("arrivée {0}"), t("arrives {0}");
        /// Value: the place where passengers get on.
        boarding: Template<1> = t("Départ\u{a0}: {0}"), t("Leaves from: {0}");
        /// Value: the labels of the seats.
        seats: Counted<1> =
            Counted { one: t("place {0}"), many: t("places {0}") },
            Counted { one: t("seat {0}"), many: t("seats {0}") };
        /// Value: the number of seats that are not displayed.
        more_seats: Template<1> = t("{0} autres places"), t("{0} more seats");
        reference_name = "Référence", "Reference";
        reference: Template<1> = t("Référence {0}"), t("Reference {0}");
        /// Value: date and time of the booking.
        booked_on: Template<1> = t("réservée le {0}"), t("booked on {0}");

        /// Values: the new and the former departure.
        new_time: Template<2> =
            t("Nouvel horaire\u{a0}: {0}, au lieu de {1}."),
            t("New time: {0} instead of {1}.");
        withdrawn =
            "La compagnie ne vend plus de places pour ce départ. Demandez-lui s’il est maintenu.",
            "The company no longer sells seats for this departure. Ask it whether it still leaves.";
        /// For seats that were cancelled, but not by the traveller. Value: the labels of the seats.
        seats_gone: Counted<1> =
            Counted { one: t("La place {0} n’est plus réservée."), many: t("Les places {0} ne sont plus réservées.") },
            Counted { one: t("Seat {0} is no longer booked."), many: t("Seats {0} are no longer booked.") };
        seen = "J’ai vu", "Got it";

        to_calendar = "Ajouter au calendrier", "Add to calendar";
        print = "Imprimer", "Print";
        cancel_all = "Tout annuler", "Cancel all";
        /// Values: the seats and the route.
        not_cancelled: Template<2> =
            t("L’annulation est restée sans réponse claire (place {0}, {1}). Si la place figure encore ici, réessayez."),
            t("The cancellation got no clear response (seat {0}, {1}). If the seat is still listed here, try again.");
    }
}
