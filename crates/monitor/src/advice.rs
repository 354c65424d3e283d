//! What to do about each problem. Advice is data: the page, alerts and the gateway's log only put it into words.

use std::collections::BTreeMap;

use failover::FailureReason;

use crate::{Bookings, Contact, Elsewhere, Failing, FailsAt, Fault, Group, Key, NodeStatus, Problem, Status};

/// Of those with the same stake, the most useful comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Remedy {
    /// The cluster is about to mend itself.
    Wait,
    Stop,
    Start,
    Restart,
    /// Repair the network between the nodes, or on the way to them.
    RepairLink,
    /// Read the log. If it shows nothing, the requests have failed on the way.
    ReadLog,
    /// The cause has to be found first. That is better than a guess.
    Unknown,
    CorrectList,
}

impl Remedy {
    /// Returns the name in test hooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Wait => "wait",
            Self::Stop => "stop",
            Self::Start => "start",
            Self::Restart => "restart",
            Self::RepairLink => "repair-link",
            Self::ReadLog => "read-log",
            Self::Unknown => "unknown",
            Self::CorrectList => "correct-list",
        }
    }
}

/// One thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    pub remedy: Remedy,
    /// Where to do it; none if it concerns the cluster as a whole.
    pub nodes: Vec<usize>,
    /// What it is for, all of one kind; none for nodes that are suspected, in maintenance or outside the list, between two stops of
    /// bookings, and while no node answers.
    pub problems: Vec<Problem>,
}

const FIND_CAUSE: Advice = Advice { remedy: Remedy::Unknown, nodes: Vec::new(), problems: Vec::new() };
const LIST_LEADER: Advice = Advice { remedy: Remedy::CorrectList, nodes: Vec::new(), problems: Vec::new() };
/// The nodes work, as another gateway shows.
const REPAIR_GATEWAY: Advice = Advice { remedy: Remedy::RepairLink, nodes: Vec::new(), problems: Vec::new() };

/// What a remedy may win. The more important comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stake {
    /// The way to a leader that the others follow, for lack of which bookings have stopped. No further voter would help.
    Leader,
    /// A node or a link that the majority lacks, even if the cause has yet to be found.
    Majority,
    /// The good working of nodes that are there.
    Service,
    /// The way from this page to a node, which travellers may not use while bookings go on.
    Sight,
}

impl Stake {
    fn of(problem: &Problem, remedy: Remedy, status: &Status) -> Self {
        let is_stopped = status.is_stopped();
        let is_of_leader = matches!(problem.key, Key::Absent(node) if status.nodes[node].is_followed);
        let is_away = matches!(problem.key, Key::Absent(_) | Key::UnlistedDown | Key::CutOff(_) | Key::Link(..));
        match problem.fault {
            Fault::Unreachable { .. } if is_of_leader && is_stopped && !status.is_stop_ending() => Self::Leader,
            _ if is_away || remedy == Remedy::Wait => Self::Majority,
            Fault::FailingCalls(Failing::CallsFromHere) if !is_stopped => Self::Sight,
            _ => Self::Service,
        }
    }
}

/// What is the same for all problems. Counting it for each of a thousand nodes would block a page.
#[derive(Clone, Copy)]
struct Majority {
    /// Enough nodes answer.
    answers: bool,
    /// One of them reaches enough others to be elected.
    can_elect: bool,
    /// Bookings are known to need none of the nodes that have a problem.
    is_dependable: bool,
    /// Enough of the nodes that answer follow a leader, so the silent ones are not what holds its majority together.
    is_seen: bool,
    /// Bookings have stopped, and so many nodes deny a majority that the others cannot be one, as on the far side of a partition.
    is_known_lost: bool,
    /// The nodes that fail travellers' reads are named. Those of an older backend never are.
    is_failing_node_named: bool,
}

