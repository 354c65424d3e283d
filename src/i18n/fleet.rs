//! Texts of the provider's page.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn fleet() -> FleetText {
        title = "Mes départs", "My departures";
        vehicles = "Départs", "Departures";
        no_vehicles =
            "Vous n’avez pas encore de départ. Créez le premier\u{a0}: il reste invisible jusqu’à sa publication.",
            "You have no departures yet. Create the first one: it stays hidden until you publish it.";
        new_vehicle = "Nouveau départ", "New departure";

        vehicle = "Véhicule", "Vehicle";
        route = "Trajet", "Route";
        occupancy = "Occupation", "Occupancy";
        offer = "Offre", "Offer";
        price = "Prix", "Price";
        actions = "Actions", "Actions";
        published = "publié", "published";
        not_published = "non publié", "not published";
        taken_of: fn(taken: u32, capacity: u32) -> String =
            |taken, capacity| {
                let plural = if taken > 1 { "prises" } else { "prise" };
                format!("{taken} {plural} sur {capacity}")
            },
            |taken, capacity| format!("{taken} of {capacity} taken");
        show_seats = "Passagers", "Passengers";
        copy = "Dupliquer", "Duplicate";
        repeat = "Répéter", "Repeat";
        edit = "Modifier", "Edit";
        publish = "Publier", "Publish";
        unpublish = "Ne plus publier", "Unpublish";
        delete = "Supprimer", "Delete";
        /// Values: an action and the departure concerned. This is the accessible name of a button that would be ambiguous
        /// out of context.
        about: Template<2> = t("{0}\u{a0}: {1}"), t("{0}: {1}");

        now_published: Template<1> =
            t("{0} est publié\u{a0}: ses places peuvent être réservées."),
            t("{0} is published: its seats can be booked.");
        now_unpublished: Template<1> =
            t("{0} n’est plus publié. Les réservations existantes restent valables."),
            t("{0} is no longer published. Existing reservations remain valid.");
        deleted: Template<1> = t("{0} a été supprimé."), t("{0} has been deleted.");
        already_gone: Template<1> = t("{0} n’existait déjà plus."), t("{0} had already been deleted.");
        still_listed: Template<1> =
            t("Le serveur a confirmé la suppression de {0}, mais ce départ est toujours dans la liste. Réessayez plus tard."),
            t("The server confirmed the deletion of {0}, but this departure is still in the list. Try again later.");
        cannot_delete =
            "Ce serveur ne permet pas de supprimer un départ. Vous pouvez cesser de le publier.",
            "This server does not support deleting departures. You can unpublish it instead.";
        unknown: Template<1> =
            t("La requête pour {0} est restée sans réponse claire\u{a0}: elle a peut-être été appliquée, peut-être pas."),
            t("The request for {0} got no clear response: it may or may not have been applied.");
        check = "Recharger mes départs", "Reload my departures";
        seats_reserved: Template<1> =
            t("{0} a des places réservées. Annulez d’abord ce départ, puis supprimez-le."),
            t("{0} has booked seats. Call the departure off first, then delete it.");
        delete_title: Template<1> = t("Supprimer {0}\u{a0}?"), t("Delete {0}?");
        delete_effect =
            "Le départ et ses places seront supprimés pour tout le monde. Cette action est irréversible.",
            "The departure and its seats will be deleted for everyone. This cannot be undone.";
        delete_reserved: fn(u32) -> String =
            |count| {
                if count == 1 {
                    "1 place est réservée\u{a0}: annulez cette réservation avant de supprimer le départ.".to_owned()
                } else {
                    format!("{count} places sont réservées\u{a0}: annulez ces réservations avant de supprimer le départ.")
                }
            },
            |count| {
                if count == 1 {
                    "1 seat is booked: cancel this reservation before you delete the departure.".to_owned()
                } else {
                    format!("{count} seats are booked: cancel these reservations before you delete the departure.")
                }
            };
        delete_yes = "Supprimer le départ", "Delete departure";
        delete_no = "Conserver", "Keep departure";

        create_title = "Nouveau départ", "New departure";
        edit_title: Template<1> = t("Modifier {0}"), t("Edit {0}");
        restored = "Vos modifications non enregistrées ont été restaurées.", "Your unsaved changes have been restored.";
        name = "Nom", "Name";
        make = "Marque", "Make";
        model = "Modèle", "Model";
        plate = "Immatriculation", "License plate";
        capacity = "Nombre de places", "Number of seats";
        capacity_hint: Template<2> =
            t("De {0} à {1}. Les places sont créées avec le départ."),
            t("From {0} to {1}. Seats are created with the departure.");
        departure = "De", "From";
        destination = "À", "To";
        time = "Heure de départ", "Departure time";
        arrival = "Heure d’arrivée (facultatif)", "Arrival time (optional)";
        boarding = "Lieu d’embarquement (facultatif)", "Boarding point (optional)";
        time_kept: Template<1> =
            t("Heure de départ actuelle\u{a0}: «\u{a0}{0}\u{a0}». Laissez vide pour la conserver."),
            t("Current departure time: “{0}”. Leave empty to keep it.");
        publish_now =
            "Publier\u{a0}: le trajet, l’heure et le prix sont alors obligatoires",
            "Publish, which requires route, time and price";
        /// Values: the departure, and the fields that the backend has not stored.
        not_kept: Template<2> =
            t("{0} a été enregistré, mais ce serveur ne conserve pas\u{a0}: {1}."),
            t("{0} has been saved, but this server does not store: {1}.");
        created_published: Template<1> = t("{0} a été créé et publié."), t("{0} has been created and published.");
        on_offer = "Publiés", "Published";
        all_seats = "Total des places", "Total seats";
        taken_seats = "Places réservées", "Booked seats";
        create = "Créer le départ", "Create departure";
        save = "Enregistrer", "Save";
        saving = "Enregistrement en cours…", "Saving…";
        give_up = "Fermer sans enregistrer", "Close without saving";
        created: Template<1> =
            t("{0} a été créé. Publiez-le pour ouvrir ses places à la réservation."),
            t("{0} has been created. Publish it to open its seats for booking.");
        saved: Template<1> = t("{0} a été enregistré."), t("{0} has been saved.");
        form_unknown =
            "L’enregistrement est resté sans réponse claire\u{a0}: il a peut-être été fait, peut-être pas. Vérifiez avant de recommencer.",
            "There was no clear response: the departure may or may not have been saved. Check before trying again.";
        checking = "Vérification en cours…", "Checking…";
        not_there =
            "Cette modification n’apparaît pas encore dans vos départs. Vérifiez de nouveau, ou renvoyez le formulaire.",
            "This change does not appear in your departures yet. Check again, or submit the form again.";
        capacity_reserved =
            "Ce nombre supprimerait une place réservée. Annulez d’abord cette réservation, ou gardez plus de places.",
            "This number would remove a booked seat. Cancel that reservation first, or keep more seats.";
        gone =
            "Ce départ n’existe plus ou ne vous appartient pas.",
            "This departure no longer exists or does not belong to you.";

        seats: Template<1> = t("Places\u{a0}: {0}"), t("Seats: {0}");
        close_seats = "Fermer", "Close";
        /// For a seat that is taken, but not by a passenger of this list.
        nobody = "Aucun passager connu pour cette place.", "No known passenger for this seat.";
        reservations = "Dernières réservations", "Latest reservations";
        passengers_of: Template<1> = t("Passagers\u{a0}: {0}"), t("Passengers: {0}");
        show_all = "Voir les dernières réservations de tous les départs", "Show the latest reservations of all departures";
        seat = "Place", "Seat";
        phone = "Téléphone", "Phone";
        reserved_on = "Réservée le", "Booked on";
        no_reservations =
            "Aucune réservation pour l’instant. La liste se met à jour automatiquement.",
            "No reservations yet. The list updates automatically.";
        client = "Passager", "Passenger";
        cancel_effect =
            "La place redevient disponible pour tout le monde. Aucun message n’est envoyé\u{a0}: prévenez le passager.",
            "The seat becomes available to everyone. No message is sent: tell the passenger.";

        /// Value: the departure.
        repeat_title: Template<1> = t("Répéter\u{a0}: {0}"), t("Repeat: {0}");
        repeat_on = "Chaque semaine le", "Every week on";
        repeat_until = "Jusqu’au", "Until";
        repeat_times: Counted<1> =
            Counted { one: t("Créer {0} départ"), many: t("Créer {0} départs") },
            Counted { one: t("Create {0} departure"), many: t("Create {0} departures") };
        /// Value: the days on which the clocks skip the time.
        skipped_days: Template<1> =
            t("Sans {0}\u{a0}: les horloges sont avancées et cette heure n’existe pas."),
            t("Without {0}: the clocks are put forward, and this time does not exist.");
        too_many: Template<1> = t("Au plus {0} départs à la fois."), t("At most {0} departures at once.");
        /// Values: the number of departures and their name.
        repeated: Counted<2> =
            Counted { one: t("{0} départ a été créé\u{a0}: {1}."), many: t("{0} départs ont été créés\u{a0}: {1}.") },
            Counted { one: t("{0} departure has been created: {1}."), many: t("{0} departures have been created: {1}.") };
        /// Values: how many of how many departures were created, the first one that was not, and the reason.
        repeated_in_part: Template<4> =
            t("Départs créés\u{a0}: {0} sur {1}. Celui du {2} ne l’est pas\u{a0}: {3}"),
            t("Departures created: {0} of {1}. The one on {2} has not been: {3}");
    }
}
