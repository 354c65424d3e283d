//! Tests the browser behaviour that the application relies on. `crates/failover-client/src/browser/mod.rs` lists further
//! measurements that were made in this way.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use reference_cluster::harness::static_site::StaticSite;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use crate::support::browser::{Browser, Look};
use crate::support::world::serve;

/// Response headers that allow pages of other origins every request for two hours.
const OPEN: &str =
    "Access-Control-Allow-Origin: *\r\nAccess-Control-Allow-Headers: X-Asked\r\nAccess-Control-Max-Age: 7200\r\n";

/// A server that responds depending on the path, and records the requests.
struct Server {
    url: String,
    notes: Arc<Mutex<Vec<String>>>,
    _task: JoinSet<()>,
}

impl Server {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let notes = Arc::new(Mutex::new(Vec::new()));
        let mut task = JoinSet::new();
        let noted = Arc::clone(&notes);
        task.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((socket, _)) = listener.accept().await {
                connections.spawn(serve_connection(socket, Arc::clone(&noted)));
            }
        });
        Self { url, notes, _task: task }
    }

    /// Returns how often `what` was recorded: the method and path of a request, or `gone` and the path of a request
    /// whose client disconnected.
    fn noted(&self, what: &str) -> usize {
        self.notes.lock().unwrap_or_else(PoisonError::into_inner).iter().filter(|note| *note == what).count()
    }

    async fn wait_until_noted(&self, what: &str) {
        for _ in 0..400 {
            if self.noted(what) > 0 {
                return;
            }
            tokio::time::sleep(Duration::from_millis(25)).await;
        }
        panic!("{what} did not happen: {:?}", self.notes.lock());
    }
}

async fn serve_connection(socket: TcpStream, notes: Arc<Mutex<Vec<String>>>) {
    let mut socket = BufReader::new(socket);
    loop {
        let Some((method, path)) = next_request(&mut socket).await else { return };
        let note = |text: String| notes.lock().unwrap_or_else(PoisonError::into_inner).push(text);
        note(format!("{method} {path}"));
        let whole = format!("HTTP/1.1 200 OK\r\n{OPEN}Content-Length: 2\r\n\r\nok");
        let chunked = format!("HTTP/1.1 200 OK\r\n{OPEN}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n");
        let (answer, goes_on) = match path.as_str() {
            _ if method == "OPTIONS" => (format!("HTTP/1.1 204 No Content\r\n{OPEN}\r\n"), true),
            "/cut" => (String::new(), false),
            "/half" => (format!("HTTP/1.1 200 OK\r\n{OPEN}Content-Length: 9\r\n\r\nok"), false),
            "/silent" => {
                // Waits until the client disconnects.
                let _ = socket.read(&mut [0]).await;
                note(format!("gone {path}"));
                return;
            }
            "/parts" => {
                let _ = socket.write_all(chunked.as_bytes()).await;
                tokio::time::sleep(Duration::from_millis(400)).await;
                ("0\r\n\r\n".to_owned(), true)
            }
            _ => (whole, true),
        };
        if socket.write_all(answer.as_bytes()).await.is_err() || !goes_on {
            return;
        }
    }
}

/// Reads the next request, which must have no body, and returns its method and path. `None` at the end of the
/// connection.
async fn next_request(socket: &mut BufReader<TcpStream>) -> Option<(String, String)> {
    let mut first = String::new();
    socket.read_line(&mut first).await.ok().filter(|length| *length > 0)?;
    let mut line = String::new();
    while socket.read_line(&mut line).await.ok()? > 2 {
        line.clear();
    }
    let mut words = first.split(' ').map(str::to_owned);
    Some((words.next()?, words.next()?))
}

/// Opens a page of the application that may send requests to `server`.
async fn page(server: &Server) -> (Browser, StaticSite) {
    let site = serve(&json!({ "nodes": [server.url] }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/guide", site.url())).await;
    browser.wait_for_element("main[data-page=guide]").await;
    let ask = format!(
        "window.ask = async (path, options) => {{ const began = performance.now(); \
           const end = await fetch('{}' + path, options).then(answer => answer.text()).catch(error => error.name); \
           return [end, Math.round(performance.now() - began)]; }}",
        server.url
    );
    browser.run(&ask).await;
    (browser, site)
}

#[tokio::test]
async fn a_request_whose_connection_is_refused_or_cut_ends_at_once_with_an_error() {
    let server = Server::start().await;
    let (browser, _site) = page(&server).await;
    for path in ["/cut", "/half"] {
        let end = browser.run_async(&format!("return await ask('{path}')")).await;
        println!("{path}: {end}");
        assert_eq!(end[0], "TypeError", "{path}");
        assert!(end[1].as_f64().is_some_and(|took| took < 1_000.0), "{path}: {end}");
    }
    drop(server);
    let refused = browser.run_async("return await ask('/any')").await;
    println!("refused: {refused}");
    assert_eq!(refused[0], "TypeError");
    assert!(refused[1].as_f64().is_some_and(|took| took < 1_000.0), "{refused}");
}

#[tokio::test]
async fn an_aborted_request_ends_at_once_and_gives_its_connection_back() {
    let server = Server::start().await;
    let (browser, _site) = page(&server).await;
    browser
        .run("window.aborting = new AbortController(); window.end = ask('/silent', {signal: aborting.signal})")
        .await;
    server.wait_until_noted("GET /silent").await;
    let end = browser.run_async("aborting.abort(); return (await window.end)[0]").await;
    assert_eq!(end, "AbortError");
    server.wait_until_noted("gone /silent").await;
}

#[tokio::test]
async fn an_answer_is_read_as_it_comes() {
    let server = Server::start().await;
    let (browser, _site) = page(&server).await;
    let read = format!(
        "const reader = (await fetch('{}/parts')).body.getReader(); const first = await reader.read(); \
         const began = performance.now(); const last = await reader.read(); \
         return [new TextDecoder().decode(first.value), last.done, performance.now() - began]",
        server.url
    );
    let read = browser.run_async(&read).await;
    assert_eq!((&read[0], &read[1]), (&json!("ok"), &json!(true)));
    assert!(read[2].as_f64().is_some_and(|waited| waited > 200.0), "the first part came before the end: {read}");
}

/// Firefox repeats the preflight for the first address after its start.
#[tokio::test]
async fn permission_to_send_headers_to_an_address_is_kept() {
    let server = Server::start().await;
    let (browser, _site) = page(&server).await;
    for _ in 0..10 {
        let end = browser.run_async("return await ask('/any', {headers: {'X-Asked': '1'}})").await;
        assert_eq!(end[0], "ok");
    }
    let asked = server.noted("OPTIONS /any");
    assert!((1..=3).contains(&asked), "{asked} times for ten requests");
}

#[tokio::test]
async fn tabs_have_locks_and_a_channel_between_them() {
    let server = Server::start().await;
    let (browser, _site) = page(&server).await;
    let locked = "return await navigator.locks.request('facts', async () => 'locked')";
    assert_eq!(browser.run_async(locked).await, "locked");
    browser.run("new BroadcastChannel('facts').onmessage = ({data}) => { window.heard = data; }").await;
    browser.run("new BroadcastChannel('facts').postMessage('a word')").await;
    assert_eq!(browser.wait_for("the message", "return window.heard").await, Value::from("a word"));
}
