//! Waits until a page displays exactly what is expected. In an expected text, `*` stands for anything.

use serde_json::json;

use crate::support::browser::{Browser, js};

/// Waits until the visible elements that match `css` have these texts, in this order.
pub async fn shows(browser: &Browser, css: &str, expected: &[&str]) {
    has(browser, css, "one.textContent", expected).await;
}

/// Waits until `value`, an expression of the element `one`, is as expected for each visible element that matches `css`.
pub async fn has(browser: &Browser, css: &str, value: &str, expected: &[&str]) {
    let script = format!(
        r"const plain = text => String(text).replace(/[\u2066-\u2069]/g, '').replace(/\s+/g, ' ').trim();
          const pattern = text => new RegExp(`^${{text.replace(/[.+?^$()[\]{{}}|\\]/g, '\\$&').replaceAll('*', '.*')}}$`);
          const found = [...document.querySelectorAll({})].filter(one => one.checkVisibility()).map(one => plain({value}));
          const expected = {}.map(pattern);
          if (found.length === expected.length && found.every((text, place) => expected[place].test(text))) return true;
          throw new Error(JSON.stringify(found))",
        js(css),
        json!(expected)
    );
    browser.wait_for(&format!("{value} of {css} is {expected:?}"), &script).await;
}

/// An expression for [`has`]: the texts of the visible children of an element, separated by `|`.
pub const PARTS: &str = "[...one.children].filter(part => part.checkVisibility() && part.textContent.trim()) \
    .map(part => part.textContent.trim()).join('|')";

/// Chooses an option of a list.
pub async fn select(browser: &Browser, test_id: &str, value: &str) {
    browser.click(&format!("[data-testid={test_id}] option[value='{value}']")).await;
}
