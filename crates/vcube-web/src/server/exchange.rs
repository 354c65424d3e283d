//! One request and its response, in any version of HTTP.

use std::pin::Pin;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes};
use axum::http::header::{CONNECTION, CONTENT_LENGTH};
use axum::http::{HeaderValue, Method, Request, Response, Version};
use hyper::body::{Body as _, Frame, Incoming, SizeHint};

use super::Shared;
use super::visitor::Exchange;
use crate::failure::Failure;
use crate::{cors, request};

/// The body of a response. Its exchange lasts until it has been sent.
pub struct ResponseBody {
    body: Body,
    _exchange: Option<Exchange>,
}

/// Answers a request. Unless the response has `Connection: close`, the request has been read completely.
pub async fn answer(shared: &Shared, exchange: Exchange, request: Request<Incoming>) -> Response<ResponseBody> {
    let responder = shared.responder();
    let (head, body) = request.into_parts();
    let (version, origin) = (head.version, responder.allowed_origin(&head.headers));
    let is_head = head.method == Method::HEAD;
    let uri = head.uri.clone();
    let target = responder.gateway.target_of(&uri).await;
    // A browser reports a refused preflight like a dead node, and would never see the 503 that sends it to another gateway.
    let is_preflight = origin.is_some() && cors::is_preflight(&head);
    // Bookings that hang fill a gateway, and only its record tells operators of them. The earlier pages of that are large.
    let asks_for_record = exchange.is_first && uri.path() == status_record::PATH && uri.query().is_none();
    let is_served = exchange.is_admitted || ((is_preflight || asks_for_record) && body.is_end_stream());
    let body = if is_served { request::read(&head, body).await } else { Err(Failure::Busy) };
    let is_last = exchange.is_last || body.is_err();
    let mut response = match body {
        Ok(body) => responder.respond(shared, exchange.address(), target, head, body).await,
        Err(failure) => failure.response(),
    };
    if let Some(target) = target {
        responder.gateway.mark(target, response.headers_mut());
    }
    responder.complete(response.headers_mut(), origin);
    if is_last && version < Version::HTTP_2 {
        response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    }
    // With HTTP/1, hyper does this by itself.
    if is_head && version == Version::HTTP_2 {
        leave_out_body(&mut response);
    }
    response.map(|body| ResponseBody { body, _exchange: Some(exchange) })
}

fn leave_out_body(response: &mut Response<Body>) {
    let body = std::mem::take(response.body_mut());
    if let Some(length) = body.size_hint().exact().filter(|length| *length > 0) {
        response.headers_mut().insert(CONTENT_LENGTH, length.into());
    }
}

impl ResponseBody {
    /// Creates a body that never sends anything.
    pub fn pending() -> Self {
        let nothing = futures_util::stream::pending::<Result<Bytes, axum::Error>>();
        Self { body: Body::from_stream(nothing), _exchange: None }
    }
}

impl hyper::body::Body for ResponseBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Self::Error>>> {
        Pin::new(&mut self.body).poll_frame(context)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
