//! Reusable reactive behaviour for time, streams and the page itself. Every hook is cleaned up with the
//! owner that called it.

mod batches;
mod focus;
mod in_progress;
mod input_events;
mod now;
mod polling;
mod presence;
mod refresh;
mod scoped;
mod share;
mod stream;
mod timer;
mod url_query;
mod visibility;

#[doc(hidden)]
pub use crate::compat::hooks::*;
pub use batches::use_batches;
pub use focus::{focus_in_place, focused, keep_focus};
pub use in_progress::InProgress;
pub use input_events::{is_repeated_click, is_shortcut};
pub use now::{use_clock, use_now};
pub(crate) use polling::use_polling_paced;
pub use polling::{Polling, use_polling};
pub(crate) use presence::use_presence_unless_crowded;
pub use presence::{open_streams, use_presence};
pub use refresh::PageRefresh;
pub use scoped::scoped;
pub(crate) use scoped::use_until;
pub use stream::{StreamNotice, StreamState, use_stream};
pub(crate) use timer::use_timer;
pub use url_query::{use_query_value, use_query_values, use_set_query_value, value_in};
pub use visibility::{provide_visibility, use_visibility};
