//! What the gateways say: their records (`/status.json`), and what one of them has found out about the others
//! (`/gateways.json`).

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures_util::future::join_all;
use leptos::prelude::location;
use monitor::Status;
use serde_json::Value;
use status_record::{History, Incident, Machines, Page, Replica, Storage};

use super::browser_ms;
use super::severity::Severity;
use crate::api_service::browser::{StatusAnswer, gateway_report, gateway_status};
use crate::api_service::failover::Check;
use crate::api_service::{ApiService, Timestamp};
use crate::config::topology;

/// The answers are displayed together, so a gateway that freezes delays the others once by this time.
const ANSWER_WITHIN: Duration = Duration::from_secs(4);
/// One that has missed that time is asked apart from the others, and so can be given longer.
const LATE_ANSWER_WITHIN: Duration = Duration::from_secs(12);
/// A check ends within this time after its response has begun.
const RESPONSE_TAKES: Duration = Duration::from_millis(500);
const EARLIER_PAGE_WITHIN: Duration = Duration::from_secs(15);

/// Where the history comes from.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Sources {
    /// The first answers have arrived, or there is nobody to ask.
    pub are_asked: bool,
    /// Each gateway's origin, and where it keeps its record; `None` if it does not answer.
    pub gateways: Vec<(String, Option<Storage>)>,
    /// When a booking last succeeded, by the browser's clock.
    pub last_booking_ms: Option<u64>,
}

impl Sources {
    /// Returns whether there are records, and none can be read. Nobody would then hear of bookings that fail.
    pub fn are_unreadable(&self) -> bool {
        !self.gateways.is_empty() && self.gateways.iter().all(|(_, storage)| storage.is_none())
    }
}

/// The origins of the gateways that are amiss.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct GatewayTrouble {
    /// The page's gateway has been asked about the others.
    pub is_asked: bool,
    /// This browser cannot reach them.
    pub lost: Vec<String>,
    pub without_nodes: Vec<String>,
    /// They list other nodes than the gateway that reports, or the same in another order.
    pub with_other_nodes: Vec<String>,
    /// None of their records can be read.
    pub are_records_unreadable: bool,
    /// They have given their records before, and now answer with something else.
    pub withholding: Vec<String>,
    /// Bookings have stopped at this one alone, and nobody books at the others.
    pub stopped: Option<String>,
}

impl GatewayTrouble {
    /// Returns which of `all` gateways to ask about the others, one after the other. The page's `own` origin is the empty one. It
    /// may be lost, or be a web server without such a report. The `agreeing` gateways have the page's list in their records.
    fn reporters(&self, own: &String, all: Vec<String>, agreeing: &[String]) -> Vec<String> {
        let others = || all.iter().filter(|origin| *origin != own && !self.lost.contains(origin));
        let without_dissent = || others().filter(|origin| !self.with_other_nodes.contains(origin));
        let best = without_dissent().find(|origin| agreeing.contains(origin));
        if !self.lost.contains(own) {
            return [String::new()].into_iter().chain(best.cloned()).collect();
        }

        // The one that was said to differ may have been corrected, or been judged by one that differs itself.
        let with_same_keys = others().find(|origin| agreeing.contains(origin));
        vec![best.or(with_same_keys).or(without_dissent().next()).cloned().unwrap_or_default()]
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
    /// It has last answered with something else than a record, which a proxy may do in its place.
    is_withheld: bool,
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

    /// Returns the origins of those that are withheld.
    pub fn withheld(&self) -> Vec<String> {
        self.0.iter().filter(|record| record.is_withheld).map(|record| record.origin.clone()).collect()
    }

    /// Returns for each gateway whose record says so whether it reaches any node.
    pub fn reach(&self) -> BTreeMap<String, bool> {
        self.current().filter_map(|(origin, page)| Some((origin.clone(), page.reaches_node?))).collect()
    }

    /// Returns the origins of those that are about the nodes with these `keys`, which the `config.json` of a web server may lack.
    pub fn listing(&self, keys: &[String]) -> Vec<String> {
        self.current()
            .filter(|(_, page)| keys.is_empty() || page.keys == keys)
            .map(|(origin, _)| origin.clone())
            .collect()
    }

    /// Returns the latest page of each gateway that has answered the last request.
    fn current(&self) -> impl Iterator<Item = (&String, &Page)> {
        self.0.iter().filter_map(|record| Some((&record.origin, record.current()?)))
    }

    /// Has the servers asked again that have said that they keep no record. A proxy may have answered in their place.
    pub fn ask_all_again(&mut self) {
        for record in self.of_site().0 {
            if self.0.iter().all(|known| known.origin != record.origin) {
                self.0.push(record);
            }
        }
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

    /// Merges the records. The `dissenting` gateways list other nodes.
    pub fn merge(&self, dissenting: &[String]) -> (History, Sources) {
        let (others, agreeing): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|record| dissenting.contains(&record.origin));
        let of_others: Vec<Replica> =
            others.iter().flat_map(|record| &record.replica).map(Replica::only_failing_bookings).collect();
        let replicas = Replica::distinct(agreeing.iter().flat_map(|record| &record.replica).chain(&of_others));
        let machines = Machines {
            ids: &topology::behind_gateway(),
            keys: &topology::gateway_keys(),
            find_former: &topology::former_id,
        };

        let sources = Sources {
            are_asked: true,
            gateways: self.0.iter().map(|record| (record.origin.clone(), record.storage())).collect(),
            last_booking_ms: replicas.iter().filter_map(|replica| replica.last_booking_anywhere()).max(),
        };
        (History::of(&replicas, &machines), sources)
    }
}

impl Record {
    const fn at(origin: String) -> Self {
        Self { origin, replica: None, exists: true, has_existed: false, is_withheld: false, is_missing: false }
    }

