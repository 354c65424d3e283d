//! The controls that change the leader, either to a given node or away from one. The remaining majority and the cost
//! are displayed before the change, and its duration afterwards.

use leptos::prelude::*;
use monitor::{Obstacle, Remainder, Status};

use super::elect::{Change, Refusal, elect, offers_election};
use crate::api_service::endpoints::cluster::NodeAnswer;
use crate::api_service::failover::Duration;
use crate::api_service::{ApiError, ApiService};
use crate::components::dialog::{Dialog, notice_dialog};
use crate::components::glyph::{DIAMOND, Glyph};
use crate::data::Mutation;
use crate::i18n::cluster::{ClusterText, cluster};
use crate::i18n::errors::error_text;
use crate::i18n::maintenance::maintenance;
use crate::operator::Operator;
use crate::operator::words::matrix::heading;
use crate::session::Session;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::words::{duration, node_name};

/// The result of the last change.
#[derive(Clone, Debug, PartialEq)]
enum Outcome {
    Changed(usize, Change),
    Failed(ApiError),
    Unsupported,
    Silent,
}

impl Outcome {
    fn words(&self) -> String {
        let text = cluster();
        match self {
            Self::Changed(index, Change { led_after: Some(after), term, without_leader, stalled }) => {
                let term = term.map_or_else(|| crate::i18n::format::ABSENT.to_owned(), |term| term.to_string());
                let led = text.led.fill([&heading(*index), &term, &duration(*after)]);
                let stall = match *without_leader {
                    Duration::ZERO => text.no_stall.to_owned(),
                    span => text.stall.fill([&duration(span)]),
                };
                let counted = stalled.map(|span| text.stalled.fill([&duration(span)]));
                [led, stall].into_iter().chain(counted).collect::<Vec<_>>().join(" ")
            }
            Self::Changed(..) => text.not_led.to_owned(),
            Self::Failed(ApiError::Refused { status: 409, code: Some(code), .. }) => {
                match code.as_str() {
                    "already_leader" => text.why_already,
                    "no_majority" => text.why_no_majority,
                    "in_maintenance" => maintenance().cannot_lead,
                    "behind" => text.why_behind,
                    _ => text.why_busy,
                }
            }
            .to_owned(),
            Self::Failed(error) => error_text(error),
            Self::Unsupported => text.unsupported.to_owned(),
            Self::Silent => text.refused_silent.to_owned(),
        }
    }
}

/// What the operator is asked to confirm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Transfer {
    /// The node that is to become the leader.
    target: usize,
    /// The leader to be replaced, if the operator chose to replace it rather than to select a new one.
    relieved: Option<usize>,
}

/// A handle to the control. It is `Copy`.
#[derive(Clone, Copy)]
struct LeadershipControl {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    operator: Operator,
    asked: RwSignal<Option<Transfer>>,
    /// By the position of the node that is asked to become the leader.
    transfers: Mutation,
    outcome: RwSignal<Option<Outcome>>,
}

impl LeadershipControl {
    /// Returns why the node at `index` cannot be asked to become the leader now, and tracks that.
    fn refusal(self, index: usize) -> Option<Refusal> {
        let is_offered = offers_election(&self.operator.matrix(), index);
        let is_able = is_offered.and(self.operator.status().can_lead(index).map_err(Refusal::Cluster));
        is_able.err().or_else(|| self.transfers.is_busy().then_some(Refusal::Busy))
    }

    fn transfer(self, index: usize) {
        self.asked.set(None);
        self.transfers.track(&index.to_string(), async move {
            self.outcome.set(None);
            let answer = self.session.checked(elect(self.api, index).await);
            let outcome = match answer {
                Ok(NodeAnswer::Yes(change)) => Outcome::Changed(index, change),
                Ok(NodeAnswer::Unsupported) => Outcome::Unsupported,
                Ok(NodeAnswer::Silent) => Outcome::Silent,
                Err(error) => Outcome::Failed(error),
            };
            // The page may have been closed meanwhile. The leader changes nevertheless.
            if self.outcome.is_disposed() {
                return;
            }
            self.operator.refresh();
            self.notices.announce(outcome.words());
            self.outcome.set(Some(outcome));
        });
    }
}

