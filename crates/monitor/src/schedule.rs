//! What a page asks, and when. Its driver calls [`Schedule::due`] at every [`TICK`] and after every change, and does what that
//! returns.

use std::collections::BTreeSet;

use failover::{Duration, NodeState, Timestamp};

use crate::policy::{
    ASK_AGAIN_AFTER, ASK_CLOSELY, CHECK_AGAIN_AFTER, MOST_ASKED, OVERDUE_AFTER, OVERDUE_AGAIN_WITHIN,
    READ_RECORDS_CALMLY, READ_RECORDS_CLOSELY, RECONNECTS_WITHIN,
};
use crate::{Attention, Monitor, NodeStatus, Pace, Sight};

/// The period of the driver's timer.
pub const TICK: Duration = Duration::from_millis(500);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// A health check of every node.
    CheckAll,
    /// A health check of the node at this position.
    Check(usize),
    /// A request for its report on its peers.
    Report(usize),
    /// A request for the record of each gateway that has answered the last one in time.
    Records,
    /// A request for the records of the other gateways, which may take until its timeout.
    MissingRecords,
    /// A request to the servers that have said that they keep no record. That may have changed, or a proxy have answered for them.
    FurtherRecords,
    /// A request for what the page's gateway knows about the others.
    Gateways,
    /// A probe of each gateway that the page cannot reach.
    LostGateways,
    /// A request for the progress of maintenance.
    Absences,
}

/// What a page displays beside the summary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// The health of every node.
    Nodes,
    /// The node at this position.
    Node(usize),
    /// The reports themselves.
    Reports,
    /// A load test, in which even a short outage has to be noticed.
    LoadTest,
    /// The whole history, with the earlier pages of the records.
    History,
}

/// What the operator wants to know, and who there is to ask.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Demand {
    /// The interval of the automatic refresh; `None` while it is off.
    pub every: Option<Duration>,
    pub is_visible: bool,
    pub focus: Vec<Focus>,
    pub has_records: bool,
    pub has_missing_records: bool,
    pub may_have_further_records: bool,
    /// The gateways have an open incident other than a maintenance that goes on, or an all-clear waits for their records.
    pub has_recorded_trouble: bool,
    pub has_gateways: bool,
    pub lost_gateways: usize,
    /// The cluster can say how far a node is in leaving or returning.
    pub has_absences: bool,
    /// A node that would know whether another one was taken out of service.
    pub knows_maintenance: Option<usize>,
}

#[derive(Debug, Default)]
pub struct Schedule {
    demand: Demand,
    jobs: Vec<(Task, Job)>,
    /// When the nodes were last asked for their reports.
    round: Option<Timestamp>,
    wants_round: bool,
    /// How many nodes the failover could use at the last look.
    usable: usize,
    /// When a request for a report was last seen to be overdue.
    overdue_at: Option<Timestamp>,
    /// Whom the gateways took for the leader at the last look.
    leaders: BTreeSet<usize>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Job {
    is_running: bool,
    is_wanted: bool,
    began: Timestamp,
    ended: Option<Timestamp>,
    /// The node has said that it has no such answer.
    is_unsupported: bool,
}

impl Demand {
    fn attention(&self) -> Attention {
        match self.every {
            _ if !self.is_visible => Attention::Hidden,
            None => Attention::Off,
            Some(_) if self.focus.contains(&Focus::Reports) => Attention::Close,
            Some(interval) => Attention::Every(interval),
        }
    }
}

impl Schedule {
    /// Has the nodes and the gateways asked at once, also while the automatic refresh is off.
    pub fn refresh(&mut self) {
        self.wants_round = true;
        for task in [Task::CheckAll, Task::Records, Task::MissingRecords, Task::FurtherRecords, Task::Gateways] {
            self.want(task);
        }
    }

    /// Returns the tasks to begin now. None is returned again before it has [`end`](Self::end)ed.
    pub fn due(&mut self, monitor: &Monitor, demand: Demand, now: Timestamp) -> Vec<Task> {
        self.follow(demand);
        self.follow_elections(monitor);
        let is_overdue = |job: &Job| job.is_running && now.since(job.began) >= OVERDUE_AFTER;
        if self.jobs.iter().any(|(task, job)| matches!(task, Task::Report(_)) && is_overdue(job)) {
            self.overdue_at = Some(now);
        }

        let mut tasks = self.checks(monitor, now);
        tasks.extend(self.reports(monitor, now));
        tasks.extend(self.others(monitor, now));

        tasks.retain(|task| {
            let job = self.job_mut(*task);
            let begins = !job.is_running;
            if begins {
                *job = Job { is_running: true, is_wanted: false, began: now, ..*job };
            }
            begins
        });
        tasks
    }

