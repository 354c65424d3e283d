//! Alerts for operators who are not looking at the page: a browser notification, and a mark on the tab's icon. They
//! are off by default.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Notification, NotificationOptions, NotificationPermission};

use crate::api_service::ApiService;
use crate::api_service::failover::{Duration, Timestamp};
use crate::browser::lock::Lock;
use crate::browser::storage::keys;
use crate::hooks::use_aftermath;
use crate::i18n::maintenance::maintenance;
use crate::incidents::alert_rules::AlertRules;
use crate::incidents::log::SETTLES_WITHIN;
use crate::situation::store::SituationStore;
use crate::situation::{Kind, News, Situation};
use crate::store::site_copy;

const ON: &str = "on";
const OFF: &str = "off";

/// The interval at which a pending alert is reconsidered, because quiet hours may have ended.
const QUIET_LOOK: Duration = Duration::from_secs(60);

/// The name of the lock whose holder checks the nodes while its tab is hidden. Browsers without locks (on plain http)
/// have no notifications either.
const LOCK: &str = "vcube.alerts";

/// Why there are no notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoAlerts {
    /// The user or the browser's settings do not allow them.
    Refused,
    /// The device displays none.
    Unsupported,
}

/// A change that justifies a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// A further node has failed.
    NodeFailed,
    /// No node answers, or those that do have no quorum.
    NoQuorum,
    /// Bookings are possible again, or every failure is over.
    Back,
}

/// The state of the cluster as far as it is relevant to alerts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Condition {
    failed: Vec<usize>,
    /// Whether the cluster cannot serve requests.
    lost: bool,
}

impl Condition {
    /// Returns `None` while the nodes are being checked, and while this device is offline, which says nothing about them.
    fn of(situation: &Situation) -> Option<Self> {
        let is_known = !matches!(situation.kind(), Kind::Checking | Kind::Offline);
        is_known.then(|| Self {
            failed: [&situation.down, situation.apart()].concat(),
            lost: situation.kind().stops_bookings(),
        })
    }
}

/// Returns whether every failure is over. A slow node, a cut or a mistake in the list may last for days, and must not keep the
/// next failure from being reported.
fn has_no_failure(situation: &Situation) -> bool {
    let is_settled = matches!(situation.kind(), Kind::Ok | Kind::Cut | Kind::Misconfigured);
    (is_settled || matches!(situation.news, News::Slow(_)))
        && situation.down.is_empty()
        && situation.apart().is_empty()
        && situation.returning.is_empty()
}

/// Decides which alerts are sent and when. A problem is reported once it has lasted for the delay, outside of quiet
/// hours. One that ends earlier is never reported.
#[derive(Debug, Default)]
pub struct AlertSchedule {
    /// The state that the operator knows about; `None` before the first answers.
    reported: Option<Condition>,
    /// Since when the state has been worse than that.
    worse_since: Option<Timestamp>,
}

impl AlertSchedule {
    /// Evaluates the state of the cluster, and returns the alert to send now.
    pub fn look(&mut self, situation: &Situation, now: Timestamp, grace: Duration, quiet: bool) -> Option<Alert> {
        let condition = Condition::of(situation)?;
        // Problems that existed before the first evaluation are not reported.
        let reported = self.reported.get_or_insert_with(|| match &situation.news {
            // A page that has just been opened suspects a dead node first.
            News::Irregular(nodes) => Condition { failed: nodes.clone(), lost: false },
            _ => condition.clone(),
        });
        let new: Vec<usize> = condition.failed.iter().copied().filter(|node| !reported.failed.contains(node)).collect();
        let worse = !reported.lost && (condition.lost || !new.is_empty());
        if worse {
            let since = *self.worse_since.get_or_insert(now);
            if quiet || now.since(since) < grace {
                return None;
            }
            self.worse_since = None;
            reported.failed.extend(new);
            reported.lost = condition.lost;
            return Some(if condition.lost { Alert::NoQuorum } else { Alert::NodeFailed });
        }
        self.worse_since = None;
        if has_no_failure(situation) {
            let back = std::mem::take(reported) != condition;
            return (back && !quiet).then_some(Alert::Back);
        }
        // A node is reported again only after it has been healthy, so that one which keeps crashing causes one alert. One that
        // was just reset is in none of the three groups.
        let unwell = [&condition.failed[..], &situation.returning].concat();
        let has_resumed = reported.lost && !condition.lost;
        if has_resumed {
            *reported = condition;
        } else if !unwell.is_empty() && situation.healthy + unwell.len() >= situation.total {
            reported.failed.retain(|node| unwell.contains(node));
        }
        (has_resumed && !quiet).then_some(Alert::Back)
    }

