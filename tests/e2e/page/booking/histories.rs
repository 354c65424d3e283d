//! Checks the histories of what pages were told about seats: reservations are linearizable per seat, and no page
//! receives an older state than before. Long runs are in [`crate::failover::endurance`]; this one is short.

use std::path::Path;

use ::histories::report::check_and_write;
use ::histories::{Act, Operation, Violation, WriteResult, name_unanswered};
use serde_json::json;

use crate::failover::endurance::{LOAD, Load, check, end, seats};
use crate::support::world::World;

/// The maximum difference between the clocks of two tabs in microseconds. Each tab derives its time from the wall
/// clock at its start, which may be adjusted, and browsers round the result.
const CLOCKS_DIFFER_US: u64 = 2_000;

/// Checks everything that the tabs of a run were told about seats. A violation is written to files with a picture.
pub fn check_told(name: &str, loads: &[Load]) -> Vec<Operation> {
    let operations = loads.iter().flat_map(|load| load.operations.iter().cloned());
    let mut history: Vec<Operation> = operations.map(|operation| operation.widened(CLOCKS_DIFFER_US)).collect();
    name_unanswered(&mut history);
    match check_and_write(Path::new(env!("CARGO_TARGET_TMPDIR")), name, &history) {
        Ok(checked) => println!(
            "  {} operations on {} seats are linearizable, at most {} of a seat, {} at once",
            checked.operations, checked.seats, checked.most_a_seat, checked.most_at_once
        ),
        Err(violation) => panic!("{violation}"),
    }
    history
}

/// Modifies the last reservation so that another user was given the same seat, as by a cluster that has lost a
/// reservation.
fn with_a_seat_sold_twice(mut history: Vec<Operation>) -> Vec<Operation> {
    let sold = history.iter().rev().find(|one| matches!(one.act, Act::Book { result: WriteResult::Done, .. }));
    let mut again = sold.expect("a seat was booked").clone();
    again.session = "third".into();
    again.act = Act::Book { booking: "another".into(), result: WriteResult::Done };
    history.push(again);
    history
}

/// Two tabs compete for the same seats while the node in use dies and recovers.
#[tokio::test]
async fn what_two_tabs_are_told_while_the_node_in_use_dies_is_linearizable() {
    let world = World::start().await;
    let wanted = seats(&world, 40).await;
    world.log_in("user").await;
    let session = world.browser.run("return sessionStorage.getItem('vcube.session')").await;
    let first = world.browser.tab().await;
    let second = world.browser.open_tab().await;
    world.browser.before_every_page(&format!("sessionStorage.setItem('vcube.session', {session})")).await;
    world.open("/user").await;
    for (name, tab) in [("first", &first), ("second", &second)] {
        world.browser.take_tab(tab).await;
        world.browser.wait_for_element("[data-testid=vehicles][data-state=ready]").await;
        world.browser.run(LOAD).await;
        world.browser.run(&format!("window.beginLoad('{name}', 2, {}, 20, 200, 1e9)", json!(wanted))).await;
    }
    let booked = |count: usize| format!("return window.load.booked.length + window.load.taken.length >= {count}");
    world.browser.wait_for("bookings without a failure", &booked(3)).await;
    let current = world.current().await;
    world.cluster.kill(current).expect("it runs");
    world.browser.wait_for("bookings without the killed node", &booked(12)).await;
    world.cluster.restart(current).await.expect("the node restarts");
    world.browser.wait_for("bookings with the restarted node", &booked(20)).await;
    let mut loads = Vec::new();
    for tab in [&first, &second] {
        world.browser.take_tab(tab).await;
        loads.push(end(&world).await);
    }
    let history = check_told("two-tabs", &loads);
    check(&world, &loads).await;
    let spoilt = with_a_seat_sold_twice(history);
    assert!(matches!(::histories::check(&spoilt), Err(Violation::NotLinearizable { .. })), "a double booking");
    assert!(loads.iter().all(|load| load.operations.len() > 100), "every tab receives events");
    assert!(loads.iter().any(|load| !load.taken.is_empty()), "the tabs competed for seats");
}
