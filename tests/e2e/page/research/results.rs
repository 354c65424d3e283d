//! Tests what `/performance` says about given results.

use serde_json::{Value, json};

use crate::support::answers::answer_with;
use crate::support::browser::{Look, js};
use crate::support::display::{attribute, yields};
use crate::support::world::World;
use reference_cluster::ClusterOptions;

fn leader_killed() -> Value {
    serde_json::from_str(include_str!("../../../fixtures/performance/current-results-bookings.json")).unwrap()
}

/// Opens the page at a cluster whose last test has these `results`, with `runs` in the history.
async fn page_with(results: &Value, runs: &[Value]) -> World {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    answer_with(&world.browser, &format!("if (path.endsWith('/current-results')) return {{json: {results}}};")).await;
    world.log_in("researcher").await;
    let history: Vec<Value> = runs.iter().map(|run| json!({ "at": 1.8e12, "results": run })).collect();
    world
        .browser
        .run(&format!("localStorage['vcube.performance.history'] = {}", js(&json!(history).to_string())))
        .await;
    world.open("/performance").await;
    world.browser.wait_for_element("[data-testid=test][data-state=ready]").await;
    world
}

async fn texts(world: &World, css: &str) -> Vec<String> {
    let all =
        format!("[...document.querySelectorAll({})].map(one => one.innerText.replace(/\\s+/g, ' ').trim())", js(css));
    serde_json::from_value(world.browser.evaluate(&all).await).unwrap()
}

#[tokio::test]
async fn a_result_begins_with_a_sentence_and_a_comparison_with_what_differs() {
    let (mut killed, mut calm) = (leader_killed(), leader_killed());
    (killed["configuration"], calm["configuration"]) = (json!({ "numberOfNodes": 3 }), json!({ "numberOfNodes": 1 }));
    (calm["testId"], calm["bookings"]["events"]) = (json!("calm"), json!([]));
    calm["bookings"]["longestPause"] = json!({ "from": 1, "to": 1.053 });
    let world = page_with(&killed, &[calm, killed.clone()]).await;
    let expected = "80 of 80 bookings were made. Half took less than 18 ms, 99% less than 1.0 s. \
                    The longest pause was 1.1 s, when node 2 lost the lead.";
    assert_eq!(texts(&world, "[data-testid=test-sentence]").await, [expected]);
    world.browser.wait_for_text("[data-testid=run]:first-child", "through 1 entry node").await;
    world.browser.click("[data-testid=run]:first-child [data-testid=compare-a]").await;
    world.browser.click("[data-testid=run]:last-child [data-testid=compare-b]").await;
    world.browser.wait_for_element("[data-testid=compared]").await;
    let differs =
        ["What happened nothing node 1 took the lead from node 2", "Entry nodes 1 3", "Longest pause 53 ms 1.1 s × 20"];
    assert_eq!(texts(&world, "[data-testid=compare] tbody tr").await, differs);
    world.browser.wait_for_text("[data-testid=compared-run]", "80 of 80 bookings were made").await;
    let key = texts(&world, "[data-testid=compare] [data-testid=test-event]").await.concat();
    assert!(key.starts_with("B ") && key.ends_with("s: node 1 took the lead from node 2"), "{key}");

    let charts = [
        "A: latest 20, average 20, from 0 to 40 (4 samples) · B: *",
        "A: latest 18.7 ms, average 353 ms, from 18.7 ms to 1,021 ms (3 samples) · B: *",
    ];
    yields(&world.browser, "[data-testid=compare] .chart-plot", &attribute("aria-valuetext"), &charts).await;
    yields(
        &world.browser,
        "[data-testid=compare] .chart-plot .chart-mark",
        &attribute("class"),
        &["chart-mark chart-moment"; 2],
    )
    .await;
}

#[tokio::test]
async fn a_test_that_was_cut_short_claims_no_rate_whatever_its_backend_says() {
    let mut results = leader_killed();
    (results["phase"], results["completed"]) = (json!("aborted"), json!(false));
    let world = page_with(&results, &[]).await;
    let said = texts(&world, "[data-testid=test-sentence], [data-testid=test-counts]").await.join(" ");
    assert!(
        said.starts_with("The test was cut short after 4") && !said.contains('%') && !said.contains("per second"),
        "{said}"
    );
    world.browser.follow_menu("/research").await;
    world.browser.wait_for_text("[data-testid=targets]", "cut short").await;
    assert_eq!(world.browser.count("[data-testid=objective][data-met]").await, 0);
}

#[tokio::test]
async fn a_comparison_says_first_that_one_of_the_runs_was_cut_short() {
    let (whole, mut cut) = (leader_killed(), leader_killed());
    (cut["testId"], cut["phase"], cut["completed"]) = (json!("cut"), json!("aborted"), json!(false));
    let world = page_with(&whole, &[whole.clone(), cut]).await;
    world.browser.click("[data-testid=run]:first-child [data-testid=compare-a]").await;
    world.browser.click("[data-testid=run]:last-child [data-testid=compare-b]").await;
    world.browser.wait_for_text("[data-testid=compared-setting]:first-child", "cut short").await;
}

#[tokio::test]
async fn a_backend_with_averages_alone_is_not_said_to_have_had_no_pause() {
    let world =
        page_with(&json!({ "completed": true, "duration": 12, "successRate": 97.5, "throughput": 8 }), &[]).await;
    world.browser.wait_for_text("[data-testid=test-sentence]", "This server measures neither pauses").await;
    world.browser.wait_for_text("[data-testid=test]", "does not say what it is taken over").await;
}

#[tokio::test]
async fn a_researcher_is_told_of_an_outage_that_an_older_backend_does_not_report() {
    let world = World::with(ClusterOptions { older: true, ..ClusterOptions::default() }, Look::default()).await;
    let browser = &world.browser;
    world.give_session("researcher").await;
    world.open_and_settle("/performance").await;
    browser.wait_for_element("#test-minutes").await;
    browser.run("document.getElementById('test-minutes').value = ''").await;
    browser.type_into("#test-minutes", "0.1").await;
    browser.click("[data-testid=test-start]").await;
    browser.wait_for_element("[data-testid=test-status][data-running=true]").await;
    world.cluster.kill(world.cluster.wait_for_leader().await.unwrap()).unwrap();
    browser.wait_for_element("[data-testid=test-disturbed]:not([hidden])").await;
}
