//! What the attempts to book have experienced. Only a gateway sees them; a page has them from its record.
//!
//! Requests outrank checks: a node that passes its checks and fails bookings is not counted on. But some backends answer a
//! taken seat with 500, so a node is blamed only in contrast to another that serves.

mod account;
mod attempt;
mod charges;
mod doubt;
mod excuses;
mod experience;
mod outage;
mod outcomes;
mod reliance;
mod repetitions;
mod shutout;
mod stand_ins;
mod suspicions;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use failover::Timestamp;

use crate::policy::{ANSWERS_WITHIN, ELECTS_WITHIN, FAILING_ATTEMPTS, LOSS_SHOWS_WITHIN, SERVED_AGAIN_WITHIN};
use crate::reads::{ByRead, FailedReads, Read, ReadAttempt, ReadOutcome, Step};
use crate::streak::Streak;
use crate::suspect::Suspect;
use crate::{Bookings, Failing, FailsAt, Leader, Status};
pub use account::{Account, Standing, Verdict};
pub use attempt::{Attempt, Outcome};
use doubt::Doubt;
use excuses::{
    Explanation, explanation, is_fault_of_node, is_lost, is_restarted_since, is_sent_on, is_stop, may_have_ended,
    nodes_to_try, reports_quorum, serves_own_calls,
};
pub(crate) use excuses::{fails_own_calls, has_other_problem};
pub use experience::{Experience, UnservedVisitors};
use outage::Outage;
use outcomes::Outcomes;
pub use outcomes::{Errand, Service};
use reliance::Reliance;
pub(crate) use reliance::each_if_out_of_service;
pub use reliance::{Needs, ReliedOn};
pub(crate) use repetitions::Unserved;
pub use repetitions::remember;
use repetitions::{Repetitions, Row};
use shutout::Shutout;
use suspicions::Suspicions;

/// What a record takes of the attempts to book, or to read.
#[derive(Clone, Copy, Debug, Default)]
pub struct Attempts {
    /// How many have failed since it last took them.
    pub failed: u32,
    /// When one last succeeded through any gateway.
    pub succeeded_at: Option<Timestamp>,
    /// See [`Ledger::failed_in_a_row`].
    pub failed_in_a_row: u32,
}

/// What a gateway remembers of the attempts.
#[derive(Debug, Default)]
pub struct Ledger {
    /// Those that no known problem explains, at whichever node.
    streak: Streak,
    /// Those during a stop.
    explained: Streak,
    /// The nodes that have failed an attempt lately.
    suspects: BTreeMap<usize, Suspect>,
    suspicions: Suspicions,
    /// The nodes whose process may have ended. What is held against them rests until they say whether it has.
    missed: Vec<usize>,
    /// The nodes whose last attempt has failed, whoever was at fault.
    failing: BTreeSet<usize>,
    repetitions: Repetitions,
    /// The bookings that other gateways have asked about and that were served here, each with its node.
    answers: Vec<(u64, usize)>,
    /// The newest on each node that has ever been blamed, by any gateway.
    verdicts: BTreeMap<usize, Verdict>,
    /// How many attempts in a row have failed at all gateways together.
    failed_everywhere: u32,
    /// At how many gateways they have.
    failing_gateways: usize,
    /// Some gateway is not heard at present.
    misses_gateway: bool,
    /// Some gateway does not hear another, so not every failed booking is compared with those that were served.
    are_gateways_parted: bool,
    is_turning_away: bool,
    doubt: Doubt,
    /// The reads and sign-ins that have failed during the present stop, which may be this gateway's alone; `None` without a stop.
    doubt_in_stop: Option<Doubt>,
    reads: FailedReads,
    shutout: Shutout,
    outage: Outage,
    reliance: Reliance,
    outcomes: Outcomes,
    succeeded_at: Option<Timestamp>,
    succeeded_here_at: Option<Timestamp>,
    /// When the latest booking was sent that has succeeded: through any gateway, and through this one.
    sent_at: Option<Timestamp>,
    sent_here_at: Option<Timestamp>,
    lost_at: Option<Timestamp>,
    /// When bookings were last known to fail at every node, or to wait for an election.
    outage_at: Timestamp,
    /// The leader, and since when it is known.
    leader: (Option<Leader>, Timestamp),
}

impl Ledger {
    /// Continues bookings that were failing when an earlier run ended `at` this time, unless one has succeeded since.
    pub fn resume_failures(&mut self, at: Timestamp) {
        self.streak = Streak::resumed(at, at);
    }

