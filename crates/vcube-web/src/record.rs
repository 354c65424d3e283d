//! What has happened to the cluster, as this gateway has seen it.
//!
//! The `recorder` turns the monitor's status into entries. They are kept in memory as [`Content`], from which `publish` serves
//! `/status.json`. With `--state`, a thread copies the content to the `disk`, so that no request waits for that.

mod content;
mod disk;
pub mod publish;
mod recorder;

use std::path::Path;
use std::sync::{Arc, Mutex};

use status_record::{Kind, Storage};

use crate::locked;
use crate::node::Node;
use content::{Content, Machine};
use disk::Writer;
pub use disk::warning;
pub use recorder::Moment;
use recorder::Recorder;

/// Dropping it waits until it is saved and its file is closed.
pub struct Record {
    content: Arc<Mutex<Content>>,
    recorder: Recorder,
    writer: Option<Writer>,
}

impl Record {
    /// Continues the record in `folder`, if there is one. A folder that cannot be used is logged, published and tried again.
    pub fn open(folder: Option<&Path>) -> Self {
        let content = Arc::default();
        let writer = folder.map(|folder| Writer::start(folder, &content));
        Self { content, recorder: Recorder::new(0), writer }
    }

    /// Returns whether bookings were failing when the last run ended, a moment ago.
    pub fn were_bookings_failing(&self, now_ms: u64) -> bool {
        locked(&self.content).was_just_open(Kind::FailingBookings, now_ms)
    }

    /// Begins a time of watching `nodes`. What was open ends when it was last seen.
    pub fn begin_run(&mut self, nodes: &[Node], now_ms: u64) {
        let machine = |(index, node): (usize, &Node)| Machine {
            name: Some(node.label.clone()).filter(|label| *label != index.to_string()),
            address: node.upstream.address.to_string(),
        };

        let mut content = locked(&self.content);
        content.keys = nodes.iter().map(|node| node.key.clone()).collect();
        let began_ms = content.begin_run(nodes.iter().enumerate().map(machine).collect(), now_ms);
        self.recorder = Recorder::new(began_ms);
    }

    pub fn follow(&mut self, moment: &Moment<'_>) {
        let ended = self.recorder.follow(moment);
        let has_news = !ended.is_empty();
        locked(&self.content).update(self.recorder.open(), ended, moment.attempts, moment.now_ms);
        if let Some(writer) = self.writer.as_ref().filter(|_| has_news) {
            writer.save_now();
        }
    }

    pub fn storage(&self) -> Storage {
        locked(&self.content).storage
    }
}
