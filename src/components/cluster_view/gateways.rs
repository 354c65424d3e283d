//! What gateways that cannot be reached add to the situation of the nodes.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::situation::Kind;
use crate::situation::words::gateways_lost;

/// A handle to the gateways that cannot be reached. It is `Copy`.
#[derive(Clone, Copy)]
pub(crate) struct LostGateways {
    sentence: Memo<Option<String>>,
    nodes: Memo<Kind>,
}

impl LostGateways {
    /// Follows the gateways until the current owner is cleaned up. `nodes` is the situation without them.
    pub fn follow(api: ApiService, nodes: Memo<Kind>) -> Self {
        let lost = RwSignal::new(api.client().unreachable_gateways());
        StoredValue::new_local(api.client().on_change(move || {
            let found = api.client().unreachable_gateways();
            if lost.try_with_untracked(|lost| *lost != found) == Some(true) {
                lost.set(found);
            }
        }));
        let sentence =
            Memo::new(move |_| lost.with(|lost| gateways_lost(lost)).filter(|_| nodes.get() != Kind::Offline));
        Self { sentence, nodes }
    }

    /// Returns the sentence that names them. There is none while nothing can be reached, because the cause may be this
    /// device.
    pub fn sentence(self) -> Option<String> {
        self.sentence.get()
    }

    /// Returns whether they are all that is wrong.
    pub fn are_the_only_trouble(self) -> bool {
        self.nodes.get() == Kind::Ok && self.sentence.with(Option::is_some)
    }

    /// Returns the situation of nodes and gateways together.
    pub fn kind(self) -> Kind {
        if self.are_the_only_trouble() { Kind::Degraded } else { self.nodes.get() }
    }
}
