//! Validates commands before they are proposed, whether they come from a client or from another node.
//!
//! These limits hold for new commands only. [`State::apply`](super::state::State::apply) does not check them, because
//! a limit may have changed since an entry was written, and what is in the log always applies.

use std::ops::RangeInclusive;

use argon2::PasswordHash;

use super::bookings::EVENTS_KEPT;
use super::entry::{Account, Action, Command, Proposal, Rider};
use super::temporary::Replacement;
use super::trial::{SECONDS_KEPT, TrialAction};
use crate::wire::{Role, VehicleDraft};

/// The permitted number of seats in a provider's vehicle.
const CAPACITY: RangeInclusive<u32> = 1..=80;
/// The permitted number of seats in a vehicle of a performance test.
const CAPACITY_IN_TRIAL: RangeInclusive<u32> = 1..=200;
/// Maximum lengths in characters.
const ID_CHARS: usize = 100;
const EMAIL_CHARS: usize = 254;
const SHORT_CHARS: usize = 40;
const NAME_CHARS: usize = 200;
const LONG_CHARS: usize = 2_000;
const HASH_CHARS: usize = 200;
/// Maximum length of an `Idempotency-Key`.
pub const KEY_CHARS: usize = 200;

/// A description of the problem for the user who sent the data.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidEntry(String);

/// # Errors
/// Returns the first problem of `proposal`.
pub(crate) fn proposal(proposal: &Proposal) -> Result<(), InvalidEntry> {
    command(&proposal.command)?;
    match &proposal.rider {
        Some(Rider::CallOff(call_off)) => optional("reason", call_off.reason.as_deref(), NAME_CHARS),
        Some(Rider::Terms(seen)) => [&seen.departure, &seen.destination, &seen.boarding_point, &seen.departure_time]
            .into_iter()
            .try_for_each(|text| optional("expected", text.as_ref().and_then(Option::as_deref), LONG_CHARS)),
        Some(Rider::Bookings(report, _))
            if report.seconds.len() > SECONDS_KEPT || report.events.len() > EVENTS_KEPT =>
        {
            Err(InvalidEntry(format!("A report has at most {SECONDS_KEPT} seconds and {EVENTS_KEPT} events.")))
        }
        Some(Rider::Password(Replacement::Temporary { account })) => id("account", account),
        Some(Rider::Bookings(..) | Rider::Password(_)) | None => Ok(()),
    }
}

/// # Errors
/// Returns the first problem of `command`.
pub fn command(command: &Command) -> Result<(), InvalidEntry> {
    if let Some(key) = &command.key {
        request_key(&key.key)?;
        at_most("fingerprint", &key.fingerprint, HASH_CHARS)?;
    }
    match &command.action {
        Action::InTrial { action, .. } => match action.as_ref() {
            Action::Bootstrap(_)
            | Action::InTrial { .. }
            | Action::Trial(_)
            | Action::Subscribe(_)
            | Action::Maintenance(_) => Err(InvalidEntry("The people of a performance test cannot do this.".into())),
            action => within(action, CAPACITY_IN_TRIAL),
        },
        action => within(action, CAPACITY),
    }
}

fn within(action: &Action, capacity: RangeInclusive<u32>) -> Result<(), InvalidEntry> {
    match action {
        Action::Register(wanted) => registration(wanted),
        Action::CreateVehicle { id: new, draft } | Action::UpdateVehicle { id: new, draft } => {
            id("id", new)?;
            vehicle(draft, capacity)
        }
        Action::Reserve { id: new, .. } => id("id", new),
        Action::UpdateAccount { name, phone } => own_texts(name, phone.as_deref()),
        Action::SetPassword { password_hash: hash } => password_hash(hash),
        Action::DeleteVehicle { .. }
        | Action::SetPublished { .. }
        | Action::CancelReservation { .. }
        | Action::DeleteReservation { .. }
        | Action::Bootstrap(_)
        | Action::InTrial { .. }
        | Action::Maintenance(_)
        | Action::Subscribe(None) => Ok(()),
        Action::Trial(action) => trial(action),
        Action::Subscribe(Some((new, config))) => {
            id("id", new)?;
            config.within_bounds().map_err(|error| InvalidEntry(error.to_string()))
        }
    }
}

fn trial(action: &TrialAction) -> Result<(), InvalidEntry> {
    match action {
        TrialAction::Start { id: new, config, .. } => {
            id("id", new)?;
            config.within_bounds().map_err(|error| InvalidEntry(error.to_string()))
        }
        TrialAction::Report(report) if report.seconds.len() > SECONDS_KEPT => {
            Err(InvalidEntry(format!("A report has at most {SECONDS_KEPT} seconds.")))
        }
        TrialAction::Report(_) | TrialAction::Stop | TrialAction::End { .. } => Ok(()),
    }
}

/// Validates an account that users register for themselves.
fn registration(wanted: &Account) -> Result<(), InvalidEntry> {
    if !matches!(wanted.role, Role::User | Role::Provider) {
        return Err(InvalidEntry("An account that is registered is a user or a provider.".into()));
    }
    id("id", &wanted.id)?;
    email(&wanted.email)?;
    account_texts(wanted)?;
    // Without a hash nobody can sign in. The simulated users of a performance test have none.
    if wanted.password_hash.is_empty() { Ok(()) } else { password_hash(&wanted.password_hash) }
}

fn password_hash(hash: &str) -> Result<(), InvalidEntry> {
    at_most("passwordHash", hash, HASH_CHARS)?;
    PasswordHash::new(hash).map(drop).map_err(|_| InvalidEntry("The hash of the password is not one.".into()))
}

