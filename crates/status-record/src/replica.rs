//! What a browser has loaded of one gateway's record.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use crate::{Entry, Page};

/// A smaller difference between two clocks is not corrected, so that all browsers display the same times.
pub(crate) const CLOCKS_AGREE_WITHIN_MS: i64 = 1_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replica {
    /// The latest page, with the entries of the earlier ones.
    page: Page,
    /// How far the gateway's clock is ahead of the browser's.
    pub(crate) ahead_ms: i64,
    /// When the gateway last answered, by its own clock.
    pub(crate) heard_ms: u64,
    is_lost: bool,
}

impl Replica {
    /// Takes the latest page. The gateway's clock showed `clock_ms` at some time `during` the request.
    pub fn take_latest(&mut self, page: Page, clock_ms: u64, during: RangeInclusive<u64>) {
        let [least, most] = [during.end(), during.start()].map(|at| clock_ms.wrapping_sub(*at) as i64);
        let plausible = least.saturating_sub(CLOCKS_AGREE_WITHIN_MS)..=most.saturating_add(CLOCKS_AGREE_WITHIN_MS);
        if !plausible.contains(&self.ahead_ms) {
            self.ahead_ms = least.midpoint(most);
        }
        self.heard_ms = clock_ms;
        self.is_lost = false;

        let known = std::mem::replace(&mut self.page, page);
        self.take_earlier(known);
    }

    /// Adds the earlier entries of `page`, unless that would leave a hole. Returns whether it has any.
    pub fn take_earlier(&mut self, mut page: Page) -> bool {
        let count = self.page.first.saturating_sub(page.first);
        if page.edition != self.page.edition || !(1..=page.ended.len() as u64).contains(&count) {
            return false;
        }

        page.ended.truncate(count as usize);
        self.page.ended.splice(..0, page.ended);
        self.page.first = page.first;
        self.page.has_earlier = page.has_earlier;
        self.page.notable = page.notable;
        true
    }

    /// Records that the gateway has not answered. What it said before still counts.
    pub fn lose(&mut self) {
        self.is_lost = true;
    }

    pub const fn is_lost(&self) -> bool {
        self.is_lost
    }

    pub const fn page(&self) -> &Page {
        &self.page
    }

    /// Returns this record with the positions that its nodes have among `keys`. Those that are not among them are left out.
    pub fn in_order_of(&self, keys: &[String]) -> Cow<'_, Self> {
        let own = &self.page.keys;
        if own.is_empty() || keys.is_empty() || own == keys {
            return Cow::Borrowed(self);
        }

        // Two gateways that reach a machine at different addresses have different keys for it, at the same position.
        let is_unclaimed = |node: &usize| own.len() == keys.len() && !own.contains(&keys[*node]);
        let position = |node: usize| keys.iter().position(|key| *key == own[node]).or(Some(node).filter(is_unclaimed));
        let positions: Vec<Option<usize>> = (0..own.len()).map(position).collect();

        let mut reordered = self.clone();
        let Page { open, ended, notable, .. } = &mut reordered.page;
        for entry in open.iter_mut().chain(ended).chain(notable) {
            entry.nodes = entry.nodes.iter().filter_map(|node| *positions.get(*node)?).collect();
            entry.nodes.sort_unstable();
        }
        Cow::Owned(reordered)
    }

    /// Returns the entries as far as they are known to have lasted, with `shift_ms` added to their times.
    pub(crate) fn entries(&self, shift_ms: i64) -> Vec<Entry> {
        let shifted = |entry: &Entry| Entry {
            began: entry.began.saturating_add_signed(shift_ms),
            ended: entry.ended.or(self.is_lost.then_some(self.heard_ms)).map(|at| at.saturating_add_signed(shift_ms)),
            ..entry.clone()
        };
        self.page.notable.iter().chain(&self.page.ended).chain(&self.page.open).map(shifted).collect()
    }

    /// Returns the time from which no entry is missing.
    pub(crate) fn complete_from(&self) -> Option<u64> {
        self.page.ended.first().filter(|_| self.page.has_earlier)?.ended
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_stays_with_its_machine_in_a_list_with_another_order_or_fewer_nodes() {
        let keys = |keys: &str| keys.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let open = (0..3).map(|node| Entry { nodes: vec![node], ..Entry::default() }).collect();
        let replica = Replica { page: Page { keys: keys("a b c"), open, ..Page::default() }, ..Replica::default() };
        let nodes_for = |listed: &str| -> Vec<_> {
            replica.in_order_of(&keys(listed)).page.open.iter().map(|entry| entry.nodes.first().copied()).collect()
        };

        assert_eq!(nodes_for("c a b"), [Some(1), Some(2), Some(0)]);
        assert_eq!(nodes_for("a c"), [Some(0), None, Some(1)]);
        assert_eq!(nodes_for("x b c"), [Some(0), Some(1), Some(2)]);
        assert_eq!(nodes_for(""), [Some(0), Some(1), Some(2)]);
    }
}
