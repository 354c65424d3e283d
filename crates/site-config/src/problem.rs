//! The reasons why a configuration is rejected.

use crate::GatewayProblem;
use crate::text::Fault;
use failover_client::HeaderProblem;
use failover_client::UrlProblem;

/// Anything that is wrong in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Problem {
    /// The application does not start with this.
    Config(ConfigProblem),
    GatewaysNotAList,
    /// An entry of `gateways` is no origin. `index` counts from 0.
    Gateway {
        index: usize,
        problem: GatewayProblem,
    },
    DuplicateGateway {
        url: String,
    },
    NamesNotAnObject,
    /// A key of `nodeNames` is not among the `nodes`.
    NameOfNoNode {
        node: String,
    },
    /// The name of this node is not a short text.
    NotAName {
        node: String,
    },
    DuplicateName {
        name: String,
    },
    MaintenanceNotAList,
    /// An entry of `maintenance` is not among the `nodes`.
    MaintenanceOfNoNode {
        node: String,
    },
}

/// An invalid value with which the application does not start, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConfigProblem {
    /// The file is not JSON.
    NotJson(Fault),
    /// The file is JSON, but not an object.
    NotAnObject,
    /// `nodes` is not a list.
    NodesNotAList,
    /// `nodes` is an empty list.
    NoNodes,
    /// `nodes` is missing, and the page does not come from the machine on which the default nodes run.
    NodesMissing,
    TooManyNodes {
        count: usize,
        most: usize,
    },
    /// An entry of `nodes` is not a string. `index` counts from 0.
    NodeNotText {
        index: usize,
    },
    Node {
        index: usize,
        text: String,
        problem: UrlProblem,
    },
    /// Two entries of `nodes` refer to the same node.
    DuplicateNode {
        index: usize,
        first: usize,
        url: String,
    },
    NotANumber {
        field: &'static str,
        text: String,
    },
    OutOfBounds {
        field: &'static str,
        value: String,
        least: u32,
        most: u32,
    },
    NotABoolean {
        field: &'static str,
        text: String,
    },
    /// `order` is neither `listed` nor `spread`.
    UnknownOrder {
        text: String,
    },
    /// `headers` is not an object, or one of its values is not a string.
    HeadersNotTexts {
        text: String,
    },
    /// A header that cannot be sent, or that a deployment may not set.
    Header {
        name: String,
        problem: HeaderProblem,
    },
    /// `currency` is not a code of three letters.
    NotACurrency {
        text: String,
    },
    /// `timeZone` is not a time zone that this browser knows.
    NotATimeZone {
        text: String,
    },
    /// A sentence of the site is neither a text nor one in French and one in English.
    NotASiteText {
        field: &'static str,
        text: String,
    },
}
