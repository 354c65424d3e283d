//! A lock that at most one tab of the browser holds, based on the Web Locks API.
//!
//! `use_web_lock` of leptos-use 0.20 is not used, because it cannot stop waiting, panics where a browser has no locks
//! or refuses them (plain http, blocked site data), and requires `--cfg web_sys_unstable_apis`.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::AbortController;

/// A tab's claim to a lock, which it holds or waits for. Dropping the claim passes the lock to the next waiting tab.
pub struct Lock {
    hold: Rc<RefCell<Hold>>,
    abort: AbortController,
}

#[derive(Default)]
struct Hold {
    /// Whether the claim was dropped. A lock that is granted afterwards is released immediately.
    dropped: bool,
    /// Releases the lock. Set while this tab holds it.
    release: Option<Function>,
}

impl Lock {
    /// Requests the lock with this name, and calls `granted` once this tab holds it. Returns `None` where the browser
    /// has no locks (plain http on a LAN). A browser that refuses locks (blocked site data) shares nothing between
    /// tabs, so `granted` is called in each of them.
    pub fn claim(name: &str, granted: impl FnOnce() + 'static) -> Option<Self> {
        claim(name, Box::new(granted))
    }
}

/// Returns a random number that tells this tab from the others, as in the name of a lock of its own.
pub fn unique_id() -> u32 {
    (js_sys::Math::random() * f64::from(u32::MAX)) as u32
}

/// Returns the names of the locks held by the tabs of this browser; `None` if the browser does not provide them.
pub async fn held() -> Option<Vec<String>> {
    let locks = manager()?;
    let query: Function = Reflect::get(&locks, &JsValue::from_str("query")).ok()?.dyn_into().ok()?;
    let asked: Promise = query.call0(&locks).ok()?.dyn_into().ok()?;
    let answer = JsFuture::from(asked).await.ok()?;
    let held: Array = Reflect::get(&answer, &JsValue::from_str("held")).ok()?.dyn_into().ok()?;
    let name = |lock: JsValue| Reflect::get(&lock, &JsValue::from_str("name")).ok()?.as_string();
    Some(held.iter().filter_map(name).collect())
}

/// The browser's lock manager, where it has one.
fn manager() -> Option<JsValue> {
    let navigator = web_sys::window()?.navigator();
    Reflect::get(&navigator, &JsValue::from_str("locks")).ok().filter(JsValue::is_object)
}

fn claim(name: &str, granted: Box<dyn FnOnce()>) -> Option<Lock> {
    let locks = manager()?;
    let request: Function = Reflect::get(&locks, &JsValue::from_str("request")).ok()?.dyn_into().ok()?;
    let abort = AbortController::new().ok()?;
    let hold = Rc::new(RefCell::new(Hold::default()));
    let (holder, refused) = (Rc::clone(&hold), Rc::clone(&hold));
    let granted = Rc::new(RefCell::new(Some(granted)));
    let ours = Rc::clone(&granted);
    // The lock is held until the promise returned here is resolved.
    let on_grant = Closure::once_into_js(move || {
        if holder.borrow().dropped {
            return Promise::resolve(&JsValue::NULL);
        }
        if let Some(granted) = ours.take() {
            granted();
        }
        Promise::new(&mut |resolve, _| holder.borrow_mut().release = Some(resolve))
    });
    let options = Object::new();
    Reflect::set(&options, &JsValue::from_str("signal"), &abort.signal()).ok()?;
    let waiting = request.call3(&locks, &JsValue::from_str(name), &options, &on_grant).ok()?;
    spawn_local(async move {
        // This returns an error when the wait was cancelled, which needs no handling, or when the browser refuses the
        // lock.
        let ended = JsFuture::from(waiting.unchecked_into::<Promise>()).await;
        let granted = granted.take().filter(|_| ended.is_err() && !refused.borrow().dropped);
        if let Some(granted) = granted {
            granted();
        }
    });
    Some(Lock { hold, abort })
}

impl Drop for Lock {
    fn drop(&mut self) {
        let release = {
            let mut hold = self.hold.borrow_mut();
            hold.dropped = true;
            hold.release.take()
        };
        // Cancels the request if it is still pending.
        self.abort.abort();
        if let Some(release) = release {
            // The resolve function of a promise does not throw.
            let _ = release.call0(&JsValue::NULL);
        }
    }
}
