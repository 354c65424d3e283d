//! Tests what the calls about accounts send, and how they read refusals.

use std::rc::Rc;

use serde_json::json;
use vcube_raft_frontend::api_service::ApiError;
use vcube_raft_frontend::api_service::endpoints::auth::{ProviderRegistration, UserRegistration};

use crate::scripted::{Stage, healthy_with, in_turn, json};

const TYPED: &str = " ana@bücher.example ";
const SENT: &str = "ana@xn--bcher-kva.example";
const LOGIN: &str = r#"{"role":"USER","userId":"ana"}"#;

#[test]
fn each_password_is_sent_under_its_own_name() {
    let mut stage = Stage::serving(healthy_with(json(200, r#"{"token":"next"}"#)));
    let api = stage.api;

    assert_eq!(stage.run(api.change_password("old", "new")), Ok(Some("next".into())));
    assert_eq!(stage.run(api.give_temporary_password("a/b", "given")), Ok(()));
    assert_eq!(stage.run(api.replace_temporary_password(TYPED, "given", "own")), Ok(()));

    let bodies = [
        json!({ "currentPassword": "old", "newPassword": "new" }),
        json!({ "temporaryPassword": "given" }),
        json!({ "email": SENT, "temporaryPassword": "given", "newPassword": "own" }),
    ];
    assert_eq!(stage.bodies(), bodies);
    assert_eq!(stage.requests()[2].header("Authorization"), None);
    assert_eq!(stage.take_calls()[1], "PUT /api/admin/users/a%2Fb/temporary-password");
}

#[test]
fn an_account_is_registered_with_the_address_that_a_login_sends() {
    let mut stage = Stage::serving(healthy_with(json(200, LOGIN)));
    let (api, any) = (stage.api, || "1".to_owned());
    let user = UserRegistration { email: TYPED.into(), password: any(), full_name: any(), phone: any() };
    let provider = ProviderRegistration {
        email: TYPED.into(),
        password: any(),
        contact_name: any(),
        phone: any(),
        company_name: any(),
        description: any(),
    };

    stage.run(async move {
        api.register_user(user, &"a".into()).await.expect("it is accepted");
        api.register_provider(provider, &"b".into()).await.expect("it is accepted");
        api.login(TYPED, "secret").await.expect("it is accepted");
    });
    let bodies = stage.bodies();
    assert_eq!([&bodies[0]["email"], &bodies[1]["email"]], [SENT; 2]);
    assert_eq!(bodies[2], json!({ "email": SENT, "password": "secret" }));
}

#[test]
fn a_refused_address_with_accents_is_tried_once_more_as_it_was_typed() {
    let mut stage = Stage::serving(in_turn([json(401, "{}"), json(200, LOGIN)]));

    assert!(stage.run(stage.api.login(TYPED, "secret")).is_ok());
    let addresses: Vec<_> = stage.bodies().iter().map(|body| body["email"].clone()).collect();
    assert_eq!(addresses, [SENT, "ana@bücher.example"]);
}

#[test]
fn a_login_that_is_refused_without_a_reason_has_wrong_credentials() {
    let wrong = || ApiError::Unauthorized { message: None };
    for (status, body, expected) in [
        (200, r#"{"success":false}"#, wrong()),
        (403, "{}", wrong()),
        (403, r#"{"error":"locked"}"#, ApiError::Refused { status: 403, code: Some("locked".into()), message: None }),
        (
            200,
            r#"{"success":false,"message":"Locked"}"#,
            ApiError::Refused { status: 200, code: None, message: Some("Locked".into()) },
        ),
    ] {
        let mut stage = Stage::serving(healthy_with(json(status, body)));
        assert_eq!(stage.run(stage.api.login("a@b", "x")), Err(expected), "{status} {body}");
    }
}

#[test]
fn a_session_in_doubt_is_checked_with_a_read_that_its_role_may_make() {
    for (role, check) in [
        ("ADMIN", "GET /api/admin/users"),
        ("PROVIDER", "GET /reservations/"),
        ("RESEARCHER", "GET /api/performance-test/status"),
        ("USER", "GET /reservations/byUser/u"),
    ] {
        let mut stage = Stage::serving(in_turn([json(403, "{}"), json(200, "[]")]));
        stage.sign_in(role);

        assert!(stage.run(stage.api.own_account()).is_err());
        assert_eq!(stage.take_calls(), ["GET /api/auth/account", check]);
    }
}

#[test]
fn accounts_are_offered_only_by_nodes_that_name_the_feature() {
    for (health, is_offered) in [(r#"{"features":["account"]}"#, true), (r#"{"features":["min-index"]}"#, false)] {
        assert_eq!(Stage::serving(Rc::new(move |_| json(200, health))).api.offers_accounts(), is_offered);
    }
}
