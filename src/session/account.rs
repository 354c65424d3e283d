//! The account of a signed-in user, as it is stored and handed to other tabs.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api_service::endpoints::auth::{Login, UserRole};
use crate::api_service::{Identity, decode, lenient};
use crate::browser::storage::Format;
use crate::time::Moment;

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
        let expires_ms = login.token.as_deref().and_then(expiry_of_new);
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

impl Format for Account {
    /// An account with neither a user id nor a token counts as signed out.
    fn parse(text: &str) -> Option<Self> {
        let account: Self = decode::from_text(text).ok()?;
        (!account.user_id.is_empty() || account.token().is_some()).then_some(account)
    }

    fn to_text(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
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

    /// Returns the token; `None` if it is empty.
    pub(super) fn token(&self) -> Option<&str> {
        self.token.as_deref().map(str::trim).filter(|token| !token.is_empty())
    }

    /// Returns the account as that of the session `id`.
    pub(super) fn in_session(self, id: String) -> Self {
        Self { session: Some(id), ..self }
    }

    pub(super) fn session_id(&self) -> Option<&str> {
        self.session.as_deref()
    }

    /// Returns whether both stem from one sign-in, even if the name or the token has changed since. The first version gave
    /// sessions no id.
    pub(super) fn is_same_session(&self, other: &Self) -> bool {
        let is_same = self.session == other.session && self.user_id == other.user_id;
        is_same && (self.session.is_some() || self.token == other.token)
    }

    /// Returns the account with a new name or a token that was just issued.
    pub(super) fn changed(self, name: Option<String>, token: Option<String>) -> Self {
        let expires_ms = token.as_deref().map_or(self.expires_ms, expiry_of_new);
        Self { name: name.or(self.name), token: token.or(self.token), expires_ms, ..self }
    }

    /// Returns whether the token is known to have expired.
    pub(super) fn has_expired(&self, now: Moment) -> bool {
        self.expires_ms.is_some_and(|expires_ms| (expires_ms as f64) < now.0)
    }

    pub(super) fn identity(&self) -> Identity {
        Identity {
            user_id: self.user_id.clone(),
            role: self.role.as_str().to_owned(),
            token: self.token().map(str::to_owned),
        }
    }
}

/// Returns when a token that was just issued expires.
fn expiry_of_new(token: &str) -> Option<u64> {
    expiry(&claims_of(token)?, Moment::now())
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
        let text = account().to_text();
        assert_eq!(Account::parse(&text), Some(account()));
        let bare = Account { name: None, token: None, ..account() };
        assert_eq!(Account::parse(&bare.to_text()), Some(bare));
    }

    #[test]
    fn a_kept_text_that_makes_no_sense_counts_as_not_logged_in() {
        for text in ["", "null", "{}", r#"{"role":"KING","user":"1"}"#, r#"{"role":"ADMIN"}"#, "<html>"] {
            assert_eq!(Account::parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_session_may_say_only_its_role_and_its_token_or_its_person() {
        for text in [r#"{"role":"admin","token":"t"}"#, r#"{"role":"USER","user":7,"more":[]}"#] {
            assert!(Account::parse(text).is_some(), "{text}");
        }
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

    #[test]
    fn a_change_replaces_only_what_it_names() {
        let before = Account { expires_ms: Some(5), ..account() };

        assert_eq!(
            before.clone().changed(Some("Eve".into()), None),
            Account { name: Some("Eve".into()), ..before.clone() }
        );
        assert_eq!(before.changed(None, Some("new".into())), Account { token: Some("new".into()), ..account() });
    }

    #[test]
    fn a_session_is_told_by_its_id_and_its_user_or_without_an_id_by_its_token() {
        let renewed = |account: Account| account.changed(None, Some("new".into()));
        let early = Account { session: None, ..account() };

        assert!(account().is_same_session(&renewed(account())));
        assert!(!account().is_same_session(&account().in_session("6a".into())));
        assert!(!account().is_same_session(&Account { user_id: "8".into(), ..account() }));
        assert!(early.is_same_session(&early));
        assert!(!early.is_same_session(&renewed(early.clone())));
    }

    #[test]
    fn a_token_has_expired_only_after_a_time_that_is_known() {
        let expired = |expires_ms| Account { expires_ms, ..account() }.has_expired(Moment(1_000.0));
        assert_eq!([Some(999), Some(1_001), None].map(expired), [true, false, false]);
    }

    #[test]
    fn requests_name_the_id_and_the_role() {
        let Identity { user_id, role, .. } = account().identity();
        assert_eq!([user_id, role], ["7", "PROVIDER"]);
    }
}
