//! Turns the status into entries: each is the time in which something was so, with what became of bookings meanwhile.

use std::collections::VecDeque;
use std::time::Duration;

use failover::{FailureReason, Timestamp};
use monitor::{Contact, Fault, Problem, Status};
use status_record::{Entry, FINDS_ALL_WITHIN_MS, Kind};

use crate::attempts::Attempts;

/// What is found this soon after the start was there before, unless its beginning was seen.
const FIRST_LOOK_MS: u64 = 2_500;
/// A gateway that is away for less was restarted.
const LOST_AFTER: Duration = Duration::from_secs(3);
/// A booking that ends this soon after a beginning may have been made before it.
const UNDER_WAY_MS: u64 = 1_000;
/// How many moments with failed attempts are remembered, for a problem that is found after it began.
const REMEMBERED: usize = 256;

/// One review of the observer.
pub struct Moment<'a> {
    pub status: &'a Status,
    /// Those since the last one.
    pub attempts: Attempts,
    /// When a booking last succeeded through any gateway.
    pub booked_at: Option<Timestamp>,
    /// Each origin, and since when it is lost.
    pub lost_gateways: Vec<(String, Timestamp)>,
    pub now: Timestamp,
    pub now_ms: u64,
}

impl Moment<'_> {
    fn ms(&self, at: Timestamp) -> u64 {
        self.now_ms.saturating_sub(self.now.since(at).as_millis() as u64)
    }
}

pub struct Recorder {
    began_ms: u64,
    /// One that has an end is clearing, and may still come back.
    open: Vec<Entry>,
    /// When attempts have failed, and how many.
    failures: VecDeque<(u64, u32)>,
}

impl Recorder {
    pub fn new(began_ms: u64) -> Self {
        Self { began_ms, open: Vec::new(), failures: VecDeque::new() }
    }

    pub fn open(&self) -> Vec<Entry> {
        self.open.iter().map(|entry| Entry { ended: None, ..entry.clone() }).collect()
    }

    /// Returns the entries that have ended.
    pub fn follow(&mut self, moment: &Moment<'_>) -> Vec<Entry> {
        self.count_failures(moment);
        let found = self.found(moment);
        let booked_ms = moment.booked_at.map(|at| moment.ms(at));

        let mut ended: Vec<Entry> =
            self.open.extract_if(.., |open| !found.iter().any(|new| is_same(open, new))).collect();
        for entry in &mut ended {
            let is_absence = |one: &Entry| matches!(one.kind, Kind::Down | Kind::Unreachable);
            let successor = found.iter().find(|new| is_absence(entry) && is_absence(new) && new.nodes == entry.nodes);
            // Without a success, bookings are known to have failed only until the last attempt.
            let is_given_up = entry.kind == Kind::FailingBookings && booked_ms < Some(entry.began);
            let last_failure = is_given_up.then(|| self.failures.back().map_or(entry.began, |(at, _)| *at));
            let end = entry.ended.or(successor.map(|new| new.began)).or(last_failure).unwrap_or(moment.now_ms);
            entry.ended = Some(end.max(entry.began));
        }

        for new in found {
            let Some(open) = self.open.iter_mut().find(|open| is_same(open, &new)) else {
                // The two clocks are not read at the same instant.
                let failures = self.failures.iter().filter(|(at, _)| at + 2 >= new.began && is_incident(&new));
                self.open.push(Entry { failed: failures.map(|(_, count)| count).sum(), ..new });
                continue;
            };

            open.ended = new.ended;
            if new.nodes.len() > open.nodes.len() {
                open.nodes = new.nodes;
            }
            let is_in_spite_of = is_incident(open) && !open.kind.is_of_bookings();
            open.booked |= is_in_spite_of && new.ended.is_none() && booked_ms >= Some(open.began + UNDER_WAY_MS);
        }
        ended
    }

