//! The headers of a request: the caller's identity, the idempotency key, and those of the deployment.

use std::borrow::Cow;
use std::rc::Rc;

use crate::address::path_segment;
use crate::call::{Access, CallRequest};
use crate::extra_headers::{ExtraHeaders, is_header_value};
use crate::http::{Headers, find_header};

/// The identity of the signed-in user. Its `Debug` output omits the token, to keep it out of logs.
#[derive(Clone, PartialEq, Eq)]
pub struct Identity {
    /// Distinguishes users: results and pending writes of one are never given to another.
    pub user_id: String,
    /// The role, as the nodes name it. It may be empty.
    pub role: String,
    /// Sent as `Authorization: Bearer …` with authenticated requests.
    pub token: Option<String>,
}

impl Identity {
    /// Returns the header with the token, if there is one.
    pub(super) fn authorization_header(&self) -> Option<(Rc<str>, Rc<str>)> {
        self.token.as_ref().map(|token| ("Authorization".into(), format!("Bearer {token}").into()))
    }
}

impl std::fmt::Debug for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Identity").field("user_id", &self.user_id).field("role", &self.role).finish_non_exhaustive()
    }
}

/// The headers that every request of this page carries in addition to its own.
#[derive(Clone, Debug, Default)]
pub struct HeaderRules {
    /// Whether to send `X-User-Id` and `X-User-Role`, for the older backend. `None` sends them in sessions whose
    /// login returned no token.
    pub legacy_identity: Option<bool>,
    /// Headers that the deployment requires on every request to a node.
    pub extra: ExtraHeaders,
}

impl HeaderRules {
    /// Returns `X-User-Id` and `X-User-Role` for `identity`, or nothing when the token is sufficient.
    pub(super) fn legacy_identity_headers(&self, identity: Option<&Identity>) -> Headers {
        let Some(identity) = identity else { return Vec::new() };
        let is_enabled = self.legacy_identity.unwrap_or(identity.token.is_none());
        if !is_enabled {
            return Vec::new();
        }

        vec![
            ("X-User-Id".into(), header_value(&identity.user_id).into()),
            ("X-User-Role".into(), identity.role.as_str().into()),
        ]
    }

    /// Returns the headers of `request` on behalf of `identity`: its own, followed by those of the client with other names.
    pub(super) fn headers(&self, request: &CallRequest, identity: Option<&Identity>) -> Headers {
        let mut client_headers = Headers::new();
        if request.access == Access::Authenticated {
            client_headers.extend(identity.and_then(Identity::authorization_header));
        }
        if let Some(key) = request.idempotency_key.as_deref() {
            client_headers.push(("Idempotency-Key".into(), key.into()));
        }
        if sends_identity(request) {
            client_headers.extend(self.legacy_identity_headers(identity));
        }

        client_headers.extend(self.extra.pairs());

        let mut headers = request.headers.clone();
        for (name, value) in client_headers {
            if find_header(&headers, &name).is_none() {
                headers.push((name, value));
            }
        }
        headers
    }
}

/// Returns whether the older backend needs to know the caller. It does for everything except a login or a
/// registration, which have no user yet.
fn sends_identity(request: &CallRequest) -> bool {
    match request.access {
        Access::Authenticated => true,
        Access::Public => request.is_read,
        Access::Anonymous => false,
    }
}

/// Returns `text` as a header value, percent-encoded if it contains characters that a browser would reject.
fn header_value(text: &str) -> Cow<'_, str> {
    if is_header_value(text) { text.into() } else { path_segment(text).into() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Protocol;

    fn names(legacy_identity: Option<bool>, token: Option<&str>, request: &CallRequest) -> Vec<String> {
        let identity = Identity { user_id: "u-7".into(), role: "USER".into(), token: token.map(str::to_owned) };
        let headers = HeaderRules { legacy_identity, ..HeaderRules::default() }.headers(request, Some(&identity));
        headers.iter().map(|(name, _)| name.to_string()).collect()
    }

    /// Regression test: a backend that issues no tokens rejected every request without the caller's identity,
    /// including public reads. This caused a loop of logins and 401 responses.
    #[test]
    fn a_session_without_a_token_sends_identity_headers_unless_they_are_turned_off() {
        let own = CallRequest::new("GET", "/orders", Protocol::vcube_raft());
        let public = CallRequest { access: Access::Public, ..own.clone() };
        let login = CallRequest {
            access: Access::Public,
            ..CallRequest::new("POST", "/api/auth/login", Protocol::vcube_raft())
        };
        let who = ["X-User-Id", "X-User-Role"];
        for read in [&own, &public] {
            assert_eq!(names(None, None, read), who);
            assert_eq!(names(Some(false), None, read), [""; 0]);
        }
        assert_eq!(names(None, None, &login), [""; 0], "a login has no identity yet");
        assert_eq!(names(None, Some("t"), &own), ["Authorization"]);
        assert_eq!(names(None, Some("t"), &public), [""; 0]);
        assert_eq!(names(Some(true), Some("t"), &own), ["Authorization", who[0], who[1]]);
        assert_eq!(names(Some(true), Some("t"), &public), who, "public endpoints receive no token");
    }

    #[test]
    fn header_value_percent_encodes_all_but_latin_1() {
        assert_eq!(["u-7", "José", "a b"].map(header_value), ["u-7", "José", "a b"]);
        assert_eq!(["Łukasz", "a\nb", " a"].map(header_value), ["%C5%81ukasz", "a%0Ab", "%20a"]);
    }
}
