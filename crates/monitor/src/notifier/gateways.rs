//! What an operator is told about gateways, which are no part of a [`Status`](crate::Status).

use std::collections::BTreeMap;

use failover::{Duration, Timestamp};

use super::Notifier;
use crate::policy::STABLE_AFTER;

/// What the records say of a gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GatewayState {
    /// Its last outage has ended this long ago, which nobody may have been looking at.
    Well(Duration),
    /// The other gateways have missed it for this time, or it has reached no node.
    Failing(Duration),
    Unknown,
}

/// The origins of the gateways that one notification is about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GatewayAlert {
    pub began: Vec<String>,
    pub ended: Vec<String>,
}

#[derive(Debug)]
pub(super) struct Outage {
    /// One that comes and goes keeps its first beginning.
    first_seen: Timestamp,
    lasted_before: Duration,
    /// When the gateway was last not known to be well.
    last_seen: Timestamp,
    pub is_told: bool,
}

impl Notifier {
    /// Returns whether a gateway has yet to get its alert or its all-clear, so that the records have to be read closely.
    pub fn follows_gateway(&self) -> bool {
        !self.outages.is_empty()
    }

    /// Like [`Self::poll`], for the `gateways` of the site, by their origins. One that has left the site gets no all-clear. Call it
    /// only when the records have just been read, because an all-clear needs evidence of its own.
    pub fn poll_gateways(
        &mut self,
        gateways: &BTreeMap<String, GatewayState>,
        delay: Duration,
        is_quiet: bool,
        now: Timestamp,
    ) -> Option<GatewayAlert> {
        let mut alert = GatewayAlert::default();
        for (origin, state) in gateways {
            let GatewayState::Failing(lasted) = *state else { continue };
            let outage = self.outages.entry(origin.clone()).or_insert(Outage {
                first_seen: now,
                lasted_before: lasted,
                last_seen: now,
                is_told: lasted > now.since(self.started) && self.carried_over.is_none(),
            });
            if !outage.is_told && !is_quiet && now.since(outage.first_seen) + outage.lasted_before >= delay {
                outage.is_told = true;
                alert.began.push(origin.clone());
            }
        }

        self.outages.retain(|origin, outage| {
            let Some(state) = gateways.get(origin) else { return false };
            let failed_at = if let GatewayState::Well(since) = *state { now.saturating_sub(since) } else { now };
            outage.last_seen = outage.last_seen.max(failed_at);
            if now.since(outage.last_seen) < STABLE_AFTER || (outage.is_told && is_quiet) {
                return true;
            }
            if outage.is_told {
                alert.ended.push(origin.clone());
            }
            false
        });

        (alert != GatewayAlert::default()).then_some(alert)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns what is told, and in which second, about a gateway that has a letter of `course` for every 10 s. It is well (`.`),
    /// just back (`r`), failing (`x`), unknown (`?`) or not listed (`-`). Quiet hours last until the second `quiet_until`.
    fn told(notifier: &mut Notifier, course: &str, delay: u64, quiet_until: u64) -> Vec<(u64, &'static str)> {
        let mut told = Vec::new();
        for (second, letter) in (0..).step_by(10).zip(course.chars()) {
            let state = match letter {
                '.' => Some(GatewayState::Well(Duration::MAX)),
                'r' => Some(GatewayState::Well(Duration::ZERO)),
                'x' => Some(GatewayState::Failing(Duration::from_secs(5))),
                '?' => Some(GatewayState::Unknown),
                _ => None,
            };
            let gateways = state.map(|state| ("b".to_owned(), state)).into_iter().collect();
            let now = Timestamp::ZERO + Duration::from_secs(second);
            let alert = notifier.poll_gateways(&gateways, Duration::from_secs(delay), second < quiet_until, now);
            told.extend(alert.map(|alert| (second, if alert.ended.is_empty() { "began" } else { "ended" })));
        }
        told
    }

    fn opened() -> Notifier {
        Notifier::new(None, Timestamp::ZERO)
    }

    #[test]
    fn a_gateway_that_keeps_failing_has_one_alert_and_an_all_clear_once_it_has_been_well_for_a_minute() {
        assert_eq!(told(&mut opened(), ".x.....x.......", 0, 0), [(10, "began"), (130, "ended")]);
    }

    #[test]
    fn a_gateway_gets_no_all_clear_while_nothing_is_known_of_it_or_after_it_has_left_the_site() {
        assert_eq!(told(&mut opened(), ".x???????......", 0, 0), [(10, "began"), (140, "ended")]);
        assert_eq!(told(&mut opened(), ".x-------......", 0, 0), [(10, "began")]);
    }

    /// Regression test: a page that had slept gave an all-clear 4 s after an outage.
    #[test]
    fn an_outage_that_only_the_record_has_seen_delays_the_all_clear() {
        assert_eq!(told(&mut opened(), ".x....r......", 0, 0), [(10, "began"), (120, "ended")]);
    }

    #[test]
    fn a_gateway_is_followed_until_its_all_clear() {
        for (course, is_followed) in [("...", false), (".x.....", true), (".x......", false)] {
            let mut notifier = opened();
            told(&mut notifier, course, 0, 0);
            assert_eq!(notifier.follows_gateway(), is_followed, "{course}");
        }
    }

    #[test]
    fn the_news_of_a_gateway_waits_for_the_delay_and_the_end_of_quiet_hours() {
        assert_eq!(told(&mut opened(), ".xxxxx", 30, 0), [(40, "began")]);
        assert_eq!(told(&mut opened(), ".xx.......", 30, 0), []);
        assert_eq!(told(&mut opened(), ".xxxxx", 0, 50), [(50, "began")]);
        assert_eq!(told(&mut opened(), "x........", 0, 80), [(80, "ended")]);
    }

    #[test]
    fn a_gateway_that_was_failing_when_the_page_opened_is_told_only_if_an_earlier_page_has_held_that_back() {
        assert_eq!(told(&mut opened(), "xxx", 0, 0), []);

        let mut earlier = opened();
        told(&mut earlier, ".xx", 0, 60);
        assert!(earlier.is_pending(Timestamp::ZERO + Duration::from_secs(20)));
        assert_eq!(told(&mut Notifier::new(Some(Duration::ZERO), Timestamp::ZERO), "xxx", 0, 0), [(0, "began")]);
    }
}
