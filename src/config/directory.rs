//! The owner of the list of nodes: the machines of the site with their names, the gateways, and which machines the file takes
//! out of service. This module is pure.

use std::collections::BTreeMap;

use failover::{ListEntry, NodeUrl};
use failover_client::{Client, Route};
use site_config::Topology;

use super::roster::{Entry, Machine, Roster};

#[derive(Debug, Default)]
pub(crate) struct Directory {
    roster: Roster,
    /// The machines of `config.json`, in its order.
    site: Vec<Machine>,
    /// The position in `site` of each id.
    positions: BTreeMap<String, usize>,
    topology: Topology,
    /// The origins that the page's Content-Security-Policy forbids.
    blocked: Vec<String>,
    /// The number and the name of each node that is displayed.
    labels: Vec<(usize, Option<String>)>,
    /// The position of each of them, by its address.
    displayed: BTreeMap<String, usize>,
}

impl Directory {
    pub fn roster(&self) -> &Roster {
        &self.roster
    }

    /// Takes over the ids that other tabs, or earlier visits, have given.
    pub fn remember(&mut self, stored: Roster) {
        self.roster.merge(stored);
    }

    /// Takes the list of the site.
    pub fn adopt(&mut self, nodes: &[NodeUrl], topology: Topology) {
        let listing = topology.listing();
        let entry = |(position, node): (usize, &NodeUrl)| Entry {
            address: node.to_string(),
            name: topology.name_of(node.as_str()).map(ToString::to_string),
            gateway_key: listing.and_then(|listing| listing.keys.get(position).cloned()),
            list_digest: listing.map(|listing| listing.addresses.clone()),
        };

        self.site = self.roster.enrol(nodes.iter().enumerate().map(entry).collect());
        self.positions = self.site.iter().map(|machine| machine.id.clone()).zip(0..).collect();
        self.topology = topology;
    }

    pub fn site(&self) -> &[Machine] {
        &self.site
    }

    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Takes a file with the same list as the present one, of which the maintenance may differ.
    pub fn set_topology(&mut self, topology: Topology) {
        self.topology = topology;
    }

    /// Returns the machine with this id. An id that was never given is an address.
    pub fn machine(&self, id: &str) -> Machine {
        match self.positions.get(id) {
            Some(position) => self.site[*position].clone(),
            None => Machine { is_listed: false, ..self.roster.get(id).cloned().unwrap_or_else(|| Machine::at(id)) },
        }
    }

    /// Returns the machines at these addresses: those of the site, or ones that the user has added.
    pub fn machines_at(&mut self, addresses: &[NodeUrl]) -> Vec<Machine> {
        let known = self.known_at(addresses);
        let machine =
            |(known, address): (Option<Machine>, &NodeUrl)| known.unwrap_or_else(|| self.roster.add(address.as_str()));
        known.into_iter().zip(addresses).map(machine).collect()
    }

    /// Returns the machine at each address, or `None` for one that [`Directory::machines_at`] has yet to give an id.
    pub fn known_at(&self, addresses: &[NodeUrl]) -> Vec<Option<Machine>> {
        let of_site: BTreeMap<&str, &Machine> =
            self.site.iter().map(|machine| (machine.entry.address.as_str(), machine)).collect();
        let machine = |address: &str| of_site.get(address).copied().or_else(|| self.roster.unlisted_at(address));
        addresses.iter().map(|address| machine(address.as_str()).cloned()).collect()
    }

    /// Returns the present addresses of these machines. One whose address is another machine's by now is left out.
    pub fn addresses_of(&self, ids: &[NodeUrl]) -> Vec<NodeUrl> {
        let is_taken = |address: &String| self.site.iter().any(|machine| machine.entry.address == *address);
        let machines = ids.iter().map(|id| self.machine(id.as_str()));
        let reachable = machines.filter(|machine| machine.is_listed || !is_taken(&machine.entry.address));
        reachable.map(|machine| NodeUrl::from_normalized(machine.entry.address)).collect()
    }

