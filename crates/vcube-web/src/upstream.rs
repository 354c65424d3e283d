//! The connections to one server: a node, or another gateway.
//!
//! A connection has no task of its own. Whoever waits for a response drives it, and returns it for the next request
//! afterwards. That takes less time for a call, and less memory for a stream. Only the gateway's own checks are ever repeated.

use std::error::Error;
use std::io;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use axum::BoxError;
use axum::body::Bytes;
use axum::http::header::HOST;
use axum::http::uri::Scheme;
use axum::http::{HeaderValue, Request, Response, Uri, Version};
use futures_util::FutureExt as _;
use http_body_util::Full;
use hyper::body::{Body, Frame, Incoming, SizeHint};
use hyper::client::conn::http1::{self, SendRequest};
use hyper_rustls::{ConfigBuilderExt as _, HttpsConnector, HttpsConnectorBuilder, MaybeHttpsStream};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::GaiResolver;
use rustls::{ClientConfig, RootCertStore};
use tokio::time::{Instant, timeout};
use tower::Service as _;
use tower::util::MapErr;

use crate::cause::{self, Cause, UnknownName};
use crate::configuration::NodeAddress;
use crate::failure::Failure;
use crate::locked;
use crate::tls::cryptography;

/// Maximum number of unused connections to a server.
pub const MAX_IDLE: usize = 64;
/// How long a server may take to accept a connection, and as long again for the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long an unused connection is kept: less than common servers do, so that a request never meets a connection that
/// its server is closing.
const IDLE_TIMEOUT: Duration = Duration::from_secs(4);
/// When the system begins to ask whether the machine behind a silent connection is still there.
const TCP_KEEP_ALIVE: Duration = Duration::from_secs(30);

/// Opens connections, with or without TLS.
#[derive(Clone)]
pub struct Connector(HttpsConnector<HttpConnector<Resolver>>);

type Resolver = MapErr<GaiResolver, fn(io::Error) -> UnknownName>;

pub struct Upstream {
    pub address: NodeAddress,
    host: HeaderValue,
    connector: Connector,
    /// The unused connections with the time of their last use, the oldest first.
    idle: Mutex<Vec<(Instant, Box<Connection>)>>,
}

struct Connection {
    sender: SendRequest<Full<Bytes>>,
    /// Reads and writes when it is polled. `None` after the end of the connection.
    driver: Option<http1::Connection<Box<dyn Transport>, Full<Bytes>>>,
}

trait Transport: hyper::rt::Read + hyper::rt::Write + Unpin + Send {}

impl<T: hyper::rt::Read + hyper::rt::Write + Unpin + Send> Transport for T {}

/// The body of a response. Its connection is used again if it was read to the end, and closed otherwise.
pub struct UpstreamBody {
    incoming: Incoming,
    has_ended: bool,
    connection: Option<Box<Connection>>,
    upstream: Arc<Upstream>,
}

impl Connector {
    /// Creates a connector for these servers. Fails when one uses HTTPS and the system has no root certificates.
    pub fn new<'a>(servers: impl IntoIterator<Item = &'a NodeAddress>) -> io::Result<Self> {
        let tls = ClientConfig::builder_with_provider(cryptography())
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?;
        let uses_tls = servers.into_iter().any(|server| server.scheme == Scheme::HTTPS);
        let tls = if uses_tls { tls.with_native_roots()? } else { tls.with_root_certificates(RootCertStore::empty()) };
        let mut http = HttpConnector::new_with_resolver(Resolver::new(GaiResolver::new(), UnknownName));
        http.enforce_http(false);
        http.set_nodelay(true);
        http.set_keepalive(Some(TCP_KEEP_ALIVE));
        http.set_connect_timeout(Some(CONNECT_TIMEOUT));
        let connector = HttpsConnectorBuilder::new().with_tls_config(tls.with_no_client_auth()).https_or_http();
        Ok(Self(connector.enable_http1().wrap_connector(http)))
    }
}

