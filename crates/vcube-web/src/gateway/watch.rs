//! Finds out what becomes of a booking or a read, also if its client leaves.
//!
//! A page leaves a silent node within a second, and tries another. That says nothing about the node, which may be slow or may
//! hang. So the gateway waits for one such request per node and errand in the page's place, up to the end of its body. It also waits for
//! each that is left at the last moment, which would otherwise count as unanswered although a page may have been served.

use std::ops::Range;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::BoxError;
use axum::body::{Body, Bytes, HttpBody};
use axum::http::Response;
use axum::http::response::Parts;
use futures_util::future::BoxFuture;
use http_body_util::BodyExt as _;
use hyper::body::{Frame, SizeHint};
use monitor::Errand;
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout_at};

use super::relayed::Relayed;
use crate::attempts::{Attempt, Reading, patience, time_limit};
use crate::cause::Cause;
use crate::failure::Failure;
use crate::node::Node;
use crate::server::places::Place;
use crate::upstream::UpstreamBody;

/// The longest response to a booking. A confirmation has less than a kilobyte.
const CONFIRMATION_LIMIT_BYTES: usize = 1 << 20;

type Answer<B> = Result<Response<B>, Failure>;

/// What is counted of a call; nothing for most.
pub struct Watch {
    pub attempt: Option<Attempt>,
    reading: Option<Reading>,
    /// Only a call that a page may repeat at another node before it has timed out has one.
    deputy: Option<Deputy>,
}

impl Watch {
    pub fn new(attempt: Option<Attempt>, reading: Option<Reading>, node: &Node, page_timeout: Duration) -> Self {
        let errand = match (&reading, &attempt) {
            (Some(reading), _) => Some(Errand::Before(reading.step())),
            (None, Some(attempt)) if attempt.has_key() => Some(Errand::Booking),
            _ => None,
        };
        Self { attempt, reading, deputy: errand.map(|errand| Deputy::new(node, errand, page_timeout)) }
    }

    /// Returns whether the gateway may go on waiting when the client has left.
    pub const fn has_deputy(&self) -> bool {
        self.deputy.is_some()
    }

    /// Waits for the head of a response. If this is dropped early, the waiting may go on in the background.
    pub async fn await_head(&mut self, answer: BoxFuture<'static, Answer<UpstreamBody>>) -> Answer<UpstreamBody> {
        self.follow(answer, |mut watch, response| {
            Box::pin(async move {
                let (head, body) = response.into_parts();
                let body = watch.hand_reading_to(body, &head, None);
                if watch.attempt.is_some() {
                    watch.end_with_whole(whole(Response::from_parts(head, Body::new(body))).await);
                } else {
                    drain(body).await;
                }
            })
        })
        .await
    }

    /// Shows the reading the `head` of a response, and leaves the rest to its body.
    pub fn hand_reading_to(&mut self, body: UpstreamBody, head: &Parts, place: Option<Place>) -> Relayed {
        if let Some(reading) = &mut self.reading {
            reading.hear(head.status, &head.headers);
        }
        Relayed::new(body, place, self.reading.take())
    }

    /// Waits in the same way for the body of the response to a booking.
    pub async fn await_confirmation(&mut self, response: Response<Body>) -> Answer<Bytes> {
        // Without a key, a page that misses the body looks for its reservation, and finds it.
        if let Some(attempt) = self.attempt.take_if(|attempt| !attempt.has_key() && response.status().is_success()) {
            attempt.end(&response, &[]);
        }
        let rest: Rest<Bytes> = |watch, response| Box::pin(async { drop(watch.end_with_whole(Ok(response))) });
        self.follow(Box::pin(whole(response)), rest).await
    }

    /// Returns the body of any other response, which takes the reading over.
    pub fn relay(&mut self, body: Relayed) -> Body {
        match self.deputy.take_if(|_| self.attempt.is_none()) {
            Some(deputy) => Body::new(Followed { body: Some(body), deputy }),
            None => Body::new(body),
        }
    }

