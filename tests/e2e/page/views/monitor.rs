//! The operator's overview and the history of incidents.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::many::NodeBehaviour;
use serde_json::{Value, json};

use crate::failover::scale::{Crowd, crowd};
use crate::operator::display::{PARTS, has, shows};
use crate::operator::maintenance::{ALERTS, give_back, row};
use crate::sessions::stored::builds::export;
use crate::support::answers::turn;
use crate::support::browser::{Browser, Look};
use crate::support::world::{World, serve};

const SITUATION: &str = ".situation-text";
const REFRESH: &str = "[data-testid=nodes-refresh]:not([aria-busy])";
const CAVEATS: &str = "[data-testid=record-caveats]";
const ACCEPT: &str = "dialog[open] [data-testid=confirm-accept]";

/// Starts a cluster, and an English browser in UTC with the session of an administrator. `config` gets the nodes' addresses.
async fn administrator(nodes: usize, config: impl FnOnce(&[String]) -> Value) -> World {
    let options = ClusterOptions { nodes, ..ClusterOptions::default() };
    let (cluster, browser) =
        tokio::join!(Cluster::start(options), Browser::start(Look { language: "en", ..Look::default() }));
    let cluster = cluster.unwrap();
    let site = serve(&config(&cluster.urls()).to_string()).await;
    browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": "UTC" })).await;

    let world = World { browser, site, cluster };
    world.give_session("admin").await;
    world
}

#[tokio::test]
async fn the_overview_says_how_each_node_does_and_what_to_do_when_one_dies() {
    let world = administrator(3, |urls| json!({ "nodes": urls })).await;
    let browser = &world.browser;
    let seats = book_two_seats_and_cancel_one(&world).await;
    browser.before_every_page(ALERTS).await;
    world.open_and_settle("/admin").await;

    all_is_said_to_be_well(browser).await;
    each_node_has_its_row(&world).await;
    bookings_and_seats_are_counted(browser, seats).await;
    there_are_no_failures_to_reset(browser).await;
    the_preferred_node_is_tagged(browser).await;
    alerts_are_turned_off_and_on(browser).await;
    a_dead_node_is_named_with_its_remedy(&world).await;
}

/// Returns the number of all seats.
async fn book_two_seats_and_cancel_one(world: &World) -> u64 {
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let signed_in = async |account| world.cluster.client(leader).unwrap().login_demo(account).await.unwrap();
    let traveller = signed_in("user").await;
    traveller.book_any("v-mtl-qc").await.unwrap();
    let cancelled = traveller.book_any("v-mtl-qc").await.unwrap();
    traveller.put(&format!("/reservations/{}/cancel", cancelled.id), &()).await.unwrap().success().unwrap();

    signed_in("admin").await.get("/api/admin/stats").await.unwrap().value()["totalSeats"].as_u64().unwrap()
}

async fn all_is_said_to_be_well(browser: &Browser) {
    let situation = "Everything is working|3 of 3 nodes are healthy. One may fail without any interruption.";
    has(browser, SITUATION, PARTS, &[situation]).await;
    shows(browser, "[data-testid=way-out], [data-testid=connection-lost], .unlisted, .nodes-filters, .nodes-none", &[])
        .await;

    let nothing = "No incidents since this browser started monitoring*|Without the record of a gateway*";
    has(browser, "[data-testid=incidents-latest] .panel", PARTS, &[nothing]).await;
}

async fn each_node_has_its_row(world: &World) {
    let browser = &world.browser;
    has(browser, ".nodes-head", PARTS, &["Node|Status|Response|Last checks|Last seen"]).await;
    let link = "`${one.textContent} ${one.pathname}`";
    has(browser, ".node .node-name", link, &["Node 0 /nodes/0", "Node 1 /nodes/1", "Node 2 /nodes/2"]).await;
    shows(browser, ".node-url", &world.cluster.urls().iter().map(String::as_str).collect::<Vec<_>>()).await;

    has(browser, ".node-condition", PARTS, &["healthy"; 3]).await;
    shows(browser, "[data-testid=node-latency]", &["* *s"; 3]).await;
    has(browser, &row(1, " .check-bar"), "one.title", &["Last checks, node 1: * succeeded"]).await;
    let labels = ["Use node 1 in this browser", "Take out of service… – node 1"];
    has(browser, &row(1, " .node-actions button:enabled:not(.is-refused)"), "one.ariaLabel", &labels).await;
}

