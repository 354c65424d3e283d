//! Simulates a few travellers who reserve and cancel seats through the API, as activity for a demonstration.

use std::ops::Range;
use std::time::Duration;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::json;

use crate::harness::client::{Client, ClientError};
use crate::wire::NewReservation;

/// The number of travellers.
const TRAVELLERS: usize = 3;
/// The people of a demonstration, with their phone numbers. They have accounts of their own, so that their reservations
/// do not appear in the demo accounts.
pub const PASSENGERS: [(&str, &str); 20] = [
    ("Camille Lavoie", "+1 418 555 0111"),
    ("Noah Pelletier", "+1 514 555 0112"),
    ("Léa Morin", "+1 450 555 0113"),
    ("William Gauthier", "+1 418 555 0114"),
    ("Zoé Bergeron", "+1 819 555 0115"),
    ("Thomas Nguyen", "+1 514 555 0116"),
    ("Jade Fournier", "+1 418 555 0117"),
    ("Samuel Ouellet", "+1 581 555 0118"),
    ("Florence Girard", "+1 514 555 0119"),
    ("Émile Simard", "+1 819 555 0120"),
    ("Rosalie Caron", "+1 418 555 0121"),
    ("Adam Benali", "+1 438 555 0122"),
    ("Juliette Leblanc", "+1 450 555 0123"),
    ("Olivier Beaulieu", "+1 418 555 0124"),
    ("Sofia Marchetti", "+1 514 555 0125"),
    ("Félix Cloutier", "+1 819 555 0126"),
    ("Clara Dubois", "+1 418 555 0127"),
    ("Nathan Poirier", "+1 581 555 0128"),
    ("Amina Diallo", "+1 514 555 0129"),
    ("Gabriel Lefebvre", "+1 450 555 0130"),
];
/// Maximum number of reservations per traveller. The oldest one is cancelled before another is made.
const MAX_STORED: usize = 6;
/// The range of pauses between two actions of a traveller, in milliseconds: enough for the charts to show activity
/// without disturbing the user.
pub const GENTLE_MS: Range<u64> = 2_000..7_000;
/// The timeout after which a traveller switches to another node.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The number of actions after which a traveller stops, so that a forgotten demonstration does not fill the disk.
const MAX_ACTS: u32 = 20_000;

/// Reserves and cancels seats at `nodes` until each traveller has performed `MAX_ACTS` actions, with pauses from
/// `pause_ms`.
pub async fn run(nodes: Vec<String>, pause_ms: Range<u64>) {
    let travellers = (0..TRAVELLERS).map(|number| tokio::spawn(travel(nodes.clone(), pause_ms.clone(), number)));
    for traveller in travellers.collect::<Vec<_>>() {
        // If one traveller fails, the others continue.
        let _ = traveller.await;
    }
}

async fn travel(nodes: Vec<String>, pause_ms: Range<u64>, number: usize) {
    let mut chance = StdRng::seed_from_u64(number as u64);
    let mut node = number;
    let mut person: Option<Client> = None;
    for act in 0..MAX_ACTS {
        tokio::time::sleep(Duration::from_millis(chance.random_range(pause_ms.clone()))).await;
        let Some(base) = nodes.get(node % nodes.len().max(1)) else { return };
        let done = match &person {
            Some(known) => act_once(&known.at(base), &mut chance).await,
            None => sign_in(base, &PASSENGERS[number]).await.map(|known| person = Some(known)),
        };
        if let Err(error) = done {
            tracing::info!(number, act, %error, "a traveller switches to another node");
            node += 1;
            if matches!(error, ClientError::Refused { status: 401, .. }) {
                person = None;
            }
        }
    }
}

/// Signs in with a new account of a person with this name and phone number.
pub async fn sign_in(base: &str, (name, phone): &(&str, &str)) -> Result<Client, ClientError> {
    let (id, password) = (rand::random::<u32>(), format!("{:032x}", rand::random::<u128>()));
    let email = format!("traveller-{id:08x}@vcube.test");
    let mut person = Client::with_timeout(base, TIMEOUT)?;
    let account = json!({
        "email": email,
        "password": password,
        "fullName": name,
        "phone": phone,
    });
    person.post("/api/auth/register/user", &account).await?.success()?;
    person.login(&email, &password).await?;
    Ok(person)
}

/// The required fields of a departure, from this backend or an older one.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Departure {
    pub id: String,
    pub provider_id: String,
}

/// The required fields of a seat. This backend reports whether it is available, an older one whether it is reserved.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SeatInSight {
    pub id: String,
    available: Option<bool>,
    is_reserved: Option<bool>,
}

impl SeatInSight {
    fn free(&self) -> bool {
        self.available.unwrap_or(self.is_reserved == Some(false))
    }
}

/// The required fields of a reservation.
#[derive(Deserialize)]
struct Booking {
    id: String,
    status: String,
}

/// Performs one action: cancels the oldest reservation of a user who has many, or occasionally of one who has
/// several, and otherwise reserves a seat of any departure.
async fn act_once(person: &Client, chance: &mut StdRng) -> Result<(), ClientError> {
    let all: Vec<Booking> = read(person, &format!("/reservations/byUser/{}", person.user_id)).await?;
    let over = ["CANCELLED", "REJECTED"];
    let kept: Vec<Booking> = all.into_iter().filter(|booking| !over.contains(&booking.status.as_str())).collect();
    let cancels = kept.len() >= MAX_STORED || kept.len() > 1 && chance.random_bool(0.25);
    if let Some(oldest) = kept.last().filter(|_| cancels) {
        return cancel(person, &oldest.id).await;
    }
    let departures: Vec<Departure> = read(person, "/api/integrated/vehicles").await?;
    let Some(departure) = departures.choose(chance) else { return Ok(()) };
    let seats = seats_of(person, departure).await?;
    let free: Vec<&SeatInSight> = seats.iter().filter(|seat| seat.free()).collect();
    let Some(seat) = free.choose(chance) else { return Ok(()) };
    let wanted = NewReservation {
        user_id: person.user_id.clone(),
        provider_id: departure.provider_id.clone(),
        vehicle_id: departure.id.clone(),
        seat_id: seat.id.clone(),
    };
    let key = format!("{:032x}", rand::random::<u128>());
    let answer = person.book(&wanted, Some(&key)).await?;
    // A rejection is normal, because another user may have been faster. After a server error, the traveller switches
    // to another node.
    if answer.status >= 500 { answer.success().map(drop) } else { Ok(()) }
}

pub(crate) async fn seats_of(person: &Client, departure: &Departure) -> Result<Vec<SeatInSight>, ClientError> {
    read(person, &format!("/api/integrated/vehicles/{}/seats", departure.id)).await
}

async fn read<T: DeserializeOwned>(person: &Client, path: &str) -> Result<T, ClientError> {
    person.get_fresh(path).await?.success()?.json()
}

async fn cancel(person: &Client, id: &str) -> Result<(), ClientError> {
    let answer = person.put(&format!("/reservations/{id}/cancel"), &json!({})).await?;
    if matches!(answer.status, 404 | 405) {
        // An older backend does not support cancelling, only deletion.
        person.delete(&format!("/reservations/{id}")).await?.success()?;
        return Ok(());
    }
    answer.success().map(drop)
}
