//! The user's own account: name, phone number and password.

use leptos::prelude::*;

use super::panel::section;
use crate::api_service::endpoints::accounts::{AccountChange, OwnAccount};
use crate::api_service::{ApiError, ApiService};
use crate::components::field::{FieldKind, MIN_PASSWORD_CHARS};
use crate::components::form::{Form, FormField, Refusals, submitting};
use crate::data::{Failure, Mutation, Query};
use crate::i18n::account::account;
use crate::i18n::errors::error_text;
use crate::i18n::form::FieldProblem;
use crate::session::Session;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;

const NAME: &str = "account-name";
const PHONE: &str = "account-phone";
const CURRENT: &str = "account-password";
const NEW: &str = "account-new-password";

/// The error code for a wrong current password.
const WRONG_PASSWORD: &str = "wrong_password";

#[derive(Clone, Copy)]
struct AccountForm {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    form: Form,
    name: FormField,
    phone: FormField,
    current: FormField,
    new: FormField,
    email: RwSignal<Option<String>>,
    /// The error of each form; empty if there is none.
    problems: [RwSignal<String>; 2],
    /// The write of each form.
    writes: [Mutation; 2],
}

/// Renders the section if the nodes let users change their account.
pub fn account_settings() -> impl IntoView {
    let api = expect_context::<ApiService>();
    let offered_now = expect_context::<ClusterStore>().part(move |_| api.offers_accounts());
    // The form stays, with what was typed, while no node responds.
    let offered = Memo::new(move |before| before == Some(&true) || offered_now.get());
    move || offered.get().then(|| AccountForm::new(api).view())
}

impl AccountForm {
    fn new(api: ApiService) -> Self {
        let form = Self {
            api,
            session: expect_context(),
            notices: expect_context(),
            form: Form::new(),
            name: FormField::new(NAME, FieldKind::TEXT.filled_with("name"), || account().name),
            phone: FormField::new(PHONE, FieldKind::PHONE.optional(), || account().phone),
            current: FormField::new(CURRENT, FieldKind::PASSWORD, || account().current),
            new: FormField::new(NEW, FieldKind::NEW_PASSWORD, || account().new),
            email: RwSignal::new(None),
            problems: [(); 2].map(|()| RwSignal::new(String::new())),
            writes: [(); 2].map(|()| Mutation::new()),
        };
        let own = Query::new(|api| api.own_account()).start();
        Effect::new(move |_| {
            own.value().get().into_iter().for_each(|own| form.fill_in(own));
            form.problems[0]
                .set(own.request().error().with(|error| error.as_ref().map(error_text).unwrap_or_default()));
        });
        form
    }

    fn fill_in(self, own: OwnAccount) {
        // The user may have begun to type.
        if self.name.value.with_untracked(String::is_empty) {
            self.name.value.set(own.name.unwrap_or_default());
            self.phone.value.set(own.phone.unwrap_or_default());
        }
        self.email.set(own.email);
    }

    fn save(self) {
        let change = AccountChange {
            name: self.name.typed(),
            phone: Some(self.phone.typed()).filter(|phone| !phone.is_empty()),
        };
        let refusals: Refusals = change.name.is_empty().then_some((NAME, FieldProblem::Missing)).into_iter().collect();
        if !self.form.accepts(&[self.name, self.phone], refusals) {
            return;
        }
        let name = change.name.clone();
        let call = async move { self.api.change_account(&change).await };
        self.writes[0].run(Mutation::FORM, call, move |result| match result {
            Ok(saved) => {
                self.session.renew(saved.name.or(Some(name)), None);
                self.notices.success(account().saved);
                self.problems[0].try_set(String::new());
            }
            Err(failure) => {
                self.form.show_answer(&[self.name, self.phone], &[(NAME, "name"), (PHONE, "phone")], failure.error());
                self.refuse(0, error_text(failure.error()));
            }
        });
    }

    fn change_password(self) {
        // Spaces at the ends may belong to a password.
        let typed = [self.current, self.new].map(|field| {
            field.typed();
            field.value.get_untracked()
        });
        let missing =
            |(field, text): (FormField, &String)| text.is_empty().then_some((field.id, FieldProblem::Missing));
        let mut refusals: Refusals = [self.current, self.new].into_iter().zip(&typed).filter_map(missing).collect();
        if refusals.is_empty() && typed[1].chars().count() < MIN_PASSWORD_CHARS {
            refusals.push((NEW, FieldProblem::TooShort { least: MIN_PASSWORD_CHARS }));
        }
        if !self.form.accepts(&[self.current, self.new], refusals) {
            return;
        }
        let call = async move { self.api.change_password(&typed[0], &typed[1]).await };
        self.writes[1].run(Mutation::FORM, call, move |result| match result {
            Ok(token) => {
                self.session.renew(None, token);
                self.notices.success(account().changed);
                for field in [self.current, self.new] {
                    field.value.try_set(String::new());
                }
                self.problems[1].try_set(String::new());
            }
            Err(Failure::Rejected(ApiError::Refused { code: Some(code), .. })) if code == WRONG_PASSWORD => {
                self.form.accepts(&[self.current], vec![(CURRENT, FieldProblem::WrongPassword)]);
            }
            Err(Failure::Unknown(_)) => self.refuse(1, account().unknown.to_owned()),
            Err(failure) => {
                let names = [(CURRENT, "currentPassword"), (NEW, "newPassword")];
                self.form.show_answer(&[self.current, self.new], &names, failure.error());
                self.refuse(1, error_text(failure.error()));
            }
        });
    }

    fn refuse(self, form: usize, words: String) {
        self.notices.alert_only(words.clone());
        self.problems[form].try_set(words);
    }

    fn view(self) -> impl IntoView {
        let email = move || self.email.get().map(|email| account().email_is.fill([&email]));
        let content = view! {
            <p class="muted">{move || account().about}</p>
            <form
                class="card form form-wide"
                novalidate
                data-testid="account-form"
                on:submit=submitting(move || self.save())
            >
                {self.form.field(self.name)}
                {self.form.field(self.phone)}
                <p class="field-note">{email}</p>
                {self.end(0, "account-save", || account().save)}
            </form>
            <form
                class="card form form-wide"
                novalidate
                data-testid="password-form"
                on:submit=submitting(move || self.change_password())
            >
                {self.form.field(self.current)}
                {self.form.field(self.new)}
                {self.end(1, "password-save", || account().change)}
            </form>
        };
        section("account", Signal::derive(|| account().title), content.into_any())
    }

    /// Renders the problem and the button of a form.
    fn end(self, form: usize, id: &'static str, words: fn() -> &'static str) -> impl IntoView {
        let (problem, write) = (self.problems[form], self.writes[form]);
        view! {
            <div class="form-end">
                <p class="form-problem" hidden=move || problem.with(String::is_empty)>
                    {problem}
                </p>
                <div class="form-buttons">
                    <button
                        type="submit"
                        class="btn"
                        data-testid=id
                        aria-busy=move || write.is_busy().then_some("true")
                    >
                        {move || if write.is_busy() { account().saving } else { words() }}
                    </button>
                </div>
            </div>
        }
    }
}
