//! Tests sessions: a new tab takes over the session of an existing one, and one user's unfinished actions are never
//! offered to another.

pub mod devices;
pub mod distant_nodes;
pub mod first_frame;
pub mod saved_password;
pub mod stored;

use fantoccini::wd::WindowHandle;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::wire::ReservationStatus;
use serde_json::{Value, json};

use crate::support::browser::{Look, js};
use crate::support::world::World;

const FREE_SEAT: &str = "[data-testid=seat][data-available=true]";

/// Selects a seat of the first departure and presses the button while no node answers. Returns the id of the seat.
async fn book_while_every_node_hangs(world: &World) -> String {
    world.browser.click("[data-testid=vehicle]").await;
    world.browser.wait_for_element(FREE_SEAT).await;
    let seat = world.browser.attribute(FREE_SEAT, "data-seat-id").await.expect("a free seat has an id");
    world.browser.click(FREE_SEAT).await;
    world.browser.wait_for("the seat is selected", "return location.search.includes('seat=')").await;
    for node in 0..3 {
        world.cluster.pause(node).unwrap();
    }
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.browser.wait_for_element("[data-testid=reserve][aria-busy=true]").await;
    seat
}

async fn times_held(world: &World, account: &str, seat: &str) -> usize {
    let reservations = world.reservations_at(1, account).await;
    reservations.iter().filter(|one| one.seat_id == seat && one.status == ReservationStatus::Committed).count()
}

/// Signs in with the displayed form.
async fn sign_in(world: &World, account: &str) {
    world.fill_in_login(account).await;
    world.browser.click("[data-testid=login-submit]").await;
}

/// Signs in, and opens the booking page in a new tab, which takes over the session. Returns both tabs; the second one is
/// the current tab.
async fn two_signed_in_tabs() -> (World, WindowHandle, WindowHandle) {
    let world = World::start().await;
    world.log_in("user").await;
    let first = world.browser.tab().await;
    let second = world.browser.open_tab().await;
    world.open("/user").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    (world, first, second)
}

#[tokio::test]
async fn a_new_tab_is_signed_in_while_one_lives_and_signing_out_ends_both() {
    let (world, first, second) = two_signed_in_tabs().await;
    let token = "JSON.parse(sessionStorage.getItem('vcube.session')).token";
    let places = format!(
        "const token = {token}; return [!!token, JSON.stringify({{...localStorage}}).includes(token), location.href.includes(token)]"
    );
    assert_eq!(world.browser.run(&places).await, json!([true, false, false]));
    // The session also survives a reload of the new tab.
    world.browser.reload().await;
    world.browser.wait_for_element("main[data-page=user]").await;

    world.browser.click("[data-testid=logout]").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    world.browser.take_tab(&first).await;
    world.browser.wait_for_element("main[data-page=login]").await;
    let kept = "return sessionStorage.getItem('vcube.session')";
    assert_eq!(world.browser.run(kept).await, Value::Null);
    world.browser.take_tab(&second).await;
    assert_eq!(world.browser.run(kept).await, Value::Null);
}

/// Regression test: the next user of the computer pressed Back in such a tab, and was signed in as the previous one.
#[tokio::test]
async fn signing_out_also_ends_the_session_of_a_tab_that_displays_another_site() {
    let (world, first, second) = two_signed_in_tabs().await;
    world.browser.goto(&format!("{}/api/health", world.cluster.urls()[0])).await;
    world.browser.take_tab(&first).await;
    world.browser.click("[data-testid=logout]").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    world.browser.take_tab(&second).await;
    world.browser.back().await;
    world.browser.wait_for_element("main[data-page=login]").await;
    assert_eq!(world.browser.run("return sessionStorage.getItem('vcube.session')").await, Value::Null);
}

#[tokio::test]
async fn a_new_tab_shows_the_login_soon_when_nobody_is_signed_in_and_at_once_where_it_was_asked_for() {
    let world = World::start().await;
    // An existing tab without a session.
    world.open("/login").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    let first = world.browser.tab().await;
    world.browser.open_tab().await;
    world.open("/user").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    world.browser.wait_for("the address to return to", "return location.search.includes('next=')").await;
    world.browser.take_tab(&first).await;
    sign_in(&world, "user").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    // A user who opens the login page wants to sign in, possibly with another account.
    world.browser.open_tab().await;
    world.open("/login").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    sign_in(&world, "provider").await;
    world.browser.wait_for_element("main[data-page=provider]").await;
    world.browser.click("[data-testid=logout]").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    world.browser.take_tab(&first).await;
    world.browser.reload().await;
    world.browser.wait_for_element("main[data-page=user]").await;
}

