//! Passes calls on to the nodes. It leaves every decision to the application, which knows how to continue at another
//! node: it never repeats a call, and says at once when a node cannot be reached.

pub(crate) mod compression;
mod references;
pub(crate) mod relayed;
mod strays;
mod watch;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_LENGTH};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri};
use axum::response::Response;
use axum::routing::any;
use futures_util::FutureExt as _;
use http_body_util::Full;
use tokio::sync::OnceCell;
use tokio::sync::watch::Receiver;
use tokio::time::timeout;

use crate::attempts::{Attempt, Reading};
use crate::cause::Cause;
use crate::check::{CHECK_EVERY, CHECK_TIMEOUT};
use crate::configuration::{Configuration, NodeAddress};
use crate::contract::{self, Route};
use crate::failure::Failure;
use crate::node::Node;
use crate::proxies::Caller;
use crate::server::places::{Place, Places};
use crate::siblings::{self, Lineup, Sibling};
use crate::upstream::{Connector, UpstreamBody};
use crate::{headers, listing, maintenance, request};
use references::{Call, References};
use strays::Strays;
use watch::Watch;

/// What precedes the index of a node in the path of a call.
pub(crate) const PREFIX: &str = "/node/";

/// How long the response to a call is awaited: the longest timeout that a user can choose. The timeout in the file is only the
/// default of the pages, and a page that gives up earlier cancels its call.
const CALL_TIMEOUT: Duration = Duration::from_millis(site_config::REQUEST_TIMEOUT_MS.most as u64);

/// How long a call with an unknown key waits for the nodes, and then for the other gateways. A page gives a health check one second.
const COMPARED_WITHIN: Duration = Duration::from_millis(200);

pub(crate) struct Gateway {
    pub nodes: Vec<Node>,
    /// The other gateways, whose keys are valid here too for the nodes that both list.
    pub siblings: Vec<Sibling>,
    /// Set once the lists have been compared for a call.
    compared: OnceCell<()>,
    pub strays: Strays,
    /// What stands for the address of each node in the lineup.
    aliases: Vec<String>,
    edition: HeaderValue,
    rules: headers::Rules,
    references: References,
    /// How long pages wait for a response.
    page_timeout: Duration,
    /// Becomes true when streams have to end.
    closing: Receiver<bool>,
}

/// What a request below `/node/` asks for.
#[derive(Clone, Copy)]
pub(crate) enum Target<'a> {
    /// The node at this index, and the path and query that it receives.
    Node {
        index: usize,
        call: &'a str,
    },
    /// It has the key of a machine that this gateway does not list.
    NotListed {
        call: &'a str,
    },
    NoSuchCall,
}

/// Returns the routes below `/node`. Their requests need the client's address as [`ConnectInfo`].
///
/// # Errors
/// Returns an error when a node uses HTTPS and the system has no root certificates.
pub fn routes<S: Clone + Send + Sync + 'static>(
    configuration: &Configuration,
    ending: Receiver<bool>,
) -> io::Result<Router<S>> {
    let gateway = Arc::new(Gateway::new(configuration, None, ending)?);
    Ok(Router::new().route("/node/{*call}", any(handle)).with_state(gateway))
}

async fn handle(
    State(gateway): State<Arc<Gateway>>,
    ConnectInfo(client): ConnectInfo<SocketAddr>,
    request: Request,
) -> Response {
    let caller = Caller { address: client.ip().to_canonical(), is_secure: false, is_forwarded: false };
    let (head, body) = request.into_parts();
    let uri = head.uri.clone();
    let target = gateway.target_of(&uri).await.unwrap_or(Target::NoSuchCall);

    let mut response = match request::read_body(body).await {
        Ok(body) => gateway.answer(target, head, body, caller, None).await,
        Err(failure) => failure.response(),
    };
    gateway.mark(target, response.headers_mut());
    response
}

impl Gateway {
    /// Creates a gateway. It takes over what the `previous` one knows about its nodes and siblings.
    pub fn new(configuration: &Configuration, previous: Option<&Self>, closing: Receiver<bool>) -> io::Result<Self> {
        let connector = Connector::new(&configuration.nodes)?;
        let known = previous.map_or(&[][..], |previous| &previous.nodes);
        let node = |(index, label): (usize, String)| {
            let key = configuration.listing.keys[index].clone();
            Node::new(label, key, configuration.maintenance[index], &configuration.nodes[index], &connector, known)
        };

        Ok(Self {
            nodes: configuration.labels().enumerate().map(node).collect(),
            siblings: siblings::of(configuration, previous.map_or(&[], |previous| &previous.siblings))?,
            compared: OnceCell::new(),
            strays: Strays::new(),
            aliases: configuration.aliases.clone(),
            edition: HeaderValue::try_from(&configuration.listing.edition).map_err(io::Error::other)?,
            rules: configuration.rules.clone(),
            references: References::new(&configuration.nodes),
            page_timeout: configuration.request_timeout,
            closing,
        })
    }

