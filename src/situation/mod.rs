//! What is the matter with the cluster: one value, which every part of the page displays.
//!
//! It is computed from what this browser knows about the nodes ([`Standing`], [`Overview`]) and from what
//! the nodes report about each other ([`Verdict`]). [`Steady`](steady::Steady) delays good news until it
//! has held for a moment. [`opinion`] combines the reports of all nodes, `connections` groups the nodes that reach each
//! other, and [`verdict`] evaluates both into [`finding`]s. All of that is pure: the time is passed in. [`store`] keeps
//! the situation up to date for the pages, and [`words`] puts it into sentences.
//!
//! - The situation is never better than the state of any single node.
//! - A claim to lead counts only with the newest term and with a majority.

pub(crate) mod circumstances;
mod connections;
pub mod finding;
pub mod opinion;
pub mod scene;
pub mod steady;
pub mod store;
mod tests;
pub mod verdict;
pub mod words;

use crate::api_service::failover::{ClusterMode, NodeState, Timestamp};
#[doc(hidden)]
pub use crate::compat::situation::*;
use crate::store::cluster::standing::{self, Merged, majority, merged};
use finding::{Finding, Party};
use verdict::Verdict;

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

/// The kinds of situations, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Offline,
    Unreachable,
    Stopped,
    Misconfigured,
    Cut,
    Degraded,
    Recovering,
    Checking,
    Ok,
}

impl Kind {
    /// Returns the value for `data-kind`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Offline => "offline",
            Self::Unreachable => "unreachable",
            Self::Stopped => "stopped",
            Self::Misconfigured => "misconfigured",
            Self::Cut => "cut",
            Self::Degraded => "degraded",
            Self::Recovering => "recovering",
            Self::Checking => "checking",
            Self::Ok => "ok",
        }
    }

    /// Returns the severity for `data-tone`: whether travellers are affected, or only operators.
    pub const fn tone(self) -> &'static str {
        match self {
            Self::Offline | Self::Unreachable | Self::Stopped => "down",
            Self::Misconfigured | Self::Cut | Self::Degraded => "warn",
            Self::Recovering | Self::Checking => "wait",
            Self::Ok => "ok",
        }
    }

    /// Returns whether nobody can book a seat.
    pub const fn stops_bookings(self) -> bool {
        matches!(self, Self::Unreachable | Self::Stopped)
    }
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
            leader: standing::leader(nodes, reports.and_then(|reports| reports.leader))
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
