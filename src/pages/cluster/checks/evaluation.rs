//! Evaluates the twelve checks. Leader, lag, links and margin are the monitor's. Pure functions.

use std::collections::BTreeMap;
use std::sync::Arc;

use monitor::{Key, Leadership, Status, TwoLeaders};

use super::measurements::{Access, NodeMeasurement, Preflight};
use crate::api_service::endpoints::cluster::RaftPart;
use crate::api_service::failover::Duration;
use crate::operator::matrix::{Member, Opinion, OpinionMatrix, PeerState, ReportStatus};

/// Raft needs responses well within a heartbeat interval. This is half of etcd's default interval of 100 ms, which
/// leaves a margin.
const ROUND_TRIP_NOTICED: Duration = Duration::from_millis(50);
const ROUND_TRIP_TOO_LONG: Duration = Duration::from_millis(100);
/// Clocks that differ by more than this distort the displayed delivery times.
const SKEW_NOTICED: Duration = Duration::from_millis(50);
/// CockroachDB stops a node whose clock differs by more than this.
const SKEW_TOO_LARGE: Duration = Duration::from_millis(500);
/// A user who compares clocks notices a larger difference.
const CLOCK_NOTICED: Duration = Duration::from_secs(1);
/// Servers tolerate a clock difference of about a minute in tokens. Beyond it, a session ends too early or too late.
const CLOCK_TOO_FAR: Duration = Duration::from_secs(60);
/// Maximum number of connections that a browser opens to one origin over HTTP/1.1.
pub const SOCKETS: usize = 6;

/// The checks, in display order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Check {
    Leader,
    Terms,
    Lag,
    RoundTrips,
    Skew,
    Versions,
    Identities,
    Access,
    Preflights,
    Sockets,
    Margin,
    Clock,
}

impl Check {
    pub const ALL: [Self; 12] = [
        Self::Leader,
        Self::Terms,
        Self::Lag,
        Self::RoundTrips,
        Self::Skew,
        Self::Versions,
        Self::Identities,
        Self::Access,
        Self::Preflights,
        Self::Sockets,
        Self::Margin,
        Self::Clock,
    ];

    /// Returns the value for `data-check`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Terms => "terms",
            Self::Lag => "lag",
            Self::RoundTrips => "round-trips",
            Self::Skew => "skew",
            Self::Versions => "versions",
            Self::Identities => "identities",
            Self::Access => "cors",
            Self::Preflights => "preflights",
            Self::Sockets => "sockets",
            Self::Margin => "margin",
            Self::Clock => "clock",
        }
    }
}

/// The grade of a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    Pass,
    /// Nothing was measured, or no node reports the value.
    Unknown,
    Warn,
    Fail,
}

impl Grade {
    /// Returns the value for `data-grade`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Pass => "pass",
            Self::Unknown => "unknown",
            Self::Warn => "warn",
            Self::Fail => "fail",
        }
    }

    fn within<T: PartialOrd>(value: T, noticed: T, too_much: T) -> Self {
        if value > too_much {
            Self::Fail
        } else if value > noticed {
            Self::Warn
        } else {
            Self::Pass
        }
    }
}

/// The value that determined the grade. Nodes are identified by their indexes in the list.
#[derive(Clone, Debug, PartialEq)]
pub enum Measured {
    Nothing,
    Leader {
        node: usize,
        term: Option<u64>,
    },
    NoLeader,
    /// Two leaders, each with its term.
    Leaders([(usize, u64); 2]),
    Terms {
        lowest: u64,
        highest: u64,
    },
    Lag {
        node: usize,
        entries: u64,
    },
    /// A duration measured between two nodes.
    Span {
        from: usize,
        to: usize,
        span: Duration,
    },
    /// The first node cannot reach the second one.
    Cut {
        from: usize,
        to: usize,
    },
    /// The nodes that run each version.
    Versions(BTreeMap<Arc<str>, Vec<usize>>),
    /// The number of nodes, all of which belong to this cluster and are in the list only once.
    Distinct(usize),
    /// Nodes that belong to another cluster or are already in the list.
    Strangers(Vec<usize>),
    /// The number of nodes that this page may access.
    Open(usize),
    Closed(Vec<usize>),
    Preflight {
        node: usize,
        times: Preflight,
    },
    Sockets {
        node: usize,
        open: usize,
    },
    Margin(usize),
    Clock {
        off: Duration,
        ahead: bool,
    },
    /// The nodes tell another time than this device, in a zone that nobody names.
    NoZone,
}

