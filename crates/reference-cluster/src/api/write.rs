//! The path of a write: to the leader, with its idempotency key, and through the log.

use std::time::{Duration, Instant};

use axum::body::{Body, Bytes};
use axum::extract::{FromRequestParts, Request, State};
use axum::http::header::{AUTHORIZATION, CONTENT_TYPE, RETRY_AFTER};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use super::error::{ApiError, NotApplied};
use super::extract::whole_body;
use super::{App, IDEMPOTENCY_KEY, Node, Writes, X_RAFT_INDEX, answer};
use crate::anywhere::{WriteFailure, Written};
use crate::meters::Booking;
use crate::peers::private_port::FromNode;
use crate::peers::{Ask, PeerAnswer, PeerError};
use crate::store::NodeId;
use crate::store::checks;
use crate::store::entry::{Action, Caller, Command, Proposal, RequestKey, Rider, account_key_owner, key_owner};
use crate::vcube::Content;
use crate::wire::NewReservation;
use crate::{auth, clock, fitness, log_format};

/// How long a write is held while there is no leader, and how long the leader's answer is awaited.
const HOLD: Duration = Duration::from_secs(5);

/// How long the leader's answer to a login is awaited before this node answers it.
const LOGIN_LIMIT: Duration = Duration::from_secs(2);

/// A login changes nothing, so any node can answer it: see [`current_login`].
const LOGIN: &str = "/api/auth/login";
/// This request is addressed to the future leader and not to the present one.
const ELECT: &str = "/api/cluster/elect";

/// A write in progress, extracted by the handlers that change the state.
#[derive(Clone)]
pub struct Write {
    key: Option<RequestKey>,
}

impl FromRequestParts<App> for Write {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, ApiError> {
        let missing = || ApiError::Internal("this path is not treated as a write".into());
        parts.extensions.get::<Self>().cloned().ok_or_else(missing)
    }
}

impl Node {
    /// Commits `action` to the log and returns the resulting response.
    pub async fn propose(&self, write: Write, by: Option<Caller>, action: Action) -> Result<Response, ApiError> {
        self.propose_with(write, by, action, None).await
    }

    /// Commits `action` with its `rider` like [`Node::propose`].
    pub(crate) async fn propose_with(
        &self,
        write: Write,
        by: Option<Caller>,
        action: Action,
        rider: Option<Rider>,
    ) -> Result<Response, ApiError> {
        let owner = || key_owner(by.as_ref(), &action);
        let _guard = write.key.as_ref().map(|key| KeyGuard::take(self, owner(), key)).transpose()?;
        let command = Command { at_ms: clock::now_ms(), by, key: write.key.clone(), action };
        let proposal = Proposal { command, rider };
        if let Some(refusal) = log_format::refusal(self, &proposal).await {
            return Ok(answer(refusal.status, refusal.body));
        }

        match self.commit(proposal).await {
            Ok(Written { reply, .. }) => Ok(answer(reply.status, reply.body)),
            Err(WriteFailure::NotApplied) => Err(ApiError::NotLeader { leader: self.leader_for_clients() }),
            Err(WriteFailure::Unknown) => Err(ApiError::OutcomeUnknown),
        }
    }

    /// Returns the response to an earlier request of `by` with the same idempotency key. A rule that depends on the
    /// present time or state must not reject the repetition of a request that succeeded.
    pub async fn earlier_response(&self, write: &Write, by: &Caller) -> Result<Option<Response>, ApiError> {
        let Some(key) = &write.key else { return Ok(None) };
        // A new leader may not have applied all entries of the previous one yet.
        if self.raft.ensure_linearizable().await.is_err() {
            return Err(ApiError::NotLeader { leader: self.leader_for_clients() });
        }
        let earlier = self.state.read(|state| state.earlier_reply(&account_key_owner(by), key));
        Ok(earlier.map(|reply| answer(reply.status, reply.body)))
    }

    pub fn leader(&self) -> Option<NodeId> {
        self.raft.metrics().borrow().current_leader
    }

    pub(super) fn leader_for_clients(&self) -> Option<(NodeId, String)> {
        let id = self.leader()?;
        Some((id, self.public_url(id)?))
    }
}

/// Reserves an idempotency key while its request is in progress at this node.
struct KeyGuard<'a> {
    node: &'a Node,
    /// The owner and the key.
    key: (String, String),
}

