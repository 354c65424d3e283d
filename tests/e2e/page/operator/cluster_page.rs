//! Tests the cluster page with real nodes that are isolated from each other, killed or stopped: its findings, and how
//! soon they appear.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::interface::accessibility::{ENTER, axe, check, check_in_both_languages, tab_to};
use crate::support::answers::answer_with;
use crate::support::browser::{Look, js};
use crate::support::world::World;

/// The time within which every event between nodes has to be reported.
const NAMED_WITHIN: Duration = Duration::from_secs(5);
/// The time until all nodes agree that a killed node is down: three failed tests, and two intervals for the
/// information to spread.
const AGREED_WITHIN: Duration = Duration::from_secs(10);

fn sentence(kind: &str) -> String {
    format!("[data-testid=cluster-sentence][data-kind={kind}]")
}

fn opinion(from: &str, to: usize, rest: &str) -> String {
    format!("[data-testid=opinion][data-from='{from}'][data-to='{to}']{rest}")
}

/// Starts a cluster whose connections can be blocked, and opens `/cluster` until all nodes agree.
async fn watched(nodes: usize, account: &str) -> World {
    // Longer election timeouts than usual, because the machine also runs a browser and the leader is irrelevant here.
    let options =
        ClusterOptions { nodes, with_links: true, election_ms: Some((900, 1_800)), ..ClusterOptions::default() };
    let world = World::with(options, Look { height: 1_400, ..Look::default() }).await;
    world.give_session(account).await;
    world.open("/cluster").await;
    world.browser.wait_for_element("main[data-page=cluster]").await;
    world.browser.wait_for_element(&sentence("agree")).await;
    world
}

impl World {
    /// Returns how long it takes until an element matches `css`.
    async fn shown_after(&self, css: &str) -> Duration {
        let began = Instant::now();
        self.browser.wait_for_element(css).await;
        began.elapsed()
    }

    async fn says(&self, words: &str) {
        let script = format!(
            "return document.querySelector('[data-testid=cluster-sentence]').textContent.replaceAll('\\u00a0', ' ')\
             .includes({})",
            js(words)
        );
        self.browser.wait_for(&format!("the sentence says {words:?}"), &script).await;
    }
}

#[tokio::test]
async fn three_nodes_that_reach_each_other_agree_and_each_opinion_says_how_it_was_come_by() {
    let world = watched(3, "researcher").await;
    world.browser.wait_for_element(&format!("{}[data-may-fail='1']", sentence("agree"))).await;
    world.says("Tous les nœuds communiquent entre eux").await;
    let well = "[data-state=correct][data-stale=false]";
    for from in ["browser", "0", "1", "2"] {
        for to in (0..3).filter(|to| to.to_string() != from) {
            world.browser.wait_for_element(&opinion(from, to, well)).await;
        }
    }
    // Node 1 does not test node 2 itself, but receives the information from another node.
    world.browser.wait_for_element(&opinion("1", 2, "[data-how=heard]")).await;
    world.browser.wait_for_element(&opinion("2", 1, "[data-how=tested]")).await;
    world.browser.wait_for_text(&opinion("2", 1, ""), "ms").await;
    assert_eq!(world.browser.count("[data-testid=opinion]").await, 9, "a node has no opinion about itself");
    assert_eq!(world.browser.count("[data-testid=hypercube] [data-testid=test-edge]").await, 5);
    world.browser.wait_for_element("[data-testid=test-edge][data-from='2'][data-to='1']").await;
    world.browser.wait_for_text("[data-testid=cube-remark]", "VCube").await;
    world.browser.click("[data-testid=cube-table]").await;
    world.browser.wait_for_text("[data-testid=cluster-tests] tbody tr:nth-child(3) td", "0 et 1").await;
    assert_eq!(world.browser.count("[data-testid=elect]").await, 0, "only administrators can start an election");
    // The administrator's start page contains the summary.
    world.browser.click("[data-testid=logout]").await;
    world.log_in("admin").await;
    world.browser.wait_for_element(&format!("main[data-page=admin] {}[data-may-fail='1']", sentence("agree"))).await;
    world.browser.click("header a[href='/cluster']").await;
    world.browser.wait_for_element("main[data-page=cluster]").await;
}

#[tokio::test]
async fn the_drawing_of_the_nodes_is_updated_in_place() {
    let world = watched(3, "researcher").await;
    world.browser.run("window.drawn = [...document.querySelectorAll('.cube-node')]").await;
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element(".cube-node[data-state=faulty]").await;
    let kept = world.browser.run("return drawn.map(node => node.isConnected)").await;
    assert_eq!(kept, json!([true, true, true]));
}

