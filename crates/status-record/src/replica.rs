//! What a browser has loaded of one gateway's record.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::clock::{CLOCKS_AGREE_WITHIN_MS, difference};
use crate::{Entry, Incident, Kind, MOST_NOTABLE, Page};

/// The machines of the site, as a browser knows them.
#[derive(Clone, Copy)]
pub struct Machines<'a> {
    /// What the browser calls the node at each position of `config.json`. Its incidents have these as their subjects.
    pub ids: &'a [String],
    /// What the gateways call them; nothing if they do not say so.
    pub keys: &'a [String],
    /// Returns the id of a machine that has left the list, by its name or its key.
    pub find_former: &'a dyn Fn(&str) -> Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replica {
    /// The gateway's public origin, by which the records of the others name it.
    pub(crate) origin: String,
    /// The latest page, with the entries of the earlier ones.
    page: Page,
    /// How far the gateway's clock is ahead of the browser's.
    pub(crate) ahead_ms: i64,
    /// When the gateway last answered, by its own clock.
    pub(crate) heard_ms: u64,
    /// When that answer arrived, by the browser's clock.
    arrived_ms: Option<u64>,
    is_lost: bool,
}

impl Replica {
    pub fn of_gateway(origin: &str) -> Self {
        Self { origin: origin.to_owned(), ..Self::default() }
    }

