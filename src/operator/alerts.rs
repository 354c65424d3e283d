//! Alerts for operators who are not looking at the page: a browser notification, and a mark on the tab's icon. They
//! are off by default.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Notifier, Status};
use status_record::Incident;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Notification, NotificationOptions, NotificationPermission};

use super::alert_rules::AlertRules;
use super::drills::without_simulated;
use super::words::gateways::gateway_alert_text;
use super::words::incident::{alert_text, alert_text_in_drill};
use super::{Operator, browser_ms};
use crate::api_service::ApiService;
use crate::api_service::failover::Duration;
use crate::browser::lock::Lock;
use crate::browser::storage::keys;
use crate::config::topology;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::store::site_copy;

const ON: &str = "on";
const OFF: &str = "off";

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

    /// Returns whether this browser supports notifications. On plain http it does so only for localhost: elsewhere it may
    /// have the interface, but refuses the permission whatever its settings are.
    pub fn offered() -> bool {
        window().is_secure_context() && js_sys::Reflect::has(&js_sys::global(), &"Notification".into()).unwrap_or(false)
    }

    /// Says why notifications are not [offered](Self::offered).
    pub(crate) fn why_not_offered() -> &'static str {
        if window().is_secure_context() { monitor().alerts_unsupported } else { monitor().alerts_need_https }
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
    pub(crate) fn watch_while_hidden(self, api: ApiService) -> Signal<bool> {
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

    /// Marks the tab's icon while alerts are on and the cluster or a gateway has a problem, until the current owner is cleaned up.
    pub(super) fn mark_icon_during_problems(self, operator: Operator) {
        let of_cluster = operator.select(|status| status.problems.iter().any(|problem| problem.is_confirmed));
        let of_gateway = Memo::new(move |_| operator.history().gateway_outages().any(Incident::is_open));
        Effect::new(move |_| mark_icon(self.on.get() && (of_cluster.get() || of_gateway.get())));
    }

    /// Sends a notification if a problem has begun or ended. Of several tabs, the one that `watches` does. The `notifier` exists
    /// while alerts are on.
    pub(super) fn send(self, operator: Operator, notifier: &mut Option<Notifier>, status: &Status, watches: bool) {
        if !self.on.get() {
            *notifier = None;
            return;
        }

        let api = operator.api;
        let real = api.has_effects_of_drills().then(|| without_simulated(api, status, &operator.ids())).flatten();
        let words = if real.is_some() { alert_text_in_drill } else { alert_text };
        let status = real.as_ref().unwrap_or(status);

        let notifier = notifier.get_or_insert_with(|| Notifier::new(pending_for(api), api.now()));
        let rules = self.rules.get();
        let alert = notifier.poll(status, rules.grace(), rules.is_quiet(minute_of_day()), api.now());
        if !watches {
            return;
        }

        keep_pending(api, notifier.is_pending(api.now()));
        if let Some(alert) = alert {
            announce(words(&alert, status));
        }
    }

    /// Like [`Self::send`], for the gateways, whose records have just been read.
    pub(super) fn send_about_gateways(self, operator: Operator, notifier: &mut Notifier, watches: bool) {
        let (history, sources, now_ms) = (operator.history(), operator.sources(), operator.now_ms());
        let states = history.gateway_states(&topology::gateways(), &sources.in_doubt(), now_ms);

        let rules = self.rules.get();
        let alert = notifier.poll_gateways(&states, rules.grace(), rules.is_quiet(minute_of_day()), operator.api.now());
        if let Some(alert) = alert.filter(|_| watches) {
            announce(gateway_alert_text(&alert, &sources.without_nodes));
        }
    }

    pub(crate) fn tell_when_watch_ends(self, watches: Signal<bool>) {
        let has_to_tell = Arc::new(AtomicBool::new(false));
        let is_watching = Arc::clone(&has_to_tell);
        Effect::new(move |_| is_watching.store(self.on.get() && watches.get(), Ordering::Relaxed));
        on_cleanup(move || {
            mark_icon(false);
            // Silence must not be taken for good news.
            if has_to_tell.load(Ordering::Relaxed) {
                announce(untrack(|| maintenance().watch_ended).to_owned());
            }
        });
    }
}

fn announce(text: String) {
    spawn_local(async move {
        // The permission may have been revoked meanwhile. Then no notification is wanted.
        let _ = notify(&text).await;
    });
}

/// Returns for how long an alert of this browser has been pending.
pub(crate) fn pending_for(api: ApiService) -> Option<Duration> {
    let since_ms: u64 = keys::ALERT_PENDING.read()?.parse().ok()?;
    Some(Duration::from_millis(browser_ms(api).saturating_sub(since_ms)))
}

pub(crate) fn keep_pending(api: ApiService, is_pending: bool) {
    match (pending_for(api), is_pending) {
        (None, true) => keys::ALERT_PENDING.write(&browser_ms(api).to_string()),
        (Some(_), false) => keys::ALERT_PENDING.remove(),
        _ => {}
    }
}

/// Returns the minute of the day in the user's time zone.
pub(crate) fn minute_of_day() -> u16 {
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
pub(crate) async fn notify(text: &str) -> Result<(), NoAlerts> {
    let options = NotificationOptions::new();
    options.set_body(text);
    if Notification::new_with_options(TITLE, &options).is_ok() {
        return Ok(());
    }
    if site_copy::display_notification(TITLE, &options).await { Ok(()) } else { Err(NoAlerts::Unsupported) }
}

/// Replaces the tab's icon by a marked one, or restores the original, which is kept in an attribute.
pub(crate) fn mark_icon(marked: bool) {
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
