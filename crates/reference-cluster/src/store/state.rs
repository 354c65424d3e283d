//! The replicated state, and how log entries change it.
//!
//! [`State::apply`] is deterministic: the proposer creates all times, ids, salts and hashes and includes them in the
//! entry.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::entry::{Account, Action, Bootstrap, Caller, ClusterIdentity, Command, Proposal, RequestKey, Rider};
use super::keys::KeyTable;
use super::maintenance::Roster;
use super::recent::Recent;
use super::tickets::TicketRecord;
use super::trial::{Subscriptions, Trial, TrialAction};
use crate::clock;
use crate::wire::{self, ReservationStatus, Role, VehicleDraft};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct VehicleRecord {
    pub vehicle: wire::Vehicle,
    pub seats: Vec<SeatRecord>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SeatRecord {
    pub id: String,
    pub label: String,
    /// The committed reservation that occupies the seat.
    pub reservation: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReservationRecord {
    pub id: String,
    pub user_id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
    pub status: ReservationStatus,
    pub created_ms: u64,
}

impl ReservationRecord {
    /// Returns the reservation with the name and phone number in the account of `passenger`.
    fn view(&self, passenger: Option<&Account>) -> wire::Reservation {
        wire::Reservation {
            id: self.id.clone(),
            user_id: self.user_id.clone(),
            provider_id: self.provider_id.clone(),
            vehicle_id: self.vehicle_id.clone(),
            seat_id: self.seat_id.clone(),
            status: self.status,
            created_at: clock::iso(self.created_ms),
            passenger_name: passenger.map(|account| account.name.clone()),
            passenger_phone: passenger.and_then(|account| account.phone.clone()),
        }
    }
}

/// The effect of an entry, for statistics. A repeated reply has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Effect {
    #[default]
    Nothing,
    Reserved,
    Other,
    /// An action within a performance test.
    Tried,
}

/// The HTTP response to an entry.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Reply {
    pub status: u16,
    pub body: Value,
    pub effect: Effect,
}

impl Reply {
    pub(super) fn done(status: u16, body: impl Serialize, effect: Effect) -> Self {
        match serde_json::to_value(body) {
            Ok(body) => Self { status, body, effect },
            Err(error) => {
                tracing::error!(%error, "an answer cannot be written as JSON");
                Self::refused(500, "internal", "This node failed.")
            }
        }
    }

    /// Creates a successful reply that does not count towards the throughput.
    pub(super) fn quiet(body: Value) -> Self {
        Self { status: 200, body, effect: Effect::Nothing }
    }

    pub fn refused(status: u16, error: &str, message: &str) -> Self {
        Self { status, body: json!({ "error": error, "message": message }), effect: Effect::Nothing }
    }
}

/// Why an action is rejected: status, `error` and `message`.
pub(super) type Refusal = (u16, &'static str, &'static str);

const NO_SUCH_ACCOUNT: Refusal = (401, "unauthorized", "There is no such account.");
const NO_SUCH_VEHICLE: Refusal = (404, "not_found", "There is no such vehicle.");
const NO_SUCH_RESERVATION: Refusal = (404, "not_found", "There is no such reservation.");
const ID_TAKEN: Refusal = (409, "id_taken", "There is something else under this id.");
const NOT_YOURS: Refusal = (403, "forbidden", "This is not yours to change.");

/// The complete replicated state.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct State {
    pub identity: Option<ClusterIdentity>,
    pub accounts: BTreeMap<String, Account>,
    /// Account ids by lower-case e-mail address.
    pub emails: BTreeMap<String, String>,
    pub vehicles: BTreeMap<String, VehicleRecord>,
    pub reservations: BTreeMap<String, ReservationRecord>,
    #[serde(default)]
    pub recent: Recent,
    /// The running performance test or the last one.
    #[serde(default)]
    pub trial: Option<Box<Trial>>,
    #[serde(default)]
    pub subscriptions: Option<Subscriptions>,
    keys: KeyTable,
    /// By the id of the reservation.
    #[serde(default)]
    pub(super) tickets: BTreeMap<String, TicketRecord>,
    /// The departures that were called off and have not been put on sale since, by the id of the vehicle.
    #[serde(default)]
    pub(crate) called_off: BTreeMap<String, wire::CallOff>,
    #[serde(default)]
    pub(crate) roster: Roster,
    /// When an account was given its temporary password, in epoch milliseconds.
    #[serde(default)]
    pub(super) temporary_since_ms: BTreeMap<String, u64>,
}

