//! Several gateways in front of three nodes, of which only node 0 accepts writes.

use std::rc::Rc;

use failover_client::failover::{FailureReason, NodeState, NodeUrl};
use failover_client::http::{Request, TransportError};
use failover_client::{ApiError, Identity};

use crate::scripted::{HEALTH, Reaction, Script, json, json_with};
use crate::{Stage, submit};

pub const GATEWAYS: [&str; 3] = ["http://a.test", "http://b.test", "http://c.test"];
pub const REFUSED: Reaction = Reaction::Fail { after_ms: 1, error: TransportError::Network };

pub fn always(reaction: Reaction) -> Script {
    Rc::new(move |_| reaction.clone())
}

pub fn working(request: &Request) -> Reaction {
    match request.method() {
        "GET" => json(200, HEALTH),
        _ if request.url().contains("/node/0/") => json(200, "{}"),
        _ => json(503, r#"{"error":"not_leader"}"#),
    }
}

pub fn stage() -> Stage {
    stage_with(GATEWAYS.map(|_| Rc::new(working) as Script))
}

/// Returns a stage whose gateways have responded like this from the beginning.
pub fn stage_with(scripts: [Script; 3]) -> Stage {
    let nodes = ["/node/0", "/node/1", "/node/2"].map(NodeUrl::from_normalized);
    let mut stage = Stage::new(0);
    GATEWAYS.iter().zip(scripts).for_each(|(gateway, script)| stage.script_url(gateway, script));
    stage.api.use_gateways(&GATEWAYS.map(String::from), &nodes);
    stage.api.set_nodes(&nodes);
    stage.api.set_identity(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
    stage.advance(3_000);
    stage
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Repeat {
    WithKey,
    Never,
}

/// Sends a write, and returns its result, its duration in milliseconds, and the copies that were sent.
pub fn write(stage: &mut Stage, repeat: Repeat) -> (Result<(), ApiError>, u64, Vec<Request>) {
    let (api, began) = (stage.api, stage.api.now());
    let request = api.post("/x").json(&1);
    let result = stage.run(submit(if repeat == Repeat::Never { request.once() } else { request }));
    let copies = stage.requests().into_iter().filter(|request| request.method() == "POST").collect();
    (result, api.now().since(began).as_millis() as u64, copies)
}

pub fn blames_a_node(stage: &Stage) -> bool {
    stage.api.journal_since(0).iter().any(|entry| entry.event.new_state().is_some_and(|to| to != NodeState::Healthy))
}

#[test]
fn each_node_is_reached_through_its_own_gateway() {
    let stage = stage();
    let mut urls: Vec<String> = stage.log.requests.borrow().iter().map(|request| request.url().to_owned()).collect();
    urls.sort();
    urls.dedup();
    assert_eq!(urls, [0, 1, 2].map(|node| format!("{}/node/{node}/api/health", GATEWAYS[node])));
}

#[test]
fn a_write_reaches_the_leader_whose_gateway_is_dead_or_frozen_and_only_the_gateway_is_blamed() {
    let of_its_proxy = [json(502, "<html>Bad Gateway</html>"), json(503, "no healthy upstream"), json(521, "")];
    let failures = [&[REFUSED, Reaction::Hang][..], &of_its_proxy].concat();
    for (failure, repeat) in failures.iter().flat_map(|f| [(f, Repeat::WithKey), (f, Repeat::Never)]) {
        let mut stage = stage();
        stage.script_url(GATEWAYS[0], always(failure.clone()));
        let (result, took_ms, copies) = write(&mut stage, repeat);
        assert!(result.is_ok() && took_ms < 400, "{failure:?} {repeat:?}: {result:?} after {took_ms} ms");
        assert_eq!(copies.len(), if repeat == Repeat::Never { 1 } else { 2 });
        assert!(copies.iter().all(|copy| copy.header("Idempotency-Key") == copies[0].header("Idempotency-Key")));
        stage.advance(3_000);
        assert_eq!(stage.api.unreachable_gateways(), [GATEWAYS[0]]);
        assert!(!blames_a_node(&stage), "{failure:?} {repeat:?}");

        stage.script_url(GATEWAYS[0], Rc::new(working));
        stage.advance(13_000);
        assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
    }
}

#[test]
fn the_leader_is_reached_around_a_gateway_that_lives_but_reaches_no_node_and_a_dead_node_is_checked_through_each() {
    let without = |path: &'static str| -> Script {
        Rc::new(move |request| match request.url().contains(path) {
            true => json(502, r#"{"error":"node_unreachable"}"#),
            false => working(request),
        })
    };
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], without("/node/"));
    let (result, took_ms, _) = write(&mut stage, Repeat::WithKey);
    assert!(result.is_ok() && took_ms < 100, "{result:?} after {took_ms} ms");
    stage.advance(60_000);
    assert!(!blames_a_node(&stage));
    let (result, ..) = write(&mut stage, Repeat::Never);
    assert!(result.is_ok(), "a write without a key takes the same way: {result:?}");

    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, without("/node/2/")));
    stage.log.requests.take();
    assert!(stage.run(stage.api.probe_node(2)).is_ok_and(|check| check.is_some_and(|check| check.result.is_err())));
    assert_eq!(stage.log.requests.take().iter().filter(|request| request.url().contains("/node/2/")).count(), 3);
}

