//! The samples in docs/prometheus, with Prometheus, Alertmanager and a real cluster.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use axum::{Json, Router};
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::Value;
use tokio::net::TcpStream;
use tokio::sync::mpsc;

use crate::running::{Process, Running, eventually, free_address, replaced};
use crate::world::{ask, node};

const SAMPLES: &str = "../../docs/prometheus";

#[test]
#[ignore = "long: needs Prometheus"]
fn the_samples_are_valid_and_each_rule_fires_when_it_should() {
    for arguments in [
        ["check", "config", &format!("{SAMPLES}/prometheus.yml")],
        ["test", "rules", "tests/server/rules.test.yml"],
        ["test", "rules", "tests/server/rules-together.test.yml"],
    ] {
        let output = Command::new("promtool").args(arguments).output().expect("promtool");
        assert!(output.status.success(), "{output:?}");
    }
}

#[tokio::test]
#[ignore = "long: needs Prometheus, and waits for its intervals"]
async fn a_frozen_node_is_reported_to_a_webhook_within_half_a_minute() {
    let cluster = Cluster::start(ClusterOptions::default()).await.unwrap();
    let nodes = format!("--node a={} --node b={} --node c={}", cluster.url(0), cluster.url(1), cluster.url(2));
    let gateway = Running::start(&format!("{nodes} --metrics-listen 127.0.0.1:0"));
    let (report, mut reports) = mpsc::unbounded_channel();
    let webhook = node(Router::new().fallback(async move |Json(body): Json<Value>| drop(report.send(body)))).await;

    let (folder, prometheus, manager) = (tempfile::tempdir().unwrap(), free_address(), free_address());
    let install = |name: &str, changes: &[(&str, String)]| {
        let sample = fs::read_to_string(Path::new(SAMPLES).join(name)).unwrap();
        fs::write(folder.path().join(name), replaced(&sample, changes)).unwrap();
    };
    let targets = (r#"10.0.0.10:9464", "10.0.0.11:9464", "10.0.0.12:9464"#, gateway.metrics.unwrap().to_string());
    install("prometheus.yml", &[targets, ("127.0.0.1:9093", manager.to_string())]);
    install("alertmanager.yml", &[("127.0.0.1:5001", webhook.to_string())]);
    install("rules.yml", &[]);
    let start = |program: &str, options: String| {
        let mut command = Command::new(program);
        Process(command.args(options.split(' ')).current_dir(&folder).stderr(Stdio::null()).spawn().expect(program))
    };
    let options = "--config.file=alertmanager.yml --storage.path=alerts --cluster.listen-address=";
    let _manager = start("prometheus-alertmanager", format!("{options} --web.listen-address={manager}"));
    let options = "--config.file=prometheus.yml --storage.tsdb.path=samples";
    let _prometheus = start("prometheus", format!("{options} --web.listen-address={prometheus}"));
    eventually("Prometheus", async || TcpStream::connect(prometheus).await.ok()).await;
    let all_up = async || {
        ask(prometheus, "GET /api/v1/query?query=sum(vcube_node_up)", &[]).await.text.contains("\"3\"]").then_some(())
    };
    eventually("three nodes in Prometheus", all_up).await;

    let frozen_at = Instant::now();
    cluster.pause(1).unwrap();
    let report = tokio::time::timeout(Duration::from_secs(30), reports.recv()).await.expect("an alert").unwrap();
    println!("The alert came after {:?}.", frozen_at.elapsed());
    assert_eq!(report["commonAnnotations"]["summary"], format!("Node b ({}) is down.", cluster.url(1)), "{report}");
}
