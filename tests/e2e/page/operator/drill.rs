//! Tests drills: the failure of a node is simulated for one tab, which moves to another node, displays a banner on
//! every page, and reports the effects.

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::Value;

use crate::support::browser::Look;
use crate::support::world::World;

const READ: &str = "/api/integrated/vehicles";

/// Opens the page of the node in use as an administrator.
async fn at_the_node_in_use(look: Look) -> (World, usize) {
    let world = World::with(ClusterOptions::default(), look).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let home = world.current().await;
    world.browser.click(&format!("[data-testid=node][data-node-index='{home}'] [data-testid=node-link]")).await;
    world.browser.wait_for_element("[data-testid=drill-form]").await;
    (world, home)
}

fn number(text: Option<String>) -> Option<u64> {
    text.and_then(|text| text.parse().ok())
}

#[tokio::test]
async fn a_drill_moves_this_tab_alone_says_so_on_every_page_and_reports_what_it_saw() {
    let (world, home) = at_the_node_in_use(Look::default()).await;
    world.browser.click("[data-testid=drill-start]").await;
    world.browser.wait_for_element("[data-testid=drill-banner]").await;
    world.browser.wait_for_element("[data-testid=node-detail][data-node-state=failed]").await;
    let read = world.read(READ).await;
    assert_eq!(read["status"], 200, "{read}");
    assert_ne!(read["node"], home, "{read}");
    assert!(world.cluster.health(home).await.is_some(), "the node itself is healthy");

    world.browser.click("a[href='/live']").await;
    world.browser.wait_for_element("main[data-page=live]").await;
    world.browser.wait_for_element("[data-testid=drill-banner]").await;
    world.browser.back().await;
    world.browser.wait_for_element("[data-testid=drill-form]").await;
    world.browser.click("[data-testid=drill-stop]").await;
    world
        .browser
        .wait_for("the end of the drill", "return !document.querySelector('[data-testid=drill-banner]')")
        .await;
    world.browser.wait_for_element("[data-testid=node-detail]:not([data-node-state=failed])").await;

    let report = "[data-testid=drill-report]";
    world.browser.wait_for_element(&format!("{report}:not([data-back-ms=''])")).await;
    let detected = number(world.browser.attribute(report, "data-detected-ms").await);
    let moved = number(world.browser.attribute(report, "data-moved-ms").await);
    assert!(detected.is_some() && detected <= moved, "noticed after {detected:?} ms, left after {moved:?} ms");
    assert_eq!(number(world.browser.attribute(report, "data-failed").await), Some(0));
    world.browser.reload().await;
    world.browser.wait_for_element(report).await;
    world.browser.click("[data-testid=drill-forget]").await;
    world.browser.wait_for("no report", &format!("return !document.querySelector('{report}')")).await;
}

#[tokio::test]
async fn a_drill_of_a_length_that_makes_no_sense_or_without_another_node_is_refused_with_a_reason() {
    let (world, home) = at_the_node_in_use(Look::default()).await;
    world.browser.run("document.querySelector('#drill-seconds').select()").await;
    world.browser.type_into("#drill-seconds", "5").await;
    world.browser.click("[data-testid=drill-start]").await;
    world.browser.wait_for_element("#drill-seconds[aria-invalid=true]").await;
    assert_eq!(world.browser.run("return document.querySelector('#drill-seconds').value").await, "5");
    assert_eq!(world.browser.count("[data-testid=drill-banner]").await, 0);

    for other in (0..3).filter(|other| *other != home) {
        world.cluster.kill(other).unwrap();
    }
    world
        .browser
        .wait_for(
            "the other nodes are known to have failed",
            "const status = await window.apiService.performHealthCheck(); \
         return status.nodes.filter(node => node.state === 'healthy').length === 1",
        )
        .await;
    world.browser.run("document.querySelector('#drill-seconds').select()").await;
    world.browser.type_into("#drill-seconds", "30").await;
    world.browser.click("[data-testid=drill-start]").await;
    world.browser.wait_for_element("[data-testid=drill-problem]:not([hidden])").await;
    assert_eq!(world.browser.count("[data-testid=drill-banner]").await, 0);
}

#[tokio::test]
async fn reads_go_on_in_a_drill_of_every_kind() {
    let world = World::start().await;
    world.open("/login").await;
    world.browser.wait_for("the service", "return !!window.apiService").await;
    world.wait_until_all_healthy().await;
    for kind in ["dead", "hung", "slow", "500", "503"] {
        // Nodes of earlier drills become usable again before they become healthy.
        let usable = "const {nodes} = await window.apiService.nodesHealthStatus(); \
            return nodes.filter(node => ['healthy', 'recovering'].includes(node.state)).length >= 2";
        world.browser.wait_for("two usable nodes", usable).await;
        let home = world.current().await;
        let begun = format!("return await window.apiService.drill({home}, '{kind}', 120)");
        assert_eq!(world.browser.run_async(&begun).await["kind"], kind);
        world.browser.wait_for_element("[data-testid=drill-banner]").await;
        for _ in 0..10 {
            let read = world.read(READ).await;
            assert_eq!(read["status"], Value::from(200), "{kind}: {read}");
        }
        world.browser.click("[data-testid=drill-stop]").await;
        world
            .browser
            .wait_for("the end of the drill", "return !document.querySelector('[data-testid=drill-banner]')")
            .await;
    }
}
