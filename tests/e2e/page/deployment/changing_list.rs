//! The list of nodes changes while pages are open.

mod host;

use std::collections::BTreeSet;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::proxy::Fault;
use serde_json::{Value, json};

use crate::failover::endurance::seats;
use crate::operator::maintenance::take_out;
use crate::support::browser::{Browser, Look};
use crate::support::waiting::eventually;
use crate::support::world::{World, log_in};
use host::{Host, named};

const NAMES: [&str; 5] = ["Paris", "Lyon", "Nice", "Metz", "Pau"];
const SITUATION: &str = "section[data-testid=situation]";
/// What the rows of `/admin` say about which machine is where.
const ROWS: &str = "[...document.querySelectorAll('[data-testid=node]')].map(({dataset, innerText}) => \
                    [dataset.nodeIndex, dataset.nodeKey, dataset.nodeUrl, dataset.problems, innerText.split('\\n')[0]])";

/// Books one of `seats` every 100 ms, whether or not the last booking has ended.
const BOOK: &str = "
    window.bookings = [];
    window.booking = setInterval(() => {
        const {id: seatId, vehicleId} = seats[bookings.length];
        const body = {userId: 'user', providerId: 'provider', vehicleId, seatId};
        const began = performance.now();
        const answer = apiService.fetchWithFailover('/reservations/', {method: 'POST', body, idempotent: true});
        const result = answer.then(({status, body}) => ({status, id: body.id}), error => ({status: error.name}));
        bookings.push(result.then(result => ({...result, began, took: performance.now() - began})));
    }, 100)";

fn english() -> Look {
    Look { language: "en", ..Look::default() }
}

async fn start(nodes: usize) -> (Cluster, Browser) {
    let (cluster, browser) =
        tokio::join!(Cluster::start(ClusterOptions { nodes, ..ClusterOptions::default() }), Browser::start(english()));
    (cluster.expect("a cluster with a leader"), browser)
}

/// Returns the `config.json` with these nodes of the cluster.
fn listing(cluster: &Cluster, nodes: &[usize]) -> Value {
    named(&nodes.iter().map(|node| (NAMES[*node], cluster.url(*node))).collect::<Vec<_>>())
}

fn row(key: &str, rest: &str) -> String {
    format!("[data-testid=node][data-node-key='{key}']{rest}")
}

async fn open_admin(browser: &Browser, host: &Host) {
    log_in(browser, &host.url(), "admin").await;
    browser.wait_for_element(&format!("{SITUATION}[data-kind=ok]")).await;
}

async fn wait_for_keys(browser: &Browser, keys: &[&str]) {
    let are_listed = format!("return JSON.stringify({ROWS}.map(row => row[1])) === '{}'", json!(keys));
    browser.wait_for("the new list", &are_listed).await;
}

/// Has the page read the file, as it does when its user comes back.
async fn come_back(browser: &Browser) {
    browser.show(false).await;
    browser.show(true).await;
}

/// Regression test: the page took the dead node for the member in maintenance, and recorded that.
#[tokio::test]
async fn a_node_that_was_dead_before_the_page_opened_is_not_the_unlisted_member_that_is_stopped_for_maintenance() {
    let (cluster, browser) = start(5).await;
    cluster.begin_maintenance(4).await.expect("a node that can be spared");
    cluster.terminate(4).await.expect("the node runs");
    cluster.kill(3).expect("the node runs");
    for node in 0..3 {
        let client = cluster.client(node).expect("a client");
        let misses_both = async || {
            let view = client.get("/api/cluster/view").await.expect("a view").value();
            let missed = view["peers"].as_array()?.iter().filter(|peer| peer["state"] == "faulty");
            (missed.count() == 2).then_some(())
        };
        eventually("two faulty peers", misses_both).await;
    }

    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2, 3])]).await;
    log_in(&browser, &host.url(), "admin").await;
    browser.wait_for_text("[data-testid=incident][data-open=true]", "Metz is down").await;
    browser.wait_for_element(&row("Metz", "[data-problems=down]:not([data-maintenance])")).await;

    let kinds = browser.run_async("return (await apiService.incidents()).map(one => one.kind)").await;
    assert!(!kinds.as_array().expect("a list").contains(&json!("maintenance")), "{kinds}");
}

