//! The pages of researchers, with a backend whose figures are known, the lab and the guide.

mod lab;
mod live;
mod performance;

use reference_cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::support::answers::answer_with;
use crate::support::browser::{Browser, Look};
use crate::support::display::{attribute, yields};
use crate::support::world::World;

/// Keeps the writes in `sent` and the saved files in `files`, and lets `emit` send the events of the streams.
const PROBES: &str = "{
    const next = window.fetch, streams = {};
    Object.assign(window, {sent: [], files: []});
    window.emit = (kind, data) => streams[kind].enqueue(new TextEncoder().encode(`data: ${JSON.stringify(data)}\\n\\n`));
    URL.createObjectURL = file => { window.file = file; return 'blob:x'; };
    HTMLAnchorElement.prototype.click = function () { files.push([this.download, file]); };
    window.fetch = async (request, ...rest) => {
        const copy = new Request(request.clone?.() ?? request, ...rest), url = new URL(copy.url);
        if (copy.method === 'POST') sent.push([url.pathname + url.search, JSON.parse(await copy.text() || 'null')]);
        if (!url.pathname.endsWith('/events/stream')) return next(request, ...rest);
        const start = stream => {
            streams[url.pathname.split('/')[3]] = stream;
            stream.enqueue(new TextEncoder().encode(': connected\\n\\n'));
        };
        return new Response(new ReadableStream({start}), {headers: {'Content-Type': 'text/event-stream'}});
    };
}";

/// A test runs from its start until it is stopped. Before, the last results are `earlier`.
const BACKEND: &str = "
    const at = second => 1700000000000 + second * 1000;
    const timed = values => values.map((value, second) => ({timestamp: at(second), value}));
    const running = turn === 'running';
    const underWay = {...ended, completed: false, bookings: {...ended.bookings, pending: 4}};
    if (/performance-test.(run|quick-test)$/.test(path)) sessionStorage.turn = 'running';
    if (path.endsWith('/performance-test/stop')) sessionStorage.turn = 'ended';
    if (method === 'POST' && path.includes('/subscriptions/')) window.subscribed = path.endsWith('/start');
    if (method === 'POST' && path.includes('/performance-test/')) return {json: {}};
    if (turn === 'refusing' && path.endsWith('/current-results')) return {status: 400, json: {}};
    const json = {
        '/api/performance-test/status': {running, testId: turn ? ended.testId : earlier.testId, progress: 40},
        '/api/performance-test/current-results': running ? underWay : turn ? ended : earlier,
        '/api/performance-test/subscriptions/metrics': {active: !!window.subscribed},
        '/api/metrics/raft/current': {currentTerm: window.term ?? 7, currentLeader: '1', leaderElectionCount: 3,
            voteRequestCount: 12, appendEntriesCount: 345},
        '/api/metrics/reservations/current': window.reservations ?? {totalReservations: 50, successfulReservations: 40,
            failedReservations: 10, redirectedReservations: 6, successRate: 80, averageProcessingTimeMs: 12.5},
        '/api/metrics/latency/history': [2, 4],
        '/api/metrics/raft/chart-data': timed([10, 20]),
        '/api/metrics/reservations/chart-data': timed([1, 5]),
        '/api/metrics/throughput/history': [30, 'much', 50],
        '/api/metrics/vcube/overhead/history': [10, 40, 25],
        '/api/metrics/vcube/compaction/history': [],
    }[path];
    if (json) return {json};";

const OUTCOME: &str = "90 of 100 bookings were made. Half of those took less than 30 ms, 99% less than 40 ms. \
                       7 were refused, because the seat was taken. The test gave up on 3, for lack of a confirmation in time.";
const PAUSE: &str = "The longest pause was 1.5 s, when node 2 lost the lead.";
const NO_PAUSES: &str = "This server measures neither pauses *";

fn ended() -> Value {
    let spread = |mean: u32, p50: u32, p99: u32, max: u32| json!({ "mean": mean, "p50": p50, "p99": p99, "max": max });
    let second = |(booked, p50, max)| json!({ "booked": booked, "p50Ms": p50, "maxMs": max });
    json!({
        "testId": "new", "completed": true, "node": "0", "duration": 4,
        "configuration": { "reservationRate": 25, "numberOfNodes": 2, "numberOfProviders": 5, "seatsPerProvider": 20,
                           "numberOfUsers": 50, "enableFailures": true },
        "metrics": { "successRate": 90, "hotProducerEfficiency": 88, "securityValidations": 600 },
        "bookings": {
            "requested": 100, "booked": 90, "refused": 7, "failed": 2, "unknown": 1,
            "timeMs": spread(35, 30, 40, 50), "consensusMs": spread(20, 18, 21, 22), "causalMs": spread(5, 4, 11, 12),
            "longestPause": { "from": 1, "to": 2.5 },
            "seconds": ([(30, 8, 19), (10, 9, 50), (20, 7, 15), (25, 6, 14), (5, 5, 13)].map(second)),
            "events": [
                { "kind": "down", "node": "2", "at": 1, "until": 3 },
                { "kind": "leader", "node": "1", "previous": "2", "at": 2.5 },
                { "kind": "stall", "node": "0", "at": 3.2, "until": 4 }
            ]
        }
    })
}

/// The results of a backend that has readings alone.
fn earlier() -> Value {
    json!({ "testId": "earlier", "phase": "stopped", "completed": false, "duration": 2, "successRate": 97.5,
            "securityValidations": 10, "vcubeLatency": [2, 4], "raftConsensusTime": [10, 20], "throughput": [5, 7],
            "configuration": { "enableStress": true } })
}

async fn researching() -> World {
    let world = World::with(ClusterOptions::default(), Look { language: "en", ..Look::default() }).await;
    answer_with(&world.browser, &format!("const ended = {}, earlier = {}; {BACKEND}", ended(), earlier())).await;
    world.browser.before_every_page(PROBES).await;
    world.give_session("researcher").await;
    world
}

/// Waits until the charts in `css` sum their readings up like this.
async fn charts_have(browser: &Browser, css: &str, summaries: &[&str]) {
    yields(browser, &format!("{css} .chart-plot"), &attribute("aria-valuetext"), summaries).await;
}
