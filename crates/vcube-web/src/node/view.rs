//! A node's answer to the request for its view of the others.

use axum::http::Response;
use failover::Timestamp;
use monitor::{Listed, Observation, Reply};
use serde_json::Value;

use crate::clock;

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

    pub fn observation(&self, node: usize, listed: &[Listed<'_>]) -> Observation {
        let reply = match &self.answer {
            None => Reply::Silent,
            Some(answer) if answer.status().is_server_error() => Reply::Failed,
            Some(answer) => match monitor::View::parse(answer.body()) {
                Some(view) => Reply::Report(view.report(listed, self.answered)),
                None => Reply::Unsupported,
            },
        };
        Observation::Asked { node, took: self.answered.since(self.asked), reply }
    }
}
