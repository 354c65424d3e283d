//! A node tells its place in Raft twice: in its health checks, and in its reports.

use failover::Timestamp;

use super::Evidence;

/// What a node last said about its place in Raft.
#[derive(Clone, Copy, Debug, Default)]
pub struct Claim {
    pub at: Timestamp,
    pub term: Option<u64>,
    pub leader: Option<usize>,
    pub quorum: Option<bool>,
}

impl Evidence {
    /// Returns when it has last heard from its leader, if its report says so. It may claim a majority for several heartbeats after that.
    pub fn heard_leader_at(&self) -> Option<Timestamp> {
        let (at, report) = self.report.as_ref()?;
        Some(at.saturating_sub(report.leader_age?))
    }

    /// Returns the newer of what the health check and the report of the node at `index` say.
    pub fn claim(&self, index: usize) -> Claim {
        let Some(facts) = &self.facts else { return Claim::default() };
        let checked = Claim {
            at: facts.reported_at.unwrap_or_default(),
            term: facts.term,
            leader: facts.leads.then_some(index),
            quorum: facts.quorum,
        };
        let Some((at, report)) = &self.report else { return checked };

        let reported = Claim { at: *at, term: report.term, leader: report.leader, quorum: report.quorum };
        let (newer, older) = if reported.at >= checked.at { (reported, checked) } else { (checked, reported) };
        let term = newer.term.or(older.term);
        let leader = newer.leader.or(older.leader.filter(|_| older.term == term));
        Claim { at: newer.at, term, leader, quorum: newer.quorum.or(older.quorum) }
    }
}
