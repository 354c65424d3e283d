//! One node in one line: its name, state, response time, last checks and controls. On a narrow screen it is a card.

use std::sync::Arc;

use leptos::prelude::*;
use leptos_router::components::A;
use monitor::NodeStatus;

use super::service::Status;
use super::service_controls::ServiceControls;
use super::view_order::MANY;
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{Duration, FailureReason, Timestamp};
use crate::components::check_bar::{CheckMarks, bars};
use crate::config::topology;
use crate::hooks::is_repeated_click;
use crate::i18n::connection::connection;
use crate::i18n::format;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::i18n::problems::problems;
use crate::i18n::template::capitalised;
use crate::operator::Operator;
use crate::operator::clock::ProblemClock;
use crate::operator::words::node::{appearance, excused, problem_names, response};
use crate::routes::node_page;
use crate::store::cluster::{ClusterStore, NodeHandle};
use crate::store::site_list::SiteList;
use crate::words::{
    age, checks_summary, has_passed_as_foreign, identity_words, is_stale, node_name, reason, slower_than,
};

/// The context shared by all rows.
#[derive(Clone, Copy)]
pub struct RowContext {
    pub(super) service: ServiceControls,
    pub(super) site: SiteList,
    pub(super) clock: ProblemClock,
    pub store: ClusterStore,
    pub operator: Operator,
    /// The present time, updated about once a second.
    pub now: Signal<Timestamp>,
    /// The expected interval between checks.
    pub interval: Signal<Duration>,
    /// The node that is being checked at the operator's request.
    pub busy: Signal<Option<usize>>,
    pub on_switch: Callback<usize>,
    pub on_reset: Callback<usize>,
    pub on_follow: Callback<usize>,
}

/// The values of one row. They are derived signals and not memos: rendering an unchanged text does not touch the DOM,
/// whereas with a hundred rows thousands of memos would be notified of every check.
#[derive(Clone)]
struct Cells {
    row: RowContext,
    node: NodeHandle,
}

impl Cells {
    fn text(&self, read: fn(&NodeSnapshot) -> String) -> impl Fn() -> String + use<> {
        let node = self.node.clone();
        move || node.with(read)
    }

    /// Returns a text that is omitted in a large cluster, where the style sheet hides it and it need not be computed.
    fn unless_many(&self, text: impl Fn() -> String + Send + Sync + 'static) -> Signal<String> {
        let nodes = self.row.store.nodes();
        Signal::derive(move || if nodes.with(|nodes| nodes.len() >= MANY) { String::new() } else { text() })
    }

    /// Returns what the list says about the machine, such as its address.
    fn listed(&self, read: fn(&str) -> String) -> impl Fn() -> String + use<> {
        let id = Arc::clone(&self.node.url);
        move || read(&id)
    }

    /// Returns whether the gateways disagree about the machine. No action is offered on it then.
    fn is_in_doubt(&self) -> Signal<bool> {
        let site = self.row.site;
        let id = Arc::clone(&self.node.url);
        Signal::derive(move || site.is_in_doubt(&id))
    }

    fn is(&self, read: fn(&NodeSnapshot) -> bool) -> Signal<bool> {
        let node = self.node.clone();
        Signal::derive(move || node.with(read))
    }
}

/// A node with what an operator has to know about it, and its controls.
#[component]
pub fn NodeRow(
    /// The node.
    node: NodeHandle,
    /// The context shared by all rows.
    row: RowContext,
    /// Returns the position, from 1, of the node at a URL in the displayed list.
    position: Callback<Arc<str>, usize>,
    /// The total number of rows, including those that are not rendered.
    #[prop(into)]
    total: Signal<usize>,
) -> impl IntoView {
    let place = node.url.clone();
    let index = node.part(|node| node.index);
    let state = node.part(|node| node.state);
    // The preferred target of requests does not count as in use while it is known to fail or while the user's own
    // network is down.
    let current = row.store.part(|overview| overview.current.filter(|_| overview.local_fault.is_none()));
    let preferred = row.store.part(|overview| overview.preferred);
    let is_current = Memo::new(move |_| current.get() == Some(index.get()) && !state.get().is_down());
    let is_preferred = Memo::new(move |_| preferred.get() == Some(index.get()));
    let last_checked = node.part(|node| node.last_checked);
    let stale = Memo::new(move |_| {
        let since = last_checked.get().map(|at| row.now.get().since(at));
        is_stale(since, row.interval.get())
    });
    let slow = node.part(|node| node.slower.is_some());
    let status = row.operator.node(index);
    // One that was returned to service cannot catch up while it has a problem.
    let service = Memo::new(move |_| {
        status.with(|node| row.service.status(index.get(), node, row.now).filter(|_| node.problems.is_empty()))
    });
    let cells = Cells { row, node };
    let foreign = cells.is(|node| node.foreign);
    let same_as = cells.text(|node| node.same_as.map_or_else(String::new, |first| first.to_string()));
    view! {
        <li
            class="node"
            class:is-needed=move || service.get().is_some_and(|status| status.is_needed)
            aria-setsize=move || total.get().to_string()
            aria-posinset=move || position.run(Arc::clone(&place)).to_string()
            data-testid="node"
            data-node-index=move || index.get().to_string()
            data-node-key=cells.listed(topology::key_of)
            data-node-url=cells.listed(topology::address_of)
            data-node-state=move || state.get().as_str()
            data-appearance=move || status.with(appearance).as_str()
            data-problems=move || status.with(problem_names)
            data-current=move || is_current.get().to_string()
            data-preferred=move || is_preferred.get().to_string()
            data-stale=move || stale.get().to_string()
            data-slow=move || slow.get().to_string()
            data-foreign=move || foreign.get().to_string()
            data-same-as=same_as
            data-maintenance=move || service.get().map(|status| status.progress.as_str())
        >
            {identity(&cells, index, is_current, is_preferred)}
            {condition(&cells, index, status, stale, service)}
            {latency(&cells, status)}
            {checks(&cells, index)}
            {ages(&cells, status)}
            {actions(&cells, index, is_preferred)}
        </li>
    }
}

