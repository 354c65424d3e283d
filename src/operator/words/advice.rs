//! The monitor's advice in words: a line for each problem, with its remedy.

use monitor::{Advice, Contact, Fault, Remedy, Status, Subject};

use super::summary::statement;
use super::with_article;
use crate::i18n::problems::{problems, remedies};
use crate::i18n::record::record;
use crate::i18n::situation::situation;
use crate::operator::severity::Severity;

/// While no node answers, there is no witness who could tell dead nodes from a broken way to them.
static WITHOUT_WITNESS: [Advice; 1] = [Advice { remedy: Remedy::Unknown, nodes: Vec::new(), problems: Vec::new() }];

/// Returns the advice to display. While the site does not answer either, there is none, because the cause may be this device.
pub fn shown(status: &Status) -> &[Advice] {
    match Severity::of(status) {
        Severity::Unreachable if status.nodes.iter().any(|node| node.contact == Contact::Lost) => &WITHOUT_WITNESS,
        Severity::Offline | Severity::Unreachable => &[],
        _ => &status.advice,
    }
}

/// Returns what a line is about; `None` if the title says it.
pub fn cause(advice: &Advice, status: &Status) -> Option<String> {
    let problem = advice.problems.first()?;
    match problem.fault {
        Fault::Stopped => None,
        Fault::FailingBookings { attempts } => Some(record().failed_in_a_row.number(attempts.into())),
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

    match advice.remedy {
        Remedy::Wait => text.wait.to_owned(),
        Remedy::Stop => text.stop.fill([&nodes]),
        Remedy::Start if count == 0 => problems().unlisted_advice.to_owned(),
        Remedy::Start => problems().start.fill([&nodes]),
        Remedy::Restart => text.restart.fill([&nodes]),
        Remedy::ReadLog if count == 0 => problems().see_logs.to_owned(),
        Remedy::ReadLog => text.read_log.of(count).fill([&nodes]),
        Remedy::Unknown if count == 0 && status.answering() == 0 => text.find_nodes.to_owned(),
        Remedy::Unknown if count == 0 => text.find_cause.to_owned(),
        Remedy::Unknown => text.find_cause_of.fill([&nodes]),
        Remedy::CorrectList => text.correct_list.to_owned(),
        Remedy::RepairLink => match problem.map(|problem| (problem.key.subject(), problem.fault)) {
            Some((Subject::Node(node), Fault::CutOff)) if count == 1 && !status.cut_off_from(node).is_empty() => {
                text.repair_links.fill([&nodes, &with_article(&status.cut_off_from(node))])
            }
            Some((_, Fault::Unreachable { .. } | Fault::UnreachableLeader)) => text.repair_way.fill([&nodes]),
            Some((Subject::Link(..), _)) => text.repair_link.fill([&nodes]),
            _ => situation().check_network.to_owned(),
        },
    }
}
