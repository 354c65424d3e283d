//! Tests the release build, which the browser stores: the host of the page fails, hangs, sends invalid responses or
//! serves a new build. `cargo xtask test --only release` builds it.

mod roles;
mod upgrade;

use std::fs::{self, File};
use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::ports::free_port;
use reference_cluster::harness::proxy::{Fault, Proxy};
use reference_cluster::harness::static_site::{POLICY, StaticSite};
use serde_json::{Value, json};
use site_build::{csp, page, service_worker};
use tempfile::TempDir;

use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, dist};

/// Returns the URLs of all files stored by the browser, and their total size in bytes.
const KEPT: &str = "
    const kept = {bytes: 0, files: []};
    for (const name of await caches.keys()) {
        const cache = await caches.open(name);
        for (const request of await cache.keys()) {
            kept.files.push(request.url);
            kept.bytes += (await (await cache.match(request)).blob()).size;
        }
    }
    return kept";

/// Makes the service worker record the requests that it receives, without answering them.
const NOTE_WHAT_IS_ASKED: &str = "
    self.addEventListener('fetch', ({request}) => caches.open('asked').then(asked => asked.put(request.url, new Response())))";

/// The host of the page: a folder with a build, behind a fault-injecting proxy.
struct Host {
    folder: TempDir,
    proxy: Proxy,
}

impl Host {
    fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.proxy.port())
    }

    fn configure(&self, config: &Value) {
        fs::write(self.folder.path().join("config.json"), config.to_string()).expect("the file is written");
    }

    /// Replaces the present build by another one, whose page contains `number` and whose files have other names.
    fn deploy(&self, number: u32) {
        self.deploy_with(number, "");
    }

    /// Like [`Host::deploy`], but appends `more` to the service worker.
    fn deploy_with(&self, number: u32, more: &str) {
        make_another_build(self.folder.path(), number, more);
    }
}

/// Turns the build in `site` into another one: see [`Host::deploy_with`].
pub fn make_another_build(site: &Path, number: u32, more: &str) {
    let names = fs::read_dir(site).expect("the site").flatten().map(|entry| entry.file_name());
    let old = names.filter_map(|name| name.into_string().ok()).find(|name| name.starts_with("app-"));
    let (old, new) = (old.expect("the folder of the application"), format!("app-{number:016x}"));
    fs::rename(site.join(&old), site.join(&new)).expect("the folder is renamed");
    let index = site.join("index.html");
    let html = fs::read_to_string(&index).expect("the page").replace(&old, &new);
    let policy = page::tags(&html, "meta").find(|tag| tag.text(&html).contains("Content-Security-Policy"));
    let html = html.replace(policy.expect("a policy").text(&html), "");
    let root = page::tags(&html, "html").next().expect("a page");
    let html = html.replace(root.text(&html), &format!("<html lang=\"fr\" data-build=\"{number}\">"));
    fs::write(&index, csp::insert(&html).expect("a policy")).expect("the page is written");
    let script = fs::read_to_string(site.join(service_worker::SCRIPT)).expect("the worker");
    let code = script.split_once('\n').expect("the list of files is its first line").1.replace(&old, &new);
    service_worker::write(site, &format!("{code}{more}")).expect("the worker is written");
    // The browser asks whether the worker has been modified since the last check. The answer is precise to a second,
    // in which several of these builds may be deployed.
    let worker = File::options().write(true).open(site.join(service_worker::SCRIPT)).expect("the worker");
    let modified = SystemTime::now() + Duration::from_secs(number.into());
    worker.set_modified(modified).expect("the time of modification is set");
}

pub fn copy_all(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in fs::read_dir(from).expect("a folder").flatten() {
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() { copy_all(&path, &copy) } else { fs::copy(&path, &copy).map(|_| ()).expect("a copy") }
    }
}

/// Starts a cluster and the host of a page, and opens the page until the browser has stored it.
async fn start() -> (World, Host) {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let folder = tempfile::tempdir().expect("a folder for the site");
    copy_all(&dist(), folder.path());
    let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
    let port = free_port().expect("a free port");
    let proxy = Proxy::start(port, site.port()).await.expect("a proxy in front of the site");
    let host = Host { folder, proxy };
    host.configure(&json!({ "nodes": cluster.urls() }));
    let world = World { browser: Browser::start(Look::default()).await, site, cluster };
    open(&world, &host, "/login").await;
    wait_until_kept(&world.browser).await;
    (world, host)
}

