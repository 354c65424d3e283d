//! Tests the release build, whose pages are loaded on demand in a few chunks. `cargo xtask test --only release`
//! builds it; a development build consists of a single file.

use serde_json::{Value, json};

use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, dist, serve, serve_with_held_wasm};

/// Returns the names of the application's files that the page has loaded.
const LOADED: &str = "return performance.getEntriesByType('resource').map(entry => new URL(entry.name).pathname)\
                      .filter(path => path.startsWith('/app-') && path.endsWith('.wasm'))\
                      .map(path => path.split('/').pop()).sort()";

/// The pages of each account, with a section of each that displays data from nodes.
const PAGES: [(&str, &[(&str, &str)]); 4] = [
    (
        "admin",
        &[
            ("/admin", "[data-testid=stats][data-state=ready]"),
            ("/admin", "[data-testid=charts][data-state=ready]"),
            ("/admin/incidents", "main[data-page=incidents] section"),
            ("/bookings", "[data-testid=top-providers][data-state=ready]"),
            ("/live", "[data-testid=latency][data-state=ready]"),
            ("/performance", "main[data-page=performance] form"),
            ("/research", "main[data-page=research] section[data-state=ready]"),
            ("/cluster", "[data-testid=cluster-sentence][data-kind=agree]"),
            ("/settings", "main[data-page=settings] form, main[data-page=settings] section"),
            ("/nodes/0", "main[data-page=node] section"),
            ("/guide", "main[data-page=guide] h2"),
        ],
    ),
    (
        "user",
        &[("/user", "[data-testid=vehicles][data-state=ready]"), ("/trips", "[data-testid=trips][data-state=ready]")],
    ),
    ("provider", &[("/provider", "main[data-page=provider] section[data-state=ready]")]),
    (
        "researcher",
        &[
            ("/research", "main[data-page=research] section[data-state=ready]"),
            ("/cluster", "[data-testid=cluster-sentence][data-kind=agree]"),
        ],
    ),
];

async fn block(world: &World, what: &[&str]) {
    world.browser.devtools("Network.enable", json!({})).await;
    world.browser.devtools("Network.setBlockedURLs", json!({ "urls": what })).await;
}

async fn go_to(world: &World, path: &str) {
    world.browser.click(&format!("a[href='{path}']")).await;
}

#[tokio::test]
async fn every_page_of_every_role_opens_and_shows_what_nodes_answer() {
    for (account, pages) in PAGES {
        let world = World::start().await;
        world
            .browser
            .before_every_page("window.complaints = []; addEventListener('unhandledrejection', event => window.complaints.push(String(event.reason))); addEventListener('error', event => window.complaints.push(String(event.message)))")
            .await;
        world.log_in(account).await;
        for (path, shown) in pages {
            world.open_and_settle(path).await;
            world.browser.wait_for_element(shown).await;
            assert_eq!(world.browser.run("return window.complaints").await, json!([]), "{account} at {path}");
        }
    }
}

#[tokio::test]
async fn a_login_loads_no_page_that_it_does_not_show() {
    let world = World::start().await;
    world.open("/login").await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=login-submit]").await;
    assert_eq!(world.browser.run(LOADED).await, json!(["app_bg.wasm"]));
}

#[tokio::test]
async fn the_departures_and_their_code_are_loaded_while_the_password_is_typed() {
    let world = World::start().await;
    world.open("/login").await;
    world.fill_in_login("user").await;
    let loaded = "return ['/split_travel.wasm', '/vehicles'].every(end => performance.getEntriesByType('resource')\
                  .some(entry => entry.name.endsWith(end)))";
    world.browser.wait_for("the next page", loaded).await;
    block(&world, &["*/integrated/vehicles*"]).await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for_element("[data-testid=vehicle]").await;
}

#[tokio::test]
async fn the_code_of_the_next_page_is_requested_before_the_application_takes_over_a_form_in_use() {
    let browser = Browser::start(Look::default()).await;
    let no_configuration = "const send = fetch; \
                            window.fetch = (url, ...more) => /config.json/.test(url.url ?? url) ? new Promise(() => {}) : send(url, ...more)";
    browser.before_every_page(no_configuration).await;
    for (path, chunk) in [("/login", "travel"), ("/login?next=%2Fprovider", "provide"), ("/admin", "operate")] {
        let (site, held) = serve_with_held_wasm("{}").await;
        browser.goto(&format!("{}{path}", site.url())).await;
        browser.type_into("#boot [data-testid=login-email]", "a").await;
        held.send(false).expect("the site waits for this signal");
        let requested = format!(
            "return document.getElementById('boot') && performance.getEntriesByType('resource')\
             .some(entry => entry.name.endsWith('/split_{chunk}.wasm'))"
        );
        browser.wait_for(path, &requested).await;
    }
}

#[tokio::test]
async fn the_guide_the_lab_and_the_settings_open_without_the_code_of_operators() {
    let world = World::start().await;
    block(&world, &["*split_operate*", "*split_investigate*"]).await;
    world.log_in("user").await;
    for page in ["guide", "lab", "settings"] {
        world.open(&format!("/{page}")).await;
        world.browser.wait_for_element(&format!("main[data-page={page}]")).await;
    }
}

#[tokio::test]
async fn the_code_of_a_start_page_is_requested_once_and_before_the_application_runs() {
    let world = World::start().await;
    for (account, chunk) in [("admin", "operate"), ("provider", "provide"), ("user", "travel")] {
        world.log_in(account).await;
        world.open("/").await;
        world.browser.wait_for_element(&format!("main[data-page={account}]")).await;
        let requests = format!(
            "sessionStorage.clear(); return performance.getEntriesByType('resource')\
             .filter(entry => entry.name.endsWith('/split_{chunk}.wasm')).map(entry => entry.initiatorType)"
        );
        assert_eq!(world.browser.run(&requests).await, json!(["link"]), "{account}");
    }
}

