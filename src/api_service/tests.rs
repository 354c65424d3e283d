//! Lists converge: seeded properties of a page that follows the departures, and of its stored tickets, while nodes lag,
//! fail and are restored from a backup.

#![cfg(test)]

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use failover_client::VirtualTime;
use failover_client::http::{Incoming, Request, Runtime, TransportError};
use futures_util::future::join;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::endpoints::offers::MAX_AGE;
use super::failover::{NodeUrl, Policy};
use super::lag::DisplayedIndex;
use super::{ApiService, ExtraHeaders, Options};

const NODES: usize = 3;
const POLL: Duration = Duration::from_secs(10);
/// The time in which every node is checked again and the page asks again, twice over.
const SETTLED: Duration = Duration::from_secs(60);

/// The names of the departures, by id.
type List = BTreeMap<u8, String>;

#[derive(Clone, Debug)]
enum Step {
    /// Somebody creates or changes a departure, or deletes it.
    Write(u8, bool),
    /// The node is cut off from the others, and so stops applying the log.
    Cut(usize),
    Kill(usize),
    Heal(usize),
    /// The cluster is restored from a backup that lacks this many entries.
    Restore(usize),
    Poll,
    /// The user is on another page for this many seconds.
    Away(u64),
}

#[derive(Default)]
struct Cluster {
    /// Each entry names a departure anew, or deletes it.
    log: Vec<(u8, Option<String>)>,
    writes: u32,
    /// How much of the log a node has applied that is cut off.
    cut_at: [Option<usize>; NODES],
    is_dead: [bool; NODES],
    /// Has a clone for each request for the list that is on its way.
    in_flight: Rc<()>,
    max_in_flight: usize,
}

impl Cluster {
    fn begin_list(&mut self) -> Rc<()> {
        self.max_in_flight = self.max_in_flight.max(Rc::strong_count(&self.in_flight));
        Rc::clone(&self.in_flight)
    }

    fn leader(&self) -> Option<usize> {
        let members: Vec<usize> =
            (0..NODES).filter(|node| !self.is_dead[*node] && self.cut_at[*node].is_none()).collect();
        members.first().copied().filter(|_| members.len() * 2 > NODES)
    }

    fn list_at(&self, index: usize) -> List {
        let all: BTreeMap<u8, Option<String>> = self.log[..index].iter().cloned().collect();
        all.into_iter().filter_map(|(id, name)| Some((id, name?))).collect()
    }

    /// Answers like a reference node.
    fn answer(&self, node: usize, url: &str) -> Incoming {
        let index = self.cut_at[node].unwrap_or(self.log.len());
        let leader = self.leader().filter(|_| self.cut_at[node].is_none());
        let number = |name: &str| url.split_once(name)?.1.split('&').next()?.parse::<usize>().ok();
        let list = self.list_at(index);
        let offer = |(id, name)| json!({ "id": id, "name": name, "providerId": "p", "freeSeats": 4 });

        let (status, body): (u16, Value) = match number("changedSince=").filter(|since| *since <= index) {
            _ if url.contains("/health") => {
                let role = if leader == Some(node) { "LEADER" } else { "FOLLOWER" };
                (
                    200,
                    json!({ "status": "UP", "nodeId": node, "role": role, "term": 1, "leaderId": leader,
                    "lastApplied": index, "quorum": leader.is_some(), "features": ["min-index"] }),
                )
            }
            _ if number("minIndex=").is_some_and(|wanted| wanted > index) => (425, json!({ "error": "behind" })),
            Some(since) => {
                let has_changed = |(id, _): &(&u8, _)| self.log[since..index].iter().any(|(changed, _)| changed == *id);
                let changed: Value = list.iter().filter(has_changed).map(offer).collect();
                (200, json!({ "changed": changed, "count": list.len() }))
            }
            None => (200, list.iter().map(offer).collect()),
        };

        Incoming::new(status, body.to_string()).header("X-Raft-Index", &index.to_string())
    }
}

/// A page that follows the departures as a `Query` does.
struct Page {
    time: VirtualTime,
    cluster: Rc<RefCell<Cluster>>,
    api: ApiService,
    position: DisplayedIndex,
    shown: List,
    /// Whether the page says that the nodes are behind.
    is_outdated: bool,
}

impl Page {
    fn open() -> Self {
        let time = VirtualTime::default();
        let cluster = Rc::new(RefCell::new(Cluster::default()));

        let clock = time.clone();
        let nodes = Rc::clone(&cluster);
        let network = move |request: Request| {
            let clock = clock.clone();
            let cluster = Rc::clone(&nodes);
            async move {
                let node = request.url().strip_prefix("http://n").and_then(|rest| rest[..1].parse::<usize>().ok());
                let Some(node) = node else { return Ok(Incoming::new(200, "{}")) };
                if cluster.borrow().is_dead[node] {
                    return Err(TransportError::Network);
                }
                let _in_flight = request.url().contains("vehicles").then(|| cluster.borrow_mut().begin_list());
                clock.sleep(Duration::from_millis(5)).await;
                Ok(cluster.borrow().answer(node, request.url()))
            }
        };

        let nodes = (0..NODES).map(|node| NodeUrl::from_normalized(format!("http://n{node}"))).collect();
        let policy = Policy::default();
        let headers = ExtraHeaders::default();
        let options =
            Options { nodes, policy, legacy_identity_headers: None, headers, idempotency_keys: None, seed: 3 };
        let api = ApiService::with_transport(options, network, time.clone());

        api.client().start_checks();
        time.advance(POLL);
        Self { time, cluster, api, position: DisplayedIndex::default(), shown: List::new(), is_outdated: false }
    }