pub(super) fn leadership(operator: Operator) -> impl IntoView {
    let control = LeadershipControl {
        api: expect_context(),
        session: expect_context(),
        notices: expect_context(),
        operator,
        asked: RwSignal::new(None),
        transfers: Mutation::one_at_a_time(),
        outcome: RwSignal::new(None),
    };
    expect_context::<ClusterStore>().on_list_change(move || control.asked.set(None));
    let shown = Memo::new(move |_| operator.matrix().members.iter().map(|member| member.index).collect::<Vec<usize>>());
    let rows = move || shown.get().into_iter().map(|index| row(control, index)).collect_view();
    let outcome = control.outcome;
    let result = move || outcome.with(|outcome| outcome.as_ref().map(|outcome| outcome.words()));
    let ms = move |read: fn(&Change) -> Option<Duration>| {
        move || {
            outcome.with(|outcome| match outcome {
                Some(Outcome::Changed(_, change)) => read(change).map(|span| span.as_millis().to_string()),
                _ => None,
            })
        }
    };
    view! {
        <p class="muted">{move || cluster().levers_hint}</p>
        <ul class="levers" translate="no">
            {rows}
        </ul>
        <p
            class="lever-outcome"
            data-testid="elect-result"
            data-led-ms=ms(|change| change.led_after)
            data-stall-ms=ms(|change| Some(change.without_leader))
            data-cluster-ms=ms(|change| change.stalled)
            hidden=move || outcome.with(Option::is_none)
        >
            {result}
        </p>
        {question(control)}
    }
}

fn row(control: LeadershipControl, index: usize) -> impl IntoView {
    let LeadershipControl { operator, transfers, .. } = control;
    let refused = Memo::new(move |_| control.refusal(index));
    let leads = operator.select(move |status| status.leading() == Some(index));
    let is_busy = move || transfers.is_pending(&index.to_string());
    let why = move || refused.get().filter(|_| !is_busy()).map(|refusal| reason(cluster(), refusal));
    let left = Memo::new(move |_| operator.status().remainder(index));
    let reason_id = format!("elect-refusal-{index}");
    view! {
        <li class="lever">
            <span class="lever-node">
                {move || heading(index)}
                <span class="badge badge-lead" hidden=move || !leads.get()>
                    <Glyph outline=DIAMOND.to_owned() />
                    {move || cluster().leads}
                </span>
            </span>
            <span
                class="lever-remainder"
                data-testid="without-node"
                data-majority=move || left.get().map(|left| (left != Remainder::NoMajority).to_string())
            >
                {move || left.get().map(remainder)}
            </span>
            <span class="lever-act">
                <span id=reason_id.clone() class="muted" data-testid="elect-refusal">
                    {why}
                </span>
                {move || leads.get().then(|| relieve(control, index))}
                <button
                    type="button"
                    class="btn btn-small"
                    data-testid="elect"
                    data-node-index=index.to_string()
                    aria-describedby=reason_id
                    aria-disabled=move || refused.get().is_some().then_some("true")
                    aria-busy=move || is_busy().then_some("true")
                    on:click=move |_| {
                        if refused.get_untracked().is_none() {
                            control.asked.set(Some(Transfer { target: index, relieved: None }));
                        }
                    }
                >
                    {move || {
                        let text = cluster();
                        if is_busy() {
                            text.asking.to_owned()
                        } else {
                            text.lead_of.fill([&node_name(index)])
                        }
                    }}
                </button>
            </span>
        </li>
    }
}

/// Renders the button that replaces the node at `index`, the present leader, with any other node.
fn relieve(control: LeadershipControl, index: usize) -> impl IntoView {
    let LeadershipControl { operator, transfers, asked, .. } = control;
    let next = Memo::new(move |_| {
        if transfers.is_busy() {
            return Err(Refusal::Busy);
        }

        let matrix = operator.matrix();
        let mut others: Vec<usize> = matrix.members.iter().map(|member| member.index).collect();
        others.retain(|other| *other != index && offers_election(&matrix, *other) != Err(Refusal::Unsupported));
        if others.is_empty() && matrix.members.len() > 1 {
            return Err(Refusal::Unsupported);
        }
        operator.status().successor(&others).map_err(Refusal::Cluster)
    });
    view! {
        <button
            type="button"
            class="btn btn-small"
            data-testid="relieve"
            data-node-index=index.to_string()
            aria-disabled=move || next.get().is_err().then_some("true")
            title=move || next.get().err().map(|refusal| reason(cluster(), refusal))
            on:click=move |_| {
                if let Ok(target) = next.get_untracked() {
                    asked.set(Some(Transfer { target, relieved: Some(index) }));
                }
            }
        >
            {move || cluster().relieve}
        </button>
    }
}

fn remainder(left: Remainder) -> String {
    let text = cluster();
    match left {
        Remainder::Majority(0) => text.stop_leaves_last.to_owned(),
        Remainder::Majority(spare) => text.stop_leaves.of(spare).number(spare as u64),
        Remainder::NoMajority => text.stop_leaves_none.to_owned(),
        Remainder::TravellersUnserved => text.stop_leaves_unserved.to_owned(),
        Remainder::NoWayToLeader => text.stop_leaves_no_way.to_owned(),
        Remainder::Unchanged => text.stop_changes_nothing.to_owned(),
    }
}

