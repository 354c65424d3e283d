//! A node's answer to the request for its view of the others.

use axum::http::Response;
use failover::Timestamp;
use monitor::{Listed, Observation, Reply};
use serde_json::Value;

use crate::observer::Pauses;
use crate::{clock, headers};

pub const PATH: &str = "/api/cluster/view";

pub struct View {
    answer: Option<Response<Value>>,
    asked: Timestamp,
    answered: Timestamp,
}

impl View {
    pub fn new(answer: Option<Response<Value>>, asked: Timestamp) -> Self {
        Self { answer, asked, answered: clock::now() }
    }

    /// Stands in for the view of a node that has none. Its health check still shows how fast it is.
    pub fn of_check(has_passed: bool, asked: Timestamp) -> Self {
        Self::new(has_passed.then(Response::default), asked)
    }

    /// The `pauses` of the gateway itself are no part of the time that the node has taken.
    pub fn observation(&self, node: usize, listed: &[Listed<'_>], pauses: &Pauses) -> Observation {
        let reply = match &self.answer {
            None => Reply::Silent,
            Some(answer) if answer.status().is_server_error() => Reply::Failed,
            // It is that of a proxy, which pages cannot use either.
            Some(answer) if answer.status().is_success() && is_web_page(answer) => Reply::Failed,
            Some(answer) => match monitor::View::parse(answer.body()) {
                Some(view) => Reply::Report(view.report(listed, self.asked)),
                None => Reply::Unsupported,
            },
        };
        Observation::Asked { node, took: pauses.running_time(self.asked..self.answered), reply }
    }
}

fn is_web_page(answer: &Response<Value>) -> bool {
    answer.body().is_null() && headers::is_web_page(headers::media_type(answer.headers()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::testing::second;

    fn reply(view: View) -> Reply {
        let view = View { asked: second(5), answered: second(7), ..view };
        let Observation::Asked { node, took, reply } =
            view.observation(1, &[Listed { id: Some("a"), ..Listed::default() }], &Pauses::default())
        else {
            panic!("another observation")
        };

        assert_eq!((node, took.as_secs()), (1, 2));
        reply
    }

    fn answered(status: u16, body: Value) -> Reply {
        reply(View::new(Response::builder().status(status).body(body).ok(), Timestamp::ZERO))
    }

    #[test]
    fn only_an_error_of_the_server_fails_the_request_for_a_view() {
        assert!(matches!(answered(500, json!({ "nodeId": "b" })), Reply::Failed));
        assert!(matches!(answered(404, Value::Null), Reply::Unsupported));
        assert!(matches!(reply(View::of_check(true, Timestamp::ZERO)), Reply::Unsupported));
        assert!(matches!(reply(View::of_check(false, Timestamp::ZERO)), Reply::Silent));
    }

    #[test]
    fn a_web_page_in_place_of_a_view_fails_the_request_unless_it_is_a_refusal() {
        let has_failed = [200, 404].map(|status| {
            let page = Response::builder().status(status).header("content-type", "text/html").body(Value::Null);
            matches!(reply(View::new(page.ok(), Timestamp::ZERO)), Reply::Failed)
        });
        assert_eq!(has_failed, [true, false]);
    }

    #[test]
    fn a_pause_of_the_gateway_is_no_part_of_the_time_of_a_node() {
        let mut pauses = Pauses::default();
        pauses.note(second(6)..second(9));
        let observation = View { answer: None, asked: second(5), answered: second(9) }.observation(0, &[], &pauses);
        assert!(matches!(observation, Observation::Asked { took, .. } if took.as_secs() == 1));
    }

    /// Regression test: a late report showed that a node had been reached after its death.
    #[test]
    fn the_age_of_a_test_counts_from_the_request() {
        let body = json!({ "peers": [{ "nodeId": "a", "state": "correct", "ageMs": 1_000 }] });
        let Reply::Report(report) = answered(200, body) else { panic!("no report") };

        assert_eq!((report.tests[0].peer, report.tests[0].at), (0, second(4)));
    }
}
