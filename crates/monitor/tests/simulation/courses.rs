//! The stories that are held against the properties of `trial`: drawn ones, and some that have once broken them.

use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestRunner};

use crate::cluster::{Class, Defect, Effect};
use crate::story::{
    Course, Fault, Mishap, Story, stories, stories_with_hints, stories_with_mishaps, stories_with_shared_machine,
    stories_with_unplugged_machine, terse_stories,
};
use crate::trial::interludes::{Interlude, stories_with_interludes, tell_with, with_reload};
use crate::trial::tell;

#[test]
fn the_monitor_is_true_at_every_second_and_its_advice_works() {
    check(stories(), 1, 300);
}

#[test]
fn the_monitor_is_true_with_a_backend_that_gives_no_reports() {
    check(terse_stories(), 1, 300);
}

#[test]
fn the_monitor_is_true_if_followers_do_not_forward_bookings() {
    check(stories_with_hints(), 1, 300);
}

#[test]
fn the_monitor_is_true_whatever_happens_to_a_gateway() {
    check(stories_with_mishaps(), 1, 300);
}

#[test]
fn the_monitor_is_true_if_the_machine_of_a_node_and_a_gateway_keeps_losing_its_network() {
    check(stories_with_unplugged_machine(), 1, 40);
}

#[test]
fn a_page_that_opens_knows_of_a_node_that_keeps_failing_together_with_a_gateway() {
    check_interludes(with_reload(stories_with_shared_machine()), 1, 40);
}

#[test]
fn a_page_that_opens_knows_of_a_node_that_keeps_losing_its_network_together_with_a_gateway() {
    check_interludes(with_reload(stories_with_unplugged_machine()), 1, 40);
}

#[test]
fn a_fault_keeps_its_course_whatever_else_happens_meanwhile() {
    check_interludes(stories_with_interludes(), 1, 200);
}

#[test]
#[ignore = "takes minutes: cargo xtask test --long"]
fn a_fault_keeps_its_course_in_ten_thousand_stories_with_interludes() {
    on_two_threads(|seed| check_interludes(stories_with_interludes(), seed, 5_000));
}

#[test]
#[ignore = "takes minutes: cargo xtask test --long"]
fn the_monitor_is_true_in_fifty_thousand_stories() {
    check_on_two_threads(stories, 50_000);
}

#[test]
#[ignore = "takes minutes: cargo xtask test --long"]
fn the_monitor_is_true_in_fifty_thousand_stories_with_a_mishap_of_the_gateways() {
    check_on_two_threads(stories_with_mishaps, 50_000);
}

#[test]
#[ignore = "takes minutes: cargo xtask test --long"]
fn the_monitor_is_true_in_twenty_thousand_stories_with_followers_that_do_not_forward() {
    check_on_two_threads(stories_with_hints, 20_000);
}

/// Regression test: the gateway came back with the blame, which was told a second time.
#[test]
fn a_gateway_that_was_dead_while_a_node_was_cleared_raises_no_further_alert() {
    let defect = Defect::Requests(Class::Calls, Effect::Refuse, 100);
    let faults = vec![Fault { node: 2, defect, begins: 0, course: Course::Passing(32) }];
    let mishap = Some((Mishap::Dead(0), 63, Course::Passing(35)));
    tell(&Story { size: 3, gateways: 2, is_spread: true, faults, mishap, ..Story::default() }).expect("all holds");
}

