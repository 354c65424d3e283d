//! The text of a file, whichever program saved it.
//!
//! Encodings, byte order marks and line ends make no difference: Windows saves "Unicode" as UTF-16, and older programs save
//! Windows-1252. What JSON itself forbids is reported with its place and cause ([`Fault`]).

/// Returns the text of a JSON file in any encoding in which editors save one. A byte order mark is removed, and every line
/// ends with `\n`.
pub fn decode(bytes: &[u8]) -> String {
    let text = match bytes {
        [0xff, 0xfe, 0, 0, rest @ ..] | rest @ [_, 0, 0, 0, ..] => utf_32(rest, u32::from_le_bytes),
        [0, 0, 0xfe, 0xff, rest @ ..] | rest @ [0, 0, 0, _, ..] => utf_32(rest, u32::from_be_bytes),
        // Without a mark, the zero beside the first character, which is ASCII in every JSON file, tells the order.
        [0xff, 0xfe, rest @ ..] | rest @ [_, 0, ..] => utf_16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] | rest @ [0, _, ..] => utf_16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] => String::from_utf8_lossy(rest).into_owned(),
        bytes => match std::str::from_utf8(bytes) {
            Ok(text) => text.to_owned(),
            Err(_) => bytes.iter().map(|byte| windows_1252(*byte)).collect(),
        },
    };
    text.replace("\r\n", "\n").replace('\r', "\n")
}

fn utf_16(bytes: &[u8], read: fn([u8; 2]) -> u16) -> String {
    let units = bytes.as_chunks::<2>().0.iter().map(|pair| read(*pair));
    char::decode_utf16(units).map(|character| character.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
}

fn utf_32(bytes: &[u8], read: fn([u8; 4]) -> u32) -> String {
    let codes = bytes.as_chunks::<4>().0.iter().map(|four| read(*four));
    codes.map(|code| char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
}

/// Returns the character of a byte in Windows-1252, as browsers read it: <https://encoding.spec.whatwg.org/#windows-1252>.
fn windows_1252(byte: u8) -> char {
    const FROM_80: [char; 32] = [
        '€', '\u{81}', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\u{8d}', 'Ž', '\u{8f}', '\u{90}', '‘',
        '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\u{9d}', 'ž', 'Ÿ',
    ];
    FROM_80.get(usize::from(byte).wrapping_sub(0x80)).copied().unwrap_or(char::from(byte))
}

/// The likely reason why a text is not JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A quotation mark other than `"`, as word processors insert it.
    Quotes(char),
    /// A comma before a closing bracket.
    TrailingComma,
    /// Something stands where a comma has to be.
    MissingComma,
    /// The marks with which Markdown surrounds code, for example in an answer of a chat.
    Fence,
    /// JSON has no comments.
    Comment,
    /// A name without quotation marks, or a word such as `True`.
    Unquoted,
    /// A text that does not end on its line.
    OpenText,
    /// A backslash, as in a path of Windows, that has to be doubled.
    Backslash,
    /// The text ends too early.
    Unfinished,
    /// Any other character that is not expected.
    Character(char),
}

/// Where a text is not JSON, and why. Line and column count from 1, and columns are characters, as in editors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fault {
    pub line: usize,
    pub column: usize,
    pub cause: Cause,
}

impl Fault {
    /// Explains an `error` of `serde_json` about `text`.
    pub fn of(text: &str, error: &serde_json::Error) -> Self {
        let start: usize = text.split_inclusive('\n').take(error.line().saturating_sub(1)).map(str::len).sum();
        // The column counts the bytes up to and including the one that was not expected. It is 0 for the end of the line before.
        let at = text.floor_char_boundary((start + error.column()).saturating_sub(1));
        let (at, cause) = if error.is_eof() { (text.trim_end().len(), Cause::Unfinished) } else { cause_at(text, at) };
        let before = text.get(..at).unwrap_or(text);
        let line_start = before.rfind('\n').map_or(0, |end| end + 1);
        let (line, column) = (before.matches('\n').count() + 1, before[line_start..].chars().count() + 1);
        Self { line, column, cause }
    }
}

