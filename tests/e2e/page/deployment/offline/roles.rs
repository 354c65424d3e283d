//! A browser stores the pages of those who use it, and no others.

use reference_cluster::harness::proxy::Fault;

use super::{
    look_for_a_newer_build, sign_in, start, take_the_newer_build, wait_until_offered, wait_until_stored, what_is_kept,
};
use crate::support::browser::Browser;

/// Returns the chunks that are stored of the builds whose folder contains `build`.
async fn stored_chunks(browser: &Browser, build: &str) -> Vec<&'static str> {
    let (files, _) = what_is_kept(browser).await;
    let is_stored =
        |chunk: &&str| files.iter().any(|file| file.contains(build) && file.ends_with(&format!("{chunk}.wasm")));
    ["travel", "assist", "provide", "operate", "investigate", "lab_worker_bg"].into_iter().filter(is_stored).collect()
}

#[tokio::test]
async fn the_pages_of_a_role_are_stored_when_it_signs_in_and_again_with_every_new_build() {
    let (world, host) = start().await;
    let browser = &world.browser;
    assert_eq!(stored_chunks(browser, "app-").await, ["travel", "assist"]);

    sign_in(&world, &host, "provider").await;
    wait_until_stored(browser, "provide").await;
    sign_in(&world, &host, "user").await;
    host.deploy(1);
    look_for_a_newer_build(browser).await;
    take_the_newer_build(browser, 1).await;
    assert_eq!(stored_chunks(browser, "0001/").await, ["travel", "assist", "provide"]);

    host.proxy.set(Fault::Refuse).await;
    sign_in(&world, &host, "provider").await;
    browser.follow_menu("/settings").await;
    browser.wait_for_element("main[data-page=settings]").await;
}

#[tokio::test]
async fn somebody_whose_pages_are_neither_stored_nor_on_the_host_any_more_gets_the_new_build() {
    let (world, host) = start().await;
    host.deploy(1);
    sign_in(&world, &host, "admin").await;
    world.browser.wait_for_element("html[data-build='1'] main[data-page=admin]").await;
}

#[tokio::test]
async fn a_copy_without_a_record_of_its_users_is_replaced_by_a_whole_one() {
    let (world, host) = start().await;
    let browser = &world.browser;
    // No page of the application is open, because it would name its chunks again.
    browser.goto(&format!("{}/favicon.svg", host.url())).await;
    let forget = "const kept = await caches.open('vcube-kept');
                  for (const entry of await kept.keys()) if (entry.url.includes('/wanted-chunks/')) await kept.delete(entry)";
    browser.run_async(forget).await;
    host.deploy(1);
    look_for_a_newer_build(browser).await;
    wait_until_offered(browser, 1).await;
    assert_eq!(stored_chunks(browser, "0001/").await.len(), 6);
}

/// Regression test: the failed preload of its code counted as a failed start.
#[tokio::test]
async fn a_page_that_is_not_stored_offers_a_retry_and_stops_nothing_while_the_host_is_dead() {
    let (world, host) = start().await;
    sign_in(&world, &host, "user").await;
    host.proxy.set(Fault::Refuse).await;
    world.browser.goto(&format!("{}/live", host.url())).await;
    world.browser.wait_for_element("[data-testid=retry]").await;
    assert_eq!(world.browser.count("#stopped").await, 0);
}

#[tokio::test]
async fn a_browser_without_webassembly_is_told_so() {
    let (world, _host) = start().await;
    world.browser.before_every_page("delete window.WebAssembly").await;
    world.browser.reload().await;
    world.browser.wait_for_element("#stopped[data-reason=noWasm]").await;
}
