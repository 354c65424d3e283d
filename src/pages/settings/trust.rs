//! The confirmation before the user's token may be sent to a new node.

use leptos::prelude::*;

use super::panel::SettingsPanel;
use crate::api_service::NodeTest;
use crate::api_service::failover::NodeUrl;
use crate::components::dialog::Dialog;
use crate::config::Config;
use crate::i18n::settings::settings;
use crate::words::duration;

/// New nodes, and what happens if the user trusts them.
#[derive(Clone)]
pub struct TrustQuestion {
    pub nodes: Vec<NodeUrl>,
    /// The result of the test, for a single node.
    pub test: Option<NodeTest>,
    /// Whether the node reports another cluster.
    pub other_cluster: bool,
    /// The configuration to apply after confirmation.
    pub config: Config,
    /// The notice to display after confirmation.
    pub message: String,
}

/// The pending confirmation.
pub type Asked = RwSignal<Option<TrustQuestion>>;

/// Renders the dialog. `on_yes` is called after confirmation.
pub fn trust_dialog(panel: SettingsPanel, asked: Asked, on_yes: Callback<()>) -> impl IntoView {
    let open = Memo::new(move |_| asked.with(Option::is_some));
    let title = Memo::new(move |_| {
        let count = asked.with(|asked| asked.as_ref().map_or(1, |question| question.nodes.len()));
        (settings().ask_title)(count)
    });
    let body = move || asked.with(|asked| asked.as_ref().map(evidence));
    let accept = move |()| {
        if let Some(question) = asked.get_untracked() {
            asked.set(None);
            panel.take(question.config, question.message);
            on_yes.run(());
        }
    };
    view! {
        <Dialog
            open=open
            title=title
            on_cancel=Callback::new(move |()| asked.set(None))
            on_accept=Callback::new(accept)
            no=Signal::derive(move || settings().ask_no)
            yes=Signal::derive(move || settings().ask_yes)
        >
            {body}
            <p>{move || settings().ask_token}</p>
        </Dialog>
    }
}

fn evidence(question: &TrustQuestion) -> impl IntoView + use<> {
    let test = question.test.as_ref().map(test_words);
    let lines = question.nodes.iter().map(|node| {
        let words = test.as_ref().map(|test| format!(" {test}"));
        view! {
            <li>
                <code>{node.to_string()}</code>
                {words}
            </li>
        }
    });
    let warning = question.other_cluster.then(|| view! { <p class="section-note">{settings().other_cluster}</p> });
    view! {
        <ul class="problems" data-testid="trust-nodes">
            {lines.collect_view()}
        </ul>
        {warning}
    }
}

/// Describes the result of a test, for use after the node's address.
pub fn test_words(test: &NodeTest) -> String {
    let text = settings();
    match test {
        NodeTest::Healthy { took, role, .. } => (text.healthy)(&duration(*took), *role),
        NodeTest::Answered { status } => text.answered.number(u64::from(*status)),
        NodeTest::NoAnswer => text.no_answer.to_owned(),
        NodeTest::TimedOut { waited } => text.timed_out.fill([&duration(*waited)]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::failover::{Duration, Role};

    #[test]
    fn the_test_of_a_new_node_is_told_with_its_figure() {
        let took = Duration::from_millis(12);
        for (test, words) in [
            (NodeTest::Healthy { took, cluster_id: None, role: Some(Role::Follower) }, "a répondu en 12 ms, suiveur"),
            (NodeTest::Answered { status: 404 }, "réponse HTTP 404"),
            (NodeTest::TimedOut { waited: took }, "n’a pas répondu en 12 ms"),
            (NodeTest::NoAnswer, "n’a pas répondu (arrêté"),
        ] {
            let told = test_words(&test).replace('\u{a0}', " ");
            assert!(told.starts_with(words), "{told}");
        }
    }
}
