//! The options of a client, with their defaults.

use std::fmt;

use failover::{Failover, NodeUrl, Policy};

use crate::address::{self, UrlProblem};
use crate::client::{Client, SessionCheck};
use crate::driver::{Driver, HeaderRules, Identity, Paths};
use crate::extra_headers::ExtraHeaders;
use crate::transport::{Runtime, Transport};

/// The options of a [`Client`]. Only the nodes have no default.
#[derive(Clone, Debug)]
#[must_use]
pub struct Builder {
    nodes: Vec<NodeUrl>,
    gateways: Vec<String>,
    policy: Policy,
    rules: HeaderRules,
    paths: Paths,
    idempotency_keys: Option<bool>,
    session_check: Option<SessionCheck>,
}

/// Why the nodes or gateways of a client were rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BuildError {
    /// The list is empty.
    NoNodes,
    /// An entry is not a base URL.
    Address {
        /// The position in the list, counted from 0. The text is not repeated, because it may contain a password.
        index: usize,
        /// What is wrong with it.
        problem: UrlProblem,
    },
    /// A gateway is not an origin such as `https://a.example`.
    Gateway {
        /// The position in the list, counted from 0.
        index: usize,
    },
}

impl fmt::Display for BuildError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoNodes => f.write_str("the list of nodes is empty: name at least one"),
            Self::Address { index, problem } => write!(f, "entry {index} of the list: {problem}"),
            Self::Gateway { index } => write!(f, "gateway {index}: write a scheme and a host, without a path"),
        }
    }
}

impl std::error::Error for BuildError {}

impl Client {
    /// Begins a client of these nodes, in order of preference. Each is a base URL such as `https://a.example:8443`, or a
    /// path on the page's own origin such as `/node/0`.
    ///
    /// # Errors
    /// Returns an error for an empty list and for the first entry that is no such address.
    pub fn builder(nodes: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Builder, BuildError> {
        let nodes = nodes.into_iter().enumerate().map(|(index, text)| {
            address::node_url(text.as_ref()).map_err(|problem| BuildError::Address { index, problem })
        });
        let nodes: Vec<NodeUrl> = nodes.collect::<Result<_, _>>()?;
        if nodes.is_empty() { Err(BuildError::NoNodes) } else { Ok(Builder::new(nodes)) }
    }
}

impl Builder {
    /// Begins a client of nodes whose addresses are normalised already.
    #[doc(hidden)]
    pub fn new(nodes: Vec<NodeUrl>) -> Self {
        Self {
            nodes,
            gateways: Vec::new(),
            policy: Policy::default(),
            rules: HeaderRules { legacy_identity: Some(false), extra: ExtraHeaders::default() },
            paths: Paths::default(),
            idempotency_keys: None,
            session_check: None,
        }
    }

    /// Names origins that each forward the nodes whose addresses are paths. Node N is reached through gateway N modulo their
    /// number, and through another while that one does not respond to `GET /healthz`. They receive the user's token.
    ///
    /// # Errors
    /// Returns an error for the first entry that is not an origin.
    pub fn gateways(self, origins: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Self, BuildError> {
        let gateways = origins.into_iter().enumerate().map(|(index, text)| {
            let url = address::node_url(text.as_ref()).ok().filter(address::is_origin);
            url.map(|url| url.to_string()).ok_or(BuildError::Gateway { index })
        });
        Ok(Self { gateways: gateways.collect::<Result<_, _>>()?, ..self })
    }

    /// Sets the timeouts, intervals and limits. The default allows 5 s for an attempt and checks each node every 30 s.
    pub fn policy(self, policy: Policy) -> Self {
        Self { policy, ..self }
    }

    /// Sets the path at which a node answers 2xx while it works. The default is `/api/health`.
    pub fn health_path(mut self, path: &str) -> Self {
        self.paths.health = address::rooted(path).into();
        self
    }

    /// Sets the path on the page's own origin that is requested when no node answers. Any response, even a 404, shows that
    /// the fault is not with this device. The default is `/`; a small file is cheaper.
    pub fn origin_check_path(mut self, path: &str) -> Self {
        self.paths.origin_check = address::rooted(path).into();
        self
    }

    /// Adds these headers to every request to a node, including streams and health checks.
    pub fn headers(mut self, headers: ExtraHeaders) -> Self {
        self.rules.extra = headers;
        self
    }

    /// Sets whether requests carry `X-User-Id` and `X-User-Role`. With `None` they do when the identity has no token. The
    /// default is `Some(false)`.
    pub fn identity_headers(mut self, choice: Option<bool>) -> Self {
        self.rules.legacy_identity = choice;
        self
    }

    /// Sets whether the nodes honour `Idempotency-Key`, without which a write is never sent twice. With the default, `None`,
    /// they do if their health response lists `idempotency-key` among its `features`.
    pub fn idempotency_keys(self, choice: Option<bool>) -> Self {
        Self { idempotency_keys: choice, ..self }
    }

    /// Names a path that a user may always read. Some frameworks confuse 401 and 403; after either, this path is requested
    /// to find out whether the session has ended. By default the status is believed.
    pub fn session_check(self, path_for: fn(&Identity) -> String) -> Self {
        Self { session_check: Some(path_for), ..self }
    }

    /// Creates the client on the browser's `fetch`, clock and random numbers, and starts its health checks. It follows the
    /// page's visibility and the state of the network.
    #[cfg(feature = "browser")]
    pub fn build(self) -> Client {
        use crate::browser::{Fetch, Page, follow_network, follow_visibility};
        let page = Page::default();
        let seed = page.random() as u64;
        let client = self.build_on(Box::new(Fetch), Box::new(page), seed);
        follow_network(&client);
        follow_visibility(&client);
        client.start_checks();
        client
    }

    /// Creates the client on any transport and clock. `seed` determines every random choice of the failover core.
    #[doc(hidden)]
    pub fn build_on(self, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>, seed: u64) -> Client {
        let core = Failover::new(&self.nodes, self.policy, seed, runtime.now());
        let driver = Driver::with_paths(core, transport, runtime, self.rules, self.paths);
        driver.gateways().configure(&self.gateways, &self.nodes);
        Client::new(driver, self.idempotency_keys, self.session_check)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_list_of_nodes_is_refused_with_the_place_and_without_the_text() {
        let refused = |nodes: &[&str]| Client::builder(nodes).err().map(|error| error.to_string());
        assert_eq!(refused(&["http://a", "/node/1"]), None);
        assert_eq!(refused(&[]).as_deref(), Some("the list of nodes is empty: name at least one"));
        let message = refused(&["http://a", "http://ana:secret@b"]).unwrap_or_default();
        assert!(message.starts_with("entry 1 of the list: ") && !message.contains("secret"), "{message}");
    }
}
