//! The colour theme: light, dark, or that of the system. The style sheets implement it: see `style/tokens.css`.

use leptos::prelude::*;

use crate::browser::storage::keys;

/// The storage key of the chosen theme. The page's inline script reads it too.
pub const STORAGE_KEY: &str = keys::THEME.name;

/// A colour theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    #[default]
    System,
    Light,
    Dark,
}

impl Theme {
    /// All themes in the order in which they are offered.
    pub const ALL: [Self; 3] = [Self::System, Self::Light, Self::Dark];

    /// Returns the value for `<html data-theme>` and for storage.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::System => "system",
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|theme| theme.as_str() == text)
    }
}

/// A handle to the current theme. It is `Copy`.
#[derive(Clone, Copy, Debug)]
pub struct ThemeChoice {
    /// Stores the name of the chosen theme; empty when none was chosen.
    choose: WriteSignal<String>,
    theme: Signal<Theme>,
}

impl ThemeChoice {
    /// Restores the choice, which is shared by all tabs, and keeps `<html data-theme>` up to date.
    pub fn from_browser() -> Self {
        let (chosen, choose, _) = keys::THEME.watch();
        let theme = Memo::new(move |_| chosen.with(|chosen| Theme::parse(chosen)).unwrap_or_default());
        Effect::new(move |_| {
            if let Some(root) = document().document_element() {
                // This fails only for an invalid attribute name.
                let _ = root.set_attribute("data-theme", theme.get().as_str());
            }
            colour_frame(theme.get());
        });
        Self { choose, theme: theme.into() }
    }

    pub const fn theme(self) -> Signal<Theme> {
        self.theme
    }

    /// Changes the theme and stores the choice.
    pub fn choose(self, theme: Theme) {
        self.choose.set(theme.as_str().to_owned());
    }
}

/// Makes the browser use the colour of `theme` around the page. The page declares one colour for light and one for
/// dark, and this function sets when each of them applies.
fn colour_frame(theme: Theme) {
    for named in [Theme::Light, Theme::Dark] {
        let holds = match theme {
            Theme::System => format!("(prefers-color-scheme: {})", named.as_str()),
            chosen => if chosen == named { "all" } else { "not all" }.to_owned(),
        };
        let element = document().query_selector(&format!("meta[name=theme-color][data-theme={}]", named.as_str()));
        if let Ok(Some(element)) = element {
            // This fails only for an invalid attribute name.
            let _ = element.set_attribute("media", &holds);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_theme_is_read_back_by_its_name_and_another_name_is_none() {
        assert_eq!(Theme::ALL.map(|theme| Theme::parse(theme.as_str())), Theme::ALL.map(Some));
        assert_eq!(Theme::parse("sepia"), None);
    }
}
