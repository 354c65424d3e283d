//! Runs the monitor on what the gateway has found out. `/health`, the log, the metrics and the record follow from its status.

mod words;

use std::time::Duration;

use failover::Timestamp;
use monitor::{Ledger, Listed, Monitor, Observation, Status};

use crate::attempts::{Attempts, Latest};
use crate::configuration::NodeAddress;
use crate::node::{Health, Node};
use crate::record::{Machine, Record, Review};
use crate::siblings::{Clocks, Sibling};
use crate::{clock, locked, maintenance};
use words::Log;

/// How often the status is brought up to date.
pub const REVIEW_EVERY: Duration = Duration::from_millis(250);
/// After a longer time between two reviews, the process was stopped.
const LONGEST_STEP: Duration = Duration::from_secs(4);

pub struct Observer {
    run: Run,
    log: Log,
    /// When a booking last succeeded through this gateway.
    booked_at: Option<Timestamp>,
    attempts: Attempts,
    /// Only the program has one, because it checks the nodes regularly.
    pub record: Option<Record>,
}

/// A time in which the same nodes are watched without a break.
struct Run {
    /// The key and the address of each node.
    nodes: Vec<(String, NodeAddress)>,
    monitor: Monitor,
    ledger: Ledger,
    reviewed: Timestamp,
}

impl Run {
    fn new(nodes: &[Node]) -> Self {
        Self {
            nodes: nodes.iter().map(|node| (node.key.clone(), node.upstream.address.clone())).collect(),
            monitor: Monitor::new(nodes.len(), clock::now()),
            ledger: Ledger::default(),
            reviewed: clock::now(),
        }
    }

    fn goes_on(&self, nodes: &[Node], now: Timestamp) -> bool {
        let listed = nodes.iter().map(|node| (&node.key, &node.upstream.address));
        now.since(self.reviewed) <= LONGEST_STEP && listed.eq(self.nodes.iter().map(|(key, at)| (key, at)))
    }
}

impl Observer {
    pub fn new(record: Option<Record>) -> Self {
        Self { run: Run::new(&[]), log: Log::default(), booked_at: None, attempts: Attempts::default(), record }
    }

    pub fn status(&self) -> &Status {
        self.run.monitor.status()
    }

    /// Returns the attempts since the start of the program.
    pub fn attempts(&self) -> Attempts {
        self.attempts
    }

    /// Returns `None` unless the record is published.
    pub fn latest_bookings(&self) -> Option<Latest> {
        let succeeded_ms_ago = self.booked_at.map(|at| clock::now().since(at).as_millis() as u64);
        self.record.is_some().then(|| Latest { succeeded_ms_ago, failed_in_a_row: self.run.ledger.failed_in_a_row() })
    }

    /// Returns `None` without a record.
    pub fn clocks(&self) -> Option<Clocks> {
        Some(Clocks::own(self.record.as_ref()?.ms(clock::now())))
    }

    /// Returns a line about each node, which anybody may read.
    pub fn conditions(&self, nodes: &[Node]) -> String {
        words::conditions(self.status(), nodes)
    }

    /// Makes a review unless the last one still holds, so that a flood of probes costs little.
    pub fn review_if_due(&mut self, nodes: &[Node], siblings: &[Sibling]) {
        let now = clock::now();
        let is_recent = now.since(self.run.reviewed) < REVIEW_EVERY;
        if !(is_recent && self.status().is_checked() && self.run.goes_on(nodes, now)) {
            self.review(nodes, siblings);
        }
    }

    fn review(&mut self, nodes: &[Node], siblings: &[Sibling]) {
        let now = clock::now();
        let others = Clocks::of_others(siblings, now);
        let has_jumped =
            self.record.as_mut().is_some_and(|record| record.follow_clocks(clock::now_ms(), others.as_deref(), now));
        if has_jumped || !self.run.goes_on(nodes, now) {
            self.run = Run::new(nodes);
            if let Some(record) = &mut self.record {
                if record.were_bookings_failing(now) {
                    self.run.ledger = Ledger::resumed(now);
                }
                record.begin_run(nodes.iter().enumerate().map(machine).collect(), now);
            }
        }
        self.run.reviewed = now;

        let attempts = self.count_attempts(nodes, now);
        let booked_at = siblings.iter().map(Sibling::booked_at).fold(self.booked_at, Option::max);
        if let Some(at) = booked_at {
            self.run.ledger.hear_of_success(at);
        }

        let everywhere = siblings.iter().map(Sibling::failed_in_a_row).fold(0, u32::saturating_add);
        let mut observations = observe(nodes);
        observations.push(Observation::Bookings(self.run.ledger.review(everywhere, now)));
        self.run.monitor.handle(observations, now);

        let status = self.run.monitor.status();
        self.log.follow(status, nodes);
        if let Some(record) = &mut self.record {
            let lost =
                siblings.iter().filter_map(|sibling| Some((sibling.origin.clone(), sibling.review_outage(siblings)?)));
            record.follow(&Review { status, attempts, booked_at, lost_gateways: lost.collect(), now });
        }
    }

    /// Returns the attempts since the last review.
    fn count_attempts(&mut self, nodes: &[Node], now: Timestamp) -> Attempts {
        let mut all = Attempts::default();
        let mut attempts = Vec::new();
        for (index, node) in nodes.iter().enumerate() {
            let tally = std::mem::take(&mut *locked(&node.attempts));
            all += tally.counts;
            attempts.extend(tally.attempts.into_iter().map(|attempt| (index, attempt)));
        }
        self.run.ledger.count(&attempts, self.run.monitor.status(), now);

        if all.succeeded > 0 {
            self.booked_at = Some(now);
        }
        self.attempts += all;
        all
    }
}

/// Returns the key of a node, and by what the record knows its machine.
fn machine((index, node): (usize, &Node)) -> (String, Machine) {
    let name = Some(node.label.clone()).filter(|label| *label != index.to_string());
    (node.key.clone(), Machine { name, address: node.upstream.address.to_string() })
}

fn observe(nodes: &[Node]) -> Vec<Observation> {
    let healths: Vec<Health> = nodes.iter().map(Node::health).collect();
    let clusters: Vec<_> = healths.iter().map(|health| health.last_report.cluster_id.as_deref()).collect();
    let is_foreign = monitor::of_other_cluster(&clusters);
    let ids = (0..nodes.len()).map(|node| healths[node].last_report.id.as_deref().filter(|_| !is_foreign[node]));
    let listed: Vec<_> = ids.map(|id| Listed { id, address: None, is_nameless: id.is_none() }).collect();

    let mut observations = Vec::new();
    for (index, is_in_maintenance) in maintenance::of(nodes, &healths).into_iter().enumerate() {
        let (node, health) = (&nodes[index], &healths[index]);
        node.note_maintenance(is_in_maintenance);
        observations.extend(locked(&node.view).take().map(|view| view.observation(index, &listed)));
        observations.push(Observation::Node(index, health.facts.among_others(is_in_maintenance, is_foreign[index])));
    }
    observations
}
