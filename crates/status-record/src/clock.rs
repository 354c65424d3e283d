//! The time by which a gateway dates its record.
//!
//! Machines boot in 1970, are corrected by an hour, and drift. So the record runs on the steady clock, and calendar clocks only
//! anchor it: this machine's and those of the other gateways, of which the middle one counts. One wrong clock among three
//! therefore changes nothing.

use failover::{Duration, Timestamp};
use serde::{Deserialize, Serialize};

/// Clocks that differ by no more than this agree.
pub(crate) const CLOCKS_AGREE_WITHIN_MS: u64 = 1_000;
/// Clocks that have agreed still do within this difference, so that a borderline one does not flap.
const DISPUTED_FROM_MS: u64 = 2_000;
/// A small difference is made up gradually, by one part in this many, so that time never runs backwards.
const SLEW: u32 = 100;
/// A step that no other gateway confirms is followed only when it has lasted this long.
const STEP_HOLDS_AFTER: Duration = Duration::from_secs(10);
/// A step this soon after an anchor corrects it. A later one may also mean that the machine was suspended.
const CORRECTED_WITHIN: Duration = Duration::from_secs(600);
/// A clock that shows a time before 2020 has not been set.
const UNSET_BEFORE_MS: u64 = 1_577_836_800_000;

/// How the time of a record compared with that of the other gateways.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Agreement {
    /// Most gateways had the same time, or the site has no other.
    Agreed,
    /// No other gateway had answered.
    Unconfirmed,
    #[serde(other)]
    Disputed,
}

/// What the two clocks of another gateway show now.
#[derive(Clone, Copy, Debug)]
pub struct Reading {
    pub calendar_ms: u64,
    pub record_ms: u64,
}

/// A change of the anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Adjustment {
    /// The anchor was wrong. What was recorded since it was set moves by this time.
    Correction(i64),
    /// The time has jumped. What was recorded stays, and a new run begins.
    Step,
}

#[derive(Debug)]
pub struct RecordClock {
    /// How far the time of the record is ahead of the steady clock.
    offset_ms: i64,
    anchored: Timestamp,
    /// No other gateway has confirmed the anchor.
    is_provisional: bool,
    agreement: Agreement,
    differs_since: Option<Timestamp>,
    slewed: Timestamp,
}

impl RecordClock {
    pub fn new(calendar_ms: u64, now: Timestamp) -> Self {
        Self {
            offset_ms: difference(calendar_ms, now.as_millis()),
            anchored: now,
            is_provisional: true,
            agreement: Agreement::Unconfirmed,
            differs_since: None,
            slewed: now,
        }
    }

    /// Returns the time of the record at a moment of the steady clock.
    pub fn ms(&self, at: Timestamp) -> u64 {
        at.as_millis().saturating_add_signed(self.offset_ms)
    }

    pub const fn agreement(&self) -> Agreement {
        self.agreement
    }

    /// Follows this machine's calendar clock and those of the `others` that answer; `None` on a site with one gateway.
    pub fn review(&mut self, calendar_ms: u64, others: Option<&[Reading]>, now: Timestamp) -> Option<Adjustment> {
        let calendars = others.into_iter().flatten().map(|other| other.calendar_ms).chain([calendar_ms]);
        // A time that the others have confirmed is worth more than a calendar clock that none of them can check now.
        let is_cut_off = others.is_some_and(<[Reading]>::is_empty) && !self.is_provisional;
        let adjustment = if is_cut_off { None } else { self.follow(&calendars.collect::<Vec<_>>(), now) };
        self.compare(others, now);
        adjustment
    }

    fn follow(&mut self, calendars: &[u64], now: Timestamp) -> Option<Adjustment> {
        let record_ms = self.ms(now);
        let leads: Vec<i64> = calendars.iter().map(|ms| difference(*ms, record_ms)).collect();
        let behind_ms = middle(&leads);
        if behind_ms.unsigned_abs() <= CLOCKS_AGREE_WITHIN_MS {
            self.differs_since = None;
            self.slew(behind_ms, now);
            return None;
        }

        let agreeing = leads.iter().filter(|lead| lead.abs_diff(behind_ms) <= CLOCKS_AGREE_WITHIN_MS).count();
        let is_confirmed = leads.len() > 1 && agreeing >= monitor::majority(leads.len());
        let stepped = *self.differs_since.get_or_insert(now);
        if !is_confirmed && now.since(stepped) < STEP_HOLDS_AFTER {
            return None;
        }

        let looks_unset = stepped.since(self.anchored) < CORRECTED_WITHIN || record_ms < UNSET_BEFORE_MS;
        if self.is_provisional && (is_confirmed || looks_unset) {
            self.offset_ms = self.offset_ms.saturating_add(behind_ms);
            self.differs_since = None;
            self.agreement = Agreement::Unconfirmed;
            return Some(Adjustment::Correction(behind_ms));
        }

        *self = Self::new(record_ms.saturating_add_signed(behind_ms), now);
        Some(Adjustment::Step)
    }