    /// Takes the answer, and its `body` if that has been waited for. Returns the response for the client.
    pub fn end(self, answer: Answer<Body>, body: &[u8]) -> Response<Body> {
        let is_gateway_full = matches!(answer, Err(Failure::Busy));
        let response = answer.unwrap_or_else(Failure::response);
        match self.attempt {
            Some(attempt) if is_gateway_full => attempt.block(),
            Some(attempt) => attempt.end(&response, body),
            None => {}
        }
        if let Some(mut reading) = self.reading {
            reading.hear(response.status(), response.headers());
        }
        response
    }

    /// Like [`Self::end`], for an answer whose body has been waited for.
    pub fn end_with_whole(self, answer: Answer<Bytes>) -> Response<Body> {
        let body = answer.as_ref().map(|response| response.body().clone()).unwrap_or_default();
        self.end(answer.map(|response| response.map(Body::from)), &body)
    }

    async fn follow<B: Send + 'static>(&mut self, answer: BoxFuture<'static, Answer<B>>, rest: Rest<B>) -> Answer<B> {
        let mut waiting = Waiting { watch: self, answer: None, rest };
        let result = waiting.answer.insert(answer).await;
        waiting.answer = None;
        result
    }
}

/// Waits for one call in the place of its client.
struct Deputy {
    /// Locked while another call of the same errand is waited for.
    is_following: Arc<tokio::sync::Mutex<()>>,
    /// At its end, the call counts as unanswered.
    last_moment: Range<Instant>,
}

impl Deputy {
    fn new(node: &Node, errand: Errand, page_timeout: Duration) -> Self {
        let now = Instant::now();
        let last_moment = now + patience(page_timeout)..now + time_limit(page_timeout);
        Self { is_following: node.following[&errand].clone(), last_moment }
    }

    /// Runs the future that `wait` returns in the background, if it is this call's turn.
    fn take_over<F: Future<Output = ()> + Send + 'static>(&self, wait: impl FnOnce() -> F) {
        let (now, due) = (Instant::now(), self.last_moment.end);
        let Ok(runtime) = Handle::try_current() else { return };
        let turn = self.is_following.clone().try_lock_owned().ok();
        if now >= due || (turn.is_none() && now < self.last_moment.start) {
            return;
        }

        let wait = wait();
        runtime.spawn(async move {
            // What is still open then is counted when it is dropped.
            let _ = timeout_at(due, wait).await;
            drop(turn);
        });
    }
}

/// What remains to be done with a response whose client has left.
type Rest<B> = fn(Watch, Response<B>) -> BoxFuture<'static, ()>;

struct Waiting<'a, B: Send + 'static> {
    watch: &'a mut Watch,
    /// `None` once it has arrived.
    answer: Option<BoxFuture<'static, Answer<B>>>,
    rest: Rest<B>,
}

impl<B: Send + 'static> Drop for Waiting<'_, B> {
    fn drop(&mut self) {
        let Some(answer) = self.answer.take() else { return };
        let Some(deputy) = self.watch.deputy.take() else { return };
        deputy.take_over(|| {
            let mut watch =
                Watch { attempt: self.watch.attempt.take(), reading: self.watch.reading.take(), deputy: None };
            if let Some(attempt) = &mut watch.attempt {
                attempt.note_leaving();
            }
            if let Some(reading) = &mut watch.reading {
                reading.note_leaving();
            }

            let rest = self.rest;
            async move {
                match answer.await {
                    Ok(response) => rest(watch, response).await,
                    Err(failure) => drop(watch.end(Err(failure), &[])),
                }
            }
        });
    }
}

/// The body of a read on its way to the client.
struct Followed {
    /// `None` once it is dropped.
    body: Option<Relayed>,
    deputy: Deputy,
}

impl HttpBody for Followed {
    type Data = Bytes;
    type Error = BoxError;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, BoxError>>> {
        self.body.as_mut().map_or(Poll::Ready(None), |body| Pin::new(body).poll_frame(context))
    }

