//! Tests what people change in their own accounts, and who sees it.

use crate::support::{login, steady_cluster};
use reference_cluster::Client;
use reference_cluster::wire::{OwnAccount, PasswordChanged, Reservation};
use reqwest::Method;
use serde_json::json;

async fn status(client: &Client, path: &str) -> u16 {
    client.get_fresh(path).await.unwrap().status
}

#[tokio::test]
async fn a_new_password_ends_older_tokens_and_a_repeated_request_receives_its_answer() {
    let cluster = steady_cluster(3).await;
    let (here, elsewhere) = (login(&cluster, 0, "user").await, login(&cluster, 1, "user").await);
    let change = |client: &Client, current: &str| {
        let body = json!({ "currentPassword": current, "newPassword": "another one" });
        let request = client.request(Method::POST, "/api/auth/password").header("Idempotency-Key", "change");
        let (client, request) = (client.clone(), request.json(&body));
        async move { client.send(request).await.unwrap() }
    };
    let guess = json!({ "currentPassword": "guess", "newPassword": "mine now" });
    let wrong = here.post("/api/auth/password", &guess).await.unwrap();
    assert_eq!((wrong.status, wrong.value()["error"].as_str()), (400, Some("wrong_password")));
    let short = json!({ "currentPassword": "user-demo", "newPassword": "abc" });
    assert_eq!(here.post("/api/auth/password", &short).await.unwrap().status, 400);
    assert_eq!(status(&elsewhere, "/api/auth/account").await, 200, "nothing has changed yet");

    let changed: PasswordChanged = change(&here, "user-demo").await.success().unwrap().json().unwrap();
    // The response may be lost. The application then repeats the request at another node, with the token that it has.
    let again: PasswordChanged = change(&here.at(cluster.url(2)), "user-demo").await.success().unwrap().json().unwrap();
    for (node, url) in cluster.urls().into_iter().enumerate() {
        let at = |token: &str| {
            let mut client = here.at(&url);
            client.token = Some(token.to_owned());
            client
        };
        for old in [&here, &elsewhere] {
            assert_eq!(status(&at(old.token.as_ref().unwrap()), "/api/auth/account").await, 401, "node {node}");
        }
        for new in [&changed, &again] {
            assert_eq!(status(&at(&new.token), "/api/auth/account").await, 200, "node {node}");
        }
        let mut client = here.at(&url);
        assert!(client.login("user@vcube.test", "user-demo").await.is_err());
        client.login("user@vcube.test", "another one").await.unwrap();
    }
    let third = json!({ "currentPassword": "another one", "newPassword": "a third one" });
    let stale = here.post("/api/auth/password", &third).await.unwrap();
    assert_eq!(stale.status, 401, "a token that has ended changes nothing");
    assert_eq!(status(&login(&cluster, 0, "user2").await, "/api/auth/account").await, 200, "others stay signed in");
}

#[tokio::test]
async fn the_name_and_phone_number_of_passengers_are_for_their_provider_and_administrators() {
    let cluster = steady_cluster(1).await;
    let user = login(&cluster, 0, "user").await;
    let booked = user.book_any("v-mtl-qc").await.unwrap();
    assert_eq!(booked.passenger_name.as_deref(), Some("Louis Bouchard"));

    let wanted = json!({ "name": " Louise Bouchard ", "phone": "+1 514 555 0199" });
    let renamed = user.put("/api/auth/account", &wanted).await.unwrap().success().unwrap();
    let renamed: OwnAccount = renamed.json().unwrap();
    assert_eq!((renamed.name.as_str(), renamed.email.as_str()), ("Louise Bouchard", "user@vcube.test"));
    assert_eq!(user.get_fresh("/api/auth/account").await.unwrap().json::<OwnAccount>().unwrap(), renamed);
    for body in [json!({ "name": " " }), json!({ "phone": "1" }), json!({ "name": "x".repeat(1_000) })] {
        assert_eq!(user.put("/api/auth/account", &body).await.unwrap().status, 400, "{body}");
    }

    for (account, path) in
        [("provider", "/reservations/"), ("admin", "/reservations/"), ("user", "/reservations/byUser/user")]
    {
        let reader = login(&cluster, 0, account).await;
        let listed: Vec<Reservation> = reader.get_fresh(path).await.unwrap().json().unwrap();
        let passenger = listed.iter().find(|listed| listed.id == booked.id).unwrap();
        assert_eq!(passenger.passenger_name.as_deref(), Some("Louise Bouchard"), "{account}");
        assert_eq!(passenger.passenger_phone.as_deref(), Some("+1 514 555 0199"), "{account}");
    }
    let other = login(&cluster, 0, "provider2").await;
    assert!(!other.get("/reservations/").await.unwrap().text.contains("Louise"));
    let stranger = login(&cluster, 0, "user2").await;
    for path in ["/reservations/", "/reservations/byUser/user"] {
        assert_eq!(stranger.get(path).await.unwrap().status, 403);
    }
}

#[tokio::test]
async fn a_temporary_password_comes_from_an_administrator_ends_the_sessions_and_only_buys_a_new_one() {
    let cluster = steady_cluster(1).await;
    let (user, admin, nobody) =
        (login(&cluster, 0, "user").await, login(&cluster, 0, "admin").await, cluster.client(0).unwrap());
    let give = async |by: &Client, to: &str| {
        let body = json!({ "temporaryPassword": "k7qf-2m9x" });
        by.put(&format!("/api/admin/users/{to}/temporary-password"), &body).await.unwrap().status
    };
    for other in ["user", "user2", "provider", "researcher"] {
        assert_eq!(give(&login(&cluster, 0, other).await, "user").await, 403, "{other}");
    }
    assert_eq!([give(&nobody, "user").await, give(&admin, "admin").await, give(&admin, "none").await], [401, 403, 404]);
    assert_eq!([status(&user, "/api/auth/account").await, give(&admin, "user").await], [200, 200]);
    assert_eq!(status(&user, "/api/auth/account").await, 401);

    let email = reference_cluster::demo_account("user").unwrap().email;
    let sign_in = async |password: &str| {
        let answer = nobody.post("/api/auth/login", &json!({ "email": email, "password": password })).await.unwrap();
        (answer.status, answer.value()["token"].is_string())
    };
    let replace = async |temporary: &str, new: &str| {
        let body = json!({ "email": email, "temporaryPassword": temporary, "newPassword": new });
        nobody.post("/api/auth/temporary-password", &body).await.unwrap().status
    };
    assert_eq!([sign_in("user-demo").await, sign_in("k7qf-2m9x").await], [(401, false), (403, false)]);
    assert_eq!([replace("guess", "my own").await, replace("k7qf-2m9x", "k7qf-2m9x").await], [401, 400]);
    assert_eq!([replace("k7qf-2m9x", "my own").await, replace("my own", "not temporary").await], [200, 401]);
    assert_eq!([sign_in("k7qf-2m9x").await, sign_in("my own").await], [(401, false), (200, true)]);
}
