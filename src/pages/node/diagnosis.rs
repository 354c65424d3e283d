//! Determines why a node does not answer, as far as a browser can, since it reports all failed connections alike. A
//! `no-cors` request distinguishes a CORS misconfiguration from a dead node. For the rest there is a checklist.

use leptos::prelude::*;

use super::detail::Subject;
use crate::api_service::address;
use crate::api_service::browser::{self, Reach};
use crate::api_service::failover::{Duration, FailureReason};
use crate::components::section::section;
use crate::data::Mutation;
use crate::i18n::node::{NodeText, node};
use crate::store::notice::NoticeStore;

/// Longer than the timeout of a health check, so that a slow answer is recognised as one.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// The result of the diagnosis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Diagnosis {
    Mixed,
    Cors,
    Preflight,
    Certificate,
    Dead,
    Hangs,
    Policy,
}

impl Diagnosis {
    /// Derives the result. `reached` is the outcome of the `no-cors` request, and `checked` says whether a subsequent
    /// health check succeeded.
    fn of(mixed: bool, url: &str, reached: Reach, checked: bool) -> Self {
        match reached {
            _ if mixed => Self::Mixed,
            Reach::Forbidden => Self::Policy,
            _ if checked => Self::Preflight,
            Reach::Answers => Self::Cors,
            Reach::Silent => Self::Hangs,
            Reach::Nothing if url.starts_with("https:") => Self::Certificate,
            Reach::Nothing => Self::Dead,
        }
    }

    const fn as_str(self) -> &'static str {
        match self {
            Self::Mixed => "mixed-content",
            Self::Cors => "cors",
            Self::Preflight => "preflight",
            Self::Certificate => "certificate",
            Self::Dead => "dead",
            Self::Hangs => "hangs",
            Self::Policy => "policy",
        }
    }

    const fn words(self, text: &NodeText) -> &'static str {
        match self {
            Self::Mixed => text.found_mixed,
            Self::Cors => text.found_cors,
            Self::Preflight => text.found_preflight,
            Self::Certificate => text.found_certificate,
            Self::Dead => text.found_dead,
            Self::Hangs => text.found_hangs,
            Self::Policy => text.found_policy,
        }
    }
}

/// Returns whether mixed-content rules prevent a page with `protocol` from calling `url`. Browsers exempt loopback
/// addresses.
fn is_mixed(protocol: &str, url: &str) -> bool {
    let Some(host) = url.strip_prefix("http://") else { return false };
    let own = ["localhost", "127.", "[::1]"].iter().any(|own| host.starts_with(own));
    protocol == "https:" && !own
}

/// Returns whether a failure may have any of the causes in the checklist. On Windows, a refused connection takes about two
/// seconds, which is longer than the timeout of a health check.
const fn is_unexplained(reason: Option<FailureReason>) -> bool {
    matches!(reason, Some(FailureReason::Network | FailureReason::TimedOut))
}

/// Renders the section, which is displayed while the last result of the node is a failed connection.
pub(super) fn diagnosis(subject: Subject) -> impl IntoView {
    let shown = subject.part(|node| {
        let has_gateway = super::cause::is_told_by_gateway(node);
        !has_gateway
            && (is_unexplained(node.last_check_failure()) || (!node.state.usable() && is_unexplained(node.reason)))
    });
    view! { {move || shown.get().then(|| checklist(subject))} }
}

