//! What the provider is told, and can do, when a node refuses a change or does not confirm it.

use reference_cluster::harness::client::Client;
use serde_json::{Value, json};

use super::departures::{ACCEPT, ROW};
use super::timetable::{EXPRESS, act, add, fill, notice_says, query_is, reserve, stored_with, timetable};
use crate::support::answers::{answer_with, turn};
use crate::support::api::client;
use crate::support::display::{edit, shows};
use crate::support::world::World;

/// Gives the answer in `turn` to all writes but the first `after` ones. The node receives them if they are `applied`.
const REFUSES_WRITES: &str = "
    if (!turn || method === 'GET') return;
    const {after = 0, applied, ...answer} = JSON.parse(turn);
    if (window.writes++ < after) return;
    if (applied) await real();
    return answer;";
const REFUSED: &str =
    "Une valeur n’a pas été acceptée. Corrigez-la, puis réessayez. (HTTP 400) Réponse du serveur : « Non. ».";
const SAVE: &str = "[data-testid=vehicle-save]";
const PROBLEM: &str = "[data-testid=vehicle-error], [data-testid=vehicle-check]";

#[tokio::test]
async fn a_change_that_is_refused_or_not_confirmed_is_said_and_can_be_finished() {
    let (world, provider) = timetable(false).await;
    answer_with(&world.browser, REFUSES_WRITES).await;
    reserve(&client(&world, "user").await, "v-mtl-qc", "1A").await;
    let draft = add(&provider, json!({})).await;
    world.open("/provider").await;

    a_refused_deletion_says_why(&world, &draft).await;
    an_interrupted_repetition_goes_on(&world, &draft).await;
    an_interrupted_publication_goes_on(&world).await;
    an_interrupted_call_off_outlives_a_reload_and_goes_on(&world).await;
    a_refused_form_stays_open(&world).await;
    a_form_without_confirmation_is_checked(&world, &provider).await;
}

async fn answer(world: &World, answer: Value) {
    world.browser.run("window.writes = 0").await;
    turn(&world.browser, &answer.to_string()).await;
}

async fn refuse_after(world: &World, writes: u32) {
    answer(world, json!({ "after": writes, "status": 400, "json": { "message": "Non." } })).await;
}

async fn a_refused_deletion_says_why(world: &World, id: &str) {
    let booked =
        "Alma → Amos, ven. 5 mai, 10:00 (Bus) a des places réservées. Annulez d’abord ce départ, puis supprimez-le.";
    let unable = "Ce serveur ne permet pas de supprimer un départ. Vous pouvez cesser de le publier.";
    for (status, words) in [(409, booked), (405, unable)] {
        answer(world, json!({ "status": status })).await;
        act(world, id, "delete").await;
        world.browser.click(ACCEPT).await;
        notice_says(world, words).await;
    }
}

async fn an_interrupted_repetition_goes_on(world: &World, id: &str) {
    refuse_after(world, 1).await;
    act(world, id, "repeat").await;
    world.browser.click("[data-testid=repeat-save]").await;
    let problem = format!("Départs créés : 1 sur 4. Celui du vendredi 19 mai 2090 à 10:00 ne l’est pas : {REFUSED}");
    shows(&world.browser, ".form-problem, [data-testid=repeat-save]", &[&problem, "Créer 3 départs"]).await;

    turn(&world.browser, "").await;
    world.browser.click("[data-testid=repeat-save]").await;
    shows(&world.browser, "[data-testid=drafts] span", &["5 brouillons sont prêts à être publiés."]).await;
}

async fn an_interrupted_publication_goes_on(world: &World) {
    refuse_after(world, 2).await;
    world.browser.click("[data-testid=notice-action]").await;
    world.browser.click(ACCEPT).await;
    notice_says(world, &format!("Départs modifiés : 2 sur 5. {REFUSED} La liste montre ceux qui restent.")).await;
    shows(&world.browser, "[data-testid=drafts] span", &["3 brouillons sont prêts à être publiés."]).await;

    turn(&world.browser, "").await;
    world.browser.click("[data-testid=notice-action]").await;
    notice_says(world, "5 départs sont publiés.").await;
}

async fn an_interrupted_call_off_outlives_a_reload_and_goes_on(world: &World) {
    refuse_after(world, 0).await;
    act(world, "v-mtl-qc", "call-off").await;
    world.browser.wait_for_element("#call-off-reason:focus").await;
    edit(&world.browser, "call-off-reason", "Panne").await;
    world.browser.click(ACCEPT).await;
    let note = format!("L’annulation n’est pas terminée : {EXPRESS}. 1 place est encore réservée.");
    shows(
        &world.browser,
        ".call-off-note > *",
        &[&format!("{note} {REFUSED}"), "Terminer l’annulation", "En rester là"],
    )
    .await;

    turn(&world.browser, "").await;
    world.open("/provider?q=amos").await;
    shows(&world.browser, ".call-off-note p", &[&note]).await;
    world.browser.click("[data-testid=call-off-finish]").await;
    shows(&world.browser, ".call-off-note", &[]).await;

    edit(&world.browser, "departure-search", "").await;
    act(world, "v-mtl-qc", "show-seats").await;
    shows(&world.browser, &format!("{ROW} .fleet-reason"), &["Motif : Panne"]).await;
    world.browser.click("[data-testid=show-all]").await;
    query_is(world, "").await;
}

async fn a_refused_form_stays_open(world: &World) {
    act(world, "v-mtl-shk", "edit").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    fill(world, &[("capacity", "3")]).await;
    answer(
        world,
        json!({ "status": 409, "json": { "error": "seats_reserved", "code": "seats_reserved", "message": "Non." } }),
    )
    .await;
    world.browser.click(SAVE).await;
    let booked =
        "Ce nombre supprimerait une place réservée. Annulez d’abord cette réservation, ou gardez plus de places.";
    shows(&world.browser, PROBLEM, &[booked]).await;
    shows(&world.browser, "#vehicle-capacity:focus", &["3"]).await;
}

async fn a_form_without_confirmation_is_checked(world: &World, provider: &Client) {
    let unknown = "L’enregistrement est resté sans réponse claire : il a peut-être été fait, peut-être pas. \
                   Vérifiez avant de recommencer.";
    let not_there =
        "Cette modification n’apparaît pas encore dans vos départs. Vérifiez de nouveau, ou renvoyez le formulaire.";
    let save_and_check = async |applied: bool| {
        answer(world, json!({ "status": 500, "applied": applied })).await;
        world.browser.click(SAVE).await;
        shows(&world.browser, PROBLEM, &[unknown, "Recharger mes départs"]).await;
        world.browser.click("[data-testid=vehicle-check]").await;
    };

    save_and_check(false).await;
    shows(&world.browser, PROBLEM, &[not_there, "Recharger mes départs"]).await;

    save_and_check(true).await;
    query_is(world, "?at=v-mtl-shk").await;
    assert_eq!(stored_with(provider, "id", "v-mtl-shk").await["capacity"], 3);
}
