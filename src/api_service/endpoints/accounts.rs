//! The caller's own account. Optional: a node lists the feature `account`.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::super::calls::{Answer, as_json, load};
use super::super::{ApiError, ApiService, Call};

/// The account of the signed-in user.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
pub struct OwnAccount {
    pub email: Option<String>,
    pub name: Option<String>,
    pub phone: Option<String>,
}

/// What users can change in their account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AccountChange {
    pub name: String,
    pub phone: Option<String>,
}

/// A node's answer to a new password.
#[derive(Deserialize)]
struct PasswordAnswer {
    token: Option<String>,
}

const ACCOUNT: &str = "/api/auth/account";
const PASSWORD: &str = "/api/auth/password";

impl ApiService {
    pub fn own_account(self) -> Call<OwnAccount> {
        load(self.client().get(ACCOUNT))
    }

    /// # Errors
    /// Returns [`ApiError::Refused`] with the node's message for a value that it does not accept.
    pub async fn change_account(self, change: &AccountChange) -> Result<OwnAccount, ApiError> {
        load(self.client().put(ACCOUNT).json(change).idempotent()).await
    }

    /// Changes the password, which ends every token that was issued before. Returns the token that replaces the caller's.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with the code `wrong_password` if `current` is wrong.
    pub async fn change_password(self, current: &str, new: &str) -> Result<Option<String>, ApiError> {
        let body = json!({ "currentPassword": current, "newPassword": new });
        // Unlike other writes, it is not stored until it is answered, because it contains passwords.
        let answer = Answer::to(as_json(self.client().post(PASSWORD).json(&body).idempotent())).await?;
        let issuer = answer.node;
        let PasswordAnswer { token } = answer.read()?;
        if token.is_some() {
            self.token_issued_by(issuer);
        }
        Ok(token)
    }
}
