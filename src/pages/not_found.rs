//! Displayed when there is no page at the requested address.

use leptos::prelude::*;
use leptos_router::components::A;

use crate::i18n::common::common;
use crate::routes::home_of;
use crate::session::Session;
use crate::shell::page::Page;

#[component]
pub fn NotFoundPage() -> impl IntoView {
    let session = expect_context::<Session>();
    let role = session.role();
    let words = move || {
        let text = common();
        if role.get().is_some() { text.to_my_page } else { text.to_login }
    };
    view! {
        <Page name="not-found" title=Signal::derive(move || common().not_found_title.to_owned())>
            <p>{move || common().not_found_text}</p>
            <p>
                <A href=move || home_of(role.get()).path().to_owned() attr:class="btn btn-primary">
                    {words}
                </A>
            </p>
        </Page>
    }
}
