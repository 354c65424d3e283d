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
    use std::cell::Cell;
    use std::rc::Rc;
    use std::time::Duration;

    use failover_client::VirtualTime;
    use failover_client::http::{Incoming, Request, Runtime, TransportError};

    use super::*;

    /// A store with scripted nodes, which take a second for everything but a health check.
    struct Page {
        store: SettingsStore,
        time: VirtualTime,
        checks: Rc<Cell<u32>>,
    }

    impl Page {
        fn open(file: Config, config: Config) -> Self {
            let (time, checks) = (VirtualTime::default(), Rc::new(Cell::new(0)));
            let (clock, counted) = (time.clone(), Rc::clone(&checks));
            let network = move |request: Request| {
                let (clock, is_check) = (clock.clone(), request.url().contains("health"));
                counted.set(counted.get() + u32::from(is_check));
                async move {
                    clock.sleep(Duration::from_millis(if is_check { 1 } else { 1_000 })).await;
                    Ok::<_, TransportError>(Incoming::new(200, r#"{"status":"UP"}"#))
                }
            };

            let api = ApiService::with_transport(config.options(1), network, time.clone());
            Self { store: SettingsStore::new(&Loaded { file, config, refused: Vec::new() }, api), time, checks }
        }
    }

    /// Returns a configuration with one node for each letter.
    fn with_nodes(letters: &str) -> Config {
        let nodes = letters.chars().map(|letter| NodeUrl::from_normalized(format!("http://{letter}")));
        Config { nodes: nodes.collect(), ..Config::default() }
    }

    #[test]
    fn the_nodes_of_a_browser_are_named_unless_they_are_those_of_the_site_in_some_order() {
        let store = Page::open(with_nodes("ab"), with_nodes("a")).store;
        let named = ["ab", "ba", "b", "abc"].map(|letters| store.own_nodes(&with_nodes(letters)));
        assert_eq!(named, ["", "", "http://b", "http://a, http://b, http://c"]);
    }

    #[test]
    fn the_nodes_of_the_site_and_those_in_use_are_trusted() {
        let store = Page::open(with_nodes("a"), with_nodes("b")).store;
        let trusted: Vec<bool> = with_nodes("abc").nodes.iter().map(|node| store.is_trusted(node)).collect();
        assert_eq!(trusted, [true, true, false]);
    }

    #[test]
    fn only_a_change_of_the_headers_since_the_start_waits_for_a_reload() {
        let started = Config { idempotency_keys: Some(true), ..with_nodes("a") };
        let store = Page::open(with_nodes("a"), started.clone()).store;
        for (config, waits) in [
            (Config { request_timeout_ms: 900, ..started.clone() }, false),
            (Config { idempotency_keys: None, ..started.clone() }, true),
            (Config { legacy_identity_headers: Some(true), ..started }, true),
        ] {
            store.apply(config.clone());
            assert_eq!(store.waits_for_reload(), waits, "{config:?}");
        }
    }

    #[test]
    fn a_new_timeout_applies_to_the_next_request() {
        let Page { store, time, .. } = Page::open(with_nodes("a"), with_nodes("a"));
        let is_answered = || time.run(store.api.own_account()).is_some_and(|answer| answer.is_ok());
        assert!(is_answered());

        store.apply(Config { request_timeout_ms: 200, ..store.now() });
        assert!(!is_answered());
    }

    #[test]
    fn a_new_interval_applies_to_the_health_checks() {
        let slow = Config { health_check_interval_ms: 600_000, ..with_nodes("a") };
        let Page { store, time, checks } = Page::open(slow.clone(), slow);
        store.api.client().start_checks();
        time.advance(Duration::from_secs(60));
        checks.set(0);

        store.apply(Config { health_check_interval_ms: 2_000, ..store.now() });
        time.advance(Duration::from_secs(60));
        assert!((20..=40).contains(&checks.get()), "{} checks in a minute", checks.get());
    }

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