    /// Returns when to evaluate the state again even if it does not change; `None` while no alert is pending.
    pub fn next_look(&self, now: Timestamp, grace: Duration) -> Option<Duration> {
        let left = grace.saturating_sub(now.since(self.worse_since?));
        Some(if left.is_zero() { QUIET_LOOK } else { left })
    }
}

/// A handle to the choice whether alerts are on, and to their rules. It is `Copy`.
#[derive(Clone, Copy, Debug)]
pub struct Alerts {
    /// Stores [`ON`] or [`OFF`].
    choose: WriteSignal<String>,
    on: Signal<bool>,
    rules: Signal<AlertRules>,
    keep_rules: WriteSignal<String>,
}

impl Alerts {
    /// Restores the stored choice, if the browser still grants permission.
    pub fn from_browser() -> Self {
        let (chosen, choose, _) = keys::ALERTS.watch();
        let on = Memo::new(move |_| chosen.with(|chosen| chosen == ON) && Self::allowed());
        let (kept, keep_rules, _) = keys::ALERT_RULES.watch();
        let rules = Memo::new(move |_| kept.with(|kept| AlertRules::from_stored(kept)));
        Self { choose, on: on.into(), rules: rules.into(), keep_rules }
    }

    pub const fn rules(self) -> Signal<AlertRules> {
        self.rules
    }

    /// Changes the rules in every tab.
    pub fn set_rules(self, rules: AlertRules) {
        self.keep_rules.set(rules.to_stored());
    }

    fn allowed() -> bool {
        Self::offered() && Notification::permission() == NotificationPermission::Granted
    }

    /// Returns whether this browser supports notifications. On plain http it does so only for localhost.
    pub fn offered() -> bool {
        js_sys::Reflect::has(&js_sys::global(), &"Notification".into()).unwrap_or(false)
    }

    pub const fn on(self) -> Signal<bool> {
        self.on
    }

    pub fn turn_off(self) {
        self.choose.set(OFF.to_owned());
    }

    /// Asks the user for permission, and displays `first` as the first notification, because only that shows whether this
    /// device displays any. Calls `refused` with the reason if there will be none.
    pub fn turn_on(self, first: String, refused: impl FnOnce(NoAlerts) + 'static) {
        spawn_local(async move {
            if !Self::allowed()
                && Self::offered()
                && let Ok(asked) = Notification::request_permission()
            {
                // The result is ignored, because only the permission matters.
                let _ = JsFuture::from(asked).await;
            }
            if !Self::allowed() {
                return refused(NoAlerts::Refused);
            }
            if let Err(why) = notify(&first).await {
                return refused(why);
            }
            // The user may have left the page while the browser asked.
            if self.choose.try_set(ON.to_owned()).is_some() {
                keys::ALERTS.write(ON);
            }
        });
    }

