//! What a gateway takes from its own record when it begins another run. Its checks find most problems again within seconds, but not
//! those that only travellers meet with, that come and go, or that a dead node hides.

use failover::{Duration, Timestamp};
use monitor::{ByRead, FAILING_IS_FORGOTTEN_AFTER, Failing, Ledger, Monitor, Needs};

use crate::cause::{failing_named, read_named};
use crate::{Entry, Incident, Kind, Recorder, Timeline};

/// After a longer pause, no entry is continued.
pub const RESUMED_WITHIN_MS: u64 = 60_000;

/// What was so at the end of the last run. The nodes are positions in the new list.
pub struct LastRun {
    pub open: Vec<Entry>,
    pub needs: Needs,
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
            self.needs = Needs::default();
        }
        self
    }
}

/// Returns the monitor and the ledger for so many `nodes`.
pub fn resume(last_run: &LastRun, nodes: usize, now: Timestamp) -> (Monitor, Ledger) {
    let ended = last_run.ended;
    let mut monitor = Monitor::new(nodes, now);
    let mut ledger = Ledger::default();
    ledger.resume_reliance(last_run.needs.clone(), ended);
    for entry in &last_run.open {
        match (entry.kind, &entry.nodes[..]) {
            (Kind::FailingBookings, _) => match entry.cause.as_deref().and_then(read_named) {
                Some(read) => ledger.resume_shutout(read, nodes, ended),
                None => ledger.resume_failures(ended),
            },
            // The checks find it again, or it was the word of another gateway, which continues it by itself.
            (Kind::FailingCalls, _) if entry.probed => {}
            (Kind::FailingCalls, &[node]) => match failing_named(entry.cause.as_deref()) {
                Failing::Bookings => ledger.resume_blame(node, ended),
                Failing::SignIns => ledger.resume_failed_sign_ins(node, ended),
                _ => ledger.resume_failed_reads(node, ended),
            },
            (Kind::Unstable, &[node]) => monitor.resume_relapses(node, ended),
            _ => {}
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
