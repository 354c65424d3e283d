//! The state of the cluster for pages: the failover core's snapshot, divided into signals.
//!
//! There is a single writer, which after the first health checks runs at most once per frame regardless of the number of
//! changes. A signal is written only when its value has changed, so that a round of health checks updates only the affected
//! rows.

mod overview;
pub(crate) mod standing;

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::Maintenance;
use crate::api_service::failover::journal::Entry;
use crate::api_service::failover::node::NodeState;
use crate::api_service::failover::policy::JOURNAL_CAPACITY;
use crate::api_service::failover::snapshot::{ClusterSnapshot, NodeSnapshot};
use crate::config::topology;
pub use overview::Overview;
pub use standing::{Leader, Standing};

/// Changes within one frame of a 60 Hz display are applied together. This uses a timer and not an animation frame,
/// because the title of the page has to be correct in a hidden tab too.
const COALESCE: Duration = Duration::from_millis(16);

/// With more nodes than this, a round of checks causes hundreds of changes per second. They are then applied in
/// larger batches, but still within a tenth of a second.
const MANY: usize = 64;
const COALESCE_MANY: Duration = Duration::from_millis(64);

/// The signal of one node. Its `url` is the id of the machine, and stays when the node's index or address changes.
#[derive(Clone, Debug)]
pub struct NodeHandle {
    pub url: Arc<str>,
    pub(crate) snapshot: RwSignal<NodeSnapshot>,
}

impl PartialEq for NodeHandle {
    fn eq(&self, other: &Self) -> bool {
        self.url == other.url
    }
}

impl NodeHandle {
    /// Returns a memo of a part of the node's snapshot, which notifies only when that part changes.
    pub fn part<T>(&self, read: impl Fn(&NodeSnapshot) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let snapshot = self.snapshot;
        Memo::new(move |_| snapshot.with(|node| read(node)))
    }

    /// Reads the node's snapshot and tracks it.
    pub fn with<T>(&self, read: impl FnOnce(&NodeSnapshot) -> T) -> T {
        self.snapshot.with(read)
    }

    fn write(&self, node: NodeSnapshot) {
        if self.snapshot.with_untracked(|shown| *shown != node) {
            self.snapshot.set(node);
        }
    }

    /// Reads the node's snapshot without tracking it.
    pub fn with_untracked<T>(&self, read: impl FnOnce(&NodeSnapshot) -> T) -> T {
        self.snapshot.with_untracked(read)
    }
}

/// The state of the cluster for pages. It is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub struct ClusterStore {
    overview: RwSignal<Overview>,
    nodes: RwSignal<Vec<NodeHandle>>,
    states: RwSignal<Vec<NodeState>>,
    journal: RwSignal<Vec<Entry>>,
    maintenance: RwSignal<Vec<(usize, Arc<str>, Maintenance)>>,
    is_device_offline: RwSignal<bool>,
    updated: Trigger,
    readers: Readers,
    /// The core's revision and the length of its journal at the last update.
    seen: StoredValue<(u64, u64)>,
    /// The owner of the nodes' signals: that of the store, and not that of the row which first displays them.
    owner: StoredValue<Option<Owner>>,
}

/// Read-only signals for the users of the store.
#[derive(Clone, Copy)]
struct Readers {
    overview: Signal<Overview>,
    nodes: Signal<Vec<NodeHandle>>,
    standings: Signal<Vec<Standing>>,
    states: Signal<Vec<NodeState>>,
    journal: Signal<Vec<Entry>>,
}

impl ClusterStore {
    /// Creates a store that follows `api` until the current owner is cleaned up.
    pub fn follow(api: ApiService) -> Self {
        let overview = RwSignal::new(Overview::without_nodes(&api.client().snapshot()));
        let nodes = RwSignal::new(Vec::<NodeHandle>::new());
        let states = RwSignal::new(Vec::new());
        // The application does not read them, so they are computed only for a program that does.
        let standings =
            Memo::new(move |_| nodes.read().iter().map(|node| node.with(|node| Standing::from(node))).collect());
        let journal = RwSignal::new(Vec::with_capacity(JOURNAL_CAPACITY));
        let readers = Readers {
            overview: overview.into(),
            nodes: nodes.into(),
            standings: standings.into(),
            states: states.into(),
            journal: journal.into(),
        };
        let store = Self {
            overview,
            nodes,
            states,
            journal,
            maintenance: RwSignal::default(),
            is_device_offline: RwSignal::new(false),
            updated: Trigger::new(),
            readers,
            seen: StoredValue::new((0, 0)),
            owner: StoredValue::new(Owner::current()),
        };
        store.refresh(api);
        let scheduled = Rc::new(Cell::new(false));
        let subscription = api.client().on_change(move || {
            // Views name nodes by their position, so no click may come between a new list and its display.
            if store.seen.try_get_value().is_some_and(|(revision, _)| api.client().has_list_changed_since(revision)) {
                return store.refresh(api);
            }
            if scheduled.replace(true) {
                return;
            }
            let scheduled = Rc::clone(&scheduled);
            store.soon(move || {
                scheduled.set(false);
                // The store may have been disposed meanwhile.
                if !store.overview.is_disposed() {
                    store.refresh(api);
                }
            });
        });
        StoredValue::new_local(subscription);
        store
    }

