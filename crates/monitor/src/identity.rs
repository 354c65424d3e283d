//! Which listed node is which, where the nodes do not say so themselves.

use crate::majority;

/// Returns for each node whether it names another cluster than most of those that name one. A gateway goes by this; in a page,
/// the failover has decided already, because it must not send the token there.
pub fn of_other_cluster(cluster_ids: &[Option<&str>]) -> Vec<bool> {
    let named = || cluster_ids.iter().flatten();
    let ours = named().find(|id| named().filter(|other| other == id).count() >= majority(named().count()));
    cluster_ids.iter().map(|id| ours.is_some() && id.is_some() && id.as_ref() != ours).collect()
}

/// Pairs the ids that reports mention but no node has claimed with the `nameless` nodes, which have never answered. Behind a
/// proxy, addresses do not tell. Each of the `strangers` comes with whether its peers miss it.
///
/// Among equally many in the same state, which is which makes no difference. Otherwise nothing is guessed.
pub fn identify<Id: Copy>(strangers: &[(Id, bool)], nameless: &[usize]) -> Vec<(Id, usize)> {
    let any_is_missed = strangers.iter().any(|(_, is_missed)| *is_missed);
    let alike = strangers.iter().filter(|(_, is_missed)| *is_missed == any_is_missed).map(|(id, _)| *id);
    if alike.clone().count() != nameless.len() {
        return Vec::new();
    }
    alike.zip(nameless.iter().copied()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: after a reload, a node that only its peers reached counted as down, and also as a spare one.
    #[test]
    fn a_node_that_has_never_answered_has_the_id_that_is_left_over_whether_it_runs_or_not() {
        for is_missed in [false, true] {
            assert_eq!(identify(&[("c", is_missed)], &[2]), [("c", 2)]);
            assert_eq!(identify(&[("b", is_missed), ("c", is_missed)], &[1, 2]), [("b", 1), ("c", 2)]);
        }
        assert_eq!(identify(&[("unlisted", false), ("c", true)], &[2]), [("c", 2)]);
        assert_eq!(identify(&[("b", false), ("c", true)], &[1, 2]), []);
        assert_eq!(identify(&[("b", false), ("c", false)], &[2]), []);
    }

    #[test]
    fn a_node_is_foreign_only_against_a_majority_of_those_that_name_a_cluster() {
        assert_eq!(of_other_cluster(&[Some("a"), Some("b"), None, Some("a")]), [false, true, false, false]);
        assert_eq!(of_other_cluster(&[Some("a"), Some("b"), None]), [false; 3]);
    }
}
