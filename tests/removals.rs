//! Tests how the application determines whether a removal succeeded: by the response and by the list that contained the
//! item.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

#[allow(dead_code)]
#[path = "service/scripted.rs"]
mod scripted;

use std::cell::Cell;
use std::future::Future;
use std::rc::Rc;

use failover_client::http::Request;
use scripted::{HEALTH, Reaction, Stage, json};
use vcube_raft_frontend::api_service::endpoints::removal::Removal;
use vcube_raft_frontend::api_service::{ApiError, ApiService, Identity};

/// The response of a framework to an unknown route.
const NO_ROUTE: &str =
    r#"{"timestamp":"2026-05-01T08:00:00","status":404,"error":"Not Found","path":"/reservations/1"}"#;
const NOT_FOUND: &str = r#"{"error":"not_found","message":"There is no such reservation."}"#;
/// A list that contains the removed item, with an id in the format of the older backend.
const LISTED: &str =
    r#"[{"id":1,"userId":9,"providerId":3,"vehicleId":12,"seatId":501,"status":"CONFIRMED","capacity":9}]"#;
/// A list that may or may not contain the item.
const UNREADABLE: &str = r#"[{"id":[1]}]"#;

/// Returns the result of `call` when the backend answers `said` to a removal and `lists`, in order, to the
/// verification.
fn removed<Fut>(
    answer: Reaction,
    lists: &[&'static str],
    call: impl FnOnce(ApiService) -> Fut,
) -> Result<Removal, ApiError>
where
    Fut: Future<Output = Result<Removal, ApiError>> + 'static,
{
    let mut stage = Stage::new(1);
    let (lists, looks) = (lists.to_owned(), Cell::new(0));
    let answer = move |request: &Request| {
        if request.url().ends_with("/api/health") {
            return json(200, HEALTH);
        }
        if request.method() != "GET" {
            return answer.clone();
        }
        let look = looks.replace(looks.get() + 1);
        json(200, lists[look.min(lists.len() - 1)])
    };
    stage.script(0, Rc::new(answer));
    stage.api.identify(Some(Identity { user_id: "9".into(), role: "USER".into(), token: None }));
    let call = call(stage.api);
    stage.run(call)
}

/// Performs all kinds of deletions in the application.
fn deletions(answer: &Reaction, lists: &[&'static str]) -> [Result<Removal, ApiError>; 3] {
    [
        removed(answer.clone(), lists, |api| async move { api.delete_reservation("1", Some("9")).await }),
        removed(answer.clone(), lists, |api| async move { api.delete_reservation("1", None).await }),
        removed(answer.clone(), lists, |api| async move { api.delete_vehicle("1", "3").await }),
    ]
}

fn cancellation(answer: &Reaction, list: &'static str) -> Result<Removal, ApiError> {
    removed(answer.clone(), &[list], |api| async move { api.cancel_reservation("1", Some("9")).await })
}

#[test]
fn what_was_removed_is_looked_at_before_it_is_called_gone() {
    assert_eq!(deletions(&json(200, ""), &["[]"]), [Ok(Removal::Done), Ok(Removal::Done), Ok(Removal::Done)]);
    // The node that returns the list may lag behind for a moment.
    assert_eq!(deletions(&json(200, "{}"), &[LISTED, LISTED, "[]"])[0], Ok(Removal::Done));
    let still = Ok(Removal::StillListed);
    assert_eq!(deletions(&json(204, ""), &[LISTED]), [still.clone(), still.clone(), still]);
    assert_eq!(deletions(&json(200, ""), &[UNREADABLE])[0], Ok(Removal::Done), "an unreadable list proves nothing");
}

#[test]
fn a_404_of_a_framework_is_no_removal_unless_the_list_says_so() {
    for body in [NO_ROUTE, "<h1>Not found</h1>", "", r#"{"error":"NOT_FOUND"}"#] {
        let refused = || Err(ApiError::Refused { status: 404, code: None, message: None });
        assert_eq!(deletions(&json(404, body), &[LISTED]), [refused(), refused(), refused()], "{body}");
        assert_eq!(deletions(&json(404, body), &[UNREADABLE])[0], refused(), "{body}");
        assert_eq!(deletions(&json(404, body), &["[]"])[2], Ok(Removal::GoneBefore), "{body}");
    }
    let message = Some("Method not supported".to_owned());
    let refused = Err(ApiError::Refused { status: 405, code: None, message });
    let answer = r#"{"status":405,"error":"Method Not Allowed","message":"Method not supported"}"#;
    assert_eq!(deletions(&json(405, answer), &["[]"])[0], refused);
}

#[test]
fn the_code_of_the_contract_says_that_something_is_gone_unless_it_is_still_listed() {
    assert_eq!(deletions(&json(404, NOT_FOUND), &["[]"])[0], Ok(Removal::GoneBefore));
    assert_eq!(deletions(&json(404, NOT_FOUND), &[UNREADABLE])[2], Ok(Removal::GoneBefore));
    assert!(deletions(&json(404, NOT_FOUND), &[LISTED])[1].as_ref().is_err_and(ApiError::is_gone));
}

#[test]
fn a_404_to_who_cancels_is_decided_by_whether_the_seat_is_still_held() {
    let cancelled = r#"[{"id":"1","userId":9,"providerId":3,"vehicleId":12,"seatId":501,"status":"CANCELLED"}]"#;
    assert_eq!(cancellation(&json(200, ""), LISTED), Ok(Removal::Done));
    for gone in ["[]", cancelled] {
        assert_eq!(cancellation(&json(404, NO_ROUTE), gone), Ok(Removal::GoneBefore), "{gone}");
        assert_eq!(cancellation(&json(404, NOT_FOUND), gone), Ok(Removal::GoneBefore), "{gone}");
    }
    let refused = Err(ApiError::Refused { status: 404, code: None, message: None });
    assert_eq!(cancellation(&json(404, NO_ROUTE), LISTED), refused);
}

#[test]
fn a_removal_whose_response_was_lost_is_decided_by_the_list() {
    let lost = Reaction::Hang;
    for result in deletions(&lost, &["[]"]).into_iter().chain([cancellation(&lost, "[]")]) {
        assert_eq!(result, Ok(Removal::Done));
    }
    for list in [LISTED, UNREADABLE] {
        for result in deletions(&lost, &[list]).into_iter().chain([cancellation(&lost, list)]) {
            assert!(matches!(result, Err(ApiError::OutcomeUnknown { .. })), "{result:?} {list}");
        }
    }
}

/// Cancels on a backend that answers `to_cancel` and `to_delete`, and whose list is `after` once it has received a deletion.
/// Also returns whether it has.
fn cancellation_by_deletion(
    to_cancel: Reaction,
    to_delete: Reaction,
    after: &'static str,
) -> (Result<Removal, ApiError>, bool) {
    let mut stage = Stage::new(1);
    let deleted = Rc::new(Cell::new(false));
    let noted = Rc::clone(&deleted);
    let answer = move |request: &Request| match request.method() {
        "PUT" => to_cancel.clone(),
        "DELETE" => {
            noted.set(request.url().ends_with("/reservations/1"));
            to_delete.clone()
        }
        _ if request.url().ends_with("/api/health") => json(200, HEALTH),
        _ => json(200, if noted.get() { after } else { LISTED }),
    };
    stage.script(0, Rc::new(answer));
    let api = stage.api;
    api.identify(Some(Identity { user_id: "9".into(), role: "USER".into(), token: None }));
    (stage.run(async move { api.cancel_reservation("1", Some("9")).await }), deleted.get())
}

#[test]
fn a_backend_that_can_only_delete_frees_the_seat() {
    let kept = r#"[{"id":1,"userId":9,"providerId":3,"vehicleId":12,"seatId":501,"status":"CANCELLED"}]"#;
    for no_route in [json(404, NO_ROUTE), json(404, "<h1>Not found</h1>"), json(405, "")] {
        for after in ["[]", kept] {
            assert_eq!(cancellation_by_deletion(no_route.clone(), json(204, ""), after), (Ok(Removal::Done), true));
        }
    }
    let refused = Err(ApiError::Refused { status: 404, code: None, message: None });
    assert_eq!(cancellation_by_deletion(json(404, NO_ROUTE), json(204, ""), LISTED), (refused, true));
}

#[test]
fn a_reservation_that_the_backend_refuses_to_cancel_is_not_deleted() {
    for refusal in [json(403, ""), json(409, r#"{"error":"departed"}"#), json(404, NOT_FOUND)] {
        let (result, deleted) = cancellation_by_deletion(refusal, json(204, ""), "[]");
        assert!(result.is_err() && !deleted, "{result:?}");
    }
}
