//! Turns the monitor's status into incidents. A gateway and a page both use it.
//!
//! An incident begins with a confirmed problem, and ends only when the monitor rules that problem out. An observer that is
//! blind for a while therefore ends nothing.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use failover::Timestamp;
use monitor::{
    ANSWERS_WITHIN, Attempts, ByRead, Contact, Elsewhere, Failing, FailsAt, Fault, Key, NodeStatus, Problem, Read,
    Sight, Status,
};

use crate::cause::name_of;
use crate::incident::Topic;
use crate::recent::Recent;
use crate::witness::FINDS_ALL_WITHIN_MS;
use crate::{Agreement, End, Impact, Incident, Kind, Positions, Timeline, cause_of};

/// What is found this soon after the start was there before, unless its beginning was seen.
const FIRST_LOOK_MS: u64 = 2_500;
/// A booking that ends this soon after a beginning may have been made before it.
const UNDER_WAY_MS: u64 = 1_000;
/// A booking may succeed this long before the repair that has allowed it is noticed.
const END_SHOWS_WITHIN_MS: u64 = 2_000;
/// A booking may succeed this long before the checks see that a stop is over, because they may wait for a timeout first.
pub(crate) const STOP_CLEARS_WITHIN_MS: u64 = 6_000;

/// Doubts that are less than this apart are one. Any visitor can raise them, and must not crowd the incidents out of the record.
const DOUBTS_JOIN_WITHIN_MS: u64 = 300_000;

/// What an observer knows at one moment.
pub struct Moment<'a> {
    pub status: &'a Status,
    /// The key of the node at each position.
    pub keys: &'a [String],
    /// What is so although the monitor does not judge it, such as a maintenance or a lost gateway.
    pub conditions: Vec<Incident>,
    /// Returns whether such a condition may still last although it is not among them.
    pub is_undecided: &'a dyn Fn(&Incident) -> bool,
    /// Returns whether a drill only makes it seem so.
    pub is_simulated: &'a dyn Fn(&Problem) -> bool,
    /// Only a gateway sees them.
    pub attempts: Option<Attempts>,
    /// What has become of travellers' reads of departures and seats, which only a gateway sees.
    pub reads: Option<ByRead<Attempts>>,
    pub now: Timestamp,
    pub now_ms: u64,
}

impl Moment<'_> {
    fn ms(&self, at: Timestamp) -> u64 {
        calendar_ms(at, self.now, self.now_ms)
    }

    fn booked_ms(&self) -> Option<u64> {
        self.succeeded_ms(self.attempts?)
    }

    fn succeeded_ms(&self, attempts: Attempts) -> Option<u64> {
        Some(self.ms(attempts.succeeded_at?))
    }

    fn note_in_recent(&self, recent: &mut Recent, attempts: Attempts) {
        recent.note(attempts.failed, self.succeeded_ms(attempts), self.now_ms);
    }

    fn note_in_timeline(&self, timeline: &mut Timeline, began: u64, attempts: Attempts) {
        timeline.note_failures(began, self.now_ms, attempts.failed);
        timeline.note_streak(attempts.failed_in_a_row);
        if let Some(at) = self.succeeded_ms(attempts) {
            timeline.note_success(began, at);
        }
    }
}

/// Returns the time of a moment of the steady clock on a calendar clock that shows `now_ms` `now`.
pub(crate) fn calendar_ms(at: Timestamp, now: Timestamp, now_ms: u64) -> u64 {
    now_ms.saturating_sub(now.since(at).as_millis() as u64)
}

#[derive(Debug, Default)]
pub struct Recorder {
    /// When the observer began to watch. What it finds soon after is dated from then, so that the merge can join it to an
    /// incident of the run before.
    began_ms: u64,
    open: BTreeMap<Topic, Open>,
    recent: Recent,
    recent_reads: ByRead<Recent>,
    /// Since when bookings cannot be confirmed, although nodes answer.
    unconfirmed_since: Option<Timestamp>,
    /// When the last incident of each node that has failed calls has ended. The next one may rest on the same failures.
    calls_failed_until: BTreeMap<Vec<String>, u64>,
}

