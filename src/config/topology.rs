//! The names of the nodes for the whole page. Like the language and the time zone, they are not handed from function to
//! function.

use std::cell::RefCell;
use std::sync::Arc;

use site_config::Topology;

thread_local! {
    static SITE: RefCell<Topology> = RefCell::default();
    /// The name of each node of the present list, which the user may have changed.
    static LISTED: RefCell<Vec<Option<Arc<str>>>> = const { RefCell::new(Vec::new()) };
}

/// Sets what the site says about its nodes, before the application is mounted.
pub fn set(topology: Topology) {
    SITE.set(topology);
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
