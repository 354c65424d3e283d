//! The situation as earlier releases computed it, which keeps only the worst news. The crate `monitor` replaces it.

pub(super) mod circumstances;
mod connections;
pub mod opinion;
pub mod steady;
pub mod store;
mod tests;
pub mod verdict;
pub mod words;

use crate::api_service::failover::{ClusterMode, NodeState, Timestamp};
pub use crate::operator::severity::Severity as Kind;
pub use crate::store::cluster::{Leader, Overview, Standing};
use finding::{Finding, Party};
use verdict::Verdict;

pub mod finding {
    pub use crate::operator::finding::{Finding, Party};
}
use monitor::majority;

/// What is the matter. Nodes are identified by their positions in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum News {
    /// Not even the host of the page can be reached: the site's server is down, or this device has no network.
    Offline,
    /// No node answers.
    Unreachable,
    /// The nodes that are left are no majority, so that no booking can be made.
    Stopped,
    /// These nodes belong to another cluster.
    OtherCluster(Vec<usize>),
    /// The second address leads to the same node as the first.
    Duplicate(usize, usize),
    /// The first node cannot reach the second one, which others reach.
    Cut(usize, usize),
    /// These nodes are cut off from the majority.
    Apart(Vec<usize>),
    /// Only this browser cannot reach these nodes.
    FromHere(Vec<usize>),
    Down(Vec<usize>),
    /// These nodes have failed to answer, which a check has not confirmed yet, or fail too many requests.
    Irregular(Vec<usize>),
    /// These nodes are much slower than the others.
    Slow(Vec<usize>),
    /// These nodes answer again, and are observed for a while.
    ComingBack(Vec<usize>),
    /// These nodes are healthy again, but have been so for a moment only.
    Back(Vec<usize>),
    /// Not every node has been checked yet, or a doubt about one has not been confirmed yet.
    Checking,
    Well,
}

impl News {
    pub const fn kind(&self) -> Kind {
        match self {
            Self::Offline => Kind::Offline,
            Self::Unreachable => Kind::Unreachable,
            Self::Stopped => Kind::Stopped,
            Self::OtherCluster(_) | Self::Duplicate(..) => Kind::Misconfigured,
            Self::Cut(..) | Self::Apart(_) | Self::FromHere(_) => Kind::Cut,
            Self::Down(_) | Self::Irregular(_) | Self::Slow(_) => Kind::Degraded,
            Self::ComingBack(_) | Self::Back(_) => Kind::Recovering,
            Self::Checking => Kind::Checking,
            Self::Well => Kind::Ok,
        }
    }

    fn apart(&self) -> &[usize] {
        if let Self::Apart(nodes) = self { nodes } else { &[] }
    }

    /// Returns the nodes that this is about.
    pub fn nodes(&self) -> Vec<usize> {
        match self {
            Self::OtherCluster(nodes)
            | Self::Apart(nodes)
            | Self::FromHere(nodes)
            | Self::Down(nodes)
            | Self::Irregular(nodes)
            | Self::Slow(nodes)
            | Self::ComingBack(nodes)
            | Self::Back(nodes) => nodes.clone(),
            Self::Duplicate(one, other) | Self::Cut(one, other) => vec![*one, *other],
            Self::Offline | Self::Unreachable | Self::Stopped | Self::Checking | Self::Well => Vec::new(),
        }
    }
}

/// The situation of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Situation {
    pub news: News,
    /// Since when it has been so; `None` where that does not matter.
    pub since: Option<Timestamp>,
    /// The number of healthy nodes. Several addresses of one node count once, here and in `total`.
    pub healthy: usize,
    pub total: usize,
    /// The nodes that are down for this browser, and those that are coming back.
    pub down: Vec<usize>,
    pub returning: Vec<usize>,
    /// How many more nodes may fail before bookings stop; `None` while it is unknown.
    pub may_fail: Option<usize>,
    pub leader: Option<Leader>,
}

impl Situation {
    /// Returns the situation before anything is known.
    pub const fn unknown() -> Self {
        Self {
            news: News::Checking,
            since: None,
            healthy: 0,
            total: 0,
            down: Vec::new(),
            returning: Vec::new(),
            may_fail: None,
            leader: None,
        }
    }

