//! Lists that are parsed as far as possible.

use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer};
use serde_json::Value;

use crate::api_service::decode::{self, DecodeError};

/// A list received from a node. An entry that cannot be parsed is omitted and counted, so that one malformed
/// departure does not hide the others.
#[derive(Clone, Debug, PartialEq)]
pub struct Listed<T> {
    /// The entries that could be parsed, in their original order.
    pub entries: Vec<T>,
    /// `None` when every entry could be parsed.
    pub unreadable: Option<Unreadable>,
    /// Whether this page has already shown a newer state of the cluster. Happens only while every node that answers is
    /// behind.
    pub outdated: bool,
}

/// The part of a list that could not be parsed, displayed as "1 of 3 could not be read: `[1].capacity`: …".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable {
    /// The number of omitted entries, at least 1.
    pub count: usize,
    /// The number of entries in the list, including the omitted ones.
    pub total: usize,
    /// The position of the first error, starting with the index in the list, and its reason.
    pub first: DecodeError,
}

impl<T> Listed<T> {
    /// Parses each of `values` separately. `read` receives the index, but does not include it in its errors.
    pub(crate) fn read(values: &[Value], read: impl Fn(usize, &Value) -> Result<T, DecodeError>) -> Self {
        let mut listed = Self::with_capacity(values.len());
        for (index, value) in values.iter().enumerate() {
            listed.push(read(index, value), index, values.len());
        }
        listed
    }

    pub(crate) fn with_capacity(capacity: usize) -> Self {
        Self { entries: Vec::with_capacity(capacity), unreadable: None, outdated: false }
    }

    /// Adds the entry at `index` of a list with `total` entries, or counts it as unreadable.
    pub(crate) fn push(&mut self, entry: Result<T, DecodeError>, index: usize, total: usize) {
        match (entry, &mut self.unreadable) {
            (Ok(entry), _) => self.entries.push(entry),
            (Err(_), Some(unreadable)) => unreadable.count += 1,
            (Err(error), None) => {
                let first = error.within(&format!("[{index}]"));
                self.unreadable = Some(Unreadable { count: 1, total, first });
            }
        }
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Listed<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let values: Vec<Value> = Vec::deserialize(deserializer)?;
        Ok(Self::read(&values, |_, value| decode::from_value(value)))
    }
}

impl<T> Listed<T> {
    /// Returns whether the list contains an entry for which `predicate` is true; `None` when that is uncertain, because the
    /// list is incomplete or outdated.
    pub fn has(&self, predicate: impl FnMut(&T) -> bool) -> Option<bool> {
        let is_found = self.entries.iter().any(predicate);
        let may_be_omitted = !is_found && self.unreadable.is_some();
        if self.outdated || may_be_omitted { None } else { Some(is_found) }
    }

    /// Converts the entries with `convert` and keeps what is known about the list.
    pub fn map<U>(self, convert: impl FnOnce(Vec<T>) -> U) -> Partial<U> {
        let (entries, list) = self.split();
        list.map(|()| convert(entries))
    }

    /// Returns this list with the entries that `convert` derives from its own.
    pub(crate) fn with_entries<U>(self, convert: impl FnOnce(Vec<T>) -> Vec<U>) -> Listed<U> {
        Listed { entries: convert(self.entries), unreadable: self.unreadable, outdated: self.outdated }
    }

    /// Separates the entries from what is known about the list.
    pub fn split(self) -> (Vec<T>, Partial<()>) {
        let unreadable = self.unreadable.into_iter().collect();
        (self.entries, Partial { value: (), unreadable, outdated: self.outdated })
    }
}

impl Unreadable {
    /// Prefixes the error's path with the list's `name`, for answers that contain several lists.
    pub fn of(self, name: &str) -> Self {
        Self { first: self.first.within(name), ..self }
    }
}

/// A value derived from lists, together with what is known about them.
#[derive(Clone, Debug, PartialEq)]
pub struct Partial<T> {
    pub value: T,
    /// One entry for each list that could be parsed only in part.
    pub unreadable: Vec<Unreadable>,
    /// Whether this page has already shown a newer state of the cluster.
    pub outdated: bool,
}

impl<T> Partial<T> {
    /// Creates a value whose lists could be parsed completely.
    pub const fn whole(value: T) -> Self {
        Self { value, unreadable: Vec::new(), outdated: false }
    }

    /// Converts the value and keeps what is known about the lists.
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Partial<U> {
        Partial { value: convert(self.value), unreadable: self.unreadable, outdated: self.outdated }
    }
}

/// Maximum number of lists to keep. The number of possible paths is unlimited, because they contain ids.
const MAX_LISTS: usize = 20;

/// The lists whose last answer could be parsed only in part, by path.
#[derive(Debug, Default)]
pub struct UnreadableLists(Vec<(String, Unreadable)>);

