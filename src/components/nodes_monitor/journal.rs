//! The journal, newest entry first, with filters by kind and by node.

use std::sync::Arc;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::Entry;
use crate::i18n::format;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::i18n::template::capitalised;
use crate::operator::Operator;
use crate::store::cluster::ClusterStore;
use crate::words::journal::{Group, Severity, concerns, sentence, severity};
use crate::words::node_name;

/// The number of events displayed at first, and added by each "show more".
const PAGE: usize = 20;

/// One formatted line. An equal line needs no update of the DOM.
#[derive(Clone, Debug, PartialEq)]
struct Line {
    sequence: u64,
    kind: &'static str,
    /// The index of the node concerned; empty when there is none or it has left the list.
    node_index: String,
    time: String,
    machine_time: String,
    mark: &'static str,
    text: String,
}

/// The active filters. Without a group, everything but rechecks is displayed.
#[derive(Clone, Debug, Default, PartialEq)]
struct Filter {
    group: Option<Group>,
    node: Option<Arc<str>>,
}

impl Filter {
    fn admits(&self, entry: &Entry) -> bool {
        let group = Group::of(&entry.event);
        let group = self.group.map_or(group != Group::Rechecks, |wanted| wanted == group);
        let node = self.node.as_ref().is_none_or(|node| concerns(&entry.event, node));
        group && node
    }
}

/// The lines to display, newest first and limited in number, with the total number of matching lines.
#[derive(Clone, Debug, Default, PartialEq)]
struct Page {
    lines: Vec<Line>,
    matching: usize,
    recorded: usize,
}

/// The journal as text.
#[component]
pub fn JournalView(
    /// Converts the times of events to wall-clock time.
    api: ApiService,
    /// The source of the journal.
    store: ClusterStore,
    /// Restricts the journal to the node at this URL and hides the filters.
    #[prop(optional)]
    about: Option<Arc<str>>,
) -> impl IntoView {
    let fixed = about.is_some();
    let filter = RwSignal::new(Filter { node: about, ..Filter::default() });
    let limit = RwSignal::new(PAGE);
    let operator = use_context::<Operator>();
    let page = Memo::new(move |_| {
        let (limit, urls) = (limit.get(), store.urls());
        store.journal().with(|entries| {
            filter.with(|filter| {
                let matching = || entries.iter().rev().filter(|entry| filter.admits(entry));
                Page {
                    lines: matching().take(limit).map(|entry| line(api, &urls, operator, entry)).collect(),
                    matching: matching().count(),
                    recorded: entries.len(),
                }
            })
        })
    });
    let matching = Memo::new(move |_| page.with(|page| page.matching));
    let shown = Memo::new(move |_| page.with(|page| page.lines.len()));
    let empty_words = move || {
        let text = monitor();
        match page.with(|page| (page.recorded, page.matching)) {
            (0, _) => text.journal_empty,
            (_, 0) => text.journal_no_match,
            _ => "",
        }
    };
    let more_words = move || {
        let left = matching.get().saturating_sub(shown.get());
        let more = left.min(PAGE);
        monitor().show_more.of(more).number(more as u64)
    };
    // A line changes only with the language and with the index of its node.
    let key = |line: &Line| (line.sequence, line.text.clone(), line.node_index.clone());
    view! {
        <section class="journal" aria-labelledby="journal-heading">
            <div class="journal-head">
                <h3 id="journal-heading">{move || monitor().journal}</h3>
                {filters(store, filter, limit, fixed)}
                <span class="muted">
                    {move || monitor().shown_of.fill([&shown.get().to_string(), &matching.get().to_string()])}
                </span>
            </div>
            <p class="journal-empty muted" hidden=move || matching.get() != 0>
                {empty_words}
            </p>
            <ol class="journal-lines">
                <For each=move || page.with(|page| page.lines.clone()) key=key let:line>
                    {line_view(line)}
                </For>
            </ol>
            <button
                type="button"
                class="btn"
                data-testid="journal-more"
                hidden=move || matching.get() <= shown.get()
                on:click=move |_| limit.update(|limit| *limit += PAGE)
            >
                {more_words}
            </button>
        </section>
    }
}

