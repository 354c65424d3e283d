//! Which node a disk belongs to, and what tells it from the other disks that have served under the same node id.

use std::collections::BTreeSet;
use std::io;

use redb::{Database, Durability, ReadableTableMetadata as _};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use super::log::VOTE;
use super::{Disk, LOG, NodeId, StoreError, read_meta, write_meta};
use crate::auth;

const IDENTITY: &str = "identity";
const OWNER: &str = "owner";

/// The identity of a disk. It belongs either to a founder of the cluster or to the replacement of a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct DiskIdentity {
    /// Chosen at random when the disk is first used.
    pub id: String,
    /// If this disk is a founder's, the ids of the disks that were empty when the cluster was created.
    pub founders: Option<BTreeSet<String>>,
}

impl DiskIdentity {
    /// Returns the id under which Raft's membership lists this disk. Those of founders are listed without one.
    pub(crate) fn listed_as(&self) -> Option<String> {
        self.founders.is_none().then(|| self.id.clone())
    }
}

impl Disk {
    /// Notes that this disk belongs to `node`, which is durable with the next sync. Earlier builds stored no owner.
    ///
    /// # Errors
    /// Returns an error when it holds the votes or the log of another node. With those, `node` would forget what it has promised.
    pub(crate) async fn claim(&self, node: NodeId) -> Result<(), StoreError> {
        self.run(move |database| match read_meta::<NodeId>(database, OWNER)? {
            Some(owner) if owner == node => Ok(()),
            Some(owner) if has_raft_state(database)? => Err(StoreError::Io(io::Error::other(format!(
                "it belongs to node {owner}. Correct --id or --data, or start node {node} with an empty folder, so that it \
                 copies the data from the others"
            )))),
            _ => write_meta(database, OWNER, &serde_json::to_vec(&node)?, Durability::None),
        })
        .await
    }

    /// Returns the identity of this disk. An empty one is given an identity, which is durable with the next sync.
    pub(crate) async fn identity(&self) -> Result<DiskIdentity, StoreError> {
        self.run(|database| {
            if let Some(identity) = read_meta(database, IDENTITY)? {
                return Ok(identity);
            }

            // Earlier builds stored no identity, and had no members but the founders.
            if has_raft_state(database)? {
                return Ok(DiskIdentity { id: String::new(), founders: Some(BTreeSet::new()) });
            }

            let identity = DiskIdentity { id: auth::random_id("d-"), founders: None };
            write_meta(database, IDENTITY, &serde_json::to_vec(&identity)?, Durability::None)?;
            Ok(identity)
        })
        .await
    }

    /// Stores the identity, and syncs it.
    pub(crate) async fn keep_identity(&self, identity: &DiskIdentity) -> Result<(), StoreError> {
        let json = serde_json::to_vec(identity)?;
        self.run(move |database| write_meta(database, IDENTITY, &json, Durability::Immediate)).await
    }
}

fn has_raft_state(database: &Database) -> Result<bool, StoreError> {
    let has_voted = read_meta::<IgnoredAny>(database, VOTE)?.is_some();
    let has_entries = !database.begin_read()?.open_table(LOG)?.is_empty()?;
    Ok(has_voted || has_entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_disk_changes_its_owner_only_until_it_has_voted() {
        let folder = tempfile::tempdir().unwrap();
        let disk = Disk::open(folder.path()).unwrap();
        disk.claim(0).await.unwrap();
        disk.claim(1).await.unwrap();

        disk.run(|database| write_meta(database, VOTE, b"{}", Durability::None)).await.unwrap();
        assert!(disk.claim(0).await.unwrap_err().to_string().contains("belongs to node 1"));
        disk.claim(1).await.unwrap();
    }
}