/// A check and its result.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    pub check: Check,
    pub grade: Grade,
    pub measured: Measured,
}

impl Outcome {
    /// Returns whether something should be done about it.
    pub fn failed(&self) -> bool {
        matches!(self.grade, Grade::Warn | Grade::Fail)
    }
}

/// What a node in the list reports about itself, and the requests of this page to it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeFacts {
    pub index: usize,
    pub version: Option<Arc<str>>,
    /// The number of requests that the node has not answered yet.
    pub pending: usize,
}

/// The input of all checks at one moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Facts {
    pub matrix: OpinionMatrix,
    pub status: Status,
    pub nodes: Vec<NodeFacts>,
    /// The measurements, by the index of the node in the list.
    pub measurements: BTreeMap<usize, NodeMeasurement>,
}

impl Facts {
    /// Evaluates all checks, in the order of [`Check::ALL`].
    pub fn evaluate(&self) -> Vec<Outcome> {
        let one = |check: Check| {
            let found = match check {
                Check::Leader => self.leader(),
                Check::Terms => self.terms(),
                Check::Lag => self.lag(),
                Check::RoundTrips => self.cut().or_else(|| {
                    let span = |opinion: &Opinion| opinion.round_trip_ms;
                    self.longest(span, ROUND_TRIP_NOTICED, ROUND_TRIP_TOO_LONG)
                }),
                Check::Skew => self.longest(|opinion| opinion.clock_offset_ms, SKEW_NOTICED, SKEW_TOO_LARGE),
                Check::Versions => self.versions(),
                Check::Identities => self.identities(),
                Check::Access => self.access(),
                Check::Preflights => self.preflights(),
                Check::Sockets => self.sockets(),
                Check::Margin => self.margin(),
                Check::Clock => self.clock(),
            };
            let (grade, measured) = found.unwrap_or((Grade::Unknown, Measured::Nothing));
            Outcome { check, grade, measured }
        };
        Check::ALL.map(one).into()
    }

    /// Returns the nodes of this cluster that have reported recently, with their positions in the matrix.
    fn telling(&self) -> impl Iterator<Item = (usize, &Member)> {
        self.matrix.members.iter().enumerate().filter(|(_, member)| member.reached && member.is_ours())
    }

    fn leader(&self) -> Option<(Grade, Measured)> {
        let leadership = if self.telling().next().is_some() {
            self.status.leadership()
        } else {
            self.parts().next()?;
            let claims = self.parts().filter(|(_, part)| part.leads).map(|(node, part)| (node, part.term));
            Leadership::among(&claims.collect::<Vec<_>>())
        };

        Some(match leadership {
            Leadership::Nobody => (Grade::Fail, Measured::NoLeader),
            Leadership::One { node, term } => (Grade::Pass, Measured::Leader { node, term }),
            Leadership::Two(TwoLeaders { leader, term, deposed, old_term }) => {
                (Grade::Fail, Measured::Leaders([(leader, term), (deposed, old_term)]))
            }
        })
    }

    /// Returns the measured part in Raft of each node that reports one.
    fn parts(&self) -> impl Iterator<Item = (usize, RaftPart)> {
        self.measurements.iter().filter_map(|(index, node)| Some((*index, node.raft?)))
    }

    /// Returns whether a comparison of this many nodes says anything: a single one of several always agrees with itself.
    fn can_compare(&self, nodes: usize) -> bool {
        nodes > 1 || self.matrix.members.len() <= 1
    }

    /// Terms may differ by one for a moment during an election.
    fn terms(&self) -> Option<(Grade, Measured)> {
        let reported: Vec<u64> = self.telling().filter_map(|(_, member)| member.term).collect();
        let measured = || self.parts().map(|(_, part)| part.term).collect();
        let terms = if reported.is_empty() { measured() } else { reported };
        if !self.can_compare(terms.len()) {
            return None;
        }
        let (lowest, highest) = (*terms.iter().min()?, *terms.iter().max()?);
        let grade = if highest - lowest <= 1 { Grade::Pass } else { Grade::Fail };
        Some((grade, Measured::Terms { lowest, highest }))
    }

