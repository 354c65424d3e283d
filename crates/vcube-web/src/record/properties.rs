//! Holds the merged history of simulated gateways against what happened. Each has the real monitor, recorder, clock and content.
//! The clock of the first one steps and drifts, and it is restarted, loses its network and gets other lists.

#![cfg(test)]

use std::ops::Range;

use failover::{FailureReason, HealthReport};
use monitor::{Monitor, NodeFacts, Observation};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use status_record::{History, Machines, Replica, Spans};

use super::*;

const BEGAN_MS: u64 = 1_800_000_000_000;
const SECONDS: u64 = 400;
const NAMES: [&str; 3] = ["Paris", "Lyon", "Nice"];
const TOLERANCE_MS: u64 = 3_000;

#[derive(Clone, Copy, Debug)]
enum Event {
    /// From now on, its calendar clock is wrong by this time.
    SetClock(i64),
    /// The process ends, and another begins after this many seconds.
    Restart(u64),
    /// It reaches nothing for this many seconds.
    Blind(u64),
    Reorder,
    /// The last node, which has no name, gets another address.
    Readdress,
}

#[derive(Clone, Debug)]
struct Story {
    gateways: usize,
    /// Each node with the seconds in which it is down.
    outages: Vec<(usize, Range<u64>)>,
    /// Each with its second and its gateway.
    events: Vec<(u64, usize, Event)>,
    /// How much the clocks of the first gateway gain, in parts per million.
    drift: i64,
}

impl Story {
    fn has_restart_while_blind(&self) -> bool {
        let is_blind_at = |second: u64| {
            self.events
                .iter()
                .any(|(at, _, event)| matches!(event, Event::Blind(lasts) if (*at..at + lasts).contains(&second)))
        };
        self.events.iter().any(|(at, _, event)| matches!(event, Event::Restart(_)) && is_blind_at(*at))
    }
}

struct Gateway {
    content: Arc<Mutex<Content>>,
    process: Option<Process>,
    starts_at: u64,
    blind_until: u64,
    error_ms: i64,
    drift: i64,
    order: [usize; 3],
    addresses: u32,
}

struct Process {
    started: u64,
    record: Record,
    /// `None` until it has taken its list.
    run: Option<(Monitor, [NodeFacts; 3])>,
}

impl Gateway {
    fn new(drift: i64) -> Self {
        let content = Arc::default();
        Self {
            content,
            process: None,
            starts_at: 0,
            blind_until: 0,
            error_ms: 0,
            drift,
            order: [0, 1, 2],
            addresses: 0,
        }
    }

    fn drifted_ms(&self, second: u64) -> u64 {
        (second * 1_000).saturating_add_signed(second as i64 * self.drift / 1_000)
    }

    fn calendar_ms(&self, second: u64) -> u64 {
        (BEGAN_MS + self.drifted_ms(second)).saturating_add_signed(self.error_ms)
    }

    fn steady(&self, second: u64) -> Timestamp {
        let started = self.process.as_ref().map_or(second, |process| process.started);
        Timestamp::from_millis(self.drifted_ms(second) - self.drifted_ms(started))
    }

    fn reading(&self, second: u64) -> Option<Reading> {
        let record_ms = self.process.as_ref()?.record.ms(self.steady(second));
        Some(Reading { calendar_ms: self.calendar_ms(second), record_ms })
    }

    fn machine(&self, node: usize) -> (String, Machine) {
        if node < 2 {
            return (
                NAMES[node].into(),
                Machine { name: Some(NAMES[node].into()), address: node.to_string(), id: None },
            );
        }
        let key = if self.addresses == 0 { NAMES[node].into() } else { format!("key {}", self.addresses) };
        (key, Machine { name: None, address: format!("address {}", self.addresses), id: None })
    }

    fn undergo(&mut self, event: Event, second: u64) {
        match event {
            Event::SetClock(error_ms) => return self.error_ms = error_ms,
            Event::Blind(seconds) => return self.blind_until = second + seconds,
            Event::Restart(seconds) => {
                self.process = None;
                self.starts_at = second + seconds;
            }
            Event::Reorder => self.order.swap(0, 1),
            Event::Readdress => self.addresses += 1,
        }
        if let Some(process) = &mut self.process {
            process.run = None;
        }
    }

    fn review(&mut self, second: u64, others: &[Reading], is_down: &dyn Fn(usize) -> bool) {
        let now = self.steady(second);
        let calendar_ms = self.calendar_ms(second);
        let machines = self.order.map(|node| self.machine(node)).into();
        if self.process.is_none() && second >= self.starts_at {
            let stored = std::mem::take(&mut *locked(&self.content));
            *locked(&self.content) = stored.into_stored();
            let record = Record::in_memory(Arc::clone(&self.content), RecordClock::new(calendar_ms, now));
            self.process = Some(Process { started: second, record, run: None });
        }
        let Some(Process { record, run, .. }) = &mut self.process else { return };

        let is_blind = second < self.blind_until;
        if record.follow_clocks(calendar_ms, Some(if is_blind { &[] } else { others }), now) || run.is_none() {
            record.begin_run(machines, now);
            *run = Some((Monitor::new(3, now), Default::default()));
        }
        let Some((monitor, facts)) = run else { return };

        for (position, node) in self.order.into_iter().enumerate() {
            let health = HealthReport::default();
            let result = if is_blind || is_down(node) { Err(FailureReason::Network) } else { Ok(&health) };
            facts[position].record_check(result, now, now);
        }
        monitor.handle((0..3).map(|position| Observation::Node(position, facts[position])), now);
        let status = monitor.status();
        record.follow(&Review {
            charges: Vec::new(),
            status,
            attempts: Attempts::default(),
            booked_at: None,
            failed_in_a_row: 0,
            reads: monitor::ByRead::default(),
            taken_out: Vec::new(),
            unchecked_since: None,
            previous: None,
            lost_gateways: Vec::new(),
            now,
        });
    }
}

