//! Everything that the application keeps in `localStorage` and `sessionStorage`.
//!
//! Each key names its [`Owner`], from which follows when it is deleted. The module that has the type of a value gives it to
//! the key ([`Key::typed`]). Names and formats are promised to later versions: `tests/fixtures/stored` has what earlier ones wrote.

use super::Area::{Local, Tab};
use super::key::Key;
use crate::api_service::browser;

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
    ($($(#[$doc:meta])* $key:ident = $area:ident, $owner:ident, $name:expr;)*) => {
        $($(#[$doc])* pub(crate) const $key: Key = Key::new($area, $name, Owner::$owner);)*
        /// Every key.
        pub(crate) const ALL: &[Key] = &[$($key),*];
    };
}

keys! {
    /// The account that is signed in in this tab, as JSON. `src/boot` looks for it too.
    SESSION = Tab, Session, "vcube.session";
    /// The tickets to come, for when nothing can be reached.
    TICKETS = Tab, Session, "vcube.tickets";
    /// The account of the traveller who chose to stay signed in. `src/boot` looks for it too.
    KEPT_SESSION = Local, Session, "vcube.kept-session";
    /// The tickets of the kept session.
    KEPT_TICKETS = Local, Session, "vcube.tickets";

    /// The id of the user who signed in last, to whom the values of [`Owner::Person`] in `localStorage` belong.
    PERSON = Local, Person, "vcube.person";
    /// Which changes of a trip were read, and the terms as booked where the backend has none.
    TRIPS_SEEN = Local, Person, "vcube.trips-seen";
    /// Everything that was typed and not saved.
    DRAFTS = Tab, Person, "vcube.draft.";
    /// The form of a departure: `PROVIDER.VEHICLE` follows.
    VEHICLE_DRAFTS = Tab, Person, "vcube.draft.vehicle.";
    /// The call-offs that the provider whose id follows has begun.
    CALL_OFFS = Tab, Person, "vcube.draft.call-offs.";

    /// The open orders of the user whose id follows.
    ORDERS = Tab, Author, "vcube.orders.";
    /// The other unfinished writes, of all users. The client reads and writes them.
    PENDING_WRITES = Tab, Author, browser::PENDING_WRITES;

    /// Present in a tab in which a session has ended, which is therefore not a new tab. Until somebody signs in, it contains
    /// the id of a user whose session ended without a sign-out in this tab.
    SESSION_ENDED = Tab, Device, "vcube.session-ended";
    /// The random ids of the sessions that users have ended, newest last. A tab that is closed or displays another site
    /// receives no message about a sign-out, but keeps its storage, which the next user could bring back.
    SIGNED_OUT = Local, Device, "vcube.signed-out";
    /// When the page was left, in milliseconds since 1970.
    LEFT = Tab, Device, "vcube.left";
    /// When `src/boot` last reloaded the page by itself, in milliseconds since 1970.
    RELOADED = Tab, Device, "vcube.reloaded";
    /// Present while the page is loaded again because the stored `config.json` was outdated.
    WAITS_FOR_HOST = Tab, Device, "vcube.waits-for-host";
    /// The random number with which a tab owns its unfinished writes.
    WRITES_OWNER = Tab, Device, "vcube.writes-owner";
    /// The id of the cluster that this tab talks to, and its nodes.
    CLUSTER = Tab, Device, "vcube.cluster";
    /// The role that signed in last, which says what to load during the next login.
    LAST_ROLE = Local, Device, "vcube.role";

    /// The chosen language. `src/boot` reads it too.
    LANGUAGE = Local, Device, "vcube.lang";
    /// The chosen theme. `src/boot` reads it too.
    THEME = Local, Device, "vcube.theme";
    /// The machines that this browser has met, with the ids by which the other values refer to them.
    MACHINES = Local, Device, "vcube.machines";
    /// The changes made on `/settings`, in the format of a partial `config.json` whose nodes are ids of machines.
    SETTINGS = Local, Device, "vcube.settings";
    /// The id of the preferred machine.
    PREFERRED_NODE = Local, Device, "vcube.preferred";
    /// The interval of health checks that was chosen in the monitor.
    MONITOR_INTERVAL = Local, Device, "vcube.monitor.interval";
    /// Whether alerts are on.
    ALERTS = Local, Device, "vcube.alerts";
    /// The grace period and the quiet hours of alerts.
    ALERT_RULES = Local, Device, "vcube.alerts.rules";
    /// Since when an alert has waited for the end of these, in milliseconds since 1970. A reload would otherwise lose it.
    ALERT_PENDING = Local, Device, "vcube.alerts.pending";
    /// Whether the browser may store the site.
    SITE_COPY = Local, Device, "vcube.site-copy";
    /// The reports of drills.
    DRILLS = Local, Device, "vcube.drills";
    /// When a page last watched an open incident, in milliseconds since 1970.
    WATCHED_UNTIL = Local, Device, "vcube.watched";
    /// When nodes were out of service or cut off, and when gateways were lost.
    EPISODES = Local, Device, "vcube.episodes";
    /// The form of the load test: one number a line, and then one line for each option.
    LOAD_TEST_FORM = Local, Device, "vcube.performance.form";
    /// The results of earlier load tests.
    LOAD_TEST_HISTORY = Local, Device, "vcube.performance.history";
    /// A load test that was seen running. Its results are stored when the user returns to the page after it has ended.
    LOAD_TEST_SEEN = Tab, Device, "vcube.performance.seen";
}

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
        let expected = [THEME, LANGUAGE, SESSION, KEPT_SESSION, RELOADED, RELOADED].map(|key| (key.area, key.name));
        assert_eq!(used.collect::<Vec<_>>(), expected);
    }
}