    fn is_end_stream(&self) -> bool {
        self.body.as_ref().is_none_or(Relayed::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.body.as_ref().map(Relayed::size_hint).unwrap_or_default()
    }
}

impl Drop for Followed {
    fn drop(&mut self) {
        let Some(mut body) = self.body.take().filter(Relayed::keeps_reading_waiting) else { return };
        self.deputy.take_over(|| {
            body.note_leaving();
            drain(body)
        });
    }
}

/// Reads a body that nobody wants any more, so that its reading learns how it ends.
async fn drain(mut body: Relayed) {
    while let Some(Ok(_)) = body.frame().await {}
}

/// Waits for the end of a body. A page repeats a booking with a key whose confirmation hangs or breaks off.
///
/// With `axum::body::to_bytes`, a booking takes 1 to 4% more processor time.
async fn whole(response: Response<Body>) -> Answer<Bytes> {
    let broken = || Failure::Unreachable { cause: Cause::Closed, detail: Cause::Closed.words().into() };
    let (head, mut body) = response.into_parts();
    let mut whole = Vec::new();
    while !body.is_end_stream()
        && let Some(frame) = body.frame().await
    {
        whole.extend_from_slice(&frame.map_err(|_| broken())?.into_data().unwrap_or_default());
        if whole.len() > CONFIRMATION_LIMIT_BYTES {
            return Err(broken());
        }
    }
    Ok(Response::from_parts(head, Bytes::from(whole)))
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use axum::Router;
    use axum::http::{Request, StatusCode};
    use futures_util::{FutureExt as _, StreamExt as _, stream};
    use monitor::{Outcome, Read, ReadOutcome, Step};
    use tokio::sync::{Notify, oneshot};
    use tokio::time::timeout;

    use super::*;
    use crate::gateway::{Gateway, Target};
    use crate::locked;
    use crate::server::places::Places;
    use crate::testing::{VISITOR, configuration, gateway, nodes, serve};

    /// Regression test: the seats took 4.4 s at every node, and those that pages asked second and third "failed requests".
    #[tokio::test]
    async fn a_call_that_is_left_at_the_last_moment_is_waited_for_as_long_as_a_page_would_even_while_another_is() {
        let node = nodes("http://a").remove(0);
        let _other = node.following[&Errand::Booking].lock().await;
        let leave = async |after_ms, page_timeout| {
            let (sender, answer) = oneshot::channel();
            let deputy = Some(Deputy::new(&node, Errand::Booking, page_timeout));
            let mut watch = Watch { attempt: None, reading: None, deputy };
            let call = watch.await_head(answer.map(Result::unwrap).boxed());
            assert!(timeout(Duration::from_millis(after_ms), call).await.is_err());
            sender
        };
        assert!(leave(0, Duration::from_secs(5)).await.is_closed());

        let (began, page_timeout) = (Instant::now(), Duration::from_millis(500));
        leave(410, page_timeout).await.closed().await;
        assert!(began.elapsed() >= page_timeout);
    }

    /// Regression test: nodes at which the seats hung stayed healthy, because pages left them so soon.
    #[tokio::test]
    async fn a_read_that_its_client_leaves_counts_as_what_the_node_makes_of_it_even_while_one_of_another_kind_is_followed()
     {
        for (answers, outcome) in [(true, ReadOutcome::Served), (false, ReadOutcome::Unanswered)] {
            let (has_arrived, may_answer) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
            let signals = (has_arrived.clone(), may_answer.clone());
            let node = Router::new().fallback(async move || {
                signals.0.notify_one();
                signals.1.notified().await;
                "[]"
            });
            let gateway = gateway(&configuration(&serve(node).await, ""));
            let _of_other_kind = gateway.nodes[0].following[&Errand::load(Read::Seats)].lock().await;

            let target = Target::Node { index: 0, call: "/api/integrated/vehicles" };
            tokio::select! {
                _ = gateway.answer(target, Request::new(()).into_parts().0, Bytes::new(), VISITOR, None) => panic!("an answer"),
                () = has_arrived.notified() => {}
            }
            if answers {
                may_answer.notify_one();
            }

            let _ended = gateway.nodes[0].following[&Errand::load(Read::Departures)].lock().await;
            assert_eq!(locked(&gateway.nodes[0].attempts).read_outcomes(), [(Step::Load(Read::Departures), outcome)]);
        }
    }

    /// Returns a gateway whose node sends the head of each response at once, and the end of its body when that is notified.
    async fn before_stalling_node() -> (Gateway, Arc<Notify>) {
        let may_end = Arc::new(Notify::new());
        let signal = may_end.clone();
        let node = Router::new().fallback(async move || {
            let end = async move {
                signal.notified().await;
                "]"
            };
            Body::from_stream(stream::iter(["["]).chain(stream::once(end)).map(Ok::<_, Infallible>))
        });
        let mut configuration = configuration(&serve(node).await, "");
        configuration.request_timeout = Duration::from_secs(2);
        (gateway(&configuration), may_end)
    }

    /// Regression test: two nodes at which the lists stalled stayed healthy, and "one may fail" was false.
    #[tokio::test]
    async fn a_read_that_is_left_in_the_middle_of_its_body_counts_as_what_the_node_makes_of_it() {
        for (ends, outcome) in [(true, ReadOutcome::Served), (false, ReadOutcome::Unanswered)] {
            let (gateway, may_end) = before_stalling_node().await;
            let target = Target::Node { index: 0, call: "/api/integrated/vehicles" };
            let head = Request::new(()).into_parts().0;
            let mut body = gateway.answer(target, head, Bytes::new(), VISITOR, None).await.into_body();
            assert!(body.frame().await.is_some() && body.frame().now_or_never().is_none());
            drop(body);
            if ends {
                may_end.notify_one();
            }

            let _ended = gateway.nodes[0].following[&Errand::load(Read::Departures)].lock().await;
            assert_eq!(locked(&gateway.nodes[0].attempts).read_outcomes(), [(Step::Load(Read::Departures), outcome)]);
        }
    }

    #[tokio::test]
    async fn a_booking_with_a_key_that_is_left_before_the_end_of_its_confirmation_counts_as_what_the_node_makes_of_it()
    {
        for (ends, outcome) in [(true, Outcome::Succeeded), (false, Outcome::Unanswered)] {
            let (gateway, may_end) = before_stalling_node().await;
            let target = Target::Node { index: 0, call: "/reservations/" };
            let head = Request::post("/").header("idempotency-key", "k").body(()).unwrap().into_parts().0;
            let call = gateway.answer(target, head, Bytes::new(), VISITOR, None);
            assert!(timeout(Duration::from_millis(200), call).await.is_err());
            if ends {
                may_end.notify_one();
            }

            let _ended = gateway.nodes[0].following[&Errand::Booking].lock().await;
            let outcomes: Vec<_> = locked(&gateway.nodes[0].attempts).attempts.iter().map(|one| one.outcome).collect();
            assert_eq!(outcomes, [outcome]);
        }
    }

    /// Regression test: a sound leader "failed bookings", because the gateway was full for the first attempt and not for the second.
    #[tokio::test]
    async fn a_booking_that_the_gateway_has_no_room_for_is_blocked_and_so_not_held_against_its_node() {
        let node = Router::new().fallback(StatusCode::SERVICE_UNAVAILABLE);
        let gateway = gateway(&configuration(&serve(node).await, ""));
        for places in [Some(Places::new(0)), None] {
            let target = Target::Node { index: 0, call: "/reservations/" };
            let head = Request::post("/").header("idempotency-key", "k").body(()).unwrap().into_parts().0;
            assert_eq!(gateway.answer(target, head, Bytes::new(), VISITOR, places.as_ref()).await.status(), 503);
        }

        let outcomes = Vec::from_iter(locked(&gateway.nodes[0].attempts).attempts.iter().map(|one| one.outcome));
        assert_eq!(outcomes, [Outcome::Blocked, Outcome::Unavailable]);
    }

    /// Regression test: "Bookings are failing", while every page found its reservation at once.
    #[tokio::test]
    async fn a_booking_without_a_key_has_succeeded_even_if_its_confirmation_does_not_end() {
        let (gateway, _never) = before_stalling_node().await;
        let target = Target::Node { index: 0, call: "/reservations/" };
        let head = Request::post("/").body(()).unwrap().into_parts().0;
        let is_counted = async {
            while locked(&gateway.nodes[0].attempts).attempts.is_empty() {
                tokio::task::yield_now().await;
            }
        };
        tokio::select! {
            _ = gateway.answer(target, head, Bytes::new(), VISITOR, None) => panic!("an answer"),
            counted = timeout(Duration::from_secs(10), is_counted) => counted.unwrap(),
        }
        assert_eq!(locked(&gateway.nodes[0].attempts).attempts[0].outcome, Outcome::Succeeded);
    }
}
