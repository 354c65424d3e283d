//! Tests that streams continue when their node dies or hangs, without lost or duplicate events.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::wire::{NewReservation, Reservation};
use serde_json::Value;

use crate::figures::print_figure;
use crate::support::browser::{Look, js};
use crate::support::world::{World, epoch_ms};

const VEHICLE: &str = "v-mtl-qc";

/// The number of reservations made while a page is listening.
const BOOKINGS: usize = 30;

/// Far more than a stream needs to continue on another node: 2.5 s after a kill, 10 s after a stop.
const BOUND: Duration = Duration::from_secs(15);

/// The interval between two reservations, so that several are made while a stream is interrupted.
const PAUSE: Duration = Duration::from_millis(250);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum How {
    Killed,
    Stopped,
}

impl How {
    /// Returns the time in milliseconds within which a stream has to continue.
    const fn goal_ms(self) -> f64 {
        match self {
            Self::Killed => 2_500.0,
            Self::Stopped => 10_000.0,
        }
    }
}

async fn strike(world: &World, node: usize, how: How) -> f64 {
    let at = epoch_ms();
    match how {
        How::Killed => world.cluster.kill(node).unwrap(),
        How::Stopped => world.cluster.pause(node).unwrap(),
    }
    at
}

async fn bring_back(world: &World, node: usize, how: How) {
    match how {
        How::Killed => world.cluster.restart(node).await.unwrap(),
        How::Stopped => world.cluster.resume(node).unwrap(),
    }
    world.cluster.wait_until_serving(node).await.unwrap();
}

/// Makes reservations for a user who does not use the page.
struct Booker<'a> {
    world: &'a World,
    client: Client,
    wanted: Vec<NewReservation>,
    booked: Vec<String>,
}

impl<'a> Booker<'a> {
    async fn new(world: &'a World) -> Self {
        let client = world.cluster.client(0).unwrap().login_demo("user2").await.unwrap();
        let mut wanted = Vec::new();
        for seat in client.seats(VEHICLE).await.unwrap() {
            wanted.push(client.wanted_seat(VEHICLE, &seat.label).await.unwrap());
        }
        Self { world, client, wanted, booked: Vec::new() }
    }

    /// Reserves the next seat once, at any node other than `away`.
    async fn book(&mut self, away: Option<usize>) {
        let nodes: Vec<usize> = (0..self.world.cluster.len()).filter(|node| Some(*node) != away).collect();
        let wanted = &self.wanted[self.booked.len()];
        let began = Instant::now();
        loop {
            for node in &nodes {
                let there = self.client.at(self.world.cluster.url(*node));
                // With a key, repeating a reservation whose answer was lost has no further effect.
                if let Ok(answer) = there.book(wanted, Some(&format!("key-{}", wanted.seat_id))).await
                    && answer.status == 201
                {
                    self.booked.push(answer.json::<Reservation>().unwrap().id);
                    tokio::time::sleep(PAUSE).await;
                    return;
                }
            }
            assert!(began.elapsed() < BOUND, "no node accepts a booking");
        }
    }
}

/// The events received by the page, in order: node, id, time and reservation.
struct ReceivedEvents {
    node: u64,
    id: u64,
    at: f64,
    reservation: Option<String>,
}

async fn heard(world: &World) -> Vec<ReceivedEvents> {
    let all = world.browser.run("return window.heard").await;
    let all = all.as_array().expect("a list").iter().map(|event| {
        assert_ne!(event["event"], "gap", "no event was lost: {event}");
        ReceivedEvents {
            node: event["node"].as_u64().expect("a node"),
            id: event["id"].as_str().and_then(|id| id.parse().ok()).unwrap_or_else(|| panic!("no id: {event}")),
            at: event["at"].as_f64().expect("a time"),
            reservation: event["data"]["reservation"]["id"].as_str().map(str::to_owned),
        }
    });
    all.collect()
}

