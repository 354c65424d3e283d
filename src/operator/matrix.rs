//! Lays the latest reports out for `/cluster`: how every node assesses every other, and how the browser assesses each. Nothing
//! is concluded from it; the monitor reads the reports itself. This module is pure.

mod observed;
pub mod scene;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use monitor::{Names, USUAL_TEST_INTERVAL, is_own_test, outdated_after};

use crate::api_service::endpoints::cluster::{ClusterView, PeerView};
use crate::api_service::failover::{Duration, NodeState, Timestamp};
pub use observed::ObservedNode;
pub(super) use observed::names;

/// The maximum interval between two health checks of a node that does not report its opinions.
pub const CHECK_EVERY: Duration = Duration::from_secs(12);
/// A node whose last report is older than this counts as unreachable: two and a half intervals.
const REACHED_FOR: Duration = Duration::from_millis(2_500);

/// The state of a node as assessed by a witness, that is, another node or the browser.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PeerState {
    #[default]
    Unknown,
    Correct,
    /// The node did not answer the last test.
    Suspect,
    Faulty,
}

impl PeerState {
    /// Returns the name in the contract, also used for `data-state`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Correct => "correct",
            Self::Suspect => "suspect",
            Self::Faulty => "faulty",
        }
    }

    /// Returns the browser's state that means the same, whose icon represents this one.
    pub const fn as_node_state(self) -> NodeState {
        match self {
            Self::Correct => NodeState::Healthy,
            Self::Suspect => NodeState::Suspect,
            Self::Faulty => NodeState::Failed,
            Self::Unknown => NodeState::Unknown,
        }
    }

    /// Reads the word of a report.
    pub(crate) fn of(word: Option<&str>) -> Self {
        let known = [Self::Correct, Self::Suspect, Self::Faulty];
        known.into_iter().find(|state| Some(state.as_str()) == word).unwrap_or_default()
    }
}

/// How a witness obtained its opinion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    Tested,
    /// From another node, given by its index if it is in the list.
    Heard(Option<usize>),
}

impl Source {
    /// Returns the value for `data-how`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Tested => "tested",
            Self::Heard(_) => "heard",
        }
    }
}

/// How one witness assesses one node.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Opinion {
    pub state: PeerState,
    /// `None` while nothing is known.
    pub source: Option<Source>,
    /// The age of the underlying test.
    pub age: Option<Duration>,
    pub round_trip_ms: Option<f64>,
    /// How far the clock of the node is ahead of the witness's.
    pub clock_offset_ms: Option<f64>,
    /// Whether the opinion is too old to be used, or comes from a witness that is unreachable now.
    pub stale: bool,
}

impl Opinion {
    /// Returns whether this is the witness's current opinion.
    pub fn says(&self, state: PeerState) -> bool {
        self.state == state && !self.stale
    }

    /// Returns whether the witness tested the node itself.
    pub fn is_tested(&self) -> bool {
        self.source == Some(Source::Tested)
    }

    /// Returns the time of the underlying test.
    pub fn found_at(&self, now: Timestamp) -> Option<Timestamp> {
        self.age.map(|age| now.saturating_sub(age))
    }
}

/// The result of the last request to a node for its opinions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReportStatus {
    /// The node has not been asked yet.
    #[default]
    NotAsked,
    Received,
    /// The node's backend does not report its opinions.
    Unsupported,
    /// The node's answer could not be parsed.
    Unreadable,
    Silent,
}

impl ReportStatus {
    pub(super) fn is_unsupported(self) -> bool {
        self == Self::Unsupported
    }
}

/// The last report of a node, and since when its statements have been unchanged.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeReport {
    status: ReportStatus,
    view: Option<ClusterView>,
    /// When the last request that was answered was sent.
    asked: Timestamp,
    /// When its answer arrived.
    answered: Timestamp,
    /// Since when all requests have been answered, or all have failed.
    since: Timestamp,
    /// Since when the node has claimed to be the leader in its present term.
    leads_since: Option<Timestamp>,
    /// Since when the node has reported that it has no contact with a majority.
    alone_since: Option<Timestamp>,
}

