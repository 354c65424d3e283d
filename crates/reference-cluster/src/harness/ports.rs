//! Finds free ports of the loopback interface.

use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::sync::Mutex;

/// Below the range that systems use for outgoing connections. Otherwise such a connection could occupy the port of a
/// killed node and prevent its restart.
const RANGE: std::ops::Range<u16> = 20_000..32_000;

/// A killed node or a refusing proxy closes its TCP port, which a test in another process must not take meanwhile. A UDP port
/// is therefore held as its lock, which the system releases when this process ends.
static RESERVED: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());

/// Returns a free port of 127.0.0.1 that was not returned before, to this process or to another running one.
///
/// # Errors
/// Returns `AddrInUse` when no free port was found in a thousand attempts.
pub fn free_port() -> std::io::Result<u16> {
    for _ in 0..1_000 {
        let port = rand::random_range(RANGE);
        if reserve(port) {
            return Ok(port);
        }
    }
    Err(std::io::Error::new(std::io::ErrorKind::AddrInUse, "no free port"))
}

/// Reserves a port until this process ends. Returns `false` if it is reserved or in use.
fn reserve(port: u16) -> bool {
    // The lock is below the range, because some servers listen for UDP on their port too.
    let lock_port = port - (RANGE.end - RANGE.start);
    let Ok(lock) = UdpSocket::bind((Ipv4Addr::LOCALHOST, lock_port)) else { return false };
    if TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_err() {
        return false;
    }

    RESERVED.lock().unwrap_or_else(|poisoned| poisoned.into_inner()).push(lock);
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_stays_reserved_while_nothing_listens_on_it() {
        let port = free_port().unwrap();
        drop(TcpListener::bind((Ipv4Addr::LOCALHOST, port)).unwrap());
        assert!(!reserve(port));
    }
}