    /// Calls `apply` when the changes that are coming in should be displayed.
    fn soon(self, apply: impl FnOnce() + 'static) {
        if self.nodes.with_untracked(Vec::len) > MANY {
            set_timeout(apply, COALESCE_MANY);
        } else if self.states.with_untracked(|states| states.contains(&NodeState::Unknown)) {
            // A page that is opening waits for the first checks, and a browser delays timers until it has drawn the page.
            queue_microtask(apply);
        } else {
            set_timeout(apply, COALESCE);
        }
    }

    /// Applies the changes of the core. This is the only writer: it copies only what changed, and does not write
    /// unchanged values.
    fn refresh(self, api: ApiService) {
        let (revision, recorded) = self.seen.get_value();
        let mut changes = api.client().changes_since(revision);
        let length = api.client().recorded();
        self.seen.set_value((changes.revision, length));
        let changed = std::mem::take(&mut changes.snapshot.nodes);
        let known = self.nodes.get_untracked();
        if changes.list_changed || known.is_empty() {
            let ids: Vec<&str> = changed.iter().map(|node| &*node.url).collect();
            let has_moved = topology::change(|directory| directory.display(&ids));
            let handles: Vec<NodeHandle> = changed.into_iter().map(|node| self.write_node(&known, node)).collect();
            if handles != known || has_moved {
                self.nodes.set(handles);
            }
        } else {
            for node in changed {
                if let Some(handle) = known.get(node.index) {
                    handle.write(node);
                }
            }
        }
        let maintenance = api.client().in_maintenance();
        if self.maintenance.with_untracked(|known| *known != maintenance) {
            self.maintenance.set(maintenance);
        }
        let is_device_offline = changes.snapshot.local_fault.is_some() && !changes.snapshot.online;
        if self.is_device_offline.get_untracked() != is_device_offline {
            self.is_device_offline.set(is_device_offline);
        }
        self.summarise(&changes.snapshot);
        self.updated.notify();
        if length != recorded {
            let new = api.client().journal_since(recorded);
            self.journal.update(|journal| {
                let dropped = (journal.len() + new.len()).saturating_sub(JOURNAL_CAPACITY);
                journal.drain(..dropped);
                journal.extend(new);
            });
        }
    }

    /// Computes the overview from the nodes in this store.
    fn summarise(self, summary: &ClusterSnapshot) {
        let mut overview = Overview::without_nodes(summary);
        let mut states = Vec::new();
        // The first addresses of nodes that are healthy at another address.
        let mut well_elsewhere = Vec::new();
        self.nodes.with_untracked(|nodes| {
            states.reserve(nodes.len());
            for node in nodes {
                node.with_untracked(|node| {
                    overview.count(node);
                    states.push(node.state);
                    let is_healthy = node.state == NodeState::Healthy && !node.foreign;
                    well_elsewhere.extend(node.same_as.filter(|first| is_healthy && !well_elsewhere.contains(first)));
                });
            }
        });
        let others = well_elsewhere.iter().filter(|first| states.get(**first) != Some(&NodeState::Healthy));
        overview.healthy += others.count();
        // A node in maintenance is not on its way back, however well it answers.
        let is_out = untrack(|| overview.preferred.and_then(|node| self.maintenance_of(node))).is_some();
        overview.preferred_state.take_if(|_| is_out);
        if self.overview.with_untracked(|known| *known != overview) {
            self.overview.set(overview);
        }
        if self.states.with_untracked(|known| *known != states) {
            self.states.set(states);
        }
    }

    fn write_node(self, known: &[NodeHandle], node: NodeSnapshot) -> NodeHandle {
        if let Some(handle) = known.iter().find(|handle| *handle.url == *node.url) {
            handle.write(node);
            return handle.clone();
        }
        let url = Arc::from(&*node.url);
        let make = || RwSignal::new(node);
        let snapshot = match self.owner.get_value() {
            Some(owner) => owner.with(make),
            None => make(),
        };
        NodeHandle { url, snapshot }
    }

