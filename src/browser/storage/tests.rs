//! Opens what earlier versions stored in a browser or exported. In `tests/fixtures/stored`, each folder was written by a real
//! build, and the files beside them by hand, to cover every key. The page tests `stored` open the rest in a browser.

#![cfg(test)]

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;

use super::Format;
use crate::api_service::drill::DrillKind;
use crate::api_service::export::journal_json;
use crate::api_service::failover::ids::CallId;
use crate::api_service::failover::{
    Actor, Duration, Entry, Failover, FailureReason, JournalEvent, NodeState, NodeUrl, Policy, Timestamp,
};
use crate::api_service::pending::{PendingWrites, WriteStore};
use crate::browser::storage::keys;
use crate::config::{Changes, Config};
use crate::i18n::Lang;
use crate::operator::alert_rules::{AlertRules, QuietHours};
use crate::operator::storage::format::{StoredEnd, StoredIncident};
use crate::session::Account;
use crate::session::early_draft;
use crate::store::drills::DrillReport;
use crate::store::preference;
use crate::store::theme::Theme;
use crate::time::Moment;

/// The storage of a browser.
#[derive(Deserialize)]
struct Browser {
    #[serde(rename = "localStorage")]
    local: BTreeMap<String, String>,
    #[serde(rename = "sessionStorage")]
    tab: BTreeMap<String, String>,
    #[serde(rename = "indexedDB vcube 1 incidents", default)]
    incidents: Vec<String>,
}

fn browser() -> Browser {
    serde_json::from_str(include_str!("../../../tests/fixtures/stored/browser.json")).unwrap()
}

/// The browser of somebody who used the first version.
fn first_browser() -> Browser {
    serde_json::from_str(include_str!("../../../tests/fixtures/stored/first-browser.json")).unwrap()
}

struct Kept(String);

impl WriteStore for Kept {
    fn load(&self) -> Option<String> {
        Some(self.0.clone())
    }

    fn save(&self, _: &str) {}
}

#[test]
fn choices_are_still_chosen() {
    let Browser { local, .. } = browser();
    assert_eq!(Lang::parse(&local["vcube.lang"]), Some(Lang::En));
    assert_eq!(Theme::parse(&local["vcube.theme"]), Some(Theme::Dark));
    let rules = AlertRules { grace_s: 30, quiet: QuietHours::parse("22:00", "07:00") };
    assert_eq!(AlertRules::from_stored(&local["vcube.alerts.rules"]), rules);
    let (changes, refused) = Changes::read(&local["vcube.settings"]);
    assert_eq!(changes.names(), ["nodes", "requestTimeoutMs", "idempotencyKeys", "order"]);
    assert!(refused.is_empty());
    assert_eq!(preference::normalised(&local["vcube.preferred"]), "http://localhost:8081");
    let first = first_browser().local;
    assert_eq!(preference::normalised(&first["vcube.preferred"]), "http://xn--bcher-kva.example:8081");
}

#[test]
fn whoever_was_signed_in_still_is() {
    for (browser, user) in [(browser(), "provider"), (first_browser(), "user")] {
        let account = Account::parse(&browser.tab["vcube.session"]);
        assert_eq!(account.map(|account| (account.has_token(), account.user_id)), Some((true, user.to_owned())));
    }
}

#[test]
fn what_was_not_finished_can_be() {
    let now_ms = 1_766_000_060_000.0;
    for browser in [browser(), first_browser()] {
        let mut writes = PendingWrites::default();
        writes.keep_in(Box::new(Kept(browser.tab["vcube-raft.pending-writes"].clone())), now_ms);
        assert_eq!(writes.of("user", now_ms).len(), 1);
    }
    let (id, draft) = early_draft::adopted(&first_browser().tab["vcube.draft.vehicle"], Moment(now_ms)).unwrap();
    let later: Value = serde_json::from_str(&browser().tab[&keys::DRAFTS.name_at(&id)]).unwrap();
    let draft: Value = serde_json::from_str(&draft).unwrap();
    assert_eq!((&draft["typed"], &draft["since_ms"]), (&later["typed"], &now_ms.into()));
}

