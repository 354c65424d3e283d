//! What an administrator finds who was not there: the record of the gateways.

pub mod night;

use std::time::Duration;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::ports::free_port;
use reference_cluster::harness::proxy::{Fault, Proxy};
use serde_json::{Value, json};

use super::maintenance::{ALERTS, row};
use crate::deployment::gateways::machines::{Failure, Machines, Part};
use crate::interface::accessibility::{axe, check};
use crate::support::browser::{Browser, Look};
use crate::support::world::{World, log_in};
use night::{Night, Nodes};

const SITUATION: &str = "main [data-testid=situation]";

impl Nodes for Cluster {
    const NEEDS_MAJORITY: bool = true;

    fn urls(&self) -> Vec<String> {
        Cluster::urls(self)
    }

    async fn set_running(&mut self, node: usize, runs: bool) {
        if runs { self.restart(node).await.unwrap() } else { self.kill(node).unwrap() }
    }
}

async fn administrator(site: &str) -> Browser {
    let browser = Browser::start(Look { language: "en", ..Look::default() }).await;
    browser.before_every_page(ALERTS).await;
    log_in(&browser, site, "admin").await;
    browser
}

#[tokio::test]
async fn a_fresh_browser_lists_what_happened_in_a_night_without_any_page() {
    let browser = night::pass_and_compare(Cluster::start(ClusterOptions::default()).await.unwrap()).await;
    check(&browser, &axe(), "the morning").await;
}

/// Regression test: the gateway took each answer with changes for a failed read. Only a real page asks for those.
#[tokio::test]
async fn a_page_that_keeps_asking_for_the_changes_of_the_departures_causes_no_incident() {
    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let night = Night::begin(&cluster.urls()).await;
    let browser = Browser::start(Look::default()).await;
    browser.resize(320, 720).await;
    log_in(&browser, &night.site, "user2").await;
    browser.run("performance.setResourceTimingBufferSize(10000)").await;

    let has_asked_enough =
        "const asked = performance.getEntriesByType('resource').filter(one => one.name.includes('changedSince='));
                            return asked.length > 40 && asked.at(-1).startTime - asked[20].startTime > 10000";
    let keep_asking = async {
        while browser.run(has_asked_enough).await != true {
            for page in ["trips", "user"] {
                browser.click(&format!(".tab-bar-link[href='/{page}']")).await;
                browser.wait_for_element(&format!("[data-page={page}]:not(:has([data-state=loading]))")).await;
            }
        }
    };
    tokio::time::timeout(Duration::from_secs(120), keep_asking).await.expect("many requests for changes");

    let record: Value = reqwest::get(format!("{}/status.json", night.site)).await.unwrap().json().await.unwrap();
    assert!(!record.to_string().contains("failing-"), "{record}");
}

#[tokio::test]
async fn failing_bookings_are_the_headline_an_incident_and_an_alert() {
    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let night = Night::begin(&cluster.urls()).await;
    let browser = administrator(&night.site).await;
    browser.wait_for_text("[data-testid=last-booking]", "Last booking").await;
    // What is wrong while a page opens is not told.
    browser.run("window.opened = performance.now()").await;
    browser.wait_for("a page that has been open for a while", "return performance.now() > opened + 4000").await;

    night.fail_bookings(true);
    night.wait_until("failing-bookings", 1).await;
    browser.wait_for_text(&format!("{SITUATION}[data-bookings=no]"), "Bookings are failing").await;
    browser.wait_for_text("[data-testid=incident][data-open=true]", "booking attempts failed").await;
    browser.wait_for("an alert", "return told.length === 1 && told[0].includes('Bookings are failing')").await;

    night.fail_bookings(false);
    browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes]")).await;
    assert_eq!(browser.count("[data-testid=incident]").await, 1);
}

/// Regression test: the page said "Everything is working" while every booking failed.
#[tokio::test]
async fn a_page_that_cannot_read_the_record_says_so_until_it_can() {
    const FAIL_ON_DEMAND: &str = "const send = window.fetch;
        window.fetch = (request, ...rest) => window.isBlocked && (request.url ?? request).endsWith('/status.json')
            ? Promise.resolve(new Response('Bad Gateway', {status: 502}))
            : send(request, ...rest)";

    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let night = Night::begin(&cluster.urls()).await;
    let browser = administrator(&night.site).await;
    browser.wait_for_text(SITUATION, "Last booking").await;

    browser.run(&format!("{FAIL_ON_DEMAND}; window.isBlocked = true")).await;
    browser.click("[data-testid=nodes-refresh]").await;
    browser.wait_for_text(&format!("{SITUATION}[data-tone=warn] h2"), "record cannot be loaded").await;
    assert_eq!(browser.count("[data-testid=last-booking]").await, 0);

    browser.run("window.isBlocked = false").await;
    browser.click("[data-testid=nodes-refresh]").await;
    browser.wait_for_text(SITUATION, "Bookings are working").await;
}