    /// Tracks every change of any node, which is cheaper than tracking a thousand signals.
    pub(crate) fn track(self) {
        self.updated.track();
    }

    /// Returns the figures for the cluster as a whole.
    pub const fn overview(self) -> Signal<Overview> {
        self.readers.overview
    }

    /// Returns whether nothing can be reached, and the browser confirms that the network of this device is the cause.
    pub(crate) fn is_device_offline(self) -> bool {
        self.is_device_offline.get()
    }

    /// Returns a memo of a part of the overview, which notifies only when that part changes.
    pub fn part<T>(self, read: impl Fn(&Overview) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let overview = self.overview;
        Memo::new(move |_| overview.with(|overview| read(overview)))
    }

    /// Returns the nodes in the order of the configuration. Notifies when the list changes, but not when a node does.
    pub const fn nodes(self) -> Signal<Vec<NodeHandle>> {
        self.readers.nodes
    }

    /// Calls `then` whenever the list of nodes changes, until the current owner is cleaned up. Whoever refers to nodes by
    /// their position has to start again then.
    pub fn on_list_change(self, then: impl Fn() + 'static) {
        let nodes = self.nodes();
        Effect::watch(move || nodes.track(), move |(), _, _| then(), false);
    }

    /// Returns what matters about each node for the situation, in the order of the configuration.
    pub const fn standings(self) -> Signal<Vec<Standing>> {
        self.readers.standings
    }

    /// Returns the state of each node, in the order of the configuration.
    pub const fn states(self) -> Signal<Vec<NodeState>> {
        self.readers.states
    }

    /// Returns the nodes whose absence is expected: those that are out of service, or have just been returned to it.
    pub(crate) fn in_maintenance(self) -> Vec<usize> {
        self.maintenance.with(|all| all.iter().map(|(index, ..)| *index).collect())
    }

    pub(crate) fn maintenance_of(self, index: usize) -> Option<Maintenance> {
        self.maintenance.with(|all| all.iter().find(|(known, ..)| *known == index).map(|(.., state)| *state))
    }

    pub(crate) fn is_out_of_service(self, index: usize) -> bool {
        self.maintenance_of(index) == Some(Maintenance::OutOfService)
    }

    pub(crate) fn out_of_service(self) -> Vec<usize> {
        let is_out = |(index, _, state): &(usize, _, _)| (*state == Maintenance::OutOfService).then_some(*index);
        self.maintenance.with(|all| all.iter().filter_map(is_out).collect())
    }

    /// Returns the position of the node with the id `url`, and tracks the list.
    pub(crate) fn index_of(self, url: &str) -> Option<usize> {
        self.nodes.with(|nodes| nodes.iter().position(|node| *node.url == *url))
    }

    /// Returns the position of the node at `address`, and tracks the list.
    pub(crate) fn index_at(self, address: &str) -> Option<usize> {
        self.nodes.track();
        topology::index_at(address)
    }

    /// Returns the node at `index`.
    pub fn node(self, index: usize) -> Option<NodeHandle> {
        self.nodes.with_untracked(|nodes| nodes.get(index).cloned())
    }

    /// Returns the URLs of the nodes in the order of the configuration.
    pub fn urls(self) -> Vec<Arc<str>> {
        self.nodes.with(|nodes| nodes.iter().map(|node| Arc::clone(&node.url)).collect())
    }

    /// Returns the journal, oldest event first.
    pub const fn journal(self) -> Signal<Vec<Entry>> {
        self.readers.journal
    }
}

#[cfg(test)]
mod tests {
    use failover_client::http::TransportError::Network;

    use super::*;
    use crate::api_service::failover::NodeUrl;
    use crate::api_service::scripted::{Reaction, Stage, always, base};

    /// Runs `test` with nodes that give these health answers, and a store that follows them whenever it is refreshed.
    fn with_store(health: &[&str], test: impl FnOnce(&mut Stage, ClusterStore)) {
        let mut stage = Stage::reporting(health);
        Owner::new().with(|| {
            // A change of the service that it was created for would need a timer of the browser.
            let store = ClusterStore::follow(Stage::reporting(&[]).api);
            store.seen.set_value((0, 0));
            store.refresh(stage.api);
            untrack(|| test(&mut stage, store));
        });
    }

