//! Simulates the previous version of the backend: `vcube-node --older`.
//!
//! A single layer around the whole API converts requests and responses, so no handler is aware of it. Callers are
//! identified by `X-User-Id` and `X-User-Role` instead of a token, all extensions of the contract are removed, and
//! responses have the older formats. `answer` defines these formats, and each is covered by a test.

mod answer;
mod request;
mod stream;
mod times;

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use axum::Router;
use axum::extract::{MatchedPath, Request, State};
use axum::http::header::{AUTHORIZATION, CONTENT_TYPE};
use axum::http::{HeaderName, Method};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use tower_http::cors::{Any, CorsLayer};

use crate::api::App;

/// The header with the caller's id, percent-encoded if necessary.
pub const X_USER_ID: HeaderName = HeaderName::from_static("x-user-id");
/// The header with the caller's role. This is no authentication, because any value is accepted.
pub const X_USER_ROLE: HeaderName = HeaderName::from_static("x-user-role");

/// How long a browser may cache the response to a CORS preflight: the default of the framework used by the older
/// backend.
const PREFLIGHT_MAX_AGE: Duration = Duration::from_secs(1_800);

/// The properties of a request that are needed to convert its response.
struct Call {
    method: Method,
    /// The path with every id replaced by a placeholder in braces; `None` for an unknown path.
    route: Option<String>,
    path: String,
}

impl Call {
    fn of(request: &Request) -> Self {
        Self {
            method: request.method().clone(),
            route: request.extensions().get::<MatchedPath>().map(|path| path.as_str().to_owned()),
            path: request.uri().path().to_owned(),
        }
    }

    /// Returns method and route for matching.
    fn parts(&self) -> (&str, &str) {
        (self.method.as_str(), self.route.as_deref().unwrap_or(""))
    }
}

struct Translator {
    app: App,
    /// The number of reservations answered so far.
    bookings: AtomicU64,
}

/// Returns `routes` with the behaviour of an older backend.
pub fn translated(routes: Router<App>, app: App) -> Router<App> {
    let translator = Arc::new(Translator { app, bookings: AtomicU64::new(0) });
    routes.layer(from_fn_with_state(translator, translate)).layer(cors())
}

fn cors() -> CorsLayer {
    CorsLayer::new()
        .allow_origin(Any)
        .allow_methods([Method::GET, Method::POST, Method::PUT, Method::DELETE])
        .allow_headers([AUTHORIZATION, CONTENT_TYPE, X_USER_ID, X_USER_ROLE])
        .max_age(PREFLIGHT_MAX_AGE)
}

async fn translate(State(translator): State<Arc<Translator>>, request: Request, next: Next) -> Response {
    let call = Call::of(&request);
    let answered = match request::as_of_now(&translator.app, &call, request).await {
        Ok(request) => next.run(request).await,
        Err(error) => error.into_response(),
    };
    answer::as_it_was(&call, answered, &translator.bookings).await
}
