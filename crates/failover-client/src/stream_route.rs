//! Selects the node on which a stream is opened, based on the results of earlier connections.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::sse;
use failover::{ClusterSnapshot, Duration, NodeState};

/// The timeout for the first byte of a stream. A node sends its first bytes immediately, and a heartbeat after five
/// seconds, so a stream that has delivered nothing for this long is buffered by a proxy, unless this is the case on all
/// nodes.
pub const FIRST_BYTE: Duration = Duration::from_secs(7);

/// The limit for nodes that have not reported the feature `event-id`. Frameworks may send nothing before the first event or
/// comment, and one comment every 15 seconds is what the HTML standard advises.
const FIRST_BYTE_WITHOUT_EVENT_IDS: Duration = Duration::from_secs(17);

/// The silence after which a stream without regular heartbeats moves to another node: just longer than those 15 seconds.
const IDLE_TIMEOUT: Duration = Duration::from_secs(16);
/// How often that timeout doubles. It does so each time it expires, because the backend may send no heartbeats at all.
const MAX_IDLE_DOUBLINGS: u32 = 4;

/// The time after which all nodes are asked again when none of them offers the stream. The cluster may be in the
/// middle of a rolling upgrade.
pub const ASKED_AGAIN: Duration = Duration::from_secs(60);

/// What the status and the headers of the response to a request for a stream mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Head {
    /// The response is a stream.
    Stream,
    /// The node is temporarily unable to serve the stream.
    NotNow,
    /// The node does not offer this stream.
    NotOffered,
}

impl Head {
    /// Evaluates the status and the `Content-Type` of a response.
    pub fn of(status: u16, content_type: Option<&str>) -> Self {
        match status {
            200 if content_type.is_some_and(sse::is_event_stream) => Self::Stream,
            408 | 425 | 429 | 500 | 502..=599 => Self::NotNow,
            _ => Self::NotOffered,
        }
    }
}

/// How suitable a node is for a stream, from the best to the worst. A node is *avoided* if the last connection has
/// failed there, or if one has delivered nothing.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    CurrentAndUsable,
    Usable,
    CurrentButAvoided,
    /// The node is not usable, but has not failed either.
    InDoubt,
    CurrentButUnusable,
    Failed,
    Avoided,
}

/// What is known about the nodes with regard to one stream.
#[derive(Debug, Default)]
pub struct StreamRoute {
    /// The node on which the last connection failed.
    last_failed: Option<Arc<str>>,
    /// Nodes that do not offer the stream.
    not_offered: BTreeSet<Arc<str>>,
    /// Nodes on which the stream was opened but delivered nothing.
    silent: BTreeSet<Arc<str>>,
    /// How often the idle timeout has expired.
    idle_timeouts: u32,
}

impl StreamRoute {
    /// Returns the node on which to open the stream: the current node, otherwise the first usable one. If possible it
    /// avoids the node where the stream has just failed and nodes that delivered nothing. Returns `None` when no node
    /// of this cluster may offer the stream.
    pub fn choose(&self, snapshot: &ClusterSnapshot) -> Option<usize> {
        let candidates = (0..snapshot.nodes.len()).filter(|index| self.may_offer_stream(snapshot, *index));
        candidates.min_by_key(|index| self.rank(snapshot, *index))
    }

    fn rank(&self, snapshot: &ClusterSnapshot, index: usize) -> Rank {
        let node = &snapshot.nodes[index];
        let is_current = snapshot.current == Some(index);
        let is_usable = node.state.usable();
        let is_avoided = self.last_failed.as_ref() == Some(&node.url) || self.silent.contains(&*node.url);

        if is_usable && !is_avoided {
            if is_current { Rank::CurrentAndUsable } else { Rank::Usable }
        } else if is_usable && is_current {
            Rank::CurrentButAvoided
        } else if !is_avoided && node.state != NodeState::Failed {
            Rank::InDoubt
        } else if is_current {
            Rank::CurrentButUnusable
        } else if !is_avoided {
            Rank::Failed
        } else {
            Rank::Avoided
        }
    }

