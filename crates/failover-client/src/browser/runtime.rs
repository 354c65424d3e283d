//! The browser's clock, timers and random numbers.

use std::cell::Cell;

use futures_util::future::LocalBoxFuture;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::{JsCast, JsValue};

use crate::http::Runtime;
use failover::{Duration, Timestamp};

/// Returns a property of the global object, which a page and a worker both have.
pub(super) fn global(name: &str) -> Option<JsValue> {
    js_sys::Reflect::get(&js_sys::global(), &JsValue::from_str(name)).ok().filter(JsValue::is_object)
}

pub(super) fn performance() -> Option<web_sys::Performance> {
    global("performance").map(JsCast::unchecked_into)
}

/// The runtime of a page or a worker.
#[derive(Debug)]
pub struct Page {
    performance: Option<web_sys::Performance>,
    /// The last time read, in milliseconds. Without `performance` the wall clock is used, which may be set back.
    last_ms: Cell<f64>,
}

impl Default for Page {
    fn default() -> Self {
        Self { performance: performance(), last_ms: Cell::new(0.0) }
    }
}

impl Page {
    fn monotonic_ms(&self) -> f64 {
        match &self.performance {
            Some(performance) => performance.now(),
            None => js_sys::Date::now(),
        }
    }
}

impl Runtime for Page {
    fn now(&self) -> Timestamp {
        self.last_ms.set(self.monotonic_ms().max(self.last_ms.get()));
        Timestamp::from_micros((self.last_ms.get() * 1_000.0) as u64)
    }

    fn wall_clock_ms(&self) -> f64 {
        js_sys::Date::now()
    }

    fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()> {
        // Rounded up: a timer that fires too early would find nothing due and would have to be set again.
        let millis = duration.as_micros().div_ceil(1_000).min(i32::MAX as u128) as u32;
        Box::pin(TimeoutFuture::new(millis))
    }

    fn spawn(&self, task: LocalBoxFuture<'static, ()>) {
        wasm_bindgen_futures::spawn_local(task);
    }

    fn random(&self) -> u128 {
        crypto_random().unwrap_or_else(math_random)
    }
}

fn crypto_random() -> Option<u128> {
    let crypto: web_sys::Crypto = global("crypto")?.dyn_into().ok()?;
    let mut bytes = [0_u8; 16];
    crypto.get_random_values_with_u8_array(&mut bytes).ok()?;
    Some(u128::from_le_bytes(bytes))
}

/// Returns 104 bits of `Math.random`. Without `crypto`, they are still unique enough for a key that is used for minutes.
fn math_random() -> u128 {
    let mut bits = 0;
    for _ in 0..4 {
        let word = (js_sys::Math::random() * f64::from(1_u32 << 26)) as u128;
        bits = (bits << 26) | word;
    }
    bits
}