#[derive(Debug, Default)]
struct Open {
    incident: Incident,
    /// When it ceased to be found. It may still come back.
    cleared: Option<u64>,
    /// Of a stop: when bookings began to succeed again, while the checks were still waiting for their answers.
    resumed: Option<u64>,
    /// When a booking first succeeded in spite of it.
    booked: Option<u64>,
    /// Of a node that fails calls: they have been of different kinds, so none is the cause of the whole.
    has_changed_cause: bool,
    /// The observer has seen it since it last was blind, and so will see its end.
    is_in_sight: bool,
    /// It has it only from an earlier observer, and has not found it.
    is_inherited: bool,
}

/// Something that is so at this moment, or was a moment ago.
struct Found {
    incident: Incident,
    cleared: Option<u64>,
    /// Of a node that fails only travellers: when it has last done so.
    failed_at: Option<u64>,
    /// It is of such a node. That time may be missing while the node is absent.
    is_of_travellers: bool,
    may_begin: bool,
}

impl Recorder {
    pub fn new(began_ms: u64) -> Self {
        Self { began_ms, ..Self::default() }
    }

    /// Continues the incidents that another observer has left open. Nothing is known about the time since.
    pub fn resume(open: impl IntoIterator<Item = Incident>) -> Self {
        Self::default().continuing(open)
    }

    pub(crate) fn continuing(mut self, open: impl IntoIterator<Item = Incident>) -> Self {
        for incident in open {
            self.open.insert(incident.topic(), Open { incident, is_inherited: true, ..Open::default() });
        }
        self
    }

    pub fn open(&self) -> impl Iterator<Item = &Incident> {
        self.open.values().map(|open| &open.incident)
    }

    /// Moves all that it remembers by the correction of a clock.
    pub fn correct(&mut self, by_ms: i64) {
        self.began_ms = self.began_ms.saturating_add_signed(by_ms);
        self.recent.correct(by_ms);
        self.calls_failed_until.values_mut().for_each(|at| *at = at.saturating_add_signed(by_ms));
        for read in Read::ALL {
            self.recent_reads[read].correct(by_ms);
        }

        for open in self.open.values_mut() {
            open.incident.shift(by_ms);
            open.incident.clock = open.incident.clock.and(Some(Agreement::Unconfirmed));
            for at in open.cleared.iter_mut().chain(&mut open.resumed).chain(&mut open.booked) {
                *at = at.saturating_add_signed(by_ms);
            }
        }
    }

    /// Returns the incidents that have ended, followed by those that have begun or changed.
    pub fn update(&mut self, moment: &Moment<'_>) -> Vec<Incident> {
        let is_unconfirmed = moment.status.are_bookings_in_doubt() && moment.status.answering() > 0;
        self.unconfirmed_since = is_unconfirmed.then(|| self.unconfirmed_since.unwrap_or(moment.now));

        let mut found = self.find(moment);
        let positions = Positions::of(moment.keys);
        moment.note_in_recent(&mut self.recent, moment.attempts.unwrap_or_default());
        for read in Read::ALL {
            moment.note_in_recent(&mut self.recent_reads[read], moment.reads.unwrap_or_default()[read]);
        }

        let mut ended = Vec::new();
        let mut changed = Vec::new();
        for (topic, mut open) in std::mem::take(&mut self.open) {
            let before = open.incident.clone();
            open.note_attempts(moment);

            match found.remove(&topic) {
                Some(mut new) => {
                    if let Some(at) = open.replaced_at(&new.incident, moment.now_ms) {
                        ended.push(open.end(at, new.incident.announced.and(Some(End::Unseen))));
                        new.incident.began = at;
                        found.insert(topic, new);
                        continue;
                    }
                    open.continue_with(new, moment);
                }
                None => {
                    if let Some((at, end)) = self.end_of(&mut open, &positions, moment) {
                        ended.push(open.end(at, end));
                        continue;
                    }
                }
            }

            if open.incident != before {
                changed.push(open.incident.clone());
            }
            self.open.insert(topic, open);
        }

        for (topic, new) in found.into_iter().filter(|(_, new)| new.may_begin) {
            let Incident { kind, began, .. } = new.incident;
            let failed_attempts = if kind.is_listed() { self.recent.failed_since(began) } else { 0 };
            let timeline = (kind.has_timeline() && moment.attempts.is_some()).then(|| self.recent.timeline(began));
            let reads = (kind.has_timeline() && moment.reads.is_some())
                .then(|| ByRead::from_fn(|read| self.recent_reads[read].timeline(began)));
            let failed_for_ms = new.failed_at.map(|at| at.saturating_sub(began));
            let incident = Incident { failed_attempts, failed_for_ms, timeline, reads, ..new.incident };
            changed.push(incident.clone());
            self.open.insert(topic, Open { incident, cleared: new.cleared, is_in_sight: true, ..Open::default() });
        }

        let of_calls = ended.iter().filter(|one| one.kind == Kind::FailingCalls);
        self.calls_failed_until.extend(of_calls.map(|one| (one.subject.clone(), one.span().end)));
        ended.append(&mut changed);
        ended
    }

