//! Which headers are passed on between a client and a node.

use axum::http::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONNECTION, CONTENT_LENGTH, CONTENT_SECURITY_POLICY, CONTENT_TYPE, COOKIE, ORIGIN,
    TRANSFER_ENCODING, VIA, X_CONTENT_TYPE_OPTIONS,
};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Version};

use crate::proxies::Caller;
use crate::request;

pub const X_FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const X_FORWARDED_HOST: HeaderName = HeaderName::from_static("x-forwarded-host");
const X_FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// What a deployment adds to the requests of its clients, and what it removes.
#[derive(Clone, Debug)]
pub struct Rules {
    /// The headers that every request to a node carries.
    pub added: HeaderMap,
    /// Whether `X-User-Id` and `X-User-Role` reach the nodes.
    pub passes_identity: bool,
}

/// Changes the headers of a client's request into those for a node.
pub fn for_node(head: &mut Parts, caller: Caller, rules: &Rules) {
    let host = public_host(head, caller).and_then(|host| HeaderValue::from_str(host).ok());
    let is_secure = match last_entry(&head.headers, &X_FORWARDED_PROTO).filter(|_| caller.is_forwarded) {
        Some(scheme) => scheme.eq_ignore_ascii_case("https"),
        None => caller.is_secure,
    };
    // A page of this site is not of another origin to the nodes. A backend with a list of allowed origins would refuse
    // its writes, which name the origin nevertheless.
    let is_from_this_site = is_from_this_site(head, caller);
    let headers = &mut head.headers;
    remove(headers, |name| match name {
        "origin" => is_from_this_site,
        // The length is that of the body that is sent on, and an expectation has been fulfilled by reading the body.
        "content-length" | "expect" => true,
        _ => is_reserved(name, caller, rules),
    });
    join_cookies(headers);
    headers.extend(HeaderValue::try_from(caller.address.to_string()).map(|client| (X_FORWARDED_FOR, client)));
    headers.insert(X_FORWARDED_PROTO, HeaderValue::from_static(if is_secure { "https" } else { "http" }));
    if let Some(host) = host {
        headers.insert(X_FORWARDED_HOST, host);
    }
    headers.append(VIA, via(head.version));
    for (name, value) in &rules.added {
        headers.insert(name, value.clone());
    }
}

/// Changes the headers of a node's response into those for a client.
pub fn for_client(headers: &mut HeaderMap) {
    // A transfer coding overrides the length (RFC 9112, 6.3), and this server may end a stream early.
    let has_no_length = headers.contains_key(TRANSFER_ENCODING) || is_event_stream(headers);
    remove(headers, |name| match name {
        // These would apply to the whole site, and not to the node.
        "alt-svc" | "strict-transport-security" => true,
        _ => has_no_length && name == CONTENT_LENGTH,
    });
    // No cache in between may answer for a node, and no response of a node may run as a page of this site.
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static("sandbox"));
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
}

/// Returns whether a request names the site that it is addressed to as its origin.
pub fn is_from_this_site(head: &Parts, caller: Caller) -> bool {
    head.headers.get(ORIGIN).zip(public_host(head, caller)).is_some_and(|(origin, host)| is_origin_of(origin, host))
}

/// Returns whether an origin has this host and port.
pub fn is_origin_of(origin: &HeaderValue, host: &str) -> bool {
    let origin = origin.to_str().ok().and_then(|origin| origin.split_once("://"));
    origin.is_some_and(|(scheme, origin)| {
        let default_port = if scheme == "https" { ":443" } else { ":80" };
        origin.eq_ignore_ascii_case(host.trim_suffix(default_port))
    })
}

pub fn is_event_stream(headers: &HeaderMap) -> bool {
    media_type(headers).eq_ignore_ascii_case("text/event-stream")
}

/// Returns the type of a message without its parameters; empty if it has none.
pub fn media_type(headers: &HeaderMap) -> &str {
    let value = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    value.split(';').next().unwrap_or_default().trim()
}

/// Returns whether a media type is that of a web page, which a backend never answers with.
pub fn is_web_page(media_type: &str) -> bool {
    media_type.eq_ignore_ascii_case("text/html")
}

/// Returns whether a message has a transfer coding other than `chunked`, which this server cannot remove.
pub fn has_unknown_coding(headers: &HeaderMap) -> bool {
    entries(headers, &TRANSFER_ENCODING).any(|coding| !coding.eq_ignore_ascii_case("chunked"))
}

/// Returns whether the client accepts `encoding`. It may exclude one with the weight 0 (RFC 9110, 12.5.3).
pub fn accepts(headers: &HeaderMap, encoding: &str) -> bool {
    let mut accepts_any = false;
    for entry in entries(headers, &ACCEPT_ENCODING) {
        let (name, weight) = entry.split_once(';').unwrap_or((entry, ""));
        let weight = weight.split_once('=').and_then(|(_, weight)| weight.trim().parse::<f32>().ok());
        let is_accepted = weight.is_none_or(|weight| weight > 0.0);
        match name.trim() {
            "*" => accepts_any = is_accepted,
            name if name.eq_ignore_ascii_case(encoding) => return is_accepted,
            _ => {}
        }
    }
    accepts_any
}

