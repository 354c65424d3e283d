//! Sends a request through the gateways.

use std::pin::pin;
use std::rc::Rc;

use failover::{NodeUrl, Timestamp};
use futures_util::future::{Either, LocalBoxFuture, select};
use serde_json::Value;

use super::list::{GatewayList, GatewayState};
use super::routes::Destination;
use super::{Gateways, Sighting};
use crate::http::{Incoming, Request, Resend, Response, Transport, TransportError};

/// The header with the version of a gateway's list of nodes.
const LIST_VERSION_HEADER: &str = "X-Node-List";

/// Proxies use the statuses from this one on for a server that fails them. Those of content networks go up to 530.
const FIRST_PROXY_STATUS: u16 = 502;

/// How often a request is sent again to one address at which a gateway does not list its node.
const MAX_RESENDS: u32 = 4;

/// What a gateway responds with in place of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GatewayError {
    /// It is full, and has not passed the request on.
    Busy,
    /// The node is missing from its list, so it has not passed the request on.
    NotListed,
    /// Its connection to the node has failed, which may be the fault of either.
    NodeUnreachable,
    /// It has passed a health check on to a node of another cluster. Its address for the node may be wrong.
    OtherCluster,
    /// It does not say whose it is. A proxy in front of a dead gateway responds like that, and so does one in front of a dead node.
    Anonymous,
}

impl GatewayError {
    pub fn of(response: &Response) -> Option<Self> {
        if response.status < FIRST_PROXY_STATUS {
            return None;
        }

        let body: Value = serde_json::from_str(&response.text()).unwrap_or_default();
        match (response.status, body["error"].as_str()) {
            (503, Some("gateway_busy")) => Some(Self::Busy),
            (503, Some("node_not_listed")) => Some(Self::NotListed),
            (502, Some("node_unreachable")) => Some(Self::NodeUnreachable),
            (_, None) if response.header(LIST_VERSION_HEADER).is_none() => Some(Self::Anonymous),
            _ => None,
        }
    }
}

/// How the sending of a request through one gateway has ended.
pub(super) enum Forwarding {
    /// There is a response, either of the node or with the gateway's own error.
    Responded(Incoming, Option<GatewayError>),
    Failed(TransportError),
    /// The request was cancelled, because its gateway is no longer up whereas another one is, or is merely full.
    Abandoned,
    /// The call was not sent, because its gateway leads to another cluster.
    Withheld,
}

impl From<Result<(Incoming, Option<GatewayError>), TransportError>> for Forwarding {
    fn from(result: Result<(Incoming, Option<GatewayError>), TransportError>) -> Self {
        result.map_or_else(Self::Failed, |(incoming, error)| Self::Responded(incoming, error))
    }
}

impl Forwarding {
    /// Returns whether the gateway has said that it has not passed the request on.
    pub fn was_rejected(&self) -> bool {
        matches!(self, Self::Responded(_, Some(GatewayError::Busy | GatewayError::NotListed)))
    }

    const fn is_busy(&self) -> bool {
        matches!(self, Self::Responded(_, Some(GatewayError::Busy)))
    }

    /// Returns whether the gateway has said that its connection to the node has failed.
    pub const fn is_unreachable(&self) -> bool {
        matches!(self, Self::Responded(_, Some(GatewayError::NodeUnreachable)))
    }

    /// Returns whether the gateway has tried to pass the request on, and has not reached the node that was meant.
    const fn has_missed_node(&self) -> bool {
        matches!(self, Self::Responded(_, Some(GatewayError::NodeUnreachable | GatewayError::OtherCluster)))
    }

    /// Returns whether the gateway has given no response of its own.
    const fn is_anonymous(&self) -> bool {
        matches!(
            self,
            Self::Failed(TransportError::Network | TransportError::Truncated)
                | Self::Responded(_, Some(GatewayError::Anonymous))
        )
    }

    /// Returns what the core receives. `may_have_been_applied` says whether an earlier send of a write may have reached
    /// the node.
    fn into_result(self, may_have_been_applied: bool) -> Result<Incoming, TransportError> {
        match self {
            Self::Responded(incoming, Some(GatewayError::NodeUnreachable)) => Ok(incoming),
            // A refusal says nothing about the earlier send, so the core has to apply its rules for a lost write.
            Self::Responded(incoming, _) if may_have_been_applied && incoming.head.status >= 300 => {
                Err(TransportError::Network)
            }
            Self::Responded(incoming, _) => Ok(incoming),
            Self::Failed(error) => Err(error),
            Self::Abandoned | Self::Withheld => Err(TransportError::Network),
        }
    }
}

