//! Tests the means by which a client avoids loading what it has or does not display.

use reference_cluster::Client;
use reqwest::Method;
use serde_json::{Value, json};

use crate::support::{login, steady_cluster};

const VEHICLES: &str = "/api/integrated/vehicles";

async fn changes(client: &Client, path: &str, since: u64) -> Value {
    client.get(&format!("{path}?changedSince={since}")).await.unwrap().success().unwrap().value()
}

#[tokio::test]
async fn a_list_of_vehicles_names_what_a_booking_or_a_cancellation_has_changed() {
    let cluster = steady_cluster(1).await;
    let user = login(&cluster, 0, "user").await;
    let whole = user.get(VEHICLES).await.unwrap();
    let (index, count) = (whole.raft_index().unwrap(), whole.value().as_array().unwrap().len());
    assert_eq!(changes(&user, VEHICLES, index).await, json!({ "changed": [], "count": count }));

    let made = user.book_any("v-mtl-qc").await.unwrap();
    let after = user.get(&format!("{VEHICLES}?changedSince={index}")).await.unwrap();
    let [changed] = &after.value()["changed"].as_array().unwrap().clone()[..] else { panic!("{}", after.value()) };
    assert_eq!(changed["freeSeats"], changed["capacity"].as_u64().unwrap() - 1);

    user.put(&format!("/reservations/{}/cancel", made.id), &json!({})).await.unwrap().success().unwrap();
    let freed = changes(&user, VEHICLES, after.raft_index().unwrap()).await;
    assert_eq!(freed["changed"][0]["freeSeats"], changed["capacity"]);
    assert!(changes(&user, VEHICLES, index + 1_000).await.is_array(), "an index of another cluster");
    assert_eq!(user.get(&format!("{VEHICLES}?changedSince=soon")).await.unwrap().value()["error"], "invalid");
}

#[tokio::test]
async fn a_departure_that_is_called_off_leaves_the_public_list_and_says_so_in_that_of_its_provider() {
    let cluster = steady_cluster(1).await;
    let provider = login(&cluster, 0, "provider").await;
    let own = "/api/integrated/providers/provider/vehicles";
    let whole = provider.get(VEHICLES).await.unwrap();
    let (index, count) = (whole.raft_index().unwrap(), whole.value().as_array().unwrap().len());
    let call_off = json!({ "callOff": { "reason": "Snow" } });
    provider.post(&format!("{VEHICLES}/v-mtl-qc/unpublish"), &call_off).await.unwrap().success().unwrap();
    assert_eq!(changes(&provider, VEHICLES, index).await, json!({ "changed": [], "count": count - 1 }));
    assert_eq!(changes(&provider, own, index).await["changed"][0]["calledOff"]["reason"], "Snow");
    for action in ["publish", "unpublish"] {
        provider.post(&format!("{VEHICLES}/v-mtl-qc/{action}"), &json!({})).await.unwrap().success().unwrap();
        assert_eq!(changes(&provider, own, index).await["changed"][0].get("calledOff"), None, "{action}");
    }
}

#[tokio::test]
async fn an_unchanged_list_is_not_sent_again_to_a_client_with_its_tag_even_a_weakened_one() {
    let cluster = steady_cluster(1).await;
    let user = login(&cluster, 0, "user").await;
    let path = "/reservations/byUser/user";
    let tag = user.get(path).await.unwrap().header("etag").unwrap().to_owned();
    let again =
        async |known: &str| user.send(user.request(Method::GET, path).header("If-None-Match", known)).await.unwrap();
    for known in [tag.clone(), format!("\"other\", W/{tag}")] {
        let answer = again(&known).await;
        assert_eq!((answer.status, answer.header("etag")), (304, Some(tag.as_str())), "{known}");
        assert!(answer.raft_index().is_some());
    }
    user.book_any("v-mtl-qc").await.unwrap();
    assert_eq!(again(&tag).await.value().as_array().map(Vec::len), Some(1));
}

#[tokio::test]
async fn a_provider_receives_the_newest_reservations_or_those_of_one_vehicle() {
    let cluster = steady_cluster(1).await;
    let (provider, user) = (login(&cluster, 0, "provider").await, login(&cluster, 0, "user").await);
    for _ in 0..3 {
        user.book_any("v-mtl-qc").await.unwrap();
    }
    let list = async |query: &str| provider.get(&format!("/reservations/?{query}")).await.unwrap().value();
    let all = list("vehicleId=v-mtl-qc").await;
    assert_eq!(all.as_array().map(Vec::len), Some(3));
    assert_eq!(list("limit=2").await, json!([all[0], all[1]]));
    assert_eq!(list("vehicleId=another").await, json!([]));
}