#[test]
fn a_write_without_a_key_is_not_sent_again_when_its_gateway_dies_with_it() {
    let mut stage = stage();
    let is_dead = std::cell::Cell::new(false);
    let dying = move |request: &Request| {
        is_dead.set(is_dead.get() || request.method() == "POST");
        if is_dead.get() { REFUSED } else { working(request) }
    };
    stage.script_url(GATEWAYS[0], Rc::new(dying));
    let (result, _, copies) = write(&mut stage, Repeat::Never);
    assert!(matches!(result, Err(ApiError::OutcomeUnknown { .. })), "{result:?}");
    assert_eq!(copies.len(), 1);
}

#[test]
fn a_refusal_of_a_second_copy_does_not_prove_that_nothing_was_applied() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(REFUSED));
    let refusing = |request: &Request| match request.method() {
        "GET" => working(request),
        _ => json(503, r#"{"error":"not_leader"}"#),
    };
    GATEWAYS[1..].iter().for_each(|gateway| stage.script_url(gateway, Rc::new(refusing)));
    let (result, ..) = write(&mut stage, Repeat::WithKey);
    assert!(matches!(result, Err(ApiError::OutcomeUnknown { .. })), "{result:?}");
}

#[test]
fn a_node_that_hangs_behind_a_working_gateway_is_blamed_and_the_gateway_is_not() {
    let mut stage = stage();
    let hanging =
        |request: &Request| if request.url().contains("/node/0/") { Reaction::Hang } else { working(request) };
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, Rc::new(hanging)));
    let api = stage.api;
    assert!(stage.run(submit(api.get("/x").public())).is_ok());
    stage.run(api.perform_health_check());
    stage.advance(5_000);
    assert!(!api.snapshot().nodes[0].state.usable());
    assert_eq!(api.unreachable_gateways(), [""; 0]);
}

#[test]
fn a_node_for_which_a_plain_web_server_responds_with_502_is_blamed_and_that_server_is_not() {
    let mut stage = stage();
    let failing = |request: &Request| if request.url().contains("/node/0/") { json(502, "") } else { working(request) };
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, Rc::new(failing)));
    stage.run(stage.api.perform_health_check());
    stage.advance(5_000);

    assert!(!stage.api.snapshot().nodes[0].state.usable());
    assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
}

#[test]
fn a_gateway_that_marks_its_responses_is_lost_while_a_proxy_responds_to_everything_with_one_error_that_is_no_429() {
    for (status, is_lost) in [(404, true), (403, true), (500, true), (429, false)] {
        let mut stage = stage();
        stage.script_url(GATEWAYS[0], always(json_with(200, HEALTH, "x-node-list", 1)));
        stage.run(stage.api.perform_health_check());

        stage.script_url(GATEWAYS[0], always(json(status, "from the proxy")));
        stage.run(stage.api.perform_health_check());
        stage.advance(3_000);
        assert_eq!(stage.api.unreachable_gateways().len(), usize::from(is_lost), "{status}");
        assert!(!is_lost || (write(&mut stage, Repeat::Never).0.is_ok() && !blames_a_node(&stage)), "{status}");

        stage.script_url(GATEWAYS[0], Rc::new(working));
        stage.advance(13_000);
        assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
    }
}

