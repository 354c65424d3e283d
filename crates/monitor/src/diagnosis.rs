//! What the evidence of all nodes shows at one moment. Nothing here remembers anything.

use std::collections::BTreeSet;

use failover::{Duration, FailureReason, Timestamp, sort};

use crate::evidence::{Claim, Evidence};
use crate::observation::is_forbidden;
use crate::peers::Peers;
use crate::policy::{ELECTS_WITHIN, SAME_ROUND, SLOW_FACTOR, SLOW_FROM, TEST_TAKES};
use crate::problem::link_between;
use crate::status::majority;
use crate::track::Finding;
use crate::unlisted::Unlisted;
use crate::{Contact, Failing, Fault, Leader};

pub struct Diagnosis<'a> {
    nodes: &'a [Evidence],
    pub peers: Peers<'a>,
    /// Whether each address stands for a node of this cluster. Of several addresses of one node, one does.
    members: Vec<bool>,
    fastest: Duration,
    /// When any node was last heard.
    heard_at: Timestamp,
    pub any_answers: bool,
    /// Only a limiter, a firewall or a cache answers, in place of the nodes.
    pub is_intercepted: bool,
    pub has_reports: bool,
    /// No node answers, and some have only just ceased to. The first one to be lost is then merely the first that was asked again.
    may_be_disconnected: bool,
    /// That of the newest term.
    pub leader: Option<Leader>,
    /// When a node that answers last said that it follows a working leader.
    quorum_seen: Option<Timestamp>,
    /// When that leader has last spoken itself; `None` if it cannot be asked, so that the word of its followers has to do.
    pub leader_heard_at: Option<Timestamp>,
    /// The pairs of running nodes of which the first has failed to reach the second.
    pub failing_tests: BTreeSet<(usize, usize)>,
    /// The links between these, each with its lower position first.
    pub failing_links: BTreeSet<(usize, usize)>,
    /// The links of which one end does not take the other for alive.
    pub unproven_links: BTreeSet<(usize, usize)>,
    pub size: usize,
    /// How many members run without being listed.
    pub unlisted: usize,
    pub unlisted_members: Unlisted,
}

impl<'a> Diagnosis<'a> {
    pub fn new(nodes: &'a [Evidence]) -> Self {
        let members = members(nodes);
        let listed = members.iter().filter(|is_member| **is_member).count();
        let reports = || nodes.iter().filter_map(Evidence::report);
        let of_members =
            || (0..nodes.len()).filter(|node| members[*node]).filter_map(|node| Some((node, nodes[node].report()?)));
        let unlisted_members = Unlisted::new(of_members(), listed);
        let unlisted = of_members().map(|(_, report)| report.unlisted()).min().unwrap_or(0);
        let any_answers = nodes.iter().any(Evidence::is_witness);

        let mut diagnosis = Self {
            nodes,
            peers: Peers::new(nodes),
            members,
            fastest: nodes.iter().filter_map(Evidence::latency).min().unwrap_or_default(),
            heard_at: nodes.iter().filter_map(Evidence::heard_at).max().unwrap_or_default(),
            any_answers,
            is_intercepted: any_answers && nodes.iter().all(|node| !node.is_witness() || node.is_hidden_by_limiter()),
            has_reports: reports().next().is_some(),
            may_be_disconnected: !any_answers && nodes.iter().any(|node| node.contact() == Contact::Doubtful),
            leader: None,
            quorum_seen: None,
            leader_heard_at: None,
            failing_tests: BTreeSet::new(),
            failing_links: BTreeSet::new(),
            unproven_links: BTreeSet::new(),
            size: reports().map(|report| report.size).max().filter(|size| *size > 1).unwrap_or(listed),
            unlisted,
            unlisted_members,
        };

        diagnosis.leader = diagnosis.find_leader();
        let in_quorum = diagnosis.witnesses().filter(|node| diagnosis.is_in_quorum(*node) == Some(true));
        let quorum_seen = in_quorum.map(|node| diagnosis.peers.claims[node].at).max();
        diagnosis.quorum_seen = quorum_seen;
        let can_be_asked = |node: &Evidence| node.contact() != Contact::Lost && !node.is_hidden_by_limiter();
        let leader = diagnosis.leader.filter(|leader| can_be_asked(&nodes[leader.node]));
        diagnosis.leader_heard_at = leader.map(|leader| diagnosis.peers.claims[leader.node].at);
        diagnosis.failing_tests = diagnosis.find_failing_tests();
        diagnosis.failing_links =
            sort::collect(diagnosis.failing_tests.iter().map(|(from, to)| link_between(*from, *to)));
        diagnosis.unproven_links = diagnosis.find_unproven_links();
        diagnosis
    }