fn checklist(subject: Subject) -> impl IntoView {
    let Subject { api, index, .. } = subject;
    let notices = expect_context::<NoticeStore>();
    let url = StoredValue::new(subject.address());
    let location = window().location();
    let mixed = is_mixed(&location.protocol().unwrap_or_default(), &subject.address());
    let origin = location.origin().unwrap_or_default();
    let found = RwSignal::new(None::<Diagnosis>);
    let running = Mutation::new();
    let fails_checks = subject.part(|node| node.last_check_failure().is_some());
    let probe = move |aloud: bool| {
        let was_down = fails_checks.get_untracked();
        running.track(Mutation::FORM, async move {
            let base = url.get_value();
            let reached = browser::reach(&base, PROBE_TIMEOUT).await;
            // The page may have been closed meanwhile.
            let Some(place) = index.try_get_untracked() else { return };
            let checked = api.client().probe_node(place).await;
            if found.is_disposed() {
                return;
            }
            let checked = matches!(checked, Ok(Some(check)) if check.result.is_ok());
            if checked && was_down {
                // The node has just come back, so there is nothing to explain.
                return found.set(None);
            }
            let finding = Diagnosis::of(mixed, &base, reached, checked);
            found.set(Some(finding));
            if aloud {
                notices.announce(finding.words(node()));
            }
        });
    };
    probe(false);
    let finding = Signal::derive(move || {
        let text = node();
        match (running.is_busy(), found.get()) {
            (true, _) => text.probing.to_owned(),
            (false, Some(finding)) => text.found.fill([finding.words(text)]),
            (false, None) => text.found_nothing_yet.to_owned(),
        }
    });
    let secure = subject.address().starts_with("https:");
    let mixed_words = subject.text(if mixed { |text| text.item_mixed_yes } else { |text| text.item_mixed_no });
    let tls_words = subject.text(if secure { |text| text.item_tls_text } else { |text| text.item_tls_no });
    let base =
        if subject.address().starts_with('/') { format!("{origin}{}", subject.address()) } else { subject.address() };
    let cors_words = Signal::derive(move || node().item_cors_text.fill([&origin]));
    let refused_words = Signal::derive(move || node().item_refused_text.fill([&base]));
    let address = address::at(&subject.address(), "/api/health");
    let content = view! {
        <p class="muted">{subject.text(|text| text.why_text)}</p>
        <p
            class="opinions-note"
            data-testid="finding"
            data-finding=move || found.get().map_or("", Diagnosis::as_str)
            data-disagree="true"
        >
            {finding}
        </p>
        <div class="node-head-line">
            <button
                type="button"
                class="btn"
                data-testid="probe-now"
                aria-busy=move || running.is_busy().then_some("true")
                on:click=move |_| probe(true)
            >
                {subject.text(|text| text.probe)}
            </button>
            <a class="btn" href=address target="_blank" rel="noopener noreferrer">
                {subject.text(|text| text.open)}
            </a>
        </div>
        <dl class="checklist">
            {item(subject.text(|text| text.item_refused), refused_words, Signal::derive(|| true))}
            {item(subject.text(|text| text.item_cors), cors_words, Signal::derive(|| true))}
            {item(subject.text(|text| text.item_tls), tls_words, Signal::derive(move || secure))}
            {item(subject.text(|text| text.item_mixed), mixed_words, Signal::derive(move || mixed))}
        </dl>
    };
    section("node-diagnosis", subject.text(|text| text.why), content.into_any())
}

/// Renders an item of the checklist. `applies` says whether it can be the cause here.
fn item(name: Signal<String>, words: Signal<String>, applies: Signal<bool>) -> impl IntoView {
    view! {
        <div class="checklist-item">
            <dt>{name}</dt>
            <dd class:muted=Signal::derive(move || !applies.get())>{words}</dd>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn an_answer_that_may_not_be_read_is_a_cors_mistake_and_none_at_all_a_dead_node() {
        let of = |url, reached| Diagnosis::of(false, url, reached, false);
        assert_eq!(of("http://a", Reach::Answers), Diagnosis::Cors);
        assert_eq!(of("http://a", Reach::Nothing), Diagnosis::Dead);
        assert_eq!(of("https://a", Reach::Nothing), Diagnosis::Certificate);
        assert_eq!(of("https://a", Reach::Silent), Diagnosis::Hangs);
        assert_eq!(of("http://a", Reach::Forbidden), Diagnosis::Policy);
    }

    #[test]
    fn a_node_that_answers_checks_while_requests_fail_refuses_the_request_for_permission() {
        assert_eq!(Diagnosis::of(false, "http://a", Reach::Answers, true), Diagnosis::Preflight);
        assert_eq!(Diagnosis::of(true, "http://a", Reach::Nothing, false), Diagnosis::Mixed);
    }

    #[test]
    fn a_check_that_timed_out_is_diagnosed_because_windows_refuses_connections_slowly() {
        assert!(is_unexplained(Some(FailureReason::TimedOut)) && is_unexplained(Some(FailureReason::Network)));
        assert!(!is_unexplained(None) && !is_unexplained(Some(FailureReason::Status(500))));
    }

    #[test]
    fn only_a_foreign_http_address_on_an_https_page_is_mixed_content() {
        assert!(is_mixed("https:", "http://10.0.0.1:8080"));
        assert!(!is_mixed("https:", "https://10.0.0.1"));
        assert!(!is_mixed("https:", "http://localhost:8080"));
        assert!(!is_mixed("http:", "http://10.0.0.1"));
    }

    #[test]
    fn each_diagnosis_says_what_it_has_found() {
        for (diagnosis, expected) in [
            (Diagnosis::Mixed, "mixed content"),
            (Diagnosis::Cors, "(CORS)"),
            (Diagnosis::Preflight, "preflight"),
            (Diagnosis::Certificate, "certificate"),
            (Diagnosis::Hangs, "hung"),
            (Diagnosis::Policy, "Content-Security-Policy"),
        ] {
            assert!(speaking(Lang::En, || diagnosis.words(node())).contains(expected), "{diagnosis:?}");
        }
    }
}
