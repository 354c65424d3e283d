//! Programs that use the page like a person and keep the result. They are no tests: `cargo xtask record` runs them.

use std::fs;
use std::path::PathBuf;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::{timetable, traffic};
use serde_json::{Value, json};

use crate::sessions::stored::builds::{EXPORTS, NOTE, REQUEST_TIMEOUT_MS, VEHICLE_NAME, export};
use crate::support::browser::{Browser, Look};
use crate::support::world::{World, epoch_ms};

/// Returns the file or folder to write.
fn destination() -> PathBuf {
    std::env::var_os("VCUBE_RECORDING").expect("VCUBE_RECORDING names what to write: run `cargo xtask record`").into()
}

/// Clicks an element that may be in a closed menu.
async fn activate(browser: &Browser, test_id: &str) {
    browser.wait_for_element(&format!("[data-testid={test_id}]")).await;
    browser.run(&format!("document.querySelector('[data-testid={test_id}]').click()")).await;
}

#[tokio::test]
#[ignore = "writes the picture of the README"]
async fn picture() {
    let look = Look { language: "en", has_interface: true, ..Look::default() };
    let world = World::with(ClusterOptions::default(), look).await;
    timetable::publish(&world.cluster.url(0)).await.expect("departures");
    let travellers = tokio::spawn(traffic::run(world.cluster.urls(), traffic::GENTLE_MS));
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let failed = world.current().await;
    world.cluster.kill(failed).expect("a running node");
    world.wait_for_state(failed, "failed").await;
    world.cluster.wait_for_leader().await.expect("a leader");
    world.browser.wait_for_element("[data-testid=incident][data-open=true]").await;
    // The charts need some measurements.
    tokio::time::sleep(std::time::Duration::from_secs(15)).await;
    // The response times may still be those of the first checks, which have waited for the page to be drawn.
    activate(&world.browser, "nodes-refresh").await;
    world.browser.wait_for_element("[data-testid=nodes-refresh]:not([aria-busy=true])").await;
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    fs::write(destination(), world.browser.picture().await).expect("the picture is written");
    travellers.abort();
}

/// Returns everything that the page has stored in the browser.
async fn storage(browser: &Browser) -> Value {
    let script = "const result = request => new Promise((done, failed) => { \
                    request.onsuccess = () => done(request.result); request.onerror = failed; \
                  }); \
                  const databases = []; \
                  for (const {name, version} of await indexedDB.databases()) { \
                    const database = await result(indexedDB.open(name)), stores = {}; \
                    for (const store of database.objectStoreNames) { \
                      const read = database.transaction(store).objectStore(store); \
                      const [keys, values] = await Promise.all([read.getAllKeys(), read.getAll()].map(result)); \
                      stores[store] = keys.map((key, place) => [key, values[place]]); \
                    } \
                    database.close(); \
                    databases.push({name, version, stores}); \
                  } \
                  return {localStorage: {...localStorage}, sessionStorage: {...sessionStorage}, databases}";
    browser.run_async(script).await
}

/// Changes settings, and leaves an incident with a note, the report of a drill and a performance test.
async fn work_as_administrator(world: &World) {
    let browser = &world.browser;
    world.log_in("admin").await;
    activate(browser, "language").await;
    world.open("/settings").await;
    browser.wait_for_element("#settings-timeout").await;
    browser.run("document.getElementById('settings-timeout').value = ''").await;
    browser.type_into("#settings-timeout", REQUEST_TIMEOUT_MS).await;
    browser.click("[data-testid=settings-save]").await;

    world.open_and_settle("/performance").await;
    let test = json!({ "numberOfProviders": 2, "seatsPerProvider": 40, "numberOfNodes": 3, "numberOfUsers": 6,
                       "testDurationMinutes": 0.1 });
    let run = format!("{{method: 'POST', body: {test}, idempotent: true}}");
    browser.run_async(&format!("return await apiService.fetchWithFailover('/api/performance-test/run', {run})")).await;
    browser.reload().await;
    browser.wait_for_element("[data-testid=run]").await;

    world.open_and_settle("/nodes/1").await;
    browser.click("[data-testid=node-switch]").await;
    browser.click("[data-testid=drill-start]").await;
    browser.wait_for_element("[data-testid=node-detail][data-node-state=failed]").await;
    activate(browser, "drill-stop").await;
    browser.wait_for_element("[data-testid=drill-report]:not([data-back-ms=''])").await;

    world.open_and_settle("/admin").await;
    world.cluster.kill(1).expect("a running node");
    browser.wait_for_element("[data-testid=incident][data-open=true]").await;
    world.cluster.restart(1).await.expect("the node starts");
    browser.wait_for("the end", "return !document.querySelector('[data-testid=incident][data-open=true]')").await;
}

#[tokio::test]
#[ignore = "writes a folder of tests/fixtures/stored"]
async fn stored() {
    let (world, folder) = (World::start().await, destination());
    let browser = &world.browser;
    let save = |name: &str, text: &str| fs::write(folder.join(name), text).expect("the file is written");
    fs::create_dir_all(&folder).expect("the folder");
    work_as_administrator(&world).await;
    save("journal.json", &export(browser, "nodes-export").await);
    // Earlier builds have the incidents on /admin.
    browser.run("document.querySelector('[data-testid=to-incidents]')?.click()").await;
    browser.type_into("[data-testid=incident-note]", &format!("{NOTE}\u{e007}")).await;
    browser.wait_for("the note", "return (await apiService.incidents()).some(incident => incident.note)").await;
    for (file, page, button) in EXPORTS {
        if !file.starts_with("incidents") {
            world.open(page).await;
        }
        save(file, &export(browser, button).await);
    }
    let administrator = storage(browser).await;

    activate(browser, "logout").await;
    world.log_in("provider").await;
    browser.click("[data-testid=vehicle-new]").await;
    browser.type_into("#vehicle-name", VEHICLE_NAME).await;
    let kept = |text| format!("return JSON.stringify([sessionStorage, localStorage]).includes('{text}')");
    browser.wait_for("the draft", &kept(VEHICLE_NAME)).await;
    let provider = storage(browser).await;

    world.open("/provider").await;
    activate(browser, "logout").await;
    world.log_in("user").await;
    world.open("/user?vehicle=v-mtl-qc").await;
    browser.click("[data-testid=seat][data-available=true]").await;
    (0..world.cluster.len()).for_each(|node| world.cluster.pause(node).expect("a running node"));
    browser.click("[data-testid=reserve]").await;
    browser.wait_for("the unfinished booking", &kept("/reservations/")).await;
    let user = storage(browser).await;

    let all = json!({ "recordedAtMs": epoch_ms().round(), "nodes": world.cluster.urls(),
                      "admin": administrator, "provider": provider, "user": user });
    save("browser.json", &format!("{all:#}\n"));
}
