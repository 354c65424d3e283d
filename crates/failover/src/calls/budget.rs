//! Token buckets that limit what a client sends beyond one attempt per request.

use crate::policy::Policy;
use crate::stats::Class;

/// The two budgets of a client.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Budgets {
    /// Pays for moves beyond each call's free first one.
    pub retries: Bucket,
    /// Pays for hedges of slow reads.
    pub hedges: Bucket,
    /// The position of the node that a read asks after an error until the retry budget is full again (`calls::errors`).
    read_turn: Option<usize>,
    /// Writes have a turn of their own, because a node that serves reads may fail writes.
    write_turn: Option<usize>,
    /// The node whose turn it is for writes has served one, and has failed none since. It keeps the turn even when the
    /// budget is full: the other nodes pass their checks, so writes return to them again and again.
    is_writer_proven: bool,
}

impl Budgets {
    pub fn new(policy: &Policy) -> Self {
        Self {
            retries: Bucket::full(policy.retry_tokens, policy.retry_refill_milli),
            hedges: Bucket::full(policy.hedge_tokens, policy.hedge_refill_milli),
            read_turn: None,
            write_turn: None,
            is_writer_proven: false,
        }
    }

    pub fn turn(&self, class: Class) -> Option<usize> {
        match class {
            Class::Read => self.read_turn,
            Class::Write => self.write_turn,
        }
    }

    pub fn pass_turn_to(&mut self, position: usize, class: Class) {
        match class {
            Class::Read => self.read_turn = Some(position),
            Class::Write => {
                self.write_turn = Some(position);
                self.is_writer_proven = false;
            }
        }
    }

    /// Gives the turn to a node that has served a call which others had failed.
    pub fn stay_with(&mut self, position: usize, class: Class) {
        self.pass_turn_to(position, class);
        if class == Class::Write {
            self.is_writer_proven = true;
        }
    }

    /// Returns the position of the node to which a write moves for free after an error.
    pub fn proven_writer(&self) -> Option<usize> {
        self.write_turn.filter(|_| self.is_writer_proven)
    }

    /// Records that the node at `position` has answered a write with an error.
    pub fn write_failed_at(&mut self, position: usize) {
        if self.write_turn == Some(position) {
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

        self.read_turn = None;
        if !self.is_writer_proven {
            self.write_turn = None;
        }
    }
}

/// One token, in thousandths. Counting in whole numbers gives the same results on every platform.
const TOKEN: u32 = 1_000;

/// A token bucket that is refilled by successes, never by time: while nothing succeeds, nothing extra is sent.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Bucket {
    milli_tokens: u32,
    capacity: u32,
    refill: u32,
}

impl Bucket {
    /// Creates a full bucket of `tokens` that gains `refill_milli` thousandths of a token per success.
    pub fn full(tokens: u32, refill_milli: u32) -> Self {
        let capacity = tokens.saturating_mul(TOKEN);
        Self { milli_tokens: capacity, capacity, refill: refill_milli }
    }

    /// Takes one token; returns whether there was one.
    #[must_use]
    pub fn take(&mut self) -> bool {
        match self.milli_tokens.checked_sub(TOKEN) {
            Some(left) => {
                self.milli_tokens = left;
                true
            }
            None => false,
        }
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
    fn a_bucket_gives_what_it_holds_and_no_more() {
        let mut bucket = Bucket::full(2, 100);
        assert!(bucket.take() && bucket.take());
        assert!(!bucket.take());
        (0..9).for_each(|_| bucket.refill());
        assert!(!bucket.take(), "nine successes do not yet refill a token");
        bucket.refill();
        assert!(bucket.take());
        (0..1_000).for_each(|_| bucket.refill());
        assert_eq!(bucket.tokens(), 2, "refills never exceed the capacity");
    }
}
