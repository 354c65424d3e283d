//! All texts of the interface, in French and in English.
//!
//! Each domain lists its texts with [`texts!`], French and English side by side. A missing text is a compile error, and
//! so is a wrong placeholder, see [`mod@template`]. Numbers and dates are formatted by [`mod@format`], days and times of
//! departure by [`times`].
//!
//! A view names its text: `move || common().skip_link`. The language is that of the page ([`lang`]) and is never handed
//! from function to function. A closure that reads a text runs again when the user changes the language.
//!
//! Each thing has the same name on every page:
//!
//! | English | French | meaning |
//! |---|---|---|
//! | node, cluster | nœud, cluster | |
//! | leader, follower, candidate, learner | leader, suiveur, candidat, apprenant | roles in Raft |
//! | term, election, quorum | mandat, élection, quorum | |
//! | majority | majorité | the larger side of a network partition |
//! | transfer leadership | changer de leader | on request, without a failure |
//! | health check | contrôle de santé | |
//! | healthy, suspect, failed | sain, suspect, en panne | whoever says so: this browser or another node |
//! | probing, recovering | en test, en reprise | on the way back after a failure |
//! | respond, response | répondre, réponse | never "answer" |
//! | reachable, unreachable | joignable, injoignable | |
//! | request, attempt, retry | requête, tentative, nouvelle tentative | |
//! | failover | bascule | automatic or manual |
//! | preferred node | nœud préféré | receives requests first |
//! | pinned node | nœud imposé | receives every request of a tab, without failover |
//! | latency, lag | latence, retard | of requests, of the log |
//! | outdated | périmé | too old to count |
//! | event log | journal des événements | what this browser has seen; "log" alone is that of Raft |
//! | failure drill | exercice de panne | |
//! | provider, customer | prestataire, client | |
//! | departure, call off | départ, annuler le départ | what a provider sells; "vehicle" is only the bus |
//! | book a seat, reservation | réserver une place, réservation | the verb and the noun |
//! | sign in, sign out | se connecter, se déconnecter | |
//!
//! Titles, buttons and labels are in sentence case. A message says what happened and, where there is something to do,
//! what to do next; it blames nobody. In French a no-break space, written `\u{a0}`, stands before `:`, `;`, `?` and
//! `!`, and inside « ».

pub mod account;
pub mod admin;
pub mod alerts;
pub mod barrier;
pub mod booking;
pub(crate) mod causes;
pub mod chart;
pub mod checks;
pub mod cluster;
pub mod common;
pub mod config;
pub mod connection;
pub(crate) mod departures;
pub mod drill;
pub mod errors;
pub mod fleet;
pub mod form;
pub mod format;
pub(crate) mod frame;
pub mod incidents;
pub mod journal;
pub mod lab;
pub mod legend;
pub mod live;
pub mod login;
pub(crate) mod maintenance;
pub mod monitor;
pub mod node;
pub mod performance;
pub(crate) mod problems;
pub(crate) mod record;
pub mod registration;
pub(crate) mod results;
pub mod settings;
pub mod situation;
pub mod status;
pub mod template;
pub(crate) mod ticket;
pub mod times;
pub mod trips;

use std::cell::Cell;

use leptos::prelude::*;
use leptos::reactive::graph::Observer;

use crate::browser::storage::keys;

/// The storage key of the chosen language. The page's inline script reads it too.
pub const STORAGE_KEY: &str = keys::LANGUAGE.name;

/// A language of the application.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lang {
    #[default]
    Fr,
    En,
}

impl Lang {
    /// Returns the tag for `<html lang>` and for storage.
    pub const fn tag(self) -> &'static str {
        match self {
            Self::Fr => "fr",
            Self::En => "en",
        }
    }

    /// Returns the locale for `Intl`. British English uses the 24-hour clock, which suits logs.
    pub const fn locale(self) -> &'static str {
        match self {
            Self::Fr => "fr-FR",
            Self::En => "en-GB",
        }
    }

    /// Every language, in the order in which the settings offer them.
    pub const ALL: [Self; 2] = [Self::Fr, Self::En];

    /// Returns the language's own name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Fr => "Français",
            Self::En => "English",
        }
    }

    pub const fn other(self) -> Self {
        match self {
            Self::Fr => Self::En,
            Self::En => Self::Fr,
        }
    }

    /// Returns the language of a tag such as `en`, `en-US` or `FR_ca`; `None` if it is not supported.
    pub fn parse(tag: &str) -> Option<Self> {
        let primary = tag.split(['-', '_']).next().unwrap_or_default();
        Self::ALL.into_iter().find(|lang| lang.tag().eq_ignore_ascii_case(primary.trim()))
    }

    /// Returns the chosen language, or the first supported one of the browser's languages, or French.
    pub fn first_of(chosen: Option<&str>, preferred: impl IntoIterator<Item = String>) -> Self {
        chosen
            .and_then(Self::parse)
            .or_else(|| preferred.into_iter().find_map(|tag| Self::parse(&tag)))
            .unwrap_or_default()
    }
}

thread_local! {
    /// The language of the page. A page has one, like `<html lang>`.
    pub(crate) static CURRENT: Cell<Option<Memo<Lang>>> = const { Cell::new(None) };
}

