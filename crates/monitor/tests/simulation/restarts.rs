//! What is held against a node ends with its process, and with nothing else that makes it fail its checks.

use failover::{Duration, FailureReason, Timestamp};
use monitor::{
    Account, Attempt, Key, Ledger, Monitor, Observation, Outcome, PeerReport, PeerTest, Read, ReadAttempt, ReadOutcome,
    Reply, Standing, Step, Verdict,
};

use crate::observer::Observer;

const LONG_AGO: Duration = Duration::from_secs(3_600);
const FAILURES: [FailureReason; 5] = [
    FailureReason::Network,
    FailureReason::Status(502),
    FailureReason::Status(503),
    FailureReason::Status(500),
    FailureReason::TimedOut,
];

#[derive(Clone, Copy, Debug)]
enum Case {
    Bookings,
    Seats,
    /// It fails bookings while the gateway hears no other.
    Suspicion,
    /// Another gateway keeps saying that it has failed bookings.
    Hearsay,
}

const CASES: [Case; 4] = [Case::Bookings, Case::Seats, Case::Suspicion, Case::Hearsay];

/// A gateway that holds something against node 1.
struct Gateway {
    observer: Observer,
    ledger: Ledger,
    accounts: Vec<Account>,
    /// What the reports of node 1 say.
    uptime: Option<Duration>,
    author: usize,
    /// What it answers in place of a report.
    reply: Option<Reply>,
}

impl Gateway {
    fn new(uptime: Option<Duration>) -> Self {
        let (observer, ledger) = (Observer::settled(), Ledger::default());
        let mut gateway = Self { observer, ledger, accounts: Vec::new(), uptime, author: 1, reply: None };
        gateway.pass(15);
        gateway
    }

    fn charging(case: Case, uptime: Option<Duration>) -> Self {
        let mut gateway = Self::new(uptime);
        for _ in 0..25 {
            gateway.fail(case);
            gateway.pass(1);
        }
        assert!(gateway.distrusts(), "{case:?}");
        gateway
    }

    fn fail(&mut self, case: Case) {
        let (status, now) = (self.observer.status(), self.observer.now);
        let order = now.as_millis();
        let attempt = |outcome| Attempt { booking: Some(order), caller: Some(order), order, began: now, outcome };
        let served = (0, attempt(Outcome::Succeeded));
        match case {
            Case::Bookings => self.ledger.count(&[(1, attempt(Outcome::Failed)), served], status, now),
            Case::Seats => {
                let kind = Step::Load(Read::Seats);
                let read = ReadAttempt { kind, order, began: now, outcome: ReadOutcome::Failed, is_refresh: false };
                self.ledger.count_read(1, read, status, now);
            }
            Case::Suspicion => {
                self.accounts = vec![Account { is_outdated: true, ..Account::default() }];
                let unrelated = (0, Attempt { booking: None, ..served.1 });
                self.ledger.count(&[(1, attempt(Outcome::Failed)), unrelated], status, now);
            }
            Case::Hearsay => self.accounts = vec![blaming(now)],
        }
    }

    fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.uptime = self.uptime.map(|uptime| uptime + Duration::from_secs(1));
            let report =
                PeerReport { author: Some(self.author), uptime: self.uptime, size: 3, ..PeerReport::default() };
            self.observer.nodes[1].reply = self.reply.clone().unwrap_or(Reply::Report(report));
            self.observer.pass(1);

            let now = self.observer.now;
            self.ledger.count(&[], self.observer.status(), now);
            self.ledger.hear(&self.accounts, self.observer.status());
            self.observer.monitor.handle([Observation::Bookings(self.ledger.review(now))], now);
        }
    }

    fn miss(&mut self, failure: FailureReason, seconds: u64) {
        self.observer.nodes[1].failure = Some(failure);
        self.pass(seconds);
        self.observer.nodes[1].failure = None;
    }

    /// Replaces the gateway's process by another, which has only the charges of this one, and hears no other gateway.
    fn restart(&mut self) {
        let (charges, now) = (self.ledger.charges(), self.observer.now);
        (self.ledger, self.observer.monitor) = (Ledger::default(), Monitor::new(3, now));
        self.observer.facts = Default::default();
        self.accounts.retain(|account| account.is_outdated);
        charges.into_iter().for_each(|charge| self.ledger.resume_charge(charge, now));
    }

    fn distrusts(&mut self) -> bool {
        let experience = self.ledger.review(self.observer.now);
        experience.failing_nodes.contains_key(&1) || experience.suspected.contains(&1)
    }
}

