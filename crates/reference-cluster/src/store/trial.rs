//! The replicated part of a performance test: its configuration, progress and results, and a separate state for the
//! reservations of its simulated users. None of these appear in the cluster's real state.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::NodeId;
use super::bookings::Bookings;
use super::entry::{Command, Rider};
use super::state::{Effect, Reply, State};
use crate::performance::config::{SubscriptionConfig, TestConfig};

/// The number of values per series: one per second of the longest test, and of the wait for its last bookings.
pub(crate) const SECONDS_KEPT: usize = 1_860;

/// The phase of a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// The simulated users, vehicles and seats are being created.
    Preparing,
    Running,
    /// The test ran for the configured time.
    Completed,
    /// A user stopped the test.
    Stopped,
    /// The node that ran the test has failed. The results until then are available.
    Aborted,
    /// The test could not be run.
    Failed,
}

impl Phase {
    pub fn over(self) -> bool {
        !matches!(self, Self::Preparing | Self::Running)
    }
}

/// The process that runs a test. A restarted node is a different one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runner {
    pub node: NodeId,
    /// The number of the node's start.
    pub started: u64,
}

/// Counters since the load began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Counts {
    /// Completed reservation requests.
    pub attempted: u64,
    pub committed: u64,
    /// Rejected because the seat was taken.
    pub conflicts: u64,
    /// Neither committed nor rejected because of the seat: no leader, no answer, or another error.
    pub failed: u64,
    /// Cancelled reservations, which keep seats available.
    pub freed: u64,
    /// Reservations repeated after an intentionally lost answer.
    pub retried: u64,
    /// Completed reservation requests at hot providers, and the committed ones among them.
    pub hot_attempted: u64,
    pub hot_committed: u64,
    /// Verified tokens.
    pub security_validations: u64,
    pub subscriptions: u64,
    /// Reservations reported to subscribers. The alias is the name in data folders of earlier versions.
    #[serde(alias = "toldToSubscribers")]
    pub subscriber_deliveries: u64,
}

/// The results of one second. Means are `None` without measurements.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Second {
    pub consensus_ms: Option<f64>,
    pub vcube_ms: Option<f64>,
    /// Writes committed for the test.
    pub committed: f64,
}

/// The results of a test.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Figures {
    /// The mean duration of a write through Raft in milliseconds, for each second that had any.
    pub raft_consensus_time: VecDeque<f64>,
    /// The mean latency of causal delivery at the node that runs the test in milliseconds, for each second that had
    /// any.
    pub vcube_latency: VecDeque<f64>,
    /// Writes committed in each second.
    pub throughput: VecDeque<f64>,
    pub counts: Counts,
    /// The duration of the load in seconds.
    pub duration: f64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Trial {
    pub id: String,
    pub runner: Runner,
    pub config: TestConfig,
    pub started_ms: u64,
    pub phase: Phase,
    pub stopping: bool,
    /// The percentage of the configured time that has passed.
    pub progress: f64,
    pub figures: Figures,
    /// `None` before the first report, and for the test of an earlier version.
    #[serde(default)]
    pub(crate) bookings: Option<Bookings>,
    /// When the load began, in milliseconds since 1970.
    #[serde(default)]
    pub(crate) load_began_ms: Option<u64>,
    /// The number of seconds reported so far.
    reported: usize,
    sandbox: Option<Box<State>>,
}

/// A change of a test's state. Only the actions of its simulated users count towards the throughput.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum TrialAction {
    Start {
        id: String,
        runner: Runner,
        config: TestConfig,
    },
    Report(Report),
    /// Requests the end of the test from the node that runs it.
    Stop,
    End {
        id: String,
        phase: Phase,
    },
}

/// The report that the running node writes once a second.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    pub id: String,
    pub progress: f64,
    pub duration: f64,
    /// The results of the seconds that may be missing in the log, and the index of the first of them, from 0.
    pub seconds: Vec<Second>,
    pub first: usize,
    pub counts: Counts,
}

/// The replicated configuration of subscriptions that are independent of tests. Each node runs its share.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subscriptions {
    pub id: String,
    pub config: SubscriptionConfig,
    pub started_ms: u64,
}

fn keep(figures: &mut VecDeque<f64>, figure: Option<f64>) {
    // Three decimals are sufficient and shorten the log.
    figures.extend(figure.map(|figure| (figure * 1_000.0).round() / 1_000.0));
    if figures.len() > SECONDS_KEPT {
        figures.pop_front();
    }
}

impl Trial {
    pub fn running(&self) -> bool {
        !self.phase.over()
    }

    /// Returns whether the test has ended before it could tell what became of its bookings.
    pub(crate) const fn is_cut_short(&self) -> bool {
        matches!(self.phase, Phase::Aborted | Phase::Failed)
    }

