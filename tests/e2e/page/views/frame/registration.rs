//! The registration of a traveller and of a provider.

use serde_json::{Value, json};
use tokio::sync::watch;

use super::{ALERT, NOTICE, english, expect_address, hold_application, sign_out, submit};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::Browser;
use crate::support::display::{MARKUP, enter, expect, press, yields};
use crate::support::world::World;

const REGISTER_ERROR: &str = "[data-testid=register-error]";

#[tokio::test]
async fn both_registrations_send_what_was_typed_and_say_what_became_of_it() {
    const ANSWERS: &str = "
        if (turn === 'garbled' && path.includes('/register/')) return {body: '<html></html>'};
        if (turn === 'no login' && path.endsWith('/login')) return {status: 401, json: {}};";
    const RECORD: &str = "{
        const send = window.fetch;
        window.fetch = async (request, ...rest) => {
            const copy = new Request(request.clone?.() ?? request, ...rest);
            if (copy.url.includes('/register/')) window.registered = await copy.json();
            return send(request, ...rest);
        };
    }";
    let mut world = english(1).await;
    let config = json!({ "nodes": world.cluster.urls() });
    let held = hold_application(&mut world, config).await;
    answer_with(&world.browser, ANSWERS).await;
    world.browser.before_every_page(RECORD).await;

    the_address_and_the_caret_stay_when_the_application_takes_over(&world, held).await;
    a_traveller_is_told_which_fields_are_wrong(&world.browser).await;
    an_address_that_is_taken_leads_to_the_login(&world.browser).await;
    a_provider_without_a_clear_answer_checks_and_sends_the_form_again(&world).await;
    a_new_account_that_cannot_sign_in_yet_is_left_in_the_login_form(&world.browser).await;
}

async fn the_address_and_the_caret_stay_when_the_application_takes_over(world: &World, held: watch::Sender<bool>) {
    let browser = &world.browser;
    world.open("/login").await;
    browser.type_into("#boot #login-email", "ana@roy").await;
    browser.run("document.activeElement.setSelectionRange(1, 3)").await;
    held.send_replace(false);

    let caret = "all('main[data-page] :focus').map(field => [field.value, field.selectionStart, field.selectionEnd])";
    expect(browser, caret, json!([["ana@roy", 1, 3]])).await;
    let whom = "Forgot your password? Ask the site’s administrator for a new one.";
    yields(browser, "[data-testid=forgot-password], [data-testid=forgot-password] a, .demo-accounts", MARKUP, &[whom])
        .await;
}

async fn a_traveller_is_told_which_fields_are_wrong(browser: &Browser) {
    browser.click("[role=tab]:nth-child(2)").await;
    expect_address(browser, "/login?tab=user").await;
    let form = ["Create a user account", "Full name", "Email address", "Phone", "Password", "Create account"];
    yields(browser, "h1, main .field-label, main form > button", MARKUP, &form).await;
    yields(browser, "main .field-note", MARKUP, &["", "", "", "At least 6 characters."]).await;

    submit(browser, &[("register-phone", "555"), ("register-password", "12345")], "register-submit").await;
    yields(
        browser,
        "main .field-problem",
        MARKUP,
        &[
            "This field is required.",
            "Enter a valid email address, such as name@example.com.",
            "At least 6 characters.",
        ],
    )
    .await;
    expect(browser, "window.registered", Value::Null).await;
}

async fn an_address_that_is_taken_leads_to_the_login(browser: &Browser) {
    let fields =
        [("register-name", " Ana Roy "), ("register-email", "user@vcube.test"), ("register-password", "secret ")];
    submit(browser, &fields, "register-submit").await;

    let taken = "An account with this address already exists. Sign in, or enter another address.";
    yields(browser, &format!("{ALERT}, #register-email-note, {REGISTER_ERROR}"), MARKUP, &[taken, taken]).await;
    yields(browser, "main form > button", MARKUP, &["Sign in with this address", "Create account"]).await;
    let sent = json!({ "email": "user@vcube.test", "password": "secret ", "fullName": "Ana Roy", "phone": "555" });
    expect(browser, "window.registered", sent).await;

    press(browser, "register-sign-in").await;
    expect_address(browser, "/login").await;
    expect(browser, "values('#login-email, #login-password')", json!(["user@vcube.test", ""])).await;
    browser.wait_for_element("#login-submit:focus").await;
}

async fn a_provider_without_a_clear_answer_checks_and_sends_the_form_again(world: &World) {
    let browser = &world.browser;
    browser.click("[role=tab]:nth-child(3)").await;
    let form = ["Company", "Contact name", "Email address", "Phone", "Business description", "Password"];
    yields(browser, "main .field-label", MARKUP, &form).await;
    yields(browser, "h1", MARKUP, &["Create a provider account"]).await;

    turn(browser, "garbled").await;
    let fields =
        [("register-company", "Cars Roy"), ("register-email", "ana@roy.test"), ("register-description", "Night buses")];
    submit(browser, &fields, "register-submit").await;
    browser.wait_for_text(REGISTER_ERROR, "the account may or may not exist").await;
    yields(browser, "main form > button", MARKUP, &["Check whether the account exists", "Create account"]).await;
    let sent = json!({
        "email": "ana@roy.test", "password": "secret ", "contactName": "Ana Roy", "phone": "555",
        "companyName": "Cars Roy", "description": "Night buses",
    });
    expect(browser, "window.registered", sent.clone()).await;

    press(browser, "register-check").await;
    browser.wait_for_text(REGISTER_ERROR, "No account matches this address and password yet.").await;
    yields(browser, "main form > button", MARKUP, &["Check whether the account exists", "Create account"]).await;

    // The first request arrives late.
    world.cluster.client(0).unwrap().post("/api/auth/register/provider", &sent).await.unwrap().success().unwrap();
    turn(browser, "").await;
    press(browser, "register-submit").await;
    yields(browser, NOTICE, MARKUP, &["Account created. Welcome, Ana Roy."]).await;
    expect_address(browser, "/provider").await;
}

async fn a_new_account_that_cannot_sign_in_yet_is_left_in_the_login_form(browser: &Browser) {
    sign_out(browser).await;
    browser.click("[role=tab]:nth-child(2)").await;
    turn(browser, "no login").await;
    enter(browser, &[("register-name", "Bob Roy"), ("register-phone", "556")]).await;
    submit(browser, &[("register-email", "bob@roy.test"), ("register-password", "a secret")], "register-submit").await;

    yields(browser, NOTICE, MARKUP, &["Account bob@roy.test created. Sign in to continue."]).await;
    expect(browser, "values('#login-email, #login-password')", json!(["bob@roy.test", "a secret"])).await;
}
