//! Normalises the addresses of nodes. Addresses from users, files and nodes get the form that the browser's `URL`
//! produces, so that two spellings of one address are equal.

use std::fmt;
use std::sync::Arc;

use failover::NodeUrl;

/// Why a text is not the base URL of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UrlProblem {
    /// It is empty.
    Empty,
    /// It begins neither with `http://` or `https://` nor with a single `/`.
    Scheme,
    /// There is no host between the scheme and the path.
    NoHost,
    /// The host is neither a name nor an address.
    Host,
    /// The port is not a number from 1 to 65535.
    Port,
    /// It contains a user name or password, which would end up in logs and in the journal.
    Credentials,
    /// It contains a `?` or `#`, which a base URL cannot have.
    Query,
    /// It contains white space, a backslash or a control character.
    Character,
}

impl fmt::Display for UrlProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl std::error::Error for UrlProblem {}

impl UrlProblem {
    /// Returns the reason in English.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Empty => "the address is empty",
            Self::Scheme => "the address must start with http://, https:// or a single /",
            Self::NoHost => "the host is missing",
            Self::Host => "the host is neither a valid name nor a valid IP address",
            Self::Port => "the port must be a number from 1 to 65535",
            Self::Credentials => "the address must not contain a user name or a password: they would end up in logs",
            Self::Query => "the address must not contain “?” or “#”",
            Self::Character => "the address contains a space or an invalid character",
        }
    }
}

/// A placeholder for the page's own origin, used to parse addresses that consist of a path only.
const OWN_ORIGIN: &str = "http://own-origin.invalid";

/// Parses the base URL of a node: scheme, host, port and path, or a path on the page's own origin.
///
/// # Errors
/// Returns why `text` is not such a URL.
pub fn node_url(text: &str) -> Result<NodeUrl, UrlProblem> {
    let text = text.trim();
    if text.is_empty() {
        return Err(UrlProblem::Empty);
    }
    // `URL` drops some of these characters and reads others as a slash, so the displayed address would not be the
    // requested one.
    if text.chars().any(|c| c.is_whitespace() || c.is_control() || c == '\\') {
        return Err(UrlProblem::Character);
    }
    if text.contains(['?', '#']) {
        return Err(UrlProblem::Query);
    }

    let is_path = text.starts_with('/') && !text.starts_with("//");
    if is_path { parse_path(text) } else { parse_absolute_url(text) }
}

/// Returns the normalised form of the base URL that a node has named; `None` if it is invalid.
pub(crate) fn normalized(text: &str) -> Option<Arc<str>> {
    let url = node_url(text).ok()?;
    Some(Arc::from(url.as_str()))
}

fn parse_path(text: &str) -> Result<NodeUrl, UrlProblem> {
    let (_, path) = origin_and_path(text).ok_or(UrlProblem::Character)?;
    let path = path.trim_end_matches('/');

    // `/..//a` is a path here, but would refer to another host once a path is appended to it.
    if path.starts_with("//") {
        return Err(UrlProblem::Scheme);
    }

    Ok(NodeUrl::from_normalized(if path.is_empty() { "/" } else { path }))
}

fn parse_absolute_url(text: &str) -> Result<NodeUrl, UrlProblem> {
    let authority = authority_of(text).ok_or(UrlProblem::Scheme)?;
    if authority.contains('@') {
        return Err(UrlProblem::Credentials);
    }

    let (host, port) = split_port(authority);
    if host.is_empty() || host == "[]" {
        return Err(UrlProblem::NoHost);
    }
    // `URL` accepts port 0, which no server can have.
    if port.is_some_and(|port| port.parse::<u16>() == Ok(0)) {
        return Err(UrlProblem::Port);
    }

    let Some((origin, path)) = origin_and_path(text) else {
        // `URL` does not say why it rejects an address.
        let has_unclosed_bracket = authority.starts_with('[') && !authority.contains(']');
        let is_host_wrong = has_unclosed_bracket || port.is_none_or(is_port_number);
        return Err(if is_host_wrong { UrlProblem::Host } else { UrlProblem::Port });
    };

    // Chromium accepts a host that contains a space, encodes it, and then never sends a request.
    if origin.contains('%') {
        return Err(UrlProblem::Host);
    }

    Ok(NodeUrl::from_normalized(format!("{origin}{}", path.trim_end_matches('/'))))
}

