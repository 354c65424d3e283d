//! Partial configurations: the file overrides the defaults, and the user's stored or imported changes override the
//! file.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use crate::problem::ConfigProblem;
use crate::read::Reader;
use crate::text::Fault;
use crate::{Config, HEALTH_CHECK_INTERVAL_MS, MONITOR_REFRESH_MS, REQUEST_TIMEOUT_MS};
use failover::{NodeUrl, Order};

/// The values that a text specifies. `None` means that a value is not specified.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Changes {
    pub nodes: Option<Vec<NodeUrl>>,
    pub request_timeout_ms: Option<u32>,
    pub health_check_interval_ms: Option<u32>,
    pub monitor_refresh_ms: Option<u32>,
    /// `Some(None)` is a `null` in the text: what the login returned decides, whatever the configuration below says.
    pub legacy_identity_headers: Option<Option<bool>>,
    /// `Some(None)` is a `null` in the text: the features of the nodes decide.
    pub idempotency_keys: Option<Option<bool>>,
    pub order: Option<Order>,
}

impl Changes {
    /// Parses a JSON object. An invalid value is omitted and reported with its reason. A list of nodes with an
    /// invalid entry is rejected as a whole, because it would be a different list without that entry.
    pub fn read(text: &str) -> (Self, Vec<ConfigProblem>) {
        let file = match serde_json::from_str(text) {
            Ok(Value::Object(file)) => serde_json::from_value(Value::Object(file)),
            Ok(_) => return (Self::default(), vec![ConfigProblem::NotAnObject]),
            Err(error) => Err(error),
        };
        let file: File = match file {
            Ok(file) => file,
            Err(error) => {
                return (Self::default(), vec![ConfigProblem::NotJson(Fault::of(text, &error))]);
            }
        };
        let mut reader = Reader::default();
        let changes = Self {
            nodes: reader.nodes(file.nodes),
            request_timeout_ms: reader.number(REQUEST_TIMEOUT_MS, file.request_timeout_ms),
            health_check_interval_ms: reader.number(HEALTH_CHECK_INTERVAL_MS, file.health_check_interval_ms),
            monitor_refresh_ms: reader.number(MONITOR_REFRESH_MS, file.monitor_refresh_ms),
            legacy_identity_headers: reader.choice("legacyIdentityHeaders", file.legacy_identity_headers),
            idempotency_keys: reader.choice("idempotencyKeys", file.idempotency_keys),
            order: reader.order(file.order),
        };
        (changes, reader.problems)
    }

    /// Returns the changes that turn `base` into `wanted`.
    pub fn between(base: &Config, wanted: &Config) -> Self {
        fn changed<T: PartialEq + Clone>(base: &T, wanted: &T) -> Option<T> {
            (base != wanted).then(|| wanted.clone())
        }
        Self {
            nodes: changed(&base.nodes, &wanted.nodes),
            request_timeout_ms: changed(&base.request_timeout_ms, &wanted.request_timeout_ms),
            health_check_interval_ms: changed(&base.health_check_interval_ms, &wanted.health_check_interval_ms),
            monitor_refresh_ms: changed(&base.monitor_refresh_ms, &wanted.monitor_refresh_ms),
            legacy_identity_headers: changed(&base.legacy_identity_headers, &wanted.legacy_identity_headers),
            idempotency_keys: changed(&base.idempotency_keys, &wanted.idempotency_keys),
            order: changed(&base.order, &wanted.order),
        }
    }

    /// Completes the settings of an export that names everything but what is automatic. Earlier versions wrote such files, and
    /// they mean the settings at the time of the export.
    pub fn completed(mut self) -> Self {
        let is_export = self.nodes.is_some()
            && self.request_timeout_ms.is_some()
            && self.health_check_interval_ms.is_some()
            && self.monitor_refresh_ms.is_some()
            && self.order.is_some();
        if is_export {
            self.legacy_identity_headers.get_or_insert(None);
            self.idempotency_keys.get_or_insert(None);
        }
        self
    }

    /// Returns the names, as used in the file, of the values that are specified.
    pub fn names(&self) -> Vec<&'static str> {
        let fields = [
            ("nodes", self.nodes.is_some()),
            (REQUEST_TIMEOUT_MS.name, self.request_timeout_ms.is_some()),
            (HEALTH_CHECK_INTERVAL_MS.name, self.health_check_interval_ms.is_some()),
            (MONITOR_REFRESH_MS.name, self.monitor_refresh_ms.is_some()),
            ("legacyIdentityHeaders", self.legacy_identity_headers.is_some()),
            ("idempotencyKeys", self.idempotency_keys.is_some()),
            ("order", self.order.is_some()),
        ];
        fields.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| name).collect()
    }

    /// Formats these changes as an indented `config.json`.
    pub fn to_json(&self) -> String {
        let file = WrittenFile {
            nodes: self.nodes.as_ref().map(|nodes| nodes.iter().map(NodeUrl::as_str).collect()),
            request_timeout_ms: self.request_timeout_ms,
            health_check_interval_ms: self.health_check_interval_ms,
            monitor_refresh_ms: self.monitor_refresh_ms,
            legacy_identity_headers: self.legacy_identity_headers,
            idempotency_keys: self.idempotency_keys,
            order: self.order.map(|order| match order {
                Order::Listed => "listed",
                Order::Spread => "spread",
            }),
        };
        // Serialisation cannot fail, because every key is a string.
        serde_json::to_string_pretty(&file).unwrap_or_default()
    }
}