impl Upstream {
    pub fn new(address: &NodeAddress, connector: &Connector) -> Arc<Self> {
        // An authority consists of visible ASCII characters.
        let host = address.authority.as_str().parse().unwrap_or(HeaderValue::from_static(""));
        Arc::new(Self { address: address.clone(), host, connector: connector.clone(), idle: Mutex::default() })
    }

    /// Sends a request to `target`, a path and query below the server's address. Returns when the headers of the response
    /// have arrived, however long that takes.
    pub async fn send(
        self: &Arc<Self>,
        target: &str,
        request: Request<Full<Bytes>>,
    ) -> Result<Response<UpstreamBody>, Failure> {
        let request = self.addressed(target, request)?;
        self.exchange(self.reuse(), request).await
    }

    /// Like [`Self::send`], for a request that does no harm twice. A server may close an unused connection just when a request is on
    /// its way, which is no fault (RFC 9112, 9.5), so it is then sent on a new one.
    pub async fn send_repeatable(
        self: &Arc<Self>,
        target: &str,
        request: Request<Full<Bytes>>,
    ) -> Result<Response<UpstreamBody>, Failure> {
        let request = self.addressed(target, request)?;
        if let Some(connection) = self.reuse() {
            let result = self.exchange(Some(connection), request.clone()).await;
            if !matches!(result, Err(Failure::Unreachable { cause: Cause::Closed, .. })) {
                return result;
            }
        }
        self.exchange(None, request).await
    }

    fn addressed(&self, target: &str, mut request: Request<Full<Bytes>>) -> Result<Request<Full<Bytes>>, Failure> {
        let target = [&self.address.prefix, target].concat();
        *request.uri_mut() = Uri::try_from(target).map_err(|_| Failure::NoSuchCall)?;
        *request.version_mut() = Version::HTTP_11;
        request.headers_mut().insert(HOST, self.host.clone());
        Ok(request)
    }

    /// Sends a request on this `connection`, or on a new one.
    async fn exchange(
        self: &Arc<Self>,
        connection: Option<Box<Connection>>,
        request: Request<Full<Bytes>>,
    ) -> Result<Response<UpstreamBody>, Failure> {
        let mut connection = match connection {
            Some(connection) => connection,
            None => Box::pin(self.connect()).await.map_err(|error| failure_of(&*error))?,
        };
        let mut response = pin!(connection.sender.send_request(request));
        let response = std::future::poll_fn(|context| {
            connection.drive(context);
            response.as_mut().poll(context)
        });
        let response = response.await.map_err(|error| failure_of(&error))?;
        let (connection, upstream) = (Some(connection), self.clone());
        Ok(response.map(|incoming| UpstreamBody { incoming, has_ended: false, connection, upstream }))
    }

