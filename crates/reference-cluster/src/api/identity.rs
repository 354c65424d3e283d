//! Login, registration and the caller's own account.
//!
//! For a login, a node first asks its leader for the end of the log, and waits up to 300 ms until it has applied that. If
//! it is still behind, the leader answers in its place. Without a leader that responds within 600 ms, it goes by its own
//! state: signing in needs no quorum, and a node that is cut off accepts the password that it knows.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post, put};
use serde::Deserialize;
use serde_json::json;

use super::error::ApiError;
use super::extract::{Admin, Body, LoggedIn};
use super::write::Write;
use super::{App, Node, Routes};
use crate::auth::{self, AuthError};
use crate::store::checks;
use crate::store::entry::{Account, Action, Caller, Rider};
use crate::store::temporary::{Password, Replacement};
use crate::wire::{
    AccountChange, Credentials, LoginAnswer, OwnAccount, PasswordChange, PasswordChanged, ProviderRegistration, Role,
    UserRegistration,
};
use crate::{clock, fitness};

/// Limits the cost of hashing a password.
const PASSWORD_CHARS: std::ops::RangeInclusive<usize> = 4..=200;
/// The maximum length of a character in UTF-8.
const MAX_CHAR_BYTES: usize = 4;

pub fn routes() -> Routes {
    vec![
        ("/api/auth/login", post(login)),
        ("/api/auth/register/user", post(register_user)),
        ("/api/auth/register/provider", post(register_provider)),
        ("/api/auth/account", get(account).put(update_account)),
        ("/api/auth/password", post(change_password)),
        ("/api/auth/temporary-password", post(replace_temporary_password)),
        ("/api/admin/users/{id}/temporary-password", put(give_temporary_password)),
    ]
}

/// Returns the account with these credentials, and whether its password is a temporary one; `None` if they are wrong.
async fn verified(app: &Node, credentials: Credentials) -> Result<Option<(Account, bool)>, ApiError> {
    let (account, password) = app.state.read(|state| {
        let account = state.account_by_email(&credentials.email).cloned();
        let password = account.as_ref().map(|account| state.password_of(&account.id, clock::now_ms()));
        (account, password)
    });
    // A password longer than any valid one is wrong, so it need not be hashed.
    let possible = credentials.password.len() <= *PASSWORD_CHARS.end() * MAX_CHAR_BYTES;
    let right = possible
        && checks::email(&credentials.email).is_ok()
        && app.passwords.check(&credentials.email, account.as_ref(), credentials.password).await?;
    let account = account.filter(|_| right && password != Some(Password::Expired));
    Ok(account.map(|account| (account, password == Some(Password::Temporary))))
}

fn refused_login(status: StatusCode, error: &str, message: &str) -> Response {
    (status, Json(json!({ "success": false, "error": error, "message": message }))).into_response()
}

fn wrong_credentials() -> Response {
    refused_login(StatusCode::UNAUTHORIZED, "unauthorized", "The e-mail address or the password is wrong.")
}

async fn login(State(app): State<App>, Body(credentials): Body<Credentials>) -> Result<Response, ApiError> {
    let identity = app.state.read(|state| state.identity.clone()).ok_or(ApiError::Starting)?;
    let Some((account, is_temporary)) = verified(&app, credentials).await? else { return Ok(wrong_credentials()) };
    if is_temporary {
        return Ok(refused_login(
            StatusCode::FORBIDDEN,
            "temporary_password",
            "Replace this temporary password first.",
        ));
    }
    let token = Some(auth::issue_token(&identity, &account.token_holder(), app.token_ttl_secs)?);
    let answer = LoginAnswer { success: true, role: account.role, user_id: account.id, user_name: account.name, token };
    Ok(Json(answer).into_response())
}

async fn register_user(
    State(app): State<App>,
    write: Write,
    Body(wanted): Body<UserRegistration>,
) -> Result<Response, ApiError> {
    let account = Account {
        id: auth::random_id("u-"),
        email: checks::email(&wanted.email)?,
        name: checks::required("fullName", &wanted.full_name)?,
        role: Role::User,
        phone: Some(wanted.phone),
        company: None,
        description: None,
        password_hash: String::new(),
        token_generation: 0,
    };
    register(&app, write, account, wanted.password).await
}

async fn register_provider(
    State(app): State<App>,
    write: Write,
    Body(wanted): Body<ProviderRegistration>,
) -> Result<Response, ApiError> {
    let account = Account {
        id: auth::random_id("p-"),
        email: checks::email(&wanted.email)?,
        name: checks::required("contactName", &wanted.contact_name)?,
        role: Role::Provider,
        phone: Some(wanted.phone),
        company: Some(checks::required("companyName", &wanted.company_name)?),
        description: Some(wanted.description),
        password_hash: String::new(),
        token_generation: 0,
    };
    register(&app, write, account, wanted.password).await
}

/// Registers an account. The password is hashed last, so that a request that fails for another reason causes no
/// hashing.
async fn register(app: &App, write: Write, account: Account, password: String) -> Result<Response, ApiError> {
    checks::account_texts(&account)?;
    permitted(&password)?;
    let account = Account { password_hash: app.passwords.hash(password).await?, ..account };
    app.propose(write, None, Action::Register(Box::new(account))).await
}