/// Why another gateway may bring an answer that one has not.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    /// The gateway has turned the request away, or the request has been withdrawn from it.
    Declined,
    /// The gateway is down.
    Gateway,
    /// It is up, and something between the page and the node has failed, which may be the node itself.
    Way,
}

/// A request that waits for its response. The core ends one that has timed out by dropping it.
struct Waiting<'a> {
    gateways: &'a Gateways,
    gateway: usize,
    sent_at: Timestamp,
    /// The node, if this is its health check. Other requests are also dropped because another node was quicker.
    checked_node: Option<&'a NodeUrl>,
}

impl Waiting<'_> {
    fn end(mut self) {
        self.checked_node = None;
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        if let Some(node) = self.checked_node {
            self.gateways.0.list.borrow_mut().record_silence(node, self.gateway, self.sent_at);
        }
    }
}

impl Gateways {
    /// Returns where a request goes; `None` if its machine can no longer be reached.
    pub(super) fn destination_of(&self, request: &Request) -> Option<Destination> {
        self.0.routes.borrow().resolve(&request.url)
    }

    /// Returns whether a request goes through one of several gateways.
    fn needs_gateway(&self, destination: &Destination) -> bool {
        destination.url.starts_with('/') && self.are_configured()
    }

    /// Sends a request through the first gateway that responds, is not full and lists the node. If that way does not
    /// lead to the node, a second one is asked, or for a health check each. Also returns the gateway that was tried last;
    /// `None` for a request that needs none.
    pub async fn route(
        &self,
        request: Request,
        transport: Rc<dyn Transport>,
    ) -> (Result<Incoming, TransportError>, Option<usize>) {
        let Some(destination) = self.destination_of(&request) else { return (Err(TransportError::Network), None) };
        if !self.needs_gateway(&destination) {
            return (self.send_directly(request, destination, transport).await, None);
        }

        let due = self.read(|list| list.due_for_probe(self.now()));
        self.start_routine_probes(due);

        let may_resend = request.resend != Resend::Never;
        let is_write = request.resend != Resend::Read;
        let mut untried = self.gateways_for(&destination);
        let mut may_confirm_unreachable = may_resend;
        let mut may_have_reached_node = false;
        let mut blind_gateway = None;
        let mut last_gateway = None;
        let mut last_forwarding = Forwarding::Abandoned;

        while let Some(gateway) = self.next_gateway(&untried) {
            untried.retain(|other| *other != gateway);
            if !may_resend {
                let is_up = self.probe(gateway).await;
                if !is_up && !untried.is_empty() {
                    continue;
                }
            }

            let forwarding = self.forward(gateway, &untried, &request, &destination, &*transport).await;
            if matches!(forwarding, Forwarding::Withheld) {
                continue;
            }

            // A write without a key is sent only once, so it has to begin at a gateway that reaches its node.
            if let Some((node, blind)) = destination.node.as_ref().zip(blind_gateway.take())
                && matches!(forwarding, Forwarding::Responded(_, None))
            {
                self.0.list.borrow_mut().avoid_for(node, blind);
            }

            let obstacle = self.find_obstacle(gateway, &forwarding, is_write).await;
            let tries_next_gateway = match obstacle {
                None => false,
                Some(Obstacle::Declined) => true,
                Some(Obstacle::Gateway) => may_resend,
                // One other gateway is asked. A health check asks all, to find the way.
                Some(Obstacle::Way) => {
                    blind_gateway = Some(gateway);
                    let needs_confirmation = may_confirm_unreachable && self.has_listed_alternative(&untried);
                    may_confirm_unreachable &= request.is_health_check;
                    needs_confirmation
                }
            };

            // Of a dead node, the word of its usual gateway counts. Another may lead to another cluster, lack the node,
            // or mark it as out of service.
            let tells_less =
                last_forwarding.is_unreachable() && (forwarding.has_missed_node() || forwarding.was_rejected());
            // The response of a full gateway shows that this device has a network, which the failure of a dead one does not.
            let is_dead = obstacle == Some(Obstacle::Gateway) || matches!(forwarding, Forwarding::Abandoned);
            let hides_full_gateway = !is_write && last_forwarding.is_busy() && is_dead;
            if !tells_less && !hides_full_gateway {
                last_gateway = Some(gateway);
                last_forwarding = forwarding;
            }
            if !tries_next_gateway {
                break;
            }

            may_have_reached_node |= !last_forwarding.was_rejected();
        }

        (last_forwarding.into_result(is_write && may_have_reached_node), last_gateway)
    }

