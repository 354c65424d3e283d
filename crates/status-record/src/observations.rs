//! What a page's monitor takes from the records of the gateways: what they see of bookings, and what lasts.

use std::collections::BTreeSet;

use failover::{Duration, Timestamp};
use monitor::{
    Experience, FAILING_IS_FORGOTTEN_AFTER, FailsAt, Failures, Key, Needs, Observation, Recorded, Scope, Status,
    link_between,
};

use crate::recurrence::recurs;
use crate::vouching::RELAPSE_COUNTS_FOR_MS;
use crate::witness::FINDS_ALL_WITHIN_MS;
use crate::{History, Incident, Kind, OPEN, Positions, Reliance, Spans};

impl History {
    /// Returns the observations for the monitor of the nodes with these `keys`. The browser's clock shows `browser_ms` `now`, and
    /// showed `last_booking_ms` when a booking last succeeded.
    pub fn observations(
        &self,
        keys: &[String],
        last_booking_ms: Option<u64>,
        browser_ms: u64,
        now: Timestamp,
    ) -> Vec<Observation> {
        let now_ms = browser_ms.saturating_add_signed(self.ahead_ms);
        let ago = |ms: u64| now.saturating_sub(Duration::from_millis(ms));
        let positions = Positions::of(keys);
        let is_recent = self.is_recent(now_ms);

        let watched_since = self.watched.iter().last().map_or(now, |time| ago(now_ms.saturating_sub(time.start)));
        let mut recorded = Recorded { watched_since, read_at: now, ..Recorded::default() };
        let mut experience = Experience { unserved: self.unserved, ..Experience::default() };
        for incident in self.open() {
            let nodes = positions.of_subject(incident);
            let since = ago(incident.lasted_ms(now_ms));
            recorded.problems.extend(incident.kind.problem(&nodes).map(|key| (key, since)));
            match (incident.kind, &nodes[..]) {
                (Kind::Down, &[node]) => recorded.failures.extend(incident.failure().map(|reason| (node, reason))),
                (Kind::Unreachable, _) => recorded.unreachable.extend(nodes),
                (Kind::Unstable | Kind::FailingCalls, _) if !is_recent => {}
                (Kind::Unstable, &[node]) => experience.unstable_nodes.extend([(node, since)]),
                // A page has its own `config.json`, and another may have a forgotten entry.
                (Kind::Maintenance, _) if !incident.is_probed => recorded.out_of_service.extend(nodes),
                (Kind::FailingCalls, &[node]) => {
                    experience.failing_nodes.extend(incident.failing().map(|failing| (node, failing)));
                }
                _ => {}
            }
        }

        experience.once_blamed.extend(self.undecided_blames(now_ms).flat_map(|one| positions.of_subject(one)));
        let listed =
            |one: &Reliance| BTreeSet::from_iter((0..keys.len()).filter(|node| one.nodes.contains(&keys[*node])));
        experience.needs = Needs {
            groups: remembered(&self.relied_on, now_ms).map(listed).filter(|group| !group.is_empty()).collect(),
            stand_ins: remembered(&self.stand_ins, now_ms).flat_map(listed).collect(),
        };
        experience.suspected.extend((0..keys.len()).filter(|node| self.suspected.contains(&keys[*node])));

        // The cause that has come last is the one that travellers meet with now.
        let longest_ms = self.open_failures().map(|one| one.lasted_ms(now_ms)).max().unwrap_or(0);
        experience.failures = self
            .open_failures()
            .max_by_key(|one| one.began)
            .filter(|_| is_recent)
            .map(|one| Failures { since: ago(longest_ms), attempts: one.failed_attempts, at: fails_at(one) });

        recorded.reached_elsewhere.extend((0..keys.len()).filter(|node| self.reached_elsewhere.contains(&keys[*node])));
        recorded.unreported.extend((0..keys.len()).filter(|node| !self.in_sight.contains(&keys[*node])));
        recorded.leaders.extend((0..keys.len()).filter(|node| self.leaders.contains(&keys[*node])));
        recorded.scope = self.scope(keys);
        if let Some(usable) = self.usable_everywhere.as_ref().filter(|_| recorded.scope != Scope::Other) {
            recorded.unusable_somewhere.extend((0..keys.len()).filter(|node| !usable.contains(&keys[*node])));
        }
        recorded.present.extend(self.present_nodes(keys, now_ms));

        for cut in &self.recurring_links {
            if let [one, other] = positions.of_subject(cut)[..] {
                recorded.recurring_links.insert(link_between(one, other));
            }
        }
        experience.stops_recur =
            is_recent && (self.recurs(Kind::Stopped, now_ms) || self.recurs(Kind::FailingBookings, now_ms));
        let last_stop = self.incidents.iter().filter(|one| one.kind.is_of_bookings()).max_by_key(|one| one.began);
        recorded.was_last_stop_at_gateway = last_stop.is_some_and(|stop| stop.gateway.is_some());

        // The monitor's clock begins with the page, and that of a gateway may be a second ahead.
        let since_opening = |age_ms: u64| now.as_millis().checked_sub(age_ms).map(Timestamp::from_millis);
        experience.succeeded_at = last_booking_ms.and_then(|at| since_opening((browser_ms + 1_000).saturating_sub(at)));
        experience.is_success_outdated = self.open().any(|incident| incident.kind == Kind::Stopped);

        let problems = self.incidents.iter().filter(|one| !matches!(one.kind, Kind::Maintenance | Kind::Gateway));
        let ends = problems.filter_map(|incident| now_ms.checked_sub(incident.ended?));
        recorded.last_end = ends.min().and_then(since_opening);
        for incident in self.incidents.iter().filter(|one| Kind::RELAPSING.contains(&one.kind)) {
            let age_ms = now_ms.saturating_sub(incident.span().end);
            if age_ms < RELAPSE_COUNTS_FOR_MS {
                recorded.relapses.extend(positions.of_subject(incident).into_iter().map(|node| (node, ago(age_ms))));
            }
        }

        let booked_ms = last_booking_ms.map(|at| at.saturating_add_signed(self.ahead_ms));
        let costly = self.incidents.iter().filter(|one| one.kind.is_of_bookings() && has_turned_anybody_away(one));
        let stops = costly.filter(|stop| booked_ms <= Some(stop.began));
        experience.lost_at = stops.filter_map(|stop| since_opening(now_ms.saturating_sub(stop.span().end))).max();

        // That records which can no longer be loaded have no problem says nothing about the present.
        vec![Observation::Bookings(experience), Observation::Recorded(self.watched.is_open().then_some(recorded))]
    }

