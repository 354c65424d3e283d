//! The gateways of the site. This one is among them, because it cannot tell which address is its own.
//!
//! What the checks have shown is published as `/gateways.json`:
//!
//! ```json
//! {"gateways": [{"origin": "https://b.booking.example", "state": "up", "nodes": "other_order", "machines": "same"}],
//!  "own": {}}
//! ```
//!
//! - `state` is `up`, `no_node` (it answers, and reaches no node), `lost` (two checks in a row have failed) or `unknown`.
//! - `nodes` compares its list with this gateway's, position by position: `same`, `other_order`, `other_nodes`, or `unknown`, as for a lost
//!   gateway or another kind of server.
//! - `machines` has the same values, but ignores the order of nodes that all have names.
//! - `sameKeys` comes with `other_nodes`, and says whether the nodes that both list have the same keys.
//! - `own` is for the other gateways: the keys of the nodes, of those that answer and of those that are down, and the order of the
//!   private addresses with a digest of 16 bits (of their aliases, where there is a secret).
//! - `bookings` is for them too: the age of the last booking, the failures since, the digests of failed bookings, which nodes
//!   are blamed for them, when departures and seats were last served, which nodes have failed them since, and whether it misses a gateway.
//! - `clocks` has the time of the machine and that of the record, by which the others check theirs.

mod bookings;
pub mod builds;
mod clocks;
mod copies;
mod lineup;
mod sibling;

use std::io;

use serde_json::{Value, json};

use crate::configuration::{Configuration, NodeAddress};
use crate::node::Node;
use crate::upstream::{Connector, Upstream};
pub use bookings::Latest;
pub use clocks::{Clocks, PROCESS};
pub use lineup::{Agreement, Lineup};
pub use sibling::{Finding, Sibling, State};

/// Where pages and other gateways find the [`report`].
pub const REPORT_PATH: &str = "/gateways.json";

/// Returns the gateways of a configuration, with what is known about those that are among `known`.
pub fn of(configuration: &Configuration, known: &[Sibling]) -> io::Result<Vec<Sibling>> {
    let addresses: Vec<_> =
        configuration.gateways.iter().filter_map(|origin| Some((origin, NodeAddress::parse(origin)?))).collect();
    let connector = Connector::new(addresses.iter().map(|(_, address)| address))?;
    let sibling =
        |(origin, address): &(&String, _)| Sibling::new((*origin).clone(), Upstream::new(address, &connector), known);
    Ok(addresses.iter().map(sibling).collect())
}

/// Returns whether any gateway reached this node when it was last checked.
pub fn reach(siblings: &[Sibling], node: &Node) -> bool {
    siblings.iter().any(|sibling| sibling.reaches(node))
}

/// Returns whether a gateway has found this node down, and none reaches it.
pub fn miss(siblings: &[Sibling], node: &Node) -> bool {
    siblings.iter().any(|sibling| sibling.misses(node)) && !reach(siblings, node)
}

/// Returns what this gateway has found out about each, for pages, and its `own` nodes, latest `bookings` and `clocks`, for
/// the others.
pub fn report(siblings: &[Sibling], own: &Lineup, bookings: Option<Latest>, clocks: Option<Clocks>) -> Value {
    let entry = |sibling: &Sibling| {
        let Finding { state, nodes, positions, has_same_keys } = sibling.finding();
        let mut entry = json!({ "origin": sibling.origin, "state": state, "nodes": positions, "machines": nodes });
        if nodes == Agreement::OtherNodes {
            entry["sameKeys"] = json!(has_same_keys);
        }
        entry
    };
    let mut report = json!({ "gateways": siblings.iter().map(entry).collect::<Value>(), "own": own });
    if let Some(bookings) = bookings {
        report["bookings"] = json!(bookings);
    }
    if let Some(clocks) = clocks {
        report["clocks"] = json!(clocks);
    }
    report
}
