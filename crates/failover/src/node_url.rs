//! The address of a node: its base URL in normalised form, so that two spellings of the same URL are equal.

use std::fmt;

/// The base URL of a node: scheme, host, port and path prefix, or a path on the page's own origin. It has no trailing
/// slash, except for `/`, the root of the page's own origin.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeUrl(String);

impl NodeUrl {
    /// Wraps a base URL that the caller has already normalised. Two different strings are two different nodes.
    pub fn from_normalized(base: impl Into<String>) -> Self {
        Self(base.into())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns scheme, host and port, or an empty string for the page's own origin.
    pub fn origin(&self) -> &str {
        let url = self.as_str();
        let host_start = match url.find("://") {
            Some(colon) => colon + "://".len(),
            None => 0,
        };

        match url[host_start..].find('/') {
            Some(slash) => &url[..host_start + slash],
            None => url,
        }
    }
}

impl fmt::Display for NodeUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn origin(url: &str) -> String {
        NodeUrl::from_normalized(url).origin().to_owned()
    }

    #[test]
    fn nodes_behind_one_host_share_its_origin() {
        assert_eq!(origin("http://a:1/node/0"), "http://a:1");
        assert_eq!(origin("https://a"), "https://a");
        assert_eq!(origin("http://[::1]:8081/a"), "http://[::1]:8081");
        assert_eq!((origin("/node/0"), origin("/")), (String::new(), String::new()));
    }
}