async fn bookings_and_seats_are_counted(browser: &Browser, seats: u64) {
    shows(
        browser,
        "[data-testid=stats] p",
        &[&format!("1 active · {} of {seats} seats free all bookings →", seats - 1)],
    )
    .await;
    has(browser, ".minute-bars", "one.ariaLabel", &["2 in the last hour"]).await;
    shows(browser, ".minute-scale span", &["2", "1", "0"]).await;

    let height = r"[...one.getAttribute('d').matchAll(/v-(\d+)/g)].reduce((sum, bar) => sum + Number(bar[1]), 0)";
    has(browser, ".minute-bar", height, &["100"]).await;
    let ago = "Math.round((Date.now() - Date.parse(`1970-01-01T${one.textContent}Z`)) % 86_400_000 / 600_000) * 10";
    has(browser, ".minute-times span:not(:last-child)", ago, &["60", "30"]).await;
}

async fn there_are_no_failures_to_reset(browser: &Browser) {
    browser.click("[data-testid=nodes-reset]").await;
    shows(browser, ".notice-text", &["No failed nodes to reset."]).await;
}

async fn the_preferred_node_is_tagged(browser: &Browser) {
    let tags = ".node .tag";
    let with_row = "`${one.closest('.node').dataset.nodeIndex} ${one.textContent}`";
    shows(browser, ".monitor-preference", &[]).await;
    browser.click(&row(1, " [data-testid=node-switch]")).await;
    shows(browser, ".notice-text", &["Node 1 is now the preferred node of this browser."]).await;
    has(browser, &format!("{tags}:nth-child(-n+2)"), with_row, &["1 in use", "1 preferred"]).await;
    has(browser, "[data-testid=node-switch]", "one.ariaDisabled", &["null", "true", "null"]).await;

    browser.click("[data-testid=undo]").await;
    shows(browser, &format!(".monitor-preference, {tags}:nth-child(2)"), &[]).await;
}

async fn alerts_are_turned_off_and_on(browser: &Browser) {
    const SWITCH: &str = "[data-testid=nodes-alerts]";
    let state = "[one.checked, localStorage['vcube.alerts'], told].join(' ')";
    browser.click("[data-testid=nodes-menu]").await;
    browser.click(SWITCH).await;
    has(browser, SWITCH, state, &["false off"]).await;

    browser.run("Notification.permission = 'denied'; Notification.requestPermission = async () => 'denied'").await;
    browser.click(SWITCH).await;
    shows(browser, ".notice-text", &["Notifications are blocked for this site.*"]).await;
    has(browser, SWITCH, state, &["false off"]).await;

    browser.run("Notification.requestPermission = async () => Notification.permission = 'granted'").await;
    browser.click(SWITCH).await;
    has(browser, SWITCH, state, &["true on Alerts are on. They will look like this."]).await;
    browser.press("\u{e00c}").await;
    shows(browser, "#nodes-menu-panel", &[]).await;
}

async fn a_dead_node_is_named_with_its_remedy(world: &World) {
    const IS_ICON_MARKED: &str = "return document.querySelector('link[rel=icon]').href.includes('c4122d')";
    let browser = &world.browser;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let dead = if leader == 2 { 1 } else { 2 };
    assert_eq!(browser.run(IS_ICON_MARKED).await, false);

    world.cluster.kill(dead).unwrap();
    browser.click(REFRESH).await;
    let margin = "2 of 3 nodes are healthy. If another one fails, bookings stop.";
    has(browser, SITUATION, PARTS, &[&format!("Bookings continue. Node {dead} is down.|{margin}|Start node {dead}.")])
        .await;
    has(
        browser,
        "[data-testid=way-out]",
        "`${one.textContent} ${one.pathname}`",
        &[&format!("Find the cause /nodes/{dead}")],
    )
    .await;

    has(browser, &row(dead, " .node-condition"), PARTS, &["down for * s|no connection|Reset"]).await;
    shows(browser, &row(dead, " [data-testid=node-latency]"), &["–"]).await;
    shows(browser, &row(leader, " .tag:nth-child(n+3)"), &["leader"]).await;
    shows(browser, ".node .tag:nth-child(n+3)", &["leader"]).await;
    let refusal = format!("Node {dead} cannot be counted on. Without node *");
    has(browser, ".node-service.is-refused", "one.title", &[&refusal, &refusal]).await;

    has(browser, "[data-testid=incident]", PARTS, &[&format!("Node {dead} is down|ongoing · * s")]).await;
    browser.wait_for("a mark on the icon", IS_ICON_MARKED).await;
    let is_seen_earlier = "(one.querySelector('.cell-main').textContent.match(/\\d+/) ?? 0) \
        - (one.querySelector('[data-testid=node-last-checked]').textContent.match(/\\d+/) ?? 0) > 0";
    has(browser, &row(dead, " .node-cell-ages:not(:has(.visually-hidden))"), is_seen_earlier, &["true"]).await;
}

