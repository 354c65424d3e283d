//! The client's interface to the outside world: one method that sends, a clock and timers.

use std::rc::Rc;

use failover::{Duration, Timestamp, Unsendable};
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{LocalBoxStream, Stream, StreamExt as _};

use super::{Payload, Request, Response};

/// The chunks of a body as they arrive.
pub(crate) type Chunks = LocalBoxStream<'static, Result<Vec<u8>, TransportError>>;

type CompletionHook = Box<dyn FnOnce(&mut Response)>;

/// Sends requests. In a browser this is `fetch`; a test gives its own to
/// [`Builder::build_with`](crate::Builder::build_with).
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
    pub(crate) chunks: Option<Chunks>,
    completion_hooks: Vec<CompletionHook>,
}

impl Incoming {
    /// Creates a response whose body is complete.
    pub fn new(status: u16, body: impl Into<Vec<u8>>) -> Self {
        Response::new(status, Vec::new(), Payload::new(body.into())).into()
    }

    /// Creates a response whose body arrives in chunks.
    pub fn streaming(status: u16, chunks: impl Stream<Item = Result<Vec<u8>, TransportError>> + 'static) -> Self {
        Self { chunks: Some(chunks.boxed_local()), ..Self::new(status, Vec::new()) }
    }

    /// Adds a header.
    #[must_use]
    pub fn header(mut self, name: &str, value: &str) -> Self {
        self.head.headers.push((name.into(), value.into()));
        self
    }

    /// Lets `hook` see or change the response once it is complete.
    pub(crate) fn on_complete(mut self, hook: impl FnOnce(&mut Response) + 'static) -> Self {
        self.completion_hooks.push(Box::new(hook));
        self
    }

    /// Reads the body to its end, or until it exceeds `max_bytes`. See [`Request::progress`].
    pub(crate) async fn read(
        self,
        max_bytes: usize,
        progress: Option<Rc<dyn Fn(usize)>>,
    ) -> Result<Response, TransportError> {
        let Self { head: mut response, chunks, completion_hooks } = self;

        if let Some(chunks) = chunks {
            response.payload = read_chunks(chunks, max_bytes, progress.as_deref()).await?;
        } else if response.bytes().len() > max_bytes {
            response.payload = Payload::too_large();
        }

        for hook in completion_hooks {
            hook(&mut response);
        }
        Ok(response)
    }

    /// Returns the response with its body left to be read as a stream.
    pub(crate) fn into_streaming_response(self) -> Response {
        self.head.payload.remaining_chunks.set(self.chunks);
        self.head
    }
}

async fn read_chunks(
    mut chunks: Chunks,
    max_bytes: usize,
    progress: Option<&dyn Fn(usize)>,
) -> Result<Rc<Payload>, TransportError> {
    let report_progress = progress.unwrap_or(&|_| {});
    report_progress(0);

    let mut bytes = Vec::new();
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.map_err(|_| TransportError::Truncated)?;
        if bytes.len().saturating_add(chunk.len()) > max_bytes {
            return Ok(Payload::too_large());
        }

        bytes.extend_from_slice(&chunk);
        report_progress(chunk.len());
    }
    Ok(Payload::new(bytes))
}

impl From<Response> for Incoming {
    fn from(head: Response) -> Self {
        Self { head, chunks: None, completion_hooks: Vec::new() }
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
