//! The nodes and the `/config.json` of the application.
//!
//! A page knows the nodes only by their paths on its own origin. Headers that the deployment requires are added here
//! instead of in browsers, so that keys among them stay private.
//!
//! A field that differs from a known one only in case, `_`, `-` or a final `s` is refused. Any other unknown field causes
//! a warning, which names a similar one.

mod duplicates;

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use axum::http::uri::{Authority, Scheme};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};
use serde_json::{Map, Value, json};
use site_config::{Environment, FIELDS, GatewayProblem, Listing, Site, UnknownField};

use crate::gateway::PREFIX;
use crate::headers::Rules;
use crate::listing::{self, Secret};
use duplicates::duplicate_keys;

/// The address of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeAddress {
    pub scheme: Scheme,
    pub authority: Authority,
    /// What precedes the paths of the contract. It does not end with a slash.
    pub prefix: String,
}

/// The settings of a deployment.
#[derive(Clone, Debug)]
pub struct Configuration {
    pub(crate) nodes: Vec<NodeAddress>,
    /// What stands for each of these addresses in the digests that are published.
    pub(crate) aliases: Vec<String>,
    /// The name of each node that has one.
    names: Vec<Option<String>>,
    /// Whether the file takes each node out of service.
    pub(crate) maintenance: Vec<bool>,
    /// The public origins of all gateways.
    pub(crate) gateways: Vec<String>,
    /// The origins of gateways that may be added later. Pages may connect to them, and nothing else follows.
    pub(crate) future_gateways: Vec<String>,
    /// Further origins at which people open the site.
    pub(crate) origins: Vec<String>,
    pub(crate) rules: Rules,
    /// The timeout of the pages whose users have not chosen another.
    pub(crate) request_timeout: Duration,
    /// The key of each node, and the edition of the list.
    pub(crate) listing: Listing,
    /// The text of `/config.json`.
    pub(crate) text: String,
    /// What is probably a mistake, but keeps nobody from using the site.
    pub(crate) warnings: Vec<String>,
}

/// Where the settings of a deployment come from. Lists that are not empty replace those of the file.
#[derive(Default)]
pub(crate) struct Sources<'a> {
    /// Each is `URL` or `NAME=URL`.
    pub nodes: &'a [String],
    pub gateways: &'a [String],
    /// They have been checked with [`origin`].
    pub origins: &'a [String],
    pub file: Option<&'a Path>,
    pub secret_file: Option<&'a Path>,
}

/// Why a configuration cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ConfigurationError {
    #[error("{}: {source}", .path.display())]
    File { path: PathBuf, source: io::Error },
    #[error("{}: {source}", .path.display())]
    NotJson { path: PathBuf, source: serde_json::Error },
    #[error("no nodes: name each with --node, or list them in the file as \"nodes\": [\"http://10.0.0.1:8080\", …]")]
    NoNodes,
    #[error("`{0}` is not the address of a node, such as http://10.0.0.1:8080")]
    NotAnAddress(String),
    #[error("the node {0} is given twice")]
    Twice(String),
    #[error("the header `{0}` cannot be sent")]
    Header(String),
}

impl Configuration {
    /// Combines the `nodes`, each `URL` or `NAME=URL`, with the settings in `file`. Without `nodes`, those of the file are used.
    ///
    /// # Errors
    /// Returns an error when the file cannot be read, or when the nodes or headers are invalid. Any other setting that the
    /// application would refuse is a [`ConfigurationError::File`] with the application's messages.
    pub fn new(nodes: &[String], file: Option<&Path>) -> Result<Self, ConfigurationError> {
        Self::from_sources(&Sources { nodes, file, ..Sources::default() })
    }

