//! Texts of the incidents that this browser has observed.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts of incidents.
    pub fn incidents() -> IncidentText {
        title = "Incidents", "Incidents";
        history = "Historique", "History";
        none =
            "Aucun incident depuis que ce navigateur surveille le cluster. Les pannes apparaîtront ici, tant que ce navigateur garde ses données.",
            "No incidents since this browser started monitoring the cluster. Failures will appear here, as long as this browser keeps its data.";
        to_all = "tous les incidents et événements →", "all incidents and events →";
        seen_here =
            "Ce que ce navigateur a vu, conservé sur cet appareil.",
            "What this browser has seen, kept on this device.";

        /// What happened. Values: the nodes, with the article that French requires. Counted by the nodes.
        slow: Counted<1> =
            Counted { one: t("{0} était lent"), many: t("{0} étaient lents") },
            Counted { one: t("{0} was slow"), many: t("{0} were slow") };
        slow_now: Counted<1> =
            Counted { one: t("{0} est lent"), many: t("{0} sont lents") },
            Counted { one: t("{0} is slow"), many: t("{0} are slow") };
        down: Counted<1> =
            Counted { one: t("{0} était en panne"), many: t("{0} étaient en panne") },
            Counted { one: t("{0} was down"), many: t("{0} were down") };
        /// Of several nodes, some may be back already.
        down_now: Counted<1> =
            Counted { one: t("{0} est en panne"), many: t("{0} sont tombés en panne") },
            Counted { one: t("{0} is down"), many: t("{0} went down") };
        outage = "Aucun nœud ne répondait", "No node responded";
        outage_now = "Aucun nœud ne répond", "No node is responding";
        network = "Réseau ou site injoignable", "Network or site unreachable";
        network_now = "Réseau ou site injoignable", "Network or site unreachable";
        stopped = "Réservations interrompues", "Bookings stopped";

        /// What travellers noticed.
        continued = "les réservations continuaient", "bookings continued";
        continue_now = "les réservations continuent", "bookings continue";
        interrupted = "réservations interrompues", "bookings stopped";

        open = "en cours", "ongoing";
        /// Values: start and end.
        from_to: Template<2> = t("{0} → {1}"), t("{0} → {1}");
        /// Value: the start.
        since: Template<1> = t("depuis {0}"), t("since {0}");
        length_unknown = "indéterminée", "an unknown time";
        lasted: Template<1> = t("durée {0}"), t("lasted {0}");
        cause = "cause", "cause";
        moved: Counted<1> =
            Counted { one: t("{0} requête basculée"), many: t("{0} requêtes basculées") },
            Counted { one: t("{0} request failed over"), many: t("{0} requests failed over") };
        failed: Counted<1> =
            Counted { one: t("{0} requête sans réponse"), many: t("{0} requêtes sans réponse") },
            Counted { one: t("{0} request unanswered"), many: t("{0} requests unanswered") };
        longest: Template<1> = t("attente maximale {0}"), t("longest wait {0}");
        /// Value: how long no node at all was usable.
        with_outage: Template<1> = t("dont {0} de panne complète"), t("including {0} of complete outage");
        recovered = "rétabli", "recovered";
        reset = "réinitialisé manuellement", "reset manually";
        removed = "retiré de la liste", "removed from the list";
        found_well = "sain à la visite suivante", "healthy at the next visit";
        note = "Note", "Note";
        note_hint = "Enregistrée dans ce navigateur uniquement.", "Saved in this browser only.";
        export_json = "Exporter en JSON", "Export as JSON";
        export_csv = "Exporter en CSV", "Export as CSV";
        show_all: Template<1> = t("Afficher les {0} incidents"), t("Show all {0} incidents");
        timeline = "Chronologie", "Timeline";
        /// Values: start, end and number of incidents.
        timeline_label: Template<3> =
            t("Chronologie de {0} à {1}, incidents\u{a0}: {2}"),
            t("Timeline from {0} to {1}, incidents: {2}");
        zoom_in = "Zoom avant", "Zoom in";
        zoom_out = "Zoom arrière", "Zoom out";
        timeline_hint = "Zoomez avec + et − ou la molette.", "Zoom with + and − or the mouse wheel.";
        lasts: Template<1> = t("{0} jusqu’ici"), t("{0} so far");
    }
}
