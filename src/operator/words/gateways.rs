//! What the gateways add to the situation of the nodes.

use monitor::{GatewayAlert, Status};

use super::{enumerate, gateways_lost, host, hosts, machine_name};
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::situation;
use crate::i18n::template::Counted;
use crate::operator::gateways::GatewayTrouble;
use crate::operator::severity::Severity;

/// One kind of trouble of the gateways, and what to do about it.
#[derive(Clone, Debug, PartialEq)]
pub struct GatewayLine {
    pub cause: String,
    pub remedy: &'static str,
    /// It may be the cause of the nodes' problems, and so is dealt with before them.
    pub comes_first: bool,
}

impl GatewayTrouble {
    /// Returns a line for each kind, the gravest first. There are none while nothing can be reached, because the cause may be this
    /// device.
    pub fn lines(&self, status: &Status) -> Vec<GatewayLine> {
        let text = maintenance();
        let nodes = Severity::of(status);
        if nodes == Severity::Offline {
            return Vec::new();
        }

        let reaches_node = nodes != Severity::Unreachable;
        let records = if self.are_records_unreadable {
            reaches_node.then(|| text.records_unreadable.to_owned())
        } else {
            say(text.gateways_withholding, &self.withholding())
        };
        let others = [
            (say(text.gateways_full, &self.full), text.full_advice),
            (gateways_lost(&self.lost), situation().gateway_advice),
            (say(text.gateways_without_nodes, &self.without_nodes).filter(|_| reaches_node), text.no_node_advice),
            (say(text.gateways_blocked, &self.blocked), text.new_tab_advice),
            (records, text.records_advice),
            (self.problems_elsewhere(), text.site_list_advice),
            (say(text.gateways_refusing, &self.refusing), text.refusing_advice),
        ];
        let line =
            |cause: Option<String>, remedy, comes_first| Some(GatewayLine { cause: cause?, remedy, comes_first });
        let lists = line(say(text.gateways_with_other_nodes, &self.with_other_nodes), text.same_nodes_advice, true);
        lists.into_iter().chain(others.into_iter().filter_map(|(cause, remedy)| line(cause, remedy, false))).collect()
    }

    /// Returns the cause that is the title of the summary; `None` if the nodes have one.
    pub fn headline(&self, status: &Status) -> Option<String> {
        if !self.is_the_only_trouble(status) {
            return None;
        }
        self.lines(status).into_iter().next().map(|line| line.cause)
    }

    /// Returns what they add to the summary of the nodes, which needs no remedy of its own.
    pub fn remarks(&self, status: &Status) -> Vec<String> {
        if Severity::of(status) == Severity::Offline {
            return Vec::new();
        }

        // Another list explains that a gateway has few nodes.
        let mut with_few_nodes = self.with_few_nodes.clone();
        with_few_nodes.retain(|origin| !self.with_other_nodes.contains(origin));
        // That a gateway reaches no node says as much.
        let stopped = hosts(self.stopped.as_slice()).filter(|_| self.without_nodes != self.stopped.as_slice());
        let remarks = [
            say(maintenance().gateways_with_few_nodes, &with_few_nodes).filter(|_| !status.bottleneck().is_empty()),
            stopped.map(|host| record().stopped_at_gateway.fill([&host])),
            (!self.dissenting.is_empty()).then(|| maintenance().may_confuse_nodes.to_owned()),
        ];
        remarks.into_iter().flatten().collect()
    }

