//! Reusable reactive behaviour for time, streams, remote data and the page itself. Every hook is cleaned up with the
//! owner that called it.

mod batches;
mod focus;
mod in_progress;
mod input_events;
mod near;
mod now;
mod polling;
mod presence;
mod query;
mod refresh;
mod remote;
mod scoped;
mod share;
mod stream;
mod visibility;
mod wake;

pub use batches::use_batches;
pub use focus::{focus_in_place, focused, keep_focus};
pub use in_progress::InProgress;
pub use input_events::{is_repeated_click, is_shortcut};
pub use near::use_near;
pub use now::{use_clock, use_now};
pub use polling::{Polling, use_polling};
pub use presence::{open_streams, use_presence};
pub use query::{use_query_value, use_query_values, use_set_query_value, value_in};
pub use refresh::PageRefresh;
pub(crate) use remote::use_paced;
pub use remote::{Freshness, Remote, RequestState, use_partial, use_remote};
pub use scoped::scoped;
pub use stream::{StreamNotice, StreamState, use_stream};
pub use visibility::{provide_visibility, use_visibility};
