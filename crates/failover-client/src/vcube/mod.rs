//! The contract of VCube-Raft, as a [`Protocol`]: its error codes and health reports (`answer`), its log indexes, its
//! errors (`refusal`), its sessions (`session`, `interception`), and JSON that is read with tolerance (`body`, `decode`, `lenient`).

pub(crate) mod answer;
mod body;
pub(crate) mod decode;
pub(crate) mod error;
pub(crate) mod interception;
pub(crate) mod lenient;
pub(crate) mod long_list;
pub(crate) mod refusal;
pub(crate) mod session;

use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::LocalBoxFuture;

pub use answer::stands_in_for_node;
pub use body::{Body, body, is_json, is_no_page};
pub use refusal::refusal;

use crate::call::{Access, CallRequest};
use crate::driver::Caller;
use crate::http::{Conditional, Request, Response};
use crate::protocol::ProtocolHooks;
use crate::{ApiError, Client, Error, ErrorKind, Protocol};

/// A boxed future of an API method, which may make several calls to the cluster. Dropping it cancels the one in flight.
pub type Call<T> = LocalBoxFuture<'static, Result<T, ApiError>>;

pub(crate) const HEALTH_PATH: &str = "/api/health";
/// The header with the log index that a node had applied.
pub(crate) const LOG_INDEX: &str = "X-Raft-Index";
/// The header with which a node, or its gateway, says that the node is in maintenance.
const MAINTENANCE: &str = "X-Node-Maintenance";

impl Protocol {
    /// Returns the protocol of a VCube-Raft cluster: its error codes, health reports, log indexes and sessions. Equal
    /// authenticated GETs share a request, and a list with an `ETag` is read again with `If-None-Match`.
    pub fn vcube_raft() -> Self {
        Self {
            health_path: HEALTH_PATH.into(),
            is_health_path_guessed: false,
            classify_health: Rc::new(answer::classify_health_check),
            classify: Rc::new(answer::classify_response),
            hooks: &VcubeRaft,
        }
    }
}

/// Returns the log index of the state that a response shows, if its node reports one.
pub fn log_index(response: &Response) -> Option<u64> {
    response.header(LOG_INDEX)?.parse().ok()
}

/// Returns the response with which a call has ended if it is a 2xx or any 4xx, and otherwise the error for the user.
///
/// # Errors
/// Returns every other error of the call.
pub fn delivered(result: Result<Response, Error>) -> Result<Response, ApiError> {
    let error = match result {
        Ok(response) => return Ok(response),
        Err(error) => error,
    };

    match error.final_response() {
        Some(response) if (400..500).contains(&response.status) || error.kind() == ErrorKind::TooLarge => {
            Ok(response.clone())
        }
        _ => Err(error.into()),
    }
}

struct VcubeRaft;

impl ProtocolHooks for VcubeRaft {
    fn send<'a>(
        &self,
        client: &'a Client,
        request: CallRequest,
        caller: &'a Caller,
    ) -> LocalBoxFuture<'a, Result<Response, Error>> {
        Box::pin(session::send(client, request, caller))
    }

    fn prepare_read(&self, request: &mut Request, call: &CallRequest, min_index: Option<u64>) {
        if request.method() == "GET" && !call.is_streamed && request.header("If-None-Match").is_none() {
            request.conditional =
                Some(Conditional { url: request.url.clone(), headers: request.headers.clone(), is_worth_caching });
        }

        let Some(index) = min_index else { return };
        if call.access == Access::Authenticated {
            request.headers.push(("X-Raft-Min-Index".into(), index.to_string().into()));
        } else {
            // A header would need a preflight.
            let separator = if request.url.contains('?') { '&' } else { '?' };
            request.url.push_str(&format!("{separator}minIndex={index}"));
        }
    }

    fn is_in_maintenance(&self, response: &Response) -> bool {
        response.header(MAINTENANCE).is_some_and(|value| value.eq_ignore_ascii_case("true"))
    }

    fn maintenance_ids(&self, response: &Response) -> Option<Vec<Arc<str>>> {
        answer::maintenance_ids(response)
    }

    fn coalesces_reads(&self) -> bool {
        true
    }
}

fn is_worth_caching(response: &Response, is_of_other_origin: bool) -> bool {
    match body(response) {
        Body::LongList(_) => true,
        Body::Json(value) => value.is_array() && !is_of_other_origin,
        Body::Other(_) | Body::TooLong => false,
    }
}
