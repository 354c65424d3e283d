//! Tests browser settings and navigation: larger text, forced colours, and the back button.

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;
use serde_json::json;

use crate::support::browser::Look;
use crate::support::world::World;

const PAGES: [&str; 7] = ["/admin", "/bookings", "/nodes/0", "/live", "/performance", "/settings", "/guide"];

/// WCAG 2.2, success criterion 1.4.4: text resized to 200 %.
#[tokio::test]
async fn text_of_twice_the_size_runs_off_no_page() {
    let look = Look { text_px: 32, ..Look::default() };
    let world = World::with(ClusterOptions::default(), look).await;
    world.log_in("admin").await;
    for path in PAGES {
        world.open(path).await;
        world.browser.wait_for("the page", "return document.querySelector('main h1')").await;
        world.browser.wait_for("the loaded sections", "return !document.querySelector('[data-state=loading]')").await;
        let root = "return parseFloat(getComputedStyle(document.documentElement).fontSize)";
        assert_eq!(world.browser.run(root).await.as_f64(), Some(32.0), "the page follows the user's font size");
        let over = world.browser.run("return document.documentElement.scrollWidth - innerWidth").await;
        assert!(over.as_f64().is_some_and(|over| over <= 0.0), "{path}: {over} px");
    }
}

/// Extensions and bookmarklets enlarge text by a style, of which media queries know nothing.
#[tokio::test]
async fn text_that_a_style_makes_twice_as_large_runs_off_no_page() {
    let world = World::start().await;
    world.log_in("admin").await;
    for path in PAGES {
        world.open(path).await;
        world.browser.wait_for("the page", "return document.querySelector('main h1')").await;
        world.browser.wait_for("the loaded sections", "return !document.querySelector('[data-state=loading]')").await;
        let over = "document.documentElement.style.fontSize = '200%'; \
                    return document.documentElement.scrollWidth - innerWidth";
        let over = world.browser.run(over).await;
        assert!(over.as_f64().is_some_and(|over| over <= 0.0), "{path}: {over} px");
    }
}

/// Regression test: while the page was loading, the monitor jumped by up to 85 px, and a click on a node's button hit
/// something else.
#[tokio::test]
async fn the_nodes_monitor_stays_where_it_is_while_the_page_loads() {
    let world = World::with(ClusterOptions { with_proxies: true, ..ClusterOptions::default() }, Look::default()).await;
    world.log_in("admin").await;
    let record = "window.tops = new Set(); (function look() {
        const monitor = document.querySelector('[data-testid=nodes-monitor]');
        if (monitor) tops.add(Math.round(monitor.getBoundingClientRect().top + scrollY));
        requestAnimationFrame(look);
    })()";
    world.browser.before_every_page(record).await;
    for width in [1440, 1000, 800] {
        world.browser.resize(width, 900).await;
        // The answers arrive one after another.
        for index in 0..3 {
            let delay = Fault::Slow(Duration::from_millis(150 * (index as u64 + 1)));
            world.cluster.fault(index, delay).await.expect("a proxy before every node");
        }
        world.open("/admin").await;
        world.browser.wait_for_element("[data-testid=cluster-sentence][data-kind=agree]").await;
        world.browser.wait_for_element("[data-testid=stats][data-state=ready]").await;
        let tops = world.browser.run("return [...tops]").await;
        assert_eq!(tops.as_array().map(Vec::len), Some(1), "{width} px: the monitor was at {tops}");
    }
}

/// Forced colours remove backgrounds and shadows, so these must not be the only carriers of information.
#[tokio::test]
async fn in_forced_colours_states_are_words_and_controls_have_an_edge() {
    let world = World::start().await;
    world.log_in("admin").await;
    let forced = json!({"features": [{"name": "forced-colors", "value": "active"}]});
    world.browser.devtools("Emulation.setEmulatedMedia", forced).await;
    world.browser.wait_for("forced colours", "return matchMedia('(forced-colors: active)').matches").await;
    world.wait_until_all_healthy().await;
    world.cluster.kill(1).expect("the node is killed");
    world.wait_for_state(1, "failed").await;
    let wordless = "return [...document.querySelectorAll('[data-testid=node]')]
        .filter(node => !node.querySelector('.node-state')?.textContent.trim()).length";
    assert_eq!(world.browser.run(wordless).await, 0, "every node has its state as text");
    let edgeless = "return [...document.querySelectorAll('main button.btn, main input, main select')]
        .filter(control => control.checkVisibility() && control.type !== 'checkbox' && control.type !== 'radio'
            && parseFloat(getComputedStyle(control).borderTopWidth) === 0)
        .map(control => control.outerHTML.slice(0, 120))";
    assert_eq!(world.browser.run(edgeless).await, json!([]));
}

/// After navigating back, a page works whether the browser has kept it in memory or loads it again.
#[tokio::test]
async fn back_and_forward_lead_to_a_page_that_goes_on() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(1, "healthy").await;
    world.browser.goto("about:blank").await;
    world.cluster.kill(1).expect("the node is killed");
    world.browser.back().await;
    world.browser.wait_for_element("main[data-page=admin]").await;
    world.wait_for_state(1, "failed").await;
    world.browser.click("a[href='/live']").await;
    world.browser.wait_for_element("main[data-page=live]").await;
    world.browser.back().await;
    world.browser.wait_for_element("main[data-page=admin]").await;
    world.browser.forward().await;
    world.browser.wait_for_element("main[data-page=live]").await;
}
