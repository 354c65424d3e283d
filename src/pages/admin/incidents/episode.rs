//! A maintenance, a cut or the loss of a gateway, in the lists of incidents.

use leptos::prelude::*;

use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::i18n::maintenance::{maintenance, planned};
use crate::i18n::situation::situation;
use crate::i18n::template::Template;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::episodes::{Episode, Subject};
use crate::incidents::words::lasted;
use crate::situation::words::{host, with_article};
use crate::store::cluster::ClusterStore;

/// Returns what happened, and what there is to add. `index` is that of the node in the list.
fn words(episode: &Episode, index: Option<usize>) -> (String, String) {
    let (text, is_open) = (maintenance(), episode.ended_ms.is_none());
    let of_node = |what: Template<1>, url: &str| {
        index.map_or_else(|| what.fill([url]), |index| what.sentence([&with_article(&[index])]))
    };
    match &episode.subject {
        Subject::CutOff(url) => {
            (of_node(if is_open { situation().apart.of(1) } else { text.was_cut_off }, url), String::new())
        }
        Subject::Gateway(origin) => {
            ((if is_open { text.gateway_is_out } else { text.gateway_was_out }).fill([host(origin)]), String::new())
        }
        Subject::Maintenance(url) => {
            let what = of_node(if is_open { planned().is_out.of(1) } else { text.was_out }, url);
            (what, episode.by.as_ref().map_or_else(|| text.is_planned.to_owned(), |by| text.planned_by.fill([by])))
        }
    }
}

/// Renders the episode that began at `began_ms`: in one line or, for the history, with its dates.
pub(in crate::pages::admin) fn entry(began_ms: u64, subject: Subject, is_line: bool) -> AnyView {
    let (episodes, cluster) = (expect_context::<EpisodeStore>(), expect_context::<ClusterStore>());
    let kind = subject.kind();
    let is_it = move |one: &&Episode| one.began_ms == began_ms && one.subject == subject;
    let this = Memo::new(move |_| episodes.with(|episodes| episodes.all().iter().find(&is_it).cloned()));
    let ended_ms = move || this.get()?.ended_ms;
    let index =
        move || this.get().and_then(|this| cluster.urls().iter().position(|url| **url == *this.subject.address()));
    let what = move || this.get().map(|this| words(&this, index()).0);
    let more = move || this.get().map(|this| words(&this, index()).1);
    let when = move || {
        let at = |ms: u64| if is_line { format::time_of_day(ms as f64) } else { format::date_and_second(ms as f64) };
        let Some(ended) = ended_ms() else { return incidents().since.fill([&at(began_ms)]) };
        let when = if is_line { at(began_ms) } else { incidents().from_to.fill([&at(began_ms), &at(ended)]) };
        let ms = ended.saturating_sub(began_ms);
        let is_found_ended = this.get().is_some_and(|this| this.is_found_ended);
        format!(
            "{when} · {}",
            if is_found_ended {
                maintenance().at_most.fill([&lasted(ms.next_multiple_of(1_000), false)])
            } else {
                lasted(ms, false)
            }
        )
    };
    let dot = view! { <span class="dot" aria-hidden="true"></span> };
    let content = if is_line {
        view! {
            {dot}
            <span class="line-what">{what}</span>
            <span class="line-more">{more}</span>
            <span class="line-when">{when}</span>
        }
        .into_any()
    } else {
        view! {
            <p class="incident-head">
                {dot}
                <strong>{what}</strong>
                <span class="muted">{more}</span>
                <span class="muted">{when}</span>
            </p>
        }
        .into_any()
    };
    view! {
        <li
            class=if is_line { "line" } else { "incident" }
            data-testid="incident"
            data-kind=kind
            data-nodes=move || index().map(|index| index.to_string())
            data-open=move || ended_ms().is_none().to_string()
        >
            {content}
        </li>
    }
    .into_any()
}
