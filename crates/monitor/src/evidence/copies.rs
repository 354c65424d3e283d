//! A cache may go on giving the last report of a node, long after that has died.

use crate::PeerReport;
use crate::policy::REPEATED_REPORTS;

/// The measurements in the last report that has arrived, believed or not, and how often they have come again.
#[derive(Clone, Debug, Default)]
pub struct Copies {
    measurements_ms: Vec<f64>,
    repeats: u32,
}

impl Copies {
    /// Takes the next report, and returns whether it is a copy.
    pub fn recognise(&mut self, report: &PeerReport) -> bool {
        let is_same = self.measurements_ms == report.measurements_ms && !self.measurements_ms.is_empty();
        self.repeats = if is_same { self.repeats.saturating_add(1) } else { 0 };
        self.measurements_ms.clone_from(&report.measurements_ms);
        self.repeats >= REPEATED_REPORTS
    }
}
