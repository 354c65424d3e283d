//! Which machine is which, from one list of the site to the next. This module is pure.
//!
//! A browser gives each machine an *id* for good: the address at which it first met that machine. The failover, the views
//! and everything that is stored refer to a machine by this id, so what earlier builds stored by address stays valid. If
//! the address was another machine's id already, a suffix is added, as in `/node/1/~2`.
//!
//! An entry of a list is a known machine if it has its name, else its key at the gateways, else its address.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// How many machines are remembered after they have left the list.
const MOST_FORMER: usize = 200;

/// What a list says about a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct Entry {
    /// Its base URL. Behind a proxy this is a path, which may be a mere position.
    pub address: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// What the gateways call it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gateway_key: Option<String>,
    /// The gateway's digest of the private addresses of the whole list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list_digest: Option<String>,
}

/// A machine, as it was last listed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct Machine {
    pub id: String,
    pub entry: Entry,
    /// Whether it was in the latest list.
    pub is_listed: bool,
}

/// The machines that this browser has met. Those of the latest list come first, then the others, the last to leave first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(transparent)]
pub(crate) struct Roster(Vec<Machine>);

impl Entry {
    /// Returns what identifies the machine for other browsers too: its name, else its key at the gateways, else its address.
    pub fn key(&self) -> &str {
        self.name.as_ref().or(self.gateway_key.as_ref()).unwrap_or(&self.address)
    }
}

impl Machine {
    /// Returns a machine that is known by its address alone.
    pub fn at(address: &str) -> Self {
        Self {
            id: address.to_owned(),
            entry: Entry { address: address.to_owned(), ..Entry::default() },
            is_listed: false,
        }
    }

    /// Returns whether `entry`, which has the address of this machine but neither its name nor its key, is this machine.
    fn may_be(&self, entry: &Entry) -> bool {
        match (&self.entry.list_digest, &entry.list_digest) {
            (Some(before), Some(now)) => before == now,
            // A machine is renamed in one step. If it has left before, another one has taken its place.
            _ => self.is_listed || self.entry.name.is_none() || entry.name.is_none(),
        }
    }
}

impl Roster {
    /// Takes a list of the site, and returns its machines.
    pub fn enrol(&mut self, entries: Vec<Entry>) -> Vec<Machine> {
        let mut places = vec![None; entries.len()];
        self.find(&entries, &mut places, |entry| entry.name.as_ref(), |_, _| true);
        self.find(&entries, &mut places, |entry| entry.gateway_key.as_ref(), |_, _| true);
        self.find(&entries, &mut places, |entry| Some(&entry.address), Machine::may_be);

        let mut ids = self.ids();
        let mut listed = Vec::new();
        for (entry, place) in entries.into_iter().zip(&places) {
            let id = match place {
                Some(place) => self.0[*place].id.clone(),
                None => unused_id(&entry.address, &mut ids),
            };
            listed.push(Machine { id, entry, is_listed: true });
        }

        let found: BTreeSet<usize> = places.into_iter().flatten().collect();
        let others = self.0.iter().enumerate().filter(|(place, _)| !found.contains(place));
        let former = others.take(MOST_FORMER).map(|(_, machine)| Machine { is_listed: false, ..machine.clone() });
        self.0 = listed.iter().cloned().chain(former).collect();
        listed
    }

    /// Returns the machine at an address that a user has added to the list.
    pub fn add(&mut self, address: &str) -> Machine {
        if let Some(known) = self.unlisted_at(address) {
            return known.clone();
        }

        let machine = Machine { id: unused_id(address, &mut self.ids()), ..Machine::at(address) };
        self.0.push(machine.clone());
        machine
    }

    /// Returns the machine at this address that the site does not list: one that has left, or that a user has added.
    pub fn unlisted_at(&self, address: &str) -> Option<&Machine> {
        self.0.iter().find(|machine| !machine.is_listed && machine.entry.address == address)
    }