impl Status {
    /// Works out what to do. Nodes with the same fault and the same remedy share an entry.
    pub(crate) fn find_advice(&self) -> Vec<Advice> {
        // While no node answers, only a gateway can tell dead nodes from a broken way to them.
        if self.bookings == Bookings::No && self.answering() == 0 {
            let is_any_checked = self.nodes.iter().any(|node| node.contact != Contact::Unchecked);
            let run_elsewhere = self.nodes_where(|node| node.elsewhere.is_reached()).len() >= self.needed();
            let foreign: Vec<Problem> =
                self.problems.iter().copied().filter(|problem| problem.fault == Fault::OtherCluster).collect();
            let first = if run_elsewhere {
                REPAIR_GATEWAY
            } else if self.is_way_at_fault {
                Advice { remedy: Remedy::RepairLink, nodes: self.missing(), problems: Vec::new() }
            } else {
                FIND_CAUSE
            };
            return is_any_checked
                .then_some(first)
                .into_iter()
                .chain(for_groups(Remedy::CorrectList, &foreign))
                .collect();
        }

        let saying = |quorum: bool| self.nodes_where(|node| node.answers() && node.is_in_quorum == Some(quorum)).len();
        let majority = Majority {
            answers: self.short_of_majority() == 0,
            can_elect: self.can_elect(),
            is_dependable: self.tolerance(&[]).is_some()
                && self.nodes.iter().all(|node| node.reports_quorum || !node.answers()),
            is_seen: saying(true).saturating_sub(self.counted_twice()) >= self.needed(),
            is_known_lost: self.is_stopped() && self.size.saturating_sub(saying(false) + self.unlisted) < self.needed(),
            is_failing_node_named: self.problems.iter().any(fails_reads)
                && self.nodes.iter().all(|node| node.reports_quorum),
        };

        let mut by_remedy: BTreeMap<(Stake, Remedy), Vec<Problem>> = BTreeMap::new();
        for problem in &self.problems {
            if let Some(remedy) = self.remedy(problem, majority) {
                by_remedy.entry((Stake::of(problem, remedy, self), remedy)).or_default().push(*problem);
            }
        }

        let mut all = Vec::from_iter(self.is_leader_out_of_reach.then_some(LIST_LEADER));
        for ((_, remedy), problems) in by_remedy {
            all.extend(for_groups(remedy, &problems));
        }

        if self.stops_recur && all.is_empty() {
            all.push(if self.was_last_stop_at_gateway { REPAIR_GATEWAY } else { FIND_CAUSE });
        }

        let suspected = self.nodes_where(NodeStatus::is_only_suspected);
        if !suspected.is_empty() && self.bookings != Bookings::No {
            all.push(Advice { remedy: Remedy::ReadLog, nodes: suspected, problems: Vec::new() });
        }

        // Somebody may be working on these machines, so they come last. A node that answers may be unable to vote in their place.
        if self.may_lack_nodes() && all.iter().all(|advice| advice.remedy != Remedy::Wait) {
            let mut by_remedy: BTreeMap<Remedy, Vec<usize>> = BTreeMap::new();
            for node in self.nodes_where(is_stopped_for_maintenance) {
                by_remedy.entry(self.remedy_for_absence(node, Fault::Down(None), majority)).or_default().push(node);
            }
            all.extend(by_remedy.into_iter().map(|(remedy, nodes)| Advice { remedy, nodes, problems: Vec::new() }));
        }
        all
    }

    /// Returns whether travellers get nowhere, and the nodes may be the cause.
    fn may_lack_nodes(&self) -> bool {
        let fault = self.problem(Key::FailingBookings).map(|problem| problem.fault);
        let is_at_gateway = matches!(fault, Some(Fault::FailingBookings { at: FailsAt::Gateway, .. }));
        let fails_requests = |node: &usize| self.problem(Key::FailingCalls(*node)).is_some();
        let in_service = self.nodes_where(|node| node.answers() && !node.is_out_of_service());
        let do_all_fail = !in_service.is_empty() && in_service.iter().all(fails_requests);
        // A doubt may come from the mistakes of two clients.
        let lacks_stand_in = self.unserved.by_nodes
            && self.needs.stand_ins.iter().filter_map(|node| self.nodes.get(*node)).any(is_stopped_for_maintenance);
        self.is_stopped() || ((self.bookings == Bookings::No || lacks_stand_in || do_all_fail) && !is_at_gateway)
    }

    fn can_elect(&self) -> bool {
        let can_vote = |node: usize| self.nodes[node].answers() && self.problem(Key::CutOff(node)).is_none();
        let cuts = self.cuts_among(can_vote);
        let voters: Vec<usize> = (0..self.nodes.len()).filter(|node| can_vote(*node)).collect();
        let has_enough = |node: &usize| voters.len() + self.unlisted - cuts.get(node).unwrap_or(&0) >= self.needed();
        self.short_of_majority() == 0 && voters.iter().any(has_enough)
    }

