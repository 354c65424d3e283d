//! One short response that breaks off says little about its node, which has just sent the headers. Tomcat cuts the next
//! response off after a client has closed an event stream, and so may a proxy that closes an idle connection. Such a read is
//! sent once more, as a browser does by itself when not even the headers came.

use std::cell::Cell;
use std::rc::Rc;

use super::requests::Receiving;
use crate::http::{Request, Resend, TransportError};

/// After more bytes than this, the core decides where to ask again, because it knows what the line can carry.
const SHORT_BYTES: usize = 16 << 10;

/// Passes `request` to `send`, and a second time if it is a read whose short response breaks off.
pub(super) fn once_more(mut request: Request, send: impl Fn(Request) -> Receiving + 'static) -> Receiving {
    if request.resend != Resend::Read {
        return send(request);
    }
    let (again, received) = (request.clone(), Rc::new(Cell::new(0)));
    if let Some(progress) = request.progress.take() {
        let received = Rc::clone(&received);
        request.progress = Some(Rc::new(move |bytes| {
            received.set(received.get() + bytes);
            progress(bytes);
        }));
    }
    let first = send(request);
    Box::pin(async move {
        match first.await {
            Err(TransportError::Truncated) if received.get() <= SHORT_BYTES => send(again).await,
            result => result,
        }
    })
}
