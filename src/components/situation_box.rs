//! The situation of the cluster in a box at the top of a page: what travellers experience, the margin, and a line for each
//! problem with its remedy.

use failover::Duration;
use leptos::prelude::*;
use monitor::{Key, MOST_ASKED, Status};

use crate::components::reconnect::{Reconnect, is_connection_lost};
use crate::config::topology;
use crate::hooks::use_now;
use crate::i18n::record::record;
use crate::i18n::situation::situation as texts;
use crate::operator::clock::ProblemClock;
use crate::operator::finding::{Finding, findings};
use crate::operator::gateways::GatewayTrouble;
use crate::operator::severity::Severity;
use crate::operator::words::advice::{cause, remedy, shown};
use crate::operator::words::gateways::GatewayLine;
use crate::operator::words::margin::{margin, needed};
use crate::operator::words::matrix::sentences;
use crate::operator::words::summary::{self, after_bookings, explanation, tally};
use crate::operator::{Operator, use_operator};
use crate::routes::{AppRoute, node_page};
use crate::store::cluster::ClusterStore;
use crate::words::age;

/// The box.
#[component]
pub fn SituationBox(
    /// Whether to explain the situation in terms of the nodes' reports about each other, for those who know Raft.
    #[prop(optional)]
    expert: bool,
) -> impl IntoView {
    situation_box(expert.then_some(for_experts))
}

/// Renders the box. A page that needs no words `for_experts` does not load their code.
pub(crate) fn situation_box(for_experts: Option<fn(&Status) -> String>) -> impl IntoView {
    let expert = for_experts.is_some();
    let operator = use_operator();
    let store = operator.cluster;
    let clock = ProblemClock::new();

    let title = operator.select(move |now| {
        let gateways = operator.gateways();
        match gateways.headline(now) {
            Some(cause) if gateways.may_hide_failures() => cause,
            Some(cause) => after_bookings(now, &cause),
            None => summary::title(now, &|problem| clock.lasted(problem)),
        }
    });
    let remarks = operator.select(move |now| {
        operator.gateways().remarks(now).into_iter().map(|sentence| sentence + " ").collect::<String>()
    });
    let why = operator.select(move |now| {
        let gateways = operator.gateways();
        // How many nodes may fail says nothing about a machine that also has the last gateway.
        if gateways.is_the_only_trouble(now) && gateways.is_certain() {
            return needed(now).unwrap_or_default();
        }
        for_experts.unwrap_or(explanation)(now)
    });

    let kind = operator.select(move |now| operator.gateways().severity(now));
    let finding = operator.select(|now| findings(now).first().map(Finding::kind));
    let status = operator.select(tally);
    let figure =
        move |read: fn(&Status) -> Option<usize>| move || read(&operator.status()).map(|value| value.to_string());
    // Its line is there before the first answer, so that nothing moves.
    let is_expected = move || !operator.sources().are_asked && !topology::behind_gateway().is_empty();
    let is_read = move || operator.history().is_shared && !operator.sources().are_unreadable();
    let has_record = Memo::new(move |_| is_read() || is_expected());
    let way = operator.select(move |now| way_out(now, store, expert));
    view! {
        // A browser's translation feature replaces text nodes, which then would no longer be updated.
        <section
            class="situation"
            data-testid="situation"
            data-kind=move || kind.get().hooks(operator.has_maintenance()).0
            data-tone=move || kind.get().hooks(operator.has_maintenance()).1
            data-bookings=move || operator.status().bookings.as_str()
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
                    {remarks}
                    <span
                        data-testid="cluster-sentence"
                        data-kind=finding
                        data-may-fail=figure(Status::may_fail)
                    >
                        {why}
                    </span>
                </p>
                {remedies(operator)}
                {move || has_record.get().then(|| last_booking(operator))}
            </div>
            {move || {
                let lost = store.overview().with(is_connection_lost);
                if lost { Some(view! { <Reconnect /> }.into_any()) } else { way.get().map(link) }
            }}
        </section>
    }
}

