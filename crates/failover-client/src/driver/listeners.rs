//! Listeners that are notified of changes.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// Called after every change that may be displayed.
type Listener = Rc<dyn Fn()>;

/// The registered listeners.
#[derive(Default)]
pub(super) struct Listeners {
    listeners: RefCell<Vec<(u64, Listener)>>,
    next_id: Cell<u64>,
    /// The revision of the last notification.
    revision: Cell<u64>,
}

impl Listeners {
    /// Calls `listener` after every change, until the subscription is dropped.
    pub fn subscribe(self: &Rc<Self>, listener: Listener) -> Subscription {
        let id = self.next_id.get();
        self.next_id.set(id + 1);

        self.listeners.borrow_mut().push((id, listener));
        Subscription { listeners: Rc::clone(self), id }
    }

    /// Notifies all listeners, unless `revision` is the one of the last notification.
    pub fn notify_if_changed(&self, revision: u64) {
        let previous = self.revision.replace(revision);
        if revision != previous {
            self.notify_all();
        }
    }

    /// Notifies all listeners unconditionally.
    pub fn notify_all(&self) {
        // The list is copied, because a listener may add another one or end its own subscription.
        let listeners: Vec<Listener> =
            self.listeners.borrow().iter().map(|(_, listener)| Rc::clone(listener)).collect();
        for listener in listeners {
            listener();
        }
    }
}

/// Ends the subscription when dropped.
pub struct Subscription {
    listeners: Rc<Listeners>,
    id: u64,
}

impl Drop for Subscription {
    fn drop(&mut self) {
        self.listeners.listeners.borrow_mut().retain(|(id, _)| *id != self.id);
    }
}
