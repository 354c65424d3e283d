//! Who is signed in in one tab, and what of theirs is stored.
//!
//! The machine reads no clock and calls nothing of the browser. It is given the storage, which it shares with the machines
//! of the other tabs, and returns what else has to be done. `tests.rs` runs several of them.

use super::{Account, Ending};
use crate::api_service::Identity;
use crate::api_service::endpoints::auth::UserRole;
use crate::browser::first_frame::FormUse;
use crate::browser::storage::keys::{self, Owner};
use crate::browser::storage::{Area, Key, Storage};

const SESSION: Key<Account> = keys::SESSION.typed();
const KEPT_SESSION: Key<Account> = keys::KEPT_SESSION.typed();

/// The number of ended sessions that are remembered.
const SIGNED_OUT_KEPT: usize = 100;

/// What is known when a page opens.
#[derive(Debug, Default)]
pub struct Opening {
    /// The session that another tab has offered.
    pub handed: Option<Account>,
    /// What has happened to the form of the first frame. A person who is signing in wants no other session.
    pub form: FormUse,
    /// Whether the tab was closed for so long that it may be somebody else who opens it.
    pub was_long_absent: bool,
}

#[derive(Debug)]
pub enum Event {
    SignedIn(Account),
    /// The user wants to stay signed in on this device.
    Keep,
    /// The account has another name or token.
    Changed(Account),
    SignOut,
    /// Another tab reports that this session was ended there.
    SignedOutElsewhere(Account),
    /// The tab is visible again. It may have been frozen, and have missed messages.
    Shown,
    /// The browser displays the page again as it was, after a long time.
    ReturnedLate,
    /// The cluster does not accept the session.
    Rejected {
        was_ever_accepted: bool,
    },
}

#[derive(Debug)]
pub enum Action {
    /// From now on, requests are sent as this user.
    Identify(Option<Identity>),
    /// Deletes the pending writes of the user who is identified.
    ForgetWrites,
    /// Removes the notices that belong to a session.
    EndNotices,
    /// Removes errors: one may name the seats that the last user has given up by signing out.
    RemoveErrors,
    /// Tells the other tabs that this session has ended.
    AnnounceSignOut(Account),
}

#[derive(Debug, Default)]
pub struct Machine {
    account: Option<Account>,
    ending: Ending,
    /// Whether the user signed in on this page, and not before a reload.
    is_new: bool,
    /// The id of the user who is or was last signed in in this tab, unless that user has signed out here.
    last_user: Option<String>,
    follows_another_user: bool,
}

impl Machine {
    /// Continues the session of the tab, or else takes over the one that was handed to it or is kept on the device.
    pub fn open(storage: &dyn Storage, opening: Opening) -> (Self, Vec<Action>) {
        let is_signing_in = opening.form == FormUse::SigningIn;
        let account = storage.get(SESSION);
        let ended = || storage.read(keys::SESSION_ENDED).filter(|id| !id.is_empty());
        let last_user = account.as_ref().map(|account| account.user_id.clone()).or_else(ended);
        let mut machine = Self { last_user, ..Self::default() };
        let mut actions = Vec::new();
        if let Some(own) = account {
            let is_late = opening.was_long_absent && !is_kept(storage, &own);
            if is_signed_out(storage, &own) {
                actions.extend([Action::Identify(Some(own.identity())), Action::ForgetWrites]);
                forget_person(storage, &own.user_id);
                machine.leave(storage);
            } else if is_late || is_signing_in {
                machine.ending = if is_late { Ending::Expired } else { Ending::None };
                machine.leave(storage);
            } else {
                machine.account = Some(own);
            }
        }
        if machine.account.is_none() && !is_signing_in {
            let handed = opening.handed.filter(|handed| !is_signed_out(storage, handed));
            if let Some(account) = handed.or_else(|| kept_account(storage)) {
                machine.enter(storage, account);
            }
        }
        actions.push(machine.identify());
        (machine, actions)
    }

