//! The page of performance tests.

use serde_json::{Value, json};

use super::{NO_PAUSES, OUTCOME, PAUSE, charts_have, earlier, researching};
use crate::support::browser::{Browser, js};
use crate::support::display::{CELLS, attribute, click, enter, shows, yields};

async fn last_write(browser: &Browser) -> Value {
    browser.run("return sent.at(-1) ?? null").await
}

#[tokio::test]
async fn a_performance_test_is_configured_watched_stopped_kept_compared_and_exported() {
    let world = researching().await;
    let browser = &world.browser;
    let slow = json!({ "testId": "slow", "completed": true, "duration": 3, "successRate": 50, "securityValidations": 14,
                        "vcubeLatency": [2, 4], "raftConsensusTime": [5, 10], "throughput": [5, 7],
                        "configuration": { "reservationRate": 1 } });
    let history = json!([
        { "at": 1.7e12, "results": earlier(), "disturbed": true },
        { "at": 1.7e12, "results": slow, "name": "slow" },
        { "at": 1.7e12, "results": { "testId": "early", "completed": false, "duration": 1, "successRate": 50 } },
        { "at": 1.7e12, "results": { "testId": "cut", "phase": "aborted", "duration": 5 } },
        { "at": 1.7e12, "results": { "testId": "failed", "phase": "failed" } },
    ]);
    let stored = json!({
        "vcube.performance.history": history.to_string(),
        "vcube.performance.form": "7\n21\n2\n40\n1.5\n25\n\n\n\n\n\non\n\n",
    });
    browser.run(&format!("Object.assign(localStorage, JSON.parse({}))", js(&stored.to_string()))).await;
    world.open("/performance").await;

    readings_are_shown_as_readings(browser).await;
    the_history_says_how_each_run_ended(browser).await;
    two_runs_are_compared(browser).await;
    the_form_begins_as_it_was_left_and_a_preset_fills_it(browser).await;
    a_wrong_number_is_pointed_out_and_nothing_is_sent(browser).await;
    subscriptions_are_started_and_stopped(browser).await;
    a_test_is_started_with_the_form_and_stopped(browser).await;
    the_result_has_its_counts_times_and_events(browser).await;
    the_run_is_named_and_exported(browser).await;
    the_history_is_cleared_after_a_question(browser).await;
}

async fn readings_are_shown_as_readings(browser: &Browser) {
    let said = [
        &format!("The test was stopped after 2 s. By the server’s count, 97.5% of the bookings were made. {NO_PAUSES}"),
        "This browser saw a node down during this test.",
        "maximum load · 2 s",
        "Over the server’s readings, *",
    ];
    shows(browser, "[data-testid=test] :is(.test-sentence, .test-silent, .field-note, [data-testid=unsure])", &said)
        .await;
    shows(browser, "[data-testid=test-status] > *", &["No test is running. Node * is the leader."]).await;

    let counts = ["Duration 2 s", "Successful reservations 97.5%", "Failures 2.5%", "Security checks 10"];
    shows(browser, "[data-testid=test-counts] .figure", &counts).await;
    let charts = [
        "Causal latency (VCube): latest 4 ms, * · Raft consensus: latest 20 ms, *",
        "latest 7, average 6, from 5 to 7 (2 samples)",
    ];
    charts_have(browser, "[data-testid=test]", &charts).await;
}

async fn the_history_says_how_each_run_ended(browser: &Browser) {
    let runs = [
        "The test was stopped after 2 s. * Node down * · maximum load · 2 s",
        "By the server’s count, 50% of the bookings were made. * · 1 booking per second · 3 s",
        "The test ended early, after 1 s. Its figures say nothing about what ended it. This server *",
        "The test was cut short after 5 s: * · 5 s",
        "The test could not be run. *",
    ];
    shows(browser, "[data-testid=run] th", &runs).await;
    shows(browser, "[data-testid=run-name]", &["", "slow", "", "", ""]).await;
    shows(browser, ".run-tools button", &["Export as CSV", "Export as JSON", "Clear history"]).await;
}

