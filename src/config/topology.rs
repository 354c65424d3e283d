//! The list of nodes for the whole page. Like the language and the time zone, it is not handed from function to function, and
//! a reactive closure that reads it runs again when it changes.
//!
//! The page holds one `Directory` here, and `store::site_list` is its writer. The URL of a node in snapshots, in the journal
//! and in storage is the id of its machine (`config::roster`). What a person reads or types is its address.

use std::cell::RefCell;
use std::sync::Arc;

use leptos::prelude::*;
use serde_json::Value;
use site_config::Topology;

use super::directory::Directory;
use super::roster::Machine;

thread_local! {
    static DIRECTORY: (RefCell<Directory>, ArcTrigger) = Default::default();
}

/// Sets what the site says about its nodes, before the application is mounted.
pub fn set(topology: Topology) {
    change(|directory| directory.set_topology(topology));
}

/// Changes the directory, and notifies those who have read it.
pub(crate) fn change<T>(change: impl FnOnce(&mut Directory) -> T) -> T {
    DIRECTORY.with(|(directory, changed)| {
        let result = change(&mut directory.borrow_mut());
        changed.notify();
        result
    })
}

/// Reads the directory, and tracks it.
pub(crate) fn with<T>(read: impl FnOnce(&Directory) -> T) -> T {
    DIRECTORY.with(|(directory, changed)| {
        changed.track();
        read(&directory.borrow())
    })
}

/// Returns the ids of the nodes that the file takes out of service.
pub(crate) fn in_maintenance() -> Vec<Arc<str>> {
    with(|directory| directory.in_maintenance().map(Arc::from).collect())
}

/// Returns the origins of the gateways.
pub(crate) fn gateways() -> Vec<String> {
    with(Directory::gateways)
}

/// Returns the origins of those that this page may use only after a reload.
pub(crate) fn blocked_gateways() -> Vec<String> {
    with(Directory::blocked_gateways)
}

/// Returns the ids of the nodes in `config.json`, in its order, if they have the addresses that `vcube-web` gives its nodes.
pub(crate) fn behind_gateway() -> Vec<String> {
    let id = |(position, machine): (usize, &Machine)| {
        machine.entry.address.ends_with(&format!("/node/{position}")).then(|| machine.id.clone())
    };
    with(|directory| directory.site().iter().enumerate().map(id).collect::<Option<_>>()).unwrap_or_default()
}

/// Returns what the gateways call the nodes in `config.json`; nothing if they do not say so.
pub(crate) fn gateway_keys() -> Vec<String> {
    with(|directory| directory.topology().listing().map(|listing| listing.keys.clone())).unwrap_or_default()
}

/// Returns the number of the node at this position in the list.
pub(crate) fn number_at(index: usize) -> usize {
    with(|directory| directory.number_at(index))
}

/// Returns the position in the list of the node at this address.
pub(crate) fn index_at(address: &str) -> Option<usize> {
    with(|directory| directory.index_at(address))
}

/// Returns the name of the node at this position in the list, if the site gives it one.
pub(crate) fn name_at(index: usize) -> Option<Arc<str>> {
    with(|directory| directory.name_at(index).map(Arc::from))
}

/// Returns the name that the machine with this id has, or had when it left the list.
pub(crate) fn name_of(id: &str) -> Option<String> {
    with(|directory| directory.machine(id)).entry.name
}

/// Returns the id of the machine that has left the list, and had this name or this key at the gateways.
pub(crate) fn former_id(key: &str) -> Option<String> {
    with(|directory| Some(directory.roster().former(key)?.id.clone()))
}

/// Returns the address of the machine with this id.
pub(crate) fn address_of(id: &str) -> String {
    with(|directory| directory.machine(id)).entry.address
}

/// Returns the key of the machine with this id, which is the same in every browser.
pub(crate) fn key_of(id: &str) -> String {
    with(|directory| directory.machine(id)).entry.key().to_owned()
}

/// Returns the address of the machine with this id. If it has left the list, that address may be another one's by now, so its
/// key is added.
pub(crate) fn describe(id: &str) -> String {
    let Machine { entry, is_listed, .. } = with(|directory| directory.machine(id));
    if is_listed || entry.key() == entry.address {
        return entry.address;
    }

    format!("{} ({})", entry.address, entry.key())
}

/// Replaces the id of each machine in an export by its [description](describe), because others do not know this browser's ids.
pub(crate) fn describe_machines_in(json: String) -> String {
    let Ok(mut export) = serde_json::from_str::<Value>(&json) else { return json };
    let original = export.clone();
    describe_in(&mut export);
    if export == original { json } else { serde_json::to_string_pretty(&export).unwrap_or(json) }
}

fn describe_in(value: &mut Value) {
    match value {
        Value::String(text) if text.contains('/') => *text = describe(text),
        Value::Array(values) => values.iter_mut().for_each(describe_in),
        Value::Object(fields) => fields.values_mut().for_each(describe_in),
        _ => {}
    }
}

/// Makes these the nodes behind a gateway.
#[cfg(test)]
pub(crate) fn adopt_names(names: &[&str]) {
    let nodes: Vec<String> = (0..names.len()).map(|position| format!("/node/{position}")).collect();
    let names: Value = nodes.iter().cloned().zip(names.iter().copied()).collect();
    let file = serde_json::json!({ "nodes": nodes, "nodeNames": names }).to_string();
    let nodes: Vec<_> = nodes.iter().map(failover::NodeUrl::from_normalized).collect();
    change(|directory| directory.adopt(&nodes, Topology::read(&file).0));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_export_has_the_present_address_of_each_machine_and_names_one_that_has_left() {
        adopt_names(&["Paris", "Lyon"]);
        let export = r#"{"nodes": ["/node/0", "/node/1"], "note": "a/b"}"#;
        assert_eq!(describe_machines_in(export.to_owned()), export);

        adopt_names(&["Lyon"]);
        let described: Value = serde_json::from_str(&describe_machines_in(export.to_owned())).unwrap();
        assert_eq!(described, serde_json::json!({ "nodes": ["/node/0 (Paris)", "/node/0"], "note": "a/b" }));
    }

    #[test]
    fn a_machine_is_known_by_its_id_after_it_has_moved_or_left() {
        adopt_names(&["Paris", "Lyon"]);
        adopt_names(&["Lyon"]);

        assert_eq!([address_of("/node/1"), key_of("/node/1"), describe("/node/1")], ["/node/0", "Lyon", "/node/0"]);
        assert_eq!(name_of("/node/0").as_deref(), Some("Paris"));
        assert_eq!(["Paris", "Lyon"].map(former_id), [Some("/node/0".to_owned()), None]);
        assert_eq!(behind_gateway(), ["/node/1"]);
    }

    #[test]
    fn maintenance_in_the_file_names_an_address_and_applies_to_the_machine_that_is_there() {
        adopt_names(&["Paris", "Lyon"]);
        adopt_names(&["Lyon", "Paris"]);
        let owner = Owner::new();
        let out = owner.with(|| Memo::new(|_| in_maintenance()));
        assert!(out.get_untracked().is_empty());

        set(Topology::read(r#"{"nodes": ["/node/0", "/node/1"], "maintenance": ["/node/0"]}"#).0);
        assert_eq!(out.get_untracked(), [Arc::<str>::from("/node/1")]);
    }

    #[test]
    fn nodes_are_behind_a_gateway_only_if_each_is_at_its_position() {
        let nodes = ["/node/0", "http://b"].map(failover::NodeUrl::from_normalized);
        change(|directory| directory.adopt(&nodes, Topology::default()));

        assert!(behind_gateway().is_empty());
    }
}
