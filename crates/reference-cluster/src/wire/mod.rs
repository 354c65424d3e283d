//! The data formats of the HTTP contract, as sent and received by this cluster.
//!
//! They intentionally duplicate the application's own definitions, so that a mistake on either side becomes visible.

mod maintenance;

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize};

pub use maintenance::{Maintenance, MaintenanceState, NodeInMaintenance};

/// The role of a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum Role {
    Admin,
    Provider,
    User,
    Researcher,
}

impl Role {
    /// Returns the name of the role in the contract.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Admin => "ADMIN",
            Self::Provider => "PROVIDER",
            Self::User => "USER",
            Self::Researcher => "RESEARCHER",
        }
    }

    /// Returns the role with this name, regardless of case.
    pub fn from_name(name: &str) -> Option<Self> {
        let all = [Self::Admin, Self::Provider, Self::User, Self::Researcher];
        all.into_iter().find(|role| role.as_str().eq_ignore_ascii_case(name))
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Credentials {
    pub email: String,
    pub password: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LoginAnswer {
    pub success: bool,
    pub role: Role,
    pub user_id: String,
    /// Empty with an older backend.
    #[serde(default)]
    pub user_name: String,
    /// Missing with an older backend, which identifies a caller by `X-User-Id` and `X-User-Role`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UserRegistration {
    pub email: String,
    pub password: String,
    pub full_name: String,
    pub phone: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ProviderRegistration {
    pub email: String,
    pub password: String,
    pub contact_name: String,
    pub phone: String,
    pub company_name: String,
    #[serde(default)]
    pub description: String,
}

/// The answer to `GET` and `PUT /api/auth/account`: the caller's own account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OwnAccount {
    pub id: String,
    pub email: String,
    pub name: String,
    pub phone: Option<String>,
    pub role: Role,
}

/// The body of `PUT /api/auth/account`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AccountChange {
    pub name: String,
    pub phone: Option<String>,
}

/// The body of `POST /api/auth/password`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PasswordChange {
    pub current_password: String,
    pub new_password: String,
}

/// The answer to `POST /api/auth/password`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PasswordChanged {
    pub success: bool,
    /// Replaces the caller's token, which has ended like all others of the account.
    pub token: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Provider {
    pub id: String,
    pub name: String,
    /// Included only for callers who are signed in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    pub role: Role,
    /// Included only for callers who are signed in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone_number: Option<String>,
    pub company_name: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Vehicle {
    pub id: String,
    pub name: String,
    pub make: Option<String>,
    pub model: Option<String>,
    pub license_plate: Option<String>,
    pub capacity: u32,
    pub published: bool,
    pub provider_id: String,
    pub departure: Option<String>,
    pub destination: Option<String>,
    /// In ISO 8601.
    pub departure_time: Option<String>,
    /// Where exactly passengers get on.
    pub boarding_point: Option<String>,
    /// In ISO 8601.
    pub arrival_time: Option<String>,
    pub price: Option<f64>,
}

/// The body of `POST` and `PUT /api/integrated/vehicles`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VehicleDraft {
    pub name: String,
    pub make: Option<String>,
    pub model: Option<String>,
    pub license_plate: Option<String>,
    pub capacity: u32,
    pub departure: Option<String>,
    pub destination: Option<String>,
    pub departure_time: Option<String>,
    /// If missing, the present value is kept, so that a client that does not know this field does not erase it.
    #[serde(default, deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub boarding_point: Option<Option<String>>,
    /// If missing, the present value is kept.
    #[serde(default, deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub arrival_time: Option<Option<String>>,
    pub price: Option<f64>,
    /// If missing, the present value is kept.
    pub published: Option<bool>,
    /// The provider of the vehicle. If given, it must be the caller.
    pub provider_id: Option<String>,
}