async fn open(world: &World, host: &Host, path: &str) {
    world.browser.goto(&format!("{}{path}", host.url())).await;
}

/// Waits until the browser has stored the site.
pub async fn wait_until_kept(browser: &Browser) {
    let active = "return navigator.serviceWorker.controller?.state === 'activated'";
    browser.wait_for("the service worker", active).await;
}

/// Waits until the browser has stored a chunk, and everything that was asked for with it.
pub async fn wait_until_stored(browser: &Browser, chunk: &str) {
    let is_stored = format!(
        "const {{ files }} = await (async () => {{ {KEPT} }})();
         const isStoring = (await navigator.locks.query()).held.some(lock => lock.name.startsWith('vcube-build-'));
         return !isStoring && files.some(file => file.endsWith('/split_{chunk}.wasm'))"
    );
    wait_for(browser, &is_stored).await;
}

/// Reloads the page without a session and signs in with its form.
async fn sign_in(world: &World, host: &Host, account: &str) {
    world.browser.run("sessionStorage.clear()").await;
    open(world, host, "/login").await;
    world.fill_in_login(account).await;
    world.browser.click("[data-testid=login-submit]").await;
    let signed_in = "return (document.querySelector('main[data-page]')?.dataset.page ?? 'login') !== 'login'";
    world.browser.wait_for("a page after login", signed_in).await;
}

/// Makes the browser check for a newer build, as it occasionally does by itself.
async fn look_for_a_newer_build(browser: &Browser) {
    let update = "await (await navigator.serviceWorker.getRegistration()).update(); return true";
    assert_eq!(browser.run_async(update).await, json!(true));
}

