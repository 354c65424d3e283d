//! On a later visit, the page does not wait for the host. It starts with the stored `config.json`, checks those nodes and shows
//! public data. Passwords and tokens wait until the host has answered, or the service worker has given up on it.

use futures_util::FutureExt as _;
use futures_util::future::{Either, LocalBoxFuture, select};
use leptos::prelude::window;

use crate::browser::storage::keys;
use crate::config::Config;
use crate::config::load::{self, LoadError, SiteFile};

/// The answer of the host, for a page that has started without it.
pub struct HostAnswer {
    answer: LocalBoxFuture<'static, Result<SiteFile, LoadError>>,
    started_with: Config,
}

/// Returns the file to start with: that of the host, or the stored one if that is there first.
///
/// # Errors
/// Returns why the application cannot start.
pub async fn first_file() -> Result<(SiteFile, Option<HostAnswer>), LoadError> {
    let of_host = load::load_site().boxed_local();
    if keys::WAITS_FOR_HOST.read().is_some() {
        keys::WAITS_FOR_HOST.remove();
        return Ok((of_host.await?, None));
    }

    match select(of_host, load::stored().boxed_local()).await {
        Either::Left((file, _)) => Ok((file?, None)),
        Either::Right((None, of_host)) => Ok((of_host.await?, None)),
        Either::Right((Some(stored), answer)) => {
            let started_with = stored.config.clone();
            Ok((stored, Some(HostAnswer { answer, started_with })))
        }
    }
}

impl HostAnswer {
    /// Returns the file of the host if the page can go on with it, which it can if at most the list of nodes has changed.
    /// Otherwise it starts the page anew, and that one waits for the host.
    pub(super) async fn file_or_restart(self) -> Option<SiteFile> {
        let started_with = self.started_with;
        let fits =
            |file: &SiteFile| Config { nodes: started_with.nodes.clone(), ..file.config.clone() } == started_with;
        let file = self.answer.await.ok().filter(fits);

        if file.is_none() {
            keys::WAITS_FOR_HOST.write("true");
            // This fails only for a page of another origin.
            let _ = window().location().reload();
        }
        file
    }
}
