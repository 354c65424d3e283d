//! A provider registers and manages a vehicle while nodes fail. Afterwards, everything exists exactly once according
//! to another node. Also tests the settings that determine where requests are sent.

pub mod day;
pub mod departures;
mod refusals;
pub mod timetable;

use reference_cluster::wire::Vehicle;
use serde_json::Value;

use crate::support::browser::js;
use crate::support::world::World;

/// Returns the vehicles of a provider according to node `index`.
async fn vehicles_at(world: &World, index: usize, account: &str) -> Vec<Vehicle> {
    world.cluster.wait_until_serving(index).await.expect("the node serves");
    let client =
        world.cluster.client(index).expect("a client").login_demo(account).await.expect("the account signs in");
    if let Some(leader) = world.cluster.leader().await {
        let health = world.cluster.health(leader).await.expect("the leader answers");
        world.cluster.wait_applied(index, health.commit_index).await.expect("the node catches up");
    }
    let answer = client.get(&format!("/api/integrated/providers/{account}/vehicles")).await.expect("an answer");
    answer.success().expect("a list").json().expect("vehicles")
}

async fn fill_in(world: &World, fields: &[(&str, &str)]) {
    for (id, text) in fields {
        // Replaces the previous content.
        world.browser.run(&format!("document.getElementById({}).value = ''", js(id))).await;
        world.browser.type_into(&format!("#{id}"), text).await;
    }
}

/// What a traveller has to know before a seat is sold.
const OFFER: [(&str, &str); 3] =
    [("vehicle-departure", "Montréal"), ("vehicle-destination", "Québec"), ("vehicle-price", "34,50 $")];

const BUS: [(&str, &str); 5] = [
    ("vehicle-name", "Nuit 7"),
    ("vehicle-plate", "NUI 007"),
    ("vehicle-make", "Volvo"),
    ("vehicle-model", "9700"),
    ("vehicle-capacity", "12"),
];

/// Sets the time of departure. The keys that a browser expects in this field depend on its language.
async fn choose_time(world: &World, time: &str) {
    let choose = format!(
        "const field = document.getElementById('vehicle-time'); field.value = {}; \
         field.dispatchEvent(new Event('input', {{bubbles: true}}))",
        js(time)
    );
    world.browser.run(&choose).await;
}

/// Returns the row of the vehicle with this name.
async fn row_of(world: &World, name: &str) -> String {
    let script = format!(
        "return [...document.querySelectorAll('[data-testid=vehicle]')].find(row => row.textContent.includes({}))?.dataset.vehicleId",
        js(name)
    );
    let id = world.browser.wait_for("a row of the vehicle", &script).await;
    format!("[data-testid=vehicle][data-vehicle-id='{}']", id.as_str().expect("an id"))
}

#[tokio::test]
async fn a_vehicle_is_made_once_when_the_leader_is_killed_under_it_and_then_published_and_deleted() {
    let world = World::start().await;
    world.log_in("provider").await;
    world.wait_until_all_healthy().await;
    world.browser.click("[data-testid=vehicle-new]").await;
    fill_in(&world, &BUS).await;
    fill_in(&world, &OFFER).await;
    choose_time(&world, "2030-05-04T10:20").await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.browser.run("const b = document.querySelector('[data-testid=vehicle-save]'); b.click(); b.click();").await;
    world.cluster.kill(leader).unwrap();
    let row = row_of(&world, "Nuit 7").await;
    world.cluster.wait_for_leader().await.unwrap();
    let other = (leader + 1) % 3;
    let made = vehicles_at(&world, other, "provider").await;
    assert_eq!(made.iter().filter(|vehicle| vehicle.name == "Nuit 7").count(), 1);

    world.browser.choose(&format!("{row} [data-testid=publish]")).await;
    world.browser.wait_for_element(&format!("{row}[data-published=true]")).await;
    world.browser.click("[data-testid=undo]").await;
    world.browser.wait_for_element(&format!("{row}[data-published=false]")).await;

    world.browser.click(&format!("{row} [data-testid=show-seats]")).await;
    world
        .browser
        .wait_for("all of its seats", "return document.querySelectorAll('[data-testid=seat]').length === 12")
        .await;
    world.browser.choose(&format!("{row} [data-testid=delete]")).await;
    world.browser.wait_for_text("dialog[open] h2", "Nuit 7").await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for("the row is gone", &format!("return !document.querySelector({})", js(&row))).await;
    let left = vehicles_at(&world, other, "provider").await;
    assert!(left.iter().all(|vehicle| vehicle.name != "Nuit 7"));
}

