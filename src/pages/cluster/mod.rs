//! The cluster page: a summary of the cluster's state, what the nodes report about each other, which node tests which,
//! the controls that change the leader, and the checks to make before maintenance.

mod checks;
mod elect;
mod geometry;
mod hypercube;
mod leadership;
mod matrix;
mod replay;

use leptos::prelude::*;

use crate::api_service::endpoints::auth::UserRole;
use crate::components::nodes_monitor::refresh_controls;
use crate::components::section::section;
use crate::components::situation_box::SituationBox;
use crate::hooks::use_now;
use crate::i18n::checks::checks as checks_text;
use crate::i18n::cluster::{ClusterText, cluster};
use crate::i18n::monitor::monitor;
use crate::operator::{Operator, use_operator};
use crate::session::Session;
use crate::shell::page::Page;
use crate::words::age;
use checks::twelve_checks;
use hypercube::hypercube;
use leadership::leadership;
use matrix::matrix;

#[component]
pub fn ClusterPage() -> impl IntoView {
    let operator = use_operator();
    operator.focus_on_reports();

    let role = expect_context::<Session>().role();
    let operates = Memo::new(move |_| role.get() == Some(UserRole::Admin));
    let text = move |read: fn(&ClusterText) -> &'static str| Signal::derive(move || read(cluster()).to_owned());
    view! {
        <Page name="cluster" title=text(|text| text.title)>
            <SituationBox expert=true />
            {paused(operator)}
            {section("cluster-opinions", text(|text| text.matrix), matrix(operator))}
            {section("cluster-tests", text(|text| text.cube), hypercube(operator))}
            {move || {
                operates.get().then(|| section("cluster-levers", text(|text| text.leadership), leadership(operator)))
            }}
            {section(
                "cluster-checks",
                Signal::derive(move || checks_text().title.to_owned()),
                twelve_checks(operator),
            )}
        </Page>
    }
}

/// Says that the page stands still and since when, if the automatic refresh was off when it was opened or has been turned off
/// since. The switch then stays, so that it keeps the focus.
fn paused(operator: Operator) -> impl IntoView {
    let is_off = move || !operator.interval.get().on;
    let was_off = Memo::new(move |before: Option<&bool>| before == Some(&true) || is_off());
    let now = use_now(1_000);
    let note = move || {
        let text = monitor();
        let matrix = operator.matrix();
        if matrix.members.is_empty() {
            return text.paused_off.to_owned();
        }
        format!("{} · {}", text.paused_off, text.checked_ago.fill([&age(now.get().since(matrix.now))]))
    };
    let refreshing = Signal::derive(move || operator.round().is_in_progress);
    let on_refresh = Callback::new(move |()| operator.refresh());

    move || {
        was_off.get().then(|| {
            view! {
                <div class="monitor-head cluster-paused" data-testid="cluster-paused">
                    <span class="monitor-note">{move || is_off().then(note)}</span>
                    <div class="monitor-tools">{refresh_controls(operator.interval, refreshing, on_refresh)}</div>
                </div>
            }
        })
    }
}
