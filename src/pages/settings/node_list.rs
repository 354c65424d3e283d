//! The nodes in order of preference, with controls to test, move, remove and add nodes.

use leptos::prelude::*;

use super::order::{NotAdded, Step, moved, new_node, without};
use super::panel::{SettingsPanel, section};
use super::trust::{Asked, TrustQuestion, trust_dialog};
use crate::api_service::failover::{NodeState, NodeUrl, Policy};
use crate::api_service::{ApiService, NodeTest, browser};
use crate::components::field::{Field, FieldKind};
use crate::components::form::{focus, submitting};
use crate::components::table::{Column, Table};
use crate::config::Config;
use crate::data::Mutation;
use crate::hooks::is_repeated_click;
use crate::i18n::config::url_words;
use crate::i18n::settings::{SettingsText, settings};
use crate::i18n::template::capitalised;
use crate::operator::Operator;
use crate::operator::clock::ProblemClock;
use crate::operator::words::node::{appearance, problem_names};
use crate::store::cluster::ClusterStore;
use crate::words::check_result;
use crate::words::state::Presentation;

/// The id of the field for a new node.
const ADD: &str = "node-add-url";

/// A handle to the state of the list. It is `Copy`.
#[derive(Clone, Copy)]
struct NodeList {
    panel: SettingsPanel,
    api: ApiService,
    cluster: ClusterStore,
    clock: ProblemClock,
    asked: Asked,
    typed: RwSignal<String>,
    refused: RwSignal<Option<(String, NotAdded)>>,
    /// Whether a new node is being tested.
    testing_new: Mutation,
    /// The listed node that is being tested.
    testing: Mutation,
    /// The result of the last test of a listed node.
    tested: RwSignal<Option<(String, String)>>,
}

pub fn node_list(panel: SettingsPanel) -> impl IntoView {
    let list = NodeList {
        clock: ProblemClock::new(),
        panel,
        api: expect_context(),
        cluster: expect_context(),
        asked: RwSignal::new(None),
        typed: RwSignal::new(String::new()),
        refused: RwSignal::new(None),
        testing_new: Mutation::new(),
        testing: Mutation::one_at_a_time(),
        tested: RwSignal::new(None),
    };
    let urls = Signal::derive(move || list.nodes().iter().map(NodeUrl::to_string).collect::<Vec<_>>());
    let columns = vec![
        Column::name(|| settings().node, move |url: &String| name(list, url.clone())),
        Column::text(|| settings().state, move |url: &String| state(list, url.clone())),
        Column::text(|| settings().actions, move |url: &String| buttons(list, url.clone())),
    ];
    let row = move |url: Signal<String>, cells| {
        let state = list.state_of(url.get_untracked());
        view! {
            <tr data-testid="settings-node" data-node-url=url data-node-state=move || state.get().as_str()>
                {cells}
            </tr>
        }
        .into_any()
    };
    let content = view! {
        <p class="muted">{move || settings().nodes_intro}</p>
        <Table columns=columns rows=urls key=String::clone row=row class="table-cards" />
        {add_form(list)}
        {trust_dialog(panel, list.asked, Callback::new(move |()| list.typed.set(String::new())))}
    };
    section("settings-nodes", Signal::derive(move || settings().nodes), content.into_any())
}

impl NodeList {
    fn nodes(self) -> Vec<NodeUrl> {
        self.panel.store.config().with(|config| config.nodes.clone())
    }

    fn state_of(self, url: String) -> Memo<NodeState> {
        Memo::new(move |_| {
            let node = self.cluster.index_at(&url).and_then(|index| self.cluster.node(index));
            node.map_or(NodeState::Unknown, |node| node.with(|node| node.state))
        })
    }

    fn place(self, url: &str) -> (usize, usize) {
        let nodes = self.nodes();
        (nodes.iter().position(|node| node.as_str() == url).unwrap_or_default(), nodes.len())
    }

    fn go(self, url: &str, step: Step) {
        let store = self.panel.store;
        let text = settings();
        let Some((nodes, place)) = moved(&store.now().nodes, url, step) else {
            let reason = if step == Step::Up { text.already_first } else { text.already_last };
            return self.panel.notices.announce(reason);
        };
        let count = nodes.len();
        self.panel.take(
            Config { nodes, ..store.now() },
            text.moved.fill([url, &(place + 1).to_string(), &count.to_string()]),
        );
        // Moving the row in the page has removed the focus from its button.
        let button = step_id(step, url);
        request_animation_frame(move || focus(&button));
    }

    fn remove(self, url: &str) {
        let store = self.panel.store;
        let text = settings();
        match without(&store.now().nodes, url) {
            Some(nodes) => self.panel.take(Config { nodes, ..store.now() }, text.removed.fill([url])),
            None => self.panel.notices.info(text.last_node),
        }
    }

    /// Checks a listed node. Like every health check, this updates the node's state.
    fn test(self, url: String) {
        let index = untrack(|| self.cluster.index_at(&url));
        let Some(index) = index else { return };
        self.testing.track(&url.clone(), async move {
            let check = self.api.client().probe_node(index).await;
            if let (Ok(Some(check)), false) = (check, self.tested.is_disposed()) {
                let words = check_result(&check);
                self.panel.notices.announce(format!("{url} {words}"));
                self.tested.set(Some((url, words)));
            }
        });
    }

