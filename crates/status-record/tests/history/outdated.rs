//! What a gateway keeps open because it cannot see the end.

use super::*;

const ALWAYS: Fact = (Watched, 1, NOW);

fn of_kind(kind: Kind, one: &[Fact], other: &[Fact]) -> Vec<Fact> {
    facts(&[&gateway(one), &gateway(other)]).into_iter().filter(|fact| fact.0 == kind).collect()
}

/// Regression test: the list called a link cut below "Everything is working".
#[test]
fn an_entry_of_a_gateway_without_sight_ends_when_another_one_sees_that() {
    for kind in [Maintenance, LinkCut, Misconfigured] {
        for blindness in [Stopped, Down, Unreachable, CutOff] {
            let blind = [ALWAYS, (kind, 100, NOW), (blindness, 110, NOW)];
            assert_eq!(of_kind(kind, &blind, &[ALWAYS, (kind, 100, 120)]), [(kind, 100, 120)]);

            let twice = [(kind, 100, 120), (kind, 200, NOW)];
            assert_eq!(of_kind(kind, &blind, &[ALWAYS, twice[0], twice[1]]), twice);
        }
    }
}

#[test]
fn an_entry_stays_while_its_gateway_has_sight_or_no_other_has() {
    for kind in [Maintenance, LinkCut] {
        let lasting = (kind, 100, NOW);
        assert_eq!(of_kind(kind, &[ALWAYS, lasting], &[ALWAYS, (kind, 100, 120)]), [lasting]);

        let blind = [ALWAYS, lasting, (Stopped, 110, NOW)];
        assert_eq!(of_kind(kind, &blind, &[ALWAYS, (kind, 100, 120), (Down, 115, NOW)]), [lasting]);
        assert_eq!(of_kind(kind, &blind, &[(Watched, 1, 120), (kind, 100, 120)]), [lasting]);
    }
}

/// Regression test: a link that had been failing for two minutes was listed as cut for 5 s, and as "ongoing · 9 s" after its repair.
#[test]
fn a_link_that_keeps_failing_is_not_denied_by_a_gateway_that_holds_its_cuts_against_one_end() {
    let thrice = |kind, first: u64| [0, 22, 44].map(|later| (kind, first + later, first + later + 9));
    let of_link = [&[ALWAYS, (LinkCut, 100, 213)], &thrice(Unreachable, 111)[..]].concat();
    let of_end = |relapse| [&[ALWAYS, (Unstable, 100, 213)], &thrice(relapse, 100)[..]].concat();

    assert_eq!(of_kind(LinkCut, &of_link, &of_end(CutOff)), [(LinkCut, 100, 213)]);
    assert_eq!(of_kind(LinkCut, &of_link, &of_end(Slow))[0], (LinkCut, 100, 106));
}

/// Regression test: it was listed as over, with the end of the other gateway's minute, which lay in the future.
#[test]
fn such_a_link_is_open_while_its_gateway_misses_that_end() {
    let of_link = [ALWAYS, (LinkCut, 900, NOW), (Unreachable, NOW - 5, NOW)];
    let of_end = [ALWAYS, (Unstable, 900, NOW), (CutOff, 900, 909), (CutOff, 930, 939), (CutOff, 960, 969)];
    assert_eq!(of_kind(LinkCut, &of_link, &of_end), [(LinkCut, 900, NOW)]);
}

/// Regression test: a gateway that had missed all three cuts ended it in their first pause.
#[test]
fn a_link_that_keeps_failing_is_outdated_only_when_another_gateway_has_seen_it_work_for_a_minute() {
    for (worked_for, end) in [(50, NOW), (70, NOW - 70)] {
        let from = NOW - worked_for;
        let cuts = [(LinkCut, from - 50, from - 40), (LinkCut, from - 32, from - 22), (LinkCut, from - 50, NOW)];
        let counting = [&[ALWAYS, (Unreachable, from, NOW)], &cuts[..]].concat();
        let listed = of_kind(LinkCut, &counting, &[ALWAYS, (Unreachable, 100, from)]);
        assert_eq!(listed, [(LinkCut, from - 50, end)]);
    }
}

