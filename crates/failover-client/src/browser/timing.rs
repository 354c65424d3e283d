//! How long a request took by the browser's own timing, which leaves out the time in which the page was too busy to process
//! the response.

use std::cell::OnceCell;

use failover::Duration;
use js_sys::Promise;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{MessageChannel, Performance, PerformanceEntry};

use super::runtime::performance;
use crate::http::{Cache, Request};

/// Up to this duration, the page's own timing is good enough for a probe, whose duration is displayed.
const PROBE_TOLERANCE_MS: f64 = 15.0;
/// Up to this duration, the page's own timing is good enough for a read.
const READ_TOLERANCE_MS: f64 = 400.0;
/// For how many turns of the event loop a timing is awaited. A browser may have none.
const MAX_TURNS: usize = 8;

#[derive(Clone)]
pub(super) struct Stopwatch {
    performance: Performance,
    url: String,
    started_ms: f64,
    tolerance_ms: f64,
}

impl Stopwatch {
    /// Returns `None` for a request that a cache may answer.
    pub fn start(request: &Request, url: &str) -> Option<Self> {
        if !request.is_health_check && request.cache != Cache::Bypassed {
            return None;
        }

        let performance = performance()?;
        let tolerance_ms = if request.is_health_check { PROBE_TOLERANCE_MS } else { READ_TOLERANCE_MS };
        Some(Self { started_ms: performance.now(), performance, url: url.to_owned(), tolerance_ms })
    }

    /// Waits until the browser has recorded the timing. Chromium does so in a task of its own, which on a busy page
    /// runs after the end of the body has been read.
    pub async fn wait_for_timing(&self) {
        if self.performance.now() - self.started_ms <= self.tolerance_ms {
            return;
        }

        for _ in 0..MAX_TURNS {
            if self.timing().is_some() {
                return;
            }

            let Ok(()) = next_turn().await else { return };
        }
    }

    /// Returns `None` when the browser has no timing of this request.
    pub fn timing(&self) -> Option<Duration> {
        clear_when_full(&self.performance);

        let entries = self.performance.get_entries_by_name(&self.url);
        let last: PerformanceEntry = entries.get(entries.length().wrapping_sub(1)).dyn_into().ok()?;
        if last.start_time() < self.started_ms {
            // The entry is that of an earlier request for the same URL.
            return None;
        }

        Some(Duration::from_micros((last.duration() * 1_000.0) as u64))
    }
}

/// Lets the browser run other tasks. A timer would not do, because a hidden page runs those once a minute.
async fn next_turn() -> Result<(), JsValue> {
    let channel = MessageChannel::new()?;
    let message = Promise::new(&mut |resolve, _| channel.port1().set_onmessage(Some(&resolve)));
    channel.port2().post_message(&JsValue::NULL)?;

    JsFuture::from(message).await?;
    channel.port1().close();
    Ok(())
}

thread_local! {
    /// Lets the browser forget its measurements when it can keep no more. Until then, others on this page may read them.
    static CLEAR_WHEN_FULL: OnceCell<Closure<dyn Fn()>> = const { OnceCell::new() };
}

fn clear_when_full(performance: &Performance) {
    CLEAR_WHEN_FULL.with(|listener| {
        listener.get_or_init(|| {
            let clear = performance.clone();
            let listener = Closure::<dyn Fn()>::new(move || clear.clear_resource_timings());
            let callback = listener.as_ref().unchecked_ref();
            // If this fails, the durations of later requests are measured by the page itself.
            let _ = performance.add_event_listener_with_callback("resourcetimingbufferfull", callback);
            listener
        });
    });
}
