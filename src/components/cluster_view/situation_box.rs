//! The situation of the cluster in a box at the top of a page: what travellers experience, why, and the one thing to do.

use leptos::prelude::*;

use super::words::{may_fail, others, sentence};
use super::{LostGateways, use_watch};
use crate::api_service::ApiService;
use crate::components::reconnect::{Reconnect, is_connection_lost};
use crate::hooks::use_now;
use crate::i18n::format;
use crate::i18n::situation::situation as texts;
use crate::routes::AppRoute;
use crate::situation::store::SituationStore;
use crate::situation::verdict::Verdict;
use crate::situation::words::health;
use crate::situation::{Kind, News, Situation};
use crate::store::cluster::{ClusterStore, Overview};

/// The box. Its size does not depend on the situation, so that nothing below it moves.
#[component]
pub fn SituationBox(
    /// Whether to explain the situation in terms of the nodes' reports about each other, for those who know Raft.
    #[prop(optional)]
    expert: bool,
) -> impl IntoView {
    let (api, store) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    let situation = expect_context::<SituationStore>();
    let now = situation.now();
    let gateways = LostGateways::follow(api, situation);
    // A lost gateway is the headline while nothing is wrong with the nodes, and a further sentence otherwise.
    let also_lost =
        Memo::new(move |_| gateways.sentence().filter(|_| !gateways.are_the_only_trouble()).map(|lost| lost + " "));
    let kind = Memo::new(move |_| gateways.kind());
    let tick = use_now(1_000);
    let title = Memo::new(move |_| {
        tick.track();
        match gateways.sentence().filter(|_| gateways.are_the_only_trouble()) {
            Some(lost) => format!("{lost} {}", texts().bookings_continue),
            None => situation.headline(api.now()),
        }
    });
    let status = Memo::new(move |_| now.with(health));
    let watch = use_watch();
    let count = watch.listed();
    let time_of_day = move |at| {
        let earlier_ms = if now.with(|now| now.since) == Some(at) { situation.earlier_ms.get() } else { 0.0 };
        format::time_of_day(api.wall_clock_ms(at) - earlier_ms)
    };
    let why = Memo::new(move |_| {
        let explained = |verdict: &Verdict| {
            (expert && now.with(|now| now.is_explained_by(verdict))).then(|| reported(verdict, count.get()))
        };
        // How many nodes may fail says nothing about a machine that also has the last gateway.
        let plain = || match gateways.are_the_only_trouble() {
            true => gateways.advice().to_owned(),
            false => situation.details(time_of_day),
        };
        watch.verdict().with(explained).unwrap_or_else(plain)
    });
    let figure = move |read: fn(&Overview) -> Option<usize>| {
        move || store.overview().with(read).map_or_else(String::new, |value| value.to_string())
    };
    let way = situation.part(move |now| way_out(now, expert));
    let verdict = move |read: fn(&Verdict) -> Option<String>| move || watch.verdict().with(read);
    view! {
        // A browser's translation feature replaces text nodes, which then would no longer be updated.
        <section
            class="situation"
            data-testid="situation"
            data-kind=move || situation.hooks_of(kind.get()).0
            data-tone=move || situation.hooks_of(kind.get()).1
            aria-labelledby="situation-title"
            translate="no"
        >
            <span class="situation-sign" aria-hidden="true">
                <svg viewBox="0 0 16 16" width="16" height="16" focusable="false">
                    <path
                        d=move || sign(kind.get())
                        fill="none"
                        stroke="currentColor"
                        stroke-width="2"
                        stroke-linecap="round"
                        stroke-linejoin="round"
                    />
                </svg>
            </span>
            <div class="situation-text">
                <h2 id="situation-title">{title}</h2>
                <p>
                    <span
                        data-testid="cluster-status"
                        data-healthy=figure(|overview| Some(overview.healthy))
                        data-total=figure(|overview| Some(overview.total))
                        data-current-index=figure(|overview| overview.current)
                    >
                        {status}
                    </span>
                    " "
                    {move || also_lost.get()}
                    <span
                        data-testid="cluster-sentence"
                        data-kind=verdict(|verdict| Some(verdict.kind().to_owned()))
                        data-may-fail=verdict(|verdict| verdict.may_fail.map(|count| count.to_string()))
                    >
                        {why}
                    </span>
                </p>
            </div>
            {move || {
                let lost = store.overview().with(is_connection_lost);
                if lost { Some(view! { <Reconnect /> }.into_any()) } else { way.get().map(remedy) }
            }}
        </section>
    }
}

/// Returns what the nodes report: all findings, and how many more nodes may fail.
fn reported(verdict: &Verdict, nodes: usize) -> String {
    let mut sentences: Vec<String> =
        verdict.findings.first().map(|finding| sentence(finding, nodes)).into_iter().collect();
    sentences.extend(others(verdict, nodes));
    sentences.extend(may_fail(verdict));
    sentences.join(" ")
}

/// Renders the link to the place where the operator can do something.
fn remedy((address, words): (String, Remedy)) -> AnyView {
    view! {
        <a class="btn btn-primary" data-testid="remedy" href=address>
            {move || words.text()}
        </a>
    }
    .into_any()
}

/// The words of the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Remedy {
    FindCause,
    CheckList,
    SeeConnections,
}

impl Remedy {
    fn text(self) -> &'static str {
        match self {
            Self::FindCause => texts().find_cause,
            Self::CheckList => texts().check_list,
            Self::SeeConnections => texts().see_connections,
        }
    }
}

/// Returns the address and the words of the link.
fn way_out(now: &Situation, expert: bool) -> Option<(String, Remedy)> {
    let node = |index: usize| (format!("{}/{index}", AppRoute::Node.path()), Remedy::FindCause);
    let connections = || (AppRoute::Cluster.path().to_owned(), Remedy::SeeConnections);
    match &now.news {
        News::Stopped => match now.down.first() {
            Some(first) => Some(node(*first)),
            None => (!expert).then(connections),
        },
        News::OtherCluster(_) | News::Duplicate(..) => Some((AppRoute::Settings.path().to_owned(), Remedy::CheckList)),
        News::Cut(..) | News::Apart(_) => (!expert).then(connections),
        News::FromHere(nodes) | News::Down(nodes) | News::Irregular(nodes) | News::Slow(nodes) => {
            nodes.first().map(|first| node(*first))
        }
        News::Offline | News::Unreachable | News::ComingBack(_) | News::Back(_) | News::Checking | News::Well => None,
    }
}

/// Returns the drawing for a kind: a tick, an exclamation mark, or dots.
const fn sign(kind: Kind) -> &'static str {
    match kind {
        Kind::Ok => "m3.5 8.5 3 3 6-7",
        Kind::Recovering | Kind::Checking => "M4 8h.01M8 8h.01M12 8h.01",
        Kind::Offline | Kind::Unreachable | Kind::Stopped | Kind::Misconfigured | Kind::Cut | Kind::Degraded => {
            "M8 3.5v5.5M8 12.5v.01"
        }
    }
}
