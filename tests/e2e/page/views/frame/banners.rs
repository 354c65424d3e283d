//! The notices, the pill and the banners of an administrator.

use serde_json::json;

use super::{NOTICE, english, expect_header, sign_out};
use crate::support::browser::Browser;
use crate::support::display::{MARKUP, expect, press, yields};
use crate::support::world::World;

#[tokio::test]
async fn an_administrator_is_told_of_what_was_left_behind_of_the_node_in_use_and_of_what_overrides_it() {
    // Notices, which last ten seconds, end when the test says so.
    const HELD_TIMERS: &str = "{
        const [set, clear, held] = [setTimeout, clearTimeout, new Map()];
        window.setTimeout = (run, ms, ...rest) => {
            if (ms !== 10_000) return set(run, ms, ...rest);
            const id = set(() => {});
            held.set(id, run);
            return id;
        };
        window.clearTimeout = id => { held.delete(id); clear(id); };
        window.passTenSeconds = () => [...held].forEach(([id, run]) => { held.delete(id); run(); });
    }";
    let world = english(3).await;
    let browser = &world.browser;
    world.give_session("admin").await;
    browser.before_every_page(HELD_TIMERS).await;

    an_interrupted_change_is_finished_and_broken_settings_wait_behind_it(&world).await;
    interrupted_changes_are_offered_in_turn_and_forgotten_when_dismissed(&world).await;
    the_pill_lists_the_nodes_and_switches_to_one(&world).await;
    a_pinned_node_has_a_banner_until_it_is_unpinned(&world).await;
    a_drill_has_a_banner_until_it_is_stopped(browser).await;

    sign_out(browser).await;
    expect(browser, "document.title", json!("Sign in – VCube-Raft")).await;
}

/// Opens the page of node 2 as if it had been closed while the administrator's name was being changed to `name`.
async fn open_after_interrupted_changes(world: &World, names: &[&str]) {
    let write = |name: &&str| {
        let body = json!({ "name": name }).to_string();
        json!({ "user": "admin", "key": name, "method": "PUT", "path": "/api/auth/account", "body": body })
    };
    let writes: serde_json::Value = names.iter().map(write).collect();
    let keep = format!(
        "sessionStorage['vcube-raft.pending-writes'] = JSON.stringify({writes}.map(write => ({{...write, since_ms: Date.now()}})))"
    );
    world.browser.run(&keep).await;
    world.open("/nodes/2").await;
    world.browser.wait_for_text(".notice-down .notice-text", "A request was in progress").await;
}

async fn an_interrupted_change_is_finished_and_broken_settings_wait_behind_it(world: &World) {
    const EXTRAS: &str = "[data-testid=notice] :is(.muted, .notice-waiting, .btn-small)";
    let browser = &world.browser;
    browser.run("localStorage['vcube.settings'] = JSON.stringify({requestTimeoutMs: 'soon'})").await;
    open_after_interrupted_changes(world, &["Alice"]).await;
    browser.run("passTenSeconds()").await;
    yields(browser, EXTRAS, MARKUP, &["(1 more waiting)", "Finish"]).await;

    press(browser, "notice-action").await;
    let finished = "The interrupted request is complete. It was applied only once.";
    yields(browser, ".notice-ok .notice-text", MARKUP, &[finished]).await;
    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    assert_eq!(admin.get_fresh("/api/auth/account").await.unwrap().value()["name"], "Alice");

    let on_notice = |event: &str| format!("document.querySelector('.notice-ok').dispatchEvent(new Event('{event}'))");
    browser.run(&format!("{}; passTenSeconds()", on_notice("pointerenter"))).await;
    yields(browser, NOTICE, MARKUP, &[finished]).await;
    browser.run(&format!("{}; passTenSeconds()", on_notice("pointerleave"))).await;
    yields(browser, EXTRAS, MARKUP, &["Earlier:", "", "Delete them"]).await;
    browser.wait_for_text(NOTICE, "requestTimeoutMs").await;

    press(browser, "notice-action").await;
    expect(browser, &format!("[texts('{NOTICE}'), localStorage['vcube.settings']]"), json!([[], null])).await;
}

async fn interrupted_changes_are_offered_in_turn_and_forgotten_when_dismissed(world: &World) {
    open_after_interrupted_changes(world, &["Alicia", "Alicia Roy"]).await;
    press(&world.browser, "dismiss").await;
    expect(&world.browser, "JSON.parse(sessionStorage['vcube-raft.pending-writes']).length", json!(1)).await;
    press(&world.browser, "dismiss").await;

    yields(&world.browser, NOTICE, MARKUP, &[]).await;
    expect(&world.browser, "JSON.stringify(sessionStorage).includes('Alicia')", json!(false)).await;
}

async fn the_pill_lists_the_nodes_and_switches_to_one(world: &World) {
    let browser = &world.browser;
    let main =
        ["Overview /admin", "Cluster /cluster", "Bookings /bookings", "Measurements /live", "Settings /settings"];
    let header = json!({
        "home": "/admin", "main": main, "bar": [], "help": ["Guide /guide", "Lab /lab"], "account": [],
        "controls": "node-pill menu help account theme language logout",
    });
    expect_header(browser, header).await;
    expect(browser, "plain(document.title)", json!("node 0 · 3/3 – Node 2 – VCube-Raft")).await;

    press(browser, "node-pill").await;
    yields(browser, ".pill-node .node-name", MARKUP, &["Node 0", "Node 1", "Node 2"]).await;
    expect(browser, "texts('.pill-node .node-url')", json!(world.cluster.urls())).await;
    let marks = "texts('.pill-node .muted').map(words => words.match(/in use|preferred/g))";
    expect(browser, marks, json!([["in use"], null, null])).await;

    browser.click(".pill-node:nth-child(2) [data-testid=pill-switch]").await;
    expect(browser, marks, json!([null, ["in use", "preferred"], null])).await;
    expect(browser, "attributes('[data-testid=pill-switch]', 'aria-disabled')", json!([null, "true", null])).await;
    let label = "attributes('[data-testid=node-pill]', 'aria-label')";
    expect(browser, label, json!(["Cluster: node 1 · 3/3. Switch node"])).await;

    press(browser, "node-pill").await;
    yields(browser, ".pill-list", MARKUP, &[]).await;
}

async fn a_pinned_node_has_a_banner_until_it_is_unpinned(world: &World) {
    let browser = &world.browser;
    press(browser, "node-require").await;
    yields(browser, "[data-testid=node-required] strong", MARKUP, &["Node 2 is pinned"]).await;
    press(browser, "node-pill").await;
    let marks = "texts('.pill-node .muted').map(words => words.match(/in use|preferred/g))";
    expect(browser, marks, json!([null, ["preferred"], ["in use"]])).await;

    press(browser, "lift-requirement").await;
    expect(browser, "[texts('.banner'), document.activeElement.id]", json!([[], "main"])).await;
    assert_eq!(world.current().await, 1);
}

async fn a_drill_has_a_banner_until_it_is_stopped(browser: &Browser) {
    browser.run_async("await apiService.drill(2, 'dead', 60)").await;
    yields(browser, "[data-testid=drill-banner] strong", MARKUP, &["Drill: node 2 – down: connections refused"]).await;

    browser.click("[data-testid=drill-banner] [data-testid=drill-stop]").await;
    expect(browser, "[texts('.banner'), document.activeElement.id]", json!([[], "main"])).await;
}
