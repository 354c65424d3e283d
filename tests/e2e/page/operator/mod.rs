//! Tests the tasks of an operator during failures of the cluster.

pub mod advice;
mod calm;
pub mod cluster_page;
pub mod drill;
pub mod identity;
pub mod incidents;
pub mod maintenance;
pub mod morning;
pub mod node_names;
pub mod node_page;
pub mod presence;
pub mod rehearsal;
pub mod truth;

use reference_cluster::wire::Reservation;

use crate::support::browser::Browser;
use crate::support::display::{CONTENT, visible, yields};
use crate::support::world::World;

/// Chooses an option of a list.
async fn select(browser: &Browser, test_id: &str, value: &str) {
    browser.click(&format!("[data-testid={test_id}] option[value='{value}']")).await;
}

#[tokio::test]
async fn an_operator_sees_a_killed_node_fail_and_come_back() {
    let world = World::start().await;
    world.log_in("admin").await;
    for index in 0..3 {
        world.wait_for_state(index, "healthy").await;
    }
    world.wait_for_current(0).await;
    world.cluster.kill(0).unwrap();
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.wait_for_state(0, "failed").await;
    // Each client chooses one of the remaining nodes at random.
    world.browser.wait_for_element("[data-testid=cluster-status]:not([data-current-index='0'])").await;
    world.cluster.restart(0).await.unwrap();
    // The node has to answer two checks and is then observed for up to half a minute before requests return to it.
    world.wait_for_state(0, "recovering").await;
}

#[tokio::test]
async fn a_switch_by_hand_takes_two_clicks_holds_over_a_reload_and_can_be_undone() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(2, "healthy").await;
    world.browser.click("[data-testid=node][data-node-index='2'] [data-testid=node-switch]").await;
    world.wait_for_current(2).await;
    world.browser.wait_for_element("[data-testid=node][data-node-index='2'][data-preferred=true]").await;
    let read = world.read("/api/raft/status").await;
    assert_eq!(read["node"], 2, "the next request uses the chosen node: {read}");
    world.browser.reload().await;
    world.wait_for_current(2).await;
    // A switch takes two clicks on any administration page.
    world.browser.click("[data-testid=node-pill]").await;
    world.browser.click(".pill-node:nth-child(2) [data-testid=pill-switch]").await;
    world.wait_for_current(1).await;
    world.browser.click("[data-testid=undo]").await;
    world.wait_for_current(2).await;
    world.browser.click("[data-testid=back-to-automatic]").await;
    world.wait_for_current(0).await;
    world.browser.click("[data-testid=undo]").await;
    world.browser.wait_for_element("[data-testid=node][data-node-index='2'][data-preferred=true]").await;
}

#[tokio::test]
async fn a_switch_to_a_failed_node_shows_the_evidence_and_asks_first() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_current(0).await;
    world.cluster.kill(2).unwrap();
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.wait_for_state(2, "failed").await;
    let switch = "[data-testid=node][data-node-index='2'] [data-testid=node-switch]";
    world.browser.click(switch).await;
    let evidence = [
        "Utiliser quand même le nœud 2 ?",
        "en *, depuis *:*:* (*)",
        "n’a pas répondu : échec de connexion*",
        "Le nœud 2 devient le nœud préféré. Jusqu’à son rétablissement, le nœud 0 continue*",
        "Annuler",
        "Utiliser ce nœud",
    ];
    yields(&world.browser, "dialog[open] :is(h2, dd, button)", CONTENT, &evidence).await;
    world.browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    world.browser.wait_for("the dialog is gone", "return !document.querySelector('dialog[open]')").await;
    assert_eq!(world.browser.count("[data-preferred=true]").await, 0, "nothing was changed");
    world.browser.click(switch).await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_element("[data-testid=node][data-node-index='2'][data-preferred=true]").await;
    // The preferred node is down, so the page uses another one and says so.
    world.wait_for_current(0).await;
    world.browser.wait_for_text("[data-testid=preferred-unavailable]", "2").await;
    let read = world.read("/api/raft/status").await;
    assert_eq!(read["status"], 200, "requests still fail over: {read}");
    world.cluster.restart(2).await.unwrap();
    // The operator knows that the node has recovered and need not wait.
    world.browser.click("[data-testid=node][data-node-index='2'] [data-testid=node-reset]").await;
    yields(&world.browser, ".notice-text", CONTENT, &["Les échecs du nœud 2 sont réinitialisés.**"]).await;
    world.wait_for_current(2).await;
}

