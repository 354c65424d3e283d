//! What a gateway knows about another one, from asking it as a page would.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::http::{HeaderMap, Response, StatusCode};
use failover::Timestamp;
use serde::{Deserialize as _, Serialize};
use serde_json::Value;

use super::REPORT_PATH;
use super::clocks::{Clocks, Heard};
use super::lineup::{Agreement, Lineup};
use crate::attempts::Latest;
use crate::check::{self, Fault};
use crate::configuration::NodeAddress;
use crate::failure::BUSY;
use crate::upstream::Upstream;
use crate::{clock, locked};

#[derive(Clone)]
pub struct Sibling {
    pub origin: String,
    pub upstream: Arc<Upstream>,
    known: Arc<Mutex<Known>>,
    /// Locked during a check.
    checking: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct Known {
    finding: Finding,
    /// When the first of the checks began that have failed in a row.
    failing_since: Option<Timestamp>,
    /// Why the last one has failed.
    reason: String,
    /// Since when it has been of no use, through its own fault.
    out_since: Option<Timestamp>,
    booked_at: Option<Timestamp>,
    failed_in_a_row: u32,
    clocks: Option<Heard>,
    /// Its keys, each with the address at which this gateway reaches that machine. They outlast its loss, as its pages do.
    keys: Vec<(String, NodeAddress)>,
}

/// What the checks of a gateway have shown.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Finding {
    pub state: State,
    /// How its list compares for pages of this version, which name a machine by its key.
    pub nodes: Agreement,
    /// How it compares for those of earlier versions, which know only positions.
    pub positions: Agreement,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    Up,
    /// It answers, and says that none of its nodes does.
    NoNode,
    Lost,
    /// It has not been checked.
    #[default]
    Unknown,
}

impl Sibling {
    /// Creates a sibling. If one of `known` has this origin, its state is continued.
    pub fn new(origin: String, upstream: Arc<Upstream>, known: &[Self]) -> Self {
        match known.iter().find(|sibling| sibling.origin == origin) {
            Some(sibling) => Self { upstream, ..sibling.clone() },
            None => Self { origin, upstream, known: Arc::default(), checking: Arc::default() },
        }
    }

    pub fn finding(&self) -> Finding {
        locked(&self.known).finding
    }

    /// Returns since when it is lost or reaches no node, or forgets that time if that is so of `all`.
    pub fn review_outage(&self, all: &[Self]) -> Option<Timestamp> {
        let any_is = |state| all.iter().any(|other| other.finding().state == state);
        // A gateway that reaches none, not even itself, may merely be unable to use their public addresses.
        let is_its_fault = any_is(State::Up) || (self.finding().state == State::Lost && any_is(State::NoNode));
        let mut known = locked(&self.known);
        // After an outage of all nodes, one gateway is the last to reach them again.
        known.out_since.take_if(|_| !is_its_fault);
        known.out_since
    }

    /// Returns when a booking last succeeded there.
    pub fn booked_at(&self) -> Option<Timestamp> {
        locked(&self.known).booked_at
    }

    pub(super) fn clocks(&self) -> Option<Heard> {
        locked(&self.known).clocks
    }

    pub fn failed_in_a_row(&self) -> u32 {
        locked(&self.known).failed_in_a_row
    }

    /// Returns this gateway's address of the machine that the other one calls `key`, if both have the same nodes.
    pub fn address_of(&self, key: &str) -> Option<NodeAddress> {
        locked(&self.known).keys.iter().find(|(known, _)| known == key).map(|(_, address)| address.clone())
    }

    /// Checks the gateway unless that is being done, compares its nodes with the `own` ones, which have these `addresses`, and
    /// logs what has changed.
    pub async fn check(self, own: Arc<Lineup>, addresses: Arc<[NodeAddress]>) {
        let Ok(_checking) = self.checking.try_lock() else { return };
        let began = clock::now();
        let Some(answer) = check::ask(&self.upstream, REPORT_PATH, HeaderMap::new(), check::CHECK_TIMEOUT).await else {
            return;
        };

        let before = self.finding();
        let body = answer.as_ref().map_or(&Value::Null, Response::body);
        let bookings = Latest::deserialize(&body["bookings"]).ok();
        let clocks = Clocks::deserialize(&body["clocks"]).ok().and_then(|clocks| clocks.heard(began));
        let keys = Vec::<String>::deserialize(&body["own"]["keys"]).unwrap_or_default();
        let result = answer.and_then(|answer| Finding::read(&answer, &own, before));
        let reason = result.as_ref().err().map(|fault| fault.detail.clone());

        locked(&self.known).record(result.ok(), bookings, began);
        locked(&self.known).take_keys(keys, &addresses);
        if clocks.is_some() {
            locked(&self.known).clocks = clocks;
        }
        self.log(before, self.finding(), &reason.unwrap_or_default());
    }

