//! Runs the monitor on what the gateway has found out. `/health`, the log, the metrics and the record follow from its status.

mod words;

use std::ops::Range;
use std::time::Duration;

use failover::Timestamp;
use monitor::{Account, Key, Ledger, Monitor, Observation, Outcome, Status};
use status_record::Kind;

use crate::attempts::Attempts;
use crate::configuration::NodeAddress;
use crate::node::{Health, Node, identity, reaches_any};
use crate::record::{Machine, Record, Review};
use crate::siblings::{self, Clocks, Latest, Sibling};
use crate::{clock, locked, maintenance};
use words::Log;

/// How often the status is brought up to date.
pub const REVIEW_EVERY: Duration = Duration::from_millis(250);
/// After this time between two reviews, the process has paused.
const SHORTEST_PAUSE: Duration = Duration::from_secs(1);
/// After a longer pause, it has not watched the nodes.
const LONGEST_STEP: Duration = Duration::from_secs(4);

pub struct Observer {
    run: Run,
    log: Log,
    attempts: Attempts,
    /// Only the program has one, because it checks the nodes regularly.
    pub record: Option<Record>,
}

/// A time in which the same nodes are watched without a break.
struct Run {
    /// The key and the address of each node.
    nodes: Vec<(String, NodeAddress)>,
    /// The id that each has last told, unless it belongs to another cluster.
    ids: Vec<Option<String>>,
    membership: identity::Membership,
    reaches_node: Option<bool>,
    /// Since when this machine has had no socket for the check of some node.
    unchecked_since: Option<Timestamp>,
    monitor: Monitor,
    ledger: Ledger,
    reviewed: Timestamp,
    /// When the process last paused.
    pause: Range<Timestamp>,
}

impl Run {
    fn new(nodes: &[Node]) -> Self {
        Self {
            nodes: nodes.iter().map(|node| (node.key.clone(), node.upstream.address.clone())).collect(),
            ids: Vec::new(),
            membership: identity::Membership::default(),
            reaches_node: None,
            unchecked_since: None,
            monitor: Monitor::new(nodes.len(), clock::now()),
            ledger: Ledger::default(),
            reviewed: clock::now(),
            pause: Range::default(),
        }
    }

    /// Continues what the run before had found, if that has ended a moment ago.
    fn resume(&mut self, record: &Record, nodes: &[Node], now: Timestamp) {
        let addresses: Vec<String> = nodes.iter().map(|node| node.upstream.address.to_string()).collect();
        let open = record.just_open(&addresses, now);
        for node in open.iter().filter(|entry| entry.kind == Kind::Maintenance).flat_map(|entry| &entry.nodes) {
            nodes[*node].note_maintenance(true);
        }
        (self.monitor, self.ledger) = status_record::resume(&open, record.watched_until(now), nodes.len(), now);
    }

    fn observe(&mut self, nodes: &[Node], siblings: &[Sibling], record: Option<&Record>) -> Vec<Observation> {
        if self.monitor.status().problem(Key::UnlistedDown).is_some() {
            identity::forget_moved_ids(nodes);
        }
        let mut healths: Vec<Health> = nodes.iter().map(Node::health).collect();
        let is_foreign = self.membership.review(&healths);
        let answers_as_foreign: Vec<bool> = healths
            .iter_mut()
            .zip(&is_foreign)
            .map(|(health, is_foreign)| health.forget_departed(*is_foreign))
            .collect();
        let listed: Vec<_> =
            healths.iter().zip(&is_foreign).map(|(health, is_foreign)| health.listed(*is_foreign)).collect();
        self.ids = listed.iter().map(|node| node.id.map(str::to_owned)).collect();
        self.reaches_node = reaches_any(&healths);
        self.unchecked_since = healths.iter().filter_map(|health| health.unchecked_since).min();

        let recorded_ids = record.map(|record| record.complete_ids(&self.ids)).unwrap_or_default();
        let in_maintenance =
            maintenance::of(nodes, &healths, &answers_as_foreign, &recorded_ids, self.monitor.status());

        let mut observations = Vec::new();
        for (index, is_in_maintenance) in in_maintenance.into_iter().enumerate() {
            let (node, health) = (&nodes[index], &healths[index]);
            node.note_maintenance(is_in_maintenance);
            observations.extend(locked(&node.view).take().map(|view| view.observation(index, &listed, &self.pause)));

            let facts = health.facts.among_others(is_in_maintenance, is_foreign[index]);
            let facts = facts.reached_elsewhere(siblings::reach(siblings, node));
            observations.push(Observation::Node(index, facts.missed_elsewhere(siblings::miss(siblings, node))));
        }
        observations
    }

