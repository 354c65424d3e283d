//! Texts for operators about nodes that are out of service, and about gateways.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// What the situation says. Values: the nodes, with the article that French requires.
    pub(crate) fn planned() -> PlannedText {
        is_out: Counted<1> =
            Counted { one: t("{0} est en maintenance"), many: t("{0} sont en maintenance") },
            Counted { one: t("{0} is out of service"), many: t("{0} are out of service") };
        /// While such a node still runs.
        next_stops =
            "Si un autre nœud tombe en panne pendant cet arrêt, les réservations s’arrêtent.",
            "If another node fails while it is stopped, bookings stop.";
        too_many = "S’ils sont tous arrêtés, les réservations s’arrêtent.", "If all of them are stopped, bookings stop.";
        short: Template<1> = t("{0} en maintenance"), t("{0} out of service");
    }
}

texts! {
    /// The texts of the monitor and of the incidents. Unless noted, the value is the node.
    pub(crate) fn maintenance() -> MaintenanceText {
        take_out = "Mettre en maintenance…", "Take out of service…";
        give_back = "Remettre en service", "Return to service";

        leaving = "en cours de retrait", "leaving";
        ready = "en maintenance\u{a0}: arrêt sans risque", "out of service: safe to stop";
        unused = "en maintenance\u{a0}: n’est plus utilisé", "out of service: no longer used";
        why_untold =
            "les autres n’indiquent pas tous l’état de leurs liaisons\u{a0}; lisez leurs journaux avant de l’arrêter",
            "not all others report on their links; read their logs before you stop it";
        stopped = "en maintenance\u{a0}: arrêté", "out of service: stopped";
        silent = "en maintenance\u{a0}: ne répond pas", "out of service: no answer";
        unreached = "en maintenance\u{a0}: en marche, mais injoignable", "out of service: running, but unreachable";
        why_unreached =
            "si la machine a été remplacée, corrigez son adresse dans la liste",
            "if the machine was replaced, correct its address in the list";
        needed = "en maintenance\u{a0}: ne pas l’arrêter", "out of service: do not stop";
        returning = "de retour", "returning";
        cut_off = "coupé de la majorité", "cut off from the majority";
        why_needed = "sans lui, les réservations ne sont pas assurées", "bookings are not certain without it";
        why_last_resort =
            "des voyageurs peuvent en dépendre\u{a0}; reconnectez-vous et réservez pour voir si un autre nœud les sert",
            "travellers may depend on it; sign in anew and book to see whether another node serves them";
        why_leader =
            "sans lui, les réservations risquent de ne pas parvenir au leader",
            "without it, bookings might not get to the leader";
        why_hidden =
            "cette page ne peut pas savoir si les voyageurs de l’une des passerelles dépendent de ce nœud",
            "this page cannot tell whether the travellers of one gateway depend on this node";
        why_waits = "les pages relisent config.json sous une minute", "pages read config.json again within a minute";
        why_election =
            "si chaque machine a la ligne\u{a0}; s’il est leader, l’arrêter coûte une élection",
            "once every machine has the line; if it leads, stopping it costs an election";
        why_forgotten = "depuis plus de 4\u{a0}heures\u{a0}: un oubli\u{a0}?", "for more than 4\u{a0}hours: forgotten?";
        why_awaited = "ne répond pas encore", "does not answer yet";
        why_returning = "rattrape les autres nœuds", "catching up with the others";

        title: Template<1> = t("Mettre le {0} en maintenance\u{a0}?"), t("Take {0} out of service?");
        accept = "Mettre en maintenance", "Take out of service";
        reason = "Motif, visible de tous les administrateurs (facultatif)", "Reason, shown to every administrator (optional)";
        /// Value: the limit.
        reason_too_long: Template<1> = t("Raccourcissez-le à {0} caractères."), t("Shorten it to {0} characters.");
        reason_not_kept =
            "Le nœud est en maintenance, mais le cluster n’a pas gardé votre motif\u{a0}: prévenez vos collègues.",
            "The node is out of service, but the cluster has not kept your reason: tell your colleagues.";
        cancel = "Annuler", "Cancel";
        close = "Fermer", "Close";
        effect: Template<1> =
            t("Les pages de tous les utilisateurs quittent le {0}. S’il est leader, un autre nœud le devient. Sa ligne indiquera quand il peut être arrêté."),
            t("Everybody’s pages leave {0}. If it is the leader, another node takes the lead. Its row will say when it is safe to stop.");
        unnoticed = "Les voyageurs ne remarquent rien.", "Travellers notice nothing.";
        may_be_noticed =
            "Cette page ne peut pas savoir de quels nœuds dépendent les voyageurs de l’une des passerelles\u{a0}: leurs réservations peuvent échouer.",
            "This page cannot tell which nodes the travellers of one gateway depend on, so their bookings may fail.";
        /// Begins a sentence.
        has_stood_in: Template<1> =
            t("Le {0} a servi des voyageurs qu’un autre nœud n’avait pas servis. Si celui-ci n’est pas réparé, les réservations peuvent échouer."),
            t("{0} has served travellers whom another node had failed. If that one is not repaired, bookings may fail.");
        may_miss_leader: Template<1> =
            t("Cette page ne peut pas savoir si toutes les passerelles atteignent le {0}, et certains nœuds ne transmettent pas les réservations\u{a0}: elles peuvent s’arrêter."),
            t("This page cannot tell whether every gateway reaches {0}, and not every node forwards bookings, so they may stop.");
        /// Begins a sentence. Value: the nodes with the article that French requires.
        bad_successors: Counted<1> =
            Counted {
                one: t("{0} a un problème, ou vient d’en avoir, et pourrait devenir leader\u{a0}: les réservations risqueraient alors d’être lentes, ou d’échouer."),
                many: t("{0} ont des problèmes, ou viennent d’en avoir, et l’un d’eux pourrait devenir leader\u{a0}: les réservations risqueraient alors d’être lentes, ou d’échouer."),
            },
            Counted {
                one: t("{0} has a problem, or has just had one, and may become the leader. Bookings may then be slow, or fail."),
                many: t("{0} have problems, or have just had them, and one of them may become the leader. Bookings may then be slow, or fail."),
            };
        choose_successor =
            "Choisissez d’abord «\u{a0}Remplacer le leader\u{a0}» sur la page Cluster.",
            "First select “Replace the leader” on the page Cluster.";
        /// Begins a sentence.
        slow_leader: Template<1> =
            t("Le {0} est lent. Tant qu’il sera leader, toutes les réservations peuvent l’être aussi."),
            t("{0} is slow. While it leads, all bookings may be slow too.");
        shaky_leader: Template<1> =
            t("Le {0} vient d’avoir plusieurs fois le même problème. S’il revient, les réservations peuvent s’interrompre."),
            t("{0} has just had the same problem more than once. If that returns, bookings may be interrupted.");
        cannot_lead_title: Template<1> = t("Le {0} ne peut plus devenir leader"), t("{0} can no longer become the leader");
        none_to_spare =
            "Si un autre nœud tombe en panne pendant qu’il est arrêté, les réservations peuvent s’interrompre.",
            "If another node fails while it is stopped, bookings may stop.";
        /// Value: how many other nodes may fail.
        to_spare: Counted<1> =
            Counted {
                one: t("Pendant qu’il est arrêté, les réservations continuent même si {0} autre nœud tombe en panne."),
                many: t("Pendant qu’il est arrêté, les réservations continuent même si {0} autres nœuds tombent en panne."),
            },
            Counted {
                one: t("While it is stopped, bookings continue even if {0} other node fails."),
                many: t("While it is stopped, bookings continue even if {0} other nodes fail."),
            };

        refused_title: Template<1> = t("Le cluster a besoin du {0}"), t("The cluster needs {0}");
        refused: Template<1> =
            t("Sans le {0}, les nœuds sains et en service ne forment pas une majorité. Rétablissez d’abord les autres nœuds et leurs liaisons, ou remettez-les en service."),
            t("Without {0}, the nodes that are healthy and in service are no majority. First repair the other nodes and their links, or return them to service.");
        /// The cluster refuses, although this page finds nothing wrong.
        refused_by_cluster: Template<1> =
            t("Le cluster a refusé, car les autres ne pourraient pas compter les uns sur les autres sans le {0}. Regardez leurs lignes, puis réessayez. Si cela se répète, lisez leurs journaux et vérifiez le réseau et les pare-feu entre eux."),
            t("The cluster has refused, because the others could not rely on each other without {0}. Look at their rows, and try again. If it happens again, read their logs, and check the network and the firewalls between them.");
        too_small =
            "Un cluster de moins de trois nœuds ne peut se passer d’aucun. Ajoutez des nœuds, ou prévoyez une interruption des réservations.",
            "A cluster of fewer than three nodes cannot spare any. Add nodes, or plan for an interruption of bookings.";
        until_bookings_work =
            "Tant que les réservations échouent ou s’interrompent sans cesse, cette page ne peut pas savoir de quels nœuds elles ont besoin.",
            "While bookings fail or keep stopping, this page cannot tell which nodes they need.";
        try_other_leader =
            "Pour essayer un autre leader, choisissez «\u{a0}Remplacer le leader\u{a0}» sur la page Cluster.",
            "To try another leader, select “Replace the leader” on the page Cluster.";
        relied_on =
            "Les voyageurs d’une passerelle n’ont peut-être aucun autre nœud.",
            "The travellers of a gateway may have no other node.";
        repair_others = "Rétablissez d’abord les autres nœuds et l’accès à ceux-ci.", "First repair the other nodes, and the way to them.";
        complete_list = "Complétez d’abord la liste des nœuds.", "First complete the list of nodes.";
        /// Value: the nodes with the article that French requires.
        missing: Template<1> = t("On ne peut pas compter sur {0}."), t("{0} cannot be counted on.");
        unknown_id: Template<1> =
            t("Le {0} n’a pas répondu depuis l’ouverture de cette page, qui ignore donc son identifiant. Les pages l’évitent déjà. Pour taire ses alertes\u{a0}: PUT /api/cluster/maintenance/ID."),
            t("This page does not know the id of {0}, which has not responded since it was opened. Pages avoid the node already. To silence its alerts: PUT /api/cluster/maintenance/ID.");

        file_title: Template<1> = t("Mettre le {0} en maintenance"), t("Take {0} out of service");
        file_back_title: Template<1> = t("Remettre le {0} en service"), t("Return {0} to service");
        file_steps =
            "Écrivez cette ligne dans config.json, sur chaque machine qui sert le site, puis rechargez vcube-web (SIGHUP). Sans passerelle, les pages la lisent sous une minute.",
            "Write this line into config.json on every machine that serves the site, then reload vcube-web (SIGHUP). Without a gateway, pages read it within a minute.";
        file_limit =
            "Ce serveur ne peut pas changer de leader à la demande\u{a0}: arrêter le leader coûte une élection, pendant laquelle les réservations attendent. Une réservation en cours peut être à refaire.",
            "This backend cannot hand over its leadership: stopping the leader costs an election, during which bookings wait. One that is under way may have to be made again.";
        untold =
            "Les autres nœuds répondent, mais n’indiquent pas tous s’ils s’atteignent entre eux\u{a0}: vérifiez-le avant d’arrêter celui-ci.",
            "The other nodes answer, but not all report whether they reach each other: check that before you stop this one.";

        taken_out: Template<1> = t("Les pages de tous les utilisateurs quittent le {0}."), t("Everybody’s pages are leaving {0}.");
        /// Begins a sentence.
        given_back: Template<1> = t("Le {0} est remis en service."), t("{0} is returned to service.");
        unknown: Template<1> =
            t("Le cluster n’a pas confirmé le changement. La ligne du {0} indique ce qu’il en est."),
            t("The cluster has not confirmed the change. The row of {0} shows how it stands.");
        still_pending: Template<1> =
            t("Le cluster n’a pas encore répondu au dernier changement du {0}. Réessayez dans quelques secondes."),
            t("The cluster has yet to answer the last change of {0}. Try again in a few seconds.");
        needs_majority =
            "Ce changement attend une majorité. Démarrez d’abord les nœuds arrêtés\u{a0}: même en maintenance, ils comptent.",
            "This change waits for a majority. First start the nodes that are stopped: they count even when out of service.";
        not_running =
            "Il ne répond pas encore, et compte donc comme en panne.",
            "It does not answer yet, so it counts as down.";
        used_last =
            "Tant qu’il est en maintenance, il reste utilisé en dernier.",
            "While it is out of service, it is still used last.";
        cannot_lead =
            "Leader inchangé\u{a0}: ce nœud est en maintenance. Remettez-le d’abord en service.",
            "Leader unchanged: this node is out of service. Return it to service first.";
        planned_absence =
            "Ce nœud est en maintenance\u{a0}: son absence est prévue et ne déclenche aucune alerte. Sa ligne, dans la vue d’ensemble, indique s’il peut être arrêté, et le remet en service.",
            "This node is out of service: its absence is planned, and raises no alert. Its row in the overview says whether it is safe to stop, and returns it to service.";

        watch_ended =
            "Les alertes sont interrompues, car la session est terminée. Reconnectez-vous pour les reprendre.",
            "Alerts have stopped, because the session has ended. Sign in again to resume them.";
        /// The labels of a row's buttons for screen readers.
        use_here: Template<1> = t("Utiliser le {0} dans ce navigateur"), t("Use {0} in this browser");
        reset_here: Template<1> =
            t("Réinitialiser les échecs du {0} dans ce navigateur"),
            t("Reset the failures of {0} in this browser");

        /// Values of the following: the hosts of gateways.
        gateways_without_nodes: Counted<1> =
            Counted { one: t("La passerelle {0} n’atteint aucun nœud."), many: t("Les passerelles {0} n’atteignent aucun nœud.") },
            Counted { one: t("Gateway {0} reaches no node."), many: t("Gateways {0} reach no node.") };
        gateways_with_other_nodes: Counted<1> =
            Counted { one: t("La passerelle {0} a une autre liste de nœuds."), many: t("Les passerelles {0} ont une autre liste de nœuds.") },
            Counted { one: t("Gateway {0} lists the nodes differently."), many: t("Gateways {0} list the nodes differently.") };
        may_confuse_nodes = "Cette page peut prendre un nœud pour un autre.", "This page may take one node for another.";
        same_nodes_advice =
            "Donnez les mêmes nœuds, dans le même ordre, à toutes les passerelles.",
            "Give all gateways the same nodes, in the same order.";
        no_node_advice =
            "Vérifiez-y la liste des nœuds, et le réseau qui mène à eux.",
            "Check the list of nodes there, and the network to them.";
        gateways_withholding: Counted<1> =
            Counted { one: t("L’historique de la passerelle {0} est inaccessible."), many: t("L’historique des passerelles {0} est inaccessible.") },
            Counted { one: t("The record of gateway {0} cannot be loaded."), many: t("The records of gateways {0} cannot be loaded.") };
        records_unreadable =
            "L’historique des passerelles est inaccessible.",
            "The gateways’ record cannot be loaded.";
        records_advice =
            "Cette page ne verrait pas des réservations qui échouent. Vérifiez que /status.json parvient à ce navigateur, sans cache.",
            "This page would not see bookings fail. Check that /status.json reaches this browser, and is not cached.";
        gateways_with_few_nodes: Counted<1> =
            Counted {
                one: t("La passerelle {0} a des difficultés avec certains nœuds\u{a0}: lisez son journal."),
                many: t("Les passerelles {0} ont des difficultés avec certains nœuds\u{a0}: lisez leurs journaux."),
            },
            Counted {
                one: t("Gateway {0} has trouble with some nodes: read its log."),
                many: t("Gateways {0} have trouble with some nodes: read their logs."),
            };
        gateways_full: Counted<1> =
            Counted { one: t("La passerelle {0} est saturée et refuse des visiteurs."), many: t("Les passerelles {0} sont saturées et refusent des visiteurs.") },
            Counted { one: t("Gateway {0} is full, and turns visitors away."), many: t("Gateways {0} are full, and turn visitors away.") };
        full_advice =
            "Cherchez «\u{a0}refused with 503\u{a0}» dans le journal de la passerelle, qui indique quoi changer.",
            "Find “refused with 503” in the gateway’s log, which says what to change.";
        gateways_refusing: Counted<1> =
            Counted {
                one: t("La passerelle {0} refuse les pages d’une adresse inconnue, et personne n’y réserve."),
                many: t("Les passerelles {0} refusent les pages d’une adresse inconnue, et personne n’y réserve."),
            },
            Counted {
                one: t("Gateway {0} refuses pages from an unlisted address, and nobody books there."),
                many: t("Gateways {0} refuse pages from an unlisted address, and nobody books there."),
            };
        refusing_advice =
            "Cherchez «\u{a0}Refused a page\u{a0}» dans le journal de la passerelle. Si cette adresse est la vôtre, ajoutez-la à --origin.",
            "Find “Refused a page” in the gateway’s log. If that address is yours, add it to --origin.";
        gateways_blocked: Counted<1> =
            Counted { one: t("Cette page ne voit pas la nouvelle passerelle {0}."), many: t("Cette page ne voit pas les nouvelles passerelles {0}.") },
            Counted { one: t("This page does not see the new gateway {0}."), many: t("This page does not see the new gateways {0}.") };
        new_tab_advice =
            "Pour savoir si les réservations y aboutissent, ouvrez cette page dans un nouvel onglet.",
            "To see whether bookings succeed there, open this page in a new tab.";
        troubled_elsewhere: Counted<1> =
            Counted { one: t("Un problème concerne {0}, absent de la liste de ce navigateur."), many: t("Des problèmes concernent {0}, absents de la liste de ce navigateur.") },
            Counted { one: t("A problem concerns {0}, which this browser’s list lacks."), many: t("Problems concern {0}, which this browser’s list lacks.") };
        site_list_advice =
            "Pour savoir quoi faire, complétez la liste dans les réglages.",
            "To see what to do, complete the list in the settings.";
        /// The gateways miss it, or it reaches no node. Travellers may still be served there.
        gateway_is_out: Template<1> = t("La passerelle {0} échoue aux contrôles"), t("Gateway {0} fails its checks");
        gateway_was_out: Template<1> = t("La passerelle {0} a échoué aux contrôles"), t("Gateway {0} failed its checks");
        missed_gateway_advice =
            "Vérifiez sa machine, son certificat, et son réseau vers les nœuds et les autres passerelles.",
            "Check its machine, its certificate, and its network to the nodes and the other gateways.";
        /// Only this browser has missed it.
        gateway_is_unusable: Template<1> = t("La passerelle {0} est inutilisable d’ici"), t("Gateway {0} cannot be used from here");
        gateway_was_unusable: Template<1> = t("La passerelle {0} était inutilisable d’ici"), t("Gateway {0} could not be used from here");

        /// Value of these two: the node with the article that French requires.
        was_out: Template<1> = t("{0} était en maintenance"), t("{0} was out of service");
        was_cut_off: Template<1> = t("{0} était coupé de la majorité"), t("{0} was cut off from the majority");
        /// Value: a duration.
        at_most: Template<1> = t("au plus {0}"), t("at most {0}");
        is_planned = "maintenance", "maintenance";
        /// Value: the administrator.
        planned_by: Template<1> = t("maintenance, par {0}"), t("maintenance, by {0}");
    }
}
