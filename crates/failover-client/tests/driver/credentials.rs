//! Tests calls to nodes whose framework requires credentials for everything, and answers 403 where the contract has 401.

use std::rc::Rc;
use std::time::Duration;

use failover_client::failover::NodeUrl;
use failover_client::http::{Request, TransportError};
use failover_client::{ApiError, Identity, RequestBuilder};

use crate::scripted::{Reaction, Script, base, healthy, json};
use crate::{Stage, submit};

const FORBIDDEN: &str = r#"{"timestamp":1,"status":403,"error":"Forbidden","path":"/"}"#;

fn has_token(request: &Request) -> bool {
    request.header("Authorization") == Some("Bearer t")
}

/// Starts two nodes that answer like this to a signed-in user.
fn signed_in(answer: impl Fn(&Request) -> Reaction + Clone + 'static) -> Stage {
    let stage = Stage::with_scripts(2, [0, 1].map(|node| (node, healthy(answer.clone()))));
    let identity = Identity { user_id: "ana".into(), role: "USER".into(), token: Some("t".into()) };
    stage.api.set_identity(Some(identity));
    stage
}

fn read(stage: &mut Stage, access: fn(RequestBuilder) -> RequestBuilder) -> Result<(), ApiError> {
    stage.run(submit(access(stage.api.get("/api/integrated/vehicles"))))
}

/// Regression test: the session ended, and the login led to the same refusal.
#[test]
fn nodes_that_refuse_public_reads_without_credentials_receive_them_from_then_on() {
    for refusal in [401, 403] {
        let mut stage =
            signed_in(move |request| if has_token(request) { json(200, "[]") } else { json(refusal, FORBIDDEN) });
        for _ in 0..2 {
            assert_eq!(read(&mut stage, RequestBuilder::public), Ok(()));
        }
        let with_token: Vec<bool> = stage.requests().iter().map(has_token).collect();
        assert_eq!(with_token.iter().filter(|with| **with).count(), 2, "{with_token:?}");
        assert_eq!(with_token.last(), Some(&true));
        let before = stage.requests().len();
        stage.api.set_nodes(&[NodeUrl::from_normalized(base(1))]);
        assert_eq!(read(&mut stage, RequestBuilder::public), Ok(()));
        assert!(!has_token(&stage.requests()[before]), "other nodes may serve everybody");
    }
}

#[test]
fn a_request_that_is_to_be_anonymous_stays_so() {
    let mut stage = signed_in(|request| json(if has_token(request) { 200 } else { 401 }, "[]"));
    assert!(matches!(read(&mut stage, RequestBuilder::anonymous), Err(ApiError::Unauthorized { .. })));
    assert!(!stage.requests().iter().any(has_token));
}

/// Regression test: every page said that the role does not allow this, and none led to the login.
#[test]
fn a_403_without_a_reason_ends_the_session_if_even_the_users_own_list_is_refused() {
    let mut stage = signed_in(|_| json(403, FORBIDDEN));
    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Unauthorized { .. })));

    let own = |request: &Request| request.url().ends_with("/reservations/byUser/ana");
    let mut stage = signed_in(move |request| json(if own(request) { 200 } else { 403 }, FORBIDDEN));
    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Refused { status: 403, .. })));

    let mut stage = signed_in(move |request| json(if own(request) { 200 } else { 401 }, FORBIDDEN));
    let api = stage.api;
    let booking = api.post("/reservations/").json(&1);
    let refused = stage.run(submit(booking));
    assert!(matches!(refused, Err(ApiError::Refused { status: 403, .. })), "the session is valid: {refused:?}");

    let mut stage = signed_in(|_| json(403, r#"{"error":"forbidden","message":"Administrators only."}"#));
    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Refused { status: 403, .. })));
    assert_eq!(stage.requests().len(), 1, "the node itself has given a reason");
}

/// Starts so many nodes that serve a signed-in user's reads. All but the `working` one answer writes with a 401 that has no reason.
fn refusing_writes(size: usize, working: Option<usize>) -> Stage {
    let script = |node| {
        let takes_writes = working == Some(node);
        healthy(
            move |request| {
                if takes_writes || request.method() == "GET" { json(200, "[]") } else { json(401, FORBIDDEN) }
            },
        )
    };
    let stage = Stage::with_scripts(size, (0..size).map(|node| (node, script(node))));
    stage.api.set_identity(Some(Identity { user_id: "ana".into(), role: "USER".into(), token: Some("t".into()) }));
    stage
}

fn writes(stage: &Stage) -> usize {
    stage.requests().iter().filter(|request| request.method() == "POST").count()
}

/// Regression test: the second refusal was final, although the session was valid and the third node took bookings.
#[test]
fn a_write_with_a_key_that_gets_401_in_a_valid_session_goes_on_to_the_node_that_takes_it() {
    for (size, working) in [(3, 1), (3, 2), (5, 3), (5, 4)] {
        let mut stage = refusing_writes(size, Some(working));
        let booking = stage.api.post("/reservations/").json(&1).idempotency_key("k");
        assert_eq!(stage.run(submit(booking)), Ok(()), "node {working} of {size}");
    }
}

