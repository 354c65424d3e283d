//! Accepts and serves connections, with a time limit for everything that a client could delay.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::ConnectInfo;
use hyper::Request;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::graceful::GracefulShutdown;
use hyper_util::service::TowerToHyperService;
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, watch};
use tokio::time::sleep;

use crate::connection_limits::ConnectionLimits;

/// A connection that does not deliver complete request headers within this time is closed, whether it is slow or
/// idle.
pub const HEAD_LIMIT: Duration = Duration::from_secs(20);
/// Maximum number of concurrent connections. Further ones wait until one is closed.
const MAX_CONNECTIONS: usize = 1_024;
/// Maximum number of concurrent connections per address. Further ones are closed.
const MAX_CONNECTIONS_PER_ADDRESS: usize = 256;
/// The pause after the system has refused a connection, possibly because of a lack of file descriptors.
const ACCEPT_AGAIN: Duration = Duration::from_millis(50);

/// Creates the limits for client connections. The addresses of `proxies` are exempt from the limit per address.
pub fn connection_limits(proxies: Vec<IpAddr>) -> ConnectionLimits {
    ConnectionLimits::new(usize::MAX, MAX_CONNECTIONS_PER_ADDRESS).shared_by(proxies)
}

/// Serves `router` at `listener` until `ending` becomes true and the requests in progress have ended. Handlers
/// receive the client's address as [`ConnectInfo`].
pub async fn serve(
    listener: TcpListener,
    router: Router,
    of_addresses: ConnectionLimits,
    mut ending: watch::Receiver<bool>,
) {
    let of_addresses = Arc::new(of_addresses);
    let connection_limits = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    let graceful = GracefulShutdown::new();
    loop {
        let next = async {
            let place = connection_limits.clone().acquire_owned().await.ok()?;
            Some((place, listener.accept().await))
        };
        let (place, accepted) = tokio::select! {
            _ = ending.wait_for(|ending| *ending) => break,
            Some(next) = next => next,
            else => break,
        };
        let (stream, address) = match accepted {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::debug!(%error, "a connection was not accepted");
                sleep(ACCEPT_AGAIN).await;
                continue;
            }
        };
        let Ok(of_address) = of_addresses.take(address.ip()) else {
            tracing::debug!(%address, "an address has too many connections");
            continue;
        };
        // Responses are sent in small pieces. With Nagle's algorithm, each would wait for the previous
        // acknowledgement.
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(%error, "TCP_NODELAY could not be set");
        }
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(HEAD_LIMIT)
            .serve_connection(TokioIo::new(stream), from(address, router.clone()));
        let connection = graceful.watch(connection);
        tokio::spawn(async move {
            if let Err(error) = connection.await {
                tracing::debug!(%error, %address, "a connection ended");
            }
            drop((place, of_address));
        });
    }
    drop(listener);
    graceful.shutdown().await;
}

type Answered = <TowerToHyperService<Router> as Service<Request<Incoming>>>::Future;

/// Creates the router for one client.
fn from(
    address: SocketAddr,
    router: Router,
) -> impl Service<Request<Incoming>, Response = axum::response::Response, Error = std::convert::Infallible, Future = Answered>
{
    let service = TowerToHyperService::new(router);
    service_fn(move |mut request: Request<Incoming>| {
        request.extensions_mut().insert(ConnectInfo(address));
        service.call(request)
    })
}
