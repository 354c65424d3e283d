//! Names that earlier versions offered, and that nothing here uses any more.

#![allow(deprecated)]

use std::time::Duration;

/// How long a node asks for no further requests.
#[deprecated = "`Answer::retry_after` is a `Duration`: pass `wait`"]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetryAfter {
    pub wait: Duration,
    /// Whether the header had the standard format.
    pub standard: bool,
}

impl RetryAfter {
    pub const fn standard(wait: Duration) -> Self {
        Self { wait, standard: true }
    }

    pub const fn lenient(wait: Duration) -> Self {
        Self { wait, standard: false }
    }
}

#[deprecated = "the core keeps no spare buffers"]
pub const SPARE_BUFFERS: usize = 64;
