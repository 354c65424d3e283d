//! Every combination of up to three nodes that are healthy, failed, silent, cut off, restarting or hold an old claim to
//! lead, with the kind of situation that it is.

#![cfg(test)]

use super::{Exceptions, Kind, News, Overview, Situation, Standing};
use crate::api_service::failover::{Failover, NodeState, NodeUrl, Policy, Timestamp};
use crate::operator::matrix::scene::Scene;

/// What has happened to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Case {
    Healthy,
    /// It was killed, and everybody knows.
    Failed,
    /// It has just stopped answering, and nobody else has noticed.
    Silent,
    /// It answers this browser, but neither reaches the other nodes nor is reached by them.
    Cut,
    /// It was killed and answers again, which the others have not noticed.
    Restarting,
    /// It answers, and still claims to lead in a term that has ended.
    OldLeader,
}

const CASES: [(char, Case); 6] = [
    ('H', Case::Healthy),
    ('F', Case::Failed),
    ('S', Case::Silent),
    ('C', Case::Cut),
    ('R', Case::Restarting),
    ('L', Case::OldLeader),
];

/// The kinds, each with all combinations that belong to it. Where a node has just restarted or fallen silent, it is not known yet
/// whether the others reach it.
const TABLE: &[(Kind, &str)] = &[
    (Kind::Unreachable, "F S FF FS SS FFF FFS FSS SSS"),
    (Kind::Stopped, "CC CL FC FL FR HC HF SC CCC CCL FCC FCL FFC FFL FFR FSC HCC HFC HFF SCC SSC"),
    (Kind::Cut, "CCR CLL CRL HCL HCR HHC"),
    (
        Kind::Degraded,
        "HS SL SR FCR FLL FRL FRR FSL FSR HFL HFR HFS HHF HHS HSC HSL HSR HSS SCL SCR SLL SRL SRR \
      SSL SSR",
    ),
    (Kind::Recovering, "R CR HR RL RR CRR HHR HRL HRR RLL RRL RRR"),
    (Kind::Ok, "C H L HH HL LL HHH HHL HLL LLL"),
];

fn state_of(case: Case) -> NodeState {
    match case {
        Case::Healthy | Case::Cut | Case::OldLeader => NodeState::Healthy,
        Case::Failed => NodeState::Failed,
        Case::Silent => NodeState::Suspect,
        Case::Restarting => NodeState::Recovering,
    }
}

/// Returns the situation of a cluster whose nodes are in these cases.
fn situation(cases: &[Case]) -> Situation {
    let mut scene = Scene::new(cases.len());
    let with = |wanted: Case| (0..cases.len()).filter(move |node| cases[*node] == wanted);
    with(Case::Cut).for_each(|node| scene.split(&[node]));
    if let Some(leader) = cases.iter().position(|case| *case != Case::OldLeader) {
        scene.all_follow(leader);
    }
    with(Case::OldLeader).for_each(|node| scene.leads(node, 0, 20_000));
    with(Case::Failed).chain(with(Case::Restarting)).for_each(|node| scene.kill(node));
    with(Case::Restarting).for_each(|node| scene.answers_since(node, 300));
    with(Case::Silent).for_each(|node| scene.falls_silent(node, 100));
    for (node, case) in cases.iter().enumerate() {
        scene.observed[node].state = state_of(*case);
    }
    situation_of(&scene)
}

fn situation_of(scene: &Scene) -> Situation {
    with_failing_calls(scene, &[])
}

fn with_failing_calls(scene: &Scene, failing_calls: &[usize]) -> Situation {
    with_exceptions(scene, Exceptions { failing_calls, planned: &[] })
}

fn with_exceptions(scene: &Scene, exceptions: Exceptions<'_>) -> Situation {
    with_quorums(scene, exceptions, &[])
}

