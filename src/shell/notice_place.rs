//! Finds a place for a notice near the bottom of the screen where it covers no control.

use js_sys::{Function, Reflect};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The distance of a notice from the edge of the screen and from a control, in CSS pixels.
const GAP: f64 = 8.0;

/// What a notice must not cover.
const OBSTACLES: &str =
    "a, button, input, select, textarea, summary, [tabindex='0'], .header, .tab-bar, .situation, .banner";

/// The edges of an element on the screen in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Edges {
    left: f64,
    top: f64,
    right: f64,
    bottom: f64,
}

impl Edges {
    /// Measures an element.
    fn of(element: &Element) -> Option<Self> {
        let measure: Function = Reflect::get(element, &"getBoundingClientRect".into()).ok()?.dyn_into().ok()?;
        let measured = measure.call0(element).ok()?;
        let edge = |name: &str| Reflect::get(&measured, &name.into()).ok()?.as_f64();
        Some(Self { left: edge("left")?, top: edge("top")?, right: edge("right")?, bottom: edge("bottom")? })
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.left < other.right && other.left < self.right && self.top < other.bottom && other.top < self.bottom
    }
}

/// Returns the lowest place on a screen of this height where `notice` overlaps no obstacle, as the distance of its bottom
/// from that of the screen. `None` if there is none.
fn free_place(notice: Edges, obstacles: &[Edges], screen: f64) -> Option<f64> {
    let height = notice.bottom - notice.top;
    let mut bottom = screen - GAP;
    while bottom - height >= 0.0 {
        let place = Edges { top: bottom - height - GAP, bottom: bottom + GAP, ..notice };
        let covered = obstacles.iter().filter(|obstacle| obstacle.overlaps(&place));
        match covered.map(|obstacle| obstacle.top).reduce(f64::min) {
            Some(top) => bottom = (top - GAP).min(bottom - 1.0),
            None => return Some(screen - bottom),
        }
    }
    None
}

/// Returns the place for a screen without a free one: at the bottom or over the header, whichever hides fewer controls.
fn least_covering(notice: Edges, obstacles: &[Edges], of_header: &[Edges], screen: f64) -> f64 {
    let height = notice.bottom - notice.top;
    let covered = |top: f64, all: &[Edges]| {
        all.iter().filter(|one| one.overlaps(&Edges { top, bottom: top + height, ..notice })).count()
    };
    let far_edge = screen - GAP - height;
    if covered(GAP, of_header) <= covered(far_edge, obstacles) { far_edge } else { GAP }
}

/// Measures the displayed elements that match `css`, except those of the `notices`.
fn measure(css: &str, notices: &HtmlElement) -> Vec<Edges> {
    let Ok(found) = document().query_selector_all(css) else { return Vec::new() };
    (0..found.length())
        .filter_map(|index| found.item(index)?.dyn_into::<Element>().ok())
        .filter(|element| !notices.contains(Some(element)))
        .filter_map(|element| Edges::of(&element))
        .filter(|edges| edges.right > edges.left)
        .collect()
}

/// Moves the notices to where they cover least.
pub(super) fn find_place(notices: &HtmlElement) {
    let Some(own) = Edges::of(notices) else { return };
    let obstacles = measure(OBSTACLES, notices);
    let screen = f64::from(document().document_element().map_or(0, |root| root.client_height()));
    let place = free_place(own, &obstacles, screen)
        .unwrap_or_else(|| least_covering(own, &obstacles, &measure(".header :is(a, button)", notices), screen));
    // This fails only for an invalid name.
    let _ = notices.style().set_property("--above-edge", &format!("{}px", place.round()));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn edges(top: f64, bottom: f64) -> Edges {
        Edges { left: 0.0, top, right: 300.0, bottom }
    }

    #[test]
    fn a_notice_is_at_the_bottom_or_above_the_controls_that_are_there() {
        let notice = edges(0.0, 50.0);
        assert_eq!(free_place(notice, &[], 800.0), Some(GAP));
        let buttons = [edges(760.0, 790.0), edges(700.0, 730.0)];
        let place = free_place(notice, &buttons, 800.0).unwrap_or_default();
        assert!(800.0 - place <= 700.0, "{place}");
        let beside = Edges { left: 400.0, right: 500.0, ..edges(760.0, 790.0) };
        assert_eq!(free_place(notice, &[beside], 800.0), Some(GAP));
    }

    #[test]
    fn on_a_screen_full_of_controls_a_notice_is_over_the_header_unless_it_hides_more_there() {
        let rows: Vec<Edges> = (0..20).map(|row| edges(f64::from(row) * 40.0, f64::from(row) * 40.0 + 30.0)).collect();
        assert_eq!(free_place(edges(0.0, 50.0), &rows, 800.0), None);
        assert_eq!(least_covering(edges(0.0, 50.0), &rows, &[], 800.0), 742.0);
        assert_eq!(least_covering(edges(0.0, 50.0), &rows, &[edges(10.0, 40.0); 3], 800.0), GAP);
    }
}
