//! How much more may fail, in words.

use monitor::{Bookings, Fault, Remainder, Status};

use super::with_article;
use crate::i18n::problems::problems;
use crate::i18n::situation::{evidence, situation as texts};

/// Returns how many nodes may fail or, if none may, which ones are needed.
pub fn margin(status: &Status) -> Option<String> {
    let text = texts();
    match status.bookings {
        Bookings::No => return None,
        Bookings::Unknown if status.unserved.by_nodes => {
            return Some(with_needed(&format!("{} {}", problems().unconfirmed, problems().unserved_advice), status));
        }
        Bookings::Unknown if status.reports_quorum || status.is_intercepted => {
            return Some(with_needed(problems().unconfirmed, status));
        }
        Bookings::Yes if status.is_intercepted => return Some(with_needed(evidence().next_may_stop, status)),
        // The nodes that would report it may not have answered yet.
        Bookings::Unknown if !status.is_checked() || status.answering() == 0 => return None,
        Bookings::Unknown => return Some(with_needed(problems().untold, status)),
        Bookings::Yes if status.is_majority_untold(None) => return Some(with_needed(problems().no_margin, status)),
        Bookings::Yes => {}
    }

    let doubt = doubt_about_unlisted(status);
    let sentence = match status.may_fail()? {
        0 => without_spare(status),
        spare if !status.missing().is_empty() => text.more_may_fail.of(spare).number(spare as u64),
        1 => text.one_may_fail.to_owned(),
        spare => text.may_fail.of(spare).number(spare as u64),
    };

    Some([sentence].into_iter().chain(doubt).collect::<Vec<_>>().join(" "))
}

/// Says that no node may fail, and which are needed unless that goes without saying.
fn without_spare(status: &Status) -> String {
    if status.stops_recur {
        return evidence().next_may_stop.to_owned();
    }

    let needed = status.indispensable();
    let ways = needed.iter().filter(|node| status.remainder(**node) == Some(Remainder::NoWayToLeader)).count();
    if ways > 0 && ways == needed.len() {
        return problems().needed_as_way.fill([&with_article(&needed)]);
    }

    let is_matter_of_majority =
        ways == 0 && status.unlisted_in_doubt() == 0 && !status.may_have_cut() && status.bottleneck().is_empty();
    let missing = status.missing();
    // Only a node that answers says how large the cluster is.
    let are_all_down = missing.iter().all(|node| status.nodes[*node].is_gone())
        && status.answering() > 0
        && status.problems.iter().all(|problem| matches!(problem.fault, Fault::Down(_) | Fault::UnlistedDown { .. }));
    if is_matter_of_majority && missing.is_empty() && status.problems.is_empty() {
        texts().none_may_fail.to_owned()
    } else if is_matter_of_majority && are_all_down && !status.has_unidentified_voter() {
        texts().next_stops.to_owned()
    } else {
        with_needed(evidence().next_may_stop, status)
    }
}

/// Returns why members that run outside the list are no spares, if there are any such.
pub fn doubt_about_unlisted(status: &Status) -> Option<String> {
    let count = status.unlisted_in_doubt();
    (count > 0).then(|| problems().unlisted_in_doubt.of(count).number(count as u64))
}

/// Returns which nodes must not be stopped, if any are known.
pub fn needed(status: &Status) -> Option<String> {
    let needed = status.indispensable();
    (status.is_checked() && !needed.is_empty()).then(|| problems().needed.fill([&with_article(&needed)]))
}

fn with_needed(sentence: &str, status: &Status) -> String {
    needed(status).map_or_else(|| sentence.to_owned(), |needed| format!("{sentence} {needed}"))
}

#[cfg(test)]
mod tests {
    use monitor::{Member, Monitor, NodeFacts, Observation, PeerReport, Reply};

    use super::*;
    use crate::api_service::failover::{Duration, HealthReport, Timestamp};
    use crate::operator::examples::english;
    use crate::operator::matrix::scene::Scene;

    #[test]
    fn a_leader_that_is_needed_only_because_an_unreachable_follower_may_succeed_it_takes_one_sentence() {
        let mut scene = Scene::new(5);
        scene.reports.remove(&scene.observed[4].url);
        let words = english(|| margin(&scene.status(|_| 1)).unwrap_or_default());
        assert_eq!(words, "Do not stop node 0, or bookings may no longer get to the leader.");
    }

    /// Regression test: "If a node fails, bookings stop" was said of three sound nodes behind a load balancer.
    #[test]
    fn a_failure_only_may_stop_bookings_if_the_list_has_one_address_for_a_sound_cluster() {
        let strangers = ["b", "c"].map(|id| Member { id: id.into(), is_up: Some(true) }).to_vec();
        let report = PeerReport { leader: Some(0), quorum: Some(true), size: 3, strangers, ..PeerReport::default() };

        let mut monitor = Monitor::new(1, Timestamp::ZERO);
        let mut facts = NodeFacts::default();
        for now in (1..20).map(|second| Timestamp::from_millis(second * 1_000)) {
            facts.record_check(Ok(&HealthReport::default()), now, now);
            let asked = Observation::Asked { node: 0, took: Duration::ZERO, reply: Reply::Report(report.clone()) };
            monitor.handle([Observation::Node(0, facts), asked], now);
        }

        let words = english(|| margin(monitor.status()).unwrap_or_default());
        assert!(
            words.starts_with("A single failure may now stop bookings. Do not stop node 0. 2 members outside"),
            "{words}"
        );
    }
}
