//! Departures are repeated, put on sale, withdrawn, called off and deleted.

use reference_cluster::harness::client::Client;
use serde_json::json;

use crate::provider::departures::{ACCEPT, ROW};
use crate::provider::timetable::{
    DECLINE, EXPRESS, SHUTTLE, act, add, assert_has, notice_says, query_is, reserve, row, stored, stored_with,
    timetable,
};
use crate::support::api::client;
use crate::support::display::{edit, shows, yields};
use crate::support::world::World;

const PLAN: &str = "[data-testid=repeat-summary]:not(:empty), [data-testid=repeat-save]";
const QUESTION: &str = "dialog[open] :is(h2, p, button)";
const DRAFTS: &str = "[data-testid=drafts] span";

#[tokio::test]
async fn departures_are_repeated_published_together_withdrawn_called_off_and_deleted() {
    let (world, provider) = timetable(false).await;
    let user = client(&world, "user").await;
    let bus = json!({
        "arrivalTime": "2090-05-05T13:00:00Z", "boardingPoint": "Quai 2", "licensePlate": "AMO 001", "make": "Volvo",
        "model": "9700"
    });
    let first = add(&provider, bus).await;
    add(&provider, json!({ "departureTime": "2090-05-12T10:00:00Z" })).await;
    let other = add(&provider, json!({ "destination": "Gaspé", "departureTime": "2090-05-06T10:00:00Z" })).await;
    reserve(&user, "v-mtl-qc", "1A").await;
    world.open("/provider").await;

    the_form_says_what_a_repetition_comes_to(&world, &first).await;
    the_repetitions_resemble_their_draft(&world, &provider, &first).await;
    the_chosen_drafts_go_on_sale_and_come_back(&world, &provider).await;
    a_withdrawn_departure_with_passengers_is_no_draft(&world).await;
    a_departure_with_passengers_is_called_off_in_place_of_being_deleted(&world, &user).await;
    a_departure_without_passengers_is_called_off(&world).await;
    a_draft_is_deleted_after_a_question(&world, &other).await;
}

async fn the_form_says_what_a_repetition_comes_to(world: &World, id: &str) {
    shows(&world.browser, DRAFTS, &["3 brouillons sont prêts à être publiés."]).await;
    act(world, id, "repeat").await;
    let start = [
        "Répéter : Alma → Amos, ven. 5 mai, 10:00 (Bus)",
        "Ce départ n’est pas en vente : ses répétitions seront des brouillons, que vous pourrez publier ensemble.",
        "vendredi",
        "2090-06-02",
    ];
    shows(&world.browser, "[data-testid=repeat] :is(h2, .field-note, :checked + span, #repeat-until)", &start).await;
    let exists = "Existe déjà, donc ignoré : vendredi 12 mai.";
    shows(&world.browser, PLAN, &[exists, "Créer 3 départs"]).await;

    for (until, summary, button) in [
        ("2090-05-05", "Choisissez des jours, et une date après ce départ.", "Créer les départs"),
        ("2090-11-24", exists, "Créer 28 départs"),
        ("2090-12-01", &format!("{exists} Au plus 28 départs à la fois."), "Créer les départs"),
        ("2090-05-19", exists, "Créer 1 départ"),
    ] {
        edit(&world.browser, "repeat-until", until).await;
        shows(&world.browser, PLAN, &[summary, button]).await;
    }
    world.browser.click("[data-testid=repeat-form] .choice").await;
    shows(&world.browser, PLAN, &[exists, "Créer 3 départs"]).await;
}

async fn the_repetitions_resemble_their_draft(world: &World, provider: &Client, id: &str) {
    add(provider, json!({ "departureTime": "2090-05-15T10:00:00Z" })).await;
    world.browser.click("[data-testid=repeat-save]").await;
    let made = "2 départs ont été créés : Alma → Amos. Ils ne sont pas encore en vente. \
                Existent déjà, donc ignorés : vendredi 12 mai, lundi 15 mai.";
    notice_says(world, made).await;
    query_is(world, &format!("?at={id}")).await;

    let fields = json!({
        "name": "Bus", "departure": "Alma", "destination": "Amos", "arrivalTime": "2090-05-08T13:00:00Z",
        "boardingPoint": "Quai 2", "price": 20.0, "capacity": 4, "licensePlate": "AMO 001", "make": "Volvo",
        "model": "9700", "published": false
    });
    assert_has(&stored_with(provider, "departureTime", "2090-05-08T10:00:00Z").await, &fields);
}

/// Returns the days of May on which a seat from Alma is on sale.
async fn days_on_sale(provider: &Client) -> Vec<String> {
    let on_sale =
        stored(provider).await.into_iter().filter(|one| one["departure"] == "Alma" && one["published"] == true);
    let mut days: Vec<_> = on_sale.map(|one| one["departureTime"].as_str().unwrap()[8..10].to_owned()).collect();
    days.sort();
    days
}

