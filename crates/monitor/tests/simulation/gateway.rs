//! A gateway in virtual time: the real monitor, ledger and recorder. Its clock is right; what a wrong one does to the record is
//! a property of `vcube-web`.

use std::collections::{BTreeMap, VecDeque};

use failover::{Duration, FailureReason, HealthReport, Timestamp};
use monitor::{
    Account, Attempt, Attempts, ByRead, Ledger, Monitor, NodeFacts, Observation, Outcome, Read, ReadAttempt,
    ReadOutcome, Reply, SILENT_FOR, Status, Step,
};
use status_record::{Agreement, Entry, Incident, Kind, LastRun, Moment, Positions, Recorder};

use crate::cluster::{Cluster, Defect, Effect, Request};
use crate::dice::luck;
use crate::page::SECOND;

/// What all calendar clocks show when the virtual time begins.
const EPOCH_MS: u64 = 1_800_000_000_000;

pub fn calendar_ms(now: Timestamp) -> u64 {
    EPOCH_MS + now.as_millis()
}

pub fn keys(cluster: &Cluster) -> Vec<String> {
    cluster.nodes().map(|node| node.to_string()).collect()
}

pub fn origin(gateway: usize) -> String {
    format!("http://gateway-{gateway}")
}

fn unheard() -> Account {
    Account { is_outdated: true, ..Account::default() }
}

pub struct Gateway {
    number: usize,
    pub is_running: bool,
    /// It hears none of the gateways, not even itself.
    pub is_deaf: bool,
    pub out_of_service: Vec<usize>,
    /// Since when each gateway has not answered, or has reached no node while another does.
    lost: BTreeMap<usize, Timestamp>,
    reviewed: Timestamp,
    monitor: Monitor,
    ledger: Ledger,
    recorder: Recorder,
    nodes: Vec<Watched>,
    clients: Vec<Client>,
    /// The attempts to book, each with its end and its node.
    attempts: Vec<(Timestamp, usize, Attempt)>,
    reads: Vec<(Timestamp, usize, ReadAttempt)>,
    ended: Vec<Incident>,
    booked_anywhere_at: Option<Timestamp>,
}

/// A booking in progress.
struct Client {
    booking: u64,
    /// Those that it has yet to try.
    nodes: VecDeque<usize>,
    next_attempt: Timestamp,
}

#[derive(Clone, Default)]
struct Watched {
    facts: NodeFacts,
    /// The requests in progress, each with its beginning.
    check: Option<(Timestamp, Effect, HealthReport)>,
    report: Option<(Timestamp, Duration, Reply)>,
    is_reached_elsewhere: bool,
}

impl Gateway {
    pub fn start(number: usize, cluster: &Cluster, now: Timestamp) -> Self {
        Self {
            number,
            is_running: true,
            is_deaf: false,
            out_of_service: Vec::new(),
            lost: BTreeMap::new(),
            reviewed: now,
            monitor: Monitor::new(cluster.nodes().len(), now),
            ledger: Ledger::default(),
            recorder: Recorder::new(calendar_ms(now)),
            nodes: vec![Watched::default(); cluster.nodes().len()],
            clients: Vec::new(),
            attempts: Vec::new(),
            reads: Vec::new(),
            ended: Vec::new(),
            booked_anywhere_at: None,
        }
    }

    /// Begins another run. It keeps its record, and continues what still counts of that.
    pub fn restart(&mut self, cluster: &Cluster, now: Timestamp) {
        let (open, needs) = (self.publish(&keys(cluster)).open, self.status().needs.clone());
        let charges = Some(status_record::charges_of(&self.monitor, &self.ledger));
        let last_run =
            LastRun { open, needs, charges, ids: Vec::new(), ended: self.reviewed }.after(now.since(self.reviewed));
        let (monitor, mut ledger) = status_record::resume(&last_run, cluster.nodes().len(), now);
        if let Some(at) = self.ledger.succeeded_here_at() {
            ledger.resume_success(at);
        }

        let ended = Some(calendar_ms(self.reviewed) + 1);
        self.ended.extend(self.recorder.open().map(|one| Incident { ended, ..one.clone() }));
        *self = Self {
            monitor,
            ledger,
            recorder: status_record::resume_recorder(&last_run.open, &keys(cluster), calendar_ms(now) + 2),
            out_of_service: std::mem::take(&mut self.out_of_service),
            clients: std::mem::take(&mut self.clients),
            ended: std::mem::take(&mut self.ended),
            ..Self::start(self.number, cluster, now)
        };
    }