    pub(crate) fn from_sources(sources: &Sources<'_>) -> Result<Self, ConfigurationError> {
        let (mut settings, mut warnings) = sources.file.map(read).transpose()?.unwrap_or_default();
        let listed = texts(settings.remove("nodes").unwrap_or_default());
        let given = if sources.nodes.is_empty() { &listed } else { sources.nodes };
        let (names, urls): (Vec<_>, Vec<_>) = given.iter().map(|node| split_name(node)).unzip();
        let nodes = addresses(&urls)?;
        let added = headers(settings.get("headers").cloned().unwrap_or_default())?;
        settings.insert("nodes".to_owned(), (0..nodes.len()).map(path_of).collect());
        insert_names(&mut settings, &nodes, &names);
        for entry in settings.get_mut("maintenance").and_then(Value::as_array_mut).into_iter().flatten() {
            if let Some(path) = entry.as_str().and_then(|address| path_among(&nodes, address)) {
                *entry = path.into();
            }
        }
        if !sources.gateways.is_empty() {
            settings.insert("gateways".to_owned(), sources.gateways.into());
        }
        let (Site { config, topology, .. }, about_fields) = check(&settings).map_err(|problems| {
            let path = sources.file.unwrap_or(Path::new("the options")).to_owned();
            ConfigurationError::File { path, source: io::Error::new(io::ErrorKind::InvalidData, problems.join("\n")) }
        })?;
        warnings.extend(about_fields);
        settings.retain(|name, _| name != "headers" && FIELDS.contains(&name.as_str()));

        let names: Vec<_> =
            (0..nodes.len()).map(|index| topology.name_of(&path_of(index)).map(ToString::to_string)).collect();
        let addresses: Vec<_> = nodes.iter().map(ToString::to_string).collect();
        let secret = sources.secret_file.map(read_secret).transpose()?;
        let aliases = listing::aliases(&addresses, secret.as_ref());
        let listing = listing::of(&aliases, &names, topology.gateways(), secret.is_some());
        settings.insert(Listing::FIELD.to_owned(), json!(listing));

        Ok(Self {
            aliases,
            names,
            listing,
            maintenance: (0..nodes.len()).map(|index| topology.is_in_maintenance(&path_of(index))).collect(),
            nodes,
            gateways: topology.gateways().to_vec(),
            future_gateways: Vec::new(),
            origins: sources.origins.to_vec(),
            rules: Rules { added, passes_identity: config.legacy_identity_headers != Some(false) },
            request_timeout: Duration::from_millis(config.request_timeout_ms.into()),
            text: Value::Object(settings).to_string(),
            warnings,
        })
    }

    /// Returns the path and the address of each node.
    pub fn nodes(&self) -> impl Iterator<Item = (String, String)> {
        self.nodes.iter().enumerate().map(|(index, node)| (path_of(index), node.to_string()))
    }

    /// Returns the hosts at which people reach the site or a gateway with HTTPS.
    pub(crate) fn secure_hosts(&self) -> Vec<String> {
        let addresses = self.gateways.iter().chain(&self.origins).filter_map(|origin| NodeAddress::parse(origin));
        addresses
            .filter(|address| address.scheme == Scheme::HTTPS)
            .map(|address| address.authority.host().to_owned())
            .collect()
    }

    pub(crate) fn has_unnamed_node(&self) -> bool {
        self.names.contains(&None)
    }

    /// Returns what the log and the metrics call each node: its name, or else its index.
    pub(crate) fn labels(&self) -> impl Iterator<Item = String> {
        self.names.iter().enumerate().map(|(index, name)| name.clone().unwrap_or_else(|| index.to_string()))
    }
}

impl NodeAddress {
    /// Parses an absolute address by the rules of the application, which also gives each address a single spelling.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let uri: Uri = site_config::node_url(text).ok()?.as_str().parse().ok()?;
        let prefix = uri.path().trim_end_matches('/').to_owned();
        Some(Self { scheme: uri.scheme()?.clone(), authority: uri.authority()?.clone(), prefix })
    }
}

impl fmt::Display for NodeAddress {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}://{}{}", self.scheme, self.authority, self.prefix)
    }
}

/// Parses the public address of a gateway or of the site, and returns it as browsers write it in `Origin`.
pub(crate) fn origin(text: &str) -> Result<String, &'static str> {
    site_config::gateway_url(text).map_err(|problem| match (problem, site_config::node_url(text)) {
        (GatewayProblem::NotAnOrigin, Ok(_)) => "expected an address without a path, such as https://a.booking.example",
        (GatewayProblem::NotAnOrigin, _) => "it has to begin with https:// or http://, as in https://a.booking.example",
        _ => "expected only a valid host and optionally a port, as in https://a.booking.example:8443",
    })
}

/// Returns the path at which a page reaches a node.
pub(crate) fn path_of(index: usize) -> String {
    format!("{PREFIX}{index}")
}

/// Returns the path of the node that has this address.
fn path_among(nodes: &[NodeAddress], address: &str) -> Option<String> {
    let address = NodeAddress::parse(address)?;
    nodes.iter().position(|node| *node == address).map(path_of)
}

