//! What a gateway takes from its own record when it begins another run. Its checks find most problems again within seconds, but not
//! those that only travellers meet with, that come and go, or that a dead node hides.

use failover::{Duration, Timestamp};
use monitor::{
    ByRead, Charge, Errand, FAILING_IS_FORGOTTEN_AFTER, Failing, Ground, Ledger, Monitor, Needs, Read, Step,
};

use crate::cause::{failing_named, read_named};
use crate::{Entry, Incident, Kind, Recorder, Timeline};

/// After a longer pause, no entry is continued.
pub const RESUMED_WITHIN_MS: u64 = 60_000;

/// What was so at the end of the last run. The nodes are positions in the new list.
pub struct LastRun {
    pub open: Vec<Entry>,
    pub needs: Needs,
    /// `None` if the run was of an earlier version, which has left only its entries.
    pub charges: Option<Vec<Charge>>,
    /// The id in the cluster that each node had, as far as it is known.
    pub ids: Vec<Option<String>>,
    pub ended: Timestamp,
}

impl LastRun {
    /// Returns what still counts after a `pause`.
    #[must_use]
    pub fn after(mut self, pause: Duration) -> Self {
        if pause >= Duration::from_millis(RESUMED_WITHIN_MS) {
            self.open.clear();
        }
        if pause >= FAILING_IS_FORGOTTEN_AFTER {
            (self.needs, self.charges) = (Needs::default(), None);
        }

        // An entry stays open for some seconds after the blame of its node has ended.
        if let Some(charges) = &self.charges {
            let blames = charges.iter().filter(|charge| matches!(charge.ground, Ground::Blame(_) | Ground::Hearsay));
            let blamed: Vec<usize> = blames.map(|charge| charge.node).collect();
            self.open
                .retain(|entry| entry.failed_for_ms.is_none() || entry.nodes.iter().any(|node| blamed.contains(node)));
        }
        self
    }

    /// Moves what travellers have met with to the nodes that have now `told` these ids, and returns whether any has moved. A list in
    /// which two names are exchanged looks like one in which two nodes have exchanged their addresses.
    pub fn follow_ids(&mut self, told: &[Option<String>]) -> bool {
        let mut has_moved = false;
        for (node, id) in told.iter().enumerate().take(self.ids.len()).filter(|(_, id)| id.is_some()) {
            let Some(other) = self.ids.iter().position(|known| known == id) else { continue };
            if self.ids[node] != *id && told.get(other) != Some(id) {
                self.exchange(node, other);
                has_moved = true;
            }
        }
        has_moved
    }

    fn exchange(&mut self, one: usize, other: usize) {
        let moved = |node: &usize| match *node {
            node if node == one => other,
            node if node == other => one,
            node => node,
        };
        self.ids.swap(one, other);
        for charge in self.charges.iter_mut().flatten() {
            charge.node = moved(&charge.node);
            if let Ground::CutFrom(peer) = &mut charge.ground {
                *peer = moved(peer);
            }
        }
        self.needs.groups = self.needs.groups.iter().map(|group| group.iter().map(moved).collect()).collect();
        self.needs.stand_ins = self.needs.stand_ins.iter().map(moved).collect();
    }

    /// Returns what an entry says that its node has failed, which may have been until the end of the run.
    fn charges_in(&self, entry: &Entry) -> Vec<Charge> {
        // The checks find a probed one again, or it was the word of another gateway, which continues it by itself.
        let (Kind::FailingCalls, false, &[node]) = (entry.kind, entry.probed, &entry.nodes[..]) else {
            return Vec::new();
        };
        let errands = match failing_named(entry.cause.as_deref()) {
            Failing::Bookings => vec![Errand::Booking],
            Failing::SignIns => vec![Errand::Before(Step::SignIn)],
            _ => Read::ALL.map(Errand::load).into(),
        };
        errands.into_iter().map(|errand| Charge { node, ground: Ground::Blame(errand), at: self.ended }).collect()
    }
}

/// Returns what a run hands to the next.
pub fn charges_of(monitor: &Monitor, ledger: &Ledger) -> Vec<Charge> {
    [ledger.charges(), monitor.charges()].concat()
}

/// Returns the monitor and the ledger for so many `nodes`.
pub fn resume(last_run: &LastRun, nodes: usize, now: Timestamp) -> (Monitor, Ledger) {
    let ended = last_run.ended;
    let mut monitor = Monitor::new(nodes, now);
    monitor.resume_after(ended);
    let mut ledger = Ledger::default();
    ledger.resume_reliance(last_run.needs.clone(), ended);
    let in_entries = || last_run.open.iter().flat_map(|entry| last_run.charges_in(entry)).collect();
    let charges: Vec<Charge> = last_run.charges.clone().unwrap_or_else(in_entries);
    monitor.resume_charges(&charges);
    for &charge in &charges {
        ledger.resume_charge(charge, ended);
    }

    for entry in &last_run.open {
        match (entry.kind, &entry.nodes[..]) {
            (Kind::FailingBookings, _) => match entry.cause.as_deref().and_then(read_named) {
                Some(read) => ledger.resume_shutout(read, nodes, ended),
                None => ledger.resume_failures(ended),
            },
            (Kind::Unstable, &[node]) => monitor.resume_instability(node, &charges, ended),
            (kind, nodes) => kind.problem(nodes).into_iter().for_each(|key| monitor.resume_problem(key)),
        }
    }
    (monitor, ledger)
}

/// Returns the recorder for a run with these `keys`. It continues the entries that were `open` a moment ago, because the new run needs
/// seconds to confirm a problem again, and a dead node or a stop may hide a cut for longer. A stop is left to the checks, which show
/// it at once, and a mistake in the list may just have been corrected.
pub fn resume_recorder(open: &[Entry], keys: &[String], began_ms: u64) -> Recorder {
    let continued = |entry: &Entry| {
        entry.kind.problem(&entry.nodes)?;
        let subject = entry.nodes.iter().map(|node| keys.get(*node).cloned()).collect::<Option<_>>()?;
        let (cause, is_refuted, is_probed) = (entry.cause.clone(), entry.refuted, entry.probed);
        let timeline = entry.kind.has_timeline().then(Timeline::default);
        let reads = entry.kind.has_timeline().then(ByRead::default);
        let failed_for_ms = entry.failed_for_ms.and(Some(0));
        Some(Incident {
            cause,
            is_refuted,
            is_probed,
            failed_for_ms,
            timeline,
            reads,
            ..Incident::new(entry.kind, subject, began_ms)
        })
    };
    let may_go_on = |entry: &&Entry| !matches!(entry.kind, Kind::Stopped | Kind::Misconfigured | Kind::UnlistedDown);
    Recorder::new(began_ms).continuing(open.iter().filter(may_go_on).filter_map(continued))
}
