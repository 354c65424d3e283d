//! What the application needs of the browser, apart from the network: storage, locks and messages between tabs, and the form
//! that is displayed before it has started.

pub mod channel;
pub mod first_frame;
pub mod lock;
pub mod storage;
