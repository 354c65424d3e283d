//! Goes around nodes in front of which something refuses everybody.
//!
//! A firewall, or a proxy whose key has changed, answers with 401 or 403 and often in JSON, as a node does. It gives itself away
//! by refusing the node's health check too. Such a refusal says nothing about the user, and the request goes to another node.

use std::time::Duration;

use failover::{NodeId, Timestamp};

use super::answer::has_contract_code;
use super::session::is_auth_error;
use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::Response;
use crate::{Client, Error};

/// If this many nodes refuse a request, the same firewall stands in front of all.
const MAX_NODES_TRIED: usize = 5;

/// The calls that are made for one request. They share its timeout, and what they find out about the nodes.
pub(super) struct Calls<'a> {
    client: &'a Client,
    caller: &'a Caller,
    started_at: Timestamp,
    timeout: Option<Duration>,
    intercepted: Vec<NodeId>,
    may_have_applied: bool,
}

impl<'a> Calls<'a> {
    pub fn new(client: &'a Client, caller: &'a Caller, timeout: Option<Duration>) -> Self {
        Self { client, caller, started_at: client.now(), timeout, intercepted: Vec::new(), may_have_applied: false }
    }

    /// Sends `request` until it gets through to a node, if possible to another than the `doubted` one. If no node is left to
    /// try, the response is a 403 that is marked as intercepted.
    pub async fn send(&mut self, request: &CallRequest, doubted: Option<NodeId>) -> Result<Response, Error> {
        loop {
            let mut request = CallRequest { timeout: self.time_left(), ..request.clone() };
            request.avoid.extend(self.intercepted.iter().copied().chain(doubted));
            let mut response = self.send_once(request.clone()).await?;
            let Some(node) = self.intercepted_node(&request, &response).await else { return Ok(response) };

            let nodes_to_try = self.client.0.driver.read(|core, _| core.len()).min(MAX_NODES_TRIED);
            if request.avoid.contains(&node) || request.avoid.len() + 1 >= nodes_to_try {
                (response.status, response.call.is_intercepted) = (403, true);
                return Ok(response);
            }
            self.intercepted.push(node);
        }
    }

    async fn send_once(&mut self, request: CallRequest) -> Result<Response, Error> {
        let mut result = self.client.0.driver.send(request, self.caller.clone()).await;
        let may_have_applied = match &mut result {
            Ok(response) => &mut response.call.may_have_applied,
            Err(error) => &mut error.0.may_have_applied,
        };
        self.may_have_applied |= *may_have_applied;
        *may_have_applied = self.may_have_applied;
        result
    }

    fn time_left(&self) -> Option<Duration> {
        Some(self.timeout?.saturating_sub(self.client.now().since(self.started_at)))
    }

    /// Returns the node of a `refusal` if its health check is now refused with the same status, although that needs no credentials.
    async fn intercepted_node(&self, refused: &CallRequest, refusal: &Response) -> Option<NodeId> {
        let is_health_public = self.client.features().is_some();
        if !is_auth_error(refusal.status) || has_contract_code(refusal) || !is_health_public {
            return None;
        }

        let driver = &self.client.0.driver;
        let attempt_timeout = driver.read(|core, _| core.policy().attempt_timeout);
        let check = CallRequest {
            access: Access::Anonymous,
            timeout: self.time_left().map(|left| left.min(attempt_timeout)),
            ..CallRequest::new("GET", &refused.protocol.health_path, refused.protocol.clone())
        };
        let response = driver.send_to_url(refusal.call.node_url.clone()?, &check, &None).await.ok()?;
        refusal.node_id().filter(|_| response.status == refusal.status)
    }
}
