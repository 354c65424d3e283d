//! Determines whether a refusal ends the session.
//!
//! A node that has fallen behind, or that lost its keys in a restart, may reject a valid token. A 401 is therefore
//! accepted only from the node that issued the token, or when a second node confirms it.
//!
//! Frameworks confuse the two refusals: some answer 403 to an expired session, and some answer 401 to a write in a valid one
//! when any other error has occurred, because the page of the error requires a login. Without a code of the contract, such a
//! refusal ends the session only if the user is refused even what that user may always read (`Builder::session_check`).
//!
//! Many frameworks also require credentials for everything, so a public read that is refused is repeated with them.

use failover::{Author, NodeId};

use super::{answer, body};
use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::Response;
use crate::{Client, Error};

/// Makes a call, and others for as long as a refusal is in doubt.
pub(super) async fn send(client: &Client, mut request: CallRequest, caller: &Caller) -> Result<Response, Error> {
    let state = &client.0;
    let has_token = caller.as_ref().is_some_and(|caller| caller.token.is_some());
    let may_add_token = request.access == Access::Public && request.is_read && has_token;
    if may_add_token && state.requires_identity.get() {
        request.access = Access::Authenticated;
    }
    let (avoid, began, timeout) = (request.avoid, client.now(), request.timeout);
    let (mut is_second_opinion, mut may_have_applied) = (false, false);
    let mut response = loop {
        request.timeout = timeout.map(|timeout| timeout.saturating_sub(client.now().since(began)));
        let mut response = state.driver.send(request.clone(), caller.clone()).await.map_err(|mut error| {
            error.0.may_have_applied |= may_have_applied;
            error
        })?;
        may_have_applied |= response.source.may_have_applied;
        response.source.may_have_applied = may_have_applied;
        if !is_second_opinion && needs_second_opinion(client, &request, &response) {
            (request.avoid, is_second_opinion) = (response.node_id(), true);
        } else if may_add_token && request.access == Access::Public && is_refusal(response.status) {
            (request.access, request.avoid, is_second_opinion) = (Access::Authenticated, avoid, false);
        } else {
            break response;
        }
    };
    if request.access != Access::Authenticated {
        return Ok(response);
    }
    let may_be_confused = response.status == 403 || (response.status == 401 && !request.is_read);
    if may_be_confused
        && !is_of_node(&response)
        && let Some(is_signed_out) = is_signed_out(client, &request, caller, &response).await
    {
        response.status = if is_signed_out { 401 } else { 403 };
    }
    if !may_add_token {
        return Ok(response);
    }
    let response = client.check_session(caller, Ok(response))?;
    state.requires_identity.set(!is_refusal(response.status));
    Ok(response)
}

/// Returns whether another node has to confirm a 401, or a refusal that may come from a reverse proxy whose node is down: it
/// names no code of the contract, and the node has never reported its health, but others have.
fn needs_second_opinion(client: &Client, request: &CallRequest, response: &Response) -> bool {
    let Some(node) = response.node_id().filter(|_| matches!(response.status, 401 | 403 | 404)) else { return false };
    let (nodes, is_silent) = client
        .0
        .driver
        .read(|core, _| (core.len(), core.reported_features_of(node).is_none() && core.features().is_some()));
    let rejects_token = request.access == Access::Authenticated && response.status == 401;
    (rejects_token && !is_final(client.0.issuer.get(), node, nodes)) || (is_silent && !is_of_node(response))
}

fn is_of_node(response: &Response) -> bool {
    answer::author(&body(response)) == Author::Node
}

/// Returns whether the session check is refused as well, after a `refusal` without a reason; `None` if there is no telling.
async fn is_signed_out(client: &Client, refused: &CallRequest, caller: &Caller, refusal: &Response) -> Option<bool> {
    let path = client.0.session_check.as_ref()?(caller.as_ref()?);
    let read = CallRequest {
        avoid: refusal.node_id(),
        validate: Some(super::is_json),
        timeout: refused.timeout,
        ..CallRequest::new("GET", &path, refused.protocol.clone())
    };
    match client.0.driver.send(read, caller.clone()).await.ok()?.status {
        200..=299 => Some(false),
        status => is_refusal(status).then_some(true),
    }
}

/// Returns whether a response with this status refuses the caller.
pub(crate) const fn is_refusal(status: u16) -> bool {
    matches!(status, 401 | 403)
}

/// Returns whether a 401 from `from` is accepted without a second opinion. `issuer` is unknown after a reload.
fn is_final(issuer: Option<NodeId>, from: NodeId, nodes: usize) -> bool {
    nodes < 2 || issuer == Some(from)
}

#[cfg(test)]
mod tests {
    use super::*;
    use failover::{Failover, NodeUrl, Policy, Timestamp};

    #[test]
    fn only_the_issuer_and_a_single_node_are_believed_at_once() {
        let urls: Vec<NodeUrl> = ["http://a", "http://b"].iter().map(|url| NodeUrl::from_normalized(*url)).collect();
        let core = Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO);
        let (Some(a), Some(b)) = (core.node_at(0), core.node_at(1)) else { panic!("two nodes") };
        assert!(is_final(Some(a), a, 2));
        assert!(!is_final(Some(a), b, 2));
        assert!(!is_final(None, b, 2));
        assert!(is_final(None, b, 1));
    }
}