    pub fn status(&self) -> &Status {
        self.monitor.status()
    }

    /// Returns whether its last check of every node has failed.
    pub fn is_blind(&self) -> bool {
        self.nodes.iter().all(|node| node.facts.is_up() == Some(false))
    }

    /// Returns whether travellers, pages and the other gateways get through to it.
    pub fn is_in_reach(&self, cluster: &Cluster) -> bool {
        self.is_running && cluster.unplugged_with(self.number).is_none()
    }

    pub fn account(&self, cluster: &Cluster) -> Account {
        if self.is_in_reach(cluster) { self.ledger.account() } else { unheard() }
    }

    /// Passes on a booking with an idempotency key, and the earlier ones that are repeated in this second. A client tries one node
    /// after the other, beginning with the `first`.
    pub fn book(&mut self, cluster: &Cluster, first: usize, now: Timestamp) {
        let nodes = cluster.nodes().cycle().skip(first).take(cluster.nodes().len()).collect();
        self.clients.push(Client { booking: now.as_millis(), nodes, next_attempt: now });

        for client in &mut self.clients {
            while client.next_attempt < now + SECOND
                && let Some(node) = client.nodes.pop_front()
            {
                let luck = luck(client.next_attempt, node);
                let effect = cluster.answer(node, Request::Booking, self.number, luck);
                let outcome = match effect {
                    Effect::Delay(_) => Outcome::Succeeded,
                    Effect::Hang => Outcome::Unanswered,
                    Effect::Fail if cluster.names_leader(node, self.number, luck) => Outcome::Unavailable,
                    Effect::Refuse | Effect::Fail => Outcome::Failed,
                };

                let began = client.next_attempt;
                let attempt = Attempt {
                    booking: Some(client.booking),
                    caller: Some(client.booking),
                    order: client.booking,
                    began,
                    outcome,
                };
                client.next_attempt = began + effect.took();
                self.attempts.push((client.next_attempt, node, attempt));
                if outcome == Outcome::Succeeded {
                    client.nodes.clear();
                }
            }
        }
        self.clients.retain(|client| !client.nodes.is_empty());
    }

    /// Passes on a traveller's read to a node, and returns what becomes of it.
    pub fn read(&mut self, cluster: &Cluster, node: usize, kind: Read, traveller: u64, began: Timestamp) -> Effect {
        let request = if kind == Read::Seats { Request::Seats } else { Request::Departures };
        let effect = cluster.answer(node, request, self.number, luck(began, node));
        let outcome = match effect {
            Effect::Delay(_) => ReadOutcome::Served,
            Effect::Hang => ReadOutcome::Unanswered,
            Effect::Refuse | Effect::Fail => ReadOutcome::Failed,
        };
        self.reads.push((
            began + effect.took(),
            node,
            ReadAttempt { kind: Step::Load(kind), order: traveller, began, outcome, is_refresh: false },
        ));
        effect
    }

    /// Passes on the confirmation of a booking that was sent at this time.
    pub fn confirm(&mut self, began: Timestamp, now: Timestamp) {
        self.attempts.push((
            now,
            0,
            Attempt { booking: None, caller: None, order: 0, began, outcome: Outcome::Succeeded },
        ));
    }