/// Returns the entries of a header that is a list, on one line or several (RFC 9110, 5.6.1).
pub fn entries<'a>(headers: &'a HeaderMap, name: &HeaderName) -> impl DoubleEndedIterator<Item = &'a str> + use<'a> {
    let entries = headers.get_all(name).into_iter().flat_map(|line| line.as_bytes().split(|byte| *byte == b','));
    entries.map(|entry| str::from_utf8(entry.trim_ascii()).unwrap_or("\u{fffd}")).filter(|entry| !entry.is_empty())
}

fn last_entry<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    entries(headers, name).next_back()
}

/// Returns the host that the browser has addressed.
pub fn public_host(head: &Parts, caller: Caller) -> Option<&str> {
    let forwarded = if caller.is_forwarded { last_entry(&head.headers, &X_FORWARDED_HOST) } else { None };
    forwarded.or_else(|| request::host(head)).filter(|host| !host.is_empty())
}

/// Returns whether a client may not send a header, because nodes believe it of a proxy, or because it would make a node serve
/// another call than the one that was checked.
fn is_reserved(name: &str, caller: Caller, rules: &Rules) -> bool {
    if name.contains('_') {
        // Some frameworks do not tell an underscore from a hyphen, and proxies replace only the usual spelling.
        return is_reserved(&name.replace('_', "-"), Caller { is_forwarded: false, ..caller }, rules);
    }
    match name {
        "forwarded" | "x-forwarded-for" | "x-real-ip" | "x-client-ip" | "true-client-ip" | "proxy" => true,
        "x-http-method-override" | "x-http-method" | "x-method-override" | "x-original-url" | "x-rewrite-url" => true,
        "x-user-id" | "x-user-role" => !rules.passes_identity,
        _ => name.starts_with("x-forwarded-") && !caller.is_forwarded,
    }
}

/// Removes the headers that are unwanted, and those about one connection (RFC 9110, 7.6.1).
fn remove(headers: &mut HeaderMap, is_unwanted: impl Fn(&str) -> bool) {
    let is_of_connection = |name: &str| {
        matches!(name, "connection" | "keep-alive" | "te" | "trailer" | "transfer-encoding" | "upgrade")
            || name.starts_with("proxy-")
    };
    let named = entries(headers, &CONNECTION).filter_map(|name| name.parse().ok());
    let present = headers.keys().filter(|name| is_of_connection(name.as_str()) || is_unwanted(name.as_str()));
    for name in present.cloned().chain(named).collect::<Vec<HeaderName>>() {
        headers.remove(name);
    }
}

/// HTTP/2 may carry each cookie in a field of its own, which HTTP/1.1 does not allow (RFC 9113, 8.2.3).
fn join_cookies(headers: &mut HeaderMap) {
    if headers.get_all(COOKIE).iter().nth(1).is_some() {
        let cookies: Vec<&[u8]> = headers.get_all(COOKIE).iter().map(HeaderValue::as_bytes).collect();
        if let Ok(joined) = HeaderValue::from_bytes(&cookies.join(&b"; "[..])) {
            headers.insert(COOKIE, joined);
        }
    }
}

/// Returns the entry that a gateway has to add to `Via` (RFC 9110, 7.6.3).
fn via(received: Version) -> HeaderValue {
    HeaderValue::from_static(match received {
        Version::HTTP_10 => "1.0 vcube-web",
        Version::HTTP_2 => "2 vcube-web",
        _ => "1.1 vcube-web",
    })
}

#[cfg(test)]
mod tests {
    use axum::http::Request;

    use super::*;
    use crate::testing::header_map as map;

