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
    let counters = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.strip_suffix(" counter"));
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
    gauge("bookings_failing", "Whether many attempts in a row have failed at working nodes", are_failing.into());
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