impl NodeReport {
    pub fn record(&mut self, view: ClusterView, asked: Timestamp, now: Timestamp) {
        let before = self.view.take();
        let led = before.as_ref().is_some_and(|before| claims_to_lead(before) && before.term == view.term);
        let leads = claims_to_lead(&view);
        self.leads_since = leads.then(|| self.leads_since.filter(|_| led).unwrap_or(now));
        self.alone_since = (view.quorum == Some(false)).then(|| self.alone_since.unwrap_or(now));
        self.view = Some(view);
        self.record_answer(ReportStatus::Received, asked, now);
    }

    /// Records an answer that contains no report.
    pub fn record_answer(&mut self, status: ReportStatus, asked: Timestamp, now: Timestamp) {
        if matches!(self.status, ReportStatus::NotAsked | ReportStatus::Silent) {
            self.since = now;
        }
        (self.status, self.asked, self.answered) = (status, asked, now);
    }

    /// Records that there was no answer.
    pub fn record_silence(&mut self, now: Timestamp) {
        if self.status != ReportStatus::Silent {
            (self.status, self.since) = (ReportStatus::Silent, now);
        }
    }

    pub const fn status(&self) -> ReportStatus {
        self.status
    }

    /// Returns the last report.
    pub const fn view(&self) -> Option<&ClusterView> {
        self.view.as_ref()
    }

    /// Returns when the last report arrived, unless a later request has had another result.
    pub(super) fn received_at(&self) -> Option<Timestamp> {
        (self.status == ReportStatus::Received).then_some(self.answered)
    }

    /// Returns whether the node has answered recently.
    fn is_alive(&self, now: Timestamp) -> bool {
        !matches!(self.status, ReportStatus::NotAsked | ReportStatus::Silent) && now.since(self.answered) <= REACHED_FOR
    }
}

fn claims_to_lead(view: &ClusterView) -> bool {
    view.leader_id.is_some() && view.leader_id == view.node_id
}

/// A node in its role as a witness.
// No page reads `leads_since`, `alone_since` or `knows`. They are released fields, from which `compat` draws its verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct Member {
    /// The index in the list.
    pub index: usize,
    pub url: Arc<str>,
    pub id: Option<String>,
    pub report_status: ReportStatus,
    /// Whether the node has reported recently.
    pub reached: bool,
    /// Since when all requests have been answered, or all have failed.
    pub since: Timestamp,
    /// When the latest report was requested.
    pub asked: Timestamp,
    pub term: Option<u64>,
    /// The index of the node that this one reports as the leader.
    pub leader: Option<usize>,
    pub leads_since: Option<Timestamp>,
    pub alone_since: Option<Timestamp>,
    /// The number of nodes in the cluster according to this node.
    pub knows: usize,
    /// Whether the reachable nodes count this one as a member of their cluster; also while none of them names its peers.
    pub known: bool,
    pub foreign: bool,
    pub same_as: Option<usize>,
}

impl Member {
    /// Returns whether the node counts towards this cluster: it belongs to it, and is not merely another address of a
    /// node in the list.
    pub const fn is_ours(&self) -> bool {
        !self.foreign && self.same_as.is_none()
    }

    /// Returns whether the node counts towards the majority. An outdated address in the list does not.
    pub const fn votes(&self) -> bool {
        self.is_ours() && self.known
    }
}

/// All opinions at one moment. Nodes are identified by their positions in `members`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OpinionMatrix {
    pub now: Timestamp,
    pub members: Vec<Member>,
    /// The browser's opinion of each node.
    pub browser: Vec<Opinion>,
    /// Each node's opinion of each node.
    pub opinions: Vec<Vec<Opinion>>,
    /// The number of nodes that are not in the list, but that a reachable node considers healthy.
    pub unlisted: usize,
    /// The pairs of nodes of which the first tests the second.
    pub tests: Vec<(usize, usize)>,
    /// The path of the last message of each node, as pairs of sender and receiver.
    pub messages: Vec<Vec<(usize, usize)>>,
    /// The longest interval between two tests of a node.
    pub interval: Duration,
}

