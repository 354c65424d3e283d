use super::*;

/// Regression test: the summary had no advice for 13 s while the list said that all nodes were down.
#[test]
fn a_suspect_node_that_gives_no_report_is_lost_once_the_gateways_call_it_down() {
    let now = Timestamp::ZERO;
    let mut evidence = Evidence::default();
    evidence.learn(NodeFacts {
        state: NodeState::Suspect,
        reason: Some(FailureReason::Silent),
        ..NodeFacts::default()
    });
    evidence.hear(Reply::Silent, Duration::from_secs(5), true, now);

    for (is_down, contact) in [(false, Contact::Doubtful), (true, Contact::Lost)] {
        evidence.review_contact(OnRecord { is_down, ..OnRecord::default() }, now);
        assert_eq!(evidence.contact(), contact);
    }
    assert_eq!(evidence.failure(), Some(FailureReason::Silent));
}

/// Returns the evidence after 30 s in which every check got 503 and every request for a report 404.
fn refusing_checks(state: NodeState, on_record: OnRecord) -> Evidence {
    let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
    for now in (1..=30).map(|second| Timestamp::from_millis(second * 1_000)) {
        facts.record_check(Err(FailureReason::Status(503)), now, now);
        evidence.learn(NodeFacts { state, ..facts });
        evidence.hear(Reply::Unsupported, Duration::ZERO, true, now);
        evidence.review_contact(on_record, now);
    }
    evidence
}

#[test]
fn a_404_does_not_make_a_failed_node_one_that_merely_drops_out() {
    assert_eq!(refusing_checks(NodeState::Failed, OnRecord::default()).contact(), Contact::Lost);
}

#[test]
fn a_node_without_reports_that_a_page_still_uses_fails_its_checks_if_the_gateways_call_it_down() {
    for is_down in [false, true] {
        let evidence = refusing_checks(NodeState::Suspect, OnRecord { is_down, ..OnRecord::default() });
        assert_eq!((evidence.contact(), evidence.fails_only_checks()), (Contact::Irregular, is_down));
    }
}

#[test]
fn a_frozen_node_that_wakes_is_lost_again_only_if_a_further_request_goes_unanswered() {
    let second = |second: u64| Timestamp::from_millis(second * 1_000);
    let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
    let mut time_out = |evidence: &mut Evidence, at| {
        facts.record_check(Err(FailureReason::TimedOut), second(at - 3), second(at));
        evidence.learn(facts);
        evidence.review_contact(OnRecord::default(), second(at));
    };
    time_out(&mut evidence, 4);
    time_out(&mut evidence, 7);
    assert_eq!(evidence.contact(), Contact::Lost);

    for (at, took_ms) in [(8, 900), (9, 5)] {
        evidence.hear(Reply::Unsupported, Duration::from_millis(took_ms), true, second(at));
        evidence.review_contact(OnRecord::default(), second(at));
    }
    assert_eq!(evidence.contact(), Contact::Irregular);

    evidence.hear(Reply::Silent, Duration::from_secs(5), true, second(14));
    time_out(&mut evidence, 14);
    assert_eq!(evidence.contact(), Contact::Lost);
}

/// Regression test: a frozen node of an older backend was to be started, and had been down since it became healthy.
#[test]
fn a_node_that_only_its_peers_miss_may_be_frozen_until_something_answers_in_its_place() {
    let second = |second: u64| Timestamp::from_millis(second * 1_000);
    let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
    let mut review = |checked_at, at, is_missed| {
        facts.record_check(Ok(&failover::HealthReport::default()), second(checked_at), second(checked_at));
        evidence.learn(facts);
        evidence.review_peers(Some(is_missed));
        evidence.review_contact(OnRecord::default(), second(at));
        (evidence.contact(), evidence.failure(), evidence.fell_silent(second(at)))
    };

    review(1, 1, false);
    assert_eq!(review(5, 8, true), (Contact::Lost, Some(FailureReason::Silent), None));
    assert_eq!(review(9, 9, true), (Contact::Lost, None, None));
}

/// Regression test: it was back for 3 s when its check timed out, and so became "unstable".
#[test]
fn a_node_that_its_peers_miss_is_not_brought_back_by_a_late_answer_from_before() {
    let second = |second: u64| Timestamp::from_millis(second * 1_000);
    let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
    facts.record_check(Ok(&failover::HealthReport::default()), second(1), second(1));
    evidence.hear(Reply::Unsupported, SLOW_FROM, true, second(1));

    for (at, is_missed) in [(1, false), (4, true), (7, true)] {
        if at == 7 {
            facts.record_check(Err(FailureReason::TimedOut), second(5), second(7));
        }
        evidence.learn(facts);
        evidence.review_peers(Some(is_missed));
        evidence.review_contact(OnRecord::default(), second(at));
        assert_eq!(evidence.contact() == Contact::Lost, is_missed, "at {at} s");
    }
}

/// Regression test: a frozen node of an older backend woke, was down again for 2 s, and so became "unstable".
#[test]
fn a_node_that_says_nothing_about_itself_is_back_only_when_its_peers_cease_to_miss_it() {
    let second = |second: u64| Timestamp::from_millis(second * 1_000);
    let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
    let is_lost_at = |evidence: &mut Evidence, facts, at, is_missed| {
        evidence.learn(facts);
        evidence.review_peers(Some(is_missed));
        evidence.review_contact(OnRecord::default(), second(at));
        evidence.contact() == Contact::Lost
    };

    facts.record_check(Ok(&failover::HealthReport::default()), second(1), second(1));
    assert!(!is_lost_at(&mut evidence, facts, 1, false));
    for at in [5, 8, 11] {
        facts.record_check(Err(FailureReason::TimedOut), second(at - 3), second(at));
        is_lost_at(&mut evidence, facts, at, true);
    }

    evidence.hear(Reply::Unsupported, SLOW_FROM, true, second(12));
    assert!(is_lost_at(&mut evidence, facts, 12, true));
    facts.record_check(Ok(&failover::HealthReport::default()), second(13), second(13));
    assert!(is_lost_at(&mut evidence, facts, 13, true));
    assert!(!is_lost_at(&mut evidence, facts, 14, false));
}
