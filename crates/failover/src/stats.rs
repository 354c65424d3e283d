//! Measurements of one node: its latency, its success rate, and the results of its probes.
//!
//! They outlive the node's failures, because a measurement stays true whatever the epoch.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::latency::{Latency, Rate};
use super::load::Load;
use super::outcome::FailureReason;
use super::policy::{ANSWERS_REMEMBERED, CHECKS_KEPT, Policy, WINDOW_SAMPLES};
use super::speed::RecentLatencies;
use super::time::{Timestamp, micros_of};

/// The class of a request for latency statistics: a write goes through consensus, a read does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Class {
    Read,
    Write,
}

/// The result of a health check, or probe: when it ended, and its latency or the reason for its failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Check {
    pub at: Timestamp,
    pub result: Result<Duration, FailureReason>,
}

#[derive(Debug, Default)]
pub(crate) struct Stats {
    /// Requests and probes since the page was loaded.
    pub successes: u64,
    pub failures: u64,
    /// The success rate of requests and probes over the last 30 to 60 s.
    pub rate: Rate,
    /// The latency of the last answer.
    pub latency: Option<Duration>,
    /// When the last answer arrived.
    pub last_seen: Option<Timestamp>,
    pub reads: Latency,
    pub writes: Latency,
    /// The latencies of the last reads, individually.
    pub recent_reads: RecentLatencies,
    pub load: Load,
    /// The last probes, oldest first, at most [`CHECKS_KEPT`].
    pub probe_results: VecDeque<Check>,
    /// When a limiter, a firewall or a cache last answered a probe in place of the node.
    pub probe_throttled_at: Option<Timestamp>,
}

impl Hash for Stats {
    /// Figures whose magnitude influences behaviour enter the hash as powers of two; sample counts only up to the
    /// limit that matters.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            successes: _,
            failures: _,
            rate: _,
            latency: _,
            last_seen: _,
            reads,
            writes,
            recent_reads,
            load,
            probe_results: _,
            probe_throttled_at: _,
        } = self;

        for latency in [reads, writes] {
            let samples = latency.lifetime().samples().min(WINDOW_SAMPLES);
            let p95 = latency.p95(ANSWERS_REMEMBERED as u32);
            (samples, p95.map(magnitude)).hash(state);
        }
        (recent_reads.median().map(magnitude), load.cost(0).ilog2() / 4).hash(state);
    }
}

fn magnitude(duration: Duration) -> u32 {
    micros_of(duration).max(1).ilog2()
}

impl Stats {
    /// Counts a request or a probe for or against the node.
    pub fn count_result(&mut self, success: bool, now: Timestamp) {
        self.rate.record(success, now);
        if success {
            self.successes += 1;
        } else {
            self.failures += 1;
        }
    }

    /// Records the latency of an answered attempt. An atypical one, from a slow endpoint, from the background or from
    /// behind a download, is displayed but does not count towards the usual latency.
    pub fn record_latency(&mut self, class: Class, is_atypical: bool, took: Duration, now: Timestamp, policy: &Policy) {
        self.last_seen = Some(now);
        self.latency = Some(took);
        if is_atypical {
            return;
        }

        match class {
            Class::Read => {
                self.reads.record(took, now);
                self.recent_reads.record(took, now);
                self.load.record(took, now, policy);
            }
            Class::Write => self.writes.record(took, now),
        }
    }

    /// Records a completed probe.
    pub fn record_probe(&mut self, check: Check, policy: &Policy) {
        if self.probe_results.len() == CHECKS_KEPT {
            self.probe_results.pop_front();
        }
        self.probe_results.push_back(check);

        if let Ok(took) = check.result {
            self.last_seen = Some(check.at);
            self.latency = Some(took);
            self.load.record(took, check.at, policy);
        }
    }

    /// Returns the successful probes with their latencies, newest first.
    pub fn successful_probes(&self) -> impl Iterator<Item = (Timestamp, Duration)> + '_ {
        self.probe_results.iter().rev().filter_map(|check| Some((check.at, check.result.ok()?)))
    }

    /// Returns the latency of the last successful probe.
    pub fn last_probe_latency(&self) -> Option<Duration> {
        self.successful_probes().next().map(|(_, took)| took)
    }

    /// Returns the lowest latency among the last successful probes.
    pub fn fastest_recent_probe(&self) -> Option<Duration> {
        self.successful_probes().take(ANSWERS_REMEMBERED).map(|(_, took)| took).min()
    }

    /// Returns the silence after which the node becomes suspect.
    pub fn silence_limit(&self, class: Class, policy: &Policy) -> Duration {
        let limit = match self.latency_of(class).p95(policy.silence_samples) {
            Some(p95) => policy.silence_floor.max(p95.saturating_mul(policy.silence_p95_factor)),
            None => policy.silence_unmeasured,
        };

        match class {
            // Requests that a hanging node answers later count towards its latency. This cap keeps them from
            // delaying the detection of the next hang.
            Class::Read => limit.min(policy.silence_unmeasured),
            Class::Write => limit,
        }
    }

    /// Returns the wait after which an attempt is overdue, so that new reads avoid the node.
    pub fn overdue_after(&self, class: Class, policy: &Policy) -> Duration {
        self.usual_response_time(class, policy).unwrap_or(policy.hedge_unmeasured)
    }

    /// Returns the node's 95th percentile, kept between `hedge_low` and `hedge_high`; `None` until enough answers were
    /// measured.
    pub fn usual_response_time(&self, class: Class, policy: &Policy) -> Option<Duration> {
        let p95 = self.latency_of(class).p95(policy.silence_samples)?;
        Some(p95.clamp(policy.hedge_low, policy.hedge_high))
    }

    fn latency_of(&self, class: Class) -> &Latency {
        match class {
            Class::Read => &self.reads,
            Class::Write => &self.writes,
        }
    }
}
