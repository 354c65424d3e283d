//! The live page, and the research page that judges its quick test.

use serde_json::json;

use super::{OUTCOME, PAUSE, charts_have, researching};
use crate::support::answers::turn;
use crate::support::browser::Browser;
use crate::support::display::{CELLS, ESCAPE, attribute, click, shows, yields};

const ARROW_LEFT: &str = "\u{e012}";

#[tokio::test]
async fn the_live_page_shows_what_the_cluster_measures_and_the_research_page_judges_its_quick_test() {
    let world = researching().await;
    let browser = &world.browser;
    world.open("/live").await;

    each_section_has_its_figures(browser).await;
    events_of_the_streams_change_the_figures(browser).await;
    access_is_checked_without_a_token_and_with_one(browser).await;
    a_quick_test_is_started_once(browser).await;

    turn(browser, "refusing").await;
    browser.follow_menu("/research").await;
    a_section_without_data_says_why_and_tries_again(browser).await;
    the_objectives_are_judged(browser).await;
    a_chart_is_read_by_keyboard_and_as_a_table(browser).await;
}

async fn each_section_has_its_figures(browser: &Browser) {
    let streams = ["VCube stream – live, node *", "Raft stream – live, node *", "Reservation stream – live, node *"];
    shows(browser, "[data-testid=stream].badge-ok", &streams).await;
    shows(browser, "[data-testid=latency] .figure", &["Causal delivery, * 3 ms", "Raft consensus, * 15 ms"]).await;

    let tolerance = [
        "Node in use node *",
        "Leader node 1",
        "Raft term 7",
        "Healthy nodes 3/3",
        "Elections 3",
        "Vote requests 12",
        "Replications (AppendEntries) 345",
    ];
    shows(browser, "[data-testid=tolerance] .figure", &tolerance).await;
    shows(browser, "[data-testid=recovery] .figure:nth-child(odd)", &["Changes of node *", "Unanswered requests 0"])
        .await;

    let producers = [
        "Booking requests, repeats included 50",
        "Successful 40",
        "Refused or failed 10",
        "Passed on to another node 6",
        "Average processing time 12.5 ms",
    ];
    shows(browser, "[data-testid=producers] .figure", &producers).await;
    shows(browser, "[data-testid=producers] .chart-empty", &["No messages yet. *"]).await;
    charts_have(browser, "[data-testid=chart-rate]", &["latest 5 per s, average 3 per s, *"]).await;
}

async fn events_of_the_streams_change_the_figures(browser: &Browser) {
    let events = "
        for (const [origin, latencyMs] of [[2, 1], [0, 2], [2, 6]]) emit('vcube', {origin, latencyMs, timestamp: 1700000001000});
        window.term = 8;
        emit('raft', {currentTerm: 8, currentLeader: '1'});
        window.reservations = {successRate: 85.5};
        emit('reservations', {totalReservations: 99});";
    browser.run(events).await;

    shows(browser, "[data-testid=tolerance] .addresses .figure:nth-child(3)", &["Raft term 8"]).await;
    shows(browser, "[data-testid=producers] .figure", &["Successful 85.5%"]).await;
    let latencies = "VCube (causal): latest 3 ms, * (1 sample) · Raft (consensus): latest 20 ms, average 15 ms, *";
    charts_have(browser, "[data-testid=chart-latency]", &[latencies]).await;
    shows(browser, "[data-testid=chart-latency] .chart-legend li", &["VCube (causal)", "Raft (consensus)"]).await;

    charts_have(browser, "[data-testid=chart-origins]", &["average 1.5, from 1 to 2 (2 bars)"]).await;
    click(browser, "[data-testid=chart-origins] [data-testid=chart-table]").await;
    yields(browser, "[data-testid=chart-origins] tbody tr", CELLS, &["node 0 | 1", "node 2 | 2"]).await;
}