/// Regression test: the failover avoided the only node in reach for its checks, and the page said that bookings had stopped.
#[test]
fn a_node_that_fails_half_of_its_checks_is_not_taken_to_fail_calls() {
    let refusing = Defect::Requests(Class::All, Effect::Refuse, 100);
    let course = Course::Recurring { on: 29, off: 8 };
    let faults = vec![
        Fault { node: 0, defect: refusing, begins: 4, course },
        Fault { node: 1, defect: refusing, begins: 4, course },
        Fault { node: 2, defect: Defect::Hidden, begins: 17, course: Course::Passing(31) },
        Fault {
            node: 2,
            defect: Defect::Requests(Class::Checks, Effect::Fail, 50),
            begins: 35,
            course: Course::Lasting,
        },
    ];

    let seed = 18_023_498_811_609_712_605;
    tell(&Story { size: 3, seed, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn a_node_that_returns_is_not_counted_on_before_it_has_served_a_call() {
    let faults = vec![
        Fault {
            node: 0,
            defect: Defect::Requests(Class::Calls, Effect::Refuse, 100),
            begins: 17,
            course: Course::Lasting,
        },
        Fault { node: 0, defect: Defect::Killed, begins: 23, course: Course::Recurring { on: 27, off: 6 } },
    ];

    let seed = 5_763_639_413_479_542_815;
    tell(&Story { size: 3, seed, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn stops_that_keep_returning_have_no_all_clear_because_some_are_too_short_for_an_alert() {
    let freezing =
        |node| Fault { node, defect: Defect::Frozen, begins: 32, course: Course::Recurring { on: 8, off: 9 } };
    let faults = [3, 0, 1, 2].map(freezing).into();

    let seed = 551_322_516_505_062_804;
    tell(&Story { size: 4, gateways: 1, is_terse: true, seed, faults, has_mistakes: true, ..Story::default() })
        .expect("all holds");
}

#[test]
fn bookings_have_not_resumed_when_one_node_returns_just_as_another_freezes() {
    let faults = vec![
        Fault { node: 1, defect: Defect::Frozen, begins: 36, course: Course::Recurring { on: 20, off: 9 } },
        Fault { node: 0, defect: Defect::Frozen, begins: 34, course: Course::Lasting },
        Fault { node: 2, defect: Defect::Killed, begins: 29, course: Course::Recurring { on: 20, off: 6 } },
    ];

    let seed = 13_584_276_948_874_553_530;
    tell(&Story { size: 3, is_terse: true, seed, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn a_node_that_changes_between_unreachable_and_down_is_not_told_as_the_same_twice() {
    let hidden = |node, course| Fault { node, defect: Defect::Hidden, begins: 29, course };
    let mut faults = Vec::from([0, 2, 3, 4].map(|node| hidden(node, Course::Recurring { on: 15, off: 17 })));
    faults.push(hidden(1, Course::Lasting));
    faults.push(Fault { node: 1, defect: Defect::Killed, begins: 30, course: Course::Recurring { on: 9, off: 6 } });

    tell(&Story { size: 5, gateways: 3, is_spread: true, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn no_stop_is_recorded_when_one_way_in_closes_just_as_another_opens() {
    for closing in [Defect::Isolated, Defect::CutFrom(0)] {
        let faults = vec![
            Fault { node: 0, defect: Defect::Hidden, begins: 0, course: Course::Lasting },
            Fault { node: 1, defect: Defect::Frozen, begins: 20, course: Course::Passing(16) },
            Fault { node: 2, defect: closing, begins: 36, course: Course::Passing(5) },
        ];

        let mishap = Some((Mishap::Redeployed, 40, Course::Lasting));
        tell(&Story { size: 3, gateways: 1, faults, mishap, ..Story::default() }).expect("all holds");
    }
}

#[test]
fn a_node_that_fails_its_checks_is_one_incident_over_a_restart_of_the_gateway() {
    let defect = Defect::Requests(Class::Checks, Effect::Fail, 100);
    let faults = vec![Fault { node: 1, defect, begins: 12, course: Course::Lasting }];

    let (seed, mishap) = (131_279_656_724_972_270, Some((Mishap::Redeployed, 70, Course::Lasting)));
    tell(&Story { size: 3, gateways: 1, seed, faults, mishap, ..Story::default() }).expect("all holds");
}

#[test]
fn a_fault_of_one_class_of_requests_is_one_incident_over_a_restart_of_the_gateways() {
    for class in [Class::Checks, Class::Calls] {
        for effect in [Effect::Fail, Effect::Refuse, Effect::Hang, Effect::Delay(600)] {
            for (size, gateways, restart) in [(3, 1, 70), (4, 2, 24)] {
                let defect = Defect::Requests(class, effect, 100);
                let faults = vec![Fault { node: gateways % 2, defect, begins: 0, course: Course::Lasting }];
                let mishap = Some((Mishap::Redeployed, restart, Course::Lasting));
                let story = Story { size, gateways, is_spread: gateways > 1, faults, mishap, ..Story::default() };
                assert!(matches!(tell(&story), Ok(())), "{story:?}");
            }
        }
    }
}

fn check_on_two_threads<Stories: Strategy<Value = Story>>(stories: fn() -> Stories, cases: u32) {
    on_two_threads(|seed| check(stories(), seed, cases / 2));
}

fn on_two_threads(check_seed: impl Fn(u64) + Sync) {
    std::thread::scope(|scope| {
        scope.spawn(|| check_seed(1));
        check_seed(2);
    });
}

fn check(stories: impl Strategy<Value = Story>, seed: u64, cases: u32) {
    let result = runner(seed, cases).run(&stories, |story| tell(&story));
    assert!(result.is_ok(), "{result:?}");
}

fn check_interludes(stories: impl Strategy<Value = (Story, Vec<Interlude>)>, seed: u64, cases: u32) {
    let result = runner(seed, cases).run(&stories, |(story, interludes)| tell_with(&story, &interludes));
    assert!(result.is_ok(), "{result:?}");
}

fn runner(seed: u64, cases: u32) -> TestRunner {
    let config = ProptestConfig {
        cases,
        max_shrink_iters: 200,
        rng_seed: RngSeed::Fixed(seed),
        failure_persistence: None,
        ..Default::default()
    };
    TestRunner::new(config)
}

#[test]
fn nodes_that_keep_failing_bookings_have_no_all_clear_while_a_gateway_does_not_hear_the_others() {
    let defect = Defect::Requests(Class::Bookings, Effect::Refuse, 100);
    let fault = |node| Fault { node, defect, begins: 16, course: Course::Recurring { on: 26, off: 18 } };
    for (sound, deaf) in (0..5).flat_map(|sound| (0..3).map(move |deaf| (sound, deaf))) {
        let faults = (0..5).filter(|node| *node != sound).map(fault).collect();
        let mishap = Some((Mishap::Deaf(deaf), 112, Course::Passing(67)));
        let story = Story { size: 5, gateways: 3, is_spread: true, faults, mishap, ..Story::default() };
        assert!(matches!(tell(&story), Ok(())), "{story:?}");
    }
}

/// Regression test: no gateway could blame the other nodes, and the only one that took bookings was called spare.
#[test]
fn the_only_node_that_takes_bookings_is_no_spare_while_a_gateway_does_not_hear_the_others() {
    let courses = [(0, Course::Lasting), (30, Course::Recurring { on: 29, off: 34 })];
    for (effect, (begins, course)) in
        [Effect::Hang, Effect::Fail].into_iter().flat_map(|one| courses.map(|other| (one, other)))
    {
        let defect = Defect::Requests(Class::Bookings, effect, 100);
        for (size, gateways, deaf) in [(3, 2, 0), (3, 2, 1), (3, 3, 2), (5, 2, 0), (5, 3, 1)] {
            let failing = (0..size).filter(|node| *node != 1);
            let faults = failing.map(|node| Fault { node, defect, begins: 17, course: Course::Lasting }).collect();
            let mishap = Some((Mishap::Deaf(deaf), begins, course));
            let story =
                Story { size, gateways, is_spread: true, faults, has_mistakes: true, mishap, ..Story::default() };
            let verdict = tell(&story);
            assert!(verdict.is_ok(), "{verdict:?} in {story:?}");
        }
    }
}

#[test]
fn nodes_that_were_suspected_while_a_gateway_was_dead_are_cleared_by_their_bookings_at_that_one() {
    let defect = Defect::Requests(Class::Calls, Effect::Refuse, 100);
    let faults = [0, 2, 3, 4].map(|node| Fault { node, defect, begins: 33, course: Course::Lasting }).into();

    let mishap = Some((Mishap::Dead(0), 46, Course::Lasting));
    tell(&Story { size: 5, gateways: 2, is_spread: true, faults, has_mistakes: true, mishap, ..Story::default() })
        .expect("all holds");
}

/// Regression test: "One may fail" for 18 s, above a list in which the node was lagging.
#[test]
fn a_node_that_the_gateway_finds_lagging_is_no_spare_before_the_page_has_found_that_too() {
    let defect = Defect::Requests(Class::Checks, Effect::Refuse, 100);
    let mut faults = Vec::from([0, 1].map(|node| Fault { node, defect, begins: 4, course: Course::Passing(8) }));
    faults.push(Fault { node: 1, defect: Defect::Trailing, begins: 19, course: Course::Lasting });

    let seed = 4_038_250_048_648_705_804;
    tell(&Story { size: 3, gateways: 1, hinting: vec![0, 1, 2], seed, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn the_only_forwarder_is_no_spare_while_a_leader_that_keeps_dropping_out_seems_to_be_down() {
    let course = Course::Recurring { on: 18, off: 11 };
    let faults = vec![Fault { node: 0, defect: Defect::Hidden, begins: 9, course }];
    tell(&Story { size: 5, gateways: 1, hinting: vec![0, 2, 3, 4], faults, ..Story::default() }).expect("all holds");
}

#[test]
fn no_stop_is_recorded_for_an_election_whose_winner_answers_late() {
    let slow = Defect::Requests(Class::All, Effect::Delay(4_484), 100);
    let course = Course::Recurring { on: 13, off: 13 };
    let mut faults = Vec::from([1, 2].map(|node| Fault { node, defect: slow, begins: 25, course }));
    faults.push(Fault { node: 0, defect: Defect::Isolated, begins: 32, course: Course::Lasting });

    let hinting = vec![0, 1, 2];
    tell(&Story { size: 3, gateways: 1, hinting, has_mistakes: true, faults, ..Story::default() }).expect("all holds");
}

#[test]
fn a_node_that_keeps_failing_bookings_stays_unstable_if_only_some_of_its_pauses_clear_it() {
    let (checks, bookings) =
        (Defect::Requests(Class::Checks, Effect::Fail, 50), Defect::Requests(Class::Bookings, Effect::Refuse, 100));
    let faults = vec![
        Fault { node: 3, defect: checks, begins: 10, course: Course::Lasting },
        Fault { node: 0, defect: bookings, begins: 15, course: Course::Recurring { on: 25, off: 12 } },
    ];

    let (seed, hinting) = (109_423_686_523_287_603, vec![2, 3, 4]);
    tell(&Story {
        size: 5,
        gateways: 3,
        hinting,
        seed,
        has_mistakes: true,
        colleague_opens: Some(87),
        faults,
        ..Story::default()
    })
    .expect("all holds");
}

#[test]
fn the_old_word_of_a_slow_node_does_not_make_a_sound_one_cut_off() {
    let course = Course::Recurring { on: 21, off: 14 };
    let mut faults = Vec::from([0, 2, 3].map(|node| Fault { node, defect: Defect::Isolated, begins: 2, course }));
    for (node, effect, begins) in [(3, Effect::Delay(3_560), 17), (0, Effect::Hang, 25)] {
        faults.push(Fault { node, defect: Defect::Requests(Class::All, effect, 100), begins, course: Course::Lasting });
    }

    let hinting = vec![0, 1, 2, 3];
    tell(&Story { size: 4, hinting, faults, colleague_opens: Some(56), ..Story::default() }).expect("all holds");
}

/// Regression test: an entry ended before it began, and the merge panicked.
#[test]
fn the_record_of_a_gateway_that_keeps_crashing_during_a_stop_can_be_merged() {
    let isolated = |(node, begins)| Fault { node, defect: Defect::Isolated, begins, course: Course::Lasting };
    let faults = [(1, 12), (0, 11), (2, 12)].map(isolated).into();

    let mishap = Some((Mishap::Dead(2), 95, Course::Recurring { on: 10, off: 2 }));
    tell(&Story { size: 3, gateways: 3, is_spread: true, faults, has_mistakes: true, mishap, ..Story::default() })
        .expect("all holds");
}

/// Regression test: "One may fail" for two seconds after each restart of the gateway.
#[test]
fn a_page_knows_that_bookings_keep_failing_while_the_only_gateway_restarts() {
    let defect = Defect::Requests(Class::Bookings, Effect::Refuse, 100);
    let fault = |node| Fault { node, defect, begins: 10, course: Course::Recurring { on: 24, off: 19 } };
    for begins in 40..56 {
        let mishap = Some((Mishap::Redeployed, begins, Course::Recurring { on: 2, off: 14 }));
        let story = Story { size: 4, gateways: 1, faults: (0..4).map(fault).collect(), mishap, ..Story::default() };
        assert!(matches!(tell(&story), Ok(())), "{story:?}");
    }
}
