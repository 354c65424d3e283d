//! An administrator's page in virtual time: the real failover, monitor, schedule and notifier.

use failover::{Action, Answer, Duration, Event, Failover, NodeUrl, Policy, Timestamp};
use monitor::{
    Alert, Demand, Failures, Focus, Key, Monitor, NodeFacts, Notifier, Observation, Recorded, Reply, Schedule, Sight,
    Status, Task,
};

use crate::cluster::{Cluster, Defect};

const SECOND: Duration = Duration::from_secs(1);

pub struct Page {
    pub cluster: Cluster,
    pub core: Failover,
    pub now: Timestamp,
    pub opened: Timestamp,
    pub sight: Sight,
    pub delay: Duration,
    pub is_quiet: bool,
    pub alerts: Vec<Alert>,
    /// Each problem as often as it was confirmed, which is when an incident begins.
    pub incidents: Vec<Key>,
    pub requests: usize,
    pub demand: Demand,
    /// All that the schedule has asked for.
    pub tasks: Vec<Task>,
    pub schedule: Schedule,
    monitor: Monitor,
    notifier: Notifier,
    arriving: Vec<(Timestamp, Event)>,
    asked: Vec<Option<(Timestamp, Observation)>>,
    revision: u64,
}

impl Page {
    pub fn open(cluster: Cluster, seed: u64, now: Timestamp) -> Self {
        let urls: Vec<_> =
            cluster.nodes().map(|node| NodeUrl::from_normalized(format!("http://node-{node}"))).collect();
        Self {
            cluster,
            core: Failover::new(&urls, Policy::default(), seed, now),
            now,
            opened: now,
            sight: Sight::Clear,
            delay: Duration::ZERO,
            is_quiet: false,
            alerts: Vec::new(),
            incidents: Vec::new(),
            requests: 0,
            demand: Demand { every: Some(10 * SECOND), focus: vec![Focus::Nodes], ..Demand::default() },
            tasks: Vec::new(),
            schedule: Schedule::default(),
            monitor: Monitor::new(urls.len(), now),
            notifier: Notifier::new(None, now),
            arriving: Vec::new(),
            asked: vec![None; urls.len()],
            revision: 0,
        }
    }

    pub fn status(&self) -> &Status {
        self.monitor.status()
    }

    /// Passes on a gateway's word that a booking has just succeeded.
    pub fn hear_of_booking(&mut self) {
        self.monitor.handle([Observation::Bookings { failures: None, succeeded_at: Some(self.now) }], self.now);
        self.pass(3);
    }

    pub fn hear_of_failures(&mut self, since: Timestamp) {
        let failures = Some(Failures { since, attempts: 20 });
        self.monitor.handle([Observation::Bookings { failures, succeeded_at: None }], self.now);
        self.pass(3);
    }

    pub fn hear_of_record(&mut self, recorded: Recorded) {
        self.monitor.handle([Observation::Recorded(Some(recorded))], self.now);
        self.pass(15);
    }

    pub fn reload(&mut self) {
        let pending_for = self.notifier.is_pending(self.now).then_some(Duration::ZERO);
        let notifier = Notifier::new(pending_for, self.now);
        *self = Self { notifier, ..Self::open(self.cluster.clone(), self.now.as_millis(), self.now) };
    }

    pub fn set_maintenance(&mut self, node: usize, is_out: bool) {
        self.core.maintenance_marked(self.core.node_at(node).expect("a node"), is_out, self.now);
        self.revision = 0;
    }

    pub fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.cluster.book();
            self.poll();
            self.run_core(self.now + SECOND);
            self.observe();
        }
    }

    pub fn pass_until(&mut self, holds: impl Fn(&Status) -> bool) {
        let deadline = self.now + 120 * SECOND;
        while !holds(self.status()) {
            assert!(self.now < deadline, "{:?}", self.status());
            self.pass(1);
        }
    }

    fn poll(&mut self) {
        let demand = Demand { is_visible: self.sight == Sight::Clear, ..self.demand.clone() };
        for task in self.schedule.due(&self.monitor, demand, self.now) {
            self.tasks.push(task);
            match task {
                Task::Report(node) => {
                    self.ask(node);
                    continue;
                }
                Task::CheckAll => self.core.ask_for_round(self.now),
                Task::Check(node) => self.probe(node),
                Task::Records | Task::Gateways | Task::Absences => {}
            }
            self.schedule.end(task, false, self.now);
        }
    }

    fn ask(&mut self, node: usize) {
        let (took, is_answered) = self.response(node);
        let reply = match is_answered {
            false => Reply::Silent,
            true if self.cluster.has(node, Defect::Erring) => Reply::Failed,
            true if self.cluster.is_terse => Reply::Unsupported,
            true => Reply::Report(self.cluster.report(node, self.now)),
        };
        self.asked[node] = Some((self.now + took, Observation::Asked { node, took, reply }));
        self.requests += 1;

        if self.status().nodes.get(node).is_some_and(|node| node.contact.answers() != is_answered) {
            self.probe(node);
        }
    }

    fn probe(&mut self, node: usize) {
        self.core.ask_for_probe_of(node, self.now);
    }

    /// Returns when a request to a node ends, and whether with an answer.
    fn response(&self, node: usize) -> (Duration, bool) {
        let has = |defect| self.cluster.has(node, defect);
        if has(Defect::Killed) || has(Defect::Hidden) {
            return (Duration::from_millis(1), false);
        }
        if has(Defect::Frozen) {
            return (5 * SECOND, false);
        }
        (Duration::from_millis(if has(Defect::Late) { 1_200 } else { 10 }), true)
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
                let (took, is_answered) = self.response(node);
                let (reply, report) = match is_answered {
                    true => (
                        failover::Reply::Answer(Answer { status: 200, ..Answer::default() }),
                        Some(self.cluster.health(node)),
                    ),
                    false => (failover::Reply::NetworkError, None),
                };
                self.arriving.push((self.now + took, Event::ProbeEnded { probe, reply, report }));
                self.requests += 1;
            }
            Action::StartControl { control } => {
                self.arriving.push((self.now, Event::ControlEnded { control, reached: true }))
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

        let changes = self.core.changes_since(self.revision, now);
        self.revision = changes.revision;
        let facts = changes
            .snapshot
            .nodes
            .iter()
            .map(|node| Observation::Node(node.index, NodeFacts::new(node, self.core.maintenance_of(node.index))));
        let mut replies = Vec::new();
        for (node, asked) in self.asked.iter_mut().enumerate() {
            if let Some((_, reply)) = asked.take_if(|(at, _)| *at <= now) {
                let is_unsupported = matches!(reply, Observation::Asked { reply: Reply::Unsupported, .. });
                self.schedule.end(Task::Report(node), is_unsupported, now);
                replies.push(reply);
            }
        }
        self.monitor.handle(facts.chain(replies).chain([Observation::Sight(self.sight)]), now);

        self.incidents.extend(confirmed(self.status()).into_iter().filter(|key| !before.contains(key)));
        self.alerts.extend(self.notifier.poll(self.monitor.status(), self.delay, self.is_quiet, now));
    }
}
