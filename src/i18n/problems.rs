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
        /// Pages avoid such a node, so it may have recovered unseen.
        failing_lately: Counted<1> =
            Counted { one: t("{0} vient d’échouer à des requêtes"), many: t("{0} viennent d’échouer à des requêtes") },
            Counted { one: t("{0} has failed requests in the last minute"), many: t("{0} have failed requests in the last minute") };
        failing_from_here: Counted<1> =
            Counted {
                one: t("Depuis ce navigateur, les requêtes vers {0} échouent, mais une passerelle l’atteint"),
                many: t("Depuis ce navigateur, les requêtes vers {0} échouent, mais une passerelle les atteint"),
            },
            Counted {
                one: t("Requests to {0} fail from here, but a gateway reaches it"),
                many: t("Requests to {0} fail from here, but a gateway reaches them"),
            };
        failing_bookings: Counted<1> =
            Counted { one: t("{0} a échoué à des réservations"), many: t("{0} ont échoué à des réservations") },
            Counted { one: t("{0} has failed bookings"), many: t("{0} have failed bookings") };
        failing_sign_ins: Counted<1> =
            Counted { one: t("{0} vient d’échouer à des authentifications"), many: t("{0} viennent d’échouer à des authentifications") },
            Counted { one: t("{0} has failed sign-ins in the last minute"), many: t("{0} have failed sign-ins in the last minute") };
        failing_checks: Counted<1> =
            Counted { one: t("{0} échoue aux contrôles de santé"), many: t("{0} échouent aux contrôles de santé") },
            Counted { one: t("{0} fails health checks"), many: t("{0} fail health checks") };
        unstable: Counted<1> =
            Counted { one: t("{0} est instable"), many: t("{0} sont instables") },
            Counted { one: t("{0} is unstable"), many: t("{0} are unstable") };
        by_gateway: Template<1> = t("La passerelle n’atteint pas {0}"), t("The gateway cannot reach {0}");
        link: Template<1> = t("La liaison entre {0} est coupée"), t("The link between {0} is cut");
        several_links: Template<1> =
            t("Plusieurs liaisons entre {0} sont coupées"), t("Several links between {0} are cut");
        one_way: Template<1> =
            t("La liaison entre {0} est coupée dans un sens"),
            t("The link between {0} is cut in one direction");
        unreachable_leader: Template<1> =
            t("{0} est injoignable, mais reste leader"),
            t("{0} cannot be reached, but still leads");
        heartbeats_go_out =
            "Ses messages sortent, donc aucun autre nœud n’est élu.",
            "Its heartbeats go out, so no other node is elected.";
        several = "Plusieurs problèmes", "Several problems";
        stops_recur = "Des interruptions se répètent.", "Interruptions keep recurring.";

        /// The members of the cluster that are not in the list. Value: their number.
        unlisted_down: Counted<1> =
            Counted { one: t("{0} membre absent de la liste est en panne"), many: t("{0} membres absents de la liste sont en panne") },
            Counted { one: t("{0} member that is not in the list is down"), many: t("{0} members that are not in the list are down") };
        /// For the header, which has little room. Value: a number of members.
        unlisted_down_short: Template<1> = t("{0} en panne"), t("{0} down");
        /// It follows the number of nodes that may fail. Value: a number of members.
        unlisted_in_doubt: Counted<1> =
            Counted {
                one: t("{0} membre absent de la liste n’est pas compté comme réserve, car cette page ne peut pas le vérifier."),
                many: t("{0} membres absents de la liste ne sont pas comptés comme réserve, car cette page ne peut pas les vérifier."),
            },
            Counted {
                one: t("{0} member outside the list is not counted as a spare, because this page cannot check it."),
                many: t("{0} members outside the list are not counted as spares, because this page cannot check them."),
            };
        learning: Counted<1> =
            Counted { one: t("{0} ne vote pas encore"), many: t("{0} ne votent pas encore") },
            Counted { one: t("{0} does not vote yet"), many: t("{0} do not vote yet") };
        bottleneck: Template<1> =
            t("Une passerelle ne peut compter que sur {0}."),
            t("A gateway can count only on {0}.");
        suspected: Counted<1> =
            Counted {
                one: t("{0} échoue peut-être à des réservations"),
                many: t("{0} échouent peut-être à des réservations"),
            },
            Counted { one: t("{0} may be failing bookings"), many: t("{0} may be failing bookings") };
        may_not_forward =
            "Rien n’indique que les autres nœuds relaient les réservations à un leader hors de portée des voyageurs.",
            "The other nodes might not forward bookings to a leader that travellers cannot use.";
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
        row_in_doubt = "absent à l’instant de la liste d’une passerelle", "just missing from a gateway’s list";

        all_answer = "Tous les nœuds répondent", "All nodes answer";
        unconfirmed = "Rien ne confirme que l’on peut réserver.", "Bookings cannot be confirmed.";
        unlisted_leader =
            "Le leader n’est pas dans la liste, et aucun nœud ne lui transmet les réservations.",
            "The leader is not in the list, and no node forwards bookings to it.";
        unserved = "Aucun nœud n’a servi les derniers voyageurs.", "No node has served the last travellers.";
        unserved_advice =
            "Reconnectez-vous et réservez une place pour voir l’erreur.",
            "Sign in anew and make a booking to see the error.";
        /// Values: how many nodes answer, and how many there are.
        answering: Counted<2> =
            Counted { one: t("Nœuds qui répondent\u{a0}: {0}/{1}."), many: t("Nœuds qui répondent\u{a0}: {0}/{1}.") },
            Counted { one: t("{0} of {1} nodes answers."), many: t("{0} of {1} nodes answer.") };
        /// Values: how many nodes are healthy or coming back, and how many there are.
        working: Counted<2> =
            Counted { one: t("Nœuds en état de marche\u{a0}: {0}/{1}."), many: t("Nœuds en état de marche\u{a0}: {0}/{1}.") },
            Counted { one: t("{0} of {1} nodes is working."), many: t("{0} of {1} nodes are working.") };
        untold = "Ils n’indiquent pas si l’on peut réserver.", "They do not report whether bookings are possible.";
        majority_is_back = "Une majorité répond de nouveau, mais la reprise des réservations n’est pas confirmée.",
            "A majority answers again, but it is not confirmed that bookings have resumed.";
        nodes_are_back = "Cette page joint de nouveau les nœuds.", "This page reaches the nodes again.";
        intercepted = "Autre chose répond à la place des nœuds.", "Something else answers in place of the nodes.";
        no_margin = "Ils n’indiquent pas combien peuvent tomber en panne.", "They do not report how many may fail.";
        /// Value: a number of nodes.
        others: Template<1> = t("{0} autres"), t("{0} others");
        needed: Template<1> = t("N’arrêtez pas {0}."), t("Do not stop {0}.");
        needed_as_way: Template<1> =
            t("N’arrêtez pas {0}, sinon les réservations risquent de ne plus parvenir au leader."),
            t("Do not stop {0}, or bookings may no longer get to the leader.");
        start: Template<1> = t("Démarrez {0}."), t("Start {0}.");
        sole_tester: Template<2> =
            t("Si {0} fonctionne, vérifiez sa liaison avec {1}, le seul à le tester."),
            t("If {0} works, check its link to {1}, which alone tests it.");
        one_still_runs =
            "Un nœud qui semble en panne répond encore aux autres\u{a0}: vérifiez lequel avant d’en redémarrer un.",
            "A node that seems down still answers its peers: check which before you restart one.";
        see_logs = "Consultez les journaux des nœuds, puis vérifiez leur réseau.",
            "Look at the logs of the nodes, then check their network.";

        /// What a row says. Value: its figure.
        or_more: Template<1> = t("{0} au moins"), t("{0} or more");
        or_earlier: Template<1> = t("{0} ou plus tôt"), t("{0} or earlier");
        behind: Counted<1> =
            Counted { one: t("{0} entrée de retard"), many: t("{0} entrées de retard") },
            Counted { one: t("{0} entry behind"), many: t("{0} entries behind") };
        relapses: Template<1> = t("instable\u{a0}: {0} défaillances rapprochées"), t("unstable: {0} faults in quick succession");
        row_unreachable_leader = "injoignable, mais toujours leader", "unreachable, but still leads";
        takes: Template<1> = t("lent\u{a0}: {0}"), t("slow: {0}");
        row_failing = "ses requêtes échouent", "fails requests";
        row_failing_from_here = "requêtes en échec depuis ce navigateur", "requests from here fail";
        row_failing_bookings = "a échoué à des réservations", "has failed bookings";
        row_suspected = "échoue peut-être à des réservations", "may be failing bookings";
        row_failing_sign_ins = "a échoué à des authentifications", "has failed sign-ins";
        row_failing_lately = "a échoué à des requêtes", "has failed requests";
        row_failing_checks = "ses contrôles de santé échouent", "fails health checks";
        row_from_here = "injoignable d’ici", "unreachable from here";
        row_by_gateway = "injoignable par la passerelle", "unreachable for the gateway";
        row_twice = "listé deux fois", "listed twice";
        why_leaving = "attend que les autres prennent le relais", "waiting for the others to take over";
        why_unconfirmed = "attend que les réservations soient confirmées", "waiting until bookings can be confirmed";

        /// Incidents and alerts that have ended.
        was_lagging: Template<1> = t("{0} était en retard"), t("{0} was lagging behind");
        was_failing: Template<1> = t("{0} échouait aux requêtes"), t("{0} failed requests");
        was_failing_from_here: Template<1> = t("Depuis ce navigateur, les requêtes vers {0} échouaient"), t("Requests to {0} failed from here");
        was_failing_bookings: Template<1> = t("{0} échouait à des réservations"), t("{0} failed bookings");
        was_failing_sign_ins: Template<1> = t("{0} ne parvenait pas à authentifier les utilisateurs"), t("{0} failed sign-ins");
        was_failing_checks: Template<1> = t("{0} échouait aux contrôles de santé"), t("{0} failed health checks");
        only_from_here = "une passerelle n’a rien constaté", "a gateway found nothing wrong";
        only_checks = "seuls les contrôles de santé", "only health checks";
        was_unstable: Template<1> = t("{0} était instable"), t("{0} was unstable");
        was_unreachable: Template<1> = t("{0} était injoignable"), t("{0} was unreachable");
        is_unreachable: Template<1> = t("{0} est injoignable"), t("{0} is unreachable");
        was_link: Template<1> = t("La liaison entre {0} était coupée"), t("The link between {0} was cut");
        misconfigured: Template<1> = t("Mauvais nœud à l’adresse indiquée\u{a0}: {0}"), t("Wrong node at the listed address: {0}");
        /// Value: one of the sentences above.
        resolved: Template<1> = t("Résolu\u{a0}: {0}."), t("Resolved: {0}.");
        distorted_by_drill =
            "Un exercice de panne fausse cet onglet\u{a0}: ouvrez la vue d’ensemble dans un autre pour savoir quoi faire.",
            "A failure drill distorts this tab, so open the overview in another one to see what to do.";
        site_is_back = "Le site est de nouveau joignable.", "The site can be reached again.";
        unwatched = "Sans surveillance", "Not watched";
        partly_watched = "en partie sans surveillance", "partly not watched";
        no_stop_seen = "aucun arrêt des réservations constaté", "no stop of bookings seen";

        /// After "Bookings stopped": the nodes that did not answer.
        without_nodes: Template<1> = t("sans {0}"), t("without {0}");

        statistics = "Ce que ce navigateur a mesuré", "What this browser has measured";
    }
}