    /// Passes on a sign-in that has this `outcome` at its node.
    pub fn sign_in(&mut self, node: usize, outcome: ReadOutcome, began: Timestamp) {
        self.reads.push((
            began,
            node,
            ReadAttempt { kind: Step::SignIn, order: began.as_millis(), began, outcome, is_refresh: false },
        ));
    }

    /// Passes on a booking of a taken seat, which some backends answer with 500 at every node.
    pub fn book_taken_seat(&mut self, cluster: &Cluster, now: Timestamp) {
        let order = u64::MAX - now.as_millis();
        let attempt = Attempt { booking: Some(order), caller: Some(0), order, began: now, outcome: Outcome::Failed };
        self.attempts.extend(cluster.nodes().map(|node| (now, node, attempt)));
    }

    /// Moves the attempts at each node to the gateway through which pages reach it.
    pub fn spread_attempts(all: &mut [Self], cluster: &Cluster) {
        for attempt @ (_, node, _) in std::mem::take(&mut all[0].attempts) {
            let in_turn = (node..node + all.len()).map(|next| next % all.len());
            let in_reach = in_turn.filter(|next| all[*next].is_in_reach(cluster));
            let gateway = in_reach.min_by_key(|gateway| cluster.has(node, Defect::HiddenFrom(*gateway)));
            all[gateway.expect("a gateway that runs")].attempts.push(attempt);
        }
    }

    /// Lets each hear which of the others run, and which nodes those reach.
    pub fn compare_nodes(all: &mut [Self], cluster: &Cluster, now: Timestamp) {
        for node in cluster.nodes() {
            let is_reached =
                all.iter().any(|one| one.is_in_reach(cluster) && one.nodes[node].facts.is_up() == Some(true));
            all.iter_mut().for_each(|one| one.nodes[node].is_reached_elsewhere = is_reached && !one.is_deaf);
        }

        let does_any_see = all.iter().any(|one| one.is_running && !one.is_blind());
        let is_out = |one: &&Self| !one.is_in_reach(cluster) || (one.is_blind() && does_any_see);
        let out: Vec<usize> = all.iter().filter(is_out).map(|one| one.number).collect();
        for gateway in all {
            gateway.lost = out.iter().map(|other| (*other, gateway.lost.get(other).copied().unwrap_or(now))).collect();
        }
    }

    /// Begins the checks that are due.
    pub fn check(&mut self, cluster: &Cluster, now: Timestamp) {
        for (node, watched) in self.nodes.iter_mut().enumerate() {
            let answer = |request| {
                cluster.answer(node, request, self.number, luck(now, 10 * self.number + node + request as usize * 100))
            };
            watched.check.get_or_insert_with(|| (now, answer(Request::Check), cluster.health(node)));
            watched.report.get_or_insert_with(|| {
                // The health check stands in for the report of a node that offers none.
                let effect = answer(if cluster.is_terse_at(node) { Request::Check } else { Request::Report });
                let reply = match effect {
                    Effect::Delay(_) if cluster.is_terse_at(node) => Reply::Unsupported,
                    Effect::Delay(_) => Reply::Report(cluster.report(node, now)),
                    Effect::Fail if !cluster.is_terse_at(node) => Reply::Failed,
                    _ => Reply::Silent,
                };
                (now, effect.took(), reply)
            });
        }
    }

