//! HTTP/2, which browsers use over TLS.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use hyper::server::conn::http2::Builder;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};

use super::socket::{Socket, Stream};
use super::visitor::Visitor;
use super::{HEAD_LIMIT_BYTES, Shared, exchange};

/// The interval at which a client has to show that it is still there.
const KEEP_ALIVE: Duration = Duration::from_secs(20);

/// Serves a connection to its end. Errors mean that the client has closed it or broken a rule.
pub async fn serve<S: Stream>(stream: S, shared: &Arc<Shared>, visitor: &Arc<Visitor>) {
    let service = service_fn(|request| {
        let (shared, exchange) = (shared.clone(), visitor.begin_exchange());
        // Boxed, so that the task of a stream does not keep this size.
        Box::pin(async move { Ok::<_, Infallible>(exchange::answer(&shared, exchange, request).await) })
    });
    let mut connection = pin!(
        Builder::new(TokioExecutor::new())
            .timer(TokioTimer::new())
            .keep_alive_interval(KEEP_ALIVE)
            .max_header_list_size(HEAD_LIMIT_BYTES as u32)
            .serve_connection(TokioIo::new(Socket::new(stream, visitor.clone())), service)
    );
    tokio::select! {
        biased;
        _ = &mut connection => return,
        () = visitor.until_leaving() => {}
    }
    // GOAWAY tells the client which of its requests are answered. One that sleeps does not confirm it, and is not waited for.
    visitor.ask_to_leave();
    connection.as_mut().graceful_shutdown();
    tokio::select! {
        biased;
        _ = connection => {}
        () = visitor.until_expired() => {}
    }
}
