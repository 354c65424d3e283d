//! Which nodes a gateway finds that its travellers need, although the majority could spare them.

use std::collections::BTreeMap;

use failover::Timestamp;
use monitor::{Account, Attempt, Ledger, Outcome, Read, ReadAttempt, ReadOutcome, Status, Step};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::cluster::{Class, Cluster, Defect, Effect};
use crate::gateway::Gateway;
use crate::ledger::{blamed_after, keyed, second};
use crate::page::Page;
use crate::reads::count;
use crate::rules::after;

fn without_service(nodes: &[usize]) -> Page {
    let mut page = after(0, &[]);
    for node in nodes {
        page.set_maintenance(*node, true);
    }
    page.pass(2);
    page
}

fn needed(ledger: &mut Ledger, at: u64) -> Vec<usize> {
    ledger.review(second(at)).needs.stand_ins.into_iter().collect()
}

#[test]
fn a_node_out_of_service_that_has_taken_a_failed_booking_is_needed_for_ten_minutes_or_until_another_takes_one() {
    let page = without_service(&[2]);
    let cases = [
        (Outcome::Failed, 2, 2, [true, true, false]),
        (Outcome::Blocked, 2, 2, [true, true, false]),
        (Outcome::Failed, 2, 0, [false; 3]),
        (Outcome::Failed, 2, 1, [true, false, false]),
        (Outcome::Failed, 0, 2, [false; 3]),
        (Outcome::Unavailable, 2, 2, [true, true, false]),
    ];
    for (first, taker, next_taker, expected) in cases {
        let mut ledger = Ledger::default();
        blamed_after(&mut ledger, &page, (1, 1), &[(1, first), (taker, Outcome::Succeeded)]);
        blamed_after(&mut ledger, &page, (9, 9), &[(next_taker, Outcome::Succeeded)]);
        assert_eq!(
            [10, 32, 609].map(|at| needed(&mut ledger, at).contains(&2)),
            expected,
            "{first:?}, {taker}, {next_taker}"
        );
    }
}

/// Regression test: the only node that forwarded bookings to the leader was "safe to stop".
#[test]
fn a_follower_that_sends_a_booking_on_has_failed_it_only_if_the_gateway_does_not_reach_the_leader() {
    for (defects, stand_ins) in [(vec![(0, Defect::Hidden)], vec![2]), (vec![], vec![])] {
        let mut page = after(0, &[]);
        (page.cluster.defects, page.cluster.forwarders) = (defects, vec![2]);
        page.pass(30);

        let mut ledger = Ledger::default();
        blamed_after(&mut ledger, &page, (1, 1), &[(1, Outcome::Unavailable), (2, Outcome::Succeeded)]);
        assert_eq!(needed(&mut ledger, 2), stand_ins);
    }
}

#[test]
fn a_node_that_finds_a_seat_taken_after_another_has_failed_is_needed_too() {
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &without_service(&[2]), (1, 1), &[(0, Outcome::Failed), (2, Outcome::Taken)]);
    assert_eq!(needed(&mut ledger, 2), [2]);
}

#[test]
fn a_need_that_is_over_does_not_return_when_the_node_takes_another_booking() {
    let page = without_service(&[2]);
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &page, (1, 1), &[(0, Outcome::Failed), (2, Outcome::Succeeded)]);
    blamed_after(&mut ledger, &page, (9, 9), &[(1, Outcome::Succeeded)]);

    blamed_after(&mut ledger, &page, (50, 50), &[(2, Outcome::Succeeded)]);
    assert!(!needed(&mut ledger, 51).contains(&2));
}

#[test]
fn a_node_that_is_out_of_service_itself_relieves_no_other() {
    let page = without_service(&[1, 2]);
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &page, (1, 1), &[(0, Outcome::Failed), (2, Outcome::Succeeded)]);
    blamed_after(&mut ledger, &page, (9, 9), &[(0, Outcome::Failed), (1, Outcome::Succeeded)]);

    assert_eq!(needed(&mut ledger, 45), [1, 2]);
}