#[tokio::test]
async fn a_tab_in_which_a_session_ended_takes_no_other_over() {
    let world = World::start().await;
    world.log_in("user").await;
    let first = world.browser.tab().await;
    world.browser.open_tab().await;
    world.open("/login").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    sign_in(&world, "provider").await;
    world.browser.wait_for_element("main[data-page=provider]").await;
    world.browser.take_tab(&first).await;
    world.browser.click("[data-testid=logout]").await;
    world.open("/provider").await;
    world.browser.wait_for_element("main[data-page=login]").await;
}

#[tokio::test]
async fn what_one_person_left_unfinished_is_finished_for_that_person_and_for_nobody_else() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = book_while_every_node_hangs(&world).await;
    world.browser.reload().await;
    world.browser.wait_for_element("[data-testid=reserve-waits]:not([hidden])").await;
    // Simulates the end of the session without signing out, which would discard unfinished actions.
    world.browser.run("sessionStorage.removeItem('vcube.session')").await;
    // The page is left before the nodes answer, because it would finish the booking.
    world.open("/login").await;
    for node in 0..3 {
        world.cluster.resume(node).unwrap();
    }
    world.cluster.wait_for_leader().await.unwrap();
    world.log_in("user2").await;
    world.browser.wait_for_element("main[data-page=user] [data-testid=vehicles][data-state=ready]").await;
    assert_eq!(world.browser.count("[data-testid=notice]").await, 0, "another user's booking is not mentioned");
    world.browser.click("[data-testid=logout]").await;
    sign_in(&world, "user").await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "est réservée").await;
    assert_eq!((times_held(&world, "user", &seat).await, times_held(&world, "user2", &seat).await), (1, 0));
}

/// Regression test: the next user was led to the seats that the previous one had selected.
#[tokio::test]
async fn another_user_who_signs_in_after_an_expired_session_does_not_get_its_selection() {
    let world =
        World::with(ClusterOptions { token_ttl_secs: Some(4), ..ClusterOptions::default() }, Look::default()).await;
    world.log_in("user").await;
    world.browser.click("[data-testid=vehicle]").await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=session-over]:not([hidden])").await;
    assert!(world.browser.address().await.contains("vehicle"), "the way back for the same user");
    sign_in(&world, "user2").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    assert!(!world.browser.address().await.contains("vehicle"));
}

/// Regression test: with the focus in the monitor's menu, the end of the session stopped the application.
#[tokio::test]
async fn a_session_may_end_while_any_menu_or_dialog_has_the_focus() {
    const FOCUS_INSIDE: &str = "
        if (popup.showModal) return popup.showModal();
        popup.focus();
        popup.click();
        await new Promise(requestAnimationFrame);
        const inside = [...popup.parentElement.querySelectorAll('a, button, input')];
        inside.findLast(control => control.checkVisibility() && !control.disabled)?.focus();";
    const END: &str = "
        const account = JSON.parse(sessionStorage['vcube.session']);
        new BroadcastChannel('vcube.session').postMessage(JSON.stringify({ SignedOut: { account } }));";
    let pages = [
        ("admin", "/admin /admin/incidents /nodes/0 /cluster /bookings /live /performance /research /settings"),
        ("provider", "/provider"),
        ("user", "/user /trips"),
    ];
    let world = World::start().await;
    let browser = &world.browser;
    for (account, paths) in pages {
        world.log_in(account).await;
        let session = browser.run("return sessionStorage['vcube.session']").await;
        for (place, path) in paths.split(' ').enumerate() {
            // The header is the same on every page of a role.
            let popups = format!("{} :is([aria-expanded], dialog)", if place == 0 { "body" } else { "main" });
            for index in 0.. {
                browser.run(&format!("sessionStorage['vcube.session'] = {session}")).await;
                world.open(path).await;
                browser.wait_for_element("main[data-page]:has(h1):not(:has([data-state=loading]))").await;
                if path == "/admin" {
                    browser.wait_for_element(".menu [aria-expanded]").await;
                }
                let count = browser.count(&popups).await;
                let popup = format!("const popup = document.querySelectorAll({})[{index}];", js(&popups));
                let focused = browser.run_async(&format!("{popup} if (!popup) return; {FOCUS_INSIDE}")).await;
                assert_eq!(focused, Value::Null);
                browser.run(END).await;
                browser.wait_for_element("main[data-page=login], #stopped").await;
                assert_eq!(browser.count("#stopped").await, 0, "popup {index} of {path}");
                if index + 1 >= count {
                    break;
                }
            }
        }
    }
}

