//! Says for how long a problem has lasted. The history may know of a time before this page was opened.

use leptos::prelude::*;
use monitor::{Key, NodeStatus, Problem};
use status_record::{History, Incident, Kind};

use super::words::incident::lasted;
use super::words::node::condition;
use super::{Operator, browser_ms};
use crate::api_service::Timestamp;
use crate::hooks::use_now;
use crate::i18n::problems::problems;

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(crate) struct ProblemClock {
    operator: Operator,
    tick: Signal<Timestamp>,
}

impl ProblemClock {
    pub fn new() -> Self {
        Self { operator: expect_context(), tick: use_now(1_000) }
    }

    /// Returns the condition of a node in words, and tracks the time if they contain one.
    pub fn describe(self, node: &NodeStatus) -> String {
        condition(node, &|problem| self.lasted(problem))
    }

    /// Returns "31 s", or "31 s or more" if nobody has seen the beginning.
    pub fn lasted(self, problem: &Problem) -> String {
        self.tick.track();
        let (since_ms, is_exact) = self.since(problem);
        let lasted = lasted(browser_ms(self.operator.api).saturating_sub(since_ms), true);
        if is_exact { lasted } else { problems().or_more.fill([&lasted]) }
    }

    /// Returns since when a problem has been seen without a gap, by the browser's clock, and whether that was its beginning.
    pub fn since(self, problem: &Problem) -> (u64, bool) {
        let Operator { api, cluster, .. } = self.operator;
        let id = |node: usize| Some(cluster.node(node)?.url.to_string());
        let nodes: Vec<String> = problem.key.nodes().into_iter().filter_map(id).collect();

        let history = self.operator.history();
        let Some((incident, began)) = beginning(&history, problem, &nodes) else {
            return (api.wall_clock_ms(problem.since) as u64, problem.is_exact);
        };

        let since_ms =
            began.max(incident.found_at.unwrap_or(0)).saturating_add_signed(history.ahead_ms.saturating_neg());
        (since_ms, incident.found_at.is_none() && !incident.is_beginning_unseen)
    }
}

/// Returns the open incident with which a problem of these nodes has begun, and when. Bookings may fail for a while before they are
/// found to have stopped, which is one outage for travellers.
fn beginning<'a>(history: &'a History, problem: &Problem, nodes: &[String]) -> Option<(&'a Incident, u64)> {
    let mut same = history.open().filter(|incident| incident.is_about(Kind::of(problem.fault), nodes));
    let own = same.find_map(|incident| Some((incident, began_for(incident, nodes)?)));
    if !matches!(problem.key, Key::Stopped | Key::FailingBookings) {
        return own;
    }
    history.open_failures().map(|one| (one, one.began)).chain(own).min_by_key(|(_, at)| *at)
}

/// Returns since when an open incident has concerned these nodes; `None` if it no longer does.
fn began_for(incident: &Incident, nodes: &[String]) -> Option<u64> {
    if incident.periods.is_empty() {
        return Some(incident.began);
    }

    let mut open = incident.periods.iter().filter(|period| period.ended.is_none());
    Some(open.find(|period| nodes.contains(&period.node))?.began)
}

#[cfg(test)]
mod tests {
    use monitor::Fault;
    use status_record::Period;

    use super::*;
    use crate::operator::examples::problem;

    /// Regression test: "stopped for 12 s" became "stopped for 7 s", while nobody had booked for 18 s.
    #[test]
    fn a_stop_counts_from_the_failing_bookings_that_have_led_to_it_and_not_from_ones_that_are_over() {
        for (ended, began) in [(None, 100), (Some(150), 200)] {
            let failing = Incident { ended, ..Incident::new(Kind::FailingBookings, Vec::new(), 100) };
            let incidents = vec![Incident::new(Kind::Stopped, Vec::new(), 200), failing];
            let history = History { incidents, ..History::default() };
            assert_eq!(beginning(&history, &problem(Key::Stopped, Fault::Stopped), &[]).unwrap().1, began);
        }
    }

    #[test]
    fn a_node_that_has_joined_an_incident_is_down_since_its_own_failure() {
        let mut incident = Incident::new(Kind::Down, vec!["a".into(), "b".into()], 100);
        assert_eq!(began_for(&incident, &["b".into()]), Some(100));

        let period = |node: &str, began, ended| Period { node: node.into(), began, ended };
        incident.periods = vec![period("a", 100, Some(150)), period("c", 120, None), period("b", 200, None)];
        assert_eq!(["a", "b"].map(|node| began_for(&incident, &[node.into()])), [None, Some(200)]);
    }
}