/// Regression test: the page took a node that voted for the dead member, and advised to restart it.
#[tokio::test]
async fn a_page_that_opens_while_a_node_is_silent_has_its_id_from_the_gateway() {
    let options = ClusterOptions { nodes: 5, with_proxies: true, ..ClusterOptions::default() };
    let (cluster, browser) = tokio::join!(Cluster::start(options), Browser::start(english()));
    let cluster = cluster.expect("a cluster with a leader");
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    open_admin(&browser, &host).await;

    cluster.kill(4).expect("the node runs");
    cluster.fault(2, Fault::Refuse).await.expect("a proxy");
    browser.reload().await;
    browser.wait_for_element(&row("Nice", "[data-problems=unreachable]")).await;
    browser.wait_for_text("[data-testid=unlisted-node][data-problems=down]", "id 4").await;
}

/// Regression test: the dead node was shown as healthy, and "Take Nice out of service" took out Metz.
#[tokio::test]
async fn after_a_dead_node_has_left_the_list_the_machine_that_is_named_is_taken_out() {
    let (cluster, browser) = start(5).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2, 3, 4])]).await;
    open_admin(&browser, &host).await;
    cluster.kill(1).expect("the node runs");
    browser.wait_for_text("[data-testid=incident][data-open=true]", "Lyon is down").await;

    host.reload(0, &listing(&cluster, &[0, 2, 3, 4])).await;
    wait_for_keys(&browser, &["Paris", "Nice", "Metz", "Pau"]).await;
    browser.wait_for_text("[data-testid=unlisted-node][data-problems=down]", "id 1").await;
    browser.wait_for_text("#situation-title", "Bookings continue. 1 member that is not in the list is down.").await;
    browser.wait_for_element(&format!("{SITUATION}[data-kind=degraded][data-may-fail='1']")).await;

    browser.click(&row("Nice", " [data-testid=node-maintenance]")).await;
    browser.wait_for_text("dialog[open]", "Nice out of service?").await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    browser.wait_for_element(&row("Nice", "[data-maintenance=ready]")).await;
    let health = cluster.client(0).expect("a client").get("/api/health").await.expect("an answer").value();
    assert_eq!(health["maintenance"].to_string().replace('"', ""), "[2]");
}

/// Regression test: the header had the colour of a warning, and said "2/2".
#[tokio::test]
async fn the_header_says_that_a_member_is_down_while_all_listed_nodes_are_healthy() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1])]).await;
    open_admin(&browser, &host).await;
    cluster.kill(2).expect("the node runs");

    browser.wait_for_text("[data-testid=node-pill][data-tone=warn]", "1 down").await;
    browser.click("[data-testid=node-pill]").await;
    browser.wait_for_text("#node-pill-list", "1 member that is not in the list is down.").await;

    browser.click("[data-testid=language]").await;
    browser.wait_for_text("[data-testid=node-pill]", "1 en panne").await;
    browser.resize(320, 640).await;
    let fits = "return document.documentElement.scrollWidth <= innerWidth && document.querySelector('.header').offsetHeight <= 64";
    browser.wait_for("a header of one row on a small phone", fits).await;
}

/// Regression test: the node was called stopped, and the page said that another failure would stop bookings.
#[tokio::test]
async fn a_node_that_is_replaced_during_its_maintenance_is_said_to_run_until_the_list_has_its_address() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    open_admin(&browser, &host).await;
    take_out(&browser, 1).await;
    cluster.kill(1).expect("the node runs");
    browser.wait_for_text(&row("Lyon", ""), "out of service: stopped").await;

    cluster.replace(1).await.expect("the new node votes");
    browser.wait_for_text(&row("Lyon", ""), "correct its address in the list").await;
    browser.wait_for_text(SITUATION, "Do not stop").await;

    host.reload(0, &listing(&cluster, &[0, 1, 2])).await;
    come_back(&browser).await;
    browser.wait_for_text(&row("Lyon", ""), "safe to stop").await;
}

