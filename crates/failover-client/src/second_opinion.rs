//! Determines whether a refusal ends the session.
//!
//! A node that has fallen behind, or that lost its keys in a restart, may reject a valid token. A 401 is therefore
//! accepted only from the node that issued the token, or when a second node confirms it.
//!
//! Frameworks confuse the two refusals: some answer 403 to an expired session, and some answer 401 to a write in a valid one
//! when any other error has occurred, because the page of the error requires a login. Without a code of the contract, such a
//! refusal ends the session only if the user is refused even what that user may always read (`Builder::session_check`).

use failover::NodeId;

/// Returns whether a response with this status refuses the caller.
pub(crate) const fn is_refusal(status: u16) -> bool {
    matches!(status, 401 | 403)
}

/// Returns whether a 401 from `from` is accepted without a second opinion. `issuer` is unknown after a reload.
pub(crate) fn is_final(issuer: Option<NodeId>, from: NodeId, nodes: usize) -> bool {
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