#[test]
fn a_write_that_gets_401_everywhere_in_a_valid_session_is_refused_after_five_nodes_or_two_without_a_key() {
    for (size, key, expected) in [(3, Some("k"), 3), (9, Some("k"), 5), (9, None, 2)] {
        let mut stage = refusing_writes(size, None);
        let booking = stage.api.post("/reservations/").json(&1);
        let booking = if let Some(key) = key { booking.idempotency_key(key) } else { booking };
        let refused = stage.run(submit(booking));
        assert!(matches!(refused, Err(ApiError::Refused { status: 403, .. })), "{refused:?}");
        assert_eq!(writes(&stage), expected);
    }
}

#[test]
fn a_write_that_gets_401_in_a_valid_session_is_refused_if_the_only_other_node_is_down() {
    let mut stage = refusing_writes(3, None);
    stage.script(2, Rc::new(|_| Reaction::Fail { after_ms: 1, error: TransportError::Network }));
    stage.run(stage.api.perform_health_check());
    let booking = stage.api.post("/reservations/").json(&1).idempotency_key("k");
    let refused = stage.run(submit(booking));
    assert!(matches!(refused, Err(ApiError::Refused { status: 403, .. })), "{refused:?}");
    assert!(writes(&stage) <= 4, "{}", writes(&stage));
}

/// Regression test: a firewall that banned an administrator's address also signed them out.
#[test]
fn a_web_page_with_403_ends_the_session_only_if_health_checks_still_pass() {
    const PAGE: &str = "<html>Forbidden</html>";
    let mut stage = signed_in(|_| json(403, PAGE));
    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Unauthorized { .. })));

    let mut stage = signed_in(|_| json(200, "[]"));
    assert_eq!(read(&mut stage, |read| read), Ok(()));
    (0..2).for_each(|node| stage.script(node, Rc::new(|_| json(403, PAGE))));
    let refused = read(&mut stage, |read| read);
    assert!(matches!(refused, Err(ApiError::Refused { status: 403, .. })), "{refused:?}");
}

/// Starts three nodes that have served a signed-in user. Then something answers everything with `status` in front of the `shut` ones.
fn behind_barriers(shut: &[usize], status: u16, body: &'static str) -> Stage {
    let mut stage = Stage::with_scripts(3, [0, 1, 2].map(|node| (node, healthy(|_| json(200, "[]")))));
    stage.api.set_identity(Some(Identity { user_id: "ana".into(), role: "USER".into(), token: Some("t".into()) }));
    stage.run(stage.api.perform_health_check());
    shut.iter().for_each(|node| stage.script(*node, Rc::new(move |_| json(status, body))));
    stage
}

/// Returns the results of a read, a booking and a sign-in.
fn errands(stage: &mut Stage) -> [Result<(), ApiError>; 3] {
    let api = stage.api;
    let sign_in = api.post("/api/auth/login").json(&1).public().idempotent().rate_limited();
    [api.get("/x"), api.post("/reservations/").json(&1), sign_in].map(|request| stage.run(submit(request)))
}

