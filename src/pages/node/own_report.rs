//! The node's own report about itself and the other nodes, requested directly from the node.

use std::time::Duration;

use leptos::prelude::*;

use super::detail::Subject;
use super::lag::{Lag, Trend, use_pace};
use crate::api_service::ApiService;
use crate::api_service::endpoints::cluster::{ClusterView, NodeAnswer, PeerView, RaftStatus};
use crate::api_service::failover::HealthReport;
use crate::components::figures::addresses;
use crate::components::section::data_section;
use crate::components::table::{Column, Table};
use crate::data::{Query, Remote};
use crate::i18n::cluster::cluster;
use crate::i18n::format;
use crate::i18n::monitor::monitor;
use crate::i18n::node::{NodeText, node};
use crate::i18n::template::capitalised;
use crate::operator::matrix::{PeerState, ReportStatus};
use crate::operator::reports::positions_of_peers;
use crate::operator::words::matrix::no_witness;
use crate::words::{duration, named_node, node_name};

const PAUSE: Duration = Duration::from_secs(10);

/// Renders the section with the node's own report.
pub(super) fn own_report(subject: Subject) -> impl IntoView {
    let Subject { index, operator, .. } = subject;
    let remote = Query::new(move |api| api.raft_status(index.get_untracked())).start_for_operator(PAUSE);
    let url = subject.url();
    let report = Memo::new(move |_| {
        let reports = operator.reports.read();
        let report = reports.get(&url)?;
        Some((report.status(), report.view().cloned()))
    });

    let content = view! {
        <div class="stack">
            {facts(subject, remote)} <h3>{subject.text(|text| text.others)}</h3>
            {move || report.get().map(|(status, view)| others(subject, status, view.unwrap_or_default()))}
        </div>
    };
    data_section("node-says", move || node().own_report.to_owned(), remote, content)
}

/// Renders the line that stands in place of that section while the node does not answer.
pub(super) fn no_report() -> AnyView {
    notice(node().silent, "silent")
}

fn notice(words: &'static str, kind: &'static str) -> AnyView {
    view! { <p class="muted" data-testid="no-view" data-why=kind>{words}</p> }.into_any()
}

