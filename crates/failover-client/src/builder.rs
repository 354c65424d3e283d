//! The options of a client, with their defaults.

use std::fmt;
use std::rc::Rc;

use failover::{Duration, Failover, NodeUrl, Policy};

use crate::address::{self, UrlProblem};
use crate::client::{Client, SessionCheck};
use crate::driver::{Driver, HeaderRules, Identity};
use crate::extra_headers::{ExtraHeaders, HeaderProblem};
use crate::gateways::Route;
use crate::http::{Response, Runtime, Transport};
use crate::{Classification, Health, Protocol};

/// The options of a [`Client`]. Only the nodes have no default.
#[derive(Clone, Debug)]
#[must_use]
pub struct Builder {
    nodes: Vec<NodeUrl>,
    gateways: Vec<String>,
    policy: Policy,
    header_rules: HeaderRules,
    pub(crate) protocol: Protocol,
    origin_check_path: Rc<str>,
    idempotency_keys: Option<bool>,
    event_ids: Option<bool>,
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
        let mut urls = Vec::new();
        for (index, text) in nodes.into_iter().enumerate() {
            let url = address::node_url(text.as_ref()).map_err(|problem| BuildError::Address { index, problem })?;
            urls.push(url);
        }

        if urls.is_empty() {
            return Err(BuildError::NoNodes);
        }
        Ok(Builder::new(urls))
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
            header_rules: HeaderRules { legacy_identity: Some(false), extra: ExtraHeaders::default() },
            protocol: default_protocol(),
            origin_check_path: "/".into(),
            idempotency_keys: None,
            event_ids: None,
            session_check: None,
        }
    }

    /// Names origins that each forward the nodes whose addresses are paths. Node N is reached through gateway N modulo
    /// their number, and through another while that one does not respond to `GET /healthz`. They receive the user's
    /// token.
    ///
    /// # Errors
    /// Returns an error for the first entry that is not an origin.
    pub fn gateways(self, origins: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Self, BuildError> {
        let mut gateways = Vec::new();
        for (index, text) in origins.into_iter().enumerate() {
            match address::node_url(text.as_ref()) {
                Ok(url) if address::is_origin(&url) => gateways.push(url.to_string()),
                _ => return Err(BuildError::Gateway { index }),
            }
        }

        Ok(Self { gateways, ..self })
    }

    /// Sets for how long a node may be silent before one attempt is given up. The default is 5 s. The deadlines of
    /// whole calls grow with it: a read has twice as long but at least 10 s, and a write three times as long but at
    /// least 15 s. [`RequestBuilder::timeout`](crate::RequestBuilder::timeout) sets the deadline of one call.
    pub fn timeout(self, timeout: Duration) -> Self {
        Self { policy: self.policy.with_attempt_timeout(timeout), ..self }
    }

    /// Sets all timeouts, intervals and limits. They depend on each other: [`Policy::check`] says whether they fit.
    pub fn policy(self, policy: Policy) -> Self {
        Self { policy, ..self }
    }

    /// Sets what the cluster's responses and health checks mean. By default, responses are judged by their status
    /// alone, and the nodes are checked at `/api/health`. There, a health report of VCube-Raft is understood, and even
    /// a 404 without CORS headers shows that the node is alive.
    pub fn protocol(self, protocol: Protocol) -> Self {
        Self { protocol, ..self }
    }

    /// Sets the [health check](Protocol::health_check) of the protocol.
    pub fn health_check(self, path: &str, classify: impl Fn(&Response) -> Health + 'static) -> Self {
        Self { protocol: self.protocol.health_check(path, classify), ..self }
    }

    /// Sets how the protocol [classifies](Protocol::classify) responses.
    pub fn classify(self, classify: impl Fn(&Response) -> Classification + 'static) -> Self {
        Self { protocol: self.protocol.classify(classify), ..self }
    }

    /// Sets the path on the page's own origin that is requested when no node answers. Any response, even a 404, shows that
    /// the fault is not with this device. The default is `/`; a small file is cheaper.
    pub fn origin_check_path(mut self, path: &str) -> Self {
        self.origin_check_path = address::with_leading_slash(path).into();
        self
    }

    /// Adds a header to every request to a node, including streams and health checks.
    ///
    /// # Errors
    /// Returns why a page cannot send it.
    pub fn header(self, name: &str, value: &str) -> Result<Self, HeaderProblem> {
        let headers = self.header_rules.extra.with_header(name, value)?;
        Ok(self.headers(headers))
    }

    /// Replaces the headers of [`Builder::header`].
    #[doc(hidden)]
    pub fn headers(mut self, headers: ExtraHeaders) -> Self {
        self.header_rules.extra = headers;
        self
    }

    /// Sets whether requests carry `X-User-Id` and `X-User-Role`. With `None` they do when the identity has no token. The
    /// default is `Some(false)`.
    #[doc(hidden)]
    pub fn identity_headers(mut self, choice: Option<bool>) -> Self {
        self.header_rules.legacy_identity = choice;
        self
    }

    /// Sets whether the nodes honour `Idempotency-Key`. If they do, every write is given one, and may be sent again.
    /// With the default, `None`, they do if a health report of VCube-Raft says so.
    pub fn idempotency_keys(self, choice: Option<bool>) -> Self {
        Self { idempotency_keys: choice, ..self }
    }

    /// Sets whether every node gives an event of a stream the same id, so that a stream can continue at another node with
    /// `Last-Event-ID`. With the default, `None`, they do if a health report of VCube-Raft says so.
    /// Otherwise ids are dropped, and a new connection reports a gap.
    pub fn event_ids(self, choice: Option<bool>) -> Self {
        Self { event_ids: choice, ..self }
    }

    /// Names a path that a user may always read. Some frameworks confuse 401 and 403; after either, this path is requested
    /// to find out whether the session has ended. By default the status is believed.
    #[doc(hidden)]
    pub fn session_check(self, path_for: fn(&Identity) -> String) -> Self {
        Self { session_check: Some(path_for), ..self }
    }

    /// Creates the client on the browser's `fetch`, clock and random numbers, in a page or a worker, and starts its health
    /// checks. It follows the page's visibility and the state of the network.
    ///
    /// Outside a browser its requests fail as [`Unsendable`](crate::ErrorKind::Unsendable): use [`Builder::build_with`].
    #[cfg(feature = "browser")]
    pub fn build(self) -> Client {
        use crate::browser::{self, Fetch, Page};

        if !cfg!(target_arch = "wasm32") {
            return browser::without_browser(self);
        }

        let client = self.build_with(Fetch, Page::default());
        browser::follow_network(&client);
        browser::subscribe_to_visibility(&client);
        client
    }

    /// Creates the client on any transport and clock, such as those of a [test](crate#in-a-native-test), and starts its
    /// health checks.
    pub fn build_with(self, transport: impl Transport + 'static, runtime: impl Runtime + 'static) -> Client {
        let seed = runtime.random() as u64;
        let client = self.build_idle(Rc::new(transport), Rc::new(runtime), seed);
        client.start_checks();
        client
    }

    /// Creates the client without starting its health checks. `seed` determines every random choice of the failover core.
    #[doc(hidden)]
    pub fn build_idle(self, transport: Rc<dyn Transport>, runtime: Rc<dyn Runtime>, seed: u64) -> Client {
        let core = Failover::new(&self.nodes, self.policy, seed, runtime.now());
        let driver = Driver::create(core, transport, runtime, self.header_rules, self.protocol, self.origin_check_path);

        driver.gateways().configure(&self.gateways, self.nodes.iter().map(Route::from).collect());
        Client::new(driver, self.idempotency_keys, self.event_ids, self.session_check)
    }
}

