//! Tests shared reads, second opinions, writes that survive a reload, control fetches and remaining attempts.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use failover_client::failover::{Duration, Target};
use failover_client::http::TransportError;
use failover_client::{ApiError, Identity, PendingWrite, RequestBuilder, WriteStore};

use crate::scripted::{HEALTH, Reaction, Script, base, healthy, healthy_with, in_turn, json, json_with};
use crate::{Stage, ask, submit};

pub fn identify(stage: &Stage) {
    let identity = Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) };
    stage.api.set_identity(Some(identity));
}

#[test]
fn identical_reads_at_the_same_time_are_one_request_and_every_caller_gets_the_answer() {
    let mut stage = Stage::new(1);
    identify(&stage);
    let api = stage.api;
    let calls: Vec<_> = (0..5).map(|_| stage.start(ask(api.get("/x")))).collect();
    let other = stage.start(ask(api.get("/y")));
    stage.advance(50);
    assert!(calls.iter().chain([&other]).all(|call| call.borrow().as_ref().is_some_and(Result::is_ok)));
    assert_eq!(stage.requests().len(), 2);
    let again = stage.start(ask(api.get("/x")));
    stage.advance(50);
    assert!(again.borrow().is_some());
    assert_eq!(stage.requests().len(), 3, "completed responses are not reused");
}

#[test]
fn a_read_after_a_write_does_not_join_one_from_before_it() {
    let mut stage = Stage::new(1);
    identify(&stage);
    stage.script(
        0,
        Rc::new(move |request| match (request.url().ends_with("/api/health"), request.method()) {
            (true, _) => json(200, HEALTH),
            (_, "GET") => Reaction::Answer { after_ms: 100, status: 200, header: None, body: "{}".into() },
            _ => json(201, "{}"),
        }),
    );
    let api = stage.api;
    let before = stage.start(ask(api.get("/list")));
    stage.run(async move {
        let write = api.post("/list").json(&1);
        assert!(ask(write).await.is_ok());
    });
    let after = stage.start(ask(api.get("/list")));
    stage.advance(300);
    assert!(before.borrow().is_some() && after.borrow().is_some());
    let reads = stage.requests().iter().filter(|request| request.method() == "GET").count();
    assert_eq!(reads, 2);
}

/// Regression test: the text of a proxy erased what the node had reported, and bookings were sent without their keys.
#[test]
fn a_text_in_place_of_a_health_report_erases_nothing() {
    let mut stage = Stage::new(1);
    let features = |stage: &Stage| {
        let node = stage.api.snapshot().nodes.remove(0);
        node.health.map(|health| health.features.idempotency_key)
    };
    stage.advance(100);
    assert_eq!(features(&stage), Some(true));
    stage.script(0, Rc::new(|_| json(200, "ok")));
    stage.advance(15_000);
    assert_eq!(features(&stage), Some(true));
}

#[test]
fn a_shared_read_goes_on_until_the_last_of_its_callers_leaves() {
    let mut stage = Stage::new(1);
    identify(&stage);
    stage.script(0, healthy_with(Reaction::Hang));
    let api = stage.api;
    let mut handles = Vec::new();
    for _ in 0..2 {
        let call = Box::pin(ask(api.get("/x")));
        let (task, handle) = futures_util::future::abortable(call);
        stage.start(task);
        handles.push(handle);
    }
    stage.advance(50);
    handles[0].abort();
    stage.advance(10);
    assert_eq!(api.in_flight(), (1, 1), "the other caller still waits");
    handles[1].abort();
    stage.advance(10);
    assert_eq!(api.in_flight(), (0, 0));
    assert_eq!(stage.requests().len(), 1);
}

