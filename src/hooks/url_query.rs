//! Access to the query of the page's URL.

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_url};

use crate::api_service::endpoints::wire::path_part;

/// Returns the value of `name` in the query of the page, and notifies of changes.
///
/// The value is read from the text of the query, because the map provided by `leptos_router` 0.8 decodes every value
/// twice. An encoded `&` in an id, or in the address to return to after a login, would end the value.
///
/// # Panics
/// Panics outside a router.
pub fn use_query_value(name: &'static str) -> Memo<Option<String>> {
    let url = use_url();
    Memo::new(move |_| url.with(|url| value_in(url.search(), name)))
}

/// Returns the decoded value of `name` in a query. A plus stands for a space, and a percent sign that does not begin
/// a valid escape sequence is kept.
pub fn value_in(search: &str, name: &str) -> Option<String> {
    web_sys::UrlSearchParams::new_with_str(search).ok()?.get(name)
}

/// Returns every value of `name` in the query of the page, in order, and notifies of changes.
///
/// # Panics
/// Panics outside a router.
pub fn use_query_values(name: &'static str) -> Memo<Vec<String>> {
    let url = use_url();
    Memo::new(move |_| url.with(|url| values_in(url.search(), name)))
}

fn values_in(search: &str, name: &str) -> Vec<String> {
    let query = web_sys::UrlSearchParams::new_with_str(search);
    let values = query.map(|query| query.get_all(name)).unwrap_or_default();
    values.iter().filter_map(|value| value.as_string()).collect()
}

/// Returns a function that changes or removes the value of `name` in the query of the page, without adding an entry to the
/// browser's history. The rest of the query remains.
///
/// # Panics
/// Panics outside a router.
pub fn use_set_query_value(name: &'static str) -> Callback<Option<String>> {
    let (url, navigate) = (use_url(), use_navigate());
    Callback::new(move |value: Option<String>| {
        let target = url
            .with_untracked(|url| format!("{}{}", url.path(), with_query_value(url.search(), name, value.as_deref())));
        navigate(&target, NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() });
    })
}

/// Returns the query `search` of an address with its value `name` replaced, or removed if `value` is `None`.
fn with_query_value(search: &str, name: &str, value: Option<&str>) -> String {
    let is_other = |part: &&str| !part.is_empty() && part.split('=').next() != Some(name);
    let others = search.trim_start_matches('?').split('&').filter(is_other).map(str::to_owned);
    let query: Vec<String> = others.chain(value.map(|value| format!("{name}={}", path_part(value)))).collect();
    if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_of_the_query_changes_without_the_others() {
        let with = |value| with_query_value("?nodes=trouble&status=a%20b", "status", value);
        assert_eq!(with(Some("c d")), "?nodes=trouble&status=c%20d");
        assert_eq!(with(None), "?nodes=trouble");
        assert_eq!(with_query_value("", "nodes", None), "");
    }

    #[test]
    fn a_parameter_whose_name_only_begins_alike_stays() {
        assert_eq!(with_query_value("?seats=2&seat=1&seat=3", "seat", Some("a&b")), "?seats=2&seat=a%26b");
    }
}
