//! The rows of the monitor. In a large cluster the list can be filtered, and only the visible rows are rendered.

use std::sync::Arc;
use std::time::Duration;

use leptos::ev::FocusEvent;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::node_row::{NodeRow, RowContext};
use super::view_order::{MANY, StateFilter, ordered, window};
use crate::api_service::failover::NodeState;
use crate::config::topology;
use crate::hooks::{use_query_value, use_set_query_value};
use crate::i18n::format;
use crate::i18n::monitor::{MonitorText, monitor};
use crate::operator::words::node::appearance;
use crate::store::cluster::{ClusterStore, NodeHandle};
use crate::words::node_name;

/// The height of a row in CSS pixels in a large cluster, as defined by the style sheet. It is measured once a row
/// exists.
const ROW_HEIGHT: f64 = 64.0;

/// The assumed visible height in CSS pixels of a list that was not scrolled yet. The additional rows cover a larger
/// one.
const SEEN_AT_FIRST: f64 = 640.0;

/// What the list displays, and its scroll position.
#[derive(Clone, Copy)]
struct ListState {
    store: ClusterStore,
    /// The condition of each node, by which it is sorted and filtered.
    states: Memo<Vec<NodeState>>,
    filter: Memo<StateFilter>,
    text: RwSignal<String>,
    /// Whether the pointer or the focus is on a row. The order of the rows is then kept.
    held: RwSignal<bool>,
    scroll: RwSignal<f64>,
    height: RwSignal<f64>,
    row_height: RwSignal<f64>,
}

/// The nodes, each with all its information and controls.
#[component]
pub fn NodeList(
    /// The context shared by all rows.
    row: RowContext,
) -> impl IntoView {
    let asked = use_query_value("nodes");
    let RowContext { store, .. } = row;
    let filter =
        Memo::new(move |_| asked.with(|asked| asked.as_deref().and_then(StateFilter::parse)).unwrap_or_default());
    let state = ListState {
        store,
        states: row.operator.select(|status| status.nodes.iter().map(appearance).collect()),
        filter,
        text: RwSignal::new(String::new()),
        held: RwSignal::new(false),
        scroll: RwSignal::new(0.0),
        height: RwSignal::new(0.0),
        row_height: RwSignal::new(ROW_HEIGHT),
    };
    // In a large cluster only the first rows are rendered initially. The others follow once the page is displayed.
    set_timeout(
        move || {
            // The list may already be gone.
            let _ = state.height.try_set(SEEN_AT_FIRST);
        },
        Duration::ZERO,
    );
    let order = state.order();
    let many = Memo::new(move |_| store.nodes().with(|nodes| nodes.len() >= MANY));
    let shown = Memo::new(move |_| {
        let rows = order.with(Vec::len);
        if many.get() { window(rows, state.scroll.get(), state.height.get(), state.row_height.get()) } else { 0..rows }
    });
    // The order is read before the values derived from it. An effect of Leptos 0.8 that reads them in the opposite
    // order does not run again when the derived value stays the same.
    let rows = move || {
        order.track();
        let range = shown.get();
        order.with(|order| order.get(range).map(<[NodeHandle]>::to_vec).unwrap_or_default())
    };
    let padding = move |above: bool| {
        move || {
            order.track();
            let range = shown.get();
            let hidden = if above { range.start } else { order.with(Vec::len).saturating_sub(range.end) };
            many.get().then(|| format!("{}px", (hidden as f64 * state.row_height.get()).round() as u64))
        }
    };
    let position = Callback::new(move |url: Arc<str>| {
        order.with(|order| order.iter().position(|node| node.url == url).map_or(0, |at| at + 1))
    });
    view! {
        {move || many.get().then(|| filters(state))}
        <div
            class="nodes"
            class:nodes-many=many
            tabindex=move || many.get().then_some("0")
            role=move || many.get().then_some("group")
            aria-label=move || many.get().then(|| monitor().title)
            on:scroll=move |event| state.scrolled(&event_target::<web_sys::Element>(&event))
            on:focusin=move |_| state.held.set(true)
            on:focusout=move |event| state.left(&event)
        >
            {head()}
            <ul class="node-list" style:padding-top=padding(true) style:padding-bottom=padding(false)>
                <For each=rows key=|node| node.url.clone() let:node>
                    <NodeRow node=node row=row position=position total=Signal::derive(move || order.with(Vec::len)) />
                </For>
            </ul>
            <p class="nodes-none muted" hidden=move || order.with(|order| !order.is_empty())>
                {move || monitor().no_match}
            </p>
        </div>
    }
}

