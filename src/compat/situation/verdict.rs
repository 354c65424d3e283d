//! Derives one or several findings about the state of the cluster from all opinions at one moment. Pure.
//!
//! If one of two connected nodes considers the other faulty, the direct link between them is cut in that direction.
//! Groups that are not connected and consider each other faulty form a split. A node that the browser cannot reach
//! provides no opinions.

use super::connections::{Connections, TEST_LIMIT};
use super::finding::{Finding, Party};
use super::opinion::{Opinion, OpinionMatrix, PeerState, ReportStatus};
use crate::api_service::failover::{Duration, Timestamp};
use monitor::majority;

/// How long the browser has to fail to reach a node before it is reported.
const BROWSER_GRACE: Duration = Duration::from_secs(1);
/// How long a node has to be without a majority before it is reported. An election may cause this briefly.
const ALONE_FOR: Duration = Duration::from_secs(3);
/// How long an old leader has to insist before it is reported. It learns of a new one by the next message.
const CLAIM_HOLDS: Duration = Duration::from_secs(3);

/// All findings, the most severe first. There is always at least one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub findings: Vec<Finding>,
    /// The number of further nodes that may fail before the majority is lost; `None` while it is unknown.
    pub may_fail: Option<usize>,
    /// The indexes of the nodes that form the majority or, without one, the largest connected group.
    pub main: Vec<usize>,
    /// The indexes of the nodes that only this browser cannot reach.
    pub from_here: Vec<usize>,
    /// The indexes of the addresses that belong to none of the cluster's nodes.
    pub strangers: Vec<usize>,
    /// Whether a node's report is overdue and another node misses it too. The health checks take longer to notice.
    pub misses_a_node: bool,
    /// The number of nodes of the cluster, whether they are in the list or not.
    pub size: usize,
    /// The index of the leader.
    pub leader: Option<usize>,
}

#[cfg(test)]
impl crate::operator::matrix::scene::Scene {
    pub fn verdict(&self) -> Verdict {
        Verdict::of(&self.matrix())
    }
}

impl Verdict {
    /// Evaluates all opinions.
    pub fn of(matrix: &OpinionMatrix) -> Self {
        let judge = Judge::new(matrix);
        let mut findings: Vec<Finding> = judge.foreign().into_iter().collect();
        let majority = judge.majority();
        let cuts = judge.cuts();
        let hubs = judge.hubs(&cuts);
        let parted = judge.connections.parts.len() > 1;
        match &majority {
            Majority::Gone(finding) => findings.push(finding.clone()),
            Majority::Left(_) if parted => findings.push(judge.split()),
            _ => {}
        }
        findings.extend(judge.two_leaders());
        findings.extend(cuts);
        findings.extend(judge.same_nodes());
        if findings.is_empty() {
            findings.push(judge.agreement());
        } else if !parted && !matches!(majority, Majority::Gone(_)) {
            // The other sentences say nothing about the nodes that are down.
            findings.extend(judge.unreachable());
        }
        let may_fail = match majority {
            // A node whose first report is still on its way is not a failed one.
            Majority::Left(_) if judge.waits_for_first_reports() => None,
            // One node has to remain that can lead all the others.
            Majority::Left(spare) => Some(hubs.map_or(spare, |hubs| spare.min(hubs.saturating_sub(1)))),
            Majority::Gone(_) => Some(0),
            Majority::Unknown => None,
        };
        let from_here = findings.iter().filter_map(|finding| match finding {
            Finding::Cut { from: Party::Browser, to, .. } => Some(*to),
            _ => None,
        });
        let strangers: Vec<usize> = judge.ours.iter().copied().filter(|place| !matrix.members[*place].known).collect();
        Self {
            may_fail,
            main: judge.listed(judge.main_part()),
            from_here: from_here.collect(),
            strangers: judge.listed(&strangers),
            misses_a_node: judge.ours.iter().any(|place| judge.is_missed(*place)),
            size: judge.size(),
            leader: matrix.leader(),
            findings,
        }
    }

