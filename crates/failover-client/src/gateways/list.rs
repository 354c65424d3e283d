//! The state of each gateway, and the order in which a request tries them. Nothing here reads a clock.

use std::collections::BTreeMap;
use std::rc::Rc;

use failover::{Duration, NodeUrl, Timestamp};

/// The least time that a gateway may be silent before it is probed, and that its probe may take before the others are
/// probed too. Both waits together stay below the 400 ms after which the failover core suspects a silent node.
const MIN_SILENCE_LIMIT: Duration = Duration::from_millis(100);
/// On a slow network, each of those waits lasts this many round trips.
const SILENCE_LIMIT_ROUND_TRIPS: u32 = 2;
/// The upper limit for each of those waits, which keeps both within a second.
const MAX_SILENCE_LIMIT: Duration = Duration::from_millis(500);

/// How often a gateway that is down or full is probed while requests are sent.
const PROBE_INTERVAL_WHEN_DOWN: Duration = Duration::from_secs(1);
/// How often a gateway that carries none of those requests is probed.
const PROBE_INTERVAL_WHEN_IDLE: Duration = Duration::from_secs(30);

/// The id of the page's own origin, which is the last resort.
pub(super) const OWN_ORIGIN: usize = 0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GatewayState {
    /// It responds, or has not been tried yet.
    Up,
    /// Its probe is still waiting, whereas another gateway has responded. Requests go around it.
    Bypassed,
    /// It has said that it is full. A browser shows its refusal of a preflight like a dead node, so requests go around it.
    Busy,
    /// Its probe has failed.
    Down,
}

#[derive(Debug)]
struct Gateway {
    /// Empty for the page's own origin.
    origin: Rc<str>,
    state: GatewayState,
    last_response_at: Option<Timestamp>,
    /// When its last probe ended, or when it was added to the list.
    last_probe_at: Timestamp,
    /// The duration of its last probe that had a response.
    round_trip: Option<Duration>,
    /// Whether it adds a header to all its responses, as `vcube-web` does; `None` until one has shown that.
    marks_responses: Option<bool>,
    /// The status of the last response to a request, if a proxy may have sent that in its place.
    anonymous_status: Option<u16>,
    is_probing: bool,
}

impl Gateway {
    /// Returns whether the state is too old to rely on.
    fn is_due_for_probe(&self, now: Timestamp) -> bool {
        let updated_at = match self.last_response_at {
            Some(last_response_at) => last_response_at.max(self.last_probe_at),
            None => self.last_probe_at,
        };

        let interval = match self.state {
            GatewayState::Down | GatewayState::Busy => PROBE_INTERVAL_WHEN_DOWN,
            GatewayState::Up | GatewayState::Bypassed => PROBE_INTERVAL_WHEN_IDLE,
        };

        now.since(updated_at) >= interval
    }
}

/// The gateways. Each has an id that stays when the list changes, because requests in flight refer to it.
#[derive(Debug, Default)]
pub(super) struct GatewayList {
    /// The page's own origin, and every gateway that was ever listed, by id. Empty until one is listed.
    gateways: Vec<Gateway>,
    /// The ids of those that are listed now, in the order of the site.
    listed: Vec<usize>,
    /// For each node: the gateway through which it last left a health check unanswered, or which alone could not reach it.
    silent_through: BTreeMap<NodeUrl, usize>,
    /// The origins of those that list the nodes differently, so that a request may get to another node than it is meant for.
    dissenting: Vec<String>,
}

impl GatewayList {
    /// Replaces the list. A gateway that was listed before keeps its state.
    pub fn set(&mut self, origins: &[String], now: Timestamp) {
        // The page's own origin is added first, so that its id is `OWN_ORIGIN`.
        if !origins.is_empty() {
            self.find_or_add("", now);
        }

        self.listed = origins.iter().map(|origin| self.find_or_add(origin, now)).collect();
    }