    /// Requests the list, for two parts of the page at once, and waits until it is due again.
    fn poll(&mut self) {
        self.cluster.borrow_mut().max_in_flight = 0;

        // The failover itself repeats a recent read at a node that it has doubts about.
        let are_all_healthy = self.api.client().snapshot().healthy() == NODES;
        if let Some((_, Ok(listed))) = self.time.run(join(self.api.vehicles(), self.api.vehicles()))
            && self.position.accept_response(self.api, listed.outdated)
        {
            self.is_outdated = listed.outdated;
            self.shown =
                listed.entries.into_iter().map(|vehicle| (vehicle.id.parse().unwrap(), vehicle.name)).collect();
        }

        assert!(!are_all_healthy || self.cluster.borrow().max_in_flight <= 1, "the list was on its way twice");
        self.time.advance(POLL);
    }

    fn apply(&mut self, step: &Step) {
        let mut cluster = self.cluster.borrow_mut();
        match *step {
            Step::Write(id, stays) if cluster.leader().is_some() => {
                cluster.writes += 1;
                let name = stays.then(|| cluster.writes.to_string());
                cluster.log.push((id, name));
            }
            Step::Write(..) => {}
            Step::Cut(node) => cluster.cut_at[node] = cluster.cut_at[node].or(Some(cluster.log.len())),
            Step::Kill(node) => cluster.is_dead[node] = true,
            Step::Heal(node) => (cluster.cut_at[node], cluster.is_dead[node]) = (None, false),
            Step::Restore(lost) => {
                let kept = cluster.log.len().saturating_sub(lost);
                cluster.log.truncate(kept);
                cluster.cut_at = [None; NODES];
            }
            Step::Poll => {
                drop(cluster);
                self.poll();
            }
            Step::Away(seconds) => {
                drop(cluster);
                self.time.advance(Duration::from_secs(seconds));
            }
        }
    }

    fn truth(&self) -> List {
        let cluster = self.cluster.borrow();
        cluster.list_at(cluster.log.len())
    }

    /// Heals every node, and follows the list for this long.
    fn heal_and_poll(&mut self, time: Duration) {
        (0..NODES).for_each(|node| self.apply(&Step::Heal(node)));
        (0..time.as_secs() / POLL.as_secs()).for_each(|_| self.poll());
    }
}

fn steps(restores: u32) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        8 => (0..4_u8, prop::bool::weighted(0.8)).prop_map(|(id, stays)| Step::Write(id, stays)),
        2 => (0..NODES).prop_map(Step::Cut),
        2 => (0..NODES).prop_map(Step::Kill),
        2 => (0..NODES).prop_map(Step::Heal),
        restores => (1..6_usize).prop_map(Step::Restore),
        6 => Just(Step::Poll),
        1 => (1..120_u64).prop_map(Step::Away),
    ];
    prop::collection::vec(step, 0..50)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn while_nodes_lag_and_fail_a_list_never_goes_back_and_is_current_after_a_calm_minute(steps in steps(0)) {
        let mut page = Page::open();
        let mut oldest = 0;

        for step in &steps {
            page.apply(step);
            let cluster = page.cluster.borrow();
            let at = (oldest..=cluster.log.len()).find(|index| cluster.list_at(*index) == page.shown);
            prop_assert!(at.is_some(), "{:?} is no state since {oldest}", page.shown);
            oldest = at.unwrap();
        }

        page.heal_and_poll(SETTLED);
        prop_assert_eq!(page.truth(), page.shown);
    }

    #[test]
    fn after_any_restores_a_list_is_that_of_the_cluster_within_the_longest_age_of_a_list(steps in steps(2)) {
        let mut page = Page::open();
        steps.iter().for_each(|step| page.apply(step));
        page.heal_and_poll(SETTLED);
        prop_assert!(!page.is_outdated);
        page.heal_and_poll(MAX_AGE);
        prop_assert_eq!(page.truth(), page.shown);
    }

    #[test]
    fn stored_data_is_replaced_after_a_restore_but_not_by_a_node_that_lags(steps in steps(1), later in steps(0)) {
        let mut page = Page::open();
        steps.iter().for_each(|step| page.apply(step));
        page.heal_and_poll(SETTLED);
        let stored = page.cluster.borrow().log.len() as u64;

        for step in &later {
            page.apply(step);
            prop_assert!((0..stored).all(|older| page.api.lags(older, stored)), "after {step:?}");
        }

        page.apply(&Step::Restore(100));
        page.heal_and_poll(SETTLED);
        prop_assert!(!page.api.lags(0, stored));
    }
}

/// Regression test: the page kept departures that did not exist, for good.
#[test]
fn a_page_that_was_away_during_a_restore_displays_the_new_list_at_once() {
    let mut page = Page::open();
    (0..10).for_each(|id| page.apply(&Step::Write(id, true)));
    page.poll();

    page.apply(&Step::Restore(7));
    (10..17).chain([0; 9]).for_each(|id| page.apply(&Step::Write(id, true)));
    page.apply(&Step::Away(60));
    page.poll();
    assert_eq!(page.truth(), page.shown);
}
