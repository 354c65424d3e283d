//! The seats of a test, as far as its load knows them.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard};

use tokio::sync::Notify;

use crate::store::state::seat_id;

/// A reservation that was or may have been made.
pub struct Held {
    pub reservation: String,
    /// The index of its owner.
    pub person: usize,
    pub seat: String,
}

/// The one vehicle of a provider.
struct Stall {
    free: Vec<String>,
    /// Oldest first.
    taken: VecDeque<Held>,
}

pub struct Stalls {
    all: Mutex<Vec<Stall>>,
    seats: usize,
    freed: Notify,
}

/// Returns the id of the provider with this index.
pub fn provider_id(place: usize) -> String {
    format!("provider-{place}")
}

/// Returns the id of that provider's vehicle.
pub fn vehicle_id(place: usize) -> String {
    format!("vehicle-{place}")
}

impl Stalls {
    pub fn new(providers: usize, seats: usize) -> Self {
        let stall = |place| Stall {
            free: (0..seats as u32).map(|number| seat_id(&vehicle_id(place), number)).collect(),
            taken: VecDeque::new(),
        };
        Self { all: Mutex::new((0..providers).map(stall).collect()), seats, freed: Notify::new() }
    }

    fn all(&self) -> MutexGuard<'_, Vec<Stall>> {
        self.all.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// Takes a free seat of a provider, as soon as there is one.
    pub async fn free_seat(&self, place: usize) -> String {
        loop {
            let freed = self.freed.notified();
            if let Some(Stall { free, .. }) = self.all().get_mut(place).filter(|stall| !stall.free.is_empty()) {
                return free.swap_remove(rand::random_range(0..free.len()));
            }
            freed.await;
        }
    }

    /// Returns a seat of a provider, whether free or not.
    pub fn any_seat(&self, place: usize) -> String {
        seat_id(&vehicle_id(place), rand::random_range(0..self.seats as u32))
    }

    /// Records a reservation, and returns the one to cancel. Half of the seats are kept free, so that a booking need not wait for
    /// a cancellation.
    pub fn hold(&self, place: usize, held: Held) -> Option<Held> {
        let mut all = self.all();
        let stall = all.get_mut(place)?;
        stall.free.retain(|free| *free != held.seat);
        stall.taken.push_back(held);
        if stall.taken.len() > self.seats / 2 { stall.taken.pop_front() } else { None }
    }

    /// Offers a seat again, unless somebody has booked it meanwhile.
    pub fn give_back(&self, place: usize, seat: String) {
        if let Some(stall) = self.all().get_mut(place)
            && !stall.taken.iter().any(|held| held.seat == seat)
            && !stall.free.contains(&seat)
        {
            stall.free.push(seat);
        }
        self.freed.notify_waiters();
    }
}