    fn log(&self, before: Finding, now: Finding, reason: &str) {
        const ADVICE: &str = "Give all gateways the same --node options, and the same secret if any.";
        let origin = &self.origin;
        let earlier_reason = std::mem::replace(&mut locked(&self.known).reason, reason.to_owned());
        match now.state {
            state if state == before.state && (state != State::Lost || reason == earlier_reason) => {}
            State::Up => tracing::info!("The gateway {origin} answers."),
            State::NoNode => tracing::warn!("The gateway {origin} reaches no node."),
            State::Lost => tracing::warn!("The gateway {origin} is lost: {reason}."),
            State::Unknown => {}
        }
        match now.nodes {
            nodes if nodes == before.nodes => {}
            Agreement::OtherOrder => tracing::error!("The gateway {origin} lists the nodes in another order. {ADVICE}"),
            Agreement::OtherNodes => tracing::error!("The gateway {origin} lists other nodes. {ADVICE}"),
            Agreement::Same => tracing::info!("The gateway {origin} lists the same nodes."),
            Agreement::Unknown => {}
        }
    }
}

impl Known {
    /// Records a check. A gateway that was up is lost after two failures in a row.
    fn record(&mut self, finding: Option<Finding>, bookings: Option<Latest>, began: Timestamp) {
        let Some(finding) = finding else {
            if self.failing_since.is_some() || self.finding.state == State::Unknown {
                self.finding = Finding { state: State::Lost, ..Finding::default() };
                self.out_since.get_or_insert(self.failing_since.unwrap_or(began));
            }
            self.failing_since.get_or_insert(began);
            self.failed_in_a_row = 0;
            return;
        };

        let Latest { succeeded_ms_ago, failed_in_a_row } =
            bookings.filter(|_| finding.nodes != Agreement::OtherNodes).unwrap_or_default();
        let booked_at = succeeded_ms_ago.map(|ms| began.saturating_sub(Duration::from_millis(ms)));
        let out_since = (finding.state != State::Up).then(|| self.out_since.unwrap_or(began));
        let keys = std::mem::take(&mut self.keys);
        let reason = String::new();
        let clocks = self.clocks;
        *self = Self { finding, failing_since: None, reason, out_since, booked_at, failed_in_a_row, clocks, keys };
    }

    /// Takes the `keys` that the last check has brought, if it has shown that they are those of the nodes at these `addresses`.
    fn take_keys(&mut self, keys: Vec<String>, addresses: &[NodeAddress]) {
        match self.finding.positions {
            Agreement::Same if !keys.is_empty() => {
                self.keys = keys.into_iter().zip(addresses.iter().cloned()).collect();
            }
            Agreement::OtherOrder | Agreement::OtherNodes => self.keys.clear(),
            Agreement::Same | Agreement::Unknown => {}
        }
    }
}

impl Finding {
    fn read(answer: &Response<Value>, own: &Lineup, before: Self) -> Result<Self, Fault> {
        let (status, body) = (answer.status(), answer.body());
        if status == StatusCode::SERVICE_UNAVAILABLE && body["error"] == BUSY {
            // It is alive, and has no room to say more.
            return Ok(if before.state == State::NoNode { before } else { Self { state: State::Up, ..before } });
        }
        if status.is_server_error() {
            return Err(Fault::of_status(REPORT_PATH, status));
        }
        // Another kind of server, or an earlier version, says nothing about its nodes.
        let Ok(other) = Lineup::deserialize(&body["own"]) else {
            return Ok(Self { state: State::Up, ..Self::default() });
        };
        let state = if other.reaches_node == Some(false) { State::NoNode } else { State::Up };
        Ok(Self { state, nodes: own.compare_machines(&other), positions: own.compare(&other) })
    }
}
