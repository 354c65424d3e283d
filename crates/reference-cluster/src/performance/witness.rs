//! What happens to the cluster during a test, as the node that runs it sees it.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::sleep;

use super::load::Load;
use super::pulse::{self, Standstill};
use super::tally::seconds;
use crate::api::{App, Node};
use crate::store::NodeId;
use crate::store::bookings::Event;

/// The interval at which the leader is looked at. A look that is late by [`STALL`] shows that this node has stood still.
const LOOK_EVERY: Duration = Duration::from_millis(20);
const STALL: Duration = Duration::from_millis(500);
/// Every other node is asked directly, because the diagnosis needs seconds to notice a failure.
const ASK_EVERY: Duration = Duration::from_millis(250);
const ASK_LIMIT: Duration = Duration::from_secs(1);

/// Records the events of `load` until it is dropped.
pub async fn watch(app: App, load: Arc<Load>) {
    tokio::join!(watch_itself(&app, &load), join_all(app.peers.others().map(|node| watch_peer(&app, &load, node))));
}

async fn watch_itself(app: &Node, load: &Load) {
    let (mut leader, mut looked) = (app.leader(), load.began.elapsed());
    loop {
        sleep(LOOK_EVERY).await;
        let now = load.began.elapsed();
        if now - looked > STALL {
            load.tally.happened(Event::Stall { at: seconds(looked), until: seconds(now), node: app.id });
        }
        looked = now;
        if let Some(node) = app.leader()
            && let Some(previous) = leader.replace(node).filter(|previous| *previous != node)
        {
            load.tally.happened(Event::Leader { at: seconds(now), node, previous });
        }
    }
}

/// One question without an answer may be due to this node's own standstill, so an outage takes two.
async fn watch_peer(app: &Node, load: &Load, node: NodeId) {
    let (mut at, mut misses) = (0.0, 0);
    loop {
        if misses == 0 {
            at = seconds(load.began.elapsed());
        }
        let answer = app.peers.get::<Option<Standstill>>(node, pulse::PATH, ASK_LIMIT).await;
        let now = load.began.elapsed();
        misses += u32::from(answer.is_err());
        if misses > 1 {
            load.tally.happened(Event::Down { at, until: seconds(now), node });
        }
        // A response that has waited for this node says nothing exact about the time.
        let is_prompt = seconds(now) - at < ASK_EVERY.as_secs_f64();
        if let Ok(standstill) = answer {
            let before = |ago| seconds(now.saturating_sub(Duration::try_from_secs_f64(ago).unwrap_or_default()));
            let period = standstill.map(|one| (before(one.began_ago), before(one.ended_ago)));
            if let Some((at, until)) = period.filter(|(at, until)| is_prompt && at < until) {
                load.tally.happened(Event::Down { at, until, node });
            }
            misses = 0;
        }
        sleep(ASK_EVERY).await;
    }
}
