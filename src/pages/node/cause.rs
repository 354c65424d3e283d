//! Why a node does not answer according to its gateway, which sees more than a browser does, and what to do next.

use std::time::Duration;

use leptos::prelude::*;

use super::detail::Subject;
use crate::api_service::failover::{FailureReason, NodeSnapshot};
use crate::components::section::section;
use crate::data::Query;
use crate::i18n::causes::causes;

const ASK_EVERY: Duration = Duration::from_secs(5);

pub(super) fn is_told_by_gateway(node: &NodeSnapshot) -> bool {
    matches!(node.last_check_failure(), Some(FailureReason::Status(502 | 504)))
}

/// Renders the section, which is displayed while a gateway answers in place of the node.
pub(super) fn cause(subject: Subject) -> impl IntoView {
    let shown = subject.part(is_told_by_gateway);
    move || shown.get().then(|| content(subject))
}

fn content(subject: Subject) -> AnyView {
    let index = subject.index;
    let said = Query::new(move |api| api.gateway_cause(index.get_untracked())).start_for_operator(ASK_EVERY).value();
    let words = move || said.with(|said| said.as_ref().map(|cause| words(cause.as_deref())));
    let content = view! {
        <p class="opinions-note" data-testid="finding" data-finding=move || said.get().flatten() data-disagree="true">
            <strong>{move || words().map(|[what, _]| what)}</strong>
            " "
            {move || words().map(|[_, next]| next)}
        </p>
    };
    section("node-diagnosis", subject.text(|text| text.why), content.into_any()).into_any()
}

/// Returns the cause in words, and the next step.
fn words(cause: Option<&str>) -> [&'static str; 2] {
    let text = causes();
    match cause {
        Some("refused") => text.refused,
        Some("silent") => text.silent,
        Some("unknown_name") => text.unknown_name,
        Some("no_route") => text.no_route,
        Some("tls") => text.tls,
        Some("closed") => text.closed,
        Some("protocol") => text.protocol,
        _ => text.untold,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_cause_that_a_gateway_names_has_words_of_its_own() {
        let causes = ["refused", "silent", "unknown_name", "no_route", "tls", "closed", "protocol", "a newer one"];
        let all: std::collections::BTreeSet<_> = causes.map(|cause| words(Some(cause))).into();
        assert_eq!(all.len(), causes.len());
        assert_eq!(words(Some("a newer one")), words(None));
    }
}
