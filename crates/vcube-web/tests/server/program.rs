//! The program itself.

use std::io::{BufRead as _, BufReader, Read as _};
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process};

use crate::running::program;
use crate::world::site;

#[test]
fn it_says_where_it_serves_what_and_ends_when_it_is_asked_to() {
    let folder = site();
    let mut command = program();
    command.args(["--node", "http://127.0.0.1:9", "--listen", "127.0.0.1:0", "--site"]).arg(folder.path());
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
    let address = lines.next().unwrap();
    assert!(address.starts_with("The application: http://127.0.0.1:") && !address.ends_with(":0"), "{address}");
    assert_eq!(lines.next().as_deref(), Some("/node/0: http://127.0.0.1:9"));
    kill_process(Pid::from_child(&child), Signal::TERM).unwrap();
    assert!(child.wait().unwrap().success());
}

#[test]
fn it_does_not_start_without_what_it_needs() {
    let refused = |arguments: &[&str]| {
        let mut child = program().args(arguments).stderr(Stdio::piped()).spawn().unwrap();
        let mut text = String::new();
        child.stderr.take().unwrap().read_to_string(&mut text).unwrap();
        assert!(!child.wait().unwrap().success());
        text
    };
    assert!(refused(&[]).contains("--node"));
    assert!(refused(&["--node", "http://127.0.0.1:9"]).contains("--site"));
    assert!(refused(&["--node", "http://127.0.0.1:9", "--site", "/nowhere"]).contains("/nowhere"));
    assert!(refused(&["--node", "http://127.0.0.1:9", "--tls-cert", "a"]).contains("--tls-key"));
}
