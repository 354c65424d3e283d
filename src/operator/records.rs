//! Loads the records of the gateways (`/status.json`), and merges them.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures_util::future::join_all;
use leptos::prelude::location;
use status_record::{History, Machines, Page, Replica, Storage};

use super::browser_ms;
use super::gateways::GatewayTrouble;
use crate::api_service::ApiService;
use crate::api_service::browser::{StatusAnswer, gateway_status};
use crate::config::topology;

/// The answers are displayed together, so a gateway that freezes delays the others once by this time.
pub(super) const ANSWER_WITHIN: Duration = Duration::from_secs(4);
/// One that has missed that time is asked apart from the others, and so can be given longer.
const LATE_ANSWER_WITHIN: Duration = Duration::from_secs(12);
const EARLIER_PAGE_WITHIN: Duration = Duration::from_secs(15);

/// Where the history comes from.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Sources {
    /// The first answers have arrived, or there is nobody to ask.
    pub are_asked: bool,
    /// Each gateway's origin, and where it keeps its record; `None` if it does not answer.
    pub gateways: Vec<(String, Option<Storage>)>,
    /// The origins of those whose records say that they reach no node.
    pub without_nodes: Vec<String>,
    /// When a booking last succeeded, by the browser's clock.
    pub last_booking_ms: Option<u64>,
}

impl Sources {
    /// Returns the origins of the gateways that have not given their records.
    pub fn unread(&self) -> Vec<String> {
        self.gateways.iter().filter(|(_, storage)| storage.is_none()).map(|(origin, _)| origin.clone()).collect()
    }

    /// Returns whether there are records, and none can be read. Nobody would then hear of bookings that fail.
    pub fn are_unreadable(&self) -> bool {
        self.lack_witness(&[])
    }

    /// Returns whether a record is missing, and only those of `dissenting` gateways can be read. These say nothing about the page's nodes.
    pub fn lack_witness(&self, dissenting: &[String]) -> bool {
        let (read, unread): (Vec<_>, Vec<_>) = self.gateways.iter().partition(|(_, storage)| storage.is_some());
        !unread.is_empty() && read.iter().all(|(origin, _)| dissenting.contains(origin))
    }

    /// Returns the origins of the gateways whose own records do not show that they work.
    pub fn in_doubt(&self) -> Vec<String> {
        [self.unread(), self.without_nodes.clone()].concat()
    }
}

/// What has been loaded of the records.
#[derive(Clone, Default)]
pub(super) struct Records(Vec<Record>);

#[derive(Clone)]
struct Record {
    origin: String,
    replica: Option<Replica>,
    /// The server has not said that it keeps none.
    exists: bool,
    /// It has given one, if only for an earlier list of nodes.
    has_existed: bool,
    /// It has not answered the last request, or too late to be asked together with the others.
    is_missing: bool,
}

