//! Runs the tests that were given to this node, and aborts those of nodes that have failed.

use std::convert::Infallible;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval_at, sleep, timeout};

use super::config::TestConfig;
use super::load::{Load, Person};
use super::runner::Absence;
use super::stalls::{provider_id, vehicle_id};
use super::witness;
use crate::anywhere::WriteFailure;
use crate::api::{App, Node};
use crate::auth::{self, AuthError};
use crate::clock;
use crate::store::bookings::BookedSecond;
use crate::store::entry::{Account, Action, Caller, Command, Proposal, RequestKey, Rider};
use crate::store::trial::{Phase, Report, Runner, SECONDS_KEPT, Second, Trial, TrialAction};
use crate::wire::{Role, VehicleDraft};

/// The longest wait for another node's answer to an action of a simulated user.
pub const ANSWER_LIMIT: Duration = Duration::from_secs(6);
/// Maximum interval between two checks of the tests.
const LOOK_AGAIN: Duration = Duration::from_millis(500);
/// Maximum number of concurrent writes during the preparation of a test.
const PREPARED_AT_ONCE: usize = 16;
/// How much longer than the test its tokens are valid.
const TOKEN_GRACE_SECS: u64 = 120;

/// Why a test could not be run.
#[derive(Debug, thiserror::Error)]
enum RunError {
    #[error("the simulated users could not be created: {0}")]
    Write(#[from] WriteFailure),
    #[error("the simulated users could not be created: status {0}")]
    Refused(u16),
    #[error("the simulated users received no tokens: {0}")]
    Tokens(#[from] AuthError),
    #[error("the cluster has no key for signing tokens")]
    NoIdentity,
    #[error("a task ended: {0}")]
    Task(#[from] tokio::task::JoinError),
}

/// The state of a test as seen by its supervisor.
struct RunningTest {
    id: String,
    runner: Runner,
    config: TestConfig,
}

impl Node {
    pub fn as_runner(&self) -> Runner {
        Runner { node: self.id, started: self.vcube.start() }
    }

    fn running_test(&self) -> Option<RunningTest> {
        let seen =
            |trial: &Trial| RunningTest { id: trial.id.clone(), runner: trial.runner, config: trial.config.clone() };
        self.state.read(|state| state.trial.as_deref().filter(|trial| trial.running()).map(seen))
    }

    async fn write_of_trial(&self, action: TrialAction, rider: Option<Rider>) -> Result<u16, WriteFailure> {
        let command = Command { at_ms: clock::now_ms(), by: None, key: None, action: Action::Trial(Box::new(action)) };
        Ok(self.commit_anywhere(Proposal { command, rider }).await?.reply.status)
    }

    /// Ends a test. This is repeated for as long as the test counts as running.
    async fn end_test(&self, id: &str, phase: Phase) {
        while self.running_test().is_some_and(|test| test.id == id) {
            match self.write_of_trial(TrialAction::End { id: id.to_owned(), phase }, None).await {
                Ok(_) => return,
                Err(error) => tracing::info!(%error, id, "the end of a test could not be written yet"),
            }
            sleep(LOOK_AGAIN).await;
        }
    }
}

/// Supervises the tests forever: starts those of this node, and ends those whose node has failed.
pub async fn look_after(app: App) {
    let mut applied = app.state.applied();
    let mut runs: JoinSet<()> = JoinSet::new();
    let (mut begun, mut absence) = (String::new(), Absence::default());
    loop {
        // The wait ends when an entry is applied, or after the maximum interval.
        let _ = timeout(LOOK_AGAIN, applied.changed()).await;
        while runs.try_join_next().is_some() {}
        let Some(test) = app.running_test() else {
            absence = Absence::default();
            continue;
        };
        if test.runner == app.as_runner() {
            if test.id != begun {
                begun.clone_from(&test.id);
                runs.spawn(run(app.clone(), test.id, test.config));
            } else if runs.is_empty() {
                app.end_test(&test.id, Phase::Failed).await;
            }
            continue;
        }
        if absence.is_gone(&app, test.runner) {
            tracing::info!(id = test.id, node = test.runner.node, "the node that ran a test has failed");
            app.end_test(&test.id, Phase::Aborted).await;
        }
    }
}

async fn run(app: App, id: String, config: TestConfig) {
    let phase = tokio::select! {
        ended = conduct(&app, &id, &config) => ended.unwrap_or_else(|error| {
            tracing::warn!(%error, id, "a performance test failed");
            Phase::Failed
        }),
        // Another node has aborted it.
        () = until(&app, &id, |_| false) => return,
    };
    app.end_test(&id, phase).await;
}

async fn conduct(app: &App, id: &str, config: &TestConfig) -> Result<Phase, RunError> {
    let people = prepare(app, id, config).await?;
    let load = Load::new(app.clone(), id.to_owned(), config.clone(), people);
    let wanted = Duration::from_millis((config.test_duration_minutes * 60_000.0).round() as u64);
    let mut reporter =
        Reporter { app, id, load: &load, wanted, began_ms: clock::now_ms(), unwritten: Vec::new(), written: 0 };
    let (orders, placed) = mpsc::unbounded_channel();
    let mut beside = JoinSet::new();
    beside.spawn(load.clone().listen());
    beside.spawn(witness::watch(app.clone(), load.clone()));
    beside.spawn(load.clone().subscribe(orders.downgrade()));
    let ordering = async {
        tokio::select! {
            () = load.pace(wanted, orders) => (Phase::Completed, wanted),
            () = until(app, id, |trial| trial.stopping) => (Phase::Stopped, load.began.elapsed().min(wanted)),
        }
    };
    let booking = async { tokio::join!(ordering, load.clone().serve(placed)).0 };
    let (phase, lasted) = tokio::select! {
        ended = booking => ended,
        never = reporter.report_each_second() => match never {},
    };
    beside.shutdown().await;
    reporter.report_the_end(lasted).await;
    Ok(phase)
}

/// Resolves when the test is over, or `holds` for it.
async fn until(app: &Node, id: &str, holds: fn(&Trial) -> bool) {
    let mut applied = app.state.applied();
    let goes_on = |trial: &Trial| trial.id == id && trial.running() && !holds(trial);
    while app.state.read(|state| state.trial.as_deref().is_some_and(goes_on)) {
        let _ = timeout(LOOK_AGAIN, applied.changed()).await;
    }
}

/// Writes the progress of a test to the log.
struct Reporter<'a> {
    app: &'a Node,
    id: &'a str,
    load: &'a Load,
    wanted: Duration,
    began_ms: u64,
    /// The seconds that may be missing in the log.
    unwritten: Vec<(Second, BookedSecond)>,
    /// The number of seconds that are known to be in the log.
    written: usize,
}

impl Reporter<'_> {
    async fn report_each_second(&mut self) -> Infallible {
        let mut second = interval_at(self.load.began, Duration::from_secs(1));
        second.set_missed_tick_behavior(MissedTickBehavior::Skip);
        loop {
            second.tick().await;
            let now = self.load.began.elapsed();
            // The last second waits for the last bookings.
            let closed = now.as_secs().saturating_sub(u64::from(now >= self.wanted));
            self.unwritten.extend(self.load.tally.take_seconds(closed));
            self.say(now.min(self.wanted), now).await;
        }
    }

    /// Writes the final results of a load that has `lasted`, however long that takes.
    async fn report_the_end(&mut self, lasted: Duration) {
        let now = self.load.began.elapsed();
        // More than a moment is a second of its own. In the one before, it would look like a burst.
        let end = (now + Duration::from_millis(750)).as_secs().max(lasted.as_secs_f64().round() as u64);
        self.unwritten.extend(self.load.tally.take_last_seconds(end));
        while !self.say(lasted, now).await {
            sleep(LOOK_AGAIN).await;
        }
    }

    /// Writes the results until `now`, and returns whether that is known to have succeeded.
    async fn say(&mut self, lasted: Duration, now: Duration) -> bool {
        self.unwritten.truncate(SECONDS_KEPT.saturating_sub(self.written));
        let (counts, mut bookings) = self.load.tally.figures(now);
        let seconds;
        (seconds, bookings.seconds) = self.unwritten.iter().copied().unzip();
        let report = Report {
            id: self.id.to_owned(),
            progress: (lasted.as_secs_f64() / self.wanted.as_secs_f64() * 1_000.0).round() / 10.0,
            duration: (lasted.as_secs_f64() * 10.0).round() / 10.0,
            seconds,
            first: self.written,
            counts,
        };
        let rider = Rider::Bookings(Box::new(bookings), self.began_ms);
        let written = self.app.write_of_trial(TrialAction::Report(report), Some(rider)).await;
        match written {
            Ok(_) => self.written += std::mem::take(&mut self.unwritten).len(),
            // The next report includes the same data.
            Err(error) => tracing::info!(%error, id = self.id, "the progress of a test could not be written yet"),
        }
        written.is_ok()
    }
}

/// Creates the providers with their vehicles and seats, and the users with their tokens.
async fn prepare(app: &App, id: &str, config: &TestConfig) -> Result<Vec<Person>, RunError> {
    let identity = app.state.read(|state| state.identity.clone()).ok_or(RunError::NoIdentity)?;
    let (mut accounts, mut vehicles, mut people) = (Vec::new(), Vec::new(), Vec::new());
    for place in 0..config.number_of_providers {
        accounts.push((None, register(person(provider_id(place), Role::Provider))));
        let by = Caller { id: provider_id(place), role: Role::Provider };
        let draft = Box::new(draft(place, config.seats_per_provider));
        vehicles.push((Some(by), Action::CreateVehicle { id: vehicle_id(place), draft }));
    }
    let ttl_secs = (config.test_duration_minutes * 60.0) as u64 + TOKEN_GRACE_SECS;
    for number in 0..config.number_of_users {
        // No account outside the test can have this name, so the token is useless there.
        let account = person(format!("{id}-user-{number}"), Role::User);
        people.push(Person {
            id: account.id.clone(),
            token: auth::issue_token(&identity, &account.token_holder(), ttl_secs)?,
        });
        accounts.push((None, register(account)));
    }
    // A vehicle can only be created by an existing account.
    make(app, id, &accounts).await?;
    make(app, id, &vehicles).await?;
    Ok(people)
}

/// Performs all actions within the test, several at a time.
async fn make(app: &App, id: &str, all: &[(Option<Caller>, Action)]) -> Result<(), RunError> {
    for part in all.chunks(PREPARED_AT_ONCE) {
        let mut writes = JoinSet::new();
        for (by, action) in part.iter().cloned() {
            let (app, action) = (app.clone(), Action::InTrial { test: id.to_owned(), action: Box::new(action) });
            // With a key, the write outlasts an election.
            let key = Some(RequestKey { key: auth::random_id("p-"), fingerprint: String::new() });
            let command = Command { at_ms: clock::now_ms(), by, key, action };
            writes.spawn(async move { app.write_anywhere(command).await });
        }
        while let Some(written) = writes.join_next().await {
            let status = written??.reply.status;
            if status != 201 {
                return Err(RunError::Refused(status));
            }
        }
    }
    Ok(())
}

fn register(account: Account) -> Action {
    Action::Register(Box::new(account))
}

/// Creates an account without a password, so that nobody can sign in with it.
fn person(id: String, role: Role) -> Account {
    let (email, name) = (format!("{id}@test.invalid"), id.clone());
    let (phone, company, description) = (None, None, None);
    let (password_hash, token_generation) = (String::new(), 0);
    Account { id, email, name, role, phone, company, description, password_hash, token_generation }
}

fn draft(place: usize, seats: usize) -> VehicleDraft {
    VehicleDraft { name: vehicle_id(place), capacity: seats as u32, published: Some(true), ..VehicleDraft::default() }
}