fn blaming(at: Timestamp) -> Account {
    Account { verdicts: [(1, Verdict { standing: Standing::Blamed, at })].into(), ..Account::default() }
}

/// Regression test: a fault of its proxy cleared a node, and stopping the one that worked was called safe.
#[test]
fn a_node_that_reports_the_same_process_after_an_absence_is_distrusted_as_before() {
    for case in CASES {
        for (failure, seconds) in FAILURES.into_iter().flat_map(|failure| [(failure, 1), (failure, 20)]) {
            let mut gateway = Gateway::charging(case, Some(LONG_AGO));
            gateway.miss(failure, seconds);
            gateway.pass(1);
            assert!(gateway.distrusts(), "{case:?} after {seconds} s of {failure:?}");
        }
    }
}

/// Regression test: the restart that had cured a node began a new incident.
#[test]
fn a_node_that_reports_a_new_process_is_cleared_whatever_its_checks_have_shown() {
    for case in CASES {
        for (failure, seconds) in FAILURES.into_iter().flat_map(|failure| [(failure, 0), (failure, 20)]) {
            let mut gateway = Gateway::charging(case, Some(LONG_AGO));
            gateway.pass(1);
            gateway.miss(failure, seconds);
            gateway.uptime = Some(Duration::ZERO);
            for _ in 0..10 {
                gateway.pass(1);
                assert!(!gateway.distrusts(), "{case:?} after {seconds} s of {failure:?}");
            }
        }
    }
}

/// Regression test: the blame was resting when the gateway restarted, and the next one knew nothing of it.
#[test]
fn a_gateway_that_restarts_while_a_node_is_absent_distrusts_it_unless_that_has_restarted_too() {
    for (case, failure) in CASES.into_iter().flat_map(|case| FAILURES.map(|failure| (case, failure))) {
        for has_restarted in [false, true] {
            let mut gateway = Gateway::charging(case, Some(LONG_AGO));
            gateway.miss(failure, 10);
            gateway.restart();
            gateway.miss(failure, 10);

            gateway.uptime = if has_restarted { Some(Duration::ZERO) } else { gateway.uptime };
            gateway.pass(1);
            assert_eq!(gateway.distrusts(), !has_restarted, "{case:?}, {failure:?}");
        }
    }
}

/// Regression test: its incident named only the seats, and the blame for bookings was lost.
#[test]
fn a_gateway_hands_on_every_kind_of_request_that_it_has_seen_a_node_fail() {
    let mut gateway = Gateway::charging(Case::Bookings, Some(LONG_AGO));
    for _ in 0..25 {
        gateway.fail(Case::Seats);
        gateway.pass(1);
    }

    let before = gateway.ledger.charges();
    let grounds = Vec::from_iter(before.iter().map(|charge| charge.ground.as_str()));
    assert_eq!(grounds, ["booking", "seats"]);

    gateway.restart();
    gateway.pass(5);
    assert_eq!(gateway.ledger.charges(), before);
}

/// Regression test: a node that had failed since its start was cleared by a suspension of its machine.
#[test]
fn a_clock_that_has_stood_still_is_no_restart() {
    let mut gateway = Gateway::charging(Case::Bookings, Some(Duration::ZERO));
    let uptime = gateway.uptime;
    gateway.miss(FailureReason::TimedOut, 30);
    gateway.uptime = uptime;
    gateway.pass(1);
    assert!(gateway.distrusts());
}

/// Regression test: two nodes hung seats before and after, and "one may fail".
#[test]
fn a_time_in_which_a_node_fails_all_requests_ends_only_the_failures_that_have_begun_with_it() {
    for (has_failed_before, gateway_restarts) in [(true, false), (true, true), (false, false), (false, true)] {
        let mut gateway = Gateway::new(Some(LONG_AGO));
        for (reply, fails_seats) in [(None, has_failed_before), (Some(Reply::Failed), true), (None, false)] {
            gateway.reply = reply;
            for second in 0..25 {
                if gateway_restarts && gateway.reply.is_some() && second == 10 {
                    gateway.restart();
                }
                gateway.pass(1);
                if fails_seats {
                    gateway.fail(Case::Seats);
                }
            }
        }
        assert_eq!(gateway.distrusts(), has_failed_before, "{gateway_restarts}");
    }
}

