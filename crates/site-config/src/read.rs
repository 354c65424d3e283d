//! Parses the text of `/config.json` and returns a separate reason for each invalid value.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;

use crate::problem::ConfigProblem;
use crate::{Bounds, Changes, Config, DemoAccount, Environment, SiteText, SiteTexts};
use failover::{NodeUrl, Order};
use failover_client::internal::lenient::described;
use failover_client::{ExtraHeaders, node_url};

/// Maximum number of nodes. More are assumed to be a mistake in the file.
const MAX_NODES: usize = 2_000;

/// The values that only the file can set. Each may have any type, so that it can be rejected individually.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct FileOnly {
    booking_terms: Value,
    contact: Value,
    currency: Value,
    demo_accounts: Value,
    headers: Value,
    service_worker: Value,
    time_zone: Value,
}

/// Parses the text of `/config.json`. It leaves the gateways and the names of nodes to [`Topology::read`](crate::Topology::read).
///
/// # Errors
/// Returns every invalid value with the reason.
pub fn parse(text: &str, environment: Environment) -> Result<Config, Vec<ConfigProblem>> {
    let (changes, mut problems) = Changes::read(text);
    if changes.nodes.is_none() && problems.is_empty() && !environment.on_loopback {
        problems.push(ConfigProblem::NodesMissing);
    }
    // A text that is not JSON has been reported above.
    let only = serde_json::from_str::<Value>(text).and_then(serde_json::from_value::<FileOnly>).unwrap_or_default();
    let currency = currency(only.currency).unwrap_or_else(|problem| {
        problems.push(problem);
        None
    });
    let time_zone = time_zone(only.time_zone, environment).unwrap_or_else(|problem| {
        problems.push(problem);
        None
    });
    let mut site_text = |field, value: &Value| {
        SiteText::read(field, value).unwrap_or_else(|problem| {
            problems.push(problem);
            None
        })
    };
    let texts = SiteTexts {
        terms: site_text("bookingTerms", &only.booking_terms),
        contact: site_text("contact", &only.contact),
    };
    let service_worker = service_worker(only.service_worker).unwrap_or_else(|problem| {
        problems.push(problem);
        false
    });
    let headers = headers(only.headers).unwrap_or_else(|found| {
        problems.extend(found);
        ExtraHeaders::default()
    });
    if !problems.is_empty() {
        return Err(problems);
    }
    let demo_accounts = demo_accounts(only.demo_accounts);
    let base = Config { headers, service_worker, currency, time_zone, texts, demo_accounts, ..Config::default() };
    Ok(base.with(changes))
}

/// Parses the headers of the deployment: `{"X-Api-Key": "…"}`. An invalid one is an error, because the nodes may not
/// answer without it.
fn headers(value: Value) -> Result<ExtraHeaders, Vec<ConfigProblem>> {
    let entries = match value {
        Value::Null => return Ok(ExtraHeaders::default()),
        Value::Object(entries) => entries,
        other => return Err(vec![ConfigProblem::HeadersNotTexts { text: kind_of(&other).to_owned() }]),
    };
    let (mut texts, mut problems) = (Vec::new(), Vec::new());
    for (name, value) in entries {
        match value {
            Value::String(value) => texts.push((name, value)),
            other => problems.push(ConfigProblem::HeadersNotTexts { text: format!("{name}: {}", kind_of(&other)) }),
        }
    }
    let made = ExtraHeaders::new(texts).unwrap_or_else(|refused| {
        problems.extend(refused.into_iter().map(|(name, problem)| ConfigProblem::Header { name, problem }));
        ExtraHeaders::default()
    });
    if problems.is_empty() { Ok(made) } else { Err(problems) }
}

/// Returns the type of a value that should have been a string. The value itself is not reported, because it may be a
/// secret.
const fn kind_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "true / false",
        Value::Number(_) => "123…",
        Value::String(_) => "\"…\"",
        Value::Array(_) => "[…]",
        Value::Object(_) => "{…}",
    }
}

/// Parses the currency and converts it to capitals. An invalid one is an error, because every price would be wrong.
fn currency(value: Value) -> Result<Option<Arc<str>>, ConfigProblem> {
    match value {
        Value::Null => Ok(None),
        Value::String(code) if code.len() == 3 && code.bytes().all(|byte| byte.is_ascii_alphabetic()) => {
            Ok(Some(code.to_ascii_uppercase().into()))
        }
        Value::String(text) => Err(ConfigProblem::NotACurrency { text }),
        other => Err(ConfigProblem::NotACurrency { text: described(&other) }),
    }
}