#[tokio::test]
async fn a_maintenance_is_confirmed_with_its_risk_and_is_listed_with_its_reason() {
    let world = administrator(5, |urls| json!({ "nodes": urls[..4] })).await;
    let browser = &world.browser;
    world.open_and_settle("/admin").await;
    has(browser, "[data-testid=unlisted-node]", PARTS, &["Member with id 4|answers"]).await;
    shows(browser, "[data-testid=cluster-sentence]", &["2 may fail without any interruption."]).await;

    the_question_names_the_risk_and_can_be_declined(browser).await;
    a_reason_has_at_most_two_hundred_characters(browser).await;
    the_next_maintenance_leaves_nothing_to_spare(browser).await;
    give_back(browser, 2).await;
    the_history_has_the_maintenance(browser).await;
}

async fn the_question_names_the_risk_and_can_be_declined(browser: &Browser) {
    browser.click(&row(2, " [data-testid=node-maintenance]")).await;
    let risk = "While it is stopped, bookings continue even if 1 other node fails.";
    let question =
        ["Take node 2 out of service?", "Everybody’s pages leave node 2.*", risk, "Cancel", "Take out of service"];
    shows(browser, "dialog[open] > :is(h2, p), dialog[open] button", &question).await;

    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    shows(browser, "dialog[open], [data-maintenance]", &[]).await;
}

async fn a_reason_has_at_most_two_hundred_characters(browser: &Browser) {
    let enter = async |reason: String| {
        let field = "document.getElementById('maintenance-reason')";
        browser
            .run(&format!("{field}.value = '{reason}'; {field}.dispatchEvent(new Event('input', {{bubbles: true}}))"))
            .await;
        browser.click(ACCEPT).await;
    };
    browser.click(&row(2, " [data-testid=node-maintenance]")).await;
    enter("é".repeat(201)).await;
    shows(browser, "dialog[open] #maintenance-reason-note", &["Shorten it to 200 characters."]).await;

    enter(format!(" {} ", longest_reason())).await;
    has(browser, &row(2, " .node-condition"), PARTS, &[&format!("out of service: safe to stop|{}", longest_reason())])
        .await;
    shows(browser, ".node-service", &["Take out*", "Take out*", "Return to service", "Take out*"]).await;
    shows(browser, "dialog[open], [data-testid=notice]", &[]).await;
}

fn longest_reason() -> String {
    "Café, thé.".repeat(20)
}

async fn the_next_maintenance_leaves_nothing_to_spare(browser: &Browser) {
    browser.click(&row(3, " [data-testid=node-maintenance]")).await;
    shows(browser, "dialog[open] > p", &["*node 3*", "If another node fails while it is stopped, bookings stop."])
        .await;
    has(browser, "#maintenance-reason", "one.value", &[""]).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
}

async fn the_history_has_the_maintenance(browser: &Browser) {
    browser.click("[data-testid=to-incidents]").await;
    let entry = format!("Node 2 was out of service|maintenance, by *|* → *|lasted * s|{}", longest_reason());
    has(browser, ".incident[data-kind=maintenance] .incident-head", PARTS, &[&entry]).await;
    shows(browser, ".incident[data-kind=maintenance] input", &[]).await;
    assert_eq!(browser.count(".timeline-lane:nth-child(3) .timeline-planned[d]").await, 1);
}

