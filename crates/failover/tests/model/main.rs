//! Explores every interleaving of two nodes, two calls and a stream up to a given depth, with the real core driven by
//! `stateright`.
//!
//! A core cannot be cloned. A state of the search is therefore the list of steps that led to it, with a number for
//! the core's canonical form ([`Failover::hash_state`](failover::Failover::hash_state) through [`form`]). Two lists
//! whose cores have the same future behaviour are the same state, and only the first of them is explored further. To
//! examine a state, its steps are replayed, which costs a microsecond per step and no memory. The invariants are in
//! [`watch`] and in the core's audit.
//!
//! The search is breadth-first on one thread, so that a depth covers the same states on every machine, and a
//! violation is found in the fewest steps. It begins with healthy nodes, with a recovering one, and with none.
//! `VCUBE_MODEL_DEPTH` is the number of additional steps, set by `cargo xtask test --long`.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod form;
mod scene;
mod watch;

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Instant;

use failover::{CallSpec, Replay};
use stateright::{Checker, HasDiscoveries, Model, Property};

use form::Form;
use scene::{Scene, Setup, Step};
use watch::{Reached, Watch};

/// A list of steps, the last one first. Lists share their common beginnings.
#[derive(Debug)]
pub struct Steps {
    last: Step,
    before: Option<Arc<Steps>>,
}

/// A state of the search.
#[derive(Clone, Debug)]
pub struct State {
    steps: Option<Arc<Steps>>,
    watch: Watch,
    seen: Reached,
    /// The steps that are possible next.
    next: Arc<[Step]>,
    /// Identifies everything that determines the future behaviour.
    form: u64,
}

impl State {
    fn at(scene: &Scene, steps: Option<Arc<Steps>>, watch: Watch, seen: Reached) -> Self {
        let form = Form::of(scene.now, |form| {
            scene.hash(form);
            watch.hash(form);
        });
        Self { steps, watch, seen, next: scene.steps().into(), form }
    }

    /// Returns the steps that led here, in order.
    fn story(&self) -> Vec<Step> {
        let mut steps: Vec<Step> =
            std::iter::successors(self.steps.as_ref(), |steps| steps.before.as_ref()).map(|steps| steps.last).collect();
        steps.reverse();
        steps
    }
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.form == other.form
    }
}

impl Hash for State {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.form.hash(state);
    }
}

impl Model for Setup {
    type State = State;
    type Action = Step;

    fn init_states(&self) -> Vec<State> {
        let mut scene = Scene::new(self);
        let mut watch = Watch::new(&scene);
        for step in &self.before {
            let effects = scene.step(*step);
            watch.step(*step, &scene, &effects, self);
        }
        vec![State::at(&scene, None, watch, Reached::default())]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Step>) {
        if state.watch.broken.is_none() {
            actions.extend(state.next.iter());
        }
    }

    fn next_state(&self, last: &State, step: Step) -> Option<State> {
        let mut scene = Scene::new(self);
        for step in self.before.iter().copied().chain(last.story()) {
            scene.step(step);
        }
        let effects = scene.step(step);
        let mut watch = last.watch.clone();
        let seen = watch.step(step, &scene, &effects, self);
        let steps = Some(Arc::new(Steps { last: step, before: last.steps.clone() }));
        Some(State::at(&scene, steps, watch, seen))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(HOLDS, |_, state: &State| state.watch.broken.is_none()),
            Property::sometimes(FAILS, |_, state: &State| state.seen.failed),
            Property::sometimes(RECOVERS, |_, state: &State| state.seen.recovering),
            Property::sometimes(ALL_FAIL, |_, state: &State| state.seen.outage),
            Property::sometimes(NETWORK, |_, state: &State| state.seen.network_down),
            Property::sometimes(LATE, |_, state: &State| state.seen.late),
        ]
    }
}

const HOLDS: &str = "everything holds";
/// The situations that a search has to reach.
const FAILS: &str = "a node fails";
const RECOVERS: &str = "a node recovers";
const ALL_FAIL: &str = "all nodes fail";
const NETWORK: &str = "the user's own network fails";
const LATE: &str = "a failure arrives too late to count";