const BARRIERS: [(u16, &str); 4] =
    [(403, r#"{"message":"Forbidden"}"#), (401, r#"{"message":"No API key"}"#), (403, "<html>"), (401, "")];

/// Regression test: after the proxies of two nodes had got a new key, everybody was signed out, and no password was right.
#[test]
fn requests_go_around_all_nodes_whose_health_check_is_refused_like_them() {
    for (status, body) in BARRIERS {
        for shut in [[0, 1], [0, 2], [1, 2]] {
            let mut stage = behind_barriers(&shut, status, body);
            assert_eq!(errands(&mut stage), [Ok(()), Ok(()), Ok(())], "{status} {body} at {shut:?}");
        }
    }
}

#[test]
fn a_refusal_of_everybody_at_all_nodes_is_neither_the_end_of_a_session_nor_a_wrong_password() {
    for (status, body) in BARRIERS {
        let mut stage = behind_barriers(&[0, 1, 2], status, body);
        let intercepted = ApiError::Refused { status: 403, code: Some("intercepted".into()), message: None };
        assert_eq!(errands(&mut stage), [(); 3].map(|()| Err(intercepted.clone())), "{status} {body}");
        assert_eq!(stage.requests().len(), 9, "each asks each node once");
    }
}

/// Regression test: whoever opened the page outside of the company's network was told that their password was wrong.
#[test]
fn a_page_that_opens_behind_a_barrier_knows_it_by_the_web_page_that_answers_a_sign_in() {
    for (status, body, is_barrier) in
        [(403, "<html>", true), (401, "<html>", true), (403, FORBIDDEN, false), (401, "", false)]
    {
        let shut: Script = Rc::new(move |_| json(status, body));
        let mut stage = Stage::with_scripts(3, [0, 1, 2].map(|node| (node, Rc::clone(&shut))));
        let [.., sign_in] = errands(&mut stage);
        let is_intercepted =
            matches!(&sign_in, Err(ApiError::Refused { code: Some(code), .. }) if code == "intercepted");
        assert_eq!(is_intercepted, is_barrier, "{status} {body}: {sign_in:?}");
    }
}

/// Like [`behind_barriers`], after a public read. These barriers let health checks through.
fn behind_barriers_with_open_checks(shut: &[usize], status: u16, body: &'static str) -> Stage {
    let mut stage = behind_barriers(&[], status, body);
    assert_eq!(read(&mut stage, RequestBuilder::public), Ok(()));
    shut.iter().for_each(|node| stage.script(*node, healthy(move |_| json(status, body))));
    stage
}

/// Regression test: a proxy asked for its key everywhere but at `/api/health`, and signed the administrator out.
#[test]
fn a_barrier_that_lets_health_checks_through_gives_itself_away_by_refusing_a_public_read() {
    let intercepted = ApiError::Refused { status: 403, code: Some("intercepted".into()), message: None };
    for (status, body) in BARRIERS {
        let mut stage = behind_barriers_with_open_checks(&[0, 2], status, body);
        assert_eq!(errands(&mut stage), [Ok(()), Ok(()), Ok(())], "{status} {body}");

        let mut stage = behind_barriers_with_open_checks(&[0, 1, 2], status, body);
        assert_eq!(errands(&mut stage), [(); 3].map(|()| Err(intercepted.clone())), "{status} {body}");
    }
}

#[test]
fn a_session_ends_with_refusals_that_spare_public_reads_or_at_nodes_that_have_none() {
    for has_public_reads in [true, false] {
        let mut stage = behind_barriers(&[], 403, FORBIDDEN);
        let mut script = |is_session_valid: bool| {
            let answer = move |request: &Request| {
                let has_token = request.header("Authorization").is_some();
                let is_served = if has_token { is_session_valid } else { has_public_reads };
                if is_served { json(200, "[]") } else { json(403, FORBIDDEN) }
            };
            (0..3).for_each(|node| stage.script(node, healthy(answer)));
            read(&mut stage, if is_session_valid { RequestBuilder::public } else { |read| read })
        };

        assert_eq!(script(true), Ok(()));
        assert!(matches!(script(false), Err(ApiError::Unauthorized { .. })), "{has_public_reads}");
    }
}

#[test]
fn nodes_that_begin_to_require_the_token_for_public_reads_get_it_and_can_still_end_the_session() {
    let mut stage = behind_barriers_with_open_checks(&[], 403, FORBIDDEN);
    let answer = |request: &Request| {
        if request.header("Authorization").is_some() { json(200, "[]") } else { json(403, FORBIDDEN) }
    };
    (0..3).for_each(|node| stage.script(node, healthy(answer)));
    assert_eq!(read(&mut stage, RequestBuilder::public), Ok(()));

    (0..3).for_each(|node| stage.script(node, healthy(|_| json(403, FORBIDDEN))));
    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Unauthorized { .. })));
}

/// Regression test: after a rollback, travellers stayed signed in with a useless token, and were told of a firewall.
#[test]
fn a_read_that_another_version_of_the_backend_has_served_shows_no_barrier() {
    let mut stage = behind_barriers_with_open_checks(&[], 401, "");
    let earlier = |request: &Request| {
        if request.url().ends_with("/api/health") { json(200, r#"{"status":"UP"}"#) } else { json(401, "") }
    };
    (0..3).for_each(|node| stage.script(node, Rc::new(earlier)));
    stage.run(stage.api.perform_health_check());

    assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Unauthorized { .. })));
}

#[test]
fn a_session_that_the_only_open_node_refuses_has_ended() {
    for (open, shut) in [(0, [1, 2]), (2, [0, 1])] {
        let mut stage = behind_barriers(&shut, 403, FORBIDDEN);
        stage.script(open, healthy(|_| json(401, r#"{"error":"unauthorized"}"#)));
        assert!(matches!(read(&mut stage, |read| read), Err(ApiError::Unauthorized { .. })), "{open}");
    }
}

#[test]
fn a_health_check_that_hangs_after_a_refusal_does_not_prolong_a_call_beyond_its_timeout() {
    let mut stage = behind_barriers(&[], 403, FORBIDDEN);
    let answer =
        |request: &Request| if request.url().ends_with("/health") { Reaction::Hang } else { json(403, FORBIDDEN) };
    (0..3).for_each(|node| stage.script(node, Rc::new(answer)));

    let (timeout, started_at) = (Duration::from_millis(300), stage.api.now());
    assert!(read(&mut stage, |read| read.timeout(Duration::from_millis(300))).is_err());
    assert!(stage.api.now().since(started_at) <= timeout, "{:?}", stage.api.now().since(started_at));
}
