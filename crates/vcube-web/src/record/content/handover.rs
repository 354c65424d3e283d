//! What one run hands to the next: its open entries, what travellers need, and what is held against the nodes.

use std::collections::BTreeSet;
use std::time::Duration;

use failover::Timestamp;
use monitor::{Charge, FAILING_IS_FORGOTTEN_AFTER, Ground, Needs};
use serde::{Deserialize, Serialize};
use status_record::{Entry, Kind, LastRun};

use super::{Content, Head, Machine, places_of};

/// A [`Charge`] against one of [`Head::machines`].
#[derive(Clone, Serialize, Deserialize)]
pub struct StoredCharge {
    machine: usize,
    ground: String,
    /// The machine at the other end, if the charge is about a link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    peer: Option<usize>,
    /// The time from it to [`Head::watched_until`], which a correction of the clock does not change.
    age_ms: u64,
}

impl StoredCharge {
    pub fn machines_mut(&mut self) -> impl Iterator<Item = &mut usize> {
        std::iter::once(&mut self.machine).chain(&mut self.peer)
    }
}

impl Content {
    /// Takes needs whose nodes are positions in the list.
    pub fn note_needs(&mut self, needs: &Needs) {
        let address = |node: &usize| self.head.machines[self.listed[*node]].address.clone();
        self.head.relied_on = needs.groups.iter().map(|group| group.iter().map(address).collect()).collect();
        self.head.stand_ins = needs.stand_ins.iter().map(address).collect();
    }

    /// Returns those needs, with the `position` of each address that has one.
    pub(super) fn needs(&self, position: impl Fn(&String) -> Option<usize>) -> Needs {
        let positions = |addresses: &Vec<String>| BTreeSet::from_iter(addresses.iter().filter_map(&position));
        let groups = self.head.relied_on.iter().map(positions).filter(|group| !group.is_empty()).collect();
        Needs { groups, stand_ins: positions(&self.head.stand_ins) }
    }

    /// Takes what is held against the nodes `now`, which are positions in the list.
    ///
    /// A machine that has left the list keeps its charges, because service discovery may drop it whenever it fails.
    pub fn note_charges(&mut self, charges: &[Charge], now: Timestamp) {
        let mut all = self.head.charges.take().unwrap_or_default();
        all.retain(|charge| {
            let is_watched =
                [charge.machine].into_iter().chain(charge.peer).all(|machine| self.listed.contains(&machine));
            Duration::from_millis(charge.age_ms) < FAILING_IS_FORGOTTEN_AFTER && !is_watched
        });

        let stored = |charge: &Charge| StoredCharge {
            machine: self.listed[charge.node],
            ground: charge.ground.as_str().to_owned(),
            peer: charge.ground.peer().map(|peer| self.listed[peer]),
            age_ms: now.since(charge.at).as_millis() as u64,
        };
        all.extend(charges.iter().map(stored));
        self.head.charges = Some(all);
    }

    /// Moves the end of the watched time, from which the age of each charge counts.
    pub(super) fn watch_until(&mut self, now_ms: u64) {
        let passed_ms = now_ms.abs_diff(self.head.watched_until);
        for charge in self.head.charges.iter_mut().flatten() {
            charge.age_ms = charge.age_ms.saturating_add(passed_ms);
        }
        self.head.watched_until = now_ms;
    }

    /// Returns what a run that watches these `nodes` from now on continues.
    pub fn last_run(&self, nodes: &[Machine], now_ms: u64, now: Timestamp) -> LastRun {
        let Head { machines, open, watched_until, .. } = &self.head;
        let position = |address: &String| nodes.iter().position(|node| node.address == *address);
        let listed = |entry: &Entry| {
            let nodes = entry.nodes.iter().filter_map(|place| position(&machines.get(*place)?.address)).collect();
            Entry { nodes, ..entry.clone() }
        };

        let ended = now.saturating_sub(Duration::from_millis(now_ms.saturating_sub(*watched_until)));
        // An entry may be about the way to an address. What travellers have met with goes with its node.
        let places = places_of(nodes, machines);
        let node_of = |machine: usize| places.iter().position(|place| *place == Some(machine));
        let was_at = |address: &String| {
            let mut watched = open.iter().filter(|entry| entry.kind == Kind::Watched).flat_map(|run| &run.nodes);
            node_of(*watched.find(|place| machines.get(**place).is_some_and(|known| known.address == *address))?)
        };
        let charge = |stored: &StoredCharge| {
            let node = node_of(stored.machine)?;
            let at = ended.saturating_sub(Duration::from_millis(stored.age_ms));
            Some(Charge { node, ground: Ground::named(&stored.ground, stored.peer.and_then(node_of))?, at })
        };
        let charges = self.head.charges.as_ref().map(|all| all.iter().filter_map(charge).collect());
        let ids = places.iter().map(|place| machines[(*place)?].id.clone()).collect();
        let last_run =
            LastRun { open: open.iter().map(listed).collect(), needs: self.needs(was_at), charges, ids, ended };
        last_run.after(Duration::from_millis(now_ms.abs_diff(*watched_until)))
    }
}