#[test]
fn a_node_that_is_out_of_service_is_needed_for_ten_minutes_after_it_has_served_a_read_that_another_fails() {
    let page = without_service(&[2]);
    for (served, stand_ins) in [(Read::Departures, vec![]), (Read::Seats, vec![2])] {
        let mut ledger = Ledger::default();
        ledger.count(&[], page.status(), second(0));
        count(&mut ledger, &page, 1, (2, served, ReadOutcome::Served));
        let (kind, outcome) = (Step::Load(Read::Seats), ReadOutcome::Unanswered);
        ledger.count_read(
            0,
            ReadAttempt { kind, order: 0, began: second(0), outcome, is_refresh: false },
            page.status(),
            second(5),
        );
        let mut needed_at = |at| {
            ledger.count(&[], page.status(), second(at));
            needed(&mut ledger, at)
        };
        assert_eq!([6, 600, 601].map(&mut needed_at), [stand_ins.clone(), stand_ins, vec![]]);
    }
}

/// Ends a request of a traveller at a node: a booking, unless it is a `step` before one.
fn ask(ledger: &mut Ledger, page: &Page, at: u64, step: Option<Step>, (node, is_served): (usize, bool)) {
    let Some(kind) = step else {
        blamed_after(ledger, page, (at, at), &[(node, if is_served { Outcome::Succeeded } else { Outcome::Failed })]);
        return;
    };
    let outcome = if is_served { ReadOutcome::Served } else { ReadOutcome::Failed };
    ledger.count_read(
        node,
        ReadAttempt { kind, order: at, began: second(at), outcome, is_refresh: false },
        page.status(),
        second(at),
    );
    blamed_after(ledger, page, (at, at), &[]);
}

const ERRANDS: [Option<Step>; 4] =
    [Some(Step::SignIn), Some(Step::Load(Read::Departures)), Some(Step::Load(Read::Seats)), None];

/// Regression test: with two gateways, it was "safe to stop", and stopping it ended all bookings.
#[test]
fn a_node_is_needed_if_it_serves_at_one_gateway_what_others_fail_at_another_until_they_serve_it_there() {
    let page = without_service(&[1]);
    for step in ERRANDS {
        let (mut failing, mut serving) = (Ledger::default(), Ledger::default());
        ask(&mut failing, &page, 1, step, (0, false));
        ask(&mut serving, &page, 1, step, (1, true));
        serving.hear(&[failing.account()], page.status());
        assert_eq!([2, 100].map(|at| needed(&mut serving, at)), [[1], [1]], "{step:?}");

        ask(&mut failing, &page, 101, step, (0, true));
        serving.hear(&[failing.account()], page.status());
        assert!(needed(&mut serving, 102).is_empty(), "{step:?}");
    }
}

#[test]
fn a_success_at_another_gateway_does_not_relieve_a_node_that_serves_what_others_fail_at_this_one() {
    let page = without_service(&[2]);
    for step in ERRANDS {
        let (mut troubled, mut sound) = (Ledger::default(), Ledger::default());
        ask(&mut troubled, &page, 1, step, (0, false));
        ask(&mut troubled, &page, 1, step, (2, true));
        ask(&mut sound, &page, 2, step, (0, true));
        troubled.hear(&[sound.account()], page.status());
        assert_eq!([3, 100].map(|at| needed(&mut troubled, at)), [[2], [2]], "{step:?}");
    }
}

/// Regression test: it was "safe to stop" after each read that the others served, which was one in six.
#[test]
fn a_node_stays_needed_while_the_others_serve_only_now_and_then() {
    let page = without_service(&[2]);
    for step in ERRANDS {
        let mut ledger = Ledger::default();
        for at in 1..100 {
            ask(&mut ledger, &page, at, step, (0, at % 6 == 0));
            if at % 6 != 0 {
                ask(&mut ledger, &page, at, step, (2, true));
            }
            assert_eq!(needed(&mut ledger, at), [2], "{step:?} at {at} s");
        }
    }
}

/// Regression test: it was "safe to stop" half a minute after the last sign-in, which only it had served.
#[test]
fn what_a_node_has_served_in_service_or_in_an_earlier_maintenance_counts_too() {
    let (well, page) = (without_service(&[]), without_service(&[2]));
    for first in [&well, &page] {
        let mut ledger = Ledger::default();
        ask(&mut ledger, first, 1, None, (0, false));
        ask(&mut ledger, first, 1, None, (2, true));
        blamed_after(&mut ledger, &well, (5, 5), &[]);

        ledger.count(&[], page.status(), second(100));
        assert_eq!(needed(&mut ledger, 100), [2]);
    }
}

