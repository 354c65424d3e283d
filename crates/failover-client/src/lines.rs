//! A response that is read line by line.

use std::fmt;
use std::pin::{Pin, pin};
use std::task::{Context, Poll};

use failover::{Duration, NodeState, Timestamp};
use futures_util::future::{Either, LocalBoxFuture, select};
use futures_util::stream::{self, LocalBoxStream, Stream, StreamExt as _};

use crate::driver::{Caller, Socket, is_for};
use crate::http::{Parts, Response};
use crate::{Client, Error, ErrorKind};

/// How often a silent stream looks at the state of its node.
const EXAMINED: Duration = Duration::from_millis(250);
/// After this silence the node is checked, because nothing else tells a quiet stream from a node that hangs.
const QUIET: Duration = Duration::from_secs(2);

/// The lines of a response that goes on, without their line ends. Dropping it closes the connection.
///
/// The request moves between nodes until one begins to respond. From then on only the caller knows where to continue, so a
/// stream does not reopen by itself. Its last item is an error if it could not be opened, if its status is not 2xx, if it
/// breaks off, or if its node fails; a node that hangs is noticed within about four seconds. A line that was cut off is never
/// returned.
#[must_use = "nothing is sent until a line is awaited"]
pub struct Lines(LocalBoxStream<'static, Result<String, Error>>);

impl Lines {
    /// Returns the next line, or `None` after the end of the response or after an error.
    pub async fn next(&mut self) -> Option<Result<String, Error>> {
        self.0.next().await
    }

    pub(crate) fn new(client: Client, opening: LocalBoxFuture<'static, Result<Response, Error>>, most: usize) -> Self {
        let caller = client.0.driver.caller();
        let opening: LocalBoxFuture<'static, _> =
            Box::pin(async move { Reader::new(client, caller, opening.await?, most) });
        let lines = stream::unfold(Some(Either::Left(opening)), async |state| {
            let mut reader = match state? {
                Either::Left(opening) => match opening.await {
                    Ok(reader) => reader,
                    Err(error) => return Some((Err(error), None)),
                },
                Either::Right(reader) => reader,
            };
            let line = reader.next_line().await.transpose()?;
            let rest = line.is_ok().then_some(Either::Right(reader));
            Some((line, rest))
        });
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

/// An open response.
struct Reader {
    client: Client,
    caller: Caller,
    response: Response,
    /// `None` after its end.
    parts: Option<Parts>,
    buffer: Vec<u8>,
    /// Where the next line begins in the buffer, and up to where it is known to have no end.
    start: usize,
    searched: usize,
    most: usize,
    opened: Timestamp,
    _socket: Option<Socket>,
}

impl Reader {
    fn new(client: Client, caller: Caller, response: Response, most: usize) -> Result<Self, Error> {
        if !response.is_success() {
            return Err(Error::of_response(ErrorKind::Status, response));
        }
        let _socket = response.node_id().and_then(|node| Socket::take(&client.0.driver, node));
        let (parts, buffer, opened) = (response.payload.unread.take(), response.bytes().to_vec(), client.now());
        Ok(Self { client, caller, response, parts, buffer, start: 0, searched: 0, most, opened, _socket })
    }

    async fn next_line(&mut self) -> Result<Option<String>, Error> {
        loop {
            self.check_session()?;
            let end = self.buffer[self.searched..].iter().position(|byte| *byte == b'\n').map(|at| self.searched + at);
            let line = &self.buffer[self.start..end.unwrap_or(self.buffer.len())];
            if line.len() > self.most {
                return Err(self.error(ErrorKind::TooLarge));
            }
            if end.is_some() || (self.parts.is_none() && !line.is_empty()) {
                let line = String::from_utf8_lossy(line.strip_suffix(b"\r").unwrap_or(line)).into_owned();
                self.start = end.map_or(self.buffer.len(), |end| end + 1);
                self.searched = self.start;
                return Ok(Some(line));
            }
            let Some(mut parts) = self.parts.take() else { return Ok(None) };
            self.buffer.drain(..std::mem::take(&mut self.start));
            self.searched = self.buffer.len();
            let heard = self.client.now();
            match select(parts.next(), pin!(self.watch_node())).await {
                Either::Left((Some(Ok(part)), _)) => self.buffer.extend(part),
                Either::Left((None, _)) => continue,
                Either::Left((Some(Err(_)), _)) => {
                    self.client.stream_lost(self.response.node(), heard);
                    return Err(self.error(ErrorKind::Interrupted).because("its connection broke"));
                }
                Either::Right((error, _)) => return Err(error),
            }
            self.parts = Some(parts);
        }
    }

    /// Returns a future that resolves when the node of a silent stream has failed, or the user has signed out.
    fn watch_node(&self) -> impl Future<Output = Error> + use<> {
        let (client, caller, response) = (self.client.clone(), self.caller.clone(), self.response.clone());
        let (opened, failed) = (self.opened, self.error(ErrorKind::Interrupted).because("its node has failed"));
        async move {
            let mut checked = client.now();
            loop {
                client.0.driver.sleep(EXAMINED).await;
                if !is_for(&client.0.driver.caller(), &caller, false) {
                    return Error::new(ErrorKind::Cancelled);
                }
                let Some((index, state, since)) = client.find(response.node()) else { return failed };
                if state == NodeState::Failed && since > opened {
                    return failed;
                }
                if client.now().since(checked) >= QUIET {
                    let check = client.probe_node(index).await.ok().flatten();
                    // A node that was down already when it began to respond has to respond at least.
                    if check.is_some_and(|check| check.result == Err(failover::FailureReason::TimedOut))
                        && state.is_down()
                    {
                        return failed;
                    }
                    checked = client.now();
                }
            }
        }
    }

    fn check_session(&self) -> Result<(), Error> {
        let is_own = is_for(&self.client.0.driver.caller(), &self.caller, false);
        if is_own { Ok(()) } else { Err(Error::new(ErrorKind::Cancelled)) }
    }

    fn error(&self, kind: ErrorKind) -> Error {
        Error::of_response(kind, self.response.clone())
    }
}