    fn goes_on(&self, nodes: &[Node], now: Timestamp) -> bool {
        let listed = nodes.iter().map(|node| (&node.key, &node.upstream.address));
        now.since(self.reviewed) <= LONGEST_STEP && listed.eq(self.nodes.iter().map(|(key, at)| (key, at)))
    }
}

impl Observer {
    pub fn new(record: Option<Record>) -> Self {
        Self { run: Run::new(&[]), log: Log::default(), attempts: Attempts::default(), record }
    }

    pub fn status(&self) -> &Status {
        self.run.monitor.status()
    }

    /// Returns the id of each node in the cluster, as far as it is known.
    pub fn ids(&self) -> &[Option<String>] {
        &self.run.ids
    }

    /// Returns whether any node answers; `None` until the checks have shown it.
    pub fn reaches_node(&self) -> Option<bool> {
        self.run.reaches_node
    }

    /// Returns the attempts since the start of the program.
    pub fn attempts(&self) -> Attempts {
        self.attempts
    }

    /// Returns `None` unless the record is published.
    pub fn latest_bookings(&self) -> Option<Latest> {
        let key = |node: usize| self.run.nodes[node].0.clone();
        self.record.is_some().then(|| Latest::of(self.run.ledger.account(), key, clock::now()))
    }

    /// Returns `None` without a record.
    pub fn clocks(&self) -> Option<Clocks> {
        Some(Clocks::own(self.record.as_ref()?.ms(clock::now())))
    }

    /// Returns a line about each node, which anybody may read.
    pub fn conditions(&self, nodes: &[Node]) -> String {
        words::conditions(self.status(), nodes)
    }

    /// Makes a review unless the last one still holds, so that a flood of probes costs little.
    pub fn review_if_due(&mut self, nodes: &[Node], siblings: &[Sibling]) {
        let now = clock::now();
        let is_recent = now.since(self.run.reviewed) < REVIEW_EVERY;
        if !(is_recent && self.status().is_checked() && self.run.goes_on(nodes, now)) {
            self.review(nodes, siblings);
        }
    }

    pub fn review(&mut self, nodes: &[Node], siblings: &[Sibling]) {
        let (reviewed, now) = (self.run.reviewed, clock::now());
        let others = Clocks::of_others(siblings, now);
        let has_jumped =
            self.record.as_mut().is_some_and(|record| record.follow_clocks(clock::now_ms(), others.as_deref(), now));
        if has_jumped || !self.run.goes_on(nodes, now) {
            // A name in what the gateways have said may now mean another machine.
            if !self.run.nodes.is_empty() {
                siblings.iter().for_each(Sibling::outdate_account);
            }
            let before = std::mem::replace(&mut self.run, Run::new(nodes));
            self.run.membership = before.membership;
            if let Some(record) = &mut self.record {
                self.run.resume(record, nodes, now);
                record.begin_run(nodes.iter().map(machine).collect(), now);
            }
            // Another gateway may resume failures that this one has seen end.
            if let Some(at) = before.ledger.succeeded_here_at().or_else(|| self.record.as_ref()?.last_booking(now)) {
                self.run.ledger.resume_success(at);
            }
        }
        self.run.reviewed = now;
        if now.since(reviewed) >= SHORTEST_PAUSE {
            self.run.pause = reviewed..now;
        }

        let attempts = self.count_attempts(nodes, now);
        let accounts: Vec<Account> = siblings.iter().map(|sibling| sibling.account(nodes)).collect();
        let booked_here_at = self.run.ledger.succeeded_here_at();
        let booked_at = accounts.iter().map(|account| account.succeeded_at).fold(booked_here_at, Option::max);
        self.run.ledger.hear(&accounts, self.run.monitor.status());

        let mut observations = self.run.observe(nodes, siblings, self.record.as_ref());
        observations.push(Observation::Bookings(self.run.ledger.review(now)));
        self.run.monitor.handle(observations, now);

        let status = self.run.monitor.status();
        for (node, state) in nodes.iter().zip(&status.nodes) {
            node.note_contact(state.contact);
        }

        self.log.follow(status, nodes);
        if let Some(record) = &mut self.record {
            let lost =
                siblings.iter().filter_map(|sibling| Some((sibling.origin.clone(), sibling.review_outage(siblings)?)));
            let (failed_in_a_row, reads) = (self.run.ledger.failed_in_a_row(), self.run.ledger.take_reads());
            record.follow(&Review {
                status,
                attempts,
                booked_at,
                failed_in_a_row,
                reads,
                lost_gateways: lost.collect(),
                taken_out: (0..nodes.len()).filter(|node| nodes[*node].is_taken_out).collect(),
                unchecked_since: self.run.unchecked_since,
                now,
            });
        }
    }

