//! The client's interface to the outside world: one method that sends, a clock and timers.

use std::rc::Rc;

use failover::{Duration, Timestamp, Unsendable};
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{LocalBoxStream, Stream, StreamExt as _};

use super::{Payload, Request, Response};

/// The parts of a body as they arrive.
pub(crate) type Parts = LocalBoxStream<'static, Result<Vec<u8>, TransportError>>;

type Finisher = Box<dyn FnOnce(&mut Response)>;

/// Sends requests. In a browser this is `fetch`; a test gives its own to [`Builder::build_with`](crate::Builder::build_with).
///
/// A function from a [`Request`] to a future of the result is a transport.
pub trait Transport {
    /// Sends `request`, and resolves when the headers of the response have arrived. Dropping the future or the response
    /// cancels the request.
    ///
    /// In a page, the implementation that calls `fetch` is in `src/browser/fetch.rs` of this crate.
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>>;
}

impl<F, Sending> Transport for F
where
    F: Fn(Request) -> Sending,
    Sending: Future<Output = Result<Incoming, TransportError>> + 'static,
{
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        Box::pin(self(request))
    }
}

/// A response whose body may still be arriving, as a [`Transport`] returns it.
pub struct Incoming {
    pub(crate) head: Response,
    /// `None` if the body is in `head` already.
    pub(crate) parts: Option<Parts>,
    finishers: Vec<Finisher>,
}

impl Incoming {
    /// Creates a response whose body is complete.
    pub fn new(status: u16, body: impl Into<Vec<u8>>) -> Self {
        Response::new(status, Vec::new(), Payload::new(body.into())).into()
    }

    /// Creates a response whose body arrives in parts.
    pub fn streaming(status: u16, parts: impl Stream<Item = Result<Vec<u8>, TransportError>> + 'static) -> Self {
        Self { parts: Some(parts.boxed_local()), ..Self::new(status, Vec::new()) }
    }

    /// Adds a header.
    #[must_use]
    pub fn header(mut self, name: &str, value: &str) -> Self {
        self.head.headers.push((name.into(), value.into()));
        self
    }

    /// Lets `finish` see or change the response once it is complete.
    pub(crate) fn on_complete(mut self, finish: impl FnOnce(&mut Response) + 'static) -> Self {
        self.finishers.push(Box::new(finish));
        self
    }

    /// Reads the body to its end, or until it exceeds `most` bytes. See [`Request::progress`].
    pub(crate) async fn read(
        self,
        most: usize,
        progress: Option<Rc<dyn Fn(usize)>>,
    ) -> Result<Response, TransportError> {
        let Self { head: mut response, parts, finishers } = self;
        let report = |bytes| progress.iter().for_each(|progress| progress(bytes));
        let mut is_too_large = response.bytes().len() > most;
        if let Some(mut parts) = parts {
            report(0);
            let mut bytes = Vec::new();
            while let Some(part) = parts.next().await {
                let part = part.map_err(|_| TransportError::Truncated)?;
                is_too_large = bytes.len().saturating_add(part.len()) > most;
                if is_too_large {
                    break;
                }
                bytes.extend_from_slice(&part);
                report(part.len());
            }
            response.payload = Payload::new(bytes);
        }
        if is_too_large {
            response.payload = Payload::too_large();
        }
        finishers.into_iter().for_each(|finish| finish(&mut response));
        Ok(response)
    }

    /// Returns the response with its body left to be read as a stream.
    pub(crate) fn unread(self) -> Response {
        self.head.payload.unread.set(self.parts);
        self.head
    }
}

impl From<Response> for Incoming {
    fn from(head: Response) -> Self {
        Self { head, parts: None, finishers: Vec::new() }
    }
}

/// Why there is no complete response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransportError {
    /// No headers were received. A browser does not reveal the reason.
    Network,
    /// The browser refuses to send such a request to any node.
    Unsendable(Unsendable),
    /// The headers were received, but the body was truncated.
    Truncated,
}

/// The clock, the timers and the random numbers of the environment in which a client runs.
pub trait Runtime {
    /// Returns the present time on a monotonic clock that is independent of the wall clock. It may pause while the
    /// machine sleeps.
    fn now(&self) -> Timestamp;
    /// Returns the wall clock in milliseconds since 1970, for displaying times.
    fn wall_clock_ms(&self) -> f64;
    /// Resolves after `duration`.
    fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()>;
    /// Runs `task` in the background.
    fn spawn(&self, task: LocalBoxFuture<'static, ()>);
    /// Returns unpredictable bits that are suitable for an idempotency key.
    fn random(&self) -> u128;
}