async fn two_runs_are_compared(browser: &Browser) {
    click(browser, "[data-test=earlier] [data-testid=compare-a]").await;
    click(browser, "[data-test=slow] [data-testid=compare-b]").await;

    let rows = [
        "End | early | completed",
        "What happened | node down | nothing",
        "Bookings per second | – | 1",
        "Maximum load | yes | –",
        "Duration | 2 s | 3 s | +50%",
        "Successful reservations | 97.5% | 50% | -47.5 points",
        "Failures | 2.5% | 50% | +47.5 points",
        "Security checks | 10 | 14 | +4",
        "Raft consensus, average of the readings | 15 ms | 7.5 ms | -50%",
        "Raft consensus, p95 of the readings | 20 ms | 10 ms | -50%",
        "Raft consensus, p99 of the readings | 20 ms | 10 ms | -50%",
    ];
    yields(browser, "[data-testid=compare] tbody tr", CELLS, &rows).await;
    shows(browser, "[data-testid=compared-run]", &["A *", "B slow · *"]).await;
    charts_have(browser, "[data-testid=compare-consensus]", &["A: latest 20 ms, * · B: latest 10 ms, *"]).await;
}

async fn the_form_begins_as_it_was_left_and_a_preset_fills_it(browser: &Browser) {
    let labels =
        ["Bookings per second", "Duration (minutes)", "Entry nodes", "Users", "Providers", "Seats per provider"];
    shows(browser, ".test-fields label", &labels).await;
    shows(browser, ".test-fields input", &["25", "1.5", "2", "40", "7", "21"]).await;
    yields(browser, ".test-switches :checked", &attribute("data-testid"), &["test-enable-failures"]).await;

    click(browser, "[data-testid=test-stress]").await;
    shows(browser, ".test-fields input", &["200", "1", "3", "50", "3", "20", "1", "", "2", "0.3"]).await;
    assert_eq!(browser.count(".test-switches :checked").await, 4);

    click(browser, "[data-testid=test-quick]").await;
    shows(browser, ".test-fields input", &["20", "0.5", "3", "10", "3", "20"]).await;
}

async fn a_wrong_number_is_pointed_out_and_nothing_is_sent(browser: &Browser) {
    enter(browser, &[("test-providers", "0"), ("test-nodes", "4"), ("test-conflicts", "2")]).await;
    click(browser, "[data-testid=test-start]").await;

    let problems = ["A whole number from 1 to 3.", "A whole number from 1 to 50.", "A number from 0 to 1."];
    shows(browser, ".field-problem", &problems).await;
    yields(browser, ":focus", &attribute("id"), &["test-nodes"]).await;
    assert_eq!(last_write(browser).await, Value::Null);

    enter(browser, &[("test-providers", "4"), ("test-nodes", "2"), ("test-conflicts", "0,5")]).await;
    shows(browser, ".field-problem", &[]).await;
}

async fn subscriptions_are_started_and_stopped(browser: &Browser) {
    let state = ".test-options summary, .test-subscriptions > *";
    click(browser, "[data-testid=subscriptions-switch]").await;
    let running = ["Options · Subscriptions are running.", "Subscriptions are running.", "Stop subscriptions"];
    shows(browser, state, &running).await;
    assert_eq!(last_write(browser).await[1]["numberOfProviders"], 4);

    click(browser, "[data-testid=subscriptions-switch]").await;
    shows(browser, state, &["Options", "No subscriptions are running.", "Start subscriptions"]).await;
}

async fn a_test_is_started_with_the_form_and_stopped(browser: &Browser) {
    click(browser, "[data-testid=test-enable-conflicts]").await;
    click(browser, "[data-testid=test-start]").await;
    let status = ["A test is running. It runs on node 0: any other node may be stopped. *", "", "40%", "Stop test"];
    shows(browser, "[data-testid=test-status] > *", &status).await;
    yields(browser, "[data-testid=test-status] progress", &attribute("value"), &["40"]).await;
    shows(browser, "[data-testid=test-sentence]", &[&format!("So far, {OUTCOME} 4 are under way. {PAUSE}")]).await;

    let configuration = json!({ "numberOfProviders": 4, "seatsPerProvider": 20, "numberOfNodes": 2, "numberOfUsers": 10,
        "testDurationMinutes": 0.5, "reservationRate": 20, "conflictIntensity": 0.5, "enableConflictSimulation": true });
    assert_eq!(last_write(browser).await, json!(["/api/performance-test/run", configuration]));
    let stored =
        browser.run("return [localStorage['vcube.performance.form'], sessionStorage['vcube.performance.seen']]").await;
    assert_eq!(stored, json!(["4\n20\n2\n10\n0.5\n20\n\n\n\n0,5\n\n\n\non", "new"]));

    click(browser, "[data-testid=test-stop]").await;
    yields(
        browser,
        "[data-testid=run]",
        &attribute("data-test"),
        &["new", "earlier", "slow", "early", "cut", "failed"],
    )
    .await;
    yields(browser, ":focus", &attribute("id"), &["test-title"]).await;
    browser.wait_for_text("body", "The test has finished.").await;
}