#[tokio::test]
async fn a_reset_clears_failures_and_a_second_one_at_once_is_refused() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(1, "healthy").await;
    world.cluster.kill(1).unwrap();
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.wait_for_state(1, "failed").await;
    world.cluster.restart(1).await.unwrap();
    // In one script, because the second one is refused only within five seconds.
    let twice = "for (let time = 0; time < 2; time += 1) { \
                   document.querySelector('[data-testid=nodes-reset]').click(); await new Promise(requestAnimationFrame); \
                 } return 'done'";
    assert_eq!(world.browser.run_async(twice).await, "done");
    world.browser.wait_for_text(".notice-down", "viennent d’être réinitialisés").await;
    world.wait_for_state(1, "healthy").await;
    world.browser.click("[data-testid=to-incidents]").await;
    world.browser.wait_for_element("[data-testid=failover-event][data-kind=failures-reset]").await;
}

#[tokio::test]
async fn with_every_node_down_the_page_says_so_and_goes_on_when_one_is_back() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(2, "healthy").await;
    world.browser.wait_for_element("[data-testid=stats][data-state=ready]").await;
    for index in 0..3 {
        world.cluster.kill(index).unwrap();
    }
    world.browser.click("[data-testid=nodes-refresh]").await;
    world.browser.wait_for_element("[data-testid=connection-lost]").await;
    world
        .browser
        .wait_for_text("[data-testid=remedy][data-kind=unknown]", "Vérifiez que les nœuds sont démarrés")
        .await;
    yields(&world.browser, ".reconnect > *", CONTENT, &["Nouvel essai dans * s.", "*"]).await;
    world.browser.wait_for_element("[data-testid=stats][data-state=stale]").await;
    let checks = "let checks = 0; const send = fetch; \
        window.fetch = (request, ...rest) => { checks += (request.url ?? request).includes('/api/health'); return send(request, ...rest); }; \
        const button = document.querySelector('[data-testid=try-now]'); button.click(); \
        await new Promise(done => setTimeout(done)); window.fetch = send; return checks > 0";
    assert_eq!(world.browser.run_async(checks).await, true, "the button has the nodes checked at once");
    for index in 0..3 {
        world.cluster.restart(index).await.unwrap();
    }
    // The prober may already have found the nodes.
    world.browser.run("document.querySelector('[data-testid=try-now]')?.click()").await;
    world
        .browser
        .wait_for("the banner is gone", "return !document.querySelector('[data-testid=connection-lost]')")
        .await;
    world.browser.wait_for_element("[data-testid=stats][data-state=ready]").await;
}

#[tokio::test]
async fn the_journal_tells_the_story_and_is_exported_without_a_token() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_current(0).await;
    world.cluster.kill(0).unwrap();
    let read = world.read("/api/admin/stats").await;
    assert_eq!(read["status"], 200, "{read}");
    let token = world.browser.run("return JSON.parse(sessionStorage.getItem('vcube.session')).token").await;
    let token = token.as_str().expect("the session has a token").to_owned();
    let journal = world.browser.run_async("return JSON.stringify(await window.apiService.journal())").await;
    assert!(!journal.as_str().unwrap_or_default().contains(&token));
    // Reads the export in the same way as the button.
    let exported = world
        .browser
        .run_async(
            "const real = URL.createObjectURL; let blob; URL.createObjectURL = b => { blob = b; return real.call(URL, b); }; \
             document.querySelector('[data-testid=nodes-export]').click(); \
             while (!blob) await new Promise(requestAnimationFrame); URL.createObjectURL = real; return await blob.text()",
        )
        .await;
    let exported: serde_json::Value = serde_json::from_str(exported.as_str().unwrap_or_default()).expect("JSON");
    assert!(exported["events"].as_array().is_some_and(|events| !events.is_empty()), "{exported}");
    assert!(!exported.to_string().contains(&token));
    world.browser.click("[data-testid=to-incidents]").await;
    world.browser.wait_for_element("[data-testid=failover-event][data-kind=node-changed]").await;
    world.browser.wait_for_element("[data-testid=failover-event][data-kind=current-changed]").await;
    the_journal_is_filtered_and_comes_a_page_at_a_time(&world).await;
}

