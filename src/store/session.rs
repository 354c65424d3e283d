//! The session of the signed-in user. It is stored in the tab, so that it survives a reload and ends with the tab. A
//! new tab can take it over from an existing one (`handover`). A traveller may choose to keep it beyond the tab
//! (`belongings`).

use std::fmt;

use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api_service::endpoints::auth::{Login, UserRole};
use crate::api_service::{ApiError, ApiService, Identity, decode, lenient};
use crate::storage::{self, Area};
use crate::store::notice::NoticeStore;
use crate::store::{absence, belongings, early_draft};
use crate::time::Moment;

const STORAGE_KEY: &str = "vcube.session";
/// Set in a tab in which a session has ended, which is therefore not a new tab. Contains the id of the user if the session
/// expired.
const ENDED_KEY: &str = "vcube.session-ended";
/// The beginning of the storage keys of everything that a user has typed, but not saved.
pub const DRAFTS: &str = "vcube.draft.";
/// The ids of the sessions that users have ended, in `localStorage`, newest last. A tab that is closed or displays
/// another site receives no message about it, but keeps its `sessionStorage`, which the next user could bring back.
const SIGNED_OUT_KEY: &str = "vcube.signed-out";
/// The number of ids that are kept. They contain no information about the user.
const SIGNED_OUT_KEPT: usize = 100;

/// The account of a signed-in user.
#[derive(Clone, Deserialize, PartialEq, Eq, Serialize)]
pub struct Account {
    pub role: UserRole,
    /// Empty if it is unknown, which is sufficient for an account with a token.
    #[serde(rename = "user", default, deserialize_with = "lenient::or_default")]
    pub user_id: String,
    pub name: Option<String>,
    /// `None` with the older backend.
    token: Option<String>,
    /// A random number that all tabs of the session share. `None` for an account that has not been used yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    session: Option<String>,
    /// When the token expires according to the clock of this device, in milliseconds since 1970; `None` if only the nodes
    /// know. See [`expiry`].
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "lenient::or_none")]
    expires_ms: Option<u64>,
}

/// Omits the token, because debug output ends up in logs.
impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Account").field("role", &self.role).field("user_id", &self.user_id).finish_non_exhaustive()
    }
}

impl From<Login> for Account {
    fn from(login: Login) -> Self {
        let expires_ms = login.token.as_deref().and_then(claims_of).and_then(|claims| expiry(&claims, Moment::now()));
        Self {
            role: login.role,
            user_id: login.user_id,
            name: login.user_name,
            token: login.token,
            session: None,
            expires_ms,
        }
    }
}

impl Account {
    /// Returns the user's name, or the id if there is none.
    pub fn display_name(&self) -> &str {
        self.name.as_deref().map(str::trim).filter(|name| !name.is_empty()).unwrap_or(&self.user_id)
    }

    /// Returns whether requests for this account carry a token. An older backend provides none.
    pub fn has_token(&self) -> bool {
        self.token().is_some()
    }

    /// Parses the output of [`Account::to_stored`]. An account with neither a user id nor a token counts as signed out.
    pub(super) fn from_stored(text: &str) -> Option<Self> {
        let account: Self = decode::from_text(text).ok()?;
        let is_somebody = !account.user_id.is_empty() || account.token().is_some();
        is_somebody.then_some(account)
    }

    /// Returns the token; `None` if it is empty.
    fn token(&self) -> Option<&str> {
        self.token.as_deref().map(str::trim).filter(|token| !token.is_empty())
    }

