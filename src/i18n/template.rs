//! Texts with placeholders for values. They are data and not functions, so that the number of placeholders is checked
//! at compile time and each language can arrange the values as it needs.

use std::borrow::Cow;

use super::{Lang, lang};

/// A text with `N` placeholders, written `{0}`, `{1}`, and so on, in any order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Template<const N: usize>(&'static str);

/// Creates a template. In a constant, it is a compile error if the placeholders do not correspond to the `N` values.
pub const fn t<const N: usize>(text: &'static str) -> Template<N> {
    assert!(has_places(text.as_bytes(), N), "a template needs one placeholder per value and no other brace");
    Template(text)
}

/// Returns whether `text` contains exactly the placeholders from 0 to `count`, each at least once.
const fn has_places(text: &[u8], count: usize) -> bool {
    let mut found = 0_u16;
    let mut at = 0;
    while at < text.len() {
        if text[at] == b'{' {
            if at + 2 >= text.len() || !text[at + 1].is_ascii_digit() || text[at + 2] != b'}' {
                return false;
            }
            found |= 1 << (text[at + 1] - b'0');
            at += 2;
        } else if text[at] == b'}' {
            return false;
        }
        at += 1;
    }
    found == (1 << count) - 1
}

impl<const N: usize> Template<N> {
    /// Inserts the values into the text.
    pub fn fill(self, values: [&str; N]) -> String {
        fill(self.0, &values)
    }

    /// Inserts the values and capitalises the first letter, which may belong to a value.
    pub fn sentence(self, values: [&str; N]) -> String {
        capitalised(&self.fill(values))
    }
}

impl Template<1> {
    /// Inserts a number without thousands separators, as for an id.
    pub fn number(self, number: u64) -> String {
        self.fill([&number.to_string()])
    }
}

/// A text in its singular and its plural form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counted<const N: usize> {
    pub one: Template<N>,
    pub many: Template<N>,
}

impl<const N: usize> Counted<N> {
    /// Returns the form for `count`: zero takes the singular in French and the plural in English.
    pub fn of(self, count: usize) -> Template<N> {
        let is_one = match lang() {
            Lang::Fr => count < 2,
            Lang::En => count == 1,
        };
        if is_one { self.one } else { self.many }
    }
}

fn fill(text: &str, values: &[&str]) -> String {
    let mut filled = String::with_capacity(text.len() + values.len() * 16);
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        if letter == '{' {
            let place = letters.next().and_then(|digit| digit.to_digit(10));
            let value = place.and_then(|place| values.get(place as usize)).copied().unwrap_or_default();
            filled.push_str(&isolated(value));
            letters.next();

            // A server's message, or an abbreviation, may end the sentence by itself.
            if value.ends_with(['.', '!', '?', '…']) {
                letters.next_if_eq(&'.');
            }
        } else {
            filled.push(letter);
        }
    }
    filled
}

/// Returns whether a character is written from right to left or changes the direction of others.
const fn turns_direction(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{8ff}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}' | '\u{10800}'..='\u{10fff}' | '\u{1e800}'..='\u{1efff}')
}

/// Isolates a text from outside, so that its writing direction does not affect the text around it. Without this, a
/// name that ends in U+202E would reverse the price that follows it.
pub fn isolated(text: &str) -> Cow<'_, str> {
    if !text.contains(turns_direction) {
        return Cow::Borrowed(text);
    }
    let mut isolate = String::with_capacity(text.len() + 6);
    isolate.push('\u{2068}');
    let mut open = 0_usize;
    for letter in text.chars() {
        match letter {
            '\u{2066}'..='\u{2068}' => open += 1,
            // This character would end an isolate that began outside the text.
            '\u{2069}' if open == 0 => continue,
            '\u{2069}' => open -= 1,
            _ => {}
        }
        isolate.push(letter);
    }
    isolate.extend(std::iter::repeat_n('\u{2069}', open + 1));
    Cow::Owned(isolate)
}

