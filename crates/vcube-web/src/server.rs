//! Accepts connections, and ends them in an orderly way.

mod exchange;
mod http1;
mod http2;
pub(crate) mod places;
mod socket;
mod visitor;

use std::io;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

use crate::observer::{Observer, OwnRefusals};
use crate::proxies::TrustedProxies;
use crate::record::Record;
use crate::responder::Responder;
use crate::{Configuration, Files, locked};
use places::Places;
use visitor::{Visit, Visitor};

/// The default for the maximum number of connections, to clients and to nodes together.
pub(crate) const MAX_CONNECTIONS: usize = 50_000;
/// Maximum length of the headers of a request.
const HEAD_LIMIT_BYTES: usize = 32 << 10;
/// How long requests in progress may take once the port is closed: longer than the application waits for them.
const GRACE: Duration = Duration::from_secs(10);
/// The pause after the system has refused a connection, possibly because of a lack of file descriptors.
const ACCEPT_AGAIN: Duration = Duration::from_millis(50);
/// After this time without such a refusal, the next one is logged again.
const LOG_AGAIN_AFTER: Duration = Duration::from_secs(10);

/// The server of a site and its nodes.
pub struct Server {
    shared: Arc<Shared>,
    drain: Duration,
}

/// What stays the same for as long as a server runs.
pub(crate) struct Options {
    pub max_connections: usize,
    pub trusted_proxies: TrustedProxies,
    /// How long the server goes on serving after it was asked to end, so that a load balancer learns of it first.
    pub drain: Duration,
    pub record: Option<Record>,
}

/// What the connections of a server share.
pub(crate) struct Shared {
    pub places: Arc<Places>,
    pub trusted_proxies: TrustedProxies,
    pub observer: Mutex<Observer>,
    responder: Mutex<Arc<Responder>>,
    tls: Option<Mutex<TlsAcceptor>>,
    /// Becomes true when the server is asked to end.
    ending: watch::Receiver<bool>,
    /// Becomes true when it has closed its port.
    closed: watch::Sender<bool>,
}

impl Server {
    /// Creates a server that ends when `ending` becomes true. With `tls`, it speaks HTTPS only.
    ///
    /// # Errors
    /// Returns an error when a node uses HTTPS and the system has no root certificates.
    pub fn new(
        files: Files,
        configuration: &Configuration,
        tls: Option<TlsAcceptor>,
        ending: watch::Receiver<bool>,
    ) -> io::Result<Self> {
        let trusted_proxies = TrustedProxies::default();
        let options =
            Options { max_connections: MAX_CONNECTIONS, trusted_proxies, drain: Duration::ZERO, record: None };
        Self::with_options(files, configuration, tls, ending, options)
    }

    pub(crate) fn with_options(
        files: Files,
        configuration: &Configuration,
        tls: Option<TlsAcceptor>,
        ending: watch::Receiver<bool>,
        options: Options,
    ) -> io::Result<Self> {
        let closed = watch::Sender::new(false);
        let responder = Responder::new(files, configuration, tls.is_some(), closed.subscribe())?;
        let shared = Shared {
            places: Places::new(options.max_connections),
            trusted_proxies: options.trusted_proxies,
            observer: Mutex::new(Observer::new(options.record)),
            responder: Mutex::new(Arc::new(responder)),
            tls: tls.map(Mutex::new),
            ending,
            closed,
        };
        Ok(Self { shared: Arc::new(shared), drain: options.drain })
    }

    pub(crate) fn shared(&self) -> Arc<Shared> {
        self.shared.clone()
    }

    /// Serves connections to `listener` until the server is asked to end and the requests in progress have ended.
    pub async fn serve(self, listener: TcpListener) {
        let mut ending = self.shared.ending.clone();
        let mut drained = pin!(async {
            let _ = ending.wait_for(|ending| *ending).await;
            sleep(self.drain).await;
        });
        // Each connection holds a receiver.
        let connections = watch::Sender::new(());
        tokio::select! {
            () = &mut drained => {}
            () = self.accept(&listener, &connections) => {}
        }
        drop(listener);
        self.shared.closed.send_replace(true);
        self.shared.places.visitors().iter().for_each(Visitor::ask_to_leave);
        if timeout(GRACE, connections.closed()).await.is_err() {
            tracing::warn!("{} connections with requests in progress are cut off.", connections.receiver_count());
        }
    }

