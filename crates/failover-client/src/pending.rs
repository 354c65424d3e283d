//! Pending writes. They are stored so that they survive a reload, and can then be sent again with the same
//! idempotency key.
//!
//! Only authenticated writes with an idempotency key are stored. Without a key they could not be repeated safely, and
//! the bodies of public writes contain passwords. The stored form has room for a JSON body, but for no other
//! header than its `Content-Type`. Each write belongs to the user who made it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Protocol;
use crate::call::{Access, CallRequest, Repeat};
use crate::http::is_http_token;
use crate::vcube::decode;

/// Maximum number of stored writes. No user has more in progress at once.
const MAX_WRITES: usize = 20;

/// How long a write can be repeated, in milliseconds: one hour. A node that has forgotten the key would apply the
/// write a second time (the reference cluster remembers keys for a day), and users who return later look at the
/// present state anyway.
const MAX_AGE_MS: f64 = 3_600_000.0;

const CONTENT_TYPE: &str = "Content-Type";
const JSON: &str = "application/json";

/// A write that was sent but not answered.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct PendingWrite {
    /// The id of the user who was signed in when the write was made.
    pub user: String,
    /// The idempotency key.
    pub key: String,
    /// The method in capitals.
    pub method: String,
    /// The path below the base URL of a node.
    pub path: String,
    /// The body, as JSON.
    pub body: Option<String>,
    /// When the write was first sent, in milliseconds since 1970.
    pub since_ms: f64,
}

impl PendingWrite {
    /// Creates the pending write for a `request` of `user`, if it can be stored.
    pub(crate) fn from_call(request: &CallRequest, user: &str, now_ms: f64) -> Option<Self> {
        if request.access != Access::Authenticated || request.repeat != Repeat::NeedsKey {
            return None;
        }

        let key = request.idempotency_key.as_deref()?;
        let body = match request.body.as_deref() {
            Some(bytes) => Some(std::str::from_utf8(bytes).ok()?),
            None => None,
        };

        let fits_stored_form = match &request.headers[..] {
            [] => body.is_none(),
            [(name, value)] => name.eq_ignore_ascii_case(CONTENT_TYPE) && value.starts_with(JSON),
            _ => false,
        };

        if !fits_stored_form {
            return None;
        }

        Some(Self {
            user: user.to_owned(),
            key: key.to_owned(),
            method: request.method.to_string(),
            path: request.path.to_string(),
            body: body.map(str::to_owned),
            since_ms: now_ms,
        })
    }

    /// Returns whether the write may still be repeated. The absolute difference is used so that setting the clock
    /// back does not extend the time.
    fn is_recent(&self, now_ms: f64) -> bool {
        (now_ms - self.since_ms).abs() <= MAX_AGE_MS
    }

    fn is_same_action(&self, other: &Self) -> bool {
        (&self.user, &self.method, &self.path, &self.body) == (&other.user, &other.method, &other.path, &other.body)
    }

    /// Creates the request that repeats this write with its original key; `None` when the stored data is not a write.
    pub(crate) fn to_call(&self, protocol: Protocol) -> Option<CallRequest> {
        let mut request = CallRequest::new(&self.method, &self.path, protocol);
        if !is_http_token(&self.method) || request.is_read || !self.path.starts_with('/') {
            return None;
        }

        request.idempotency_key = Some(self.key.as_str().into());
        if let Some(body) = &self.body {
            request.headers.push((CONTENT_TYPE.into(), JSON.into()));
            request.body = Some(body.as_bytes().into());
        }
        Some(request)
    }
}

/// Storage for one text that survives a reload of the page, but not the end of its tab.
pub trait WriteStore {
    /// Returns the stored text; `None` when there is none or the storage is not available.
    fn load(&self) -> Option<String>;
    /// Stores the text if possible. A full or forbidden storage is ignored.
    fn save(&self, text: &str);
}

/// All pending writes.
#[derive(Default)]
pub struct PendingWrites {
    store: Option<Box<dyn WriteStore>>,
    writes: Vec<PendingWrite>,
    /// The keys of the writes that a caller in this page still waits for.
    in_flight: BTreeSet<String>,
}