    /// Returns the attempts since the last review.
    fn count_attempts(&mut self, nodes: &[Node], now: Timestamp) -> Attempts {
        let mut all = Attempts::default();
        let mut attempts = Vec::new();
        for (index, node) in nodes.iter().enumerate() {
            let tally = std::mem::take(&mut *locked(&node.attempts));
            all += tally.counts;
            attempts.extend(tally.attempts.into_iter().map(|attempt| (index, attempt)));
            for read in tally.reads {
                self.run.ledger.count_read(index, read, self.run.monitor.status(), now);
            }
        }
        self.run.ledger.count(&attempts, self.run.monitor.status(), now);

        // The ledger has only a sample of them.
        if all.succeeded > 0 && attempts.iter().all(|(_, attempt)| attempt.outcome != Outcome::Succeeded) {
            self.run.ledger.note_own_success(now);
        }
        self.attempts += all;
        all
    }
}

/// Returns the key of a node, and by what the record knows its machine.
fn machine(node: &Node) -> (String, Machine) {
    let name = node.is_named().then(|| node.label.clone());
    (node.key.clone(), Machine { name, address: node.upstream.address.to_string(), id: None })
}

#[cfg(test)]
mod tests {
    use axum::http::Response;
    use monitor::{Attempt, Fault, Standing, Verdict};
    use serde_json::json;

    use super::*;
    use crate::node::view::View;
    use crate::siblings::{Lineup, State};
    use crate::testing::nodes;

    fn healthy(list: &str) -> Vec<Node> {
        let nodes = nodes(list);
        nodes.iter().for_each(|node| node.hear(&[Some(json!({ "quorum": true }))]));
        nodes
    }

    #[test]
    fn each_attempt_at_any_node_is_counted_once_and_the_other_gateways_hear_of_the_latest() {
        let nodes = healthy("http://a http://b");
        let mut observer = Observer::new(Some(Record::open(None)));
        let latest = |observer: &Observer| {
            let account = observer.latest_bookings()?.account(|_| None, clock::now());
            Some((account.succeeded_at.is_some(), account.failed_in_a_row))
        };

        for node in &nodes {
            let mut tally = locked(&node.attempts);
            tally.counts = Attempts { succeeded: 0, refused: 2, failed: 1 };
            tally.attempts.push(Attempt { booking: None, order: 0, began: clock::now(), outcome: Outcome::Failed });
        }
        observer.run = Run::new(&nodes);
        let observations = observer.run.observe(&nodes, &[], None);
        observer.run.monitor.handle(observations, clock::now());
        observer.count_attempts(&nodes, clock::now());
        assert_eq!(latest(&observer), Some((false, 2)));

        locked(&nodes[1].attempts).counts.succeeded = 1;
        observer.review(&nodes, &[]);
        assert_eq!(latest(&observer), Some((true, 0)));
        assert_eq!(observer.attempts(), Attempts { succeeded: 1, refused: 4, failed: 2 });

        observer.record = None;
        assert_eq!(latest(&observer), None);
    }

    #[test]
    fn a_success_at_another_gateway_counts_until_twenty_attempts_have_failed_at_all_of_them_together() {
        for (failed, counts) in [([10, 9], true), ([10, 10], false)] {
            let siblings = [Sibling::at("http://one"), Sibling::at("http://other")];
            let later = clock::now() + Duration::from_secs(3_600);
            for ((sibling, failed_in_a_row), succeeded_ms_ago) in siblings.iter().zip(failed).zip([Some(0), None]) {
                sibling.hear(Some(State::Up), Latest::with_failures(succeeded_ms_ago, failed_in_a_row), later);
            }

            let mut observer = Observer::new(None);
            observer.review(&healthy("http://a"), &siblings);
            assert_eq!(observer.status().rules_out(Key::FailingBookings), counts, "{failed:?}");
        }
    }

