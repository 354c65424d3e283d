//! Lets a sign-in see the password that this page has just set.
//!
//! A login carries no minimum log index, and a follower that lags refuses a right password. For a moment after such a
//! write, logins therefore go where writes go. That may be a follower which forwards them, so credentials that the
//! cluster has just confirmed are also tried again. No others are, because each attempt counts towards a lock-out.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use super::failover::Duration;
use super::{ApiService, Target, Timestamp};

/// How long after a write a follower is assumed to lag. A person signs out and in again within this time.
const MAX_FOLLOWER_LAG: Duration = Duration::from_secs(30);
/// The pauses before confirmed credentials are tried again. Two refusals stay below the usual lock-outs.
const LOGIN_RETRY_DELAYS: [Duration; 2] = [Duration::from_millis(250), Duration::from_secs(1)];

/// The last request of this page that may have set a password.
#[derive(Clone, Copy)]
pub(super) struct NewPassword {
    set_at: Timestamp,
    /// A digest of the credentials that it has certainly set, until the first login with them.
    confirmed: Option<u64>,
}

impl ApiService {
    /// Awaits a `write` that sets a password, and records it. `credentials` are the address and the password with which
    /// the page signs in next, if it does.
    pub(super) async fn record_password_change<T, E>(
        self,
        credentials: Option<(&str, &str)>,
        write: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let result = write.await;

        // Even a refusal may be the answer to the repetition of a write that was applied.
        let confirmed = if result.is_ok() { credentials.map(digest) } else { None };
        self.service().new_password.set(Some(NewPassword { set_at: self.now(), confirmed }));
        result
    }

    /// Returns which node should check a password now.
    pub(super) fn login_target(self) -> Target {
        if self.recent_password().is_some() { Target::Leader } else { Target::AnyNode }
    }

    /// Returns the pauses after which a refused login with these credentials is repeated. Only the first login has any.
    pub(super) fn take_login_retry_delays(self, address: &str, password: &str) -> &'static [Duration] {
        let Some(recent) = self.recent_password() else { return &[] };
        if recent.confirmed != Some(digest((address, password))) {
            return &[];
        }

        self.service().new_password.set(Some(NewPassword { confirmed: None, ..recent }));
        &LOGIN_RETRY_DELAYS
    }

    fn recent_password(self) -> Option<NewPassword> {
        let password = self.service().new_password.get()?;
        let age = self.now().since(password.set_at);
        if age < MAX_FOLLOWER_LAG { Some(password) } else { None }
    }
}

fn digest(credentials: (&str, &str)) -> u64 {
    let mut hasher = DefaultHasher::new();
    credentials.hash(&mut hasher);
    hasher.finish()
}
