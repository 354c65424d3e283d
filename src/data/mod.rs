//! How pages read from the cluster and write to it.
//!
//! | a page wants | it declares |
//! |---|---|
//! | data that stays up to date | a [`Query`], and displays its [`Remote`] in a `data_section` |
//! | a detail for each row of a list, at a request each | a [`Lookup`] |
//! | an action | a [`Mutation`] |

mod lookup;
mod mutation;
mod query;
mod remote;

pub use lookup::AT_A_TIME;
pub(crate) use lookup::Lookup;
pub(crate) use mutation::{Failure, Mutation, may_have_applied};
pub(crate) use query::Query;
pub use remote::{Freshness, Remote, RequestState};
