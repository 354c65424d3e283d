//! Nodes that are out of service, and how clients hear of it.

use std::collections::BTreeSet;

use failover::{Reply, Timestamp};

use crate::Sim;
use crate::cluster::{Fault, name};
use crate::requests::Request;

/// The nodes that are out of service.
pub(crate) type OutOfService = BTreeSet<usize>;

impl Sim {
    /// Takes a node out of service, which hands over its lead if it can, or returns it.
    pub(crate) fn set_maintenance(&mut self, node: usize, is_out: bool) {
        if !is_out {
            self.out_of_service.remove(&node);
            return;
        }
        self.out_of_service.insert(node);
        if self.cluster.leader == Some(node) && !self.surroundings.keeps_the_lead {
            self.cluster.apply(&Fault::LeaderChange, self.now);
        }
    }

    /// Passes on what a response says about maintenance, as the driver does. `applied` is the log index of a health report.
    pub(crate) fn tell_maintenance(&mut self, request: &Request, reply: &Reply, applied: Option<u64>) {
        let (client, now) = (&mut self.clients[request.client], Timestamp::from_micros(self.now));
        let is_heard = matches!(reply, Reply::Answer(_)) && !client.is_frozen(self.now);
        let Some(core) = client.rules.core().filter(|_| is_heard) else { return };
        let Some(node) = core.node_at(request.node) else { return };
        core.maintenance_marked(node, self.out_of_service.contains(&request.node), now);
        if applied.is_some() {
            core.maintenance_listed(node, self.out_of_service.iter().copied().map(name).collect(), applied, now);
        }
        self.perform(request.client);
    }
}
