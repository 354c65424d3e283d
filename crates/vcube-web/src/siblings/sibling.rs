//! What a gateway knows about another one, from asking it as a page would.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::http::{HeaderMap, Response, StatusCode};
use failover::{FailureReason, Timestamp};
use monitor::Account;
use serde::{Deserialize as _, Serialize};
use serde_json::Value;

use super::REPORT_PATH;
use super::bookings::Latest;
use super::clocks::{Clocks, Heard};
use super::copies::Copies;
use super::lineup::{Agreement, Lineup};
use crate::check::{self, Fault};
use crate::configuration::NodeAddress;
use crate::failure::BUSY;
use crate::node::Node;
use crate::upstream::Upstream;
use crate::{clock, locked};

#[derive(Clone)]
pub struct Sibling {
    pub origin: String,
    pub upstream: Arc<Upstream>,
    known: Arc<Mutex<Known>>,
    copies: Arc<Mutex<Copies>>,
    /// Locked during a check.
    checking: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct Known {
    finding: Finding,
    /// When the first of the checks began that have failed in a row.
    failing_since: Option<Timestamp>,
    /// It has given a report, so it is no other kind of server.
    has_reported: bool,
    /// Why the last one has failed.
    reason: String,
    /// Since when it has been of no use, through its own fault.
    out_since: Option<Timestamp>,
    /// What it has last said about bookings, and when it was asked.
    bookings: (Latest, Timestamp),
    clocks: Option<Heard>,
    /// Its keys, each with the address at which this gateway reaches that machine. They outlast its loss, as its pages do.
    keys: Vec<(String, NodeAddress)>,
    /// Its keys of the machines that both gateways listed at the last check, each with this gateway's address. They are known
    /// even if the lists differ as a whole.
    common_keys: Vec<(String, NodeAddress)>,
    /// See [`Lineup::reached`], as of the last check.
    reached: BTreeMap<String, bool>,
}

/// What the checks of a gateway have shown.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Finding {
    pub state: State,
    /// How its list compares for pages of this version, which name a machine by its key.
    pub nodes: Agreement,
    /// How it compares for those of earlier versions, which know only positions.
    pub positions: Agreement,
    /// Of one with other nodes: see [`Lineup::has_same_keys`].
    pub has_same_keys: bool,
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
            Some(sibling) => {
                // Another kind of server may have taken its place for good.
                locked(&sibling.known).has_reported = false;
                Self { upstream, ..sibling.clone() }
            }
            None => Self { origin, upstream, known: Arc::default(), copies: Arc::default(), checking: Arc::default() },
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

    /// Returns what it has said about bookings, with positions among these `nodes`.
    pub fn account(&self, nodes: &[Node]) -> Account {
        let known = locked(&self.known);
        let (latest, asked) = &known.bookings;
        latest.account(|key| nodes.iter().position(|node| known.means(key, node)), *asked)
    }

    /// Forgets what it has said about the bookings at each node, until it is asked again.
    pub fn outdate_account(&self) {
        let latest = &mut locked(&self.known).bookings.0;
        *latest = latest.outdated();
    }

    pub(super) fn clocks(&self) -> Option<Heard> {
        locked(&self.known).clocks
    }

    /// Returns this gateway's address of the machine that the other one calls `key`, if both list it.
    pub fn address_of(&self, key: &str) -> Option<NodeAddress> {
        locked(&self.known).address_of(key).cloned()
    }

    /// Returns whether it reached this node when it was last checked, possibly under another key.
    pub fn reaches(&self, node: &Node) -> bool {
        let known = locked(&self.known);
        known.reached.iter().any(|(key, is_reached)| *is_reached && known.means(key, node))
    }

    /// Returns whether it found this node down when it was last checked. One that reaches no node may have lost its own network.
    pub fn misses(&self, node: &Node) -> bool {
        let known = locked(&self.known);
        let reaches_any = known.reached.values().any(|is_reached| *is_reached);
        reaches_any && known.reached.iter().any(|(key, is_reached)| !is_reached && known.means(key, node))
    }

    pub fn is_being_checked(&self) -> bool {
        self.checking.try_lock().is_err()
    }

    /// Returns whether a check may yet show that its keys are valid here.
    pub fn awaits_comparison(&self) -> bool {
        let Finding { state, nodes, .. } = self.finding();
        state != State::Lost && nodes == Agreement::Unknown
    }

