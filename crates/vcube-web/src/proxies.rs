//! Who has sent a request: the other end of the connection, or the client of a proxy that is trusted.

use std::net::{IpAddr, SocketAddr};

use axum::http::HeaderMap;
use ipnet::IpNet;

use crate::headers::{self, X_FORWARDED_FOR};

/// The proxies whose `X-Forwarded-*` headers are believed.
#[derive(Clone, Default)]
pub struct TrustedProxies(pub Vec<IpNet>);

/// The sender of a request.
#[derive(Clone, Copy)]
pub struct Caller {
    pub address: IpAddr,
    /// Whether the connection to this server has TLS.
    pub is_secure: bool,
    /// Whether the connection to this server is that of a trusted proxy.
    pub is_forwarded: bool,
}

impl TrustedProxies {
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(&address))
    }

    /// Returns the sender of a request from `peer`. Each proxy appends the address that it sees, so the last one that is not
    /// trusted is the client. What precedes it is the client's own claim.
    pub fn caller(&self, peer: IpAddr, is_secure: bool, headers: &HeaderMap) -> Caller {
        let mut caller = Caller { address: peer, is_secure, is_forwarded: self.contains(peer) };
        if caller.is_forwarded {
            for address in headers::entries(headers, &X_FORWARDED_FOR).rev().map_while(address) {
                caller.address = address;
                if !self.contains(address) {
                    break;
                }
            }
        }
        caller
    }
}

/// Parses an address, or a network such as `10.0.0.0/24`.
pub fn network(text: &str) -> Result<IpNet, String> {
    let text = text.trim();
    let network = text.parse().or_else(|_| text.parse::<IpAddr>().map(|address| address.to_canonical().into()));
    network.map_err(|_| "expected an address such as 10.0.0.5, or a network such as 10.0.0.0/24".to_owned())
}

/// Parses an entry of `X-Forwarded-For`, to which some proxies add the port.
fn address(entry: &str) -> Option<IpAddr> {
    let address = entry.parse().ok().or_else(|| Some(entry.parse::<SocketAddr>().ok()?.ip()));
    address.map(|address: IpAddr| address.to_canonical())
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    #[test]
    fn the_client_is_the_last_address_that_no_trusted_proxy_has() {
        let proxies = TrustedProxies(["10.0.0.0/24", "::1"].map(|text| network(text).unwrap()).into());
        let cases: [(&str, &[&[u8]], &str); 8] = [
            ("192.0.2.1", &[b"198.51.100.1"], "192.0.2.1"),
            ("10.0.0.1", &[], "10.0.0.1"),
            ("10.0.0.1", &[b"198.51.100.1, 192.0.2.1"], "192.0.2.1"),
            ("10.0.0.1", &[b"198.51.100.1", b"192.0.2.1,10.0.0.2"], "192.0.2.1"),
            ("::1", &[b"[2001:db8::1]:4711"], "2001:db8::1"),
            ("10.0.0.1", &[b"198.51.100.1, unknown"], "10.0.0.1"),
            ("10.0.0.1", &[b"198.51.100.1", b"\xff, 192.0.2.1"], "192.0.2.1"),
            ("10.0.0.1", &[b"198.51.100.1, \xff"], "10.0.0.1"),
        ];
        for (peer, lines, client) in cases {
            let headers = lines.iter().map(|line| (X_FORWARDED_FOR, HeaderValue::from_bytes(line).unwrap())).collect();
            assert_eq!(proxies.caller(peer.parse().unwrap(), false, &headers).address.to_string(), client, "{lines:?}");
        }
    }
}
