//! The client that [`Builder::build`] returns outside a browser, where every browser API would panic.

use failover::{Duration, Timestamp, Unsendable};
use futures_util::future::{FutureExt as _, LocalBoxFuture};

use crate::http::{Runtime, TransportError};
use crate::{Builder, Client};

/// Returns a client that sends nothing, and whose calls say why.
pub(crate) fn without_browser(builder: Builder) -> Client {
    let client = builder.build_with(|_| async { Err(TransportError::Unsendable(Unsendable::Request)) }, StoppedClock);
    client.0.has_transport.set(false);
    client
}

/// A clock that stands still. A task runs at once, as far as it gets without waiting.
struct StoppedClock;

impl Runtime for StoppedClock {
    fn now(&self) -> Timestamp {
        Timestamp::ZERO
    }

    fn wall_clock_ms(&self) -> f64 {
        0.0
    }

    fn sleep(&self, _: Duration) -> LocalBoxFuture<'static, ()> {
        Box::pin(std::future::pending())
    }

    fn spawn(&self, task: LocalBoxFuture<'static, ()>) {
        task.now_or_never();
    }

    fn random(&self) -> u128 {
        0
    }
}
