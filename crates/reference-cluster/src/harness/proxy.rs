//! A proxy in front of one node that injects faults as caused by networks, load balancers and captive portals.

use std::net::{Ipv4Addr, SocketAddr};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::Bytes;
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_REQUEST_METHOD, CONTENT_TYPE,
    RETRY_AFTER, TRANSFER_ENCODING,
};
use axum::http::{HeaderValue, Method, StatusCode};
use http_body_util::BodyExt;
use hyper::body::{Body, Frame, Incoming};
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};

/// How a proxy treats the requests that pass through it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fault {
    /// Forwards everything unchanged.
    #[default]
    None,
    /// The port refuses connections, and open ones are closed.
    Refuse,
    /// Connections are accepted but never answered, including preflights. Bodies in transmission stop.
    Hang,
    /// The node executes the request, but nothing of its response arrives.
    HangAfterProcessing,
    /// Every request is delayed by this time before it is forwarded.
    Slow(Duration),
    Status500,
    /// 503 with `Retry-After` in seconds.
    Status503RetryAfter(u32),
    /// 429 with `Retry-After` in seconds.
    Status429(u32),
    /// The node executes the request, and the connection is closed in the middle of the response.
    CutMidBody,
    /// The node executes the request, and the response stops in the middle.
    StallMidBody,
    /// Error responses lack the CORS headers, as those of many frameworks do.
    ErrorsWithoutCors,
    /// A 200 with a JSON content type and an incomplete JSON text.
    GarbageJson,
    /// A 200 with an HTML page, like that of a captive portal.
    HtmlPage,
    /// Health checks are forwarded, and every other request is answered with 500.
    OnlyHealth,
    /// Health checks are forwarded, and every other request is answered with a JSON list of this many bytes.
    Padded(usize),
}

/// A proxy in front of one node. Dropping it closes its port.
pub struct Proxy {
    port: u16,
    fault: watch::Sender<Fault>,
    /// The fault that has taken effect at the listening port.
    taken_up: watch::Receiver<Fault>,
    task: JoinHandle<()>,
}

impl Proxy {
    /// Listens on `port` of the loopback interface and forwards requests to the node at `node_port`.
    pub async fn start(port: u16, node_port: u16) -> std::io::Result<Self> {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        let listener = TcpListener::bind(address).await?;
        let (fault, _) = watch::channel(Fault::None);
        let (announce, taken_up) = watch::channel(Fault::None);
        let relay = Relay::to(format!("http://127.0.0.1:{node_port}"), fault.subscribe())?;
        let task = tokio::spawn(listen(address, listener, relay, announce));
        Ok(Self { port, fault, taken_up, task })
    }