async fn the_journal_is_filtered_and_comes_a_page_at_a_time(world: &World) {
    const COUNT: &str = ".journal-head .muted, .journal-empty, [data-testid=journal-more]";
    const MANUAL_ACTIONS: &str = "3";
    let browser = &world.browser;
    yields(
        browser,
        ".journal-line[data-node-index='0']:has(.mark-down)[data-kind=node-changed]",
        &visible("one.lastElementChild.textContent"),
        &["Nœud 0 : * → en panne**"],
    )
    .await;
    select(browser, "journal-kind", MANUAL_ACTIONS).await;
    yields(browser, COUNT, CONTENT, &["0 sur 0", "Aucun événement ne correspond au filtre."]).await;

    let switches = "for (let turn = 0; turn < 23; turn += 1) { \
                      await apiService.switchToNode(1 + turn % 2); await new Promise(done => setTimeout(done)); \
                    }";
    browser.run_async(switches).await;
    yields(browser, COUNT, CONTENT, &["20 sur 23", "Afficher 3 événements de plus"]).await;
    browser.click("[data-testid=journal-more]").await;
    yields(browser, COUNT, CONTENT, &["23 sur 23"]).await;

    select(browser, "journal-node", &world.cluster.url(2)).await;
    yields(browser, ".journal-text", CONTENT, &["Nœud 2 choisi manuellement comme nœud préféré"; 11]).await;
    browser.run_async("await apiService.switchToNode(2)").await;
    select(browser, "journal-node", "").await;
    yields(browser, COUNT, CONTENT, &["20 sur 24", "Afficher 4 événements de plus"]).await;
    yields(browser, ".journal-line:nth-child(-n+2) .journal-text", CONTENT, &["Nœud 2 choisi*", "Nœud 1 choisi*"])
        .await;
}

#[tokio::test]
async fn auto_refresh_can_be_turned_off_and_stays_off_over_a_reload() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(0, "healthy").await;
    let toggle = "[data-testid=nodes-auto-refresh]";
    let interval = "[data-testid=nodes-interval]";
    yields(&world.browser, "[data-testid=nodes-refreshed]", CONTENT, &["contrôlés *"]).await;
    yields(
        &world.browser,
        interval,
        &visible("[one.value, ...[...one.options].map(option => option.text)].join()"),
        &["10,5 s,10 s,30 s,60 s"],
    )
    .await;
    select(&world.browser, "nodes-interval", "30").await;
    world.browser.click(toggle).await;
    world
        .browser
        .wait_for(
            "automatic refresh is off",
            "return !document.querySelector('[data-testid=nodes-auto-refresh]').checked",
        )
        .await;
    world.browser.reload().await;
    world.browser.wait_for_element(toggle).await;
    let checked = world.browser.run("return document.querySelector('[data-testid=nodes-auto-refresh]').checked").await;
    assert_eq!(checked, false);
    yields(&world.browser, interval, &visible("one.value"), &["30"]).await;
    yields(&world.browser, "[data-testid=nodes-refreshed]", CONTENT, &["actualisation automatique désactivée"]).await;
    world.wait_for_state(2, "healthy").await;

    world.browser.click(toggle).await;
    yields(&world.browser, "[data-testid=nodes-refreshed]", CONTENT, &["contrôlés *"]).await;
}

