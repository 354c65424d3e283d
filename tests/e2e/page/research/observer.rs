//! Holds the figures of the pages against an observer, who books through a client of its own at the rate of a performance test
//! that runs beside it. Counts agree exactly, and times within a second.
//!
//! What a node or the browser has counted for itself, such as votes or consensus times, no observer can see. The pages say
//! whose figures those are.

use std::time::Duration;

use reference_cluster::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::wire::{NewReservation, Seat};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::failover::endurance::seats;
use crate::support::browser::{Browser, Look};
use crate::support::world::World;

const RATE: u32 = 20;
const FAULT_AT: Duration = Duration::from_secs(3);
const FROZEN_FOR: Duration = Duration::from_secs(8);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    None,
    LeaderKilled,
    MajorityFrozen,
}

#[tokio::test]
async fn while_nothing_fails_the_pages_agree_with_an_observer() {
    let said = observed(Fault::None, 6).await;
    assert!(!said.contains("when"), "{said}");
}

#[tokio::test]
async fn when_the_leader_is_killed_the_pages_agree_with_an_observer_and_name_it() {
    let said = observed(Fault::LeaderKilled, 9).await;
    assert!(said.contains("lost the lead"), "{said}");
}

#[tokio::test]
async fn when_the_majority_is_frozen_for_eight_seconds_the_pages_agree_with_an_observer_and_name_it() {
    let said = observed(Fault::MajorityFrozen, 15).await;
    assert!(said.ends_with("were down."), "{said}");
}

/// What the observer has seen, in seconds.
#[derive(Debug)]
struct Seen {
    booked: usize,
    p99: f64,
    longest_pause: f64,
}

/// Books a seat, at one node after the other until one confirms it.
async fn book(nodes: Vec<Client>, first: usize, seat: Seat) {
    let (user_id, provider_id) = ("user".to_owned(), "provider".to_owned());
    let wanted = NewReservation { user_id, provider_id, vehicle_id: seat.vehicle_id, seat_id: seat.id };
    for node in nodes.iter().cycle().skip(first).take(200) {
        let answer = timeout(Duration::from_secs(10), node.book(&wanted, Some(&wanted.seat_id))).await;
        if answer.is_ok_and(|answer| answer.is_ok_and(|answer| answer.status == 201)) {
            return;
        }
        sleep(Duration::from_millis(20)).await;
    }
    panic!("{} was never booked", wanted.seat_id);
}

async fn observe(nodes: Vec<Client>, seats: Vec<Seat>) -> Seen {
    let (began, mut bookings) = (Instant::now(), JoinSet::new());
    for (slot, seat) in (0..).zip(seats) {
        let (due, nodes) = (began + Duration::from_secs(1) * slot / RATE, nodes.clone());
        bookings.spawn(async move {
            sleep_until(due).await;
            book(nodes, slot as usize % 3, seat).await;
            (began.elapsed().as_secs_f64(), due.elapsed().as_secs_f64())
        });
    }
    let (mut made, mut took): (Vec<f64>, Vec<f64>) = bookings.join_all().await.into_iter().unzip();
    made.sort_by(f64::total_cmp);
    took.sort_by(f64::total_cmp);
    let longest_pause = made.windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max);
    Seen { booked: made.len(), p99: took[(took.len() * 99).div_ceil(100) - 1], longest_pause }
}

async fn cause(world: &World, fault: Fault) {
    sleep(FAULT_AT).await;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let followers = [1, 2].map(|step| (leader + step) % 3);
    match fault {
        Fault::None => {}
        Fault::LeaderKilled => world.cluster.kill(leader).unwrap(),
        Fault::MajorityFrozen => {
            followers.iter().for_each(|node| world.cluster.pause(*node).unwrap());
            tokio::join!(sleep(FROZEN_FOR), world.browser.wait_for_text("[data-testid=test-silent]", "No news"));
            followers.iter().for_each(|node| world.cluster.resume(*node).unwrap());
        }
    }
}

/// Returns the figures below `css` by their names.
async fn figures(browser: &Browser, css: &str) -> Value {
    let pair =
        "one => [one.querySelector('dt').textContent, one.querySelector('dd').textContent.replaceAll('\u{a0}', ' ')]";
    browser.evaluate(&format!("Object.fromEntries([...document.querySelectorAll('{css} .figure')].map({pair}))")).await
}

fn count(figure: &Value) -> usize {
    figure.as_str().and_then(|text| text.replace(',', "").parse().ok()).unwrap_or_else(|| panic!("no count: {figure}"))
}

/// Returns the seconds of the duration that follows `words` in `text`.
fn seconds_after(text: &str, words: &str) -> f64 {
    let mut rest = text.split_once(words).unwrap_or_else(|| panic!("{words} in {text}")).1.split_whitespace();
    let number: f64 = rest.next().and_then(|number| number.parse().ok()).unwrap_or_else(|| panic!("{text}"));
    if rest.next().is_some_and(|unit| unit.starts_with("ms")) { number / 1_000.0 } else { number }
}

async fn text_of(browser: &Browser, css: &str) -> String {
    let text = browser.evaluate(&format!("document.querySelector('{css}').textContent")).await;
    text.as_str().unwrap_or_default().replace('\u{a0}', " ")
}

