//! Runs the commands with which docs/deployment.md sets up three machines. A machine is a folder, and `systemctl` runs the
//! lines of the sample unit.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

use axum::body::Body;
use axum::http::Request;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use tokio::net::TcpStream;

use crate::certificates::{browser, certify};
use crate::running::{Process, eventually, free_address, replaced};
use crate::world::{site, whole};

/// Stands in for what needs root or systemd.
const SYSTEM: &str = "set -e; groupadd() { :; }; systemctl() { :; }; PATH=$PWD/bin:$PATH; mkdir -p bin units";

/// Returns the commands of the manual that come first after `heading`.
fn commands(heading: &str) -> String {
    let manual = fs::read_to_string("../../docs/deployment.md").unwrap();
    manual.split_once(heading).unwrap().1.split("```").nth(1).unwrap().trim_start_matches("sh").to_owned()
}

/// Returns a shell that runs the lines of the unit that begin with `key`.
fn unit(machine: &Path, key: &str, prefix: &str) -> Command {
    let unit = fs::read_to_string(machine.join("units/vcube-web.service")).unwrap().replace("/usr/local/bin", "bin");
    let lines: Vec<&str> = unit.lines().filter_map(|line| line.strip_prefix(key)).collect();
    let mut shell = Command::new("sh");
    // The shell's own `kill` is always there.
    shell.arg("-ec").arg(format!(". etc/options; {prefix} {}", lines.join("\n").replace("/bin/kill", "kill")));
    shell.env("STATE_DIRECTORY", "state").current_dir(machine).stdout(Stdio::null()).stderr(Stdio::null());
    shell
}

#[test]
fn the_samples_for_other_servers_know_every_page() {
    for name in ["nginx.conf", "Caddyfile"] {
        let sample = fs::read_to_string(Path::new("../../docs").join(name)).unwrap();
        let listed: Vec<&str> = sample.split_once("^/($|(").unwrap().1.split_once(')').unwrap().0.split('|').collect();
        for word in site_build::service_worker::PAGES.iter().filter_map(|page| page.split(['/', '-']).nth(1)) {
            assert!(word.is_empty() || listed.contains(&word), "docs/{name} lists the page /{word}");
        }
    }
}

#[tokio::test]
async fn three_machines_are_set_up_and_renewed_as_the_manual_says() {
    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let site = site();
    for _ in 0..3 {
        let (machine, address) = (tempfile::tempdir().unwrap(), free_address());
        let folder = machine.path();
        fs::copy("vcube-web.service", folder.join("vcube-web.service")).unwrap();
        fs::write(folder.join("gateway-secret"), "0123456789abcdef".repeat(4)).unwrap();
        let archive = tempfile::tempdir().unwrap();
        symlink(env!("CARGO_BIN_EXE_vcube-web"), archive.path().join("vcube-web")).unwrap();
        let certificate = certify(archive.path(), 2100);
        let changes = [
            ("install vcube-web /usr/local/bin/", format!("cp -P {}/vcube-web bin/", archive.path().display())),
            ("/etc/systemd/system", "units".into()),
            ("/etc/vcube", "./etc".into()),
            ("-g vcube -m 640 certificate.pem key.pem", format!("-m 640 {}/*.pem", archive.path().display())),
            ("certificate.pem", "cert.pem".into()),
            ("0.0.0.0:443", format!("{address} --site {}", site.path().display())),
            ("10.0.0.10:9464", "127.0.0.1:0".into()),
            ("a.booking.example", format!("localhost:{}", address.port())),
            ("b.booking.example", free_address().to_string()),
            ("c.booking.example", free_address().to_string()),
            ("http://10.0.0.10:8080", cluster.url(0)),
            ("http://10.0.0.11:8080", cluster.url(1)),
            ("http://10.0.0.12:8080", cluster.url(2)),
        ];
        let script = format!("{SYSTEM}\n{}", replaced(&commands("## Three machines"), &changes));
        let output = Command::new("sh").args(["-c", &script]).current_dir(folder).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let gateway = Process(unit(folder, "ExecStart=", "exec").spawn().unwrap());
        eventually("the gateway", async || TcpStream::connect(address).await.ok()).await;

        let mut page = browser(address, &certificate).await;
        let mut get = async |path: &str| {
            let request = Request::get(format!("https://localhost{path}")).header("origin", "https://booking.example");
            whole(page.send_request(request.body(Body::empty()).unwrap()).await.unwrap()).await
        };
        eventually("readiness", async || (get("/readyz").await.text == "ready\n").then_some(())).await;
        let call = get("/node/2/api/health").await;
        assert_eq!(
            (call.status.as_u16(), call.header("access-control-allow-origin")),
            (200, "https://booking.example")
        );

        assert!(get("/status.json").await.text.contains(r#""storage":"disk""#));

        let reload = || unit(folder, "ExecReload=", "").env("MAINPID", gateway.0.id().to_string()).status().unwrap();
        certify(&folder.join("etc"), 2020);
        assert!(!reload().success(), "an expired certificate fails the reload");
        certify(&folder.join("etc"), 2101);
        assert!(reload().success());
        assert_eq!(get("/healthz").await.status, 200);
    }
}