    /// Returns the ids of the machines that the file takes out of service.
    pub fn in_maintenance(&self) -> impl Iterator<Item = &str> {
        let out = self.site.iter().filter(|machine| self.topology.is_in_maintenance(&machine.entry.address));
        out.map(|machine| machine.id.as_str())
    }

    /// Returns the origins of the gateways that this page may use.
    pub fn gateways(&self) -> Vec<String> {
        self.topology.gateways().iter().filter(|origin| !self.blocked.contains(origin)).cloned().collect()
    }

    /// Returns the origins of the others.
    pub fn blocked_gateways(&self) -> Vec<String> {
        self.topology.gateways().iter().filter(|origin| self.blocked.contains(origin)).cloned().collect()
    }

    /// Records that the page may not connect to `origin`. Returns whether that is new.
    pub fn block(&mut self, origin: &str) -> bool {
        let is_new = !self.blocked.iter().any(|known| known == origin);
        if is_new {
            self.blocked.push(origin.to_owned());
        }
        is_new
    }

    /// Returns what the client has to know in order to use the nodes at these addresses.
    pub fn setup(&mut self, addresses: &[NodeUrl]) -> Setup {
        let machines = self.machines_at(addresses);
        let route = |machine: &Machine| Route {
            url: NodeUrl::from_normalized(&machine.id),
            address: NodeUrl::from_normalized(&machine.entry.address),
            key: machine.entry.gateway_key.clone(),
        };

        let added = machines.iter().filter(|machine| !self.positions.contains_key(&machine.id));
        Setup {
            gateways: self.gateways(),
            routes: self.site.iter().chain(added).map(route).collect(),
            nodes: machines.iter().map(route).map(|Route { url, address, .. }| ListEntry { url, address }).collect(),
        }
    }

    /// Records the ids of the nodes that are displayed, in their order. Returns whether any position has another address now.
    pub fn display(&mut self, ids: &[&str]) -> bool {
        let names = ids.iter().map(|id| self.positions.get(*id).and_then(|at| self.site[*at].entry.name.clone()));
        self.labels = numbers(ids, &self.positions).into_iter().zip(names).collect();

        let displayed = ids.iter().map(|id| self.machine(id).entry.address).zip(0..).collect();
        std::mem::replace(&mut self.displayed, displayed) != self.displayed
    }

    /// Returns the position of the displayed node at `address`.
    pub fn index_at(&self, address: &str) -> Option<usize> {
        self.displayed.get(address).copied()
    }

    /// Returns the number of the displayed node at `index`.
    pub fn number_at(&self, index: usize) -> usize {
        self.labels.get(index).map_or(index, |(number, _)| *number)
    }

    /// Returns the name of the displayed node at `index`, if the site gives it one.
    pub fn name_at(&self, index: usize) -> Option<&str> {
        self.labels.get(index)?.1.as_deref()
    }
}

/// The nodes of a page, and the ways to them.
pub(crate) struct Setup {
    gateways: Vec<String>,
    routes: Vec<Route>,
    pub nodes: Vec<ListEntry>,
}

impl Setup {
    /// Tells the client the ways only. Unlike a list, that starts no health checks.
    pub fn apply_routes(&self, client: &Client) {
        client.use_routes(&self.gateways, self.routes.clone());
    }
}

/// A machine has the same number in every browser: its position in the list of the site. Those that a user has added are
/// numbered after them, unless they replace the whole list.
fn numbers(ids: &[&str], of_site: &BTreeMap<String, usize>) -> Vec<usize> {
    let is_same_cluster = ids.iter().any(|id| of_site.contains_key(*id));
    let mut unused = if is_same_cluster { of_site.len().. } else { 0.. };
    ids.iter().filter_map(|id| of_site.get(*id).copied().or_else(|| unused.next())).collect()
}

#[cfg(not(target_arch = "wasm32"))]
mod tests;
