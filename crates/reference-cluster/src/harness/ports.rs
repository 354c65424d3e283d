//! Finds free ports of the loopback interface.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::Mutex;

/// Below the range that systems use for outgoing connections. Otherwise such a connection could occupy the port of a
/// killed node and prevent its restart.
const RANGE: std::ops::Range<u16> = 20_000..32_000;

static TAKEN: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());

/// Returns a free port of 127.0.0.1 that this process has not used before.
///
/// # Errors
/// Returns `AddrInUse` when no free port was found in a thousand attempts.
pub fn free_port() -> std::io::Result<u16> {
    for _ in 0..1_000 {
        let port = rand::random_range(RANGE);
        let mut taken = TAKEN.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
        if !taken.contains(&port) && TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok() {
            taken.insert(port);
            return Ok(port);
        }
    }
    Err(std::io::Error::new(std::io::ErrorKind::AddrInUse, "no free port"))
}
