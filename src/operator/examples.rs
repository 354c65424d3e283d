//! Test fixtures: conditions of a cluster.

#![cfg(test)]

use monitor::{
    Advice, Bookings, FailsAt, Fault, Key, Monitor, NodeFacts, Observation, Problem, Remedy, Sight, Status, Subject,
};

use super::matrix::scene::Scene;
use crate::api_service::Timestamp;
use crate::api_service::failover::HealthReport;
use crate::i18n::{Lang, speaking};

pub fn well(nodes: usize) -> Status {
    with_dead(nodes, &[])
}

pub fn with_dead(nodes: usize, dead: &[usize]) -> Status {
    let mut scene = Scene::new(nodes);
    if dead.len() > nodes / 2 {
        scene.hears_no_majority_for(10_000);
    }
    dead.iter().for_each(|node| scene.kill(*node));
    scene.status(|_| 1)
}

pub fn offline(has_network: bool) -> Status {
    changed(well(3), |status| status.sight = Sight::Offline { has_network })
}

/// Returns the status while a limiter answers the checks of all three nodes.
pub fn intercepted() -> Status {
    let mut monitor = Monitor::new(3, Timestamp::ZERO);
    let mut facts = NodeFacts::default();
    for now in (1..20).map(|second| Timestamp::from_millis(second * 1_000)) {
        facts.record_check(Ok(&HealthReport::default()), now, now);
        monitor.handle((0..3).map(|node| Observation::Node(node, facts.throttled_at(Some(now)))), now);
    }
    monitor.status().clone()
}

pub fn failing_bookings() -> Status {
    let status = with_problems(&[(
        Key::FailingBookings,
        Fault::FailingBookings { attempts: 7, at: FailsAt::Booking },
        Remedy::ReadLog,
    )]);
    changed(status, |status| status.bookings = Bookings::No)
}

/// Returns three nodes that answer and have these problems, the gravest first.
pub fn with_problems(all: &[(Key, Fault, Remedy)]) -> Status {
    let mut status = well(3);
    for &(key, fault, remedy) in all {
        let problem = problem(key, fault);
        if let Subject::Node(node) = key.subject() {
            status.nodes[node].problems.push(problem);
        }
        status.problems.push(problem);
        status.advice.push(Advice { remedy, nodes: key.nodes(), problems: vec![problem] });
    }
    status
}

pub fn changed(mut status: Status, change: impl FnOnce(&mut Status)) -> Status {
    change(&mut status);
    status
}

pub const fn problem(key: Key, fault: Fault) -> Problem {
    Problem {
        key,
        fault,
        recorded_as: fault,
        since: Timestamp::ZERO,
        is_exact: true,
        is_confirmed: true,
        is_relapse: false,
        clearing_since: None,
    }
}

/// Returns the words in English, with ordinary spaces.
pub fn english(words: impl FnOnce() -> String) -> String {
    speaking(Lang::En, words).replace('\u{a0}', " ")
}