    /// Returns all that is said about them except the remedies; `None` if there is nothing.
    pub fn sentence(&self, status: &Status) -> Option<String> {
        let causes = self.lines(status).into_iter().map(|line| line.cause);
        let sentences: Vec<String> = causes.chain(self.remarks(status)).collect();
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    fn problems_elsewhere(&self) -> Option<String> {
        let names = enumerate(&self.troubled_elsewhere, |id| machine_name(id))?;
        Some(maintenance().troubled_elsewhere.of(self.troubled_elsewhere.len()).fill([&names]))
    }

    /// Returns whether travellers may fail at a gateway without this page hearing of it.
    pub fn may_hide_failures(&self) -> bool {
        self.lacks_record() || !self.full.is_empty() || !self.refusing.is_empty()
    }

    fn lacks_record(&self) -> bool {
        self.are_records_unreadable || !self.withholding().is_empty() || !self.blocked.is_empty()
    }

    /// Returns whether there is any besides refused pages. Anybody can bring those about, so they must displace nothing.
    pub fn is_certain(&self) -> bool {
        let lists = [&self.lost, &self.without_nodes, &self.with_other_nodes, &self.troubled_elsewhere, &self.full];
        lists.iter().any(|list| !list.is_empty()) || self.lacks_record()
    }

    /// Returns whether they are all that is wrong. A full one answers this page in place of the nodes.
    pub fn is_the_only_trouble(&self, status: &Status) -> bool {
        let refuses_pages = !self.refusing.is_empty() && status.nodes.iter().all(|node| node.maintenance.is_none());
        let hides_nodes =
            !self.full.is_empty() && status.is_intercepted && status.problems.is_empty() && !status.stops_recur;
        let of_nodes = if self.full.is_empty() { Severity::of(status) } else { Severity::apart_from_unserved(status) };
        (self.is_certain() || refuses_pages) && (of_nodes == Severity::Ok || hides_nodes)
    }

    /// Returns how grave the situation of nodes and gateways together is.
    pub fn severity(&self, status: &Status) -> Severity {
        if !self.is_the_only_trouble(status) {
            return Severity::of(status);
        }
        if self.with_other_nodes.is_empty() { Severity::Degraded } else { Severity::Misconfigured }
    }
}

/// Returns the text of a notification about gateways. The records of those `without_nodes` say that they reach none.
pub(crate) fn gateway_alert_text(alert: &GatewayAlert, without_nodes: &[String]) -> String {
    let text = maintenance();
    let (blind, missed): (Vec<String>, Vec<String>) =
        alert.began.iter().cloned().partition(|origin| without_nodes.contains(origin));

    let mut sentences = Vec::new();
    for origin in &missed {
        sentences.push(format!("{}. {}", text.gateway_is_out.fill([host(origin)]), text.missed_gateway_advice));
    }
    sentences.extend(say(text.gateways_without_nodes, &blind).map(|cause| format!("{cause} {}", text.no_node_advice)));
    for origin in &alert.ended {
        sentences.push(problems().resolved.fill([&text.gateway_was_out.fill([host(origin)])]));
    }
    sentences.join(" ")
}

fn say(words: Counted<1>, origins: &[String]) -> Option<String> {
    Some(words.of(origins.len()).fill([&hosts(origins)?]))
}

#[cfg(test)]
mod tests {
    use monitor::Bookings;

    use super::*;
    use crate::operator::examples::{changed, english, failing_bookings, intercepted, offline, well, with_dead};
    use crate::operator::words::summary::explanation;

    /// Returns each line with its remedy.
    fn lines(trouble: &GatewayTrouble, status: &Status) -> String {
        english(|| trouble.lines(status).iter().map(|line| format!("{} {}", line.cause, line.remedy)).collect())
    }

    fn every_trouble() -> GatewayTrouble {
        GatewayTrouble {
            is_asked: true,
            lost: vec!["https://a".into(), "https://b".into()],
            without_nodes: vec!["https://c".into()],
            with_other_nodes: vec!["https://d".into()],
            are_records_unreadable: true,
            unread: vec!["https://e".into()],
            ..GatewayTrouble::default()
        }
    }

    #[test]
    fn an_alert_names_each_gateway_with_its_remedy_or_its_all_clear() {
        let alert =
            GatewayAlert { began: vec!["https://a".into(), "https://b".into()], ended: vec!["https://c".into()] };
        assert_eq!(
            english(|| gateway_alert_text(&alert, &["https://b".into(), "https://c".into()])),
            "Gateway a fails its checks. Check its machine, its certificate, and its network to the nodes and the other gateways. \
             Gateway b reaches no node. Check the list of nodes there, and the network to them. \
             Resolved: Gateway c failed its checks."
        );
    }

    #[test]
    fn a_gateway_with_few_nodes_is_named_only_if_that_lowers_the_margin() {
        let trouble = GatewayTrouble { with_few_nodes: vec!["https://b".into()], ..GatewayTrouble::default() };
        let sentences = [well(3), with_dead(3, &[0])].map(|mut status| {
            status.relied_on = [[2].into()].into();
            english(|| trouble.sentence(&status).unwrap_or_default())
        });
        assert_eq!(sentences, ["Gateway b has trouble with some nodes: read its log.", ""]);
    }

