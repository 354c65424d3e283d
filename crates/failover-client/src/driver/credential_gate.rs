//! Delays requests that may carry a token or a password until the list of nodes is known to be current, and until their
//! node is known to belong to the cluster.

use failover::NodeId;
use futures_channel::oneshot;

use super::Driver;

/// While it is closed, only probes and public reads are sent.
#[derive(Default)]
pub(super) struct CredentialGate {
    /// The tasks that wait for the gate to open; `None` while it is open.
    waiters: Option<Vec<oneshot::Sender<()>>>,
}

impl CredentialGate {
    fn close(&mut self) {
        self.waiters.get_or_insert_default();
    }

    /// Drops the senders, which wakes the waiting tasks.
    fn open(&mut self) {
        self.waiters = None;
    }

    /// Returns a receiver that resolves when the gate opens; `None` if it is open.
    fn subscribe(&mut self) -> Option<oneshot::Receiver<()>> {
        let waiters = self.waiters.as_mut()?;
        let (sender, receiver) = oneshot::channel();
        waiters.push(sender);
        Some(receiver)
    }
}

impl Driver {
    /// Returns whether the node at `base` reports another cluster, which must not receive anything about the user.
    pub fn is_foreign(&self, base: &str) -> bool {
        self.0.is_foreign(base)
    }

    pub(crate) fn set_credential_gate_closed(&self, is_closed: bool) {
        let mut gate = self.0.credential_gate.borrow_mut();
        if is_closed { gate.close() } else { gate.open() }
    }

    /// Resolves when the gate is open. Returns whether it had to wait for that.
    pub(super) async fn wait_for_credential_gate(&self) -> bool {
        let Some(opened) = self.0.credential_gate.borrow_mut().subscribe() else { return false };

        // The gate opens by dropping the sender, so the result is always an error.
        let _ = opened.await;
        true
    }

    /// Resolves when the gate lets the request pass, and [`Driver::is_foreign`] is known for the node. Returns `false`
    /// if the node has left the list meanwhile.
    pub(crate) async fn wait_until_trusted(&self, node_url: &str, may_carry_credentials: bool) -> bool {
        let mut has_waited = false;
        if may_carry_credentials {
            has_waited = self.wait_for_credential_gate().await;
        }

        if let Some((index, node)) = self.unconfirmed_node(node_url) {
            self.command(|core, now| core.ask_for_probe_of(index, now));
            self.checks_of([node]).await;
            has_waited = true;
        }

        !has_waited || self.0.core.borrow().find(node_url).is_some()
    }

    /// Returns the position and the id of a node, if its first probe has yet to show its cluster.
    fn unconfirmed_node(&self, node_url: &str) -> Option<(usize, NodeId)> {
        let core = self.0.core.borrow();
        let (index, ..) = core.find(node_url)?;
        let node = core.node_at(index)?;
        if core.is_unconfirmed(node) { Some((index, node)) } else { None }
    }
}