async fn the_chosen_drafts_go_on_sale_and_come_back(world: &World, provider: &Client) {
    let browser = &world.browser;
    shows(browser, DRAFTS, &["6 brouillons sont prêts à être publiés."]).await;
    browser.click("[data-testid=notice-action]").await;
    let to_amos =
        ["ven. 5", "lun. 8", "ven. 12", "lun. 15", "ven. 19"].map(|day| format!("Alma → Amos, {day} mai, 10:00 (Bus)"));
    shows(browser, "label:has([data-testid=draft]:checked)", &to_amos.each_ref().map(String::as_str)).await;
    browser.click("[data-testid=all-drafts]").await;
    shows(browser, "dialog[open] :is(:checked, button)", &["En rester là", "Publier (0)"]).await;
    browser.click(DECLINE).await;

    browser.click("[data-testid=publish-drafts]").await;
    shows(browser, ACCEPT, &["Publier (6)"]).await;
    browser.click(".draft-choices label:nth-child(3) input").await;
    browser.click(ACCEPT).await;
    notice_says(world, "5 départs sont publiés.").await;
    shows(browser, DRAFTS, &[]).await;
    assert_eq!(days_on_sale(provider).await, ["05", "08", "12", "15", "19"]);

    browser.click("[data-testid=undo]").await;
    notice_says(world, "5 départs ne sont plus publiés.").await;
    assert_eq!(days_on_sale(provider).await, [""; 0]);
}

async fn a_withdrawn_departure_with_passengers_is_no_draft(world: &World) {
    act(world, "v-mtl-qc", "unpublish").await;
    notice_says(world, &format!("{EXPRESS} n’est plus publié. Les réservations existantes restent valables.")).await;
    shows(&world.browser, &format!("{ROW} .fleet-state"), &["non publié"]).await;
    shows(&world.browser, DRAFTS, &["6 brouillons sont prêts à être publiés."]).await;
    shows(&world.browser, "[data-testid=provider-figures] dd", &["9", "2", "36", "1", "2,8 %"]).await;
    let actions = ["publish", "vehicle-menu", "edit", "copy", "repeat", "call-off", "delete"];
    yields(&world.browser, &format!("{ROW} .fleet-actions [data-testid]"), "one.dataset.testid", &actions).await;

    act(world, "v-mtl-qc", "publish").await;
    notice_says(world, &format!("{EXPRESS} est publié : ses places peuvent être réservées.")).await;
    shows(&world.browser, &format!("{ROW} .fleet-state"), &["publié"]).await;
}

async fn a_departure_with_passengers_is_called_off_in_place_of_being_deleted(world: &World, user: &Client) {
    reserve(user, "v-mtl-qc", "1B").await;
    act(world, "v-mtl-qc", "delete").await;
    let question = [
        &format!("Annuler le départ {EXPRESS} ?"),
        "Un départ qui a des passagers ne peut pas être supprimé. Vous pouvez l’annuler.",
        "La vente s’arrête et 2 passagers perdent leur place. Cette action est irréversible.",
        "Les passagers le lisent sur leur billet. Ils ne reçoivent pas de message.",
        "Conserver",
        "Annuler le départ",
    ];
    shows(&world.browser, QUESTION, &question).await;

    let longest = "n".repeat(200);
    for (reason, problem) in [(" ", "Ce champ est obligatoire."), (&format!("{longest}n"), "Au plus 200 caractères.")]
    {
        edit(&world.browser, "call-off-reason", reason).await;
        world.browser.click(ACCEPT).await;
        shows(&world.browser, ".field-problem", &[problem]).await;
    }
    edit(&world.browser, "call-off-reason", &longest).await;
    world.browser.click(ACCEPT).await;
    notice_says(world, &format!("{EXPRESS} est annulé. Ses passagers en lisent le motif sur leur billet.")).await;

    act(world, "v-mtl-qc", "show-seats").await;
    let row = format!("{ROW} :is(.fleet-state, .fleet-reason, .seats, .call-off-note)");
    shows(&world.browser, &row, &["annulé", &format!("Motif : {longest}")]).await;
    shows(&world.browser, "[data-testid=provider-figures] dd", &["9", "2", "28", "0", "0 %"]).await;
}

async fn a_departure_without_passengers_is_called_off(world: &World) {
    act(world, "v-mtl-shk", "call-off").await;
    let without_the_last_reason = ["La vente s’arrête. Aucune place n’est réservée.", ""];
    shows(&world.browser, "dialog[open] :is(form > p, input)", &without_the_last_reason).await;

    edit(&world.browser, "call-off-reason", "Panne").await;
    world.browser.click(ACCEPT).await;
    notice_says(world, &format!("{SHUTTLE} est annulé : il n’est plus en vente et aucune place n’est réservée.")).await;
}

async fn a_draft_is_deleted_after_a_question(world: &World, id: &str) {
    let name = "Alma → Gaspé, sam. 6 mai, 10:00 (Bus)";
    act(world, id, "show-seats").await;
    world.browser.wait_for_element(&format!("{} [data-testid=seat]", row(id))).await;
    act(world, id, "delete").await;
    let question = [
        &format!("Supprimer {name} ?"),
        "Le départ et ses places seront supprimés pour tout le monde. Cette action est irréversible.",
        "Conserver",
        "Supprimer le départ",
    ];
    shows(&world.browser, QUESTION, &question).await;

    world.browser.click(ACCEPT).await;
    notice_says(world, &format!("{name} a été supprimé.")).await;
    shows(&world.browser, &row(id), &[]).await;
    assert!(!world.browser.address().await.contains(id));
}
