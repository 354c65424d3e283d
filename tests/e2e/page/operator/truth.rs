//! Holds what the operator's pages say against what was done to real nodes, and against a booking.

use std::time::Duration;

use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;
use serde_json::json;

use super::maintenance::{ALERTS, row};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::Look;
use crate::support::world::World;

pub const SITUATION: &str = "main [data-testid=situation]";

/// Returns the page of an administrator, and the nodes with the leader first.
pub async fn on_call() -> (World, [usize; 3]) {
    let election_ms = Some((900, 1_800));
    let options = ClusterOptions { with_proxies: true, with_links: true, election_ms, ..ClusterOptions::default() };
    let world = World::with(options, Look { language: "en", ..Look::default() }).await;
    world.browser.before_every_page(ALERTS).await;
    world.log_in("admin").await;
    world.browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes] [data-kind=agree]")).await;

    let leader = world.cluster.wait_for_leader().await.unwrap();
    (world, [0, 1, 2].map(|step| (leader + step) % 3))
}

/// Gives a node the problem of this name, and waits until its row has it.
async fn afflict(world: &World, node: usize, problem: &str) {
    let cluster = &world.cluster;
    match problem {
        "down" => cluster.kill(node).unwrap(),
        "slow" => cluster.fault(node, Fault::Slow(Duration::from_millis(1_200))).await.unwrap(),
        "failing-calls" => cluster.fault(node, Fault::OnlyHealth).await.unwrap(),
        "unreachable" => cluster.fault(node, Fault::Refuse).await.unwrap(),
        _ => {
            for other in (0..3).filter(|other| *other != node) {
                cluster.cut(node, other).unwrap();
                cluster.cut(other, node).unwrap();
            }
        }
    }
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.browser.wait_for_element(&row(node, &format!("[data-problems='{problem}']"))).await;
}

pub async fn can_book(world: &World) -> bool {
    for url in world.cluster.urls() {
        let client = Client::with_timeout(url, Duration::from_secs(4)).unwrap();
        if let Ok(client) = client.login_demo("user").await
            && client.book_any("v-mtl-qc").await.is_ok()
        {
            return true;
        }
    }
    false
}

/// Each fault has the rank of its node: 0 is the leader.
async fn every_surface_shows(faults: [(usize, &str); 2]) {
    let (world, nodes) = on_call().await;
    let browser = &world.browser;
    for (rank, problem) in faults {
        afflict(&world, nodes[rank], problem).await;
    }

    let bookings = if can_book(&world).await { "yes" } else { "no" };
    for place in ["main", "header"] {
        browser.wait_for_element(&format!("{place} [data-bookings={bookings}][data-may-fail='0']")).await;
    }
    for (rank, problem) in faults {
        let node = nodes[rank];
        let kind = if problem == "down" { "node-failed" } else { problem };
        browser.wait_for_text(SITUATION, &format!("Node\u{a0}{node}")).await;
        browser
            .wait_for_element(&format!("[data-testid=incident][data-kind={kind}][data-nodes='{node}'][data-open=true]"))
            .await;
        let once = format!("return told.filter(text => text.includes('Node\u{a0}{node}')).length === 1");
        browser.wait_for("one alert that names the node", &once).await;
    }
    if bookings == "yes" {
        assert_eq!(browser.run_async("return (await apiService.incidents()).length").await, 2, "{faults:?}");
    }

    let (rank, problem) = faults[0];
    browser.click(&row(nodes[rank], " [data-testid=node-link]")).await;
    browser.wait_for_element(&format!("[data-testid=node-detail][data-problems={problem}]")).await;
    browser.click("[data-testid=node-pill]").await;
    browser.wait_for_element(&format!(".pill-node[data-problems={problem}]")).await;
}

#[tokio::test]
async fn a_cut_is_said_to_be_in_one_direction_only_while_the_other_one_works() {
    let (world, _) = on_call().await;
    // Of two nodes, neither can be cut off from a majority.
    world.cluster.kill(2).unwrap();
    world.cluster.cut(0, 1).unwrap();
    world.browser.wait_for_text(SITUATION, "is cut in one direction.").await;
    world.cluster.cut(1, 0).unwrap();
    world.browser.wait_for_text(SITUATION, "is cut.").await;
}