    /// Lets one tab of the browser check the nodes while it is hidden, as long as alerts are on. Ends with the current
    /// owner. Returns whether this is that tab.
    fn watch_while_hidden(self, api: ApiService) -> Signal<bool> {
        let claim = StoredValue::new_local(None::<Lock>);
        let watches = RwSignal::new(false);
        on_cleanup(move || api.client().watch_while_hidden(false));
        Effect::new(move |before: Option<bool>| {
            let now = self.on.get();
            if now {
                let granted = move || {
                    api.client().watch_while_hidden(true);
                    // The page may have been closed meanwhile.
                    watches.try_set(true);
                };
                claim.set_value(Lock::claim(LOCK, granted));
            } else if before == Some(true) {
                claim.set_value(None);
                watches.set(false);
                api.client().watch_while_hidden(false);
            }
            now
        });
        watches.into()
    }

    /// Sends a notification for every change of the cluster that justifies one, with the text that `sentence` returns.
    /// Marks the tab's icon while a node is failed. Of several tabs, one sends the notifications. Ends with the current
    /// owner, and says so.
    pub fn watch(self, api: ApiService, situation: SituationStore, sentence: impl Fn(&Situation) -> String + 'static) {
        let (store, situation) = (situation, situation.now());
        let watches = self.watch_while_hidden(api);
        let schedule = StoredValue::new(AlertSchedule::default());
        let (again, waits) = (RwSignal::new(()), StoredValue::new(false));
        // Connections return one by one, and each that is late would look like a failure.
        let reconnecting = [
            Signal::derive(move || store.circumstances().offline),
            Signal::derive(move || situation.with(|now| now.kind() == Kind::Offline)),
            Signal::derive(move || situation.with(|now| !now.apart().is_empty())),
        ]
        .map(use_aftermath);
        Effect::new(move |_| {
            again.track();
            if !self.on.get() {
                return schedule.set_value(AlertSchedule::default());
            }
            if reconnecting.iter().any(Signal::get) {
                return;
            }
            let (rules, now) = (self.rules.get(), api.now());
            let grace = rules.grace().max(SETTLES_WITHIN);
            // A failure that a drill simulates is no reason for an alert. A real one is reported afterwards.
            let quiet = rules.is_quiet(minute_of_day()) || api.has_effects_of_drills();
            let due = situation.with(|situation| {
                // A device that has a network and reaches nothing watches nothing, and the site may be down for everybody.
                let is_blind = situation.kind() == Kind::Offline && !store.circumstances().offline;
                let news = if is_blind { News::Unreachable } else { situation.news.clone() };
                let judged = Situation { news, ..situation.clone() };
                let due = schedule.try_update_value(|schedule| schedule.look(&judged, now, grace, quiet));
                due.flatten().map(|_| sentence(situation))
            });
            if let Some(text) = due.filter(|_| watches.get_untracked()) {
                // The permission may have been revoked meanwhile. Then no notification is wanted.
                spawn_local(async move {
                    let _ = notify(&text).await;
                });
            }
            let next = schedule.with_value(|schedule| schedule.next_look(now, grace));
            if let Some(next) = next.filter(|_| !waits.get_value()) {
                waits.set_value(true);
                let look = move || {
                    waits.set_value(false);
                    again.set(());
                };
                set_timeout(look, next);
            }
        });
        Effect::new(move |_| mark_icon(self.on.get() && situation.with(|situation| !situation.down.is_empty())));
        let has_to_tell = Arc::new(AtomicBool::new(false));
        let is_watching = Arc::clone(&has_to_tell);
        Effect::new(move |_| is_watching.store(self.on.get() && watches.get(), Ordering::Relaxed));
        on_cleanup(move || {
            mark_icon(false);
            // Silence must not be taken for good news.
            if has_to_tell.load(Ordering::Relaxed) {
                let text = untrack(|| maintenance().watch_ended);
                spawn_local(async move {
                    let _ = notify(text).await;
                });
            }
        });
    }
}

/// Returns the minute of the day in the user's time zone.
fn minute_of_day() -> u16 {
    let now = js_sys::Date::new_0();
    // The result is below 1,440.
    (now.get_hours() * 60 + now.get_minutes()) as u16
}

/// The title of every notification.
const TITLE: &str = "VCube-Raft";

