//! The calls that reach a node. Whatever else a node serves, such as pages for its operators, stays private.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use axum::http::{HeaderValue, Method};
use axum::routing::MethodFilter;

use crate::failure::Failure;

/// Method and path of each call in docs/openapi.yaml. A component `{id}` stands for any text.
pub const ROUTES: &[(&str, &str)] = &[
    ("POST", "/api/auth/login"),
    ("POST", "/api/auth/register/user"),
    ("POST", "/api/auth/register/provider"),
    ("GET", "/api/auth/account"),
    ("PUT", "/api/auth/account"),
    ("POST", "/api/auth/password"),
    ("POST", "/api/auth/temporary-password"),
    ("GET", "/api/health"),
    ("GET", "/api/raft/status"),
    ("GET", "/api/cluster/view"),
    ("GET", "/api/cluster/view/stream"),
    ("POST", "/api/cluster/elect"),
    ("GET", "/api/cluster/maintenance"),
    ("PUT", "/api/cluster/maintenance/{id}"),
    ("DELETE", "/api/cluster/maintenance/{id}"),
    ("GET", "/api/integrated/providers"),
    ("GET", "/api/integrated/providers/{id}/vehicles"),
    ("GET", "/api/integrated/vehicles"),
    ("GET", "/api/integrated/vehicles/{id}"),
    ("GET", "/api/integrated/vehicles/{id}/seats"),
    ("POST", "/api/integrated/vehicles"),
    ("PUT", "/api/integrated/vehicles/{id}"),
    ("DELETE", "/api/integrated/vehicles/{id}"),
    ("POST", "/api/integrated/vehicles/{id}/publish"),
    ("POST", "/api/integrated/vehicles/{id}/unpublish"),
    ("POST", "/reservations/"),
    ("GET", "/reservations/"),
    ("GET", "/reservations/byUser/{id}"),
    ("PUT", "/reservations/{id}/cancel"),
    ("DELETE", "/reservations/{id}"),
    ("GET", "/api/metrics/raft/current"),
    ("GET", "/api/metrics/reservations/current"),
    ("GET", "/api/metrics/dashboard"),
    ("GET", "/api/metrics/raft/chart-data"),
    ("GET", "/api/metrics/reservations/chart-data"),
    ("GET", "/api/metrics/latency/history"),
    ("GET", "/api/metrics/throughput/history"),
    ("GET", "/api/metrics/vcube/overhead/history"),
    ("GET", "/api/metrics/vcube/compaction/history"),
    ("GET", "/api/metrics/raft/events/stream"),
    ("GET", "/api/metrics/reservations/events/stream"),
    ("GET", "/api/metrics/vcube/events/stream"),
    ("GET", "/api/admin/stats"),
    ("GET", "/api/admin/users"),
    ("PUT", "/api/admin/users/{id}/temporary-password"),
    ("GET", "/api/admin/charts/reservations-per-second"),
    ("GET", "/api/admin/charts/processing-time"),
    ("GET", "/api/admin/charts/raft-consensus"),
    ("GET", "/api/admin/charts/reservations-by-hour"),
    ("GET", "/api/admin/charts/top-providers"),
    ("POST", "/api/performance-test/run"),
    ("POST", "/api/performance-test/quick-test"),
    ("POST", "/api/performance-test/stress-test"),
    ("POST", "/api/performance-test/stop"),
    ("GET", "/api/performance-test/status"),
    ("GET", "/api/performance-test/current-results"),
    ("POST", "/api/performance-test/subscriptions/start"),
    ("POST", "/api/performance-test/subscriptions/stop"),
    ("GET", "/api/performance-test/subscriptions/metrics"),
];

/// The calls whose responses may contain a token.
const ACCOUNTS: &str = "/api/auth/";
/// The calls whose responses are Server-Sent Events.
const STREAMS: &str = "/stream";

static ROUTER: LazyLock<matchit::Router<Route>> = LazyLock::new(router);

/// A path of the contract.
pub(crate) struct Route {
    methods: Vec<&'static str>,
    pub is_stream: bool,
    /// Whether a response may contain a token. The length of a compressed response could reveal it.
    pub carries_token: bool,
}

/// Returns the route of a call, or why the call is not passed on.
pub(crate) fn route(method: &Method, path: &str) -> Result<&'static Route, Failure> {
    let route = ROUTER.at(path).ok().filter(|_| is_plain(path)).ok_or(Failure::NoSuchCall)?.value;
    if route.methods.contains(&method.as_str()) {
        return Ok(route);
    }
    Err(HeaderValue::try_from(route.methods.join(", ")).map_or(Failure::NoSuchCall, Failure::WrongMethod))
}

fn router() -> matchit::Router<Route> {
    let mut router = matchit::Router::new();
    for path in calls().into_keys() {
        let mut methods: Vec<_> = ROUTES.iter().filter(|route| route.1 == path).map(|route| route.0).collect();
        if methods.contains(&"GET") {
            methods.push("HEAD");
        }
        let route = Route { methods, is_stream: path.ends_with(STREAMS), carries_token: path.starts_with(ACCOUNTS) };
        // A test shows that no route conflicts with another.
        let _ = router.insert(path, route);
    }
    router
}

/// Returns the path of each call with its methods. A component `{id}` stands for any text.
pub fn calls() -> BTreeMap<String, MethodFilter> {
    let mut calls = BTreeMap::new();
    for (method, path) in ROUTES {
        let Some(method) = method.parse::<Method>().ok().and_then(|method| method.try_into().ok()) else { continue };
        let methods: &mut MethodFilter = calls.entry((*path).to_owned()).or_insert(method);
        *methods = methods.or(method);
    }
    calls
}

/// Returns whether a path has only one reading. Servers differ in how they resolve `..` and encoded slashes, with which
/// a path of the contract could lead to another one at the node.
pub fn is_plain(path: &str) -> bool {
    if !path.contains(['.', '%', '\\']) {
        return !path.contains("//");
    }
    let path = path.to_ascii_lowercase();
    let is_dots = |component: &str| {
        let name = component.split(';').next().unwrap_or_default().replace("%2e", ".");
        name == "." || name == ".."
    };
    !["%2f", "%5c", "%00", "\\", "//"].iter().any(|part| path.contains(part)) && !path.split('/').any(is_dots)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_path_is_listed_once_with_all_its_methods() {
        let calls = calls();
        assert!(calls.len() > 40, "{calls:?}");
        assert_eq!(calls.get("/api/health"), Some(&MethodFilter::GET));
        let vehicle = MethodFilter::GET.or(MethodFilter::PUT).or(MethodFilter::DELETE);
        assert_eq!(calls.get("/api/integrated/vehicles/{id}"), Some(&vehicle));
        assert!(calls.keys().all(|path| !path.contains([' ', '?', '*'])), "{calls:?}");
    }

    #[test]
    fn every_call_of_the_list_is_found() {
        for (method, path) in ROUTES {
            assert!(route(&method.parse().unwrap(), &path.replace("{id}", "7")).is_ok(), "{method} {path}");
        }
    }

    #[test]
    fn a_path_that_a_node_could_read_in_another_way_is_told_apart() {
        for path in ["/reservations/7", "/reservations/byUser/a%40b.example", "/reservations/..a", "/reservations/"] {
            assert!(is_plain(path), "{path}");
        }
        for path in ["/a/../b", "/a/%2E%2e/b", "/a/..;x/b", "/a/%2fb", "/a/..%5cb", "/a//b", "/a/.", "/a\\b"] {
            assert!(!is_plain(path), "{path}");
        }
    }
}
