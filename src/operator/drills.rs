//! Which problems are only the effect of a drill in this tab. Those are no incidents, and raise no alert.

use monitor::{Key, Observation, Problem, Status};

use crate::api_service::failover::Duration;
use crate::api_service::{ApiService, Drill};

/// A failure that begins this soon after a drill is its effect: a simulated check may end later than the drill.
const DRILL_LINGERS: Duration = Duration::from_secs(5);

/// Returns whether a problem is the effect of a drill. One that outlasts those effects is real. The nodes have these `ids`.
pub(super) fn is_simulated(api: ApiService, problem: &Problem, status: &Status, ids: &[String]) -> bool {
    let began_in_drill = |id: &String| {
        let drill = api.drill_with_effects(id);
        drill.is_some_and(|drill| (drill.began..=drill.until + DRILL_LINGERS).contains(&problem.since))
    };
    if problem.key == Key::Stopped {
        // A drill silences nodes, but makes none say that it has no majority.
        return ids.iter().any(began_in_drill) && status.nodes.iter().all(|node| !node.lacks_majority);
    }
    problem.key.nodes().into_iter().filter_map(|node| ids.get(node)).any(began_in_drill)
}

/// Returns the status without the simulated problems; `None` if it has none. All else in it may still follow from them.
pub(super) fn without_simulated(api: ApiService, status: &Status, ids: &[String]) -> Option<Status> {
    let is_real = |problem: &Problem| !is_simulated(api, problem, status, ids);
    if status.problems.iter().all(is_real) {
        return None;
    }

    let mut real = status.clone();
    real.problems.retain(is_real);
    Some(real)
}

/// Returns an observation for each node that is in a drill, or whose simulated problem has yet to end.
pub(super) fn observations(api: ApiService, status: &Status, ids: &[String]) -> Vec<Observation> {
    let is_drilled = |node: &usize| {
        let is_running = |drill: Drill| api.now() <= drill.until + DRILL_LINGERS;
        let mut problems = status.nodes.get(*node).into_iter().flat_map(|node| &node.problems);
        api.drill_with_effects(&ids[*node]).is_some_and(is_running)
            || problems.any(|problem| is_simulated(api, problem, status, ids))
    };
    (0..ids.len()).filter(is_drilled).map(Observation::Drill).collect()
}

#[cfg(test)]
mod tests {
    use monitor::{Fault, Remedy};

    use super::*;
    use crate::api_service::DrillKind;
    use crate::api_service::scripted::{Stage, base};
    use crate::operator::examples::{changed, problem, well, with_problems};

    /// Returns three nodes, so many seconds after the beginning of a drill of node 0, which lasts for ten.
    fn drilled(second: u64) -> Stage {
        let mut stage = Stage::reporting(&[r#"{"status":"UP"}"#; 3]);
        stage.api.client().begin_drill(0, DrillKind::Dead, Duration::from_secs(10)).expect("a drill");
        stage.advance(second * 1_000);
        stage
    }

    fn is_taken_for_simulated(key: Key, second: u64, status: &Status) -> bool {
        let stage = drilled(second);
        let problem = Problem { since: stage.api.now(), ..problem(key, Fault::Stopped) };
        is_simulated(stage.api, &problem, status, &[0, 1, 2].map(base))
    }

    #[test]
    fn a_drill_explains_the_problems_of_its_own_node_that_begin_in_it() {
        let cases = [(Key::Absent(0), 2), (Key::Absent(1), 2), (Key::FailingBookings, 2), (Key::Absent(0), 20)];
        assert_eq!(
            cases.map(|(key, second)| is_taken_for_simulated(key, second, &well(3))),
            [true, false, false, false]
        );
    }

    #[test]
    fn only_the_real_problem_remains_for_an_alert() {
        let (stage, ids) = (drilled(2), [0, 1, 2].map(base));
        let mut status = with_problems(&[0, 1].map(|node| (Key::Absent(node), Fault::Down(None), Remedy::Start)));
        status.problems.iter_mut().for_each(|problem| problem.since = stage.api.now());

        let real = without_simulated(stage.api, &status, &ids).expect("a simulated problem");
        assert_eq!(real.problems, status.problems[1..]);
        assert_eq!(without_simulated(stage.api, &real, &ids), None);
    }

    /// Regression test: the drill of another node gave the all-clear for a fault that had begun in an earlier one.
    #[test]
    fn a_problem_that_has_outlasted_a_drill_stays_real_in_the_next() {
        let mut stage = drilled(2);
        let cut_off = Problem { since: stage.api.now(), ..problem(Key::CutOff(0), Fault::CutOff) };
        stage.advance(60_000);
        stage.api.client().begin_drill(1, DrillKind::Dead, Duration::from_secs(10)).expect("a drill");

        assert!(!is_simulated(stage.api, &cut_off, &well(3), &[0, 1, 2].map(base)));
    }

    /// Regression test: the end of a drill counted as the first of three faults.
    #[test]
    fn the_monitor_hears_of_a_drill_until_its_problem_has_ended() {
        let mut stage = drilled(2);
        let mut status = with_problems(&[(Key::Absent(0), Fault::Down(None), Remedy::Start)]);
        status.nodes[0].problems[0].since = stage.api.now();
        stage.advance(20_000);

        let heard = |status: &Status| observations(stage.api, status, &[0, 1, 2].map(base));
        assert!(matches!(heard(&status)[..], [Observation::Drill(0)]));
        assert!(heard(&well(3)).is_empty());
    }

    /// Regression test: for 45 s after a drill, no stop was listed or told.
    #[test]
    fn a_stop_is_real_if_it_begins_after_the_drill_or_a_node_says_that_it_has_no_majority() {
        assert!(is_taken_for_simulated(Key::Stopped, 2, &well(3)));
        assert!(!is_taken_for_simulated(Key::Stopped, 20, &well(3)));

        let alone = changed(well(3), |status| status.nodes[1].lacks_majority = true);
        assert!(!is_taken_for_simulated(Key::Stopped, 2, &alone));
    }
}
