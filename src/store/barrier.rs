//! Finds out what stands between this page and its nodes while none responds although they may all be alive. A browser
//! reports every such case as a failed connection.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::cluster::ClusterStore;
use crate::api_service::ApiService;
use crate::api_service::browser::local_network::{Permission, permission_for};
use crate::api_service::browser::{self, Reach};
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{Duration, FailureReason};
use crate::api_service::transport::REDIRECTED;
use crate::config::topology;

/// Why nodes that are alive cannot be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Barrier {
    /// The nodes respond, but do not allow pages of this address to read the responses.
    OtherOrigin,
    /// The browser is asking the user whether this site may connect to the local network.
    PermissionAsked,
    /// The user has forbidden it.
    PermissionDenied,
    /// Every node redirects, as a proxy does that wants the user to sign in again.
    SignIn,
}

/// A handle to the barrier. It is `Copy`.
#[derive(Clone, Copy, Debug)]
pub struct BarrierStore(RwSignal<Option<Barrier>>);

/// The pause between two searches, in milliseconds. Healthy nodes respond within the first.
const PAUSE_MS: u32 = 1_500;

/// The time limit for a request that shows whether a node responds.
const REACH_LIMIT: Duration = Duration::from_secs(3);

impl BarrierStore {
    /// Searches for a barrier whenever no node is healthy.
    pub fn follow(api: ApiService, cluster: ClusterStore) -> Self {
        let found = RwSignal::new(None);
        let is_silent =
            cluster.part(|overview| overview.healthy == 0 && overview.total > 0 && overview.local_fault.is_none());
        let is_searching = StoredValue::new(false);
        Effect::new(move |_| {
            if !is_silent.get() {
                found.set(None);
            } else if !is_searching.get_value() {
                is_searching.set_value(true);
                spawn_local(async move {
                    search_while(is_silent, api, found).await;
                    is_searching.set_value(false);
                });
            }
        });
        Self(found)
    }

    /// Returns the present barrier.
    pub fn get(self) -> Option<Barrier> {
        self.0.get()
    }
}

/// Searches at intervals, beginning after the first one.
async fn search_while(is_silent: Memo<bool>, api: ApiService, found: RwSignal<Option<Barrier>>) {
    loop {
        browser::pause(PAUSE_MS).await;
        let barrier = if is_silent.get_untracked() { search(api).await } else { None };
        if !is_silent.get_untracked() {
            return;
        }
        let before = found.get_untracked();
        if matches!(before, Some(Barrier::PermissionAsked | Barrier::PermissionDenied)) && barrier.is_none() {
            // The user has just given the permission. The nodes seem to have failed until their next check.
            api.perform_health_check().await;
        }
        if before != barrier {
            found.set(barrier);
        }
    }
}

/// Searches for a barrier before any of the nodes.
async fn search(api: ApiService) -> Option<Barrier> {
    let nodes = api.client().snapshot().nodes;
    // A node keeps the reason of its failure while it is coming back.
    let redirects = |node: &NodeSnapshot| {
        let is_back = node.latest_request != Some(false) && node.last_check_failure().is_none();
        node.reason == Some(FailureReason::Status(REDIRECTED)) && !is_back
    };
    if nodes.iter().all(redirects) {
        return Some(Barrier::SignIn);
    }
    for node in nodes {
        match permission_for(&topology::address_of(&node.url)).await {
            Some(Permission::Asked) => return Some(Barrier::PermissionAsked),
            Some(Permission::Denied) => return Some(Barrier::PermissionDenied),
            Some(Permission::Granted) | None => {}
        }
        if forbids_this_origin(api, &node).await {
            return Some(Barrier::OtherOrigin);
        }
    }
    None
}

/// Returns whether the node responds without letting this page read its responses.
async fn forbids_this_origin(api: ApiService, node: &NodeSnapshot) -> bool {
    // A node that has answered before allows this address. What responds now is the error page of its proxy.
    let is_refused = node.last_seen.is_none() && node.last_check_failure() == Some(FailureReason::Network);
    is_refused
        && browser::reach(&topology::address_of(&node.url), REACH_LIMIT).await == Reach::Answers
        // The node may have been started since its last check.
        && matches!(api.client().probe_node(node.index).await, Ok(Some(check)) if check.result.is_err())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Stage, always, json};

    #[test]
    fn nodes_that_all_redirect_mean_an_expired_sign_in_to_the_site() {
        let mut stage = Stage::of([(); 2].map(|()| always(json(REDIRECTED, ""))));
        assert_eq!(stage.run(search(stage.api)), Some(Barrier::SignIn));
    }
}
