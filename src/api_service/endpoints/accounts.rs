//! The caller's own account, and temporary passwords. Both are optional; a node that has the former lists the feature
//! `account`.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::admin::User;
use super::listed::Listed;
use super::wire::path_part;
use crate::api_service::calls::{expect_json, fetch_json, send, send_ignoring_body};
use crate::api_service::{ApiError, ApiService, Call, email, lenient};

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

/// An account in the administrator's list.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ListedAccount {
    pub user: User,
    /// `None` if the backend has no temporary passwords.
    pub has_temporary_password: Option<bool>,
}

impl<'de> Deserialize<'de> for ListedAccount {
    /// Repeats the fields of [`User`], because serde reads a flattened struct without the tolerance of the decoder.
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Fields {
            id: Option<String>,
            email: Option<String>,
            name: Option<String>,
            role: Option<String>,
            #[serde(default, deserialize_with = "lenient::or_none")]
            has_temporary_password: Option<bool>,
        }

        let Fields { id, email, name, role, has_temporary_password } = Fields::deserialize(deserializer)?;
        Ok(Self { user: User { id, email, name, role }, has_temporary_password })
    }
}

impl ListedAccount {
    /// Returns what the owner signs in with.
    pub fn address(&self) -> String {
        let address = self.user.email.as_ref().or(self.user.id.as_ref());
        address.cloned().unwrap_or_default()
    }
}

/// A node's answer to a new password.
#[derive(Deserialize)]
struct PasswordBody {
    token: Option<String>,
}

const ACCOUNT: &str = "/api/auth/account";
const PASSWORD: &str = "/api/auth/password";

impl ApiService {
    pub fn own_account(self) -> Call<OwnAccount> {
        fetch_json(self.client().get(ACCOUNT))
    }

    /// # Errors
    /// Returns [`ApiError::Refused`] with the node's message for a value that it does not accept.
    pub async fn change_account(self, change: &AccountChange) -> Result<OwnAccount, ApiError> {
        fetch_json(self.client().put(ACCOUNT).json(change).idempotent()).await
    }

    /// Changes the password, which ends every token that was issued before. Returns the token that replaces the caller's.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with the code `wrong_password` if `current` is wrong.
    pub async fn change_password(self, current: &str, new: &str) -> Result<Option<String>, ApiError> {
        let body = json!({ "currentPassword": current, "newPassword": new });
        // Unlike other writes, it is not stored until it is answered, because it contains passwords.
        let request = self.client().post(PASSWORD).json(&body).idempotent();
        let response = self.record_password_change(None, send(expect_json(request))).await?;

        let PasswordBody { token } = response.decode()?;
        if token.is_some() {
            self.record_token_issuer(response.node);
        }
        Ok(token)
    }

    pub(crate) fn listed_accounts(self) -> Call<Listed<ListedAccount>> {
        self.fetch_json_list(self.client().get(super::admin::USERS))
    }

    /// Gives another account a password that its owner has to replace, and ends its sessions. For administrators.
    pub async fn give_temporary_password(self, account: &str, password: &str) -> Result<(), ApiError> {
        let path = format!("{}/{}/temporary-password", super::admin::USERS, path_part(account));
        let request = self.client().put(&path).json(&json!({ "temporaryPassword": password })).idempotent();
        self.record_password_change(None, send_ignoring_body(request)).await
    }

    /// # Errors
    /// Returns [`ApiError::Unauthorized`] if the account has no such temporary password, or no longer.
    pub async fn replace_temporary_password(self, address: &str, temporary: &str, new: &str) -> Result<(), ApiError> {
        let address = email::for_node(address);
        let body = json!({ "email": address, "temporaryPassword": temporary, "newPassword": new });
        let request =
            self.client().post("/api/auth/temporary-password").json(&body).public().idempotent().rate_limited();
        self.record_password_change(Some((&address, new)), send_ignoring_body(request)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::decode;

    #[test]
    fn a_listed_account_is_named_by_its_address_or_else_by_its_id() {
        let read = |account| decode::from_value::<ListedAccount>(&account).unwrap();

        let ana = read(json!({ "id": 7, "email": "ana@example.org", "name": "Ana", "hasTemporaryPassword": true }));
        assert_eq!((ana.address().as_str(), ana.has_temporary_password), ("ana@example.org", Some(true)));
        assert_eq!(read(json!({ "id": 7, "name": "Ana" })).address(), "7");
    }
}