#[tokio::test]
async fn a_way_that_is_cut_in_one_direction_is_named_in_either_direction_within_five_seconds() {
    let world = watched(3, "researcher").await;
    for (from, to) in [(0, 1), (1, 0), (2, 0)] {
        let began = Instant::now();
        world.cluster.cut(from, to).unwrap();
        world.says(&format!("le nœud {from} n’atteint plus le nœud {to}")).await;
        let named = began.elapsed();
        println!("that {from} no longer reaches {to} was named after {named:?}");
        assert!(named <= NAMED_WITHIN, "{named:?}");
        world.browser.wait_for_element(&sentence("one-way-cut")).await;
        world.browser.wait_for_element(&opinion(&from.to_string(), to, "[data-state=faulty]")).await;
        world.browser.wait_for_element(&opinion(&to.to_string(), from, "[data-state=correct]")).await;
        world.cluster.heal(from, to).unwrap();
        world.browser.wait_for_element(&sentence("agree")).await;
    }
}

#[tokio::test]
async fn a_split_is_named_with_its_sides_within_five_seconds_and_no_old_opinion_stays_green() {
    let world = watched(5, "researcher").await;
    world.browser.run(NOTE_OLD_GREEN).await;
    let (majority, minority) = ([0, 1, 2], [3, 4]);
    let began = Instant::now();
    for one in majority {
        for other in minority {
            world.cluster.cut(one, other).unwrap();
            world.cluster.cut(other, one).unwrap();
        }
    }
    world.browser.wait_for_element(&sentence("split")).await;
    let named = began.elapsed();
    println!("the split was named after {named:?}");
    assert!(named <= NAMED_WITHIN, "{named:?}");
    world.says("les nœuds 0, 1 et 2 ont la majorité, les nœuds 3 et 4").await;
    world.browser.wait_for_element(&format!("{}[data-may-fail='0']", sentence("split"))).await;
    for one in majority {
        for other in minority {
            world.cluster.heal(one, other).unwrap();
            world.cluster.heal(other, one).unwrap();
        }
    }
    world.browser.wait_for_element(&format!("{}[data-may-fail='2']", sentence("agree"))).await;
    assert_eq!(world.browser.run("return window.oldGreen").await, json!([]));
}

/// Records every cell that displays a node as correct although the age in the cell shows that the information is
/// outdated.
const NOTE_OLD_GREEN: &str = "window.oldGreen = []; \
    const look = () => { \
      for (const cell of document.querySelectorAll('[data-testid=opinion][data-state=correct][data-stale=false]')) { \
        const age = /(\\d+)\\u00a0s(?!\\w)/.exec(cell.querySelector('.opinion-more').textContent); \
        if (age && Number(age[1]) > 5) window.oldGreen.push(cell.outerHTML); \
      } \
      requestAnimationFrame(look); \
    }; look();";

#[tokio::test]
async fn a_killed_node_is_agreed_upon_and_what_it_said_is_old_at_once() {
    let world = watched(3, "admin").await;
    world.browser.run(NOTE_OLD_GREEN).await;
    let began = Instant::now();
    world.cluster.kill(2).unwrap();
    let old = world.shown_after(&opinion("2", 0, "[data-stale=true]")).await;
    println!("what the killed node said was called old after {old:?}");
    assert!(old <= Duration::from_secs(4), "{old:?}");
    world.browser.wait_for_element(&format!("{}[data-may-fail='0']", sentence("agree"))).await;
    let agreed = began.elapsed();
    println!("all agreed on the killed node after {agreed:?}");
    assert!(agreed <= AGREED_WITHIN, "{agreed:?}");
    world.says("Injoignable : le nœud 2.").await;
    for from in ["browser", "0", "1"] {
        world.browser.wait_for_element(&opinion(from, 2, "[data-state=faulty][data-stale=false]")).await;
    }
    let green = "[data-testid=opinion][data-from='2'][data-state=correct][data-stale=false]";
    assert_eq!(world.browser.count(green).await, 0, "the opinions of a dead node do not count");
    // With two of three nodes left, no leadership transfer is offered, because another failure would leave no
    // majority.
    for index in [0, 1] {
        let button = format!("[data-testid=elect][data-node-index='{index}'][aria-disabled=true]");
        world.browser.wait_for_element(&button).await;
    }
    assert_eq!(world.browser.run("return window.oldGreen").await, json!([]));
    world.cluster.kill(1).unwrap();
    world.browser.wait_for_element(&format!("{}[data-may-fail='0']", sentence("no-quorum"))).await;
    world.cluster.restart(1).await.unwrap();
    world.cluster.restart(2).await.unwrap();
    world.browser.wait_for_element(&format!("{}[data-may-fail='1']", sentence("agree"))).await;
}

