//! What holds for any three lasting faults in up to seven nodes, whatever the operator does meanwhile, once the monitor has had
//! time to settle.

use failover::Timestamp;
use monitor::{Bookings, Fault, Key, Problem, Remainder, Sight};
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestRunner};

use crate::cluster::{Cluster, Defect, LUCKY};
use crate::page::Page;

/// Two rounds of checks, and the hold times.
const SETTLES_WITHIN_S: u64 = 35;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Interlude {
    Nothing,
    Use,
    Reset,
    Maintenance,
    Reload,
    Blindness,
}

#[derive(Clone, Debug)]
struct Story {
    size: usize,
    seed: u64,
    /// Each fault with its node, and the seconds until the next.
    faults: Vec<(usize, Defect, u64)>,
    interlude: (Interlude, usize),
}

fn stories() -> impl Strategy<Value = Story> {
    use Defect::*;
    use Interlude::*;
    (3..=7_usize).prop_flat_map(|size| {
        let fault = (0..size, 0..8_usize, 1..size, 0..12_u64).prop_map(move |(node, kind, distance, pause)| {
            (
                node,
                [Killed, Frozen, Isolated, Stuck, Late, Erring, Hidden, CutFrom((node + distance) % size)][kind],
                pause,
            )
        });
        let interlude = (prop::sample::select(&[Nothing, Use, Reset, Maintenance, Reload, Blindness][..]), 0..size);
        (any::<u64>(), prop::collection::vec(fault, 0..=3), interlude)
            .prop_map(move |(seed, faults, interlude)| Story { size, seed, faults, interlude })
    })
}

#[test]
fn the_monitor_tells_the_truth_about_any_three_faults() {
    check(2_000);
}

#[test]
#[ignore = "takes minutes: cargo xtask test --long"]
fn the_monitor_tells_the_truth_in_a_hundred_thousand_stories() {
    check(100_000);
}

fn check(cases: u32) {
    let config = ProptestConfig { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() };
    let result = TestRunner::new(config).run(&stories(), |story| tell(&story));
    assert!(result.is_ok(), "{result:?}");
}

type Verdict = Result<(), TestCaseError>;

fn tell(story: &Story) -> Verdict {
    let mut page = Page::open(Cluster::new(story.size), story.seed, Timestamp::from_millis(1_000));
    page.pass(12);
    for (node, defect, pause) in &story.faults {
        page.cluster.defects.push((*node, *defect));
        page.pass(*pause);
    }
    let watched_from = interrupt(&mut page, story.interlude);
    page.pass(SETTLES_WITHIN_S);

    bookings_are_as_said(&page)?;
    what_is_called_spare_can_be_stopped(&page, story)?;
    each_fault_is_reported_once_with_its_node(&page, story)?;
    no_unwatched_time_is_claimed(&page, watched_from)?;
    if story.faults.is_empty() {
        prop_assert!(page.alerts.is_empty() && page.incidents.is_empty(), "5: {:?}", page.incidents);
    }

    page.cluster.defects.clear();
    page.set_maintenance(story.interlude.1, false);
    each_end_is_told_once(&mut page, story)?;
    let status = page.status();
    prop_assert_eq!((status.bookings, status.may_fail()), (Bookings::Yes, Some((story.size - 1) / 2)), "5");
    Ok(())
}

/// Returns since when the page has watched without a gap.
fn interrupt(page: &mut Page, (interlude, node): (Interlude, usize)) -> Timestamp {
    match interlude {
        Interlude::Nothing => {}
        Interlude::Use => page.core.switch_to_node(node, page.now).expect("a listed node"),
        Interlude::Reset => page.core.reset_node(node, page.now).expect("a listed node"),
        Interlude::Maintenance => page.set_maintenance(node, true),
        Interlude::Reload => page.reload(),
        Interlude::Blindness => {
            page.sight = Sight::Paused;
            page.pass(20);
            page.sight = Sight::Clear;
            return page.now;
        }
    }
    page.opened
}

fn bookings_are_as_said(page: &Page) -> Verdict {
    let wrong = if page.cluster.books(LUCKY, []) { Bookings::No } else { Bookings::Yes };
    prop_assert_ne!(page.status().bookings, wrong, "1: {:?}", page.status().problems);
    Ok(())
}