    /// Returns the gateways in the order in which a request tries them. Those that have led to another cluster come last.
    fn gateways_for(&self, destination: &Destination) -> Vec<usize> {
        let all = self.read(|list| list.order_for(destination.node.as_ref(), destination.position));
        let Some(node) = &destination.node else { return all };

        let (misleading, sound): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|gateway| self.leads_elsewhere(*gateway, node));
        [sound, misleading].concat()
    }

    /// Returns what may have kept the node's answer from arriving through a gateway; `None` if the result stands.
    async fn find_obstacle(&self, gateway: usize, forwarding: &Forwarding, is_write: bool) -> Option<Obstacle> {
        if forwarding.was_rejected() || matches!(forwarding, Forwarding::Abandoned) {
            return Some(Obstacle::Declined);
        }
        if forwarding.has_missed_node() {
            return Some(Obstacle::Way);
        }
        if !forwarding.is_anonymous() {
            return None;
        }
        if !self.probe(gateway).await {
            return Some(Obstacle::Gateway);
        }

        // A gateway that marks its responses says so itself when a node fails, so this is the failure of a proxy or of the network.
        let is_of_proxy = self.read(|list| list.marks_responses(gateway));
        // A second copy of a write could turn the refusal of a firewall into an unknown outcome.
        let is_refusal = matches!(forwarding, Forwarding::Responded(incoming, _) if incoming.head.status < 500);
        (is_of_proxy && !(is_write && is_refusal)).then_some(Obstacle::Way)
    }

    /// Returns the first of the `untried` gateways that is up. One that is down is tried last, because it may be back.
    fn next_gateway(&self, untried: &[usize]) -> Option<usize> {
        self.read(|list| list.first_up(untried)).or(untried.first().copied())
    }

    /// Returns whether the next gateway is up and listed. The page's own origin, which comes last, does not count,
    /// because it may be the very gateway that was just tried. Nor does one that may ask another node.
    fn has_listed_alternative(&self, untried: &[usize]) -> bool {
        self.read(|list| list.first_up(untried).is_some_and(|next| list.is_listed(next) && !list.dissents(next)))
    }

    /// Sends the request through one gateway, unless it is [given up](Self::wait_until_given_up) first.
    async fn forward(
        &self,
        gateway: usize,
        untried: &[usize],
        request: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Forwarding {
        let sending = pin!(async {
            let checked_node = destination.node.as_ref().filter(|_| request.is_health_check);
            let waiting = Waiting { gateways: self, gateway, sent_at: self.now(), checked_node };
            let forwarding = self.send_within_cluster(gateway, request, destination, transport).await;
            waiting.end();
            forwarding
        });

        match select(sending, pin!(self.wait_until_given_up(gateway, untried, request.resend))).await {
            Either::Left((forwarding, _)) => forwarding,
            Either::Right(_) => Forwarding::Abandoned,
        }
    }

    /// Resolves when a request that may be sent again should leave its gateway: as soon as one of the `untried` gateways is up
    /// whereas this one is not. A read also leaves one that is down while another is merely full, after it has had the time to
    /// show that it is back.
    async fn wait_until_given_up(&self, gateway: usize, untried: &[usize], resend: Resend) {
        let better_gateway = pin!(self.wait_until(|list| {
            resend != Resend::Never && !list.is_up(gateway) && list.first_up(untried).is_some()
        }));
        if resend != Resend::Read {
            return better_gateway.await;
        }

        let full_gateway = pin!(async {
            let is_hopeless = |list: &GatewayList| list.state(gateway) == GatewayState::Down && list.is_any_busy();
            self.wait_until(is_hopeless).await;
            self.0.runtime.sleep(self.read(GatewayList::silence_limit)).await;
            self.wait_until(is_hopeless).await;
        });
        select(better_gateway, full_gateway).await;
    }

    /// Sends the request to the address of its node, at once and not when the future is first polled. Behind a load
    /// balancer, that address is several gateways, so a request that one of them does not pass on is sent again.
    fn send_directly(
        &self,
        request: Request,
        destination: Destination,
        transport: Rc<dyn Transport>,
    ) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let gateways = self.clone();
        let request = Request { url: destination.url.clone(), ..request };
        let max_body_bytes = request.max_body_bytes;
        // A gateway can only find a node missing from its list if the request names the node's key.
        let copy = if destination.has_key { Some(request.clone()) } else { None };
        let mut sending = transport.send(request);

        Box::pin(async move {
            let mut resends = 0;
            loop {
                let mut incoming = sending.await?;
                let mut gateway_error = None;
                if incoming.head.status == 503 && incoming.head.header(LIST_VERSION_HEADER).is_some() {
                    incoming = incoming.read(max_body_bytes, None).await?.into();
                    gateway_error = GatewayError::of(&incoming.head);
                }
                gateways.report_list_version(&incoming.head, gateway_error, &destination);

                if gateway_error != Some(GatewayError::NotListed) || resends == MAX_RESENDS {
                    return Ok(incoming);
                }
                let Some(request) = &copy else { return Ok(incoming) };

                resends += 1;
                sending = transport.send(request.clone());
            }
        })
    }

    /// Sends the request through one gateway. A response that may be the gateway's own is read to its end, and returned
    /// with what it says.
    pub(super) async fn send_through(
        &self,
        gateway: usize,
        request: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Result<(Incoming, Option<GatewayError>), TransportError> {
        self.probe_if_silent(gateway);

        let url = format!("{}{}", self.read(|list| list.origin(gateway)), destination.url);
        let mut incoming = transport.send(Request { url, ..request.clone() }).await?;
        if incoming.head.status >= FIRST_PROXY_STATUS {
            incoming = incoming.read(request.max_body_bytes, None).await?.into();
        }

        let gateway_error = self.record_response(gateway, &incoming.head, destination);
        self.report_list_version(&incoming.head, gateway_error, destination);
        Ok((incoming, gateway_error))
    }

    /// Records what a response shows about its gateway, and returns the error if it is not the node's own.
    fn record_response(&self, gateway: usize, response: &Response, destination: &Destination) -> Option<GatewayError> {
        let is_marked = response.header(LIST_VERSION_HEADER).is_some();
        // Some proxies respond with 404 for a server that is gone. A limiter's 429 is to be obeyed, and not evaded.
        let is_error = response.status >= 400 && response.status != 429;
        let is_foreign = is_error && !is_marked && self.read(|list| list.marks_responses(gateway));

        let error = GatewayError::of(response).or(is_foreign.then_some(GatewayError::Anonymous));
        self.update(|list| match error {
            Some(GatewayError::Anonymous) => list.record_anonymous(gateway, response.status),
            Some(GatewayError::Busy) => list.record_response(gateway, GatewayState::Busy, self.now()),
            _ => list.record_response(gateway, GatewayState::Up, self.now()),
        });
        // Only the responses for nodes have the mark.
        if is_marked || (response.status < 300 && destination.node.is_some()) {
            self.0.list.borrow_mut().record_marking(gateway, is_marked);
        }
        error
    }

    fn report_list_version(&self, response: &Response, gateway_error: Option<GatewayError>, destination: &Destination) {
        let Some(edition) = response.header(LIST_VERSION_HEADER) else { return };
        if gateway_error != Some(GatewayError::NotListed) {
            self.0.sighted_at.set(Some(self.now()));
        }
        let Some(listener) = self.0.on_sighting.borrow().clone() else { return };

        let missing = match (gateway_error, &destination.node) {
            (Some(GatewayError::NotListed), Some(node)) => Some(node.as_str()),
            _ => None,
        };
        listener(Sighting { edition, missing });
    }
}

/// Sends requests to paths through the gateways, and all others directly.
impl Transport for Gateways {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        if let Some(destination) = self.destination_of(&request)
            && !self.needs_gateway(&destination)
        {
            return self.send_directly(request, destination, Rc::clone(&self.0.transport));
        }

        let gateways = self.clone();
        Box::pin(async move { gateways.route(request, Rc::clone(&gateways.0.transport)).await.0 })
    }
}
