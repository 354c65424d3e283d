//! Drills simulate the failure of a node for this page alone and for a limited time: the node appears to be dead,
//! hanging, slow or faulty. The failover core is not informed and observes exactly what it would observe of such a
//! node.

mod observation;

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::LocalBoxFuture;

use crate::http::{Incoming, Request, Runtime, Transport, TransportError};
use failover::{Timestamp, Trace};

pub use observation::Observation;

/// How a node fails in a drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrillKind {
    /// Connections to the node are refused.
    Dead,
    /// The node accepts requests but never answers them.
    Hung,
    /// The node's answers are delayed by [`DrillKind::DELAY`].
    Slow,
    /// The node answers 500.
    Status500,
    /// The node answers 503 without a `Retry-After`.
    Status503,
}

impl DrillKind {
    /// Every kind.
    pub const ALL: [Self; 5] = [Self::Dead, Self::Hung, Self::Slow, Self::Status500, Self::Status503];

    /// The delay of a slow node's answers: far more than a healthy node needs, and less than every timeout.
    pub const DELAY: Duration = Duration::from_secs(1);

    /// Returns the name of the kind in scripts and test hooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Dead => "dead",
            Self::Hung => "hung",
            Self::Slow => "slow",
            Self::Status500 => "500",
            Self::Status503 => "503",
        }
    }

    /// Returns the kind with this name.
    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == word)
    }
}

/// A drill of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drill {
    /// The base URL of the node.
    pub url: Arc<str>,
    /// How the node fails.
    pub kind: DrillKind,
    /// When the drill began.
    pub began: Timestamp,
    /// When the drill ends automatically.
    pub until: Timestamp,
}

impl Drill {
    /// The least length of a drill.
    pub const SHORTEST: Duration = Duration::from_secs(10);
    /// The greatest length of a drill.
    pub const LONGEST: Duration = Duration::from_secs(120);
}

/// Why a drill was not started. Nothing has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the comment of a variant explains its fields")]
pub enum DrillError {
    /// The list has no node at this index.
    OutOfRange { index: usize, nodes: usize },
    /// The requested length is less than [`Drill::SHORTEST`] or more than [`Drill::LONGEST`].
    Length { asked: Duration },
    /// No other node is usable, so the drill would cause an outage.
    NoOther,
    /// The node has failed by itself, so there is nothing to observe.
    Failed,
}

impl fmt::Display for DrillError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OutOfRange { index, nodes } => write!(f, "node {index}: the list has {nodes} nodes, counted from 0"),
            Self::Length { asked } => write!(
                f,
                "a drill of {} s: it lasts from {} to {} s",
                asked.as_secs(),
                Drill::SHORTEST.as_secs(),
                Drill::LONGEST.as_secs()
            ),
            Self::NoOther => f.write_str("no other node is usable: requests would have nowhere to go"),
            Self::Failed => f.write_str("the node has already failed"),
        }
    }
}

impl std::error::Error for DrillError {}

/// The drills of this page, at most one per node.
#[derive(Default)]
pub struct Drills(RefCell<Vec<Entry>>);

/// How calls were affected by a drill. Only calls with at least one attempt to its node are counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DrillImpact {
    /// The number of such calls.
    pub calls: u32,
    /// The number of these calls that ended without an answer.
    pub failed: u32,
    /// The duration of the slowest of these calls; `None` when there was none.
    pub longest: Option<Duration>,
}

struct Entry {
    drill: Drill,
    /// Base URLs of other nodes whose paths are below this node's. Requests to them are not affected.
    nested_urls: Vec<Arc<str>>,
    impact: DrillImpact,
}

impl Entry {
    fn affects(&self, url: &str) -> bool {
        is_under(url, &self.drill.url) && !self.nested_urls.iter().any(|nested| is_under(url, nested))
    }
}

impl Drills {
    /// Starts `drill`, replacing any drill of the same node. `listed` are the base URLs of all nodes.
    pub fn begin(&self, drill: Drill, listed: impl Iterator<Item = Arc<str>>) {
        self.0.borrow_mut().retain(|entry| entry.drill.url != drill.url);

        let nested_urls = listed.filter(|other| *other != drill.url && is_under(other, &drill.url)).collect();
        self.0.borrow_mut().push(Entry { drill, nested_urls, impact: DrillImpact::default() });
    }

    /// Ends the drill of the node at `url`, if there is one.
    pub fn end(&self, url: &str, now: Timestamp) {
        for entry in self.0.borrow_mut().iter_mut().filter(|entry| *entry.drill.url == *url) {
            entry.drill.until = entry.drill.until.min(now);
        }
    }

    /// Returns the last drill of the node at `url` and its effect on calls so far. A finished drill is kept until the
    /// next one.
    pub fn last(&self, url: &str) -> Option<(Drill, DrillImpact)> {
        let entries = self.0.borrow();
        entries.iter().find(|entry| *entry.drill.url == *url).map(|entry| (entry.drill.clone(), entry.impact))
    }

