//! Waits until a page displays exactly what is expected, and operates its controls.
//!
//! [`expect`] compares any value exactly. [`yields`] compares one text for each element of a selector, which a *reader*
//! takes from it: a JavaScript expression of the element `one`, whose value is `[]` to leave the element out. [`shows`]
//! does so with the usual reader.

use serde_json::{Value, json};

use crate::support::browser::{Browser, js};

pub const ESCAPE: &str = "\u{e00c}";

/// Reads what a visible element displays, or the value of a field.
const TEXT: &str = "one.checkVisibility() ? text(one) : []";
/// Reads like [`shows`], but leaves out the elements that display nothing.
pub const WORDS: &str = "one.checkVisibility() && plain(text(one)) || []";
/// Reads like [`shows`], with ` | ` between the cells of a row.
pub const CELLS: &str = "one.checkVisibility() ? [...one.cells ?? [one]].map(text).join(' | ') : []";
/// Reads the `textContent` of a visible element, which includes its hidden parts and ignores its layout.
pub const CONTENT: &str = "one.checkVisibility() ? one.textContent : []";
/// Reads the `textContent` of an element that no `hidden` attribute hides, even if a style does.
pub const MARKUP: &str = "one.closest('[hidden]') ? [] : one.textContent";
/// Reads the `textContent` of the visible children of a visible element that have any, separated by `|`.
pub const PARTS: &str = "one.checkVisibility() ? [...one.children].filter(part => part.checkVisibility())
    .map(part => part.textContent.trim()).filter(Boolean).join('|') : []";

/// The functions that expressions and readers may call.
const FUNCTIONS: &str = r"
    const plain = text => text?.replace(/[\u2066-\u2069]/g, '').replace(/\s+/g, ' ').trim() ?? null;
    const text = one => one.matches('input, select') ? one.value : one.innerText ?? one.textContent;
    const elements = css => [...document.querySelectorAll(css)];
    const all = css => elements(css).filter(one => !one.closest('[hidden]'));
    const texts = css => all(css).map(one => plain(one.textContent));
    const values = css => all(css).map(one => one.value);
    const attributes = (css, name) => all(css).map(one => plain(one.getAttribute(name)));

    // Replaces each text that matches its pattern by that pattern, so that only the others differ.
    const like = (found, patterns) => found.map(value => plain(String(value))).map((text, at) => {
        const source = patterns[at]?.replace(/[.+?^$()[\]{}|\\]/g, '\\$&').replace(/\*\*?/g, s => s[1] ? '.*' : '.+');
        return source && new RegExp(`^${source}$`).test(text) ? patterns[at] : text;
    });";

/// Returns the reader of an attribute, which is empty where it is missing.
pub fn attribute(name: &str) -> String {
    format!("one.getAttribute({}) ?? ''", js(name))
}

/// Restricts a reader to visible elements.
pub fn visible(read: &str) -> String {
    format!("one.checkVisibility() ? ({read}) : []")
}

/// Waits until `expression`, which may call [`FUNCTIONS`] and may be a promise, has exactly the `expected` value.
pub async fn expect(browser: &Browser, expression: &str, expected: Value) {
    let script = format!(
        "{FUNCTIONS}
         const sorted = (_, part) =>
             part?.constructor === Object ? Object.fromEntries(Object.entries(part).sort()) : part;
         const found = JSON.stringify(await ({expression}) ?? null, sorted);
         if (found !== JSON.stringify({expected}, sorted)) throw new Error(`found ${{found}}`);
         return true"
    );
    browser.wait_for(&format!("{expression} is {expected}"), &script).await;
}

/// Waits until `read` takes these texts from the elements that match `css`, in this order.
///
/// Any white space counts as one space, and none counts at either end. Neither do the marks that isolate the direction of
/// a text. In an expected text, `*` stands for at least one character, and `**` for any number.
pub async fn yields(browser: &Browser, css: &str, read: &str, expected: &[&str]) {
    let expected = json!(expected);
    expect(browser, &format!("like(elements({}).flatMap(one => {read}), {expected})", js(css)), expected).await;
}

/// Waits until the visible elements that match `css` display these texts or values, compared as by [`yields`].
pub async fn shows(browser: &Browser, css: &str, expected: &[&str]) {
    yields(browser, css, TEXT, expected).await;
}

/// Replaces the values of the fields and lists that have these test ids.
pub async fn enter(browser: &Browser, fields: &[(&str, &str)]) {
    set_values(browser, fields, &["input", "change"]).await;
}

/// Like [`enter`] for one field that the user has not left yet, so that there is no `change` event.
pub async fn edit(browser: &Browser, id: &str, value: &str) {
    set_values(browser, &[(id, value)], &["input"]).await;
}

async fn set_values(browser: &Browser, fields: &[(&str, &str)], events: &[&str]) {
    let script = format!(
        "for (const [id, value] of {}) {{
             const field = document.querySelector(`:is(input, select, textarea)[data-testid=${{id}}]`);
             field.value = value;
             for (const type of {}) field.dispatchEvent(new Event(type, {{bubbles: true}}));
         }}
         return true",
        json!(fields),
        json!(events)
    );
    browser.wait_for(&format!("the fields {fields:?}"), &script).await;
}

/// Presses the button with this test id by a script, which takes a fraction of the time of a click.
pub async fn press(browser: &Browser, id: &str) {
    browser.wait_for(id, &format!("{FUNCTIONS} all('[data-testid={id}]')[0].click(); return true")).await;
}

/// Clicks an element of a long page like a user. The driver alone would scroll it under the header.
pub async fn click(browser: &Browser, css: &str) {
    let scroll = format!(
        "const one = document.querySelector({}); one?.scrollIntoView({{block: 'center'}}); return !!one",
        js(css)
    );
    browser.wait_for(css, &scroll).await;
    browser.click(css).await;
}