    fn count_failures(&mut self, moment: &Moment<'_>) {
        let failed = moment.attempts.failed;
        if failed == 0 {
            return;
        }

        if self.failures.len() == REMEMBERED {
            self.failures.pop_front();
        }
        self.failures.push_back((moment.now_ms, failed));
        for entry in self.open.iter_mut().filter(|entry| is_incident(entry)) {
            entry.failed = entry.failed.saturating_add(failed);
        }
    }

    /// Returns all that is so at this moment.
    fn found(&self, moment: &Moment<'_>) -> Vec<Entry> {
        let status = moment.status;
        let entry = |kind, nodes, at: u64| {
            let began = if at < self.began_ms + FIRST_LOOK_MS { self.began_ms } else { at };
            Entry { kind, nodes, began, ..Entry::default() }
        };

        let mut found = vec![entry(Kind::Watched, (0..status.nodes.len()).collect(), self.began_ms)];
        if let Some(leader) = status.leader.filter(|leader| leader.leads) {
            found.push(entry(Kind::Leader, vec![leader.node], moment.now_ms));
        }
        for node in status.nodes_where(|node| node.maintenance.is_some()) {
            found.push(entry(Kind::Maintenance, vec![node], moment.now_ms));
        }
        for (origin, since) in moment.lost_gateways.iter().filter(|(_, since)| moment.now.since(*since) >= LOST_AFTER) {
            found.push(Entry { gateway: Some(origin.clone()), ..entry(Kind::Gateway, Vec::new(), moment.ms(*since)) });
        }
        let confirmed = status.problems.iter().filter(|problem| problem.is_confirmed);
        found.extend(confirmed.map(|problem| self.entry_of(problem, moment)));
        found
    }

    fn entry_of(&self, problem: &Problem, moment: &Moment<'_>) -> Entry {
        let kind = kind_of(problem.recorded_as);
        let since = moment.ms(problem.since).max(self.began_ms);
        let patience = if kind == Kind::FailingBookings {
            FIRST_LOOK_MS
        } else if problem.is_exact {
            0
        } else {
            FINDS_ALL_WITHIN_MS
        };
        let lost = || moment.status.nodes_where(|node| node.contact == Contact::Lost);
        Entry {
            kind,
            nodes: if kind == Kind::Stopped { lost() } else { problem.key.nodes() },
            began: if since < self.began_ms + patience { self.began_ms } else { since },
            ended: problem.clearing_since.map(|at| moment.ms(at)),
            cause: cause_of(problem.recorded_as),
            ..Entry::default()
        }
    }
}

fn is_same(one: &Entry, other: &Entry) -> bool {
    one.kind == other.kind && one.gateway == other.gateway && (one.kind == Kind::Stopped || one.nodes == other.nodes)
}

fn is_incident(entry: &Entry) -> bool {
    !matches!(entry.kind, Kind::Watched | Kind::Leader)
}

fn kind_of(fault: Fault) -> Kind {
    match fault {
        Fault::Stopped => Kind::Stopped,
        Fault::FailingBookings { .. } => Kind::FailingBookings,
        Fault::Down(_) => Kind::Down,
        Fault::UnlistedDown { .. } => Kind::UnlistedDown,
        Fault::Unreachable { .. } => Kind::Unreachable,
        Fault::CutOff => Kind::CutOff,
        Fault::FailingCalls => Kind::FailingCalls,
        Fault::Lagging { .. } => Kind::Lagging,
        Fault::Unstable { .. } => Kind::Unstable,
        Fault::Slow(_) => Kind::Slow,
        Fault::LinkCut { .. } => Kind::LinkCut,
        Fault::OtherCluster | Fault::SameAs(_) => Kind::Misconfigured,
        Fault::Offline { .. } => Kind::Unknown,
    }
}

fn cause_of(fault: Fault) -> Option<String> {
    let Fault::Down(Some(reason)) = fault else { return None };
    Some(match reason {
        FailureReason::Status(status) => format!("status-{status}"),
        FailureReason::TimedOut => "timed-out".into(),
        FailureReason::Malformed => "malformed".into(),
        _ => "network".into(),
    })
}
