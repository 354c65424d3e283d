//! What gateways add to the situation of the nodes: those that this browser cannot reach, and what the gateway that has served
//! the page has found out about the others (`/gateways.json`).

use std::time::Duration;

use leptos::prelude::*;
use serde_json::Value;
use web_sys::RequestCache;

use crate::api_service::ApiService;
use crate::api_service::browser::own_file;
use crate::components::nodes_monitor::use_pause_ms;
use crate::config::topology;
use crate::hooks::{use_aftermath, use_polling};
use crate::i18n::maintenance::maintenance;
use crate::i18n::situation::situation as texts;
use crate::i18n::template::Counted;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::episodes::Subject;
use crate::situation::Kind;
use crate::situation::store::{GatewayReport, SituationStore};
use crate::situation::words::{gateways_lost, hosts};

const REPORT: &str = "/gateways.json";
const ANSWER_WITHIN: Duration = Duration::from_secs(5);

/// A handle to what is wrong with the gateways. It is `Copy`.
#[derive(Clone, Copy)]
pub(crate) struct LostGateways {
    lost: RwSignal<Vec<String>>,
    report: RwSignal<GatewayReport>,
    sentence: Memo<Option<String>>,
    nodes: Memo<Kind>,
}

impl LostGateways {
    /// Follows the gateways until the current owner is cleaned up.
    pub fn follow(api: ApiService, situation: SituationStore) -> Self {
        let (nodes, report) = (situation.select(Kind::of), situation.gateways);
        let lost = RwSignal::new(api.client().unreachable_gateways());
        StoredValue::new_local(api.client().on_change(move || {
            let found = api.client().unreachable_gateways();
            if lost.try_with_untracked(|lost| *lost != found) == Some(true) {
                lost.set(found);
            }
        }));
        let sentence = Memo::new(move |_| {
            let (text, GatewayReport { without_nodes, with_other_nodes }) = (maintenance(), report.get());
            let say = |words: Counted<1>, origins: &[String]| Some(words.of(origins.len()).fill([&hosts(origins)?]));
            let sentences = [
                lost.with(|lost| gateways_lost(lost)),
                say(text.gateways_without_nodes, &without_nodes).filter(|_| nodes.get() != Kind::Unreachable),
                say(text.gateways_with_other_nodes, &with_other_nodes),
            ];
            let sentence = sentences.into_iter().flatten().collect::<Vec<_>>().join(" ");
            (!sentence.is_empty() && nodes.get() != Kind::Offline).then_some(sentence)
        });
        Self { lost, report, sentence, nodes }
    }

    /// Asks for the report, and records the losses among the incidents, until the current owner is cleaned up.
    pub fn watch(self, api: ApiService) {
        let origins = Memo::new(|_| topology::gateways());
        // What is created in an effect ends when it runs again.
        Effect::new(move |_| {
            let origins = origins.get();
            if !origins.is_empty() {
                untrack(|| self.watch_these(api, origins));
            }
        });
    }

    fn watch_these(self, api: ApiService, origins: Vec<String>) {
        let is_asked = RwSignal::new(false);
        use_polling(use_pause_ms(), move || async move {
            let answer = own_file(REPORT, None, RequestCache::NoStore, ANSWER_WITHIN).await;
            let report = answer.and_then(|(_, body)| serde_json::from_slice(&body).ok());
            self.report.set(read(&report.unwrap_or_default()));
            is_asked.set(true);
        });
        on_cleanup(move || drop(self.report.try_set(GatewayReport::default())));
        let is_reconnecting = use_aftermath(Signal::derive(move || self.nodes.get() == Kind::Offline));
        let observe = move || {
            // While nothing can be reached, the gateways are not what has failed.
            let is_known = is_asked.get()
                && !matches!(self.nodes.get(), Kind::Offline | Kind::Unreachable)
                && !is_reconnecting.get();
            let is_out =
                |origin| self.lost.read().contains(origin) || self.report.read().without_nodes.contains(origin);
            origins
                .iter()
                .filter(|_| is_known)
                .map(|origin| (Subject::Gateway(origin.clone()), is_out(origin)))
                .collect()
        };
        let episodes = expect_context::<EpisodeStore>();
        episodes.follow(api, Box::new(observe));
        // Gateways that were lost a moment before everything else belong to that incident.
        Effect::new(move |_| {
            if self.nodes.get() == Kind::Offline {
                let since_ms = (api.wall_clock_ms(api.now()) - ANSWER_WITHIN.as_millis() as f64) as u64;
                episodes.change(&|all| all.retract_gateways(since_ms));
            }
        });
    }

    /// Returns the sentences that name them. There are none while nothing can be reached, because the cause may be this
    /// device.
    pub fn sentence(self) -> Option<String> {
        self.sentence.get()
    }

    /// Returns what to do about them.
    pub fn advice(self) -> &'static str {
        if self.disagree() {
            maintenance().same_nodes_advice
        } else if self.lost.read().is_empty() {
            maintenance().no_node_advice
        } else {
            texts().gateway_advice
        }
    }

    fn disagree(self) -> bool {
        self.report.with(|report| !report.with_other_nodes.is_empty())
    }

    /// Returns whether they are all that is wrong.
    pub fn are_the_only_trouble(self) -> bool {
        self.nodes.get() == Kind::Ok && self.sentence.with(Option::is_some)
    }

    /// Returns the situation of nodes and gateways together.
    pub fn kind(self) -> Kind {
        match (self.are_the_only_trouble(), self.disagree()) {
            (false, _) => self.nodes.get(),
            (true, true) => Kind::Misconfigured,
            (true, false) => Kind::Degraded,
        }
    }
}

/// Reads a report. Another kind of server sends none, which says nothing.
fn read(report: &Value) -> GatewayReport {
    let with = |holds: fn(&Value) -> bool| {
        let found = report["gateways"].as_array().into_iter().flatten().filter(|gateway| holds(gateway));
        found.filter_map(|gateway| Some(gateway["origin"].as_str()?.to_owned())).collect()
    };
    GatewayReport { without_nodes: with(|gateway| gateway["state"] == "no_node"), with_other_nodes: with(disagrees) }
}

fn disagrees(gateway: &Value) -> bool {
    // Gateways of earlier versions compare only positions.
    let agreement = gateway["machines"].as_str().or(gateway["nodes"].as_str());
    matches!(agreement, Some("other_order" | "other_nodes"))
}
