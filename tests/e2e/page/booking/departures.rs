//! Which departures a traveller is offered, and how they find one.

use super::{FREE_SEAT, VEHICLE};
use crate::support::world::World;

/// Regression test: a bus that had left on the day before was booked.
#[tokio::test]
async fn a_departure_of_the_past_is_not_listed_and_cannot_be_booked() {
    let world = World::start().await;
    let client = world.cluster.client(0).expect("a client").login_demo("provider").await.expect("the account signs in");
    let mut vehicle = client.vehicle("v-mtl-qc").await.expect("a vehicle");
    vehicle.departure_time = Some("2026-01-02T10:20:00Z".to_owned());
    let changed = client.put("/api/integrated/vehicles/v-mtl-qc", &vehicle).await.expect("an answer");
    changed.success().expect("a change");
    world.log_in("user").await;
    world.browser.wait_for_element(VEHICLE).await;
    assert_eq!(world.browser.count("[data-vehicle-id=v-mtl-qc]").await, 0);
    world.open("/user?vehicle=v-mtl-qc").await;
    world.browser.wait_for_text("[data-testid=has-left]:not([hidden])", "2 janvier 2026").await;
    world.browser.wait_for_element("[data-testid=seat]").await;
    assert_eq!(world.browser.count("[data-testid=seat] input:enabled").await, 0);
    assert_eq!(world.browser.count(".reserve-bar[hidden]").await, 1);
}

/// Regression test: the link to a departure that was withdrawn displayed an error about the server.
#[tokio::test]
async fn a_withdrawn_departure_says_so_and_its_seats_are_not_asked_for_until_it_is_back() {
    let world = World::start().await;
    let client = world.cluster.client(0).expect("a client").login_demo("provider").await.expect("the account signs in");
    client
        .post("/api/integrated/vehicles/v-mtl-qc/unpublish", &())
        .await
        .expect("an answer")
        .success()
        .expect("a change");
    world.give_session("user").await;
    world.open("/user?vehicle=v-mtl-qc").await;
    world.browser.wait_for_text("[data-testid=seats-summary]", "Ce départ n’est plus proposé").await;

    let refusals = "return performance.getEntriesByType('resource')
                        .filter(one => one.name.includes('v-mtl-qc/seats') && one.responseStatus === 404).length";
    let before = world.browser.run(refusals).await;
    let lists = "performance.getEntriesByType('resource').filter(one => one.name.includes('vehicles?')).length";
    let asked = world.browser.evaluate(lists).await;
    world.browser.wait_for("further rounds", &format!("return {lists} >= {asked} + 2")).await;
    assert!(before != 0 && world.browser.run(refusals).await == before, "{before} at first");

    let published = client.post("/api/integrated/vehicles/v-mtl-qc/publish", &()).await.expect("an answer");
    published.success().expect("a change");
    world.browser.wait_for_element("[data-testid=seat]").await;
}

#[tokio::test]
async fn the_back_button_and_a_link_lead_to_the_same_departure() {
    let world = World::start().await;
    world.log_in("user").await;
    let [first, second] = ["v-mtl-qc", "v-qc-mtl"].map(|id| format!("{VEHICLE}[data-vehicle-id={id}]"));
    world.browser.click(&first).await;
    world.browser.wait_for_element(FREE_SEAT).await;
    let address = world.browser.address().await;
    world.browser.click(&second).await;
    world.browser.wait_for_element(&format!("{second}[aria-current]")).await;
    world.browser.back().await;
    world.browser.wait_for_element(&format!("{first}[aria-current]")).await;
    world.open(&address).await;
    world.browser.wait_for_element(FREE_SEAT).await;
}

/// Regression test: words of two fields found nothing.
#[tokio::test]
async fn departures_are_searched_and_sorted_and_the_url_keeps_it_over_a_choice_and_a_reload() {
    let world = World::start().await;
    world.log_in("user").await;
    let found = async |ids: &str| {
        let script = format!(
            "return [...document.querySelectorAll('{VEHICLE}')].map(one => one.dataset.vehicleId).sort().join(' ') === '{ids}'"
        );
        world.browser.wait_for(ids, &script).await;
    };
    world.browser.type_into("[data-testid=search-from]", "montreal quebec").await;
    found("v-mtl-qc").await;
    world.browser.run("document.querySelector('[data-testid=search-from]').select()").await;
    world.browser.type_into("[data-testid=search-from]", "no such place").await;
    world.browser.wait_for_element("[data-testid=none-found]:not([hidden])").await;
    world.open("/user?to=Montr%C3%A9al&sort=price").await;
    found("v-gat-mtl v-qc-mtl").await;
    world.browser.click(VEHICLE).await;
    world.browser.wait_for_element(FREE_SEAT).await;
    let address = world.browser.address().await;
    assert!(address.contains("sort=price") && address.contains("to="), "{address}");
    world.browser.reload().await;
    world.browser.wait_for_element("[data-testid=vehicle][aria-current]").await;
    let free = "return /\\d/.test(document.querySelector('[data-testid=vehicle-seats]').textContent)";
    world.browser.wait_for("free seats in the list", free).await;
    // A link of an earlier version has one field for all places.
    world.open("/user?place=sherbrooke").await;
    found("v-mtl-shk").await;
    world.open("/user?sort=price").await;
    let sorted = "const prices = [...document.querySelectorAll('[data-testid=vehicle-price]')] \
                    .map(price => parseFloat(price.textContent.match(/[\\d,]+/)[0].replace(',', '.'))); \
                  return prices.length > 1 && prices.every((price, index) => !index || prices[index - 1] <= price)";
    world.browser.wait_for("the cheapest departure first", sorted).await;
    world.open("/user?day=2020-01-01").await;
    world.browser.click("[data-testid=other-day]").await;
    world.browser.wait_for_element(VEHICLE).await;
}