    /// Continues a kind of read that was failing at all of so many `nodes` when an earlier run ended `at` this time.
    pub fn resume_shutout(&mut self, read: Read, nodes: usize, at: Timestamp) {
        self.shutout.resume(read, nodes, at);
    }

    /// Continues what travellers needed then, until the other nodes are seen to serve them.
    pub fn resume_reliance(&mut self, needs: Needs, at: Timestamp) {
        self.reliance.resume(needs, at);
    }

    /// Counts on the requests that have failed in a row `before` a change of the list, in which each node has got another `position`
    /// or none.
    pub fn count_on(&mut self, before: Self, position: impl Fn(usize) -> Option<usize>) {
        if !self.streak.is_long() {
            self.streak = before.streak;
        }
        self.shutout.count_on(before.shutout, position);
    }

    /// Takes the attempts that have ended since the last call, each with its node.
    pub fn count(&mut self, attempts: &[(usize, Attempt)], status: &Status, now: Timestamp) {
        self.excuse(status, now);
        self.reliance.follow(status);

        let with = |outcome| attempts.iter().filter(move |(_, attempt)| attempt.outcome == outcome);
        if with(Outcome::Taken).next().is_some() {
            self.repetitions.note_answer(now);
        }
        for (node, attempt) in attempts.iter().filter(|(_, attempt)| attempt.outcome.is_failure()) {
            self.fail(*node, *attempt, status, now);
        }
        for (node, attempt) in with(Outcome::Taken) {
            if let Some(suspect) = self.suspects.get_mut(node) {
                suspect.find_taken(now);
            }
            self.reliance.note_taken_seat(*node, attempt.began);
            self.serve(*node, attempt.booking, now);
        }
        for (node, attempt) in with(Outcome::Succeeded) {
            self.note_sent_here(attempt.began);
            self.note_served(Errand::Booking, *node, attempt.began, now);
            self.succeed(*node, attempt.booking, now);
        }
    }

    /// Takes a read that has ended at a node. Call it before [`Self::count`], which forgets what another problem explains.
    pub fn count_read(&mut self, node: usize, read: ReadAttempt, status: &Status, now: Timestamp) {
        // An older backend may answer a route that it lacks with 500.
        let is_telling = reports_quorum(node, status);
        match read.outcome {
            ReadOutcome::Served | ReadOutcome::Abandoned { was_served: true } => self.reads.serve(node, read.kind),
            ReadOutcome::ServedLate => self.reads.serve_late(node, read.kind),
            ReadOutcome::Failed | ReadOutcome::Unanswered if is_telling => self.reads.fail(node, read, now),
            _ => {}
        }

        // Any idle tab asks for changes, which shows neither that travellers are turned away nor that they are served.
        if read.is_refresh {
            return;
        }

        if read.outcome.is_failure() {
            self.outcomes.note_failure(Errand::Before(read.kind), node, read.began);
            if let Some(doubt) = &mut self.doubt_in_stop {
                doubt.fail(read);
            } else if is_telling && !is_lost(node, status) {
                self.doubt.fail(read);
            }
        } else {
            self.note_served(Errand::Before(read.kind), node, read.began, now);
        }

        let Step::Load(kind) = read.kind else { return };
        match read.outcome {
            ReadOutcome::Served | ReadOutcome::ServedLate => self.shutout.serve(kind, now),
            ReadOutcome::Refused => {}
            _ => self.shutout.fail(node, kind, read, is_telling, now),
        }
    }

    /// Takes a read that the gateway has refused itself, because it does not list the node. Anybody can bring that about.
    pub fn count_stray_read(&mut self, read: ReadAttempt) {
        self.doubt.fail(read);
    }

    /// Takes an attempt that a node has rejected whatever its seat, as for its token. Anybody can bring that about too, so the node is
    /// not blamed. But it is no substitute for one that takes bookings.
    pub fn count_rejection(&mut self, node: usize, attempt: Attempt) {
        self.outcomes.note_failure(Errand::Booking, node, attempt.began);
        self.doubt.reject(attempt);
    }

    /// Records whether the gateway turns visitors away unheard, because it is full or refuses their pages.
    pub fn note_turning_away(&mut self, is_turning_away: bool) {
        self.is_turning_away = is_turning_away;
    }

    fn note_served(&mut self, errand: Errand, node: usize, began: Timestamp, now: Timestamp) {
        self.outcomes.note_success(errand, node, began);
        self.reliance.note_served(errand, node, began, now);
    }

    /// Records that a booking has succeeded through this gateway, which is not among the attempts that are [counted](Self::count).
    pub fn note_own_success(&mut self, at: Timestamp) {
        self.note_uncounted_success(at, at);
    }

