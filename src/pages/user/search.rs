//! Finds and sorts departures, and suggests places and days. Pure.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use crate::components::plain::plain;

/// The order of the departures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sort {
    #[default]
    Time,
    Price,
    FreeSeats,
}

impl Sort {
    pub const ALL: [Self; 3] = [Self::Time, Self::Price, Self::FreeSeats];

    /// Returns the value for the URL.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Time => "",
            Self::Price => "price",
            Self::FreeSeats => "free",
        }
    }

    /// Parses a value from the URL. An unknown one selects the order of time.
    pub fn parse(word: &str) -> Self {
        Self::ALL.into_iter().find(|sort| sort.as_str() == word).unwrap_or_default()
    }
}

/// The search criteria.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Search {
    /// The place of departure as typed. Empty matches any.
    pub from: String,
    /// The destination as typed. Empty matches any.
    pub to: String,
    /// A date such as `2026-05-04` in the zone of the site. Empty matches any.
    pub day: String,
    pub sort: Sort,
    /// The id of the vehicle from which the traveller looks for the way back, or nothing.
    pub back_from: String,
}

/// The properties by which a departure is found and sorted.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Offer {
    pub from: String,
    pub to: String,
    /// The company and the name of the vehicle.
    pub others: Vec<String>,
    /// The date of departure in the zone of the site; `None` for free text.
    pub day: Option<String>,
    /// The time of departure in milliseconds since 1970.
    pub at: Option<f64>,
    pub price: Option<f64>,
    pub free: Option<usize>,
}

/// The direction of a departure compared with the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Wanted,
    Reverse,
}

/// How closely a departure matches the typed places, the closest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// Every word is in the place that it was typed for.
    Place,
    /// One field contains a route: "montreal quebec".
    Route,
    /// Some words are in the company or the name of the vehicle.
    Name,
}

/// The texts of a departure, prepared for comparison.
struct Words {
    from: String,
    to: String,
    names: String,
}

impl Words {
    fn of(offer: &Offer, direction: Direction) -> Self {
        let (from, to) = match direction {
            Direction::Wanted => (&offer.from, &offer.to),
            Direction::Reverse => (&offer.to, &offer.from),
        };
        Self { from: plain(from), to: plain(to), names: plain(&offer.others.join(" ")) }
    }

    /// Returns how the words of a field fit `place`. A word that `is_place` says nothing about a company: "Autocars Québec"
    /// leave from elsewhere too.
    fn fit(&self, place: &str, wanted: &[&str], is_place: &dyn Fn(&str) -> bool) -> Option<Fit> {
        let is_route = || (1..wanted.len()).any(|end| has(&self.from, &wanted[..end]) && has(&self.to, &wanted[end..]));
        let is_named = |word: &&str| self.names.contains(word) && (place.is_empty() || !is_place(word));
        match () {
            () if has(place, wanted) => Some(Fit::Place),
            () if is_route() => Some(Fit::Route),
            () => wanted.iter().all(|word| place.contains(word) || is_named(word)).then_some(Fit::Name),
        }
    }
}

fn has(text: &str, words: &[&str]) -> bool {
    words.iter().all(|word| text.contains(word))
}

impl Search {
    /// Returns those of `offers` that match the places best, on any day. Case, accents, arrows and hyphens are ignored.
    pub fn on_any_day<'a, T>(&self, offers: &'a [(Offer, T)], direction: Direction) -> Vec<&'a (Offer, T)> {
        let (from, to) = (plain(&self.from), plain(&self.to));
        let (from, to): (Vec<&str>, Vec<&str>) = (from.split_whitespace().collect(), to.split_whitespace().collect());
        let all: Vec<Words> = offers.iter().map(|(offer, _)| Words::of(offer, direction)).collect();
        let is_in_a_place = |word: &&str| all.iter().any(|words| words.from.contains(word) || words.to.contains(word));
        let places: Vec<&str> = from.iter().chain(&to).copied().filter(is_in_a_place).collect();
        let is_place = |word: &str| places.contains(&word);
        let fit =
            |words: &Words| Some(words.fit(&words.from, &from, &is_place)?.max(words.fit(&words.to, &to, &is_place)?));
        let found: Vec<_> = all.iter().zip(offers).filter_map(|(words, entry)| Some((fit(words)?, entry))).collect();
        let closest = found.iter().map(|(fit, _)| *fit).min();
        found.into_iter().filter(|(fit, _)| Some(*fit) == closest).map(|(_, entry)| entry).collect()
    }

    pub fn is_on_day(&self, offer: &Offer) -> bool {
        self.day.is_empty() || offer.day.as_ref() == Some(&self.day)
    }

    /// Compares two departures. One for which the sort value is unknown comes last. Equal ones are in the order of time,
    /// and then of their routes, whatever the order in which a node lists them.
    pub fn order(&self, a: &Offer, b: &Offer) -> Ordering {
        // The largest number of free seats comes first.
        let free = |offer: &Offer| offer.free.map(|free| -(free as f64));
        let wanted = match self.sort {
            Sort::Time => Ordering::Equal,
            Sort::Price => known_first(a.price, b.price),
            Sort::FreeSeats => known_first(free(a), free(b)),
        };
        wanted.then_with(|| known_first(a.at, b.at)).then_with(|| (&a.from, &a.to).cmp(&(&b.from, &b.to)))
    }
}

