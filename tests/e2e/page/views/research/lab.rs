//! The lab and the guide.

use lab::{Experiment, FaultEvent, FaultKind, Routing, Run, Scenario};
use reference_cluster::ClusterOptions;

use crate::support::browser::{Browser, Look, js};
use crate::support::display::{attribute, click, enter, shows, yields};
use crate::support::world::World;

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
        yields(
            browser,
            &figures,
            &attribute("data-value"),
            &values.map(|value| value.to_string()).each_ref().map(String::as_str),
        )
        .await;
        yields(browser, &figures, &attribute("data-bad"), &is_bad.map(|is_bad| if is_bad { "true" } else { "false" }))
            .await;

        let part = |css: &str| format!(".lab-stage[aria-labelledby=lab-{rules}] {css}");
        let [a, b, c, d] = [0, 1, 2, 3].map(|node| view.used.iter().filter(|used| **used == node).count().to_string());
        shows(browser, &part(".lab-node-words"), &["hung", &b, &c, "killed"]).await;
        let described = format!(
            "node 0: hung, clients: {a} ; node 1: healthy, clients: {b} ; node 2: healthy, clients: {c} ; node 3: killed, clients: {d}"
        );
        yields(browser, &part("svg"), &attribute("aria-label"), &[&described]).await;

        let display =
            |is_shown: &dyn Fn(usize) -> bool| [0, 1, 2, 3].map(|node| if is_shown(node) { "" } else { "none" });
        yields(browser, &part(".lab-leader"), &attribute("display"), &display(&|node| view.leader == Some(node))).await;
        yields(browser, &part(".lab-blame"), &attribute("display"), &display(&|node| view.held_failed[node] > 0)).await;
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
