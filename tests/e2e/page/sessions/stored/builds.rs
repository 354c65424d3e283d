//! Opens what earlier builds stored in a browser, and compares today's exports of it with theirs. `cargo xtask record stored`
//! wrote each folder of `tests/fixtures/stored`. Its tokens belong to a cluster that no longer exists.

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::support::browser::{Browser, js};
use crate::support::world::World;

/// What `recordings::stored` types into the page.
pub const NOTE: &str = "Power supply, \"B\" side; replaced";
pub const REQUEST_TIMEOUT_MS: &str = "7000";
pub const VEHICLE_NAME: &str = "Express 60";

/// The exported files, each with the page and the button that save it.
pub const EXPORTS: [(&str, &str, &str); 5] = [
    ("incidents.json", "/admin/incidents", "incidents-json"),
    ("incidents.csv", "/admin/incidents", "incidents-csv"),
    ("performance.json", "/performance", "export-json"),
    ("performance.csv", "/performance", "export-csv"),
    ("settings.json", "/settings", "settings-export"),
];

/// Returns the file that a button saves.
pub async fn export(browser: &Browser, test_id: &str) -> String {
    let button = format!("[data-testid={test_id}]:not(:disabled, [aria-disabled=true])");
    browser.wait_for_element(&button).await;
    let script = format!(
        "let saved; URL.createObjectURL = file => {{ saved = file; return 'blob:x'; }}; \
         document.querySelector('{button}').click(); \
         return new TextDecoder('utf-8', {{ignoreBOM: true}}).decode(await saved.arrayBuffer())"
    );
    browser.run_async(&script).await.as_str().expect("a text").to_owned()
}

/// The folder of one build.
struct Recording {
    folder: PathBuf,
    browser: Value,
}

fn recordings() -> Vec<Recording> {
    let folders = fs::read_dir("../fixtures/stored").expect("the fixtures").flatten().map(|entry| entry.path());
    let read = |folder: PathBuf| {
        let browser = fs::read_to_string(folder.join("browser.json")).expect("what the browser stored");
        Recording { folder, browser: serde_json::from_str(&browser).expect("JSON") }
    };
    let all: Vec<Recording> = folders.filter(|path| path.is_dir()).map(read).collect();
    assert!(all.len() >= 2);
    all
}

impl Recording {
    /// Replaces the recorded nodes by those of `world`.
    fn moved(&self, text: &str, world: &World) -> String {
        let recorded = self.browser["nodes"].as_array().expect("nodes").iter().filter_map(Value::as_str).enumerate();
        let marked = recorded.fold(text.to_owned(), |text, (node, url)| text.replace(url, &format!("<node {node}>")));
        (0..world.cluster.len())
            .fold(marked, |text, node| text.replace(&format!("<node {node}>"), &world.cluster.url(node)))
    }

    fn file(&self, name: &str, world: &World) -> String {
        self.moved(&fs::read_to_string(self.folder.join(name)).expect(name), world)
    }

    /// Starts a browser with what `account` left behind, at the time of the recording. Only the addresses of the nodes, their
    /// cluster and the token are replaced.
    async fn restore(&self, account: &str) -> World {
        let world = World::start().await;
        let client = world.cluster.client(0).expect("a client").login_demo(account).await.expect("a login");
        let cluster = world.cluster.health(0).await.and_then(|health| health.cluster_id).expect("a cluster id");
        let tab = &self.browser[account]["sessionStorage"];
        let session: Value = serde_json::from_str(tab["vcube.session"].as_str().expect("a session")).expect("JSON");
        let recorded_cluster = tab["vcube.cluster"].as_str().and_then(|text| text.lines().next()).expect("a cluster");
        let stored = self
            .moved(&self.browser[account].to_string(), &world)
            .replace(session["token"].as_str().expect("a token"), &client.token.expect("a token"))
            .replace(recorded_cluster, &cluster);
        let behind = crate::support::world::epoch_ms().round() - self.browser["recordedAtMs"].as_f64().expect("a time");
        world
            .browser
            .before_every_page(&format!("{{ const now = Date.now; Date.now = () => now() - {behind}; }}"))
            .await;
        // A file of the site, so that the application does not run yet.
        world.open("/favicon.svg").await;
        let store = format!(
            "const stored = JSON.parse({}); \
             Object.assign(localStorage, stored.localStorage); \
             Object.assign(sessionStorage, stored.sessionStorage); \
             for (const {{name, version, stores}} of stored.databases) await new Promise((done, failed) => {{ \
               const request = indexedDB.open(name, version); \
               request.onupgradeneeded = () => Object.entries(stores).forEach(([name, entries]) => {{ \
                 const store = request.result.createObjectStore(name); \
                 entries.forEach(([key, value]) => store.put(value, key)); \
               }}); \
               request.onerror = failed; \
               request.onsuccess = () => done(request.result.close()); \
             }}); \
             return true",
            js(&stored)
        );
        assert_eq!(world.browser.run_async(&store).await, true);
        world
    }
}

