//! Tests the pages with nodes whose behaviour is that of a framework: Spring MVC, with the usual mistakes and defaults of
//! its users. `tests/spring` contains the backend.

mod backend;

use reference_cluster::harness::static_site::StaticSite;
use serde_json::{Value, json};

use crate::operator::morning::night::{self, Nodes};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::{log_in, serve};
use backend::Backend;

struct Scene {
    browser: Browser,
    site: StaticSite,
    backend: Backend,
}

impl Scene {
    /// Starts the nodes with these options, a site and a browser.
    async fn start(options: &'static [&'static str]) -> Self {
        let (backend, browser) = tokio::join!(Backend::start(options), Browser::start(Look::default()));
        let site = serve(&json!({ "nodes": backend.urls() }).to_string()).await;
        Self { browser, site, backend }
    }

    async fn log_in(&self, account: &str) {
        log_in(&self.browser, &self.site.url(), account).await;
    }

    async fn open(&self, path: &str) {
        self.browser.goto(&format!("{}{path}", self.site.url())).await;
    }

    /// Books the first free seat of the first vehicle, and returns its id.
    async fn book(&self) -> String {
        self.browser.click("[data-testid=vehicle]").await;
        self.browser.wait_for_element("[data-testid=seats][data-state=ready]").await;
        let free = "[data-testid=seat][data-available=true]";
        let seat = self.browser.attribute(free, "data-seat-id").await.expect("a free seat has an id");
        self.browser.click(&format!("[data-seat-id='{seat}']")).await;
        self.browser.click("[data-testid=reserve]").await;
        self.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;
        seat
    }

    /// Waits until the page considers this number of nodes healthy.
    async fn wait_for_healthy(&self, count: usize) {
        let healthy = format!(
            "return window.apiService?.nodesHealthStatus().then(status => \
             status.nodes.filter(node => node.state === 'healthy').length === {count})"
        );
        self.browser.wait_for(&format!("{count} healthy nodes"), &healthy).await;
    }
}

/// Spring Security requires credentials for everything, also for lists that the contract calls public, and refuses with
/// 403 what it does not know.
#[tokio::test]
async fn a_traveller_books_and_cancels_where_everything_needs_credentials_until_the_session_expires() {
    let mut scene = Scene::start(&["--security=403", "--boot-errors=message"]).await;
    scene.log_in("user").await;
    scene.wait_for_healthy(3).await;
    scene.book().await;
    scene.browser.click("[data-testid=reservation] [data-testid=cancel]").await;
    scene.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    scene.browser.wait_for_element("[data-testid=reservation][data-status=CANCELLED]").await;
    scene.backend.kill(0);
    scene.wait_for_healthy(2).await;
    let seat = scene.book().await;
    let booked = scene.backend.get("user", "/reservations/").await;
    let held = booked.as_array().expect("a list").iter().filter(|one| one["status"] != "CANCELLED");
    let seats: Vec<String> = held.map(|one| one["seatId"].to_string()).collect();
    assert_eq!(seats.iter().filter(|booked| **booked == seat).count(), 1, "{booked}");
    scene.backend.expire_sessions();
    scene.browser.reload().await;
    scene.browser.wait_for_element("main[data-page=login] [data-testid=session-over]:not([hidden])").await;
    scene.log_in("user").await;
    scene.browser.wait_for_element("[data-testid=vehicle]").await;
}

/// Regression test: after the page had closed a stream, Tomcat cut a later response off, and the node became suspect.
#[tokio::test]
#[ignore = "takes a minute"]
async fn a_health_check_that_tomcat_cuts_off_makes_no_node_suspect() {
    // Tomcat notices that a stream was closed when it writes to it.
    let scene = Scene::start(&["--comments-ms=20"]).await;
    scene.log_in("admin").await;
    scene.wait_for_healthy(3).await;
    let count_cuts = "window.cuts = 0; const real = fetch; window.fetch = async (...all) => { \
            const response = await real(...all); \
            if (response.url.endsWith('/api/health')) response.clone().text().catch(() => { cuts += 1 }); \
            return response; }";
    scene.browser.run(count_cuts).await;
    let close_a_stream = "const stream = await apiService.openStream('/api/metrics/raft/events/stream', () => {}); \
            await apiService.performHealthCheck(); stream.close(); \
            for (let check = 0; check < 5; check++) await apiService.performHealthCheck(); \
            return cuts >= 3";
    let mut rounds = 0..2_000;
    while scene.browser.run_async(close_a_stream).await == false {
        assert!(rounds.next().is_some(), "Tomcat has cut no response off");
    }
    // Tomcat may cut a stream off too. That is a reason for suspicion, because it is also the first sign of a crash.
    let doubts =
        "return (await apiService.journal()).filter(one => one.to === 'suspect' && one.reason !== 'stream-lost')";
    assert_eq!(scene.browser.run_async(doubts).await, json!([]));
}

