//! The gateways through which the nodes are reached, what people call the nodes, and which are in maintenance.

use std::sync::Arc;

use failover::NodeUrl;
use failover_client::internal::address::is_origin;
use failover_client::{UrlProblem, node_url};
use serde::Deserialize as _;
use serde_json::Value;

use crate::{Listing, Problem};

/// Maximum length of a node's name in characters, so that it fits into a sentence and a row.
pub(crate) const MAX_NAME_CHARS: usize = 40;

/// The fields `gateways`, `nodeNames` and `maintenance`. A page can work without any of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Topology {
    gateways: Vec<String>,
    names: Vec<(NodeUrl, Arc<str>)>,
    maintenance: Vec<NodeUrl>,
    listing: Option<Listing>,
}

/// Why a text is not the address of a gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum GatewayProblem {
    /// It has no scheme, or it has a path.
    NotAnOrigin,
    Url(UrlProblem),
}

/// Parses the address of a gateway and returns it as an origin, the way browsers write it.
///
/// # Errors
/// Returns why `text` is not an origin.
pub fn gateway_url(text: &str) -> Result<String, GatewayProblem> {
    match node_url(text) {
        Ok(url) if is_origin(&url) => Ok(url.to_string()),
        Ok(_) | Err(UrlProblem::Scheme) => Err(GatewayProblem::NotAnOrigin),
        Err(problem) => Err(GatewayProblem::Url(problem)),
    }
}

impl Topology {
    /// Reads these fields of a file. An invalid entry is omitted and reported with its reason.
    pub fn read(text: &str) -> (Self, Vec<Problem>) {
        // A text that is not JSON is reported by the reader of the other fields.
        let file: Value = serde_json::from_str(text).unwrap_or_default();
        let (mut topology, mut problems) = (Self::default(), Vec::new());
        match &file["gateways"] {
            Value::Null => {}
            Value::Array(entries) => {
                problems.extend(
                    entries.iter().enumerate().filter_map(|(index, entry)| topology.add_gateway(index, entry).err()),
                );
            }
            _ => problems.push(Problem::GatewaysNotAList),
        }
        match &file["nodeNames"] {
            Value::Null => {}
            Value::Object(names) => {
                problems.extend(
                    names.iter().filter_map(|(node, name)| topology.add_name(node, name, &file["nodes"]).err()),
                );
            }
            _ => problems.push(Problem::NamesNotAnObject),
        }
        match &file["maintenance"] {
            Value::Null => {}
            Value::Array(entries) => {
                problems
                    .extend(entries.iter().filter_map(|entry| topology.add_maintenance(entry, &file["nodes"]).err()));
            }
            _ => problems.push(Problem::MaintenanceNotAList),
        }

        // In a copy of a gateway's file, the nodes may have been edited since.
        let fits = |listing: &Listing| Some(listing.keys.len()) == file["nodes"].as_array().map(Vec::len);
        topology.listing = Listing::deserialize(&file[Listing::FIELD]).ok().filter(fits);
        (topology, problems)
    }

    /// Returns a copy in which no node is out of service.
    #[doc(hidden)]
    pub fn without_maintenance(&self) -> Self {
        Self { maintenance: Vec::new(), ..self.clone() }
    }

    /// Returns what the gateway that has published the file says about its list.
    #[doc(hidden)]
    pub fn listing(&self) -> Option<&Listing> {
        self.listing.as_ref()
    }

    /// Returns the origins of the gateways, in the order of the file.
    pub fn gateways(&self) -> &[String] {
        &self.gateways
    }

    /// Returns the name of the node with the base URL `url`, if it has one.
    pub fn name_of(&self, url: &str) -> Option<&Arc<str>> {
        self.names.iter().find(|(node, _)| node.as_str() == url).map(|(_, name)| name)
    }

    /// Returns whether the file takes the node with the base URL `url` out of service.
    pub fn is_in_maintenance(&self, url: &str) -> bool {
        self.maintenance.iter().any(|node| node.as_str() == url)
    }

    fn add_gateway(&mut self, index: usize, entry: &Value) -> Result<(), Problem> {
        let url = entry.as_str().map_or(Err(GatewayProblem::NotAnOrigin), gateway_url);
        let url = url.map_err(|problem| Problem::Gateway { index, problem })?;
        if self.gateways.contains(&url) {
            return Err(Problem::DuplicateGateway { url });
        }
        self.gateways.push(url);
        Ok(())
    }

