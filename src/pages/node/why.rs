//! Explains the choice of the node in use: the candidates in this client's order of preference, each with its status.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::{Candidate, CandidateStatus, Target};
use crate::components::disclosure::toggling;
use crate::i18n::monitor::{MonitorText, monitor};
use crate::i18n::template::capitalised;
use crate::store::cluster::ClusterStore;
use crate::words::node_name;

/// Renders the explanation in a disclosure that is initially closed.
pub fn why_this_node(api: ApiService, store: ClusterStore) -> impl IntoView {
    let open = RwSignal::new(false);
    let answer = move || {
        // Recomputed after every change that the page displays.
        store.overview().track();
        store.states().track();
        open.get().then(|| {
            let text = monitor();
            view! {
                {list(text.why_reads, api.client().explain(Target::AnyNode))}
                {list(text.why_writes, api.client().explain(Target::Leader))}
            }
            .into_any()
        })
    };
    view! {
        <details class="why" data-testid="why-this-node" on:toggle=toggling(open)>
            <summary>{move || monitor().why}</summary>
            <div class="why-answer">{answer}</div>
        </details>
    }
}

/// Maximum number of candidates to list. The others are only counted.
const MAX_SHOWN: usize = 8;

fn list(title: &'static str, candidates: Vec<Candidate>) -> impl IntoView {
    let text = monitor();
    let more = candidates.len().saturating_sub(MAX_SHOWN);
    let lines = candidates
        .into_iter()
        .take(MAX_SHOWN)
        .map(|candidate| {
            let name = capitalised(&node_name(candidate.index));
            view! { <li data-testid="candidate">{format!("{name} – {}", status(text, candidate.status))}</li> }
                .into_any()
        })
        .collect::<Vec<_>>();
    view! {
        <div>
            <h3>{title}</h3>
            <ol>{lines}</ol>
            {(more > 0).then(|| format!("+ {more}"))}
        </div>
    }
}

fn status(text: &MonitorText, status: CandidateStatus) -> &'static str {
    match status {
        CandidateStatus::Taken => text.why_taken,
        CandidateStatus::Spare => text.why_spare,
        CandidateStatus::Slow => text.why_slow,
        CandidateStatus::LeftAsSlow => text.why_left_as_slow,
        CandidateStatus::Stale => text.why_stale,
        CandidateStatus::Recovering => text.why_recovering,
        CandidateStatus::Flapping => text.why_flapping,
        CandidateStatus::LowSuccessRate => text.why_low_success_rate,
        CandidateStatus::NoQuorum => text.why_no_quorum,
        CandidateStatus::Suspect => text.why_suspect,
        CandidateStatus::Held => text.why_held,
        CandidateStatus::Failed => text.why_failed,
        CandidateStatus::Probing => text.why_probing,
        CandidateStatus::Foreign => text.why_foreign,
        CandidateStatus::NotRequired => text.why_not_required,
    }
}
