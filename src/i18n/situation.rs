//! Texts about the situation of the cluster, for operators and for travellers.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// Texts about the situation of the cluster.
    pub fn situation() -> SituationText {
        /// It promises no more than what is watched.
        well = "Les réservations fonctionnent", "Bookings are working";
        checking = "Contrôle des nœuds", "Checking the nodes";
        offline = "Cet appareil est hors ligne", "This device is offline";
        unreachable = "Le service est injoignable", "The service cannot be reached";
        /// Value: the duration.
        stopped: Template<1> = t("Réservations interrompues depuis {0}"), t("Bookings have been stopped for {0}");

        /// Values of the following: the nodes, with the article that French requires.
        other_cluster: Counted<1> =
            Counted { one: t("{0} appartient à un autre cluster"), many: t("{0} appartiennent à un autre cluster") },
            Counted { one: t("{0} belongs to another cluster"), many: t("{0} belong to another cluster") };
        from_here: Counted<1> =
            Counted { one: t("{0} est injoignable d’ici"), many: t("{0} sont injoignables d’ici") },
            Counted { one: t("{0} cannot be reached from here"), many: t("{0} cannot be reached from here") };
        apart: Counted<1> =
            Counted { one: t("{0} est coupé de la majorité"), many: t("{0} sont coupés de la majorité") },
            Counted { one: t("{0} is cut off from the majority"), many: t("{0} are cut off from the majority") };
        down: Counted<1> =
            Counted { one: t("{0} est en panne"), many: t("{0} sont en panne") },
            Counted { one: t("{0} is down"), many: t("{0} are down") };
        irregular: Counted<1> =
            Counted { one: t("{0} ne répond pas normalement"), many: t("{0} ne répondent pas normalement") },
            Counted { one: t("{0} is not responding normally"), many: t("{0} are not responding normally") };
        slow: Counted<1> =
            Counted { one: t("{0} est lent"), many: t("{0} sont lents") },
            Counted { one: t("{0} is slow"), many: t("{0} are slow") };
        coming_back: Counted<1> =
            Counted { one: t("{0} revient"), many: t("{0} reviennent") },
            Counted { one: t("{0} is coming back"), many: t("{0} are coming back") };
        back: Counted<1> =
            Counted { one: t("{0} est rétabli"), many: t("{0} sont rétablis") },
            Counted { one: t("{0} is back"), many: t("{0} are back") };

        /// Values of the following: two nodes.
        cut: Template<2> = t("{0} n’atteint pas {1}"), t("{0} cannot reach {1}");
        duplicate: Template<2> = t("{0} et {1} sont le même"), t("{0} and {1} are the same");

        /// Follows the headline where a node is in trouble, but travellers notice nothing.
        bookings_continue = "Les réservations continuent.", "Bookings continue.";

        /// Values: the number of healthy nodes and that of all nodes.
        healthy: Counted<2> =
            Counted { one: t("Nœuds sains\u{a0}: {0}/{1}."), many: t("Nœuds sains\u{a0}: {0}/{1}.") },
            Counted { one: t("{0} of {1} nodes is healthy."), many: t("{0} of {1} nodes are healthy.") };
        /// Value: how many other nodes are coming back, which are not counted as healthy yet.
        also_returning: Counted<1> =
            Counted { one: t("{0} autre revient."), many: t("{0} autres reviennent.") },
            Counted { one: t("{0} other is coming back."), many: t("{0} others are coming back.") };
        reached: Template<2> = t("Nœuds joignables\u{a0}: {0}/{1}."), t("{0} of {1} nodes can be reached.");

        /// Value: how many more nodes may fail.
        may_fail: Counted<1> =
            Counted {
                one: t("{0} peut tomber en panne sans aucune interruption."),
                many: t("{0} peuvent tomber en panne sans aucune interruption."),
            },
            Counted {
                one: t("{0} may fail without any interruption."),
                many: t("{0} may fail without any interruption."),
            };
        one_may_fail =
            "L’un d’eux peut tomber en panne sans aucune interruption.",
            "One may fail without any interruption.";
        /// Beside a node in trouble. Value: how many more nodes may fail.
        more_may_fail: Counted<1> =
            Counted {
                one: t("{0} autre peut tomber en panne sans aucune interruption."),
                many: t("{0} autres peuvent tomber en panne sans aucune interruption."),
            },
            Counted {
                one: t("{0} more may fail without any interruption."),
                many: t("{0} more may fail without any interruption."),
            };
        none_may_fail = "Si un nœud tombe en panne, les réservations s’arrêtent.", "If a node fails, bookings stop.";
        next_stops =
            "Si un autre tombe en panne, les réservations s’arrêtent.",
            "If another one fails, bookings stop.";
        /// Value: the time of day.
        since: Template<1> = t("Depuis {0}."), t("Since {0}.");
        /// Value: their hosts.
        gateways_lost: Counted<1> =
            Counted { one: t("La passerelle {0} est injoignable."), many: t("Les passerelles {0} sont injoignables.") },
            Counted { one: t("Gateway {0} cannot be reached."), many: t("Gateways {0} cannot be reached.") };
        gateway_advice =
            "Vérifiez la machine de cette passerelle, le réseau, son certificat, et que --origin y nomme l’adresse de cette page.",
            "Check the machine of that gateway, the network, its certificate, and that its --origin names the address of this page.";
        /// Several nodes. Value: their numbers or names.
        nodes: Template<1> = t("nœuds\u{a0}{0}"), t("nodes\u{a0}{0}");
        /// Placed before the last item of a list.
        and = " et ", " and ";

        restart_it =
            "Redémarrez-le\u{a0}: les réservations reprendront d’elles-mêmes, et rien n’est perdu.",
            "Restart it: bookings resume by themselves, and nothing is lost.";
        restart_one =
            "Redémarrez-en un\u{a0}: les réservations reprendront d’elles-mêmes, et rien n’est perdu.",
            "Restart one of them: bookings resume by themselves, and nothing is lost.";
        restart_several: Template<1> =
            t("Redémarrez-en {0}\u{a0}: les réservations reprendront d’elles-mêmes, et rien n’est perdu."),
            t("Restart {0} of them: bookings resume by themselves, and nothing is lost.");
        resuming =
            "Les réservations vont reprendre d’elles-mêmes, et rien n’est perdu.",
            "Bookings are about to resume by themselves, and nothing is lost.";
        no_agreement =
            "Les nœuds ne se mettent pas d’accord\u{a0}: vérifiez le réseau entre eux. Rien n’est perdu.",
            "The nodes cannot agree: check the network between them. Nothing is lost.";
        searching_works = "La recherche fonctionne toujours.", "Searching still works.";
        probably_fine =
            "Les nœuds fonctionnent sans doute\u{a0}: vérifiez la connexion de cet appareil.",
            "The nodes are probably fine: check the connection of this device.";
        others_reach_it =
            "Les deux répondent\u{a0}: le problème est entre eux.",
            "Both are running: the fault is between the two.";
        others_hear_it =
            "Les autres nœuds y ont toujours accès. Si la machine a été remplacée, son adresse a peut-être changé.",
            "The other nodes still hear it. If the machine was replaced, its address may have changed.";
        check_network = "Vérifiez le réseau entre les nœuds.", "Check the network between the nodes.";
        not_used = "Un autre cluster n’est pas utilisé.", "Another cluster is not used.";
        counted_once = "Il compte une seule fois.", "It counts once.";
        faster_ones = "Les requêtes vont à un nœud plus rapide.", "Requests go to a faster node.";

        find_cause = "Trouver la cause", "Find the cause";
        check_list = "Vérifier la liste", "Check the list";
        see_connections = "Voir les liaisons", "View the connections";

        /// The following describe the situation in the header and in the tab's title. Value: the node.
        short_down: Template<1> = t("{0} en panne"), t("{0} down");
        short_irregular: Template<1> = t("{0} instable"), t("{0} unstable");
        short_slow: Template<1> = t("{0} lent"), t("{0} slow");
        short_stopped = "Réservations arrêtées", "Bookings stopped";
        short_unreachable = "Injoignable", "Unreachable";
        short_offline = "Hors ligne", "Offline";
        short_list = "Liste à vérifier", "Check the list";
        short_cut = "Liaison coupée", "Connection cut";
        short_back = "Reprise", "Recovering";
        short_checking = "Contrôle", "Checking";

        /// For travellers and providers. Value: the duration.
        service_away = "Le service est momentanément indisponible.", "The service is unavailable for the moment.";
        again_in: Template<1> = t("Nouvel essai dans {0}."), t("Trying again in {0}.");
        again_now = "Nouvel essai en cours…", "Trying again…";
        you_are_offline =
            "Vous êtes hors ligne. Une réservation en cours se terminera dès votre retour en ligne.",
            "You are offline. We finish your booking as soon as you are back.";
    }
}