    /// Checks the gateway, compares its nodes with the `own` ones, which have these `addresses`, and logs what has changed.
    pub async fn check(self, own: Arc<Lineup>, addresses: Arc<[NodeAddress]>) {
        let _checking = self.checking.lock().await;
        let began = clock::now();
        // The query gets past most caches.
        let path = format!("{REPORT_PATH}?at={}", clock::now_ms());
        let Some(answer) = check::ask(&self.upstream, &path, HeaderMap::new(), check::CHECK_TIMEOUT).await else {
            return;
        };
        if answer.as_ref().is_ok_and(|answer| locked(&self.copies).recognise(answer, &self.origin)) {
            self.outdate_account();
            locked(&self.known).reached.clear();
            return;
        }

        let before = self.finding();
        let body = answer.as_ref().map_or(&Value::Null, Response::body);
        let bookings = Latest::deserialize(&body["bookings"]).ok();
        let clocks = Clocks::deserialize(&body["clocks"]).ok().and_then(|clocks| clocks.heard(began));
        let lineup = Lineup::deserialize(&body["own"]);
        locked(&self.known).has_reported |= lineup.is_ok();
        let has_reported = locked(&self.known).has_reported;
        let common = lineup.as_ref().map(|other| own.common_machines(other)).unwrap_or_default();
        let (reached, keys) = lineup.map(|lineup| (lineup.reached(), lineup.keys)).unwrap_or_default();
        let result = answer.and_then(|answer| Finding::read(&answer, &own, before, has_reported));
        let reason = result.as_ref().err().map(|fault| fault.detail.clone());

        locked(&self.known).record(result.ok(), bookings, began);
        locked(&self.known).take_keys(keys, &addresses, &common);
        locked(&self.known).reached = reached;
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
    fn address_of(&self, key: &str) -> Option<&NodeAddress> {
        self.keys.iter().chain(&self.common_keys).find(|(known, _)| known == key).map(|(_, address)| address)
    }

    /// Returns whether the other gateway means this node by a key.
    fn means(&self, key: &str, node: &Node) -> bool {
        (self.finding.nodes == Agreement::Same && key == node.key)
            || self.address_of(key) == Some(&node.upstream.address)
    }

    /// Records a check. A gateway that was up is lost after two failures in a row.
    fn record(&mut self, finding: Option<Finding>, bookings: Option<Latest>, began: Timestamp) {
        let Some(finding) = finding else {
            if self.failing_since.is_some() || self.finding.state == State::Unknown {
                self.finding = Finding { state: State::Lost, ..Finding::default() };
                self.out_since.get_or_insert(self.failing_since.unwrap_or(began));
            }
            self.failing_since.get_or_insert(began);
            self.bookings.0 = self.bookings.0.outdated();
            return;
        };

        let is_of_cluster = finding.nodes != Agreement::OtherNodes || finding.has_same_keys;
        let bookings = bookings.filter(|_| is_of_cluster).unwrap_or_default();
        *self = Self {
            finding,
            out_since: (finding.state != State::Up).then(|| self.out_since.unwrap_or(began)),
            bookings: (bookings, began),
            has_reported: self.has_reported,
            clocks: self.clocks,
            keys: std::mem::take(&mut self.keys),
            common_keys: std::mem::take(&mut self.common_keys),
            ..Self::default()
        };
    }

    /// Takes the `keys` that the last check has brought, as far as they are those of the nodes at these `addresses`: all if the lists
    /// are the same, and else those of the `common` machines.
    fn take_keys(&mut self, keys: Vec<String>, addresses: &[NodeAddress], common: &[(usize, usize)]) {
        if !keys.is_empty() {
            let pair = |&(here, there): &(usize, usize)| keys.get(there).cloned().zip(addresses.get(here).cloned());
            self.common_keys = common.iter().filter_map(pair).collect();
        }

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
    fn read(answer: &Response<Value>, own: &Lineup, before: Self, has_reported: bool) -> Result<Self, Fault> {
        let (status, body) = (answer.status(), answer.body());
        if status == StatusCode::SERVICE_UNAVAILABLE && body["error"] == BUSY {
            // It is alive, and has no room to say more.
            return Ok(if before.state == State::NoNode { before } else { Self { state: State::Up, ..before } });
        }
        // Some proxies respond with 404 for a server that is gone, and some with a page of their own.
        let is_gone = has_reported && !body["gateways"].is_array() && status != StatusCode::TOO_MANY_REQUESTS;
        if is_gone && status.is_success() {
            return Err(Fault::new(FailureReason::Malformed, format!("something else answers {REPORT_PATH}")));
        }
        if status.is_server_error() || is_gone {
            return Err(Fault::of_status(REPORT_PATH, status));
        }
        // Another kind of server, or an earlier version, says nothing about its nodes.
        let Ok(other) = Lineup::deserialize(&body["own"]) else {
            return Ok(Self { state: State::Up, ..Self::default() });
        };
        let state = if other.reaches_node == Some(false) { State::NoNode } else { State::Up };
        let nodes = own.compare_machines(&other);
        let has_same_keys = nodes == Agreement::OtherNodes && own.has_same_keys(&other);
        Ok(Self { state, nodes, positions: own.compare(&other), has_same_keys })
    }
}
