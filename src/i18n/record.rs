//! Texts about what the gateways have recorded.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    pub(crate) fn record() -> RecordText {
        failing = "Les réservations échouent", "Bookings are failing";
        were_failing = "Les réservations échouaient", "Bookings were failing";
        /// Value: a duration.
        failing_for: Template<1> =
            t("Les réservations échouent depuis {0}"),
            t("Bookings are failing, and have been for {0}");
        failed_in_a_row: Template<1> = t("{0} tentatives de suite ont échoué."), t("{0} attempts in a row have failed.");
        cannot_load_departures = "Les voyageurs ne peuvent pas charger les départs.", "Travellers cannot load the departures.";
        cannot_load_seats = "Les voyageurs ne peuvent pas charger les places.", "Travellers cannot load the seats.";
        no_departures = "départs impossibles à charger", "the departures did not load";
        no_seats = "places impossibles à charger", "the seats did not load";
        /// Value of these two: the host of a gateway.
        stopped_at_gateway: Template<1> =
            t("Les réservations sont arrêtées à la passerelle {0}."),
            t("Bookings have stopped at gateway {0}.");
        at_gateway: Template<1> = t("à la passerelle {0}"), t("at gateway {0}");
        no_longer_failing = "Plus aucune réservation n’échoue.", "Bookings are no longer failing.";
        attempts_failed: Counted<1> =
            Counted { one: t("{0} tentative de réservation a échoué"), many: t("{0} tentatives de réservation ont échoué") },
            Counted { one: t("{0} booking attempt failed"), many: t("{0} booking attempts failed") };
        /// Value: how many attempts have failed, in the words above.
        at_least: Template<1> = t("au moins {0}"), t("at least {0}");
        no_attempt_failed = "aucune tentative de réservation n’a échoué", "no booking attempt failed";
        /// Value: a duration.
        none_succeeded: Template<1> = t("aucune n’a abouti pendant {0}"), t("none succeeded for {0}");
        /// Value: an age.
        last_booking: Template<1> = t("Dernière réservation\u{a0}: {0}"), t("Last booking: {0}");
        no_booking = "Aucune réservation vue jusqu’ici", "No booking seen yet";
        no_connection = "connexion refusée ou interrompue", "connection refused or lost";
        no_gateway = "passerelle arrêtée, ou historique manquant\u{a0}: le site était peut-être injoignable", "gateway not running, or its record missing: the site may have been unreachable";
        former_node = "un ancien nœud", "a former node";
        former_nodes = "deux anciens nœuds", "two former nodes";
        only_here = "vu par ce navigateur seulement", "seen only by this browser";
        time_uncertain = "heure incertaine\u{a0}: l’horloge d’une passerelle était fausse", "time uncertain: a gateway’s clock was wrong";
        end_unseen = "sa fin n’a pas été vue", "its end was not seen";
        may_go_on = "peut-être pas terminé\u{a0}: son historique est inaccessible", "may not be over: its record cannot be loaded";
        own_note = "Note (dans ce navigateur)", "Note (in this browser only)";

        loading = "Chargement de l’historique…", "Loading the history…";
        show_more: Template<1> = t("En afficher {0} de plus"), t("Show {0} more");
        /// Value of these two: a date.
        none_since: Template<1> = t("Aucun incident depuis le {0}."), t("No incidents since {0}.");
        recorded_since: Template<1> =
            t("Enregistré par le serveur depuis le {0}, pour tous les administrateurs. Une page répète une tentative échouée\u{a0}: ce ne sont pas des voyageurs que l’on compte."),
            t("Recorded on the server since {0}, for all administrators. Pages repeat a failed attempt, so attempts are not travellers.");
        no_record =
            "Sans l’historique d’une passerelle (vcube-web), on ignore ce qui s’est passé page fermée, et si les réservations aboutissent.",
            "Without the record of a gateway (vcube-web), it is not known what happened while this page was closed, or whether bookings succeed.";

        /// Value of the following: the hosts of gateways.
        silent: Template<1> =
            t("L’historique de {0} est inaccessible\u{a0}: la liste et ses nombres peuvent changer à son retour."),
            t("The record of {0} cannot be loaded: the list and its counts may change when it is back.");
        in_memory: Template<1> =
            t("L’historique de {0} ne survit pas à un redémarrage\u{a0}: ajoutez l’option --state."),
            t("The record of {0} ends with a restart: add the option --state to keep it.");
        full: Template<1> =
            t("Le disque de {0} est plein\u{a0}: libérez de la place, ou un redémarrage perdra les nouveaux incidents."),
            t("The disk of {0} is full: free some space, or a restart will lose the new incidents.");
        damaged: Template<1> =
            t("Le fichier d’historique de {0} est endommagé\u{a0}: il n’est ni lu ni modifié. Le journal de la passerelle indique quoi faire."),
            t("The record file of {0} is damaged, and is neither read nor changed. The gateway’s log says what to do.");
        later_version: Template<1> =
            t("Le fichier d’historique de {0} vient d’une version ultérieure\u{a0}: il n’est ni lu ni modifié. Mettez vcube-web à jour."),
            t("The record file of {0} is of a later version, and is neither read nor changed. Upgrade vcube-web.");
        unwritable: Template<1> =
            t("L’historique de {0} ne peut pas être enregistré. Le journal de la passerelle indique pourquoi."),
            t("The record of {0} cannot be saved. The gateway’s log says why.");
        /// Value of these two: a duration.
        clock_ahead: Template<1> =
            t("Les heures sont celles du serveur, qui avance de {0} sur cet appareil. Vérifiez les deux horloges."),
            t("Times are by the server’s clock, which is {0} ahead of this device’s. Check both clocks.");
        clock_behind: Template<1> =
            t("Les heures sont celles du serveur, qui retarde de {0} sur cet appareil. Vérifiez les deux horloges."),
            t("Times are by the server’s clock, which is {0} behind this device’s. Check both clocks.");

        availability = "Disponibilité", "Availability";
        bookings = "Réservations", "Bookings";
        day = "24\u{a0}heures", "24\u{a0}hours";
        month = "30\u{a0}jours", "30\u{a0}days";
        available = "disponible", "available";
        impaired = "dégradé", "degraded";
        unavailable = "indisponible", "unavailable";
        unwatched = "sans surveillance", "not watched";
        /// Value: a duration.
        of_watched: Template<1> =
            t("Pourcentages du temps surveillé ({0}), hors maintenance pour un nœud."),
            t("Percentages are of the watched time ({0}), without a node’s maintenance.");
    }
}