    #[test]
    fn a_change_of_one_node_reaches_its_signal_the_states_and_the_overview() {
        with_store(&["{}"; 3], |stage, store| {
            let state = store.node(1).unwrap().part(|node| node.state);
            let counts = store.part(|overview| (overview.healthy, overview.total));
            assert_eq!((state.get(), counts.get()), (NodeState::Healthy, (3, 3)));

            stage.api.mark_node_as_failed(1).unwrap();
            store.refresh(stage.api);
            assert_eq!((state.get(), counts.get()), (NodeState::Failed, (2, 3)));
            assert_eq!(store.states().get(), [NodeState::Healthy, NodeState::Failed, NodeState::Healthy]);
        });
    }

    #[test]
    fn a_node_keeps_its_signal_when_the_list_changes() {
        with_store(&["{}"; 3], |stage, store| {
            let last = store.node(2).unwrap();

            stage.api.set_nodes(&[2, 0].map(|node| NodeUrl::from_normalized(base(node))));
            store.refresh(stage.api);
            assert_eq!(store.urls(), [2, 0].map(|node| Arc::<str>::from(base(node))));
            assert_eq!(last.with(|node| node.index), 0);
            assert_eq!([0, 1, 2].map(|node| store.index_of(&base(node))), [Some(1), None, Some(0)]);
            assert_eq!([0, 1, 2].map(|node| store.index_at(&base(node))), [Some(1), None, Some(0)]);
        });
    }

    #[test]
    fn the_journal_has_each_entry_once_and_drops_the_oldest_when_it_is_full() {
        with_store(&["{}"; 2], |stage, store| {
            for switches in [1, JOURNAL_CAPACITY, 3] {
                (1..=switches).for_each(|switch| stage.api.switch_to_node(switch % 2).unwrap());
                store.refresh(stage.api);
                assert_eq!(store.journal().get(), stage.api.client().journal_since(0));
            }
            assert_eq!(store.journal().get().len(), JOURNAL_CAPACITY);
        });
    }

    #[test]
    fn a_preferred_node_is_unavailable_while_another_is_used() {
        with_store(&["{}"; 3], |stage, store| {
            let preference = store.part(|overview| (overview.preferred_state, overview.preferred_but_unavailable()));

            stage.api.switch_to_node(1).unwrap();
            store.refresh(stage.api);
            assert_eq!(preference.get(), (Some(NodeState::Healthy), None));

            stage.api.mark_node_as_failed(1).unwrap();
            store.refresh(stage.api);
            assert_eq!(preference.get(), (Some(NodeState::Failed), Some(1)));
        });
    }

    #[test]
    fn a_node_in_maintenance_is_out_of_service_and_its_state_as_the_preferred_one_is_not_told() {
        with_store(&["{}"; 3], |stage, store| {
            stage.api.switch_to_node(1).unwrap();
            stage.api.client().maintenance_configured(&[&base(1)]);
            store.refresh(stage.api);

            assert_eq!((store.in_maintenance(), store.out_of_service()), (vec![1], vec![1]));
            assert_eq!([0, 1].map(|node| store.is_out_of_service(node)), [false, true]);
            assert_eq!(
                store.overview().with(|overview| (overview.preferred, overview.preferred_state)),
                (Some(1), None)
            );
        });
    }

    #[test]
    fn a_returning_node_is_in_maintenance_but_not_out_of_service() {
        with_store(&["{}"; 2], |_, store| {
            store.maintenance.set(vec![(1, base(1).into(), Maintenance::Returning)]);

            assert_eq!((store.in_maintenance(), store.maintenance_of(1)), (vec![1], Some(Maintenance::Returning)));
            assert!(store.out_of_service().is_empty() && !store.is_out_of_service(1));
        });
    }

    #[test]
    fn a_node_with_several_addresses_is_healthy_once_while_any_of_them_is() {
        with_store(&[r#"{"nodeId":"a","clusterId":"c1"}"#; 3], |stage, store| {
            let counts = store.part(|overview| (overview.healthy, overview.total));
            assert_eq!(counts.get(), (1, 1));

            store.node(0).unwrap().snapshot.update(|first| first.state = NodeState::Failed);
            store.summarise(&stage.api.client().snapshot());
            assert_eq!(counts.get(), (1, 1));
        });
    }

    #[test]
    fn the_device_is_offline_only_if_it_says_so_and_nothing_can_be_reached() {
        with_store(&["{}"; 3], |stage, store| {
            let api = stage.api;
            let is_offline_when = |online| {
                api.client().set_online(online);
                store.refresh(api);
                store.is_device_offline()
            };
            assert!(!is_offline_when(true));

            (0..3).for_each(|node| stage.script(node, always(Reaction::Fail { after_ms: 1, error: Network })));
            assert!(stage.run(api.providers()).is_err());
            stage.advance(2_000);
            assert_eq!([true, false].map(is_offline_when), [false, true]);
            assert!(store.overview().get().local_fault.is_some());
        });
    }
}
