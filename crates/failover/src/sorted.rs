//! Sorting in little code. The sorts of slices add 4 kB of wasm for every type and comparison, and the lists here are short or
//! rarely sorted. Collecting into a `BTreeMap` or `BTreeSet` sorts too, so these are extended instead.

use std::collections::BinaryHeap;

/// Returns the items in ascending order.
pub(crate) fn sorted<T: Ord>(items: Vec<T>) -> Vec<T> {
    BinaryHeap::from(items).into_sorted_vec()
}

/// Returns the indexes of `keys` in the ascending order of their keys. Those with equal keys keep their order.
pub(crate) fn indexes_by<K: Ord>(keys: impl Iterator<Item = K>) -> impl Iterator<Item = usize> {
    sorted(keys.zip(0..).collect()).into_iter().map(|(_, index)| index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexes_with_equal_keys_keep_their_order() {
        assert_eq!(indexes_by([2, 1, 2, 0, 1].into_iter()).collect::<Vec<_>>(), [3, 1, 4, 0, 2]);
    }
}
