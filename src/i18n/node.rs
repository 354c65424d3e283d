//! Texts of the page of one node.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn node() -> NodeText {
        back = "Tous les nœuds", "All nodes";
        /// Values: the requested index, and the number of nodes.
        not_listed = "Ce nœud n’est plus dans la liste.", "This node is no longer in the list.";
        no_such_node: fn(&str, usize) -> String =
            |asked, count| match count {
                0 => "La liste des nœuds est vide. Ajoutez un nœud dans les réglages.".to_owned(),
                1 => format!("Le nœud «\u{a0}{asked}\u{a0}» n’existe pas\u{a0}: la liste ne contient que le nœud\u{a0}0."),
                _ => {
                    format!("Le nœud «\u{a0}{asked}\u{a0}» n’existe pas\u{a0}: la liste contient les nœuds 0 à {}.", count - 1)
                }
            },
            |asked, count| match count {
                0 => "The node list is empty. Add a node in the settings.".to_owned(),
                1 => format!("Node “{asked}” does not exist: the list contains only node\u{a0}0."),
                _ => format!("Node “{asked}” does not exist: the list contains nodes 0 to {}.", count - 1),
            };
        since: Template<2> = t("depuis {0} ({1})"), t("since {0} ({1})");
        open = "Ouvrir l’URL de santé", "Open health URL";

        require = "Imposer ce nœud", "Pin this node";
        require_hint =
            "Imposer un nœud sert au diagnostic\u{a0}: toutes les requêtes de cet onglet vont à ce nœud uniquement, sans bascule, pendant dix minutes au plus. Un bandeau le rappelle sur chaque page.",
            "Pinning is for troubleshooting: all requests from this tab go to this node only, without failover, for up to ten minutes. A banner on every page reminds you.";

        latency = "Latence et taux de réussite", "Latency and success rate";
        last_answer = "dernière réponse", "last response";
        success = "taux de réussite", "success rate";
        lately_success = "taux de réussite récent", "recent success rate";
        pending = "requêtes en attente", "pending requests";
        span = "Période", "Period";
        median = "Médiane", "Median";
        lifetime = "Depuis l’ouverture de la page", "Since the page was opened";
        lately = "Récemment", "Recently";
        lately_hint =
            "Récemment\u{a0}: les 30 à 60 dernières secondes pendant lesquelles ce nœud a reçu des requêtes. Les latences portent sur les lectures réussies.",
            "Recently: the last 30 to 60 seconds in which this node received requests. Latencies cover successful reads.";
        checks = "Derniers contrôles", "Recent checks";
        chart = "Latence des contrôles de santé", "Health check latency";
        chart_empty = "Aucun contrôle réussi pour l’instant.", "No successful checks yet.";

        opinions = "Signaux de santé", "Health signals";
        check = "Contrôle de santé", "Health check";
        no_check = "aucun contrôle terminé", "no completed checks";
        traffic = "Trafic réel", "Real traffic";
        traffic_well = "dernière requête réussie", "last request succeeded";
        traffic_well_before =
            "dernière requête réussie, avant ce contrôle",
            "last request succeeded, before this check";
        traffic_failed = "dernière requête en échec", "last request failed";
        traffic_none =
            "aucune requête depuis l’ouverture de la page ou la réinitialisation",
            "no requests since the page was opened or the node was reset";
        decision = "Décision de bascule", "Failover decision";
        waits: Template<1> = t("surchargé, réessayer après {0}"), t("overloaded, retry after {0}");
        next_check: Template<1> = t("prochain contrôle à {0}"), t("next check at {0}");
        agree = "Les trois signaux concordent.", "All three signals agree.";
        traffic_fails =
            "Les contrôles réussissent mais les requêtes échouent\u{a0}: la bascule se fie aux requêtes. Le nœud répond à /api/health sans pouvoir traiter les requêtes. Vérifiez ses journaux, son disque, et qu’il autorise les en-têtes de l’application (CORS, requête OPTIONS).",
            "Health checks succeed but requests fail, and failover trusts the requests. The node responds to /api/health but cannot serve requests. Check its logs, its disk, and that it allows the application’s headers (CORS, OPTIONS request).";
        check_fails =
            "Les requêtes réussissent mais les contrôles échouent\u{a0}: /api/health est peut-être filtrée ou trop lente.",
            "Requests succeed but health checks fail: /api/health may be filtered or too slow.";
        not_yet_trusted =
            "Le nœud répond de nouveau, mais doit rester stable avant de recevoir des requêtes. «\u{a0}Réinitialiser\u{a0}» abrège l’attente.",
            "The node is responding again, but must stay stable before it receives requests. “Reset” skips the wait.";
        one_failure =
            "Un échec vient d’avoir lieu. Le prochain contrôle le confirmera ou l’écartera.",
            "A failure has just occurred. The next check will confirm or dismiss it.";
        nothing_known = "Rien n’est encore connu de ce nœud.", "Nothing is known about this node yet.";

        own_report = "Rapport de ce nœud", "Reported by this node";
        role = "Rôle", "Role";
        term = "Mandat", "Term";
        leader = "Leader", "Leader";
        commit = "Index validé", "Commit index";
        applied = "Index appliqué", "Applied index";
        /// Value: when the node last responded.
        last_known: Template<1> =
            t("Ce nœud ne répond pas. Ce qu’il disait de lui-même est affiché tel que connu à {0}."),
            t("This node is not responding. What it said about itself is last known from {0}.");
        never_known =
            "Ce nœud n’a jamais répondu à cette page.",
            "This node has never responded to this page.";
        lag = "Retard", "Lag";
        version = "Version", "Version";
        cluster = "Cluster", "Cluster";
        others = "État des autres nœuds", "Status of the other nodes";
        peer = "Nœud", "Node";
        peer_state = "État", "Status";
        peer_since = "Depuis", "Since";
        peer_by = "Contrôlé par", "Checked by";
        peer_round_trip = "Aller-retour", "Round trip";
        correct = "sain", "healthy";
        suspect = "suspect", "suspect";
        faulty = "en panne", "failed";
        unknown = "inconnu", "unknown";
        itself = "lui-même", "itself";
        no_view =
            "Ce serveur ne signale pas l’état des autres nœuds.",
            "This server does not report on the other nodes.";
        silent =
            "Ce nœud ne répond pas\u{a0}: son rapport n’est pas disponible.",
            "This node is not responding, so its report is not available.";
        alone = "Ce nœud ne connaît aucun autre nœud.", "This node does not know any other nodes.";

        why = "Pourquoi ne répond-il pas\u{a0}?", "Why is it not responding?";
        why_text =
            "Les navigateurs n’indiquent pas pourquoi une connexion échoue. Le diagnostic précise la cause\u{a0}; la liste indique ce qu’il faut vérifier ailleurs.",
            "Browsers do not say why a connection fails. The diagnosis narrows down the cause; the list shows what to check elsewhere.";
        probe = "Lancer le diagnostic", "Run diagnosis";
        probing = "Diagnostic en cours…", "Running diagnosis…";
        found: Template<1> = t("Résultat\u{a0}: {0}"), t("Result: {0}");
        found_nothing_yet =
            "Le diagnostic distingue un problème CORS d’un nœud arrêté.",
            "The diagnosis tells a CORS problem from a node that is down.";
        found_mixed =
            "contenu mixte. Le navigateur bloque les adresses HTTP dans une page HTTPS. Servez le nœud en HTTPS, ou depuis le même site que cette page.",
            "mixed content. The browser blocks HTTP addresses on an HTTPS page. Serve the node over HTTPS, or from the same site as this page.";
        found_cors =
            "le nœud répond mais n’autorise pas cette page (CORS). Corrigez ses en-têtes CORS\u{a0}; un redémarrage n’y changerait rien.",
            "the node responds but does not allow this page (CORS). Correct its CORS headers; a restart would not help.";
        found_preflight =
            "le nœud répond aux contrôles de santé. Si les requêtes échouent encore, la requête préliminaire (OPTIONS) est refusée\u{a0}: autorisez les en-têtes Authorization et Content-Type.",
            "the node responds to health checks. If requests still fail, the preflight request (OPTIONS) is rejected: allow the Authorization and Content-Type headers.";
        found_certificate =
            "aucune réponse fiable\u{a0}: nœud arrêté, port fermé ou certificat refusé. Ouvrez son adresse dans un onglet pour le savoir.",
            "no trusted response: the node is down, the port is closed or the certificate is rejected. Open its address in a tab to find out.";
        found_dead =
            "aucune réponse à cette adresse\u{a0}: nœud arrêté, port fermé, pare-feu, ou passerelle qui envoie «\u{a0}Cross-Origin-Resource-Policy\u{a0}».",
            "no response at this address: the node is down, the port is closed, a firewall blocks it, or a gateway sends “Cross-Origin-Resource-Policy”.";
        found_hangs =
            "la connexion reste sans réponse\u{a0}: nœud bloqué ou surchargé, ou pare-feu qui rejette les paquets.",
            "the connection gets no response: the node is hung or overloaded, or a firewall drops packets.";
        found_policy =
            "la politique de sécurité de cette page (Content-Security-Policy) interdit cette adresse. Ajoutez-la à la directive connect-src de l’hébergement.",
            "the Content-Security-Policy of this page forbids this address. Add it to the connect-src directive sent by the host of the page.";
        item_mixed = "Contenu mixte", "Mixed content";
        item_mixed_yes =
            "La page est en HTTPS et le nœud en HTTP\u{a0}: le navigateur bloque les requêtes.",
            "The page uses HTTPS and the node HTTP: the browser blocks requests.";
        item_mixed_no =
            "Sans objet\u{a0}: la page a le droit d’appeler cette adresse.",
            "Not applicable: the page may call this address.";
        item_cors = "CORS", "CORS";
        item_cors_text: Template<1> =
            t("Le nœud doit répondre avec «\u{a0}Access-Control-Allow-Origin: {0}\u{a0}», y compris aux requêtes OPTIONS."),
            t("The node must respond with “Access-Control-Allow-Origin: {0}”, including to OPTIONS requests.");
        item_tls = "Certificat (TLS)", "Certificate (TLS)";
        item_tls_text =
            "Ouvrez l’URL de santé dans un onglet\u{a0}: le navigateur indique s’il accepte le certificat.",
            "Open the health URL in a tab: the browser shows whether it accepts the certificate.";
        item_tls_no = "Sans objet\u{a0}: l’adresse est en HTTP.", "Not applicable: the address uses HTTP.";
        item_refused = "Connexion refusée", "Connection refused";
        item_refused_text: Template<1> =
            t("Depuis une machine du même réseau, lancez\u{a0}: curl -i {0}/api/health"),
            t("From a machine on the same network, run: curl -i {0}/api/health");

        journal_title = "Événements de ce nœud", "Events of this node";
    }
}
