//! How pages read from the cluster and write to it.

mod mutation;
mod remote;

pub(crate) use mutation::{Failure, Mutation, may_have_applied};
pub(crate) use remote::use_paced;
pub use remote::{Freshness, Remote, RequestState, use_partial, use_remote};
