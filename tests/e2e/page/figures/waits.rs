//! Measures how long users wait, and prints a table with the medians of five loads in one run, next to those of the
//! existing React application.
//!
//! If `VCUBE_REACT` is set to the folder of that application's build, it is measured in the same run, alternating with
//! this one. So is another version of this one in `VCUBE_BASELINE`.

mod downloads;

use std::path::PathBuf;
use std::time::Duration;

use reference_cluster::harness::static_site::StaticSite;
use reference_cluster::seed::demo_account;
use serde_json::json;

use super::{WARM_UP, median, number, poll_costs, run_polls, script_time};
use crate::deployment::offline::{wait_until_kept, wait_until_stored};
use crate::failover::scale::crowd;
use crate::support::browser::Browser;
use crate::support::slow_link::SlowLink;
use crate::support::world::{World, log_in};

/// The environment variables with the folders of the applications.
const PRODUCTION: &str = "VCUBE_PRODUCTION";
const REACT: &str = "VCUBE_REACT";
const BASELINE: &str = "VCUBE_BASELINE";

/// The number of loads per median.
const LOADS: usize = 5;
/// What is measured on each visit.
const WAITS: [&str; 6] = [
    "login: typing can begin",
    "login: handled by the application",
    "traveller: until the start page, without typing",
    "administrator: until the nodes, without typing",
    "/admin, signed in: until the nodes are shown",
    "/departures: until the departures are shown",
];
/// The fields in which a user can first type, in either application.
const PASSWORD_FIELD: &str = "input[type=password]";
/// The selector that matches when the application has taken over the login page.
const LOGIN: &str = "main[data-page=login] [data-testid=login-submit]";
/// The selectors that match when the node cards contain data from the nodes. Ours exist before that.
const NODE_CARDS: &str = "[data-testid=node]:nth-child(3)[data-node-state=healthy]";
const EXISTING_NODE_CARDS: &str = ".node-card:nth-child(3)";

/// How long a person takes to type a letter.
const PER_LETTER: Duration = Duration::from_millis(120);
/// The selector that matches when the start page of a traveller or a visitor displays the departures.
const START_PAGE: &str = "main[data-page] [data-testid=vehicle]";
/// The selector that matches when the existing application displays a page after the login, which has no data yet.
const EXISTING_START_PAGE: &str = ".app-header";

/// Starts a round of health checks in the existing application, and waits until the results are displayed.
const EXISTING_POLL: &str = "
    const frame = () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
    const poll = async () => {
        const ended = new Promise(done => { window.roundEnded = done; });
        document.querySelector('.nodes-monitor .refresh-btn').click();
        await ended;
        await frame();
    };";

/// Prints a row: the result in milliseconds, and those of the other applications, each with the ratio to it.
fn row(what: &str, measured: f64, others: impl IntoIterator<Item = f64>) {
    let beside = others.into_iter().map(|theirs| format!(" {theirs:>8.1} ms {:>6.2} ×", measured / theirs));
    println!("wait    {what:<50} {measured:>8.1} ms{}", beside.collect::<String>());
}

/// Returns the folder in this environment variable, if it is set.
fn folder_in(variable: &str) -> Option<PathBuf> {
    std::env::var_os(variable).filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// Makes every later page of the current tab record in `window.shownAfter` when an element first matched each selector
/// of `css`, in milliseconds since the start of the navigation.
async fn watch_for(browser: &Browser, css: &[&str]) {
    let script = format!(
        "window.shownAfter = {{}}; const look = () => {{
           for (const css of {}) if (!(css in shownAfter) && document.querySelector(css)) shownAfter[css] = performance.now();
           requestAnimationFrame(look);
         }}; requestAnimationFrame(look);",
        json!(css)
    );
    browser.before_every_page(&script).await;
}

/// Makes the browser forget the files of `site`, in its cache and in that of a service worker.
async fn forget_files(browser: &Browser, site: &str) {
    let stored = json!({ "origin": site, "storageTypes": "service_workers,cache_storage" });
    browser.devtools("Storage.clearDataForOrigin", stored).await;
    browser.devtools("Network.clearBrowserCache", json!({})).await;
}

/// Waits until an element matches `css`, which [`watch_for`] watches, and returns when that happened.
async fn shown_after(browser: &Browser, css: &str) -> f64 {
    number(&browser.wait_for(css, &format!("return window.shownAfter[{}]", json!(css))).await)
}

/// The circumstances of a visit.
#[derive(Clone, Copy)]
struct Visit {
    /// Whether the browser has none of the site's files.
    is_first: bool,
    is_slow: bool,
}

