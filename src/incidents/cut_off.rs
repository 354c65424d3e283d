//! Records the times in which a node answers this browser, but is cut off from the majority.

use leptos::prelude::*;

use super::episode_store::EpisodeStore;
use super::episodes::Subject;
use crate::api_service::ApiService;
use crate::situation::store::SituationStore;
use crate::situation::{Kind, Situation};
use crate::store::cluster::{ClusterStore, Standing};

/// Keeps the record until the current owner is cleaned up.
pub(crate) fn record(api: ApiService, cluster: ClusterStore, situation: SituationStore, episodes: EpisodeStore) {
    let observe = move || {
        let (nodes, planned, now) = (cluster.standings().get(), cluster.in_maintenance(), situation.now().get());
        let seen = nodes.iter().zip(cluster.urls()).filter_map(|(node, url)| {
            let subject = Subject::CutOff(url.to_string());
            let was = untrack(|| episodes.with(|all| all.open(&subject).is_some()));
            Some((subject, !planned.contains(&node.index) && is_cut_off(node, &now, was)?))
        });
        seen.collect()
    };
    episodes.follow(api, Box::new(observe));
}

/// A cut begins when the situation names it. That names only the worst, so the cut lasts until the node has a majority again, or is
/// down. Returns `None` while that is unknown.
fn is_cut_off(node: &Standing, now: &Situation, was: bool) -> Option<bool> {
    match (now.kind(), node.quorum) {
        _ if now.apart().contains(&node.index) => Some(true),
        (Kind::Offline | Kind::Unreachable, _) => None,
        _ if now.down.contains(&node.index) => Some(false),
        (_, Some(has_majority)) => Some(was && !has_majority),
        (kind, None) => (kind == Kind::Ok).then_some(false),
    }
}
