//! The matrix of `/cluster` under its earlier name, with the judgements that are the monitor's now.

use crate::api_service::failover::Duration;
pub use crate::operator::matrix::{
    CHECK_EVERY, Member, NodeReport, ObservedNode, Opinion, OpinionMatrix, PeerState, ReportStatus, Source,
};

/// The interval between two requests to a node.
pub const ASK_EVERY: Duration = monitor::ASK_CLOSELY;

#[doc(hidden)]
impl OpinionMatrix {
    /// Returns the index of the leader, according to the reachable nodes that have a majority. One that led in an earlier
    /// term than a node that is now unreachable does not count.
    pub fn leader(&self) -> Option<usize> {
        let reporting = || self.members.iter().filter(|member| member.is_ours() && member.leader.is_some());
        let newest = reporting().filter_map(|member| member.term).max();
        let speaks = |member: &&Member| member.reached && member.alone_since.is_none() && member.term == newest;
        reporting().find(speaks)?.leader
    }
}
