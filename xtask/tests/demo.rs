//! Tests `cargo xtask demo` as a user runs it. Started by `cargo xtask test` after the tools have been installed.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process, kill_process_group};

/// The first start may have to compile the cluster and the application on two busy cores.
const FIRST_START: Duration = Duration::from_secs(900);
/// Later starts compile nothing.
const NEXT_START: Duration = Duration::from_secs(180);
const END: Duration = Duration::from_secs(30);

struct Demo {
    process: Child,
    lines: Receiver<String>,
    app_port: u16,
    node_ports: Vec<u16>,
}

impl Demo {
    fn start() -> Self {
        // All ports are held at the same time, so that they are distinct.
        let held: Vec<TcpListener> =
            (0..4).map(|_| TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port")).collect();
        let ports: Vec<u16> = held.iter().map(|port| port.local_addr().expect("its number").port()).collect();
        drop(held);
        let (app_port, node_ports) = (ports[3], ports[..3].to_vec());
        let nodes: Vec<String> = node_ports.iter().map(u16::to_string).collect();
        let mut process = Command::new(env!("CARGO_BIN_EXE_xtask"))
            .args(["demo", "--ports", &nodes.join(","), "--app-port", &app_port.to_string()])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            // Runs in a process group of its own, as in a shell, where Ctrl-C is sent to the whole group.
            .process_group(0)
            .spawn()
            .expect("the demo starts");
        let output = process.stdout.take().expect("its output");
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                println!("{line}");
                if sender.send(line).is_err() {
                    return;
                }
            }
        });
        Self { process, lines, app_port, node_ports }
    }

    /// Returns the result of `wanted` for the first line, from now on, for which it has one.
    fn wait_for<T>(&self, what: &str, within: Duration, wanted: impl Fn(&str) -> Option<T>) -> T {
        let until = Instant::now() + within;
        loop {
            let left = until.saturating_duration_since(Instant::now());
            let line =
                self.lines.recv_timeout(left).unwrap_or_else(|_| panic!("no line with {what} within {within:?}"));
            if let Some(found) = wanted(&line) {
                return found;
            }
        }
    }

    fn process_of(&self, what: &str, within: Duration) -> i32 {
        self.wait_for(what, within, |line| {
            line.trim_start().starts_with(what).then(|| line.rsplit_once("process ")?.1.trim().parse().ok()).flatten()
        })
    }

    fn type_line(&mut self, line: &str) {
        let stdin = self.process.stdin.as_mut().expect("its standard input");
        writeln!(stdin, "{line}").expect("the demo reads commands");
    }

    fn node_listens(&self, node: usize) -> bool {
        TcpStream::connect((Ipv4Addr::LOCALHOST, self.node_ports[node])).is_ok()
    }

    fn page(&self) -> Option<String> {
        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, self.app_port)).ok()?;
        write!(stream, "GET / HTTP/1.0\r\nHost: localhost\r\nAccept: text/html\r\n\r\n").ok()?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer).ok()?;
        Some(answer)
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        if self.process.try_wait().ok().flatten().is_none() {
            // If the test failed, this ends the group and everything that it started.
            let _ = kill_process_group(Pid::from_child(&self.process), Signal::INT);
            let _ = self.process.wait();
        }
    }
}

#[test]
#[ignore = "needs trunk, and minutes: `cargo xtask test --only demo` runs it"]
fn a_page_whose_server_crashes_is_served_again_typed_failures_happen_and_ctrl_c_ends_all_of_it() {
    let mut demo = Demo::start();
    demo.wait_for("the address of the application", FIRST_START, |line| {
        line.starts_with("The application:  http://localhost:").then_some(())
    });
    let trunk = demo.process_of("trunk ", END);
    assert!(demo.page().is_some_and(|page| page.contains(" 200 ") && page.contains("VCube-Raft")));

    kill_process(Pid::from_raw(trunk).expect("its id"), Signal::ABORT).expect("trunk runs");
    demo.wait_for("why it is started again", END, |line| line.contains("Restarting it").then_some(()));
    let next = demo.process_of("trunk ", NEXT_START);
    assert_ne!(next, trunk);
    assert!(demo.page().is_some_and(|page| page.contains(" 200 ")));

    for (command, reply) in [
        ("replace 1", "has caught up, and votes again"),
        ("stop 2", "node 2 is frozen"),
        ("resume 2", "node 2 continues"),
        ("cut 1 2", "To undo: heal 1 2"),
        ("heal 1 2", "is open"),
    ] {
        demo.type_line(command);
        demo.wait_for(reply, END, |line| line.contains(reply).then_some(()));
    }
    demo.type_line("kill 1");
    demo.wait_for("how the node ended", END, |line| {
        line.contains("ended by SIGKILL. Still running: 2 of 3.").then_some(())
    });
    assert!(!demo.node_listens(1));
    demo.type_line("break 1");
    demo.wait_for("the commands", END, |line| line.contains("`break 1` is not a command").then_some(()));
    demo.type_line("restart 1");
    let until = Instant::now() + END;
    while !demo.node_listens(1) {
        assert!(Instant::now() < until, "the node does not start again");
        thread::sleep(Duration::from_millis(50));
    }

    kill_process_group(Pid::from_child(&demo.process), Signal::INT).expect("the demo runs");
    let until = Instant::now() + END;
    let status = loop {
        if let Some(status) = demo.process.try_wait().expect("its status") {
            break status;
        }
        assert!(Instant::now() < until, "the demo does not end");
        thread::sleep(Duration::from_millis(50));
    };
    assert_eq!(status.code(), Some(130), "what a shell reports after Ctrl-C");
    for port in demo.node_ports.iter().chain([&demo.app_port]) {
        assert!(TcpStream::connect((Ipv4Addr::LOCALHOST, *port)).is_err(), "something still listens on {port}");
    }
}