#[tokio::test]
async fn a_stopped_node_has_no_green_cell_while_nobody_hears_from_it_and_agrees_again_when_it_goes_on() {
    let world = watched(3, "researcher").await;
    world.cluster.pause(1).unwrap();
    let stopped = Instant::now();
    let green = "return !document.querySelector('[data-from=\"1\"][data-state=correct][data-stale=false], \
                 [data-to=\"1\"][data-state=correct][data-stale=false]')";
    world.browser.wait_for("the node is nowhere displayed as correct", green).await;
    println!("nothing green was left of the stopped node after {:?}", stopped.elapsed());
    world.browser.wait_for_element(&format!("{}[data-may-fail='0']", sentence("agree"))).await;
    world.cluster.resume(1).unwrap();
    world.browser.wait_for_element(&format!("{}[data-may-fail='1']", sentence("agree"))).await;
}

#[tokio::test]
async fn a_hidden_page_asks_nobody_and_believes_nothing_old_when_it_is_shown_again() {
    let world = watched(3, "researcher").await;
    world
        .browser
        .run("window.asked = 0; const real = window.fetch; window.fetch = (request, ...rest) => { \
              if (String(request.url ?? request).includes('/api/cluster/view')) asked += 1; return real(request, ...rest) }")
        .await;
    world.browser.wait_for("requests for the view", "return asked > 3").await;
    world.browser.show(false).await;
    world.browser.wait_for("the page is hidden", "return document.visibilityState === 'hidden'").await;
    // Requests in progress are sent within a second.
    tokio::time::sleep(Duration::from_secs(1)).await;
    let before = world.browser.run("return asked").await;
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert_eq!(world.browser.run("return asked").await, before);
    world.browser.show(true).await;
    world.browser.wait_for_element(&sentence("agree")).await;
}

#[tokio::test]
async fn with_the_refresh_off_the_page_looks_once_says_that_it_stands_still_and_can_be_turned_on() {
    let world = watched(3, "researcher").await;
    let browser = &world.browser;
    browser.run("localStorage['vcube.monitor.interval'] = 'off 10'").await;
    browser.reload().await;
    browser.wait_for_element(&sentence("agree")).await;
    browser.wait_for_element(&opinion("0", 1, "[data-state=correct][data-stale=false]")).await;
    browser.wait_for_text("[data-testid=cluster-paused]", "désactivée · contrôlés").await;

    // The round waits for the frozen node, and that does not make the answers of the others old.
    world.cluster.pause(2).unwrap();
    browser.click("[data-testid=cluster-paused] [data-testid=nodes-refresh]").await;
    browser.wait_for_element(&opinion("browser", 2, ":not([data-state=correct])")).await;
    assert_eq!(browser.count(&opinion("browser", 1, "[data-state=correct]")).await, 1);
    world.cluster.resume(2).unwrap();

    browser.click("[data-testid=cluster-paused] [data-testid=nodes-auto-refresh]").await;
    world.cluster.cut(0, 1).unwrap();
    browser.wait_for_element(&sentence("one-way-cut")).await;
}

const PASSED: &str = "[data-testid=cluster-check][data-grade=pass]";

#[tokio::test]
async fn a_cluster_that_is_well_passes_all_twelve_checks_and_a_killed_node_turns_the_margin_red_alone() {
    let world = watched(3, "admin").await;
    let measured = "return !!document.querySelector('[data-testid=cluster-check]:not([data-grade=unknown])') \
        && !document.querySelector('[data-testid=cluster-check][data-grade=unknown]')";
    world.browser.wait_for("every check is made without a click", measured).await;
    // Other work on the machine may delay individual responses, so a measurement with failed checks is repeated.
    let all = format!(
        "const again = document.querySelector('[data-testid=checks-measure]:not([aria-busy])'); \
         const passed = document.querySelectorAll('{PASSED}').length === 12; \
         if (again && !passed) again.click(); return passed"
    );
    world.browser.wait_for("twelve passed checks", &all).await;
    world.browser.wait_for_text("[data-testid=checks-tally]", "12 sur 12").await;
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element("[data-check=margin][data-grade=fail]").await;
    world.browser.wait_for_text("[data-check=margin]", "prochaine panne").await;
    let others = "return document.querySelectorAll('[data-grade=fail]').length";
    assert_eq!(world.browser.run(others).await, json!(1));
    // In a new measurement, a node that does not answer must not count as one that refuses the page's origin. A
    // measurement that began before the node was killed has to end first.
    world.browser.wait_for_element("[data-testid=checks-measure]:not([aria-busy])").await;
    world.browser.click("[data-testid=checks-measure]").await;
    world.browser.wait_for_element("[data-testid=checks-measure]:not([aria-busy])").await;
    world.browser.wait_for_text("[data-check=cors][data-grade=pass]", "2 nœuds").await;
}

