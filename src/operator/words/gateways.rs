//! What the gateways add to the situation of the nodes.

use monitor::Status;

use super::{gateways_lost, hosts};
use crate::i18n::maintenance::maintenance;
use crate::i18n::situation::situation;
use crate::i18n::template::Counted;
use crate::operator::gateways::GatewayTrouble;
use crate::operator::severity::Severity;

impl GatewayTrouble {
    /// Returns the sentences that name them. There are none while nothing can be reached, because the cause may be this device.
    pub fn sentence(&self, status: &Status) -> Option<String> {
        let text = maintenance();
        let nodes = Severity::of(status);
        let say = |words: Counted<1>, origins: &[String]| Some(words.of(origins.len()).fill([&hosts(origins)?]));
        let sentences = [
            gateways_lost(&self.lost),
            say(text.gateways_without_nodes, &self.without_nodes).filter(|_| nodes != Severity::Unreachable),
            say(text.gateways_with_other_nodes, &self.with_other_nodes),
            (self.are_records_unreadable && nodes != Severity::Unreachable).then(|| text.records_unreadable.to_owned()),
        ];

        let sentence = sentences.into_iter().flatten().collect::<Vec<_>>().join(" ");
        (!sentence.is_empty() && nodes != Severity::Offline).then_some(sentence)
    }

    /// Returns what to do about them.
    pub fn advice(&self) -> &'static str {
        if !self.with_other_nodes.is_empty() {
            maintenance().same_nodes_advice
        } else if !self.lost.is_empty() {
            situation().gateway_advice
        } else if !self.without_nodes.is_empty() {
            maintenance().no_node_advice
        } else {
            maintenance().records_advice
        }
    }

    /// Returns whether they are all that is wrong.
    pub fn is_the_only_trouble(&self, status: &Status) -> bool {
        let are_all_well = self.lost.is_empty() && self.without_nodes.is_empty() && self.with_other_nodes.is_empty();
        (!are_all_well || self.are_records_unreadable) && Severity::of(status) == Severity::Ok
    }

    /// Returns how grave the situation of nodes and gateways together is.
    pub fn severity(&self, status: &Status) -> Severity {
        if !self.is_the_only_trouble(status) {
            return Severity::of(status);
        }
        if self.with_other_nodes.is_empty() { Severity::Degraded } else { Severity::Misconfigured }
    }
}
