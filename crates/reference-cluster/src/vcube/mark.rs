//! The position in a node's messages.

use serde::{Deserialize, Serialize};

/// A position in the messages of one node. A later start is greater than any position within an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "(u64, u64)", into = "(u64, u64)")]
pub struct Mark {
    /// The number of the node's start, from 1, as stored on its disk. Messages are numbered from 1 again after a
    /// restart.
    pub start: u64,
    /// The number of messages sent since that start.
    pub count: u64,
}

impl Mark {
    /// Returns the previous position; `None` for the first message of a start.
    pub fn previous(self) -> Option<Self> {
        (self.count > 1).then(|| Self { count: self.count - 1, ..self })
    }

    pub fn next(self) -> Self {
        Self { count: self.count + 1, ..self }
    }
}

impl From<(u64, u64)> for Mark {
    fn from((start, count): (u64, u64)) -> Self {
        Self { start, count }
    }
}

impl From<Mark> for (u64, u64) {
    fn from(mark: Mark) -> Self {
        (mark.start, mark.count)
    }
}
