//! Reactive state shared by pages. Each store is the only writer of its signals, also of `NoticeStore::shown`, which is handed
//! out as an `RwSignal`.

pub mod barrier;
pub mod cluster;
pub mod drills;
pub mod membership;
pub mod notice;
pub mod preference;
pub mod settings;
pub mod site_copy;
#[doc(hidden)]
pub mod site_list;
pub mod theme;

#[doc(hidden)]
pub use crate::compat::store::*;
