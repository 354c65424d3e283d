//! Tests writes whose outcome is looked up in a list: deletions, cancellations, and bookings without a clear answer.

use vcube_raft_frontend::api_service::ApiError;
use vcube_raft_frontend::api_service::endpoints::removal::Removal;

use crate::scripted::{Reaction, Stage, healthy, in_turn, json};
use crate::{BOOKED, booking};

fn done() -> Reaction {
    json(200, "{}")
}

fn gone() -> Reaction {
    json(404, r#"{"error":"not_found"}"#)
}

fn status(status: u16) -> Reaction {
    json(status, "{}")
}

fn refused(status: u16, code: Option<&str>) -> ApiError {
    ApiError::Refused { status, code: code.map(str::to_owned), message: None }
}

fn held() -> Reaction {
    json(200, &format!("[{BOOKED}]"))
}

/// Returns a list with one reservation, which differs from `BOOKED` in one value.
fn listing(value: &str, other: &str) -> Reaction {
    json(200, &format!("[{}]", BOOKED.replace(&format!(r#""{value}""#), &format!(r#""{other}""#))))
}

#[test]
fn a_deletion_is_reported_as_the_list_shows_it() {
    let another = || listing("r1", "r2");
    for (answers, expected, requests) in [
        (vec![done(), another()], Ok(Removal::Done), 2),
        (vec![done(), held(), held(), another()], Ok(Removal::Done), 4),
        (vec![done(), held()], Ok(Removal::StillListed), 4),
        (vec![done(), listing("COMMITTED", "CANCELLED")], Ok(Removal::StillListed), 4),
        (vec![done(), status(400)], Ok(Removal::Done), 2),
        (vec![gone(), held(), another()], Ok(Removal::GoneBefore), 3),
        (vec![gone(), held()], Err(refused(404, Some("not_found"))), 4),
        (vec![status(404), another()], Ok(Removal::GoneBefore), 2),
        (vec![status(404), held()], Err(refused(404, None)), 2),
        (vec![status(404), status(400)], Err(refused(404, None)), 2),
        (vec![status(409), another()], Err(refused(409, None)), 1),
    ] {
        let mut stage = Stage::serving(in_turn(answers.clone()));
        let removal = stage.run(stage.api.delete_reservation("r1", None));
        assert_eq!((removal, stage.requests().len()), (expected, requests), "{answers:?}");
    }
}

#[test]
fn a_deletion_is_looked_up_in_a_list_that_the_user_may_read() {
    for (user, list) in [(Some("u"), "GET /reservations/byUser/u"), (None, "GET /reservations/")] {
        let mut stage = Stage::serving(in_turn([done(), json(200, "[]")]));
        assert_eq!(stage.run(stage.api.delete_reservation("r1", user)), Ok(Removal::Done));
        assert_eq!(stage.take_calls(), ["DELETE /reservations/r1", list]);
    }
}

#[test]
fn a_deleted_vehicle_is_looked_up_among_those_of_its_provider() {
    for (deleted, expected) in [("v", Removal::StillListed), ("w", Removal::Done)] {
        let mut stage = Stage::serving(in_turn([done(), json(200, r#"[{"id":"v","providerId":"p"}]"#)]));
        assert_eq!(stage.run(stage.api.delete_vehicle(deleted, "p")), Ok(expected));
        assert_eq!(stage.take_calls()[1], "GET /api/integrated/providers/p/vehicles");
    }
}

#[test]
fn the_outcome_of_a_deletion_does_not_reach_the_next_user() {
    for answer in [done(), gone()] {
        let mut stage = Stage::serving(in_turn([answer, held()]));
        let removal = stage.start(stage.api.delete_reservation("r1", None));
        stage.advance(100);

        stage.api.identify(None);
        stage.advance(5_000);
        assert_eq!(removal.take(), Some(Err(ApiError::Cancelled)));
    }
}

#[test]
fn a_cancellation_becomes_a_deletion_only_at_a_node_that_cannot_cancel() {
    let cancelled = || listing("COMMITTED", "CANCELLED");
    for (answers, expected, methods) in [
        (vec![done()], Ok(Removal::Done), "PUT"),
        (vec![status(409)], Err(refused(409, None)), "PUT"),
        (vec![gone(), cancelled()], Ok(Removal::GoneBefore), "PUT GET"),
        (vec![gone(), held()], Err(refused(404, Some("not_found"))), "PUT GET GET GET"),
        (vec![status(405), done(), cancelled()], Ok(Removal::Done), "PUT DELETE GET"),
        (vec![status(404), held(), done(), listing("r1", "r2")], Ok(Removal::Done), "PUT GET DELETE GET"),
        (vec![status(405), done(), held()], Err(refused(405, None)), "PUT DELETE GET GET GET"),
    ] {
        let mut stage = Stage::serving(in_turn(answers.clone()));
        let removal = stage.run(stage.api.cancel_reservation("r1", Some("u")));

        let sent = stage.requests().iter().map(|request| request.method()).collect::<Vec<_>>().join(" ");
        assert_eq!((removal, sent.as_str()), (expected, methods), "{answers:?}");
    }
}

/// Regression test: the seat was "not booked", because the node in use was cut off and did not have it.
#[test]
fn a_booking_that_is_confirmed_without_its_reservation_is_searched_at_the_node_that_has_taken_it() {
    for confirmation in ["", r#"{"success":true}"#] {
        let mut stage = Stage::new(3);
        let not_leader = || json(500, "This node is not the leader");
        stage
            .script(0, healthy(move |request| if request.method() == "POST" { not_leader() } else { json(200, "[]") }));
        for node in 1..3 {
            stage.script(
                node,
                healthy(move |request| if request.method() == "POST" { json(201, confirmation) } else { held() }),
            );
        }

        let api = stage.api;
        let booked = stage.run(async move { api.reserve(booking(), &api.new_idempotency_key()).await });
        assert!(booked.is_ok(), "{confirmation}: {booked:?}");
    }
}

#[test]
fn a_booking_is_searched_three_times_for_its_own_seat_and_vehicle() {
    for (answers, expected, requests) in [
        (vec![held()], Ok(true), 1),
        (vec![listing("s", "other"), listing("v", "other"), held()], Ok(true), 3),
        (vec![listing("COMMITTED", "REJECTED")], Ok(false), 3),
        (vec![status(400), json(200, "[]")], Ok(false), 3),
        (vec![json(200, "[]"), status(400), status(409)], Err(refused(400, None)), 3),
    ] {
        let mut stage = Stage::serving(in_turn(answers.clone()));
        let api = stage.api;

        let found = stage.run(async move { api.find_booked(&booking()).await });
        assert_eq!(found.map(|found| found.is_some()), expected, "{answers:?}");
        assert_eq!(stage.take_calls(), vec!["GET /reservations/byUser/u"; requests]);
    }
}
