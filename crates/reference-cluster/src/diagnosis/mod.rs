//! This node's assessment of every other node, according to VCube's diagnosis. The rules are in [`machine`]; this
//! module adds time and network.

pub mod clusters;
pub mod machine;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use axum::extract::State;
use axum::routing::get;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval};

use crate::api::App;
use crate::peers::{PeerError, Peers};
use crate::store::{Disk, NodeId};
use crate::vcube::order::Clock;
use crate::wire::PeerState;
use crate::{clock, patience, vcube};
use machine::Machine;

/// The interval between two tests of a node.
pub const TEST_EVERY: Duration = Duration::from_secs(1);
/// The number of consecutive failed tests after which a node is considered faulty. Before that it is suspect.
const FAULTY_AFTER: u32 = 3;

/// The information about one node.
#[derive(Clone, Copy, Debug)]
pub struct Watched {
    pub state: PeerState,
    /// The number of changes: −1 unknown, even correct, odd faulty.
    pub counter: i64,
    /// When the state last changed, in epoch milliseconds.
    pub since_ms: u64,
    /// The tester of the node. `None` while this node considers none of the possible testers correct.
    pub tested_by: Option<NodeId>,
    /// The node that the information came from. `None` if this node made the test itself.
    pub heard_from: Option<NodeId>,
    /// The age of the information.
    pub age: Option<Duration>,
    /// The duration of this node's last test in milliseconds. `None` if it failed or another node tests.
    pub round_trip_ms: Option<f64>,
    /// How far the node's clock is ahead of this node's, in milliseconds, with a maximum error of half the round
    /// trip.
    pub clock_offset_ms: Option<f64>,
}

#[derive(Clone, Copy, Debug)]
struct Noted {
    state: PeerState,
    since_ms: u64,
    fresh_at: Option<Instant>,
    heard_from: Option<NodeId>,
    round_trip_ms: Option<f64>,
    clock_offset_ms: Option<f64>,
}

struct Inner {
    machine: Machine,
    noted: Vec<Noted>,
}

/// The other nodes as assessed by this one.
pub struct Diagnosis {
    me: NodeId,
    /// In ascending order. The position of a node is its number in the hypercube.
    ids: Vec<NodeId>,
    inner: Mutex<Inner>,
    /// Incremented whenever the reported information changes.
    changes: watch::Sender<u64>,
}

impl Diagnosis {
    /// Creates the diagnosis. `counter` is this node's own counter as stored on disk.
    pub fn new(me: NodeId, ids: impl Iterator<Item = NodeId>, counter: i64) -> Self {
        let ids: Vec<_> = ids.collect();
        let unknown = Noted {
            state: PeerState::Unknown,
            since_ms: clock::now_ms(),
            fresh_at: None,
            heard_from: None,
            round_trip_ms: None,
            clock_offset_ms: None,
        };
        let place = ids.iter().position(|id| *id == me).unwrap_or(0);
        let machine = Machine::new(place, ids.len(), FAULTY_AFTER, counter);
        let inner = Inner { machine, noted: vec![unknown; ids.len()] };
        Self { me, ids, inner: Mutex::new(inner), changes: watch::Sender::new(0) }
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// Returns all nodes by their position in the hypercube.
    pub fn ids(&self) -> &[NodeId] {
        &self.ids
    }

    fn id(&self, place: usize) -> Option<NodeId> {
        self.ids.get(place).copied()
    }

    pub fn all(&self) -> BTreeMap<NodeId, Watched> {
        let inner = self.inner();
        let counters = inner.machine.counters();
        let places = self.ids.iter().zip(&inner.noted).zip(counters).enumerate();
        let others = places.filter(|(_, ((id, _), _))| **id != self.me);
        let watched = |(place, ((id, noted), counter)): (usize, ((&NodeId, &Noted), i64))| {
            let watched = Watched {
                state: noted.state,
                counter,
                since_ms: noted.since_ms,
                tested_by: inner.machine.tester(place).and_then(|tester| self.id(tester)),
                heard_from: noted.heard_from,
                age: noted.fresh_at.map(|at| at.elapsed()),
                round_trip_ms: noted.round_trip_ms,
                clock_offset_ms: noted.clock_offset_ms,
            };
            (*id, watched)
        };
        others.map(watched).collect()
    }

    /// Returns a receiver that is notified of every change of a node's state or counter.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.changes.subscribe()
    }

    /// Returns the nodes that this one tests at present.
    pub fn tests(&self) -> Vec<NodeId> {
        self.inner().machine.tests().into_iter().filter_map(|place| self.id(place)).collect()
    }

