//! Registration of users and providers, in two forms that share their common fields.
//!
//! [`Registration`] is the container: it stores the input, sends it once, and determines the outcome.

use leptos::prelude::*;

use crate::api_service::endpoints::auth::{ProviderRegistration, UserRegistration};
use crate::api_service::{ActionKey, ApiError, ApiService};
use crate::components::field::{FieldKind, MIN_PASSWORD_CHARS};
use crate::components::form::{Form, FormField, Refusals, form_problem, submitting};
use crate::data::{Mutation, may_have_applied};
use crate::i18n::errors::error_text;
use crate::i18n::form::FieldProblem;
use crate::i18n::registration::registration;
use crate::session::Session;
use crate::store::notice::NoticeStore;

/// The kind of account to create.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Applicant {
    User,
    Provider,
}

/// Why the account could not be created, apart from invalid fields.
#[derive(Clone, Debug, PartialEq)]
enum Problem {
    /// It is unknown whether the account was created.
    Unknown,
    /// The account was looked for and does not exist yet.
    NotThere,
    EmailTaken,
    Answer(ApiError),
}

impl Problem {
    fn text(&self) -> String {
        match self {
            Self::Unknown => registration().unknown.to_owned(),
            Self::NotThere => registration().not_there.to_owned(),
            // Displayed next to the field.
            Self::EmailTaken => String::new(),
            Self::Answer(error) => error_text(error),
        }
    }
}

const CHECK: &str = "check";

/// A handle to the state of both forms. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Registration {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    form: Form,
    email: FormField,
    password: FormField,
    full_name: FormField,
    contact_name: FormField,
    phone: FormField,
    company: FormField,
    description: FormField,
    problem: RwSignal<Option<Problem>>,
    /// Registers the account ([`Mutation::FORM`]), or checks whether it exists ([`CHECK`]).
    requests: Mutation,
    action: StoredValue<ActionKey, LocalStorage>,
    /// The e-mail address of an account that may have been created.
    doubtful: StoredValue<Option<String>>,
    to_sign_in: Callback<String>,
}

impl Registration {
    /// Creates the state. `email` is shared with the login form. `to_sign_in` opens that form, with the chosen
    /// password if an account has just been created.
    pub fn new(email: RwSignal<String>, to_sign_in: Callback<String>) -> Self {
        let field = |id, kind, label| FormField::new(id, kind, label);
        let full_name = field("register-name", FieldKind::TEXT.filled_with("name"), || registration().full_name);
        Self {
            api: expect_context(),
            session: expect_context(),
            notices: expect_context(),
            form: Form::new(),
            email: FormField { value: email, ..field("register-email", FieldKind::EMAIL, || registration().email) },
            password: field("register-password", FieldKind::NEW_PASSWORD, || registration().password),
            full_name,
            contact_name: FormField { label: || registration().contact_name, ..full_name },
            phone: field("register-phone", FieldKind::PHONE, || registration().phone),
            company: field("register-company", FieldKind::TEXT.filled_with("organization"), || registration().company),
            description: field("register-description", FieldKind::LONG_TEXT, || registration().description),
            problem: RwSignal::new(None),
            requests: Mutation::one_at_a_time(),
            action: StoredValue::new_local(ActionKey::default()),
            doubtful: StoredValue::new(None),
            to_sign_in,
        }
    }

    fn fields(self, who: Applicant) -> Vec<FormField> {
        let Self { email, password, full_name, contact_name, phone, company, description, .. } = self;
        match who {
            Applicant::User => vec![full_name, email, phone, password],
            Applicant::Provider => vec![company, contact_name, email, phone, description, password],
        }
    }

    /// Returns the `id` of each field with its name in the request.
    fn names_in_request(self) -> [(&'static str, &'static str); 7] {
        [
            (self.email.id, "email"),
            (self.password.id, "password"),
            (self.full_name.id, "fullName"),
            (self.contact_name.id, "contactName"),
            (self.phone.id, "phone"),
            (self.company.id, "companyName"),
            (self.description.id, "description"),
        ]
    }

