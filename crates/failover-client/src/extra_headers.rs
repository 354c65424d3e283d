//! Request headers that a deployment requires, such as the API key of a gateway in front of the nodes. They are sent
//! with every request to a node, including streams and health checks.

use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use crate::http::is_http_token;

/// The names and values of the headers. `Debug` shows only the names, because a value may be a secret that must not
/// appear in logs and exports.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct ExtraHeaders(Arc<[(Arc<str>, Arc<str>)]>);

impl fmt::Debug for ExtraHeaders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.0.iter().map(|(name, _)| name)).finish()
    }
}

/// Why a header is not allowed here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HeaderProblem {
    /// The name is empty or contains an invalid character.
    Name,
    /// Browsers do not let pages set this header.
    Forbidden,
    /// The application sets this header itself.
    Own,
    /// Another header has the same name, regardless of case.
    Twice,
    /// The value is empty or too long, begins or ends with a space, or contains an invalid character.
    Value,
}

impl HeaderProblem {
    /// Returns the reason in English.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Name => "this is not a valid header name",
            Self::Forbidden => "browsers forbid it in requests from pages",
            Self::Own => "the application sets it itself",
            Self::Twice => "this name appears twice",
            Self::Value => {
                "its value is empty or too long, begins or ends with a space, or contains an invalid character"
            }
        }
    }
}

impl fmt::Display for HeaderProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl std::error::Error for HeaderProblem {}

/// Maximum length of a value in bytes. A longer one is assumed to be a mistake.
const MAX_BYTES: usize = 4_096;

/// Headers that the Fetch standard does not let pages set, in addition to names that begin with `proxy-` or `sec-`,
/// and headers that would change the meaning of a call on its way.
const FORBIDDEN: [&str; 26] = [
    "accept-charset",
    "accept-encoding",
    "access-control-request-headers",
    "access-control-request-method",
    "access-control-request-private-network",
    "connection",
    "content-length",
    "cookie",
    "cookie2",
    "date",
    "dnt",
    "expect",
    "host",
    "keep-alive",
    "origin",
    "referer",
    "set-cookie",
    "te",
    "trailer",
    "transfer-encoding",
    "upgrade",
    "user-agent",
    "via",
    "x-http-method",
    "x-http-method-override",
    "x-method-override",
];

/// Headers that the application sets itself on some calls.
const RESERVED: [&str; 10] = [
    "accept",
    "authorization",
    "cache-control",
    "content-type",
    "idempotency-key",
    "last-event-id",
    "pragma",
    "x-raft-min-index",
    "x-user-id",
    "x-user-role",
];

impl ExtraHeaders {
    /// Validates pairs of a name and a value.
    ///
    /// # Errors
    /// Returns the name of each rejected header with the reason.
    pub fn new(headers: impl IntoIterator<Item = (String, String)>) -> Result<Self, Vec<(String, HeaderProblem)>> {
        let mut accepted = Self::default();
        let mut problems = Vec::new();

        for (name, value) in headers {
            if name.eq_ignore_ascii_case("authorization") {
                problems.push((name, HeaderProblem::Own));
                continue;
            }

            match accepted.with_header(&name, &value) {
                Ok(extended) => accepted = extended,
                Err(problem) => problems.push((name, problem)),
            }
        }

        if problems.is_empty() { Ok(accepted) } else { Err(problems) }
    }

    /// Returns these headers and one more.
    pub(crate) fn with_header(&self, name: &str, value: &str) -> Result<Self, HeaderProblem> {
        if let Some(problem) = header_problem(name, value) {
            return Err(problem);
        }
        if self.0.iter().any(|(known, _)| known.eq_ignore_ascii_case(name)) {
            return Err(HeaderProblem::Twice);
        }

        Ok(Self(self.0.iter().cloned().chain([(name.into(), value.into())]).collect()))
    }

    /// Returns whether there is no header.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the headers in the form that a request needs.
    pub(crate) fn pairs(&self) -> impl Iterator<Item = (Rc<str>, Rc<str>)> {
        self.0.iter().map(|(name, value)| (Rc::from(&**name), Rc::from(&**value)))
    }
}

/// Returns whether `text` is valid as a header value without encoding.
pub fn is_header_value(text: &str) -> bool {
    let is_printable_latin_1 = text.chars().all(|letter| matches!(letter, ' '..='~' | '\u{a0}'..='\u{ff}'));
    is_printable_latin_1 && text.trim() == text
}

/// Returns whether a browser would silently drop the header from a request.
pub(crate) fn is_forbidden(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    FORBIDDEN.contains(&&*lower) || lower.starts_with("proxy-") || lower.starts_with("sec-")
}

fn header_problem(name: &str, value: &str) -> Option<HeaderProblem> {
    if !is_http_token(name) {
        return Some(HeaderProblem::Name);
    }
    if is_forbidden(name) {
        return Some(HeaderProblem::Forbidden);
    }
    // A token that is no Bearer token may be the same for all requests.
    if RESERVED.contains(&&*name.to_ascii_lowercase()) && !name.eq_ignore_ascii_case("authorization") {
        return Some(HeaderProblem::Own);
    }
    if value.is_empty() || value.len() > MAX_BYTES || !is_header_value(value) {
        return Some(HeaderProblem::Value);
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(headers: &[(&str, &str)]) -> Result<ExtraHeaders, Vec<(String, HeaderProblem)>> {
        ExtraHeaders::new(headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())))
    }

    #[test]
    fn forbidden_and_reserved_names_are_rejected_in_any_case() {
        use HeaderProblem::{Forbidden, Name, Own};
        let cases = [
            ("Cookie", Forbidden),
            ("SEC-Fetch-Mode", Forbidden),
            ("proxy-authorization", Forbidden),
            ("X-HTTP-Method-Override", Forbidden),
            ("AUTHORIZATION", Own),
            ("x-user-id", Own),
            ("Idempotency-Key", Own),
            ("X Key", Name),
            ("X-Clé", Name),
            ("X:Key", Name),
            ("", Name),
        ];
        for (name, problem) in cases {
            assert_eq!(parse(&[(name, "v")]), Err(vec![(name.to_owned(), problem)]), "{name}");
        }
        assert!(parse(&[("X-Api-Key", "k-1"), ("x-tenant", "Société")]).is_ok());
    }

    #[test]
    fn invalid_values_and_duplicate_names_are_all_reported() {
        for value in ["", " a", "a\nb", "a\u{0}", "ł", &"x".repeat(4_097)] {
            assert_eq!(parse(&[("X-Key", value)]), Err(vec![("X-Key".to_owned(), HeaderProblem::Value)]), "{value:?}");
        }
        let found = parse(&[("X-Key", "a"), ("x-key", "b"), ("Host", "c")]);
        let expected = vec![("x-key".to_owned(), HeaderProblem::Twice), ("Host".to_owned(), HeaderProblem::Forbidden)];
        assert_eq!(found, Err(expected));
    }

    #[test]
    fn debug_output_omits_the_values() {
        let headers = parse(&[("X-Api-Key", "secret")]).unwrap_or_default();
        assert_eq!(format!("{headers:?}"), r#"["X-Api-Key"]"#);
    }
}
