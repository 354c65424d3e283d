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

/// How close an address is to the browser. A page needs the permission for addresses that are closer than its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Closeness {
    Internet,
    LocalNetwork,
    ThisDevice,
}

impl Closeness {
    /// Derives the closeness from a host. A name that is resolved to a local address cannot be recognised.
    fn of(host: &str) -> Self {
        let Ok(address) = host.trim_matches(['[', ']']).parse::<IpAddr>() else {
            return match host.rsplit('.').next() {
                Some("localhost") => Self::ThisDevice,
                Some("local") => Self::LocalNetwork,
                _ => Self::Internet,
            };
        };
        let is_local = match address {
            IpAddr::V4(address) => address.is_private() || address.is_link_local(),
            IpAddr::V6(address) => address.is_unique_local() || address.is_unicast_link_local(),
        };
        match address.is_loopback() {
            true => Self::ThisDevice,
            false if is_local => Self::LocalNetwork,
            false => Self::Internet,
        }
    }
}

/// Returns the permission that this page has for the node at `url`; `None` if it needs none.
pub async fn permission_for(url: &str) -> Option<Permission> {
    let window = web_sys::window()?;
    let own = window.location().hostname().ok()?;
    let node = web_sys::Url::new_with_base(url, &window.location().href().ok()?).ok()?.hostname();
    let node = Closeness::of(&node);
    if node <= Closeness::of(&own) {
        return None;
    }
    let permissions = Reflect::get(&window.navigator(), &"permissions".into()).ok()?;
    let name = if node == Closeness::ThisDevice { "loopback-network" } else { "local-network" };
    // Chromium 142 to 144 have one permission for both. Other browsers know none of these names.
    let state = match state_of(&permissions, name).await {
        Some(state) => state,
        None => state_of(&permissions, "local-network-access").await?,
    };
    match state.as_str() {
        "granted" => Some(Permission::Granted),
        "denied" => Some(Permission::Denied),
        _ => Some(Permission::Asked),
    }
}

/// Returns the state of the permission `name`; `None` if the browser does not know it.
async fn state_of(permissions: &JsValue, name: &str) -> Option<String> {
    let query: Function = Reflect::get(permissions, &"query".into()).ok()?.dyn_into().ok()?;
    let wanted = Object::new();
    Reflect::set(&wanted, &"name".into(), &name.into()).ok()?;
    let asked: Promise = query.call1(permissions, &wanted).ok()?.dyn_into().ok()?;
    let status = JsFuture::from(asked).await.ok()?;
    Reflect::get(&status, &"state".into()).ok()?.as_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_recognised_as_local_in_every_notation() {
        let all = |hosts: &[&str], expected| {
            hosts.iter().for_each(|host| assert_eq!(Closeness::of(host), expected, "{host}"))
        };
        all(&["localhost", "a.localhost", "127.0.0.1", "[::1]"], Closeness::ThisDevice);
        all(
            &["10.0.0.10", "192.168.1.2", "169.254.1.1", "[fd00::1]", "[fe80::1]", "node.local"],
            Closeness::LocalNetwork,
        );
        all(&["booking.example", "203.0.113.5", "[2001:db8::1]", "localhost.example"], Closeness::Internet);
    }
}
