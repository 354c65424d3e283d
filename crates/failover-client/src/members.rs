//! Polls a cluster's own list of its members, and keeps the client's list of nodes equal to it.

use failover::{ClusterSnapshot, Duration, NodeUrl, Timestamp};

use crate::http::Response;
use crate::{Client, RequestBuilder, address};

/// How often the list is requested while all nodes work. Clients of etcd and Elasticsearch use a minute or more.
const POLL_INTERVAL: Duration = Duration::from_secs(30);
/// How often it is requested while a node is unhealthy, and for one [`POLL_INTERVAL`] after that. The node may be being
/// replaced.
const FAST_POLL_INTERVAL: Duration = Duration::from_secs(2);

impl Client {
    /// Keeps the list of nodes equal to the cluster's own, for as long as the page is open. `request` describes a read that
    /// returns the members, and `addresses` takes their base URLs from its response.
    ///
    /// The list is requested at once, then every 30 s, and every 2 s while a node is not healthy and for 30 s after. An
    /// answer that fails, is empty or contains an invalid address changes nothing. While no node answers, the addresses
    /// that the client has now are tried as well, because a whole cluster may return at them.
    ///
    /// The members receive the user's token, so this trusts every node to name only its peers. If all present addresses use
    /// HTTPS, one that does not is invalid.
    pub fn follow_members(
        &self,
        request: impl Fn(&Self) -> RequestBuilder + 'static,
        addresses: impl Fn(&Response) -> Vec<String> + 'static,
    ) {
        let client = self.clone();
        let initial = node_urls(&self.snapshot());

        self.0.driver.spawn(async move {
            let mut last_unhealthy_at = None;
            loop {
                let response = request(&client).read_only().send().await.and_then(Response::error_for_status);
                let members = response.ok().and_then(|response| parse_members(&addresses(&response), &initial));

                let snapshot = client.snapshot();
                let current = node_urls(&snapshot);
                let wanted = match members {
                    Some(members) => in_order_of(&current, &members),
                    None if snapshot.nodes.iter().any(|node| node.state.usable()) => current.clone(),
                    None => in_order_of(&current, &[current.as_slice(), &initial].concat()),
                };

                if wanted != current {
                    client.set_nodes(&wanted);
                }

                client.wait_until_poll_is_due(&mut last_unhealthy_at).await;
            }
        });
    }

    /// Waits until the list has to be requested again. `last_unhealthy_at` is when a node was last seen to be unhealthy.
    async fn wait_until_poll_is_due(&self, last_unhealthy_at: &mut Option<Timestamp>) {
        let polled_at = self.now();
        loop {
            self.sleep(FAST_POLL_INTERVAL).await;
            let now = self.now();
            if self.snapshot().nodes.iter().any(|node| node.state.is_in_trouble()) {
                *last_unhealthy_at = Some(now);
            }

            let was_recently_unhealthy = last_unhealthy_at.is_some_and(|at| now.since(at) < POLL_INTERVAL);
            if was_recently_unhealthy || now.since(polled_at) >= POLL_INTERVAL {
                return;
            }
        }
    }
}

fn node_urls(snapshot: &ClusterSnapshot) -> Vec<NodeUrl> {
    snapshot.nodes.iter().map(|node| NodeUrl::from_normalized(&*node.url)).collect()
}

/// Returns the members; `None` if there are none, or if one is invalid.
fn parse_members(addresses: &[String], initial: &[NodeUrl]) -> Option<Vec<NodeUrl>> {
    let needs_https = initial.iter().all(is_https);

    let mut members = Vec::new();
    for text in addresses {
        let url = address::node_url(text).ok()?;
        if needs_https && !is_https(&url) {
            return None;
        }
        members.push(url);
    }

    if members.is_empty() { None } else { Some(members) }
}

fn is_https(url: &NodeUrl) -> bool {
    url.as_str().starts_with("https:")
}

/// Returns each of `members` once. Those that are `current` keep their order and come first, so that requests stay at
/// their node.
fn in_order_of(current: &[NodeUrl], members: &[NodeUrl]) -> Vec<NodeUrl> {
    let mut ordered: Vec<NodeUrl> = current.iter().filter(|url| members.contains(url)).cloned().collect();
    for member in members {
        if !ordered.contains(member) {
            ordered.push(member.clone());
        }
    }
    ordered
}
