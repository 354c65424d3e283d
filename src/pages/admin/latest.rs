//! The latest incidents in one line each.

use leptos::prelude::*;
use status_record::{Incident, listed};

use super::incidents::entry::{Entry, Key};
use super::incidents::{open_first, sources};
use crate::hooks::use_now;
use crate::i18n::incidents::incidents;
use crate::operator::use_operator;
use crate::routes::AppRoute;

/// The number of incidents displayed, unless more are open.
const SHOWN: usize = 4;
const DAY_MS: u64 = 24 * 3_600_000;

pub(super) fn latest_incidents() -> impl IntoView {
    let operator = use_operator();
    let all = operator.incidents();
    let keys = Memo::new(move |_| chosen(&listed(&all.read()), operator.now_ms()));
    let none = Memo::new(move |_| keys.with(Vec::is_empty));
    let shown = move || keys.get();
    let tick = use_now(1_000);
    let entry = move |key| Entry::new(all, key, tick).line();
    view! {
        <section class="section" data-testid="incidents-latest" aria-labelledby="incidents-latest-title" translate="no">
            <div class="section-head">
                <h2 id="incidents-latest-title">{move || incidents().title}</h2>
                <a class="quiet-link" href=AppRoute::Incidents.path() data-testid="to-incidents">
                    {move || incidents().to_all}
                </a>
            </div>
            <div class="panel">
                <p class="muted" hidden=move || !none.get()>
                    {move || sources::nothing_listed(operator)}
                </p>
                <ul class="lines" hidden=none>
                    <For each=shown key=Key::clone children=entry />
                </ul>
                {sources::caveats(operator, false)}
            </div>
        </section>
    }
}

/// Returns all that is open, then what travellers have recently noticed, and the latest others as far as there is room.
fn chosen(all: &[&Incident], now_ms: u64) -> Vec<Key> {
    let rank = |one: &Incident| match one.ended {
        None => 0,
        Some(ended_ms) if one.kind.is_of_bookings() && now_ms.saturating_sub(ended_ms) < DAY_MS => 1,
        Some(_) => 2,
    };
    let of_rank = |wanted| (0..all.len()).filter(move |place| rank(all[*place]) == wanted);
    let mut places: Vec<usize> = (0..3).flat_map(of_rank).take(SHOWN.max(of_rank(0).count())).collect();
    failover::sort::by(&mut places, Ord::cmp);
    open_first(places.into_iter().map(|place| all[place]))
}

#[cfg(test)]
mod tests {
    use status_record::Kind;

    use super::*;

    const NOW_MS: u64 = 2 * DAY_MS;

    /// Returns the places of the chosen incidents, of which each has a kind and an end.
    fn places(all: &[(Kind, Option<u64>)]) -> Vec<usize> {
        let incident =
            |(&(kind, ended), age): (_, u64)| Incident { ended, ..Incident::new(kind, Vec::new(), 100 - age) };
        let all: Vec<Incident> = all.iter().zip(0..).map(incident).collect();
        let keys = chosen(&Vec::from_iter(&all), NOW_MS);
        keys.iter().filter_map(|key| all.iter().position(|one| key.is_of(one))).collect()
    }

    #[test]
    fn what_is_open_comes_first_and_a_stop_of_the_last_day_is_not_buried() {
        let down = (Kind::Down, Some(NOW_MS));
        let [recent, old] = [DAY_MS + 1, DAY_MS].map(|ended| (Kind::Stopped, Some(ended)));
        assert_eq!(places(&[down, down, down, down, recent, old, (Kind::Slow, None)]), [6, 0, 1, 4]);
    }

    #[test]
    fn all_that_is_open_is_listed_however_much_it_is() {
        let open = (Kind::Down, None);
        assert_eq!(places(&[(Kind::Stopped, Some(NOW_MS)), open, open, open, open, open]), [1, 2, 3, 4, 5]);
    }
}
