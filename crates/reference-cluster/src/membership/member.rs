//! A node's entry in Raft's membership.

use openraft::BasicNode;
use serde::{Deserialize, Serialize};

/// The disk and the addresses of a node that has been replaced or has moved.
///
/// It is stored as JSON in the address of a [`BasicNode`], which earlier builds replicate without reading it. The entry of
/// a founder that has not moved is just its URL.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Member {
    /// The id of its disk; `None` for a founder.
    pub disk: Option<String>,
    /// The node's own entry in its `--peers`.
    pub url: String,
    /// Its address for clients.
    pub public_url: String,
    /// The node's own entry in its `--private-urls`.
    pub private_url: Option<String>,
}

impl Member {
    /// Reads an entry; `None` for a founder that has not moved.
    pub(crate) fn of(entry: &BasicNode) -> Option<Self> {
        serde_json::from_str(&entry.addr).ok()
    }

    /// Returns the id of the disk that an entry names; `None` for a founder.
    pub(crate) fn disk_of(entry: &BasicNode) -> Option<String> {
        Self::of(entry)?.disk
    }

    pub(super) fn to_entry(&self) -> Result<BasicNode, serde_json::Error> {
        serde_json::to_string(self).map(BasicNode::new)
    }

    /// Returns whether `entry` names this member's disk and addresses.
    pub(super) fn matches(&self, entry: &BasicNode) -> bool {
        match Self::of(entry) {
            Some(listed) => listed == *self,
            None => self.disk.is_none() && self.url == entry.addr,
        }
    }
}