    /// Takes the latest page. The gateway's clock showed `clock_ms` at some time `during` the request.
    pub fn take_latest(&mut self, page: Page, clock_ms: u64, during: RangeInclusive<u64>) {
        // A clock that stands still is that of a copy, which a cache has kept.
        if let Some(arrived_ms) = self.arrived_ms.filter(|_| clock_ms == self.heard_ms) {
            if during.start().abs_diff(arrived_ms) > CLOCKS_AGREE_WITHIN_MS {
                return self.lose();
            }
        } else {
            self.arrived_ms = Some(*during.end());
        }

        // A small difference is not corrected, so that all browsers display the same times.
        let least = difference(clock_ms, *during.end());
        let most = difference(clock_ms, *during.start());
        let plausible = least.saturating_sub_unsigned(CLOCKS_AGREE_WITHIN_MS)
            ..=most.saturating_add_unsigned(CLOCKS_AGREE_WITHIN_MS);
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

    /// Returns what counts of the record of a gateway whose keys may mean other machines. It may even have watched another cluster,
    /// but the travellers whose bookings fail there are those of this site.
    pub fn only_failing_bookings(&self) -> Self {
        let failing = |all: &[Entry]| all.iter().filter(|entry| entry.kind == Kind::FailingBookings).cloned().collect();
        let page = Page {
            keys: self.page.keys.clone(),
            ids: Vec::new(),
            relied_on: monitor::ReliedOn::new(),
            stand_ins: BTreeSet::new(),
            suspected: BTreeSet::new(),
            bookings: self.page.bookings.clone(),
            last_booking: None,
            last_booking_anywhere: None,
            open: failing(&self.page.open),
            ended: failing(&self.page.ended),
            notable: failing(&self.page.notable),
            has_earlier: false,
            ..self.page
        };
        Self { origin: self.origin.clone(), page, ..*self }
    }

    /// Returns what counts of the record of a gateway whose list is shorter or longer. A member that it lacks may be in the browser's.
    pub fn without_unlisted_members(&self) -> Self {
        let mut replica = self.clone();
        for entries in [&mut replica.page.open, &mut replica.page.ended] {
            entries.retain(|entry| entry.kind != Kind::UnlistedDown);
        }
        replica
    }

    /// Returns one replica of each record, the newest if it has been lost. The address of a dead gateway may have moved to another.
    pub fn distinct<'a>(all: impl IntoIterator<Item = &'a Self>) -> Vec<&'a Self> {
        let mut distinct: Vec<&Self> = Vec::new();
        for replica in all {
            let is_same =
                |known: &&mut &Self| known.page.process.is_some() && known.page.process == replica.page.process;
            match distinct.iter_mut().find(is_same) {
                Some(known) if known.is_lost && replica.heard_ms > known.heard_ms => *known = replica,
                Some(_) => {}
                None => distinct.push(replica),
            }
        }
        distinct
    }

    pub const fn is_lost(&self) -> bool {
        self.is_lost
    }

    /// Returns the latest page, unless the gateway has ceased to answer since.
    pub fn current_page(&self) -> Option<&Page> {
        (!self.is_lost).then_some(&self.page)
    }

    pub const fn page(&self) -> &Page {
        &self.page
    }

    /// Returns when a booking last succeeded there, by the browser's clock.
    pub fn last_booking(&self) -> Option<u64> {
        self.on_browser_clock(self.page.last_booking?)
    }

    /// Returns when one last succeeded there or at another gateway, which the browser may not reach.
    pub fn last_booking_anywhere(&self) -> Option<u64> {
        self.page.last_booking_anywhere.and_then(|at| self.on_browser_clock(at)).max(self.last_booking())
    }

    /// A time in the future says nothing.
    fn on_browser_clock(&self, at: u64) -> Option<u64> {
        let is_past = at <= self.heard_ms.saturating_add(CLOCKS_AGREE_WITHIN_MS);
        is_past.then(|| at.saturating_add_signed(self.ahead_ms.saturating_neg()))
    }

    /// Returns the incidents in the order in which they have ended, with the open ones last.
    pub(crate) fn incidents(&self, machines: &Machines<'_>) -> Vec<Incident> {
        let nodes = self.nodes(machines);
        let incident = |entry: &Entry| {
            let listed = entry.nodes.iter().filter_map(|node| nodes.get(*node)?.clone());
            let former = entry.former.iter().map(|name| (machines.find_former)(name).unwrap_or_else(|| name.clone()));
            entry.incident(listed.chain(former).collect())
        };

        let Page { notable, ended, open, .. } = &self.page;
        let entries = || notable.iter().rev().chain(ended).chain(open);
        let doubt =
            |entry: &Entry| Incident { ended: entry.ended, ..Incident::new(Kind::Doubt, Vec::new(), entry.began) };
        entries().filter(|entry| entry.doubted).map(doubt).chain(entries().map(incident)).collect()
    }

    /// Returns each machine that has told the gateway its id in the cluster, with that id.
    pub(crate) fn ids(&self, machines: &Machines<'_>) -> impl Iterator<Item = (String, String)> {
        self.nodes(machines).into_iter().zip(&self.page.ids).filter_map(|(machine, id)| machine.zip(id.clone()))
    }

    /// Returns the machine at each position of this gateway's list, which may differ from the browser's.
    pub(crate) fn nodes(&self, machines: &Machines<'_>) -> Vec<Option<String>> {
        let Machines { ids, keys, find_former, .. } = *machines;
        let own = &self.page.keys;
        if own.is_empty() || keys.is_empty() || own == keys {
            return ids.iter().cloned().map(Some).collect();
        }

        let machine = |(position, key): (usize, &String)| {
            if let Some(listed) = keys.iter().position(|known| known == key) {
                return ids.get(listed).cloned();
            }

            // Two gateways that reach a machine at different addresses have different keys for it, at the same position.
            let is_unclaimed = own.len() == keys.len() && !own.contains(&keys[position]);
            find_former(key).or_else(|| ids.get(position).filter(|_| is_unclaimed).cloned())
        };
        own.iter().enumerate().map(machine).collect()
    }

    /// Returns the time from which no run and no stop is missing; `None` if none is.
    pub(crate) fn notable_from(&self) -> Option<u64> {
        // A wrong clock may have dated that entry later than the others.
        Some(self.page.notable.get(MOST_NOTABLE - 1)?.began.min(self.complete_from()?))
    }

    /// Returns the time from which no entry is missing. A doubt gets its place among them minutes after its end.
    pub(crate) fn complete_from(&self) -> Option<u64> {
        let ended = &self.page.ended;
        let first = ended.iter().find(|entry| entry.kind != Kind::Doubt).or(ended.last());
        first.filter(|_| self.page.has_earlier)?.ended
    }
}
