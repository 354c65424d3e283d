//! The condition of a cluster, for its operators: whether people can book, what is wrong with which node and since when,
//! and what can be spared.
//!
//! [`Monitor`] is a pure state machine without a clock, a browser or texts. [`Observation`]s go in, and a [`Status`] comes
//! out, from which every display, incident and alert follows. A page and the gateway both run it. In a page, the crate `failover`
//! decides whether a node responds. This crate is internal to the programs of this repository.
//!
//! | module | decides |
//! |---|---|
//! | `schedule`, `pace` | what a page asks, and when |
//! | `lookout` | since when the observer itself can see, and whether it has been looking |
//! | `report` | what a node's report says |
//! | `identity` | which node it means |
//! | `evidence` | how one node answers, what it says, and whether that is still valid |
//! | `peers` | whom the nodes follow, and whether they reach one that does not speak for itself |
//! | `logs`, `replication` | how far the log has got, and whether a node keeps up with it |
//! | `diagnosis` | which problems of nodes and links the evidence shows |
//! | `stop` | whether bookings have stopped |
//! | `network` | who reaches whom at this moment: cuts, partitions, and whether the nodes agree |
//! | `leadership` | whether two nodes claim to lead, and which one could take over |
//! | `unlisted` | what is known about members that are not in the list |
//! | `problem` | which problems there are |
//! | `track`, `tracks`, `node_tracks`, `link_tracks` | when a finding becomes a problem, and when that ends |
//! | `isolation` | which links a node that is cut off has lost, and when it has rejoined |
//! | `confirmation` | when a problem is recorded and alerted |
//! | `relapses` | when a problem that comes and goes has to be expected again |
//! | `instability` | when that makes a node unstable, and what forgives it |
//! | `charge` | what a gateway holds against a node beyond the end of its run |
//! | `status` | what is known of the cluster and of each node |
//! | `margin` | what can be spared |
//! | `usability` | of how much use a node is to travellers |
//! | `ways` | through which nodes bookings get to the leader |
//! | `bookings`, `streak`, `suspect` | when failed attempts to book are a problem, and whose |
//! | `bookings::account` | what gateways tell each other about them |
//! | `bookings::excuses` | which known problems account for them |
//! | `bookings::reliance` | which nodes travellers depend on |
//! | `bookings::stand_ins` | whether they fall back on one that is out of service |
//! | `bookings::suspicions` | which nodes they cannot count on while gateways do not hear each other |
//! | `bookings::outage` | when failures at several steps are one problem |
//! | `bookings::shutout` | when travellers do not get as far as an attempt |
//! | `reads` | which nodes fail what a traveller has to do before booking |
//! | `advice` | what to do about each problem, and in which order |
//! | `notifier` | what an operator is told, and when |
//! | `policy` | every time and threshold |
//!
//! Nodes are identified by their positions in the list. Another list needs another monitor.

mod advice;
mod bookings;
mod charge;
mod confirmation;
mod diagnosis;
mod evidence;
mod identity;
mod instability;
mod isolation;
mod leadership;
mod link_tracks;
mod logs;
mod lookout;
mod machine;
mod margin;
mod network;
mod node_tracks;
mod notifier;
mod observation;
mod pace;
mod peers;
mod policy;
mod problem;
mod reads;
mod relapses;
mod replication;
mod report;
mod schedule;
mod status;
mod stop;
mod streak;
mod suspect;
mod track;
mod tracks;
mod unlisted;
mod usability;
mod ways;

pub use advice::{Advice, Remedy};
pub use bookings::{
    Account, Attempt, Attempts, Errand, Experience, Ledger, Needs, Outcome, ReliedOn, Service, Standing,
    UnservedVisitors, Verdict, remember,
};
pub use charge::{Charge, Ground, Trouble};
pub use evidence::Elsewhere;
pub use identity::{Listed, Mention, Names};
pub use leadership::{Leadership, Obstacle, TwoLeaders};
pub use machine::Monitor;
pub use margin::Remainder;
pub use network::{Consensus, Cut, Network, Partition};
pub use notifier::{Alert, GatewayAlert, GatewayState, Notifier};
pub use observation::{NodeFacts, Observation, PeerReport, PeerTest, Recorded, Reply, Scope, Sight};
pub use pace::{Attention, Pace};
pub use policy::{
    ANSWERS_WITHIN, ASK_CLOSELY, FAILING_ATTEMPTS, FAILING_FOR, FAILING_IS_FORGOTTEN_AFTER, GATEWAY_FINDS_WITHIN,
    MOST_ASKED, RECONNECTS_WITHIN, RECURS_FROM, SHORTEST_SLEEP, SILENT_FOR, STABLE_AFTER, USUAL_TEST_INTERVAL,
    outdated_after,
};
pub use problem::{Failing, Fault, Group, Key, Problem, Subject, link_between};
pub use reads::{ByRead, Read, ReadAttempt, ReadOutcome, Step};
pub use relapses::Relapses;
pub use report::{Peer, View, is_own_test, text};
pub use schedule::{Demand, Focus, Schedule, TICK, Task};
pub use status::{Bookings, Contact, Leader, NodeStatus, Status, majority};
pub use streak::{FailsAt, Failures};
pub use unlisted::Member;
