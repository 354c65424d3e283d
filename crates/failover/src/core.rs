//! The state machine: its parts, and how it handles an event.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::call::CallSpec;
use super::calls::{Attempt, Budgets, Call, Election, Origins, Recheck};
use super::controls::Choices;
use super::event::{Action, Event};
use super::health::Context;
use super::home::Home;
use super::identity::Membership;
use super::ids::{AttemptId, AttemptIds, CallId, NodeId};
use super::journal::{Journal, JournalEvent};
use super::line::Line;
use super::list::NodeList;
use super::local_fault::LocalFault;
use super::maintenance::Listed;
use super::node::{FailureReason, Node, NodeState};
use super::node_url::NodeUrl;
use super::outage::Outage;
use super::page::Page;
use super::policy::Policy;
use super::probing::ProbesInFlight;
use super::random::Random;
use super::report::Features;
use super::selection::View;
use super::slowness::Slowness;
use super::snapshot::{Counters, Revision};
use super::time::Timestamp;
use super::timers::{Timer, Timers};

/// The failover state machine. See the [crate documentation](crate).
#[derive(Debug)]
pub struct Failover {
    pub(crate) policy: Policy,
    pub(crate) random: Random,

    pub(crate) nodes: NodeList,
    /// Values derived from all nodes, recomputed whenever one of them changes.
    pub(crate) view: View,
    pub(crate) home: Home,
    /// The operator's choices.
    pub(crate) choices: Choices,

    pub(crate) calls: BTreeMap<CallId, Call>,
    pub(crate) attempts: BTreeMap<AttemptId, Attempt>,
    pub(crate) attempt_ids: AttemptIds,
    pub(crate) budgets: Budgets,
    pub(crate) origins: Origins,
    pub(crate) line: Line,
    /// Whether the driver sends trial reads.
    pub(crate) has_trials: bool,

    pub(crate) probes: ProbesInFlight,
    pub(crate) page: Page,
    pub(crate) outage: Outage,
    pub(crate) recheck: Recheck,
    pub(crate) election: Election,
    pub(crate) local_fault: LocalFault,
    pub(crate) slowness: Slowness,
    pub(crate) membership: Membership,
    pub(crate) listed: Listed,

    pub(crate) timers: Timers,
    pub(crate) actions: VecDeque<Action>,

    pub(crate) journal: Journal,
    pub(crate) counters: Counters,
    pub(crate) revision: Revision,
}

impl Failover {
    /// Creates a core for `nodes`, listed in order of preference. `seed` determines every random choice.
    pub fn new(nodes: &[NodeUrl], policy: Policy, seed: u64, now: Timestamp) -> Self {
        let mut core = Self {
            budgets: Budgets::new(&policy),
            policy,
            random: Random::new(seed),
            nodes: NodeList::default(),
            view: View::default(),
            home: Home::default(),
            choices: Choices::default(),
            calls: BTreeMap::new(),
            attempts: BTreeMap::new(),
            attempt_ids: AttemptIds::default(),
            origins: Origins::default(),
            line: Line::default(),
            has_trials: false,
            probes: ProbesInFlight::default(),
            page: Page::default(),
            outage: Outage::default(),
            recheck: Recheck::default(),
            election: Election::default(),
            local_fault: LocalFault::default(),
            slowness: Slowness::default(),
            membership: Membership::default(),
            listed: Listed::default(),
            timers: Timers::default(),
            actions: VecDeque::new(),
            journal: Journal::default(),
            counters: Counters::default(),
            revision: Revision::default(),
        };
        core.replace_nodes(&nodes.iter().map(crate::ListEntry::from).collect::<Vec<_>>(), now);
        core.settle(now);
        core.page.wakeup_requested(core.timers.first_at());
        core
    }

    /// Processes one event. Afterwards, drain [`Failover::poll_action`] and read [`Failover::next_wakeup`].
    pub fn handle(&mut self, now: Timestamp, event: Event) {
        self.notice_late_wakeup(now);
        match event {
            Event::Submit { call, spec } => self.submit(self.new_call(call, spec, now), now),
            Event::Cancel { call } => self.cancel(call, now),
            Event::AttemptEnded { attempt, reply } => self.attempt_ended(attempt, &reply, now),
            Event::ProbeEnded { probe, reply, report } => self.probe_ended(probe, &reply, report, now),
            Event::HeadersCame { attempt } => self.headers_came(attempt, now),
            Event::ControlEnded { control, reached } => self.control_ended(control, reached, now),
            Event::StreamLost { node, heard } => self.stream_lost(node, heard, now),
            Event::Online { online } => self.online_changed(online, now),
            Event::Tick => {}
            Event::Visibility { visible } => self.visibility_changed(visible, now),
        }
        self.finish(now);
    }

