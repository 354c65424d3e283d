//! The memory for open pages. With HTTP/1.1, a page has two connections. Each has made a call, and one may carry a stream.
//! With HTTP/2 it has one, with a stream.

use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::process::Stdio;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use socket2::{Domain, Socket, Type};

use super::servers::{Bench, Kind, Server, Setup, beside};

const CALL: &str = "/node/0/api/health";
const STREAM: &str = "/node/0/api/metrics/reservations/events/stream";
/// What a browser sends beside the path.
const HEADERS: &str = "accept: */*\r\naccept-encoding: gzip, deflate, br, zstd\r\naccept-language: fr-FR,fr;q=0.9\r\n\
    user-agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36\r\n";
const ANSWER: &str =
    "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: 2\r\nconnection: close\r\n\r\n{}";
const EVENT: &str =
    "HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\ntransfer-encoding: chunked\r\n\r\na\r\ndata: {}\n\n\r\n";
/// The open files that a server needs beside the connections of the pages.
const SPARE_FILES: usize = 300;
const PATIENCE: Duration = Duration::from_secs(10);

#[derive(Clone, Copy)]
struct Pages {
    count: usize,
    streams: usize,
    has_tls: bool,
}

/// Prints the memory for 1,000 and 10,000 pages, or for as many as the limit of open files allows.
pub fn print(bench: &Bench) -> io::Result<()> {
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum })?;
    let files = maximum.and_then(|files| usize::try_from(files).ok()).unwrap_or(usize::MAX).saturating_sub(SPARE_FILES);
    println!(
        "\n| protocol | pages | streams | vcube-web, MB | nginx | Caddy | × nginx |\n|---|---|---|---|---|---|---|"
    );
    for wanted in [1_000, 10_000] {
        for (protocol, has_tls, pages_per_stream) in
            [("HTTP/1.1", false, 10), ("HTTP/1.1", false, 1), ("HTTP/2 with TLS", true, 1)]
        {
            let connections_per_stream = if has_tls { 1 } else { 2 } * pages_per_stream + 1;
            // h2load has a single address, to which vcube-web gives nine tenths of its connections.
            let files = if has_tls { files / 10 * 9 } else { files };
            let streams = (files / connections_per_stream).min(wanted / pages_per_stream);
            let pages = Pages { count: streams * pages_per_stream, streams, has_tls };
            let [ours, nginx, caddy] = [Kind::Ours, Kind::Nginx, Kind::Caddy].map(|kind| measure(bench, kind, pages));
            let (ours, nginx, caddy, count) = (ours?, nginx?, caddy?, pages.count);
            let note = if count < wanted { " (the limit of open files)" } else { "" };
            println!(
                "| {protocol} | {count}{note} | {streams} | {ours:.1} | {nginx:.1} | {caddy:.1} | {:.2} |",
                ours / nginx
            );
        }
    }
    Ok(())
}

/// Returns the megabytes of a server that holds these pages.
fn measure(bench: &Bench, kind: Kind, pages: Pages) -> io::Result<f64> {
    let node = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let node_port = node.local_addr()?.port();
    let (keep, streams) = mpsc::channel();
    thread::spawn(move || serve(&node, &keep));
    // nginx closes idle connections when less than a sixteenth of its places is free.
    let connections = (if pages.has_tls { 1 } else { 2 } * pages.count + pages.streams + SPARE_FILES) / 15 * 16;
    let server = bench.start(kind, Setup { node_port, has_tls: pages.has_tls, connections })?;
    if pages.has_tls { with_http2(&server, pages, &streams) } else { with_http1(server, kind, pages) }
}

/// Measures when all streams have reached the node.
fn with_http2(server: &Server, pages: Pages, streams: &mpsc::Receiver<TcpStream>) -> io::Result<f64> {
    let (count, url) = (pages.count.to_string(), format!("https://127.0.0.1:{}{STREAM}", server.port));
    let mut command = beside("h2load");
    command.args(["-c", &count, "-n", &count, "--rate", "10", "--rate-period", "20ms", &url]);
    let mut browsers = command.stdout(Stdio::null()).spawn()?;
    let arrived: Result<Vec<_>, _> = (0..pages.streams).map(|_| streams.recv_timeout(PATIENCE)).collect();
    let megabytes = server.megabytes();
    browsers.kill()?;
    browsers.wait()?;
    arrived.map_err(|_| io::Error::other("not all streams have reached the node")).and(megabytes)
}

/// Measures after the server has served one more visitor.
fn with_http1(server: Server, kind: Kind, pages: Pages) -> io::Result<f64> {
    let mut open = Vec::new();
    for page in 0..pages.count {
        open.push(request(page, server.port, CALL)?);
        open.push(request(page, server.port, if page % (pages.count / pages.streams) == 0 { STREAM } else { CALL })?);
    }
    request(pages.count, server.port, CALL)?;
    let megabytes = server.megabytes()?;
    for connection in &open {
        connection.set_nonblocking(true)?;
        if matches!(connection.peek(&mut [0]), Ok(0)) {
            return Err(io::Error::other(format!("{} has closed the connection of a page", kind.name())));
        }
    }
    // The server closes first, so that the ports of this process are free again at once.
    drop(server);
    Ok(megabytes)
}

/// Acts as the node. It hands the connections of streams to `keep`, so that they stay open.
fn serve(listener: &TcpListener, keep: &mpsc::Sender<TcpStream>) {
    for mut connection in listener.incoming().flatten() {
        let Ok(request) = read_until(&mut connection, "\r\n\r\n") else { continue };
        let is_stream = request.contains("/stream ");
        // A failure shows as that of the page's request.
        let _ = connection.write_all(if is_stream { EVENT } else { ANSWER }.as_bytes());
        if is_stream && keep.send(connection).is_err() {
            return;
        }
    }
}

/// Returns a connection on which the response or the first event has arrived.
fn request(page: usize, port: u16, path: &str) -> io::Result<TcpStream> {
    // The system takes milliseconds to find a port once half of those of an address are in use.
    let source = Ipv4Addr::new(127, 0, 0, 1 + (page % 200) as u8);
    let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
    socket.bind(&SocketAddr::from((source, 0)).into())?;
    socket.connect(&SocketAddr::from((Ipv4Addr::LOCALHOST, port)).into())?;
    let mut connection = TcpStream::from(socket);
    connection.write_all(format!("GET {path} HTTP/1.1\r\nhost: 127.0.0.1:{port}\r\n{HEADERS}\r\n").as_bytes())?;
    read_until(&mut connection, "{}")?;
    Ok(connection)
}

fn read_until(connection: &mut TcpStream, end: &str) -> io::Result<String> {
    connection.set_read_timeout(Some(PATIENCE))?;
    let (mut text, mut buffer) = (String::new(), [0; 2_048]);
    while !text.contains(end) {
        match connection.read(&mut buffer) {
            Ok(length @ 1..) => text.push_str(&String::from_utf8_lossy(&buffer[..length])),
            _ => return Err(io::Error::other(format!("a request has no answer but {text:?}"))),
        }
    }
    Ok(text)
}
