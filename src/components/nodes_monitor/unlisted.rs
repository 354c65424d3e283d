//! The members of the cluster that the list lacks. Only their peers can say how they are, so they have no controls.

use leptos::prelude::*;
use monitor::Member;

use crate::api_service::failover::NodeState;
use crate::i18n::monitor::monitor;
use crate::i18n::problems::problems;
use crate::operator::Operator;
use crate::words::state::Presentation as _;

/// Renders the members below the listed nodes; nothing if there are none.
pub(super) fn members(operator: Operator) -> impl IntoView {
    let members = operator.select(|status| status.unlisted_members.clone());
    let has_any = Memo::new(move |_| !members.read().is_empty());

    move || {
        has_any.get().then(|| {
            view! {
                <div class="unlisted">
                    <h3>{|| problems().unlisted_title}</h3>
                    <p class="muted">{|| problems().unlisted_why}</p>
                    <ul>{move || members.get().into_iter().map(member).collect_view()}</ul>
                </div>
            }
        })
    }
}

fn member(Member { id, is_up }: Member) -> impl IntoView {
    let (state, words) = match is_up {
        Some(true) => (NodeState::Healthy, problems().unlisted_is_up),
        Some(false) => (NodeState::Failed, problems().unlisted_is_down),
        None => (NodeState::Unknown, monitor().being_checked),
    };
    let name = problems().member.fill([&id]);

    view! {
        <li
            data-testid="unlisted-node"
            data-node-id=id
            data-problems=if is_up == Some(false) { "down" } else { "" }
        >
            <span class="node-name">{name}</span>
            <span class=state.badge()>{words}</span>
        </li>
    }
}