    /// Serialises the account for storage. This cannot fail, because every key is a string.
    fn to_stored(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    fn identity(&self) -> Identity {
        Identity {
            user_id: self.user_id.clone(),
            role: self.role.as_str().to_owned(),
            token: self.token().map(str::to_owned),
        }
    }
}

/// A handle to the session. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Session {
    api: ApiService,
    notices: NoticeStore,
    account: RwSignal<Option<Account>>,
    ending: RwSignal<Ending>,
    /// Whether the user signed in on this page, and not before a reload.
    is_new: RwSignal<bool>,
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
        let kept = |key| storage::read(Area::Tab, key).is_some();
        (!kept(STORAGE_KEY) || absence::was_long()) && !kept(ENDED_KEY)
    }

    /// Restores the session of this tab, or takes over the one that was `handed` to a new tab or is kept on this
    /// device. `notices` are cleared
    /// at the end of each session.
    pub fn restore(api: ApiService, notices: NoticeStore, handed: Option<Account>) -> Self {
        let kept = storage::read(Area::Tab, STORAGE_KEY).as_deref().and_then(Account::from_stored);
        early_draft::adopt();
        let handed = handed.or_else(kept_on_device);
        let mut ending = Ending::None;
        let kept = match kept {
            Some(account) if is_signed_out(&account) => {
                api.identify(Some(account.identity()));
                forget_unsaved(api);
                belongings::forget_history(&account.user_id);
                forget_account(&account.user_id);
                None
            }
            // Whoever opens the closed tab again may be somebody else.
            Some(account) if absence::was_long() && !is_kept(&account) => {
                forget_account(&account.user_id);
                ending = if handed.is_none() { Ending::Expired } else { Ending::None };
                None
            }
            kept => kept,
        };
        if let Some(handed) = handed.as_ref().filter(|_| kept.is_none()) {
            storage::write(Area::Tab, STORAGE_KEY, &handed.to_stored());
        }
        let account = kept.or(handed);
        api.identify(account.as_ref().map(Account::identity));
        let (account, ending) = (RwSignal::new(account), RwSignal::new(ending));
        let role = Memo::new(move |_| account.with(|account| account.as_ref().map(|account| account.role)));
        let is_new = RwSignal::new(false);
        let session =
            Self { api, notices, account, ending, is_new, who: account.into(), role, how_it_ended: ending.into() };
        absence::follow(move || {
            if account.with_untracked(Option::is_some) && !session.is_kept() {
                session.end(Ending::Expired);
            }
        });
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
        self.account.with_untracked(|account| account.as_ref().is_some_and(is_kept))
    }

    /// Keeps the session beyond the tab, if it is a traveller's.
    pub(crate) fn keep_on_device(self) {
        if let Some(account) = self.account.get_untracked().filter(|account| account.role == UserRole::User) {
            storage::write(Area::Local, belongings::KEPT_SESSION, &account.to_stored());
        }
    }

    /// Returns how the last session ended.
    pub const fn ending(self) -> Signal<Ending> {
        self.how_it_ended
    }

    pub fn begin(self, account: Account) {
        let account = Account { session: Some(self.api.new_idempotency_key().to_string()), ..account };
        if self.user_id().is_some_and(|before| before != account.user_id) {
            self.notices.end_session();
        } else if self.user_id().is_none() {
            // One of them may name the seats that the last user has given up by signing out.
            self.notices.remove_errors();
        }
        // Otherwise this user's next tab would be signed in as the previous one.
        belongings::forget_kept();
        storage::remove(Area::Tab, belongings::TICKETS);
        self.api.identify(Some(account.identity()));
        storage::write(Area::Tab, STORAGE_KEY, &account.to_stored());
        self.ending.set(Ending::None);
        self.is_new.set(true);
        self.account.set(Some(account));
    }

    /// Takes over what the user has changed in the account: the name, or the token that follows a new password.
    pub fn renew(self, name: Option<String>, token: Option<String>) {
        let Some(account) = self.account.get_untracked() else { return };
        let account = Account { name: name.or(account.name), token: token.or(account.token), ..account };
        self.api.identify(Some(account.identity()));
        storage::write(Area::Tab, STORAGE_KEY, &account.to_stored());
        self.account.set(Some(account));
        if self.is_kept() {
            self.keep_on_device();
        }
    }

    /// Signs the user out.
    pub fn log_out(self) {
        forget_unsaved(self.api);
        if let Some(user_id) = self.user_id() {
            belongings::forget_history(&user_id);
            if kept_on_device().is_some_and(|kept| kept.user_id == user_id) {
                belongings::forget_kept();
            }
        }
        let id = self.account.with_untracked(|account| account.as_ref().and_then(|account| account.session.clone()));
        if let Some(id) = id {
            let ended = storage::read(Area::Local, SIGNED_OUT_KEY).unwrap_or_default();
            storage::write(Area::Local, SIGNED_OUT_KEY, &with_signed_out(&ended, &id));
        }
        self.end(Ending::LoggedOut);
    }

    /// Signs out if the user has signed out in another tab. Needed when this tab may have missed the message.
    pub fn follow_sign_out(self) {
        if self.account.with_untracked(|account| account.as_ref().is_some_and(is_signed_out)) {
            self.log_out();
        }
    }

    /// Returns whether the previous session in this tab belonged to another user.
    pub fn is_of_another_user(self) -> bool {
        let before = storage::read(Area::Tab, ENDED_KEY).filter(|id| !id.is_empty());
        before.is_some_and(|before| self.user_id().is_some_and(|id| id != before))
    }

    fn end(self, ending: Ending) {
        // Another tab may have renewed the kept session with a token that is still valid.
        if self.account.with_untracked(|account| *account == kept_on_device()) {
            belongings::forget_kept();
        }
        // After a regular sign-out, the address of the page names nothing of the user's.
        let expired = self.user_id().filter(|_| ending != Ending::LoggedOut);
        forget_account(&expired.unwrap_or_default());
        self.api.identify(None);
        self.notices.end_session();
        // Set first, so that the reason is known to those that react to the removal of the account.
        self.ending.set(ending);
        self.account.set(None);
    }

    /// Ends the session because the cluster no longer accepts it. Does nothing when nobody is signed in.
    pub fn expire(self) {
        if self.account.with_untracked(Option::is_some) {
            let never_known = self.is_new.get_untracked() && !self.api.identity_was_accepted();
            self.end(if never_known { Ending::NeverKnown } else { Ending::Expired });
        }
    }

    /// Returns whether the token is known to have expired.
    fn has_expired(self) -> bool {
        let expires_ms = self.account.with_untracked(|account| account.as_ref()?.expires_ms);
        expires_ms.is_some_and(|expires_ms| (expires_ms as f64) < Moment::now().0)
    }

    /// Passes on the `result` of a call that requires a session, and ends the session on a 401. Every such call goes
    /// through this function. A late 401 for the identity of an earlier session does not end the present one, because
    /// the service reports it as cancelled.
    pub fn checked<T>(self, result: Result<T, ApiError>) -> Result<T, ApiError> {
        let is_over = match &result {
            Err(ApiError::Unauthorized { .. }) => true,
            // The browser may withhold a 401.
            Err(ApiError::Withheld | ApiError::OutcomeUnknown { .. }) => self.has_expired(),
            _ => false,
        };
        if is_over {
            self.expire();
        }
        result
    }
}