    /// Continues the last booking of an earlier run, which was confirmed `at` this time. It may have been made seconds before.
    pub fn resume_success(&mut self, at: Timestamp) {
        self.note_uncounted_success(at.saturating_sub(ANSWERS_WITHIN), at);
    }

    fn note_uncounted_success(&mut self, sent_at: Timestamp, confirmed_at: Timestamp) {
        self.succeeded_here_at = Some(confirmed_at);
        self.reliance.note_use(confirmed_at);
        self.note_sent_here(sent_at);
        self.hear_of_success(confirmed_at);
    }

    fn note_sent_here(&mut self, at: Timestamp) {
        self.sent_here_at = self.sent_here_at.max(Some(at));
        self.sent_at = self.sent_at.max(Some(at));
    }

    /// Returns when a booking last succeeded through this gateway.
    pub const fn succeeded_here_at(&self) -> Option<Timestamp> {
        self.succeeded_here_at
    }

    /// Records that a booking has succeeded at this time, through any gateway.
    pub fn hear_of_success(&mut self, at: Timestamp) {
        let were_all_failing = self.streak.is_long();
        self.note_success(at);
        if were_all_failing && !self.streak.is_long() {
            self.forget_common_failures();
        }
    }

    /// Nodes that have failed together may have recovered together, without each being asked.
    fn forget_common_failures(&mut self) {
        self.suspects.values_mut().for_each(Suspect::forget_common_failures);
    }

    fn note_success(&mut self, at: Timestamp) {
        self.succeeded_at = self.succeeded_at.max(Some(at));
        self.repetitions.note_answer(at);
        self.lost_at.take_if(|lost| *lost <= at);
        self.streak.succeed(at);
        self.explained.succeed(at);
        self.shutout.hear_of_success(at);
    }

    /// Returns how many attempts have failed here since the last success, without the many repetitions of one order, and those whose
    /// seat was then found taken.
    pub fn failed_in_a_row(&self) -> u32 {
        self.streak.weight().saturating_add(self.explained.weight())
    }

    /// Returns what has become of the reads that precede a booking since the last call. They fail in a row only during a stop.
    pub fn take_reads(&mut self) -> ByRead<Attempts> {
        self.shutout.take_attempts()
    }

    /// Records that a node has served a booking, through any gateway.
    fn hear_of_served(&mut self, booking: u64, node: usize) {
        let failures = self.forgive(booking);
        self.contrast(&failures, node);
    }

    /// Holds the `failures` of a booking against their nodes. It was sound, because another `node` has served it.
    fn contrast(&mut self, failures: &[Unserved], node: usize) {
        for failed in failures {
            // Other gateways do not say how, but without any success since, its seat was taken.
            let was_taken = self.succeeded_at < Some(failed.attempt.began);
            // An attempt that was lost to an outage may end long after that.
            if failed.is_fault_of_node && failed.node != node && failed.attempt.began > self.outage_at {
                let suspect = self.suspects.entry(failed.node).or_insert_with(|| Suspect::new(failed.attempt.began));
                suspect.contrast(failed, was_taken);
            }
            if was_taken {
                self.repetitions.note_answer(failed.at);
            }
        }
    }

    /// Takes the failed attempts of a booking that has had its answer out of their streaks, and returns them.
    fn forgive(&mut self, booking: u64) -> Vec<Unserved> {
        let attempts = self.repetitions.take(booking);
        for failed in &attempts {
            if let Some(row) = failed.row {
                self.streak_of(row).forgive(failed.attempt, failed.at);
            }
        }
        attempts
    }

    const fn streak_of(&mut self, row: Row) -> &mut Streak {
        match row {
            Row::Explained => &mut self.explained,
            Row::Unexplained => &mut self.streak,
        }
    }

