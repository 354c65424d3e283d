//! The components that pages consist of: the kit (forms, tables, charts, dialogs) and the nodes monitor. No component
//! depends on a page.

pub mod chart;
pub mod check_bar;
pub mod dialog;
pub mod disclosure;
pub mod download;
pub mod field;
pub mod figures;
pub mod form;
pub mod glyph;
pub mod icon;
pub mod nodes_monitor;
pub(crate) mod plain;
pub mod print;
pub mod reconnect;
pub mod recovery;
pub mod section;
pub mod show_more;
pub(crate) mod situation_box;
pub mod table;
pub mod tabs;
pub mod time_field;
pub mod unique;

#[doc(hidden)]
pub use crate::compat::components::*;
