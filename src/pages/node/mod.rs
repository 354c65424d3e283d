//! The page of one node: `/nodes/0` is the first of the list, and `/nodes/0?key=Paris` is Paris wherever it is listed.

mod cause;
mod detail;
mod diagnosis;
mod drill;
mod lag;
mod legend;
mod opinions;
mod own_report;
mod why;

use std::sync::Arc;

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::components::A;
use leptos_router::hooks::{use_navigate, use_params_map};

use crate::config::topology;
use crate::hooks::use_query_value;
use crate::i18n::node::node;
use crate::i18n::status::status;
use crate::i18n::template::capitalised;
use crate::routes::{AppRoute, NODE_KEY, node_page};
use crate::shell::page::Page;
use crate::store::cluster::ClusterStore;
use crate::words::node_name_of;
use detail::node_detail;

#[component]
pub fn NodePage() -> impl IntoView {
    let params = use_params_map();
    let key = use_query_value(NODE_KEY);
    let asked = Memo::new(move |_| (params.with(|params| params.get("index").unwrap_or_default()), key.get()));
    // The router keeps its view when only a parameter changes, so the content is rendered anew explicitly.
    move || {
        let (position, key) = asked.get();
        view! { <NodeAt position=position key=key /> }
    }
}

#[component]
fn NodeAt(
    /// The index of the node as it appears in the URL.
    position: String,
    /// The key of its machine, which takes precedence.
    key: Option<String>,
) -> impl IntoView {
    let store = expect_context::<ClusterStore>();

    // Once the machine is found, the page stays with it when the list changes.
    let has_key = key.is_some();
    let asked = key.clone().unwrap_or_else(|| position.clone());
    let addressed = Memo::new(move |_| match &key {
        Some(key) => store.urls().into_iter().find(|url| topology::key_of(url) == *key),
        None => store.urls().get(position.parse::<usize>().ok()?).cloned(),
    });
    let id = Memo::new(move |found: Option<&Option<Arc<str>>>| found.cloned().flatten().or_else(|| addressed.get()));
    let handle = Memo::new(move |_| {
        let handle = store.node(store.index_of(&id.get()?)?)?;
        // What is displayed about an address is rendered anew when the machine moves.
        Some((topology::address_of(&handle.url), handle))
    });

    let navigate = use_navigate();
    Effect::new(move |_| {
        let Some((index, id)) = id.get().and_then(|id| Some((store.index_of(&id)?, id))) else { return };
        // A reload has to lead to the same machine.
        if addressed.get().as_ref() != Some(&id) {
            let options = NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() };
            navigate(&node_page(index, &id), options);
        }
    });

    let title_of = asked.clone();
    let title = Signal::derive(move || match id.get() {
        Some(id) => capitalised(&node_name_of(&store.urls(), &id)),
        None => capitalised(&status().node.fill([&title_of])),
    });
    let content = move || match handle.get() {
        Some((_, handle)) => node_detail(handle).into_any(),
        None => {
            let asked = asked.clone();
            let words = Signal::derive(move || {
                if has_key || id.read().is_some() {
                    return node().not_listed.to_owned();
                }
                let count = store.nodes().with(Vec::len);
                (node().no_such_node)(&asked, count)
            });
            view! { <p data-testid="no-such-node">{words}</p> }.into_any()
        }
    };
    view! {
        <Page name="node" title=title>
            <p class="back">
                <A href=AppRoute::Admin.path() attr:data-testid="back">
                    {move || node().back}
                </A>
            </p>
            {content}
        </Page>
    }
}