    pub fn handle(&mut self, storage: &dyn Storage, event: Event) -> Vec<Action> {
        let Some(account) = self.account.clone() else {
            return if let Event::SignedIn(new) = event { self.sign_in(storage, new) } else { Vec::new() };
        };
        match event {
            Event::SignedIn(new) => return self.sign_in(storage, new),
            Event::Keep if account.role == UserRole::User => storage.set(KEPT_SESSION, &account),
            Event::Changed(changed)
                if changed.session_id() == account.session_id() && changed.user_id == account.user_id =>
            {
                if is_kept(storage, &account) {
                    storage.set(KEPT_SESSION, &changed);
                }
                storage.set(SESSION, &changed);
                self.account = Some(changed);
                return vec![self.identify()];
            }
            Event::SignOut => {
                if let Some(id) = account.session_id() {
                    let ended = storage.read(keys::SIGNED_OUT).unwrap_or_default();
                    storage.write(keys::SIGNED_OUT, &with_signed_out(&ended, id));
                }
                if storage.get(KEPT_SESSION).is_some_and(|kept| kept.user_id == account.user_id) {
                    forget(storage, Owner::Session, Area::Local);
                }
                let mut actions = self.sign_out(storage, &account);
                actions.push(Action::AnnounceSignOut(account));
                return actions;
            }
            Event::SignedOutElsewhere(ended) if ended.is_same_session(&account) => {
                return self.sign_out(storage, &account);
            }
            Event::Shown if is_signed_out(storage, &account) => return self.sign_out(storage, &account),
            Event::ReturnedLate if !is_kept(storage, &account) => return self.end(storage, Ending::Expired),
            Event::Rejected { was_ever_accepted } => {
                // Another tab may have renewed the kept session with a token that is still valid.
                if is_kept(storage, &account)
                    && storage.get(KEPT_SESSION).is_some_and(|kept| kept.token() == account.token())
                {
                    forget(storage, Owner::Session, Area::Local);
                }
                let is_unknown = self.is_new && !was_ever_accepted;
                return self.end(storage, if is_unknown { Ending::NeverKnown } else { Ending::Expired });
            }
            Event::Keep | Event::Changed(_) | Event::SignedOutElsewhere(_) | Event::Shown | Event::ReturnedLate => {}
        }
        Vec::new()
    }

    pub const fn account(&self) -> Option<&Account> {
        self.account.as_ref()
    }

    pub const fn ending(&self) -> Ending {
        self.ending
    }

    /// Returns whether the session before this one belonged to another user, whose selection may still be in the address.
    pub const fn follows_another_user(&self) -> bool {
        self.follows_another_user
    }

    pub fn is_kept(&self, storage: &dyn Storage) -> bool {
        self.account.as_ref().is_some_and(|account| is_kept(storage, account))
    }

    /// Reads the user's value of [`Owner::Person`], wherever [`Self::write_own`] has put it.
    pub fn read_own(&self, storage: &dyn Storage, key: Key) -> Option<String> {
        let user = &self.account.as_ref()?.user_id;
        storage.read(key).filter(|_| !is_another_persons(storage, user)).or_else(|| storage.read(key.in_tab()))
    }

    /// Writes a value of [`Owner::Person`]. The device keeps those of whoever signed in last; anybody else's stay in their tab.
    pub fn write_own(&self, storage: &dyn Storage, key: Key, value: &str) {
        let Some(account) = &self.account else { return };
        if is_another_persons(storage, &account.user_id) {
            return storage.write(key.in_tab(), value);
        }
        storage.write(keys::PERSON, &account.user_id);
        storage.write(key, value);
    }

    fn sign_in(&mut self, storage: &dyn Storage, account: Account) -> Vec<Action> {
        let notices = match &self.account {
            None => Some(if self.ending == Ending::LoggedOut { Action::EndNotices } else { Action::RemoveErrors }),
            Some(before) => (before.user_id != account.user_id).then_some(Action::EndNotices),
        };
        // Otherwise this user's next tab would be signed in as the previous one.
        forget(storage, Owner::Session, Area::Local);
        if is_another_persons(storage, &account.user_id) {
            forget(storage, Owner::Person, Area::Local);
        }
        storage.write(keys::PERSON, &account.user_id);
        self.enter(storage, account);
        self.is_new = true;
        notices.into_iter().chain([self.identify()]).collect()
    }

