//! The list of pending writes, for programs that keep one of their own.

use crate::api_service::pending::{MigratingStore, PendingWrite, WriteStore};

/// The client's list of pending writes, for programs that keep one of their own. It also reads the earlier form.
#[derive(Default)]
pub struct PendingWrites(failover_client::internal::pending::PendingWrites);

impl PendingWrites {
    pub fn keep_in(&mut self, store: Box<dyn WriteStore>, now_ms: f64) {
        self.0.keep_in(Box::new(MigratingStore(store)), now_ms);
    }

    pub fn began(&mut self, write: PendingWrite) {
        self.0.began(write);
    }

    pub fn unanswered(&mut self, key: &str) {
        self.0.unanswered(key);
    }

    pub fn refused(&mut self, key: &str) {
        self.0.refused(key);
    }

    pub fn ended(&mut self, key: &str) {
        self.0.ended(key);
    }

    pub fn of(&self, user: &str, now_ms: f64) -> Vec<PendingWrite> {
        self.0.of(user, now_ms)
    }

    pub fn is_under_way(&self, key: &str) -> bool {
        self.0.is_under_way(key)
    }
}
