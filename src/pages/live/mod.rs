//! The live demonstration of four research objectives, each with current measurements.

mod access;
mod badge;
mod latency;
mod producers;
mod quick_test;
mod tolerance;

use leptos::prelude::*;

use crate::components::chart::{TimeRange, words};
use crate::components::recovery::recovery_content;
use crate::components::section::section;
use crate::i18n::live::live;
use crate::shell::page::Page;
use access::access;
use latency::latency;
use producers::producers;
use quick_test::quick_test;
use tolerance::tolerance;

#[component]
pub fn LivePage() -> impl IntoView {
    provide_context(TimeRange::default());
    let (latency, deliveries) = latency();
    view! {
        <Page name="live" title=Signal::derive(move || live().title)>
            <p class="muted">{move || live().intro}</p>
            {latency}
            {tolerance()}
            {section("recovery", words(|| live().recovery), recovery_content())}
            {producers(deliveries)}
            {access()}
            {quick_test()}
        </Page>
    }
}