/// Regression test: a crashed node was "out of service", because a gateway beyond a partition had not heard of its return.
#[test]
fn an_outdated_maintenance_hides_no_crash_even_after_a_restart_of_its_gateway() {
    let until = |end| [(Watched, 1, end), (Maintenance, 100, end), (Stopped, 110, end)];
    let restarted = [until(200), [(Watched, 203, NOW), (Maintenance, 203, NOW), (Stopped, 203, NOW)]].concat();
    let other = [ALWAYS, (Maintenance, 100, 120), (Down, 150, NOW), (Stopped, 150, NOW)];

    for parted in [&until(NOW)[..], &restarted] {
        assert_eq!(of_kind(Maintenance, parted, &other), [(Maintenance, 100, 120)]);
        assert_eq!(of_kind(Down, parted, &other), [(Down, 150, NOW)]);
    }
}

/// Regression test: a cut that had been mended was "ongoing" again, when a gateway returned that had last seen it open.
#[test]
fn what_a_gateway_continues_without_sight_is_outdated_if_another_has_seen_it_end_during_its_pause() {
    for kind in [LinkCut, CutOff] {
        let returned =
            [(Watched, 1, 118), (kind, 100, 118), (Watched, 142, NOW), (kind, 142, NOW), (Stopped, 142, NOW)];
        let other = |ended| [ALWAYS, (kind, 100, ended), (Stopped, 134, NOW)];
        assert_eq!(of_kind(kind, &returned, &other(122)), [(kind, 100, 122)]);
        assert_eq!(of_kind(kind, &returned, &other(NOW)), [(kind, 100, NOW)]);

        let found_anew = [returned[0], returned[2], returned[3], returned[4]];
        assert_eq!(of_kind(kind, &found_anew, &[(Watched, 1, 130)]), [(kind, 142, NOW)]);
    }
}

/// Regression test: the list said that they were down, below rows that said that they answered.
#[test]
fn unlisted_members_are_not_down_on_the_word_of_a_minority_while_another_gateway_reaches_the_majority() {
    let (down, stop) = ((UnlistedDown, 100, 132), (Stopped, 101, 130));

    assert_eq!(of_kind(UnlistedDown, &[ALWAYS, down, stop], &[ALWAYS]), []);
    assert_eq!(of_kind(UnlistedDown, &[ALWAYS, down, stop], &[ALWAYS, stop]), [down]);
    assert_eq!(of_kind(UnlistedDown, &[ALWAYS, down], &[ALWAYS]), [down]);
}

#[test]
fn a_link_that_has_kept_failing_does_not_go_on_doing_so_on_the_word_of_a_gateway_without_sight() {
    let blind = gateway(&[ALWAYS, (LinkCut, 100, 150), (LinkCut, 100, NOW), (Down, 160, NOW)]);

    assert_eq!(history(&[&blind]).recurring_links.len(), 1);
    assert_eq!(history(&[&blind, &gateway(&[ALWAYS, (LinkCut, 100, 230)])]).recurring_links, []);
}

/// Regression test: a crash left the list, because a gateway that reached no node still had that node as unreachable.
#[test]
fn a_node_is_not_merely_unreachable_on_the_word_of_a_gateway_that_no_longer_hears_its_peers() {
    let other = [ALWAYS, (Leader, 1, NOW), (Down, 150, 180)];
    let blind = [ALWAYS, (Unreachable, 100, 200), (Stopped, 120, 200)];

    assert_eq!(facts(&[&gateway(&blind), &gateway(&other)]), [(Down, 150, 180)]);
    assert_eq!(of_kind(Down, &blind[..2], &other), []);
}

