//! Incidents of machines that leave the site while the only gateway restarts. They may last.

use super::*;

/// Returns a record in which a problem of node `b` lasts until a restart, after which the gateway watches these nodes.
fn restarted(kind: Kind, nodes: &[usize]) -> Page {
    let mut record = of_three_nodes(page(&[(kind, 100, 120), (Watched, 1, 120), (Watched, 121, NOW)], 0));
    record.open[0].nodes = nodes.to_vec();
    record
}

fn end(record: Page) -> Option<End> {
    history(&[&of_page(record)]).incidents[0].end
}

#[test]
fn an_outage_has_ended_unseen_only_if_its_node_is_still_listed() {
    assert_eq!(end(restarted(Down, &[0, 2])), Some(End::Removed));
    assert_eq!(end(restarted(Down, &[0, 1, 2])), Some(End::Unseen));
}

#[test]
fn it_has_still_ended_by_removal_when_the_node_is_listed_again() {
    let mut record = restarted(Down, &[0, 2]);
    record.ended.push(Entry { ended: Some(200_000), ..record.open[0].clone() });
    record.open[0] = Entry { began: 201_000, nodes: vec![0, 1, 2], ..record.open[0].clone() };
    assert_eq!(end(record), Some(End::Removed));
}

#[test]
fn a_cut_ends_by_removal_only_if_one_of_its_ends_has_left_the_list() {
    let of_link = |ends: [usize; 2]| {
        let mut record = restarted(LinkCut, &[0, 2]);
        record.ended[0].nodes = ends.to_vec();
        end(record)
    };
    assert_eq!([[0, 1], [0, 2]].map(of_link), [Some(End::Removed), Some(End::Unseen)]);
}

/// Regression test: "at most 20 s" was said of faults that went on behind another, under another name, or off the list.
#[test]
fn whatever_ends_with_a_restart_is_known_to_have_lasted_until_the_gateway_stopped() {
    for kind in [Down, LinkCut, CutOff, UnlistedDown, Gateway] {
        assert_eq!(
            history(&[&of_page(restarted(kind, &[0, 1, 2]))]).incidents[0].seen_for_ms,
            Some(20_000),
            "{kind:?}"
        );
    }
    assert_eq!(history(&[&gateway(&[(Watched, 1, NOW), (Down, 100, 120)])]).incidents[0].seen_for_ms, None);
}

/// Regression test: a browser listed the cut twice, once as "The link between node 0".
#[test]
fn a_browser_knows_the_end_of_a_link_that_the_gateway_no_longer_names() {
    let mut record = page(&[(LinkCut, 100, 120), (Watched, 1, NOW)], 0);
    record.ended[0].nodes = vec![0];
    let seen = Incident { subject: words("a former"), ..own((LinkCut, 100, 120), "") };

    let all = history(&[&of_page(of_three_nodes(record))]).with_browser(&[seen]).incidents;
    assert_eq!(Vec::from_iter(all.into_iter().map(|one| one.subject)), [words("a former")]);
}
