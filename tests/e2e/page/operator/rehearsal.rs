//! A rehearsal of an operator's day: nodes are killed, stopped, cut off and restarted while the page is open. In no frame
//! may it say two things.

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::json;

use crate::support::browser::Look;
use crate::support::world::World;

/// Records every frame in which the parts of the page contradict each other. The kinds of situations are ordered from the
/// worst.
const RECORD: &str = "
    window.contradictions = [];
    const order = ['offline', 'unreachable', 'stopped', 'misconfigured', 'cut', 'degraded', 'recovering', 'checking', 'ok'];
    const worst = {failed: 'degraded', probing: 'degraded', suspect: 'degraded', recovering: 'recovering', unknown: 'checking', healthy: 'ok'};
    const text = element => element?.textContent.replaceAll('\\u00a0', ' ') ?? '';
    (function look() {
        const situations = [...document.querySelectorAll('[data-testid=situation]')];
        const nodes = [...document.querySelectorAll('[data-testid=node]')];
        const status = document.querySelector('[data-testid=cluster-status]');
        if (situations.length && nodes.length && status) {
            const kind = situations[0].dataset.kind;
            const healthy = nodes.filter(node => node.dataset.nodeState === 'healthy' && !node.dataset.problems).length;
            const found = {
                'two situations': situations.some(one => one.dataset.kind !== kind),
                'better news than a node': nodes.some(node => order.indexOf(kind) > order.indexOf(worst[node.dataset.nodeState])),
                'another number of healthy nodes': Number(status.dataset.healthy) !== healthy,
                'another number in the title': !document.title.includes(`${healthy}/${nodes.length}`),
                'a failed node in use': nodes.some(node => ['failed', 'probing'].includes(node.dataset.nodeState) && node.dataset.current === 'true'),
                // A node that returns may lead, and say so in its report, before this browser uses it again.
                'a dead node that leads': nodes.some(node => node.dataset.appearance === 'failed'
                    && [...node.querySelectorAll('.tag:not([hidden])')].some(tag => tag.textContent === 'leader')),
                'another cause in a banner': document.querySelector('#barrier-title'),
                'two leaders': document.querySelector('[data-kind=two-leaders]'),
                'two notices': document.querySelectorAll('[data-testid=notice]').length > 1,
            };
            for (const [what, is] of Object.entries(found)) {
                if (is && !contradictions.some(one => one.what === what)) {
                    contradictions.push({what, kind, headline: text(document.querySelector('.situation')), title: document.title,
                        nodes: nodes.map(node => node.dataset.nodeState)});
                }
            }
        }
        requestAnimationFrame(look);
    })()";

fn situation(kind: &str) -> String {
    format!(".situation[data-kind={kind}]")
}

impl World {
    /// Waits for a situation, and checks that the page has never contradicted itself on the way.
    async fn displays(&self, kind: &str) {
        self.browser.wait_for_element(&situation(kind)).await;
        assert_eq!(self.browser.run("return window.contradictions").await, json!([]), "until {kind}");
    }
}

