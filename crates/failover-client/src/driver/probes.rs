//! Sends the probes (health checks) that the core asks for, and the check of the page's own origin, which shows whether
//! this device has a network at all.

use std::sync::Arc;

use failover::{AttemptId, Check, Event, HealthReport, NodeId, Reply};

use super::attempts::reply_for_error;
use super::{Driver, DriverState, truncation};
use crate::address;
use crate::gateways::{self, Membership};
use crate::http::{Request, Response, TransportError};

/// What the end of a probe says about its node.
struct ProbeResult {
    reply: Reply,
    report: Option<HealthReport>,
    /// The ids of the nodes that the report lists as being in maintenance; `None` if it has no such list.
    maintenance_ids: Option<Vec<Arc<str>>>,
}

impl ProbeResult {
    fn without_report(reply: Reply) -> Self {
        Self { reply, report: None, maintenance_ids: None }
    }
}

impl Membership for DriverState {
    fn cluster(&self) -> Option<Arc<str>> {
        self.core.borrow().cluster().cloned()
    }

    /// It is a simple request: without custom headers it needs no CORS preflight, which could hang. Only the headers that the
    /// deployment requires are sent, because without them a gateway may answer in place of the node.
    fn health_check(&self, node: &str) -> Request {
        let headers = if self.is_foreign(node) { Vec::new() } else { self.header_rules.extra.pairs().collect() };
        let mut request = Request::health_check(address::at(node, &self.protocol.health_path), headers);
        request.accepts_opaque_response = self.protocol.is_health_path_guessed;
        request
    }

    fn cluster_in(&self, response: &Response) -> Option<Arc<str>> {
        let (_, report) = (self.protocol.classify_health)(response, true);
        report?.cluster_id
    }
}

impl Driver {
    /// Resolves when each of `nodes` has been checked once more, with the check that ended last.
    pub async fn checks_of(&self, nodes: impl IntoIterator<Item = NodeId>) -> Option<Check> {
        let nodes: Vec<NodeId> = nodes.into_iter().filter(|node| self.0.core.borrow().probe_expected(*node)).collect();
        if nodes.is_empty() {
            return None;
        }

        let last_check = self.0.probe_waiters.borrow_mut().wait_for(nodes);
        last_check.await.unwrap_or(None)
    }

    pub(super) fn start_probe(&self, probe: AttemptId, node: NodeId, node_url: &str) {
        let request = self.0.health_check(node_url);
        let is_compared = self.0.cluster().is_some();

        let driver = self.clone();
        let pending_response =
            truncation::retry_if_truncated(request, move |request| request.send_and_read(&driver.0.transport));

        let node_url = Arc::from(node_url);
        self.spawn_request(probe, pending_response, move |driver, result| {
            driver.finish_probe(probe, node, node_url, result);
            if !is_compared && driver.0.gateways.are_configured() {
                driver.probe_foreign_nodes();
            }
        });
    }

    /// The first probes are sent before the page knows its cluster, and so have not looked for a gateway that leads there.
    fn probe_foreign_nodes(&self) {
        self.command(|core, now| {
            for index in 0..core.len() {
                if core.node_at(index).is_some_and(|node| core.is_foreign(node)) {
                    core.ask_for_probe_of(index, now);
                }
            }
        });
    }

    fn finish_probe(
        &self,
        probe: AttemptId,
        node: NodeId,
        node_url: Arc<str>,
        result: Result<Response, TransportError>,
    ) {
        let in_maintenance = self.maintenance_flag(&result);
        let ProbeResult { reply, report, maintenance_ids } = match result {
            Ok(response) => self.evaluate_probe(node, node_url, response),
            Err(error) => ProbeResult::without_report(reply_for_error(error)),
        };

        let last_applied = report.as_ref().and_then(|report| report.last_applied);

        let has_report = report.is_some();
        if has_report {
            self.0.core.borrow_mut().maintenance_supported(node, maintenance_ids.is_some());
        }

        self.event(Event::ProbeEnded { probe, reply, report });

        self.report_maintenance_flag(node, in_maintenance);
        if let Some(ids) = maintenance_ids {
            self.command(|core, now| core.maintenance_listed(node, ids, last_applied, now));
        } else if has_report {
            self.command(|core, now| core.forget_unsupported_maintenance(now));
        }

        // This comes last, because only the report shows whether the node belongs to this cluster.
        if !self.0.core.borrow().is_foreign(node) {
            self.0.read_index.borrow_mut().reached(last_applied);
        }
    }

    fn evaluate_probe(&self, node: NodeId, node_url: Arc<str>, mut response: Response) -> ProbeResult {
        // A health report is short, so a body beyond the limit is a broken one.
        if response.payload.is_too_large {
            return ProbeResult::without_report(Reply::Truncated);
        }

        self.parse_retry_after(&mut response);
        response.call.node = Some(node);
        response.call.node_url = Some(node_url);

        let has_reported = self.0.core.borrow().reported_features_of(node).is_some();
        let (answer, report) = (self.0.protocol.classify_health)(&response, has_reported);
        let maintenance_ids = if report.is_some() { self.0.protocol.hooks.maintenance_ids(&response) } else { None };
        ProbeResult { reply: Reply::Answer(answer), report, maintenance_ids }
    }

    /// Fetches a small file from the page's own origin, bypassing every cache. The core calls this the *control* fetch.
    /// Any response will do, even a 404. With gateways, that of any gateway will do, because the one that served the
    /// page may be gone.
    pub(super) fn start_origin_check(&self, id: AttemptId) {
        let path = if self.0.gateways.are_configured() { gateways::PROBE_PATH } else { &self.0.origin_check_path };
        let pending_response = Request::get(path).send_and_read(&self.0.transport);

        self.spawn_request(id, pending_response, move |driver, result| {
            let reached = !matches!(result, Err(TransportError::Network));
            driver.event(Event::ControlEnded { control: id, reached });
        });
    }
}
