//! The program as an operator runs it.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};

use crate::world::{Answer, ask, site};

/// How long a test waits for what has to happen, on a busy machine.
const PATIENCE: Duration = Duration::from_secs(30);

/// A process that is killed when this is dropped.
pub struct Process(pub Child);

pub struct Running {
    pub address: SocketAddr,
    /// The address of the metrics, if they were asked for.
    pub metrics: Option<SocketAddr>,
    pub process: Process,
    folder: TempDir,
}

pub fn program() -> Command {
    Command::new(env!("CARGO_BIN_EXE_vcube-web"))
}

/// Waits until `find` returns something.
pub async fn eventually<T>(what: &str, mut find: impl AsyncFnMut() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = find().await {
            return found;
        }
        assert!(began.elapsed() < PATIENCE, "waited in vain for {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Returns a sample with `changes`, each of which has to apply.
pub fn replaced(sample: &str, changes: &[(&str, String)]) -> String {
    changes.iter().fold(sample.to_owned(), |text, (from, to)| {
        assert!(text.contains(from), "the sample contains {from:?}");
        text.replace(from, to)
    })
}

/// Returns an address whose port no other test is given.
pub fn free_address() -> SocketAddr {
    SocketAddr::from(([127, 0, 0, 1], reference_cluster::harness::ports::free_port().unwrap()))
}

impl Running {
    /// Starts the program with the small site and `options`, which are separated by spaces.
    pub fn start(options: &str) -> Self {
        Self::start_with(options, site(), |_| ())
    }

    /// Starts the program in `folder`, which is also its site.
    pub fn start_with(options: &str, folder: TempDir, prepare: impl FnOnce(&mut Command)) -> Self {
        let mut command = program();
        command.args(options.split_whitespace()).args(["--site", "."]).current_dir(&folder);
        if !options.contains("--listen") {
            command.args(["--listen", "127.0.0.1:0"]);
        }
        let log = folder.path().join("log");
        prepare(command.stdout(Stdio::piped()).stderr(File::create(&log).unwrap()));
        let mut process = Process(command.spawn().unwrap());
        let mut lines = BufReader::new(process.0.stdout.take().unwrap()).lines().map_while(Result::ok);
        let mut address_of = |what: &str| {
            let line = lines.find(|line| line.starts_with(what));
            let line = line.unwrap_or_else(|| panic!("it has not started: {}", fs::read_to_string(&log).unwrap()));
            line.split('/').nth(2).unwrap().parse().unwrap()
        };
        let address = address_of("The application");
        let metrics = options.contains("--metrics-listen").then(|| address_of("The metrics"));
        Self { address, metrics, process, folder }
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub async fn ask(&self, request: &str, headers: &[(&str, &str)]) -> Answer {
        ask(self.address, request, headers).await
    }

    pub async fn metrics(&self) -> String {
        ask(self.metrics.unwrap(), "GET /metrics", &[]).await.text
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.file("log")).unwrap()
    }

    pub async fn wait_for_log(&self, text: &str) {
        eventually(text, async || self.log().contains(text).then_some(())).await;
    }

    /// Opens a connection from the loopback address `from`, and sends `request`.
    pub async fn open(&self, from: &str, request: &str) -> TcpStream {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind(SocketAddr::new(from.parse().unwrap(), 0)).unwrap();
        let mut stream = socket.connect(self.address).await.unwrap();
        stream.write_all(request.as_bytes()).await.unwrap();
        stream
    }
}

/// Reads until `end` has arrived or the connection is closed.
pub async fn read_until(stream: &mut TcpStream, end: &str) -> String {
    let mut received = Vec::new();
    while !String::from_utf8_lossy(&received).contains(end) {
        let read = tokio::time::timeout(PATIENCE, stream.read_buf(&mut received)).await;
        if !matches!(read.unwrap_or_else(|_| panic!("{end:?} has not arrived")), Ok(1..)) {
            break;
        }
    }
    String::from_utf8_lossy(&received).into_owned()
}

pub async fn read_to_end(stream: &mut TcpStream) -> String {
    read_until(stream, "\0").await
}

impl Process {
    pub fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.0), signal).unwrap();
    }

    pub async fn wait(&mut self) -> ExitStatus {
        eventually("the end of the process", async || self.0.try_wait().unwrap()).await
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