/// Displays a notification of its own. It has no tag: a notification with the tag of an earlier one replaces it without a
/// sound on most systems. Chrome on Android displays only notifications of a service worker.
///
/// `use_web_notification` of leptos-use 0.20 is not used, because it requests permission as soon as it is created,
/// and panics in such browsers.
async fn notify(text: &str) -> Result<(), NoAlerts> {
    let options = NotificationOptions::new();
    options.set_body(text);
    if Notification::new_with_options(TITLE, &options).is_ok() {
        return Ok(());
    }
    if site_copy::display_notification(TITLE, &options).await { Ok(()) } else { Err(NoAlerts::Unsupported) }
}

/// Replaces the tab's icon by a marked one, or restores the original, which is kept in an attribute.
fn mark_icon(marked: bool) {
    let Some(link) = document().query_selector("link[rel=icon]").ok().flatten() else { return };
    const PLAIN: &str = "data-plain";
    let plain = link.get_attribute(PLAIN).or_else(|| link.get_attribute("href")).unwrap_or_default();
    let shown = if marked { MARKED_ICON } else { &plain };
    // This fails only for an invalid attribute name.
    let _ = link.set_attribute(PLAIN, &plain);
    let _ = link.remove_attribute("integrity");
    let _ = link.set_attribute("href", shown);
}

