//! The alerts about the gateways are held against what has happened to them.

use std::ops::Range;

use proptest::prelude::*;

use super::{SETTLES_WITHIN, Trial, Verdict};
use crate::gateway::origin;
use crate::story::Mishap;

/// An all-clear follows this many seconds without a fault that lasted. One of a few seconds may be a restart, and is not recorded.
const WELL_FOR: u64 = 50;
const RECORDED_FROM: u64 = 10;

impl Trial<'_> {
    pub fn note_unusable_gateways(&mut self) {
        let second = self.second();
        let gateways = self.page.gateways.iter().enumerate();
        let unusable = gateways.filter(|(_, one)| !one.is_in_reach(&self.page.cluster) || one.is_blind());
        self.unusable.extend(unusable.map(|(number, _)| (number, second)));
    }

    /// Returns in which seconds a gateway has had an alert (`true`) or an all-clear.
    fn news_of(&self, gateway: usize) -> Vec<(u64, bool)> {
        let origin = origin(gateway);
        let alerts = self.page.gateway_alerts.iter();
        let own = alerts.filter(|(_, alert)| alert.began.contains(&origin) || alert.ended.contains(&origin));
        own.map(|(at, alert)| (at.since(self.began).as_secs(), alert.began.contains(&origin))).collect()
    }

    fn seconds_unusable(&self, gateway: usize, seconds: Range<u64>) -> u64 {
        self.unusable.range((gateway, seconds.start)..(gateway, seconds.end)).count() as u64
    }

    pub fn a_dead_gateway_is_told(&self) -> Verdict {
        let Some((Mishap::Dead(gateway), begins, course)) = self.mishap else { return Ok(()) };
        let Some(from) = self.second().checked_sub(SETTLES_WITHIN) else { return Ok(()) };
        if (from..self.second()).all(|second| course.is_active(begins, second)) {
            let news = self.news_of(gateway);
            prop_assert!(matches!(news.last(), Some((_, true))), "3 dead gateway at {} s: {news:?}", self.second());
        }
        Ok(())
    }

    /// Call it when all has been well for some minutes.
    pub fn alerts_about_gateways_were_true(&self) -> Verdict {
        for gateway in 0..self.story.gateways {
            let news = self.news_of(gateway);
            for &(second, is_alert) in &news {
                let within = if is_alert { SETTLES_WITHIN } else { WELL_FOR };
                let unusable = self.seconds_unusable(gateway, second.saturating_sub(within)..second + 1);
                prop_assert!(!is_alert || unusable > 0, "3 innocent gateway {gateway}: {news:?}");
                prop_assert!(is_alert || unusable < RECORDED_FROM, "3 early all-clear of gateway {gateway}: {news:?}");
            }

            let do_alternate = news.chunks(2).all(|pair| matches!(pair, [(_, true), (_, false)]));
            prop_assert!(do_alternate, "3 ends of gateway {gateway}: {news:?}");
        }
        Ok(())
    }
}