/// Waits until the table of a chart adds up to `sum`, and returns its values.
async fn chart_adds_up(browser: &Browser, chart: &str, sum: usize) -> Vec<f64> {
    browser.click(&format!("[data-testid={chart}][data-empty=false] [data-testid=chart-table]")).await;
    let script = format!(
        "const all = [...document.querySelectorAll('[data-testid={chart}] tbody td')].map(cell => parseFloat(cell.textContent)); \
         return all.reduce((sum, one) => sum + one, 0) === {sum} && all"
    );
    serde_json::from_value(browser.wait_for(&format!("{sum} bookings in {chart}"), &script).await).expect("numbers")
}

/// Runs a test of `seconds` beside the observer, compares every page with it, and returns the sentence of the result.
async fn observed(fault: Fault, seconds: u32) -> String {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    let (browser, wanted) = (&world.browser, (seconds * RATE) as usize);
    let mut seats = seats(&world, wanted).await;
    seats.truncate(wanted);
    let user = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    let nodes = world.cluster.urls().into_iter().map(|url| user.at(url)).collect();
    world.log_in("admin").await;
    browser.follow_menu("/bookings").await;
    browser.wait_for_element("main[data-page=bookings] [data-testid=stats][data-state=ready]").await;
    let before = figures(browser, "[data-testid=stats]").await;

    browser.follow_menu("/live").await;
    browser.click("nav a[href='/performance']").await;
    browser.wait_for_element("#test-minutes").await;
    browser.run("document.getElementById('test-minutes').value = ''").await;
    browser.type_into("#test-minutes", &(f64::from(seconds) / 60.0).to_string()).await;
    browser.click("[data-testid=test-start]").await;
    browser.wait_for_text("[data-testid=test-sentence]", "So far").await;
    let (seen, ()) = tokio::join!(observe(nodes, seats), cause(&world, fault));
    browser.wait_for_element("[data-testid=test-status][data-running=false]").await;
    let said = text_of(browser, "[data-testid=test-sentence]").await;
    println!("{fault:?}: the page: {said}\nthe observer: {seen:?}");
    let agrees = |shown: f64, seen: f64| assert!((shown - seen).abs() < 1.0, "{shown} s against {seen} s: {said}");
    assert!(said.starts_with(&format!("{0} of {0} bookings were made.", seen.booked)), "{said}");
    agrees(seconds_after(&said, "pause was "), seen.longest_pause);
    agrees(seconds_after(&said, "99% less than "), seen.p99);
    let counts = figures(browser, "[data-testid=test-counts]").await;
    let names = ["Requested", "Made", "Refused (seat taken)", "Failed", "Outcome unknown"];
    assert_eq!(names.map(|name| count(&counts[name])), [seen.booked, seen.booked, 0, 0, 0]);
    let timeline = chart_adds_up(browser, "chart-test-throughput", seen.booked).await;
    assert!(timeline.len() >= seconds as usize, "{timeline:?}");
    let rate: f64 = counts["Bookings made per second"].as_str().and_then(|rate| rate.parse().ok()).unwrap();
    // The backlog of a freeze may outlast the load.
    let lasted = if said.contains("The last one ended") { timeline.len() as f64 } else { f64::from(seconds) };
    agrees(seen.booked as f64 / rate, lasted);
    let empty = timeline.iter().filter(|booked| **booked == 0.0).count() as f64;
    assert!(empty > seen.longest_pause - 2.5 && empty < seen.longest_pause + 1.0, "{timeline:?}");

    browser.click("nav a[href='/research']").await;
    let interruption = "[data-testid=targets][data-state=ready] [data-testid=objective]:nth-child(2)";
    browser.wait_for_element(&format!("{interruption}[data-met]")).await;
    let shown = seconds_after(&format!(">{}", text_of(browser, &format!("{interruption} .number")).await), ">");
    agrees(shown, seen.longest_pause);
    if fault == Fault::MajorityFrozen {
        assert_eq!(browser.attribute(interruption, "data-met").await.as_deref(), Some("false"));
    }

    browser.follow_menu("/live").await;
    chart_adds_up(browser, "chart-rate", seen.booked).await;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let term = world.cluster.health(leader).await.unwrap().term;
    let standing = figures(browser, "[data-testid=tolerance] .addresses").await;
    assert_eq!(
        [&standing["Leader"], &standing["Raft term"]],
        [&json!(format!("node {leader}")), &json!(term.to_string())]
    );
    if fault == Fault::None {
        // An observer who repeats a booking is counted again, and another leader has counted other requests.
        let at_the_leader = figures(browser, "[data-testid=producers]").await;
        assert_eq!(
            ["Booking requests, repeats included", "Successful", "Refused or failed"]
                .map(|name| count(&at_the_leader[name])),
            [seen.booked, seen.booked, 0]
        );
    }

    browser.follow_menu("/bookings").await;
    browser.wait_for_element("main[data-page=bookings] [data-testid=stats][data-state=ready]").await;
    let after = figures(browser, "[data-testid=stats]").await;
    let more = |name: &str| count(&after[name]) as i64 - count(&before[name]) as i64;
    let booked = seen.booked as i64;
    assert_eq!(["Reservations", "Free seats", "Seats", "Users", "Providers"].map(more), [booked, -booked, 0, 0, 0]);
    for chart in ["chart-reservations", "chart-hours"] {
        chart_adds_up(browser, chart, seen.booked).await;
    }
    browser.wait_for_text("[data-testid=top-provider] .number", &seen.booked.to_string()).await;
    said
}
