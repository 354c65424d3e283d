//! What the tests share: browsers, clusters and the site.

pub mod answers;
pub mod api;
pub mod browser;
pub mod display;
pub mod engine;
pub mod slow_link;
pub mod stores;
pub mod waiting;
pub mod work;
pub mod world;
