//! Describes why a configuration is rejected.

use site_config::Language;

use super::template::{Template, isolated, t};
use super::{Lang, lang, texts};
use crate::api_service::address::UrlProblem;
use crate::config::load::Unavailable;
use crate::config::{ConfigProblem, SiteText};

texts! {
    /// The texts around the list of reasons, for the file and for the settings stored in the browser.
    pub fn config_text() -> ConfigText {
        title = "Configuration invalide", "Invalid configuration";
        intro =
            "Le fichier /config.json de ce site contient des erreurs. L’application n’a pas démarré, pour ne pas s’adresser au mauvais serveur\u{a0}:",
            "The /config.json file of this site contains errors. The application has not started, to avoid talking to the wrong server:";
        advice =
            "Corrigez ces valeurs dans config.json, puis rechargez la page. Les valeurs omises prennent leur valeur par défaut.",
            "Correct these values in config.json, then reload the page. Omitted values use their defaults.";
        reload = "Recharger", "Reload";
        unavailable_title = "Configuration indisponible", "Configuration unavailable";
        unavailable_advice =
            "Ce fichier indique où sont les nœuds. L’application ne démarre pas sans lui, pour ne pas envoyer de mot de passe au mauvais serveur. Réessayez dans un instant\u{a0}; si le problème persiste, contactez votre administrateur.",
            "This file says where the nodes are. The application does not start without it, to avoid sending a password to the wrong server. Try again in a moment; if the problem persists, contact your administrator.";
        retry = "Réessayer", "Try again";
        saved_refused: Template<1> =
            t("Certains réglages enregistrés ne sont pas valides, les valeurs du site les remplacent\u{a0}: {0}"),
            t("Some saved settings are not valid and are replaced by the site values: {0}");
        forget_saved = "Les supprimer", "Delete them";
        broken_on_host: Template<1> =
            t("Le fichier config.json de ce site contient des erreurs, sa dernière version valide reste utilisée\u{a0}: {0}"),
            t("The config.json file of this site contains errors, and its last valid version is still used: {0}");
        list_not_followed =
            "Cette page garde sa liste de nœuds, et ne verra pas ses changements d’ici là.",
            "This page keeps its list of nodes, and will not see changes to it meanwhile.";
        site_list_changed =
            "Les nœuds de ce site ont changé. Ce navigateur garde la liste choisie dans ses réglages.",
            "The nodes of this site have changed. This browser keeps the list that was chosen in its settings.";
        new_server_blocked =
            "Ce site a un nouveau serveur, que cette page ne pourra joindre qu’une fois rechargée.",
            "This site has a new server, which this page can reach only after a reload.";
        host_gone_not_reloaded =
            "La page n’a pas été rechargée, car son serveur ne répond pas. Gardez-la ouverte, et réessayez plus tard.",
            "The page was not reloaded, because its server does not answer. Keep it open, and try again later.";

        /// The reasons for which the file could not be loaded.
        no_answer =
            "Le serveur de ce site n’a pas répondu à la requête du fichier /config.json.",
            "The server of this site did not respond to the request for /config.json.";
        bad_status: Template<1> =
            t("Le serveur de ce site a répondu HTTP {0} à la requête du fichier /config.json."),
            t("The server of this site responded with HTTP {0} to the request for /config.json.");
        web_page =
            "Le serveur de ce site a renvoyé une page web ou une réponse vide au lieu du fichier /config.json.",
            "The server of this site returned a web page or an empty response instead of /config.json.";
        file_missing =
            "Le fichier /config.json est introuvable sur le serveur de ce site.",
            "The file /config.json was not found on the server of this site.";
    }
}

/// Returns a sentence about the failure to load `/config.json`.
pub fn unavailable_text(why: Unavailable) -> String {
    let text = config_text();
    match why {
        Unavailable::NoAnswer => text.no_answer.to_owned(),
        Unavailable::Status(status) => text.bad_status.number(u64::from(status)),
        Unavailable::WebPage => text.web_page.to_owned(),
        Unavailable::Missing => text.file_missing.to_owned(),
    }
}

/// Returns a sentence that says what is wrong with `problem`, where, and what would be valid.
pub fn problem_text(problem: &ConfigProblem) -> String {
    problem.message(language()).text(isolated)
}

/// Returns the language of the page, as the reader of the configuration names it.
pub(crate) fn language() -> Language {
    match lang() {
        Lang::Fr => Language::French,
        Lang::En => Language::English,
    }
}

/// Returns a sentence that the operator of the site wrote, in the language of the page.
pub fn site_text(text: Option<&SiteText>) -> Option<String> {
    let text = text?;
    Some(if lang() == Lang::Fr { &text.fr } else { &text.en }.to_string())
}

/// Describes why a text is not the address of a node.
pub fn url_words(problem: UrlProblem) -> &'static str {
    site_config::url_reason(problem, language())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::speaking;

    #[test]
    fn what_the_site_says_and_what_is_wrong_with_it_are_in_the_language_of_the_page() {
        let greeting = SiteText { fr: "Bonjour".into(), en: "Hello".into() };

        for (lang, expected, written) in
            [(Lang::Fr, Language::French, "Bonjour"), (Lang::En, Language::English, "Hello")]
        {
            assert_eq!(speaking(lang, language), expected);
            assert_eq!(speaking(lang, || site_text(Some(&greeting))).as_deref(), Some(written));
        }
    }

    #[test]
    fn a_file_that_cannot_be_loaded_is_explained_by_what_the_server_did() {
        for (why, part) in [
            (Unavailable::NoAnswer, "did not respond"),
            (Unavailable::Status(503), "HTTP 503"),
            (Unavailable::WebPage, "a web page"),
            (Unavailable::Missing, "was not found"),
        ] {
            assert!(speaking(Lang::En, || unavailable_text(why)).contains(part), "{why:?}");
        }
    }
}