impl OpinionMatrix {
    /// Combines the browser's information about the listed nodes (`observed`) with their reports (`reports`), which are
    /// keyed by address.
    pub fn of(observed: &[ObservedNode], reports: &BTreeMap<Arc<str>, NodeReport>, now: Timestamp) -> Self {
        let nothing = NodeReport::default();
        let reports: Vec<&NodeReport> =
            observed.iter().map(|node| reports.get(&node.url).unwrap_or(&nothing)).collect();
        let intervals = reports.iter().filter_map(|report| report.view.as_ref()?.interval);
        let longest = intervals.max().map_or(USUAL_TEST_INTERVAL, Duration::from_millis);
        let interval = longest.clamp(Duration::from_millis(100), Duration::from_secs(60));
        let names = names(observed, &reports);
        let old_after = outdated_after(observed.len(), interval);
        let mut members: Vec<Member> =
            (0..observed.len()).map(|place| member(place, reports[place], &names, observed, now)).collect();
        let mut opinions = vec![vec![Opinion::default(); observed.len()]; observed.len()];
        let mut tests = Vec::new();
        let (mut known, mut unlisted) = (BTreeSet::new(), BTreeSet::new());
        for (from, report) in reports.iter().enumerate() {
            let (Some(view), false) = (&report.view, members[from].foreign) else { continue };
            let own = observed.iter().position(|node| Some(node.index) == members[from].same_as).unwrap_or(from);
            let is_witness = members[from].reached;
            for peer in &view.peers {
                let Some(to) = names.position(peer.node_id.as_deref(), peer.url.as_deref()) else {
                    let is_well = PeerState::of(peer.state.as_deref()) == PeerState::Correct;
                    unlisted.extend(peer.node_id.as_deref().filter(|_| is_witness && is_well));
                    continue;
                };
                known.extend(is_witness.then_some(to));
                if to != from && to != own {
                    opinions[from][to] = opinion(peer, report, &names, observed, old_after, is_witness, now);
                }
            }
            if is_witness && members[from].is_ours() {
                let tested = view.tests.iter().filter_map(|id| names.position(Some(id), None));
                tests.extend(tested.filter(|to| *to != from).map(|to| (from, to)));
            }
        }
        for (place, member) in members.iter_mut().enumerate() {
            member.known = known.is_empty() || member.reached || known.contains(&place);
        }
        let way = |report: &&NodeReport| {
            let tree = report.view.iter().flat_map(|view| &view.broadcast.tree);
            tree.filter_map(|(from, to)| Some((names.position(Some(from), None)?, names.position(Some(to), None)?)))
                .collect()
        };
        let messages = reports.iter().map(way).collect();
        let browser =
            observed.iter().zip(&reports).map(|(node, report)| seen_by_browser(node, report, old_after, now)).collect();
        Self { now, members, browser, opinions, unlisted: unlisted.len(), tests, messages, interval }
    }
}

fn member(place: usize, report: &NodeReport, names: &Names<'_>, all: &[ObservedNode], now: Timestamp) -> Member {
    let observed = &all[place];
    let view = report.view.as_ref();
    let leader = view.and_then(|view| view.leader_id.as_deref());
    Member {
        index: observed.index,
        url: Arc::clone(&observed.url),
        id: names.id(place).map(str::to_owned),
        report_status: observed.report_status(report),
        reached: report.status == ReportStatus::Received && observed.is_alive(report, now),
        since: report.since,
        asked: report.asked,
        term: view.and_then(|view| view.term),
        leader: leader.and_then(|id| names.position(Some(id), None)).map(|place| all[place].index),
        leads_since: report.leads_since,
        alone_since: report.alone_since,
        knows: view.map_or(0, |view| view.peers.len() + 1),
        known: true,
        foreign: observed.foreign,
        same_as: observed.same_as,
    }
}

