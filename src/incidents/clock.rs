//! Says for how long a problem has lasted. The record may know of a time before this page was opened.

use leptos::prelude::*;
use monitor::{NodeStatus, Problem};

use super::store::IncidentStore;
use super::topic::Topic;
use crate::api_service::{ApiService, Timestamp};
use crate::config::topology;
use crate::hooks::use_now;
use crate::i18n::problems::problems;
use crate::situation::condition::condition;
use crate::store::cluster::ClusterStore;

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(crate) struct ProblemClock {
    api: ApiService,
    cluster: ClusterStore,
    incidents: IncidentStore,
    tick: Signal<Timestamp>,
}

impl ProblemClock {
    pub fn new() -> Self {
        Self { api: expect_context(), cluster: expect_context(), incidents: expect_context(), tick: use_now(1_000) }
    }

    /// Returns the condition of a node in words, and tracks the time if they contain one.
    pub fn condition(self, node: &NodeStatus) -> String {
        condition(node, &|problem| self.lasted(problem))
    }

    /// Returns "31 s", or "31 s or more" if nobody has seen the beginning.
    pub fn lasted(self, problem: &Problem) -> String {
        self.tick.track();
        let now_ms = self.api.wall_clock_ms(self.api.now()) as u64;
        let (since_ms, is_exact) = self.since(problem);
        let lasted = super::words::lasted(now_ms.saturating_sub(since_ms), true);
        if is_exact { lasted } else { problems().or_more.fill([&lasted]) }
    }

    /// Returns since when a problem has been seen without a gap, and whether that was its beginning.
    pub fn since(self, problem: &Problem) -> (u64, bool) {
        self.by_gateways(problem).unwrap_or_else(|| (self.by_this_browser(problem), problem.is_exact))
    }

    fn by_gateways(self, problem: &Problem) -> Option<(u64, bool)> {
        let history = self.incidents.shared.history.read();
        let history = history.as_ref()?;
        let mut open = history.events.iter().filter(|event| event.entry.ended.is_none());
        let event = open.find(|event| {
            Topic::of_kind(event.entry.kind) == Some(Topic::of(problem.fault))
                && problem.key.nodes().into_iter().all(|node| event.entry.nodes.contains(&topology::number_at(node)))
        })?;
        let since_ms = event.found_at.unwrap_or(event.entry.began);
        Some((since_ms.saturating_add_signed(history.ahead_ms.saturating_neg()), event.found_at.is_none()))
    }

    fn by_this_browser(self, problem: &Problem) -> u64 {
        let own = self.api.wall_clock_ms(problem.since) as u64;
        let node = problem.key.nodes().first().and_then(|node| self.cluster.node(*node));
        let all = self.incidents.all().read();
        let mut open = all.iter().filter(|one| one.is_open() && one.topic() == Topic::of(problem.fault));
        let recorded = open.find_map(|one| match &node {
            Some(node) => {
                Some(one.periods.iter().find(|period| *period.node == *node.url && period.to_ms.is_none())?.from_ms)
            }
            None => Some(one.began_ms),
        });

        let gaps = all.iter().filter(|one| matches!(one.topic(), Topic::Unwatched | Topic::Network));
        recorded.map_or(own, |began_ms| gaps.filter_map(|gap| gap.ended_ms).fold(began_ms, u64::max))
    }
}