    async fn accept(&self, listener: &TcpListener, connections: &watch::Sender<()>) {
        let mut failed_at: Option<Instant> = None;
        loop {
            match listener.accept().await {
                Ok((stream, address)) => {
                    let address = address.ip().to_canonical();
                    let is_proxy = self.shared.trusted_proxies.contains(address);
                    if let Some(visit) = Visit::begin(&self.shared.places, address, is_proxy) {
                        tokio::spawn(connection(stream, self.shared(), visit, connections.subscribe()));
                    }
                }
                // The client has left before it was accepted.
                Err(error) if error.kind() == io::ErrorKind::ConnectionAborted => {}
                Err(error) => {
                    // At the limit of open files, every connection that closes lets one more in.
                    if failed_at.replace(Instant::now()).is_none_or(|at| at.elapsed() >= LOG_AGAIN_AFTER) {
                        tracing::error!("Connections cannot be accepted: {error}");
                    }
                    sleep(ACCEPT_AGAIN).await;
                }
            }
        }
    }
}

impl Shared {
    pub fn responder(&self) -> Arc<Responder> {
        locked(&self.responder).clone()
    }

    /// Returns the observer with a recent status, and the responder whose nodes that is about.
    pub fn observed(&self) -> (MutexGuard<'_, Observer>, Arc<Responder>) {
        let mut observer = locked(&self.observer);
        let responder = self.responder();
        let (gateway, booked_at) = (&responder.gateway, observer.booked_at());
        let refusals =
            || OwnRefusals { turned_away: responder.turned_away(self, booked_at), strays: gateway.strays.take() };
        observer.review_if_due(&gateway.nodes, &gateway.siblings, refusals);
        (observer, responder)
    }

    /// Applies another configuration to the requests that follow.
    pub fn reconfigure(&self, configuration: &Configuration) -> io::Result<()> {
        let responder = self.responder().reconfigured(configuration)?;
        *locked(&self.responder) = Arc::new(responder);
        Ok(())
    }

    /// Applies another certificate to the connections that follow.
    pub fn renew(&self, acceptor: TlsAcceptor) {
        if let Some(tls) = &self.tls {
            *locked(tls) = acceptor;
        }
    }

    pub fn is_ending(&self) -> bool {
        *self.ending.borrow()
    }
}

/// Serves one connection to its end.
async fn connection(stream: TcpStream, shared: Arc<Shared>, visit: Visit, _open: watch::Receiver<()>) {
    // Streams are sent in small pieces. With Nagle's algorithm, each would wait for the previous acknowledgement.
    let _ = stream.set_nodelay(true);
    let (shared, visitor) = (&shared, &visit.visitor);
    // The futures are boxed, so that a connection has the size of its own protocol only.
    let Some(tls) = &shared.tls else { return Box::pin(first_version(stream, shared, visitor)).await };
    let handshake = Box::pin(locked(tls).accept(stream));
    let Some(stream) = Box::pin(shake_hands(handshake, visitor)).await else { return };
    if stream.get_ref().1.alpn_protocol() == Some(b"h2") {
        Box::pin(http2::serve(stream, shared, visitor)).await;
    } else {
        Box::pin(first_version(stream, shared, visitor)).await;
    }
}

async fn shake_hands<S>(handshake: impl Future<Output = io::Result<S>>, visitor: &Visitor) -> Option<Box<S>> {
    tokio::select! {
        stream = handshake => stream.ok().map(Box::new),
        () = visitor.until_expired() => None,
    }
}

async fn first_version(stream: impl socket::Stream, shared: &Shared, visitor: &Arc<Visitor>) {
    tokio::select! {
        biased;
        () = http1::serve(stream, shared, visitor) => {}
        () = visitor.until_expired() => {}
    }
}
