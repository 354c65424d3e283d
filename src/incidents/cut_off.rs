//! Records the times in which a node answers this browser, but is cut off from the majority.

use leptos::prelude::*;
use monitor::{Key, Sight, Status};

use super::episode_store::EpisodeStore;
use super::episodes::Subject;
use crate::api_service::ApiService;
use crate::situation::store::SituationStore;
use crate::store::cluster::ClusterStore;

/// Keeps the record until the current owner is cleaned up.
pub(crate) fn record(api: ApiService, cluster: ClusterStore, situation: SituationStore, episodes: EpisodeStore) {
    let all =
        situation.select(|status| (0..status.nodes.len()).map(|node| is_cut_off(status, node)).collect::<Vec<_>>());
    let observe = move || {
        let nodes = cluster.urls().into_iter().zip(all.get());
        nodes.filter_map(|(url, is_cut_off)| Some((Subject::CutOff(url.to_string()), is_cut_off?))).collect()
    };
    episodes.follow(api, Box::new(observe));
}

/// Returns `None` while that is unknown.
fn is_cut_off(status: &Status, node: usize) -> Option<bool> {
    if status.rules_out(Key::CutOff(node)) {
        return Some(false);
    }
    status.problem(Key::CutOff(node)).filter(|_| status.sight == Sight::Clear).map(|_| true)
}
