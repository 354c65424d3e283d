//! Changes the leader: asks a node to become the leader, and measures the transition.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::join;
use gloo_timers::future::sleep;
use monitor::Obstacle;

use crate::api_service::endpoints::cluster::{Elected, NodeAnswer};
use crate::api_service::failover::{Duration, Timestamp};
use crate::api_service::{ApiError, ApiService};
use crate::operator::matrix::{OpinionMatrix, ReportStatus};

/// The interval at which the leader is observed during the change.
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// How long the node's report is awaited after it has answered that it leads.
const SEEN_WITHIN: Duration = Duration::from_secs(3);

/// Why a node cannot be asked to become the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Another change is under way.
    Busy,
    /// The node's backend does not support it.
    Unsupported,
    Cluster(Obstacle),
}

/// Returns whether the page can send the request to the node at this index. Whether it should is up to the monitor.
pub fn offers_election(matrix: &OpinionMatrix, index: usize) -> Result<(), Refusal> {
    let member = matrix.members.iter().find(|member| member.index == index);
    match member.map(|member| member.report_status) {
        Some(ReportStatus::Received) => Ok(()),
        Some(ReportStatus::NotAsked) => Err(Refusal::Cluster(Obstacle::Unchecked)),
        // A node that reports no opinions offers no change of the leader either.
        Some(ReportStatus::Unsupported) => Err(Refusal::Unsupported),
        Some(ReportStatus::Unreadable | ReportStatus::Silent) | None => Err(Refusal::Cluster(Obstacle::Silent)),
    }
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
    Ok(answer?.map(|Elected { term, stalled_ms }| Change {
        term: term.or(change.term),
        stalled: stalled_ms.map(Duration::from_millis),
        ..change
    }))
}

/// Observes until the node leads, or for a limited time after it has answered that it does.
async fn look(api: ApiService, index: usize, answered: &Cell<Option<Timestamp>>) -> Change {
    let mut looks = Observations::new(api.now());
    loop {
        if let (Ok(NodeAnswer::Yes(view)), _) = api.cluster_report(index).await {
            let leads = view.leader.is_some() && view.leader == view.id;
            looks.look(api.now(), leads, view.leader.is_some(), view.term);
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
    use crate::operator::matrix::scene::Scene;

    #[test]
    fn a_healthy_node_without_this_feature_is_not_called_silent() {
        let mut scene = Scene::new(3);
        scene.does_not_tell(1);
        scene.kill(2);
        let expected = [Ok(()), Err(Refusal::Unsupported), Err(Refusal::Cluster(Obstacle::Silent))];
        assert_eq!([0, 1, 2].map(|index| offers_election(&scene.matrix(), index)), expected);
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
