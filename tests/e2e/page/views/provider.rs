//! The provider's page.

mod form;
mod list;
mod older_backend;
mod sale;
