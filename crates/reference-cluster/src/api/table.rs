//! The routes of the contract, for comparison with docs/openapi.yaml and the router.

/// Method and path of everything that a node serves to clients. A component in braces stands for an id. The alias of
/// `/reservations/` without the trailing slash is omitted. A test requests each of them.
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
    ("PUT", "/api/cluster/maintenance/{nodeId}"),
    ("DELETE", "/api/cluster/maintenance/{nodeId}"),
    ("GET", "/api/metrics/raft/current"),
    ("GET", "/api/metrics/reservations/current"),
    ("GET", "/api/metrics/raft/chart-data"),
    ("GET", "/api/metrics/reservations/chart-data"),
    ("GET", "/api/metrics/dashboard"),
    ("GET", "/api/metrics/latency/history"),
    ("GET", "/api/metrics/throughput/history"),
    ("GET", "/api/metrics/vcube/overhead/history"),
    ("GET", "/api/metrics/vcube/compaction/history"),
    ("GET", "/api/metrics/raft/events/stream"),
    ("GET", "/api/metrics/reservations/events/stream"),
    ("GET", "/api/metrics/vcube/events/stream"),
    ("POST", "/api/performance-test/run"),
    ("POST", "/api/performance-test/quick-test"),
    ("POST", "/api/performance-test/stress-test"),
    ("POST", "/api/performance-test/stop"),
    ("GET", "/api/performance-test/status"),
    ("GET", "/api/performance-test/current-results"),
    ("POST", "/api/performance-test/subscriptions/start"),
    ("POST", "/api/performance-test/subscriptions/stop"),
    ("GET", "/api/performance-test/subscriptions/metrics"),
    ("GET", "/api/integrated/providers"),
    ("GET", "/api/integrated/providers/{id}/vehicles"),
    ("GET", "/api/integrated/vehicles"),
    ("POST", "/api/integrated/vehicles"),
    ("GET", "/api/integrated/vehicles/{id}"),
    ("PUT", "/api/integrated/vehicles/{id}"),
    ("DELETE", "/api/integrated/vehicles/{id}"),
    ("GET", "/api/integrated/vehicles/{id}/seats"),
    ("POST", "/api/integrated/vehicles/{id}/publish"),
    ("POST", "/api/integrated/vehicles/{id}/unpublish"),
    ("POST", "/reservations/"),
    ("GET", "/reservations/"),
    ("GET", "/reservations/byUser/{userId}"),
    ("PUT", "/reservations/{id}/cancel"),
    ("DELETE", "/reservations/{id}"),
    ("GET", "/api/admin/stats"),
    ("GET", "/api/admin/charts/reservations-per-second"),
    ("GET", "/api/admin/charts/processing-time"),
    ("GET", "/api/admin/charts/raft-consensus"),
    ("GET", "/api/admin/charts/reservations-by-hour"),
    ("GET", "/api/admin/charts/top-providers"),
    ("GET", "/api/admin/users"),
    ("PUT", "/api/admin/users/{id}/temporary-password"),
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    #[test]
    fn every_path_that_is_served_is_in_the_list() {
        let mut served: BTreeSet<&str> = crate::api::handlers().map(|(path, _)| path).collect();
        assert!(served.remove("/reservations"), "the alias");
        assert_eq!(served, super::ROUTES.iter().map(|(_, path)| *path).collect());
    }
}
