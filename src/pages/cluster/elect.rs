//! Changes the leader: determines whether a node can become the leader, asks it to, and measures the transition.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::join;
use gloo_timers::future::sleep;

use crate::api_service::endpoints::cluster::{Elected, NodeAnswer};
use crate::api_service::failover::{Duration, Timestamp};
use crate::api_service::{ApiError, ApiService};
use crate::situation::opinion::{OpinionMatrix, ReportStatus};
use crate::situation::verdict::Verdict;

/// Maximum number of log entries that a candidate may lack. The nodes enforce the same limit.
const MAX_LAG_ENTRIES: u64 = 200;
/// The interval at which the leader is observed during the change.
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// How long the node's report is awaited after it has answered that it leads.
const SEEN_WITHIN: Duration = Duration::from_secs(3);

/// Why a node cannot be asked to become the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    Busy,
    Leads,
    Silent,
    /// The node's backend does not support it.
    Unsupported,
    Waiting,
    Cut,
    Apart,
    AtRisk,
    Behind {
        entries: u64,
    },
}

/// Returns why the node at this index cannot be asked to become the leader now; `None` when it can. `lag` is the
/// number of log entries that it lacks.
pub fn refusal(matrix: &OpinionMatrix, verdict: &Verdict, index: usize, lag: Option<u64>) -> Option<Refusal> {
    let Some(member) = matrix.members.iter().find(|member| member.index == index) else { return Some(Refusal::Silent) };
    match member.report_status {
        _ if !member.is_ours() => return Some(Refusal::Silent),
        ReportStatus::Received if member.reached => {}
        ReportStatus::NotAsked => return Some(Refusal::Waiting),
        // A node that reports no opinions offers no change of the leader either.
        ReportStatus::Unsupported => return Some(Refusal::Unsupported),
        ReportStatus::Received | ReportStatus::Unreadable | ReportStatus::Silent => return Some(Refusal::Silent),
    }
    match (matrix.leader(), verdict.may_fail) {
        (Some(leader), _) if leader == index => Some(Refusal::Leads),
        (_, None) => Some(Refusal::Waiting),
        _ if !verdict.main.contains(&index) => Some(Refusal::Apart),
        _ if verdict.is_cut(index) => Some(Refusal::Cut),
        (_, Some(0)) => Some(Refusal::AtRisk),
        _ => lag.filter(|lag| *lag > MAX_LAG_ENTRIES).map(|entries| Refusal::Behind { entries }),
    }
}

/// Returns the index of the node that should replace the one at `index` as the leader: of all candidates, the one that
/// lacks the fewest log entries. `lag` returns the number of missing entries for an index.
///
/// # Errors
/// Returns the reason if no other node can be asked to become the leader now.
pub fn successor(
    matrix: &OpinionMatrix,
    verdict: &Verdict,
    index: usize,
    lag: impl Fn(usize) -> Option<u64>,
) -> Result<usize, Refusal> {
    let others = || matrix.members.iter().map(|member| member.index).filter(|other| *other != index);
    let refused = |other: usize| refusal(matrix, verdict, other, lag(other));
    let able = others().filter(|other| refused(*other).is_none());
    able.min_by_key(|other| lag(*other).unwrap_or(u64::MAX)).ok_or_else(|| {
        // A reason that concerns the whole cluster is more useful than one that concerns a single node.
        let mut reasons = others().filter_map(refused);
        let first = reasons.next().unwrap_or(Refusal::Silent);
        std::iter::once(first).chain(reasons).find(|reason| *reason == Refusal::AtRisk).unwrap_or(first)
    })
}

/// The observed course of a change of the leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Change {
    /// The time from the request until the node reported itself as the leader; `None` when this was not observed.
    pub led_after: Option<Duration>,
    pub term: Option<u64>,
    /// The total time in which the node reported no leader.
    pub without_leader: Duration,
    /// How long writes were stalled, as measured by the cluster itself.
    pub stalled: Option<Duration>,
}

/// Repeated observations of one node while the leader changes.
#[derive(Debug)]
struct Observations {
    began: Timestamp,
    last: Timestamp,
    change: Change,
}

impl Observations {
    fn new(began: Timestamp) -> Self {
        Self { began, last: began, change: Change::default() }
    }

    /// Records an observation: whether the node leads, whether it reports any leader, and the term.
    fn look(&mut self, now: Timestamp, leads: bool, names_anybody: bool, term: Option<u64>) {
        if !names_anybody {
            self.change.without_leader += now.since(self.last);
        }
        self.last = now;
        if leads {
            self.change.led_after = Some(now.since(self.began));
            self.change.term = term;
        }
    }
}