/// Regression test: the page asked the cluster, and said that the node had been returned to service.
#[tokio::test]
async fn a_node_that_the_file_keeps_out_of_service_is_returned_by_a_line_that_names_no_other() {
    const READS: &str =
        "performance.getEntriesByType('resource').filter(({name}) => name.endsWith('/config.json')).length";
    let (cluster, browser) = start(5).await;
    let mut config = listing(&cluster, &[0, 1, 2, 3, 4]);
    let host = Host::of_gateways(&[config.clone()]).await;
    open_admin(&browser, &host).await;
    take_out(&browser, 4).await;

    browser.run("performance.clearResourceTimings()").await;
    config["maintenance"] = json!([cluster.url(1)]);
    host.reload(0, &config).await;
    browser.wait_for_element(&row("Lyon", "[data-maintenance]")).await;
    browser.wait_for("the page has read the file", &format!("return {READS} >= 2")).await;

    browser.click(&row("Lyon", " [data-testid=node-maintenance-end]")).await;
    browser.wait_for_text("dialog[open] [data-testid=maintenance-line]", r#""maintenance": []"#).await;
}

/// Regression test: when Nice died, the page advised to restart Paris.
#[tokio::test]
async fn in_another_order_the_preference_the_link_and_the_incident_stay_with_their_machines() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    open_admin(&browser, &host).await;
    browser.click(&row("Lyon", " [data-testid=node-switch]")).await;
    let link = browser.attribute(&row("Nice", " [data-testid=node-link]"), "href").await.expect("a link");

    host.reload(0, &listing(&cluster, &[2, 0, 1])).await;
    cluster.kill(2).expect("the node runs");
    for is_reloaded in [false, true] {
        if is_reloaded {
            browser.reload().await;
        }
        wait_for_keys(&browser, &["Nice", "Paris", "Lyon"]).await;
        browser.wait_for_text("#situation-title", "Nice is down").await;
        browser.wait_for_element(&row("Lyon", "[data-preferred=true][data-node-url='/node/2']")).await;
        browser.wait_for_text("[data-testid=incident][data-open=true][data-nodes='0']", "Nice").await;
    }

    browser.goto(&format!("{}{link}", host.url())).await;
    browser.wait_for_text("main h1", "Nice").await;
}

/// Regression test: the dead member was not shown, and its incident was that of the node which had moved up.
#[tokio::test]
async fn with_the_refresh_off_a_dead_node_that_leaves_the_list_stays_a_problem_and_keeps_its_incident() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    open_admin(&browser, &host).await;
    cluster.kill(1).expect("the node runs");
    // The record of the gateway does not name a node that has left the list, but that of this browser does.
    browser.click("[data-testid=nodes-refresh]").await;
    let is_recorded = "return apiService.incidents().then(all => all.some(one => one.kind === 'node-failed'))";
    browser.wait_for("the incident", is_recorded).await;
    browser.click("[data-testid=nodes-auto-refresh]").await;

    host.reload(0, &listing(&cluster, &[0, 2])).await;
    come_back(&browser).await;
    browser.wait_for_element("[data-testid=unlisted-node][data-problems=down]").await;
    let outages =
        "[...document.querySelectorAll('[data-testid=incident][data-kind=node-failed]')].map(one => one.innerText)";
    browser
        .wait_for(
            "one outage, of Lyon",
            &format!("const all = {outages}; return all.length === 1 && all[0].includes('Lyon')"),
        )
        .await;
}

#[tokio::test]
async fn the_page_of_a_node_without_a_name_stays_with_its_machine_over_a_change_and_a_reload() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_files(&json!({ "nodes": cluster.urls() })).await;
    open_admin(&browser, &host).await;
    browser.click("[data-node-index='2'] [data-testid=node-link]").await;
    browser.wait_for_text("main .node-url", &cluster.url(2)).await;

    host.write(&json!({ "nodes": [cluster.url(2), cluster.url(0)] }).to_string());
    come_back(&browser).await;
    browser.wait_for("its new address", "return location.pathname === '/nodes/0'").await;
    browser.reload().await;
    browser.wait_for_text("main .node-url", &cluster.url(2)).await;

    host.write(&json!({ "nodes": [cluster.url(0)] }).to_string());
    come_back(&browser).await;
    browser.wait_for_text("[data-testid=no-such-node]", "no longer in the list").await;
}

#[tokio::test]
async fn a_gateway_that_the_policy_of_the_page_forbids_is_not_called_lost_and_a_reload_is_offered_while_the_host_answers()
 {
    let (cluster, browser) = start(3).await;
    let mut file = listing(&cluster, &[0, 1, 2]);
    let files = [file.clone()];
    let (host, added) = tokio::join!(Host::of_gateways(&files), Host::of_gateways(&files));
    open_admin(&browser, &host).await;

    file["gateways"] = json!([host.url(), added.url()]);
    host.reload(0, &file).await;
    come_back(&browser).await;
    browser.click("[data-testid=nodes-refresh]").await;
    browser.wait_for_text("[data-testid=notice]", "This site has a new server").await;
    browser.wait_for_text(SITUATION, "This page does not see the new gateway").await;
    assert_eq!(browser.evaluate("document.body.textContent.includes('cannot be reached')").await, false);

    drop(host);
    browser.click("[data-testid=notice-action]").await;
    browser.wait_for_text("[data-testid=notice]", "The page was not reloaded").await;
}

