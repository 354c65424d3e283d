//! The application behind `vcube-web`, which serves the site and the nodes under one origin.

use std::path::Path;
use std::process::Stdio;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::ports::free_port;
use reference_cluster::seed::demo_account;
use tokio::net::TcpListener;
use tokio::process::Command;
use tokio::sync::watch;
use vcube_web::{Configuration, Files, Server};

use crate::deployment::offline::wait_until_kept;
use crate::support::browser::{Browser, Look};
use crate::support::world::dist;

/// Signs in at the site, kills the node in use, and books a seat.
async fn book_while_a_node_dies(site: &str, cluster: &Cluster) -> Browser {
    const FREE_SEAT: &str = "[data-testid=seat][data-available=true]";
    let browser = Browser::start(Look::default()).await;
    let account = demo_account("user").expect("a demo account");
    browser.goto(&format!("{site}/login")).await;
    browser.wait_for_element("main[data-page=login]").await;
    browser.type_into("[data-testid=login-email]", account.email).await;
    browser.type_into("[data-testid=login-password]", account.password).await;
    browser.click("[data-testid=login-submit]").await;
    browser.click("[data-testid=vehicle]").await;
    browser.wait_for_element(FREE_SEAT).await;
    let seat = browser.attribute(FREE_SEAT, "data-seat-id").await.expect("a free seat has an id");
    cluster.kill(0).expect("the first node runs");
    browser.click(FREE_SEAT).await;
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;
    browser
}

#[tokio::test]
async fn a_seat_is_booked_through_vcube_web_although_a_node_dies() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let configuration = Configuration::new(&cluster.urls(), None).expect("the addresses of the nodes");
    let (_end, ending) = watch::channel(false);
    let site = Files::read(&dist()).expect("the site under test");
    let server = Server::new(site, &configuration, None, ending).expect("a server");
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("its number");
    tokio::spawn(server.serve(listener));
    book_while_a_node_dies(&format!("http://{address}"), &cluster).await;
}

#[tokio::test]
#[ignore = "compiles the site and the program, which takes minutes"]
async fn vcube_web_works_after_an_installation_with_cargo() {
    let folder = tempfile::tempdir().expect("a folder outside the repository");
    let repository = Path::new("../..").canonicalize().expect("the repository");
    let mut cargo = Command::new("cargo");
    cargo.env("PATH", without_web_tools(&folder.path().join("programs")));
    // In a shared target folder, cargo would reuse the libraries and the site that it has compiled from an earlier commit.
    cargo.env("CARGO_TARGET_DIR", folder.path().join("target"));
    cargo.args(["install", "--locked", "--git", &format!("file://{}", repository.display()), "vcube-web", "--root"]);
    run(cargo.arg(folder.path()), folder.path()).await;
    try_out(&folder.path().join("bin/vcube-web")).await;
}

#[tokio::test]
#[ignore = "compiles the site and the program, which takes minutes"]
async fn vcube_web_works_after_its_archive_was_unpacked() {
    let folder = tempfile::tempdir().expect("a folder outside the repository");
    let repository = Path::new("../..");
    let notes = folder.path().join("notes.txt");
    std::fs::write(&notes, "mine").expect("a file");
    run(Command::new("cargo").args(["xtask", "package", "--to"]).arg(folder.path()), repository).await;
    assert!(notes.exists(), "what the folder contained before is left alone");
    run(Command::new("sh").args(["-c", "tar -xzf vcube-web-*.tar.gz --strip-components=1"]), folder.path()).await;
    try_out(&folder.path().join("vcube-web")).await;
}

/// Links every program on the PATH into `folder`, except Node.js and the tools for WebAssembly.
fn without_web_tools(folder: &Path) -> &Path {
    std::fs::create_dir(folder).expect("a folder for the links");
    let path = std::env::var_os("PATH").expect("a PATH");
    for program in std::env::split_paths(&path).flat_map(std::fs::read_dir).flatten().flatten() {
        let name = program.file_name().to_string_lossy().into_owned();
        if !["node", "npm", "npx", "trunk", "wasm-"].iter().any(|tool| name.starts_with(tool)) {
            // Of two programs with one name the first counts.
            let _ = std::os::unix::fs::symlink(program.path(), folder.join(name));
        }
    }
    folder
}

async fn run(command: &mut Command, folder: &Path) {
    let status = command.current_dir(folder).status().await.expect("the command starts");
    assert!(status.success(), "{command:?}: {status}");
}

/// Uses the program on its own: without a PATH or any other variable. Its site has to open after it has ended.
async fn try_out(program: &Path) {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let address = format!("127.0.0.1:{}", free_port().expect("a free port"));
    let mut command = Command::new(program);
    command.env_clear().args(["--listen", &address]).stdout(Stdio::null()).kill_on_drop(true);
    command.args(cluster.urls().iter().flat_map(|url| ["--node", url]));
    let mut running = command.spawn().expect("the program starts");
    let browser = book_while_a_node_dies(&format!("http://{address}"), &cluster).await;
    wait_until_kept(&browser).await;
    running.kill().await.expect("the program runs");
    for page in ["guide", "user"] {
        browser.goto(&format!("http://{address}/{page}")).await;
        browser.wait_for_element(&format!("main[data-page={page}]")).await;
    }
}
