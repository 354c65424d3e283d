//! What the backend can do. Pages ask here, and never guess it from a response.

use super::failover::Features;
use super::{ApiError, ApiService};

impl ApiService {
    /// Returns whether the nodes recognise a repeated write by its idempotency key.
    pub fn repeats_writes(self) -> bool {
        self.client().uses_idempotency_keys()
    }

    /// Returns whether the nodes let users change their own account.
    pub fn offers_accounts(self) -> bool {
        self.client().features().is_some_and(|features| features.account)
    }

    /// Returns whether an administrator can take a node out of service through the cluster.
    pub(crate) fn offers_maintenance(self) -> bool {
        self.client().lists_maintenance()
    }

    /// Returns whether the nodes report any feature of the contract. Such nodes follow the contract, for instance in
    /// which lists are public.
    pub(super) fn reports_features(self) -> bool {
        self.client().features().unwrap_or_default() != Features::default()
    }

    /// Returns whether lists of vehicles contain their free seats. Such a backend also names the changes of these
    /// lists, filters reservations and tells passengers of changes. Only a list with entries shows this; until one has
    /// arrived, it is assumed of nodes that report features.
    pub(crate) fn has_seat_counts(self) -> bool {
        self.service().has_seat_counts.get().unwrap_or_else(|| self.reports_features())
    }
}

/// Returns whether a write was refused because some nodes have a version that cannot replicate it.
pub(crate) fn needs_upgrade(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { code: Some(code), .. } if code == "mixed_versions")
}
