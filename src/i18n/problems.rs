//! Texts about the problems that the monitor finds.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// Unless noted, the values are nodes, with the article that French requires.
    pub(crate) fn problems() -> ProblemText {
        lagging: Counted<1> =
            Counted { one: t("{0} est en retard"), many: t("{0} sont en retard") },
            Counted { one: t("{0} is lagging behind"), many: t("{0} are lagging behind") };
        failing: Counted<1> =
            Counted { one: t("{0} échoue aux requêtes"), many: t("{0} échouent aux requêtes") },
            Counted { one: t("{0} fails requests"), many: t("{0} fail requests") };
        unstable: Counted<1> =
            Counted { one: t("{0} est instable"), many: t("{0} sont instables") },
            Counted { one: t("{0} is unstable"), many: t("{0} are unstable") };
        by_gateway: Template<1> = t("La passerelle n’atteint pas {0}"), t("The gateway cannot reach {0}");
        link: Template<1> = t("La liaison entre {0} est coupée"), t("The link between {0} is cut");
        one_way: Template<1> =
            t("La liaison entre {0} est coupée dans un sens"),
            t("The link between {0} is cut in one direction");
        no_link: Template<2> = t("{0} n’a plus de liaison avec {1}."), t("{0} has no link to {1}.");

        /// The members of the cluster that are not in the list. Value: their number.
        unlisted_down: Counted<1> =
            Counted { one: t("{0} membre absent de la liste est en panne"), many: t("{0} membres absents de la liste sont en panne") },
            Counted { one: t("{0} member that is not in the list is down"), many: t("{0} members that are not in the list are down") };
        /// For the header, which has little room. Value: a number of members.
        unlisted_down_short: Template<1> = t("{0} en panne"), t("{0} down");
        unlisted_advice =
            "Démarrez ces membres, ou retirez du cluster ceux qui ne reviendront pas.",
            "Start the missing members, or remove from the cluster those that will not return.";
        unlisted_are_down = "Panne de membres absents de la liste", "Members that are not in the list are down";
        unlisted_were_down = "Des membres absents de la liste étaient en panne", "Members that are not in the list were down";
        unlisted_title = "Membres absents de la liste", "Members that are not in the list";
        unlisted_why =
            "Ils comptent pour la majorité. Leur état est celui que rapportent les autres nœuds.",
            "They count towards the majority. Their condition is what the other nodes report.";
        /// Value: the id that the nodes use for it.
        member: Template<1> = t("Membre d’identifiant {0}"), t("Member with id {0}");
        unlisted_is_up = "répond", "answers";
        unlisted_is_down = "en panne", "down";
        row_in_doubt = "absent de la liste d’une passerelle", "a gateway does not list it";

        all_answer = "Tous les nœuds répondent", "All nodes answer";
        unconfirmed = "Rien ne confirme que l’on peut réserver.", "Bookings cannot be confirmed.";
        /// Values: how many nodes answer, and how many there are.
        answering: Template<2> = t("Nœuds qui répondent\u{a0}: {0}/{1}."), t("{0} of {1} nodes answer.");
        /// Values: how many nodes are healthy or coming back, and how many there are.
        working: Counted<2> =
            Counted { one: t("Nœuds en état de marche\u{a0}: {0}/{1}."), many: t("Nœuds en état de marche\u{a0}: {0}/{1}.") },
            Counted { one: t("{0} of {1} nodes is working."), many: t("{0} of {1} nodes are working.") };
        untold = "Ils n’indiquent pas si l’on peut réserver.", "They do not report whether bookings are possible.";
        no_margin = "Ils n’indiquent pas combien peuvent tomber en panne.", "They do not report how many may fail.";
        /// Value: a number of nodes.
        others: Template<1> = t("{0} autres"), t("{0} others");
        needed: Template<1> = t("N’arrêtez pas {0}."), t("Do not stop {0}.");
        start: Template<1> = t("Démarrez {0}."), t("Start {0}.");
        start_all =
            "Redémarrez ceux qui sont arrêtés ou bloqués\u{a0}: les réservations reprendront avec la majorité, et rien n’est perdu.",
            "Restart those that have stopped or hang: bookings resume with the majority, and nothing is lost.";
        awaits_election =
            "Une majorité est revenue\u{a0}: attendez qu’elle élise un leader. Rien n’est perdu.",
            "A majority is back: wait for it to elect a leader. Nothing is lost.";
        sole_tester: Template<2> =
            t("Démarrez {0}, ou redémarrez-le s’il est bloqué. S’il fonctionne, vérifiez sa liaison avec {1}, le seul à le tester."),
            t("Start {0}, or restart it if it hangs. If it works, check its link to {1}, which alone tests it.");
        one_still_runs =
            "Un nœud qui semble en panne répond encore aux autres\u{a0}: vérifiez lequel avant d’en redémarrer un.",
            "A node that seems down still answers its peers: check which before you restart one.";
        gateway_advice =
            "Les autres nœuds y ont accès\u{a0}: vérifiez le réseau de la passerelle ou, si la machine a été remplacée, son adresse dans la liste.",
            "Other nodes still have contact: check the gateway’s network or, if the machine was replaced, its address in the list.";
        see_logs = "Consultez les journaux des nœuds.", "Look at the logs of the nodes.";

        /// What a row says. Value: its figure.
        or_more: Template<1> = t("{0} au moins"), t("{0} or more");
        or_earlier: Template<1> = t("{0} ou plus tôt"), t("{0} or earlier");
        behind: Counted<1> =
            Counted { one: t("{0} entrée de retard"), many: t("{0} entrées de retard") },
            Counted { one: t("{0} entry behind"), many: t("{0} entries behind") };
        outages: Template<1> = t("instable\u{a0}: {0} pannes rapprochées"), t("unstable: down {0} times in a row");
        takes: Template<1> = t("lent\u{a0}: {0}"), t("slow: {0}");
        row_failing = "ses requêtes échouent", "fails requests";
        row_from_here = "injoignable d’ici", "unreachable from here";
        row_by_gateway = "injoignable par la passerelle", "unreachable for the gateway";
        row_twice = "listé deux fois", "listed twice";
        why_leaving = "attend que les autres prennent le relais", "waiting for the others to take over";
        why_unconfirmed = "attend que les réservations soient confirmées", "waiting until bookings can be confirmed";

        /// Incidents and alerts that have ended.
        was_lagging: Template<1> = t("{0} était en retard"), t("{0} was lagging behind");
        was_failing: Template<1> = t("{0} échouait aux requêtes"), t("{0} failed requests");
        was_unstable: Template<1> = t("{0} était instable"), t("{0} was unstable");
        was_unreachable: Template<1> = t("{0} était injoignable"), t("{0} was unreachable");
        is_unreachable: Template<1> = t("{0} est injoignable"), t("{0} is unreachable");
        was_link: Template<1> = t("La liaison entre {0} était coupée"), t("The link between {0} was cut");
        misconfigured: Template<1> = t("Erreur dans la liste\u{a0}: {0}"), t("Mistake in the list: {0}");
        /// Value: one of the sentences above.
        resolved: Template<1> = t("Résolu\u{a0}: {0}."), t("Resolved: {0}.");
        site_is_back = "Le site est de nouveau joignable.", "The site can be reached again.";
        unwatched = "Sans surveillance", "Not watched";
        partly_watched = "en partie sans surveillance", "partly not watched";
        no_stop_seen = "aucun arrêt des réservations constaté", "no stop of bookings seen";

        statistics = "Ce que ce navigateur a mesuré", "What this browser has measured";
    }
}
