//! Token buckets that limit what a client sends beyond one attempt per request.

use crate::policy::Policy;
use crate::stats::Class;

/// The two budgets of a client, and how far its search for a working node has come when the retry budget ran low.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Budgets {
    /// Pays for the retries that are not free: see `pay_for_retry`.
    pub retries: TokenBucket,
    /// Pays for hedges of slow reads.
    pub hedges: TokenBucket,
    /// The index of the node that a read asks after an error until the retry budget is full again (`calls::errors`).
    read_cursor: Option<usize>,
    /// Writes have a cursor of their own, because a node that serves reads may fail writes.
    write_cursor: Option<usize>,
    /// The node at the write cursor has served a write, and has failed none since. The cursor stays there even when the
    /// budget is full: the other nodes pass their probes, so writes return to them again and again.
    is_writer_proven: bool,
}

impl Budgets {
    pub fn new(policy: &Policy) -> Self {
        Self {
            retries: TokenBucket::full(policy.retry_tokens, policy.retry_refill_milli),
            hedges: TokenBucket::full(policy.hedge_tokens, policy.hedge_refill_milli),
            read_cursor: None,
            write_cursor: None,
            is_writer_proven: false,
        }
    }

    pub fn cursor(&self, class: Class) -> Option<usize> {
        match class {
            Class::Read => self.read_cursor,
            Class::Write => self.write_cursor,
        }
    }

    pub fn move_cursor(&mut self, index: usize, class: Class) {
        match class {
            Class::Read => self.read_cursor = Some(index),
            Class::Write => {
                self.write_cursor = Some(index);
                self.is_writer_proven = false;
            }
        }
    }

    /// Leaves the cursor at a node that has served a call which others had failed.
    pub fn search_succeeded_at(&mut self, index: usize, class: Class) {
        self.move_cursor(index, class);
        if class == Class::Write {
            self.is_writer_proven = true;
        }
    }

    /// Returns the index of the node on which a write is retried for free after an error.
    pub fn proven_writer(&self) -> Option<usize> {
        self.write_cursor.filter(|_| self.is_writer_proven)
    }

    /// Records that the node at `index` has answered a write with an error.
    pub fn write_failed_at(&mut self, index: usize) {
        if self.write_cursor == Some(index) {
            self.is_writer_proven = false;
        }
    }

    /// Refills the buckets after a call was answered, by its first attempt or by a later one.
    pub fn call_answered(&mut self, by_first_attempt: bool) {
        self.hedges.refill();
        if by_first_attempt {
            self.retries.refill();
        }

        if self.retries.milli_tokens < self.retries.capacity {
            return;
        }

        self.read_cursor = None;
        if !self.is_writer_proven {
            self.write_cursor = None;
        }
    }
}

/// One token, in thousandths. Counting in whole numbers gives the same results on every platform.
const TOKEN: u32 = 1_000;

/// A token bucket that is refilled by successes, never by time: while nothing succeeds, nothing extra is sent.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct TokenBucket {
    milli_tokens: u32,
    capacity: u32,
    refill: u32,
}

impl TokenBucket {
    /// Creates a full bucket of `tokens` that gains `refill_milli` thousandths of a token per success.
    pub fn full(tokens: u32, refill_milli: u32) -> Self {
        let capacity = tokens.saturating_mul(TOKEN);
        Self { milli_tokens: capacity, capacity, refill: refill_milli }
    }

    /// Takes one token; returns whether there was one.
    #[must_use]
    pub fn take(&mut self) -> bool {
        if self.milli_tokens < TOKEN {
            return false;
        }

        self.milli_tokens -= TOKEN;
        true
    }

    pub fn is_over_half_full(&self) -> bool {
        self.milli_tokens >= TOKEN && self.milli_tokens > self.capacity / 2
    }

    /// Adds the refill of one success.
    pub fn refill(&mut self) {
        self.milli_tokens = self.milli_tokens.saturating_add(self.refill).min(self.capacity);
    }

    /// Returns the number of whole tokens left.
    pub fn tokens(&self) -> u32 {
        self.milli_tokens / TOKEN
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_bucket_runs_empty_and_refills_up_to_its_capacity() {
        let mut bucket = TokenBucket::full(2, 100);
        assert!(bucket.take() && bucket.take());
        assert!(!bucket.take());

        for _ in 0..9 {
            bucket.refill();
        }
        assert!(!bucket.take(), "nine successes do not yet refill a token");
        bucket.refill();
        assert!(bucket.take());

        for _ in 0..1_000 {
            bucket.refill();
        }
        assert_eq!(bucket.tokens(), 2, "refills never exceed the capacity");
    }
}