    /// Submits a call that has `timeout` for all its attempts together, in place of the policy's deadline. No attempt is
    /// given up earlier because of [`Policy::attempt_timeout`].
    ///
    /// A slow read is then a *long poll*: its timeout blames no node. Its node is checked meanwhile, and it moves if that fails.
    pub fn submit_with_timeout(&mut self, call: CallId, spec: CallSpec, timeout: Duration, now: Timestamp) {
        self.notice_late_wakeup(now);
        let call = self.new_call(call, CallSpec { deadline: Some(timeout), ..spec }, now);
        self.submit(call.with_attempts_of_up_to(timeout), now);
        self.finish(now);
    }

    /// Returns the next action, in order, or `None` when there is none left.
    pub fn poll_action(&mut self) -> Option<Action> {
        self.actions.pop_front()
    }

    /// Returns when [`Event::Tick`] is due, or `None` when nothing is scheduled.
    pub fn next_wakeup(&self) -> Option<Timestamp> {
        self.timers.first_at()
    }

    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the number of calls and the number of attempts in flight.
    pub fn in_flight(&self) -> (usize, usize) {
        (self.calls.len(), self.attempts.len())
    }

    /// Returns the features that every node with a health report supports. `None` until a node has reported;
    /// the older backend never does.
    pub fn features(&self) -> Option<Features> {
        let known = self.nodes.iter().filter(|node| !node.identity.is_foreign());
        let reports = known.filter_map(|node| node.reported.health.as_ref());
        reports.map(|health| health.features).reduce(Features::and)
    }

    /// Returns the id that each node reports for itself, in the order of the list.
    pub fn reported_ids(&self) -> impl Iterator<Item = Option<&str>> {
        self.nodes.iter().map(|node| node.reported.health.as_ref()?.node_id.as_deref())
    }

    /// Returns the features in this node's last report; none before its first report.
    pub fn features_of(&self, node: NodeId) -> Features {
        self.reported_features_of(node).unwrap_or_default()
    }

    /// Returns the features in this node's last report; `None` before its first report.
    pub fn reported_features_of(&self, node: NodeId) -> Option<Features> {
        let index = self.nodes.index_of(node)?;
        self.nodes[index].reported.health.as_ref().map(|health| health.features)
    }

    /// Returns the log index that this node last reported as applied; 0 before its first report.
    pub fn applied_by(&self, node: NodeId) -> u64 {
        self.nodes.index_of(node).map_or(0, |index| self.nodes[index].reported.applied)
    }

    /// Returns the tokens left in the retry budget and in the hedge budget.
    pub fn tokens(&self) -> (u32, u32) {
        (self.budgets.retries.tokens(), self.budgets.hedges.tokens())
    }

    /// Completes an event or a command: fires due timers, re-evaluates the state of the cluster and schedules
    /// the next wake-up.
    pub(crate) fn finish(&mut self, now: Timestamp) {
        // A consequence may free a connection or make another timer due, so repeat until nothing is due.
        loop {
            self.fire_due_timers(now);
            self.leave_distrusted_origins(now);
            self.serve_freed_origins(now);
            self.settle(now);
            if self.timers.first_at().is_none_or(|at| at > now) {
                break;
            }
        }
        self.home.event_handled();
        self.probes.event_handled();
        self.page.wakeup_requested(self.timers.first_at());
    }

    fn fire_due_timers(&mut self, now: Timestamp) {
        while let Some((at, timer)) = self.timers.first() {
            let live = self.timer_is_live(at, timer);
            if live && at > now {
                break;
            }
            self.timers.remove_first();
            if !live {
                continue;
            }
            match timer {
                Timer::Attempt(attempt) => self.attempt_is_due(attempt, now),
                Timer::Call(call) => self.call_is_due(call, now),
                Timer::Lease(node) => self.check_is_due(node, now),
                Timer::Probe(node) => self.probe_is_due(node, now),
                Timer::Hold(_) => self.refresh_view(now),
                Timer::Origin(origin) => self.origin_stalled_now(origin, now),
                Timer::Outage => self.outage_probe_is_due(now),
                Timer::Control => self.control_is_due(now),
                Timer::Requirement => self.requirement_ended(now),
                Timer::Measurement => self.measurement_is_due(now),
                Timer::Election => self.settle_election(now),
            }
        }
    }

