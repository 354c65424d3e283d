//! Clusters in which not every follower forwards bookings to the leader. Node 0 leads.

use failover::{Duration, FailureReason, Timestamp};
use monitor::{
    Bookings, Key, Member, Observation, Obstacle, Pace, PeerReport, PeerTest, ReadOutcome, Remainder, Remedy, Reply,
};

use crate::cases::with;
use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Cluster, Effect, LUCKY};
use crate::gateway::Gateway;
use crate::ledger::{failing, second};
use crate::observer::{Observer, REFUSED};
use crate::page::Page;
use crate::rules::after;

/// Regression test: the leader was taken out of service as a spare, and the one follower that travellers did not reach was elected.
#[test]
fn a_node_is_no_spare_if_bookings_may_not_get_to_the_leader_without_it() {
    let no_reports = Requests(Class::Reports, Effect::Fail, 100);
    let cases: [(&[_], &[usize], &[usize]); 8] = [
        (&[(1, Hidden)], &[], &[0]),
        (&[(1, Erring)], &[], &[0]),
        (&[(1, Hidden), (0, no_reports)], &[], &[0]),
        (&[(0, Hidden)], &[3], &[3]),
        (&[(0, Hidden)], &[2, 3], &[]),
        (&[(1, Hidden)], &[3], &[]),
        (&[(1, Killed)], &[], &[]),
        (&[(1, Late)], &[], &[]),
    ];

    for (defects, forwarders, needed) in cases {
        let mut page = Page::open(Cluster::new(7), 1, Timestamp::from_millis(1_000));
        page.cluster.forwarders = forwarders.to_vec();
        page.cluster.defects.extend(defects);
        page.pass(40);

        let truly_needed = page.cluster.nodes().filter(|node| !page.cluster.books(LUCKY, [*node]));
        assert_eq!(Vec::from_iter(truly_needed), needed, "{defects:?}");
        assert_eq!(page.status().not_spare(), needed, "{defects:?}");
        assert_eq!(page.status().may_fail() > Some(0), needed.is_empty(), "{defects:?}");
    }
}

/// Returns a page that has watched five nodes with these defects for some time. Node 4 may be out of service.
fn watching(defects: &[(usize, Defect)], forwarders: &[usize], is_told: bool, has_maintenance: bool) -> Page {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    (page.cluster.forwarders, page.cluster.tells_forwarding) = (forwarders.to_vec(), is_told);
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    if has_maintenance {
        page.gateways[0].out_of_service = vec![4];
        page.set_maintenance(4, true);
    }
    page.pass(5);
    page.cluster.defects.extend(defects);
    page.pass(40);
    page
}

/// Regression test: each of four ways to lose the leader's bookings left "1 more may fail".
#[test]
fn bookings_survive_the_loss_of_any_spare_whoever_forwards_them_and_whoever_is_elected() {
    let no_bookings = Requests(Class::Bookings, Effect::Fail, 100);
    let of_leader = [None, Some(Hidden), Some(Erring), Some(no_bookings)].map(|defect| defect.map(|one| (0, one)));
    let of_follower = [None, Some((4, Hidden)), Some((4, Erring)), Some((4, Killed)), Some((2, CannotReach(0)))];
    let forwarders: [&[usize]; 4] = [&[], &[1], &[1, 2], &[1, 2, 3, 4]];

    for defects in
        of_leader.into_iter().flat_map(|one| of_follower.map(|other| Vec::from_iter(one.into_iter().chain(other))))
    {
        for forwarders in forwarders {
            for (is_told, has_maintenance) in [(true, false), (true, true), (false, false)] {
                let page = watching(&defects, forwarders, is_told, has_maintenance);
                let (status, cluster) = (page.status(), &page.cluster);
                let case =
                    format!("{defects:?}, forwarders {forwarders:?}, told {is_told}, maintenance {has_maintenance}");

                assert_eq!(status.bookings == Bookings::Yes, cluster.books(LUCKY, []), "{case}");
                let has_plenty = defects.len() <= 1 && forwarders.len() == 4 && is_told && !has_maintenance;
                assert!(!has_plenty || status.may_fail() > Some(0), "{case}: caution alone does not pass");
                for spare in cluster.nodes().filter(|node| status.without(*node).is_some()) {
                    assert!(cluster.books_whoever_is_elected([spare]), "{case}: node {spare}");
                }
            }
        }
    }
}