/// Opens the stream of reservations, whose events the page collects.
async fn listen(world: &World) {
    world.open_and_settle("/login").await;
    world
        .browser
        .run(
            "window.heard = []; window.stream = window.apiService.openStream('/api/metrics/reservations/events/stream', \
               event => window.heard.push({...event, at: performance.timeOrigin + performance.now()}))",
        )
        .await;
    world.browser.wait_for("the stream's first event", "return window.heard.length > 0").await;
}

async fn a_stream_goes_on(how: How) {
    let world = World::start().await;
    let mut booker = Booker::new(&world).await;
    listen(&world).await;
    for _ in 0..BOOKINGS / 3 {
        booker.book(None).await;
    }
    let victim = heard(&world).await.last().map(|event| event.node).expect("an event");
    let node = usize::try_from(victim).unwrap();
    let led = world.cluster.leader().await == Some(node);
    let at = strike(&world, node, how).await;
    let began = Instant::now();
    let moved = |heard: &[ReceivedEvents]| heard.iter().find(|event| event.node != victim).map(|event| event.at);
    let mut went_on = None;
    while went_on.is_none() || booker.booked.len() < 2 * BOOKINGS / 3 {
        // The last reservations are made after the node has recovered.
        if booker.booked.len() < BOOKINGS - 2 {
            booker.book(Some(node)).await;
        }
        went_on = moved(&heard(&world).await);
        assert!(went_on.is_some() || began.elapsed() < BOUND, "{how:?}: the stream did not continue");
    }
    bring_back(&world, node, how).await;
    while booker.booked.len() < BOOKINGS {
        booker.book(None).await;
    }
    let all_received = format!(
        "return new Set(window.heard.map(event => event.data?.reservation?.id).filter(Boolean)).size >= {BOOKINGS}"
    );
    world.browser.wait_for("an event for every booking", &all_received).await;
    // When the recovered node has answered another request, everything that it had to send has arrived.
    world.read("/api/integrated/vehicles").await;
    let heard = heard(&world).await;
    let gap = went_on.unwrap_or_default() - at;
    let role = if led { "the leader" } else { "a follower" };
    println!("{how:?} ({role}): the stream goes on, {} events", heard.len());
    print_figure(&format!("a node {how:?}: the reservations stream goes on"), gap, how.goal_ms());
    assert!(heard.windows(2).all(|pair| pair[0].id < pair[1].id), "ids are increasing");
    let mut times: BTreeMap<&str, usize> = BTreeMap::new();
    for id in heard.iter().filter_map(|event| event.reservation.as_deref()) {
        *times.entry(id).or_default() += 1;
    }
    let booked: BTreeMap<&str, usize> = booker.booked.iter().map(|id| (id.as_str(), 1)).collect();
    assert_eq!(times, booked, "every booking was reported exactly once");
    assert!(gap < BOUND.as_millis() as f64, "{gap}");
    world.browser.run("window.stream.close()").await;
}

#[tokio::test]
async fn a_stream_goes_on_when_its_node_is_killed_and_every_booking_is_told_once() {
    a_stream_goes_on(How::Killed).await;
}

#[tokio::test]
async fn a_stream_goes_on_when_its_node_hangs_and_every_booking_is_told_once() {
    a_stream_goes_on(How::Stopped).await;
}

#[tokio::test]
async fn a_stream_leaves_a_node_that_is_cut_off_from_its_peers_although_its_heartbeats_go_on() {
    let world = World::with(ClusterOptions { with_links: true, ..ClusterOptions::default() }, Look::default()).await;
    let mut booker = Booker::new(&world).await;
    listen(&world).await;
    let alone = usize::try_from(heard(&world).await[0].node).unwrap();
    for peer in (0..world.cluster.len()).filter(|peer| *peer != alone) {
        world.cluster.cut(alone, peer).unwrap();
        world.cluster.cut(peer, alone).unwrap();
    }
    booker.book(Some(alone)).await;
    // The checks, which otherwise take half a minute, are what tells the page about the quorum.
    let is_told = format!(
        "window.apiService.performHealthCheck(); return window.heard.some(event => event.data?.reservation?.id === {})",
        js(&booker.booked[0])
    );
    world.browser.wait_for("the booking from another node", &is_told).await;
}