/// Asserts that everything in `before` is in `now` too.
fn assert_within(before: &Value, now: &Value, place: &str) {
    match before {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, field)| assert_within(field, &now[name], &format!("{place}.{name}")));
        }
        Value::Array(entries) => {
            entries.iter().enumerate().for_each(|(i, entry)| assert_within(entry, &now[i], &format!("{place}[{i}]")));
        }
        Value::Number(number) => assert_eq!(now.as_f64(), number.as_f64(), "{place}"),
        _ => assert_eq!(now, before, "{place}"),
    }
}

/// Returns the first row of a CSV file by its headings, without the units that some builds added to them.
fn first_row(text: &str) -> serde_json::Map<String, Value> {
    let mut reader = csv::Reader::from_reader(text.as_bytes());
    let headings = reader.headers().expect("headings").clone();
    let row = reader.records().next().expect("a row").expect("as many cells as headings");
    let name = |heading: &str| heading.split(" (").next().unwrap_or_default().to_owned();
    let value = |cell: &str| cell.parse::<f64>().map_or_else(|_| json!(cell), |number| json!(number));
    headings.iter().map(name).zip(row.iter().map(value)).collect()
}

/// Compares two tables. `times` are columns whose notation has changed, each with its moment in ms since 1970.
fn assert_same_row(before: &str, now: &str, times: &[(&str, &Value)], place: &str) {
    let (mut before, now) = (first_row(before), first_row(now));
    for (column, moment) in times {
        before.remove(*column).expect(column);
        let second = moment.as_f64().expect("a time") as u64 / 1_000 % 60;
        let cell = now[*column].as_str().expect("a time");
        assert!(cell.split(':').nth(2).is_some_and(|end| end.starts_with(&format!("{second:02}"))), "{place}: {cell}");
    }
    assert_within(&before.into(), &now.into(), place);
}

#[tokio::test]
async fn an_administrator_keeps_session_settings_and_records_and_exports_no_less_than_before() {
    for recording in recordings() {
        let world = recording.restore("admin").await;
        let browser = &world.browser;
        world.open_and_settle("/nodes/1").await;
        browser.wait_for_element("html[lang=en] [data-testid=drill-report]").await;
        assert_eq!(browser.run_async("return (await apiService.nodesHealthStatus()).preferred").await, 1);
        let parsed = |text: &str| -> Value { serde_json::from_str(text).expect("JSON") };
        let incident = &parsed(&recording.file("incidents.json", &world))[0];
        let runs =
            parsed(recording.browser["admin"]["localStorage"]["vcube.performance.history"].as_str().expect("runs"));
        assert_eq!(incident["note"], NOTE);
        for (file, page, button) in EXPORTS {
            if !browser.address().await.ends_with(page) {
                world.open(page).await;
            }
            let (before, now) = (recording.file(file, &world), export(browser, button).await);
            let place = recording.folder.join(file).display().to_string();
            match file {
                "incidents.csv" => {
                    let times = [("began", &incident["began_ms"]), ("ended", &incident["ended_ms"])];
                    assert_same_row(&before, &now, &times, &place);
                }
                "performance.csv" => assert_same_row(&before, &now, &[("seenAt", &runs[0]["at"])], &place),
                _ => assert_within(&parsed(&before), &parsed(&now), &place),
            }
        }
    }
}

#[tokio::test]
async fn a_provider_continues_a_draft() {
    for recording in recordings() {
        let world = recording.restore("provider").await;
        world.open("/provider").await;
        world.browser.click("[data-testid=vehicle-new]").await;
        let typed = format!("return document.getElementById('vehicle-name')?.value === {}", js(VEHICLE_NAME));
        world.browser.wait_for("the draft", &typed).await;
    }
}

#[tokio::test]
async fn a_traveller_learns_how_an_interrupted_booking_ended() {
    for recording in recordings() {
        let world = recording.restore("user").await;
        world.open("/user").await;
        world.browser.wait_for_element("[data-testid=notice][class*=ok]").await;
        assert_eq!(world.reservations_at(0, "user").await.len(), 1);
    }
}
