//! The controls of a running experiment: time and faults.

use std::time::Duration;

use lab::{Experiment, FaultKind, LONGEST_MS};
use leptos::prelude::*;

use super::state::Lab;
use crate::components::form::{choosing, submitting};
use crate::i18n::format::decimal;
use crate::i18n::lab::lab as text;
use crate::words::numbered_node;

/// The available speeds, in percent of real time.
const SPEEDS: [u32; 5] = [10, 50, 100, 400, 1_600];

/// Renders the controls for playing, stepping, rewinding, the time and the speed.
pub fn run(lab: Lab) -> impl IntoView {
    let time = Memo::new(move |_| lab.frame.with(|frame| frame.time_ms));
    // While the slider is dragged, the simulation must not move it.
    let dragged = RwSignal::new(None::<String>);
    // A `change` event reads the value first.
    let release = move || {
        let clear = move || drop(dragged.try_set(None));
        set_timeout(clear, Duration::ZERO);
    };
    let seconds = move || text().seconds.fill([&decimal(f64::from(time.get() / 100) / 10.0)]);
    let play = move || {
        let text = text();
        if lab.playing.get() { text.pause } else { text.play }
    };
    let icon = move || if lab.playing.get() { "M4 3h3v10H4zM9 3h3v10H9z" } else { "M4 2.5 13 8 4 13.5z" };
    let speeds = move || {
        let chosen = lab.speed.get_untracked();
        let option = |speed: u32| {
            let words = format!("{} ×", decimal(f64::from(speed) / 100.0));
            view! {
                <option value=speed.to_string() selected=speed == chosen>
                    {words}
                </option>
            }
        };
        SPEEDS.map(option).into_iter().collect_view()
    };
    view! {
        <div class="lab-controls" role="group" aria-label=move || text().controls>
            <button type="button" class="btn btn-primary" data-testid="lab-play" on:click=move |_| lab.play_or_pause()>
                <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" focusable="false">
                    <path fill="currentColor" d=icon />
                </svg>
                {play}
            </button>
            <button type="button" class="btn" data-testid="lab-step" on:click=move |_| lab.step()>
                {move || text().step}
            </button>
            <button type="button" class="btn" data-testid="lab-rewind" on:click=move |_| lab.seek(0)>
                {move || text().rewind}
            </button>
            <label class="lab-time">
                <span class="visually-hidden">{move || text().time}</span>
                <input
                    type="range"
                    data-testid="lab-time"
                    min="0"
                    max=LONGEST_MS.to_string()
                    step="1000"
                    prop:value=move || dragged.get().unwrap_or_else(|| time.get().to_string())
                    on:input=move |event| dragged.set(Some(event_target_value(&event)))
                    // Without a `change` event, the thumb was released where it was picked up.
                    on:pointerup=move |_| release()
                    on:pointercancel=move |_| release()
                    aria-valuetext=seconds
                    on:change=move |event| {
                        if let Ok(to_ms) = event_target_value(&event).parse() {
                            lab.seek(to_ms);
                        }
                        dragged.set(None);
                    }
                />
                <span class="lab-clock">{seconds}</span>
            </label>
            <label class="lab-speed">
                <span class="visually-hidden">{move || text().speed}</span>
                <select
                    class="select-small"
                    data-testid="lab-speed"
                    on:change=choosing(|text| text.parse().ok(), move |speed| lab.speed.set(speed))
                >
                    {speeds}
                </select>
            </label>
        </div>
    }
}

/// Renders the form that injects a fault into a node or repairs it.
pub fn faults(lab: Lab) -> impl IntoView {
    let nodes = Memo::new(move |_| lab.experiment.with(|experiment| experiment.nodes));
    let full = Memo::new(move |_| {
        lab.experiment.with(|experiment| experiment.fault_events.len() >= Experiment::MAX_FAULT_EVENTS)
    });
    let own = Memo::new(move |_| lab.experiment.with(|experiment| !experiment.fault_events.is_empty()));
    let (node, kind) = (RwSignal::new(0_usize), RwSignal::new(FaultKind::Kill));
    let node_options = move || {
        let option = |index: usize| {
            view! {
                <option value=index.to_string() selected=index == node.get_untracked()>
                    {numbered_node(index)}
                </option>
            }
        };
        (0..nodes.get()).map(option).collect_view()
    };
    let kind_options = FaultKind::ALL.map(|kind| {
        view! { <option value=kind.as_str()>{move || text().fault(kind)}</option> }
    });
    let forget = move |_| {
        lab.choose(Experiment { fault_events: Vec::new(), ..lab.experiment.get_untracked() });
    };
    view! {
        <form
            class="lab-faults"
            aria-label=move || text().faults
            on:submit=submitting(move || {
                let last = nodes.get_untracked().saturating_sub(1);
                lab.fault_event(node.get_untracked().min(last), kind.get_untracked())
            })
        >
            <label>
                <span class="field-label">{move || text().node}</span>
                <select
                    class="input"
                    data-testid="lab-fault-node"
                    on:change=choosing(|text| text.parse().ok(), move |index| node.set(index))
                >
                    {node_options}
                </select>
            </label>
            <label>
                <span class="field-label">{move || text().fault_kind}</span>
                <select
                    class="input"
                    data-testid="lab-fault-kind"
                    on:change=choosing(FaultKind::parse, move |picked| kind.set(picked))
                >
                    {kind_options.into_iter().collect_view()}
                </select>
            </label>
            <button
                type="submit"
                class="btn"
                data-testid="lab-fault"
                aria-disabled=move || full.get().then_some("true")
            >
                {move || text().fault_event}
            </button>
            <button type="button" class="btn" data-testid="lab-forget" hidden=move || !own.get() on:click=forget>
                {move || text().forget}
            </button>
        </form>
    }
}
