//! The header of every page: the menu, the situation for operators, help, language and account.

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::components::A;
use leptos_router::hooks::{use_location, use_navigate};

use crate::api_service::endpoints::auth::UserRole;
use crate::browser::first_frame::SIGN_IN_LINK;
use crate::components::disclosure::Disclosure;
use crate::components::form::choosing;
use crate::hooks::value_in;
use crate::i18n::common::{CommonText, common};
use crate::i18n::frame::frame;
use crate::i18n::{I18n, lang};
use crate::routes::{AppRoute, home_of, is_customer, login_from, menu_of, route_at};
use crate::session::Session;
use crate::store::notice::NoticeStore;
use crate::store::theme::{Theme, ThemeChoice};

/// The header, a single row: the menu, help, language, account and sign-out. On a narrow screen a menu contains all of
/// them, and travellers have a bar at the bottom of the screen.
#[component]
pub fn Header(
    /// Renders the situation of the cluster for operators. Passed as a function, because it is loaded together with the
    /// code for operators.
    node_pill: fn() -> AnyView,
) -> impl IntoView {
    let session = expect_context::<Session>();
    let role = session.role();
    let path = use_location().pathname;
    let menu = Disclosure::until_moved(path);
    let page = move || {
        let route = path.with(|path| route_at(path)).filter(|route| *route != AppRoute::Login);
        route.map(|route| route.words()(common()))
    };
    let is_visitor =
        Memo::new(move |_| role.get().is_none() && path.read().trim_end_matches('/') != AppRoute::Login.path());
    view! {
        <header class="header" data-role=move || role.get().map(UserRole::as_str)>
            <div class="header-inner" node_ref=menu.frame on:keydown=menu.on_key() on:focusout=menu.on_leave()>
                <A href=move || home_of(role.get()).path().to_owned() attr:class="brand">
                    <svg viewBox="0 0 24 24" width="24" height="24" aria-hidden="true" focusable="false">
                        <path
                            d="M12 2 21 7v10l-9 5-9-5V7Zm0 0v10m9-5-9 5m-9-5 9 5m0 0v10"
                            fill="none"
                            stroke="currentColor"
                            stroke-width="1.6"
                            stroke-linejoin="round"
                        />
                    </svg>
                    <span class="brand-name">"VCube-Raft"</span>
                </A>
                // Screen readers announce the heading of the page instead.
                <span class="header-page" aria-hidden="true">
                    {page}
                </span>
                {move || (role.get() == Some(UserRole::Admin)).then(node_pill)}
                {move || (role.get() != Some(UserRole::User)).then(|| menu_button(menu))}
                <div id="header-panel" class="header-panel" data-open=move || menu.open.get().to_string()>
                    {move || role.get().map(|role| navigation(role, path))}
                    {move || (!role.get().is_some_and(is_customer)).then(|| help(path))} {account(session, path)}
                </div>
                {move || (role.get() == Some(UserRole::User)).then(|| tab_bar(menu, path))}
                {move || is_visitor.get().then(sign_in_link)}
            </div>
        </header>
    }
}

/// Renders a visitor's way to the login. It leads back to a departure that was chosen, with its seats.
fn sign_in_link() -> impl IntoView {
    let here = use_location();
    let address = move || {
        let query = here.search.get();
        if value_in(&query, "vehicle").is_some() {
            login_from(&format!("{}?{query}", here.pathname.get()))
        } else {
            AppRoute::Login.path().to_owned()
        }
    };
    view! {
        <a id=SIGN_IN_LINK class="btn btn-small header-sign-in" href=address data-testid="sign-in">
            {move || common().to_login}
        </a>
    }
}

/// Renders the button that opens the menu on a narrow screen.
fn menu_button(menu: Disclosure) -> impl IntoView {
    let content = view! {
        <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" focusable="false">
            <path d="M1 3h14M1 8h14M1 13h14" fill="none" stroke="currentColor" stroke-width="2" />
        </svg>
        <span class="visually-hidden">{move || common().menu}</span>
    };
    menu.opener("menu", "btn btn-small menu-button", "header-panel", content.into_any())
}