#[tokio::test]
async fn the_record_of_a_gateway_is_listed_drawn_and_exported_on_its_own_clock() {
    let world = administrator(3, |_| json!({ "nodes": ["/node/0", "/node/1", "/node/2"] })).await;
    let browser = &world.browser;
    play_the_gateway(&world).await;
    world.open_and_settle("/admin").await;

    the_overview_has_the_latest_four(browser).await;
    trouble_with_the_record_is_said(browser).await;
    browser.click("[data-testid=to-incidents]").await;
    the_history_has_times_and_facts(browser).await;
    the_timeline_has_the_availability_of_a_day_and_of_a_month(browser).await;
    all_incidents_are_displayed_and_exported(browser).await;
}

/// Answers as a gateway whose clock shows noon on 10 March 2030. [`turn`] chooses its storage, or makes its record fail.
async fn play_the_gateway(world: &World) {
    let script = format!(
        r"const [nodes, send, opened] = [{}, window.fetch, Date.now()];
          const at = time => Date.parse(`2030-03-${{time}}Z`);
          const entry = (kind, nodes, began, ended, more) => ({{kind, nodes, began: at(began), ended: ended && at(ended), ...more}});
          const earlier = Array.from({{length: 20}}, (_, n) => entry('lagging', [0], `08T12:${{10 + n}}:00`, `08T12:${{10 + n}}:30`));
          const latest = [
              entry('slow', [0], '08T14:00', '09T06:00', {{booked: true}}),
              entry('watched', [0, 1, 2], '08T12:00', '10T04:00'),
              entry('stopped', [1, 2], '10T09:30', '10T09:41', {{failed: 7}}),
              entry('down', [2], '10T09:29', '10T09:42', {{cause: 'timed-out'}}),
              entry('down', [1], '10T09:00', '10T10:01', {{cause: 'network'}}),
          ];
          window.fetch = async (request, ...rest) => {{
              const url = new URL(request.url ?? request, location.href);
              const [, node, path] = url.pathname.match(/^\/node\/(\d)(.*)/) ?? [];
              if (node) return send(new Request(nodes[node] + path + url.search, new Request(request, ...rest)));
              if (url.pathname !== '/status.json') return send(request, ...rest);
              if (sessionStorage.turn === 'failing') return new Response('Bad Gateway', {{status: 502}});

              const part = url.searchParams.get('before') === '20' ? {{ended: earlier, first: 0}} : {{ended: latest, first: 20}};
              const page = {{
                  format: 1, edition: 1, storage: sessionStorage.turn ?? 'memory', bookings: 'yes', lastBooking: at('10T10:00'),
                  open: [entry('watched', [0, 1, 2], '10T08:00')], notable: [], hasEarlier: part.first > 0, ...part,
              }};
              return Response.json(page, {{headers: {{'x-clock-ms': at('10T12:00:01') + Date.now() - opened}}}});
          }};",
        json!(world.cluster.urls())
    );
    world.browser.before_every_page(&format!("{{ {script} }}")).await;
}

async fn the_overview_has_the_latest_four(browser: &Browser) {
    let lines = [
        "Bookings stopped|without nodes 1 and 2 · 7 booking attempts failed|09:30:00 · 11 min",
        "Node 2 was down|09:29:00 · 13 min",
        "Node 1 was down|09:00:00 · 1 h 1 min",
        "Not watched|gateway not running*|04:00:00 · 4 h",
    ];
    has(browser, "[data-testid=incidents-latest] .line", PARTS, &lines).await;
    shows(browser, "[data-testid=last-booking]", &["Last booking: 2 h *ago"]).await;
    shows(browser, "[data-testid=incidents-latest] p", &[]).await;
}

async fn trouble_with_the_record_is_said(browser: &Browser) {
    let becomes = async |storage| {
        turn(browser, storage).await;
        browser.click(REFRESH).await;
    };
    becomes("failing").await;
    let situation = "The gateways’ record cannot be loaded.|3 of 3 nodes are healthy. This page would not see bookings fail.* is not cached.";
    has(browser, &format!(".situation[data-tone=warn] {SITUATION}"), PARTS, &[situation]).await;
    shows(browser, CAVEATS, &["The record of 127.0.0.1:* cannot be loaded*"]).await;

    for (storage, caveat) in
        [("full", "The disk of * is full*"), ("damaged", "* is damaged*"), ("later-version", "* later version*")]
    {
        becomes(storage).await;
        shows(browser, CAVEATS, &[caveat]).await;
    }

    becomes("memory").await;
    shows(browser, &format!("{SITUATION} h2, {CAVEATS}"), &["Everything is working"]).await;
}