    /// Evaluates what this browser knows about all nodes and, if there are few enough to ask them, what they report about each
    /// other.
    pub(crate) fn of_evidence(
        overview: &Overview,
        nodes: &[Standing],
        reports: Option<&Verdict>,
        Exceptions { failing_calls, planned }: Exceptions<'_>,
    ) -> Self {
        let mut ours = merged(nodes);
        for node in ours.iter_mut().filter(|node| node.state.is_down() && failing_calls.contains(&node.index)) {
            node.state = NodeState::Suspect;
        }
        let found = Evidence { overview, list: nodes, nodes: ours, reports, failing_calls, planned };
        let absent = found.where_it_holds(|node| node.state.is_down());
        let news = found.news(&absent);
        // A planned absence is no news, unless bookings wait for the node.
        let down = if news.kind().stops_bookings() { absent } else { found.in_state(NodeState::is_down) };
        let since = match (&news, overview.mode) {
            (News::Offline, _) => overview.local_fault,
            (News::Unreachable, ClusterMode::Outage { since, .. }) => Some(since),
            (News::Stopped, _) => found.majority_lost_at(&down),
            (News::Down(nodes) | News::FromHere(nodes), _) => found.since(nodes).min(),
            _ => None,
        };
        let may_fail = match news.kind() {
            Kind::Offline | Kind::Unreachable | Kind::Stopped => Some(0),
            Kind::Checking => None,
            kind => {
                let spare = found.spare(&found.where_it_holds(|node| {
                    node.state.is_down() || planned.contains(&node.index) || news.apart().contains(&node.index)
                }));
                // The reports also know of nodes that are cut off or not listed. One that is merely late is no news.
                let reports = reports.filter(|reports| kind != Kind::Ok || !reports.is_unsettled());
                reports.and_then(|reports| reports.may_fail).into_iter().chain([spare]).min()
            }
        };
        Self {
            since,
            healthy: overview.healthy,
            total: overview.total,
            returning: found.in_state(|state| state == NodeState::Recovering),
            may_fail,
            // Without a majority, nobody leads.
            leader: leader(nodes, reports.and_then(|reports| reports.leader))
                .map(|leader| Leader { leads: leader.leads && !news.kind().stops_bookings(), ..leader }),
            news,
            down,
        }
    }

    pub const fn kind(&self) -> Kind {
        self.news.kind()
    }

    /// Returns the nodes that answer this browser, but are cut off from the majority.
    pub(crate) fn apart(&self) -> &[usize] {
        self.news.apart()
    }

    /// Returns whether the reports of the nodes explain this situation. For a moment, they may be ahead of it or behind.
    pub fn is_explained_by(&self, reports: &Verdict) -> bool {
        match self.kind() {
            Kind::Offline | Kind::Unreachable | Kind::Checking => false,
            Kind::Stopped => reports.is_quorum_lost(),
            Kind::Cut if !reports.has_witnesses() => false,
            // A node that fails calls may fail the one for its report too.
            _ if matches!(self.news, News::Irregular(_)) && !reports.from_here.is_empty() => false,
            _ => reports.may_fail.is_none() || reports.may_fail == self.may_fail,
        }
    }
}

/// The nodes whose state does not mean what it usually does.
#[derive(Clone, Copy, Default)]
pub(crate) struct Exceptions<'a> {
    /// They are alive, and therefore neither down nor out of reach.
    pub failing_calls: &'a [usize],
    /// They are in maintenance. They count for the majority, but nothing else about them is news.
    pub planned: &'a [usize],
}

/// Everything that a situation is derived from.
struct Evidence<'a> {
    overview: &'a Overview,
    /// Every address of the list.
    list: &'a [Standing],
    /// The nodes of this cluster, each once.
    nodes: Vec<Merged>,
    reports: Option<&'a Verdict>,
    failing_calls: &'a [usize],
    planned: &'a [usize],
}