impl UnreadableLists {
    /// Records the result for the list at `path`. Returns whether it differs from the previous one.
    pub fn note(&mut self, path: &str, unreadable: Option<&Unreadable>) -> bool {
        let previous = self.remove(path);

        if let Some(unreadable) = unreadable {
            if self.0.len() == MAX_LISTS {
                self.0.remove(0);
            }

            self.0.push((path.to_owned(), unreadable.clone()));
        }
        previous.as_ref() != unreadable
    }

    fn remove(&mut self, path: &str) -> Option<Unreadable> {
        let index = self.0.iter().position(|(known, _)| known == path)?;
        let (_, unreadable) = self.0.remove(index);
        Some(unreadable)
    }

    /// Returns the lists; the one received last is at the end.
    pub fn lists(&self) -> &[(String, Unreadable)] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[derive(Debug, Deserialize, PartialEq)]
    struct Thing {
        id: u32,
    }

    fn read(value: Value) -> Result<Listed<Thing>, DecodeError> {
        decode::from_value(&value)
    }

    #[test]
    fn a_bad_entry_is_left_out_counted_and_named() {
        let listed = read(json!([{ "id": 1 }, { "id": "one" }, null, { "id": 2 }]));
        let Ok(Listed { entries, unreadable: Some(unreadable), .. }) = listed else { panic!("{listed:?}") };
        assert_eq!(entries, [Thing { id: 1 }, Thing { id: 2 }]);
        assert_eq!((unreadable.count, unreadable.total), (2, 4));
        assert_eq!(unreadable.first.path, "[1].id");
        assert!(unreadable.first.why.contains("one"), "{unreadable:?}");
    }

    #[test]
    fn a_valid_list_has_nothing_unreadable_and_null_is_an_empty_one() {
        assert_eq!(
            read(json!([{ "id": 1 }])),
            Ok(Listed { entries: vec![Thing { id: 1 }], unreadable: None, outdated: false })
        );
        assert_eq!(read(json!(null)), Ok(Listed { entries: Vec::new(), unreadable: None, outdated: false }));
    }

    #[test]
    fn map_keeps_the_unreadable_entries_and_of_names_their_list() {
        let made = read(json!([{ "id": 1 }, {}, { "id": 2 }])).map(|listed| listed.map(|things| things.len()));
        let Ok(Partial { value: 2, unreadable, .. }) = made else { panic!("{made:?}") };
        let [unreadable] = &unreadable[..] else { panic!("{unreadable:?}") };
        assert_eq!((unreadable.count, unreadable.total, unreadable.first.path.as_str()), (1, 3, "[1]"));
        assert_eq!(unreadable.clone().of("/api/things").first.path, "/api/things[1]");
        assert_eq!(read(json!([])).map(|listed| listed.map(|things| things.len())), Ok(Partial::whole(0)));
    }

    #[test]
    fn a_value_that_is_no_list_is_an_error() {
        let error = read(json!({ "content": [] })).err().unwrap_or_default();
        assert_eq!(error.to_string(), "{…}, where a list was expected");
    }

    #[test]
    fn note_reports_each_change_of_the_unreadable_entries() {
        let some = |count| Unreadable { count, total: 3, first: DecodeError::default() };
        let mut lists = UnreadableLists::default();
        assert!(!lists.note("/a", None));
        assert!(lists.note("/a", Some(&some(1))) && !lists.note("/a", Some(&some(1))));
        assert!(lists.note("/a", Some(&some(2))) && lists.note("/b", Some(&some(1))));
        assert_eq!(lists.lists().iter().map(|(path, _)| path.as_str()).collect::<Vec<_>>(), ["/a", "/b"]);
        assert!(lists.note("/a", None) && lists.lists().len() == 1);
        assert!((0..100).all(|number| lists.note(&number.to_string(), Some(&some(1)))));
        assert_eq!(lists.lists().len(), MAX_LISTS);
    }

    #[test]
    fn only_a_current_list_proves_that_it_has_an_entry_and_only_a_whole_one_that_it_has_none() {
        let has_1_and_2 = |listed: Listed<Thing>| [1, 2].map(|id| listed.has(|thing| thing.id == id));
        let whole = || read(json!([{ "id": 1 }])).unwrap();

        assert_eq!(has_1_and_2(whole()), [Some(true), Some(false)]);
        assert_eq!(has_1_and_2(read(json!([{ "id": 1 }, {}])).unwrap()), [Some(true), None]);
        assert_eq!(has_1_and_2(Listed { outdated: true, ..whole() }), [None, None]);
    }

    #[test]
    fn what_is_made_of_an_outdated_list_is_outdated() {
        let outdated = Listed { outdated: true, ..read(json!([{}])).unwrap() };

        let made = outdated.with_entries(|things| things).map(|things| things.len()).map(|count| count + 1);
        assert_eq!((made.value, made.outdated, made.unreadable.len()), (1, true, 1));
    }
}
