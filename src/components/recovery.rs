//! The cost of failovers in this session, derived from the failover core's journal.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::{Duration, Entry, JournalEvent, Timestamp};
use crate::components::figures::{Figure, counts};
use crate::components::table::{Column, Table};
use crate::i18n::format;
use crate::i18n::live::{LiveText, live};
use crate::store::cluster::ClusterStore;
use crate::words::{duration, node_name_of};

/// A change of the node in use.
#[derive(Clone, Debug, PartialEq)]
pub struct Moved {
    pub at: Timestamp,
    pub from: String,
    pub to: String,
    /// How long the first affected caller had waited; `None` when no caller waited.
    pub waited: Option<Duration>,
}

/// The effects of failures according to the journal.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recovery {
    /// The changes of the node in use, oldest first.
    pub moves: Vec<Moved>,
    /// The longest wait of any request that moved to another node.
    pub longest_wait: Option<Duration>,
    pub calls_failed: u64,
    /// The longest wait of a request that was never answered.
    pub longest_failure: Option<Duration>,
    pub outages: u64,
    pub longest_outage: Option<Duration>,
}

impl Recovery {
    pub fn of(journal: &[Entry]) -> Self {
        let mut found = Self::default();
        for entry in journal {
            match &entry.event {
                JournalEvent::CurrentChanged { from, to, waited, .. } => {
                    found.longest_wait = found.longest_wait.max(*waited);
                    let (from, to) = (from.to_string(), to.to_string());
                    found.moves.push(Moved { at: entry.at, from, to, waited: *waited });
                }
                JournalEvent::RequestMoved { waited, .. } => {
                    found.longest_wait = found.longest_wait.max(Some(*waited));
                }
                JournalEvent::CallFailed { waited, .. } => {
                    found.calls_failed += 1;
                    found.longest_failure = found.longest_failure.max(Some(*waited));
                }
                JournalEvent::OutageBegan => found.outages += 1,
                JournalEvent::OutageEnded { lasted } => found.longest_outage = found.longest_outage.max(Some(*lasted)),
                _ => {}
            }
        }
        found
    }
}

/// Maximum number of changes to list.
const LISTED: usize = 8;

/// Derives the effects of failures from the journal and keeps them up to date.
pub fn use_recovery() -> Memo<Recovery> {
    let journal = expect_context::<ClusterStore>().journal();
    Memo::new(move |_| journal.with(|journal| Recovery::of(journal)))
}

/// Creates a figure about the session's failovers.
pub fn figure_of(
    recovery: Memo<Recovery>,
    name: fn(&LiveText) -> &'static str,
    read: fn(&Recovery) -> String,
) -> Figure {
    let value = Signal::derive(move || recovery.with(read));
    (Signal::derive(move || name(live()).to_owned()), value)
}

/// Returns the figures for changes of the node, the longest wait and unanswered requests.
pub fn move_figures(recovery: Memo<Recovery>) -> Vec<Figure> {
    vec![
        figure_of(recovery, |text| text.moves, |found| format::integer(found.moves.len() as u64)),
        figure_of(recovery, |text| text.longest_wait, |found| optional(found.longest_wait)),
        figure_of(recovery, |text| text.calls_failed, |found| format::integer(found.calls_failed)),
    ]
}

fn optional(value: Option<Duration>) -> String {
    value.map_or_else(|| format::ABSENT.to_owned(), duration)
}

/// Renders the last changes of the node in use, newest first.
///
/// `note` displays a text while there are none. It is omitted where another part of the page already says so.
pub fn move_list(note: bool) -> impl IntoView {
    let (api, store) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    let recovery = use_recovery();
    let newest = Signal::derive(move || {
        recovery.with(|found| found.moves.iter().rev().take(LISTED).cloned().collect::<Vec<_>>())
    });
    let columns = vec![
        Column::name(|| live().move_time, move |moved: &Moved| format::time_of_day(api.wall_clock_ms(moved.at))),
        Column::text(|| live().move_from, move |moved: &Moved| node_name_of(&store.urls(), &moved.from)),
        Column::text(|| live().move_to, move |moved: &Moved| node_name_of(&store.urls(), &moved.to)),
        Column::number(
            || live().move_wait,
            |moved: &Moved| moved.waited.map_or_else(|| live().nobody_waited.to_owned(), duration),
        ),
    ];
    view! {
        <Table
            columns=columns
            rows=newest
            key=|moved| (moved.at.as_millis(), moved.from.clone())
            row=|_, cells| view! { <tr data-testid="move">{cells}</tr> }.into_any()
        >
            {note.then(|| view! { <p class="muted">{|| live().no_moves}</p> })}
        </Table>
    }
}

/// Renders what failures have cost the requests of this page.
pub fn recovery_content() -> impl IntoView {
    let recovery = use_recovery();
    let mut list = move_figures(recovery);
    list.push(figure_of(recovery, |text| text.longest_outage, |found| optional(found.longest_outage)));
    view! {
        <p class="muted">{move || live().recovery_text}</p>
        <div class="stack">{counts(list)} {move_list(false)}</div>
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::api_service::failover::{Actor, FailureReason};

    #[test]
    fn the_journal_tells_what_failures_cost() {
        let ms = Duration::from_millis;
        let changed = JournalEvent::CurrentChanged {
            from: Arc::from("http://a"),
            to: Arc::from("http://b"),
            by: Actor::Automatic,
            waited: Some(ms(40)),
        };
        let moved = JournalEvent::RequestMoved {
            call: crate::api_service::failover::CallId(1),
            from: Arc::from("http://a"),
            to: Arc::from("http://b"),
            reason: FailureReason::Network,
            waited: ms(55),
        };
        let events = [
            changed,
            moved,
            JournalEvent::OutageBegan,
            JournalEvent::OutageEnded { lasted: ms(900) },
            JournalEvent::OutageEnded { lasted: ms(700) },
        ];
        let journal: Vec<Entry> = (0..)
            .zip(events)
            .map(|(sequence, event)| Entry { sequence, at: Timestamp::from_millis(sequence), event })
            .collect();
        let found = Recovery::of(&journal);
        assert_eq!((found.moves.len(), found.longest_wait), (1, Some(ms(55))));
        assert_eq!((found.outages, found.longest_outage, found.calls_failed), (1, Some(ms(900)), 0));
        assert_eq!(Recovery::of(&[]), Recovery::default(), "an empty journal yields no figures");
    }

    #[test]
    fn a_move_keeps_its_direction_and_a_later_shorter_wait_is_not_the_longest() {
        let (at, ms) = (Timestamp::from_millis(7), Duration::from_millis);
        let changed = |waited| Entry {
            sequence: 0,
            at,
            event: JournalEvent::CurrentChanged {
                from: Arc::from("a"),
                to: Arc::from("b"),
                by: Actor::Automatic,
                waited,
            },
        };

        let found = Recovery::of(&[changed(Some(ms(40))), changed(Some(ms(10))), changed(None)]);
        assert_eq!(found.moves[0], Moved { at, from: "a".into(), to: "b".into(), waited: Some(ms(40)) });
        assert_eq!((found.moves.len(), found.longest_wait), (3, Some(ms(40))));
    }
}
