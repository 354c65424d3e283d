//! What the application does for operators on every page, besides displaying it: announcements and notifications about
//! the cluster, and a notice about a broken configuration. The code is loaded together with the pages for operators.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::components::cluster_view::{LostGateways, use_watch};
use crate::data::{Freshness, Query};
use crate::hooks::use_visibility;
use crate::i18n::config::{config_text, language, unavailable_text};
use crate::i18n::template::isolated;
use crate::incidents::alerts::Alerts;
use crate::incidents::clock::ProblemClock;
use crate::incidents::cut_off;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::maintenance::{ASK_EVERY, MaintenanceStore};
use crate::incidents::store::IncidentStore;
use crate::situation::Kind;
use crate::situation::sentence::{brief, tally, title};
use crate::situation::store::{OperatorWords, SituationStore};
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::store::site_copy::reload_page;
use crate::store::site_list::{SiteList, Trouble};

/// Runs the monitor and what follows from it: incidents, alerts, the title, and announcements for screen readers.
/// Ends with the current owner.
pub fn report_to_operator() {
    let (api, situation) = (expect_context::<ApiService>(), expect_context::<SituationStore>());
    let notices = expect_context::<NoticeStore>();
    let alerts = Alerts::from_browser();
    let watches_while_hidden = alerts.watch_while_hidden(api);
    use_watch().run(watches_while_hidden);
    alerts.send(api, situation, watches_while_hidden);
    expect_context::<IncidentStore>().keep_record(api, situation, use_visibility());
    LostGateways::follow(api, situation).watch(api);

    tell_trouble_with_file(expect_context(), notices);
    follow_maintenance(api);
    let (cluster, episodes) = (expect_context::<ClusterStore>(), expect_context::<EpisodeStore>());
    episodes.follow_lists(api, cluster);
    cut_off::record(api, cluster, situation, episodes);

    let clock = ProblemClock::new();
    let current = cluster.part(|overview| overview.current);
    let words = situation.select(move |status| OperatorWords {
        kind: Kind::of(status),
        summary: brief(status, current.get()),
        headline: title(status, &|problem| clock.lasted(problem)),
        health: tally(status),
    });
    Effect::new(move |_| situation.for_operator.set(Some(words.get())));
    announce_changes(situation, words, notices);
    on_cleanup(move || drop(situation.for_operator.try_set(None)));
}

/// Records maintenance, and asks the cluster how it stands while a node is in it.
fn follow_maintenance(api: ApiService) {
    let store = expect_context::<MaintenanceStore>();
    store.record(api);
    let is_asked = Memo::new(move |_| store.is_worth_asking() && api.offers_maintenance());
    // What is created in an effect ends when it runs again.
    Effect::new(move |_| {
        if is_asked.get() {
            let said = untrack(|| Query::new(|api| api.absences()).every(ASK_EVERY).start());
            Effect::new(move |_| match said.request().freshness().get() {
                Freshness::Loading => {}
                Freshness::Ready => store.take(api, said.value().get().unwrap_or_default()),
                Freshness::Stale | Freshness::Error => store.forget(),
            });
        }
    });
}

/// Tells a screen reader when a problem begins or ends. Checking the nodes is no change.
fn announce_changes(situation: SituationStore, words: Memo<OperatorWords>, notices: NoticeStore) {
    let news = situation.select(|status| (Kind::of(status), status.problems.len(), status.bookings));
    Effect::new(move |was_well: Option<bool>| {
        let was_well = was_well.unwrap_or(true);
        let (kind, ..) = news.get();
        if kind == Kind::Checking || (kind == Kind::Ok && was_well) {
            return was_well;
        }

        let OperatorWords { headline, health, .. } = words.get_untracked();
        notices.announce_background(format!("{}. {health}", headline.trim_end_matches('.')));
        kind == Kind::Ok
    });
}

/// Displays why the page cannot follow `config.json`. It may have started with the last valid one, so the file is read at once.
fn tell_trouble_with_file(list: SiteList, notices: NoticeStore) {
    list.read_now();
    Effect::new(move |_| {
        let Some(trouble) = list.trouble() else { return };
        let words = untrack(|| match trouble {
            Trouble::Mistakes(problems) => {
                let reasons: Vec<String> =
                    problems.iter().map(|problem| problem.message(language()).text(isolated)).collect();
                config_text().broken_on_host.fill([&reasons.join(" ")])
            }
            Trouble::Unavailable(why) => format!("{} {}", unavailable_text(why), config_text().list_not_followed),
        });
        notices.error(words.clone());
        on_cleanup(move || notices.withdraw(&words));
    });

    Effect::new(move |_| {
        if list.has_blocked_gateway() {
            untrack(|| notices.error_with_action(config_text().new_server_blocked, config_text().reload, reload_page));
        }
    });
}
