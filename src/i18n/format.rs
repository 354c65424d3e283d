//! Formats numbers and dates for the user's locale with the browser's `Intl`.
//!
//! Formatters are expensive to create but cheap to use, so each is created once per language. Browser only.

use std::cell::RefCell;
use std::sync::Arc;

use js_sys::Intl::{DateTimeFormat, NumberFormat};
use js_sys::{Array, Function, JSON, Number, Object, Reflect};
use wasm_bindgen::{JsCast, JsValue};

use super::{Lang, lang, times};
use crate::time::{Day, Moment, zone};

/// The placeholder for a missing value.
pub const ABSENT: &str = "–";

/// What is formatted, and how.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Integer,
    OneDecimal,
    TwoDecimals,
    Measured,
    Compact,
    Percent,
    Availability,
    HourAndMinute,
    Day,
    TimeOfDay,
    DateAndTime,
    DateAndSecond,
    /// With the day of the week, for travellers.
    Departure,
    LongDay,
    ShortDay,
    Weekday,
}

impl Kind {
    const fn options(self) -> &'static str {
        match self {
            Self::Integer => r#"{"maximumFractionDigits":0}"#,
            Self::OneDecimal => r#"{"maximumFractionDigits":1}"#,
            Self::TwoDecimals => r#"{"minimumFractionDigits":2,"maximumFractionDigits":2}"#,
            Self::Measured => r#"{"maximumFractionDigits":2}"#,
            Self::Compact => r#"{"notation":"compact","maximumFractionDigits":3}"#,
            Self::Percent => r#"{"style":"percent","maximumFractionDigits":1}"#,
            Self::Availability => r#"{"style":"percent","maximumFractionDigits":3}"#,
            Self::HourAndMinute => r#"{"timeStyle":"short"}"#,
            Self::Day => r#"{"day":"numeric","month":"short"}"#,
            Self::TimeOfDay => r#"{"timeStyle":"medium"}"#,
            Self::DateAndTime => r#"{"dateStyle":"medium","timeStyle":"short"}"#,
            Self::DateAndSecond => r#"{"dateStyle":"medium","timeStyle":"medium"}"#,
            Self::Departure => {
                r#"{"weekday":"long","day":"numeric","month":"long","year":"numeric","hour":"2-digit","minute":"2-digit"}"#
            }
            Self::LongDay => r#"{"weekday":"long","day":"numeric","month":"long"}"#,
            Self::Weekday => r#"{"weekday":"long"}"#,
            Self::ShortDay => r#"{"weekday":"short","day":"numeric","month":"short"}"#,
        }
    }
}

/// A formatter with what it was made for. Those of dates belong to a time zone, `None` being that of the browser.
type Made = (Lang, Kind, Option<Arc<str>>, Function);

thread_local! {
    static FORMATTERS: RefCell<Vec<Made>> = const { RefCell::new(Vec::new()) };
}

/// Returns the formatter that was made earlier, or a new one of `make`.
fn formatter(kind: Kind, zone: Option<Arc<str>>, make: fn(&Array, &Object) -> Function) -> Function {
    let lang = lang();
    let known = FORMATTERS.with_borrow(|known| {
        let is_it = |made: &&Made| (made.0, made.1, &made.2) == (lang, kind, &zone);
        known.iter().find(is_it).map(|made| made.3.clone())
    });
    known.unwrap_or_else(|| {
        let locales = Array::of1(&JsValue::from_str(lang.locale()));
        let options: Object = JSON::parse(kind.options()).map_or_else(|_| Object::new(), JsCast::unchecked_into);
        if let Some(zone) = &zone {
            // This fails only for objects that cannot be extended.
            let _ = Reflect::set(&options, &"timeZone".into(), &JsValue::from_str(zone));
        }
        let made = make(&locales, &options);
        FORMATTERS.with_borrow_mut(|known| known.push((lang, kind, zone, made.clone())));
        made
    })
}

fn call(formatter: &Function, value: f64) -> String {
    let written = formatter.call1(&JsValue::NULL, &JsValue::from_f64(value)).ok();
    written.and_then(|text| text.as_string()).unwrap_or_else(|| ABSENT.to_owned())
}

fn write(kind: Kind, value: f64) -> String {
    if !value.is_finite() {
        return ABSENT.to_owned();
    }
    let make = |locales: &Array, options: &Object| NumberFormat::new(locales, options).format();
    call(&formatter(kind, None, make), value)
}

fn date_in(kind: Kind, zone: Option<Arc<str>>, at: f64) -> String {
    if Moment::of_millis(at).is_none() {
        return ABSENT.to_owned();
    }
    // This throws an exception for an unknown time zone, but that of the site was checked when it was read.
    let make = |locales: &Array, options: &Object| DateTimeFormat::new(locales, options).format();
    call(&formatter(kind, zone, make), at)
}

/// Makes the browser load its calendars, time zones and numbers now. It takes tens of milliseconds for the first formatter
/// of a page, and almost nothing for the others.
pub fn prepare() {
    date(Kind::HourAndMinute, 0.0);
    integer(0);
}

/// Formats a moment in the time zone of the site. `at` is in milliseconds since 1970.
pub(super) fn date(kind: Kind, at: f64) -> String {
    date_in(kind, zone::site(), at)
}

