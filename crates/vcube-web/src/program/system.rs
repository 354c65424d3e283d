//! What the program asks of the operating system and of systemd.

#[cfg(not(unix))]
pub use other::*;
#[cfg(unix)]
pub use unix::*;

/// What the program is asked to do.
#[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has a signal to reload"))]
pub enum Signal {
    Reload,
    End,
}

/// What the program tells its service manager.
#[derive(Clone, Copy)]
pub enum State {
    Ready,
    Alive,
    Stopping,
}

#[cfg(unix)]
mod unix {
    use std::io;
    use std::time::Duration;

    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    use sd_notify::NotifyState;
    use tokio::signal::unix::{self, SignalKind, signal};

    use super::{Signal, State};

    pub struct Signals {
        terminate: unix::Signal,
        interrupt: unix::Signal,
        hangup: unix::Signal,
    }

    impl Signals {
        /// Signals count from this call.
        pub fn new() -> io::Result<Self> {
            // A limit on the size of files then fails the write like a full disk, instead of ending the program.
            drop(signal(SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw()))?);

            let (terminate, interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
            Ok(Self { terminate, interrupt, hangup: signal(SignalKind::hangup())? })
        }

        pub async fn next(&mut self) -> Signal {
            tokio::select! {
                _ = self.terminate.recv() => Signal::End,
                _ = self.interrupt.recv() => Signal::End,
                _ = self.hangup.recv() => Signal::Reload,
            }
        }
    }

    /// Allows as many open files as the system permits, and returns their number if it is limited.
    pub fn allow_open_files() -> Option<usize> {
        let maximum = getrlimit(Resource::Nofile).maximum;
        // If this fails, the present limit applies.
        let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
        getrlimit(Resource::Nofile).current?.try_into().ok()
    }

    /// Does nothing without systemd.
    pub fn notify(state: State) {
        let state = match state {
            State::Ready => NotifyState::Ready,
            State::Alive => NotifyState::Watchdog,
            State::Stopping => NotifyState::Stopping,
        };
        // If the message is lost, systemd's own time limits apply.
        let _ = sd_notify::notify(&[state]);
    }

    /// Returns the time within which systemd expects each [`State::Alive`].
    pub fn watchdog() -> Option<Duration> {
        sd_notify::watchdog_enabled()
    }
}

#[cfg(not(unix))]
mod other {
    use std::io;
    use std::time::Duration;

    use tokio::signal::windows::{CtrlC, ctrl_c};

    use super::{Signal, State};

    pub struct Signals(CtrlC);

    impl Signals {
        pub fn new() -> io::Result<Self> {
            ctrl_c().map(Self)
        }

        pub async fn next(&mut self) -> Signal {
            self.0.recv().await;
            Signal::End
        }
    }

    pub fn allow_open_files() -> Option<usize> {
        None
    }

    pub fn notify(_: State) {}

    pub fn watchdog() -> Option<Duration> {
        None
    }
}
