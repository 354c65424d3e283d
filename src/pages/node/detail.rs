//! The details of one node: its state with the reason, controls, figures, and the opinions about it and of it.

use std::sync::Arc;

use leptos::prelude::*;
use monitor::{Contact, Focus};

use super::own_report::{no_report, own_report};
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{Duration, Timestamp};
use crate::api_service::{ApiService, Check};
use crate::components::chart::{Axis, Chart, Line, Point, words};
use crate::components::check_bar::{CheckBar, bars};
use crate::components::figures::figures;
use crate::components::glyph::Glyph;
use crate::components::nodes_monitor::{JournalView, NodeControls, SwitchConfirmation};
use crate::components::section::section;
use crate::components::table::{Column, Table, plain_row};
use crate::config::topology;
use crate::hooks::use_now;
use crate::i18n::format;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::{MonitorText, monitor};
use crate::i18n::node::{NodeText, node};
use crate::i18n::problems::problems;
use crate::operator::Operator;
use crate::operator::clock::ProblemClock;
use crate::operator::use_operator;
use crate::operator::words::advice::remedies_of;
use crate::operator::words::node::{appearance, problem_names, response};
use crate::operator::words::summary::{background, doubt_about_sole_tester};
use crate::store::cluster::{ClusterStore, NodeHandle};
use crate::store::notice::NoticeStore;
use crate::words::state::Presentation;
use crate::words::{age, check_result, checks_summary, duration, node_name, reason, success_rate};

/// A handle to the node that the page displays. It is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct Subject {
    pub(super) api: ApiService,
    pub(super) store: ClusterStore,
    pub(super) operator: Operator,
    /// The present time, updated about once a second.
    pub(super) now: Signal<Timestamp>,
    pub(super) handle: StoredValue<NodeHandle>,
    pub(super) index: Memo<usize>,
}

impl Subject {
    pub(super) fn part<T: PartialEq + Send + Sync + 'static>(self, read: fn(&NodeSnapshot) -> T) -> Memo<T> {
        self.handle.with_value(|handle| handle.part(read))
    }

    /// Returns a text derived from the node's snapshot.
    pub(super) fn displayed(self, read: fn(&NodeSnapshot) -> String) -> Signal<String> {
        self.handle.with_value(|handle| handle.part(read)).into()
    }

    pub(super) fn text(self, read: fn(&NodeText) -> &'static str) -> Signal<String> {
        Signal::derive(move || read(node()).to_owned())
    }

    fn monitor_text(self, read: fn(&MonitorText) -> &'static str) -> Signal<String> {
        Signal::derive(move || read(monitor()).to_owned())
    }

    pub(super) fn url(self) -> Arc<str> {
        self.handle.with_value(|handle| Arc::clone(&handle.url))
    }

    /// Returns the present address of the node.
    pub(super) fn address(self) -> String {
        untrack(|| topology::address_of(&self.url()))
    }

    pub(super) fn time(self, at: Timestamp) -> String {
        format::time_of_day(self.api.wall_clock_ms(at))
    }
}

/// Renders everything known about one node. While the page is visible, the node is checked at the interval of the
/// monitor.
pub fn node_detail(handle: NodeHandle) -> impl IntoView {
    let api = expect_context::<ApiService>();
    let subject = Subject {
        api,
        store: expect_context(),
        operator: use_operator(),
        now: use_now(1_000),
        index: handle.part(|node| node.index),
        handle: StoredValue::new(handle),
    };
    let Subject { index, store, operator, .. } = subject;
    let controls = NodeControls::new(api, expect_context::<NoticeStore>());
    // What is created in an effect ends when it runs again.
    Effect::new(move |_| operator.focus_on(Focus::Node(index.get())));
    let planned_for = move || {
        let reason = operator.maintenance_of(index.get())?.reason?;
        Some(view! { <q class="maintenance-reason" data-testid="maintenance-reason" dir="auto">{reason}</q> })
    };
    let is_out = Memo::new(move |_| operator.is_out_of_service(index.get()));
    let is_lost =
        operator.select(move |status| status.nodes.get(index.get()).is_some_and(|node| node.contact == Contact::Lost));
    view! {
        {head(subject, controls)}
        {move || if is_out.get() {
            view! {
                <p class="opinions-note" data-testid="node-out-of-service">
                    {planned_for} " " {|| maintenance().planned_absence}
                </p>
            }.into_any()
        } else {
            view! { {super::cause::cause(subject)} {super::diagnosis::diagnosis(subject)} }.into_any()
        }}
        {move || if is_lost.get() { no_report() } else { own_report(subject).into_any() }}
        <details class="why node-statistics" data-testid="node-statistics">
            <summary>{|| problems().statistics}</summary>
            {super::opinions::opinions(subject)}
            {figures_and_checks(subject)}
        </details>
        {super::drill::drill_section(subject)}
        {section(
            "node-journal",
            subject.text(|text| text.journal_title),
            view! { <JournalView api=api store=store about=subject.url() /> }.into_any(),
        )}
        <div class="node-more">{super::why::why_this_node(api, store)} {super::legend::legend_view()}</div>
        <SwitchConfirmation controls=controls />
    }
}

