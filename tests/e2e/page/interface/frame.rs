//! Tests the frame around the pages of travellers and providers: notices, their menu, and the banner without a network.

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::json;

use crate::interface::accessibility::{axe, check};
use crate::support::browser::{Browser, Look};
use crate::support::world::World;

const ENTER: &str = "\u{e007}";

/// Defines `inView()`, the controls that take a click, and `notice()`, the edges of the row of notices.
const MEASURE: &str = "
    const inView = () => [...document.querySelectorAll('main :is(a, button, input, summary)')].filter(control => {
        const box = control.getBoundingClientRect();
        return control.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
    });
    const notice = () => document.querySelector('.notices').getBoundingClientRect();
    const frames = async () => { for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame) };";

/// Imports a file of settings on /settings, and waits for the notice that contains `words`.
fn import(content: &str, words: &str) -> String {
    format!(
        "const files = new DataTransfer(); files.items.add(new File([{content}], 'settings.json')); \
         const input = document.querySelector('input[type=file]'); \
         input.files = files.files; input.dispatchEvent(new Event('change', {{bubbles: true}})); \
         while (!document.querySelector('.notice-text')?.textContent.includes('{words}')) await new Promise(requestAnimationFrame);"
    )
}

fn too_large() -> String {
    import("new Uint8Array(5e6)", "larger than")
}

async fn english() -> World {
    World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await
}

async fn dismiss(browser: &Browser) {
    browser.click("[data-testid=dismiss]").await;
    browser.wait_for("no notice", "return !document.querySelector('[data-testid=notice]')").await;
}

#[tokio::test]
async fn a_notice_hides_no_control_at_any_width_wherever_the_page_is_scrolled_and_however_long_it_is() {
    let world = english().await;
    let browser = &world.browser;
    world.log_in("admin").await;
    browser.follow_menu("/settings").await;
    browser.wait_for_element("[data-testid=settings-node]").await;
    // The last one is 1280 by 1024 pixels at 400 %.
    for (width, height) in [(1_280, 800), (320, 640), (320, 256)] {
        browser.resize(width, height).await;
        for (scrolled, length) in [(0, 1), (0, 40), (430, 1), (700, 40), (99_999, 1)] {
            let script = format!(
                "{MEASURE} scrollTo(0, {scrolled}); await frames(); const before = inView(); {} \
                 const text = document.querySelector('.notice-text'); text.append(text.textContent.repeat({length} - 1)); \
                 await frames(); const {{top, bottom}} = notice(); \
                 const hidden = before.filter(control => {{ const box = control.getBoundingClientRect(); \
                     return box.y + box.height / 2 < bottom }}); \
                 return {{hidden: hidden.map(control => control.outerHTML), fits: top >= 0 && bottom < innerHeight * 0.6 \
                     && document.documentElement.scrollWidth <= innerWidth}}",
                too_large()
            );
            let what = format!("{width} by {height} px, scrolled by {scrolled}, {length} sentences");
            assert_eq!(browser.run_async(&script).await, json!({"hidden": [], "fits": true}), "{what}");
            dismiss(browser).await;
        }
    }
}

#[tokio::test]
async fn an_error_and_an_undo_wait_behind_a_later_notice_and_a_short_one_does_not_move_the_page() {
    let world = english().await;
    let browser = &world.browser;
    world.log_in("admin").await;
    browser.follow_menu("/settings").await;
    let second = format!("[data-node-url='{}']", world.cluster.url(1));
    browser.click(&format!("{second} [data-testid=node-up]")).await;
    browser.wait_for_element("[data-testid=undo]").await;
    browser.run_async(&too_large()).await;
    browser.run("scrollTo(0, 0)").await;
    browser.click("[data-testid=account-save]").await;
    browser.wait_for_text("[data-testid=notice][class*=ok] [data-testid=notices-waiting]", "(2 more waiting)").await;
    browser.click("[data-testid=dismiss]").await;
    browser.wait_for_text(".notice-down", "Earlier: ").await;
    assert_eq!(browser.count("[data-testid=notice]").await, 1);

    let place = "scrollTo(0, 0); return document.querySelector('main .section').getBoundingClientRect().top";
    let with_notice = browser.run(place).await;
    check(browser, &axe(), "a notice").await;
    browser.click("[data-testid=dismiss]").await;
    browser.click("[data-testid=undo]").await;
    browser.wait_for_element(&format!("[data-testid=settings-node]{second}:nth-child(2)")).await;
    assert_eq!((browser.count("[data-testid=notice]").await, browser.run(place).await), (0, with_notice));
}

