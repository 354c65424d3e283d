//! What the gateway finds out about a node by its own checks. A visitor's call can fail for reasons of its own, and at night
//! there is none. Calls are passed on whatever the checks show.

pub mod identity;
mod report;
pub mod view;

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::http::{HeaderMap, Response, StatusCode};
use failover::{FailureReason, HealthReport, Timestamp};
use monitor::{ANSWERS_WITHIN, Contact, Errand, NodeFacts};
use serde_json::Value;
use tokio::time::{Instant, sleep, timeout};

use crate::attempts::Tally;
use crate::check::{self, CHECK_EVERY, CHECK_TIMEOUT, Fault};
use crate::configuration::NodeAddress;
use crate::upstream::{Connector, Upstream};
use crate::{clock, locked};
pub use report::Report;
use view::View;

pub const HEALTH_PATH: &str = "/api/health";

#[derive(Clone)]
pub struct Node {
    /// The name of the node, or else its index.
    pub label: String,
    /// What pages call it.
    pub key: String,
    /// Whether `config.json` says that it is in maintenance.
    pub is_taken_out: bool,
    pub upstream: Arc<Upstream>,
    pub calls: Arc<Calls>,
    pub attempts: Arc<Mutex<Tally>>,
    /// Each is locked while the gateway waits for a call of that kind whose client has left.
    pub following: BTreeMap<Errand, Arc<tokio::sync::Mutex<()>>>,
    /// The latest, unless the observer has taken it.
    pub view: Arc<Mutex<Option<View>>>,
    /// The connection of the checks, which no call uses.
    probe: Arc<Upstream>,
    health: Arc<Mutex<Health>>,
    /// Locked during a check.
    checking: Arc<tokio::sync::Mutex<()>>,
    /// Locked during a request for the view.
    asking: Arc<tokio::sync::Mutex<()>>,
}

/// The number of calls by the class of their status, from 2xx to 5xx.
#[derive(Default)]
pub struct Calls([AtomicU64; 4]);

/// What the checks of a node have shown.
#[derive(Clone, Default)]
pub struct Health {
    pub facts: NodeFacts,
    /// Why the last check has failed.
    pub fault: Option<Fault>,
    /// The duration of the last check.
    pub duration: Duration,
    /// What the node has said when it last passed a check, and when that was.
    pub last_report: Report,
    pub heard_at: Option<Instant>,
    /// When it last said that it has a quorum.
    pub quorum_at: Option<Instant>,
    /// How often a check has failed after one that had passed, outside of maintenance. A quick restart fails only one.
    pub interruptions: u64,
    /// As of the last [`Node::note_maintenance`].
    pub is_in_maintenance: bool,
    /// It answers some of the gateway's own requests, as of the last [`Node::note_contact`].
    is_irregular: bool,
    checked_at: Option<Instant>,
    /// Since when this machine has had no socket for a check, so that all the rest is outdated.
    pub unchecked_since: Option<Timestamp>,
    /// Whether the node itself has answered the last check with an error. It may serve reads nevertheless.
    reports_error: bool,
}

impl Node {
    /// Creates a node. If one of `known` has this address, its state is continued.
    pub fn new(
        label: String,
        key: String,
        is_taken_out: bool,
        address: &NodeAddress,
        connector: &Connector,
        known: &[Self],
    ) -> Self {
        let (upstream, probe) = (Upstream::new(address, connector), Upstream::new(address, connector));
        match known.iter().find(|node| node.upstream.address == *address) {
            Some(node) => Self { label, key, is_taken_out, upstream, probe, ..node.clone() },
            None => Self {
                label,
                key,
                is_taken_out,
                upstream,
                probe,
                calls: Arc::default(),
                attempts: Arc::default(),
                following: Errand::ALL.map(|errand| (errand, Arc::default())).into(),
                view: Arc::default(),
                asking: Arc::default(),
                health: Arc::default(),
                checking: Arc::default(),
            },
        }
    }

    /// Returns whether the site gives it a name, which is then its key.
    pub fn is_named(&self) -> bool {
        self.label == self.key
    }

    pub fn health(&self) -> Health {
        locked(&self.health).clone()
    }

    /// Returns whether the node has passed a check so recently that no gateway can have found it silent since. A limiter's
    /// answer does not count.
    pub fn has_just_answered(&self) -> bool {
        let health = locked(&self.health);
        !health.facts.is_throttled() && health.heard_at.is_some_and(|at| at.elapsed() < CHECK_TIMEOUT)
    }

    /// Returns whether its checks fail.
    pub fn is_down(&self) -> bool {
        locked(&self.health).facts.is_up() == Some(false)
    }