impl Evidence<'_> {
    /// Returns the first of the following that applies.
    fn news(&self, down: &[usize]) -> News {
        let Overview { local_fault, usable, mode, .. } = *self.overview;
        if local_fault.is_some() {
            return News::Offline;
        }
        if self.overview.total == 0 {
            return News::Checking;
        }
        // All nodes that answer may belong to another cluster.
        if let (ClusterMode::Foreign, Some(mistake)) = (mode, self.mistake_in_the_list()) {
            return mistake;
        }
        if usable == 0 {
            return News::Unreachable;
        }
        if self.has_no_majority(down) {
            return News::Stopped;
        }
        let some = |nodes: Vec<usize>, news: fn(Vec<usize>) -> News| (!nodes.is_empty()).then(|| news(nodes));
        self.mistake_in_the_list()
            .or_else(|| self.cut())
            .or_else(|| some(self.in_state(NodeState::is_down), News::Down))
            .or_else(|| some(self.in_state(|state| state == NodeState::Suspect), News::Irregular))
            .or_else(|| some(self.slow(), News::Slow))
            .or_else(|| some(self.in_state(|state| state == NodeState::Recovering), News::ComingBack))
            .or_else(|| some(self.in_state(|state| state == NodeState::Unknown), |_| News::Checking))
            .or_else(|| (self.reports?.misses_a_node && self.planned.is_empty()).then_some(News::Checking))
            .unwrap_or(News::Well)
    }

    fn where_it_holds(&self, holds: impl Fn(&Merged) -> bool) -> Vec<usize> {
        self.nodes.iter().filter(|node| holds(node)).map(|node| node.index).collect()
    }

    /// Returns the nodes in service that are in such a state.
    fn in_state(&self, is: impl Fn(NodeState) -> bool) -> Vec<usize> {
        self.where_it_holds(|node| is(node.state) && !self.planned.contains(&node.index))
    }

    fn slow(&self) -> Vec<usize> {
        self.where_it_holds(|node| node.slow && !self.planned.contains(&node.index))
    }

    fn since(&self, nodes: &[usize]) -> impl Iterator<Item = Timestamp> {
        let mut nodes = nodes.to_vec();
        nodes.sort();
        self.nodes.iter().filter(move |node| nodes.binary_search(&node.index).is_ok()).map(|node| node.since)
    }

    /// Returns the number of nodes that the majority is counted from, and the nodes that are lost to it.
    fn voters(&self, down: &[usize]) -> (usize, Vec<usize>) {
        let Some(reports) = self.reports else { return (self.nodes.len(), down.to_vec()) };
        let counts = |node: &&usize| !reports.strangers.contains(node) && !reports.from_here.contains(node);
        let size = if reports.size == 0 { self.nodes.len() } else { reports.size };
        (size, down.iter().filter(counts).copied().collect())
    }

    fn has_no_majority(&self, down: &[usize]) -> bool {
        let (size, lost) = self.voters(down);
        let too_few = size.saturating_sub(lost.len()) < majority(size);
        // The first node to answer may be the only one without a majority.
        let are_all_checked = self.nodes.iter().all(|node| node.state != NodeState::Unknown);
        let by_checks =
            are_all_checked && self.overview.quorum == Some(false) && !self.reports.is_some_and(Verdict::has_witnesses);
        too_few || by_checks || self.reports.is_some_and(Verdict::is_quorum_lost)
    }

    /// Returns when the node failed without which there was no majority any more.
    fn majority_lost_at(&self, down: &[usize]) -> Option<Timestamp> {
        let (size, lost) = self.voters(down);
        let mut failed: Vec<Timestamp> = self.since(&lost).collect();
        failed.sort();
        failed.get(size.saturating_sub(majority(size))).copied()
    }

    /// Returns how many more nodes may fail before there is no majority.
    fn spare(&self, down: &[usize]) -> usize {
        let (size, lost) = self.voters(down);
        size.saturating_sub(lost.len()).saturating_sub(majority(size))
    }

    fn mistake_in_the_list(&self) -> Option<News> {
        let strangers: Vec<usize> = self.list.iter().filter(|node| node.foreign).map(|node| node.index).collect();
        if !strangers.is_empty() {
            return Some(News::OtherCluster(strangers));
        }
        self.list.iter().find_map(|node| Some(News::Duplicate(node.same_as?, node.index)))
    }

    /// Returns what is cut between nodes that all answer this browser, or between it and nodes that all others reach.
    fn cut(&self) -> Option<News> {
        let reports = self.reports?;
        if !reports.has_witnesses() {
            let mut alone = self.in_state(|state| state == NodeState::Healthy);
            alone.retain(|index| self.list.get(*index).is_some_and(|node| node.quorum == Some(false)));
            return (!alone.is_empty()).then_some(News::Apart(alone));
        }
        let usable = self.in_state(NodeState::usable);
        let answers = |index: usize| usable.contains(&index);
        let is_out_of_reach =
            |node: &usize| !answers(*node) && !self.failing_calls.contains(node) && !self.planned.contains(node);
        let from_here: Vec<usize> = reports.from_here.iter().copied().filter(is_out_of_reach).collect();
        let between = reports.findings.iter().find_map(|finding| match finding {
            Finding::Split { others, .. } => {
                let apart: Vec<usize> = others.iter().flatten().copied().filter(|node| answers(*node)).collect();
                (!apart.is_empty()).then_some(News::Apart(apart))
            }
            Finding::Cut { from: Party::Node(from), to, .. } if answers(*from) && answers(*to) => {
                Some(News::Cut(*from, *to))
            }
            _ => None,
        });
        between.or_else(|| (!from_here.is_empty()).then_some(News::FromHere(from_here)))
    }
}

