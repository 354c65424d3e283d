//! The program `vcube-web`.

mod arguments;
mod supervisor;
mod system;

use std::io::{self, Write as _};
use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use clap::Parser as _;
use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::watch;
use tracing_appender::non_blocking::{NonBlockingBuilder, WorkerGuard};

use crate::files::Files;
use crate::observer::REVIEW_EVERY;
use crate::proxies::TrustedProxies;
use crate::record::{self, Record};
use crate::server::places::MAX_REFUSALS;
use crate::server::{MAX_CONNECTIONS, Options, Shared};
use crate::{Configuration, Server, upstream};
use arguments::Arguments;
use supervisor::Supervisor;
use system::Signals;

/// How long the port stays open after SIGTERM, while `/readyz` answers 503.
const DRAIN: Duration = Duration::from_secs(1);
/// The number of connections that may wait to be accepted, as when the pages of another gateway all move here.
const BACKLOG: u32 = 4_096;
/// The number of lines that wait for a log that is slow. Further ones are lost.
const LOG_LINES: usize = 1_024;
/// Open files that are no connections.
const OTHER_FILES: usize = 32;

type Error = Box<dyn std::error::Error>;
/// The names and contents of the files of a site.
type Site = &'static [(&'static str, &'static [u8])];

/// Runs the program with the arguments of this process. It serves `site` unless they name another.
pub fn main(site: &'static [(&'static str, &'static [u8])]) -> ExitCode {
    let problems = match Arguments::try_parse() {
        Ok(arguments) if arguments.check => check(&arguments, site),
        Ok(arguments) => start(arguments, site).err().into_iter().collect(),
        Err(error) if error.use_stderr() && std::env::args_os().any(|argument| argument == "--check") => {
            vec![error.into()]
        }
        Err(error) => error.exit(),
    };
    for problem in &problems {
        // The exit status remains if this cannot be written.
        let _ = writeln!(io::stderr(), "vcube-web: {problem}");
    }
    if problems.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Returns all that is wrong. It opens no port, so that it can run beside the server.
fn check(arguments: &Arguments, site: Site) -> Vec<Error> {
    let (files, configuration) = (arguments.files(site), arguments.configuration().map_err(Error::from));
    let mut problems = Vec::from_iter(arguments.check_ports().err());
    let (mut warnings, hosts) =
        configuration.as_ref().map(|read| (read.warnings.clone(), read.secure_hosts())).unwrap_or_default();
    warnings.extend(files.as_ref().ok().and_then(Files::warning));
    match (files, configuration) {
        (Ok(files), Ok(configuration)) => {
            problems.extend(max_connections(arguments, &configuration).err());
            problems.extend(Server::new(files, &configuration, None, watch::channel(false).1).err().map(Error::from));
        }
        (files, configuration) => problems.extend(files.err().into_iter().chain(configuration.err())),
    }
    match arguments.certificate() {
        Ok(Some(certificate)) => {
            problems.extend(certificate.problem().map(Error::from));
            warnings.extend(certificate.warnings(&hosts));
        }
        Ok(None) => {}
        Err(error) => problems.push(error),
    }
    if let Some(folder) = arguments.state.as_deref().filter(|_| !arguments.no_record) {
        warnings.extend(record::warning(folder));
    }
    for warning in &warnings {
        let _ = writeln!(io::stderr(), "vcube-web: warning: {warning}");
    }
    if problems.is_empty() {
        let verdict = if warnings.is_empty() {
            "The options, the configuration and the certificate, if any, can be used."
        } else {
            "The program would start, but the site may not work as intended: see the warnings."
        };
        let _ = writeln!(io::stdout(), "{verdict}");
    }
    problems
}

fn start(arguments: Arguments, site: Site) -> Result<(), Error> {
    let _log = start_log();
    let runtime = tokio::runtime::Runtime::new()?;
    let result = runtime.block_on(run(arguments, site));
    // A lookup of a name cannot be cancelled, and is not waited for.
    runtime.shutdown_background();
    result
}

/// Writes the log on a thread of its own, so that one that is full, closed or slow holds up no call.
fn start_log() -> WorkerGuard {
    let (writer, guard) = NonBlockingBuilder::default().buffered_lines_limit(LOG_LINES).finish(io::stderr());
    let log =
        tracing_subscriber::fmt().with_writer(writer).with_target(false).with_ansi(false).log_internal_errors(false);
    // This fails only if there is a log already.
    let _ = log.try_init();
    guard
}

async fn run(arguments: Arguments, site: Site) -> Result<(), Error> {
    let signals = Signals::new()?;
    arguments.check_ports()?;
    let (files, configuration, certificate) =
        (arguments.files(site)?, arguments.configuration()?, arguments.certificate()?);
    configuration.warnings.iter().chain(&files.warning()).for_each(|warning| tracing::warn!("{warning}"));
    let max_connections = max_connections(&arguments, &configuration)?;
    let record = (!arguments.no_record).then(|| Record::open(arguments.state.as_deref()));
    let options = Options {
        max_connections,
        trusted_proxies: TrustedProxies(arguments.trusted_proxies.clone()),
        drain: DRAIN,
        record,
    };
    let (end, ending) = watch::channel(false);
    let tls = certificate.as_ref().map(|certificate| certificate.acceptor.clone());
    let server = Server::with_options(files, &configuration, tls, ending, options)?;
    let (listener, metrics) = (listen(arguments.listen)?, arguments.metrics_listen.map(listen).transpose()?);
    announce(&listener, metrics.as_ref(), &configuration, certificate.is_some())?;
    tracing::info!("Serving up to {max_connections} connections.");
    let supervisor = Arc::new(Supervisor { arguments, server: server.shared(), certificate: Mutex::new(certificate) });
    if let Some(metrics) = metrics {
        tokio::spawn(axum::serve(metrics, supervisor.clone().metrics()).into_future());
    }
    system::notify(system::State::Ready);

    let served = tokio::select! {
        served = tokio::spawn(server.serve(listener)) => served,
        () = supervisor.run(signals, end) => Ok(()),
    };
    if supervisor.arguments.state.is_some() {
        close_record(&supervisor.server).await;
    }
    Ok(served?)
}

/// Records the last calls, and waits until the record is saved.
async fn close_record(server: &Shared) {
    // Only a review counts attempts, and the next one is due after this time.
    tokio::time::sleep(REVIEW_EVERY).await;
    let record = server.observed().0.record.take();
    drop(record);
}

/// Returns the limit of connections. It has to leave room for the open files that it does not count.
fn max_connections(arguments: &Arguments, configuration: &Configuration) -> Result<usize, Error> {
    let files = system::allow_open_files().unwrap_or(usize::MAX);
    let servers = configuration.nodes.len() + configuration.gateways.len();
    // Each server has a connection for its checks beside the unused ones.
    let possible = files - (OTHER_FILES + MAX_REFUSALS + servers * (upstream::MAX_IDLE + 1)).min(files / 2);
    match arguments.max_connections {
        Some(wanted) if wanted > possible => Err(format!(
            "--max-connections {wanted}: the limit of {files} open files allows only {possible}. Raise it with LimitNOFILE \
             or ulimit -n."
        )
        .into()),
        wanted => Ok(wanted.unwrap_or(MAX_CONNECTIONS.min(possible))),
    }
}

fn listen(address: SocketAddr) -> Result<TcpListener, Error> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() };
    let listener = socket.and_then(|socket| {
        // On Windows, this would allow another program to take the port.
        socket.set_reuseaddr(cfg!(unix))?;
        socket.bind(address)?;
        socket.listen(BACKLOG)
    });
    listener.map_err(|error| format!("cannot listen on {address}: {error}").into())
}

fn announce(
    listener: &TcpListener,
    metrics: Option<&TcpListener>,
    configuration: &Configuration,
    is_secure: bool,
) -> io::Result<()> {
    let address = listener.local_addr()?;
    let scheme = if is_secure { "https" } else { "http" };
    let mut text = format!("The application: {scheme}://{address}\n");
    for (path, url) in configuration.nodes() {
        text.push_str(&format!("{path}: {url}\n"));
    }
    if let Some(metrics) = metrics {
        text.push_str(&format!("The metrics: http://{}/metrics\n", metrics.local_addr()?));
    }
    if !is_secure && !address.ip().is_loopback() {
        text.push_str("Without --tls-cert, passwords are sent in plain text unless a proxy in front provides HTTPS.\n");
    }
    // A closed standard output is no reason not to serve.
    let _ = io::stdout().write_all(text.as_bytes());
    Ok(())
}
