//! Taking a node out of service.

use serde_json::json;

use super::administrator;
use crate::operator::maintenance::{give_back, row};
use crate::support::browser::Browser;
use crate::support::display::{CONTENT, PARTS, edit, visible, yields};

const ACCEPT: &str = "dialog[open] [data-testid=confirm-accept]";

#[tokio::test]
async fn a_maintenance_is_confirmed_with_its_risk_and_is_listed_with_its_reason() {
    let world = administrator(5, |urls| json!({ "nodes": urls })).await;
    let browser = &world.browser;
    world.open_and_settle("/admin").await;
    yields(browser, "[data-testid=cluster-sentence]", CONTENT, &["2 may fail without any interruption."]).await;

    the_question_names_the_risk_and_can_be_declined(browser).await;
    a_reason_has_at_most_two_hundred_characters(browser).await;
    the_next_maintenance_leaves_nothing_to_spare(browser).await;
    give_back(browser, 2).await;
    the_history_has_the_maintenance(browser).await;
}

async fn the_question_names_the_risk_and_can_be_declined(browser: &Browser) {
    browser.click(&row(2, " [data-testid=node-maintenance]")).await;
    let risk = "While it is stopped, bookings continue even if 1 other node fails.";
    let question = [
        "Take node 2 out of service?",
        "Everybody’s pages leave node 2.**",
        "Travellers notice nothing.",
        risk,
        "Cancel",
        "Take out of service",
    ];
    yields(browser, "dialog[open] > :is(h2, p), dialog[open] button", CONTENT, &question).await;

    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    yields(browser, "dialog[open], [data-maintenance]", CONTENT, &[]).await;
}

async fn a_reason_has_at_most_two_hundred_characters(browser: &Browser) {
    let confirm_with = async |reason: String| {
        edit(browser, "maintenance-reason", &reason).await;
        browser.click(ACCEPT).await;
    };
    browser.click(&row(2, " [data-testid=node-maintenance]")).await;
    confirm_with("é".repeat(201)).await;
    yields(browser, "dialog[open] #maintenance-reason-note", CONTENT, &["Shorten it to 200 characters."]).await;

    confirm_with(format!(" {} ", longest_reason())).await;
    yields(
        browser,
        &row(2, " .node-condition"),
        PARTS,
        &[&format!("out of service: safe to stop|{}", longest_reason())],
    )
    .await;
    yields(
        browser,
        ".node-service",
        CONTENT,
        &["Take out*", "Take out*", "Return to service", "Take out*", "Take out*"],
    )
    .await;
    yields(browser, "dialog[open], [data-testid=notice]", CONTENT, &[]).await;
}

fn longest_reason() -> String {
    "Café, thé.".repeat(20)
}

async fn the_next_maintenance_leaves_nothing_to_spare(browser: &Browser) {
    browser.click(&row(3, " [data-testid=node-maintenance]")).await;
    yields(
        browser,
        "dialog[open] > p",
        CONTENT,
        &["**node 3**", "Travellers notice nothing.", "If another node fails while it is stopped, bookings may stop."],
    )
    .await;
    yields(browser, "#maintenance-reason", &visible("one.value"), &[""]).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
}

async fn the_history_has_the_maintenance(browser: &Browser) {
    browser.click("[data-testid=to-incidents]").await;
    let entry = format!("Node 2 was out of service|maintenance, by *|* → *|lasted * s|{}", longest_reason());
    yields(browser, ".incident[data-kind=maintenance] .incident-head", PARTS, &[&entry]).await;
    yields(browser, ".incident[data-kind=maintenance] input", CONTENT, &[]).await;
    assert_eq!(browser.count(".timeline-lane:nth-child(3) .timeline-planned[d]").await, 1);
}
