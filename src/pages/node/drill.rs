//! "Try a failure": simulates the failure of a node for this tab, and displays the effects.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use super::detail::Subject;
use crate::api_service::failover::Duration;
use crate::api_service::{Drill, DrillError, DrillKind};
use crate::components::field::FieldKind;
use crate::components::form::{Form, FormField, focus};
use crate::components::section::section;
use crate::components::table::{Column, Table};
use crate::i18n::drill::{DrillText, drill};
use crate::i18n::form::FieldProblem;
use crate::i18n::format;
use crate::store::drills::{DrillReport, DrillStore};
use crate::words::{duration, node_name_of};

/// Long enough to observe the failure of the node and the move of its requests.
const USUAL_SECONDS: &str = "30";

const SECONDS: &str = "drill-seconds";

/// Renders the form, and the reports stored in this browser.
pub(super) fn drill_section(subject: Subject) -> impl IntoView {
    let Subject { .. } = subject;
    let text = move |read: fn(&DrillText) -> &'static str| Signal::derive(move || read(drill()).to_owned());
    let content = view! {
        <div class="stack">
            <p class="muted node-hint">{text(|text| text.about)}</p>
            {form(subject)}
            <h3>{text(|text| text.reports)}</h3>
            {reports(subject)}
        </div>
    };
    section("drill", text(|text| text.title), content.into_any())
}

/// Parses whole seconds within the limits of a drill.
fn read_seconds(text: &str) -> Result<Duration, FieldProblem> {
    if text.is_empty() {
        return Err(FieldProblem::Missing);
    }
    if !text.chars().all(|c| c.is_ascii_digit()) {
        return Err(FieldProblem::NotAWholeNumber);
    }
    let bounds = Drill::SHORTEST..=Drill::LONGEST;
    let length = text.parse().ok().map(Duration::from_secs).filter(|length| bounds.contains(length));
    length.ok_or_else(out_of_bounds)
}

fn out_of_bounds() -> FieldProblem {
    let seconds = |length: Duration| u32::try_from(length.as_secs()).unwrap_or(u32::MAX);
    FieldProblem::OutOfBounds { least: seconds(Drill::SHORTEST), most: seconds(Drill::LONGEST) }
}

fn form(subject: Subject) -> impl IntoView {
    let Subject { index, .. } = subject;
    let drills = expect_context::<DrillStore>();
    let form = Form::new();
    let seconds = FormField::new(SECONDS, FieldKind::WHOLE, || drill().seconds);
    seconds.value.set(USUAL_SECONDS.to_owned());
    let kind = RwSignal::new(DrillKind::Dead);
    let refused = RwSignal::new(None::<DrillError>);
    let running = drills.of_node(subject.url());
    let begin = move || {
        let length = match read_seconds(&seconds.typed()) {
            Ok(length) => length,
            Err(problem) => {
                form.accepts(&[seconds], vec![(SECONDS, problem)]);
                return;
            }
        };
        form.accepts(&[seconds], Vec::new());
        match drills.begin(index.get_untracked(), kind.get_untracked(), length) {
            Ok(()) => refused.set(None),
            Err(DrillError::Length { .. }) => {
                form.accepts(&[seconds], vec![(SECONDS, out_of_bounds())]);
            }
            Err(error) => refused.set(Some(error)),
        }
    };
    let problem = Signal::derive(move || match refused.get() {
        None | Some(DrillError::Length { .. }) => "",
        Some(DrillError::NoOther) => drill().no_other,
        Some(DrillError::OutOfRange { .. }) => drill().gone,
        Some(DrillError::Failed) => drill().already_failed,
    });
    let options = DrillKind::ALL.into_iter().map(|kind| {
        view! { <option value=kind.as_str()>{move || drill().kind_words(kind)}</option> }
    });
    let pick = move |event| {
        if let Some(picked) = DrillKind::parse(&event_target_value(&event)) {
            kind.set(picked);
        }
    };
    view! {
        <form
            class="card form form-wide"
            novalidate
            data-testid="drill-form"
            on:submit=move |event: SubmitEvent| {
                event.prevent_default();
                if running.get_untracked().is_none() {
                    begin();
                }
            }
        >
            <div class="field">
                <label for="drill-kind" class="field-label">
                    {move || drill().kind}
                </label>
                <select id="drill-kind" class="input" data-testid="drill-kind" on:change=pick>
                    {options.collect_view()}
                </select>
            </div>
            {form.field(seconds)}
            <div class="form-end">
                <p
                    class="form-problem"
                    data-testid="drill-problem"
                    hidden=move || problem.with(|problem| problem.is_empty())
                >
                    {problem}
                </p>
                <div class="form-buttons">
                    <button
                        type="submit"
                        class="btn btn-primary"
                        data-testid="drill-start"
                        aria-disabled=move || running.with(Option::is_some).then_some("true")
                    >
                        {move || drill().start}
                    </button>
                </div>
            </div>
        </form>
    }
}

