//! The pages of researchers, with a backend whose figures are known, the lab and the guide.

use lab::{Experiment, FaultEvent, FaultKind, Routing, Run, Scenario};
use reference_cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::research::{ESCAPE, click, enter, has, shows};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::World;

const ARROW_LEFT: &str = "\u{e012}";

/// Keeps the writes in `sent` and the saved files in `files`, and lets `emit` send the events of the streams.
const PROBES: &str = "{
    const next = window.fetch, streams = {};
    Object.assign(window, {sent: [], files: []});
    window.emit = (kind, data) => streams[kind].enqueue(new TextEncoder().encode(`data: ${JSON.stringify(data)}\\n\\n`));
    URL.createObjectURL = file => { window.file = file; return 'blob:x'; };
    HTMLAnchorElement.prototype.click = function () { files.push([this.download, file]); };
    window.fetch = async (request, ...rest) => {
        const copy = new Request(request.clone?.() ?? request, ...rest), url = new URL(copy.url);
        if (copy.method === 'POST') sent.push([url.pathname + url.search, JSON.parse(await copy.text() || 'null')]);
        if (!url.pathname.endsWith('/events/stream')) return next(request, ...rest);
        const start = stream => {
            streams[url.pathname.split('/')[3]] = stream;
            stream.enqueue(new TextEncoder().encode(': connected\\n\\n'));
        };
        return new Response(new ReadableStream({start}), {headers: {'Content-Type': 'text/event-stream'}});
    };
}";

/// A test runs from its start until it is stopped. Before, the last results are `earlier`.
const BACKEND: &str = "
    const at = second => 1700000000000 + second * 1000;
    const timed = values => values.map((value, second) => ({timestamp: at(second), value}));
    const running = turn === 'running';
    const underWay = {...ended, completed: false, bookings: {...ended.bookings, pending: 4}};
    if (/performance-test.(run|quick-test)$/.test(path)) sessionStorage.turn = 'running';
    if (path.endsWith('/performance-test/stop')) sessionStorage.turn = 'ended';
    if (method === 'POST' && path.includes('/subscriptions/')) window.subscribed = path.endsWith('/start');
    if (method === 'POST' && path.includes('/performance-test/')) return {json: {}};
    if (turn === 'refusing' && path.endsWith('/current-results')) return {status: 400, json: {}};
    const json = {
        '/api/performance-test/status': {running, testId: turn ? ended.testId : earlier.testId, progress: 40},
        '/api/performance-test/current-results': running ? underWay : turn ? ended : earlier,
        '/api/performance-test/subscriptions/metrics': {active: !!window.subscribed},
        '/api/metrics/raft/current': {currentTerm: window.term ?? 7, currentLeader: '1', leaderElectionCount: 3,
            voteRequestCount: 12, appendEntriesCount: 345},
        '/api/metrics/reservations/current': window.reservations ?? {totalReservations: 50, successfulReservations: 40,
            failedReservations: 10, redirectedReservations: 6, successRate: 80, averageProcessingTimeMs: 12.5},
        '/api/metrics/latency/history': [2, 4],
        '/api/metrics/raft/chart-data': timed([10, 20]),
        '/api/metrics/reservations/chart-data': timed([1, 5]),
        '/api/metrics/throughput/history': [30, 'much', 50],
        '/api/metrics/vcube/overhead/history': [10, 40, 25],
        '/api/metrics/vcube/compaction/history': [],
    }[path];
    if (json) return {json};";

const OUTCOME: &str = "90 of 100 bookings were made. Half of those took less than 30 ms, 99% less than 40 ms. \
                       7 were refused, because the seat was taken. The test gave up on 3, for lack of a confirmation in time.";
const PAUSE: &str = "The longest pause was 1.5 s, when node 2 lost the lead.";
const NO_PAUSES: &str = "This server measures neither pauses *";