fn permitted(new_password: &str) -> Result<(), ApiError> {
    if PASSWORD_CHARS.contains(&new_password.chars().count()) {
        return Ok(());
    }
    let (least, most) = (PASSWORD_CHARS.start(), PASSWORD_CHARS.end());
    Err(ApiError::Invalid(format!("The password must have {least} to {most} characters.")))
}

async fn account(State(app): State<App>, LoggedIn(caller): LoggedIn) -> Result<Json<OwnAccount>, ApiError> {
    Ok(Json(stored_account(&app, &caller)?.own_view()))
}

fn stored_account(app: &Node, caller: &Caller) -> Result<Account, ApiError> {
    app.state.read(|state| state.accounts.get(&caller.id).cloned()).ok_or(ApiError::LoginNeeded)
}

async fn update_account(
    State(app): State<App>,
    write: Write,
    LoggedIn(caller): LoggedIn,
    Body(wanted): Body<AccountChange>,
) -> Result<Response, ApiError> {
    let action = Action::UpdateAccount { name: wanted.name.trim().to_owned(), phone: wanted.phone };
    app.propose(write, Some(caller), action).await
}

/// Changes the caller's password, which ends all tokens of the account, and returns a new token.
async fn change_password(
    State(app): State<App>,
    write: Write,
    headers: HeaderMap,
    Body(wanted): Body<PasswordChange>,
) -> Result<Response, ApiError> {
    // If the response to the first request was lost, the repetition carries a token that has ended.
    let holder = app.token_holder(&headers)?.ok_or(ApiError::LoginNeeded)?;
    // This is read before looking for an earlier response, so that it cannot be the result of the same request.
    let present = stored_account(&app, &holder.caller)?;
    let mut proposed_hash = None;
    let response = match app.earlier_response(&write, &holder.caller).await? {
        Some(earlier) => earlier,
        None => {
            if present.has_ended(&holder) {
                return Err(ApiError::TokenRefused(AuthError::PasswordChanged));
            }
            permitted(&wanted.new_password)?;
            if !app.passwords.check(&present.email, Some(&present), wanted.current_password).await? {
                return Err(ApiError::WrongPassword);
            }
            let password_hash = app.passwords.hash(wanted.new_password.clone()).await?;
            proposed_hash = Some(password_hash.clone());
            app.propose(write, Some(holder.caller.clone()), Action::SetPassword { password_hash }).await?
        }
    };
    if !response.status().is_success() {
        return Ok(response);
    }

    // A token is for whoever knows the present password, and the one of this request may have been replaced since.
    let changed = stored_account(&app, &holder.caller)?;
    let is_own = app.state.read(|state| state.password_of(&changed.id, clock::now_ms())) == Password::Own;
    let is_present = proposed_hash.as_ref() == Some(&changed.password_hash)
        || app.passwords.matches(&changed, wanted.new_password).await?;
    if !is_own || !is_present {
        return Err(ApiError::TokenRefused(AuthError::PasswordChanged));
    }

    let identity = app.state.read(|state| state.identity.clone()).ok_or(ApiError::Starting)?;
    let token = auth::issue_token(&identity, &changed.token_holder(), app.token_ttl_secs)?;
    Ok(Json(PasswordChanged { success: true, token }).into_response())
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Temporary {
    temporary_password: String,
}

async fn give_temporary_password(
    State(app): State<App>,
    write: Write,
    _: Admin,
    LoggedIn(caller): LoggedIn,
    Path(account): Path<String>,
    Body(Temporary { temporary_password }): Body<Temporary>,
) -> Result<Response, ApiError> {
    permitted(&temporary_password)?;
    let action = Action::SetPassword { password_hash: app.passwords.hash(temporary_password).await? };
    app.propose_with(write, Some(caller), action, Some(Rider::Password(Replacement::Temporary { account }))).await
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OwnPassword {
    email: String,
    temporary_password: String,
    new_password: String,
}

/// A repetition finds the temporary password gone, and is refused. The login with the new one shows what has happened.
async fn replace_temporary_password(
    State(app): State<App>,
    write: Write,
    Body(wanted): Body<OwnPassword>,
) -> Result<Response, ApiError> {
    permitted(&wanted.new_password)?;
    if wanted.new_password == wanted.temporary_password {
        return Err(ApiError::Invalid("The new password must differ from the temporary one.".to_owned()));
    }

    // A new leader may not have applied the administrator's reset yet.
    fitness::catch_up(&app).await;
    let credentials = Credentials { email: wanted.email, password: wanted.temporary_password };
    let Some((account, true)) = verified(&app, credentials).await? else { return Ok(wrong_credentials()) };
    let action = Action::SetPassword { password_hash: app.passwords.hash(wanted.new_password).await? };
    let rider = Rider::Password(Replacement::OfTemporary { generation: account.token_generation });
    app.propose_with(write, Some(account.token_holder().caller), action, Some(rider)).await
}