async fn the_history_has_times_and_facts(browser: &Browser) {
    let origin = ["Recorded on the server since 8 Mar 2030, 12:00, for all*", "The record of * ends with a restart*"];
    shows(browser, "[data-testid=incidents] > p", &origin).await;

    let heads = [
        "Bookings stopped|without*|10 Mar 2030, 09:30:00 → 09:41:00|lasted 11 min",
        "Node 2 was down|10 Mar 2030, 09:29:00 → 09:42:00|lasted 13 min",
        "Node 1 was down|10 Mar 2030, 09:00:00 → 10:01:00|lasted 1 h 1 min",
        "Not watched|gateway*|10 Mar 2030, 04:00:00 → 08:00:00|lasted 4 h",
        "Node 0 was slow|bookings continued|8 Mar 2030, 14:00:00 → 9 Mar 2030, 06:00:00|lasted 16 h",
    ];
    has(browser, ".incident:nth-child(-n+5) .incident-head", PARTS, &heads).await;
    let facts = ["none succeeded for 11 min", "cause: timed out", "cause: connection refused or lost"];
    shows(browser, ".incident:nth-child(-n+3) .incident-facts", &facts).await;
    has(browser, ".incident:nth-child(-n+5)", "one.querySelectorAll('input').length", &["1", "1", "1", "0", "1"]).await;
}

async fn the_timeline_has_the_availability_of_a_day_and_of_a_month(browser: &Browser) {
    const PRESSED: &str = ".timeline-head [aria-pressed=true], .timeline-head [aria-disabled=true]";
    has(browser, ".timeline-lane", PARTS, &["Bookings|99%", "Node 0|100%", "Node 1|94.9%", "Node 2|98.9%"]).await;
    has(
        browser,
        ".timeline",
        "one.ariaLabel",
        &["Timeline from 9 Mar 2030, 12:0* to 10 Mar 2030, 12:0*, incidents: 4"],
    )
    .await;
    shows(browser, ".timeline-edges span", &["9 Mar 2030, 12:0*", "10 Mar 2030, 12:0*"]).await;
    let legend = [
        "timeline-available available",
        "*timeline-slow degraded",
        "timeline-bar unavailable",
        "*timeline-planned maintenance",
        "timeline-unwatched not watched",
        "Percentages are of the watched time (20 h)*",
    ];
    has(browser, ".timeline-legend > span", "(one.querySelector('path')?.classList ?? '') + one.textContent", &legend)
        .await;
    shows(browser, PRESSED, &["24 hours"]).await;

    browser.click("[data-testid=timeline-month]").await;
    shows(browser, ".timeline-share", &["99.5%", "100%", "97.6%", "99.5%"]).await;
    shows(browser, PRESSED, &["30 days"]).await;
    browser.click("[data-testid=timeline-farther]").await;
    shows(browser, PRESSED, &["Zoom out"]).await;
}

async fn all_incidents_are_displayed_and_exported(browser: &Browser) {
    const MORE: &str = "[data-testid=incidents-all]";
    shows(browser, MORE, &["Show all 25 incidents"]).await;
    assert_eq!(browser.count(".incident").await, 20);

    let exported: Vec<Value> = serde_json::from_str(&export(browser, "incidents-json").await).unwrap();
    assert_eq!((exported.len(), &exported[1]["nodes"]), (25, &json!(["/node/2"])));
    let table = export(browser, "incidents-csv").await;
    assert_eq!(table.lines().count(), 26);
    assert!(table.replace('"', "").contains("2030-03-10 09:30:00,2030-03-10 09:41:00,660"), "{table}");

    browser.click(MORE).await;
    shows(browser, MORE, &[]).await;
    assert_eq!(browser.count(".incident").await, 25);
}