fn known_first(a: Option<f64>, b: Option<f64>) -> Ordering {
    match (a, b) {
        (Some(a), Some(b)) => a.total_cmp(&b),
        (a, b) => b.is_some().cmp(&a.is_some()),
    }
}

/// Maximum number of days to offer instead of one without departures.
const DAYS_OFFERED: usize = 3;

/// Returns the days with departures that follow `day`, with their numbers of departures, or the last ones before it if
/// none follows.
pub fn days_near<'a>(day: &str, offers: impl IntoIterator<Item = &'a Offer>) -> Vec<(String, usize)> {
    let mut days = BTreeMap::<&str, usize>::new();
    for offered in offers.into_iter().filter_map(|offer| offer.day.as_deref()).filter(|offered| *offered != day) {
        *days.entry(offered).or_default() += 1;
    }
    let owned = |(day, count): (&&str, &usize)| ((*day).to_owned(), *count);
    let after: Vec<_> = days.iter().filter(|(offered, _)| **offered > day).take(DAYS_OFFERED).map(owned).collect();
    if !after.is_empty() {
        return after;
    }
    let mut before: Vec<_> = days.iter().rev().take(DAYS_OFFERED).map(owned).collect();
    before.reverse();
    before
}

/// Returns the places to suggest for a field, each spelling of a place once, in alphabetical order.
pub fn places<'a>(places: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let named = places.into_iter().map(str::trim).filter(|place| !place.is_empty());
    let by_name: BTreeMap<String, &str> = named.map(|place| (plain(place), place)).collect();
    by_name.into_values().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offer(from: &str, to: &str, day: &str) -> Offer {
        let text = |text: &str| text.to_owned();
        let others = vec![text("Navettes du Fleuve"), text("Express Matadi")];
        Offer { from: text(from), to: text(to), others, day: Some(text(day)), ..Offer::default() }
    }

    fn found(from: &str, to: &str) -> String {
        found_in(Direction::Wanted, from, to)
    }

    fn found_in(direction: Direction, from: &str, to: &str) -> String {
        let offers = [
            (offer("Montréal", "Québec", ""), 'a'),
            (offer("Québec", "Montréal", ""), 'b'),
            (offer("Saint-Étienne", "Łódź", ""), 'c'),
            (offer("Kinshasa", "Matadi", ""), 'd'),
        ];
        let search = Search { from: from.to_owned(), to: to.to_owned(), ..Search::default() };
        search.on_any_day(&offers, direction).into_iter().map(|(_, name)| *name).collect()
    }

    #[test]
    fn a_place_is_found_in_any_case_without_its_accents_and_hyphens() {
        for place in ["saint etienne", " SAINT-ETIENNE ", "étienne", "Saint-E\u{301}tienne", "st-étienne"] {
            let expected = if place.starts_with("st") { "" } else { "c" };
            assert_eq!(found(place, ""), expected, "{place}");
        }
        assert_eq!((found("", "lodz"), found("", "").len()), ("c".to_owned(), 4));
    }

    /// Regression test: words of two fields found nothing.
    #[test]
    fn a_route_that_is_typed_into_one_field_is_found_in_its_direction() {
        for (typed, expected) in
            [("montreal quebec", "a"), ("Québec → Montréal", "b"), ("Kinshasa Matadi", "d"), ("matadi kinshasa", "")]
        {
            assert_eq!(found(typed, ""), expected, "{typed}");
        }
    }

    /// Regression test: the bus that goes the other way was an ordinary result.
    #[test]
    fn the_other_direction_is_found_only_as_such() {
        for (from, to) in
            [("matadi", "kinshasa"), ("matadi", ""), ("", "kinshasa"), ("matadi kinshasa", ""), ("", "matadi kinshasa")]
        {
            assert_eq!(
                (found(from, to), found_in(Direction::Reverse, from, to)),
                (String::new(), "d".into()),
                "{from}, {to}"
            );
        }
    }

    #[test]
    fn a_place_is_found_in_its_own_field_and_a_company_in_either() {
        assert_eq!(
            (found("montreal", ""), found("", "montreal"), found("matadi", "")),
            ("a".into(), "b".into(), String::new())
        );
        assert_eq!((found("fleuve express", ""), found("montreal", "lyon")), ("abcd".into(), String::new()));
    }

    #[test]
    fn a_day_leaves_out_the_other_days_and_what_names_none() {
        let on = |day: &str| Search { day: day.to_owned(), ..Search::default() };
        let listed = offer("Lyon", "Paris", "2026-05-04");
        assert!(
            on("2026-05-04").is_on_day(&listed) && on("").is_on_day(&listed) && !on("2026-05-05").is_on_day(&listed)
        );
        assert!(!on("2026-05-04").is_on_day(&Offer { day: None, ..listed }));
    }

    #[test]
    fn the_next_days_with_departures_are_offered_or_else_the_last_ones() {
        let days = ["2026-05-04", "2026-05-04", "2026-05-06", "2026-05-09", "2026-05-10", "2026-05-11"];
        let offers = days.map(|day| offer("", "", day));
        let near = |day: &str| days_near(day, &offers).into_iter().map(|(day, count)| format!("{} {count}", &day[8..]));
        assert_eq!(near("2026-05-05").collect::<Vec<_>>(), ["06 1", "09 1", "10 1"]);
        assert_eq!(near("2026-05-03").next().as_deref(), Some("04 2"));
        assert_eq!(near("2026-05-12").collect::<Vec<_>>(), ["09 1", "10 1", "11 1"]);
        assert!(days_near("2026-05-12", &[Offer::default()]).is_empty());
    }

    #[test]
    fn the_earliest_the_cheapest_or_the_emptiest_is_first_and_what_is_unknown_last() {
        let offer = |from: &str, at, price, free| Offer { at, price, free, ..offer(from, "", "") };
        let mut offers = [
            offer("a", None, None, None),
            offer("b", Some(3.0), Some(20.0), Some(3)),
            offer("c", Some(1.0), Some(9.5), Some(0)),
            offer("d", Some(1.0), Some(30.0), Some(12)),
        ];
        let mut sorted = |sort| {
            offers.reverse();
            offers.sort_by(|a, b| Search { sort, ..Search::default() }.order(a, b));
            offers.iter().map(|offer| offer.from.clone()).collect::<String>()
        };
        assert_eq!([sorted(Sort::Time), sorted(Sort::Time)], ["cdba", "cdba"], "whatever the order in the list");
        assert_eq!((sorted(Sort::Price), sorted(Sort::FreeSeats)), ("cbda".into(), "dbca".into()));
        assert_eq!(["price", "time", "whatever"].map(Sort::parse), [Sort::Price, Sort::Time, Sort::Time]);
    }

    #[test]
    fn each_place_is_suggested_once() {
        assert_eq!(places(["Québec", "montréal", " ", "Montréal", "Quebec"]), ["Montréal", "Quebec"]);
    }

    #[test]
    fn a_place_counts_before_a_company_that_is_named_after_it() {
        let of = |from: &str, company: &str| Offer { others: vec![company.to_owned()], ..offer(from, "Amos", "") };
        let offers = [(of("Québec", "Orléans"), 'a'), (of("Alma", "Autocars Québec"), 'b'), (of("", "Québec"), 'c')];
        let found = |from: &str| -> String {
            let search = Search { from: from.to_owned(), ..Search::default() };
            search.on_any_day(&offers, Direction::Wanted).into_iter().map(|(_, name)| *name).collect()
        };
        assert_eq!(["quebec", "alma autocars", "autocars quebec"].map(found), ["a", "b", ""]);
    }
}
