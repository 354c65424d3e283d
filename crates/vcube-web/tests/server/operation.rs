//! What an operator relies on: readiness, the log, metrics, reloading, and systemd.

use std::fs;
use std::net::SocketAddr;
use std::process::Stdio;

use axum::Router;
use axum::http::StatusCode;
use rustix::process::Signal;
use tokio::net::UnixDatagram;
use tokio::sync::watch;

use crate::running::{Running, eventually, program};
use crate::world::{World, dead, echo, listen, node, site};

const LEADER: &str = r#"{"role":"leader","quorum":true}"#;

/// Starts a node whose health check has the body that was sent last, or no answer for `None`.
async fn scripted() -> (SocketAddr, watch::Sender<Option<&'static str>>) {
    let (script, health) = watch::channel(Some(LEADER));
    let answer = move || {
        let mut health = health.clone();
        async move { health.wait_for(Option::is_some).await.ok().and_then(|body| *body).unwrap_or_default() }
    };
    (node(Router::new().fallback(answer)).await, script)
}

#[tokio::test]
async fn with_all_nodes_dead_the_gateway_is_alive_and_says_why_it_is_not_ready() {
    let web_page = node(Router::new().fallback(async || axum::response::Html("<p>"))).await;
    let world = World::start(&[dead().await, node(Router::new()).await, web_page]).await;
    let (alive, ready) = (world.ask("GET /healthz", &[]).await, world.ask("GET /readyz", &[]).await);
    assert_eq!((alive.status.as_u16(), alive.text.as_str(), alive.header("cache-control")), (200, "ok\n", "no-store"));
    assert_eq!(ready.status, 503);
    assert_eq!(world.ask("GET /health", &[]).await.status, 503);
    for reason in ["Node 0 is down: Connection refused", "Node 1 is down: /api/health answers 404", "a web page"] {
        assert!(ready.text.contains(reason), "{}", ready.text);
    }
}