/// Returns the leader. `reported` is the one that the nodes name in their fresh reports, which are newer than their last
/// health checks. A node that claims to lead in an old term or without a majority does not.
fn leader(nodes: &[Standing], reported: Option<usize>) -> Option<Leader> {
    let ours = || nodes.iter().filter(|node| !node.foreign && node.same_as.is_none());
    let newest = ours().filter_map(|node| node.term).max();
    let answers = |index: usize| ours().any(|node| node.index == index && node.state.usable());
    if let Some(node) = reported.filter(|node| answers(*node)) {
        return Some(Leader { node, leads: true });
    }
    let last = ours().filter(|node| node.claim.is_some()).max_by_key(|node| node.claim)?;
    let leads = last.state.usable() && last.quorum != Some(false) && (last.term.is_none() || last.term == newest);
    Some(Leader { node: last.index, leads })
}

/// A node of this cluster. Its state is the best of those at its addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Merged {
    pub index: usize,
    pub state: NodeState,
    pub since: Timestamp,
    pub slow: bool,
}

/// Returns each node of this cluster once.
fn merged(nodes: &[Standing]) -> Vec<Merged> {
    let of = |node: &Standing| Merged { index: node.index, state: node.state, since: node.since, slow: node.slow };
    let mut once: Vec<Merged> = nodes.iter().filter(|node| !node.foreign && node.same_as.is_none()).map(of).collect();
    // Only further addresses are searched for. A search for each of a thousand nodes would be a million comparisons at
    // every refresh.
    for again in nodes.iter().filter(|node| !node.foreign && node.same_as.is_some()) {
        if let Some(first) = once.iter_mut().find(|node| Some(node.index) == again.same_as)
            && again.state.urgency() > first.state.urgency()
        {
            (first.state, first.since) = (again.state, again.since);
        }
    }
    once
}

#[cfg(test)]
mod standing_tests {
    use super::*;

    fn node(index: usize, state: NodeState) -> Standing {
        Standing {
            index,
            state,
            since: Timestamp::ZERO,
            foreign: false,
            same_as: None,
            slow: false,
            claim: None,
            term: Some(7),
            quorum: Some(true),
        }
    }

    #[test]
    fn who_claims_an_old_term_or_has_no_majority_does_not_lead() {
        let leads = |nodes: &[Standing]| leader(nodes, None).map(|leader| (leader.node, leader.leads));
        let leading = Standing { claim: Some(7), ..node(0, NodeState::Healthy) };
        let follower = node(1, NodeState::Healthy);
        assert_eq!(leads(&[leading, follower]), Some((0, true)));
        assert_eq!(leads(&[leading, Standing { term: Some(8), ..follower }]), Some((0, false)));
        assert_eq!(leads(&[Standing { quorum: Some(false), ..leading }, follower]), Some((0, false)));
        assert_eq!(leads(&[Standing { state: NodeState::Failed, ..leading }, follower]), Some((0, false)));
        let newer = Standing { claim: Some(8), term: Some(8), ..follower };
        assert_eq!(leads(&[leading, newer]), Some((1, true)));
        assert_eq!(leader(&[leading, follower], Some(1)), Some(Leader { node: 1, leads: true }), "its report is newer");
        assert_eq!(leads(&[follower]), None);
    }

    #[test]
    fn a_node_with_two_addresses_is_as_well_as_its_better_one() {
        let second = Standing { same_as: Some(0), ..node(1, NodeState::Healthy) };
        let states = |nodes: &[Standing]| merged(nodes).iter().map(|node| node.state).collect::<Vec<_>>();
        assert_eq!(states(&[node(0, NodeState::Failed), second]), [NodeState::Healthy]);
        assert_eq!(states(&[Standing { foreign: true, ..node(0, NodeState::Healthy) }]), []);
    }
}