/// Regression test: a dead node was "unreachable for the gateway", although the other gateway was refused by it.
#[test]
fn a_gateway_whose_checks_of_a_node_are_forbidden_does_not_refute_its_death() {
    let mut forbidden = page(&[(Unreachable, 100, 200), ALWAYS], 0);
    forbidden.ended[0].probed = true;

    assert_eq!(facts(&[&of_page(forbidden), &gateway(&[ALWAYS, (Down, 150, 180)])]), [(Down, 150, 180)]);
}

/// Regression test: a leader behind a firewall was listed as down, on the word of a gateway that got no reports.
#[test]
fn a_node_stays_unreachable_although_a_gateway_that_sees_no_leader_calls_it_down() {
    let informed = [ALWAYS, (Unreachable, 100, 200), (Stopped, 100, 200)];
    let ignorant = [ALWAYS, (Leader, 1, 100), (Down, 100, 200)];
    assert_eq!(facts(&[&gateway(&informed), &gateway(&ignorant)]), [(Stopped, 100, 200), (Unreachable, 100, 200)]);
}

/// Regression test: an entry was forgotten at the spare, and a crash had no alert and no incident on the pages of the other gateway.
#[test]
fn a_maintenance_in_the_configuration_of_one_gateway_excuses_no_node_at_another() {
    for is_configured in [true, false] {
        let mut spare = page(&[(Maintenance, 50, NOW), (Watched, 1, NOW)], 0);
        spare.open[0].probed = is_configured;
        let all =
            history(&[&of_page(spare), &gateway(&[(Maintenance, 200, 210), (Watched, 1, NOW), (Down, 900, NOW)])]);

        let observations = all.observations(&words("a b c"), None, NOW * 1_000, Timestamp::ZERO);
        let Observation::Recorded(Some(recorded)) = &observations[1] else { panic!("{observations:?}") };
        assert_eq!([all.open().any(|one| one.kind == Down), recorded.out_of_service.is_empty()], [is_configured; 2]);
    }
}

/// Regression test: the outage left the list when it ended, and "members that are not in the list" had been down instead.
#[test]
fn a_gateway_whose_address_for_a_node_leads_to_another_cluster_neither_refutes_its_death_nor_renames_it() {
    let astray = [ALWAYS, (Misconfigured, 50, NOW), (UnlistedDown, 104, 200)];
    let found = |kind, other: &[Fact]| of_kind(kind, &astray, other);
    assert_eq!(
        [Down, UnlistedDown].map(|kind| found(kind, &[ALWAYS, (Down, 100, 200)])),
        [vec![(Down, 100, 200)], vec![]]
    );
    assert_eq!(found(UnlistedDown, &[(Watched, 300, NOW)]), [(UnlistedDown, 104, 200)], "nobody else has watched");
}

/// Regression test: once a short list had been corrected, a node's outage was listed a second time, as that of an unlisted member.
#[test]
fn a_member_is_not_unlisted_on_the_word_of_a_gateway_that_has_had_a_shorter_list() {
    let mut corrected = of_three_nodes(page(&[(Watched, 1, 120), (UnlistedDown, 104, 120), (Watched, 120, NOW)], 0));
    corrected.ended[0].nodes = vec![0, 2];
    let all = facts(&[&of_page(corrected), &of_page(of_three_nodes(page(&[ALWAYS, (Down, 100, 136)], 0)))]);
    assert!(all.iter().all(|fact| fact.0 != UnlistedDown), "{all:?}");
}

/// Regression test: a second maintenance of 1 s was listed.
#[test]
fn a_maintenance_that_a_gateway_has_only_remembered_at_its_start_is_not_listed() {
    let restarted = [(Watched, 1, 110), (Maintenance, 100, 110), (Watched, 130, NOW), (Maintenance, 130, 131)];
    assert_eq!(of_kind(Maintenance, &restarted, &[ALWAYS, (Maintenance, 100, 120)]), [(Maintenance, 100, 120)]);
    assert_eq!(of_kind(Maintenance, &[(Watched, 130, NOW), (Maintenance, 130, 131)], &[ALWAYS]), []);
}