    fn add_name(&mut self, node: &str, name: &Value, nodes: &Value) -> Result<(), Problem> {
        let url = listed(node, nodes).ok_or_else(|| Problem::NameOfNoNode { node: node.to_owned() })?;
        let is_name =
            |name: &&str| (1..=MAX_NAME_CHARS).contains(&name.chars().count()) && !name.contains(char::is_control);
        let name =
            name.as_str().map(str::trim).filter(is_name).ok_or_else(|| Problem::NotAName { node: node.to_owned() })?;
        if self.names.iter().any(|(_, known)| **known == *name) {
            return Err(Problem::DuplicateName { name: name.to_owned() });
        }
        self.names.push((url, name.into()));
        Ok(())
    }

    fn add_maintenance(&mut self, entry: &Value, nodes: &Value) -> Result<(), Problem> {
        let node = entry.as_str().map_or_else(|| entry.to_string(), str::to_owned);
        self.maintenance.push(listed(&node, nodes).ok_or(Problem::MaintenanceOfNoNode { node })?);
        Ok(())
    }
}

/// Returns the node that `text` names, if it is among the `nodes` of the file.
fn listed(text: &str, nodes: &Value) -> Option<NodeUrl> {
    node_url(text).ok().filter(|url| match nodes.as_array() {
        Some(nodes) => nodes.iter().filter_map(Value::as_str).any(|listed| node_url(listed).as_ref() == Ok(url)),
        None => crate::DEFAULT_NODES.contains(&url.as_str()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gateways_are_origins_and_one_that_is_not_leaves_the_others() {
        let text = r#"{"gateways":["HTTPS://A.example:443/","https://b.example/booking","/",7,"https://u:p@c","https://a.example","http://[::1]:81"]}"#;
        let (topology, problems) = Topology::read(text);
        assert_eq!(topology.gateways(), ["https://a.example", "http://[::1]:81"]);
        let no_origin = |index| Problem::Gateway { index, problem: GatewayProblem::NotAnOrigin };
        let credentials = Problem::Gateway { index: 4, problem: GatewayProblem::Url(UrlProblem::Credentials) };
        let twice = Problem::DuplicateGateway { url: "https://a.example".into() };
        assert_eq!(problems, [no_origin(1), no_origin(2), no_origin(3), credentials, twice]);
        assert_eq!(Topology::read(r#"{"gateways":"https://a"}"#).1, [Problem::GatewaysNotAList]);
    }

    #[test]
    fn a_name_belongs_to_a_listed_node_however_its_address_is_spelt_and_to_no_second_one() {
        let text = r#"{"nodes":["/node/0/","/node/1","/node/2"],
            "nodeNames":{"/node/0":" Paris ","/node/1":"Paris","/node/2":"","/node/3":"Lyon"}}"#;
        let (topology, problems) = Topology::read(text);
        assert_eq!((topology.name_of("/node/0"), topology.name_of("/node/1")), (Some(&"Paris".into()), None));
        let expected = [
            Problem::DuplicateName { name: "Paris".into() },
            Problem::NotAName { node: "/node/2".into() },
            Problem::NameOfNoNode { node: "/node/3".into() },
        ];
        assert_eq!(problems, expected);
        assert_eq!(Topology::read(r#"{"nodeNames":["Paris"]}"#).1, [Problem::NamesNotAnObject]);
    }

    #[test]
    fn a_node_in_maintenance_is_named_by_its_address_and_any_other_entry_is_explained() {
        let text = r#"{"nodes":["/node/0","/node/1"],"nodeNames":{"/node/0":"Paris"},
            "maintenance":["/node/1/","/node/1","/node/2","Paris",0]}"#;
        let (topology, problems) = Topology::read(text);
        assert_eq!(["/node/0", "/node/1"].map(|url| topology.is_in_maintenance(url)), [false, true]);
        assert_eq!(problems, ["/node/2", "Paris", "0"].map(|node| Problem::MaintenanceOfNoNode { node: node.into() }));
        let message = r#"“maintenance”: “Paris” is not an address in “nodes”. Write, for example, ["/node/0"]."#;
        assert_eq!(problems[1].to_string(), message);
        assert_eq!(Topology::read(r#"{"maintenance":"/node/1"}"#).1, [Problem::MaintenanceNotAList]);
    }
}