impl State {
    /// Applies the entry at `index` of the log. The same entries in the same order result in the same state and the
    /// same replies on every node. Limits on sizes and texts are not checked here, but before an entry is proposed:
    /// see [`checks`](super::checks).
    pub fn apply(&mut self, index: u64, command: Command) -> Reply {
        self.apply_proposal(index, command.into())
    }

    /// Applies a command like [`State::apply`], together with its rider.
    pub(super) fn apply_proposal(&mut self, index: u64, Proposal { command, rider }: Proposal) -> Reply {
        if let Action::InTrial { test, action } = command.action {
            return self.in_trial(index, &test, Command { action: *action, ..command });
        }
        let owner = command.key_owner();
        if let Some(key) = &command.key
            && let Some(earlier) = self.earlier_reply(&owner, key)
        {
            return earlier;
        }
        let vehicle = self.vehicle_of(&command.action);
        let reply = self
            .act(index, command.at_ms, command.by.as_ref(), command.action, rider)
            .unwrap_or_else(|(status, error, message)| Reply::refused(status, error, message));
        if let Some(id) = vehicle.filter(|id| self.vehicles.get(id).is_none_or(|record| record.vehicle.published)) {
            self.called_off.remove(&id);
        }
        if let Some(key) = command.key {
            self.keys.keep(command.at_ms, owner, key, &reply);
        }
        reply
    }

    /// Returns the id of the vehicle that `action` may change, itself or in its seats.
    pub(super) fn vehicle_of(&self, action: &Action) -> Option<String> {
        match action {
            Action::CreateVehicle { id, .. }
            | Action::UpdateVehicle { id, .. }
            | Action::DeleteVehicle { id }
            | Action::SetPublished { id, .. } => Some(id.clone()),
            Action::Reserve { wanted, .. } => Some(wanted.vehicle_id.clone()),
            Action::CancelReservation { id } | Action::DeleteReservation { id } => {
                self.reservations.get(id).map(|record| record.vehicle_id.clone())
            }
            Action::Bootstrap(_)
            | Action::Register(_)
            | Action::UpdateAccount { .. }
            | Action::SetPassword { .. }
            | Action::InTrial { .. }
            | Action::Trial(_)
            | Action::Maintenance(_)
            | Action::Subscribe(_) => None,
        }
    }

    /// Returns the reply to the earlier request of `owner` with this idempotency key.
    pub fn earlier_reply(&self, owner: &str, key: &RequestKey) -> Option<Reply> {
        let known = self.keys.find(owner, &key.key)?;
        if known.fingerprint != key.fingerprint {
            return Some(Reply::refused(
                422,
                "key_reused",
                "This Idempotency-Key was used for another request; make a new one.",
            ));
        }
        Some(Reply { status: known.status, body: known.body.clone(), effect: Effect::Nothing })
    }

    /// Returns the reservation as everybody sees it who may see it.
    pub fn reservation_view(&self, record: &ReservationRecord) -> wire::Reservation {
        record.view(self.accounts.get(&record.user_id))
    }

    /// Returns the account with this e-mail address, regardless of case.
    pub fn account_by_email(&self, email: &str) -> Option<&Account> {
        self.accounts.get(self.emails.get(&email.trim().to_lowercase())?)
    }

