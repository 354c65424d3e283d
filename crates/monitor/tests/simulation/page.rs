//! An administrator's page in virtual time: the real failover, monitor, schedule, notifier and merge. It moves the cluster and the
//! gateways along.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use failover::{
    Action, Answer, AttemptId, CallId, CallResult, CallSpec, Duration, Event, Failover, NodeUrl, Policy, SlowerThan,
    Timestamp,
};
use monitor::{
    Alert, Demand, Experience, FailsAt, Failures, Focus, GatewayAlert, Key, Monitor, NodeFacts, Notifier, Observation,
    Recorded, Reply, Schedule, Sight, Status, Task,
};
use status_record::{History, Machines, Replica};

use crate::cluster::{Cluster, Effect, Request};
use crate::dice::luck;
use crate::gateway::{Gateway, calendar_ms, keys, origin};

pub const SECOND: Duration = Duration::from_secs(1);

/// Returns a record with these problems.
pub fn recorded(problems: &[Key]) -> Recorded {
    Recorded { problems: problems.iter().map(|key| (*key, Timestamp::ZERO)).collect(), ..Recorded::default() }
}

pub struct Page {
    pub cluster: Cluster,
    /// A traveller books through the first one every second.
    pub gateways: Vec<Gateway>,
    /// Nobody books unless the story says so.
    pub is_night: bool,
    /// The attempts at each node go through a gateway of its own instead.
    pub is_spread: bool,
    /// A proxy keeps their records from this page.
    pub are_records_blocked: bool,
    /// It has no way to this one.
    pub unread_gateway: Option<usize>,
    /// Their records, as of the last time that they were read.
    pub history: History,
    pub core: Failover,
    pub now: Timestamp,
    pub opened: Timestamp,
    pub sight: Sight,
    /// How long its machine has slept, which only the calendar clock shows.
    pub slept: Duration,
    pub delay: Duration,
    pub is_quiet: bool,
    /// The nodes whose proxy answers this page with 429.
    pub throttling: Vec<usize>,
    /// This page's own connection loses its next request for the report of each of these nodes.
    pub losing: Vec<usize>,
    /// This page's own connection loses all requests that are sent before this time, and they fail then.
    pub disconnected_until: Timestamp,
    /// This page's own connection adds a time in this range of milliseconds to each answer.
    pub lag_ms: RangeInclusive<u64>,
    /// The failover has left this node for a much faster one.
    pub slower: Option<usize>,
    pub alerts: Vec<Alert>,
    /// When the last one was raised.
    pub alerted: Timestamp,
    /// Those about gateways, each with its time.
    pub gateway_alerts: Vec<(Timestamp, GatewayAlert)>,
    /// Each problem as often as it was confirmed, which is when an incident begins.
    pub incidents: Vec<Key>,
    pub requests: usize,
    pub demand: Demand,
    /// All that the schedule has asked for.
    pub tasks: Vec<Task>,
    pub schedule: Schedule,
    replicas: BTreeMap<usize, Replica>,
    monitor: Monitor,
    notifier: Notifier,
    arriving: Vec<(Timestamp, Event)>,
    asked: Vec<Option<(Timestamp, Observation)>>,
    /// The attempts of reads that were served.
    served: Vec<AttemptId>,
    revision: u64,
}

impl Page {
    pub fn open(cluster: Cluster, seed: u64, now: Timestamp) -> Self {
        let urls: Vec<_> =
            cluster.nodes().map(|node| NodeUrl::from_normalized(format!("http://node-{node}"))).collect();
        Self {
            cluster,
            gateways: Vec::new(),
            is_night: false,
            is_spread: false,
            are_records_blocked: false,
            unread_gateway: None,
            history: History::default(),
            core: Failover::new(&urls, Policy::default(), seed, now),
            now,
            opened: now,
            sight: Sight::Clear,
            slept: Duration::ZERO,
            delay: Duration::ZERO,
            is_quiet: false,
            throttling: Vec::new(),
            losing: Vec::new(),
            disconnected_until: now,
            lag_ms: 0..=0,
            slower: None,
            alerts: Vec::new(),
            alerted: now,
            gateway_alerts: Vec::new(),
            incidents: Vec::new(),
            requests: 0,
            demand: Demand { every: Some(10 * SECOND), focus: vec![Focus::Nodes], ..Demand::default() },
            tasks: Vec::new(),
            schedule: Schedule::default(),
            replicas: BTreeMap::new(),
            monitor: Monitor::new(urls.len(), now),
            notifier: Notifier::new(None, now),
            arriving: Vec::new(),
            asked: vec![None; urls.len()],
            served: Vec::new(),
            revision: 0,
        }
    }

