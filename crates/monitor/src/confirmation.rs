//! When a problem is recorded and alerted. A page can correct what it displays, but not an alert, so a problem first has to outlast
//! whatever may yet be heard against it.

use failover::{Duration, Timestamp};

use crate::diagnosis::Diagnosis;
use crate::evidence::Evidence;
use crate::lookout::Lookout;
use crate::policy::{
    CONFIRMED_AFTER, DISPUTED_FOR, GATEWAY_FINDS_WITHIN, HEARSAY_ARRIVES_WITHIN, NEWS_TAKES, RECORD_ARRIVES_WITHIN,
};
use crate::tracks::Tracks;
use crate::{Failing, Fault, Key, Problem};

#[derive(Debug, Default)]
pub struct Confirmation {
    /// Whether any node answered when the present stop was found; `None` without a stop.
    is_stop_witnessed: Option<bool>,
    /// When no node answered during a stop without such a witness, which may have been the fault of the observer's way to them.
    unanswered_at: Option<Timestamp>,
}

impl Confirmation {
    /// Confirms the problems that have lasted long enough.
    pub fn review(&mut self, tracks: &mut Tracks, diagnosis: &Diagnosis<'_>, lookout: &Lookout) {
        let any_answers = diagnosis.any_answers;
        self.is_stop_witnessed = tracks.stopped.is_found().then(|| self.is_stop_witnessed.unwrap_or(any_answers));
        if !any_answers && self.is_stop_witnessed == Some(false) {
            self.unanswered_at = Some(lookout.now);
        }

        let is_any_refused = diagnosis.evidence().iter().any(Evidence::is_refused);
        let may_be_slow_start = lookout.is_opening() && !any_answers && !is_any_refused;
        if lookout.is_reconnecting() || may_be_slow_start {
            return;
        }

        for track in tracks.of_cluster_mut() {
            if let Some(problem) = track.problem().filter(|problem| !problem.is_confirmed) {
                track.confirm(self.needed_age(&problem, diagnosis), lookout.now);
            }
        }
    }

    fn needed_age(&self, problem: &Problem, diagnosis: &Diagnosis<'_>) -> Duration {
        if !diagnosis.any_answers {
            return DISPUTED_FOR;
        }

        // The nodes are reached again one by one, so the first to answer is no witness against the others.
        let least = if Some(problem.since) <= self.unanswered_at { DISPUTED_FOR } else { CONFIRMED_AFTER };
        match problem.key {
            Key::Absent(node) => needed_age_of_absence(node, problem.fault, diagnosis).max(least),
            Key::FailingCalls(node) if may_fail_on_the_way(node, problem.fault, diagnosis) => {
                GATEWAY_FINDS_WITHIN + RECORD_ARRIVES_WITHIN
            }
            Key::Stopped if may_be_own_way(diagnosis) => HEARSAY_ARRIVES_WITHIN,
            _ => least,
        }
    }
}

/// Another gateway says that it reaches the leader which this one has lost. The record has to have that first, or pages would take the
/// stop for everybody's.
fn may_be_own_way(diagnosis: &Diagnosis<'_>) -> bool {
    let leader = diagnosis.leader.filter(|leader| leader.leads);
    leader.is_some_and(|leader| diagnosis.evidence()[leader.node].dispute().since.is_some())
}

/// The gateways are about to show whether they get the report that a page does not, which has another remedy.
fn may_fail_on_the_way(node: usize, fault: Fault, diagnosis: &Diagnosis<'_>) -> bool {
    let is_in_question = diagnosis.withholds_report(node) && diagnosis.evidence()[node].reports_to_gateway();
    fault == Fault::FailingCalls(Failing::Calls) && is_in_question
}

fn needed_age_of_absence(node: usize, fault: Fault, diagnosis: &Diagnosis<'_>) -> Duration {
    let (nodes, peers) = (diagnosis.evidence(), &diagnosis.peers);

    // The followers of a leader that has died elect another. Otherwise it is behind a firewall, which has another remedy.
    let seems_down = matches!(fault, Fault::Down(_));
    if seems_down && (peers.is_followed(node) || diagnosis.is_running(node)) {
        return HEARSAY_ARRIVES_WITHIN;
    }
    // Another gateway may be about to turn out to reach it. A refusal has a harmless remedy.
    if seems_down && nodes[node].dispute().since.is_some() && !nodes[node].is_refused() {
        return NEWS_TAKES;
    }
    // The record may be about to say so too, before the advice has a leader stopped.
    if fault == Fault::UnreachableLeader && nodes[node].is_watched() {
        return HEARSAY_ARRIVES_WITHIN;
    }

    let may_report = diagnosis.has_reports || diagnosis.witnesses().any(|peer| nodes[peer].has_ceased_to_serve());
    if !may_report || peers.reached[node].is_some() {
        return CONFIRMED_AFTER;
    }
    if peers.is_reached_by_hearsay(node) { HEARSAY_ARRIVES_WITHIN } else { DISPUTED_FOR }
}