fn reason(text: &ClusterText, refusal: Refusal) -> String {
    match refusal {
        Refusal::Busy => text.refused_busy,
        Refusal::Cluster(Obstacle::Leads) => text.leads_already,
        Refusal::Cluster(Obstacle::Learner) => text.refused_learner,
        Refusal::Cluster(Obstacle::OutOfService) => text.refused_out_of_service,
        Refusal::Cluster(Obstacle::Unusable) => text.refused_unusable,
        Refusal::Cluster(Obstacle::LeaderIsNeeded) => text.refused_leader_needed,
        Refusal::Cluster(Obstacle::Silent) => text.refused_silent,
        Refusal::Unsupported => text.unsupported,
        Refusal::Cluster(Obstacle::Unchecked) => text.refused_waiting,
        Refusal::Cluster(Obstacle::Cut) => text.refused_cut,
        Refusal::Cluster(Obstacle::Apart) => text.refused_apart,
        Refusal::Cluster(Obstacle::AtRisk) => text.refused_at_risk,
        Refusal::Cluster(Obstacle::Behind { entries }) => return text.refused_behind.number(entries),
    }
    .to_owned()
}

/// Returns why bookings may suffer once `target` leads, although nothing rules it out.
fn doubt(target: usize, status: &Status, may_have_unknown_needs: bool) -> Option<String> {
    if let Some(leader) = status.leading().filter(|leader| status.needs.stand_ins.contains(leader)) {
        return Some(maintenance().has_stood_in.sentence([&node_name(leader)]));
    }
    if may_have_unknown_needs && !status.do_all_forward() {
        return Some(maintenance().may_miss_leader.fill([&node_name(target)]));
    }

    // A node that would lead badly for any other reason than these two is refused.
    let is_slow = status.nodes.get(target).is_some_and(monitor::NodeStatus::is_slow);
    let warning = if is_slow { &maintenance().slow_leader } else { &maintenance().shaky_leader };
    status.would_lead_badly(target).then(|| warning.sentence([&node_name(target)]))
}

/// Renders the confirmation, which states the cost of the change. It gives way to a refusal while something stands against that.
fn question(control: LeadershipControl) -> impl IntoView {
    let LeadershipControl { operator, asked, .. } = control;
    let target = move || asked.get().map(|transfer| node_name(transfer.target)).unwrap_or_default();
    // Another node may have taken over while the dialog is open.
    let still_leading = move || asked.get()?.relieved.filter(|node| operator.status().leading() == Some(*node));
    let title = move || {
        let text = cluster();
        match still_leading() {
            Some(relieved) => text.relieve_title.fill([&node_name(relieved)]),
            None => text.dialog_title.fill([&target()]),
        }
    };
    let relieved = move |index: usize| {
        let left = operator.status().remainder(index);
        left.map(remainder).into_iter().chain([cluster().relieved_by.sentence([&target()])])
    };
    let doubt = move || {
        let words = doubt(asked.get()?.target, &operator.status(), operator.may_have_unknown_needs())?;
        Some(view! { <p class="dialog-warning" data-testid="elect-doubt">{words}</p> })
    };
    let cost = move || {
        let text = cluster();
        let leader = operator.status().leading();
        let first = match leader {
            Some(leader) => text.cost_leader.sentence([&node_name(leader)]),
            None => text.cost_nobody.to_owned(),
        };
        let majority = still_leading().into_iter().flat_map(relieved);
        let rest = [text.cost_writes, text.cost_reads, text.cost_undone].map(str::to_owned);
        let line = |words: String| view! { <li>{words}</li> };
        [first].into_iter().chain(majority).chain(rest).map(line).collect_view()
    };
    let accept = move || {
        if let Some(transfer) = asked.get_untracked() {
            control.transfer(transfer.target);
        }
    };
    let close = Callback::new(move |()| asked.set(None));
    let refused = Memo::new(move |_| control.refusal(asked.get()?.target));
    let refusal = notice_dialog(
        Signal::derive(move || refused.get().is_some()),
        Signal::derive(move || maintenance().cannot_lead_title.sentence([&target()])),
        Signal::derive(move || maintenance().close.to_owned()),
        close,
        view! { <p data-testid="elect-withdrawn">{move || refused.get().map(|refusal| reason(cluster(), refusal))}</p> }.into_any(),
    );

    view! {
        <Dialog
            open=Signal::derive(move || asked.get().is_some() && refused.get().is_none())
            title=Signal::derive(title)
            on_cancel=close
            on_accept=Callback::new(move |()| accept())
            no=Signal::derive(move || cluster().cancel.to_owned())
            yes=Signal::derive(move || cluster().lead_of.fill([&target()]))
        >
            {doubt}
            <ul class="lever-cost">{cost}</ul>
        </Dialog>
        {refusal}
    }
}