pub(super) fn head(subject: Subject, controls: NodeControls) -> impl IntoView {
    let Subject { index, store, .. } = subject;
    let state = subject.part(|node| node.state);
    let current = store.part(|overview| overview.current);
    let preferred = store.part(|overview| overview.preferred);
    let is_current = Memo::new(move |_| current.get() == Some(index.get()) && !state.get().is_down());
    let is_preferred = Memo::new(move |_| preferred.get() == Some(index.get()));
    let operator = expect_context::<Operator>();
    let status = operator.node(index);
    let leader = operator.select(|status| status.leader);
    let leads = move |leads: bool| {
        Memo::new(move |_| leader.get().is_some_and(|leader| leader.node == index.get() && leader.leads == leads))
    };
    let tag = move |shown: Memo<bool>, words: fn(&MonitorText) -> &'static str| {
        view! {
            <span class="tag" hidden=move || !shown.get()>
                {subject.monitor_text(words)}
            </span>
        }
        .into_any()
    };
    let clock = ProblemClock::new();
    let in_state_since = subject.part(|node| node.since);
    let since_ms = Memo::new(move |_| match status.read().problems.first() {
        Some(problem) => clock.since(problem).0 as f64,
        None => subject.api.wall_clock_ms(in_state_since.get()),
    });
    let next_step = move || {
        let status = status.read();
        let mut sentences = remedies_of(index.get(), &operator.status());
        // Behind a firewall, a node is unreachable without any word of its peers.
        if !status.is_check_intercepted {
            sentences.extend(status.problems.iter().find_map(|problem| background(problem.fault)).map(str::to_owned));
        }
        sentences.extend(doubt_about_sole_tester(index.get(), &status));
        (!sentences.is_empty()).then(|| sentences.join(" "))
    };
    let since_words = Signal::derive(move || {
        let since_ms = since_ms.get();
        let passed = Duration::from_millis((subject.api.wall_clock_ms(subject.now.get()) - since_ms) as u64);
        let since = node().since.fill([&format::time_of_day(since_ms), &age(passed)]);
        let is_exact = status.read().problems.first().is_none_or(|problem| clock.since(problem).1);
        if is_exact { since } else { problems().or_earlier.fill([&since]) }
    });
    // No record says when a node in maintenance was stopped.
    let is_stopped = move || state.get().is_down() && operator.is_out_of_service(index.get());
    let why = subject.displayed(|node| node.reason.map_or_else(String::new, reason));
    view! {
        <section
            class="card node-head"
            data-testid="node-detail"
            translate="no"
            data-node-index=move || index.get().to_string()
            data-node-url=subject.address()
            data-node-state=move || state.get().as_str()
            data-appearance=move || status.with(appearance).as_str()
            data-problems=move || status.with(problem_names)
            data-current=move || is_current.get().to_string()
            data-preferred=move || is_preferred.get().to_string()
            aria-label=move || monitor().state
        >
            <p class="node-head-line">
                <span class="node-state">
                    <Glyph outline=Signal::derive(move || status.with(appearance).outline()) />
                    {move || clock.describe(&status.read())}
                </span>
                {tag(is_current, |text| text.in_use)} {tag(is_preferred, |text| text.preferred)}
                {tag(leads(true), |text| text.leader)} {tag(leads(false), |text| text.last_leader)}
                <span class="muted" hidden=is_stopped>{since_words}</span>
            </p>
            <p class="node-why" data-testid="node-reason">{why}</p>
            {move || next_step().map(|words| view! { <p data-testid="node-advice">{words}</p> })}
            <p class="node-url">{subject.address()}</p>
            {last_known(subject)}
            {buttons(subject, controls, is_preferred)}
        </section>
    }
}

/// Says that everything below is what the node last told, while it is down.
fn last_known(subject: Subject) -> impl IntoView {
    let down = subject.part(|node| node.state.is_down());
    let seen = subject.part(|node| node.last_seen);
    let words = move || match seen.get() {
        Some(at) => node().last_known.fill([&subject.time(at)]),
        None => node().never_known.to_owned(),
    };
    view! {
        <p class="muted" data-testid="last-known" hidden=move || !down.get()>
            {words}
        </p>
    }
}

pub(super) fn buttons(subject: Subject, controls: NodeControls, is_preferred: Memo<bool>) -> impl IntoView {
    let Subject { index, store, .. } = subject;
    let required = store.part(|overview| overview.required);
    let is_required = Memo::new(move |_| required.get().is_some_and(|required| required.index == index.get()));
    let button = move |id: &'static str, words: Signal<String>, off: Signal<bool>, act: Callback<usize>| {
        view! {
            <button
                type="button"
                class="btn"
                data-testid=id
                aria-disabled=move || off.get().then_some("true")
                aria-busy=move || (controls.busy().get() == Some(index.get())).then_some("true")
                on:click=move |_| {
                    if !off.get_untracked() {
                        act.run(index.get_untracked());
                    }
                }
            >
                {words}
            </button>
        }
        .into_any()
    };
    let never = Signal::stored(false);
    view! {
        <div class="node-head-line">
            {button(
                "node-switch",
                subject.monitor_text(|text| text.switch),
                is_preferred.into(),
                Callback::new(move |index| controls.switch(index)),
            )}
            {button(
                "node-test",
                subject.monitor_text(|text| text.test_now),
                never,
                Callback::new(move |index| controls.test(index)),
            )}
            {button(
                "node-reset",
                subject.monitor_text(|text| text.reset),
                never,
                Callback::new(move |index| controls.reset(index)),
            )}
            {button(
                "node-require",
                subject.text(|text| text.require),
                is_required.into(),
                Callback::new(move |index| controls.require(index)),
            )}
        </div>
        <p class="muted node-hint">{subject.text(|text| text.require_hint)}</p>
    }
}

