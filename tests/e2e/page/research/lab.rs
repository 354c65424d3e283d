//! Tests the lab: an experiment can be played, disturbed and stepped through, and produces the same journal in the
//! browser as natively.

use lab::Scenario;
use serde_json::{Value, json};

use crate::interface::accessibility::tab_to;
use crate::support::browser::Browser;
use crate::support::world::World;

#[path = "../../../../crates/lab/tests/expected.rs"]
mod expected;

const ENTER: &str = "\u{e007}";

/// Waits until the experiment has reached the time in the address. Returns this time and the hash of its journals.
async fn moment(browser: &Browser) -> (Value, Value) {
    let settled = "const lab = document.querySelector('[data-testid=lab]'); \
        const at = new URLSearchParams(location.search).get('at') ?? '0'; \
        return lab?.dataset.timeMs === at && lab.dataset.hash !== '0'.repeat(16) && {...lab.dataset}";
    let lab = browser.wait_for("the experiment has reached the time in the address", settled).await;
    (lab["timeMs"].clone(), lab["hash"].clone())
}

#[tokio::test]
async fn an_address_leads_back_to_the_same_experiment_at_the_same_moment() {
    let world = World::start().await;
    world.open("/lab?scenario=free&seed=7").await;
    world.browser.click("[data-testid=lab-play]").await;
    let later = |ms: u32| format!("return Number(document.querySelector('[data-testid=lab]').dataset.timeMs) > {ms}");
    world.browser.wait_for("the experiment continues", &later(1_000)).await;
    world.browser.click("[data-testid=lab-fault]").await;
    world.browser.wait_for("the fault is in the address", "return location.search.includes('.kill.0')").await;
    world.browser.wait_for("the experiment continues", &later(3_000)).await;
    world.browser.click("[data-testid=lab-play]").await;
    let before_step = moment(&world.browser).await;
    world.browser.click("[data-testid=lab-step]").await;
    world
        .browser
        .wait_for(
            "a step",
            &format!("return !location.search.endsWith('at={}')", before_step.0.as_str().unwrap_or_default()),
        )
        .await;
    let shown = moment(&world.browser).await;
    assert_ne!(shown.0, before_step.0);
    world.browser.reload().await;
    assert_eq!(moment(&world.browser).await, shown);

    let address = world.browser.address().await;
    world.open(&address.replace("seed=7", "seed=8")).await;
    let other = moment(&world.browser).await;
    assert!(other.0 == shown.0 && other.1 != shown.1, "another seed results in another experiment: {other:?}");
}

#[tokio::test]
async fn a_scenario_comes_to_the_same_journal_as_natively() {
    compare_journals(&expected::EXPECTED[..2]).await;
}

#[tokio::test]
#[ignore = "simulates a quarter of an hour"]
async fn every_scenario_comes_to_the_same_journal_as_natively() {
    compare_journals(&expected::EXPECTED).await;
}

async fn compare_journals(expected: &[(Scenario, u64)]) {
    let world = World::start().await;
    for (scenario, hash) in expected {
        world.open(&format!("/lab?scenario={}&at={}", scenario.as_str(), expected::AFTER_MS)).await;
        let (_, found) = moment(&world.browser).await;
        assert_eq!(found, json!(format!("{hash:016x}")), "{}", scenario.as_str());
    }
}

#[tokio::test]
async fn an_experiment_is_made_by_keyboard_alone() {
    let world = World::start().await;
    world.open("/lab").await;
    moment(&world.browser).await;
    tab_to(&world.browser, "[data-testid=lab-scenario]").await;
    // Typing the first letters of an option selects it. This one begins with "8. ".
    world.browser.press("8").await;
    world.browser.wait_for("the scenario", "return location.search.includes('scenario=two-truths')").await;
    tab_to(&world.browser, "[data-testid=lab-step]").await;
    world.browser.press(ENTER).await;
    world.browser.wait_for("a step", "return location.search.includes('at=100')").await;
    let (time, _) = moment(&world.browser).await;
    assert_eq!(time, json!("100"));
    tab_to(&world.browser, "[data-testid=lab-fault-kind]").await;
    world.browser.press("F").await;
    tab_to(&world.browser, "[data-testid=lab-fault]").await;
    world.browser.press(ENTER).await;
    world.browser.wait_for("the fault", "return location.search.includes('100.hang.0')").await;
    world.browser.wait_for_text(".lab-journal", "se fige").await;
}
