//! The body of a node's response on its way to the client. It is passed on piece by piece, and without trailers.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use axum::BoxError;
use axum::body::Bytes;
use futures_util::future::BoxFuture;
use hyper::body::{Body, Frame, SizeHint};
use tokio::sync::watch;
use tokio::time::{Sleep, sleep};

use crate::attempts::Reading;
use crate::server::places::Place;
use crate::upstream::UpstreamBody;

/// How long a server may pause within a body that is no stream.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);

pub struct Relayed {
    body: UpstreamBody,
    end: End,
    /// An error that follows once what came before it has been sent.
    error: Option<BoxError>,
    reading: Option<Reading>,
    _place: Option<Place>,
}

/// What ends a body before its server does.
enum End {
    /// A pause that is too long. The timer exists only during one.
    Stall(Option<Pin<Box<Sleep>>>),
    /// The end of this server, which a stream would otherwise hold up. Clients continue it elsewhere.
    Closing(BoxFuture<'static, ()>),
    Closed,
}

impl Relayed {
    /// Creates a body that occupies `place` until it is dropped, and tells a `reading` how it arrives.
    pub fn new(body: UpstreamBody, place: Option<Place>, reading: Option<Reading>) -> Self {
        Self { body, end: End::Stall(None), error: None, reading, _place: place }
    }

    /// Makes this the body of a stream, which may pause, and ends when `closing` becomes true.
    pub fn until(self, mut closing: watch::Receiver<bool>) -> Self {
        let closing = async move {
            let _ = closing.wait_for(|closing| *closing).await;
        };
        Self { end: End::Closing(Box::pin(closing)), ..self }
    }

    /// Returns whether this is the body of a read, and the node owes its next part.
    pub fn keeps_reading_waiting(&self) -> bool {
        self.reading.as_ref().is_some_and(Reading::awaits_part)
    }

    /// See [`Reading::note_leaving`].
    pub fn note_leaving(&mut self) {
        if let Some(reading) = &mut self.reading {
            reading.note_leaving();
        }
    }

    fn poll_data(&mut self, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, BoxError>>> {
        if let End::Closing(closing) = &mut self.end
            && closing.as_mut().poll(context).is_ready()
        {
            self.end = End::Closed;
        }
        if matches!(self.end, End::Closed) {
            return Poll::Ready(None);
        }
        while let Poll::Ready(frame) = Pin::new(&mut self.body).poll_frame(context) {
            if let End::Stall(timer) = &mut self.end {
                *timer = None;
            }
            match frame.map(|frame| frame.map(Frame::into_data)) {
                Some(Ok(Ok(data))) => return Poll::Ready(Some(Ok(data))),
                Some(Ok(Err(_trailers))) => {}
                Some(Err(error)) => return Poll::Ready(Some(Err(error.into()))),
                None => return Poll::Ready(None),
            }
        }
        let End::Stall(timer) = &mut self.end else { return Poll::Pending };
        ready!(timer.get_or_insert_with(|| Box::pin(sleep(STALL_TIMEOUT))).as_mut().poll(context));
        Poll::Ready(Some(Err(io::Error::from(io::ErrorKind::TimedOut).into())))
    }
}

impl Body for Relayed {
    type Data = Bytes;
    type Error = BoxError;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, BoxError>>> {
        if let Some(error) = self.error.take() {
            return Poll::Ready(Some(Err(error)));
        }
        let part = self.poll_data(context);
        if let Some(reading) = &mut self.reading {
            reading.follow(&part);
        }
        match ready!(part) {
            // hyper discards what it has not yet written when a body fails, including the status.
            Some(Err(error)) => {
                self.error = Some(error);
                context.waker().wake_by_ref();
                Poll::Pending
            }
            data => Poll::Ready(data.map(|data| data.map(Frame::data))),
        }
    }

    fn is_end_stream(&self) -> bool {
        self.error.is_none() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        if matches!(self.end, End::Stall(_)) { self.body.size_hint() } else { SizeHint::default() }
    }
}
