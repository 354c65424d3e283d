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
//! A firewall, or a proxy whose key has changed, answers with the same statuses and often in JSON. It gives itself away by
//! refusing the node's health check too. Such a refusal says nothing about the user, and the request goes to another node.
//!
//! Many frameworks also require credentials for everything, so a public read that is refused is repeated with them.

use failover::{Author, NodeId};

use super::{answer, body};
use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::Response;
use crate::{Client, Error};

/// If this many nodes refuse a request, the same firewall stands in front of all.
const MOST_ASKED: usize = 5;

/// Makes a call, and further ones for as long as a refusal is in doubt.
pub(super) async fn send(client: &Client, mut request: CallRequest, caller: &Caller) -> Result<Response, Error> {
    let has_token = caller.as_ref().is_some_and(|caller| caller.token.is_some());
    let may_add_token = request.access == Access::Public && request.is_read && has_token;
    if may_add_token && client.0.requires_identity.get() {
        request.access = Access::Authenticated;
    }

    let mut response = send_until_conclusive(client, &mut request, caller, may_add_token).await?;
    if request.access != Access::Authenticated || response.call.is_intercepted {
        return Ok(response);
    }

    let may_be_confused = response.status == 403 || (response.status == 401 && !request.is_read);
    if may_be_confused && !has_contract_code(&response) {
        match has_session_ended(client, &request, caller, &response).await {
            Some(true) => response.status = 401,
            Some(false) => response.status = 403,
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
    request: &mut CallRequest,
    caller: &Caller,
    may_add_token: bool,
) -> Result<Response, Error> {
    let started_at = client.now();
    let total_timeout = request.timeout;
    let mut shut = request.avoid.clone();
    let mut unconfirmed: Option<Response> = None;
    let mut may_have_applied = false;

    loop {
        request.timeout = total_timeout.map(|timeout| timeout.saturating_sub(client.now().since(started_at)));
        let mut response = match client.0.driver.send(request.clone(), caller.clone()).await {
            Ok(response) => response,
            Err(mut error) => {
                error.0.may_have_applied |= may_have_applied;
                return Err(error);
            }
        };
        may_have_applied |= response.call.may_have_applied;

        if let Some(node) = intercepted_node(client, request, &response).await {
            let most_asked = client.0.driver.read(|core, _| core.len()).min(MOST_ASKED);
            if !request.avoid.contains(&node) && request.avoid.len() + 1 < most_asked {
                shut.push(node);
                request.avoid.push(node);
                continue;
            }
            // If no other node can be asked, the word of the first one stands.
            (response.status, response.call.is_intercepted) = (403, true);
            response = unconfirmed.clone().unwrap_or(response);
        }
        response.call.may_have_applied = may_have_applied;

        if response.call.is_intercepted {
            return Ok(response);
        } else if unconfirmed.is_none() && needs_confirmation(client, request, &response) {
            request.avoid.extend(response.node_id());
            unconfirmed = Some(response);
        } else if may_add_token && request.access == Access::Public && is_auth_error(response.status) {
            request.access = Access::Authenticated;
            request.avoid.clone_from(&shut);
            unconfirmed = None;
        } else {
            return Ok(response);
        }
    }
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

/// Returns the node of a `refusal` if its health check is now refused with the same status, although that needs no credentials.
async fn intercepted_node(client: &Client, refused: &CallRequest, refusal: &Response) -> Option<NodeId> {
    let is_health_public = client.features().is_some();
    if !is_auth_error(refusal.status) || has_contract_code(refusal) || !is_health_public {
        return None;
    }

    let check = CallRequest {
        access: Access::Anonymous,
        ..CallRequest::new("GET", &refused.protocol.health_path, refused.protocol.clone())
    };
    let response = client.0.driver.send_to_url(refusal.call.node_url.clone()?, &check, &None).await.ok()?;
    refusal.node_id().filter(|_| response.status == refusal.status)
}

/// Returns whether an error response has a code of the contract, which shows that the node itself has written it.
fn has_contract_code(response: &Response) -> bool {
    answer::author(&body(response)) == Author::Node
}

/// Requests what the user may always read, and returns whether that is refused as well; `None` if there is no telling.
async fn has_session_ended(
    client: &Client,
    refused: &CallRequest,
    caller: &Caller,
    refusal: &Response,
) -> Option<bool> {
    let path_for = client.0.session_check?;
    let path = path_for(caller.as_ref()?);
    let read = CallRequest {
        avoid: refused.avoid.iter().copied().chain(refusal.node_id()).collect(),
        validate: Some(super::is_json),
        timeout: refused.timeout,
        ..CallRequest::new("GET", &path, refused.protocol.clone())
    };

    let response = client.0.driver.send(read, caller.clone()).await.ok()?;
    if response.is_success() {
        Some(false)
    } else if is_auth_error(response.status) && intercepted_node(client, refused, &response).await.is_none() {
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
