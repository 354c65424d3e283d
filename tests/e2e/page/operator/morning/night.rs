//! A night behind one gateway, in which a traveller books four times a second and no page is open.

use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use reference_cluster::harness::ports::free_port;
use reference_cluster::seed::demo_account;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, Command};
use tokio::time::sleep;

use crate::support::browser::Browser;
use crate::support::waiting::eventually;
use crate::support::world::{dist, epoch_ms, gateway_program};

/// How long each fault lasts once it is recorded: longer than the tolerance of the comparison.
const LASTS: Duration = Duration::from_secs(4);
const TOLERANCE_MS: f64 = 3_000.0;

/// Three nodes of any backend.
pub trait Nodes {
    /// Otherwise the script fails the bookings while there is none.
    const NEEDS_MAJORITY: bool;

    fn urls(&self) -> Vec<String>;
    async fn set_running(&mut self, node: usize, runs: bool);
}

pub struct Night {
    pub site: String,
    folder: TempDir,
    command: Command,
    gateway: Child,
    are_bookings_failing: Arc<AtomicBool>,
    /// When each attempt has ended, and whether with a success.
    attempts: Arc<Mutex<Vec<(f64, bool)>>>,
}

impl Night {
    pub async fn begin(nodes: &[String]) -> Self {
        let (folder, address) = (tempfile::tempdir().unwrap(), format!("127.0.0.1:{}", free_port().unwrap()));
        std::fs::write(folder.path().join("config.json"), "{}").unwrap();
        let mut command = Command::new(gateway_program());
        command.args(["--listen", &address, "--state", "state", "--config", "config.json", "--site"]).arg(dist());
        let are_bookings_failing = Arc::default();
        for node in nodes {
            command.args(["--node", &relay(node, Arc::clone(&are_bookings_failing)).await]);
        }

        let gateway = command.current_dir(&folder).stdout(Stdio::null()).kill_on_drop(true).spawn().unwrap();
        let site = format!("http://{address}");
        let night = Self { site, folder, command, gateway, are_bookings_failing, attempts: Arc::default() };
        night.wait_until("watched", 1).await;
        tokio::spawn(keep_booking(format!("{}/node/0", night.site), Arc::clone(&night.attempts)));
        night.next_booking(0.0).await;
        night
    }

    pub fn fail_bookings(&self, fail: bool) {
        self.are_bookings_failing.store(fail, Ordering::Relaxed);
    }

    pub async fn wait_until(&self, kind: &str, count: usize) {
        wait_until(&self.site, kind, count).await;
    }

    /// Returns the time of the first success after `from`.
    async fn next_booking(&self, from: f64) -> f64 {
        let first = async || self.attempts.lock().unwrap().iter().find(|(at, ok)| *ok && *at > from).map(|(at, _)| *at);
        eventually("a booking", first).await
    }

    async fn set_maintenance(&self, nodes: &[&str]) -> f64 {
        std::fs::write(self.folder.path().join("config.json"), json!({ "maintenance": nodes }).to_string()).unwrap();
        let reload = format!("kill -HUP {}", self.gateway.id().unwrap());
        assert!(Command::new("sh").args(["-c", &reload]).status().await.unwrap().success());
        let at = epoch_ms();
        self.wait_until("maintenance", nodes.len()).await;
        at
    }
}

/// A kind, its nodes, its beginning and its end.
type Line = (&'static str, &'static str, f64, f64);

/// Lets a night pass, and compares its log with the list of a fresh browser, which is returned.
pub async fn pass_and_compare<N: Nodes>(mut nodes: N) -> Browser {
    let mut night = Night::begin(&nodes.urls()).await;
    let log = pass(&mut night, &mut nodes).await;

    let browser = super::administrator(&night.site).await;
    browser.wait_for_text("[data-testid=incidents-latest]", "Bookings stopped").await;
    browser.click("[data-testid=to-incidents]").await;
    browser.wait_for_element("[data-testid=availability] .timeline-available[d]").await;
    let read = "[...document.querySelectorAll('.incidents > li')].map(({dataset: data, innerText}) => \
        [data.kind, data.nodes, +data.began, +data.ended || 0, innerText.replace(/\\s+/g, ' ')])";
    let list: Vec<(String, String, f64, f64, String)> = serde_json::from_value(browser.evaluate(read).await).unwrap();
    assert_eq!(list.len(), log.len(), "{list:#?}\n{log:#?}");

    for &(kind, nodes, began, ended) in &log {
        let (_, _, from, to, text) = list.iter().find(|one| (&*one.0, &*one.1) == (kind, nodes)).expect(kind);
        let seconds = [began, ended, *from, *to].map(|ms| (ms - log[0].2) / 1_000.0);
        println!("{kind} {nodes}: done {:.1?}, listed {:.1?}: {text}", &seconds[..2], &seconds[2..]);
        assert!((from - began).abs() <= TOLERANCE_MS && (to - ended).abs() <= TOLERANCE_MS, "{kind}");
        if kind == "failing-bookings" {
            let attempts = night.attempts.lock().unwrap();
            let failed = attempts.iter().filter(|(at, ok)| !ok && (began..ended).contains(at)).count();
            // The gateway counts in steps, of which the first may also have a success.
            assert!((0..3).any(|fewer| text.contains(&format!(" {} booking attempts", failed - fewer))), "{failed}");
        }
    }
    browser
}