    async fn load_latest(&mut self, api: ApiService) {
        let asked_ms = browser_ms(api);
        let (asked, limit) = (api.now(), if self.is_missing { LATE_ANSWER_WITHIN } else { ANSWER_WITHIN });
        let answer = gateway_status(&self.origin, None, limit).await;
        self.take(answer, api.now().since(asked), asked_ms..=browser_ms(api));
    }

    /// Takes the answer to a request that `took` some time, `during` which the browser's clock showed these times.
    fn take(&mut self, answer: StatusAnswer, took: Duration, during: RangeInclusive<u64>) {
        self.is_withheld = matches!(answer, StatusAnswer::Unsupported);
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

    fn current(&self) -> Option<&Page> {
        self.replica.as_ref()?.current_page()
    }

    fn storage(&self) -> Option<Storage> {
        self.current().map(|page| page.storage)
    }
}

/// Asks a gateway about the others, and returns its answer, or `null`. The `agreeing` ones have the page's list in their records.
pub(super) async fn ask_about_others(known: &GatewayTrouble, agreeing: &[String]) -> Value {
    for origin in known.reporters(&location().origin().unwrap_or_default(), topology::gateways(), agreeing) {
        let body = gateway_report(&origin, ANSWER_WITHIN).await.unwrap_or_default();
        let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
        if answer["gateways"].is_array() {
            return answer;
        }
    }
    Value::Null
}

/// Returns what is known after such an `answer`. Where it says nothing about a gateway, the `reach` in that one's record counts.
/// Without either, what was known stays.
pub(super) fn trouble_after(known: GatewayTrouble, answer: &Value, reach: &BTreeMap<String, bool>) -> GatewayTrouble {
    let Some(gateways) = answer["gateways"].as_array() else {
        let unknown = known.without_nodes.iter().filter(|origin| !reach.contains_key(*origin));
        let blind = reach.iter().filter(|(_, reaches_node)| !**reaches_node).map(|(origin, _)| origin);
        return GatewayTrouble { is_asked: true, without_nodes: unknown.chain(blind).cloned().collect(), ..known };
    };

    let mut trouble =
        GatewayTrouble { is_asked: true, without_nodes: Vec::new(), with_other_nodes: Vec::new(), ..known };
    for gateway in gateways {
        let Some(origin) = gateway["origin"].as_str() else { continue };
        if gateway["state"] == "no_node" || (gateway["state"] == "lost" && reach.get(origin) == Some(&false)) {
            trouble.without_nodes.push(origin.to_owned());
        }

        // Gateways of earlier versions compare only positions.
        let agreement = gateway["machines"].as_str().or(gateway["nodes"].as_str());
        if matches!(agreement, Some("other_order" | "other_nodes")) {
            trouble.with_other_nodes.push(origin.to_owned());
        }
    }
    trouble
}

/// Returns whether the last `checks` of all nodes have failed, and not at a gateway. One has last responded as itself at the
/// time `sighted_at`.
pub(super) fn fail_on_the_way(checks: impl Iterator<Item = Option<Check>>, sighted_at: Option<Timestamp>) -> bool {
    let failures: Option<Vec<Check>> = checks.map(|check| check.filter(|check| check.result.is_err())).collect();
    let latest = failures.into_iter().flatten().map(|check| check.at).max();
    latest > sighted_at.map(|at| at + RESPONSE_TAKES)
}

/// Since when each gateway has been of no use, while this browser reached the nodes.
#[derive(Default)]
pub(super) struct Losses {
    since: Vec<(String, Timestamp)>,
    /// A gateway that is not among them is known to work.
    is_complete: bool,
}

impl Losses {
    pub fn follow(&mut self, trouble: &GatewayTrouble, status: &Status, now: Timestamp) {
        // While nothing can be reached, the gateways are not what has failed.
        self.is_complete = trouble.is_asked && Severity::of(status) > Severity::Unreachable;
        let out = trouble.lost.iter().chain(&trouble.without_nodes).filter(|_| self.is_complete);
        self.since = out.map(|origin| (origin.clone(), self.lost_since(origin).unwrap_or(now))).collect();
    }