    /// Sends the form. Further calls are ignored while the request is in progress.
    fn submit(self, who: Applicant) {
        if untrack(|| self.requests.is_busy()) {
            return;
        }
        let fields = self.fields(who);
        if !self.form.accepts(&fields, refusals(&fields)) {
            return;
        }
        let (user, provider) = (self.as_user(), self.as_provider());
        let key = self.action.try_update_value(|action| match who {
            Applicant::User => action.key_for(&user, self.api),
            Applicant::Provider => action.key_for(&provider, self.api),
        });
        let Some(key) = key else { return };
        self.problem.set(None);
        self.notices.withdraw_alert();
        self.requests.track(Mutation::FORM, async move {
            let result = match who {
                Applicant::User => self.api.register_user(user, &key).await,
                Applicant::Provider => self.api.register_provider(provider, &key).await,
            };
            self.registered(result, who).await;
        });
    }

    fn as_user(self) -> UserRegistration {
        UserRegistration {
            email: self.email.typed(),
            password: self.password.value.get_untracked(),
            full_name: self.full_name.typed(),
            phone: self.phone.typed(),
        }
    }

    fn as_provider(self) -> ProviderRegistration {
        ProviderRegistration {
            email: self.email.typed(),
            password: self.password.value.get_untracked(),
            contact_name: self.contact_name.typed(),
            phone: self.phone.typed(),
            company_name: self.company.typed(),
            description: self.description.typed(),
        }
    }

    /// Reports the result. The input is cleared only after a success.
    async fn registered(self, result: Result<(), ApiError>, who: Applicant) {
        if self.problem.is_disposed() {
            return;
        }
        let email = self.email.typed();
        match result {
            Ok(()) => {
                self.settled();
                if self.sign_in().await.is_err() {
                    self.notices.success(registration().created_sign_in.fill([&email]));
                    // The page may have been closed meanwhile.
                    if let Some(password) = self.password.value.try_get_untracked() {
                        self.to_sign_in.run(password);
                    }
                }
            }
            Err(ApiError::Refused { status: 409, .. }) => {
                // The address may have been registered by this user's own previous attempt.
                let own = self.doubtful.with_value(|doubtful| doubtful.as_ref() == Some(&email));
                self.settled();
                let is_signed_in = own && self.sign_in().await.is_ok();
                if !is_signed_in && !self.problem.is_disposed() {
                    self.problem.set(Some(Problem::EmailTaken));
                    self.notices.alert_only(FieldProblem::EmailTaken.text());
                    self.form.accepts(&self.fields(who), vec![(self.email.id, FieldProblem::EmailTaken)]);
                }
            }
            Err(ApiError::Cancelled) => {}
            // The answer could not be parsed, for example because it is a web page. If the user can sign in, the
            // account exists.
            Err(ApiError::Decode { .. }) if self.sign_in().await.is_ok() => self.settled(),
            Err(error) if may_have_applied(&error) => {
                self.doubtful.set_value(Some(email));
                self.refuse(Problem::Unknown);
            }
            Err(error) => {
                if matches!(error, ApiError::Refused { .. }) {
                    self.settled();
                    self.form.show_answer(&self.fields(who), &self.names_in_request(), &error);
                }
                self.refuse(Problem::Answer(error));
            }
        }
    }

    fn settled(self) {
        self.action.try_update_value(ActionKey::settled);
        self.doubtful.set_value(None);
    }

    fn refuse(self, problem: Problem) {
        self.notices.alert_only(problem.text());
        self.problem.set(Some(problem));
    }

    /// Signs in with the given data, which is the most reliable proof that the account exists.
    async fn sign_in(self) -> Result<(), ApiError> {
        let (email, password) = (self.email.typed(), self.password.value.get_untracked());
        let login = self.api.login(&email, &password).await?;
        let account = crate::session::Account::from(login);
        self.session.begin(account.clone());
        // A backend may not say the name, and an id is none.
        let name = if account.name.is_some() { account.display_name() } else { &email };
        self.notices.success(registration().created.fill([name]));
        Ok(())
    }

    /// Checks whether the account exists.
    fn check(self) {
        self.requests.track(CHECK, async move {
            let result = self.sign_in().await;
            if self.problem.is_disposed() {
                return;
            }
            match result {
                Ok(()) => self.settled(),
                Err(ApiError::Unauthorized { .. } | ApiError::Refused { status: 200..=299, .. }) => {
                    self.refuse(Problem::NotThere);
                }
                Err(error) => self.refuse(Problem::Answer(error)),
            }
        });
    }
}

