//! The monitor's advice in words: a line for each problem, with its remedy.

use monitor::{Advice, Fault, Remedy, Status, Subject};

use super::summary::statement;
use super::with_article;
use crate::i18n::problems::{problems, remedies};
use crate::i18n::record::record;
use crate::operator::severity::Severity;

/// Returns the advice to display. While not even the site answers, there is none, because the cause may be this device.
pub fn shown(status: &Status) -> &[Advice] {
    if Severity::of(status) == Severity::Offline { &[] } else { &status.advice }
}

/// Returns what a line is about; `None` if the title says it.
pub fn cause(advice: &Advice, status: &Status) -> Option<String> {
    let problem = advice.problems.first()?;
    match problem.fault {
        Fault::Stopped => None,
        Fault::FailingBookings { attempts: 0, .. } => None,
        Fault::FailingBookings { attempts, .. } => Some(record().failed_in_a_row.number(attempts.into())),
        _ if is_in_title(status) => None,
        fault => Some(statement(fault, &advice.nodes) + "."),
    }
}

/// Returns whether the title names what is wrong with the nodes, which it does if that is one thing and people can book.
pub fn is_in_title(status: &Status) -> bool {
    status.advice.len() <= 1 && !status.problems.iter().any(|problem| problem.key.is_of_bookings())
}

/// Returns the remedies for the problems of one node.
pub fn remedies_of(node: usize, status: &Status) -> Vec<String> {
    let concerning = shown(status).iter().filter(|advice| advice.nodes.contains(&node));
    concerning.map(|advice| remedy(advice, status)).collect()
}

/// Returns what to do, as a sentence that can stand alone.
pub fn remedy(advice: &Advice, status: &Status) -> String {
    let text = remedies();
    let nodes = with_article(&advice.nodes);
    let count = advice.nodes.len();
    let problem = advice.problems.first();
    let is_of_other_cluster = problem.is_some_and(|problem| problem.fault == Fault::OtherCluster);

    match advice.remedy {
        Remedy::Wait => text.wait.to_owned(),
        Remedy::Stop => text.stop.fill([&nodes]),
        Remedy::Start if count == 0 => problems().unlisted_advice.to_owned(),
        Remedy::Start => problems().start.fill([&nodes]),
        Remedy::Restart => text.restart.fill([&nodes]),
        Remedy::ReadLog if count == 0 => problems().see_logs.to_owned(),
        Remedy::ReadLog if problem.is_some_and(|problem| problem.fault == Fault::CutOff) => {
            text.read_logs_with_leader.fill([&nodes])
        }
        Remedy::ReadLog => text.read_log.of(count).fill([&nodes]),
        Remedy::Unknown if count == 0 && status.answering() == 0 => text.find_nodes.to_owned(),
        Remedy::Unknown if count == 0 => text.find_cause.to_owned(),
        Remedy::Unknown => text.find_cause_of.fill([&nodes]),
        Remedy::CorrectList if status.is_outsider && is_of_other_cluster => text.correct_list_or_follow.to_owned(),
        Remedy::CorrectList => text.correct_list.to_owned(),
        Remedy::RepairLink => match problem.map(|problem| (problem.key.subject(), problem.fault)) {
            Some((Subject::Node(node), Fault::CutOff)) if count == 1 && !status.cut_off_from(node).is_empty() => {
                text.repair_links.fill([&nodes, &with_article(&status.cut_off_from(node))])
            }
            Some((_, fault)) if fault.is_unreachable() => text.repair_way.fill([&nodes]),
            Some((_, Fault::FailingCalls(_))) => text.repair_way.fill([&nodes]),
            Some((_, Fault::FailingBookings { .. })) => text.repair_gateway.to_owned(),
            None if status.answering() == 0 && count > 0 => text.repair_own_way.to_owned(),
            None if status.answering() == 0 => text.repair_own_gateway.to_owned(),
            None if count == 0 => text.repair_gateway.to_owned(),
            Some((Subject::Link(..), _)) => text.repair_link.fill([&nodes]),
            _ => text.repair_network.to_owned(),
        },
    }
}

#[cfg(test)]
mod tests {
    use monitor::{FailsAt, Key, Sight};

    use super::*;
    use crate::operator::examples::{changed, english, failing_bookings, with_dead, with_problems};

    fn lines(status: &Status) -> Vec<String> {
        let line =
            |advice| english(|| format!("{}|{}", cause(advice, status).unwrap_or_default(), remedy(advice, status)));
        shown(status).iter().map(line).collect()
    }

    #[test]
    fn a_line_names_its_cause_unless_the_title_does() {
        assert_eq!(lines(&with_dead(3, &[2])), ["|Start node 2."]);
        assert_eq!(lines(&with_dead(3, &[1, 2])), ["Nodes 1 and 2 are down.|Start nodes 1 and 2."]);
        assert_eq!(
            lines(&failing_bookings()),
            ["7 attempts in a row have failed.|Look at the logs of the nodes, then check their network."]
        );

        let stopped = with_problems(&[(Key::Stopped, Fault::Stopped, Remedy::Wait)]);
        assert_eq!(lines(&stopped), ["|Wait a few seconds: bookings may be about to resume."]);
    }

