//! The hooks that `data` has taken over.

pub use crate::data::{Freshness, Remote, RequestState, use_partial, use_remote};