texts! {
    /// What to do about a problem. The values are nodes, with the article that French requires.
    pub(crate) fn remedies() -> RemedyText {
        wait =
            "Attendez quelques secondes\u{a0}: les réservations vont peut-être reprendre.",
            "Wait a few seconds: bookings may be about to resume.";
        stop: Template<1> = t("Arrêtez {0}, ou ouvrez ses ports."), t("Stop {0}, or open its ports.");
        restart: Template<1> = t("Redémarrez {0}."), t("Restart {0}.");
        repair_way: Template<1> =
            t("Vérifiez le réseau vers {0} et l’adresse dans la liste, puis les journaux."),
            t("Check the network on the way to {0} and the address in the list, then the logs.");
        repair_link: Template<1> = t("Vérifiez le réseau entre {0}."), t("Check the network between {0}.");
        repair_links: Template<2> = t("Vérifiez le réseau entre {0} et {1}, puis leurs journaux."),
            t("Check the network between {0} and {1}, then their logs.");
        repair_own_way =
            "D’autres ont réservé depuis. Vérifiez le réseau entre cette page et les nœuds, et le délai d’attente dans les réglages.",
            "Others have booked since. Check the network from this page to the nodes, and the timeout in the settings.";
        repair_own_gateway =
            "Vérifiez le réseau entre la passerelle de cette page et les nœuds, qu’une autre passerelle atteint.",
            "Check the network between this page’s gateway and the nodes, which another gateway reaches.";
        repair_gateway =
            "Vérifiez le réseau entre la passerelle des voyageurs et les nœuds, ou dirigez-les vers une autre passerelle.",
            "Check the network between the travellers’ gateway and the nodes, or send them to another gateway.";
        repair_network = "Vérifiez le réseau entre les nœuds, puis leurs journaux.",
            "Check the network between the nodes, then their logs.";
        read_log: Counted<1> =
            Counted { one: t("Examinez {0}\u{a0}: journal, puis réseau."), many: t("Examinez {0}\u{a0}: journaux, puis réseau.") },
            Counted { one: t("Read the log of {0}, then check its network."), many: t("Read the logs of {0}, then check their network.") };
        read_logs_with_leader: Template<1> =
            t("Examinez {0} et le leader\u{a0}: journaux, puis réseau."),
            t("Read the logs of {0} and the leader, then check their network.");
        find_nodes =
            "Vérifiez que les nœuds sont démarrés, puis leurs journaux et le réseau qui y mène.",
            "Check that the nodes are running, then their logs and the network to them.";
        find_cause =
            "La cause est inconnue\u{a0}: consultez les journaux des nœuds, et vérifiez le réseau entre eux.",
            "The cause is unknown: read the logs of the nodes, and check the network between them.";
        find_cause_of: Template<1> =
            t("Examinez {0}\u{a0}: journal et réseau, avant tout redémarrage."),
            t("Look at the log and the network of {0} before any restart.");
        correct_list_or_follow =
            "Corrigez la liste des nœuds. Si le cluster a été recréé, choisissez «\u{a0}Utiliser ce cluster\u{a0}».",
            "Correct the list of nodes. If the cluster has been recreated, select “Use this cluster”.";
        correct_list = "Corrigez la liste des nœuds.", "Correct the list of nodes.";
    }
}
