//! Login and registration in three tabs. The user's input is kept until it is accepted, whichever tab is displayed.

mod registration;
mod temporary;

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;

use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::{ApiError, ApiService};
use crate::browser::first_frame::{EMAIL, EarlyInput, KEEP, PASSWORD};
use crate::components::field::{Field, FieldKind, MIN_PASSWORD_CHARS};
use crate::components::form::{focus, form_problem, read_from_page, submitting};
use crate::components::tabs::{Tab, Tabs};
use crate::config::{DemoAccount, DemoAccounts, SiteTexts};
use crate::data::Mutation;
use crate::hooks::{use_query_value, use_set_query_value, use_until, value_in};
use crate::i18n::common::common;
use crate::i18n::config::site_text;
use crate::i18n::errors::error_text;
use crate::i18n::format;
use crate::i18n::login::{keep, login};
use crate::pages::chunks;
use crate::routes::{AppRoute, after_login, route_at};
use crate::session::{Ending, Session};
use crate::shell::page::Page;
use crate::store::barrier::BarrierStore;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::store::settings::SettingsStore;
use crate::words;
use registration::{Applicant, Registration, registration_form};

/// Why the login was not accepted.
#[derive(Clone, Debug, PartialEq)]
enum Problem {
    EmailMissing,
    PasswordMissing,
    /// It is too short, or the temporary one.
    NewPassword,
    Answer(ApiError),
}

impl Problem {
    fn text(&self) -> String {
        match self {
            Self::EmailMissing => login().email_missing.to_owned(),
            Self::PasswordMissing => login().password_missing.to_owned(),
            Self::NewPassword => login().new_password_rule.number(MIN_PASSWORD_CHARS as u64),
            // Whatever the node's message, the text does not reveal whether the address or the password is wrong.
            Self::Answer(ApiError::Unauthorized { .. }) => login().wrong.to_owned(),
            Self::Answer(ApiError::Withheld) => login().probably_wrong.to_owned(),
            Self::Answer(error) => error_text(error),
        }
    }
}