#[tokio::test]
async fn how_long_a_failure_lasts_before_it_is_told_and_quiet_hours_stay_over_a_reload() {
    let world = World::start().await;
    world.give_session("admin").await;
    world.open("/settings").await;
    world.browser.wait_for_element("[data-testid=alert-rules]").await;
    let choose = "for (const [id, value] of [['alert-grace', '30'], ['alert-quiet-from', '22:00'], ['alert-quiet-to', '07:00']]) { \
                    const field = document.querySelector(`[data-testid=${id}]`); field.value = value; \
                    field.dispatchEvent(new Event('change', {bubbles: true})); }";
    world.browser.run(choose).await;
    world.browser.reload().await;
    let kept = "return ['alert-grace', 'alert-quiet-from', 'alert-quiet-to'].map(id => \
                  document.querySelector(`[data-testid=${id}]`)?.value).join() === '30,22:00,07:00'";
    world.browser.wait_for("the alert rules are still set", kept).await;
}

#[tokio::test]
async fn an_administrator_filters_the_reservations_by_status_and_a_link_keeps_the_filter() {
    let world = World::start().await;
    let client = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    for (label, is_cancelled) in [("1A", false), ("1B", true)] {
        let wanted = client.wanted_seat("v-mtl-shk", label).await.unwrap();
        let booked: Reservation = client.book(&wanted, None).await.unwrap().json().unwrap();
        if is_cancelled {
            client.put(&format!("/reservations/{}/cancel", booked.id), &()).await.unwrap().success().unwrap();
        }
    }
    // More than the table displays at first.
    for _ in 0..22 {
        client.book_any("v-mtl-qc").await.unwrap();
    }
    world.give_session("admin").await;
    let listed = "return [...document.querySelectorAll('[data-testid=all-reservations] [data-testid=reservation]')]\
                  .map(row => row.dataset.status).join()";
    let more = "const button = document.querySelector('[data-testid=all-reservations] [data-testid=show-more]'); \
                return button.checkVisibility() ? Number(button.textContent.match(/\\d+/)) : 0";
    for (status, rows, left) in [("COMMITTED", 20, 3), ("CANCELLED", 1, 0)] {
        world.open(&format!("/admin?status={status}")).await;
        let only_these = format!("{listed} === '{}'", vec![status; rows].join(","));
        world.browser.wait_for("only these reservations", &only_these).await;
        assert_eq!(world.browser.run(more).await, left, "what the button for more rows promises");
        let chosen = "return document.querySelector('[data-testid=reservations-status]').value";
        assert_eq!(world.browser.run(chosen).await, serde_json::Value::from(status));
    }

    world.open("/admin?status=COMMITTED").await;
    world.browser.wait_for("the first rows", &format!("{listed}.split(',').length === 20")).await;
    world.browser.click("[data-testid=all-reservations] [data-testid=show-more]").await;
    let labelled = r"return [...document.querySelectorAll('[data-testid=reservation] td:first-of-type')]
                     .filter(seat => /^\d+[A-Z]$/.test(seat.innerText.trim())).length === 23";
    world.browser.wait_for("the labels of the added seats", labelled).await;
}

