//! The situation of the cluster in a box at the top of a page: what travellers experience, why, and the one thing to do.

use failover::Duration;
use leptos::prelude::*;
use monitor::{Bookings, Key, Status};

use super::words::{others, sentence};
use super::{LostGateways, use_watch};
use crate::api_service::ApiService;
use crate::components::reconnect::{Reconnect, is_connection_lost};
use crate::config::topology;
use crate::hooks::use_now;
use crate::i18n::record::record;
use crate::i18n::situation::situation as texts;
use crate::incidents::clock::ProblemClock;
use crate::incidents::shared::SharedRecord;
use crate::incidents::store::IncidentStore;
use crate::routes::{AppRoute, node_page};
use crate::situation::Kind;
use crate::situation::finding::{Finding, Party};
use crate::situation::opinion::OpinionMatrix;
use crate::situation::sentence::{self, after_bookings, explanation, margin, tally};
use crate::situation::store::SituationStore;
use crate::situation::verdict::Verdict;
use crate::store::cluster::ClusterStore;
use crate::words::age;

/// The box. Its size does not depend on the situation, so that nothing below it moves.
#[component]
pub fn SituationBox(
    /// Whether to explain the situation in terms of the nodes' reports about each other, for those who know Raft.
    #[prop(optional)]
    expert: bool,
) -> impl IntoView {
    let (api, store) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    let situation = expect_context::<SituationStore>();
    let now = situation.status;
    let clock = ProblemClock::new();
    let gateways = LostGateways::follow(api, situation);
    // A lost gateway is the headline while nothing is wrong with the nodes, and a further sentence otherwise.
    let also_lost =
        Memo::new(move |_| gateways.sentence().filter(|_| !gateways.are_the_only_trouble()).map(|lost| lost + " "));
    let kind = Memo::new(move |_| gateways.kind());
    let title = Memo::new(move |_| match gateways.sentence().filter(|_| gateways.are_the_only_trouble()) {
        Some(lost) => after_bookings(&now.read(), &lost),
        None => sentence::title(&now.read(), &|problem| clock.lasted(problem)),
    });
    let status = Memo::new(move |_| now.with(tally));
    let watch = use_watch();
    let count = watch.listed();
    let why = Memo::new(move |_| {
        let now = now.read();
        if expert && explains(&watch.verdict().read(), &watch.matrix().read(), &now) {
            return reported(&watch.verdict().read(), count.get(), &now);
        }
        // How many nodes may fail says nothing about a machine that also has the last gateway.
        if gateways.are_the_only_trouble() { gateways.advice().to_owned() } else { explanation(&now) }
    });
    let figure = move |read: fn(&Status) -> Option<usize>| move || now.with(read).map(|value| value.to_string());
    let shared = expect_context::<IncidentStore>().shared;
    // Its line is there before the first answer, so that nothing moves.
    let is_expected = move || !shared.sources.read().are_asked && !topology::behind_gateway().is_empty();
    let has_record = Memo::new(move |_| shared.history.read().is_some() || is_expected());
    let way = situation.select(move |now| way_out(now, store, expert));
    view! {
        // A browser's translation feature replaces text nodes, which then would no longer be updated.
        <section
            class="situation"
            data-testid="situation"
            data-kind=move || situation.hooks_of(kind.get()).0
            data-tone=move || situation.hooks_of(kind.get()).1
            data-bookings=move || now.read().bookings.as_str()
            data-may-fail=figure(Status::may_fail)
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
                        data-healthy=figure(|now| Some(now.healthy()))
                        data-total=figure(|now| Some(now.total))
                        data-current-index=move || store.overview().read().current.map(|node| node.to_string()).unwrap_or_default()
                    >
                        {status}
                    </span>
                    " "
                    {move || also_lost.get()}
                    <span
                        data-testid="cluster-sentence"
                        data-kind=move || watch.verdict().with(Verdict::kind)
                        data-may-fail=figure(Status::may_fail)
                    >
                        {why}
                    </span>
                </p>
                {move || has_record.get().then(|| last_booking(api, shared))}
            </div>
            {move || {
                let lost = store.overview().with(is_connection_lost);
                if lost { Some(view! { <Reconnect /> }.into_any()) } else { way.get().map(remedy) }
            }}
        </section>
    }
}

/// Renders how long ago a gateway saw a booking succeed.
fn last_booking(api: ApiService, shared: SharedRecord) -> impl IntoView {
    let now = use_now(1_000);
    let words = move || {
        if !shared.sources.read().are_asked {
            return record().loading.to_owned();
        }
        let Some(at_ms) = shared.sources.read().last_booking_ms else { return record().no_booking.to_owned() };
        let ago = Duration::from_millis((api.wall_clock_ms(now.get()) as u64).saturating_sub(at_ms));
        record().last_booking.fill([&age(ago)])
    };
    view! { <p class="last-booking" data-testid="last-booking">{words}</p> }
}

/// Returns whether the findings of the matrix say all that the monitor does, and nothing else.
fn explains(verdict: &Verdict, matrix: &OpinionMatrix, now: &Status) -> bool {
    let is_in_matrix =
        |key| matches!(key, Key::Stopped | Key::Absent(_) | Key::CutOff(_) | Key::Link(..) | Key::Misconfigured(_));
    // A link is called one-way only if the other direction is tested at all.
    let is_guess = |finding: &Finding| match finding {
        Finding::Cut { from: Party::Node(from), to, .. } => !matrix.tests.contains(&(*to, *from)),
        _ => false,
    };
    Kind::of(now) >= Kind::Stopped
        && verdict.is_quorum_lost() == (now.bookings == Bookings::No)
        && now.problems.iter().all(|problem| is_in_matrix(problem.key))
        && !verdict.findings.iter().any(is_guess)
}

/// Returns what the nodes report: all findings, and how many more nodes may fail.
fn reported(verdict: &Verdict, nodes: usize, now: &Status) -> String {
    let mut sentences: Vec<String> =
        verdict.findings.first().map(|finding| sentence(finding, nodes)).into_iter().collect();
    sentences.extend(others(verdict, nodes));
    sentences.extend(margin(now));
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
fn way_out(now: &Status, store: ClusterStore, expert: bool) -> Option<(String, Remedy)> {
    let cause = now.problems.iter().find(|problem| problem.key != Key::Stopped).or(now.problems.first())?;
    match cause.key {
        Key::Misconfigured(_) => Some((AppRoute::Settings.path().to_owned(), Remedy::CheckList)),
        Key::Stopped | Key::CutOff(_) | Key::Link(..) if expert => None,
        Key::Stopped | Key::CutOff(_) | Key::Link(..) => {
            Some((AppRoute::Cluster.path().to_owned(), Remedy::SeeConnections))
        }
        key => {
            let index = *key.nodes().first()?;
            Some((node_page(index, &store.node(index)?.url), Remedy::FindCause))
        }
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
