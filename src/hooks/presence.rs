//! Streams that are kept open only to detect their end, while the nodes are displayed: one per node and browser.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::stream::{StreamState, use_stream_while};
use super::{share, use_visibility};
use crate::api_service::ApiService;
use crate::api_service::browser::stream::{self, Presence, StreamKind};
use crate::api_service::failover::NodeUrl;
use crate::browser::channel::Channel;
use crate::browser::lock::{self, Lock};

/// Maximum number of nodes to watch. With more, none is watched, because the number of a browser's connections is
/// limited.
const MOST_NODES: usize = 8;

/// Maximum number of streams to one origin, which nodes behind a reverse proxy share. A browser opens six connections to
/// an origin over HTTP/1.1, and requests need the others.
const MOST_PER_ORIGIN: usize = 3;

/// The channel on which tabs inform each other of a lost stream, by the node's base URL.
const CHANNEL: &str = "vcube.presence";

/// Watches the nodes of the list while the page is visible, until the owner is cleaned up.
///
/// # Panics
/// Panics if there is no [`ApiService`] in context.
pub fn use_presence(nodes: Signal<Vec<Arc<str>>>) {
    use_presence_unless_crowded(nodes, Signal::stored(false));
}

/// Like [`use_presence`], but gives up its connections while other requests `are_waiting` that may need them.
pub(crate) fn use_presence_unless_crowded(nodes: Signal<Vec<Arc<str>>>, are_waiting: Signal<bool>) {
    let api = expect_context::<ApiService>();
    let visible = use_visibility();
    let fits = Memo::new(move |_| nodes.with(|nodes| has_room(nodes, are_waiting.get())));
    let wanted = Signal::derive(move || visible.get() && fits.get());
    // The browser keeps this stream open in any case, so it also serves to watch the node that it comes from.
    let raft = use_stream_while(StreamKind::Raft, wanted, Box::new(|_| {}));
    check_when_lost(api, raft);
    let watches = StoredValue::new_local(Watches::new(api));
    Effect::new(move |_| {
        let others = match raft.get() {
            StreamState::Connecting | StreamState::Parked => return,
            StreamState::Live { node } => nodes.with(|nodes| to_watch(nodes, Some(&node))),
            StreamState::Lost | StreamState::Unsupported => nodes.with(|nodes| to_watch(nodes, None)),
        };
        watches.update_value(|watches| watches.follow(if wanted.get() { &others } else { &[] }));
    });
    Effect::new(move |_| {
        if !wanted.get() {
            watches.update_value(|watches| watches.follow(&[]));
        }
    });
}

/// Returns the maximum number of event streams that the tabs of this browser keep open to the node at `url`. Shared
/// streams are included, because their node is unknown. `None` if the browser does not provide this information.
pub async fn open_streams(url: &str) -> Option<usize> {
    let held = lock::held().await?;
    Some(streams_to(url, &held))
}

/// Like [`open_streams`], based on the names of the locks held.
fn streams_to(url: &str, held: &[String]) -> usize {
    let watch = format!("{CHANNEL}.{url}");
    held.iter().filter(|name| **name == watch || name.starts_with(share::LOCK)).count()
}

/// Returns whether the browser can spare connections to watch these nodes, also if requests to some `are_waiting`.
fn has_room(nodes: &[Arc<str>], are_waiting: bool) -> bool {
    if !(1..=MOST_NODES).contains(&nodes.len()) {
        return false;
    }
    if !are_waiting {
        return true;
    }

    let origins: BTreeSet<String> = failover::sort::collect(nodes.iter().map(origin));
    origins.len() == nodes.len()
}

fn origin(node: &Arc<str>) -> String {
    NodeUrl::from_normalized(&**node).origin().to_owned()
}

/// Returns the nodes to watch beside the one that the shared stream comes from. The others are only checked.
fn to_watch(nodes: &[Arc<str>], shared: Option<&Arc<str>>) -> Vec<Arc<str>> {
    let mut streams: BTreeMap<String, usize> =
        failover::sort::collect(shared.into_iter().map(|node| (origin(node), 1)));
    let others = nodes.iter().filter(|node| Some(*node) != shared);
    others
        .filter(|node| {
            let open = streams.entry(origin(node)).or_default();
            *open += 1;
            *open <= MOST_PER_ORIGIN
        })
        .cloned()
        .collect()
}

