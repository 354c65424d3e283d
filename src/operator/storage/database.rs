//! Stores incidents in IndexedDB, each as JSON text with its start time as the key.

use idb::{Database, DatabaseEvent, Error, Factory, ObjectStoreParams, TransactionMode};
use js_sys::{Function, Reflect};
use status_record::Incident;
use wasm_bindgen::{JsCast, JsValue};

use super::connection::Connection;
use super::format::Row;

const NAME: &str = "vcube";
const VERSION: u32 = 1;
const STORE: &str = "incidents";

/// Opens the database, and creates it if necessary.
///
/// # Errors
/// Returns an error if the browser stores nothing, because site data are blocked or in some private windows.
pub(super) async fn open() -> Result<Database, Error> {
    let mut request = Factory::new()?.open(NAME, Some(VERSION))?;
    request.on_upgrade_needed(|event| {
        // An error here also fails the request, where it is handled.
        if let Ok(database) = event.database() {
            let _ = database.create_object_store(STORE, ObjectStoreParams::new());
        }
        ask_to_keep();
    });
    request.await
}

/// Asks the browser not to delete the site's data when space runs short, or when the site was not visited for a while. Some
/// ask the user, others decide by themselves, and over plain http there is nothing to ask.
fn ask_to_keep() {
    let _ = Reflect::get(&js_sys::global(), &"navigator".into())
        .and_then(|navigator| Reflect::get(&navigator, &"storage".into()))
        .and_then(|storage| Reflect::get(&storage, &"persist".into())?.dyn_into::<Function>()?.call0(&storage));
}

/// Returns all incidents. One that cannot be parsed belongs to another version and is omitted.
pub(super) async fn load(connection: &Connection) -> Result<Vec<Incident>, Error> {
    let all = async |database: &Database| {
        let transaction = database.transaction(&[STORE], TransactionMode::ReadOnly)?;
        let texts = transaction.object_store(STORE)?.get_all(None, None)?.await?;
        transaction.await?;
        Ok(texts)
    };
    let texts = connection.run(all).await?;
    let read = |text: &JsValue| serde_json::from_str(&text.as_string()?).ok();
    Ok(texts.iter().filter_map(read).map(Row::into_incident).collect())
}

/// A part of an incident. Different tabs may change the two parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The operator's note.
    Note,
    /// Everything else.
    Events,
}

/// Stores a part of `incident`. The other part of the stored version remains.
pub(super) async fn put(connection: &Connection, incident: &Incident, part: Part) -> Result<(), Error> {
    connection.run(async |database| put_into(database, Row::of(incident), part).await).await
}

async fn put_into(database: &Database, row: Row, part: Part) -> Result<(), Error> {
    let transaction = database.transaction(&[STORE], TransactionMode::ReadWrite)?;
    let store = transaction.object_store(STORE)?;
    let key = key_of(row.incident.began_ms);
    let stored: Option<Row> =
        store.get(key.clone())?.await?.and_then(|text| serde_json::from_str(&text.as_string()?).ok());
    let merged = match (stored, part) {
        (None, _) => row,
        (Some(stored), Part::Events) => row.with_note(stored.incident.note),
        (Some(stored), Part::Note) => stored.with_note(row.incident.note),
    };
    let Ok(text) = serde_json::to_string(&merged) else { return Ok(()) };
    store.put(&JsValue::from_str(&text), Some(&key))?.await?;
    transaction.commit()?.await?;
    Ok(())
}

/// Deletes the incident with this beginning.
pub(super) async fn remove(connection: &Connection, began_ms: u64) -> Result<(), Error> {
    let delete = async |database: &Database| {
        let transaction = database.transaction(&[STORE], TransactionMode::ReadWrite)?;
        transaction.object_store(STORE)?.delete(key_of(began_ms))?.await?;
        transaction.commit()?.await?;
        Ok(())
    };
    connection.run(delete).await
}

/// Milliseconds since 1970 are far below 2^53, the limit for exact integers in JavaScript.
fn key_of(began_ms: u64) -> JsValue {
    JsValue::from_f64(began_ms as f64)
}