/// Renders the bar at the bottom of a traveller's phone: the pages, and the account.
fn tab_bar(menu: Disclosure, path: Memo<String>) -> impl IntoView {
    let links = menu_of(UserRole::User).main.into_iter().map(|page| menu_link(page, path, "tab-bar-link"));
    view! {
        <nav class="tab-bar" aria-label=move || common().main_navigation>
            {links.collect_view()}
            {menu.opener("menu", "tab-bar-link", "header-panel", view! { {move || common().account} }.into_any())}
        </nav>
    }
}

fn navigation(role: UserRole, path: Memo<String>) -> impl IntoView {
    let links = menu_of(role).main.into_iter().map(|page| view! { <li>{menu_link(page, path, "nav-link")}</li> });
    view! {
        <nav class="nav" aria-label=move || common().main_navigation>
            <ul>{links.collect_view()}</ul>
        </nav>
    }
}

/// Renders a link that is marked while the page, or one that belongs to it, is displayed.
fn menu_link(page: AppRoute, path: Memo<String>, class: &'static str) -> impl IntoView {
    let role = expect_context::<Session>().role();
    let here = Memo::new(move |_| path.with(|path| route_at(path)));
    let current = move || match here.get() {
        Some(here) if here == page => Some("page"),
        Some(here) if here.entry() == page => Some("true"),
        _ => None,
    };
    let name = move || {
        let is_group = role.get().is_some_and(|role| page.tabs_for(role).is_some());
        match page {
            _ if is_group => common().nav_measurements,
            AppRoute::Settings if role.get().is_some_and(is_customer) => frame().account_and_settings,
            _ => page.words()(common()),
        }
    };
    view! {
        <a class=class href=page.path() aria-current=current>
            {name}
        </a>
    }
}

/// Renders the menu with the guide and the lab.
fn help(path: Memo<String>) -> impl IntoView {
    let menu = Disclosure::until_moved(path);
    let label = view! { {move || common().help} <Caret /> };
    view! {
        <div class="drop" node_ref=menu.frame on:keydown=menu.on_key() on:focusout=menu.on_leave()>
            {menu.opener("help", "nav-link drop-button", "help-panel", label.into_any())}
            <div id="help-panel" class="drop-panel" data-open=move || menu.open.get().to_string()>
                {guide_link()}
                <a class="nav-link" href=AppRoute::Lab.path()>
                    {move || common().nav_lab}
                </a>
            </div>
        </div>
    }
}

fn guide_link() -> impl IntoView {
    view! {
        <a class="nav-link" href=AppRoute::Guide.path() data-testid="guide">
            {move || common().nav_guide}
        </a>
    }
}

/// The arrow of a button that opens a menu.
#[component]
fn Caret() -> impl IntoView {
    view! {
        <svg class="caret" viewBox="0 0 16 16" width="12" height="12" aria-hidden="true" focusable="false">
            <path d="m3 6 5 5 5-5" fill="none" stroke="currentColor" stroke-width="2" />
        </svg>
    }
}

/// Renders the menu of the account, the language and, for signed-in users, the button to sign out.
fn account(session: Session, path: Memo<String>) -> impl IntoView {
    let role = session.role();
    view! {
        <div class="account" role="group" aria-label=move || common().account>
            {move || match role.get() {
                Some(role) => account_menu(session, role, path).into_any(),
                None => theme_choice().into_any(),
            }}
            {language_choice(role)}
            {move || role.get().map(|_| sign_out(session))}
        </div>
    }
}