    /// Returns whether the node is down without refusing connections.
    pub fn is_silent(&self) -> bool {
        let health = locked(&self.health);
        !health.answers() && health.fault.as_ref().is_some_and(|fault| fault.reason == FailureReason::TimedOut)
    }

    /// Records whether the node is in maintenance, and logs a change.
    pub fn note_maintenance(&self, is_in_maintenance: bool) {
        let was_in_maintenance = std::mem::replace(&mut locked(&self.health).is_in_maintenance, is_in_maintenance);
        if was_in_maintenance != is_in_maintenance {
            let state = if is_in_maintenance { "is in maintenance" } else { "is no longer in maintenance" };
            tracing::info!("Node {} ({}) {state}.", self.label, self.upstream.address);
        }
    }

    /// Records what the monitor makes of all requests to the node. One whose checks fail may serve the others. Calls and probes
    /// read it here, so that they need not wait for a review.
    pub fn note_contact(&self, contact: Contact) {
        locked(&self.health).is_irregular = contact == Contact::Irregular;
    }

    pub fn is_being_checked(&self) -> bool {
        self.checking.try_lock().is_err()
    }

    /// Checks the node, and once more if it closes the connection before the next check is due. A node that crashes and
    /// is restarted at once would otherwise pass every check.
    pub async fn watch(self, headers: HeaderMap) {
        let next_check = sleep(CHECK_EVERY);
        self.clone().check(headers.clone(), Duration::ZERO).await;
        tokio::select! {
            biased;
            () = next_check => return,
            () = self.probe.until_closed() => {}
        }
        self.check(headers, Duration::ZERO).await;
    }

    /// Checks the node, unless the last check is younger than `max_age`. The request carries `headers`.
    pub async fn check(self, headers: HeaderMap, max_age: Duration) {
        let is_recent = || locked(&self.health).checked_at.is_some_and(|checked_at| checked_at.elapsed() < max_age);
        if is_recent() {
            return;
        }
        let _checking = self.checking.lock().await;
        if is_recent() {
            return;
        }
        let began = clock::now();
        let mut request = pin!(check::ask(&self.probe, HEALTH_PATH, headers, ANSWERS_WITHIN));

        // Silence counts as a failed check, so that a frozen node is found early. An answer that pages would still wait for
        // corrects that: the node is slow.
        let answer = loop {
            match timeout(CHECK_TIMEOUT, &mut request).await {
                Ok(answer) => break answer,
                Err(_) if locked(&self.health).facts.is_slow() => {}
                Err(_) => self.record(Err(Fault::of_silence(CHECK_TIMEOUT)), began),
            }
        };
        match answer {
            Some(answer) => self.record(answer, began),
            None => {
                locked(&self.health).unchecked_since.get_or_insert(began);
            }
        }
    }

    fn record(&self, answer: Result<Response<Value>, Fault>, began: Timestamp) {
        let mut health = locked(&self.health);
        health.record(answer, began);
        if health.lacks_view() {
            *locked(&self.view) = Some(View::of_check(health.facts.has_passed(), began));
        }
    }

    /// Asks for the node's view of the others, if it has one. That takes the way of a call, and so shows whether calls work.
    pub async fn ask_for_view(self, headers: HeaderMap) {
        let Ok(_asking) = self.asking.try_lock() else { return };
        if locked(&self.health).lacks_view() {
            return;
        }

        let began = clock::now();
        if let Some(answer) = check::ask(&self.upstream, view::PATH, headers, ANSWERS_WITHIN).await {
            // Of a node that has never passed a check, only a view shows that it is the node which answers.
            let is_known = locked(&self.health).heard_at.is_some();
            let answer = answer.ok().filter(|answer| is_known || monitor::View::parse(answer.body()).is_some());
            *locked(&self.view) = Some(View::new(answer, began));
        }
    }
}

/// Returns whether any of these nodes answers; `None` until the checks have shown it.
pub fn reaches_any(healths: &[Health]) -> Option<bool> {
    let is_any_reached = healths.iter().any(Health::answers);
    let are_checked = healths.iter().all(|health| health.facts.is_up().is_some());
    (is_any_reached || are_checked).then_some(is_any_reached)
}

impl Health {
    /// Returns whether the node answers, with or without a quorum.
    pub fn answers(&self) -> bool {
        self.reports_error || self.is_irregular || self.report().is_some()
    }

    /// Returns whether the node has said that it offers no view.
    fn lacks_view(&self) -> bool {
        self.heard_at.is_some() && !self.last_report.has_view
    }

    /// Returns what the node has reported, while it is up.
    pub fn report(&self) -> Option<&Report> {
        self.facts.is_up()?.then_some(&self.last_report)
    }

