//! Texts of the provider's list of departures, of calling one off, and of changes that concern passengers.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts beside those of [`super::fleet`].
    pub(crate) fn departures() -> DepartureText {
        departure = "Départ", "Departure";
        /// Stands for the name of a departure that is unknown.
        nameless = "ce départ", "this departure";
        search = "Rechercher un départ ou un passager", "Search departures and passengers";
        search_example = "Ville, plaque, nom, référence, tél.", "Town, plate, name, reference, phone";
        /// For a backend that does not say who the passengers are.
        search_example_unnamed = "Ville, plaque, référence", "Town, plate, reference";
        day = "Jour du départ", "Day of departure";
        all = "Tous", "All";
        past = "Passés", "Past";
        found: Counted<1> =
            Counted { one: t("{0} départ trouvé"), many: t("{0} départs trouvés") },
            Counted { one: t("{0} departure found"), many: t("{0} departures found") };
        found_passengers: Counted<1> =
            Counted { one: t("{0} billet trouvé"), many: t("{0} billets trouvés") },
            Counted { one: t("{0} ticket found"), many: t("{0} tickets found") };
        references_only =
            "Ce serveur ne donne pas le nom des passagers\u{a0}: cherchez leur référence.",
            "This server does not give the names of passengers: search for their reference.";
        no_match = "Aucun départ ni passager ne correspond.", "No departure or passenger matches.";
        show_all = "Voir tous les départs", "Show all departures";
        today = "Aujourd’hui", "Today";
        tomorrow = "Demain", "Tomorrow";
        gone_by = "Passés", "Past";
        undated = "Sans date", "Without a date";
        pages = "Pages des départs", "Pages of departures";
        /// Values: the first and the last departure of a page, and the number on all pages.
        range: Template<3> = t("{0}–{1} sur {2}"), t("{0}–{1} of {2}");
        previous = "Précédents", "Previous";
        next = "Suivants", "Next";

        call_off = "Annuler le départ", "Call off";
        called_off = "annulé", "called off";
        call_off_title: Template<1> = t("Annuler le départ {0}\u{a0}?"), t("Call off {0}?");
        not_deletable =
            "Un départ qui a des passagers ne peut pas être supprimé. Vous pouvez l’annuler.",
            "A departure with passengers cannot be deleted. You can call it off.";
        call_off_effect: Counted<1> =
            Counted {
                one: t("La vente s’arrête et {0} passager perd sa place. Cette action est irréversible."),
                many: t("La vente s’arrête et {0} passagers perdent leur place. Cette action est irréversible."),
            },
            Counted {
                one: t("The sale ends and {0} passenger loses their seat. This cannot be undone."),
                many: t("The sale ends and {0} passengers lose their seats. This cannot be undone."),
            };
        call_off_nobody = "La vente s’arrête. Aucune place n’est réservée.", "The sale ends. No seat is booked.";
        call_off_anybody =
            "La vente s’arrête et tous les passagers perdent leur place. Cette action est irréversible.",
            "The sale ends and all passengers lose their seats. This cannot be undone.";
        call_off_only_sale =
            "La vente s’arrête, mais ce serveur laisse les places réservées. Prévenez les passagers.",
            "The sale ends, but this server leaves the seats booked. Tell the passengers.";
        reason = "Motif", "Reason";
        reason_hint =
            "Les passagers le lisent sur leur billet. Ils ne reçoivent pas de message.",
            "Passengers read it on their tickets. They receive no message.";
        reason_unsure =
            "Ce serveur ne le transmet peut-être pas aux passagers. Prévenez-les vous-même.",
            "This server may not pass it on to the passengers. Tell them yourself.";
        reason_too_long: Template<1> = t("Au plus {0} caractères."), t("At most {0} characters.");
        /// Value: the departure.
        calling_off: Template<1> = t("Annulation en cours\u{a0}: {0}…"), t("Calling off {0}…");
        /// Values: the departure, and how many of how many seats are cancelled.
        progress: Template<3> =
            t("Annulation en cours\u{a0}: {0}. Places annulées\u{a0}: {1} sur {2}…"),
            t("Calling off {0}. Seats cancelled: {1} of {2}…");
        called_off_with_reason: Template<1> =
            t("{0} est annulé. Ses passagers en lisent le motif sur leur billet."),
            t("{0} is called off. Its passengers read the reason on their tickets.");
        called_off_without_reason: Template<1> =
            t("{0} est annulé, ses places aussi. Ce serveur ne transmet pas le motif\u{a0}: prévenez les passagers."),
            t("{0} is called off and its seats are cancelled. This server does not pass the reason on: tell the passengers.");
        called_off_empty: Template<1> =
            t("{0} est annulé\u{a0}: il n’est plus en vente et aucune place n’est réservée."),
            t("{0} is called off: it is no longer on sale, and no seat is booked.");
        /// Value: the departure.
        unfinished: Template<1> =
            t("L’annulation n’est pas terminée\u{a0}: {0}."), t("Calling off is not finished: {0}.");
        seats_left: Counted<1> =
            Counted { one: t("{0} place est encore réservée."), many: t("{0} places sont encore réservées.") },
            Counted { one: t("{0} seat is still booked."), many: t("{0} seats are still booked.") };
        finish = "Terminer l’annulation", "Finish calling off";
        leave = "En rester là", "Leave as it is";

        has_passengers: Counted<1> =
            Counted {
                one: t("{0} passager a réservé ce départ. Un nouveau prix ne vaut que pour les prochaines réservations."),
                many: t("{0} passagers ont réservé ce départ. Un nouveau prix ne vaut que pour les prochaines réservations."),
            },
            Counted {
                one: t("{0} passenger has booked this departure. A new price applies only to later reservations."),
                many: t("{0} passengers have booked this departure. A new price applies only to later reservations."),
            };
        concerns: Counted<1> =
            Counted {
                one: t("Cette modification concerne {0} passager"),
                many: t("Cette modification concerne {0} passagers"),
            },
            Counted { one: t("This change concerns {0} passenger"), many: t("This change concerns {0} passengers") };
        may_concern = "Cette modification peut concerner des passagers", "This change may concern passengers";
        arrival = "Heure d’arrivée", "Arrival time";
        boarding = "Lieu d’embarquement", "Boarding point";
        on_tickets =
            "La modification s’inscrit sur les billets. Aucun message n’est envoyé.",
            "The change is written on the tickets. No message is sent.";
        not_told = "Aucun message n’est envoyé\u{a0}: prévenez les passagers.", "No message is sent: tell the passengers.";
        back_to_form = "Revenir au formulaire", "Back to the form";
        /// Values: the last booked seat, and the least number of seats that includes it.
        keep_seats: Template<2> =
            t("La place {0} est réservée\u{a0}: gardez au moins {1} places."),
            t("Seat {0} is booked: keep at least {1} seats.");
        not_saved: Template<1> =
            t("{0} n’a pas été enregistré, car des passagers sont concernés. Rouvrez le formulaire pour terminer."),
            t("{0} has not been saved, because passengers are concerned. Open the form again to finish.");

        create_some = "Créer les départs", "Create departures";
        /// Value: the days.
        existing_days: Counted<1> =
            Counted { one: t("Existe déjà, donc ignoré\u{a0}: {0}."), many: t("Existent déjà, donc ignorés\u{a0}: {0}.") },
            Counted { one: t("Skipped, because it exists already: {0}."), many: t("Skipped, because they exist already: {0}.") };
        more_actions = "Autres actions", "More actions";
        passengers = "Passagers trouvés", "Passengers found";
        reservation_cancelled = "réservation annulée", "reservation cancelled";
        deleted = "départ supprimé", "deleted departure";
        more_passengers: Template<1> =
            t("Et {0} de plus. Précisez la recherche."),
            t("And {0} more. Type more to narrow it down.");
        latest_searched: Template<1> =
            t("Les passagers sont cherchés dans les {0} dernières réservations."),
            t("Passengers are searched in the latest {0} reservations.");
        /// Value: the reason.
        not_searched: Template<1> =
            t("Seuls les passagers affichés ont pu être cherchés. {0}"),
            t("Only the passengers on this page could be searched. {0}");
        drafts_ready: Template<1> =
            t("{0} brouillons sont prêts à être publiés."),
            t("{0} drafts are ready to be published.");
        publish_together = "Les publier ensemble…", "Publish them together…";
        publish_which = "Quels départs mettre en vente\u{a0}?", "Which departures go on sale?";
        changing: Template<2> = t("En cours\u{a0}: {0} départs sur {1}…"), t("Under way: {0} of {1} departures…");
        all_published: Counted<1> =
            Counted { one: t("{0} départ est publié."), many: t("{0} départs sont publiés.") },
            Counted { one: t("{0} departure is published."), many: t("{0} departures are published.") };
        all_unpublished: Counted<1> =
            Counted { one: t("{0} départ n’est plus publié."), many: t("{0} départs ne sont plus publiés.") },
            Counted { one: t("{0} departure is no longer published."), many: t("{0} departures are no longer published.") };
        /// Values: how many of how many, and the reason.
        changed_in_part: Template<3> =
            t("Départs modifiés\u{a0}: {0} sur {1}. {2} La liste montre ceux qui restent."),
            t("{0} of {1} departures were changed. {2} The list shows which are left.");
        next_unknown = "Le suivant n’a pas été confirmé.", "The next one was not confirmed.";
        all_drafts = "Tous", "All";
        no_days = "Choisissez des jours, et une date après ce départ.", "Choose days, and a date after this departure.";
        repeats_draft =
            "Ce départ n’est pas en vente\u{a0}: ses répétitions seront des brouillons, que vous pourrez publier ensemble.",
            "This departure is not on sale: its repetitions will be drafts, which you can publish together.";
        repeats_on_sale = "Ses répétitions seront aussitôt en vente.", "Its repetitions go on sale at once.";
        are_drafts = "Ils ne sont pas encore en vente.", "They are not on sale yet.";
        name_hint = "Facultatif quand le trajet est indiqué.", "Optional when the route is given.";
        takes: Template<1> = t("Durée\u{a0}: {0}."), t("The trip takes {0}.");
        lasts: Template<1> =
            t("Durée\u{a0}: {0}. L’arrivée suit le départ."),
            t("The trip takes {0}. The arrival follows the departure.");
        on_board: Counted<1> =
            Counted { one: t("{0} passager"), many: t("{0} passagers") },
            Counted { one: t("{0} passenger"), many: t("{0} passengers") };
        printed: Template<1> = t("Imprimé le {0}"), t("Printed on {0}");
    }
}