fn is_port_number(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit()) && text.parse::<u16>().is_ok()
}

/// Returns the form of a host name in requests: in lower case and without accents; `None` for a text that is no name.
pub fn host_of(name: &str) -> Option<String> {
    if name.is_empty() || name.chars().any(|c| c.is_whitespace() || c.is_control() || "/\\?#@:%[]".contains(c)) {
        return None;
    }

    let (origin, _) = origin_and_path(&format!("http://{name}"))?;
    origin.strip_prefix("http://").map(str::to_owned)
}

/// Returns the URL of `path`, which begins with `/`, on the node with the base URL `base`.
pub fn at(base: &str, path: &str) -> String {
    // `base` is `/` for the root of the page's own origin.
    format!("{}{path}", base.trim_end_matches('/'))
}

/// Returns whether `url` consists of a scheme, a host and a port only.
pub fn is_origin(url: &NodeUrl) -> bool {
    !url.as_str().starts_with('/') && url.origin() == url.as_str()
}

/// Returns `path` with exactly one `/` at its beginning, so that it can name no other host.
pub(crate) fn with_leading_slash(path: &str) -> String {
    format!("/{}", path.trim_start_matches(['/', '\\']))
}

/// Percent-encodes `text` for use as one segment of a path.
pub fn path_segment(text: &str) -> String {
    // A browser would resolve these, encoded or not, and request another path. With the space, no server finds them.
    if matches!(text, "." | "..") {
        return format!("{text}%20");
    }
    percent_encode(text)
}

/// Returns why a browser would request another address than `path` below the base URL of a node, if it would.
pub(crate) fn path_problem(path: &str) -> Option<&'static str> {
    let segments = path.split('?').next().unwrap_or_default();

    if path.contains('#') {
        Some("a browser does not send # and what follows it: write it as %23")
    } else if path.contains(|c: char| c.is_ascii_control()) || path.ends_with(' ') || segments.contains('\\') {
        Some("a browser drops or replaces control characters, backslashes and a final space: percent-encode them")
    } else if path.starts_with("//") || segments.split('/').any(is_dot_segment) {
        Some("a browser resolves // at the beginning, . and .. to another address")
    } else {
        None
    }
}

fn is_dot_segment(segment: &str) -> bool {
    let decoded = segment.to_ascii_lowercase().replace("%2e", ".");
    decoded == "." || decoded == ".."
}

/// Percent-encodes everything in `text` that has a meaning in a URL.
pub(crate) fn percent_encode(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for byte in text.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' => escaped.push(byte as char),
            _ => escaped.push_str(&format!("%{byte:02X}")),
        }
    }
    escaped
}

/// Returns the part between the scheme and the path; `None` for schemes other than http and https.
fn authority_of(text: &str) -> Option<&str> {
    let (scheme, rest) = text.split_once("://")?;
    if !scheme.eq_ignore_ascii_case("http") && !scheme.eq_ignore_ascii_case("https") {
        return None;
    }

    rest.split('/').next()
}

/// Splits an authority into the host and the text after its colon.
fn split_port(authority: &str) -> (&str, Option<&str>) {
    // The colons within an IPv6 address do not precede a port.
    let after_host = authority.rfind(']').map_or(0, |bracket| bracket + 1);
    match authority[after_host..].find(':') {
        Some(colon) => (&authority[..after_host + colon], Some(&authority[after_host + colon + 1..])),
        None => (authority, None),
    }
}

/// Returns origin and path of `text`, as parsed by the browser.
#[cfg(target_arch = "wasm32")]
fn origin_and_path(text: &str) -> Option<(String, String)> {
    let url = web_sys::Url::new_with_base(text, OWN_ORIGIN).ok()?;
    Some((url.origin(), url.pathname()))
}

