//! Follows `maintenance` in `config.json`, for a backend that keeps no list of its own.

use std::time::Duration;

use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local_scoped_with_cancellation;

use crate::api_service::ApiService;
use crate::config::{load, topology};

/// The interval at which a visible page reads the file again.
pub(crate) const READ_EVERY: Duration = Duration::from_secs(60);

/// Tells the client which nodes the file takes out of service, until the current owner is cleaned up.
pub(crate) fn follow(api: ApiService, visible: Signal<bool>) {
    // Any command starts the first health checks, which on the login page wait until the form is displayed.
    if !topology::in_maintenance(api).is_empty() {
        apply(api);
    }
    spawn_local_scoped_with_cancellation(async move {
        loop {
            sleep(READ_EVERY).await;
            let is_wanted = !api.offers_maintenance() || !topology::in_maintenance(api).is_empty();
            if is_wanted && visible.get_untracked() {
                read_again(api).await;
            }
        }
    });
}

/// Reads the file now. One that cannot be loaded changes nothing.
pub(crate) async fn read_again(api: ApiService) {
    if let Some(file) = load::topology_on_host().await {
        topology::set_maintenance(file);
        apply(api);
    }
}

fn apply(api: ApiService) {
    let urls = topology::in_maintenance(api);
    api.client().maintenance_configured(&urls.iter().map(|url| &**url).collect::<Vec<_>>());
}
