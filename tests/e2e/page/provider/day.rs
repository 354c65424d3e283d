//! Tests the provider's day: a departure is moved, a week is published, and a passenger is found.

use serde_json::json;

use super::departures::{ACCEPT, ROW, book, one_node, wait_for_count};
use crate::support::answers::answer_with;
use crate::support::api::{VEHICLES, client, list};
use crate::support::display::edit;
use crate::support::world::World;

/// Signs in beside a draft from Alma to Amos, 08:30 to 11:00. Returns the selector of its row.
async fn with_a_draft(world: &World) -> String {
    world.browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": "UTC" })).await;
    world.log_in("provider").await;
    world.browser.click("[data-testid=vehicle-new]").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    for (field, text) in [
        ("departure", "Alma"),
        ("destination", "Amos"),
        ("time", "2090-05-01T08:30"),
        ("arrival", "2090-05-01T11:00"),
        ("price", "20"),
        ("capacity", "4"),
    ] {
        edit(&world.browser, &format!("vehicle-{field}"), text).await;
    }
    world.browser.click("[data-testid=vehicle-save]").await;
    super::row_of(world, "Amos").await
}

#[tokio::test]
async fn a_departure_needs_no_name_and_its_trip_keeps_its_length_when_it_is_moved_or_copied() {
    let world = one_node(false).await;
    let (browser, row) = (&world.browser, with_a_draft(&world).await);
    let arrives = |at: &str| format!("return document.getElementById('vehicle-arrival')?.value === '{at}'");
    browser.choose(&format!("{row} [data-testid=copy]")).await;
    browser.wait_for("the next day", &arrives("2090-05-02T11:00")).await;
    edit(browser, "vehicle-time", "2090-05-06T23:00").await;
    browser.wait_for("an arrival after midnight", &arrives("2090-05-07T01:30")).await;
    browser.click("[data-testid=vehicle-close]").await;

    browser.choose(&format!("{row} [data-testid=edit]")).await;
    browser.wait_for("the form", &arrives("2090-05-01T11:00")).await;
    browser.wait_for_text("#vehicle-form-title", "Alma → Amos, lun. 1 mai, 08:30").await;
    edit(browser, "vehicle-time", "2020-05-01T10:45").await;
    browser.click("[data-testid=vehicle-save]").await;
    browser.wait_for_text("[data-testid=vehicle-form]", "Cette heure est passée").await;
    edit(browser, "vehicle-time", "2090-05-01T10:45").await;
    browser.wait_for("the same length", &arrives("2090-05-01T13:15")).await;
    edit(browser, "vehicle-arrival", "2090-05-01T12:45").await;
    edit(browser, "vehicle-time", "2090-05-01T11:00").await;
    browser.wait_for("the provider's new length", &arrives("2090-05-01T13:00")).await;
    browser.click("[data-testid=vehicle-save]").await;
    browser.wait_for_text(&format!("{row} [data-testid=vehicle-leaves]"), "11:00").await;
    browser.click(&format!("{row} [data-testid=publish]")).await;
    browser.wait_for_text("[data-testid=notice]", "Alma → Amos, lun. 1 mai, 11:00 est publié").await;
}

#[tokio::test]
async fn the_repetitions_of_a_draft_are_said_to_be_drafts_and_are_published_together() {
    a_week_is_published(false).await;
}

#[tokio::test]
async fn a_week_is_published_together_before_an_older_backend_too() {
    a_week_is_published(true).await;
}

async fn a_week_is_published(older: bool) {
    let world = one_node(older).await;
    let (browser, row) = (&world.browser, with_a_draft(&world).await);
    browser.choose(&format!("{row} [data-testid=repeat]")).await;
    browser.wait_for_text("[data-testid=repeats-draft]:not([hidden])", "brouillons").await;
    browser
        .run("document.querySelectorAll('[data-testid=repeat-weekday]:not(:checked)').forEach(day => day.click())")
        .await;
    edit(browser, "repeat-until", "2090-05-07").await;
    browser.click("[data-testid=repeat-form] [type=submit]").await;
    browser.click("[data-testid=notice-action]").await;
    wait_for_count(&world, "dialog[open] [data-testid=draft]", 7).await;
    for chosen in ["(0)", "(7)"] {
        browser.click("dialog[open] [data-testid=all-drafts]").await;
        browser.wait_for_text(ACCEPT, chosen).await;
    }
    browser.click("dialog[open] label:last-child [data-testid=draft]").await;
    browser.click(ACCEPT).await;
    browser.wait_for_text("[data-testid=notice]", "6 départs sont publiés").await;
    browser.wait_for("the focus", "return document.activeElement !== document.body").await;
    let provider = client(&world, "provider").await;
    let to_amos = async || list(&provider, VEHICLES).await.iter().filter(|one| one["destination"] == "Amos").count();
    assert_eq!(to_amos().await, 6);
    browser.click("[data-testid=undo]").await;
    browser.wait_for_text("[data-testid=drafts]:not([hidden])", "7 brouillons").await;
    assert_eq!(to_amos().await, 0);
}

async fn a_passenger_is_found(older: bool) {
    const COUNTS_LISTS: &str = "if (path === '/reservations/') window.lists = (window.lists ?? 0) + 1;";
    let world = one_node(older).await;
    let browser = &world.browser;
    answer_with(browser, COUNTS_LISTS).await;
    let user = client(&world, "user").await;
    let user = if older { user.identified("user", reference_cluster::wire::Role::User) } else { user };
    book(&user, &["1A", "1B"]).await;
    world.log_in("provider").await;
    let reference =
        "return document.querySelector('[data-testid=reservations] [data-testid=trip-reference]')?.textContent";
    let reference = browser.wait_for("the latest reservations", reference).await;
    let before = browser.evaluate("lists").await.as_u64().unwrap();
    browser.type_into("[data-testid=departure-search]", &reference.as_str().unwrap().to_lowercase()).await;
    wait_for_count(&world, "[data-testid=found-passenger]", 1).await;
    browser.wait_for_text(".found-passengers", if older { "" } else { "1A, 1B" }).await;
    browser
        .wait_for(
            "the spoken count",
            "return [...document.querySelectorAll('[role=status]')].some(one => /1.billet/.test(one.textContent))",
        )
        .await;
    assert!(browser.evaluate("lists").await.as_u64() <= Some(before + 1), "one request serves every key");
    browser.click("[data-testid=found-passenger]").await;
    browser.wait_for_text(&format!("{ROW}[data-chosen=true] [data-testid=passenger-count]"), "2 passagers").await;
    if !older {
        browser.click(".on-board [data-testid=cancel]").await;
        browser.click(ACCEPT).await;
        browser.wait_for_text(".found-passengers", "· 1B").await;
        browser.wait_for_text(&format!("{ROW}[data-chosen=true] [data-testid=passenger-count]"), "1 passager").await;
    }

    let printed = "return [document.querySelector('[data-testid=printed-at]').checkVisibility(), \
                   getComputedStyle(document.querySelector('.on-board .passenger-seat'), '::before').borderTopWidth]";
    assert_eq!(browser.run(printed).await, json!([false, "0px"]));
    browser.devtools("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
    assert_eq!(browser.run(printed).await, json!([true, "1px"]));
}

#[tokio::test]
async fn a_passenger_is_found_and_the_list_is_printed_with_boxes_to_tick() {
    a_passenger_is_found(false).await;
}

#[tokio::test]
async fn a_passenger_is_found_before_an_older_backend_too() {
    a_passenger_is_found(true).await;
}
