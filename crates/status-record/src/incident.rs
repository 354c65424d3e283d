//! An incident: a time in which something was so.

use std::ops::Range;

use failover::{FailureReason, Timestamp};
use monitor::{Bookings, ByRead, FAILING_ATTEMPTS, Failing, Fault, Key, RECONNECTS_WITHIN, Read, Status, majority};
use serde::{Deserialize, Serialize};

use crate::cause::{failing_named, read_named, reason_of};
use crate::recorder::calendar_ms;
use crate::witness::{FINDS_ALL_WITHIN_MS, narrowed};
use crate::{Agreement, OPEN, Spans, Timeline};

/// A browser and a gateway may date the same thing this far apart.
pub(crate) const TOLERANCE_MS: u64 = 3_000;

/// What an incident is about. The names are those of `/status.json`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A gateway ran, and checked these nodes.
    Watched,
    Leader,
    /// A gateway got no report from a node that tells its majority, and so could not tell whether that served calls.
    Unreported,
    /// A gateway could not check some node, because its own machine had no socket left.
    Unchecked,
    /// A gateway stood still for as long as a relapse may take, but too briefly to end its run.
    Stalled,
    /// A gateway reached no majority of the nodes, however briefly, and missed these.
    Minority,
    /// A gateway doubted that travellers were served, which was not enough for a stop or failing bookings.
    Doubt,
    Stopped,
    FailingBookings,
    Down,
    /// Members of the cluster that are not in the list were down.
    UnlistedDown,
    Unreachable,
    CutOff,
    FailingCalls,
    Lagging,
    Unstable,
    Slow,
    LinkCut,
    Misconfigured,
    Maintenance,
    /// A gateway could not be reached, or reached no node.
    Gateway,
    /// A browser reached nothing at all.
    Network,
    /// No gateway ran or, without one, no page was watching an open incident.
    Unwatched,
    /// A kind of a later version.
    #[default]
    #[serde(other)]
    Unknown,
}

impl Kind {
    /// Those in which a gateway may not hear from a node.
    pub(crate) const ABSENCES: [Self; 3] = [Self::Down, Self::Unreachable, Self::Maintenance];
    /// The problems whose relapses make a node unstable.
    pub(crate) const RELAPSING: [Self; 6] =
        [Self::Down, Self::Unreachable, Self::CutOff, Self::FailingCalls, Self::Lagging, Self::Slow];

    pub const fn of(fault: Fault) -> Self {
        match fault {
            Fault::Offline { .. } => Self::Network,
            Fault::Stopped => Self::Stopped,
            Fault::FailingBookings { .. } => Self::FailingBookings,
            Fault::Down(_) => Self::Down,
            Fault::UnlistedDown { .. } => Self::UnlistedDown,
            Fault::Unreachable { .. } | Fault::Forbidden | Fault::UnreachableLeader => Self::Unreachable,
            Fault::CutOff => Self::CutOff,
            Fault::FailingCalls(_) => Self::FailingCalls,
            Fault::Lagging { .. } => Self::Lagging,
            Fault::Unstable { .. } => Self::Unstable,
            Fault::Slow(_) => Self::Slow,
            Fault::LinkCut { .. } => Self::LinkCut,
            Fault::OtherCluster | Fault::SameAs(_) => Self::Misconfigured,
        }
    }

    /// Returns the monitor's problem of this kind about the nodes at these positions; `None` if the monitor has no such problem.
    pub(crate) fn problem(self, nodes: &[usize]) -> Option<Key> {
        Some(match (self, nodes) {
            (Self::Network, _) => Key::Offline,
            (Self::Stopped, _) => Key::Stopped,
            (Self::UnlistedDown, _) => Key::UnlistedDown,
            (Self::FailingBookings, _) => Key::FailingBookings,
            (Self::Down | Self::Unreachable, &[node]) => Key::Absent(node),
            (Self::CutOff, &[node]) => Key::CutOff(node),
            (Self::Slow, &[node]) => Key::Slow(node),
            (Self::FailingCalls, &[node]) => Key::FailingCalls(node),
            (Self::Lagging, &[node]) => Key::Lagging(node),
            (Self::Unstable, &[node]) => Key::Unstable(node),
            (Self::Misconfigured, &[node]) => Key::Misconfigured(node),
            (Self::LinkCut, &[one, other]) => Key::between(one, other),
            _ => return None,
        })
    }

    /// Returns whether it is listed for operators. The others only say what a gateway has watched.
    pub const fn is_listed(self) -> bool {
        use Kind::*;
        !matches!(self, Watched | Leader | Unreported | Unchecked | Stalled | Minority | Doubt | Unknown)
    }

