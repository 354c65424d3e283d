//! Determines whether a refusal ends the session.
//!
//! A node that has fallen behind, or that lost its keys in a restart, may reject a valid token. A 401 is therefore
//! accepted only in JSON from the node that issued the token, or when a second node confirms it.
//!
//! Frameworks confuse the two refusals: some answer 403 to an expired session, and some answer 401 to a write in a
//! valid one when any other error has occurred, because the page of the error requires a login. Without a code of the
//! contract, such a refusal ends the session only if the user is refused even what that user may always read
//! (`Builder::session_check`).
//!
//! Many frameworks also require credentials for everything, so a public read that is refused is repeated with them.

use failover::NodeId;

use super::answer::has_contract_code;
use super::interception::Calls;
use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::Response;
use crate::{Client, Error};

/// Makes a call, and further ones for as long as a refusal is in doubt.
pub(super) async fn send(client: &Client, mut request: CallRequest, caller: &Caller) -> Result<Response, Error> {
    let has_token = caller.as_ref().is_some_and(|caller| caller.token.is_some());
    let may_add_token = request.access == Access::Public && request.is_read && has_token;
    if may_add_token && client.0.requires_identity.get() {
        request.access = Access::Authenticated;
    }

    let mut calls = Calls::new(client, caller, request.timeout);
    let mut response = send_until_conclusive(client, &mut calls, &mut request, may_add_token).await?;
    if request.access != Access::Authenticated || response.call.is_intercepted {
        return Ok(response);
    }

    let may_be_confused = response.status == 403 || (response.status == 401 && !request.is_read);
    if may_be_confused && !has_contract_code(&response) {
        match has_session_ended(client, &mut calls, &request, caller, &response).await {
            Some(true) => response.status = 401,
            Some(false) => response = refused_in_valid_session(&mut calls, &request, response).await?,
            None => {}
        }
    }
    if !may_add_token {
        return Ok(response);
    }

    // This is a public read that was sent with the token. If that has helped, later ones carry it from the start.
    let response = client.cancel_if_signed_out(caller, Ok(response))?;
    client.0.requires_identity.set(!is_auth_error(response.status));
    Ok(response)
}

/// Sends `request`. A doubtful refusal is confirmed at another node, and a public read that is refused is repeated with
/// the token if `may_add_token`. That makes at most four calls: one without and one with the token, each with its
/// confirmation. Each node whose requests are intercepted adds one. Afterwards `request` is the one that was sent last.
async fn send_until_conclusive(
    client: &Client,
    calls: &mut Calls<'_>,
    request: &mut CallRequest,
    may_add_token: bool,
) -> Result<Response, Error> {
    let response = send_confirmed(client, calls, request).await?;
    let needs_token = request.access == Access::Public && is_auth_error(response.status);
    // What looks like a barrier may be a backend that has just begun to require the token for everything.
    if !may_add_token || !needs_token {
        return Ok(response);
    }

    request.access = Access::Authenticated;
    send_confirmed(client, calls, request).await
}

/// Sends `request`, and once more to another node if its refusal is doubtful.
async fn send_confirmed(client: &Client, calls: &mut Calls<'_>, request: &CallRequest) -> Result<Response, Error> {
    let mut first = calls.send(request, None).await?;
    if first.call.is_intercepted || !needs_confirmation(client, request, &first) {
        return Ok(first);
    }

    let second = calls.send(request, first.node_id()).await?;
    if !second.call.is_intercepted {
        return Ok(second);
    }

    // If no other node can be asked, the word of the first one stands.
    first.call.may_have_applied = second.call.may_have_applied;
    Ok(first)
}

/// Returns the response to a request whose `refusal` was not about the session. A 401 may then stand for any error of its node, so
/// a write with a key goes on to the others, as after a 500.
async fn refused_in_valid_session(
    calls: &mut Calls<'_>,
    request: &CallRequest,
    refusal: Response,
) -> Result<Response, Error> {
    let mut response = refusal;
    if request.idempotency_key.is_some() {
        response = calls.send_to_remaining_nodes(request, response).await?;
    }
    if response.status == 401 {
        response.status = 403;
    }
    Ok(response)
}

/// Returns whether another node has to confirm a 401, or a refusal that may come from what stands in front of this node
/// alone. That is a 401 or 403 which is no JSON, or any without a code of the contract from a node that has never
/// reported its health, although others have.
fn needs_confirmation(client: &Client, request: &CallRequest, response: &Response) -> bool {
    if !matches!(response.status, 401 | 403 | 404) {
        return false;
    }

    let Some(node) = response.node_id() else { return false };

    let driver = &client.0.driver;
    let node_count = driver.read(|core, _| core.len());
    let rejects_token = request.access == Access::Authenticated && response.status == 401;
    if rejects_token && !is_401_final(client.0.token_issuer.get(), node, node_count) {
        return true;
    }

    let has_never_reported = driver.read(|core, _| core.reported_features_of(node).is_none());
    let others_have_reported = client.features().is_some();
    if has_never_reported && others_have_reported && !has_contract_code(response) {
        return true;
    }

    // Some frameworks refuse a wrong password without a body, and count each attempt against the account.
    is_auth_error(response.status) && !super::is_json(response) && node_count > 1 && !request.is_rate_limited
}

/// Requests what the user may always read, and returns whether that is refused as well; `None` if there is no telling.
async fn has_session_ended(
    client: &Client,
    calls: &mut Calls<'_>,
    refused: &CallRequest,
    caller: &Caller,
    refusal: &Response,
) -> Option<bool> {
    let path_for = client.0.session_check?;
    let path = path_for(caller.as_ref()?);
    let read =
        CallRequest { validate: Some(super::is_json), ..CallRequest::new("GET", &path, refused.protocol.clone()) };

    let response = calls.send(&read, refusal.node_id()).await.ok()?;
    if response.is_success() {
        Some(false)
    } else if is_auth_error(response.status) && !response.call.is_intercepted {
        Some(true)
    } else {
        None
    }
}

/// Returns whether a response with this status refuses the caller.
pub(crate) const fn is_auth_error(status: u16) -> bool {
    matches!(status, 401 | 403)
}

/// Returns whether a 401 from `node` is accepted without confirmation. `issuer` is unknown after a reload.
fn is_401_final(issuer: Option<NodeId>, node: NodeId, node_count: usize) -> bool {
    node_count < 2 || issuer == Some(node)
}

#[cfg(test)]
mod tests {
    use super::*;
    use failover::{Failover, NodeUrl, Policy, Timestamp};

    #[test]
    fn a_401_is_final_only_from_the_issuer_of_the_token_or_the_only_node() {
        let urls: Vec<NodeUrl> = ["http://a", "http://b"].iter().map(|url| NodeUrl::from_normalized(*url)).collect();
        let core = Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO);
        let (Some(a), Some(b)) = (core.node_at(0), core.node_at(1)) else { panic!("two nodes") };
        assert!(is_401_final(Some(a), a, 2));
        assert!(!is_401_final(Some(a), b, 2));
        assert!(!is_401_final(None, b, 2));
        assert!(is_401_final(None, b, 1));
    }
}
