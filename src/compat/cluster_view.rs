//! The handle with which programs follow the reports of the nodes, and the wording of a [`Verdict`].

use std::sync::Arc;

use leptos::prelude::*;
use monitor::MOST_ASKED;

use super::situation::opinion::{OpinionMatrix, ReportStatus};
use super::situation::store::SituationStore;
use super::situation::verdict::Verdict;
pub use crate::components::situation_box::{SituationBox, SituationBoxProps};
use crate::operator::reports;

pub mod watch {
    pub use super::{Watch, use_watch};

    /// Maximum number of nodes to ask.
    pub const WATCHED: usize = monitor::MOST_ASKED;
}

pub mod words {
    use super::Verdict;
    use crate::i18n::cluster::cluster;
    use crate::operator::words::matrix::sentences;
    pub use crate::operator::words::matrix::{heading, no_witness, sentence, source, state};

    /// Returns all findings except the first as sentences.
    pub fn others(verdict: &Verdict, nodes: usize) -> Vec<String> {
        sentences(&verdict.findings, nodes).into_iter().skip(1).collect()
    }

    /// Returns a sentence about how many more nodes may fail; `None` while this is unknown.
    pub fn may_fail(verdict: &Verdict) -> Option<String> {
        let text = cluster();
        Some(match verdict.may_fail? {
            0 if verdict.is_quorum_lost() => text.no_majority.to_owned(),
            0 => text.none_may_fail.to_owned(),
            count => text.may_fail.of(count).number(count as u64),
        })
    }
}

/// A handle to the opinions of the nodes. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Watch {
    situation: SituationStore,
    matrix: Memo<OpinionMatrix>,
    verdict: Memo<Verdict>,
    listed: Memo<usize>,
}

/// Returns the opinions of the nodes as far as they are known.
///
/// # Panics
/// Panics if there is no `ApiService` or `ClusterStore` in context.
pub fn use_watch() -> Watch {
    Watch::of(use_context().unwrap_or_else(|| SituationStore::follow(expect_context(), expect_context())))
}

impl Watch {
    pub(super) fn of(situation: SituationStore) -> Self {
        let listed = Memo::new(move |_| situation.operator.cluster.nodes().with(Vec::len));
        Self { situation, matrix: situation.matrix(), verdict: situation.verdict(), listed }
    }

    pub const fn matrix(self) -> Memo<OpinionMatrix> {
        self.matrix
    }

    pub const fn verdict(self) -> Memo<Verdict> {
        self.verdict
    }

    /// Returns the number of nodes in the list, including those that are not asked.
    pub const fn listed(self) -> Memo<usize> {
        self.listed
    }

    /// Returns whether there are few enough nodes to ask all of them.
    pub fn are_few(self) -> Memo<bool> {
        Memo::new(move |_| (1..=MOST_ASKED).contains(&self.listed.get()))
    }

    /// Asks the node at `url` once and returns the kind of its answer.
    pub async fn ask(self, url: &Arc<str>) -> ReportStatus {
        let operator = self.situation.operator;
        match operator.api.client().find(url) {
            Some((index, ..)) => reports::ask(operator, index, &|_| ()).await,
            None => ReportStatus::NotAsked,
        }
    }

    /// Has the nodes asked at the monitor's interval, until the current owner is cleaned up.
    pub fn follow_few(self) {
        let operator = self.situation.operator;
        operator.watch();
        on_cleanup(move || self.situation.set_reports(None));

        Effect::new(move |_| {
            operator.reports.track();
            let displayed = operator.matrix().clone();
            let all: Vec<usize> = (0..self.listed.get()).collect();
            if !displayed.members.is_empty() {
                self.situation.set_reports(Some(displayed));
            } else if all.len() <= MOST_ASKED {
                self.situation.set_reports(Some(untrack(|| reports::matrix(operator, &all))));
            }
        });
    }

    /// Has them asked every second.
    pub fn follow(self) {
        self.situation.operator.focus_on_reports();
        self.follow_few();
    }
}