/// Regression test: "Bookings continue" on a quiet site whose gateway had lost the leader, because a back office wrote to the log.
#[test]
fn a_growing_log_confirms_no_bookings_if_no_node_that_is_reached_passes_them_on() {
    let cases: [(&[_], &[usize], _); 3] = [
        (&[(0, Hidden)], &[1], Bookings::Yes),
        (&[(0, Hidden)], &[], Bookings::No),
        (&[(0, Hidden), (1, CannotReach(0))], &[1], Bookings::No),
    ];
    for (defects, forwarders, bookings) in cases {
        let mut page = watching(&[], forwarders, true, false);
        page.is_night = true;
        page.cluster.defects.extend(defects);
        page.pass(40);
        assert_eq!(page.status().bookings, bookings, "{defects:?}, forwarders {forwarders:?}");
    }
}

fn is_advised(page: &Page, remedy: Remedy, nodes: &[usize]) -> bool {
    page.status().advice.iter().any(|advice| advice.remedy == remedy && advice.nodes == nodes)
}

/// Regression test: it had been elected, nobody could book, and no advice named it.
#[test]
fn a_maintenance_excuses_an_unreachable_leader_only_if_bookings_are_forwarded_to_it() {
    for forwarders in [&[][..], &[1]] {
        let mut page = watching(&[(4, Hidden)], forwarders, true, true);
        page.cluster.elect(4);
        page.pass(30);
        assert_eq!(is_advised(&page, Remedy::RepairLink, &[4]), forwarders.is_empty());
    }
}

/// Returns a page of five nodes and two gateways. Travellers book through the second one, unless it `is_idle`.
fn with_two_gateways(defects: &[(usize, Defect)], forwarders: &[usize], is_idle: bool) -> Page {
    let mut page = watching(&[], forwarders, true, false);
    page.gateways.push(Gateway::start(1, &page.cluster, page.now));
    page.is_night = true;
    for second in 0..60 {
        if second == 15 {
            page.cluster.defects.extend(defects);
        }
        page.gateways[usize::from(!is_idle)].book(&page.cluster, 0, page.now);
        page.pass(1);
    }
    page
}

#[test]
fn a_gateway_in_use_needs_the_leader_while_it_misses_a_follower_and_an_idle_one_needs_nothing() {
    for (is_idle, needed) in [(false, vec![0]), (true, vec![])] {
        let mut page = with_two_gateways(&[(4, HiddenFrom(1))], &[], is_idle);
        assert_eq!((page.status().not_spare(), page.status().bottleneck()), (needed.clone(), needed.clone()));

        page.unread_gateway = Some(1);
        page.pass(30);
        assert_eq!(page.status().not_spare(), needed, "while this page has no way to it");
    }
}

/// Regression test: all rows said "healthy", and the advice was to read their logs.
#[test]
fn bookings_stop_at_a_gateway_that_misses_the_leader_if_no_follower_forwards_them() {
    for is_idle in [false, true] {
        let page = with_two_gateways(&[(0, HiddenFrom(1))], &[], is_idle);
        assert_eq!([0, 1].map(|gateway| page.gateways[gateway].status().can_serve), [true, false]);
        assert_eq!(is_advised(&page, Remedy::RepairLink, &[]), !is_idle);
    }
}

/// Regression test: "Bookings continue" for 55 s, in which nobody could sign in at the gateway that travellers used.
#[test]
fn travellers_whom_a_stop_at_one_gateway_turns_away_leave_a_doubt_unless_another_may_serve_them() {
    for (is_deaf, is_served_elsewhere, bookings) in
        [(false, false, Bookings::Unknown), (false, true, Bookings::Yes), (true, false, Bookings::Yes)]
    {
        let mut page = with_two_gateways(&[], &[1], false);
        page.gateways[1].is_deaf = is_deaf;
        page.cluster.defects.extend(page.cluster.nodes().map(|node| (node, HiddenFrom(1))));
        for _ in 0..25 {
            page.gateways[1].sign_in(0, ReadOutcome::Failed, page.now);
            if is_served_elsewhere {
                page.gateways[0].sign_in(0, ReadOutcome::Served, page.now);
            }
            page.pass(1);
        }
        assert_eq!(page.status().bookings, bookings, "deaf {is_deaf}, served {is_served_elsewhere}");

        page.cluster.defects.clear();
        page.pass(15);
        assert_eq!(page.status().bookings, Bookings::Yes, "the doubt ends with the stop");
    }
}

/// Regression test: "1 more may fail", and the node was elected that the only forwarder did not reach.
#[test]
fn a_follower_is_no_way_to_a_node_that_it_does_not_reach() {
    let page = watching(&[(4, Hidden), (1, CannotReach(4))], &[1], true, false);
    assert!(!page.cluster.books_whoever_is_elected([0]));
    assert_eq!(page.status().not_spare(), [0]);
}

