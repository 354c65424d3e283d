//! Chooses the departures of one page of the list. Pure.

use super::address::Address;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::is_ready;
use crate::components::plain::plain;
use crate::time::{Day, Moment};

/// The number of departures on a page.
pub const PAGE_SIZE: usize = 20;

/// Departures that stand under one heading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    Upcoming(Day),
    /// The time is missing or free text.
    Undated,
    Past(Day),
}

/// A departure in the list.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub offer: Offer,
    pub group: Group,
    /// Whether the heading of its group stands above it.
    pub is_first: bool,
}

/// One page of the list: the next departure first, then those without a time, and finally those that have left, the last
/// one first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Listing {
    pub entries: Vec<Entry>,
    /// Counted from 0.
    pub page: usize,
    /// The number of departures on all pages.
    pub total: usize,
    /// The ids of those on all pages that only have to be published, the next one first.
    pub drafts: Vec<String>,
}

impl Listing {
    pub fn of(offers: &[Offer], address: &Address, now: Moment) -> Self {
        let filter = &address.filter;
        let words = Words::read(&filter.words);
        let start = |day: Day| day.midnight().occurs().moment();
        let span = filter.day.map(|day| start(day)..start(day.plus(1)));
        let is_in_view = |offer: &Offer| address.in_view() == Some(&offer.vehicle.id);
        let is_listed = |(leaves, offer): &(Option<Moment>, &Offer)| {
            let is_in_time = span.as_ref().is_none_or(|span| leaves.is_some_and(|at| span.contains(&at)))
                && (!filter.only_past || leaves.is_some_and(|at| at < now));
            is_in_view(offer) || (is_in_time && words.describe(&offer.vehicle))
        };
        let mut listed: Vec<_> =
            offers.iter().map(|offer| (offer.vehicle.leaves_at(), offer)).filter(is_listed).collect();
        failover::sort::by_key(&mut listed, |&(leaves, offer)| (rank(leaves, now), offer.vehicle.id.as_str()));
        let page = match listed.iter().position(|(_, offer)| is_in_view(offer)) {
            Some(index) => index / PAGE_SIZE,
            None => address.page.min(listed.len().saturating_sub(1) / PAGE_SIZE),
        };
        let mut above = None;
        let entry = |(leaves, offer): &(Option<Moment>, &Offer)| {
            let group = match leaves {
                Some(at) if *at < now => Group::Past(at.day()),
                Some(at) => Group::Upcoming(at.day()),
                None => Group::Undated,
            };
            Entry { offer: (*offer).clone(), group, is_first: above.replace(group) != Some(group) }
        };
        let entries = listed.iter().skip(page * PAGE_SIZE).take(PAGE_SIZE).map(entry).collect();
        let is_draft =
            |offer: &&Offer| !offer.vehicle.published && !offer.is_called_off() && is_ready(&offer.vehicle, now);
        let drafts = listed.iter().map(|(_, offer)| *offer).filter(is_draft).map(|offer| offer.vehicle.id.clone());
        Self { entries, page, total: listed.len(), drafts: drafts.collect() }
    }

    pub const fn has_next(&self) -> bool {
        (self.page + 1) * PAGE_SIZE < self.total
    }
}

/// Returns the key by which departures are listed.
pub fn rank(leaves: Option<Moment>, now: Moment) -> (u8, i64) {
    match leaves {
        Some(at) if at >= now => (0, at.0 as i64),
        None => (1, 0),
        Some(at) => (2, -at.0 as i64),
    }
}

/// What was typed into the search, as [`plain`] texts.
enum Words {
    Anywhere(String),
    /// A route as the list writes it, with an arrow.
    Route(String, String),
}

impl Words {
    fn read(typed: &str) -> Self {
        match typed.split_once(['→', '>']) {
            Some((from, to)) => Self::Route(plain(from), plain(to)),
            None => Self::Anywhere(plain(typed)),
        }
    }

    fn describe(&self, vehicle: &Vehicle) -> bool {
        let Vehicle { name, departure, destination, boarding_point, license_plate, make, model, .. } = vehicle;
        match self {
            Self::Route(from, to) => begin_words(from, departure.iter()) && begin_words(to, destination.iter()),
            Self::Anywhere(words) if words.trim().is_empty() => true,
            Self::Anywhere(words) => {
                let compact_plate = license_plate.as_ref().map(|plate| plate.replace([' ', '-'], ""));
                let texts = [departure, destination, boarding_point, license_plate, &compact_plate, make, model];
                begin_words(words, texts.into_iter().flatten().chain([name]))
            }
        }
    }
}

/// Returns whether each of the `words` begins a word of the `texts`.
pub fn begin_words<'a>(words: &str, texts: impl Iterator<Item = &'a String>) -> bool {
    let text = texts.map(|text| plain(text)).collect::<Vec<_>>().join(" ");
    words.split_whitespace().all(|word| text.split_whitespace().any(|known| known.starts_with(word)))
}

#[cfg(test)]
mod tests {
    use super::super::address::Filter;
    use super::super::samples::vehicle;
    use super::*;
    use crate::time::zone;

    fn offer(vehicle: Vehicle) -> Offer {
        Offer { vehicle, free_seats: None, called_off: None }
    }

    fn now() -> Moment {
        Moment::parse("2026-05-04T12:00Z").unwrap()
    }

    fn few() -> Vec<Offer> {
        zone::set_site(Some("Europe/Paris".into()));
        let times = [
            ("a", "2026-05-04T10:00Z"),
            ("b", "2026-05-05T22:30Z"),
            ("c", "soon"),
            ("d", "2026-05-05T10:00Z"),
            ("e", "2026-05-03T10:00Z"),
            ("f", "2026-05-05T11:00Z"),
        ];
        times.map(|(id, at)| offer(vehicle(id, Some(at)))).to_vec()
    }

