//! The administrator's page of bookings.

use serde_json::{Value, json};

use crate::provider::departures::{ACCEPT, one_node};
use crate::provider::timetable::{DECLINE, cancel, query_is, reserve};
use crate::support::answers::answer_with;
use crate::support::api::{VEHICLES, client};
use crate::support::display::{shows, yields};
use crate::support::world::{World, serve};

/// Replaces what depends on the hour and on the speed of the machine.
const MEASUREMENTS: &str = "
    const at = value => ({json: [{timestamp: '2026-05-04T10:00:00Z', value}]});
    if (path.endsWith('/reservations-per-second')) return at(3);
    if (path.endsWith('/processing-time')) return at(17);
    if (path.endsWith('/reservations-by-hour')) return {json: {'2': 5}};
    if (path === '/api/admin/stats') return {json: {...await real(), totalProviders: 7, averageProcessingTime: 12}};";

#[tokio::test]
async fn an_administrator_reads_the_bookings_and_gives_an_account_a_temporary_password() {
    let mut world = one_node(false).await;
    world.site = serve(&json!({ "nodes": world.cluster.urls(), "timeZone": "Asia/Tokyo" }).to_string()).await;
    answer_with(&world.browser, MEASUREMENTS).await;

    let (louis, maya) = (client(&world, "user").await, client(&world, "user2").await);
    reserve(&louis, "v-mtl-qc", "1A").await;
    reserve(&louis, "v-mtl-qc", "1B").await;
    let cancelled = reserve(&maya, "v-mtl-shk", "2C").await;
    cancel(&maya, &cancelled).await;
    reserve(&maya, "v-gat-mtl", "1D").await;
    let withdraw = format!("{VEHICLES}/v-gat-mtl/unpublish");
    client(&world, "provider2").await.post(&withdraw, &json!({})).await.unwrap().success().unwrap();
    world.give_session("admin").await;
    world.open("/bookings").await;

    the_figures_and_the_ranking_are_there_at_once(&world).await;
    each_chart_has_its_own_series(&world).await;
    the_reservations_are_listed_newest_first(&world).await;
    a_status_is_chosen(&world, &cancelled).await;
    the_accounts_are_listed_and_searched(&world).await;
    a_temporary_password_is_given_after_a_question(&world).await;
}

async fn the_figures_and_the_ranking_are_there_at_once(world: &World) {
    let figures = [
        "Utilisateurs 2",
        "Prestataires 7",
        "Réservations 4",
        "Places 260",
        "Places libres 257",
        "Traitement moyen, selon le serveur 12 ms",
        "Les réservations annulées sont comptées tant que le serveur les conserve.",
    ];
    shows(&world.browser, "[data-testid=stats] :is(.figure, .field-note)", &figures).await;

    let ranking = ["Prestataire Réservations Part", "Navettes du Fleuve 3 75 %", "Laurentides Express 1 25 %"];
    shows(&world.browser, "[data-testid=top-providers] tr", &ranking).await;
    yields(&world.browser, ".share-bar path", "one.getAttribute('d')", &["M0 0H75V8H0Z", "M0 0H25V8H0Z"]).await;
    let on_request = "[data-testid=all-reservations], [data-testid=accounts], [data-testid=page-refreshed]:not(:empty)";
    assert_eq!(world.browser.count(on_request).await, 0);
}

async fn each_chart_has_its_own_series(world: &World) {
    let titles = ["Réservations (par s)", "Temps de traitement (ms)", "Réservations par heure (UTC+09:00)"];
    shows(&world.browser, ".chart-title", &titles).await;

    for chart in ["reservations", "processing", "hours"] {
        world.browser.click(&format!("[data-testid=chart-{chart}] [data-testid=chart-table]")).await;
    }
    shows(&world.browser, ".chart:not([data-testid=chart-hours]) td", &["3 par s", "17 ms"]).await;
    shows(&world.browser, "[data-testid=chart-hours] tr:nth-child(12)", &["11 h 5"]).await;
}

