//! Authentication: login and registration.

use std::fmt;
use std::sync::Arc;

use failover_client::RequestBuilder;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize, Serializer};
use serde_json::json;

use crate::api_service::calls::{expect_json, expect_no_html, send};
use crate::api_service::{ApiError, ApiService, email};

/// A user's role, which determines what the user may do. Parsed without regard to case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserRole {
    Admin,
    Provider,
    User,
    Researcher,
}

impl UserRole {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Admin => "ADMIN",
            Self::Provider => "PROVIDER",
            Self::User => "USER",
            Self::Researcher => "RESEARCHER",
        }
    }

    /// Returns the role with this name; `None` for a name that the contract does not define.
    pub fn parse(name: &str) -> Option<Self> {
        [Self::Admin, Self::Provider, Self::User, Self::Researcher]
            .into_iter()
            .find(|role| role.as_str().eq_ignore_ascii_case(name.trim()))
    }
}

impl Serialize for UserRole {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for UserRole {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        Self::parse(&name).ok_or_else(|| D::Error::custom(format!("`{name}` is not a role of this application")))
    }
}

/// The result of a successful login.
#[derive(Clone, PartialEq)]
pub struct Login {
    pub role: UserRole,
    pub user_id: String,
    pub user_name: Option<String>,
    /// The older backend returns none, and identifies callers by headers.
    pub token: Option<String>,
}

impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Login").field("role", &self.role).field("user_id", &self.user_id).finish_non_exhaustive()
    }
}

/// A node's answer to a login.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LoginBody {
    #[expect(dead_code, reason = "read only to reject values that are not booleans")]
    success: Option<bool>,
    role: Option<UserRole>,
    user_id: Option<String>,
    user_name: Option<String>,
    token: Option<String>,
}

/// The registration of a user who books seats.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct UserRegistration {
    pub email: String,
    pub password: String,
    pub full_name: String,
    pub phone: String,
}

/// The registration of a provider, who offers vehicles.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ProviderRegistration {
    pub email: String,
    pub password: String,
    pub contact_name: String,
    pub phone: String,
    pub company_name: String,
    pub description: String,
}

#[derive(Deserialize)]
struct RegistrationBody {
    #[expect(dead_code, reason = "read only to reject values that are not booleans")]
    success: Option<bool>,
}

const LOGIN: &str = "/api/auth/login";
const REGISTER_USER: &str = "/api/auth/register/user";
const REGISTER_PROVIDER: &str = "/api/auth/register/provider";

impl ApiService {
    /// Signs in. An address with accents in its domain is tried in the form of [`email::for_node`] and, if there is no such
    /// account, with its letters, as Firefox once registered it.
    ///
    /// # Errors
    /// Returns [`ApiError::Unauthorized`] when the e-mail address or the password is wrong. The older backend rejects every
    /// login with status 200 and gives the reason as a text, which is returned as [`ApiError::Refused`].
    pub async fn login(self, email: &str, password: &str) -> Result<Login, ApiError> {
        let address = email::for_node(email);
        let mut result = self.login_once(&address, password).await;

        for delay in self.take_login_retry_delays(&address, password) {
            if !has_wrong_credentials(&result) {
                break;
            }

            self.client().sleep(*delay).await;
            result = self.login_once(&address, password).await;
        }

        if has_wrong_credentials(&result) && address != email.trim() {
            return self.login_once(email.trim(), password).await;
        }
        result
    }

    async fn login_once(self, email: &str, password: &str) -> Result<Login, ApiError> {
        let request = self.client().post(LOGIN).json(&json!({ "email": email, "password": password }));
        // Every node can verify a password, and too many wrong ones lock an account.
        let request = request.public().idempotent().target(self.login_target()).rate_limited();

        let response = match send(expect_json(request)).await {
            Ok(response) => response,
            // Some frameworks answer 403 to a wrong password.
            Err(
                ApiError::Refused { status: 200..=299, message: None, .. }
                | ApiError::Refused { status: 403, code: None, .. },
            ) => {
                return Err(ApiError::Unauthorized { message: None });
            }
            Err(error) => return Err(error),
        };

        let body: LoginBody = response.decode()?;
        let role = body.role.ok_or_else(|| missing_login_field("role"))?;
        let user_id = body.user_id.ok_or_else(|| missing_login_field("userId"))?;

        self.record_token_issuer(response.node);
        Ok(Login { role, user_id, user_name: body.user_name, token: body.token })
    }

    /// Creates an account. Where the nodes honour `key`, repeating the request creates it only once (see
    /// [`ActionKey`](crate::api_service::ActionKey)).
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 when the e-mail address is already registered, and with another
    /// status and the server's message for other rejections; [`ApiError::OutcomeUnknown`] when it is unknown whether
    /// the account was created.
    pub async fn register_user(self, registration: UserRegistration, key: &Arc<str>) -> Result<(), ApiError> {
        let registration = UserRegistration { email: email::for_node(&registration.email), ..registration };
        let write = self.register(self.client().post(REGISTER_USER).json(&registration), key);
        self.record_password_change(Some((&registration.email, &registration.password)), write).await
    }

    /// Creates the account of a provider.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::register_user`].
    pub async fn register_provider(self, registration: ProviderRegistration, key: &Arc<str>) -> Result<(), ApiError> {
        let registration = ProviderRegistration { email: email::for_node(&registration.email), ..registration };
        let write = self.register(self.client().post(REGISTER_PROVIDER).json(&registration), key);
        self.record_password_change(Some((&registration.email, &registration.password)), write).await
    }

    async fn register(self, request: RequestBuilder, key: &str) -> Result<(), ApiError> {
        let request = self.with_idempotency_key(request.public(), key);
        let response = send(expect_no_html(request)).await?;

        // A text or an empty body will do, but JSON has to follow the contract.
        if response.body.json().is_some_and(|json| !json.is_null()) {
            response.decode::<RegistrationBody>()?;
        }
        Ok(())
    }
}

fn missing_login_field(field: &str) -> ApiError {
    ApiError::Decode { path: LOGIN.into(), detail: format!("missing field `{field}`") }
}

/// Returns whether a node has found the address or the password wrong.
fn has_wrong_credentials(result: &Result<Login, ApiError>) -> bool {
    matches!(result, Err(ApiError::Unauthorized { .. } | ApiError::Refused { status: 200..=299, .. }))
}
