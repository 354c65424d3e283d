//! Limits for connections and streams, in total and per address, so that no client can occupy all of them.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, MutexGuard};

/// The length of the network prefix that counts as one IPv6 address, because a single customer usually controls a
/// whole /64.
const NETWORK_BITS: u32 = 64;

/// A total limit, and a limit per address.
#[derive(Debug)]
pub struct ConnectionLimits {
    total_limit: usize,
    limit_per_address: usize,
    /// Addresses that many clients share.
    shared: Vec<IpAddr>,
    taken: Mutex<Taken>,
}

#[derive(Debug, Default)]
struct Taken {
    all: usize,
    by_address: BTreeMap<IpAddr, usize>,
}

/// Why no place is available.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitReached {
    /// The total limit has been reached.
    Total,
    /// The limit for this address has been reached.
    Address,
}

/// A reserved place, which is released when dropped.
#[derive(Debug)]
pub struct Permit {
    connection_limits: Arc<ConnectionLimits>,
    address: IpAddr,
}

impl ConnectionLimits {
    pub fn new(total_limit: usize, limit_per_address: usize) -> Self {
        Self { total_limit, limit_per_address, shared: Vec::new(), taken: Mutex::default() }
    }

    /// Exempts addresses from the limit per address, for proxies with many clients.
    #[must_use]
    pub fn shared_by(self, shared: Vec<IpAddr>) -> Self {
        Self { shared, ..self }
    }

    fn taken(&self) -> MutexGuard<'_, Taken> {
        self.taken.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// # Errors
    /// Returns an error when no place is available for `address`.
    pub fn take(self: &Arc<Self>, address: IpAddr) -> Result<Permit, LimitReached> {
        let address = network(address);
        let mut taken = self.taken();
        if taken.all >= self.total_limit {
            return Err(LimitReached::Total);
        }
        let of_one = taken.by_address.entry(address).or_default();
        if *of_one >= self.limit_per_address && !self.shared.contains(&address) {
            return Err(LimitReached::Address);
        }
        *of_one += 1;
        taken.all += 1;
        Ok(Permit { connection_limits: self.clone(), address })
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut taken = self.connection_limits.taken();
        taken.all = taken.all.saturating_sub(1);
        if let Some(of_one) = taken.by_address.get_mut(&self.address) {
            *of_one -= 1;
            if *of_one == 0 {
                taken.by_address.remove(&self.address);
            }
        }
    }
}

fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(six) => IpAddr::V6(Ipv6Addr::from_bits(six.to_bits() >> NETWORK_BITS << NETWORK_BITS)),
        four => four,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_address_takes_its_share_and_leaves_the_rest_to_others() {
        let connection_limits = Arc::new(ConnectionLimits::new(3, 2));
        let at = |text: &str| connection_limits.take(text.parse().unwrap());
        let (_first, second) = (at("10.0.0.1").unwrap(), at("10.0.0.1").unwrap());
        assert_eq!(at("10.0.0.1").unwrap_err(), LimitReached::Address);
        assert_eq!(at("::ffff:10.0.0.1").unwrap_err(), LimitReached::Address, "the same address, mapped to IPv6");
        let _other = at("10.0.0.2").unwrap();
        assert_eq!(at("10.0.0.3").unwrap_err(), LimitReached::Total);
        drop(second);
        let _again = at("2001:db8::1").unwrap();
        assert_eq!(connection_limits.taken().by_address.len(), 3);
    }

    #[test]
    fn a_proxy_takes_the_places_of_the_many_behind_it() {
        let proxy: IpAddr = "10.0.0.9".parse().unwrap();
        let connection_limits = Arc::new(ConnectionLimits::new(3, 1).shared_by(vec![proxy]));
        let held: Vec<_> = (0..3).map(|_| connection_limits.take(proxy).unwrap()).collect();
        assert_eq!((held.len(), connection_limits.take(proxy).unwrap_err()), (3, LimitReached::Total));
    }

    #[test]
    fn the_addresses_of_one_ipv6_network_share_their_places() {
        let connection_limits = Arc::new(ConnectionLimits::new(9, 1));
        let _one = connection_limits.take("2001:db8:1:2::1".parse().unwrap()).unwrap();
        assert_eq!(connection_limits.take("2001:db8:1:2:ffff::9".parse().unwrap()).unwrap_err(), LimitReached::Address);
        assert!(connection_limits.take("2001:db8:1:3::1".parse().unwrap()).is_ok());
    }
}