    fn act(
        &mut self,
        index: u64,
        at_ms: u64,
        by: Option<&Caller>,
        action: Action,
        rider: Option<Rider>,
    ) -> Result<Reply, Refusal> {
        match action {
            Action::Bootstrap(start) => self.bootstrap(*start),
            Action::Register(account) => self.register(*account),
            Action::CreateVehicle { id, draft } => self.create_vehicle(self.known(by)?, id, *draft),
            Action::UpdateVehicle { id, draft } => self.update_vehicle(self.known(by)?, &id, *draft),
            Action::DeleteVehicle { id } => self.delete_vehicle(self.known(by)?, &id),
            Action::SetPublished { id, published } => {
                let record = self.own_vehicle(self.known(by)?, &id)?;
                record.vehicle.published = published;
                let reply = Reply::done(200, &record.vehicle, Effect::Other);
                if let Some(Rider::CallOff(call_off)) = rider {
                    self.call_off(&id, &call_off);
                }
                Ok(reply)
            }
            Action::Reserve { id, wanted } => {
                let by = self.known(by)?;
                if let Some(Rider::Terms(expected)) = &rider
                    && let Some(refusal) = self.changed_terms(&wanted.vehicle_id, expected)
                {
                    return Ok(refusal);
                }
                let reply = self.reserve(at_ms, by, id.clone(), *wanted)?;
                if let Some(record) = self.reservations.get(&id) {
                    self.recent.committed(index, record);
                }
                // Entries of earlier versions have no rider. Some nodes know them only from a snapshot, so none records
                // their terms.
                let ticket = rider.and_then(|_| self.record_terms(&id));
                Ok(ticket.map_or(reply, |ticket| Reply::done(201, ticket, Effect::Reserved)))
            }
            Action::CancelReservation { id } => self.cancel(self.known(by)?, &id),
            Action::DeleteReservation { id } => self.delete_reservation(self.known(by)?, &id),
            Action::UpdateAccount { name, phone } => {
                let account = self.own_account(by)?;
                (account.name, account.phone) = (name, phone);
                Ok(Reply::done(200, account.own_view(), Effect::Other))
            }
            Action::SetPassword { password_hash } => {
                let replacement = if let Some(Rider::Password(replacement)) = rider { Some(replacement) } else { None };
                self.set_password(at_ms, by, password_hash, replacement)
            }
            // These are handled in `apply`, because they have separate idempotency keys.
            Action::InTrial { .. } => Err((400, "invalid", "A performance test cannot hold another one.")),
            Action::Trial(action) => {
                if matches!(*action, TrialAction::Start { .. } | TrialAction::Stop) {
                    self.researcher(by)?;
                }
                Ok(self.trial_action(at_ms, *action, rider))
            }
            Action::Maintenance(change) => self.change_roster(at_ms, by, change),
            Action::Subscribe(wanted) => {
                self.researcher(by)?;
                Ok(self.set_subscriptions(at_ms, wanted))
            }
        }
    }