/// Reads a field that is present, so that `null` differs from a missing field.
fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(field: D) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(field).map(Some)
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seat {
    pub id: String,
    pub vehicle_id: String,
    pub label: String,
    pub available: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum ReservationStatus {
    Committed,
    Pending,
    Rejected,
    Cancelled,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Reservation {
    pub id: String,
    pub user_id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
    pub status: ReservationStatus,
    /// In ISO 8601, UTC.
    pub created_at: String,
    /// The name and phone number in the account of the user. Whoever may see a reservation may see them: the user, the
    /// provider of the vehicle and administrators.
    pub passenger_name: Option<String>,
    pub passenger_phone: Option<String>,
}

/// The body of `POST /reservations/`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NewReservation {
    pub user_id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
}

/// A reservation with the optional fields of the contract. The last three are sent only to its traveller.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Ticket {
    #[serde(flatten)]
    pub reservation: Reservation,
    pub seat_label: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancelled_by: Option<Role>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub called_off: Option<CallOff>,
    /// The departure as it was when the seat was booked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booked: Option<Vehicle>,
    /// The departure as it is now; missing when it has been deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vehicle: Option<Vehicle>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider: Option<Provider>,
}

/// Says that a departure does not take place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CallOff {
    /// The provider's words for the passengers.
    pub reason: Option<String>,
}

/// The terms that a traveller has seen. A missing field is not compared, and `null` says that there was no value.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ExpectedTerms {
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub price: Option<Option<f64>>,
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub departure_time: Option<Option<String>>,
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub departure: Option<Option<String>>,
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub destination: Option<Option<String>>,
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub boarding_point: Option<Option<String>>,
}

/// The body of `POST /reservations/` with its optional field.
#[derive(Debug, Deserialize)]
pub(crate) struct Booking {
    #[serde(flatten)]
    pub wanted: NewReservation,
    pub expected: Option<ExpectedTerms>,
}

/// The optional body of `POST /api/integrated/vehicles/{id}/unpublish`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Withdrawal {
    pub call_off: Option<CallOff>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Health {
    pub status: String,
    pub features: Vec<String>,
    pub node_id: u64,
    pub cluster_id: Option<String>,
    pub version: String,
    pub role: String,
    pub term: u64,
    pub leader_id: Option<u64>,
    pub commit_index: u64,
    pub last_applied: u64,
    pub quorum: bool,
    /// The ids of the nodes in maintenance.
    #[serde(default)]
    pub maintenance: Vec<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftStatus {
    pub node_id: u64,
    pub state: String,
    pub current_term: u64,
    pub current_leader: Option<u64>,
    pub commit_index: u64,
    pub last_applied: u64,
    pub peers: Vec<Peer>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Peer {
    pub node_id: u64,
    pub url: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftMetrics {
    pub current_term: u64,
    pub current_leader: Option<u64>,
    pub node_state: String,
    /// The number of vote requests that this node has sent or answered since its start.
    pub vote_request_count: u64,
    /// The number of append requests, including heartbeats, that this node has sent or answered since its start.
    pub append_entries_count: u64,
    /// The number of elections that resulted in a leader, as observed by this node since its start.
    pub leader_election_count: u64,
    /// In epoch milliseconds.
    pub timestamp: u64,
}

/// The results of reservation requests at this node since its start. Rates and means without a base are null.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReservationMetrics {
    pub total_reservations: u64,
    pub successful_reservations: u64,
    pub failed_reservations: u64,
    pub redirected_reservations: u64,
    pub average_processing_time_ms: Option<f64>,
    pub success_rate: Option<f64>,
    pub redirection_rate: Option<f64>,
    /// In epoch milliseconds.
    pub timestamp: u64,
}

/// A committed reservation as sent to all stream clients, without its owner.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CommittedReservation {
    pub id: String,
    pub provider_id: String,
    pub vehicle_id: String,
    pub seat_id: String,
    pub status: ReservationStatus,
    /// In ISO 8601, UTC.
    pub created_at: String,
}

/// The data of one event in the reservations stream: the node's present metrics, and the committed reservation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReservationEvent {
    #[serde(flatten)]
    pub metrics: ReservationMetrics,
    /// Missing in the first event of a stream that does not resume.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reservation: Option<CommittedReservation>,
}

