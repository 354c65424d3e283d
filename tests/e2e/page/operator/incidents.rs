//! Tests incidents: related failures form one incident, which survives a reload with the operator's note and appears
//! in the timeline.

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;

use crate::support::browser::{Browser, Look};
use crate::support::display::{CONTENT, PARTS, visible, yields};
use crate::support::world::{World, log_in};

const INCIDENT: &str = "[data-testid=incident]";

#[tokio::test]
async fn a_killed_node_is_one_incident_that_stays_over_a_reload_with_its_note_and_ends_when_the_node_is_back() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    assert_eq!(world.browser.count(INCIDENT).await, 0);
    world.cluster.kill(1).unwrap();
    let open = format!("{INCIDENT}[data-kind=node-failed][data-nodes='1'][data-open=true]");
    world.browser.wait_for_element(&open).await;
    world.browser.click("[data-testid=to-incidents]").await;
    yields(
        &world.browser,
        "[data-testid=incidents] > p",
        CONTENT,
        &["Ce que ce navigateur a vu*", "Sans l’historique*"],
    )
    .await;
    yields(&world.browser, ".incident-head", PARTS, &["Le nœud 1 est en panne|depuis *|* s jusqu’ici"]).await;
    the_timeline_has_a_lane_for_each_node_and_is_zoomed(&world.browser).await;

    let note = format!("{INCIDENT} [data-testid=incident-note]");
    world.browser.type_into(&note, "power supply ").await;
    world.browser.press("\u{e007}").await;
    let kept =
        "const kept = await window.apiService.incidents(); return kept.length === 1 && kept[0].note === 'power supply'";
    world.browser.wait_for("the note is still there", kept).await;

    world.browser.reload().await;
    world.browser.wait_for_element(&open).await;
    let value = format!("return document.querySelector(\"{note}\").value === 'power supply'");
    world.browser.wait_for("the note", &value).await;
    world.cluster.restart(1).await.unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-open=false]")).await;
    let listed = format!("return [...document.querySelectorAll('{INCIDENT}')].map(one => ({{ ...one.dataset }}))");
    let listed = world.browser.run(&listed).await;
    assert_eq!(listed.as_array().unwrap().len(), 1, "one failure is one incident: {listed}");
}

async fn the_timeline_has_a_lane_for_each_node_and_is_zoomed(browser: &Browser) {
    let lane = "`${one.textContent} ${one.querySelectorAll('.timeline-open[d]').length}`";
    yields(browser, ".timeline-lane", &visible(lane), &["Nœud 0 0", "Nœud 1 1", "Nœud 2 0"]).await;
    yields(browser, ".timeline-head h3, .timeline-legend", CONTENT, &["Chronologie"]).await;

    let spans = async |minutes| yields(browser, ".timeline", &visible("one.dataset.spanMs / 60_000"), &[minutes]).await;
    let turn_wheel_up =
        "document.querySelector('.timeline').dispatchEvent(new WheelEvent('wheel', {deltaY: -1, bubbles: true}))";
    browser.run(turn_wheel_up).await;
    spans("60").await;

    browser.run("document.querySelector('.timeline').focus()").await;
    for (key, minutes) in [("+", "15"), ("-", "60"), ("-", "360"), ("-", "1440")] {
        browser.press(key).await;
        spans(minutes).await;
    }
    browser.run(turn_wheel_up).await;
    spans("360").await;
    browser.click("[data-testid=timeline-closer]").await;
    spans("60").await;
}

/// Regression test: the first tab recorded the incidents even while it was hidden, when it does not check the nodes.
#[tokio::test]
async fn the_visible_tab_records_an_incident_and_its_end() {
    const HIDE: &str = "Object.defineProperty(document, 'visibilityState', {get: () => 'hidden'}); \
                        Object.defineProperty(document, 'hidden', {get: () => true}); \
                        document.dispatchEvent(new Event('visibilitychange'))";
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let first = world.browser.tab().await;
    let second = world.browser.open_tab().await;
    world.open("/admin").await;
    world.wait_until_all_healthy().await;
    world.browser.take_tab(&first).await;
    world.browser.run(HIDE).await;
    world.browser.take_tab(&second).await;
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-nodes='2'][data-open=true]")).await;
    world.cluster.restart(2).await.unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-nodes='2'][data-open=false]")).await;
    assert_eq!(world.browser.count(INCIDENT).await, 1);
}

/// Regression test: each login evaluated the whole journal again.
#[tokio::test]
async fn an_incident_is_recorded_once_however_often_the_operator_signs_in() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.cluster.kill(1).unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-open=true]")).await;
    world.cluster.restart(1).await.unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-open=false]")).await;
    for _ in 0..3 {
        world.browser.click("[data-testid=logout]").await;
        world.fill_in_login("admin").await;
        world.browser.click("[data-testid=login-submit]").await;
        world.browser.wait_for_element(INCIDENT).await;
    }
    let kept = "const kept = await window.apiService.incidents(); return kept.map(incident => incident.periods.length)";
    assert_eq!(world.browser.run_async(kept).await, serde_json::json!([1]));
}

#[tokio::test]
#[ignore = "needs the machine to itself for twenty seconds"]
async fn a_node_that_hangs_for_a_while_is_one_incident_however_often_it_is_tried_meanwhile() {
    let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    // Short time-outs while a page opens may be its own fault and are not recorded.
    world.browser.wait_for("a page that has been open for a while", "return performance.now() > 11_000").await;
    world.cluster.fault(2, Fault::Hang).await.unwrap();
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.wait_for_state(2, "failed").await;
    // It is listed once its peers have been heard, which may be after the first attempts to reach it.
    world.browser.wait_for_element(&format!("{INCIDENT}[data-nodes='2'][data-open=true]")).await;
    let attempts = "(await window.apiService.journal()).filter(entry => entry.kind === 'node-changed' && entry.to === 'probing').length";
    let before = world.browser.run_async(&format!("return {attempts}")).await;
    world
        .browser
        .wait_for("further attempts to reach the node", &format!("return {attempts} > Math.max(1, {before})"))
        .await;
    world.cluster.clear(2).await.unwrap();
    world.browser.wait_for_element(&format!("{INCIDENT}[data-nodes='2'][data-open=false]")).await;
    assert_eq!(world.browser.count(INCIDENT).await, 1);
}

/// Regression test: the page advised to allow notifications in the browser's settings, which cannot allow them.
#[tokio::test]
async fn on_plain_http_alerts_say_that_they_need_https() {
    // The name leads to the loopback interface, and counts as secure only with this port, which is not that of the site.
    let look = Look { internet_port: Some(1), ..Look::default() };
    let world = World::with(ClusterOptions { nodes: 1, ..ClusterOptions::default() }, look).await;
    let browser = &world.browser;

    log_in(browser, &format!("http://booking.example:{}", world.site.port()), "admin").await;
    browser.click("[data-testid=nodes-menu]").await;
    browser.wait_for_text("#nodes-menu-panel", "Les alertes exigent HTTPS").await;

    browser.follow_menu("/settings").await;
    browser.wait_for_text("main[data-page=settings]", "Les alertes exigent HTTPS").await;
    assert_eq!(browser.count("[data-testid=nodes-alerts]").await, 0);
}
