//! The wording for incidents.

use monitor::{Alert, Key, Status};

use super::log::IncidentEnd;
use super::topic::Topic;
use crate::i18n::incidents::{IncidentText, incidents};
use crate::i18n::maintenance::{maintenance, planned};
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::{evidence, situation};
use crate::situation::sentence::{after_bookings, name_problems, tally};
use crate::situation::words::with_article;

impl IncidentText {
    /// Returns how an incident ended.
    pub fn end(&self, end: IncidentEnd) -> &'static str {
        match end {
            IncidentEnd::Recovered => self.recovered,
            IncidentEnd::Reset => self.reset,
            IncidentEnd::Removed => self.removed,
            IncidentEnd::FoundWell => self.found_well,
        }
    }
}

/// Formats for how long something has lasted. While it goes on, it counts whole seconds like the row of a node.
pub(crate) fn lasted(ms: u64, is_open: bool) -> String {
    crate::words::whole_seconds((if is_open { ms } else { ms.saturating_add(500) } / 1_000).max(1))
}

/// Returns what is or was the matter. `nodes` names this `count` of them.
pub(crate) fn matter(topic: Topic, is_open: bool, nodes: &str, count: usize) -> String {
    let text = problems();
    let (now, then) = match topic {
        Topic::Network => return incidents().network.to_owned(),
        Topic::Stopped => return incidents().stopped.to_owned(),
        Topic::FailingBookings => return (if is_open { record().failing } else { record().were_failing }).to_owned(),
        Topic::UnlistedDown => {
            return (if is_open { text.unlisted_are_down } else { text.unlisted_were_down }).to_owned();
        }
        Topic::Maintenance => (planned().is_out.of(count), maintenance().was_out),
        Topic::Gateway => (maintenance().gateway_is_out, maintenance().gateway_was_out),
        Topic::Unwatched => return text.unwatched.to_owned(),
        Topic::Down => (incidents().down_now.of(count), incidents().down.of(count)),
        Topic::Slow => (incidents().slow_now.of(count), incidents().slow.of(count)),
        Topic::CutOff => (situation().apart.of(count), maintenance().was_cut_off),
        Topic::Unreachable => (text.is_unreachable, text.was_unreachable),
        Topic::FailingCalls => (text.failing.of(count), text.was_failing),
        Topic::Lagging => (text.lagging.of(count), text.was_lagging),
        Topic::Unstable => (text.unstable.of(count), text.was_unstable),
        Topic::LinkCut => (text.link, text.was_link),
        Topic::Misconfigured => (text.misconfigured, text.misconfigured),
    };

    let form = if is_open { now } else { then };
    // An address is no word that could be capitalised.
    if nodes.contains("://") { form.fill([nodes]) } else { form.sentence([nodes]) }
}

/// Returns the text of a notification, which names the problems that it is about and no others.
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
                Topic::of(problem.recorded_as),
                false,
                &with_article(&nodes),
                nodes.len(),
            )]),
        });
    }
    sentences.push(tally(status));

    let news = sentences.join(" ");
    if alert.ended.iter().any(|problem| problem.key == Key::Stopped) { news } else { after_bookings(status, &news) }
}
