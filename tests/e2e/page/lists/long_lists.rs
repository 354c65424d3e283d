//! Tests the pages with 10,000 reservations on 200 departures. How long their tasks take is measured in `figures`.

use serde_json::json;

use crate::support::answers::answer_with;
use crate::support::world::World;

/// Answers with 200 buses. The first has 60 reserved seats, the last 40, and the others 50.
const FULL_BUSES: &str = "
    const range = length => Array.from({length}, (_, index) => index);
    const id = (kind, number) => `${kind}-${String(number).padStart(32, '0')}`;
    const seats = /vehicles\\/v-(\\d+)\\/seats$/.exec(path);
    if (seats) return {json: range(60).map(seat => ({
        id: id('s', seats[1] * 100 + seat), label: `${1 + (seat >> 2)}${'ABCD'[seat % 4]}`, available: false,
    }))};
    if (path.endsWith('/vehicles')) return {json: range(200).map(bus => ({
        id: id('v', bus), providerId: 'provider', name: `Bus ${bus}`, capacity: 60, published: true, price: 20,
        departure: 'Québec', destination: `Ville ${bus}`, departureTime: new Date(4e12 + bus * 36e5).toISOString(),
    }))};
    if (!path.startsWith('/reservations/')) return;
    const parts = [];
    for (const bus of range(200)) {
        parts.push(bus ? ',' : '[', new Blob([range({0: 60, 199: 40}[bus] ?? 50).map(seat => JSON.stringify({
            id: id('r', (bus * 100 + seat) * 7919 % 20011), userId: 'user', providerId: 'provider', vehicleId: id('v', bus),
            seatId: id('s', bus * 100 + seat), status: 'COMMITTED', passengerName: 'Louis Bouchard',
            createdAt: new Date(17e11 + (39 - seat) * 6e6 + bus * 1e3).toISOString(),
        })).join()]));
        // Otherwise this script itself would block the page.
        if (bus % 20 === 19) await new Promise(done => setTimeout(done));
    }
    return {body: new Blob([...parts, ']'])};";

/// Starts a cluster that appears to have 10,000 reservations, and signs in.
pub async fn with_full_buses(account: &str) -> World {
    let world = World::start().await;
    answer_with(&world.browser, FULL_BUSES).await;
    world.log_in(account).await;
    world
}

/// Returns the number of vehicles whose seats the page has requested.
pub async fn seat_lists(world: &World) -> u64 {
    let count = world.browser.run("return Object.keys(asked).filter(what => what.endsWith('/seats')).length").await;
    count.as_u64().expect("a number")
}

/// Presses a button for printing, and returns the text that is on the paper.
async fn printed(world: &World, button: &str) -> String {
    world.browser.run("window.print = () => {}").await;
    world.browser.click(&format!("[data-testid={button}]")).await;
    world.browser.devtools("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
    world.browser.run("return document.body.innerText").await.as_str().expect("a text").to_owned()
}

#[tokio::test]
async fn a_traveller_with_200_trips_loads_the_seats_in_view_and_prints_a_whole_ticket() {
    let world = with_full_buses("user").await;
    world.browser.wait_for_text("[data-testid=trip]", "Place 1A").await;
    world.browser.click("header a[href='/trips']").await;
    world.browser.wait_for_text("[data-testid=trip]:nth-child(10)", "Place 1A").await;
    assert_eq!(world.browser.count("[data-testid=trip-news]").await, 0, "nothing was cancelled");
    assert!(seat_lists(&world).await <= 20);
    let ticket = printed(&world, "trip-print").await;
    assert!(ticket.contains("Ville 0") && ticket.contains("15D") && !ticket.contains("Ville 1"), "{ticket}");
}

#[tokio::test]
async fn a_provider_with_200_departures_loads_the_seats_in_view_and_prints_every_passenger() {
    let world = with_full_buses("provider").await;
    let row = |number: u32| format!("[data-testid=reservation]:nth-child({number})");
    world.browser.wait_for_element("[data-testid=vehicle]:nth-child(20):last-child").await;
    world.browser.wait_for_text("[data-testid=page-range]", "1–20 sur 200").await;
    world.browser.wait_for_text(&row(20), "1A").await;
    assert_eq!(seat_lists(&world).await, 20);
    world.browser.click("[data-testid=reservations] [data-testid=show-more]").await;
    world.browser.wait_for_text(&row(40), "1A").await;
    world.open(&format!("/provider?vehicle=v-{:032}", 0)).await;
    world.browser.wait_for_text(&row(60), "15D").await;
    world.browser.resize(320, 640).await;
    let height = world.browser.run("return document.documentElement.scrollHeight").await;
    assert!(height.as_u64().is_some_and(|height| height <= 8_000), "{height} px");
    assert_eq!(printed(&world, "print-passengers").await.matches("Louis Bouchard").count(), 60);
}
