//! The form that creates, edits and copies a departure.

use reference_cluster::harness::client::Client;
use serde_json::json;

use crate::provider::departures::ACCEPT;
use crate::provider::timetable::{
    DECLINE, EXPRESS, act, add, assert_has, change, fill, notice_says, query_is, reserve, stored_with, timetable,
};
use crate::support::api::client;
use crate::support::display::{shows, yields};
use crate::support::world::World;

const SAVE: &str = "[data-testid=vehicle-save]";
const CLOSE: &str = "[data-testid=vehicle-close]";
const VALUES: &str = "[data-testid=vehicle-form] .field input";
/// What the form says around its fields.
const FRAME: &str = "#vehicle-form-title, [data-testid=vehicle-section] > p, \
                     [data-testid=vehicle-form] :is(form > p, .check, .form-end p:not(:empty), button)";
const PUBLISH: &str = "Publier : le trajet, l’heure et le prix sont alors obligatoires";
const GIVE_UP: &str = "Fermer sans enregistrer";

const NIGHT_BUS: [(&str, &str); 11] = [
    ("name", "Nuit 7"),
    ("departure", "Alma"),
    ("destination", "Gaspé"),
    ("time", "2090-05-03T20:00"),
    ("arrival", "2090-05-03T23:00"),
    ("boarding", "Quai 2"),
    ("price", "19.5"),
    ("capacity", "12"),
    ("plate", "NUI 007"),
    ("make", "Volvo"),
    ("model", "9700"),
];

#[tokio::test]
async fn a_departure_is_created_copied_and_changed_in_the_form() {
    let (world, provider) = timetable(false).await;
    let user = client(&world, "user").await;
    reserve(&user, "v-mtl-qc", "1A").await;
    let unpriced = add(&provider, json!({ "price": null })).await;
    world.open("/provider").await;

    a_new_departure_names_what_its_sale_needs(&world).await;
    what_was_typed_outlives_a_reload(&world).await;
    let id = every_field_is_saved(&world, &provider).await;
    a_copy_leaves_on_the_next_day_and_keeps_its_length(&world, &id).await;
    an_arrival_that_is_typed_before_its_departure_stays(&world, &id).await;
    a_closed_form_forgets_what_was_typed(&world, &id).await;
    a_booked_seat_and_a_time_to_come_are_kept(&world, &user).await;
    a_change_of_the_tickets_is_confirmed_first(&world, &provider).await;
    a_new_price_needs_no_confirmation(&world, &provider).await;
    publishing_asks_for_what_is_missing(&world, &provider, &unpriced).await;
}

async fn refuses(world: &World, fields: &[&str]) {
    yields(&world.browser, "[aria-invalid=true]", "one.id.replace('vehicle-', '')", fields).await;
}

async fn a_new_departure_names_what_its_sale_needs(world: &World) {
    world.browser.click("[data-testid=vehicle-new]").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    shows(&world.browser, FRAME, &["Nouveau départ", PUBLISH, "Créer le départ", GIVE_UP]).await;
    let labels = "Nom|De|À|Heure de départ|Heure d’arrivée (facultatif)|Lieu d’embarquement (facultatif)|Prix|\
                  Nombre de places|Immatriculation|Marque|Modèle";
    shows(&world.browser, "[data-testid=vehicle-form] .field-label", &labels.split('|').collect::<Vec<_>>()).await;
    shows(&world.browser, "#vehicle-capacity-note", &["De 1 à 80. Les places sont créées avec le départ."]).await;

    world.browser.click(SAVE).await;
    refuses(world, &["name", "capacity"]).await;
    world.browser.click("[data-testid=vehicle-publish]").await;
    world.browser.click(SAVE).await;
    refuses(world, &["name", "departure", "destination", "time", "price", "capacity"]).await;
}

