//! Three nodes are restarted one after the other, the leader first, while a browser books ten seats a second.
//!
//! `VCUBE_ENDURANCE_S` is the length of the calm period before, with whose slowest booking that of the restart is compared.

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::figures::print_figure;
use crate::operator::maintenance::{ALERTS, give_back, row, take_out};
use crate::support::browser::{Browser, Look};
use crate::support::world::{World, log_in};

/// Books a seat every 100 ms, whether or not the one before has been answered.
const BOOK: &str = "
    const call = async (path, options) => {
        const answer = await apiService.fetchWithFailover(path, options);
        if (answer.status >= 300) throw new Error(`${path}: ${answer.status}`);
        return answer.body;
    };
    const load = window.load = {booked: [], failed: [], pending: 0};
    load.timer = setInterval(async () => {
        const [began, {id: seatId, vehicleId}] = [performance.now(), window.seats.pop()];
        const body = {userId: 'user', providerId: 'provider', vehicleId, seatId};
        load.pending += 1;
        await call('/reservations/', {method: 'POST', body, idempotent: true})
            .then(() => load.booked.push(performance.now() - began), error => load.failed.push(`${error}`));
        load.pending -= 1;
    }, 100)";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Way {
    Action,
    Sigterm,
    Sigkill,
}

#[tokio::test]
#[ignore = "takes minutes"]
async fn with_the_action_of_the_page_no_booking_fails_and_there_is_no_alert_and_no_outage() {
    restart_all(Way::Action).await;
}

#[tokio::test]
#[ignore = "takes minutes"]
async fn with_sigterm_alone_no_booking_fails() {
    restart_all(Way::Sigterm).await;
}

#[tokio::test]
#[ignore = "takes minutes"]
async fn with_sigkill_no_booking_fails() {
    restart_all(Way::Sigkill).await;
}

async fn restart_all(way: Way) {
    let calm_s: u64 = std::env::var("VCUBE_ENDURANCE_S").ok().and_then(|text| text.parse().ok()).unwrap_or(5);
    let (world, operator) =
        tokio::join!(World::with(ClusterOptions::default(), Look::default()), Browser::start(Look::default()));
    let seats = super::endurance::seats(&world, (calm_s as usize + 150) * 10).await;
    operator.before_every_page(ALERTS).await;
    log_in(&operator, &world.site.url(), "admin").await;
    world.log_in("user").await;
    world.open_and_settle("/guide").await;
    world.browser.run(&format!("window.seats = {}; {BOOK}", json!(seats))).await;
    // The first bookings pay for their preflights, and for code that the browser has yet to compile.
    world.browser.wait_for("some bookings", "return load.booked.length >= 20").await;
    let warm = booked(&world).await.len();
    tokio::time::sleep(Duration::from_secs(calm_s)).await;
    let calm = booked(&world).await.len();

    let leader = world.cluster.wait_for_leader().await.unwrap();
    for node in (0..3).map(|step| (leader + step) % 3) {
        if way == Way::Action {
            take_out(&operator, node).await;
        }
        match way {
            Way::Action | Way::Sigterm => world.cluster.terminate(node).await.unwrap(),
            Way::Sigkill => world.cluster.kill(node).unwrap(),
        }
        operator.wait_for_element(&row(node, "[data-node-state=failed]")).await;
        world.cluster.restart(node).await.unwrap();
        world.cluster.wait_until_serving(node).await.unwrap();
        if way == Way::Action {
            give_back(&operator, node).await;
        }
        operator.wait_for_element(&row(node, ":is([data-node-state=recovering], [data-node-state=healthy])")).await;
    }

    world.browser.run("clearInterval(load.timer)").await;
    world.browser.wait_for("the last answers", "return load.pending === 0").await;
    let waits = booked(&world).await;
    let slowest = |waits: &[f64]| waits.iter().copied().fold(0.0, f64::max);
    let (usual, count) = (slowest(&waits[warm..calm]), waits.len() - calm);
    let what = format!("rolling restart, {way:?}: slowest of {count} bookings (calm: {usual:.0} ms)");
    // A leader that is killed has to be replaced by an election.
    print_figure(&what, slowest(&waits[calm..]), if way == Way::Sigkill { 2_000.0 } else { usual + 150.0 });
    assert_eq!(world.browser.evaluate("load.failed").await, json!([]));
    assert_eq!(world.reservations_at(leader, "user").await.len(), waits.len(), "each is applied once");
    if way == Way::Action {
        let kinds = operator.run_async("return (await apiService.incidents()).map(one => one.kind)").await;
        assert_eq!((kinds, operator.evaluate("told").await), (json!(vec!["maintenance"; 3]), json!([])));
    }
}

/// Returns how long each booking has taken, in milliseconds.
async fn booked(world: &World) -> Vec<f64> {
    let waits: Value = world.browser.evaluate("load.booked").await;
    serde_json::from_value(waits).expect("numbers")
}
