//! The name and the type of a stored value.

use std::marker::PhantomData;

use codee::string::FromToStringCodec;
use leptos::prelude::{Signal, WriteSignal};
use leptos_use_storage::use_local_storage;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::Area;
use super::keys::Owner;
use crate::api_service::decode;

/// The name of one value of type `T`, or the beginning of the names of several ([`Key::name_at`]).
pub(crate) struct Key<T = String> {
    pub area: Area,
    pub name: &'static str,
    pub owner: Owner,
    value: PhantomData<T>,
}

/// How a value is stored.
pub(crate) trait Format: Sized {
    /// Returns `None` for a text that is no such value.
    fn parse(text: &str) -> Option<Self>;
    fn to_text(&self) -> String;
}

/// A value that is stored as JSON.
pub(crate) trait Json: Serialize + DeserializeOwned {}

impl<T: Json> Format for T {
    fn parse(text: &str) -> Option<Self> {
        decode::from_text(text).ok()
    }

    fn to_text(&self) -> String {
        // This cannot fail where every key is a string.
        serde_json::to_string(self).unwrap_or_default()
    }
}

impl<T> Clone for Key<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Key<T> {}

impl<T> Key<T> {
    pub(super) const fn new(area: Area, name: &'static str, owner: Owner) -> Self {
        Self { area, name, owner, value: PhantomData }
    }

    /// Returns the key of the same value as it is stored.
    pub const fn as_text(self) -> Key {
        Key::new(self.area, self.name, self.owner)
    }

    pub const fn in_tab(self) -> Self {
        Self::new(Area::Tab, self.name, self.owner)
    }

    /// Returns whether ids follow the name.
    pub fn is_prefix(self) -> bool {
        self.name.ends_with('.')
    }

    pub fn name_at(self, id: &str) -> String {
        [self.name, id].concat()
    }

    /// Deletes the value, or those at every id.
    pub fn remove(self) {
        if self.is_prefix() { super::remove_all(self.area, self.name) } else { super::remove(self.area, self.name) }
    }

    pub fn remove_at(self, id: &str) {
        super::remove(self.area, &self.name_at(id));
    }
}

impl Key {
    /// Returns the key of the same value as a `T`.
    pub const fn typed<T: Format>(self) -> Key<T> {
        Key::new(self.area, self.name, self.owner)
    }

    /// Follows a value in `localStorage`, also when another tab changes it. Returns it, its setter, and a function that deletes it.
    pub fn watch(self) -> (Signal<String>, WriteSignal<String>, impl Fn() + Clone) {
        use_local_storage::<String, FromToStringCodec>(self.name)
    }

    pub fn read(self) -> Option<String> {
        self.read_at("")
    }

    pub fn write(self, text: &str) {
        self.write_at("", text);
    }

    pub fn read_at(self, id: &str) -> Option<String> {
        super::read(self.area, &self.name_at(id))
    }

    pub fn write_at(self, id: &str, text: &str) {
        super::write(self.area, &self.name_at(id), text);
    }
}

impl<T: Format> Key<T> {
    /// Returns `None` if nothing is stored, or nothing that can be parsed.
    pub fn read(self) -> Option<T> {
        self.read_at("")
    }

    pub fn write(self, value: &T) {
        self.write_at("", value);
    }

    pub fn read_at(self, id: &str) -> Option<T> {
        T::parse(&self.as_text().read_at(id)?)
    }

    pub fn write_at(self, id: &str, value: &T) {
        self.as_text().write_at(id, &value.to_text());
    }
}
