//! What this browser stores for a traveller, and for how long. All of it is deleted when the traveller signs out.
//!
//! | key | contents | area |
//! |---|---|---|
//! | `vcube.kept-session` | the session of the traveller who chose to stay signed in | beyond the tab |
//! | `vcube.tickets` | the tickets to come, for when nothing can be reached | where the session is |
//! | `vcube.trips-seen` | which changes were read, and the terms as booked where the backend has none | beyond the tab |
//! | `vcube.orders.` and a user's id | the orders whose outcome is not known yet | the tab |

use crate::storage::{self, Area};

pub const KEPT_SESSION: &str = "vcube.kept-session";
pub const TICKETS: &str = "vcube.tickets";
pub const TRIPS_SEEN: &str = "vcube.trips-seen";
pub const ORDERS: &str = "vcube.orders.";

pub fn orders_key(user_id: &str) -> String {
    format!("{ORDERS}{user_id}")
}

/// Deletes the session that is kept beyond the tab, with its tickets.
pub fn forget_kept() {
    storage::remove(Area::Local, KEPT_SESSION);
    storage::remove(Area::Local, TICKETS);
}

/// Deletes what outlasts an expired session, because its traveller signs out.
pub fn forget_history(user_id: &str) {
    storage::remove(Area::Tab, &orders_key(user_id));
    storage::remove(Area::Local, TRIPS_SEEN);
}
