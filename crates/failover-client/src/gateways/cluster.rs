//! Keeps calls, and the token with them, within the page's cluster. A gateway may have a wrong address for a node, so the core's
//! verdict on that node holds only for the gateway through which it was checked. A call that takes another one checks it first.

use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;

use failover::NodeUrl;
use futures_util::future::{Either, select};

use super::list::OWN_ORIGIN;
use super::routes::Destination;
use super::transport::{Forwarding, GatewayError};
use super::{Gateways, PROBE_TIMEOUT};
use crate::http::{Request, Response, Transport};

/// What the gateways need to know about clusters.
pub(crate) trait Membership {
    /// Returns the cluster that the page belongs to; `None` while no node has named one.
    fn cluster(&self) -> Option<Arc<str>>;
    fn health_check(&self, node: &str) -> Request;
    /// Returns the cluster that the response to a health check names.
    fn cluster_in(&self, response: &Response) -> Option<Arc<str>>;
}

/// What the health checks of one node have shown.
#[derive(Debug, Default)]
pub(super) struct Ways {
    /// The gateway through which it has last answered without naming another cluster.
    checked: Option<usize>,
    /// For each gateway: the cluster that it has last named there.
    clusters: BTreeMap<usize, Arc<str>>,
}

impl Gateways {
    /// Sends a request through one gateway, unless it is a call and that gateway leads to another cluster.
    pub(super) async fn send_within_cluster(
        &self,
        gateway: usize,
        request: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Forwarding {
        let Some(node) = destination.node.as_ref().filter(|_| !request.may_leave_cluster) else {
            return self.send_through(gateway, request, destination, transport).await.into();
        };
        if request.is_health_check {
            return self.check_through(gateway, node, request, destination, transport).await;
        }

        if let Some((check, destination)) = self.check_before_call(gateway, node) {
            let checking = pin!(self.check_through(gateway, node, &check, &destination, transport));
            let outcome = select(checking, self.0.runtime.sleep(PROBE_TIMEOUT)).await;
            match outcome {
                // The gateway would say the same about the call.
                Either::Left((refusal, _)) if refusal.was_rejected() || refusal.is_unreachable() => return refusal,
                _ if self.leads_elsewhere(gateway, node) => return Forwarding::Withheld,
                _ => {}
            }
        }
        self.send_through(gateway, request, destination, transport).await.into()
    }

    /// Returns the health check that has to precede a call through a gateway, if any.
    fn check_before_call(&self, gateway: usize, node: &NodeUrl) -> Option<(Request, Destination)> {
        let membership = self.membership().filter(|membership| membership.cluster().is_some())?;
        let is_checked = self.0.ways.borrow().get(node).is_some_and(|ways| ways.checked == Some(gateway));
        if is_checked && !self.leads_elsewhere(gateway, node) {
            return None;
        }

        let check = membership.health_check(node.as_str());
        let destination = self.destination_of(&check)?;
        Some((check, destination))
    }

    /// Sends a health check through one gateway, and notes which cluster has answered it.
    async fn check_through(
        &self,
        gateway: usize,
        node: &NodeUrl,
        check: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Forwarding {
        let result = self.send_through(gateway, check, destination, transport).await;
        let Ok((incoming, None)) = result else { return result.into() };
        let response = match incoming.read(check.max_body_bytes, None).await {
            Ok(response) => response,
            Err(error) => return Forwarding::Failed(error),
        };

        if response.is_success() {
            self.note_cluster(gateway, node, &response);
            if self.leads_elsewhere(gateway, node) {
                return Forwarding::Responded(response.into(), Some(GatewayError::OtherCluster));
            }
        }
        // A limiter is not asked again before each call. But a plain web server responds with 5xx for a dead node of any cluster.
        if response.status < 500 {
            self.0.ways.borrow_mut().entry(node.clone()).or_default().checked = Some(gateway);
        }
        Forwarding::Responded(response.into(), None)
    }

    fn note_cluster(&self, gateway: usize, node: &NodeUrl, response: &Response) {
        if let Some(cluster) = self.membership().and_then(|membership| membership.cluster_in(response)) {
            self.0.ways.borrow_mut().entry(node.clone()).or_default().clusters.insert(gateway, cluster);
        }
    }

    /// Returns whether a node has last named another cluster than the page's through a gateway.
    pub(super) fn leads_elsewhere(&self, gateway: usize, node: &NodeUrl) -> bool {
        let ways = self.0.ways.borrow();
        let joined = self.membership().and_then(|membership| membership.cluster());
        let Some((ways, joined)) = ways.get(node).zip(joined) else { return false };

        match ways.clusters.get(&gateway) {
            Some(named) => *named != joined,
            // The page's own origin may be another name of any gateway.
            None => gateway == OWN_ORIGIN && ways.clusters.values().any(|named| *named != joined),
        }
    }

    fn membership(&self) -> Option<Rc<dyn Membership>> {
        self.0.membership.upgrade()
    }
}
