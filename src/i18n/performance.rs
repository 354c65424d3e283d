//! Texts of the performance page.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn performance() -> PerformanceText {
        title = "Tests de performance", "Performance tests";

        configure = "Configurer un test", "Configure a test";
        providers = "Prestataires", "Providers";
        seats = "Places par prestataire", "Seats per provider";
        nodes = "Nœuds d’entrée", "Entry nodes";
        users = "Utilisateurs", "Users";
        minutes = "Durée (minutes)", "Duration (minutes)";
        reservation_rate = "Réservations par seconde", "Bookings per second";
        subscription_rate = "Abonnements par seconde", "Subscriptions per second";
        conflict_intensity = "Intensité des conflits (0 à 1)", "Conflict intensity (0 to 1)";
        aggressive = "Abonnés agressifs", "Aggressive subscribers";
        hot = "Producteurs très actifs", "Hot producers";
        more = "Options", "Options";
        stress = "Charge maximale", "Maximum load";
        failures = "Perdre des réponses", "Lose responses";
        auto_subscription = "Abonnements automatiques", "Automatic subscriptions";
        conflicts = "Simuler des conflits", "Simulate conflicts";
        providers_hint = "Un car chacun.", "One coach each.";
        seats_hint = "La moitié est gardée libre.", "Half are kept free.";
        nodes_hint = "Reçoivent les réservations.", "They receive the bookings.";
        users_hint = "Réservent à tour de rôle.", "They book in turn.";
        minutes_hint = "De 0,1 à 30.", "From 0.1 to 30.";
        reservation_rate_hint =
            "Maintenu même en cas de panne. Vide\u{a0}: au choix du serveur.",
            "Kept up through a failure. Empty: the server chooses.";
        subscription_rate_hint = "Rythme des abonnements automatiques.", "The pace of automatic subscriptions.";
        conflict_intensity_hint =
            "Part des réservations qui se disputent une place.",
            "The share of bookings that compete for a seat.";
        aggressive_hint =
            "Répondent à chaque réservation par une autre.",
            "They respond to each booking with another.";
        hot_hint =
            "Prestataires qui reçoivent la moitié des réservations.",
            "Providers that receive half of the bookings.";
        stress_hint =
            "Le rythme le plus élevé du serveur, à la place du vôtre.",
            "The server’s highest rate, in place of yours.";
        failures_hint =
            "Une réponse sur dix est perdue, et la réservation répétée. Aucun nœud n’est arrêté.",
            "One response in ten is lost, and the booking repeated. No node is stopped.";
        auto_subscription_hint = "Chaque utilisateur suit un prestataire.", "Each user follows a provider.";
        conflicts_hint =
            "Deux utilisateurs veulent la même place\u{a0}: l’un est refusé.",
            "Two users want the same seat: one is refused.";
        presets = "Préréglages\u{a0}:", "Presets:";
        filled_in = "Le formulaire est rempli. Lancez le test.", "The form is filled in. Start the test.";
        no_readings = "Aucune mesure.", "No measurements.";
        bounds: Template<2> = t("Un nombre de {0} à {1}."), t("A number from {0} to {1}.");
        bounds_whole: Template<2> = t("Un nombre entier de {0} à {1}."), t("A whole number from {0} to {1}.");
        hot_over_providers = "Au plus le nombre de prestataires.", "At most the number of providers.";
        start = "Lancer le test", "Start test";
        quick = "Test rapide", "Quick test";
        stress_test = "Test de charge", "Stress test";
        starting = "Lancement…", "Starting…";
        started = "Test lancé.", "Test started.";
        runs_already =
            "Un test est déjà en cours. Sa progression est affichée ici\u{a0}; arrêtez-le pour en lancer un autre.",
            "A test is already running. Its progress is shown here; stop it to start another one.";
        outcome_unknown =
            "La requête est restée sans réponse claire. L’état affiché vient du cluster\u{a0}: si un test est en cours, il a bien démarré.",
            "The request got no clear response. The status shown comes from the cluster: if a test is running, it did start.";

        current = "Test en cours ou dernier test", "Current or latest test";
        running = "Un test est en cours.", "A test is running.";
        progress = "Progression du test", "Test progress";
        idle = "Aucun test en cours.", "No test is running.";
        stop = "Arrêter le test", "Stop test";
        stopping = "Arrêt…", "Stopping…";
        stopped =
            "Test arrêté. Les mesures déjà faites sont conservées.",
            "Test stopped. Measurements made so far are kept.";
        finished =
            "Le test est terminé. Ses résultats sont dans l’historique.",
            "The test has finished. Its results are in the history.";
        no_results =
            "Aucun résultat pour l’instant. Pour savoir ce que coûte une panne, lancez un test et arrêtez un nœud pendant qu’il tourne.",
            "No results yet. To learn what a failure costs, start a test and stop a node while it runs.";
        duration = "Durée", "Duration";
        failure_rate = "Échecs", "Failures";
        mean = "moyenne", "average";
        success_rate = "Réservations réussies", "Successful reservations";
        conflict_rate = "Conflits", "Conflicts";
        hot_efficiency = "Efficacité des producteurs très actifs", "Hot producer efficiency";
        validations = "Vérifications de sécurité", "Security checks";
        /// The title of the chart that compares causal latency and consensus.
        times = "Latence causale et consensus", "Causal latency and consensus";
        vcube_latency = "Latence causale (VCube)", "Causal latency (VCube)";
        raft_time = "Consensus Raft", "Raft consensus";
        throughput = "Écritures par seconde, annulations comprises", "Writes per second, with cancellations";
        unsure_rates =
            "Unité incertaine\u{a0}: le serveur n’indique pas si ses taux sont des fractions ou des pourcentages.",
            "Uncertain unit: the server does not say whether its rates are fractions or percentages.";
        unsure_duration =
            "Unité incertaine\u{a0}: le serveur n’indique pas si sa durée est en secondes ou en millisecondes.",
            "Uncertain unit: the server does not say whether its duration is in seconds or milliseconds.";
        /// The note next to figures whose units are a guess.
        unsure = "unité incertaine", "uncertain unit";

        /// The values of an option of a test.
        switched_on = "oui", "yes";
        switched_off = "non", "no";
        /// The difference between two percentages.
        points: Template<1> = t("{0}\u{a0}points"), t("{0} points");
        subscriptions_on = "Abonnements en cours.", "Subscriptions are running.";
        subscriptions_off = "Aucun abonnement en cours.", "No subscriptions are running.";
        start_subscriptions = "Lancer les abonnements", "Start subscriptions";
        stop_subscriptions = "Arrêter les abonnements", "Stop subscriptions";

        history = "Historique", "History";
        history_text =
            "Enregistré dans ce navigateur, du plus récent au plus ancien. Choisissez deux tests pour les comparer.",
            "Saved in this browser, newest first. Select two tests to compare them.";
        history_empty =
            "Aucun test enregistré. Un test apparaît ici quand il se termine ou qu’il est arrêté.",
            "No saved tests. A test appears here when it finishes or is stopped.";
        /// The numbers of providers, of seats per provider and of users.
        size: Template<3> =
            t("{0} prestataires × {1} places, {2} utilisateurs"),
            t("{0} providers × {1} seats, {2} users");
        /// For a test during which a node was down.
        disturbed = "nœud en panne", "node down";
        compare_a = "A", "A";
        compare_b = "B", "B";
        as_run: Template<2> = t("Comparer {0} comme test {1}"), t("Compare {0} as test {1}");
        export_csv = "Exporter en CSV", "Export as CSV";
        export_json = "Exporter en JSON", "Export as JSON";
        clear = "Vider l’historique", "Clear history";
        clear_title = "Vider l’historique des tests\u{a0}?", "Clear the test history?";
        clear_effect =
            "Les résultats enregistrés dans ce navigateur seront supprimés. Exportez-les d’abord si vous en avez besoin.",
            "The results saved in this browser will be deleted. Export them first if you need them.";
        clear_yes = "Vider", "Clear";
        clear_no = "Annuler", "Cancel";

        compare = "Comparer deux tests", "Compare two tests";
        compare_empty =
            "Choisissez un test A et un test B dans l’historique.",
            "Select a test A and a test B in the history.";
        figure = "Mesure", "Metric";
        difference = "Écart B / A", "B vs. A";
        run_a = "A", "A";
        run_b = "B", "B";

        // No page has these any more. Programs may still name them.
        #[doc(hidden)]
        optional = "facultatif", "optional";
        #[doc(hidden)]
        quick_hint =
            "Le test rapide et le test de charge n’utilisent que les tailles\u{a0}: prestataires, places, nœuds, utilisateurs.",
            "The quick test and the stress test only use the sizes: providers, seats, nodes, users.";
        #[doc(hidden)]
        interrupted: Template<1> =
            t("Le test a été interrompu après {0}."),
            t("The test was interrupted after {0}.");
        #[doc(hidden)]
        throughput_unit = "op/s", "op/s";
        #[doc(hidden)]
        mean_of: Template<1> = t("{0}, moyenne"), t("{0}, average");
        #[doc(hidden)]
        subscriptions = "Abonnements", "Subscriptions";
        #[doc(hidden)]
        run = "Test", "Test";
        #[doc(hidden)]
        seen_at = "Enregistré", "Recorded";
        #[doc(hidden)]
        state = "État", "Status";
        #[doc(hidden)]
        complete = "complet", "complete";
        #[doc(hidden)]
        partial = "interrompu", "interrupted";
    }
}
