//! Texts of the journal's events.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The text of every event in one language, for use within a sentence. A missing text is a compile error.
    pub fn journal() -> JournalText {
        /// Values: node, duration, reason.
        attempt_failed: Template<3> =
            t("{0}\u{a0}: requête en échec après {1}, {2}"),
            t("{0}: request failed after {1}, {2}");
        /// Values: previous node, next node, duration, reason.
        request_moved: Template<4> =
            t("requête basculée du {0} vers le {1} après {2}\u{a0}: {3}"),
            t("request failed over from {0} to {1} after {2}: {3}");
        /// Values: previous node, next node.
        sent_to_leader: Template<2> =
            t("requête redirigée du {0} vers le leader, {1}"),
            t("request redirected from {0} to the leader, {1}");
        /// Values: duration, number of attempts. Counted by the attempts.
        given_up: Counted<2> =
            Counted {
                one: t("requête abandonnée après {0}, {1} tentative"),
                many: t("requête abandonnée après {0}, {1} tentatives"),
            },
            Counted {
                one: t("request abandoned after {0}, {1} attempt"),
                many: t("request abandoned after {0}, {1} attempts"),
            };
        /// Values: the slow node, and the node to which the request was also sent.
        hedged: Template<2> =
            t("{0} est lent\u{a0}: lecture envoyée aussi au {1}"),
            t("{0} is slow: read also sent to {1}");
        not_repeated =
            "requête non relancée\u{a0}: trop de nouvelles tentatives en cours",
            "request not retried: too many retries in progress";
        /// Values: node, previous state, new state.
        changed: Template<3> = t("{0}\u{a0}: {1} → {2}"), t("{0}: {1} → {2}");
        /// Values: previous node, next node.
        moved_automatically: Template<2> =
            t("bascule automatique du {0} vers le {1}"),
            t("automatic failover from {0} to {1}");
        moved_by_operator: Template<2> = t("bascule manuelle du {0} vers le {1}"), t("manual failover from {0} to {1}");
        waited: Template<1> = t("attente {0}"), t("waited {0}");
        /// Values: node, term.
        /// The entry has the time at which this page learned of it. No node says when it was elected.
        elected: Template<2> = t("{0} constaté leader, {1}"), t("{0} found to be the leader, {1}");

        /// Values: node, its latency, the faster node, the latency of that one.
        slow_and_left: Template<4> =
            t("{0} répond en {1}, le {2} en {3}\u{a0}: les requêtes vont au plus rapide"),
            t("{0} takes {1}, {2} takes {3}: requests go to the faster node");
        slow_and_kept: Template<4> =
            t("{0} répond en {1}, le {2} en {3}\u{a0}: conservé, car choisi manuellement"),
            t("{0} takes {1}, {2} takes {3}: kept because it was selected manually");
        no_longer_slow: Template<1> =
            t("{0} est de nouveau aussi rapide que les autres"),
            t("{0} is as fast as the others again");
        /// Values: node, its success rate in percent, and that of the other nodes.
        low_success_rate: Template<3> =
            t("{0}\u{a0}: {1}\u{a0}% de requêtes réussies, contre {2}\u{a0}% ailleurs\u{a0}; les requêtes vont à un autre nœud"),
            t("{0}: {1}% of requests succeed, compared with {2}% elsewhere; requests go to another node");
        success_rate_restored: Template<1> =
            t("{0}\u{a0}: les requêtes réussissent de nouveau"),
            t("{0}: requests succeed again");
        /// Values: the most advanced node, and the log index that it has applied.
        read_index_given_up: Template<2> =
            t("tous les nœuds qui répondent sont en retard sur les données déjà lues par cette page\u{a0}; le plus à jour est {0}, à l’index {1}"),
            t("all responding nodes are behind the data that this page has already read; the most up to date is {0}, at index {1}");
        /// Values: node, the cluster that it reports.
        foreign_node: Template<2> =
            t("{0} appartient à un autre cluster, «\u{a0}{1}\u{a0}»\u{a0}: il ne reçoit aucune requête"),
            t("{0} belongs to another cluster, “{1}”: it receives no requests");
        no_longer_foreign: Template<1> =
            t("{0} appartient de nouveau à ce cluster"),
            t("{0} belongs to this cluster again");
        /// Values: the cluster, and the node that reports it.
        cluster_followed: Template<2> =
            t("cluster «\u{a0}{0}\u{a0}» du {1} choisi manuellement"),
            t("cluster “{0}” of {1} selected manually");
        /// Values: the address, and the node that it also leads to.
        same_node: Template<2> =
            t("{0} et {1} sont le même nœud\u{a0}: compté une seule fois"),
            t("{0} and {1} are the same node: counted once");

        preferred: Template<1> =
            t("{0} choisi manuellement comme nœud préféré"),
            t("{0} manually set as the preferred node");
        automatic = "retour manuel au choix automatique", "manual return to automatic selection";
        reset: Template<1> = t("échecs du {0} réinitialisés manuellement"), t("failures of {0} reset manually");
        reset_all = "échecs de tous les nœuds réinitialisés manuellement", "failures of all nodes reset manually";
        required: Template<1> =
            t("{0} imposé manuellement\u{a0}: aucune bascule"),
            t("{0} pinned manually: no failover");
        not_required = "plus aucun nœud n’est imposé", "no node is pinned";

        clock_jumped: Template<1> =
            t("page suspendue pendant {0} (appareil en veille ou onglet figé)\u{a0}: aucun nœud mis en cause"),
            t("page suspended for {0} (device asleep or tab frozen): no node is at fault");
        wall_clock_forward: Template<1> =
            t("horloge de l’appareil avancée de {0}\u{a0}: aucun nœud mis en cause"),
            t("device clock moved forward by {0}: no node is at fault");
        wall_clock_back: Template<1> =
            t("horloge de l’appareil reculée de {0}\u{a0}: aucun nœud mis en cause"),
            t("device clock moved back by {0}: no node is at fault");
        outage_began = "aucun nœud ne répond", "no node is responding";
        outage_ended: Template<1> =
            t("un nœud répond de nouveau, après {0}"),
            t("a node is responding again after {0}");
        local_fault_began =
            "ni ce site ni aucun nœud n’est joignable\u{a0}: aucun nœud mis en cause",
            "neither this site nor any node can be reached: no node is at fault";
        local_fault_ended: Template<1> =
            t("ce site est de nouveau joignable, après {0}"),
            t("this site can be reached again after {0}");
    }
}