    /// Returns all that is so at this moment.
    fn find(&self, moment: &Moment<'_>) -> BTreeMap<Topic, Found> {
        let mut all = BTreeMap::new();
        for problem in moment.status.problems.iter().filter(|problem| moment.status.is_observed(problem)) {
            let mut incident = self.incident_of(problem, moment);
            let failing_time = time_of_failing_travellers(problem, moment.status);
            if let Some(time) = failing_time {
                let earliest = self.calls_failed_until.get(&incident.subject).copied().unwrap_or(self.began_ms);
                incident.began = incident.began.min(moment.ms(*time.start()).max(earliest));
            }

            let found = Found {
                incident,
                cleared: problem.clearing_since.map(|at| moment.ms(at)),
                failed_at: failing_time.map(|time| moment.ms(*time.end())),
                is_of_travellers: is_of_travellers(problem),
                may_begin: problem.is_confirmed && !(moment.is_simulated)(problem),
            };
            all.insert(found.incident.topic(), found);
        }

        for mut incident in moment.conditions.iter().cloned().chain(self.doubt(moment)) {
            if incident.began < self.began_ms + FIRST_LOOK_MS {
                incident.began = self.began_ms;
            }
            all.insert(
                incident.topic(),
                Found { incident, cleared: None, failed_at: None, is_of_travellers: false, may_begin: true },
            );
        }
        all
    }

    /// Returns a gateway's doubt that travellers are served. Bookings that cannot be confirmed raise one if that outlasts an election.
    fn doubt(&self, moment: &Moment<'_>) -> Option<Incident> {
        moment.attempts?;
        let unconfirmed_since = self.unconfirmed_since.map(|since| moment.ms(since));
        let outlasts_election = unconfirmed_since.is_some_and(|since| since + FINDS_ALL_WITHIN_MS <= moment.now_ms);
        let is_in_doubt = moment.status.unserved.is_any() || outlasts_election;
        is_in_doubt.then(|| Incident::new(Kind::Doubt, Vec::new(), unconfirmed_since.unwrap_or(moment.now_ms)))
    }

    fn incident_of(&self, problem: &Problem, moment: &Moment<'_>) -> Incident {
        let kind = Kind::of(problem.recorded_as);
        let nodes = match kind {
            Kind::Stopped => moment.status.nodes_where(|node| node.contact == Contact::Lost),
            _ => problem.key.nodes(),
        };
        let subject = nodes.into_iter().filter_map(|node| moment.keys.get(node).cloned()).collect();

        let found_within_ms = match kind {
            Kind::FailingBookings => FIRST_LOOK_MS,
            _ if problem.is_exact => 0,
            _ => FINDS_ALL_WITHIN_MS,
        };
        let since = moment.ms(problem.since);
        let began = if since < self.began_ms + found_within_ms { self.began_ms } else { since };

        let cause = match problem.recorded_as {
            Fault::Down(reason) => reason.map(cause_of),
            Fault::FailingCalls(failing) => name_of(failing).map(str::to_owned),
            Fault::FailingBookings { at: FailsAt::Read(read), .. } => Some(read.as_str().to_owned()),
            _ => None,
        };
        let is_refuted = match problem.key {
            Key::Absent(node) => moment.status.nodes[node].elsewhere == Elsewhere::ReachedAllAlong,
            Key::Stopped => moment.status.is_way_at_fault,
            _ => false,
        };
        let is_probed = match (problem.key, problem.recorded_as) {
            (Key::CutOff(node), _) => !moment.status.nodes[node].contact.answers(),
            (Key::Absent(node), Fault::Forbidden) => !moment.status.nodes[node].is_named_by_peers,
            (Key::FailingCalls(node), Fault::FailingCalls(Failing::Bookings)) => {
                !moment.status.nodes[node].is_blamed_here
            }
            (_, fault) => matches!(fault, Fault::FailingCalls(Failing::Calls | Failing::Checks)),
        };
        Incident {
            cause,
            is_refuted,
            is_probed,
            is_beginning_unseen: !problem.is_exact,
            ..Incident::new(kind, subject, began)
        }
    }

