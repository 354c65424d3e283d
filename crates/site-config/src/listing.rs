//! The field `listing`, which `vcube-web` adds to the file. Nobody writes it by hand.

use serde::{Deserialize, Serialize};

/// What a gateway says about its list of nodes, whose paths are mere positions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Listing {
    /// The responses of the nodes carry it too. It changes with the keys, their order, and the gateways.
    pub edition: String,
    /// What each node is called in requests: its name, or else a digest of its private address and of the gateways' secret, if any.
    pub keys: Vec<String>,
    /// A short digest of all private addresses in their order. While it stays, so does the machine at each position.
    pub addresses: String,
}

impl Listing {
    /// The name of the field.
    pub const FIELD: &str = "listing";
}
