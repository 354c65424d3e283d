//! Finds the node of this page's list that a report means by an id or an address.

use std::collections::BTreeMap;

use super::{NodeReport, ObservedNode, PeerState};
use crate::config::topology;

/// Maps the names of the nodes to their positions.
pub struct Names<'a> {
    by_id: BTreeMap<&'a str, usize>,
    by_url: BTreeMap<String, usize>,
}

impl<'a> Names<'a> {
    pub fn of(observed: &'a [ObservedNode], reports: &[&'a NodeReport]) -> Self {
        let (mut by_id, mut by_url) = (BTreeMap::new(), BTreeMap::new());
        for (place, (node, report)) in observed.iter().zip(reports).enumerate() {
            by_url.entry(topology::address_of(&node.url)).or_insert(place);
            if let (Some(id), false) = (id_of(node, report), node.foreign || node.same_as.is_some()) {
                by_id.entry(id).or_insert(place);
            }
        }
        let views = reports.iter().filter_map(|report| report.view.as_ref());
        for peer in views.flat_map(|view| &view.peers) {
            // A node that has not answered since the page was loaded is identified by the id that others use for it.
            if let (Some(id), Some(url)) = (peer.node_id.as_deref(), peer.url.as_deref())
                && let Some(place) = by_url.get(url.trim_end_matches('/'))
                && !by_id.values().any(|known| known == place)
            {
                by_id.entry(id).or_insert(*place);
            }
        }
        let mut names = Self { by_id, by_url };
        names.add_silent(observed, reports);
        names
    }

    /// Names the nodes that have not answered since the page was loaded, and that the others know by another address.
    fn add_silent(&mut self, observed: &[ObservedNode], reports: &[&'a NodeReport]) {
        let ours = observed.iter().zip(reports).filter(|(node, _)| !node.foreign);
        let mut strangers: BTreeMap<&str, bool> = BTreeMap::new();
        for peer in ours.filter_map(|(_, report)| report.view.as_ref()).flat_map(|view| &view.peers) {
            if let Some(id) = peer.node_id.as_deref().filter(|id| !self.by_id.contains_key(id)) {
                *strangers.entry(id).or_default() |= PeerState::of(peer.state.as_deref()) == PeerState::Faulty;
            }
        }

        let is_nameless = |place: &usize| observed[*place].id.is_none() && self.id(*place).is_none();
        let silent: Vec<usize> =
            (0..observed.len()).filter(|place| observed[*place].state.is_down()).filter(is_nameless).collect();
        self.by_id.extend(monitor::identify(&Vec::from_iter(strangers), &silent));
    }

    /// Returns the id of the node at this position.
    pub fn id(&self, place: usize) -> Option<&'a str> {
        self.by_id.iter().find(|(_, known)| **known == place).map(|(id, _)| *id)
    }

    pub fn place(&self, id: Option<&str>, url: Option<&str>) -> Option<usize> {
        let by_id = id.and_then(|id| self.by_id.get(id));
        by_id.or_else(|| self.by_url.get(url?.trim_end_matches('/'))).copied()
    }

    /// Returns the position of the node with this index in the list.
    pub fn place_in(&self, observed: &[ObservedNode], index: usize) -> Option<usize> {
        observed.iter().position(|node| node.index == index)
    }
}

fn id_of<'a>(observed: &'a ObservedNode, report: &'a NodeReport) -> Option<&'a str> {
    report.view.as_ref().and_then(|view| view.node_id.as_deref()).or(observed.id.as_deref())
}
