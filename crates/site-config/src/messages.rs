//! What is wrong in a file, where, and what would be valid, in French and in English.

use std::borrow::Cow;
use std::fmt::{self, Display};

use failover_client::{HeaderProblem, UrlProblem};

use crate::text::{Cause, Fault};
use crate::topology::MAX_NAME_CHARS;
use crate::{ConfigProblem, GatewayProblem, Problem};

const EXAMPLE_OF_MAINTENANCE: &str = r#"["/node/0"]"#;

/// The language of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Language {
    French,
    English,
}

impl Language {
    const fn choose(self, french: &'static str, english: &'static str) -> &'static str {
        match self {
            Self::French => french,
            Self::English => english,
        }
    }
}

/// A sentence, and the values from the file that belong in its places `{0}` to `{9}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    template: &'static str,
    values: Vec<String>,
}

impl Message {
    fn new(template: &'static str, values: &[&dyn Display]) -> Self {
        Self { template, values: values.iter().map(ToString::to_string).collect() }
    }

    /// Returns the sentence, with each value passed through `escape`.
    pub fn text(&self, escape: fn(&str) -> Cow<'_, str>) -> String {
        let mut parts = self.template.split('{');
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let place = part
                .split_once('}')
                .and_then(|(place, rest)| Some((self.values.get(place.parse::<usize>().ok()?)?, rest)));
            match place {
                Some((value, rest)) => text.extend([&*escape(value), rest]),
                None => text.extend(["{", part]),
            }
        }
        text
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(|value| value.into()))
    }
}

impl Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message(Language::English).fmt(f)
    }
}

impl std::error::Error for Problem {}

impl Display for GatewayProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(gateway_reason(*self, Language::English))
    }
}

impl std::error::Error for GatewayProblem {}

