//! Texts of the cluster's status, and those that it shares with the monitor and the journal: names, ages, reasons.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts of the status.
    pub fn status() -> StatusText {
        /// The name of a node by index, for use within a sentence.
        node: Template<1> = t("nœud\u{a0}{0}"), t("node\u{a0}{0}");
        ago: Template<1> = t("il y a {0}"), t("{0} ago");
        just_now = "à l’instant", "just now";
        term: Template<1> = t("mandat\u{a0}{0}"), t("term\u{a0}{0}");
        decimal_mark = ",", ".";
        /// The thousands separator that the browser's `Intl` uses.
        thousands_mark = "\u{202f}", ",";
        /// The separator between items that may contain commas.
        separator = "\u{a0}; ", "; ";

        network = "échec de connexion (réseau, CORS ou TLS)", "connection failed (network, CORS or TLS)";
        timed_out = "délai dépassé", "timed out";
        silent = "silence anormalement long", "unusually long silence";
        stream_lost = "flux d’événements interrompu", "event stream interrupted";
        slow = "bien plus lent que les autres", "much slower than the others";
        malformed = "réponse illisible", "unreadable response";
        draining = "en cours d’arrêt (503)", "shutting down (503)";
        marked = "marqué en panne", "marked as failed";
        low_success_rate = "trop de requêtes en échec", "too many failed requests";
        unsendable = "requête bloquée par le navigateur", "request blocked by the browser";
        answer: Template<1> = t("HTTP\u{a0}{0}"), t("HTTP\u{a0}{0}");
        behind_proxy: Template<1> = t("injoignable (HTTP\u{a0}{0})"), t("cannot be reached (HTTP\u{a0}{0})");
        /// Values: the number of successful checks and their total number. Counted by the latter.
        checks: Counted<2> =
            Counted { one: t("{0} sur {1} réussi"), many: t("{0} sur {1} réussis") },
            Counted { one: t("{0} of {1} succeeded"), many: t("{0} of {1} succeeded") };

        /// Values: the number of healthy nodes and their total number. Counted by the former.
        healthy: Counted<2> =
            Counted { one: t("{0}/{1} sain"), many: t("{0}/{1} sains") },
            Counted { one: t("{0}/{1} healthy"), many: t("{0}/{1} healthy") };
        recovering: Template<1> = t("{0} en reprise"), t("{0} recovering");
        no_nodes = "aucun nœud configuré", "no nodes configured";
        using: Template<1> = t("{0} utilisé"), t("using {0}");
        no_node = "aucun nœud", "no node";
        /// Value: the time of the last change.
        moved_automatically: Template<1> = t("dernière bascule {0}, automatique"), t("last failover {0}, automatic");
        moved_by_operator: Template<1> = t("dernière bascule {0}, manuelle"), t("last failover {0}, manual");

        /// Values: the preferred node, and the one in use. These texts begin a sentence: see [`Template::sentence`].
        unavailable_beside: Template<2> =
            t("Le {0} est préféré mais indisponible\u{a0}: les requêtes vont au {1}."),
            t("{0} is preferred but unavailable: requests go to {1}.");
        returning_beside: Template<2> =
            t("Le {0} est préféré et en reprise\u{a0}: les requêtes vont encore au {1}."),
            t("{0} is preferred and recovering: requests still go to {1}.");
        unavailable: Template<1> = t("Le {0} est préféré mais indisponible."), t("{0} is preferred but unavailable.");
    }
}