#[tokio::test]
async fn a_large_cluster_begins_with_the_worst_nodes_and_can_be_filtered_searched_and_scrolled() {
    let crowd = crowd(24).await;
    let browser = &crowd.browser;
    crowd.wait_until_all_healthy().await;
    assert_eq!(browser.count(".node").await, 15, "only the rows near the visible ones are rendered");

    let_fail(&crowd, 20).await;
    lists(browser, ":nth-child(-n+3)", &["20", "0", "1"]).await;
    the_filter_by_state_counts_and_is_kept_in_the_address(browser).await;
    a_node_is_found_by_its_name_its_number_or_its_address(&crowd).await;
    the_rows_stay_while_one_has_the_focus(&crowd).await;
    scrolling_reaches_the_last_row(browser).await;
}

/// Waits until the rows that match `which` are those of these nodes.
async fn lists(browser: &Browser, which: &str, nodes: &[&str]) {
    has(browser, &format!(".node{which}"), "one.dataset.nodeIndex", nodes).await;
}

/// Makes a node fail and has it checked, without moving the focus.
async fn let_fail(crowd: &Crowd, node: usize) {
    crowd.nodes.behave(node - 1, NodeBehaviour::Failing);
    let failed = format!(
        "await apiService.performHealthCheck(); return (await apiService.nodesHealthStatus()).nodes[{node}].state === 'failed'"
    );
    crowd.browser.wait_for("the failure", &failed).await;
}

async fn the_filter_by_state_counts_and_is_kept_in_the_address(browser: &Browser) {
    shows(browser, "[data-testid=nodes-filter]", &["Tous (24)", "En difficulté (1)", "Sains (23)", "Inconnus (0)"])
        .await;
    browser.click("[data-filter=trouble]").await;
    lists(browser, "[aria-setsize='1']", &["20"]).await;
    shows(browser, "[data-filter][aria-pressed=true]", &["En difficulté (1)"]).await;
    assert_eq!(browser.address().await, "/admin?nodes=trouble");

    browser.click("[data-filter=unknown]").await;
    shows(browser, ".node, .nodes-none", &["Aucun nœud ne correspond au filtre."]).await;
    browser.click("[data-filter=all]").await;
    lists(browser, ":nth-child(2)", &["0"]).await;
    assert_eq!(browser.address().await, "/admin");
}

async fn a_node_is_found_by_its_name_its_number_or_its_address(crowd: &Crowd) {
    let search = async |text: &str| {
        let field = "document.querySelector('[data-testid=nodes-search]')";
        crowd
            .browser
            .run(&format!("{field}.value = '{text}'; {field}.dispatchEvent(new Event('input', {{bubbles: true}}))"))
            .await;
    };
    for (text, node) in [(" Nœud 2 ", "2"), (&crowd.urls[7]["http://".len()..], "7")] {
        search(text).await;
        lists(&crowd.browser, "", &[node]).await;
    }

    // Some addresses may contain the number too.
    search("13").await;
    lists(&crowd.browser, "[data-node-index='13']", &["13"]).await;
    search("").await;
    lists(&crowd.browser, "[aria-setsize='24']:first-child", &["20"]).await;
}

async fn the_rows_stay_while_one_has_the_focus(crowd: &Crowd) {
    let browser = &crowd.browser;
    browser.run("document.querySelector('[data-testid=node-switch]').focus()").await;
    let_fail(crowd, 22).await;
    shows(browser, "[data-filter=trouble]", &["En difficulté (2)"]).await;
    lists(browser, ":nth-child(-n+3)", &["20", "0", "1"]).await;

    browser.run("document.activeElement.blur()").await;
    has(browser, ".node:nth-child(-n+2)", "['20', '22'].includes(one.dataset.nodeIndex)", &["true"; 2]).await;
}

async fn scrolling_reaches_the_last_row(browser: &Browser) {
    browser.run("const list = document.querySelector('.nodes'); list.scrollTop = list.scrollHeight").await;
    lists(browser, "[aria-posinset='24']", &["23"]).await;
    let rows_above = "parseInt(one.style.paddingTop) / 64 + one.children.length + ' ' + one.style.paddingBottom";
    has(browser, ".node-list", rows_above, &["24 0px"]).await;
}