    #[test]
    fn a_stop_at_the_gateway_of_the_travellers_has_its_own_remedy_and_no_count_unless_that_is_known() {
        let fault = Fault::FailingBookings { attempts: 0, at: FailsAt::Gateway };
        assert_eq!(
            lines(&with_problems(&[(Key::FailingBookings, fault, Remedy::RepairLink)])),
            ["|Check the network between the travellers’ gateway and the nodes, or send them to another gateway."]
        );
    }

    #[test]
    fn each_of_several_problems_has_a_line_and_a_node_has_only_its_own_remedies() {
        let status = with_problems(&[
            (Key::Absent(0), Fault::Down(None), Remedy::Restart),
            (Key::Lagging(2), Fault::Lagging { entries: 40 }, Remedy::ReadLog),
        ]);
        assert_eq!(
            lines(&status),
            [
                "Node 0 is down.|Restart node 0.",
                "Node 2 is lagging behind.|Read the log of node 2, then check its network."
            ]
        );

        let own = [0, 1, 2].map(|node| english(|| remedies_of(node, &status).concat()));
        assert_eq!(own, ["Restart node 0.", "", "Read the log of node 2, then check its network."]);
    }

    #[test]
    fn no_node_is_blamed_while_none_answers() {
        let dead = with_dead(3, &[0, 1, 2]);
        assert_eq!(lines(&dead), ["|Check that the nodes are running, then their logs and the network to them."]);
        assert_eq!(lines(&changed(dead, |status| status.sight = Sight::Offline { has_network: true })), [""; 0]);
    }

    #[test]
    fn advice_about_a_gateway_names_that_of_the_page_while_no_node_answers_and_otherwise_that_of_the_travellers() {
        let advice = Advice { remedy: Remedy::RepairLink, nodes: Vec::new(), problems: Vec::new() };
        let [own, other] = [&[0, 1, 2][..], &[]].map(|dead| english(|| remedy(&advice, &with_dead(3, dead))));
        assert!(own.contains("this page’s gateway") && other.contains("the travellers’ gateway"), "{own} {other}");
    }

    #[test]
    fn a_page_that_alone_reaches_no_node_is_told_that_others_book() {
        let advice = Advice { remedy: Remedy::RepairLink, nodes: vec![0, 1, 2], problems: Vec::new() };
        assert_eq!(
            english(|| remedy(&advice, &with_dead(3, &[0, 1, 2]))),
            "Others have booked since. Check the network from this page to the nodes, and the timeout in the settings."
        );
    }

    #[test]
    fn a_remedy_says_where_to_apply_it() {
        let link = Fault::LinkCut { is_one_way: false };
        let cases = [
            (Key::Absent(1), Fault::UnreachableLeader, Remedy::Stop, "Stop node 1, or open its ports."),
            (Key::Absent(1), Fault::Down(None), Remedy::Unknown, "Look at the log and the network of node 1 before"),
            (Key::Stopped, Fault::Stopped, Remedy::Unknown, "The cause is unknown"),
            (Key::UnlistedDown, Fault::UnlistedDown { count: 1 }, Remedy::Start, "Start the missing members"),
            (Key::Absent(1), Fault::UnreachableLeader, Remedy::RepairLink, "Check the network on the way to node 1"),
            (Key::Link(0, 2), link, Remedy::RepairLink, "Check the network between nodes 0 and 2."),
            (Key::CutOff(1), Fault::CutOff, Remedy::RepairLink, "Check the network between the nodes, then"),
            (Key::Misconfigured(1), Fault::OtherCluster, Remedy::CorrectList, "Correct the list of nodes."),
        ];
        let first = |status: Status| english(|| remedy(&status.advice[0], &status));
        for (key, fault, remedy, expected) in cases {
            let words = first(with_problems(&[(key, fault, remedy)]));
            assert!(words.starts_with(expected), "{words}");
        }

        let known = [(Key::CutOff(1), Fault::CutOff, Remedy::RepairLink), (Key::Link(1, 2), link, Remedy::RepairLink)];
        assert_eq!(first(with_problems(&known)), "Check the network between node 1 and node 2, then their logs.");
    }

    #[test]
    fn another_cluster_may_be_a_new_one_only_if_it_has_taken_the_place_of_the_old() {
        for is_outsider in [false, true] {
            let status = with_problems(&[(Key::Misconfigured(1), Fault::OtherCluster, Remedy::CorrectList)]);
            let status = changed(status, |status| status.is_outsider = is_outsider);
            assert_eq!(english(|| remedy(&status.advice[0], &status)).contains("“Use this cluster”"), is_outsider);
        }
    }
}