    /// Creates the gateway that follows this one after a change of the configuration.
    pub fn reconfigured(&self, configuration: &Configuration) -> io::Result<Self> {
        Self::new(configuration, Some(self), self.closing.clone())
    }

    /// Returns what a request such as `/node/1/api/health` asks for; `None` if it is not below `/node/`. A key takes precedence
    /// over the position.
    pub async fn target_of<'a>(&self, uri: &'a Uri) -> Option<Target<'a>> {
        let target = uri.path_and_query()?.as_str().strip_prefix(PREFIX)?;
        let (target, key) = listing::split_key(target);
        let Some((position, call)) = split_position(target) else { return Some(Target::NoSuchCall) };

        Some(match key {
            Some(key) => self.find(&key).await.map_or(Target::NotListed { call }, |index| Target::Node { index, call }),
            None if position < self.nodes.len() => Target::Node { index: position, call },
            None => Target::NoSuchCall,
        })
    }

    /// Answers a call. Its connection to the node takes one of `places`, if there is a limit.
    pub async fn answer(
        &self,
        target: Target<'_>,
        head: Parts,
        body: Bytes,
        caller: Caller,
        places: Option<&Arc<Places>>,
    ) -> Response {
        let (index, call) = match target {
            Target::Node { index, call } => (index, call),
            Target::NotListed { call } => {
                return self.strays.turn_away(&head, call, &body, caller.address, self.page_timeout);
            }
            Target::NoSuchCall => return Failure::NoSuchCall.response(),
        };

        let node = &self.nodes[index];
        let public_host = headers::public_host(&head, caller).map(str::to_owned);
        let attempt = Attempt::begin(&head, call, &body, caller.address, &node.attempts, self.page_timeout);
        let reading = Reading::begin(&head, call, &body, caller.address, &node.attempts, self.page_timeout);
        let mut watch = Watch::new(attempt, reading, node, self.page_timeout);
        let response = self.pass_on(node, call, Request::from_parts(head, body), caller, places, &mut watch).await;
        let mut response = match response {
            Ok(begun) if watch.attempt.is_some() => {
                let confirmation = watch.await_confirmation(begun).await;
                watch.end_with_whole(confirmation)
            }
            response => watch.end(response, &[]),
        };

        let call = Call { node: index, target: call, public_host: public_host.as_deref() };
        self.references.translate(response.headers_mut(), call);
        node.calls.count(response.status());
        response
    }

    /// Adds what every response to a request below `/node/` has to say, whoever writes it: the edition of the list, and
    /// whether the configuration has taken the node out of service.
    pub fn mark(&self, target: Target<'_>, headers: &mut HeaderMap) {
        headers.insert(listing::EDITION_HEADER, self.edition.clone());
        if matches!(target, Target::Node { index, .. } if self.nodes[index].is_taken_out) {
            maintenance::mark(headers);
        }
    }

    /// Checks the nodes whose last check is older than `max_age`.
    pub async fn check_nodes(&self, max_age: Duration) {
        let checks = self.nodes.iter().map(|node| node.clone().check(self.rules.added.clone(), max_age));
        futures_util::future::join_all(checks).await;
    }

    /// Returns the nodes as other gateways compare them with their own.
    pub fn lineup(&self) -> Lineup {
        Lineup::of(&self.nodes, &self.aliases)
    }

    /// Checks all gateways side by side, except those whose last check has not ended.
    pub fn check_siblings(&self) -> impl Future<Output = ()> + use<> {
        self.check_siblings_where(|sibling| !sibling.is_being_checked())
    }

    fn check_siblings_where(&self, is_due: fn(&Sibling) -> bool) -> impl Future<Output = ()> + use<> {
        let own = Arc::new(self.lineup());
        let addresses: Arc<[NodeAddress]> = self.nodes.iter().map(|node| node.upstream.address.clone()).collect();

        let due = self.siblings.iter().filter(|sibling| is_due(sibling));
        let checks = due.map(|sibling| sibling.clone().check(own.clone(), addresses.clone()));
        futures_util::future::join_all(checks).map(drop)
    }

    /// See [`Node::watch`].
    pub fn watch(&self, node: &Node) -> impl Future<Output = ()> + use<> {
        node.clone().watch(self.rules.added.clone())
    }

    /// See [`Node::ask_for_view`].
    pub fn ask_for_view(&self, node: &Node) -> impl Future<Output = ()> + use<> {
        node.clone().ask_for_view(self.rules.added.clone())
    }

    /// Returns the index of the node with a key. The pages of another gateway may come before the regular checks have shown its keys.
    async fn find(&self, key: &str) -> Option<usize> {
        let known = self.index_of(key);
        if known.is_some() || !self.siblings.iter().any(Sibling::awaits_comparison) {
            return known;
        }

        // On the heap, because the future of every call would otherwise have room for it.
        Box::pin(self.compared.get_or_init(|| self.compare_lists())).await;
        self.index_of(key)
    }

    /// A server that is silent is left to the regular checks.
    async fn compare_lists(&self) {
        let _ = timeout(COMPARED_WITHIN, self.check_nodes(CHECK_EVERY)).await;
        let _ = timeout(COMPARED_WITHIN, self.check_siblings_where(Sibling::awaits_comparison)).await;
    }

    fn index_of(&self, key: &str) -> Option<usize> {
        if let Some(index) = self.nodes.iter().position(|node| node.key == key) {
            return Some(index);
        }

        // Another gateway may reach the same machine at another address, from which it has made another key.
        let address = self.siblings.iter().find_map(|sibling| sibling.address_of(key))?;
        self.nodes.iter().position(|node| node.upstream.address == address)
    }

    /// Returns whether a node is silent here, and another gateway has the better view. A page goes by that one only if it is
    /// told that the node cannot be reached, so a call must not be left to hang.
    fn is_cut_off_from(&self, node: &Node) -> bool {
        if self.siblings.is_empty() || !node.is_silent() {
            return false;
        }

        let is_reached_elsewhere = |node: &Node| crate::siblings::reach(&self.siblings, node);
        let is_blind = || self.nodes.iter().all(Node::is_silent) && self.nodes.iter().any(is_reached_elsewhere);
        is_reached_elsewhere(node) || is_blind()
    }

    async fn pass_on(
        &self,
        node: &Node,
        call: &str,
        request: Request<Bytes>,
        caller: Caller,
        places: Option<&Arc<Places>>,
        watch: &mut Watch,
    ) -> Result<Response, Failure> {
        let (mut head, body) = request.into_parts();
        let route = contract::route(&head.method, call.split('?').next().unwrap_or_default())?;
        if self.is_cut_off_from(node) {
            return Err(Failure::Unreachable { cause: Cause::NoRoute, detail: Cause::NoRoute.words().into() });
        }

        let place = places.map(|places| places.take(Some(caller.address)).ok_or(Failure::Busy)).transpose()?;
        let may_compress =
            head.method != Method::HEAD && !route.carries_token && headers::accepts(&head.headers, "gzip");
        let asks_about_compressed = may_compress && compression::asks_about_compressed(&head.headers);
        headers::for_node(&mut head, caller, &self.rules);
        if watch.attempt.is_some() {
            // Only its body tells a taken seat, or a follower's refusal, from a failure.
            head.headers.insert(ACCEPT_ENCODING, HeaderValue::from_static("identity"));
        }
        if body.is_empty() && (head.method == Method::POST || head.method == Method::PUT) {
            // Some servers require a length with these methods (RFC 9110, 8.6).
            head.headers.insert(CONTENT_LENGTH, HeaderValue::from_static("0"));
        }
        let response = self.send(node, route, call, Request::from_parts(head, Full::new(body)), watch).await;
        if let (Err(Failure::Busy), Some(places)) = (&response, places) {
            places.count_lack_of_files();
        }

        let response = response?;
        let is_compressed = may_compress && compression::is_suitable(&response);
        let mut response = self.returned(response, place, watch)?;
        if asks_about_compressed && response.status() == StatusCode::NOT_MODIFIED {
            compression::confirm(response.headers_mut());
        }
        Ok(if is_compressed { Box::pin(compression::gzip(response)).await } else { response })
    }

    async fn send(
        &self,
        node: &Node,
        route: &Route,
        call: &str,
        request: Request<Full<Bytes>>,
        watch: &mut Watch,
    ) -> Result<Response<UpstreamBody>, Failure> {
        let limit = if route.is_stream {
            // Some backends send the headers of a stream with its first event.
            Duration::MAX
        } else if call.split('?').next() == Some("/api/health") {
            // A monitor may have no timeout of its own.
            self.page_timeout.max(CHECK_TIMEOUT)
        } else {
            CALL_TIMEOUT
        };

        let answer = if watch.has_deputy() {
            let (upstream, call) = (node.upstream.clone(), call.to_owned());
            let answer = async move { upstream.send(&call, request).await };
            timeout(limit, watch.await_head(answer.boxed())).await
        } else {
            timeout(limit, node.upstream.send(call, request)).await
        };
        answer.map_err(|_| Failure::TimedOut(limit))?
    }

    /// Returns the response for the client, in this server's own version of HTTP. Its body takes the reading over.
    fn returned(
        &self,
        response: Response<UpstreamBody>,
        place: Option<Place>,
        watch: &mut Watch,
    ) -> Result<Response, Failure> {
        let (mut head, body) = response.into_parts();
        if head.status.is_informational() || headers::has_unknown_coding(&head.headers) {
            return Err(Failure::Unreachable { cause: Cause::Protocol, detail: Cause::Protocol.words().into() });
        }
        let body = watch.hand_reading_to(body, &head, place);
        let body = if headers::is_event_stream(&head.headers) { body.until(self.closing.clone()) } else { body };
        headers::for_client(&mut head.headers);
        let mut response = Response::new(watch.relay(body));
        (*response.status_mut(), *response.headers_mut()) = (head.status, head.headers);
        Ok(response)
    }
}

