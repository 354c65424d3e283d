//! Keeps the [`Episodes`] in the browser. Every operator's tab records what it sees change.

use std::collections::BTreeMap;

use leptos::prelude::*;

use super::episodes::{Episodes, Subject};
use crate::api_service::ApiService;
use crate::browser::storage::{Json, Key, keys};
use crate::config::topology;
use crate::store::cluster::ClusterStore;

pub(crate) const EPISODES: Key<Episodes> = keys::EPISODES.typed();

impl Json for Episodes {}

/// A handle, which is `Copy` and available through `expect_context`.
#[derive(Clone, Copy, Default)]
pub(crate) struct EpisodeStore(RwSignal<Episodes>);

impl EpisodeStore {
    pub fn with<T>(self, read: impl FnOnce(&Episodes) -> T) -> T {
        self.0.with(read)
    }

    /// Records what `observe` returns, until the current owner is cleaned up: whether each subject holds, as far as that is known.
    pub fn follow(self, api: ApiService, observe: Box<dyn Fn() -> Vec<(Subject, bool)>>) {
        Effect::new(move |before: Option<BTreeMap<Subject, bool>>| {
            let before = before.unwrap_or_default();
            let (seen, now_ms) = (observe(), api.wall_clock_ms(api.now()) as u64);
            // A tab that has yet to learn of a change must not undo what another has recorded.
            let news = seen.iter().filter(|(subject, holds)| before.get(subject) != Some(holds));
            self.change(&|episodes| {
                for (subject, holds) in news.clone() {
                    if *holds || before.contains_key(subject) {
                        episodes.see(subject, *holds, now_ms);
                    } else {
                        episodes.find_ended(subject, now_ms);
                    }
                }
            });
            seen.into_iter().collect()
        });
    }

    /// Ends the episodes of what is taken off the lists of nodes and gateways, until the current owner is cleaned up.
    pub fn follow_lists(self, api: ApiService, cluster: ClusterStore) {
        Effect::new(move |_| {
            let listed: Vec<String> =
                cluster.urls().iter().map(ToString::to_string).chain(topology::gateways()).collect();
            self.change(&|episodes| episodes.end_unlisted(&listed, api.wall_clock_ms(api.now()) as u64));
        });
    }

    /// Changes the stored version, which other tabs write too.
    pub fn change(self, change: &dyn Fn(&mut Episodes)) {
        let before = EPISODES.read().unwrap_or_else(|| self.0.get_untracked());
        let mut after = before.clone();
        change(&mut after);
        if after != before {
            EPISODES.write(&after);
        }
        if self.0.with_untracked(|shown| *shown != after) {
            self.0.set(after);
        }
    }
}