#[test]
fn a_list_that_lacks_a_member_makes_the_leader_no_spare_and_leaves_the_page_calm() {
    let mut page = watching(&[], &[], true, false);
    page.cluster.unlisted.push(Member { id: "5".into(), is_up: Some(true) });
    page.pass(100);
    assert_eq!((page.status().not_spare(), page.status().pace), (vec![0], Pace::Calm));
}

/// Regression test: a page with the whole list took the leader out of service, and the member that this gateway lacked was elected.
#[test]
fn a_gateway_tells_what_its_travellers_need_because_its_list_lacks_members() {
    let cases: [(_, &[usize], &[&[usize]]); 3] = [(1, &[], &[&[0]]), (1, &[1], &[]), (3, &[1], &[&[0, 1]])];
    for (unlisted, forwarders, needed) in cases {
        let mut cluster = Cluster::new(2);
        cluster.forwarders = forwarders.to_vec();
        cluster.unlisted = (0..unlisted).map(|id| Member { id: format!("n{id}"), is_up: Some(true) }).collect();
        let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
        page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
        page.pass(100);

        let groups = &page.gateways[0].status().needs.groups;
        let groups: Vec<Vec<usize>> = groups.iter().map(|group| group.iter().copied().collect()).collect();
        assert_eq!(groups, needed, "{unlisted} unlisted, forwarders {forwarders:?}");
        assert_eq!(
            (page.status().bottleneck(), page.status().pace),
            (vec![], Pace::Calm),
            "the page has the same list"
        );
    }
}

/// Regression test: "Start node 3" came first, and changed nothing.
#[test]
fn the_way_to_the_leader_comes_before_a_dead_follower_if_bookings_have_stopped_for_lack_of_it() {
    for (forwarders, first) in [(&[][..], Remedy::RepairLink), (&[1], Remedy::Start)] {
        let page = watching(&[(0, Hidden), (3, Killed)], forwarders, true, false);
        assert_eq!(page.status().advice[0].remedy, first, "forwarders {forwarders:?}");
    }
}

/// Regression test: "Bookings stopped" for 37 s of a quiet time, in which the other gateway reached the leader.
#[test]
fn a_page_whose_gateway_alone_misses_the_leader_has_no_stop_even_without_the_record_of_the_other() {
    let mut page = with_two_gateways(&[], &[], true);
    page.unread_gateway = Some(1);
    page.cluster.defects.push((0, HiddenFrom(0)));
    for second in 0..40 {
        page.pass(1);
        page.read_records();
        assert_ne!(page.status().bookings, Bookings::No, "at {second} s");
    }
    assert_eq!(page.status().bookings, Bookings::Unknown);

    page.gateways[1].book(&page.cluster, 0, page.now);
    page.pass(20);
    assert!(page.load_history().incidents.iter().all(|one| !one.kind.is_of_bookings()));
}

/// Regression test: "Bookings stopped" for 33 s, in which everybody but the administrator reached the leader.
#[test]
fn a_page_without_a_gateway_that_misses_the_leader_neither_finds_a_stop_nor_confirms_bookings() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.cluster.forwarders.clear();
    page.cluster.defects.push((0, Hidden));
    for second in 0..40 {
        // What a follower has said about forwarding outlasts a report that is lost.
        page.losing.extend((second == 30).then_some(2));
        page.pass(1);
        assert!(second < 10 || page.status().bookings == Bookings::Unknown, "at {second} s");
    }
    assert!(is_advised(&page, Remedy::RepairLink, &[0]));
}

/// Regression test: on a quiet site, the last booking through that gateway went on disproving the stop.
#[test]
fn bookings_stop_with_the_last_gateway_that_reaches_the_leader() {
    let mut page = with_two_gateways(&[(0, HiddenFrom(0))], &[], false);
    assert_ne!(page.status().bookings, Bookings::No);

    (page.gateways[1].is_running, page.cluster.is_idle) = (false, true);
    page.pass(15);
    assert!(page.status().is_stopped());
}

