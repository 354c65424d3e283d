//! The lab: the failover core in a simulated cluster in which any visitor can cause faults, beside the rules that it
//! replaces.
//!
//! `state::Lab` holds the state and has a worker run the experiment. The other modules render that state. Experiments
//! are defined in the package `lab`.

mod controls;
mod crowd;
mod figures;
mod journal;
mod link;
mod scenario;
mod setup;
mod stage;
mod state;

use leptos::prelude::*;

use crate::i18n::common::common;
use crate::i18n::lab::lab as text;
use crate::shell::page::Page;
use state::{Lab, Worker};

#[component]
pub fn LabPage() -> impl IntoView {
    let lab = Lab::new();
    let seed = move || lab.experiment.with(|experiment| experiment.seed.to_string());
    let hash = Memo::new(move |_| lab.frame.with(|frame| format!("{:016x}", frame.hash)));
    let time = Memo::new(move |_| lab.frame.with(|frame| frame.time_ms));
    let lost = Memo::new(move |_| lab.worker.get() == Worker::Lost);
    view! {
        <Page name="lab" title=Signal::derive(move || common().nav_lab.to_owned())>
            <p class="muted">{move || text().about}</p>
            <div
                class="lab"
                data-testid="lab"
                data-seed=seed
                data-hash=hash
                data-time-ms=move || time.get().to_string()
            >
                <div class="lab-choice">{scenario::scenario(lab)} {setup::setup(lab)}</div>
                <div class="lab-run">
                    <div class="section-note" role="alert" hidden=move || !lost.get()>
                        <p>{move || text().lost}</p>
                        <button type="button" class="btn btn-small" on:click=move |_| lab.start_worker()>
                            {move || common().retry}
                        </button>
                    </div>
                    {controls::run(lab)}
                    {stage::stages(lab)}
                    {legend()}
                    {controls::faults(lab)}
                    {figures::figures(lab)}
                    {journal::journal(lab)}
                </div>
            </div>
        </Page>
    }
}

/// Renders the legend of the drawings.
fn legend() -> impl IntoView {
    let dot = |class: &'static str, width: &'static str| {
        view! { <path class=class stroke-width=width d="M8 8h0" /> }.into_any()
    };
    let signs = [
        (dot("lab-fine", "6"), Signal::derive(move || text().sign_fine)),
        (dot("lab-waiting", "8"), Signal::derive(move || text().sign_waiting)),
        (dot("lab-failed", "10"), Signal::derive(move || text().sign_failed)),
        (
            view! { <circle class="lab-first" cx="8" cy="8" r="6" /> }.into_any(),
            Signal::derive(move || text().sign_first),
        ),
        (
            view! { <path class="lab-blame" d="M8 2a6 6 0 0 1 6 6" /> }.into_any(),
            Signal::derive(move || text().sign_blame),
        ),
        (
            view! { <path class="lab-leader" d="M8 2 14 8 8 14 2 8Z" /> }.into_any(),
            Signal::derive(move || text().sign_leader),
        ),
    ];
    let item = |(sign, words): (AnyView, Signal<&'static str>)| {
        view! {
            <li>
                <svg
                    class="lab-clients"
                    viewBox="0 0 16 16"
                    width="16"
                    height="16"
                    aria-hidden="true"
                    focusable="false"
                >
                    {sign}
                </svg>
                {move || words.get()}
            </li>
        }
    };
    view! {
        <ul class="lab-legend" aria-label=move || text().legend>
            {signs.map(item).into_iter().collect_view()}
        </ul>
    }
}
