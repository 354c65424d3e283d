//! Describes a failed call to the user: what happened, where, and what to do.

use super::status::status;
use super::template::{Counted, Template, t};
use super::texts;
use crate::api_service::answer::{INTERCEPTED, ORIGIN_NOT_ALLOWED};
use crate::api_service::failover::{Duration, Unsendable};
use crate::api_service::{ApiError, needs_upgrade};

texts! {
    /// The texts about a failed call.
    fn errors() -> ErrorText {
        unreachable =
            "Le service n’est pas joignable. Vérifiez votre connexion, puis réessayez.",
            "The service cannot be reached. Check your connection, then try again.";
        withheld =
            "Le cluster a probablement refusé la demande, mais le navigateur ne peut pas lire sa réponse. Vérifiez votre saisie ou reconnectez-vous\u{a0}; si le problème persiste, contactez votre administrateur\u{a0}: il manque des en-têtes CORS aux réponses d’erreur.",
            "The cluster probably rejected the request, but the browser cannot read its response. Check your input or sign in again; if the problem persists, contact your administrator: the error responses lack CORS headers.";
        origin =
            "Les nœuds n’autorisent pas l’adresse de ce site. Leur administrateur doit l’ajouter aux origines autorisées (CORS).",
            "The nodes do not allow the address of this site. Their administrator has to add it to the allowed origins (CORS).";
        unsendable_header =
            "La requête n’a pas été envoyée\u{a0}: le navigateur refuse un caractère dans l’un de ses en-têtes. Les nœuds ne sont pas en cause\u{a0}; connectez-vous avec un autre compte.",
            "The request was not sent: the browser rejects a character in one of its headers. The nodes are not at fault; sign in with another account.";
        unsendable =
            "La requête n’a pas été envoyée\u{a0}: le navigateur l’a refusée. Les nœuds ne sont pas en cause\u{a0}; vérifiez leurs adresses dans la configuration.",
            "The request was not sent: the browser rejected it. The nodes are not at fault; check their addresses in the configuration.";
        /// Value: the number of attempts.
        no_answer: Counted<1> =
            Counted {
                one: t("Le service n’a pas répondu ({0}\u{a0}tentative). Vérifiez votre connexion, puis réessayez."),
                many: t("Le service n’a pas répondu ({0}\u{a0}tentatives). Vérifiez votre connexion, puis réessayez."),
            },
            Counted {
                one: t("The service did not respond ({0}\u{a0}attempt). Check your connection, then try again."),
                many: t("The service did not respond ({0}\u{a0}attempts). Check your connection, then try again."),
            };
        timed_out: Template<1> =
            t("Le service n’a pas répondu en {0}. Réessayez dans un instant."),
            t("The service did not respond within {0}. Try again in a moment.");
        no_leader =
            "Le service ne peut rien enregistrer pour l’instant\u{a0}: rien n’a été modifié. Réessayez dans un instant.",
            "The service cannot save anything right now, so nothing was changed. Try again in a moment.";
        unknown =
            "La requête est restée sans réponse\u{a0}: elle a peut-être été appliquée, peut-être pas. Vérifiez le résultat avant de recommencer.",
            "The request got no response: it may or may not have been applied. Check the result before trying again.";
        /// Value: the node to which the write was sent.
        unknown_at: Template<1> =
            t("La requête envoyée à {0} est restée sans réponse\u{a0}: elle a peut-être été appliquée, peut-être pas. Vérifiez le résultat avant de recommencer."),
            t("The request sent to {0} got no response: it may or may not have been applied. Check the result before trying again.");
        unauthorized =
            "Le service n’a pas accepté votre identification. Reconnectez-vous.",
            "The service did not accept your credentials. Sign in again.";
        /// Values: the advice and the HTTP status.
        refused: Template<2> = t("{0} (HTTP\u{a0}{1})"), t("{0} (HTTP\u{a0}{1})");
        /// A 403 that does not say why.
        blocked =
            "Votre rôle ne permet pas cette action, ou un pare-feu l’a bloquée. Adressez-vous à votre administrateur.",
            "Your role does not allow this action, or a firewall has blocked it. Ask your administrator.";
        intercepted =
            "Un pare-feu ou un proxy bloque l’accès au service. Réessayez plus tard, ou prévenez votre administrateur.",
            "A firewall or a proxy is blocking access to the service. Try again later, or tell your administrator.";
        forbidden =
            "Votre rôle ne permet pas cette action. Demandez l’accès à votre administrateur.",
            "Your role does not allow this action. Ask your administrator for access.";
        not_found =
            "Cet élément n’existe pas ou a été supprimé. Actualisez la page.",
            "This item does not exist or has been deleted. Refresh the page.";
        /// For a 404 or 405 without an error code of the contract.
        no_route =
            "Ce serveur ne connaît pas cet élément ou ne permet pas cette action. Actualisez la page\u{a0}; si le problème persiste, contactez votre administrateur.",
            "This server does not know this item or does not support this action. Refresh the page; if the problem persists, contact your administrator.";
        conflict =
            "Quelqu’un a été plus rapide, ou l’élément existe déjà. Actualisez la page, puis faites un autre choix.",
            "Someone else was faster, or the item already exists. Refresh the page, then make another choice.";
        mixed_versions =
            "Certains nœuds ont une version trop ancienne pour cette action. Réessayez après leur mise à niveau.",
            "Some nodes have a version that is too old for this action. Try again once they have been upgraded.";
        invalid =
            "Une valeur n’a pas été acceptée. Corrigez-la, puis réessayez.",
            "A value was not accepted. Correct it, then try again.";
        other =
            "Le service a refusé la requête. Vérifiez la saisie, puis réessayez.",
            "The service rejected the request. Check your input, then try again.";
        server: Template<1> =
            t("Le service n’a pas pu traiter la requête (HTTP\u{a0}{0}). Réessayez dans un instant."),
            t("The service could not process the request (HTTP\u{a0}{0}). Try again in a moment.");
        overloaded_for: Template<1> =
            t("Le service est surchargé. Réessayez dans {0}."),
            t("The service is overloaded. Try again in {0}.");
        overloaded =
            "Le service est surchargé. Réessayez dans un instant.",
            "The service is overloaded. Try again in a moment.";
        /// Values: the path and the error in the answer.
        unreadable: Template<2> =
            t("La réponse de {0} n’a pas le format attendu ({1}). Contactez votre administrateur\u{a0}: la version du serveur est peut-être incompatible."),
            t("The response from {0} does not have the expected format ({1}). Contact your administrator: the server version may be incompatible.");
        required: Template<1> =
            t("Le nœud imposé, {0}, n’a pas répondu, et aucun autre n’a été essayé. Choisissez «\u{a0}Ne plus imposer\u{a0}», puis réessayez."),
            t("The pinned node, {0}, did not respond, and no other node was tried. Select “Unpin”, then try again.");
        no_nodes =
            "Aucun nœud n’est configuré. Ajoutez au moins une adresse à «\u{a0}nodes\u{a0}» dans config.json, puis rechargez la page.",
            "No nodes are configured. Add at least one address to “nodes” in config.json, then reload the page.";
        cancelled =
            "La requête a été interrompue. Réessayez si vous en avez encore besoin.",
            "The request was cancelled. Try again if you still need it.";
        /// Values: the application's text and the node's message.
        with_words: Template<2> =
            t("{0} Réponse du serveur\u{a0}: «\u{a0}{1}\u{a0}»."),
            t("{0} Response from the server: “{1}”.");
    }
}

