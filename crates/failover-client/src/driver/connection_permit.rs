//! The connection that a stream occupies.

use failover::{NodeId, OpenStream};

use super::Driver;

/// Reserves one of the few connections that a browser opens per origin, until it is dropped. The failover core sends
/// correspondingly fewer requests to that origin.
pub(crate) struct ConnectionPermit {
    driver: Driver,
    /// The core's record of the stream, which is returned to it on drop.
    stream: Option<OpenStream>,
}

impl ConnectionPermit {
    /// Returns `None` if the node has left the list.
    pub fn acquire(driver: &Driver, node: NodeId) -> Option<Self> {
        let stream = driver.command(|core, _| core.stream_opened(node))?;
        Some(Self { driver: driver.clone(), stream: Some(stream) })
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        if let Some(stream) = self.stream.take() {
            self.driver.command(|core, now| core.stream_closed(stream, now));
        }
    }
}
