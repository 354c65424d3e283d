//! The price of the failover on a slow line with healthy nodes, beside one plain request.

use crate::line::LineSpec;
use crate::surroundings::{Change, Surroundings};
use crate::{Micros, Setup, Sim, ms, secs};

/// One user flow: the page opens, and after a while it reads some lists at once.
#[derive(Clone, Copy, Debug)]
pub struct Download {
    pub seed: u64,
    pub line: LineSpec,
    pub body_bytes: u64,
    /// The number of lists.
    pub reads: usize,
    /// The time from opening the page to the reads.
    pub after: Micros,
    /// The line that the page had until a moment before the reads.
    pub earlier_line: Option<LineSpec>,
    pub has_one_origin: bool,
}

/// What a [`Download`] took.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// The time until every list had arrived.
    pub time: Micros,
    /// Everything that the line carried from the reads on: health checks, and copies that were cancelled.
    pub bytes: u64,
    pub failed: u64,
    /// How often a node was suspected.
    pub blamed: usize,
}

impl Download {
    /// Returns the cost with the failover, and with plain requests.
    pub fn costs(&self) -> (Cost, Cost) {
        (self.run(false).0, self.run(true).0)
    }

    /// Returns the cost, and the run for whoever looks for its reason.
    pub fn run(&self, is_plain: bool) -> (Cost, Sim) {
        let mut setup = Setup { duration: 0, ..Setup::new(self.seed) };
        // The node's own rare delays would be in one of the two runs only.
        setup.latency.tail_permille = 0;
        let surroundings = Surroundings {
            line: self.earlier_line.or(Some(self.line)),
            body_bytes: self.body_bytes,
            is_plain,
            has_one_origin: self.has_one_origin,
            changes: vec![(self.after.saturating_sub(ms(1)), Change::Line(self.line))],
            ..Surroundings::default()
        };
        let mut sim = Sim::with(setup, surroundings);
        sim.run_until(self.after);
        let before = sim.carried(0);
        for _ in 0..self.reads {
            let event = sim.clients[0].ask(false, true, sim.now);
            sim.tell(0, event);
        }
        while sim.clients[0].is_waiting() && sim.now < self.after + secs(3_600) {
            sim.run_until(sim.now + secs(1));
        }
        let time = sim.history.longest_wait;
        sim.run_until(sim.now + secs(4));
        let journal = sim.clients[0].rules.journal_since(0);
        let is_blame = |event: &failover::JournalEvent| match event {
            failover::JournalEvent::NodeChanged { to, .. } => to.is_in_trouble(),
            event => *event == failover::JournalEvent::LocalFaultBegan,
        };
        let blamed = journal.iter().filter(|entry| is_blame(&entry.event)).count();
        (Cost { time, bytes: sim.carried(0) - before, failed: sim.history.failed_reads, blamed }, sim)
    }
}
