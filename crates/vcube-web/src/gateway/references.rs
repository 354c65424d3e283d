//! The addresses in the headers of a node's response. A browser knows a node only as `/node/N`, and must not learn where it is.
//!
//! An address of a node in `Location`, `Content-Location` or `Link` becomes its path, such as `/node/1/…`. Another
//! address stays only if it has HTTPS, a public name and no port. `Refresh` is removed, and so is any other header that
//! contains the address of a node. Bodies are not changed.

use axum::http::header::{CONTENT_LOCATION, LINK, LOCATION, REFRESH};
use axum::http::{HeaderMap, HeaderName, HeaderValue};
use url::{Host, Position, Url};

use crate::configuration::{NodeAddress, path_of};

/// The last labels of names that exist only in a private network.
const PRIVATE_DOMAINS: [&str; 6] = ["localhost", "local", "localdomain", "internal", "lan", "arpa"];

/// Translates the addresses of the nodes into their paths.
pub struct References(Vec<NodeAddress>);

/// The call that a response belongs to.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    /// The index of its node.
    pub node: usize,
    /// Its path and query at the node.
    pub target: &'a str,
    /// The host that the browser has addressed, which a node learns from `X-Forwarded-Host`.
    pub public_host: Option<&'a str>,
}

impl References {
    pub fn new(nodes: &[NodeAddress]) -> Self {
        Self(nodes.to_vec())
    }

    /// Translates the headers that consist of addresses. Removes those that cannot be, and any other that names a node.
    pub fn translate(&self, headers: &mut HeaderMap, call: Call<'_>) {
        let is_concerned = |(name, value): &(&HeaderName, &HeaderValue)| {
            [LOCATION, CONTENT_LOCATION, LINK, REFRESH].contains(name) || self.is_named_in(value)
        };
        let names: Vec<HeaderName> = headers.iter().filter(is_concerned).map(|(name, _)| name.clone()).collect();
        if names.is_empty() {
            return;
        }
        let received = headers.clone();
        for name in names {
            headers.remove(&name);
            for value in received.get_all(&name).iter().filter_map(|value| self.header(&name, value, call)) {
                headers.append(&name, value);
            }
        }
    }

    fn header(&self, name: &HeaderName, value: &HeaderValue, call: Call<'_>) -> Option<HeaderValue> {
        let text = || str::from_utf8(value.as_bytes()).ok();
        let value = match *name {
            LOCATION | CONTENT_LOCATION => self.address(text()?, call)?.try_into().ok()?,
            LINK => self.links(text()?, call)?.try_into().ok()?,
            // It would lead a browser away from a response that is no page.
            REFRESH => return None,
            _ => value.clone(),
        };
        (!self.is_named_in(&value)).then_some(value)
    }

    /// Translates each `<address>` of a `Link` (RFC 8288).
    fn links(&self, text: &str, call: Call<'_>) -> Option<String> {
        let mut parts = text.split('<');
        let start = parts.next()?.to_owned();
        parts.try_fold(start, |links, part| {
            let (address, parameters) = part.split_once('>')?;
            Some(format!("{links}<{}>{parameters}", self.address(address, call)?))
        })
    }

    /// Returns the address at which a browser finds what a node calls `reference`.
    fn address(&self, reference: &str, call: Call<'_>) -> Option<String> {
        let called = self.0.get(call.node)?;
        let url = Url::parse(&format!("{called}{}", call.target)).ok()?.join(reference).ok()?;
        let rest = &url[Position::BeforePath..];
        let below = |index, node: &NodeAddress| {
            let rest =
                rest.strip_prefix(&node.prefix).filter(|rest| rest.is_empty() || rest.starts_with(['/', '?']))?;
            Some(format!("{}{rest}", path_of(index)))
        };
        // A node behind a proxy for TLS does not know its own scheme.
        let authority = &url[Position::BeforeHost..Position::AfterPort];
        let mut hosting = self.0.iter().enumerate().filter(|(_, node)| node.authority == authority).peekable();
        if hosting.peek().is_some() {
            return hosting.find_map(|(index, node)| below(index, node));
        }
        if call.public_host.is_some_and(|host| host.eq_ignore_ascii_case(authority)) {
            // A node that a proxy has told of its path (`X-Forwarded-Prefix`) has written it itself.
            return if rest.starts_with(super::PREFIX) { Some(rest.to_owned()) } else { below(call.node, called) };
        }
        self.is_public(&url).then(|| url.into())
    }