impl Records {
    /// Returns the servers that may keep a record of the site's nodes, without anything loaded.
    pub fn of_site(&self) -> Self {
        if topology::behind_gateway().is_empty() {
            return Self::default();
        }

        let mut origins = topology::gateways();
        if origins.is_empty() {
            origins.extend(location().origin());
        }
        let record = |origin: String| {
            let has_existed = self.0.iter().any(|known| known.origin == origin && known.has_existed);
            Record { has_existed, ..Record::at(origin) }
        };
        Self(origins.into_iter().map(record).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the origins of the gateways of whose latest pages something is true.
    pub fn saying(&self, holds: impl Fn(&Page) -> bool) -> Vec<String> {
        self.current().filter(|(_, page)| holds(page)).map(|(origin, _)| origin.clone()).collect()
    }

    /// Returns for each gateway whose record says so whether it reaches any node.
    pub fn reach(&self) -> BTreeMap<String, bool> {
        self.current().filter_map(|(origin, page)| Some((origin.clone(), page.reaches_node?))).collect()
    }

    /// Returns the edition of each record as it was last loaded.
    pub fn editions(&self) -> Vec<Option<u64>> {
        self.0.iter().map(|record| Some(record.replica.as_ref()?.page().edition)).collect()
    }

    /// Returns the origins of those that are about the nodes with these `keys`, which the `config.json` of a web server may lack.
    pub fn listing(&self, keys: &[String]) -> Vec<String> {
        let agreeing = self.current().filter(|(_, page)| keys.is_empty() || page.keys == keys);
        agreeing.map(|(origin, _)| origin.clone()).collect()
    }

    /// Returns the latest page of each gateway that has answered the last request.
    fn current(&self) -> impl Iterator<Item = (&String, &Page)> {
        self.0.iter().filter_map(|record| Some((&record.origin, record.current()?)))
    }

    /// Returns whether a server may have been left out because it has said that it keeps no record.
    pub fn may_be_incomplete(&self) -> bool {
        self.0.len() < topology::gateways().len().max(1)
    }

    /// Returns those servers, to be loaded and then [taken](Self::take) back.
    pub fn further(&self) -> Self {
        let mut further = self.of_site();
        further.0.retain(|record| self.0.iter().all(|known| known.origin != record.origin));
        further
    }

    pub fn is_any_missing(&self) -> bool {
        self.0.iter().any(|record| record.is_missing)
    }

    /// Returns a copy of the records that arrive in time, to be loaded and then [taken](Self::take) back.
    pub fn prompt(&self) -> Self {
        Self(self.0.iter().filter(|record| !record.is_missing).cloned().collect())
    }

    /// Returns such a copy of each other one. A gateway that is dead must not hold back one that is late.
    pub fn missing(&self) -> Vec<Self> {
        self.0.iter().filter(|record| record.is_missing).map(|record| Self(vec![record.clone()])).collect()
    }

    /// Takes a part that has been loaded.
    pub fn take(&mut self, part: Self) {
        for loaded in part.0 {
            if let Some(known) = self.0.iter_mut().find(|known| known.origin == loaded.origin) {
                *known = loaded;
            } else if loaded.replica.is_some() {
                self.0.push(loaded);
            }
        }
        self.0.retain(|record| record.exists);
    }

    pub async fn load_latest(&mut self, api: ApiService) {
        join_all(self.0.iter_mut().map(|record| record.load_latest(api))).await;
    }

    /// Loads the earlier pages. Returns whether there were any.
    pub async fn load_earlier(&mut self) -> bool {
        let mut has_more = false;
        for record in &mut self.0 {
            while record.load_earlier_page().await {
                has_more = true;
            }
        }
        has_more
    }

    /// Merges the records. Only a part counts of those whose gateways list other nodes.
    pub fn merge(&self, trouble: &GatewayTrouble) -> (History, Sources) {
        let (others, agreeing): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|record| trouble.with_other_nodes.contains(&record.origin));
        let part = |record: &Record| {
            let replica = record.replica.as_ref()?;
            let dissents = trouble.dissenting.contains(&record.origin);
            Some(if dissents { replica.only_failing_bookings() } else { replica.without_unlisted_members() })
        };
        let of_others: Vec<Replica> = others.into_iter().filter_map(part).collect();
        let replicas = Replica::distinct(agreeing.iter().flat_map(|record| &record.replica).chain(&of_others));
        let machines = Machines {
            ids: &topology::behind_gateway(),
            keys: &topology::gateway_keys(),
            find_former: &topology::former_id,
        };

        let sources = Sources {
            are_asked: true,
            gateways: self.0.iter().map(|record| (record.origin.clone(), record.storage())).collect(),
            without_nodes: self.saying(|page| page.reaches_node == Some(false)),
            last_booking_ms: replicas.iter().filter_map(|replica| replica.last_booking_anywhere()).max(),
        };
        (History::of(&replicas, &machines), sources)
    }
}

impl Record {
    const fn at(origin: String) -> Self {
        Self { origin, replica: None, exists: true, has_existed: false, is_missing: false }
    }