#[component]
pub fn LoginPage() -> impl IntoView {
    let session = expect_context::<Session>();
    let next = use_query_value("next");
    let is_visitor = Memo::new(move |_| next.get().as_deref().and_then(route_at) == Some(AppRoute::Departures));
    let navigate = use_navigate();
    let form = LoginForm::new();
    form.take_over_first_frame();
    // This also applies to users who open this page while they are signed in.
    Effect::new(move |_| {
        if let Some(role) = session.role().get() {
            // The address contains what the previous user searched for and selected, unless it is a visitor's.
            let next = next.get_untracked().filter(|_| is_visitor.get_untracked() || !session.is_of_another_user());
            let options = NavigateOptions { replace: true, ..NavigateOptions::default() };
            navigate(&after_login(next.as_deref(), role), options);
        }
    });
    let ended = move || match session.ending().get() {
        Ending::None | Ending::LoggedOut => None,
        Ending::Expired => Some(common().session_over),
        Ending::NeverKnown => Some(login().never_known),
    };
    // A visitor who has chosen no departure is here because the backend shows none without a session.
    let vehicle = move || value_in(next.get()?.split_once('?')?.1, "vehicle");
    let about = move || match (is_visitor.get(), vehicle().is_some()) {
        (true, true) => login().to_book,
        (true, false) => login().to_see,
        (false, _) => login().about,
    };
    let tab = use_query_value("tab");
    let is_named = move |one: &&str| tab.with(|tab| tab.as_deref() == Some(one));
    let chosen = Memo::new(move |_| [AS_USER, AS_PROVIDER].into_iter().find(is_named).unwrap_or(SIGN_IN));
    let set_tab = use_set_query_value("tab");
    let choose = Callback::new(move |tab: &'static str| set_tab.run((tab != SIGN_IN).then(|| tab.to_owned())));
    let is_sent_to_form = RwSignal::new(false);
    Effect::new(move |_| {
        // The address changes first, and the form appears after that.
        if is_sent_to_form.get() && chosen.get() == SIGN_IN {
            is_sent_to_form.set(false);
            request_animation_frame(|| focus("login-submit"));
        }
    });
    let register = Registration::new(
        form.email,
        Callback::new(move |password: String| {
            if !password.is_empty() {
                form.password.set(password);
            }
            choose.run(SIGN_IN);
            is_sent_to_form.set(true);
        }),
    );
    let title = Signal::derive(move || {
        let text = login();
        match chosen.get() {
            AS_USER => text.title_user,
            AS_PROVIDER => text.title_provider,
            _ => text.title,
        }
        .to_owned()
    });
    // A user who begins to fill in the form will soon open another page.
    let expected = chunks::expected_after_login(next.get_untracked().as_deref().and_then(route_at));
    form.prepare(expected);
    let begun = StoredValue::new(false);
    let prefetch = move || {
        if !begun.get_value() {
            begun.set_value(true);
            chunks::prefetch_page(expected);
        }
    };
    let panel = move || match chosen.get() {
        AS_USER => registration_form(register, Applicant::User).into_any(),
        AS_PROVIDER => registration_form(register, Applicant::Provider).into_any(),
        _ => form_view(form).into_any(),
    };
    let label = move |words: fn() -> &'static str| Signal::derive(words);
    let tabs = vec![
        Tab { key: SIGN_IN, label: label(|| login().tab_sign_in) },
        Tab { key: AS_USER, label: label(|| login().tab_user) },
        Tab { key: AS_PROVIDER, label: label(|| login().tab_provider) },
    ];
    view! {
        <Page name="login" title=title>
            <p class="section-note" data-testid="session-over" hidden=move || ended().is_none()>
                {ended}
            </p>
            {own_nodes()}
            <p class="muted login-about">{about}</p>
            <Tabs
                id="login-tab"
                label=Signal::derive(move || login().tabs.to_owned())
                tabs=tabs
                chosen=chosen
                on_choose=choose
                on:focusin=move |_| prefetch()
            >
                {panel}
            </Tabs>
            <p class="login-departures" hidden=is_visitor>
                <a href=AppRoute::Departures.path() data-testid="see-departures">{move || login().departures}</a>
            </p>
            {demo_accounts(form)}
            <p class="login-lab">
                <a href=AppRoute::Lab.path()>{move || login().lab}</a>
            </p>
        </Page>
    }
}

const SIGN_IN: &str = "sign-in";
pub(super) const AS_USER: &str = "user";
pub(super) const AS_PROVIDER: &str = "provider";

#[derive(Clone, Copy)]
struct LoginForm {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    email: RwSignal<String>,
    password: RwSignal<String>,
    /// The address and the password that have turned out to be temporary, and what is typed to replace it.
    temporary: RwSignal<Option<(String, String)>>,
    new_password: RwSignal<String>,
    /// Whether the session is to be kept on this device.
    keeps: RwSignal<bool>,
    problem: RwSignal<Option<Problem>>,
    signing_in: Mutation,
    element: NodeRef<html::Form>,
}

impl LoginForm {
    fn new() -> Self {
        Self {
            api: expect_context(),
            session: expect_context(),
            notices: expect_context(),
            email: RwSignal::new(String::new()),
            password: RwSignal::new(String::new()),
            temporary: RwSignal::new(None),
            new_password: RwSignal::new(String::new()),
            keeps: RwSignal::new(false),
            problem: RwSignal::new(None),
            signing_in: Mutation::new(),
            element: NodeRef::new(),
        }
    }

    /// Prepares for the `expected` page once the user has come to the password and a node has answered.
    fn prepare(self, expected: AppRoute) {
        let overview = expect_context::<ClusterStore>().overview();
        use_until(move || {
            let is_due = !self.password.with(String::is_empty) && overview.with(|overview| overview.healthy > 0);
            if is_due {
                if expected == AppRoute::User {
                    spawn_local(self.api.prefetch_vehicles());
                }
                untrack(format::prepare);
            }
            is_due
        });
    }

    /// Takes over what was typed before the application ran.
    fn take_over_first_frame(self) {
        let early = expect_context::<EarlyInput>();
        let Some(typed) = early.take() else { return };
        self.keeps.set(early.keeps);
        self.email.set(typed.email.clone());
        self.password.set(typed.password.clone());
        use_until(move || {
            // Waits until the fields are in the page.
            if self.element.get().is_none() {
                return false;
            }
            typed.restore();
            if typed.sent {
                self.submit_early();
            }
            true
        });
    }

    /// Submits the form on behalf of a user who did so before the application ran, unless this browser uses other nodes than
    /// the site. The user could not have read yet who receives the password.
    fn submit_early(self) {
        let store = expect_context::<SettingsStore>();
        let own = store.own_nodes(&store.now());
        if own.is_empty() {
            self.submit();
        } else {
            self.notices.alert_only(login().own_nodes.fill([&own]));
            focus("login-submit");
        }
    }

    /// Signs in with an account of a demonstration.
    fn sign_in_as(self, account: &DemoAccount) {
        self.email.set(account.email.clone());
        self.password.set(account.password.clone());
        self.send(account.email.clone(), account.password.clone());
    }

    fn submit(self) {
        // A second press of Enter belongs to the same login.
        if untrack(|| self.signing_in.is_busy()) {
            return;
        }
        read_from_page(EMAIL, self.email);
        read_from_page(PASSWORD, self.password);
        let (email, password) = (self.email.get_untracked().trim().to_owned(), self.password.get_untracked());
        if email.is_empty() {
            return self.refuse(Problem::EmailMissing);
        }
        if password.is_empty() {
            return self.refuse(Problem::PasswordMissing);
        }
        if untrack(|| self.is_replacing()) {
            self.replace_password(email, password)
        } else {
            self.send(email, password)
        }
    }

    fn send(self, email: String, password: String) {
        self.forget_problem();
        self.signing_in.track(Mutation::FORM, self.sign_in(email, password));
    }

    async fn sign_in(self, email: String, password: String) {
        let answer = self.api.login(&email, &password).await;
        // The page may have been closed meanwhile, in which case the login is no longer wanted.
        let Some(keeps) = self.keeps.try_get_untracked() else { return };
        match answer {
            Ok(login) => {
                self.session.begin(login.into());
                if keeps {
                    self.session.keep_on_device();
                }
            }
            Err(error) if temporary::is_temporary(&error) => self.ask_for_new_password(email, password),
            Err(error @ ApiError::Unauthorized { .. }) => self.refuse_unless_temporary(email, password, error).await,
            Err(error) => self.refuse(Problem::Answer(error)),
        }
    }

    fn forget_problem(self) {
        self.notices.withdraw_alert();
        self.problem.set(None);
    }

    fn refuse(self, problem: Problem) {
        self.notices.alert_only(problem.text());
        self.problem.set(Some(problem));
    }
}

/// Says that this browser uses other nodes than those of the site, which receive the password, and offers the latter. Only
/// administrators can open the settings.
fn own_nodes() -> impl IntoView {
    let store = expect_context::<SettingsStore>();
    let own = Memo::new(move |_| store.config().with(|config| store.own_nodes(config)));
    let words = move || login().own_nodes.fill([&own.get()]);
    move || {
        own.with(|own| !own.is_empty()).then(|| {
            view! {
                <div class="section-note" data-testid="own-nodes">
                    <p>{words}</p>
                    <button
                        type="button"
                        class="btn btn-small"
                        data-testid="use-site-nodes"
                        on:click=move |_| store.use_nodes_of_file()
                    >
                        {move || login().use_site_nodes}
                    </button>
                </div>
            }
        })
    }
}

/// Renders the accounts of a demonstration as buttons; nothing if the configuration contains none.
fn demo_accounts(form: LoginForm) -> impl IntoView {
    let DemoAccounts(accounts) = use_context().unwrap_or_default();
    let buttons = accounts.iter().cloned().map(|account| {
        let (email, role) = (account.email.clone(), account.role.clone());
        let role_name = {
            let (known, written) = (UserRole::parse(&role), role.clone());
            move || known.map_or_else(|| written.clone(), |role| (common().role)(role).to_owned())
        };
        view! {
            <button
                type="button"
                class="btn"
                data-testid="demo-account"
                data-role=role
                on:click=move |_| form.sign_in_as(&account)
            >
                <strong>{role_name}</strong>
                " "
                <bdi>{email}</bdi>
            </button>
        }
    });
    (!accounts.is_empty()).then(|| {
        view! {
            <section class="card demo-accounts" aria-labelledby="demo-accounts-title">
                <h2 id="demo-accounts-title">{move || login().demo_accounts}</h2>
                <div class="demo-account-list">{buttons.collect_view()}</div>
            </section>
        }
    })
}

/// Tells those who forgot their password whom to ask.
fn contact() -> impl IntoView {
    let site = use_context::<SiteTexts>().unwrap_or_default();
    let hook = site.contact.is_some().then_some("contact");
    let who = move || {
        let who = site_text(site.contact.as_ref()).unwrap_or_else(|| login().ask_administrator.to_owned());
        let is_address = who.contains('@') && !who.contains(char::is_whitespace);
        let link = format!("mailto:{who}");
        if is_address { view! { <a href=link>{who}</a> }.into_any() } else { who.into_any() }
    };
    view! {
        <p class="field-note" data-testid="forgot-password">
            <span data-testid=hook>{move || login().forgotten} " " {who}</span>
        </p>
    }
}

fn form_view(form: LoginForm) -> impl IntoView {
    let LoginForm { email, password, problem, signing_in, element, .. } = form;
    let label = move |words: fn() -> &'static str| Signal::derive(move || words().to_owned());
    let barrier = expect_context::<BarrierStore>();
    let error = Memo::new(move |_| {
        problem.with(|problem| match (problem, barrier.get()) {
            (Some(Problem::Answer(ApiError::Unreachable { .. } | ApiError::TimedOut { .. })), Some(barrier)) => {
                words::barrier::title(barrier).to_owned()
            }
            (Some(problem), _) => problem.text(),
            (None, _) => String::new(),
        })
    });
    view! {
        <form class="card form" novalidate node_ref=element on:submit=submitting(move || form.submit())>
            <Field id=EMAIL kind=FieldKind::EMAIL label=label(|| login().email) value=email />
            <Field
                id=PASSWORD
                kind=FieldKind::PASSWORD
                label=label(|| login().password)
                value=password
            />
            {form.new_password_field()}
            <label class="login-keep">
                <input
                    id=KEEP
                    data-testid=KEEP
                    type="checkbox"
                    prop:checked=form.keeps
                    on:change=move |event| form.keeps.set(event_target_checked(&event))
                />
                <span>{move || keep().label}</span>
                // Without HTTPS, browsers keep no offline copy of the page.
                <small class="muted" hidden=!window().is_secure_context()>{move || keep().hint}</small>
            </label>
            {form_problem("login-error", error.into())}
            <button
                type="submit"
                class="btn btn-primary btn-wide"
                id="login-submit"
                data-testid="login-submit"
                aria-busy=move || signing_in.is_busy().then_some("true")
            >
                {move || if signing_in.is_busy() { login().submitting } else { login().submit }}
            </button>
            {contact()}
        </form>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_login_does_not_repeat_what_the_node_says_about_the_account() {
        let refused = ApiError::Unauthorized { message: Some("no such address".into()) };
        assert_eq!(Problem::Answer(refused).text(), login().wrong);
    }

    #[test]
    fn only_a_response_that_the_browser_withholds_is_probably_a_wrong_password() {
        let unreachable = ApiError::Unreachable { tried: 3 };
        assert_eq!(Problem::Answer(ApiError::Withheld).text(), login().probably_wrong);
        assert_eq!(Problem::Answer(unreachable.clone()).text(), error_text(&unreachable));
    }
}
