//! What a traveller takes along: the trip in a calendar, or on paper.

use leptos::prelude::*;

use super::record::{Fare, Record};
use super::{MyTrips, Trip, changes};
use crate::api_service::endpoints::fleet::Provider;
use crate::booking::seats::description;
use crate::calendar::CalendarEvent;
use crate::components::download::save_event;
use crate::config::SiteTexts;
use crate::i18n::common::common;
use crate::i18n::config::site_text;
use crate::i18n::format::Currency;
use crate::i18n::ticket::ticket;
use crate::i18n::trips::trips;
use crate::time::Moment;

/// Returns the labels of the held seats: "2A, 2B".
pub fn seats(trip: &Trip) -> String {
    trip.held().map(|seat| seat.label.as_str()).collect::<Vec<_>>().join(", ")
}

/// Returns the total, and the words that qualify it.
pub fn price(trip: &Trip, record: &Record, currency: &Currency) -> Option<(String, Option<&'static str>)> {
    Some(match record.fare(trip)? {
        Fare::AsBooked(total) => (currency.price(total), None),
        Fare::Present(total) => (currency.price(total), Some(ticket().present_fare)),
    })
}

/// Returns how passengers reach the company, and the link that does so.
pub fn contact(provider: &Provider) -> Option<(String, String)> {
    let given = |text: &Option<String>| Some(text.as_deref()?.trim().to_owned()).filter(|text| !text.is_empty());
    if let Some(phone) = given(&provider.phone_number) {
        let digits: String = phone.chars().filter(|sign| sign.is_ascii_digit() || *sign == '+').collect();
        return Some((phone, format!("tel:{digits}")));
    }
    let address = given(&provider.email)?;
    let link = format!("mailto:{}", String::from(js_sys::encode_uri_component(&address)).replace("%40", "@"));
    Some((address, link))
}

/// Returns the file for a calendar; `None` without a time of departure.
fn calendar_file(trip: &Trip, record: &Record, site: &SiteTexts, currency: &Currency) -> Option<String> {
    let text = trips();
    let (vehicle, reference) = (trip.vehicle.as_ref()?, trip.reference());
    let held = trip.held().count();
    let seats = (held > 0).then(|| text.seats.of(held).fill([&seats(trip)]));
    let provider = record.provider.as_ref();
    let about = [
        Some(text.reference.fill([&reference])),
        seats.clone(),
        price(trip, record, currency).map(|(total, note)| format!("{total} {}", note.unwrap_or_default())),
        provider.and_then(Provider::display_name).map(str::to_owned),
        provider.and_then(contact).map(|(words, _)| format!("{} {words}", ticket().contact)),
        Some(description(vehicle)),
        site_text(site.terms.as_ref()),
    ];
    let about: Vec<&str> = about.iter().flatten().map(|line| line.trim()).filter(|line| !line.is_empty()).collect();
    let event = CalendarEvent {
        id: &format!("{reference}@vcube-raft"),
        made_at: Moment::now(),
        start: vehicle.leaves_at()?,
        end: vehicle.arrives_at(),
        title: &seats.map_or_else(|| trip.name(), |seats| format!("{} ({seats})", trip.name())),
        place: &changes::boarding_point(vehicle).or_else(|| vehicle.departure.clone()).unwrap_or_default(),
        description: &about.join("\n"),
    };
    Some(if held > 0 { event.to_ics() } else { event.to_cancellation() })
}

impl MyTrips {
    /// Saves the trip as a file that calendars open. It replaces the entry from an earlier file, or cancels it if the trip
    /// has no seat any more.
    pub fn save_to_calendar(self, trip: &Trip) {
        let record = untrack(|| self.record(&trip.vehicle_id));
        let file = self.site.with_value(|(site, currency)| calendar_file(trip, &record, site, currency));
        if file.is_some_and(|file| save_event(&file, &format!("{}.ics", trip.reference())).is_err()) {
            self.notices.error(common().export_failed);
        }
    }
}