/// Returns the claims of a JSON Web Token. The signature is not checked, because the cluster alone decides what the token
/// permits.
fn claims_of(token: &str) -> Option<Value> {
    let claims = token.split('.').nth(1)?.replace('-', "+").replace('_', "/");
    let claims = web_sys::window()?.atob(&claims).ok()?;
    serde_json::from_str(&claims).ok()
}

/// A difference between the clocks of the nodes and of this device that is no difference: a token has whole seconds, and a
/// login takes time.
const SAME_TIME_MS: f64 = 60_000.0;

/// Returns when a token that was issued just `now` expires according to the clock of this device. That clock may be wrong by
/// hours. The difference follows from the time of issue (`iat`); without it, only the nodes know when the token expires.
fn expiry(claims: &Value, now: Moment) -> Option<u64> {
    let millis = |claim: &str| claims.get(claim).and_then(Value::as_f64).map(|seconds| seconds * 1_000.0);
    let (issued, expires) = (millis("iat")?, millis("exp")?);
    let ahead = now.0 - issued;
    Some((if ahead.abs() < SAME_TIME_MS { expires } else { expires + ahead }) as u64)
}

/// Deletes what the user who signs out has typed or sent, but not saved. Nobody else is to complete or read it.
fn forget_unsaved(api: ApiService) {
    for write in api.pending_writes() {
        api.forget_write(&write.key);
    }
    storage::remove_all(Area::Tab, DRAFTS);
}

/// Deletes the stored account, and records that this is not a new tab. `user_id` is the id of the user whose session has
/// ended.
fn forget_account(user_id: &str) {
    storage::remove(Area::Tab, STORAGE_KEY);
    storage::remove(Area::Tab, belongings::TICKETS);
    storage::write(Area::Tab, ENDED_KEY, user_id);
}

/// Returns the traveller who has chosen to stay signed in on this device.
fn kept_on_device() -> Option<Account> {
    let account = Account::from_stored(&storage::read(Area::Local, belongings::KEPT_SESSION)?)?;
    (account.role == UserRole::User && !is_signed_out(&account)).then_some(account)
}

