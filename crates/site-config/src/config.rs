//! The values of a configuration, with their defaults and limits.

use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;

use failover::{NodeUrl, Order, Policy};
use failover_client::ExtraHeaders;

use crate::{Changes, SiteTexts};

/// The nodes of a development cluster, which are the defaults of the existing frontend.
pub const DEFAULT_NODES: [&str; 3] = ["http://localhost:8080", "http://localhost:8081", "http://localhost:8082"];
/// The default interval at which the monitor requests health checks, in milliseconds.
pub const DEFAULT_MONITOR_REFRESH_MS: u32 = 10_000;

/// The limits for the timeout of one attempt: 0.2 s to 1 min.
pub const REQUEST_TIMEOUT_MS: Bounds = Bounds { name: "requestTimeoutMs", least: 200, most: 60_000 };
/// The limits for the interval of health checks: 2 s to 10 min.
pub const HEALTH_CHECK_INTERVAL_MS: Bounds = Bounds { name: "healthCheckIntervalMs", least: 2_000, most: 600_000 };
/// The limits for the refresh interval of the monitor: 1 s to 10 min.
pub const MONITOR_REFRESH_MS: Bounds = Bounds { name: "monitorRefreshMs", least: 1_000, most: 600_000 };

/// The limits of a numeric setting.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// The name in the file.
    pub name: &'static str,
    pub least: u32,
    pub most: u32,
}

/// The complete configuration of the application.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The nodes in order of preference. Never empty.
    pub nodes: Vec<NodeUrl>,
    pub request_timeout_ms: u32,
    pub health_check_interval_ms: u32,
    pub monitor_refresh_ms: u32,
    /// Whether to send `X-User-Id` and `X-User-Role`, for the older backend. `None` sends them in sessions whose
    /// login returned no token.
    pub legacy_identity_headers: Option<bool>,
    /// Whether writes carry an idempotency key. `None` follows the features that the nodes report.
    pub idempotency_keys: Option<bool>,
    pub order: Order,
    /// Headers that the deployment requires on every request to a node. They can only be set in the file: a
    /// value may be a secret, so headers are neither exported nor imported.
    pub headers: ExtraHeaders,
    /// Whether browsers may store the site, so that the page opens while its host is down. This can only be set in the
    /// file.
    pub service_worker: bool,
    /// The currency of prices as an ISO 4217 code; `None` if it is not specified.
    pub currency: Option<Arc<str>>,
    /// The time zone in which the site displays and reads times, as a name of the IANA database; `None` for that of the
    /// browser.
    pub time_zone: Option<Arc<str>>,
    pub texts: SiteTexts,
    /// Accounts offered on the login page, for demonstrations only.
    pub demo_accounts: Vec<DemoAccount>,
}

/// An account of a demonstration. Its password is public.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct DemoAccount {
    pub role: String,
    pub email: String,
    pub password: String,
}

/// The options with which the application's service is created.
#[derive(Clone, Debug)]
pub struct Options {
    /// The nodes in order of preference. If the list is empty, every call fails.
    pub nodes: Vec<NodeUrl>,
    pub policy: Policy,
    /// Whether to send `X-User-Id` and `X-User-Role`, for the older backend. `None` sends them in sessions whose
    /// login returned no token.
    pub legacy_identity_headers: Option<bool>,
    /// Headers that the deployment requires on every request to a node.
    pub headers: ExtraHeaders,
    /// Whether writes carry an idempotency key. `None` sends one if the nodes report that they honour it.
    pub idempotency_keys: Option<bool>,
    /// The seed of every random choice of the failover core.
    pub seed: u64,
}

impl Default for Config {
    fn default() -> Self {
        let policy = Policy::default();
        Self {
            nodes: DEFAULT_NODES.map(NodeUrl::from_normalized).into(),
            request_timeout_ms: policy.attempt_timeout.as_millis() as u32,
            health_check_interval_ms: policy.health_check_interval.as_millis() as u32,
            monitor_refresh_ms: DEFAULT_MONITOR_REFRESH_MS,
            legacy_identity_headers: None,
            idempotency_keys: None,
            order: Order::Listed,
            headers: ExtraHeaders::default(),
            service_worker: true,
            currency: None,
            time_zone: None,
            texts: SiteTexts::default(),
            demo_accounts: Vec::new(),
        }
    }
}

impl Config {
    /// Returns this configuration with `changes` applied.
    pub fn with(&self, changes: Changes) -> Self {
        Self {
            nodes: changes.nodes.unwrap_or_else(|| self.nodes.clone()),
            request_timeout_ms: changes.request_timeout_ms.unwrap_or(self.request_timeout_ms),
            health_check_interval_ms: changes.health_check_interval_ms.unwrap_or(self.health_check_interval_ms),
            monitor_refresh_ms: changes.monitor_refresh_ms.unwrap_or(self.monitor_refresh_ms),
            legacy_identity_headers: changes.legacy_identity_headers.unwrap_or(self.legacy_identity_headers),
            idempotency_keys: changes.idempotency_keys.unwrap_or(self.idempotency_keys),
            order: changes.order.unwrap_or(self.order),
            headers: self.headers.clone(),
            service_worker: self.service_worker,
            currency: self.currency.clone(),
            time_zone: self.time_zone.clone(),
            texts: self.texts.clone(),
            demo_accounts: self.demo_accounts.clone(),
        }
    }

    /// Formats the settings that users can change as a `config.json`. Values that only the file can set are omitted.
    pub fn to_json(&self) -> String {
        let all = Changes {
            nodes: Some(self.nodes.clone()),
            request_timeout_ms: Some(self.request_timeout_ms),
            health_check_interval_ms: Some(self.health_check_interval_ms),
            monitor_refresh_ms: Some(self.monitor_refresh_ms),
            legacy_identity_headers: Some(self.legacy_identity_headers),
            idempotency_keys: Some(self.idempotency_keys),
            order: Some(self.order),
        };
        all.to_json()
    }

    /// Returns the options for the service. `seed` determines every random choice of the failover core.
    pub fn options(&self, seed: u64) -> Options {
        Options {
            nodes: self.nodes.clone(),
            policy: self.policy(),
            legacy_identity_headers: self.legacy_identity_headers,
            headers: self.headers.clone(),
            idempotency_keys: self.idempotency_keys,
            seed,
        }
    }

    /// Returns the default policy adjusted to this configuration.
    pub fn policy(&self) -> Policy {
        Policy {
            order: self.order,
            health_check_interval: Duration::from_millis(u64::from(self.health_check_interval_ms)),
            ..Policy::default().with_attempt_timeout(Duration::from_millis(u64::from(self.request_timeout_ms)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_configuration_within_its_bounds_makes_a_policy_that_holds() {
        for timeout in [200, 5_000, 60_000] {
            for interval in [2_000, 30_000, 600_000] {
                let config =
                    Config { request_timeout_ms: timeout, health_check_interval_ms: interval, ..Config::default() };
                assert_eq!(config.policy().check(), Ok(()), "{timeout} {interval}");
            }
        }
    }
}