    /// Records a call that ended at `now` after `waited`, with these attempts.
    pub fn call_ended(&self, trace: &Trace, waited: Duration, failed: bool, now: Timestamp) {
        let submitted_at = now.saturating_sub(waited);

        for Entry { drill, impact, .. } in self.0.borrow_mut().iter_mut() {
            let period = drill.began..drill.until;
            let was_affected = trace
                .iter()
                .any(|step| step.node == drill.url && period.contains(&(submitted_at + step.started_after)));
            if was_affected {
                impact.calls += 1;
                impact.failed += u32::from(failed);
                impact.longest = impact.longest.max(Some(waited));
            }
        }
    }

    /// Returns the active drills, in the order in which they began.
    pub fn active(&self, now: Timestamp) -> Vec<Drill> {
        self.0.borrow().iter().map(|entry| entry.drill.clone()).filter(|drill| now < drill.until).collect()
    }

    /// Returns whether a drill is active or ended less than `within` ago.
    pub fn is_recent(&self, now: Timestamp, within: Duration) -> bool {
        self.0.borrow().iter().any(|entry| now < entry.drill.until + within)
    }

    /// Returns how a request to `url` fails at `now`; `None` when no drill affects it.
    pub fn of_request(&self, url: &str, now: Timestamp) -> Option<DrillKind> {
        let entries = self.0.borrow();
        let entry = entries.iter().find(|entry| now < entry.drill.until && entry.affects(url))?;
        Some(entry.drill.kind)
    }
}

/// Returns whether `url` is `base`, or a path, query or fragment below it.
fn is_under(url: &str, base: &str) -> bool {
    url.strip_prefix(base).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?', '#']))
}

/// A transport that simulates the failures of the active drills. Nothing is sent to a node that appears to be dead, hanging
/// or faulty, so that it cannot apply a write.
pub(crate) struct DrillTransport {
    pub transport: Rc<dyn Transport>,
    pub drills: Rc<Drills>,
    pub runtime: Rc<dyn Runtime>,
}

impl DrillTransport {
    fn send_slowly(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let sending = self.transport.send(Request { progress: None, ..request });
        let runtime = Rc::clone(&self.runtime);

        Box::pin(async move {
            let result = sending.await;
            runtime.sleep(DrillKind::DELAY).await;

            let incoming = result?;
            Ok(incoming.on_complete(|response| response.took = response.took.map(|took| took + DrillKind::DELAY)))
        })
    }
}

impl Transport for DrillTransport {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        const ERROR: &str = r#"{"error":"drill","message":"This node fails in a drill"}"#;

        match self.drills.of_request(&request.url, self.runtime.now()) {
            None => self.transport.send(request),
            Some(DrillKind::Dead) => Box::pin(async { Err(TransportError::Network) }),
            Some(DrillKind::Hung) => Box::pin(std::future::pending()),
            Some(DrillKind::Status500) => Box::pin(async { Ok(Incoming::new(500, ERROR)) }),
            Some(DrillKind::Status503) => Box::pin(async { Ok(Incoming::new(503, ERROR)) }),
            Some(DrillKind::Slow) => self.send_slowly(request),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn drills(listed: &[&str]) -> Drills {
        let drill = Drill {
            url: listed[0].into(),
            kind: DrillKind::Dead,
            began: Timestamp::ZERO,
            until: Timestamp::from_millis(10_000),
        };
        let drills = Drills::default();
        drills.begin(drill, listed.iter().map(|url| Arc::from(*url)));
        drills
    }

    #[test]
    fn a_drill_affects_only_its_node_even_if_base_urls_are_nested() {
        let drills = drills(&["http://a", "http://a/node/1", "http://a:81"]);
        let of = |url| drills.of_request(url, Timestamp::ZERO);
        assert_eq!(of("http://a/api/health"), Some(DrillKind::Dead));
        assert_eq!(of("http://a/node/10/api/health"), Some(DrillKind::Dead), "a path, not another node");
        for spared in ["http://a/node/1/api/health", "http://a:81/api/health", "http://ab/api/health", "/config.json"] {
            assert_eq!(of(spared), None, "{spared}");
        }
    }

    #[test]
    fn a_drill_ends_by_itself_or_by_hand_and_a_second_one_of_a_node_takes_its_place() {
        let drills = drills(&["http://a"]);
        let last = Timestamp::from_millis(9_999);
        assert_eq!(drills.active(last).len(), 1);
        assert_eq!(drills.of_request("http://a/x", Timestamp::from_millis(10_000)), None);
        assert!(drills.active(Timestamp::from_millis(10_000)).is_empty());
        let slow = Drill { url: "http://a".into(), kind: DrillKind::Slow, began: last, until: last + Drill::SHORTEST };
        drills.begin(slow.clone(), std::iter::once("http://a".into()));
        assert_eq!(drills.active(last), [slow]);
        drills.end("http://a", last);
        assert!(drills.active(last).is_empty());
        assert_eq!(drills.last("http://a").map(|(drill, _)| drill.until), Some(last));
    }

    #[test]
    fn parse_is_the_inverse_of_as_str() {
        for kind in DrillKind::ALL {
            assert_eq!(DrillKind::parse(kind.as_str()), Some(kind));
        }
        assert_eq!(DrillKind::parse("down"), None);
    }
}