    /// Records the end of a task, and whether it has turned out that there is nothing to ask for.
    pub fn end(&mut self, task: Task, is_unsupported: bool, now: Timestamp) {
        let job = self.job_mut(task);
        *job = Job { is_running: false, ended: Some(now), is_unsupported, ..*job };
    }

    /// Returns whether a node has yet to answer the request for its report.
    pub fn awaits_reports(&self) -> bool {
        self.jobs.iter().any(|(task, job)| matches!(task, Task::Report(_)) && job.is_running)
    }

    /// Returns whether nodes keep requests for their reports waiting, each of which occupies a connection. This outlasts the
    /// pause until the next such request is overdue.
    pub fn are_reports_overdue(&self, now: Timestamp) -> bool {
        self.overdue_at.is_some_and(|at| now.since(at) < OVERDUE_AGAIN_WITHIN)
    }

    /// Returns the nodes that are asked for their reports: all of them, or those in the worst state if there are many.
    pub fn asked_nodes(monitor: &Monitor) -> Vec<usize> {
        let nodes = monitor.evidence();
        let mut positions: Vec<usize> = (0..nodes.len()).collect();
        if nodes.len() > MOST_ASKED {
            let state = |node: usize| nodes[node].facts().map_or(NodeState::Unknown, |facts| facts.state);
            failover::sort::by_key(&mut positions, |node| state(*node).urgency());
            positions.truncate(MOST_ASKED);
            positions.sort_unstable();
        }
        positions
    }

    fn job(&self, task: Task) -> Job {
        self.jobs.iter().find(|(known, _)| *known == task).map(|(_, job)| *job).unwrap_or_default()
    }

    fn job_mut(&mut self, task: Task) -> &mut Job {
        let place = self.jobs.iter().position(|(known, _)| *known == task).unwrap_or(self.jobs.len());
        if place == self.jobs.len() {
            self.jobs.push((task, Job::default()));
        }
        &mut self.jobs[place].1
    }

    fn want(&mut self, task: Task) {
        self.job_mut(task).is_wanted = true;
    }

    /// What comes into view is asked for at once.
    fn follow(&mut self, demand: Demand) {
        let before = std::mem::replace(&mut self.demand, demand);
        let Demand { every, is_visible, .. } = self.demand;
        let looks_again = (is_visible && !before.is_visible) || (every.is_some() && every != before.every);
        if looks_again {
            self.want(Task::Gateways);
        }
        // Until a gateway that has returned is asked, it seems to withhold its record.
        if self.demand.lost_gateways < before.lost_gateways {
            self.want(Task::MissingRecords);
        }

        for focus in self.demand.focus.clone() {
            if !looks_again && before.focus.contains(&focus) {
                continue;
            }
            match focus {
                Focus::Nodes | Focus::LoadTest => self.want(Task::CheckAll),
                Focus::Node(node) => {
                    self.want(Task::Check(node));
                    self.wants_round = true;
                }
                Focus::Reports => self.refresh(),
                Focus::History => {
                    self.want(Task::Records);
                    self.want(Task::MissingRecords);
                }
            }
        }
    }

    /// An election is no problem, so nothing else would have the nodes asked before the next round.
    fn follow_elections(&mut self, monitor: &Monitor) {
        let Some(leaders) = monitor.recorded().map(|recorded| &recorded.leaders) else { return };
        let status = monitor.status();
        let is_news = leaders.difference(&self.leaders).any(|leader| status.leading() != Some(*leader));
        if is_news && status.pace == Pace::Calm && self.demand.every.is_some() {
            self.wants_round = true;
        }
        self.leaders.clone_from(leaders);
    }

    /// Returns whether a task is wanted, has never run, or has ended at least this long ago.
    fn is_due(&self, task: Task, pause: Option<Duration>, now: Timestamp) -> bool {
        let job = self.job(task);
        job.is_wanted || job.ended.is_none_or(|ended| has_passed(pause, ended, now))
    }

    fn checks(&mut self, monitor: &Monitor, now: Timestamp) -> Vec<Task> {
        let mut tasks = Vec::new();

        // A script may take a node out of service and stop it between two checks. The others say so before that is an incident.
        let usable =
            monitor.evidence().iter().filter_map(|node| node.facts()).filter(|facts| facts.state.usable()).count();
        if usable > 0 && usable < self.usable {
            tasks.extend(self.demand.knows_maintenance.map(Task::Check));
        }
        self.usable = usable;

        for focus in self.demand.focus.iter().filter(|_| self.demand.is_visible) {
            let (task, pause) = match focus {
                Focus::Nodes | Focus::Reports => (Task::CheckAll, self.demand.every),
                Focus::LoadTest => (Task::CheckAll, Some(ASK_CLOSELY)),
                Focus::Node(node) => (Task::Check(*node), self.demand.every),
                Focus::History => continue,
            };
            if self.is_due(task, pause, now) {
                tasks.push(task);
            }
        }
        tasks
    }