/// Returns origin and path of `text`, parsed by the same standard as in a browser.
#[cfg(not(target_arch = "wasm32"))]
fn origin_and_path(text: &str) -> Option<(String, String)> {
    let url = url::Url::parse(OWN_ORIGIN).ok()?.join(text).ok()?;
    Some((url.origin().ascii_serialization(), url.path().to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn normal(text: &str) -> Result<String, UrlProblem> {
        node_url(text).map(|url| url.to_string())
    }

    #[test]
    fn two_spellings_of_a_node_are_one_node() {
        for (text, expected) in [
            (" HTTP://LocalHost:8080/ ", "http://localhost:8080"),
            ("https://a.example:443/api/", "https://a.example/api"),
            ("http://[::1]:8081", "http://[::1]:8081"),
            ("http://[0:0:0:0:0:0:0:1]:8081", "http://[::1]:8081"),
            ("http://127.1:8080", "http://127.0.0.1:8080"),
            ("http://0x7f.0.0.1", "http://127.0.0.1"),
            ("http://bücher.example", "http://xn--bcher-kva.example"),
            ("http://BÜCHER.example:80/é", "http://xn--bcher-kva.example/%C3%A9"),
            ("http://a/api/../x//", "http://a/x"),
            ("http://a:08080", "http://a:8080"),
            ("http://a:", "http://a"),
        ] {
            assert_eq!(normal(text).as_deref(), Ok(expected), "{text}");
        }
    }

    #[test]
    fn a_path_on_the_own_origin_is_a_node_and_so_is_its_root() {
        for (text, expected) in
            [("/node/0/", "/node/0"), ("/", "/"), ("/.", "/"), ("/api/../x", "/x"), ("/../..", "/"), ("/a/./b", "/a/b")]
        {
            assert_eq!(normal(text).as_deref(), Ok(expected), "{text}");
        }
        assert_eq!(normal("/..//a.example"), Err(UrlProblem::Scheme), "the result would name another host");
    }

    #[test]
    fn a_normalised_url_is_unchanged() {
        for text in
            ["/", "/node/0", "http://[::1]:8081", "http://xn--bcher-kva.example/%C3%A9", "https://a.example/api"]
        {
            assert_eq!(normal(text).as_deref(), Ok(text));
        }
    }

    #[test]
    fn at_appends_a_path_without_changing_the_host() {
        assert_eq!(at("http://a:1", "/api/health"), "http://a:1/api/health");
        assert_eq!(at("/node/1", "/api/health"), "/node/1/api/health");
        assert_eq!(at("/", "/api/health"), "/api/health");
    }

    #[test]
    fn every_refusal_has_its_reason() {
        let cases = [
            ("  ", UrlProblem::Empty),
            ("ftp://a", UrlProblem::Scheme),
            ("localhost:8080", UrlProblem::Scheme),
            ("//a.example", UrlProblem::Scheme),
            ("javascript:alert(1)", UrlProblem::Scheme),
            ("http:/a", UrlProblem::Scheme),
            ("http://", UrlProblem::NoHost),
            ("http:///a", UrlProblem::NoHost),
            ("http://:80", UrlProblem::NoHost),
            ("http://256.256.256.256:8080", UrlProblem::Host),
            ("http://1.2.3.4.5", UrlProblem::Host),
            ("http://[::zz]", UrlProblem::Host),
            ("http://[::1", UrlProblem::Host),
            ("http://a<b", UrlProblem::Host),
            ("http://a:0", UrlProblem::Port),
            ("http://a:70000", UrlProblem::Port),
            ("http://a:+80", UrlProblem::Port),
            ("http://a:8o80", UrlProblem::Port),
            ("http://user:secret@a", UrlProblem::Credentials),
            ("http://a/?x=1", UrlProblem::Query),
            ("http://a/#x", UrlProblem::Query),
            ("http://a b", UrlProblem::Character),
            ("http://a\\b", UrlProblem::Character),
        ];
        for (text, problem) in cases {
            assert_eq!(normal(text), Err(problem), "{text}");
        }
    }
}