    pub fn status(&self) -> &Status {
        self.monitor.status()
    }

    /// Returns how often the beginning and the end of a problem were told. The news that it has changed its kind is neither.
    pub fn told(&self, key: Key) -> (usize, usize) {
        let (mut began, mut ended, mut kind) = (0, 0, None);
        for alert in &self.alerts {
            if let Some(problem) = alert.began.iter().find(|problem| problem.key == key) {
                let before = kind.replace(problem.recorded_as.as_str());
                began += usize::from(before.is_none() || before == kind);
            }
            if alert.ended.iter().any(|problem| problem.key == key) {
                ended += 1;
                kind = None;
            }
        }
        (began, ended)
    }

    /// Passes on a gateway's word that a booking has just succeeded.
    pub fn hear_of_booking(&mut self) {
        self.hear_of_booking_at(self.now);
    }

    pub fn hear_of_booking_at(&mut self, at: Timestamp) {
        let experience = Experience { succeeded_at: Some(at), ..Experience::default() };
        self.hear(vec![Observation::Bookings(experience)]);
    }

    pub fn hear_of_failures(&mut self, since: Timestamp) {
        let failures = Some(Failures { since, attempts: 20, at: FailsAt::Booking });
        self.hear(vec![Observation::Bookings(Experience { failures, ..Experience::default() })]);
    }

    pub fn hear(&mut self, observations: Vec<Observation>) {
        self.monitor.handle(observations, self.now);
        self.pass(3);
    }

    pub fn hear_of_record(&mut self, recorded: Recorded) {
        self.monitor.handle([Observation::Recorded(Some(recorded))], self.now);
        self.pass(15);
    }

    /// Makes a read of the page's own, as for the figures of `/admin`.
    pub fn read(&mut self) {
        self.core.handle(self.now, Event::Submit { call: CallId(self.now.as_millis()), spec: CallSpec::READ });
    }

    pub fn reload(&mut self) {
        let pending_for = self.notifier.is_pending(self.now).then_some(Duration::ZERO);
        let notifier = Notifier::new(pending_for, self.now);
        let gateways = std::mem::take(&mut self.gateways);
        *self = Self { notifier, gateways, ..Self::open(self.cluster.clone(), self.now.as_millis(), self.now) };
    }

    /// Takes a new list of the same machines.
    pub fn begin_list(&mut self) {
        self.begin_list_with(Some);
    }

    /// Takes a new list, which has each machine at this `position`.
    pub fn begin_list_with(&mut self, position: impl Fn(usize) -> Option<usize>) {
        self.monitor = Monitor::new(self.cluster.nodes().len(), self.now);
        self.schedule = Schedule::default();
        self.notifier.begin_list(position, self.now);
        self.revision = 0;
    }

    pub fn set_maintenance(&mut self, node: usize, is_out: bool) {
        self.core.maintenance_marked(self.core.node_at(node).expect("a node"), is_out, self.now);
        self.revision = 0;
    }

