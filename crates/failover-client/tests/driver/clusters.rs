//! A gateway whose addresses lead to another cluster, or to other nodes.

use std::rc::Rc;

use failover_client::failover::NodeState;
use failover_client::http::Request;

use crate::gateways::{GATEWAYS, REFUSED, Repeat, always, blames_a_node, stage, stage_with, working, write};
use crate::scripted::{Reaction, Script, json};
use crate::{Stage, submit};

/// Returns the script of a gateway whose addresses lead to another cluster.
fn staging() -> Script {
    always(json(200, r#"{"status":"UP","features":["idempotency-key"],"clusterId":"staging"}"#))
}

fn foreign_nodes(stage: &Stage) -> usize {
    stage.api.snapshot().nodes.iter().filter(|node| node.foreign).count()
}

/// Regression test: the page went on asking through that gateway, and did without a sound node for as long as it was open.
#[test]
fn a_node_is_reached_around_a_gateway_that_leads_to_another_cluster() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], staging());
    stage.run(stage.api.perform_health_check());
    assert_eq!(foreign_nodes(&stage), 0);

    let (result, _, copies) = write(&mut stage, Repeat::Never);
    assert!(result.is_ok() && copies.iter().all(|copy| copy.url().starts_with(GATEWAYS[1])), "{copies:?}");
}

#[test]
fn a_dead_node_is_down_and_its_calls_do_not_go_on_to_a_gateway_that_leads_to_another_cluster() {
    let mut stage = stage();
    let without_nodes = always(json(502, r#"{"error":"node_unreachable"}"#));
    [0, 2].iter().for_each(|gateway| stage.script_url(GATEWAYS[*gateway], without_nodes.clone()));
    stage.script_url(GATEWAYS[1], staging());
    stage.run(stage.api.perform_health_check());
    assert_eq!(foreign_nodes(&stage), 0);

    let (result, _, copies) = write(&mut stage, Repeat::WithKey);
    assert!(result.is_err() && copies.iter().all(|copy| !copy.url().starts_with(GATEWAYS[1])), "{copies:?}");
}

#[test]
fn a_cluster_that_all_gateways_lead_to_is_foreign_until_the_operator_chooses_it() {
    let mut stage = stage();
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, staging()));
    stage.run(stage.api.perform_health_check());
    assert_eq!(foreign_nodes(&stage), 3);

    assert_eq!(stage.api.follow_cluster(0), Ok(()));
    stage.run(stage.api.perform_health_check());
    stage.script_url(GATEWAYS[0], always(REFUSED));
    assert!(write(&mut stage, Repeat::Never).0.is_ok() && !blames_a_node(&stage));
}

#[test]
fn a_page_that_opens_goes_around_a_gateway_that_leads_to_another_cluster_at_once() {
    assert_eq!(foreign_nodes(&stage_with([Rc::new(working), staging(), Rc::new(working)])), 0);
}

#[test]
fn a_call_does_not_go_to_a_gateway_that_leads_to_another_cluster_when_the_others_die() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], staging());
    stage.run(stage.api.perform_health_check());
    GATEWAYS[1..].iter().for_each(|gateway| stage.script_url(gateway, always(REFUSED)));

    let (.., copies) = write(&mut stage, Repeat::WithKey);
    let is_of_node_0 = |copy: &&Request| copy.url().contains("/node/0/");
    let is_sound = |copy: &Request| GATEWAYS[1..].iter().any(|gateway| copy.url().starts_with(gateway));
    assert!(copies.iter().filter(is_of_node_0).all(is_sound), "{copies:?}");
}

/// Regression test: the booking was made in the other cluster, with the token.
#[test]
fn a_call_does_not_go_to_another_cluster_through_a_gateway_that_has_not_carried_a_check_of_its_node() {
    for repeat in [Repeat::WithKey, Repeat::Never] {
        let mut stage = stage_with([Rc::new(working), staging(), Rc::new(working)]);
        stage.script_url(GATEWAYS[0], always(REFUSED));
        stage.log.requests.take();

        let api = stage.api;
        let request = api.post("/x").json(&1);
        assert_eq!(stage.run(submit(if repeat == Repeat::Never { request.once() } else { request })), Ok(()));
        let sent = stage.log.requests.take();
        let mut astray = sent.iter().filter(|request| request.url().starts_with(GATEWAYS[1]));
        assert!(astray.all(|request| request.header("Authorization").is_none()), "{repeat:?}: {sent:?}");
    }
}

#[test]
fn a_gateway_that_has_led_to_another_cluster_takes_calls_as_soon_as_it_is_repaired_and_needed() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], staging());
    stage.run(stage.api.perform_health_check());

    stage.script_url(GATEWAYS[0], Rc::new(working));
    GATEWAYS[1..].iter().for_each(|gateway| stage.script_url(gateway, always(REFUSED)));
    let (result, took_ms, _) = write(&mut stage, Repeat::WithKey);
    assert!(result.is_ok() && took_ms < 100 && !blames_a_node(&stage), "{result:?} after {took_ms} ms");
}

