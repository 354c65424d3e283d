//! Decides which alerts are sent and when. This module is pure: the time is passed in.

use crate::api_service::failover::{Duration, Timestamp};
use crate::situation::{Kind, News, Situation};
use monitor::RECONNECTS_WITHIN;

/// The interval at which a pending alert is reconsidered, because quiet hours may have ended.
const QUIET_LOOK: Duration = Duration::from_secs(60);

/// A cut is over when it has not come back within this time, so that a link which comes and goes causes one alert.
const HEALS_WITHIN: Duration = Duration::from_secs(30);

/// A change that justifies a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// A further node has failed.
    NodeFailed,
    /// No node answers, or those that do have no quorum.
    NoQuorum,
    /// Bookings are possible again, or every failure is over.
    Back,
}

/// Something that an operator is told of, once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trouble {
    /// Nobody can book, or this page can no longer tell.
    Stop,
    Down(usize),
    CutOff(usize),
    FailsCalls(usize),
}

/// What is known beside the situation. The default is nothing.
#[derive(Clone, Debug, Default)]
pub(super) struct Evidence {
    /// The browser reports a network. If it reaches nothing all the same, the site may be down for everybody.
    pub has_network: bool,
    /// The nodes that are healthy and in contact with the others, or whose absence is planned.
    pub fine: Vec<usize>,
    /// The nodes that pass their checks, and have been given up because of their calls.
    pub failing_calls: Vec<usize>,
    /// What the situation may have yet to confirm, such as that a node which has never answered is down.
    pub suspected: Vec<Trouble>,
}

/// How far this browser gets, the worst first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Nothing,
    Network,
    #[default]
    Site,
}

impl Evidence {
    fn reach(&self, situation: &Situation) -> Reach {
        match (situation.kind(), self.has_network) {
            (Kind::Offline, false) => Reach::Nothing,
            (Kind::Offline, true) => Reach::Network,
            _ => Reach::Site,
        }
    }

    /// Returns `None` while the nodes are being checked, and while this device is offline, which says nothing about them.
    fn troubles(&self, situation: &Situation) -> Option<Vec<Trouble>> {
        let reach = self.reach(situation);
        let stop = (situation.kind().stops_bookings() || reach == Reach::Network).then_some(Trouble::Stop);
        let down = situation.down.iter().copied().map(Trouble::Down);
        let cut_off = situation.apart().iter().copied().map(Trouble::CutOff);
        let failing = self.failing_calls.iter().copied().map(Trouble::FailsCalls);
        let is_known = reach != Reach::Nothing && situation.kind() != Kind::Checking;
        is_known.then(|| down.chain(cut_off).chain(failing).chain(stop).collect())
    }

    /// Returns whether a trouble that is not to be seen at present has ended. That of a node lasts until the node has been
    /// healthy for a moment, so that one which keeps crashing causes one alert.
    fn has_ended(&self, trouble: Trouble, situation: &Situation) -> bool {
        let (Trouble::Down(node) | Trouble::CutOff(node) | Trouble::FailsCalls(node)) = trouble else { return true };
        has_no_failure(situation) || self.fine.contains(&node) && !matches!(situation.news, News::Back(_))
    }
}

/// Returns whether every failure is over. A slow node, a cut or a mistake in the list may last for days, and must not keep the
/// next failure from being reported.
fn has_no_failure(situation: &Situation) -> bool {
    let is_settled = matches!(situation.kind(), Kind::Ok | Kind::Cut | Kind::Misconfigured);
    (is_settled || matches!(situation.news, News::Slow(_)))
        && situation.down.is_empty()
        && situation.apart().is_empty()
        && situation.returning.is_empty()
}

/// A trouble that has not been reported yet.
#[derive(Debug)]
struct Pending {
    trouble: Trouble,
    /// For how long it has been seen up to the last look, without the interruptions.
    seen_for: Duration,
    /// The time of the last look, if that has seen it.
    seen_at: Option<Timestamp>,
    /// It was seen while connections returned, one by one. Each that is late looks like a failure.
    is_doubtful: bool,
}

impl Pending {
    /// Returns for how much longer it has to last; `None` while it is not seen.
    fn left(&self, now: Timestamp, grace: Duration) -> Option<Duration> {
        let needed = if self.is_doubtful { grace.max(RECONNECTS_WITHIN) } else { grace };
        Some(needed.saturating_sub(self.seen_for + now.since(self.seen_at?)))
    }
}

/// Decides which alerts are sent and when. A problem is reported once it has lasted for the delay, outside of quiet
/// hours. One that ends earlier is never reported.
#[derive(Debug, Default)]
pub struct AlertSchedule {
    /// What has been suspected ever since the first answers, and is no news; `None` before these.
    inherited: Option<Vec<Trouble>>,
    /// For how long an alert had been pending in an earlier page. Nothing counts as reported then.
    carried_over: Option<Duration>,
    /// What the operator knows about.
    reported: Vec<Trouble>,
    pending: Vec<Pending>,
    /// The operator has yet to hear that every failure is over.
    owes_all_clear: bool,
    reach: Reach,
    was_split: bool,
    /// Until when the connections of this browser may still be returning.
    reconnects_until: Timestamp,
    /// Until when the last cut may come back.
    heals_until: Timestamp,
}