#[tokio::test]
async fn an_open_page_continues_through_a_new_gateway_that_was_announced_as_a_future_one() {
    let (cluster, browser) = start(3).await;
    let mut file = listing(&cluster, &[0, 1, 2]);
    let added = Host::of_gateways(&[file.clone()]).await;
    let host = Host::of_gateways_with(&[file.clone()], &["--future-gateway", &added.url()]).await;
    open_admin(&browser, &host).await;
    assert_eq!(browser.evaluate("!!navigator.serviceWorker.controller").await, false, "the page is not a copy");

    file["gateways"] = json!([host.url(), added.url()]);
    added.reload(0, &file).await;
    host.reload(0, &file).await;
    browser.run("performance.setResourceTimingBufferSize(10000)").await;
    let is_used = format!(
        "return performance.getEntriesByType('resource').some(one => one.name.startsWith('{}/node/') && one.responseStatus === 200)",
        added.url()
    );
    come_back(&browser).await;
    browser.click("[data-testid=nodes-refresh]").await;
    browser.wait_for("a call through the new gateway", &is_used).await;
    assert_eq!(browser.count("[data-testid=notice]").await, 0);

    drop(host);
    let status = browser.run_async("return (await apiService.fetchWithFailover('/api/health')).status").await;
    assert_eq!(status, 200);
}

#[tokio::test]
async fn a_machine_that_only_some_gateways_list_is_used_through_those_and_offers_no_action() {
    let (cluster, browser) = start(3).await;
    let two = listing(&cluster, &[0, 1]);
    let host = Host::of_gateways(&[two.clone(), two]).await;
    open_admin(&browser, &host).await;
    browser.wait_for_text("[data-testid=unlisted-node][data-problems='']", "id 2").await;
    browser.wait_for_text(SITUATION, "1 member outside the list is not counted").await;

    host.reload(0, &listing(&cluster, &[0, 2, 1])).await;
    come_back(&browser).await;
    browser.wait_for_text(&row("Nice", "[data-node-state=healthy]"), "just missing from a gateway’s list").await;
    assert_eq!(browser.count(&row("Nice", " .node-actions button:enabled")).await, 0);
    assert_eq!(browser.count(&row("Lyon", " .node-actions button:enabled")).await, 2);
}

/// Regression test: its row said for 15 s that a gateway did not list it.
#[tokio::test]
async fn a_renamed_node_is_not_in_doubt_once_the_page_has_its_new_name() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    open_admin(&browser, &host).await;

    host.reload(0, &named(&[("Paris", cluster.url(0)), ("Lyon", cluster.url(1)), ("Lille", cluster.url(2))])).await;
    wait_for_keys(&browser, &["Paris", "Lyon", "Lille"]).await;
    let said = browser.evaluate("document.querySelector('[data-node-key=Lille]').innerText").await.to_string();
    assert!(said.contains("Lille") && !said.contains("just missing from a gateway’s list"), "{said}");
}

