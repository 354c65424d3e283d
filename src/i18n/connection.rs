//! Texts for the time in which requests cannot move freely between the nodes: none is usable, or the operator requires one.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts about the connection.
    pub fn connection() -> ConnectionText {
        no_connection = "Aucun nœud ne répond", "No node is responding";
        no_connection_since: Template<1> = t("Aucun nœud ne répond depuis {0}"), t("No node has responded since {0}");
        no_connection_panic =
            "Aucun nœud sain\u{a0}: les requêtes sont tout de même tentées",
            "No healthy node: requests are still attempted";
        tried: Template<1> = t("Nœuds essayés\u{a0}: {0}."), t("Nodes tried: {0}.");
        next_try_in: Template<1> = t("Nouvelle tentative dans {0}\u{a0}s."), t("Retrying in {0}\u{a0}s.");
        trying = "Nouvelle tentative…", "Retrying…";
        try_now = "Réessayer maintenant", "Retry now";
        foreign_title =
            "Tous les nœuds qui répondent appartiennent à un autre cluster",
            "All responding nodes belong to another cluster";
        foreign_text =
            "Aucune requête n’est envoyée tant que vous n’avez pas confirmé le bon cluster.",
            "No requests are sent until you confirm the right cluster.";
        local_fault_since: Template<1> =
            t("Ce site et ses nœuds sont injoignables depuis {0}"),
            t("This site and its nodes have been unreachable since {0}");
        local_fault_text =
            "Les serveurs de ce site ne répondent pas à cette page, ou votre connexion est coupée. La page se remplit dès que la liaison est rétablie.",
            "This site’s servers do not answer this page, or your connection is down. The page fills itself as soon as they are back.";
        required_title: Template<1> = t("{0} imposé"), t("{0} is pinned");
        required_text: Template<1> =
            t("Toutes les requêtes de cet onglet vont à ce nœud, sans bascule, pendant encore {0}."),
            t("All requests from this tab go to this node, without failover, for another {0}.");
        lift_requirement = "Ne plus imposer", "Unpin";
        follow = "Utiliser ce cluster", "Use this cluster";
    }
}