/// One of the applications, with the selectors that match when its pages are ready.
struct Application<'a> {
    world: &'a World,
    _site: StaticSite,
    /// The addresses at which the browser finds the site and the nodes.
    url: String,
    nodes: Vec<String>,
    is_existing: bool,
    login: &'static str,
    start_page: &'static str,
    /// The path of the page with the nodes.
    dashboard: &'static str,
    node_cards: &'static str,
}

impl Application<'_> {
    /// Opens a tab in which nobody is signed in.
    async fn open_tab(&self) {
        let browser = &self.world.browser;
        browser.open_tab().await;
        let signed_out = json!({ "origin": self.url, "storageTypes": "local_storage" });
        browser.devtools("Storage.clearDataForOrigin", signed_out).await;
        watch_for(browser, &[PASSWORD_FIELD, self.login, self.start_page, self.node_cards]).await;
        if self.is_existing {
            redirect_existing(browser, &self.nodes).await;
        }
    }

    /// Visits the site until the browser has stored what it will for a visitor and an administrator.
    async fn store(&self) {
        let browser = &self.world.browser;
        let first = browser.tab().await;
        self.open_tab().await;
        self.sign_in_administrator().await;
        if !self.is_existing {
            browser
                .wait_for("the service worker", "return navigator.serviceWorker.getRegistration().then(Boolean)")
                .await;
            wait_until_kept(browser).await;
            wait_until_stored(browser, "investigate").await;
        }
        browser.close_tab(&first).await;
    }

    /// Returns the time in milliseconds until the page at `path` displays `css`.
    async fn open(&self, visit: Visit, path: &str, css: &str) -> f64 {
        let browser = &self.world.browser;
        if visit.is_first {
            forget_files(browser, &self.url).await;
        }
        if visit.is_slow {
            browser.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": 4 })).await;
        }
        browser.goto(&format!("{}{path}", self.url)).await;
        shown_after(browser, css).await
    }

    /// Returns the times in milliseconds of [`WAITS`], each person in a new tab.
    async fn waits(&self, visit: Visit) -> [f64; 6] {
        let browser = &self.world.browser;
        let first = browser.tab().await;
        self.open_tab().await;
        let typing = self.open(visit, "/login", PASSWORD_FIELD).await;
        let handled = shown_after(browser, self.login).await;
        browser.close_tab(&first).await;

        let traveller = self.way_in(visit, "user", "/login", self.start_page).await;
        let dashboard = if self.is_existing { self.start_page } else { self.node_cards };
        let administrator = self.way_in(visit, "admin", self.dashboard, dashboard).await;

        self.open_tab().await;
        self.sign_in_administrator().await;
        let cards = self.open(visit, self.dashboard, self.node_cards).await;
        browser.close_tab(&first).await;

        // The existing application displays no departures without a login, so its way through the login counts.
        let mut departures = traveller;
        if !self.is_existing {
            self.open_tab().await;
            departures = self.open(visit, "/departures", START_PAGE).await;
            browser.close_tab(&first).await;
        }
        [typing, handled, traveller, administrator, cards, departures]
    }

    /// Returns how long somebody who opens `path` waits for the login form and, after it was sent, for `css`.
    async fn way_in(&self, visit: Visit, account: &str, path: &str, css: &str) -> f64 {
        let browser = &self.world.browser;
        let first = browser.tab().await;
        self.open_tab().await;
        let opened = self.open(visit, path, PASSWORD_FIELD).await;
        let sent = type_login(browser, account).await;
        let waited = opened + shown_after(browser, css).await - sent;
        browser.close_tab(&first).await;
        waited
    }

    async fn sign_in_administrator(&self) {
        let browser = &self.world.browser;
        if self.is_existing {
            let signed_in = "localStorage.setItem('userRole', 'ADMIN'); localStorage.setItem('userId', 'admin');";
            browser.before_every_page(signed_in).await;
            browser.goto(&format!("{}{}", self.url, self.dashboard)).await;
        } else {
            log_in(browser, &self.url, "admin").await;
        }
        browser.wait_for_element(self.node_cards).await;
    }
}

/// Makes the existing application of the current tab use these nodes: its build contains other addresses.
async fn redirect_existing(browser: &Browser, nodes: &[String]) {
    let script = format!(
        "const nodes = {}, send = window.fetch;
         let checked = 0;
         window.fetch = async (url, options) => {{
             const node = /^(?:http:\\/\\/localhost:808([0-2]))?(\\/.*)/.exec(url);
             const response = await send(node ? nodes[node[1] ?? 0] + node[2] : url, options);
             if (node?.[1] && ++checked % nodes.length === 0) window.roundEnded?.();
             return response;
         }};",
        json!(nodes)
    );
    browser.before_every_page(&script).await;
}