    fn may_offer_stream(&self, snapshot: &ClusterSnapshot, index: usize) -> bool {
        let node = &snapshot.nodes[index];
        !node.foreign && !self.not_offered.contains(&*node.url)
    }

    /// Records that the connection to `url` broke off or could not be established.
    pub fn failed_at(&mut self, url: Arc<str>) {
        self.last_failed = Some(url);
    }

    /// Records that the node at `url` does not offer the stream.
    pub fn not_offered_at(&mut self, url: Arc<str>) {
        self.not_offered.insert(url);
    }

    /// Returns whether no node of this cluster offers the stream.
    pub fn nobody_offers_it(&self, snapshot: &ClusterSnapshot) -> bool {
        let mut ours = snapshot.nodes.iter().filter(|node| !node.foreign).peekable();
        ours.peek().is_some() && ours.all(|node| self.not_offered.contains(&*node.url))
    }

    /// Allows every node to be asked for the stream again.
    pub fn ask_all_again(&mut self) {
        self.not_offered.clear();
    }

    /// Applies the timeout for the first byte: returns whether a stream from `url` that has delivered nothing for
    /// `waited` should move to another node. It stays if every other node was just as silent, because nothing can be
    /// gained.
    pub fn leaves_mute(&mut self, snapshot: &ClusterSnapshot, url: &Arc<str>, waited: Duration) -> bool {
        let node = snapshot.nodes.iter().find(|node| node.url == *url);
        let health = node.and_then(|node| node.health.as_ref());
        let has_event_ids = health.is_some_and(|health| health.features.event_id);
        let timeout = if has_event_ids { FIRST_BYTE } else { FIRST_BYTE_WITHOUT_EVENT_IDS };
        if waited < timeout {
            return false;
        }

        self.silent.insert(Arc::clone(url));
        (0..snapshot.nodes.len()).any(|index| self.may_deliver(snapshot, index))
    }

    fn may_deliver(&self, snapshot: &ClusterSnapshot, index: usize) -> bool {
        let node = &snapshot.nodes[index];
        self.may_offer_stream(snapshot, index) && node.state.usable() && !self.silent.contains(&*node.url)
    }

    /// Applies the idle timeout: returns whether a stream without regular heartbeats should move after this `silence`. That
    /// counts against no node.
    pub(crate) fn leaves_idle(&mut self, silence: Duration) -> bool {
        let doublings = self.idle_timeouts.min(MAX_IDLE_DOUBLINGS);
        if silence < IDLE_TIMEOUT * (1 << doublings) {
            return false;
        }

        self.idle_timeouts += 1;
        true
    }