impl Problem {
    /// Returns a sentence that says what is wrong, where, and what would be valid.
    pub fn message(&self, language: Language) -> Message {
        let say = |french, english, values: &[&dyn Display]| Message::new(language.choose(french, english), values);
        match self {
            Self::Config(problem) => problem.message(language),
            Self::GatewaysNotAList => say(
                "«\u{a0}gateways\u{a0}» doit être une liste d’adresses.",
                "“gateways” must be a list of addresses.",
                &[],
            ),
            Self::Gateway { index, problem } => say(
                "«\u{a0}gateways[{0}]\u{a0}»\u{a0}: {1}.",
                "“gateways[{0}]”: {1}.",
                &[index, &gateway_reason(*problem, language)],
            ),
            Self::DuplicateGateway { url } => {
                say("«\u{a0}gateways\u{a0}» contient deux fois {0}.", "“gateways” contains {0} twice.", &[url])
            }
            Self::NamesNotAnObject => say(
                "«\u{a0}nodeNames\u{a0}» doit être un objet, comme {0}.",
                "“nodeNames” must be an object, such as {0}.",
                &[&r#"{ "/node/0": "Paris" }"#],
            ),
            Self::NameOfNoNode { node } => say(
                "«\u{a0}nodeNames\u{a0}»\u{a0}: «\u{a0}{0}\u{a0}» n’est pas une adresse de «\u{a0}nodes\u{a0}».",
                "“nodeNames”: “{0}” is not an address in “nodes”.",
                &[node],
            ),
            Self::NotAName { node } => say(
                "«\u{a0}nodeNames\u{a0}»\u{a0}: le nom de «\u{a0}{0}\u{a0}» doit être un texte de 1 à {1} caractères.",
                "“nodeNames”: the name of “{0}” must be a text of 1 to {1} characters.",
                &[node, &MAX_NAME_CHARS],
            ),
            Self::DuplicateName { name } => say(
                "«\u{a0}nodeNames\u{a0}»\u{a0}: deux nœuds s’appellent «\u{a0}{0}\u{a0}».",
                "“nodeNames”: two nodes are called “{0}”.",
                &[name],
            ),
            Self::MaintenanceNotAList => say(
                "«\u{a0}maintenance\u{a0}» doit être une liste d’adresses de «\u{a0}nodes\u{a0}», comme {0}.",
                "“maintenance” must be a list of addresses in “nodes”, such as {0}.",
                &[&EXAMPLE_OF_MAINTENANCE],
            ),
            Self::MaintenanceOfNoNode { node } => say(
                "«\u{a0}maintenance\u{a0}»\u{a0}: «\u{a0}{0}\u{a0}» n’est pas une adresse de «\u{a0}nodes\u{a0}». \
                 Écrivez par exemple {1}.",
                "“maintenance”: “{0}” is not an address in “nodes”. Write, for example, {1}.",
                &[node, &EXAMPLE_OF_MAINTENANCE],
            ),
        }
    }
}

impl ConfigProblem {
    /// Returns a sentence that says what is wrong, where, and what would be valid.
    pub fn message(&self, language: Language) -> Message {
        let say = |french, english, values: &[&dyn Display]| Message::new(language.choose(french, english), values);
        match self {
            Self::NotJson(fault) => fault.message(language),
            Self::NotAnObject => say(
                "Le fichier doit contenir un objet JSON\u{a0}: { … }.",
                "The file must contain a JSON object: { … }.",
                &[],
            ),
            Self::NodesNotAList => {
                say("«\u{a0}nodes\u{a0}» doit être une liste d’adresses.", "“nodes” must be a list of addresses.", &[])
            }
            Self::NoNodes => say(
                "«\u{a0}nodes\u{a0}» est vide\u{a0}: ajoutez l’adresse d’au moins un nœud.",
                "“nodes” is empty: add the address of at least one node.",
                &[],
            ),
            Self::NodesMissing => say(
                "«\u{a0}nodes\u{a0}» est absent\u{a0}: ajoutez au moins un nœud, sauf sur une machine de développement.",
                "“nodes” is missing: outside a development machine, add at least one node.",
                &[],
            ),
            Self::TooManyNodes { count, most } => say(
                "«\u{a0}nodes\u{a0}» a {0} entrées, le maximum est {1}.",
                "“nodes” has {0} entries; the maximum is {1}.",
                &[count, most],
            ),
            Self::NodeNotText { index } => say(
                "«\u{a0}nodes[{0}]\u{a0}» doit être une chaîne entre guillemets.",
                "“nodes[{0}]” must be a string in quotes.",
                &[index],
            ),
            Self::Node { index, text, problem } => say(
                "«\u{a0}nodes[{0}]\u{a0}» vaut «\u{a0}{1}\u{a0}»\u{a0}: {2}.",
                "“nodes[{0}]” is “{1}”: {2}.",
                &[index, text, &url_reason(*problem, language)],
            ),
            Self::DuplicateNode { index, first, url } => say(
                "«\u{a0}nodes[{0}]\u{a0}» est le même nœud que «\u{a0}nodes[{1}]\u{a0}» ({2}).",
                "“nodes[{0}]” is the same node as “nodes[{1}]” ({2}).",
                &[index, first, url],
            ),
            Self::NotANumber { field, text } => say(
                "«\u{a0}{0}\u{a0}» vaut {1}\u{a0}: nombre attendu.",
                "“{0}” is {1}: expected a number.",
                &[field, text],
            ),
            Self::OutOfBounds { field, value, least, most } => say(
                "«\u{a0}{0}\u{a0}» vaut {1}\u{a0}: nombre attendu de {2} à {3}.",
                "“{0}” is {1}: expected a number from {2} to {3}.",
                &[field, value, least, most],
            ),
            Self::NotABoolean { field, text } => say(
                "«\u{a0}{0}\u{a0}» vaut {1}\u{a0}: true ou false attendu.",
                "“{0}” is {1}: expected true or false.",
                &[field, text],
            ),
            Self::UnknownOrder { text } => say(
                "«\u{a0}order\u{a0}» vaut «\u{a0}{0}\u{a0}»\u{a0}: «\u{a0}listed\u{a0}» ou «\u{a0}spread\u{a0}» attendu.",
                "“order” is “{0}”: expected “listed” or “spread”.",
                &[text],
            ),
            Self::HeadersNotTexts { text } => say(
                "«\u{a0}headers\u{a0}» contient {0}\u{a0}: objet de chaînes attendu, comme {1}.",
                "“headers” contains {0}: expected an object of strings, such as {1}.",
                &[text, &r#"{ "X-Api-Key": "…" }"#],
            ),
            Self::Header { name, problem } => say(
                "«\u{a0}headers\u{a0}»\u{a0}: l’en-tête «\u{a0}{0}\u{a0}» ne peut pas être envoyé\u{a0}: {1}.",
                "“headers”: the header “{0}” cannot be sent: {1}.",
                &[name, &header_reason(*problem, language)],
            ),
            Self::NotATimeZone { text } => say(
                "«\u{a0}timeZone\u{a0}» vaut «\u{a0}{0}\u{a0}»\u{a0}: fuseau horaire attendu, comme «\u{a0}Europe/Paris\u{a0}».",
                "“timeZone” is “{0}”: expected a time zone such as “Europe/Paris”.",
                &[text],
            ),
            Self::NotASiteText { field, text } => say(
                "«\u{a0}{0}\u{a0}» vaut {1}\u{a0}: texte attendu, ou {2}.",
                "“{0}” is {1}: expected a text or {2}.",
                &[field, text, &r#"{ "fr": "…", "en": "…" }"#],
            ),
            Self::NotACurrency { text } => say(
                "«\u{a0}currency\u{a0}» vaut «\u{a0}{0}\u{a0}»\u{a0}: code de trois lettres attendu, comme «\u{a0}EUR\u{a0}».",
                "“currency” is “{0}”: expected a three-letter code such as “EUR”.",
                &[text],
            ),
        }
    }
}

impl Fault {
    /// Returns a sentence with the place and the cause.
    pub fn message(&self, language: Language) -> Message {
        let say = |french, english, values: &[&dyn Display]| Message::new(language.choose(french, english), values);
        let cause = match self.cause {
            Cause::Quotes(mark) => say(
                "remplacez le guillemet {0} par un guillemet droit, \".",
                "replace the quotation mark {0} by a straight one, \".",
                &[&mark],
            ),
            Cause::TrailingComma => say(
                "supprimez cette virgule, car rien ne la suit.",
                "delete this comma, because nothing follows it.",
                &[],
            ),
            Cause::MissingComma => {
                say("il manque une virgule avant cet endroit.", "a comma is missing before this place.", &[])
            }
            Cause::Fence => say(
                "supprimez cette ligne, qui appartient au texte d’où vient le fichier.",
                "delete this line, which belongs to the text that the file was taken from.",
                &[],
            ),
            Cause::Comment => say(
                "supprimez ce commentaire, car JSON n’en permet pas.",
                "delete this comment, because JSON allows none.",
                &[],
            ),
            Cause::Unquoted => say(
                "mettez ce mot entre guillemets droits, ou écrivez true, false ou null en minuscules.",
                "put this word in straight quotation marks, or write true, false or null in lower case.",
                &[],
            ),
            Cause::OpenText => say(
                "fermez le texte par un guillemet droit, \", avant la fin de la ligne.",
                "close the text with a straight quotation mark, \", before the end of the line.",
                &[],
            ),
            Cause::Backslash => {
                say("doublez cette barre oblique inverse\u{a0}: \\\\.", "double this backslash: \\\\.", &[])
            }
            Cause::Unfinished => say(
                "le fichier s’arrête trop tôt. Il manque peut-être un crochet ou une accolade à la fin.",
                "the file ends too early. A bracket may be missing at the end.",
                &[],
            ),
            Cause::Character(letter) => say(
                "le caractère «\u{a0}{0}\u{a0}» n’est pas attendu ici.",
                "the character “{0}” is not expected here.",
                &[&letter],
            ),
        };
        say("Ligne {0}, colonne {1}\u{a0}: {2}", "Line {0}, column {1}: {2}", &[&self.line, &self.column, &cause])
    }
}

/// Says why a text is not the address of a node.
pub const fn url_reason(problem: UrlProblem, language: Language) -> &'static str {
    let french = match problem {
        UrlProblem::Empty => "l’adresse est vide",
        UrlProblem::Scheme => "l’adresse doit commencer par http://, https:// ou un seul /",
        UrlProblem::NoHost => "il manque le nom de l’hôte",
        UrlProblem::Host => "l’hôte n’est ni un nom ni une adresse IP valide",
        UrlProblem::Port => "le port doit être un nombre de 1 à 65535",
        UrlProblem::Credentials => {
            "l’adresse ne doit contenir ni nom d’utilisateur ni mot de passe\u{a0}: ils apparaîtraient dans les journaux"
        }
        UrlProblem::Query => "l’adresse ne doit contenir ni «\u{a0}?\u{a0}» ni «\u{a0}#\u{a0}»",
        UrlProblem::Character => "l’adresse contient une espace ou un caractère non valide",
    };
    language.choose(french, problem.as_str())
}

const fn header_reason(problem: HeaderProblem, language: Language) -> &'static str {
    let french = match problem {
        HeaderProblem::Name => "ce n’est pas un nom d’en-tête valide",
        HeaderProblem::Forbidden => "les navigateurs l’interdisent aux pages",
        HeaderProblem::Own => "l’application le fixe elle-même",
        HeaderProblem::Twice => "ce nom apparaît deux fois",
        HeaderProblem::Value => "sa valeur est vide, trop longue, ou contient un caractère non valide",
    };
    language.choose(french, problem.as_str())
}

const fn gateway_reason(problem: GatewayProblem, language: Language) -> &'static str {
    match problem {
        GatewayProblem::NotAnOrigin => language.choose(
            "l’adresse doit commencer par http:// ou https:// et ne pas avoir de chemin",
            "the address must start with http:// or https:// and have no path",
        ),
        GatewayProblem::Url(problem) => url_reason(problem, language),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_never_taken_for_a_place_and_a_brace_of_the_sentence_stays() {
        let english = |problem: ConfigProblem| problem.message(Language::English).to_string();
        assert_eq!(english(ConfigProblem::NotAnObject), "The file must contain a JSON object: { … }.");
        let problem = ConfigProblem::NotANumber { field: "a", text: "{0}".into() };
        assert_eq!(english(problem), "“a” is {0}: expected a number.");
    }
}