    /// Returns the caller if an account with this id and role exists. The handlers verify tokens; this check is for
    /// proposals that bypassed them.
    pub(super) fn known<'a>(&self, by: Option<&'a Caller>) -> Result<&'a Caller, Refusal> {
        let caller = by.ok_or((401, "unauthorized", "Sign in first."))?;
        match self.accounts.get(&caller.id) {
            Some(account) if account.role == caller.role => Ok(caller),
            Some(_) => Err((403, "forbidden", "Your role does not allow this.")),
            None => Err(NO_SUCH_ACCOUNT),
        }
    }

    fn own_account(&mut self, by: Option<&Caller>) -> Result<&mut Account, Refusal> {
        let id = &self.known(by)?.id;
        self.accounts.get_mut(id).ok_or(NO_SUCH_ACCOUNT)
    }

    fn researcher(&self, by: Option<&Caller>) -> Result<(), Refusal> {
        let caller = self.known(by)?;
        let may = matches!(caller.role, Role::Admin | Role::Researcher);
        if may { Ok(()) } else { Err((403, "forbidden", "Your role does not allow this.")) }
    }

    fn bootstrap(&mut self, start: Bootstrap) -> Result<Reply, Refusal> {
        if self.identity.is_none() {
            self.identity = Some(start.identity);
            for account in start.accounts {
                self.register(account)?;
            }
            for vehicle in start.vehicles {
                let seats = seats(&vehicle.id, 0, vehicle.capacity);
                self.vehicles.insert(vehicle.id.clone(), VehicleRecord { vehicle, seats });
            }
        }
        Ok(Reply::done(200, json!({ "success": true }), Effect::Other))
    }

    fn register(&mut self, account: Account) -> Result<Reply, Refusal> {
        let email = account.email.trim().to_lowercase();
        if self.emails.contains_key(&email) {
            return Ok(Reply {
                status: 409,
                body: json!({
                    "success": false,
                    "error": "email_taken",
                    "message": "There is already an account with this e-mail address.",
                }),
                effect: Effect::Nothing,
            });
        }
        if self.accounts.contains_key(&account.id) {
            return Err(ID_TAKEN);
        }
        let body = json!({ "success": true, "userId": account.id, "message": "The account was created." });
        self.emails.insert(email, account.id.clone());
        self.accounts.insert(account.id.clone(), account);
        Ok(Reply::done(201, body, Effect::Other))
    }

    fn create_vehicle(&mut self, by: &Caller, id: String, draft: VehicleDraft) -> Result<Reply, Refusal> {
        if by.role != Role::Provider {
            return Err(NOT_YOURS);
        }
        if self.vehicles.contains_key(&id) {
            return Err(ID_TAKEN);
        }
        let seats = seats(&id, 0, draft.capacity);
        let published = draft.published.unwrap_or(false);
        let vehicle = vehicle(id.clone(), by.id.clone(), published, draft, None);
        let reply = Reply::done(201, &vehicle, Effect::Other);
        self.vehicles.insert(id, VehicleRecord { vehicle, seats });
        Ok(reply)
    }

    fn update_vehicle(&mut self, by: &Caller, id: &str, draft: VehicleDraft) -> Result<Reply, Refusal> {
        let record = self.own_vehicle(by, id)?;
        let (wanted, present) = (draft.capacity as usize, record.seats.len());
        if record.seats.iter().skip(wanted).any(|seat| seat.reservation.is_some()) {
            return Err((409, "seats_reserved", "A seat that this would remove is reserved."));
        }
        record.seats.truncate(wanted);
        record.seats.extend(seats(id, present as u32, draft.capacity));
        let published = draft.published.unwrap_or(record.vehicle.published);
        record.vehicle = vehicle(id.to_owned(), by.id.clone(), published, draft, Some(&record.vehicle));
        Ok(Reply::done(200, &record.vehicle, Effect::Other))
    }

    fn delete_vehicle(&mut self, by: &Caller, id: &str) -> Result<Reply, Refusal> {
        let record = self.own_vehicle(by, id)?;
        if record.seats.iter().any(|seat| seat.reservation.is_some()) {
            return Err((409, "seats_reserved", "This vehicle has reservations; cancel them first."));
        }
        self.vehicles.remove(id);
        Ok(Reply::done(200, json!({ "success": true }), Effect::Other))
    }

    fn reserve(&mut self, at_ms: u64, by: &Caller, id: String, wanted: wire::NewReservation) -> Result<Reply, Refusal> {
        if by.role != Role::Admin && by.id != wanted.user_id {
            return Err((403, "forbidden", "A reservation is made for the person who is logged in."));
        }
        if self.reservations.contains_key(&id) {
            return Err(ID_TAKEN);
        }
        let passenger = self.accounts.get(&wanted.user_id).ok_or((400, "unknown_user", "There is no such user."))?;
        let record = self.vehicles.get_mut(&wanted.vehicle_id).ok_or(NO_SUCH_VEHICLE)?;
        if !record.vehicle.published {
            return Err((409, "not_published", "This vehicle is not offered at the moment."));
        }
        if record.vehicle.provider_id != wanted.provider_id {
            return Err((400, "wrong_provider", "This vehicle belongs to another provider."));
        }
        let seat = record.seats.iter_mut().find(|seat| seat.id == wanted.seat_id);
        let seat = seat.ok_or((404, "not_found", "There is no such seat in this vehicle."))?;
        if seat.reservation.is_some() {
            return Err((409, "seat_taken", "This seat was just taken; choose another one."));
        }
        seat.reservation = Some(id.clone());
        let reservation = ReservationRecord {
            id: id.clone(),
            user_id: wanted.user_id,
            provider_id: wanted.provider_id,
            vehicle_id: wanted.vehicle_id,
            seat_id: wanted.seat_id,
            status: ReservationStatus::Committed,
            created_ms: at_ms,
        };
        let reply = Reply::done(201, reservation.view(Some(passenger)), Effect::Reserved);
        self.reservations.insert(id, reservation);
        Ok(reply)
    }

    /// Cancels a reservation. Repeating this has no further effect.
    fn cancel(&mut self, by: &Caller, id: &str) -> Result<Reply, Refusal> {
        let reservation = self.reservations.get(id).ok_or(NO_SUCH_RESERVATION)?;
        if by.role != Role::Admin && by.id != reservation.user_id && by.id != reservation.provider_id {
            return Err(NOT_YOURS);
        }
        self.record_cancellation(id, by);
        let reservation = self.reservations.get_mut(id).ok_or(NO_SUCH_RESERVATION)?;
        reservation.status = ReservationStatus::Cancelled;
        let reply = Reply::done(200, reservation.view(self.accounts.get(&reservation.user_id)), Effect::Other);
        let (vehicle, seat) = (reservation.vehicle_id.clone(), reservation.seat_id.clone());
        self.free_seat(&vehicle, &seat, id);
        Ok(reply)
    }

    fn delete_reservation(&mut self, by: &Caller, id: &str) -> Result<Reply, Refusal> {
        let reservation = self.reservations.get(id).ok_or(NO_SUCH_RESERVATION)?;
        if by.role != Role::Admin && by.id != reservation.user_id {
            return Err(NOT_YOURS);
        }
        let (vehicle, seat) = (reservation.vehicle_id.clone(), reservation.seat_id.clone());
        self.free_seat(&vehicle, &seat, id);
        self.reservations.remove(id);
        self.tickets.remove(id);
        Ok(Reply::done(200, json!({ "success": true }), Effect::Other))
    }

    fn free_seat(&mut self, vehicle: &str, seat: &str, reservation: &str) {
        let seats = self.vehicles.get_mut(vehicle).map(|record| record.seats.as_mut_slice()).unwrap_or_default();
        for held in seats.iter_mut().filter(|held| held.id == seat) {
            // The seat may have been reserved again since.
            if held.reservation.as_deref() == Some(reservation) {
                held.reservation = None;
            }
        }
    }

    fn own_vehicle(&mut self, by: &Caller, id: &str) -> Result<&mut VehicleRecord, Refusal> {
        let record = self.vehicles.get_mut(id).ok_or(NO_SUCH_VEHICLE)?;
        if by.role != Role::Provider || record.vehicle.provider_id != by.id {
            return Err(NOT_YOURS);
        }
        Ok(record)
    }
}