fn ended() -> Value {
    let spread = |mean: u32, p50: u32, p99: u32, max: u32| json!({ "mean": mean, "p50": p50, "p99": p99, "max": max });
    let second = |(booked, p50, max)| json!({ "booked": booked, "p50Ms": p50, "maxMs": max });
    json!({
        "testId": "new", "completed": true, "node": "0", "duration": 4,
        "configuration": { "reservationRate": 25, "numberOfNodes": 2, "numberOfProviders": 5, "seatsPerProvider": 20,
                           "numberOfUsers": 50, "enableFailures": true },
        "metrics": { "successRate": 90, "hotProducerEfficiency": 88, "securityValidations": 600 },
        "bookings": {
            "requested": 100, "booked": 90, "refused": 7, "failed": 2, "unknown": 1,
            "timeMs": spread(35, 30, 40, 50), "consensusMs": spread(20, 18, 21, 22), "causalMs": spread(5, 4, 11, 12),
            "longestPause": { "from": 1, "to": 2.5 },
            "seconds": ([(30, 8, 19), (10, 9, 50), (20, 7, 15), (25, 6, 14), (5, 5, 13)].map(second)),
            "events": [
                { "kind": "down", "node": "2", "at": 1, "until": 3 },
                { "kind": "leader", "node": "1", "previous": "2", "at": 2.5 },
                { "kind": "stall", "node": "0", "at": 3.2, "until": 4 }
            ]
        }
    })
}

/// The results of a backend that has readings alone.
fn earlier() -> Value {
    json!({ "testId": "earlier", "phase": "stopped", "completed": false, "duration": 2, "successRate": 97.5,
            "securityValidations": 10, "vcubeLatency": [2, 4], "raftConsensusTime": [10, 20], "throughput": [5, 7],
            "configuration": { "enableStress": true } })
}

async fn researching() -> World {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    answer_with(&world.browser, &format!("const ended = {}, earlier = {}; {BACKEND}", ended(), earlier())).await;
    world.browser.before_every_page(PROBES).await;
    world.give_session("researcher").await;
    world
}

/// Waits until the charts in `css` sum their readings up like this.
async fn charts_have(browser: &Browser, css: &str, summaries: &[&str]) {
    has(browser, &format!("{css} .chart-plot"), "aria-valuetext", summaries).await;
}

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
    shows(browser, "[data-testid=compare] tbody tr", &rows).await;
    shows(browser, "[data-testid=compared-run]", &["A *", "B slow · *"]).await;
    charts_have(browser, "[data-testid=compare-consensus]", &["A: latest 20 ms, * · B: latest 10 ms, *"]).await;
}

async fn the_form_begins_as_it_was_left_and_a_preset_fills_it(browser: &Browser) {
    let labels =
        ["Bookings per second", "Duration (minutes)", "Entry nodes", "Users", "Providers", "Seats per provider"];
    shows(browser, ".test-fields label", &labels).await;
    shows(browser, ".test-fields input", &["25", "1.5", "2", "40", "7", "21"]).await;
    has(browser, ".test-switches :checked", "data-testid", &["test-enable-failures"]).await;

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
    has(browser, ":focus", "id", &["test-nodes"]).await;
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
    has(browser, "[data-testid=test-status] progress", "value", &["40"]).await;
    shows(browser, "[data-testid=test-sentence]", &[&format!("So far, {OUTCOME} 4 are under way. {PAUSE}")]).await;

    let configuration = json!({ "numberOfProviders": 4, "seatsPerProvider": 20, "numberOfNodes": 2, "numberOfUsers": 10,
        "testDurationMinutes": 0.5, "reservationRate": 20, "conflictIntensity": 0.5, "enableConflictSimulation": true });
    assert_eq!(last_write(browser).await, json!(["/api/performance-test/run", configuration]));
    let stored =
        browser.run("return [localStorage['vcube.performance.form'], sessionStorage['vcube.performance.seen']]").await;
    assert_eq!(stored, json!(["4\n20\n2\n10\n0.5\n20\n\n\n\n0,5\n\n\n\non", "new"]));

    click(browser, "[data-testid=test-stop]").await;
    has(browser, "[data-testid=run]", "data-test", &["new", "earlier", "slow", "early", "cut", "failed"]).await;
    has(browser, ":focus", "id", &["test-title"]).await;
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
    shows(browser, "[data-testid=test-measures] tr", &times).await;

    let events = [
        "1 s to 3 s: node 2 was down",
        "2.5 s: node 1 took the lead from node 2",
        "3.2 s to the end: node 0, which ran the test, stood still",
        "4 s: the load ended; *",
    ];
    shows(browser, "[data-testid=test] .test-events li", &events).await;
    let marks = ["left: 20%; width: 40%;", "left: 50%; width: 0%;", "left: 64%; width: 16%;"];
    has(browser, "[data-testid=chart-test-throughput] .chart-mark", "style", &marks).await;
    charts_have(browser, "[data-testid=chart-test-throughput]", &["latest 5, average 18, from 5 to 30 (5 samples)"])
        .await;

    click(browser, "[data-testid=chart-test-latency] [data-testid=chart-table]").await;
    let seconds = ["Second | median | slowest", "0–1 s | 8 ms | 19 ms"];
    shows(browser, "[data-testid=chart-test-latency] tr:first-child", &seconds).await;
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
    shows(browser, "[data-testid=chart-origins] tbody tr", &["node 0 | 1", "node 2 | 2"]).await;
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
    shows(browser, "[data-testid=access-check]", &rows).await;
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
    shows(browser, "[data-testid=objective]", &rows).await;
    has(browser, "[data-testid=objective]", "data-met", &["", "false", "true", ""]).await;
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
    has(browser, &part(".chart-line"), "d", &["M0 180L500 0L1000 90"]).await;

    browser.type_into(&part(".chart-plot"), ARROW_LEFT).await;
    shows(browser, &part(".chart-text"), &["sample 2: 40%"]).await;
    has(browser, &part(".chart-dot:not([hidden])"), "style", &["left: 50%; top: 0%;"]).await;
    browser.press(ESCAPE).await;
    shows(browser, &part(":is(.chart-text, .chart-dot, .chart-cross)"), &["Number of the sample, *"]).await;

    click(browser, &part("[data-testid=chart-table]")).await;
    let table = ["Chart", "Sample | Causal metadata overhead", "sample 3 | 25%", "sample 2 | 40%", "sample 1 | 10%"];
    shows(browser, &part(":is(button, tr, caption, .chart-frame)"), &table).await;
}

