//! Joins the gateways' accounts of one topic. An outage is one incident however many have seen it, and none if another gateway knows
//! better.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::incident::{TOLERANCE_MS, Topic};
use crate::refutation::unrefuted_times;
use crate::successes::outages_seen_by_others;
use crate::witness::{FINDS_ALL_WITHIN_MS, Witness, falls_into};
use crate::{End, Impact, Incident, Kind, OPEN, Spans, lockout};

/// A beginning was seen if a gateway had watched for this time. Two that resume together do not do so in the same millisecond.
const SEEN_AFTER_MS: u64 = 1_000;

/// Returns the incidents of one topic. What holds before and after a time that nobody watched is one incident.
pub(crate) fn merge(topic: &Topic, witnesses: &[Witness], watched: &Spans) -> Vec<Incident> {
    let unrefuted = unrefuted_times(topic, witnesses);
    let mut accounts = Vec::new();
    let mut lockouts = Vec::new();
    for witness in witnesses {
        let mut own = Vec::new();
        for account in witness.incidents_of(topic) {
            let mut times = Vec::new();
            if account.kind.is_of_bookings() && !account.is_time_uncertain {
                times = lockout::times(account, witness, witnesses, &unrefuted);
            }
            if !account.is_refuted || !times.is_empty() {
                accounts.push((witness, account));
            }
            own.extend(times);
        }

        let own: Spans = own.into_iter().collect();
        lockouts.extend(own.iter().chain(lockout::restarts(&own, witness, witnesses)).map(|time| (time, witness)));
    }

    let seen: Spans = unrefuted.iter().chain(lockouts.iter().map(|(time, _)| time.clone())).collect();
    let spans: Spans = seen.iter().map(|span| span.start..lasted_until(span.end, &seen, witnesses, watched)).collect();
    let spans: Vec<_> = spans.iter().collect();

    let mut parts = vec![Vec::new(); spans.len()];
    for (witness, account) in accounts {
        let first = spans.partition_point(|span| span.end <= account.began);
        for place in (first..spans.len()).take_while(|place| spans[*place].start < account.span().end) {
            parts[place].push((witness, account));
        }
    }

    let are_stops = topic.0 == Kind::Stopped;
    let known: Vec<Spans> = witnesses.iter().filter(|_| are_stops).map(|one| known_times(one, witnesses)).collect();
    let mut incidents = Vec::new();
    for (span, part) in spans.into_iter().zip(parts) {
        let accounts: Vec<&Incident> = part.iter().map(|(_, account)| *account).collect();
        let Some(span) = until_last_failure(span, &accounts) else { continue };
        let Some(mut incident) = combine(span, &accounts, watched) else { continue };
        if has_ended_by_removal(&incident, witnesses) {
            incident.end = Some(End::Removed);
        }
        if are_stops {
            name_gateway(&mut incident, &unrefuted, &lockouts);
            name_read(&mut incident, &part);
            // The record that is missing may be that of the travellers' gateway.
            incident.may_lack_attempts = known.iter().any(|times| !times.overlaps(incident.span()));
            incident.has_uncounted_attempts |= incident.failed_attempts == 0 && incident.may_lack_attempts;
        }
        incidents.push(incident);
    }
    incidents
}

/// Returns the part of a `span` in which a node is known to have failed. Pages avoid one that fails travellers, so it may have been
/// repaired at any time between its last failure and the end of its blame. Other spans stay as they are.
fn until_last_failure(span: Range<u64>, accounts: &[&Incident]) -> Option<Range<u64>> {
    if span.end == OPEN || accounts.iter().all(|one| one.failed_for_ms.is_none()) || may_go_on(span.end, accounts) {
        return Some(span);
    }

    let last_failure = |account: &&Incident| match account.failed_for_ms {
        Some(0) => None,
        Some(ms) => Some(account.began.saturating_add(ms)),
        None => Some(account.span().end),
    };
    let end = accounts.iter().filter_map(last_failure).max()?.min(span.end);
    (span.start < end).then_some(span.start..end)
}

