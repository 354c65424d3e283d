//! Gives the client the list of nodes, and keeps it equal to that of the site while the page is open. This is the only writer
//! of [`topology`]. `early_start` decides with which file the page begins, and `follower` reads it again.
//! `shared_roster` shares the ids of the machines with other tabs, and `blocked_origins` deals with servers that the page may not call.

mod blocked_origins;
mod early_start;
mod follower;
mod shared_roster;

use failover::NodeUrl;
use leptos::prelude::untrack;

use crate::api_service::{ApiService, browser};
use crate::config::directory::Directory;
use crate::config::load::SiteFile;
use crate::config::roster::Machine;
use crate::config::{Config, topology};
use crate::store::membership::remember_cluster;
use crate::store::settings::Loaded;
pub(crate) use blocked_origins::offer_reload;
pub use early_start::{HostAnswer, first_file};
pub(crate) use follower::{SiteList, Trouble};
pub(super) use shared_roster::catch_up;

/// Creates the service of a page with this file and the settings of this browser. Its health checks have not started, unless a
/// machine has moved since this browser first met it.
pub fn connect(file: SiteFile) -> (Loaded, ApiService) {
    change(|directory| directory.adopt(&file.config.nodes, file.topology));
    let loaded = Loaded::over(file.config);

    let setup = change(|directory| directory.setup(&loaded.config.nodes));
    let nodes = setup.nodes.iter().map(|node| node.url.clone()).collect();
    let api = browser::connect(|seed| Config { nodes, ..loaded.config.clone() }.options(seed));

    setup.apply_routes(&api.client());
    if setup.nodes.iter().any(|node| node.url != node.address) {
        api.set_list(&setup.nodes);
    }
    (loaded, api)
}

/// Takes the list of the site for a program that has created its service without [`connect`].
pub(crate) fn adopt_unless_connected(nodes: &[NodeUrl]) {
    if topology::with(|directory| directory.site().is_empty()) {
        topology::change(|directory| directory.adopt(nodes, directory.topology().clone()));
    }
}

/// Has the client use the nodes at these addresses.
pub(super) fn use_nodes(api: ApiService, addresses: &[NodeUrl]) {
    let setup = change(|directory| directory.setup(addresses));
    setup.apply_routes(&api.client());
    api.set_list(&setup.nodes);

    apply_maintenance(api);
    remember_cluster(api);
}

/// Returns the ids under which the nodes at these addresses are stored.
pub(super) fn ids_of(addresses: &[NodeUrl]) -> Vec<NodeUrl> {
    catch_up();
    let known = untrack(|| topology::with(|directory| directory.known_at(addresses)));
    let known: Option<Vec<Machine>> = known.into_iter().collect();
    let machines = known.unwrap_or_else(|| topology::change(|directory| directory.machines_at(addresses)));
    shared_roster::store();

    machines.into_iter().map(|machine| NodeUrl::from_normalized(machine.id)).collect()
}

/// Tells the client which nodes the file takes out of service.
fn apply_maintenance(api: ApiService) {
    let ids = topology::in_maintenance();
    api.client().maintenance_configured(&ids.iter().map(|id| &**id).collect::<Vec<_>>());
}

/// Changes the directory. Its roster is shared with the other tabs, so that a machine has the same id in all of them.
fn change<T>(change: impl FnOnce(&mut Directory) -> T) -> T {
    catch_up();
    let result = topology::change(change);
    shared_roster::store();
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Stage, base};

    #[test]
    fn the_maintenance_of_the_file_reaches_the_client_and_a_second_list_does_not_replace_the_first() {
        let api = Stage::reporting(&["{}"; 2]).api;
        let file = serde_json::json!({ "nodes": [base(0), base(1)], "maintenance": [base(1)] });
        topology::set(site_config::Topology::read(&file.to_string()).0);
        adopt_unless_connected(&[0, 1].map(|node| NodeUrl::from_normalized(base(node))));
        adopt_unless_connected(&[NodeUrl::from_normalized("http://other")]);

        apply_maintenance(api);
        assert_eq!(api.client().in_maintenance(), [(1, base(1).into(), failover::Maintenance::OutOfService)]);
    }
}