#[tokio::test]
async fn the_lab_shows_the_experiment_of_its_address_its_controls_change_it_and_the_guide_opens_from_it() {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    let browser = &world.browser;
    let fault_events = [(1_000, 0, FaultKind::Hang), (2_000, 3, FaultKind::Kill)]
        .map(|(at_ms, node, kind)| FaultEvent { at_ms, node, kind })
        .to_vec();
    let experiment =
        Experiment { scenario: Scenario::Free, seed: 7, nodes: 4, clients: 10, routing: Routing::Spread, fault_events };
    world.open(&format!("/lab?{}&at=20000", experiment.query())).await;

    both_sets_of_rules_are_shown_as_they_are_simulated(browser, &experiment).await;
    the_settings_restart_it_without_the_faults_of_removed_nodes(browser).await;
    a_fault_strikes_the_chosen_node_at_the_chosen_time(browser).await;
    another_scenario_keeps_the_seed_and_is_played(browser).await;
    the_links_of_the_guide_lead_to_its_headings(browser).await;
}

async fn address_is(browser: &Browser, query: &str) {
    browser.wait_for(query, &format!("return location.search === {}", js(query))).await;
}

async fn both_sets_of_rules_are_shown_as_they_are_simulated(browser: &Browser, experiment: &Experiment) {
    let mut run = Run::new(experiment);
    run.advance(20_000);
    let frame = run.frame();
    shows(browser, ".lab-clock", &["20 s"]).await;

    for (rules, view) in [("core", frame.core), ("replaced", frame.replaced)] {
        let all = view.figures;
        let values = [all.calls, all.failed, all.longest_wait_ms, all.doubled, all.attempts, all.checks];
        let is_bad = [false, all.failed > 0, all.longest_wait_ms >= 1_500, all.doubled > 0, false, false];
        let figures = format!("[data-rules={rules}]");
        has(browser, &figures, "data-value", &values.map(|value| value.to_string()).each_ref().map(String::as_str))
            .await;
        has(browser, &figures, "data-bad", &is_bad.map(|is_bad| if is_bad { "true" } else { "false" })).await;

        let part = |css: &str| format!(".lab-stage[aria-labelledby=lab-{rules}] {css}");
        let [a, b, c, d] = [0, 1, 2, 3].map(|node| view.used.iter().filter(|used| **used == node).count().to_string());
        shows(browser, &part(".lab-node-words"), &["hung", &b, &c, "killed"]).await;
        let described = format!(
            "node 0: hung, clients: {a} ; node 1: healthy, clients: {b} ; node 2: healthy, clients: {c} ; node 3: killed, clients: {d}"
        );
        has(browser, &part("svg"), "aria-label", &[&described]).await;

        let display =
            |is_shown: &dyn Fn(usize) -> bool| [0, 1, 2, 3].map(|node| if is_shown(node) { "" } else { "none" });
        has(browser, &part(".lab-leader"), "display", &display(&|node| view.leader == Some(node))).await;
        has(browser, &part(".lab-blame"), "display", &display(&|node| view.held_failed[node] > 0)).await;
    }
    shows(browser, ".lab-journal [data-struck=true]", &["2 s Node 3 is killed.", "1 s Node 0 hangs."]).await;
}

