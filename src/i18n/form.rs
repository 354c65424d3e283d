//! Describes invalid input in a field.

use super::template::{Template, t};
use super::texts;
use crate::time::LocalTime;

texts! {
    /// What is wrong in a field, and what would be valid.
    fn problems() -> ProblemText {
        missing = "Ce champ est obligatoire.", "This field is required.";
        not_an_email =
            "Saisissez une adresse e-mail valide, comme nom@exemple.fr.",
            "Enter a valid email address, such as name@example.com.";
        not_a_whole_number = "Saisissez un nombre entier, en chiffres.", "Enter a whole number, in digits.";
        not_a_number = "Saisissez un nombre, comme 12,50.", "Enter a number, such as 12.50.";
        negative = "Le montant ne peut pas être négatif.", "The amount cannot be negative.";
        ambiguous =
            "Saisissez le montant sans séparateur de milliers, par exemple 1500 ou 1,50.",
            "Enter the amount without a thousands separator, for example 1500 or 1.50.";
        /// Value: the code of the site's currency.
        other_currency: Template<1> =
            t("Les prix de ce site sont en {0}. Saisissez le montant dans cette devise, en chiffres seulement."),
            t("The prices of this site are in {0}. Enter the amount in this currency, in digits only.");
        /// Values: the least and the greatest number.
        out_of_bounds: Template<2> = t("Saisissez un nombre de {0} à {1}."), t("Enter a number from {0} to {1}.");
        not_a_time = "Saisissez une date et une heure valides.", "Enter a valid date and time.";
        /// Value: the time that the clocks show instead.
        skipped_time: Template<1> =
            t("Cette heure n’existe pas\u{a0}: les horloges sont avancées cette nuit-là. Saisissez par exemple {0}."),
            t("This time does not exist: the clocks are put forward that night. Enter {0}, for example.");
        past = "Cette heure est passée. Saisissez une heure à venir.", "This time has passed. Enter a time to come.";
        before_departure = "L’arrivée doit suivre le départ.", "The arrival has to be after the departure.";
        email_taken =
            "Un compte existe déjà avec cette adresse. Connectez-vous, ou saisissez une autre adresse.",
            "An account with this address already exists. Sign in, or enter another address.";
        wrong_password = "Ce n’est pas votre mot de passe actuel.", "This is not your current password.";
        /// Value: the least number of characters.
        too_short: Template<1> = t("Au moins {0} caractères."), t("At least {0} characters.");
    }
}

/// Returns the sentence for a price that is not in the site's currency, which has this `code`.
pub(crate) fn other_currency(code: &str) -> String {
    problems().other_currency.fill([code])
}

/// Why the text in a field is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldProblem {
    Missing,
    NotAnEmail,
    NotAWholeNumber,
    NotANumber,
    Negative,
    /// Three digits follow the only separator, which may be a decimal or a thousands separator.
    Ambiguous,
    OutOfBounds {
        least: u32,
        most: u32,
    },
    NotATime,
    /// The clocks of the site skip this time when they are put forward. They show `instead`.
    SkippedTime {
        instead: LocalTime,
    },
    /// A departure in the past.
    Past,
    /// An arrival before the departure.
    BeforeDeparture,
    EmailTaken,
    /// The present password, which has to be entered to change it.
    WrongPassword,
    /// A password with fewer than `least` characters.
    TooShort {
        least: usize,
    },
}

impl FieldProblem {
    /// Returns a sentence that says what is wrong and what would be valid.
    pub fn text(&self) -> String {
        let text = problems();
        let words = match self {
            Self::OutOfBounds { least, most } => {
                return text.out_of_bounds.fill([&least.to_string(), &most.to_string()]);
            }
            Self::SkippedTime { instead } => return text.skipped_time.fill([&instead.time_of_day()]),
            Self::TooShort { least } => return text.too_short.fill([&least.to_string()]),
            Self::Missing => text.missing,
            Self::NotAnEmail => text.not_an_email,
            Self::NotAWholeNumber => text.not_a_whole_number,
            Self::NotANumber => text.not_a_number,
            Self::Negative => text.negative,
            Self::Ambiguous => text.ambiguous,
            Self::NotATime => text.not_a_time,
            Self::Past => text.past,
            Self::BeforeDeparture => text.before_departure,
            Self::EmailTaken => text.email_taken,
            Self::WrongPassword => text.wrong_password,
        };
        words.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn a_problem_names_the_values_that_would_be_valid() {
        let english = |problem: FieldProblem| speaking(Lang::En, || problem.text());
        let instead = LocalTime::parse("2026-03-29T03:30").unwrap();

        assert_eq!(english(FieldProblem::OutOfBounds { least: 1, most: 99 }), "Enter a number from 1 to 99.");
        assert_eq!(english(FieldProblem::TooShort { least: 8 }), "At least 8 characters.");
        assert!(english(FieldProblem::SkippedTime { instead }).ends_with("Enter 03:30, for example."));
    }

    #[test]
    fn no_two_problems_have_the_same_sentence() {
        use FieldProblem::*;
        let of_numbers = [NotAWholeNumber, NotANumber, Negative, Ambiguous];
        let others = [Missing, NotAnEmail, NotATime, Past, BeforeDeparture, EmailTaken, WrongPassword];

        let sentences: std::collections::BTreeSet<_> =
            of_numbers.iter().chain(&others).map(FieldProblem::text).collect();
        assert_eq!(sentences.len(), of_numbers.len() + others.len());
    }
}
