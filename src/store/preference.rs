//! Stores the operator's preferred node for all tabs of the browser and across reloads. It is stored by the id of
//! its machine, because an index refers to another node after the list has changed.

use leptos::prelude::*;

use crate::api_service::{ApiService, address};
use crate::browser::storage::keys;

/// Restores the stored preference, stores later choices, and follows the choices of other tabs.
pub fn keep_preference(api: ApiService) {
    let (kept, keep, forget) = keys::PREFERRED_NODE.watch();
    let kept = Signal::derive(move || kept.with(|kept| normalised(kept)));
    // If the node has left the list, the choice is automatic.
    if let Some((index, ..)) = kept.with_untracked(|kept| api.client().find(kept)) {
        let _ = api.client().restore_preference(index);
    }
    // Only a choice made in this tab is stored. A tab whose list lacks the stored node must not forget it for all others.
    let own = StoredValue::new(preferred_url(api));
    let follow = move |kept: &String| {
        own.set_value(if api.client().find(kept).is_some() { kept.clone() } else { String::new() });
        apply(api, kept);
    };
    Effect::watch(move || kept.get(), move |kept, _, _| follow(kept), false);
    let subscription = api.client().on_change(move || {
        // This runs after every change, so it must not copy a snapshot of a thousand nodes.
        let preferred = preferred_url(api);
        if own.with_value(|own| *own == preferred) {
            return;
        }
        own.set_value(preferred.clone());
        if kept.with_untracked(|kept| *kept == preferred) {
            return;
        }
        if preferred.is_empty() {
            forget();
        } else {
            keep.set(preferred);
        }
    });
    StoredValue::new_local(subscription);
}

/// Returns the form that the addresses of nodes have in the list. Earlier versions stored them as they were typed, for example
/// with accents.
pub(crate) fn normalised(kept: &str) -> String {
    address::node_url(kept).map_or_else(|_| kept.to_owned(), |url| url.to_string())
}

/// Returns the URL of the preferred node; empty while the choice is automatic.
fn preferred_url(api: ApiService) -> String {
    api.client().preferred_url().map_or_else(String::new, |url| url.to_string())
}

/// Makes the node at `url` the preferred one. An empty `url`, or a node that has left the list, selects the automatic
/// choice.
fn apply(api: ApiService, url: &str) {
    if preferred_url(api) == url {
        return;
    }
    let preferred = api.client().find(url).is_some_and(|(index, ..)| api.switch_to_node(index).is_ok());
    if !preferred {
        api.client().clear_preference();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Stage, base};

    /// Regression test: the preferred node of an earlier version was forgotten.
    #[test]
    fn a_stored_address_with_accents_or_capitals_is_found_in_the_list() {
        assert_eq!(normalised("http://B\u{fc}cher.example:8080/"), "http://xn--bcher-kva.example:8080");
        assert_eq!((normalised("/node/0"), normalised("")), ("/node/0".to_owned(), String::new()));
    }

    #[test]
    fn the_choice_of_another_tab_is_taken_over_and_one_that_is_not_listed_clears_the_preference() {
        let api = Stage::reporting(&["{}"; 3]).api;
        for other in ["", "http://elsewhere"] {
            apply(api, &base(2));
            assert_eq!(preferred_url(api), base(2));

            apply(api, other);
            assert_eq!(preferred_url(api), "");
        }
    }
}
