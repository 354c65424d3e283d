//! The canonical form of the state: everything that determines the future behaviour of the core, without its counters
//! and records. The exhaustive search through all interleavings uses it to recognise that two paths lead to the same
//! state. Used by tests; nothing here influences a decision.
//!
//! The form is produced by a hasher that the search provides. A [`Timestamp`](super::Timestamp) is written to it as a
//! `u128` and an [`AttemptId`](super::AttemptId) as an `i128`, and nothing else in the core uses these types. The
//! hasher can therefore count times from the present and attempts from the oldest one, without a second description
//! of the core's state.
//!
//! A field that is added to the state becomes part of the form automatically, because the types derive [`Hash`]. The
//! few manual implementations destructure every field, so that the compiler reports a missing one.

use std::hash::{Hash, Hasher};

use super::Failover;

impl Failover {
    /// Feeds everything that determines the future behaviour of this core to `state`. The state of the random
    /// generator is left out: two cores that are equal otherwise may differ later through jitter.
    pub fn hash_state(&self, state: &mut impl Hasher) {
        let Self {
            policy: _,
            random: _,
            nodes,
            summary,
            current_node,
            leadership,
            operator,
            calls,
            attempts,
            attempt_ids: _,
            budgets,
            connections,
            link,
            trials_enabled,
            probes,
            page,
            outage,
            recheck,
            election,
            local_fault,
            slowness,
            membership,
            maintenance_list,
            // The timers follow from the other fields, which the audit verifies.
            timers: _,
            actions: _,
            journal: _,
            counters: _,
            revision: _,
        } = self;

        (nodes, summary, current_node, leadership, operator, calls, attempts).hash(state);
        (budgets, connections, probes, page, outage, recheck, election).hash(state);
        (link, trials_enabled, local_fault, slowness, membership, maintenance_list).hash(state);
    }
}