    /// Returns whether the event for which a timer was set is still expected at that time.
    pub(crate) fn timer_is_live(&self, at: Timestamp, timer: Timer) -> bool {
        let node = |id: NodeId| self.nodes.index_of(id).map(|index| (index, &self.nodes[index]));
        match timer {
            Timer::Attempt(id) => self.attempts.get(&id).is_some_and(|attempt| attempt.due() == at),
            Timer::Call(id) => self.calls.get(&id).is_some_and(|call| call.due() == Some(at)),
            Timer::Lease(id) => {
                node(id).is_some_and(|(_, node)| node.probes.in_flight.is_some_and(|probe| probe.due() == at))
            }
            Timer::Probe(id) => node(id).is_some_and(|(index, _)| self.probe_due_at(index) == Some(at)),
            Timer::Hold(id) => node(id).is_some_and(|(_, node)| node.holds().any(|hold| hold == at)),
            Timer::Origin(origin) => self.origin_timer_is_live(origin, at),
            Timer::Outage => self.outage.next_try() == Some(at),
            Timer::Control => self.local_fault.due().any(|due| due == at),
            Timer::Requirement => self.choices.required_until() == Some(at),
            Timer::Measurement => self.slowness.due() == Some(at),
            Timer::Election => self.election.due() == Some(at),
        }
    }

    /// Re-evaluates the state of the cluster after an event: local network, outage, leader, node in use.
    fn settle(&mut self, now: Timestamp) {
        self.settle_local_fault(now);
        self.settle_outage(now);
        self.settle_recheck(now);
        self.settle_election(now);
        self.settle_first_checks(now);
        self.settle_scout(now);
        self.release_parked(now);
        self.settle_leader(now);
        self.settle_home(now);
        self.drop_stale_timers();
    }

    /// Removes stale timers from the top of the heap, so that the next wake-up has a reason.
    fn drop_stale_timers(&mut self) {
        while let Some((at, timer)) = self.timers.first()
            && !self.timer_is_live(at, timer)
        {
            self.timers.remove_first();
        }
        let in_flight = self.calls.len() + self.attempts.len() + self.nodes.len();
        if self.timers.are_mostly_stale(in_flight) {
            let mut timers = std::mem::take(&mut self.timers);
            timers.retain(|at, timer| self.timer_is_live(at, timer));
            self.timers = timers;
        }
    }

    /// Applies `change` to a node and all its consequences: the derived view, the node's next check, the
    /// journal, and the calls that wait for the node.
    pub(crate) fn change_node(
        &mut self,
        index: usize,
        now: Timestamp,
        change: impl FnOnce(&mut Node, &mut Context<'_>),
    ) {
        let Some(node) = self.nodes.get_mut(index) else { return };
        let (from, before) = (node.state(), node.routing());
        change(node, &mut Context { now, policy: &self.policy, random: &mut self.random, has_trials: self.has_trials });
        node.changed(self.revision.advance());
        let (id, to, after) = (node.id, node.state(), node.routing());
        if after != before {
            node.holds().filter(|at| *at > now).for_each(|at| self.timers.set(at, Timer::Hold(id)));
            self.refresh_view(now);
        }
        self.arm_probe(index);
        if from != to {
            self.node_changed_state(index, from, now);
        }
    }

    fn node_changed_state(&mut self, index: usize, from: NodeState, now: Timestamp) {
        let node = &mut self.nodes[index];
        node.begin_journal_episode();
        let (id, to, reason) = (node.id, node.state(), node.health.reason);
        if to.usable() {
            node.maintenance.end_return(None);
        }
        if from.usable() && !to.usable() {
            self.origins.distrust(node.origin);
        }
        let event = JournalEvent::NodeChanged { node: Arc::clone(&node.url), from, to, reason };
        self.journal.record(now, event);
        if to == NodeState::Failed || (to == NodeState::Suspect && reason != Some(FailureReason::Network)) {
            self.rescue_calls_on(id, now);
        }
    }

    /// Recomputes the derived view. Called when something that routing depends on has changed.
    pub(crate) fn refresh_view(&mut self, now: Timestamp) {
        self.view = self.view_of_all(now);
    }

    pub(crate) fn record(&mut self, now: Timestamp, event: JournalEvent) {
        self.journal.record(now, event);
        self.revision.advance();
    }
}
