//! Texts of the frame around every page, in words that travellers and providers know.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the menus, notices and banners.
    pub(crate) fn frame() -> FrameText {
        account_and_settings = "Compte et réglages", "Account and settings";
        language = "Langue", "Language";
        /// The heading of a node's page until its name is known.
        node = "Nœud", "Node";
        advanced = "Avancé", "Advanced";
        live_figures = "Voir les mesures du service en direct", "See live measurements of the service";
        /// Before a notice that has waited behind a later one.
        earlier = "Plus tôt\u{a0}:", "Earlier:";
        /// Value: the number of notices behind the displayed one.
        waiting: Template<1> = t("(autres messages\u{a0}: {0})"), t("({0} more waiting)");
        offline = "Vous êtes hors ligne.", "You are offline.";
        /// Value: date and time.
        tickets_of: Template<1> = t("Dernière mise à jour\u{a0}: {0}."), t("Last updated: {0}.");
        site_unreachable = "Ce site est injoignable.", "This site cannot be reached.";
        site_refused = "Le service n’accepte pas cette adresse", "The service does not accept this address";
        site_refused_advice = "Prévenez le responsable de ce site.", "Please tell whoever runs this site.";
        asked_advice = "Le service s’y trouve\u{a0}: choisissez «\u{a0}Autoriser\u{a0}».", "The service is there: choose “Allow”.";
        denied_advice = "Autorisez cet accès dans les paramètres du site, à gauche de son adresse, puis rechargez la page.",
            "Allow access in the settings of this site, to the left of its address, then reload the page.";
    }
}