/// Returns one or two sentences about `error`. They may quote a node, so they must be displayed as text, never as
/// HTML.
pub fn error_text(error: &ApiError) -> String {
    let text = errors();
    let words = match error {
        ApiError::Unreachable { tried: 0 } => text.unreachable,
        ApiError::Unreachable { tried } => return text.no_answer.of(*tried as usize).number(u64::from(*tried)),
        ApiError::Withheld => text.withheld,
        ApiError::Unsendable { what: Unsendable::Header } => text.unsendable_header,
        ApiError::Unsendable { what: Unsendable::Request } => text.unsendable,
        ApiError::TimedOut { waited } => return text.timed_out.fill([&seconds(*waited)]),
        ApiError::NoLeader => text.no_leader,
        ApiError::OutcomeUnknown { node: Some(node) } => return text.unknown_at.fill([node]),
        ApiError::OutcomeUnknown { node: None } => text.unknown,
        ApiError::Unauthorized { message } => return text.with(text.unauthorized, message.as_deref()),
        ApiError::Refused { code: Some(code), .. } if code == ORIGIN_NOT_ALLOWED => text.origin,
        ApiError::Refused { code: Some(code), .. } if code == INTERCEPTED => text.intercepted,
        ApiError::Refused { status, code, message } => {
            let advice = match status {
                403 if code.is_none() && message.is_none() => text.blocked,
                403 => text.forbidden,
                404 if error.is_gone() => text.not_found,
                404 | 405 => text.no_route,
                409 if needs_upgrade(error) => text.mixed_versions,
                409 => text.conflict,
                400 | 422 => text.invalid,
                _ => text.other,
            };
            return text.with(&text.refused.fill([advice, &status.to_string()]), message.as_deref());
        }
        ApiError::Server { status } => return text.server.number(u64::from(*status)),
        ApiError::Throttled { wait: Some(wait) } => return text.overloaded_for.fill([&seconds(*wait)]),
        ApiError::Throttled { wait: None } => text.overloaded,
        ApiError::Decode { path, detail } => return text.unreadable.fill([path, detail]),
        ApiError::RequiredNode { node } => return text.required.fill([node]),
        ApiError::NoNodes => text.no_nodes,
        ApiError::Cancelled => text.cancelled,
    };
    words.to_owned()
}

