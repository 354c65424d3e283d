//! `/metrics`, for Prometheus. docs/prometheus/rules.yml has alerts for them.

use std::fmt;
use std::sync::atomic::AtomicU64;

use failover::Role;
use monitor::{Fault, Key, Status};
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::registry::Registry;
use status_record::Storage;

use crate::node::Node;
use crate::observer::Observer;
use crate::server::Shared;
use crate::siblings::{Agreement, Finding, Sibling, State};

pub const MEDIA_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

type Labels = Vec<(&'static str, String)>;

/// Returns the present state. `certificate_end` is in seconds since 1970.
pub fn text(shared: &Shared, certificate_end: Option<i64>) -> Result<String, fmt::Error> {
    let mut registry = Registry::with_prefix("vcube");
    let usage = shared.places.usage();
    let (observer, responder) = shared.observed();
    register_nodes(&mut registry, &responder.gateway.nodes, observer.status());
    register_cluster(&mut registry, &observer);
    drop(observer);
    register_siblings(&mut registry, &responder.gateway.siblings);
    let count = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
    let gauges = [
        ("gateway_ready", "Whether /readyz answers 200", responder.is_ready(shared).into()),
        ("open_connections", "Connections of clients", count(usage.open)),
        ("used_connections", "Connections to clients and to nodes that count for the limit", count(usage.taken)),
        ("max_connections", "The limit of connections", count(usage.limit)),
    ];
    let certificate =
        certificate_end.map(|end| ("certificate_expiry_timestamp_seconds", "The end of the certificate", end));
    for (name, help, value) in gauges.into_iter().chain(certificate) {
        registry.register(name, help, ConstGauge::new(value));
    }
    registry.register("refusals", "Connections and calls refused at the limit", ConstCounter::new(usage.refused));
    let mut text = String::new();
    encode(&mut text, &registry)?;
    Ok(in_prometheus_format(&text))
}

/// Converts OpenMetrics, which `promtool` does not read. It differs here only in describing a counter without its `_total`.
fn in_prometheus_format(text: &str) -> String {
    let counters = text.lines().filter_map(|line| line.strip_circumfix("# TYPE ", " counter"));
    counters.fold(text.to_owned(), |text, name| {
        text.replace(&format!("# HELP {name} "), &format!("# HELP {name}_total "))
            .replace(&format!("# TYPE {name} "), &format!("# TYPE {name}_total "))
    })
}

/// Registers what the monitor says about bookings.
fn register_cluster(registry: &mut Registry, observer: &Observer) {
    let status = observer.status();
    let mut gauge = |name, help, value: i64| registry.register(name, help, ConstGauge::new(value));
    if let Some(may_fail) = status.may_fail() {
        gauge("bookings_stopped", "Whether no node can take a booking", status.is_stopped().into());
        gauge("nodes_may_fail", "How many nodes may fail without stopping bookings", may_fail as i64);
    }
    let are_failing = status.problem(Key::FailingBookings).is_some();
    gauge(
        "bookings_failing",
        "Whether many attempts to book or to load seats have failed in a row at working nodes",
        are_failing.into(),
    );
    let unlisted_down = match status.problem(Key::UnlistedDown).map(|problem| problem.fault) {
        Some(Fault::UnlistedDown { count }) => count as i64,
        _ => 0,
    };
    gauge("unlisted_members_down", "How many members that this gateway does not list are down", unlisted_down);
    if let Some(storage) =
        observer.record.as_ref().map(|record| record.storage()).filter(|kept| *kept != Storage::Memory)
    {
        gauge("record_saved", "Whether the record is being saved in --state", (storage == Storage::Disk).into());
    }

    let (attempts, by_outcome) = (observer.attempts(), Family::<Labels, Counter>::default());
    for (outcome, count) in
        [("succeeded", attempts.succeeded), ("refused", attempts.refused), ("failed", attempts.failed)]
    {
        by_outcome.get_or_create(&vec![("outcome", outcome.to_owned())]).inc_by(count.into());
    }
    registry.register("booking_attempts", "Attempts to book, including repeated ones", by_outcome);
}

/// Registers what is known about the nodes. What a node has not reported has no sample.
fn register_nodes(registry: &mut Registry, nodes: &[Node], status: &Status) {
    let [up, quorum, role, in_maintenance, problems]: [Family<Labels, Gauge>; 5] = Default::default();
    let duration = Family::<Labels, Gauge<f64, AtomicU64>>::default();
    let [calls, interruptions]: [Family<Labels, Counter>; 2] = Default::default();
    for (node, state) in nodes.iter().zip(&status.nodes) {
        let labels = vec![("node", node.label.clone()), ("address", node.upstream.address.to_string())];
        let with = |name, value: &str| [labels.clone(), vec![(name, value.to_owned())]].concat();
        for (class, count) in node.calls.by_class() {
            calls.get_or_create(&with("status", &class)).inc_by(count);
        }
        let health = node.health();
        in_maintenance.get_or_create(&labels).set(state.maintenance.is_some().into());
        for problem in &state.problems {
            problems.get_or_create(&with("problem", problem.recorded_as.as_str())).set(1);
        }
        interruptions.get_or_create(&labels).inc_by(health.interruptions);
        let Some(is_up) = health.facts.is_up() else { continue };
        up.get_or_create(&labels).set(is_up.into());
        duration.get_or_create(&labels).set(health.duration.as_secs_f64());
        let Some(report) = health.report().map(|report| &report.raft) else { continue };
        if let Some(has_quorum) = report.quorum {
            quorum.get_or_create(&labels).set(has_quorum.into());
        }
        for name in Role::ALL.into_iter().filter(|_| report.role.is_some()) {
            role.get_or_create(&with("role", name.as_str())).set((report.role == Some(name)).into());
        }
    }
    registry.register("node_up", "Whether the node answers its health check", up);
    registry.register("node_check_duration_seconds", "The duration of the last health check", duration);
    registry.register("node_quorum", "Whether the node is in contact with a majority", quorum);
    registry.register("node_problem", "1 for each problem that the node has", problems);
    registry.register("node_role", "Whether the node has this role", role);
    registry.register("node_maintenance", "Whether the node is in maintenance", in_maintenance);
    registry.register(
        "node_interruptions",
        "Failed checks after one that passed, outside of maintenance",
        interruptions,
    );
    registry.register("calls", "Calls by node and class of status, including the gateway's own answers", calls);
}

/// Registers what is known about the gateways. What is unknown has no sample.
fn register_siblings(registry: &mut Registry, siblings: &[Sibling]) {
    let [up, no_node, same_nodes]: [Family<Labels, Gauge>; 3] = Default::default();
    for sibling in siblings {
        let (labels, Finding { state, nodes, .. }) = (vec![("gateway", sibling.origin.clone())], sibling.finding());
        if state != State::Unknown {
            up.get_or_create(&labels).set((state != State::Lost).into());
            no_node.get_or_create(&labels).set((state == State::NoNode).into());
        }
        if nodes != Agreement::Unknown {
            same_nodes.get_or_create(&labels).set((nodes == Agreement::Same).into());
        }
    }
    registry.register("sibling_up", "Whether the gateway answers at its public address", up);
    registry.register("sibling_without_nodes", "Whether the gateway says that it reaches no node", no_node);
    registry.register(
        "sibling_same_nodes",
        "Whether the gateway lists the same nodes, and those without names in the same order",
        same_nodes,
    );
}

#[cfg(test)]
mod tests {
    use axum::http::StatusCode;
    use serde_json::json;

    use super::*;
    use crate::attempts::Attempts;
    use crate::locked;
    use crate::siblings::Latest;
    use crate::testing::{configuration, second, shared};

    /// Returns the samples of a metric in alphabetical order, without its name and without the addresses of nodes.
    fn samples(text: &str, name: &str) -> Vec<String> {
        let name = format!("vcube_{name}");
        let lines =
            text.lines().filter_map(|line| line.strip_prefix(&name)).filter(|rest| rest.starts_with([' ', '{']));
        let short = |line: &str| {
            let parts =
                line.split(['{', ',', '}', ' ']).filter(|part| !part.is_empty() && !part.starts_with("address"));
            parts.map(|part| part.split('"').nth(1).unwrap_or(part)).collect::<Vec<_>>().join(" ")
        };

        let mut samples: Vec<_> = lines.map(short).collect();
        samples.sort();
        samples
    }

    #[test]
    fn each_node_and_the_cluster_are_measured() {
        let shared = shared(&configuration("a=http://a b=http://b c=http://c d=http://d e=http://e", ""));
        let responder = shared.responder();
        let nodes = &responder.gateway.nodes;
        for (node, role) in nodes.iter().zip(["leader", "follower", "", "", "follower"]) {
            node.hear(&[Some(json!({ "role": role, "term": 1, "quorum": true }))]);
        }
        nodes[4].hear(&[None, None]);
        nodes[1].calls.count(StatusCode::CONFLICT);
        locked(&nodes[0].attempts).counts = Attempts { succeeded: 1, refused: 2, failed: 3 };

        let text = text(&shared, None).unwrap();
        let expected: [(&str, &[&str]); 12] = [
            ("node_up", &["a 1", "b 1", "c 1", "d 1", "e 0"]),
            ("node_quorum", &["a 1", "b 1", "c 1", "d 1"]),
            ("node_problem", &["e down 1"]),
            ("node_interruptions_total", &["a 0", "b 0", "c 0", "d 0", "e 1"]),
            ("booking_attempts_total", &["failed 3", "refused 2", "succeeded 1"]),
            ("bookings_stopped", &["0"]),
            ("bookings_failing", &["0"]),
            ("nodes_may_fail", &["1"]),
            ("unlisted_members_down", &["0"]),
            ("gateway_ready", &["1"]),
            ("record_saved", &[]),
            ("certificate_expiry_timestamp_seconds", &[]),
        ];
        for (name, expected) in expected {
            assert_eq!(samples(&text, name), expected, "{name}");
        }

        let not_zero =
            |name| samples(&text, name).into_iter().filter(|sample| !sample.ends_with(" 0")).collect::<Vec<_>>();
        assert_eq!(not_zero("node_role"), ["a leader 1", "b follower 1"]);
        assert_eq!(samples(&text, "node_role").len(), 8, "four roles for each node that has one");
        assert_eq!(not_zero("calls_total"), ["b 4xx 1"]);
    }

    #[test]
    fn a_stop_is_measured_and_nothing_is_said_about_nodes_that_have_not_been_checked() {
        let shared = shared(&configuration("a=http://a", ""));
        let measured = || {
            let text = text(&shared, None).unwrap();
            ["node_up", "bookings_stopped", "nodes_may_fail", "bookings_failing", "gateway_ready"]
                .map(|name| samples(&text, name).concat())
        };
        assert_eq!(measured(), ["", "", "", "0", "0"]);

        shared.responder().gateway.nodes[0].hear(&[None]);
        assert_eq!(measured(), ["a 0", "1", "0", "0", "0"]);
    }

    #[test]
    fn connections_and_refusals_are_measured() {
        let shared = shared(&configuration("http://a", ""));
        let mut places: Vec<_> = (0..103).filter_map(|_| shared.places.take(None)).collect();
        places.truncate(7);

        let text = text(&shared, None).unwrap();
        let names = ["open_connections", "used_connections", "max_connections", "refusals_total"];
        assert_eq!(names.map(|name| samples(&text, name).concat()), ["0", "7", "100", "3"]);
    }

    #[test]
    fn a_record_with_a_folder_says_whether_it_is_saved() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("file"), "").unwrap();

        for (name, expected) in [("state", "1"), ("file", "0")] {
            let shared = shared(&configuration("http://a", ""));
            locked(&shared.observer).record = Some(crate::record::Record::open(Some(&folder.path().join(name))));
            assert_eq!(samples(&text(&shared, None).unwrap(), "record_saved"), [expected]);
        }
    }

    #[test]
    fn only_what_is_known_about_a_gateway_is_measured() {
        let shared = shared(&configuration("http://a", "http://up http://blind http://lost http://new"));
        for (sibling, state) in
            shared.responder().gateway.siblings.iter().zip([Some(State::Up), Some(State::NoNode), None])
        {
            sibling.hear(state, Latest::default(), second(0));
        }

        let text = text(&shared, None).unwrap();
        assert_eq!(samples(&text, "sibling_up"), ["http://blind 1", "http://lost 0", "http://up 1"]);
        assert_eq!(samples(&text, "sibling_without_nodes"), ["http://blind 1", "http://lost 0", "http://up 0"]);
        assert_eq!(samples(&text, "sibling_same_nodes"), [""; 0]);
    }
}