/// Capitalises the first letter of `text`, unless it begins with an address.
pub fn capitalised(text: &str) -> String {
    if text.split(' ').next().is_some_and(|word| word.contains("://")) {
        return text.to_owned();
    }
    let mut letters = text.chars();
    match letters.next() {
        Some(first) => upper_case(first) + letters.as_str(),
        None => String::new(),
    }
}

/// Asks the browser, because the table of the standard library would add 14 kB to the code that the login waits for.
#[cfg(target_arch = "wasm32")]
fn upper_case(letter: char) -> String {
    js_sys::JsString::from(letter).to_upper_case().into()
}

#[cfg(not(target_arch = "wasm32"))]
fn upper_case(letter: char) -> String {
    letter.to_uppercase().collect()
}

#[cfg(test)]
mod tests {
    use super::super::speaking;
    use super::*;

    #[test]
    fn a_value_that_ends_a_sentence_gets_no_second_full_stop() {
        let template: Template<1> = t("Refused: {0}. Try again.");

        assert_eq!(template.fill(["sold out"]), "Refused: sold out. Try again.");
        assert_eq!(template.fill(["Sold out."]), "Refused: Sold out. Try again.");
        assert_eq!(template.fill(["Sold out!"]), "Refused: Sold out! Try again.");
    }

    const MOVED: Template<2> = t("{1} → {0}, {1} ✓");

    #[test]
    fn values_stand_in_their_places_in_the_order_of_the_language() {
        assert_eq!(MOVED.fill(["à", "b"]), "b → à, b ✓");
        assert_eq!(t::<0>("rien").fill([]), "rien");
        assert_eq!(t::<1>("{0} s").number(3), "3 s");
    }

    #[test]
    fn none_is_one_in_french_and_many_in_english() {
        let nodes = Counted { one: t::<0>("one"), many: t("many") };
        let words = || [0, 1, 2].map(|count| nodes.of(count).fill([]));
        assert_eq!(speaking(Lang::Fr, words), ["one", "one", "many"]);
        assert_eq!(speaking(Lang::En, words), ["many", "one", "many"]);
    }

    #[test]
    fn a_value_is_never_taken_for_a_place() {
        assert_eq!(MOVED.fill(["{1}", "{0}"]), "{0} → {1}, {0} ✓");
    }

    #[test]
    fn what_a_value_does_to_the_direction_of_writing_ends_with_it() {
        let priced = t::<2>("{0} {1} €");
        assert_eq!(priced.fill(["Promo\u{202e}", "42.00"]), "\u{2068}Promo\u{202e}\u{2069} 42.00 €");
        assert_eq!(priced.fill(["שלום", "42.00"]), "\u{2068}שלום\u{2069} 42.00 €");
        // Control characters can neither end an outer isolate nor remain open.
        assert_eq!(isolated("a\u{2069}\u{202e}"), "\u{2068}a\u{202e}\u{2069}");
        assert_eq!(isolated("\u{2067}a"), "\u{2068}\u{2067}a\u{2069}\u{2069}");
        assert_eq!(isolated(&isolated("א")), "\u{2068}\u{2068}א\u{2069}\u{2069}");
        assert_eq!(isolated("Łukasz, 東京"), "Łukasz, 東京", "left-to-right text needs no isolation");
    }

    #[test]
    fn a_sentence_begins_with_a_capital_unless_it_begins_with_an_address() {
        assert_eq!(t::<1>("{0} est suivi").sentence(["élève"]), "Élève est suivi");
        assert_eq!(t::<1>("{0} is gone").sentence(["http://a:1"]), "http://a:1 is gone");
    }

    #[test]
    fn a_text_that_lacks_a_place_or_has_one_too_many_is_refused() {
        for (text, count) in [("{0}", 0), ("{1}", 1), ("{0} {2}", 2), ("{}", 1), ("{0", 1), ("}", 0), ("{a}", 1)] {
            assert!(!has_places(text.as_bytes(), count), "{text}");
        }
        assert!(has_places(b"{1}{0}{1}", 2));
    }
}
