//! What has happened to the cluster, as this gateway has seen it.
//!
//! The `Recorder` turns the monitor's status into incidents, dated by the `RecordClock`. They are kept in memory as [`Content`],
//! from which `publish` serves `/status.json`. With `--state`, a thread copies the content to the `disk`, so that no request waits
//! for that.

mod content;
mod disk;
mod properties;
pub mod publish;

use std::path::Path;
use std::sync::{Arc, Mutex};

use failover::Timestamp;
use monitor::{ByRead, Charge, SILENT_FOR, Status};
use status_record::{
    Adjustment, Entry, Incident, Kind, LastRun, Moment, Positions, Reading, RecordClock, Recorder, Storage,
};

use crate::attempts::Attempts;
use crate::check::CHECK_TIMEOUT;
use crate::{clock, locked};
pub use content::Machine;
use content::{Content, whole_second};
use disk::Writer;
pub use disk::warning;

/// Dropping it waits until it is saved and its file is closed.
pub struct Record {
    content: Arc<Mutex<Content>>,
    clock: RecordClock,
    recorder: Recorder,
    /// When a booking last succeeded through this process, to date it anew after an adjustment of the clock. Dating the ledger's
    /// time at every review would let it drift against the entries, which the slewing of the clock does not move.
    booked_at: Option<Timestamp>,
    /// When one last succeeded through any gateway. It is published, but not stored.
    booked_anywhere_at: Option<Timestamp>,
    writer: Option<Writer>,
}

/// One review of the observer.
pub struct Review<'a> {
    pub status: &'a Status,
    /// Those since the last one.
    pub attempts: Attempts,
    /// When a booking last succeeded through any gateway.
    pub booked_at: Option<Timestamp>,
    /// See [`monitor::Ledger::failed_in_a_row`].
    pub failed_in_a_row: u32,
    /// What has become of the reads of departures and seats.
    pub reads: ByRead<monitor::Attempts>,
    pub charges: Vec<Charge>,
    /// Each origin, and since when it is lost.
    pub lost_gateways: Vec<(String, Timestamp)>,
    /// The nodes that this gateway's `config.json` takes out of service.
    pub taken_out: Vec<usize>,
    /// Since when some node could not be checked.
    pub unchecked_since: Option<Timestamp>,
    /// When the last one was made, if that was in the same run.
    pub previous: Option<Timestamp>,
    pub now: Timestamp,
}

impl Record {
    /// Continues the record in `folder`, if there is one. A folder that cannot be used is logged, published and tried again.
    pub fn open(folder: Option<&Path>) -> Self {
        let content = Arc::default();
        let writer = folder.map(|folder| Writer::start(folder, &content));
        Self { writer, ..Self::in_memory(content, RecordClock::new(clock::now_ms(), clock::now())) }
    }

    fn in_memory(content: Arc<Mutex<Content>>, clock: RecordClock) -> Self {
        Self { content, clock, recorder: Recorder::default(), booked_at: None, booked_anywhere_at: None, writer: None }
    }

    /// Returns the time of the record at a moment of the steady clock.
    pub fn ms(&self, at: Timestamp) -> u64 {
        self.clock.ms(at)
    }

    /// Follows this machine's calendar clock and those of the `others`. Returns whether the time has jumped, which ends the run.
    pub fn follow_clocks(&mut self, calendar_ms: u64, others: Option<&[Reading]>, now: Timestamp) -> bool {
        let before_ms = self.clock.ms(now);
        let Some(adjustment) = self.clock.review(calendar_ms, others, now) else { return false };
        let seconds = (self.clock.ms(now) as f64 - before_ms as f64) / 1_000.0;

        match adjustment {
            Adjustment::Correction(by_ms) => {
                tracing::warn!(
                    "This machine's clock is or was wrong. The record and what it has dated by that clock move by {seconds:+.0} s."
                );
                self.recorder.correct(by_ms);
                locked(&self.content).correct(by_ms, self.clock.agreement());
            }
            Adjustment::Step => {
                tracing::warn!("The time has jumped by {seconds:+.0} s. What has been recorded keeps its times.");
                locked(&self.content).settle();
            }
        }

        self.note_last_booking();
        adjustment == Adjustment::Step
    }

    /// Returns when a booking last succeeded through this gateway, also in an earlier process, if the steady clock has a time for that.
    pub fn last_booking(&self, now: Timestamp) -> Option<Timestamp> {
        let age_ms = self.clock.ms(now).checked_sub(locked(&self.content).last_booking()?)?;
        now.as_millis().checked_sub(age_ms).map(Timestamp::from_millis)
    }

