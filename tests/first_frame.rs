//! Tests that the static login form of the first frame is identical to that of the application.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

use std::fs;

use vcube_raft_frontend::first_frame::{EMAIL, PASSWORD};
use vcube_raft_frontend::i18n::common::common;
use vcube_raft_frontend::i18n::login::{LoginText, keep, login};
use vcube_raft_frontend::i18n::{Lang, speaking};

fn page() -> String {
    fs::read_to_string("src/boot/first_frame.html").expect("the first frame")
}

/// Returns the content of each tag with `data-en="english"`.
fn french_of<'a>(page: &'a str, english: &str) -> Vec<&'a str> {
    let attribute = format!("data-en=\"{english}\"");
    page.match_indices(&attribute)
        .filter_map(|(at, _)| {
            let text = page[at..].split_once('>')?.1;
            Some(text.split_once('<')?.0.trim())
        })
        .collect()
}

#[test]
fn the_texts_of_the_first_frame_are_those_of_the_login_page_in_both_languages() {
    let page = page();
    let (fr, en) = (speaking(Lang::Fr, login), speaking(Lang::En, login));
    let texts: [fn(&LoginText) -> &'static str; 8] = [
        |text| text.title,
        |text| text.about,
        |text| text.tab_sign_in,
        |text| text.tab_user,
        |text| text.tab_provider,
        |text| text.email,
        |text| text.password,
        |text| text.submit,
    ];
    for text in texts {
        assert!(french_of(&page, text(en)).contains(&text(fr)), "{} is not {}", text(en), text(fr));
    }
    let (keep_fr, keep_en) = (speaking(Lang::Fr, keep), speaking(Lang::En, keep));
    assert_eq!([keep_en.label, keep_en.hint].map(|text| french_of(&page, text)), [[keep_fr.label], [keep_fr.hint]]);
    assert!(page.contains(&format!("data-sending-en=\"{}\" data-sending=\"{}\"", en.submitting, fr.submitting)));
}

#[test]
fn the_outline_and_the_header_have_the_words_of_the_application() {
    let page = page();
    let (fr, en) = (speaking(Lang::Fr, common), speaking(Lang::En, common));
    assert_eq!(french_of(&page, en.loading), [fr.loading]);
    assert_eq!(french_of(&page, en.to_login).first(), Some(&fr.to_login));
}

#[test]
fn the_fields_of_the_first_frame_are_called_as_those_of_the_login_page() {
    let page = page();
    for id in [EMAIL, PASSWORD] {
        assert!(page.contains(&format!("<input id=\"{id}\" name=\"{id}\" class=\"input\" data-testid=\"{id}\"")));
        assert!(page.contains(&format!("<label for=\"{id}\"")));
    }
    assert!(page.contains("data-testid=\"login-submit\"") && page.contains("autocomplete=\"username\""));
}

#[test]
fn the_first_frame_is_no_page_of_the_application() {
    let page = page();
    assert!(!page.contains("data-page"), "main[data-page] says that the application runs");
}