    fn lag(&self) -> Option<(Grade, Measured)> {
        let is_lagging = |node: usize| self.status.problem(Key::Lagging(node)).is_some();
        let lags = self
            .status
            .nodes
            .iter()
            .enumerate()
            .filter_map(|(index, node)| Some((is_lagging(index), node.lag?, index)));
        let (is_lagging, entries, node) = lags.max()?;

        let grade = match self.status.nodes[node].is_behind() {
            _ if is_lagging => Grade::Fail,
            true => Grade::Warn,
            false => Grade::Pass,
        };
        Some((grade, Measured::Lag { node, entries }))
    }

    /// Returns a connection between two nodes that is cut.
    fn cut(&self) -> Option<(Grade, Measured)> {
        let cut = self.status.network.cuts.first()?;
        Some((Grade::Fail, Measured::Cut { from: cut.from, to: cut.to }))
    }

    /// Returns the longest duration that the nodes measured in their recent tests of each other.
    fn longest(
        &self,
        of: impl Fn(&Opinion) -> Option<f64>,
        noticed: Duration,
        too_long: Duration,
    ) -> Option<(Grade, Measured)> {
        let mut longest: Option<(Duration, usize, usize)> = None;
        for (from, witness) in self.telling() {
            for (to, member) in self.telling() {
                let opinion = &self.matrix.opinions[from][to];
                let span = of(opinion).filter(|_| opinion.says(PeerState::Correct)).and_then(span_of);
                if let Some(span) = span.filter(|span| longest.is_none_or(|(known, ..)| *span > known)) {
                    longest = Some((span, witness.index, member.index));
                }
            }
        }
        let (span, from, to) = longest?;
        Some((Grade::within(span, noticed, too_long), Measured::Span { from, to, span }))
    }

    fn versions(&self) -> Option<(Grade, Measured)> {
        let mut versions: BTreeMap<Arc<str>, Vec<usize>> = BTreeMap::new();
        for node in &self.nodes {
            if let Some(version) = &node.version {
                versions.entry(Arc::clone(version)).or_default().push(node.index);
            }
        }
        let grade = match versions.len() {
            _ if !self.can_compare(versions.values().map(Vec::len).sum()) => return None,
            0 => return None,
            1 => Grade::Pass,
            _ => Grade::Fail,
        };
        Some((grade, Measured::Versions(versions)))
    }

    fn identities(&self) -> Option<(Grade, Measured)> {
        let members = &self.matrix.members;
        let strangers: Vec<usize> =
            members.iter().filter(|member| !member.is_ours()).map(|member| member.index).collect();
        if !strangers.is_empty() {
            return Some((Grade::Fail, Measured::Strangers(strangers)));
        }
        let is_silent = |member: &Member| member.report_status == ReportStatus::Silent;
        let known = members.iter().filter(|member| member.id.is_some() && !is_silent(member)).count();
        (known > 0 && self.can_compare(known)).then_some((Grade::Pass, Measured::Distinct(known)))
    }

    fn access(&self) -> Option<(Grade, Measured)> {
        let of = |wanted: Access| {
            let nodes = self.measurements.iter().filter(move |(_, node)| node.access == wanted);
            nodes.map(|(index, _)| *index).collect::<Vec<_>>()
        };
        let (open, closed) = (of(Access::Open), of(Access::Closed));
        if !closed.is_empty() {
            return Some((Grade::Fail, Measured::Closed(closed)));
        }
        (!open.is_empty()).then_some((Grade::Pass, Measured::Open(open.len())))
    }

    fn preflights(&self) -> Option<(Grade, Measured)> {
        let times = self.measurements.iter().filter_map(|(index, node)| Some((*index, node.preflight?)));
        let (node, times) = times.max_by(|(_, one), (_, other)| one.factor().total_cmp(&other.factor()))?;
        let grade = if times.is_repeated() { Grade::Fail } else { Grade::Pass };
        Some((grade, Measured::Preflight { node, times }))
    }

    fn sockets(&self) -> Option<(Grade, Measured)> {
        let of = |node: &NodeFacts| {
            let streams = self.measurements.get(&node.index)?.streams?;
            Some((streams + node.pending, node.index))
        };
        let (open, node) = self.nodes.iter().filter_map(of).max_by_key(|(open, _)| *open)?;
        // With only one connection left, two simultaneous bookings have to wait for each other.
        Some((Grade::within(open, SOCKETS - 2, SOCKETS - 1), Measured::Sockets { node, open }))
    }

    fn margin(&self) -> Option<(Grade, Measured)> {
        // A member outside the list may be a spare, although nobody says so.
        let spare = self.status.may_fail().filter(|spare| *spare > 0 || self.status.unlisted_in_doubt() == 0)?;
        Some((if spare == 0 { Grade::Fail } else { Grade::Pass }, Measured::Margin(spare)))
    }