#[tokio::test]
async fn a_node_that_only_one_peer_tests_is_called_down_with_a_doubt_about_their_link() {
    let (world, _) = on_call().await;
    afflict(&world, 2, "unreachable").await;
    world.cluster.cut(0, 2).unwrap();
    world.cluster.cut(2, 0).unwrap();
    world.browser.wait_for_element(&row(2, "[data-problems=down]")).await;
    world.browser.click(&row(2, " [data-testid=node-link]")).await;
    world.browser.wait_for_text("[data-testid=node-detail]", "which alone tests it").await;
}

fn remedy(kind: &str, node: usize) -> String {
    format!("{SITUATION} [data-testid=remedy][data-kind={kind}][data-nodes='{node}']")
}

/// Regression test: the page said "Start" it, and found the stop after a minute.
#[tokio::test]
async fn a_leader_behind_a_firewall_is_to_be_stopped_and_that_restores_bookings() {
    let (world, [leader, followers @ ..]) = on_call().await;
    world.cluster.fault(leader, Fault::Refuse).await.unwrap();
    for follower in followers {
        world.cluster.cut(follower, leader).unwrap();
    }
    world.browser.wait_for_element(&format!("{}:first-child", remedy("stop", leader))).await;
    world.browser.wait_for_element(&format!("{SITUATION}[data-bookings=no]")).await;

    world.cluster.kill(leader).unwrap();
    world.browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes]")).await;
    assert!(can_book(&world).await);
}

#[tokio::test]
async fn a_dead_node_is_to_be_started_and_a_frozen_one_restarted_also_in_the_alerts() {
    let (world, [_, dead, frozen]) = on_call().await;
    afflict(&world, dead, "down").await;
    world.browser.wait_for_text(&remedy("start", dead), &format!("Start node\u{a0}{dead}.")).await;
    world.browser.wait_for("an alert", &format!("return told[0]?.includes('Start node\u{a0}{dead}.')")).await;

    world.cluster.pause(frozen).unwrap();
    world
        .browser
        .wait_for_element(&format!("{} + li[data-kind=unknown][data-nodes='{frozen}']", remedy("start", dead)))
        .await;

    // Only a majority shows that the frozen one is not serving others beyond a partition.
    world.cluster.restart(dead).await.unwrap();
    world.browser.wait_for_element(&remedy("restart", frozen)).await;
}

/// Regression test: a check that the browser timed at 8 ms was shown as 255.
#[tokio::test]
async fn the_response_of_a_node_is_as_the_browser_has_timed_it_although_the_page_is_busy() {
    const WATCH: &str = "window.shown = []; window.timed = [];
        new PerformanceObserver(list => timed.push(...list.getEntries())).observe({type: 'resource'});
        new MutationObserver(() => document.querySelectorAll('[data-testid=node]').forEach(row => {
            const [, number, unit] = row.querySelector('[data-testid=node-latency]')?.textContent.match(/([\\d.]+).(m?s)/) ?? [];
            if (number) shown.push([row.dataset.nodeUrl, number * (unit === 's' ? 1000 : 1)]);
        })).observe(document, {subtree: true, childList: true, characterData: true});";
    const UNTIMED: &str = "shown.filter(([url, ms]) => !timed.some(entry =>
        entry.name.startsWith(url + '/api/health') && Math.abs(entry.duration - ms) <= Math.max(20, ms / 20)))";

    let (world, _) = on_call().await;
    let browser = &world.browser;
    browser.before_every_page(WATCH).await;
    browser.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": 4 })).await;
    browser.reload().await;
    browser.wait_for_element("[data-testid=stats][data-state=ready]").await;
    browser.wait_for("a time for each node", "return new Set(shown.map(([url]) => url)).size === 3").await;
    assert_eq!(browser.evaluate(UNTIMED).await, json!([]));
}