async fn the_settings_restart_it_without_the_faults_of_removed_nodes(browser: &Browser) {
    click(browser, "[data-testid=lab-setup]").await;
    shows(browser, ".lab-setup :is(input, select)", &["7", "4", "10", "spread"]).await;

    enter(browser, &[("lab-seed", "8"), ("lab-nodes", "2"), ("lab-clients", "5"), ("lab-policy", "listed")]).await;
    click(browser, "[data-testid=lab-begin]").await;
    shows(browser, "#lab-nodes:focus + .field-problem, .lab-clock", &["* 3 * 16.", "20 s"]).await;

    enter(browser, &[("lab-nodes", "3")]).await;
    click(browser, "[data-testid=lab-begin]").await;
    address_is(browser, "?scenario=free&seed=8&nodes=3&clients=5&policy=listed&faults=1000.hang.0").await;
    shows(browser, ".lab-clock, .lab-journal :is(p, ol)", &["0 s", "Nothing to report so far."]).await;
}

async fn a_fault_strikes_the_chosen_node_at_the_chosen_time(browser: &Browser) {
    let settings = "?scenario=free&seed=8&nodes=3&clients=5&policy=listed";
    click(browser, "[data-testid=lab-forget]").await;
    shows(browser, "[data-testid=lab-forget]", &[]).await;

    enter(browser, &[("lab-time", "3000"), ("lab-fault-node", "2"), ("lab-fault-kind", "slow")]).await;
    shows(browser, ".lab-clock", &["3 s"]).await;
    click(browser, "[data-testid=lab-fault]").await;
    address_is(browser, &format!("{settings}&faults=3000.slow.2&at=3000")).await;

    click(browser, "[data-testid=lab-rewind]").await;
    shows(browser, "[data-testid=lab-time], .lab-clock", &["0", "0 s"]).await;
}

async fn another_scenario_keeps_the_seed_and_is_played(browser: &Browser) {
    enter(browser, &[("lab-scenario", "two-truths")]).await;
    address_is(browser, "?scenario=two-truths&seed=8&nodes=3&clients=100&policy=listed").await;
    shows(browser, ".lab-setup input", &["8", "3", "100"]).await;
    shows(browser, "[data-testid=lab-speed]", &["100"]).await;

    click(browser, "[data-testid=lab-play]").await;
    shows(browser, "[data-testid=lab-play]", &["Pause"]).await;
    browser.wait_for_element("[data-testid=lab]:not([data-time-ms='0'])").await;
    click(browser, "[data-testid=lab-play]").await;
    shows(browser, "[data-testid=lab-play], .lab-run [role=alert]", &["Play"]).await;
}

async fn the_links_of_the_guide_lead_to_its_headings(browser: &Browser) {
    browser.follow_menu("/guide").await;
    browser.wait_for_element(".guide-chapter").await;

    for (links, headings) in [(".guide-contents a", ".guide-chapter h2"), (".guide-topics a", ".guide-chapter h3")] {
        let list = |css: &str, id: &str| {
            format!("return [...document.querySelectorAll('{css}')].map(one => [{id}, one.textContent])")
        };
        assert_eq!(browser.run(&list(links, "one.hash.slice(1)")).await, browser.run(&list(headings, "one.id")).await);
    }
}
