//! The wording of the checks. Pure functions.

use super::evaluation::{Check, Grade, Measured, Outcome, SOCKETS};
use crate::api_service::failover::{Duration, NodeState};
use crate::i18n::checks::{CheckText, ChecksText, checks, no_zone};
use crate::i18n::situation::situation;
use crate::i18n::status::status;
use crate::operator::words::{names, with_article};
use crate::words::{count, duration, node_name, term};

/// Returns the name of a check and the advice for the case that it does not pass.
pub(super) const fn text_of(text: &ChecksText, check: Check) -> &CheckText {
    match check {
        Check::Leader => &text.leader,
        Check::Terms => &text.terms,
        Check::Lag => &text.lag,
        Check::RoundTrips => &text.round_trips,
        Check::Skew => &text.skew,
        Check::Versions => &text.versions,
        Check::Identities => &text.identities,
        Check::Access => &text.access,
        Check::Preflights => &text.preflights,
        Check::Sockets => &text.sockets,
        Check::Margin => &text.margin,
        Check::Clock => &text.clock,
    }
}

/// Returns what to do about an outcome; `None` if nothing needs to be done.
pub(super) fn advice(outcome: &Outcome) -> Option<&'static str> {
    match outcome.measured {
        Measured::NoZone => Some(no_zone().advice),
        _ => outcome.failed().then(|| text_of(checks(), outcome.check).advice),
    }
}

pub(super) const fn grade_word(text: &ChecksText, grade: Grade) -> &'static str {
    match grade {
        Grade::Pass => text.pass,
        Grade::Warn => text.warn,
        Grade::Fail => text.fail,
        Grade::Unknown => text.unknown,
    }
}

/// Returns the node state whose icon and colour represent the grade.
pub(super) const fn state_of(grade: Grade) -> NodeState {
    match grade {
        Grade::Pass => NodeState::Healthy,
        Grade::Warn => NodeState::Suspect,
        Grade::Fail => NodeState::Failed,
        Grade::Unknown => NodeState::Unknown,
    }
}