/// The result of a search.
struct Found {
    /// The steps that lead to a violation, and the violated rule.
    broken: Option<(Vec<Step>, &'static str)>,
    /// The situations that were reached.
    seen: BTreeSet<&'static str>,
}

/// Searches to a depth of `depth` steps and prints the number of states.
fn search(name: &str, setup: Setup, depth: usize) -> Found {
    let began = Instant::now();
    // The initial state counts as a step.
    let checker = setup.checker().target_max_depth(depth + 1).finish_when(HasDiscoveries::AnyFailures);
    let checker = checker.spawn_bfs().join();
    println!(
        "{name}: {} states, {} with those met again, {} steps deep, {:.1} s",
        checker.unique_state_count(),
        checker.state_count(),
        checker.max_depth() - 1,
        began.elapsed().as_secs_f64()
    );
    let mut found = checker.discoveries();
    let broken = found.remove(HOLDS).map(|path| path.last_state().clone());
    let broken = broken.map(|state| (state.story(), state.watch.broken.unwrap_or_default()));
    Found { broken, seen: found.into_keys().collect() }
}

/// Checks that no rule is violated up to `depth` and that the search has reached the `expected` situations.
fn must_hold(name: &str, setup: Setup, depth: usize, expected: &[&str]) {
    let deeper = std::env::var("VCUBE_MODEL_DEPTH").ok().and_then(|text| text.parse().ok());
    let before = setup.before.clone();
    let Found { broken, seen } = search(name, setup, depth + deeper.unwrap_or(0));
    if let Some((story, rule)) = broken {
        panic!("broken: {rule}\nafter {before:?}\nand then {story:?}");
    }
    assert!(expected.iter().all(|one| seen.contains(one)), "the search is too shallow: it only reached {seen:?}");
}

#[test]
#[ignore = "takes half a minute; the searches with a read and a write always run"]
fn two_reads_and_a_stream_break_no_rule_in_any_order() {
    let setup = Setup::of([CallSpec::READ, CallSpec::READ]);
    must_hold("two reads", setup.clone().healthy(), 8, &[FAILS, RECOVERS, ALL_FAIL, NETWORK, LATE]);
    must_hold("two reads, a node recovers", setup.clone().recovering(), 7, &[FAILS, ALL_FAIL, LATE]);
    must_hold("two reads, all is down", setup.down(), 7, &[RECOVERS, ALL_FAIL]);
}

#[test]
fn writes_and_a_stream_break_no_rule_in_any_order() {
    let keyed = Setup::of([CallSpec::READ, CallSpec::write(Replay::Keyed)]);
    let once = Setup::of([CallSpec::write(Replay::Once), CallSpec::write(Replay::Keyed)]);
    must_hold("a read, a write with a key", keyed.clone().healthy(), 8, &[FAILS, RECOVERS, ALL_FAIL, NETWORK, LATE]);
    must_hold("two writes, a node recovers", once.clone().recovering(), 7, &[FAILS, ALL_FAIL, LATE]);
    must_hold("two writes, all is down", once.down(), 7, &[RECOVERS, ALL_FAIL]);
}

/// Without this rule, the late failure of a request from before a suspicion was cleared would fail a healthy node.
#[test]
fn without_the_rule_of_stale_generation_a_healthy_node_is_blamed_and_the_search_finds_it() {
    let mut setup = Setup::of([CallSpec::READ, CallSpec::READ]).healthy();
    setup.policy.generations = false;
    let (story, rule) = search("without generations", setup, 8).broken.expect("a counterexample");
    println!("  {rule}, after {story:?}");
    assert_eq!(rule, watch::BLAMED);
    assert!(story.len() <= 6, "the search finds the shortest counterexample");
}

/// Regression test: a check from the time of a local fault was held against its node once the fault had ended.
#[test]
fn nothing_from_the_time_of_a_local_fault_is_blamed_on_a_node_afterwards() {
    let once = Setup { odd: true, ..Setup::of([CallSpec::write(Replay::Once), CallSpec::write(Replay::Keyed)]) };
    let mut setup = once.down();
    setup.before.extend([Step::Submit, Step::Sleep, Step::Wake, Step::ControlEnds { reached: false }]);
    must_hold("after a sleep without a network", setup, 4, &[]);
}

/// Regression test: a check from before a node failed made it fail again after it had served a call.
#[test]
fn a_check_from_before_a_failure_does_not_undo_a_later_success() {
    let mut setup = Setup::of([CallSpec::write(Replay::Once), CallSpec::write(Replay::Keyed)]).recovering();
    setup.before.extend([Step::Submit, Step::Wake]);
    must_hold("a slow check of a node that recovers", setup, 5, &[FAILS]);
}

#[test]
fn odd_answers_cancellations_and_a_sleep_break_no_rule_in_any_order() {
    let read = Setup { odd: true, ..Setup::of([CallSpec::READ, CallSpec::write(Replay::Keyed)]) };
    let once = Setup { odd: true, ..Setup::of([CallSpec::write(Replay::Once), CallSpec::write(Replay::Keyed)]) };
    must_hold("a read and a write, odd answers", read.clone().healthy(), 6, &[FAILS, LATE]);
    must_hold("a read and a write, odd answers, a node recovers", read.clone().recovering(), 5, &[FAILS]);
    must_hold("two writes, odd answers", once.clone().healthy(), 6, &[FAILS, LATE]);
    must_hold("two writes, odd answers, all is down", once.down(), 6, &[ALL_FAIL]);
}

#[test]
fn maintenance_breaks_no_rule_in_any_order() {
    let setup = Setup { maintenance: true, ..Setup::of([CallSpec::READ, CallSpec::write(Replay::Keyed)]) };
    must_hold("maintenance", setup.clone().healthy(), 7, &[FAILS, ALL_FAIL, LATE]);
    must_hold("maintenance, all is down", setup.down(), 6, &[RECOVERS, ALL_FAIL]);
}