    #[test]
    fn a_new_process_tells_the_other_gateways_of_the_last_booking_in_its_record() {
        let nodes = healthy("http://a");
        let mut before = Observer::new(Some(Record::open(None)));
        locked(&nodes[0].attempts).counts.succeeded = 1;
        before.review(&nodes, &[]);

        let mut after = Observer::new(before.record.take());
        after.review(&nodes, &[]);
        assert!(after.run.ledger.account().succeeded_at.is_some());
    }

    #[test]
    fn a_run_ends_with_a_pause_and_with_any_change_of_the_list() {
        const LIST: &str = "Paris=http://a Lyon=http://b";
        let run = Run::new(&nodes(LIST));
        let goes_on = |list, ms| run.goes_on(&nodes(list), run.reviewed + Duration::from_millis(ms));

        assert_eq!([goes_on(LIST, 4_000), goes_on(LIST, 4_001)], [true, false]);
        for other in [
            "Paris=http://a",
            "Lyon=http://b Paris=http://a",
            "Paris=http://a Nice=http://b",
            "Paris=http://a Lyon=http://c",
        ] {
            assert!(!goes_on(other, 0), "{other}");
        }
    }

    #[test]
    fn a_review_is_due_at_once_while_a_node_is_unchecked_and_after_a_change_of_the_list() {
        let (mut observer, one) = (Observer::new(None), nodes("http://a"));
        observer.review_if_due(&one, &[]);
        assert!(!observer.status().is_checked());

        one[0].hear(&[Some(json!({}))]);
        observer.review_if_due(&one, &[]);
        assert!(observer.status().is_checked());

        observer.review_if_due(&healthy("http://a http://b"), &[]);
        assert_eq!(observer.status().nodes.len(), 2);
    }

    #[test]
    fn the_monitor_hears_which_node_is_of_another_cluster_and_which_is_in_maintenance() {
        let nodes = nodes("http://a http://b http://c");
        for (id, cluster) in ["ours", "ours", "theirs"].into_iter().enumerate() {
            nodes[id].hear(&[Some(json!({ "nodeId": id, "clusterId": cluster, "maintenance": [1] }))]);
        }

        let mut observer = Observer::new(None);
        observer.review(&nodes, &[]);
        let status = observer.status();
        let problems: Vec<_> = status.problems.iter().map(|problem| (problem.key, problem.fault)).collect();
        assert_eq!(problems, [(Key::Misconfigured(2), Fault::OtherCluster)]);
        assert_eq!(status.nodes_where(|node| node.maintenance.is_some()), [1]);
        assert_eq!(observer.ids(), [Some("0".into()), Some("1".into()), None]);
    }

    /// Regression test: the log only said to correct the list, because the foreign node was taken for the dead member.
    #[test]
    fn a_dead_member_is_missed_although_another_cluster_answers_at_its_address() {
        let nodes = nodes("http://a http://b http://c");
        for (id, cluster) in ["ours", "ours", "theirs"].into_iter().enumerate() {
            nodes[id].hear(&[Some(json!({ "nodeId": id, "clusterId": cluster }))]);
        }
        let peers = json!([{ "nodeId": 1, "state": "correct" }, { "nodeId": 2, "state": "faulty" }]);
        let view = Response::new(json!({ "nodeId": 0, "peers": peers }));
        *locked(&nodes[0].view) = Some(View::new(Some(view), clock::now()));

        let mut observer = Observer::new(None);
        observer.review(&nodes, &[]);
        let faults: Vec<Fault> = observer.status().problems.iter().map(|problem| problem.fault).collect();
        assert_eq!(faults, [Fault::UnlistedDown { count: 1 }, Fault::OtherCluster]);
    }

    /// Regression test: the maintenance had moved on while the gateway was off, and its log advised to start the wrong node.
    #[test]
    fn a_new_run_knows_from_the_record_which_of_two_silent_nodes_is_in_maintenance() {
        const LIST: &str = "http://a http://b http://c";
        let report = |id: usize, absent: usize| Some(json!({ "nodeId": id, "maintenance": [absent] }));
        for absent in [1, 2] {
            let mut observer = Observer::new(Some(Record::open(None)));
            let before = nodes(LIST);
            before.iter().enumerate().for_each(|(id, node)| node.hear(&[report(id, 2)]));
            observer.review(&before, &[]);

            let after = nodes(LIST);
            after.iter().zip([report(0, absent), None, None]).for_each(|(node, report)| node.hear(&[report]));
            observer.run = Run::new(&[]);
            observer.review(&after, &[]);
            assert_eq!(observer.status().nodes_where(|node| node.maintenance.is_some()), [absent]);
        }
    }

