//! A response that is read line by line.

use std::fmt;
use std::pin::{Pin, pin};
use std::task::{Context, Poll};

use failover::{Duration, FailureReason, NodeState, Timestamp};
use futures_util::future::{Either, LocalBoxFuture, select};
use futures_util::stream::{self, LocalBoxStream, Stream, StreamExt as _};

use crate::driver::{Caller, ConnectionPermit, is_for};
use crate::http::{Chunks, Response};
use crate::{Client, Error, ErrorKind};

/// How often a silent stream looks at the state of its node.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After this silence the node is checked, because nothing else tells a quiet stream from a node that hangs.
const PROBE_AFTER_SILENCE: Duration = Duration::from_secs(2);

/// The lines of a response that goes on, without their line ends. Dropping it closes the connection.
///
/// The request moves between nodes until one begins to respond. From then on only the caller knows where to continue,
/// so a stream does not reopen by itself. Its last item is an error if it could not be opened, if its status is not
/// 2xx, if it breaks off, or if its node fails; a node that hangs is noticed within about four seconds. A line that was
/// cut off is never returned.
#[must_use = "nothing is sent until a line is awaited"]
pub struct Lines(LocalBoxStream<'static, Result<String, Error>>);

impl Lines {
    /// Returns the next line, or `None` after the end of the response or after an error.
    pub async fn next(&mut self) -> Option<Result<String, Error>> {
        self.0.next().await
    }

    pub(crate) fn new(
        client: Client,
        response: LocalBoxFuture<'static, Result<Response, Error>>,
        max_line_bytes: usize,
    ) -> Self {
        let caller = client.0.driver.caller();
        let opening = Box::pin(async move { Reader::new(client, caller, response.await?, max_line_bytes) });

        let lines = stream::unfold(State::Opening(opening), State::advance);
        Self(lines.fuse().boxed_local())
    }
}

impl Stream for Lines {
    type Item = Result<String, Error>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_next_unpin(context)
    }
}

impl fmt::Debug for Lines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Lines").finish_non_exhaustive()
    }
}

enum State {
    Opening(LocalBoxFuture<'static, Result<Reader, Error>>),
    Open(Box<Reader>),
    /// An error was returned, which is the last item.
    Failed,
}

impl State {
    /// Returns the next item and the state after it; `None` at the end.
    async fn advance(self) -> Option<(Result<String, Error>, Self)> {
        let mut reader = match self {
            Self::Opening(opening) => match opening.await {
                Ok(reader) => Box::new(reader),
                Err(error) => return Some((Err(error), Self::Failed)),
            },
            Self::Open(reader) => reader,
            Self::Failed => return None,
        };

        match reader.next_line().await {
            Ok(Some(line)) => Some((Ok(line), Self::Open(reader))),
            Ok(None) => None,
            Err(error) => Some((Err(error), Self::Failed)),
        }
    }
}

/// An open response.
struct Reader {
    client: Client,
    caller: Caller,
    response: Response,
    /// The rest of the body; `None` after its end.
    chunks: Option<Chunks>,
    buffer: Vec<u8>,
    /// Where the next line begins in the buffer.
    line_start: usize,
    /// Up to where the buffer is known to contain no end of that line.
    searched_to: usize,
    max_line_bytes: usize,
    opened_at: Timestamp,
    _permit: Option<ConnectionPermit>,
}

impl Reader {
    fn new(client: Client, caller: Caller, response: Response, max_line_bytes: usize) -> Result<Self, Error> {
        if !response.is_success() {
            return Err(Error::from_response(ErrorKind::Status, response));
        }

        let permit = response.node_id().and_then(|node| ConnectionPermit::acquire(&client.0.driver, node));
        Ok(Self {
            chunks: response.payload.remaining_chunks.take(),
            buffer: response.bytes().to_vec(),
            line_start: 0,
            searched_to: 0,
            max_line_bytes,
            opened_at: client.now(),
            client,
            caller,
            response,
            _permit: permit,
        })
    }

    async fn next_line(&mut self) -> Result<Option<String>, Error> {
        loop {
            if self.has_signed_out() {
                return Err(Error::new(ErrorKind::Cancelled));
            }
            if let Some(line) = self.take_buffered_line()? {
                return Ok(Some(line));
            }

            let Some(chunks) = self.chunks.take() else { return Ok(None) };
            self.read_chunk(chunks).await?;
        }
    }

    /// Takes the next complete line from the buffer. After the end of the response, the last line needs no line end.
    fn take_buffered_line(&mut self) -> Result<Option<String>, Error> {
        let line_feed = self.buffer[self.searched_to..].iter().position(|byte| *byte == b'\n');
        let (line_end, next_line_start) = match line_feed {
            Some(offset) => (self.searched_to + offset, self.searched_to + offset + 1),
            None => (self.buffer.len(), self.buffer.len()),
        };

        let line = &self.buffer[self.line_start..line_end];
        if line.len() > self.max_line_bytes {
            return Err(self.error(ErrorKind::TooLarge));
        }

        let is_last_line = self.chunks.is_none() && !line.is_empty();
        if line_feed.is_none() && !is_last_line {
            return Ok(None);
        }

        let line = String::from_utf8_lossy(line.trim_suffix(b"\r")).into_owned();
        self.line_start = next_line_start;
        self.searched_to = next_line_start;
        Ok(Some(line))
    }

    /// Appends the next of `chunks` to the buffer, and keeps the rest unless the response has ended.
    async fn read_chunk(&mut self, mut chunks: Chunks) -> Result<(), Error> {
        self.buffer.drain(..self.line_start);
        self.line_start = 0;
        self.searched_to = self.buffer.len();

        let last_heard = self.client.now();
        let next = match select(chunks.next(), pin!(self.wait_for_failure())).await {
            Either::Left((next, _)) => next,
            Either::Right((error, _)) => return Err(error),
        };

        match next {
            Some(Ok(chunk)) => {
                self.buffer.extend(chunk);
                self.chunks = Some(chunks);
                Ok(())
            }
            Some(Err(_)) => {
                self.client.stream_lost(self.response.node(), last_heard);
                Err(self.error(ErrorKind::Interrupted).with_detail("its connection broke"))
            }
            None => Ok(()),
        }
    }

    /// Resolves when the node of a silent stream has failed, or the user has signed out.
    async fn wait_for_failure(&self) -> Error {
        let mut probed_at = self.client.now();
        loop {
            self.client.sleep(POLL_INTERVAL).await;
            if self.has_signed_out() {
                return Error::new(ErrorKind::Cancelled);
            }

            let Some((index, state, state_since)) = self.client.find(self.response.node()) else { break };
            if state == NodeState::Failed && state_since > self.opened_at {
                break;
            }
            if self.client.now().since(probed_at) < PROBE_AFTER_SILENCE {
                continue;
            }

            // A node that already counted as down when the stream was opened is left only if its probe times out.
            let check = self.client.probe_node(index).await.ok().flatten();
            let has_timed_out = check.is_some_and(|check| check.result == Err(FailureReason::TimedOut));
            if has_timed_out && state.is_down() {
                break;
            }
            probed_at = self.client.now();
        }

        self.error(ErrorKind::Interrupted).with_detail("its node has failed")
    }

    fn has_signed_out(&self) -> bool {
        !is_for(&self.client.0.driver.caller(), &self.caller, false)
    }

    fn error(&self, kind: ErrorKind) -> Error {
        Error::from_response(kind, self.response.clone())
    }
}
