//! What the checks of one gateway say against the record of another.

use super::*;

#[test]
fn neither_a_lost_gateway_nor_one_that_is_starting_contradicts_the_others() {
    let mut lost = Replica::default();
    load(&mut lost, page(&[(Watched, 1, NOW)], 0), 500, 0);
    lost.lose();
    let all = [&lost, &gateway(&[(Watched, 998, NOW)]), &gateway(&[(Watched, 1, NOW), (Down, 600, NOW)])];
    assert_eq!(facts(&all), [(Down, 600, NOW)]);
}

/// Regression test: a gateway that had got another address for a node erased that node's outage.
#[test]
fn a_gateway_refutes_only_a_node_that_it_has_watched() {
    let mut moved = page(&[(Down, 100, 137), (Watched, 1, 500), (Watched, 500, NOW)], 0);
    moved.ended.iter_mut().for_each(|entry| entry.nodes.clear());

    let incidents = history(&[&of_page(moved), &gateway(&[(Watched, 1, NOW), (Down, 100, 137)])]).incidents;
    assert_eq!(
        incidents.iter().map(|one| (fact(one), one.subject.clone())).collect::<Vec<_>>(),
        [((Down, 100, 137), words("b"))]
    );
}

#[test]
fn a_gateway_does_not_refute_what_another_problem_has_hidden_from_it() {
    let cases = [
        (Slow, Down, true),
        (Unreachable, Down, true),
        (Unstable, Unreachable, true),
        (Gateway, Stopped, true),
        (Slow, Lagging, false),
        (Unstable, Down, true),
        (Down, Unreachable, false),
        (Lagging, Slow, true),
    ];

    for (kind, of_other, stays) in cases {
        let [one, other] = [kind, of_other].map(|kind| gateway(&[(Watched, 1, NOW), (kind, 100, 200)]));
        assert_eq!(facts(&[&one, &other]).contains(&(kind, 100, 200)), stays, "{kind:?} and {of_other:?}");
    }
}

#[test]
fn requests_that_only_one_gateway_has_made_and_lost_are_not_held_against_their_node() {
    let mut lossy = page(&[(FailingCalls, 100, 120), (Unstable, 100, 200), (Watched, 1, NOW)], 0);
    lossy.ended[0].probed = true;
    let lossy = of_page(lossy);

    assert_eq!(facts(&[&lossy, &gateway(&[(Watched, 1, NOW)])]), []);
    assert_eq!(facts(&[&lossy]).len(), 2);
}

#[test]
fn a_cut_off_that_a_gateway_has_only_inferred_is_refuted_by_one_that_reaches_the_node_and_a_majority() {
    let (well, parted) = (gateway(&[(Watched, 1, NOW)]), gateway(&[(Watched, 1, NOW), (Stopped, 100, 120)]));
    for (probed, other, is_listed) in [(true, &well, false), (true, &parted, true), (false, &well, true)] {
        let mut own = page(&[(CutOff, 100, 120), (Watched, 1, NOW)], 0);
        own.ended[0].probed = probed;

        assert_eq!(facts(&[&of_page(own), other]) == [(CutOff, 100, 120)], is_listed);
    }
}

/// Regression test: when the cluster stopped, two gateways that heard each other "failed their checks" on the word of a parted one.
#[test]
fn a_gateway_with_a_stop_refutes_the_outage_of_another_unless_it_reaches_no_node() {
    let mut accusing = of_three_nodes(page(&[(Watched, 1, NOW), (Gateway, 100, 200)], 0));
    accusing.ended[0].gateway = Some("b".into());

    for (missed, stays) in [(vec![0, 1], false), (vec![0, 1, 2], true)] {
        let mut stopped = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 100, 200)], 0));
        stopped.ended[0].nodes = missed;
        assert_eq!(facts(&[&of_page(accusing.clone()), &of_page(stopped)]).contains(&(Gateway, 100, 200)), stays);
    }
}

/// Regression test: the same while all nodes were dead, when no gateway can have missed another for reaching none.
#[test]
fn a_gateway_that_reaches_no_node_refutes_the_outage_of_another_if_none_reaches_any() {
    let mut accusing = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 121, 160), (Gateway, 100, 200)], 0));
    let mut stopped = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 120, 161)], 0));
    for entry in accusing.ended.iter_mut().chain(&mut stopped.ended) {
        match entry.kind {
            Stopped => entry.nodes = vec![0, 1, 2],
            Gateway => entry.gateway = Some("b".into()),
            _ => {}
        }
    }

    let kinds = facts(&[&of_page(accusing), &of_page(stopped)]).into_iter().map(|(kind, ..)| kind);
    assert_eq!(Vec::from_iter(kinds), [Stopped]);
}

/// Regression test: a firewall had closed a gateway's port for an hour, and the incident vanished when it was opened again.
#[test]
fn a_gateway_refutes_its_own_outage_only_if_it_has_missed_another_one_too() {
    let record = |origin: &str, missed: Option<(&str, u64)>| {
        let mut page = page(&[(Watched, 1, NOW)], 0);
        page.ended.extend(missed.map(|(other, began)| Entry {
            kind: Gateway,
            gateway: Some(other.into()),
            began: began * 1_000,
            ended: Some(200_000),
            ..Entry::default()
        }));

        let mut replica = Replica::of_gateway(origin);
        load(&mut replica, page, NOW, 0);
        replica
    };
    let accusing = record("a", Some(("b", 100)));

    assert_eq!(facts(&[&accusing, &record("b", None)]), [(Gateway, 100, 200)]);
    assert_eq!(facts(&[&accusing, &record("b", Some(("a", 103)))]), []);
    assert_eq!(facts(&[&accusing, &record("b", None), &record("c", None)]), []);
}

/// Regression test: a node failed all calls, and the page blamed its own network, because a spare got 403 for every report.
#[test]
fn a_gateway_that_is_refused_the_report_of_a_node_does_not_refute_that_it_fails_calls() {
    let mut failing = page(&[(Watched, 1, NOW), (FailingCalls, 100, 200)], 0);
    failing.ended[0].probed = true;
    let (failing, refused) = (of_page(failing), gateway(&[(Watched, 1, NOW), (Unreported, 50, NOW)]));

    assert_eq!(facts(&[&failing, &refused]), [(FailingCalls, 100, 200)]);

    let blind = gateway(&[(Watched, 1, NOW), (Down, 50, NOW)]);
    assert_eq!([&failing, &blind].map(|other| history(&[other, &refused]).in_sight.len()), [1, 0]);
}

/// Regression test: a spare had run out of open files, and its record took a real death off the list.
#[test]
fn a_gateway_neither_refutes_nor_watches_anything_while_it_cannot_make_its_checks() {
    let seen = [(Stopped, 100, 130), (Down, 100, 130), (Watched, 1, NOW)];
    let spare = gateway(&[(Unchecked, 101, 200), (Watched, 1, NOW), (Leader, 1, NOW)]);

    assert_eq!(facts(&[&gateway(&seen), &spare]), seen[..2]);
    assert!(!history(&[&spare]).watched_nodes["b"].overlaps(100_000..200_000));
}
