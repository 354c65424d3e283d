//! "Take out of service" and "Return to service": by the cluster where it has the feature, and otherwise by a line in
//! `config.json`.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Contact, NodeStatus, Remainder};

use super::service::{Evidence, FORGOTTEN_AFTER, Status, TAKEOVER_SHOWS_WITHIN};
use crate::api_service::endpoints::maintenance::MAX_REASON_CHARS;
use crate::api_service::failover::{Duration, Timestamp};
use crate::api_service::{ApiError, ApiService, needs_upgrade};
use crate::components::dialog::{Dialog, notice_dialog};
use crate::components::field::{Field, FieldKind};
use crate::config::rollout::READ_EVERY;
use crate::config::topology;
use crate::data::{Failure, Mutation};
use crate::hooks::use_polling;
use crate::i18n::errors::error_text;
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::operator::Operator;
use crate::operator::words::margin::doubt_about_unlisted;
use crate::operator::words::with_article;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::store::site_list::SiteList;
use crate::words::node_name;

/// How often the file is read while its line is displayed.
const READ_WHILE_WAITING_MS: u32 = 2_000;

/// For this time after a booking, further ones are expected.
const BUSY_FOR_MS: u64 = 30_000;

/// What the operator has asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Asked {
    index: usize,
    takes_out: bool,
    is_by_file: bool,
}

/// A handle to the controls. It is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct ServiceControls {
    api: ApiService,
    cluster: ClusterStore,
    operator: Operator,
    notices: NoticeStore,
    writes: Mutation,
    asked: RwSignal<Option<Asked>>,
    /// The nodes that cannot be taken out of service.
    needed: Memo<Vec<usize>>,
    /// What is typed as the reason. It stays after a refusal.
    reason: RwSignal<String>,
}

impl ServiceControls {
    pub fn new() -> Self {
        let (cluster, asked) = (expect_context::<ClusterStore>(), RwSignal::new(None));
        cluster.on_list_change(move || asked.set(None));
        let operator = expect_context::<Operator>();
        Self {
            api: expect_context(),
            cluster,
            operator,
            notices: expect_context(),
            needed: operator.select(|status| if status.is_checked() { status.not_spare() } else { Vec::new() }),
            writes: Mutation::new(),
            asked,
            reason: RwSignal::default(),
        }
    }

    /// Returns what the row of a node says about its maintenance, and tracks that. Only a node in maintenance tracks `now`.
    pub fn status(self, index: usize, node: &NodeStatus, now: Signal<Timestamp>) -> Option<Status> {
        let (own, said) = (self.operator.service_of(index), self.operator.progress_of(index));
        if own.is_none() && said.is_none() {
            return None;
        }
        let now_ms = self.api.wall_clock_ms(now.get()) as u64;
        let url = self.cluster.node(index)?.url;
        let began_ms = self.operator.maintenance_of(index).map(|maintenance| maintenance.began);
        let lasted = Duration::from_millis(now_ms.saturating_sub(began_ms.unwrap_or(now_ms)));
        let is_busy = self.operator.sources().last_booking_ms.is_some_and(|at| now_ms.abs_diff(at) < BUSY_FOR_MS);
        let is_new = node.seen_out_since.is_none_or(|at| now.get().since(at) < TAKEOVER_SHOWS_WITHIN);
        let evidence = Evidence {
            own,
            said,
            is_by_file: said.is_none() && self.is_by_file(&url),
            is_known_to_all: self.api.client().announces_maintenance(index) || lasted >= READ_EVERY,
            may_be_forgotten: lasted >= FORGOTTEN_AFTER,
            awaits_takeover: is_busy && is_new,
            can_be_spared: self.spare_without(index).is_some(),
            is_last_resort: self.operator.status().is_last_resort(index),
            is_last_way_to_leader: self.operator.status().last_ways_to_leader().contains(&index),
            are_bookings_in_doubt: self.operator.status().are_bookings_in_doubt(),
            is_majority_untold: self.operator.status().is_majority_untold(Some(index)),
            are_needs_hidden: self.operator.are_needs_hidden(),
            are_needs_unrecorded: self.operator.gateways().has_unrecorded,
            answers: node.contact != Contact::Lost,
            is_silent: node.is_silent(),
            runs_unreached: node.contact == Contact::Lost && !node.is_gone(),
        };
        evidence.status()
    }

    pub fn is_out(self, index: usize) -> bool {
        self.operator.is_out_of_service(index)
    }

    pub fn reason_of(self, index: usize) -> Option<String> {
        self.operator.maintenance_of(index)?.reason
    }

    fn is_by_file(self, url: &Arc<str>) -> bool {
        !self.api.offers_maintenance() || topology::in_maintenance().contains(url)
    }

