//! Everything that the application keeps in `localStorage` and `sessionStorage`.
//!
//! Each key names the type of its value, and its [`Owner`], from which follows when it is deleted. Names and formats are
//! promised to later versions: `tests/fixtures/stored` has what earlier ones wrote.

use super::Area::{Local, Tab};
use super::key::{Json, Key};
use crate::api_service::browser;
use crate::booking::orders::order::Request;
use crate::booking::trips::seen::SeenTrips;
use crate::booking::trips::stored::StoredTickets;
use crate::incidents::episodes::Episodes;
use crate::pages::performance::history::History;
use crate::pages::provider::call_off::BegunCallOff;
use crate::pages::provider::draft::Draft;
use crate::session::Account;
use crate::store::drills::DrillReport;

/// Whose a stored value is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Owner {
    /// It lasts as long as its area, so it has nothing that the next person must not see.
    Device,
    /// It is deleted when the session ends, for whichever reason: that of the tab, or the one that is kept on the device.
    Session,
    /// It outlasts an expired session, and is deleted when its person signs out or another one signs in.
    Person,
    /// A write whose outcome is unknown. It names its author, the only one who can finish it, and is deleted when that
    /// person signs out.
    Author,
}

/// Declares each key, and [`ALL`].
macro_rules! keys {
    ($($(#[$doc:meta])* $key:ident: $value:ty = $area:ident, $owner:ident, $name:expr;)*) => {
        $($(#[$doc])* pub(crate) const $key: Key<$value> = Key::new($area, $name, Owner::$owner);)*
        /// Every key.
        pub(crate) const ALL: &[Key] = &[$($key.as_text()),*];
    };
}

keys! {
    /// The account that is signed in in this tab, as JSON. `src/boot` looks for it too.
    SESSION: Account = Tab, Session, "vcube.session";
    /// The tickets to come, for when nothing can be reached.
    TICKETS: StoredTickets = Tab, Session, "vcube.tickets";
    /// The account of the traveller who chose to stay signed in. `src/boot` looks for it too.
    KEPT_SESSION: Account = Local, Session, "vcube.kept-session";
    /// The tickets of the kept session.
    KEPT_TICKETS: StoredTickets = Local, Session, "vcube.tickets";

    /// The id of the user who signed in last, to whom the values of [`Owner::Person`] in `localStorage` belong.
    PERSON: String = Local, Person, "vcube.person";
    /// Which changes of a trip were read, and the terms as booked where the backend has none.
    TRIPS_SEEN: SeenTrips = Local, Person, "vcube.trips-seen";
    /// Everything that was typed and not saved.
    DRAFTS: String = Tab, Person, "vcube.draft.";
    /// The form of a departure: `PROVIDER.VEHICLE` follows.
    VEHICLE_DRAFTS: Draft = Tab, Person, "vcube.draft.vehicle.";
    /// The call-offs that the provider whose id follows has begun.
    CALL_OFFS: Vec<BegunCallOff> = Tab, Person, "vcube.draft.call-offs.";

    /// The open orders of the user whose id follows.
    ORDERS: Vec<Request> = Tab, Author, "vcube.orders.";
    /// The other unfinished writes, of all users. The client reads and writes them.
    PENDING_WRITES: String = Tab, Author, browser::PENDING_WRITES;

    /// Present in a tab in which a session has ended, which is therefore not a new tab. Until somebody signs in, it contains
    /// the id of a user whose session ended without a sign-out in this tab.
    SESSION_ENDED: String = Tab, Device, "vcube.session-ended";
    /// The random ids of the sessions that users have ended, newest last. A tab that is closed or displays another site
    /// receives no message about a sign-out, but keeps its storage, which the next user could bring back.
    SIGNED_OUT: String = Local, Device, "vcube.signed-out";
    /// When the page was left, in milliseconds since 1970.
    LEFT: String = Tab, Device, "vcube.left";
    /// When `src/boot` last reloaded the page by itself, in milliseconds since 1970.
    RELOADED: String = Tab, Device, "vcube.reloaded";
    /// The random number with which a tab owns its unfinished writes.
    WRITES_OWNER: String = Tab, Device, "vcube.writes-owner";
    /// The id of the cluster that this tab talks to, and its nodes.
    CLUSTER: String = Tab, Device, "vcube.cluster";
    /// The role that signed in last, which says what to load during the next login.
    LAST_ROLE: String = Local, Device, "vcube.role";

    /// The chosen language. `src/boot` reads it too.
    LANGUAGE: String = Local, Device, "vcube.lang";
    /// The chosen theme. `src/boot` reads it too.
    THEME: String = Local, Device, "vcube.theme";
    /// The changes made on `/settings`, in the format of a partial `config.json`.
    SETTINGS: String = Local, Device, "vcube.settings";
    /// The address of the preferred node.
    PREFERRED_NODE: String = Local, Device, "vcube.preferred";
    /// The interval of health checks that was chosen in the monitor.
    MONITOR_INTERVAL: String = Local, Device, "vcube.monitor.interval";
    /// Whether alerts are on.
    ALERTS: String = Local, Device, "vcube.alerts";
    /// The grace period and the quiet hours of alerts.
    ALERT_RULES: String = Local, Device, "vcube.alerts.rules";
    /// Since when an alert has waited for the end of these, in milliseconds since 1970. A reload would otherwise lose it.
    ALERT_PENDING: String = Local, Device, "vcube.alerts.pending";
    /// Whether the browser may store the site.
    SITE_COPY: String = Local, Device, "vcube.site-copy";
    /// The reports of drills.
    DRILLS: Vec<DrillReport> = Local, Device, "vcube.drills";
    /// When a page last watched an open incident, in milliseconds since 1970.
    WATCHED_UNTIL: String = Local, Device, "vcube.watched";
    /// When nodes were out of service or cut off, and when gateways were lost.
    EPISODES: Episodes = Local, Device, "vcube.episodes";
    /// The form of the load test: one number a line, and then one line for each option.
    LOAD_TEST_FORM: String = Local, Device, "vcube.performance.form";
    /// The results of earlier load tests.
    LOAD_TEST_HISTORY: History = Local, Device, "vcube.performance.history";
    /// A load test that was seen running. Its results are stored when the user returns to the page after it has ended.
    LOAD_TEST_SEEN: String = Tab, Device, "vcube.performance.seen";
}

impl Json for StoredTickets {}
impl Json for SeenTrips {}
impl Json for Draft {}
impl Json for Episodes {}
impl Json for Vec<BegunCallOff> {}
impl Json for Vec<Request> {}
impl Json for Vec<DrillReport> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_key_is_another_or_begins_one_of_another_owner() {
        for key in ALL {
            let covers = |other: &&Key| {
                other.name == key.name
                    || key.is_prefix() && other.name.starts_with(key.name) && other.owner != key.owner
            };
            let covered = ALL.iter().filter(|other| other.area == key.area).filter(covers);
            assert_eq!(covered.count(), 1, "{}", key.name);
        }
    }

    #[test]
    fn the_keys_that_the_html_uses_are_listed_in_their_areas() {
        let html = concat!(include_str!("../../boot/visit.js"), include_str!("../../boot/errors.js"));
        let used = html.match_indices("Item(\"").map(|(at, call)| {
            let area =
                if html[..at].trim_end_matches(char::is_alphabetic).ends_with("localStorage.") { Local } else { Tab };
            (area, html[at + call.len()..].split('"').next().unwrap())
        });
        let expected = [THEME, LANGUAGE, SESSION.as_text(), KEPT_SESSION.as_text(), RELOADED, RELOADED]
            .map(|key| (key.area, key.name));
        assert_eq!(used.collect::<Vec<_>>(), expected);
    }
}
