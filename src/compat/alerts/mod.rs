//! Alerts by the released [`Situation`]. `monitor::Notifier` replaces them.

mod schedule;
mod tests;

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::incident::SETTLES_WITHIN;
use super::situation::Situation;
use super::situation::store::SituationStore;
use super::situation::store::failing_calls;
use crate::api_service::ApiService;
use crate::api_service::failover::NodeState;
pub use crate::operator::alerts::{Alerts, NoAlerts};
use crate::operator::alerts::{keep_pending, mark_icon, minute_of_day, notify, pending_for};
use crate::store::cluster::ClusterStore;
use monitor::RECONNECTS_WITHIN;
pub use schedule::{Alert, AlertSchedule};
use schedule::{Evidence, Trouble};

#[doc(hidden)]
impl Alerts {
    /// Sends a notification for every change of the cluster that justifies one, with the text that `sentence` returns.
    /// Marks the tab's icon while a node is lost or bookings are stopped. Of several tabs, one sends the notifications. Ends with the current
    /// owner, and says so.
    pub fn watch(self, api: ApiService, situation: SituationStore, sentence: impl Fn(&Situation) -> String + 'static) {
        let (store, situation) = (situation, situation.now());
        let watches = self.watch_while_hidden(api);
        // This page needs a moment of its own to find out how things stand.
        let longest = self.rules().get_untracked().grace().saturating_sub(RECONNECTS_WITHIN);
        let schedule = StoredValue::new(AlertSchedule::after(pending_for(api).map(|waited| waited.min(longest))));
        let cluster = use_context().unwrap_or_else(|| ClusterStore::follow(api));
        let failing = failing_calls(cluster);
        let again = Trigger::new();
        Effect::new(move |_| {
            again.track();
            if !self.on().get() {
                return schedule.set_value(AlertSchedule::default());
            }
            let (rules, now) = (self.rules().get(), api.now());
            let grace = rules.grace().max(SETTLES_WITHIN);
            // A failure that a drill simulates is no reason for an alert. A real one is reported afterwards.
            let quiet = rules.is_quiet(minute_of_day()) || api.has_effects_of_drills();
            let evidence = evidence(store, cluster, &failing.read());
            let due = situation.with(|situation| {
                let due =
                    schedule.try_update_value(|schedule| schedule.look_with(situation, &evidence, now, grace, quiet));
                due.flatten().map(|_| sentence(situation))
            });
            if let Some(text) = due.filter(|_| watches.get_untracked()) {
                // The permission may have been revoked meanwhile. Then no notification is wanted.
                spawn_local(async move {
                    let _ = notify(&text).await;
                });
            }
            if watches.get() {
                keep_pending(api, schedule.with_value(AlertSchedule::is_pending));
            }
            let next = schedule.with_value(|schedule| schedule.next_look(now, grace));
            if let Some(timer) = next.and_then(|next| set_timeout_with_handle(move || again.notify(), next).ok()) {
                on_cleanup(move || timer.clear());
            }
        });
        Effect::new(move |_| {
            let is_amiss =
                |now: &Situation| !now.down.is_empty() || !now.apart().is_empty() || now.kind().stops_bookings();
            mark_icon(self.on().get() && situation.with(is_amiss));
        });
        self.tell_when_watch_ends(watches);
    }
}

/// Returns what the schedule has to know about each node, and tracks that.
fn evidence(situation: SituationStore, cluster: ClusterStore, failing: &[usize]) -> Evidence {
    let (nodes, planned) = (cluster.standings().get(), cluster.in_maintenance());
    let mut evidence = Evidence { has_network: !situation.is_device_offline(), ..Evidence::default() };
    for node in nodes {
        let (index, is_alone) = (node.index, node.quorum == Some(false));
        if planned.contains(&index) || node.state == NodeState::Healthy && !is_alone {
            evidence.fine.push(index);
            continue;
        }
        let last_seen = cluster.node(index).and_then(|node| node.with_untracked(|node| node.last_seen));
        evidence.suspected.extend(last_seen.is_none().then_some(Trouble::Down(index)));
        evidence.suspected.extend(is_alone.then_some(Trouble::CutOff(index)));
        evidence.failing_calls.extend((node.state.is_down() && failing.contains(&index)).then_some(index));
    }
    evidence
}