    /// Returns the nodes of the `site` that have an open problem, and that a monitor of the nodes with these `keys` knows nothing about.
    /// A list without any of the site's nodes may have them all at other addresses, or be that of another cluster. The dead
    /// are left out if its `status` has them as members that are not in the list.
    pub fn troubled_beside(&self, status: &Status, keys: &[String], site: &[String], browser_ms: u64) -> Vec<String> {
        let is_known = |kind: Kind| kind == Kind::Down && status.problem(Key::UnlistedDown).is_some();
        let is_news = |kind: Kind| kind != Kind::Maintenance && !kind.is_of_cluster() && !is_known(kind);
        let problems = self.open().filter(|one| is_news(one.kind));
        let troubled: BTreeSet<&String> = failover::sort::collect(problems.flat_map(|one| &one.subject));
        let is_recent = self.is_recent(browser_ms.saturating_add_signed(self.ahead_ms));
        if troubled.is_empty() || !is_recent || !keys.iter().any(|key| site.contains(key)) {
            return Vec::new();
        }
        site.iter().filter(|node| troubled.contains(node) && !keys.contains(node)).cloned().collect()
    }

    /// Returns the origins of the gateways whose travellers depend on a few nodes.
    pub fn gateways_with_few_nodes(&self, browser_ms: u64) -> Vec<String> {
        let reliances = remembered(&self.relied_on, browser_ms.saturating_add_signed(self.ahead_ms));
        let mut origins: Vec<String> = reliances.map(|one| one.gateway.clone()).collect();
        origins.dedup();
        origins
    }

