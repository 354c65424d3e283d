//! Limits the connections of a server: those of its clients, and those that their calls occupy at the nodes.
//!
//! When all places are taken, the connection that has been idle for the longest time is evicted. If none is idle, the
//! newcomer is refused. The last tenth of the places is reserved for addresses that hold few, so that one address cannot
//! take them all, although many people behind one address can use most.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use super::visitor::Visitor;
use crate::locked;

/// Maximum number of connections without a place that wait for their 503. Further ones are closed at once.
pub const MAX_REFUSALS: usize = 128;
/// The reserved places, as a fraction of all.
const RESERVED: usize = 10;
/// An address holds few places if it has less than this fraction of all.
const FEW: usize = 100;
/// The minimum time between two lines about the limit in the log.
const WARN_EVERY: Duration = Duration::from_secs(10);
/// For this time after a refusal, the gateway counts as full. That outlasts the pause between two rounds of `/admin`.
const FULL_FOR: Duration = Duration::from_secs(15);

pub struct Places {
    limit: usize,
    book: Mutex<Book>,
    refusals: Arc<Semaphore>,
}

#[derive(Default)]
struct Book {
    taken: usize,
    by_network: HashMap<IpAddr, usize>,
    /// All connections of clients.
    open: HashMap<Ticket, Arc<Visitor>>,
    /// The connections that may be evicted, in the order in which they became idle.
    idle: BTreeMap<Ticket, Arc<Visitor>>,
    last_ticket: Ticket,
    refused: u64,
    refused_at: Option<Instant>,
    warned_at: Option<Instant>,
}

/// Identifies an entry of the book. Later ones are greater.
pub type Ticket = u64;

/// The right to one connection, which is returned when this is dropped.
pub struct Place {
    places: Arc<Places>,
    network: Option<IpAddr>,
}

/// How the places are used.
pub struct Usage {
    pub limit: usize,
    pub taken: usize,
    /// The connections of clients.
    pub open: usize,
    /// The connections and calls that have been refused since the start.
    pub refused: u64,
}

impl Places {
    pub fn new(limit: usize) -> Arc<Self> {
        Arc::new(Self { limit, book: Mutex::default(), refusals: Arc::new(Semaphore::new(MAX_REFUSALS)) })
    }

    /// Takes a place for `client`, if necessary that of an idle connection. `None` is a proxy, which stands for many clients.
    pub fn take(self: &Arc<Self>, client: Option<IpAddr>) -> Option<Place> {
        let network = client.map(network_of);
        loop {
            let mut book = locked(&self.book);
            if book.taken < self.limit_for(network, &book) {
                book.taken += 1;
                if let Some(network) = network {
                    *book.by_network.entry(network).or_default() += 1;
                }
                return Some(Place { places: self.clone(), network });
            }
            let Some((ticket, visitor)) = book.idle.pop_first() else {
                book.refuse(self.limit, client);
                return None;
            };
            // The visitor returns its place to the book.
            drop(book);
            visitor.evict(ticket);
        }
    }

    fn limit_for(&self, network: Option<IpAddr>, book: &Book) -> usize {
        let unreserved = self.limit - self.limit.div_ceil(RESERVED);
        let holds_many = |network| book.by_network.get(&network).is_some_and(|held| *held >= (self.limit / FEW).max(2));
        if book.taken >= unreserved && network.is_some_and(holds_many) { unreserved } else { self.limit }
    }

    /// Allows a connection without a place to stay until it has been told so.
    pub fn wait_for_refusal(&self) -> Option<OwnedSemaphorePermit> {
        self.refusals.clone().try_acquire_owned().ok()
    }

    pub fn usage(&self) -> Usage {
        let book = locked(&self.book);
        Usage { limit: self.limit, taken: book.taken, open: book.open.len(), refused: book.refused }
    }

    /// Counts a call for which the system had no open file, although there was a place for it.
    pub fn count_lack_of_files(&self) {
        let mut book = locked(&self.book);
        if book.count_refusal() {
            tracing::warn!(
                "Visitors are refused with 503: the system has no open file left, with {} connections in use ({} refusals \
                 so far). Raise LimitNOFILE and fs.file-max, or find the process that holds the files.",
                book.taken,
                book.refused
            );
        }
    }