/// Asks the node at `index` to become the leader, and observes the transition meanwhile.
///
/// # Errors
/// Returns the errors of [`ApiService::elect`].
pub async fn elect(api: ApiService, index: usize) -> Result<NodeAnswer<Change>, ApiError> {
    let answered = Rc::new(Cell::new(None::<Timestamp>));
    let ended = Rc::clone(&answered);
    let request = async move {
        let answer = api.elect(index).await;
        let refused = !matches!(answer, Ok(NodeAnswer::Yes(_)));
        // After a refusal there is nothing to observe.
        ended.set(Some(if refused { Timestamp::ZERO } else { api.now() }));
        answer
    };
    let (answer, change) = join(request, look(api, index, &answered)).await;
    Ok(match answer? {
        NodeAnswer::Yes(Elected { term, stalled_ms }) => {
            let stalled = stalled_ms.map(Duration::from_millis);
            NodeAnswer::Yes(Change { term: term.or(change.term), stalled, ..change })
        }
        NodeAnswer::Unsupported => NodeAnswer::Unsupported,
        NodeAnswer::Silent => NodeAnswer::Silent,
    })
}

/// Observes until the node leads, or for a limited time after it has answered that it does.
async fn look(api: ApiService, index: usize, answered: &Cell<Option<Timestamp>>) -> Change {
    let mut looks = Observations::new(api.now());
    loop {
        if let Ok(NodeAnswer::Yes(view)) = api.cluster_view(index).await {
            let leads = view.leader_id.is_some() && view.leader_id == view.node_id;
            looks.look(api.now(), leads, view.leader_id.is_some(), view.term);
        }
        let over = answered.get().is_some_and(|at| api.now().since(at) > SEEN_WITHIN);
        if looks.change.led_after.is_some() || over {
            return looks.change;
        }
        sleep(LOOK_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::situation::scene::Scene;

    fn refused(scene: &Scene, index: usize, lag: Option<u64>) -> Option<Refusal> {
        refusal(&scene.matrix(), &scene.verdict(), index, lag)
    }

    #[test]
    fn a_follower_that_is_level_may_be_asked_to_lead_and_the_leader_leads_already() {
        let scene = Scene::new(3);
        assert_eq!(refused(&scene, 1, Some(0)), None);
        assert_eq!(refused(&scene, 1, None), None, "the node itself rejects the request if its log is behind");
        assert_eq!(refused(&scene, 0, Some(0)), Some(Refusal::Leads));
        assert_eq!(refused(&scene, 7, None), Some(Refusal::Silent), "the node is not in the list");
        assert_eq!(refused(&scene, 1, Some(201)), Some(Refusal::Behind { entries: 201 }));
    }

    #[test]
    fn a_healthy_node_without_this_feature_is_not_called_silent() {
        let mut scene = Scene::new(3);
        scene.does_not_tell(1);
        assert_eq!(refused(&scene, 1, None), Some(Refusal::Unsupported));
    }

    #[test]
    fn nobody_is_asked_to_lead_while_the_majority_is_at_risk() {
        let mut scene = Scene::new(3);
        scene.kill(2);
        assert_eq!(refused(&scene, 1, None), Some(Refusal::AtRisk));
        assert_eq!(refused(&scene, 2, None), Some(Refusal::Silent));
        let mut scene = Scene::new(5);
        scene.kill(2);
        assert_eq!(refused(&scene, 1, None), None);
        let mut scene = Scene::new(5);
        scene.split(&[3, 4]);
        assert_eq!((refused(&scene, 3, None), refused(&scene, 1, None)), (Some(Refusal::Apart), Some(Refusal::AtRisk)));
    }

    #[test]
    fn a_node_is_relieved_by_the_one_whose_log_lacks_least_and_by_nobody_while_the_majority_is_at_risk() {
        let relieved = |scene: &Scene, lags: [u64; 5]| {
            successor(&scene.matrix(), &scene.verdict(), 0, |index| lags.get(index).copied())
        };
        let mut scene = Scene::new(5);
        assert_eq!(relieved(&scene, [0, 9, 4, 0, 7]), Ok(3));
        scene.kill(3);
        assert_eq!(relieved(&scene, [0, 9, 4, 0, 7]), Ok(2));
        assert_eq!(relieved(&scene, [0, 900, 900, 900, 900]), Err(Refusal::Behind { entries: 900 }));
        scene.kill(4);
        assert_eq!(relieved(&scene, [0; 5]), Err(Refusal::AtRisk));
        assert_eq!(relieved(&Scene::new(1), [0; 5]), Err(Refusal::Silent), "there is no other node");
    }

    #[test]
    fn a_node_that_does_not_reach_a_voter_is_not_asked_to_lead() {
        let mut scene = Scene::new(5);
        scene.says(1, 2, "faulty", None);
        assert_eq!([1, 2, 3].map(|index| refused(&scene, index, None)), [Some(Refusal::Cut), Some(Refusal::Cut), None]);
    }

    #[test]
    fn what_a_change_took_is_the_time_until_the_node_leads_and_that_without_any_leader() {
        let at = |ms: u64| Timestamp::from_millis(1_000 + ms);
        let mut looks = Observations::new(at(0));
        looks.look(at(100), false, true, Some(1));
        looks.look(at(160), false, false, Some(2));
        looks.look(at(220), false, false, Some(2));
        looks.look(at(280), true, true, Some(2));
        let ms = Duration::from_millis;
        let expected = Change { led_after: Some(ms(280)), term: Some(2), without_leader: ms(120), stalled: None };
        assert_eq!(looks.change, expected);
    }
}
