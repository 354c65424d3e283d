//! The wording for durations, ages and reasons. Pure functions.

pub mod barrier;
pub mod journal;
pub mod state;

#[doc(hidden)]
pub use crate::compat::words::*;
use std::sync::Arc;

use crate::api_service::export::reason_of;
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{Check, Duration, FailureReason, NodeState};
use crate::config::topology;
use crate::i18n::monitor::{MonitorText, monitor};
use crate::i18n::status::status;
use state::Presentation;

/// A non-breaking space, which keeps a number and its unit on the same line.
pub const NBSP: char = '\u{a0}';

/// Returns the name of a node for use within a sentence: "node 0", or "node Paris" where the site names it.
pub fn node_name(index: usize) -> String {
    status().node.fill([&node_label(index)])
}

/// Returns the name of a simulated node, which is none of those that the site names.
pub(crate) fn numbered_node(index: usize) -> String {
    status().node.fill([&index.to_string()])
}

/// Returns what distinguishes a node from the others: the name that the site gives it, or else its number.
pub(crate) fn node_label(index: usize) -> String {
    topology::name_at(index).map_or_else(|| topology::number_at(index).to_string(), |name| name.to_string())
}

/// Returns the name of the node at `url` as [`node_name`] does, also if it has left `urls`. One without a name is
/// then called by its address.
pub fn node_name_of(urls: &[Arc<str>], url: &str) -> String {
    match urls.iter().position(|known| &**known == url) {
        Some(index) => node_name(index),
        None => topology::name_of(url).map_or_else(|| topology::describe(url), |name| status().node.fill([&name])),
    }
}

/// Returns the name of a node by an id that another node uses for it. A numeric id becomes "node 0", to distinguish
/// it from a count.
pub fn named_node(id: &str) -> String {
    id.trim().parse().map_or_else(|_| id.to_owned(), node_name)
}

/// Formats a duration: "2.4 ms", "410 ms", "1.2 s", "2 min 5 s", "3 h 10 min".
pub fn duration(value: Duration) -> String {
    let micros = u64::try_from(value.as_micros()).unwrap_or(u64::MAX);
    let millis = micros / 1_000;
    if micros < 100 {
        format!("<{NBSP}{}{NBSP}ms", tenths(1))
    } else if micros < 9_950 {
        format!("{}{NBSP}ms", tenths((micros + 50) / 100))
    } else if micros < 999_500 {
        format!("{}{NBSP}ms", (micros + 500) / 1_000)
    } else if millis < 9_950 {
        format!("{}{NBSP}s", tenths((millis + 50) / 100))
    } else {
        whole_seconds((value + Duration::from_millis(500)).as_secs())
    }
}

/// Formats an age: "just now", "3 s ago", "2 min ago", "3 h 10 min ago".
pub fn age(passed: Duration) -> String {
    let seconds = passed.as_secs();
    if seconds == 0 {
        return status().just_now.to_owned();
    }
    // Above one minute the seconds are omitted, because the text would change constantly without being more useful.
    let text = whole_seconds(if seconds < 60 { seconds } else { seconds / 60 * 60 });
    status().ago.fill([&text])
}

fn tenths(value: u64) -> String {
    format!("{}{}{}", value / 10, status().decimal_mark, value % 10)
}

/// Formats an integer with thousands separators like the browser's `Intl`, but without the browser.
pub fn count(number: usize) -> String {
    let (thousands, rest) = (number / 1_000, number % 1_000);
    if thousands == 0 {
        return rest.to_string();
    }
    // Adding 1,000 preserves leading zeros of the three digits.
    let rest = (rest + 1_000).to_string();
    format!("{}{}{}", count(thousands), status().thousands_mark, rest.get(1..).unwrap_or_default())
}

/// Formats a duration in whole seconds, for one that counts up or down: "3 s", "2 min 5 s".
pub fn whole_seconds(seconds: u64) -> String {
    let (big, small, names) = match seconds {
        0..60 => return format!("{seconds}{NBSP}s"),
        60..3_600 => (seconds / 60, seconds % 60, ("min", "s")),
        _ => (seconds / 3_600, seconds % 3_600 / 60, ("h", "min")),
    };
    if small == 0 {
        format!("{big}{NBSP}{}", names.0)
    } else {
        format!("{big}{NBSP}{} {small}{NBSP}{}", names.0, names.1)
    }
}

/// Formats a Raft term. `number` is the already formatted number.
pub fn term(number: &str) -> String {
    status().term.fill([number])
}