/// Returns the language of the page, or French before it is known. A reactive closure that calls this runs again when
/// the language changes.
pub fn lang() -> Lang {
    let Some(current) = CURRENT.get() else { return Lang::default() };
    if Observer::get().is_none() {
        return current.try_get_untracked().unwrap_or_default();
    }
    current.try_get().unwrap_or_default()
}

/// Declares the texts of a domain: a struct with one field per text, and a function that returns the texts in the
/// language of the page. A field is a `&'static str` unless it names another type.
///
/// ```text
/// texts! {
///     /// Texts about trips.
///     pub fn trips() -> TripText {
///         title = "Mes voyages", "My trips";
///         /// Value: the seat.
///         seat: Template<1> = t("Place {0}"), t("Seat {0}");
///     }
/// }
/// ```
#[macro_export]
macro_rules! texts {
    (
        $(#[$about:meta])*
        $visible:vis fn $name:ident() -> $texts:ident {
            $( $(#[$doc:meta])* $field:ident $(: $kind:ty)? = $fr:expr, $en:expr; )*
        }
    ) => {
        $(#[$about])*
        $visible struct $texts {
            $( $(#[$doc])* pub $field: $crate::texts!(@kind $($kind)?), )*
        }

        impl $texts {
            pub(crate) const FR: Self = Self { $( $field: $fr, )* };
            pub(crate) const EN: Self = Self { $( $field: $en, )* };
        }

        $(#[$about])*
        $visible fn $name() -> &'static $texts {
            match $crate::i18n::lang() {
                $crate::i18n::Lang::Fr => &$texts::FR,
                $crate::i18n::Lang::En => &$texts::EN,
            }
        }
    };
    (@kind) => { &'static str };
    (@kind $kind:ty) => { $kind };
}
#[doc(hidden)]
pub use crate::compat::i18n::*;
pub use texts;

/// Lets the user choose the language. It is `Copy`.
#[derive(Clone, Copy, Debug)]
pub struct I18n {
    /// Stores the tag of the chosen language; empty when none was chosen.
    choose: WriteSignal<String>,
}

impl I18n {
    /// Determines the language from the stored choice, which is shared by all tabs, or from the browser's settings,
    /// and keeps `<html lang>` up to date.
    pub fn from_browser() -> Self {
        let preferred: Vec<String> =
            window().navigator().languages().iter().filter_map(|tag| tag.as_string()).collect();
        let (chosen, choose, _) = keys::LANGUAGE.watch();
        let lang = Memo::new(move |_| chosen.with(|chosen| Lang::first_of(Some(chosen), preferred.iter().cloned())));
        Effect::new(move |_| {
            if let Some(root) = document().document_element() {
                // This fails only for an invalid attribute name.
                let _ = root.set_attribute("lang", lang.get().tag());
            }
        });
        CURRENT.set(Some(lang));
        Self { choose }
    }

    /// Changes the language and stores the choice.
    pub fn choose(self, lang: Lang) {
        self.choose.set(lang.tag().to_owned());
    }
}

#[cfg(test)]
mod tests {
    use allocation_counter::measure;
    use leptos::reactive::owner::Owner;

    use super::template::{Template, t};
    use super::*;

    texts! {
        /// Texts about trips.
        fn trips() -> TripText {
            title = "Mes voyages", "My trips";
            /// Value: the seat.
            seat: Template<1> = t("Place {0}"), t("Seat {0}");
        }
    }

    #[test]
    fn a_text_is_in_the_language_of_the_page() {
        assert_eq!((trips().title, trips().seat.fill(["4"])), ("Mes voyages", "Place 4".to_owned()));
        speak(Lang::En);
        assert_eq!((trips().title, trips().seat.fill(["4"])), ("My trips", "Seat 4".to_owned()));
    }

    #[test]
    fn texts_of_rows_that_come_and_go_leave_no_memory_behind() {
        speak(Lang::En);
        let row = |_| {
            let owner = Owner::new();
            assert_eq!(owner.with(|| Memo::new(|_| trips().title).get_untracked()), "My trips");
            owner.cleanup();
        };
        (0..100).for_each(row);
        let left = measure(|| (0..1_000).for_each(row)).bytes_current;
        assert!(left < 1_000, "{left} bytes for 1,000 rows");
    }

    #[test]
    fn a_language_is_known_by_its_primary_tag_whatever_its_case() {
        for (tag, lang) in
            [("fr", Some(Lang::Fr)), ("EN-us", Some(Lang::En)), ("en_GB", Some(Lang::En)), ("de", None), ("", None)]
        {
            assert_eq!(Lang::parse(tag), lang, "{tag:?}");
        }
    }

    #[test]
    fn the_choice_of_the_person_beats_the_browser_and_french_is_the_last_resort() {
        let browser = || ["de-DE".to_owned(), "en-US".to_owned(), "fr".to_owned()];
        assert_eq!(Lang::first_of(Some("fr"), browser()), Lang::Fr);
        assert_eq!(Lang::first_of(None, browser()), Lang::En);
        assert_eq!(Lang::first_of(Some("tlh"), browser()), Lang::En);
        assert_eq!(Lang::first_of(None, ["de".to_owned()]), Lang::Fr);
    }

    #[test]
    fn a_language_is_found_again_by_its_tag_and_its_locale_and_is_not_its_other() {
        for lang in Lang::ALL {
            assert_eq!([lang.tag(), lang.locale()].map(Lang::parse), [Some(lang); 2]);
            assert_ne!(lang.other(), lang);
        }
    }
}
