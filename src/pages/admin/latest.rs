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
