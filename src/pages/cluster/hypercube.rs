//! Displays which node tests which: an arrow for each current test on the hypercube that gives VCube its name, and a
//! table for screen readers.

use leptos::prelude::*;

use super::geometry::{Cube, RADIUS};
use super::replay::{Message, Replay, replay_view};
use crate::components::glyph::DIAMOND;
use crate::components::table::{Column, Table, plain_row};
use crate::config::topology;
use crate::i18n::cluster::cluster;
use crate::i18n::status::status;
use crate::operator::Operator;
use crate::operator::matrix::{OpinionMatrix, PeerState};
use crate::operator::words::matrix::heading;
use crate::operator::words::names;
use crate::words::state::Presentation;
use crate::words::{NBSP, node_name};

/// The content of the drawing.
#[derive(Clone, Debug, PartialEq)]
struct Drawn {
    /// The index in the list of each node, by its number in the cube.
    nodes: Vec<usize>,
    states: Vec<PeerState>,
    leader: Option<usize>,
    /// Pairs of numbers: the testing and the tested node.
    tests: Vec<(usize, usize)>,
    /// Pairs of numbers of nodes that both answer this browser, of which the first cannot reach the second.
    cuts: Vec<(usize, usize)>,
    /// The last one of the leader; where that has sent none, of any node.
    message: Option<Message>,
}

impl Drawn {
    fn of(matrix: &OpinionMatrix, leader: Option<usize>) -> Self {
        let mut order: Vec<usize> =
            (0..matrix.members.len()).filter(|place| matrix.members[*place].is_ours()).collect();
        // A node's number in the cube is its rank among all ids or, without ids, its position in the list.
        let id = |place: &usize| matrix.members[*place].id.as_ref().and_then(|id| id.parse::<u64>().ok());
        if order.iter().all(|place| id(place).is_some()) {
            order.sort_by_key(id);
        }
        let number = |place: usize| order.iter().position(|other| *other == place);
        let tests = matrix.tests.iter().filter_map(|(from, to)| Some((number(*from)?, number(*to)?)));
        let mut tests: Vec<(usize, usize)> = tests.collect();
        tests.sort_unstable();
        let cuts = cuts(matrix).into_iter().filter_map(|(from, to)| Some((number(from)?, number(to)?))).collect();
        let message = |place: usize| {
            let way = matrix.messages.get(place)?.iter();
            let way: Option<Vec<_>> = way.map(|(from, to)| Some((number(*from)?, number(*to)?))).collect();
            Message::of(&way?)
        };
        let led = matrix.members.iter().position(|member| Some(member.index) == leader).and_then(message);
        Self {
            message: led.or_else(|| (0..matrix.members.len()).find_map(message)),
            states: order.iter().map(|place| common_standing(matrix, *place)).collect(),
            leader,
            tests,
            cuts,
            nodes: order.iter().map(|place| matrix.members[*place].index).collect(),
        }
    }

    /// Returns the nodes that the one with this number tests, by their indexes in the list.
    fn tested_by(&self, number: usize) -> Vec<usize> {
        let of = self.tests.iter().filter(|(from, _)| *from == number);
        of.filter_map(|(_, to)| self.nodes.get(*to).copied()).collect()
    }

    /// Returns the names that the numbers in the drawing stand for, which would not fit into it; `None` without any name.
    fn key(&self) -> Option<String> {
        let named = |index: &usize| Some(format!("{index}{NBSP}={NBSP}{}", topology::name_at(*index)?));
        let names: Vec<String> = self.nodes.iter().filter_map(named).collect();
        (!names.is_empty()).then(|| names.join(" · "))
    }

    /// Describes the drawing for screen readers.
    fn described(&self) -> String {
        let text = cluster();
        let one = |(number, index): (usize, &usize)| {
            let tested = self.tested_by(number);
            (!tested.is_empty()).then(|| text.who_tests.fill([&node_name(*index), &names(&tested)]))
        };
        let all: Vec<String> = self.nodes.iter().enumerate().filter_map(one).collect();
        if all.is_empty() { text.cube_none.to_owned() } else { format!("{}.", all.join(status().separator)) }
    }
}

/// Returns the places of the nodes between which a connection is cut.
fn cuts(matrix: &OpinionMatrix) -> Vec<(usize, usize)> {
    let answers = |place: &usize| matrix.members[*place].reached;
    let places = || (0..matrix.members.len()).filter(answers);
    let is_cut = |from: usize, to: usize| {
        let opinion = &matrix.opinions[from][to];
        opinion.says(PeerState::Faulty) && opinion.is_tested()
    };
    places().flat_map(|from| places().map(move |to| (from, to))).filter(|(from, to)| is_cut(*from, *to)).collect()
}

/// Returns the standing on which all current opinions agree, or suspect if they differ.
fn common_standing(matrix: &OpinionMatrix, place: usize) -> PeerState {
    let witnesses = matrix.opinions.iter().filter_map(|row| row.get(place)).chain(matrix.browser.get(place));
    let mut opinions = witnesses.filter(|opinion| !opinion.stale && opinion.state != PeerState::Unknown);
    let Some(first) = opinions.next().map(|opinion| opinion.state) else { return PeerState::Unknown };
    if opinions.all(|opinion| opinion.state == first) { first } else { PeerState::Suspect }
}