/// Returns the whole seconds of a wait, rounded up so that a wait never reads "0 s" while it lasts.
pub fn seconds_to_wait(wait: Duration) -> u64 {
    wait.as_secs() + u64::from(wait.subsec_nanos() > 0)
}

/// Describes why a node is not trusted or why a request moved to another node.
pub fn reason(reason: FailureReason) -> String {
    let text = status();
    let words = match reason {
        FailureReason::Network => text.network,
        FailureReason::TimedOut => text.timed_out,
        FailureReason::Silent => text.silent,
        FailureReason::StreamLost => text.stream_lost,
        FailureReason::Malformed => text.malformed,
        FailureReason::Draining => text.draining,
        FailureReason::Marked => text.marked,
        FailureReason::Unsendable => text.unsendable,
        FailureReason::LowSuccessRate => text.low_success_rate,
        FailureReason::Status(code @ (502 | 504)) => return text.behind_proxy.number(u64::from(code)),
        FailureReason::Status(code) => return text.answer.number(u64::from(code)),
    };
    words.to_owned()
}

/// Describes a reason by its identifier in an export. An identifier that this version does not know is returned
/// unchanged.
pub fn reason_of_word(word: &str) -> String {
    match reason_of(word) {
        Some(known) => reason(known),
        None => match word {
            "slow" => status().slow.to_owned(),
            "suspected" => NodeState::Suspect.word().to_owned(),
            _ => word.to_owned(),
        },
    }
}

/// Returns "node 2 answers in 5 ms, this one in 300 ms"; `None` for a node that keeps up with the others.
pub fn slower_than(node: &NodeSnapshot) -> Option<String> {
    let slower = node.slower?;
    let (latency, other) = (duration(slower.latency), duration(slower.other));
    Some(monitor().slower_than.fill([&latency, &node_name(slower.than), &other]))
}

/// Returns whether a node of another cluster has passed the last check. Once it has left, the address may be that of a dead member.
pub(crate) fn has_passed_as_foreign(node: &NodeSnapshot) -> bool {
    node.foreign && node.last_check_failure().is_none()
}

/// Describes what is special about a node's identity: it belongs to another cluster, is a duplicate of a listed node,
/// or is a load balancer. The reason why a check has failed, or a node of this cluster is unhealthy, takes precedence.
/// `None` when there is nothing to report.
pub fn identity_words(node: &NodeSnapshot) -> Option<String> {
    let text = monitor();
    if has_passed_as_foreign(node) {
        let cluster = node.health.as_ref()?.cluster_id.as_deref()?;
        return Some(text.foreign.fill([cluster]));
    }
    if node.state.is_in_trouble() {
        return None;
    }
    match node.same_as {
        Some(first) => Some(text.same_node.fill([&node_name(first)])),
        None => node.balancer.then(|| text.balancer.to_owned()),
    }
}

/// Returns "answered in 3 ms" or "did not answer: …".
pub fn check_result(check: &Check) -> String {
    let text: &MonitorText = monitor();
    match check.result {
        Ok(latency) => text.answered_in.fill([&duration(latency)]),
        Err(failure) => text.did_not_answer.fill([&reason(failure)]),
    }
}

/// Summarises the last checks: "48 of 50 answered"; `None` when there were none.
pub fn checks_summary(checks: &[Check]) -> Option<String> {
    if checks.is_empty() {
        return None;
    }
    let answered = checks.iter().filter(|check| check.result.is_ok()).count();
    let total = checks.len();
    Some(status().checks.of(total).fill([&answered.to_string(), &total.to_string()]))
}

/// Returns the fraction of requests and health checks that succeeded, from 0 to 1; `None` before the first.
pub fn success_rate(successes: u64, failures: u64) -> Option<f64> {
    let total = successes + failures;
    // The counts are far below 2^53, the limit up to which `f64` is exact.
    (total > 0).then(|| successes as f64 / total as f64)
}

/// Returns how long the last health check took that the node has passed. The browser times those itself, whereas the time of a
/// call includes its work at the node, and all that the page did meanwhile.
pub(crate) fn response_time(node: &NodeSnapshot) -> Option<Duration> {
    node.checks.iter().rev().find_map(|check| check.result.ok())
}

