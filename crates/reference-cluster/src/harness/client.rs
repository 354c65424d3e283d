//! A simple client of one node, without failover.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use reqwest::header::HeaderMap;
use reqwest::{Method, RequestBuilder};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::older::{X_USER_ID, X_USER_ROLE};
use crate::seed::demo_account;
use crate::wire::{LoginAnswer, NewReservation, Reservation, Role, Seat, Vehicle};

/// The timeout of a request. Longer than a node delays a write without a leader.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Characters that are percent-encoded in an identity header, in addition to non-ASCII characters.
const NOT_IN_HEADERS: &AsciiSet = &CONTROLS.add(b'%');

/// Why there is no answer, or not the expected one.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error("no answer: {0}")]
    Http(#[from] reqwest::Error),
    #[error("the body of a {status} cannot be read: {error}: {text}")]
    Body { status: u16, text: String, error: serde_json::Error },
    #[error("answered {status}: {text}")]
    Refused { status: u16, text: String },
    #[error("there is no demo account `{0}`")]
    NoSuchAccount(String),
    #[error("no seat is free in vehicle {0}")]
    NoFreeSeat(String),
}

/// A client of one node, signed in or not.
#[derive(Clone, Debug)]
pub struct Client {
    http: reqwest::Client,
    base: String,
    /// Sent with every request after a login.
    pub token: Option<String>,
    /// The id of the signed-in user, or empty.
    pub user_id: String,
    /// The role sent to an older backend, which issues no tokens.
    role: Option<Role>,
    /// The highest log index in the answers of any node.
    seen: Arc<AtomicU64>,
}

/// A complete response with any status.
#[derive(Clone, Debug)]
pub struct Answer {
    pub status: u16,
    pub headers: HeaderMap,
    pub text: String,
}

impl Answer {
    /// Parses the body as JSON of type `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, ClientError> {
        let failed = |error| ClientError::Body { status: self.status, text: self.text.clone(), error };
        serde_json::from_str(&self.text).map_err(failed)
    }

    /// Returns the body as untyped JSON, or null if it is not JSON.
    pub fn value(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_default()
    }

    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// Returns the log index of the response.
    pub fn raft_index(&self) -> Option<u64> {
        self.header("x-raft-index")?.parse().ok()
    }

    /// Returns this response if its status is 2xx, and an error otherwise.
    pub fn success(self) -> Result<Self, ClientError> {
        if (200..300).contains(&self.status) {
            return Ok(self);
        }
        Err(ClientError::Refused { status: self.status, text: self.text })
    }
}

impl Client {
    pub fn new(base: impl Into<String>) -> Result<Self, ClientError> {
        Self::with_timeout(base, TIMEOUT)
    }

    /// Creates a client. `timeout` applies to a complete response including its body.
    pub fn with_timeout(base: impl Into<String>, timeout: Duration) -> Result<Self, ClientError> {
        Self::over(reqwest::Client::builder().no_proxy().timeout(timeout), base)
    }

    /// Creates a client that opens a connection for every request, so that the restart of a node cannot affect the next
    /// one.
    pub fn without_reuse(base: impl Into<String>, timeout: Duration) -> Result<Self, ClientError> {
        Self::over(reqwest::Client::builder().no_proxy().timeout(timeout).pool_max_idle_per_host(0), base)
    }

    fn over(http: reqwest::ClientBuilder, base: impl Into<String>) -> Result<Self, ClientError> {
        // Reading the certificates of the system takes tens of milliseconds, and nodes on this machine need none.
        let http = http.tls_built_in_root_certs(false).build()?;
        Ok(Self { http, base: base.into(), token: None, user_id: String::new(), role: None, seen: Arc::default() })
    }

    /// Returns a client of another node for the same user, with the same highest log index.
    pub fn at(&self, base: impl Into<String>) -> Self {
        Self { base: base.into(), ..self.clone() }
    }

    /// Returns the base URL of the node.
    pub fn base(&self) -> &str {
        &self.base
    }

    /// Signs in and stores the token.
    pub async fn login(&mut self, email: &str, password: &str) -> Result<LoginAnswer, ClientError> {
        let body = serde_json::json!({ "email": email, "password": password });
        let answer: LoginAnswer = self.post("/api/auth/login", &body).await?.success()?.json()?;
        self.token = answer.token.clone();
        self.user_id = answer.user_id.clone();
        self.role = answer.token.is_none().then_some(answer.role);
        Ok(answer)
    }

    /// Identifies the user by `X-User-Id` and `X-User-Role`, as required by an older backend.
    #[must_use]
    pub fn identified(self, user_id: &str, role: Role) -> Self {
        Self { token: None, user_id: user_id.to_owned(), role: Some(role), ..self }
    }

