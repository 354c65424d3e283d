//! What can be done while no node answers: the time of the next attempt, a button to try now, and one to use the cluster
//! that answers instead.

use std::sync::Arc;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{ClusterMode, Duration, Timestamp};
use crate::components::form::focus;
use crate::data::Mutation;
use crate::hooks::use_now;
use crate::i18n::connection::connection;
use crate::i18n::situation::situation;
use crate::store::cluster::{ClusterStore, Overview};
use crate::words::{seconds_to_wait, whole_seconds};

/// Returns whether no node is usable. An empty list of nodes has a page of its own.
pub fn is_connection_lost(overview: &Overview) -> bool {
    overview.total > 0 && (overview.usable == 0 || overview.local_fault.is_some())
}

/// The next attempt and the buttons. Exists only while no node answers.
#[component]
pub fn Reconnect() -> impl IntoView {
    let (api, store) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    let now = use_now(1_000);
    let trying = Mutation::new();
    let mode = store.part(|overview| overview.mode);
    let next = move || {
        now.track();
        match mode.get() {
            ClusterMode::Outage { next_try: Some(at), .. } if !trying.is_busy() => next_words(at, api.now()),
            ClusterMode::Foreign => String::new(),
            _ => situation().again_now.to_owned(),
        }
    };
    let try_now = move |_| trying.track(Mutation::FORM, api.perform_health_check());
    view! {
        <div class="reconnect" data-testid="connection-lost">
            <span class="reconnect-next">{next}</span>
            {move || the_other_cluster(store).map(|(index, cluster)| follow(index, &cluster))}
            <button
                type="button"
                class="btn"
                data-testid="try-now"
                aria-busy=move || trying.is_busy().then_some("true")
                on:click=try_now
            >
                {move || connection().try_now}
            </button>
        </div>
    }
}

/// Returns the cluster that every foreign node reports, and the first of these nodes, while no node of this cluster
/// answers. If they report several clusters, the operator has to choose one in the monitor.
fn the_other_cluster(store: ClusterStore) -> Option<(usize, Arc<str>)> {
    if store.overview().with(|overview| overview.mode != ClusterMode::Foreign) {
        return None;
    }
    let nodes = store.nodes().get();
    let named =
        |node: &NodeSnapshot| Some((node.index, node.health.as_ref().filter(|_| node.foreign)?.cluster_id.clone()?));
    let mut foreign = nodes.iter().filter_map(|node| node.with(named));
    let first = foreign.next()?;
    foreign.all(|(_, cluster)| cluster == first.1).then_some(first)
}

/// Renders the button that switches the page to the other cluster.
fn follow(index: usize, cluster: &str) -> impl IntoView + use<> {
    let api = expect_context::<ApiService>();
    let title = cluster.to_owned();
    let followed = move |_| {
        // An error only means that the list was edited at the same moment, which the page reflects.
        let _ = api.client().follow_cluster(index);
        focus("main");
    };
    view! {
        <button type="button" class="btn" data-testid="follow-cluster" title=title on:click=followed>
            {move || connection().follow}
        </button>
    }
}

fn next_words(at: Timestamp, now: Timestamp) -> String {
    let wait = at.since(now);
    if wait == Duration::ZERO {
        return situation().again_now.to_owned();
    }
    situation().again_in.fill([&whole_seconds(seconds_to_wait(wait))])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn the_wait_for_the_next_try_counts_down_to_a_try_under_way() {
        let now = Timestamp::from_millis(10_000);
        let words = |at| speaking(Lang::En, || next_words(Timestamp::from_millis(at), now)).replace('\u{a0}', " ");
        assert_eq!([words(12_500), words(9_000)], ["Trying again in 3 s.", "Trying again…"]);
    }

    #[test]
    fn the_connection_is_lost_without_a_usable_node_or_without_a_network_but_not_without_a_list() {
        let is_lost = |total, usable, local_fault| {
            is_connection_lost(&Overview {
                healthy: 0,
                total,
                usable,
                quorum: None,
                current: None,
                preferred: None,
                preferred_state: None,
                highest_commit: None,
                mode: ClusterMode::Degraded,
                local_fault,
                required: None,
            })
        };
        assert!(is_lost(3, 0, None) && is_lost(3, 3, Some(Timestamp::ZERO)));
        assert!(!is_lost(3, 1, None) && !is_lost(0, 0, None));
    }
}
