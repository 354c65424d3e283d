//! One measurement of all tabs, of the browser's processes, and of the node that is never killed.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};

use super::processes::{self, Held};
use super::tabs::{Tabs, Trips};
use crate::figures::number;
use crate::support::browser::Browser;
use crate::support::world::World;

const MIB: f64 = 1_048_576.0;

/// The resources used by the pages after a garbage collection.
#[derive(Clone, Copy, Debug, Default)]
struct Pages {
    /// In bytes.
    heap: f64,
    wasm: f64,
    nodes: f64,
    listeners: f64,
}

#[derive(Clone, Copy, Debug)]
pub struct Sample {
    at: Duration,
    pages: Pages,
    browser: Held,
    survivor: Held,
}

/// A column of the table.
pub struct Figure {
    pub name: &'static str,
    /// The heading of the column.
    short: &'static str,
    pub of: fn(&Sample) -> f64,
    decimals: usize,
    pub is_to_be_flat: bool,
}

const fn figure(name: &'static str, short: &'static str, of: fn(&Sample) -> f64) -> Figure {
    Figure { name, short, of, decimals: 0, is_to_be_flat: true }
}

const fn memory(name: &'static str, short: &'static str, of: fn(&Sample) -> f64) -> Figure {
    Figure { name, short, of, decimals: 2, is_to_be_flat: false }
}

pub const FIGURES: [Figure; 10] = [
    Figure { is_to_be_flat: true, ..memory("JavaScript heap, MiB", "heap", |sample| sample.pages.heap / MIB) },
    memory("memory of the wasm, MiB", "wasm", |sample| sample.pages.wasm / MIB),
    figure("DOM nodes", "DOM", |sample| sample.pages.nodes),
    figure("event listeners", "listeners", |sample| sample.pages.listeners),
    figure("browser: TCP sockets", "sockets", |sample| sample.browser.tcp_sockets as f64),
    figure("browser: descriptors", "descr.", |sample| sample.browser.descriptors as f64),
    memory("browser: memory of all processes, MiB", "memory", |sample| sample.browser.memory as f64 / MIB),
    figure("node: TCP sockets", "node sock.", |sample| sample.survivor.tcp_sockets as f64),
    figure("node: descriptors", "node descr.", |sample| sample.survivor.descriptors as f64),
    memory("node: memory, MiB", "node mem.", |sample| sample.survivor.memory as f64 / MIB),
];

impl Figure {
    pub fn text(&self, sample: &Sample) -> String {
        format!("{:.*}", self.decimals, (self.of)(sample))
    }

    fn width(&self) -> usize {
        self.short.len().max(7)
    }
}

pub fn print_head() {
    let heads: String = FIGURES.iter().map(|figure| format!("  {:>1$}", figure.short, figure.width())).collect();
    println!("  min  {:<15}{heads}  trips", "outage");
}

impl Sample {
    /// Takes a measurement while the travellers are paused. `survivor` is the node to measure.
    pub async fn take(world: &World, tabs: &Tabs, survivor: usize, at: Duration) -> Self {
        let (mut pages, mut counted) = (Pages::default(), BTreeSet::new());
        for tab in tabs.handles() {
            world.browser.take_tab(tab).await;
            pages.add(&world.browser, &mut counted).await;
        }
        let node = world.cluster.pid(survivor).expect("the survivor is running");
        let browser = processes::held(&processes::family(world.browser.pid()));
        Self { at, pages, browser, survivor: processes::held(&[node]) }
    }

    pub fn hours(&self) -> f64 {
        self.at.as_secs_f64() / 3_600.0
    }

    pub fn print(&self, outage: &str, trips: &Trips) {
        let values: String =
            FIGURES.iter().map(|figure| format!("  {:>1$}", figure.text(self), figure.width())).collect();
        println!("{:>5.1}  {outage:<15}{values}  {trips}", self.at.as_secs_f64() / 60.0);
    }
}

impl Pages {
    /// Adds the resources used by the current tab. Heap, nodes and listeners belong to an isolate, which several tabs
    /// may share, so each isolate is counted once.
    async fn add(&mut self, browser: &Browser, counted: &mut BTreeSet<String>) {
        self.wasm += number(&browser.evaluate("wasmMemory.buffer.byteLength").await);
        let isolate = browser.devtools("Runtime.getIsolateId", json!({})).await;
        if !counted.insert(isolate["id"].as_str().unwrap_or_default().to_owned()) {
            return;
        }
        // Two collections are necessary, because objects that the first one releases may still reference others.
        for _ in 0..2 {
            browser.devtools("HeapProfiler.collectGarbage", json!({})).await;
        }
        let heap = browser.devtools("Runtime.getHeapUsage", json!({})).await;
        let counters = browser.devtools("Memory.getDOMCounters", json!({})).await;
        let of = |from: &Value, name: &str| number(&from[name]);
        self.heap += of(&heap, "usedSize");
        self.nodes += of(&counters, "nodes");
        self.listeners += of(&counters, "jsEventListeners");
    }
}
