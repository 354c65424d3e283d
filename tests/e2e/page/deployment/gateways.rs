//! Three machines, each with a gateway and a node. Any part may fail while a traveller books and an operator watches.

pub mod machines;

use std::time::Duration;

use reference_cluster::api::Writes;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::ports::free_port;
use serde_json::json;

use crate::deployment::offline::{copy_all, make_another_build, wait_until_kept, wait_until_stored};
use crate::operator::maintenance::ALERTS;
use crate::support::browser::{Browser, Look};
use crate::support::world::{dist, log_in};
use machines::{Failure, Machines, NAMES, Part};

/// How soon an open page has to book after any failure.
const TARGET: Duration = Duration::from_secs(2);
const FREE_SEAT: &str = "[data-testid=seat][data-available=true]";
const SITUATION: &str = "section[data-testid=situation]";
const FAILURES: [Failure; 2] = [Failure::Killed, Failure::Frozen];

#[tokio::test]
async fn a_seat_is_booked_when_the_gateway_of_the_page_and_the_leader_is_killed_or_frozen() {
    let mut scene = Scene::start(ClusterOptions { writes: Writes::Hint, ..ClusterOptions::default() }).await;
    for failure in FAILURES {
        scene.book_during(scene.home, Part::Gateway, failure).await;
    }
}

/// Regression test: its 503 to the preflight looked like a dead leader, and no seat was booked in 45 s.
#[tokio::test]
#[ignore = "takes half a minute"]
async fn a_seat_is_booked_within_two_seconds_when_the_gateway_of_the_leader_is_full() {
    let mut scene = Scene::start(ClusterOptions { writes: Writes::Hint, ..ClusterOptions::default() }).await;
    scene.operator.goto("about:blank").await;
    log_in(&scene.traveller, &scene.machines.url((scene.home + 1) % 3), "user").await;
    let seat = scene.choose_seat().await;
    let _streams = scene.machines.fill_gateway(scene.home).await;
    let took = scene.book(&seat).await;
    println!("the leader's gateway is full: booked in {} ms", took.as_millis());
    assert!(took <= TARGET && scene.machines.bookings_of(&seat).await == 1, "{took:?}");
}

#[tokio::test]
#[ignore = "takes minutes"]
async fn a_seat_is_booked_within_two_seconds_whichever_part_of_a_machine_fails() {
    let parts = [Part::Gateway, Part::Node, Part::Both];
    book_during_every_failure(ClusterOptions::default(), &parts).await;
}

#[tokio::test]
#[ignore = "takes minutes"]
async fn a_seat_is_booked_within_two_seconds_although_followers_neither_forward_writes_nor_honour_keys() {
    let older = ClusterOptions { writes: Writes::Legacy, older: true, ..ClusterOptions::default() };
    book_during_every_failure(older, &[Part::Gateway]).await;
}

#[tokio::test]
#[ignore = "takes a minute"]
async fn a_rolling_upgrade_of_the_gateways_fails_no_call_and_no_page_load() {
    let mut scene = Scene::start(ClusterOptions::default()).await;
    let newer = tempfile::tempdir().expect("a folder for the site");
    copy_all(&dist(), newer.path());
    make_another_build(newer.path(), 2, "");
    let calls = "window.calls = {answered: 0, failed: []}; setInterval(() => window.apiService \
                 .fetchWithFailover('/api/raft/status').then(() => calls.answered++, error => calls.failed.push(error.name)), 50)";
    scene.traveller.run(calls).await;
    for machine in 0..3 {
        let seat = scene.choose_seat().await;
        scene.machines.stop_gateway(machine).await;
        println!("gateway {machine} is being replaced: booked in {} ms", scene.book(&seat).await.as_millis());
        scene.open_admin().await;
        scene.machines.start_gateway(machine, newer.path()).await;
        for site in (0..3).map(|other| scene.machines.url(other)).filter(|site| *site != scene.site()) {
            scene.operator.goto(&format!("{site}/login")).await;
            scene.operator.wait_for_element("main[data-page=login]").await;
        }
    }
    let calls = scene.traveller.evaluate("window.calls").await;
    println!("calls during the upgrade: {calls}");
    assert!(calls["failed"] == json!([]) && calls["answered"].as_u64() > Some(0), "{calls}");
}

