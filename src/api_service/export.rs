//! Exports the journal and the state of the nodes as JSON, to be attached to a bug report.

use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};

use super::endpoints::listed::Unreadable;
use super::failover::{Actor, ClusterSnapshot, Counters, Entry, FailureReason, JournalEvent, NodeSnapshot, Timestamp};

/// The content of an export. Times are in whole milliseconds since 1970.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Export {
    exported_at: u64,
    current: Option<usize>,
    preferred: Option<usize>,
    leader: Option<usize>,
    nodes: Vec<ExportedNode>,
    /// In chronological order.
    events: Vec<ExportedEvent>,
    counters: ExportedCounters,
    local_fault_since: Option<u64>,
    unreadable: Vec<ExportedList>,
    online: bool,
    required: Option<usize>,
}

/// A list that could be parsed only in part.
#[derive(Serialize)]
struct ExportedList {
    path: String,
    count: usize,
    total: usize,
    /// The first entry that could not be parsed, and the reason.
    first: String,
}

impl ExportedList {
    fn of(path: &str, unreadable: &Unreadable) -> Self {
        let Unreadable { count, total, first } = unreadable;
        Self { path: path.to_owned(), count: *count, total: *total, first: first.to_string() }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExportedCounters {
    attempts: u64,
    probes: u64,
    hedges: u64,
    hedges_won: u64,
    hedges_refused: u64,
    moves: u64,
    rescues: u64,
    budget_refused: u64,
}

impl From<&Counters> for ExportedCounters {
    fn from(counters: &Counters) -> Self {
        Self {
            attempts: counters.attempts,
            probes: counters.probes,
            hedges: counters.hedges,
            hedges_won: counters.hedges_won,
            hedges_refused: counters.hedges_refused,
            moves: counters.moves,
            rescues: counters.rescues,
            budget_refused: counters.budget_refused,
        }
    }
}

/// Latencies are in whole milliseconds.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExportedNode {
    index: usize,
    url: String,
    state: &'static str,
    reason: Option<String>,
    latency_ms: Option<u64>,
    p50_ms: Option<u64>,
    p95_ms: Option<u64>,
    p99_ms: Option<u64>,
    lately_p95_ms: Option<u64>,
    lately_success_percent: Option<u32>,
    last_checked: Option<u64>,
    last_seen: Option<u64>,
    successes: u64,
    failures: u64,
    /// The index of a node that is much faster.
    slower_than: Option<usize>,
}

impl ExportedNode {
    fn of(node: &NodeSnapshot, to_epoch_ms: impl Fn(Timestamp) -> u64) -> Self {
        Self {
            index: node.index,
            url: node.url.to_string(),
            state: node.state.as_str(),
            reason: node.reason.map(reason_word),
            latency_ms: node.latency.map(millis),
            p50_ms: node.p50.map(millis),
            p95_ms: node.p95.map(millis),
            p99_ms: node.p99.map(millis),
            lately_p95_ms: node.lately.p95.map(millis),
            lately_success_percent: node.lately.success_percent,
            last_checked: node.last_checked.map(&to_epoch_ms),
            last_seen: node.last_seen.map(&to_epoch_ms),
            successes: node.successes,
            failures: node.failures,
            slower_than: node.slower.map(|slower| slower.than),
        }
    }
}

/// One event of the journal: its time, kind and details.
#[derive(Serialize)]
pub struct ExportedEvent {
    sequence: u64,
    time: u64,
    kind: &'static str,
    #[serde(flatten)]
    details: Value,
}

impl ExportedEvent {
    /// Converts a journal entry. `wall_clock` converts the core's time to milliseconds since 1970.
    pub fn of(entry: &Entry, wall_clock: &dyn Fn(Timestamp) -> f64) -> Self {
        let time = round_millis(wall_clock(entry.at));
        Self { sequence: entry.sequence, time, kind: entry.event.kind(), details: details(&entry.event) }
    }
}

/// Exports the journal in chronological order, the nodes, and the lists that could be parsed only in part.
/// `wall_clock` converts the core's time to milliseconds since 1970.
pub fn journal_json(
    entries: &[Entry],
    snapshot: &ClusterSnapshot,
    unreadable: &[(String, Unreadable)],
    wall_clock: &dyn Fn(Timestamp) -> f64,
) -> String {
    let to_epoch_ms = |at| round_millis(wall_clock(at));
    let export = Export {
        exported_at: to_epoch_ms(snapshot.taken_at),
        current: snapshot.current,
        preferred: snapshot.preferred,
        leader: snapshot.leader,
        nodes: snapshot.nodes.iter().map(|node| ExportedNode::of(node, to_epoch_ms)).collect(),
        events: entries.iter().map(|entry| ExportedEvent::of(entry, wall_clock)).collect(),
        counters: (&snapshot.counters).into(),
        local_fault_since: snapshot.local_fault.map(to_epoch_ms),
        unreadable: unreadable.iter().map(|(path, unreadable)| ExportedList::of(path, unreadable)).collect(),
        online: snapshot.online,
        required: snapshot.required.map(|required| required.index),
    };

    // Serialisation cannot fail, because every key is a string.
    serde_json::to_string(&export).unwrap_or_default()
}

/// Returns the duration in whole milliseconds.
fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Rounds a wall-clock time to whole milliseconds.
fn round_millis(millis: f64) -> u64 {
    millis.round() as u64
}

/// Returns a stable identifier for the reason, independent of the language.
pub fn reason_word(reason: FailureReason) -> String {
    status_record::cause_of(reason)
}

/// Returns the reason for an identifier produced by [`reason_word`]; `None` for any other text.
pub fn reason_of(word: &str) -> Option<FailureReason> {
    status_record::reason_of(word)
}

fn details(event: &JournalEvent) -> Value {
    match event {
        JournalEvent::AttemptFailed { call, node, reason, waited } => {
            json!({ "call": call.0, "node": **node, "reason": reason_word(*reason), "waitedMs": millis(*waited) })
        }
        JournalEvent::RequestMoved { call, from, to, reason, waited } => json!({
            "call": call.0, "from": **from, "to": **to, "reason": reason_word(*reason), "waitedMs": millis(*waited),
        }),
        JournalEvent::LeaderHop { call, from, to } | JournalEvent::Hedged { call, from, to } => {
            json!({ "call": call.0, "from": **from, "to": **to })
        }
        JournalEvent::CallFailed { call, waited, attempts } => {
            json!({ "call": call.0, "waitedMs": millis(*waited), "attempts": attempts })
        }
        JournalEvent::NodeChanged { node, from, to, reason } => json!({
            "node": **node, "from": from.as_str(), "to": to.as_str(), "reason": reason.map(reason_word),
        }),
        JournalEvent::CurrentChanged { from, to, by, waited } => json!({
            "from": **from, "to": **to, "by": actor_word(*by), "waitedMs": waited.map(millis),
        }),
        JournalEvent::LeaderChanged { node, term } => json!({ "node": **node, "term": term }),
        JournalEvent::PreferenceChanged { node }
        | JournalEvent::FailuresReset { node }
        | JournalEvent::RequirementChanged { node } => {
            json!({ "node": node.as_deref(), "by": actor_word(Actor::Operator) })
        }
        JournalEvent::FoundSlow { node, latency, than, other, kept } => json!({
            "node": **node, "latencyMs": millis(*latency), "than": **than, "otherMs": millis(*other), "kept": kept,
        }),
        JournalEvent::LowSuccessRate { node, percent, usual } => {
            json!({ "node": **node, "percent": percent, "usual": usual })
        }
        JournalEvent::ReadIndexGivenUp { node, freshest } => json!({ "node": **node, "freshest": freshest }),
        JournalEvent::ForeignNode { node, cluster } => json!({ "node": **node, "cluster": **cluster }),
        JournalEvent::ClusterFollowed { node, cluster } => {
            json!({ "node": **node, "cluster": **cluster, "by": actor_word(Actor::Operator) })
        }
        JournalEvent::SameNode { node, first } => json!({ "node": **node, "first": **first }),
        JournalEvent::NoLongerForeign { node } | JournalEvent::SuccessRateRestored { node } => {
            json!({ "node": **node })
        }
        JournalEvent::NoLongerSlow { node, than } => json!({ "node": **node, "than": than.as_deref() }),
        JournalEvent::WallClockMoved { by, forward } => json!({ "byMs": millis(*by), "forward": forward }),
        JournalEvent::ClockJumped { by } => json!({ "byMs": millis(*by) }),
        JournalEvent::BudgetRefused { call } => json!({ "call": call.0 }),
        JournalEvent::OutageBegan | JournalEvent::LocalFaultBegan => json!({}),
        JournalEvent::OutageEnded { lasted } | JournalEvent::LocalFaultEnded { lasted } => {
            json!({ "lastedMs": millis(*lasted) })
        }
    }
}

const fn actor_word(actor: Actor) -> &'static str {
    match actor {
        Actor::Automatic => "automatic",
        Actor::Operator => "operator",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::decode::DecodeError;
    use crate::api_service::failover::{CallId, NodeState, RecentFigures, Requirement, SlowerThan};
    use crate::api_service::scripted::{empty_cluster, node_reporting};

    fn ms(millis: u64) -> Duration {
        Duration::from_millis(millis)
    }

    fn wall_clock(at: Timestamp) -> f64 {
        1_000.0 + at.as_millis() as f64
    }

    fn exported(entries: &[Entry], snapshot: &ClusterSnapshot, unreadable: &[(String, Unreadable)]) -> Value {
        serde_json::from_str(&journal_json(entries, snapshot, unreadable, &wall_clock)).unwrap()
    }

    #[test]
    fn the_export_has_each_figure_of_the_cluster_under_its_own_name() {
        let counters = Counters {
            attempts: 1,
            probes: 2,
            hedges: 3,
            hedges_won: 4,
            hedges_refused: 5,
            moves: 6,
            rescues: 7,
            budget_refused: 8,
        };
        let snapshot = ClusterSnapshot {
            taken_at: Timestamp::from_millis(90),
            current: Some(0),
            preferred: Some(1),
            leader: Some(2),
            required: Some(Requirement { index: 3, until: Timestamp::ZERO }),
            local_fault: Some(Timestamp::from_millis(80)),
            online: false,
            counters,
            ..empty_cluster()
        };
        let entry = Entry { sequence: 5, at: Timestamp::from_millis(70), event: JournalEvent::OutageBegan };
        let first = DecodeError { path: String::new(), why: "bad".into() };

        let expected = json!({
            "exportedAt": 1_090, "current": 0, "preferred": 1, "leader": 2, "required": 3, "localFaultSince": 1_080,
            "online": false, "nodes": [], "events": [{ "sequence": 5, "time": 1_070, "kind": "outage-began" }],
            "unreadable": [{ "path": "/x", "count": 1, "total": 4, "first": "bad" }],
            "counters": { "attempts": 1, "probes": 2, "hedges": 3, "hedgesWon": 4, "hedgesRefused": 5, "moves": 6,
                "rescues": 7, "budgetRefused": 8 },
        });
        assert_eq!(exported(&[entry], &snapshot, &[("/x".into(), Unreadable { count: 1, total: 4, first })]), expected);
    }

    #[test]
    fn the_export_has_each_figure_of_a_node_under_its_own_name() {
        let node = NodeSnapshot {
            index: 2,
            reason: Some(FailureReason::TimedOut),
            latency: Some(ms(10)),
            p50: Some(ms(50)),
            p95: Some(ms(95)),
            p99: Some(ms(99)),
            lately: RecentFigures { p50: None, p95: Some(ms(195)), p99: None, success_percent: Some(75) },
            last_checked: Some(Timestamp::from_millis(9)),
            last_seen: Some(Timestamp::from_millis(8)),
            successes: 7,
            failures: 6,
            slower: Some(SlowerThan { latency: ms(10), than: 1, other: ms(1) }),
            ..node_reporting(NodeState::Failed, "{}")
        };

        let expected = json!([{ "index": 2, "url": "http://node-0.test", "state": "failed", "reason": "timed-out",
            "latencyMs": 10, "p50Ms": 50, "p95Ms": 95, "p99Ms": 99, "latelyP95Ms": 195, "latelySuccessPercent": 75,
            "lastChecked": 1_009, "lastSeen": 1_008, "successes": 7, "failures": 6, "slowerThan": 1 }]);
        assert_eq!(exported(&[], &ClusterSnapshot { nodes: vec![node], ..empty_cluster() }, &[])["nodes"], expected);
    }

    #[test]
    fn an_exported_event_tells_its_nodes_and_figures_apart() {
        use JournalEvent::*;
        let (a, b) = (|| "a".into(), || "b".into());
        let (call, reason, waited) = (CallId(1), FailureReason::Silent, ms(40));

        for (event, expected) in [
            (
                AttemptFailed { call, node: a(), reason, waited },
                json!({ "call": 1, "node": "a", "reason": "silent", "waitedMs": 40 }),
            ),
            (
                RequestMoved { call, from: a(), to: b(), reason, waited },
                json!({ "call": 1, "from": "a", "to": "b", "reason": "silent", "waitedMs": 40 }),
            ),
            (Hedged { call, from: a(), to: b() }, json!({ "call": 1, "from": "a", "to": "b" })),
            (CallFailed { call, waited, attempts: 3 }, json!({ "call": 1, "waitedMs": 40, "attempts": 3 })),
            (
                NodeChanged { node: a(), from: NodeState::Healthy, to: NodeState::Failed, reason: Some(reason) },
                json!({ "node": "a", "from": "healthy", "to": "failed", "reason": "silent" }),
            ),
            (
                CurrentChanged { from: a(), to: b(), by: Actor::Automatic, waited: Some(waited) },
                json!({ "from": "a", "to": "b", "by": "automatic", "waitedMs": 40 }),
            ),
            (PreferenceChanged { node: Some(a()) }, json!({ "node": "a", "by": "operator" })),
            (
                FoundSlow { node: a(), latency: ms(90), than: b(), other: ms(5), kept: true },
                json!({ "node": "a", "latencyMs": 90, "than": "b", "otherMs": 5, "kept": true }),
            ),
            (LowSuccessRate { node: a(), percent: 40, usual: 99 }, json!({ "node": "a", "percent": 40, "usual": 99 })),
            (ForeignNode { node: a(), cluster: b() }, json!({ "node": "a", "cluster": "b" })),
            (ClusterFollowed { node: a(), cluster: b() }, json!({ "node": "a", "cluster": "b", "by": "operator" })),
            (SameNode { node: a(), first: b() }, json!({ "node": "a", "first": "b" })),
            (WallClockMoved { by: waited, forward: false }, json!({ "byMs": 40, "forward": false })),
        ] {
            assert_eq!(details(&event), expected);
        }
    }

    #[test]
    fn every_reason_is_read_back_from_its_word() {
        use FailureReason::*;
        for reason in [
            Network,
            TimedOut,
            Silent,
            StreamLost,
            Status(502),
            Malformed,
            Draining,
            Marked,
            Unsendable,
            LowSuccessRate,
        ] {
            assert_eq!(reason_of(&reason_word(reason)), Some(reason));
        }
    }
}
