//! Reads prices as people type them. Pure.

use crate::i18n::form::FieldProblem;

/// Parses a price such as `15 €`, `€15`, `1 200,00`, `1.200,00` or `1,200.00`; `None` for an empty text.
///
/// # Errors
/// Returns [`FieldProblem::Ambiguous`] for a text such as `1,500`, which is fifteen hundred in English and one and a
/// half in French, and another problem for a text that is no price.
pub fn parse(text: &str) -> Result<Option<f64>, FieldProblem> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let (is_negative, digits) = amount(text).ok_or(FieldProblem::NotANumber)?;
    let price = number(&digits)?;
    if is_negative && price > 0.0 { Err(FieldProblem::Negative) } else { Ok(Some(price)) }
}

/// Returns the part of `text` between the first and the last digit, and whether a minus precedes it. A currency may stand
/// on either side.
fn amount(text: &str) -> Option<(bool, String)> {
    let (first, last) = (text.find(|c: char| c.is_ascii_digit())?, text.rfind(|c: char| c.is_ascii_digit())?);
    let (before, amount, after) = (&text[..first], &text[first..=last], &text[last + 1..]);
    // A point before the first digit belongs to the number, as in `$.50`, unless it ends an abbreviation: `Fr.15`.
    let is_abbreviation = before.strip_suffix('.').is_some_and(|word| word.ends_with(char::is_alphabetic));
    let (before, amount) = match before.strip_suffix(['.', ',']).filter(|_| !is_abbreviation) {
        Some(before) => (before, format!("0.{amount}")),
        None => (before, amount.to_owned()),
    };
    let is_negative = before.contains(['-', '−']);
    let before = before.replace(['-', '−', '+'], "");
    // The price may end with its separator: `15,- €`.
    let after = after.trim_start_matches(['.', ',', '-', '–']);
    (is_currency(&before) && is_currency(after)).then_some((is_negative, amount))
}

/// Signs and words for currencies, in capitals and without points, each with the codes that they may stand for.
const NAMES: [(&str, &str); 19] = [
    ("€ EURO", "EUR"),
    ("$ DOLLAR", "USD CAD AUD NZD SGD HKD TWD"),
    ("$ PESO", "MXN ARS CLP COP UYU"),
    ("$ R$ REAL REAIS", "BRL"),
    ("£ POUND LIVRE", "GBP EGP"),
    ("F FR FRANC", "CHF XOF XAF XPF"),
    ("SFR", "CHF"),
    ("CFA FCFA", "XOF XAF"),
    ("¥ 円 YEN", "JPY"),
    ("¥ 元 YUAN", "CNY"),
    ("₹", "INR"),
    ("₨ RS RUPEE", "INR PKR LKR NPR MUR"),
    ("KR", "SEK NOK DKK ISK"),
    ("ZŁ", "PLN"),
    ("KČ", "CZK"),
    ("DH DIRHAM", "MAD AED"),
    ("₩", "KRW"),
    ("₺ TL", "TRY"),
    ("R", "ZAR"),
];

/// Returns whether the price in `text` names no currency, or the one with this ISO 4217 `code`. An unknown word counts as
/// another currency, because the amount alone can always be typed.
pub fn is_in(text: &str, code: &str) -> bool {
    let of_code = NAMES.iter().filter(|(_, codes)| codes.split(' ').any(|known| known == code));
    let names: Vec<&str> = of_code.flat_map(|(names, _)| names.split(' ')).collect();
    // A name may come with the code or its beginning, which is the country: `CA$`, `C$`, `$ CAD`.
    let is_qualifier = |rest: &str| code.starts_with(rest);
    let is_named = |word: &str| {
        names.iter().any(|name| {
            let after = word.strip_prefix(name);
            after.is_some_and(|rest| is_qualifier(rest) || (name.chars().count() > 1 && rest == "S"))
                || word.strip_suffix(name).is_some_and(is_qualifier)
        })
    };
    text.split(|c: char| c.is_ascii_digit()).all(|part| {
        let word = part.replace(|c: char| !c.is_alphabetic() && !is_symbol(c), "").to_uppercase();
        word.is_empty() || word == code || is_named(&word)
    })
}

/// Returns whether `text` may name a currency: `€`, `CHF`, `$ CA`, `euros`.
fn is_currency(text: &str) -> bool {
    const LONGEST: usize = 12;
    let is_part = |c: char| c.is_alphabetic() || c.is_whitespace() || c == '.' || is_symbol(c);
    text.chars().count() <= LONGEST && text.chars().all(is_part)
}

fn is_symbol(c: char) -> bool {
    matches!(c, '$' | '£' | '¥' | '¤' | '\u{20a0}'..='\u{20cf}')
}