    /// Regression test: a dead node was "reached by another gateway", whose record then refuted its outage.
    #[test]
    fn a_gateway_that_hears_only_a_limiter_vouches_for_no_node_and_goes_by_the_others() {
        const LIST: &str = "Paris=http://a Lyon=http://b";
        let (limited, other) = (nodes(LIST), nodes(LIST));
        limited.iter().for_each(Node::hear_limiter);
        other.iter().zip([Some(json!({})), None]).for_each(|(node, report)| node.hear(&[report]));

        let siblings = [Sibling::at("http://limited"), Sibling::at("http://other")];
        for (sibling, nodes) in siblings.iter().zip([&limited, &other]) {
            sibling.hear_of_nodes(&Lineup::of(nodes, &[]));
        }

        let mut observer = Observer::new(None);
        observer.review(&limited, &siblings);
        assert_eq!(observer.status().nodes_where(|node| node.is_gone()), [1]);
        assert!(!siblings::reach(&siblings, &other[1]));
    }

    /// Regression test: gateways that served every booking "reached no node", and were not ready for a load balancer.
    #[test]
    fn a_gateway_reaches_a_node_that_fails_its_checks_for_as_long_as_that_gives_its_view() {
        let (nodes, mut observer) = (nodes("http://a"), Observer::new(None));
        nodes[0].hear(&[Some(json!({ "features": ["cluster-view"] }))]);
        let mut reaches_node = |view: Option<serde_json::Value>| {
            for _ in 0..4 {
                nodes[0].hear(&[None]);
                *locked(&nodes[0].view) = Some(View::new(view.clone().map(Response::new), clock::now()));
                observer.review(&nodes, &[]);
            }
            Lineup::of(&nodes, &[]).reaches_node
        };

        assert_eq!(reaches_node(Some(json!({ "nodeId": 0 }))), Some(true));
        assert_eq!(reaches_node(None), Some(false));
    }

    fn blaming(key: &str) -> Sibling {
        let verdicts = [(0, Verdict { standing: Standing::Blamed, at: clock::now() })].into();
        let latest = Latest::of(Account { verdicts, ..Account::default() }, |_| key.into(), clock::now());
        let sibling = Sibling::at("http://witness");
        sibling.hear(Some(State::Up), latest, clock::now());
        sibling.hear_of_same_nodes();
        sibling
    }

    /// Regression test: the page said "Resolved" while the node failed every booking.
    #[test]
    fn a_node_that_another_gateway_blames_is_blamed_here_too_also_after_the_loss_of_that_one() {
        let nodes = healthy("Paris=http://a Lyon=http://b");
        let siblings = [blaming("Lyon")];
        let mut observer = Observer::new(None);
        observer.review(&nodes, &siblings);
        siblings[0].hear(None, Latest::default(), clock::now());
        observer.review(&nodes, &siblings);
        assert!(observer.status().problem(Key::FailingCalls(1)).is_some());
    }

    #[test]
    fn a_machine_that_takes_the_name_of_a_blamed_one_is_not_blamed() {
        let (siblings, mut observer) = ([blaming("Lyon")], Observer::new(None));
        for list in ["Paris=http://a Lyon=http://b", "Paris=http://a Lyon=http://new"] {
            observer.review(&healthy(list), &siblings);
        }
        assert_eq!(observer.status().problems, []);
    }

    #[test]
    fn the_record_knows_a_machine_by_its_address_and_by_its_name_but_not_by_its_position() {
        let nodes = nodes("Paris=http://a http://b 2=http://c");
        let [named, unnamed, numbered] = [0, 1, 2].map(|index| machine(&nodes[index]));
        assert_eq!(numbered.1.name.as_deref(), Some("2"));

        assert_eq!((&*named.0, named.1.name.as_deref(), &*named.1.address), ("Paris", Some("Paris"), "http://a"));
        assert_eq!((unnamed.0.starts_with('~'), unnamed.1.name, &*unnamed.1.address), (true, None, "http://b"));
    }
}
