//! A clock for native tests, which runs a client without a browser and without waiting.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use failover::{Duration, Timestamp};
use futures_executor::{LocalPool, LocalSpawner};
use futures_util::future::LocalBoxFuture;
use futures_util::task::LocalSpawnExt as _;

use crate::http::Runtime;

/// The wall clock at the beginning, in milliseconds since 1970.
const WALL_CLOCK_MS: f64 = 1_700_000_000_000.0;
/// The virtual time after which [`VirtualTime::run`] gives up.
const MAX_RUN_TIME: Duration = Duration::from_secs(3_600);

/// A [`Runtime`] whose time passes only when it is told to, and then at once. Its random numbers are 1, 2, 3 and so on.
/// Clones refer to the same clock.
#[derive(Clone)]
pub struct VirtualTime(Rc<Shared>);

struct Shared {
    pool: RefCell<LocalPool>,
    spawner: LocalSpawner,
    now: Cell<Timestamp>,
    timers: RefCell<BTreeMap<(Timestamp, u64), Option<Waker>>>,
    next_timer_id: Cell<u64>,
    random: Cell<u128>,
}

impl Default for VirtualTime {
    fn default() -> Self {
        let pool = LocalPool::new();
        Self(Rc::new(Shared {
            spawner: pool.spawner(),
            pool: RefCell::new(pool),
            now: Cell::new(Timestamp::ZERO),
            timers: RefCell::default(),
            next_timer_id: Cell::new(0),
            random: Cell::new(0),
        }))
    }
}

impl VirtualTime {
    /// Lets time pass until `task` has ended, and returns its result; `None` if it has not ended after a virtual hour.
    pub fn run<T: 'static>(&self, task: impl Future<Output = T> + 'static) -> Option<T> {
        let deadline = self.now() + MAX_RUN_TIME;
        let result = Rc::new(Cell::new(None));
        let slot = Rc::clone(&result);
        self.spawn(Box::pin(async move { slot.set(Some(task.await)) }));

        loop {
            self.0.pool.borrow_mut().run_until_stalled();
            if let Some(result) = result.take() {
                return Some(result);
            }
            if !self.has_timer_due_by(deadline) {
                return None;
            }
            self.fire_next_timer();
        }
    }

    /// Lets `duration` pass. Every timer fires at its own time.
    pub fn advance(&self, duration: Duration) {
        let deadline = self.now() + duration;
        self.0.pool.borrow_mut().run_until_stalled();

        while self.has_timer_due_by(deadline) {
            self.fire_next_timer();
            self.0.pool.borrow_mut().run_until_stalled();
        }
        self.0.now.set(deadline);
    }

    /// Returns the number of timers that have neither fired nor been dropped, for tests that look for leaks.
    pub fn pending_timers(&self) -> usize {
        self.0.timers.borrow().len()
    }

    /// Returns whether a timer fires at `deadline` or before.
    fn has_timer_due_by(&self, deadline: Timestamp) -> bool {
        self.0.timers.borrow().first_key_value().is_some_and(|((fires_at, _), _)| *fires_at <= deadline)
    }

    /// Moves the clock on to the next timer, and fires it.
    fn fire_next_timer(&self) {
        let Some(((fires_at, _), waker)) = self.0.timers.borrow_mut().pop_first() else { return };

        self.0.now.set(self.now().max(fires_at));
        if let Some(waker) = waker {
            waker.wake();
        }
    }
}

impl Runtime for VirtualTime {
    fn now(&self) -> Timestamp {
        self.0.now.get()
    }

    fn wall_clock_ms(&self) -> f64 {
        WALL_CLOCK_MS + self.now().as_micros() as f64 / 1_000.0
    }

    fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()> {
        let id = self.0.next_timer_id.get();
        self.0.next_timer_id.set(id + 1);

        let key = (self.now() + duration, id);
        self.0.timers.borrow_mut().insert(key, None);
        Box::pin(Sleep { time: self.clone(), key })
    }

    fn spawn(&self, task: LocalBoxFuture<'static, ()>) {
        // This fails only without the pool, which lives as long as this clock.
        let _ = self.0.spawner.spawn_local(task);
    }

    fn random(&self) -> u128 {
        self.0.random.set(self.0.random.get() + 1);
        self.0.random.get()
    }
}

struct Sleep {
    time: VirtualTime,
    key: (Timestamp, u64),
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        if self.time.now() >= self.key.0 {
            return Poll::Ready(());
        }

        self.time.0.timers.borrow_mut().insert(self.key, Some(context.waker().clone()));
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        self.time.0.timers.borrow_mut().remove(&self.key);
    }
}
