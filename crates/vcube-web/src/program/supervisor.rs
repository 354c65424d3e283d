//! What the program does beside serving: it checks the nodes, the gateways and its certificate, follows signals, and shows
//! that it is alive.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use axum::routing::get;
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval, sleep};

use super::Error;
use super::arguments::Arguments;
use super::system::{self, Signal, Signals};
use crate::check::CHECK_EVERY;
use crate::observer::REVIEW_EVERY;
use crate::server::Shared;
use crate::tls::Certificate;
use crate::{locked, metrics};

pub struct Supervisor {
    pub arguments: Arguments,
    pub server: Arc<Shared>,
    /// The certificate in use.
    pub certificate: Mutex<Option<Certificate>>,
}

impl Supervisor {
    /// Runs for as long as the program does. `end` asks the server to end.
    pub async fn run(&self, signals: Signals, end: watch::Sender<bool>) {
        tokio::join!(self.follow(signals, end), self.check_regularly(), self.review_regularly(), feed_watchdog());
    }

    /// Returns the routes of the port for metrics.
    pub fn metrics(self: Arc<Self>) -> Router {
        Router::new().route("/metrics", get(scrape)).with_state(self)
    }

    async fn follow(&self, mut signals: Signals, end: watch::Sender<bool>) {
        loop {
            match signals.next().await {
                Signal::Reload => self.reload(),
                Signal::End => {
                    end.send_replace(true);
                    system::notify(system::State::Stopping);
                    tracing::info!("Shutting down.");
                }
            }
        }
    }

    /// Reads the certificate and the configuration again. A broken one does not keep the other from being applied.
    fn reload(&self) {
        match self.reconfigure() {
            Ok(()) => tracing::info!("The configuration was reloaded."),
            Err(error) => tracing::error!("The previous configuration stays in use: {error}"),
        }
        // The certificate has to fit the names of the new configuration.
        if let Err(error) = self.renew() {
            tracing::error!("The previous certificate stays in use: {error}");
        }
    }

    fn renew(&self) -> Result<(), Error> {
        let Some(certificate) = self.arguments.certificate()? else { return Ok(()) };
        if let Some(problem) = certificate.problem() {
            return Err(problem.into());
        }
        let hosts = &self.server.responder().secure_hosts;
        let previous_fits =
            locked(&self.certificate).as_ref().is_some_and(|previous| previous.mismatch(hosts).is_none());
        if let Some(mismatch) = certificate.mismatch(hosts).filter(|_| previous_fits) {
            return Err(mismatch.into());
        }
        self.server.renew(certificate.acceptor.clone());
        *locked(&self.certificate) = Some(certificate);
        tracing::info!("The certificate was reloaded.");
        Ok(())
    }

    fn reconfigure(&self) -> Result<(), Error> {
        let configuration = self.arguments.configuration()?;
        configuration.warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
        Ok(self.server.reconfigure(&configuration)?)
    }

    async fn review_regularly(&self) {
        loop {
            let holds_for = self.server.observed().0.holds_for();
            // A review that takes longer than it holds must leave the others their turn.
            sleep(holds_for.max(REVIEW_EVERY / 2)).await;
        }
    }

    async fn check_regularly(&self) {
        let mut ticks = interval(CHECK_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (mut logged, mut warned) = (None, Vec::new());
        loop {
            ticks.tick().await;
            let responder = self.server.responder();
            let gateway = &responder.gateway;
            for node in &gateway.nodes {
                tokio::spawn(gateway.ask_for_view(node));
            }
            // A silent node does not delay the checks of the others.
            for node in gateway.nodes.iter().filter(|node| !node.is_being_checked()) {
                tokio::spawn(gateway.watch(node));
            }
            tokio::spawn(gateway.check_siblings());
            let problem = locked(&self.certificate).as_ref().and_then(Certificate::problem);
            if let Some(new) = problem.as_ref().filter(|_| problem != logged) {
                tracing::error!("{new}");
            }
            logged = problem;
            let warnings = locked(&self.certificate).as_ref().map(|in_use| in_use.warnings(&responder.secure_hosts));
            let warnings = warnings.unwrap_or_default();
            warnings.iter().filter(|warning| !warned.contains(*warning)).for_each(|new| tracing::warn!("{new}"));
            warned = warnings;
        }
    }
}

async fn scrape(State(supervisor): State<Arc<Supervisor>>) -> Result<impl IntoResponse, StatusCode> {
    let certificate_end = locked(&supervisor.certificate).as_ref().map(Certificate::expires_at);
    let text = metrics::text(&supervisor.server, certificate_end).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)?;
    Ok(([(CONTENT_TYPE, metrics::MEDIA_TYPE)], text))
}

async fn feed_watchdog() {
    let Some(limit) = system::watchdog() else { return };
    loop {
        // A task of its own shows that the threads which serve are working.
        let _ = tokio::spawn(async { system::notify(system::State::Alive) }).await;
        sleep(limit / 3).await;
    }
}
