//! Fault tolerance: the views of the failover core and of Raft.

use std::time::Duration;

use leptos::prelude::*;
use monitor::Contact;

use super::badge::{ask_without_stream, stream_badge};
use crate::api_service::browser::stream::StreamKind;
use crate::api_service::endpoints::metrics::RaftMetrics;
use crate::api_service::{ApiService, decode};
use crate::components::chart::words;
use crate::components::figures::{addresses, counts, figure_of};
use crate::components::section::data_section;
use crate::data::Query;
use crate::hooks::{StreamNotice, use_stream};
use crate::i18n::format;
use crate::i18n::live::live;
use crate::i18n::results::result;
use crate::operator::use_operator;
use crate::store::cluster::ClusterStore;
use crate::words::{named_node, node_name};

/// The polling interval, for backends without the stream.
const PAUSE: Duration = Duration::from_secs(30);

/// Renders the section on fault tolerance.
pub fn tolerance() -> impl IntoView {
    let cluster = expect_context::<ClusterStore>();
    let api = expect_context::<ApiService>();
    let listed = move |raft: RaftMetrics| {
        let current_leader = raft.current_leader.as_deref().map(|id| api.position_of_id(id));
        RaftMetrics { current_leader, ..raft }
    };
    let raft = Query::new(move |api| async move { api.raft_metrics().await.map(listed) }).every(PAUSE).start();
    let listener = move |notice: StreamNotice<'_>| match notice {
        StreamNotice::Event(event) => {
            if let Ok(fresh) = decode::from_text::<RaftMetrics>(&event.data) {
                raft.value().try_set(Some(listed(fresh)));
            }
        }
        StreamNotice::Gap => raft.refresh(),
        StreamNotice::Silence => {}
    };
    let state = use_stream(StreamKind::Raft, Box::new(listener));
    ask_without_stream(state, move || raft.refresh());
    let operator = use_operator();
    let healthy = operator.select(|status| (status.healthy(), status.total));
    let returning = operator.select(|status| status.nodes_where(|node| node.contact == Contact::Returning).len());
    let current = cluster.part(|overview| overview.current);
    let standing = vec![
        (
            words(|| live().in_use),
            Signal::derive(move || current.get().map_or_else(|| format::ABSENT.to_owned(), node_name)),
        ),
        figure_of(raft, || live().leader, |raft| raft.current_leader.as_deref().map(named_node)),
        figure_of(raft, || live().term, |raft| Some(format::integer(raft.current_term?))),
        (
            words(|| live().healthy),
            Signal::derive(move || {
                let (healthy, total) = healthy.get();
                let words = format!("{healthy}/{total}");
                match returning.get().min(total - healthy) {
                    0 => words,
                    count => result().coming_back.fill([&words, &count.to_string()]),
                }
            }),
        ),
    ];
    let list = vec![
        figure_of(raft, || live().elections, |raft| Some(format::integer(raft.leader_election_count?))),
        figure_of(raft, || live().votes, |raft| Some(format::integer(raft.vote_request_count?))),
        figure_of(raft, || live().replications, |raft| Some(format::integer(raft.append_entries_count?))),
    ];
    let content = view! {
        <p class="muted">{move || live().tolerance_text}</p>
        {stream_badge(|text| text.stream_raft, state)}
        <div class="stack">
            {addresses(standing)}
            <div data-testid="raft" data-state=move || raft.request().freshness().get().as_str()>
                {counts(list)} <p class="field-note">{|| live().counted_by_node}</p>
            </div>
        </div>
    };
    data_section("tolerance", move || live().tolerance.to_owned(), raft, content.into_any())
}
