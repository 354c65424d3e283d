//! The incidents of this browser in their stored form.

use leptos::prelude::*;

use super::cluster_view::Watch;
use super::incident::Incident;
use super::situation::store::SituationStore;
use crate::api_service::ApiService;
use crate::operator::Operator;
use crate::operator::storage::is_episode;

/// A handle to the incidents. It is `Copy`.
#[derive(Clone, Copy, Default)]
pub struct IncidentStore {
    operator: RwSignal<Option<Operator>>,
}

impl IncidentStore {
    /// Records incidents while the page is `visible`, until the current owner is cleaned up.
    pub fn follow(self, _: ApiService, situation: SituationStore, visible: Signal<bool>) {
        Watch::of(situation).follow_few();
        situation.operator.keep_incidents(visible);
        self.operator.set(Some(situation.operator));
    }

    /// Returns the incidents, newest first.
    pub fn incidents(self) -> Signal<Vec<Incident>> {
        Signal::derive(move || {
            let Some(operator) = self.operator.get() else { return Vec::new() };
            operator.own_incidents().iter().filter(|one| !is_episode(one.kind)).map(Incident::of).collect()
        })
    }

    /// Sets the operator's note on the incident that began at `began_ms`.
    pub fn note(self, began_ms: u64, note: &str) {
        let Some(operator) = self.operator.get_untracked() else { return };
        let incident = untrack(|| operator.own_incidents().iter().find(|one| one.stored_as == Some(began_ms)).cloned());
        if let Some(incident) = incident {
            operator.annotate(incident, note);
        }
    }
}

/// Returns the stored incidents, for test scripts.
#[cfg(feature = "test-hooks")]
pub async fn kept() -> Vec<Incident> {
    crate::operator::storage::stored().await.iter().filter(|one| !is_episode(one.kind)).map(Incident::of).collect()
}