    fn reports(&mut self, monitor: &Monitor, now: Timestamp) -> Vec<Task> {
        let status = monitor.status();
        if status.sight != Sight::Clear {
            self.round = None;
            return Vec::new();
        }

        let attention = self.demand.attention();
        let interval = status.interval(attention);
        let is_due = interval.is_some() && self.round.is_none_or(|began| has_passed(interval, began, now));
        let is_wanted = std::mem::take(&mut self.wants_round);
        if !is_due && !is_wanted {
            return Vec::new();
        }
        self.round = Some(now);

        let mut tasks = Vec::new();
        for node in self.reporters(monitor) {
            let checked = monitor.evidence()[node].facts().and_then(|facts| facts.check).map(|check| check.at);
            let needs_check = status.nodes.get(node).is_some_and(|node| node.needs_check);
            if needs_check && checked.is_some_and(|at| now.since(at) >= CHECK_AGAIN_AFTER) {
                tasks.push(Task::Check(node));
            }

            let gives_none = self.job(Task::Report(node)).is_unsupported;
            if !gives_none || status.pace != Pace::Calm || self.is_due(Task::Report(node), Some(ASK_AGAIN_AFTER), now) {
                tasks.push(Task::Report(node));
            }
        }
        tasks
    }

    /// Returns the nodes whose reports are of use. The monitor does not judge those of a large cluster, so only a page that
    /// displays them needs any.
    fn reporters(&self, monitor: &Monitor) -> Vec<usize> {
        let size = monitor.evidence().len();
        if size <= MOST_ASKED || self.demand.focus.contains(&Focus::Reports) {
            return Self::asked_nodes(monitor);
        }

        (0..size).filter(|node| self.demand.focus.contains(&Focus::Node(*node))).collect()
    }

    fn others(&self, monitor: &Monitor, now: Timestamp) -> Vec<Task> {
        let demand = &self.demand;
        let mut tasks = Vec::new();

        // The end of an incident has to arrive, also while the refresh is off.
        let status = monitor.status();
        let is_any_out = status.nodes.iter().any(NodeStatus::is_out_of_service);
        let interval = status.interval(demand.attention());
        let read_every = match status.sight {
            Sight::Clear if demand.has_recorded_trouble => Some(READ_RECORDS_CLOSELY),
            // Only the gateways see whether travellers depend on a node that is out of service.
            Sight::Clear if is_any_out && demand.is_visible => Some(READ_RECORDS_CLOSELY),
            // A gateway may return without any node.
            Sight::Offline { has_network: true } => Some(RECONNECTS_WITHIN),
            // That costs the nodes nothing, and nothing else shows that bookings fail.
            _ if matches!(demand.attention(), Attention::Every(_)) => {
                interval.map(|interval| interval.clamp(READ_RECORDS_CLOSELY, READ_RECORDS_CALMLY))
            }
            _ => interval.map(|interval| interval.max(READ_RECORDS_CLOSELY)),
        };
        if demand.has_records && self.is_due(Task::Records, read_every, now) {
            tasks.push(Task::Records);
        }
        if demand.has_missing_records && self.is_due(Task::MissingRecords, read_every, now) {
            tasks.push(Task::MissingRecords);
        }
        let ask_again_every = read_every.map(|interval| interval.max(ASK_AGAIN_AFTER));
        if demand.may_have_further_records && self.is_due(Task::FurtherRecords, ask_again_every, now) {
            tasks.push(Task::FurtherRecords);
        }

        // That a gateway reaches no node must not be said for long after the nodes have returned.
        let is_calm = status.pace == Pace::Calm && !demand.has_recorded_trouble;
        let ask_every = if is_calm || demand.every.is_none() { demand.every } else { read_every };
        if demand.has_gateways && demand.is_visible && self.is_due(Task::Gateways, ask_every, now) {
            tasks.push(Task::Gateways);
        }

        // A quick restart must not be displayed and recorded as an outage that lasts until the next round.
        let is_watching = demand.is_visible && status.sight == Sight::Clear;
        if demand.lost_gateways > 0 && is_watching && self.is_due(Task::LostGateways, Some(ASK_CLOSELY), now) {
            tasks.push(Task::LostGateways);
        }

        // "Safe to stop" must not outlast its evidence, so this goes on while the refresh is off.
        if demand.has_absences && demand.is_visible && self.is_due(Task::Absences, Some(ASK_CLOSELY), now) {
            tasks.push(Task::Absences);
        }
        tasks
    }
}

/// Timers are not exact, and a task must not slip to the next tick.
fn has_passed(pause: Option<Duration>, since: Timestamp, now: Timestamp) -> bool {
    pause.is_some_and(|pause| now.since(since) + TICK / 2 >= pause)
}
