//! Checks the consistency of the service worker and the site, without a browser.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;
use vcube_raft_frontend::routes::{ROUTES, TO_HOME};

fn read(file: &str) -> Vec<u8> {
    fs::read(file).expect(file)
}

fn text(file: &str) -> String {
    String::from_utf8(read(file)).expect("text")
}

#[test]
fn the_worker_answers_for_every_page_and_for_no_other_address() {
    let known: BTreeSet<&str> = site_build::service_worker::PAGES.iter().copied().collect();
    let pages = ROUTES.iter().flat_map(|def| [def.path].into_iter().chain(def.old_paths.iter().copied()));
    assert_eq!(known, pages.chain(TO_HOME).collect());
}

#[test]
fn the_page_can_be_installed_with_icons_of_the_sizes_that_are_said() {
    let manifest: Value = serde_json::from_slice(&read("style/icons/manifest.webmanifest")).expect("JSON");
    let page = text("index.html");
    let icons = manifest["icons"].as_array().expect("icons");
    for icon in icons {
        let name = icon["src"].as_str().and_then(|path| path.strip_prefix('/')).expect("a path from the root");
        let line = page.lines().find(|line| line.contains("copy-file") && line.contains(&format!("/{name}\"")));
        let file =
            line.and_then(|line| line.split("href=\"").nth(1)?.split('"').next()).expect("a file that is copied");
        if icon["type"] == "image/png" {
            // The first chunk of a PNG contains the width and the height.
            let image = read(file);
            let side = |at: usize| u32::from_be_bytes(image[at..at + 4].try_into().expect("four bytes"));
            assert_eq!(icon["sizes"], format!("{}x{}", side(16), side(20)), "{name}");
        }
    }
    let sizes: Vec<&Value> = icons.iter().map(|icon| &icon["sizes"]).collect();
    assert_eq!(sizes, ["any", "192x192", "512x512", "512x512"]);
    assert!(icons.iter().any(|icon| icon["purpose"] == "maskable"));
}

#[test]
fn the_browser_draws_around_the_page_in_the_colours_of_its_header() {
    let (page, tokens) = (text("index.html"), text("style/tokens.css"));
    assert!(tokens.contains("--surface: light-dark(#fff, #161b22);"));
    for (scheme, colour) in [("light", "#ffffff"), ("dark", "#161b22")] {
        let meta = format!("data-theme=\"{scheme}\" media=\"(prefers-color-scheme: {scheme})\" content=\"{colour}\"");
        assert!(page.contains(&meta), "{scheme}");
    }
}