async fn what_was_typed_outlives_a_reload(world: &World) {
    fill(world, &NIGHT_BUS).await;
    shows(
        &world.browser,
        "#vehicle-arrival-note, #vehicle-price-note",
        &["Durée : 3 h. L’arrivée suit le départ.", "19,50 €"],
    )
    .await;

    world.browser.reload().await;
    shows(&world.browser, VALUES, &NIGHT_BUS.map(|(_, text)| text)).await;
    shows(
        &world.browser,
        "[data-testid=vehicle-form] > p",
        &["Vos modifications non enregistrées ont été restaurées."],
    )
    .await;
    world.browser.wait_for_element("[data-testid=vehicle-publish]:checked").await;
}

async fn every_field_is_saved(world: &World, provider: &Client) -> String {
    fill(world, &[("price", "19,50 $")]).await;
    world.browser.click(SAVE).await;
    refuses(world, &["price"]).await;

    fill(world, &[("price", "19,50 €")]).await;
    world.browser.click(SAVE).await;
    notice_says(world, "Alma → Gaspé, mer. 3 mai, 20:00 (Nuit 7) a été créé et publié.").await;
    let made = stored_with(provider, "name", "Nuit 7").await;
    let fields = json!({
        "departure": "Alma", "destination": "Gaspé", "departureTime": "2090-05-03T20:00:00Z",
        "arrivalTime": "2090-05-03T23:00:00Z", "boardingPoint": "Quai 2", "price": 19.5, "capacity": 12,
        "licensePlate": "NUI 007", "make": "Volvo", "model": "9700", "published": true
    });
    assert_has(&made, &fields);

    let id = made["id"].as_str().unwrap();
    query_is(world, &format!("?at={id}")).await;
    world.browser.wait_for_element("#vehicle-new:focus").await;
    id.to_owned()
}

async fn a_copy_leaves_on_the_next_day_and_keeps_its_length(world: &World, id: &str) {
    act(world, id, "copy").await;
    let mut copy = NIGHT_BUS.map(|(_, text)| text);
    (copy[3], copy[4]) = ("2090-05-04T20:00", "2090-05-04T23:00");
    shows(&world.browser, VALUES, &copy).await;

    fill(world, &[("time", "2090-05-06T22:00")]).await;
    shows(&world.browser, "#vehicle-arrival", &["2090-05-07T01:00"]).await;
    fill(world, &[("arrival", "2090-05-07T00:00"), ("time", "2090-05-06T21:00")]).await;
    shows(&world.browser, "#vehicle-arrival", &["2090-05-06T23:00"]).await;

    world.browser.click(SAVE).await;
    let draft =
        "Alma → Gaspé, sam. 6 mai, 21:00 (Nuit 7) a été créé. Publiez-le pour ouvrir ses places à la réservation.";
    notice_says(world, draft).await;
}

/// Regression test: the arrival was moved along, to a trip of 61 hours.
async fn an_arrival_that_is_typed_before_its_departure_stays(world: &World, id: &str) {
    act(world, id, "edit").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    fill(world, &[("arrival", "2090-05-08T13:00"), ("time", "2090-05-08T09:00")]).await;
    shows(&world.browser, "#vehicle-arrival, #vehicle-arrival-note", &["2090-05-08T13:00", "Durée : 4 h."]).await;
    world.browser.click("#vehicle-price").await;
    fill(world, &[("time", "2090-05-08T10:00")]).await;
    shows(&world.browser, "#vehicle-arrival", &["2090-05-08T14:00"]).await;
}

async fn a_closed_form_forgets_what_was_typed(world: &World, id: &str) {
    world.browser.click(CLOSE).await;
    world.browser.wait_for_element(&format!("#edit-{id}:focus")).await;
    act(world, id, "edit").await;
    shows(&world.browser, VALUES, &NIGHT_BUS.map(|(_, text)| text)).await;

    fill(world, &[("destination", "Percé")]).await;
    world.browser.click(SAVE).await;
    notice_says(world, "Alma → Percé, mer. 3 mai, 20:00 (Nuit 7) a été enregistré.").await;
}