    /// Returns the machine that has left the list, and had this name or this key at the gateways.
    pub fn former(&self, key: &str) -> Option<&Machine> {
        let had_it =
            |Entry { name, gateway_key, .. }: &Entry| [name, gateway_key].iter().any(|own| own.as_deref() == Some(key));
        self.0.iter().find(|machine| !machine.is_listed && had_it(&machine.entry))
    }

    pub fn get(&self, id: &str) -> Option<&Machine> {
        self.0.iter().find(|machine| machine.id == id)
    }

    /// Takes over what another tab has stored, and keeps the machines that it does not know.
    pub fn merge(&mut self, stored: Self) {
        let ids = stored.ids();
        let own = std::mem::replace(self, stored).0;
        self.0.extend(own.into_iter().filter(|machine| !ids.contains(&machine.id)));
    }

    /// Returns whether any machine is more than its address. Otherwise there is nothing to store.
    pub fn is_worth_storing(&self) -> bool {
        self.0.iter().any(|machine| machine.id != machine.entry.address || machine.entry.key() != machine.id)
    }

    /// Finds the place in the roster of each entry that has none yet: that of a free machine with the same `mark`.
    fn find(
        &self,
        entries: &[Entry],
        places: &mut [Option<usize>],
        mark: fn(&Entry) -> Option<&String>,
        agrees: fn(&Machine, &Entry) -> bool,
    ) {
        let taken: BTreeSet<usize> = places.iter().flatten().copied().collect();
        let mut free: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
        for (place, machine) in self.0.iter().enumerate().filter(|(place, _)| !taken.contains(place)) {
            if let Some(mark) = mark(&machine.entry) {
                free.entry(mark).or_default().push(place);
            }
        }

        for (entry, place) in entries.iter().zip(places).filter(|(_, place)| place.is_none()) {
            let candidates = mark(entry).and_then(|mark| free.remove(mark)).unwrap_or_default();
            *place = candidates.into_iter().find(|candidate| agrees(&self.0[*candidate], entry));
        }
    }

    fn ids(&self) -> BTreeSet<String> {
        self.0.iter().map(|machine| machine.id.clone()).collect()
    }
}

