//! The permission that a site of the internet needs for nodes in the user's own network. Chromium asks for it since version
//! 142, and holds every request to such a node until the user has answered.

use std::net::IpAddr;

use js_sys::{Function, Object, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// The permission to connect to the local network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Permission {
    /// The user has allowed it.
    Granted,
    /// The browser asks the user with the first request.
    Asked,
    /// The user has refused it.
    Denied,
}

/// The address space of a host, from the farthest to the closest. A page needs the permission for hosts that are closer
/// than its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum AddressSpace {
    Public,
    Local,
    Loopback,
}

impl AddressSpace {
    /// Derives the address space from a host. A name that is resolved to a local address cannot be recognised.
    fn of(host: &str) -> Self {
        let Ok(address) = host.trim_matches(['[', ']']).parse::<IpAddr>() else {
            return match host.rsplit('.').next() {
                Some("localhost") => Self::Loopback,
                Some("local") => Self::Local,
                _ => Self::Public,
            };
        };

        if address.is_loopback() {
            return Self::Loopback;
        }

        let is_local = match address {
            IpAddr::V4(address) => address.is_private() || address.is_link_local(),
            IpAddr::V6(address) => address.is_unique_local() || address.is_unicast_link_local(),
        };

        if is_local { Self::Local } else { Self::Public }
    }
}

/// Returns the permission that this page has for the node at `url`; `None` if it needs none.
pub async fn permission_for(url: &str) -> Option<Permission> {
    let window = web_sys::window()?;
    let page_host = window.location().hostname().ok()?;
    let page_url = window.location().href().ok()?;
    let node_host = web_sys::Url::new_with_base(url, &page_url).ok()?.hostname();

    let node_space = AddressSpace::of(&node_host);
    if node_space <= AddressSpace::of(&page_host) {
        return None;
    }

    let permissions = Reflect::get(&window.navigator(), &"permissions".into()).ok()?;
    let name = if node_space == AddressSpace::Loopback { "loopback-network" } else { "local-network" };
    // Chromium 142 to 144 have one permission for both. Other browsers know none of these names.
    let state = match permission_state(&permissions, name).await {
        Some(state) => state,
        None => permission_state(&permissions, "local-network-access").await?,
    };

    match state.as_str() {
        "granted" => Some(Permission::Granted),
        "denied" => Some(Permission::Denied),
        _ => Some(Permission::Asked),
    }
}

/// Returns the state of the permission `name`; `None` if the browser does not know it.
async fn permission_state(permissions: &JsValue, name: &str) -> Option<String> {
    let query: Function = Reflect::get(permissions, &"query".into()).ok()?.dyn_into().ok()?;
    let descriptor = Object::new();
    Reflect::set(&descriptor, &"name".into(), &name.into()).ok()?;

    let promise: Promise = query.call1(permissions, &descriptor).ok()?.dyn_into().ok()?;
    let status = JsFuture::from(promise).await.ok()?;
    Reflect::get(&status, &"state".into()).ok()?.as_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_recognised_as_local_in_every_notation() {
        let all = |hosts: &[&str], expected| {
            hosts.iter().for_each(|host| assert_eq!(AddressSpace::of(host), expected, "{host}"))
        };
        all(&["localhost", "a.localhost", "127.0.0.1", "[::1]"], AddressSpace::Loopback);
        all(&["10.0.0.10", "192.168.1.2", "169.254.1.1", "[fd00::1]", "[fe80::1]", "node.local"], AddressSpace::Local);
        all(&["booking.example", "203.0.113.5", "[2001:db8::1]", "localhost.example"], AddressSpace::Public);
    }
}