    /// Compares this device's clock with the median of the nodes' clocks, so that a single node with a wrong clock has
    /// no effect. A time in a guessed zone can confirm the clock, but not refute it.
    fn clock(&self) -> Option<(Grade, Measured)> {
        self.clock_by(false).or_else(|| {
            let guessed = self.clock_by(true)?;
            Some(if guessed.0 == Grade::Pass { guessed } else { (Grade::Unknown, Measured::NoZone) })
        })
    }

    fn clock_by(&self, is_zone_guessed: bool) -> Option<(Grade, Measured)> {
        let nodes = self.measurements.values().filter(|node| node.is_zone_guessed == is_zone_guessed);
        let mut ahead: Vec<f64> = nodes.filter_map(|node| node.ahead_ms).collect();
        ahead.sort_by(f64::total_cmp);
        let ahead = *ahead.get(ahead.len() / 2)?;
        let off = span_of(ahead)?;
        Some((Grade::within(off, CLOCK_NOTICED, CLOCK_TOO_FAR), Measured::Clock { off, ahead: ahead < 0.0 }))
    }
}

/// Converts milliseconds to a duration, ignoring the sign; `None` if the value is not a valid duration.
fn span_of(ms: f64) -> Option<Duration> {
    Duration::try_from_secs_f64(ms.abs() / 1_000.0).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operator::matrix::scene::Scene;

    fn facts_of(scene: &Scene) -> Facts {
        let nodes = scene.observed.len();
        let facts_of = |index| NodeFacts { index, version: Some("1.4.0".into()), pending: 1 };
        let measurement = |index| {
            let preflight = Some(Preflight { plain_ms: 2.0, signed_ms: 2.2 });
            (
                index,
                NodeMeasurement {
                    access: Access::Open,
                    preflight,
                    ahead_ms: Some(12.0),
                    streams: Some(2),
                    ..NodeMeasurement::default()
                },
            )
        };
        Facts {
            matrix: scene.matrix(),
            status: scene.status(|_| 100),
            nodes: (0..nodes).map(facts_of).collect(),
            measurements: (0..nodes).map(measurement).collect(),
        }
    }

    fn graded(facts: &Facts, grade: Grade) -> Vec<Check> {
        let outcomes = facts.evaluate();
        outcomes.iter().filter(|outcome| outcome.grade == grade).map(|outcome| outcome.check).collect()
    }

    /// Returns the facts of a cluster of three nodes with a single fault.
    fn with_fault(check: Check) -> Facts {
        let mut scene = Scene::new(3);
        match check {
            Check::Leader => {
                scene.leads(0, 7, 20_000);
                scene.leads(2, 8, 5_000);
                scene.is_in_term(1, 8);
            }
            Check::Terms => scene.is_in_term(1, 9),
            Check::RoundTrips => scene.tests_take(1, 2, 140.0),
            Check::Skew => scene.clock_is_ahead(1, 2, -900.0),
            Check::Identities => scene.second_address_of(1),
            Check::Margin => scene.kill(2),
            _ => {}
        }
        let mut facts = facts_of(&scene);
        let measured = |facts: &mut Facts, change: fn(&mut NodeMeasurement)| {
            facts.measurements.values_mut().for_each(change);
        };
        match check {
            Check::Lag => facts.status = scene.status(|node| if node == 2 { 0 } else { 100 }),
            Check::Versions => facts.nodes[2].version = Some("1.3.9".into()),
            Check::Access => measured(&mut facts, |node| node.access = Access::Closed),
            Check::Preflights => {
                measured(&mut facts, |node| node.preflight = Some(Preflight { plain_ms: 2.0, signed_ms: 3.9 }));
            }
            Check::Sockets => facts.nodes[1].pending = 4,
            Check::Clock => measured(&mut facts, |node| node.ahead_ms = Some(61_000.0)),
            _ => {}
        }
        facts
    }

    #[test]
    fn a_cluster_that_is_well_passes_all_twelve() {
        for nodes in [3, 5, 8] {
            assert_eq!(graded(&facts_of(&Scene::new(nodes)), Grade::Pass), Check::ALL, "{nodes} nodes");
        }
    }

    #[test]
    fn each_check_has_a_fault_that_turns_it_red_and_only_it() {
        for check in Check::ALL {
            // A majority cannot count on a node that lags.
            let expected = if check == Check::Lag { vec![check, Check::Margin] } else { vec![check] };
            assert_eq!(graded(&with_fault(check), Grade::Fail), expected);
        }
    }

    #[test]
    fn nothing_is_good_or_bad_before_anything_was_measured() {
        assert_eq!(graded(&Facts::default(), Grade::Unknown), Check::ALL);
    }

    #[test]
    fn leader_and_term_of_older_nodes_come_from_their_metrics() {
        let of = |parts: &[(u64, bool)]| {
            let measurement = |(index, &(term, leads)): (usize, &(u64, bool))| {
                (index, NodeMeasurement { raft: Some(RaftPart { term, leads }), ..NodeMeasurement::default() })
            };
            let facts = Facts { measurements: parts.iter().enumerate().map(measurement).collect(), ..Facts::default() };
            facts.evaluate().into_iter().take(2).map(|outcome| (outcome.grade, outcome.measured)).collect::<Vec<_>>()
        };
        let terms = |lowest, highest| Measured::Terms { lowest, highest };
        let led = Measured::Leader { node: 1, term: Some(4) };
        assert_eq!(of(&[(4, false), (4, true)]), [(Grade::Pass, led), (Grade::Pass, terms(4, 4))]);
        assert_eq!(of(&[(4, false), (7, false)]), [(Grade::Fail, Measured::NoLeader), (Grade::Fail, terms(4, 7))]);
        let two = Measured::Leaders([(1, 5), (0, 4)]);
        assert_eq!(of(&[(4, true), (5, true)]), [(Grade::Fail, two), (Grade::Pass, terms(4, 5))]);
    }

    #[test]
    fn what_is_noticed_and_still_works_is_a_warning() {
        let mut facts = facts_of(&Scene::new(3));
        facts.status.nodes[0].lag = Some(201);
        facts.nodes[1].pending = 3;
        facts.measurements.values_mut().for_each(|node| node.ahead_ms = Some(-1_500.0));
        assert_eq!(graded(&facts, Grade::Warn), [Check::Lag, Check::Sockets, Check::Clock]);
        let clock = facts.evaluate().pop().map(|outcome| outcome.measured);
        assert_eq!(clock, Some(Measured::Clock { off: Duration::from_millis(1_500), ahead: true }));
    }

    #[test]
    fn the_clock_of_one_node_that_is_wrong_says_nothing_of_this_device() {
        let mut facts = facts_of(&Scene::new(3));
        if let Some(node) = facts.measurements.get_mut(&1) {
            node.ahead_ms = Some(400_000.0);
        }
        assert_eq!(graded(&facts, Grade::Fail), []);
    }

    #[test]
    fn a_node_that_does_not_answer_is_no_matter_of_permission() {
        let mut facts = facts_of(&Scene::new(3));
        if let Some(node) = facts.measurements.get_mut(&2) {
            *node = NodeMeasurement::default();
        }
        let outcomes = facts.evaluate();
        let access = outcomes.iter().find(|outcome| outcome.check == Check::Access);
        assert_eq!(access.map(|outcome| &outcome.measured), Some(&Measured::Open(2)));
    }

    #[test]
    fn times_in_a_guessed_zone_never_blame_the_clock_of_this_device() {
        let clock = |nodes: [(f64, bool); 3]| {
            let mut facts = facts_of(&Scene::new(3));
            for (node, (ahead_ms, is_zone_guessed)) in facts.measurements.values_mut().zip(nodes) {
                *node = NodeMeasurement { ahead_ms: Some(ahead_ms), is_zone_guessed, ..*node };
            }
            facts.clock().map(|(grade, measured)| (grade, measured == Measured::NoZone))
        };
        for ahead_ms in [-3_600_000.0, 19_800_000.0, 5_000.0] {
            assert_eq!(clock([(ahead_ms, true); 3]), Some((Grade::Unknown, true)));
        }
        assert_eq!(clock([(12.0, true); 3]), Some((Grade::Pass, false)));
        assert_eq!(clock([(-3_600_000.0, true), (-3_600_000.0, true), (12.0, false)]), Some((Grade::Pass, false)));
        assert_eq!(clock([(12.0, true), (12.0, true), (90_000.0, false)]), Some((Grade::Fail, false)));
    }

    fn outcome(facts: &Facts, check: Check) -> (Grade, Measured) {
        let outcome = facts.evaluate().into_iter().find(|outcome| outcome.check == check).unwrap();
        (outcome.grade, outcome.measured)
    }

    #[test]
    fn a_check_that_fails_names_the_nodes_and_the_value_that_made_it_fail() {
        let ms = Duration::from_millis;
        let versions = [("1.3.9".into(), vec![2]), ("1.4.0".into(), vec![0, 1])];
        for (check, expected) in [
            (Check::Leader, Measured::Leaders([(2, 8), (0, 7)])),
            (Check::Terms, Measured::Terms { lowest: 1, highest: 9 }),
            (Check::Lag, Measured::Lag { node: 2, entries: 100 }),
            (Check::RoundTrips, Measured::Span { from: 1, to: 2, span: ms(140) }),
            (Check::Skew, Measured::Span { from: 1, to: 2, span: ms(900) }),
            (Check::Versions, Measured::Versions(versions.into())),
            (Check::Identities, Measured::Strangers(vec![3])),
            (Check::Access, Measured::Closed(vec![0, 1, 2])),
            (Check::Sockets, Measured::Sockets { node: 1, open: 6 }),
            (Check::Margin, Measured::Margin(0)),
            (Check::Clock, Measured::Clock { off: ms(61_000), ahead: false }),
        ] {
            assert_eq!(outcome(&with_fault(check), check).1, expected);
        }
    }

    #[test]
    fn a_value_at_a_limit_is_still_within_it() {
        let grades = |check, set: fn(&mut Scene, usize, usize, f64), values: [f64; 4]| {
            values.map(|ms| {
                let mut scene = Scene::new(3);
                set(&mut scene, 0, 1, ms);
                outcome(&facts_of(&scene), check).0
            })
        };

        let expected = [Grade::Pass, Grade::Warn, Grade::Warn, Grade::Fail];
        assert_eq!(grades(Check::RoundTrips, Scene::tests_take, [50.0, 51.0, 100.0, 101.0]), expected);
        assert_eq!(grades(Check::Skew, Scene::clock_is_ahead, [50.0, 51.0, 500.0, 501.0]), expected);
    }

    #[test]
    fn terms_that_are_two_apart_are_more_than_an_election_explains() {
        let mut scene = Scene::new(3);
        scene.is_in_term(1, 3);
        assert_eq!(outcome(&facts_of(&scene), Check::Terms).0, Grade::Fail);
    }

    #[test]
    fn a_cut_is_named_in_its_direction_and_an_old_round_trip_does_not_count() {
        let mut scene = Scene::new(3);
        scene.tests_take(1, 2, 140.0);
        scene.says_of_old(1, 2, "correct", None, 50_000);
        assert_eq!(outcome(&Facts { matrix: scene.matrix(), ..Facts::default() }, Check::RoundTrips).0, Grade::Pass);

        let mut scene = Scene::new(3);
        scene.says(1, 2, "faulty", None);
        assert_eq!(outcome(&facts_of(&scene), Check::RoundTrips), (Grade::Fail, Measured::Cut { from: 1, to: 2 }));
    }

    #[test]
    fn one_node_with_repeated_preflights_or_closed_to_the_page_is_enough_to_fail() {
        let mut facts = facts_of(&Scene::new(3));
        let times = Preflight { plain_ms: 2.0, signed_ms: 4.0 };
        let measurement =
            NodeMeasurement { access: Access::Closed, preflight: Some(times), ..NodeMeasurement::default() };
        facts.measurements.insert(1, measurement);

        assert_eq!(outcome(&facts, Check::Preflights), (Grade::Fail, Measured::Preflight { node: 1, times }));
        assert_eq!(outcome(&facts, Check::Access), (Grade::Fail, Measured::Closed(vec![1])));
    }

    #[test]
    fn the_last_node_of_several_is_not_said_to_agree_with_the_others() {
        let mut scene = Scene::new(3);
        scene.kill(2);
        assert_eq!(outcome(&facts_of(&scene), Check::Identities), (Grade::Pass, Measured::Distinct(2)));

        scene.kill(1);
        let mut facts = facts_of(&scene);
        facts.nodes.truncate(1);
        let grades =
            |facts: &Facts| [Check::Terms, Check::Versions, Check::Identities].map(|check| outcome(facts, check).0);
        assert_eq!(grades(&facts), [Grade::Unknown; 3]);
        assert_eq!(grades(&facts_of(&Scene::new(1))), [Grade::Pass; 3]);
    }
}
