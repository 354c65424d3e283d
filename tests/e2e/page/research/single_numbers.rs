//! Tests the performance page with a backend that returns single numbers and an incomplete status.

use serde_json::{Value, json};

use crate::support::answers::{answer_with, turn, wait_until_asked};
use crate::support::world::World;

const RESULTS: &str = "/api/performance-test/current-results";

/// `turn` is the status as JSON. The numbers change with every request.
const SINGLE_NUMBERS: &str = "
    if (path.endsWith('/performance-test/stop')) return {json: {stopped: true}};
    if (path.endsWith('/performance-test/status')) return {json: JSON.parse(turn || '{}')};
    if (path.endsWith('/performance-test/current-results')) {
        const read = window.read = (window.read ?? 0) + 1;
        return {json: {vcubeLatency: read, raftConsensusTime: 10 + read, throughput: 100, successRate: 1}};
    }";

fn readings(at_least: u32) -> String {
    format!("return document.querySelectorAll('[data-testid=chart-test-latency] tbody tr').length >= {at_least}")
}

#[tokio::test]
async fn single_numbers_of_a_running_test_become_a_series_and_only_a_run_that_was_seen_is_kept() {
    follow_a_run(json!({ "isRunning": true }), json!({ "isRunning": false })).await;
}

#[tokio::test]
#[ignore = "long: the same with another form of the status"]
async fn a_run_is_followed_by_the_word_of_its_status() {
    follow_a_run(json!({ "status": "RUNNING" }), json!({ "status": "COMPLETED" })).await;
}

#[tokio::test]
#[ignore = "long: the same with another form of the status"]
async fn a_run_is_followed_by_its_progress() {
    follow_a_run(json!({ "testId": 7, "progress": 40 }), json!({ "testId": 7, "progress": 100 })).await;
}

/// Watches a test whose status is `running` and then `ended`.
async fn follow_a_run(running: Value, ended: Value) {
    let world = World::start().await;
    let browser = &world.browser;
    answer_with(browser, SINGLE_NUMBERS).await;
    world.give_session("researcher").await;
    world.open("/performance").await;
    wait_until_asked(browser, &format!("GET {RESULTS}"), 2).await;
    browser.wait_for_element("[data-testid=test-status][data-running=false] [data-testid=test-stop][hidden]").await;
    assert_eq!(browser.count("[data-testid=run]").await, 0, "no run was observed: {running}");
    browser.wait_for_text("[data-testid=unsure]:not([hidden])", "fractions").await;

    turn(browser, &running.to_string()).await;
    browser
        .wait_for_element("[data-testid=test-status][data-running=true] [data-testid=test-stop]:not([hidden])")
        .await;
    browser.click("[data-testid=chart-test-latency] [data-testid=chart-table]").await;
    browser.wait_for("a series", &readings(3)).await;
    browser.click("[data-testid=test-stop]").await;
    wait_until_asked(browser, "POST /api/performance-test/stop", 0).await;
    browser.wait_for("the stop was sent", "return asked['POST /api/performance-test/stop'] === 1").await;

    turn(browser, &ended.to_string()).await;
    browser.wait_for_element("[data-testid=test-status][data-running=false]").await;
    browser.wait_for_element("[data-testid=run] [data-testid=unsure-figure]").await;
    let kept = browser.run("return JSON.parse(localStorage.getItem('vcube.performance.history'))").await;
    assert!(kept[0]["results"]["vcubeLatency"].is_number(), "the server's own result remains: {kept}");
    let latencies = kept[0]["results"]["observedSeries"]["vcubeLatency"].as_array().map(Vec::len).unwrap_or_default();
    assert!(latencies >= 3, "{running}: {kept}");
    wait_until_asked(browser, "GET /api/performance-test/status", 2).await;
    assert_eq!(browser.count("[data-testid=run]").await, 1, "{running}");
}

#[tokio::test]
async fn a_test_that_ends_while_the_person_is_elsewhere_is_kept_when_they_come_back() {
    let world = World::start().await;
    let browser = &world.browser;
    answer_with(browser, SINGLE_NUMBERS).await;
    world.log_in("researcher").await;
    turn(browser, r#"{"isRunning":true}"#).await;
    world.open("/performance").await;
    browser.wait_for_element("[data-testid=test-status][data-running=true]").await;
    world.open("/research").await;
    browser.wait_for_element("main[data-page=research]").await;
    turn(browser, r#"{"isRunning":false}"#).await;
    world.open("/performance").await;
    browser.wait_for_element("[data-testid=run]").await;
}

#[tokio::test]
async fn a_phone_displays_results_without_empty_tiles_and_a_comparison_without_scrolling_sideways() {
    let world = World::start().await;
    let browser = &world.browser;
    answer_with(browser, SINGLE_NUMBERS).await;
    browser.resize(360, 740).await;
    world.give_session("researcher").await;
    world.open("/performance").await;
    for runs in 1..=2 {
        turn(browser, r#"{"isRunning":true}"#).await;
        browser.wait_for_element("[data-testid=test-status][data-running=true]").await;
        turn(browser, r#"{"isRunning":false}"#).await;
        browser.wait_for_element(&format!("[data-testid=run]:nth-child({runs})")).await;
    }
    browser.click("[data-testid=run]:first-child [data-testid=compare-a]").await;
    browser.click("[data-testid=run]:last-child [data-testid=compare-b]").await;
    browser.wait_for_text("[data-testid=compared]", "des relevés").await;
    let seen = "const empty = [...document.querySelectorAll('.figure dd')].filter(value => value.textContent === '–');
                const fits = frame => frame.scrollWidth <= frame.clientWidth;
                return {hidden: empty.length === 0, fits: [...document.querySelectorAll('html, .table-frame')].every(fits)}";
    assert_eq!(browser.run(seen).await, json!({ "hidden": true, "fits": true }));
}