fn what_is_called_spare_can_be_stopped(page: &Page, story: &Story) -> Verdict {
    let status = page.status();
    let out = status.nodes_where(|node| node.maintenance.is_some());
    let may_fail = status.may_fail().unwrap_or(0);
    let without: Vec<_> = page.cluster.nodes().map(|node| status.without(node)).collect();
    for set in 1..1_u32 << story.size {
        let stopped = || page.cluster.nodes().filter(move |node| set & (1 << node) != 0);
        let count = set.count_ones() as usize;
        if count <= may_fail || stopped().any(|node| without[node] >= Some(count - 1)) {
            prop_assert!(page.cluster.books(LUCKY, stopped().chain(out.clone())), "2: {set:b} {:?}", status.problems);
        }
    }

    for node in page.cluster.nodes().filter(|node| status.remainder(*node) == Some(Remainder::Unchanged)) {
        let is_needed = page.cluster.books(LUCKY, []) && !page.cluster.books(LUCKY, [node]);
        prop_assert!(!is_needed, "2: {node} is needed {:?}", status.problems);
    }
    Ok(())
}

fn each_fault_is_reported_once_with_its_node(page: &Page, story: &Story) -> Verdict {
    let status = page.status();
    let ends = |(node, defect): &(usize, Defect)| {
        if let Defect::CutFrom(peer) = defect { vec![*node, *peer] } else { vec![*node] }
    };
    let involved: Vec<usize> = page.cluster.defects.iter().flat_map(ends).collect();
    for problem in &status.problems {
        let nodes = problem.key.nodes();
        prop_assert!(nodes.is_empty() || nodes.iter().any(|node| involved.contains(node)), "3: innocent {problem:?}");
    }

    // Some faults show only beside a node that works.
    let has_contrast = page.cluster.books(LUCKY, []) && page.cluster.nodes().any(|node| !involved.contains(&node));
    for fault @ &(node, defect) in &page.cluster.defects {
        let is_masked = |end: &usize| {
            involved.iter().filter(|other| *other == end).count() > 1 || status.nodes[*end].maintenance.is_some()
        };
        if ends(fault).iter().any(is_masked) || !(has_contrast || matches!(defect, Defect::Killed | Defect::Frozen)) {
            continue;
        }

        let problem = status.problems.iter().find(|problem| shows(problem, node, defect));
        let key =
            problem.ok_or_else(|| TestCaseError::fail(format!("3: {fault:?} is not in {:?}", status.problems)))?.key;
        prop_assert_eq!(page.incidents.iter().filter(|known| **known == key).count(), 1, "3: incidents of {:?}", key);
        let alerts = page.told(key).0;
        prop_assert!(
            alerts == 1 || (alerts == 0 && (story.interlude.0 == Interlude::Reload || status.answering() == 0)),
            "3: {alerts} alerts of {key:?}"
        );
    }
    Ok(())
}

fn shows(problem: &Problem, node: usize, defect: Defect) -> bool {
    match (defect, problem.fault) {
        // A follower whose link to the leader is cut has no majority.
        (Defect::CutFrom(peer), Fault::LinkCut { .. } | Fault::CutOff) => {
            problem.key.nodes().iter().all(|end| [node, peer].contains(end))
        }
        (Defect::Killed | Defect::Frozen, Fault::Down(_))
        | (Defect::Isolated, Fault::CutOff)
        | (Defect::Stuck, Fault::Lagging { .. })
        | (Defect::Late, Fault::Slow(_))
        | (Defect::Erring, Fault::FailingCalls(_))
        | (Defect::Hidden, Fault::Unreachable { .. }) => problem.key.nodes() == [node],
        _ => false,
    }
}

fn each_end_is_told_once(page: &mut Page, story: &Story) -> Verdict {
    for _ in 0..60 {
        page.pass(10);
        if page.status().healthy() == story.size && page.status().problems.is_empty() {
            break;
        }
    }
    page.pass(62);

    for key in &page.incidents {
        let (began, ended) = page.told(*key);
        // The beginning was told by the page before the reload.
        let is_inherited = story.interlude.0 == Interlude::Reload && ended == began + 1;
        prop_assert!(began == ended || is_inherited, "4: {key:?} began {began} and ended {ended} times");
    }
    Ok(())
}

fn no_unwatched_time_is_claimed(page: &Page, watched_from: Timestamp) -> Verdict {
    for problem in &page.status().problems {
        prop_assert!(problem.since >= watched_from, "6: {problem:?}");
        let died_unseen = watched_from.as_millis() > 1_000 && matches!(problem.key, Key::Absent(_));
        prop_assert!(!(died_unseen && problem.is_exact), "6: {problem:?}");
    }
    Ok(())
}
