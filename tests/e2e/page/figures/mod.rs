//! Measurements of the page for `cargo xtask bench --only page`, made with the release build in Chromium and with
//! real nodes. They are printed next to those of the frontend that this one replaces. Only their existence is
//! asserted, because the speed of a page depends on the machine.
//!
//! The existing frontend was measured in Chromium on two cores, through the loopback interface.

mod clients;
mod operator;
mod presence;
mod soak;
mod traffic;
mod waits;

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::many::NodeBehaviour;
use reference_cluster::harness::proxy::Fault;
use serde_json::{Value, json};

use crate::failover::scale::{Crowd, crowd};
use crate::lists::long_lists::{seat_lists, with_full_buses};
use crate::support::browser::{Browser, Look};
use crate::support::world::World;

/// The number of polls per hour at the monitor's default interval of ten seconds.
const POLLS_AN_HOUR: u32 = 360;

/// The number of polls before a measurement, which excludes one-time costs.
const WARM_UP: u32 = 5;

/// Starts a round of health checks with the monitor's button, and waits until the results are displayed.
const POLL: &str = "
    const frame = () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
    const poll = async () => {
        document.querySelector('[data-testid=nodes-refresh]').click();
        await apiService.performHealthCheck();
        await frame();
    };";

/// Prints one measurement in one line.
fn print(what: &str, measured: f64, unit: &str, existing: Option<f64>) {
    let beside = match existing {
        Some(existing) => format!("{existing:>9.1} {unit:<8} {:>7.3}", measured / existing),
        None => format!("{:>9} {unit:<8} {:>7}", "–", "–"),
    };
    println!("figure  {what:<58} {measured:>9.1} {unit:<8} {beside}");
}

/// Prints a figure of the failover beside its goal, measured with real nodes and a real browser. The existing
/// frontend waits 5,029 ms for a hanging node, and never moves a stream.
pub fn print_figure(what: &str, measured_ms: f64, goal_ms: f64) {
    let met = if measured_ms <= goal_ms { "met" } else { "MISSED" };
    println!("{what:<74} {measured_ms:>7.0} ms   goal {goal_ms:>6.0} ms   {met}");
}

/// Returns a counter of Chromium's DevTools protocol (`Performance.getMetrics`).
async fn metric(browser: &Browser, name: &str) -> f64 {
    let metrics = browser.devtools("Performance.getMetrics", json!({})).await;
    let all = metrics["metrics"].as_array().cloned().unwrap_or_default();
    all.iter().find(|one| one["name"] == name).and_then(|one| one["value"].as_f64()).expect("a metric of Chromium")
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("a number, not {value}"))
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// Returns the script time on the page's main thread in milliseconds, and the number of DOM mutations, per poll of
/// the monitor.
async fn poll_costs(browser: &Browser, polls: u32) -> (f64, f64) {
    let watch = "window.mutations = 0; new MutationObserver(list => { window.mutations += list.length; })\
                 .observe(document.querySelector('[data-testid=nodes-monitor]'), {subtree: true, childList: true, attributes: true, characterData: true})";
    run_polls(browser, POLL, WARM_UP).await;
    browser.run(watch).await;
    let script = script_time(browser, POLL, polls).await;
    let mutations = number(&browser.run("return window.mutations").await);
    (script, mutations / f64::from(polls))
}

/// Returns the script time on the page's main thread in milliseconds per call of `poll`, a function that `script`
/// defines.
async fn script_time(browser: &Browser, script: &str, polls: u32) -> f64 {
    browser.devtools("Performance.enable", json!({"timeDomain": "threadTicks"})).await;
    let before = metric(browser, "ScriptDuration").await;
    run_polls(browser, script, polls).await;
    (metric(browser, "ScriptDuration").await - before) * 1_000.0 / f64::from(polls)
}

/// Calls the function `poll` that `script` defines this many times.
async fn run_polls(browser: &Browser, script: &str, polls: u32) {
    browser.run_async(&format!("{script} for (let n = 0; n < {polls}; n++) await poll();")).await;
}

/// Returns the script time in milliseconds of the requests alone: the same checks made by a page that does nothing
/// else. Navigates away from the application.
async fn request_costs(crowd: &Crowd, rounds: u32) -> f64 {
    let browser = &crowd.browser;
    browser.goto(&format!("{}/config.json", crowd.site.url())).await;
    browser.devtools("Performance.enable", json!({"timeDomain": "threadTicks"})).await;
    // The script runs in a timer like the application, because time spent in a driver's own script is not counted.
    let round = format!(
        "const urls = {};
         const check = async url => {{
             const {{signal}} = new AbortController();
             const answer = await fetch(`${{url}}/api/health`, {{signal, credentials: 'omit', cache: 'no-store'}});
             return await answer.text();
         }};
         const round = () => new Promise(done => setTimeout(() => Promise.all(urls.map(check)).then(done)));",
        json!(crowd.urls)
    );
    browser.run_async(&format!("{round} for (let n = 0; n < 5; n++) await round();")).await;
    let before = metric(browser, "ScriptDuration").await;
    browser.run_async(&format!("{round} for (let n = 0; n < {rounds}; n++) await round();")).await;
    (metric(browser, "ScriptDuration").await - before) * 1_000.0 / f64::from(rounds)
}