    #[test]
    fn a_shorter_list_confuses_no_nodes_and_is_corrected_before_other_trouble() {
        let shorter = GatewayTrouble { with_other_nodes: vec!["https://b".into()], ..GatewayTrouble::default() };
        let swapped = GatewayTrouble { dissenting: vec!["https://b".into()], ..shorter.clone() };
        assert_eq!(
            [&shorter, &swapped].map(|trouble| english(|| trouble.remarks(&well(3)).concat())),
            ["", "This page may take one node for another."]
        );
        assert_eq!(
            lines(&shorter, &failing_bookings()),
            "Gateway b lists the nodes differently. Give all gateways the same nodes, in the same order."
        );
        assert!(shorter.lines(&failing_bookings())[0].comes_first);
    }

    /// Regression test: the page said that everything was working, while bookings failed at that gateway.
    #[test]
    fn a_gateway_that_withholds_its_record_is_named_although_the_others_give_theirs() {
        let trouble = GatewayTrouble { unread: vec!["https://b".into()], ..GatewayTrouble::default() };
        let sentence = english(|| trouble.sentence(&well(3)).unwrap_or_default());
        assert_eq!(sentence, "The record of gateway b cannot be loaded.");
        assert!(trouble.is_the_only_trouble(&well(3)) && trouble.may_hide_failures());

        let lost = GatewayTrouble { lost: trouble.unread.clone(), ..trouble };
        assert_eq!(english(|| lost.sentence(&well(3)).unwrap_or_default()), "Gateway b cannot be reached.");
    }

    /// Regression test: the page said that everything was working, while all bookings failed at a new gateway.
    #[test]
    fn a_gateway_or_a_troubled_node_that_this_page_cannot_see_is_named_with_the_way_to_see_it() {
        let blocked = GatewayTrouble { blocked: vec!["https://b".into()], ..GatewayTrouble::default() };
        let omitted = GatewayTrouble { troubled_elsewhere: vec!["/node/2".into()], ..GatewayTrouble::default() };
        assert!(blocked.is_the_only_trouble(&well(3)) && omitted.is_the_only_trouble(&well(2)));

        assert_eq!(
            [blocked, omitted].map(|trouble| lines(&trouble, &well(3))),
            [
                "This page does not see the new gateway b. \
                 To see whether bookings succeed there, open this page in a new tab.",
                "A problem concerns /node/2, which this browser’s list lacks. \
                 To see what to do, complete the list in the settings."
            ]
        );
    }

    /// Regression test: only the nodes were named, as "not responding normally", and nothing was advised.
    #[test]
    fn a_full_gateway_is_the_situation_also_if_it_answers_in_place_of_the_nodes() {
        let trouble = GatewayTrouble { full: vec!["https://b".into()], ..GatewayTrouble::default() };
        assert_eq!(
            [well(3), intercepted(), with_dead(3, &[2])].map(|status| trouble.is_the_only_trouble(&status)),
            [true, true, false]
        );
        assert_eq!(
            lines(&trouble, &well(3)),
            "Gateway b is full, and turns visitors away. \
             Find “refused with 503” in the gateway’s log, which says what to change."
        );
    }

    #[test]
    fn a_gateway_that_refuses_pages_is_the_situation_without_a_word_that_bookings_continue() {
        let trouble = GatewayTrouble { refusing: vec!["https://b".into()], ..GatewayTrouble::default() };
        assert!(trouble.is_the_only_trouble(&well(3)) && trouble.may_hide_failures());
        assert_eq!(
            lines(&trouble, &well(3)),
            "Gateway b refuses pages from an unlisted address, and nobody books there. \
             Find “Refused a page” in the gateway’s log. If that address is yours, add it to --origin."
        );
    }

    #[test]
    fn refused_pages_explain_the_doubt_that_they_cause_and_only_a_full_gateway_that_no_node_has_served_travellers() {
        let turned_away =
            changed(well(3), |status| (status.bookings, status.unserved.by_gateway) = (Bookings::Unknown, true));
        let unserved =
            changed(well(3), |status| (status.bookings, status.unserved.by_nodes) = (Bookings::Unknown, true));
        let b = || vec!["https://b".to_owned()];
        let troubles = [
            GatewayTrouble { refusing: b(), ..GatewayTrouble::default() },
            GatewayTrouble { full: b(), ..GatewayTrouble::default() },
            GatewayTrouble { lost: b(), ..GatewayTrouble::default() },
        ];
        assert!(troubles[0].is_the_only_trouble(&turned_away));
        assert_eq!(troubles.map(|trouble| trouble.is_the_only_trouble(&unserved)), [false, true, false]);
    }

