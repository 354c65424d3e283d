//! The journal: events of the nodes and the reactions of the first client, newest first.

use lab::{EventKind, Line};
use leptos::prelude::*;

use super::state::Lab;
use crate::api_service::failover::Duration;
use crate::i18n::format::decimal;
use crate::i18n::lab::lab as text;
use crate::i18n::template::capitalised;
use crate::words::{duration, numbered_node};

pub fn journal(lab: Lab) -> impl IntoView {
    let empty = move || lab.lines.with(Vec::is_empty);
    let lines = move || {
        let line = |line: &Line| {
            let at = text().seconds.fill([&decimal(f64::from(line.at_ms) / 1_000.0)]);
            let struck = matches!(line.what, EventKind::Struck { .. });
            view! {
                <li data-struck=struck.to_string()>
                    <span class="lab-at">{at}</span>
                    <span>{sentence(line.what)}</span>
                </li>
            }
        };
        lab.lines.with(|lines| lines.iter().map(line).collect_view())
    };
    view! {
        <section class="lab-journal" aria-labelledby="lab-journal">
            <h2 id="lab-journal">{move || text().journal}</h2>
            <p class="muted" hidden=move || !empty()>
                {move || text().journal_empty}
            </p>
            // A scrollable list has to be reachable by keyboard.
            <ol tabindex="0" aria-labelledby="lab-journal" hidden=empty>
                {lines}
            </ol>
        </section>
    }
}

fn sentence(what: EventKind) -> String {
    let text = text();
    let name = |node| numbered_node(node);
    let took = |ms| duration(Duration::from_millis(ms));
    let words = match what {
        EventKind::Struck { node, kind } => text.struck.fill([&name(node), text.becomes(kind)]),
        EventKind::Suspected { node } => text.suspected.fill([&name(node)]),
        EventKind::Failed { node } => text.held_failed.fill([&name(node)]),
        EventKind::Recovering { node } => text.recovering.fill([&name(node)]),
        EventKind::Healthy { node } => text.healthy.fill([&name(node)]),
        EventKind::Slow { node } => text.found_slow.fill([&name(node)]),
        EventKind::PassedOver { node } => text.passed_over.fill([&name(node)]),
        EventKind::Moved { from, to } => text.moved.fill([&name(from), &name(to)]),
        EventKind::Leads { node } => text.leads.fill([&name(node)]),
        EventKind::CallFailed { waited_ms } => text.call_failed.fill([&took(waited_ms)]),
        EventKind::OutageBegan => text.outage_began.to_owned(),
        EventKind::OutageEnded { lasted_ms } => text.outage_ended.fill([&took(lasted_ms)]),
        EventKind::Slept { ms } => text.slept.fill([&took(ms)]),
    };
    capitalised(&words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn a_line_names_the_nodes_and_the_times_of_its_event() {
        for (what, expected) in [
            (EventKind::Struck { node: 1, kind: lab::FaultKind::Slow }, "Node 1 becomes slow."),
            (EventKind::Suspected { node: 1 }, "Node 1 is not responding as usual"),
            (EventKind::Failed { node: 1 }, "Node 1 has failed."),
            (EventKind::Recovering { node: 1 }, "Node 1 is responding again."),
            (EventKind::Healthy { node: 1 }, "Node 1 is healthy."),
            (EventKind::Slow { node: 1 }, "Node 1 is much slower"),
            (EventKind::PassedOver { node: 1 }, "Node 1 fails too often"),
            (EventKind::Moved { from: 1, to: 2 }, "Requests move from node 1 to node 2."),
            (EventKind::Leads { node: 1 }, "Node 1 is the leader."),
            (EventKind::CallFailed { waited_ms: 250 }, "A request fails after 250 ms."),
            (EventKind::OutageEnded { lasted_ms: 2_500 }, "A node is responding again after an outage of 2.5 s."),
        ] {
            let said = speaking(Lang::En, || sentence(what)).replace('\u{a0}', " ");
            assert!(said.starts_with(expected), "{said}");
        }
    }
}