/// Records the states of the three streams on the live page with their times, whenever they change.
const FOLLOW: &str = "
    window.badges = {};
    const look = () => {
        for (const badge of document.querySelectorAll('[data-testid=stream]')) {
            const section = badge.closest('section').dataset.testid;
            const says = window.badges[section] ??= [];
            const node = Number(badge.textContent.match(/[0-9]+/)?.[0] ?? -1);
            const last = says.at(-1);
            if (last?.state === badge.dataset.stream && last.node === node) continue;
            says.push({state: badge.dataset.stream, node, at: performance.timeOrigin + performance.now()});
        }
    };
    look();
    new MutationObserver(look).observe(document, {subtree: true, childList: true, characterData: true, attributes: true, attributeFilter: ['data-stream']});";

const SECTIONS: [&str; 3] = ["latency", "tolerance", "producers"];

/// Returns the condition that the last state of `section` is `live`, combined with `more`.
fn live(section: &str, more: &str) -> String {
    format!("(last => last?.state === 'live' && {more})(window.badges[{}]?.at(-1))", js(section))
}

async fn the_live_page_goes_on(how: How) {
    let world = World::start().await;
    let mut booker = Booker::new(&world).await;
    world.give_session("user").await;
    world.open_and_settle("/live").await;
    world.browser.run(FOLLOW).await;
    let all = |more: &str| SECTIONS.map(|section| live(section, more)).join(" && ");
    world.browser.wait_for("three streams", &format!("return {}", all("last.node >= 0"))).await;
    let node = streaming_node(&world).await;
    booker.book(None).await;
    let at = strike(&world, node, how).await;
    booker.book(Some(node)).await;
    let elsewhere = format!("return {}", all(&format!("last.node !== {node}")));
    world.browser.wait_for("three streams from other nodes", &elsewhere).await;
    let badges = world.browser.run("return window.badges").await;
    for section in SECTIONS {
        let says = badges[section].as_array().expect("a list");
        let moved = says.iter().find(|one| one["at"].as_f64() > Some(at) && one["state"] == "live");
        let gap = moved.and_then(|one| one["at"].as_f64()).expect("the stream resumes") - at;
        println!("{how:?}: the stream of {section} goes on after {gap:.0} ms");
        assert!(gap < BOUND.as_millis() as f64, "{section}: {gap}");
    }
    booker.book(Some(node)).await;
    wait_for_figure_of_leader(&world).await;
    for section in SECTIONS {
        let state = world.browser.attribute(&format!("[data-testid={section}]"), "data-state").await;
        assert_eq!(state.as_deref(), Some("ready"), "{section}");
    }
    bring_back(&world, node, how).await;
    assert_ne!(world.browser.run("return window.badges").await, Value::Null);
}

async fn streaming_node(world: &World) -> usize {
    let last_live = "return window.badges.producers.findLast(badge => badge.state === 'live').node";
    usize::try_from(world.browser.run(last_live).await.as_u64().expect("a node")).unwrap()
}

/// The page displays the figures of the leader, whichever node sends the stream.
async fn wait_for_figure_of_leader(world: &World) {
    let began = Instant::now();
    loop {
        let mut counted = Value::Null;
        if let Some(leader) = world.cluster.leader().await {
            let metrics = world.cluster.client(leader).unwrap().get("/api/metrics/reservations/current").await;
            counted = metrics.unwrap().value()["totalReservations"].clone();
        }
        let shown = world
            .browser
            .run("return parseInt(document.querySelector('[data-testid=producers] dd')?.textContent)")
            .await;
        if shown.is_number() && shown == counted {
            return;
        }

        assert!(began.elapsed() < BOUND, "the page shows {shown} reservations, and the leader has counted {counted}");
        tokio::time::sleep(PAUSE).await;
    }
}

#[tokio::test]
async fn the_live_page_goes_on_when_the_node_of_its_streams_is_killed() {
    the_live_page_goes_on(How::Killed).await;
}

#[tokio::test]
async fn the_live_page_goes_on_when_the_node_of_its_streams_hangs() {
    the_live_page_goes_on(How::Stopped).await;
}
