//! Holds back what must not go to a node before the list of nodes is known to be current, or before that node is known to
//! belong to the cluster.

use failover::NodeId;
use futures_channel::oneshot;

use super::Driver;

#[derive(Default)]
pub(super) struct Hold {
    /// The tasks that wait for its end; `None` while nothing is held back.
    waiting: Option<Vec<oneshot::Sender<()>>>,
}

impl Driver {
    /// Returns whether the node at `base` reports another cluster, which must not receive anything about the user.
    pub fn is_foreign(&self, base: &str) -> bool {
        let core = self.0.core.borrow();
        let node = core.find(base).and_then(|(index, ..)| core.node_at(index));
        node.is_some_and(|node| core.is_foreign(node))
    }

    /// Begins or ends a time in which only health checks and public reads are sent.
    pub(crate) fn hold_secrets(&self, holds: bool) {
        let mut hold = self.0.hold.borrow_mut();
        if holds { hold.begin() } else { hold.end() }
    }

    /// Resolves when secrets are no longer held back. Returns whether they were.
    pub(super) async fn until_released(&self) -> bool {
        let Some(ended) = self.0.hold.borrow_mut().wait() else { return false };
        // An error is the signal.
        let _ = ended.await;
        true
    }

    /// Resolves when a request that `may_be_secret` can go to the node at `base`, and [`Driver::is_foreign`] is known. Returns
    /// `false` if the node has left the list meanwhile.
    pub(crate) async fn until_trusted(&self, base: &str, may_be_secret: bool) -> bool {
        let mut has_waited = may_be_secret && self.until_released().await;
        if let Some((index, node)) = self.unconfirmed(base) {
            self.command(|core, now| core.ask_for_probe_of(index, now));
            self.checks_of([node]).await;
            has_waited = true;
        }

        !has_waited || self.0.core.borrow().find(base).is_some()
    }

    /// Returns the position and the id of the node at `base`, if its first check has yet to show its cluster.
    fn unconfirmed(&self, base: &str) -> Option<(usize, NodeId)> {
        let core = self.0.core.borrow();
        let (index, ..) = core.find(base)?;
        Some((index, core.node_at(index).filter(|node| core.is_unconfirmed(*node))?))
    }
}

impl Hold {
    fn begin(&mut self) {
        self.waiting.get_or_insert_default();
    }

    /// Dropping the senders wakes the tasks.
    fn end(&mut self) {
        self.waiting = None;
    }

    /// Returns what resolves when the hold ends; `None` if there is none.
    fn wait(&mut self) -> Option<oneshot::Receiver<()>> {
        let waiting = self.waiting.as_mut()?;
        let (sender, ended) = oneshot::channel();
        waiting.push(sender);
        Some(ended)
    }
}
