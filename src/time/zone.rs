//! The time zone of the page.
//!
//! The rules of the zones come from the browser's `Intl`, because a database of them would outweigh the application.
//! Native tests know a few zones with their present rules.

#[cfg(target_arch = "wasm32")]
#[path = "zone/browser.rs"]
mod rules;
#[cfg(not(target_arch = "wasm32"))]
#[path = "zone/native.rs"]
mod rules;

use std::cell::RefCell;
use std::sync::Arc;

use super::Moment;

thread_local! {
    static SITE: RefCell<Option<Arc<str>>> = const { RefCell::new(None) };
}

/// Sets the time zone of the page: a name of the IANA database that [`is_known`], such as `Europe/Paris`, or `None` for
/// that of the browser. This happens once, before anything is displayed.
pub fn set_site(name: Option<Arc<str>>) {
    SITE.set(name);
}

/// Returns the name of the site's time zone; `None` if the site has none and times are in that of the browser.
pub fn site() -> Option<Arc<str>> {
    SITE.with_borrow(Clone::clone)
}

/// Returns whether this browser knows a time zone of this name.
pub fn is_known(name: &str) -> bool {
    rules::is_known(name)
}

/// Returns how far the clocks of the site are ahead of UTC at a moment, in milliseconds.
pub fn offset_ms(at: Moment) -> i64 {
    site().map_or_else(|| device_offset_ms(at), |name| rules::offset_ms(&name, at))
}

/// Returns how far the clock of this device is ahead of UTC at a moment, in milliseconds.
fn device_offset_ms(at: Moment) -> i64 {
    rules::device_offset_ms(at)
}

/// Returns whether the clock of this device shows another time than those of the site at a moment.
pub fn differs_from_device(at: Moment) -> bool {
    site().is_some() && offset_ms(at) != device_offset_ms(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_zone_of_the_site_differs_from_the_device_only_if_its_clocks_do() {
        for (site, differs) in [(None, false), (Some("UTC"), false), (Some("Europe/Paris"), true)] {
            set_site(site.map(Arc::from));
            assert_eq!(differs_from_device(Moment(0.0)), differs, "{site:?}");
        }
    }
}