    #[test]
    fn refused_pages_have_their_line_beside_a_dead_node_and_nothing_else_is_said_about_travellers() {
        let trouble = GatewayTrouble { refusing: vec!["https://b".into()], ..GatewayTrouble::default() };
        let status = changed(with_dead(3, &[2]), |status| {
            (status.bookings, status.unserved.by_gateway) = (Bookings::Unknown, true)
        });
        assert_eq!(lines(&trouble, &status), lines(&trouble, &well(3)));
        assert_eq!(english(|| explanation(&status)), "Bookings cannot be confirmed. Do not stop nodes 0 and 1.");
    }

    #[test]
    fn refused_pages_displace_neither_a_maintenance_nor_other_advice() {
        let trouble = GatewayTrouble { refusing: vec!["https://b".into()], ..GatewayTrouble::default() };
        let mut planned = well(3);
        planned.nodes[2].maintenance = Some(crate::api_service::failover::Maintenance::OutOfService);
        assert!(!trouble.is_the_only_trouble(&planned) && !trouble.is_certain());

        let blocked = GatewayTrouble { blocked: vec!["https://c".into()], ..trouble };
        assert_eq!(blocked.lines(&well(3))[0].remedy, maintenance().new_tab_advice);
    }

    #[test]
    fn the_one_gateway_at_which_bookings_have_stopped_is_named_once() {
        let trouble = GatewayTrouble { stopped: Some("https://b".into()), ..GatewayTrouble::default() };
        let blind = GatewayTrouble { without_nodes: vec!["https://b".into()], ..trouble.clone() };
        assert_eq!(
            [trouble, blind].map(|trouble| english(|| trouble.sentence(&failing_bookings()).unwrap_or_default())),
            ["Bookings have stopped at gateway b.", "Gateway b reaches no node."]
        );
    }

    #[test]
    fn gateways_are_not_blamed_for_dead_nodes_or_for_the_network_of_this_device() {
        let sentence = |status| english(|| every_trouble().sentence(&status).unwrap_or_default());
        assert_eq!(
            sentence(well(3)),
            "Gateway d lists the nodes differently. Gateways a and b cannot be reached. Gateway c reaches no node. \
             The gateways’ record cannot be loaded."
        );
        assert_eq!(
            sentence(with_dead(3, &[0, 1, 2])),
            "Gateway d lists the nodes differently. Gateways a and b cannot be reached."
        );
        assert_eq!(sentence(offline(true)), "");
        assert_eq!(GatewayTrouble::default().sentence(&well(3)), None);
    }

    #[test]
    fn each_trouble_of_the_gateways_has_its_remedy_also_beside_a_dead_node() {
        let text = maintenance();
        for status in [well(3), with_dead(3, &[2])] {
            assert_eq!(
                Vec::from_iter(every_trouble().lines(&status).iter().map(|line| line.remedy)),
                [text.same_nodes_advice, situation().gateway_advice, text.no_node_advice, text.records_advice]
            );
        }
    }

    #[test]
    fn any_trouble_of_a_gateway_is_the_situation_while_the_nodes_are_well() {
        let (none, one) = (GatewayTrouble::default, || vec!["https://a".to_owned()]);
        let cases = [
            (none(), Severity::Ok),
            (GatewayTrouble { lost: one(), ..none() }, Severity::Degraded),
            (GatewayTrouble { without_nodes: one(), ..none() }, Severity::Degraded),
            (GatewayTrouble { are_records_unreadable: true, ..none() }, Severity::Degraded),
            (GatewayTrouble { with_other_nodes: one(), ..none() }, Severity::Misconfigured),
        ];
        for (trouble, expected) in cases {
            assert_eq!(
                [well(3), with_dead(3, &[1, 2])].map(|status| trouble.severity(&status)),
                [expected, Severity::Stopped]
            );
        }
    }
}