#[tokio::test]
async fn what_can_be_undone_ends_with_the_session() {
    let world = World::start().await;
    world.log_in("provider").await;
    world.browser.choose("[data-testid=unpublish]").await;
    world.browser.wait_for_element("[data-testid=notice] [data-testid=undo]").await;
    world.browser.click("[data-testid=logout]").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    assert_eq!(world.browser.count("[data-testid=undo]").await, 0);
    world
        .browser
        .wait_for("the notice about the sign-out", "return document.body.innerText.includes('déconnecté')")
        .await;
}

#[tokio::test]
async fn the_field_for_a_file_speaks_the_language_of_the_page_and_names_the_file() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.open("/settings").await;
    world.browser.wait_for_text("label[for=settings-import]", "Choisir un fichier").await;
    world.browser.wait_for_text("[data-testid=settings-import-name]", "Aucun fichier choisi").await;
    world.browser.click("[data-testid=language]").await;
    world.browser.wait_for_text("label[for=settings-import]", "Choose a file").await;
    world.browser.wait_for_text("[data-testid=settings-import-name]", "No file chosen").await;
    import(&world, &json!({ "requestTimeoutMs": 900 })).await;
    world.browser.wait_for_text("[data-testid=settings-import-name]", ".json").await;
}

/// Imports `file` into the settings like a user who selects it.
pub async fn import(world: &World, file: &Value) {
    world.browser.wait_for_element("[data-testid=settings-import]").await;
    let choose = format!(
        "const input = document.querySelector('[data-testid=settings-import]'); const files = new DataTransfer(); \
         files.items.add(new File([{}], 'config.json', {{type: 'application/json'}})); \
         input.files = files.files; input.dispatchEvent(new Event('change', {{bubbles: true}}))",
        js(&file.to_string())
    );
    world.browser.run(&choose).await;
}

#[tokio::test]
async fn a_settings_file_shows_what_it_changes_and_is_taken_with_a_yes_alone() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.open("/settings").await;
    let mut nodes = world.cluster.urls();
    nodes.push("http://127.0.0.1:9".to_owned());
    let file =
        json!({ "nodes": nodes, "idempotencyKeys": true, "legacyIdentityHeaders": true, "requestTimeoutMs": 900 });
    let kept = "return localStorage.getItem('vcube.settings')";
    let changes = "dialog[open] [data-testid=import-changes]";

    import(&world, &file).await;
    world.browser.wait_for_element(&format!("{changes} [data-setting=idempotencyKeys]")).await;
    world.browser.wait_for_text(&format!("{changes} [data-setting=requestTimeoutMs]"), "900").await;
    for risk in ["keys", "identity", "nodes"] {
        world.browser.wait_for_element(&format!("dialog[open] [data-testid=import-risk][data-risk={risk}]")).await;
    }
    world.browser.wait_for_text("dialog[open] [data-risk=nodes]", "http://127.0.0.1:9").await;
    world.browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    world.browser.wait_for("the dialog is gone", "return !document.querySelector('dialog[open]')").await;
    assert_eq!(world.browser.run(kept).await, Value::Null, "a rejected import changes nothing");

    import(&world, &file).await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world
        .browser
        .wait_for(
            "the settings are stored",
            "return localStorage.getItem('vcube.settings')?.includes('idempotencyKeys')",
        )
        .await;
    world.browser.wait_for_element("[data-testid=notice] [data-testid=undo]").await;
    import(&world, &file).await;
    world
        .browser
        .wait_for(
            "the notice that the import changes nothing",
            "return document.body.innerText.includes('Rien à importer')",
        )
        .await;
    assert_eq!(world.browser.count("dialog[open]").await, 0);
}

/// Regression test: the other tab kept the old name, and lost its session with the old password.
#[tokio::test]
async fn a_change_of_the_account_reaches_the_other_tab() {
    let (world, first, _) = two_signed_in_tabs().await;
    let browser = &world.browser;
    world.open("/settings").await;
    browser.wait_for("the name is filled in", "return document.querySelector('#account-name')?.value").await;
    browser.type_into("#account-name", " fils").await;
    browser.click("[data-testid=account-save]").await;
    browser.wait_for("the name is saved", "return sessionStorage['vcube.session'].includes(' fils')").await;
    browser.take_tab(&first).await;
    browser.wait_for("the name has arrived", "return sessionStorage['vcube.session'].includes(' fils')").await;
}
