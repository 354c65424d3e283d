//! Scripted nodes in virtual time, for the tests of the client and of the application's service.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use failover_client::VirtualTime;
use failover_client::failover::{Duration, NodeUrl};
use failover_client::internal::transport::{Request, Response, Runtime, Transport, TransportError};
use futures_util::future::{LocalBoxFuture, TryFutureExt as _};

/// The behaviour of a node: a status and body, no answer or an error, after a given time.
pub type Script = Rc<dyn Fn(&Request) -> Reaction>;

#[derive(Clone, Debug)]
pub enum Reaction {
    Answer {
        after_ms: u64,
        response: Response,
    },
    /// An answer whose bytes are reported, as a browser does.
    Followed(Response),
    /// An answer with an `ETag`.
    #[allow(dead_code, reason = "the tests of the application's lists use it")]
    Tagged {
        tag: &'static str,
        response: Response,
    },
    Fail {
        after_ms: u64,
        error: TransportError,
    },
    Hang,
}

pub fn json(status: u16, body: &str) -> Reaction {
    Reaction::Answer { after_ms: 5, response: Response { status, body: body.into(), ..Response::default() } }
}

pub fn header<'a>(request: &'a Request, name: &str) -> Option<&'a str> {
    request.headers.iter().find(|(known, _)| &**known == name).map(|(_, value)| &**value)
}

/// The requests received by the nodes, and the number of requests that were cancelled before an answer.
#[derive(Default)]
pub struct Log {
    pub requests: RefCell<Vec<Request>>,
    pub dropped: Cell<u32>,
}

struct ScriptedTransport {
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
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        Box::pin(self.send_for_tag(request, Box::new(|| {}), Rc::new(|_| {})).map_ok(|(response, _)| response))
    }

    fn send_for_tag(
        &self,
        request: Request,
        _: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<(Response, Option<String>), TransportError>> {
        let scripts = self.scripts.borrow();
        let script = scripts.iter().find(|(base, _)| request.url.starts_with(base.as_str())).map(|(_, script)| script);
        let reaction = script.map_or(Reaction::Fail { after_ms: 0, error: TransportError::Network }, |s| s(&request));
        self.log.requests.borrow_mut().push(request);
        let clock = self.clock.clone();
        let guard = CountDrop { log: Rc::clone(&self.log), armed: true };
        Box::pin(async move {
            // This moves the whole guard into the closure, and not only its field.
            let mut counted = guard;
            let result = match reaction {
                Reaction::Answer { after_ms, response } => {
                    clock.sleep(Duration::from_millis(after_ms)).await;
                    Ok((response, None))
                }
                Reaction::Followed(response) => {
                    clock.sleep(Duration::from_millis(5)).await;
                    on_bytes(response.body.to_string().len());
                    Ok((response, None))
                }
                Reaction::Tagged { tag, response } => Ok((response, Some(tag.to_owned()))),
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

/// Answers health checks successfully, and everything else with this reaction.
pub fn healthy_with(reaction: Reaction) -> Script {
    Rc::new(move |request| if request.url.ends_with("/api/health") { json(200, HEALTH) } else { reaction.clone() })
}

impl<A> Stage<A> {
    /// Creates the nodes, of which some follow a script from the beginning, and lets `connect` create their client.
    pub fn create(
        nodes: usize,
        scripted: impl IntoIterator<Item = (usize, Script)>,
        connect: impl FnOnce(Vec<NodeUrl>, Box<dyn Transport>, Box<dyn Runtime>) -> A,
    ) -> Self {
        let (clock, log) = (VirtualTime::default(), Rc::new(Log::default()));
        let usual = (0..nodes).map(|node| (node, healthy_with(json(200, r#"{"ok":true}"#))));
        let scripts = Rc::new(RefCell::new(usual.chain(scripted).map(|(node, script)| (base(node), script)).collect()));
        let transport = ScriptedTransport { clock: clock.clone(), scripts: Rc::clone(&scripts), log: Rc::clone(&log) };
        let urls = (0..nodes).map(|node| NodeUrl::from_normalized(base(node))).collect();
        let mut stage = Self { api: connect(urls, Box::new(transport), Box::new(clock.clone())), clock, log, scripts };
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
            .filter(|request| request.url.starts_with("http") && !request.url.ends_with("/api/health"))
            .cloned()
            .collect()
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