fn identity(
    cells: &Cells,
    index: Memo<usize>,
    is_current: Memo<bool>,
    is_preferred: Memo<bool>,
) -> impl IntoView + use<> {
    let id = Arc::clone(&cells.node.url);
    let leader = cells.row.operator.select(|status| status.leader);
    let leads = move |leads: bool| {
        Signal::derive(move || leader.get().is_some_and(|leader| leader.node == index.get() && leader.leads == leads))
    };
    let tag = |shown: Signal<bool>, words: fn() -> &'static str| {
        view! {
            <span class="tag" hidden=move || !shown.get()>
                {move || words()}
            </span>
        }
        .into_any()
    };
    view! {
        <div class="node-id">
            <A attr:class="node-name" attr:data-testid="node-link" href=move || node_page(index.get(), &id)>
                {move || capitalised(&node_name(index.get()))}
            </A>
            <span class="node-tags">
                {tag(is_current.into(), || monitor().in_use)} {tag(is_preferred.into(), || monitor().preferred)}
                {tag(leads(true), || monitor().leader)} {tag(leads(false), || monitor().last_leader)}
            </span>
            <span class="node-url">{cells.listed(topology::address_of)}</span>
        </div>
    }
}

/// Returns the reason in plain words. The technical one is on the node's page.
fn reason_words(code: FailureReason) -> String {
    match code {
        // A gateway answers so in place of the node.
        FailureReason::Network | FailureReason::Status(502 | 504) => monitor().unreachable.to_owned(),
        code => reason(code),
    }
}

fn condition(
    cells: &Cells,
    index: Memo<usize>,
    status: Memo<NodeStatus>,
    stale: Memo<bool>,
    service: Memo<Option<Status>>,
) -> impl IntoView + use<> {
    let RowContext { clock, on_reset, service: controls, .. } = cells.row;
    let node = cells.node.clone();
    let is_in_doubt = cells.is_in_doubt();
    let detail = move || {
        if is_in_doubt.get() {
            return problems().row_in_doubt.to_owned();
        }
        if stale.get() && !node.with(|node| node.foreign) {
            return monitor().old_data.to_owned();
        }
        if let Some(service) = service.get() {
            let why = Some(service.why.to_owned()).filter(|why| !why.is_empty());
            return status.with(excused).into_iter().chain(why).collect::<Vec<_>>().join(", ");
        }
        if let Some(words) = node.with(identity_words) {
            return words;
        }
        // The reason for an earlier failure is on the node's page.
        node.with(|node| match node.reason.filter(|_| !node.state.usable()) {
            Some(code) => reason_words(code),
            None => slower_than(node).unwrap_or_default(),
        })
    };
    let words = move || match service.get() {
        Some(service) => service.words.to_owned(),
        None => clock.describe(&status.read()),
    };
    let planned_for = move || {
        let reason = service.get().and_then(|_| controls.reason_of(index.get()))?;
        Some(view! { <q class="maintenance-reason" data-testid="maintenance-reason" dir="auto">{reason}</q> })
    };
    let has_failed = cells.is(|node| node.state.is_in_trouble() || node.slower.is_some());
    view! {
        <div class="node-condition">
            <span class="node-state">
                <span class="dot" aria-hidden="true"></span>
                {words}
            </span>
            <span class="node-reason">{detail}</span>
            {planned_for}
            <button
                type="button"
                class="btn btn-quiet node-reset"
                class:is-needless=move || !has_failed.get() || service.get().is_some()
                data-testid="node-reset"
                aria-label=move || maintenance().reset_here.fill([&node_name(index.get())])
                on:click=move |_| on_reset.run(index.get_untracked())
            >
                {|| monitor().reset}
            </button>
        </div>
    }
}

