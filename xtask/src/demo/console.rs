//! Reads what a user types while the demonstration runs.

use std::io::{BufRead as _, IsTerminal as _};
use std::sync::mpsc::{self, Receiver};
use std::thread;

use rustix::process::getpgrp;
use rustix::termios::tcgetpgrp;

/// The lines that the user types.
pub struct Console(Option<Receiver<String>>);

impl Console {
    /// Reads standard input, unless it is a terminal that belongs to another program: reading it in the background
    /// would suspend the demonstration.
    pub fn open() -> Self {
        let stdin = std::io::stdin();
        if stdin.is_terminal() && tcgetpgrp(&stdin) != Ok(getpgrp()) {
            return Self(None);
        }
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            for line in stdin.lock().lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    return;
                }
            }
        });
        Self(Some(lines))
    }

    /// Returns the next line if there is one that is not blank.
    pub fn next_line(&self) -> Option<String> {
        self.0.as_ref()?.try_iter().find(|line| !line.trim().is_empty())
    }
}