#[tokio::test]
async fn what_was_typed_of_a_vehicle_outlives_a_refusal_and_a_reload() {
    let world = World::start().await;
    world.give_session("provider").await;
    world.open("/provider?edit=new").await;
    world.browser.wait_for_element("#vehicle-name").await;
    fill_in(&world, &BUS).await;
    fill_in(&world, &[("vehicle-capacity", "0")]).await;
    world.browser.click("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element("#vehicle-capacity[aria-invalid=true]:focus").await;
    world.browser.reload().await;
    world
        .browser
        .wait_for("the typed text", "return document.getElementById('vehicle-name')?.value === 'Nuit 7'")
        .await;
    fill_in(&world, &[("vehicle-capacity", "12")]).await;
    world.browser.click("[data-testid=vehicle-save]").await;
    row_of(&world, "Nuit 7").await;
}

/// Regression test: the browser reports an incomplete time as an empty one, and the departure time was deleted.
#[tokio::test]
async fn an_incomplete_time_is_refused() {
    let world = World::start().await;
    world.give_session("provider").await;
    world.open("/provider?edit=new").await;
    world.browser.wait_for_element("#vehicle-name").await;
    fill_in(&world, &BUS).await;
    world.browser.type_into("#vehicle-time", "1").await;
    world.browser.click("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element("#vehicle-time[aria-invalid=true]").await;
    assert!(vehicles_at(&world, 0, "provider").await.iter().all(|vehicle| vehicle.name != "Nuit 7"));
}

#[tokio::test]
async fn a_price_that_is_typed_back_leaves_no_draft() {
    const BACKSPACE: &str = "\u{e003}";
    let world = World::start().await;
    world.give_session("provider").await;
    world.open("/provider?edit=v-mtl-qc").await;
    let price = "return document.getElementById('vehicle-price')?.value";
    let before = world.browser.wait_for("the price", price).await;
    let last = before.as_str().expect("a text").chars().last().expect("a digit").to_string();
    world.browser.type_into("#vehicle-price", &format!("{BACKSPACE}{last}")).await;
    assert_eq!(world.browser.run(price).await, before);
    world.browser.reload().await;
    assert_eq!(world.browser.wait_for("the price after a reload", price).await, before);
}

/// Regression test: the draft contained every field, and saving it undid the change that was made elsewhere.
#[tokio::test]
async fn a_restored_draft_keeps_what_was_changed_elsewhere_meanwhile() {
    let world = World::start().await;
    world.give_session("provider").await;
    world.open("/provider?edit=v-mtl-qc").await;
    let value = |id: &str| format!("return document.getElementById('{id}')?.value");
    world.browser.wait_for("the form", &value("vehicle-name")).await;
    fill_in(&world, &[("vehicle-name", "Express 21")]).await;
    world.open("/guide").await;
    let client = world.cluster.client(0).unwrap().login_demo("provider").await.unwrap();
    let path = "/api/integrated/vehicles/v-mtl-qc";
    let mut vehicle: Value = client.get(path).await.unwrap().json().unwrap();
    vehicle["price"] = 99.into();
    client.put(path, &vehicle).await.unwrap().success().unwrap();
    world.open("/provider?edit=v-mtl-qc").await;
    let both = "return ['vehicle-name', 'vehicle-price'].map(id => document.getElementById(id)?.value).join() === 'Express 21,99'";
    world.browser.wait_for("the typed name and the new price", both).await;
}

/// Regression test: any change of the settings reset every field.
#[tokio::test]
async fn a_typed_setting_survives_a_change_of_another_one_until_a_reset() {
    let world = World::start().await;
    world.give_session("admin").await;
    world.open("/settings").await;
    let value = "return document.getElementById('settings-timeout')?.value";
    let before = world.browser.wait_for("the setting", value).await;
    fill_in(&world, &[("settings-timeout", "7000")]).await;
    world.browser.click(&format!("[data-node-url='{}'] [data-testid=node-up]", world.cluster.url(1))).await;
    let first = format!(
        "return document.querySelector('[data-testid=settings-node]').dataset.nodeUrl === '{}'",
        world.cluster.url(1)
    );
    world.browser.wait_for("the new order", &first).await;
    assert_eq!(world.browser.run(value).await, Value::from("7000"));
    world.browser.click("[data-testid=settings-reset]").await;
    let again = format!("return document.getElementById('settings-timeout').value === {before}");
    world.browser.wait_for("the setting of config.json", &again).await;
}

#[tokio::test]
async fn somebody_registers_by_the_tabs_while_a_node_is_dead_and_is_signed_in() {
    let world = World::start().await;
    world.open("/login").await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=login-email]").await;
    world.wait_until_all_healthy().await;
    world.browser.type_into("[data-testid=login-email]", "lea@vcube.test").await;
    world.browser.run("document.getElementById('login-tab-sign-in').focus()").await;
    const ARROW_RIGHT: &str = "\u{e014}";
    world.browser.press(ARROW_RIGHT).await;
    world.browser.wait_for_element("#login-tab-user[aria-selected=true]:focus").await;
    world.browser.press(ARROW_RIGHT).await;
    world.browser.wait_for("the tab in the URL", "return location.search === '?tab=provider'").await;
    let email = world.browser.run("return document.getElementById('register-email').value").await;
    assert_eq!(email, Value::from("lea@vcube.test"), "the tabs share the typed values");
    fill_in(
        &world,
        &[
            ("register-company", "Cars Lea"),
            ("register-name", "Lea"),
            ("register-phone", "1"),
            ("register-description", "Buses"),
            ("register-password", "a secret"),
        ],
    )
    .await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.browser.run("document.querySelector('[data-testid=register-submit]').click()").await;
    world.cluster.kill(leader).unwrap();
    world.browser.wait_for_element("main[data-page=provider]").await;
}

#[tokio::test]
async fn a_taken_address_is_said_beside_its_field_and_nothing_is_lost() {
    let world = World::start().await;
    world.open("/login?tab=user").await;
    world.browser.wait_for_element("#register-name").await;
    let typed = [
        ("register-name", "Louis"),
        ("register-email", "user@vcube.test"),
        ("register-phone", "1"),
        ("register-password", "a secret"),
    ];
    fill_in(&world, &typed).await;
    world.browser.click("[data-testid=register-submit]").await;
    world.browser.wait_for_element("#register-email[aria-invalid=true]").await;
    for (id, text) in typed {
        let value = world.browser.run(&format!("return document.getElementById({}).value", js(id))).await;
        assert_eq!(value, Value::from(text));
    }
    world.browser.click("[data-testid=register-sign-in]").await;
    let email = world.browser.wait_for("the address", "return document.getElementById('login-email')?.value").await;
    assert_eq!(email, Value::from("user@vcube.test"));
}

#[tokio::test]
async fn nodes_are_reordered_removed_and_brought_back_and_the_list_outlives_a_reload() {
    let world = World::start().await;
    world.give_session("admin").await;
    world.open("/settings").await;
    let urls = world.cluster.urls();
    let shown = "return [...document.querySelectorAll('[data-testid=settings-node]')].map(row => row.dataset.nodeUrl).join(' ')";
    let is = |order: [usize; 3]| {
        let wanted = order.map(|index| urls[index].as_str()).join(" ");
        format!("{} === {}", shown, js(&wanted))
    };
    world.browser.wait_for("the nodes in config.json", &is([0, 1, 2])).await;
    world.browser.click(&format!("[data-node-url='{}'] [data-testid=node-up]", urls[1])).await;
    world.browser.wait_for("the new order", &is([1, 0, 2])).await;
    world.browser.wait_for_element(&format!("[id='node-up-{}']:focus", urls[1])).await;
    world.browser.reload().await;
    world.browser.wait_for("the new order after a reload", &is([1, 0, 2])).await;
    world.browser.click(&format!("[data-node-url='{}'] [data-testid=node-remove]", urls[0])).await;
    world
        .browser
        .wait_for("two nodes in use", "return window.apiService.nodesHealthStatus().then(s => s.nodes.length === 2)")
        .await;
    world.browser.click("[data-testid=undo]").await;
    world.browser.wait_for("the removed node", &is([1, 0, 2])).await;
    world.browser.click("[data-testid=settings-reset]").await;
    world.browser.wait_for("the nodes in config.json again", &is([0, 1, 2])).await;
}

#[tokio::test]
async fn what_cannot_be_sold_cannot_be_published_and_the_form_asks_for_the_rest() {
    let world = World::start().await;
    world.log_in("provider").await;
    world.browser.wait_for_element("[data-testid=provider-figures] dd").await;
    world.browser.click("[data-testid=vehicle-new]").await;
    fill_in(&world, &[("vehicle-name", "Navette 3"), ("vehicle-capacity", "1")]).await;
    world.browser.click("[data-testid=vehicle-save]").await;
    let row = row_of(&world, "Navette 3").await;
    world.browser.choose(&format!("{row} [data-testid=publish]")).await;
    for field in ["departure", "destination", "time", "price"] {
        world.browser.wait_for_element(&format!("#vehicle-{field}[aria-invalid=true]")).await;
    }
    fill_in(&world, &OFFER).await;
    choose_time(&world, "2030-05-04T10:20").await;
    world.browser.click("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element(&format!("{row}[data-published=true]")).await;
    let made = vehicles_at(&world, 0, "provider").await;
    let made = made.iter().find(|vehicle| vehicle.name == "Navette 3").expect("the vehicle");
    assert_eq!((made.price, made.capacity), (Some(34.5), 1));
}

#[tokio::test]
async fn a_departure_is_repeated_every_week() {
    let world = World::start().await;
    world.log_in("provider").await;
    let before = vehicles_at(&world, 0, "provider").await;
    let mut vehicle = before.iter().find(|vehicle| vehicle.id == "v-mtl-qc").expect("a vehicle").clone();
    vehicle.departure_time = Some("2030-05-04T10:20:00Z".to_owned());
    let client = world.cluster.client(0).unwrap().login_demo("provider").await.unwrap();
    client.put("/api/integrated/vehicles/v-mtl-qc", &vehicle).await.unwrap().success().unwrap();
    world.open("/provider?repeat=v-mtl-qc").await;
    world.browser.wait_for_text("[data-testid=repeat-save]", "Créer 4 départs").await;
    world.browser.click("[data-testid=repeat-save]").await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "4 départs ont été créés").await;
    let times: Vec<_> =
        vehicles_at(&world, 1, "provider").await.into_iter().filter_map(|one| one.departure_time).collect();
    for day in ["11", "18", "25"] {
        assert!(times.iter().any(|time| time.starts_with(&format!("2030-05-{day}T10:20"))), "{times:?}");
    }
}

#[tokio::test]
async fn the_passenger_list_names_those_on_board_by_seat() {
    let world = World::start().await;
    let user = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    for seat in ["2B", "1A"] {
        let wanted = user.wanted_seat("v-mtl-qc", seat).await.unwrap();
        user.book(&wanted, None).await.unwrap().success().unwrap();
    }
    world.log_in("provider").await;
    world.open("/provider?vehicle=v-mtl-qc").await;
    world.browser.wait_for_text("tbody [data-testid=reservation]:first-child .passenger-seat", "1A").await;
    world.browser.wait_for_text("[data-testid=passenger-name]", "Louis Bouchard").await;
    world.browser.wait_for_text("[data-testid=passenger-phone]", "+1 418 555 0100").await;
    world.browser.click("[data-seat-id=v-mtl-qc-2B] button").await;
    world.browser.wait_for_text("[data-testid=seat-passenger]", "2B\u{a0}: Louis Bouchard").await;
    let reference =
        world.browser.run("return document.querySelector('[data-testid=trip-reference]').textContent.trim()").await;
    world.browser.run("sessionStorage.clear()").await;
    world.log_in("user").await;
    world.open("/trips").await;
    world.browser.wait_for_text("[data-testid=trip-reference]", reference.as_str().expect("a reference")).await;
}

#[tokio::test]
async fn the_focus_returns_to_where_a_form_was_opened_and_goes_to_the_next_row_when_one_is_deleted() {
    let world = World::start().await;
    world.log_in("provider").await;
    world.browser.wait_for_element("[data-testid=vehicle]").await;
    // Focused and pressed like with a keyboard.
    let press = async |css: &str| {
        world.browser.wait_for_element(css).await;
        world
            .browser
            .run(&format!("const control = document.querySelector({}); control.focus(); control.click()", js(css)))
            .await;
    };
    press("[data-testid=vehicle-new]").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    press("[data-testid=vehicle-close]").await;
    world.browser.wait_for_element("[data-testid=vehicle-new]:focus").await;
    press("[data-testid=vehicle]:first-child [data-testid=edit]").await;
    world.browser.wait_for_element("#vehicle-name:focus").await;
    press("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element("[data-testid=vehicle]:first-child [data-testid=edit]:focus").await;

    press("[data-testid=vehicle-new]").await;
    fill_in(&world, &[("vehicle-name", "Navette 4"), ("vehicle-capacity", "12")]).await;
    press("[data-testid=vehicle-save]").await;
    let row = row_of(&world, "Navette 4").await;
    press(&format!("{row} [data-testid=delete]")).await;
    press("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for("the row is gone", &format!("return !document.querySelector({})", js(&row))).await;
    world.browser.wait_for_element("[data-testid=vehicle]:focus").await;
}

#[tokio::test]
async fn a_control_in_a_list_keeps_the_focus_when_several_rows_are_added_above_it() {
    let world = World::start().await;
    let client = world.cluster.client(0).expect("a client");
    let user = client.login_demo("user").await.expect("the account signs in");
    for _ in 0..2 {
        user.book_any("v-mtl-qc").await.expect("a reservation");
    }
    world.log_in("provider").await;
    let rows = async |count: usize| {
        let script = format!("return document.querySelectorAll('[data-testid=reservation]').length === {count}");
        world.browser.wait_for("the reservations", &script).await;
    };
    rows(2).await;
    world.browser.run("document.querySelector('[data-testid=reservation] [data-testid=cancel]').focus()").await;
    world.browser.run("window.held = document.activeElement").await;
    // They arrive with the same refresh of the page.
    for _ in 0..3 {
        user.book_any("v-mtl-qc").await.expect("a reservation");
    }
    rows(5).await;
    world.browser.wait_for("the focus", "return document.activeElement === held").await;
}