/// A `config.json` as received. Every value may have any type, so that each can be rejected individually.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct File {
    nodes: Option<Value>,
    request_timeout_ms: Option<Value>,
    health_check_interval_ms: Option<Value>,
    monitor_refresh_ms: Option<Value>,
    #[serde(deserialize_with = "present")]
    legacy_identity_headers: Option<Value>,
    #[serde(deserialize_with = "present")]
    idempotency_keys: Option<Value>,
    order: Option<Value>,
}

/// Distinguishes a `null` from a missing value.
fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Value>, D::Error> {
    Value::deserialize(deserializer).map(Some)
}

/// A `config.json` for output.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct WrittenFile<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    nodes: Option<Vec<&'a str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    request_timeout_ms: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    health_check_interval_ms: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    monitor_refresh_ms: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    legacy_identity_headers: Option<Option<bool>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    idempotency_keys: Option<Option<bool>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    order: Option<&'static str>,
}

#[cfg(test)]
mod tests {
    use super::super::parse;
    use super::*;

    fn parsed(text: &str) -> Result<Config, Vec<ConfigProblem>> {
        parse(text, crate::Environment::native(true))
    }

    #[test]
    fn what_is_saved_goes_over_the_file_and_a_refused_value_leaves_the_file_in_its_place() {
        let file = parsed(r#"{"nodes":["http://a"],"requestTimeoutMs":1500,"order":"spread"}"#).unwrap_or_default();
        let (saved, problems) = Changes::read(
            r#"{"nodes":["http://b","ftp://c"],"requestTimeoutMs":99,"healthCheckIntervalMs":9000,"unknown":1}"#,
        );
        let config = file.with(saved);
        assert_eq!(config.nodes, file.nodes, "a partly valid list is ignored as a whole");
        assert_eq!((config.request_timeout_ms, config.health_check_interval_ms), (1_500, 9_000));
        assert_eq!(config.order, Order::Spread);
        assert_eq!(problems.len(), 2, "{problems:?}");
    }

    #[test]
    fn what_is_no_json_changes_nothing_and_says_why() {
        for text in ["", "<html>", "[1]", "{"] {
            let (saved, problems) = Changes::read(text);
            assert_eq!((saved, problems.len()), (Changes::default(), 1), "{text:?}");
        }
    }

    #[test]
    fn changes_are_read_back_as_they_were_written() {
        let file = Config::default();
        let wanted = Config {
            nodes: vec![file.nodes[1].clone(), file.nodes[0].clone()],
            monitor_refresh_ms: 5_000,
            ..file.clone()
        };
        let changes = Changes::between(&file, &wanted);
        assert_eq!(changes.names(), ["nodes", "monitorRefreshMs"]);
        assert_eq!(Changes::read(&changes.to_json()), (changes.clone(), Vec::new()));
        assert_eq!(file.with(changes), wanted);
        assert_eq!(Changes::between(&file, &file), Changes::default());
        assert_eq!(parsed(&wanted.to_json()), Ok(wanted), "an export is a valid config.json");
    }

    /// Regression test: the export named no switch that was automatic, so importing it changed nothing.
    #[test]
    fn an_export_brings_back_everything_as_it_was_when_it_was_written() {
        let automatic = Config::default();
        let other = automatic.with(Changes::read(r#"{"idempotencyKeys":true,"legacyIdentityHeaders":false}"#).0);
        assert_eq!(other.with(Changes::read(&automatic.to_json()).0.completed()), automatic);
        let earlier = r#"{"nodes":["http://localhost:8080","http://localhost:8081","http://localhost:8082"],
            "requestTimeoutMs":5000,"healthCheckIntervalMs":30000,"monitorRefreshMs":10000,"order":"listed"}"#;
        assert_eq!(other.with(Changes::read(earlier).0.completed()), automatic);
        let partial = Changes::read(r#"{"requestTimeoutMs":5000}"#).0.completed();
        assert_eq!(other.with(partial), other, "a file that says little changes little");
    }

    #[test]
    fn a_switch_of_the_site_can_be_made_automatic_in_a_browser() {
        let site = parsed(r#"{"idempotencyKeys":true}"#).unwrap_or_default();
        let changes = Changes::between(&site, &Config { idempotency_keys: None, ..site.clone() });
        assert_eq!(site.with(Changes::read(&changes.to_json()).0).idempotency_keys, None);
    }
}
