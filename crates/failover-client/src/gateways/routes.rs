//! The present address of each node. The core knows a machine by one URL for good, whereas a site may give it another
//! address, and give its old one to another machine.

use std::collections::BTreeMap;

use failover::NodeUrl;

use crate::address;

/// The parameter with which a request names its machine. `vcube-web` goes by it instead of the position in the path. Other
/// servers, and its earlier versions, ignore it.
const KEY_PARAMETER: &str = "node-key";

/// The way to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Route {
    /// The URL by which the core knows the node.
    pub url: NodeUrl,
    /// Where its requests go.
    pub address: NodeUrl,
    /// The name by which the gateways know the node, if they have reported one.
    pub key: Option<String>,
}

impl From<&NodeUrl> for Route {
    fn from(url: &NodeUrl) -> Self {
        Self { url: url.clone(), address: url.clone(), key: None }
    }
}

/// What a response says about the list of nodes of the gateway that it has come through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sighting<'a> {
    /// The version of that list, which differs between two lists.
    pub edition: &'a str,
    /// The node that the request was meant for, if it is missing from that list.
    pub missing: Option<&'a str>,
}

/// Where one request goes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Destination {
    pub url: String,
    /// The position of its node in the list of the site; 0 for a request to something else.
    pub position: usize,
    /// The URL by which the core knows that node.
    pub node: Option<NodeUrl>,
    /// Whether `url` has the key of that node, which a gateway may refuse.
    pub has_key: bool,
}

/// Every node that ever had a route, by the prefix of its URLs.
#[derive(Debug, Default)]
pub(super) struct Routes(BTreeMap<String, RouteEntry>);

#[derive(Debug)]
struct RouteEntry {
    route: Route,
    position: usize,
    /// Whether the node has left the list, and its address leads to another machine now.
    is_superseded: bool,
}

impl Routes {
    /// Replaces the routes. A node that has left keeps its own for the requests that are under way.
    pub fn set(&mut self, routes: Vec<Route>) {
        for entry in self.0.values_mut() {
            entry.is_superseded |= routes.iter().any(|route| route.address == entry.route.address);
        }

        for (position, route) in routes.into_iter().enumerate() {
            self.0.insert(address::at(route.url.as_str(), ""), RouteEntry { route, position, is_superseded: false });
        }
    }

    /// Returns where a request to `url` goes; `None` if it would reach another machine than it is meant for.
    pub fn resolve(&self, url: &str) -> Option<Destination> {
        let Some((RouteEntry { route, position, is_superseded }, path)) = self.longest_match(url) else {
            return Some(Destination { url: url.to_owned(), position: 0, node: None, has_key: false });
        };

        if *is_superseded {
            return None;
        }

        let mut url = address::at(route.address.as_str(), path);
        if let Some(key) = &route.key {
            let separator = if path.contains('?') { '&' } else { '?' };
            url = format!("{url}{separator}{KEY_PARAMETER}={}", address::percent_encode(key));
        }

        Some(Destination { url, position: *position, node: Some(route.url.clone()), has_key: route.key.is_some() })
    }

    /// Returns the node that `url` belongs to, and the rest of the URL. One base may begin with another, so the longest
    /// one counts.
    fn longest_match<'a>(&self, url: &'a str) -> Option<(&RouteEntry, &'a str)> {
        for (slash, _) in url.rmatch_indices('/') {
            let (base, path) = url.split_at(slash);
            if let Some(entry) = self.0.get(base) {
                return Some((entry, path));
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn route(url: &str, address: &str, key: Option<&str>) -> Route {
        let [url, address] = [url, address].map(NodeUrl::from_normalized);
        Route { url, address, key: key.map(str::to_owned) }
    }

    fn sent_to(routes: &Routes, url: &str) -> Option<String> {
        routes.resolve(url).map(|destination| destination.url)
    }

    #[test]
    fn a_request_goes_to_the_present_address_of_its_machine_and_names_it() {
        let mut routes = Routes::default();
        routes.set(vec![route("/node/1", "/node/0", Some("Évry & co")), route("/node/1/~2", "/node/1", None)]);

        let named = "/node/0/api/x?a=/b&node-key=%C3%89vry%20%26%20co";
        assert_eq!(sent_to(&routes, "/node/1/api/x?a=/b").as_deref(), Some(named));
        assert_eq!(sent_to(&routes, "/node/1/~2/api/x").as_deref(), Some("/node/1/api/x"));
        assert_eq!(sent_to(&routes, "/node/10/api/x").as_deref(), Some("/node/10/api/x"));
        assert_eq!(sent_to(&routes, "/healthz").as_deref(), Some("/healthz"));
    }

    #[test]
    fn nothing_is_sent_for_a_node_that_has_left_once_another_has_its_address() {
        let mut routes = Routes::default();
        routes.set(vec![route("/node/0", "/node/0", None), route("/node/1", "/node/1", None)]);
        routes.set(vec![route("/node/1", "/node/0", None)]);
        assert_eq!(sent_to(&routes, "/node/0/x"), None);

        routes.set(vec![route("/node/0", "/node/2", None)]);
        assert_eq!(sent_to(&routes, "/node/0/x").as_deref(), Some("/node/2/x"));
        assert_eq!(sent_to(&routes, "/node/1/x").as_deref(), Some("/node/0/x"));
    }
}