    async fn load_latest(&mut self, api: ApiService) {
        let asked_ms = browser_ms(api);
        let (asked, limit) = (api.now(), if self.is_missing { LATE_ANSWER_WITHIN } else { ANSWER_WITHIN });
        let answer = gateway_status(&self.origin, None, limit).await;
        // The summary has to name a lost gateway as soon as the list does.
        if matches!(answer, StatusAnswer::Silent) {
            api.client().probe_gateway(&self.origin);
        }
        self.take(answer, api.now().since(asked), asked_ms..=browser_ms(api));
        if self.current().is_some() && location().origin().is_ok_and(|own| own == self.origin) {
            api.client().site_responded();
        }
    }

    /// Takes the answer to a request that `took` some time, `during` which the browser's clock showed these times.
    fn take(&mut self, answer: StatusAnswer, took: Duration, during: RangeInclusive<u64>) {
        self.is_missing = matches!(answer, StatusAnswer::Silent) || (self.is_missing && took > ANSWER_WITHIN / 2);
        self.has_existed |= matches!(answer, StatusAnswer::Page(..));
        match (answer, &mut self.replica) {
            (StatusAnswer::Page(page, clock_ms), replica) => {
                replica.get_or_insert_with(|| Replica::of_gateway(&self.origin)).take_latest(
                    *page,
                    clock_ms.unwrap_or(*during.start()),
                    during,
                );
            }
            (_, Some(replica)) => replica.lose(),
            (StatusAnswer::Unsupported, None) => self.exists = self.has_existed,
            (StatusAnswer::Silent, None) => {}
        }
    }

    /// Returns whether there was one.
    async fn load_earlier_page(&mut self) -> bool {
        let answering = self.replica.as_mut().filter(|replica| !replica.is_lost());
        let Some(replica) = answering.filter(|replica| replica.page().has_earlier) else { return false };
        match gateway_status(&self.origin, Some(replica.page().first), EARLIER_PAGE_WITHIN).await {
            StatusAnswer::Page(page, _) => replica.take_earlier(*page),
            StatusAnswer::Unsupported | StatusAnswer::Silent => false,
        }
    }

    /// Returns the latest page, if the gateway has answered the last request.
    fn current(&self) -> Option<&Page> {
        self.replica.as_ref()?.current_page()
    }

