//! Texts of the twelve checks of a cluster: what is checked, what was measured, and what to do.

use super::template::{Counted, Template, t};
use super::texts;

/// The name of a check, and what to do when it does not pass.
pub struct CheckText {
    pub name: &'static str,
    pub advice: &'static str,
}

texts! {
    /// The texts of the checks.
    pub fn checks() -> ChecksText {
        title = "Liste de vérification", "Checklist";
        hint =
            "À parcourir avant une mise en service, une mise à jour ou un arrêt du cluster. Chaque valeur est mesurée par les nœuds ou par ce navigateur.",
            "Review this list before the cluster goes live, is upgraded or is shut down. Every value is measured by the nodes or by this browser.";
        /// Values: the number of passed checks and the total number.
        tally: Template<2> = t("{0} sur {1} réussies"), t("{0} of {1} passed");
        /// Value: the names of the checks that did not pass.
        to_check: Template<1> = t("À vérifier\u{a0}: {0}"), t("To check: {0}");
        measure = "Mesurer de nouveau", "Measure again";
        measuring = "Mesure en cours…", "Measuring…";
        /// Value: the time of the measurement.
        measured_at: Template<1> = t("mesuré à {0}"), t("measured at {0}");
        print = "Imprimer", "Print";
        result = "Résultat", "Result";
        check = "Vérification", "Check";
        found = "Mesure", "Measured";
        advice = "Que faire", "What to do";

        pass = "réussie", "passed";
        warn = "à surveiller", "warning";
        fail = "échouée", "failed";
        unknown = "inconnue", "unknown";

        leader: CheckText =
            CheckText {
                name: "Un seul leader",
                advice: "Une élection prend environ une seconde. Si le problème persiste, vérifiez le réseau entre les nœuds\u{a0}: chaque côté d’une partition peut avoir son leader.",
            },
            CheckText {
                name: "Single leader",
                advice: "An election takes about a second. If the problem persists, check the network between the nodes: each side of a partition may have its own leader.",
            };
        terms: CheckText =
            CheckText {
                name: "Mandats synchronisés",
                advice: "Un nœud dont le mandat est en avance lance des élections sans être entendu. Vérifiez qu’il reçoit les messages du leader.",
            },
            CheckText {
                name: "Terms in sync",
                advice: "A node whose term is ahead starts elections without being heard. Check that it receives the messages of the leader.",
            };
        lag: CheckText =
            CheckText {
                name: "Retard du journal",
                advice: "Vérifiez le disque et la charge de ce nœud. Tant qu’il est en retard, il ne peut pas devenir leader.",
            },
            CheckText {
                name: "Log lag",
                advice: "Check the disk and the load of this node. It cannot become the leader while it lags behind.",
            };
        round_trips: CheckText =
            CheckText {
                name: "Allers-retours entre nœuds",
                advice: "Au-delà de l’intervalle des battements de cœur (100 ms en général), des élections démarrent sans panne. Rapprochez les nœuds ou allongez leurs délais.",
            },
            CheckText {
                name: "Round trips between nodes",
                advice: "Above the heartbeat interval (usually 100 ms), elections start without a failure. Move the nodes closer together, or increase their timeouts.",
            };
        skew: CheckText =
            CheckText {
                name: "Horloges des nœuds",
                advice: "Activez NTP (chrony) sur les deux machines. Les latences affichées tiennent compte de l’écart, pas les heures des journaux.",
            },
            CheckText {
                name: "Node clocks",
                advice: "Enable NTP (chrony) on both machines. The latencies shown are corrected for the difference; the times in logs are not.",
            };
        versions: CheckText =
            CheckText {
                name: "Même version",
                advice: "Terminez la mise à jour\u{a0}: des versions différentes ne sont compatibles que pendant ce temps.",
            },
            CheckText {
                name: "Same version",
                advice: "Finish the upgrade: different versions are compatible only during that time.",
            };
        identities: CheckText =
            CheckText {
                name: "Identité des nœuds",
                advice: "Corrigez la liste dans les réglages\u{a0}: une adresse mène à un autre cluster, ou à un nœud déjà dans la liste.",
            },
            CheckText {
                name: "Node identities",
                advice: "Correct the list in the settings: an address leads to another cluster, or to a node that is already in the list.",
            };
        access: CheckText =
            CheckText {
                name: "Accès du navigateur (CORS)",
                advice: "Ces nœuds répondent, mais le navigateur masque leur réponse à la page. Autorisez cette origine et l’en-tête Authorization.",
            },
            CheckText {
                name: "Browser access (CORS)",
                advice: "These nodes respond, but the browser hides their response from the page. Allow this origin and the Authorization header.",
            };
        preflights: CheckText =
            CheckText {
                name: "Requêtes préliminaires en cache",
                advice: "Chaque appel nécessite deux requêtes. Envoyez Access-Control-Max-Age: 7200 en réponse aux requêtes OPTIONS.",
            },
            CheckText {
                name: "Cached preflight requests",
                advice: "Every call takes two requests. Send Access-Control-Max-Age: 7200 in response to OPTIONS requests.",
            };
        sockets: CheckText =
            CheckText {
                name: "Connexions libres",
                advice: "Une réservation risque d’attendre derrière les flux. Fermez des onglets de cette application, ou servez les nœuds en HTTP/2.",
            },
            CheckText {
                name: "Free connections",
                advice: "A reservation may have to wait behind the streams. Close tabs of this application, or serve the nodes over HTTP/2.",
            };
        margin: CheckText =
            CheckText {
                name: "Tolérance aux pannes",
                advice: "La prochaine panne peut arrêter les réservations, si elles ne sont pas déjà arrêtées. Rétablissez les nœuds et les liaisons en défaut avant toute intervention.",
            },
            CheckText {
                name: "Failure tolerance",
                advice: "The next failure may stop reservations, unless they have stopped already. Restore the missing nodes and links before any maintenance.",
            };
        clock: CheckText =
            CheckText {
                name: "Horloge de cet appareil",
                advice: "Synchronisez l’horloge de cet appareil\u{a0}: les heures affichées en dépendent, et une session peut expirer trop tôt.",
            },
            CheckText {
                name: "Clock of this device",
                advice: "Synchronize the clock of this device: the times shown depend on it, and a session may expire too early.",
            };

        nothing = "non mesuré", "not measured";
        no_leader = "aucun leader", "no leader";
        /// Values: the lowest and the highest term.
        terms_between: Template<2> = t("de {0} à {1}"), t("from {0} to {1}");
        /// Values: the number of missing log entries and the node concerned.
        entries: Counted<2> =
            Counted { one: t("{0} entrée au plus ({1})"), many: t("{0} entrées au plus ({1})") },
            Counted { one: t("{0} entry at most ({1})"), many: t("{0} entries at most ({1})") };
        /// Values: a duration and the two nodes concerned.
        between: Template<3> = t("{0} au plus (du {1} au {2})"), t("{0} at most ({1} to {2})");
        distinct: Counted<1> =
            Counted { one: t("{0} nœud distinct, un cluster"), many: t("{0} nœuds distincts, un cluster") },
            Counted { one: t("{0} distinct node, one cluster"), many: t("{0} distinct nodes, one cluster") };
        strangers: Template<1> = t("à corriger\u{a0}: {0}"), t("to correct: {0}");
        open: Counted<1> =
            Counted { one: t("{0} nœud accessible"), many: t("{0} nœuds accessibles") },
            Counted { one: t("{0} node accessible"), many: t("{0} nodes accessible") };
        closed: Template<1> = t("bloqué pour cette page\u{a0}: {0}"), t("blocked for this page: {0}");
        /// Values: the node, and the response times with and without a token. Only the former can need a preflight request.
        preflight: Template<3> = t("{1} avec jeton, {2} sans ({0})"), t("{1} with a token, {2} without ({0})");
        /// Values: the number of connections in use, the maximum number, and the node.
        connections: Template<3> = t("{0} sur {1} au plus ({2})"), t("{0} of {1} at most ({2})");
        spare: Counted<1> =
            Counted { one: t("{0} panne tolérée"), many: t("{0} pannes tolérées") },
            Counted { one: t("{0} more failure tolerated"), many: t("{0} more failures tolerated") };
        clock_ahead: Template<1> = t("{0} en avance"), t("{0} ahead");
        clock_behind: Template<1> = t("{0} en retard"), t("{0} behind");
    }
}

texts! {
    /// The check of the clock, when the nodes tell the time without a zone.
    pub(crate) fn no_zone() -> NoZoneText {
        found = "les nœuds donnent l’heure sans fuseau", "the nodes tell the time without a zone";
        advice =
            "Indiquez le fuseau des nœuds dans timeZone (config.json)\u{a0}: sinon, leurs heures sont lues dans celui de ce navigateur.",
            "Set timeZone in config.json to the zone of the nodes: without it, their times are read in that of this browser.";
    }
}
