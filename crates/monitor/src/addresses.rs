//! Which machine an address leads to. That is known by its last answer, which may have been given in place of a dead node.

use std::collections::BTreeMap;

use failover::Timestamp;

use crate::NodeFacts;

/// Returns for each address the position of the first one that leads to the same machine. Each comes with the machine that
/// has last answered there.
///
/// The result is `None` for an address that has fallen silent, if that machine was of another cluster or has answered elsewhere
/// since. Such an address is like one that has never answered, and so may be that of the member which its peers miss.
pub fn machines<Machine: Ord>(addresses: &[(NodeFacts, Option<Machine>)]) -> Vec<Option<usize>> {
    let mut heard_at: BTreeMap<&Machine, Option<Timestamp>> = BTreeMap::new();
    for (facts, machine) in addresses.iter().filter(|(facts, _)| !facts.is_silent()) {
        if let Some(machine) = machine {
            let latest = heard_at.entry(machine).or_default();
            *latest = facts.reported_at.max(*latest);
        }
    }

    let mut first = BTreeMap::new();
    let mut machines = Vec::new();
    for (position, (facts, machine)) in addresses.iter().enumerate() {
        let answers_elsewhere = machine.as_ref().and_then(|machine| *heard_at.get(machine)?) > Some(facts.since);
        machines.push(match machine {
            _ if facts.is_silent() && (facts.is_foreign || answers_elsewhere) => None,
            Some(machine) => Some(*first.entry(machine).or_insert(position)),
            None => Some(position),
        });
    }
    machines
}

#[cfg(test)]
mod tests {
    use failover::{FailureReason, HealthReport};

    use super::*;

    /// Returns an address at which a machine has answered, and whose checks have then ended like this, one each second.
    fn address(machine: char, checks: &[Option<FailureReason>]) -> (NodeFacts, Option<char>) {
        let mut facts = NodeFacts::default();
        for (second, failure) in (0..).zip([None].iter().chain(checks)) {
            let at = Timestamp::from_millis(second * 1_000);
            facts.record_check(failure.map_or(Ok(&HealthReport::default()), Err), at, at);
        }
        (facts.among_others(false, machine == 'x'), Some(machine))
    }

    const WELL: &[Option<FailureReason>] = &[None; 3];
    const DEAD: &[Option<FailureReason>] = &[Some(FailureReason::Network); 3];

    #[test]
    fn a_silent_address_no_longer_leads_to_a_machine_that_has_answered_elsewhere_since() {
        assert_eq!(machines(&[address('a', WELL), address('a', DEAD)]), [Some(0), None]);
        assert_eq!(machines(&[address('a', DEAD), address('a', WELL), address('a', WELL)]), [None, Some(1), Some(1)]);
    }

    #[test]
    fn two_addresses_of_a_machine_that_dies_stay_one_node_whichever_is_checked_first() {
        assert_eq!(machines(&[address('a', DEAD), address('a', DEAD)]), [Some(0), Some(0)]);
        assert_eq!(machines(&[address('a', DEAD), address('a', &[])]), [Some(0), Some(0)]);
    }

    #[test]
    fn an_address_leads_to_another_cluster_for_as_long_as_that_answers_even_with_errors() {
        let erring = address('x', &[Some(FailureReason::Status(500)); 3]);
        assert_eq!(machines(&[address('a', DEAD), erring, address('x', DEAD)]), [Some(0), Some(1), None]);
    }
}
