//! Pending writes. Earlier versions stored them without their user, who is then the one that the body names.

use serde_json::Value;

use super::lenient;

#[doc(hidden)]
pub use crate::compat::pending::PendingWrites;
pub use failover_client::{PendingWrite, WriteStore};

/// A store that adds the user to each write that an earlier version has stored without one.
pub(crate) struct MigratingStore(pub Box<dyn WriteStore>);

impl WriteStore for MigratingStore {
    fn load(&self) -> Option<String> {
        let mut writes: Vec<Value> = serde_json::from_str(&self.0.load()?).ok()?;
        for write in writes.iter_mut().filter_map(Value::as_object_mut) {
            if let Some(user) = write.get("body").and_then(user_in) {
                write.entry("user").or_insert(user);
            }
        }
        Some(Value::Array(writes).to_string())
    }

    fn save(&self, text: &str) {
        self.0.save(text);
    }
}

fn user_in(body: &Value) -> Option<Value> {
    let body = lenient::parse(body.as_str()?).ok()?;
    ["userId", "providerId"].into_iter().find_map(|name| body.get(name)).cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Stored(String);

    impl WriteStore for Stored {
        fn load(&self) -> Option<String> {
            Some(self.0.clone())
        }

        fn save(&self, _: &str) {}
    }

    fn offered(body: &str, user: &str) -> usize {
        let write =
            serde_json::json!({ "key": "k", "method": "POST", "path": "/reservations/", "body": body, "since_ms": 5 });
        let mut writes = PendingWrites::default();
        writes.keep_in(Box::new(Stored(format!("[{write}]"))), 6.0);
        writes.of(user, 6.0).len()
    }

    /// Regression test: an unfinished booking of an earlier version was dropped.
    #[test]
    fn a_write_that_was_stored_without_its_user_belongs_to_the_one_in_its_body() {
        assert_eq!(offered(r#"{"userId":"ana","seatId":"s"}"#, "ana"), 1);
        assert_eq!(offered(r#"{"providerId":7,"name":"Bus"}"#, "7"), 1);
        assert_eq!(["ana", "s", ""].map(|user| offered(r#"{"seatId":"s"}"#, user)), [0; 3]);
    }
}
