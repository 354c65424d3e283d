//! The situation of the cluster in the header, for administrators. It opens a list of all nodes with a button to switch to
//! each.

use leptos::prelude::*;
use monitor::{Fault, Key, Status};

use crate::api_service::ApiService;
use crate::components::disclosure::Disclosure;
use crate::components::glyph::Glyph;
use crate::components::nodes_monitor::{NodeControls, SwitchConfirmation};
use crate::config::topology;
use crate::i18n::monitor::monitor;
use crate::i18n::problems::problems;
use crate::i18n::template::capitalised;
use crate::operator::Operator;
use crate::operator::clock::ProblemClock;
use crate::operator::words::node::{appearance, problem_names};
use crate::operator::words::summary::{brief, fraction};
use crate::store::cluster::{ClusterStore, NodeHandle};
use crate::store::notice::NoticeStore;
use crate::words::state::Presentation;
use crate::words::{count, node_name};

/// Displays the number of healthy nodes and, in trouble, what is the matter. Opens the list of nodes, so that a switch takes
/// two clicks on any page.
#[component]
pub fn NodePill() -> impl IntoView {
    let store = expect_context::<ClusterStore>();
    let api = expect_context::<ApiService>();
    let controls = NodeControls::new(api, expect_context::<NoticeStore>());
    let operator = expect_context::<Operator>();
    let popup = Disclosure::new();
    let Disclosure { open, button, frame } = popup;
    let current = store.part(|overview| overview.current);
    let lost = operator.select(move |status| operator.gateways().sentence(status));
    let words = operator.select(move |status| {
        let nodes = brief(status, current.get());
        lost.get().map_or_else(|| nodes.clone(), |lost| format!("{nodes} · {lost}"))
    });
    let figure = operator.select(figure);
    let kind = operator.select(move |status| operator.gateways().severity(status));
    view! {
        <div class="pill-frame" translate="no" node_ref=frame on:keydown=popup.on_key() on:focusout=popup.on_leave()>
            <button
                type="button"
                class="pill"
                node_ref=button
                data-testid="node-pill"
                data-tone=move || kind.get().hooks(operator.has_maintenance()).1
                aria-expanded=move || open.get().to_string()
                aria-controls="node-pill-list"
                title=words
                aria-label=move || monitor().pill_label.fill([&words.get()])
                on:click=move |_| open.update(|open| *open = !*open)
            >
                <span class="dot" aria-hidden="true"></span>
                <span
                    data-testid="situation"
                    data-kind=move || kind.get().hooks(operator.has_maintenance()).0
                    data-bookings=move || operator.status().bookings.as_str()
                    data-may-fail=move || operator.status().may_fail().map(|count| count.to_string())
                >
                    {figure} <span class="visually-hidden">{words}</span>
                </span>
            </button>
            <div id="node-pill-list" class="pill-list" tabindex="-1" hidden=move || !open.get()>
                {move || open.get().then(|| list(store, controls, lost))}
            </div>
            <SwitchConfirmation controls=controls />
        </div>
    }
}

/// Returns the healthy nodes as "2/3". While only members outside the list are down, that would hide the trouble: "1 down".
fn figure(status: &Status) -> String {
    match unlisted_down(status) {
        Some(members) if status.healthy() == status.total => problems().unlisted_down_short.fill([&count(members)]),
        _ => fraction(status),
    }
}

/// Returns how many members outside the list are down, if any are.
fn unlisted_down(status: &Status) -> Option<usize> {
    let Fault::UnlistedDown { count } = status.problem(Key::UnlistedDown)?.fault else { return None };
    Some(count)
}

fn list(store: ClusterStore, controls: NodeControls, lost: Memo<Option<String>>) -> impl IntoView {
    let clock = ProblemClock::new();
    let unlisted = expect_context::<Operator>().select(unlisted_down);
    let about_unlisted =
        move || unlisted.get().map(|members| problems().unlisted_down.of(members).number(members as u64) + ".");

    view! {
        <p class="pill-warning">{move || about_unlisted().unwrap_or_default()}</p>
        <p class="pill-warning">{move || lost.get().unwrap_or_default()}</p>
        <ul class="pill-nodes" aria-label=move || monitor().pill_title>
            <For each=move || store.nodes().get() key=|node| node.url.clone() let:node>
                {entry(store, controls, clock, node)}
            </For>
        </ul>
    }
}

fn entry(store: ClusterStore, controls: NodeControls, clock: ProblemClock, node: NodeHandle) -> impl IntoView {
    let index = node.part(|node| node.index);
    let state = node.part(|node| node.state);
    let status = expect_context::<Operator>().node(index);
    let current = store.part(|overview| overview.current);
    let preferred = store.part(|overview| overview.preferred);
    let shape = Memo::new(move |_| status.with(appearance).outline());
    let name = Memo::new(move |_| node_name(index.get()));
    let role = Memo::new(move |_| {
        let text = monitor();
        let mut words = vec![clock.describe(&status.read())];
        words.extend((current.get() == Some(index.get())).then(|| text.in_use.to_owned()));
        words.extend((preferred.get() == Some(index.get())).then(|| text.preferred.to_owned()));
        words.join(" · ")
    });
    let id = node.url.clone();
    view! {
        <li
            class="pill-node"
            data-node-state=move || state.get().as_str()
            data-appearance=move || status.with(appearance).as_str()
            data-problems=move || status.with(problem_names)
        >
            <Glyph outline=shape />
            <span class="pill-node-text">
                <span class="node-name">{move || capitalised(&name.get())}</span>
                <span class="muted">{role}</span>
                <span class="node-url">{move || topology::address_of(&id)}</span>
            </span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="pill-switch"
                aria-label=move || format!("{} – {}", monitor().switch, name.get())
                aria-disabled=move || (preferred.get() == Some(index.get())).then_some("true")
                aria-busy=move || (controls.busy().get() == Some(index.get())).then_some("true")
                on:click=move |_| controls.switch(index.get_untracked())
            >
                {move || monitor().switch}
            </button>
        </li>
    }
}