impl ErrorText {
    /// Appends the node's own message as a quotation.
    fn with(&self, ours: &str, words: Option<&str>) -> String {
        match words.map(str::trim).filter(|words| !words.is_empty()) {
            None => ours.to_owned(),
            Some(words) => self.with_words.fill([ours, words]),
        }
    }
}

/// Formats seconds, with one decimal below ten: this distinguishes short waits and keeps long ones readable.
fn seconds(duration: Duration) -> String {
    let tenths = duration.as_millis() / 100;
    if tenths >= 100 || tenths.is_multiple_of(10) {
        format!("{}\u{a0}s", tenths / 10)
    } else {
        format!("{}{}{}\u{a0}s", tenths / 10, status().decimal_mark, tenths % 10)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::{Lang, speaking};
    use super::*;

    fn every_class() -> Vec<ApiError> {
        vec![
            ApiError::Unreachable { tried: 3 },
            ApiError::Withheld,
            ApiError::TimedOut { waited: Duration::from_millis(4_530) },
            ApiError::Unsendable { what: Unsendable::Header },
            ApiError::Unsendable { what: Unsendable::Request },
            ApiError::NoLeader,
            ApiError::OutcomeUnknown { node: Some(Arc::from("http://localhost:8081")) },
            ApiError::Unauthorized { message: None },
            ApiError::Refused { status: 409, code: None, message: Some("seat taken".into()) },
            ApiError::Refused { status: 403, code: Some(ORIGIN_NOT_ALLOWED.into()), message: None },
            ApiError::Refused { status: 403, code: Some(INTERCEPTED.into()), message: None },
            ApiError::Server { status: 500 },
            ApiError::Throttled { wait: Some(Duration::from_secs(12)) },
            ApiError::Decode { path: "/api/auth/login".into(), detail: "missing field `role`".into() },
            ApiError::NoNodes,
            ApiError::Cancelled,
        ]
    }

    #[test]
    fn every_class_of_error_has_a_sentence_of_its_own_in_each_language() {
        let mut seen = Vec::new();
        for error in every_class() {
            for lang in [Lang::Fr, Lang::En] {
                let text = speaking(lang, || error_text(&error));
                assert!(text.chars().count() > 40, "{} in {lang:?} is too short: {text}", error.class());
                assert!(!seen.contains(&text), "{} in {lang:?} repeats another text: {text}", error.class());
                seen.push(text);
            }
        }
    }

    #[test]
    fn an_unknown_outcome_says_so_names_the_node_and_tells_to_check_first() {
        let error = ApiError::OutcomeUnknown { node: Some(Arc::from("http://localhost:8081")) };
        let english = speaking(Lang::En, || error_text(&error));
        for part in ["may or may not have been applied", "http://localhost:8081", "before trying again"] {
            assert!(english.contains(part), "{part:?} is not in {english:?}");
        }
        assert!(speaking(Lang::Fr, || error_text(&error)).contains("peut-être pas"));
    }

    #[test]
    fn a_decode_error_names_the_path_and_the_field() {
        let error = ApiError::Decode { path: "/api/x".into(), detail: "missing field `role`".into() };
        for lang in [Lang::Fr, Lang::En] {
            let text = speaking(lang, || error_text(&error));
            assert!(text.contains("/api/x") && text.contains("`role`"), "{text}");
        }
    }

    #[test]
    fn one_attempt_is_singular_and_several_are_plural() {
        for (tried, fr, en) in
            [(1, "1\u{a0}tentative)", "1\u{a0}attempt)"), (4, "4\u{a0}tentatives)", "4\u{a0}attempts)")]
        {
            assert!(speaking(Lang::Fr, || error_text(&ApiError::Unreachable { tried })).contains(fr));
            assert!(speaking(Lang::En, || error_text(&ApiError::Unreachable { tried })).contains(en));
        }
    }

    #[test]
    fn a_wait_is_written_with_the_decimal_sign_of_the_language() {
        let short = Duration::from_millis(1_530);
        assert_eq!(speaking(Lang::Fr, || seconds(short)), "1,5\u{a0}s");
        assert_eq!(speaking(Lang::En, || seconds(short)), "1.5\u{a0}s");
        assert_eq!(seconds(Duration::from_secs(5)), "5\u{a0}s");
        assert_eq!(seconds(Duration::from_millis(12_700)), "12\u{a0}s");
    }

    fn english(error: ApiError) -> String {
        speaking(Lang::En, || error_text(&error)).replace('\u{a0}', " ")
    }

    #[test]
    fn the_advice_for_a_refusal_follows_from_its_status_and_its_code() {
        let text = &ErrorText::EN;
        for (status, code, advice) in [
            (400, None, text.invalid),
            (422, None, text.invalid),
            (403, Some("forbidden"), text.forbidden),
            (403, None, text.blocked),
            (404, Some("not_found"), text.not_found),
            (404, None, text.no_route),
            (405, None, text.no_route),
            (409, Some("mixed_versions"), text.mixed_versions),
            (409, Some("seat_taken"), text.conflict),
            (418, None, text.other),
        ] {
            let refused = ApiError::Refused { status, code: code.map(str::to_owned), message: None };
            assert_eq!(english(refused), format!("{advice} (HTTP {status})"));
        }
    }

    #[test]
    fn the_message_of_a_node_is_quoted_after_the_advice_unless_it_is_blank() {
        let refused =
            |message: &str| english(ApiError::Refused { status: 409, code: None, message: Some(message.into()) });
        let unauthorized = english(ApiError::Unauthorized { message: Some("expired".into()) });

        assert!(refused(" taken ").ends_with("(HTTP 409) Response from the server: “taken”."));
        assert!(refused(" ").ends_with("(HTTP 409)"));
        assert!(unauthorized.ends_with("Sign in again. Response from the server: “expired”."));
    }

    #[test]
    fn an_error_says_what_sets_it_apart() {
        for (error, part) in [
            (ApiError::Unreachable { tried: 0 }, "cannot be reached"),
            (ApiError::TimedOut { waited: Duration::from_secs(5) }, "within 5 s"),
            (ApiError::Throttled { wait: Some(Duration::from_secs(12)) }, "overloaded. Try again in 12 s"),
            (ApiError::Throttled { wait: None }, "overloaded. Try again in a moment"),
            (ApiError::NoLeader, "nothing was changed"),
            (ApiError::OutcomeUnknown { node: None }, "may or may not have been applied"),
            (ApiError::Unsendable { what: Unsendable::Header }, "one of its headers"),
            (ApiError::Server { status: 502 }, "could not process the request (HTTP 502)"),
            (ApiError::RequiredNode { node: "http://a".into() }, "pinned node, http://a,"),
            (ApiError::not_json("/x"), "from /x does not have the expected format (the body is not JSON)"),
        ] {
            let text = english(error);
            assert!(text.contains(part), "{part:?} is not in {text:?}");
        }
    }
}