/// Returns the settings in a file, with a warning for each key that it repeats.
fn read(path: &Path) -> Result<(Map<String, Value>, Vec<String>), ConfigurationError> {
    let bytes = fs::read(path).map_err(|source| ConfigurationError::File { path: path.to_owned(), source })?;
    let text = site_config::text::decode(&bytes);
    let not_json = |source| ConfigurationError::NotJson { path: path.to_owned(), source };
    let settings = serde_json::from_str(&text).map_err(not_json)?;

    let duplicates = duplicate_keys(&text).map_err(not_json)?;
    let warnings =
        duplicates.iter().map(|key| format!("“{key}” is given more than once. Only its last value is used."));
    Ok((settings, warnings.collect()))
}

fn read_secret(path: &Path) -> Result<Secret, ConfigurationError> {
    Secret::read(path).map_err(|source| ConfigurationError::File { path: path.to_owned(), source })
}

/// Reads the settings as the page will. Returns them with warnings, or the reasons for which they are refused. Another
/// spelling of a field is one, because its value would be missing. A name that only resembles a field may be meant so.
fn check(settings: &Map<String, Value>) -> Result<(Site, Vec<String>), Vec<String>> {
    let (misspelt, foreign): (Vec<_>, Vec<_>) =
        site_config::unknown_fields(settings).into_iter().partition(|field| field.meant.is_some());
    let warnings = foreign.iter().map(about_foreign).collect();
    let misspelt = misspelt.iter().map(ToString::to_string);
    match site_config::read(&Value::Object(settings.clone()).to_string(), Environment::native(false)) {
        Ok(site) if misspelt.len() == 0 => Ok((site, warnings)),
        read => Err(read.err().iter().flatten().map(ToString::to_string).chain(misspelt).collect()),
    }
}

fn about_foreign(field: &UnknownField) -> String {
    let similar = FIELDS.iter().find(|known| is_slip(&field.name.to_lowercase(), &known.to_lowercase()));
    let question = similar.map(|known| format!(" Did you mean “{known}”?")).unwrap_or_default();
    format!("{field} It is not published.{question}")
}

/// Returns whether two names differ in one place only, of two letters at most.
fn is_slip(a: &str, b: &str) -> bool {
    let start = a.bytes().zip(b.bytes()).take_while(|(a, b)| a == b).count();
    let end = a.bytes().skip(start).rev().zip(b.bytes().skip(start).rev()).take_while(|(a, b)| a == b).count();
    a.len().max(b.len()) - start - end <= 2
}

/// Splits `NAME=URL`. The path of a URL may contain `=` too.
fn split_name(node: &str) -> (Option<&str>, &str) {
    node.split_once('=').filter(|(name, _)| !name.contains("://")).map_or((None, node), |(name, url)| (Some(name), url))
}

/// Makes `nodeNames` refer to the paths of the nodes, whose addresses are private, and adds the names that were `given`.
fn insert_names(settings: &mut Map<String, Value>, nodes: &[NodeAddress], given: &[Option<&str>]) {
    let listed = match settings.get("nodeNames") {
        None | Some(Value::Null) => Map::new(),
        Some(Value::Object(names)) => names.clone(),
        // The application's reader says what is wrong with it.
        Some(_) => return,
    };
    let listed = listed.into_iter().map(|(key, name)| (path_among(nodes, &key).unwrap_or(key), name));
    let given = given.iter().enumerate().filter_map(|(index, name)| Some((path_of(index), Value::from((*name)?))));
    let names: Map<String, Value> = listed.chain(given).collect();
    if !names.is_empty() {
        settings.insert("nodeNames".to_owned(), names.into());
    }
}

/// Returns the entries of a list. Those that are no strings are shown as they are, in the error about them.
fn texts(list: Value) -> Vec<String> {
    let entries = if let Value::Array(entries) = list { entries } else { Vec::new() };
    entries.into_iter().map(|entry| entry.as_str().map_or_else(|| entry.to_string(), str::to_owned)).collect()
}

fn addresses(texts: &[&str]) -> Result<Vec<NodeAddress>, ConfigurationError> {
    let mut nodes = Vec::new();
    for &text in texts {
        let node = NodeAddress::parse(text).ok_or_else(|| ConfigurationError::NotAnAddress(text.to_owned()))?;
        if nodes.contains(&node) {
            return Err(ConfigurationError::Twice(text.to_owned()));
        }
        nodes.push(node);
    }
    if nodes.is_empty() { Err(ConfigurationError::NoNodes) } else { Ok(nodes) }
}