    /// Returns whether it takes a line of the file to return a node to service. What the cluster has begun, only the cluster can end,
    /// also once some node has a version without maintenance.
    fn is_held_by_file(self, index: usize, url: &Arc<str>) -> bool {
        let may_be_in_other_file =
            !self.api.offers_maintenance() && !self.api.client().is_listed_for_maintenance(index);
        may_be_in_other_file || topology::in_maintenance().contains(url)
    }

    fn spare_without(self, index: usize) -> Option<usize> {
        self.operator.status().without(index)
    }

    /// Returns why the node at `index` cannot be taken out of service now; `None` if it can.
    pub fn obstacle(self, index: usize) -> Option<String> {
        let is_needed = self.needed.read().contains(&index) && !self.is_out(index);
        is_needed.then(|| self.refusal(index))
    }

    /// Returns why the cluster needs the node at `index`, with the others that this browser knows to be missing.
    fn refusal(self, index: usize) -> String {
        if self.operator.status().is_needed_until_bookings_work(index) {
            return until_bookings_work(index, &self.operator.status());
        }

        let (text, mut others) = (maintenance(), self.operator.status().missing());
        others.retain(|other| *other != index);
        let missing = (!others.is_empty()).then(|| text.missing.sentence([&with_article(&others)]));
        let doubt = doubt_about_unlisted(&self.operator.status());
        let remedy = match self.operator.status().remainder(index) {
            _ if self.operator.status().size == self.operator.status().needed() => text.too_small.to_owned(),
            _ if doubt.is_some() => text.complete_list.to_owned(),
            Some(Remainder::NoWayToLeader) => format!("{} {}", problems().may_not_forward, text.repair_others),
            Some(Remainder::TravellersUnserved) => format!("{} {}", text.relied_on, text.repair_others),
            Some(Remainder::Majority(_)) => text.refused_by_cluster.fill([&node_name(index)]),
            _ => text.refused.fill([&node_name(index)]),
        };
        missing.into_iter().chain(doubt).chain([remedy]).collect::<Vec<_>>().join(" ")
    }

    pub fn is_pending(self, index: usize) -> bool {
        self.cluster.node(index).is_some_and(|node| self.writes.is_pending(&node.url))
    }

    /// Handles the button of a row. Returning a node needs no confirmation.
    pub fn press(self, index: usize, takes_out: bool) {
        let Some(node) = self.cluster.node(index) else { return };
        // The row may show a change before its answer has come. A repetition of it could overtake the next one.
        if untrack(|| self.is_pending(index)) {
            return self.notices.info(maintenance().still_pending.fill([&node_name(index)]));
        }

        // With a long interval, or the refresh off, the margin may be minutes old. The dialog follows the answers.
        if takes_out {
            self.operator.refresh();
        }

        let is_by_file = if takes_out { self.is_by_file(&node.url) } else { self.is_held_by_file(index, &node.url) };
        let asked = Asked { index, takes_out, is_by_file };
        // Without its id, there is nothing to confirm, but a node that is needed is still refused.
        let is_named = untrack(|| self.operator.id_in_cluster(index)).is_some();
        let is_needed = self.needed.read_untracked().contains(&index);
        if takes_out && (is_named || is_needed) || asked.is_by_file {
            self.asked.set(Some(asked))
        } else {
            self.send(asked)
        }
    }

    fn send(self, Asked { index, takes_out, .. }: Asked) {
        let (api, text, name) = (self.api, maintenance(), node_name(index));
        let Some(node) = self.cluster.node(index) else { return };
        let Some(id) = untrack(|| self.operator.id_in_cluster(index)) else {
            return self.notices.error(text.unknown_id.fill([&name]));
        };
        if untrack(|| self.operator.status().is_stopped()) {
            self.notices.info(text.needs_majority);
        }

        let reason =
            Some(self.reason.get_untracked().trim().to_owned()).filter(|reason| takes_out && !reason.is_empty());
        let request = match &reason {
            Some(reason) => api.begin_maintenance_because(&id, reason),
            None if takes_out => api.begin_maintenance(&id),
            None => api.end_maintenance(&id),
        };
        let call = async move {
            let result = request.await;
            // The client learns of it as that of every other page does.
            spawn_local(async move { api.client().perform_health_check().await });
            result
        };
        self.writes.run(&Arc::clone(&node.url), call, move |result| match result {
            Ok(absences) => {
                if reason.is_some() && !absences.nodes.iter().any(|absence| absence.reason() == reason) {
                    self.notices.info(text.reason_not_kept);
                }
                self.reason.try_set(String::new());
                self.operator.hear_of_absences(absences);
                let words = if takes_out { text.taken_out.fill([&name]) } else { text.given_back.sentence([&name]) };
                if !takes_out && node.with_untracked(|node| node.state.is_down()) {
                    self.notices.info(format!("{words} {}", text.not_running));
                } else {
                    self.notices.announce(words);
                }
            }
            Err(Failure::Rejected(error @ ApiError::Refused { status: 409, .. })) if !needs_upgrade(&error) => {
                // The list may have changed meanwhile.
                let refusal = untrack(|| Some(self.refusal(self.cluster.index_of(&node.url)?)));
                self.notices.error(refusal.unwrap_or_else(|| text.refused.fill([&name])));
            }
            Err(Failure::Unknown(_)) => self.notices.error(text.unknown.fill([&name])),
            Err(failure) => self.notices.error(error_text(failure.error())),
        });
    }

