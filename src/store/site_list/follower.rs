//! Reads `config.json` again while the page is open, when `config::rollout` says so.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use failover::Timestamp;
use failover_client::Sighting;
use futures_util::future::{Either, select};
use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local_scoped_with_cancellation;
use site_config::Problem;

use super::{HostAnswer, apply_maintenance, blocked_origins, change};
use crate::api_service::ApiService;
use crate::config::load::{self, LoadError, SiteFile, Unavailable};
use crate::config::rollout::{Decision, List, Rollout};
use crate::config::roster::Machine;
use crate::config::{Config, topology};
use crate::i18n::config::config_text;
use crate::i18n::login::login;
use crate::store::cluster::{ClusterStore, Overview};
use crate::store::notice::NoticeStore;
use crate::store::settings::SettingsStore;
use crate::wake::Notify;

/// The least time between two reads, however many reasons there are.
const SHORTEST_PAUSE: Duration = Duration::from_secs(1);
/// A file that cannot be loaded is reported after this time. A server that is being restarted is back sooner.
const UNAVAILABLE_FOR: Duration = Duration::from_secs(30);
/// How long a machine is in doubt after a gateway has said that it does not list it: longer than a round of the monitor.
const IN_DOUBT_FOR: Duration = Duration::from_secs(15);

/// Why the page cannot follow the file on the host.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Trouble {
    Mistakes(Vec<Problem>),
    Unavailable(Unavailable),
}

/// A handle, which is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub(crate) struct SiteList {
    api: ApiService,
    settings: SettingsStore,
    notices: NoticeStore,
    state: StoredValue<State>,
    /// Asks for a read.
    wake: StoredValue<Notify, LocalStorage>,
    trouble: RwSignal<Option<Trouble>>,
    /// The id of each machine that a gateway does not list, and when it last said so. A new list ends the doubt, because the page
    /// may have asked by a name that was outdated.
    in_doubt: RwSignal<BTreeMap<Arc<str>, Timestamp>>,
}

struct State {
    rollout: Rollout,
    unavailable_since: Option<Timestamp>,
    /// Whether the site had a file when the page was opened, or has had one since.
    has_file: bool,
}

impl SiteList {
    /// Follows the file until the current owner is cleaned up.
    pub fn follow(api: ApiService, settings: SettingsStore, cluster: ClusterStore, visible: Signal<bool>) -> Self {
        let file = settings.file();
        let present = topology::with(|directory| List::new(&file.nodes, directory.topology()));
        let state = State {
            rollout: Rollout::new(present, api.now()),
            unavailable_since: None,
            has_file: file != Config::default(),
        };
        let notices = expect_context();
        blocked_origins::watch(api, settings, notices);
        let list = Self {
            api,
            settings,
            notices,
            state: StoredValue::new(state),
            wake: StoredValue::new_local(Notify::default()),
            trouble: RwSignal::default(),
            in_doubt: RwSignal::default(),
        };

        // Any command starts the first health checks, which on the login page wait until the form is displayed.
        if !topology::in_maintenance().is_empty() {
            apply_maintenance(api);
        }
        list.watch_for_signs(cluster, visible);
        spawn_local_scoped_with_cancellation(list.run(cluster, visible));
        list
    }

    /// Takes the list of the host when it arrives, and lets the passwords and tokens go that have waited for it.
    pub fn confirm(self, answer: HostAnswer) {
        spawn_local_scoped_with_cancellation(async move {
            if let Some(file) = answer.file_or_restart().await {
                self.take(file);
                self.api.client().hold_secrets(false);
            }
        });
    }

    /// Has the file read now, or after the read that is under way.
    pub fn read_now(self) {
        self.wake.try_with_value(Notify::notify);
    }

    pub fn trouble(self) -> Option<Trouble> {
        self.trouble.get()
    }

    /// Returns whether the gateways disagree about the machine with this id, and tracks that.
    pub fn is_in_doubt(self, id: &str) -> bool {
        self.in_doubt.read().contains_key(id)
    }

    async fn run(self, cluster: ClusterStore, visible: Signal<bool>) {
        loop {
            let has_usable_node = cluster.overview().get_untracked().usable > 0;
            let pause = self.state.read_value().rollout.pause(has_usable_node, self.api.now());
            let is_wanted = self.pause(pause.saturating_sub(SHORTEST_PAUSE)).await;

            // A hidden page may be watching the nodes for alerts, and must not report one that was replaced.
            let Overview { usable, total, .. } = cluster.overview().get_untracked();
            if is_wanted || visible.get_untracked() || usable < total {
                self.read(usable > 0).await;
            }
            sleep(SHORTEST_PAUSE).await;
        }
    }