async fn the_reservations_are_listed_newest_first(world: &World) {
    world.browser.click("[data-testid=reservations-toggle] summary").await;
    let counts = ["véhicules publiés 4", "confirmée 3", "en attente 0", "refusée 0", "annulée 1"];
    shows(&world.browser, "[data-testid=all-reservations] .figure", &counts).await;
    shows(&world.browser, "[data-testid=all-reservations] thead tr", &["Véhicule Place Passager État Réservée le"])
        .await;

    let express = "Montréal → Québec Prevost H3-45 · FLV 020";
    let vehicles = [
        "Gatineau → Montréal Mercedes-Benz Sprinter · LAU 002",
        "Montréal → Sherbrooke Ford Transit · FLV 010",
        express,
        express,
    ];
    let without_number = r"one.innerText.split('n°')[0].replace(/\s+/g, ' ').trim()";
    yields(&world.browser, "[data-testid=reservation] th", without_number, &vehicles).await;
    let cells = [
        ["1D", "Maya Côté", "confirmée"],
        ["2C", "Maya Côté", "annulée"],
        ["1B", "Louis Bouchard", "confirmée"],
        ["1A", "Louis Bouchard", "confirmée"],
    ];
    shows(&world.browser, "[data-testid=reservation] td:not(:last-child)", cells.as_flattened()).await;
}

async fn a_status_is_chosen(world: &World, cancelled: &Value) {
    world.browser.click("option[value=CANCELLED]").await;
    query_is(world, "?status=CANCELLED").await;
    shows(&world.browser, "[data-testid=reservation-number]", &[&format!("n° {}", cancelled["id"].as_str().unwrap())])
        .await;
    let minute = &cancelled["createdAt"].as_str().unwrap()[13..16];
    world.browser.wait_for_text("[data-testid=reservation] td:last-child", minute).await;

    world.browser.click("option[value=PENDING]").await;
    shows(&world.browser, "[data-testid=all-reservations] .stack > p", &["Aucune réservation dans cet état."]).await;
    world.browser.click("[data-testid=reservations-status] option[value='']").await;
    query_is(world, "").await;
}

async fn the_accounts_are_listed_and_searched(world: &World) {
    world.browser.click("[data-testid=accounts-toggle] summary").await;
    let accounts = [
        "Nom E-mail Rôle Mot de passe",
        "Alice Tremblay admin@vcube.test administrateur",
        "Paul Gagnon provider@vcube.test prestataire Donner un mot de passe temporaire…",
    ];
    shows(&world.browser, "[data-testid=accounts] tr:nth-child(-n+2)", &accounts).await;

    world.browser.type_into("[data-testid=account-search]", "cote").await;
    shows(&world.browser, "[data-testid=account] th, [data-testid=accounts-more]", &["Maya Côté"]).await;
}

async fn a_temporary_password_is_given_after_a_question(world: &World) {
    let (browser, email) = (&world.browser, "user2@vcube.test");
    let mut node = world.cluster.client(0).unwrap();
    browser.click("[data-testid=temporary-password]").await;
    let question = ["Donner un mot de passe temporaire à user2@vcube.test ?", "Annuler", "Remplacer le mot de passe"];
    shows(browser, "dialog[open] :is(h2, button)", &question).await;
    browser.click(DECLINE).await;
    node.login(email, "user2-demo").await.expect("nothing has changed");

    browser.click("[data-testid=temporary-password]").await;
    browser.click(ACCEPT).await;
    shows(browser, "dialog[open] h2", &["Mot de passe temporaire de user2@vcube.test"]).await;
    let password = browser.run("return document.querySelector('dialog[open] code').textContent").await;
    let login = node.post("/api/auth/login", &json!({ "email": email, "password": password })).await.unwrap();
    assert!(login.text.contains("temporary_password"), "{}", login.text);

    browser.click(DECLINE).await;
    shows(browser, "dialog[open], [data-testid=account] .row-note", &["Mot de passe temporaire pas encore remplacé"])
        .await;
}
