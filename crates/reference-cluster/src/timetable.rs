//! The departures of a demonstration: a few lines on the next days, some of them nearly full. They are created through
//! the HTTP contract, by the providers and travellers of the demonstration.

use serde_json::json;

use crate::clock;
use crate::harness::client::{Client, ClientError};
use crate::traffic::{Departure, PASSENGERS, seats_of, sign_in};
use crate::wire::NewReservation;

/// The number of days with departures, from tomorrow.
const DAYS: u64 = 5;
const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;
/// How far the clocks in Quebec are behind UTC in winter. In summer, everything leaves an hour later there.
const BEHIND_UTC_MS: u64 = 5 * 60 * MINUTE_MS;

/// A line that is served once a day.
struct Line {
    provider: &'static str,
    name: &'static str,
    from: &'static str,
    to: &'static str,
    boarding_point: &'static str,
    /// In minutes after midnight.
    leaves_at: u64,
    takes_minutes: u64,
    capacity: usize,
    price: f64,
    /// The number of seats that stay free on the first day, and how many more do on each later one.
    free: (usize, usize),
}

const LINES: [Line; 3] = [
    Line {
        provider: "provider",
        name: "Rive-Nord",
        from: "Québec",
        to: "Trois-Rivières",
        boarding_point: "Gare du Palais, quai 4",
        leaves_at: 7 * 60 + 30,
        takes_minutes: 95,
        capacity: 16,
        price: 24.5,
        free: (1, 2),
    },
    Line {
        provider: "provider2",
        name: "Estrie",
        from: "Montréal",
        to: "Sherbrooke",
        boarding_point: "Gare d'autocars, porte 12",
        leaves_at: 13 * 60 + 15,
        takes_minutes: 130,
        capacity: 14,
        price: 31.0,
        free: (2, 4),
    },
    Line {
        provider: "provider",
        name: "Soirée",
        from: "Montréal",
        to: "Québec",
        boarding_point: "Gare d'autocars, porte 3",
        leaves_at: 18 * 60,
        takes_minutes: 180,
        capacity: 20,
        price: 36.75,
        free: (3, 5),
    },
];

/// Creates the departures, and books seats in them.
///
/// # Errors
/// Returns the first error of `node`.
pub async fn publish(node: &str) -> Result<(), ClientError> {
    let mut passengers = Vec::new();
    for passenger in &PASSENGERS {
        passengers.push(sign_in(node, passenger).await?);
    }
    let today = (clock::now_ms() - BEHIND_UTC_MS) / DAY_MS * DAY_MS + BEHIND_UTC_MS;
    for line in &LINES {
        let provider = Client::new(node)?.login_demo(line.provider).await?;
        for day in 0..DAYS {
            let vehicle = create(&provider, line, today + (day + 1) * DAY_MS).await?;
            let free = line.free.0 + line.free.1 * day as usize;
            let seats = seats_of(&provider, &vehicle).await?;
            for (passenger, seat) in passengers.iter().zip(seats.iter().skip(free)) {
                let wanted = NewReservation {
                    user_id: passenger.user_id.clone(),
                    provider_id: vehicle.provider_id.clone(),
                    vehicle_id: vehicle.id.clone(),
                    seat_id: seat.id.clone(),
                };
                // A rejection is normal, because a simulated traveller may have been faster.
                passenger.book(&wanted, None).await?;
            }
        }
    }
    Ok(())
}

/// Creates the departure of a line on the day that begins at `midnight_ms`.
async fn create(provider: &Client, line: &Line, midnight_ms: u64) -> Result<Departure, ClientError> {
    let leaves_ms = midnight_ms + line.leaves_at * MINUTE_MS;
    let draft = json!({
        "name": line.name,
        "capacity": line.capacity,
        "departure": line.from,
        "destination": line.to,
        "boardingPoint": line.boarding_point,
        "departureTime": clock::iso(leaves_ms),
        "arrivalTime": clock::iso(leaves_ms + line.takes_minutes * MINUTE_MS),
        "price": line.price,
        "published": true,
    });
    provider.post("/api/integrated/vehicles", &draft).await?.success()?.json()
}