/// Returns the place and the cause of the fault that was noticed at `at`.
fn cause_at(text: &str, at: usize) -> (usize, Cause) {
    let (before, rest) = text.split_at(at);
    let Some(next) = rest.chars().next() else { return (at, Cause::Unfinished) };
    if before.ends_with('\\') {
        return (at - 1, Cause::Backslash);
    }
    let last = before.trim_end();
    match next {
        '`' if rest.starts_with("```") => return (at, Cause::Fence),
        '\n' | '\t' => return (at, Cause::OpenText),
        '/' | '#' => return (at, Cause::Comment),
        '}' | ']' if last.ends_with(',') => return (last.len() - 1, Cause::TrailingComma),
        next if is_quote(next) => return (at, Cause::Quotes(next)),
        _ => {}
    }
    // A text that began with `"` and was closed by another mark ends only at the next `"`.
    let inner = last.strip_suffix('"').and_then(|last| Some((last.rfind('"')? + 1, last)));
    if let Some((start, last)) = inner
        && let Some((place, quote)) =
            last[start..].char_indices().find(|(_, letter)| is_quote(*letter) && *letter != '\'')
    {
        return (start + place, Cause::Quotes(quote));
    }
    let is_value = next.is_alphanumeric() || matches!(next, '"' | '{' | '[' | '-');
    match last.chars().last() {
        Some('{' | '[' | ',' | ':') | None if next.is_alphabetic() => (at, Cause::Unquoted),
        Some('"' | '}' | ']' | '0'..='9' | 'a'..='z') if is_value => (at, Cause::MissingComma),
        _ => (at, Cause::Character(next)),
    }
}

const fn is_quote(letter: char) -> bool {
    matches!(letter, '“' | '”' | '„' | '‟' | '«' | '»' | '‘' | '’' | '‚' | '‹' | '›' | '″' | '＂' | '\'' | '`' | '´')
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    const CLEAN: &str = "{\n  \"name\": \"Société « Éclair », 12 €\"\n}\n";

    fn utf_16_of(text: &str, write: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(write).collect()
    }

    #[test]
    fn a_file_means_the_same_in_every_encoding_and_with_every_line_end() {
        let mark = "\u{feff}";
        for text in [CLEAN.to_owned(), CLEAN.replace('\n', "\r\n"), CLEAN.replace('\n', "\r")] {
            let marked = format!("{mark}{text}");
            let files = [
                text.clone().into_bytes(),
                marked.clone().into_bytes(),
                utf_16_of(&text, u16::to_le_bytes),
                utf_16_of(&text, u16::to_be_bytes),
                utf_16_of(&marked, u16::to_le_bytes),
                utf_16_of(&marked, u16::to_be_bytes),
                marked.chars().flat_map(|letter| u32::from(letter).to_le_bytes()).collect(),
                text.chars().flat_map(|letter| u32::from(letter).to_be_bytes()).collect(),
                text.chars().map(|letter| if letter == '€' { 0x80 } else { u32::from(letter) as u8 }).collect(),
            ];
            for (index, file) in files.iter().enumerate() {
                assert_eq!(decode(file), CLEAN, "{index}");
            }
        }
        assert_eq!(decode(b""), "");
    }

    fn fault(text: &str) -> (usize, usize, Cause) {
        let error = serde_json::from_str::<Value>(text).expect_err(text);
        let Fault { line, column, cause } = Fault::of(text, &error);
        (line, column, cause)
    }

    #[test]
    fn what_people_type_into_json_is_named_with_its_place() {
        for (text, line, column, cause) in [
            ("{\n  “nodes”: []\n}", 2, 3, Cause::Quotes('“')),
            ("{\n  \"nodes”: [\"http://a\"]\n}", 2, 9, Cause::Quotes('”')),
            ("{'nodes': []}", 1, 2, Cause::Quotes('\'')),
            ("{\"é\": \"ü\",\n \"nodes\": [\"a\", ],\n}", 2, 15, Cause::TrailingComma),
            ("{\"é\": \"ü\",\n}", 1, 10, Cause::TrailingComma),
            ("{\"é\": \"ü\" \"nodes\": []}", 1, 11, Cause::MissingComma),
            ("{\"a\": 5\n \"b\": 6}", 2, 2, Cause::MissingComma),
            ("{\n  // the nodes\n  \"nodes\": []}", 2, 3, Cause::Comment),
            ("{\n  # the nodes\n  \"nodes\": []}", 2, 3, Cause::Comment),
            ("{\"a\": 5, /* b */ \"c\": 6}", 1, 10, Cause::Comment),
            ("```json\n{}\n```", 1, 1, Cause::Fence),
            ("{}\n```\n", 2, 1, Cause::Fence),
            ("{nodes: []}", 1, 2, Cause::Unquoted),
            ("{\"serviceWorker\": True}", 1, 19, Cause::Unquoted),
            ("{\"a\": \"C:\\data\"}", 1, 10, Cause::Backslash),
            ("{\"a\": \"b,\n \"c\": 5}", 1, 10, Cause::OpenText),
            ("{\"nodes\": [", 1, 12, Cause::Unfinished),
            ("{\"nodes\": [\n\n", 1, 12, Cause::Unfinished),
            ("{\"a\" = 5}", 1, 6, Cause::Character('=')),
            ("{\"a\": 5};", 1, 9, Cause::Character(';')),
        ] {
            assert_eq!(fault(text), (line, column, cause), "{text}");
        }
    }
}