/// Returns whether the last check is outdated, that is, older than three intervals.
pub fn is_stale(since_last_check: Option<Duration>, interval: Duration) -> bool {
    since_last_check.is_some_and(|age| age > interval * 3)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::api_service::failover::SlowerThan;
    use crate::api_service::failover::{Failover, HealthReport, NodeUrl, Policy, Timestamp};
    use crate::api_service::scripted::node_reporting;
    use crate::i18n::{Lang, speaking};

    fn plain(text: &str) -> String {
        text.replace(NBSP, " ")
    }

    fn ms(value: u64) -> Duration {
        Duration::from_millis(value)
    }

    #[test]
    fn a_duration_is_written_with_the_decimal_mark_of_the_language() {
        assert_eq!(plain(&speaking(Lang::Fr, || duration(Duration::from_micros(2_440)))), "2,4 ms");
        assert_eq!(plain(&speaking(Lang::En, || duration(Duration::from_micros(2_440)))), "2.4 ms");
        assert_eq!(plain(&speaking(Lang::En, || duration(ms(410)))), "410 ms");
        assert_eq!(plain(&speaking(Lang::Fr, || duration(ms(1_240)))), "1,2 s");
        assert_eq!(plain(&speaking(Lang::En, || duration(ms(125_000)))), "2 min 5 s");
        assert_eq!(plain(&speaking(Lang::En, || duration(ms(11_400_000)))), "3 h 10 min");
    }

    #[test]
    fn who_a_node_says_that_it_is_comes_after_why_it_is_not_well_and_another_cluster_unless_its_check_has_failed() {
        let urls = [NodeUrl::from_normalized("http://a")];
        let mut node =
            Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO).snapshot(Timestamp::ZERO).nodes.remove(0);
        assert_eq!(speaking(Lang::En, || identity_words(&node)), None);
        node.same_as = Some(2);
        assert_eq!(
            speaking(Lang::En, || identity_words(&node)).as_deref().map(plain).as_deref(),
            Some("same node as node 2, counted once")
        );
        node.state = NodeState::Failed;
        assert_eq!(speaking(Lang::En, || identity_words(&node)), None);
        node.foreign = true;
        node.health = Some(HealthReport { cluster_id: Some("c2".into()), ..HealthReport::default() });
        node.checks = vec![Check { at: Timestamp::ZERO, result: Err(FailureReason::Network) }];
        assert_eq!(speaking(Lang::En, || identity_words(&node)), None);
        node.checks.push(Check { at: Timestamp::ZERO, result: Ok(Duration::ZERO) });
        let words = speaking(Lang::Fr, || identity_words(&node));
        assert_eq!(
            words.as_deref().map(plain).as_deref(),
            Some("appartient au cluster « c2 » : ne reçoit aucune requête")
        );
    }

    #[test]
    fn thousands_are_set_off_as_the_language_does() {
        assert_eq!([0, 7, 999].map(|number| speaking(Lang::En, || count(number))), ["0", "7", "999"]);
        assert_eq!(speaking(Lang::Fr, || count(1_000)), "1\u{202f}000");
        assert_eq!(speaking(Lang::En, || count(1_002_003)), "1,002,003");
    }

    #[test]
    fn a_duration_at_the_edge_of_a_unit_never_shows_a_thousand_of_the_smaller_one() {
        assert_eq!(plain(&speaking(Lang::En, || duration(Duration::from_micros(9_960)))), "10 ms");
        assert_eq!(plain(&speaking(Lang::En, || duration(Duration::from_micros(999_600)))), "1.0 s");
        assert_eq!(plain(&speaking(Lang::En, || duration(ms(9_960)))), "10 s");
        assert_eq!(plain(&speaking(Lang::En, || duration(Duration::from_micros(40)))), "< 0.1 ms");
    }

    #[test]
    fn an_age_counts_seconds_below_a_minute_and_whole_minutes_above() {
        assert_eq!(plain(&speaking(Lang::Fr, || age(ms(900)))), "à l’instant");
        assert_eq!(plain(&speaking(Lang::Fr, || age(ms(3_900)))), "il y a 3 s");
        assert_eq!(plain(&speaking(Lang::En, || age(ms(59_000)))), "59 s ago");
        assert_eq!(plain(&speaking(Lang::En, || age(ms(125_000)))), "2 min ago");
        assert_eq!(plain(&speaking(Lang::En, || age(ms(3_720_000)))), "1 h 2 min ago");
    }

    #[test]
    fn a_wait_is_rounded_up_to_whole_seconds() {
        assert_eq!(seconds_to_wait(ms(1)), 1);
        assert_eq!(seconds_to_wait(ms(4_000)), 4);
        assert_eq!(seconds_to_wait(ms(4_001)), 5);
    }

    #[test]
    fn a_node_that_left_the_list_is_named_by_its_address() {
        let urls: Vec<Arc<str>> = vec!["http://a:1".into(), "http://b:2".into()];
        assert_eq!(plain(&speaking(Lang::Fr, || node_name_of(&urls, "http://b:2"))), "nœud 1");
        assert_eq!(speaking(Lang::En, || node_name_of(&urls, "http://gone:9")), "http://gone:9");
    }

    #[test]
    fn the_checks_are_summed_up_in_words() {
        let at = crate::api_service::failover::time::Timestamp::ZERO;
        let ok = Check { at, result: Ok(ms(3)) };
        let bad = Check { at, result: Err(FailureReason::Network) };
        assert_eq!(speaking(Lang::En, || checks_summary(&[])), None);
        assert_eq!(speaking(Lang::En, || checks_summary(&[ok, bad, ok])).as_deref(), Some("2 of 3 succeeded"));
        assert_eq!(speaking(Lang::Fr, || checks_summary(&[ok])).as_deref(), Some("1 sur 1 réussi"));
    }

    #[test]
    fn the_success_rate_is_unknown_before_the_first_answer() {
        assert_eq!(success_rate(0, 0), None);
        assert_eq!(success_rate(3, 1), Some(0.75));
    }

    #[test]
    fn a_check_is_stale_after_three_intervals_and_a_node_never_checked_is_not() {
        let interval = ms(10_000);
        assert!(!is_stale(Some(ms(30_000)), interval));
        assert!(is_stale(Some(ms(30_001)), interval));
        assert!(!is_stale(None, interval));
    }

    fn english(words: impl FnOnce() -> String) -> String {
        plain(&speaking(Lang::En, words))
    }

    #[test]
    fn a_node_is_called_by_its_name_or_by_its_number_at_the_site_also_after_it_has_left() {
        topology::adopt_names(&["Paris", "Lyon", "Nice"]);
        topology::adopt_names(&["Paris", "Lyon"]);
        topology::change(|directory| directory.display(&["http://own", "/node/1"]));

        assert_eq!([0, 1].map(|index| english(|| node_name(index))), ["node 2", "node Lyon"]);
        assert_eq!([" 1", "id 7"].map(|id| english(|| named_node(id))), ["node Lyon", "id 7"]);
        assert_eq!(english(|| numbered_node(1)), "node 1");
        assert_eq!(english(|| node_name_of(&[], "/node/2")), "node Nice");
    }

    #[test]
    fn each_stored_reason_has_words_of_its_own_and_an_unknown_one_is_shown_as_it_is() {
        let stored =
            "network timed-out silent stream-lost malformed draining marked unsendable low-success-rate slow suspected";
        let words: BTreeSet<String> = stored.split(' ').map(|word| english(|| reason_of_word(word))).collect();

        assert_eq!(words.len(), 11, "{words:?}");
        assert!(stored.split(' ').all(|word| !words.contains(word)), "{words:?}");
        assert_eq!(english(|| reason_of_word("meteor")), "meteor");
    }

    #[test]
    fn only_the_status_of_a_proxy_means_that_a_node_cannot_be_reached() {
        let words = [500, 502, 503, 504].map(|status| english(|| reason(FailureReason::Status(status))));
        assert_eq!(words, ["HTTP 500", "cannot be reached (HTTP 502)", "HTTP 503", "cannot be reached (HTTP 504)"]);
    }

    #[test]
    fn a_slow_node_is_compared_with_the_faster_one_and_a_balancer_is_named() {
        let slower = Some(SlowerThan { latency: ms(90), than: 2, other: ms(12) });
        let node = NodeSnapshot { slower, balancer: true, ..node_reporting(NodeState::Healthy, "{}") };

        assert_eq!(english(|| slower_than(&node).unwrap()), "node 2 answers in 12 ms, this one in 90 ms");
        assert_eq!(
            english(|| identity_words(&node).unwrap()),
            "several nodes have answered here, as behind a load balancer"
        );
    }

    #[test]
    fn the_response_time_is_that_of_the_latest_check_that_was_answered() {
        let checks =
            [Ok(ms(30)), Ok(ms(20)), Err(FailureReason::TimedOut)].map(|result| Check { at: Timestamp::ZERO, result });
        let node = NodeSnapshot { checks: checks.into(), ..node_reporting(NodeState::Suspect, "{}") };

        assert_eq!(response_time(&node), Some(ms(20)));
        assert_eq!(english(|| check_result(&checks[1])), "responded in 20 ms");
        assert_eq!(english(|| check_result(&checks[2])), "did not respond: timed out");
    }

    #[test]
    fn a_whole_minute_or_hour_is_written_without_the_smaller_unit() {
        let words = [59, 60, 3_599, 3_600].map(|seconds| plain(&whole_seconds(seconds)));
        assert_eq!(words, ["59 s", "1 min", "59 min 59 s", "1 h"]);
    }
}
