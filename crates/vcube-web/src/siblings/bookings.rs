//! An [`Account`] as `/gateways.json` has it: with the keys of nodes instead of their positions, and with ages instead of times,
//! because gateways share no clock.

use std::collections::BTreeMap;
use std::time::Duration;

use failover::Timestamp;
use monitor::{Account, Errand, Service, Standing, Verdict};
use serde::{Deserialize, Serialize};

/// Each booking that another gateway names is searched for at every review, so no more than this many are taken.
const MOST_COMPARED: usize = 256;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Latest {
    #[serde(skip)]
    is_outdated: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    misses_gateway: bool,
    succeeded_ms_ago: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sent_ms_ago: Option<u64>,
    failed_in_a_row: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    failing_for_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    unserved: Vec<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    served: Vec<(u64, String)>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    verdicts: BTreeMap<String, AgedVerdict>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    outcomes: Vec<AgedService>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct AgedService {
    errand: String,
    node: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    served_ms_ago: Option<u64>,
    /// The first and the last failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    failed_ms_ago: Option<(u64, u64)>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct AgedVerdict {
    #[serde(with = "StandingName")]
    standing: Standing,
    ms_ago: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Standing", rename_all = "kebab-case")]
enum StandingName {
    Blamed,
    Cleared,
    Restarted,
}

impl Latest {
    /// Writes an account. `key` returns that of the node at a position.
    pub fn of(account: Account, key: impl Fn(usize) -> String, now: Timestamp) -> Self {
        let ms_ago = |at| now.since(at).as_millis() as u64;
        let aged = |verdict: Verdict| AgedVerdict { standing: verdict.standing, ms_ago: ms_ago(verdict.at) };
        let aged_service = |((errand, node), service): ((Errand, usize), Service)| AgedService {
            errand: errand.as_str().into(),
            node: key(node),
            served_ms_ago: service.served_at.map(ms_ago),
            failed_ms_ago: service.failures.map(|all| (ms_ago(*all.start()), ms_ago(*all.end()))),
        };
        Self {
            is_outdated: false,
            misses_gateway: account.misses_gateway,
            succeeded_ms_ago: account.succeeded_at.map(ms_ago),
            sent_ms_ago: account.sent_at.map(ms_ago),
            failed_in_a_row: account.failed_in_a_row,
            failing_for_ms: account.failing_since.map(ms_ago),
            unserved: account.unserved,
            served: account.served.into_iter().map(|(booking, node)| (booking, key(node))).collect(),
            verdicts: account.verdicts.into_iter().map(|(node, verdict)| (key(node), aged(verdict))).collect(),
            outcomes: account.services.into_iter().map(aged_service).collect(),
        }
    }

    /// Reads what was `asked` for at this time. What it says of a key without a `position` is left out.
    pub fn account(&self, position: impl Fn(&str) -> Option<usize>, asked: Timestamp) -> Account {
        let ago = |ms| asked.saturating_sub(Duration::from_millis(ms));
        let dated = |verdict: &AgedVerdict| Verdict { standing: verdict.standing, at: ago(verdict.ms_ago) };
        let service = |aged: &AgedService| {
            let errand = Errand::ALL.into_iter().find(|errand| errand.as_str() == aged.errand)?;
            let failures = aged.failed_ms_ago.map(|(first, last)| ago(first)..=ago(last));
            Some(((errand, position(&aged.node)?), Service { served_at: aged.served_ms_ago.map(ago), failures }))
        };
        let served = self.served.iter().take(MOST_COMPARED);
        Account {
            is_outdated: self.is_outdated,
            misses_gateway: self.misses_gateway,
            // The steady clock has no time for one that is much older than this process.
            succeeded_at: self
                .succeeded_ms_ago
                .and_then(|ms| asked.as_millis().checked_sub(ms))
                .map(Timestamp::from_millis),
            sent_at: self.sent_ms_ago.map(ago),
            failed_in_a_row: self.failed_in_a_row,
            failing_since: self.failing_for_ms.map(ago),
            unserved: self.unserved.iter().copied().take(MOST_COMPARED).collect(),
            served: served.filter_map(|(booking, key)| Some((*booking, position(key)?))).collect(),
            verdicts: self
                .verdicts
                .iter()
                .filter_map(|(key, verdict)| Some((position(key)?, dated(verdict))))
                .collect(),
            services: self.outcomes.iter().filter_map(service).collect(),
        }
    }

    /// Returns what stays true when its gateway has ceased to answer.
    pub fn outdated(&self) -> Self {
        Self {
            is_outdated: true,
            succeeded_ms_ago: self.succeeded_ms_ago,
            sent_ms_ago: self.sent_ms_ago,
            ..Self::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::testing::second;

    impl Latest {
        pub fn with_failures(succeeded_ms_ago: Option<u64>, failed_in_a_row: u32) -> Self {
            Self { succeeded_ms_ago, failed_in_a_row, ..Self::default() }
        }
    }

    /// Returns an account whose times begin at this second, and which is about this node.
    fn account(from: u64, node: usize) -> Account {
        let service = Service { served_at: Some(second(from)), failures: Some(second(from + 2)..=second(from + 3)) };
        Account {
            is_outdated: false,
            misses_gateway: true,
            succeeded_at: Some(second(from)),
            sent_at: Some(second(from - 1)),
            failed_in_a_row: 4,
            failing_since: Some(second(from + 1)),
            unserved: vec![7],
            served: vec![(8, node)],
            verdicts: [(node, Verdict { standing: Standing::Blamed, at: second(from + 2) })].into(),
            services: Errand::ALL.map(|errand| ((errand, node), service.clone())).into(),
        }
    }

    #[test]
    fn an_account_arrives_on_the_clock_and_in_the_list_of_its_reader() {
        let sent = json!(Latest::of(account(10, 0), |_| "Lyon".into(), second(20)));
        let latest = Latest::deserialize(sent).unwrap();

        assert_eq!(latest.account(|key| (key == "Lyon").then_some(2), second(120)), account(110, 2));
        assert!(latest.account(|_| None, second(120)).verdicts.is_empty());
    }

    #[test]
    fn of_a_gateway_that_has_ceased_to_answer_only_the_last_booking_remains() {
        let latest = Latest::of(account(10, 0), |_| "Lyon".into(), second(20)).outdated();
        let expected = Account {
            is_outdated: true,
            succeeded_at: Some(second(10)),
            sent_at: Some(second(9)),
            ..Account::default()
        };
        assert_eq!(latest.account(|_| Some(0), second(20)), expected);
    }

    #[test]
    fn a_booking_that_is_older_than_the_steady_clock_has_no_time() {
        assert_eq!(Latest::with_failures(Some(20_001), 0).account(|_| None, second(20)).succeeded_at, None);
    }

    #[test]
    fn the_account_of_an_earlier_version_is_read() {
        let latest =
            Latest::deserialize(json!({ "succeededMsAgo": 1_000, "failedInARow": 3, "blamed": ["a"] })).unwrap();
        let expected = Account { succeeded_at: Some(second(9)), failed_in_a_row: 3, ..Account::default() };
        assert_eq!(latest.account(|_| Some(0), second(10)), expected);
    }
}