/// Returns the protocol of a client that is given none.
fn default_protocol() -> Protocol {
    let Protocol { health_path, classify_health, .. } = Protocol::vcube_raft();
    Protocol { health_path, classify_health, ..Protocol::http() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_node_list_is_rejected_with_the_index_and_without_the_address() {
        let refused = |nodes: &[&str]| Client::builder(nodes).err().map(|error| error.to_string());
        assert_eq!(refused(&["http://a", "/node/1"]), None);
        assert_eq!(refused(&[]).as_deref(), Some("the list of nodes is empty: name at least one"));
        let message = refused(&["http://a", "http://ana:secret@b"]).unwrap_or_default();
        assert!(message.starts_with("entry 1 of the list: ") && !message.contains("secret"), "{message}");
    }

    #[test]
    fn a_timeout_moves_the_deadlines_with_it_and_a_header_is_checked() -> Result<(), Box<dyn std::error::Error>> {
        let builder = Client::builder(["http://a"])?.timeout(Duration::from_secs(20)).header("X-Key", "1")?;
        assert_eq!((builder.policy.check(), builder.policy.read_deadline), (Ok(()), Duration::from_secs(40)));
        assert_eq!(builder.header("x-key", "2").err(), Some(HeaderProblem::Twice));
        Ok(())
    }
}