fn headers(listed: Value) -> Result<HeaderMap, ConfigurationError> {
    let entries = match listed {
        Value::Null => Map::new(),
        Value::Object(entries) => entries,
        _ => return Err(ConfigurationError::Header("headers".into())),
    };
    let parsed = entries.into_iter().map(|(name, value)| {
        let header = HeaderName::try_from(&name).ok();
        let text = value.as_str().and_then(|value| HeaderValue::from_str(value).ok());
        // The value may be a secret, so an error contains only the name.
        header.zip(text).ok_or(ConfigurationError::Header(name))
    });
    parsed.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_file(nodes: &[&str], text: impl AsRef<[u8]>) -> Result<Configuration, ConfigurationError> {
        let nodes: Vec<String> = nodes.iter().map(|&node| node.to_owned()).collect();
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, text).unwrap();
        Configuration::new(&nodes, Some(file.path()))
    }

    #[test]
    fn the_page_learns_paths_and_neither_addresses_nor_headers() {
        let file = r#"{"nodes":["http://10.0.0.1:8080","https://b.example/api-1/"],"currency":"EUR",
            "headers":{"X-Api-Key":"secret"},"requestTimeoutMs":800}"#;
        let made = with_file(&[], file).unwrap();
        let shown: Value = serde_json::from_str(&made.text).unwrap();
        let nodes = ["/node/0", "/node/1"];
        assert_eq!(
            shown,
            json!({ "nodes": nodes, "currency": "EUR", "requestTimeoutMs": 800, "listing": made.listing })
        );
        assert!(!made.text.contains("10.0.0.1") && !made.text.contains("b.example"), "{}", made.text);
        assert_eq!(made.rules.added["x-api-key"], "secret");
        assert_eq!(made.request_timeout, Duration::from_millis(800));
        let addresses: Vec<String> = made.nodes().map(|(_, url)| url).collect();
        assert_eq!(addresses, ["http://10.0.0.1:8080", "https://b.example/api-1"]);
    }

    #[test]
    fn nodes_given_as_options_replace_those_of_the_file() {
        let made = with_file(&["http://a"], r#"{"nodes":["/node/0"]}"#).unwrap();
        assert_eq!(made.nodes().collect::<Vec<_>>(), [("/node/0".to_owned(), "http://a".to_owned())]);
    }

    #[test]
    fn a_node_is_named_by_an_option_or_by_the_file_and_the_page_learns_no_address() {
        let file = r#"{"nodeNames":{"http://a:80/":"replaced","http://b":"Lyon","/node/2":"Nice"}}"#;
        let made = with_file(&["Paris=http://a", "http://b", "http://c", "http://d/x=y"], file).unwrap();
        assert_eq!(made.labels().collect::<Vec<_>>(), ["Paris", "Lyon", "Nice", "3"]);
        let shown: Value = serde_json::from_str(&made.text).unwrap();
        assert_eq!(shown["nodeNames"], serde_json::json!({ "/node/0": "Paris", "/node/1": "Lyon", "/node/2": "Nice" }));
        for nodes in [["=http://a", "http://b"], ["A=http://a", "A=http://b"]] {
            assert!(with_file(&nodes, "{}").is_err(), "{nodes:?}");
        }
    }

    #[test]
    fn maintenance_names_a_node_by_its_path_or_its_address_and_the_page_learns_the_path() {
        let made =
            with_file(&["http://a", "http://b", "http://c"], r#"{"maintenance":["http://A:80/","/node/2"]}"#).unwrap();
        assert_eq!(made.maintenance, [true, false, true]);
        assert!(made.text.contains(r#""maintenance":["/node/0","/node/2"]"#), "{}", made.text);
    }

    #[test]
    fn what_the_page_would_refuse_is_refused_at_the_start_without_showing_a_secret() {
        let files = [
            (r#"{"currency":"€"}"#, "“currency” is “€”"),
            (r#"{"requestTimeoutMs":5}"#, "from 200 to 60000"),
            (r#"{"timeZone":"Europe/Pari"}"#, "Europe/Pari"),
            (r#"{"timezone":"Europe/Paris"}"#, "write “timeZone”"),
            (r#"{"gateways":["a.example"]}"#, "gateways[0]"),
            (r#"{"maintenance":["/node/1"]}"#, "“/node/1” is not an address in “nodes”"),
            (r#"{"Headers":{"X-Api-Key":"secret"}}"#, "write “headers”"),
            (r#"{"headers":{"Authorization":"secret"}}"#, "Authorization"),
            (r#"{"headers":{"Idempotency-Key":"secret"}}"#, "Idempotency-Key"),
            (r#"{"headers":{"Transfer-Encoding":"secret"}}"#, "Transfer-Encoding"),
        ];
        for (file, expected) in files {
            let message = with_file(&["http://a"], file).unwrap_err().to_string();
            assert!(message.contains(expected) && !message.contains("secret"), "{file}: {message}");
        }
    }

    #[test]
    fn a_field_that_no_page_reads_is_not_published() {
        let made = with_file(&["http://a"], r#"{"apiKey":"secret"}"#).unwrap();
        assert_eq!(made.text, json!({ "nodes": ["/node/0"], "listing": made.listing }).to_string());
        assert!(matches!(&made.warnings[..], [only] if only.contains("apiKey") && !only.contains("secret")));
    }

    #[test]
    fn a_key_that_is_given_twice_is_named_in_a_warning_without_its_values() {
        for (file, key) in [
            (r#"{"currency":"EUR","currency":"CAD","currency":"USD"}"#, "currency"),
            (r#"{"maintenance":["/node/0"],"m\u0061intenance":[]}"#, "maintenance"),
            (r#"{"headers":{"X-Key":"secret","X-Key":"secret"}}"#, "headers.X-Key"),
            (
                r#"{"demoAccounts":[{"role":"USER","email":"a@b.c","password":"a","password":"b"}]}"#,
                "demoAccounts[0].password",
            ),
        ] {
            let expected = format!("“{key}” is given more than once. Only its last value is used.");
            assert_eq!(with_file(&["http://a"], file).unwrap().warnings, [expected]);
        }

        let in_two_objects = r#"{"contact":{"fr":"a","en":"a"},"bookingTerms":{"fr":"b","en":"b"},"currency":null}"#;
        assert_eq!(with_file(&["http://a"], in_two_objects).unwrap().warnings, [""; 0]);
    }

    #[test]
    fn a_slip_in_the_name_of_a_field_gets_a_suggestion() {
        let warning = |name: &str| with_file(&["http://a"], format!(r#"{{"{name}":1}}"#)).unwrap().warnings.concat();
        for (slip, meant) in [("curency", "currency"), ("timeZoen", "timeZone"), ("Contactt", "contact")] {
            assert!(warning(slip).ends_with(&format!("Did you mean “{meant}”?")), "{}", warning(slip));
        }
        assert!(warning("comment").ends_with("It is not published."));
    }

    #[test]
    fn a_file_is_read_in_the_encodings_that_the_page_reads() {
        let text = "\u{feff}{\"contact\":\"é\"}";
        let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), &utf16] {
            assert!(with_file(&["http://a"], bytes).unwrap().text.contains("\"contact\":\"é\""));
        }
    }

    #[test]
    fn an_address_that_no_server_can_have_is_refused_and_each_has_one_spelling() {
        for address in ["http://a:99999", "http://a:0", "http://a:http", "http://:8080", "http://[::1", "http://a#b"] {
            assert!(matches!(with_file(&[address], "{}"), Err(ConfigurationError::NotAnAddress(_))), "{address}");
        }
        for twice in
            [["http://a", "HTTP://A:80"], ["http://a/b", "http://a/c/../b/"], ["http://[::1]", "http://[0::1]"]]
        {
            assert!(matches!(with_file(&twice, "{}"), Err(ConfigurationError::Twice(_))), "{twice:?}");
        }
    }

    #[test]
    fn what_cannot_be_used_is_named() {
        let message = |nodes: &[&str], text: &str| with_file(nodes, text).map(|_| ()).unwrap_err().to_string();
        for address in ["10.0.0.1:8080", "ftp://a", "http://a:b@c", "http://a?x", "http://", "/node/0", "http://a b"] {
            assert!(message(&[address], "{}").contains(&format!("`{address}`")), "{address}");
        }
        assert!(message(&["http://a:80", "http://a:80/"], "{}").contains("twice"));
        assert!(message(&[], r#"{"nodes":[7]}"#).contains("`7`"));
        assert!(message(&[], "{}").contains("--node") && message(&[], "[]").contains("expected a map"));
        let secret = message(&["http://a"], r#"{"headers":{"X-Key":"a\nb"}}"#);
        assert!(secret.contains("X-Key") && !secret.contains("a\nb"), "{secret}");
    }

    #[test]
    fn a_certificate_has_to_fit_only_the_gateways_and_origins_with_https() {
        let mut made = crate::testing::configuration("https://node", "https://a:8443 http://b");
        made.origins = vec!["http://c".into(), "https://d".into()];

        assert_eq!(made.secure_hosts(), ["a", "d"]);
    }
}