#[tokio::test]
async fn a_page_without_a_title_makes_room_once_and_a_double_click_that_moves_it_presses_nothing_else() {
    let world = english().await;
    let browser = &world.browser;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    let unused = "[data-testid=node][data-current=false] [data-testid=node-switch]";
    let script = format!(
        "{MEASURE} const [first, second] = document.querySelectorAll('{unused}'); \
         const click = (button, detail) => button.dispatchEvent(new MouseEvent('click', {{bubbles: true, detail}})); \
         click(first, 1); \
         while (!document.querySelector('[data-testid=undo]')) await frames(); \
         await frames(); let reached = false; second.addEventListener('click', () => reached = true); click(second, 2); \
         const place = () => document.querySelector('.situation').getBoundingClientRect().top; \
         const [top, is_free] = [place(), place() >= notice().bottom]; \
         document.querySelector('[data-testid=dismiss]').click(); await frames(); \
         return {{reached, is_free, moved: place() - top}}"
    );
    browser.wait_for_element(unused).await;
    assert_eq!(browser.run_async(&script).await, json!({"reached": false, "is_free": true, "moved": 0}));
}

#[tokio::test]
async fn travellers_and_providers_have_a_labelled_menu_and_find_the_timeouts_under_advanced() {
    let world = english().await;
    let browser = &world.browser;
    browser.resize(320, 640).await;
    for account in ["user", "provider"] {
        world.log_in(account).await;
        browser.click("[data-testid=menu]").await;
        browser.wait_for_element("#header-panel[data-open=true]").await;
        let shown = "return [...document.querySelectorAll('.account :is(.account-name bdi, a, .menu-choice > span, button)')] \
                     .filter(one => one.checkVisibility()).map(one => one.textContent)";
        let name = browser.run("return JSON.parse(sessionStorage['vcube.session']).name").await;
        let menu = json!([name, "Account and settings", "Guide", "Theme", "Language", "Français", "Sign out"]);
        assert_eq!(browser.run(shown).await, menu);
        assert_eq!(browser.count("header a[href='/lab'], header a[href='/live']:not([hidden])").await, 0);

        browser.click("header a[href='/settings']").await;
        browser.wait_for_element("[data-testid=advanced]").await;
        let technical = "return document.body.innerText.match(/\\bnodes?\\b|\\bms\\b|cluster|timeout/gi)";
        assert_eq!(browser.run(technical).await, json!(null));
        browser.run("document.querySelector('[data-testid=advanced]').focus()").await;
        browser.press(ENTER).await;
        browser.wait_for("the timeouts", "return document.getElementById('settings-timeout').checkVisibility()").await;
        browser.run("document.querySelector(\"main a[href='/live']\").focus()").await;
        browser.press(ENTER).await;
        browser.wait_for_element("main[data-page=live]").await;
        browser.click("[data-testid=menu]").await;
        browser.click("[data-testid=logout]").await;
    }
}

#[tokio::test]
async fn without_a_network_the_banner_promises_to_finish_a_booking_only_while_there_is_one() {
    let world = english().await;
    let browser = &world.browser;
    world.log_in("user").await;
    browser.click("[data-testid=vehicle]").await;
    browser.click("[data-testid=seat][data-available=true]").await;
    browser.devtools("Network.enable", json!({})).await;
    let offline = json!({ "offline": true, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
    browser.devtools("Network.emulateNetworkConditions", offline).await;
    let says_only_offline = "return document.querySelector('#situation-title')?.textContent === 'You are offline.'";
    browser.wait_for("the banner without a promise", says_only_offline).await;
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_text("#situation-title", "We finish your booking").await;
}
