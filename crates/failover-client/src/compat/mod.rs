//! The interface of earlier releases, as a thin layer over the present one. Nothing else in the crate depends on it.

pub(crate) mod calls;
pub(crate) mod internal;
pub(crate) mod request;
pub(crate) mod transport;

pub use calls::Delivered;
pub use request::{Access, ApiRequest, Expected, Repeat};
pub use transport::{Body, Method, Response};
