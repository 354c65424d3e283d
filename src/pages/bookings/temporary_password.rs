//! Gives an account a temporary password. It is made in this page, and exists only while its dialog is open.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::endpoints::accounts::Holder;
use crate::components::dialog::{Dialog, notice_dialog};
use crate::data::{Failure, Mutation};
use crate::i18n::account::temporary;
use crate::i18n::errors::error_text;
use crate::session::Session;
use crate::store::notice::NoticeStore;

/// Returns 60 of the `random` bits as signs that cannot be confused on the phone: `k7qf-2m9x-wd4c`.
fn password_of(random: u128) -> String {
    const SIGNS: &[u8; 32] = b"23456789abcdefghijkmnpqrstuvwxyz";
    let group =
        |first: u32| (first..first + 4).map(|place| char::from(SIGNS[(random >> (5 * place)) as usize % 32])).collect();
    [0, 4, 8].map::<_, String>(group).join("-")
}

/// A handle to the action. It is `Copy`.
#[derive(Clone, Copy)]
pub struct TemporaryPassword {
    session: Session,
    writes: Mutation,
    asked: RwSignal<Option<Holder>>,
    /// Whose it is, and the password.
    given: RwSignal<Option<(String, String)>>,
}

impl TemporaryPassword {
    pub fn new(writes: Mutation) -> Self {
        Self { session: expect_context(), writes, asked: RwSignal::new(None), given: RwSignal::new(None) }
    }

    /// Renders the button of an account, if the backend has the feature. Administrators change their own in the settings.
    pub fn button(self, holder: Signal<Holder>) -> impl IntoView {
        let id = holder.with_untracked(|holder| holder.has_temporary_password.and(holder.user.id.clone()));
        id.filter(|id| self.session.user_id().as_ref() != Some(id)).map(|id| {
            view! {
                <button
                    type="button"
                    class="btn btn-small btn-quiet"
                    data-testid="temporary-password"
                    aria-label=move || format!("{} – {}", temporary().give, holder.with(Holder::address))
                    aria-busy=move || self.writes.is_pending(&id).then_some("true")
                    on:click=move |_| self.asked.set(Some(holder.get_untracked()))
                >
                    {|| temporary().give}
                </button>
                <span class="row-note" hidden=move || holder.with(|holder| holder.has_temporary_password != Some(true))>
                    {|| temporary().not_replaced}
                </span>
            }
        })
    }

    fn give(self, api: ApiService, notices: NoticeStore) {
        let Some(holder) = self.asked.try_update(Option::take).flatten() else { return };
        let (Some(id), Ok(random)) =
            (holder.user.id.clone(), u128::from_str_radix(&api.client().new_idempotency_key(), 16))
        else {
            return;
        };
        let (key, password) = (id.clone(), password_of(random));
        let call = async move { api.give_temporary_password(&id, &password).await.map(|()| password) };
        self.writes.run(&key, call, move |result| match result {
            // The page may have been closed meanwhile.
            Ok(password) if !self.given.is_disposed() => self.given.set(Some((holder.address(), password))),
            Ok(_) | Err(Failure::Unknown(_)) => notices.error(temporary().unknown.fill([&holder.address()])),
            Err(failure) => notices.error(error_text(failure.error())),
        });
    }

    pub fn dialogs(self) -> impl IntoView {
        let Self { asked, given, .. } = self;
        let (api, notices) = (expect_context::<ApiService>(), expect_context::<NoticeStore>());
        let whose = move || given.get().map(|(address, _)| address).unwrap_or_default();
        let shown = view! {
            <p><code class="line-to-copy" data-testid="temporary-password-text" translate="no">{move || given.get().map(|(_, password)| password)}</code></p>
            <p>{|| temporary().hand_over}</p>
        };
        view! {
            <Dialog
                open=Signal::derive(move || asked.with(Option::is_some))
                title=Signal::derive(move || temporary().question.fill([&asked.get().as_ref().map(Holder::address).unwrap_or_default()]))
                on_cancel=Callback::new(move |()| asked.set(None))
                on_accept=Callback::new(move |()| self.give(api, notices))
                no=Signal::derive(|| temporary().cancel.to_owned())
                yes=Signal::derive(|| temporary().accept.to_owned())
                dangerous=true
            >
                <p>{|| temporary().effect}</p>
            </Dialog>
            {notice_dialog(
                Signal::derive(move || given.with(Option::is_some)),
                Signal::derive(move || temporary().title.fill([&whose()])),
                Signal::derive(|| temporary().close.to_owned()),
                Callback::new(move |()| given.set(None)),
                shown.into_any(),
            )}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_sixty_bits_changes_the_password() {
        assert_eq!(password_of(0), "2222-2222-2222");
        assert!((0..60).all(|bit| password_of(1 << bit) != password_of(0)));
    }
}
