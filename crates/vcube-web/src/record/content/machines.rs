//! By what the record knows a node again when the list has changed.

use serde::{Deserialize, Serialize};

#[derive(Clone, Serialize, Deserialize)]
pub struct Machine {
    pub name: Option<String>,
    pub address: String,
    /// The id in the cluster that it has last told at this address. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
}

impl Machine {
    /// Takes the `newer` description of the same machine. Its id is kept for as long as its address.
    pub(super) fn update(&mut self, newer: Self) {
        let known_id = self.id.take().filter(|_| self.address == newer.address);
        *self = Self { id: newer.id.or(known_id), ..newer };
    }
}

/// Returns the place of each of the `nodes` among the known `machines`.
pub fn places_of(nodes: &[Machine], machines: &[Machine]) -> Vec<Option<usize>> {
    let mut places = vec![None; nodes.len()];
    complete_places(&mut places, nodes, machines);
    places
}

/// Finds the `places` that the `nodes` still lack. All names come first, because another node may have taken over an address.
pub fn complete_places(places: &mut [Option<usize>], nodes: &[Machine], machines: &[Machine]) {
    let by_name = |one: &Machine, other: &Machine| one.name.is_some() && one.name == other.name;
    let by_address = |one: &Machine, other: &Machine| one.address == other.address;
    for is_same in [by_name, by_address] {
        for (index, node) in nodes.iter().enumerate() {
            let is_free_match = |place: &usize| is_same(node, &machines[*place]) && !places.contains(&Some(*place));
            places[index] = places[index].or_else(|| (0..machines.len()).find(is_free_match));
        }
    }
}