impl<'a> KeyGuard<'a> {
    fn take(node: &'a Node, owner: String, key: &RequestKey) -> Result<Self, ApiError> {
        let mut keys = node.keys_in_progress.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
        let owned = (owner, key.key.clone());
        match keys.get(&owned) {
            Some(fingerprint) if *fingerprint == key.fingerprint => Err(ApiError::KeyInProgress),
            Some(_) => Err(ApiError::KeyReused),
            None => {
                keys.insert(owned.clone(), key.fingerprint.clone());
                Ok(Self { node, key: owned })
            }
        }
    }
}

impl Drop for KeyGuard<'_> {
    fn drop(&mut self) {
        self.node.keys_in_progress.lock().unwrap_or_else(|poisoned| poisoned.into_inner()).remove(&self.key);
    }
}

/// Returns whether a write to this path is forwarded to the leader. Paths outside the contract are never forwarded,
/// because the receiving node would treat them as requests between nodes.
fn passes_on(path: &str) -> bool {
    let of_the_contract = path.starts_with("/api/") || path == "/reservations" || path.starts_with("/reservations/");
    of_the_contract && ![LOGIN, ELECT].contains(&path)
}

/// Middleware that lets writes pass on the leader and handles them according to [`Writes`] on a follower.
pub async fn to_the_leader(State(app): State<App>, request: Request, next: Next) -> Response {
    if request.method() == Method::POST && request.uri().path() == LOGIN && !app.older {
        return current_login(&app, request, next).await.into_response();
    }

    let reads = [Method::GET, Method::HEAD, Method::OPTIONS].contains(request.method());
    if reads || !passes_on(request.uri().path()) {
        return next.run(request).await;
    }
    let started = Instant::now();
    let books = request.method() == Method::POST && request.uri().path().trim_end_matches('/') == "/reservations";
    let from_client = request.extensions().get::<FromNode>().is_none();
    let mut booked = None;
    let (response, redirected) = match Held::read(&app, request).await {
        Ok(held) => {
            booked = (books && from_client).then(|| held.reservation()).flatten();
            held.run(&app, next).await
        }
        Err(error) => (error.into_response(), false),
    };
    if books {
        let booking = match response.status() {
            _ if redirected => Booking::Redirected,
            status if status.is_success() => Booking::Successful,
            _ => Booking::Failed,
        };
        app.meters.booking(booking, started.elapsed());
        if let Some(content) = booked.filter(|_| response.status() == StatusCode::CREATED) {
            app.vcube.broadcast(content);
        }
    }
    response
}

/// Has a login checked against the present password: here once this node has caught up, or else by the leader. Without a leader
/// that answers, this node goes by what it knows, so that operators can sign in during an outage.
async fn current_login(app: &Node, request: Request, next: Next) -> Result<Response, ApiError> {
    let (parts, body) = request.into_parts();
    let is_from_client = parts.extensions.get::<FromNode>().is_none();
    let login = Held { parts, body: whole_body(body).await?, write: Write { key: None } };

    let leader_ahead = fitness::catch_up(app).await;
    if is_from_client && let Some(leader) = leader_ahead {
        let forwarded = login.try_there(app, leader, Instant::now() + LOGIN_LIMIT).await;
        if let Try::Answered(response) = forwarded {
            return Ok(response);
        }
    }

    Ok(login.here(next).await)
}

/// A write with its complete body, so that it can be attempted several times.
struct Held {
    parts: Parts,
    body: Bytes,
    write: Write,
}

/// The result of one attempt.
enum Try {
    Answered(Response),
    /// The write was certainly not applied.
    NotApplied,
    Unknown,
}

impl Held {
    async fn read(app: &Node, request: Request) -> Result<Self, ApiError> {
        let (parts, body) = request.into_parts();
        let body = whole_body(body).await?;
        let key = match parts.headers.get(IDEMPOTENCY_KEY) {
            None => None,
            Some(header) => {
                let key = header.to_str().unwrap_or("");
                checks::request_key(key)?;
                // An invalid token is rejected by the handler. One that ended with a change of the password still
                // identifies the repetition of that request.
                let holder = app.token_holder(&parts.headers).ok().flatten();
                let caller = holder.map_or_else(String::new, |holder| holder.caller.id);
                let identity = app.state.read(|state| state.identity.clone());
                let path = parts.uri.path_and_query().map_or("", |path| path.as_str()).as_bytes();
                let method = parts.method.as_str().as_bytes();
                let fingerprint = auth::fingerprint(identity.as_ref(), [method, path, caller.as_bytes(), &body]);
                Some(RequestKey { key: key.to_owned(), fingerprint })
            }
        };
        Ok(Self { parts, body, write: Write { key } })
    }

    /// Returns the message to broadcast to the other nodes once this reservation has been committed.
    fn reservation(&self) -> Option<Content> {
        let NewReservation { provider_id, vehicle_id, seat_id, .. } = serde_json::from_slice(&self.body).ok()?;
        Some(Content::Reservation { provider_id, vehicle_id, seat_id })
    }