/// Regression test: "Bookings have been stopped", while people booked at a gateway behind the same firewall as the leader.
#[test]
fn bookings_have_not_stopped_while_the_log_grows_and_a_gateway_that_is_not_heard_may_reach_the_leader() {
    let mut page = with_two_gateways(&[], &[], false);
    (page.gateways[0].is_deaf, page.unread_gateway) = (true, Some(1));
    page.cluster.defects.push((0, HiddenFrom(0)));
    for second in 0..60 {
        page.gateways[1].book(&page.cluster, 0, page.now);
        page.pass(1);
        assert!(page.status().problem(Key::Stopped).is_none_or(|stop| !stop.is_confirmed), "after {second} s");
    }
    assert_eq!((page.status().bookings, page.gateways[0].status().can_serve), (Bookings::Unknown, false));
    assert!(is_advised(&page, Remedy::RepairLink, &[0]));

    page.cluster.is_idle = true;
    page.pass(25);
    assert!(page.status().is_stopped());
}

/// Regression test: with two addresses swapped at its gateway, the page had the sound node restarted instead of the frozen one.
#[test]
fn no_node_is_to_be_restarted_while_the_gateways_may_mean_different_machines_by_its_name() {
    let mut page = watching(&[(2, Frozen)], &[0, 1, 2], true, false);
    assert!(is_advised(&page, Remedy::Restart, &[2]));

    page.hear(vec![Observation::NamesDisputed(true)]);
    assert!(is_advised(&page, Remedy::Unknown, &[2]));
}

/// Regression test: the page refused that, because the cluster had "no spare node".
#[test]
fn a_leader_can_be_replaced_while_it_fails_all_bookings() {
    let page = watching(&[(0, Requests(Class::Bookings, Effect::Fail, 100))], &[], true, false);
    assert_eq!((page.status().bookings, page.status().successor(&[1])), (Bookings::No, Ok(1)));
}

/// Regression test: "Replace the leader" chose a node that the travellers' gateway did not reach, and bookings stopped.
#[test]
fn the_leader_is_not_replaced_by_a_node_that_travellers_may_be_unable_to_use() {
    let failing = watching(&[(1, Erring)], &[1, 2, 3, 4], true, false);
    assert_eq!((failing.status().can_lead(1), failing.status().successor(&[1, 2])), (Err(Obstacle::Unusable), Ok(2)));

    let planned = watching(&[], &[], true, true);
    assert_eq!(planned.status().successor(&[4, 3]), Ok(3));

    let cases = [(&[][..], [Err(Obstacle::Unusable), Err(Obstacle::LeaderIsNeeded)]), (&[2, 3, 4], [Ok(1), Ok(2)])];
    for (forwarders, successors) in cases {
        let hidden = with_two_gateways(&[(1, HiddenFrom(1))], forwarders, false);
        let found = [&[1][..], &[1, 2]].map(|candidates| hidden.status().successor(candidates));
        assert_eq!(found, successors, "forwarders {forwarders:?}");
    }
}

/// Regression test: the cure for a leader that failed bookings was a node that the travellers' gateway did not reach.
#[test]
fn a_leader_that_fails_bookings_is_replaced_by_a_node_that_every_gateway_reaches() {
    let page = with_two_gateways(&[(1, HiddenFrom(1)), (0, Requests(Class::Bookings, Effect::Fail, 100))], &[], false);
    assert_eq!(page.status().bookings, Bookings::No);
    assert_eq!(page.status().successor(&[1, 2]), Ok(2));
}

/// Regression test: it was refused for lack of a spare, and stopping the leader was said to change nothing.
#[test]
fn the_leader_of_three_nodes_can_be_replaced_if_it_alone_has_a_problem() {
    for (slow, successor) in [(0, Ok(2)), (1, Err(Obstacle::AtRisk))] {
        let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
        page.cluster.defects.push((slow, Late));
        page.pass(40);

        assert_eq!(page.status().successor(&[2]), successor);
        assert_eq!(page.status().remainder(slow), Some(Remainder::Majority(0)));
    }
}

/// Regression test: "Travellers notice nothing", and a slow node took over.
#[test]
fn a_node_that_is_slow_or_unusable_is_known_as_a_bad_successor_and_chosen_last() {
    for (defect, bad) in [(Late, &[1][..]), (Erring, &[1]), (Hidden, &[1]), (Killed, &[])] {
        let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
        page.cluster.defects.push((1, defect));
        page.pass(40);

        assert_eq!(page.status().bad_successors_of(0), bad, "{defect:?}");
        assert!(page.status().bad_successors_of(2).is_empty(), "a follower has no successor");
        assert_eq!(page.status().successor(&[1, 2]), Ok(2), "{defect:?}");
    }
}

/// Regression test: the only node that forwarded bookings was cut off, and counted as the way to a leader that a gateway missed.
#[test]
fn a_node_that_is_cut_off_forwards_no_bookings_to_the_next_leader() {
    let page = with_two_gateways(&[(1, HiddenFrom(1)), (4, Isolated)], &[4], false);
    assert_eq!(page.status().can_lead(1), Err(Obstacle::Unusable));
}