    /// Signs in with a demo account: `admin`, `provider`, `provider2`, `user`, `user2` or `researcher`.
    pub async fn login_demo(mut self, id: &str) -> Result<Self, ClientError> {
        let account = demo_account(id).ok_or_else(|| ClientError::NoSuchAccount(id.to_owned()))?;
        self.login(account.email, account.password).await?;
        Ok(self)
    }

    /// Creates a request for [`Client::send`].
    pub fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.identify(self.http.request(method, format!("{}{path}", self.base)))
    }

    /// Adds the identity of the signed-in user to the request.
    pub(super) fn identify(&self, request: RequestBuilder) -> RequestBuilder {
        match (&self.token, self.role) {
            (Some(token), _) => request.bearer_auth(token),
            (None, Some(role)) => {
                let id = utf8_percent_encode(&self.user_id, NOT_IN_HEADERS).to_string();
                request.header(X_USER_ID, id).header(X_USER_ROLE, role.as_str())
            }
            (None, None) => request,
        }
    }

    /// Sends the request and reads the complete response.
    pub async fn send(&self, request: RequestBuilder) -> Result<Answer, ClientError> {
        let response = request.send().await?;
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let answer = Answer { status, headers, text: response.text().await? };
        self.seen.fetch_max(answer.raft_index().unwrap_or(0), Ordering::Relaxed);
        Ok(answer)
    }

    pub async fn get(&self, path: &str) -> Result<Answer, ClientError> {
        self.send(self.request(Method::GET, path)).await
    }

    pub async fn post(&self, path: &str, body: &impl Serialize) -> Result<Answer, ClientError> {
        self.send(self.request(Method::POST, path).json(body)).await
    }

    pub async fn put(&self, path: &str, body: &impl Serialize) -> Result<Answer, ClientError> {
        self.send(self.request(Method::PUT, path).json(body)).await
    }

    pub async fn delete(&self, path: &str) -> Result<Answer, ClientError> {
        self.send(self.request(Method::DELETE, path)).await
    }

    pub async fn vehicle(&self, id: &str) -> Result<Vehicle, ClientError> {
        self.get_fresh(&format!("/api/integrated/vehicles/{id}")).await?.success()?.json()
    }

    pub async fn seats(&self, vehicle: &str) -> Result<Vec<Seat>, ClientError> {
        self.get_fresh(&format!("/api/integrated/vehicles/{vehicle}/seats")).await?.success()?.json()
    }

    /// Creates the request that reserves a seat for the signed-in user.
    pub async fn wanted_seat(&self, vehicle: &str, label: &str) -> Result<NewReservation, ClientError> {
        let vehicle = self.vehicle(vehicle).await?;
        Ok(NewReservation {
            user_id: self.user_id.clone(),
            provider_id: vehicle.provider_id,
            seat_id: format!("{}-{label}", vehicle.id),
            vehicle_id: vehicle.id,
        })
    }

    /// Reserves a seat, with `key` as the idempotency key if given. The answer may be a rejection.
    pub async fn book(&self, wanted: &NewReservation, key: Option<&str>) -> Result<Answer, ClientError> {
        let request = self.request(Method::POST, "/reservations/").json(wanted);
        self.send(match key {
            Some(key) => request.header("Idempotency-Key", key),
            None => request,
        })
        .await
    }

    /// Reserves the first free seat of `vehicle`.
    pub async fn book_any(&self, vehicle: &str) -> Result<Reservation, ClientError> {
        let started = Instant::now();
        loop {
            let free = self.seats(vehicle).await?.into_iter().find(|seat| seat.available);
            let label = free.ok_or_else(|| ClientError::NoFreeSeat(vehicle.to_owned()))?.label;
            let wanted = self.wanted_seat(vehicle, &label).await?;
            let answer = self.book(&wanted, None).await?;
            // A follower may not have applied the last bookings yet, and lists their seats as free.
            if answer.status != 409 || started.elapsed() > TIMEOUT {
                return answer.success()?.json();
            }
        }
    }

    /// Returns the reservations of the signed-in user, newest first.
    pub async fn reservations(&self) -> Result<Vec<Reservation>, ClientError> {
        self.get_fresh(&format!("/reservations/byUser/{}", self.user_id)).await?.success()?.json()
    }

    /// Reads `path` after the node has applied everything that this client has seen. Repeats the request until then.
    pub async fn get_fresh(&self, path: &str) -> Result<Answer, ClientError> {
        let started = Instant::now();
        loop {
            let index = self.seen.load(Ordering::Relaxed);
            let answer = self.send(self.request(Method::GET, path).header("X-Raft-Min-Index", index)).await?;
            if answer.status != 425 || started.elapsed() > TIMEOUT {
                return Ok(answer);
            }
        }
    }
}
