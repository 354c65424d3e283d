//! Which gateways are amiss, by this browser's own requests and by what one of them has found out about the others
//! (`/gateways.json`).

use std::collections::BTreeMap;
use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::Status;
use serde_json::Value;
use status_record::Incident;

use super::Operator;
use super::records::{ANSWER_WITHIN, Records};
use super::severity::Severity;
use crate::api_service::browser::gateway_report;
use crate::api_service::failover::Check;
use crate::api_service::{ApiService, Timestamp};
use crate::config::topology;
use crate::store::cluster::NodeHandle;

/// A check ends within this time after its response has begun.
const RESPONSE_TAKES: Duration = Duration::from_millis(500);

/// The origins of the gateways that are amiss, and what only the gateways know.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct GatewayTrouble {
    /// The page's gateway has been asked about the others.
    pub is_asked: bool,
    /// This browser cannot reach them.
    pub lost: Vec<String>,
    pub without_nodes: Vec<String>,
    /// Those that reach no node by the last report, which a cache may have kept.
    pub reported_without_nodes: Vec<String>,
    /// Their travellers depend on a few nodes. That is news only if the nodes themselves leave more of a margin.
    pub with_few_nodes: Vec<String>,
    /// They have no connection left for some visitors.
    pub full: Vec<String>,
    /// They keep refusing pages because of their origin, and nobody books there.
    pub refusing: Vec<String>,
    /// They list other nodes than the gateway that reports, or the same in another order.
    pub with_other_nodes: Vec<String>,
    /// Those of them that may mean other machines by the same keys. The rest only lack nodes, or have further ones.
    pub dissenting: Vec<String>,
    /// The gateway that has last compared the lists.
    pub reporter: String,
    /// The editions of their records when the lists were last compared. These change with a restart, and with a list.
    pub editions: Vec<Option<u64>>,
    /// The last request for their records has brought none.
    pub unread: Vec<String>,
    /// The site has several, and one of them keeps no record.
    pub has_unrecorded: bool,
    /// None of their records can be read.
    pub are_records_unreadable: bool,
    /// They were added after the page had opened, whose security policy keeps it from connecting to them.
    pub blocked: Vec<String>,
    /// The ids of the nodes that they have an open incident of, and that this browser's own list lacks.
    pub troubled_elsewhere: Vec<String>,
    /// Bookings have stopped at this one alone, and nobody books at the others.
    pub stopped: Option<String>,
}

impl GatewayTrouble {
    /// Returns whether a gateway may be serving travellers, and this browser cannot ask it which nodes they need. One that nobody
    /// here reaches looks the same whether it is dead or beyond a partition. One with another list may have no way to the next leader.
    pub fn hides_needs(&self) -> bool {
        [&self.unread, &self.lost, &self.blocked, &self.with_other_nodes].iter().any(|origins| !origins.is_empty())
    }

    /// Returns it without the gateways that `reach` a node by their own records.
    pub fn with_reach(self, reach: &BTreeMap<String, bool>) -> Self {
        let mut without_nodes = self.reported_without_nodes.clone();
        without_nodes.retain(|origin| reach.get(origin) != Some(&true));
        Self { without_nodes, ..self }
    }

    /// Returns what is known after a `report` about the gateways.
    pub(super) fn after_report(&self, report: &Report, records: &Records) -> Self {
        trouble_after(self.clone(), &report.answer, &records.reach()).with_open_disputes(
            self,
            report,
            records.editions(),
        )
    }

    /// Returns it with the disputes from `before` about the gateways that a `report` could not compare. They hold until any gateway
    /// shows other `editions`, because the record of such a gateway, and its way to the nodes, are as wrong as they were.
    fn with_open_disputes(mut self, before: &Self, report: &Report, editions: Vec<Option<u64>>) -> Self {
        let Some(reporter) = &report.origin else { return Self { editions, ..self } };

        let gateways = report.answer["gateways"].as_array().into_iter().flatten();
        let lost = gateways.filter(|gateway| gateway["state"] == "lost" && editions == before.editions);
        for origin in lost.filter_map(|gateway| gateway["origin"].as_str()) {
            // The earlier reporter differs from this one, if it has said that this one differs.
            let named = if origin == before.reporter { reporter } else { origin };
            let if_among = |origins: &[String]| origins.iter().any(|known| known == named).then(|| origin.to_owned());
            self.with_other_nodes.extend(if_among(&before.with_other_nodes));
            self.dissenting.extend(if_among(&before.dissenting));
        }
        Self { editions, reporter: reporter.clone(), ..self }
    }

