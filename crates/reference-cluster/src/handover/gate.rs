//! Holds new writes and counts those in progress, so that a leader can say where its log ends for good.

use tokio::sync::watch;

#[derive(Default)]
pub(super) struct Gate(watch::Sender<Passage>);

#[derive(Default)]
struct Passage {
    closed: bool,
    inside: usize,
}

/// A write that has passed the gate. It is in progress until this is dropped.
pub(crate) struct Admitted<'a>(&'a Gate);

impl Gate {
    pub(super) fn set_closed(&self, closed: bool) {
        self.0.send_modify(|passage| passage.closed = closed);
    }

    /// Waits until the gate is open, and passes it.
    pub(super) async fn pass(&self) -> Admitted<'_> {
        loop {
            let mut passed = false;
            // Nobody waits for a write to begin, so nobody is notified.
            self.0.send_if_modified(|passage| {
                passed = !passage.closed;
                passage.inside += usize::from(passed);
                false
            });
            if passed {
                return Admitted(self);
            }
            self.until(|passage| !passage.closed).await;
        }
    }

    /// Resolves when no write is in progress.
    pub(super) async fn emptied(&self) {
        self.until(|passage| passage.inside == 0).await;
    }

    async fn until(&self, holds: impl FnMut(&Passage) -> bool) {
        // This fails only without a sender, which `self` owns.
        let _ = self.0.subscribe().wait_for(holds).await;
    }
}

impl Drop for Admitted<'_> {
    fn drop(&mut self) {
        self.0.0.send_if_modified(|passage| {
            passage.inside -= 1;
            passage.inside == 0
        });
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn a_closed_gate_holds_new_writes_and_is_empty_when_the_earlier_ones_have_ended() {
        let gate = Gate::default();
        let earlier = gate.pass().now_or_never().unwrap();
        gate.set_closed(true);
        let (mut later, mut emptied) = (pin!(gate.pass()), pin!(gate.emptied()));
        assert!(later.as_mut().now_or_never().is_none() && emptied.as_mut().now_or_never().is_none());
        drop(earlier);
        assert!(later.as_mut().now_or_never().is_none() && emptied.now_or_never().is_some());
        gate.set_closed(false);
        assert!(later.now_or_never().is_some());
    }
}