#[test]
fn a_401_of_a_node_that_did_not_issue_the_token_is_confirmed_by_a_second_one() {
    let mut stage = Stage::new(3);
    identify(&stage);
    // Node 0 has lost its keys, but the other nodes accept the token.
    stage.script(0, healthy_with(json(401, r#"{"message":"unknown token"}"#)));
    let api = stage.api;
    let result = stage.run(ask(api.get("/x")));
    assert_eq!(result.map(|delivered| delivered.status()), Ok(200));
    assert_eq!(stage.requests().len(), 2);

    (1..3).for_each(|node| stage.script(node, healthy_with(json(401, r#"{"message":"over"}"#))));
    let result: Result<(), ApiError> = stage.run(submit(api.get("/x")));
    assert_eq!(result, Err(ApiError::Unauthorized { message: Some("over".into()) }));
}

/// Regression test: while a reverse proxy answered 404 in place of the first node, every request failed, although the other
/// nodes were healthy.
#[test]
fn a_refusal_from_an_address_that_never_reported_its_health_is_confirmed_by_a_node_that_did() {
    for status in [401, 403, 404] {
        let proxy: Script = Rc::new(move |_| json(status, "<html>"));
        let mut stage = Stage::with_scripts(3, [(0, proxy)]);
        let api = stage.api;
        let read = api.get("/x").public();
        let result = stage.run(ask(read));
        assert_eq!(result.map(|delivered| delivered.status()), Ok(200), "{status}");
        assert_eq!(stage.requests().len(), 2, "{status}");
    }
}

/// Regression test: nobody could book for as long as the proxy of the node in use denied everything.
#[test]
fn a_403_that_is_no_json_is_confirmed_by_one_other_node() {
    let cases =
        [("RBAC: access denied", 1, 200, 2), ("", 1, 200, 2), ("<html>", 3, 403, 2), (r#"{"status":403}"#, 1, 403, 1)];
    for (body, denying, status, requests) in cases {
        let mut stage = Stage::new(3);
        (0..denying).for_each(|node| stage.script(node, healthy_with(json(403, body))));
        let write = stage.api.post("/reservations/").json(&1);
        let answered = stage.run(write.send()).map(|response| response.status());
        assert_eq!((answered.ok(), stage.requests().len()), (Some(status), requests), "{body}");
    }
}

/// Regression test: nobody could sign in for as long as the proxy of the node in use answered everything with 401.
#[test]
fn a_plain_refusal_of_a_sign_in_is_confirmed_only_if_the_health_check_has_met_with_it_too() {
    for status in [401, 403] {
        for (denies_everything, expected) in [(true, (200, 2)), (false, (status, 1))] {
            let mut stage = Stage::new(3);
            let proxy: Script = Rc::new(move |_| json(status, ""));
            stage.script(0, if denies_everything { proxy } else { healthy_with(json(status, "")) });
            stage.advance(40_000);

            let sign_in = stage.api.post("/login").json(&1).public().idempotent().rate_limited();
            let answered = stage.run(sign_in.send()).map(|response| response.status());
            assert_eq!((answered.unwrap(), stage.requests().len()), expected, "{status}");
        }
    }
}

#[derive(Clone, Default)]
struct Memory(Rc<RefCell<Option<String>>>);

impl WriteStore for Memory {
    fn load(&self) -> Option<String> {
        self.0.borrow().clone()
    }

    fn save(&self, text: &str) {
        *self.0.borrow_mut() = Some(text.to_owned());
    }
}

#[test]
fn a_write_under_way_is_offered_again_after_a_reload_and_goes_out_with_its_own_key() {
    let memory = Memory::default();
    let mut before = Stage::new(1);
    identify(&before);
    before.api.store_writes_in(Box::new(memory.clone()));
    before.script(0, healthy_with(Reaction::Hang));
    let api = before.api;
    before.start(async move {
        let write = api.post("/reservations/").json(&1);
        ask(write).await
    });
    before.advance(50);
    let sent = before.requests()[0].clone();

    // The page is reloaded.
    let mut after = Stage::new(1);
    after.script(0, healthy_with(json(201, "{}")));
    identify(&after);
    after.api.store_writes_in(Box::new(memory.clone()));
    let api = after.api;
    let pending = api.pending_writes();
    assert_eq!(pending.len(), 1);
    let write = pending[0].clone();
    assert!(after.run(async move { api.resume_write(&write).await }).is_ok());
    let again = after.requests()[0].clone();
    assert_eq!((again.header("Idempotency-Key"), again.body()), (sent.header("Idempotency-Key"), sent.body()));
    assert!(again.header("Idempotency-Key").is_some());
    assert!(api.pending_writes().is_empty());
    assert_eq!(memory.load().as_deref(), Some("[]"));
}

#[test]
fn a_write_that_was_answered_is_not_kept_whatever_the_answer() {
    let mut stage = Stage::new(1);
    identify(&stage);
    let memory = Memory::default();
    stage.api.store_writes_in(Box::new(memory.clone()));
    stage.script(0, healthy_with(json(409, r#"{"error":"taken"}"#)));
    let api = stage.api;
    let write = api.post("/reservations/").json(&1);
    assert!(stage.run(ask(write)).is_ok());
    assert!(api.pending_writes().is_empty());
}

#[test]
fn when_every_node_fails_the_pages_own_origin_is_asked_and_decides_whose_fault_it_is() {
    for reached in [false, true] {
        let mut stage = Stage::new(3);
        let refuse: Script = Rc::new(|_| Reaction::Fail { after_ms: 1, error: TransportError::Network });
        (0..3).for_each(|node| stage.script(node, Rc::clone(&refuse)));
        let asked = Rc::new(Cell::new(0));
        let count = Rc::clone(&asked);
        stage.script_url(
            "/config.json",
            Rc::new(move |request| {
                assert!(request.headers().count() == 0);
                count.set(count.get() + 1);
                if reached { json(404, "") } else { Reaction::Fail { after_ms: 1, error: TransportError::Network } }
            }),
        );
        let api = stage.api;
        assert!(stage.run(ask(api.get("/x"))).is_err());
        stage.advance(2_000);
        assert!(asked.get() >= 1);
        assert_eq!(api.snapshot().local_fault.is_some(), !reached);
        assert_eq!(api.in_flight(), (0, 0));
    }
}

#[test]
fn the_loser_of_a_hedge_is_taken_back_after_two_seconds() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(Reaction::Hang));
    let api = stage.api;
    let read = move || api.get("/x").public();
    assert!(stage.run(ask(read())).is_ok());
    assert_eq!(stage.log.dropped.get(), 0);
    assert_eq!(api.in_flight(), (1, 0), "the losing request continues without a caller");
    stage.advance(2_100);
    assert_eq!(stage.log.dropped.get(), 1);
    assert_eq!(api.in_flight(), (1, 1), "only the trial of the silent node is left");
}

#[test]
fn whoever_waits_for_a_check_of_a_node_that_is_taken_out_is_not_left_waiting() {
    let mut stage = Stage::new(2);
    stage.script(1, Rc::new(|_| Reaction::Hang));
    let api = stage.api;
    let check = stage.start(async move { api.probe_node(1).await });
    stage.advance(10);
    let first = [failover_client::failover::NodeUrl::from_normalized(base(0))];
    api.set_nodes(&first);
    stage.advance(10);
    assert_eq!(*check.borrow(), Some(Ok(None)));
}

#[test]
fn a_forwarded_write_is_read_back_with_its_index_also_from_the_node_that_forwarded_it() {
    let mut stage = Stage::new(2);
    identify(&stage);
    stage.script(
        0,
        Rc::new(move |request| match (request.url().ends_with("/api/health"), request.method()) {
            (true, _) => json(200, HEALTH),
            (_, "GET") => json(200, "[]"),
            _ => json_with(201, "{}", "X-Raft-Index", 9),
        }),
    );
    let api = stage.api;
    stage.run(async move {
        let write = api.post("/list").json(&1);
        let _ = ask(write).await;
        let _ = ask(api.get("/list")).await;
    });
    assert_eq!(stage.requests()[1].header("X-Raft-Min-Index"), Some("9"));
}

#[test]
fn the_choice_of_a_node_can_be_read_by_a_page() {
    let stage = Stage::new(3);
    let candidates = stage.api.explain(Target::AnyNode);
    assert_eq!(candidates.len(), 3);
    assert_eq!(candidates[0].status.as_str(), "taken");
}

/// Regression test: the server's message was lost, and the write was reported as successful.
#[test]
fn a_resumed_write_that_is_refused_says_so_in_the_words_of_the_server_and_a_401_is_one() {
    let kept = PendingWrite {
        user: "u".into(),
        key: "k1".into(),
        method: "POST".into(),
        path: "/reservations/".into(),
        body: Some("{}".into()),
        since_ms: 0.0,
    };
    let mut stage = Stage::new(1);
    identify(&stage);
    let api = stage.api;
    let mut resumed = |status, body: &str| {
        stage.script(0, healthy_with(json(status, body)));
        let kept = kept.clone();
        stage.run(async move { api.resume_write(&kept).await })
    };
    let refused = resumed(409, r#"{"error":"seat_taken","message":"seat 7 is taken"}"#);
    let message = Some("seat 7 is taken".to_owned());
    assert_eq!(refused, Err(ApiError::Refused { status: 409, code: Some("seat_taken".into()), message }));
    assert!(matches!(resumed(401, "{}"), Err(ApiError::Unauthorized { .. })));
    assert!(resumed(201, "").is_ok(), "the body does not matter");
}

#[test]
fn reads_that_differ_in_any_way_are_not_shared() {
    let differences: [fn(RequestBuilder) -> RequestBuilder; 5] = [
        |read| read.header("X-Language", "fr"),
        |read| read.timeout(Duration::from_secs(1)),
        |read| read.max_body_bytes(100),
        |read| read.validate(|_| true),
        RequestBuilder::anonymous,
    ];
    for (case, differ) in differences.into_iter().enumerate() {
        let mut stage = Stage::new(1);
        identify(&stage);

        stage.start(stage.api.get("/x").send());
        stage.start(differ(stage.api.get("/x")).send());
        assert_eq!(stage.take_calls(), ["GET /x"; 2], "case {case}");
    }
}

#[test]
fn a_read_joins_none_from_before_the_beginning_or_the_end_of_a_write_or_from_another_session() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    identify(&stage);
    stage.script(0, healthy(|request| if request.method() == "GET" { Reaction::Hang } else { json(201, "{}") }));

    stage.start(api.get("/x").send());
    stage.start(api.post("/x").send());
    stage.start(api.get("/x").send());
    assert_eq!(stage.take_calls(), ["GET /x", "POST /x", "GET /x"]);

    stage.advance(10);
    stage.start(api.get("/x").send());
    assert_eq!(stage.take_calls(), ["GET /x"], "the write has ended");

    identify(&stage);
    stage.start(api.get("/x").send());
    assert_eq!(stage.take_calls(), ["GET /x"], "the user has signed in again");
}

#[test]
fn a_write_with_an_unknown_outcome_is_kept_until_it_is_discarded() {
    let mut stage = Stage::new(1);
    let (api, memory) = (stage.api, Memory::default());
    identify(&stage);
    api.store_writes_in(Box::new(memory.clone()));
    stage.script(0, healthy_with(json(500, "")));

    stage.start(api.put("/seats/7").json(&1).idempotency_key("k").send());
    stage.advance(120_000);
    let [write] = &api.unfinished_writes()[..] else { panic!("{:?}", api.unfinished_writes()) };
    assert_eq!([&write.user, &write.key, &write.method, &write.path], ["u", "k", "PUT", "/seats/7"]);

    api.discard_write("k");
    assert_eq!((api.pending_writes().len(), memory.load().as_deref()), (0, Some("[]")));
}

#[test]
fn a_refused_write_leaves_the_store_too() {
    let mut stage = Stage::new(1);
    let memory = Memory::default();
    identify(&stage);
    stage.api.store_writes_in(Box::new(memory.clone()));
    stage.script(0, healthy_with(json(409, r#"{"error":"taken"}"#)));

    assert!(stage.run(submit(stage.api.post("/x").json(&1))).is_err());
    assert_eq!(memory.load().as_deref(), Some("[]"));
}

#[test]
fn an_identity_counts_as_accepted_once_a_call_that_carries_it_has_succeeded() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    identify(&stage);
    stage.script(0, in_turn([json(200, "{}"), json(404, "{}"), json(200, "{}")]));

    let accepted = [api.get("/x").public(), api.get("/x"), api.get("/x")].map(|read| {
        stage.run(read.send()).expect("a response");
        api.identity_was_accepted()
    });
    assert_eq!(accepted, [false, false, true]);

    identify(&stage);
    assert!(!api.identity_was_accepted());
}

#[test]
fn an_answer_from_before_the_newest_known_index_is_stale_until_that_index_is_forgotten() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    stage.script(0, in_turn([9, 9, 8].map(|index| json_with(200, "{}", "X-Raft-Index", index))));
    let mut is_stale = || stage.run(api.get("/x").send()).expect("a response").is_stale();

    assert_eq!([is_stale(), is_stale(), is_stale()], [false, false, true]);
    assert_eq!(api.newest_log_index(), 9);

    api.forget_log_index();
    assert!(!is_stale());
}

#[test]
fn only_a_write_that_may_be_repeated_gets_a_key() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    identify(&stage);

    for (request, has_key) in [
        (api.post("/plain"), true),
        (api.post("/idempotent").idempotent(), true),
        (api.post("/login").public().idempotent(), false),
        (api.post("/once").once(), false),
        (api.post("/search").read_only(), false),
        (api.get("/read"), false),
    ] {
        stage.run(request.send()).expect("a response");
        let sent = stage.requests().pop().expect("a request");
        assert_eq!(sent.header("Idempotency-Key").is_some(), has_key, "{}", sent.url());
    }
}