    /// Returns whether an address is that of another site, such as a page to sign in, and leads back to no node.
    fn is_public(&self, url: &Url) -> bool {
        let Some(Host::Domain(name)) = url.host() else { return false };
        let domain = name.trim_end_matches('.').rsplit_once('.').map(|(_, last)| last);
        url.scheme() == "https"
            && url.port().is_none()
            && domain.is_some_and(|domain| !PRIVATE_DOMAINS.contains(&domain))
            && self.0.iter().all(|node| node.authority.host() != name)
            && !url.query_pairs().any(|(_, value)| self.is_in(&value))
    }

    fn is_named_in(&self, value: &HeaderValue) -> bool {
        // Most values have no colon, which precedes a port and follows a scheme.
        value.as_bytes().contains(&b':') && self.is_in(&String::from_utf8_lossy(value.as_bytes()))
    }

    /// Returns whether a text contains the address of a node. A host without a port or a scheme could be any word.
    fn is_in(&self, text: &str) -> bool {
        // Every response has a date with colons, and `contains` is much quicker than a search for positions.
        self.0.iter().map(|node| &node.authority).filter(|authority| text.contains(authority.as_str())).any(
            |authority| {
                text.match_indices(authority.as_str()).any(|(start, found)| {
                    let goes_on = text[start + found.len()..]
                        .starts_with(|next: char| next.is_alphanumeric() || ".-".contains(next));
                    !goes_on && (authority.port().is_some() || text[..start].ends_with("//"))
                })
            },
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns what remains of these lines of a header, in the response of node 0.
    fn translated(name: &'static str, values: &[&str]) -> Vec<String> {
        let nodes = ["http://10.0.0.10:8080", "http://10.0.0.11:8080", "https://c.corp.example/app"];
        let references = References::new(&nodes.map(|node| NodeAddress::parse(node).unwrap()));
        let mut headers = values.iter().map(|value| (HeaderName::from_static(name), value.parse().unwrap())).collect();
        let call = Call { node: 0, target: "/reservations/?a", public_host: Some("booking.example") };
        references.translate(&mut headers, call);
        headers.values().map(|value| value.to_str().unwrap().to_owned()).collect()
    }

    #[test]
    fn an_address_at_any_node_becomes_a_path_of_the_site() {
        let cases = [
            ("http://10.0.0.10:8080/reservations/7?a=%2F#b", "/node/0/reservations/7?a=%2F#b"),
            ("HTTP://user:secret@10.0.0.11:8080/reservations/", "/node/1/reservations/"),
            ("//10.0.0.11:8080", "/node/1/"),
            ("https://C.corp.example:443/app/api/health", "/node/2/api/health"),
            ("/reservations/7", "/node/0/reservations/7"),
            ("7", "/node/0/reservations/7"),
            ("../../../login", "/node/0/login"),
            ("https://booking.example/reservations/7", "/node/0/reservations/7"),
            ("https://booking.example/node/0/reservations/7", "/node/0/reservations/7"),
            ("https://sign-in.example/?next=1", "https://sign-in.example/?next=1"),
        ];
        for (sent, expected) in cases {
            for name in ["location", "content-location"] {
                assert_eq!(translated(name, &[sent]), [expected], "{name}: {sent}");
            }
        }
    }

    #[test]
    fn an_address_that_may_be_private_and_has_no_path_here_is_removed() {
        let addresses = [
            "http://10.0.0.11:9080/raft",
            "https://10.0.0.99/",
            "https://[fd00::1]/",
            "http://localhost:8080/reservations/7",
            "https://node-3/",
            "https://node-3.cluster.local./",
            "https://c.corp.example/application",
            "https://sign-in.example/?next=http%3A%2F%2F10.0.0.10%3A8080%2F",
            "http://[",
        ];
        for address in addresses {
            assert_eq!(translated("location", &[address]), [""; 0], "{address}");
        }
    }

    #[test]
    fn no_other_header_names_a_node() {
        let links = [r#"<http://10.0.0.10:8080/a?page=2>; rel="next", </a>; rel="first""#, "<http://10.0.0.99/>"];
        assert_eq!(translated("link", &links), [r#"</node/0/a?page=2>; rel="next", </node/0/a>; rel="first""#]);
        assert_eq!(translated("refresh", &["0; url=/login"]), [""; 0]);
        let values = ["10.0.0.11:8080", "12:00", "https://c.corp.example/app", "https://c.corp.example.org"];
        assert_eq!(translated("x-leader", &values), ["12:00", "https://c.corp.example.org"]);
        assert_eq!(translated("date", &values), translated("x-leader", &values));
    }
}
