//! The cluster page: a summary of the cluster's state, what the nodes report about each other, which node tests which,
//! the controls that change the leader, and the checks to make before maintenance.

mod checks;
mod elect;
mod geometry;
mod hypercube;
mod leadership;
mod matrix;
mod replay;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::endpoints::auth::UserRole;
use crate::components::cluster_view::{SituationBox, use_monitor, use_watch};
use crate::components::section::section;
use crate::hooks::use_polling;
use crate::i18n::checks::checks as checks_text;
use crate::i18n::cluster::{ClusterText, cluster};
use crate::session::Session;
use crate::shell::page::Page;
use crate::store::settings::SettingsStore;
use checks::twelve_checks;
use hypercube::hypercube;
use leadership::leadership;
use matrix::matrix;

#[component]
pub fn ClusterPage() -> impl IntoView {
    let watch = use_watch();
    let api = expect_context::<ApiService>();
    let role = expect_context::<Session>().role();
    let text = move |read: fn(&ClusterText) -> &'static str| Signal::derive(move || read(cluster()).to_owned());
    // Health checks provide the nodes' identities and log positions.
    use_polling(expect_context::<SettingsStore>().now().monitor_refresh_ms, move || api.perform_health_check());
    let operates = Memo::new(move |_| role.get() == Some(UserRole::Admin));
    use_monitor();
    watch.ask_closely();
    view! {
        <Page name="cluster" title=text(|text| text.title)>
            <SituationBox expert=true />
            {section("cluster-opinions", text(|text| text.matrix), matrix(watch))}
            {section("cluster-tests", text(|text| text.cube), hypercube(watch))}
            {move || {
                operates.get().then(|| section("cluster-levers", text(|text| text.leadership), leadership(watch)))
            }}
            {section(
                "cluster-checks",
                Signal::derive(move || checks_text().title.to_owned()),
                twelve_checks(watch),
            )}
        </Page>
    }
}