    /// Takes what has ended by `now`, and the `accounts` of all gateways.
    pub fn review(&mut self, cluster: &Cluster, accounts: &[Account], now: Timestamp) {
        let unheard = [unheard()];
        let accounts = if self.is_deaf { &unheard } else { accounts };
        self.reviewed = now;

        for (_, node, read) in self.reads.extract_if(.., |(at, ..)| *at <= now) {
            self.ledger.count_read(node, read, self.monitor.status(), now);
        }

        let ended: Vec<_> =
            self.attempts.extract_if(.., |(at, ..)| *at <= now).map(|(_, node, one)| (node, one)).collect();
        let failed = ended.iter().filter(|(_, attempt)| attempt.outcome != Outcome::Succeeded).count();
        self.ledger.count(&ended, self.monitor.status(), now);
        self.ledger.hear(accounts, self.monitor.status());

        let experience = self.ledger.review(now);
        let succeeded_at =
            accounts.iter().map(|account| account.succeeded_at).fold(self.ledger.succeeded_here_at(), Option::max);
        self.booked_anywhere_at = self.booked_anywhere_at.max(succeeded_at);
        let attempts = Attempts { failed: failed as u32, succeeded_at, failed_in_a_row: self.ledger.failed_in_a_row() };
        let reads = self.ledger.take_reads();
        let mut observations = vec![Observation::Bookings(experience)];
        for (node, watched) in self.nodes.iter_mut().enumerate() {
            watched.follow_check(now);
            let facts = watched.facts.reached_elsewhere(watched.is_reached_elsewhere);
            observations.push(Observation::Node(node, facts.in_maintenance(self.out_of_service.contains(&node))));
            if let Some((_, took, reply)) = watched.report.take_if(|(began, took, _)| *began + *took <= now) {
                observations.push(Observation::Asked { node, took, reply });
            }
        }
        self.monitor.handle(observations, now);
        self.record(&keys(cluster), attempts, reads, now);
    }

    fn record(&mut self, keys: &[String], attempts: Attempts, reads: ByRead<Attempts>, now: Timestamp) {
        let run = Incident::new(Kind::Watched, keys.to_vec(), calendar_ms(now));
        let mut conditions = vec![Incident { clock: Some(Agreement::Agreed), ..run }];
        conditions.extend(Incident::of_sight(self.monitor.status(), keys, now, calendar_ms(now)));
        for node in &self.out_of_service {
            conditions.push(Incident::new(Kind::Maintenance, vec![keys[*node].clone()], calendar_ms(now)));
        }
        for (other, since) in &self.lost {
            conditions.extend(Incident::of_lost_gateway(&origin(*other), calendar_ms(*since), calendar_ms(now)));
        }

        let changed = self.recorder.update(&Moment {
            status: self.monitor.status(),
            keys,
            conditions,
            is_undecided: &|_| false,
            is_simulated: &|_| false,
            attempts: Some(attempts),
            reads: Some(reads),
            now,
            now_ms: calendar_ms(now),
        });
        self.ended.extend(changed.into_iter().filter(|incident| !incident.is_open()));
    }

    /// Returns its `/status.json`.
    pub fn publish(&self, keys: &[String]) -> status_record::Page {
        let positions = Positions::of(keys);
        status_record::Page {
            last_booking: self.ledger.succeeded_here_at().map(calendar_ms),
            last_booking_anywhere: self.booked_anywhere_at.map(calendar_ms),
            reaches_node: Some(!self.is_blind()),
            relied_on: self.status().needs.groups.clone(),
            stand_ins: self.status().needs.stand_ins.clone(),
            suspected: self.status().suspected(),
            unserved: self.status().unserved,
            open: self.recorder.open().map(|incident| Entry::of(incident, &positions)).collect(),
            ended: self.ended.iter().map(|incident| Entry::of(incident, &positions)).collect(),
            ..status_record::Page::default()
        }
    }
}

impl Watched {
    fn follow_check(&mut self, now: Timestamp) {
        let Some((began, effect, health)) = &self.check else { return };
        let ends = *began + effect.took();
        if now < ends {
            let waited_ms = now.since(*began).as_millis();
            if waited_ms > 0 && waited_ms.is_multiple_of(SILENT_FOR.as_millis()) && !self.facts.is_slow() {
                self.facts.record_check(Err(FailureReason::TimedOut), *began, now);
            }
            return;
        }

        let result = match effect {
            Effect::Delay(_) => Ok(health),
            Effect::Refuse => Err(FailureReason::Network),
            Effect::Fail => Err(FailureReason::Status(500)),
            Effect::Hang => Err(FailureReason::TimedOut),
        };
        self.facts.record_check(result, *began, ends);
        self.check = None;
    }
}