/// Returns the reasons why these fields are invalid.
fn refusals(fields: &[FormField]) -> Refusals {
    fields.iter().filter_map(|field| Some((field.id, problem_of(field.kind, &field.value.get_untracked())?))).collect()
}

/// Returns why `text` is invalid in a field of this kind.
fn problem_of(kind: FieldKind, text: &str) -> Option<FieldProblem> {
    // A password may contain spaces, but not consist of them.
    let text = text.trim();
    if text.is_empty() {
        return kind.required.then_some(FieldProblem::Missing);
    }
    if is_new_password(kind) && text.chars().count() < MIN_PASSWORD_CHARS {
        return Some(FieldProblem::TooShort { least: MIN_PASSWORD_CHARS });
    }
    (kind.is_email() && !looks_like_an_email(text)).then_some(FieldProblem::NotAnEmail)
}

fn is_new_password(kind: FieldKind) -> bool {
    kind.autocomplete == FieldKind::NEW_PASSWORD.autocomplete
}

/// Checks for a name, `@` and a domain with a dot. Only a message could show whether the address exists.
fn looks_like_an_email(text: &str) -> bool {
    let parts = text.rsplit_once('@').filter(|_| !text.contains(char::is_whitespace));
    parts.is_some_and(|(name, domain)| {
        !name.is_empty() && domain.split_once('.').is_some_and(|(host, zone)| !host.is_empty() && !zone.is_empty())
    })
}

pub fn registration_form(state: Registration, who: Applicant) -> impl IntoView {
    let Registration { problem, requests, .. } = state;
    let error =
        Memo::new(move |_| problem.with(|problem| problem.as_ref().map_or_else(String::new, |problem| problem.text())));
    let unknown = move || problem.with(|problem| matches!(problem, Some(Problem::Unknown | Problem::NotThere)));
    let taken = move || problem.with(|problem| matches!(problem, Some(Problem::EmailTaken)));
    let fields = state.fields(who).into_iter().map(|field| {
        let hint = move || {
            if is_new_password(field.kind) {
                FieldProblem::TooShort { least: MIN_PASSWORD_CHARS }.text()
            } else {
                String::new()
            }
        };
        state.form.field_with_hint(field, Signal::derive(hint))
    });
    let fields = fields.collect_view();
    view! {
        <form class="card form" novalidate data-testid="register-form" on:submit=submitting(move || state.submit(who))>
            {fields}
            {form_problem("register-error", error.into())}
            <button
                type="button"
                class="btn btn-wide"
                data-testid="register-check"
                hidden=move || !unknown()
                aria-busy=move || requests.is_pending(CHECK).then_some("true")
                on:click=move |_| state.check()
            >
                {move || if requests.is_pending(CHECK) { registration().checking } else { registration().check }}
            </button>
            <button
                type="button"
                class="btn btn-wide"
                data-testid="register-sign-in"
                hidden=move || !taken()
                on:click=move |_| state.to_sign_in.run(String::new())
            >
                {move || registration().sign_in_instead}
            </button>
            <button
                type="submit"
                class="btn btn-primary btn-wide"
                data-testid="register-submit"
                aria-busy=move || requests.is_pending(Mutation::FORM).then_some("true")
            >
                {move || {
                    if requests.is_pending(Mutation::FORM) { registration().submitting } else { registration().submit }
                }}
            </button>
        </form>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_needs_a_name_an_at_sign_and_a_domain() {
        for good in ["a@b.fr", "prénom.nom+tag@sous.domaine.example", "\"a@b\"@c.de"] {
            assert!(looks_like_an_email(good), "{good}");
        }
        for bad in ["", "a", "a@b", "@b.fr", "a@.fr", "a@b.", "a b@c.fr", "a@b .fr"] {
            assert!(!looks_like_an_email(bad), "{bad}");
        }
    }

    #[test]
    fn a_required_field_that_holds_only_space_is_missing() {
        assert_eq!(problem_of(FieldKind::TEXT, "  "), Some(FieldProblem::Missing));
        assert_eq!(problem_of(FieldKind::TEXT.optional(), "  "), None);
        assert_eq!(problem_of(FieldKind::EMAIL, "a@b"), Some(FieldProblem::NotAnEmail));
        assert_eq!(problem_of(FieldKind::NEW_PASSWORD, " six ch "), None);
        assert_eq!(problem_of(FieldKind::NEW_PASSWORD, " five "), Some(FieldProblem::TooShort { least: 6 }));
    }
}