/// Formats a measured value.
pub(super) fn measured(measured: &Measured) -> String {
    let text = checks();
    let leads = |node: usize, number: Option<u64>| {
        let number = number.map(|number| format!(", {}", term(&number.to_string()))).unwrap_or_default();
        format!("{}{number}", node_name(node))
    };
    match measured {
        Measured::Nothing => text.nothing.to_owned(),
        Measured::NoZone => no_zone().found.to_owned(),
        Measured::NoLeader => text.no_leader.to_owned(),
        Measured::Leader { node, term } => leads(*node, *term),
        Measured::Leaders(both) => both.map(|(node, term)| leads(node, Some(term))).join(status().separator),
        Measured::Terms { lowest, highest } if lowest == highest => term(&lowest.to_string()),
        Measured::Terms { lowest, highest } => text.terms_between.fill([&lowest.to_string(), &highest.to_string()]),
        Measured::Lag { node, entries } => {
            let entries = usize::try_from(*entries).unwrap_or(usize::MAX);
            text.entries.of(entries).fill([&count(entries), &node_name(*node)])
        }
        Measured::Span { from, to, span } => text.between.fill([&duration(*span), &node_name(*from), &node_name(*to)]),
        Measured::Cut { from, to } => situation().cut.sentence([&with_article(&[*from]), &with_article(&[*to])]),
        Measured::Versions(versions) if versions.len() == 1 => versions.keys().map(ToString::to_string).collect(),
        Measured::Versions(versions) => {
            let one = |(version, nodes): (&std::sync::Arc<str>, &Vec<usize>)| format!("{version} ({})", names(nodes));
            versions.iter().map(one).collect::<Vec<_>>().join(status().separator)
        }
        Measured::Distinct(nodes) => text.distinct.of(*nodes).number(*nodes as u64),
        Measured::Strangers(nodes) => text.strangers.fill([&names(nodes)]),
        Measured::Open(nodes) => text.open.of(*nodes).number(*nodes as u64),
        Measured::Closed(nodes) => text.closed.fill([&names(nodes)]),
        Measured::Preflight { node, times } => {
            let written = |ms: f64| duration(Duration::from_secs_f64(ms.max(0.0) / 1_000.0));
            text.preflight.fill([&node_name(*node), &written(times.signed_ms), &written(times.plain_ms)])
        }
        Measured::Sockets { node, open } => {
            text.connections.fill([&open.to_string(), &SOCKETS.to_string(), &node_name(*node)])
        }
        Measured::Margin(spare) => text.spare.of(*spare).number(*spare as u64),
        Measured::Clock { off, ahead: true } => text.clock_ahead.fill([&duration(*off)]),
        Measured::Clock { off, ahead: false } => text.clock_behind.fill([&duration(*off)]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::pages::cluster::checks::measurements::Preflight;

    fn text(value: &Measured) -> String {
        measured(value).replace('\u{a0}', " ")
    }

    #[test]
    fn a_measurement_names_its_value_and_its_node() {
        let lag = Measured::Lag { node: 2, entries: 1_204 };
        assert_eq!(speaking(Lang::En, || text(&lag)), "1,204 entries at most (node 2)");
        let span = Measured::Span { from: 0, to: 2, span: Duration::from_micros(1_640) };
        assert_eq!(speaking(Lang::Fr, || text(&span)), "1,6 ms au plus (du nœud 0 au nœud 2)");
        let versions = [("1.3.9".into(), vec![2]), ("1.4.0".into(), vec![0, 1])];
        assert_eq!(
            speaking(Lang::En, || text(&Measured::Versions(versions.into()))),
            "1.3.9 (node 2); 1.4.0 (nodes 0 and 1)"
        );
        assert_eq!(speaking(Lang::En, || text(&Measured::Leaders([(2, 8), (0, 7)]))), "node 2, term 8; node 0, term 7");
        assert_eq!(speaking(Lang::Fr, || text(&Measured::Margin(0))), "0 panne tolérée");
    }

    #[test]
    fn times_without_a_zone_suggest_the_setting() {
        let outcome = Outcome { check: Check::Clock, grade: Grade::Unknown, measured: Measured::NoZone };
        for lang in [Lang::Fr, Lang::En] {
            assert!(speaking(lang, || advice(&outcome)).is_some_and(|advice| advice.contains("timeZone")));
        }
    }

    #[test]
    fn the_values_of_a_measurement_stand_in_their_places() {
        let (off, times) = (Duration::from_secs(2), Preflight { plain_ms: 2.0, signed_ms: 4.5 });
        for (value, expected) in [
            (Measured::Leader { node: 1, term: None }, "node 1"),
            (Measured::Terms { lowest: 4, highest: 4 }, "term 4"),
            (Measured::Terms { lowest: 4, highest: 7 }, "from 4 to 7"),
            (Measured::Cut { from: 1, to: 2 }, "Node 1 cannot reach node 2"),
            (Measured::Versions([("1.4.0".into(), vec![0, 1])].into()), "1.4.0"),
            (Measured::Strangers(vec![3]), "to correct: node 3"),
            (Measured::Closed(vec![0, 2]), "blocked for this page: nodes 0 and 2"),
            (Measured::Preflight { node: 1, times }, "4.5 ms with a token, 2.0 ms without (node 1)"),
            (Measured::Sockets { node: 1, open: 5 }, "5 of 6 at most (node 1)"),
            (Measured::Clock { off, ahead: true }, "2.0 s ahead"),
            (Measured::Clock { off, ahead: false }, "2.0 s behind"),
        ] {
            assert_eq!(speaking(Lang::En, || text(&value)), expected);
        }
    }

    #[test]
    fn a_warning_and_a_failure_come_with_advice_and_look_like_trouble() {
        let shown = |grade| {
            let outcome = Outcome { check: Check::Lag, grade, measured: Measured::Nothing };
            speaking(Lang::En, || (grade_word(checks(), grade), state_of(grade), advice(&outcome).is_some()))
        };

        assert_eq!(shown(Grade::Pass), ("passed", NodeState::Healthy, false));
        assert_eq!(shown(Grade::Unknown), ("unknown", NodeState::Unknown, false));
        assert_eq!(shown(Grade::Warn), ("warning", NodeState::Suspect, true));
        assert_eq!(shown(Grade::Fail), ("failed", NodeState::Failed, true));
    }
}