/// Waits until the browser has stored build `number` and offers it.
async fn wait_until_offered(browser: &Browser, number: u32) {
    let offered = format!(
        "const files = (await Promise.all((await caches.keys()).map(async name => (await caches.open(name)).keys()))).flat(); \
         const {{waiting, installing}} = await navigator.serviceWorker.getRegistration(); \
         return !!waiting && !installing && files.some(file => file.url.includes('app-{number:016x}'))"
    );
    let begun = Instant::now();
    while browser.run_async(&offered).await != json!(true) {
        assert!(begun.elapsed() < Duration::from_secs(60), "build {number} is not offered");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn take_the_newer_build(browser: &Browser, number: u32) {
    browser.click("[data-testid=new-version-reload]").await;
    browser.wait_for_element(&format!("html[data-build='{number}'] main[data-page]")).await;
}

async fn what_is_kept(browser: &Browser) -> (Vec<String>, u64) {
    let kept = browser.run_async(KEPT).await;
    let files = kept["files"].as_array().cloned().unwrap_or_default();
    let files = files.iter().filter_map(|file| file.as_str().map(str::to_owned)).collect();
    (files, kept["bytes"].as_u64().expect("a number of bytes"))
}

#[tokio::test]
async fn with_its_host_dead_the_page_loads_signs_in_books_and_operates() {
    let (world, host) = start().await;
    sign_in(&world, &host, "admin").await;
    wait_until_stored(&world.browser, "investigate").await;
    host.proxy.set(Fault::Refuse).await;
    sign_in(&world, &host, "user").await;
    world.browser.click("[data-testid=vehicle]").await;
    let free = "[data-testid=seat][data-available=true]";
    world.browser.wait_for_element(free).await;
    let seat = world.browser.attribute(free, "data-seat-id").await.expect("a free seat has an id");
    world.browser.click(free).await;
    world.browser.click("[data-testid=reserve]:not([aria-disabled])").await;
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;

    sign_in(&world, &host, "admin").await;
    world.wait_for_state(1, "healthy").await;
    world.browser.click("[data-node-index='1'] [data-testid=node-switch]").await;
    world.wait_for_current(1).await;
    for page in ["live", "performance", "research", "cluster", "settings"] {
        open(&world, &host, &format!("/{page}")).await;
        world.browser.wait_for_element(&format!("main[data-page={page}]")).await;
    }
}

#[tokio::test]
async fn a_host_that_is_silent_or_answers_nonsense_keeps_nobody_from_signing_in() {
    let (world, host) = start().await;
    for fault in [Fault::Hang, Fault::Status500, Fault::HtmlPage, Fault::GarbageJson] {
        host.proxy.set(fault).await;
        sign_in(&world, &host, "user").await;
        world.browser.wait_for_element("[data-testid=vehicles][data-state=ready] [data-testid=vehicle]").await;
    }
    // A stored file must not indicate that the host is reachable, because the page uses that to distinguish a failure
    // of its own network from a failure of the nodes.
    host.proxy.set(Fault::Refuse).await;
    let asked = "const ask = cache => fetch('/config.json', {cache}).then(answer => answer.ok, () => false); \
                 return [await ask('no-cache'), await ask('no-store')]";
    assert_eq!(world.browser.run_async(asked).await, json!([true, false]));
}

#[tokio::test]
async fn a_host_that_answers_has_its_new_list_of_nodes_taken_at_the_next_load() {
    let (world, host) = start().await;
    let nodes = "return (await apiService.nodesHealthStatus()).nodes.map(node => node.url)";
    assert_eq!(world.browser.run_async(nodes).await, json!(world.cluster.urls()));
    let fewer = &world.cluster.urls()[1..];
    host.configure(&json!({ "nodes": fewer }));
    world.browser.reload().await;
    world.browser.wait_for("the service", "return !!window.apiService").await;
    assert_eq!(world.browser.run_async(nodes).await, json!(fewer));
    host.proxy.set(Fault::Refuse).await;
    world.browser.reload().await;
    world.browser.wait_for("the service", "return !!window.apiService").await;
    assert_eq!(world.browser.run_async(nodes).await, json!(fewer), "the last valid configuration is used");
}

#[tokio::test]
async fn an_administrator_reads_what_is_wrong_with_a_configuration_that_the_stored_one_replaces() {
    let (world, host) = start().await;
    fs::write(host.folder.path().join("config.json"), "{\n  \"nodes\": [\"/\",]\n}").expect("the file is written");
    sign_in(&world, &host, "admin").await;
    world.wait_for_state(0, "healthy").await;
    world.browser.wait_for_text("[data-testid=notice]", "Ligne 2, colonne 16").await;
}

/// Regression test: the stored page kept the policy with which it was served, so the browser blocked every new node.
#[tokio::test]
async fn new_nodes_are_reached_although_the_policy_of_the_stored_page_does_not_name_them() {
    let (world, host) = start().await;
    let (old, new) = (&world.cluster.urls()[..1], &world.cluster.urls()[1..]);
    let allow = |nodes: &[String]| {
        let policy = format!("frame-ancestors 'none'; connect-src 'self' {}", nodes.join(" "));
        fs::write(host.folder.path().join(POLICY), policy).expect("the policy is written");
        host.configure(&json!({ "nodes": nodes }));
    };
    allow(old);
    host.deploy(2);
    look_for_a_newer_build(&world.browser).await;
    wait_until_offered(&world.browser, 2).await;
    take_the_newer_build(&world.browser, 2).await;
    allow(new);
    sign_in(&world, &host, "admin").await;
    world.wait_for_state(0, "healthy").await;
    world.wait_for_state(1, "healthy").await;
    let policy = "return (await fetch('/index.html')).headers.get('Content-Security-Policy')";
    let policy = world.browser.run_async(policy).await;
    assert_eq!(policy, json!("frame-ancestors 'none'; connect-src *"), "the rest of the policy is kept");
}

#[tokio::test]
async fn a_new_build_is_offered_and_leaves_a_form_that_is_being_filled_in_alone() {
    let (world, host) = start().await;
    let browser = &world.browser;
    browser.type_into("main [data-testid=login-email]", "half an addr").await;
    host.deploy(1);
    look_for_a_newer_build(browser).await;
    browser.wait_for_text("[data-testid=new-version]", "nouvelle version").await;
    let typed = "return [document.getElementById('login-email').value, document.documentElement.dataset.build ?? null]";
    assert_eq!(browser.run(typed).await, json!(["half an addr", null]));
    take_the_newer_build(browser, 1).await;
    assert_eq!(browser.count("[data-testid=new-version]").await, 0);
}

/// Makes later pages get the host's `config.json` only after `answerNow()`, and record where requests with a token go.
const SLOW_HOST: &str = "
    window.sentTokensTo = [];
    const answered = new Promise(resolve => window.answerNow = resolve), send = window.fetch;
    window.fetch = async (request, options) => {
        if (request.headers?.has('Authorization')) sentTokensTo.push(new URL(request.url).origin);
        if (new URL(request.url ?? request, location).pathname === '/config.json') await answered;
        return send(request, options);
    }";

#[tokio::test]
async fn a_later_visit_checks_the_stored_nodes_at_once_and_sends_its_token_only_to_those_that_the_host_names() {
    let (world, host) = start().await;
    let browser = &world.browser;
    sign_in(&world, &host, "user").await;
    browser.goto("about:blank").await;
    host.configure(&json!({ "nodes": [world.cluster.url(2)] }));
    browser.before_every_page(SLOW_HOST).await;

    open(&world, &host, "/trips").await;
    browser.wait_for("the service", "return !!window.apiService").await;
    world.wait_until_all_healthy().await;
    assert_eq!(browser.evaluate("sentTokensTo").await, json!([]));

    browser.run("answerNow()").await;
    browser.wait_for("a call with the token", "return sentTokensTo.length > 0").await;
    assert_eq!(browser.evaluate("[...new Set(sentTokensTo)]").await, json!([world.cluster.url(2)]));
}

#[tokio::test]
async fn a_later_visit_starts_anew_if_more_than_the_nodes_has_changed_on_the_host() {
    let (world, host) = start().await;
    let browser = &world.browser;
    browser.goto("about:blank").await;
    host.configure(&json!({ "nodes": world.cluster.urls(), "contact": "Ask at the counter." }));
    browser
        .before_every_page(&format!("if (!sessionStorage.wasSlow) {{ sessionStorage.wasSlow = true; {SLOW_HOST} }}"))
        .await;

    open(&world, &host, "/login").await;
    browser.wait_for_element("main[data-page=login]").await;
    browser.run("answerNow()").await;
    browser.wait_for("the new text", "return document.body?.textContent.includes('Ask at the counter.')").await;
}

/// Regression test: behind a balancer with two builds, four of ten offers led to the build that was running.
#[tokio::test]
async fn the_build_of_the_page_is_not_offered_as_a_new_one() {
    let (world, host) = start().await;
    let browser = &world.browser;
    host.deploy(1);
    look_for_a_newer_build(browser).await;
    take_the_newer_build(browser, 1).await;
    host.deploy(2);
    look_for_a_newer_build(browser).await;
    browser.wait_for_element("[data-testid=new-version]").await;

    host.deploy(1);
    let worker = File::options().write(true).open(host.folder.path().join(service_worker::SCRIPT)).expect("the worker");
    worker.set_modified(SystemTime::now() + Duration::from_secs(60)).expect("the time of modification is set");
    look_for_a_newer_build(browser).await;
    browser.wait_for("no offer", "return !document.querySelector('[data-testid=new-version]')").await;
}

#[tokio::test]
async fn the_offer_of_a_new_build_leaves_the_bar_at_the_bottom_of_a_phone_free() {
    let (world, host) = start().await;
    let browser = &world.browser;
    browser.resize(320, 640).await;
    sign_in(&world, &host, "user").await;
    browser.click(".tab-bar a[href='/trips']").await;
    host.deploy(1);
    look_for_a_newer_build(browser).await;
    let is_above = "const edges = css => document.querySelector(css).getBoundingClientRect(); \
                    return edges('[data-testid=new-version]').bottom <= edges('.tab-bar').top";
    browser.wait_for("an offer above the bar", is_above).await;
}

#[tokio::test]
async fn two_tabs_run_two_builds_and_each_finds_its_files() {
    let (world, host) = start().await;
    let browser = &world.browser;
    let first = browser.tab().await;
    let files = "return performance.getEntriesByType('resource').map(entry => new URL(entry.name).pathname)\
                 .find(path => path.endsWith('app.js')).replace('app.js', '')";
    let folder = browser.run(files).await.as_str().expect("the folder of the application").to_owned();
    browser.open_tab().await;
    open(&world, &host, "/login").await;
    host.deploy(1);
    browser.wait_for_element("main[data-page=login]").await;
    look_for_a_newer_build(browser).await;
    take_the_newer_build(browser, 1).await;
    browser.take_tab(&first).await;
    browser.wait_for_element("[data-testid=new-version]").await;
    let chunk = format!("return (await fetch({} + 'split_travel.wasm', {{cache: 'no-store'}})).status", js(&folder));
    assert_eq!(browser.run_async(&chunk).await, json!(200), "the file is available although the host no longer has it");
    browser.click("[role=tab]:not([aria-selected=true])").await;
    browser.wait_for_element("#register-name").await;
}

#[tokio::test]
#[ignore = "keeps the machine busy for half a minute"]
async fn ten_deployments_leave_no_more_behind_than_two() {
    let (world, host) = start().await;
    let mut after_two = 0;
    for number in 1..=10 {
        host.deploy(number);
        look_for_a_newer_build(&world.browser).await;
        take_the_newer_build(&world.browser, number).await;
        if number == 2 {
            after_two = what_is_kept(&world.browser).await.1;
        }
    }
    let (_, after_ten) = what_is_kept(&world.browser).await;
    assert!(after_two > 1_000_000 && after_ten.abs_diff(after_two) < 10_000, "{after_two} and {after_ten} bytes");
    // Builds that the user never activates do not accumulate either: only the newest one is stored, in addition to
    // those that were activated.
    for number in 11..=14 {
        host.deploy(number);
        look_for_a_newer_build(&world.browser).await;
        wait_until_offered(&world.browser, number).await;
    }
    let (_, untaken) = what_is_kept(&world.browser).await;
    assert!(untaken < after_ten * 8 / 5, "{after_ten} and {untaken} bytes");
}

#[tokio::test]
async fn no_answer_of_a_node_is_kept_and_no_address_of_one_is_answered_for() {
    let (world, host) = start().await;
    host.deploy_with(1, NOTE_WHAT_IS_ASKED);
    look_for_a_newer_build(&world.browser).await;
    take_the_newer_build(&world.browser, 1).await;
    sign_in(&world, &host, "admin").await;
    world.wait_until_all_healthy().await;
    open(&world, &host, "/live").await;
    world.browser.wait_for_element("[data-testid=stream][data-stream=live]").await;
    world.browser.run_async("await fetch('/api/health'); await fetch('/other.txt')").await;
    wait_for(&world.browser, "return (await (await caches.open('asked')).keys()).length > 0").await;
    // Requests to nodes do not even reach the worker.
    let asked = "return (await (await caches.open('asked')).keys()).map(request => new URL(request.url).pathname) \
                 .filter(path => path !== '/config.json')";
    assert_eq!(world.browser.run_async(asked).await, json!(["/other.txt"]));
    world.browser.run_async("return await caches.delete('asked')").await;
    let (files, _) = what_is_kept(&world.browser).await;
    assert!(files.len() > 10, "{files:?}");
    for file in files {
        let path = file.strip_prefix(&host.url()).unwrap_or_else(|| panic!("{file} belongs to another host"));
        assert!(!["/api", "/reservations", "/node"].iter().any(|node| path.starts_with(node)), "{file}");
    }
    host.proxy.set(Fault::Refuse).await;
    for (path, answered) in
        [("/admin?x=1", true), ("/node/0/api/health", false), ("/api/health", false), ("/cluster/0", false)]
    {
        let url = format!("{}{path}", host.url());
        assert_eq!(world.browser.reaches(&url).await, answered, "{path}");
    }
}

#[tokio::test]
async fn a_person_and_a_deployment_can_do_without() {
    const GONE: &str = "return !await navigator.serviceWorker.getRegistration() && (await caches.keys()).length === 0";
    let (world, host) = start().await;
    sign_in(&world, &host, "user").await;
    world.browser.follow_menu("/settings").await;
    world.browser.click("[data-testid=site-copy]").await;
    wait_for(&world.browser, GONE).await;
    world.browser.reload().await;
    world.browser.wait_for_element("[data-testid=site-copy]:not(:checked)").await;
    assert_eq!(world.browser.run_async(GONE).await, json!(true));
    world.browser.click("[data-testid=site-copy]").await;
    wait_until_kept(&world.browser).await;

    host.configure(&json!({ "nodes": world.cluster.urls(), "serviceWorker": false }));
    world.browser.reload().await;
    wait_for(&world.browser, GONE).await;
    assert_eq!(world.browser.count("[data-testid=site-copy]").await, 0);
}

#[tokio::test]
async fn a_build_without_a_service_worker_takes_the_place_of_one_that_has_it() {
    let (world, host) = start().await;
    host.deploy(1);
    let root = Path::new("../..");
    service_worker::write_removal(root, host.folder.path()).expect("the removal is written");
    look_for_a_newer_build(&world.browser).await;
    take_the_newer_build(&world.browser, 1).await;
    let empty = "return (await caches.keys()).length === 0";
    wait_for(&world.browser, empty).await;
}

/// Waits until an async function with this body resolves to `true`.
async fn wait_for(browser: &Browser, body: &str) {
    let script =
        format!("(async () => {{ {body} }})().then(found => window.found = found); return window.found === true");
    browser.run("window.found = false").await;
    browser.wait_for(body, &script).await;
}