    fn storage(&self) -> Option<Storage> {
        Some(self.current()?.storage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_has_the_list_of_the_page_if_their_keys_are_the_same_or_the_page_knows_none() {
        let mut record = Record::at("a".into());
        let page = Page { keys: vec!["Paris".into()], ..Page::default() };
        record.take(StatusAnswer::Page(Box::new(page), None), Duration::ZERO, 0..=0);

        let records = Records(vec![record, Record::at("silent".into())]);
        let found = [vec!["Paris".into()], vec!["Lyon".into()], vec![]].map(|keys| records.listing(&keys));
        assert_eq!(found, [vec!["a"], vec![], vec!["a"]]);
    }

    /// Regression test: the page ceased to ask, and said that everything was working while all bookings failed.
    #[test]
    fn only_a_server_that_has_never_given_a_record_is_believed_to_keep_none() {
        for has_answered in [false, true] {
            let mut record = Record::at("a".into());
            if has_answered {
                record.take(StatusAnswer::Page(Box::default(), None), Duration::ZERO, 0..=0);
            }
            record.replica = None;
            record.take(StatusAnswer::Unsupported, Duration::ZERO, 0..=0);
            assert_eq!(record.exists, has_answered);
        }
    }

    #[test]
    fn a_missing_record_is_loaded_apart_and_joins_the_others_once_it_has_arrived() {
        let record = |origin: &str, is_missing| Record { is_missing, ..Record::at(origin.into()) };
        let origins = |part: Records| Vec::from_iter(part.0.into_iter().map(|record| record.origin));
        let mut records = Records(vec![record("a", false), record("b", true), record("c", false)]);
        let others = records.prompt();
        assert_eq!(origins(others.clone()), ["a", "c"]);
        assert_eq!(Vec::from_iter(records.missing().into_iter().map(origins)), [["b"]]);

        records.take(Records(vec![record("b", false)]));
        records.take(others);
        assert_eq!(origins(records.prompt()), ["a", "b", "c"]);
    }

    /// Regression test: while the page's gateway restarted beside one with other keys, all nodes were listed as down.
    #[test]
    fn a_gateway_that_lists_the_nodes_differently_is_no_witness_of_them() {
        let all = ["a", "b", "c"].map(str::to_owned);
        let lack_witness = |unread: &[String], dissenting: &[String]| {
            let gateways = all.clone().map(|one| (one.clone(), (!unread.contains(&one)).then_some(Storage::Disk)));
            Sources { gateways: gateways.into(), ..Sources::default() }.lack_witness(dissenting)
        };
        assert!(lack_witness(&all[..1], &all[1..]));
        assert!(!lack_witness(&all[..1], &all[2..]) && !lack_witness(&[], &all[1..]));
    }

    #[test]
    fn a_gateway_is_in_doubt_if_its_record_is_missing_or_says_that_it_reaches_no_node() {
        let record = |origin: &str, reaches_node| {
            let mut record = Record::at(origin.into());
            record.take(
                StatusAnswer::Page(Box::new(Page { reaches_node, ..Page::default() }), None),
                Duration::ZERO,
                0..=0,
            );
            record
        };
        let records =
            Records(vec![Record::at("silent".into()), record("blind", Some(false)), record("well", Some(true))]);
        assert_eq!(records.merge(&GatewayTrouble::default()).1.in_doubt(), ["silent", "blind"]);
    }

    #[test]
    fn a_server_that_was_left_out_joins_only_with_a_record() {
        let given = Record { replica: Some(Replica::default()), ..Record::at("a".into()) };
        let mut records = Records::default();
        records.take(Records(vec![given, Record::at("silent".into())]));
        assert_eq!(Vec::from_iter(records.0.into_iter().map(|record| record.origin)), ["a"]);
    }

    /// Regression test: the record of the good gateway took 4 s, and that of an isolated spare was believed.
    #[test]
    fn a_record_that_arrives_late_counts_and_is_loaded_apart_until_it_is_quick_again() {
        let mut record = Record { is_missing: true, ..Record::at("a".into()) };
        let mut after = |seconds: u64| {
            let answer = StatusAnswer::Page(Box::default(), Some(seconds));
            record.take(answer, Duration::from_secs(seconds), 0..=seconds * 1_000);
            (record.storage().is_some(), record.is_missing)
        };
        assert_eq!([after(6), after(3), after(1)], [(true, true), (true, true), (true, false)]);
    }

    #[test]
    fn the_records_of_dissenting_gateways_do_not_count_and_a_silent_one_has_no_storage() {
        let record = |origin: &str, booked_ms| {
            let mut replica = Replica::default();
            let page = Page { storage: Storage::Disk, last_booking_anywhere: Some(booked_ms), ..Page::default() };
            replica.take_latest(page, 9_000, 9_000..=9_000);
            Record { replica: Some(replica), ..Record::at(origin.into()) }
        };
        let mut records = Records(vec![record("a", 1_000), record("b", 2_000), record("c", 3_000)]);
        records.0[0].replica.iter_mut().for_each(Replica::lose);

        let others = vec!["b".into(), "c".into()];
        let trouble =
            GatewayTrouble { with_other_nodes: others, dissenting: vec!["c".into()], ..GatewayTrouble::default() };
        let (_, sources) = records.merge(&trouble);
        assert_eq!(sources.last_booking_ms, Some(2_000));
        assert_eq!(sources.gateways[..2], [("a".into(), None), ("b".into(), Some(Storage::Disk))]);
        assert!(!sources.are_unreadable() && !Sources::default().are_unreadable());

        records.0.truncate(1);
        assert!(records.merge(&GatewayTrouble::default()).1.are_unreadable());
    }
}
