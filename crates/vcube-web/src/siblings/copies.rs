//! A cache in front of a gateway may keep its report, whatever the headers say. The ages in a copy would make old news of bookings,
//! nodes and clocks seem new with every request.

use axum::http::Response;
use serde_json::Value;

use crate::check;

#[derive(Default)]
pub struct Copies {
    /// The clocks in the last answer. Those of a gateway never show the same twice.
    clocks: Value,
    has_warned: bool,
}

impl Copies {
    /// Takes the next answer of the gateway at `origin`, and returns whether it is a copy. The first one is logged.
    pub fn recognise(&mut self, answer: &Response<Value>, origin: &str) -> bool {
        let clocks = &answer.body()["clocks"];
        let has_same_clocks = std::mem::replace(&mut self.clocks, clocks.clone()) == *clocks && !clocks.is_null();
        let is_copy = has_same_clocks || check::is_old_copy(answer);

        if is_copy && !std::mem::replace(&mut self.has_warned, true) {
            tracing::warn!(
                "A cache answers in place of the gateway {origin}, so little is heard of its bookings. Let it pass /gateways.json."
            );
        }
        is_copy
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_answer_is_a_copy_if_it_is_old_or_its_clocks_stand_still() {
        let mut copies = Copies::default();
        let answers = [(Some(1), 0), (Some(1), 0), (Some(2), 2), (Some(3), 3), (None, 0), (None, 0)];
        let are_copies = answers.map(|(clocks, age): (Option<u8>, u16)| {
            let answer = Response::builder().header("age", age).body(json!({ "clocks": clocks })).unwrap();
            copies.recognise(&answer, "http://b")
        });
        assert_eq!(are_copies, [false, true, false, true, false, false]);
    }
}