#[tokio::test]
async fn a_file_with_a_mistake_changes_nothing_and_the_administrator_is_told() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_files(&listing(&cluster, &[0, 1, 2])).await;
    open_admin(&browser, &host).await;

    let mut name_of_no_node = listing(&cluster, &[0, 1, 2]);
    name_of_no_node["nodes"][2] = json!("http://127.0.0.1:1");
    for (file, reason) in
        [(r#"{"nodes": ["ftp://a"]}"#.to_owned(), "nodes[0]"), (name_of_no_node.to_string(), "nodeNames")]
    {
        host.write(&file);
        come_back(&browser).await;
        let is_told = format!("return document.body.innerText.includes('{reason}')");
        browser.wait_for("the reason", &is_told).await;
        wait_for_keys(&browser, &NAMES[..3]).await;
    }

    host.write(&named(&[("Lille", cluster.url(0)), ("Lyon", cluster.url(1))]).to_string());
    come_back(&browser).await;
    browser.wait_for_text(&row("Lille", "[data-node-index='0'] .node-name"), "Lille").await;
    browser.wait_for("no notice", "return !document.querySelector('[data-testid=notice]')").await;
}

#[tokio::test]
async fn a_list_that_the_user_has_made_stays_and_the_new_one_of_the_site_is_offered() {
    let (cluster, browser) = start(3).await;
    let host = Host::of_gateways(&[listing(&cluster, &[0, 1, 2])]).await;
    browser.before_every_page(r#"localStorage['vcube.settings'] ??= '{"nodes": ["/node/2", "/node/1"]}'"#).await;
    open_admin(&browser, &host).await;

    host.reload(0, &listing(&cluster, &[2, 0, 1])).await;
    come_back(&browser).await;
    browser.wait_for_text("[data-testid=notice]", "The nodes of this site have changed").await;
    browser.wait_for_element(&row("Nice", "[data-node-index='0'][data-node-url='/node/0']")).await;
    wait_for_keys(&browser, &["Nice", "Lyon"]).await;

    browser.click("[data-testid=notice-action]").await;
    wait_for_keys(&browser, &["Nice", "Paris", "Lyon"]).await;
}

/// Regression test: the traveller's page reached nobody until it was reloaded.
#[tokio::test]
async fn all_machines_of_a_static_site_are_replaced_under_open_pages() {
    let world = World::with(ClusterOptions::default(), english()).await;
    let unnamed = |cluster: &Cluster| json!({ "nodes": cluster.urls() });
    let host = Host::of_files(&unnamed(&world.cluster)).await;
    replace_all_machines(&world, &host, async || host.write(&unnamed(&world.cluster).to_string())).await;
}

#[tokio::test]
async fn all_machines_of_a_static_site_with_names_are_replaced_under_open_pages() {
    let world = World::with(ClusterOptions::default(), english()).await;
    let host = Host::of_files(&listing(&world.cluster, &[0, 1, 2])).await;
    replace_all_machines(&world, &host, async || host.write(&listing(&world.cluster, &[0, 1, 2]).to_string())).await;
}

#[tokio::test]
async fn all_machines_behind_three_gateways_with_three_orders_are_replaced_under_open_pages() {
    let world = World::with(ClusterOptions::default(), english()).await;
    let files = || [[0, 1, 2], [1, 2, 0], [2, 0, 1]].map(|order| listing(&world.cluster, &order));
    let host = Host::of_gateways(&files()).await;
    let publish = async || {
        for (gateway, file) in files().iter().enumerate() {
            host.reload(gateway, file).await;
        }
    };
    replace_all_machines(&world, &host, publish).await;
}

/// Replaces each node by one with an empty disk at a new address, while a traveller books ten seats a second and an
/// administrator watches. `publish` makes the site list the present addresses.
async fn replace_all_machines(world: &World, host: &Host, publish: impl AsyncFn()) {
    let World { cluster, browser: traveller, .. } = world;
    let (operator, seats) = tokio::join!(Browser::start(english()), seats(world, 800));
    let site = host.url();
    tokio::join!(log_in(traveller, &site, "user"), open_admin(&operator, host));
    // A long list of trips would take the processor from the nodes.
    traveller.goto(&format!("{site}/guide")).await;
    traveller.wait_for("the service", "return !!window.apiService").await;
    traveller.run(&format!("const seats = {}; {BOOK}", json!(seats))).await;

    for node in 0..3 {
        cluster.kill(node).expect("the node runs");
        operator.wait_for_element(&format!("[data-testid=node][data-node-index='{node}'][data-problems=down]")).await;
        cluster.replace(node).await.expect("the new node votes");
        publish().await;
        operator.wait_for_element(&format!("{SITUATION}[data-bookings=yes][data-may-fail='1']")).await;
    }

    let booked = traveller.run_async("clearInterval(booking); return await Promise.all(bookings)").await;
    let booked = booked.as_array().expect("bookings");
    assert_eq!(booked.iter().find(|booking| booking["status"] != 201), None);
    let told: BTreeSet<&str> = booked.iter().filter_map(|booking| booking["id"].as_str()).collect();
    for node in 0..3 {
        let held = world.reservations_at(node, "user").await;
        let held = held.iter().filter(|reservation| seats.iter().any(|seat| seat.id == reservation.seat_id));
        assert_eq!(held.map(|reservation| reservation.id.as_str()).collect::<BTreeSet<_>>(), told);
    }

    let times = |field: &'static str| booked.iter().filter_map(move |booking| booking[field].as_f64());
    let seconds = (times("began").fold(0.0, f64::max) - times("began").fold(f64::MAX, f64::min)) / 1_000.0;
    println!("{} bookings in {seconds:.1} s, the slowest in {:.0} ms", booked.len(), times("took").fold(0.0, f64::max));
    assert!(booked.len() > 20 && booked.len() < seats.len(), "the traveller has booked all the time");

    traveller.run("sessionStorage.clear(); localStorage.clear()").await;
    open_admin(traveller, host).await;
    let open = operator.evaluate(ROWS).await;
    assert_eq!(open, traveller.evaluate(ROWS).await, "the open page is like a fresh one");
}