#[tokio::test]
async fn a_gateway_stays_ready_while_a_node_may_serve_reads_and_a_monitor_hears_that_bookings_have_stopped() {
    let answers = [
        (200, r#"{"quorum":false}"#, 200),
        (503, r#"{"status":"DOWN"}"#, 200),
        (500, r#"{"error":"no_leader"}"#, 200),
        (503, "<h1>No server is available</h1>", 503),
        (502, r#"{"message":"Bad Gateway"}"#, 503),
    ];
    for (status, body, readiness) in answers {
        let answer = (StatusCode::from_u16(status).unwrap(), body);
        let last = node(Router::new().fallback(async move || answer)).await;
        let world = World::start(&[dead().await, dead().await, last]).await;
        assert_eq!(world.ask("GET /readyz", &[]).await.status, readiness, "{status} {body}");
        assert_eq!(world.ask("GET /health", &[]).await.status, 503, "{status} {body}");
    }
}

#[tokio::test]
async fn without_any_visitor_each_change_of_a_node_is_logged_once_and_measured() {
    let (node, health) = scripted().await;
    let gateway = Running::start(&format!("--node Pa\"ris=http://{node} --metrics-listen 127.0.0.1:0"));
    let labels = format!(r#"node="Pa\"ris",address="http://{node}""#);
    let steps = [
        (Some(LEADER), "is up", 200, format!(r#"vcube_node_role{{{labels},role="leader"}} 1"#)),
        (Some(r#"{"quorum":false}"#), "has no quorum", 503, format!("vcube_node_quorum{{{labels}}} 0")),
        (None, "is down: no answer within 2 s", 503, format!("vcube_node_up{{{labels}}} 0")),
    ];
    for (body, line, status, sample) in steps {
        health.send_replace(body);
        gateway.wait_for_log(&format!("Node Pa\"ris (http://{node}) {line}")).await;
        assert_eq!(gateway.ask("GET /health", &[]).await.status.as_u16(), status, "{line}");
        assert!(gateway.metrics().await.contains(&sample), "{sample}: {}", gateway.metrics().await);
    }
    health.send_replace(Some(LEADER));
    eventually("its return", async || (gateway.log().matches("is up").count() == 2).then_some(())).await;
    assert_eq!(gateway.log().matches("Node ").count(), 4, "{}", gateway.log());
    gateway.ask("GET /node/0/api/health", &[]).await;
    assert!(gateway.metrics().await.contains(&format!(r#"vcube_calls_total{{{labels},status="2xx"}} 1"#)));
    assert!(!gateway.ask("GET /metrics", &[]).await.text.contains("vcube_"), "the public port has no metrics");
}

#[tokio::test]
async fn every_sample_is_described_under_its_own_name() {
    let gateway = Running::start(&format!("--node http://{} --metrics-listen 127.0.0.1:0", dead().await));
    let metrics = gateway.metrics().await;
    assert!(metrics.contains("# TYPE vcube_calls_total counter\n"), "{metrics}");
    for name in metrics.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split(['{', ' ']).next()) {
        assert!(metrics.contains(&format!("# HELP {name} ")), "{name}");
    }
}

#[tokio::test]
async fn a_probe_at_a_wrong_path_fails() {
    let world = World::start(&[echo().await]).await;
    for path in ["/readyz/", "/healthz/", "/metrics", "/metrics/", "//readyz", "/Healthz", "/healthz/live"] {
        assert_eq!(world.ask(&format!("GET {path}"), &[]).await.status, 404, "{path}");
    }
}

#[tokio::test]
async fn the_log_shows_the_whole_address_of_a_failed_check_and_visitors_do_not_see_it() {
    let node = node(Router::new()).await;
    let gateway = Running::start(&format!("--node http://{node}/api"));
    gateway.wait_for_log(&format!("http://{node}/api/api/health")).await;
    assert!(!gateway.ask("GET /readyz", &[]).await.text.contains(&node.to_string()));
}

#[test]
fn check_does_not_approve_what_it_has_warned_about() {
    let options = "--check --site . --node http://127.0.0.1:9 --gateway http://a.example --origin https://b.example";
    let folder = site();
    let output = program().args(options.split(' ')).current_dir(&folder).output().unwrap();
    assert!(
        output.status.success() && String::from_utf8_lossy(&output.stdout).contains("see the warnings"),
        "{output:?}"
    );
}

#[tokio::test]
async fn a_log_that_cannot_be_written_holds_up_no_call() {
    let mut gateway = Running::start_with(&format!("--node http://{}", dead().await), site(), |command| {
        command.stderr(Stdio::piped());
    });
    drop(gateway.process.0.stderr.take());
    gateway.process.signal(Signal::HUP);
    assert_eq!(gateway.ask("GET /readyz", &[]).await.status, 503);
    assert_eq!(gateway.ask("GET /node/0/api/health", &[]).await.status, 502);
    gateway.process.signal(Signal::TERM);
    assert!(gateway.process.wait().await.success());
}

#[tokio::test]
async fn sighup_applies_a_new_configuration_and_keeps_the_old_one_in_place_of_a_broken_one() {
    let folder = site();
    fs::write(folder.path().join("settings"), format!(r#"{{"nodes":["http://{}"]}}"#, dead().await)).unwrap();
    let gateway = Running::start_with("--config settings", folder, |_| ());
    let node = echo().await;
    for (currency, line) in [("EUR", "The configuration was reloaded"), ("€", "stays in use: settings: “currency”")]
    {
        fs::write(gateway.file("settings"), format!(r#"{{"nodes":["http://{node}"],"currency":"{currency}"}}"#))
            .unwrap();
        gateway.process.signal(Signal::HUP);
        gateway.wait_for_log(line).await;
        assert!(gateway.ask("GET /config.json", &[]).await.text.contains("EUR"));
        assert_eq!(gateway.ask("GET /node/0/api/health", &[]).await.status, 200);
    }
}

#[tokio::test]
async fn after_sigterm_the_gateway_is_not_ready_and_still_passes_calls_on() {
    let mut gateway = Running::start(&format!("--node http://{}", echo().await));
    assert_eq!(gateway.ask("GET /readyz", &[]).await.status, 200);
    gateway.process.signal(Signal::TERM);
    let is_ending = async || gateway.ask("GET /readyz", &[]).await.text.contains("shutting down").then_some(());
    eventually("503", is_ending).await;
    assert_eq!(gateway.ask("POST /node/0/reservations/", &[]).await.status, 200);
    assert!(gateway.process.wait().await.success());
}

#[tokio::test]
async fn systemd_hears_that_the_gateway_is_ready_alive_and_stopping() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("notify");
    let systemd = UnixDatagram::bind(&path).unwrap();
    let site = site();
    // The shell replaces itself, so that the variable names the process of the gateway.
    let mut command = std::process::Command::new("sh");
    command.args(["-c", "WATCHDOG_PID=$$ exec \"$@\"", "sh", env!("CARGO_BIN_EXE_vcube-web")]);
    command.args(["--listen", "127.0.0.1:0", "--node", &format!("http://{}", dead().await), "--site"]).arg(site.path());
    command.env("NOTIFY_SOCKET", &path).env("WATCHDOG_USEC", "60000").stdout(Stdio::null()).stderr(Stdio::null());
    let gateway = crate::running::Process(command.spawn().unwrap());
    let hear = async |expected: &str| {
        let mut message = [0; 64];
        let is_heard = async || {
            systemd.try_recv(&mut message).ok().filter(|length| message[..*length].trim_ascii() == expected.as_bytes())
        };
        eventually(expected, is_heard).await;
    };
    for expected in ["READY=1", "WATCHDOG=1", "WATCHDOG=1"] {
        hear(expected).await;
    }
    gateway.signal(Signal::TERM);
    hear("STOPPING=1").await;
}

#[tokio::test]
async fn check_says_all_that_is_wrong_and_works_beside_the_running_server() {
    let (folder, (_taken, address)) = (site(), listen().await);
    fs::write(folder.path().join("settings"), r#"{"currency":"€","timezone":"UTC"}"#).unwrap();
    let check = |options: &str| {
        let common = format!("--check --site . --listen {address} --node http://{address} {options}");
        let output = program().args(common.split_whitespace()).current_dir(&folder).output().unwrap();
        (output.status.code(), String::from_utf8(output.stderr).unwrap())
    };
    assert_eq!(check(""), (Some(0), String::new()));
    let wrong = [
        ("--config settings --tls-cert no.pem --tls-key no.pem", &["“currency”", "“timeZone”", "no.pem"][..]),
        ("--gateway https://a.example/booking", &["--gateway", "without a path"]),
        ("--gateway http://a.example --gateway http://a.example", &["http://a.example"]),
        ("--gateway 127.0.43.1:18500", &["begin with https://"]),
        ("--origin https://a.example:99999", &["valid host and optionally a port"]),
        (&format!("--metrics-listen {address}"), &["another port"]),
        (&format!("--metrics-listen 0.0.0.0:{}", address.port()), &["another port"]),
        ("--trusted-proxies proxy", &["--trusted-proxies"]),
    ];
    for (options, expected) in wrong {
        let (code, said) = check(options);
        assert!(code == Some(1) && expected.iter().all(|text| said.contains(text)), "{options}: {said}");
    }
}
