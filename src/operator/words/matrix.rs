//! The wording of `/cluster`.

use super::with_article;
use crate::i18n::cluster::{ClusterText, cluster};
use crate::i18n::situation::situation;
use crate::i18n::template::capitalised;
use crate::operator::finding::{Finding, Party};
use crate::operator::matrix::{Opinion, PeerState, ReportStatus, Source};
use crate::words::node_name;

/// Returns a finding as a sentence.
pub fn sentence(finding: &Finding, nodes: usize) -> String {
    let text = cluster();
    let the = |index: usize| with_article(&[index]);
    match finding {
        Finding::Agree { faulty } if faulty.is_empty() && nodes == 1 => text.alone.to_owned(),
        Finding::Agree { faulty } if faulty.is_empty() => text.agree.to_owned(),
        Finding::Agree { faulty } => text.agree_without.of(faulty.len()).fill([&with_article(faulty)]),
        Finding::Unreachable { nodes } => text.unreachable.of(nodes.len()).fill([&with_article(nodes)]),
        Finding::Waiting { about } if about.is_empty() || about.len() == nodes => text.waiting.to_owned(),
        Finding::Waiting { about } => text.waiting_about.fill([&with_article(about)]),
        Finding::Untold => text.untold.to_owned(),
        Finding::Cut { from: Party::Browser, to, .. } => text.cut_browser.fill([&the(*to)]),
        Finding::Cut { from: Party::Node(from), to, back: true } => text.cut.fill([&the(*from), &the(*to)]),
        Finding::Cut { from: Party::Node(from), to, back: false } => text.cut_both.fill([&the(*from), &the(*to)]),
        Finding::Split { majority, others } => {
            let apart: Vec<String> = others.iter().map(|part| with_article(part)).collect();
            let one = apart.len() == 1 && others.iter().all(|part| part.len() == 1);
            let words = text.split.of(if one { 1 } else { 2 });
            words.fill([&with_article(majority), &apart.join(situation().and)])
        }
        Finding::TwoLeaders { leader, term, deposed, old_term } => {
            let deposed = node_name(*deposed);
            text.two_leaders.fill([&the(*leader), &term.to_string(), &deposed, &old_term.to_string()])
        }
        Finding::Foreign { nodes } => text.foreign.of(nodes.len()).fill([&with_article(nodes)]),
        Finding::SameNode { first, again } => text.same_node.fill([&the(*first), &the(*again)]),
        Finding::NoQuorum { together, needed, .. } if together >= needed => text.no_quorum_reported.to_owned(),
        Finding::NoQuorum { together: 0 | 1, needed, size } => {
            text.no_quorum_each_alone.fill([&needed.to_string(), &size.to_string()])
        }
        Finding::NoQuorum { together, needed, size } => {
            text.no_quorum.fill([needed, size, together].map(usize::to_string).each_ref().map(String::as_str))
        }
    }
}

/// Returns the findings as sentences. A connection that is cut in both directions yields one.
pub(crate) fn sentences(findings: &[Finding], nodes: usize) -> Vec<String> {
    let mut sentences = Vec::new();
    for (place, finding) in findings.iter().enumerate() {
        let words = sentence(finding, nodes);
        let is_other_way = matches!(finding, Finding::Cut { from: Party::Node(from), to, back: false } if from > to);
        if place == 0 || (!sentences.contains(&words) && !is_other_way) {
            sentences.push(words);
        }
    }
    sentences
}

/// Returns the word for an opinion.
pub const fn state(text: &ClusterText, state: PeerState) -> &'static str {
    match state {
        PeerState::Correct => text.correct,
        PeerState::Suspect => text.missed,
        PeerState::Faulty => text.faulty,
        PeerState::Unknown => text.unknown,
    }
}

/// Returns how an opinion was obtained; `None` while nothing is known.
pub fn source(opinion: &Opinion) -> Option<String> {
    let text = cluster();
    Some(match opinion.source? {
        Source::Tested => text.tested.to_owned(),
        Source::Heard(Some(from)) => text.heard_from.fill([&crate::words::node_label(from)]),
        Source::Heard(None) => text.heard.to_owned(),
    })
}