#[tokio::test]
async fn before_a_node_is_relieved_the_page_says_whether_a_majority_remains_and_who_will_lead() {
    let world = watched(3, "admin").await;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    assert_eq!(world.browser.count("[data-testid=without-node][data-majority=true]").await, 3);
    let relieve = format!("[data-testid=relieve][data-node-index='{leader}']:not([aria-disabled])");
    tab_to(&world.browser, &relieve).await;
    world.browser.press(ENTER).await;
    world.browser.wait_for_text("dialog[open]", "le quorum est conservé").await;
    tab_to(&world.browser, "dialog[open] [data-testid=confirm-accept]").await;
    world.browser.press(ENTER).await;
    world.browser.wait_for_element("[data-testid=elect-result][data-led-ms][data-cluster-ms]").await;
    let next = world.cluster.wait_for_leader().await.unwrap();
    assert_ne!(next, leader);
    // Another failure would now leave no majority, so no node can be relieved, and the page displays the reason in
    // advance.
    world.cluster.kill(leader).unwrap();
    world
        .browser
        .wait_for_element(&format!("[data-testid=relieve][data-node-index='{next}'][aria-disabled=true]"))
        .await;
    world.browser.wait_for_element("[data-testid=without-node][data-majority=false]").await;
}

/// Regression test: a dialog that had been left open made a node the leader that travellers no longer reached.
#[tokio::test]
async fn an_open_dialog_withdraws_its_offer_when_the_node_can_no_longer_lead() {
    let world = watched(3, "admin").await;
    let follower = (world.cluster.wait_for_leader().await.unwrap() + 1) % 3;
    world.browser.click(&format!("[data-testid=elect][data-node-index='{follower}']:not([aria-disabled])")).await;
    world.browser.wait_for_element("dialog[open] [data-testid=confirm-accept]").await;

    world.cluster.kill(follower).unwrap();
    world.browser.wait_for_text("dialog[open] [data-testid=elect-withdrawn]", "Ne répond pas").await;
    assert_eq!(world.browser.count("dialog[open] [data-testid=confirm-accept]").await, 0);
}

/// Reserves and cancels seats at one node until it is told to stop. Returns the number of reservations and the
/// failures.
async fn book(world: &World, node: usize, stop: Arc<AtomicBool>) -> tokio::task::JoinHandle<(usize, Vec<String>)> {
    let client = world.cluster.client(node).unwrap().login_demo("user").await.unwrap();
    tokio::spawn(async move {
        let (mut booked, mut failed) = (0, Vec::new());
        while !stop.load(Ordering::Relaxed) {
            match client.book_any("v-mtl-qc").await {
                Ok(made) => {
                    booked += 1;
                    let cancelled = client.put(&format!("/reservations/{}/cancel", made.id), &json!({})).await;
                    failed.extend(cancelled.err().map(|error| error.to_string()));
                }
                Err(error) => failed.push(error.to_string()),
            }
        }
        (booked, failed)
    })
}

