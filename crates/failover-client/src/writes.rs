//! The writes of the signed-in user that have no answer yet.

use crate::call::CallRequest;
use crate::pending::{PendingWrite, WriteStore};
use crate::{ApiError, Client, Protocol, vcube};

impl Client {
    /// Stores pending writes in `store` from now on, and offers those that it already contains again.
    pub fn store_writes_in(&self, store: Box<dyn WriteStore>) {
        self.0.pending.borrow_mut().keep_in(store, self.wall_clock_now_ms());
    }

    /// Returns the writes of the signed-in user that were sent but not answered, oldest first. This includes writes
    /// from before a reload, but none that is too old to be sent again (one hour).
    pub fn pending_writes(&self) -> Vec<PendingWrite> {
        let Some(caller) = self.0.driver.caller() else { return Vec::new() };
        self.0.pending.borrow().of(&caller.user_id, self.wall_clock_now_ms())
    }

    /// Returns those of the [`Client::pending_writes`] that no caller waits for any more.
    pub fn unfinished_writes(&self) -> Vec<PendingWrite> {
        let mut writes = self.pending_writes();
        writes.retain(|write| !self.0.pending.borrow().is_under_way(&write.key));
        writes
    }

    /// Sends a pending write again with its original idempotency key. It is applied once, however often it is sent.
    ///
    /// # Errors
    /// Returns the errors of any other write, including a rejection with the server's message, and
    /// [`ApiError::Cancelled`] when the stored data is not a write or belongs to another user.
    pub async fn resume_write(&self, write: &PendingWrite) -> Result<(), ApiError> {
        let is_own_write = self.0.driver.caller().is_some_and(|caller| caller.user_id == write.user);
        if !is_own_write {
            return Err(ApiError::Cancelled);
        }

        let Some(request) = write.to_call(Protocol::vcube_raft()) else {
            self.discard_write(&write.key);
            return Err(ApiError::Cancelled);
        };

        let request = CallRequest { validate: Some(vcube::is_no_page), ..request };
        let response = self.execute(request, self.0.driver.caller()).await?;
        match vcube::refusal(&response) {
            Some(refusal) => Err(refusal),
            None => Ok(()),
        }
    }

    /// Discards a pending write that the user no longer wants.
    pub fn discard_write(&self, key: &str) {
        self.0.pending.borrow_mut().ended(key);
    }

    pub(crate) fn wall_clock_now_ms(&self) -> f64 {
        self.wall_clock_ms(self.now())
    }
}
