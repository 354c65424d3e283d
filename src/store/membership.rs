//! Remembers the cluster that the page belongs to, for the lifetime of the tab. Without this, a page would silently
//! accept another cluster that answers at the same addresses after a reload.

use std::cell::RefCell;
use std::sync::Arc;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::browser::storage::keys;

/// Restores the cluster from before a reload if the list of nodes is still the same, and stores every later one.
pub fn keep_cluster(api: ApiService) {
    let kept = keys::CLUSTER.read();
    if let Some(cluster) = kept.as_deref().and_then(|kept| cluster_of(kept, &nodes(api))) {
        api.client().resume_cluster(cluster);
    }
    let known = RefCell::new(api.client().cluster());
    let subscription = api.client().on_change(move || {
        let cluster = api.client().cluster();
        if *known.borrow() == cluster {
            return;
        }
        remember_cluster(api);
        known.replace(cluster);
    });
    StoredValue::new_local(subscription);
}

/// Stores the cluster with the present list of nodes. Also called when the list was edited.
pub fn remember_cluster(api: ApiService) {
    if let Some(cluster) = api.client().cluster() {
        keys::CLUSTER.write(&format!("{cluster}\n{}", nodes(api)));
    }
}

/// Returns the addresses of the list, one per line.
fn nodes(api: ApiService) -> String {
    let urls: Vec<Arc<str>> = api.client().snapshot().nodes.into_iter().map(|node| node.url).collect();
    urls.join("\n")
}

/// Parses the stored text: the cluster on the first line, followed by the list that it belongs to.
fn cluster_of<'a>(kept: &'a str, nodes: &str) -> Option<&'a str> {
    let (cluster, listed) = kept.split_once('\n')?;
    (listed == nodes).then_some(cluster)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_is_remembered_for_the_list_that_it_was_found_in() {
        assert_eq!(cluster_of("c1\nhttp://a\nhttp://b", "http://a\nhttp://b"), Some("c1"));
        assert_eq!(cluster_of("c1\nhttp://a", "http://a\nhttp://b"), None);
        assert_eq!(cluster_of("c1", ""), None);
    }
}
