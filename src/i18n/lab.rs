//! Texts of the lab. Its scenarios are described in `story`.

mod story;

use lab::{FaultKind, Routing, Scenario};

use super::template::{Template, t};
use super::texts;
pub use story::ScenarioText;

texts! {
    /// The texts of the page.
    pub fn lab() -> LabText {
        about =
            "Un cluster simulé dans lequel vous pouvez provoquer des pannes. Cette application et celle qu’elle remplace y font face côte à côte, avec les mêmes clients.",
            "A simulated cluster in which you can cause failures. This application and the one it replaces handle them side by side, with the same clients.";
        /// The worker could not be started, or has stopped.
        lost =
            "La simulation s’est arrêtée, ou n’a pas pu démarrer. Son premier démarrage exige que le site soit joignable.",
            "The simulation has stopped, or could not start. For its first start, the site has to be reachable.";
        /// The two sets of rules.
        core = "Cette application", "This application";
        replaced = "Celle qu’elle remplace", "The one it replaces";
        scenario = "Scénario", "Scenario";
        what_happens = "Ce qui se passe", "What happens";
        look_at = "À observer", "What to look at";
        stories: &'static [ScenarioText; Scenario::ALL.len()] = &story::FR, &story::EN;

        controls = "Déroulement", "Playback";
        play = "Lecture", "Play";
        pause = "Pause", "Pause";
        step = "Un pas", "Step";
        rewind = "Au début", "Rewind";
        time = "Temps simulé", "Simulated time";
        speed = "Vitesse", "Speed";
        seconds: Template<1> = t("{0} s"), t("{0} s");

        faults = "Provoquer une panne", "Cause a fault";
        node = "Nœud", "Node";
        fault_kind = "Panne", "Fault";
        fault_event = "Appliquer", "Apply";
        forget = "Effacer mes pannes", "Clear my faults";
        /// What can be done to a node, in the order of [`FaultKind::ALL`]: as a choice, as one word beside the node, and as the
        /// end of a sentence about it.
        kinds: [(&'static str, &'static str, &'static str); FaultKind::ALL.len()] =
            [
                ("Tuer le processus", "tué", "est tué"),
                ("Figer le processus", "figé", "se fige"),
                ("Ralentir", "lent", "devient lent"),
                ("Perdre ses réponses", "muet", "reçoit encore les requêtes, mais ses réponses se perdent"),
                ("Répondre par des erreurs 500", "500", "répond par des erreurs 500"),
                ("Répondre par des erreurs 503", "503", "répond par des erreurs 503"),
                ("Réparer", "réparé", "est réparé"),
            ],
            [
                ("Kill the process", "killed", "is killed"),
                ("Freeze the process", "hung", "hangs"),
                ("Slow it down", "slow", "becomes slow"),
                ("Lose its responses", "mute", "still receives requests, but its responses are lost"),
                ("Respond with error 500", "500", "responds with error 500"),
                ("Respond with error 503", "503", "responds with error 503"),
                ("Repair", "repaired", "is repaired"),
            ];
        healthy_state = "sain", "healthy";
        /// A node, its state, and how many clients use it.
        described: Template<3> = t("{0}\u{a0}: {1}, clients\u{a0}: {2}"), t("{0}: {1}, clients: {2}");

        setup = "Réglages de la simulation", "Simulation settings";
        seed = "Graine aléatoire", "Random seed";
        nodes = "Nœuds (3 à 16)", "Nodes (3 to 16)";
        clients = "Clients (1 à 1 000)", "Clients (1 to 1,000)";
        policy = "Premier nœud d’un client", "A client’s first node";
        routings: [&'static str; Routing::ALL.len()] =
            ["Le premier de la liste, pour tous", "Tiré au sort par chaque client"],
            ["The first in the list, for all clients", "Drawn at random by each client"];
        begin = "Relancer avec ces réglages", "Restart with these settings";

        legend = "Légende", "Legend";
        sign_fine = "client servi", "client served";
        sign_waiting = "attend depuis une demi-seconde", "has waited for half a second";
        sign_failed = "vient de recevoir une erreur", "has just received an error";
        sign_first = "client 1, dont le journal est affiché", "client 1, whose event log is shown";
        sign_blame =
            "part des clients qui considèrent le nœud en panne",
            "share of clients that consider the node failed";
        sign_leader = "leader", "leader";

        figures = "Comparaison des deux applications", "Comparison of the two applications";
        calls = "Requêtes terminées", "Requests completed";
        failed = "Requêtes en échec", "Requests failed";
        longest = "Plus longue attente", "Longest wait";
        doubled = "Réservations appliquées deux fois", "Reservations applied twice";
        attempts = "Tentatives, répétitions comprises", "Attempts, including retries";
        checks = "Contrôles de santé", "Health checks";

        journal = "Journal des événements du client 1", "Event log of client 1";
        journal_empty = "Rien à signaler pour l’instant.", "Nothing to report so far.";
        /// A node, and what happens to it.
        struck: Template<2> = t("{0} {1}."), t("{0} {1}.");
        suspected: Template<1> =
            t("{0} ne répond pas comme d’habitude\u{a0}: contrôle en cours."),
            t("{0} is not responding as usual: health check in progress.");
        held_failed: Template<1> = t("{0} est en panne."), t("{0} has failed.");
        recovering: Template<1> = t("{0} répond de nouveau."), t("{0} is responding again.");
        healthy: Template<1> = t("{0} est sain."), t("{0} is healthy.");
        found_slow: Template<1> = t("{0} est bien plus lent que les autres."), t("{0} is much slower than the others.");
        passed_over: Template<1> =
            t("{0} échoue trop souvent\u{a0}: il est évité."),
            t("{0} fails too often and is avoided.");
        moved: Template<2> = t("Les requêtes passent de {0} à {1}."), t("Requests move from {0} to {1}.");
        leads: Template<1> = t("{0} est le leader."), t("{0} is the leader.");
        call_failed: Template<1> = t("Une requête échoue après {0}."), t("A request fails after {0}.");
        outage_began = "Aucun nœud ne répond.", "No node is responding.";
        outage_ended: Template<1> =
            t("Un nœud répond de nouveau, après une panne générale de {0}."),
            t("A node is responding again after an outage of {0}.");
        slept: Template<1> =
            t("L’ordinateur était en veille pendant {0}\u{a0}: aucun nœud n’est mis en cause."),
            t("The computer was asleep for {0}: no node is blamed.");
    }
}

impl LabText {
    pub fn story(&self, scenario: Scenario) -> &'static ScenarioText {
        &self.stories[scenario as usize]
    }

    /// Returns the name of a fault in a list of choices.
    pub fn fault(&self, kind: FaultKind) -> &'static str {
        self.kinds[kind as usize].0
    }

    /// Returns the state of a node with this fault, in one word.
    pub fn fault_state(&self, kind: FaultKind) -> &'static str {
        self.kinds[kind as usize].1
    }

    /// Returns what happens to a node, as the end of a sentence about it.
    pub fn becomes(&self, kind: FaultKind) -> &'static str {
        self.kinds[kind as usize].2
    }

    pub fn routing(&self, routing: Routing) -> &'static str {
        self.routings[routing as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_looked_up_by_its_number_stands_in_the_order_of_its_kind() {
        let in_order = |numbers: Vec<usize>| numbers.into_iter().enumerate().all(|(place, number)| place == number);
        assert!(in_order(Scenario::ALL.map(|scenario| scenario as usize).into()));
        assert!(in_order(FaultKind::ALL.map(|kind| kind as usize).into()));
        assert!(in_order(Routing::ALL.map(|routing| routing as usize).into()));
    }

    #[test]
    fn a_fault_is_worded_as_a_choice_as_a_state_and_as_an_event() {
        let (text, kind) = (&LabText::EN, FaultKind::Repair);
        assert_eq!(
            [text.fault(kind), text.fault_state(kind), text.becomes(kind)],
            ["Repair", "repaired", "is repaired"]
        );
    }
}
