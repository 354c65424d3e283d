//! The service in front of the scripted nodes of the client's tests.

#[path = "../../crates/failover-client/tests/driver/scripted.rs"]
#[allow(dead_code, reason = "the client's own tests use the rest")]
mod nodes;

use vcube_raft_frontend::api_service::failover::Policy;
use vcube_raft_frontend::api_service::{ApiService, ExtraHeaders, Options};

pub use nodes::*;

pub type Stage = nodes::Stage<ApiService>;

impl Stage {
    pub fn new(nodes: usize) -> Self {
        Self::with(nodes, |_| {})
    }

    pub fn with(nodes: usize, change: impl FnOnce(&mut Options)) -> Self {
        Self::with_scripts(nodes, [], change)
    }

    /// Starts the service while some nodes already follow a script.
    pub fn with_scripts(
        nodes: usize,
        scripted: impl IntoIterator<Item = (usize, Script)>,
        change: impl FnOnce(&mut Options),
    ) -> Self {
        Self::create(nodes, scripted, |nodes, transport, time| {
            let (policy, headers) = (Policy::default(), ExtraHeaders::default());
            let mut options =
                Options { nodes, policy, legacy_identity_headers: None, headers, idempotency_keys: None, seed: 3 };
            change(&mut options);
            let api = ApiService::with_transport(options, transport, time);
            api.client().start_checks();
            api
        })
    }
}