/// The product's icon with a disc in the colour of a failed node.
const MARKED_ICON: &str = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 24 24'%3E%3Cpath d='M12 2 21 7v10l-9 5-9-5V7Zm0 0v10m9-5-9 5m-9-5 9 5m0 0v10' fill='none' stroke='%231f4fd8' stroke-width='1.6' stroke-linejoin='round'/%3E%3Ccircle cx='18' cy='6' r='6' fill='%23c4122d' stroke='%23fff' stroke-width='1.5'/%3E%3C/svg%3E";

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the situation of three nodes of which the others are being checked or are coming back.
    fn nodes(healthy: usize, failed: usize) -> Situation {
        let down: Vec<usize> = (0..failed).collect();
        let news = match (healthy, failed) {
            (3, _) => News::Well,
            (0, 0) => News::Checking,
            (_, 0) => News::ComingBack(vec![0]),
            (_, 1) => News::Down(down.clone()),
            (_, 2) => News::Stopped,
            _ => News::Unreachable,
        };
        Situation { news, healthy, total: 3, down, ..Situation::unknown() }
    }

    const OFF: Duration = Duration::ZERO;

    /// Returns the alerts for a sequence of states, which are given with their times in seconds.
    fn reported(steps: &[(u64, Situation)], grace: Duration, quiet: impl Fn(u64) -> bool) -> Vec<(u64, Alert)> {
        let mut schedule = AlertSchedule::default();
        let mut look = |(at, situation): &(u64, Situation)| {
            let alert = schedule.look(situation, Timestamp::from_millis(at * 1_000), grace, quiet(*at));
            alert.map(|alert| (*at, alert))
        };
        steps.iter().filter_map(&mut look).collect()
    }

    #[test]
    fn a_node_that_fails_is_told_once_and_what_was_so_before_anybody_watched_is_not() {
        let steps = [(0, nodes(0, 0)), (1, nodes(3, 0)), (2, nodes(2, 1)), (3, nodes(2, 1))];
        assert_eq!(reported(&steps, OFF, |_| false), [(2, Alert::NodeFailed)]);
        assert_eq!(reported(&[(0, nodes(0, 0)), (1, nodes(2, 1))], OFF, |_| false), []);
    }

    #[test]
    fn an_outage_is_told_once_and_the_return_of_the_last_node_too() {
        let steps = [(0, nodes(2, 1)), (1, nodes(0, 3)), (2, nodes(0, 3)), (3, nodes(1, 2))];
        assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NoQuorum)]);
        let steps = [(0, nodes(3, 0)), (1, nodes(2, 1)), (2, nodes(2, 0)), (3, nodes(3, 0))];
        assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NodeFailed), (3, Alert::Back)]);
    }

    #[test]
    fn trouble_that_ends_within_the_grace_is_never_told_and_neither_is_its_end() {
        let grace = Duration::from_secs(30);
        let short = [(0, nodes(3, 0)), (5, nodes(2, 1)), (20, nodes(2, 0)), (40, nodes(3, 0))];
        assert_eq!(reported(&short, grace, |_| false), []);
        let long = [(0, nodes(3, 0)), (5, nodes(2, 1)), (34, nodes(2, 1)), (35, nodes(2, 1))];
        assert_eq!(reported(&long, grace, |_| false), [(35, Alert::NodeFailed)]);
    }

    #[test]
    fn in_quiet_hours_nothing_is_told_and_what_lasts_is_told_when_they_end() {
        let steps = [(0, nodes(3, 0)), (5, nodes(2, 1)), (90, nodes(2, 1)), (100, nodes(2, 1))];
        assert_eq!(reported(&steps, OFF, |at| at < 100), [(100, Alert::NodeFailed)]);
        let over = [(0, nodes(3, 0)), (5, nodes(2, 1)), (90, nodes(3, 0)), (100, nodes(3, 0))];
        assert_eq!(reported(&over, OFF, |at| at < 100), []);
    }

    #[test]
    fn while_something_waits_to_be_told_the_next_look_is_at_the_end_of_the_grace() {
        let (at, grace) = (|second: u64| Timestamp::from_millis(second * 1_000), Duration::from_secs(30));
        let mut schedule = AlertSchedule::default();
        schedule.look(&nodes(3, 0), at(0), grace, false);
        assert_eq!(schedule.next_look(at(0), grace), None);
        schedule.look(&nodes(2, 1), at(10), grace, false);
        assert_eq!(schedule.next_look(at(12), grace), Some(Duration::from_secs(28)));
        assert_eq!(schedule.next_look(at(90), grace), Some(QUIET_LOOK), "quiet hours delay the alert");
    }

    #[test]
    fn a_second_failure_is_told_although_something_else_has_been_amiss_since_the_first() {
        for news in [News::Slow(vec![1]), News::Cut(1, 2), News::Duplicate(1, 2)] {
            let amiss = Situation { news, ..nodes(3, 0) };
            let steps = [(0, amiss.clone()), (1, nodes(1, 2)), (2, amiss), (3, nodes(2, 1))];
            assert_eq!(
                reported(&steps, OFF, |_| false),
                [(1, Alert::NoQuorum), (2, Alert::Back), (3, Alert::NodeFailed)]
            );
        }
    }

    #[test]
    fn a_node_that_fails_while_another_is_coming_back_is_told_and_a_relapse_is_not() {
        let with =
            |down: usize, returning: usize| Situation { down: vec![down], returning: vec![returning], ..nodes(1, 1) };
        let steps =
            [(0, nodes(3, 0)), (1, nodes(2, 1)), (2, with(1, 0)), (3, with(0, 1)), (4, nodes(2, 1)), (5, with(1, 0))];
        assert_eq!(reported(&steps, OFF, |_| false), [1, 2, 5].map(|at| (at, Alert::NodeFailed)));
    }

    #[test]
    fn that_bookings_have_resumed_is_told_although_a_node_stays_down() {
        let steps = [(0, nodes(3, 0)), (1, nodes(1, 2)), (2, nodes(2, 1)), (3, nodes(2, 1)), (4, nodes(1, 2))];
        assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NoQuorum), (2, Alert::Back), (4, Alert::NoQuorum)]);
    }

    #[test]
    fn a_node_that_is_cut_off_from_the_others_is_told_like_one_that_is_down() {
        let apart = Situation { news: News::Apart(vec![2]), ..nodes(3, 0) };
        let steps = [(0, nodes(3, 0)), (1, apart.clone()), (2, apart), (3, nodes(3, 0))];
        assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NodeFailed), (3, Alert::Back)]);
    }
}
