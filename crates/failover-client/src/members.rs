//! Follows a cluster's own list of its members.

use failover::{ClusterSnapshot, Duration, NodeUrl, Timestamp};

use crate::http::Response;
use crate::{Client, RequestBuilder, address};

/// How often the list is requested while all nodes work. Clients of etcd and Elasticsearch use a minute or more.
const ASK_EVERY: Duration = Duration::from_secs(30);
/// How often it is requested while a node does not, and for the time above after that, because it may be being replaced.
const ASK_IN_TROUBLE_EVERY: Duration = Duration::from_secs(2);

impl Client {
    /// Keeps the list of nodes equal to the cluster's own, for as long as the page is open. `request` describes a read that
    /// returns the members, and `addresses` takes their base URLs from its response.
    ///
    /// The list is requested at once, then every 30 s, and every 2 s while a node is not healthy and for 30 s after. An answer that fails, is
    /// empty or contains an invalid address changes nothing. While no node answers, the addresses that the client has now
    /// are tried as well, because a whole cluster may return at them.
    ///
    /// The members receive the user's token, so this trusts every node to name only its peers. If all present addresses use
    /// HTTPS, one that does not is invalid.
    pub fn follow_members(
        &self,
        request: impl Fn(&Self) -> RequestBuilder + 'static,
        addresses: impl Fn(&Response) -> Vec<String> + 'static,
    ) {
        let client = self.clone();
        let first = urls(&self.snapshot());
        self.0.driver.spawn(async move {
            let mut trouble_at = None;
            loop {
                let response = request(&client).read_only().send().await.and_then(Response::error_for_status);
                let members = response.ok().and_then(|response| parse(&addresses(&response), &first));

                let snapshot = client.snapshot();
                let present = urls(&snapshot);
                let wanted = match members {
                    Some(members) => in_order_of(&present, &members),
                    None if snapshot.nodes.iter().any(|node| node.state.usable()) => present.clone(),
                    None => in_order_of(&present, &[present.as_slice(), &first].concat()),
                };
                if wanted != present {
                    client.set_nodes(&wanted);
                }

                client.until_list_is_due(&mut trouble_at).await;
            }
        });
    }

    /// `trouble_at` is when a node was last seen not to be healthy.
    async fn until_list_is_due(&self, trouble_at: &mut Option<Timestamp>) {
        let asked = self.now();
        loop {
            self.sleep(ASK_IN_TROUBLE_EVERY).await;
            let now = self.now();
            if self.snapshot().nodes.iter().any(|node| node.state.is_in_trouble()) {
                *trouble_at = Some(now);
            }

            if trouble_at.is_some_and(|at| now.since(at) < ASK_EVERY) || now.since(asked) >= ASK_EVERY {
                return;
            }
        }
    }
}

fn urls(snapshot: &ClusterSnapshot) -> Vec<NodeUrl> {
    snapshot.nodes.iter().map(|node| NodeUrl::from_normalized(&*node.url)).collect()
}

/// Returns the members; `None` if there are none, or if one is invalid.
fn parse(addresses: &[String], first: &[NodeUrl]) -> Option<Vec<NodeUrl>> {
    let is_secure = |url: &NodeUrl| url.as_str().starts_with("https:");
    let needs_https = first.iter().all(is_secure);

    let member = |text: &String| address::node_url(text).ok().filter(|url| is_secure(url) || !needs_https);
    let members: Vec<NodeUrl> = addresses.iter().map(member).collect::<Option<_>>()?;
    (!members.is_empty()).then_some(members)
}

/// Returns each of `members` once. Those that are `present` keep their order and come first, so that the node in use stays.
fn in_order_of(present: &[NodeUrl], members: &[NodeUrl]) -> Vec<NodeUrl> {
    let mut ordered: Vec<NodeUrl> = present.iter().filter(|url| members.contains(url)).cloned().collect();
    for member in members {
        if !ordered.contains(member) {
            ordered.push(member.clone());
        }
    }
    ordered
}
