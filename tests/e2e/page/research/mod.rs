//! Tests the pages of researchers.

pub mod lab;
pub mod live;
pub mod observer;
pub mod results;
pub mod single_numbers;

use serde_json::json;

use crate::support::browser::{Browser, js};

pub const ESCAPE: &str = "\u{e00c}";

/// Waits until the visible elements that match `css` have exactly these texts. A bar separates the cells of a row, a field has
/// its value as its text, and an asterisk stands for what is measured or depends on the time.
pub async fn shows(browser: &Browser, css: &str, expected: &[&str]) {
    let read = "function text(one) {
        if (one.cells) return [...one.cells].map(text).join(' | ');
        return one.matches('input, select') ? one.value : one.innerText ?? one.textContent;
    }";
    let visible = format!("[...document.querySelectorAll({})].filter(one => one.checkVisibility())", js(css));
    wait_for_texts(browser, css, &format!("{visible}.map({read})"), expected).await;
}

/// Like [`shows`], for an attribute of all elements that match `css`. It is empty where it is missing.
pub async fn has(browser: &Browser, css: &str, attribute: &str, expected: &[&str]) {
    let values =
        format!("[...document.querySelectorAll({})].map(one => one.getAttribute('{attribute}') ?? '')", js(css));
    wait_for_texts(browser, css, &values, expected).await;
}

async fn wait_for_texts(browser: &Browser, css: &str, texts: &str, expected: &[&str]) {
    let script = format!(
        r"const found = {texts}.map(text => text.replace(/\s+/g, ' ').trim()), expected = {};
          const pattern = text => new RegExp('^' + text.replace(/[.+?^$()|[\]]/g, '\\$&').replaceAll('*', '.+') + '$');
          if (found.length === expected.length && found.every((text, at) => pattern(expected[at]).test(text))) return true;
          throw new Error(JSON.stringify(found));",
        json!(expected)
    );
    browser.wait_for(&format!("{css}: {expected:?}"), &script).await;
}

/// Replaces the values of the fields and lists with these test hooks.
pub async fn enter(browser: &Browser, values: &[(&str, &str)]) {
    let script = format!(
        "for (const [id, value] of {}) {{
             const field = document.querySelector(`[data-testid=${{id}}]`);
             field.value = value;
             for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {{bubbles: true}}));
         }}",
        json!(values)
    );
    browser.run(&script).await;
}

/// Clicks an element of a long page. The driver alone would scroll it under the header.
pub async fn click(browser: &Browser, css: &str) {
    let scroll = format!(
        "const one = document.querySelector({}); one?.scrollIntoView({{block: 'center'}}); return !!one",
        js(css)
    );
    browser.wait_for(css, &scroll).await;
    browser.click(css).await;
}
