//! Passes the session of an existing tab to a new one, for example when a link is opened with Ctrl. Tabs communicate
//! through a `BroadcastChannel`, which reaches only pages of the same origin, so that the token need not be put in
//! `localStorage` or in an address.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::select;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use super::{Account, Event, Session};
use crate::api_service::browser::pause;
use crate::browser::channel::Channel;
use crate::browser::lock::{self, Lock};

const CHANNEL: &str = "vcube.session";

/// The beginning of the name of the lock that each signed-in tab holds. From the locks, a new tab learns how many answers
/// to expect, and browsers do not suspend a background tab that holds one.
const SIGNED_IN: &str = "vcube.signed-in.";

/// How long a new tab waits for the answers of other tabs, in milliseconds. Usually they take tens of milliseconds, but
/// up to a second on a busy computer.
const WAIT_MS: u32 = 2_000;

/// How long a new tab waits for answers, in milliseconds, if the browser provides no locks. Most of these waits are in
/// vain, because no other tab is signed in.
const WAIT_WITHOUT_LOCKS_MS: u32 = 250;

/// The messages between tabs, sent as JSON.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub(super) enum Message {
    /// A new tab without a session asks for one. `asker` is a random number that identifies the tab. It is an integer,
    /// because `serde_json` may change the last digit of a fraction.
    WhoIsThere { asker: u32 },
    /// A tab offers its session.
    Here { asker: u32, offer: Offer },
    /// The session has ended, and ends in every other tab that shares it.
    SignedOut { account: Account },
    /// The session has another name or token.
    Changed { account: Account },
}

/// A session offered to a new tab.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub(super) struct Offer {
    account: Account,
    /// Whether the offering tab is visible, as it is when its link was opened in the background.
    shown: bool,
    /// When the offering tab was last visible, in milliseconds since 1970.
    last_shown_ms: f64,
}

/// Chooses the session of the tab that was used last.
fn choose(offers: Vec<Offer>) -> Option<Account> {
    let later = |a: &Offer, b: &Offer| a.shown.cmp(&b.shown).then(a.last_shown_ms.total_cmp(&b.last_shown_ms));
    offers.into_iter().max_by(later).map(|offer| offer.account)
}

/// Calls `hear` with every message of another tab from now on.
fn listen(channel: &Channel, hear: impl Fn(Message) + 'static) {
    channel.listen(move |text| {
        // A message that cannot be parsed was sent by another version of the application.
        if let Ok(message) = serde_json::from_str(text) {
            hear(message);
        }
    });
}

/// Asks the other tabs for a session. Returns immediately if none of them is signed in.
pub async fn ask_other_tabs() -> Option<Account> {
    let held = lock::held().await;
    let signed_in = held.map(|held| held.iter().filter(|name| name.starts_with(SIGNED_IN)).count());
    let (expected, wait_ms) = match signed_in {
        Some(0) => return None,
        Some(tabs) => (tabs, WAIT_MS),
        None => (usize::MAX, WAIT_WITHOUT_LOCKS_MS),
    };
    let asker = lock::unique_id();
    let offers = Rc::new(RefCell::new(Vec::new()));
    let (found, is_found) = oneshot::channel();
    let (heard, found) = (Rc::clone(&offers), Cell::new(Some(found)));
    // Without channels, each tab needs a login of its own.
    let channel = Channel::open(CHANNEL)?;
    listen(&channel, move |message| {
        let Message::Here { asker: asked, offer } = message else { return };
        if asked != asker {
            return;
        }
        let mut heard = heard.borrow_mut();
        heard.push(offer);
        let is_decided = heard.len() >= expected || heard.iter().any(|offer| offer.shown);
        if let Some(found) = is_decided.then(|| found.take()).flatten() {
            // An error means that the wait has ended.
            let _ = found.send(());
        }
    });
    channel.post_json(&Message::WhoIsThere { asker });
    select(is_found, Box::pin(pause(wait_ms))).await;
    drop(channel);
    choose(offers.take())
}

/// Offers the session to new tabs, and ends it when another tab signs out, for the lifetime of the page.
pub fn share_with_other_tabs(session: Session, shown: Signal<bool>) {
    let last_shown = StoredValue::new(js_sys::Date::now());
    Effect::new(move |_| {
        if shown.get() {
            // The browser may have frozen the page, for example while this tab displayed another one.
            session.follow_sign_out();
        }
        last_shown.set_value(js_sys::Date::now());
    });
    let Some(channel) = Channel::open(CHANNEL).map(Rc::new) else { return };
    let answers = Rc::downgrade(&channel);
    listen(&channel, move |message| match message {
        Message::WhoIsThere { asker } => {
            let (Some(account), Some(channel)) = (session.account().get_untracked(), answers.upgrade()) else { return };
            let offer = Offer { account, shown: shown.get_untracked(), last_shown_ms: last_shown.get_value() };
            channel.post_json(&Message::Here { asker, offer });
        }
        Message::SignedOut { account } => session.handle(Event::SignedOutElsewhere(account)),
        Message::Changed { account } => session.handle(Event::Changed(account)),
        Message::Here { .. } => {}
    });
    // The channel stays open as long as its owner lives.
    StoredValue::new_local(channel);
    let signed_in = Memo::new(move |_| session.account().with(Option::is_some));
    let name = format!("{SIGNED_IN}{}", lock::unique_id());
    let lock = StoredValue::new_local(None);
    Effect::new(move |_| lock.set_value(signed_in.get().then(|| Lock::claim(&name, || {})).flatten()));
}

/// Tells the other tabs what has happened to a session.
pub(super) fn announce(message: &Message) {
    // What was sent is delivered although the channel is closed afterwards.
    Channel::open(CHANNEL).iter().for_each(|channel| channel.post_json(message));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::auth::{Login, UserRole};

    fn account(user: &str, token: &str) -> Account {
        let login = Login { role: UserRole::User, user_id: user.into(), user_name: None, token: Some(token.into()) };
        login.into()
    }

    fn offer(user: &str, shown: bool, last_shown_ms: f64) -> Offer {
        Offer { account: account(user, "t"), shown, last_shown_ms }
    }

    #[test]
    fn what_one_tab_says_another_hears_token_and_all() {
        for message in [
            Message::WhoIsThere { asker: u32::MAX },
            Message::Here { asker: u32::MAX, offer: offer("ana", true, 5.0) },
            Message::SignedOut { account: account("ana", "t") },
        ] {
            let heard = serde_json::to_string(&message).and_then(|text| serde_json::from_str(&text));
            assert_eq!(heard.ok(), Some(message));
        }
    }

    #[test]
    fn of_several_sessions_a_new_tab_takes_that_of_the_tab_in_use() {
        let chosen = |offers: &[Offer]| choose(offers.to_vec()).map(|account| account.user_id);
        let (ana, bob) = (offer("ana", false, 900.0), offer("bob", false, 800.0));
        assert_eq!(chosen(&[bob.clone(), ana.clone()]).as_deref(), Some("ana"), "the most recently visible tab");
        assert_eq!(chosen(&[ana, offer("eve", true, 10.0), bob]).as_deref(), Some("eve"), "the visible tab");
        assert_eq!(chosen(&[]), None);
    }
}