impl PendingWrites {
    /// Loads the writes from `store`, and keeps them there from now on. Data that cannot be parsed and writes that
    /// are too old are ignored.
    pub fn keep_in(&mut self, store: Box<dyn WriteStore>, now_ms: f64) {
        let entries: Vec<Value> = store.load().and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();

        let mut loaded = Vec::new();
        for entry in &entries {
            let Ok(write) = decode::from_value::<PendingWrite>(entry) else { continue };
            if write.is_recent(now_ms) && !self.contains(&write.key) {
                loaded.push(write);
            }
        }

        self.writes.extend(loaded);
        self.store = Some(store);
    }

    /// Adds a write that is about to be sent.
    pub fn began(&mut self, write: PendingWrite) {
        self.in_flight.insert(write.key.clone());
        if self.contains(&write.key) {
            return;
        }

        if self.writes.len() == MAX_WRITES {
            self.writes.remove(0);
        }

        self.writes.push(write);
        self.save();
    }

    /// Records that the caller no longer waits for a write whose outcome is unknown.
    pub fn unanswered(&mut self, key: &str) {
        self.in_flight.remove(key);
    }

    /// Removes a write that the cluster has refused. Earlier attempts at the same action remain, because one of them
    /// may have succeeded.
    pub fn refused(&mut self, key: &str) {
        self.remove(key);
        self.save();
    }

    /// Removes a write that succeeded or that the user has discarded, together with its earlier attempts: the user has
    /// repeated the action instead of finishing it.
    pub fn ended(&mut self, key: &str) {
        let Some(ended) = self.remove(key) else { return };
        self.writes.retain(|write| !write.is_same_action(&ended) || self.in_flight.contains(&write.key));
        self.save();
    }

    fn contains(&self, key: &str) -> bool {
        self.writes.iter().any(|write| write.key == key)
    }

    fn remove(&mut self, key: &str) -> Option<PendingWrite> {
        self.in_flight.remove(key);
        let index = self.writes.iter().position(|write| write.key == key)?;
        Some(self.writes.remove(index))
    }

    /// Returns the writes of `user` that may be repeated, oldest first.
    pub fn of(&self, user: &str, now_ms: f64) -> Vec<PendingWrite> {
        self.writes.iter().filter(|write| write.user == user && write.is_recent(now_ms)).cloned().collect()
    }

    /// Returns whether a caller in this page waits for the write with this key.
    pub fn is_under_way(&self, key: &str) -> bool {
        self.in_flight.contains(key)
    }

