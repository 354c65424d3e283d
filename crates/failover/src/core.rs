//! The state machine: its parts, and how it handles an event.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::call::CallSpec;
use super::calls::{Attempt, Budgets, Call, ConnectionLimiter, Election, Recheck};
use super::controls::OperatorChoices;
use super::current_node::CurrentNode;
use super::event::{Action, Event};
use super::health::Context;
use super::identity::Membership;
use super::ids::{AttemptId, AttemptIds, CallId, NodeId};
use super::journal::{Journal, JournalEvent};
use super::leadership::Leadership;
use super::link::Link;
use super::list::{ListEntry, NodeList};
use super::local_fault::LocalFault;
use super::maintenance::MaintenanceList;
use super::node::{FailureReason, Node, NodeState};
use super::node_url::NodeUrl;
use super::outage::Outage;
use super::page::Page;
use super::policy::Policy;
use super::probing::ProbesInFlight;
use super::random::Random;
use super::report::Features;
use super::selection::ClusterSummary;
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
    pub(crate) summary: ClusterSummary,
    pub(crate) current_node: CurrentNode,
    pub(crate) leadership: Leadership,
    pub(crate) operator: OperatorChoices,

    pub(crate) calls: BTreeMap<CallId, Call>,
    pub(crate) attempts: BTreeMap<AttemptId, Attempt>,
    pub(crate) attempt_ids: AttemptIds,
    pub(crate) budgets: Budgets,
    pub(crate) connections: ConnectionLimiter,
    pub(crate) link: Link,
    /// Whether the driver sends trial reads.
    pub(crate) trials_enabled: bool,

    pub(crate) probes: ProbesInFlight,
    pub(crate) page: Page,
    pub(crate) outage: Outage,
    pub(crate) recheck: Recheck,
    pub(crate) election: Election,
    pub(crate) local_fault: LocalFault,
    pub(crate) slowness: Slowness,
    pub(crate) membership: Membership,
    pub(crate) maintenance_list: MaintenanceList,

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
            summary: ClusterSummary::default(),
            current_node: CurrentNode::default(),
            leadership: Leadership::default(),
            operator: OperatorChoices::default(),
            calls: BTreeMap::new(),
            attempts: BTreeMap::new(),
            attempt_ids: AttemptIds::default(),
            connections: ConnectionLimiter::default(),
            link: Link::default(),
            trials_enabled: false,
            probes: ProbesInFlight::default(),
            page: Page::default(),
            outage: Outage::default(),
            recheck: Recheck::default(),
            election: Election::default(),
            local_fault: LocalFault::default(),
            slowness: Slowness::default(),
            membership: Membership::default(),
            maintenance_list: MaintenanceList::default(),
            timers: Timers::default(),
            actions: VecDeque::new(),
            journal: Journal::default(),
            counters: Counters::default(),
            revision: Revision::default(),
        };

        let entries: Vec<ListEntry> = nodes.iter().map(ListEntry::from).collect();
        core.replace_nodes(&entries, now);
        core.update_cluster_state(now);
        core.page.wakeup_requested(core.timers.first_at());
        core
    }

    /// Processes one event. Afterwards, drain [`Failover::poll_action`] and read [`Failover::next_wakeup`].
    pub fn handle(&mut self, now: Timestamp, event: Event) {
        self.notice_late_wakeup(now);

        match event {
            Event::Submit { call, spec } => self.submit_new(call, spec, None, &[], now),
            Event::Cancel { call } => self.cancel(call, now),
            Event::AttemptEnded { attempt, reply } => self.attempt_ended(attempt, &reply, now),
            Event::ProbeEnded { probe, reply, report } => self.probe_ended(probe, &reply, report, now),
            Event::HeadersCame { attempt } => self.headers_arrived(attempt, now),
            Event::ControlEnded { control, reached } => self.control_ended(control, reached, now),
            Event::StreamLost { node, heard } => self.stream_lost(node, heard, now),
            Event::Online { online } => self.online_changed(online, now),
            Event::Visibility { visible } => self.visibility_changed(visible, now),
            // Timers fire after every event.
            Event::Tick => {}
        }

        self.finish_event(now);
    }

    /// Submits a call that has `timeout` for all its attempts together, in place of the policy's deadline. No attempt is
    /// given up earlier because of [`Policy::attempt_timeout`].
    ///
    /// A slow read is then a *long poll*: its timeout counts against no node. Its node is checked meanwhile, and it moves if that fails.
    pub fn submit_with_timeout(&mut self, call: CallId, spec: CallSpec, timeout: Duration, now: Timestamp) {
        self.submit_avoiding(call, spec, Some(timeout), &[], now);
    }

    /// Submits a call that treats the `avoided` nodes like the one in [`CallSpec::avoid`].
    #[doc(hidden)]
    pub fn submit_avoiding(
        &mut self,
        call: CallId,
        spec: CallSpec,
        timeout: Option<Duration>,
        avoided: &[NodeId],
        now: Timestamp,
    ) {
        self.notice_late_wakeup(now);
        self.submit_new(call, spec, timeout, avoided, now);
        self.finish_event(now);
    }

    fn submit_new(
        &mut self,
        call: CallId,
        spec: CallSpec,
        timeout: Option<Duration>,
        avoided: &[NodeId],
        now: Timestamp,
    ) {
        let call = self.new_call(call, CallSpec { deadline: timeout.or(spec.deadline), ..spec }, now);
        self.submit(call.with_min_attempt_timeout(timeout.unwrap_or_default()).avoiding(avoided), now);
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
        let own_cluster = self.nodes.iter().filter(|node| !node.identity.is_foreign());
        let reports = own_cluster.filter_map(|node| node.reported.health.as_ref());
        reports.map(|health| health.features).reduce(Features::and)
    }

    /// Returns the id that each node reports for itself, in the order of the list.
    pub fn reported_ids(&self) -> impl Iterator<Item = Option<&str>> {
        self.nodes.iter().map(|node| node.reported.node_id().map(Arc::as_ref))
    }

    /// Returns the features in this node's last report; none before its first report.
    pub fn features_of(&self, node: NodeId) -> Features {
        self.reported_features_of(node).unwrap_or_default()
    }

    /// Returns the features in this node's last report; `None` before its first report.
    pub fn reported_features_of(&self, node: NodeId) -> Option<Features> {
        let health = self.nodes.get_by_id(node)?.reported.health.as_ref()?;
        Some(health.features)
    }

    /// Returns the log index that this node last reported as applied; 0 before its first report.
    pub fn applied_by(&self, node: NodeId) -> u64 {
        self.nodes.get_by_id(node).map_or(0, |node| node.reported.applied)
    }

    /// Returns the tokens left in the retry budget and in the hedge budget.
    pub fn tokens(&self) -> (u32, u32) {
        (self.budgets.retries.tokens(), self.budgets.hedges.tokens())
    }

    /// Completes an event or a command: fires due timers, updates the state of the cluster and schedules the next
    /// wake-up.
    pub(crate) fn finish_event(&mut self, now: Timestamp) {
        // A consequence may free a connection or make another timer due, so repeat until nothing is due.
        loop {
            self.fire_due_timers(now);
            self.reroute_from_unusable_origins(now);
            self.use_freed_connections(now);
            self.update_cluster_state(now);

            if self.timers.first_at().is_none_or(|at| at > now) {
                break;
            }
        }

        self.current_node.event_handled();
        self.probes.event_handled();
        self.page.wakeup_requested(self.timers.first_at());
    }

    fn fire_due_timers(&mut self, now: Timestamp) {
        while let Some((at, timer)) = self.timers.first() {
            if !self.is_timer_valid(at, timer) {
                self.timers.remove_first();
                continue;
            }
            if at > now {
                break;
            }

            self.timers.remove_first();
            match timer {
                Timer::Attempt(attempt) => self.on_attempt_timer(attempt, now),
                Timer::Call(call) => self.on_call_timer(call, now),
                Timer::ProbeInFlight(node) => self.on_probe_timer(node, now),
                Timer::ProbeStart(node) => self.start_or_queue_probe(node, now),
                Timer::Cooldown(_) => self.update_summary(now),
                Timer::Origin(origin) => self.reroute_queued_calls(origin, now),
                Timer::Outage => self.on_outage_timer(now),
                Timer::Control => self.on_control_timer(now),
                Timer::PinExpiry => self.unpin(now),
                Timer::Measurement => self.on_measurement_timer(now),
                Timer::Election => self.update_election(now),
            }
        }
    }

    /// Returns whether the event for which a timer was set is still expected at that time.
    fn is_timer_valid(&self, at: Timestamp, timer: Timer) -> bool {
        match timer {
            Timer::Attempt(id) => self.attempts.get(&id).is_some_and(|attempt| attempt.due() == at),
            Timer::Call(id) => self.calls.get(&id).is_some_and(|call| call.due() == Some(at)),
            Timer::ProbeInFlight(id) => {
                let Some(node) = self.nodes.get_by_id(id) else { return false };
                node.probes.in_flight.is_some_and(|probe| probe.due() == at)
            }
            Timer::ProbeStart(id) => self.nodes.index_of(id).is_some_and(|index| self.next_probe_at(index) == Some(at)),
            Timer::Cooldown(id) => {
                let Some(node) = self.nodes.get_by_id(id) else { return false };
                node.cooldown_ends().any(|end| end == at)
            }
            Timer::Origin(origin) => self.origin_due(origin) == Some(at),
            Timer::Outage => self.outage.next_probe_at() == Some(at),
            Timer::Control => self.local_fault.due().any(|due| due == at),
            Timer::PinExpiry => self.operator.pinned_until() == Some(at),
            Timer::Measurement => self.slowness.due() == Some(at),
            Timer::Election => self.election.due() == Some(at),
        }
    }

    /// Updates what depends on all nodes after an event, and resumes the calls that were waiting for such a change.
    fn update_cluster_state(&mut self, now: Timestamp) {
        self.update_local_fault(now);
        self.update_outage(now);
        self.update_recheck(now);
        self.update_election(now);

        self.resume_after_probes(now);
        self.resume_after_shared_search(now);
        self.resume_parked_calls(now);

        self.update_leader(now);
        self.update_current_node(now);
        self.drop_stale_timers();
    }

    /// Removes stale timers from the top of the heap, so that the next wake-up has a reason.
    fn drop_stale_timers(&mut self) {
        while let Some((at, timer)) = self.timers.first()
            && !self.is_timer_valid(at, timer)
        {
            self.timers.remove_first();
        }

        let timer_owners = self.calls.len() + self.attempts.len() + self.nodes.len();
        if self.timers.are_mostly_obsolete(timer_owners) {
            let mut timers = std::mem::take(&mut self.timers);
            timers.retain(|at, timer| self.is_timer_valid(at, timer));
            self.timers = timers;
        }
    }

    /// Applies `change` to a node, with all its consequences: for the summary of the cluster, the node's next probe, the
    /// journal, and the calls that wait for the node.
    pub(crate) fn change_node(
        &mut self,
        index: usize,
        now: Timestamp,
        change: impl FnOnce(&mut Node, &mut Context<'_>),
    ) {
        let Some(node) = self.nodes.get_mut(index) else { return };
        let state_before = node.state();
        let routing_before = node.routing();

        let mut cx =
            Context { now, policy: &self.policy, random: &mut self.random, trials_enabled: self.trials_enabled };
        change(node, &mut cx);
        node.mark_changed(self.revision.advance());

        let has_changed_state = node.state() != state_before;
        if node.routing() != routing_before {
            for end in node.cooldown_ends().filter(|end| *end > now) {
                self.timers.set(end, Timer::Cooldown(node.id));
            }
            self.update_summary(now);
        }

        self.update_probe_timer(index);
        if has_changed_state {
            self.node_changed_state(index, state_before, now);
        }
    }

    fn node_changed_state(&mut self, index: usize, from: NodeState, now: Timestamp) {
        let node = &mut self.nodes[index];
        let id = node.id;
        let to = node.state();
        let reason = node.health.reason;

        if to.usable() {
            node.maintenance.end_return();
        } else if from.usable() {
            self.connections.mark_unusable(node.origin);
        }

        node.reset_journal_limit();
        self.journal.record(now, JournalEvent::NodeChanged { node: Arc::clone(&node.url), from, to, reason });

        // A network error may concern only one request. If the node is really gone, the others will fail by themselves.
        let may_hang = to == NodeState::Suspect && reason != Some(FailureReason::Network);
        if may_hang || to == NodeState::Failed {
            self.rescue_calls_on(id, now);
        }
    }

    /// Writes an event to the journal.
    pub(crate) fn record(&mut self, now: Timestamp, event: JournalEvent) {
        self.journal.record(now, event);
        self.revision.advance();
    }

    /// Writes an event about one request to `node` to the journal, unless there have been too many since the node's state
    /// last changed. The limit keeps a thousand requests caught on one dying node from pushing the beginning of the
    /// failure out of the ring buffer.
    pub(crate) fn record_within_limit(&mut self, node: NodeId, now: Timestamp, event: JournalEvent) {
        if let Some(index) = self.nodes.index_of(node) {
            let node = &mut self.nodes[index];
            node.count_journal_entry();
            if node.is_over_journal_limit() {
                return;
            }
        }

        self.record(now, event);
    }
}
