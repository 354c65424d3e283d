//! Tests what browsers and devices do by themselves: they read a file late, close a database and bring closed tabs back.

use serde_json::json;

use crate::support::world::World;

/// Regression test: Safari reads the file only after the click was handled, when its address was no longer valid.
#[tokio::test]
async fn an_exported_file_can_be_read_after_the_click() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.open("/settings").await;
    world.browser.wait_for_element("[data-testid=settings-export]").await;
    let export = "const [create, revoke] = [URL.createObjectURL, URL.revokeObjectURL], valid = new Set(); \
                  URL.createObjectURL = file => { \
                    const address = create.call(URL, file); \
                    valid.add(address); \
                    return address; \
                  }; \
                  URL.revokeObjectURL = address => { valid.delete(address); revoke.call(URL, address); }; \
                  document.querySelector('[data-testid=settings-export]').click(); \
                  await new Promise(done => setTimeout(done)); \
                  return valid.size";
    assert_eq!(world.browser.run_async(export).await, json!(1));
}

/// Regression test: Safari closes the database of a page in the background, and later incidents were not saved.
#[tokio::test]
async fn an_incident_is_saved_although_the_browser_closed_the_database() {
    let world = World::start().await;
    let remember = "window.opened = []; const open = IDBFactory.prototype.open; \
                    IDBFactory.prototype.open = function (...asked) { \
                      const request = open.apply(this, asked); \
                      request.addEventListener('success', () => opened.push(request.result)); \
                      return request; \
                    }";
    world.browser.before_every_page(remember).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.browser.wait_for("the database", "return opened.length > 0").await;
    world.browser.run("opened.forEach(database => database.close())").await;
    world.cluster.kill(1).expect("the node ends");
    let saved = "return (await apiService.incidents()).length === 1";
    world.browser.wait_for("the incident in the database", saved).await;
}

/// Regression test: "Reopen closed tab" signed the next person at a shared computer in as the previous one.
#[tokio::test]
async fn a_tab_that_comes_back_after_an_hour_asks_for_the_password() {
    let world = World::start().await;
    world.log_in("user").await;
    world.open("/user").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    let an_hour_later = "const left = sessionStorage.getItem('vcube.left'); \
                         if (left) sessionStorage.setItem('vcube.left', left - 3_600_000)";
    world.browser.before_every_page(an_hour_later).await;
    world.open("/user?vehicle=v-mtl-qc").await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=session-over]:not([hidden])").await;
    assert!(world.browser.address().await.contains("next="), "the user returns to the same page");
}
