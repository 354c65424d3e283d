//! One run of the observer, and what it takes over from the one before.

use std::time::Duration;

use failover::Timestamp;
use monitor::{Ledger, Monitor, Observation};
use status_record::{Kind, LastRun};

use super::Pauses;
use crate::configuration::NodeAddress;
use crate::node::{Health, Node, reaches_any};
use crate::record::Record;
use crate::siblings::{self, Sibling};
use crate::{clock, locked, maintenance};

/// After a longer time between two reviews, the process has not watched the nodes.
pub const LONGEST_STEP: Duration = Duration::from_secs(4);

/// A time in which the same nodes are watched without a break.
pub struct Run {
    /// The key and the address of each node.
    pub nodes: Vec<(String, NodeAddress)>,
    /// The id that each has last told, unless it belongs to another cluster.
    pub ids: Vec<Option<String>>,
    pub reaches_node: Option<bool>,
    /// Since when this machine has had no socket for the check of some node.
    pub unchecked_since: Option<Timestamp>,
    pub monitor: Monitor,
    pub ledger: Ledger,
    /// What the run before has handed over, until all nodes have been checked.
    pub inherited: Option<LastRun>,
    pub reviewed: Timestamp,
    pub pauses: Pauses,
}

impl Run {
    pub fn new(nodes: &[Node]) -> Self {
        Self {
            nodes: nodes.iter().map(|node| (node.key.clone(), node.upstream.address.clone())).collect(),
            ids: Vec::new(),
            reaches_node: None,
            unchecked_since: None,
            monitor: Monitor::new(nodes.len(), clock::now()),
            ledger: Ledger::default(),
            inherited: None,
            reviewed: clock::now(),
            pauses: Pauses::default(),
        }
    }

    /// Continues what the run before had found, if that has ended a moment ago.
    pub fn resume(&mut self, last_run: LastRun, nodes: &[Node], now: Timestamp) {
        for node in last_run.open.iter().filter(|entry| entry.kind == Kind::Maintenance).flat_map(|entry| &entry.nodes)
        {
            nodes[*node].note_maintenance(true);
        }
        (self.monitor, self.ledger) = status_record::resume(&last_run, nodes.len(), now);
        self.inherited = Some(last_run);
    }

    /// Takes the last run over anew if the first checks show that names have moved to other nodes.
    pub fn follow_ids(&mut self, nodes: &[Node], now: Timestamp) {
        self.inherited.take_if(|_| self.monitor.status().is_checked());
        let Some(last_run) = &mut self.inherited else { return };

        let told: Vec<_> = nodes.iter().map(|node| node.health().listed().id.map(str::to_owned)).collect();
        if last_run.follow_ids(&told) {
            let succeeded_at = self.ledger.succeeded_here_at();
            (self.monitor, self.ledger) = status_record::resume(last_run, nodes.len(), now);
            if let Some(at) = succeeded_at {
                self.ledger.resume_success(at);
            }
        }
    }

    pub fn observe(
        &mut self,
        nodes: &[Node],
        healths: &[Health],
        siblings: &[Sibling],
        record: Option<&Record>,
    ) -> Vec<Observation> {
        let listed: Vec<_> = healths.iter().map(Health::listed).collect();
        self.ids = listed.iter().map(|node| node.id.map(str::to_owned)).collect();
        self.reaches_node = reaches_any(healths);
        self.unchecked_since = healths.iter().filter_map(|health| health.unchecked_since).min();

        let recorded_ids = record.map(|record| record.complete_ids(&self.ids)).unwrap_or_default();
        let in_maintenance = maintenance::of(nodes, healths, &recorded_ids, self.monitor.status());

        let mut observations = Vec::new();
        for (index, is_in_maintenance) in in_maintenance.into_iter().enumerate() {
            let (node, health) = (&nodes[index], &healths[index]);
            node.note_maintenance(is_in_maintenance);
            observations.extend(locked(&node.view).take().map(|view| view.observation(index, &listed, &self.pauses)));

            let facts = health.facts.in_maintenance(is_in_maintenance);
            let facts = facts.reached_elsewhere(siblings::reach(siblings, node));
            observations.push(Observation::Node(index, facts.missed_elsewhere(siblings::miss(siblings, node))));
        }
        observations
    }

    pub fn goes_on(&self, nodes: &[Node], now: Timestamp) -> bool {
        !self.has_paused(now) && self.watches(nodes)
    }

    pub fn watches(&self, nodes: &[Node]) -> bool {
        let listed = nodes.iter().map(|node| (&node.key, &node.upstream.address));
        listed.eq(self.nodes.iter().map(|(key, at)| (key, at)))
    }

    pub fn has_paused(&self, now: Timestamp) -> bool {
        now.since(self.reviewed) > LONGEST_STEP
    }
}