    /// Returns whether a connection or a call has just been refused.
    pub fn is_full(&self) -> bool {
        locked(&self.book).refused_at.is_some_and(|at| at.elapsed() < FULL_FOR)
    }

    pub fn visitors(&self) -> Vec<Arc<Visitor>> {
        locked(&self.book).open.values().cloned().collect()
    }

    pub(super) fn add_open(&self, visitor: Arc<Visitor>) -> Ticket {
        let mut book = locked(&self.book);
        let ticket = book.ticket();
        book.open.insert(ticket, visitor);
        ticket
    }

    pub(super) fn remove_open(&self, ticket: Ticket) {
        locked(&self.book).open.remove(&ticket);
    }

    pub(super) fn add_idle(&self, visitor: Arc<Visitor>) -> Ticket {
        let mut book = locked(&self.book);
        let ticket = book.ticket();
        book.idle.insert(ticket, visitor);
        ticket
    }

    pub(super) fn remove_idle(&self, ticket: Ticket) {
        locked(&self.book).idle.remove(&ticket);
    }
}

impl Book {
    fn ticket(&mut self) -> Ticket {
        self.last_ticket += 1;
        self.last_ticket
    }

    /// Counts a refusal, and returns whether it is time for a line in the log.
    fn count_refusal(&mut self) -> bool {
        self.refused += 1;
        self.refused_at = Some(Instant::now());

        let is_due = self.warned_at.is_none_or(|warned_at| warned_at.elapsed() >= WARN_EVERY);
        if is_due {
            self.warned_at = self.refused_at;
        }
        is_due
    }

    fn refuse(&mut self, limit: usize, client: Option<IpAddr>) {
        if !self.count_refusal() {
            return;
        }

        let (taken, refused) = (self.taken, self.refused);
        match client.filter(|_| taken < limit) {
            Some(client) => tracing::warn!(
                "{client} is refused with 503: {taken} of {limit} connections are in use, and the rest is reserved for \
                 other addresses ({refused} refusals so far). If it is a proxy, name it in --trusted-proxies."
            ),
            None => tracing::warn!(
                "Visitors are refused with 503: all {limit} connections are in use ({refused} refusals so far). Raise \
                 --max-connections or add a gateway."
            ),
        }
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut book = locked(&self.places.book);
        book.taken -= 1;
        if let Some(Entry::Occupied(mut held)) = self.network.map(|network| book.by_network.entry(network)) {
            *held.get_mut() -= 1;
            if *held.get() == 0 {
                held.remove();
            }
        }
    }
}

/// Returns what counts as one address. With IPv6, a subscriber has at least a /64 network.
fn network_of(client: IpAddr) -> IpAddr {
    match client.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take_all(places: &Arc<Places>, client: Option<&str>) -> Vec<Place> {
        std::iter::from_fn(|| places.take(client.map(|client| client.parse().unwrap()))).collect()
    }

    #[test]
    fn one_address_leaves_a_tenth_to_the_others_each_of_which_gets_a_few() {
        let places = Places::new(1_000);
        let first = take_all(&places, Some("10.0.0.1"));
        let second = take_all(&places, Some("10.0.0.2"));
        assert_eq!((first.len(), second.len()), (900, 10));
        drop((first, second));
        assert_eq!((places.usage().taken, places.usage().refused), (0, 2));
        assert!(locked(&places.book).by_network.is_empty());
    }

    #[test]
    fn the_addresses_of_one_subscriber_count_as_one() {
        for (first, second) in [("2001:db8::1", "2001:db8::2:3"), ("10.0.0.1", "::ffff:10.0.0.1")] {
            let places = Places::new(100);
            let _held = take_all(&places, Some(first));
            assert_eq!(take_all(&places, Some(second)).len(), 0, "{second}");
            assert_eq!(take_all(&places, Some("2001:db8:0:1::1")).len(), 2);
        }
    }

    #[test]
    fn a_proxy_may_take_every_place() {
        assert_eq!(take_all(&Places::new(100), None).len(), 100);
    }
}
