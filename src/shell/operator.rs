//! What the application does for operators on every page, besides displaying it: announcements and notifications about
//! the cluster, and a notice about a broken configuration. The code is loaded together with the pages for operators.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::ApiService;
use crate::api_service::endpoints::maintenance::Absences;
use crate::config::load::problems_on_host;
use crate::data::{Freshness, Query};
use crate::hooks::use_now;
use crate::i18n::config::{config_text, problem_text};
use crate::incidents::alerts::Alerts;
use crate::incidents::cut_off;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::maintenance::{ASK_EVERY, MaintenanceStore};
use crate::situation::store::{OperatorWords, SituationStore};
use crate::situation::words::health;
use crate::situation::{News, Situation};
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;

/// Announces changes of the situation to operators who use a screen reader, and notifies those who have enabled alerts.
/// Ends with the current owner.
pub fn report_to_operator() {
    let (api, situation) = (expect_context::<ApiService>(), expect_context::<SituationStore>());
    let notices = expect_context::<NoticeStore>();
    let words = move |now: &Situation| {
        format!("{}. {}", untrack(|| situation.headline(api.now())).trim_end_matches('.'), health(now))
    };
    let news = situation.part(|situation| situation.news.clone());
    Effect::watch(
        move || news.get(),
        move |after, before, _| {
            if is_announced(before, after) {
                notices.announce_background(situation.now().with_untracked(words));
            }
        },
        false,
    );
    Alerts::from_browser().watch(api, situation, words);
    tell_broken_configuration(notices);
    follow_maintenance(api);
    let (cluster, episodes) = (expect_context::<ClusterStore>(), expect_context::<EpisodeStore>());
    episodes.follow_lists(api, cluster);
    cut_off::record(api, cluster, situation, episodes);
    let (current, tick) = (cluster.part(|overview| overview.current), use_now(1_000));
    Effect::new(move |_| {
        tick.track();
        let (summary, headline) = (situation.summary(current.get()), situation.headline(api.now()));
        situation.for_operator.set(Some(OperatorWords { summary, headline, health: situation.now().with(health) }));
    });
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
                Freshness::Ready => store.take(said.value().get().unwrap_or_default()),
                Freshness::Stale | Freshness::Error => store.take(Absences::default()),
            });
        }
    });
}

/// Returns whether an operator is told of this change. The first checks of a healthy cluster are no change.
fn is_announced(before: Option<&News>, after: &News) -> bool {
    match (before, after) {
        (_, News::Checking) | (None | Some(News::Checking), News::Well) => false,
        _ => before != Some(after),
    }
}

/// Displays what is wrong with `config.json`, if it was broken after this browser had stored a valid one.
fn tell_broken_configuration(notices: NoticeStore) {
    spawn_local(async move {
        let problems = problems_on_host().await;
        if !problems.is_empty() {
            let reasons: Vec<String> = problems.iter().map(problem_text).collect();
            notices.error(config_text().broken_on_host.fill([&reasons.join(" ")]));
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_of_state_is_announced() {
        let down = News::Down(vec![0]);
        assert!(is_announced(Some(&News::Well), &down) && is_announced(Some(&down), &News::Well));
        assert!(!is_announced(Some(&down), &down) && !is_announced(Some(&down), &News::Checking));
    }

    #[test]
    fn the_first_answers_of_a_healthy_cluster_are_not_announced() {
        assert!(!is_announced(None, &News::Well) && !is_announced(Some(&News::Checking), &News::Well));
        assert!(is_announced(Some(&News::Checking), &News::Stopped));
    }
}
