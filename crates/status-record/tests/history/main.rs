//! The history that follows from several records. Times are in seconds, and the present is 1,000.

mod browser;
mod clocks;
mod disproof;
mod instability;
mod merge;
mod outdated;
mod refutation;
mod removal;
mod replica;
mod stops;
mod travellers;

use failover::Timestamp;
use monitor::Observation;
use status_record::Kind::{self, *};
use status_record::{Agreement, End, Entry, History, Impact, Incident, Machines, Page, Replica, Requests, Source};

const NOW: u64 = 1_000;

/// A kind with its beginning and its end, which is [`NOW`] for what goes on.
type Fact = (Kind, u64, u64);

fn page(facts: &[Fact], ahead: u64) -> Page {
    let entry = |&(kind, began, ended): &Fact| Entry {
        kind,
        nodes: vec![1],
        began: (began + ahead) * 1_000,
        ended: (ended != NOW).then_some((ended + ahead) * 1_000),
        failed: 5,
        ..Entry::default()
    };
    let (open, ended) = facts.iter().map(entry).partition(|entry| entry.ended.is_none());
    Page { open, ended, ..Page::default() }
}

/// Has the gateway of a page watch all nodes, and not only the one that its facts are about.
fn of_three_nodes(mut page: Page) -> Page {
    for run in page.open.iter_mut().chain(&mut page.ended).filter(|entry| entry.kind == Watched) {
        run.nodes = vec![0, 1, 2];
    }
    page
}

fn load(replica: &mut Replica, page: Page, at: u64, ahead: u64) {
    replica.take_latest(page, (at + ahead) * 1_000, at * 1_000 - 20..=at * 1_000 + 20);
}

fn with_clock(facts: &[Fact], ahead: u64) -> Replica {
    let mut replica = Replica::default();
    load(&mut replica, page(facts, ahead), NOW, ahead);
    replica
}

fn gateway(facts: &[Fact]) -> Replica {
    with_clock(facts, 0)
}

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

/// Returns the history in a browser whose list has the nodes `a`, `b` and `c`.
fn history(replicas: &[&Replica]) -> History {
    History::of(replicas, &Machines { ids: &words("a b c"), keys: &words("a b c"), find_former: &|_| None })
}

fn fact(incident: &Incident) -> Fact {
    (incident.kind, incident.began / 1_000, incident.ended.map_or(NOW, |ms| ms / 1_000))
}

fn facts(replicas: &[&Replica]) -> Vec<Fact> {
    history(replicas).incidents.iter().map(fact).collect()
}

fn gaps(replicas: &[&Replica]) -> Vec<Fact> {
    history(replicas).with_browser(&[]).incidents.iter().filter(|one| one.kind == Unwatched).map(fact).collect()
}

fn of_page(page: Page) -> Replica {
    let mut replica = Replica::default();
    load(&mut replica, page, NOW, 0);
    replica
}

/// Returns what the browser has seen of node `b`.
fn own((kind, began, ended): Fact, note: &str) -> Incident {
    let incident = Incident::new(kind, words("b"), began * 1_000);
    Incident { ended: Some(ended * 1_000), note: note.into(), stored_as: Some(began * 1_000), ..incident }
}
