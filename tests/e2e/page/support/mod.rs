//! What the tests share: browsers, clusters and the site.

pub mod answers;
pub mod browser;
pub mod engine;
pub mod slow_link;
pub mod stores;
pub mod work;
pub mod world;
