//! Faults that come and go, while something else hides them or gives them another look.

use monitor::Key;

use crate::cluster::Defect::{self, *};
use crate::page::Page;
use crate::rules::{after, problems};
use crate::witnesses::calm_page;

const CUT: (usize, Defect) = (2, CutFrom(1));

/// Returns a page with a gateway, and one without.
fn pages() -> [Page; 2] {
    [after(0, &[]), calm_page()]
}

fn pass_with(page: &mut Page, defects: &[(usize, Defect)], seconds: u64) {
    page.cluster.defects = defects.to_vec();
    page.pass(seconds);
}

/// Lets a defect come and go so many times.
pub fn relapse(page: &mut Page, defect: (usize, Defect), times: usize) {
    for _ in 0..times {
        pass_with(page, &[defect], 16);
        pass_with(page, &[], 8);
    }
}

/// Regression test: the minute had passed while the node was down, and the third one was "safe to stop".
#[test]
fn a_link_that_keeps_failing_earns_no_trust_while_one_of_its_ends_is_gone() {
    for (is_planned, gone_for) in [(false, 45), (true, 150)] {
        for mut page in pages() {
            relapse(&mut page, CUT, 3);
            page.set_maintenance(1, is_planned);
            pass_with(&mut page, &[(1, Killed)], gone_for);
            pass_with(&mut page, &[], 5);
            page.set_maintenance(1, false);
            page.pass(35);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(1, 2)], Some(0)), "{is_planned}");

            page.pass(45);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![], Some(1)), "{is_planned}");
        }
    }
}

/// Regression test: two cuts counted against the link and two against its follower, so that neither was expected again.
#[test]
fn the_cuts_of_a_link_count_together_whether_or_not_one_of_its_ends_leads() {
    // Node 1 leads once node 0 has restarted.
    for peer in [0, 1] {
        for mut page in pages() {
            relapse(&mut page, (2, CutFrom(peer)), 2);
            pass_with(&mut page, &[(0, Killed)], 4);
            pass_with(&mut page, &[], 8);
            relapse(&mut page, (2, CutFrom(peer)), 1);
            page.pass(25);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(peer, 2)], Some(0)));
        }
    }
}

/// Regression test: it was "cut" for a minute after its repair.
#[test]
fn a_cut_that_outlasts_the_restarts_of_one_end_is_over_with_its_repair() {
    for mut page in pages() {
        for _ in 0..2 {
            pass_with(&mut page, &[CUT], 16);
            pass_with(&mut page, &[CUT, (1, Killed)], 8);
        }
        pass_with(&mut page, &[CUT], 16);
        pass_with(&mut page, &[], 12);
        assert_eq!(problems(&page), []);
    }
}

/// Regression test: its crashes were forgotten while it was cut off.
#[test]
fn an_unstable_node_earns_no_trust_while_it_has_another_problem() {
    for mut page in pages() {
        relapse(&mut page, (2, Killed), 3);
        pass_with(&mut page, &[(2, Isolated)], 45);
        pass_with(&mut page, &[], 40);
        assert_eq!(problems(&page), [Key::Unstable(2)]);

        page.pass(35);
        assert_eq!(problems(&page), []);
    }
}
