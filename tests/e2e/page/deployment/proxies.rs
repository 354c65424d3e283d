//! Tests the sample configurations for web servers in `docs` with those servers, the whole application and a real cluster.

mod server;

use std::path::Path;
use std::time::{Duration, Instant};

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::ports::free_port;
use reqwest::header::{ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, HeaderMap, LOCATION};
use reqwest::{Response, StatusCode};

use crate::support::browser::{Browser, Look};
use crate::support::world::{dist, log_in};
use server::{Kind, Server, client};

async fn start(kind: Kind) -> (Cluster, Server) {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let ports = [0, 1, 2].map(|node| {
        let url = cluster.url(node);
        url.rsplit(':').next().and_then(|port| port.parse().ok()).expect("a port")
    });
    let server = Server::start(kind, ports).await;
    (cluster, server)
}

fn header(answer: &Response, name: reqwest::header::HeaderName) -> String {
    answer.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned()
}

/// Returns the path of a file of the site whose name, or that of its folder, contains a hash of its content.
fn named_by_content(ending: &str) -> String {
    let names = |folder: &Path| -> Vec<String> {
        let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
        entries.filter_map(|entry| entry.file_name().into_string().ok()).collect()
    };
    let has_hash = |name: &str| {
        let hash = name.rsplit('-').next().and_then(|rest| rest.get(..16));
        hash.is_some_and(|hash| hash.bytes().all(|byte| byte.is_ascii_hexdigit()))
    };
    let site = dist();
    for name in names(&site).into_iter().filter(|name| has_hash(name)) {
        let inside = names(&site.join(&name)).into_iter().map(|inner| format!("/{name}/{inner}"));
        if let Some(path) = inside.chain([format!("/{name}")]).find(|path| path.ends_with(ending)) {
            return path;
        }
    }
    panic!("the site has a file {ending} with a hash in its path");
}

/// Checks what browsers and caches need of the responses.
async fn serves_as_documented(kind: Kind) {
    let (cluster, server) = start(kind).await;
    let get = async |path: &str| {
        let request = client().get(format!("{}{path}", server.url())).header(ACCEPT_ENCODING, "gzip");
        request.send().await.expect("an answer")
    };
    let page = get("/").await;
    assert_eq!((page.status(), header(&page, CACHE_CONTROL)), (StatusCode::OK, "no-cache".to_owned()));
    assert!(header(&page, CONTENT_SECURITY_POLICY).contains("frame-ancestors 'none'"));
    let page = client().get(server.url()).send().await.expect("the page").text().await.expect("a text");
    for path in ["/user?vehicle=1", "/nodes/2"] {
        let linked = client().get(format!("{}{path}", server.url())).send().await.expect("an answer");
        assert_eq!(linked.status(), StatusCode::OK, "{path}");
        assert_eq!(linked.text().await.expect("a text"), page, "{path}");
    }
    for path in ["/health", "/readyz", "/actuator/health"] {
        assert_eq!(get(path).await.status(), StatusCode::NOT_FOUND, "{path}");
    }
    for ending in [".js", ".wasm", ".css"] {
        let file = get(&named_by_content(ending)).await;
        assert_eq!(header(&file, CONTENT_ENCODING), "gzip", "{ending}");
        assert!(header(&file, CACHE_CONTROL).contains("max-age=31536000"), "{ending}");
    }
    let gone = get("/vcube-0123456789abcdef.js").await;
    assert_eq!((gone.status(), header(&gone, CACHE_CONTROL)), (StatusCode::NOT_FOUND, String::new()));

    for (path, status) in [("/node/1/api/health", 200), ("/node/1/private", 404), ("/node/3/api/health", 503)] {
        assert_eq!(get(path).await.status().as_u16(), status, "{path}");
    }
    let health = get("/node/1/api/health").await;
    assert!(header(&health, CACHE_CONTROL).contains("no-store"));
    assert_eq!(header(&health, CONTENT_SECURITY_POLICY), "sandbox");
    cluster.kill(1).unwrap();
    let began = Instant::now();
    assert_eq!(get("/node/1/api/health").await.status(), StatusCode::BAD_GATEWAY);
    assert!(began.elapsed() < Duration::from_secs(4), "{:?}", began.elapsed());
}