async fn pass<N: Nodes>(night: &mut Night, nodes: &mut N) -> Vec<Line> {
    let mut set_running = async |node, runs| {
        nodes.set_running(node, runs).await;
        epoch_ms()
    };

    let first_death = set_running(2, false).await;
    night.wait_until("down", 1).await;
    night.next_booking(first_death + TOLERANCE_MS).await;
    night.fail_bookings(!N::NEEDS_MAJORITY);
    let second_death = set_running(1, false).await;
    night.wait_until("down", 2).await;
    sleep(LASTS).await;
    let first_return = set_running(1, true).await;
    night.fail_bookings(false);
    let resumed = night.next_booking(first_return).await;
    night.wait_until("stopped", 0).await;
    let second_return = set_running(2, true).await;
    night.wait_until("down", 0).await;
    night.next_booking(epoch_ms()).await;

    let failing = epoch_ms();
    night.fail_bookings(true);
    night.wait_until("failing-bookings", 1).await;
    night.fail_bookings(false);
    let mended = night.next_booking(epoch_ms()).await;

    let taken_out = night.set_maintenance(&["/node/2"]).await;
    set_running(2, false).await;
    sleep(LASTS).await;
    set_running(2, true).await;
    night.next_booking(epoch_ms() + TOLERANCE_MS).await;
    let given_back = night.set_maintenance(&[]).await;

    night.next_booking(given_back + 500.0).await;
    night.gateway.kill().await.unwrap();
    let killed = epoch_ms();
    sleep(LASTS).await;
    night.gateway = night.command.spawn().unwrap();
    let restarted = night.next_booking(epoch_ms()).await;
    vec![
        ("node-failed", "2", first_death, second_return),
        ("node-failed", "1", second_death, first_return),
        ("stopped", "1,2", second_death, resumed),
        ("failing-bookings", "", failing, mended),
        ("maintenance", "2", taken_out, given_back),
        ("unwatched", "", killed, restarted),
    ]
}

/// Waits until the gateway at `site` has this number of open entries of a kind.
pub async fn wait_until(site: &str, kind: &str, count: usize) {
    let client = reqwest::Client::new();
    let has_them = async || {
        let status: Value = client.get(format!("{site}/status.json")).send().await.ok()?.json().await.ok()?;
        (status["open"].as_array()?.iter().filter(|entry| entry["kind"] == kind).count() == count).then_some(())
    };
    eventually(&format!("{count} of {kind}"), has_them).await;
}

/// Books and cancels each seat of a vehicle in turn, for five minutes at most.
async fn keep_booking(node: String, attempts: Arc<Mutex<Vec<(f64, bool)>>>) {
    let client = reqwest::Client::builder().timeout(Duration::from_millis(1_500)).build().unwrap();
    let answer =
        async |request: reqwest::RequestBuilder| request.send().await?.error_for_status()?.json::<Value>().await;
    let id = |value: &Value| value["id"].to_string().replace('"', "");
    let patiently =
        async |request: reqwest::RequestBuilder| answer(request.timeout(Duration::from_secs(20))).await.unwrap();

    let account = demo_account("user").unwrap();
    let login = json!({ "email": account.email, "password": account.password });
    let user = patiently(client.post(format!("{node}/api/auth/login")).json(&login)).await;
    let token = user["token"].as_str().unwrap_or_default();
    let vehicle = &patiently(client.get(format!("{node}/api/integrated/vehicles"))).await[0];
    let seats = patiently(client.get(format!("{node}/api/integrated/vehicles/{}/seats", id(vehicle)))).await;

    for seat in seats.as_array().unwrap().iter().cycle().take(1_200) {
        let wanted = json!({
            "userId": user["userId"], "providerId": vehicle["providerId"], "vehicleId": vehicle["id"], "seatId": seat["id"],
        });
        let booked = answer(client.post(format!("{node}/reservations/")).bearer_auth(token).json(&wanted)).await;
        if !booked.as_ref().is_err_and(|error| error.status() == Some(reqwest::StatusCode::CONFLICT)) {
            attempts.lock().unwrap().push((epoch_ms(), booked.is_ok()));
        }
        if let Ok(booked) = booked {
            // If this fails, the seat stays taken.
            let _ = client.put(format!("{node}/reservations/{}/cancel", id(&booked))).bearer_auth(token).send().await;
        }
        sleep(Duration::from_millis(250)).await;
    }
}

/// Starts a relay to a node that answers bookings with 500 while they `fail`. Returns its address.
async fn relay(node: &str, fail: Arc<AtomicBool>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, node) = (listener.local_addr().unwrap(), node.replace("http://", ""));
    tokio::spawn(async move {
        while let Ok((gateway, _)) = listener.accept().await {
            tokio::spawn(pass_on(gateway, node.clone(), Arc::clone(&fail)));
        }
    });
    format!("http://{address}")
}

async fn pass_on(mut gateway: TcpStream, node: String, fail: Arc<AtomicBool>) -> std::io::Result<()> {
    let mut node = TcpStream::connect(node).await?;
    let (mut request, mut response) = ([0; 8_192], [0; 8_192]);
    loop {
        tokio::select! {
            read = gateway.read(&mut request) => match &request[..read?] {
                [] => return Ok(()),
                bytes if bytes.starts_with(b"POST /reservations/ ") && fail.load(Ordering::Relaxed) => {
                    return gateway.write_all(b"HTTP/1.1 500 Error\r\nconnection: close\r\ncontent-length: 0\r\n\r\n").await;
                }
                bytes => node.write_all(bytes).await?,
            },
            read = node.read(&mut response) => match &response[..read?] {
                [] => return Ok(()),
                bytes => gateway.write_all(bytes).await?,
            },
        }
    }
}
