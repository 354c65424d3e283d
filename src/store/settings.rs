//! The configuration at run time: the values of the file, the user's changes, and the values in effect.

use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;

use crate::api_service::ApiService;
use crate::api_service::failover::NodeUrl;
use crate::browser::storage::keys;
use crate::config::{Changes, Config, ConfigProblem, topology};
use crate::store::site_list;

/// The configuration with which the application starts.
#[derive(Clone, Debug, PartialEq)]
pub struct Loaded {
    /// The defaults, overridden by the file.
    pub file: Config,
    /// The values of the file, overridden by the stored changes.
    pub config: Config,
    /// Stored changes that are invalid. The values of the file are used instead.
    pub refused: Vec<ConfigProblem>,
}

impl Loaded {
    /// Applies the changes stored in this browser to the configuration from the file.
    pub fn over(file: Config) -> Self {
        Self::merge(file, keys::SETTINGS.read().as_deref())
    }

    fn merge(file: Config, saved: Option<&str>) -> Self {
        let (mut changes, refused) = saved.map(Changes::read).unwrap_or_default();
        changes.nodes = changes.nodes.and_then(|ids| addresses_of(&ids));
        Self { config: file.with(changes), file, refused }
    }
}

/// Returns where the machines of a user's own list are now; `None` if none of them is left.
fn addresses_of(ids: &[NodeUrl]) -> Option<Vec<NodeUrl>> {
    Some(topology::with(|directory| directory.addresses_of(ids))).filter(|addresses| !addresses.is_empty())
}

/// A handle to the configuration. It is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub struct SettingsStore {
    api: ApiService,
    file: RwSignal<Config>,
    /// The configuration with which the service was created. It determines the headers of requests until the next
    /// reload.
    started: StoredValue<Config>,
    config: RwSignal<Config>,
    wanted: Signal<Config>,
}

impl SettingsStore {
    pub fn new(loaded: &Loaded, api: ApiService) -> Self {
        let config = RwSignal::new(loaded.config.clone());
        Self {
            api,
            file: RwSignal::new(loaded.file.clone()),
            started: StoredValue::new(loaded.config.clone()),
            config,
            wanted: config.into(),
        }
    }

    /// Applies the changes made in other tabs of this browser, until the current owner is cleaned up.
    pub fn follow_other_tabs(self) {
        // The browser sends this event only to the other tabs, and not to the one that wrote.
        let _until_the_owner_ends = use_event_listener(window(), leptos::ev::storage, move |event| {
            if event.key().as_deref() == Some(keys::SETTINGS.name) {
                site_list::catch_up();
                let loaded = Loaded::merge(self.file(), event.new_value().as_deref());
                self.apply(loaded.config);
            }
        });
    }

    /// Returns the ids of the machines in the user's own list; `None` while this browser uses that of the site.
    pub(super) fn own_machines(self) -> Option<Vec<NodeUrl>> {
        untrack(|| self.changes()).nodes.map(|addresses| site_list::ids_of(&addresses))
    }

    /// Takes the new addresses of the site. `own` is what [`SettingsStore::own_machines`] returned before the change.
    pub(super) fn follow_site(self, nodes: Vec<NodeUrl>, own: Option<Vec<NodeUrl>>) {
        let in_use = own.and_then(|ids| addresses_of(&ids)).unwrap_or_else(|| nodes.clone());
        site_list::use_nodes(self.api, &in_use);

        self.file.write().nodes = nodes;
        self.config.write().nodes = in_use;
    }

    fn apply(self, config: Config) {
        if self.config.with_untracked(|known| known.nodes != config.nodes) {
            site_list::use_nodes(self.api, &config.nodes);
        }
        let figures = |config: &Config| (config.request_timeout_ms, config.health_check_interval_ms, config.order);
        if self.config.with_untracked(figures) != figures(&config) {
            self.api.client().set_policy(config.policy());
        }
        self.config.set(config);
    }

    /// Returns the present configuration.
    pub const fn config(self) -> Signal<Config> {
        self.wanted
    }

    /// Returns the present configuration without tracking it.
    pub fn now(self) -> Config {
        self.config.get_untracked()
    }

    /// Returns the configuration from the file.
    pub fn file(self) -> Config {
        self.file.get_untracked()
    }

    /// Returns the differences from the file.
    pub fn changes(self) -> Changes {
        self.config.with(|config| self.file.with(|file| Changes::between(file, config)))
    }

    /// Returns the nodes of `config` as text if this browser uses others than those of the file; otherwise an empty text.
    /// Their order does not matter.
    pub fn own_nodes(self, config: &Config) -> String {
        let is_part = |part: &[NodeUrl], all: &[NodeUrl]| part.iter().all(|node| all.contains(node));
        let is_same = |one: &[NodeUrl], other: &[NodeUrl]| one == other || is_part(one, other) && is_part(other, one);
        if self.file.with_untracked(|file| is_same(&file.nodes, &config.nodes)) {
            return String::new();
        }
        config.nodes.iter().map(|node| node.as_str()).collect::<Vec<_>>().join(", ")
    }

    /// Uses the nodes of the file again.
    pub fn use_nodes_of_file(self) {
        self.take(Config { nodes: self.file().nodes, ..self.now() });
    }

    /// Returns whether a change takes effect only after a reload. This is the case for the settings that determine
    /// the headers of requests.
    pub fn waits_for_reload(self) -> bool {
        let headers = |config: &Config| (config.legacy_identity_headers, config.idempotency_keys);
        self.config.with(|config| self.started.with_value(|started| headers(started) != headers(config)))
    }

    /// Returns whether the user's token may be sent to this node, which applies to the nodes in use and those of the
    /// file.
    pub fn is_trusted(self, url: &NodeUrl) -> bool {
        let listed = |config: &Config| config.nodes.contains(url);
        self.config.with_untracked(listed) || self.file.with_untracked(listed)
    }

    /// Applies `config` and stores its differences from the file. Returns whether the browser has stored them.
    pub fn take(self, config: Config) -> bool {
        self.apply(config);
        self.keep()
    }

    /// Stores exactly the differences from the file. Returns whether the browser has stored them.
    pub fn keep(self) -> bool {
        let changes = Changes { nodes: self.own_machines(), ..untrack(|| self.changes()) };
        if changes == Changes::default() {
            keys::SETTINGS.remove();
            return true;
        }
        let text = changes.to_json();
        keys::SETTINGS.write(&text);
        keys::SETTINGS.read().as_deref() == Some(&text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_that_keeps_nothing_runs_what_the_file_says() {
        let file = Config { request_timeout_ms: 900, ..Config::default() };
        let loaded = Loaded::merge(file.clone(), None);
        assert_eq!(loaded, Loaded { config: file.clone(), file, refused: Vec::new() });
    }

    #[test]
    fn a_broken_saved_value_is_told_and_the_others_are_used() {
        let file = Config::default();
        let loaded = Loaded::merge(file.clone(), Some(r#"{"requestTimeoutMs":"soon","monitorRefreshMs":2000}"#));
        assert_eq!(loaded.config, Config { monitor_refresh_ms: 2_000, ..file });
        let expected = ConfigProblem::NotANumber { field: "requestTimeoutMs", text: "\"soon\"".into() };
        assert_eq!(loaded.refused, [expected]);
    }

    #[test]
    fn a_saved_text_that_is_no_json_leaves_the_file() {
        let loaded = Loaded::merge(Config::default(), Some("{nodes"));
        assert_eq!(loaded.config, Config::default());
        assert_eq!(loaded.refused.len(), 1);
    }
}