    /// Records that the node at `url` has sent data.
    pub fn heard_from(&mut self, url: &str) {
        self.silent.remove(url);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use failover::{Failover, Features, HealthReport, NodeUrl, Policy, Timestamp};

    #[test]
    fn the_idle_timeout_of_a_stream_without_heartbeats_doubles_up_to_a_limit() {
        let mut route = StreamRoute::default();
        let mut left_after = || (1..).find(|seconds| route.leaves_idle(Duration::from_secs(*seconds)));
        assert_eq!([(); 6].map(|()| left_after()), [16, 32, 64, 128, 256, 256].map(Some));
    }

    fn snapshot(urls: &[&'static str]) -> ClusterSnapshot {
        let urls: Vec<NodeUrl> = urls.iter().map(|url| NodeUrl::from_normalized(*url)).collect();
        Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO).snapshot(Timestamp::ZERO)
    }

    fn after_failure_at(url: &str) -> StreamRoute {
        StreamRoute { last_failed: Some(url.into()), ..StreamRoute::default() }
    }

    #[test]
    fn a_stream_opens_on_the_node_in_use_and_not_where_it_just_failed() {
        let mut snapshot = snapshot(&["http://a", "http://b", "http://c"]);
        snapshot.current = Some(1);
        let failed_at_b = after_failure_at("http://b");
        assert_eq!(StreamRoute::default().choose(&snapshot), Some(1));
        assert_eq!(failed_at_b.choose(&snapshot), Some(0));
        snapshot.nodes[0].state = NodeState::Failed;
        assert_eq!(failed_at_b.choose(&snapshot), Some(2));
        snapshot.nodes[2].state = NodeState::Failed;
        assert_eq!(failed_at_b.choose(&snapshot), Some(1), "the only usable node");
        snapshot.nodes.clear();
        assert_eq!(StreamRoute::default().choose(&snapshot), None);
    }

    #[test]
    fn no_stream_opens_on_a_node_of_another_cluster_even_when_it_is_the_only_one_left() {
        let mut snapshot = snapshot(&["http://a", "http://b"]);
        snapshot.nodes[0].foreign = true;
        assert_eq!(StreamRoute::default().choose(&snapshot), Some(1));
        assert_eq!(after_failure_at("http://b").choose(&snapshot), Some(1));
        snapshot.nodes[1].foreign = true;
        assert_eq!(StreamRoute::default().choose(&snapshot), None);
    }

    /// Regression test: during a rolling upgrade, the first node without the stream ended it permanently.
    #[test]
    fn a_stream_is_not_offered_when_every_node_says_so_and_is_asked_for_again() {
        let mut snapshot = snapshot(&["http://a", "http://b", "http://c"]);
        snapshot.current = Some(0);
        snapshot.nodes[2].foreign = true;
        let mut route = StreamRoute::default();
        assert!(!route.nobody_offers_it(&snapshot));
        route.not_offered_at("http://a".into());
        assert_eq!((route.choose(&snapshot), route.nobody_offers_it(&snapshot)), (Some(1), false));
        route.failed_at("http://b".into());
        assert_eq!(route.choose(&snapshot), Some(1), "a failed node may offer the stream");
        route.not_offered_at("http://b".into());
        assert_eq!((route.choose(&snapshot), route.nobody_offers_it(&snapshot)), (None, true));
        route.ask_all_again();
        assert_eq!((route.choose(&snapshot), route.nobody_offers_it(&snapshot)), (Some(0), false));
    }

    /// Regression test: a buffering proxy forwarded the headers, but no data.
    #[test]
    fn a_stream_without_a_first_byte_moves_unless_all_nodes_were_silent() {
        let mut snapshot = snapshot(&["http://a", "http://b"]);
        let [a, b]: [Arc<str>; 2] = ["http://a".into(), "http://b".into()];
        snapshot.current = Some(0);
        let mut route = StreamRoute::default();
        assert!(!route.leaves_mute(&snapshot, &a, Duration::from_secs(15)), "a framework may send nothing before");
        let features = Features { event_id: true, ..Features::default() };
        snapshot
            .nodes
            .iter_mut()
            .for_each(|node| node.health = Some(HealthReport { features, ..HealthReport::default() }));
        assert!(!route.leaves_mute(&snapshot, &a, Duration::from_millis(6_999)));
        assert!(route.leaves_mute(&snapshot, &a, FIRST_BYTE));
        assert_eq!(route.choose(&snapshot), Some(1));
        assert!(!route.leaves_mute(&snapshot, &b, FIRST_BYTE), "the other stream was silent too");
        route.heard_from(&b);
        assert_eq!(route.choose(&snapshot), Some(1));
        route.heard_from(&a);
        assert!(route.leaves_mute(&snapshot, &b, FIRST_BYTE), "the other node does send data");
        snapshot.nodes[0].state = NodeState::Failed;
        assert!(!route.leaves_mute(&snapshot, &b, FIRST_BYTE), "a failed node is no alternative");
    }
}