#[tokio::test]
async fn what_a_poll_of_three_nodes_and_of_a_hundred_changes() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let (_, mutations) = poll_costs(&world.browser, 30).await;
    print("3 nodes: DOM mutations of a poll", mutations, "", Some(9.0));
    let crowd = crowd(100).await;
    crowd.wait_until_all_healthy().await;
    let (script, mutations) = poll_costs(&crowd.browser, 10).await;
    print("100 nodes: DOM mutations of a poll", mutations, "", Some(203.0));
    print("100 nodes: script of a poll", script, "ms", None);
    let longest = "return Math.max(0, ...window.longTasks.filter(task => task.at > window.begin).map(task => task.ms))";
    crowd.browser.run("window.begin = performance.now()").await;
    crowd.browser.run_async(&format!("{POLL} for (let n = 0; n < 5; n++) await poll();")).await;
    print(
        "100 nodes: longest task of a poll (0: none over 50 ms)",
        number(&crowd.browser.run(longest).await),
        "ms",
        None,
    );
    print("100 nodes: of that, the browser's own fetch", request_costs(&crowd, 10).await, "ms", None);
}

#[tokio::test]
async fn a_switch_by_hand_while_one_node_hangs() {
    let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.cluster.fault(2, Fault::Hang).await.unwrap();
    // A round is in progress that the hanging node does not answer.
    let switch = |index: usize| {
        format!(
            "document.querySelector('[data-testid=nodes-refresh]').click();
             const row = () => document.querySelector(\"[data-testid=node][data-node-index='{index}']\");
             const began = performance.now();
             row().querySelector('[data-testid=node-switch]').click();
             while (row().dataset.current !== 'true') await new Promise(requestAnimationFrame);
             return performance.now() - began"
        )
    };
    let mut took = Vec::new();
    for turn in 0..10 {
        took.push(number(&world.browser.run_async(&switch(1 - turn % 2)).await));
    }
    print(
        "a switch is on the screen, slowest of ten (goal: 100 ms)",
        took.iter().copied().fold(0.0, f64::max),
        "ms",
        None,
    );
    print("a switch is on the screen, median", median(took), "ms", Some(3_011.0));
}

#[tokio::test]
async fn the_heap_of_the_administration() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.open_and_settle("/admin").await;
    // The heap may still contain garbage from earlier pages in the same process.
    world.browser.devtools("HeapProfiler.collectGarbage", json!({})).await;
    let heap = world.browser.devtools("Runtime.getHeapUsage", json!({})).await;
    print("JavaScript heap in use on the administration", number(&heap["usedSize"]) / 1_048_576.0, "MiB", Some(3.1));
}

#[tokio::test]
async fn the_live_page_leaves_the_main_thread_alone() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.open_and_settle("/live").await;
    world.browser.wait_for_element("[data-testid=latency][data-state=ready]").await;
    world.browser.devtools("Performance.enable", json!({"timeDomain": "threadTicks"})).await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    let (busy, at) = (metric(&world.browser, "TaskDuration").await, metric(&world.browser, "Timestamp").await);
    tokio::time::sleep(Duration::from_secs(20)).await;
    let (busy_then, then) = (metric(&world.browser, "TaskDuration").await, metric(&world.browser, "Timestamp").await);
    print("live page: main thread busy (goal: a tenth)", (busy_then - busy) / (then - at) * 100.0, "%", Some(42.0));
}

#[tokio::test]
async fn an_hour_of_polls() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let browser = &world.browser;
    browser.run_async(&format!("{POLL} for (let n = 0; n < 60; n++) await poll();")).await;
    let listen = "window.announced = 0; for (const region of document.querySelectorAll('[role=status], [role=alert]')) \
                  new MutationObserver(list => { window.announced += list.length; }).observe(region, {subtree: true, childList: true, characterData: true})";
    browser.run(listen).await;
    let before = browser.heap_in_use().await;
    for _ in 0..6 {
        browser.run_async(&format!("{POLL} for (let n = 0; n < {}; n++) await poll();", POLLS_AN_HOUR / 6)).await;
    }
    let grown = (browser.heap_in_use().await - before) / 1_048_576.0;
    print("heap grown by an hour of polls (goal: under 1 MiB)", grown, "MiB", None);
    print(
        "announcements in an hour of calm (goal: none)",
        number(&browser.run("return window.announced").await),
        "",
        None,
    );
}