/// Regression test: the node was then called down, and one more was said to be spare.
#[tokio::test]
async fn a_page_that_opens_while_a_node_behind_a_proxy_is_unreachable_does_not_call_it_down() {
    let (world, [.., node]) = on_call().await;
    afflict(&world, node, "unreachable").await;
    world.browser.reload().await;
    world.browser.wait_for_element(&row(node, "[data-problems=unreachable]")).await;
    world.browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes][data-may-fail='0']")).await;
}

#[tokio::test]
async fn failing_reports_are_a_stop_only_when_the_reads_of_the_page_fail_too() {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    let browser = &world.browser;
    let failing = "if (turn === 'reports' ? path === '/api/cluster/view' : turn && path !== '/api/health') \
                   return {status: 500, json: {}};";
    answer_with(browser, failing).await;
    world.log_in("admin").await;
    browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes] [data-kind=agree]")).await;

    turn(browser, "reports").await;
    browser.click("[data-testid=nodes-refresh]").await;
    for node in 0..3 {
        browser.wait_for_element(&row(node, "[data-problems=failing-calls]")).await;
    }

    // Five more rounds outlast the hold time of a stop.
    browser.run("asked['GET /api/cluster/view'] = 0").await;
    browser.wait_for("five rounds", "return asked['GET /api/cluster/view'] >= 15").await;
    assert_eq!(browser.count(&format!("{SITUATION}[data-bookings=unknown]")).await, 1);

    turn(browser, "calls").await;
    browser.wait_for_element(&format!("{SITUATION}[data-bookings=no]")).await;
}

/// Regression test: this caused four incidents "Bookings stopped" and nine notifications in a minute.
#[tokio::test]
async fn a_slow_leader_and_a_dead_follower_are_two_incidents_and_two_alerts() {
    every_surface_shows([(0, "slow"), (2, "down")]).await;
}

#[tokio::test]
#[ignore = "takes minutes: cargo xtask test --long"]
async fn every_pair_of_faults_of_two_followers_is_shown_everywhere_as_a_booking_finds_it() {
    let problems = ["cut-off", "unreachable", "failing-calls", "slow", "down"];
    for (place, first) in problems.iter().enumerate() {
        for second in &problems[place + 1..] {
            println!("{first} and {second}");
            every_surface_shows([(1, first), (2, second)]).await;
        }
    }
}

#[tokio::test]
async fn a_time_in_which_no_page_was_open_is_listed_as_not_watched() {
    let (world, [_, follower, _]) = on_call().await;
    let browser = &world.browser;
    afflict(&world, follower, "down").await;
    browser.wait_for("a watched incident", "return !!localStorage['vcube.watched']").await;

    browser.goto(&format!("{}/config.json", world.site.url())).await;
    world.cluster.restart(follower).await.unwrap();
    browser.wait_for("more than a reload", "return Date.now() - localStorage['vcube.watched'] > 10000").await;
    world.open("/admin").await;

    browser.wait_for_element("[data-testid=unwatched]").await;
    browser.wait_for_text("[data-testid=incident][data-end=found-well]", "partly not watched").await;
    browser.wait_for_text("[data-testid=incident]", "at most").await;
}

#[tokio::test]
#[ignore = "takes minutes: cargo xtask test --long"]
async fn a_calm_minute_costs_at_most_sixty_requests_and_off_asks_for_no_report() {
    let (world, _) = on_call().await;
    let browser = &world.browser;
    let count = "window.sent = []; const real = fetch; \
        window.fetch = (request, ...rest) => { sent.push(String(request.url ?? request)); return real(request, ...rest) }";
    browser.wait_for("the other pages have been loaded", "return performance.now() > 12000").await;
    browser.run(count).await;
    tokio::time::sleep(Duration::from_secs(60)).await;
    let sent = browser.evaluate("sent.length").await;
    println!("a calm minute: {sent} requests");
    assert!(sent.as_u64().is_some_and(|sent| (30..=60).contains(&sent)), "{}", browser.evaluate("sent").await);

    browser.click("[data-testid=nodes-auto-refresh]").await;
    browser.run("sent.length = 0").await;
    tokio::time::sleep(Duration::from_secs(25)).await;
    assert_eq!(browser.evaluate("sent.filter(url => url.includes('/cluster/view'))").await, json!([]));
}