    pub const fn is_of_bookings(self) -> bool {
        matches!(self, Self::Stopped | Self::FailingBookings)
    }

    /// Returns whether the merge has to know at which times people have booked in it.
    pub(crate) const fn has_timeline(self) -> bool {
        self.is_of_bookings() || matches!(self, Self::Gateway)
    }

    /// Returns whether it is about the cluster as a whole. Any nodes that it names are only circumstances.
    pub const fn is_of_cluster(self) -> bool {
        use Kind::*;
        matches!(self, Stopped | FailingBookings | UnlistedDown | Network | Unwatched | Minority)
    }

    /// Returns whether a traveller cannot count on its node.
    pub const fn keeps_node_from_serving(self) -> bool {
        matches!(self, Self::Down | Self::Unreachable | Self::CutOff | Self::FailingCalls)
    }

    /// Returns whether it is the condition of each node that it names.
    pub const fn is_of_node(self) -> bool {
        !self.is_of_cluster() && !matches!(self, Self::LinkCut | Self::Gateway)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Incident {
    pub kind: Kind,
    /// The keys of the machines that it is about. That of a gateway is its origin.
    pub subject: Vec<String>,
    pub began: u64,
    /// `None` while it lasts.
    pub ended: Option<u64>,
    /// How it has ended, where that is known.
    pub end: Option<End>,
    /// When each node was affected. Without any, all were for the whole time.
    pub periods: Vec<Period>,
    /// Why a node was down, which of its requests it failed, or what travellers could not load, in the words of exports.
    pub cause: Option<String>,
    pub source: Source,

    /// Nobody has seen it begin, so it may have begun earlier.
    pub is_beginning_unseen: bool,
    /// It was open when the record of its gateway was last loaded, and ends there only because no other record has it.
    pub may_go_on: bool,
    /// For how long it was seen, if it has ended unseen and may have gone on under another name.
    pub seen_for_ms: Option<u64>,
    /// Since when it was seen without a gap, if it was there already when somebody began to watch.
    pub found_at: Option<u64>,
    /// Its gateway's clock was in doubt, so it may have happened at another time.
    pub is_time_uncertain: bool,
    /// Its observer has heard from another that this was not so. That holds even when the other's record cannot be read.
    pub is_refuted: bool,
    /// Of a node that fails calls or is cut off: that rests on the observer's own requests, or on the word of another gateway. So its
    /// way to the node may be at fault, or it may have missed the end. Of a maintenance: it is in the gateway's own `config.json`.
    pub is_probed: bool,
    /// Of a node that has failed travellers: how long after its beginning it has last done so, and 0 if that was before. It stays open
    /// until the node is trusted again.
    pub failed_for_ms: Option<u64>,
    /// Of a time of watching: how the gateway's clock compared with the others.
    pub clock: Option<Agreement>,

    /// The booking attempts that failed at the gateways meanwhile. Pages repeat them, so they are not people.
    pub failed_attempts: u32,
    /// It is not known how many have failed in this time at a gateway that was blind for longer, or has lost its record.
    pub has_uncounted_attempts: bool,
    /// Some gateway has no record of this stop, so more may have failed than were counted.
    pub may_lack_attempts: bool,
    pub impact: Impact,
    /// Of a stop, failing bookings or a lost gateway: when the gateway that recorded it has seen bookings succeed and fail.
    pub timeline: Option<Timeline>,
    /// Of a stop, failing bookings or a lost gateway: when its gateway has seen travellers' reads be served and fail.
    pub reads: Option<ByRead<Timeline>>,
    /// Only from some earlier versions: how long after its beginning the first booking has succeeded.
    pub booked_after_ms: Option<u64>,
    /// Of a stop that only the gateway of the travellers has had: its origin.
    pub gateway: Option<String>,
    /// What became of this browser's requests meanwhile.
    pub requests: Requests,
    /// Earlier versions recorded the failure of every node as one incident.
    pub outage: Option<Outage>,

    /// The operator's note.
    pub note: String,
    /// The beginning under which this browser has stored it.
    pub stored_as: Option<u64>,
    /// The administrator who began a maintenance, and why.
    pub by: Option<String>,
    pub reason: Option<String>,
    /// When the cluster says that a maintenance began, by its own clock. This tells one maintenance of a node from the next.
    pub announced: Option<u64>,
}

/// Whose times an incident has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Source {
    #[default]
    Browser,
    Gateways,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Its nodes answered again.
    Recovered,
    /// Earlier versions ended an incident when an operator reset the failures.
    Reset,
    /// Its node was taken off the list.
    Removed,
    /// It was no longer found after a time in which nobody watched.
    Unseen,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Period {
    pub node: String,
    pub began: u64,
    pub ended: Option<u64>,
}

/// What is known about bookings during an incident.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Impact {
    /// It is too early to say, a stop has an incident of its own, or travellers may have gone unserved for some of its time.
    #[default]
    Unsaid,
    PartlyWatched,
    NoStopSeen,
    /// A gateway has seen a booking succeed.
    Continued,
}

impl Impact {
    pub(crate) const fn of(has_booked: bool) -> Self {
        if has_booked { Self::Continued } else { Self::Unsaid }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    /// How many moved from a node of the incident to another.
    pub moved: u32,
    /// How many ended without an answer.
    pub failed: u32,
    /// The longest time that one of them had waited.
    pub longest_ms: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// For how long no node was usable.
    pub lasted_ms: Option<u64>,
    /// None was usable when it was stored.
    pub is_ongoing: bool,
}

/// What an incident is about. Two with the same topic at the same time are one.
pub(crate) type Topic = (Kind, Vec<String>);

pub(crate) const STOPS: Topic = (Kind::Stopped, Vec::new());

impl Incident {
    pub fn new(kind: Kind, subject: Vec<String>, began: u64) -> Self {
        Self { kind, subject, began, ..Self::default() }
    }