#[tokio::test]
async fn a_thousand_nodes() {
    const COUNT: usize = 1_000;
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    let browser = &crowd.browser;
    let longest = "return Math.max(0, ...window.longTasks.filter(task => task.at > window.begin).map(task => task.ms))";
    let at_start =
        number(&browser.run("window.begin = 0; return Math.max(0, ...window.longTasks.map(task => task.ms))").await);
    print("1,000 nodes: longest task of the load", at_start, "ms", None);
    let failed = "return (await apiService.journal()).filter(entry => entry.kind === 'node-changed' && entry.to === 'failed').length";
    let before = number(&browser.run_async(failed).await);
    let took = crowd.round().await;
    print("1,000 nodes: a round over healthy ones (goal: 10 s)", took, "ms", None);
    print(
        "1,000 nodes: longest task of that round (goal: 50 ms)",
        number(&browser.run(longest).await),
        "ms",
        Some(904.0),
    );
    let wrong = number(&browser.run_async(failed).await) - before;
    print("1,000 nodes: healthy ones thought failed (goal: none)", wrong, "", Some(114.0));
    let typing = "
        const field = document.querySelector('[data-testid=nodes-search]');
        const times = [];
        for (const text of ['9', '99', '999', '99', '9', '']) {
            const began = performance.now();
            field.value = text;
            field.dispatchEvent(new Event('input', {bubbles: true}));
            await new Promise(done => requestAnimationFrame(() => setTimeout(done)));
            times.push(performance.now() - began);
        }
        return Math.max(...times)";
    print(
        "1,000 nodes: typing filters, slowest key (goal: 50 ms)",
        number(&browser.run_async(typing).await),
        "ms",
        None,
    );
    (0..COUNT - 1).for_each(|index| crowd.nodes.behave(index, NodeBehaviour::Hanging));
    let took = crowd.round().await;
    print("1,000 nodes: a round over hanging ones (goal: 15 s)", took, "ms", None);
    print("1,000 nodes: longest task of that round (goal: 50 ms)", number(&browser.run(longest).await), "ms", None);
}

#[tokio::test]
async fn ten_thousand_reservations() {
    const WATCH: &str = "window.longest = 0; new PerformanceObserver(list => {
        for (const task of list.getEntries()) longest = Math.max(longest, task.duration);
    }).observe({type: 'longtask'})";
    for (account, path, complete) in [
        ("user", "/user", "[data-testid=trip]:nth-child(3)"),
        ("user", "/trips", "[data-testid=trip]:nth-child(10)"),
        ("provider", "/provider", "main:has([data-testid=vehicle]:nth-child(20)) [data-testid=reservation]"),
        ("admin", "/bookings?status=COMMITTED", "[data-testid=reservation]:nth-child(20)"),
    ] {
        let world = with_full_buses(account).await;
        world.browser.before_every_page(WATCH).await;
        let mut longest = Vec::new();
        for _ in 0..5 {
            world.open(path).await;
            world.browser.wait_for_element(complete).await;
            let at_rest = "await new Promise(done => requestIdleCallback(done)); return longest";
            longest.push(number(&world.browser.run_async(at_rest).await));
        }
        world
            .browser
            .run("setTimeout(() => { const end = performance.now() + 80; while (performance.now() < end); })")
            .await;
        world.browser.wait_for("proof that this browser reports long tasks", "return longest >= 79").await;
        print(&format!("{path}: longest task (0: none over 50 ms)"), median(longest), "ms", None);
        print(&format!("{path}: lists of seats requested"), seat_lists(&world).await as f64, "", None);
    }
}

#[tokio::test]
async fn the_first_read_of_a_page_whose_node_hangs() {
    let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    // Reads as soon as the application has started, before any health check is answered.
    let read = "window.took = new Promise(done => Object.defineProperty(window, 'apiService', {set: api => setTimeout(async () => {
        const began = performance.now();
        await api.fetchWithFailover('/api/integrated/vehicles');
        done(performance.now() - began);
    })}))";
    world.browser.before_every_page(read).await;
    world.cluster.fault(0, Fault::Hang).await.unwrap();
    let mut took = Vec::new();
    for _ in 0..9 {
        world.open("/login").await;
        took.push(number(&world.browser.run_async("return await took").await));
    }
    print("first read while its node hangs, slowest of nine", took.iter().copied().fold(0.0, f64::max), "ms", None);
    print("first read while its node hangs, median (goal: 150 ms)", median(took), "ms", None);
}
