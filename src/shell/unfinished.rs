//! Writes that a reload of the page has interrupted. Bookings are finished without a question. Others are offered again,
//! because the user may have changed the item since. The idempotency key is the same, so that each is applied only once.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::browser::pause;
use crate::api_service::{ApiService, PendingWrite};
use crate::booking::orders::Orders;
use crate::browser::lock::{self, Lock};
use crate::browser::storage::keys;
use crate::data::Mutation;
use crate::i18n::common::common;
use crate::i18n::errors::error_text;
use crate::session::Session;
use crate::store::notice::NoticeStore;

/// The beginning of the name of the lock that the owner holds.
const OWNER: &str = "vcube.writes.";

/// Returns whether this tab was duplicated from another one that is still open. A browser copies the stored writes too, but
/// they are finished by the other tab. From now on, this tab owns its writes.
async fn is_duplicate() -> bool {
    /// How long a browser may take to release the lock of a page that was reloaded.
    const RELEASED_WITHIN_MS: u32 = 1_000;
    let owner = keys::WRITES_OWNER.read().map(|id| format!("{OWNER}{id}"));
    let id = lock::unique_id().to_string();
    keys::WRITES_OWNER.write(&id);
    // The lock is held for the lifetime of the page.
    std::mem::forget(Lock::claim(&format!("{OWNER}{id}"), || {}));
    let Some(owner) = owner else { return false };
    let is_held = async || lock::held().await.is_some_and(|held| held.contains(&owner));
    if !is_held().await {
        return false;
    }
    pause(RELEASED_WITHIN_MS).await;
    is_held().await
}

/// Passes the unfinished writes of a user to `offer` once that user is signed in. `offer` loads the code of
/// [`Offer::make_all`], which is rarely needed.
pub fn offer_unfinished_writes(offer: fn(Offer, Vec<PendingWrite>)) {
    let (api, session) = (expect_context::<ApiService>(), expect_context::<Session>());
    let present = Offer { api, finishing: Mutation::new(), notices: expect_context(), orders: expect_context() };
    let is_owner = RwSignal::new(false);
    let copied = api.client().unfinished_writes();
    spawn_local(async move {
        if is_duplicate().await {
            copied.iter().for_each(|write| api.client().discard_write(&write.key));
            keys::ORDERS.remove();
        }
        is_owner.set(true);
    });
    let person = Memo::new(move |_| session.account().with(|account| account.as_ref().map(|one| one.user_id.clone())));
    Effect::new(move |_| {
        let is_here = person.with(Option::is_some) && is_owner.get();
        let writes = if is_here { api.client().unfinished_writes() } else { Vec::new() };
        let has_orders = |user: &String| keys::ORDERS.read_at(user).is_some();
        if !writes.is_empty() || (is_here && person.with(|user| user.as_ref().is_some_and(has_orders))) {
            untrack(|| offer(present, writes));
        }
    });
}

/// Finishes writes, or offers to do so. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Offer {
    api: ApiService,
    finishing: Mutation,
    notices: NoticeStore,
    orders: Orders,
}

impl Offer {
    /// Finishes the bookings, and offers to finish each of the others.
    pub fn make_all(self, writes: Vec<PendingWrite>) {
        let is_booking = |write: &PendingWrite| write.path.starts_with("/reservations");
        let (bookings, others) = writes.into_iter().partition::<Vec<_>, _>(is_booking);
        self.orders.resume(bookings);
        self.make(others);
    }

    /// Offers to finish the first of these writes, and the next after each answer. Offers look alike, so one would replace another.
    fn make(self, mut writes: Vec<PendingWrite>) {
        // A write is no longer pending when the cluster has answered it, or its user has signed out.
        let pending = self.api.client().pending_writes();
        writes.retain(|write| pending.contains(write));
        let Some(first) = writes.first().cloned() else { return };

        let text = common();
        let (key, rest) = (first.key.clone(), writes[1..].to_vec());
        let decline = move || {
            self.api.client().discard_write(&key);
            self.make(rest.clone());
        };
        self.notices.error_with_choice(
            text.unfinished,
            text.finish,
            move || self.finish(&first, writes.clone()),
            decline,
        );
    }

    /// Finishes one of `all` the writes.
    fn finish(self, write: &PendingWrite, all: Vec<PendingWrite>) {
        // The offer may have been displayed for a long time, so the write may no longer be pending.
        if !self.api.client().pending_writes().contains(write) {
            return self.make(all);
        }

        let sent = write.clone();
        let call = async move { self.api.client().resume_write(&sent).await };
        self.finishing.run(&write.key, call, move |result| {
            match result {
                Ok(()) => self.notices.success(common().finished),
                Err(failure) => self.notices.error(error_text(failure.error())),
            }
            self.make(all);
        });
    }
}
