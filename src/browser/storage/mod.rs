//! Access to the browser's storage. It may be disabled or full, or throw an exception. Values are then not stored,
//! which is not an error.
//!
//! `keys` lists everything that is stored, and the application reads and writes through those keys.

mod key;
pub(crate) mod keys;
mod tests;

pub(crate) use key::{Format, Json, Key};

/// The storage area of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Area {
    /// `localStorage`, which persists until the user clears it. Used for settings.
    Local,
    /// `sessionStorage`, which ends with the tab. Used for the session.
    Tab,
}

/// The storage as the session's state machine sees it.
pub(crate) trait Storage {
    fn read(&self, key: Key) -> Option<String>;
    fn write(&self, key: Key, value: &str);
    /// Deletes the value at `id`, or without one every value of the key.
    fn remove(&self, key: Key, id: Option<&str>);
}

impl dyn Storage + '_ {
    pub fn get<T: Format>(&self, key: Key<T>) -> Option<T> {
        T::parse(&self.read(key.as_text())?)
    }

    pub fn set<T: Format>(&self, key: Key<T>, value: &T) {
        self.write(key.as_text(), &value.to_text());
    }
}

pub(crate) struct Browser;

impl Storage for Browser {
    fn read(&self, key: Key) -> Option<String> {
        key.read()
    }

    fn write(&self, key: Key, value: &str) {
        key.write(value);
    }

    fn remove(&self, key: Key, id: Option<&str>) {
        match id {
            Some(id) => key.remove_at(id),
            None => key.remove(),
        }
    }
}

fn storage(area: Area) -> Option<web_sys::Storage> {
    let window = web_sys::window()?;
    // Both `Err` (access refused) and `Ok(None)` (not available) mean that there is no storage.
    match area {
        Area::Local => window.local_storage(),
        Area::Tab => window.session_storage(),
    }
    .ok()
    .flatten()
}

/// Returns the value stored under `key`; `None` when there is none or the storage is not available.
pub fn read(area: Area, key: &str) -> Option<String> {
    storage(area)?.get_item(key).ok().flatten()
}

/// Stores `value` under `key`, if the storage allows it.
pub fn write(area: Area, key: &str, value: &str) {
    if let Some(storage) = storage(area) {
        let _ = storage.set_item(key, value);
    }
}

/// Deletes all values whose keys begin with `prefix`.
pub fn remove_all(area: Area, prefix: &str) {
    let Some(storage) = storage(area) else { return };
    let length = storage.length().unwrap_or_default();
    let keys: Vec<String> = (0..length).filter_map(|index| storage.key(index).ok().flatten()).collect();
    keys.iter().filter(|key| key.starts_with(prefix)).for_each(|key| {
        let _ = storage.remove_item(key);
    });
}

/// Deletes the value stored under `key`.
pub fn remove(area: Area, key: &str) {
    if let Some(storage) = storage(area) {
        let _ = storage.remove_item(key);
    }
}
