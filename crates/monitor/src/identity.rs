//! Which listed node is which, where the nodes do not say so themselves.

use std::collections::BTreeMap;

/// What an observer knows about a node of its list.
#[derive(Clone, Debug, Default)]
pub struct Listed<'a> {
    /// The id that it has told; `None` also for a node of another cluster, and for a second address.
    pub id: Option<&'a str>,
    /// Its address for clients, if its peers may know it by that.
    pub address: Option<String>,
    /// It has never told an id, and does not answer.
    pub is_nameless: bool,
    /// Something answers at its address, and tells no id.
    pub is_anonymous: bool,
}

/// How a report names a peer.
#[derive(Clone, Copy, Debug)]
pub struct Mention<'a> {
    pub id: Option<&'a str>,
    pub address: Option<&'a str>,
    /// The reporting node calls it faulty.
    pub is_missed: bool,
    /// It hears that peer lead.
    pub is_followed: bool,
}

/// Finds the position in the list that a report means by an id or an address.
#[derive(Debug)]
pub struct Names<'a> {
    by_id: BTreeMap<&'a str, usize>,
    /// Each position comes with whether the node there has told an id.
    by_address: BTreeMap<String, (usize, bool)>,
}

impl<'a> Names<'a> {
    pub fn new(listed: &[Listed<'a>], mentions: &[Mention<'a>]) -> Self {
        let mut names = Self { by_id: BTreeMap::new(), by_address: BTreeMap::new() };
        for (position, node) in listed.iter().enumerate() {
            if let Some(address) = &node.address {
                names.by_address.entry(address.clone()).or_insert((position, node.id.is_some()));
            }
            // The last report at an address may be that of a node which answers elsewhere.
            let is_told_elsewhere = |id: &&str| listed.iter().any(|other| !other.is_nameless && other.id == Some(id));
            if let Some(id) = node.id.filter(|id| !node.is_nameless || !is_told_elsewhere(id)) {
                names.by_id.entry(id).or_insert(position);
            }
        }

        // A node that has not answered yet has the id that the others use for its address.
        for mention in mentions {
            if let (Some(id), Some((position, false))) = (mention.id, names.at(mention.address))
                && names.id(position).is_none()
            {
                names.by_id.entry(id).or_insert(position);
            }
        }

        let mut strangers: BTreeMap<&str, bool> = BTreeMap::new();
        for mention in mentions {
            if let Some(id) = mention.id.filter(|id| !names.by_id.contains_key(id)) {
                *strangers.entry(id).or_default() |= mention.is_missed;
            }
        }
        let nameless: Vec<usize> = (0..listed.len())
            .filter(|position| listed[*position].is_nameless && names.id(*position).is_none())
            .collect();
        // A leader that is missed although it is heard has another remedy than a dead node.
        let has_hidden_leader = mentions.iter().any(|mention| {
            mention.is_missed && mention.is_followed && mention.id.is_some_and(|id| strangers.contains_key(id))
        });
        if nameless.len() == 1 || !has_hidden_leader {
            names.by_id.extend(identify(&Vec::from_iter(strangers.clone()), &nameless));
        }

        // Of several nodes that answer, one may lead, so which is which would make a difference.
        let strangers: Vec<&str> = strangers.into_keys().filter(|id| !names.by_id.contains_key(id)).collect();
        let anonymous: Vec<usize> = (0..listed.len())
            .filter(|position| listed[*position].is_anonymous && names.id(*position).is_none())
            .collect();
        if let (&[id], &[position]) = (&strangers[..], &anonymous[..]) {
            names.by_id.insert(id, position);
        }
        names
    }

    /// Returns the id of the node at this position.
    pub fn id(&self, position: usize) -> Option<&'a str> {
        self.by_id.iter().find(|(_, known)| **known == position).map(|(id, _)| *id)
    }

    /// Returns the position of a peer. Its address does not count if another id is told there, as when its proxy falls back.
    pub fn position(&self, id: Option<&str>, address: Option<&str>) -> Option<usize> {
        let by_id = id.and_then(|id| self.by_id.get(id)).copied();
        let by_address = self.at(address).filter(|(_, has_id)| id.is_none() || !has_id);
        by_id.or(by_address.map(|(position, _)| position))
    }

    fn at(&self, address: Option<&str>) -> Option<(usize, bool)> {
        self.by_address.get(address?.trim_end_matches('/')).copied()
    }
}

/// Pairs the ids that reports mention but no node has claimed with the `nameless` nodes, which have never answered. Behind a
/// proxy, addresses do not tell. Each of the `strangers` comes with whether its peers miss it.
///
/// Among equally many in the same state, which is which makes no difference. Otherwise nothing is guessed.
fn identify<Id: Copy>(strangers: &[(Id, bool)], nameless: &[usize]) -> Vec<(Id, usize)> {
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

    /// Regression test: a dead node was "cut off from the majority", because its address still answered.
    #[test]
    fn a_peer_is_not_the_node_at_its_address_if_that_tells_another_id() {
        let listed = |id, address: &str| Listed { id, address: Some(address.into()), ..Listed::default() };
        let dead = Mention { id: Some("b"), address: Some("http://b"), is_missed: true, is_followed: false };

        for (told, position) in [(None, Some(1)), (Some("a"), None)] {
            let names = Names::new(&[listed(Some("a"), "http://a"), listed(told, "http://b")], &[dead]);
            assert_eq!(names.position(dead.id, dead.address), position);
        }
    }

    #[test]
    fn the_old_report_of_a_silent_address_does_not_take_the_id_of_a_node_that_answers_elsewhere() {
        let moved = Listed { id: Some("a"), ..Listed::default() };
        let dead = Mention { id: Some("b"), address: None, is_missed: true, is_followed: false };

        let names = Names::new(&[Listed { is_nameless: true, ..moved.clone() }, moved], &[dead]);
        assert_eq!([names.id(0), names.id(1)], [Some("b"), Some("a")]);
    }

    #[test]
    fn a_node_that_answers_without_an_id_is_the_only_stranger_and_not_a_dead_one_beside_another() {
        let listed = [Listed { is_anonymous: true, ..Listed::default() }];
        let mention = |id, is_missed| Mention { id: Some(id), address: None, is_missed, is_followed: false };

        assert_eq!(Names::new(&listed, &[mention("b", true)]).id(0), Some("b"));
        assert_eq!(Names::new(&listed, &[mention("b", true), mention("c", false)]).id(0), None);
    }

    /// Regression test: the dead node "still led", and the leader behind a firewall was "down".
    #[test]
    fn of_two_silent_nodes_neither_is_guessed_to_be_a_leader_that_its_followers_miss() {
        let listed = vec![Listed { is_nameless: true, ..Listed::default() }; 2];
        let missed = |id, is_followed| Mention { id: Some(id), address: None, is_missed: true, is_followed };

        assert_eq!(Names::new(&listed, &[missed("a", false), missed("b", false)]).id(0), Some("a"));
        assert_eq!(Names::new(&listed, &[missed("a", true), missed("b", false)]).id(0), None);
        assert_eq!(Names::new(&listed[..1], &[missed("a", true)]).id(0), Some("a"));
    }
}