    /// Returns the value for `data-kind`.
    pub fn kind(&self) -> &'static str {
        self.findings.first().map_or("waiting", Finding::kind)
    }

    /// Returns whether the nodes that reach each other are no majority.
    pub fn is_quorum_lost(&self) -> bool {
        self.findings.iter().any(|finding| matches!(finding, Finding::NoQuorum { .. }))
    }

    /// Returns whether any node has reported lately. None has to a hidden page, and some backends never do. Only the health checks
    /// then say who is in contact with a majority.
    pub(crate) fn has_witnesses(&self) -> bool {
        !self.main.is_empty()
    }

    /// Returns whether reports are missing or differ.
    pub fn is_unsettled(&self) -> bool {
        matches!(self.findings.first(), Some(Finding::Waiting { .. }))
    }

    /// Returns whether a finding reports a cut connection of this node.
    pub fn is_cut(&self, index: usize) -> bool {
        self.findings.iter().any(|finding| match finding {
            Finding::Cut { from, to, .. } => *to == index || *from == Party::Node(index),
            _ => false,
        })
    }
}

/// What remains of the majority.
enum Majority {
    /// It exists as long as at most this many further nodes fail.
    Left(usize),
    Gone(Finding),
    Unknown,
}

struct Judge<'a> {
    matrix: &'a OpinionMatrix,
    /// The nodes of this cluster, each once.
    ours: Vec<usize>,
    connections: Connections,
}

impl<'a> Judge<'a> {
    fn new(matrix: &'a OpinionMatrix) -> Self {
        let ours = (0..matrix.members.len()).filter(|place| matrix.members[*place].is_ours()).collect();
        Self { matrix, ours, connections: Connections::of(matrix) }
    }

    /// Returns the nodes that form the majority or, without one, the largest connected group.
    fn main_part(&self) -> &[usize] {
        self.connections.parts.first().map_or(&[], Vec::as_slice)
    }

    fn listed(&self, places: &[usize]) -> Vec<usize> {
        places.iter().map(|place| self.matrix.members[*place].index).collect()
    }

    fn foreign(&self) -> Option<Finding> {
        let foreign = self.matrix.members.iter().filter(|member| member.foreign);
        let nodes: Vec<usize> = foreign.map(|member| member.index).collect();
        (!nodes.is_empty()).then_some(Finding::Foreign { nodes })
    }

    fn same_nodes(&self) -> Vec<Finding> {
        let again =
            |member: &super::opinion::Member| Some(Finding::SameNode { first: member.same_as?, again: member.index });
        self.matrix.members.iter().filter_map(again).collect()
    }

    /// Returns the size of the cluster: the largest number of nodes that any node knows or, if none names its peers, the
    /// length of the list.
    fn size(&self) -> usize {
        let known = self.connections.reached.iter().map(|place| self.matrix.members[*place].knows);
        known.max().filter(|known| *known > 1).unwrap_or(self.ours.len())
    }

    /// Returns whether a node of the main part considers this node alive, although the browser does not reach it.
    fn vouched_for(&self, place: usize) -> bool {
        let main = self.main_part();
        let member = &self.matrix.members[place];
        // Tests from before the browser lost contact are not conclusive.
        let after = member.since + BROWSER_GRACE;
        main.iter().any(|from| {
            let opinion = &self.matrix.opinions[*from][place];
            let later = opinion.found_at(self.matrix.now).is_some_and(|at| at >= after);
            opinion.says(PeerState::Correct) && opinion.is_tested() && later
        })
    }

    fn is_missed(&self, place: usize) -> bool {
        let doubts = |opinion: &Opinion| opinion.says(PeerState::Suspect) || opinion.says(PeerState::Faulty);
        doubts(&self.matrix.browser[place]) && self.matrix.opinions.iter().any(|row| doubts(&row[place]))
    }

