//! Opens what an earlier version stored in a browser. The fixture here is written by hand, to have a value for every
//! key; `builds` opens what real builds wrote. `src/browser/storage/tests.rs` checks the formats that need no browser.

pub mod builds;

use serde_json::{Value, json};

use crate::support::world::{World, epoch_ms};

/// Returns the fixture with the nodes of this cluster, and with recent times: old incidents are deleted.
fn stored(nodes: &[String]) -> String {
    let text = include_str!("../../../fixtures/stored/browser.json");
    let recent = format!("{:.0}", epoch_ms() - 200_000.0);
    let text = text.replace("http://localhost:8080", &nodes[0]).replace("http://localhost:8081", &nodes[1]);
    text.replace("17660000", &recent[..8])
}

#[tokio::test]
async fn what_an_earlier_version_stored_in_this_browser_is_used() {
    let world = World::start().await;
    world.open("/login").await;
    let urls = world.cluster.urls();
    let store = format!(
        "const stored = {}; \
         for (const [key, value] of Object.entries(stored.localStorage)) localStorage.setItem(key, value); \
         await new Promise((done, failed) => {{ \
           const request = indexedDB.open('vcube', 1); \
           request.onupgradeneeded = () => request.result.createObjectStore('incidents'); \
           request.onerror = failed; \
           request.onsuccess = () => {{ \
             const write = request.result.transaction('incidents', 'readwrite'); \
             const texts = stored['indexedDB vcube 1 incidents']; \
             texts.forEach(text => write.objectStore('incidents').put(text, JSON.parse(text).began_ms)); \
             write.oncomplete = () => {{ request.result.close(); done(); }}; \
           }}; \
         }}); \
         return true",
        stored(&urls)
    );
    assert_eq!(world.browser.run_async(&store).await, Value::Bool(true));
    world.log_in("admin").await;
    let looks = "return [document.documentElement.lang, document.documentElement.dataset.theme]";
    assert_eq!(world.browser.run(looks).await, json!(["en", "dark"]));
    let preferred = "const {nodes, preferred} = await apiService.nodesHealthStatus(); \
                     return [nodes.map(node => node.url), preferred]";
    // The settings of this browser list two nodes, the second one first.
    assert_eq!(world.browser.run_async(preferred).await, json!([[urls[1], urls[0]], 0]));
    let notes = "const kept = await apiService.incidents(); return kept[0]?.note === 'Redémarrage prévu'";
    world.browser.wait_for("the incident with its note", notes).await;
    world.open("/performance").await;
    world.browser.wait_for_element("[data-testid=run][data-test=test-1]").await;
    world.open("/nodes/1").await;
    world.browser.wait_for_element("[data-testid=drill-report]").await;
}