async fn access_is_checked_without_a_token_and_with_one(browser: &Browser) {
    click(browser, "[data-testid=check-access]").await;
    let rows = [
        "GET /api/integrated/vehicles | anonymous (no token) | accepted | 200 | * | as expected",
        "GET /api/integrated/vehicles | RESEARCHER | accepted | 200 | * | as expected",
        "GET /api/admin/stats | anonymous (no token) | rejected | 401 | * | as expected",
        "GET /api/admin/stats | RESEARCHER | rejected | 403 | * | as expected",
        // This backend tells its status to everybody.
        "GET /api/performance-test/status | anonymous (no token) | rejected | 200 | * | unexpected",
        "GET /api/performance-test/status | RESEARCHER | accepted | 200 | * | as expected",
    ];
    yields(browser, "[data-testid=access-check]", CELLS, &rows).await;
}

async fn a_quick_test_is_started_once(browser: &Browser) {
    let state = "[data-testid=live-test-status], [data-testid=live-test-result]";
    shows(browser, state, &["No test is running.", "The test was stopped after 2 s. *"]).await;

    click(browser, "[data-testid=live-quick-test]").await;
    shows(browser, state, &["A test is running. 40%", ""]).await;
    click(browser, "[data-testid=live-quick-test][aria-disabled=true]").await;

    let start = "/api/performance-test/quick-test?providers=3&seatsPerProvider=10&nodes=3&users=10";
    let found = browser.run("return [sent, sessionStorage['vcube.performance.seen']]").await;
    assert_eq!(found, json!([[[start, null]], "new"]));
}

async fn a_section_without_data_says_why_and_tries_again(browser: &Browser) {
    let parts = "[data-testid=targets] :is(.section-note, .skeleton, table)";
    shows(browser, parts, &["* Try again"]).await;

    let retry =
        "sessionStorage.turn = 'ended'; document.querySelector('[data-testid=targets] [data-testid=retry]').click()";
    browser.run(retry).await;
    shows(browser, parts, &["Objective Target Measured Result *"]).await;
    shows(browser, "[data-testid=unreadable]", &["1 of 3 entries could not be read: *"]).await;
}

async fn the_objectives_are_judged(browser: &Browser) {
    let rows = [
        "Causal latency / consensus, on average | < 0.5 | 0.25 | distorted by a failure",
        "Interruption: longest pause between two bookings | < 1 s | 1.5 s | missed",
        "Hot producer efficiency | > 85% | 88% | met",
        "Access checks per second | > 1,000 | 150 | load too low to tell",
    ];
    yields(browser, "[data-testid=objective]", CELLS, &rows).await;
    yields(browser, "[data-testid=objective]", &attribute("data-met"), &["", "false", "true", ""]).await;
    shows(browser, "[data-testid=targets] p.muted", &[&format!("* test. {OUTCOME} {PAUSE} *")]).await;

    let summaries = ["latest 50 per s, *", "latest 25%, average 25%, from 10% to 40% (3 samples)", "–"];
    charts_have(browser, "[data-testid=measurements]", &summaries).await;
    shows(browser, ".chart-empty", &["The log has not been compacted yet. *"]).await;
}

async fn a_chart_is_read_by_keyboard_and_as_a_table(browser: &Browser) {
    let part = |css: &str| format!("[data-testid=chart-overhead] {css}");
    shows(browser, &part("h3"), &["Causal metadata overhead (%)"]).await;
    shows(browser, &part(".chart-values span"), &["40", "30", "20", "10", "0"]).await;
    shows(browser, &part(".chart-places span"), &["1", "2", "3"]).await;
    yields(browser, &part(".chart-line"), &attribute("d"), &["M0 180L500 0L1000 90"]).await;

    browser.type_into(&part(".chart-plot"), ARROW_LEFT).await;
    shows(browser, &part(".chart-text"), &["sample 2: 40%"]).await;
    yields(browser, &part(".chart-dot:not([hidden])"), &attribute("style"), &["left: 50%; top: 0%;"]).await;
    browser.press(ESCAPE).await;
    shows(browser, &part(":is(.chart-text, .chart-dot, .chart-cross)"), &["Number of the sample, *"]).await;

    click(browser, &part("[data-testid=chart-table]")).await;
    let table = ["Chart", "Sample | Causal metadata overhead", "sample 3 | 25%", "sample 2 | 40%", "sample 1 | 10%"];
    yields(browser, &part(":is(button, tr, caption, .chart-frame)"), CELLS, &table).await;
}