/// Regression test: the leader that failed all bookings counted as the way to a successor that a gateway missed.
#[test]
fn a_leader_under_which_all_bookings_fail_is_no_way_to_the_next_one() {
    let defects = [(1, HiddenFrom(1)), (0, Requests(Class::Bookings, Effect::Fail, 100))];
    assert_eq!(with_two_gateways(&defects, &[0], false).status().can_lead(1), Err(Obstacle::Unusable));
}

/// Regression test: "Bookings continue" for minutes, while all pages sent theirs to the node that was cut off.
#[test]
fn bookings_are_failing_if_travellers_try_only_a_node_that_is_cut_off() {
    let page = after(40, &[(2, Isolated)]);
    let found = failing(&page, 2, 30, 1).review(second(30));
    assert_eq!((found.failures.is_some(), found.failing_nodes.len()), (true, 0));
}

/// Regression test: "Bookings continue", while all pages sent theirs, without a key, to the node that was known to fail requests.
#[test]
fn bookings_are_failing_if_travellers_try_only_a_node_that_fails_all_requests() {
    let page = after(40, &[(0, Erring)]);
    assert!(failing(&page, 0, 30, 1).review(second(30)).failures.is_some());
}

/// Regression test: the advice stopped a leader through which people were booking, at a gateway that nobody else reached.
#[test]
fn a_leader_that_nobody_seems_to_reach_is_not_to_be_stopped_while_its_log_grows() {
    let mut observer = Observer::settled();
    observer.nodes[0].failure = Some(FailureReason::TimedOut);
    let mut remedies_after = |indexes: &mut dyn Iterator<Item = u64>| {
        let mut given = Vec::new();
        for index in indexes {
            observer.nodes[1..].iter_mut().for_each(|node| node.health.commit_index = Some(index));
            observer.nodes[1..].iter_mut().for_each(|node| node.health.last_applied = Some(index));
            observer.let_followers_miss_leader();
            observer.pass(1);
            given.extend(observer.remedies().into_iter().map(|(remedy, _)| remedy));
        }
        given
    };

    let while_growing = remedies_after(&mut (1_001..1_040));
    assert!(
        !while_growing.contains(&Remedy::Stop) && while_growing.last() == Some(&Remedy::RepairLink),
        "{while_growing:?}"
    );
    assert_eq!(remedies_after(&mut [1_040; 20].into_iter()).last(), Some(&Remedy::Stop));
}

/// Regression test: "Travellers notice nothing", and the next dropout of the new leader stopped all bookings.
#[test]
fn a_node_that_has_just_had_the_same_problem_twice_is_a_bad_successor_for_a_minute() {
    let mut page = with(&[]);
    for bad in [vec![], vec![2]] {
        page.cluster.defects.push((2, Hidden));
        page.pass(15);
        page.cluster.defects.clear();
        page.pass_until(|status| status.problems.is_empty());
        page.pass(10);
        assert_eq!(page.status().bad_successors_of(0), bad);
    }
    assert_eq!(page.status().successor(&[2, 1]), Ok(1));

    page.pass(60);
    assert!(page.status().bad_successors_of(0).is_empty());
}

/// Regression test: "Bookings may be about to resume" came and went, whenever a report had arrived between two checks.
#[test]
fn a_stop_is_not_ending_because_the_followers_have_reached_their_leader_since_it_last_refused_a_check() {
    let mut observer = Observer::settled();
    observer.nodes[0].failure = REFUSED;
    let mut remedies_after_tests = |ahead_ms: u64| {
        let at = observer.now + Duration::from_millis(ahead_ms);
        let tests = vec![PeerTest { peer: 0, passed: Some(true), is_own: true, at }];
        let report =
            PeerReport { leader: Some(0), forwards_writes: Some(false), size: 3, tests, ..PeerReport::default() };
        let report = PeerReport { term: Some(1), quorum: Some(true), ..report };
        observer.nodes[1..].iter_mut().for_each(|node| node.reply = Reply::Report(report.clone()));
        observer.pass(1);
        (observer.status().bookings, observer.remedies())
    };

    let lasting = (0..15).map(|_| remedies_after_tests(900)).last();
    assert_eq!(lasting, Some((Bookings::No, vec![(Remedy::RepairLink, vec![0])])));
    assert_eq!(Some(remedies_after_tests(1_100)), lasting);
}
