//! Texts of the page about who reaches whom, and of its summary on the administrator's page.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn cluster() -> ClusterText {
        title = "Connectivité du cluster", "Cluster connectivity";
        verdict = "Diagnostic", "Diagnosis";
        to_page = "Voir la connectivité", "View connectivity";


        agree = "Tous les nœuds communiquent entre eux.", "All nodes can reach each other.";
        alone = "Le seul nœud configuré répond.", "The only configured node is responding.";
        /// Value: the nodes that do not respond, whose number selects the form.
        agree_without: Counted<1> =
            Counted {
                one: t("Injoignable\u{a0}: {0}. Tous les autres nœuds communiquent entre eux."),
                many: t("Injoignables\u{a0}: {0}. Tous les autres nœuds communiquent entre eux."),
            },
            Counted {
                one: t("Unreachable: {0}. All other nodes can reach each other."),
                many: t("Unreachable: {0}. All other nodes can reach each other."),
            };
        /// Like `agree_without`, next to another finding.
        unreachable: Counted<1> =
            Counted { one: t("Injoignable\u{a0}: {0}."), many: t("Injoignables\u{a0}: {0}.") },
            Counted { one: t("Unreachable: {0}."), many: t("Unreachable: {0}.") };
        waiting = "En attente du rapport de chaque nœud.", "Waiting for every node to report.";
        waiting_about: Template<1> =
            t("État pas encore établi pour {0}\u{a0}: des rapports manquent ou diffèrent."),
            t("Status not settled yet for {0}: reports are missing or differ.");
        untold = "Aucun nœud ne signale l’état des autres.", "No node reports the status of the others.";
        /// Values: the node that sends and the node that it cannot reach.
        cut: Template<2> =
            t("Coupure à sens unique\u{a0}: {0} n’atteint plus {1}."),
            t("One-way link failure: {0} cannot reach {1}.");
        cut_both: Template<2> =
            t("Liaison coupée entre {0} et {1}\u{a0}: les autres nœuds atteignent les deux."),
            t("Link failure between {0} and {1}: other nodes can reach both.");
        cut_browser: Template<1> =
            t("Coupure à sens unique\u{a0}: ce navigateur n’atteint pas {0}, contrairement aux autres nœuds."),
            t("One-way link failure: this browser cannot reach {0}, but the other nodes can.");
        /// Values: the nodes with the majority and the isolated ones, whose number selects the form.
        split: Counted<2> =
            Counted {
                one: t("Partition réseau\u{a0}: {0} ont la majorité, {1} est isolé."),
                many: t("Partition réseau\u{a0}: {0} ont la majorité, {1} sont isolés."),
            },
            Counted {
                one: t("Network partition: {0} have the majority; {1} is isolated."),
                many: t("Network partition: {0} have the majority; {1} are isolated."),
            };
        /// Values: the leader and its term, and the outdated leader and its term.
        two_leaders: Template<4> =
            t("Deux nœuds se déclarent leader\u{a0}: {0} pour le mandat\u{a0}{1}, le {2} pour le mandat\u{a0}{3}, périmé."),
            t("Two nodes claim to be leader: {0} for term\u{a0}{1}, {2} for the outdated term\u{a0}{3}.");
        /// Value: the nodes concerned, whose number selects the form.
        foreign: Counted<1> =
            Counted {
                one: t("Autre cluster\u{a0}: {0} n’appartient pas à celui de cette page."),
                many: t("Autre cluster\u{a0}: {0} n’appartiennent pas à celui de cette page."),
            },
            Counted {
                one: t("Different cluster: {0} does not belong to the one this page uses."),
                many: t("Different cluster: {0} do not belong to the one this page uses."),
            };
        same_node: Template<2> =
            t("Nœud en double\u{a0}: {1} est le même que {0}, à une autre adresse."),
            t("Duplicate node: {1} is the same as {0}, at another address.");
        /// Values: the size of a majority, the number of nodes, and that of the largest group whose nodes reach each other.
        no_quorum: Template<3> =
            t("Quorum perdu\u{a0}: il faut {0} nœuds sur {1}, mais {2} au plus communiquent entre eux. Les écritures sont bloquées."),
            t("Quorum lost: {0} of {1} nodes are required, but at most {2} can reach each other. Writes are blocked.");
        /// Values: the size of a majority, and the number of nodes. For nodes of which none reaches another one.
        no_quorum_each_alone: Template<2> =
            t("Quorum perdu\u{a0}: il faut {0} nœuds sur {1}, mais aucun n’en atteint un autre. Les écritures sont bloquées."),
            t("Quorum lost: {0} of {1} nodes are required, but none can reach another one. Writes are blocked.");
        no_quorum_reported =
            "Quorum perdu\u{a0}: aucun nœud ne voit de majorité depuis quelques secondes. Les écritures sont bloquées.",
            "Quorum lost: no node has seen a majority for a few seconds. Writes are blocked.";

        may_fail: Counted<1> =
            Counted {
                one: t("Le cluster peut encore supporter {0}\u{a0}panne."),
                many: t("Le cluster peut encore supporter {0}\u{a0}pannes."),
            },
            Counted {
                one: t("The cluster can tolerate {0} more failure."),
                many: t("The cluster can tolerate {0} more failures."),
            };
        none_may_fail =
            "Le cluster ne supporte plus aucune panne\u{a0}: la prochaine ferait perdre le quorum.",
            "The cluster cannot tolerate another failure: the next one would lose the quorum.";
        no_majority =
            "Les écritures reprendront dès que le quorum sera rétabli.",
            "Writes resume as soon as quorum is restored.";

        matrix = "Matrice de connectivité", "Connectivity matrix";
        matrix_hint =
            "Chaque ligne montre comment un nœud voit les autres\u{a0}; la première est celle de ce navigateur. Les états en pointillés sont périmés et ne comptent pas.",
            "Each row shows how one node sees the others; the first row is this browser. Dashed states are outdated and do not count.";
        says_of = "Vu par", "Seen by";
        this_browser = "Ce navigateur", "This browser";
        itself = "lui-même", "itself";
        correct = "sain", "healthy";
        missed = "suspect", "suspect";
        faulty = "en panne", "failed";
        unknown = "inconnu", "unknown";
        tested = "direct", "direct";
        heard = "relayé", "relayed";
        heard_from: Template<1> = t("via le nœud\u{a0}{0}"), t("via node\u{a0}{0}");
        /// Value: the age of an outdated opinion.
        old: Template<1> = t("périmé, {0}"), t("outdated, {0}");
        no_view = "Ne signale pas l’état des autres.", "Does not report on the others.";
        unreadable = "Réponse illisible.", "Unreadable response.";
        silent = "Ne répond pas.", "Not responding.";
        not_asked = "Pas encore interrogé.", "Not queried yet.";
        leads = "leader", "leader";
        /// Values: the number of displayed nodes and the total number.
        worst: Template<2> =
            t("Affichage des {0} nœuds les plus dégradés sur {1}."),
            t("Showing the {0} least healthy nodes of {1}.");

        cube = "Contrôles entre nœuds", "Checks between nodes";
        cube_hint =
            "Une flèche relie chaque nœud à ceux qu’il contrôle. Chacun n’en contrôle que quelques-uns et apprend d’eux l’état des autres\u{a0}; quand un nœud tombe, les contrôles sont redistribués.",
            "An arrow leads from each node to the ones it checks. Each node checks only a few others and learns about the rest from them; when a node fails, the checks are redistributed.";
        cube_three =
            "Jusqu’à trois nœuds, VCube apporte peu\u{a0}: presque chaque nœud contrôle tous les autres.",
            "With three nodes or fewer, VCube saves little: almost every node checks all the others.";
        cube_many = "Le schéma est disponible de 2 à 16 nœuds.", "The diagram is available for 2 to 16 nodes.";
        cube_table = "Afficher en tableau", "View as table";
        cube_none = "Aucun contrôle signalé pour l’instant.", "No checks reported yet.";
        tester = "Nœud", "Node";
        tests = "Contrôle", "Checks";
        /// Values: the testing node and the tested ones. Part of the description of the diagram.
        who_tests: Template<2> = t("{0} contrôle {1}"), t("{0} checks {1}");
        /// Values: the number of tests per interval, and the number if every node tested every other one.
        tests_made: Counted<2> =
            Counted {
                one: t("{0} contrôle par intervalle (maillage complet\u{a0}: {1})."),
                many: t("{0} contrôles par intervalle (maillage complet\u{a0}: {1})."),
            },
            Counted {
                one: t("{0} check per interval (full mesh: {1})."),
                many: t("{0} checks per interval (full mesh: {1})."),
            };

        /// Value: the node that sent the message.
        replay: Template<1> = t("Rejouer le dernier message du {0}"), t("Replay the last message from {0}");
        replay_end = "Revenir aux contrôles", "Back to the checks";
        /// Values: the number of messages, the number of hops, and who sent them to whom.
        message_way: Counted<3> =
            Counted {
                one: t("{0} message (sauts\u{a0}: {1})\u{a0}: {2}"),
                many: t("{0} messages (sauts\u{a0}: {1})\u{a0}: {2}"),
            },
            Counted { one: t("{0} message (hops: {1}): {2}"), many: t("{0} messages (hops: {1}): {2}") };

        leadership = "Changer de leader", "Transfer leadership";
        levers_hint =
            "Confie le rôle de leader à un autre nœud. Pour arrêter un nœud, choisissez plutôt «\u{a0}Mettre en maintenance\u{a0}» dans la vue d’ensemble.",
            "Hands the leader role to another node. To stop a node, select “Take out of service” in the overview instead.";
        lead_of: Template<1> = t("Nommer le {0} leader"), t("Make {0} leader");
        relieve = "Remplacer le leader", "Replace the leader";
        /// Value: the current leader.
        relieve_title: Template<1> = t("Remplacer le {0} comme leader\u{a0}?"), t("Replace {0} as the leader?");
        /// Value: the next leader.
        relieved_by: Template<1> =
            t("Le {0} devient leader\u{a0}: des nœuds qui le peuvent, c’est le mieux placé."),
            t("{0} becomes the leader: of the nodes that can, it is the best suited.");
        /// Value: the number of further failures that the cluster would tolerate.
        stop_leaves: Counted<1> =
            Counted {
                one: t("Sans lui, le quorum est conservé. Le cluster peut encore supporter {0} panne."),
                many: t("Sans lui, le quorum est conservé. Le cluster peut encore supporter {0} pannes."),
            },
            Counted {
                one: t("Without it, the cluster keeps its quorum and can tolerate {0} more failure."),
                many: t("Without it, the cluster keeps its quorum and can tolerate {0} more failures."),
            };
        /// The remaining nodes would be exactly a majority.
        stop_leaves_last =
            "Sans lui, le quorum est conservé, mais le cluster pourrait ne plus supporter aucune autre panne.",
            "Without it, the cluster keeps its quorum but may not tolerate another failure.";
        stop_leaves_none =
            "Sans lui, le quorum peut être perdu, ce qui arrête les réservations.",
            "Without it, the quorum may be lost, which stops bookings.";
        stop_leaves_unserved =
            "Ne l’arrêtez pas\u{a0}: des voyageurs peuvent en dépendre, car ils ne peuvent pas compter sur un autre nœud.",
            "Do not stop it: travellers may depend on it, because they cannot count on another node.";
        stop_leaves_no_way =
            "Ne l’arrêtez pas\u{a0}: sans lui, les réservations risquent de ne pas parvenir au leader.",
            "Do not stop it: without it, bookings might not get to the leader.";
        stop_changes_nothing =
            "Il ne compte pas dans le quorum en ce moment\u{a0}: son arrêt ne change rien.",
            "It does not count towards the quorum right now: stopping it changes nothing.";
        asking = "Changement en cours…", "Transferring…";
        leads_already = "Déjà leader.", "Already the leader.";
        refused_silent = "Ne répond pas.", "Not responding.";
        refused_cut =
            "Touché par une coupure\u{a0}: il pourrait perdre l’élection.",
            "Affected by a link failure: it might lose the election.";
        refused_learner = "Ne vote pas encore.", "Does not vote yet.";
        refused_out_of_service = "En maintenance.", "Out of service.";
        refused_unusable = "Les voyageurs ne peuvent pas compter sur lui.", "Travellers cannot count on it.";
        refused_leader_needed =
            "Les voyageurs d’une passerelle n’auraient peut-être aucun chemin vers un autre leader.",
            "The travellers of a gateway may have no way to another leader.";
        refused_apart = "Isolé de la majorité.", "Isolated from the majority.";
        refused_at_risk =
            "Le cluster n’a aucun nœud de réserve sur lequel compter\u{a0}: une élection mettrait le quorum en danger.",
            "The cluster has no spare node to count on: an election would put the quorum at risk.";
        /// Value: the number of missing log entries.
        refused_behind: Template<1> = t("Son journal a {0} entrées de retard."), t("Its log is {0} entries behind.");
        refused_waiting = "En attente du rapport de chaque nœud.", "Waiting for every node to report.";
        refused_busy = "Un changement de leader est en cours.", "A leadership transfer is in progress.";
        unsupported =
            "Ce serveur ne permet pas de changer de leader.",
            "This server does not support leadership transfer.";
        dialog_title: Template<1> = t("Nommer le {0} leader\u{a0}?"), t("Make {0} leader?");
        /// Value: the current leader.
        cost_leader: Template<1> =
            t("Le {0} devient suiveur et garde ses données."),
            t("{0} becomes a follower and keeps its data.");
        cost_nobody = "Le cluster n’a pas de leader pour l’instant.", "The cluster has no leader right now.";
        cost_writes =
            "Les réservations attendent la fin de l’élection, en général moins d’une seconde. Aucune n’est perdue.",
            "Reservations wait for the election to finish, usually less than a second. None is lost.";
        cost_reads = "Les lectures ne sont pas interrompues.", "Reads are not interrupted.";
        cost_undone =
            "Si l’élection échoue, le leader actuel reste en place ou un autre est élu. Vous n’avez rien à réparer.",
            "If the election fails, the current leader stays or another node is elected. There is nothing to repair.";
        cancel = "Annuler", "Cancel";
        /// Values: the new leader, its term, and the time since the request.
        led: Template<3> =
            t("{0} est devenu leader (mandat\u{a0}{1}), {2} après la demande. L’élection a retenu les réservations au plus ce temps."),
            t("{0} became the leader (term\u{a0}{1}), {2} after the request. The election held reservations up for at most that long.");
        /// Value: the time without a known leader.
        stall: Template<1> =
            t("Le cluster est resté sans leader pendant {0}."),
            t("The cluster had no leader for {0}.");
        no_stall = "Le cluster a toujours eu un leader.", "The cluster had a leader throughout.";
        /// Value: the time for which writes waited, as measured by the cluster.
        stalled: Template<1> =
            t("Le cluster a mesuré {0} sans écriture."),
            t("The cluster measured {0} without writes.");
        not_led =
            "La demande a été acceptée, mais le nœud n’est pas devenu leader. Vérifiez son état, puis réessayez.",
            "The request was accepted, but the node did not become leader. Check its status, then try again.";
        why_already =
            "Leader inchangé\u{a0}: ce nœud l’est déjà.",
            "Leader unchanged: this node is already the leader.";
        why_no_majority =
            "Leader inchangé\u{a0}: ce nœud n’atteint pas le leader et une majorité de nœuds.",
            "Leader unchanged: this node cannot reach the leader and a majority of nodes.";
        why_behind =
            "Leader inchangé\u{a0}: le journal de ce nœud a trop de retard. Réessayez quand il sera à jour.",
            "Leader unchanged: the log of this node is too far behind. Try again once it has caught up.";
        why_busy =
            "Leader inchangé\u{a0}: un changement est déjà en cours.",
            "Leader unchanged: a leadership transfer is already in progress.";
    }
}