/// Returns whether the site has gone on without a node of an incident at its end. Its problem may last.
fn has_ended_by_removal(incident: &Incident, witnesses: &[Witness]) -> bool {
    let is_of_nodes = !incident.kind.is_of_cluster() && incident.kind != Kind::Gateway;
    let Some(end) = incident.ended.filter(|_| is_of_nodes) else { return false };

    let next_runs = || witnesses.iter().filter_map(|witness| witness.runs.iter().find(|run| run.span.end > end));
    next_runs().any(|run| run.span.contains(&end)) && next_runs().all(|run| !run.watches(&incident.subject))
}

/// Returns the times of which a gateway has a record, or in which another has missed it.
fn known_times(witness: &Witness, all: &[Witness]) -> Spans {
    let outages = outages_seen_by_others(witness, all).map(Incident::span);
    witness.runs.iter().map(|run| run.span.clone()).chain(outages).collect()
}

/// Names the gateway of a stop that only its travellers have met with, in place of the nodes that it has missed. Of a stop that
/// lasts, the present counts. One gateway is the last to see the end of any stop, so it has to be alone with it for a while.
fn name_gateway(stop: &mut Incident, common: &Spans, lockouts: &[(Range<u64>, &Witness)]) {
    let latest = lockouts.iter().filter(|(time, _)| stop.span().contains(&time.start)).max_by_key(|(time, _)| time.end);
    let Some((_, witness)) = latest else { return };

    let from = if stop.is_open() { witness.heard_at.saturating_sub(FINDS_ALL_WITHIN_MS) } else { stop.began };
    if !common.overlaps(from..stop.span().end) {
        stop.gateway = Some(witness.origin.clone());
        stop.subject.clear();
        stop.cause = None;
    }
}

/// Names the read at which a stop has turned its travellers away, if none has got as far as a booking.
fn name_read(stop: &mut Incident, accounts: &[(&Witness, &Incident)]) {
    if stop.lost_attempts() != Some(0) {
        return;
    }

    let about_it = accounts.iter().filter(|(witness, account)| match &stop.gateway {
        Some(origin) => *origin == witness.origin,
        // A gateway that was blind for longer may have failed its reads at another time.
        None => falls_into(&account.span(), stop.span()),
    });
    if let Some(read) = about_it.flat_map(|(_, account)| account.much_failed_reads()).map(|(read, _)| read).min() {
        stop.cause = Some(read.as_str().to_owned());
    }
}

/// Returns until when a problem may have lasted that was `seen` until `end`. After a gap, gateways return one by one, and the one
/// that knows of the problem need not be the first.
fn lasted_until(end: u64, seen: &Spans, witnesses: &[Witness], watched: &Spans) -> u64 {
    let watched_again = watched.within(end..OPEN).next().map_or(OPEN, |span| span.start);
    if watched_again == end {
        return end;
    }

    let next = seen.within(watched_again..watched_again.saturating_add(FINDS_ALL_WITHIN_MS)).next();
    let begins_run = |at: &u64| witnesses.iter().flat_map(|witness| &witness.runs).any(|run| run.span.start == *at);
    next.map(|span| span.start).filter(begins_run).unwrap_or(watched_again)
}

