//! Keeps calls, and the token with them, within the page's cluster. A gateway may have a wrong address for a node, so the core's
//! verdict on that node holds only for the gateway through which it was checked. A call that takes another one checks it first.

use std::rc::Rc;
use std::sync::Arc;

use failover::NodeUrl;

use super::Gateways;
use super::routes::Destination;
use super::transport::{Forwarding, GatewayError};
use crate::http::{Request, Response, Transport};

/// What the gateways need to know about clusters.
pub(crate) trait Membership {
    /// Returns the cluster that the page belongs to; `None` while no node has named one.
    fn cluster(&self) -> Option<Arc<str>>;
    /// Returns whether a node is known to belong to another one, so that requests to it say nothing about the user.
    fn is_foreign(&self, node: &str) -> bool;
    fn health_check(&self, node: &str) -> Request;
    /// Returns the cluster that the response to a health check names.
    fn cluster_in(&self, response: &Response) -> Option<Arc<str>>;
}

/// The gateway through which a node has last answered a health check, and the cluster that it has named.
#[derive(Debug)]
pub(super) struct CheckedWay {
    gateway: usize,
    cluster: Option<Arc<str>>,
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
        if request.is_health_check {
            return self.check_through(gateway, request, destination, transport).await;
        }

        if let Some((check, destination)) = self.check_before_call(gateway, destination) {
            let outcome = self.check_through(gateway, &check, &destination, transport).await;
            if matches!(outcome, Forwarding::Responded(_, Some(GatewayError::OtherCluster))) {
                return Forwarding::Withheld;
            }
        }
        self.send_through(gateway, request, destination, transport).await.into()
    }

    /// Returns the health check that has to precede a call through a gateway, if any.
    fn check_before_call(&self, gateway: usize, call: &Destination) -> Option<(Request, Destination)> {
        let (membership, node) = self.membership().zip(call.node.as_ref())?;
        let joined = membership.cluster()?;
        let is_checked = |way: &CheckedWay| way.gateway == gateway && !differ(way.cluster.as_deref(), Some(&joined));
        if self.0.checked_ways.borrow().get(node).is_some_and(is_checked) || membership.is_foreign(node.as_str()) {
            return None;
        }

        // It ends with its call, which says nothing about whether the node is silent.
        let check = Request { is_health_check: false, ..membership.health_check(node.as_str()) };
        let destination = self.destination_of(&check)?;
        Some((check, destination))
    }

    /// Sends a health check through one gateway, and notes which cluster has answered it.
    async fn check_through(
        &self,
        gateway: usize,
        check: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Forwarding {
        let result = self.send_through(gateway, check, destination, transport).await;
        let Some((membership, node)) = self.membership().zip(destination.node.as_ref()) else { return result.into() };
        let Ok((incoming, None)) = result else { return result.into() };
        let response = match incoming.read(check.max_body_bytes, None).await {
            Ok(response) => response,
            Err(error) => return Forwarding::Failed(error),
        };

        let cluster = membership.cluster_in(&response);
        if differ(cluster.as_deref(), membership.cluster().as_deref()) {
            self.forget_way(node, gateway);
            return Forwarding::Responded(response.into(), Some(GatewayError::OtherCluster));
        }

        // A plain web server responds in place of a node that is down, and that may be one of any cluster.
        if response.status < 500 {
            self.0.checked_ways.borrow_mut().insert(node.clone(), CheckedWay { gateway, cluster });
        }
        Forwarding::Responded(response.into(), None)
    }

    fn forget_way(&self, node: &NodeUrl, gateway: usize) {
        self.0.checked_ways.borrow_mut().retain(|known, way| known != node || way.gateway != gateway);
    }

    fn membership(&self) -> Option<Rc<dyn Membership>> {
        self.0.membership.upgrade()
    }
}

/// Returns whether both clusters are known, and are not the same.
fn differ(one: Option<&str>, other: Option<&str>) -> bool {
    one.zip(other).is_some_and(|(one, other)| one != other)
}