    /// Makes `account` the one of this tab.
    fn enter(&mut self, storage: &dyn Storage, account: Account) {
        let before = self.last_user.replace(account.user_id.clone());
        self.follows_another_user = before.is_some_and(|before| before != account.user_id);
        if self.follows_another_user {
            forget(storage, Owner::Person, Area::Tab);
        }
        if storage.read(keys::SESSION_ENDED).is_some() {
            storage.write(keys::SESSION_ENDED, "");
        }
        forget(storage, Owner::Session, Area::Tab);
        storage.set(SESSION, &account);
        (self.account, self.ending) = (Some(account), Ending::None);
    }

    fn sign_out(&mut self, storage: &dyn Storage, account: &Account) -> Vec<Action> {
        forget_person(storage, &account.user_id);
        // After a sign-out, the address of the page names nothing of the user's.
        self.last_user = None;
        let mut actions = self.end(storage, Ending::LoggedOut);
        actions.insert(0, Action::ForgetWrites);
        actions
    }

    fn end(&mut self, storage: &dyn Storage, ending: Ending) -> Vec<Action> {
        self.ending = ending;
        self.leave(storage);
        vec![self.identify(), Action::EndNotices]
    }

    /// Leaves the tab without an account.
    fn leave(&mut self, storage: &dyn Storage) {
        (self.account, self.follows_another_user) = (None, false);
        forget(storage, Owner::Session, Area::Tab);
        storage.write(keys::SESSION_ENDED, self.last_user.as_deref().unwrap_or_default());
    }

    fn identify(&self) -> Action {
        Action::Identify(self.account.as_ref().map(Account::identity))
    }
}

/// Deletes the values of `owner` in `area`.
fn forget(storage: &dyn Storage, owner: Owner, area: Area) {
    let keys = keys::ALL.iter().flat_map(|key| [*key, key.in_tab()]);
    keys.filter(|key| key.owner == owner && key.area == area).for_each(|key| storage.remove(key, None));
}

/// Deletes what outlasts an expired session of `user`.
fn forget_person(storage: &dyn Storage, user: &str) {
    forget(storage, Owner::Person, Area::Tab);
    if !is_another_persons(storage, user) {
        forget(storage, Owner::Person, Area::Local);
    }
    let filed_by_author = keys::ALL.iter().filter(|key| key.owner == Owner::Author && key.is_prefix());
    filed_by_author.for_each(|key| storage.remove(*key, Some(user)));
}

/// Returns whether the device keeps the values of another person than `user`. Earlier versions did not record whose they are.
fn is_another_persons(storage: &dyn Storage, user: &str) -> bool {
    storage.read(keys::PERSON).is_some_and(|person| person != user)
}

/// Returns the traveller who has chosen to stay signed in on this device.
fn kept_account(storage: &dyn Storage) -> Option<Account> {
    storage.get(KEPT_SESSION).filter(|account| account.role == UserRole::User && !is_signed_out(storage, account))
}

fn is_kept(storage: &dyn Storage, account: &Account) -> bool {
    kept_account(storage).is_some_and(|kept| kept.is_same_session(account))
}

/// Returns whether the user has ended this session, in whichever tab.
fn is_signed_out(storage: &dyn Storage, account: &Account) -> bool {
    let Some(id) = account.session_id() else { return false };
    storage.read(keys::SIGNED_OUT).is_some_and(|ended| ended.split(' ').any(|ended| ended == id))
}

/// Appends `id` to the list `ended`, and removes the oldest ids when there are too many.
pub(super) fn with_signed_out(ended: &str, id: &str) -> String {
    let mut ids: Vec<&str> = ended.split_whitespace().filter(|known| *known != id).chain([id]).collect();
    ids.drain(..ids.len().saturating_sub(SIGNED_OUT_KEPT));
    ids.join(" ")
}
