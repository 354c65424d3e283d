//! Authentication: login and registration.

use std::fmt;
use std::sync::Arc;

use failover_client::RequestBuilder;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize, Serializer};
use serde_json::json;

use super::super::calls::{Answer, as_json, as_text};
use super::super::{ApiError, ApiService, decode, email};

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
struct LoginAnswer {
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
struct RegistrationAnswer {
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
        let mut answer = self.login_as(&address, password).await;

        for pause in self.take_login_pauses(&address, password) {
            if !is_wrong(&answer) {
                break;
            }
            self.client().sleep(*pause).await;
            answer = self.login_as(&address, password).await;
        }

        if is_wrong(&answer) && address != email.trim() {
            return self.login_as(email.trim(), password).await;
        }
        answer
    }

    async fn login_as(self, email: &str, password: &str) -> Result<Login, ApiError> {
        let request = self.client().post(LOGIN).json(&json!({ "email": email, "password": password }));
        // Every node can verify a password, and too many wrong ones lock an account.
        let request = request.public().idempotent().target(self.login_target()).rate_limited();
        let answer = match Answer::to(as_json(request)).await {
            // Some frameworks answer 403 to a wrong password.
            Err(
                ApiError::Refused { status: 200..=299, message: None, .. }
                | ApiError::Refused { status: 403, code: None, .. },
            ) => {
                return Err(ApiError::Unauthorized { message: None });
            }
            answer => answer?,
        };
        let issuer = answer.node;
        let answer: LoginAnswer = answer.read()?;
        let missing = |field: &str| ApiError::Decode { path: LOGIN.into(), detail: format!("missing field `{field}`") };
        let role = answer.role.ok_or_else(|| missing("role"))?;
        let user_id = answer.user_id.ok_or_else(|| missing("userId"))?;
        self.token_issued_by(issuer);
        Ok(Login { role, user_id, user_name: answer.user_name, token: answer.token })
    }

    /// Creates an account. Where the nodes honour `key`, repeating the request creates it only once (see
    /// [`super::super::ActionKey`]).
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 when the e-mail address is already registered, and with another
    /// status and the server's message for other rejections; [`ApiError::OutcomeUnknown`] when it is unknown whether
    /// the account was created.
    pub async fn register_user(self, registration: UserRegistration, key: &Arc<str>) -> Result<(), ApiError> {
        let registration = UserRegistration { email: email::for_node(&registration.email), ..registration };
        let write = self.register(self.client().post(REGISTER_USER).json(&registration), key);
        self.setting_password(Some((&registration.email, &registration.password)), write).await
    }

    /// Creates the account of a provider.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::register_user`].
    pub async fn register_provider(self, registration: ProviderRegistration, key: &Arc<str>) -> Result<(), ApiError> {
        let registration = ProviderRegistration { email: email::for_node(&registration.email), ..registration };
        let write = self.register(self.client().post(REGISTER_PROVIDER).json(&registration), key);
        self.setting_password(Some((&registration.email, &registration.password)), write).await
    }

    async fn register(self, request: RequestBuilder, key: &str) -> Result<(), ApiError> {
        let answer = Answer::to(as_text(self.keyed(request.public(), key))).await?;
        let body = answer.body.json().filter(|body| !body.is_null());
        match body.map(decode::from_value::<RegistrationAnswer>) {
            Some(Err(error)) => Err(ApiError::unreadable(&answer.path, &error)),
            Some(Ok(_)) | None => Ok(()),
        }
    }
}

/// Returns whether a node has found the address or the password wrong.
fn is_wrong(answer: &Result<Login, ApiError>) -> bool {
    matches!(answer, Err(ApiError::Unauthorized { .. } | ApiError::Refused { status: 200..=299, .. }))
}