    fn majority(&self) -> Majority {
        let size = self.size();
        if size == 0 {
            return Majority::Unknown;
        }
        let needed = majority(size);
        let main = self.main_part();
        let elsewhere = |place: &usize| !self.connections.reached.contains(place);
        // Nodes that report no opinions, and nodes that only the browser cannot reach, are not lost.
        let voters = || self.ours.iter().filter(|place| self.matrix.members[**place].votes());
        let others = voters().filter(|place| elsewhere(place));
        let alive = |place: &&usize| self.matrix.browser[**place].says(PeerState::Correct) || self.vouched_for(**place);
        let together = main.len() + others.filter(alive).count() + self.matrix.unlisted;
        let now = self.matrix.now;
        let alone = |place: &usize| {
            let since = self.matrix.members[*place].alone_since;
            since.is_some_and(|since| now.since(since) >= ALONE_FOR)
        };
        let all_alone = !main.is_empty() && main.iter().all(alone);
        if together >= needed && !all_alone {
            return Majority::Left(together - needed);
        }
        let lost = |place: &&usize| {
            let accused = main.iter().any(|from| self.matrix.opinions[*from][**place].says(PeerState::Faulty));
            let faulty = self.matrix.browser[**place].says(PeerState::Faulty);
            !main.contains(place) && !self.vouched_for(**place) && (faulty || accused)
        };
        if all_alone || size.saturating_sub(voters().filter(lost).count()) < needed {
            return Majority::Gone(Finding::NoQuorum { together, needed, size });
        }
        Majority::Unknown
    }

    fn split(&self) -> Finding {
        let parts: Vec<Vec<usize>> = self.connections.parts.iter().map(|part| self.listed(part)).collect();
        let (majority, others) =
            parts.split_first().map_or((Vec::new(), Vec::new()), |(first, others)| (first.clone(), others.to_vec()));
        Finding::Split { majority, others }
    }

    /// A claim to be the leader conflicts with a newer one only if it is still made some time after the newer one became
    /// known. A node without a majority leads nobody, whatever it claims.
    fn two_leaders(&self) -> Option<Finding> {
        let members = self.connections.reached.iter().map(|place| &self.matrix.members[*place]);
        let members = members.filter(|member| member.alone_since.is_none());
        let mut leaders: Vec<_> =
            members.filter_map(|member| Some((member.term?, member.leads_since?, member))).collect();
        failover::sort::by_key(&mut leaders, |(term, ..)| std::cmp::Reverse(*term));
        let (&(term, since, leader), others) = leaders.split_first()?;
        let (old_term, _, deposed) = others.iter().find(|(_, _, other)| other.asked >= since + CLAIM_HOLDS)?;
        let (leader, deposed) = (leader.index, deposed.index);
        Some(Finding::TwoLeaders { leader, term, deposed, old_term: *old_term })
    }

    /// Finds nodes that test another one unsuccessfully although they are connected to it.
    fn cuts(&self) -> Vec<Finding> {
        let mut cuts = Vec::new();
        for &from in &self.connections.reached {
            for &to in &self.connections.reached {
                if self.connections.are_connected(from, to) && self.fails_to_reach(from, to) {
                    let members = &self.matrix.members;
                    let back = !self.fails_to_reach(to, from);
                    cuts.push(Finding::Cut { from: Party::Node(members[from].index), to: members[to].index, back });
                }
            }
        }
        for &to in &self.ours {
            let member = &self.matrix.members[to];
            let lost =
                member.report_status == ReportStatus::Silent && !self.matrix.browser[to].says(PeerState::Correct);
            if lost && self.vouched_for(to) {
                cuts.push(Finding::Cut { from: Party::Browser, to: member.index, back: false });
            }
        }
        cuts
    }

    /// Returns how many nodes of the main part have no cut link to another node; `None` if that is true of all.
    fn hubs(&self, cuts: &[Finding]) -> Option<usize> {
        let has_cut = |node: &usize| {
            cuts.iter().any(
                |cut| matches!(cut, Finding::Cut { from: Party::Node(from), to, .. } if from == node || to == node),
            )
        };
        let main = self.listed(self.main_part());
        Some(main.iter().filter(|node| !has_cut(node)).count()).filter(|hubs| *hubs < main.len())
    }

