//! One form of an e-mail address, whichever browser and field it was typed in.

use super::address;

/// Returns `text` with a domain in the form of the domain name system: `ana@bücher.example` becomes
/// `ana@xn--bcher-kva.example`.
///
/// Browsers disagree about such addresses: Chromium converts what was typed into a field of type `email`, Firefox does not
/// (<https://www.w3.org/Bugs/Public/show_bug.cgi?id=15489>). The form that every mail server accepts is the one that nodes
/// receive, so that an account opens with the letters with which it was created. Addresses without such letters stay as
/// they were typed. Invisible characters, which come with a pasted address and which nobody could type again, are left out.
pub fn for_node(text: &str) -> String {
    let visible = text.replace(is_invisible, "");
    let text = visible.trim();

    if let Some((name, domain)) = text.rsplit_once('@')
        && !domain.is_ascii()
        && let Some(host) = address::host_of(domain)
    {
        return format!("{name}@{host}");
    }
    text.to_owned()
}

/// Returns whether `c` is a control character, or one that only guides hyphenation, joining, direction or the choice of
/// a glyph.
fn is_invisible(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180e}' | '\u{feff}')
        || matches!(c, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}')
        || matches!(c, '\u{fe00}'..='\u{fe0f}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_with_accents_in_its_domain_has_one_form() {
        for typed in
            ["ana@bücher.example", " ana@BÜCHER.example", "ana@bu\u{308}cher.example", "ana@xn--bcher-kva.example"]
        {
            assert_eq!(for_node(typed), "ana@xn--bcher-kva.example", "{typed}");
        }
    }

    #[test]
    fn any_other_address_stays_as_it_was_typed() {
        for typed in ["Ana.Tag+1@Example.ORG", "josé@example.org", "ana", "ana@", "ana@é é", "a@b@ü/path"] {
            assert_eq!(for_node(typed), typed);
        }
    }

    #[test]
    fn invisible_characters_of_a_pasted_address_are_left_out() {
        for pasted in [
            "\u{200b}ana@example.org",
            "an\u{ad}a@example.org",
            "\u{202a}ana@example.org\u{202c}",
            "\u{feff} ana\u{2060}@example.org \u{200e}",
        ] {
            assert_eq!(for_node(pasted), "ana@example.org", "{pasted:?}");
        }
        assert_eq!(for_node("Ana@Example.\u{200b}ORG"), "Ana@Example.ORG");
    }
}
