//! Requests a second. The servers take turns in each round, so that a change of the machine's speed affects them alike.

use std::fs;
use std::io;
use std::process::Command;

use super::servers::{Bench, Kind, Server, Setup, beside};

/// The rates are compared with that of the first.
const KINDS: [Kind; 4] = [Kind::NginxTuned, Kind::Ours, Kind::Nginx, Kind::Caddy];
const CALL: &str = "/node/0/api/health";
/// The gateway follows what becomes of this one, to find nodes that fail it.
const WATCHED_CALL: &str = "/node/0/api/integrated/vehicles";
const HEALTH: &str = r#"{"status":"UP","nodeId":0,"role":"leader","term":1,"commitIndex":42,"quorum":true}"#;
/// The duration of a turn in seconds, and the number of requests in progress.
const SECONDS: &str = "1";
const CONCURRENCY: &str = "32";
const ACCEPT_GZIP: &str = "accept-encoding: gzip";
/// Makes wrk print its requests, its duration and 99th percentile in microseconds, and its errors.
const WRK_REPORT: &str = "function done(all, latency) local e = all.errors
    print(all.requests, all.duration, latency:percentile(99), e.connect + e.read + e.write + e.status + e.timeout) end";

/// The result of one server in one round.
struct Turn {
    per_second: f64,
    p99_ms: f64,
    processor_us: f64,
}

/// Prints the medians of the rounds.
pub fn print(bench: &Bench, rounds: usize) -> io::Result<()> {
    let node = bench.start_node(HEALTH)?;
    let mut names = fs::read_dir(&bench.site)?.flatten().filter_map(|entry| entry.file_name().into_string().ok());
    let style =
        names.find(|name| name.ends_with(".css")).ok_or_else(|| io::Error::other("the site has no style sheet"))?;
    println!("\n| request | server | a second | × tuned nginx | 99 % in ms | processor µs each |");
    println!("|---|---|---|---|---|---|");
    for (protocol, has_tls) in [("HTTP/1.1", false), ("HTTP/2 with TLS", true)] {
        for (what, path) in [("style sheet", &*format!("/{style}")), ("call", CALL), ("watched call", WATCHED_CALL)] {
            let setup = Setup { node_port: node.port, has_tls, connections: 1_024 };
            let servers = KINDS.iter().map(|kind| bench.start(*kind, setup)).collect::<io::Result<Vec<_>>>()?;
            let round = |_| servers.iter().map(|server| turn(bench, server, has_tls, path)).collect();
            let rounds = (0..rounds).map(round).collect::<io::Result<Vec<Vec<Turn>>>>()?;
            let median = |of: &dyn Fn(&[Turn]) -> f64| {
                let mut values: Vec<f64> = rounds.iter().map(|round| of(round)).collect();
                values.sort_by(f64::total_cmp);
                values[values.len() / 2]
            };
            for (index, kind) in KINDS.iter().enumerate() {
                println!(
                    "| {what}, {protocol} | {} | {:.0} | {:.2} | {:.1} | {:.1} |",
                    kind.name(),
                    median(&|round| round[index].per_second),
                    median(&|round| round[index].per_second / round[0].per_second),
                    median(&|round| round[index].p99_ms),
                    median(&|round| round[index].processor_us),
                );
            }
        }
    }
    Ok(())
}

fn turn(bench: &Bench, server: &Server, has_tls: bool, path: &str) -> io::Result<Turn> {
    let before = server.processor_time()?;
    let address = format!("127.0.0.1:{}{path}", server.port);
    let (requests, seconds, p99_us) = if has_tls { h2load(bench, &address)? } else { wrk(bench, &address)? };
    let processor_us = server.processor_time()?.saturating_sub(before).as_secs_f64() * 1e6 / requests;
    Ok(Turn { per_second: requests / seconds, p99_ms: p99_us / 1e3, processor_us })
}

/// Returns the number of requests, the seconds that they took, and their 99th percentile in microseconds.
fn wrk(bench: &Bench, address: &str) -> io::Result<(f64, f64, f64)> {
    let script = bench.file("report.lua");
    fs::write(&script, WRK_REPORT)?;
    let mut command = beside("wrk");
    command.args(["-t1", "-c", CONCURRENCY, "-d", SECONDS, "-H", ACCEPT_GZIP, "-s"]).arg(script);
    let text = output(command.arg(format!("http://{address}")))?;
    let figures = text.lines().last().unwrap_or_default().split('\t').filter_map(|figure| figure.parse().ok());
    match figures.collect::<Vec<f64>>()[..] {
        [requests, duration_us, p99_us, 0.0] if requests > 0.0 => Ok((requests, duration_us / 1e6, p99_us)),
        _ => Err(io::Error::other(format!("requests have failed: {text}"))),
    }
}

/// Returns the figures of [`wrk`] for HTTP/2.
fn h2load(bench: &Bench, address: &str) -> io::Result<(f64, f64, f64)> {
    let log = bench.file("requests.tsv");
    fs::write(&log, "")?;
    let mut command = beside("h2load");
    command.args(["-c", CONCURRENCY, "-D", SECONDS, "-H", ACCEPT_GZIP, "--log-file"]).arg(&log);
    let text = output(command.arg(format!("https://{address}")))?;
    // A line has the beginning of a request, its status and its duration.
    let log = fs::read_to_string(log)?;
    let mut durations: Vec<f64> = log.lines().filter_map(|line| line.rsplit('\t').next()?.parse().ok()).collect();
    if durations.is_empty() || !text.contains(" 0 failed, 0 errored") || !text.contains(" 0 3xx, 0 4xx, 0 5xx") {
        return Err(io::Error::other(format!("requests have failed: {text}")));
    }
    durations.sort_by(f64::total_cmp);
    Ok((durations.len() as f64, SECONDS.parse().map_err(io::Error::other)?, durations[durations.len() * 99 / 100]))
}

fn output(command: &mut Command) -> io::Result<String> {
    Ok(String::from_utf8_lossy(&command.output()?.stdout).into_owned())
}