    /// Compares the nodes that the gateways watch now with those that have these `keys`.
    fn scope(&self, keys: &[String]) -> Scope {
        let listed = keys.iter().filter(|key| self.watched_nodes.get(*key).is_some_and(Spans::is_open)).count();
        match self.watched_nodes.values().filter(|times| times.is_open()).count() {
            _ if listed == 0 => Scope::Other,
            watched if watched > listed => Scope::Wider,
            _ => Scope::Same,
        }
    }

    /// Returns the problems that only travellers may have met with, and of which the last word is that of a lost record. Their nodes
    /// get no all-clear, and so no alert for their next fault either. Beside a record that loads, that is limited in time.
    fn undecided_blames(&self, now_ms: u64) -> impl Iterator<Item = &Incident> {
        let is_latest = |one: &Incident| {
            !self.incidents.iter().any(|later| later.began > one.began && later.is_about(one.kind, &one.subject))
        };
        let blames = self.incidents.iter().filter(|one| matches!(one.kind, Kind::Unstable | Kind::FailingCalls));
        blames.filter(move |one| match one.ended {
            None => !self.is_recent(now_ms),
            Some(end) => one.may_go_on && is_remembered(end, now_ms) && is_latest(one),
        })
    }

    /// Returns whether a record has been loaded lately. Only a gateway would see that travellers are served again.
    fn is_recent(&self, now_ms: u64) -> bool {
        self.unheard_since.is_none_or(|at| now_ms.saturating_sub(at) < FINDS_ALL_WITHIN_MS)
    }

    /// Returns whether a problem of the cluster has to be expected again. An incident whose time is uncertain may be a second account of
    /// another, which cannot be so within one record.
    fn recurs(&self, kind: Kind, now_ms: u64) -> bool {
        let counts = |one: &&Incident| !one.is_time_uncertain || self.recurring_in_one_record.contains(&kind);
        recurs(self.incidents.iter().filter(|one| one.kind == kind).filter(counts), now_ms)
    }

    /// Returns the nodes that have been watched for long enough to find their absence, and have had no incident meanwhile.
    fn present_nodes(&self, keys: &[String], now_ms: u64) -> impl Iterator<Item = usize> {
        let lately = now_ms.saturating_sub(FINDS_ALL_WITHIN_MS)..OPEN;
        let recent = self.incidents.iter().filter(|one| one.kind.is_of_node() && one.span().end > lately.start);
        let troubled: BTreeSet<&String> = failover::sort::collect(recent.flat_map(|one| &one.subject));

        (0..keys.len()).filter(move |node| {
            let is_watched = self.watched_nodes.get(&keys[*node]).is_some_and(|times| times.covers(lately.clone()));
            is_watched && !troubled.contains(&keys[*node])
        })
    }
}

/// A gateway that has ceased to answer may be restarting, or out of this page's reach. Its travellers need what they did before.
fn remembered(all: &[Reliance], now_ms: u64) -> impl Iterator<Item = &Reliance> {
    all.iter().filter(move |one| one.unheard_since.is_none_or(|at| is_remembered(at, now_ms)))
}

/// Returns whether what travellers met with at this time still counts.
fn is_remembered(at_ms: u64, now_ms: u64) -> bool {
    Duration::from_millis(now_ms.saturating_sub(at_ms)) < FAILING_IS_FORGOTTEN_AFTER
}

fn fails_at(failures: &Incident) -> FailsAt {
    if failures.gateway.is_some() {
        return FailsAt::Gateway;
    }
    failures.failing_read().map_or(FailsAt::Booking, FailsAt::Read)
}

fn has_turned_anybody_away(stop: &Incident) -> bool {
    stop.failed_attempts > 0 || stop.has_uncounted_attempts || stop.failing_read().is_some()
}
