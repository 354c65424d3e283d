//! Events as files for calendars (RFC 5545).

use crate::time::{Moment, zone};

/// The sequence number of an event counts the seconds since 2020, which fit into the format's 31 bits until 2088.
const SEQUENCE_BEGINS_MS: f64 = 1_577_836_800_000.0;

/// One event of a calendar. Its time zone is that of the site, so that a calendar shows the time that is on the ticket.
#[derive(Clone, Debug)]
pub struct CalendarEvent<'a> {
    /// Identifies the event: a calendar replaces an event that it has already imported.
    pub id: &'a str,
    /// When the file is made.
    pub made_at: Moment,
    pub start: Moment,
    /// `None` if it is unknown.
    pub end: Option<Moment>,
    pub title: &'a str,
    pub place: &'a str,
    pub description: &'a str,
}

impl CalendarEvent<'_> {
    /// Returns the text of a file with this event.
    pub fn to_ics(&self) -> String {
        self.with_status("CONFIRMED")
    }

    /// Returns the text of a file that cancels this event in a calendar that has imported it.
    pub(crate) fn to_cancellation(&self) -> String {
        self.with_status("CANCELLED")
    }

    fn with_status(&self, status: &str) -> String {
        let mut file = String::new();
        let mut line = |text: &str| push_folded(&mut file, text);
        line("BEGIN:VCALENDAR");
        line("VERSION:2.0");
        line("PRODID:-//VCube-Raft//Trips//EN");
        let site = zone::site();
        if let Some(name) = &site {
            // Calendars that know the name use their own rules. For the others, the offset of this event is sufficient.
            let offset = offset(zone::offset_ms(self.start) / 60_000);
            line("BEGIN:VTIMEZONE");
            line(&format!("TZID:{name}"));
            line("BEGIN:STANDARD");
            line("DTSTART:19700101T000000");
            line(&format!("TZOFFSETFROM:{offset}"));
            line(&format!("TZOFFSETTO:{offset}"));
            line("END:STANDARD");
            line("END:VTIMEZONE");
        }
        line("BEGIN:VEVENT");
        line(&format!("UID:{}", escaped(self.id)));
        line(&format!("DTSTAMP:{}", utc(self.made_at)));
        // Calendars replace an event only with one of a higher sequence number, whichever device has made it.
        line(&format!("SEQUENCE:{}", ((self.made_at.0 - SEQUENCE_BEGINS_MS) / 1_000.0) as u32));
        line(&format!("STATUS:{status}"));
        line(&match &site {
            Some(name) => format!("DTSTART;TZID={name}:{}00", compact(&self.start.local().to_string())),
            None => format!("DTSTART:{}", utc(self.start)),
        });
        if let Some(end) = self.end.filter(|end| *end > self.start) {
            line(&format!("DTEND:{}", utc(end)));
        }
        for (name, text) in [("SUMMARY", self.title), ("LOCATION", self.place), ("DESCRIPTION", self.description)] {
            if !text.is_empty() {
                line(&format!("{name}:{}", escaped(text)));
            }
        }
        line("END:VEVENT");
        line("END:VCALENDAR");
        file
    }
}

/// Formats a moment in UTC: `20261224T190000Z`.
fn utc(at: Moment) -> String {
    let iso = at.to_iso();
    let to_the_second = iso.split('.').next().unwrap_or_default();
    format!("{}Z", compact(to_the_second))
}

/// Removes the separators of a time in ISO 8601.
fn compact(time: &str) -> String {
    time.replace(['-', ':'], "")
}

/// Formats an offset from UTC: `-0500`.
fn offset(minutes: i64) -> String {
    let sign = if minutes < 0 { '-' } else { '+' };
    let minutes = minutes.unsigned_abs();
    format!("{sign}{:02}{:02}", minutes / 60, minutes % 60)
}

/// Escapes the characters that have a meaning in a text value.
fn escaped(text: &str) -> String {
    let mut written = String::with_capacity(text.len());
    for character in text.replace("\r\n", "\n").chars() {
        match character {
            '\\' | ';' | ',' => written.extend(['\\', character]),
            '\n' => written.push_str("\\n"),
            character if character.is_control() => {}
            character => written.push(character),
        }
    }
    written
}

