//! The accounts of the cluster, requested only when the user opens the section.

use std::time::Duration;

use leptos::prelude::*;

use super::temporary_password::TemporaryPassword;
use crate::api_service::endpoints::accounts::ListedAccount;
use crate::api_service::endpoints::auth::UserRole;
use crate::components::disclosure::toggling;
use crate::components::plain::plain;
use crate::components::section::data_section;
use crate::components::show_more::Excerpt;
use crate::components::table::{Column, Table};
use crate::components::unique::unique_by;
use crate::data::{Mutation, Query};
use crate::i18n::account::temporary;
use crate::i18n::admin::admin;
use crate::i18n::common::common;
use crate::i18n::format;

/// The refresh interval. Accounts rarely change.
const PAUSE: Duration = Duration::from_secs(60);
/// The number of rows displayed at first, and added by each click.
const ROWS: usize = 50;

/// Renders a disclosure. Nothing is requested until it is opened.
pub fn accounts() -> impl IntoView {
    let open = RwSignal::new(false);
    view! {
        <details class="why" data-testid="accounts-toggle" on:toggle=toggling(open)>
            <summary>{move || admin().show_accounts}</summary>
            {move || open.get().then(section)}
        </details>
    }
}

fn section() -> impl IntoView {
    let remote =
        Query::of_lists(|api| async move { Ok(api.listed_accounts().await?.map(each_once)) }).every(PAUSE).start();
    let password = TemporaryPassword::new(Mutation::new().refreshes(move || remote.refresh()));
    let excerpt = Excerpt::new(ROWS);
    let typed = RwSignal::new(String::new());
    let found =
        Memo::new(move |_| remote.value().with(|all| matching(all.as_deref().unwrap_or_default(), &typed.read())));
    let rows = move || found.with(|found| excerpt.of(found));
    let shown = |value: &Option<String>| value.clone().unwrap_or_else(|| format::ABSENT.to_owned());
    let has_passwords = Memo::new(move |_| {
        remote.value().with(|all| all.iter().flatten().any(|account| account.has_temporary_password.is_some()))
    });
    let columns = move || {
        let mut columns = vec![
            Column::name(
                move || admin().account_name,
                move |ListedAccount { user, .. }: &ListedAccount| shown(&user.name),
            ),
            Column::text(
                move || admin().account_email,
                move |ListedAccount { user, .. }: &ListedAccount| shown(&user.email),
            ),
            Column::text(
                move || admin().account_role,
                move |ListedAccount { user, .. }: &ListedAccount| {
                    let role = user.role.as_deref().and_then(UserRole::parse);
                    role.map_or_else(|| shown(&user.role), |role| (common().role)(role).to_owned())
                },
            ),
        ];
        let title = view! { <span class="visually-hidden">{|| temporary().column}</span> };
        columns.extend(has_passwords.get().then(|| Column::controls(title, move |account| password.button(account))));
        columns
    };
    let row = |_: Signal<ListedAccount>, cells: AnyView| view! { <tr data-testid="account">{cells}</tr> }.into_any();
    let content = view! {
        <p>
            <input
                class="input"
                type="search"
                data-testid="account-search"
                aria-label=|| temporary().search
                placeholder=|| temporary().search
                on:input=move |event| typed.set(event_target_value(&event))
            />
        </p>
        {move || view! {
            <Table columns=columns() rows=Signal::derive(rows) key=identity row=row class="table-cards">
                <p role="status">{|| temporary().none_found}</p>
            </Table>
        }}
        {excerpt.button("accounts-more", move || found.with(Vec::len))}
        {password.confirmation()}
    };
    data_section("accounts", move || admin().accounts.to_owned(), remote, content)
}

/// Returns the accounts whose name or address contains `typed`, whatever its case and accents.
fn matching(all: &[ListedAccount], typed: &str) -> Vec<ListedAccount> {
    let typed = plain(typed);
    let has_it = |text: &Option<String>| plain(text.as_deref().unwrap_or_default()).contains(typed.trim());
    all.iter().filter(|ListedAccount { user, .. }| has_it(&user.name) || has_it(&user.email)).cloned().collect()
}

type Identity = Result<String, [Option<String>; 3]>;

/// Returns what identifies an account. One without an id is identified by all other fields.
fn identity(ListedAccount { user, .. }: &ListedAccount) -> Identity {
    user.id.clone().ok_or_else(|| [user.email.clone(), user.name.clone(), user.role.clone()])
}

/// Removes duplicate accounts, which a node may send.
fn each_once(users: Vec<ListedAccount>) -> Vec<ListedAccount> {
    unique_by(users, identity)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::admin::User;

    #[test]
    fn an_account_that_a_node_sends_twice_is_one_row() {
        let user = |id: Option<&str>, name: &str| ListedAccount {
            has_temporary_password: None,
            user: User { id: id.map(str::to_owned), name: Some(name.to_owned()), ..User::default() },
        };
        let sent = vec![user(Some("1"), "a"), user(None, "b"), user(Some("1"), "c"), user(None, "d"), user(None, "b")];
        let names: Vec<Option<String>> = each_once(sent).into_iter().map(|one| one.user.name).collect();
        assert_eq!(names, ["a", "b", "d"].map(|name| Some(name.to_owned())));
    }

    #[test]
    fn an_account_is_found_by_any_part_of_its_name_or_address() {
        let user = User { name: Some("Maya Côté".into()), email: Some("mc@bus.test".into()), ..User::default() };
        let all = [ListedAccount { user, has_temporary_password: None }];
        let found = ["", " COTE ", "ôté", "@bus", "louis"].map(|typed| matching(&all, typed).len());
        assert_eq!(found, [1, 1, 1, 1, 0]);
    }
}
