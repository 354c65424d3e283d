//! What the records say about the gateways themselves, for a page's alerts.

use std::collections::BTreeMap;

use failover::Duration;
use monitor::GatewayState;

use crate::{History, Incident, Kind, Source};

impl History {
    /// Returns the outages of gateways that the records have. Unlike those that a browser finds, they do not depend on its own
    /// network, and a hidden tab learns of them.
    pub fn gateway_outages(&self) -> impl Iterator<Item = &Incident> {
        self.incidents.iter().filter(|one| one.kind == Kind::Gateway && one.source == Source::Gateways)
    }

    /// Returns the state of the gateway at each of these `origins`. The own record of one that is `in_doubt` has not been read, or says
    /// that it reaches no node.
    pub fn gateway_states(
        &self,
        origins: &[String],
        in_doubt: &[String],
        now_ms: u64,
    ) -> BTreeMap<String, GatewayState> {
        let with_state = |origin: &String| (origin.clone(), self.state_of(origin, in_doubt.contains(origin), now_ms));
        origins.iter().map(with_state).collect()
    }

    fn state_of(&self, origin: &String, is_in_doubt: bool, now_ms: u64) -> GatewayState {
        if !self.is_shared || self.unheard_since.is_some() {
            return GatewayState::Unknown;
        }

        match self.gateway_outages().filter(|one| one.subject.contains(origin)).max_by_key(|one| one.began) {
            Some(latest) if latest.is_open() => GatewayState::Failing(Duration::from_millis(latest.lasted_ms(now_ms))),
            Some(latest) if latest.may_go_on => GatewayState::Unknown,
            // An outage also ends in a record when its witness restarts, or loses the nodes too.
            _ if is_in_doubt => GatewayState::Unknown,
            latest => {
                let ended = latest.and_then(|latest| latest.ended).unwrap_or_default();
                GatewayState::Well(Duration::from_millis(now_ms.saturating_sub(ended)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gateway_is_well_only_if_no_record_may_have_its_outage_and_its_own_shows_a_node() {
        let origin = "https://b".to_owned();
        let open = Incident { source: Source::Gateways, ..Incident::new(Kind::Gateway, vec![origin.clone()], 1_000) };
        let ended = Incident { ended: Some(7_000), ..open.clone() };
        let with = |incident| History { incidents: vec![incident], is_shared: true, ..History::default() };

        let cases = [
            (with(open.clone()), true, GatewayState::Failing(Duration::from_secs(8))),
            (History { unheard_since: Some(5_000), ..with(open.clone()) }, true, GatewayState::Unknown),
            (with(Incident { source: Source::Browser, ..open }), false, GatewayState::Well(Duration::from_secs(9))),
            (with(ended.clone()), false, GatewayState::Well(Duration::from_secs(2))),
            (with(ended.clone()), true, GatewayState::Unknown),
            (with(Incident { may_go_on: true, ..ended }), false, GatewayState::Unknown),
        ];
        for (case, (history, is_in_doubt, expected)) in cases.into_iter().enumerate() {
            assert_eq!(history.state_of(&origin, is_in_doubt, 9_000), expected, "case {case}");
        }
    }
}