#[test]
fn a_need_ends_on_a_busy_site_where_every_node_fails_a_request_now_and_then() {
    let page = without_service(&[2]);
    let mut ledger = Ledger::default();
    ask(&mut ledger, &page, 1, None, (0, false));
    ask(&mut ledger, &page, 1, None, (2, true));
    for at in 2..100 {
        ask(&mut ledger, &page, at, None, (0, at % 5 != 0));
        assert_eq!(needed(&mut ledger, at).is_empty(), at >= 31, "at {at} s");
    }
}

#[test]
fn a_node_that_is_taken_out_is_not_needed_for_its_own_failures_or_those_of_a_node_that_has_died() {
    let (well, mut page) = (without_service(&[]), without_service(&[2]));
    page.cluster.defects.push((1, Defect::Killed));
    page.pass(15);

    for (failing, expected) in [(0, vec![2]), (1, vec![]), (2, vec![])] {
        let mut ledger = Ledger::default();
        ask(&mut ledger, &well, 1, None, (failing, false));
        ask(&mut ledger, &well, 2, None, (2, true));
        ledger.count(&[], page.status(), second(3));
        assert_eq!(needed(&mut ledger, 3), expected, "node {failing}");
    }
}

/// Regression test: it was "safe to stop" while the gateway of the travellers reached no other node.
#[test]
fn a_node_that_is_out_of_service_is_a_stand_in_when_it_serves_a_gateway_at_which_all_others_have_a_problem() {
    let hanging = Defect::Requests(Class::All, Effect::Hang, 100);
    for (defect, troubled) in [Defect::Hidden, Defect::Erring, hanging].into_iter().flat_map(|one| [(one, 1), (one, 2)])
    {
        let mut page = after(0, &[]);
        page.gateways[0] = Gateway::start(0, &page.cluster, page.now);
        page.gateways[0].out_of_service = vec![2];
        page.is_night = true;
        page.pass(10);
        page.cluster.defects.extend((0..troubled).map(|node| (node, defect)));
        page.pass(20);
        assert!(!page.gateways[0].status().is_last_resort(2), "nobody has used this gateway");

        page.gateways[0].read(&page.cluster, 2, Read::Seats, 0, page.now);
        page.pass(2);
        assert_eq!(page.gateways[0].status().is_last_resort(2), troubled == 2, "{defect:?}");
    }
}

/// Regression test: it was "safe to stop" until the next traveller came.
#[test]
fn a_node_that_is_out_of_service_is_needed_at_once_when_a_gateway_in_use_loses_all_others_together() {
    for defect in [Defect::Hidden, Defect::Erring] {
        let mut page = without_service(&[2]);
        page.gateways[0].out_of_service = vec![2];
        page.pass(10);
        page.is_night = true;
        page.pass(2);
        page.cluster.defects.extend([(0, defect), (1, defect)]);
        page.pass(20);
        assert!(page.gateways[0].status().is_last_resort(2) && page.status().is_last_resort(2), "{defect:?}");
    }
}

/// Regression test: both were "safe to stop".
#[test]
fn each_of_two_nodes_out_of_service_is_needed_if_a_gateway_in_use_has_no_other() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.gateways = [0, 1].map(|gateway| Gateway::start(gateway, &page.cluster, page.now)).into();
    page.gateways.iter_mut().for_each(|gateway| gateway.out_of_service = vec![3, 4]);
    [3, 4].into_iter().for_each(|node| page.set_maintenance(node, true));
    page.pass(15);
    page.gateways[1].book(&page.cluster, 0, page.now);
    page.pass(2);
    assert!(page.status().without(3).is_some());

    page.cluster.defects.extend((0..3).map(|node| (node, Defect::HiddenFrom(1))));
    page.pass(30);
    assert_eq!([3, 4].map(|node| page.status().without(node)), [None; 2]);
}

/// Regression test: it was "safe to stop", because a node that its gateway did not reach served travellers at another.
#[test]
fn a_node_that_fails_the_requests_of_a_gateway_relieves_no_stand_in_there() {
    for (defect, is_needed) in [(Defect::Late, false), (Defect::Hidden, true), (Defect::Erring, true)] {
        let page = after(30, &[(1, defect)]);
        let (mut here, mut there) = (Ledger::default(), Ledger::default());
        ask(&mut here, &page, 1, ERRANDS[2], (0, false));
        ask(&mut here, &page, 1, ERRANDS[2], (2, true));
        ask(&mut there, &page, 2, ERRANDS[2], (1, true));
        here.hear(&[there.account()], page.status());
        assert_eq!(needed(&mut here, 3).contains(&2), is_needed, "{defect:?}");
    }
}