impl AlertSchedule {
    /// Creates the schedule of a page whose predecessor may have ended while an alert had been `pending_for` some time.
    pub(super) fn after(pending_for: Option<Duration>) -> Self {
        Self { carried_over: pending_for, ..Self::default() }
    }

    /// Returns whether the operator may have yet to be told of a trouble.
    pub(super) fn is_pending(&self) -> bool {
        !self.pending.is_empty() || self.carried_over.is_some()
    }

    /// Evaluates the state of the cluster, and returns the alert to send now.
    pub fn look(&mut self, situation: &Situation, now: Timestamp, grace: Duration, quiet: bool) -> Option<Alert> {
        self.look_with(situation, &Evidence::default(), now, grace, quiet)
    }

    pub(super) fn look_with(
        &mut self,
        situation: &Situation,
        evidence: &Evidence,
        now: Timestamp,
        grace: Duration,
        quiet: bool,
    ) -> Option<Alert> {
        self.follow_connections(evidence.reach(situation), !situation.apart().is_empty(), now);
        for pending in &mut self.pending {
            pending.seen_for += pending.seen_at.take().map(|at| now.since(at)).unwrap_or_default();
        }
        let troubles = evidence.troubles(situation)?;
        self.inherit(&troubles, &evidence.suspected);
        let is_stopped = troubles.contains(&Trouble::Stop);
        let is_over = troubles.is_empty() && has_no_failure(situation);
        if self.reported.contains(&Trouble::Stop) {
            // Good news must not name a node that is merely late.
            if is_stopped || now < self.reconnects_until && !is_over {
                return None;
            }
            // This alert says how everything stands.
            (self.reported, self.owes_all_clear) = (Vec::new(), false);
            self.report(&troubles);
            return (!quiet).then_some(Alert::Back);
        }
        let may_come_back = |trouble: &Trouble| matches!(trouble, Trouble::CutOff(_)) && now < self.heals_until;
        let lasts = |trouble: &Trouble| {
            troubles.contains(trouble) || may_come_back(trouble) || !evidence.has_ended(*trouble, situation)
        };
        self.reported.retain(lasts);
        self.pending.retain(|pending| lasts(&pending.trouble));
        troubles.iter().for_each(|trouble| self.see(*trouble, now));
        if !quiet && self.due_in(now, grace) == Some(Duration::ZERO) {
            self.report(&troubles);
            return Some(if is_stopped { Alert::NoQuorum } else { Alert::NodeFailed });
        }
        (is_over && self.reported.is_empty() && std::mem::take(&mut self.owes_all_clear) && !quiet)
            .then_some(Alert::Back)
    }

    /// Returns when to evaluate the state again even if it does not change; `None` while no alert is pending.
    pub fn next_look(&self, now: Timestamp, grace: Duration) -> Option<Duration> {
        let bad_news = self.due_in(now, grace).map(|left| if left.is_zero() { QUIET_LOOK } else { left });
        let held_until = [self.reconnects_until, self.heals_until].into_iter();
        held_until
            .filter(|until| (self.owes_all_clear || !self.pending.is_empty()) && now < *until)
            .map(|until| until.since(now))
            .chain(bad_news)
            .min()
    }

    fn due_in(&self, now: Timestamp, grace: Duration) -> Option<Duration> {
        self.pending.iter().filter_map(|pending| pending.left(now, grace)).min()
    }

    fn follow_connections(&mut self, reach: Reach, is_split: bool, now: Timestamp) {
        if reach > std::mem::replace(&mut self.reach, reach) {
            self.reconnects_until = now + RECONNECTS_WITHIN;
        }
        if std::mem::replace(&mut self.was_split, is_split) && !is_split {
            self.heals_until = now + HEALS_WITHIN;
        }
    }

    /// Counts what was so before this page watched as reported, or as pending if an earlier page has left it so.
    fn inherit(&mut self, troubles: &[Trouble], suspected: &[Trouble]) {
        let inherited = match self.inherited.take() {
            Some(before) => before.into_iter().filter(|one| suspected.contains(one)).collect(),
            None => [troubles, suspected].concat(),
        };
        let confirmed: Vec<Trouble> = troubles.iter().copied().filter(|one| inherited.contains(one)).collect();
        if let Some(seen_for) = self.carried_over {
            self.pending.extend(confirmed.iter().map(|&trouble| Pending {
                trouble,
                seen_for,
                seen_at: None,
                is_doubtful: false,
            }));
        } else {
            self.report(&confirmed);
        }
        let open = self.inherited.insert(inherited.into_iter().filter(|one| !confirmed.contains(one)).collect());
        self.carried_over.take_if(|_| open.is_empty());
    }

    fn see(&mut self, trouble: Trouble, now: Timestamp) {
        let (seen_at, is_doubtful) = (Some(now), now < self.reconnects_until);
        if let Some(pending) = self.pending.iter_mut().find(|pending| pending.trouble == trouble) {
            pending.seen_at = seen_at;
            pending.is_doubtful |= is_doubtful;
        } else if !self.reported.contains(&trouble) {
            self.pending.push(Pending { trouble, seen_for: Duration::ZERO, seen_at, is_doubtful });
        }
    }

    fn report(&mut self, troubles: &[Trouble]) {
        self.pending.retain(|pending| !troubles.contains(&pending.trouble));
        self.reported.retain(|known| !troubles.contains(known));
        self.reported.extend(troubles);
        self.owes_all_clear |= !troubles.is_empty();
    }
}