    fn report(&mut self, report: Report, rider: Option<Rider>) {
        // A report with an unknown outcome may be applied after the next one.
        if report.counts.attempted < self.figures.counts.attempted
            || report.first + report.seconds.len() < self.reported
        {
            return;
        }
        if let Some(Rider::Bookings(bookings, began_ms)) = rider {
            self.bookings.get_or_insert_default().follow(*bookings, report.first);
            self.load_began_ms = Some(began_ms);
        }
        self.phase = Phase::Running;
        self.progress = report.progress;
        self.figures.duration = report.duration;
        self.figures.counts = report.counts;
        // A report with an unknown outcome is repeated, and no second may be counted twice.
        for second in report.seconds.into_iter().skip(self.reported.saturating_sub(report.first)) {
            self.reported += 1;
            keep(&mut self.figures.raft_consensus_time, second.consensus_ms);
            keep(&mut self.figures.vcube_latency, second.vcube_ms);
            keep(&mut self.figures.throughput, Some(second.committed));
        }
    }
}

impl State {
    /// Applies an action of a simulated user within the state of its test.
    pub(super) fn in_trial(&mut self, index: u64, test: &str, command: Command) -> Reply {
        let trial = self.trial.as_mut().filter(|trial| trial.id == test && trial.running());
        let Some(sandbox) = trial.and_then(|trial| trial.sandbox.as_mut()) else {
            return Reply::refused(409, "test_over", "This performance test is over.");
        };
        let mut reply = sandbox.apply(index, command);
        if reply.effect != Effect::Nothing {
            reply.effect = Effect::Tried;
        }
        reply
    }

    pub(super) fn trial_action(&mut self, at_ms: u64, action: TrialAction, rider: Option<Rider>) -> Reply {
        let running = self.trial.as_mut().filter(|trial| trial.running());
        match (action, running) {
            (TrialAction::Start { .. }, Some(_)) => {
                Reply::refused(409, "test_running", "A performance test is running; stop it first, or wait for it.")
            }
            (TrialAction::Start { id, runner, config }, None) => self.start_trial(at_ms, id, runner, config),
            (TrialAction::Report(report), Some(trial)) if trial.id == report.id => {
                trial.report(report, rider);
                Reply::quiet(json!({}))
            }
            (TrialAction::Stop, running) => {
                let id = running.map(|trial| {
                    trial.stopping = true;
                    trial.id.clone()
                });
                Reply::quiet(json!({ "stopped": id.is_some(), "testId": id }))
            }
            (TrialAction::End { id, phase }, Some(trial)) if trial.id == id => {
                trial.phase = phase;
                if phase == Phase::Completed {
                    trial.progress = 100.0;
                }
                trial.bookings.iter_mut().for_each(Bookings::end);
                trial.sandbox = None;
                Reply::quiet(json!({}))
            }
            (TrialAction::Report(_) | TrialAction::End { .. }, _) => {
                Reply::refused(409, "test_over", "This performance test is over.")
            }
        }
    }

    fn start_trial(&mut self, at_ms: u64, id: String, runner: Runner, config: TestConfig) -> Reply {
        let reply = Reply::quiet(json!({ "testId": id, "running": true, "configuration": config }));
        self.trial = Some(Box::new(Trial {
            id,
            runner,
            config,
            started_ms: at_ms,
            phase: Phase::Preparing,
            stopping: false,
            progress: 0.0,
            figures: Figures::default(),
            bookings: None,
            load_began_ms: None,
            reported: 0,
            sandbox: Some(Box::default()),
        }));
        reply
    }

    pub(super) fn set_subscriptions(&mut self, at_ms: u64, wanted: Option<(String, SubscriptionConfig)>) -> Reply {
        self.subscriptions = wanted.map(|(id, config)| Subscriptions { id, config, started_ms: at_ms });
        Reply::quiet(json!({ "active": self.subscriptions.is_some() }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::performance::config::{WantedPreset, WantedTest};

    #[test]
    fn a_report_that_is_sent_again_counts_once_and_one_of_another_test_not_at_all() {
        let size = WantedPreset { providers: None, seats_per_provider: None, nodes: None, users: None };
        let Ok(config) = WantedTest::quick(size, 1).checked(1) else { panic!("the preset") };
        let (id, runner) = ("a".to_owned(), Runner { node: 0, started: 1 });
        let mut state = State::default();
        state.trial_action(0, TrialAction::Start { id, runner, config }, None);
        let mut say = |id: &str, first: usize, committed: &[f64]| {
            let second = |committed: &f64| Second { consensus_ms: None, vcube_ms: None, committed: *committed };
            let seconds = committed.iter().map(second).collect();
            let (id, counts) = (id.to_owned(), Counts::default());
            let report = Report { id, progress: 1.0, duration: 1.0, seconds, first, counts };
            state.trial_action(0, TrialAction::Report(report), None).status
        };
        let statuses = [say("a", 0, &[]), say("a", 0, &[1.0]), say("a", 0, &[1.0, 2.0]), say("b", 2, &[9.0])];
        assert_eq!(statuses, [200, 200, 200, 409]);
        assert_eq!(say("a", 2, &[3.0]), 200);
        let throughput = state.trial.map(|trial| trial.figures.throughput).unwrap_or_default();
        assert_eq!(throughput, [1.0, 2.0, 3.0]);
    }
}