    pub fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.cluster.advance();
            self.poll();
            self.run_gateways();
            self.run_core(self.now + SECOND);
            self.observe();
        }
    }

    /// Lets a second pass in which `first`, another page, has moved the cluster and the gateways along.
    pub fn pass_beside(&mut self, first: &mut Self) {
        self.cluster = first.cluster.clone();
        self.gateways = std::mem::take(&mut first.gateways);
        self.poll();
        self.run_core(self.now + SECOND);
        self.observe();
        first.gateways = std::mem::take(&mut self.gateways);
    }

    pub fn pass_until(&mut self, holds: impl Fn(&Status) -> bool) {
        let deadline = self.now + 120 * SECOND;
        while !holds(self.status()) {
            assert!(self.now < deadline, "{:?}", self.status());
            self.pass(1);
        }
    }

    fn poll(&mut self) {
        let demand = Demand {
            is_visible: self.sight == Sight::Clear,
            has_records: self.demand.has_records || !self.gateways.is_empty(),
            has_recorded_trouble: self.demand.has_recorded_trouble
                || self.history.open().next().is_some()
                || self.notifier.follows_gateway(),
            ..self.demand.clone()
        };
        for task in self.schedule.due(&self.monitor, demand, self.now) {
            self.tasks.push(task);
            match task {
                Task::Report(node) => {
                    self.ask(node);
                    continue;
                }
                Task::CheckAll => self.core.ask_for_round(self.now),
                Task::Check(node) => self.probe(node),
                Task::Records if !self.gateways.is_empty() => self.read_records(),
                Task::Records | Task::MissingRecords | Task::FurtherRecords => {}
                Task::Gateways | Task::LostGateways | Task::Absences => {}
            }
            self.schedule.end(task, false, self.now);
        }
    }

    fn run_gateways(&mut self) {
        let first = (self.now.as_millis() / 1_000) as usize % self.cluster.nodes().len();
        if let Some(gateway) = self.gateways.first_mut().filter(|_| !self.is_night) {
            gateway.book(&self.cluster, first, self.now);
        }

        if self.is_spread {
            Gateway::spread_attempts(&mut self.gateways, &self.cluster);
        }

        Gateway::compare_nodes(&mut self.gateways, &self.cluster, self.now);
        let accounts: Vec<_> = self.gateways.iter().map(|gateway| gateway.account(&self.cluster)).collect();
        for gateway in self.gateways.iter_mut().filter(|one| one.is_running) {
            gateway.check(&self.cluster, self.now);
            gateway.review(&self.cluster, &accounts, self.now + SECOND / 4);
            gateway.review(&self.cluster, &accounts, self.now + SECOND);
        }
    }

    pub fn read_records(&mut self) {
        self.load_history();
        let last_booking = self.replicas.values().filter_map(Replica::last_booking_anywhere).max();
        let observations =
            self.history.observations(&keys(&self.cluster), last_booking, calendar_ms(self.now), self.now);
        self.monitor.handle(observations, self.now);

        let reaches_node = |number: &usize| {
            let page = self.replicas.get(number).and_then(Replica::current_page);
            page.is_some_and(|page| page.reaches_node != Some(false))
        };
        let origins: Vec<_> = (0..self.gateways.len()).map(origin).collect();
        let in_doubt: Vec<_> = (0..self.gateways.len()).filter(|number| !reaches_node(number)).map(origin).collect();
        let states = self.history.gateway_states(&origins, &in_doubt, calendar_ms(self.now));
        let alert = self.notifier.poll_gateways(&states, self.delay, self.is_quiet, self.now);
        self.gateway_alerts.extend(alert.map(|alert| (self.now, alert)));
    }

    /// Brings the history up to date without telling the monitor.
    pub fn load_history(&mut self) -> &History {
        let keys = keys(&self.cluster);
        let now_ms = calendar_ms(self.now);
        for (number, gateway) in self.gateways.iter().enumerate() {
            if gateway.is_in_reach(&self.cluster) && !self.are_records_blocked && self.unread_gateway != Some(number) {
                let replica = self.replicas.entry(number).or_insert_with(|| Replica::of_gateway(&origin(number)));
                replica.take_latest(gateway.publish(&keys), now_ms, now_ms..=now_ms);
            } else if let Some(replica) = self.replicas.get_mut(&number) {
                replica.lose();
            }
        }

        let machines = Machines { ids: &keys, keys: &[], find_former: &|_| None };
        self.history = History::of(&Vec::from_iter(self.replicas.values()), &machines);
        &self.history
    }

    fn ask(&mut self, node: usize) {
        let (effect, took) = self.response(node, Request::Report);
        let is_lost = self.losing.extract_if(.., |losing| *losing == node).count() > 0;
        let reply = match effect {
            _ if is_lost => Reply::Silent,
            _ if self.throttling.contains(&node) => Reply::Unsupported,
            Effect::Refuse | Effect::Hang => Reply::Silent,
            Effect::Fail => Reply::Failed,
            Effect::Delay(_) if self.cluster.is_terse_at(node) => Reply::Unsupported,
            Effect::Delay(_) => Reply::Report(self.cluster.report(node, self.now)),
        };
        let is_answered = !matches!(reply, Reply::Silent);
        self.asked[node] = Some((self.now + took, Observation::Asked { node, took, reply }));
        self.requests += 1;

        if self.status().nodes.get(node).is_some_and(|node| node.contact.answers() != is_answered) {
            self.probe(node);
        }
    }

    fn probe(&mut self, node: usize) {
        self.core.ask_for_probe_of(node, self.now);
    }

    /// Returns what becomes of a request, and after which time.
    fn response(&self, node: usize, request: Request) -> (Effect, Duration) {
        if self.now < self.disconnected_until {
            return (Effect::Hang, self.disconnected_until.since(self.now));
        }

        // A limiter answers without waiting for its node.
        let is_throttled = self.throttling.contains(&node) && matches!(request, Request::Check | Request::Report);
        let luck = luck(self.now, 1_000 + self.requests);
        let effect = if is_throttled { Effect::Fail } else { self.cluster.answer(node, request, 0, luck) };
        (effect, effect.took() + self.lag())
    }

    fn lag(&self) -> Duration {
        let (least, most) = (*self.lag_ms.start(), *self.lag_ms.end());
        Duration::from_millis(least + (most - least) * u64::from(luck(self.now, 5_000 + self.requests)) / 100)
    }

    fn run_core(&mut self, until: Timestamp) {
        loop {
            while let Some(action) = self.core.poll_action() {
                self.perform(action);
            }
            let next = self.arriving.iter().map(|(at, _)| *at).chain(self.core.next_wakeup()).min();
            let Some(next) = next.filter(|next| *next < until) else { break };

            self.now = self.now.max(next);
            let arrived = self.arriving.iter().position(|(at, _)| *at == next);
            let event = arrived.map_or(Event::Tick, |place| self.arriving.remove(place).1);
            self.core.handle(self.now, event);
        }
        self.now = until;
    }

    fn perform(&mut self, action: Action) {
        match action {
            Action::StartProbe { probe, node, .. } => {
                let node = self.core.index_of(node).expect("a listed node");
                let (effect, took) = self.response(node, Request::Check);
                let report = matches!(effect, Effect::Delay(_)).then(|| self.cluster.health(node));
                let ended = if self.throttling.contains(&node) {
                    Event::ProbeEnded { probe, reply: answer(429), report: None }
                } else {
                    Event::ProbeEnded { probe, reply: reply_of(effect), report }
                };
                self.arriving.push((self.now + took, ended));
                self.requests += 1;
            }
            Action::StartAttempt { attempt, node, .. } => {
                let (effect, took) = self.response(self.core.index_of(node).expect("a listed node"), Request::Read);
                if matches!(effect, Effect::Delay(_)) {
                    self.served.push(attempt);
                }

                let ended = Event::AttemptEnded { attempt, reply: reply_of(effect) };
                self.arriving.push((self.now + took, ended));
            }
            Action::Complete { completion, .. } => {
                let has_succeeded =
                    matches!(completion.result, CallResult::Answered { attempt } if self.served.contains(&attempt));
                self.monitor.handle([Observation::Read(has_succeeded)], self.now);
            }
            Action::StartControl { control } => {
                let reached = self.now >= self.disconnected_until;
                let ends = self.now.max(self.disconnected_until) + self.lag();
                self.arriving.push((ends, Event::ControlEnded { control, reached }));
            }
            _ => {}
        }
    }

    fn observe(&mut self) {
        let now = self.now;
        let confirmed = |status: &Status| -> Vec<Key> {
            status.problems.iter().filter(|problem| problem.is_confirmed).map(|problem| problem.key).collect()
        };
        let before = confirmed(self.status());

        let mut changes = self.core.changes_since(self.revision, now);
        for node in changes.snapshot.nodes.iter_mut().filter(|node| Some(node.index) == self.slower) {
            node.slower = Some(SlowerThan { latency: SECOND / 2, than: 1, other: SECOND / 20 });
        }

        let is_offline = self.sight == Sight::Clear && changes.snapshot.local_fault.is_some();
        let sight = if is_offline { Sight::Offline { has_network: true } } else { self.sight };
        self.revision = changes.revision;
        let facts = changes.snapshot.nodes.iter().map(|node| {
            let facts = NodeFacts::new(node, self.core.maintenance_of(node.index));
            Observation::Node(node.index, facts.throttled_at(self.core.check_throttled_at(node.index)))
        });
        let mut replies = Vec::new();
        for (node, asked) in self.asked.iter_mut().enumerate() {
            if let Some((_, reply)) = asked.take_if(|(at, _)| *at <= now) {
                let is_unsupported = matches!(reply, Observation::Asked { reply: Reply::Unsupported, .. });
                self.schedule.end(Task::Report(node), is_unsupported, now);
                replies.push(reply);
            }
        }
        let calendar = Observation::Calendar(calendar_ms(now + self.slept));
        self.monitor.handle([calendar].into_iter().chain(facts).chain(replies).chain([Observation::Sight(sight)]), now);

        self.incidents.extend(confirmed(self.status()).into_iter().filter(|key| !before.contains(key)));
        if let Some(alert) = self.notifier.poll(self.monitor.status(), self.delay, self.is_quiet, now) {
            self.alerts.push(alert);
            self.alerted = now;
        }
    }
}

fn answer(status: u16) -> failover::Reply {
    failover::Reply::Answer(Answer { status, ..Answer::default() })
}

fn reply_of(effect: Effect) -> failover::Reply {
    match effect {
        Effect::Delay(_) => answer(200),
        Effect::Fail => answer(500),
        Effect::Refuse | Effect::Hang => failover::Reply::NetworkError,
    }
}
