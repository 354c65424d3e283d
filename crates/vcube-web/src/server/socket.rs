//! The bytes of a client's connection.

use std::io::{self, IoSlice};
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use axum::body::Bytes;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::visitor::Visitor;

/// What is read at once from an idle connection: enough for the headers of most requests.
const FIRST_READ_BYTES: usize = 2 << 10;

/// A connection, with or without TLS.
pub trait Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send + 'static> Stream for S {}

/// A stream that can wait for input without a buffer, and tells its visitor when the client does not read.
pub struct Socket<S> {
    stream: S,
    /// What has been received and is read first.
    unread: Bytes,
    visitor: Arc<Visitor>,
    is_blocked: bool,
}

impl<S: Stream> Socket<S> {
    pub fn new(stream: S, visitor: Arc<Visitor>) -> Self {
        Self { stream, unread: Bytes::new(), visitor, is_blocked: false }
    }

    /// Waits until there is something to read. Returns `false` if the client has closed the connection.
    pub fn poll_input(&mut self, context: &mut Context<'_>) -> Poll<bool> {
        if self.unread.is_empty() {
            let mut space = [MaybeUninit::uninit(); FIRST_READ_BYTES];
            let mut buffer = ReadBuf::uninit(&mut space);
            if ready!(Pin::new(&mut self.stream).poll_read(context, &mut buffer)).is_ok() {
                self.unread = Bytes::copy_from_slice(buffer.filled());
            }
        }
        Poll::Ready(!self.unread.is_empty())
    }

    /// Discards the input until the client closes the connection.
    pub fn poll_closed(&mut self, context: &mut Context<'_>) -> Poll<()> {
        while ready!(self.poll_input(context)) {
            self.unread = Bytes::new();
        }
        Poll::Ready(())
    }

    /// Returns bytes that were read too early, so that they are read again.
    pub fn put_back(&mut self, bytes: &[u8]) {
        if !bytes.is_empty() {
            self.unread = [bytes, &self.unread].concat().into();
        }
    }

    /// Records the result of a write. A blocked connection stays so until it has been flushed.
    fn written<T>(&mut self, result: Poll<T>) -> Poll<T> {
        let has_progressed = result.is_ready() && self.is_blocked;
        if has_progressed || (result.is_pending() && !self.is_blocked) {
            self.is_blocked = true;
            self.visitor.set_blocked(true);
        }
        result
    }
}

impl<S: Stream> AsyncRead for Socket<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.unread.is_empty() {
            return Pin::new(&mut self.stream).poll_read(context, buffer);
        }
        let unread = std::mem::take(&mut self.unread);
        let length = unread.len().min(buffer.remaining());
        buffer.put_slice(&unread[..length]);
        self.unread = unread.slice(length..);
        Poll::Ready(Ok(()))
    }
}

impl<S: Stream> AsyncWrite for Socket<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let result = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.written(result)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let result = Pin::new(&mut self.stream).poll_write_vectored(context, slices);
        self.written(result)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let result = Pin::new(&mut self.stream).poll_flush(context);
        if self.is_blocked != result.is_pending() {
            self.is_blocked = result.is_pending();
            self.visitor.set_blocked(self.is_blocked);
        }
        result
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