/// Renders the name of the user, which opens a menu with the pages that the role needs rarely, and the theme.
fn account_menu(session: Session, role: UserRole, path: Memo<String>) -> impl IntoView {
    let menu = Disclosure::until_moved(path);
    let pages = menu_of(role).rare.into_iter().map(|page| menu_link(page, path, "nav-link"));
    // Test scripts of every role follow a link to this page in the header. People find it in the advanced settings.
    let for_scripts = || view! { <a href=AppRoute::Live.path() hidden></a> };
    let label = view! { {person(session)} <Caret /> };
    view! {
        <div class="drop" node_ref=menu.frame on:keydown=menu.on_key() on:focusout=menu.on_leave()>
            {is_customer(role).then(|| view! { <p class="account-name">{person(session)}</p> })}
            {menu.opener("account", "nav-link drop-button account-button", "account-panel", label.into_any())}
            <div id="account-panel" class="drop-panel" data-open=move || menu.open.get().to_string()>
                {pages.collect_view()} {is_customer(role).then(|| (guide_link(), for_scripts()))} {theme_choice()}
            </div>
        </div>
    }
}

fn theme_words(text: &CommonText, theme: Theme) -> &'static str {
    match theme {
        Theme::System => text.theme_system,
        Theme::Light => text.theme_light,
        Theme::Dark => text.theme_dark,
    }
}

fn theme_choice() -> impl IntoView {
    let choice = expect_context::<ThemeChoice>();
    let options = move || {
        let picked = choice.theme().get_untracked();
        Theme::ALL
            .map(|theme| {
                view! {
                    <option value=theme.as_str() selected=theme == picked>
                        {theme_words(common(), theme)}
                    </option>
                }
            })
            .into_iter()
            .collect_view()
    };
    view! {
        <label class="menu-choice">
            <span>{move || common().theme}</span>
            <select
                class="select-small"
                data-testid="theme"
                aria-label=move || common().theme
                // The theme can also be changed on another page or in another tab.
                prop:value=move || choice.theme().get().as_str()
                on:change=choosing(Theme::parse, move |theme| choice.choose(theme))
            >
                {options}
            </select>
        </label>
    }
}

/// Renders the button that switches to the other language. The header of operators has room only for its tag.
fn language_choice(role: Memo<Option<UserRole>>) -> impl IntoView {
    let i18n = expect_context::<I18n>();
    let other = || lang().other();
    let label = move || match role.get() {
        Some(role) if !is_customer(role) => other().tag().to_ascii_uppercase(),
        _ => other().name().to_owned(),
    };
    view! {
        <div class="menu-choice">
            <span aria-hidden="true">{move || frame().language}</span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="language"
                lang=move || other().tag()
                // The accessible name begins with the visible label, which speech recognition relies on.
                aria-label=move || format!("{} – {} {}", label(), common().switch_language, other().name())
                on:click=move |_| i18n.choose(untrack(other))
            >
                {label}
            </button>
        </div>
    }
}

/// Renders the name of the signed-in user and, for screen readers, the role.
fn person(session: Session) -> impl IntoView {
    let who = Memo::new(move |_| {
        session.account().with(|account| {
            account.as_ref().map_or_else(String::new, |account| {
                let text = common();
                text.signed_in_as.fill([account.display_name(), (text.role)(account.role)])
            })
        })
    });
    let name = Memo::new(move |_| {
        session
            .account()
            .with(|account| account.as_ref().map_or_else(String::new, |account| account.display_name().to_owned()))
    });
    view! {
        <span class="person" title=who>
            <bdi aria-hidden="true">{name}</bdi>
            <span class="visually-hidden">{who}</span>
        </span>
    }
}

fn sign_out(session: Session) -> impl IntoView {
    let notices = expect_context::<NoticeStore>();
    let navigate = use_navigate();
    view! {
        <button
            type="button"
            class="btn btn-small"
            data-testid="logout"
            on:click=move |_| {
                session.log_out();
                notices.info(common().logged_out);
                navigate(AppRoute::Login.path(), NavigateOptions::default());
            }
        >
            {move || common().log_out}
        </button>
    }
}