fn latency(cells: &Cells, status: Memo<NodeStatus>) -> impl IntoView + use<> {
    let node = cells.node.clone();
    let took = move || status.with(|status| node.with(|node| response(node, status)));
    view! {
        <div class="node-cell node-cell-latency">
            <span class="cell-label">{|| monitor().latency}</span>
            <span class="cell-main" data-testid="node-latency">
                {took}
            </span>
        </div>
    }
}

fn checks(cells: &Cells, index: Memo<usize>) -> impl IntoView + use<> {
    let summary = cells
        .unless_many(cells.text(|node| checks_summary(&node.checks).unwrap_or_else(|| monitor().no_checks.to_owned())));
    let label = Signal::derive(move || format!("{}, {}: {}", monitor().checks, node_name(index.get()), summary.get()));
    view! {
        <div class="node-cell node-cell-checks">
            <CheckMarks bars=cells.node.part(|node| bars(&node.checks)) label=label />
        </div>
    }
}

/// Renders when the node last answered and when it was last checked, which is the same for a healthy one.
fn ages(cells: &Cells, status: Memo<NodeStatus>) -> impl IntoView + use<> {
    let now = cells.row.now;
    let of = |read: fn(&NodeSnapshot, &NodeStatus) -> Option<Timestamp>| {
        let node = cells.node.clone();
        // This page knows nothing about the time before it was opened.
        Memo::new(move |_| {
            let at = status.with(|status| node.with(|node| read(node, status)));
            at.map_or_else(|| format::ABSENT.to_owned(), |at| age(now.get().since(at)))
        })
    };
    let seen = of(|node, status| node.last_seen.filter(|_| !status.is_check_intercepted));
    let checked = of(|node, _| node.last_checked);
    view! {
        <div class="node-cell node-cell-ages">
            <span class="cell-label">{|| monitor().last_seen}</span>
            <span class="cell-main">{seen}</span>
            <span class="cell-more" class:visually-hidden=move || seen.get() == checked.get()>
                {|| monitor().last_checked} " " <span data-testid="node-last-checked">{checked}</span>
            </span>
        </div>
    }
}

fn actions(cells: &Cells, index: Memo<usize>, is_preferred: Memo<bool>) -> impl IntoView + use<> {
    let row = cells.row;
    let is_in_doubt = cells.is_in_doubt();
    let busy = Memo::new(move |_| row.busy.get() == Some(index.get()));
    let name = move || node_name(index.get());
    let is_out = Memo::new(move |_| row.service.is_out(index.get()));
    let service = move || if is_out.get() { maintenance().give_back } else { maintenance().take_out };
    let obstacle = Memo::new(move |_| row.service.obstacle(index.get()));
    let can_follow = cells.is(has_passed_as_foreign);
    let follow = move || {
        view! {
            <button
                type="button"
                class="btn btn-quiet"
                data-testid="node-follow"
                aria-label=move || format!("{} – {}", connection().follow, name())
                on:click=move |_| row.on_follow.run(index.get_untracked())
            >
                {|| connection().follow}
            </button>
        }
    };
    view! {
        <div class="node-actions">
            <button
                type="button"
                class="btn btn-quiet"
                data-testid="node-switch"
                disabled=is_in_doubt
                aria-label=move || maintenance().use_here.fill([&name()])
                aria-disabled=move || is_preferred.get().then_some("true")
                title=move || is_preferred.get().then(|| monitor().already_preferred)
                aria-busy=move || busy.get().then_some("true")
                on:click=move |_| row.on_switch.run(index.get_untracked())
            >
                {|| monitor().switch}
            </button>
            {move || can_follow.get().then(follow)}
            // One button for both, which keeps the focus.
            <button
                type="button"
                class="btn btn-quiet node-service"
                hidden=can_follow
                disabled=is_in_doubt
                data-testid=move || if is_out.get() { "node-maintenance-end" } else { "node-maintenance" }
                aria-label=move || format!("{} – {}", service(), name())
                // It can still be pressed, which gives the reason on a touch screen too.
                class:is-refused=move || obstacle.read().is_some()
                title=obstacle
                aria-busy=move || row.service.is_pending(index.get()).then_some("true")
                on:click=move |event| {
                    if !is_repeated_click(&event) {
                        row.service.press(index.get_untracked(), !is_out.get_untracked());
                    }
                }
            >
                {service}
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operator::examples::english;

    #[test]
    fn a_gateway_that_answers_in_place_of_a_node_means_no_connection() {
        let reasons = [502, 504, 500].map(FailureReason::Status);
        assert_eq!(reasons.map(|code| english(|| reason_words(code))), ["no connection", "no connection", "HTTP 500"]);
    }
}