/// Signs in at the pace of a person, and returns when the form was sent. Meanwhile, an application may load.
async fn type_login(browser: &Browser, account: &str) -> f64 {
    let account = demo_account(account).expect("a demo account");
    for (field, text) in [("#login-email", account.email), ("#login-password", account.password)] {
        browser.run(&format!("document.querySelector({}).focus()", json!(field))).await;
        for letter in text.chars() {
            browser.devtools("Input.insertText", json!({ "text": letter })).await;
            tokio::time::sleep(PER_LETTER).await;
        }
    }
    let sent = number(&browser.run("return performance.now()").await);
    browser.press("\u{e007}").await;
    sent
}

/// Returns the script time of a poll in the existing application.
async fn existing_poll(existing: &Application<'_>) -> f64 {
    let browser = &existing.world.browser;
    let first = browser.tab().await;
    // Not `open_tab`, whose search for elements in every frame would count as script.
    browser.open_tab().await;
    redirect_existing(browser, &existing.nodes).await;
    existing.sign_in_administrator().await;
    run_polls(browser, EXISTING_POLL, WARM_UP).await;
    let poll = script_time(browser, EXISTING_POLL, 30).await;
    browser.close_tab(&first).await;
    poll
}

/// Serves this application and then those that it is compared with. A slow connection leads to the nodes too.
async fn applications(world: &World, is_slow: bool) -> Vec<Application<'_>> {
    let link = SlowLink::default();
    let reached = async |direct: &str| {
        let port = url::Url::parse(direct).ok().and_then(|url| url.port()).expect("an address with a port");
        if is_slow { format!("http://127.0.0.1:{}", link.to(port).await) } else { direct.to_owned() }
    };
    let mut nodes = Vec::new();
    for url in world.cluster.urls() {
        nodes.push(reached(&url).await);
    }

    assert!(folder_in(PRODUCTION).is_some(), "`cargo xtask bench` sets {PRODUCTION}");
    let mut applications = Vec::new();
    for variable in [PRODUCTION, REACT, BASELINE] {
        let Some(folder) = folder_in(variable) else { continue };
        let config = json!({ "nodes": nodes }).to_string();
        let site = StaticSite::start(&folder, Some(config), None).await.expect("the folder can be served");
        let is_existing = variable == REACT;
        applications.push(Application {
            world,
            url: reached(&site.url()).await,
            _site: site,
            nodes: nodes.clone(),
            is_existing,
            login: if is_existing { PASSWORD_FIELD } else { LOGIN },
            start_page: if is_existing { EXISTING_START_PAGE } else { START_PAGE },
            dashboard: if is_existing { "/dashboard" } else { "/admin" },
            node_cards: if is_existing { EXISTING_NODE_CARDS } else { NODE_CARDS },
        });
    }
    applications
}

/// Prints the rows of one kind of visit. The first application is this one.
async fn compare(applications: &[Application<'_>], visit: Visit) {
    if !visit.is_first {
        for application in applications {
            application.store().await;
        }
    }
    let mut measured = vec![Vec::new(); applications.len()];
    for turn in 0..LOADS {
        // The page that is loaded first is at a disadvantage, so they take turns.
        for place in (0..applications.len()).map(|place| (place + turn) % applications.len()) {
            measured[place].push(applications[place].waits(visit).await);
        }
    }
    let device = if visit.is_slow { ", CPU ÷ 4, 1.6 Mbit/s, 150 ms" } else { "" };
    println!("\n{} visit{device}", if visit.is_first { "first" } else { "later" });
    for (wait, what) in WAITS.into_iter().enumerate() {
        let of = |loads: &Vec<[f64; 6]>| median(loads.iter().map(|waits| waits[wait]).collect());
        row(what, of(&measured[0]), measured[1..].iter().map(of));
    }
}

#[tokio::test]
async fn what_a_person_waits_for_on_a_first_visit() {
    let world = &World::start().await;
    for is_slow in [false, true] {
        compare(&applications(world, is_slow).await, Visit { is_first: true, is_slow }).await;
    }
}

#[tokio::test]
async fn what_a_person_waits_for_on_a_later_visit() {
    let world = &World::start().await;
    for is_slow in [false, true] {
        compare(&applications(world, is_slow).await, Visit { is_first: false, is_slow }).await;
    }
}

#[tokio::test]
async fn what_a_poll_costs() {
    let world = &World::start().await;
    let theirs = match applications(world, false).await.iter().find(|application| application.is_existing) {
        Some(existing) => Some(existing_poll(existing).await),
        None => None,
    };
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    println!("\nscript on the page's thread");
    row("poll of 3 nodes", poll_costs(&world.browser, 30).await.0, theirs);
    let crowd = crowd(100).await;
    crowd.wait_until_all_healthy().await;
    row("poll of 100 nodes", poll_costs(&crowd.browser, 10).await.0, None);
}