/// Waits until all is well again, which takes longer after each failure of the same node.
async fn recovery(world: &World) {
    let is_well = format!("return !!document.querySelector('{}')", situation("ok"));
    for _ in 0..600 {
        if world.browser.run(&is_well).await == json!(true) {
            return world.displays("ok").await;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    panic!("the nodes are not healthy after two minutes");
}

async fn begin(look: Look) -> World {
    let options = ClusterOptions { with_links: true, election_ms: Some((900, 1_800)), ..ClusterOptions::default() };
    let world = World::with(options, look).await;
    world.browser.before_every_page(RECORD).await;
    world.log_in("admin").await;
    world.displays("ok").await;
    world
}

#[tokio::test]
async fn whatever_happens_to_the_nodes_the_page_says_one_thing() {
    let world = begin(Look::default()).await;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let others: Vec<usize> = (0..3).filter(|node| *node != leader).collect();
    world.cluster.kill(leader).unwrap();
    world.displays("degraded").await;
    world.cluster.kill(others[0]).unwrap();
    world.displays("stopped").await;
    world.browser.wait_for_text(".situation", "Réservations interrompues depuis").await;
    world.cluster.kill(others[1]).unwrap();
    world.displays("unreachable").await;
    world.cluster.restart(others[0]).await.unwrap();
    world.displays("stopped").await;
    // The former leader is the second to return, with its old term.
    world.cluster.restart(leader).await.unwrap();
    world.displays("degraded").await;
    world.cluster.restart(others[1]).await.unwrap();
    world.displays("recovering").await;
    world.browser.wait_for_element("[data-testid=incident][data-kind=stopped][data-open=false]").await;
}

/// The controls on the first screen beside the header.
const CONTROLS: &str = "return [...document.querySelectorAll('main a, main button, main input, main select, main summary, main [tabindex=\"0\"]')]
    .filter(control => control.checkVisibility({visibilityProperty: true}) && control.getBoundingClientRect().top < innerHeight).length";

#[tokio::test]
async fn the_first_screen_of_a_healthy_cluster_has_few_controls_and_all_that_an_operator_needs() {
    let world = begin(Look::default()).await;
    world.browser.resize(1_280, 800).await;
    world.browser.wait_for_element("[data-testid=charts][data-state=ready]").await;
    let controls = world.browser.run(CONTROLS).await;
    assert!(controls.as_u64().is_some_and(|count| (1..=16).contains(&count)), "{controls} controls");
    for css in ["[data-testid=charts]", "[data-testid=incidents-latest]", "[data-testid=node]:last-child"] {
        let fits = format!("return document.querySelector('{css}').getBoundingClientRect().bottom <= innerHeight");
        assert_eq!(world.browser.run(&fits).await, json!(true), "{css} is on the first screen");
    }
}

/// Saves a picture of the screen every second for ten seconds, if `VCUBE_PICTURES` names a folder for them.
async fn pictures(world: &World, name: &str) {
    let Some(folder) = std::env::var_os("VCUBE_PICTURES") else { return };
    for second in 0..10 {
        let path = std::path::Path::new(&folder).join(format!("{name}-{second}.png"));
        std::fs::write(path, world.browser.picture().await).expect("the folder can be written");
        tokio::time::sleep(Duration::from_millis(900)).await;
    }
}

#[tokio::test]
#[ignore = "takes minutes: cargo xtask test --long"]
async fn the_whole_rehearsal_in_both_languages_on_a_wide_and_a_narrow_screen() {
    for (language, width, height, dark) in [("fr", 1_280, 800, false), ("en", 360, 740, true)] {
        let world = begin(Look { width, height, dark, language, ..Look::default() }).await;
        let step = async |name: &str, kind: &str| {
            pictures(&world, &format!("{language}-{width}-{name}")).await;
            world.displays(kind).await;
        };
        step("healthy", "ok").await;
        world.cluster.kill(0).unwrap();
        step("one-killed", "degraded").await;
        world.cluster.restart(0).await.unwrap();
        step("one-restarted", "recovering").await;
        recovery(&world).await;
        world.cluster.pause(1).unwrap();
        step("one-frozen", "degraded").await;
        world.cluster.resume(1).unwrap();
        recovery(&world).await;
        world.cluster.cut(0, 2).unwrap();
        step("cut", "cut").await;
        world.cluster.heal(0, 2).unwrap();
        recovery(&world).await;
        world.cluster.kill(0).unwrap();
        world.cluster.kill(2).unwrap();
        step("two-dead", "stopped").await;
        world.cluster.kill(1).unwrap();
        step("all-dead", "unreachable").await;
        for (node, kind) in [(2, "stopped"), (0, "degraded"), (1, "recovering")] {
            world.cluster.restart(node).await.unwrap();
            step(&format!("restarted-{node}"), kind).await;
        }
        recovery(&world).await;
    }
}
