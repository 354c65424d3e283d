//! Details that cost a request for each id, such as the seats of every departure in a list.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::join_all;
use leptos::prelude::*;

use crate::api_service::{ApiError, Call};

/// Maximum number of ids about which a page asks at once. This leaves some of the browser's six connections free for a
/// reservation.
pub const AT_A_TIME: usize = 3;

/// The values that have been looked up, by id; `None` for an id that the nodes refuse. A handle, which is `Copy`.
///
/// Reading tracks nothing, and finds nothing once the page is closed.
pub(crate) struct Lookup<V>(RwSignal<BTreeMap<String, Option<V>>>);

impl<V> Clone for Lookup<V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<V> Copy for Lookup<V> {}

impl<V: Send + Sync + 'static> Default for Lookup<V> {
    fn default() -> Self {
        Self(RwSignal::default())
    }
}

impl<V: Send + Sync + 'static> Lookup<V> {
    /// Requests the values of `ids`, each once and a few at a time. An id whose request fails stays as it is.
    pub async fn load(self, mut ids: Vec<&str>, fetch: impl Fn(&str) -> Call<V>) {
        let mut seen = BTreeSet::new();
        ids.retain(|id| seen.insert(*id));
        for some in ids.chunks(AT_A_TIME) {
            let answers = join_all(some.iter().map(|id| fetch(id))).await;
            let found = some.iter().zip(answers).filter_map(|(id, answer)| match answer {
                Ok(value) => Some(((*id).to_owned(), Some(value))),
                Err(ApiError::Refused { .. }) => Some(((*id).to_owned(), None)),
                Err(_) => None,
            });
            if self.0.try_update(|known| known.extend(found)).is_none() {
                return;
            }
        }
    }

    /// Reads the value of `id`, if it has one.
    pub fn with<R>(self, id: &str, read: impl FnOnce(&V) -> Option<R>) -> Option<R> {
        self.0.try_with_untracked(|known| read(known.get(id)?.as_ref()?)).flatten()
    }

    /// Returns whether the nodes have answered about `id`.
    pub fn knows(self, id: &str) -> bool {
        self.0.try_with_untracked(|known| known.contains_key(id)) == Some(true)
    }

    /// Returns whether the nodes have said that `id` does not exist, or that the user may not see it.
    pub fn is_gone(self, id: &str) -> bool {
        self.knows(id) && self.with(id, |_| Some(())).is_none()
    }

    /// Forgets the values that may have changed.
    pub fn forget(self, may_have_changed: impl Fn(&V) -> bool) {
        self.0.try_update(|known| known.retain(|_, value| !value.as_ref().is_some_and(&may_have_changed)));
    }

    /// Makes the present effect run again when values arrive.
    pub fn track(self) {
        self.0.track();
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use futures_executor::block_on;

    use super::*;

    #[test]
    fn a_lookup_asks_once_for_each_id_and_tells_a_refusal_from_a_failure() {
        let owner = Owner::new();
        let (lengths, asked) = (owner.with(Lookup::default), RefCell::new(Vec::new()));
        block_on(lengths.load(vec!["one", "gone", "one", "down", "three"], |id| {
            asked.borrow_mut().push(id.to_owned());
            Box::pin(std::future::ready(match id {
                "gone" => Err(ApiError::Refused { status: 404, code: None, message: None }),
                "down" => Err(ApiError::NoLeader),
                _ => Ok(id.len()),
            }))
        }));
        assert_eq!(asked.take(), ["one", "gone", "down", "three"]);
        let state = |id| (lengths.with(id, |length| Some(*length)), lengths.knows(id), lengths.is_gone(id));
        assert_eq!(
            ["three", "gone", "down"].map(state),
            [(Some(5), true, false), (None, true, true), (None, false, false)]
        );
        owner.cleanup();
        assert_eq!(state("three"), (None, false, false));
    }

    #[test]
    fn a_lookup_forgets_only_the_values_that_may_have_changed() {
        let owner = Owner::new();
        let lengths: Lookup<usize> = owner.with(Lookup::default);
        block_on(lengths.load(vec!["one", "three", "gone"], |id| {
            let refused = ApiError::Refused { status: 404, code: None, message: None };
            Box::pin(std::future::ready(if id == "gone" { Err(refused) } else { Ok(id.len()) }))
        }));
        let known = owner.with(|| {
            Memo::new(move |_| {
                lengths.track();
                ["one", "three", "gone"].map(|id| lengths.knows(id))
            })
        });
        assert_eq!(known.get_untracked(), [true; 3]);

        lengths.forget(|length| *length == 3);
        assert_eq!(known.get_untracked(), [false, true, true]);
    }

    #[test]
    fn a_lookup_asks_for_three_ids_at_a_time_and_for_no_more_once_its_page_is_closed() {
        let owner = Owner::new();
        let (lengths, asked) = (owner.with(Lookup::default), RefCell::new(String::new()));
        owner.cleanup();

        block_on(lengths.load(vec!["a", "b", "c", "d"], |id| {
            asked.borrow_mut().push_str(id);
            Box::pin(std::future::ready(Ok(id.len())))
        }));
        assert_eq!(asked.take(), "abc");
    }
}