    /// Returns the port for clients.
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Sets the fault. Returns when it has taken effect at the port.
    pub async fn set(&self, fault: Fault) {
        self.fault.send_replace(fault);
        let mut taken_up = self.taken_up.clone();
        // This fails only if the task has ended, in which case the port refuses everything.
        let _ = taken_up.wait_for(|now| *now == fault).await;
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn listen(address: SocketAddr, first: TcpListener, relay: Relay, announce: watch::Sender<Fault>) {
    let mut fault = relay.fault.clone();
    let mut listener = Some(first);
    let mut connections = JoinSet::new();
    loop {
        let now = *fault.borrow_and_update();
        if now == Fault::Refuse {
            listener = None;
            connections.shutdown().await;
        } else if listener.is_none() {
            match TcpListener::bind(address).await {
                Ok(bound) => listener = Some(bound),
                Err(error) => {
                    tracing::error!(%error, %address, "the proxy cannot listen again");
                    return;
                }
            }
        }
        announce.send_replace(now);
        let accepted = async {
            match &listener {
                Some(listener) => listener.accept().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            changed = fault.changed() => if changed.is_err() { return },
            connection = accepted => if let Ok((stream, _)) = connection {
                connections.spawn(serve(stream, relay.clone()));
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

async fn serve(stream: TcpStream, relay: Relay) {
    // Responses are sent in small pieces. With Nagle's algorithm, each would wait about 40 ms for the previous
    // acknowledgement.
    let _ = stream.set_nodelay(true);
    let service = service_fn(move |request| relay.clone().answer(request));
    // An error means that either side closed the connection, which this proxy does on purpose.
    let _ = hyper::server::conn::http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
}

/// The connection ends without a response.
#[derive(Debug, thiserror::Error)]
#[error("cut")]
pub(super) struct Cut;

/// Forwards requests to one node.
#[derive(Clone)]
pub(super) struct Relay {
    client: reqwest::Client,
    node: String,
    fault: watch::Receiver<Fault>,
}

impl Relay {
    pub(super) fn to(node: String, fault: watch::Receiver<Fault>) -> std::io::Result<Self> {
        // Each request uses a new connection, because a pooled one to a restarted node would fail.
        let client = reqwest::Client::builder()
            .no_proxy()
            .tls_built_in_root_certs(false)
            .pool_max_idle_per_host(0)
            .redirect(reqwest::redirect::Policy::none())
            .build()
            .map_err(std::io::Error::other)?;
        Ok(Self { client, node, fault })
    }

    async fn answer(self, request: Request<Incoming>) -> Result<Response<Pieces>, Cut> {
        let preflight =
            request.method() == Method::OPTIONS && request.headers().contains_key(ACCESS_CONTROL_REQUEST_METHOD);
        let fault = *self.fault.borrow();
        match fault {
            Fault::Refuse => Err(Cut),
            Fault::Hang => {
                turned(self.fault, |now| now != Fault::Hang).await;
                Err(Cut)
            }
            Fault::OnlyHealth | Fault::Padded(_) if request.uri().path() == "/api/health" => {
                self.pass_on(request, Fault::None).await
            }
            _ if preflight => self.pass_on(request, Fault::None).await,
            Fault::HangAfterProcessing => {
                let now = self.fault.clone();
                let answered = self.pass_on(request, Fault::None).await;
                turned(now, |now| now != Fault::HangAfterProcessing).await;
                answered.and(Err(Cut))
            }
            Fault::Slow(pause) => {
                tokio::time::sleep(pause).await;
                self.pass_on(request, fault).await
            }
            Fault::None | Fault::CutMidBody | Fault::StallMidBody | Fault::ErrorsWithoutCors => {
                self.pass_on(request, fault).await
            }
            Fault::Padded(size) => {
                Ok(made_up(StatusCode::OK, "application/json", format!("[{}]", " ".repeat(size.saturating_sub(2)))))
            }
            Fault::Status500 | Fault::OnlyHealth => Ok(refusal(StatusCode::INTERNAL_SERVER_ERROR, None)),
            Fault::Status503RetryAfter(seconds) => Ok(refusal(StatusCode::SERVICE_UNAVAILABLE, Some(seconds))),
            Fault::Status429(seconds) => Ok(refusal(StatusCode::TOO_MANY_REQUESTS, Some(seconds))),
            Fault::GarbageJson => Ok(made_up(StatusCode::OK, "application/json", "{\"status\":\"UP\",\"feat")),
            Fault::HtmlPage => {
                let page = "<!doctype html><title>Welcome</title><h1>Log in to this network</h1>";
                Ok(made_up(StatusCode::OK, "text/html; charset=utf-8", page))
            }
        }
    }

    /// Returns the node's own response, modified on its way back according to `fault`. If the node is down, the
    /// connection is closed.
    pub(super) async fn pass_on<B: Body>(self, request: Request<B>, fault: Fault) -> Result<Response<Pieces>, Cut> {
        let (parts, body) = request.into_parts();
        let body = body.collect().await.map_err(|_| Cut)?.to_bytes();
        let path = parts.uri.path_and_query().map_or("/", |path| path.as_str());
        let sent =
            self.client.request(parts.method, format!("{}{path}", self.node)).headers(parts.headers).body(body).send();
        let answer = sent.await.map_err(|_| Cut)?;
        let mut response = Response::new(Pieces::closed());
        *response.status_mut() = answer.status();
        *response.headers_mut() = answer.headers().clone();
        // This side sets the header itself, because it divides the body differently.
        response.headers_mut().remove(TRANSFER_ENCODING);
        if fault == Fault::ErrorsWithoutCors && !answer.status().is_success() {
            response.headers_mut().remove(ACCESS_CONTROL_ALLOW_ORIGIN);
        }
        let (pieces, receiver) = mpsc::channel(4);
        *response.body_mut() = Pieces(receiver);
        tokio::spawn(relay_body(answer, pieces, self.fault, fault));
        Ok(response)
    }
}

/// Resolves when the fault is one selected by `wanted`, or the proxy is gone.
async fn turned(mut fault: watch::Receiver<Fault>, wanted: impl Fn(Fault) -> bool) {
    let _ = fault.wait_for(|now| wanted(*now)).await;
}

/// Resolves when a body in transmission has to be aborted: immediately, or after it has hung.
async fn interrupted(fault: watch::Receiver<Fault>) {
    turned(fault.clone(), |now| matches!(now, Fault::Refuse | Fault::Hang)).await;
    turned(fault, |now| now != Fault::Hang).await;
}

/// Forwards the body until it ends, the client disconnects, or a fault interrupts it.
async fn relay_body(
    mut answer: reqwest::Response,
    pieces: mpsc::Sender<Result<Bytes, Cut>>,
    now: watch::Receiver<Fault>,
    fault: Fault,
) {
    loop {
        let chunk = tokio::select! {
            biased;
            () = interrupted(now.clone()) => Err(Cut),
            () = pieces.closed() => return,
            chunk = answer.chunk() => chunk.map_err(|_| Cut),
        };
        let sent = match chunk {
            Ok(None) => return,
            Ok(Some(chunk)) if matches!(fault, Fault::CutMidBody | Fault::StallMidBody) => {
                let _ = pieces.send(Ok(chunk.slice(..chunk.len() / 2))).await;
                if fault == Fault::StallMidBody {
                    tokio::select! {
                        () = turned(now.clone(), |now| now != Fault::StallMidBody) => {}
                        () = pieces.closed() => return,
                    }
                } else {
                    // The pause lets the first half be sent before the connection closes. Otherwise the client would
                    // receive no body at all.
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
                pieces.send(Err(Cut)).await
            }
            Ok(Some(chunk)) => pieces.send(Ok(chunk)).await,
            Err(cut) => {
                let _ = pieces.send(Err(cut)).await;
                return;
            }
        };
        if sent.is_err() {
            return;
        }
    }
}

fn refusal(status: StatusCode, retry_after_secs: Option<u32>) -> Response<Pieces> {
    let mut response = made_up(status, "application/json", r#"{"error":"fault","message":"Injected by the proxy."}"#);
    if let Some(seconds) = retry_after_secs {
        response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds));
    }
    response
}

/// Creates a response of the proxy itself, which pages of any origin may read.
fn made_up(status: StatusCode, content_type: &'static str, text: impl Into<Bytes>) -> Response<Pieces> {
    let mut response = Response::new(Pieces::whole(text));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("x-raft-index,retry-after"));
    response
}

/// A body that arrives in pieces.
pub(super) struct Pieces(mpsc::Receiver<Result<Bytes, Cut>>);

impl Pieces {
    fn closed() -> Self {
        Self(mpsc::channel(1).1)
    }

    fn whole(text: impl Into<Bytes>) -> Self {
        let (pieces, receiver) = mpsc::channel(1);
        // The channel is new and has room for one piece.
        let _ = pieces.try_send(Ok(text.into()));
        Self(receiver)
    }
}

impl Body for Pieces {
    type Data = Bytes;
    type Error = Cut;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Cut>>> {
        self.0.poll_recv(context).map(|piece| piece.map(|piece| piece.map(Frame::data)))
    }
}