/// Parses the time zone. An invalid one is an error, because everybody would read other times than those that are meant.
fn time_zone(value: Value, environment: Environment) -> Result<Option<Arc<str>>, ConfigProblem> {
    match value {
        Value::Null => Ok(None),
        Value::String(name) if (environment.is_time_zone)(&name) => Ok(Some(name.into())),
        Value::String(text) => Err(ConfigProblem::NotATimeZone { text }),
        other => Err(ConfigProblem::NotATimeZone { text: described(&other) }),
    }
}

/// Returns whether browsers may store the site. They may unless the file forbids it.
fn service_worker(value: Value) -> Result<bool, ConfigProblem> {
    match value {
        Value::Null => Ok(true),
        Value::Bool(allowed) => Ok(allowed),
        other => Err(ConfigProblem::NotABoolean { field: "serviceWorker", text: described(&other) }),
    }
}

/// Parses the accounts offered by a demonstration. They only save typing, so invalid ones are ignored.
fn demo_accounts(value: Value) -> Vec<DemoAccount> {
    let Value::Array(accounts) = value else { return Vec::new() };
    accounts.into_iter().filter_map(|account| serde_json::from_value(account).ok()).collect()
}

/// Validates the values of a file and collects the reasons for rejected ones. `None` stands for a value that is not
/// specified.
#[derive(Default)]
pub(crate) struct Reader {
    pub(crate) problems: Vec<ConfigProblem>,
}

impl Reader {
    fn refuse<T>(&mut self, problem: ConfigProblem) -> Option<T> {
        self.problems.push(problem);
        None
    }

    pub(crate) fn nodes(&mut self, value: Option<Value>) -> Option<Vec<NodeUrl>> {
        let entries = match value? {
            Value::Array(entries) if entries.is_empty() => return self.refuse(ConfigProblem::NoNodes),
            Value::Array(entries) if entries.len() > MAX_NODES => {
                return self.refuse(ConfigProblem::TooManyNodes { count: entries.len(), most: MAX_NODES });
            }
            Value::Array(entries) => entries,
            _ => return self.refuse(ConfigProblem::NodesNotAList),
        };
        let mut nodes = Vec::with_capacity(entries.len());
        // The indexes of the entries in the file, which remain correct when an earlier entry is rejected.
        let mut places: BTreeMap<String, usize> = BTreeMap::new();
        let problems_before = self.problems.len();
        for (index, entry) in entries.into_iter().enumerate() {
            let Value::String(text) = entry else {
                self.problems.push(ConfigProblem::NodeNotText { index });
                continue;
            };
            match node_url(&text) {
                Err(problem) => self.problems.push(ConfigProblem::Node { index, text, problem }),
                Ok(url) => match *places.entry(url.to_string()).or_insert(index) {
                    first if first != index => {
                        self.problems.push(ConfigProblem::DuplicateNode { index, first, url: url.to_string() });
                    }
                    _ => nodes.push(url),
                },
            }
        }
        let whole = self.problems.len() == problems_before;
        whole.then_some(nodes)
    }

    pub(crate) fn number(&mut self, bounds: Bounds, value: Option<Value>) -> Option<u32> {
        let Bounds { name: field, least, most } = bounds;
        let value = value?;
        let Some(number) = value.as_f64() else {
            return self.refuse(ConfigProblem::NotANumber { field, text: described(&value) });
        };
        if number < f64::from(least) || number > f64::from(most) {
            return self.refuse(ConfigProblem::OutOfBounds { field, value: described(&value), least, most });
        }
        Some(number as u32)
    }

    /// Parses a switch that is automatic where it is `null`.
    pub(crate) fn choice(&mut self, field: &'static str, value: Option<Value>) -> Option<Option<bool>> {
        match value? {
            Value::Null => Some(None),
            Value::Bool(boolean) => Some(Some(boolean)),
            other => self.refuse(ConfigProblem::NotABoolean { field, text: described(&other) }),
        }
    }