#[tokio::test]
async fn one_button_refreshes_a_whole_page_and_says_when() {
    let world = World::start().await;
    world
        .browser
        .before_every_page(
            "window.asked = []; const real = window.fetch; \
             window.fetch = (request, ...rest) => { asked.push(new URL(request.url ?? request, location).pathname); \
               return real(request, ...rest); };",
        )
        .await;
    world.log_in("admin").await;
    world.wait_for_state(2, "healthy").await;
    world.browser.wait_for_element("[data-testid=charts][data-state=ready]").await;
    world.browser.run("asked.length = 0").await;
    world.browser.click("[data-testid=nodes-refresh]").await;
    let both = "return ['/api/admin/stats', '/api/health'].every(path => asked.includes(path))";
    world.browser.wait_for("the seats and the nodes are requested again", both).await;
    world.browser.wait_for_text("[data-testid=nodes-refreshed]", "contrôlés").await;
    world.browser.wait_for_element("[data-testid=nodes-refresh]:not([aria-busy])").await;
    world.browser.click("[data-testid=to-bookings]").await;
    world.browser.wait_for_element("main[data-page=bookings] [data-testid=charts][data-state=ready]").await;
    world.browser.run("asked.length = 0").await;
    world.browser.click("[data-testid=page-refresh]").await;
    let all = "return ['/api/admin/stats', '/api/admin/charts/top-providers', \
               '/api/admin/charts/processing-time'].every(path => asked.includes(path))";
    world.browser.wait_for("every section is requested again", all).await;
    world.browser.wait_for_text("[data-testid=page-refreshed]", "à jour à").await;
    world.browser.wait_for_element("[data-testid=page-refresh]:not([aria-busy])").await;
}

#[tokio::test]
async fn a_legend_on_the_page_of_a_node_names_every_shape_and_tag_in_both_languages() {
    let world = World::start().await;
    world.give_session("admin").await;
    world.open("/nodes/0").await;
    for words in [["en panne", "préféré", "pas encore contrôlé"], ["failed", "preferred", "not checked yet"]] {
        for word in words {
            world.browser.wait_for_text("[data-testid=nodes-legend]", word).await;
        }
        assert_eq!(world.browser.count("[data-testid=nodes-legend] .node-state .glyph").await, 6);
        world.browser.click("[data-testid=language]").await;
    }
}

#[tokio::test]
async fn how_the_cluster_does_is_seen_on_one_screen_with_the_incidents() {
    let world = World::start().await;
    world.log_in("admin").await;
    // The page itself has this size, without the frame of a window.
    world.browser.resize(1_280, 800).await;
    world.wait_until_all_healthy().await;
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element("[data-testid=incident]").await;
    let latency_of_the_last = "[data-testid=node]:last-child [data-testid=node-latency]";
    for css in ["[data-testid=cluster-sentence]", "[data-testid=stats]", latency_of_the_last, "[data-testid=incident]"]
    {
        let seen = format!(
            "scrollTo(0, 0); return document.querySelector('{css}')?.getBoundingClientRect().bottom <= innerHeight"
        );
        world.browser.wait_for(&format!("{css} is on the first screen"), &seen).await;
    }
    assert_eq!(world.browser.count("[data-testid=node] .bar-ok[d]").await, 3, "the last checks of each node");
}

#[tokio::test]
async fn a_leader_and_a_term_are_labels_and_not_figures_in_both_languages() {
    let world = World::start().await;
    world.log_in("admin").await;
    for (page, section) in [("/live", "tolerance"), ("/nodes/0", "node-says")] {
        world.open(page).await;
        let labels = format!("[data-testid={section}] .addresses");
        let digit = |name: &str| {
            format!("return /{name}/.test(document.querySelector('{labels}')?.textContent.replaceAll('\u{a0}', ' '))")
        };
        let term = world.cluster.health(0).await.expect("node 0 answers").term;
        world.browser.wait_for("the term", &digit(&format!("(Mandat|Terme).*{term}"))).await;
        let small = format!("return parseFloat(getComputedStyle(document.querySelector('{labels} dd')).fontSize) < 18");
        assert_eq!(world.browser.run(&small).await, true, "{page}");
    }
    world.open("/live").await;
    let leader = "return /(nœud|node) \\d/.test(document.querySelector('[data-testid=tolerance] .addresses')?.textContent.replaceAll('\u{a0}', ' '))";
    world.browser.wait_for("the name of the leader", leader).await;
    world.browser.click("[data-testid=language]").await;
    world.browser.wait_for_text("[data-testid=tolerance] .addresses", "Raft term").await;
    world.browser.wait_for("the name of the leader", leader).await;
}
