//! The twelve checks to make before a cluster goes live, is upgraded or is taken down. The table lists each check with
//! its measurement and advice, and fits on one printed page.

mod evaluation;
mod measurements;
mod words;

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::ApiService;
use crate::api_service::failover::NodeSnapshot;
use crate::components::glyph::Glyph;
use crate::components::table::{Column, Table};
use crate::i18n::checks::checks;
use crate::i18n::format;
use crate::operator::Operator;
use crate::session::{Account, Session};
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::words::state::Presentation;
use evaluation::{Check, Facts, Grade, NodeFacts, Outcome};
use measurements::{NodeMeasurement, measure};
use words::{advice, grade_word, measured, state_of, text_of};

/// A handle to the page's own measurements. It is `Copy`.
#[derive(Clone, Copy)]
struct Meter {
    api: ApiService,
    operator: Operator,
    notices: NoticeStore,
    session: Session,
    found: RwSignal<BTreeMap<usize, NodeMeasurement>>,
    /// The time of the last measurement, in milliseconds since 1970.
    ended: RwSignal<Option<f64>>,
    running: RwSignal<bool>,
}

impl Meter {
    /// Starts a measurement unless one is in progress. With `aloud`, its end is announced.
    fn run(self, aloud: bool) {
        if self.running.get_untracked() {
            return;
        }
        self.running.set(true);
        let matrix = untrack(|| self.operator.matrix());
        let members = matrix.members.iter().filter(|member| !member.foreign);
        let nodes: Vec<(usize, Arc<str>)> = members.map(|member| (member.index, member.url.clone())).collect();
        let signed = self.session.account().with_untracked(|account| account.as_ref().is_some_and(Account::has_token));
        spawn_local(async move {
            let found = measure(self.api, nodes.clone(), signed).await;
            // The page may have been closed meanwhile.
            if self.running.try_set(false).is_some() {
                return;
            }
            let is_in_place =
                |(index, url): &(usize, Arc<str>)| self.api.client().find(url).is_some_and(|(now, ..)| now == *index);
            if !nodes.iter().all(is_in_place) {
                // The results belong to positions in the earlier list.
                self.run(aloud);
                return;
            }
            self.found.set(found);
            self.ended.set(Some(self.api.wall_clock_ms(self.api.now())));
            if aloud {
                self.notices.announce(checks().measured_at.fill([&self.time().unwrap_or_default()]));
            }
        });
    }

    fn time(self) -> Option<String> {
        self.ended.get_untracked().map(format::time_of_day)
    }
}

fn facts_of(node: &NodeSnapshot) -> NodeFacts {
    let report = node.health.as_ref().filter(|_| !node.foreign && node.state.usable());
    NodeFacts {
        index: node.index,
        version: report.and_then(|report| report.version.clone()),
        pending: node.pending as usize,
    }
}

/// The content of the section.
pub(super) fn twelve_checks(operator: Operator) -> impl IntoView {
    let meter = Meter {
        api: expect_context(),
        operator,
        notices: expect_context(),
        session: expect_context(),
        found: RwSignal::default(),
        ended: RwSignal::new(None),
        running: RwSignal::new(false),
    };
    // Directly after the application has started, no node is known yet.
    let has_nodes = Memo::new(move |_| !operator.matrix().members.is_empty());
    Effect::new(move |_| {
        if has_nodes.get() {
            meter.run(false);
        }
    });
    expect_context::<ClusterStore>().on_list_change(move || {
        meter.found.update(BTreeMap::clear);
        meter.run(false);
    });
    let outcomes = evaluated(meter);
    let columns = vec![
        Column::text(
            || checks().result,
            |outcome: &Outcome| {
                view! {
                    <span class="checks-grade">
                        <Glyph outline=state_of(outcome.grade).outline() />
                        {grade_word(checks(), outcome.grade)}
                    </span>
                }
            },
        ),
        Column::name(|| checks().check, |outcome: &Outcome| text_of(checks(), outcome.check).name),
        Column::text(|| checks().found, |outcome: &Outcome| measured(&outcome.measured)),
        Column::text(|| checks().advice, advice),
    ];
    let row = |outcome: Signal<Outcome>, cells| {
        let check = outcome.with_untracked(|outcome| outcome.check.as_str());
        let grade = move || outcome.with(|outcome| outcome.grade.as_str());
        view! { <tr data-testid="cluster-check" data-check=check data-grade=grade>{cells}</tr> }.into_any()
    };
    view! {
        <p class="muted checks-hint">{move || checks().hint}</p>
        {tools(meter, outcomes)}
        <div translate="no">
            <Table
                columns=columns
                rows=outcomes
                key=|outcome| outcome.check.as_str()
                row=row
                class="table-cards checks-table"
                label=Signal::derive(|| checks().title.to_owned())
            />
        </div>
    }
}

/// Evaluates all checks with the current information.
fn evaluated(meter: Meter) -> Memo<Vec<Outcome>> {
    let operator = meter.operator;
    operator.select(move |status| {
        let nodes = operator.cluster.nodes().get();
        let matrix = operator.matrix().clone();
        let shown = matrix.members.iter().filter_map(|member| nodes.get(member.index));
        let nodes = shown.map(|node| node.with(facts_of)).collect();
        Facts { matrix, status: status.clone(), nodes, measurements: meter.found.get() }.evaluate()
    })
}

/// Renders the number of passed checks, the time of the measurement, and the buttons to measure again and to print.
fn tools(meter: Meter, outcomes: Memo<Vec<Outcome>>) -> impl IntoView {
    let Meter { ended, running, .. } = meter;
    let tally = move || {
        if running.get() || ended.with(Option::is_none) {
            return checks().measuring.to_owned();
        }
        outcomes.with(|all| {
            let names: Vec<&str> =
                all.iter().filter(|one| one.failed()).map(|one| text_of(checks(), one.check).name).collect();
            let passed = all.iter().filter(|one| one.grade == Grade::Pass).count();
            let passed = checks().tally.fill([&passed.to_string(), &Check::ALL.len().to_string()]);
            if names.is_empty() { passed } else { format!("{passed}. {}", checks().to_check.fill([&names.join(", ")])) }
        })
    };
    let note = move || {
        let at = ended.get()?;
        Some(checks().measured_at.fill([&format::date_time(at)]))
    };
    let measure_words = move || {
        let text = checks();
        if running.get() { text.measuring } else { text.measure }
    };
    view! {
        <div class="checks-head">
            <strong data-testid="checks-tally">{tally}</strong>
            <span class="muted">{note}</span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="checks-measure"
                aria-busy=move || running.get().then_some("true")
                on:click=move |_| meter.run(true)
            >
                {measure_words}
            </button>
            <button
                type="button"
                class="btn btn-small"
                data-testid="checks-print"
                on:click=move |_| {
                    // This fails if the browser does not support printing. Nothing can be done about it.
                    let _ = window().print();
                }
            >
                {move || checks().print}
            </button>
        </div>
    }
}