fn is_kept(account: &Account) -> bool {
    kept_on_device().is_some_and(|kept| kept.session == account.session && kept.user_id == account.user_id)
}

/// Returns whether the user has ended this session, in whichever tab.
fn is_signed_out(account: &Account) -> bool {
    let Some(id) = &account.session else { return false };
    storage::read(Area::Local, SIGNED_OUT_KEY).is_some_and(|ended| ended.split(' ').any(|ended| ended == id))
}

/// Appends `id` to the list `ended`, and removes the oldest ids when there are too many.
fn with_signed_out(ended: &str, id: &str) -> String {
    let mut ids: Vec<&str> = ended.split_whitespace().filter(|known| *known != id).chain([id]).collect();
    ids.drain(..ids.len().saturating_sub(SIGNED_OUT_KEPT));
    ids.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn account() -> Account {
        Account {
            role: UserRole::Provider,
            user_id: "7".into(),
            name: Some("Ana".into()),
            token: Some("secret-token".into()),
            session: Some("5f".into()),
            expires_ms: None,
        }
    }

    /// Regression test: on a device whose clock was two hours ahead, every lost response ended the session.
    #[test]
    fn a_wrong_clock_does_not_end_a_session() {
        let claims = serde_json::json!({ "iat": 1_000_000, "exp": 1_003_600 });
        let hour_ms = 3_600_000;
        for (clock_ms, expires_ms) in [
            (1_000_000_000, 1_003_600_000),
            (1_000_000_900, 1_003_600_000),
            (1_000_000_000 + 2 * hour_ms, 1_003_600_000 + 2 * hour_ms),
            (1_000_000_000 - hour_ms / 2, 1_003_600_000 - hour_ms / 2),
        ] {
            assert_eq!(expiry(&claims, Moment(clock_ms as f64)), Some(expires_ms), "{clock_ms}");
        }
        assert_eq!(expiry(&serde_json::json!({ "exp": 1_003_600 }), Moment(0.0)), None, "the nodes decide");
    }

    #[test]
    fn an_account_is_read_back_as_it_was_kept() {
        let text = account().to_stored();
        assert_eq!(Account::from_stored(&text), Some(account()));
        let bare = Account { name: None, token: None, ..account() };
        assert_eq!(Account::from_stored(&bare.to_stored()), Some(bare));
    }

    #[test]
    fn a_kept_text_that_makes_no_sense_counts_as_not_logged_in() {
        for text in ["", "null", "{}", r#"{"role":"KING","user":"1"}"#, r#"{"role":"ADMIN"}"#, "<html>"] {
            assert_eq!(Account::from_stored(text), None, "{text}");
        }
    }

    #[test]
    fn a_session_may_say_only_its_role_and_its_token_or_its_person() {
        for text in [r#"{"role":"admin","token":"t"}"#, r#"{"role":"USER","user":7,"more":[]}"#] {
            assert!(Account::from_stored(text).is_some(), "{text}");
        }
    }

    #[test]
    fn the_newest_hundred_sessions_that_ended_are_remembered() {
        let ended = (0..150).fold(String::new(), |ended, id| with_signed_out(&ended, &id.to_string()));
        let ids: Vec<&str> = ended.split(' ').collect();
        assert_eq!((ids.len(), ids[0], ids[99]), (100, "50", "149"));
        assert_eq!(with_signed_out("a b", "a"), "b a");
    }

    /// Regression test: every call carried `Bearer` without a token, and none identified the user.
    #[test]
    fn an_empty_token_is_none() {
        let token = |token: &str| Account { token: Some(token.into()), ..account() }.identity().token;
        assert_eq!(["", " ", "t"].map(token), [None, None, Some("t".into())]);
    }

    #[test]
    fn the_token_is_never_printed() {
        assert!(!format!("{:?}", account()).contains("secret-token"));
    }

    #[test]
    fn a_person_without_a_name_is_called_by_the_id() {
        assert_eq!(account().display_name(), "Ana");
        assert_eq!(Account { name: Some("  ".into()), ..account() }.display_name(), "7");
        assert_eq!(Account { name: None, ..account() }.display_name(), "7");
    }
}