    pub fn is_faulty(&self, peer: NodeId) -> bool {
        let place = self.ids.iter().position(|id| *id == peer);
        place.is_some_and(|place| self.inner().machine.state(place) == PeerState::Faulty)
    }

    /// Returns the positions of the nodes that this one considers faulty.
    pub fn faulty(&self) -> BTreeSet<usize> {
        let inner = self.inner();
        (0..self.ids.len()).filter(|place| inner.machine.state(*place) == PeerState::Faulty).collect()
    }

    /// Returns how far the clock of `peer` is ahead of this node's, in milliseconds, if any node has measured it.
    pub fn clock_offset_ms(&self, peer: NodeId) -> Option<f64> {
        let place = self.ids.iter().position(|id| *id == peer)?;
        self.inner().noted.get(place)?.clock_offset_ms
    }

    /// Returns this node's own counter.
    fn own_counter(&self) -> i64 {
        let place = self.ids.iter().position(|id| *id == self.me).unwrap_or(0);
        self.inner().machine.counters().get(place).copied().unwrap_or(0)
    }

    /// Returns this node's answer to a test.
    fn answer(&self, delivered: Option<Clock>) -> Pong {
        let inner = self.inner();
        let mut ages_ms: Vec<_> =
            inner.noted.iter().map(|noted| noted.fresh_at.map(|at| at.elapsed().as_millis() as u64)).collect();
        for (age, id) in ages_ms.iter_mut().zip(&self.ids) {
            if *id == self.me {
                *age = Some(0);
            }
        }
        let offsets_ms = inner.noted.iter().map(|noted| noted.clock_offset_ms).collect();
        let counters = inner.machine.counters();
        Pong { node_id: self.me, now_ms: precise_now_ms(), counters, ages_ms, offsets_ms, delivered }
    }

    fn passed(&self, peer: NodeId, pong: &Pong, exchange: Exchange) {
        let Some(place) = self.ids.iter().position(|id| *id == peer) else { return };
        let mut inner = self.inner();
        let before = inner.machine.counters();
        inner.machine.passed(place, &pong.counters);
        let (now, offset_ms) = (Instant::now(), exchange.offset_ms(pong.now_ms));
        let reported = pong.ages_ms.iter().zip(pong.offsets_ms.iter().chain(std::iter::repeat(&None)));
        for (other, (noted, (age, beyond_ms))) in inner.noted.iter_mut().zip(reported).enumerate() {
            let at = age.and_then(|age| now.checked_sub(Duration::from_millis(age)));
            if other != place && at > noted.fresh_at {
                (noted.fresh_at, noted.heard_from) = (at, Some(peer));
                // Adds the offsets between successive clocks.
                (noted.round_trip_ms, noted.clock_offset_ms) = (None, beyond_ms.map(|beyond_ms| offset_ms + beyond_ms));
            }
        }
        if let Some(noted) = inner.noted.get_mut(place) {
            (noted.fresh_at, noted.heard_from) = (Some(now), None);
            noted.round_trip_ms = Some(exchange.round_trip_ms());
            noted.clock_offset_ms = Some(offset_ms);
        }
        self.changed(&mut inner, &before);
    }

    fn missed(&self, peer: NodeId) {
        let Some(place) = self.ids.iter().position(|id| *id == peer) else { return };
        let mut inner = self.inner();
        let before = inner.machine.counters();
        inner.machine.missed(place);
        if let Some(noted) = inner.noted.get_mut(place) {
            // The offset of its clock has not changed.
            (noted.fresh_at, noted.heard_from, noted.round_trip_ms) = (Some(Instant::now()), None, None);
        }
        self.changed(&mut inner, &before);
    }

    fn changed(&self, inner: &mut Inner, before: &[i64]) {
        inner.machine.forget_misses();
        let mut has_changed = inner.machine.counters() != before;
        for (place, noted) in inner.noted.iter_mut().enumerate() {
            let state = inner.machine.state(place);
            if state != noted.state {
                tracing::info!(peer = self.id(place), ?state, "the diagnosis of a peer changed");
                (noted.state, noted.since_ms) = (state, clock::now_ms());
                has_changed = true;
            }
        }
        if has_changed {
            self.changes.send_modify(|changes| *changes += 1);
        }
    }
}

/// Returns the present time in epoch milliseconds with fractions.
fn precise_now_ms() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0.0, |since| since.as_secs_f64() * 1_000.0)
}

/// When a test was sent by this node's clock, and how long the answer took.
#[derive(Clone, Copy, Debug)]
struct Exchange {
    sent_ms: f64,
    took: Duration,
}

impl Exchange {
    fn round_trip_ms(self) -> f64 {
        self.took.as_secs_f64() * 1_000.0
    }

