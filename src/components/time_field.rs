//! The field for a date and time: `<input type=datetime-local>`, on the clocks of the site.
//!
//! The content of the field is a text like `2026-05-04T10:20`. [`EditedTime`] knows which time was there before, so that
//! one that nobody changed is sent back as the node wrote it.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;

use crate::api_service::endpoints::wire::WireTime;
use crate::i18n::form::FieldProblem;
use crate::i18n::times;
use crate::time::{LocalTime, Moment, Occurs};

/// The time that a form edits.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EditedTime {
    /// The time as the node wrote it; `None` for something new.
    pub original: Option<WireTime>,
    /// The initial content of the field; empty for free text, which the field cannot display.
    pub shown: String,
}

impl EditedTime {
    pub fn of(original: Option<WireTime>) -> Self {
        let shown = original.as_ref().and_then(WireTime::moment).map(|at| at.local().to_string());
        Self { shown: shown.unwrap_or_default(), original }
    }

    /// Returns the text of a provider that is no time, and that the field therefore does not display.
    pub fn free_text(&self) -> Option<String> {
        self.original
            .as_ref()
            .filter(|_| self.shown.is_empty())
            .map(WireTime::to_string)
            .filter(|text| !text.is_empty())
    }

    /// Reads the content of the field, for the node. An unchanged time stays as it was written, and a deleted one is
    /// `None`. `like` is any time that this node wrote, whose form a new time takes.
    ///
    /// # Errors
    /// Returns the reason why the content is no time that the clocks of the site show.
    pub fn read(&self, typed: &str, like: Option<&WireTime>) -> Result<Option<WireTime>, FieldProblem> {
        if typed == self.shown {
            return Ok(self.original.clone());
        }
        if typed.trim().is_empty() {
            return Ok(None);
        }
        let at = read(typed)?;
        let form = self.original.as_ref().filter(|time| time.moment().is_some()).or(like);
        Ok(Some(form.map_or_else(|| WireTime::of(at), |form| form.with(at))))
    }
}

/// Reads the content of a field. A time in the hour that the clocks repeat in autumn means the first one.
///
/// # Errors
/// Returns the reason why it is no time that the clocks of the site show.
pub fn read(typed: &str) -> Result<Moment, FieldProblem> {
    let time = LocalTime::parse(typed).ok_or(FieldProblem::NotATime)?;
    match time.occurs() {
        Occurs::Once(at) | Occurs::Twice { first: at, .. } => Ok(at),
        Occurs::Never { instead } => Err(FieldProblem::SkippedTime { instead: instead.local() }),
    }
}

/// Returns the hint for the field: the zone of its time and, in the hour that occurs twice, which one is meant.
pub fn hint(typed: &str) -> String {
    let text = times::times();
    match LocalTime::parse(typed).map(LocalTime::occurs) {
        Some(Occurs::Twice { first, .. }) => text.twice.fill([&times::departure(first)]),
        _ => text.zone.fill([&times::zone_name()]),
    }
}

/// Returns whether the field contains only a part of a date and time. The browser then reports an empty value.
pub fn is_incomplete(id: &str) -> bool {
    let input = document().get_element_by_id(id).and_then(|field| field.dyn_into::<HtmlInputElement>().ok());
    input.is_some_and(|input| input.validity().bad_input())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::zone;

    fn written(text: &str) -> Option<WireTime> {
        Some(WireTime::Text(text.to_owned()))
    }

    #[test]
    fn a_time_that_nobody_edited_goes_back_as_it_came_wherever_the_site_is() {
        for zone in ["UTC", "Europe/Paris", "America/Toronto"] {
            zone::set_site(Some(zone.into()));
            for text in ["2026-05-04T08:20:31Z", "2026-05-04T08:20", "2026-10-25T01:30:00Z", "tous les matins", ""] {
                let time = EditedTime::of(written(text));
                assert_eq!(time.read(&time.shown, None), Ok(written(text)), "{zone} {text}");
            }
        }
    }

    #[test]
    fn an_edited_time_is_on_the_clocks_of_the_site_and_in_the_form_of_the_node() {
        zone::set_site(Some("Europe/Paris".into()));
        let with_zone = EditedTime::of(written("2026-05-04T08:20:00Z"));
        assert_eq!(with_zone.shown, "2026-05-04T10:20");
        assert_eq!(with_zone.read("2026-05-04T11:00", None), Ok(written("2026-05-04T09:00:00Z")));
        let without = EditedTime::of(written("2026-05-04T10:20:00"));
        assert_eq!(without.shown, "2026-05-04T10:20");
        assert_eq!(without.read("2026-05-04T11:00", None), Ok(written("2026-05-04T11:00:00")));
        assert_eq!(without.read("", None), Ok(None), "a deleted time is not sent");
        let new = EditedTime::default();
        assert_eq!(new.read("2026-05-04T11:00", written("2026-01-01T08:00").as_ref()), Ok(written("2026-05-04T11:00")));
        assert_eq!(new.read("2026-05-04T11:00", None), Ok(written("2026-05-04T09:00:00.000Z")));
    }

    #[test]
    fn a_time_that_the_clocks_skip_is_refused_and_one_that_they_repeat_means_the_first() {
        zone::set_site(Some("Europe/Paris".into()));
        let instead = LocalTime::parse("2026-03-29T03:30").unwrap();
        assert_eq!(read("2026-03-29T02:30"), Err(FieldProblem::SkippedTime { instead }));
        assert_eq!(read("2026-10-25T02:30").map(Moment::to_iso), Ok("2026-10-25T00:30:00.000Z".to_owned()));
        assert_eq!(read("bientôt"), Err(FieldProblem::NotATime));
    }

    #[test]
    fn only_a_text_that_is_no_time_is_free_text() {
        zone::set_site(Some("UTC".into()));
        let free = |text| EditedTime::of(written(text)).free_text();
        assert_eq!(
            ["tous les matins", "2026-05-04T08:20", ""].map(free),
            [Some("tous les matins".to_owned()), None, None]
        );
    }

    #[test]
    fn an_edited_time_keeps_its_own_form_and_free_text_takes_that_of_another_time() {
        zone::set_site(Some("UTC".into()));
        let edited =
            |text| EditedTime::of(written(text)).read("2026-05-04T11:00", written("2026-01-01T08:00").as_ref());
        assert_eq!(edited("2026-05-04T08:20:00Z"), Ok(written("2026-05-04T11:00:00Z")));
        assert_eq!(edited("tous les matins"), Ok(written("2026-05-04T11:00")));
    }
}
