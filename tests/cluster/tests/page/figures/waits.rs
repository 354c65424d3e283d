//! Measures how long users wait, and prints a table with the medians of seven loads in one run, next to those of the
//! existing React application.
//!
//! If `VCUBE_REACT` is set to the folder of that application's build, it is measured in the same run, alternating with
//! this one. Without the folder, and for clusters of a size that it does not support, the table contains recorded values
//! and marks them.

use std::path::PathBuf;
use std::time::Duration;

use reference_cluster::harness::static_site::StaticSite;
use reference_cluster::seed::demo_account;
use serde_json::json;

use super::{WARM_UP, median, number, poll_costs, run_polls, script_time};
use crate::browser::Browser;
use crate::scale::crowd;
use crate::world::World;

/// The number of loads per median.
const LOADS: usize = 7;
/// The fields in which a user can first type, in either application.
const PASSWORD_FIELD: &str = "input[type=password]";
/// The selector that matches when the application has taken over the login page.
const LOGIN: &str = "main[data-page=login] [data-testid=login-submit]";
/// The selectors that match when the node cards contain data from the nodes.
const NODE_CARDS: &str = "[data-testid=node]:nth-child(3) [data-testid=node-latency]";
const EXISTING_NODE_CARDS: &str = ".node-card:nth-child(3)";

/// The number of first visits per median, and how long a person takes to type a letter.
const VISITS: usize = 3;
const PER_LETTER: Duration = Duration::from_millis(120);
/// The selector that matches when the start page of a traveller displays the departures.
const START_PAGE: &str = "main[data-page=user] [data-testid=vehicle]";
/// The selector that matches when the existing application displays a page after the login. Nothing on it is for travellers.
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

/// The value of the existing application for a row.
enum Existing {
    /// In milliseconds, measured in this run.
    Measured(f64),
    /// In milliseconds, from an earlier run on two cores.
    Recorded(f64),
}

/// Prints a row: the result in milliseconds, that of the existing application, and their ratio.
fn row(what: &str, measured: f64, existing: &Existing) {
    let (theirs, mark) = match *existing {
        Existing::Measured(ms) => (ms, "this run"),
        Existing::Recorded(ms) => (ms, "recorded"),
    };
    println!("wait    {what:<66} {measured:>8.1} ms {theirs:>8.1} ms ({mark}) {:>6.2} ×", measured / theirs);
}