    /// Calculates the offset as in NTP: the other node is assumed to have answered in the middle of the round trip.
    fn offset_ms(self, answered_ms: f64) -> f64 {
        answered_ms - (self.sent_ms + self.round_trip_ms() / 2.0)
    }
}

/// The answer to a test.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Pong {
    node_id: NodeId,
    /// The node's own clock in epoch milliseconds.
    now_ms: f64,
    counters: Vec<i64>,
    /// The age of the information behind each counter.
    ages_ms: Vec<Option<u64>>,
    /// How far the clock of each node is ahead of this one's.
    offsets_ms: Vec<Option<f64>>,
    /// Up to which message of each node messages have been delivered at this node.
    delivered: Option<Clock>,
}

/// The routes called by other nodes.
pub fn routes() -> Router<App> {
    Router::new().route("/raft/ping", get(pong))
}

async fn pong(State(app): State<App>) -> Json<Pong> {
    Json(app.diagnosis.answer(app.vcube.clock()))
}

/// Performs this node's tests forever: at each interval those that the rules require, including those that are added
/// meanwhile.
pub async fn run(app: App) {
    let mut every = interval(TEST_EVERY);
    every.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        every.tick().await;
        let mut done: Vec<NodeId> = Vec::new();
        let mut in_flight = JoinSet::new();
        loop {
            for peer in app.diagnosis.tests().into_iter().filter(|peer| !done.contains(peer)).collect::<Vec<_>>() {
                done.push(peer);
                in_flight.spawn(test(app.clone(), peer));
            }
            if in_flight.join_next().await.is_none() {
                break;
            }
        }
    }
}

/// Stores this node's own counter on disk whenever it changes, forever.
pub async fn keep_counter(app: App, disk: Disk) {
    let mut changes = app.diagnosis.changes();
    let mut kept = None;
    loop {
        changes.borrow_and_update();
        let counter = app.diagnosis.own_counter();
        if kept != Some(counter) {
            match disk.keep_test_counter(counter).await {
                Ok(()) => kept = Some(counter),
                Err(error) => tracing::error!(%error, "the counter of the diagnosis could not be stored"),
            }
        }
        if changes.changed().await.is_err() {
            return;
        }
    }
}

async fn test(app: App, peer: NodeId) {
    let peers: &Peers = &app.peers;
    let (sent_ms, started) = (precise_now_ms(), Instant::now());
    let answered: Result<Pong, PeerError> = peers.get(peer, "/raft/ping", patience::for_test(app.heartbeat())).await;
    match answered {
        Ok(pong) if pong.node_id == peer => {
            app.diagnosis.passed(peer, &pong, Exchange { sent_ms, took: started.elapsed() });
            if let Some(clock) = pong.delivered {
                // Runs separately, so that it does not delay the tests.
                tokio::spawn(vcube::compare(app, peer, clock));
            }
        }
        _ => app.diagnosis.missed(peer),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_offset_is_what_is_left_of_the_difference_without_half_of_the_round_trip() {
        let exchange = Exchange { sent_ms: 1_000.0, took: Duration::from_millis(40) };
        assert!((exchange.offset_ms(1_070.0) - 50.0).abs() < 1e-9);
    }

    #[test]
    fn what_is_heard_has_its_source_and_its_age_and_own_tests_have_their_figures() {
        let diagnosis = Diagnosis::new(0, 0..4, 0);
        let pong = Pong {
            node_id: 1,
            now_ms: precise_now_ms(),
            counters: vec![0, 0, 3, 0],
            ages_ms: vec![Some(5), Some(0), Some(200), None],
            offsets_ms: vec![Some(-30.0), None, Some(100.0), None],
            delivered: None,
        };
        let exchange = Exchange { sent_ms: pong.now_ms - 31.0, took: Duration::from_millis(2) };
        diagnosis.passed(1, &pong, exchange);
        let all = diagnosis.all();
        assert_eq!((all[&1].state, all[&1].heard_from, all[&1].round_trip_ms), (PeerState::Correct, None, Some(2.0)));
        assert_eq!((all[&2].state, all[&2].counter, all[&2].heard_from), (PeerState::Faulty, 3, Some(1)));
        assert!(all[&2].age.unwrap() >= Duration::from_millis(200) && all[&2].round_trip_ms.is_none());
        let offset = |id: u64| all[&id].clock_offset_ms.map(f64::round);
        assert_eq!([1, 2, 3].map(offset), [Some(30.0), Some(130.0), None], "offsets add up along the path");
        assert_eq!(diagnosis.faulty(), [2].into());
        assert!(diagnosis.is_faulty(2) && !diagnosis.is_faulty(1) && !diagnosis.is_faulty(9));
    }
}
