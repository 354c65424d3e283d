//! The frame around every page: the header with the node in use, notices, the offer of a new build, and the banner
//! displayed while no node answers.

pub mod connection_banner;
pub mod drill_banner;
pub mod header;
pub(crate) mod headline;
pub mod new_version;
pub mod node_pill;
pub mod notices;
pub mod operator;
pub mod page;
pub mod refused_settings;
pub mod unfinished;