pub(super) fn hypercube(operator: Operator) -> impl IntoView {
    let drawn = Memo::new(move |_| Drawn::of(&operator.matrix(), operator.status().leading()));
    let replay = Replay::new();
    let many = move || operator.cluster.nodes().read().len() > operator.matrix().members.len();
    // The drawing is rendered anew only when the number of nodes changes.
    let cube = Memo::new(move |_| drawn.with(|drawn| Cube::of(drawn.nodes.len())).filter(|_| !many()));
    let remark = move || {
        let text = cluster();
        match drawn.with(|drawn| drawn.nodes.len()) {
            _ if many() => text.cube_many,
            0..=3 => text.cube_three,
            _ => text.cube_hint,
        }
    };
    let tally = move || {
        let text = cluster();
        drawn.with(|drawn| {
            let (tests, nodes) = (drawn.tests.len(), drawn.nodes.len());
            let all = nodes * nodes.saturating_sub(1);
            text.tests_made.of(tests).fill([&tests.to_string(), &all.to_string()])
        })
    };
    view! {
        <p class="muted" data-testid="cube-remark">
            {remark}
        </p>
        {move || cube.get().map(|cube| drawing(cube, drawn, replay))}
        {move || {
            let key = drawn.with(Drawn::key).filter(|_| cube.get().is_some());
            key.map(|key| view! { <p class="cube-tally" translate="no" data-testid="cube-key">{key}</p> })
        }}
        <p class="cube-tally" data-testid="tests-made">
            {tally}
        </p>
        {replay_view(
            replay,
            Signal::derive(move || drawn.with(|drawn| drawn.message.clone())),
            Signal::derive(move || drawn.with(|drawn| drawn.nodes.clone())),
        )}
        <details class="cube-details">
            <summary data-testid="cube-table">{move || cluster().cube_table}</summary>
            {table(drawn)}
        </details>
    }
}

fn drawing(cube: Cube, drawn: Memo<Drawn>, replay: Replay) -> impl IntoView {
    let (width, height) = cube.size();
    let edges = cube.edges().into_iter().map(|(one, other)| view! { <path d=cube.line(one, other) /> }).collect_view();
    let tested = Memo::new(move |_| drawn.with(|drawn| (drawn.nodes.clone(), drawn.tests.clone())));
    let tests = move || {
        let (indexes, tests) = tested.get();
        let arrow = |(from, to): (usize, usize)| {
            let (shaft, head) = cube.arrow(from, to);
            let index = |number: usize| indexes.get(number).map(usize::to_string);
            view! {
                <g data-testid="test-edge" data-from=index(from) data-to=index(to)>
                    <path class="test-shaft" d=shaft />
                    <path class="test-head" d=head />
                </g>
            }
        };
        tests.into_iter().map(arrow).collect_view()
    };
    let cut = Memo::new(move |_| drawn.with(|drawn| (drawn.nodes.clone(), drawn.cuts.clone())));
    let cuts = move || {
        let (indexes, cuts) = cut.get();
        let index = |number: usize| indexes.get(number).map(usize::to_string);
        let line = |(from, to): (usize, usize)| {
            let (shaft, head) = cube.arrow(from, to);
            view! {
                <g data-testid="cut-edge" data-from=index(from) data-to=index(to)>
                    <path class="cut-shaft" d=shaft />
                    <path class="cut-head" d=head />
                </g>
            }
        };
        cuts.into_iter().map(line).collect_view()
    };
    let nodes = (0..cube.nodes()).map(|number| node(cube, drawn, number)).collect_view();
    view! {
        <div class="cube-frame" role="group" tabindex="0" aria-labelledby="cluster-tests-title">
            <svg
                class="cube"
                class:cube-wide=cube.is_wide()
                data-testid="hypercube"
                role="img"
                aria-label=move || drawn.with(|drawn| drawn.described())
                viewBox=format!("0 0 {width} {height}")
                width=width.to_string()
            >
                <g class="cube-edges">{edges}</g>
                <g class="cube-tests" class:cube-aside=move || replay.is_on()>
                    {tests}
                </g>
                <g class="cube-cuts">{cuts}</g>
                <g class="cube-message">{replay.arrows(cube)}</g>
                <g>{nodes}</g>
            </svg>
        </div>
    }
}

