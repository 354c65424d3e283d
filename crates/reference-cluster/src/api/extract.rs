//! Extractors for the handlers.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::{ConnectInfo, FromRequest, FromRequestParts, OptionalFromRequestParts, Query, Request};
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName};
use futures_util::StreamExt as _;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use super::error::ApiError;
use super::{App, Node};
use crate::auth::{self, AuthError};
use crate::store::entry::{Caller, TokenHolder};
use crate::store::state::State;
use crate::wire::Role;

/// The header with the address on whose behalf a proxy sends a request.
const X_FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
/// Maximum length of a request body. Those of the contract are much shorter.
const BODY_LIMIT_BYTES: usize = 64 << 10;
/// How much of a longer body is read and discarded. A client that is still sending when the connection closes would
/// see a broken connection instead of the error response.
const DISCARDED_BYTES: usize = 4 << 20;
/// The time within which a body has to arrive completely.
const BODY_WAIT: Duration = Duration::from_secs(10);

impl Node {
    /// Identifies the caller by its headers. Returns `None` without a token, and an error for an invalid one.
    pub fn caller(&self, headers: &HeaderMap) -> Result<Option<Caller>, ApiError> {
        let Some(holder) = self.token_holder(headers)? else { return Ok(None) };
        let changed = |state: &State| state.accounts.get(&holder.caller.id).is_some_and(|own| own.has_ended(&holder));
        if self.state.read(changed) {
            return Err(ApiError::TokenRefused(AuthError::PasswordChanged));
        }
        Ok(Some(holder.caller))
    }

    /// Returns the person for whom the token in the headers was issued, even if the password was changed since.
    pub fn token_holder(&self, headers: &HeaderMap) -> Result<Option<TokenHolder>, ApiError> {
        let Some(header) = headers.get(AUTHORIZATION) else { return Ok(None) };
        let token = header.to_str().ok().and_then(|text| text.strip_prefix("Bearer ")).ok_or(ApiError::LoginNeeded)?;
        let identity = self.state.read(|state| state.identity.clone()).ok_or(ApiError::Starting)?;
        auth::read_token(&identity, token, self.token_leeway_secs).map(Some).map_err(ApiError::TokenRefused)
    }
}

/// A caller who is signed in.
pub struct LoggedIn(pub Caller);

impl FromRequestParts<App> for LoggedIn {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        app.caller(&parts.headers)?.map(Self).ok_or(ApiError::LoginNeeded)
    }
}

impl OptionalFromRequestParts<App> for LoggedIn {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Option<Self>, ApiError> {
        Ok(app.caller(&parts.headers)?.map(Self))
    }
}

/// A caller with the role of an administrator.
pub struct Admin;

impl FromRequestParts<App> for Admin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let caller = app.caller(&parts.headers)?.ok_or(ApiError::LoginNeeded)?;
        if caller.role == Role::Admin { Ok(Self) } else { Err(ApiError::Forbidden) }
    }
}

/// A caller who may run performance tests: an administrator or a researcher.
pub struct Researcher(pub Caller);

impl FromRequestParts<App> for Researcher {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let caller = app.caller(&parts.headers)?.ok_or(ApiError::LoginNeeded)?;
        if matches!(caller.role, Role::Admin | Role::Researcher) { Ok(Self(caller)) } else { Err(ApiError::Forbidden) }
    }
}

/// The address from which a request was sent.
#[derive(Clone, Copy, Debug)]
pub struct Reader(pub IpAddr);

impl FromRequestParts<App> for Reader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let address = parts.extensions.get::<ConnectInfo<SocketAddr>>().map(|ConnectInfo(from)| from.ip());
        let address = address.ok_or_else(|| ApiError::Internal("a request without an address".into()))?;
        if !app.trusted_proxies.contains(&address) {
            return Ok(Self(address));
        }
        // The last address is the one that the trusted proxy itself has seen.
        let forwarded = parts.headers.get_all(X_FORWARDED_FOR).iter().next_back().and_then(|value| value.to_str().ok());
        let last = forwarded.and_then(|list| list.rsplit(',').next()).and_then(|one| one.trim().parse().ok());
        Ok(Self(last.unwrap_or(address)))
    }
}

/// The query of a request. One that cannot be read is refused with an error of the contract.
pub struct Params<T>(pub T);

impl<T: DeserializeOwned> FromRequestParts<App> for Params<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, ApiError> {
        let query =
            Query::try_from_uri(&parts.uri).map_err(|error| ApiError::Invalid(format!("The query: {error}.")))?;
        Ok(Self(query.0))
    }
}

/// A JSON body. The response describes what is wrong with an invalid one.
pub struct Body<T>(pub T);

impl<T: DeserializeOwned> FromRequest<App> for Body<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, _: &App) -> Result<Self, ApiError> {
        let bytes = whole_body(request.into_body()).await?;
        serde_json::from_slice(&bytes).map(Self).map_err(|error| ApiError::Invalid(format!("The body: {error}.")))
    }
}

/// Reads the body of a request.
///
/// # Errors
/// Returns an error when it is too long or does not arrive within [`BODY_WAIT`].
pub async fn whole_body(body: axum::body::Body) -> Result<Bytes, ApiError> {
    timeout(BODY_WAIT, read_and_discard(body)).await.unwrap_or(Err(ApiError::TooSlow))
}

async fn read_and_discard(body: axum::body::Body) -> Result<Bytes, ApiError> {
    let mut chunks = body.into_data_stream();
    let (mut kept, mut length) = (Vec::new(), 0);
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.map_err(|error| ApiError::Invalid(format!("The body broke off: {error}.")))?;
        length += chunk.len();
        if length <= BODY_LIMIT_BYTES {
            kept.extend_from_slice(&chunk);
        } else if length > BODY_LIMIT_BYTES + DISCARDED_BYTES {
            break;
        }
    }
    if length > BODY_LIMIT_BYTES { Err(ApiError::TooLarge) } else { Ok(kept.into()) }
}