/// Returns the history that a browser with the right time has at the end.
fn history(story: &Story) -> History {
    let mut gateways: Vec<_> =
        (0..story.gateways).map(|index| Gateway::new(if index == 0 { story.drift } else { 0 })).collect();
    for second in 0..=SECONDS {
        for (_, index, event) in story.events.iter().filter(|(at, ..)| *at == second) {
            gateways[*index].undergo(*event, second);
        }

        let is_down =
            |node: usize| story.outages.iter().any(|(down, seconds)| *down == node && seconds.contains(&second));
        for index in 0..gateways.len() {
            let others =
                gateways.iter().enumerate().filter(|(other, gateway)| *other != index && second >= gateway.blind_until);
            let readings: Vec<_> = others.filter_map(|(_, gateway)| gateway.reading(second)).collect();
            gateways[index].review(second, &readings, &is_down);
        }
    }

    let now_ms = BEGAN_MS + SECONDS * 1_000;
    let replica = |gateway: &Gateway| {
        let mut replica = Replica::default();
        let page = locked(&gateway.content).page(u64::MAX, usize::MAX);
        replica.take_latest(page, gateway.reading(SECONDS).unwrap().record_ms, now_ms..=now_ms);
        replica
    };
    let replicas: Vec<_> = gateways.iter().map(replica).collect();
    let names = NAMES.map(str::to_owned);
    History::of(&replicas.iter().collect::<Vec<_>>(), &Machines { ids: &names, keys: &names, find_former: &|_| None })
}

fn in_ms(seconds: &Range<u64>) -> Range<u64> {
    BEGAN_MS + seconds.start * 1_000..BEGAN_MS + seconds.end * 1_000
}

fn summary(incidents: &[Incident]) -> Vec<(Kind, &[String], Range<i64>)> {
    let second = |ms: u64| (ms as i64).saturating_sub(BEGAN_MS as i64) / 1_000;
    incidents.iter().map(|one| (one.kind, &one.subject[..], second(one.began)..second(one.span().end))).collect()
}

/// Returns outages that follow each other. Each hits the next node, so that none is unstable.
fn outages() -> impl Strategy<Value = Vec<(usize, Range<u64>)>> {
    (0..3_u64, prop::collection::vec((0..20_u64, 12..40_u64), 1..5)).prop_map(|(first, plan)| {
        let outage = |(place, (delay, lasts)): (u64, (u64, u64))| {
            let began = 30 + place * 75 + delay;
            (((first + place) % 3) as usize, began..began + lasts)
        };
        (0..).zip(plan).map(outage).collect()
    })
}

fn events_of_first_gateway() -> impl Strategy<Value = Vec<(u64, usize, Event)>> {
    let errors = [0, 900, -2_500, 7_000, -30_000, 30_000, 3_600_000, 31_536_000_000, -(BEGAN_MS as i64)];
    let event = prop_oneof![
        3 => prop::sample::select(errors.to_vec()).prop_map(Event::SetClock),
        2 => (0..30_u64).prop_map(Event::Restart),
        1 => (1..40_u64).prop_map(Event::Blind),
        1 => Just(Event::Reorder),
        1 => Just(Event::Readdress),
    ];
    prop::collection::vec((0..SECONDS - 60, Just(0), event), 0..10)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_history_is_what_happened_whatever_happens_to_one_of_three_gateways(
        outages in outages(),
        events in events_of_first_gateway(),
        drift in -5_000..5_000_i64,
    ) {
        let story = Story { gateways: 3, outages, events, drift };
        let mut found = history(&story).incidents;
        found.sort_by_key(|incident| incident.began);
        // A process that begins with a wrong clock, and ends before it has met another gateway, cannot know when it ran.
        found.retain(|incident| in_ms(&(0..SECONDS)).contains(&incident.began) || !story.has_restart_while_blind());

        prop_assert_eq!(found.len(), story.outages.len(), "{:?}", summary(&found));
        for (incident, (node, seconds)) in found.iter().zip(&story.outages) {
            let truth = in_ms(seconds);
            prop_assert!(incident.is_about(Kind::Down, &[NAMES[*node].into()]), "{:?}", summary(&found));
            prop_assert!(incident.began.abs_diff(truth.start) <= TOLERANCE_MS, "{:?}", summary(&found));
            prop_assert!(incident.span().end.abs_diff(truth.end) <= TOLERANCE_MS, "{:?}", summary(&found));
        }
    }

    #[test]
    fn no_outage_is_lost_although_there_is_no_majority_of_clocks(
        outages in outages(),
        events in events_of_first_gateway(),
        drift in -5_000..5_000_i64,
    ) {
        let story = Story { gateways: 2, outages, events, drift };
        let found = history(&story).incidents;

        for (node, seconds) in &story.outages {
            let of_node = found.iter().filter(|incident| incident.is_about(Kind::Down, &[NAMES[*node].into()]));
            let down: Spans = of_node.map(Incident::span).collect();
            let truth = in_ms(seconds);
            prop_assert!(down.covers(truth.start + TOLERANCE_MS..truth.end - TOLERANCE_MS), "{:?}", summary(&found));
        }
    }
}