async fn the_result_has_its_counts_times_and_events(browser: &Browser) {
    let said = [
        &format!("{OUTCOME} {PAUSE}"),
        "25 bookings per second · 4 s · through 2 entry nodes · 5 providers × 20 seats, 50 users · options: lose responses",
        "Over the bookings that were made, *",
    ];
    shows(browser, "[data-testid=test] :is(.test-sentence, .test-silent, .field-note)", &said).await;

    let counts = [
        "Requested 100",
        "Made 90",
        "Refused (seat taken) 7",
        "Failed 2",
        "Outcome unknown 1",
        "Bookings made per second 22.5",
        "Hot producer efficiency 88%",
    ];
    shows(browser, "[data-testid=test-counts] .figure", &counts).await;
    let times = [
        "Metric | median | 99% | slowest",
        "Time of a booking | 30 ms | 40 ms | 50 ms",
        "Raft consensus | 18 ms | 21 ms | 22 ms",
        "Causal latency (VCube) | 4.0 ms | 11 ms | 12 ms",
    ];
    yields(browser, "[data-testid=test-measures] tr", CELLS, &times).await;

    let events = [
        "1 s to 3 s: node 2 was down",
        "2.5 s: node 1 took the lead from node 2",
        "3.2 s to the end: node 0, which ran the test, stood still",
        "4 s: the load ended; *",
    ];
    shows(browser, "[data-testid=test] .test-events li", &events).await;
    let marks = ["left: 20%; width: 40%;", "left: 50%; width: 0%;", "left: 64%; width: 16%;"];
    yields(browser, "[data-testid=chart-test-throughput] .chart-mark", &attribute("style"), &marks).await;
    charts_have(browser, "[data-testid=chart-test-throughput]", &["latest 5, average 18, from 5 to 30 (5 samples)"])
        .await;

    click(browser, "[data-testid=chart-test-latency] [data-testid=chart-table]").await;
    let seconds = ["Second | median | slowest", "0–1 s | 8 ms | 19 ms"];
    yields(browser, "[data-testid=chart-test-latency] tr:first-child", CELLS, &seconds).await;
}

async fn the_run_is_named_and_exported(browser: &Browser) {
    let happened =
        "Node 2 was down (2 s) · node 1 took the lead from node 2 · node 0, which ran the test, stood still (0.8 s)";
    shows(browser, "[data-test=new] [data-testid=disturbed]", &[happened]).await;

    enter(browser, &[("run-name", " rehearsal ")]).await;
    shows(browser, "[data-testid=run-name]", &["rehearsal", "", "slow", "", "", ""]).await;
    let stored = "return JSON.parse(localStorage['vcube.performance.history']).map(run => run.name)";
    assert_eq!(browser.run(stored).await, json!(["rehearsal", "", "slow", "", "", ""]));

    let export = "document.querySelectorAll('[data-testid^=export-]:not([hidden])').forEach(button => button.click());
        const beginning = async file => new TextDecoder('utf-8', {ignoreBOM: true}).decode(await file.arrayBuffer()).slice(0, 12);
        return await Promise.all(files.map(async ([name, file]) => [name.replace(/-\\d[\\dT-]+/, ''), file.type, await beginning(file)]))";
    let files = json!([
        ["vcube-performance.csv", "text/csv;charset=utf-8", "\u{feff}\"testId\",\"s"],
        ["vcube-performance-seconds.csv", "text/csv;charset=utf-8", "\u{feff}\"testId\",\"n"],
        ["vcube-performance.json", "application/json", "[\n  {\n    \"n"],
    ]);
    assert_eq!(browser.run_async(export).await, files);
}

async fn the_history_is_cleared_after_a_question(browser: &Browser) {
    click(browser, "[data-testid=clear-history]").await;
    click(browser, "dialog[open] [data-testid=confirm-cancel]").await;
    shows(browser, "dialog[open]", &[]).await;
    assert_eq!(browser.count("[data-testid=run]").await, 6);

    click(browser, "[data-testid=clear-history]").await;
    click(browser, "dialog[open] [data-testid=confirm-accept]").await;
    let left = "dialog[open], [data-testid=runs] :is(p, tr, button), [data-testid=compare] p";
    shows(browser, left, &["No saved tests. *", "Select a test A and a test B in the history."]).await;
    assert_eq!(browser.run("return localStorage.getItem('vcube.performance.history')").await, Value::Null);
}
