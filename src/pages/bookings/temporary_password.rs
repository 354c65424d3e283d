//! Gives an account a temporary password. It is made in this page, and exists only until its dialog is closed.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::endpoints::accounts::ListedAccount;
use crate::components::dialog::{Dialog, notice_dialog};
use crate::data::{Failure, Mutation};
use crate::i18n::account::temporary;
use crate::i18n::errors::error_text;
use crate::session::Session;
use crate::session::temporary_password::{Issued, UnreadPasswords, generate};
use crate::store::notice::NoticeStore;

/// A handle to the action. It is `Copy`.
#[derive(Clone, Copy)]
pub struct TemporaryPassword {
    session: Session,
    writes: Mutation,
    asked: RwSignal<Option<ListedAccount>>,
    unread: UnreadPasswords,
}

impl TemporaryPassword {
    pub fn new(writes: Mutation) -> Self {
        Self { session: expect_context(), writes, asked: RwSignal::new(None), unread: expect_context() }
    }

    /// Renders the button of an account, if the backend has the feature. Administrators change their own in the settings.
    pub fn button(self, account: Signal<ListedAccount>) -> impl IntoView {
        let id = account.with_untracked(|account| account.has_temporary_password.and(account.user.id.clone()));
        id.filter(|id| self.session.user_id().as_ref() != Some(id)).map(|id| {
            view! {
                <button
                    type="button"
                    class="btn btn-small btn-quiet"
                    data-testid="temporary-password"
                    aria-label=move || format!("{} – {}", temporary().give, account.with(ListedAccount::address))
                    aria-busy=move || self.writes.is_pending(&id).then_some("true")
                    on:click=move |_| self.asked.set(Some(account.get_untracked()))
                >
                    {|| temporary().give}
                </button>
                <span class="row-note" hidden=move || account.with(|account| account.has_temporary_password != Some(true))>
                    {|| temporary().not_replaced}
                </span>
            }
        })
    }

    fn give(self, api: ApiService, notices: NoticeStore) {
        let Some(account) = self.asked.try_update(Option::take).flatten() else { return };
        let (Some(id), Ok(random)) =
            (account.user.id.clone(), u128::from_str_radix(&api.client().new_idempotency_key(), 16))
        else {
            return;
        };
        let (key, password) = (id.clone(), generate(random));
        let administrator = self.session.user_id();
        let call = async move { api.give_temporary_password(&id, &password).await.map(|()| password) };
        self.writes.run(&key, call, move |result| match result {
            _ if self.session.user_id() != administrator => {}
            Ok(password) => self.unread.add(Issued { address: account.address(), password }),
            Err(Failure::Unknown(_)) => notices.error(temporary().unknown.fill([&account.address()])),
            Err(failure) => notices.error(error_text(failure.error())),
        });
    }

    pub fn confirmation(self) -> impl IntoView {
        let asked = self.asked;
        let (api, notices) = (expect_context::<ApiService>(), expect_context::<NoticeStore>());
        let whose = move || asked.get().as_ref().map(ListedAccount::address).unwrap_or_default();
        view! {
            <Dialog
                open=Signal::derive(move || asked.with(Option::is_some))
                title=Signal::derive(move || temporary().question.fill([&whose()]))
                on_cancel=Callback::new(move |()| asked.set(None))
                on_accept=Callback::new(move |()| self.give(api, notices))
                no=Signal::derive(|| temporary().cancel.to_owned())
                yes=Signal::derive(|| temporary().accept.to_owned())
                dangerous=true
            >
                <p>{|| temporary().effect}</p>
            </Dialog>
        }
    }
}

/// Renders the dialog that displays the unread passwords, one after the other.
pub(crate) fn unread_passwords() -> impl IntoView {
    let unread = expect_context::<UnreadPasswords>();
    let whose = move || unread.first().map(|issued| issued.address).unwrap_or_default();
    let content = view! {
        <p aria-live="polite">
            <code class="line-to-copy" data-testid="temporary-password-text" translate="no">
                {move || unread.first().map(|issued| issued.password)}
            </code>
        </p>
        <p>{|| temporary().hand_over}</p>
    };
    notice_dialog(
        Signal::derive(move || unread.first().is_some()),
        Signal::derive(move || temporary().title.fill([&whose()])),
        Signal::derive(|| temporary().close.to_owned()),
        Callback::new(move |()| unread.dismiss_first()),
        content.into_any(),
    )
}