    /// Returns an incident for each loss that has lasted.
    pub fn incidents(&self, api: ApiService) -> impl Iterator<Item = Incident> {
        let ms = move |at| api.wall_clock_ms(at) as u64;
        self.since
            .iter()
            .filter_map(move |(origin, since)| Incident::of_lost_gateway(origin, ms(*since), ms(api.now())))
    }

    pub fn may_be_lost(&self, origin: &String) -> bool {
        topology::gateways().contains(origin) && (!self.is_complete || self.lost_since(origin).is_some())
    }

    fn lost_since(&self, origin: &str) -> Option<Timestamp> {
        self.since.iter().find(|(lost, _)| lost == origin).map(|(_, since)| *since)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::failover::FailureReason;
    use crate::operator::examples::{well, with_dead};

    #[test]
    fn the_trouble_of_a_gateway_ends_with_a_report_and_not_with_a_request_that_fails() {
        let report = |state: &str| json!({ "gateways": [{ "origin": "https://b", "state": state }] });
        let known = trouble_after(GatewayTrouble::default(), &report("no_node"), &BTreeMap::new());
        assert_eq!(trouble_after(known.clone(), &Value::Null, &BTreeMap::new()).without_nodes, ["https://b"]);
        assert_eq!(trouble_after(known, &report("up"), &BTreeMap::new()).without_nodes, [""; 0]);
    }

    /// Regression test: "Everything is working" came and went with the link between two gateways, of which one reached no node.
    #[test]
    fn a_gateway_that_the_reporting_one_has_lost_is_judged_by_its_own_record() {
        let answer = json!({ "gateways": [
            { "origin": "a", "state": "lost" },
            { "origin": "b", "state": "lost" },
            { "origin": "c", "state": "up" },
        ] });
        let trouble =
            trouble_after(GatewayTrouble::default(), &answer, &[("b".into(), false), ("c".into(), false)].into());
        assert_eq!(trouble.without_nodes, ["b"]);
    }

    /// Regression test: a gateway that was repaired "reached no node" for as long as a firewall forbade the report.
    #[test]
    fn without_a_report_the_records_say_which_gateways_reach_no_node() {
        let known = GatewayTrouble { without_nodes: vec!["a".into(), "b".into()], ..GatewayTrouble::default() };
        let reach = [("b".into(), true), ("c".into(), false)].into();
        assert_eq!(trouble_after(known, &Value::Null, &reach).without_nodes, ["a", "c"]);
    }

    /// Returns whom a page at `own` asks on a site with the gateways `a` to `c`, of which `b` has listed other nodes.
    fn reporters(own: &str, lost: &str, agreeing: &str) -> Vec<String> {
        let each = |origins: &str| Vec::from_iter(origins.chars().map(String::from));
        let trouble = GatewayTrouble { lost: each(lost), with_other_nodes: each("b"), ..GatewayTrouble::default() };
        trouble.reporters(&own.into(), each("abc"), &each(agreeing))
    }

    #[test]
    fn another_gateway_with_the_same_nodes_reports_in_place_of_the_lost_one_of_the_page() {
        assert_eq!([reporters("a", "a", ""), reporters("a", "a", "bc"), reporters("c", "a", "")], [["c"], ["c"], [""]]);
    }

    /// Regression test: everything was said to work on a page from a static host, while a gateway reached no node.
    #[test]
    fn a_gateway_with_a_record_of_the_same_nodes_reports_if_the_origin_of_the_page_does_not() {
        assert_eq!([reporters("site", "", "abc"), reporters("a", "", "abc")], [["", "a"], ["", "c"]]);
    }

    /// Regression test: a list was corrected as advised, and the page went on ignoring the record of that gateway.
    #[test]
    fn the_last_gateway_reports_once_its_record_has_the_list_of_the_page() {
        assert_eq!([reporters("a", "ac", ""), reporters("a", "ac", "b")], [[""], ["b"]]);
    }

    /// Regression test: the gateway with the wrong list reported, and the record of the right one was ignored.
    #[test]
    fn a_gateway_with_the_list_of_the_page_reports_before_one_with_another() {
        assert_eq!(reporters("a", "a", "b"), ["b"]);
    }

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
    fn a_gateway_disagrees_by_its_machines_or_in_an_earlier_version_by_its_positions() {
        let answer = json!({ "gateways": [
            { "origin": "a", "machines": "same", "nodes": "other_order" },
            { "origin": "b", "machines": "other_nodes", "nodes": "same" },
            { "origin": "c", "nodes": "other_order" },
        ] });
        let known =
            GatewayTrouble { lost: vec!["d".into()], with_other_nodes: vec!["a".into()], ..GatewayTrouble::default() };
        let trouble = trouble_after(known, &answer, &BTreeMap::new());
        assert_eq!([trouble.with_other_nodes, trouble.lost], [vec!["b", "c"], vec!["d"]]);
        assert!(trouble.is_asked && trouble_after(GatewayTrouble::default(), &Value::Null, &BTreeMap::new()).is_asked);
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
    fn the_records_of_gateways_with_other_nodes_do_not_count_and_a_silent_one_has_no_storage() {
        let record = |origin: &str, booked_ms| {
            let mut replica = Replica::default();
            let page = Page { storage: Storage::Disk, last_booking_anywhere: Some(booked_ms), ..Page::default() };
            replica.take_latest(page, 9_000, 9_000..=9_000);
            Record { replica: Some(replica), ..Record::at(origin.into()) }
        };
        let mut records = Records(vec![record("a", 1_000), record("b", 2_000), record("c", 3_000)]);
        records.0[0].replica.iter_mut().for_each(Replica::lose);

        let (_, sources) = records.merge(&["c".into()]);
        assert_eq!(sources.last_booking_ms, Some(2_000));
        assert_eq!(sources.gateways[..2], [("a".into(), None), ("b".into(), Some(Storage::Disk))]);
        assert!(!sources.are_unreadable() && !Sources::default().are_unreadable());

        records.0.truncate(1);
        assert!(records.merge(&[]).1.are_unreadable());
    }

    #[test]
    fn the_loss_of_a_gateway_keeps_its_beginning_and_does_not_count_while_no_node_is_reached() {
        let at = Timestamp::from_millis;
        let mut trouble = GatewayTrouble { lost: vec!["a".into()], ..GatewayTrouble::default() };
        let mut losses = Losses::default();
        losses.follow(&trouble, &well(3), at(500));

        trouble.is_asked = true;
        losses.follow(&trouble, &well(3), at(1_000));
        trouble.without_nodes.push("b".into());
        losses.follow(&trouble, &with_dead(3, &[1, 2]), at(2_000));
        assert_eq!(losses.since, [("a".into(), at(1_000)), ("b".into(), at(2_000))]);

        losses.follow(&trouble, &with_dead(3, &[0, 1, 2]), at(3_000));
        assert_eq!(losses.since, []);
    }

    /// Regression test: "This site cannot be reached" stood while its gateway said that the nodes were dead.
    #[test]
    fn checks_have_failed_on_the_way_if_all_have_failed_and_no_gateway_has_answered_the_latest() {
        let second = |second: u64| Timestamp::from_millis(second * 1_000);
        let failed = |at| Some(Check { at: second(at), result: Err(FailureReason::Status(502)) });
        let passed = Some(Check { at: second(1), result: Ok(Duration::ZERO) });

        for (first, sighted, expected) in
            [(failed(1), None, true), (failed(1), Some(5), true), (failed(1), Some(9), false), (passed, None, false)]
        {
            assert_eq!(fail_on_the_way([first, failed(9)].into_iter(), sighted.map(second)), expected);
        }
    }
}
