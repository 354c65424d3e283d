//! Texts of the live page and of the research page.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the two pages.
    pub fn live() -> LiveText {
        title = "Démonstration en direct", "Live demo";
        intro =
            "Quatre objectifs de recherche, illustrés par ce que le cluster mesure en ce moment.",
            "Four research objectives, illustrated by what the cluster measures right now.";

        stream_live: Template<1> = t("en direct, {0}"), t("live, {0}");
        stream_connecting = "connexion…", "connecting…";
        stream_lost = "interrompu, reconnexion en cours", "interrupted, reconnecting";
        stream_parked = "en pause\u{a0}: page masquée", "paused: page hidden";
        stream_unsupported =
            "non pris en charge par ce serveur\u{a0}: historique relu toutes les 5\u{a0}s",
            "not supported by this server: history refreshed every 5\u{a0}s";
        stream_vcube = "Flux VCube", "VCube stream";
        stream_raft = "Flux Raft", "Raft stream";
        stream_reservations = "Flux réservations", "Reservation stream";

        latency = "Latence causale et cohérence forte", "Causal latency and strong consistency";
        latency_text =
            "Un message causal est livré dès que ses causes le sont\u{a0}; une écriture Raft attend une majorité de nœuds.",
            "A causal message is delivered as soon as its causes are; a Raft write waits for a majority of nodes.";
        vcube = "VCube (causal)", "VCube (causal)";
        raft = "Raft (consensus)", "Raft (consensus)";
        latency_mean =
            "Livraison causale, moyenne des dernières au nœud qui répond",
            "Causal delivery, average of the latest at the node that responds";
        consensus_mean =
            "Consensus Raft, moyenne des derniers relevés",
            "Raft consensus, average of the latest readings";
        latency_chart = "Temps de livraison et de consensus", "Delivery and consensus time";
        /// The title where the series have no times.
        latency_readings =
            "Temps de livraison et de consensus, dernières mesures de chacun (les périodes peuvent différer)",
            "Delivery and consensus time, latest readings of each (the periods may differ)";
        latency_empty =
            "Aucune mesure pour l’instant. Réservez une place pour produire une livraison causale et un consensus.",
            "No measurements yet. Book a seat to produce a causal delivery and a consensus.";

        tolerance = "Tolérance aux pannes", "Fault tolerance";
        tolerance_text =
            "Arrêtez un nœud\u{a0}: les requêtes basculent vers le suivant. Un test de performance mesure ce que cela coûte aux réservations.",
            "Stop a node: requests fail over to the next one. A performance test measures what that costs bookings.";
        healthy = "Nœuds sains", "Healthy nodes";
        in_use = "Nœud utilisé", "Node in use";
        term = "Mandat Raft", "Raft term";
        leader = "Leader", "Leader";
        elections = "Élections", "Elections";
        replications = "Réplications (AppendEntries)", "Replications (AppendEntries)";
        votes = "Demandes de vote", "Vote requests";
        moves = "Changements de nœud", "Changes of node";
        longest_wait = "Attente maximale d’une requête déplacée", "Longest wait of a moved request";
        calls_failed = "Requêtes sans réponse", "Unanswered requests";
        no_moves = "Aucune bascule depuis l’ouverture de la page.", "No failovers since the page was opened.";
        move_time = "Heure", "Time";
        move_from = "De", "From";
        move_to = "Vers", "To";
        move_wait = "Attente", "Wait";
        nobody_waited = "aucune attente", "no wait";

        producers = "Producteurs très actifs", "Hot producers";
        producers_text =
            "Les nœuds qui diffusent le plus, et le résultat des réservations pendant ce temps.",
            "The nodes that broadcast the most, and how reservations fare in the meantime.";
        total = "Demandes de réservation, répétitions comprises", "Booking requests, repeats included";
        success_rate = "Réussies", "Successful";
        failed = "Refusées ou échouées", "Refused or failed";
        redirected = "Renvoyées vers un autre nœud", "Passed on to another node";
        processing_time = "Traitement moyen", "Average processing time";
        efficiency = "Efficacité des producteurs très actifs", "Hot producer efficiency";
        by_origin =
            "Messages causals reçus par le nœud connecté, par nœud d’origine, depuis l’ouverture de la page",
            "Causal messages received by the connected node, by origin, since the page was opened";
        origin_empty =
            "Aucun message pour l’instant. Chaque réservation en diffuse un.",
            "No messages yet. Every reservation broadcasts one.";
        origin_unknown =
            "Ce serveur ne propose pas le flux VCube, seule source de l’origine des messages.",
            "This server does not provide the VCube stream, the only source for the origin of messages.";
        reservations_chart = "Réservations enregistrées, hors tests", "Reservations stored, without tests";
        reservations_empty =
            "Aucune réservation mesurée pour l’instant. Réservez une place.",
            "No reservations measured yet. Book a seat.";
        per_second = "par s", "per s";

        access = "JWT et rôles", "JWT and roles";
        access_text =
            "Les mêmes requêtes, sans jeton puis avec le vôtre. Les réponses du cluster sont affichées telles quelles.",
            "The same requests, without a token and then with yours. The responses of the cluster are shown unchanged.";
        check = "Vérifier les accès", "Check access";
        checking = "Vérification…", "Checking…";
        request = "Requête", "Request";
        asked_as = "Envoyée par", "Sent as";
        expected = "Attendu", "Expected";
        answer = "Réponse", "Response";
        took = "Durée", "Duration";
        verdict = "Résultat", "Result";
        no_token = "anonyme (sans jeton)", "anonymous (no token)";
        as_expected = "comme attendu", "as expected";
        unexpected = "inattendu", "unexpected";
        allowed = "accepté", "accepted";
        refused = "refusé", "rejected";
        not_checked = "Aucune vérification pour l’instant.", "Nothing checked yet.";

        quick_test = "Test rapide", "Quick test";
        quick_test_text =
            "Un court test de performance sollicite le cluster. La latence ci-dessus en montre l’effet en direct.",
            "A short performance test puts load on the cluster. The latency above shows the effect live.";
        quick_test_more = "Configurer un test et comparer les résultats", "Configure a test and compare results";

        targets = "Objectifs de recherche", "Research objectives";
        objective = "Objectif", "Objective";
        target = "Cible", "Target";
        measured_value = "Mesuré", "Measured";
        ratio = "Latence causale / consensus, en moyenne", "Causal latency / consensus, on average";
        ratio_target = "< 0,5", "< 0.5";
        /// The longest time in which no request succeeded.
        longest_interruption =
            "Interruption\u{a0}: plus longue pause entre deux réservations",
            "Interruption: longest pause between two bookings";
        recovery_target = "< 1\u{a0}s", "< 1\u{a0}s";
        efficiency_target = "> 85\u{a0}%", "> 85%";
        access_rate = "Contrôles d’accès par seconde", "Access checks per second";
        access_target = "> 1\u{a0}000", "> 1,000";
        target_met = "atteint", "met";
        target_missed = "manqué", "missed";
        research_title = "Recherche", "Research";
        research_intro =
            "Séries longues, de la mesure la plus ancienne à la plus récente, telles que le nœud interrogé les a enregistrées.",
            "Long series, from the oldest measurement to the latest, as stored by the queried node.";
        measured = "Mesures du cluster", "Cluster measurements";
        throughput = "Écritures, annulations et tests compris", "Writes, with cancellations and tests";
        throughput_unit = "par s", "per s";
        overhead = "Surcoût des métadonnées causales", "Causal metadata overhead";
        compaction = "Compaction du journal", "Log compaction";
        entries = "entrées", "entries";
        history_empty =
            "Ce nœud n’a rien mesuré depuis son démarrage. Lancez un test de performance.",
            "This node has measured nothing since it started. Run a performance test.";
        compaction_empty =
            "Le journal n’a pas encore été compacté. Il le sera quand il deviendra long.",
            "The log has not been compacted yet. This happens once it grows long.";
        recovery = "Bascules de ce navigateur", "Failovers of this browser";
        recovery_text =
            "Les requêtes de cette page depuis son ouverture, surtout des lectures. Les réservations peuvent avoir attendu plus longtemps.",
            "The requests of this page since it was opened, most of them reads. Bookings may have waited longer.";
        longest_outage = "Plus longue période sans aucun nœud", "Longest time without any node";
        counted_by_node =
            "Compté par le nœud qui répond, depuis son démarrage.",
            "Counted by the node that responds, since it started.";
        counted_by_leader =
            "Compté par un seul nœud, le leader s’il est connu, depuis son démarrage et sans les réservations des tests. Un autre nœud a d’autres chiffres.",
            "Counted by one node, the leader if that is known, since it started and without the bookings of tests. Another node has other figures.";
        targets_text =
            "Jugés d’après le dernier test de performance du cluster.",
            "Judged by the cluster’s last performance test.";
        not_measured = "non mesuré", "not measured";
        load_too_low = "charge trop faible pour juger", "load too low to tell";

        // No page has these any more. Programs may still name them.
        #[doc(hidden)]
        latency_now = "Dernière livraison causale", "Latest causal delivery";
        #[doc(hidden)]
        overhead_now = "Surcoût causal (part des octets envoyés)", "Causal overhead (share of the bytes sent)";
        #[doc(hidden)]
        #[doc(hidden)]
        recovery_chart =
            "Attente de la première requête à chaque bascule",
            "Wait of the first request at each failover";
        #[doc(hidden)]
        no_waits =
            "Aucune attente mesurée\u{a0}: il n’y a pas eu de bascule, ou aucune requête n’attendait.",
            "No waits measured: there was no failover, or no request was waiting.";
        #[doc(hidden)]
        outages = "Pannes complètes", "Complete outages";
    }
}