/// Responds like a gateway that marks its responses, behind a proxy that gives this reaction for the `intercepted` paths.
fn behind_proxy(intercepted: &'static str, reaction: Reaction) -> Script {
    Rc::new(move |request| match working(request) {
        _ if request.url().contains(intercepted) => reaction.clone(),
        Reaction::Answer { status, body, .. } if request.url().contains("/node/") => {
            json_with(status, &body, "x-node-list", 1)
        }
        other => other,
    })
}

fn marking() -> Script {
    behind_proxy("/nothing", REFUSED)
}

/// Regression test: the nodes were "down", although the other gateways reached them.
#[test]
fn nodes_are_reached_around_a_gateway_whose_proxy_lets_only_its_probes_through() {
    // A browser withholds an error page that has no CORS headers.
    for (reaction, is_write_resent) in
        [(json(503, ""), true), (REFUSED, true), (json(403, ""), false), (json(404, ""), false)]
    {
        let mut stage = stage();
        GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, marking()));
        stage.run(stage.api.perform_health_check());
        stage.script_url(GATEWAYS[0], behind_proxy("/node/", reaction));

        if is_write_resent {
            let (result, took_ms, _) = write(&mut stage, Repeat::WithKey);
            assert!(result.is_ok() && took_ms < 100, "{result:?} after {took_ms} ms");
        }
        stage.advance(60_000);
        assert!(write(&mut stage, Repeat::Never).0.is_ok() && !blames_a_node(&stage));
    }
}

#[test]
fn a_gateway_whose_proxy_has_never_let_a_node_answer_is_taken_to_mark_its_responses_like_the_others() {
    let mut stage = stage_with([behind_proxy("/node/", json(503, "")), marking(), marking()]);
    stage.advance(60_000);
    assert!(stage.api.snapshot().nodes[0].state.usable() && write(&mut stage, Repeat::Never).0.is_ok());
}

#[test]
fn a_server_that_has_never_marked_a_response_is_not_lost_because_its_probe_gets_the_same_error_as_a_call() {
    let mut stage = stage_with([always(json(404, "")), marking(), marking()]);
    stage.advance(60_000);
    assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
}

/// Regression test: the check of the page's own connection made the gateway seem to be a plain web server.
#[test]
fn a_gateway_is_known_to_mark_its_responses_although_those_to_other_paths_than_a_nodes_have_no_mark() {
    let mut stage = stage();
    let unreachable = json_with(502, r#"{"error":"node_unreachable"}"#, "x-node-list", 1);
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, behind_proxy("/node/", unreachable.clone())));
    stage.run(stage.api.perform_health_check());

    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, behind_proxy("/node/", REFUSED)));
    stage.advance(10_000);

    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, marking()));
    stage.script_url(GATEWAYS[0], behind_proxy("/node/", json(403, "")));
    stage.advance(60_000);
    let (result, ..) = write(&mut stage, Repeat::Never);
    assert!(result.is_ok(), "{result:?}");
}

#[test]
fn a_write_that_the_firewalls_of_all_gateways_forbid_is_refused_and_not_of_unknown_outcome() {
    let mut stage = stage();
    // Only the refusal at the page's own origin can be read.
    for (gateway, reaction) in GATEWAYS.into_iter().zip([json(403, "{}"), REFUSED, REFUSED]) {
        stage.script_url(gateway, behind_proxy("/x", reaction));
    }
    stage.run(stage.api.perform_health_check());

    let (result, ..) = write(&mut stage, Repeat::WithKey);
    assert!(matches!(result, Err(ApiError::Refused { status: 403, .. })), "{result:?}");
}

