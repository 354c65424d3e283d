//! Texts of the administrator's page.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn admin() -> AdminText {
        per_minute = "Réservations par minute", "Bookings per minute";
        /// Value: the number of bookings.
        last_hour: Template<1> = t("{0} dans la dernière heure"), t("{0} in the last hour");
        now = "maintenant", "now";
        /// Values: the number of active reservations, of free seats, and of all seats.
        seats_taken: Template<3> = t("Actives\u{a0}: {0} · places libres\u{a0}: {1} sur {2}"), t("{0} active · {1} of {2} seats free");
        to_bookings = "toutes les réservations →", "all bookings →";
        figures = "Chiffres clés", "Key figures";
        users = "Utilisateurs", "Users";
        providers = "Prestataires", "Providers";
        reservations = "Réservations", "Reservations";
        seats = "Places", "Seats";
        free_seats = "Places libres", "Free seats";
        processing_time = "Traitement moyen, selon le serveur", "Avg. processing, by the server’s count";

        counted_from_lists =
            "Calculé d’après les listes du serveur, qui ne fournit pas ces chiffres. Le traitement est celui d’un seul nœud, renvois compris.",
            "Calculated from the server’s lists, because it does not provide these figures. The processing time is that of one node, and includes redirects.";

        charts = "Activité", "Activity";
        chart_reservations = "Réservations", "Reservations";
        chart_processing = "Temps de traitement", "Processing time";
        /// Value: the offset of the site from UTC.
        chart_site_hours: Template<1> = t("Réservations par heure ({0})"), t("Reservations by hour ({0})");
        no_reservations_yet = "Aucune réservation pour l’instant.", "No reservations yet.";
        per_second = "par s", "per s";
        hour: fn(usize) -> String = |hour| format!("{hour}\u{a0}h"), |hour| format!("{hour:02}:00");
        chart_empty =
            "Aucune mesure. Un nœud ne garde que ses mesures récentes, et les perd quand il s’arrête. La prochaine réservation en apporte une.",
            "No measurements. A node keeps only its recent ones, and loses them when it stops. The next reservation brings one.";

        top_providers = "Prestataires les plus réservés", "Top providers";
        provider = "Prestataire", "Provider";
        share = "Part", "Share";
        no_reservations =
            "Aucune réservation pour l’instant. Le classement apparaîtra avec la première.",
            "No reservations yet. The ranking will appear with the first one.";
        unnamed: Template<1> = t("Prestataire {0}"), t("Provider {0}");
        show_reservations = "Afficher les réservations", "Show reservations";
        all_reservations = "Réservations par état", "Reservations by status";
        vehicles_on_offer = "véhicules publiés", "published vehicles";
        every_status = "tous les états", "all statuses";
        none_of_status = "Aucune réservation dans cet état.", "No reservations with this status.";
        accounts = "Comptes", "Accounts";
        show_accounts = "Afficher les comptes", "Show accounts";
        account_name = "Nom", "Name";
        account_email = "E-mail", "Email";
        account_role = "Rôle", "Role";
        with_cancelled =
            "Les réservations annulées sont comptées tant que le serveur les conserve.",
            "Cancelled reservations count for as long as the server keeps them.";

        // No page has these any more. Programs may still name them.
        #[doc(hidden)]
        raft = "Raft et réservations", "Raft and reservations";
        #[doc(hidden)]
        term = "Mandat", "Term";
        #[doc(hidden)]
        leader = "Leader", "Leader";
        #[doc(hidden)]
        node_state = "Rôle", "Role";
        #[doc(hidden)]
        votes = "Demandes de vote", "Vote requests";
        #[doc(hidden)]
        appends = "AppendEntries", "AppendEntries";
        #[doc(hidden)]
        elections = "Élections", "Elections";
        #[doc(hidden)]
        asked_for = "Réservations demandées", "Reservations requested";
        #[doc(hidden)]
        made = "Réservations confirmées", "Reservations confirmed";
        #[doc(hidden)]
        refused = "Réservations refusées", "Reservations rejected";
        #[doc(hidden)]
        redirected = "Réservations redirigées vers le leader", "Reservations redirected to the leader";
        #[doc(hidden)]
        counted_by =
            "Compteurs du leader, depuis son démarrage.",
            "Counters of the leader, since it started.";
        #[doc(hidden)]
        chart_consensus = "Consensus Raft", "Raft consensus";
        #[doc(hidden)]
        chart_hours = "Réservations par heure (UTC)", "Reservations by hour (UTC)";
    }
}
