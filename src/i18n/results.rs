//! Texts about the result of a performance test.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The sentence of a result, its figures and its events.
    pub(crate) fn result() -> ResultText {
        /// Values: the bookings that were made, and those that were requested.
        made: Template<2> = t("{0} réservations sur {1} ont abouti."), t("{0} of {1} bookings were made.");
        made_so_far: Template<2> =
            t("Jusqu’ici, {0} réservations sur {1} ont abouti."), t("So far, {0} of {1} bookings were made.");
        /// Values: the median and the 99th percentile.
        took: Template<2> =
            t("La moitié a pris moins de {0}, 99\u{a0}% moins de {1}."), t("Half took less than {0}, 99% less than {1}.");
        took_if_made: Template<2> =
            t("La moitié de celles-ci a pris moins de {0}, 99\u{a0}% moins de {1}."), t("Half of those took less than {0}, 99% less than {1}.");
        waiting: Counted<1> =
            Counted { one: t("{0} est en cours."), many: t("{0} sont en cours.") },
            Counted { one: t("{0} is under way."), many: t("{0} are under way.") };
        given_up: Template<1> =
            t("Le test en a abandonné {0}, faute de confirmation à temps."), t("The test gave up on {0}, for lack of a confirmation in time.");
        were_refused: Counted<1> =
            Counted { one: t("{0} a été refusée, car la place était prise."), many: t("{0} ont été refusées, car la place était prise.") },
            Counted { one: t("{0} was refused, because the seat was taken."), many: t("{0} were refused, because the seat was taken.") };
        saw_an_outage = "Ce navigateur a vu un nœud en panne pendant ce test.", "This browser saw a node down during this test.";
        pause: Template<1> = t("La plus longue pause a duré {0}."), t("The longest pause was {0}.");
        /// Values: its length, and an event.
        pause_when: Template<2> =
            t("La plus longue pause a duré {0}, quand {1}."), t("The longest pause was {0}, when {1}.");
        /// Value: the duration.
        stopped: Template<1> = t("Le test a été arrêté après {0}."), t("The test was stopped after {0}.");
        ended_early: Template<1> =
            t("Le test s’est terminé plus tôt, après {0}. Ses chiffres ne disent rien de ce qui l’a interrompu."),
            t("The test ended early, after {0}. Its figures say nothing about what ended it.");
        cut_short: Template<1> =
            t("Le test a été coupé après {0}\u{a0}: le nœud qui l’exécutait est tombé en panne. Ce que cela a coûté aux réservations n’a pas été mesuré. Relancez-le, et arrêtez un autre nœud."),
            t("The test was cut short after {0}: the node that ran it failed. What that cost bookings was not measured. Run it again, and stop another node.");
        could_not_run =
            "Le test n’a pas pu être exécuté. Vérifiez que le cluster a un leader, puis relancez-le.",
            "The test could not be run. Check that the cluster has a leader, then start it again.";
        /// Value: the percentage.
        successful: Template<1> =
            t("D’après le serveur, {0} des réservations ont abouti."), t("By the server’s count, {0} of the bookings were made.");
        no_pauses =
            "Ce serveur ne mesure ni les pauses ni l’attente de chaque réservation\u{a0}: une panne peut manquer dans ses chiffres.",
            "This server measures neither pauses nor the wait of each booking, so an outage may be missing from its figures.";
        /// Value: the node.
        runs_on: Template<1> =
            t("Il s’exécute sur le {0}\u{a0}: tout autre nœud peut être arrêté."), t("It runs on {0}: any other node may be stopped.");
        runs_on_needed: Template<1> = t("Il s’exécute sur le {0}."), t("It runs on {0}.");

        /// Events, within a sentence. Values: nodes, with the article that French requires.
        lost_lead: Template<1> = t("{0} a cessé d’être leader"), t("{0} lost the lead");
        took_lead: Template<2> = t("{0} a remplacé {1} comme leader"), t("{0} took the lead from {1}");
        down: Counted<1> =
            Counted { one: t("{0} était en panne"), many: t("{0} étaient en panne") },
            Counted { one: t("{0} was down"), many: t("{0} were down") };
        stood_still: Template<1> = t("{0}, qui exécutait le test, était figé"), t("{0}, which ran the test, stood still");
        seen_here = "vu par ce navigateur", "as this browser saw it";
        no_events = "rien", "nothing";
        events = "Ce qui s’est passé", "What happened";
        /// Values: two times.
        from_to: Template<2> = t("de {0} à {1}"), t("{0} to {1}");
        to_the_end: Template<1> = t("de {0} à la fin"), t("{0} to the end");
        load_ended =
            "fin de la charge\u{a0}; ensuite, seules les réservations en cours s’achèvent",
            "the load ended; what follows are only the bookings that were under way";

        requested = "Demandées", "Requested";
        booked = "Abouties", "Made";
        refused = "Refusées (place prise)", "Refused (seat taken)";
        failed = "Échouées", "Failed";
        unknown = "Issue inconnue", "Outcome unknown";
        pending = "En cours", "Under way";
        per_second = "Réservations abouties par seconde", "Bookings made per second";
        booking_time = "Durée d’une réservation", "Time of a booking";
        longest_pause = "Plus longue pause", "Longest pause";
        median = "médiane", "median";
        p99 = "99\u{a0}%", "99%";
        slowest = "la plus lente", "slowest";
        over_bookings =
            "Sur les réservations abouties, chacune depuis l’instant où elle était prévue. La latence porte sur chaque livraison, le consensus sur les seules tentatives d’écriture réussies\u{a0}: l’attente d’un leader ou d’une majorité peut y manquer.",
            "Over the bookings that were made, each from when it was due. Latency is over every delivery, and consensus only over the attempts to write that succeeded: it may lack the wait for a leader or a majority.";
        over_readings =
            "Sur les relevés du serveur, et non sur les réservations\u{a0}: une pause n’y apparaît pas.",
            "Over the server’s readings, not over bookings: a pause does not show in them.";
        last_reading = "dernier", "last";
        over_last_reading =
            "Le serveur donne un seul nombre, sans dire sur quoi il porte\u{a0}: voici le dernier. Les graphiques montrent ceux que cette page a lus.",
            "The server gives a single number, and does not say what it is taken over: this is the last. The charts show those that this page has read.";
        /// Values: a measure, and a percentile.
        of_readings: Template<2> = t("{0}, {1} des relevés"), t("{0}, {1} of the readings");

        /// The parts of the label of a run.
        at_rate: Counted<1> =
            Counted { one: t("{0} réservation par seconde"), many: t("{0} réservations par seconde") },
            Counted { one: t("{0} booking per second"), many: t("{0} bookings per second") };
        at_most_rate = "charge maximale", "maximum load";
        through: Counted<1> =
            Counted { one: t("par {0} nœud d’entrée"), many: t("par {0} nœuds d’entrée") },
            Counted { one: t("through {0} entry node"), many: t("through {0} entry nodes") };
        /// Value: the options.
        with_options: Template<1> = t("options\u{a0}: {0}"), t("options: {0}");
        name = "Nom", "Name";
        /// Value: the time of the run.
        name_of: Template<1> = t("Nom du test du {0}"), t("Name of the test of {0}");
        outcome = "Résultat", "Result";
        export_seconds = "Exporter les secondes en CSV", "Export the seconds as CSV";

        differs = "Ce qui diffère", "What differs";
        nothing_differs = "Mêmes réglages, mêmes événements.", "The same settings, and the same events.";
        same_figures = "Tous les chiffres sont égaux.", "All figures are equal.";
        /// Value: the node, with the article that French requires.
        leads: Template<1> = t("{0} est leader."), t("{0} is the leader.");
        /// Value: a duration.
        silent: Template<1> =
            t("Aucune nouvelle du test depuis {0}\u{a0}: les réservations attendent peut-être. Les chiffres ci-dessous datent d’avant."),
            t("No news of the test for {0}: bookings may be waiting. The figures below are from before.");
        /// Value: the duration of the load and of the wait for its backlog.
        ended_after: Template<1> = t("La dernière s’est terminée après {0}."), t("The last one ended after {0}.");
        met_undisturbed = "atteint, mais sans aucune panne", "met, but no node failed";
        distorted = "faussé par une panne", "distorted by a failure";
        /// Values: the healthy nodes as "1/3", and the number of those that are under observation.
        coming_back: Template<2> = t("{0}, et {1} en reprise"), t("{0}, and {1} coming back");
        server_reports = "Ce que donne le serveur", "What the server reports";
        every_booking = "chaque réservation", "every booking";
        readings = "des relevés", "readings";
        single_numbers = "un seul nombre par mesure", "one number for each measure";
        end = "Fin", "End";
        end_completed = "mené à terme", "completed";
        end_early = "avant terme", "early";
        end_unseen =
            "coupé\u{a0}: ses chiffres ne disent rien de la panne",
            "cut short: its figures say nothing of the failure";
        same_settings =
            "Mêmes réglages. Ce serveur ne dit pas ce qui arrive pendant un test.",
            "The same settings. This server does not say what happens during a test.";
    }
}