/// Serves the folder in this environment variable, if it is set.
async fn site_of(variable: &str, config: Option<String>) -> Option<StaticSite> {
    let folder = std::env::var_os(variable).filter(|folder| !folder.is_empty()).map(PathBuf::from)?;
    Some(StaticSite::start(&folder, config, None).await.expect("the folder can be served"))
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

/// Loads `url` in the current tab with an empty cache. Returns the times at which an element first matched each selector.
async fn load(browser: &Browser, url: &str, css: &[&str]) -> Vec<f64> {
    browser.devtools("Network.enable", json!({})).await;
    browser.devtools("Network.clearBrowserCache", json!({})).await;
    browser.goto(url).await;
    let mut seen = Vec::new();
    for css in css {
        seen.push(number(&browser.wait_for(css, &format!("return window.shownAfter[{}]", json!(css))).await));
    }
    seen
}

/// Limits the CPU to a quarter of its speed, and the network to that of a mobile phone.
async fn slow_down(browser: &Browser) {
    browser.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": 4 })).await;
    let network =
        json!({ "offline": false, "latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 200_000 });
    browser.devtools("Network.emulateNetworkConditions", network).await;
}

/// The medians of the login pages in milliseconds.
struct Logins {
    /// Until a user can type.
    typing: f64,
    /// Until the application has taken over the page.
    handled: f64,
    /// Until the existing application displays its form.
    existing: Option<f64>,
}

impl Logins {
    /// Opens each login page in new tabs, as a user does.
    async fn measure(browser: &Browser, site: &StaticSite, existing: Option<&StaticSite>, slow: bool) -> Self {
        let first = browser.tab().await;
        let (mut typing, mut handled, mut theirs) = (Vec::new(), Vec::new(), Vec::new());
        for turn in 0..LOADS {
            // The page that is loaded first is at a disadvantage, so they take turns.
            for ours in [turn % 2 == 0, turn % 2 == 1] {
                let Some(site) = (if ours { Some(site) } else { existing }) else { continue };
                browser.open_tab().await;
                watch_for(browser, &[PASSWORD_FIELD, LOGIN]).await;
                if slow {
                    slow_down(browser).await;
                }
                let url = format!("{}/login", site.url());
                if ours {
                    let seen = load(browser, &url, &[PASSWORD_FIELD, LOGIN]).await;
                    typing.push(seen[0]);
                    handled.push(seen[1]);
                } else {
                    theirs.extend(load(browser, &url, &[PASSWORD_FIELD]).await);
                }
                browser.close_tab(&first).await;
            }
        }
        let existing = (!theirs.is_empty()).then(|| median(theirs));
        Self { typing: median(typing), handled: median(handled), existing }
    }
}

/// Returns the time in milliseconds until the login of `site` displays `css` in a new tab, after an earlier visit that lasted
/// until the script `is_stored` returned true.
async fn later_load(browser: &Browser, site: &StaticSite, css: &str, is_stored: &str, slow: bool) -> f64 {
    let (first, url) = (browser.tab().await, format!("{}/login", site.url()));
    // The existing application keeps its user signed in there.
    let signed_out = json!({ "origin": site.url(), "storageTypes": "local_storage" });
    browser.devtools("Storage.clearDataForOrigin", signed_out).await;
    let mut waits = Vec::new();
    for visit in 0..=LOADS {
        browser.open_tab().await;
        watch_for(browser, &[css]).await;
        browser.devtools("Network.enable", json!({})).await;
        if slow && visit > 0 {
            slow_down(browser).await;
        }
        browser.goto(&url).await;
        waits.push(number(&browser.wait_for(css, &format!("return window.shownAfter[{}]", json!(css))).await));
        browser.wait_for("the stored site", is_stored).await;
        browser.close_tab(&first).await;
    }
    median(waits.split_off(1))
}

/// Returns the time in milliseconds until `url` displays its node cards.
async fn node_cards(browser: &Browser, url: &str, css: &str) -> f64 {
    watch_for(browser, &[css]).await;
    let mut cards = Vec::new();
    for _ in 0..LOADS {
        cards.extend(load(browser, url, &[css]).await);
    }
    median(cards)
}

/// Makes the existing application of the current tab use the nodes of `world`: its build contains other addresses.
async fn redirect_existing(world: &World) {
    let script = format!(
        "const nodes = {}, send = window.fetch;
         let checked = 0;
         window.fetch = async (url, options) => {{
             const node = /^(?:http:\\/\\/localhost:808([0-2]))?(\\/.*)/.exec(url);
             const response = await send(node ? nodes[node[1] ?? 0] + node[2] : url, options);
             if (node?.[1] && ++checked % nodes.length === 0) window.roundEnded?.();
             return response;
         }};",
        json!(world.cluster.urls())
    );
    world.browser.before_every_page(&script).await;
}

/// Returns how long a traveller waits on a first visit to each application, in milliseconds: until the login can be filled
/// in, and from its submission until the start page shows what can be booked. While they type, an application may load.
async fn first_visits(world: &World, site: &StaticSite, existing: &StaticSite, slow: bool) -> (f64, f64) {
    let first = world.browser.tab().await;
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for _ in 0..VISITS {
        for (site, waits, is_existing) in [(site, &mut ours, false), (existing, &mut theirs, true)] {
            world.browser.open_tab().await;
            if is_existing {
                redirect_existing(world).await;
            }
            let start_page = if is_existing { EXISTING_START_PAGE } else { START_PAGE };
            waits.push(first_visit(&world.browser, &site.url(), start_page, slow).await);
            world.browser.close_tab(&first).await;
        }
    }
    (median(ours), median(theirs))
}

async fn first_visit(browser: &Browser, url: &str, start_page: &str, slow: bool) -> f64 {
    browser.devtools("Storage.clearDataForOrigin", json!({ "origin": url, "storageTypes": "all" })).await;
    watch_for(browser, &[PASSWORD_FIELD, start_page]).await;
    if slow {
        slow_down(browser).await;
    }
    let opened = load(browser, &format!("{url}/login"), &[PASSWORD_FIELD]).await[0];
    let account = demo_account("user").expect("a demo account");
    for (field, text) in [("#login-email", account.email), ("#login-password", account.password)] {
        browser.run(&format!("document.querySelector({}).focus()", json!(field))).await;
        for letter in text.chars() {
            browser.devtools("Input.insertText", json!({ "text": letter })).await;
            tokio::time::sleep(PER_LETTER).await;
        }
    }
    let sent = number(&browser.run("return performance.now()").await);
    browser.press("\u{e007}").await;
    let shown = browser.wait_for(start_page, &format!("return window.shownAfter[{}]", json!(start_page))).await;
    opened + number(&shown) - sent
}

/// Returns how long the existing application takes to display its node cards, and the script time of a poll.
async fn existing_monitor(world: &World, site: &StaticSite) -> (f64, f64) {
    let first = world.browser.tab().await;
    world.browser.open_tab().await;
    let signed_in = "localStorage.setItem('userRole', 'ADMIN'); localStorage.setItem('userId', 'admin');";
    world.browser.before_every_page(signed_in).await;
    redirect_existing(world).await;
    let cards = node_cards(&world.browser, &format!("{}/dashboard", site.url()), EXISTING_NODE_CARDS).await;
    run_polls(&world.browser, EXISTING_POLL, WARM_UP).await;
    let poll = script_time(&world.browser, EXISTING_POLL, 30).await;
    world.browser.close_tab(&first).await;
    (cards, poll)
}

#[tokio::test]
async fn what_a_person_waits_for() {
    let beside =
        |measured: Option<f64>, recorded: f64| measured.map_or(Existing::Recorded(recorded), Existing::Measured);
    let world = World::start().await;
    let config = json!({ "nodes": world.cluster.urls() }).to_string();
    let production =
        site_of("VCUBE_PRODUCTION", Some(config)).await.expect("`cargo xtask bench` sets VCUBE_PRODUCTION");
    let existing = site_of("VCUBE_REACT", None).await;
    let login = Logins::measure(&world.browser, &production, existing.as_ref(), false).await;
    let slow = Logins::measure(&world.browser, &production, existing.as_ref(), true).await;
    // The test runner has printed the name of the test without a line end.
    println!();
    row("login: typing can begin, CPU ÷ 4, 1.6 Mbit/s, 150 ms", slow.typing, &beside(slow.existing, 1_470.0));
    row("login handled by the application", login.handled, &beside(login.existing, 274.0));
    row("login handled, CPU ÷ 4, 1.6 Mbit/s, 150 ms", slow.handled, &beside(slow.existing, 1_470.0));
    if let Some(existing) = &existing {
        for (slow, circumstances) in [(false, ""), (true, ", CPU ÷ 4, 1.6 Mbit/s, 150 ms")] {
            let (ours, theirs) = first_visits(&world, &production, existing, slow).await;
            let what = format!("first visit until the departures are shown, without typing{circumstances}");
            row(&what, ours, &Existing::Measured(theirs));
            let is_stored = "return navigator.serviceWorker.controller?.state === 'activated'";
            let ours = later_load(&world.browser, &production, LOGIN, is_stored, slow).await;
            let theirs = later_load(&world.browser, existing, PASSWORD_FIELD, "return true", slow).await;
            row(&format!("login handled on a later visit{circumstances}"), ours, &Existing::Measured(theirs));
        }
    }

    let theirs = match &existing {
        Some(site) => Some(existing_monitor(&world, site).await),
        None => None,
    };
    world.log_in("admin").await;
    let cards = node_cards(&world.browser, &format!("{}/admin", world.site.url()), NODE_CARDS).await;
    row("/admin until the node cards are shown", cards, &beside(theirs.map(|(cards, _)| cards), 633.0));
    world.wait_until_all_healthy().await;
    let (script, _) = poll_costs(&world.browser, 30).await;
    let recorded = beside(theirs.map(|(_, poll)| poll), 5.4);
    row("poll of 3 nodes, script on the page's thread", script, &recorded);
    let crowd = crowd(100).await;
    crowd.wait_until_all_healthy().await;
    let (script, _) = poll_costs(&crowd.browser, 10).await;
    row("poll of 100 nodes, script on the page's thread", script, &Existing::Recorded(68.0));
}