/// Returns why a node provides no opinions at present; `None` if it does.
pub const fn no_witness(text: &ClusterText, report_status: ReportStatus) -> Option<&'static str> {
    match report_status {
        ReportStatus::Received => None,
        ReportStatus::NotAsked => Some(text.not_asked),
        ReportStatus::Unsupported => Some(text.no_view),
        ReportStatus::Unreadable => Some(text.unreadable),
        ReportStatus::Silent => Some(text.silent),
    }
}

/// Returns a column heading such as "Node 0".
pub fn heading(index: usize) -> String {
    capitalised(&node_name(index))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    fn plain(finding: &Finding) -> String {
        sentence(finding, 5).replace('\u{a0}', " ")
    }

    #[test]
    fn a_split_names_both_sides() {
        let split = Finding::Split { majority: vec![0, 1, 2], others: vec![vec![3, 4]] };
        assert_eq!(
            speaking(Lang::En, || plain(&split)),
            "Network partition: nodes 0, 1 and 2 have the majority; nodes 3 and 4 are isolated."
        );
        let split = Finding::Split { majority: vec![0, 1], others: vec![vec![2]] };
        assert_eq!(
            speaking(Lang::Fr, || plain(&split)),
            "Partition réseau : les nœuds 0 et 1 ont la majorité, le nœud 2 est isolé."
        );
    }

    #[test]
    fn a_cut_names_its_direction_and_one_in_both_is_said_once() {
        let cut = |from, to, back| Finding::Cut { from: Party::Node(from), to, back };
        assert_eq!(speaking(Lang::En, || plain(&cut(2, 0, true))), "One-way link failure: node 2 cannot reach node 0.");
        let findings = vec![cut(0, 1, false), cut(1, 0, false)];
        assert_eq!(speaking(Lang::En, || sentences(&findings, 3)).len(), 1);
    }

    #[test]
    fn a_deposed_leader_is_named_with_its_term() {
        let two = Finding::TwoLeaders { leader: 0, term: 8, deposed: 2, old_term: 7 };
        assert_eq!(
            speaking(Lang::En, || plain(&two)),
            "Two nodes claim to be leader: node 0 for term 8, node 2 for the outdated term 7."
        );
    }

    #[test]
    fn every_finding_has_a_sentence_of_its_own_in_each_language() {
        let findings = [
            Finding::Agree { faulty: vec![] },
            Finding::Agree { faulty: vec![1] },
            Finding::Agree { faulty: vec![1, 2] },
            Finding::Unreachable { nodes: vec![1] },
            Finding::Unreachable { nodes: vec![1, 2] },
            Finding::Waiting { about: vec![] },
            Finding::Waiting { about: vec![3] },
            Finding::Untold,
            Finding::Cut { from: Party::Browser, to: 1, back: false },
            Finding::Cut { from: Party::Node(0), to: 1, back: true },
            Finding::Cut { from: Party::Node(0), to: 1, back: false },
            Finding::Split { majority: vec![0, 1, 2], others: vec![vec![3], vec![4]] },
            Finding::TwoLeaders { leader: 0, term: 2, deposed: 1, old_term: 1 },
            Finding::Foreign { nodes: vec![4] },
            Finding::SameNode { first: 0, again: 4 },
            Finding::NoQuorum { together: 2, needed: 3, size: 5 },
            Finding::NoQuorum { together: 1, needed: 3, size: 5 },
            Finding::NoQuorum { together: 5, needed: 3, size: 5 },
        ];
        let mut seen = Vec::new();
        for finding in &findings {
            for lang in [Lang::Fr, Lang::En] {
                let words = speaking(lang, || plain(finding));
                assert!(words.ends_with('.') && !seen.contains(&words), "{words}");
                seen.push(words);
            }
        }
    }
}