/// Returns the incident that lasted for `span`, from the gateways' accounts of it.
fn combine(span: Range<u64>, accounts: &[&Incident], watched: &Spans) -> Option<Incident> {
    // The gateway with the best view misses the fewest nodes, for the shortest time.
    let best = accounts.iter().min_by_key(|one| (one.subject.len(), one.lasted_ms(OPEN)))?;
    let has_booked = accounts.iter().any(|one| one.impact == Impact::Continued && one.begins_about_with(&span));
    // Two gateways do not agree to the millisecond, unless one has started with a copy of the other's record.
    let originals: BTreeMap<_, _> =
        failover::sort::collect(accounts.iter().map(|one| ((one.began, one.ended, one.failed_attempts), one)));
    let failed = || originals.values().map(|one| one.failed_in(&span));

    let ended = Some(span.end).filter(|end| *end != OPEN);
    // Of an incident that lasts, the present counts.
    let current: Vec<&Incident> = accounts.iter().copied().filter(|one| one.is_open() || ended.is_some()).collect();
    let last_gap = watched.gaps(span.start.saturating_sub(1)..span.end).iter().last();
    let watched_again = last_gap.as_ref().map(|gap| gap.end);
    let unseen_end = last_gap.filter(|gap| Some(gap.end) == ended);
    let is_found_late = accounts.iter().min_by_key(|one| one.began).is_some_and(|first| first.is_beginning_unseen);
    // Only travellers' requests show such a fault, and there may have been none for long.
    let is_found_late = is_found_late || accounts.iter().any(|one| one.failed_for_ms.is_some());
    Some(Incident {
        subject: subject(best, accounts),
        began: span.start,
        is_beginning_unseen: is_found_late || !watched.covers(span.start.saturating_sub(SEEN_AFTER_MS)..span.start),
        ended,
        end: unseen_end.is_some().then_some(End::Unseen),
        seen_for_ms: unseen_end.map(|gap| gap.start.saturating_sub(span.start)),
        may_go_on: ended.is_some_and(|end| may_go_on(end, accounts)),
        found_at: watched_again.filter(|at| *at < span.end),
        is_time_uncertain: is_time_uncertain(&span, accounts),
        failed_attempts: failed().flatten().fold(0, u32::saturating_add),
        has_uncounted_attempts: failed().any(|count| count.is_none()),
        impact: Impact::of(has_booked),
        cause: cause(best, accounts, &current),
        is_refuted: false,
        is_probed: current.iter().all(|one| one.is_probed),
        failed_for_ms: None,
        timeline: None,
        reads: None,
        booked_after_ms: None,
        ..(*best).clone()
    })
}

/// Returns whether an incident has this `end` only because a record has ceased to load. A gateway that has begun to watch later would
/// find the problem of a node again, but not what travellers meet with at another gateway.
fn may_go_on(end: u64, accounts: &[&Incident]) -> bool {
    let Some(last) = accounts.iter().max_by_key(|one| (one.span().end, one.may_go_on)) else { return false };
    let is_of_travellers = matches!(last.kind, Kind::FailingBookings | Kind::FailingCalls) && !last.is_probed;
    last.may_go_on && (last.span().end == end || (is_of_travellers && last.span().end < end))
}

/// Returns the machines of an incident. Of a stop, these are the nodes that every gateway has missed in it.
fn subject(best: &Incident, accounts: &[&Incident]) -> Vec<String> {
    let others = || accounts.iter().filter(|one| one.kind == Kind::Stopped && one.overlaps(best));
    best.subject.iter().filter(|node| others().all(|one| one.subject.contains(node))).cloned().collect()
}

/// Returns whether a gateway whose clock was in doubt has recorded an incident alone, or has made it longer.
fn is_time_uncertain(span: &Range<u64>, accounts: &[&Incident]) -> bool {
    let certain: Vec<_> = accounts.iter().filter(|one| !one.is_time_uncertain).map(|one| one.span()).collect();
    certain.is_empty()
        || (certain.len() < accounts.len() && Spans::from_iter(certain).gaps(span.clone()).total_ms() > TOLERANCE_MS)
}

fn cause(best: &Incident, accounts: &[&Incident], current: &[&Incident]) -> Option<String> {
    match best.kind {
        // Travellers may fail at one step first, and then at another.
        Kind::FailingBookings => accounts.iter().max_by_key(|one| one.span().end)?.cause.clone(),
        // A node has failed only some kind of requests if all gateways say so.
        Kind::FailingCalls if !current.is_empty() => common_cause(current.iter()),
        // While no record can be loaded, their last word stands.
        Kind::FailingCalls => {
            let end = accounts.iter().map(|one| one.span().end).max()?;
            common_cause(accounts.iter().filter(|one| end - one.span().end <= TOLERANCE_MS))
        }
        _ => best.cause.clone(),
    }
}

fn common_cause<'a>(mut accounts: impl Iterator<Item = &'a &'a Incident>) -> Option<String> {
    let first = accounts.next()?;
    first.cause.clone().filter(|_| accounts.all(|other| other.cause == first.cause))
}
