//! Goes around nodes in front of which something refuses everybody.
//!
//! A firewall, or a proxy whose key has changed, answers with 401 or 403 and often in JSON, as a node does. It gives itself away
//! by refusing what needs no credentials too: the node's health check or, since many let that through, a public read that was served
//! before. Such a refusal says nothing about the user, and the request goes to another node.

use std::rc::Rc;
use std::time::Duration;

use failover::{Features, NodeId, Timestamp};

use super::answer::has_contract_code;
use super::session::is_auth_error;
use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::Response;
use crate::{Client, Error};

/// If this many nodes refuse a request, the same firewall stands in front of all.
const MAX_NODES_TRIED: usize = 5;
/// Only the status of a check counts, and a public list may be long.
const MAX_CHECK_BYTES: usize = 16 * 1024;

/// A read that was served without credentials.
#[derive(Clone)]
pub(crate) struct PublicRead {
    path: Rc<str>,
    /// Those of its node, if that had reported. Another version of the backend may require credentials for it.
    features: Option<Features>,
}

/// The calls that are made for one request. They share its timeout, and what they find out about the nodes.
pub(super) struct Calls<'a> {
    client: &'a Client,
    caller: &'a Caller,
    started_at: Timestamp,
    timeout: Option<Duration>,
    intercepted: Vec<NodeId>,
    /// The other nodes that have answered with 401.
    unauthorized: Vec<NodeId>,
    may_have_applied: bool,
}

impl<'a> Calls<'a> {
    pub fn new(client: &'a Client, caller: &'a Caller, timeout: Option<Duration>) -> Self {
        Self {
            client,
            caller,
            started_at: client.now(),
            timeout,
            intercepted: Vec::new(),
            unauthorized: Vec::new(),
            may_have_applied: false,
        }
    }

    /// Sends `request` until it gets through to a node, if possible to another than the `doubted` one. If no node is left to
    /// try, the response is a 403 that is marked as intercepted.
    pub async fn send(&mut self, request: &CallRequest, doubted: Option<NodeId>) -> Result<Response, Error> {
        loop {
            let mut request = CallRequest { timeout: self.time_left(), ..request.clone() };
            request.avoid.extend(self.intercepted.iter().copied().chain(doubted));
            let mut response = self.send_once(request.clone()).await?;
            let Some(node) = self.intercepted_node(&request, &response).await else {
                let is_new_refusal = |node: &NodeId| response.status == 401 && !self.unauthorized.contains(node);
                self.unauthorized.extend(response.node_id().filter(is_new_refusal));
                return Ok(response);
            };

            if request.avoid.contains(&node) || request.avoid.len() + 1 >= self.nodes_to_try() {
                (response.status, response.call.is_intercepted) = (403, true);
                return Ok(response);
            }
            self.intercepted.push(node);
        }
    }

    /// Sends `request` to the nodes that have not answered with 401, until one gives another `response`.
    pub async fn send_to_remaining_nodes(
        &mut self,
        request: &CallRequest,
        mut response: Response,
    ) -> Result<Response, Error> {
        while response.status == 401 && self.unauthorized.len() + self.intercepted.len() < self.nodes_to_try() {
            let refusals = self.unauthorized.len();
            let mut request = request.clone();
            request.avoid.extend(&self.unauthorized);
            response = self.send(&request, None).await?;

            // It has come back to one of them, because no other can be used.
            if self.unauthorized.len() == refusals {
                break;
            }
        }
        Ok(response)
    }

    fn nodes_to_try(&self) -> usize {
        self.client.0.driver.read(|core, _| core.len()).min(MAX_NODES_TRIED)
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

    /// Returns the node of a `refusal` if it now refuses with the same status what is known to need no credentials.
    async fn intercepted_node(&self, refused: &CallRequest, refusal: &Response) -> Option<NodeId> {
        if !is_auth_error(refusal.status) || has_contract_code(refusal) {
            return None;
        }

        // A backend may require credentials for its health check, but it does not answer a sign-in with a web page.
        let is_page_for_sign_in = refused.access == Access::Public && !refused.is_read && !super::is_no_page(refusal);
        let is_health_public = self.client.features().is_some() || is_page_for_sign_in;
        let health_path = is_health_public.then(|| Rc::from(&*refused.protocol.health_path));
        let features = features_behind(self.client, refusal);
        let is_of_same_backend =
            |read: &PublicRead| read.features.zip(features).is_none_or(|(one, other)| one == other);
        let public_path = self.client.0.public_read.borrow().clone().filter(is_of_same_backend).map(|read| read.path);
        for path in health_path.into_iter().chain(public_path) {
            if self.status_without_credentials(&path, refused, refusal).await? == refusal.status {
                return refusal.node_id();
            }
        }
        None
    }

    async fn status_without_credentials(&self, path: &str, refused: &CallRequest, refusal: &Response) -> Option<u16> {
        let driver = &self.client.0.driver;
        let attempt_timeout = driver.read(|core, _| core.policy().attempt_timeout);
        let check = CallRequest {
            access: Access::Anonymous,
            timeout: self.time_left().map(|left| left.min(attempt_timeout)),
            max_body_bytes: MAX_CHECK_BYTES,
            ..CallRequest::new("GET", path, refused.protocol.clone())
        };
        let response = driver.send_to_url(refusal.call.node_url.clone()?, &check, &None).await.ok()?;
        Some(response.status)
    }
}

/// Returns the path of a request that, if it is served, shows what the nodes give to everybody.
pub(crate) fn public_path(request: &CallRequest) -> Option<Rc<str>> {
    let is_plain_read = &*request.method == "GET" && !request.is_slow && *request.path != *request.protocol.health_path;
    (request.access == Access::Public && is_plain_read).then(|| Rc::clone(&request.path))
}

/// Remembers that such a request was served.
pub(crate) fn note_public_read(client: &Client, path: Rc<str>, response: &Response) {
    let read = PublicRead { path, features: features_behind(client, response) };
    client.0.public_read.replace((!client.0.requires_identity.get()).then_some(read));
}

fn features_behind(client: &Client, response: &Response) -> Option<Features> {
    client.0.driver.read(|core, _| core.reported_features_of(response.node_id()?))
}
