use std::panic::{self, PanicHookInfo};
use std::time::Duration;

use futures_util::future::join;
use leptos::prelude::{request_animation_frame, set_timeout, window};
use vcube_raft_frontend::browser::first_frame;
use vcube_raft_frontend::config::load::LoadError;
use vcube_raft_frontend::hooks::value_in;
use vcube_raft_frontend::pages::chunks;
use vcube_raft_frontend::routes::{AppRoute, route_at};
use vcube_raft_frontend::session::handover::ask_other_tabs;
use vcube_raft_frontend::session::{Account, Session};
use vcube_raft_frontend::store::site_list;
use vcube_raft_frontend::time::zone;
use vcube_raft_frontend::{app, console};
use web_sys::{CustomEvent, CustomEventInit};

/// Loads the configuration, and mounts the application or a page that explains why it cannot start.
fn main() {
    panic::set_hook(Box::new(report_panic));
    if first_frame::is_below_root() {
        return;
    }

    prefetch_first_page();
    wasm_bindgen_futures::spawn_local(async {
        match join(site_list::first_file(), handed_session()).await {
            (Ok((file, host)), handed) => {
                for problem in &file.omitted {
                    web_sys::console::warn_1(&format!("config.json: {problem}").into());
                }
                zone::set_site(file.config.time_zone.clone());
                let (loaded, api) = site_list::connect(file);
                console::follow(api);
                #[cfg(feature = "test-hooks")]
                vcube_raft_frontend::test_hooks::install(api);
                if is_login_page() {
                    app::mount_before(host, loaded, api, handed);
                    // The form needs no node until it is submitted, so it is displayed first.
                    request_animation_frame(move || set_timeout(move || api.client().start_checks(), Duration::ZERO));
                } else {
                    api.client().start_checks();
                    app::mount_before(host, loaded, api, handed);
                }
            }
            (Err(LoadError::Refused(problems)), _) => app::mount_refusal(problems),
            (Err(LoadError::Unavailable(why)), _) => app::mount_unavailable(why),
        }
    });
}

/// Requests the code of the page that the user is waiting for, so that it arrives while the application starts.
fn prefetch_first_page() {
    let location = window().location();
    match route_at(&location.pathname().unwrap_or_default()) {
        Some(route) if route != AppRoute::Login => chunks::prefetch_page(route),
        _ if first_frame::is_in_use() => {
            let next = value_in(&location.search().unwrap_or_default(), "next");
            chunks::prefetch_page(chunks::expected_after_login(next.as_deref().and_then(route_at)));
        }
        _ => {}
    }
}

/// Asks other tabs for a session, if this is a new tab. The login page does not ask, because its users want to sign
/// in.
async fn handed_session() -> Option<Account> {
    if is_login_page() || !Session::is_new_tab() {
        return None;
    }
    ask_other_tabs().await
}

fn is_login_page() -> bool {
    let path = web_sys::window().and_then(|window| window.location().pathname().ok());
    path.as_deref() == Some(AppRoute::Login.path())
}

/// Prints a panic with its message, file and line to the console and passes them to the page. The script
/// `src/boot/errors.js` displays them, because the application can no longer do so.
fn report_panic(panic: &PanicHookInfo<'_>) {
    console_error_panic_hook::hook(panic);
    let details = CustomEventInit::new();
    details.set_detail(&panic.to_string().into());
    if let (Some(window), Ok(event)) = (web_sys::window(), CustomEvent::new_with_event_init_dict("panic", &details)) {
        // This fails only for an event that is already being dispatched, which a new one is not.
        let _ = window.dispatch_event(&event);
    }
}
