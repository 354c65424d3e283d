//! A sign-in after this page has set a password, with nodes that check it against their own state.

use std::rc::Rc;

use failover_client::http::TransportError;
use vcube_raft_frontend::api_service::endpoints::auth::{ProviderRegistration, UserRegistration};
use vcube_raft_frontend::api_service::failover::Duration;
use vcube_raft_frontend::api_service::{ApiError, ApiService};

use crate::scripted::{HEALTH, Reaction, Script, Stage, in_turn, json};

const EMAIL: &str = "ana@example.org";
const PASSWORD: &str = "her own";

#[derive(Clone, Copy, Debug)]
enum Write {
    RegisterUser,
    RegisterProvider,
    Replace,
    Change,
    Reset,
}

impl Write {
    async fn send(self, api: ApiService) -> Result<(), ApiError> {
        let (email, password) = (EMAIL.to_owned(), PASSWORD.to_owned());
        let key = api.new_idempotency_key();
        let any = || "1".to_owned();

        match self {
            Self::RegisterUser => {
                api.register_user(UserRegistration { email, password, full_name: any(), phone: any() }, &key).await
            }
            Self::RegisterProvider => {
                let provider = ProviderRegistration {
                    email,
                    password,
                    contact_name: any(),
                    phone: any(),
                    company_name: any(),
                    description: any(),
                };
                api.register_provider(provider, &key).await
            }
            Self::Replace => api.replace_temporary_password(EMAIL, "temporary", PASSWORD).await,
            Self::Change => api.change_password("old", PASSWORD).await.map(drop),
            Self::Reset => api.give_temporary_password("ana", PASSWORD).await,
        }
    }
}

/// A node that accepts every write, and a login while it `knows` the password.
fn node(health: &'static str, knows: impl Fn() -> bool + 'static) -> Script {
    Rc::new(move |request| match request.url().rsplit('/').next() {
        Some("health") => json(200, health),
        Some("login") if knows() => json(200, r#"{"role":"USER","userId":"ana","token":"t"}"#),
        Some("login") => json(401, r#"{"error":"unauthorized"}"#),
        _ => json(200, "{}"),
    })
}

/// The first node is a follower that never catches up.
pub fn follower_and_leader() -> Stage {
    let follower = node(r#"{"nodeId":0,"role":"follower","term":1,"leaderId":1,"quorum":true}"#, || false);
    let leader = node(r#"{"nodeId":1,"role":"leader","term":1,"leaderId":1,"quorum":true}"#, || true);
    Stage::with_scripts(2, [(0, follower), (1, leader)], |_| {})
}

/// Returns whether a sign-in succeeds, and how many requests it takes.
fn sign_in(stage: &mut Stage, email: &'static str, password: &'static str) -> (bool, usize) {
    let before = stage.requests().len();
    let login = stage.run(stage.api.login(email, password));
    (login.is_ok(), stage.requests().len() - before)
}

#[test]
fn a_password_that_was_just_set_is_checked_by_the_leader() {
    for write in [Write::RegisterUser, Write::RegisterProvider, Write::Replace, Write::Change, Write::Reset] {
        let mut stage = follower_and_leader();
        stage.run(write.send(stage.api)).expect("it is accepted");

        assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (true, 1), "{write:?}");
    }
}

#[test]
fn a_confirmed_password_is_tried_again_at_nodes_that_name_no_leader() {
    for (write, lag_ms, attempts) in
        [(Write::RegisterUser, 30, 2), (Write::RegisterProvider, 900, 3), (Write::Replace, 30, 2)]
    {
        let mut stage = Stage::new(1);
        let api = stage.api;
        stage.run(write.send(api)).expect("it is accepted");
        let applied_at = api.now() + Duration::from_millis(lag_ms);
        stage.script(0, node(HEALTH, move || api.now() >= applied_at));

        assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (true, attempts), "{write:?}");
    }
}

#[test]
fn wrong_credentials_are_sent_once_also_after_a_write() {
    let mut stage = Stage::with_scripts(3, (0..3).map(|index| (index, node(HEALTH, || false))), |_| {});
    stage.run(Write::Replace.send(stage.api)).expect("it is accepted");

    assert_eq!(sign_in(&mut stage, EMAIL, "a guess"), (false, 1));
    assert_eq!(sign_in(&mut stage, "bob@example.org", PASSWORD), (false, 1));
    assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (false, 3));
    assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (false, 1), "it was no lag");
}

#[test]
fn a_sign_in_after_a_write_needs_no_quorum() {
    for lost_leader in [Reaction::Fail { after_ms: 1, error: TransportError::Network }, Reaction::Hang] {
        for is_noticed in [false, true] {
            let mut stage = follower_and_leader();
            stage.run(Write::Change.send(stage.api)).expect("it is accepted");

            let reaction = lost_leader.clone();
            stage.script(1, Rc::new(move |_| reaction.clone()));
            stage.script(0, node(r#"{"nodeId":0,"role":"candidate","term":2,"quorum":false}"#, || true));
            if is_noticed {
                stage.run(stage.api.perform_health_check());
            }

            let began = stage.api.now();
            assert!(sign_in(&mut stage, EMAIL, PASSWORD).0, "{lost_leader:?}, {is_noticed}");
            let waited = stage.api.now().since(began);
            assert!(waited < Duration::from_secs(3), "{lost_leader:?}, {is_noticed}: {waited:?}");
        }
    }
}

#[test]
fn the_leader_checks_a_new_password_for_thirty_seconds() {
    for (seconds, is_at_leader) in [(29, true), (30, false)] {
        let mut stage = follower_and_leader();
        stage.run(Write::Change.send(stage.api)).expect("it is accepted");

        stage.advance(seconds * 1_000);
        assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (is_at_leader, 1), "after {seconds} s");
    }
}

#[test]
fn a_password_whose_registration_was_refused_is_tried_once() {
    let mut stage = Stage::serving(in_turn([json(409, r#"{"error":"email_taken"}"#), json(401, "{}")]));

    assert!(stage.run(Write::RegisterUser.send(stage.api)).is_err());
    assert_eq!(sign_in(&mut stage, EMAIL, PASSWORD), (false, 1));
}