    /// Performs the write. The flag is true if another node answered it or was named as the leader.
    async fn run(self, app: &Node, next: Next) -> (Response, bool) {
        // A write that another node has forwarded is not forwarded again.
        let passed_on = self.parts.extensions.get::<FromNode>().is_some();
        if passed_on || app.writes != Writes::Forward {
            let leads = app.leader() == Some(app.id);
            let response = if leads { self.here(next).await } else { refusal(app, passed_on) };
            // The node may have lost the leadership meanwhile.
            let lost = response.extensions().get::<NotApplied>().is_some();
            return (if lost { refusal(app, passed_on) } else { response }, !leads || lost);
        }
        let deadline = Instant::now() + HOLD;
        let (mut redirected, mut may_be_applied) = (false, false);
        loop {
            let leader = app.leader();
            let outcome = match leader {
                Some(id) if id == app.id => self.try_here(next.clone()).await,
                Some(id) => {
                    redirected = true;
                    self.try_there(app, id, deadline).await
                }
                None => Try::NotApplied,
            };
            match outcome {
                Try::Answered(response) => return (response, redirected),
                Try::NotApplied => {}
                Try::Unknown => may_be_applied = true,
            }
            let again = !may_be_applied || self.write.key.is_some();
            if !again || Instant::now() >= deadline {
                let error = if may_be_applied { ApiError::OutcomeUnknown } else { ApiError::NoLeader };
                return (error.into_response(), redirected);
            }
            app.pause_after(leader).await;
        }
    }

    async fn here(&self, next: Next) -> Response {
        let mut parts = self.parts.clone();
        parts.extensions.insert(self.write.clone());
        next.run(Request::from_parts(parts, Body::from(self.body.clone()))).await
    }

    async fn try_here(&self, next: Next) -> Try {
        let response = self.here(next).await;
        if response.extensions().get::<NotApplied>().is_some() {
            return Try::NotApplied;
        }
        if response.status() == StatusCode::GATEWAY_TIMEOUT { Try::Unknown } else { Try::Answered(response) }
    }

    async fn try_there(&self, app: &Node, leader: NodeId, deadline: Instant) -> Try {
        let path = self.parts.uri.path_and_query().map_or("/", |path| path.as_str());
        let mut headers = HeaderMap::new();
        for name in [AUTHORIZATION, CONTENT_TYPE, IDEMPOTENCY_KEY] {
            if let Some(value) = self.parts.headers.get(&name) {
                headers.insert(name, value.clone());
            }
        }
        let ask = Ask { method: self.parts.method.clone(), path, headers, body: self.body.clone() };
        let limit = deadline.saturating_duration_since(Instant::now());
        let answered = async {
            match app.peers.ask(leader, ask, limit).await {
                Ok(answer) => relay(answer),
                Err(PeerError::NotReached(_)) => Try::NotApplied,
                Err(_) => Try::Unknown,
            }
        };
        if self.write.key.is_none() {
            return answered.await;
        }
        // With a key, the next leader can be asked as soon as there is one, in case the present one is stopped.
        let mut metrics = app.raft.metrics();
        tokio::select! {
            outcome = answered => outcome,
            _ = metrics.wait_for(|metrics| metrics.current_leader.is_some_and(|now| now != leader)) => Try::Unknown,
        }
    }
}

/// Returns the leader's response unchanged.
fn relay(answer: PeerAnswer) -> Try {
    let PeerAnswer { status, headers, body } = answer;
    if status == StatusCode::SERVICE_UNAVAILABLE {
        let error: Option<serde_json::Value> = serde_json::from_slice(&body).ok();
        if error.is_some_and(|error| error["error"] == "not_leader") {
            return Try::NotApplied;
        }
    }
    if status == StatusCode::GATEWAY_TIMEOUT {
        return Try::Unknown;
    }
    let mut response = (status, body).into_response();
    for name in [X_RAFT_INDEX, CONTENT_TYPE, RETRY_AFTER] {
        if let Some(value) = headers.get(&name) {
            response.headers_mut().insert(name, value.clone());
        }
    }
    Try::Answered(response)
}

/// Returns the response of a follower to a write. Other nodes always receive the address of the leader.
pub(super) fn refusal(app: &Node, to_a_node: bool) -> Response {
    if app.writes == Writes::Legacy && !to_a_node {
        return ApiError::NotLeaderLegacy.into_response();
    }
    ApiError::NotLeader { leader: app.leader_for_clients() }.into_response()
}
