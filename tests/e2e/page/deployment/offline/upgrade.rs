//! A page loads after a deployment: of two builds at once, of a wrong configuration, or to the wrong place.

use std::fs;
use std::net::SocketAddr;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::proxy::Fault;
use reference_cluster::harness::static_site::StaticSite;
use serde_json::json;
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use vcube_web::{Configuration, Files, Server};

use super::{copy_all, make_another_build, open, sign_in, start, wait_until_offered};
use crate::support::browser::{Browser, Look};
use crate::support::world::dist;

fn build(number: u32) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    copy_all(&dist(), folder.path());
    make_another_build(folder.path(), number, "");
    folder
}

async fn listen() -> (TcpListener, SocketAddr) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("its number");
    (listener, address)
}

/// Starts a gateway with build 1 and one with build 2, and a load balancer that gives them connections in turn.
/// Returns the URL of the balancer.
async fn two_builds() -> (String, Cluster, watch::Sender<bool>) {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (first, second, (balancer, shared)) = (listen().await, listen().await, listen().await);
    let addresses = [first.1, second.1];
    let gateways = addresses.iter().map(|address| format!("http://{address}"));
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(&file, json!({ "gateways": gateways.collect::<Vec<_>>() }).to_string()).expect("the file is written");
    let configuration = Configuration::new(&cluster.urls(), Some(file.path())).expect("a configuration");
    let (end, ending) = watch::channel(false);
    for (number, listener) in [(1, first.0), (2, second.0)] {
        let site = Files::read(build(number).path()).expect("the site");
        tokio::spawn(Server::new(site, &configuration, None, ending.clone()).expect("a server").serve(listener));
    }
    tokio::spawn(async move {
        for address in addresses.into_iter().cycle() {
            let (mut client, _) = balancer.accept().await.expect("a connection");
            let mut gateway = TcpStream::connect(address).await.expect("the gateway");
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut gateway).await });
        }
    });
    (format!("http://{shared}"), cluster, end)
}

#[tokio::test]
async fn a_page_starts_at_once_although_its_files_are_requested_from_gateways_of_two_builds() {
    let (url, _cluster, _end) = two_builds().await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{url}/login")).await;
    browser.wait_for_element("html[data-build] main[data-page=login]").await;
    assert_eq!(browser.run("return performance.getEntriesByType('navigation')[0].type").await, json!("navigate"));
}

/// Serves build 1 without its files, as a host does that was upgraded just after it had sent the page.
#[tokio::test]
async fn a_page_whose_build_is_gone_is_loaded_once_more_before_it_reports_an_error() {
    let folder = build(1);
    fs::remove_dir_all(folder.path().join(format!("app-{:016x}", 1))).expect("the folder is removed");
    let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
    let browser = Browser::start(Look::default()).await;
    browser.before_every_page("sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1").await;
    browser.goto(&format!("{}/login", site.url())).await;
    browser.wait_for_text("#stopped[role=alert]", "arrêtée").await;
    assert_eq!(browser.run("return sessionStorage.loads").await, json!("2"));
}

#[tokio::test]
async fn a_site_below_a_path_says_that_it_needs_the_root_of_its_host() {
    let folder = tempfile::tempdir().expect("a folder");
    copy_all(&dist(), &folder.path().join("booking"));
    fs::write(folder.path().join("index.html"), "Another site").expect("the file is written");
    let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/booking/index.html", site.url())).await;
    browser.wait_for_text("#stopped[role=alert]", "à la racine de son hôte").await;
}

#[tokio::test]
async fn a_site_that_was_built_for_a_path_says_that_it_needs_the_root_of_its_host() {
    let folder = tempfile::tempdir().expect("a folder");
    copy_all(&dist(), &folder.path().join("booking"));
    let index = folder.path().join("booking/index.html");
    let html = fs::read_to_string(&index).expect("the page").replace("Content-Security-Policy", "");
    let html = html.replace("\"/app-", "\"/booking/app-").replace("\"/style-", "\"/booking/style-");
    fs::write(&index, html.replace("vcube.wasm });", "vcube.wasm }).then(() => window.hasRun = true)"))
        .expect("the page is written");
    let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/booking/", site.url())).await;
    browser.wait_for("the application", "return window.hasRun").await;
    browser.wait_for_text("#stopped[role=alert]", "à la racine de son hôte").await;
}

#[tokio::test]
async fn a_stored_build_that_cannot_start_is_followed_by_a_new_one() {
    let (world, host) = start().await;
    world.browser.before_every_page("WebAssembly.instantiate = () => new Promise(() => {})").await;
    world.browser.goto("about:blank").await;
    host.deploy(1);
    open(&world, &host, "/login").await;
    wait_until_offered(&world.browser, 1).await;
}

/// Regression test: any JSON replaced the stored configuration, so a wrong value locked out returning visitors too.
#[tokio::test]
async fn a_configuration_with_a_refused_value_does_not_replace_the_stored_one() {
    let (world, host) = start().await;
    for currency in ["€", "euro"] {
        host.configure(&json!({ "nodes": world.cluster.urls(), "currency": currency }));
        sign_in(&world, &host, "user").await;
    }
    host.proxy.set(Fault::Refuse).await;
    sign_in(&world, &host, "user").await;
}