    fn record(&mut self, answer: Result<Response<Value>, Fault>, began: Timestamp) {
        let now = clock::now();
        self.unchecked_since = None;
        (self.duration, self.checked_at) = (now.since(began), Some(Instant::now()));
        // A proxy in front of a dead node has these statuses too, but no JSON.
        self.reports_error = answer
            .as_ref()
            .is_ok_and(|answer| matches!(answer.status().as_u16(), 500 | 503) && answer.body().is_object());
        let is_throttled = answer.as_ref().is_ok_and(|answer| {
            answer.status() == StatusCode::TOO_MANY_REQUESTS || (self.heard_at.is_some() && check::is_old_copy(answer))
        });
        let result = answer.and_then(Report::read);
        match &result {
            // It is still the same node, and may still give its view.
            Ok(_) if is_throttled => {
                self.last_report.raft = HealthReport::default();
                self.heard_at = self.checked_at;
            }
            Ok(report) => {
                // A node that is starting may not have read the id of its cluster yet.
                let cluster_id = report.cluster_id.clone().or(self.last_report.cluster_id.take());
                // Its peers go on speaking of it when something else answers in its place.
                let id = report.id.clone().or(self.last_report.id.take());
                self.last_report = Report { id, cluster_id, ..report.clone() };
                self.heard_at = self.checked_at;
                if report.raft.quorum == Some(true) {
                    self.quorum_at = self.checked_at;
                }
            }
            Err(_) => self.interruptions += u64::from(self.facts.has_passed() && !self.is_in_maintenance),
        }
        self.facts.record_check(result.as_ref().map(|report| &report.raft).map_err(|fault| fault.reason), began, now);
        self.facts = self.facts.throttled_at(is_throttled.then_some(now));
        self.fault = result.err();
    }
}

impl Calls {
    pub fn count(&self, status: StatusCode) {
        let class = usize::from(status.as_u16() / 100).clamp(2, 5);
        self.0[class - 2].fetch_add(1, Ordering::Relaxed);
    }

    /// Returns each class, such as `2xx`, with its number.
    pub fn by_class(&self) -> impl Iterator<Item = (String, u64)> {
        (2..).zip(&self.0).map(|(class, count)| (format!("{class}xx"), count.load(Ordering::Relaxed)))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;
    use crate::testing::{logged, nodes, serve};

    impl Health {
        /// Returns the health after checks with these bodies. `None` stands for one that fails.
        pub fn after(bodies: &[Option<Value>]) -> Self {
            Self::default().and_after(bodies)
        }

        fn and_after(mut self, bodies: &[Option<Value>]) -> Self {
            for body in bodies {
                self.record(
                    body.clone().map(Response::new).ok_or(Fault::new(FailureReason::Network, "refused".into())),
                    clock::now(),
                );
            }
            self
        }
    }

    #[tokio::test]
    async fn a_crash_is_noticed_before_the_next_check_and_a_closed_connection_alone_is_none() {
        for (crashes, interruptions) in [(true, 1), (false, 0)] {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let address = NodeAddress::parse(&format!("http://{}", listener.local_addr().unwrap())).unwrap();
            let node = Node::new("0".into(), "a".into(), false, &address, &Connector::new([&address]).unwrap(), &[]);
            let watch = tokio::spawn(node.clone().watch(HeaderMap::new()));
            let (mut connection, _) = listener.accept().await.unwrap();
            let _ = connection.read(&mut [0; 1_024]).await.unwrap();
            connection.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}").await.unwrap();
            while !node.health().facts.has_passed() {
                tokio::task::yield_now().await;
            }
            if crashes {
                drop(listener);
            } else {
                tokio::spawn(axum::serve(listener, axum::Router::new().fallback("{}")).into_future());
            }
            drop(connection);
            watch.await.unwrap();
            assert_eq!(node.health().interruptions, interruptions);
        }
    }

    #[test]
    fn a_restarted_node_stays_in_its_cluster_until_it_names_another() {
        let checks = [Some("a"), None, Some("b")].map(|id| Some(json!({ "clusterId": id })));
        let ids = [2, 3].map(|count| Health::after(&checks[..count]).last_report.cluster_id.unwrap());
        assert_eq!(ids, ["a", "b"]);
    }

    #[test]
    fn each_interruption_counts_once_however_short_or_long_it_is_but_not_in_maintenance() {
        let up = || Some(Value::Null);
        let checks = [None, up(), None, up(), up(), None, None, None, up()];
        assert_eq!(Health::after(&checks).interruptions, 2);
        assert_eq!(Health { is_in_maintenance: true, ..Health::default() }.and_after(&checks).interruptions, 0);
    }

    #[test]
    fn a_node_that_was_up_is_down_after_two_failures_in_a_row() {
        let checks = [None, Some(Value::Null), None, Some(Value::Null), None, None];
        let states: Vec<_> = (1..=checks.len()).map(|count| Health::after(&checks[..count]).answers()).collect();
        assert_eq!(states, [false, true, true, true, true, false]);
    }

