//! The controls that affect the whole cluster: automatic refresh and its interval, refresh, the reset of failures, and a
//! menu with the less frequent actions (alerts, export).

use leptos::prelude::*;

use crate::components::disclosure::Disclosure;
use crate::components::icon::{Icon, MORE};
use crate::i18n::monitor::monitor;
use crate::operator::alerts::{Alerts, NoAlerts};
use crate::operator::interval::IntervalChoice;
use crate::store::notice::NoticeStore;
use crate::words::NBSP;

/// The toolbar of the monitor.
#[component]
pub(super) fn Toolbar(
    /// The chosen interval.
    interval: IntervalChoice,
    /// Whether a refresh is in progress.
    #[prop(into)]
    refreshing: Signal<bool>,
    /// Requests a round of checks.
    #[prop(into)]
    on_refresh: Callback<()>,
    /// Clears the failures of all nodes.
    #[prop(into)]
    on_reset: Callback<()>,
    /// Offers the journal as a file.
    #[prop(into)]
    on_export: Callback<()>,
) -> impl IntoView {
    view! {
        <div class="monitor-tools">
            {refresh_controls(interval, refreshing, on_refresh)}
            {tool("nodes-reset", || monitor().reset_all, Signal::stored(false), on_reset)}
            {more(on_export)}
        </div>
    }
}

/// Renders the switch of the automatic refresh, its interval, and the button for one refresh.
pub(crate) fn refresh_controls(
    interval: IntervalChoice,
    refreshing: Signal<bool>,
    on_refresh: Callback<()>,
) -> impl IntoView {
    let choices = Memo::new(move |_| interval.get().offered());
    let pick = move |event| {
        if let Ok(seconds) = event_target_value(&event).parse() {
            interval.change(|interval| interval.seconds = seconds);
        }
    };
    let options = move || {
        let picked = untrack(|| interval.get().seconds);
        choices
            .get()
            .into_iter()
            .map(|seconds| {
                view! {
                    <option value=seconds.to_string() selected=seconds == picked>
                        {format!("{seconds}{NBSP}s")}
                    </option>
                }
            })
            .collect_view()
    };
    view! {
        <label class="switch-field">
            <input
                type="checkbox"
                role="switch"
                data-testid="nodes-auto-refresh"
                prop:checked=move || interval.get().on
                on:change=move |event| {
                    let on = event_target_checked(&event);
                    interval.change(|interval| interval.on = on);
                }
            />
            <span>{move || monitor().auto_refresh}</span>
        </label>
        <select
            class="select-small select-quiet"
            data-testid="nodes-interval"
            aria-label=move || monitor().interval
            prop:value=move || interval.get().seconds.to_string()
            on:change=pick
        >
            {options}
        </select>
        {tool("nodes-refresh", || monitor().refresh, refreshing, on_refresh)}
    }
}

/// Renders the menu with the less frequent actions. Its buttons close it and return the focus to the button that opened
/// it.
fn more(on_export: Callback<()>) -> impl IntoView {
    let menu = Disclosure::new();
    let closing = move |act: Callback<()>| {
        Callback::new(move |()| {
            menu.close();
            act.run(());
        })
    };
    let idle = Signal::stored(false);
    view! {
        <div class="menu" node_ref=menu.frame on:keydown=menu.on_key() on:focusout=menu.on_leave()>
            <button
                type="button"
                class="btn btn-quiet menu-opener"
                node_ref=menu.button
                data-testid="nodes-menu"
                aria-expanded=move || menu.open.get().to_string()
                aria-controls="nodes-menu-panel"
                aria-label=move || monitor().more_actions
                title=move || monitor().more_actions
                on:click=move |_| menu.toggle()
            >
                <Icon lines=MORE />
            </button>
            // Receives the focus after a click beside the buttons, which would otherwise close the menu.
            <div id="nodes-menu-panel" class="menu-panel" tabindex="-1" hidden=move || !menu.open.get()>
                {if Alerts::offered() {
                    alerts_switch(Alerts::from_browser())
                } else {
                    view! { <span class="muted">{Alerts::why_not_offered}</span> }.into_any()
                }}
                {tool("nodes-export", || monitor().export, idle, closing(on_export))}
            </div>
        </div>
    }
}

/// Renders the switch for notifications.
pub fn alerts_switch(alerts: Alerts) -> AnyView {
    let notices = expect_context::<NoticeStore>();
    let on = alerts.on();
    let change = move |event: web_sys::Event| {
        if event_target_checked(&event) {
            let refused = move |why| {
                notices.error(match why {
                    NoAlerts::Refused => monitor().alerts_refused,
                    NoAlerts::Unsupported => monitor().alerts_unsupported,
                });
            };
            alerts.turn_on(monitor().alerts_on.to_owned(), refused);
            // The switch shows the new state only after the browser has granted permission.
            event_target::<web_sys::HtmlInputElement>(&event).set_checked(on.get_untracked());
        } else {
            alerts.turn_off();
        }
    };
    view! {
        <label class="switch-field">
            <input type="checkbox" role="switch" data-testid="nodes-alerts" prop:checked=on on:change=change />
            <span>{move || monitor().alerts}</span>
        </label>
    }
    .into_any()
}

fn tool(id: &'static str, words: fn() -> &'static str, busy: Signal<bool>, act: Callback<()>) -> impl IntoView {
    view! {
        <button
            type="button"
            class="btn btn-quiet"
            data-testid=id
            aria-busy=move || busy.get().then_some("true")
            on:click=move |_| act.run(())
        >
            {move || words()}
        </button>
    }
}
