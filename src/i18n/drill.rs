//! Texts of drills, which simulate the failure of a node for one tab.

use super::template::{Template, t};
use super::texts;
use crate::api_service::DrillKind;

texts! {
    /// The texts of drills.
    pub fn drill() -> DrillText {
        title = "Exercice de panne", "Failure drill";
        about =
            "Simule une panne de ce nœud dans cet onglet uniquement\u{a0}: ni le nœud ni les autres utilisateurs ne sont touchés. L’exercice s’arrête de lui-même.",
            "Simulates a failure of this node in this tab only: neither the node nor other users are affected. The drill stops by itself.";
        kind = "Type de panne", "Failure type";
        kind_dead = "arrêté\u{a0}: connexions refusées", "down: connections refused";
        kind_hung = "figé\u{a0}: ne répond jamais", "hung: never responds";
        kind_slow = "lent\u{a0}: une seconde de plus par réponse", "slow: one extra second per response";
        kind_500 = "erreurs HTTP 500", "HTTP 500 errors";
        kind_503 = "erreurs HTTP 503", "HTTP 503 errors";
        seconds = "Durée (secondes)", "Duration (seconds)";
        start = "Démarrer l’exercice", "Start drill";
        stop = "Arrêter l’exercice", "Stop drill";
        /// No drill can be started, because no other node is usable.
        no_other =
            "Exercice impossible\u{a0}: aucun autre nœud n’est disponible, cet onglet perdrait l’accès au cluster. Réessayez quand un autre nœud sera rétabli.",
            "Drill not possible: no other node is available, so this tab would lose access to the cluster. Try again once another node has recovered.";
        gone = "Ce nœud n’est plus dans la liste.", "This node is no longer in the list.";
        already_failed =
            "Exercice impossible\u{a0}: ce nœud est déjà en panne. Réessayez quand il sera rétabli.",
            "Drill not possible: this node has already failed. Try again once it has recovered.";
        /// Values: the node and its simulated failure.
        banner: Template<2> = t("Exercice\u{a0}: {0} – {1}"), t("Drill: {0} – {1}");
        /// Value: the remaining time.
        banner_left: Template<1> = t("Dans cet onglet uniquement, encore {0}."), t("In this tab only, {0} left.");
        reports = "Exercices précédents", "Previous drills";
        no_reports = "Les exercices terminés apparaîtront ici.", "Completed drills will appear here.";
        when = "Date", "Date";
        node = "Nœud", "Node";
        lasted = "Durée", "Duration";
        detected = "Détecté après", "Detected after";
        moved = "Bascule après", "Failover after";
        longest = "Attente maximale", "Longest wait";
        failed = "Échecs", "Failures";
        /// Values: the number of failed calls and the total number of calls.
        failed_of: Template<2> = t("{0} sur {1}"), t("{0} of {1}");
        back = "Rétabli après", "Recovered after";
        meaning =
            "La détection et la bascule sont mesurées depuis le début de l’exercice, le rétablissement depuis sa fin. L’attente et les échecs concernent les appels dont une requête a été envoyée à ce nœud. Un tiret signifie que l’étape n’a pas eu lieu.",
            "Detection and failover are measured from the start of the drill, recovery from its end. Wait and failures cover the calls that sent a request to this node. A dash means that the step did not happen.";
        forget = "Effacer les résultats", "Clear results";
    }
}

impl DrillText {
    /// Returns the description of a simulated failure.
    pub fn kind_words(&self, kind: DrillKind) -> &'static str {
        match kind {
            DrillKind::Dead => self.kind_dead,
            DrillKind::Hung => self.kind_hung,
            DrillKind::Slow => self.kind_slow,
            DrillKind::Status500 => self.kind_500,
            DrillKind::Status503 => self.kind_503,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_description_of_a_drill_names_its_failure() {
        for (kind, word) in DrillKind::ALL.into_iter().zip(["down", "hung", "slow", "500", "503"]) {
            assert!(DrillText::EN.kind_words(kind).contains(word), "{kind:?}");
        }
    }
}