    /// Returns the ids of the listed departures, with a bar for each heading.
    fn shown(offers: &[Offer], filter: Filter) -> String {
        let listing = Listing::of(offers, &Address { filter, ..Address::default() }, now());
        let word = |entry: &Entry| format!("{}{}", if entry.is_first { "|" } else { "" }, entry.offer.vehicle.id);
        listing.entries.iter().map(word).collect()
    }

    #[test]
    fn the_next_departure_is_first_and_those_that_have_left_are_last_by_the_days_of_the_site() {
        assert_eq!(shown(&few(), Filter::default()), "|df|b|c|a|e");
        assert_eq!(shown(&few(), Filter { only_past: true, ..Filter::default() }), "|a|e");
        assert_eq!(shown(&few(), Filter { day: Day::parse("2026-05-06"), ..Filter::default() }), "|b");
    }

    #[test]
    fn a_search_needs_every_word_and_no_accents() {
        let mut offers = few();
        offers[0].vehicle.destination = Some("Trois-Rivières".into());
        offers[1].vehicle.license_plate = Some("FLV 020".into());
        let found = |words: &str| shown(&offers, Filter { words: words.into(), ..Filter::default() });
        assert_eq!([found("RIVIERES lyo"), found("flv"), found("flv trois"), found("yon")], ["|a", "|b", "", ""]);
        assert_eq!([found("flv020"), found("Lyon → Trois"), found("trois -> lyon")], ["|b", "|a", ""]);
    }

    #[test]
    fn the_departure_of_a_link_is_shown_whatever_the_page_and_the_search_and_the_last_page_is_the_limit() {
        let offers: Vec<Offer> = (0..45).map(|number| offer(vehicle(&format!("{number:02}"), None))).collect();
        let place = |address: Address| {
            let listing = Listing::of(&offers, &address, now());
            (listing.page, listing.entries.len(), listing.has_next())
        };
        assert_eq!(place(Address::default().on_page(2).opening(Some("20"))), (1, PAGE_SIZE, true));
        assert_eq!(place(Address::default().on_page(usize::MAX)), (2, 5, false));
        assert_eq!(place(Address::default().on_page(1).opening(Some("gone"))), (1, PAGE_SIZE, true));
        let searching = Address::default().filtered(|filter| filter.words = "Rome".into());
        assert_eq!(place(searching.without_form(Some("44"))), (0, 1, false));
    }

    #[test]
    fn a_departure_is_found_by_each_of_its_texts_and_a_route_only_in_its_direction() {
        let text = |text: &str| Some(text.to_owned());
        let bus = Vehicle {
            name: "Nuit".into(),
            boarding_point: text("Perrache"),
            license_plate: text("AB-123"),
            make: text("Setra"),
            model: text("Comfort"),
            ..vehicle("v", None)
        };
        let is_found = |typed: &str| Words::read(typed).describe(&bus);

        for typed in ["nuit", "lyon", "paris", "perrache", "AB-123", "ab123", "setra", "comfort", "lyon >", "> paris"] {
            assert!(is_found(typed), "{typed}");
        }
        assert_eq!(["paris > lyon", "lyon > nice", "nice > paris"].map(is_found), [false; 3]);
    }

    #[test]
    fn a_day_begins_at_its_midnight_and_a_bus_that_leaves_now_has_not_left() {
        zone::set_site(Some("Europe/Paris".into()));
        let times = [("a", "2026-05-03T22:00Z"), ("b", "2026-05-04T12:00Z"), ("c", "2026-05-04T22:00Z")];
        let offers = times.map(|(id, at)| offer(vehicle(id, Some(at))));

        assert_eq!(shown(&offers, Filter { day: Day::parse("2026-05-04"), ..Filter::default() }), "|b|a");
        assert_eq!(shown(&offers, Filter { only_past: true, ..Filter::default() }), "|a");
    }

    #[test]
    fn a_full_last_page_has_no_next_one() {
        let offers: Vec<Offer> = (0..40).map(|number| offer(vehicle(&format!("{number:02}"), None))).collect();
        let listing = Listing::of(&offers, &Address::default().on_page(2), now());
        assert_eq!((listing.page, listing.total, listing.has_next()), (1, 40, false));
        assert_eq!((listing.entries[0].offer.vehicle.id.as_str(), listing.entries[0].is_first), ("20", true));
    }

    #[test]
    fn drafts_are_the_listed_departures_that_could_go_on_sale() {
        let draft = |id, leaves| Vehicle { published: false, ..vehicle(id, Some(leaves)) };
        let tomorrow = "2026-05-05T10:00Z";
        let called_off = serde_json::from_str(r#"{"reason": "Snow"}"#).unwrap();
        let offers = [
            offer(draft("later", "2026-05-06T10:00Z")),
            offer(draft("next", tomorrow)),
            offer(draft("past", "2026-05-03T10:00Z")),
            offer(Vehicle { published: true, ..draft("on sale", tomorrow) }),
            offer(Vehicle { price: None, ..draft("no price", tomorrow) }),
            offer(Vehicle { destination: Some("Nice".into()), ..draft("not searched", tomorrow) }),
            Offer { called_off, ..offer(draft("called off", tomorrow)) },
        ];

        let address = Address::default().filtered(|filter| filter.words = "Paris".into());
        assert_eq!(Listing::of(&offers, &address, now()).drafts, ["next", "later"]);
    }
}