/// Splits a target that has lost its prefix, such as `1/api/health`, into the position and the rest.
fn split_position(target: &str) -> Option<(usize, &str)> {
    let (position, call) = target.split_at(target.find('/')?);
    let is_canonical = position == "0" || !position.starts_with(['0', '+']);
    Some((position.parse().ok().filter(|_| is_canonical)?, call))
}

#[cfg(test)]
mod tests {
    use axum::Json;
    use serde_json::json;

    use super::*;
    use crate::locked;
    use crate::testing::{VISITOR, configuration, gateway, get, header_map, serve};

    #[tokio::test]
    async fn checks_and_requests_for_the_view_carry_the_headers_of_the_deployment() {
        let answer = async |headers: HeaderMap| {
            let status = if headers.contains_key("x-api-key") { StatusCode::OK } else { StatusCode::BAD_GATEWAY };
            (status, Json(json!({ "nodeId": 1, "features": ["cluster-view"] })))
        };
        let mut settings = configuration(&serve(Router::new().fallback(answer)).await, "");
        settings.rules.added = header_map(&[("x-api-key", "k")]);
        let [probed, watched] = [(); 2].map(|()| gateway(&settings));

        probed.check_nodes(Duration::ZERO).await;
        let node = &probed.nodes[0];
        assert_eq!(node.health().fault, None);

        probed.ask_for_view(node).await;
        let observation = locked(&node.view).take().unwrap().observation(0, &[], &Default::default());
        assert!(
            matches!(observation, monitor::Observation::Asked { reply: monitor::Reply::Report(_), .. }),
            "{observation:?}"
        );

        let node = &watched.nodes[0];
        tokio::spawn(watched.watch(node));
        while node.health().facts.is_up().is_none() {
            tokio::task::yield_now().await;
        }
        assert_ne!(node.health().fault.map(|fault| fault.reason), Some(failover::FailureReason::Status(502)));
    }

