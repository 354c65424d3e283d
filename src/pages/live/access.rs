//! Access control: sends the same requests with and without the user's token, and displays the answers.

use failover_client::vcube;
use leptos::prelude::*;

use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::failover::Duration;
use crate::api_service::{ApiError, ApiService};
use crate::components::chart::words;
use crate::components::section::section;
use crate::components::table::{Column, Table};
use crate::data::Mutation;
use crate::i18n::errors::error_text;
use crate::i18n::format;
use crate::i18n::live::live;
use crate::session::Session;
use crate::words::duration;

/// A request and the roles that may receive an answer. An empty list means everybody.
struct Probe {
    path: &'static str,
    roles: &'static [UserRole],
}

const PROBES: [Probe; 3] = [
    Probe { path: "/api/integrated/vehicles", roles: &[] },
    Probe { path: "/api/admin/stats", roles: &[UserRole::Admin] },
    Probe { path: "/api/performance-test/status", roles: &[UserRole::Admin, UserRole::Researcher] },
];

/// The result of one request.
#[derive(Clone, Debug, PartialEq)]
struct Finding {
    path: &'static str,
    /// `None` for a request without a token.
    role: Option<UserRole>,
    expected: bool,
    answer: Result<(u16, Duration), ApiError>,
}

impl Finding {
    /// Returns whether the answer complies with the contract; `None` without an answer.
    fn as_expected(&self) -> Option<bool> {
        let (status, _) = self.answer.as_ref().ok()?;
        let allowed = (200..300).contains(status);
        let refused = matches!(status, 401 | 403);
        (allowed || refused).then_some(allowed == self.expected)
    }
}

/// Returns whether the contract allows an answer to `role`.
fn may(role: Option<UserRole>, probe: &Probe) -> bool {
    probe.roles.is_empty() || role.is_some_and(|role| probe.roles.contains(&role))
}

async fn find_out(api: ApiService, role: Option<UserRole>, probe: &Probe) -> Finding {
    let request = api.client().get(probe.path).validate(vcube::is_json);
    let answer = vcube::delivered(if role.is_some() { request } else { request.anonymous() }.send().await);
    let answer = answer.map(|response| (response.status(), response.elapsed()));
    Finding { path: probe.path, role, expected: may(role, probe), answer }
}

/// Renders the section on access control.
pub fn access() -> impl IntoView {
    let (api, session) = (expect_context::<ApiService>(), expect_context::<Session>());
    let findings = RwSignal::new(Vec::<Finding>::new());
    let checking = Mutation::new();
    let check = move |_| {
        let role = session.role().get_untracked();
        checking.track(Mutation::FORM, async move {
            let mut found = Vec::new();
            for probe in &PROBES {
                found.push(find_out(api, None, probe).await);
                if role.is_some() {
                    found.push(find_out(api, role, probe).await);
                }
            }
            // The page may have been closed meanwhile.
            findings.try_set(found);
        });
    };
    let columns = vec![
        Column::name(|| live().request, |finding: &Finding| format!("GET {}", finding.path)),
        Column::text(|| live().asked_as, |finding: &Finding| finding.role.map_or(live().no_token, UserRole::as_str)),
        Column::text(
            || live().expected,
            |finding: &Finding| if finding.expected { live().allowed } else { live().refused },
        ),
        Column::text(
            || live().answer,
            |finding: &Finding| match &finding.answer {
                Ok((status, _)) => status.to_string(),
                Err(error) => error_text(error),
            },
        ),
        Column::text(
            || live().took,
            |finding: &Finding| {
                finding.answer.as_ref().map_or_else(|_| format::ABSENT.to_owned(), |(_, took)| duration(*took))
            },
        ),
        Column::text(|| live().verdict, verdict),
    ];
    let content = view! {
        <p class="muted">{move || live().access_text}</p>
        <p>
            <button
                type="button"
                class="btn"
                data-testid="check-access"
                aria-busy=move || checking.is_busy().then_some("true")
                on:click=check
            >
                {move || if checking.is_busy() { live().checking } else { live().check }}
            </button>
        </p>
        <Table
            columns=columns
            rows=findings
            key=|finding| (finding.path, finding.role.map(UserRole::as_str))
            row=|_, cells| view! { <tr data-testid="access-check">{cells}</tr> }.into_any()
            class="table-cards"
        >
            <p class="muted">{|| live().not_checked}</p>
        </Table>
    };
    section("access", words(|| live().access), content.into_any())
}

fn verdict(finding: &Finding) -> impl IntoView + use<> {
    let (class, words) = match finding.as_expected() {
        Some(true) => ("badge badge-ok", live().as_expected),
        Some(false) => ("badge badge-warn", live().unexpected),
        None => ("badge", format::ABSENT),
    };
    view! { <span class=class>{words}</span> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_judged_by_the_contract_and_a_failure_is_not_judged() {
        let finding = |expected, answer| Finding { path: "/", role: None, expected, answer };
        let answered = |status| Ok((status, Duration::ZERO));
        assert_eq!(finding(false, answered(401)).as_expected(), Some(true));
        assert_eq!(finding(false, answered(200)).as_expected(), Some(false));
        assert_eq!(finding(true, answered(403)).as_expected(), Some(false));
        assert_eq!(finding(true, answered(404)).as_expected(), None);
        assert_eq!(finding(true, Err(ApiError::NoNodes)).as_expected(), None);
        assert!(may(None, &PROBES[0]) && !may(None, &PROBES[1]) && may(Some(UserRole::Researcher), &PROBES[2]));
    }

    #[test]
    fn a_role_that_a_request_does_not_list_is_expected_to_be_refused() {
        let allowed = |role| PROBES.each_ref().map(|probe| may(Some(role), probe));
        assert_eq!(allowed(UserRole::Admin), [true, true, true]);
        assert_eq!(allowed(UserRole::Researcher), [true, false, true]);
        assert_eq!(allowed(UserRole::Provider), [true, false, false]);
    }
}