#[tokio::test]
async fn the_code_of_any_page_is_requested_before_the_application_runs() {
    let browser = Browser::start(Look::default()).await;
    let site = serve("{}").await;
    browser.before_every_page("WebAssembly.instantiate = () => new Promise(() => {})").await;
    for (session, path, chunk) in [
        ("", "/departures?from=Lyon", "travel"),
        ("", "/guide/", "assist"),
        (r#"localStorage['vcube.kept-session'] = '{"role":"USER"}'"#, "/trips", "travel"),
        (r#"sessionStorage['vcube.session'] = '{"role":"ADMIN"}'"#, "/nodes/1", "investigate"),
        ("", "/admin-dashboard", "operate"),
    ] {
        browser.run(session).await;
        browser.goto(&format!("{}{path}", site.url())).await;
        let requested = format!("return (() => {{ {LOADED} }})().includes('split_{chunk}.wasm')");
        browser.wait_for(path, &requested).await;
    }
}

#[test]
#[ignore = "only the site exactly as it is released has no names of functions: cargo xtask test --long"]
fn the_application_names_no_folder_of_the_machine_that_built_it() {
    let folder = |entry: std::io::Result<std::fs::DirEntry>| entry.expect("the folder can be read").path();
    let all =
        |path: &std::path::Path| std::fs::read_dir(path).expect("the folder exists").map(folder).collect::<Vec<_>>();
    let is_application = |path: &std::path::PathBuf| path.join("app_bg.wasm").is_file();
    let application = all(&dist()).into_iter().find(is_application).expect("a release build");
    for file in all(&application) {
        let content = std::fs::read(&file).expect("the file can be read");
        let named = content.windows(13).any(|part| part == b"registry/src/");
        assert!(!named, "{}", file.display());
    }
}

/// Regression test: in a release build, the code for these parts was loaded, but they were never created.
#[tokio::test]
async fn an_administrator_sees_the_node_in_use_a_drill_and_an_incident() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.browser.wait_for_element("[data-testid=node-pill]").await;
    world.wait_until_all_healthy().await;
    world.browser.run_async("return await window.apiService.drill(0, 'dead', 30)").await;
    world.browser.wait_for_element("[data-testid=drill-banner]").await;
    world.cluster.kill(2).unwrap();
    world.browser.wait_for_element("[data-testid=incident]").await;
    assert_eq!(world.browser.count("[data-testid=incident]").await, 1, "the drill is no incident");
}

#[tokio::test]
async fn a_page_that_does_not_come_says_so_and_comes_at_a_second_try() {
    let world = World::start().await;
    block(&world, &["*split_assist*.wasm"]).await;
    world.log_in("admin").await;
    go_to(&world, "/settings").await;
    world.browser.wait_for_element("[data-testid=retry]").await;
    world.browser.click("[data-testid=retry]").await;
    world.browser.wait_for_element("[data-testid=retry]").await;
    block(&world, &[]).await;
    world.browser.click("[data-testid=retry]").await;
    world.browser.wait_for_element("main[data-page=settings]").await;
}

#[tokio::test]
async fn the_pages_of_a_person_are_there_when_the_site_is_gone() {
    let world = World::start().await;
    world.log_in("admin").await;
    let all_here = "return ['operate', 'investigate', 'assist'].every(chunk => performance.getEntriesByType('resource')\
                    .some(entry => entry.name.endsWith(`/split_${chunk}.wasm`) && entry.responseEnd > 0))";
    world.browser.wait_for("every page of an administrator", all_here).await;
    block(&world, &["*/app-*"]).await;
    for path in ["/live", "/performance", "/research", "/settings"] {
        go_to(&world, path).await;
        world.browser.wait_for_element(&format!("main[data-page={}]", path.trim_start_matches('/'))).await;
        assert_eq!(world.browser.count("[data-testid=reload]").await, 0, "{path}");
    }
}

/// Operators include the console's output in bug reports, so a release build has to contain the same details.
#[tokio::test]
async fn a_panic_leaves_its_message_file_and_line_in_the_console_and_behind_the_details_of_the_notice() {
    const MESSAGE: &str = "seat 7 <b>is</b> gone";
    let world = World::start().await;
    let browser = &world.browser;
    let listen = "window.printed = []; const print = console.error; \
                  console.error = (...all) => { window.printed.push(all.join(' ')); print(...all); }";
    browser.before_every_page(listen).await;
    world.open("/login").await;
    browser.wait_for("the service", "return !!window.apiService").await;
    browser.run(&format!("setTimeout(() => apiService.panic({}))", js(MESSAGE))).await;
    browser.wait_for_text("#stopped[role=alert]", "arrêtée").await;
    let says = |text: &Value| {
        let text = text.as_str().unwrap_or_default();
        let line = text.split_once("src/test_hooks.rs:").map_or("", |(_, rest)| rest);
        text.contains(MESSAGE) && line.starts_with(|digit: char| digit.is_ascii_digit())
    };
    let printed = browser.run("return window.printed.find(text => text.includes('panicked at'))").await;
    assert!(says(&printed), "{printed}");
    let noticed = browser.run("return document.querySelector('#stopped pre').textContent").await;
    assert!(says(&noticed), "{noticed}");
    let shown = "return document.querySelector('#stopped pre').checkVisibility()";
    assert_eq!(browser.run(shown).await, json!(false), "the details are collapsed");
    browser.click("#stopped summary").await;
    assert_eq!(browser.run(shown).await, json!(true));
}