/// Returns the departure of the vehicle with this name, as the backend writes it.
async fn departure(scene: &Scene, name: &str) -> Value {
    let vehicles = scene.backend.get("provider", "/api/integrated/vehicles").await;
    let vehicles = vehicles.as_array().cloned().unwrap_or_default();
    let vehicle = vehicles.iter().find(|vehicle| vehicle["name"] == name);
    vehicle.unwrap_or_else(|| panic!("{name} is among {vehicles:?}"))["departureTime"].clone()
}

async fn a_provider_edits(times: &'static [&'static str]) {
    let scene = Scene::start(times).await;
    // The contract knows no zone of the nodes, so this one differs from theirs.
    scene.browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": "America/Toronto" })).await;
    scene.log_in("provider").await;
    let before = departure(&scene, "Express Québec").await;
    let mut name = "Express Québec".to_owned();
    for next in ["Express 1", "Express 2"] {
        let row = format!(
            "return [...document.querySelectorAll('[data-testid=vehicle]')].find(row => row.textContent.includes({}))\
             ?.querySelector('[data-testid=edit]')?.click() ?? document.querySelector('#vehicle-name')",
            js(&name)
        );
        scene.browser.wait_for("the form", &row).await;
        scene.browser.run("document.getElementById('vehicle-name').value = ''").await;
        scene.browser.type_into("#vehicle-name", next).await;
        scene.browser.click("[data-testid=vehicle-save]").await;
        scene.browser.wait_for_text("[data-testid=vehicles]", next).await;
        next.clone_into(&mut name);
    }
    assert_eq!(departure(&scene, "Express 2").await, before, "nobody has edited the time");
    scene.browser.click("[data-testid=vehicle-new]").await;
    let offer = [
        ("vehicle-name", "Nuit 7"),
        ("vehicle-capacity", "12"),
        ("vehicle-departure", "Montréal"),
        ("vehicle-destination", "Québec"),
        ("vehicle-price", "34,50 $"),
    ];
    for (id, text) in offer {
        scene.browser.run(&format!("document.getElementById('{id}').value = ''")).await;
        scene.browser.type_into(&format!("#{id}"), text).await;
    }
    // The keys that a browser expects in this field depend on its language.
    let time = "const field = document.getElementById('vehicle-time'); field.value = '2099-05-01T08:30'; \
                field.dispatchEvent(new Event('input', {bubbles: true}))";
    scene.browser.run(time).await;
    scene.browser.click("[data-testid=vehicle-save]").await;
    scene.browser.wait_for_text("[data-testid=vehicles]", "Nuit 7").await;
    let made = "[data-testid=vehicle][data-published=false]";
    scene.browser.choose(&format!("{made} [data-testid=publish]")).await;
    scene.browser.wait_for("the vehicle is on offer", &format!("return !document.querySelector('{made}')")).await;
}

#[tokio::test]
async fn a_provider_edits_a_vehicle_twice_and_its_local_departure_stays() {
    a_provider_edits(&[]).await;
}

#[tokio::test]
#[ignore = "long: the same with times as lists"]
async fn a_provider_edits_a_vehicle_twice_and_its_departure_stays_a_list() {
    a_provider_edits(&["--times=list"]).await;
}

/// The headers of a stream come with its first event or comment.
#[tokio::test]
async fn streams_that_begin_with_their_first_event_open_and_no_node_is_blamed_meanwhile() {
    let mut scene = Scene::start(&["--security=401", "--comments-ms=8000"]).await;
    scene.log_in("admin").await;
    scene.open("/live").await;
    scene.browser.wait_for_element("[data-testid=stream][data-stream=connecting]").await;
    let live = "return document.querySelectorAll('[data-testid=stream][data-stream=live]').length >= 2";
    scene.browser.wait_for("two streams", live).await;
    let journal = scene.browser.run_async("return await window.apiService.journal()").await;
    let blamed = journal.as_array().expect("a list").iter().find(|event| event["to"] == "suspect");
    assert_eq!(blamed, None);
    scene.open("/nodes/0").await;
    scene.browser.wait_for_element("[data-testid=node-says][data-state=ready]").await;
    scene.open("/admin").await;
    scene.wait_for_healthy(3).await;
    scene.backend.kill(1);
    scene.wait_for_healthy(2).await;
    scene.browser.wait_for_element("[data-testid=stats][data-state=ready]").await;
}

/// A backend is usually started with the address of its own first frontend as the allowed one.
#[tokio::test]
async fn nodes_that_allow_another_address_are_not_called_silent() {
    let scene = Scene::start(&["--allowed-origin=http://localhost:3000"]).await;
    scene.open("/login").await;
    scene.browser.wait_for_text("[data-testid=connection-lost]", &scene.site.url()).await;
    scene.browser.wait_for_text("[data-testid=connection-lost]", "n’autorisent pas").await;
}

impl Nodes for Backend {
    const NEEDS_MAJORITY: bool = false;

    fn urls(&self) -> Vec<String> {
        Backend::urls(self)
    }

    async fn set_running(&mut self, node: usize, runs: bool) {
        if runs { self.restart(node) } else { self.kill(node) }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_morning_lists_what_happened_in_a_night_although_the_nodes_report_only_up() {
    night::pass_and_compare(Backend::start(&[]).await).await;
}