async fn a_booked_seat_and_a_time_to_come_are_kept(world: &World, user: &Client) {
    act(world, "v-mtl-qc", "edit").await;
    let booked = "1 passager a réservé ce départ. Un nouveau prix ne vaut que pour les prochaines réservations.";
    shows(&world.browser, FRAME, &[&format!("Modifier {EXPRESS}"), booked, "Enregistrer", GIVE_UP]).await;

    fill(world, &[("time", "2090-04-30T09:00")]).await;
    world.browser.click(SAVE).await;
    refuses(world, &["time"]).await;

    reserve(user, "v-mtl-qc", "2B").await;
    fill(world, &[("time", "2090-05-01T09:00"), ("capacity", "5")]).await;
    world.browser.click(SAVE).await;
    shows(&world.browser, ".field-problem", &["La place 2B est réservée : gardez au moins 6 places."]).await;
}

async fn a_change_of_the_tickets_is_confirmed_first(world: &World, provider: &Client) {
    fill(world, &[("capacity", "6"), ("departure", "Laval"), ("destination", "Lévis")]).await;
    fill(world, &[("arrival", "2090-05-01T12:00"), ("boarding", "Quai 1")]).await;
    world.browser.click(SAVE).await;
    let question = [
        "Cette modification concerne 2 passagers",
        "Montréal → Québec · lundi 1 mai 2090 à 08:30",
        "La modification s’inscrit sur les billets. Aucun message n’est envoyé.",
        "Revenir au formulaire",
        "Enregistrer",
    ];
    shows(&world.browser, "dialog[open] :is(h2, p, button)", &question).await;
    shows(&world.browser, ".changes dt", &["De", "À", "Heure de départ", "Heure d’arrivée", "Lieu d’embarquement"])
        .await;
    shows(&world.browser, ".changes del", &["Montréal", "Québec", "lundi 1 mai 2090 à 08:30"]).await;
    let after = ["Laval", "Lévis", "lundi 1 mai 2090 à 09:00", "lundi 1 mai 2090 à 12:00", "Quai 1"];
    shows(&world.browser, ".changes ins", &after).await;

    world.browser.click(DECLINE).await;
    assert_eq!(stored_with(provider, "id", "v-mtl-qc").await["destination"], "Québec");

    change(provider, "v-mtl-qc", json!({ "licensePlate": "NEW 001" })).await;
    world.browser.click(SAVE).await;
    world.browser.click(ACCEPT).await;
    notice_says(world, "Laval → Lévis, lun. 1 mai, 09:00 (Express 20) a été enregistré.").await;
    let with_what_changed_elsewhere = json!({ "capacity": 6, "licensePlate": "NEW 001", "published": true });
    assert_has(&stored_with(provider, "id", "v-mtl-qc").await, &with_what_changed_elsewhere);
}

async fn a_new_price_needs_no_confirmation(world: &World, provider: &Client) {
    query_is(world, "?at=v-mtl-qc").await;
    act(world, "v-mtl-qc", "edit").await;
    shows(&world.browser, "#vehicle-price", &["34.5"]).await;
    fill(world, &[("price", "40")]).await;
    world.browser.click(SAVE).await;

    shows(&world.browser, "[data-vehicle-id=v-mtl-qc] .fleet-price", &["40,00 €"]).await;
    assert_eq!(stored_with(provider, "id", "v-mtl-qc").await["price"], 40.0);
}

async fn publishing_asks_for_what_is_missing(world: &World, provider: &Client, id: &str) {
    act(world, id, "publish").await;
    refuses(world, &["price"]).await;

    fill(world, &[("price", "7")]).await;
    world.browser.click(SAVE).await;
    notice_says(world, "Alma → Amos, ven. 5 mai, 10:00 (Bus) a été enregistré.").await;
    assert_has(&stored_with(provider, "id", id).await, &json!({ "price": 7.0, "published": true }));
}