/// # Errors
/// Returns an error when a text of the account is too long or the name is empty.
pub fn account_texts(account: &Account) -> Result<(), InvalidEntry> {
    own_texts(&account.name, account.phone.as_deref())?;
    optional("companyName", account.company.as_deref(), NAME_CHARS)?;
    optional("description", account.description.as_deref(), LONG_CHARS)
}

/// Validates what the owner of an account may change.
fn own_texts(name: &str, phone: Option<&str>) -> Result<(), InvalidEntry> {
    required("name", name)?;
    optional("phone", phone, SHORT_CHARS)
}

fn vehicle(draft: &VehicleDraft, capacity: RangeInclusive<u32>) -> Result<(), InvalidEntry> {
    required("name", &draft.name)?;
    optional("licensePlate", draft.license_plate.as_deref(), NAME_CHARS)?;
    optional("make", draft.make.as_deref(), NAME_CHARS)?;
    optional("model", draft.model.as_deref(), NAME_CHARS)?;
    optional("departure", draft.departure.as_deref(), NAME_CHARS)?;
    optional("destination", draft.destination.as_deref(), NAME_CHARS)?;
    optional("departureTime", draft.departure_time.as_deref(), SHORT_CHARS)?;
    optional("boardingPoint", draft.boarding_point.as_ref().and_then(Option::as_deref), NAME_CHARS)?;
    optional("arrivalTime", draft.arrival_time.as_ref().and_then(Option::as_deref), SHORT_CHARS)?;
    if !capacity.contains(&draft.capacity) {
        return Err(InvalidEntry(format!("The capacity must be {} to {} seats.", capacity.start(), capacity.end())));
    }
    if draft.price.is_some_and(|price| !price.is_finite() || price < 0.0) {
        return Err(InvalidEntry("The price must not be negative.".into()));
    }
    Ok(())
}

/// Returns the trimmed e-mail address.
///
/// # Errors
/// Returns an error when it is not a valid address.
pub fn email(text: &str) -> Result<String, InvalidEntry> {
    let email = text.trim();
    at_most("email", email, EMAIL_CHARS)?;
    let valid = email.split_once('@').is_some_and(|(name, host)| !name.is_empty() && host.contains('.'));
    if valid { Ok(email.to_owned()) } else { Err(InvalidEntry("This is not an e-mail address.".into())) }
}

/// Returns the trimmed text.
///
/// # Errors
/// Returns an error when it is empty or too long.
pub fn required(field: &str, text: &str) -> Result<String, InvalidEntry> {
    at_most(field, text, NAME_CHARS)?;
    match text.trim() {
        "" => Err(InvalidEntry(format!("The field `{field}` must not be empty."))),
        text => Ok(text.to_owned()),
    }
}

/// # Errors
/// Returns an error when the `Idempotency-Key` is empty or too long.
pub fn request_key(key: &str) -> Result<(), InvalidEntry> {
    if key.is_empty() || key.len() > KEY_CHARS {
        return Err(InvalidEntry(format!("The Idempotency-Key must be 1 to {KEY_CHARS} characters.")));
    }
    Ok(())
}

fn id(field: &str, text: &str) -> Result<(), InvalidEntry> {
    required(field, text)?;
    at_most(field, text, ID_CHARS)
}

fn optional(field: &str, text: Option<&str>, most: usize) -> Result<(), InvalidEntry> {
    text.map_or(Ok(()), |text| at_most(field, text, most))
}

fn at_most(field: &str, text: &str, most: usize) -> Result<(), InvalidEntry> {
    // The length in bytes is checked first, because counting the characters of a long text is slow.
    if text.len() > most && text.chars().take(most + 1).count() > most {
        return Err(InvalidEntry(format!("The field `{field}` must have at most {most} characters.")));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::entry::{Caller, RequestKey};
    use super::*;

    fn proposed(action: Action) -> Command {
        Command { at_ms: 1, by: Some(Caller { id: "a".into(), role: Role::Provider }), key: None, action }
    }

    fn create(capacity: u32) -> Action {
        let draft = VehicleDraft { name: "x".into(), capacity, ..VehicleDraft::default() };
        Action::CreateVehicle { id: "v".into(), draft: Box::new(draft) }
    }

    fn account() -> Account {
        Account {
            id: "a".into(),
            email: "a@vcube.test".into(),
            name: "A".into(),
            role: Role::User,
            phone: None,
            company: None,
            description: None,
            password_hash: String::new(),
            token_generation: 0,
        }
    }

    #[test]
    fn a_command_outside_the_limits_is_not_proposed() {
        let register = |account| Action::Register(Box::new(account));
        let in_trial = |action| Action::InTrial { test: "t".into(), action: Box::new(action) };
        let long = "x".repeat(60 << 10);
        for fit in [create(1), create(80), in_trial(create(200)), register(account())] {
            assert_eq!(command(&proposed(fit)), Ok(()));
        }
        let unfit = [
            create(0),
            create(81),
            create(4_000_000_000),
            in_trial(create(201)),
            in_trial(Action::Subscribe(None)),
            in_trial(Action::Trial(Box::new(TrialAction::Stop))),
            register(Account { role: Role::Admin, ..account() }),
            register(Account { name: long.clone(), ..account() }),
            register(Account { password_hash: "secret".into(), ..account() }),
            Action::UpdateAccount { name: " ".into(), phone: None },
            Action::UpdateAccount { name: "A".into(), phone: Some(long) },
            Action::SetPassword { password_hash: "secret".into() },
        ];
        for action in unfit {
            let shown: String = format!("{action:?}").chars().take(200).collect();
            assert!(command(&proposed(action)).is_err(), "{shown}");
        }
        let key = RequestKey { key: "k".repeat(1_000), fingerprint: String::new() };
        assert!(command(&Command { key: Some(key), ..proposed(create(10)) }).is_err());
    }
}
