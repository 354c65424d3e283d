//! Compares the application's client with other HTTP clients under the same faults of the same nodes, and prints a
//! table. Run by `cargo xtask bench --only clients`. `VCUBE_CLIENTS` is the folder of the bundles made from
//! `xtask/clients`, and `VCUBE_CLIENTS_ROUNDS` the number of repetitions.
//!
//! Every measurement uses a new page (or Node process) and a client that has already made 18 reads from healthy
//! nodes. The fault begins afterwards. The clients in Chromium run on a page of the application's own origin.

mod runner;
mod stores;
mod table;

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;
use reference_cluster::wire::Vehicle;
use serde_json::{Value, json};

use self::runner::Runner;
use self::table::{Became, Cell, Row, Time};
use crate::support::browser::Look;
use crate::support::world::{World, epoch_ms};

/// The maximum duration of a measurement in milliseconds.
const CAP_MS: u64 = 35_000;
/// The number of reads after the first one. They are distributed evenly after it.
const LATER: u32 = 5;
const LATER_MS: u64 = 5_000;
/// A client that took this long in a scenario is not measured again there, because the result is determined by a
/// constant timeout.
const TIME_BUDGET: Duration = Duration::from_secs(15);
/// How long no node answers in the scenario in which all hang and then recover.
const OUTAGE: Duration = Duration::from_secs(3);
const AT_ONCE: u32 = 50;

/// A client to be measured.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Subject {
    /// The name of the client in the scripts.
    name: &'static str,
    shown: &'static str,
    in_browser: bool,
}

const OURS: Subject = Subject { name: "ours", shown: "ours", in_browser: true };

const SUBJECTS: [Subject; 6] = [
    OURS,
    Subject { name: "algolia", shown: "Algolia", in_browser: true },
    Subject { name: "typesense", shown: "Typesense", in_browser: true },
    Subject { name: "viem", shown: "viem", in_browser: true },
    Subject { name: "ky", shown: "ky", in_browser: true },
    Subject { name: "elastic", shown: "Elastic (Node)", in_browser: false },
];

/// The requests made while nodes are faulty.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Asked {
    /// One read, followed by others.
    Reads,
    /// Many simultaneous reads.
    Burst,
    /// Reads until one is answered after the nodes have recovered.
    Return,
    /// One read over a slow line, which only the browser has.
    Slowly,
    /// A single write.
    Write,
}

struct Scenario {
    shown: &'static str,
    fault: Fault,
    /// The number of faulty nodes, beginning with the one that the client uses.
    nodes: usize,
    asked: Asked,
}

const fn reads(shown: &'static str, fault: Fault, nodes: usize) -> Scenario {
    Scenario { shown, fault, nodes, asked: Asked::Reads }
}

const SCENARIOS: [Scenario; 13] = [
    reads("all is well", Fault::None, 0),
    reads("a node refuses connections", Fault::Refuse, 1),
    reads("a node hangs", Fault::Hang, 1),
    Scenario { shown: "a node hangs after a write", fault: Fault::HangAfterProcessing, nodes: 1, asked: Asked::Write },
    reads("a node stalls a body", Fault::StallMidBody, 1),
    reads("a node answers half a JSON text", Fault::GarbageJson, 1),
    reads("a node answers HTML with 200", Fault::HtmlPage, 1),
    reads("a node answers 500", Fault::Status500, 1),
    reads("a node answers health checks only", Fault::OnlyHealth, 1),
    Scenario { shown: "slow line: 123 KB at 20 KB/s", fault: Fault::Padded(123_000), nodes: 3, asked: Asked::Slowly },
    reads("two nodes hang", Fault::Hang, 2),
    Scenario { shown: "all nodes hang for 3 s", fault: Fault::Hang, nodes: 3, asked: Asked::Return },
    Scenario { shown: "50 reads at once, a node hangs", fault: Fault::Hang, nodes: 1, asked: Asked::Burst },
];

/// The result of one repetition.
struct Repetition {
    first: Time,
    /// The median of the later reads.
    later: Option<Time>,
}

/// The repetitions of one client in one scenario.
#[derive(Default)]
struct Measured {
    first: Vec<Time>,
    later: Vec<Time>,
    spent: Duration,
}

struct Bench {
    world: World,
    /// The token of the provider whose vehicles are created by the writes.
    token: String,
    provider: String,
}

impl Bench {
    async fn start() -> Self {
        let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
        let world = World::with(options, Look::default()).await;
        let client =
            world.cluster.client(0).expect("a client").login_demo("provider").await.expect("the account signs in");
        let token = client.token.clone().expect("a token");
        Self { world, token, provider: client.user_id }
    }

    async fn clear(&self) {
        for node in 0..self.world.cluster.len() {
            self.world.cluster.clear(node).await.expect("a proxy");
        }
    }

    /// Limits the bytes per second that the browser receives; -1 ends that.
    async fn throttle(&self, rate: i32) {
        let line = json!({ "offline": false, "latency": 0, "downloadThroughput": rate, "uploadThroughput": -1 });
        self.world.browser.devtools("Network.enable", json!({})).await;
        self.world.browser.devtools("Network.emulateNetworkConditions", line).await;
    }

