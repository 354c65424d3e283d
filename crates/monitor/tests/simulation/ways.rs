//! Clusters in which not every follower forwards bookings to the leader. Node 0 leads.

use failover::Timestamp;
use monitor::{Bookings, Remedy};

use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Cluster, Effect, LUCKY};
use crate::gateway::Gateway;
use crate::page::Page;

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
        (&[(0, Hidden)], &[], Bookings::Unknown),
        (&[(0, Hidden), (1, CannotReach(0))], &[1], Bookings::Unknown),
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

/// Regression test: all rows said "healthy", and the advice was to read their logs.
#[test]
fn the_leader_is_needed_if_one_of_two_gateways_misses_a_follower_and_the_way_is_to_be_repaired_if_it_misses_the_leader()
{
    let mut page = watching(&[], &[], true, false);
    page.gateways = [0, 1].map(|gateway| Gateway::start(gateway, &page.cluster, page.now)).into();
    page.cluster.defects.push((4, HiddenFrom(1)));
    page.pass(40);
    assert_eq!(page.status().not_spare(), [0]);

    page.cluster.defects = vec![(0, HiddenFrom(1))];
    page.is_night = true;
    for _ in 0..40 {
        page.gateways[1].book(&page.cluster, 0, page.now);
        page.pass(1);
    }
    assert!(is_advised(&page, Remedy::RepairLink, &[]));
}