fn node(cube: Cube, drawn: Memo<Drawn>, number: usize) -> impl IntoView {
    let at = cube.place(number);
    let index = Memo::new(move |_| drawn.with(|drawn| drawn.nodes.get(number).copied().unwrap_or_default()));
    let state = Memo::new(move |_| drawn.with(|drawn| drawn.states.get(number).copied().unwrap_or_default()));
    let leads = Memo::new(move |_| drawn.with(|drawn| drawn.leader) == Some(index.get()));
    let sign = move || state.get().as_node_state().outline();
    let place = |x: f64, y: f64| format!("translate({:.1} {:.1})", at.x + x, at.y + y);
    view! {
        <g class="cube-node" data-state=move || state.get().as_str()>
            <circle cx=at.x.to_string() cy=at.y.to_string() r=RADIUS.to_string() />
            <text x=at.x.to_string() y=at.y.to_string()>
                {move || index.get().to_string()}
            </text>
            <g transform=place(10.0, 8.0)>
                <circle class="cube-sign" cx="8" cy="8" r="9" />
                <path fill-rule="evenodd" d=sign />
            </g>
            <g class="cube-lead" transform=place(10.0, -24.0) display=move || (!leads.get()).then_some("none")>
                <circle class="cube-sign" cx="8" cy="8" r="9" />
                <path d=DIAMOND />
            </g>
        </g>
    }
}

fn table(drawn: Memo<Drawn>) -> impl IntoView {
    let rows = Signal::derive(move || {
        drawn.with(|drawn| {
            let row = |(number, index): (usize, &usize)| (*index, drawn.tested_by(number));
            drawn.nodes.iter().enumerate().map(row).collect::<Vec<_>>()
        })
    });
    let columns = vec![
        Column::name(|| cluster().tester, |(index, _): &(usize, Vec<usize>)| heading(*index)),
        Column::text(
            || cluster().tests,
            |(_, tested): &(usize, Vec<usize>)| {
                if tested.is_empty() { cluster().cube_none.to_owned() } else { names(tested) }
            },
        ),
    ];
    view! { <Table columns=columns rows=rows key=|(index, _)| *index row=plain_row /> }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::operator::matrix::scene::Scene;

    fn three() -> Drawn {
        Drawn {
            nodes: vec![0, 1, 2],
            states: vec![PeerState::Correct; 3],
            leader: Some(0),
            tests: vec![(0, 1), (0, 2), (1, 0), (2, 0), (2, 1)],
            cuts: Vec::new(),
            message: None,
        }
    }

    #[test]
    fn a_cut_connection_is_drawn_and_that_to_a_dead_node_is_not() {
        let mut scene = Scene::new(4);
        scene.kill(3);
        assert_eq!(Drawn::of(&scene.matrix(), Some(0)).cuts, []);
        scene.says(0, 2, "faulty", None);
        assert_eq!(Drawn::of(&scene.matrix(), Some(0)).cuts, [(0, 2)]);
    }

    #[test]
    fn who_does_not_see_the_drawing_hears_who_tests_whom() {
        let words = speaking(Lang::En, || three().described()).replace('\u{a0}', " ");
        assert_eq!(words, "node 0 checks nodes 1 and 2; node 1 checks node 0; node 2 checks nodes 0 and 1.");
        let none = Drawn { tests: Vec::new(), ..three() };
        assert_eq!(speaking(Lang::En, || none.described()), "No checks reported yet.");
    }

    #[test]
    fn nodes_stand_in_the_order_of_their_ids_and_are_named_by_their_places_in_the_list() {
        let mut matrix = Scene::new(3).matrix();
        matrix.members[0].id = Some("10".into());
        matrix.tests = vec![(0, 1), (2, 0)];

        let drawn = Drawn::of(&matrix, None);
        assert_eq!(drawn.nodes, [1, 2, 0]);
        assert_eq!([0, 1, 2].map(|number| drawn.tested_by(number)), [vec![], vec![0], vec![1]]);

        matrix.members[1].id = Some("paris".into());
        assert_eq!(Drawn::of(&matrix, None).nodes, [0, 1, 2]);
    }

    #[test]
    fn a_second_address_of_a_node_is_not_drawn() {
        let mut scene = Scene::new(3);
        scene.second_address_of(1);
        assert_eq!(Drawn::of(&scene.matrix(), None).nodes, [0, 1, 2]);
    }

    #[test]
    fn a_node_is_suspect_while_current_opinions_about_it_differ() {
        let mut scene = Scene::new(4);
        scene.kill(3);
        scene.says(0, 1, "faulty", None);
        scene.says_of_old(0, 2, "faulty", None, 50_000);

        let expected = [PeerState::Correct, PeerState::Suspect, PeerState::Correct, PeerState::Faulty];
        assert_eq!(Drawn::of(&scene.matrix(), None).states, expected);
    }

    #[test]
    fn a_failure_that_a_node_has_only_heard_of_is_no_cut() {
        let mut scene = Scene::new(3);
        scene.says(0, 2, "faulty", Some(1));
        assert_eq!(Drawn::of(&scene.matrix(), None).cuts, []);
    }

    #[test]
    fn the_message_of_the_leader_is_replayed_and_that_of_another_node_if_it_has_sent_none() {
        let mut matrix = Scene::new(3).matrix();
        matrix.messages = vec![vec![], vec![(1, 0)], vec![(2, 0)]];
        assert_eq!(Drawn::of(&matrix, Some(2)).message, Message::of(&[(2, 0)]));
        assert_eq!(Drawn::of(&matrix, Some(0)).message, Message::of(&[(1, 0)]));
    }
}