    const CLIENT: Caller = Caller {
        address: std::net::IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 7)),
        is_secure: false,
        is_forwarded: false,
    };
    const PROXY: Caller = Caller { is_forwarded: true, ..CLIENT };
    /// What the server says about every request of `CLIENT`.
    const ADDED: [&str; 4] =
        ["via: 1.1 vcube-web", "x-api-key: k", "x-forwarded-for: 10.0.0.7", "x-forwarded-proto: http"];

    fn lines(headers: &HeaderMap) -> Vec<String> {
        let mut lines: Vec<_> =
            headers.iter().map(|(name, value)| format!("{name}: {}", value.to_str().unwrap())).collect();
        lines.sort();
        lines
    }

    fn sent(caller: Caller, headers: &[(&str, &str)]) -> HeaderMap {
        let (mut head, ()) = Request::new(()).into_parts();
        head.headers = map(headers);
        for_node(&mut head, caller, &Rules { added: map(&[("x-api-key", "k")]), passes_identity: false });
        head.headers
    }

    #[test]
    fn a_node_hears_of_the_client_from_this_server_alone() {
        let claims = [
            "x-forwarded-for",
            "forwarded",
            "x-api-key",
            "x-forwarded-host",
            "x-forwarded-proto",
            "x-forwarded-prefix",
            "x-forwarded-port",
            "x_forwarded_for",
            "x-real-ip",
            "x-http-method-override",
            "x-user-role",
            "x_user_id",
        ];
        assert_eq!(lines(&sent(CLIENT, &claims.map(|name| (name, "https")))), ADDED);
    }

    #[test]
    fn a_trusted_proxy_says_which_address_the_browser_has_used() {
        let said = [
            ("host", "10.0.0.1:8000"),
            ("x-forwarded-host", "claimed.example, a.example"),
            ("x-forwarded-proto", "https"),
            ("x-forwarded-port", "443"),
            ("x_forwarded_port", "1"),
            ("origin", "https://a.example"),
        ];
        let headers = sent(PROXY, &said);
        assert_eq!(headers["x-forwarded-host"], "a.example");
        assert_eq!(headers["x-forwarded-proto"], "https");
        assert_eq!(headers["x-forwarded-port"], "443");
        assert!(!headers.contains_key("origin") && !headers.contains_key("x_forwarded_port"));
        assert_eq!(sent(CLIENT, &said)["x-forwarded-host"], "10.0.0.1:8000");
    }

    #[test]
    fn only_the_origin_of_another_site_is_named_to_a_node() {
        let is_named = |host, origin| sent(CLIENT, &[("host", host), ("origin", origin)]).contains_key("origin");
        assert!(!is_named("a.example", "https://a.example") && !is_named("A.example:443", "https://a.example"));
        assert!(is_named("a.example", "https://b.example") && is_named("a.example:1", "null"));
    }

    #[test]
    fn what_concerns_one_connection_is_not_passed_on() {
        let hops = [("connection", "close, X-Hop, X-Forwarded-For"), ("x-hop", "1"), ("te", "trailers")];
        assert_eq!(lines(&sent(CLIENT, &hops)), ADDED);
        assert_eq!(sent(CLIENT, &[("connection", "close"), ("authorization", "a")])["authorization"], "a");
    }

    #[test]
    fn cookies_reach_a_node_on_one_line() {
        assert_eq!(lines(&sent(CLIENT, &[("cookie", "a=1"), ("cookie", "b=2")]))[0], "cookie: a=1; b=2");
    }

    #[test]
    fn a_node_speaks_neither_for_the_site_nor_for_the_framing() {
        let mut headers = map(&[
            ("alt-svc", "h3=\":8443\""),
            ("strict-transport-security", "max-age=0"),
            ("transfer-encoding", "chunked"),
            ("content-length", "1"),
        ]);
        for_client(&mut headers);
        let expected =
            ["cache-control: no-store", "content-security-policy: sandbox", "x-content-type-options: nosniff"];
        assert_eq!(lines(&headers), expected);
    }

    #[test]
    fn an_encoding_is_used_only_if_the_client_accepts_it() {
        let accepts = |value, encoding| accepts(&map(&[("accept-encoding", ""), ("accept-encoding", value)]), encoding);
        assert!(accepts("gzip, deflate, br, zstd", "br") && accepts("GZIP;q=0.5", "gzip") && accepts("*", "br"));
        for refusing in ["gzip", "br;q=0, gzip", "", "brx", "br; Q=0.0", "*, br;q=0", "*;q=0"] {
            assert!(!accepts(refusing, "br"), "{refusing}");
        }
    }

    #[test]
    fn a_node_hears_of_https_from_the_connection_unless_a_trusted_proxy_names_the_scheme() {
        let scheme = |caller, said: &[_]| sent(Caller { is_secure: true, ..caller }, said)["x-forwarded-proto"].clone();
        let plain = [("x-forwarded-proto", "https, http")];

        assert_eq!([scheme(CLIENT, &plain), scheme(PROXY, &[]), scheme(PROXY, &plain)], ["https", "https", "http"]);
    }

    #[test]
    fn the_framing_of_a_request_and_the_length_of_a_stream_are_not_passed_on() {
        let framing =
            [("content-length", "2"), ("expect", "100-continue"), ("upgrade", "h2c"), ("proxy-connection", "close")];
        assert_eq!(lines(&sent(CLIENT, &framing)), ADDED);

        for (media_type, has_length) in [("application/json", true), ("text/event-stream; charset=utf-8", false)] {
            let mut headers = map(&[("content-type", media_type), ("content-length", "2")]);
            for_client(&mut headers);
            assert_eq!(headers.contains_key(CONTENT_LENGTH), has_length, "{media_type}");
        }
    }
}