    /// Resolves when the server closes the unused connection that was used last. Only one task may wait for that.
    pub async fn until_closed(&self) {
        std::future::poll_fn(|context| {
            let mut idle = locked(&self.idle);
            let Some((_, connection)) = idle.last_mut() else { return Poll::Pending };
            connection.drive(context);
            if connection.driver.is_none() { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
    }

    /// Returns the connection that was used last, unless its server has closed it.
    fn reuse(&self) -> Option<Box<Connection>> {
        loop {
            let (used_at, mut connection) = locked(&self.idle).pop()?;
            connection.drive(&mut Context::from_waker(Waker::noop()));
            if used_at.elapsed() < IDLE_TIMEOUT && connection.sender.is_ready() {
                return Some(connection);
            }
        }
    }

    fn release(&self, connection: Box<Connection>) {
        let (mut idle, now) = (locked(&self.idle), Instant::now());
        let expired = idle.partition_point(|(used_at, _)| now - *used_at >= IDLE_TIMEOUT);
        idle.drain(..expired);
        if idle.len() < MAX_IDLE {
            idle.push((now, connection));
        }
    }

    async fn connect(&self) -> Result<Box<Connection>, BoxError> {
        let NodeAddress { scheme, authority, .. } = self.address.clone();
        let uri = Uri::builder().scheme(scheme).authority(authority).path_and_query("/").build()?;
        let connecting = timeout(2 * CONNECT_TIMEOUT, self.connector.0.clone().call(uri));
        let transport: Box<dyn Transport> = match connecting.await.map_err(io::Error::from)?? {
            MaybeHttpsStream::Http(plain) => Box::new(plain),
            MaybeHttpsStream::Https(secure) => Box::new(secure),
        };
        // Requests are short, and copying one costs less than the system's call for several buffers.
        let (sender, driver) = http1::Builder::new().writev(false).handshake(transport).await?;
        Ok(Box::new(Connection { sender, driver: Some(driver) }))
    }
}

impl Connection {
    fn drive(&mut self, context: &mut Context<'_>) {
        // An error of the connection reaches whoever waits for the response or its body.
        self.driver.take_if(|driver| driver.poll_unpin(context).is_ready());
    }
}

impl Body for UpstreamBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        if let Some(connection) = &mut self.connection {
            connection.drive(context);
        }
        let frame = ready!(Pin::new(&mut self.incoming).poll_frame(context));
        self.has_ended = frame.is_none();
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.has_ended || self.incoming.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.incoming.size_hint()
    }
}

impl Drop for UpstreamBody {
    fn drop(&mut self) {
        let connection = self.connection.take().filter(|connection| connection.driver.is_some());
        if let Some(connection) = connection.filter(|_| self.is_end_stream()) {
            self.upstream.release(connection);
        }
    }
}

/// Returns what an error of a connection says about its server.
fn failure_of(error: &(dyn Error + 'static)) -> Failure {
    let of_system = || cause::chain(error).filter_map(|error| error.downcast_ref::<io::Error>());
    if of_system().any(|error| error.kind() == io::ErrorKind::TimedOut) {
        return Failure::Silent;
    }
    if of_system().any(is_out_of_sockets) {
        return Failure::Busy;
    }
    Failure::Unreachable { cause: Cause::of(error), detail: cause::chain(error).last().unwrap_or(error).to_string() }
}

/// Returns whether this machine has no file descriptor left, for which the server is not to blame.
#[cfg(unix)]
fn is_out_of_sockets(error: &io::Error) -> bool {
    use rustix::io::Errno;
    matches!(Errno::from_io_error(error), Some(Errno::MFILE | Errno::NFILE))
}

#[cfg(not(unix))]
fn is_out_of_sockets(_: &io::Error) -> bool {
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connection_that_times_out_is_silence_and_a_lack_of_files_is_not_the_fault_of_the_node() {
        assert!(matches!(failure_of(&io::Error::other(io::Error::from(io::ErrorKind::TimedOut))), Failure::Silent));

        #[cfg(unix)]
        assert!(matches!(failure_of(&io::Error::from(rustix::io::Errno::MFILE)), Failure::Busy));
    }

    /// Regression test: a node that kept connections for a second was "unstable".
    #[tokio::test]
    async fn only_a_repeatable_request_outlasts_a_connection_that_is_closed_as_it_arrives() {
        use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let nodes = crate::testing::nodes(&format!("http://{}", listener.local_addr().unwrap()));
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut request = [0; 1_024];
                assert!(stream.read(&mut request).await.unwrap() > 0);
                stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await.unwrap();
                assert!(stream.read(&mut request).await.unwrap() > 0);
            }
        });

        let upstream = &nodes[0].upstream;
        for _ in 0..3 {
            assert!(upstream.send_repeatable("/", Request::default()).await.is_ok());
        }
        let call = upstream.send("/", Request::default()).await;
        assert!(matches!(call, Err(Failure::Unreachable { cause: Cause::Closed, .. })));
    }

    #[tokio::test]
    async fn a_request_has_the_host_and_the_path_of_its_node() {
        let describe = async |request: axum::extract::Request| {
            [("x-seen", format!("http://{}{}", request.headers()[HOST].to_str().unwrap(), request.uri()))]
        };
        let address = format!("{}/app", crate::testing::serve(axum::Router::new().fallback(describe)).await);
        let request = Request::builder().header(HOST, "site").body(Full::default()).unwrap();

        let response = crate::testing::nodes(&address)[0].upstream.send("/api/health?a", request).await.unwrap();
        assert_eq!(response.headers()["x-seen"], format!("{address}/api/health?a"));
    }
}