    fn slew(&mut self, behind_ms: i64, now: Timestamp) {
        // Time that has passed without a review must not become one large step.
        let most_ms = (now.since(self.slewed).min(Duration::from_secs(1)) / SLEW).as_millis() as i64;
        if most_ms > 0 {
            self.offset_ms += behind_ms.clamp(-most_ms, most_ms);
            self.slewed = now;
        }
    }

    fn compare(&mut self, others: Option<&[Reading]>, now: Timestamp) {
        let Some(others) = others else {
            self.agreement = Agreement::Agreed;
            return;
        };
        if others.is_empty() {
            return;
        }

        let was_disputed = self.agreement == Agreement::Disputed;
        let tolerance_ms = if was_disputed { CLOCKS_AGREE_WITHIN_MS } else { DISPUTED_FROM_MS };
        let agreeing = others.iter().filter(|other| other.record_ms.abs_diff(self.ms(now)) <= tolerance_ms).count();
        if agreeing + 1 >= monitor::majority(others.len() + 1) {
            self.agreement = Agreement::Agreed;
            self.is_provisional = false;
        } else {
            self.agreement = Agreement::Disputed;
        }
    }
}

/// Returns the median of the differences between some clocks and one's own. Between two, the smaller one counts.
pub(crate) fn middle(leads: &[i64]) -> i64 {
    let distance = |lead: i64| leads.iter().map(|other| u128::from(other.abs_diff(lead))).sum::<u128>();
    leads.iter().copied().min_by_key(|lead| (distance(*lead), lead.unsigned_abs())).unwrap_or(0)
}

/// Returns how far `one` is ahead of `other`.
pub(crate) const fn difference(one: u64, other: u64) -> i64 {
    one.wrapping_sub(other) as i64
}

#[cfg(test)]
mod tests {
    use super::*;

    const TODAY_MS: u64 = 1_800_000_000_000;
    const HOUR_MS: i64 = 3_600_000;

    /// Returns the adjustments of a gateway. Each phase has its seconds, and the errors of its own clock and of the others.
    fn adjustments(phases: &[(u64, i64, &[i64])]) -> (Vec<Adjustment>, Agreement) {
        let mut clock = RecordClock::new(TODAY_MS.saturating_add_signed(phases[0].1), Timestamp::ZERO);
        let mut now = Timestamp::ZERO;
        let mut found = Vec::new();
        for (seconds, own, others) in phases {
            for _ in 0..*seconds {
                now = now + Duration::from_secs(1);
                let shown = |error: &i64| (TODAY_MS + now.as_millis()).saturating_add_signed(*error);
                let readings: Vec<_> =
                    others.iter().map(|error| Reading { calendar_ms: shown(error), record_ms: shown(error) }).collect();
                found.extend(clock.review(shown(own), Some(&readings), now));
            }
        }
        (found, clock.agreement())
    }

    #[test]
    fn a_step_of_the_own_clock_changes_nothing_while_another_gateway_keeps_the_time() {
        for others in [&[0][..], &[0, 0]] {
            assert_eq!(adjustments(&[(60, 0, others), (60, -30_000, others)]), (vec![], Agreement::Agreed));
        }
    }

    /// Regression test: a gateway that had lost its network went back to the clock that the others had outvoted.
    #[test]
    fn a_gateway_that_is_cut_off_keeps_the_time_that_the_others_have_confirmed() {
        assert_eq!(adjustments(&[(60, 0, &[0, 0]), (60, HOUR_MS, &[0, 0]), (60, HOUR_MS, &[])]).0, []);
    }

    #[test]
    fn a_lone_clock_is_followed_only_when_its_step_has_lasted() {
        assert_eq!(adjustments(&[(900, 0, &[]), (3, 9_000 * HOUR_MS, &[]), (60, 0, &[])]).0, []);

        let there_and_back = adjustments(&[(900, 0, &[]), (60, HOUR_MS, &[]), (60, 0, &[])]).0;
        assert_eq!(there_and_back, [Adjustment::Step, Adjustment::Correction(-HOUR_MS)]);
    }

    #[test]
    fn a_wrong_start_is_corrected_by_the_other_gateways_or_by_the_own_clock() {
        let corrected = (vec![Adjustment::Correction(-HOUR_MS)], Agreement::Agreed);
        assert_eq!(adjustments(&[(900, HOUR_MS, &[]), (1, HOUR_MS, &[0, 0])]), corrected);

        let in_1970 = -(TODAY_MS as i64);
        assert_eq!(adjustments(&[(900, in_1970, &[]), (60, 0, &[])]).0, [Adjustment::Correction(-in_1970)]);
    }

    #[test]
    fn of_two_gateways_that_have_never_agreed_neither_is_believed() {
        assert_eq!(adjustments(&[(60, HOUR_MS, &[0])]), (vec![], Agreement::Disputed));
    }

    #[test]
    fn the_time_in_which_a_machine_was_suspended_is_a_gap() {
        let others = [HOUR_MS; 2];
        assert_eq!(adjustments(&[(60, 0, &[0, 0]), (1, HOUR_MS, &others)]).0, [Adjustment::Step]);
    }
}