    pub fn witnesses(&self) -> impl Iterator<Item = usize> {
        (0..self.nodes.len()).filter(|node| self.nodes[*node].is_witness())
    }

    pub fn evidence(&self) -> &'a [Evidence] {
        self.nodes
    }

    /// Returns the members that answer and call themselves the leader, each with its claim.
    pub fn claimants(&self) -> impl Iterator<Item = (usize, Claim)> {
        let claims = self.witnesses().filter(|node| self.members[*node]).map(|node| (node, self.peers.claims[node]));
        // A node without a majority leads nobody, whatever it claims.
        claims.filter(|(node, claim)| claim.leader == Some(*node) && claim.quorum != Some(false))
    }

    /// Returns when a leader that answers last said that it has a majority.
    pub fn led_at(&self) -> Option<Timestamp> {
        self.claimants().filter(|(_, claim)| claim.quorum == Some(true)).map(|(_, claim)| claim.at).max()
    }

    pub fn is_member(&self, node: usize) -> bool {
        self.members[node]
    }

    /// Returns whether the node is known to run, by its own answers or those of its peers.
    pub fn is_running(&self, node: usize) -> bool {
        self.nodes[node].contact().answers() || self.peers.reached[node] == Some(true)
    }

    /// Returns whether the node counts as running only because its silence has not lasted long enough yet. That is measured
    /// against the others, because a hidden page asks only once a minute.
    pub fn may_have_frozen(&self, node: usize) -> bool {
        let evidence = &self.nodes[node];
        evidence.contact().answers() && evidence.heard_at().is_none_or(|at| self.heard_at.since(at) > SAME_ROUND)
    }

    /// Returns whether the node may have frozen, and its peers miss it too. Their failing tests then say nothing about its links.
    pub fn seems_frozen(&self, node: usize) -> bool {
        self.may_have_frozen(node) && self.has_failed_test(node)
    }

    /// Returns whether any peer has failed to reach the node.
    fn has_failed_test(&self, node: usize) -> bool {
        self.failing_tests.iter().any(|(_, tested)| *tested == node)
    }

    pub fn reports_quorum(&self) -> bool {
        self.peers.claims.iter().any(|claim| claim.quorum.is_some())
    }

    /// Returns whether a node follows a leader that has a majority. The leader's own word counts for more, because a
    /// follower only knows that it receives heartbeats.
    pub fn is_in_quorum(&self, node: usize) -> Option<bool> {
        let claim = self.peers.claims[node];
        match claim.leader.filter(|leader| *leader < self.nodes.len()) {
            _ if claim.quorum != Some(true) => claim.quorum,
            Some(leader) if self.peers.leads_unreachably(leader) => Some(false),
            Some(leader) if !self.is_running(leader) => None,
            None if self.nodes[node].report().is_some_and(|report| report.misses_unlisted_leader) => None,
            Some(leader) if self.nodes[leader].is_witness() => self.peers.claims[leader].quorum.or(claim.quorum),
            _ => claim.quorum,
        }
    }

    /// Returns whether the leader that a node names cannot be asked if it has a majority.
    pub fn has_hidden_leader(&self, node: usize) -> bool {
        self.peers.claims[node]
            .leader
            .and_then(|leader| self.nodes.get(leader))
            .is_some_and(|leader| !leader.is_witness())
    }

    /// Returns whether a booking at this node may get to the leader, which the node may be itself.
    pub fn may_pass_bookings_on(&self, node: usize) -> bool {
        let leader = self.peers.claims[node].leader;
        let refuses = self.nodes[node].forwards_writes == Some(false);
        let is_cut = leader.is_some_and(|leader| self.failing_tests.contains(&(node, leader)));
        leader == Some(node) || !(refuses || is_cut)
    }

    /// Returns whether a member that the list lacks leads, and none of the listed ones passes bookings on to it.
    pub fn is_leader_out_of_reach(&self) -> bool {
        let follows_unlisted =
            |node: usize| self.peers.claims[node].leader.is_none() && self.is_in_quorum(node) == Some(true);
        self.unlisted > 0
            && self.size > self.nodes.len()
            && self.witnesses().any(follows_unlisted)
            && !self.witnesses().any(|node| self.may_pass_bookings_on(node))
    }

    /// Returns whether a node that is lost goes on leading, while no booking can get to it. No maintenance plans that.
    pub fn keeps_bookings_out(&self, node: usize) -> bool {
        let is_out_of_reach = match self.absence(node) {
            Finding::Present(Fault::UnreachableLeader) => return true,
            Finding::Present(Fault::Unreachable { .. }) => true,
            // It seems to have restarted whenever its peers' tests are newer than its last check.
            Finding::Unknown => self.nodes[node].contact() == Contact::Lost && self.may_have_restarted(node),
            _ => false,
        };
        is_out_of_reach
            && self.peers.is_followed(node)
            && !self.witnesses().any(|other| self.may_pass_bookings_on(other))
    }

    /// Terms go back with a restore, so an old word gives way to a leader with a majority.
    fn find_leader(&self) -> Option<Leader> {
        let led_at = self.led_at();
        let counts = |node: &usize| self.members[*node] && led_at < Some(self.peers.claims[*node].at + ELECTS_WITHIN);
        let named = (0..self.nodes.len()).filter(counts).filter_map(|witness| {
            let claim = self.peers.claims[witness];
            let node = claim.leader.filter(|leader| *leader < self.nodes.len())?;
            let is_followed = self.nodes[witness].is_witness() && self.is_in_quorum(witness) != Some(false);
            Some((claim.term, is_followed && self.is_running(node), node))
        });
        named.max().map(|(term, leads, node)| Leader { node, term, leads })
    }

    pub fn absence(&self, node: usize) -> Finding {
        let evidence = &self.nodes[node];
        let reason = evidence.facts().and_then(|facts| facts.reason);
        match evidence.contact() {
            Contact::Unchecked | Contact::Doubtful => Finding::Unknown,
            Contact::Lost if self.may_be_disconnected => Finding::Unknown,
            Contact::Lost if self.may_have_restarted(node) => Finding::Unknown,
            Contact::Lost if is_forbidden(evidence.failure()) && self.peers.reached[node] != Some(false) => {
                Finding::Present(Fault::Forbidden)
            }
            Contact::Lost if self.is_running(node) => {
                let failure = evidence.facts().and_then(|facts| facts.check?.result.err());
                let by_gateway = evidence.is_watched() && matches!(failure, Some(FailureReason::Status(502 | 504)));
                Finding::Present(Fault::Unreachable { by_gateway })
            }
            Contact::Lost if self.peers.leads_unreachably(node) => Finding::Present(Fault::UnreachableLeader),
            // Its peers are in a majority, and will tell whether it has died this time.
            Contact::Lost if evidence.keeps_dropping_out() && self.quorum_seen.is_some() => Finding::Unknown,
            Contact::Lost => Finding::Present(Fault::Down(reason)),
            Contact::Irregular | Contact::Returning | Contact::Steady => Finding::Absent,
        }
    }

    /// Returns whether its peers have reached a node only since the observer last tried to.
    fn may_have_restarted(&self, node: usize) -> bool {
        let evidence = &self.nodes[node];
        let tests = self.nodes.iter().flat_map(Evidence::tests).filter(|test| test.peer == node);
        let passed = tests.filter(|test| test.passed == Some(true) && test.at > evidence.tests_count_from());
        self.is_running(node) && passed.map(|test| test.at).min().is_some_and(|at| evidence.is_refusal_older_than(at))
    }

    /// Returns `finding` for a node that answers. One that is lost has no other problem that could be seen.
    pub fn if_answering(&self, node: usize, finding: Finding) -> Finding {
        match self.nodes[node].contact() {
            Contact::Unchecked | Contact::Doubtful => Finding::Unknown,
            Contact::Lost => Finding::Hidden,
            contact if contact.answers() && self.members[node] => finding,
            _ => Finding::Absent,
        }
    }

    pub fn isolation(&self, node: usize) -> Finding {
        match self.is_in_quorum(node) {
            Some(false) if self.has_quorum_beside(node) => Finding::Present(Fault::CutOff),
            // Without any majority, there is none to be cut off from.
            Some(false) => Finding::Unknown,
            Some(true) => Finding::present_if(self.is_left_behind(node), Fault::CutOff),
            None => Finding::Absent,
        }
    }

    /// Returns whether another node follows a working leader, by what it has said in the same round as this one. The word of a slow
    /// peer is older, and counts only if it already misses this node.
    fn has_quorum_beside(&self, node: usize) -> bool {
        let at = self.peers.claims[node].at;
        let is_late_witness = |peer: usize| {
            self.is_in_quorum(peer) == Some(true)
                && self.peers.claims[peer].at + SAME_ROUND + self.news_take(peer) >= at
        };
        self.quorum_seen.is_some_and(|seen| seen + SAME_ROUND >= at) || self.peers.missed_by(node).any(is_late_witness)
    }

    /// Returns how long news from a node may take. The request that brings it waits for the one before it.
    pub fn news_take(&self, node: usize) -> Duration {
        2 * self.nodes[node].latency().unwrap_or_default()
    }

    /// Returns since when only another gateway reaches a node, while a majority goes on without it. That gateway is on its side of
    /// a partition, and sees no majority from which it could be cut off.
    pub fn runs_apart_since(&self, node: usize) -> Option<Timestamp> {
        let is_missed_by_majority =
            self.peers.reached[node] == Some(false) && self.quorum_seen.is_some() && !self.peers.is_followed(node);
        let dispute = self.nodes[node].dispute();
        dispute.since.filter(|_| is_missed_by_majority && dispute.verdict.is_reached())
    }

    /// Returns whether only another gateway reaches a node, and no majority is there to say whether it has rejoined.
    pub fn may_run_apart(&self, node: usize) -> bool {
        self.quorum_seen.is_none() && self.nodes[node].dispute().verdict.is_reached()
    }

    /// Returns whether the majority goes on without a node that claims to be part of it. Its word may come from a proxy's cache.
    fn is_left_behind(&self, node: usize) -> bool {
        if !self.has_failed_test(node) || self.peers.reached[node] != Some(false) {
            return false;
        }
        let Some(leader) = self.leader.filter(|leader| leader.leads && leader.node != node) else { return false };

        // A node that has just frozen has no recent word.
        let claim = self.peers.claims[node];
        let is_recent = self.quorum_seen.is_some_and(|at| claim.at + SAME_ROUND >= at);
        is_recent && (claim.term < leader.term || self.failing_tests.contains(&(leader.node, node)))
    }

    pub fn failing_calls(&self, node: usize) -> Finding {
        let evidence = &self.nodes[node];
        match evidence.fails_calls() {
            Some(true) => Finding::Present(Fault::FailingCalls(Failing::Calls)),
            Some(false) => Finding::present_if(evidence.fails_only_checks(), Fault::FailingCalls(Failing::Checks)),
            None => Finding::Unknown,
        }
    }

    /// Returns whether the request for a node's report fails, which the gateways make too. They ask an older backend for nothing but
    /// its health.
    pub fn withholds_report(&self, node: usize) -> bool {
        self.peers.claims[node].quorum.is_some() && self.nodes[node].was_unserved()
    }

    /// A page's own connection may be slow, or one of its gateways. So it goes by their verdict, if there are any, and otherwise
    /// by the contrast to another node.
    pub fn slowness(&self, node: usize, is_slow_at_gateways: Option<bool>) -> Finding {
        let evidence = &self.nodes[node];

        // A request that has timed out does not show that the node is quick again.
        if evidence.has_ceased_to_serve() && !evidence.has_erred() && is_slow_at_gateways != Some(false) {
            return Finding::Unknown;
        }

        let Some(latency) = evidence.latency().filter(|latency| *latency >= SLOW_FROM) else { return Finding::Absent };
        let is_of_gateway = evidence.facts().is_some_and(|facts| facts.is_of_gateway);
        match is_slow_at_gateways {
            Some(true) => Finding::Certain(Fault::Slow(latency)),
            Some(false) => Finding::Absent,
            None if is_of_gateway || latency / SLOW_FACTOR > self.fastest => Finding::Present(Fault::Slow(latency)),
            None => Finding::Unknown,
        }
    }

    pub fn misconfiguration(&self, node: usize) -> Finding {
        match self.nodes[node].facts() {
            Some(facts) if facts.is_foreign => Finding::Present(Fault::OtherCluster),
            Some(facts) if self.nodes[node].contact() != Contact::Unchecked => {
                facts.same_as.map_or(Finding::Absent, |first| Finding::Present(Fault::SameAs(first)))
            }
            _ => Finding::Unknown,
        }
    }

    fn find_failing_tests(&self) -> BTreeSet<(usize, usize)> {
        let mut failing = BTreeSet::new();
        for from in self.witnesses().filter(|node| self.members[*node]) {
            for test in self.nodes[from].tests().iter().filter(|test| test.is_own && test.passed == Some(false)) {
                // A restarted node is called faulty until it has been tested again.
                let is_recent =
                    self.nodes.get(test.peer).is_some_and(|peer| test.at >= peer.tests_count_from() + TEST_TAKES);
                // What answers at the address of a dead member does not make that member run.
                if is_recent && self.members[test.peer] && self.is_running(test.peer) {
                    failing.insert((from, test.peer));
                }
            }
        }
        failing
    }

    pub fn reaches(&self, from: usize, to: usize) -> bool {
        self.reached_by(from).any(|peer| peer == to)
    }

    /// Returns the peers that have passed a node's own tests.
    fn reached_by(&self, node: usize) -> impl Iterator<Item = usize> {
        self.nodes[node].tests().iter().filter(|test| test.is_own && test.passed == Some(true)).map(|test| test.peer)
    }

    /// Returns each node that [reaches](Self::reaches) another, with that one.
    pub fn passing_tests(&self) -> impl Iterator<Item = (usize, usize)> {
        (0..self.nodes.len()).flat_map(move |from| self.reached_by(from).map(move |to| (from, to)))
    }

    /// A test in the opposite direction outweighs only hearsay.
    fn find_unproven_links(&self) -> BTreeSet<(usize, usize)> {
        let mut links = BTreeSet::new();
        for from in self.witnesses() {
            let tests = self.nodes[from].tests().iter().filter(|test| test.peer < self.nodes.len());
            let doubts = tests.filter(|test| test.passed != Some(true));
            let unproven = doubts.filter(|test| test.is_own || !self.reaches(test.peer, from)).map(|test| test.peer);
            links.extend(unproven.map(|to| link_between(from, to)));
        }
        links
    }

    /// Returns whether the tests find nothing wrong between this node and any other that runs. Those of an unlisted member are unknown.
    pub fn has_sound_links(&self, node: usize) -> bool {
        let is_own = |&(one, other): &(usize, usize)| {
            (one == node || other == node) && self.is_running(one) && self.is_running(other)
        };
        let is_tested =
            self.nodes[node].report().is_some() && self.peers.reached[node] != Some(false) && self.unlisted == 0;
        is_tested && !self.nodes[node].tests().is_empty() && !self.unproven_links.iter().any(is_own)
    }

    /// Returns whether both ends of a link have given their reports.
    pub fn have_reported(&self, (one, other): (usize, usize)) -> bool {
        [one, other].iter().all(|node| self.nodes.get(*node).is_some_and(|node| node.report().is_some()))
    }

    /// Returns whether one end of a link gives no report although it is in service, and the other has not reached it either. A
    /// node of an older backend hides nothing, because it has never told of a cut.
    pub fn hides_link(&self, (one, other): (usize, usize)) -> bool {
        let is_silent = |node: usize| {
            let evidence = &self.nodes[node];
            let is_older = evidence.is_witness() && evidence.is_anonymous() && !evidence.is_hidden_by_limiter();
            evidence.report().is_none() && !evidence.is_planned() && !is_older
        };
        (is_silent(one) && !self.reaches(other, one)) || (is_silent(other) && !self.reaches(one, other))
    }

    /// Returns whether a majority of the nodes runs, whatever the state of their links.
    pub fn has_majority(&self) -> bool {
        self.running() >= majority(self.size)
    }

    /// Returns how many members run, listed or not.
    pub fn running(&self) -> usize {
        (0..self.nodes.len()).filter(|node| self.members[*node] && self.is_running(*node)).count() + self.unlisted
    }

    /// Returns when a node was last lost, of those that still are.
    pub fn lost_node_at(&self) -> Option<Timestamp> {
        self.nodes.iter().filter(|node| node.contact() == Contact::Lost).map(Evidence::contact_since).max()
    }

    /// Returns whether another cluster answers at most of the addresses, and what is left of this one has no majority. The other may
    /// have replaced it, and take everybody else's bookings.
    pub fn is_outsider(&self) -> bool {
        self.foreigners().count() >= majority(self.nodes.len())
            && self.witnesses().all(|node| self.peers.claims[node].quorum == Some(false))
    }

    /// Returns the addresses at which another cluster answers.
    pub fn foreigners(&self) -> impl Iterator<Item = usize> {
        (0..self.nodes.len()).filter(|node| self.nodes[*node].contact().answers() && !self.nodes[*node].is_witness())
    }
}

fn members(nodes: &[Evidence]) -> Vec<bool> {
    let is_first = |node: &Evidence| node.facts().is_none_or(|facts| !facts.is_foreign && facts.same_as.is_none());
    let mut members: Vec<bool> = nodes.iter().map(is_first).collect();
    for (index, node) in nodes.iter().enumerate().filter(|(_, node)| node.is_witness()) {
        if let Some(first) = node.facts().and_then(|facts| facts.same_as)
            && members.get(first) == Some(&true)
            && !nodes[first].is_witness()
        {
            members.swap(first, index);
        }
    }
    members
}
