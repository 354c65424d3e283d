//! State shared by the sections of the settings.

use leptos::prelude::*;

use crate::config::Config;
use crate::i18n::settings::settings;
use crate::operator::Operator;
use crate::operator::interval::IntervalChoice;
use crate::store::notice::{NoticeStore, Subject};
use crate::store::settings::SettingsStore;

/// A handle to the shared state. It is `Copy`.
#[derive(Clone, Copy)]
pub struct SettingsPanel {
    pub store: SettingsStore,
    interval: IntervalChoice,
    pub notices: NoticeStore,
    /// Notifies when all settings were replaced, by an import or a reset.
    pub(super) replaced: Trigger,
}

impl SettingsPanel {
    pub fn new() -> Self {
        Self {
            store: expect_context(),
            interval: expect_context::<Operator>().interval,
            notices: expect_context(),
            replaced: Trigger::new(),
        }
    }

    /// Applies `config`, displays `message`, and offers to undo the change.
    pub(super) fn take(self, config: Config, message: String) {
        let before = self.store.now();
        if config.monitor_refresh_ms != before.monitor_refresh_ms {
            // An interval chosen earlier in the monitor would take precedence.
            self.interval.forget();
        }
        let message = if self.store.take(config) { message } else { format!("{message} {}", settings().not_kept) };
        self.notices.with_undo_of(Subject::Settings, message, move || {
            self.store.take(before.clone());
        });
    }

    /// Applies `config` like [`SettingsPanel::take`], in place of everything that was chosen or typed before.
    pub(super) fn replace(self, config: Config, message: String) {
        self.interval.forget();
        self.take(config, message);
        self.replaced.notify();
    }
}

/// Renders a section of the page. It needs no data from the cluster.
pub(super) fn section(id: &'static str, title: Signal<&'static str>, content: AnyView) -> impl IntoView {
    let title_id = format!("{id}-title");
    view! {
        <section class="section" data-testid=id data-state="ready" aria-labelledby=title_id.clone()>
            <h2 id=title_id.clone()>{title}</h2>
            {content}
        </section>
    }
}
