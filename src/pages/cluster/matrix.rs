//! The matrix of opinions. Each row is a witness and each column a node. The browser has a row of its own.

use leptos::prelude::*;

use crate::api_service::failover::Duration;
use crate::components::glyph::{DIAMOND, Glyph};
use crate::i18n::cluster::cluster;
use crate::i18n::format;
use crate::operator::Operator;
use crate::operator::matrix::{Opinion, OpinionMatrix, PeerState};
use crate::operator::words::matrix::{heading, no_witness, source, state};
use crate::words::state::Presentation;
use crate::words::{NBSP, age};

/// The source of a row of opinions.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Witness {
    Browser,
    /// The node at this position of the picture.
    Node(usize),
}

impl Witness {
    fn opinion(self, matrix: &OpinionMatrix, of: usize) -> Opinion {
        let row = match self {
            Self::Browser => Some(&matrix.browser),
            Self::Node(from) => matrix.opinions.get(from),
        };
        row.and_then(|row| row.get(of)).copied().unwrap_or_default()
    }
}

pub(super) fn matrix(operator: Operator) -> impl IntoView {
    // Rows and columns are rendered anew only when the set of nodes changes. Their contents are updated in place.
    let shown = Memo::new(move |_| operator.matrix().members.iter().map(|member| member.index).collect::<Vec<usize>>());
    let left_out = move || {
        let (shown, listed) = (shown.with(Vec::len), operator.cluster.nodes().read().len());
        let words = || cluster().worst.fill([&shown.to_string(), &format::integer(listed as u64)]);
        (shown < listed).then(words)
    };
    let table = move || {
        let nodes = shown.get();
        let heads = nodes.iter().map(|index| column(operator, *index)).collect_view();
        let browser = row(operator, Witness::Browser, &nodes);
        let rows = (0..nodes.len()).map(|place| row(operator, Witness::Node(place), &nodes)).collect_view();
        view! {
            <table class="table matrix" data-testid="cluster-matrix" aria-labelledby="cluster-opinions-title">
                <thead>
                    <tr>
                        <th scope="col">{move || cluster().says_of}</th>
                        {heads}
                    </tr>
                </thead>
                <tbody>{browser} {rows}</tbody>
            </table>
        }
    };
    view! {
        <p class="muted matrix-hint">{move || cluster().matrix_hint}</p>
        <p class="section-note" data-testid="matrix-worst" hidden=move || left_out().is_none()>
            {left_out}
        </p>
        // The table is wider than a narrow screen, so its frame can be scrolled by keyboard too.
        <div class="table-frame" translate="no" role="group" tabindex="0" aria-labelledby="cluster-opinions-title">
            {table}
        </div>
    }
}

fn column(operator: Operator, index: usize) -> impl IntoView {
    let leads = operator.select(move |status| status.leading() == Some(index));
    view! {
        <th scope="col">
            <span class="matrix-node">
                {move || heading(index)}
                <span class="badge badge-lead" hidden=move || !leads.get()>
                    <Glyph outline=DIAMOND.to_owned() />
                    {move || cluster().leads}
                </span>
            </span>
        </th>
    }
}

fn row(operator: Operator, witness: Witness, nodes: &[usize]) -> impl IntoView + use<> {
    let index = match witness {
        Witness::Browser => None,
        Witness::Node(place) => nodes.get(place).copied(),
    };
    let name = move || match index {
        None => cluster().this_browser.to_owned(),
        Some(index) => heading(index),
    };
    let note = move || {
        let Witness::Node(place) = witness else { return None };
        let report_status = operator.matrix().members.get(place)?.report_status;
        no_witness(cluster(), report_status)
    };
    let cells = nodes
        .iter()
        .enumerate()
        .map(|(place, to)| {
            if Witness::Node(place) == witness {
                return view! { <td class="opinion-self">{move || cluster().itself}</td> }.into_any();
            }
            cell(operator, witness, index, place, *to).into_any()
        })
        .collect_view();
    view! {
        <tr data-testid="witness" data-from=index.map_or_else(|| "browser".to_owned(), |index| index.to_string())>
            <th scope="row">
                {name} <span class="matrix-note" hidden=move || note().is_none()>
                    {note}
                </span>
            </th>
            {cells}
        </tr>
    }
}

