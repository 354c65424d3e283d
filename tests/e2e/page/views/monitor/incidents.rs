//! The record of a gateway, on the overview and in the history.

use serde_json::{Value, json};

use super::{REFRESH, SITUATION, administrator};
use crate::sessions::stored::builds::export;
use crate::support::answers::turn;
use crate::support::browser::Browser;
use crate::support::display::{CONTENT, PARTS, visible, yields};
use crate::support::world::World;

const CAVEATS: &str = "[data-testid=record-caveats]";
const OTHER_CLOCK: &str = "Times are by the server’s clock, which is * this device’s. Check both clocks.";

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
        "Not watched|gateway not running**|04:00:00 · 4 h",
    ];
    yields(browser, "[data-testid=incidents-latest] .line", PARTS, &lines).await;
    yields(browser, "[data-testid=last-booking]", CONTENT, &["Last booking: 2 h **ago"]).await;
    yields(browser, "[data-testid=incidents-latest] p", CONTENT, &[OTHER_CLOCK]).await;
}

async fn trouble_with_the_record_is_said(browser: &Browser) {
    let becomes = async |storage| {
        turn(browser, storage).await;
        browser.click(REFRESH).await;
    };
    becomes("failing").await;
    let situation = "The gateways’ record cannot be loaded.|3 of 3 nodes are healthy.|This page would not see bookings fail.* is not cached.";
    yields(browser, &format!(".situation[data-tone=warn] {SITUATION}"), PARTS, &[situation]).await;
    yields(browser, CAVEATS, CONTENT, &["The record of 127.0.0.1:* cannot be loaded*"]).await;

    for (storage, caveat) in
        [("full", "The disk of * is full*"), ("damaged", "* is damaged*"), ("later-version", "* later version*")]
    {
        becomes(storage).await;
        yields(browser, CAVEATS, CONTENT, &[caveat]).await;
    }

    becomes("memory").await;
    yields(browser, &format!("{SITUATION} h2, {CAVEATS}"), CONTENT, &["Bookings are working", OTHER_CLOCK]).await;
}

async fn the_history_has_times_and_facts(browser: &Browser) {
    let origin = ["Recorded on the server since 8 Mar 2030, 12:00, for all*", "The record of * ends with a restart*"];
    yields(browser, "[data-testid=incidents] > p", CONTENT, &origin).await;

    let heads = [
        "Bookings stopped|without*|10 Mar 2030, 09:30:00 → 09:41:00|lasted 11 min",
        "Node 2 was down|10 Mar 2030, 09:29:00 → 09:42:00|lasted 13 min",
        "Node 1 was down|10 Mar 2030, 09:00:00 → 10:01:00|lasted 1 h 1 min",
        "Not watched|gateway*|10 Mar 2030, 04:00:00 → 08:00:00|lasted 4 h",
        "Node 0 was slow|bookings continued|8 Mar 2030, 14:00:00 → 9 Mar 2030, 06:00:00|lasted 16 h",
    ];
    yields(browser, ".incident:nth-child(-n+5) .incident-head", PARTS, &heads).await;
    let facts = ["none succeeded for 11 min", "cause: timed out", "cause: connection refused or lost"];
    yields(browser, ".incident:nth-child(-n+3) .incident-facts", CONTENT, &facts).await;
    yields(
        browser,
        ".incident:nth-child(-n+5)",
        &visible("one.querySelectorAll('input').length"),
        &["1", "1", "1", "0", "1"],
    )
    .await;
}

async fn the_timeline_has_the_availability_of_a_day_and_of_a_month(browser: &Browser) {
    const PRESSED: &str = ".timeline-head [aria-pressed=true], .timeline-head [aria-disabled=true]";
    yields(browser, ".timeline-lane", PARTS, &["Bookings|99%", "Node 0|100%", "Node 1|94.9%", "Node 2|98.9%"]).await;
    yields(
        browser,
        ".timeline",
        &visible("one.ariaLabel"),
        &["Timeline from 9 Mar 2030, 12:0* to 10 Mar 2030, 12:0*, incidents: 4"],
    )
    .await;
    yields(browser, ".timeline-edges span", CONTENT, &["9 Mar 2030, 12:0*", "10 Mar 2030, 12:0*"]).await;
    let legend = [
        "timeline-available available",
        "**timeline-slow degraded",
        "timeline-bar unavailable",
        "**timeline-planned maintenance",
        "timeline-unwatched not watched",
        "Percentages are of the watched time (20 h)*",
    ];
    yields(
        browser,
        ".timeline-legend > span",
        &visible("(one.querySelector('path')?.classList ?? '') + one.textContent"),
        &legend,
    )
    .await;
    yields(browser, PRESSED, CONTENT, &["24 hours"]).await;

    browser.click("[data-testid=timeline-month]").await;
    yields(browser, ".timeline-share", CONTENT, &["99.5%", "100%", "97.6%", "99.5%"]).await;
    yields(browser, PRESSED, CONTENT, &["30 days"]).await;
    browser.click("[data-testid=timeline-farther]").await;
    yields(browser, PRESSED, CONTENT, &["Zoom out"]).await;
}

async fn all_incidents_are_displayed_and_exported(browser: &Browser) {
    const MORE: &str = "[data-testid=incidents-all]";
    yields(browser, MORE, CONTENT, &["Show all 25 incidents"]).await;
    assert_eq!(browser.count(".incident").await, 20);

    let exported: Vec<Value> = serde_json::from_str(&export(browser, "incidents-json").await).unwrap();
    assert_eq!((exported.len(), &exported[1]["nodes"]), (25, &json!(["/node/2"])));
    let table = export(browser, "incidents-csv").await;
    assert_eq!(table.lines().count(), 26);
    assert!(table.replace('"', "").contains("2030-03-10 09:30:00,2030-03-10 09:41:00,660"), "{table}");

    browser.click(MORE).await;
    yields(browser, MORE, CONTENT, &[]).await;
    assert_eq!(browser.count(".incident").await, 25);
}