    /// Returns whether a test of `to` by `from` failed after `to` had begun to answer the browser.
    fn fails_to_reach(&self, from: usize, to: usize) -> bool {
        let opinion = &self.matrix.opinions[from][to];
        let up = self.matrix.members[to].since + TEST_LIMIT;
        let after: Option<Timestamp> = opinion.found_at(self.matrix.now).filter(|at| *at >= up);
        opinion.says(PeerState::Faulty) && opinion.is_tested() && after.is_some()
    }

    /// Returns whether a node has not answered since the page was opened, nor failed to.
    fn waits_for_first_reports(&self) -> bool {
        self.ours.iter().any(|place| self.matrix.members[*place].report_status == ReportStatus::NotAsked)
    }

    /// Returns what each other node that reports, and the browser, say about a node; `None` for what is outdated.
    fn states_of(&self, to: usize) -> Vec<Option<PeerState>> {
        let witnesses = self.connections.reached.iter().filter(|from| **from != to);
        // The nodes know nothing about an address that does not belong to their cluster.
        let witnesses = witnesses.filter(|_| self.matrix.members[to].known);
        let opinions = witnesses.map(|from| &self.matrix.opinions[*from][to]).chain([&self.matrix.browser[to]]);
        opinions.map(|opinion| (!opinion.stale).then_some(opinion.state)).collect()
    }

    /// Returns the nodes that answer no one, if there are any.
    fn unreachable(&self) -> Option<Finding> {
        let down = |to: &&usize| self.states_of(**to).iter().all(|state| *state == Some(PeerState::Faulty));
        let nodes: Vec<usize> = self.ours.iter().filter(down).map(|to| self.matrix.members[*to].index).collect();
        (!nodes.is_empty()).then_some(Finding::Unreachable { nodes })
    }

    /// Returns whether all nodes that were asked agree about every node.
    fn agreement(&self) -> Finding {
        let says = |place: &usize, status| self.matrix.members[*place].report_status == status;
        let is_mute = |place: &usize| says(place, ReportStatus::Unsupported) || says(place, ReportStatus::Silent);
        if self.ours.iter().all(is_mute) && self.ours.iter().any(|place| says(place, ReportStatus::Unsupported)) {
            return Finding::Untold;
        }
        if self.waits_for_first_reports() {
            // The page has just been opened. Naming each node that is still missing would only flicker.
            return Finding::Waiting { about: Vec::new() };
        }
        let (mut about, mut faulty) = (Vec::new(), Vec::new());
        for &to in &self.ours {
            let states = self.states_of(to);
            let index = self.matrix.members[to].index;
            let report =
                matches!(self.matrix.members[to].report_status, ReportStatus::Received | ReportStatus::Unsupported);
            match states.first().copied().flatten() {
                Some(PeerState::Correct) if report && all_alike(&states) => {}
                Some(PeerState::Faulty) if all_alike(&states) => faulty.push(index),
                _ => about.push(index),
            }
        }
        if about.is_empty() && !self.connections.reached.is_empty() {
            Finding::Agree { faulty }
        } else {
            Finding::Waiting { about }
        }
    }
}

