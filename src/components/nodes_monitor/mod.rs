//! The nodes monitor: the live state of every node as the crate `monitor` judges it, and the operator's controls.
//!
//! [`NodesMonitor`] is a container that connects the store and the service to presentational components. The wording
//! comes from pure functions in `operator::words` and [`crate::words`], which are tested without a browser.

mod confirmation;
mod controls;
mod follow;
mod journal;
mod node_list;
mod node_row;
mod service;
mod service_controls;
mod toolbar;
mod unlisted;
mod view_order;

use leptos::prelude::*;
use monitor::Focus;

pub use confirmation::SwitchConfirmation;
pub use controls::NodeControls;
pub use journal::JournalView;
pub use toolbar::alerts_switch;
pub(crate) use toolbar::refresh_controls;

use crate::api_service::ApiService;
use crate::api_service::failover::{Duration, Timestamp};
#[doc(hidden)]
pub use crate::compat::interval::{forget_interval, use_interval};
use crate::components::download::{self, FileKind};
use crate::config::topology;
use crate::hooks::{PageRefresh, use_now, use_presence_unless_crowded, use_visibility};
use crate::i18n::common::common;
use crate::i18n::monitor::monitor;
use crate::operator::clock::ProblemClock;
use crate::operator::interval::Interval;
use crate::operator::words::preferred_sentence;
use crate::operator::{Operator, use_operator};
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::words::age;
use follow::FollowConfirmation;
use node_list::NodeList;
use node_row::RowContext;
use service_controls::ServiceControls;
use toolbar::Toolbar;

/// The monitor. While it is displayed, the operator's driver checks every node: at once, and again after every interval.
#[component]
pub fn NodesMonitor(
    /// The refresh interval in milliseconds until the operator chooses another one.
    refresh_ms: u32,
    /// The interval in milliseconds at which the service itself checks the nodes while automatic refresh is off.
    #[prop(into)]
    background_ms: Signal<u32>,
) -> impl IntoView {
    let operator = use_operator();
    operator.interval.offer(refresh_ms);
    operator.focus_on(Focus::Nodes);

    let Operator { api, cluster: store, .. } = operator;
    let notices = expect_context::<NoticeStore>();
    let controls = NodeControls::new(api, notices);
    use_presence_unless_crowded(Signal::derive(move || store.urls()), operator.are_reports_overdue());
    let tick = use_now(1_000);
    let now = Memo::new(move |_| {
        tick.track();
        api.now()
    });
    let expected = expected_interval(Signal::derive(move || operator.interval.get()), background_ms);
    let service = ServiceControls::new();

    // A refresh on request includes everything else on the page.
    let page = use_context::<PageRefresh>();
    let refreshing = move || operator.round().is_in_progress || page.is_some_and(|page| page.in_progress().get());
    let on_refresh = move |()| {
        if !untrack(|| page.is_some_and(|page| page.in_progress().get())) {
            operator.refresh();
            page.into_iter().for_each(PageRefresh::now);
        }
    };

    let row = RowContext {
        service,
        site: expect_context(),
        clock: ProblemClock::new(),
        store,
        operator,
        now: now.into(),
        interval: expected.into(),
        busy: controls.busy(),
        on_switch: Callback::new(move |index| controls.switch(index)),
        on_reset: Callback::new(move |index| controls.reset(index)),
        on_follow: Callback::new(move |index| controls.ask_to_follow(index)),
    };
    view! {
        <section
            class="nodes-monitor"
            data-testid="nodes-monitor"
            aria-labelledby="nodes-monitor-title"
            // A browser's translation feature replaces text nodes, which then would no longer be updated.
            translate="no"
        >
            <div class="monitor-head">
                <h2 id="nodes-monitor-title">{move || monitor().title}</h2>
                <span class="monitor-note" data-testid="nodes-refreshed">
                    {refresh_note(operator, now)}
                </span>
                <Toolbar
                    interval=operator.interval
                    refreshing=Signal::derive(refreshing)
                    on_refresh=Callback::new(on_refresh)
                    on_reset=Callback::new(move |()| controls.reset_all())
                    on_export=Callback::new(move |()| save_journal(api, notices))
                />
            </div>
            <NodeList row=row />
            {unlisted::members(operator)}
            {preference(store, controls)}
            <SwitchConfirmation controls=controls />
            <FollowConfirmation controls=controls />
            {service.dialogs()}
        </section>
    }
}

/// Returns why there is no automatic refresh at present, or the age of the last refresh.
fn refresh_note(operator: Operator, now: Memo<Timestamp>) -> Memo<String> {
    let visible = use_visibility();
    Memo::new(move |_| {
        let text = monitor();
        if !visible.get() {
            return text.paused_hidden.to_owned();
        }
        if !operator.interval.get().on {
            return text.paused_off.to_owned();
        }
        operator.round().ended.map_or_else(String::new, |at| text.checked_ago.fill([&age(now.get().since(at))]))
    })
}

/// Returns the expected interval between checks of a node: the chosen one or, while automatic refresh is off, that of
/// the settings.
fn expected_interval(picked: Signal<Interval>, background_ms: Signal<u32>) -> Memo<Duration> {
    Memo::new(move |_| match picked.get() {
        Interval { on: true, seconds } => Duration::from_secs(u64::from(seconds)),
        Interval { on: false, .. } => Duration::from_millis(u64::from(background_ms.get())),
    })
}

/// Offers the journal and the state of the nodes as a file.
fn save_journal(api: ApiService, notices: NoticeStore) {
    let (text, at) = (topology::describe_machines_in(api.export_journal()), api.wall_clock_ms(api.now()));
    if download::save(&text, FileKind::Json, "vcube-journal", at).is_err() {
        notices.error(common().export_failed);
    }
}

/// Renders which node the operator prefers, below the rows, so that a switch does not move them.
fn preference(store: ClusterStore, controls: NodeControls) -> impl IntoView {
    let words = store.part(|overview| preferred_sentence(overview).unwrap_or_default());
    let chosen = store.part(|overview| overview.preferred.is_some());
    view! {
        <div class="monitor-preference" hidden=move || !chosen.get()>
            <span data-testid="preferred-unavailable">{words}</span>
            <button
                type="button"
                class="btn btn-quiet"
                data-testid="back-to-automatic"
                on:click=move |_| controls.back_to_automatic()
            >
                {move || monitor().back_to_automatic}
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn while_refresh_is_off_rows_are_old_by_the_interval_that_the_settings_say_now() {
        let owner = Owner::new();
        owner.with(|| {
            let (picked, configured) = (RwSignal::new(Interval { on: false, seconds: 10 }), RwSignal::new(5_000_u32));
            let expected = expected_interval(picked.into(), configured.into());
            assert_eq!(expected.get_untracked(), Duration::from_secs(5));
            configured.set(60_000);
            assert_eq!(expected.get_untracked(), Duration::from_secs(60));
            picked.set(Interval { on: true, seconds: 10 });
            assert_eq!(expected.get_untracked(), Duration::from_secs(10));
        });
    }
}