/// A line of advice.
#[derive(Clone, PartialEq)]
struct Line {
    /// The values of `data-kind` and `data-nodes`, unless it is about gateways.
    of_nodes: Option<(&'static str, String)>,
    /// `None` if the title says it.
    cause: Option<String>,
    remedy: String,
}

/// Returns the advice about nodes and gateways, in the order in which it is to be carried out.
fn lines(now: &Status, gateways: &GatewayTrouble) -> Vec<Line> {
    let of_nodes = shown(now).iter().map(|advice| Line {
        of_nodes: Some((advice.remedy.as_str(), Vec::from_iter(advice.nodes.iter().map(usize::to_string)).join(","))),
        cause: cause(advice, now),
        remedy: remedy(advice, now),
    });

    let headline = gateways.headline(now);
    let of_gateway = |line: GatewayLine| Line {
        of_nodes: None,
        cause: Some(line.cause).filter(|cause| Some(cause) != headline.as_ref()),
        remedy: line.remedy.to_owned(),
    };
    let (first, last): (Vec<_>, Vec<_>) = gateways.lines(now).into_iter().partition(|line| line.comes_first);
    first.into_iter().map(of_gateway).chain(of_nodes).chain(last.into_iter().map(of_gateway)).collect()
}

fn remedies(operator: Operator) -> impl IntoView {
    let lines = operator.select(move |now| lines(now, &operator.gateways()));
    let item = |line: Line| {
        let hook = if line.of_nodes.is_some() { "remedy" } else { "gateway-remedy" };
        let (kind, nodes) = line.of_nodes.unzip();
        view! {
            <li data-testid=hook data-kind=kind data-nodes=nodes>
                {line.cause.map(|cause| cause + " ").unwrap_or_default()}
                <strong>{line.remedy}</strong>
            </li>
        }
        .into_any()
    };
    move || {
        let items: Vec<AnyView> = lines.get().into_iter().map(item).collect();
        (!items.is_empty()).then(|| view! { <ol class="remedies">{items}</ol> }.into_any())
    }
}

/// Renders how long ago a gateway saw a booking succeed.
fn last_booking(operator: Operator) -> impl IntoView {
    let now = use_now(1_000);
    let words = move || {
        if !operator.sources().are_asked {
            return record().loading.to_owned();
        }
        let Some(at_ms) = operator.sources().last_booking_ms else { return record().no_booking.to_owned() };
        let ago = Duration::from_millis((operator.api.wall_clock_ms(now.get()) as u64).saturating_sub(at_ms));
        record().last_booking.fill([&age(ago)])
    };
    view! { <p class="last-booking" data-testid="last-booking">{words}</p> }
}

/// Returns the findings, and how many more nodes may fail.
fn for_experts(now: &Status) -> String {
    // No node has reported to this page.
    if Severity::of(now) <= Severity::Unreachable || now.nodes.len() > MOST_ASKED {
        return explanation(now);
    }

    let mut all = sentences(&findings(now), now.nodes.len());
    all.extend(margin(now));
    all.join(" ")
}

/// Renders the link to the place where the operator can do something.
fn link((address, words): (String, Destination)) -> AnyView {
    view! {
        <a class="btn btn-primary" data-testid="way-out" href=address>
            {move || words.text()}
        </a>
    }
    .into_any()
}

/// The words of the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Destination {
    FindCause,
    CheckList,
    SeeConnections,
}

impl Destination {
    fn text(self) -> &'static str {
        match self {
            Self::FindCause => texts().find_cause,
            Self::CheckList => texts().check_list,
            Self::SeeConnections => texts().see_connections,
        }
    }
}

/// Returns the address and the words of the link.
fn way_out(now: &Status, store: ClusterStore, expert: bool) -> Option<(String, Destination)> {
    let cause = *shown(now).first()?.problems.first()?;
    match cause.key {
        Key::Misconfigured(_) => Some((AppRoute::Settings.path().to_owned(), Destination::CheckList)),
        Key::Stopped | Key::CutOff(_) | Key::Link(..) if expert => None,
        Key::Stopped | Key::CutOff(_) | Key::Link(..) => {
            Some((AppRoute::Cluster.path().to_owned(), Destination::SeeConnections))
        }
        key => {
            let index = *key.nodes().first()?;
            Some((node_page(index, &store.node(index)?.url), Destination::FindCause))
        }
    }
}

/// Returns the drawing for a kind: a tick, an exclamation mark, or dots.
const fn sign(kind: Severity) -> &'static str {
    match kind {
        Severity::Ok => "m3.5 8.5 3 3 6-7",
        Severity::Recovering | Severity::Checking => "M4 8h.01M8 8h.01M12 8h.01",
        Severity::Offline
        | Severity::Unreachable
        | Severity::Stopped
        | Severity::Misconfigured
        | Severity::Cut
        | Severity::Degraded => "M8 3.5v5.5M8 12.5v.01",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operator::examples::{english, well, with_dead};

    #[test]
    fn a_gateway_has_a_line_after_those_of_the_nodes_unless_its_list_may_be_their_cause() {
        let (b, c) = (vec!["https://b".to_owned()], vec!["https://c".to_owned()]);
        let gateways = GatewayTrouble { lost: b, with_other_nodes: c, ..GatewayTrouble::default() };
        let beginning = |line: Line| line.cause.unwrap_or(line.remedy);
        let beginnings =
            |status| english(|| Vec::from_iter(lines(&status, &gateways).into_iter().map(beginning)).join("|"));
        assert_eq!(
            [with_dead(3, &[2]), well(3)].map(beginnings),
            [
                "Gateway c lists the nodes differently.|Start node 2.|Gateway b cannot be reached.",
                "Give all gateways the same nodes, in the same order.|Gateway b cannot be reached."
            ]
        );
    }

    #[test]
    fn experts_read_the_findings_with_the_margin_unless_no_node_has_reported() {
        let words = english(|| for_experts(&well(3)));
        assert!(words.ends_with(". One may fail without any interruption."), "{words}");
        assert_eq!(for_experts(&with_dead(3, &[0, 1, 2])), "");
    }
}