/// Returns the script of a gateway that reacts like this to health checks, and passes everything else on.
fn with_checks(reaction: Reaction) -> Script {
    Rc::new(move |request| if request.url().ends_with("/api/health") { reaction.clone() } else { working(request) })
}

#[test]
fn a_check_that_says_nothing_lets_a_call_through_unless_its_gateway_has_led_to_another_cluster() {
    for (reaction, has_misled) in [json(200, "{}"), json(429, ""), json(500, ""), REFUSED]
        .into_iter()
        .flat_map(|one| [(one.clone(), true), (one, false)])
    {
        let mut stage = stage();
        if has_misled {
            stage.script_url(GATEWAYS[1], staging());
            stage.script_url(GATEWAYS[0], always(json(502, r#"{"error":"node_unreachable"}"#)));
            stage.run(stage.api.perform_health_check());
        }
        // That gateway is the origin of the page too.
        [GATEWAYS[1], "/node/"].iter().for_each(|name| stage.script_url(name, with_checks(reaction.clone())));
        [0, 2].iter().for_each(|gateway| stage.script_url(GATEWAYS[*gateway], always(REFUSED)));

        let (.., copies) = write(&mut stage, Repeat::WithKey);
        let is_sent = copies.iter().any(|copy| copy.url().trim_start_matches(GATEWAYS[1]) == "/node/0/x");
        assert_eq!(is_sent, !has_misled, "{reaction:?}");
    }
}

#[test]
fn a_call_does_not_wait_for_a_gateway_that_has_led_to_another_cluster_while_another_one_is_left() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(json(502, r#"{"error":"node_unreachable"}"#)));
    stage.script_url(GATEWAYS[1], staging());
    stage.script_url(GATEWAYS[2], always(json(502, r#"{"error":"node_unreachable"}"#)));
    stage.run(stage.api.perform_health_check());
    stage.script_url(GATEWAYS[0], Rc::new(working));
    stage.advance(60_000);

    stage.script_url(GATEWAYS[0], always(REFUSED));
    stage.script_url(GATEWAYS[1], with_checks(Reaction::Hang));
    stage.script_url(GATEWAYS[2], Rc::new(working));
    let (result, took_ms, _) = write(&mut stage, Repeat::Never);
    assert!(result.is_ok() && took_ms < 100, "{result:?} after {took_ms} ms");
}

#[test]
fn a_check_that_hangs_does_not_keep_a_call_from_its_node() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(REFUSED));
    GATEWAYS[1..].iter().for_each(|gateway| stage.script_url(gateway, with_checks(Reaction::Hang)));
    assert_eq!(write(&mut stage, Repeat::Never).0, Ok(()));
}

#[test]
fn only_the_first_call_through_another_gateway_waits_for_a_health_check() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(REFUSED));
    stage.log.requests.take();
    (0..3).for_each(|_| assert!(write(&mut stage, Repeat::WithKey).0.is_ok()));

    let check = format!("{}/node/0/api/health", GATEWAYS[1]);
    assert_eq!(stage.log.requests.borrow().iter().filter(|request| request.url() == check).count(), 1);
}

/// Regression test: a dead node stayed "healthy", because another one answered at its address there.
#[test]
fn a_gateway_that_lists_the_nodes_differently_has_no_say_about_a_dead_node() {
    let mut stage = stage();
    stage.api.set_dissenting_gateways(&[GATEWAYS[1].into()]);
    let without_node_1: Script = Rc::new(|request| {
        if request.url().contains("/node/1/") { json(502, r#"{"error":"node_unreachable"}"#) } else { working(request) }
    });
    [0, 2].iter().for_each(|gateway| stage.script_url(GATEWAYS[*gateway], without_node_1.clone()));

    stage.run(stage.api.perform_health_check());
    let is_healthy: Vec<_> = stage.api.snapshot().nodes.iter().map(|node| node.state == NodeState::Healthy).collect();
    assert_eq!(is_healthy, [true, false, true]);
}

#[test]
fn a_gateway_that_lists_the_nodes_differently_still_takes_writes_when_the_others_are_dead() {
    let mut stage = stage();
    stage.api.set_dissenting_gateways(&[GATEWAYS[1].into()]);
    [0, 2].iter().for_each(|gateway| stage.script_url(GATEWAYS[*gateway], always(REFUSED)));

    let (result, _, copies) = write(&mut stage, Repeat::WithKey);
    assert!(result.is_ok() && copies.last().is_some_and(|copy| copy.url().starts_with(GATEWAYS[1])), "{copies:?}");
}