#[tokio::test]
async fn the_operator_reads_which_gateway_is_amiss_and_why_a_gateway_does_not_reach_a_node() {
    let look = Look { language: "en", ..Look::default() };
    let (mut machines, browser) = tokio::join!(Machines::start(ClusterOptions::default()), Browser::start(look));
    browser.before_every_page(ALERTS).await;
    log_in(&browser, &machines.url(0), "admin").await;
    let host = machines.url(2).replace("http://", "");
    machines.misconfigure_gateway(2, [1, 0, 2].map(|node| machines.cluster.url(node))).await;
    browser.wait_for_text(SITUATION, &format!("Gateway {host} lists the nodes differently.")).await;
    let nobody = [(); 3].map(|()| format!("http://127.0.0.1:{}", free_port().expect("a free port")));
    machines.misconfigure_gateway(2, nobody).await;
    browser.wait_for_text(SITUATION, &format!("Gateway {host} reaches no node.")).await;
    browser.wait_for_text("[data-testid=incident][data-kind=gateway][data-open=true]", &host).await;
    browser
        .wait_for("the alert", &format!("return told.some(text => text.includes('Gateway {host} reaches no node.'))"))
        .await;
    machines.misconfigure_gateway(2, [0, 1, 2].map(|node| machines.cluster.url(node))).await;
    browser.wait_for_element("[data-testid=incident][data-kind=gateway][data-open=false]").await;

    machines.cluster.kill(1).expect("the node runs");
    browser.goto(&format!("{}/nodes/1", machines.url(0))).await;
    browser.wait_for_text("[data-testid=finding][data-finding=refused]", "The node is not running.").await;
}

/// Lets each of `parts` fail in each way, on the leader's machine and on a follower's. One of them has served the pages.
async fn book_during_every_failure(options: ClusterOptions, parts: &[Part]) {
    let mut slowest = Duration::ZERO;
    for (part, failure) in parts.iter().flat_map(|part| FAILURES.map(|failure| (*part, failure))) {
        // A third failure of one node would make it unstable for a minute.
        let mut scene = Scene::start(options.clone()).await;
        for is_leader in [true, false] {
            let leader = scene.machines.cluster.wait_for_leader().await.expect("a leader");
            let follower = if leader == scene.home { (leader + 1) % 3 } else { scene.home };
            slowest = slowest.max(scene.book_during(if is_leader { leader } else { follower }, part, failure).await);
        }
    }
    assert!(slowest <= TARGET, "a booking took {slowest:?}");
}

struct Scene {
    traveller: Browser,
    operator: Browser,
    machines: Machines,
    /// The machine that has served both pages: that of the first leader.
    home: usize,
}

impl Scene {
    async fn start(options: ClusterOptions) -> Self {
        let browser = || Browser::start(Look { language: "en", ..Look::default() });
        let (machines, traveller, operator) = tokio::join!(Machines::start(options), browser(), browser());
        let home = machines.cluster.wait_for_leader().await.expect("a leader");
        let scene = Self { traveller, operator, machines, home };
        let site = scene.site();
        tokio::join!(log_in(&scene.traveller, &site, "user"), log_in(&scene.operator, &site, "admin"));
        tokio::join!(wait_until_kept(&scene.traveller), wait_until_kept(&scene.operator));
        wait_until_stored(&scene.operator, "investigate").await;
        scene
    }

    fn site(&self) -> String {
        self.machines.url(self.home)
    }

