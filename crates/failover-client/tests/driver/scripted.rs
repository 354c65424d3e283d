//! Scripted nodes in virtual time, for the tests of the client and of the application's service.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use failover_client::VirtualTime;
use failover_client::failover::{Duration, NodeUrl};
use failover_client::http::{Incoming, Request, Runtime as _, Transport, TransportError};
use futures_util::future::LocalBoxFuture;
use futures_util::stream;

/// The behaviour of a node: a status and body, no answer or an error, after a given time.
pub type Script = Rc<dyn Fn(&Request) -> Reaction>;

#[derive(Clone, Debug)]
pub enum Reaction {
    Answer { after_ms: u64, status: u16, header: Option<(&'static str, String)>, body: String },
    Fail { after_ms: u64, error: TransportError },
    Hang,
}

pub fn json(status: u16, body: &str) -> Reaction {
    Reaction::Answer { after_ms: 5, status, header: None, body: body.into() }
}

pub fn json_with(status: u16, body: &str, header: &'static str, value: impl ToString) -> Reaction {
    Reaction::Answer { after_ms: 5, status, header: Some((header, value.to_string())), body: body.into() }
}

/// The requests received by the nodes, and the number of requests that were cancelled before an answer.
#[derive(Default)]
pub struct Log {
    pub requests: RefCell<Vec<Request>>,
    pub dropped: Cell<u32>,
}

pub struct ScriptedTransport {
    clock: VirtualTime,
    scripts: Rc<RefCell<BTreeMap<String, Script>>>,
    log: Rc<Log>,
}

struct CountDrop {
    log: Rc<Log>,
    armed: bool,
}

impl Drop for CountDrop {
    fn drop(&mut self) {
        if self.armed {
            self.log.dropped.set(self.log.dropped.get() + 1);
        }
    }
}

impl Transport for ScriptedTransport {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let scripts = self.scripts.borrow();
        let script =
            scripts.iter().find(|(base, _)| request.url().starts_with(base.as_str())).map(|(_, script)| script);
        let reaction = script.map_or(Reaction::Fail { after_ms: 0, error: TransportError::Network }, |s| s(&request));
        self.log.requests.borrow_mut().push(request);
        let clock = self.clock.clone();
        let guard = CountDrop { log: Rc::clone(&self.log), armed: true };
        Box::pin(async move {
            // This moves the whole guard into the closure, and not only its field.
            let mut counted = guard;
            let result = match reaction {
                Reaction::Answer { after_ms, status, header, body } => {
                    clock.sleep(Duration::from_millis(after_ms)).await;
                    let response = Incoming::streaming(status, stream::iter([Ok(body.into_bytes())]));
                    Ok(header.iter().fold(response, |response, (name, value)| response.header(name, value)))
                }
                Reaction::Fail { after_ms, error } => {
                    clock.sleep(Duration::from_millis(after_ms)).await;
                    Err(error)
                }
                Reaction::Hang => std::future::pending().await,
            };
            counted.armed = false;
            result
        })
    }
}

/// A client or a service with scripted nodes.
pub struct Stage<A> {
    pub api: A,
    pub clock: VirtualTime,
    pub log: Rc<Log>,
    scripts: Rc<RefCell<BTreeMap<String, Script>>>,
}

pub fn base(node: usize) -> String {
    format!("http://node-{node}.test")
}

pub const HEALTH: &str = r#"{"status":"UP","features":["idempotency-key","min-index"],"clusterId":"c1"}"#;

/// Answers health checks, and other requests as `answer` says.
pub fn healthy(answer: impl Fn(&Request) -> Reaction + 'static) -> Script {
    Rc::new(move |request| if request.url().ends_with("/api/health") { json(200, HEALTH) } else { answer(request) })
}

/// Answers health checks successfully, and everything else with this reaction.
pub fn healthy_with(reaction: Reaction) -> Script {
    healthy(move |_| reaction.clone())
}

/// Answers health checks, and other requests with one reaction after the other. The last one is repeated.
pub fn in_turn(reactions: impl Into<Vec<Reaction>>) -> Script {
    let reactions = reactions.into();
    let turn = Cell::new(0);
    healthy(move |_| reactions[turn.replace(turn.get() + 1).min(reactions.len() - 1)].clone())
}

impl<A> Stage<A> {
    /// Creates the nodes, of which some follow a script from the beginning, and lets `connect` create their client.
    pub fn create(
        nodes: usize,
        scripted: impl IntoIterator<Item = (usize, Script)>,
        connect: impl FnOnce(Vec<NodeUrl>, ScriptedTransport, VirtualTime) -> A,
    ) -> Self {
        let (clock, log) = (VirtualTime::default(), Rc::new(Log::default()));
        let usual = (0..nodes).map(|node| (node, healthy_with(json(200, r#"{"ok":true}"#))));
        let scripts = Rc::new(RefCell::new(usual.chain(scripted).map(|(node, script)| (base(node), script)).collect()));
        let transport = ScriptedTransport { clock: clock.clone(), scripts: Rc::clone(&scripts), log: Rc::clone(&log) };
        let urls = (0..nodes).map(|node| NodeUrl::from_normalized(base(node))).collect();
        let mut stage = Self { api: connect(urls, transport, clock.clone()), clock, log, scripts };
        stage.advance(50);
        stage
    }

    pub fn script(&self, node: usize, script: Script) {
        self.scripts.borrow_mut().insert(base(node), script);
    }

    /// Sets the response to a URL, for requests to the page's own origin.
    pub fn script_url(&self, url: &str, script: Script) {
        self.scripts.borrow_mut().insert(url.to_owned(), script);
    }

    pub fn requests(&self) -> Vec<Request> {
        self.log
            .requests
            .borrow()
            .iter()
            .filter(|request| request.url().starts_with("http") && !request.url().ends_with("/api/health"))
            .cloned()
            .collect()
    }

    /// Returns the method and address of each request, without the base of the first node, and empties the log.
    pub fn take_calls(&self) -> Vec<String> {
        let call = |request: &Request| format!("{} {}", request.method(), request.url().replace(&base(0), ""));
        let calls = self.requests().iter().map(call).collect();
        self.log.requests.take();
        calls
    }

    /// Lets `ms` milliseconds pass. Every timer fires at its own time.
    pub fn advance(&mut self, ms: u64) {
        self.clock.advance(Duration::from_millis(ms));
    }

    /// Starts `task` and returns the place of its future result.
    pub fn start<T: 'static>(&mut self, task: impl Future<Output = T> + 'static) -> Rc<RefCell<Option<T>>> {
        let result = Rc::new(RefCell::new(None));
        let slot = Rc::clone(&result);
        self.clock.spawn(Box::pin(async move {
            let value = task.await;
            *slot.borrow_mut() = Some(value);
        }));
        self.advance(0);
        result
    }

    /// Runs `task` to its end, letting time pass.
    pub fn run<T: 'static>(&mut self, task: impl Future<Output = T> + 'static) -> T {
        let result = self.start(task);
        for _ in 0..4_000 {
            if let Some(value) = result.borrow_mut().take() {
                return value;
            }
            self.advance(5);
        }
        panic!("the task did not end within 20 s");
    }
}
