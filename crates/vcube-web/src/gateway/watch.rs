//! Finds out what becomes of a booking or a read, also if its client leaves.
//!
//! A page leaves a silent node within a second, and tries another. That says nothing about the node, which may be slow or may
//! hang. So the gateway waits for one such request per node and errand in the page's place. It also waits for each that is left at the last
//! moment, which would otherwise count as unanswered although a page may have been served.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use axum::http::Response;
use futures_util::future::BoxFuture;
use monitor::Errand;
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout_at};

use crate::attempts::{Attempt, Reading, patience, time_limit};
use crate::failure::Failure;
use crate::node::Node;
use crate::upstream::UpstreamBody;

type Answer = Result<Response<UpstreamBody>, Failure>;

/// What is counted of a call; nothing for most.
#[derive(Default)]
pub struct Watch {
    pub attempt: Option<Attempt>,
    pub reading: Option<Reading>,
}

impl Watch {
    /// Returns whether a page may repeat the call at another node before it has timed out.
    pub fn is_repeatable(&self) -> bool {
        self.reading.is_some() || self.attempt.as_ref().is_some_and(Attempt::has_key)
    }

    /// Waits for the `answer` of a node. If this is dropped early, the waiting may go on in the background.
    pub async fn follow(&mut self, node: &Node, answer: BoxFuture<'static, Answer>, page_timeout: Duration) -> Answer {
        let now = Instant::now();
        let last_moment = now + patience(page_timeout)..now + time_limit(page_timeout);
        let errand = self.reading.as_ref().map_or(Errand::Booking, |reading| Errand::Before(reading.step()));
        let mut waiting = Waiting { watch: self, is_following: &node.following[&errand], last_moment, answer: None };
        let result = waiting.answer.insert(answer).await;
        waiting.answer = None;
        result
    }

    /// Takes the response, and its `body` if that has been waited for.
    pub fn end<Body>(self, response: &Response<Body>, body: &[u8]) {
        if let Some(attempt) = self.attempt {
            attempt.end(response, body);
        }
        if let Some(mut reading) = self.reading {
            reading.hear(response.status(), response.headers());
        }
    }
}

struct Waiting<'a> {
    watch: &'a mut Watch,
    is_following: &'a Arc<tokio::sync::Mutex<()>>,
    /// At its end, the call counts as unanswered.
    last_moment: Range<Instant>,
    /// `None` once it has arrived.
    answer: Option<BoxFuture<'static, Answer>>,
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        let due = self.last_moment.end;
        let Some(answer) = self.answer.take().filter(|_| Instant::now() < due) else { return };
        let Ok(runtime) = Handle::try_current() else { return };
        let turn = self.is_following.clone().try_lock_owned().ok();
        if turn.is_none() && Instant::now() < self.last_moment.start {
            return;
        }

        let mut watch = std::mem::take(self.watch);
        if let Some(attempt) = &mut watch.attempt {
            attempt.note_leaving();
        }
        if let Some(reading) = &mut watch.reading {
            reading.note_leaving();
        }
        runtime.spawn(async move {
            match timeout_at(due, answer).await {
                Ok(Ok(response)) => watch.end(&response, &[]),
                Ok(Err(failure)) => watch.end(&failure.response(), &[]),
                Err(_) => drop(watch),
            }
            drop(turn);
        });
    }
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::body::Bytes;
    use axum::http::Request;
    use futures_util::FutureExt as _;
    use monitor::{Read, ReadOutcome, Step};
    use tokio::sync::{Notify, oneshot};
    use tokio::time::timeout;

    use super::*;
    use crate::gateway::Target;
    use crate::locked;
    use crate::testing::{VISITOR, configuration, gateway, nodes, serve};

    /// Regression test: the seats took 4.4 s at every node, and those that pages asked second and third "failed requests".
    #[tokio::test]
    async fn a_call_that_is_left_at_the_last_moment_is_waited_for_as_long_as_a_page_would_even_while_another_is() {
        let node = nodes("http://a").remove(0);
        let _other = node.following[&Errand::Booking].lock().await;
        let leave = async |after_ms, page_timeout| {
            let (sender, answer) = oneshot::channel();
            let mut watch = Watch::default();
            let call = watch.follow(&node, answer.map(Result::unwrap).boxed(), page_timeout);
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
}
