//! Tests the streams that are open while nodes are displayed: a dead node is detected before its next health check.

use serde_json::{Value, json};

use crate::support::world::World;

/// Counts the page's open streams by the address of the node.
const COUNT_STREAMS: &str = "
    window.streams = [];
    const send = window.fetch;
    window.fetch = (asked, ...rest) => {
        const url = asked.url ?? String(asked);
        const answer = send(asked, ...rest);
        if (url.includes('/events/stream')) {
            const stream = {origin: new URL(url).origin, signal: asked.signal, over: false};
            window.streams.push(stream);
            answer.catch(() => { stream.over = true; });
        }
        return answer;
    };
    window.openStreams = () => window.streams.filter(one => !one.over && !one.signal.aborted).map(one => one.origin);
    const tabs = new BroadcastChannel('test.streams');
    let onAnswer = null;
    tabs.onmessage = ({data}) => data === 'ask' ? tabs.postMessage(window.openStreams()) : onAnswer?.(data);
    window.openStreamsOfAllTabs = () => new Promise(resolve => {
        onAnswer = others => resolve([...window.openStreams(), ...others].sort());
        tabs.postMessage('ask');
    });";

/// Opens an administrator's page whose monitor has a stream to every node.
async fn watching() -> World {
    let world = World::start().await;
    world.browser.before_every_page(COUNT_STREAMS).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.browser.wait_for("one stream per node", "return window.openStreams().length === 3").await;
    world
}

/// Returns the journal entries in which the node became suspect.
async fn suspicions_of(world: &World, node: usize) -> Vec<Value> {
    let url = world.cluster.urls()[node].clone();
    let journal = world.browser.run_async("return await window.apiService.journal()").await;
    let suspected =
        |event: &&Value| event["kind"] == "node-changed" && event["to"] == "suspect" && event["node"] == url;
    journal.as_array().into_iter().flatten().filter(suspected).map(|event| event["reason"].clone()).collect()
}

#[tokio::test]
async fn a_node_that_is_killed_is_known_by_its_stream_whether_it_serves_the_page_or_not() {
    let world = watching().await;
    let home = world.current().await;
    let other = (home + 1) % 3;
    for node in [other, home] {
        // On a busy machine, a slow response may have made the node suspect before.
        let earlier = suspicions_of(&world, node).await.len();
        world.cluster.kill(node).unwrap();
        world.wait_for_state(node, "failed").await;
        assert_eq!(suspicions_of(&world, node).await[earlier..], ["stream-lost"], "node {node}");
        world.cluster.restart(node).await.unwrap();
        world.browser.wait_for("one stream per node", "return window.openStreams().length === 3").await;
    }
}

#[tokio::test]
async fn a_node_that_is_stopped_is_known_by_the_heartbeats_that_do_not_come() {
    let world = watching().await;
    let stopped = (world.current().await + 1) % 3;
    world.cluster.pause(stopped).unwrap();
    let elsewhere = format!("[data-testid=node][data-node-index='{stopped}']:not([data-node-state=healthy])");
    world.browser.wait_for_element(&elsewhere).await;
    // A read that was sent to the node meanwhile may have detected the silence first.
    let suspicions = suspicions_of(&world, stopped).await;
    assert!(suspicions == ["stream-lost"] || suspicions == ["silent"], "{suspicions:?}");
    world.cluster.resume(stopped).unwrap();
    world.browser.wait_for("one stream per node", "return window.openStreams().length === 3").await;
}

#[tokio::test]
async fn a_browser_has_one_stream_to_each_node_however_many_tabs_show_them_and_none_while_all_are_hidden() {
    let world = watching().await;
    let first = world.browser.tab().await;
    let mut nodes = world.cluster.urls();
    nodes.sort();
    let second = world.browser.open_tab().await;
    world.browser.take_tab(&second).await;
    world.browser.before_every_page(COUNT_STREAMS).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let shared = "const all = await window.openStreamsOfAllTabs(); return all.length === 3 ? all : null";
    let mut together = Value::Null;
    while together.is_null() {
        together = world.browser.run_async(shared).await;
    }
    assert_eq!(together, json!(nodes));
    world.browser.take_tab(&first).await;
    world.browser.goto("about:blank").await;
    world.browser.take_tab(&second).await;
    world.browser.wait_for("the streams of the second tab", "return window.openStreams().length === 3").await;
    world.browser.show(false).await;
    world.browser.wait_for("no stream", "return window.openStreams().length === 0").await;
    world.browser.show(true).await;
    world.browser.wait_for("the streams again", "return window.openStreams().length === 3").await;
}
