//! The login form.

use serde_json::{Value, json};
use tokio::sync::watch;

use super::{ALERT, ENDED, english, expect_address, hold_application, sign_out, submit, submit_login};
use crate::support::browser::{Browser, js};
use crate::support::display::{MARKUP, enter, expect, press, yields};
use crate::support::world::World;

const LOGIN_ERROR: &str = "[data-testid=login-error]";

#[tokio::test]
async fn the_login_says_who_gets_the_password_what_is_wrong_with_it_and_replaces_a_temporary_one() {
    let mut world = english(3).await;
    let provider = json!({ "role": "PROVIDER", "email": "provider@vcube.test", "password": "provider-demo" });
    let config = json!({ "nodes": world.cluster.urls(), "contact": "desk@vcube.test", "demoAccounts": [provider] });
    let held = hold_application(&mut world, config).await;
    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    let temporary = json!({ "temporaryPassword": "k7qf-2m9x-wd4c" });
    admin.put("/api/admin/users/user2/temporary-password", &temporary).await.unwrap().success().unwrap();

    an_early_login_waits_until_the_nodes_of_this_browser_were_named(&world, held).await;
    the_form_is_shown_with_whom_to_ask_and_the_demo_accounts(&world.browser).await;
    what_is_missing_or_wrong_is_said(&world.browser).await;
    a_temporary_password_is_recognised_and_replaced(&world.browser).await;
    without_https_no_tickets_are_promised_for_the_way(&world.browser).await;

    press(&world.browser, "demo-account").await;
    world.browser.wait_for_element("main[data-page=provider]").await;
}

async fn an_early_login_waits_until_the_nodes_of_this_browser_were_named(world: &World, held: watch::Sender<bool>) {
    let (browser, own) = (&world.browser, world.cluster.url(1));
    world.open("/login?next=%2Ftrips").await;
    browser.run(&format!("localStorage['vcube.settings'] = JSON.stringify({{nodes: [{}]}})", js(&own))).await;
    submit_login(browser, "user@vcube.test", "user-demo").await;
    held.send_replace(false);

    let warning =
        format!("The settings of this browser replace the nodes of this site. Your password is sent to: {own}.");
    yields(browser, &format!("{ALERT}, [data-testid=own-nodes] p"), MARKUP, &[&warning, &warning]).await;
    browser.wait_for_element("#login-submit:focus:not([aria-busy])").await;
    expect(browser, "values('#login-email, #login-password')", json!(["user@vcube.test", "user-demo"])).await;

    press(browser, "use-site-nodes").await;
    yields(browser, "[data-testid=own-nodes]", MARKUP, &[]).await;
    expect(browser, "localStorage['vcube.settings']", Value::Null).await;
}

async fn the_form_is_shown_with_whom_to_ask_and_the_demo_accounts(browser: &Browser) {
    yields(
        browser,
        &format!("h1, {ENDED}, .login-about"),
        MARKUP,
        &["Sign in", "Book your bus seat and find your tickets."],
    )
    .await;
    yields(
        browser,
        "main form :is(.field-label, .login-keep > span, [type=submit])",
        MARKUP,
        &["Email address", "Password", "Keep me signed in on this device", "Sign in"],
    )
    .await;
    yields(browser, ".login-keep small", MARKUP, &["For travellers: your tickets open even without a network."]).await;
    yields(browser, "[data-testid=contact]", MARKUP, &["Forgot your password? desk@vcube.test"]).await;
    yields(browser, "[data-testid=demo-account][data-role=PROVIDER]", MARKUP, &["provider provider@vcube.test"]).await;
    let links = "attributes('main a, [data-testid=sign-in]', 'href')";
    expect(browser, links, json!(["mailto:desk@vcube.test", "/departures", "/lab"])).await;
}

async fn what_is_missing_or_wrong_is_said(browser: &Browser) {
    for (email, password, problem) in [
        (" ", "user-demo", "Enter your email address."),
        ("user@vcube.test", "", "Enter your password."),
        ("user@vcube.test", "user-demo ", "Incorrect email address or password."),
    ] {
        submit_login(browser, email, password).await;
        yields(browser, &format!("{ALERT}, {LOGIN_ERROR}"), MARKUP, &[problem, problem]).await;
    }
}

async fn a_temporary_password_is_recognised_and_replaced(browser: &Browser) {
    let entries = browser.run("return history.length").await;
    submit_login(browser, " user2@vcube.test ", "K7QF 2M9X WD4C").await;
    browser.wait_for_element("#login-new-password:focus").await;
    yields(browser, &format!("{ALERT}, {LOGIN_ERROR}"), MARKUP, &[""]).await;

    enter(browser, &[("login-email", "user@vcube.test")]).await;
    yields(browser, "#login-new-password", MARKUP, &[]).await;
    enter(browser, &[("login-email", "user2@vcube.test")]).await;

    for refused in ["12345", "k7qf-2m9x-wd4c"] {
        submit(browser, &[("login-new-password", refused)], "login-submit").await;
        yields(browser, LOGIN_ERROR, MARKUP, &["Choose another password, of at least 6 characters."]).await;
    }

    submit(browser, &[("login-new-password", "123456")], "login-submit").await;
    expect_address(browser, "/trips").await;
    expect(browser, "[history.length, localStorage['vcube.kept-session']]", json!([entries, null])).await;
}

async fn without_https_no_tickets_are_promised_for_the_way(browser: &Browser) {
    browser.run("Object.defineProperty(window, 'isSecureContext', {value: false})").await;
    sign_out(browser).await;

    yields(browser, ".login-keep :is(span, small)", MARKUP, &["Keep me signed in on this device"]).await;
    expect(browser, "values('#login-email, #login-password')", json!(["", ""])).await;
}
