//! The names of the nodes for the whole page. Like the language and the time zone, they are not handed from function to
//! function.

use std::cell::RefCell;
use std::sync::Arc;

use site_config::Topology;

use crate::api_service::ApiService;

thread_local! {
    static SITE: RefCell<Topology> = RefCell::default();
    /// The file as it was read again.
    static NEWER: RefCell<Option<Topology>> = const { RefCell::new(None) };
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
    LISTED.set(urls.map(name_of).collect());
}

/// Returns the name of the node at `url`, if the site gives it one.
pub(crate) fn name_of(url: &str) -> Option<Arc<str>> {
    SITE.with_borrow(|site| site.name_of(url).cloned())
}

/// Returns the name of the node at this position in the list, if the site gives it one.
pub(crate) fn name_at(index: usize) -> Option<Arc<str>> {
    LISTED.with_borrow(|names| names.get(index).cloned().flatten())
}