#[tokio::test]
async fn nginx_compresses_caches_and_forwards_with_the_documented_sample() {
    serves_as_documented(Kind::Nginx).await;
}

#[tokio::test]
async fn caddy_compresses_caches_and_forwards_with_the_documented_sample() {
    serves_as_documented(Kind::Caddy).await;
}

#[tokio::test]
async fn the_samples_turn_the_address_in_a_redirect_into_a_path() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let port = listener.local_addr().expect("an address").port();
    let redirect = async |headers: HeaderMap| (StatusCode::CREATED, [(LOCATION, headers["x-answer-with"].clone())]);
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(redirect)).into_future());
    let other = free_port().expect("a free port");
    let cases = [
        (format!("http://127.0.0.1:{other}/api/a?b"), "/node/0/api/a?b"),
        ("http://10.0.0.99/api/a".to_owned(), "/node/1/api/a"),
        ("/api/a".to_owned(), "/node/1/api/a"),
    ];
    for kind in [Kind::Nginx, Kind::Caddy] {
        let server = Server::start(kind, [other, port, free_port().expect("a free port")]).await;
        for (sent, expected) in &cases {
            let request = client().get(format!("{}/node/1/api/health", server.url())).header("x-answer-with", sent);
            let location = header(&request.send().await.expect("an answer"), LOCATION);
            assert_eq!(location, *expected, "{kind:?}: {sent}");
        }
    }
}

/// Signs in as an administrator, and keeps `/admin` open while a node dies, returns, hangs and answers again, and while the
/// server itself is away.
async fn survives_behind(kind: Kind) {
    let look = Look { any_certificate: true, ..Look::default() };
    let ((cluster, mut server), browser) = tokio::join!(start(kind), Browser::start(look));
    log_in(&browser, &server.url(), "admin").await;
    let status = async |text: &str| {
        browser.wait_for_text("[data-testid=cluster-status]", text).await;
        assert_eq!(browser.count("[data-testid=connection-lost]").await, 0, "{text}");
    };
    // A node that answers again is observed for a random time of up to half a minute, which a reset ends.
    let is_back = async || {
        cluster.wait_until_serving(2).await.unwrap();
        browser
            .wait_for_element("[data-node-index='2']:is([data-node-state=recovering], [data-node-state=healthy])")
            .await;
        // A healthy node displays no such button.
        browser.run("document.querySelector(\"[data-node-index='2'] [data-testid=node-reset]\").click()").await;
        status("3/3").await;
    };
    status("3/3").await;
    cluster.kill(2).unwrap();
    status("2/3").await;
    cluster.restart(2).await.unwrap();
    is_back().await;
    cluster.pause(2).unwrap();
    status("2/3").await;
    cluster.resume(2).unwrap();
    is_back().await;

    server.kill();
    browser.wait_for_element("[data-testid=connection-lost]").await;
    server.restart().await;
    browser.wait_for("the banner is gone", "return !document.querySelector('[data-testid=connection-lost]')").await;
    browser.click("header a[href='/bookings']").await;
    for section in ["stats", "top-providers"] {
        browser.wait_for_element(&format!("[data-testid={section}][data-state=ready]")).await;
    }
    browser.click("header a[href='/live']").await;
    let live = "return document.querySelectorAll('[data-testid=stream][data-stream=live]').length === 3";
    browser.wait_for("three streams", live).await;

    cluster.kill(2).unwrap();
    browser.goto(&format!("{}/cluster", server.url())).await;
    browser.wait_for_element("[data-testid=cluster-sentence][data-kind=agree][data-may-fail='0']").await;
    for from in ["browser", "0", "1"] {
        browser.wait_for_element(&format!("[data-from='{from}'][data-to='2'][data-state=faulty]")).await;
    }
}

#[tokio::test]
async fn an_administrator_behind_nginx_sees_one_node_die_and_hang_and_the_server_return() {
    survives_behind(Kind::Nginx).await;
}

#[tokio::test]
#[ignore = "long: the same with another server"]
async fn an_administrator_behind_caddy_sees_one_node_die_and_hang_and_the_server_return() {
    survives_behind(Kind::Caddy).await;
}
