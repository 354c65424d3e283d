//! The latest incidents in one line each.

use leptos::prelude::*;

use super::incidents::{Summary, episode, length, open_first, summary, test_id};
use crate::api_service::ApiService;
use crate::hooks::use_now;
use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::incidents::episodes::Key;
use crate::incidents::log::{Incident, IncidentEnd};
use crate::incidents::store::IncidentStore;
use crate::routes::AppRoute;
use crate::store::cluster::ClusterStore;

/// The number of incidents displayed, unless more are open.
const SHOWN: usize = 4;

pub(super) fn latest_incidents() -> impl IntoView {
    let all = expect_context::<IncidentStore>().incidents();
    let keys = open_first(SHOWN);
    let none = Memo::new(move |_| keys.with(Vec::is_empty));
    let shown = move || keys.get();
    let entry = move |(began_ms, subject): Key| match subject {
        Some(subject) => episode::entry(began_ms, subject, true),
        None => line(all, began_ms).into_any(),
    };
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
                    {move || incidents().none}
                </p>
                <ul class="lines" hidden=none>
                    <For each=shown key=Key::clone children=entry />
                </ul>
            </div>
        </section>
    }
}

fn line(all: Signal<Vec<Incident>>, began_ms: u64) -> impl IntoView {
    let (api, cluster) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    let this = Memo::new(move |_| all.with(|all| all.iter().find(|one| one.began_ms == began_ms).cloned()));
    let words = Memo::new(move |_| {
        this.with(|this| this.as_ref().map(|this| all.with(|all| summary(this, all, &cluster.urls()))))
    });
    let tick = use_now(1_000);
    let when = move || {
        let lasted = this.with(|this| {
            let this = this.as_ref()?;
            if this.is_open() {
                tick.track();
            }
            let lasted = length(this, api.wall_clock_ms(api.now()) as u64);
            let start = if this.is_open() { incidents().open.to_owned() } else { format::time_of_day(began_ms as f64) };
            Some(format!("{start} · {lasted}"))
        });
        lasted.unwrap_or_default()
    };
    let of = move |read: fn(&Incident) -> String| move || this.with(|this| this.as_ref().map(read));
    let say = move |read: fn(&Summary) -> &String| move || words.with(|words| words.as_ref().map(read).cloned());
    let nodes = move || this.with(|this| this.as_ref().map(|this| super::incidents::indexes(this, &cluster.urls())));
    view! {
        <li
            class="line"
            data-testid=of(test_id)
            data-kind=of(|one| one.kind_name().to_owned())
            data-nodes=nodes
            data-open=of(|one| one.is_open().to_string())
            data-end=of(|one| one.end.map_or("", IncidentEnd::as_str).to_owned())
        >
            <span class="dot" aria-hidden="true"></span>
            <span class="line-what">{say(|summary| &summary.what)}</span>
            <span class="line-more">{say(|summary| &summary.effect)}</span>
            <span class="line-when">{when}</span>
        </li>
    }
}
