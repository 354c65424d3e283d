//! Tables in a format that spreadsheets open: CSV as in RFC 4180, with the separators that they expect in each language.

use csv::{QuoteStyle, Terminator, WriterBuilder};

use crate::i18n::status::status;
use crate::i18n::{Lang, lang};
use crate::time::{self, Moment};

/// Formats `records` as CSV below a line of `headings`. Every text is quoted, because a spreadsheet in another language would
/// split it at its own separator.
pub fn csv<H: AsRef<[u8]>, C: AsRef<[u8]>>(
    headings: &[H],
    records: impl IntoIterator<Item = impl IntoIterator<Item = C>>,
) -> String {
    let delimiter = match lang() {
        Lang::Fr => b';',
        Lang::En => b',',
    };
    let mut builder = WriterBuilder::new();
    builder.delimiter(delimiter).quote_style(QuoteStyle::NonNumeric).flexible(true).terminator(Terminator::CRLF);
    let mut writer = builder.from_writer(Vec::new());
    // Writing records of any length to memory cannot fail, and neither can reading text back that was written as text.
    let _ = writer.write_record(headings);
    for record in records {
        let _ = writer.write_record(record);
    }
    writer.into_inner().ok().and_then(|bytes| String::from_utf8(bytes).ok()).unwrap_or_default()
}

/// Prepares text that somebody typed for a cell. An apostrophe prevents spreadsheets from executing it as a formula.
pub fn text(typed: &str) -> String {
    let guard = if typed.starts_with(['=', '+', '-', '@', '\t', '\r']) { "'" } else { "" };
    format!("{guard}{typed}")
}

/// Formats a time for a cell, on the clocks of the site: spreadsheets recognise neither a `T` nor a zone, which
/// therefore needs a column of its own. `at` is in milliseconds since 1970.
pub fn time(at: f64) -> String {
    let local = Moment(at).local().to_string();
    format!("{}:{:02}", local.replace('T', " "), (at / 1_000.0).floor().rem_euclid(60.0) as u8)
}

/// Formats the zone in which a cell has the time `at`: `UTC+02:00`. Unlike the name of a zone, this also distinguishes the two
/// hours that read the same when the clocks are put back.
pub(crate) fn zone(at: f64) -> String {
    let minutes = time::zone::offset_ms(Moment(at)) / 60_000;
    let sign = if minutes < 0 { '-' } else { '+' };
    format!("UTC{sign}{:02}:{:02}", minutes.abs() / 60, minutes.abs() % 60)
}

/// Formats a number for a cell, with the decimal mark of the language; empty for an unknown number.
pub fn number(value: Option<f64>) -> String {
    value.map_or_else(String::new, |value| value.to_string().replace('.', status().decimal_mark))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::speaking;

    #[test]
    fn text_with_separators_quotes_or_line_breaks_stays_in_its_cell_and_is_never_a_formula() {
        let record = [text("=1+1"), text("a, \"b\"; c"), text("two\nlines"), "-1".to_owned()];
        let written = "\"a\",\"b\",\"c\",\"d\"\r\n\"'=1+1\",\"a, \"\"b\"\"; c\",\"two\nlines\",-1\r\n";
        assert_eq!(speaking(Lang::En, || csv(&["a", "b", "c", "d"], [record])), written);
    }

    #[test]
    fn a_french_spreadsheet_finds_its_columns_and_its_numbers() {
        let record = || [number(Some(2.5)), number(None), number(Some(7.0))];
        assert_eq!(speaking(Lang::Fr, || csv(&["a", "b", "c"], [record()])), "\"a\";\"b\";\"c\"\r\n\"2,5\";\"\";7\r\n");
        assert_eq!(speaking(Lang::En, || csv(&["a", "b", "c"], [record()])), "\"a\",\"b\",\"c\"\r\n2.5,\"\",7\r\n");
    }

    #[test]
    fn a_time_has_its_seconds_and_its_zone_tells_the_repeated_hour_apart() {
        for (site, utc, cells) in [
            ("UTC", "2026-12-25T22:55:03.900Z", ["2026-12-25 22:55:03", "UTC+00:00"]),
            ("America/Toronto", "2026-12-26T03:55:08Z", ["2026-12-25 22:55:08", "UTC-05:00"]),
            ("Europe/Paris", "2026-10-25T00:30:00Z", ["2026-10-25 02:30:00", "UTC+02:00"]),
            ("Europe/Paris", "2026-10-25T01:30:00Z", ["2026-10-25 02:30:00", "UTC+01:00"]),
        ] {
            time::zone::set_site(Some(site.into()));
            let at = Moment::parse(utc).unwrap().0;
            assert_eq!([time(at), zone(at)], cells);
        }
    }

    #[test]
    fn every_beginning_of_a_formula_is_guarded() {
        assert_eq!(["+1", "-1", "@a", "\ta", "\ra", "a=1"].map(text), ["'+1", "'-1", "'@a", "'\ta", "'\ra", "a=1"]);
    }
}