    /// Returns those whose records do not load, although this browser reaches them.
    pub fn withholding(&self) -> Vec<String> {
        let is_reached = |origin: &&String| !self.lost.contains(origin) && !self.blocked.contains(origin);
        self.unread.iter().filter(is_reached).cloned().collect()
    }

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

/// What a gateway says about them all.
#[derive(Default)]
pub(super) struct Report {
    /// `None` if none has answered.
    origin: Option<String>,
    answer: Value,
}

/// Asks a gateway about the others. The `agreeing` ones have the page's list in their records.
pub(super) async fn ask_about_others(known: &GatewayTrouble, agreeing: &[String]) -> Report {
    let own = location().origin().unwrap_or_default();
    for origin in known.reporters(&own, topology::gateways(), agreeing) {
        let body = gateway_report(&origin, ANSWER_WITHIN).await.unwrap_or_default();
        let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
        if answer["gateways"].is_array() {
            return Report { origin: Some(if origin.is_empty() { own } else { origin }), answer };
        }
    }
    Report::default()
}

/// Returns what is known after the `answer` of a report. Where it says nothing about a gateway, the `reach` in that one's record counts.
/// Without either, what was known stays.
fn trouble_after(known: GatewayTrouble, answer: &Value, reach: &BTreeMap<String, bool>) -> GatewayTrouble {
    let Some(gateways) = answer["gateways"].as_array() else {
        let unknown = known.without_nodes.iter().filter(|origin| !reach.contains_key(*origin));
        let blind = reach.iter().filter(|(_, reaches_node)| !**reaches_node).map(|(origin, _)| origin);
        let reported_without_nodes = unknown.chain(blind).cloned().collect();
        return GatewayTrouble { is_asked: true, reported_without_nodes, ..known }.with_reach(reach);
    };

    let mut trouble = GatewayTrouble {
        is_asked: true,
        reported_without_nodes: Vec::new(),
        with_other_nodes: Vec::new(),
        dissenting: Vec::new(),
        ..known
    };
    for gateway in gateways {
        let Some(origin) = gateway["origin"].as_str() else { continue };
        if gateway["state"] == "no_node" || (gateway["state"] == "lost" && reach.get(origin) == Some(&false)) {
            trouble.reported_without_nodes.push(origin.to_owned());
        }

        // Gateways of earlier versions compare only positions.
        let agreement = gateway["machines"].as_str().or(gateway["nodes"].as_str());
        if matches!(agreement, Some("other_order" | "other_nodes")) {
            trouble.with_other_nodes.push(origin.to_owned());
            if gateway["sameKeys"] != true {
                trouble.dissenting.push(origin.to_owned());
            }
        }
    }
    trouble.with_reach(reach)
}

/// Keeps requests from the `dissenting` gateways. Other nodes may answer from now on, whose ids have to be known before one fails.
pub(super) fn go_around(dissenting: &[String], api: ApiService) {
    api.client().set_dissenting_gateways(dissenting);
    if !dissenting.is_empty() {
        spawn_local(api.perform_health_check());
    }
}

/// Returns whether neither a node answers, nor a gateway that would pass a check on to it. A load balancer or a captive portal may
/// answer for all, and so may a gateway with another list.
pub(super) fn reaches_only_intermediary(Operator { api, cluster, gateways, sources, .. }: Operator) -> bool {
    let last_check = |node: &NodeHandle| node.with_untracked(|node| node.checks.last().copied());
    sources.read().lack_witness(&gateways.read().dissenting)
        && cluster
            .nodes()
            .with(|nodes| fail_on_the_way(nodes.iter().map(last_check), api.client().gateway_sighted_at()))
}

/// Returns whether the last `checks` of all nodes have failed, and not at a gateway. One has last responded as itself at the
/// time `sighted_at`.
fn fail_on_the_way(checks: impl Iterator<Item = Option<Check>>, sighted_at: Option<Timestamp>) -> bool {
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

    /// Regression test: a node was "safe to stop" that the travellers of a gateway beyond a partition depended on.
    #[test]
    fn a_gateway_that_this_browser_does_not_see_hides_what_its_travellers_need_even_if_the_others_have_lost_it_too() {
        let (none, one) = (GatewayTrouble::default, || vec!["b".to_owned()]);
        let cases = [
            GatewayTrouble { unread: one(), ..none() },
            GatewayTrouble { blocked: one(), ..none() },
            GatewayTrouble { lost: one(), ..none() },
            none(),
        ];
        let answer = json!({ "gateways": [{ "origin": "b", "state": "lost" }] });
        assert_eq!(
            cases.map(|known| trouble_after(known, &answer, &BTreeMap::new()).hides_needs()),
            [true, true, true, false]
        );
    }

    /// Regression test: when a gateway with two nodes swapped was stopped, its record took 35 s from the outage of one of them.
    #[test]
    fn a_gateway_that_is_lost_goes_on_listing_other_nodes_until_one_has_restarted_or_changed_its_list() {
        let disputed = |reports: [(&str, &str, u64); 2]| {
            let trouble = reports.iter().fold(GatewayTrouble::default(), |before, (state, machines, edition)| {
                let answer = json!({ "gateways": [{ "origin": "b", "state": state, "machines": machines }] });
                let now = trouble_after(before.clone(), &answer, &BTreeMap::new());
                now.with_open_disputes(
                    &before,
                    &Report { origin: Some("a".into()), answer },
                    vec![Some(1), Some(*edition)],
                )
            });
            (trouble.with_other_nodes.len(), trouble.dissenting.len())
        };
        let swapped = ("up", "other_order", 1);
        assert_eq!(disputed([swapped, ("lost", "unknown", 1)]), (1, 1));
        assert_eq!(disputed([swapped, ("lost", "unknown", 2)]), (0, 0));
        assert_eq!(disputed([swapped, ("up", "unknown", 1)]), (0, 0));
        assert_eq!(disputed([("up", "same", 1), ("lost", "unknown", 1)]), (0, 0));
    }

    /// Regression test: the page's own gateway had two nodes swapped, and its record counted in full once it had died.
    #[test]
    fn a_reporter_that_is_lost_goes_on_differing_from_the_gateway_that_it_has_named() {
        for (machines, expected) in [("other_order", vec!["a"]), ("same", vec![])] {
            let of_a = json!({ "gateways": [{ "origin": "b", "state": "up", "machines": machines }] });
            let of_b = json!({ "gateways": [{ "origin": "a", "state": "lost" }, { "origin": "c", "state": "lost" }] });

            let mut trouble = GatewayTrouble::default();
            for (origin, answer) in [("a", of_a), ("b", of_b.clone()), ("b", of_b)] {
                trouble = trouble.after_report(&Report { origin: Some(origin.into()), answer }, &Records::default());
            }
            assert_eq!(trouble.dissenting, expected);
        }
    }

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

    /// Regression test: a cache kept the report, and a gateway that took bookings again "reached no node".
    #[test]
    fn the_record_of_a_gateway_outranks_a_report_that_it_reaches_no_node() {
        let answer = json!({ "gateways": [{ "origin": "b", "state": "no_node" }] });
        let trouble = trouble_after(GatewayTrouble::default(), &answer, &[("b".into(), true)].into());
        assert_eq!(trouble.without_nodes, [""; 0]);
        assert_eq!(
            trouble.with_reach(&[("b".into(), false)].into()).without_nodes,
            ["b"],
            "the record was the older one"
        );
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

    /// Regression test: the only node that the travellers of such a gateway had was "safe to stop".
    #[test]
    fn a_gateway_with_other_nodes_hides_what_its_travellers_need_and_dissents_unless_its_keys_mean_the_same_machines() {
        for has_same_keys in [false, true] {
            let answer =
                json!({ "gateways": [{ "origin": "b", "machines": "other_nodes", "sameKeys": has_same_keys }] });
            let trouble = trouble_after(GatewayTrouble::default(), &answer, &BTreeMap::new());
            assert_eq!((trouble.hides_needs(), trouble.dissenting.is_empty()), (true, has_same_keys));
        }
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