fn opinion(
    peer: &PeerView,
    report: &NodeReport,
    names: &Names<'_>,
    observed: &[ObservedNode],
    old_after: Duration,
    reached: bool,
    now: Timestamp,
) -> Opinion {
    let state = PeerState::of(peer.state.as_deref());
    let age = peer.age_ms.map(|age| Duration::from_millis(age) + now.since(report.answered));
    let author = report.view.as_ref().and_then(|view| view.node_id.as_deref());
    let tests_itself = is_own_test(author, peer.tested_by.as_deref(), peer.heard_from.as_deref());
    let source = (state != PeerState::Unknown).then(|| match &peer.heard_from {
        Some(id) if !tests_itself => Source::Heard(names.position(Some(id), None).map(|place| observed[place].index)),
        _ => Source::Tested,
    });
    let stale = !reached || age.is_some_and(|age| age > old_after);
    let PeerView { round_trip_ms, clock_offset_ms, .. } = *peer;
    Opinion { state, source, age, round_trip_ms, clock_offset_ms, stale }
}

/// An answer to the page proves that the node is alive. Without a recent one, the failover core's assessment is used.
fn seen_by_browser(observed: &ObservedNode, report: &NodeReport, old_after: Duration, now: Timestamp) -> Opinion {
    let tested = Some(Source::Tested);
    if observed.is_alive(report, now) {
        let took = report.answered.since(report.asked);
        return Opinion {
            state: PeerState::Correct,
            source: tested,
            age: Some(now.since(report.answered)),
            round_trip_ms: Some(took.as_secs_f64() * 1_000.0),
            clock_offset_ms: None,
            stale: false,
        };
    }
    let reports = matches!(report.status, ReportStatus::Received | ReportStatus::Silent);
    // The health checks of a node without reports are less frequent.
    let old_after = if reports { old_after } else { CHECK_EVERY * 2 };
    let (state, found_at) = match observed.state {
        NodeState::Unknown => return Opinion::default(),
        state if state.is_down() => (PeerState::Faulty, observed.last_checked),
        // It should have sent another report.
        state if state.answers() && reports => (PeerState::Suspect, Some(now)),
        state if state.answers() => (PeerState::Correct, observed.last_seen),
        _ => (PeerState::Suspect, observed.last_checked),
    };
    // An unanswered request is a failed test.
    let found_at = if observed.report_status(report) == ReportStatus::Silent { Some(now) } else { found_at };
    let age = found_at.map(|at| now.since(at));
    let stale = age.is_none_or(|age| age > old_after);
    Opinion { state, source: tested, age, round_trip_ms: None, clock_offset_ms: None, stale }
}

#[cfg(test)]
mod tests {
    use super::scene::Scene;
    use super::*;

    fn ms(value: u64) -> Duration {
        Duration::from_millis(value)
    }

    #[test]
    fn an_opinion_says_how_it_was_come_by_how_old_it_is_and_how_long_the_test_took() {
        let mut scene = Scene::new(3);
        scene.says_of_old(1, 2, "correct", Some(0), 800);
        scene.later(400);
        let matrix = scene.matrix();
        let heard = matrix.opinions[1][2];
        assert_eq!((heard.source, heard.age, heard.stale), (Some(Source::Heard(Some(0))), Some(ms(1_200)), false));
        let tested = matrix.opinions[0][1];
        assert_eq!((tested.source, tested.round_trip_ms), (Some(Source::Tested), Some(1.5)));
        assert_eq!(matrix.opinions[1][1], Opinion::default(), "a node has no opinion about itself");
    }

    /// Regression test: such a node was displayed as suspect a few seconds after it had answered.
    #[test]
    fn a_healthy_node_without_reports_stays_healthy_until_its_last_answer_is_old() {
        let mut scene = Scene::new(2);
        scene.does_not_tell(0);
        scene.later(4_000);
        let seen = scene.matrix().browser[0];
        assert_eq!((seen.state, seen.age, seen.stale), (PeerState::Correct, Some(ms(14_000)), false));
        scene.later(11_000);
        assert!(scene.matrix().browser[0].stale);
    }

