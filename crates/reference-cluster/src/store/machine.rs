//! The state machine for Raft: applies entries to [`State`], and creates and installs snapshots.

use std::io::Cursor;
use std::sync::{Arc, Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

use openraft::storage::{RaftStateMachine, Snapshot};
use openraft::{
    Entry, EntryPayload, LogId, OptionalSend, RaftSnapshotBuilder, SnapshotMeta, StorageError, StorageIOError,
    StoredMembership,
};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::changes::Changes;
use super::entry::Proposal;
use super::state::{Reply, State};
use super::{Disk, META, NodeId, StoreError, TypeConfig};
use crate::clock;
use crate::meters::Meters;

const SNAPSHOT: &str = "snapshot";

type Membership = StoredMembership<NodeId, openraft::BasicNode>;

/// A snapshot as stored on disk and sent over the network.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Image {
    applied: Option<LogId<NodeId>>,
    membership: Membership,
    state: State,
    #[serde(skip)]
    changes: Changes,
}

impl Image {
    /// Returns a stored image, about whose past nothing is known.
    fn restored(self) -> Self {
        Self { changes: Changes::after(self.index()), ..self }
    }

    fn apply(&mut self, index: u64, proposal: Proposal) -> Reply {
        let vehicle = self.state.vehicle_of(&proposal.command.action);
        let reply = self.state.apply_proposal(index, proposal);
        if let Some(id) = vehicle {
            let exists = self.state.vehicles.contains_key(&id);
            self.changes.record(index, id, exists);
        }
        reply
    }

    /// Returns the index of the last applied entry; 0 without any.
    fn index(&self) -> u64 {
        self.applied.map_or(0, |id| id.index)
    }

    fn meta(&self) -> SnapshotMeta<NodeId, openraft::BasicNode> {
        SnapshotMeta {
            last_log_id: self.applied,
            last_membership: self.membership.clone(),
            snapshot_id: self.applied.map_or_else(|| "empty".to_owned(), |id| id.to_string()),
        }
    }
}

/// The state as read by the HTTP handlers. Clones share the same state.
#[derive(Clone)]
pub struct SharedState {
    image: Arc<RwLock<Image>>,
    applied: Arc<watch::Sender<u64>>,
}

impl SharedState {
    /// Calls `read` with the state. It must be short, because it holds a lock.
    pub fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        read(&self.image().state)
    }

    /// Calls `read` like [`SharedState::read`], with what has changed and with the log index of exactly this state.
    pub(crate) fn read_with_changes<T>(&self, read: impl FnOnce(&State, &Changes, u64) -> T) -> T {
        let image = self.image();
        read(&image.state, &image.changes, image.index())
    }

    /// Returns the members of the cluster as of the last applied entry.
    pub(crate) fn members(&self) -> Membership {
        self.image().membership.clone()
    }

    /// Returns the highest log index applied at this node.
    pub fn applied_index(&self) -> u64 {
        *self.applied.borrow()
    }

    /// Waits until `index` has been applied at this node. Returns false after `limit`.
    pub async fn wait_applied(&self, index: u64, limit: Duration) -> bool {
        let mut applied = self.applied.subscribe();
        matches!(tokio::time::timeout(limit, applied.wait_for(|now| *now >= index)).await, Ok(Ok(_)))
    }

    /// Returns a receiver that is notified whenever entries have been applied.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    // A poisoned lock means that a reader panicked. The state is intact, because only `apply` modifies it.
    fn image(&self) -> RwLockReadGuard<'_, Image> {
        self.image.read().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    fn image_mut(&self) -> RwLockWriteGuard<'_, Image> {
        self.image.write().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    fn announce(&self) {
        let index = self.image().index();
        self.applied.send_replace(index);
    }
}

/// The state machine with its snapshots.
#[derive(Clone)]
pub struct Machine {
    disk: Disk,
    shared: SharedState,
    /// The log index of the snapshot on disk. Accessed only by the thread of the disk.
    stored_index: Arc<Mutex<u64>>,
    meters: Arc<Meters>,
    started_ms: u64,
}

impl Machine {
    /// Restores the snapshot on disk, or starts empty.
    ///
    /// # Errors
    /// Returns an error when the snapshot cannot be read.
    pub async fn new(disk: Disk, meters: Arc<Meters>) -> Result<Self, StoreError> {
        let image = disk.meta::<Image>(SNAPSHOT).await?.unwrap_or_default().restored();
        let index = image.index();
        let shared = SharedState { image: Arc::new(RwLock::new(image)), applied: Arc::new(watch::Sender::new(index)) };
        Ok(Self { disk, shared, stored_index: Arc::new(Mutex::new(index)), meters, started_ms: clock::now_ms() })
    }

    pub fn shared(&self) -> SharedState {
        self.shared.clone()
    }

