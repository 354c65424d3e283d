//! The site, as a browser receives it.

use std::fs;

use axum::http::{HeaderMap, HeaderValue};
use vcube_web::Files;

use crate::world::{SCRIPT, World, dead, site, without_listing};

#[tokio::test]
async fn every_path_of_the_application_shows_the_page_and_a_missing_file_does_not() {
    let world = World::start(&[dead().await]).await;
    for path in ["/", "/login", "/admin", "/nodes/2?x=1.5", "/admin/", "/index.html"] {
        let answer = world.ask(&format!("GET {path}"), &[]).await;
        assert!(answer.status == 200 && answer.text.contains("The page"), "{path}: {}", answer.text);
        assert_eq!(
            (answer.header("content-type"), answer.header("cache-control")),
            ("text/html; charset=utf-8", "no-cache")
        );
        assert_eq!(answer.header("content-security-policy"), "frame-ancestors 'none'; connect-src 'self'");
        assert_eq!(answer.header("x-content-type-options"), "nosniff");
    }
    for path in ["/app-0000000000000000/app.js", "/favicon.ico", "/../Cargo.toml", "/api/health"] {
        let answer = world.ask(&format!("GET {path}"), &[]).await;
        assert_eq!((answer.status.as_u16(), answer.header("cache-control")), (404, "no-store"), "{path}");
    }
    assert_eq!(world.ask("POST /login", &[]).await.status, 405);
}

#[tokio::test]
async fn a_path_without_a_page_fails_for_a_monitor_and_starts_the_application_for_a_person() {
    let world = World::start(&[dead().await]).await;
    let tag = world.ask("GET /", &[]).await.header("etag").to_owned();
    for path in ["/status", "/ping", "/livez", "/actuator/health", "/api", "/admin/health", "/nodes/1/health"] {
        let answer = world.ask(&format!("GET {path}"), &[("if-none-match", &tag)]).await;
        assert_eq!((answer.status.as_u16(), answer.header("cache-control")), (404, "no-store"), "{path}");
        assert!(answer.text.contains("The page"), "{path}: {}", answer.text);
    }
}

#[tokio::test]
async fn a_file_named_after_its_content_is_kept_for_good_and_any_other_is_checked() {
    let world = World::start(&[dead().await]).await;
    let expected = [
        (SCRIPT, "text/javascript; charset=utf-8", "max-age=31536000, immutable"),
        ("app-0123456789abcdef/app_bg.wasm", "application/wasm", "max-age=31536000, immutable"),
        ("manifest.webmanifest", "application/manifest+json", "no-cache"),
        ("config.json", "application/json", "no-cache"),
    ];
    for (name, media_type, caching) in expected {
        let answer = world.ask(&format!("GET /{name}"), &[]).await;
        assert_eq!((answer.header("content-type"), answer.header("cache-control")), (media_type, caching), "{name}");
    }
}

#[tokio::test]
async fn a_browser_receives_the_smallest_copy_that_it_understands_and_only_once() {
    let world = World::start(&[dead().await]).await;
    let request = format!("GET /{SCRIPT}");
    for (accepted, encoding) in [("gzip, deflate, br, zstd", "brotli"), ("gzip;q=1.0, br;q=0", "gzip"), ("", "plain")] {
        let answer = world.ask(&request, &[("accept-encoding", accepted)]).await;
        assert_eq!((answer.text.as_str(), answer.header("vary")), (encoding, "accept-encoding"), "{accepted}");
        let tag = answer.header("etag");
        let again = world.ask(&request, &[("accept-encoding", accepted), ("if-none-match", tag)]).await;
        assert_eq!((again.status.as_u16(), again.text.as_str(), again.header("etag")), (304, "", tag));
        // The tag of one encoding says nothing about another.
        let other = world.ask(&request, &[("accept-encoding", "identity, br"), ("if-none-match", tag)]).await;
        assert_eq!(other.status.as_u16(), if encoding == "brotli" { 304 } else { 200 });
    }
}

#[tokio::test]
async fn the_page_is_told_paths_of_this_origin_as_its_nodes() {
    let world = World::start_with(&[dead().await, dead().await], r#"{"currency":"EUR"}"#, None).await;
    let text = world.ask("GET /config.json", &[]).await.text;
    assert_eq!(without_listing(&text), r#"{"currency":"EUR","nodes":["/node/0","/node/1"]}"#);
}

#[tokio::test]
async fn a_request_is_understood_in_each_of_its_spellings() {
    let world = World::start(&[dead().await]).await;
    let tag = world.ask("GET /manifest%2Ewebmanifest", &[]).await.header("etag").to_owned();
    for known in [&[("if-none-match", "*")][..], &[("if-none-match", "\"other\""), ("if-none-match", &tag)]] {
        assert_eq!(world.ask("GET /manifest.webmanifest", known).await.status, 304, "{known:?}");
    }
    let head = world.ask("HEAD /manifest.webmanifest", &[]).await;
    assert_eq!((head.header("content-length"), head.text.as_str()), ("2", ""));
}

#[test]
fn a_site_without_compressed_copies_is_sent_compressed() {
    let folder = site();
    fs::write(folder.path().join("long.js"), "let a;".repeat(1_000)).unwrap();
    let accepted = HeaderMap::from_iter([("accept-encoding".parse().unwrap(), HeaderValue::from_static("gzip, br"))]);
    let response = Files::read(folder.path()).unwrap().response("/long.js", &accepted);
    assert_eq!(response.headers()["content-encoding"], "gzip");
}
