//! How pages write to the cluster.

mod mutation;

pub(crate) use mutation::{Failure, Mutation, may_have_applied};