    /// Returns the line of `config.json` that does what the operator has asked for.
    fn line(self, asked: Asked) -> String {
        let urls = self.cluster.urls();
        // A node that only the cluster has taken out of service must not get into the file.
        let is_in_file =
            |index: usize| self.cluster.is_out_of_service(index) && self.is_held_by_file(index, &urls[index]);
        let is_out = |index: usize| if index == asked.index { asked.takes_out } else { is_in_file(index) };
        let out: Vec<String> = urls
            .iter()
            .enumerate()
            .filter(|(index, _)| is_out(*index))
            .map(|(_, url)| topology::address_of(url))
            .collect();
        format!("\"maintenance\": {}", serde_json::to_string(&out).unwrap_or_default())
    }

    /// Renders the confirmation, the refusal, and the steps for the file. Which one is open follows the state of the cluster.
    pub fn dialogs(self) -> impl IntoView {
        let asked = self.asked;
        let spare = Memo::new(move |_| asked.get().and_then(|asked| self.spare_without(asked.index)));
        let is = move |wanted: fn(Asked, bool) -> bool| {
            Signal::derive(move || {
                asked.get().is_some_and(|asked| wanted(asked, asked.takes_out && spare.get().is_none()))
            })
        };
        let name = move || asked.get().map(|asked| node_name(asked.index)).unwrap_or_default();
        let close = Callback::new(move |()| asked.set(None));
        let is_too_long = move || self.reason.read().trim().chars().count() > MAX_REASON_CHARS;
        let problem = Signal::derive(move || {
            if is_too_long() { maintenance().reason_too_long.number(MAX_REASON_CHARS as u64) } else { String::new() }
        });
        let accept = move |()| {
            if !untrack(is_too_long)
                && let Some(asked) = asked.try_update(Option::take).flatten()
            {
                self.send(asked);
            }
        };
        let is_majority_untold =
            move || self.operator.status().is_majority_untold(asked.get().map(|asked| asked.index));
        let warning = Memo::new(move |_| {
            warning_for_travellers(asked.get()?.index, &self.operator.status(), self.operator.may_have_unknown_needs())
        });
        let successors = Memo::new(move |_| {
            bad_successors(asked.get().filter(|asked| asked.takes_out)?.index, &self.operator.status())
        });
        let risk = move || match spare.get() {
            Some(count @ 1..) if !is_majority_untold() => maintenance().to_spare.of(count).number(count as u64),
            _ => maintenance().none_to_spare.to_owned(),
        };
        let by_file = is(|asked, is_refused| asked.is_by_file && !is_refused);
        self.wait_for_file(by_file);
        let takes_out = move || asked.get().is_some_and(|asked| asked.takes_out);
        let file_title = move || {
            (if takes_out() { maintenance().file_title } else { maintenance().file_back_title }).fill([&name()])
        };
        let steps = view! {
            <p>{move || maintenance().file_steps}</p>
            <p>
                <code class="line-to-copy" data-testid="maintenance-line">
                    {move || asked.get().map(|asked| self.line(asked))}
                </code>
            </p>
            <p hidden=move || !takes_out()>{move || format!("{} {}", risk(), maintenance().file_limit)}</p>
            <p class="dialog-warning" hidden=move || successors.read().is_none()>{successors}</p>
            <p hidden=move || !takes_out() || !is_majority_untold()>{move || maintenance().untold}</p>
        };
        let refusal = view! {
            <p data-testid="maintenance-refused">{move || asked.get().map(|asked| self.refusal(asked.index))}</p>
        };
        let refused_title = Signal::derive(move || maintenance().refused_title.fill([&name()]));
        let close_label = Signal::derive(move || maintenance().close.to_owned());
        view! {
            <Dialog
                open=is(|asked, is_refused| !asked.is_by_file && !is_refused)
                title=Signal::derive(move || maintenance().title.fill([&name()]))
                on_cancel=close
                on_accept=Callback::new(accept)
                no=Signal::derive(move || maintenance().cancel)
                yes=Signal::derive(move || maintenance().accept)
            >
                <p>{move || maintenance().effect.fill([&name()])}</p>
                <p class:dialog-warning=move || warning.read().is_some()>
                    {move || warning.get().unwrap_or_else(|| maintenance().unnoticed.to_owned())}
                </p>
                <p>{risk}</p>
                <Field
                    id="maintenance-reason"
                    kind=FieldKind::TEXT.optional()
                    label=Signal::derive(move || maintenance().reason.to_owned())
                    value=self.reason
                    problem=problem
                />
            </Dialog>
            {notice_dialog(is(|_, is_refused| is_refused), refused_title, close_label, close, refusal.into_any())}
            {notice_dialog(by_file, Signal::derive(file_title), close_label, close, steps.into_any())}
        }
    }