fn dash() -> String {
    format::ABSENT.to_owned()
}

/// Renders the main figures, the percentiles as a table, and the checks as a bar and as a chart.
fn figures_and_checks(subject: Subject) -> impl IntoView {
    let status = subject.operator.node(subject.index);
    let handle = subject.handle.get_value();
    let took = Signal::derive(move || status.with(|status| handle.with(|node| response(node, status))));
    let list = vec![
        (subject.text(|text| text.last_answer), took),
        (
            subject.text(|text| text.success),
            subject.displayed(|node| success_rate(node.successes, node.failures).map_or_else(dash, format::percent)),
        ),
        (
            subject.text(|text| text.lately_success),
            subject.displayed(|node| {
                node.lately.success_percent.map_or_else(dash, |share| format::percent(f64::from(share) / 100.0))
            }),
        ),
        (subject.text(|text| text.pending), subject.displayed(|node| format::integer(u64::from(node.pending)))),
    ];
    let content = view! {
        <div class="stack" data-testid="node-latency-table">
            {figures(list)}
            {percentiles(subject)}
            <p class="muted node-hint">{subject.text(|text| text.lately_hint)}</p>
            <h3>{subject.text(|text| text.checks)}</h3>
            {check_bar(subject)}
            {check_chart(subject)}
        </div>
    };
    section("node-latency-section", subject.text(|text| text.latency), content.into_any())
}

/// The spans of time for which latencies are displayed.
const SPANS: [fn(&NodeText) -> &'static str; 2] = [|text| text.lifetime, |text| text.lately];

/// The median, the 95th and the 99th percentile of the latencies in one of [`SPANS`].
#[derive(Clone, Debug, PartialEq)]
struct Percentiles {
    span: usize,
    values: [Option<Duration>; 3],
}

fn percentiles(subject: Subject) -> impl IntoView {
    let rows = subject.part(|node| {
        let lately = &node.lately;
        let values = [[node.p50, node.p95, node.p99], [lately.p50, lately.p95, lately.p99]];
        values.into_iter().enumerate().map(|(span, values)| Percentiles { span, values }).collect::<Vec<_>>()
    });
    let percentile = |title: Signal<String>, place: usize| {
        Column::number(title, move |row: &Percentiles| row.values[place].map_or_else(dash, duration))
    };
    let columns = vec![
        Column::name(subject.text(|text| text.span), |row: &Percentiles| SPANS[row.span](node())),
        percentile(subject.text(|text| text.median), 0),
        percentile("p95".into(), 1),
        percentile("p99".into(), 2),
    ];
    view! { <Table columns=columns rows=rows key=|row| row.span row=plain_row /> }
}

pub(super) fn check_bar(subject: Subject) -> impl IntoView {
    let Subject { api, index, handle, .. } = subject;
    let describe = Callback::new(move |at: usize| {
        handle.with_value(|handle| {
            handle.with(|node| {
                node.checks.get(at).map_or_else(String::new, |check: &Check| {
                    let time = format::time_of_day(api.wall_clock_ms(check.at));
                    format!("{time} · {}", check_result(check))
                })
            })
        })
    });
    let label = Signal::derive(move || format!("{}, {}", monitor().checks, node_name(index.get())));
    let summary =
        subject.displayed(|node| checks_summary(&node.checks).unwrap_or_else(|| monitor().no_checks.to_owned()));
    view! {
        <div class="node-checks">
            <CheckBar
                bars=subject.part(|node| bars(&node.checks))
                count=subject.part(|node| node.checks.len())
                label=label
                summary=summary
                describe=describe
            />
        </div>
    }
}

fn check_chart(subject: Subject) -> impl IntoView {
    let Subject { api, .. } = subject;
    let checks = subject.part(|node| node.checks.clone());
    let points = Memo::new(move |_| {
        let point = |check: &Check| Point {
            at: api.wall_clock_ms(check.at),
            value: check.result.ok().map(|latency| latency.as_secs_f64() * 1_000.0),
        };
        checks.with(|checks| match checks.iter().any(|check| check.result.is_ok()) {
            true => checks.iter().map(point).collect::<Vec<_>>(),
            false => Vec::new(),
        })
    });
    let name = subject.text(|text| text.chart);
    let empty = subject.text(|text| text.chart_empty);
    let line = Line { name, points: points.into(), steady: false };
    Chart::lines("chart-checks", Axis::Time, name, words(|| "ms"), empty).view(vec![line])
}