    /// Tests the typed address, and then asks whether to trust the node.
    fn add(self) {
        let (store, text) = (self.panel.store, self.typed.get_untracked());
        let url = match new_node(&store.now().nodes, &text) {
            Ok(url) => url,
            Err(problem) => {
                self.refused.set(Some((text, problem)));
                return focus(ADD);
            }
        };
        self.refused.set(None);
        self.testing_new.track(Mutation::FORM, async move {
            // The same timeout as for the health checks of the failover core.
            let test = browser::test_node(&url, Policy::default().probe_timeout).await;
            if self.asked.is_disposed() {
                return;
            }
            let mut config = store.now();
            config.nodes.push(url.clone());
            let message = settings().added.fill([url.as_str()]);
            let other_cluster = self.is_of_another_cluster(&test);
            self.asked.set(Some(TrustQuestion { nodes: vec![url], test: Some(test), other_cluster, config, message }));
        });
    }

    fn is_of_another_cluster(self, test: &NodeTest) -> bool {
        let NodeTest::Healthy { cluster_id: Some(id), .. } = test else { return false };
        let known = self.api.client().snapshot().nodes.into_iter().filter_map(|node| node.health?.cluster_id).next();
        known.is_some_and(|known| *known != **id)
    }
}

fn step_id(step: Step, url: &str) -> String {
    match step {
        Step::Up => format!("node-up-{url}"),
        Step::Down => format!("node-down-{url}"),
    }
}

fn name(list: NodeList, url: String) -> impl IntoView {
    let own = url.clone();
    view! {
        <span class="number">{move || format!("{} · ", list.place(&own).0)}</span>
        <code>{url}</code>
    }
}

fn state(list: NodeList, url: String) -> impl IntoView {
    let routing = list.state_of(url.clone());
    let operator = expect_context::<Operator>();
    let listed = url.clone();
    // The monitor runs for administrators. Others see how this browser routes its requests.
    let status = operator.select(move |status| {
        let index = operator.cluster.index_at(&listed)?;
        status.nodes.get(index).cloned()
    });
    let badge = move || status.read().as_ref().map_or(routing.get(), appearance).badge();
    let words = move || status.get().map_or_else(|| routing.get().word().to_owned(), |node| list.clock.describe(&node));
    let tested = move || {
        list.tested.with(|tested| tested.as_ref().filter(|(node, _)| *node == url).map(|(_, words)| words.clone()))
    };
    view! {
        <span class=badge data-problems=move || status.read().as_ref().map(problem_names)>{words}</span>
        <span class="row-note">{tested}</span>
    }
}

fn buttons(list: NodeList, url: String) -> impl IntoView {
    let own = url.clone();
    let at_end = move |step: Step| {
        let (place, count) = list.place(&own);
        match step {
            Step::Up => place == 0,
            Step::Down => place + 1 >= count,
        }
    };
    let step_button = {
        let url = url.clone();
        move |step: Step, testid: &'static str, words: fn(&SettingsText) -> &'static str| {
            let at_end = at_end.clone();
            let (node, named) = (url.clone(), url.clone());
            view! {
                <button
                    type="button"
                    class="btn btn-small"
                    id=step_id(step, &url)
                    data-testid=testid
                    aria-disabled=move || at_end(step).then_some("true")
                    aria-label=move || {
                        let text = settings();
                        text.about.fill([words(text), &named])
                    }
                    on:click=move |_| list.go(&node, step)
                >
                    {match step {
                        Step::Up => "↑",
                        Step::Down => "↓",
                    }}
                </button>
            }
            .into_any()
        }
    };
    let up = step_button(Step::Up, "node-up", |text| text.up);
    let down = step_button(Step::Down, "node-down", |text| text.down);
    let (own, named, tested) = (url.clone(), url.clone(), url.clone());
    let testing = Memo::new(move |_| list.testing.is_pending(&own));
    let label = move |words: fn(&SettingsText) -> &'static str| {
        let named = named.clone();
        move || {
            let text = settings();
            text.about.fill([words(text), &named])
        }
    };
    let only = move || list.nodes().len() == 1;
    view! {
        <span class="row-actions">
            {up} {down}
            <button
                type="button"
                class="btn btn-small"
                data-testid="node-test"
                aria-label=label(|text| text.test)
                aria-busy=move || testing.get().then_some("true")
                on:click=move |_| list.test(tested.clone())
            >
                {move || if testing.get() { settings().testing } else { settings().test }}
            </button>
            <button
                type="button"
                class="btn btn-small"
                data-testid="node-remove"
                aria-label=label(|text| text.remove)
                aria-disabled=move || only().then_some("true")
                title=move || only().then(|| settings().last_node)
                on:click=move |event| {
                    if !is_repeated_click(&event) {
                        list.remove(&url);
                    }
                }
            >
                {move || settings().remove}
            </button>
        </span>
    }
}

fn add_form(list: NodeList) -> impl IntoView {
    let label = Signal::derive(move || settings().add_label.to_owned());
    let hint = Signal::derive(move || settings().add_hint.to_owned());
    let problem = Signal::derive(move || {
        let typed = list.typed.get();
        list.refused.with(|refused| match refused.as_ref().filter(|(text, _)| *text == typed) {
            None => String::new(),
            Some((_, NotAdded::Listed)) => settings().already_listed.to_owned(),
            Some((_, NotAdded::Url(problem))) => format!("{}.", capitalised(url_words(*problem))),
        })
    });
    let kind = FieldKind { input_mode: "url", ..FieldKind::TEXT };
    view! {
        <form class="node-add" novalidate data-testid="node-add-form" on:submit=submitting(move || list.add())>
            <Field id=ADD kind=kind label=label value=list.typed problem=problem hint=hint />
            <button
                type="submit"
                class="btn"
                data-testid="node-add"
                aria-busy=move || list.testing_new.is_busy().then_some("true")
            >
                {move || if list.testing_new.is_busy() { settings().testing } else { settings().add }}
            </button>
        </form>
    }
}