/// Regression test: it was "safe to stop" after a restart of the gateway, until the next traveller tried.
#[test]
fn a_stand_in_outlasts_restarts_of_its_gateway_until_the_other_nodes_have_served_every_errand() {
    let mut page = after(0, &[]);
    page.gateways[0].out_of_service = vec![2];
    page.is_night = true;
    page.cluster.defects.extend([0, 1].map(|node| (node, Defect::Requests(Class::Bookings, Effect::Fail, 100))));
    page.pass(5);

    let is_needed_after = |page: &mut Page, seconds| {
        page.pass(seconds);
        page.gateways[0].status().is_last_resort(2)
    };
    page.gateways[0].book(&page.cluster, 0, page.now);
    assert!(is_needed_after(&mut page, 2));

    for seconds in [1, 1, 120] {
        page.gateways[0].restart(&page.cluster, page.now);
        assert!(is_needed_after(&mut page, seconds));
    }

    page.cluster.defects.clear();
    page.gateways[0].book(&page.cluster, 0, page.now);
    for read in Read::ALL {
        page.gateways[0].read(&page.cluster, 0, read, 0, page.now);
    }
    assert!(is_needed_after(&mut page, 2), "it may have been needed for sign-ins");

    page.gateways[0].sign_in(0, ReadOutcome::Served, page.now);
    assert!(!is_needed_after(&mut page, 2));
}

/// Regression test: it was "safe to stop" for the 2 s in which the gateway had yet to hear of the maintenance.
#[test]
fn a_page_knows_that_a_node_is_needed_as_soon_as_it_takes_it_out_of_service_and_not_before() {
    let mut page = after(0, &[]);
    page.gateways[0].sign_in(0, ReadOutcome::Failed, page.now);
    page.gateways[0].sign_in(2, ReadOutcome::Served, page.now);
    page.pass(15);

    for is_out in [false, true, false] {
        page.set_maintenance(2, is_out);
        page.pass(1);
        assert_eq!(page.status().is_last_resort(2), is_out);
    }
}

/// What happens at a site whose last node is due for a maintenance.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// A traveller does one errand.
    Visit(Option<Step>),
    Lull(u64),
    TakeOut,
    Return,
    Restart(usize),
}

/// Gateways with their ledgers. Pages reach each node through a gateway of its own.
struct Site {
    ledgers: Vec<Ledger>,
    /// With the last node in service, and without.
    statuses: [Status; 2],
    is_out: bool,
    now: u64,
    /// All nodes but the last meet these errands like this.
    faults: BTreeMap<Option<Step>, ReadOutcome>,
}

impl Site {
    fn new(size: usize, gateways: usize, faults: BTreeMap<Option<Step>, ReadOutcome>) -> Self {
        let statuses = [false, true].map(|is_out| {
            let mut page = Page::open(Cluster::new(size), 0, Timestamp::from_millis(1_000));
            page.set_maintenance(size - 1, is_out);
            page.pass(20);
            page.status().clone()
        });
        Self { ledgers: (0..gateways).map(|_| Ledger::default()).collect(), statuses, is_out: false, now: 0, faults }
    }

    /// Asks one node after the other. Returns the one that has served.
    fn visit(&mut self, errand: Option<Step>) -> usize {
        let (status, began) = (&self.statuses[usize::from(self.is_out)], second(self.now));
        let (last, gateways) = (status.nodes.len() - 1, self.ledgers.len());
        let fault = self.faults.get(&errand).copied();
        let server = if fault.is_some() { last } else { 0 };
        for node in 0..=server {
            let ledger = &mut self.ledgers[node % gateways];
            let outcome = fault.filter(|_| node != server).unwrap_or(ReadOutcome::Served);
            match errand {
                Some(kind) => ledger.count_read(
                    node,
                    ReadAttempt { kind, order: self.now, began, outcome, is_refresh: false },
                    status,
                    began,
                ),
                None => ledger.count(&[(node, attempt_like(outcome, self.now))], status, began),
            }
        }
        self.pass(1);
        server
    }