/// Parses digits with separators for thousands and decimals.
fn number(text: &str) -> Result<f64, FieldProblem> {
    let is_space = |c: char| c.is_whitespace() || matches!(c, '\'' | '’');
    let marks: Vec<char> = text.chars().filter(|c| !c.is_ascii_digit()).collect();
    if !marks.iter().all(|mark| is_space(*mark) || matches!(mark, '.' | ',')) {
        return Err(FieldProblem::NotANumber);
    }
    let last = marks.last().copied();
    let decimal_mark = last.filter(|last| {
        let is_alone = marks.iter().filter(|mark| *mark == last).count() == 1;
        !is_space(*last) && is_alone
    });
    let (whole, decimals) = decimal_mark.and_then(|mark| text.split_once(mark)).unwrap_or((text, ""));
    let groups: Vec<&str> = whole.split(|c: char| !c.is_ascii_digit()).collect();
    // A price has one kind of separator for thousands, and each separates three digits.
    let thousands: Vec<char> = marks.into_iter().filter(|mark| decimal_mark != Some(*mark)).collect();
    let is_uniform = thousands.array_windows().all(|[one, next]| one == next);
    let has_groups = groups.len() == 1 || groups[0].len() <= 3 && groups[1..].iter().all(|group| group.len() == 3);
    let is_digits = decimals.bytes().all(|digit| digit.is_ascii_digit());
    if !is_uniform || !has_groups || groups[0].is_empty() || !is_digits {
        return Err(FieldProblem::NotANumber);
    }
    if groups.len() == 1 && decimals.len() == 3 && whole.len() <= 3 && !whole.trim_start_matches('0').is_empty() {
        return Err(FieldProblem::Ambiguous);
    }
    // It is read like the prices that the nodes send. `f64::from_str` would add 12 KB of tables to the download.
    let whole = groups.concat();
    let price = format!("{:0>1}.{decimals}0", whole.trim_start_matches('0')).parse::<serde_json::Number>();
    price.ok().and_then(|price| price.as_f64()).ok_or(FieldProblem::NotANumber)
}

/// Formats a price so that [`parse`] accepts it: with three decimals, it could be a number of thousands.
pub fn written(price: f64) -> String {
    let text = price.to_string();
    let decimals = text.split_once('.').map_or(0, |(_, decimals)| decimals.len());
    if decimals == 3 { text + "0" } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_price_is_read_as_people_type_it() {
        for (text, price) in [
            ("15 €", 15.0),
            ("€15", 15.0),
            ("15,50 EUR", 15.5),
            ("$ 12.5", 12.5),
            ("12,50 $ CA", 12.5),
            ("CHF 1'200.50", 1_200.5),
            ("1 200,00", 1_200.0),
            ("1\u{202f}200,00\u{a0}€", 1_200.0),
            ("1.200,00", 1_200.0),
            ("1,200.00", 1_200.0),
            ("1.200.000", 1_200_000.0),
            ("1 500", 1_500.0),
            ("1500,00", 1_500.0),
            ("0", 0.0),
            ("0.125", 0.125),
            (".5", 0.5),
            ("15,- €", 15.0),
            ("+3", 3.0),
            ("1234,567", 1_234.567),
        ] {
            assert_eq!(parse(text), Ok(Some(price)), "{text}");
        }
        assert_eq!((parse(""), parse("  ")), (Ok(None), Ok(None)));
    }

    /// Regression test: a seat for 1,500 was on sale for 1.50.
    #[test]
    fn a_price_that_means_something_else_in_another_language_is_asked_about() {
        for text in ["1,500", "1.500", "12,000 €", "-1,500", "$999.999"] {
            assert_eq!(parse(text), Err(FieldProblem::Ambiguous), "{text}");
        }
    }

    #[test]
    fn what_is_no_price_is_refused() {
        for text in
            ["free", "1,2,3", "12 50", "1e3", "inf", "NaN", "1.200,00.5", "1,20.000,5", "15 € + 2 €", "€", "1 2"]
        {
            assert_eq!(parse(text), Err(FieldProblem::NotANumber), "{text}");
        }
        assert_eq!(
            (parse("-1"), parse("−2 €"), parse("-0")),
            (Err(FieldProblem::Negative), Err(FieldProblem::Negative), Ok(Some(0.0)))
        );
    }

    /// Regression test: a vehicle with such a price could not be changed.
    #[test]
    fn a_price_is_accepted_as_it_was_filled_in() {
        for price in [33.335, 20.0, 0.125, 1_234.5, 1_200_000.0] {
            assert_eq!(parse(&written(price)), Ok(Some(price)));
        }
    }

    #[test]
    fn the_point_of_an_abbreviation_is_no_decimal_point() {
        for (text, price) in [
            ("Fr.15", 15.0),
            ("Rs.500", 500.0),
            ("kr.20,50", 20.5),
            ("Rs.1,500.00", 1_500.0),
            ("Fr.15.-", 15.0),
            ("Fr. .50", 0.5),
            ("$.50", 0.5),
        ] {
            assert_eq!(parse(text), Ok(Some(price)), "{text}");
        }
    }

    #[test]
    fn a_price_in_another_currency_is_not_taken_for_one_in_that_of_the_site() {
        for text in ["€15", "15 USD", "US$15", "15 $ US", "15 euros", "£15", "Fr.15", "$15 usd", "15k"] {
            assert!(!is_in(text, "CAD"), "{text}");
        }
        for text in ["", "15", "1 200,50", "34,50 $", "CA$15", "C$15", "12,50 $ CA", "15 cad", "$15 CAD", "15 dollars"]
        {
            assert!(is_in(text, "CAD"), "{text}");
        }
        for (text, code) in
            [("15,- €", "EUR"), ("15 euros", "EUR"), ("Fr.15", "CHF"), ("Rs.5", "INR"), ("5 HUF", "HUF")]
        {
            assert!(is_in(text, code) && !is_in("$15", code), "{text}");
        }
    }
}