    /// Waits for this time, or until a read is asked for. Returns whether one was.
    async fn pause(self, time: Duration) -> bool {
        let wake = self.wake.get_value();
        let is_wanted = matches!(select(pin!(wake.notified()), pin!(sleep(time))).await, Either::Left(_));

        // The read that follows serves all who have asked until now.
        wake.clear();
        is_wanted
    }

    async fn read(self, has_network: bool) {
        let trouble = match load::read_again().await {
            Ok(file) if self.has_new_mistakes(&file) => Some(Trouble::Mistakes(file.omitted)),
            Ok(file) => {
                self.take(file);
                None
            }
            Err(LoadError::Refused(problems)) => {
                load::restore_last_valid().await;
                Some(Trouble::Mistakes(problems.into_iter().map(Problem::Config).collect()))
            }
            Err(LoadError::Unavailable(why)) => return self.note_unavailable(why, has_network),
        };

        self.state.write_value().unavailable_since = None;
        self.set_trouble(trouble);
    }

    /// Returns whether the file has invalid names or gateways, which a page that starts would omit. Without its name, a machine
    /// that has moved would be taken for another.
    fn has_new_mistakes(self, file: &SiteFile) -> bool {
        !file.omitted.is_empty()
            && List::new(&file.config.nodes, &file.topology) != *self.state.read_value().rollout.present()
    }

    fn note_unavailable(self, why: Unavailable, has_network: bool) {
        let now = self.api.now();
        let mut state = self.state.write_value();
        if !has_network || !state.has_file {
            state.unavailable_since = None;
            return;
        }

        let since = *state.unavailable_since.get_or_insert(now);
        drop(state);
        if now.since(since) >= UNAVAILABLE_FOR {
            self.set_trouble(Some(Trouble::Unavailable(why)));
        }
    }

    fn set_trouble(self, trouble: Option<Trouble>) {
        if *self.trouble.read_untracked() != trouble {
            self.trouble.set(trouble);
        }
    }

    fn take(self, SiteFile { config, topology: read, .. }: SiteFile) {
        self.state.write_value().has_file = true;
        let decision = self.state.write_value().rollout.read(List::new(&config.nodes, &read), self.api.now());
        match decision {
            Decision::Same if topology::with(|directory| *directory.topology() != read) => {
                change(|directory| directory.set_topology(read));
                apply_maintenance(self.api);
            }
            Decision::Same | Decision::Ignore => {}
            Decision::Adopt => {
                let own = self.settings.own_machines();
                let before = machines_of_site();
                change(|directory| directory.adopt(&config.nodes, read));
                self.in_doubt.write().clear();
                self.settings.follow_site(config.nodes, own.clone());

                if own.is_some() && machines_of_site() != before {
                    self.offer_nodes_of_site();
                }
            }
        }
    }

    fn offer_nodes_of_site(self) {
        let settings = self.settings;
        let use_them = move || settings.use_nodes_of_file();
        self.notices.error_with_action(config_text().site_list_changed, login().use_site_nodes, use_them);
    }

    /// Has the file read when the page becomes visible, when it loses a node, and when a gateway has another list.
    fn watch_for_signs(self, cluster: ClusterStore, visible: Signal<bool>) {
        let on_visibility = move |is_visible: &bool, _: Option<&bool>, _| {
            if *is_visible {
                self.read_now();
            }
        };
        Effect::watch(move || visible.get(), on_visibility, false);

        let missing = cluster.part(|overview| overview.total.saturating_sub(overview.usable));
        let on_loss = move |now: &usize, before: Option<&usize>, _| {
            if Some(now) > before {
                self.state.write_value().rollout.expect_change(self.api.now());
                self.read_now();
            }
        };
        Effect::watch(move || missing.get(), on_loss, false);

        self.api.client().on_sighting(move |sighting| self.see(sighting));
    }

    fn see(self, Sighting { edition, missing }: Sighting<'_>) {
        let now = self.api.now();
        let Some(is_new) = self.state.try_update_value(|state| state.rollout.see_edition(edition, now)) else { return };
        if is_new {
            self.read_now();
        }

        // A gateway with the list of this page was asked by a name from the list before.
        let has_same_list = self.state.read_value().rollout.has_edition(edition);
        let Some(id) = missing.filter(|_| !has_same_list).map(Arc::<str>::from) else { return };
        self.in_doubt.write().insert(Arc::clone(&id), now);
        let end_doubt = move || {
            if self.in_doubt.try_with_untracked(|all| all.get(&id) == Some(&now)) == Some(true) {
                self.in_doubt.write().remove(&id);
            }
        };
        set_timeout(end_doubt, IN_DOUBT_FOR);
    }
}

/// Returns the address of each machine of the site, by its id.
fn machines_of_site() -> BTreeMap<String, String> {
    let pair = |machine: &Machine| (machine.id.clone(), machine.entry.address.clone());
    topology::with(|directory| directory.site().iter().map(pair).collect())
}