    impl Node {
        pub fn hear_limiter(&self) {
            self.record(Ok(Response::builder().status(429).body(Value::Null).unwrap()), clock::now());
        }

        /// Records checks with these bodies. `None` stands for one that fails.
        pub fn hear(&self, bodies: &[Option<Value>]) {
            for body in bodies {
                let fault = Fault {
                    detail: "refused at a private address".into(),
                    ..Fault::new(FailureReason::Network, "refused".into())
                };
                self.record(body.clone().map(Response::new).ok_or(fault), clock::now());
            }
        }
    }

    #[test]
    fn a_throttled_check_leaves_the_node_its_id_and_its_view_but_not_its_quorum() {
        let mut health = Health::default();
        let body = json!({ "nodeId": 2, "quorum": true, "features": ["cluster-view"] });
        health.record(Ok(Response::new(body)), clock::now());
        health.record(Ok(Response::builder().status(429).body(Value::Null).unwrap()), clock::now());

        let report = health.report().unwrap();
        assert_eq!((report.id.as_deref(), report.has_view, report.raft.quorum), (Some("2"), true, None));
    }

    #[test]
    fn a_check_that_passes_clears_the_fault_and_only_such_a_check_counts_as_hearing_the_node() {
        let failed = Health::after(&[None]);
        assert!(failed.fault.is_some() && failed.heard_at.is_none());

        let passed = failed.and_after(&[Some(Value::Null)]);
        assert!(passed.fault.is_none() && passed.heard_at.is_some());
    }

    #[test]
    fn an_old_report_from_a_cache_says_nothing_about_the_log() {
        for (age, index) in [("2", Some(7)), ("3", None)] {
            let mut health = Health::after(&[Some(json!({}))]);
            let response = Response::builder().header("age", age).body(json!({ "lastApplied": 7 }));
            health.record(Ok(response.unwrap()), clock::now());
            assert_eq!(health.report().unwrap().raft.last_applied, index);
        }
    }

    #[test]
    fn a_check_stands_in_for_the_view_only_of_a_node_that_has_none() {
        let has_stand_in = |features: &[&str]| {
            let node = nodes("http://a").remove(0);
            node.hear(&[Some(json!({ "features": features }))]);
            locked(&node.view).is_some()
        };

        assert_eq!((has_stand_in(&[]), has_stand_in(&["cluster-view"])), (true, false));
    }

    /// Regression test: after a restart of the gateway, a node that took its bookings was "unreachable".
    #[tokio::test]
    async fn a_node_that_has_never_passed_a_check_is_asked_for_its_view() {
        let node = nodes(&serve(axum::Router::new().fallback("{}")).await).remove(0);
        node.hear(&[None]);
        assert!(locked(&node.view).is_none());

        node.clone().ask_for_view(HeaderMap::new()).await;
        assert!(locked(&node.view).is_some());
    }

    #[test]
    fn calls_are_counted_by_the_class_of_their_status() {
        let calls = Calls::default();
        for status in [200, 204, 304, 404, 409, 429, 500, 502, 503, 600] {
            calls.count(StatusCode::from_u16(status).unwrap());
        }

        let counts: Vec<_> = calls.by_class().map(|(class, count)| format!("{class} {count}")).collect();
        assert_eq!(counts, ["2xx 2", "3xx 1", "4xx 3", "5xx 4"]);
    }

    #[test]
    fn the_beginning_and_the_end_of_a_maintenance_are_each_logged_once() {
        let node = nodes("Paris=http://a").remove(0);
        let lines =
            logged(|| [false, true, true, false, false].into_iter().for_each(|is_in| node.note_maintenance(is_in)));

        assert_eq!(
            lines,
            [
                "INFO Node Paris (http://a) is in maintenance.",
                "INFO Node Paris (http://a) is no longer in maintenance."
            ]
        );
    }

    #[tokio::test]
    async fn a_recent_check_is_not_repeated_and_a_view_is_asked_only_of_a_node_that_offers_one() {
        let requests = Arc::new(AtomicU64::new(0));
        let counter = requests.clone();
        let count = async move || counter.fetch_add(1, Ordering::Relaxed).to_string();
        let node = nodes(&serve(axum::Router::new().fallback(count)).await).remove(0);

        for (max_age, expected) in [(Duration::MAX, 1), (Duration::MAX, 1), (Duration::ZERO, 2)] {
            node.clone().check(HeaderMap::new(), max_age).await;
            node.clone().ask_for_view(HeaderMap::new()).await;
            assert_eq!(requests.load(Ordering::Relaxed), expected);
        }
    }
}