#[test]
fn a_gateway_tells_the_others_once_that_a_blamed_node_has_been_restarted() {
    let mut gateway = Gateway::charging(Case::Hearsay, Some(LONG_AGO));
    gateway.miss(FailureReason::Network, 5);
    assert_eq!(gateway.ledger.account().verdicts[&1].standing, Standing::Blamed, "that is not known yet");

    gateway.uptime = Some(Duration::ZERO);
    gateway.pass(1);
    let restarted = Verdict { standing: Standing::Restarted, at: gateway.observer.now };
    gateway.pass(5);
    assert_eq!(gateway.ledger.account().verdicts[&1], restarted);
}

#[test]
fn a_new_process_that_fails_too_is_distrusted_again() {
    for case in CASES {
        let mut gateway = Gateway::charging(case, Some(LONG_AGO));
        gateway.uptime = Some(Duration::ZERO);
        for _ in 0..25 {
            gateway.pass(1);
            gateway.fail(case);
        }
        assert!(gateway.distrusts(), "{case:?}");
    }
}

#[test]
fn the_uptime_of_another_node_that_answers_in_its_place_does_not_clear_it() {
    let mut gateway = Gateway::charging(Case::Bookings, Some(LONG_AGO));
    (gateway.author, gateway.uptime) = (2, Some(Duration::ZERO));
    gateway.pass(1);
    assert!(gateway.distrusts());
}

/// Regression test: another gateway refuted its absence, so nothing was shown, and the node counted as a spare.
#[test]
fn a_node_that_refuses_the_gateway_stays_blamed_while_its_peers_reach_it() {
    let mut gateway = Gateway::charging(Case::Seats, Some(LONG_AGO));
    gateway.miss(FailureReason::Network, 6);
    for _ in 0..15 {
        let tests = vec![PeerTest { peer: 1, passed: Some(true), is_own: true, at: gateway.observer.now }];
        gateway.observer.nodes[0].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
        gateway.miss(FailureReason::Network, 1);
    }
    assert!(gateway.observer.status().problem(Key::FailingCalls(1)).is_some());
}

#[test]
fn a_proxy_that_does_not_know_a_node_for_a_moment_after_refusing_its_checks_does_not_clear_it() {
    let mut gateway = Gateway::charging(Case::Bookings, Some(LONG_AGO));
    gateway.miss(FailureReason::Network, 5);

    let not_found = Observation::Asked { node: 1, took: Duration::ZERO, reply: Reply::Unsupported };
    gateway.observer.monitor.handle([not_found], gateway.observer.now);
    gateway.pass(1);
    assert!(gateway.distrusts());
}

#[test]
fn a_node_that_gives_no_report_is_blamed_anew_after_its_return() {
    for reply in [Reply::Unsupported, Reply::Failed] {
        let mut gateway = Gateway::new(None);
        gateway.reply = Some(reply);
        gateway.miss(FailureReason::Network, 5);
        for _ in 0..25 {
            gateway.pass(1);
            gateway.fail(Case::Bookings);
        }
        assert!(gateway.distrusts());
    }
}

/// Regression test: the advice was followed, and the node still "failed bookings" for ten minutes.
#[test]
fn a_node_that_reports_no_uptime_has_been_restarted_if_nothing_accepts_one_of_its_checks() {
    for (failure, is_cleared) in FAILURES.into_iter().zip([true, true, false, false, false]) {
        // It may have been replaced by an earlier version.
        for uptime_before in [None, Some(LONG_AGO)] {
            let mut gateway = Gateway::charging(Case::Bookings, uptime_before);
            gateway.miss(failure, 1);
            gateway.uptime = None;
            gateway.pass(1);
            assert_eq!(!gateway.distrusts(), is_cleared, "{failure:?}, {uptime_before:?}");
        }
    }
}

#[test]
fn the_problem_of_a_blamed_node_lasts_while_it_does_not_answer_unless_its_process_may_have_ended() {
    for (failure, lasts) in FAILURES.into_iter().zip([false, false, true, true, true]) {
        let mut gateway = Gateway::charging(Case::Bookings, Some(LONG_AGO));
        gateway.miss(failure, 15);
        assert_eq!(gateway.observer.status().problem(Key::FailingCalls(1)).is_some(), lasts, "{failure:?}");
    }
}
