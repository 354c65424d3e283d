//! What the status says of one node.

use failover::Maintenance;

use super::{Monitor, undecided};
use crate::diagnosis::Diagnosis;
use crate::{Contact, Key, NodeStatus, Pace, Subject};

impl Monitor {
    pub(super) fn node_status(&self, node: usize, diagnosis: &Diagnosis<'_>, pace: Pace) -> NodeStatus {
        let evidence = &self.evidence[node];
        let tracks = &self.tracks.nodes[node];
        let contact = evidence.contact();
        let maintenance = evidence.maintenance();
        let is_learner = evidence.facts().is_some_and(|facts| facts.is_learner);
        let is_out = maintenance == Some(Maintenance::OutOfService);
        let runs = diagnosis.is_running(node) || tracks.is_unreachable();

        let found = tracks.keyed(node).into_iter().filter_map(|(_, track)| track.problem());
        let (problems, excused): (Vec<_>, Vec<_>) =
            found.partition(|problem| !is_out || matches!(problem.key, Key::Misconfigured(_) | Key::Absent(_)));

        // A node that cannot be asked may still vote, but nobody sees its log or its links.
        let is_sound =
            contact.answers_well() && problems.iter().all(|problem| matches!(problem.key, Key::Misconfigured(_)));
        let has_had_problem = tracks.relapses().occurrences() > 0;
        let has_yet_to_serve = has_had_problem && evidence.has_ceased_to_serve();
        // Older backends may answer the unknown request for a report with an error.
        let may_fail_calls = (evidence.has_erred() || has_yet_to_serve) && evidence.claim(node).quorum.is_some();
        let speaks_by_checks =
            pace != Pace::Calm && evidence.report().is_none() && evidence.claim(node).quorum.is_some();
        // An absence in a maintenance is no problem, but leaves as much to catch up with.
        let may_lag = has_had_problem || self.logs.of_node(node).may_lag;
        let has_yet_to_catch_up =
            may_lag && evidence.facts().is_some_and(|facts| self.logs.of_node(node).is_unproven(facts));
        // Only the followers' logs show whether anybody still writes through a leader that has fallen silent.
        let is_silent_leader = |leader: usize| {
            let is_missed = diagnosis.peers.reached[leader] == Some(false) || !diagnosis.may_pass_bookings_on(node);
            !self.evidence[leader].contact().answers() && is_missed
        };
        let follows_silent_leader =
            evidence.claim(node).leader.is_some_and(|leader| leader < self.evidence.len() && is_silent_leader(leader));
        let has_open_question = speaks_by_checks
            || follows_silent_leader
            || evidence.has_failed_check_alone()
            || has_yet_to_catch_up
            || tracks.lagging.is_recent()
            || evidence.fails_calls().is_none()
            || self.tracks.only_on_record().any(|key| key.subject() == Subject::Node(node));
        // A page needs some seconds to find these itself, and so does a gateway that has restarted.
        let is_on_record = |key| self.tracks.is_recorded(key) || self.tracks.left_open.contains(&key);
        let is_left_out_on_record = [Key::Lagging(node), Key::CutOff(node)].into_iter().any(is_on_record);
        let mut undecided = undecided(tracks.keyed(node));
        // The record has no problems of a node for as long as it has its maintenance.
        let is_out_on_record = self.tracks.on_record(node).is_out_of_service;
        if (is_out_on_record && !is_out) || self.tracks.experience.once_blamed.contains(&node) {
            undecided.extend([Key::FailingCalls(node), Key::Unstable(node)]);
        }

        NodeStatus {
            contact,
            problems,
            excused,
            maintenance,
            seen_out_since: self.maintenances.seen_since(node),
            is_learner,
            lacks_majority: self.tracks.stopped.problem().is_some() && diagnosis.is_in_quorum(node) == Some(false),
            lag: self.logs.of_node(node).lag().filter(|_| evidence.is_witness()),
            is_check_intercepted: evidence.facts().is_some_and(|facts| facts.is_throttled),
            unreported_since: evidence.unreported_since(self.lookout.now),
            elsewhere: evidence.dispute().verdict,
            is_blamed_here: self.tracks.experience.blamed_here.contains(&node),
            is_suspected: self.tracks.experience.suspected.contains(&node),
            failing_time: self.tracks.experience.failing_times.get(&node).cloned(),
            has_relapsed: tracks.relapses().occurrences() > 1,
            needs_check: contact == Contact::Unchecked
                || (evidence.is_witness() && has_open_question)
                || (tracks.misconfigured.is_found() && pace != Pace::Calm),
            sole_tester: diagnosis.peers.sole_tester(node),
            failure: evidence.failure(),
            process: evidence.process,
            serves_observer: evidence.serves_all_requests(),
            is_named_by_peers: diagnosis.peers.reached[node].is_some(),
            is_surely_missed: diagnosis.peers.is_surely_missed(node),
            is_in_quorum: diagnosis.is_in_quorum(node).filter(|_| !evidence.is_hidden_by_limiter()),
            is_followed: diagnosis.peers.is_followed(node),
            is_parted: self.tracks.nodes[node].is_parted(),
            reports_quorum: evidence.claim(node).quorum.is_some(),
            is_unusable_somewhere: self
                .tracks
                .by_gateways
                .as_ref()
                .is_some_and(|all| all.unusable_somewhere.contains(&node)),
            forwards_writes: evidence.forwards_writes,
            is_member: diagnosis.is_member(node),
            runs,
            votes: self.votes(node, diagnosis) || (diagnosis.is_member(node) && tracks.is_unreachable()),
            undecided,
            is_dependable: diagnosis.is_member(node)
                && is_sound
                && !tracks.cut_off.is_found()
                && !is_left_out_on_record
                && !is_out_on_record
                && !diagnosis.seems_frozen(node)
                && !may_fail_calls
                && !has_yet_to_catch_up
                && !is_learner
                && !is_out,
        }
    }
}