#[test]
fn incidents_and_drills_are_still_listed() {
    let Browser { local, incidents, .. } = browser();
    let stored: Vec<StoredIncident> = incidents.iter().map(|text| serde_json::from_str(text).unwrap()).collect();
    let exported: Vec<StoredIncident> =
        serde_json::from_str(include_str!("../../../tests/fixtures/stored/incidents.json")).unwrap();
    assert_eq!(stored, exported);
    let again: Vec<_> = exported.into_iter().map(|one| StoredIncident::of(&one.into_incident())).collect();
    assert_eq!(again, stored, "an incident is written back as it was");
    assert_eq!((stored[0].end, stored[0].note.as_str()), (Some(StoredEnd::Recovered), "Redémarrage prévu"));
    let drills: Vec<DrillReport> = serde_json::from_str(&local["vcube.drills"]).unwrap();
    assert_eq!(DrillKind::parse(&drills[0].kind), Some(DrillKind::Hung));
}

#[test]
fn an_exported_settings_file_brings_back_its_settings() {
    let (changes, refused) = Changes::read(include_str!("../../../tests/fixtures/stored/settings.json"));
    let other = Config { idempotency_keys: Some(true), monitor_refresh_ms: 2_000, ..Config::default() };
    assert_eq!((other.with(changes.completed()), refused), (Config::default(), Vec::new()));
}

#[test]
fn the_settings_that_a_real_build_exported_can_be_imported() {
    for text in [
        include_str!("../../../tests/fixtures/stored/747ad01/settings.json"),
        include_str!("../../../tests/fixtures/stored/83ee287/settings.json"),
    ] {
        let (changes, refused) = Changes::read(text);
        assert_eq!((Config::default().with(changes.completed()).request_timeout_ms, refused), (7_000, Vec::new()));
    }
}

/// Returns the paths of the names in `before` that `now` lacks. The first entry of a list stands for all.
fn missing(before: &Value, now: &Value, path: &str) -> Vec<String> {
    match (before, now) {
        (Value::Object(before), Value::Object(now)) => before
            .iter()
            .flat_map(|(name, before)| match now.get(name) {
                Some(now) => missing(before, now, &format!("{path}.{name}")),
                None => vec![format!("{path}.{name}")],
            })
            .collect(),
        (Value::Array(before), Value::Array(now)) => match (before.first(), now.first()) {
            (Some(before), Some(now)) => missing(before, now, &format!("{path}[]")),
            _ => Vec::new(),
        },
        _ => Vec::new(),
    }
}

#[test]
fn an_exported_journal_has_every_name_that_it_had() {
    let [node, other] = ["http://node-0.test", "http://node-2.test"].map(Arc::<str>::from);
    let (call, reason, waited) = (CallId(0), FailureReason::Network, Duration::from_millis(5));
    let events = [
        JournalEvent::NodeChanged {
            node: node.clone(),
            from: NodeState::Healthy,
            to: NodeState::Suspect,
            reason: Some(reason),
        },
        JournalEvent::AttemptFailed { call, node: node.clone(), reason, waited },
        JournalEvent::RequestMoved { call, from: node.clone(), to: other.clone(), reason, waited },
        JournalEvent::CurrentChanged { from: node.clone(), to: other, by: Actor::Automatic, waited: Some(waited) },
    ];
    let at = Timestamp::ZERO;
    let entries: Vec<Entry> = (0..).zip(events).map(|(sequence, event)| Entry { sequence, at, event }).collect();
    let core = Failover::new(&[NodeUrl::from_normalized(&*node)], Policy::default(), 1, at);
    let now: Value = serde_json::from_str(&journal_json(&entries, &core.snapshot(at), &[], &|_| 0.0)).unwrap();
    for recorded in [
        include_str!("../../../tests/fixtures/stored/747ad01/journal.json"),
        include_str!("../../../tests/fixtures/stored/83ee287/journal.json"),
    ] {
        assert_eq!(missing(&serde_json::from_str(recorded).unwrap(), &now, ""), Vec::<String>::new());
    }
    let before: Value = serde_json::from_str(include_str!("../../../tests/fixtures/stored/journal.json")).unwrap();
    assert_eq!(missing(&before, &now, ""), Vec::<String>::new());
    for event in before["events"].as_array().unwrap() {
        let same_kind = |now: &&Value| now["kind"] == event["kind"];
        let now = now["events"].as_array().unwrap().iter().find(same_kind).unwrap();
        assert_eq!(missing(event, now, ""), Vec::<String>::new());
    }
}
