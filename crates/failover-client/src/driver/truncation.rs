//! Repeats a read whose short response was truncated.
//!
//! One such response says little about its node, which has just sent the headers. Tomcat cuts the next response off
//! after a client has closed an event stream, and so may a proxy that closes an idle connection. The read is therefore
//! sent once more, as a browser does by itself when not even the headers came.

use std::cell::Cell;
use std::rc::Rc;

use super::attempts::ResponseFuture;
use crate::http::{Request, Resend, TransportError};

/// After more bytes than this, the core decides where to ask again, because it knows the bandwidth of the user's
/// connection.
const MAX_RETRIED_BYTES: usize = 16 << 10;

/// Passes `request` to `send`, and a second time if it is a read whose short response breaks off.
pub(super) fn retry_if_truncated(
    mut request: Request,
    send: impl Fn(Request) -> ResponseFuture + 'static,
) -> ResponseFuture {
    if request.resend != Resend::Read {
        return send(request);
    }

    let retry = request.clone();
    let received_bytes = Rc::new(Cell::new(0));
    if let Some(progress) = request.progress.take() {
        let received_bytes = Rc::clone(&received_bytes);
        request.progress = Some(Rc::new(move |bytes| {
            received_bytes.set(received_bytes.get() + bytes);
            progress(bytes);
        }));
    }

    let first_response = send(request);
    Box::pin(async move {
        match first_response.await {
            Err(TransportError::Truncated) if received_bytes.get() <= MAX_RETRIED_BYTES => send(retry).await,
            result => result,
        }
    })
}