texts! {
    /// Texts that say no more than the evidence allows.
    pub(crate) fn evidence() -> EvidenceText {
        check_device =
            "Cela ne dit rien des nœuds\u{a0}: vérifiez la connexion de cet appareil.",
            "This says nothing about the nodes: check the connection of this device.";
        site_unreachable = "Ce site et ses nœuds sont injoignables", "This site and its nodes cannot be reached";
        short_site_unreachable = "Site injoignable", "Site unreachable";
        next_may_stop = "Une seule panne peut arrêter les réservations.", "A single failure may now stop bookings.";
        bookings_resumed = "Les réservations ont repris.", "Bookings have resumed.";
        /// Value: the time of day.
        watched_until: Template<1> = t("En observation jusque vers {0}."), t("Under observation until about {0}.");
        no_majority =
            "Les autres ne forment pas de majorité\u{a0}: vérifiez-les, ainsi que le réseau entre eux. Rien n’est perdu.",
            "The others form no majority: check them and the network between them. Nothing is lost.";
        /// Value: the nodes, with the article that French requires.
        fails_calls: Counted<1> =
            Counted {
                one: t("{0} répond aux contrôles, mais ses requêtes échouent."),
                many: t("{0} répondent aux contrôles, mais leurs requêtes échouent."),
            },
            Counted {
                one: t("{0} answers health checks, but fails requests."),
                many: t("{0} answer health checks, but fail requests."),
            };
    }
}
