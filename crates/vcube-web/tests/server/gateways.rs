//! Several gateways of one site.

use std::fs;

use axum::Router;
use rustix::process::Signal;

use crate::running::{Running, free_address};
use crate::world::{SCRIPT, dead, echo, listen, node, site, without_listing};

/// Starts a gateway with these `nodes`, and returns it with the origins of two others. It checks them, so they are local.
async fn of_site(nodes: &str) -> (Running, String, String) {
    let (a, b) = (format!("http://{}", dead().await), format!("http://localhost:{}", dead().await.port()));
    let site = format!("--gateway {a} --gateway {}/ --origin HTTP://Booking.example:80/", b.to_uppercase());
    (Running::start(&format!("{nodes} {site}")), a, b)
}

#[tokio::test]
async fn the_page_learns_the_gateways_and_may_connect_to_nothing_else() {
    let (gateway, a, b) = of_site(&format!("--node Paris=http://{}", dead().await)).await;
    let expected = format!(r#"{{"gateways":["{a}","{b}"],"nodeNames":{{"/node/0":"Paris"}},"nodes":["/node/0"]}}"#);
    assert_eq!(without_listing(&gateway.ask("GET /config.json", &[]).await.text), expected);
    let policy = format!("frame-ancestors 'none'; connect-src 'self' {a} {b}");
    assert_eq!(gateway.ask("GET /login", &[]).await.header("content-security-policy"), policy);
}

#[tokio::test]
async fn a_future_gateway_is_in_the_policy_of_the_page_and_is_neither_listed_nor_checked() {
    let future = format!("http://{}", dead().await);
    let gateway = Running::start(&format!("--node http://{} --future-gateway {future}", dead().await));

    let policy = format!("frame-ancestors 'none'; connect-src 'self' {future}");
    assert_eq!(gateway.ask("GET /login", &[]).await.header("content-security-policy"), policy);
    for file in ["GET /config.json", "GET /gateways.json"] {
        assert!(!gateway.ask(file, &[]).await.text.contains(&future), "{file}");
    }
}

#[tokio::test]
async fn a_page_of_the_site_reads_every_answer_and_no_node_sees_its_origin() {
    let (gateway, _, b) = of_site(&format!("--node http://{} --node http://{}", echo().await, dead().await)).await;
    let answers = [
        ("POST /node/0/reservations/", 200),
        ("GET /node/1/api/health", 502),
        ("GET /node/0/private", 404),
        ("GET /healthz", 200),
    ];
    for origin in [b.as_str(), "http://booking.example"] {
        for (request, status) in answers {
            let answer = gateway.ask(request, &[("origin", origin)]).await;
            assert_eq!((answer.status.as_u16(), answer.header("access-control-allow-origin")), (status, origin));
            assert!(answer.header("access-control-expose-headers").contains("X-Raft-Index, Retry-After"));
            assert!(!answer.text.contains(origin), "{}", answer.text);
        }
    }
}

#[tokio::test]
async fn a_preflight_is_answered_without_the_node_and_may_be_cached() {
    let (gateway, a, _) = of_site(&format!("--node http://{}", dead().await)).await;
    let asked = [
        ("origin", a.as_str()),
        ("access-control-request-method", "PUT"),
        ("access-control-request-headers", "authorization,idempotency-key"),
    ];
    let answer = gateway.ask("OPTIONS /node/0/reservations/7/cancel", &asked).await;
    assert_eq!((answer.status.as_u16(), answer.header("access-control-max-age")), (204, "7200"));
    assert_eq!(answer.header("access-control-allow-headers"), "authorization,idempotency-key");
    assert!(answer.header("access-control-allow-methods").contains("PUT"));
}

#[tokio::test]
async fn no_other_page_is_allowed_although_the_node_allows_all() {
    let open = node(Router::new().fallback(async || ([("access-control-allow-origin", "*")], "{}"))).await;
    let (gateway, ..) = of_site(&format!("--node http://{open}")).await;
    for origin in [
        "http://c.example",
        "https://booking.example",
        "http://booking.example:1",
        "http://booking.example.c.example",
        "null",
    ] {
        for method in ["GET", "OPTIONS"] {
            let asked = [("origin", origin), ("access-control-request-method", "GET")];
            let answer = gateway.ask(&format!("{method} /node/0/api/health"), &asked).await;
            assert_eq!((answer.status.as_u16(), answer.header("access-control-allow-origin")), (403, ""), "{origin}");
        }
    }
    let own = gateway.ask("POST /node/0/reservations/", &[("origin", &format!("http://{}", gateway.address))]).await;
    assert_eq!((own.status.as_u16(), own.header("access-control-allow-origin")), (200, ""));
}

#[tokio::test]
async fn during_an_upgrade_each_gateway_serves_the_files_of_both_builds() {
    const NEW_SCRIPT: &str = "app-fedcba9876543210/app.js";
    let (old, new, (_frozen, frozen)) = (free_address(), free_address(), listen().await);
    let options =
        format!("--node http://{frozen} --gateway http://{frozen} --gateway http://{old} --gateway http://{new}");
    let next_build = site();
    let folder_of = |script: &str| next_build.path().join(script).parent().unwrap().to_owned();
    fs::rename(folder_of(SCRIPT), folder_of(NEW_SCRIPT)).unwrap();
    let old = Running::start(&format!("{options} --listen {old}"));
    let new = Running::start_with(&format!("{options} --listen {new}"), next_build, |_| ());
    for (gateway, script) in [(&old, NEW_SCRIPT), (&new, SCRIPT)] {
        let answer = gateway.ask(&format!("GET /{script}"), &[("accept-encoding", "br")]).await;
        assert_eq!((answer.text.as_str(), answer.header("content-encoding")), ("brotli", "br"));
        assert_eq!(answer.header("content-type"), "text/javascript; charset=utf-8");
        assert_eq!(answer.header("cache-control"), "max-age=31536000, immutable");
    }
    let nowhere = old.ask("GET /app-0000000000000000/app.js", &[]).await;
    assert_eq!((nowhere.status.as_u16(), nowhere.header("cache-control")), (404, "no-store"));
}

#[tokio::test]
async fn an_address_that_is_not_listed_is_logged_once_and_strangers_cannot_fill_the_log() {
    let (gateway, ..) = of_site(&format!("--node http://{}", dead().await)).await;
    for host in ["booking.example", "booking.example:80", "www.example", "www.example"] {
        gateway.ask("GET /config.json", &[("host", host)]).await;
    }
    for number in [0, 0].into_iter().chain(1..70) {
        gateway.ask("GET /node/0/api/health", &[("origin", &format!("http://{number}.example"))]).await;
    }
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("The configuration was reloaded").await;
    let log = gateway.log();
    let lines =
        ["opened at www.example", "Refused a page at http://0.example;", "add it to --origin", "opened at", "Further"];
    assert_eq!(lines.map(|line| log.matches(line).count()), [1, 1, 64, 1, 1], "{log}");
}

/// Regression test: "Bookings are working", because the refused pages took the gateways for down, and only probed them.
#[tokio::test]
async fn the_record_says_that_pages_are_refused_without_their_address_even_after_a_reload() {
    let (gateway, ..) = of_site(&format!("--node http://{}", dead().await)).await;
    let record = async || gateway.ask("GET /status.json", &[]).await.text;
    for request in ["GET /node/0/api/health", "GET /healthz", "GET /healthz", "GET /healthz", "GET /healthz"] {
        gateway.ask("GET /healthz", &[]).await;
        assert!(record().await.contains(r#""refusesPages":false"#));
        gateway.ask(request, &[("origin", "http://stranger.example")]).await;
    }
    let text = record().await;
    assert!(text.contains(r#""refusesPages":true"#) && !text.contains("stranger"), "{text}");

    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("The configuration was reloaded").await;
    assert!(record().await.contains(r#""refusesPages":true"#));
}