fn line(api: ApiService, urls: &[Arc<str>], operator: Option<Operator>, entry: &Entry) -> Line {
    let at = api.wall_clock_ms(entry.at);
    let index = entry.event.node().and_then(|node| urls.iter().position(|url| **url == **node));
    let is_planned =
        entry.event.node().zip(operator).is_some_and(|(id, operator)| operator.was_out_of_service(id, at as u64));
    let text = sentence(urls, &entry.event);
    Line {
        sequence: entry.sequence,
        kind: entry.event.kind(),
        node_index: index.map_or_else(String::new, |index| index.to_string()),
        time: format::time_of_day(at),
        machine_time: format::iso(at),
        mark: match severity(&entry.event) {
            _ if is_planned => "mark mark-neutral",
            Severity::Good => "mark mark-ok",
            Severity::Neutral => "mark mark-neutral",
            Severity::Warning => "mark mark-warn",
            Severity::Bad => "mark mark-down",
        },
        text: if is_planned { format!("{text} ({})", maintenance().is_planned) } else { text },
    }
}

fn line_view(line: Line) -> impl IntoView {
    view! {
        <li class="journal-line" data-testid="failover-event" data-kind=line.kind data-node-index=line.node_index>
            <time class="journal-time" datetime=line.machine_time>
                {line.time}
            </time>
            <span class=line.mark aria-hidden="true"></span>
            <span class="journal-text">{line.text}</span>
        </li>
    }
}

fn filters(
    store: ClusterStore,
    filter: RwSignal<Filter>,
    limit: RwSignal<usize>,
    node_is_fixed: bool,
) -> impl IntoView {
    let pick_group = move |event| {
        let picked = event_target_value(&event).parse::<usize>().ok();
        filter.update(|filter| filter.group = picked.and_then(|index| Group::ALL.get(index).copied()));
        limit.set(PAGE);
    };
    let pick_node = move |event| {
        let picked = event_target_value(&event);
        let url = store.urls().into_iter().find(|url| **url == *picked);
        filter.update(|filter| filter.node = url);
        limit.set(PAGE);
    };
    // The options are updated in place when the language changes, which preserves the selection.
    let group_options = (0..Group::ALL.len())
        .map(|index| {
            let words = move || monitor().kinds[index];
            view! { <option value=index.to_string()>{words}</option> }.into_any()
        })
        .collect_view();
    view! {
        <select
            class="select-small"
            data-testid="journal-kind"
            aria-label=move || monitor().journal_kind
            on:change=pick_group
        >
            <option value="">{move || monitor().all_kinds}</option>
            {group_options}
        </select>
        <select
            class="select-small"
            data-testid="journal-node"
            hidden=node_is_fixed
            aria-label=move || monitor().journal_node
            on:change=pick_node
        >
            <option value="">{move || monitor().all_nodes}</option>
            <For each=move || store.urls().into_iter().enumerate() key=|node| node.clone() let((index, url))>
                <option value=url.to_string()>{move || capitalised(&node_name(index))}</option>
            </For>
        </select>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::failover::{JournalEvent, NodeState, Timestamp};

    #[test]
    fn rechecks_are_listed_only_on_request_and_both_filters_apply_together() {
        let changed = |node: &str, from| JournalEvent::NodeChanged {
            node: node.into(),
            from,
            to: NodeState::Failed,
            reason: None,
        };
        let events =
            [changed("a", NodeState::Healthy), changed("a", NodeState::Probing), changed("b", NodeState::Probing)];
        let entries = events.map(|event| Entry { sequence: 0, at: Timestamp::ZERO, event });
        let admitted = |group, node: Option<&str>| {
            let filter = Filter { group, node: node.map(Arc::from) };
            entries.each_ref().map(|entry| filter.admits(entry))
        };
        assert_eq!(admitted(None, None), [true, false, false]);
        assert_eq!(admitted(Some(Group::Rechecks), None), [false, true, true]);
        assert_eq!(admitted(Some(Group::Rechecks), Some("a")), [false, true, false]);
    }
}