/// Maximum length of a line in bytes, without its end.
const LONGEST_LINE: usize = 75;

/// Adds a line, and continues it on further ones that begin with a space if it is too long.
fn push_folded(file: &mut String, text: &str) {
    let mut length = 0;
    for character in text.chars() {
        if length + character.len_utf8() > LONGEST_LINE {
            file.push_str("\r\n ");
            length = 1;
        }
        file.push(character);
        length += character.len_utf8();
    }
    file.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Moment {
        Moment::parse(text).unwrap()
    }

    fn trip() -> CalendarEvent<'static> {
        CalendarEvent {
            id: "K7QF2M@vcube-raft",
            made_at: at("2026-12-20T08:00:01.5Z"),
            start: at("2026-12-24T19:00Z"),
            end: Some(at("2026-12-24T21:00Z")),
            title: "Montréal → Sherbrooke",
            place: "Gare centrale, quai 4; porte B",
            description: "Places 2A, 2B\nRéférence K7QF2M",
        }
    }

    #[test]
    fn a_trip_begins_at_the_time_of_the_site_in_every_calendar() {
        zone::set_site(Some("America/Toronto".into()));
        let file = trip().to_ics();
        for line in [
            "DTSTART;TZID=America/Toronto:20261224T140000",
            "TZOFFSETTO:-0500",
            "DTEND:20261224T210000Z",
            "DTSTAMP:20261220T080001Z",
        ] {
            assert!(file.contains(&format!("\r\n{line}\r\n")), "{line} is not in {file}");
        }
        zone::set_site(None);
        let file = CalendarEvent { end: None, ..trip() }.to_ics();
        assert!(file.contains("\r\nDTSTART:20261224T190000Z\r\n") && !file.contains("DTEND"), "{file}");
        assert_eq!([330, -210, 0].map(offset), ["+0530", "-0330", "+0000"]);
    }

    #[test]
    fn a_later_file_replaces_or_cancels_the_entry_of_an_earlier_one() {
        let value = |file: &str, name: &str| file.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_owned();
        let later = CalendarEvent { made_at: at("2026-12-20T08:00:03Z"), ..trip() };
        let (first, second) = (trip().to_ics(), later.to_cancellation());
        let sequence = |file: &str| value(file, "SEQUENCE:").parse::<i32>().unwrap();
        assert!(value(&first, "UID:") == value(&second, "UID:") && sequence(&first) < sequence(&second));
        assert_eq!([value(&first, "STATUS:"), value(&second, "STATUS:")], ["CONFIRMED", "CANCELLED"]);
    }

    #[test]
    fn a_text_cannot_leave_its_line() {
        let file = CalendarEvent { title: "a\r\nEND:VEVENT\u{7}\\", ..trip() }.to_ics();
        assert!(file.contains("\r\nSUMMARY:a\\nEND:VEVENT\\\\\r\n"), "{file}");
        assert!(file.contains("\r\nLOCATION:Gare centrale\\, quai 4\\; porte B\r\n"), "{file}");
    }

    #[test]
    fn a_long_text_is_folded_between_its_letters_and_is_whole_when_it_is_unfolded() {
        let title = "Ligne de l’Est – « été » ".repeat(20);
        let file = CalendarEvent { title: &title, ..trip() }.to_ics();
        assert!(file.lines().all(|line| line.len() <= LONGEST_LINE), "{file}");
        assert!(file.replace("\r\n ", "").contains(&title));
    }

    #[test]
    fn a_file_has_every_part_that_calendars_require_and_no_empty_one() {
        zone::set_site(Some("America/Toronto".into()));
        let file = CalendarEvent { end: Some(trip().start), place: "", ..trip() }.to_ics();
        zone::set_site(None);

        let names: Vec<&str> = file.lines().filter_map(|line| line.split([':', ';']).next()).collect();
        let expected = "BEGIN VERSION PRODID BEGIN TZID BEGIN DTSTART TZOFFSETFROM TZOFFSETTO END END \
                        BEGIN UID DTSTAMP SEQUENCE STATUS DTSTART SUMMARY DESCRIPTION END END";
        assert_eq!(names.join(" "), expected);
        assert!(file.ends_with("\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"), "{file}");
    }
}
