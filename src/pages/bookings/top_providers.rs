//! The most popular providers.

use futures_util::future::join;
use leptos::prelude::*;

use super::figure_list::PAUSE;
use crate::api_service::ApiError;
use crate::api_service::endpoints::admin::TopProvider;
use crate::api_service::endpoints::fleet::Provider;
use crate::components::section::data_section;
use crate::components::table::{Column, Table};
use crate::components::unique::unique_by;
use crate::data::Query;
use crate::i18n::admin::admin;
use crate::i18n::format;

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

pub fn top_providers() -> impl IntoView {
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
                <svg
                    class="share-bar"
                    viewBox="0 0 100 8"
                    preserveAspectRatio="none"
                    aria-hidden="true"
                    focusable="false"
                >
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
        <Table columns=columns rows=rows key=|row| row.id.clone() row=row label=label class="table-wraps">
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

    #[test]
    fn a_provider_without_a_company_has_its_own_name_and_no_reservations_are_no_share() {
        let top = ["b", "a"].map(|id| TopProvider { provider_id: id.into(), reservation_count: 0 });
        let known = serde_json::from_str(r#"{"id": "a", "name": "Al", "companyName": " "}"#).unwrap();
        let ranked = ranking(top.into(), &[known]);
        assert_eq!(ranked[0], Ranked { id: "a".into(), name: Some("Al".into()), reservations: 0, share: 0.0 });
    }
}