    /// Begins a time of watching the `nodes`, each with its key. What was open ends when it was last seen.
    pub fn begin_run(&mut self, nodes: Vec<(String, Machine)>, now: Timestamp) -> LastRun {
        let (keys, machines): (Vec<_>, Vec<_>) = nodes.into_iter().unzip();
        let now_ms = self.clock.ms(now);

        let mut content = locked(&self.content);
        let last_run = content.last_run(&machines, now_ms, now);
        let began_ms = content.begin_run(machines, now_ms);
        self.recorder = status_record::resume_recorder(&last_run.open, &keys, began_ms);
        content.keys = keys;
        last_run
    }

    pub fn follow(&mut self, review: &Review<'_>) {
        let keys = locked(&self.content).keys.clone();
        let now_ms = self.clock.ms(review.now);
        let changed = self.recorder.update(&Moment {
            status: review.status,
            keys: &keys,
            conditions: self.conditions(review, &keys),
            is_undecided: &|_| false,
            is_simulated: &|_| false,
            attempts: Some(monitor::Attempts {
                failed: review.attempts.failed,
                succeeded_at: review.booked_at,
                failed_in_a_row: review.failed_in_a_row,
            }),
            reads: Some(review.reads),
            now: review.now,
            now_ms,
        });

        let positions = Positions::of(&keys);
        let entry = |incident: &Incident| Entry::of(incident, &positions);
        let ended: Vec<Entry> = changed.iter().filter(|incident| !incident.is_open()).map(entry).collect();
        let has_news = !ended.is_empty();
        let mut content = locked(&self.content);
        content.update(self.recorder.open().map(entry).collect(), ended, review.attempts, now_ms);
        content.note_charges(&review.charges, review.now);
        content.note_needs(&review.status.needs);
        drop(content);

        self.booked_anywhere_at = self.booked_anywhere_at.max(review.booked_at);
        if review.attempts.succeeded > 0 {
            self.booked_at = Some(review.now);
            self.note_last_booking();
        }
        if let Some(writer) = &self.writer {
            writer.notice_hang();
            if has_news {
                writer.save_now();
            }
        }
    }

    /// Takes the ids that the nodes have told this process, and returns them with those that an earlier one has heard.
    pub fn complete_ids(&self, told: &[Option<String>]) -> Vec<Option<String>> {
        let mut content = locked(&self.content);
        content.note_ids(told);
        content.ids()
    }

    pub fn storage(&self) -> Storage {
        locked(&self.content).storage
    }

    /// Returns the second in which a booking last succeeded through any gateway.
    fn last_booking_anywhere(&self) -> Option<u64> {
        self.booked_anywhere_at.map(|at| whole_second(self.clock.ms(at)))
    }

    fn note_last_booking(&self) {
        if let Some(at) = self.booked_at {
            locked(&self.content).note_booking(self.clock.ms(at));
        }
    }

