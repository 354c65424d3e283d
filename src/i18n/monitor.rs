//! Texts of the nodes monitor and the node pill.

use super::template::{Counted, Template, t};
use super::texts;
use crate::api_service::failover::Role;

texts! {
    /// The texts of the monitor.
    pub fn monitor() -> MonitorText {
        title = "Nœuds", "Nodes";
        node = "Nœud", "Node";
        state = "État", "Status";
        latency = "Réponse", "Response";
        checks = "Derniers contrôles", "Last checks";
        last_checked = "Contrôlé", "Checked";
        last_seen = "Dernière réponse", "Last seen";
        lag_level = "retard stable", "stable lag";
        lag_growing = "retard en hausse", "growing lag";
        lag_shrinking = "retard en baisse", "shrinking lag";

        in_use = "utilisé", "in use";
        preferred = "préféré", "preferred";
        leader = "leader", "leader";
        /// The tag of the node that led until it failed.
        last_leader = "ex-leader", "last leader";
        follower = "suiveur", "follower";
        candidate = "candidat", "candidate";
        learner = "apprenant", "learner";
        never = "jamais", "never";
        old_data = "données périmées", "outdated data";
        /// Values: the latency of the node, the faster node, and the latency of the latter.
        slower_than: Template<3> =
            t("le {1} répond en {2}, celui-ci en {0}"),
            t("{1} answers in {2}, this one in {0}");

        /// The states in plain words. Value: the duration.
        down_for: Template<1> = t("en panne depuis {0}"), t("down for {0}");
        irregular = "ne répond pas normalement", "not responding normally";
        coming_back = "en reprise", "coming back";
        being_checked = "contrôle en cours", "checking";
        /// A healthy node without enough others to take bookings.
        alone = "sain, sans majorité", "healthy, no majority";
        unreachable = "aucune connexion", "no connection";

        healthy = "sain", "healthy";
        suspect = "suspect", "suspect";
        failed = "en panne", "failed";
        probing = "en test", "probing";
        recovering = "en reprise", "recovering";
        unknown = "inconnu", "unknown";

        switch = "Utiliser", "Use";
        reset = "Réinitialiser", "Reset";
        test_now = "Tester", "Test";
        refresh = "Actualiser", "Refresh";
        reset_all = "Réinitialiser les échecs", "Reset failures";
        auto_refresh = "Toutes les", "Every";
        interval = "Intervalle", "Interval";
        export = "Exporter le journal", "Export event log";
        more_actions = "Autres actions", "More actions";
        back_to_automatic = "Revenir au choix automatique", "Back to automatic";
        undo = "Annuler", "Undo";
        already_preferred = "Ce nœud est déjà le nœud préféré.", "This node is already the preferred one.";

        /// Value: the time since the last refresh.
        checked_ago: Template<1> = t("contrôlés {0}"), t("checked {0}");
        paused_hidden = "en pause\u{a0}: onglet masqué", "paused: tab hidden";
        paused_off = "actualisation automatique désactivée", "auto-refresh off";

        confirm_title: Template<1> = t("Utiliser quand même le {0}\u{a0}?"), t("Use {0} anyway?");
        since: Template<1> = t("depuis {0}"), t("since {0}");
        confirm_last_result = "Dernier contrôle", "Last check";
        confirm_state = "État", "Status";
        confirm_effect_label = "Effet", "Effect";
        /// Value: the node. For when no other node is usable.
        confirm_effect: Template<1> =
            t("Le {0} devient le nœud préféré. Il recevra les requêtes en premier dès qu’il sera rétabli."),
            t("{0} becomes the preferred node. It receives requests first as soon as it recovers.");
        /// Values: the node, and the one that is in use meanwhile.
        confirm_effect_beside: Template<2> =
            t("Le {0} devient le nœud préféré. Jusqu’à son rétablissement, le {1} continue de traiter les requêtes."),
            t("{0} becomes the preferred node. Until it recovers, {1} keeps serving requests.");
        confirm_accept = "Utiliser ce nœud", "Use this node";
        confirm_cancel = "Annuler", "Cancel";
        answered_in: Template<1> = t("a répondu en {0}"), t("responded in {0}");
        did_not_answer: Template<1> = t("n’a pas répondu\u{a0}: {0}"), t("did not respond: {0}");

        /// Begins a sentence: see [`Template::sentence`].
        switched: Template<1> = t("Le {0} est maintenant le nœud préféré de ce navigateur."), t("{0} is now the preferred node of this browser.");
        automatic_again = "Le choix du nœud est de nouveau automatique.", "Node selection is automatic again.";
        no_such_node = "Ce nœud n’est plus dans la liste.", "This node is no longer in the list.";
        reset_none = "Aucun nœud en panne\u{a0}: rien à réinitialiser.", "No failed nodes to reset.";
        reset_done: Counted<1> =
            Counted {
                one: t("{0} nœud est de nouveau contrôlé."),
                many: t("{0} nœuds sont de nouveau contrôlés."),
            },
            Counted { one: t("{0} node is being checked again."), many: t("{0} nodes are being checked again.") };
        reset_one_done: Template<1> =
            t("Les échecs du {0} sont réinitialisés. Un contrôle est en cours."),
            t("Failures of {0} have been reset. A health check is running.");
        reset_too_soon: Template<1> =
            t("Les échecs viennent d’être réinitialisés. Réessayez dans {0}\u{a0}s."),
            t("Failures were just reset. Try again in {0}\u{a0}s.");
        /// Values: the node and the result of its test. Begins a sentence: see [`Template::sentence`].
        tested: Template<2> = t("{0} {1}."), t("{0} {1}.");

        journal = "Journal des événements", "Event log";
        journal_empty = "Aucun événement depuis l’ouverture de la page.", "No events since the page was opened.";
        journal_no_match = "Aucun événement ne correspond au filtre.", "No events match the filter.";
        journal_kind = "Type", "Type";
        journal_node = "Nœud", "Node";
        all_kinds = "Tout sauf les recontrôles", "All except rechecks";
        all_nodes = "Tous les nœuds", "All nodes";
        kinds: [&'static str; 6] =
            [
                "États des nœuds",
                "Bascules",
                "Requêtes",
                "Actions manuelles",
                "Cluster",
                "Recontrôles des nœuds en panne",
            ],
            ["Node states", "Failovers", "Requests", "Manual actions", "Cluster", "Rechecks of failed nodes"];
        show_more: Counted<1> =
            Counted { one: t("Afficher {0} événement de plus"), many: t("Afficher {0} événements de plus") },
            Counted { one: t("Show {0} more event"), many: t("Show {0} more events") };
        shown_of: Template<2> = t("{0} sur {1}"), t("{0} of {1}");

        pill_label: Template<1> = t("Cluster\u{a0}: {0}. Changer de nœud"), t("Cluster: {0}. Switch node");
        pill_title = "Changer de nœud", "Switch node";

        no_checks = "aucun contrôle", "no checks yet";

        alerts = "Alertes", "Alerts";
        alerts_refused =
            "Les notifications de ce site sont bloquées. Autorisez-les dans les réglages du navigateur, puis réessayez.",
            "Notifications are blocked for this site. Allow them in your browser settings, then try again.";
        alerts_need_https =
            "Les alertes exigent HTTPS\u{a0}: les navigateurs n’affichent pas les notifications d’un site en HTTP.",
            "Alerts need HTTPS: browsers display no notifications from a site on plain HTTP.";
        alerts_unsupported = "Cet appareil n’affiche pas de notifications.", "This device displays no notifications.";
        /// The first notification.
        alerts_on =
            "Les alertes sont activées. Elles ressembleront à ceci.",
            "Alerts are on. They will look like this.";

        why = "Pourquoi ce nœud\u{a0}?", "Why this node?";
        why_reads = "Lectures", "Reads";
        why_writes = "Écritures", "Writes";
        why_taken = "sélectionné\u{a0}: recevra la prochaine requête", "selected: receives the next request";
        why_spare = "disponible\u{a0}: un autre nœud est prioritaire", "available: another node has priority";
        why_slow = "plus lent que d’habitude en ce moment", "slower than usual right now";
        why_left_as_slow = "sain, mais un autre nœud est bien plus rapide", "healthy, but another node is much faster";
        why_stale =
            "en retard sur les données déjà lues par cette page",
            "behind the data that this page has already read";
        why_recovering = "en reprise, sous surveillance", "recovering, still under observation";
        why_flapping = "instable\u{a0}: trop de bascules récentes", "unstable: too many recent failovers";
        why_low_success_rate = "répond, mais trop de requêtes échouent", "responding, but too many requests fail";
        why_no_quorum = "sans quorum\u{a0}: écritures impossibles", "no quorum: cannot accept writes";
        why_suspect = "suspect\u{a0}: utilisé en dernier recours", "suspect: used as a last resort";
        why_held = "surchargé\u{a0}: a demandé de réessayer plus tard", "overloaded: asked to retry later";
        why_failed =
            "en panne\u{a0}: utilisé seulement s’il ne reste aucun autre nœud",
            "failed: used only if no other node is left";
        why_probing = "en panne, contrôle en cours", "failed, health check in progress";
        /// The badge of a node that belongs to another cluster.
        other_cluster = "autre cluster", "other cluster";
        /// Value: the id of the cluster to which the node belongs.
        foreign: Template<1> =
            t("appartient au cluster «\u{a0}{0}\u{a0}»\u{a0}: ne reçoit aucune requête"),
            t("belongs to cluster “{0}”: receives no requests");
        /// Value: the first address of the same node.
        same_node: Template<1> = t("même nœud que le {0}, compté une seule fois"), t("same node as {0}, counted once");
        balancer = "plusieurs nœuds ont répondu ici, comme derrière un répartiteur de charge",
            "several nodes have answered here, as behind a load balancer";
        /// Value: the id of the cluster.
        follow_title: Template<1> = t("Utiliser le cluster «\u{a0}{0}\u{a0}»\u{a0}?"), t("Use cluster “{0}”?");
        follow_effect =
            "Les requêtes n’iront plus qu’aux nœuds de ce cluster. Ce que cette page savait de l’autre cluster sera oublié.",
            "Requests will only go to the nodes of this cluster. What this page knew about the other cluster will be forgotten.";
        followed: Template<1> =
            t("Cette page utilise maintenant le cluster «\u{a0}{0}\u{a0}»."),
            t("This page now uses cluster “{0}”.");
        why_foreign = "appartient à un autre cluster\u{a0}: jamais utilisé", "belongs to another cluster: never used";
        why_not_required = "un autre nœud est imposé", "another node is pinned";

        search = "Rechercher un nœud", "Find a node";
        filter_all = "Tous", "All";
        filter_trouble = "En difficulté", "Unhealthy";
        filter_healthy = "Sains", "Healthy";
        filter_unknown = "Inconnus", "Unknown";
        no_match = "Aucun nœud ne correspond au filtre.", "No nodes match the filter.";
    }
}

impl MonitorText {
    pub fn role_word(&self, role: Role) -> &'static str {
        match role {
            Role::Leader => self.leader,
            Role::Follower => self.follower,
            Role::Candidate => self.candidate,
            Role::Learner => self.learner,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_english_a_role_has_the_name_that_nodes_give_it() {
        for role in Role::ALL {
            assert_eq!(MonitorText::EN.role_word(role), role.as_str().to_lowercase());
        }
    }
}
