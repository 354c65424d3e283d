//! Kills the node in use while a page is open, once for each page: the page continues without errors.

use serde_json::json;

use crate::support::work::Work;

#[tokio::test]
async fn the_administration_keeps_updating_when_its_node_is_killed() {
    let work = Work::begin("admin", "/admin", &["stats", "charts"]).await;
    let node = work.kill_node_in_use().await;
    work.world.wait_for_state(node, "failed").await;
    work.wait_until_asked("/api/admin/stats").await;
    work.end().await;
}

#[tokio::test]
async fn the_bookings_keep_updating_when_their_node_is_killed() {
    let work = Work::begin("admin", "/bookings", &["stats", "charts", "top-providers"]).await;
    work.kill_node_in_use().await;
    work.wait_until_asked("/api/admin/stats").await;
    work.end().await;
}

#[tokio::test]
async fn the_live_demonstration_goes_on() {
    let work = Work::begin("admin", "/live", &["latency", "tolerance", "producers", "access"]).await;
    let badge = "[data-testid=stream][data-stream=live]";
    let three = format!("return document.querySelectorAll('{badge}').length === 3");
    work.world.browser.wait_for("three streams", &three).await;
    let node = work.kill_node_in_use().await;
    // The list of moves, and the streams, some of which may have come from another node.
    let elsewhere = format!(
        "const all = [...document.querySelectorAll('{badge}')]; return all.length === 3 \
           && all.every(badge => !badge.textContent.includes('{node}'))"
    );
    work.world.browser.wait_for("three streams from other nodes", &elsewhere).await;
    work.wait_until_asked("/api/metrics/latency/history").await;
    work.end().await;
}

#[tokio::test]
async fn a_performance_test_goes_on_and_ends_on_the_page() {
    let work = Work::begin("researcher", "/performance", &["test-form", "test", "runs", "compare"]).await;
    let world = &work.world;
    let test = json!({ "numberOfProviders": 3, "seatsPerProvider": 20, "numberOfNodes": 3, "numberOfUsers": 6,
                       "testDurationMinutes": 0.2, "reservationRate": 20 });
    let begun = format!(
        "return await window.apiService.fetchWithFailover('/api/performance-test/run', {{method: 'POST', body: {test}, idempotent: true}})"
    );
    let begun = world.browser.run_async(&begun).await;
    let id = begun["body"]["testId"].as_str().unwrap_or_else(|| panic!("no test: {begun}")).to_owned();
    let progress = "parseFloat(document.querySelector('[data-testid=test-progress]').textContent.replace(',', '.'))";
    world.browser.wait_for("progress", &format!("return {progress} > 0")).await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.browser.run_async(&format!("return await window.apiService.switchToNode({leader})")).await;
    assert_eq!(work.kill_node_in_use().await, leader);
    let before = world.browser.run(&format!("return {progress}")).await;
    let further = format!("return {progress} > {before} && {progress}");
    let after = world.browser.wait_for("more progress", &further).await;
    println!("progress {before} % when the node was killed, then {after} %");
    world.browser.wait_for_element("[data-testid=test-status][data-running=false]").await;
    world.browser.type_into(&format!("[data-test={id}] [data-testid=run-name]"), "Leader killed\u{e007}").await;
    world
        .browser
        .wait_for("the name is stored", "return localStorage['vcube.performance.history'].includes('Leader killed')")
        .await;
    work.end().await;
}

#[tokio::test]
async fn the_research_page_keeps_updating_when_its_node_is_killed() {
    let work = Work::begin("researcher", "/research", &["targets", "measurements"]).await;
    work.kill_node_in_use().await;
    work.wait_until_asked("/api/metrics/throughput/history").await;
    work.end().await;
}

#[tokio::test]
async fn a_provider_can_unpublish_a_vehicle_after_its_node_was_killed() {
    let work = Work::begin("provider", "/provider", &["vehicles", "reservations"]).await;
    let browser = &work.world.browser;
    let row = "[data-testid=vehicle][data-published=true]";
    let id = browser.attribute(row, "data-vehicle-id").await.expect("an id");
    work.kill_node_in_use().await;
    let row = format!("[data-testid=vehicle][data-vehicle-id='{id}']");
    browser.choose(&format!("{row} [data-testid=unpublish]")).await;
    browser.wait_for_element(&format!("{row}[data-published=false]")).await;
    work.wait_until_asked("/api/integrated/providers/provider/vehicles").await;
    work.end().await;
}

#[tokio::test]
async fn a_seat_can_be_booked_after_the_node_in_use_was_killed() {
    let work = Work::begin("user", "/user", &["vehicles", "reservations"]).await;
    let browser = &work.world.browser;
    browser.click("[data-testid=vehicle]").await;
    browser.wait_for_element("[data-testid=seats][data-state=ready]").await;
    let free = "[data-testid=seat][data-available=true]";
    let seat = browser.attribute(free, "data-seat-id").await.expect("a free seat has an id");
    work.kill_node_in_use().await;
    browser.click(&format!("[data-seat-id='{seat}']")).await;
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;
    browser.wait_for_element("[data-testid=reservation][data-status=COMMITTED]").await;
    work.end().await;
}

#[tokio::test]
async fn settings_can_be_saved_after_the_node_in_use_was_killed() {
    let work =
        Work::begin("admin", "/settings", &["settings-nodes", "figures", "appearance", "settings-transfer"]).await;
    let browser = &work.world.browser;
    let node = work.kill_node_in_use().await;
    let row = format!("[data-testid=settings-node][data-node-url='{}']", work.world.cluster.url(node));
    browser.click(&format!("{row} [data-testid=node-test]")).await;
    browser.wait_for_element(&format!("{row}[data-node-state=failed]")).await;
    browser.click("[data-testid=settings-save]").await;
    browser.wait_for_element("[data-testid=notice]").await;
    let read = work.world.read("/api/raft/status").await;
    assert_eq!((&read["status"], read["node"] == node), (&json!(200), false), "{read}");
    work.end().await;
}