/// The state of a node as assessed by another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PeerState {
    Correct,
    /// The node failed the last test.
    Suspect,
    /// The node failed at least the last three tests.
    Faulty,
    /// The node has not been tested yet.
    Unknown,
}

/// One node's assessment of all others.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterView {
    pub node_id: u64,
    pub term: u64,
    pub leader_id: Option<u64>,
    /// Whether this node is in contact with a majority.
    pub quorum: bool,
    pub peers: Vec<PeerView>,
    /// The nodes that this one tests itself.
    pub tests: Vec<u64>,
    /// The interval between two tests, in milliseconds.
    pub interval: u64,
    /// Statistics of this node's broadcasts.
    pub broadcast: BroadcastFigures,
}

/// The answer to `POST /api/cluster/elect`.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Elected {
    /// The term in which the node leads.
    pub term: u64,
    /// The time in milliseconds from the request to the other nodes to stand aside until this node was the leader.
    /// Writes were delayed for this time.
    pub stalled_ms: u64,
}

/// Mean values over the last messages that a node has broadcast; null before the first.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BroadcastFigures {
    /// Always `tree`. Other backends may broadcast in another way.
    pub way: String,
    /// The size of the causal metadata per message, in bytes.
    pub metadata_bytes: Option<f64>,
    /// The size of a corresponding vector clock, in bytes.
    pub vector_clock_bytes: Option<f64>,
    /// How often a message was sent until all nodes had it.
    pub messages: Option<f64>,
    /// The maximum number of hops.
    pub depth: Option<f64>,
    /// How often a message would be sent if it went directly to every other node.
    pub all_to_all_messages: u64,
    /// The path of the last message, as pairs of sender and receiver.
    pub tree: Vec<(u64, u64)>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PeerView {
    pub node_id: u64,
    pub url: String,
    pub state: PeerState,
    /// When the state last changed, in ISO 8601, UTC.
    pub since: String,
    /// The number of changes: -1 unknown, even correct, odd faulty. The larger of two values is the more recent one.
    pub counter: i64,
    /// The node that tests this one on behalf of the reporting node.
    pub tested_by: Option<u64>,
    /// The node that the information came from; null when the reporting node tests this one itself.
    pub heard_from: Option<u64>,
    /// The age of the information in milliseconds, regardless of its source.
    pub age_ms: Option<u64>,
    /// The duration of the reporting node's last test; null when it failed or another node made it.
    pub round_trip_ms: Option<f64>,
    /// How far this node's clock is ahead of the reporting node's.
    pub clock_offset_ms: Option<f64>,
}

/// A message of another node that was delivered in causal order: the data of the vcube stream.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Delivery {
    /// The node that sent the message.
    pub origin: u64,
    /// The sequence number of the message since the origin's start, from 1.
    pub sequence: u64,
    /// The time from the broadcast to the delivery, corrected by the offset between the two clocks.
    pub latency_ms: f64,
    /// The number of messages of each node that precede this one; for the origin it is `sequence`. Nodes on which
    /// others of these depend may be omitted.
    pub clock: BTreeMap<u64, u64>,
    /// The time of the delivery in epoch milliseconds.
    pub timestamp: u64,
    /// The node from which the message was received.
    pub via: u64,
    /// The number of hops; null if the message was received as a repair after a loss.
    pub hops: Option<u32>,
}

/// The data of `event: gap`: the requested events are no longer stored.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Gap {
    /// The log index after which the stream continues.
    pub index: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Dashboard {
    pub raft: RaftMetrics,
    pub reservations: ReservationMetrics,
}

/// One point of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// In epoch milliseconds.
    pub timestamp: u64,
    pub value: f64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AdminStats {
    pub total_users: u64,
    pub total_providers: u64,
    pub total_reservations: u64,
    pub total_seats: u64,
    pub available_seats: u64,
    /// In milliseconds; null without measurements.
    pub average_processing_time: Option<f64>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TopProvider {
    pub provider_id: String,
    pub reservation_count: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UserRow {
    pub id: String,
    pub email: String,
    pub name: String,
    pub role: Role,
}

/// The body of every error response.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ErrorBody {
    pub error: String,
    pub message: String,
}