/// `quorums` is what each node has said at its last health check.
fn with_quorums(scene: &Scene, exceptions: Exceptions<'_>, quorums: &[bool]) -> Situation {
    let urls: Vec<NodeUrl> =
        (0..scene.observed.len()).map(|node| NodeUrl::from_normalized(format!("http://node-{node}"))).collect();
    let mut snapshot = Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO).snapshot(Timestamp::ZERO);
    let mut overview = Overview::without_nodes(&snapshot);
    for (node, observed) in snapshot.nodes.iter_mut().zip(&scene.observed) {
        node.state = observed.state;
        overview.count(node);
    }
    let mut nodes: Vec<Standing> = snapshot.nodes.iter().map(Standing::from).collect();
    nodes.iter_mut().zip(quorums).for_each(|(node, quorum)| node.quorum = Some(*quorum));
    overview.quorum = quorums.iter().copied().max();
    Situation::of_evidence(&overview, &nodes, Some(&scene.verdict()), exceptions)
}

fn all_of(nodes: usize) -> Vec<Vec<Case>> {
    (0..nodes).fold(vec![Vec::new()], |all, _| {
        let with = |before: &Vec<Case>| CASES.map(|(_, case)| [before.as_slice(), &[case]].concat());
        all.iter().flat_map(with).collect()
    })
}

/// Returns the letters of the cases in the order of [`CASES`], since it does not matter which node is which.
fn name_of(cases: &[Case]) -> String {
    let mut sorted = cases.to_vec();
    sorted.sort_unstable();
    let letter = |case: &Case| CASES.iter().find(|(_, other)| other == case).map(|(letter, _)| *letter);
    sorted.iter().filter_map(letter).collect()
}

