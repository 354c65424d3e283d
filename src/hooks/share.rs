//! Shares one stream of each kind between all tabs of the browser that use the same cluster. The tab that holds a Web
//! Lock reads the stream and forwards its events. When that tab is closed or hidden it releases the lock, and the next
//! waiting tab continues the stream from the same position.

use std::cell::{Cell, RefCell};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api_service::ApiService;
use crate::api_service::browser::stream::{self, SharedResume, Stream, StreamEvent, StreamKind};
use crate::api_service::sse::Novelty;
use crate::browser::channel::Channel;
use crate::browser::lock::Lock;

/// The prefix for the lock of the tab that reads a stream. The cluster and the path of the stream follow it.
pub(super) const LOCK: &str = "vcube.stream";

/// A tab's participation in a shared stream. Dropping it leaves the stream to another tab.
pub(super) struct Share {
    part: Rc<Part>,
    /// Declared last, so that the lock is released after everything else.
    _lock: Lock,
}

/// The messages between tabs, sent as JSON.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
enum Message {
    /// A new tab asks for the state of the stream.
    Hello,
    Stream(StreamEvent),
}

struct Part {
    api: ApiService,
    kind: StreamKind,
    resume: SharedResume,
    hear: Rc<dyn Fn(StreamEvent)>,
    channel: Channel,
    left: Cell<bool>,
    /// The stream, while this tab holds the lock.
    stream: RefCell<Option<Stream>>,
    /// The state of the stream that this tab reads, for tabs that join later.
    standing: RefCell<Option<StreamEvent>>,
}

impl Drop for Share {
    fn drop(&mut self) {
        self.part.left.set(true);
        self.part.stream.take();
        self.part.channel.close();
    }
}

/// Returns the part of the lock's name that distinguishes the clusters with these nodes. The order of the nodes does not
/// matter. Tabs with different builds may obtain different names, and then read streams of their own.
pub(super) fn cluster(nodes: &[Arc<str>]) -> u64 {
    let mut nodes: Vec<&str> = nodes.iter().map(|node| &**node).collect();
    failover::sort::by(&mut nodes, Ord::cmp);
    let mut hasher = DefaultHasher::new();
    nodes.hash(&mut hasher);
    hasher.finish()
}

/// Joins the shared stream of the cluster. Returns `None` where the browser has no locks (plain http on a LAN) or no
/// channels; each tab then opens a stream of its own.
pub(super) fn join(
    api: ApiService,
    cluster: u64,
    kind: StreamKind,
    resume: &SharedResume,
    hear: &Rc<dyn Fn(StreamEvent)>,
) -> Option<Share> {
    let name = format!("{LOCK}.{cluster:x}{}", kind.path());
    let part = Rc::new(Part {
        api,
        kind,
        resume: Rc::clone(resume),
        hear: Rc::clone(hear),
        channel: Channel::open(&name)?,
        left: Cell::new(false),
        stream: RefCell::default(),
        standing: RefCell::default(),
    });
    // The channel is owned by the participation, so its listener must hold only a weak reference.
    let listener = Rc::downgrade(&part);
    part.channel.listen(move |text| {
        if let Some(part) = listener.upgrade() {
            part.receive(text);
        }
    });
    let holder = Rc::clone(&part);
    let lock = Lock::claim(&name, move || holder.hold())?;
    part.channel.post_json(&Message::Hello);
    Some(Share { part, _lock: lock })
}

impl Part {
    /// Opens the stream after this tab has obtained the lock, which it holds until the share is dropped.
    fn hold(self: Rc<Self>) {
        let reader = Rc::clone(&self);
        let opened = stream::open(self.api, self.kind.path(), Rc::clone(&self.resume), move |event| reader.read(event));
        self.stream.replace(Some(opened));
    }

    /// Forwards an event of this tab's own stream to all tabs.
    fn read(&self, event: StreamEvent) {
        if self.left.get() {
            return;
        }
        self.channel.post_json(&Message::Stream(event.clone()));
        if !matches!(event, StreamEvent::Event(_) | StreamEvent::Gap) {
            self.standing.replace(Some(event.clone()));
        }
        (self.hear)(event);
    }

    /// Handles a message from another tab. One that cannot be parsed was sent by another version of the application.
    fn receive(&self, text: &str) {
        let message = serde_json::from_str(text).ok();
        let holds = self.stream.borrow().is_some();
        match message {
            Some(Message::Hello) if holds => {
                let standing = self.standing.borrow().clone();
                if let Some(standing) = standing {
                    self.channel.post_json(&Message::Stream(standing));
                }
            }
            Some(Message::Stream(event)) if !holds && self.is_news(&event) => (self.hear)(event),
            _ => {}
        }
    }

    /// Records the position reached by another tab, from which this one may have to continue. Returns whether the
    /// event is new.
    fn is_news(&self, event: &StreamEvent) -> bool {
        let mut resume = self.resume.borrow_mut();
        match event {
            StreamEvent::Event(event) => resume.see(event) == Novelty::New,
            StreamEvent::Opened { .. } => {
                resume.opened();
                true
            }
            StreamEvent::Gap => {
                resume.forget();
                true
            }
            StreamEvent::Lost | StreamEvent::Unsupported => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::sse::SseEvent;

    #[test]
    fn tabs_with_other_nodes_share_no_stream_but_those_with_another_order_do() {
        let (a, b, c) = (Arc::from("http://a"), Arc::from("http://b"), Arc::from("http://c"));
        let both = cluster(&[Arc::clone(&a), Arc::clone(&b)]);
        assert_eq!(both, cluster(&[b, Arc::clone(&a)]));
        assert_ne!(both, cluster(&[Arc::clone(&a), c]));
        assert_ne!(both, cluster(&[a]));
    }

    #[test]
    fn what_one_tab_says_another_hears() {
        let event = SseEvent { name: "message".into(), id: Some("7".into()), data: "{\"x\":\"é\"}".into() };
        let bare = SseEvent { id: None, ..event.clone() };
        for message in [
            StreamEvent::Opened { node: "http://a:1".into() },
            StreamEvent::Event(event),
            StreamEvent::Event(bare),
            StreamEvent::Gap,
            StreamEvent::Lost,
            StreamEvent::Unsupported,
        ] {
            let message = Message::Stream(message);
            let notice = serde_json::to_string(&message).and_then(|text| serde_json::from_str(&text));
            assert_eq!(notice.ok(), Some(message));
        }
    }
}