    /// Returns when and how an incident has ended that is not found now; `None` while it may last.
    fn end_of(&self, open: &mut Open, positions: &Positions<'_>, moment: &Moment<'_>) -> Option<(u64, Option<End>)> {
        let Incident { kind, subject, .. } = &open.incident;
        let nodes = positions.of_subject(&open.incident);
        if nodes.len() < subject.len() && !kind.is_of_cluster() && *kind != Kind::Gateway {
            return Some((moment.now_ms, Some(End::Removed)));
        }

        if *kind == Kind::Doubt {
            let cleared = *open.cleared.get_or_insert(moment.now_ms);
            return (cleared + DOUBTS_JOIN_WITHIN_MS <= moment.now_ms).then_some((cleared, None));
        }

        let Some(key) = kind.problem(&nodes) else {
            let end = (!open.is_in_sight).then_some(End::Unseen);
            return (!(moment.is_undecided)(&open.incident)).then_some((moment.now_ms, end));
        };

        let status = moment.status;
        if status.sight != Sight::Clear {
            open.is_in_sight = false;
        }
        if let Some(problem) = status.problem(key) {
            // A node that was down has turned out to be unreachable, or the other way round.
            let has_changed = problem.is_confirmed && Kind::of(problem.recorded_as) != *kind;
            return has_changed.then(|| (moment.ms(problem.since), None));
        }

        let cleared = *open.cleared.get_or_insert(moment.now_ms);
        if !status.rules_out(key) {
            // A cut cannot be seen while one of its ends is down.
            open.is_in_sight &= !matches!(key, Key::Link(..));
            return None;
        }
        if !open.is_in_sight {
            // What a new run rules out at its first look has not been there in that run.
            let is_first_look = open.is_inherited && moment.now_ms < self.began_ms + FINDS_ALL_WITHIN_MS;
            return Some((if is_first_look { self.began_ms } else { moment.now_ms }, Some(End::Unseen)));
        }

        // Without a success, bookings are known to have failed only until the last attempt.
        let began = open.incident.began;
        if key == Key::FailingBookings && moment.attempts.is_some() && moment.booked_ms() < Some(began) {
            let recent = open.incident.failing_read().map_or(&self.recent, |read| &self.recent_reads[read]);
            return Some((recent.failed_at().unwrap_or(began), None));
        }

        // A gateway hears of a success at another one a moment later, when the next failures may have begun.
        let is_its_end = |at: &u64| key == Key::FailingBookings && at + END_SHOWS_WITHIN_MS >= cleared;
        let resumed = open.resumed.or(moment.booked_ms().filter(is_its_end));

        let is_back = |node: &NodeStatus| node.contact.answers() && node.excused.iter().all(|one| one.key != key);
        // Another cluster may have taken the place of one that has stopped.
        let is_own_cluster = status.answering() > 0 && !status.is_outsider;
        let has_recovered = is_own_cluster && key.nodes().iter().all(|node| is_back(&status.nodes[*node]));
        Some((resumed.unwrap_or(cleared).min(cleared), has_recovered.then_some(End::Recovered)))
    }
}

/// Returns when a node has failed travellers, if that alone is its `problem`.
fn time_of_failing_travellers<'a>(problem: &Problem, status: &'a Status) -> Option<&'a RangeInclusive<Timestamp>> {
    let Key::FailingCalls(node) = problem.key else { return None };
    status.nodes[node].failing_time.as_ref().filter(|_| is_of_travellers(problem))
}

fn is_of_travellers(problem: &Problem) -> bool {
    matches!(problem.recorded_as, Fault::FailingCalls(Failing::Bookings | Failing::CallsOfGateway | Failing::SignIns))
}

