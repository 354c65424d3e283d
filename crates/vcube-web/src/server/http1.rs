//! HTTP/1.1, with little memory for the connections of an open page, which are idle or carry a stream.
//!
//! hyper keeps 16 KiB of buffers for as long as it serves a connection. It is therefore given the socket when a request
//! arrives, and returns it after the response, or after the headers of a stream.

use std::convert::Infallible;
use std::future::poll_fn;
use std::io;
use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::Duration;

use axum::http::header::CONNECTION;
use axum::http::{HeaderValue, Method, Request, Response, StatusCode, Version};
use futures_util::future::BoxFuture;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::server::conn::http1::Builder;
use hyper::service::Service;
use hyper_util::rt::TokioIo;
use tokio::io::AsyncWriteExt as _;
use tokio::time::timeout;

use super::exchange::{self, ResponseBody};
use super::socket::{Socket, Stream};
use super::visitor::Visitor;
use super::{HEAD_LIMIT_BYTES, Shared};
use crate::{headers, locked};

/// How long input is discarded after the last response. Closing with unread input would reset the connection, and the client
/// might lose the response (RFC 9112, 9.6).
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

/// What follows when hyper returns the socket.
enum Next {
    /// Another request may come.
    Request,
    /// The headers of a stream have been sent, and this is its body.
    Events(ResponseBody),
    Close,
}

/// Answers requests, and notes what follows the last response.
struct Answering<'a> {
    shared: &'a Shared,
    visitor: &'a Arc<Visitor>,
    next: &'a Mutex<Option<Next>>,
}

/// Serves a connection to its end. Errors mean that the client has closed it or broken a rule.
pub async fn serve<S: Stream>(stream: S, shared: &Shared, visitor: &Arc<Visitor>) {
    let mut socket = Socket::new(stream, visitor.clone());
    // The steps are boxed, so that an idle connection does not have their size.
    while poll_fn(|context| socket.poll_input(context)).await {
        match Box::pin(answer(&mut socket, shared, visitor)).await {
            Next::Request => {}
            Next::Events(events) => {
                let _ = Box::pin(relay(&mut socket, events)).await;
                break;
            }
            Next::Close => break,
        }
    }
    let _ = Box::pin(timeout(CLOSE_TIMEOUT, close(&mut socket))).await;
}

/// Lets hyper answer the requests that have arrived.
async fn answer<S: Stream>(socket: &mut Socket<S>, shared: &Shared, visitor: &Arc<Visitor>) -> Next {
    let next = Mutex::new(None);
    let service = Answering { shared, visitor, next: &next };
    let mut http = Builder::new();
    // The visitor has the time limits.
    http.header_read_timeout(None).max_buf_size(HEAD_LIMIT_BYTES);
    let mut connection = http.serve_connection(TokioIo::new(&mut *socket), service);
    let next = poll_fn(|context| {
        if connection.poll_without_shutdown(context).is_ready() {
            return Poll::Ready(Next::Close);
        }
        let is_written = |next: &mut Next| match next {
            Next::Request => visitor.is_idle(),
            Next::Events(_) => !visitor.is_blocked(),
            Next::Close => false,
        };
        locked(&next).take_if(is_written).map_or(Poll::Pending, Poll::Ready)
    })
    .await;
    let unread = connection.into_parts().read_buf;
    socket.put_back(&unread);
    next
}

/// Sends the events of a stream as chunks (RFC 9112, 7.1), until it ends or the client leaves.
async fn relay<S: Stream>(socket: &mut Socket<S>, mut events: ResponseBody) -> io::Result<()> {
    loop {
        let frame = tokio::select! {
            frame = events.frame() => frame.transpose().map_err(io::Error::other)?,
            () = poll_fn(|context| socket.poll_closed(context)) => return Ok(()),
        };
        let Some(frame) = frame else { return socket.write_all(b"0\r\n\r\n").await };
        if let Some(data) = frame.data_ref().filter(|data| !data.is_empty()) {
            let chunk = [format!("{:x}\r\n", data.len()).as_bytes(), data, b"\r\n"].concat();
            socket.write_all(&chunk).await?;
            socket.flush().await?;
        }
    }
}

async fn close<S: Stream>(socket: &mut Socket<S>) {
    if socket.shutdown().await.is_ok() {
        poll_fn(|context| socket.poll_closed(context)).await;
    }
}

impl<'a> Service<Request<Incoming>> for Answering<'a> {
    type Response = Response<ResponseBody>;
    type Error = Infallible;
    type Future = BoxFuture<'a, Result<Self::Response, Infallible>>;

    fn call(&self, request: Request<Incoming>) -> Self::Future {
        let Self { shared, visitor, next } = *self;
        let exchange = visitor.begin_exchange();
        let takes_chunks = request.method() == Method::GET && request.version() == Version::HTTP_11;
        Box::pin(async move {
            let mut response = exchange::answer(shared, exchange, request).await;
            let is_stream = response.status() == StatusCode::OK && headers::is_event_stream(response.headers());
            *locked(next) = Some(if is_stream && takes_chunks {
                response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
                Next::Events(std::mem::replace(response.body_mut(), ResponseBody::pending()))
            } else if response.headers().contains_key(CONNECTION) {
                Next::Close
            } else {
                Next::Request
            });
            Ok(response)
        })
    }
}