    fn save(&self) {
        if let Some(store) = &self.store
            && let Ok(text) = serde_json::to_string(&self.writes)
        {
            store.save(&text);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::rc::Rc;

    use super::*;

    #[derive(Clone, Default)]
    struct Memory(Rc<RefCell<Option<String>>>);

    impl WriteStore for Memory {
        fn load(&self) -> Option<String> {
            self.0.borrow().clone()
        }

        fn save(&self, text: &str) {
            *self.0.borrow_mut() = Some(text.to_owned());
        }
    }

    fn order(key: &str) -> CallRequest {
        CallRequest {
            headers: vec![(CONTENT_TYPE.into(), JSON.into())],
            body: Some(b"{}".as_slice().into()),
            idempotency_key: Some(key.into()),
            ..CallRequest::new("POST", "/orders", Protocol::http())
        }
    }

    /// Returns the pending writes as loaded after a reload of the page.
    fn loaded_again(memory: &Memory, now_ms: f64) -> PendingWrites {
        let mut writes = PendingWrites::default();
        writes.keep_in(Box::new(memory.clone()), now_ms);
        writes
    }

    #[test]
    fn a_write_that_a_reload_interrupted_is_there_again_with_its_key() {
        let memory = Memory::default();
        let mut before = loaded_again(&memory, 5.0);
        ["k1", "k2"]
            .iter()
            .filter_map(|key| PendingWrite::from_call(&order(key), "ana", 5.0))
            .for_each(|write| before.began(write));
        before.ended("k1");

        let after = loaded_again(&memory, 6.0).of("ana", 6.0);
        assert_eq!(after.len(), 1);
        let Some(again) = after[0].to_call(Protocol::http()) else { panic!("a POST") };
        assert_eq!((again.idempotency_key.as_deref(), &*again.path), (Some("k2"), "/orders"));
        assert_eq!(again.body.as_deref(), Some(b"{}".as_slice()));
    }

    /// Regression test: an order that was made again after a reload was still offered after the next one.
    #[test]
    fn a_write_that_was_made_again_with_another_key_is_not_offered_any_more() {
        let memory = Memory::default();
        let mut writes = loaded_again(&memory, 0.0);
        let kept = |key, user| PendingWrite::from_call(&order(key), user, 0.0);
        kept("k1", "ana").into_iter().chain(kept("k2", "bob")).for_each(|write| writes.began(write));
        let mut writes = loaded_again(&memory, 1.0);
        kept("k3", "ana").into_iter().chain(kept("k4", "ana")).for_each(|write| writes.began(write));
        writes.ended("k3");
        let keys = |user| writes.of(user, 1.0).into_iter().map(|write| write.key).collect::<Vec<_>>();
        assert_eq!((keys("ana"), keys("bob")), (vec!["k4".into()], vec!["k2".into()]), "k4 is still in progress");
    }

    /// Regression test: a refusal of the second attempt was taken for the result of the first.
    #[test]
    fn a_refusal_says_nothing_of_an_earlier_attempt_at_the_same_action() {
        let mut writes = PendingWrites::default();
        let kept = |key| PendingWrite::from_call(&order(key), "ana", 0.0);
        kept("k1").into_iter().for_each(|write| writes.began(write));
        writes.unanswered("k1");
        kept("k2").into_iter().for_each(|write| writes.began(write));
        writes.refused("k2");
        let keys: Vec<String> = writes.of("ana", 0.0).into_iter().map(|write| write.key).collect();
        assert_eq!(keys, ["k1"]);
    }

    /// Regression test: the next user to sign in was offered the write, and it was sent with that user's token.
    #[test]
    fn a_write_is_offered_to_the_person_who_made_it_and_to_nobody_else() {
        let memory = Memory::default();
        let mut writes = loaded_again(&memory, 0.0);
        for (key, user) in [("k1", "ana"), ("k2", "bob")] {
            PendingWrite::from_call(&order(key), user, 0.0).into_iter().for_each(|write| writes.began(write));
        }
        let keys =
            |user| loaded_again(&memory, 1.0).of(user, 1.0).into_iter().map(|write| write.key).collect::<Vec<_>>();
        assert_eq!((keys("ana"), keys("bob"), keys("eve")), (vec!["k1".into()], vec!["k2".into()], Vec::new()));
    }

    #[test]
    fn a_write_that_its_cluster_may_have_forgotten_is_not_offered_any_more() {
        let memory = Memory::default();
        let mut writes = loaded_again(&memory, 0.0);
        PendingWrite::from_call(&order("k"), "ana", 0.0).into_iter().for_each(|write| writes.began(write));
        for (now_ms, offered) in [(MAX_AGE_MS, 1), (MAX_AGE_MS + 1.0, 0), (-MAX_AGE_MS - 1.0, 0)] {
            assert_eq!(writes.of("ana", now_ms).len(), offered, "{now_ms}");
            assert_eq!(loaded_again(&memory, now_ms).of("ana", 0.0).len(), offered, "{now_ms}");
        }
    }

    #[test]
    fn a_write_is_under_way_until_nobody_waits_for_it() {
        let mut writes = PendingWrites::default();
        PendingWrite::from_call(&order("k"), "ana", 0.0).into_iter().for_each(|write| writes.began(write));
        assert!(writes.is_under_way("k"));
        writes.unanswered("k");
        assert!(!writes.is_under_way("k"));
        assert_eq!(writes.of("ana", 0.0).len(), 1);
    }

    #[test]
    fn passwords_and_writes_without_a_key_are_not_kept() {
        assert_eq!(PendingWrite::from_call(&CallRequest { access: Access::Public, ..order("k") }, "ana", 0.0), None);
        let bare = CallRequest::new("POST", "/x", Protocol::http());
        assert_eq!(PendingWrite::from_call(&bare, "ana", 0.0), None);
    }

    #[test]
    fn invalid_entries_and_writes_without_a_user_are_not_loaded() {
        let nobodys = r#"{"key":"k","method":"POST","path":"/x","body":null,"since_ms":0.0}"#;
        let memory = Memory(Rc::new(RefCell::new(Some(format!(r#"[{{"key":7}},null,[],{nobodys}]"#)))));
        assert!(loaded_again(&memory, 0.0).writes.is_empty());
    }
}