    /// Returns what follows from all that it has counted and heard.
    pub fn review(&mut self, now: Timestamp) -> Experience {
        let were_blamed: Vec<usize> = self.blamed().collect();
        self.suspects.retain(|_, suspect| suspect.clear_if_recovered(now));

        let succeeded_at = self.succeeded_at;
        let mut failing_nodes: BTreeMap<_, _> =
            self.reads.nodes(|step| step != Step::SignIn).map(|node| (node, Failing::CallsOfGateway)).collect();
        let mut unstable_nodes = BTreeMap::new();
        for (node, suspect) in &mut self.suspects {
            suspect.review(succeeded_at, now);
            if suspect.is_blamed() {
                failing_nodes.entry(*node).or_insert(Failing::Bookings);
            } else if let Some(since) = suspect.recurs_since() {
                unstable_nodes.insert(*node, since);
            }
        }

        for node in self.reads.nodes(|step| step == Step::SignIn) {
            failing_nodes.entry(node).or_insert(Failing::SignIns);
        }

        let mut suspected = self.suspicions.review(&self.outcomes, now);
        for node in &self.missed {
            failing_nodes.remove(node);
            unstable_nodes.remove(node);
            suspected.remove(node);
        }

        self.review_verdicts(&were_blamed, now);

        self.streak.review(self.failed_everywhere, now);
        self.explained.review(self.failed_everywhere, now);
        let found = self.streak.failures(succeeded_at).or_else(|| self.shutout.failures(succeeded_at));
        let failing = self.shutout.failing().chain(self.streak.last().map(|at| (FailsAt::Booking, at)));
        let failures = self.outage.follow(found, failing, succeeded_at, now);
        let is_in_doubt = self.review_doubts(now);
        let is_success_outdated = self.explained.is_long() || self.failed_everywhere >= FAILING_ATTEMPTS;
        let Self { sent_at, succeeded_here_at, lost_at, misses_gateway, .. } = *self;
        Experience {
            failures,
            succeeded_at,
            sent_at,
            succeeded_here_at,
            is_success_outdated,
            lost_at,
            unserved: UnservedVisitors {
                by_nodes: is_in_doubt && failures.is_none(),
                by_gateway: self.is_turning_away && self.serves_nobody(now),
            },
            stops_recur: false,
            failing_times: failing_nodes.keys().filter_map(|node| Some((*node, self.failing_time(*node)?))).collect(),
            failing_nodes,
            blamed_here: self.blamed().filter(|node| !self.suspects[node].is_hearsay()).collect(),
            unstable_nodes,
            once_blamed: BTreeSet::new(),
            suspected,
            needs: self.reliance.review(&self.outcomes, now),
            misses_gateway,
        }
    }

    /// Those whom a stop turns away may be served at another gateway, so they count only while all are heard.
    fn review_doubts(&mut self, now: Timestamp) -> bool {
        let has_doubt = |doubt: &mut Doubt| doubt.review(&self.outcomes, self.succeeded_at, now);
        let in_stop =
            self.doubt_in_stop.as_mut().is_some_and(|doubt| has_doubt(doubt) || self.explained.leaves_doubt());
        let otherwise = has_doubt(&mut self.doubt) || self.streak.leaves_doubt_with(self.failing_gateways);
        otherwise || (in_stop && !self.misses_gateway)
    }

    /// Returns whether nobody has lately got as far as the seats. An uptime check may read the departures.
    fn serves_nobody(&self, now: Timestamp) -> bool {
        let served_at = self.outcomes.served_at(Errand::load(Read::Seats)).max(self.succeeded_at);
        served_at.is_none_or(|at| now.since(at) >= SERVED_AGAIN_WITHIN)
    }

    /// Returns the time from the first to the last failure that a node is blamed for.
    fn failing_time(&self, node: usize) -> Option<RangeInclusive<Timestamp>> {
        let of_reads = self.reads.problems().filter(|(failing, ..)| *failing == node).map(|(.., time)| time);
        let all = of_reads.chain(self.suspects.get(&node).and_then(Suspect::failures));
        all.reduce(|one, other| *one.start().min(other.start())..=*one.end().max(other.end()))
    }

    fn blamed(&self) -> impl Iterator<Item = usize> {
        self.suspects.iter().filter(|(_, suspect)| suspect.is_blamed()).map(|(node, _)| *node)
    }

    /// Attempts fail before their cause is found. This forgets those that a stop, an election or another problem explains.
    fn excuse(&mut self, status: &Status, now: Timestamp) {
        if status.is_stopped() {
            self.streak.excuse();
            self.doubt.excuse();
        }
        self.doubt_in_stop = status.is_stopped().then(|| self.doubt_in_stop.take().unwrap_or_default());
        if status.leader != self.leader.0 {
            self.leader = (status.leader, now);
        }
        let has_untried_leader = now.since(self.leader.1) < ELECTS_WITHIN && self.succeeded_at <= Some(self.leader.1);
        let is_electing = !status.can_serve || has_untried_leader;
        if is_electing || status.bookings == Bookings::No || self.streak.is_long() {
            self.outage_at = now;
        }

        self.follow_processes(status, now);
        self.suspects.retain(|node, suspect| {
            if suspect.is_known_to_fail() {
                return true;
            }
            // An election explains only the failures around it, or frequent ones would hide a node that fails all the time.
            !has_other_problem(*node, status)
                && (!is_electing || suspect.excuse_since(now.saturating_sub(LOSS_SHOWS_WITHIN)))
        });
        self.suspicions.excuse(status);
        self.repetitions.review(|node| is_electing || has_other_problem(node, status), now);

        self.reads.forget(|node, first| is_restarted_since(node, first, status), now);
        self.reads.follow_own_calls(|node| serves_own_calls(node, status), |node| fails_own_calls(node, status));
        self.reads.excuse(|node| status.is_stopped() || has_other_problem(node, status));
        self.outcomes.forget(|node| status.is_stopped() || is_lost(node, status), now);

        // After a pause of the gateway, no node answers until it has been checked again.
        if status.is_checked() || status.answering() > 0 {
            self.shutout.follow((!is_stop(status)).then(|| nodes_to_try(status)), now);
        }
    }