#[cfg(test)]
mod tests {
    use monitor::{Fault, Key};

    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::operator::examples::{changed, problem, well};

    fn in_english(words: impl Fn() -> String) -> String {
        speaking(Lang::En, words).replace('\u{a0}', " ")
    }

    #[test]
    fn a_change_is_told_with_what_it_took() {
        let ms = Duration::from_millis;
        let said = |change| in_english(|| Outcome::Changed(2, change).words());
        let smooth = Change { led_after: Some(ms(280)), term: Some(7), ..Change::default() };
        let led = "Node 2 became the leader (term 7), 280 ms after the request. The election held reservations up for at most that long.";

        assert_eq!(said(smooth), format!("{led} The cluster had a leader throughout."));
        assert_eq!(
            said(Change { without_leader: ms(120), stalled: Some(ms(90)), ..smooth }),
            format!("{led} The cluster had no leader for 120 ms. The cluster measured 90 ms without writes.")
        );
        assert!(said(Change::default()).contains("did not become leader"));
    }

    #[test]
    fn a_refusal_of_the_node_is_told_by_its_code() {
        for (code, expected) in [
            ("already_leader", "already the leader"),
            ("no_majority", "a majority of nodes"),
            ("in_maintenance", "service"),
            ("behind", "too far behind"),
            ("anything else", "already in progress"),
        ] {
            let error = ApiError::Refused { status: 409, code: Some(code.into()), message: None };
            let said = in_english(|| Outcome::Failed(error.clone()).words());
            assert!(said.contains(expected), "{code}: {said}");
        }
    }

    #[test]
    fn what_remains_without_a_node_counts_the_failures_that_are_still_tolerated() {
        for (left, expected) in [
            (Remainder::Majority(2), "can tolerate 2 more failures"),
            (Remainder::Majority(0), "may not tolerate another failure"),
            (Remainder::NoMajority, "the quorum may be lost"),
            (Remainder::TravellersUnserved, "Do not stop it"),
            (Remainder::NoWayToLeader, "get to the leader"),
            (Remainder::Unchanged, "changes nothing"),
        ] {
            let said = in_english(|| remainder(left));
            assert!(said.contains(expected), "{said}");
        }
    }

    /// Regression test: "None is lost", and bookings stopped at a gateway whose record the page lacked.
    #[test]
    fn the_confirmation_warns_if_a_gateway_may_miss_the_next_leader_or_the_present_one_has_stood_in_for_another() {
        let said = |status: &Status, lacks_record| in_english(|| doubt(1, status, lacks_record).unwrap_or_default());
        assert_eq!(said(&well(3), false), "");
        assert!(said(&well(3), true).contains("whether every gateway reaches node 1"));

        let relied_on = changed(well(3), |status| status.needs.stand_ins = [0].into());
        assert!(said(&relied_on, false).starts_with("Node 0 has served travellers"));
    }

    #[test]
    fn the_confirmation_warns_of_a_slow_node() {
        let slow = problem(Key::Slow(1), Fault::Slow(Duration::from_millis(900)));
        let status = changed(well(5), |status| status.nodes[1].problems.push(slow));
        assert!(in_english(|| doubt(1, &status, false).unwrap_or_default()).starts_with("Node 1 is slow."));
        assert_eq!(doubt(2, &status, false), None);
    }

    #[test]
    fn each_obstacle_has_a_reason_of_its_own() {
        for (obstacle, expected) in [
            (Obstacle::Silent, "Not responding"),
            (Obstacle::Learner, "Does not vote"),
            (Obstacle::OutOfService, "Out of service"),
            (Obstacle::Unusable, "cannot count on it"),
            (Obstacle::LeaderIsNeeded, "no way to another leader"),
            (Obstacle::Unchecked, "Waiting"),
            (Obstacle::Cut, "link failure"),
            (Obstacle::Apart, "Isolated"),
            (Obstacle::AtRisk, "at risk"),
            (Obstacle::Behind { entries: 12 }, "12 entries behind"),
        ] {
            let said = in_english(|| reason(cluster(), Refusal::Cluster(obstacle)));
            assert!(said.contains(expected), "{said}");
        }
    }
}