/// Regression test: the gateway recorded all three as down, and the page listed a stop below "Bookings continue".
#[tokio::test]
async fn nodes_that_answer_three_seconds_late_are_slow_for_the_gateway_and_the_page() {
    let cluster = Cluster::start(ClusterOptions { with_proxies: true, ..ClusterOptions::default() }).await.unwrap();
    let night = Night::begin(&cluster.urls()).await;
    let browser = administrator(&night.site).await;
    cluster.kill(2).unwrap();
    for node in [0, 1] {
        cluster.fault(node, Fault::Slow(Duration::from_secs(3))).await.unwrap();
    }

    night.wait_until("slow", 2).await;
    for node in [0, 1] {
        browser.wait_for_element(&row(node, "[data-problems=slow]")).await;
    }
    assert_eq!(reqwest::get(format!("{}/health", night.site)).await.unwrap().status(), 200);
    assert_eq!(browser.count("[data-testid=incident][data-kind=stopped][data-open=true]").await, 0);
}

/// Regression test: the page said "Bookings continue. Nodes 1 and 2 are down."
#[tokio::test]
async fn a_fresh_browser_learns_from_the_gateway_which_of_two_silent_nodes_still_runs() {
    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let mut urls = cluster.urls();
    let port = url::Url::parse(&urls[1]).unwrap().port().unwrap();
    let proxy = Proxy::start(free_port().unwrap(), port).await.unwrap();
    urls[1] = format!("http://127.0.0.1:{}", proxy.port());
    let night = Night::begin(&urls).await;
    cluster.kill(2).unwrap();
    night.wait_until("down", 1).await;
    proxy.set(Fault::Refuse).await;
    night.wait_until("unreachable", 1).await;

    let browser = administrator(&night.site).await;
    browser.wait_for_element(&row(1, "[data-problems=unreachable]")).await;
    browser.wait_for_element(&row(2, "[data-problems=down]")).await;
    browser.wait_for_text(SITUATION, "Do not stop nodes").await;
    browser.click(&row(1, " [data-testid=node-maintenance]")).await;
    browser.wait_for_text("dialog[open]", "The cluster needs").await;
}

#[tokio::test]
async fn a_colleague_has_the_same_incident_with_one_of_three_gateways_dead_and_can_keep_a_note() {
    const DOWN: &str = "[data-testid=incident][data-kind=node-failed][data-nodes='1']";
    let times = async |browser: &Browser| {
        browser.wait_for_element(&format!("{DOWN}[data-open=false]")).await;
        let list = format!(
            "[...document.querySelectorAll(\"{DOWN}\")].flatMap(({{dataset}}) => [+dataset.began, +dataset.ended])"
        );
        serde_json::from_value::<[u64; 2]>(browser.evaluate(&list).await).expect("one incident")
    };
    let mut machines = Machines::start(ClusterOptions::default()).await;
    let first = administrator(&machines.url(0)).await;
    machines.fail(1, Part::Node, Failure::Killed).await;
    first.wait_for_element(DOWN).await;
    // A gateway that has missed so short an outage would refute it.
    for gateway in 0..3 {
        night::wait_until(&machines.url(gateway), "down", 1).await;
    }
    machines.repair(1, Part::Node, Failure::Killed).await;
    let seen = times(&first).await;

    machines.fail(0, Part::Gateway, Failure::Killed).await;
    let colleague = administrator(&machines.url(2)).await;
    let assert_same = |found: [u64; 2]| {
        assert!(seen.iter().zip(found).all(|(one, other)| one.abs_diff(other) <= 3_000), "{seen:?} and {found:?}");
    };
    assert_same(times(&colleague).await);
    colleague.wait_for_text("[data-testid=record-caveats]", "cannot be loaded").await;

    let note = format!("{DOWN} [data-testid=incident-note]");
    colleague.click("[data-testid=to-incidents]").await;
    colleague.type_into(&note, "fuse\u{e007}").await;
    colleague.wait_for("a stored note", "return (await apiService.incidents()).some(one => one.note === 'fuse')").await;
    colleague.reload().await;
    colleague.wait_for_element("[data-testid=availability]").await;
    colleague.wait_for("the note", &format!("return document.querySelector(\"{note}\")?.value === 'fuse'")).await;
    assert_same(times(&colleague).await);
}

#[tokio::test]
async fn the_reason_of_a_maintenance_reaches_a_colleague_as_text_also_without_a_gateway() {
    const REASON: &str = "<b>Disk swap</b>, do not restart";
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.browser.click(&row(1, " [data-testid=node-maintenance]")).await;
    world.browser.type_into("dialog[open] [data-testid=maintenance-reason]", REASON).await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_element(&row(1, "[data-maintenance=ready]")).await;
    world.cluster.terminate(1).await.unwrap();

    let colleague = administrator(&world.site.url()).await;
    colleague.wait_for_text(&row(1, " [data-testid=maintenance-reason]"), REASON).await;
    colleague.wait_for_text("[data-testid=record-caveats]", "it is not known what happened").await;

    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    for reason in [Value::from("é".repeat(201)), json!(7)] {
        assert_eq!(admin.put("/api/cluster/maintenance/1", &json!({ "reason": reason })).await.unwrap().status, 400);
    }
}