    /// Forgets the bookings that earlier processes of the nodes have failed.
    fn follow_processes(&mut self, status: &Status, now: Timestamp) {
        self.missed = status.nodes_where(may_have_ended);
        let is_over = |node: &usize, suspect: &mut Suspect| is_restarted_since(*node, suspect.since(), status);
        for (node, suspect) in self.suspects.extract_if(.., is_over) {
            if suspect.is_blamed() {
                self.verdicts.insert(node, Verdict { standing: Standing::Restarted, at: now });
            }
        }
    }

    fn fail(&mut self, node: usize, attempt: Attempt, status: &Status, now: Timestamp) {
        if status.bookings == Bookings::No {
            self.lost_at = Some(now);
        }
        if !is_sent_on(attempt.outcome, node, status) {
            self.outcomes.note_failure(Errand::Booking, node, attempt.began);
        }

        let (row, has_taken_part) = match explanation(attempt.outcome, node, status) {
            Explanation::Absence => (None, false),
            Explanation::Stop => (Some(Row::Explained), false),
            Explanation::CutOff => (Some(Row::Unexplained), false),
            Explanation::None => (Some(Row::Unexplained), true),
        };
        // An attempt that hangs ends long after its booking may have succeeded at another node.
        let is_overtaken = self.succeeded_at > Some(attempt.began);
        // And a page leaves the other nodes when one has found the seat taken.
        let may_be_copy =
            attempt.outcome == Outcome::Abandoned && self.repetitions.last_answer_until(now) > Some(attempt.began);
        let row = row.filter(|_| !is_overtaken && !may_be_copy);
        let is_fault_of_node = has_taken_part && is_fault_of_node(attempt.outcome, node, status);
        if let Some(row) = row {
            self.streak_of(row).fail(attempt, now);
            // A faulty request may be answered with 500, but it does not make the leader unavailable.
            if is_fault_of_node && attempt.outcome == Outcome::Unavailable {
                self.streak_of(row).rule_out_mistakes();
            }
        }

        if has_taken_part {
            self.failing.insert(node);
        }
        if is_fault_of_node {
            let suspect = self.suspects.entry(node).or_insert_with(|| Suspect::new(attempt.began));
            suspect.fail(attempt, self.are_gateways_parted, now);
            if self.are_gateways_parted {
                self.suspicions.fail(node, attempt, now);
            }
        }

        let Some(booking) = attempt.booking.filter(|_| row.is_some() || is_fault_of_node) else {
            return;
        };
        let follows = self.repetitions.last_answer_until(attempt.began);
        let failed = Unserved { booking, node, attempt, follows, at: now, row, is_fault_of_node };
        self.repetitions.note_failure(failed);
        // It may also end after the one that has taken its place.
        if let Some(other) = self.repetitions.served_by(booking) {
            self.hear_of_served(booking, other);
        }
    }

    fn succeed(&mut self, node: usize, booking: Option<u64>, now: Timestamp) {
        self.note_success(now);
        self.succeeded_here_at = Some(now);

        if self.failing.remove(&node) {
            self.forget_common_failures();
        }
        if let Some(suspect) = self.suspects.get_mut(&node) {
            suspect.serve(now);
        }
        self.serve(node, booking, now);
    }

    /// Records that a node has given a booking its answer, which is a contrast to the nodes that have failed it.
    fn serve(&mut self, node: usize, booking: Option<u64>, now: Timestamp) {
        self.repetitions.note_answer(now);
        let Some(booking) = booking else { return };
        let failures = self.forgive(booking);
        // If it had failed the booking too, the time has made the difference, and not the node.
        if !failures.iter().any(|failed| failed.node == node && failed.is_fault_of_node) {
            self.repetitions.note_served(booking, node);
            self.contrast(&failures, node);
        }
    }
}