/// Formats a day, which is the same in every time zone.
pub(super) fn day(kind: Kind, day: Day) -> String {
    date_in(kind, Some("UTC".into()), day.midnight_in_utc().0)
}

/// Formats an integer: `12 345`. Exact below 2⁵³.
pub fn integer(value: u64) -> String {
    write(Kind::Integer, value as f64)
}

/// Formats with at most one decimal: `12,3`.
pub fn decimal(value: f64) -> String {
    write(Kind::OneDecimal, value)
}

/// From this size on, a number is written with an exponent, because its digits would not fit on a page.
const UNREADABLE: f64 = 1e15;

fn scientific(value: f64) -> String {
    Number::from(value).to_exponential(2).map_or_else(|_| ABSENT.to_owned(), String::from)
}

/// Formats a duration that was measured in milliseconds.
pub fn milliseconds(ms: f64) -> String {
    format!("{}\u{a0}ms", measured(ms))
}

/// Formats with as many decimals as are significant: `1,23`, `12,3`, `1 234`.
pub fn measured(value: f64) -> String {
    let kind = match value.abs() {
        size if size >= UNREADABLE => return scientific(value),
        size if size >= 100.0 => Kind::Integer,
        size if size >= 10.0 => Kind::OneDecimal,
        _ => Kind::Measured,
    };
    write(kind, value)
}

/// Formats briefly, for the axis of a chart: `1,5 k`.
pub fn compact(value: f64) -> String {
    if value.abs() >= UNREADABLE {
        return scientific(value);
    }
    write(Kind::Compact, value)
}

/// The currency of prices, provided in context. The contract does not define one, but a deployment may.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Currency(pub Option<Arc<str>>);

thread_local! {
    static PRICES: RefCell<Vec<(Lang, Arc<str>, Function)>> = const { RefCell::new(Vec::new()) };
}

impl Currency {
    /// Formats a price: `12,50 €`, or two decimals without a currency.
    pub fn price(&self, value: f64) -> String {
        let Some(code) = &self.0 else { return write(Kind::TwoDecimals, value) };
        if !value.is_finite() {
            return ABSENT.to_owned();
        }
        let lang = lang();
        let known = PRICES.with_borrow(|known| {
            known.iter().find(|entry| (entry.0, &entry.1) == (lang, code)).map(|entry| entry.2.clone())
        });
        let formatter = known.unwrap_or_else(|| {
            let locales = Array::of1(&JsValue::from_str(lang.locale()));
            // The configuration accepts only codes of three letters, so no escaping is needed.
            let options = format!(r#"{{"style":"currency","currency":"{code}"}}"#);
            let options: Object = JSON::parse(&options).map_or_else(|_| Object::new(), JsCast::unchecked_into);
            let made = NumberFormat::new(&locales, &options).format();
            PRICES.with_borrow_mut(|known| known.push((lang, code.clone(), made.clone())));
            made
        });
        call(&formatter, value)
    }
}

/// Formats an availability with as many decimals as its nines need. It is rounded down.
pub(crate) fn availability(share: f64) -> String {
    let steps = if share < 0.999 { 1e3 } else { 1e5 };
    write(Kind::Availability, (share * steps).floor() / steps)
}

/// Formats a fraction from 0 to 1 as a percentage: `97,5 %`. Only an exact 1 becomes 100 %, and only an exact 0 becomes 0 %.
pub fn percent(share: f64) -> String {
    const LEAST: f64 = 0.001;
    match share {
        share if share > 0.0 && share < LEAST / 2.0 => format!("<\u{a0}{}", write(Kind::Percent, LEAST)),
        share if share < 1.0 && share > 1.0 - LEAST / 2.0 => write(Kind::Percent, 1.0 - LEAST),
        share => write(Kind::Percent, share),
    }
}

/// Formats a label for a time axis with `step_ms` between two labels: a day, a minute or a second.
pub fn time_label(at: f64, step_ms: f64) -> String {
    let kind = match step_ms {
        step if step >= 86_400_000.0 => Kind::Day,
        step if step >= 60_000.0 => Kind::HourAndMinute,
        _ => Kind::TimeOfDay,
    };
    date(kind, at)
}

/// Formats a time of day at the site: `14:02:07`. `at` is in milliseconds since 1970.
pub fn time_of_day(at: f64) -> String {
    with_zone(date(Kind::TimeOfDay, at), at)
}

/// Formats date and time at the site to the minute. `at` is in milliseconds since 1970.
pub fn date_time(at: f64) -> String {
    with_zone(date(Kind::DateAndTime, at), at)
}

/// Formats date and time like [`date_time`], to the second.
pub(crate) fn date_and_second(at: f64) -> String {
    with_zone(date(Kind::DateAndSecond, at), at)
}

/// Appends the zone where the clock of this device shows another time: `14:02:07 UTC+2`.
fn with_zone(text: String, at: f64) -> String {
    let differs = Moment::of_millis(at).filter(|at| zone::differs_from_device(*at));
    match differs.and_then(|at| times::zone_in("short", at)) {
        Some(zone) => format!("{text}\u{a0}{zone}"),
        None => text,
    }
}

/// Formats ISO 8601 in UTC, for `<time datetime>`; empty for an invalid time. `at` is in milliseconds since 1970.
pub fn iso(at: f64) -> String {
    Moment::of_millis(at).map_or_else(String::new, Moment::to_iso)
}