    /// Stores the snapshot of the state at `index`, unless a newer one is stored. A snapshot that is being built can
    /// be overtaken by one from the leader, after which the log no longer contains the entries between the two.
    async fn keep(&self, index: u64, bytes: Arc<Vec<u8>>) -> Result<(), StoreError> {
        let stored_index = self.stored_index.clone();
        self.disk
            .run(move |database| {
                let mut stored_index = stored_index.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
                if index < *stored_index {
                    return Ok(());
                }
                let write = database.begin_write()?;
                write.open_table(META)?.insert(SNAPSHOT, bytes.as_slice())?;
                write.commit()?;
                *stored_index = index;
                Ok(())
            })
            .await
    }
}

impl RaftSnapshotBuilder<TypeConfig> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError<NodeId>> {
        let failed = |error: StoreError| StorageIOError::write_snapshot(None, &error);
        // A copy is serialised, so that requests do not have to wait while a large state is written as JSON.
        let image = self.shared.image().clone();
        let (meta, index) = (image.meta(), image.index());
        let written = tokio::task::spawn_blocking(move || serde_json::to_vec(&image)).await;
        let bytes =
            written.map_err(StoreError::from).and_then(|json| json.map_err(StoreError::from)).map_err(failed)?;
        let bytes = Arc::new(bytes);
        self.keep(index, bytes.clone()).await.map_err(failed)?;
        Ok(Snapshot { meta, snapshot: Box::new(Cursor::new(Arc::unwrap_or_clone(bytes))) })
    }
}

impl RaftStateMachine<TypeConfig> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId<NodeId>>, Membership), StorageError<NodeId>> {
        let image = self.shared.image();
        Ok((image.applied, image.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<Reply>, StorageError<NodeId>>
    where
        I: IntoIterator<Item = Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut replies = Vec::new();
        {
            let mut image = self.shared.image_mut();
            for entry in entries {
                image.applied = Some(entry.log_id);
                replies.push(match entry.payload {
                    EntryPayload::Blank => Reply::default(),
                    EntryPayload::Membership(membership) => {
                        image.membership = StoredMembership::new(Some(entry.log_id), membership);
                        Reply::default()
                    }
                    EntryPayload::Normal(proposal) => {
                        let proposed_ms = proposal.command.at_ms;
                        let reply = image.apply(entry.log_id.index, proposal);
                        // What a node catches up on after its start is not part of the present throughput. A write that
                        // has waited for a majority is.
                        if proposed_ms >= self.started_ms {
                            self.meters.applied(reply.effect);
                        }
                        reply
                    }
                });
            }
        }
        self.shared.announce();
        Ok(replies)
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError<NodeId>> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<NodeId, openraft::BasicNode>,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError<NodeId>> {
        let bytes = Arc::new(snapshot.into_inner());
        let signature = Some(meta.signature());
        let image: Image =
            serde_json::from_slice(&bytes).map_err(|error| StorageIOError::read_snapshot(signature.clone(), &error))?;
        self.keep(image.index(), bytes).await.map_err(|error| StorageIOError::write_snapshot(signature, &error))?;
        *self.shared.image_mut() = image.restored();
        self.shared.announce();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError<NodeId>> {
        let stored: Option<Image> =
            self.disk.meta(SNAPSHOT).await.map_err(|error| StorageIOError::read_snapshot(None, &error))?;
        let Some(image) = stored else { return Ok(None) };
        let bytes = serde_json::to_vec(&image).map_err(|error| StorageIOError::read_snapshot(None, &error))?;
        Ok(Some(Snapshot { meta: image.meta(), snapshot: Box::new(Cursor::new(bytes)) }))
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;
    use std::task::Poll;

    use openraft::CommittedLeaderId;

    use super::*;

    /// Returns a snapshot of an empty state at `index`, as another node would send it.
    fn snapshot(index: u64) -> (SnapshotMeta<NodeId, openraft::BasicNode>, Box<Cursor<Vec<u8>>>) {
        let image = Image { applied: Some(LogId::new(CommittedLeaderId::new(1, 0), index)), ..Image::default() };
        (image.meta(), Box::new(Cursor::new(serde_json::to_vec(&image).unwrap())))
    }

    #[tokio::test]
    async fn a_snapshot_that_was_overtaken_by_a_newer_one_while_it_was_built_is_not_stored() {
        let folder = tempfile::tempdir().unwrap();
        let disk = Disk::open(folder.path()).unwrap();
        let mut machine = Machine::new(disk.clone(), Arc::default()).await.unwrap();
        let (meta, bytes) = snapshot(5);
        machine.install_snapshot(&meta, bytes).await.unwrap();

        let mut builder = machine.get_snapshot_builder().await;
        let mut building = std::pin::pin!(builder.build_snapshot());
        let begun = poll_fn(|context| Poll::Ready(building.as_mut().poll(context).is_pending())).await;
        assert!(begun, "the state at index 5 has been copied");
        let (meta, bytes) = snapshot(9);
        machine.install_snapshot(&meta, bytes).await.unwrap();
        assert_eq!(building.await.unwrap().meta.last_log_id.unwrap().index, 5);

        let restarted = Machine::new(disk, Arc::default()).await.unwrap();
        assert_eq!(restarted.shared().applied_index(), 9);
    }
}
