//! The entries of the replicated log: who wants what. [`super::state`] applies them.

use serde::{Deserialize, Serialize};

use super::bookings::Bookings;
use super::maintenance::Change;
use super::temporary::Replacement;
use super::trial::TrialAction;
use crate::performance::config::SubscriptionConfig;
use crate::wire::{self, Role, VehicleDraft};

/// A log entry. One without a rider is stored exactly like its command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Proposal {
    #[serde(flatten)]
    pub(crate) command: Command,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rider: Option<Rider>,
}

impl From<Command> for Proposal {
    fn from(command: Command) -> Self {
        Self { command, rider: None }
    }
}

/// What is applied in one step with an action.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Rider {
    /// With [`Action::Reserve`]: the seat is booked only on these terms, and the terms in force are recorded.
    Terms(Box<wire::ExpectedTerms>),
    /// With an [`Action::SetPublished`] that ends the sale: every reserved seat is cancelled.
    CallOff(wire::CallOff),
    /// With a [`TrialAction::Report`]: what the bookings experienced, and when the load began in milliseconds since 1970.
    Bookings(Box<Bookings>, u64),
    /// With [`Action::SetPassword`].
    Password(Replacement),
}

/// What somebody wants.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Command {
    /// When the entry was proposed, in epoch milliseconds.
    pub at_ms: u64,
    /// The caller; `None` for a registration and for the first entry.
    pub by: Option<Caller>,
    /// The idempotency key, which makes repeated requests harmless.
    pub key: Option<RequestKey>,
    pub action: Action,
}

impl Command {
    /// Returns the owner of the entry's idempotency key: the caller, or the e-mail address being registered.
    pub fn key_owner(&self) -> String {
        key_owner(self.by.as_ref(), &self.action)
    }
}

/// Returns the owner of an idempotency key that is used for `action`.
pub fn key_owner(by: Option<&Caller>, action: &Action) -> String {
    match (by, action) {
        (Some(caller), _) => account_key_owner(caller),
        (None, Action::Register(account)) => format!("address {}", account.email.trim().to_lowercase()),
        (None, _) => "nobody".to_owned(),
    }
}

/// Returns the owner of the idempotency keys that `caller` uses.
pub fn account_key_owner(caller: &Caller) -> String {
    format!("account {}", caller.id)
}

/// A caller whose token has been verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caller {
    pub id: String,
    pub role: Role,
}

/// The person for whom a token was issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenHolder {
    pub caller: Caller,
    /// The [`Account::token_generation`] at that time.
    pub generation: u64,
}

/// An idempotency key with a fingerprint of its request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestKey {
    pub key: String,
    /// A hash of method, path with query, caller and body.
    pub fingerprint: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Action {
    /// The first entry of a new cluster. Later ones have no effect.
    Bootstrap(Box<Bootstrap>),
    Register(Box<Account>),
    CreateVehicle {
        id: String,
        draft: Box<VehicleDraft>,
    },
    UpdateVehicle {
        id: String,
        draft: Box<VehicleDraft>,
    },
    DeleteVehicle {
        id: String,
    },
    SetPublished {
        id: String,
        published: bool,
    },
    Reserve {
        id: String,
        wanted: Box<wire::NewReservation>,
    },
    CancelReservation {
        id: String,
    },
    DeleteReservation {
        id: String,
    },
    /// Changes the caller's own account.
    UpdateAccount {
        name: String,
        phone: Option<String>,
    },
    /// Replaces the caller's password, which ends all tokens issued before.
    SetPassword {
        password_hash: String,
    },
    /// An action of a simulated user, within the state of a performance test.
    InTrial {
        test: String,
        action: Box<Action>,
    },
    Trial(Box<TrialAction>),
    /// Starts subscriptions with a new id, or ends them.
    Subscribe(Option<(String, SubscriptionConfig)>),
    /// Takes a node out of service, or returns it.
    Maintenance(Change),
}

/// The initial content of a new cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bootstrap {
    pub identity: ClusterIdentity,
    pub accounts: Vec<Account>,
    pub vehicles: Vec<wire::Vehicle>,
}

/// Created at random by the first leader.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ClusterIdentity {
    pub cluster_id: String,
    /// The key with which all nodes sign tokens: 256 bits in hexadecimal.
    pub signing_key: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Account {
    pub id: String,
    pub email: String,
    pub name: String,
    pub role: Role,
    pub phone: Option<String>,
    pub company: Option<String>,
    pub description: Option<String>,
    /// An argon2id hash in PHC format.
    pub password_hash: String,
    /// The number of times the password was changed. Tokens from before the last change are not valid.
    #[serde(default)]
    pub token_generation: u64,
}

impl Account {
    /// Returns the account's owner in the form used in tokens.
    pub fn token_holder(&self) -> TokenHolder {
        TokenHolder { caller: Caller { id: self.id.clone(), role: self.role }, generation: self.token_generation }
    }

    /// Returns whether the password was changed after this token was issued. A token of a later generation comes from
    /// a node that has already applied a change that is still unknown here.
    pub fn has_ended(&self, holder: &TokenHolder) -> bool {
        holder.generation < self.token_generation
    }

    /// Returns the account of a provider as travellers see it.
    pub(crate) fn provider_view(&self, with_contact: bool) -> wire::Provider {
        wire::Provider {
            id: self.id.clone(),
            name: self.name.clone(),
            email: with_contact.then(|| self.email.clone()),
            role: self.role,
            phone_number: self.phone.clone().filter(|_| with_contact),
            company_name: self.company.clone(),
        }
    }

    /// Returns the account as its owner sees it.
    pub fn own_view(&self) -> wire::OwnAccount {
        wire::OwnAccount {
            id: self.id.clone(),
            email: self.email.clone(),
            name: self.name.clone(),
            phone: self.phone.clone(),
            role: self.role,
        }
    }
}
