//! A host may send the page with a Content-Security-Policy that names the nodes and gateways of that time. No script can widen
//! it, so the browser refuses those that are added later. Such a gateway is left out, and for such a node the page offers a reload.

use failover::NodeUrl;
use js_sys::Reflect;
use leptos::prelude::*;
use leptos::task::spawn_local;
use web_sys::{Event, RequestCache};

use super::{change, use_nodes};
use crate::api_service::ApiService;
use crate::api_service::browser::own_file;
use crate::config::load::ANSWER_WITHIN;
use crate::config::topology;
use crate::i18n::config::config_text;
use crate::store::notice::NoticeStore;
use crate::store::settings::SettingsStore;
use crate::store::site_copy::reload_page;

/// The service worker passes this address on.
const PAGE_FROM_HOST: &str = "/?from-host";

/// The servers that the site lists at one moment.
struct Servers {
    nodes: Vec<NodeUrl>,
    gateways: Vec<String>,
}

/// Watches for refusals until the current owner is cleaned up.
pub(super) fn watch(api: ApiService, settings: SettingsStore, notices: NoticeStore) {
    let at_start = Servers::of(settings);

    let listener = window_event_listener_untyped("securitypolicyviolation", move |event| {
        let Some(origin) = refused_origin(&event) else { return };
        let present = Servers::of(settings);
        // A reload would not help with a server that was listed when the page was loaded.
        if !present.has(&origin) || at_start.has(&origin) {
            return;
        }

        let is_new = change(|directory| directory.block(&origin));
        if !is_new {
            return;
        }

        if present.has_node(&origin) {
            offer_reload(notices);
        } else {
            use_nodes(api, &settings.now().nodes);
        }
    });
    on_cleanup(move || listener.remove());
}

/// Says that a new server needs a reload. Its action reloads only if the page's host answers: the page may be working through other
/// gateways, and would not open again.
pub(crate) fn offer_reload(notices: NoticeStore) {
    offer_reload_with(config_text().new_server_blocked, notices);
}

fn offer_reload_with(text: &'static str, notices: NoticeStore) {
    notices.error_with_action(text, config_text().reload, move || {
        spawn_local(async move {
            match own_file(PAGE_FROM_HOST, None, RequestCache::NoStore, ANSWER_WITHIN).await {
                Some((200..=299, _)) => reload_page(),
                _ => offer_reload_with(config_text().host_gone_not_reloaded, notices),
            }
        });
    });
}

/// Returns the origin that a violation names, unless the policy only reports it.
fn refused_origin(violation: &Event) -> Option<String> {
    let field = |name: &str| Reflect::get(violation, &name.into()).ok()?.as_string();
    if field("disposition")? != "enforce" {
        return None;
    }

    let url = NodeUrl::from_normalized(field("blockedURI")?);
    Some(url.origin().to_owned()).filter(|origin| !origin.is_empty())
}

impl Servers {
    fn of(settings: SettingsStore) -> Self {
        Self { nodes: settings.file().nodes, gateways: topology::gateways() }
    }

    fn has(&self, origin: &str) -> bool {
        self.has_node(origin) || self.gateways.iter().any(|gateway| gateway == origin)
    }

    fn has_node(&self, origin: &str) -> bool {
        self.nodes.iter().any(|node| node.origin() == origin)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_is_that_of_a_node_of_a_gateway_or_of_neither() {
        let servers =
            Servers { nodes: vec![NodeUrl::from_normalized("https://a/node/0")], gateways: vec!["https://b".into()] };

        let known =
            ["https://a", "https://b", "https://c"].map(|origin| (servers.has(origin), servers.has_node(origin)));
        assert_eq!(known, [(true, true), (true, false), (false, false)]);
    }
}
