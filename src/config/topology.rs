//! The names of the nodes for the whole page. Like the language and the time zone, they are not handed from function to
//! function.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use site_config::Topology;

use crate::api_service::ApiService;

thread_local! {
    static SITE: RefCell<Topology> = RefCell::default();
    /// The file as it was read again.
    static NEWER: RefCell<Option<Topology>> = const { RefCell::new(None) };
    /// The position of each address in the list of the site.
    static POSITIONS: RefCell<BTreeMap<String, usize>> = RefCell::default();
    /// The number of each node of the present list.
    static NUMBERS: RefCell<Vec<usize>> = const { RefCell::new(Vec::new()) };
    /// The name of each node of the present list, which the user may have changed.
    static LISTED: RefCell<Vec<Option<Arc<str>>>> = const { RefCell::new(Vec::new()) };
}

/// Sets what the site says about its nodes, before the application is mounted.
pub fn set(topology: Topology) {
    SITE.set(topology);
}

/// Takes over which nodes a newer file takes out of service. Its names and gateways count from the next page load.
pub(crate) fn set_maintenance(newer: Topology) {
    NEWER.set(Some(newer));
}

/// Returns the listed nodes that the file takes out of service.
pub(crate) fn in_maintenance(api: ApiService) -> Vec<Arc<str>> {
    let is_out = |url: &Arc<str>| {
        let newer = NEWER.with_borrow(|newer| newer.as_ref().map(|newer| newer.is_in_maintenance(url)));
        newer.unwrap_or_else(|| SITE.with_borrow(|site| site.is_in_maintenance(url)))
    };
    api.client().snapshot().nodes.into_iter().map(|node| node.url).filter(is_out).collect()
}

/// Returns the origins of the gateways.
pub(crate) fn gateways() -> Vec<String> {
    SITE.with_borrow(|site| site.gateways().to_vec())
}

/// Records the addresses of the present list of nodes.
pub(crate) fn set_list<'a>(urls: impl Iterator<Item = &'a str>) {
    let urls: Vec<&str> = urls.collect();
    LISTED.set(urls.iter().copied().map(name_of).collect());
    NUMBERS.set(POSITIONS.with_borrow(|positions| numbers(&urls, positions)));
}

/// Records the addresses in `config.json`.
pub(crate) fn set_site_list<'a>(urls: impl Iterator<Item = &'a str>) {
    POSITIONS.set(urls.map(str::to_owned).zip(0..).collect());
}

/// Returns the addresses in `config.json`, in its order, if they are those that `vcube-web` gives its nodes.
pub(crate) fn behind_gateway() -> Vec<String> {
    POSITIONS.with_borrow(|positions| {
        let mut urls = vec![String::new(); positions.len()];
        for (url, position) in positions {
            match urls.get_mut(*position) {
                Some(place) if url.ends_with(&format!("/node/{position}")) => place.clone_from(url),
                _ => return Vec::new(),
            }
        }
        urls
    })
}

/// A machine has the same number in every browser: its position in the list of the site. Those that a user has added are
/// numbered after them, unless they replace the whole list.
fn numbers(urls: &[&str], of_site: &BTreeMap<String, usize>) -> Vec<usize> {
    let is_same_cluster = urls.iter().any(|url| of_site.contains_key(*url));
    let mut unused = if is_same_cluster { of_site.len().. } else { 0.. };
    urls.iter().filter_map(|url| of_site.get(*url).copied().or_else(|| unused.next())).collect()
}

/// Returns the number of the node at this position in the list.
pub(crate) fn number_at(index: usize) -> usize {
    NUMBERS.with_borrow(|numbers| numbers.get(index).copied().unwrap_or(index))
}

/// Returns the name of the node at `url`, if the site gives it one.
pub(crate) fn name_of(url: &str) -> Option<Arc<str>> {
    SITE.with_borrow(|site| site.name_of(url).cloned())
}

/// Returns the name of the node at this position in the list, if the site gives it one.
pub(crate) fn name_at(index: usize) -> Option<Arc<str>> {
    LISTED.with_borrow(|names| names.get(index).cloned().flatten())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_keeps_its_number_when_a_user_reorders_shortens_or_extends_the_list() {
        let site = ["a", "b", "c"].map(str::to_owned).into_iter().zip(0..).collect();
        assert_eq!(numbers(&["a", "c", "b"], &site), [0, 2, 1]);
        assert_eq!(numbers(&["x", "c"], &site), [3, 2]);
        assert_eq!(numbers(&["x", "y"], &site), [0, 1]);
    }
}