    fn find_or_add(&mut self, origin: &str, now: Timestamp) -> usize {
        if let Some(id) = self.gateways.iter().position(|gateway| *gateway.origin == *origin) {
            return id;
        }

        self.gateways.push(Gateway {
            origin: origin.into(),
            state: GatewayState::Up,
            last_response_at: None,
            last_probe_at: now,
            round_trip: None,
            marks_responses: None,
            anonymous_status: None,
            is_probing: false,
        });
        self.gateways.len() - 1
    }

    pub fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }

    /// Returns whether the site lists this gateway now. The page's own origin is never listed.
    pub fn is_listed(&self, gateway: usize) -> bool {
        self.listed.contains(&gateway)
    }

    pub fn set_dissenting(&mut self, origins: &[String]) {
        self.dissenting = origins.to_vec();
    }

    pub fn dissents(&self, gateway: usize) -> bool {
        self.dissenting.iter().any(|origin| **origin == *self.gateways[gateway].origin)
    }

    pub fn find_listed(&self, origin: &str) -> Option<usize> {
        self.listed.iter().copied().find(|gateway| *self.gateways[*gateway].origin == *origin)
    }

    /// Returns every gateway in the order in which a request to the `node` at `position` tries them. Node N begins at
    /// gateway N modulo their number, so that one gateway that hangs delays no more than one node that hangs. A node that
    /// was silent through one gateway begins at the next, because a partition may lie between the two. Those that
    /// dissent follow the other listed ones.
    pub fn order_for(&self, node: Option<&NodeUrl>, position: usize) -> Vec<usize> {
        let silent_through = node.and_then(|node| self.silent_through.get(node));
        let place = self.listed.iter().position(|gateway| Some(gateway) == silent_through);
        let mut order = self.beginning_at(place.map_or(position, |place| place + 1));
        if order.iter().any(|gateway| self.dissents(*gateway)) {
            failover::sort::by_key(&mut order[..self.listed.len()], |gateway| self.dissents(*gateway));
        }
        order
    }

    /// Returns the listed gateways, and the page's own origin.
    pub fn all(&self) -> Vec<usize> {
        self.beginning_at(0)
    }

    fn beginning_at(&self, first: usize) -> Vec<usize> {
        let count = self.listed.len();
        (0..count).map(|step| self.listed[(first + step) % count]).chain([OWN_ORIGIN]).collect()
    }

    /// Records that a node has not answered a health check. That counts only if its gateway was not silent too.
    pub fn record_silence(&mut self, node: &NodeUrl, gateway: usize, sent_at: Timestamp) {
        if self.responded_after(gateway, sent_at) {
            self.avoid_for(node, gateway);
        }
    }

    /// Lets the requests to a node begin at the gateway after this one.
    pub fn avoid_for(&mut self, node: &NodeUrl, gateway: usize) {
        self.silent_through.insert(node.clone(), gateway);
    }

    /// Returns the first of `gateways` that is up.
    pub fn first_up(&self, gateways: &[usize]) -> Option<usize> {
        gateways.iter().copied().find(|gateway| self.is_up(*gateway))
    }

    pub fn is_up(&self, gateway: usize) -> bool {
        self.state(gateway) == GatewayState::Up
    }

    pub fn is_any_up(&self) -> bool {
        self.first_up(&self.all()).is_some()
    }

    pub fn is_any_busy(&self) -> bool {
        self.all().into_iter().any(|gateway| self.state(gateway) == GatewayState::Busy)
    }

    pub fn origin(&self, gateway: usize) -> Rc<str> {
        Rc::clone(&self.gateways[gateway].origin)
    }

    pub fn state(&self, gateway: usize) -> GatewayState {
        self.gateways[gateway].state
    }

    pub fn is_probing(&self, gateway: usize) -> bool {
        self.gateways[gateway].is_probing
    }

    /// Returns how long a gateway may be silent before it is suspected. The fastest gateway shows what the network needs.
    pub fn silence_limit(&self) -> Duration {
        let round_trip = self.gateways.iter().filter_map(|gateway| gateway.round_trip).min().unwrap_or_default();
        (round_trip * SILENCE_LIMIT_ROUND_TRIPS).clamp(MIN_SILENCE_LIMIT, MAX_SILENCE_LIMIT)
    }

    pub fn responded_after(&self, gateway: usize, at: Timestamp) -> bool {
        self.gateways[gateway].last_response_at.is_some_and(|last_response_at| last_response_at > at)
    }

    /// Returns whether any other gateway has responded after `at`.
    pub fn another_responded_after(&self, gateway: usize, at: Timestamp) -> bool {
        (0..self.gateways.len()).any(|other| other != gateway && self.responded_after(other, at))
    }

    /// Returns the gateways whose state is too old to rely on.
    pub fn due_for_probe(&self, now: Timestamp) -> Vec<usize> {
        let mut due = self.listed.clone();
        // The page's own origin matters only while no gateway is up.
        if !self.is_empty() && self.first_up(&self.listed).is_none() {
            due.push(OWN_ORIGIN);
        }

        due.retain(|gateway| self.gateways[*gateway].is_due_for_probe(now));
        due
    }

    /// Returns the listed gateways that are down.
    pub fn down(&self) -> impl Iterator<Item = usize> {
        self.listed.iter().copied().filter(|gateway| self.state(*gateway) == GatewayState::Down)
    }

    /// Returns whether the gateway is down and its last probe is the one that ended at `ended_at`.
    pub fn is_down_since_probe_at(&self, gateway: usize, ended_at: Timestamp) -> bool {
        self.state(gateway) == GatewayState::Down && self.gateways[gateway].last_probe_at == ended_at
    }

    /// Records a response of the gateway to a request, and the state that it shows.
    pub fn record_response(&mut self, gateway: usize, state: GatewayState, now: Timestamp) {
        let gateway = &mut self.gateways[gateway];
        gateway.state = state;
        gateway.last_response_at = Some(now);
        gateway.anonymous_status = None;
    }

    pub fn record_marking(&mut self, gateway: usize, marks_responses: bool) {
        self.gateways[gateway].marks_responses = Some(marks_responses);
    }

    /// A gateway that has not been heard yet is taken to be like the others.
    pub fn marks_responses(&self, gateway: usize) -> bool {
        let any_does = || self.gateways.iter().any(|other| other.marks_responses == Some(true));
        self.gateways[gateway].marks_responses.unwrap_or_else(any_does)
    }

    /// Records a response that may not be the gateway's. One that has not been heard yet may be a plain web server after all.
    pub fn record_anonymous(&mut self, gateway: usize, status: u16) {
        let gateway = &mut self.gateways[gateway];
        gateway.anonymous_status = gateway.marks_responses.and(Some(status));
    }

    /// Returns whether a probe has had the same status as such a response, so that one proxy responds to everything.
    pub fn repeats_anonymous(&self, gateway: usize, status: u16) -> bool {
        self.gateways[gateway].anonymous_status == Some(status)
    }

    pub fn begin_probe(&mut self, gateway: usize) {
        self.gateways[gateway].is_probing = true;
    }

    /// Lets requests go around the gateway, unless it has responded since its probe started.
    pub fn bypass(&mut self, gateway: usize, probe_started_at: Timestamp) {
        if self.is_up(gateway) && !self.responded_after(gateway, probe_started_at) {
            self.gateways[gateway].state = GatewayState::Bypassed;
        }
    }

    pub fn end_probe(&mut self, gateway: usize, started_at: Timestamp, state: GatewayState, now: Timestamp) {
        let gateway = &mut self.gateways[gateway];
        gateway.is_probing = false;
        gateway.last_probe_at = now;
        gateway.state = state;

        if state != GatewayState::Down {
            gateway.last_response_at = Some(now);
            gateway.round_trip = Some(now.since(started_at));
        }
    }
}