impl Open {
    fn note_attempts(&mut self, moment: &Moment<'_>) {
        let Incident { kind, began, failed_attempts, timeline, reads, .. } = &mut self.incident;
        if kind.is_listed() {
            *failed_attempts = failed_attempts.saturating_add(moment.attempts.unwrap_or_default().failed);
        }

        if let Some((timeline, attempts)) = timeline.as_mut().zip(moment.attempts) {
            moment.note_in_timeline(timeline, *began, attempts);
        }
        if let Some((timelines, attempts)) = reads.as_mut().zip(moment.reads) {
            for read in Read::ALL {
                moment.note_in_timeline(&mut timelines[read], *began, attempts[read]);
            }
        }
    }

    /// Returns when `new`, which has the same topic, takes its place: as another maintenance, by another clock, or with another
    /// step at which travellers fail.
    fn replaced_at(&self, new: &Incident, now_ms: u64) -> Option<u64> {
        let known = &self.incident;
        // The merge holds an entry against what was served of the kind that it names.
        if known.failing_read() != new.failing_read() {
            return Some(now_ms);
        }

        let is_next_maintenance = known.announced.zip(new.announced).is_some_and(|(known, new)| known != new);
        // What the other gateways first say about a clock holds for the time before too.
        let has_other_clock = known.clock != new.clock && known.clock != Some(Agreement::Unconfirmed);
        (is_next_maintenance || has_other_clock).then_some(new.began)
    }

    fn continue_with(&mut self, found: Found, moment: &Moment<'_>) {
        // One that is carried over a gap, and is clearing at once, has ended unseen.
        self.is_in_sight |= found.cleared.is_none();
        let was_inherited = std::mem::take(&mut self.is_inherited);
        self.cleared = found.cleared;

        let known = &mut self.incident;
        let new = found.incident;
        if new.subject.len() > known.subject.len() {
            known.subject = new.subject;
        }
        known.clock = new.clock;
        // A stop in which others have booked has the wrong beginning, whatever follows.
        known.is_refuted = new.is_refuted || (known.kind == Kind::Stopped && known.is_refuted);
        match known.kind {
            Kind::Unreachable | Kind::FailingCalls => known.is_probed &= new.is_probed,
            Kind::Maintenance => known.is_probed = new.is_probed,
            _ => {}
        }
        if known.kind == Kind::FailingCalls {
            // Pages say by the cause which requests fail now.
            self.has_changed_cause |= known.cause != new.cause;
            known.cause = new.cause;
        } else if was_inherited && new.cause.is_some() {
            // A node that hung may have died meanwhile.
            known.cause = new.cause;
        }

        known.began = known.began.min(new.announced.unwrap_or(known.began));
        known.announced = new.announced.or(known.announced);
        known.by = new.by.or(known.by.take());
        known.reason = new.reason.or(known.reason.take());

        if known.kind == Kind::Stopped && found.cleared.is_none() {
            let earliest =
                (known.began + UNDER_WAY_MS).max(moment.now_ms.saturating_sub(ANSWERS_WITHIN.as_millis() as u64));
            let mut bookings = self.resumed.into_iter().chain(moment.booked_ms());
            self.resumed = bookings.find(|at| *at >= earliest);
        }

        if found.cleared.is_none() && !found.is_of_travellers {
            known.failed_for_ms = None;
        } else if let Some(at) = found.failed_at {
            // Without such a time, it has failed the observer's own requests until now.
            let so_far = known.failed_for_ms.unwrap_or(known.lasted_ms(moment.now_ms));
            known.failed_for_ms = Some(at.saturating_sub(known.began).max(so_far));
        }

        let is_in_spite_of = known.kind.is_listed() && known.kind != Kind::FailingBookings && found.cleared.is_none();
        if !is_in_spite_of {
            return;
        }

        self.booked = self.booked.or(moment.booked_ms().filter(|at| *at >= known.began + UNDER_WAY_MS));
        let end_shows_within_ms = if known.kind == Kind::Stopped { STOP_CLEARS_WITHIN_MS } else { END_SHOWS_WITHIN_MS };
        if self.booked.is_some_and(|at| at + end_shows_within_ms <= moment.now_ms) {
            known.impact = Impact::Continued;
        }
    }

    fn end(self, at: u64, end: Option<End>) -> Incident {
        let cause = self.incident.cause.filter(|_| !self.has_changed_cause);
        Incident { ended: Some(at.max(self.incident.began)), end, cause, ..self.incident }
    }
}