    /// Regression test: a broken connection was reported seconds too late when its node had just heard from another
    /// one that the node on the other side was alive.
    #[test]
    fn who_tests_a_node_itself_has_its_own_opinion_of_it_whatever_it_heard_since() {
        let mut scene = Scene::new(3);
        scene.says(0, 1, "faulty", Some(2));
        assert_eq!(scene.matrix().opinions[0][1].source, Some(Source::Heard(Some(2))));
        scene.is_tested_by(0, 1, 0);
        assert_eq!(scene.matrix().opinions[0][1].source, Some(Source::Tested));
        assert_eq!(scene.verdict().kind(), "one-way-cut");
    }

    #[test]
    fn what_a_node_that_is_not_reached_said_is_stale_at_once() {
        let mut scene = Scene::new(3);
        scene.falls_silent(1, 100);
        let matrix = scene.matrix();
        assert!(!matrix.members[1].reached && matrix.opinions[1][0].stale && !matrix.opinions[0][1].stale);
        let mut scene = Scene::new(3);
        scene.later(2_600);
        assert!(
            scene.matrix().opinions.iter().flatten().all(|opinion| !opinion.says(PeerState::Correct)),
            "outdated opinions assert nothing"
        );
    }

    #[test]
    fn in_a_large_cube_news_may_be_older() {
        assert_eq!([1, 3, 8].map(|nodes| outdated_after(nodes, USUAL_TEST_INTERVAL)), [ms(5_000); 3]);
        assert_eq!(outdated_after(16, USUAL_TEST_INTERVAL), ms(6_000));
        assert_eq!(outdated_after(3, ms(4_000)), ms(16_000));
    }

    #[test]
    fn an_answer_to_the_page_is_a_sign_of_life_and_without_one_the_verdict_of_the_failover_counts() {
        let mut scene = Scene::new(3);
        scene.observed[0].state = NodeState::Failed;
        scene.falls_silent(1, 100);
        scene.observed[2].state = NodeState::Failed;
        scene.falls_silent(2, 100);
        let browser: Vec<PeerState> = scene.matrix().browser.iter().map(|opinion| opinion.state).collect();
        assert_eq!(browser, [PeerState::Correct, PeerState::Suspect, PeerState::Faulty]);
    }

    #[test]
    fn nodes_are_known_by_their_ids_and_by_their_addresses_where_those_are_missing() {
        let mut scene = Scene::new(3);
        scene.names_peers_by_address_alone(0);
        let matrix = scene.matrix();
        assert!(matrix.opinions[0][1].says(PeerState::Correct) && matrix.opinions[0][2].says(PeerState::Correct));
        assert_eq!(matrix.tests.len(), 6);
        assert_eq!(matrix.leader(), Some(0));
    }

    /// Regression test: the hypercube of eight nodes was drawn with wrong numbers if a node was down before the page
    /// was opened.
    #[test]
    fn a_node_that_never_answered_is_known_by_what_others_call_it() {
        let mut scene = Scene::new(8);
        scene.kill(3);
        scene.observed[3].id = None;
        scene.reports.remove("http://node-3");
        let ids: Vec<Option<String>> = scene.matrix().members.into_iter().map(|member| member.id).collect();
        assert_eq!(ids, (0..8).map(|id| Some(id.to_string())).collect::<Vec<_>>());
    }

    #[test]
    fn peers_that_are_not_in_the_list_and_answers_without_peers_are_no_error() {
        let mut scene = Scene::new(3);
        scene.observed.pop();
        let matrix = scene.matrix();
        assert_eq!((matrix.members.len(), matrix.opinions.len(), matrix.members[0].knows), (2, 2, 3));
        let mut scene = Scene::new(2);
        scene.tells(0, ClusterView::default());
        assert_eq!(scene.matrix().opinions[0][1], Opinion::default());
    }
}
