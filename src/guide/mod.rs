//! The user guide, in one text per language: what each kind of user can do, and what to do when something fails.
//!
//! Both texts have the same chapters, with the same anchors and in the same order.

mod en;
mod fr;

use crate::i18n::{Lang, lang};

/// The title in French and in English, for code that is loaded without the guide.
pub(crate) const TITLES: [&str; 2] = [fr::GUIDE.title, en::GUIDE.title];

/// The guide in one language.
#[derive(Debug)]
pub struct Guide {
    pub title: &'static str,
    pub intro: &'static str,
    /// The heading of the table of contents.
    pub contents: &'static str,
    pub chapters: &'static [Chapter],
}

/// A chapter for one kind of user.
#[derive(Debug)]
pub struct Chapter {
    /// The anchor in the URL: `/guide#ID`.
    pub id: &'static str,
    pub title: &'static str,
    pub topics: &'static [Topic],
}

/// A section of a chapter.
#[derive(Debug)]
pub struct Topic {
    /// The id of the topic's element, to which links refer.
    pub id: &'static str,
    pub title: &'static str,
    pub blocks: &'static [Block],
}

/// An element of a section.
#[derive(Debug)]
pub enum Block {
    Text(&'static str),
    /// A numbered list of steps.
    Steps(&'static [&'static str]),
    List(&'static [&'static str]),
    /// Terms with their explanations or remedies.
    Terms(&'static [(&'static str, &'static str)]),
    /// The address of a page, and what it is called.
    Link(&'static str, &'static str),
}

/// Returns the guide in the language of the page.
pub fn guide() -> &'static Guide {
    match lang() {
        Lang::Fr => &fr::GUIDE,
        Lang::En => &en::GUIDE,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::i18n::speaking;

    /// Returns the structure of the guide without its texts.
    fn shape() -> Vec<String> {
        let size = |block: &Block| match block {
            Block::Text(_) => "text".to_owned(),
            Block::Steps(steps) => format!("{} steps", steps.len()),
            Block::List(list) => format!("{} items", list.len()),
            Block::Terms(terms) => format!("{} terms", terms.len()),
            Block::Link(address, _) => format!("to {address}"),
        };
        let chapters = guide().chapters.iter();
        chapters
            .flat_map(|chapter| {
                let topics = chapter.topics.iter().map(move |topic| {
                    let blocks: Vec<String> = topic.blocks.iter().map(size).collect();
                    format!("{}/{}: {}", chapter.id, topic.id, blocks.join(", "))
                });
                topics.collect::<Vec<_>>()
            })
            .collect()
    }

    #[test]
    fn both_languages_say_the_same_things_under_the_same_anchors() {
        assert_eq!(speaking(Lang::Fr, shape), speaking(Lang::En, shape));
    }

    #[test]
    fn what_is_set_holds_at_once_and_nothing_is_said_to_wait_for_a_reload() {
        for (lang, at_once, later) in [
            (Lang::Fr, "Les délais s’appliquent immédiatement", "prochain chargement"),
            (Lang::En, "Timeouts apply immediately", "next load"),
        ] {
            let texts: Vec<&str> = speaking(lang, guide)
                .chapters
                .iter()
                .flat_map(|chapter| chapter.topics)
                .flat_map(|topic| topic.blocks)
                .flat_map(|block| match block {
                    Block::Text(text) => vec![*text],
                    Block::Steps(texts) | Block::List(texts) => texts.to_vec(),
                    Block::Terms(terms) => terms.iter().flat_map(|(term, text)| [*term, *text]).collect(),
                    Block::Link(_, text) => vec![*text],
                })
                .collect();
            assert!(texts.iter().any(|text| text.contains(at_once)), "{lang:?}");
            assert!(!texts.iter().any(|text| text.contains(later)), "{lang:?}");
        }
    }

    #[test]
    fn every_anchor_is_there_once() {
        let chapters = speaking(Lang::Fr, guide).chapters;
        let topics = chapters.iter().flat_map(|chapter| chapter.topics.iter().map(|topic| topic.id));
        let all: Vec<&str> = chapters.iter().map(|chapter| chapter.id).chain(topics).collect();
        assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), all.len());
    }
}
