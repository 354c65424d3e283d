//! Temporary passwords: an administrator gives one to an account, whose owner has to replace it before signing in.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::entry::Caller;
use super::state::{Effect, Refusal, Reply, State};
use crate::wire::Role;

/// How long a temporary password can be replaced, in milliseconds: a week.
const VALID_MS: u64 = 7 * 24 * 3_600_000;

/// Whose password is replaced, where it is not simply the caller's.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Replacement {
    /// An administrator gives this account a temporary one.
    Temporary { account: String },
    /// The caller has shown the temporary one of this token generation.
    OfTemporary { generation: u64 },
}

/// What the password of an account is good for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Password {
    Own,
    Temporary,
    Expired,
}

impl State {
    pub(crate) fn password_of(&self, account: &str, now_ms: u64) -> Password {
        match self.temporary_since_ms.get(account) {
            None => Password::Own,
            Some(since_ms) if now_ms.saturating_sub(*since_ms) < VALID_MS => Password::Temporary,
            Some(_) => Password::Expired,
        }
    }

    /// Replaces a password, which ends all tokens of its account.
    pub(super) fn set_password(
        &mut self,
        at_ms: u64,
        by: Option<&Caller>,
        hash: String,
        replacement: Option<Replacement>,
    ) -> Result<Reply, Refusal> {
        let caller = self.known(by)?;
        let id = match &replacement {
            Some(Replacement::Temporary { account }) if caller.role == Role::Admin && *account != caller.id => account,
            Some(Replacement::Temporary { .. }) => {
                return Err((
                    403,
                    "forbidden",
                    "Only an administrator gives a temporary password, and only to others.",
                ));
            }
            Some(Replacement::OfTemporary { .. }) | None => &caller.id,
        };
        let account = self.accounts.get_mut(id).ok_or((404, "not_found", "There is no such account."))?;
        let is_temporary = self.temporary_since_ms.contains_key(id);
        match replacement {
            Some(Replacement::Temporary { .. }) => drop(self.temporary_since_ms.insert(id.clone(), at_ms)),
            Some(Replacement::OfTemporary { generation }) if generation == account.token_generation => {
                self.temporary_since_ms.remove(id);
            }
            None if !is_temporary => {}
            // An administrator was quicker.
            _ => return Err((401, "unauthorized", "The password has been replaced meanwhile.")),
        }
        account.password_hash = hash;
        account.token_generation += 1;
        Ok(Reply::done(200, json!({ "success": true }), Effect::Other))
    }
}