/// Creates the vehicle described by `draft`. What it leaves open is taken from the `present` vehicle.
fn vehicle(
    id: String,
    provider_id: String,
    published: bool,
    draft: VehicleDraft,
    present: Option<&wire::Vehicle>,
) -> wire::Vehicle {
    let kept = |field: fn(&wire::Vehicle) -> &Option<String>| present.and_then(|present| field(present).clone());
    wire::Vehicle {
        id,
        name: draft.name,
        make: draft.make,
        model: draft.model,
        license_plate: draft.license_plate,
        capacity: draft.capacity,
        published,
        provider_id,
        departure: draft.departure,
        destination: draft.destination,
        departure_time: draft.departure_time,
        boarding_point: draft.boarding_point.unwrap_or_else(|| kept(|vehicle| &vehicle.boarding_point)),
        arrival_time: draft.arrival_time.unwrap_or_else(|| kept(|vehicle| &vehicle.arrival_time)),
        price: draft.price,
    }
}

/// Creates the seats with the numbers `from..to`, four per row: 1A 1B 1C 1D 2A …
fn seats(vehicle_id: &str, from: u32, to: u32) -> Vec<SeatRecord> {
    (from..to)
        .map(|number| SeatRecord { id: seat_id(vehicle_id, number), label: seat_label(number), reservation: None })
        .collect()
}

fn seat_label(number: u32) -> String {
    format!("{}{}", number / 4 + 1, ["A", "B", "C", "D"][number as usize % 4])
}

/// Returns the id of the seat with this number, counted from 0.
pub fn seat_id(vehicle_id: &str, number: u32) -> String {
    format!("{vehicle_id}-{}", seat_label(number))
}

#[cfg(test)]
mod tests {
    use super::super::checks;
    use super::*;

    fn command(by: &str, key: Option<&str>, action: Action) -> Command {
        let by = Some(Caller { id: by.to_owned(), role: if by == "provider" { Role::Provider } else { Role::User } });
        let key = key.map(|key| RequestKey { key: key.to_owned(), fingerprint: format!("{action:?}") });
        Command { at_ms: 1_000, by, key, action }
    }

    fn account(id: &str) -> Account {
        let email = format!("{id}@vcube.test");
        let (name, password_hash) = (id.to_owned(), String::new());
        let (phone, company, description) = (None, None, None);
        let role = if id == "provider" { Role::Provider } else { Role::User };
        let token_generation = 0;
        Account { id: id.to_owned(), email, name, role, phone, company, description, password_hash, token_generation }
    }

    fn register(id: &str) -> Command {
        Command { at_ms: 1_000, by: None, key: None, action: Action::Register(Box::new(account(id))) }
    }

    fn draft(capacity: u32) -> Box<VehicleDraft> {
        Box::new(VehicleDraft { name: "x".into(), capacity, published: Some(true), ..VehicleDraft::default() })
    }

    fn reserve(id: &str, seat: &str) -> Action {
        let wanted = wire::NewReservation {
            user_id: "user".to_owned(),
            provider_id: "provider".to_owned(),
            vehicle_id: "v".to_owned(),
            seat_id: seat.to_owned(),
        };
        Action::Reserve { id: id.to_owned(), wanted: Box::new(wanted) }
    }