    /// Returns the loss of a gateway that has been of no use since `began`; `None` while it may be a restart, or the beginning
    /// of the observer's own loss of the network.
    pub fn of_lost_gateway(origin: &str, began: u64, now_ms: u64) -> Option<Self> {
        let has_lasted = u128::from(now_ms.saturating_sub(began)) >= RECONNECTS_WITHIN.as_millis();
        has_lasted.then(|| Self::new(Kind::Gateway, vec![origin.to_owned()], began))
    }

    /// Returns what a gateway sees of the nodes with these `keys`. By that, the merge tells what it would have noticed.
    pub fn of_sight(status: &Status, keys: &[String], now: Timestamp, now_ms: u64) -> Vec<Self> {
        let unreported = keys.iter().zip(&status.nodes).filter_map(|(key, node)| {
            let began = calendar_ms(node.unreported_since?, now, now_ms);
            Some(Self::new(Kind::Unreported, vec![key.clone()], began))
        });
        let of_cluster = [Self::of_leader(status, keys, now_ms), Self::of_minority(status, keys, now_ms)];
        of_cluster.into_iter().flatten().chain(unreported).collect()
    }

    fn of_minority(status: &Status, keys: &[String], now_ms: u64) -> Option<Self> {
        let missed = keys.iter().zip(&status.nodes).filter(|(_, node)| node.is_missed());
        let missed: Vec<String> = missed.map(|(key, _)| key.clone()).collect();
        let has_majority = missed.is_empty() || keys.len() - missed.len() >= majority(keys.len());
        (!has_majority).then(|| Self::new(Kind::Minority, missed, now_ms))
    }

    /// The leadership of an unlisted member names no node.
    fn of_leader(status: &Status, keys: &[String], now_ms: u64) -> Option<Self> {
        let subject = match status.leading() {
            Some(node) => vec![keys.get(node)?.clone()],
            None if status.unlisted > 0 && status.bookings == Bookings::Yes => Vec::new(),
            None => return None,
        };
        Some(Self::new(Kind::Leader, subject, now_ms))
    }

    pub const fn is_open(&self) -> bool {
        self.ended.is_none()
    }

    pub fn span(&self) -> Range<u64> {
        self.began..self.ended.unwrap_or(OPEN)
    }

    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.began < other.span().end && other.began < self.span().end
    }

    /// Returns its length, up to `now_ms` while it lasts.
    pub fn lasted_ms(&self, now_ms: u64) -> u64 {
        self.ended.unwrap_or(now_ms).saturating_sub(self.began)
    }

    /// Returns how many of its nodes the gateways no longer name, because they had no name and have left the list.
    pub fn unnamed_nodes(&self) -> usize {
        let count = if self.kind == Kind::LinkCut { 2 } else { usize::from(self.kind.is_of_node()) };
        count.saturating_sub(self.subject.len())
    }

    /// Returns when each of its nodes was in this condition.
    pub fn node_periods(&self) -> Vec<Period> {
        if !self.periods.is_empty() || !self.kind.is_of_node() {
            return self.periods.clone();
        }

        self.subject.iter().map(|node| Period { node: node.clone(), began: self.began, ended: self.ended }).collect()
    }

    /// Returns the failed attempts of a stop of bookings. Those of its nodes are the same ones, and others were repeated.
    pub fn lost_attempts(&self) -> Option<u32> {
        let are_counted = self.source == Source::Gateways && !self.has_uncounted_attempts;
        (are_counted && self.kind.is_of_bookings()).then_some(self.failed_attempts)
    }

