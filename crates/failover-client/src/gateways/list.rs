//! What is known about each gateway, and which one a request takes. The time is passed in.

use std::rc::Rc;

use failover::{Duration, Timestamp};

/// The least time that a gateway may be silent before it is checked, and that its check may take before the others are
/// checked too. Both waits together stay below the 400 ms after which the failover core suspects a silent node.
const MIN_PATIENCE: Duration = Duration::from_millis(100);
/// On a slow network, those waits are this multiple of the round trip, up to a limit that keeps both within a second.
const PATIENCE_FACTOR: u32 = 2;
const MAX_PATIENCE: Duration = Duration::from_millis(500);
/// While requests are sent, a gateway that is down or full is checked this often, and one that carries none of them that often.
const RECHECK_DOWN: Duration = Duration::from_secs(1);
const RECHECK_IDLE: Duration = Duration::from_secs(30);

/// The state of a gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// It responds, or has not been tried yet.
    Up,
    /// Its check is still waiting, whereas another gateway has responded. Requests go around it.
    Bypassed,
    /// It has said that it is full. A browser shows its refusal of a preflight like a dead node, so requests go around it.
    Busy,
    /// Its check has failed.
    Down,
}

#[derive(Debug)]
struct Gateway {
    /// Empty for the page's own origin.
    origin: Rc<str>,
    state: State,
    heard: Option<Timestamp>,
    /// When its last check ended, or when the list was made.
    checked: Timestamp,
    check_took: Option<Duration>,
    is_checking: bool,
}

/// The page's own origin, which is the last resort.
const OWN: usize = 0;

/// The gateways. Each has a number that stays when the list changes, because requests in flight refer to it.
#[derive(Debug, Default)]
pub(super) struct GatewayList {
    /// The page's own origin, and every gateway that was ever listed. Empty until one is.
    gateways: Vec<Gateway>,
    /// The numbers of those that are listed now, in the order of the site.
    listed: Vec<usize>,
}

impl GatewayList {
    /// Replaces the list. A gateway that was listed before keeps its state.
    pub fn set(&mut self, origins: &[String], now: Timestamp) {
        if !origins.is_empty() {
            self.number_of("", now);
        }
        self.listed = origins.iter().map(|origin| self.number_of(origin, now)).collect();
    }

    fn number_of(&mut self, origin: &str, now: Timestamp) -> usize {
        if let Some(known) = self.gateways.iter().position(|gateway| *gateway.origin == *origin) {
            return known;
        }

        self.gateways.push(Gateway {
            origin: origin.into(),
            state: State::Up,
            heard: None,
            checked: now,
            check_took: None,
            is_checking: false,
        });
        self.gateways.len() - 1
    }

    pub fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }

    /// Returns whether the site lists this gateway now. The page's own origin is none of those.
    pub fn is_listed(&self, gateway: usize) -> bool {
        self.listed.contains(&gateway)
    }

    /// Returns every gateway in the order in which a request to the node at `position` tries them. Node N begins at gateway N
    /// modulo their number, so that one gateway that hangs delays no more than one node that hangs.
    pub fn order_for(&self, position: usize) -> Vec<usize> {
        let count = self.listed.len();
        (0..count).map(|step| self.listed[(position + step) % count]).chain([OWN]).collect()
    }

    /// Returns the first of `gateways` that is up.
    pub fn first_up(&self, gateways: &[usize]) -> Option<usize> {
        gateways.iter().copied().find(|gateway| self.state(*gateway) == State::Up)
    }

    /// Returns whether any gateway is up.
    pub fn has_route(&self) -> bool {
        self.first_up(&self.order_for(0)).is_some()
    }

    pub fn origin(&self, gateway: usize) -> Rc<str> {
        Rc::clone(&self.gateways[gateway].origin)
    }

    pub fn state(&self, gateway: usize) -> State {
        self.gateways[gateway].state
    }

    pub fn is_checking(&self, gateway: usize) -> bool {
        self.gateways[gateway].is_checking
    }

    /// Returns how long a gateway may be silent before that means something. The fastest one shows what the network needs.
    pub fn patience(&self) -> Duration {
        let round_trip = self.gateways.iter().filter_map(|gateway| gateway.check_took).min().unwrap_or_default();
        (round_trip * PATIENCE_FACTOR).clamp(MIN_PATIENCE, MAX_PATIENCE)
    }

    pub fn was_heard_after(&self, gateway: usize, at: Timestamp) -> bool {
        self.gateways[gateway].heard.is_some_and(|heard| heard > at)
    }

    /// Returns whether any other gateway has responded after `at`.
    pub fn another_was_heard_after(&self, gateway: usize, at: Timestamp) -> bool {
        (0..self.gateways.len()).any(|other| other != gateway && self.was_heard_after(other, at))
    }

    /// Returns the gateways whose state is too old to rely on.
    pub fn due(&self, now: Timestamp) -> Vec<usize> {
        let is_due = |index: &usize| {
            let gateway = &self.gateways[*index];
            let age = now.since(gateway.heard.map_or(gateway.checked, |heard| heard.max(gateway.checked)));
            age >= if matches!(gateway.state, State::Down | State::Busy) { RECHECK_DOWN } else { RECHECK_IDLE }
        };
        // The page's own origin matters only while no gateway is up.
        let own = (!self.is_empty() && self.first_up(&self.listed).is_none()).then_some(OWN);
        self.listed.iter().copied().chain(own).filter(is_due).collect()
    }

    /// Returns the listed gateways that are down.
    pub fn down(&self) -> impl Iterator<Item = usize> {
        self.listed.iter().copied().filter(|gateway| self.state(*gateway) == State::Down)
    }

    /// Returns whether the gateway is down and its last check is the one that ended at `ended`.
    pub fn is_down_since_check_at(&self, gateway: usize, ended: Timestamp) -> bool {
        self.state(gateway) == State::Down && self.gateways[gateway].checked == ended
    }

    /// Records a response of the gateway, whatever its status.
    pub fn heard(&mut self, gateway: usize, now: Timestamp) {
        let gateway = &mut self.gateways[gateway];
        (gateway.state, gateway.heard) = (State::Up, Some(now));
    }

    /// Records that the gateway has refused a request because it is full.
    pub fn found_busy(&mut self, gateway: usize, now: Timestamp) {
        let gateway = &mut self.gateways[gateway];
        (gateway.state, gateway.heard) = (State::Busy, Some(now));
    }

    /// Records that a check begins. Returns `false` if one is in flight already.
    pub fn begin_check(&mut self, gateway: usize) -> bool {
        !std::mem::replace(&mut self.gateways[gateway].is_checking, true)
    }

    /// Records that the check which `began` is overtaken by another gateway.
    pub fn bypass(&mut self, gateway: usize, began: Timestamp) {
        if self.state(gateway) == State::Up && !self.was_heard_after(gateway, began) {
            self.gateways[gateway].state = State::Bypassed;
        }
    }

    /// Records the end of the check which `began`.
    pub fn end_check(&mut self, gateway: usize, began: Timestamp, state: State, now: Timestamp) {
        let gateway = &mut self.gateways[gateway];
        (gateway.is_checking, gateway.checked, gateway.state) = (false, now, state);
        if state != State::Down {
            (gateway.heard, gateway.check_took) = (Some(now), Some(now.since(began)));
        }
    }
}