#[tokio::test]
async fn an_administrator_lets_a_node_lead_by_keyboard_knows_the_cost_and_sees_what_it_took_and_no_booking_is_lost() {
    let world = watched(3, "admin").await;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let target = (leader + 1) % 3;
    let of = |index: usize, rest: &str| format!("[data-testid=elect][data-node-index='{index}']{rest}");
    world.browser.wait_for_element(&of(leader, "[aria-disabled=true]")).await;
    world.browser.wait_for_element(&of(target, ":not([aria-disabled])")).await;
    let before = world.reservations_at(target, "user").await.len();
    let stop = Arc::new(AtomicBool::new(false));
    let booking = book(&world, (leader + 2) % 3, stop.clone()).await;
    tab_to(&world.browser, &of(leader, "")).await;
    world.browser.press(ENTER).await;
    assert_eq!(world.browser.count("dialog[open]").await, 0, "the node is already the leader");
    tab_to(&world.browser, &of(target, "")).await;
    world.browser.press(ENTER).await;
    world.browser.wait_for_text("dialog[open]", "Les réservations attendent").await;
    world.browser.wait_for_text("dialog[open]", &format!("{leader} devient suiveur")).await;
    world.browser.press("\u{e00c}").await;
    world.browser.wait_for("the dialog is gone", "return !document.querySelector('dialog[open]')").await;
    let focused = format!("return document.activeElement?.matches({})", js(&of(target, "")));
    assert_eq!(world.browser.run(&focused).await, Value::Bool(true), "the focus returns to the button");
    assert_eq!(world.cluster.wait_for_leader().await.unwrap(), leader, "a cancelled dialog changes nothing");
    world.browser.press(ENTER).await;
    tab_to(&world.browser, "dialog[open] [data-testid=confirm-accept]").await;
    world.browser.press(ENTER).await;
    world.browser.wait_for_element("[data-testid=elect-result][data-led-ms][data-stall-ms]").await;
    let took = world.browser.attribute("[data-testid=elect-result]", "data-led-ms").await.unwrap();
    let stall = world.browser.attribute("[data-testid=elect-result]", "data-stall-ms").await.unwrap();
    println!("node {target} led after {took} ms; no leader was seen for {stall} ms");
    world.browser.wait_for_text("[data-testid=elect-result]", &format!("{target} est devenu leader")).await;
    world.browser.wait_for_element(&of(target, "[aria-disabled=true]")).await;
    assert_eq!(world.cluster.wait_for_leader().await.unwrap(), target);
    stop.store(true, Ordering::Relaxed);
    let (booked, failed) = booking.await.unwrap();
    println!("{booked} bookings went on meanwhile");
    assert!(booked > 0 && failed.is_empty(), "{booked} booked, and failed: {failed:?}");
    let kept = world.reservations_at(target, "user").await;
    assert_eq!(kept.len(), before + booked, "no booking is lost or duplicated");
    assert_eq!(world.browser.count("[data-testid=elect-result][hidden]").await, 0);
}

#[tokio::test]
async fn backends_without_a_view_are_said_not_to_tell_and_nothing_is_an_error() {
    let options = ClusterOptions { older: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.give_session("admin").await;
    world.open("/cluster").await;
    world.browser.wait_for_element(&format!("{}[data-may-fail='1']", sentence("waiting"))).await;
    world.says("Aucun nœud ne signale").await;
    for from in 0..3 {
        world.browser.wait_for_text(&format!("[data-testid=witness][data-from='{from}'] th"), "Ne signale pas").await;
        world.browser.wait_for_element(&opinion("browser", from, "[data-state=correct]")).await;
    }
    assert_eq!(world.browser.count(".notice-down, [role=alert]:not(:empty)").await, 0);
}

#[tokio::test]
async fn the_page_has_no_violation_whatever_is_the_case_and_fits_the_narrowest_screen() {
    let axe = axe();
    let world = watched(3, "admin").await;
    world.browser.click("[data-testid=cube-table]").await;
    check_in_both_languages(&world.browser, &axe, "who reaches whom, all agree").await;
    let follower = (world.cluster.wait_for_leader().await.unwrap() + 1) % 3;
    world.browser.click(&format!("[data-testid=elect][data-node-index='{follower}']")).await;
    world.browser.wait_for_element("dialog[open]").await;
    check(&world.browser, &axe, "the question before a node leads").await;
    world.browser.press("\u{e00c}").await;
    world.cluster.cut(0, 1).unwrap();
    world.browser.wait_for_element(&sentence("one-way-cut")).await;
    check_in_both_languages(&world.browser, &axe, "a cut").await;
    world.cluster.heal(0, 1).unwrap();
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element(&format!("{}[data-may-fail='0']", sentence("agree"))).await;
    check_in_both_languages(&world.browser, &axe, "a killed node").await;
    world.browser.resize(320, 640).await;
    check_in_both_languages(&world.browser, &axe, "on a narrow screen").await;
    for _ in 0..2 {
        let over = world.browser.run("return document.documentElement.scrollWidth - innerWidth").await;
        assert!(over.as_f64().is_some_and(|over| over <= 0.0), "{over} px");
        world.browser.run("document.querySelector('[data-testid=language]').click()").await;
    }
}

/// Regression test: on a busy machine, the check of access left a node out.
#[tokio::test]
async fn a_node_is_accessible_although_one_request_of_the_measurement_is_lost() {
    let world = World::start().await;
    let lose_the_first = "if (path !== '/api/metrics/raft/current' || window.hasLost) return;
                          window.hasLost = true;
                          throw new TypeError('Failed to fetch');";
    answer_with(&world.browser, lose_the_first).await;
    world.give_session("admin").await;

    world.open("/cluster").await;
    world.browser.wait_for_text("[data-check=cors][data-grade=pass]", "3 nœuds").await;
}
