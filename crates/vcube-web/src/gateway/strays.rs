//! Travellers whose pages ask for a node that is not in the list. The gateway turns them away itself, so no node's tally has them.
//!
//! After a change of the list, that lasts until a page has read `/config.json` again. It goes on if the page cannot, or gets a copy.

use std::net::IpAddr;
use std::sync::{Arc, Mutex, Once};
use std::time::Duration;

use axum::http::request::Parts;
use axum::response::Response;
use monitor::ReadAttempt;

use crate::attempts::{Reading, Tally};
use crate::failure::Failure;
use crate::locked;

pub struct Strays {
    tally: Arc<Mutex<Tally>>,
    logged: Once,
}

impl Strays {
    pub fn new() -> Self {
        Self { tally: Arc::default(), logged: Once::new() }
    }

    /// Returns the refusal of a request, and counts it if a traveller needs it in order to book.
    pub fn turn_away(&self, head: &Parts, call: &str, body: &[u8], client: IpAddr, page_timeout: Duration) -> Response {
        let response = Failure::NotListed.response();
        if let Some(mut reading) = Reading::begin(head, call, body, client, &self.tally, page_timeout) {
            reading.hear(response.status(), response.headers());
            self.logged.call_once(|| {
                tracing::warn!(
                    "A page has asked for a node that is not in the list. Pages read /config.json again by themselves. If \
                     travellers cannot book, check that no cache keeps an old copy of it, and that all gateways have this list."
                );
            });
        }
        response
    }

    /// Returns the reads that have been refused since the last call.
    pub fn take(&self) -> Vec<ReadAttempt> {
        std::mem::take(&mut locked(&self.tally).reads)
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Bytes;
    use monitor::{Read, ReadOutcome, Step};

    use crate::testing::{VISITOR, configuration, gateway, get};

    /// Regression test: "Bookings are working", while a cache kept an old `config.json` and every traveller was refused.
    #[tokio::test]
    async fn a_read_with_a_key_that_is_not_listed_counts_as_refused_and_a_health_check_does_not_count() {
        let gateway = gateway(&configuration("http://a", ""));
        for call in ["/api/health", "/api/integrated/vehicles"] {
            let head = get(&format!("/node/0{call}?node-key=old"), &[]);
            let uri = head.uri.clone();
            let response =
                gateway.answer(gateway.target_of(&uri).await.unwrap(), head, Bytes::new(), VISITOR, None).await;
            assert_eq!(response.status(), 503);
        }

        let reads = Vec::from_iter(gateway.strays.take().into_iter().map(|read| (read.kind, read.outcome)));
        assert_eq!(reads, [(Step::Load(Read::Departures), ReadOutcome::Refused)]);
    }
}