    /// Returns `None` for a problem that follows from others, stands behind a graver one of its node, or is the observer's own.
    fn remedy(&self, problem: &Problem, majority: Majority) -> Option<Remedy> {
        let is_cut_off = |node: usize| self.problem(Key::CutOff(node)).is_some();
        let is_absent = |node: usize| self.problem(Key::Absent(node)).is_some();
        Some(match (problem.key, problem.fault) {
            (_, Fault::Offline { .. }) => return None,
            (_, Fault::FailingBookings { .. }) if self.is_stopped() => return None,
            (_, Fault::FailingBookings { at: FailsAt::Booking, .. }) if self.is_leader_out_of_reach => return None,
            (_, Fault::FailingBookings { at: FailsAt::Read(_), .. }) if majority.is_failing_node_named => return None,
            (_, Fault::Stopped) => return self.remedy_for_stop(majority),
            (Key::Link(one, other), _) if is_cut_off(one) || is_cut_off(other) => return None,
            (Key::Absent(node), _) if self.nodes[node].elsewhere.is_reached() && is_cut_off(node) => return None,
            (Key::Unstable(node), _) if self.nodes[node].problems[0].key != problem.key => return None,
            // These take some seconds to end when their node has ceased to answer.
            (Key::FailingCalls(node) | Key::Lagging(node) | Key::Slow(node), _) if is_absent(node) => return None,
            // The proxy of a dead member may have fallen back to another node.
            (_, Fault::SameAs(_)) if self.problem(Key::UnlistedDown).is_some() => return None,
            (Key::Absent(node), fault) => self.remedy_for_absence(node, fault, majority),
            // Its disk may hang, or its log may differ from the leader's.
            (Key::CutOff(node), _) if !self.nodes[node].is_parted => Remedy::ReadLog,
            (_, Fault::Down(_) | Fault::UnlistedDown { .. }) => Remedy::Start,
            (_, Fault::Unreachable { .. } | Fault::Forbidden | Fault::UnreachableLeader) => Remedy::RepairLink,
            (_, Fault::CutOff | Fault::LinkCut { .. }) => Remedy::RepairLink,
            (_, Fault::FailingBookings { at: FailsAt::Gateway, .. }) => Remedy::RepairLink,
            (_, Fault::FailingCalls(Failing::CallsFromHere)) => Remedy::RepairLink,
            (_, Fault::FailingBookings { .. } | Fault::FailingCalls(_) | Fault::Lagging { .. } | Fault::Slow(_)) => {
                Remedy::ReadLog
            }
            (_, Fault::Unstable { .. }) => Remedy::Unknown,
            (_, Fault::OtherCluster | Fault::SameAs(_)) => Remedy::CorrectList,
        })
    }

    fn remedy_for_absence(&self, node: usize, fault: Fault, majority: Majority) -> Remedy {
        let status = &self.nodes[node];
        // Until its absence is confirmed, another gateway may turn out to take bookings through it.
        let is_confirmed = self.problem(Key::Absent(node)).is_some_and(|absence| absence.is_confirmed);
        let is_missed_everywhere =
            is_confirmed && status.elsewhere == Elsewhere::Unheard && !self.is_lost_leader_in_use;
        let remedy = match (fault, status.failure) {
            // The others elect a leader as soon as it is silent.
            (Fault::UnreachableLeader, _) if majority.can_elect && is_missed_everywhere => Remedy::Stop,
            (_, Some(reason)) if reason.is_own_error() => Remedy::ReadLog,
            _ if fault.is_unreachable() || status.elsewhere.is_reached() => Remedy::RepairLink,
            // It may be loading its data, which a restart would begin anew.
            (_, Some(FailureReason::Status(503))) => Remedy::Unknown,
            _ if status.is_silent() => {
                // A silent node may still vote.
                let has_nothing_to_lose = majority.is_known_lost && self.problem(Key::Unstable(node)).is_none();
                let is_spare =
                    (majority.is_dependable && status.is_member) || (majority.is_seen && status.is_surely_missed);
                let is_harmless = has_nothing_to_lose || (is_spare && !status.is_followed);
                if is_harmless { Remedy::Restart } else { Remedy::Unknown }
            }
            _ => Remedy::Start,
        };

        // The operator may know a sound machine by this name.
        let may_harm = self.are_names_disputed && matches!(remedy, Remedy::Stop | Remedy::Restart);
        if may_harm { Remedy::Unknown } else { remedy }
    }

    fn is_stop_ending(&self) -> bool {
        self.awaits_election || self.problem(Key::Stopped).is_some_and(|stop| stop.clearing_since.is_some())
    }

    fn remedy_for_stop(&self, majority: Majority) -> Option<Remedy> {
        if self.is_stop_ending() {
            return Some(Remedy::Wait);
        }

        let answering = self.nodes_where(|node| node.contact.answers());
        let do_all_fail_calls = answering.iter().all(|node| self.problem(Key::FailingCalls(*node)).is_some());
        let lacks_voters =
            !majority.answers || self.nodes_where(|node| node.votes).len() + self.unlisted < self.needed();
        let explains_it = |problem: &Problem| match problem.fault {
            Fault::Down(_) | Fault::UnlistedDown { .. } | Fault::CutOff => lacks_voters,
            Fault::LinkCut { .. } => true,
            Fault::FailingCalls(_) => do_all_fail_calls,
            fault => fault.is_unreachable(),
        };
        let awaits_maintenance = !majority.answers && self.nodes.iter().any(is_stopped_for_maintenance);
        if awaits_maintenance || self.is_leader_out_of_reach || self.problems.iter().any(explains_it) {
            return None;
        }
        Some(Remedy::Unknown)
    }
}

fn for_groups(remedy: Remedy, problems: &[Problem]) -> impl Iterator<Item = Advice> + use<> {
    Group::all(problems).into_iter().map(move |Group { problems, nodes }| Advice { remedy, nodes, problems })
}

fn fails_reads(problem: &Problem) -> bool {
    matches!(problem.fault, Fault::FailingCalls(Failing::Calls | Failing::CallsOfGateway))
}

fn is_stopped_for_maintenance(node: &NodeStatus) -> bool {
    node.maintenance.is_some() && node.is_gone()
}