    /// Reads the file often while its line is displayed or it may name a node, and closes the dialog when the line has been written.
    fn wait_for_file(self, is_shown: Signal<bool>) {
        // A gateway marks a node as soon as its file names it, which this page may have yet to read.
        let may_be_named =
            move |index| !topology::in_maintenance().is_empty() || self.operator.progress_of(index).is_none();
        let is_open = Memo::new(move |_| is_shown.get() || self.cluster.out_of_service().into_iter().any(may_be_named));
        let pause = Signal::derive(move || if is_open.get() { READ_WHILE_WAITING_MS } else { 0 });
        let was_open = StoredValue::new(false);
        let site = expect_context::<SiteList>();
        use_polling(pause, move || async move {
            // Once more after the dialog has closed.
            if was_open.try_update_value(|was| std::mem::replace(was, is_open.get_untracked()) || *was) == Some(true) {
                site.read_now();
            }
        });
        Effect::new(move |_| {
            let is_done = |asked: Asked| asked.takes_out == self.cluster.is_out_of_service(asked.index);
            if self.asked.get().is_some_and(is_done) {
                self.asked.set(None);
            }
        });
    }
}

/// Returns what travellers may notice when the node at `index` is taken out of service.
fn warning_for_travellers(index: usize, status: &monitor::Status, may_have_unknown_needs: bool) -> Option<String> {
    let text = maintenance();
    let stood_in = status.needs.stand_ins.contains(&index).then(|| text.has_stood_in.sentence([&node_name(index)]));
    let unknown = || may_have_unknown_needs.then(|| text.may_be_noticed.to_owned());
    let mut warnings: Vec<String> = stood_in.or_else(unknown).into_iter().collect();
    if let Some(warning) = bad_successors(index, status) {
        warnings.push(warning);
        let can_take_over = |other: usize| status.can_lead(other).is_ok() && !status.would_lead_badly(other);
        warnings.extend((0..status.nodes.len()).any(can_take_over).then(|| text.choose_successor.to_owned()));
    }
    (!warnings.is_empty()).then(|| warnings.join(" "))
}

/// Returns a warning if the node at `index` leads, and the cluster may choose a bad leader in its place.
fn bad_successors(index: usize, status: &monitor::Status) -> Option<String> {
    let bad = status.bad_successors_of(index);
    (!bad.is_empty()).then(|| maintenance().bad_successors.of(bad.len()).sentence([&with_article(&bad)]))
}

/// Returns why the node at `index` is kept while bookings fail, and what else can be tried.
fn until_bookings_work(index: usize, status: &monitor::Status) -> String {
    let text = maintenance();
    if status.leading() == Some(index) && (0..status.nodes.len()).any(|other| status.can_lead(other).is_ok()) {
        return format!("{} {}", text.until_bookings_work, text.try_other_leader);
    }
    text.until_bookings_work.to_owned()
}

#[cfg(test)]
mod tests {
    use monitor::{Fault, Key};

    use super::*;
    use crate::operator::examples::{changed, english, problem, well};

    /// Regression test: "Travellers notice nothing", and a slow node took over.
    #[test]
    fn taking_the_leader_out_warns_of_a_slow_node_that_may_take_over() {
        let slow = problem(Key::Slow(2), Fault::Slow(Duration::from_millis(900)));
        let status = changed(well(5), |status| status.nodes[2].problems.push(slow));
        let leader = status.leading().unwrap();
        let said = |index, status: &monitor::Status| {
            english(|| warning_for_travellers(index, status, false).unwrap_or_default())
        };

        assert_eq!([said(leader, &well(5)), said(2, &status)], [""; 2]);
        assert_eq!(
            said(leader, &status),
            "Node 2 has a problem, or has just had one, and may become the leader. Bookings may then be slow, or fail. \
             First select “Replace the leader” on the page Cluster."
        );
    }
}