/// The content of a cell.
#[derive(Clone, Debug, PartialEq)]
struct Shown {
    state: PeerState,
    how: Option<&'static str>,
    stale: bool,
    word: &'static str,
    /// How the opinion was obtained, its age, and the duration of the test.
    more: String,
}

impl Shown {
    fn of(opinion: &Opinion) -> Self {
        let text = cluster();
        let old = opinion.stale.then(|| opinion.age.map(|passed| text.old.fill([&age(passed)]))).flatten();
        let parts = match old {
            Some(old) => vec![old],
            None => {
                let took = opinion.round_trip_ms.filter(|_| opinion.state == PeerState::Correct);
                let took = took.map(format::milliseconds);
                source(opinion).into_iter().chain(opinion.age.map(seconds)).chain(took).collect()
            }
        };
        Self {
            state: opinion.state,
            how: opinion.source.map(|source| source.as_str()),
            stale: opinion.stale,
            word: state(text, opinion.state),
            more: parts.join(" · "),
        }
    }
}

/// Formats whole seconds. A more precise age would change constantly without being more useful.
fn seconds(age: Duration) -> String {
    format!("{}{NBSP}s", age.as_secs())
}

fn cell(operator: Operator, witness: Witness, from: Option<usize>, place: usize, to: usize) -> impl IntoView {
    let shown = Memo::new(move |_| Shown::of(&witness.opinion(&operator.matrix(), place)));
    let shape = Memo::new(move |_| shown.with(|shown| shown.state.as_node_state().outline()));
    view! {
        <td
            class="opinion"
            data-testid="opinion"
            data-from=from.map_or_else(|| "browser".to_owned(), |from| from.to_string())
            data-to=to.to_string()
            data-state=move || shown.with(|shown| shown.state.as_str())
            data-how=move || shown.with(|shown| shown.how)
            data-stale=move || shown.with(|shown| shown.stale.to_string())
        >
            <span class="opinion-word">
                <Glyph outline=shape />
                {move || shown.with(|shown| shown.word)}
            </span>
            <span class="opinion-more">{move || shown.with(|shown| shown.more.clone())}</span>
        </td>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::operator::matrix::Source;
    use crate::operator::matrix::scene::Scene;

    #[test]
    fn a_row_is_what_its_witness_says_of_the_others() {
        let mut scene = Scene::new(3);
        scene.says(1, 2, "faulty", None);
        let matrix = scene.matrix();

        let cells = [(Witness::Node(1), 2), (Witness::Node(2), 1), (Witness::Browser, 2), (Witness::Node(7), 0)];
        let expected = [PeerState::Faulty, PeerState::Correct, PeerState::Correct, PeerState::Unknown];
        assert_eq!(cells.map(|(witness, of)| witness.opinion(&matrix, of).state), expected);
    }

    #[test]
    fn a_failed_test_has_no_round_trip_and_an_outdated_opinion_says_only_how_old_it_is() {
        let failed = Opinion {
            state: PeerState::Faulty,
            source: Some(Source::Tested),
            age: Some(Duration::from_millis(7_900)),
            round_trip_ms: Some(3.0),
            ..Opinion::default()
        };
        let shown = |opinion| {
            let Shown { word, more, stale, .. } = speaking(Lang::En, || Shown::of(&opinion));
            (word, more.replace(NBSP, " "), stale)
        };

        assert_eq!(shown(failed), ("failed", "direct · 7 s".to_owned(), false));
        assert_eq!(shown(Opinion { stale: true, ..failed }), ("failed", "outdated, 7 s ago".to_owned(), true));
    }
}
