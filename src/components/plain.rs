//! Text as a search compares it.

/// Letters with accents and ligatures, and what they are typed as.
const FOLDED: [(&str, &str); 21] = [
    ("àáâãäåāăą", "a"),
    ("çćĉċč", "c"),
    ("ďđð", "d"),
    ("èéêëēĕėęě", "e"),
    ("ĝğġģ", "g"),
    ("ĥħ", "h"),
    ("ìíîïĩīĭįı", "i"),
    ("ķ", "k"),
    ("ĺļľŀł", "l"),
    ("ñńņň", "n"),
    ("òóôõöøōŏő", "o"),
    ("ŕŗř", "r"),
    ("śŝşšș", "s"),
    ("ţťŧț", "t"),
    ("ùúûüũūŭůűų", "u"),
    ("ŵ", "w"),
    ("ýÿŷ", "y"),
    ("źżž", "z"),
    ("æ", "ae"),
    ("œ", "oe"),
    ("ß", "ss"),
];

/// The accents that some systems store as characters of their own.
const COMBINING_ACCENTS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{36f}';

/// Converts to lower-case letters without accents. Everything else separates words.
pub(crate) fn plain(text: &str) -> String {
    let mut written = String::with_capacity(text.len());
    for letter in text.to_lowercase().chars().filter(|letter| !COMBINING_ACCENTS.contains(letter)) {
        match letter {
            letter if !letter.is_alphanumeric() => written.push(' '),
            letter if letter.is_ascii() => written.push(letter),
            letter => match FOLDED.iter().find(|(accented, _)| accented.contains(letter)) {
                Some((_, typed)) => written.push_str(typed),
                None => written.push(letter),
            },
        }
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_ignores_case_accents_and_punctuation() {
        assert_eq!(plain("Trois-Rivières"), "trois rivieres");
        assert_eq!(plain("CŒUR d’Aßling 2"), "coeur d assling 2");
        assert_eq!(plain("Que\u{301}bec"), "quebec");
        assert_eq!(plain("Київ"), "київ");
    }
}
