//! Stable sorts for code that browsers download, here and in the application.
//!
//! A sort of `std` is compiled again for each closure. With those, the traveller's page measured 8 KB more in brotli,
//! and the whole site 22 KB. These functions share one sort, of indexes.

use std::cmp::Ordering;

/// Sorts like [`slice::sort_by`].
pub fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let order = sorted_indexes(items.len(), &|a, b| compare(&items[a], &items[b]));
    rearrange(items, order);
}

/// Sorts like [`slice::sort_by_cached_key`].
pub fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    let keys: Vec<K> = items.iter().map(key).collect();
    let order = sorted_indexes(keys.len(), &|a, b| keys[a].cmp(&keys[b]));
    rearrange(items, order);
}

fn sorted_indexes(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indexes: Vec<usize> = (0..count).collect();
    indexes.sort_by(|a, b| compare(*a, *b));
    indexes
}

/// Moves the item at `order[0]` to the front, and so on.
fn rearrange<T>(items: &mut [T], mut order: Vec<usize>) {
    for place in 0..items.len() {
        // An item that stood further to the front has been swapped away since, and `order` says where to.
        while order[place] < place {
            order[place] = order[order[place]];
        }
        items.swap(place, order[place]);
    }
}

/// Collects into a `BTreeSet` or a `BTreeMap` by inserting. Their `collect` sorts first, with another copy of the stable sort for
/// each type.
#[doc(hidden)]
pub fn collect<C: Default + Extend<T>, T>(items: impl IntoIterator<Item = T>) -> C {
    let mut collection = C::default();
    collection.extend(items);
    collection
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_stable_sort_of_std(items: Vec<(bool, bool, u8)>) {
            let mut expected = items.clone();
            expected.sort_by_key(|item| (item.0, item.1));

            let mut compared = items.clone();
            by(&mut compared, |a, b| (a.0, a.1).cmp(&(b.0, b.1)));
            assert_eq!(compared, expected);

            let mut keyed = items;
            by_key(&mut keyed, |item| (item.0, item.1));
            assert_eq!(keyed, expected);
        }
    }
}