fn all_alike(states: &[Option<PeerState>]) -> bool {
    states.array_windows().all(|[one, next]| one == next)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operator::matrix::scene::Scene;

    fn finding(scene: &Scene) -> Finding {
        let findings = scene.verdict().findings;
        findings.into_iter().next().unwrap_or(Finding::Untold)
    }

    #[test]
    fn nodes_that_all_reach_each_other_agree_and_a_minority_may_fail() {
        for (nodes, may_fail) in [(1, 0), (2, 0), (3, 1), (5, 2), (8, 3), (16, 7)] {
            let verdict = Scene::new(nodes).verdict();
            assert_eq!(verdict.findings, [Finding::Agree { faulty: vec![] }], "{nodes} nodes");
            assert_eq!((verdict.kind(), verdict.may_fail), ("agree", Some(may_fail)), "{nodes} nodes");
            assert_eq!(verdict.main, (0..nodes).collect::<Vec<_>>());
        }
    }

    /// Regression test: an outdated address in the list counted as a lost node.
    #[test]
    fn the_majority_is_that_of_the_cluster_and_not_of_the_list() {
        let mut scene = Scene::new(4);
        scene.is_unknown_to_all(3);
        scene.kill(3);
        assert_eq!((scene.verdict().may_fail, finding(&scene)), (Some(1), Finding::Agree { faulty: vec![3] }));
        scene.kill(2);
        assert_eq!(scene.verdict().may_fail, Some(0), "two of three are a majority");
        let mut scene = Scene::new(3);
        scene.observed.pop();
        assert_eq!(scene.verdict().may_fail, Some(1), "the third node is not in the list");
    }

    #[test]
    fn an_empty_list_says_nothing_and_nothing_is_said_before_anybody_told() {
        let verdict = Scene::new(0).verdict();
        assert_eq!((verdict.kind(), verdict.may_fail), ("waiting", None));
        let mut scene = Scene::new(3);
        scene.reports.pop_first();
        let verdict = scene.verdict();
        assert_eq!(verdict.findings, [Finding::Waiting { about: vec![] }], "the first reports arrive one by one");
        assert_eq!(verdict.may_fail, None);
        scene.reports.clear();
        assert_eq!(scene.verdict().kind(), "waiting");
    }

    #[test]
    fn a_killed_node_is_agreed_upon_once_all_have_found_out_and_one_less_may_fail() {
        for (nodes, may_fail) in [(3, 0), (5, 1), (8, 2), (16, 6)] {
            let mut scene = Scene::new(nodes);
            scene.kill(1);
            let verdict = scene.verdict();
            assert_eq!(verdict.findings, [Finding::Agree { faulty: vec![1] }], "{nodes} nodes");
            assert_eq!(verdict.may_fail, Some(may_fail), "{nodes} nodes");
            // One node has not received the information yet.
            scene.says_of_old(0, 1, "correct", Some(nodes - 1), 4_500);
            assert_eq!(finding(&scene), Finding::Waiting { about: vec![1] }, "{nodes} nodes");
        }
    }

    #[test]
    fn one_direction_that_is_cut_is_named_in_each_direction_and_between_any_two() {
        for nodes in [2, 3, 5, 8, 16] {
            for (from, to) in [(0, 1), (1, 0)] {
                let mut scene = Scene::new(nodes);
                scene.says(from, to, "faulty", None);
                let cut = Finding::Cut { from: Party::Node(from), to, back: true };
                let verdict = scene.verdict();
                assert_eq!(verdict.findings, [cut], "{nodes} nodes");
                assert!(verdict.is_cut(from) && verdict.is_cut(to));
                // Of three nodes, the third is all that connects the two.
                assert_eq!(verdict.may_fail, if nodes == 3 { Some(0) } else { Scene::new(nodes).verdict().may_fail });
            }
        }
    }

    #[test]
    fn a_frozen_node_that_never_reported_is_not_waited_for() {
        let mut scene = Scene::new(5);
        scene.kill(2);
        scene.reports.pop_first();
        assert_eq!(scene.verdict().may_fail, None, "node 0 may still report");
        let mut scene = Scene::new(5);
        scene.kill(0);
        scene.reports.pop_first();
        let verdict = scene.verdict();
        assert_eq!((verdict.findings, verdict.may_fail), (vec![Finding::Agree { faulty: vec![0] }], Some(1)));
    }

    #[test]
    fn a_cut_beside_dead_nodes_does_not_hide_them() {
        let mut scene = Scene::new(8);
        [1, 4].into_iter().for_each(|node| scene.kill(node));
        scene.says(0, 3, "faulty", None);
        let cut = Finding::Cut { from: Party::Node(0), to: 3, back: true };
        let verdict = scene.verdict();
        assert_eq!(verdict.findings, [cut, Finding::Unreachable { nodes: vec![1, 4] }]);
        assert_eq!(verdict.may_fail, Some(1));
    }

    #[test]
    fn who_only_heard_that_a_node_is_faulty_is_not_cut_off_from_it() {
        let mut scene = Scene::new(3);
        scene.says(0, 1, "faulty", None);
        scene.says(2, 1, "faulty", Some(0));
        assert_eq!(finding(&scene), Finding::Cut { from: Party::Node(0), to: 1, back: true });
    }

    #[test]
    fn two_nodes_that_do_not_reach_each_other_and_are_reached_by_a_third_one_are_cut_both_ways() {
        let mut scene = Scene::new(3);
        scene.says(0, 1, "faulty", None);
        scene.says(1, 0, "faulty", None);
        let cut = |from, to| Finding::Cut { from: Party::Node(from), to, back: false };
        assert_eq!(scene.verdict().findings, [cut(0, 1), cut(1, 0)]);
    }

    #[test]
    fn a_node_that_came_back_a_moment_ago_is_not_called_cut_off_for_a_test_that_failed_before() {
        let mut scene = Scene::new(3);
        scene.says(0, 1, "faulty", None);
        scene.answers_since(1, 300);
        assert_eq!(finding(&scene), Finding::Waiting { about: vec![1] });
    }

    #[test]
    fn parts_that_do_not_reach_each_other_are_a_split_with_its_majority_first() {
        let parts: [(usize, &[usize]); 5] =
            [(3, &[2]), (5, &[3, 4]), (5, &[0]), (8, &[5, 6, 7]), (16, &[0, 1, 2, 3, 4])];
        for (nodes, minority) in parts {
            let mut scene = Scene::new(nodes);
            scene.split(minority);
            let majority = (0..nodes).filter(|node| !minority.contains(node)).collect();
            let expected = Finding::Split { majority, others: vec![minority.to_vec()] };
            let verdict = scene.verdict();
            assert_eq!(verdict.findings, [expected], "{nodes} nodes");
            assert_eq!((verdict.kind(), verdict.may_fail), ("split", Some(nodes - minority.len() - nodes / 2 - 1)));
        }
    }

    #[test]
    fn a_split_is_named_although_one_side_has_not_found_out_all_of_it() {
        let mut scene = Scene::new(5);
        scene.split(&[3, 4]);
        // Node 3 knows node 0 only through the others, and tests it only after it has given those up.
        scene.says_of_old(3, 0, "correct", Some(1), 3_500);
        scene.says_of_old(3, 4, "correct", Some(1), 3_500);
        assert_eq!(finding(&scene).kind(), "split");
        // One side has just completed its three tests, the other one only two.
        scene.says(1, 3, "suspect", None);
        scene.says(3, 1, "faulty", None);
        assert_eq!(finding(&scene).kind(), "split");
    }

    #[test]
    fn a_split_without_a_majority_and_too_many_nodes_that_are_gone_leave_no_quorum() {
        let mut scene = Scene::new(2);
        scene.split(&[1]);
        assert_eq!(finding(&scene), Finding::NoQuorum { together: 1, needed: 2, size: 2 });
        let mut scene = Scene::new(8);
        scene.split(&[0, 1, 2, 3]);
        assert_eq!(finding(&scene), Finding::NoQuorum { together: 4, needed: 5, size: 8 });
        for (nodes, killed) in [(3, 2), (5, 3), (16, 8)] {
            let mut scene = Scene::new(nodes);
            (0..killed).for_each(|node| scene.kill(node));
            let verdict = scene.verdict();
            let (together, needed) = (nodes - killed, nodes / 2 + 1);
            assert_eq!(verdict.findings, [Finding::NoQuorum { together, needed, size: nodes }]);
            assert_eq!(verdict.may_fail, Some(0));
        }
        let mut scene = Scene::new(3);
        (0..3).for_each(|node| scene.kill(node));
        assert_eq!(finding(&scene), Finding::NoQuorum { together: 0, needed: 2, size: 3 }, "no node is left");
    }

    #[test]
    fn a_majority_that_raft_has_not_heard_for_seconds_is_none() {
        let mut scene = Scene::new(3);
        scene.hears_no_majority_for(1_000);
        assert_eq!(scene.verdict().kind(), "agree", "an election can take that long");
        scene.hears_no_majority_for(4_000);
        assert_eq!(scene.verdict().kind(), "no-quorum");
    }

    #[test]
    fn of_two_that_claim_to_lead_the_older_term_is_deposed() {
        let mut scene = Scene::new(3);
        scene.leads(0, 7, 20_000);
        scene.leads(2, 8, 5_000);
        assert_eq!(finding(&scene), Finding::TwoLeaders { leader: 2, term: 8, deposed: 0, old_term: 7 });
        // The old leader may not have heard of the election yet.
        let mut scene = Scene::new(3);
        scene.leads(0, 7, 20_000);
        scene.leads(2, 8, 2_000);
        assert_eq!(scene.verdict().kind(), "agree");
    }

    #[test]
    fn a_split_says_beside_itself_who_is_deposed() {
        let mut scene = Scene::new(5);
        scene.split(&[3, 4]);
        scene.leads(4, 2, 30_000);
        scene.leads(0, 3, 4_000);
        let kinds: Vec<&str> = scene.verdict().findings.iter().map(Finding::kind).collect();
        assert_eq!(kinds, ["split", "two-leaders"]);
    }

    #[test]
    fn a_node_of_another_cluster_and_a_second_address_are_named_and_not_counted() {
        let mut scene = Scene::new(4);
        scene.observed[3].foreign = true;
        let verdict = scene.verdict();
        assert_eq!(
            (verdict.findings.first(), verdict.main),
            (Some(&Finding::Foreign { nodes: vec![3] }), vec![0, 1, 2])
        );
        let mut scene = Scene::new(3);
        scene.second_address_of(1);
        let verdict = scene.verdict();
        assert_eq!(verdict.findings, [Finding::SameNode { first: 1, again: 3 }]);
        assert_eq!(verdict.may_fail, Some(1), "four addresses belong to three nodes");
    }

    #[test]
    fn a_node_that_the_browser_alone_does_not_reach_is_cut_off_from_the_browser() {
        let mut scene = Scene::new(3);
        scene.lost_to_the_browser(2, 5_000);
        let cut = Finding::Cut { from: Party::Browser, to: 2, back: false };
        let verdict = scene.verdict();
        assert_eq!((verdict.findings, verdict.may_fail), (vec![cut], Some(1)));
        // As long as the others have not tested the node since then, it may be down.
        scene.lost_to_the_browser(2, 1_200);
        assert_eq!(finding(&scene), Finding::Waiting { about: vec![2] });
    }

    #[test]
    fn nothing_is_agreed_upon_by_what_is_old_or_not_known() {
        let mut scene = Scene::new(3);
        scene.later(6_000);
        let verdict = scene.verdict();
        assert_eq!((verdict.kind(), verdict.may_fail), ("waiting", None));
        for state in ["unknown", "suspect", "a word that nobody knows"] {
            let mut scene = Scene::new(3);
            scene.says(1, 2, state, None);
            assert_eq!(finding(&scene), Finding::Waiting { about: vec![2] }, "{state}");
        }
        let mut scene = Scene::new(3);
        scene.says_of_old(1, 2, "correct", Some(0), 5_500);
        assert_eq!(finding(&scene), Finding::Waiting { about: vec![2] });
    }

    #[test]
    fn nodes_that_do_not_tell_are_counted_as_the_browser_sees_them() {
        let mut scene = Scene::new(3);
        (0..3).for_each(|node| scene.does_not_tell(node));
        let verdict = scene.verdict();
        assert_eq!((verdict.findings, verdict.may_fail), (vec![Finding::Untold], Some(1)));
        scene.kill(0);
        assert_eq!(scene.verdict().findings, [Finding::Untold], "there is nothing to wait for");
        let mut scene = Scene::new(3);
        scene.does_not_tell(2);
        assert_eq!(scene.verdict().findings, [Finding::Agree { faulty: vec![] }]);
    }
}