    /// Returns when its gateway knows bookings to have succeeded. Without a timeline, they may have from the first one on.
    pub(crate) fn booked_times(&self) -> Spans {
        if let Some(timeline) = &self.timeline {
            return timeline.successes(self.began);
        }

        let first = self.began.saturating_add(self.booked_after_ms.unwrap_or(0));
        (self.impact == Impact::Continued).then_some(first..self.span().end).into_iter().collect()
    }

    /// Returns when its gateway knows a kind of read to have been served. An earlier version does not say, so it may have at any time.
    pub(crate) fn served_times(&self, read: Read) -> Spans {
        match &self.reads {
            Some(timelines) => timelines[read].successes(self.began),
            None => [self.span()].into_iter().collect(),
        }
    }

    /// Returns how many of its attempts have failed in a part of its time; `None` if that is not known.
    pub(crate) fn failed_in(&self, time: &Range<u64>) -> Option<u32> {
        let Some(timeline) = &self.timeline else {
            return (self.begins_about_with(time) || self.failed_attempts == 0).then_some(self.failed_attempts);
        };

        let inner = narrowed(self.span());
        if time.start <= inner.start && inner.end <= time.end {
            return Some(self.failed_attempts);
        }
        timeline.failed_in(self.began, time)
    }

    /// Returns whether it has not begun much earlier than a time, as it has at a gateway that was blind before.
    pub(crate) fn begins_about_with(&self, time: &Range<u64>) -> bool {
        self.began.saturating_add(FINDS_ALL_WITHIN_MS) >= time.start
    }

    /// Returns which requests its node has failed, as a page has to understand the record of a gateway; `None` for other kinds.
    pub fn failing(&self) -> Option<Failing> {
        (self.kind == Kind::FailingCalls).then(|| failing_named(self.cause.as_deref()))
    }

    /// Returns how a gateway's check of its node has failed, if that is its cause.
    pub(crate) fn failure(&self) -> Option<FailureReason> {
        reason_of(self.cause.as_deref()?)
    }

    /// Returns what travellers could not load, if that is why nobody could book.
    pub fn failing_read(&self) -> Option<Read> {
        read_named(self.cause.as_deref()?)
    }

    /// Returns the kinds of read of which enough have failed in a stop for a problem, each with its timeline.
    pub(crate) fn much_failed_reads(&self) -> impl Iterator<Item = (Read, &Timeline)> {
        let all = self.reads.iter().flat_map(|timelines| Read::ALL.map(|read| (read, &timelines[read])));
        all.filter(|(_, timeline)| timeline.has_turned_many_away())
    }

    /// Returns whether it is about bookings, and has turned enough travellers away to count at one gateway alone.
    pub(crate) fn may_be_lockout(&self) -> bool {
        let are_many = self.failed_attempts >= FAILING_ATTEMPTS || self.much_failed_reads().next().is_some();
        self.kind.is_of_bookings() && are_many
    }

    /// Returns whether it is of this kind, and about all these machines.
    pub fn is_about(&self, kind: Kind, machines: &[String]) -> bool {
        self.kind == kind && (kind.is_of_cluster() || machines.iter().all(|machine| self.subject.contains(machine)))
    }

    /// Returns whether it is one occurrence of a problem that comes and goes, for which `other` stands as a whole.
    pub(crate) fn is_occurrence_of(&self, other: &Self) -> bool {
        let comes_and_goes = match other.kind {
            Kind::Unstable => Kind::RELAPSING.contains(&self.kind),
            Kind::LinkCut => self.kind == Kind::LinkCut && self.ended.is_some() && self.ended != other.ended,
            _ => false,
        };
        let is_within = self.began + TOLERANCE_MS >= other.began && self.span().end <= other.span().end;
        comes_and_goes && is_within && self.subject == other.subject
    }

    /// Moves it to another clock.
    pub fn shift(&mut self, by_ms: i64) {
        let of_periods = self.periods.iter_mut().flat_map(|period| period.ended.iter_mut().chain([&mut period.began]));
        for time in of_periods.chain(&mut self.ended).chain(&mut self.found_at).chain([&mut self.began]) {
            *time = time.saturating_add_signed(by_ms);
        }
    }

    pub(crate) fn topic(&self) -> Topic {
        if self.kind.is_of_cluster() {
            return (self.kind, Vec::new());
        }

        // The ends of a link are in the order of a list, which may change.
        let mut subject = self.subject.clone();
        if let [one, other] = &mut subject[..]
            && one > other
        {
            std::mem::swap(one, other);
        }
        (self.kind, subject)
    }
}