    async fn repetition(&self, scenario: &Scenario, subject: Subject) -> Repetition {
        self.clear().await;
        let mut runner = Runner::start(&self.world, subject, scenario.asked == Asked::Write).await;
        let warm = runner.ask("warm", json!({ "capMs": CAP_MS })).await;
        let used = usize::try_from(warm.as_u64().expect("an index")).expect("an index");
        let count = self.world.cluster.len();
        for node in (0..scenario.nodes).map(|n| (used + n) % count) {
            self.world.cluster.fault(node, scenario.fault).await.expect("a proxy");
        }
        let repetition = match scenario.asked {
            Asked::Reads => {
                let options = json!({ "later": LATER, "capMs": CAP_MS, "budgetMs": LATER_MS });
                Repetition::of(&runner.ask("reads", options).await)
            }
            Asked::Slowly => {
                self.throttle(20_000).await;
                let read = runner.ask("reads", json!({ "later": 0, "capMs": CAP_MS, "budgetMs": 0 })).await;
                self.throttle(-1).await;
                Repetition::of(&read)
            }
            Asked::Burst => Repetition::of(&runner.ask("burst", json!({ "count": AT_ONCE, "capMs": CAP_MS })).await),
            Asked::Return => self.returned(&mut runner).await,
            Asked::Write => self.written(&mut runner).await,
        };
        self.clear().await;
        runner.end().await;
        repetition
    }

    /// Measures the time from the recovery of the nodes to the first answered read.
    async fn returned(&self, runner: &mut Runner<'_>) -> Repetition {
        let cap_ms = CAP_MS + u64::try_from(OUTAGE.as_millis()).unwrap_or_default();
        runner.begin("untilAnswered", json!({ "later": LATER, "capMs": cap_ms, "budgetMs": LATER_MS })).await;
        tokio::time::sleep(OUTAGE).await;
        let back = epoch_ms();
        self.clear().await;
        let answered = runner.taken().await;
        let first = match answered["at"].as_f64() {
            Some(at) => Time { ms: at - back, became: Became::Answered },
            None => Time { ms: 0.0, became: Became::Never },
        };
        Repetition { first, later: later(&answered) }
    }

    /// Measures the duration of a write and how often it was applied. Every write that reaches a node creates a
    /// vehicle.
    async fn written(&self, runner: &mut Runner<'_>) -> Repetition {
        let name = format!("Bench {}", epoch_ms());
        let body = json!({ "name": name, "make": "Nova Bus", "model": "LFS", "licensePlate": "BENCH", "capacity": 10 });
        let outcome = runner.ask("write", json!({ "body": body, "token": self.token, "capMs": CAP_MS })).await;
        self.clear().await;
        let written = Time::of(&outcome);
        let first = Time {
            became: Became::Written { times: self.vehicles_named(&name).await, caller: written.caller() },
            ..written
        };
        Repetition { first, later: None }
    }

    async fn vehicles_named(&self, name: &str) -> usize {
        let leader = self.world.cluster.wait_for_leader().await.expect("a leader");
        let mut client = self.world.cluster.client(leader).expect("a client");
        client.token = Some(self.token.clone());
        let path = format!("/api/integrated/providers/{}/vehicles", self.provider);
        let vehicles: Vec<Vehicle> = client.get(&path).await.expect("an answer").json().expect("vehicles");
        vehicles.iter().filter(|vehicle| vehicle.name == name).count()
    }
}

impl Repetition {
    fn of(measured: &Value) -> Self {
        Self { first: Time::of(&measured["first"]), later: later(measured) }
    }
}

/// Returns the median of the reads after the first one. Failed reads count as the slowest.
fn later(measured: &Value) -> Option<Time> {
    let times: Vec<Time> = measured["later"].as_array().into_iter().flatten().map(Time::of).collect();
    table::middle(times)
}

fn rounds() -> usize {
    std::env::var("VCUBE_CLIENTS_ROUNDS").ok().and_then(|text| text.parse().ok()).unwrap_or(3)
}

#[tokio::test]
async fn what_faults_cost_each_client() {
    let bench = Bench::start().await;
    println!();
    let mut rows = Vec::new();
    for scenario in &SCENARIOS {
        let mut measured: Vec<Measured> = SUBJECTS.iter().map(|_| Measured::default()).collect();
        for _ in 0..rounds() {
            for (subject, so_far) in SUBJECTS.iter().zip(&mut measured) {
                if so_far.spent > TIME_BUDGET || (scenario.asked == Asked::Slowly && !subject.in_browser) {
                    continue;
                }
                let began = std::time::Instant::now();
                let repetition = bench.repetition(scenario, *subject).await;
                so_far.spent += began.elapsed();
                so_far.first.push(repetition.first);
                so_far.later.extend(repetition.later);
            }
        }
        rows.extend(rows_of(scenario, measured));
    }
    table::print(&rows);
    table::print_goals(&rows);
}

/// Returns the row of the first read and, if there are any, that of the later ones.
fn rows_of(scenario: &Scenario, measured: Vec<Measured>) -> Vec<Row> {
    let (first, later) = match scenario.asked {
        Asked::Reads => ("first read", Some("later reads")),
        Asked::Slowly => ("one read", None),
        Asked::Burst => ("until all are answered", Some("each of them")),
        Asked::Return => ("until a read is answered", Some("later reads")),
        Asked::Write => ("applied; what the caller is told", None),
    };
    let (firsts, laters): (Vec<_>, Vec<_>) = measured.into_iter().map(|one| (one.first, one.later)).unzip();
    let row = |of: &'static str, times: Vec<Vec<Time>>| Row {
        scenario: scenario.shown,
        of,
        cells: SUBJECTS.into_iter().zip(times).map(|(subject, times)| Cell::of(subject, times)).collect(),
    };
    let mut rows = vec![row(first, firsts)];
    rows.extend(later.map(|of| row(of, laters)));
    rows.iter().for_each(table::progress);
    rows
}