    /// Returns what is so beside the monitor's problems.
    fn conditions(&self, review: &Review<'_>, keys: &[String]) -> Vec<Incident> {
        let now_ms = self.clock.ms(review.now);
        let of_node = |kind, node: usize| Incident::new(kind, vec![keys[node].clone()], now_ms);
        let run = Incident::new(Kind::Watched, keys.to_vec(), now_ms);
        let mut all = vec![Incident { clock: Some(self.clock.agreement()), ..run }];

        all.extend(Incident::of_sight(review.status, keys, review.now, now_ms));
        if let Some(since) = review.unchecked_since.filter(|since| review.now.since(*since) >= CHECK_TIMEOUT) {
            all.push(Incident::new(Kind::Unchecked, Vec::new(), self.clock.ms(since)));
        }
        if let Some(since) = review.previous.filter(|previous| review.now.since(*previous) >= SILENT_FOR) {
            all.push(Incident::new(Kind::Stalled, Vec::new(), self.clock.ms(since)));
        }
        for node in review.status.nodes_where(|node| node.maintenance.is_some()) {
            all.push(Incident { is_probed: review.taken_out.contains(&node), ..of_node(Kind::Maintenance, node) });
        }
        for (origin, since) in &review.lost_gateways {
            all.extend(Incident::of_lost_gateway(origin, self.clock.ms(*since), now_ms));
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use failover::Maintenance;
    use monitor::{Errand, Ground, Leader, Trouble};
    use status_record::{Agreement, Page};

    use super::*;
    use crate::testing::{second, steady};

    const BEGAN_MS: u64 = 1_800_000_000_000;

    /// Returns a record that has watched two nodes since second 0.
    fn record() -> Record {
        let mut record = Record::in_memory(Arc::default(), RecordClock::new(BEGAN_MS, second(0)));
        begin_run(&mut record, 0);
        record
    }

    fn begin_run(record: &mut Record, at: u64) {
        let machine = |key: &str| (key.to_owned(), Machine { name: None, address: key.to_owned(), id: None });
        record.begin_run(vec![machine("a"), machine("b")], second(at));
        record.follow(&review(&steady(2), at));
    }

    fn review(status: &Status, at: u64) -> Review<'_> {
        Review {
            status,
            attempts: Attempts::default(),
            booked_at: None,
            failed_in_a_row: 0,
            reads: ByRead::default(),
            charges: Vec::new(),
            lost_gateways: Vec::new(),
            taken_out: Vec::new(),
            unchecked_since: None,
            previous: None,
            now: second(at),
        }
    }

    /// Returns what a process continues that reads the saved record in this second, and watches one address.
    fn next_process(record: &Record, address: &str, at: u64) -> LastRun {
        let mut content = Content::default();
        content.head = serde_json::from_str(&serde_json::to_string(&locked(&record.content).head).unwrap()).unwrap();
        let mut next = Record::in_memory(Arc::new(content.into()), RecordClock::new(BEGAN_MS, second(0)));
        next.begin_run(vec![(address.into(), Machine { name: None, address: address.into(), id: None })], second(at))
    }

    fn page(record: &Record) -> Page {
        locked(&record.content).page(u64::MAX, 99)
    }

    /// Returns the kind and the nodes of each entry, and the second in which it began.
    fn facts(entries: &[Entry]) -> Vec<(Kind, Vec<usize>, u64)> {
        entries.iter().map(|entry| (entry.kind, entry.nodes.clone(), (entry.began - BEGAN_MS) / 1_000)).collect()
    }

    #[test]
    fn a_leader_that_is_not_in_the_list_is_recorded_without_a_node() {
        let (mut record, mut status) = (record(), steady(2));
        (status.unlisted, status.bookings) = (1, monitor::Bookings::Yes);
        record.follow(&review(&status, 10));
        assert_eq!(facts(&page(&record).open)[1..], [(Kind::Leader, vec![], 10)]);
    }

    #[test]
    fn a_maintenance_says_whether_it_rests_on_the_configuration_of_its_gateway() {
        let (mut record, mut status) = (record(), steady(2));
        status.nodes.iter_mut().for_each(|node| node.maintenance = Some(Maintenance::OutOfService));
        record.follow(&review(&status, 9));
        record.follow(&Review { taken_out: vec![1], ..review(&status, 10) });
        assert_eq!(Vec::from_iter(page(&record).open[1..].iter().map(|entry| entry.probed)), [false, true]);
    }

    #[test]
    fn a_stall_of_the_gateway_is_recorded_if_a_node_could_have_had_a_relapse_in_it() {
        let (mut record, status) = (record(), steady(2));
        for (previous, now) in [(9, 10), (10, 12), (12, 13)] {
            record.follow(&Review { previous: Some(second(previous)), ..review(&status, now) });
        }
        assert_eq!(facts(&page(&record).ended), [(Kind::Stalled, vec![], 10)]);
    }

    #[test]
    fn a_time_without_checks_is_recorded_once_it_has_lasted() {
        let (mut record, status) = (record(), steady(2));
        for (now, expected) in [(11, vec![]), (12, vec![(Kind::Unchecked, vec![], 10)])] {
            record.follow(&Review { unchecked_since: Some(second(10)), ..review(&status, now) });
            assert_eq!(facts(&page(&record).open)[1..], expected);
        }
    }

    #[test]
    fn the_leader_a_maintenance_and_a_gateway_that_stays_lost_are_recorded_with_what_became_of_bookings() {
        let (mut record, mut status) = (record(), steady(2));
        status.leader = Some(Leader { node: 1, term: None, leads: true });
        status.nodes[0].maintenance = Some(Maintenance::OutOfService);
        let lost_gateways = vec![("http://lost".into(), second(5)), ("http://restarting".into(), second(6))];

        record.follow(&Review { lost_gateways, ..review(&status, 10) });
        let expected = [
            (Kind::Watched, vec![0, 1], 0),
            (Kind::Leader, vec![1], 10),
            (Kind::Maintenance, vec![0], 10),
            (Kind::Gateway, vec![], 5),
        ];
        assert_eq!(facts(&page(&record).open), expected);

        let attempts = Attempts { succeeded: 0, refused: 2, failed: 3 };
        record.follow(&Review { attempts, booked_at: Some(second(13)), ..review(&status, 15) });
        record.follow(&review(&steady(2), 20));
        let Page { ended, keys, last_booking, .. } = page(&record);
        let ends: Vec<_> =
            ended.iter().map(|entry| (entry.kind, entry.span().end - BEGAN_MS, entry.failed, entry.booked)).collect();
        assert_eq!(
            ends,
            [(Kind::Gateway, 15_000, 3, false), (Kind::Leader, 20_000, 0, false), (Kind::Maintenance, 20_000, 3, true)]
        );
        assert_eq!(keys, ["a", "b"]);
        assert_eq!(last_booking, None, "that booking was made at another gateway");

        record.follow(&review(&status, 16));
        assert_eq!(record.last_booking_anywhere(), Some(BEGAN_MS + 13_000));
    }

    /// Regression test: another gateway resumed "Bookings are failing", because this one had forgotten the bookings since.
    #[test]
    fn the_last_booking_of_an_earlier_process_is_known_unless_it_lies_in_the_future_or_before_the_steady_clock() {
        let record = record();
        let known = |booked_ms| {
            locked(&record.content).note_booking(booked_ms);
            record.last_booking(second(10))
        };
        assert_eq!([BEGAN_MS + 4_000, BEGAN_MS + 11_000, 1_000].map(known), [Some(second(4)), None, None]);
    }

    #[test]
    fn a_correction_by_the_other_gateways_moves_the_run_and_the_last_booking() {
        let mut record = record();
        record.follow(&Review { attempts: Attempts { succeeded: 1, ..Attempts::default() }, ..review(&steady(2), 1) });
        assert_eq!(page(&record).last_booking, Some(BEGAN_MS + 1_000));

        let right = Reading { calendar_ms: BEGAN_MS + 3_602_000, record_ms: BEGAN_MS + 3_602_000 };
        assert!(!record.follow_clocks(BEGAN_MS + 2_000, Some(&[right; 2]), second(2)));
        assert_eq!(facts(&page(&record).open), [(Kind::Watched, vec![0, 1], 3_600)]);

        record.follow(&review(&steady(2), 2));
        let Page { open, ended, last_booking, .. } = page(&record);
        assert_eq!((facts(&open), ended.len()), (vec![(Kind::Watched, vec![0, 1], 3_600)], 0));
        assert_eq!((open[0].clock, last_booking), (Some(Agreement::Agreed), Some(BEGAN_MS + 3_601_000)));
    }

    #[test]
    fn a_jump_of_the_time_ends_the_run_and_a_later_correction_leaves_that_run_alone() {
        let mut record = record();
        let has_jumped = |record: &mut Record, at: u64, error: u64| {
            record.follow_clocks(BEGAN_MS + (at + error) * 1_000, None, second(at))
        };

        assert_eq!([700, 710].map(|at| has_jumped(&mut record, at, 3_600)), [false, true]);
        begin_run(&mut record, 710);
        assert_eq!([711, 721].map(|at| has_jumped(&mut record, at, 0)), [false, false]);

        let Page { open, ended, .. } = page(&record);
        assert_eq!(facts(&[ended, open].concat()), [(Kind::Watched, vec![0, 1], 0), (Kind::Watched, vec![0, 1], 710)]);
    }

    #[test]
    fn what_was_open_is_continued_for_a_minute_and_stays_with_its_address() {
        let last_run = |address: &str, at| {
            let mut record = record();
            let open = vec![Entry { kind: Kind::Unstable, nodes: vec![1], ..Entry::default() }];
            locked(&record.content).update(open, Vec::new(), Attempts::default(), BEGAN_MS);
            let machine = Machine { name: None, address: address.into(), id: None };
            record.begin_run(vec![(address.into(), machine)], second(at))
        };
        let nodes = |address, at| Vec::from_iter(last_run(address, at).open.into_iter().map(|entry| entry.nodes));

        assert_eq!([nodes("b", 59), nodes("c", 59), nodes("b", 60)], [vec![vec![0]], vec![vec![]], vec![]]);
        assert_eq!(last_run("b", 59).ended, second(0));
    }

    /// Regression test: after a restart of the gateway, the only node that took bookings was "safe to stop".
    #[test]
    fn a_node_that_travellers_need_is_published_and_handed_to_the_next_process_for_ten_minutes() {
        let (mut record, mut status) = (record(), steady(2));
        status.needs = monitor::Needs { groups: [[1].into()].into(), stand_ins: [1].into() };
        record.follow(&review(&status, 0));
        assert_eq!((page(&record).relied_on, page(&record).stand_ins), (status.needs.groups, status.needs.stand_ins));

        let handed_on = |address: &str, at| {
            let needs = next_process(&record, address, at).needs;
            Vec::from_iter(needs.groups.into_iter().flatten().chain(needs.stand_ins))
        };
        assert_eq!([handed_on("b", 599), handed_on("a", 59), handed_on("b", 600)], [vec![0, 0], vec![], vec![]]);
    }

    /// Regression test: the node was out of service or absent, so no entry had its blame, and it returned as a healthy one.
    #[test]
    fn what_is_held_against_a_node_is_handed_to_the_next_process_for_ten_minutes() {
        let against = |node| Vec::from_iter(Ground::all().map(|ground| Charge { node, ground, at: second(4) }));
        let (mut record, status) = (record(), steady(2));
        record.follow(&Review { charges: against(1), ..review(&status, 10) });

        let handed_on = |address: &str, at| next_process(&record, address, at).charges.unwrap_or_default();
        assert_eq!([handed_on("b", 609), handed_on("a", 59), handed_on("b", 610)], [against(0), vec![], vec![]]);
    }

    /// Regression test: service discovery dropped a node at each of its crashes, and it returned as a dependable one.
    #[test]
    fn a_node_that_leaves_the_list_keeps_its_charges_for_ten_minutes() {
        let charge = Charge { node: 1, ground: Ground::Relapse(Trouble::Absent), at: second(4) };
        for (returns_at, charges) in [(60, vec![(0, charge.ground); 2]), (606, vec![])] {
            let mut record = record();
            record.follow(&Review { charges: vec![charge; 2], ..review(&steady(2), 10) });
            let remaining = ("a".to_owned(), Machine { name: None, address: "a".into(), id: None });
            assert_eq!(record.begin_run(vec![remaining], second(10)).charges, Some(Vec::new()));
            (10..returns_at).for_each(|at| record.follow(&review(&steady(1), at)));

            let handed_on = next_process(&record, "b", returns_at).charges.unwrap();
            assert_eq!(Vec::from_iter(handed_on.iter().map(|one| (one.node, one.ground))), charges, "{returns_at}");
        }
    }

    #[test]
    fn the_cut_of_a_link_is_handed_on_to_a_run_that_lists_both_its_ends() {
        let list = |addresses: &[&str]| {
            let machine = |address: &str| Machine { name: None, address: address.into(), id: None };
            Vec::from_iter(addresses.iter().map(|address| ((*address).to_owned(), machine(address))))
        };
        let cut = Charge { node: 0, ground: Ground::CutFrom(1), at: second(4) };
        let mut record = record();
        record.follow(&Review { charges: vec![cut], ..review(&steady(2), 10) });

        assert_eq!(record.begin_run(list(&["a"]), second(10)).charges, Some(Vec::new()));
        record.follow(&review(&steady(1), 11));
        let handed_on = record.begin_run(list(&["c", "b", "a"]), second(11)).charges.unwrap();
        assert_eq!(Vec::from_iter(handed_on.iter().map(|one| (one.node, one.ground))), [(2, Ground::CutFrom(1))]);
    }

    /// Regression test: two nodes had exchanged their ports, and the sound one "had failed bookings".
    #[test]
    fn a_charge_and_a_need_go_with_the_name_of_their_node_if_that_has_another_address() {
        let named = |list: [(&str, &str); 2]| {
            let machine =
                |(name, address): (&str, &str)| Machine { name: Some(name.into()), address: address.into(), id: None };
            list.map(|node| (node.1.to_owned(), machine(node))).into()
        };
        let lists = [
            ([("x", "b"), ("y", "a")], 0),
            ([("y", "c"), ("x", "d")], 1),
            ([("y", "b"), ("z", "a")], 1),
            ([("z", "a"), ("x", "d")], 1),
        ];
        for (list, charged) in lists {
            let mut record = record();
            record.begin_run(named([("x", "a"), ("y", "b")]), second(1));
            let charge = Charge { node: 0, ground: Ground::Blame(Errand::Booking), at: second(2) };
            let mut status = steady(2);
            status.needs.stand_ins = [0].into();
            record.follow(&Review { charges: vec![charge], ..review(&status, 2) });

            let LastRun { charges, needs, .. } = record.begin_run(named(list), second(3));
            assert_eq!(needs.stand_ins, [charged].into(), "{list:?}");
            assert_eq!(charges, Some(vec![Charge { node: charged, ..charge }]), "{list:?}");
        }
    }
}