    #[tokio::test]
    async fn a_booking_is_counted_at_its_node_whose_relative_addresses_lead_back_to_it() {
        let created = serve(Router::new().fallback((StatusCode::CREATED, [("location", "7")]))).await;
        let gateway = gateway(&configuration(&format!("{} {created}", serve(Router::new()).await), ""));
        let mut head = get("/", &[]);
        head.method = Method::POST;

        let response =
            gateway.answer(Target::Node { index: 1, call: "/reservations/" }, head, Bytes::new(), VISITOR, None).await;
        assert_eq!(response.headers()["location"], "/node/1/reservations/7");

        let counts = |node: &Node| {
            (locked(&node.attempts).counts.succeeded, node.calls.by_class().map(|(_, count)| count).sum::<u64>())
        };
        assert_eq!(gateway.nodes.iter().map(counts).collect::<Vec<_>>(), [(0, 0), (1, 1)]);
    }

    #[test]
    fn what_is_known_about_a_node_stays_with_its_address_and_the_rest_comes_from_the_new_configuration() {
        let before = gateway(&configuration("Paris=http://a Lyon=http://b", ""));
        before.nodes[1].hear(&[Some(json!({}))]);
        let mut settings = configuration("Nice=http://b Lyon=http://c", "");
        settings.maintenance[0] = true;

        let after = before.reconfigured(&settings).unwrap();
        let nodes: Vec<_> = after
            .nodes
            .iter()
            .map(|node| (&*node.label, &*node.key, node.is_taken_out, node.health().answers()))
            .collect();
        assert_eq!(nodes, [("Nice", "Nice", true, true), ("Lyon", "Lyon", false, false)]);
    }
}