fn reports(subject: Subject) -> impl IntoView {
    let drills = expect_context::<DrillStore>();
    let all = drills.reports();
    let none = Memo::new(move |_| all.with(Vec::is_empty));
    view! {
        <Table
            columns=columns(subject)
            rows=all
            key=|report| (report.url.clone(), report.began_ms)
            row=row
        >
            <p class="muted">{|| drill().no_reports}</p>
        </Table>
        <div hidden=none>
            <p class="muted node-hint">{move || drill().meaning}</p>
            <button
                type="button"
                class="btn btn-small"
                data-testid="drill-forget"
                on:click=move |_| {
                    drills.forget_reports();
                    // The focused button disappears with the reports.
                    focus("drill-kind");
                }
            >
                {move || drill().forget}
            </button>
        </div>
    }
}

fn columns(subject: Subject) -> Vec<Column<DrillReport>> {
    let time = |title: fn() -> &'static str, read: fn(&DrillReport) -> Option<u64>| {
        Column::number(title, move |report: &DrillReport| {
            read(report).map_or_else(|| format::ABSENT.to_owned(), |ms| duration(Duration::from_millis(ms)))
        })
    };
    let kind = |report: &DrillReport| match DrillKind::parse(&report.kind) {
        Some(kind) => drill().kind_words(kind).to_owned(),
        None => report.kind.clone(),
    };
    let failed = |report: &DrillReport| {
        let count = |count: u32| format::integer(u64::from(count));
        drill().failed_of.fill([&count(report.failed), &count(report.calls)])
    };
    vec![
        Column::name(|| drill().when, |report: &DrillReport| format::date_time(report.began_ms as f64)),
        Column::text(
            || drill().node,
            move |report: &DrillReport| view! { <bdi>{node_name_of(&subject.store.urls(), &report.url)}</bdi> },
        ),
        Column::text(|| drill().kind, kind),
        time(|| drill().lasted, |report| Some(report.lasted_ms)),
        time(|| drill().detected, |report| report.detected_ms),
        time(|| drill().moved, |report| report.moved_ms),
        time(|| drill().longest, |report| report.longest_ms),
        Column::number(|| drill().failed, failed),
        time(|| drill().back, |report| report.back_ms),
    ]
}

/// Surrounds the cells of a report with its row. The figures are its attributes too, empty where they are missing.
fn row(report: Signal<DrillReport>, cells: AnyView) -> AnyView {
    let figure = move |read: fn(&DrillReport) -> Option<u64>| {
        move || report.with(read).map_or_else(String::new, |ms| ms.to_string())
    };
    view! {
        <tr
            data-testid="drill-report"
            data-detected-ms=figure(|report| report.detected_ms)
            data-moved-ms=figure(|report| report.moved_ms)
            data-longest-ms=figure(|report| report.longest_ms)
            data-failed=move || report.with(|report| report.failed.to_string())
            data-back-ms=figure(|report| report.back_ms)
        >
            {cells}
        </tr>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_takes_whole_seconds_from_ten_to_two_minutes() {
        assert_eq!(read_seconds("10"), Ok(Duration::from_secs(10)));
        assert_eq!(read_seconds("120"), Ok(Duration::from_secs(120)));
        for text in ["9", "121", "99999999999999999999999"] {
            assert_eq!(read_seconds(text), Err(FieldProblem::OutOfBounds { least: 10, most: 120 }), "{text}");
        }
        for text in ["-10", "1e2", "12.5", "soon"] {
            assert_eq!(read_seconds(text), Err(FieldProblem::NotAWholeNumber), "{text}");
        }
        assert_eq!(read_seconds(""), Err(FieldProblem::Missing));
    }
}
