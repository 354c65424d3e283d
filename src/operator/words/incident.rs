//! The wording for incidents.

use monitor::{Advice, Alert, Key, Problem, Status};
use status_record::{End, Kind};

use super::advice::remedy;
use super::summary::{after_bookings, name_problems, tally};
use super::with_article;
use crate::i18n::incidents::{IncidentText, incidents};
use crate::i18n::maintenance::{maintenance, planned};
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::{evidence, situation};

impl IncidentText {
    /// Returns how an incident ended.
    pub(crate) fn how_it_ended(&self, end: End) -> &'static str {
        match end {
            End::Recovered => self.recovered,
            End::Reset => self.reset,
            End::Removed => self.removed,
            End::Unseen => self.found_well,
        }
    }
}

/// Formats for how long something has lasted. While it goes on, it counts whole seconds like the row of a node.
pub(crate) fn lasted(ms: u64, is_open: bool) -> String {
    crate::words::whole_seconds((if is_open { ms } else { ms.saturating_add(500) } / 1_000).max(1))
}

/// Returns what is or was the matter. `nodes` names this `count` of them.
pub(crate) fn matter(kind: Kind, is_open: bool, nodes: &str, count: usize) -> String {
    let text = problems();
    let (now, then) = match kind {
        Kind::Network => return incidents().network.to_owned(),
        Kind::Stopped => return incidents().stopped.to_owned(),
        Kind::FailingBookings => return (if is_open { record().failing } else { record().were_failing }).to_owned(),
        Kind::UnlistedDown => {
            return (if is_open { text.unlisted_are_down } else { text.unlisted_were_down }).to_owned();
        }
        Kind::Maintenance => (planned().is_out.of(count), maintenance().was_out),
        Kind::Gateway => (maintenance().gateway_is_out, maintenance().gateway_was_out),
        Kind::Unwatched => return text.unwatched.to_owned(),
        Kind::Watched | Kind::Leader | Kind::Unknown => return String::new(),
        Kind::Down => (incidents().down_now.of(count), incidents().down.of(count)),
        Kind::Slow => (incidents().slow_now.of(count), incidents().slow.of(count)),
        Kind::CutOff => (situation().apart.of(count), maintenance().was_cut_off),
        Kind::Unreachable => (text.is_unreachable, text.was_unreachable),
        Kind::FailingCalls => (text.failing.of(count), text.was_failing),
        Kind::Lagging => (text.lagging.of(count), text.was_lagging),
        Kind::Unstable => (text.unstable.of(count), text.was_unstable),
        Kind::LinkCut => (text.link, text.was_link),
        Kind::Misconfigured => (text.misconfigured, text.misconfigured),
    };

    let form = if is_open { now } else { then };
    // An address is no word that could be capitalised.
    if nodes.contains("://") { form.fill([nodes]) } else { form.sentence([nodes]) }
}

/// Returns the text of a notification, which names the problems that it is about and no others, with their remedies.
pub(crate) fn alert_text(alert: &Alert, status: &Status) -> String {
    if alert.began.iter().any(|problem| problem.key == Key::Offline) {
        return evidence().site_unreachable.to_owned();
    }

    let mut sentences = name_problems(&alert.began);
    for problem in &alert.ended {
        let nodes = problem.key.nodes();
        sentences.push(match problem.key {
            Key::Offline => problems().site_is_back.to_owned(),
            Key::FailingBookings => record().no_longer_failing.to_owned(),
            Key::Stopped => evidence().bookings_resumed.to_owned(),
            _ => problems().resolved.fill([&matter(
                Kind::of(problem.recorded_as),
                false,
                &with_article(&nodes),
                nodes.len(),
            )]),
        });
    }
    sentences.push(tally(status));

    // Any of the known problems may be the one that has to be mended for bookings to resume.
    let has_stopped = alert.began.iter().any(|problem| problem.key.is_of_bookings());
    let is_new = |problem: &Problem| alert.began.iter().any(|new| new.key == problem.key);
    let is_news = |advice: &&Advice| has_stopped || advice.problems.iter().any(is_new);
    sentences.extend(status.advice.iter().filter(is_news).map(|advice| remedy(advice, status)));

    let news = sentences.join(" ");
    if alert.ended.iter().any(|problem| problem.key.is_of_bookings()) { news } else { after_bookings(status, &news) }
}
