//! Sorting in little code. The sorts of slices add 4 kB of wasm for every type and comparison, and so does collecting into a
//! `BTreeMap` or `BTreeSet`. Everything here shares one sort, of indexes.

use std::cmp::Ordering;

/// Sorts like `sort_by`.
pub(crate) fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    swaps(items.len(), &|a, b| compare(&items[a], &items[b])).into_iter().zip(0..).for_each(|(a, b)| items.swap(a, b));
}

/// Sorts like `sort_by_cached_key`.
pub(crate) fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    let keys: Vec<K> = items.iter().map(key).collect();
    swaps(items.len(), &|a, b| keys[a].cmp(&keys[b])).into_iter().zip(0..).for_each(|(a, b)| items.swap(a, b));
}

/// Returns for each position in turn the one to swap it with.
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut from: Vec<usize> = (0..count).collect();
    from.sort_by(|a, b| compare(*a, *b));
    for place in 0..count {
        // An item from an earlier position has been swapped away from there.
        while from[place] < place {
            from[place] = from[from[place]];
        }
    }
    from
}

/// Collects into a map or a set by inserting.
pub(crate) fn inserted<T, C: Default + Extend<T>>(items: impl IntoIterator<Item = T>) -> C {
    let mut all = C::default();
    all.extend(items);
    all
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_stable_sort_of_slices(items: Vec<(bool, bool, u8)>) {
            let [mut expected, mut compared, mut keyed] = [(); 3].map(|()| items.clone());
            expected.sort_by_key(|item| (item.0, item.1));
            by(&mut compared, |a, b| (a.0, a.1).cmp(&(b.0, b.1)));
            by_key(&mut keyed, |item| (item.0, item.1));
            assert_eq!([&compared, &keyed], [&expected; 2]);
        }
    }
}
