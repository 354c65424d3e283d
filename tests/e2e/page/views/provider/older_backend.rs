//! The page in front of a backend that counts no seats, names no passengers and lets only them cancel.

use crate::provider::departures::{ACCEPT, ROW};
use crate::provider::timetable::{EXPRESS, act, reserve, timetable};
use crate::support::api::client;
use crate::support::display::{edit, shows};
use crate::support::world::World;

#[tokio::test]
async fn without_counts_and_names_the_page_counts_by_itself_and_promises_less() {
    let (world, _) = timetable(true).await;
    let user = client(&world, "user").await;
    for (vehicle, seat) in [("v-mtl-qc", "1A"), ("v-mtl-shk", "1D"), ("v-mtl-qc", "2B")] {
        reserve(&user, vehicle, seat).await;
    }
    world.open("/provider").await;

    the_seats_are_counted_from_the_reservations(&world).await;
    passengers_are_found_by_their_reference_alone(&world).await;
    reserve(&user, "v-mtl-qc", "1C").await;
    an_open_departure_has_its_own_passengers(&world).await;
    calling_off_ends_only_the_sale(&world).await;
}

async fn the_seats_are_counted_from_the_reservations(world: &World) {
    shows(&world.browser, ".occupancy", &["2 prises sur 8", "1 prise sur 4", "0 prise sur 24"]).await;
    shows(&world.browser, ".passenger-seat", &["2B", "1D", "1A"]).await;
}

async fn passengers_are_found_by_their_reference_alone(world: &World) {
    world.browser.wait_for_element("#departure-search[placeholder='Ville, plaque, référence']").await;
    edit(&world.browser, "departure-search", "Louis").await;
    shows(&world.browser, ".found-note", &["Ce serveur ne donne pas le nom des passagers : cherchez leur référence."])
        .await;

    edit(&world.browser, "departure-search", "TG6YEH").await;
    shows(&world.browser, ".found-passengers li", &[&format!("user · {EXPRESS} TG6YEH · 1A, 2B")]).await;
}

async fn an_open_departure_has_its_own_passengers(world: &World) {
    world.browser.click("[data-testid=found-passenger]").await;
    shows(&world.browser, ".occupancy, .passenger-seat", &["3 prises sur 8", "1A", "1C", "2B"]).await;
}

async fn calling_off_ends_only_the_sale(world: &World) {
    act(world, "v-mtl-qc", "call-off").await;
    let hint = "Ce serveur ne le transmet peut-être pas aux passagers. Prévenez-les vous-même.";
    shows(&world.browser, "#call-off-reason-note", &[hint]).await;
    edit(&world.browser, "call-off-reason", "Panne").await;
    world.browser.click(ACCEPT).await;

    let note = format!(
        "L’annulation n’est pas terminée : {EXPRESS}. 3 places sont encore réservées. \
         Ce serveur ne permet pas d’annuler une réservation. Contactez votre administrateur."
    );
    shows(&world.browser, &format!("{ROW} .call-off-note > *"), &[&note, "En rester là"]).await;
    shows(
        &world.browser,
        &format!("{ROW} :is(.fleet-state, .fleet-actions > .btn, [data-testid=cancel])"),
        &["non publié", "Dupliquer"],
    )
    .await;
    assert_eq!(world.browser.count(&format!("{ROW} [data-testid=call-off]")).await, 0);

    world.browser.click("[data-testid=call-off-leave]").await;
    shows(&world.browser, ".call-off-note", &[]).await;
}