    fn history() -> Vec<Command> {
        vec![
            register("user"),
            register("provider"),
            command("provider", None, Action::CreateVehicle { id: "v".to_owned(), draft: draft(10) }),
            command("user", Some("k"), reserve("r1", "v-1A")),
            command("user", Some("k"), reserve("r1", "v-1A")),
            command("user", None, reserve("r2", "v-1A")),
            command("provider", None, Action::UpdateVehicle { id: "v".to_owned(), draft: draft(12) }),
            command("user", None, Action::CancelReservation { id: "r1".to_owned() }),
            command("user", None, reserve("r3", "v-1A")),
            command("user", None, Action::CancelReservation { id: "r1".to_owned() }),
        ]
    }

    fn json(state: &State) -> String {
        serde_json::to_string(state).unwrap_or_else(|error| error.to_string())
    }

    #[test]
    fn the_same_entries_give_the_same_state_on_every_node_and_from_every_snapshot() {
        let mut straight = State::default();
        let replies: Vec<_> = (0..).zip(history()).map(|(index, entry)| straight.apply(index, entry).status).collect();
        assert_eq!(replies, [201, 201, 201, 201, 201, 409, 200, 200, 201, 200]);
        for cut in 0..history().len() {
            let mut state = State::default();
            for (number, entry) in history().into_iter().enumerate() {
                if number == cut {
                    state = serde_json::from_str(&json(&state)).unwrap_or_default();
                }
                state.apply(number as u64, entry);
            }
            assert_eq!(json(&state), json(&straight), "restored from a snapshot before entry {cut}");
        }
    }

    #[test]
    fn cancelling_again_does_not_free_a_seat_that_was_taken_since() {
        let mut state = State::default();
        (0..).zip(history()).for_each(|(index, entry)| drop(state.apply(index, entry)));
        let holder = state.vehicles.get("v").and_then(|record| record.seats.first()).map(|seat| &seat.reservation);
        assert_eq!(holder, Some(&Some("r3".to_owned())));
    }

    #[test]
    fn what_its_proposer_may_not_do_is_not_applied_whichever_node_let_it_through() {
        let mut state = State::default();
        (0..).zip(history()).for_each(|(index, entry)| drop(state.apply(index, entry)));
        let before = json(&state);
        let admin = Some(Caller { id: "user".to_owned(), role: Role::Admin });
        let in_trial = |action| Action::InTrial { test: "t".to_owned(), action: Box::new(action) };
        let refused = [
            (409, command("provider", None, Action::CreateVehicle { id: "v".to_owned(), draft: draft(10) })),
            (
                409,
                Command {
                    action: Action::Register(Box::new(Account { email: "b@c.d".into(), ..account("user") })),
                    ..register("user")
                },
            ),
            (401, command("nobody", None, reserve("r9", "v-2A"))),
            (401, command("nobody", None, Action::SetPassword { password_hash: String::new() })),
            (403, Command { by: admin, ..command("user", None, Action::CancelReservation { id: "r3".to_owned() }) }),
            (409, command("user", None, reserve("r3", "v-2A"))),
            (403, command("user", None, Action::Subscribe(None))),
            (403, command("user", None, Action::Trial(Box::new(TrialAction::Stop)))),
            (409, command("user", None, in_trial(Action::Trial(Box::new(TrialAction::Stop))))),
        ];
        for (status, entry) in refused {
            let shown = format!("{entry:?}");
            assert_eq!(state.apply(99, entry).status, status, "{}", shown.chars().take(200).collect::<String>());
        }
        assert_eq!(json(&state), before, "rejected entries change nothing");
    }

    #[test]
    fn what_is_in_the_log_applies_although_the_limits_are_others_now() {
        let long = "x".repeat(10_000);
        let draft = VehicleDraft { make: Some(long.clone()), ..*draft(500) };
        let entries = [
            Command {
                action: Action::Register(Box::new(Account { name: long, ..account("user") })),
                ..register("user")
            },
            register("provider"),
            command("provider", None, Action::CreateVehicle { id: "v".to_owned(), draft: Box::new(draft) }),
            command("user", Some(&"k".repeat(1_000)), reserve("r1", "v-125D")),
        ];
        let mut state = State::default();
        for (index, entry) in (0..).zip(entries) {
            assert!(checks::command(&entry).is_err() || index == 1, "entry {index} would not be proposed now");
            assert_eq!(state.apply(index, entry).status, 201, "entry {index}");
        }
    }
}
