//! What the application does for an administrator on every page: it has the cluster watched, puts the situation into the title
//! and the banner, announces its changes, and says when the configuration is broken. The code is loaded with that for operators.

use leptos::prelude::*;

use super::headline::{Headline, HeadlineWords};
use crate::config::topology;
use crate::i18n::config::{config_text, language, unavailable_text};
use crate::i18n::template::isolated;
use crate::operator::clock::ProblemClock;
use crate::operator::severity::Severity;
use crate::operator::words::advice::{remedy, shown};
use crate::operator::words::summary::{brief, tally, title};
use crate::operator::{Operator, use_operator};
use crate::store::notice::NoticeStore;
use crate::store::site_list::offer_reload;
use crate::store::site_list::{SiteList, Trouble};

/// Does all this until the current owner is cleaned up.
pub fn report_to_operator() {
    let operator = use_operator();
    let notices = expect_context::<NoticeStore>();
    tell_trouble_with_file(expect_context(), notices);

    let clock = ProblemClock::new();
    let current = operator.cluster.part(|overview| overview.current);
    let words = operator.select(move |status| HeadlineWords {
        kind: Severity::of(status),
        summary: brief(status, current.get()),
        headline: as_sentence(&title(status, &|problem| clock.lasted(problem))),
        health: tally(status),
        remedy: shown(status).first().map(|advice| remedy(advice, status)).unwrap_or_default(),
    });
    announce_changes(operator, words, notices);

    let Headline(headline) = use_context().unwrap_or_default();
    Effect::new(move |_| headline.set(Some(words.get())));
    on_cleanup(move || drop(headline.try_set(None)));
}

fn as_sentence(title: &str) -> String {
    if title.ends_with(['.', '…']) { title.to_owned() } else { format!("{title}.") }
}

/// Tells a screen reader when a problem begins or ends. Checking the nodes is no change.
fn announce_changes(operator: Operator, words: Memo<HeadlineWords>, notices: NoticeStore) {
    let news = operator.select(|status| (Severity::of(status), status.problems.len(), status.bookings));
    Effect::new(move |was_well: Option<bool>| {
        let was_well = was_well.unwrap_or(true);
        let (kind, ..) = news.get();
        if kind == Severity::Checking || (kind == Severity::Ok && was_well) {
            return was_well;
        }

        let HeadlineWords { headline, health, .. } = words.get_untracked();
        notices.announce_background(format!("{headline} {health}"));
        kind == Severity::Ok
    });
}

/// Displays why the page cannot follow `config.json`. It may have started with the last valid one, so the file is read at once.
fn tell_trouble_with_file(list: SiteList, notices: NoticeStore) {
    list.read_now();
    Effect::new(move |_| {
        let Some(trouble) = list.trouble() else { return };
        let words = untrack(|| match trouble {
            Trouble::Mistakes(problems) => {
                let reasons: Vec<String> =
                    problems.iter().map(|problem| problem.message(language()).text(isolated)).collect();
                config_text().broken_on_host.fill([&reasons.join(" ")])
            }
            Trouble::Unavailable(why) => format!("{} {}", unavailable_text(why), config_text().list_not_followed),
        });
        notices.error(words.clone());
        on_cleanup(move || notices.withdraw(&words));
    });

    let has_blocked_gateway = Memo::new(|_| !topology::blocked_gateways().is_empty());
    Effect::new(move |_| {
        if has_blocked_gateway.get() {
            untrack(|| offer_reload(notices));
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_headline_ends_in_exactly_one_mark() {
        assert_eq!(
            ["All is well", "All is well.", "Checking…"].map(as_sentence),
            ["All is well.", "All is well.", "Checking…"]
        );
    }
}