    async fn open_admin(&self) {
        self.operator.goto(&format!("{}/admin", self.site())).await;
        self.operator.wait_for_element(SITUATION).await;
    }

    /// Books a seat right after the failure, and repairs the machine in the end. Returns the time to the booking.
    async fn book_during(&mut self, machine: usize, part: Part, failure: Failure) -> Duration {
        self.open_admin().await;
        self.operator.wait_for_element(&format!("{SITUATION}[data-kind=ok]")).await;
        // A stream is closed when its handle is collected.
        let listen = "window.stream = window.apiService.openStream('/api/metrics/reservations/events/stream', () => window.events++)";
        self.traveller.run(listen).await;
        let seat = self.choose_seat().await;
        let role = if self.machines.cluster.leader().await == Some(machine) { "leader" } else { "follower" };
        self.traveller.run("window.events = 0").await;

        self.machines.fail(machine, part, failure).await;
        let took = self.book(&seat).await;
        let served = if machine == self.home { ", which served the page" } else { "" };
        println!("{part:?} {failure:?} on the {role}'s machine{served}: booked in {} ms", took.as_millis());
        self.operator_learns_of(machine, part).await;
        if !self.machines.are_older {
            self.traveller.wait_for("the event of the booking", "return window.events > 0").await;
        }
        self.traveller.reload().await;
        self.traveller.wait_for_element("main[data-page=user] [data-testid=vehicle]").await;

        self.machines.repair(machine, part, failure).await;
        assert_eq!(self.machines.bookings_of(&seat).await, 1);
        took
    }

    async fn operator_learns_of(&self, machine: usize, part: Part) {
        if part != Part::Node {
            let host = self.machines.url(machine).replace("http://", "");
            self.operator.wait_for_text(SITUATION, &format!("Gateway {host} cannot be reached.")).await;
        }
        if part == Part::Gateway {
            let title = if self.machines.are_older { "Gateway" } else { "Bookings continue. Gateway" };
            self.operator.wait_for_text("#situation-title", title).await;
            self.operator.wait_for_text(SITUATION, "Check the machine").await;
            let pill = "[data-testid=node-pill][aria-label*='cannot be reached'] [data-kind=degraded]";
            self.operator.wait_for_element(pill).await;
            let journal = self.operator.run_async("return await window.apiService.journal()").await;
            assert!(!journal.as_array().expect("events").iter().any(|event| event["to"] == "failed"), "{journal}");
        } else {
            self.operator.wait_for_text("#situation-title", &format!("{} is down", NAMES[machine])).await;
        }
    }

    async fn choose_seat(&self) -> String {
        self.traveller.wait_for_element("[data-testid=vehicle]").await;
        if self.traveller.count("[data-testid=seat]").await == 0 {
            self.traveller.click("[data-testid=vehicle]").await;
        }
        self.traveller.wait_for_element(FREE_SEAT).await;
        let seat = self.traveller.attribute(FREE_SEAT, "data-seat-id").await.expect("a free seat has an id");
        self.traveller.click(FREE_SEAT).await;
        self.traveller.wait_for_element("[data-testid=reserve]:not([aria-disabled=true])").await;
        seat
    }

    /// Presses the button, and returns the time until the seat is shown as the traveller's, by the page's own clock.
    async fn book(&self, seat: &str) -> Duration {
        let script = format!(
            "const began = performance.now(); document.querySelector('[data-testid=reserve]').click(); \
             while (!document.querySelector(\"[data-seat-id='{seat}'][data-mine=true]\")) {{ \
                 if (performance.now() - began > 20000) return document.body.innerText; \
                 await new Promise(resume => setTimeout(resume, 5)); \
             }} \
             return performance.now() - began"
        );
        let took = self.traveller.run_async(&script).await;
        Duration::from_secs_f64(took.as_f64().unwrap_or_else(|| panic!("the seat is not booked: {took}")) / 1_000.0)
    }
}