impl ListState {
    /// Returns the nodes to display, in order.
    fn order(self) -> Memo<Vec<NodeHandle>> {
        let states = self.states;
        // The filter at the time of the last sorting. Held rows keep their positions until it changes.
        let made_for = StoredValue::new((StateFilter::All, String::new(), Vec::new()));
        Memo::new(move |before: Option<&Vec<NodeHandle>>| {
            let nodes = self.store.nodes().get();
            // The filter of a link applies only where it is displayed.
            let filter = if nodes.len() >= MANY { self.filter.get() } else { StateFilter::All };
            let asked = (filter, self.text.get().trim().to_lowercase(), nodes.clone());
            let same_question = made_for.with_value(|made| *made == asked);
            let held = self.held.get();
            if let (Some(before), true, true) = (before, held, same_question) {
                return before.clone();
            }
            made_for.set_value(asked.clone());
            let (filter, text, _) = asked;
            let matches = |index: usize| {
                text.is_empty()
                    || topology::address_of(&nodes[index].url).to_lowercase().contains(&text)
                    || node_name(index).to_lowercase().replace('\u{a0}', " ") == text
                    || topology::name_at(index).is_some_and(|name| name.to_lowercase().contains(&text))
                    || index.to_string() == text
            };
            let order = states.with(|states| match states.len() == nodes.len() {
                true => ordered(states, filter, matches),
                false => (0..nodes.len()).collect(),
            });
            order.into_iter().filter_map(|index| nodes.get(index).cloned()).collect()
        })
    }

    fn scrolled(self, list: &web_sys::Element) {
        if let Some(row) = list.query_selector(".node").ok().flatten() {
            let measured = f64::from(row.client_height());
            if measured > 0.0 && (measured - self.row_height.get_untracked()).abs() > 1.5 {
                self.row_height.set(measured);
            }
        }
        self.height.set(f64::from(list.client_height()));
        self.scroll.set(f64::from(list.scroll_top()));
    }

    fn left(self, event: &FocusEvent) {
        let list: web_sys::Element = event.current_target().map_or_else(|| event_target(event), JsCast::unchecked_into);
        let goes_to = event.related_target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
        if !list.contains(goes_to.as_ref()) {
            self.held.set(false);
        }
    }
}

/// Renders the text filter, and one button per kind of state with the number of nodes in it.
fn filters(state: ListState) -> impl IntoView {
    let set_value = use_set_query_value("nodes");
    let choose = Callback::new(move |filter: StateFilter| {
        set_value.run((filter != StateFilter::All).then(|| filter.as_str().to_owned()));
    });
    let choices = StateFilter::ALL.map(|choice| {
        let count = Memo::new(move |_| {
            state.states.with(|states| states.iter().filter(|state| choice.admits(**state)).count())
        });
        let words = move || {
            let text = monitor();
            let word = match choice {
                StateFilter::All => text.filter_all,
                StateFilter::Trouble => text.filter_trouble,
                StateFilter::Healthy => text.filter_healthy,
                StateFilter::Unknown => text.filter_unknown,
            };
            format!("{word} ({})", format::integer(count.get() as u64))
        };
        view! {
            <button
                type="button"
                class="btn btn-small"
                data-testid="nodes-filter"
                data-filter=choice.as_str()
                aria-pressed=move || (state.filter.get() == choice).to_string()
                on:click=move |_| choose.run(choice)
            >
                {words}
            </button>
        }
        .into_any()
    });
    view! {
        <div class="nodes-filters" role="search">
            <input
                type="search"
                class="input nodes-search"
                data-testid="nodes-search"
                aria-label=move || monitor().search
                placeholder=move || monitor().search
                prop:value=state.text
                on:input=move |event| state.text.set(event_target_value(&event))
            />
            {choices.into_iter().collect_view()}
        </div>
    }
}

/// Renders the column headings. On a narrow screen each cell has its own label instead.
fn head() -> impl IntoView {
    let column = |class: &'static str, words: fn(&MonitorText) -> &'static str| {
        view! { <span class=class>{move || words(monitor())}</span> }.into_any()
    };
    view! {
        <div class="nodes-head" aria-hidden="true">
            {column("", |text| text.node)} {column("", |text| text.state)} {column("number", |text| text.latency)}
            {column("", |text| text.checks)} {column("", |text| text.last_seen)} <span></span>
        </div>
    }
}