#[test]
fn a_404_of_a_node_does_not_count_against_a_plain_web_server_whose_probes_get_404_too() {
    let mut stage = stage();
    let missing =
        |request: &Request| if request.url().ends_with("/api/health") { working(request) } else { json(404, "{}") };
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, Rc::new(missing)));
    let (result, _, copies) = write(&mut stage, Repeat::WithKey);
    assert!(matches!(result, Err(ApiError::Refused { status: 404, .. })), "{result:?}");
    assert!(copies.iter().all(|copy| copy.url() == copies[0].url()));

    stage.advance(60_000);
    assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
}

#[test]
fn a_gateway_that_is_full_passes_even_a_write_without_a_key_to_the_next() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(json(503, r#"{"error":"gateway_busy"}"#)));
    let (result, _, copies) = write(&mut stage, Repeat::Never);
    assert_eq!((result, copies.last().map(Request::url)), (Ok(()), Some("http://b.test/node/0/x")));
    assert!(!blames_a_node(&stage));
}

/// Regression test: the browser reports its refusal of the preflight like a dead node, and no booking was made in 45 s.
#[test]
fn a_write_goes_around_a_full_gateway_that_refuses_even_the_preflight() {
    for repeat in [Repeat::WithKey, Repeat::Never] {
        let mut stage = stage();
        let full = |request: &Request| {
            if request.headers().count() == 0 { json(503, r#"{"error":"gateway_busy"}"#) } else { REFUSED }
        };
        stage.script_url(GATEWAYS[0], Rc::new(full));
        let (result, took_ms, _) = write(&mut stage, repeat);
        assert!(result.is_ok() && took_ms < 100, "{repeat:?}: {result:?} after {took_ms} ms");
        assert!(!blames_a_node(&stage) && stage.api.unreachable_gateways().is_empty());
    }
}

/// Regression test: the page said that its own connection might be down.
#[test]
fn the_fault_is_not_local_while_one_gateway_is_full_and_the_others_are_dead() {
    for (full, death) in GATEWAYS.into_iter().flat_map(|full| [(full, REFUSED), (full, Reaction::Hang)]) {
        let mut stage = stage();
        for gateway in GATEWAYS.iter().chain(&["/node/", "/healthz"]) {
            stage.script_url(gateway, always(death.clone()));
        }
        stage.script_url(full, always(json(503, r#"{"error":"gateway_busy"}"#)));
        let api = stage.api;
        assert!(stage.run(submit(api.get("/x"))).is_err());
        stage.advance(3_000);

        assert_eq!(api.snapshot().local_fault, None, "{full}");
    }
}

#[test]
fn a_read_finds_that_a_gateway_is_back_while_the_others_are_full() {
    let mut stage = stage();
    for gateway in GATEWAYS.iter().chain(&["/node/", "/healthz"]) {
        stage.script_url(gateway, always(json(503, r#"{"error":"gateway_busy"}"#)));
    }
    stage.script_url(GATEWAYS[1], always(REFUSED));
    let api = stage.api;
    assert!(stage.run(submit(api.get("/x"))).is_err());

    stage.script_url(GATEWAYS[1], Rc::new(working));
    assert!(stage.run(submit(api.get("/x"))).is_ok());
}

#[test]
fn without_any_gateway_the_fault_is_local_and_the_token_has_gone_nowhere_else() {
    let mut stage = stage();
    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, always(REFUSED)));
    let api = stage.api;
    assert!(stage.run(submit(api.get("/x"))).is_err());
    stage.advance(3_000);
    assert!(api.snapshot().local_fault.is_some());
    let is_configured = |url: &str| url.starts_with('/') || GATEWAYS.iter().any(|gateway| url.starts_with(gateway));
    assert!(stage.log.requests.borrow().iter().all(|request| is_configured(request.url())));

    GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, Rc::new(working)));
    assert!(stage.run(submit(api.get("/x"))).is_ok());
    stage.advance(100);
    assert_eq!(api.unreachable_gateways(), [""; 0]);
}

#[test]
fn the_leader_is_reached_around_gateways_on_the_other_side_of_a_partition() {
    for parted in [&GATEWAYS[..1], &GATEWAYS[..2]] {
        let mut stage = stage();
        let hanging =
            |request: &Request| if request.url().contains("/node/0/") { Reaction::Hang } else { working(request) };
        parted.iter().for_each(|gateway| stage.script_url(gateway, Rc::new(hanging)));
        stage.run(stage.api.perform_health_check());
        stage.advance(30_000);

        let (result, took_ms, _) = write(&mut stage, Repeat::Never);
        assert!(result.is_ok() && took_ms < 100, "{parted:?}: {result:?} after {took_ms} ms");
    }
}

#[test]
fn the_way_around_a_partition_stays_with_its_node_when_the_list_is_reordered() {
    let mut stage = stage();
    let hanging =
        |request: &Request| if request.url().contains("/node/0/") { Reaction::Hang } else { working(request) };
    [0, 2].iter().for_each(|parted| stage.script_url(GATEWAYS[*parted], Rc::new(hanging)));
    stage.run(stage.api.perform_health_check());
    stage.advance(30_000);

    let reordered = ["/node/2", "/node/1", "/node/0"].map(NodeUrl::from_normalized);
    stage.api.use_gateways(&GATEWAYS.map(String::from), &reordered);
    let (result, took_ms, _) = write(&mut stage, Repeat::Never);
    assert!(result.is_ok() && took_ms < 100, "{result:?} after {took_ms} ms");
}

#[test]
fn a_gateway_that_carries_no_request_is_found_lost_as_soon_as_that_is_asked_for() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[2], always(REFUSED));
    for (asked, lost) in [(GATEWAYS[1], &[][..]), (GATEWAYS[2], &GATEWAYS[2..])] {
        stage.api.probe_gateway(asked);
        stage.advance(100);
        assert_eq!(stage.api.unreachable_gateways(), lost);
    }
}

/// Regression test: the page of a site with a single gateway panicked when its record did not arrive.
#[test]
fn no_gateway_is_probed_at_a_site_that_lists_none() {
    let mut stage = Stage::new(0);
    stage.api.probe_gateway(GATEWAYS[0]);
    stage.advance(100);
    assert!(stage.requests().is_empty());
}

#[test]
fn a_lost_gateway_is_found_again_as_soon_as_that_is_asked_for() {
    let mut stage = stage();
    stage.script_url(GATEWAYS[0], always(REFUSED));
    stage.run(stage.api.perform_health_check());
    stage.advance(5_000);
    stage.script_url(GATEWAYS[0], Rc::new(working));
    stage.advance(100);
    assert_eq!(stage.api.unreachable_gateways(), [GATEWAYS[0]]);

    stage.api.probe_unreachable_gateways();
    stage.advance(100);
    assert_eq!(stage.api.unreachable_gateways(), [""; 0]);
}

/// Regression test: an entry was forgotten at a spare, and a node that had crashed was "out of service", without an alert.
#[test]
fn a_dead_node_is_not_out_of_service_because_a_gateway_says_so_that_was_only_asked_for_a_second_opinion() {
    const UNREACHABLE: &str = r#"{"error":"node_unreachable"}"#;
    for (marking, is_out) in [(0, true), (2, false)] {
        let mut stage = stage();
        GATEWAYS.iter().for_each(|gateway| stage.script_url(gateway, always(json(502, UNREACHABLE))));
        stage.script_url(GATEWAYS[marking], always(json_with(502, UNREACHABLE, "X-Node-Maintenance", true)));
        stage.run(stage.api.perform_health_check());
        assert_eq!(stage.api.in_maintenance().iter().any(|(node, ..)| *node == 0), is_out);
    }
}

/// Regression test: the advice for a dead node became "restart", because the 503 of the spare looked like a frozen node's proxy.
#[test]
fn a_dead_node_fails_as_its_gateway_says_although_the_others_do_not_list_it_or_are_full() {
    for error in ["node_not_listed", "gateway_busy"] {
        let mut stage = stage();
        let declining = always(json(503, &format!(r#"{{"error":"{error}"}}"#)));
        GATEWAYS.iter().chain(&["/node/"]).for_each(|gateway| stage.script_url(gateway, declining.clone()));
        stage.script_url(GATEWAYS[0], always(json(502, r#"{"error":"node_unreachable"}"#)));

        let check = stage.run(stage.api.probe_node(0)).unwrap().unwrap();
        assert_eq!(check.result, Err(FailureReason::Status(502)), "{error}");
    }
}
