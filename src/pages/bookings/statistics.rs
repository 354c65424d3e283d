//! Statistics: the counters of the leader, and the most popular providers.

use futures_util::future::join;
use leptos::prelude::*;

use super::figure_list::{Figure, PAUSE, figure_list, whole};
use crate::api_service::ApiError;
use crate::api_service::endpoints::admin::TopProvider;
use crate::api_service::endpoints::fleet::Provider;
use crate::api_service::endpoints::metrics::DashboardMetrics;
use crate::api_service::failover::Role;
use crate::components::section::{data_section, figures_section};
use crate::components::table::{Column, Table};
use crate::components::unique::unique_by;
use crate::data::Query;
use crate::i18n::admin::admin;
use crate::i18n::format;
use crate::i18n::monitor::monitor;
use crate::words::named_node;

/// Renders the sections, side by side if there is enough space.
pub fn statistics() -> impl IntoView {
    view! { <div class="columns">{counters()} {top_providers()}</div> }
}

fn counters() -> impl IntoView {
    let metrics = Query::new(|api| async move {
        let mut metrics = api.dashboard_metrics().await?;
        metrics.raft.current_leader = metrics.raft.current_leader.map(|id| api.position_of_id(&id));
        Ok(metrics)
    });
    let metrics = metrics.every(PAUSE).start();
    let role = |all: &DashboardMetrics| all.raft.node_state.as_deref().map(role_word);
    let standing: Vec<Figure<DashboardMetrics>> = vec![
        (|text| text.leader, |all| all.raft.current_leader.as_deref().map(named_node)),
        (|text| text.term, |all| whole(all.raft.current_term)),
        (|text| text.node_state, role),
    ];
    let list: Vec<Figure<DashboardMetrics>> = vec![
        (|text| text.elections, |all| whole(all.raft.leader_election_count)),
        (|text| text.votes, |all| whole(all.raft.vote_request_count)),
        (|text| text.appends, |all| whole(all.raft.append_entries_count)),
        (|text| text.asked_for, |all| whole(all.reservations.total_reservations)),
        (|text| text.made, |all| whole(all.reservations.successful_reservations)),
        (|text| text.refused, |all| whole(all.reservations.failed_reservations)),
        (|text| text.redirected, |all| whole(all.reservations.redirected_reservations)),
    ];
    let content = view! {
        <p class="muted">{move || admin().counted_by}</p>
        <div class="stack">
            {figure_list(metrics, "addresses", standing)} {figure_list(metrics, "pairs", list)}
        </div>
    };
    figures_section("raft", move || admin().raft.to_owned(), metrics, content)
}

/// Translates a role that a node reports in capitals. An unknown one is returned as it is.
fn role_word(state: &str) -> String {
    let known = Role::ALL.into_iter().find(|role| role.as_str().eq_ignore_ascii_case(state));
    known.map_or(state, |role| monitor().role_word(role)).to_owned()
}

/// A provider in the ranking.
#[derive(Clone, Debug, PartialEq)]
struct Ranked {
    id: String,
    /// `None` for a provider that is not in the list of providers.
    name: Option<String>,
    reservations: u64,
    /// The fraction of all reservations in the ranking, from 0 to 1.
    share: f64,
}

/// Returns the providers, the one with the most reservations first.
fn ranking(top: Vec<TopProvider>, providers: &[Provider]) -> Vec<Ranked> {
    let top = unique_by(top, |provider| provider.provider_id.clone());
    let total: f64 = top.iter().map(|provider| provider.reservation_count as f64).sum();
    let mut ranked: Vec<Ranked> = top
        .into_iter()
        .map(|TopProvider { provider_id: id, reservation_count: reservations }| {
            let known = providers.iter().find(|provider| provider.id == id);
            let mut names = known.into_iter().flat_map(|known| [&known.company_name, &known.name]).flatten();
            let name = names.find(|name| !name.trim().is_empty()).cloned();
            let share = if total > 0.0 { reservations as f64 / total } else { 0.0 };
            Ranked { id, name, reservations, share }
        })
        .collect();
    ranked.sort_by(|a, b| (b.reservations, &a.id).cmp(&(a.reservations, &b.id)));
    ranked
}

fn top_providers() -> impl IntoView {
    let remote = Query::of_lists(|api| async move {
        let (top, providers) = join(api.top_providers(), api.providers()).await;
        // The ranking is useful even without the names.
        let providers = providers.ok();
        let known = providers.as_ref().map_or(&[][..], |providers| &providers.entries);
        let mut ranked = top?.map(|top| ranking(top, known));
        ranked.unreadable.extend(providers.and_then(|all| all.unreadable).map(|some| some.of("providers")));
        Ok::<_, ApiError>(ranked)
    });
    let remote = remote.every(PAUSE).start();
    let rows = Signal::derive(move || remote.value().with(|ranked| ranked.clone().unwrap_or_default()));
    let share = |row: &Ranked| {
        // Rounded to a tenth of a percent, because smaller differences are not visible.
        let width = format!("M0 0H{}V8H0Z", (row.share * 1_000.0).round() / 10.0);
        view! {
            <span class="share">
                <svg class="share-bar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                    <path d=width />
                </svg>
                {format::percent(row.share)}
            </span>
        }
    };
    let columns = vec![
        Column::name(
            move || admin().provider,
            |row: &Ranked| row.name.clone().unwrap_or_else(|| admin().unnamed.fill([&row.id])),
        ),
        Column::number(move || admin().reservations, |row: &Ranked| format::integer(row.reservations)),
        Column::number(move || admin().share, share),
    ];
    let row = |_: Signal<Ranked>, cells: AnyView| view! { <tr data-testid="top-provider">{cells}</tr> }.into_any();
    let label = Signal::derive(|| admin().top_providers.to_owned());
    let content = view! {
        <Table columns=columns rows=rows key=|row| row.id.clone() row=row label=label>
            <p>{move || admin().no_reservations}</p>
        </Table>
    };
    data_section("top-providers", move || admin().top_providers.to_owned(), remote, content)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_provider_that_a_node_sends_twice_is_one_row_of_the_ranking() {
        let top = [("a", 1), ("b", 3), ("a", 5)]
            .map(|(id, count)| TopProvider { provider_id: id.into(), reservation_count: count });
        let ranked = ranking(top.into(), &[]);
        let rows: Vec<(&str, u64)> = ranked.iter().map(|row| (row.id.as_str(), row.reservations)).collect();
        assert_eq!(rows, [("b", 3), ("a", 1)]);
    }

    #[test]
    fn the_ranking_names_providers_and_puts_the_most_reserved_first() {
        let top =
            [("a", 1), ("b", 3)].map(|(id, count)| TopProvider { provider_id: id.into(), reservation_count: count });
        let named = Provider {
            id: "b".into(),
            name: Some("Bo".into()),
            email: None,
            role: None,
            phone_number: None,
            company_name: Some("Bo Cars".into()),
        };
        let ranked = ranking(top.into(), &[named]);
        assert_eq!(ranked[0].name.as_deref(), Some("Bo Cars"));
        assert_eq!((ranked[0].share, ranked[1].share), (0.75, 0.25));
        assert_eq!(ranked[1].name, None);
    }
}
