//! How the interface presents the state of a node: its word, its meaning, its icon and its badge.

use crate::api_service::failover::NodeState;
use crate::i18n::legend::legend;
use crate::i18n::monitor::monitor;

const RING: &str = "M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Zm0 1.6a5.4 5.4 0 1 1 0 10.8A5.4 5.4 0 0 1 8 2.6Z";

/// What the interface says and shows of a state.
pub trait Presentation: Copy {
    /// Returns the name of the state, in the language of the page.
    fn word(self) -> &'static str;

    /// Returns what the state means for requests, in the language of the page.
    fn meaning(self) -> &'static str;

    /// Returns the outline of the icon in a box of 16 × 16 units, to be filled by the even-odd rule. Each state has its own
    /// shape, so that it can be recognised without its colour.
    fn outline(self) -> String;

    /// Returns the CSS classes of a badge that contains the word.
    fn badge(self) -> &'static str;
}

impl Presentation for NodeState {
    fn word(self) -> &'static str {
        let text = monitor();
        match self {
            Self::Healthy => text.healthy,
            Self::Suspect => text.suspect,
            Self::Failed => text.failed,
            Self::Probing => text.probing,
            Self::Recovering => text.recovering,
            Self::Unknown => text.unknown,
        }
    }

    fn meaning(self) -> &'static str {
        let text = legend();
        match self {
            Self::Healthy => text.healthy,
            Self::Suspect => text.suspect,
            Self::Failed => text.failed,
            Self::Probing => text.probing,
            Self::Recovering => text.recovering,
            Self::Unknown => text.unknown,
        }
    }

    fn outline(self) -> String {
        match self {
            // ✓ in a disc
            Self::Healthy => {
                "M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1ZM4.1 8.4l1.2-1.2L7 8.9l3.7-3.7 1.2 1.2L7 11.3Z".to_owned()
            }
            // ! in a triangle
            Self::Suspect => "M8 1.2 15.4 14.4H.6ZM7.2 5.8v4.3h1.6V5.8ZM7.2 11.2v1.6h1.6v-1.6Z".to_owned(),
            // ✕ in an octagon
            Self::Failed => "M5.1 1h5.8L15 5.1v5.8L10.9 15H5.1L1 10.9V5.1ZM4.6 5.8 6.8 8 4.6 10.2l1.2 1.2L8 9.2l2.2 2.2 1.2-1.2L9.2 8l2.2-2.2-1.2-1.2L8 6.8 5.8 4.6Z".to_owned(),
            // … in a ring
            Self::Probing => format!("{RING}M4.3 7.2h1.6v1.6H4.3Zm2.9 0h1.6v1.6H7.2Zm2.9 0h1.6v1.6h-1.6Z"),
            // ↑ in a ring
            Self::Recovering => format!("{RING}M8 4.1l3.3 3.3-1.1 1.1-1.4-1.4v4.8H7.2V7.1L5.8 8.5 4.7 7.4Z"),
            // ? in a ring
            Self::Unknown => format!(
                "{RING}M7.2 10.6h1.6v1.6H7.2ZM5.4 6.3a2.6 2.6 0 1 1 3.9 2.2c-.4.3-.5.5-.5.9v.4H7.2v-.5c0-1 .5-1.6 1.2-2A1.05 1.05 0 1 0 6.9 6.3Z"
            ),
        }
    }

    fn badge(self) -> &'static str {
        match self {
            Self::Healthy => "badge badge-ok",
            Self::Failed => "badge badge-down",
            Self::Suspect | Self::Probing => "badge badge-warn",
            Self::Recovering => "badge badge-cur",
            Self::Unknown => "badge",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn each_state_has_its_own_word_meaning_and_shape() {
        for state in NodeState::ALL {
            assert_eq!(speaking(Lang::En, || state.word()), state.as_str());

            for other in NodeState::ALL.into_iter().filter(|other| *other != state) {
                assert!(
                    state.meaning() != other.meaning() && state.outline() != other.outline(),
                    "{state:?}, {other:?}"
                );
            }
        }
    }

    #[test]
    fn only_a_healthy_node_looks_well_and_only_a_failed_one_looks_down() {
        let with = |class| NodeState::ALL.into_iter().filter(|state| state.badge().contains(class)).collect::<Vec<_>>();

        assert_eq!(with("badge-ok"), [NodeState::Healthy]);
        assert_eq!(with("badge-down"), [NodeState::Failed]);
        assert_eq!(with("badge-warn"), [NodeState::Probing, NodeState::Suspect]);
    }
}
