//! The beginning of a long list, and the button that displays more of it.

use leptos::prelude::*;

use crate::i18n::common::common;

/// How many entries of a list are displayed.
#[derive(Clone, Copy)]
pub struct Excerpt {
    limit: RwSignal<usize>,
    step: usize,
}

impl Excerpt {
    /// Displays up to `step` entries, and as many more with each click on the button.
    pub fn new(step: usize) -> Self {
        Self { limit: RwSignal::new(step), step }
    }

    /// Returns the displayed ones of all entries.
    pub fn of<'a, T: Clone + 'a>(self, all: impl IntoIterator<Item = &'a T>) -> Vec<T> {
        all.into_iter().take(self.limit.get()).cloned().collect()
    }

    /// Returns the highest number of displayed entries. It is read without tracking and exists after the list has gone.
    pub fn limit_untracked(self) -> usize {
        self.limit.try_get_untracked().unwrap_or(self.step)
    }

    /// Displays at least `limit` entries.
    pub(crate) fn extend_to(self, limit: usize) {
        if limit > self.limit_untracked() {
            self.limit.set(limit);
        }
    }

    /// Renders the button that displays more of a list with `count` entries. It is hidden when all are displayed. Its test
    /// hook is `id`.
    pub fn button(self, id: &'static str, count: impl Fn() -> usize + Send + Sync + 'static) -> impl IntoView {
        self.button_then(id, count, || ())
    }

    /// Renders the button like [`button`](Self::button). `then` is called after each click.
    pub fn button_then(
        self,
        id: &'static str,
        count: impl Fn() -> usize + Send + Sync + 'static,
        then: impl Fn() + 'static,
    ) -> impl IntoView {
        let left = Memo::new(move |_| count().saturating_sub(self.limit.get()));
        let more = move |_| {
            self.limit.update(|limit| *limit += self.step);
            then();
        };
        view! {
            <p hidden=move || left.get() == 0>
                <button type="button" class="btn btn-small" data-testid=id on:click=more>
                    {move || common().show_more.number(left.get() as u64)}
                </button>
            </p>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_excerpt_is_the_beginning_of_a_list_and_never_becomes_shorter() {
        Owner::new().with(|| {
            let (excerpt, all) = (Excerpt::new(2), [1, 2, 3, 4, 5]);
            assert_eq!(excerpt.of(&all), [1, 2]);

            excerpt.extend_to(4);
            excerpt.extend_to(3);
            assert_eq!(excerpt.of(&all), [1, 2, 3, 4]);
        });
    }
}
