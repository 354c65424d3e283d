//! What the page displays, as its URL says it, so that links, reloads and the back button work.

use crate::api_service::endpoints::wire::path_part;
use crate::time::Day;

/// The value of `?edit=` for a new departure.
pub const NEW: &str = "new";

/// The query of the page. Departures are named by their ids.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Address {
    /// The departure whose passengers are open.
    pub vehicle: Option<String>,
    /// The departure in the form: [`NEW`] or an id.
    pub edit: Option<String>,
    /// The departure that a new one resembles.
    pub like: Option<String>,
    /// The departure to repeat on other days.
    pub repeat: Option<String>,
    pub filter: Filter,
    /// The page of the list, counted from 0. It gives way to [`Address::in_view`].
    pub page: usize,
    /// The departure that was worked on last.
    pub at: Option<String>,
}

/// Which departures are listed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Filter {
    /// The search, as typed.
    pub words: String,
    pub day: Option<Day>,
    pub only_past: bool,
}

impl Address {
    /// Reads the query, whose decoded values `value` returns by name. What makes no sense counts as missing.
    pub fn read(value: impl Fn(&str) -> Option<String>) -> Self {
        let page = value("page").and_then(|page| page.parse::<usize>().ok());
        Self {
            vehicle: value("vehicle"),
            edit: value("edit"),
            like: value("like"),
            repeat: value("repeat"),
            filter: Filter {
                words: value("q").unwrap_or_default(),
                day: value("day").and_then(|day| Day::parse(&day)),
                only_past: value("when").is_some_and(|when| when == "past"),
            },
            page: page.unwrap_or_default().saturating_sub(1),
            at: value("at"),
        }
    }

    pub fn link(&self) -> String {
        let Filter { words, day, only_past } = &self.filter;
        let values = [
            ("vehicle", self.vehicle.clone()),
            ("edit", self.edit.clone()),
            ("like", self.like.clone()),
            ("repeat", self.repeat.clone()),
            ("q", (!words.is_empty()).then(|| words.clone())),
            ("day", day.map(|day| day.to_string())),
            ("when", only_past.then(|| "past".to_owned())),
            ("page", (self.page > 0).then(|| (self.page + 1).to_string())),
            ("at", self.at.clone()),
        ];
        let part = |(name, value): (&str, Option<String>)| Some(format!("{name}={}", path_part(&value?)));
        let query: Vec<String> = values.into_iter().filter_map(part).collect();
        let mark = if query.is_empty() { "" } else { "?" };
        format!("/provider{mark}{}", query.join("&"))
    }

    /// Returns the departure that the list has to display, whatever the filter and the page say.
    pub fn in_view(&self) -> Option<&str> {
        self.vehicle.as_deref().or(self.at.as_deref())
    }

    /// Opens the passengers of a departure, or closes them.
    pub fn opening(self, vehicle: Option<&str>) -> Self {
        Self { vehicle: vehicle.map(str::to_owned), at: None, ..self }
    }

    pub fn on_page(self, page: usize) -> Self {
        Self { page, ..self.opening(None) }
    }

    pub fn filtered(self, change: impl FnOnce(&mut Filter)) -> Self {
        let mut address = self.on_page(0);
        change(&mut address.filter);
        address
    }

    /// Closes the forms. The list goes to the departure `at`, if there is one.
    pub fn without_form(self, at: Option<&str>) -> Self {
        Self { edit: None, like: None, repeat: None, at: at.map(str::to_owned).or(self.at), ..self }
    }

    pub fn editing(self, id: &str) -> Self {
        Self { edit: Some(id.to_owned()), ..self.without_form(None) }
    }

    pub fn copying(self, id: &str) -> Self {
        Self { like: Some(id.to_owned()), ..self.editing(NEW) }
    }

    pub fn repeating(self, id: &str) -> Self {
        Self { repeat: Some(id.to_owned()), ..self.without_form(None) }
    }

    /// Leaves out a departure that no longer exists.
    pub fn forgetting(self, id: &str) -> Self {
        let keep = |place: Option<String>| place.filter(|place| place != id);
        let (vehicle, edit, repeat, at) = (keep(self.vehicle), keep(self.edit), keep(self.repeat), keep(self.at));
        Self { vehicle, edit, repeat, at, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(query: &[(&str, &str)]) -> Address {
        Address::read(|name| query.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn what_is_shown_is_in_the_url_and_an_id_cannot_break_out_of_it() {
        let start = Address::default;
        assert_eq!(start().link(), "/provider");
        assert_eq!(start().opening(Some("v 1&edit=2")).link(), "/provider?vehicle=v%201%26edit%3D2");
        assert_eq!(start().opening(Some("7")).editing(NEW).link(), "/provider?vehicle=7&edit=new");
        assert_eq!(start().copying("a&b").link(), "/provider?edit=new&like=a%26b");
        assert_eq!(start().copying("c").repeating("a&b").link(), "/provider?repeat=a%26b");
    }

    #[test]
    fn a_form_keeps_the_search_and_the_page_and_another_search_begins_at_the_first_page() {
        let address = read(&[("q", "lyon"), ("day", "2026-05-04"), ("when", "past"), ("page", "3"), ("vehicle", "7")]);
        let kept = "/provider?vehicle=7&edit=8&q=lyon&day=2026-05-04&when=past&page=3";
        assert_eq!(address.clone().editing("8").link(), kept);
        assert_eq!(address.filtered(|filter| filter.day = None).link(), "/provider?q=lyon&when=past");
    }

    #[test]
    fn a_page_or_a_day_that_makes_no_sense_is_ignored() {
        for page in ["0", "-1", "two", "99999999999999999999999"] {
            assert_eq!(read(&[("page", page), ("day", "2026-02-30"), ("when", "x")]), Address::default());
        }
    }

    #[test]
    fn every_part_of_a_link_is_read_and_written_again() {
        let address =
            read(&[("vehicle", "1"), ("edit", "2"), ("like", "3"), ("repeat", "4"), ("page", "2"), ("at", "5")]);
        assert_eq!(address.link(), "/provider?vehicle=1&edit=2&like=3&repeat=4&page=2&at=5");
        assert_eq!((address.page, address.in_view()), (1, Some("1")));
    }

    #[test]
    fn the_list_stays_at_the_departure_that_was_worked_on_until_the_provider_goes_elsewhere() {
        let address = || read(&[("edit", "new"), ("like", "3"), ("repeat", "4"), ("at", "5")]);
        assert_eq!(address().without_form(None).link(), "/provider?at=5");
        assert_eq!(address().without_form(Some("6")).link(), "/provider?at=6");
        assert_eq!(address().editing("6").link(), "/provider?edit=6&at=5");
        assert_eq!(address().on_page(1).link(), "/provider?edit=new&like=3&repeat=4&page=2");
    }

    #[test]
    fn a_deleted_departure_leaves_the_url_and_the_others_stay() {
        let address = || read(&[("vehicle", "1"), ("edit", "1"), ("repeat", "1"), ("at", "1"), ("q", "lyon")]);
        assert_eq!(address().forgetting("1").link(), "/provider?q=lyon");
        assert_eq!(address().forgetting("2"), address());
    }
}