/// One item of the report, taken from the health response or, if it is missing there, from the Raft status.
type Fact = (fn(&NodeText) -> &'static str, fn(&HealthReport, &RaftStatus) -> Option<String>);

/// Items that identify something, such as the role or the term.
const STANDING: [Fact; 3] = [
    (
        |text| text.role,
        |report, status| {
            let role = report.role.map(|role| monitor().role_word(role).to_owned());
            role.or_else(|| status.state.as_deref().map(str::to_lowercase))
        },
    ),
    (|text| text.term, |report, status| Some(format::integer(report.term.or(status.current_term)?))),
    (
        |text| text.leader,
        |report, status| {
            let leader = report.leader_id.as_deref().or(status.current_leader.as_deref())?;
            let own = report.node_id.as_deref().or(status.node_id.as_deref());
            Some(if own == Some(leader) { node().itself.to_owned() } else { named_node(leader) })
        },
    ),
];

/// Counts and other items.
const FACTS: [Fact; 4] = [
    (|text| text.commit, |report, status| Some(format::integer(report.commit_index.or(status.commit_index)?))),
    (|text| text.applied, |report, status| Some(format::integer(report.last_applied.or(status.last_applied)?))),
    (|text| text.version, |report, _| report.version.as_deref().map(str::to_owned)),
    (|text| text.cluster, |report, _| report.cluster_id.as_deref().map(str::to_owned)),
];

fn facts(subject: Subject, remote: Remote<NodeAnswer<RaftStatus>>) -> impl IntoView {
    let Subject { handle, .. } = subject;
    let api = expect_context::<ApiService>();
    // The nodes' own ids differ from the positions in the list when it was reordered.
    let place = move |id: &str| api.position_of_id(id);
    let fact = move |(name, read): Fact| {
        let value = Signal::derive(move || {
            let value = handle.with_value(|handle| {
                handle.with(|node| {
                    let report = node.health.clone().unwrap_or_default();
                    let node_id = report.node_id.as_deref().map(|id| place(id).into());
                    let leader_id = report.leader_id.as_deref().map(|id| place(id).into());
                    let report = HealthReport { node_id, leader_id, ..report };
                    remote.value().with(|answer| {
                        let status = match answer {
                            Some(NodeAnswer::Yes(status)) => status.clone(),
                            _ => RaftStatus::default(),
                        };
                        let node_id = status.node_id.as_deref().map(place);
                        let current_leader = status.current_leader.as_deref().map(place);
                        let status = RaftStatus { node_id, current_leader, ..status };
                        read(&report, &status)
                    })
                })
            });
            value.unwrap_or_else(|| format::ABSENT.to_owned())
        });
        (subject.text(name), value)
    };
    let behind = lag_words(subject);
    let facts = FACTS.into_iter().map(|of| fact(of)).map(|(name, value)| pair(name, value)).collect_view();
    view! {
        <div class="stack">
            {addresses(STANDING.into_iter().map(fact).collect())}
            <dl class="pairs">
                {facts} {pair(subject.text(|text| text.lag), behind)}
            </dl>
        </div>
    }
}

/// Returns how many log entries the node lacked at its last check, in what time the cluster writes them, and the trend.
fn lag_words(subject: Subject) -> Signal<String> {
    let Subject { api, store, operator, index, .. } = subject;
    let pace = use_pace(api, store);
    let checked = subject.part(|node| node.last_checked);
    let entries = operator.select(move |status| status.nodes.get(index.get())?.lag);
    let missing = Memo::new(move |before: Option<&Option<Lag>>| {
        // A check that finds the same lag ends a trend.
        checked.track();
        Some(Lag::after(before.copied().flatten(), entries.get()?))
    });
    Signal::derive(move || {
        let Some(lag) = missing.get() else { return format::ABSENT.to_owned() };
        let mut words = format::integer(lag.entries);
        if let Some(time) = lag.time(pace.get()).filter(|_| lag.entries > 0) {
            words.push_str(&format!(" ({})", duration(time)));
        }
        if lag.trend != Trend::Level {
            words.push_str(&format!(", {}", lag.trend.word(monitor())));
        }
        words
    })
}

fn pair(name: Signal<String>, value: Signal<String>) -> impl IntoView {
    view! {
        <div class="figure">
            <dt>{name}</dt>
            <dd>{value}</dd>
        </div>
    }
}

fn others(subject: Subject, status: ReportStatus, report: ClusterView) -> AnyView {
    let words = node();
    match status {
        ReportStatus::NotAsked => return ().into_any(),
        ReportStatus::Unsupported => return notice(words.no_view, "unsupported"),
        ReportStatus::Unreadable => return notice(no_witness(cluster(), status).unwrap_or_default(), "unreadable"),
        ReportStatus::Silent => return no_report(),
        ReportStatus::Received if report.peers.is_empty() => return notice(words.alone, "alone"),
        ReportStatus::Received => {}
    }

    let rows: Vec<Peer> = report.peers.iter().cloned().enumerate().collect();
    let column =
        |title: &'static str, cell: fn(&PeerView) -> String| Column::text(title, move |(_, peer): &Peer| cell(peer));
    let positions = Memo::new(move |_| positions_of_peers(subject.operator, &report));
    let position = move |place: usize| positions.with(|positions| positions.get(place).copied().flatten());
    let columns = vec![
        Column::name(words.peer, move |(place, peer): &Peer| name_of(position(*place), peer)),
        Column::text(words.peer_state, |(_, peer): &Peer| state_of(peer)),
        column(words.peer_since, |peer| peer.since.map_or_else(absent, |at| format::date_time(at.0))),
        column(words.peer_round_trip, |peer| peer.round_trip_ms.map_or_else(absent, format::milliseconds)),
        column(words.peer_by, |peer| {
            let api = expect_context::<ApiService>();
            peer.tested_by.as_deref().map_or_else(absent, |by| named_node(&api.position_of_id(by)))
        }),
    ];
    let row = |peer: Signal<Peer>, cells| {
        let state = move || peer.with(|(_, peer)| peer.state.clone().unwrap_or_default());
        view! { <tr data-testid="peer" data-peer-state=state>{cells}</tr> }.into_any()
    };
    view! {
        <Table
            columns=columns
            rows=Signal::stored(rows)
            key=|(place, _)| *place
            row=row
            class="table-cards"
            name="cluster-view"
        />
    }
    .into_any()
}

/// What a node says of another one, and its place in the report.
type Peer = (usize, PeerView);

fn absent() -> String {
    format::ABSENT.to_owned()
}

/// Returns the name in the list, otherwise the node's own name for its peer.
fn name_of(position: Option<usize>, peer: &PeerView) -> String {
    match position {
        Some(index) => capitalised(&node_name(index)),
        None => peer.url.clone().filter(|url| !url.is_empty()).or_else(|| peer.node_id.clone()).unwrap_or_else(absent),
    }
}

fn state_of(peer: &PeerView) -> impl IntoView + use<> {
    let words = node();
    let (class, state) = match PeerState::of(peer.state.as_deref()) {
        PeerState::Correct => ("badge badge-ok", words.correct),
        PeerState::Suspect => ("badge badge-warn", words.suspect),
        PeerState::Faulty => ("badge badge-down", words.faulty),
        PeerState::Unknown => ("badge", words.unknown),
    };
    view! { <span class=class>{state}</span> }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn role_and_leader_come_from_the_raft_status_where_the_health_response_lacks_them() {
        let status = RaftStatus {
            node_id: Some("1".into()),
            state: Some("LEADER".into()),
            current_leader: Some("1".into()),
            ..RaftStatus::default()
        };
        let [(_, role), _, (_, leader)] = STANDING;
        let said = |read: fn(&HealthReport, &RaftStatus) -> Option<String>, report: HealthReport| {
            speaking(Lang::En, || read(&report, &status)).unwrap_or_default().replace('\u{a0}', " ")
        };

        assert_eq!([role, leader].map(|read| said(read, HealthReport::default())), ["leader", "itself"]);
        assert_eq!(said(leader, HealthReport { leader_id: Some("2".into()), ..HealthReport::default() }), "node 2");
    }

    #[test]
    fn a_peer_that_is_not_in_the_list_is_named_by_its_address_or_else_by_its_id() {
        let peer = |url: &str| PeerView { url: Some(url.into()), node_id: Some("7".into()), ..PeerView::default() };
        assert_eq!([name_of(None, &peer("http://paris")), name_of(None, &peer(""))], ["http://paris", "7"]);
    }
}