    pub(crate) fn order(&mut self, value: Option<Value>) -> Option<Order> {
        match value? {
            Value::String(text) if text == "listed" => Some(Order::Listed),
            Value::String(text) if text == "spread" => Some(Order::Spread),
            Value::String(text) => self.refuse(ConfigProblem::UnknownOrder { text }),
            other => self.refuse(ConfigProblem::UnknownOrder { text: described(&other) }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::{Cause, Fault};
    use failover_client::HeaderProblem;
    use failover_client::UrlProblem;

    fn parse(text: &str, on_loopback: bool) -> Result<Config, Vec<ConfigProblem>> {
        super::parse(text, Environment::native(on_loopback))
    }

    fn parsed(text: &str) -> Result<Config, Vec<ConfigProblem>> {
        parse(text, true)
    }

    fn problems(text: &str) -> Vec<ConfigProblem> {
        parsed(text).err().unwrap_or_default()
    }

    /// Regression test: a password was sent to whatever listened at the default addresses on the user's machine.
    #[test]
    fn nodes_that_the_file_does_not_name_are_the_default_ones_on_the_own_machine_alone() {
        assert_eq!(parse("{}", true), Ok(Config::default()));
        assert_eq!(parse("{}", false), Err(vec![ConfigProblem::NodesMissing]));
        assert!(parse(r#"{"nodes":["/node/0"]}"#, false).is_ok());
        assert_eq!(parse("[]", false), Err(vec![ConfigProblem::NotAnObject]), "only the first problem is reported");
    }

    #[test]
    fn what_the_file_says_is_used_and_the_rest_is_filled_in() {
        let config = parsed(r#"{"nodes":["http://a:1/","/node/1"],"requestTimeoutMs":1500,"idempotencyKeys":true}"#);
        let config = config.unwrap_or_default();
        assert_eq!(config.nodes.iter().map(NodeUrl::as_str).collect::<Vec<_>>(), ["http://a:1", "/node/1"]);
        assert_eq!((config.request_timeout_ms, config.health_check_interval_ms), (1_500, 30_000));
        assert_eq!(config.idempotency_keys, Some(true));
    }

    #[test]
    fn a_file_that_breaks_off_says_where() {
        assert_eq!(
            problems("{\n \"nodes\": [\n"),
            [ConfigProblem::NotJson(Fault { line: 2, column: 12, cause: Cause::Unfinished })]
        );
        assert_eq!(problems("[]"), [ConfigProblem::NotAnObject]);
    }

    #[test]
    fn every_refused_value_has_its_own_reason_and_all_are_said_at_once() {
        let found = problems(
            r#"{"nodes":["ftp://a", 7, "http://b", "HTTP://B/"], "requestTimeoutMs": 5, "monitorRefreshMs": "often",
                "legacyIdentityHeaders": "no", "order": "random"}"#,
        );
        assert_eq!(
            found,
            [
                ConfigProblem::Node { index: 0, text: "ftp://a".into(), problem: UrlProblem::Scheme },
                ConfigProblem::NodeNotText { index: 1 },
                ConfigProblem::DuplicateNode { index: 3, first: 2, url: "http://b".into() },
                ConfigProblem::OutOfBounds { field: "requestTimeoutMs", value: "5".into(), least: 200, most: 60_000 },
                ConfigProblem::NotANumber { field: "monitorRefreshMs", text: "\"often\"".into() },
                ConfigProblem::NotABoolean { field: "legacyIdentityHeaders", text: "\"no\"".into() },
                ConfigProblem::UnknownOrder { text: "random".into() },
            ]
        );
    }

    #[test]
    fn the_root_of_the_own_origin_is_a_node_and_comes_back_as_it_was_written() {
        let config = parsed(r#"{"nodes":["/","http://[0:0:0:0:0:0:0:1]:80/"]}"#).unwrap_or_default();
        assert_eq!(config.nodes.iter().map(NodeUrl::as_str).collect::<Vec<_>>(), ["/", "http://[::1]"]);
        assert_eq!(parsed(&config.to_json()), Ok(config));
        let twice = problems(r#"{"nodes":["http://127.1","http://127.0.0.1:80"]}"#);
        assert_eq!(twice, [ConfigProblem::DuplicateNode { index: 1, first: 0, url: "http://127.0.0.1".into() }]);
    }

    #[test]
    fn an_empty_list_of_nodes_is_refused() {
        assert_eq!(problems(r#"{"nodes":[]}"#), [ConfigProblem::NoNodes]);
        assert_eq!(problems(r#"{"nodes":"http://a"}"#), [ConfigProblem::NodesNotAList]);
    }

    #[test]
    fn a_currency_is_three_letters_in_any_case_or_refused() {
        let currency = |text| parsed(text).map(|config| config.currency);
        assert_eq!(currency(r#"{"currency":"eur"}"#), Ok(Some("EUR".into())));
        assert_eq!(currency("{}"), Ok(None));
        for text in [r#"{"currency":"€"}"#, r#"{"currency":"EURO"}"#, r#"{"currency":978}"#] {
            let problems = currency(text).err().unwrap_or_default();
            assert!(matches!(problems[..], [ConfigProblem::NotACurrency { .. }]), "{text}");
        }
    }

    #[test]
    fn a_sentence_of_the_site_is_one_text_or_one_for_each_language() {
        let terms = |text: &str| {
            parsed(text)
                .map(|config| config.texts.terms.map(|value| [value.fr, value.en].map(|value| value.to_string())))
        };
        let both = r#"{"bookingTerms":{"fr":"On paie à bord.","en":"You pay on board."}}"#;
        assert_eq!(terms(both), Ok(Some(["On paie à bord.", "You pay on board."].map(String::from))));
        assert_eq!(terms(r#"{"bookingTerms":"Bon"}"#), Ok(Some(["Bon", "Bon"].map(String::from))));
        assert_eq!(terms(r#"{"bookingTerms":" "}"#), Ok(None));
        for text in [r#"{"contact":5}"#, r#"{"contact":{"fr":"Le guichet"}}"#] {
            assert!(matches!(
                parsed(text).err().unwrap_or_default()[..],
                [ConfigProblem::NotASiteText { field: "contact", .. }]
            ));
        }
    }

    #[test]
    fn a_time_zone_is_one_that_the_browser_knows_or_refused() {
        let zone = |text| parsed(text).map(|config| config.time_zone);
        assert_eq!(zone(r#"{"timeZone":"Europe/Paris"}"#), Ok(Some("Europe/Paris".into())));
        assert_eq!([zone("{}"), zone(r#"{"timeZone":null}"#)], [Ok(None), Ok(None)]);
        for text in [r#"{"timeZone":"Europe/Pari"}"#, r#"{"timeZone":""}"#, r#"{"timeZone":2}"#] {
            let problems = zone(text).err().unwrap_or_default();
            assert!(matches!(problems[..], [ConfigProblem::NotATimeZone { .. }]), "{text}");
        }
    }

    #[test]
    fn browsers_may_keep_the_site_unless_the_file_forbids_it() {
        let allowed = |text| parsed(text).map(|config| config.service_worker);
        assert_eq!([allowed("{}"), allowed(r#"{"serviceWorker":true}"#)], [Ok(true), Ok(true)]);
        assert_eq!(allowed(r#"{"serviceWorker":false}"#), Ok(false));
        let refused = ConfigProblem::NotABoolean { field: "serviceWorker", text: "\"no\"".into() };
        assert_eq!(allowed(r#"{"serviceWorker":"no"}"#), Err(vec![refused]));
    }

    #[test]
    fn accounts_of_a_demonstration_are_offered_and_one_that_cannot_be_read_is_left_out() {
        let text = r#"{"demoAccounts":[{"role":"USER","email":"u@vcube.test","password":"p"},{"role":"ADMIN"},7]}"#;
        let account = DemoAccount { role: "USER".into(), email: "u@vcube.test".into(), password: "p".into() };
        assert_eq!(parsed(text).map(|config| config.demo_accounts), Ok(vec![account]));
        assert_eq!(parsed("{}").map(|config| config.demo_accounts), Ok(Vec::new()));
        assert!(!Config::default().to_json().contains("demoAccounts"), "exports contain no passwords");
    }

    #[test]
    fn headers_of_the_deployment_are_read_and_a_wrong_one_is_refused_without_its_value() {
        let config = parsed(r#"{"headers":{"X-Api-Key":"k","X-Tenant":"vcube"}}"#).unwrap_or_default();
        assert!(!config.headers.is_empty());
        assert!(!config.to_json().contains("X-Api-Key"), "exports contain no secrets");
        assert_eq!(Changes::read(r#"{"headers":{"X-Api-Key":"k"}}"#), (Changes::default(), Vec::new()), "not imported");
        let found = problems(r#"{"headers":{"Cookie":"secret","X-Api-Key":7,"X-Nested":{"a":"secret"}}}"#);
        assert_eq!(
            found,
            [
                ConfigProblem::HeadersNotTexts { text: "X-Api-Key: 123…".into() },
                ConfigProblem::HeadersNotTexts { text: "X-Nested: {…}".into() },
                ConfigProblem::Header { name: "Cookie".into(), problem: HeaderProblem::Forbidden },
            ]
        );
        let whole = problems(r#"{"headers":"X-Api-Key: secret"}"#);
        assert_eq!(whole, [ConfigProblem::HeadersNotTexts { text: "\"…\"".into() }]);
    }
}
