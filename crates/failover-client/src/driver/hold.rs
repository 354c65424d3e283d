//! Holds back what must not go to a node before the list of nodes is known to be current.

use futures_channel::oneshot;

#[derive(Default)]
pub(super) struct Hold {
    /// The tasks that wait for its end; `None` while nothing is held back.
    waiting: Option<Vec<oneshot::Sender<()>>>,
}

impl Hold {
    pub fn begin(&mut self) {
        self.waiting.get_or_insert_default();
    }

    /// Dropping the senders wakes the tasks.
    pub fn end(&mut self) {
        self.waiting = None;
    }

    /// Returns what resolves when the hold ends; `None` if there is none.
    pub fn wait(&mut self) -> Option<oneshot::Receiver<()>> {
        let waiting = self.waiting.as_mut()?;
        let (sender, ended) = oneshot::channel();
        waiting.push(sender);
        Some(ended)
    }
}
