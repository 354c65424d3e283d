//! The session of the signed-in user. It is stored in the tab, so that it survives a reload and ends with the tab. A
//! new tab can take it over from an existing one (`handover`), and a traveller may choose to keep it on the device.
//!
//! `machine` decides everything. [`Session`] passes it the events, performs its actions and publishes its state as signals.

pub mod absence;
mod account;
pub mod early_draft;
pub mod handover;
mod machine;
pub(crate) mod temporary_password;
mod tests;

use leptos::prelude::*;

use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::{ApiError, ApiService};
use crate::browser::first_frame::FormUse;
use crate::browser::storage::{Browser, Format, Key, keys};
#[doc(hidden)]
pub use crate::compat::session::*;
use crate::store::notice::NoticeStore;
use crate::time::Moment;
pub use account::Account;
use handover::Message;
use machine::{Action, Event, Machine, Opening};

/// A handle to the session. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Session {
    api: ApiService,
    notices: NoticeStore,
    machine: StoredValue<Machine>,
    account: RwSignal<Option<Account>>,
    ending: RwSignal<Ending>,
    // These signals are created with the session and not where they are read, because calls that outlive a page read
    // them too.
    who: Signal<Option<Account>>,
    role: Memo<Option<UserRole>>,
    how_it_ended: Signal<Ending>,
}

/// How the last session of this tab ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ending {
    /// There was no session, or it has not ended.
    #[default]
    None,
    /// The user signed out.
    LoggedOut,
    /// The cluster no longer accepted the session.
    Expired,
    /// The cluster accepted the login, but never accepted the resulting identity.
    NeverKnown,
}

impl Session {
    /// Returns whether no user is or was signed in in this tab, apart from one who closed it long ago.
    pub fn is_new_tab() -> bool {
        (keys::SESSION.read().is_none() || absence::was_long()) && keys::SESSION_ENDED.read().is_none()
    }

    /// Restores the session of this tab, or takes over the one that was `handed` to a new tab or is kept on this device, unless
    /// somebody is signing in with the `form`. `notices` are cleared at the end of each session.
    pub(crate) fn open(api: ApiService, notices: NoticeStore, handed: Option<Account>, form: FormUse) -> Self {
        early_draft::adopt();
        let opening = Opening { handed, form, was_long_absent: absence::was_long() };
        let (machine, actions) = Machine::open(&Browser, opening);
        let (account, ending) = (RwSignal::new(machine.account().cloned()), RwSignal::new(machine.ending()));
        let role = Memo::new(move |_| account.with(|account| account.as_ref().map(|account| account.role)));
        let machine = StoredValue::new(machine);
        let session =
            Self { api, notices, machine, account, ending, who: account.into(), role, how_it_ended: ending.into() };
        actions.into_iter().for_each(|action| session.perform(action));
        absence::follow(move || session.handle(Event::ReturnedLate));
        session
    }

    /// Returns the account of the signed-in user.
    pub const fn account(self) -> Signal<Option<Account>> {
        self.who
    }

    /// Returns the role of the signed-in user.
    pub const fn role(self) -> Memo<Option<UserRole>> {
        self.role
    }

    /// Returns how the last session ended.
    pub const fn ending(self) -> Signal<Ending> {
        self.how_it_ended
    }

    /// Returns the id of the signed-in user without tracking it.
    pub fn user_id(self) -> Option<String> {
        self.account.with_untracked(|account| account.as_ref().map(|account| account.user_id.clone()))
    }

    /// Returns whether the signed-in user has this role, without tracking it.
    pub(crate) fn has_role(self, role: UserRole) -> bool {
        self.account.with_untracked(|account| account.as_ref().is_some_and(|account| account.role == role))
    }

    /// Returns whether the session is kept beyond the tab.
    pub(crate) fn is_kept(self) -> bool {
        self.machine.read_value().is_kept(&Browser)
    }

    /// Returns whether the previous session in this tab belonged to another user.
    pub fn is_of_another_user(self) -> bool {
        self.machine.read_value().follows_another_user()
    }

    /// Reads what the device keeps for the signed-in user under `key`.
    pub(crate) fn read_own<T: Format>(self, key: Key<T>) -> Option<T> {
        T::parse(&self.machine.read_value().read_own(&Browser, key.as_text())?)
    }

    /// Keeps `value` on the device until the user signs out or another one signs in.
    pub(crate) fn write_own<T: Format>(self, key: Key<T>, value: &T) {
        self.machine.read_value().write_own(&Browser, key.as_text(), &value.to_text());
    }

    /// Begins the session of a user who has just signed in.
    pub fn begin(self, account: Account) {
        self.handle(Event::SignedIn(account.in_session(self.api.client().new_idempotency_key().to_string())));
    }

    /// Keeps the session beyond the tab, if it is a traveller's.
    pub(crate) fn keep_on_device(self) {
        self.handle(Event::Keep);
    }

    /// Takes over, in every tab, what the user has changed: the name, or the token that follows a new password.
    pub fn renew(self, name: Option<String>, token: Option<String>) {
        if let Some(account) = self.account.get_untracked() {
            let account = account.changed(name, token);
            self.handle(Event::Changed(account.clone()));
            handover::announce(&Message::Changed { account });
        }
    }

    /// Signs the user out, in every tab.
    pub fn log_out(self) {
        self.handle(Event::SignOut);
    }

    /// Signs out if the user has signed out in another tab. Needed when this tab may have missed the message.
    pub fn follow_sign_out(self) {
        self.handle(Event::Shown);
    }

    /// Ends the session because the cluster no longer accepts it. Does nothing when nobody is signed in.
    pub fn expire(self) {
        self.handle(Event::Rejected { was_ever_accepted: self.api.client().identity_was_accepted() });
    }

    /// Passes on the `result` of a call that requires a session, and ends the session on a 401. Every such call goes
    /// through this function. A late 401 for the identity of an earlier session does not end the present one, because
    /// the service reports it as cancelled.
    pub fn checked<T>(self, result: Result<T, ApiError>) -> Result<T, ApiError> {
        let is_over = match &result {
            Err(ApiError::Unauthorized { .. }) => true,
            // The browser may withhold a 401.
            Err(ApiError::Withheld | ApiError::OutcomeUnknown { .. }) => self
                .account
                .with_untracked(|account| account.as_ref().is_some_and(|one| one.has_expired(Moment::now()))),
            _ => false,
        };
        if is_over {
            self.expire();
        }
        result
    }

    fn handle(self, event: Event) {
        let (actions, account, ending) = {
            let mut machine = self.machine.write_value();
            (machine.handle(&Browser, event), machine.account().cloned(), machine.ending())
        };
        actions.into_iter().for_each(|action| self.perform(action));
        // Set first, so that the reason is known to those that react to the removal of the account.
        if self.ending.get_untracked() != ending {
            self.ending.set(ending);
        }
        if self.account.with_untracked(|shown| *shown != account) {
            self.account.set(account);
        }
    }

    fn perform(self, action: Action) {
        match action {
            Action::Identify(identity) => self.api.identify(identity),
            Action::ForgetWrites => {
                self.api.client().pending_writes().iter().for_each(|write| self.api.client().discard_write(&write.key))
            }
            Action::EndNotices => self.notices.end_session(),
            Action::RemoveErrors => self.notices.remove_errors(),
            Action::AnnounceSignOut(account) => handover::announce(&Message::SignedOut { account }),
        }
    }
}