/// Returns an id for a new machine, and adds it to those that are `used`.
fn unused_id(address: &str, used: &mut BTreeSet<String>) -> String {
    let mut id = address.to_owned();
    let mut number = 1;
    while used.contains(&id) {
        number += 1;
        id = format!("{}/~{number}", address.trim_end_matches('/'));
    }

    used.insert(id.clone());
    id
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Enrols a list such as `Paris=/a /b` of a static host, and returns the ids.
    fn enrol(roster: &mut Roster, list: &str) -> String {
        let entry = |node: &str| {
            let (name, address) = node.split_once('=').map_or((None, node), |(name, address)| (Some(name), address));
            Entry { address: address.to_owned(), name: name.map(str::to_owned), ..Entry::default() }
        };
        ids(roster.enrol(list.split(' ').map(entry).collect()))
    }

    /// Enrols a gateway's list of these keys, whose private addresses have this digest.
    fn enrol_keys(roster: &mut Roster, keys: &str, digest: &str) -> String {
        let entry = |(position, key): (usize, &str)| Entry {
            address: format!("/{position}"),
            name: (!key.starts_with('~')).then(|| key.to_owned()),
            gateway_key: Some(key.to_owned()),
            list_digest: Some(digest.to_owned()),
        };
        ids(roster.enrol(keys.split(' ').enumerate().map(entry).collect()))
    }

    fn ids(machines: Vec<Machine>) -> String {
        machines.into_iter().map(|machine| machine.id).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_machine_keeps_its_id_while_either_its_name_or_its_address_stays() {
        let mut roster = Roster::default();
        assert_eq!(enrol(&mut roster, "/a Paris=/b /c"), "/a /b /c");
        assert_eq!(enrol(&mut roster, "Lyon=/c /d Paris=/e"), "/c /d /b");
        assert_eq!(enrol(&mut roster, "Nice=/c /a Paris=/d"), "/c /a /b");
    }

    #[test]
    fn a_new_machine_at_an_address_that_was_another_ones_gets_an_id_of_its_own() {
        let mut roster = Roster::default();
        enrol(&mut roster, "Paris=/0 Lyon=/1");
        assert_eq!(enrol(&mut roster, "Lyon=/0"), "/1");
        assert_eq!(enrol(&mut roster, "Nice=/0 Lyon=/1"), "/0/~2 /1");
        assert_eq!(enrol(&mut roster, "Nice=/0 Lyon=/1 Paris=/2"), "/0/~2 /1 /0");
    }

    #[test]
    fn behind_a_gateway_another_name_is_the_same_machine_only_if_the_addresses_have_stayed() {
        let mut roster = Roster::default();
        assert_eq!(enrol_keys(&mut roster, "~a ~b ~c", "abc"), "/0 /1 /2");
        assert_eq!(enrol_keys(&mut roster, "~c ~a", "ca"), "/2 /0");
        assert_eq!(enrol_keys(&mut roster, "Nice Paris", "ca"), "/2 /0");
        assert_eq!(enrol_keys(&mut roster, "Lille Paris", "da"), "/0/~2 /0");
    }

    #[test]
    fn the_machines_stay_when_the_gateway_is_upgraded_and_when_that_is_undone() {
        let mut roster = Roster::default();
        assert_eq!(enrol(&mut roster, "/0 Lyon=/1"), "/0 /1");
        assert_eq!(enrol_keys(&mut roster, "~a Lyon", "ab"), "/0 /1");
        assert_eq!(enrol(&mut roster, "/0 Lyon=/1"), "/0 /1");
    }

    #[test]
    fn an_address_that_a_user_adds_is_not_taken_for_the_machine_that_has_moved_away_from_it() {
        let mut roster = Roster::default();
        enrol(&mut roster, "Paris=/a");
        enrol(&mut roster, "Paris=/b");
        assert_eq!(["/a", "/a", "/c"].map(|address| roster.add(address).id), ["/a/~2", "/a/~2", "/c"]);
    }

    #[test]
    fn a_tab_takes_the_ids_that_another_one_has_given() {
        let mut first = Roster::default();
        enrol(&mut first, "Paris=/0");
        let mut second = first.clone();
        enrol(&mut first, "Lyon=/0 Paris=/1");
        enrol(&mut first, "Nice=/0 Lyon=/1 Paris=/2");

        second.merge(serde_json::from_str(&serde_json::to_string(&first).unwrap()).unwrap());
        assert_eq!(enrol(&mut second, "Nice=/0 Lyon=/1 Paris=/2"), "/0/~3 /0/~2 /0");
    }

    #[test]
    fn a_list_of_plain_addresses_is_not_stored() {
        let mut roster = Roster::default();
        enrol(&mut roster, "/a /b");
        assert!(!roster.is_worth_storing());
        enrol(&mut roster, "/a Lyon=/b");
        assert!(roster.is_worth_storing());
    }

    #[test]
    fn a_merge_keeps_the_machines_that_only_this_tab_knows() {
        let (mut own, mut stored) = (Roster::default(), Roster::default());
        enrol(&mut own, "Paris=/a /b");
        enrol(&mut stored, "Lyon=/a");

        own.merge(stored);
        assert_eq!(own.get("/a").map(|machine| machine.entry.key()), Some("Lyon"));
        assert_eq!(ids(own.0), "/a /b");
    }

    #[test]
    fn a_machine_without_a_name_that_has_left_is_found_by_the_key_of_its_gateway() {
        let mut roster = Roster::default();
        enrol_keys(&mut roster, "~a ~b", "ab");
        enrol_keys(&mut roster, "~a", "a");

        assert_eq!(["~a", "~b"].map(|key| roster.former(key).map(|machine| &*machine.id)), [None, Some("/1")]);
    }
}
