//! Keeps the roster of the directory equal to the stored one, so that a machine has the same id in all tabs and on later visits.

use std::cell::RefCell;

use leptos::prelude::untrack;

use crate::browser::storage::{Format as _, Json, keys};
use crate::config::roster::Roster;
use crate::config::topology;

impl Json for Roster {}

/// What was stored when this tab last read or wrote it.
#[derive(Default)]
struct Stored {
    text: Option<String>,
    /// `None` if there was no text, or one that is no roster.
    roster: Option<Roster>,
}

thread_local! {
    static STORED: RefCell<Stored> = RefCell::default();
}

/// Learns the ids that other tabs have given. Unless the stored text has changed, it is not parsed and nobody is notified.
pub fn catch_up() {
    let text = keys::MACHINES.read();
    if STORED.with_borrow(|stored| stored.text == text) {
        return;
    }

    let roster = text.as_deref().and_then(Roster::parse);
    STORED.set(Stored { text, roster: roster.clone() });
    if let Some(roster) = roster {
        topology::change(|directory| directory.remember(roster));
    }
}

/// Stores the roster if it has changed.
pub fn store() {
    let is_new = |roster: &Roster| {
        STORED
            .with_borrow(|stored| stored.roster.as_ref().map_or_else(|| roster.is_worth_storing(), |old| old != roster))
    };
    let new = untrack(|| topology::with(|directory| is_new(directory.roster()).then(|| directory.roster().clone())));
    let Some(roster) = new else { return };

    let text = roster.to_text();
    keys::MACHINES.write(&text);
    // A storage that is full keeps its old text, and the next call tries again.
    if keys::MACHINES.read().as_ref() == Some(&text) {
        STORED.set(Stored { text: Some(text), roster: Some(roster) });
    }
}