#[test]
fn every_combination_of_up_to_three_nodes_has_its_kind() {
    let expected = |name: &str| {
        let found = TABLE.iter().find(|(_, names)| names.split_whitespace().any(|other| other == name));
        found.map(|(kind, _)| *kind)
    };
    let wrong: Vec<String> = (1..=3)
        .flat_map(all_of)
        .map(|cases| (name_of(&cases), situation(&cases).kind()))
        .filter(|(name, kind)| expected(name) != Some(*kind))
        .map(|(name, kind)| format!("{} {name}", kind.as_str()))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn no_situation_is_better_than_the_worst_node_below_it() {
    for cases in (1..=3).flat_map(all_of) {
        let worst = cases.iter().map(|case| match case {
            Case::Failed | Case::Silent => Kind::Degraded,
            Case::Restarting => Kind::Recovering,
            Case::Healthy | Case::Cut | Case::OldLeader => Kind::Ok,
        });
        let found = situation(&cases);
        assert!(Some(found.kind()) <= worst.min(), "{}", name_of(&cases));
    }
}

#[test]
fn no_old_claim_to_lead_is_a_leader_or_a_piece_of_news() {
    let is_led = |cases: &Vec<Case>| cases.iter().any(|case| *case != Case::OldLeader);
    for cases in (2..=3).flat_map(all_of).filter(is_led) {
        let with_claims = situation(&cases);
        let leader = with_claims.leading();
        assert!(leader.is_none_or(|leader| cases[leader] != Case::OldLeader), "{}", name_of(&cases));
        let healthy: Vec<Case> =
            cases.iter().map(|case| if *case == Case::OldLeader { Case::Healthy } else { *case }).collect();
        assert_eq!(with_claims.kind(), situation(&healthy).kind(), "{}", name_of(&cases));
    }
}

#[test]
fn a_node_that_is_cut_off_or_silent_is_no_reserve() {
    let may_fail = |third| situation(&[Case::Healthy, Case::Healthy, third]).may_fail;
    assert_eq!([Case::Healthy, Case::Cut, Case::Silent].map(may_fail), [Some(1), Some(0), Some(0)]);
}

#[test]
fn a_late_report_is_no_news_until_another_node_misses_its_sender() {
    let mut scene = Scene::new(3);
    scene.falls_silent(2, 100);
    let late = situation_of(&scene);
    assert_eq!((late.kind(), late.may_fail), (Kind::Ok, Some(1)));
    scene.says(0, 2, "suspect", None);
    assert_eq!(situation_of(&scene).kind(), Kind::Checking);
}

#[test]
fn reports_that_all_is_well_do_not_explain_a_node_that_is_down() {
    let mut scene = Scene::new(3);
    let well = scene.verdict();
    for node in [2, 1] {
        scene.kill(node);
        let found = situation_of(&scene);
        assert!(found.is_explained_by(&scene.verdict()) && !found.is_explained_by(&well), "node {node}");
    }
}

#[test]
fn nodes_behind_a_proxy_that_died_before_the_page_was_opened_count_as_lost() {
    let mut scene = Scene::new(3);
    for (node, kind) in [(2, Kind::Degraded), (1, Kind::Stopped)] {
        scene.kill(node);
        (scene.observed[node].url, scene.observed[node].id) = (format!("/node/{node}").into(), None);
        let found = situation_of(&scene);
        assert_eq!((found.kind(), found.may_fail), (kind, Some(0)));
    }
}

#[test]
fn a_node_that_fails_calls_is_neither_out_of_reach_nor_lost_to_the_majority() {
    let mut scene = Scene::new(3);
    scene.lost_to_the_browser(2, 5_000);
    assert_eq!(situation_of(&scene).news, News::FromHere(vec![2]));
    let found = with_failing_calls(&scene, &[2]);
    assert_eq!((&found.news, found.may_fail), (&News::Irregular(vec![2]), Some(1)));
    assert!(!found.is_explained_by(&scene.verdict()));

    let mut scene = Scene::new(3);
    scene.kill(0);
    scene.observed[2].state = NodeState::Probing;
    assert_eq!(situation_of(&scene).news, News::Stopped);
    assert_eq!(with_failing_calls(&scene, &[2]).news, News::Down(vec![0]));
}

#[test]
fn a_node_in_maintenance_is_no_news_but_leaves_none_to_spare_and_is_named_when_bookings_stop() {
    let mut scene = Scene::new(3);
    let found = |scene: &Scene| {
        let found = with_exceptions(scene, Exceptions { planned: &[1], ..Exceptions::default() });
        (found.news, found.down, found.may_fail)
    };
    assert_eq!(found(&scene), (News::Well, vec![], Some(0)));
    scene.kill(1);
    assert_eq!(found(&scene), (News::Well, vec![], Some(0)));
    scene.kill(2);
    assert_eq!(found(&scene), (News::Stopped, vec![1, 2], Some(0)));
}

#[test]
fn the_kinds_are_ordered_from_the_worst_and_only_the_best_is_green() {
    let all = [
        Kind::Offline,
        Kind::Unreachable,
        Kind::Stopped,
        Kind::Misconfigured,
        Kind::Cut,
        Kind::Degraded,
        Kind::Recovering,
        Kind::Checking,
        Kind::Ok,
    ];
    assert!(all.is_sorted());
    assert_eq!(all.iter().filter(|kind| kind.tone() == "ok").count(), 1);
}

#[test]
fn without_recent_reports_the_health_checks_say_who_is_cut_off() {
    let (mut hidden, mut mute) = (Scene::new(3), Scene::new(3));
    hidden.later(60_000);
    (0..3).for_each(|node| mute.does_not_tell(node));
    for scene in [hidden, mute] {
        let one = with_quorums(&scene, Exceptions::default(), &[true, true, false]);
        assert_eq!((one.news, one.may_fail), (News::Apart(vec![2]), Some(0)));
        assert_eq!(with_quorums(&scene, Exceptions::default(), &[false; 3]).news, News::Stopped);
    }
    assert_eq!(with_quorums(&Scene::new(3), Exceptions::default(), &[false; 3]).news, News::Well, "reports are newer");
}

#[test]
fn the_word_of_the_first_node_to_answer_does_not_stop_bookings() {
    let mut scene = Scene::new(3);
    scene.later(60_000);
    scene.observed[1..].iter_mut().for_each(|node| node.state = NodeState::Unknown);
    assert_ne!(with_quorums(&scene, Exceptions::default(), &[false]).news, News::Stopped);
}