/// Checks the node when the shared stream is lost. A tab that receives another tab's stream learns of its end, but
/// not of the reason.
fn check_when_lost(api: ApiService, raft: Signal<StreamState>) {
    Effect::new(move |before: Option<StreamState>| {
        let state = raft.get();
        if let (Some(StreamState::Live { node }), StreamState::Lost) = (before, &state)
            && let Some((index, ..)) = api.client().find(&node)
        {
            spawn_local(async move {
                // An error only means that the list has become shorter.
                let _ = api.client().probe_node(index).await;
            });
        }
        state
    });
}

/// The watched nodes, each of them watched by one tab of the browser.
struct Watches {
    api: ApiService,
    /// `None` where browsers do not support sharing. Each visible tab then watches the nodes itself.
    channel: Option<Rc<Channel>>,
    by_url: BTreeMap<Arc<str>, Watch>,
}

impl Watches {
    fn new(api: ApiService) -> Self {
        let channel = Channel::open(CHANNEL).map(Rc::new);
        if let Some(channel) = &channel {
            channel.listen(move |url| api.client().stream_lost(url, api.now()));
        }
        Self { api, channel, by_url: BTreeMap::new() }
    }

    /// Watches exactly these nodes.
    fn follow(&mut self, urls: &[Arc<str>]) {
        self.by_url.retain(|url, _| urls.contains(url));
        for url in urls {
            if !self.by_url.contains_key(url) {
                let watch = Watch::begin(self.api, Arc::clone(url), self.channel.clone());
                self.by_url.insert(Arc::clone(url), watch);
            }
        }
    }
}

/// A tab's claim to watch a node.
struct Watch {
    held: Rc<RefCell<Option<Presence>>>,
    _lock: Option<Lock>,
}

impl Watch {
    fn begin(api: ApiService, url: Arc<str>, channel: Option<Rc<Channel>>) -> Self {
        let held: Rc<RefCell<Option<Presence>>> = Rc::default();
        let (holder, name) = (Rc::clone(&held), format!("{CHANNEL}.{url}"));
        let hold = Rc::new(move || {
            let (channel, lost) = (channel.clone(), Arc::clone(&url));
            let presence = stream::watch(api, Arc::clone(&url), move || {
                if let Some(channel) = &channel {
                    channel.post(&lost);
                }
            });
            holder.replace(Some(presence));
        });
        let granted = Rc::clone(&hold);
        let lock = Lock::claim(&name, move || granted());
        if lock.is_none() {
            hold();
        }
        Self { held, _lock: lock }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        // The stream has to be closed before the next tab can obtain the lock.
        self.held.take();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: the streams took all connections to a reverse proxy with several nodes.
    #[test]
    fn at_most_three_nodes_of_an_origin_are_watched() {
        let of =
            |origin: &str| (0..5).map(|node| Arc::from(format!("{origin}/node/{node}"))).collect::<Vec<Arc<str>>>();
        let (behind_proxy, others) = (of("https://seats.test"), of("https://other.test"));
        assert_eq!(to_watch(&behind_proxy, None), behind_proxy[..3]);
        assert_eq!(to_watch(&behind_proxy, behind_proxy.get(1)), [behind_proxy[0].clone(), behind_proxy[2].clone()]);
        assert_eq!(to_watch(&[behind_proxy, others].concat(), None).len(), 6);
        let alone: Vec<Arc<str>> = (0..8).map(|node| Arc::from(format!("http://node-{node}:8080"))).collect();
        assert_eq!(to_watch(&alone, alone.first()), alone[1..]);
    }

    /// Regression test: two silent nodes and the streams took all connections to their gateway.
    #[test]
    fn streams_give_way_to_waiting_requests_only_if_nodes_share_an_origin() {
        let behind_gateway = ["https://seats.test/node/0", "https://seats.test/node/1"].map(Arc::from);
        let alone = ["https://a.test", "https://b.test"].map(Arc::from);

        assert!(has_room(&behind_gateway, false) && has_room(&alone, true));
        assert!(!has_room(&behind_gateway, true));
    }

    #[test]
    fn a_shared_stream_may_come_from_any_node_and_a_watch_is_of_its_own() {
        let held = ["vcube.stream/api/x", "vcube.presence.http://a", "vcube.presence.http://b", "vcube.alerts"];
        let held = held.map(str::to_owned);
        assert_eq!(["http://a", "http://c"].map(|url| streams_to(url, &held)), [2, 1]);
    }
}