    /// Returns whether any gateway finds the last node needed after so many seconds.
    fn pass(&mut self, seconds: u64) -> bool {
        self.now += seconds;
        let (status, now) = (&self.statuses[usize::from(self.is_out)], second(self.now));
        let accounts: Vec<Account> = self.ledgers.iter().map(Ledger::account).collect();
        let mut is_needed = false;
        for ledger in &mut self.ledgers {
            ledger.count(&[], status, now);
            ledger.hear(&accounts, status);
            is_needed |= ledger.review(now).needs.stand_ins.contains(&(status.nodes.len() - 1));
        }
        is_needed
    }

    fn restart(&mut self, gateway: usize) {
        let needs = self.ledgers[gateway].review(second(self.now)).needs;
        self.ledgers[gateway] = Ledger::default();
        self.ledgers[gateway].resume_reliance(needs, second(self.now));
    }
}

fn attempt_like(outcome: ReadOutcome, at: u64) -> Attempt {
    let outcome = match outcome {
        ReadOutcome::Served | ReadOutcome::ServedLate => Outcome::Succeeded,
        ReadOutcome::Failed => Outcome::Failed,
        ReadOutcome::Unanswered => Outcome::Unanswered,
        ReadOutcome::Refused => Outcome::Blocked,
        ReadOutcome::Abandoned { .. } => Outcome::Abandoned,
    };
    keyed(at, outcome)
}

fn faults() -> impl Strategy<Value = BTreeMap<Option<Step>, ReadOutcome>> {
    use ReadOutcome::*;
    let outcome = prop::sample::select(&[Failed, Unanswered, Refused, Abandoned { was_served: true }][..]);
    prop::collection::btree_map(prop::sample::select(&ERRANDS[..]), outcome, 0..=2)
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let event = prop_oneof![
        6 => prop::sample::select(&ERRANDS[..]).prop_map(Event::Visit),
        2 => (1..200_u64).prop_map(Event::Lull),
        2 => Just(Event::TakeOut),
        1 => Just(Event::Return),
        1 => (0..6_usize).prop_map(Event::Restart),
    ];
    prop::collection::vec(event, 1..25)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_node_is_needed_from_the_first_errand_that_only_it_serves_until_the_others_are_seen_to_be_repaired(
        size in prop::sample::select(&[3, 5][..]),
        gateways in 1..=3_usize,
        faults in faults(),
        events in events(),
    ) {
        let mut site = Site::new(size, gateways, faults);
        let (mut stood_in_at, mut has_stood_in, mut has_restarted) = (None, false, false);
        for event in events {
            match event {
                Event::Visit(errand) if site.visit(errand) > 0 => {
                    (stood_in_at, has_stood_in, has_restarted) = (Some(site.now - 1), true, false);
                }
                Event::Visit(_) => {}
                Event::Lull(seconds) => site.now += seconds,
                Event::TakeOut => site.is_out = true,
                Event::Return => site.is_out = false,
                Event::Restart(gateway) => {
                    site.restart(gateway % gateways);
                    has_restarted = true;
                }
            }
            // While the node is in service, no gateway remembers the failures that another one has forgotten.
            stood_in_at.take_if(|at| (has_restarted && gateways > 1 && !site.is_out) || site.now + 1 >= *at + 600);

            let is_needed = site.pass(1);
            prop_assert!(is_needed || stood_in_at.is_none(), "safe to stop at {} s", site.now);
            prop_assert!(!is_needed || has_stood_in, "needed at {} s", site.now);
        }

        site.faults.clear();
        for errand in ERRANDS {
            site.visit(errand);
        }
        prop_assert!(!site.pass(30), "needed after the repair");
    }
}

/// Regression test: the proxies of the other nodes dropped the token, and the only node that took bookings was "safe to stop".
#[test]
fn a_node_is_needed_that_takes_the_bookings_which_the_others_reject() {
    let page = without_service(&[2]);
    for (next_taker, is_still_needed) in [(2, true), (0, false)] {
        let mut ledger = Ledger::default();
        (0..2).for_each(|node| ledger.count_rejection(node, keyed(1, Outcome::Blocked)));
        blamed_after(&mut ledger, &page, (1, 1), &[(2, Outcome::Succeeded)]);
        assert_eq!(needed(&mut ledger, 2), [2]);

        blamed_after(&mut ledger, &page, (9, 9), &[(next_taker, Outcome::Succeeded)]);
        assert_eq!(needed(&mut ledger, 40).contains(&2), is_still_needed);
    }
}
